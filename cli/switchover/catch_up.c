// SPDX-License-Identifier: BSD-3-Clause

#include "cli/switchover/catch_up.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>

#include "base/fault.h"
#include "cli/daemons.h"
#include "command/json_members.h"

#define RSYNC_POLL_INTERVAL_MS 200
#define SHORT_ROUND_MS 1000 /* a backlog that takes this long may be left to the demotion */

/* Returns why waiting for the target is useless, or NULL. */
static const char *replication_problem(const json_t *status, const json_t *report)
{
	const char *problem = json_string_or_empty(report, "problem");

	return *problem ? problem : daemon_status_replica_problem(DAEMON_RSYNC, status, report);
}

int rsync_await_announced_changes(const struct move *move, const char *id, const char *node,
				  const struct deadline *deadline, bool stop_at_problem,
				  struct fault *fault)
{
	const xmlNode *element = state_find_node(&move->before->state, node);
	double goal = -1;

	for (; !deadline_passed(deadline); (void)poll(NULL, 0, RSYNC_POLL_INTERVAL_MS)) {
		AUTO_JSON json_t *status = NULL;
		const int r = daemon_status_read(DAEMON_RSYNC, id, fault, &status);
		const json_t *report = node_status_by_id_or_name(status, element);
		const char *problem;

		if (r && stop_at_problem)
			return -EIO;
		if (r)
			continue;
		problem = stop_at_problem ? replication_problem(status, report) : NULL;
		if (problem)
			return fault_set(fault, FAULT_GENERIC, -EIO, "%s", problem);
		if (goal < 0)
			goal = json_get_number(primary_node_status(DAEMON_RSYNC, status),
					       "sequence");
		if (json_get_number(report, "sequence") >= goal)
			return 0;
	}
	return -ETIMEDOUT;
}

int rsync_prepare_successor(const struct move *move, const char *id, const char *node,
			    struct fault *fault)
{
	const struct deadline deadline = deadline_in(move->timeout_ms);
	AUTO_BUF struct buf answer = BUF_INIT;
	long long previous_ms = LLONG_MAX;
	int r = daemon_send_request(DAEMON_RSYNC, id, "prepare", &deadline, &answer, fault);

	if (r == -EINVAL) /* the demotion of an earlier release does all the work */
		return 0;
	/* Each round covers what was written during the last one. They end when they stop getting shorter. */
	while (!r) {
		const long long start_ms = clock_ms(CLOCK_MONOTONIC);
		long long round_ms;

		r = rsync_await_announced_changes(move, id, node, &deadline, true, fault);
		round_ms = clock_ms(CLOCK_MONOTONIC) - start_ms;
		if (round_ms < SHORT_ROUND_MS || round_ms >= previous_ms)
			break;
		previous_ms = round_ms;
	}
	return r;
}
