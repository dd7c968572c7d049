// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher_client.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "base/line.h"
#include "base/num.h"
#include "daemon/control.h"
#include "daemon/keeper.h"
#include "daemon/ready.h"
#include "host/spawn.h"
#include "mysql/context.h"
#include "mysql/ledger/peer_report.h"
#include "mysql/server/view.h"
#include "ocf/call.h"

#define WATCHER_CLIENT_PROGRAM "quorate-mysql"
#define WATCHER_CLIENT_PING_MS 1000
#define WATCHER_CLIENT_COUNT_MS 3000
#define WATCHER_CLIENT_VOTES_MS 2000
#define WATCHER_CLIENT_MARGIN_MS 20 /* reserved for the reply to arrive */

/* Starts the watcher by calling `start`, which is keeper_ensure() or keeper_renew(). */
static int watcher_client_start(struct call *call,
				int (*start)(const struct keeper *, const char *, const char *,
					     const struct deadline *, struct fault *))
{
	const struct mysql_config *config = call->config;
	char program[READY_PATH_MAX];
	struct keeper keeper;
	int r;

	if (ready_find(WATCHER_CLIENT_PROGRAM, program, NULL))
		return 0;
	r = keeper_init(&keeper, call->record_path);
	if (r)
		return fault_set(&call->fault, FAULT_GENERIC, r, "%s: %s", call->record_path,
				 strerror(-r));
	/*
	 * The watcher is the only child that needs the password, so put it back into the
	 * environment temporarily.
	 */
	if (config && config->replication_passwd)
		(void)setenv("OCF_RESKEY_replication_passwd", config->replication_passwd, 1);
	r = start(&keeper, WATCHER_CLIENT_PROGRAM, call->record_path, &call->deadline,
		  &call->fault);
	call_hide_secrets(call);
	fault_prefix(&call->fault, "cannot start the watcher: ");
	return r;
}

int watcher_client_ensure(struct call *call)
{
	return watcher_client_start(call, keeper_ensure);
}

int watcher_client_renew(struct call *call)
{
	return watcher_client_start(call, keeper_renew);
}

int watcher_client_end(struct call *call)
{
	struct keeper keeper;

	if (keeper_init(&keeper, call->record_path))
		return 0; /* no watcher was ever started */
	return keeper_end(&keeper, &call->deadline, &call->fault);
}

/*
 * Pings the watcher, which responds immediately even if the database server hangs. Returns 0, or
 * -ESRCH if it does not respond.
 */
static int watcher_client_find(const struct call *call, const struct deadline *deadline,
			       struct keeper *keeper)
{
	const struct deadline ping = deadline_within(deadline, WATCHER_CLIENT_PING_MS);
	struct fault fault = FAULT_INIT;

	if (keeper_init(keeper, call->record_path) ||
	    keeper_ping(keeper, &ping, &fault) != KEEPER_ANSWERS)
		return -ESRCH;
	return 0;
}

int watcher_client_poll(struct call *call, const struct deadline *deadline, pid_t server,
			struct view *view)
{
	const int left = deadline_left(deadline) - WATCHER_CLIENT_MARGIN_MS;
	AUTO_BUF struct buf answer = BUF_INIT;
	char request[64], number[24];
	struct keeper keeper;
	pid_t seen = 0;
	int r = watcher_client_find(call, deadline, &keeper);

	if (r || left <= 0)
		return -ESRCH;
	(void)LINE_JOIN(request, "look ", num_text((unsigned)left, number));
	r = control_ask(keeper.socket, request, deadline, &answer, &call->fault);
	if (r == -ETIMEDOUT) /* the watcher has just answered a ping */
		return fault_set(&call->fault, FAULT_TIMEOUT, r,
				 "the server did not answer in time");
	if (r)
		return r == -EPROTO || r == -EPERM || r == -EBUSY ? -ESRCH : r;
	view_release(view);
	*view = (struct view){.lag = VIEW_LAG_UNKNOWN};
	if (view_parse(view, answer.data, &seen) || seen != server)
		return -ESRCH;
	return 0;
}

int watcher_client_copy(const struct call *call, const struct deadline *deadline, bool wanted)
{
	const struct deadline wait = deadline_within(deadline, WATCHER_CLIENT_PING_MS);
	AUTO_BUF struct buf answer = BUF_INIT;
	struct fault fault = FAULT_INIT;
	struct keeper keeper;

	if (watcher_client_find(call, deadline, &keeper))
		return -ESRCH;
	return control_ask(keeper.socket, wanted ? "copy yes" : "copy no", &wait, &answer, &fault);
}

