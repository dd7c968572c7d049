// SPDX-License-Identifier: BSD-3-Clause

#include "cli/switchover/switchover.h"

#include <errno.h>
#include <string.h>

#include "base/fault.h"
#include "base/num.h"
#include "cli/completion.h"
#include "cli/daemon/daemon_status.h"
#include "cli/outcome.h"
#include "cli/switchover/candidate.h"
#include "cli/switchover/progress.h"
#include "text/json.h"

#define SWITCHOVER_TIMEOUT_MS 300000
#define SWITCHOVER_MAX_LAG_MS 10000
#define SWITCHOVER_DURATION_MAX_MS 86400000

static int switchover_duration(const struct command_line *line, const char *option, long long least,
			       long long *value)
{
	const char *text = command_value(line, option);

	if (text &&
	    (num_duration(text, value) || *value < least || *value > SWITCHOVER_DURATION_MAX_MS))
		return command_usage_error(
			line,
			"invalid value '%s' for --%s: use a duration such as 30s or 10min, up to 24h",
			text, option);
	return 0;
}

/* Sets move->to to the first suitable node, and reports why others are skipped. */
static int switchover_choose(struct move *move, struct constraint *constraint,
			     struct report *report, struct fault *fault,
			     struct placement *ret_predicted)
{
	AUTO_FREE const char **nodes = NULL;
	int r = candidate_list(move, &nodes);

	if (r)
		return r;
	for (const char **node = nodes; *node; node++) {
		move->to = *node;
		r = candidate_check(move, constraint, fault, ret_predicted);
		if (r != -EPERM)
			return r;
		report_skipped(report, *node, fault->reason);
		placement_release(ret_predicted);
	}
	move->to = NULL;
	return fault_set(fault, FAULT_GENERIC, -EPERM, "no other node is suitable");
}

/* Warns about long writes on every database whose primary moves, also through a colocation. */
static void switchover_warn(struct report *report, const struct cluster_state *predicted)
{
	const struct cluster_state *start = &report->move->start->state;

	for (size_t i = 0; i < start->count; i++) {
		const char *id = start->resources[i].id, *from = placement_node(start, id);
		AUTO_JSON json_t *status = NULL;
		double seconds;

		if (!start->resources[i].promotable || !from ||
		    placement_is_on(predicted, id, from) ||
		    daemon_status_read(DAEMON_MYSQL, id, NULL, &status))
			continue;
		seconds = daemon_status_number(daemon_status_node(status, from), "longest_write");
		if (seconds > 0)
			report_long_write(report, id, from, seconds);
	}
}

static int switchover_perform(const struct command_line *line, struct move *move,
			      struct report *report, struct fault *fault)
{
	AUTO_PLACEMENT struct placement predicted = PLACEMENT_INIT;
	AUTO_CONSTRAINT struct constraint constraint = CONSTRAINT_INIT;
	int r = move_resolve(move, line->operands[0], fault);

	/*
	 * Report another switchover first: it may be the reason why the resource is not active
	 * anywhere.
	 */
	if (move->resource && constraint_check_others(&move->start->cib, fault))
		return -EBUSY;
	if (r)
		return r;
	move->to = command_value(line, "to");
	if (move->to && move_has_arrived(move, &move->start->state)) {
		report->result = REPORT_UNCHANGED;
		return 0;
	}
	r = move->to ? candidate_check(move, &constraint, fault, &predicted) :
		       switchover_choose(move, &constraint, report, fault, &predicted);
	if (r)
		return r;
	report_plan(report, &predicted.state);
	switchover_warn(report, &predicted.state);
	if (command_flag(line, "dry-run")) {
		report->result = REPORT_DRY_RUN;
		return 0;
	}
	r = progress_run(move, &constraint, report, fault);
	report->result = r ? REPORT_FAILED : REPORT_MOVED;
	return r;
}

/* The exit status tells where the resource is, even if the output cannot be written. */
static int switchover_finish(const struct command_line *line, const struct report *report,
			     const char *error)
{
	const char *to = report->move->to;
	AUTO_BUF struct buf text = BUF_INIT;

	report_finish(report, error, &text);
	(void)command_print(line, &text);
	if (!error)
		return OUTCOME_OK;
	return command_fail(line, "cannot switch over %s%s%s: %s", line->operands[0],
			    to ? " to " : "", to ? to : "", error);
}

static int switchover_run(const struct command_line *line)
{
	AUTO_PLACEMENT struct placement start = PLACEMENT_INIT;
	struct move move = {.start = &start,
			    .timeout = SWITCHOVER_TIMEOUT_MS,
			    .max_lag = SWITCHOVER_MAX_LAG_MS};
	AUTO_REPORT struct report report = {.move = NULL};
	struct fault fault = FAULT_INIT;
	int r;

	if (switchover_duration(line, "timeout", 1, &move.timeout) ||
	    switchover_duration(line, "max-lag", 0, &move.max_lag))
		return OUTCOME_USAGE;
	r = report_init(&report, &move, command_flag(line, "json"));
	if (!r)
		r = placement_read(&fault, &start);
	if (r) {
		(void)command_fail(line, "cannot read the cluster state: %s",
				   fault.kind ? fault.reason : strerror(-r));
		return OUTCOME_UNREADABLE;
	}
	r = switchover_perform(line, &move, &report, &fault);
	if (!r)
		return switchover_finish(line, &report, NULL);
	return switchover_finish(line, &report, fault.kind ? fault.reason : strerror(-r));
}

const struct command switchover_command = {
	.name = "switchover",
	.operands = "RESOURCE",
	.min = 1,
	.max = 1,
	.summary = "move a resource, or its promoted role, to another node",
	.details =
		"The destination is checked first. A move that has begun is finished even after\nan interruption, and no constraint is left.",
	.options = COMMAND_OPTIONS(
		COMMAND_JSON,
		{"to", "NODE", "the destination (default: the best suitable node)",
		 completion_nodes, 0},
		{"dry-run", NULL, "check and print the plan, but change nothing", NULL, 0},
		{"max-lag", "DURATION", "the highest acceptable replication lag (default: 10s)",
		 NULL, 0},
		{"timeout", "DURATION", "how long to wait for the move (default: 5min)", NULL, 0}),
	.complete = completion_resources,
	.run = switchover_run,
};
