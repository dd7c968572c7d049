// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/refresh.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "daemon/child.h"
#include "daemon/ready.h"
#include "mysql/observe.h"
#include "mysql/watcher/environment.h"
#include "ocf/agent.h"
#include "ocf/role.h"

#define REFRESH_MS 15000
#define REFRESH_PASSWORD_MAX 4096

static void refresh_done(int status, bool late, void *data)
{
	struct refresh *refresh = data;

	refresh->child = NULL;
	if (status)
		refresh->handled = 0; /* try again */
}

/* replication_passwd is passed through a pipe, which keeps it out of /proc/PID/environ. */
static void refresh_start(struct refresh *refresh)
{
	static const struct child_ops ops = {.done = refresh_done};
	const struct mysql_config *config = refresh->env->call.config;
	const char *password = config->replication_passwd;
	char program[READY_PATH_MAX];
	const char *const argv[] = {program, OBSERVE_REFRESH, NULL};
	const struct child_plan plan = {.argv = argv,
					.input = password,
					.input_length = password ? strlen(password) : 0,
					.milliseconds = REFRESH_MS,
					.ops = &ops,
					.data = refresh};
	struct fault fault = FAULT_INIT;

	if (ready_find("quorate-mysql", program, &fault) ||
	    child_start(refresh->env->loop, &plan, &refresh->child, &fault))
		log_line(&refresh->env->log, LOG_WARNING,
			 "cannot start the background monitor (quorate-mysql refresh): %s",
			 fault.reason);
}

void refresh_tick(struct refresh *refresh, uint64_t situation, long long interval_ms)
{
	const long long now = environment_now();
	const bool changed = situation != refresh->handled && situation == refresh->seen;

	refresh->seen = situation;
	if (refresh->child || !(changed || now - refresh->started >= interval_ms))
		return;
	refresh->handled = situation;
	refresh->started = now;
	refresh_start(refresh);
}

void refresh_cancel(struct refresh *refresh)
{
	if (refresh->child)
		child_kill(&refresh->child);
	refresh->handled = 0;
}

int refresh_run(void)
{
	AUTO_BUF struct buf password = BUF_INIT;
	struct call call;
	int r = call_init(&call, &agent, OBSERVE_REFRESH);

	call.deadline = deadline_in(REFRESH_MS);
	if (!r)
		r = file_read_open(STDIN_FILENO, REFRESH_PASSWORD_MAX, &password);
	if (!r && password.length)
		r = setenv("OCF_RESKEY_replication_passwd", password.data, 1);
	if (!r)
		r = call_load(&call);
	/*
	 * Skip the refresh after the write fence has stopped this primary: the probe that may make
	 * it writable again needs the instance lock.
	 */
	if (!r && record_get(&call.record, "role") && !record_get(&call.record, RECORD_FENCED))
		r = role_monitor(&call);
	call_release(&call);
	return r < 0 ? EXIT_FAILURE : EXIT_SUCCESS;
}