int watcher_client_recover(struct call *call, const struct deadline *deadline)
{
	const struct deadline wait = deadline_within(deadline, WATCHER_CLIENT_PING_MS);
	AUTO_BUF struct buf answer = BUF_INIT;
	struct keeper keeper;

	return watcher_client_find(call, deadline, &keeper) ?
		       -ESRCH :
		       control_ask(keeper.socket, "recover", &wait, &answer, &call->fault);
}

int watcher_client_repair(const struct call *call)
{
	const struct deadline wait = deadline_within(&call->deadline, WATCHER_CLIENT_VOTES_MS);
	AUTO_BUF struct buf answer = BUF_INIT;
	struct fault fault = FAULT_INIT;
	struct keeper keeper;

	if (watcher_client_find(call, &wait, &keeper))
		return -ESRCH;
	return control_ask(keeper.socket, "repair", &wait, &answer, &fault);
}

long long watcher_client_parse_fail_count(const char *output)
{
	const char *value = strstr(output, " value=\"");
	char number[16] = "0";
	long long count;

	if (value)
		(void)sscanf(value, " value=\"%15[^\"]", number);
	return num_parse(number, 0, UINT16_MAX, &count) ? -1 : count;
}

void watcher_client_correct_fail_count(struct call *call)
{
	const struct deadline wait = deadline_within(&call->deadline, WATCHER_CLIENT_COUNT_MS);
	const char *kept = record_get(&call->record, RECORD_FAIL_COUNT);
	char name[300], node[NODE_NAME_MAX], text[24];
	const char *argv[] = {WATCHER_CLIENT_ATTRD, "-n", name, "-Q", "-N", node, NULL, NULL};
	AUTO_BUF struct buf output = BUF_INIT;
	long long before;
	int status = 0;

	if (!kept || num_parse(kept, 0, UINT16_MAX, &before))
		return;
	config_own_name(node);
	(void)snprintf(name, sizeof(name), WATCHER_CLIENT_FAIL_COUNT,
		       (int)strcspn(call->instance, ":"), call->instance);
	if (spawn_run(argv, &wait, &output, &status) || status || !output.length ||
	    watcher_client_parse_fail_count(output.data) != before + 2)
		return;
	argv[3] = "-U";
	argv[4] = num_text((unsigned long long)before + 1, text);
	argv[5] = "-N";
	argv[6] = node;
	(void)spawn_run(argv, &wait, NULL, &status);
}

int watcher_client_release(struct call *call, const struct deadline *deadline)
{
	AUTO_BUF struct buf answer = BUF_INIT;
	struct keeper keeper;

	if (watcher_client_find(call, deadline, &keeper))
		return fault_set(
			&call->fault, FAULT_GENERIC, -ESRCH,
			"cannot release stalled commits: neither the server nor the watcher answers");
	return control_ask(keeper.socket, "release", deadline, &answer, &call->fault);
}

static bool watcher_client_confirms(const struct call *call, const char *request)
{
	const struct deadline wait = deadline_within(&call->deadline, WATCHER_CLIENT_PING_MS);
	AUTO_BUF struct buf answer = BUF_INIT;
	struct fault fault = FAULT_INIT;
	struct keeper keeper;

	return !keeper_init(&keeper, call->record_path) &&
	       !control_ask(keeper.socket, request, &wait, &answer, &fault);
}

bool watcher_client_is_recovering(const struct call *call)
{
	return watcher_client_confirms(call, "recovering");
}

bool watcher_client_is_unhealthy(const struct call *call)
{
	return watcher_client_confirms(call, "unhealthy");
}

bool watcher_client_is_quorate(const struct call *call, const struct deadline *deadline)
{
	const struct deadline wait = deadline_within(deadline, WATCHER_CLIENT_PING_MS);
	AUTO_BUF struct buf answer = BUF_INIT;
	struct fault fault = FAULT_INIT;
	struct keeper keeper;

	return !watcher_client_find(call, deadline, &keeper) &&
	       !control_ask(keeper.socket, "quorum", &wait, &answer, &fault);
}

size_t watcher_client_votes(const struct call *call, const struct deadline *deadline,
			    enum gtid_flavour flavour, struct peer_report reports[NODE_NAMES_MAX])
{
	const struct deadline wait = deadline_within(deadline, WATCHER_CLIENT_VOTES_MS);
	AUTO_BUF struct buf answer = BUF_INIT;
	struct fault fault = FAULT_INIT;
	struct keeper keeper;
	size_t count = 0;

	if (watcher_client_find(call, deadline, &keeper) ||
	    control_ask(keeper.socket, "votes", &wait, &answer, &fault))
		return 0;
	for (const char *line = answer.data; *line && count < NODE_NAMES_MAX;) {
		const size_t length = strcspn(line, "\n");

		reports[count] = (struct peer_report){.vote.received = GTID_SET_INIT(flavour)};
		if (!peer_report_parse(&reports[count], line, length))
			count++;
		line += length + (line[length] == '\n');
	}
	return count;
}
