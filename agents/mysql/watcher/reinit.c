// SPDX-License-Identifier: BSD-3-Clause
/*
 * "quorate-mysql reinit": replaces a replica's data by a full copy of another node.
 *
 * The watcher records the request, and a refresh starts the copy. The command then follows it across
 * the restart of the resource. The watcher's answers are "FILES STAGE", where FILES identifies the data
 * directory (ledger/watermark.h) and so shows when the copy is installed.
 */

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "daemon/control.h"
#include "daemon/server.h"
#include "mysql/watcher/copy_jobs.h"
#include "mysql/watcher/private.h"
#include "mysql/watcher/watcher.h"

#define REINIT_POLL_MS 500
#define REINIT_ANSWER_MS 10000
#define REINIT_BUSY_MS 60000 /* how long to wait for the instance lock */
/* How long to wait for the resource to restart with the new data. */
#define REINIT_RESTART_MS 600000
#define REINIT_CATCHING_UP "catching up with the primary"
#define REINIT_IN_SYNC "in sync"

static int reinit_record(struct watcher *w, struct fault *fault)
{
	const struct local_server *m = &w->server;

	if (!w->copies)
		return fault_set(fault, FAULT_GENERIC, -ENOTSUP,
				 "set resync=backup (MariaDB) or resync=clone (MySQL) first");
	if (!m->seen || m->result)
		return fault_set(fault, FAULT_GENERIC, -ENOTSUP,
				 "the local server does not answer");
	if (poll_is_writable(w))
		return fault_set(fault, FAULT_GENERIC, -ENOTSUP, "this node is the primary");
	if (!m->ledger.epoch || m->view.no_primary)
		return fault_set(fault, FAULT_GENERIC, -ENOTSUP,
				 "there is no primary to copy from");
	if (call_keep(&w->call, RECORD_REINIT, "yes"))
		return fault_set(fault, FAULT_GENERIC, -EBUSY,
				 "another operation holds the resource lock");
	copy_jobs_retry(w->copies);
	return 0;
}

void reinit_answer(struct watcher *w, struct server_request *request, bool start)
{
	const struct local_server *m = &w->server;
	struct call *call = &w->call;
	AUTO_BUF struct buf text = BUF_INIT, copy = BUF_INIT;
	struct fault fault = FAULT_INIT;
	char files[WATERMARK_FILES_MAX];
	int r = start ? reinit_record(w, &fault) : 0;
	const char *stage = REINIT_CATCHING_UP;

	if (start)
		w->refresh.handled = 0;
	if (!r && *copy_jobs_error(w->copies))
		r = fault_set(&fault, FAULT_GENERIC, -EREMOTEIO,
			      "the full copy failed and will be retried: %s",
			      copy_jobs_error(w->copies));
	if (r) {
		server_answer_fault(request, r, &fault);
		return;
	}
	call_load_record(call);
	copy_jobs_print(w->copies, &copy);
	if (copy_jobs_is_wanted(w->copies))
		stage = copy.length ? copy.data : "waiting for Pacemaker to restart the server";
	else if (record_get(&call->record, RECORD_REINIT) ||
		 record_get(&call->record, RECORD_RESYNC))
		stage = "stopping replication";
	else if (m->seen && m->found.verdict == DATA_VERIFIED &&
		 node_names_has(&m->ledger.sync, w->self))
		stage = REINIT_IN_SYNC;
	watermark_identify(w->config->datadir, files);
	buf_addf(&text, "%s %s", files, stage);
	server_answer(request, buf_error(&text), text.data);
}

/*
 * Sends a request to the watcher. The initial request is retried while the instance lock is busy; a
 * progress request is retried while the watcher is restarting.
 */
static int reinit_ask(const char *socket, bool start, struct buf *answer, struct fault *fault)
{
	const struct deadline patience = deadline_in(start ? REINIT_BUSY_MS : REINIT_RESTART_MS);

	for (;;) {
		const struct deadline deadline = deadline_in(REINIT_ANSWER_MS);
		int r;

		buf_clear(answer);
		r = control_ask(socket, start ? "reinit" : "reinit progress", &deadline, answer,
				fault);
		if (!r || r == -EREMOTEIO || (start && r != -EBUSY) || deadline_passed(&patience))
			return r;
		(void)poll(NULL, 0, REINIT_POLL_MS);
	}
}

static int reinit_follow(const char *socket, struct fault *fault)
{
	AUTO_BUF struct buf first = BUF_INIT, answer = BUF_INIT, shown = BUF_INIT;
	int r = reinit_ask(socket, true, &first, fault);

	while (!r && !(r = reinit_ask(socket, false, &answer, fault))) {
		const size_t length = strcspn(answer.data, " ");
		const char *stage = answer.data + length + (answer.data[length] == ' ');
		const bool in_sync = !strcmp(stage, REINIT_IN_SYNC);

		if (!strncmp(first.data, answer.data, length) &&
		    (in_sync || !strcmp(stage, REINIT_CATCHING_UP)))
			return fault_set(
				fault, FAULT_GENERIC, -ECANCELED,
				"a failover or a restart cancelled the copy; the data are unchanged");
		if (strcmp(stage, shown.data) != 0) {
			(void)puts(stage);
			(void)fflush(stdout);
			buf_clear(&shown);
			buf_adds(&shown, stage);
		}
		if (in_sync)
			return 0;
		(void)poll(NULL, 0, REINIT_POLL_MS);
	}
	return r;
}

int reinit_run(const char *socket)
{
	struct fault fault = FAULT_INIT;

	if (!reinit_follow(socket, &fault))
		return 0;
	(void)fprintf(stderr, "quorate-mysql: cannot reinitialize the replica: %s\n", fault.reason);
	return 1;
}
