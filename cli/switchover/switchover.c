// SPDX-License-Identifier: BSD-3-Clause
/*
 * `quorate switchover`: moves a resource or its promoted role to another node, and leaves no constraint.
 * It prints lines of text as things happen, or one JSON object at the end.
 */

#include <errno.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/num.h"
#include "cli/cluster/floatip.h"
#include "cli/cluster/follows.h"
#include "cli/daemons.h"
#include "cli/subcommands.h"
#include "cli/switchover/api_access.h"
#include "cli/switchover/catch_up.h"
#include "cli/switchover/constraint.h"
#include "cli/switchover/hold.h"
#include "cli/switchover/move.h"
#include "cli/switchover/probe.h"
#include "cli/switchover/writers.h"
#include "cli/takeover/pending_starts.h"
#include "command/json_members.h"

#define PROGRESS_POLL_INTERVAL_MS 250
#define MOVE_VERIFY_TIMEOUT_MS 30000
#define SIMULATION_TIMEOUT_MS 60000
/* how long the command waits for the remover after a signal, and after a timeout or an error */
#define CLEANUP_WAIT_AFTER_SIGNAL_MS 30000
#define CLEANUP_WAIT_AFTER_ERROR_MS 10000

#define DEFAULT_MOVE_TIMEOUT_MS 300000
#define DEFAULT_MAX_LAG_MS 10000
#define DURATION_OPTION_MAX_MS 86400000

enum switchover_result {
	SWITCHOVER_REFUSED, /* nothing was changed */
	SWITCHOVER_FAILED,  /* the move was started, but did not succeed */
	SWITCHOVER_UNCHANGED,
	SWITCHOVER_PLAN_ONLY,
	SWITCHOVER_MOVED,
};

struct switchover {
	struct move move;
	struct move_constraint constraint;
	struct cib_snapshot initial, predicted, latest; /* initial precedes the move */
	const struct cib_primitive *held;		/* on the destination; may be NULL */
	struct fault fault;
	sigset_t interrupt_signals;
	struct deadline deadline;
	long long start_time_ms; /* clock_ms(CLOCK_MONOTONIC) */
	long long duration_ms;	 /* until the resource served on the destination */
	struct buf withheld;	 /* where and why an address is withheld in `latest`, or empty */
	bool dry_run;
	enum switchover_result result;
	json_t *json_report; /* "skipped", "warnings", "plan" and "steps" of the report; NULL for text */
};

static void switchover_release(struct switchover *s)
{
	move_release(&s->move);
	buf_release(&s->withheld);
	constraint_free(&s->constraint);
	cib_snapshot_release(&s->initial);
	cib_snapshot_release(&s->predicted);
	cib_snapshot_release(&s->latest);
	json_release(&s->json_report);
}

/* Adds the item to that list of the report, and releases it. Without --json, prints the text instead. */
PRINTF_LIKE(4, 5)
static void report_add_or_print(const struct switchover *s, const char *list, json_t *item,
				const char *format, ...)
{
	va_list arguments;

	if (s->json_report) {
		json_append(json_object_get(s->json_report, list), item);
		return;
	}
	json_decref(item);
	va_start(arguments, format);
	(void)vprintf(format, arguments);
	va_end(arguments);
	(void)fflush(stdout);
}

static void report_warning(const struct switchover *s, const char *text)
{
	report_add_or_print(s, "warnings", json_sanitized_string(text), "Warning: %s\n", text);
}

/* Reports the resources that serve on another node in the predicted state. */
static void report_plan(struct switchover *s)
{
	const struct move *move = &s->move;
	const struct cluster_state *start = &move->before->state;

	if (!s->json_report)
		(void)printf("Switchover of %s%s from %s to %s:\n",
			     move_is_of_writers(move) ? "the shared address of " : "", move->rsc_id,
			     move->from, move->to);
	for (size_t i = 0; i < start->resource_count; i++) {
		const char *id = start->resources[i].id;
		const char *from = first_serving_node(start, id),
			   *to = first_serving_node(&s->predicted.state, id);
		const char *action = start->resources[i].promotable ? "promote" : "move";

		if (from && to && serving_instance_count(start, id) == 1 && strcmp(from, to) != 0)
			report_add_or_print(s, "plan",
					    json_pack("{s:s, s:o, s:o, s:o}", "action", action,
						      "resource", json_sanitized_string(id), "from",
						      json_sanitized_string(from), "to",
						      json_sanitized_string(to)),
					    "  %s %s: %s -> %s\n", action, id, from, to);
	}
	(void)fflush(stdout);
}

static const char *instance_role(const struct cib_snapshot *snapshot, const char *id,
				 const char *node)
{
	const xmlNode *state = xml_find_child(snapshot->cib.status, "node_state", "uname", node);
	const xmlNode *histories = xml_child(xml_child(state, "lrm"), "lrm_resources");

	STATE_EACH_INSTANCE(instance, state_find_resource(&snapshot->state, id))
		if (instance->node && !strcmp(instance->node, node))
			return instance->failed ? "FAILED" : instance->role;
	/* Pacemaker 2.1 can report a resource as stopped while it is being demoted or stopped. */
	XML_EACH(op, xml_find_child(histories, "lrm_resource", "id", id), "lrm_rsc_op") {
		if (!xml_attr_equals(op, "op-status", "-1"))
			continue;
		if (xml_attr_equals(op, "operation", "demote"))
			return "Demoting";
		if (xml_attr_equals(op, "operation", "stop"))
			return "Stopping";
	}
	return "Stopped";
}

static void report_role_changes(const struct switchover *s, const struct cib_snapshot *before,
				const struct cib_snapshot *now)
{
	const long long elapsed = clock_ms(CLOCK_MONOTONIC) - s->start_time_ms;

	for (size_t i = 0; i < now->state.resource_count; i++)
		XML_EACH(element, state_section(&now->state, "nodes"), "node") {
			const char *id = now->state.resources[i].id,
				   *node = xml_attr_or_empty(element, "name");
			const char *role = instance_role(now, id, node);

			if (!strcmp(role, instance_role(before, id, node)))
				continue;
			report_add_or_print(
				s, "steps",
				json_pack("{s:I, s:s, s:s, s:s}", "after_ms", (json_int_t)elapsed,
					  "resource", id, "node", node, "role", role),
				"%7.1f s  %s on %s: %s\n", (double)elapsed / 1000, id, node, role);
		}
}

/* Updates s->withheld, and prints it if it has changed. */
static void report_withheld_address(struct switchover *s)
{
	const long long elapsed = clock_ms(CLOCK_MONOTONIC) - s->start_time_ms;
	AUTO_BUF struct buf text = BUF_INIT;

	if (move_describe_withheld_address(&s->move, &s->latest.state, &text) &&
	    strcmp(text.data, s->withheld.data) != 0)
		report_add_or_print(s, "warnings", json_sanitized_string(text.data),
				    "%7.1f s  %s\n", (double)elapsed / 1000, text.data);
	buf_clear(&s->withheld);
	buf_adds(&s->withheld, text.data);
}

/* Returns whether the resource serves on the destination in s->latest, and no address is withheld. */
static bool has_arrived(const struct switchover *s)
{
	return move_reached_target(&s->move, &s->latest.state) && !s->withheld.length;
}

/*
 * Pauses, then reads the cluster state into s->latest. Returns 0; -EINTR after a signal;
 * -ETIMEDOUT with `timeout_reason` in the message after the deadline; or another -errno.
 */
static int poll_cluster(struct switchover *s, const char *timeout_reason)
{
	const struct timespec pause = {.tv_nsec = PROGRESS_POLL_INTERVAL_MS * NS_PER_MS};
	const int number = sigtimedwait(&s->interrupt_signals, NULL, &pause);
	AUTO_CIB_SNAPSHOT struct cib_snapshot now = CIB_SNAPSHOT_INIT;
	struct cib_snapshot previous = s->latest;
	int r;

	if (number > 0)
		return fault_set(&s->fault, FAULT_GENERIC, -EINTR,
				 "interrupted (%s) after the move had started; see quorate status",
				 strsignal(number));
	if (deadline_passed(&s->deadline) && s->withheld.length)
		return fault_set(
			&s->fault, FAULT_TIMEOUT, -ETIMEDOUT,
			"timed out: %s; no node serves it until the database admits it; see quorate status",
			s->withheld.data);
	if (deadline_passed(&s->deadline))
		return fault_set(&s->fault, FAULT_TIMEOUT, -ETIMEDOUT,
				 "timed out: %s; see quorate status", timeout_reason);
	r = cib_snapshot_read(&s->fault, &now);
	if (r)
		return r;
	report_role_changes(s, previous.state.root ? &previous : &s->initial, &now);
	s->latest = now;
	now = previous;
	report_withheld_address(s);
	return 0;
}

/* `id` is a resource for which move_failed_start() has returned a failure. */
static int explain_failed_start(struct switchover *s, const char *id)
{
	return fault_set(&s->fault, FAULT_GENERIC, -ECANCELED,
			 "%s has failed to start on %s: %s; see quorate status", id, s->move.to,
			 state_failure_reason(move_failed_start(&s->move, &s->latest.state, id)));
}

static int explain_failed_move(struct switchover *s)
{
	const struct move *move = &s->move;
	const struct cib *cib = &move->before->cib;
	const char *dependent = move_failed_dependent(move, &s->latest.state);
	AUTO_BUF struct buf reason = BUF_INIT;

	if (dependent)
		return explain_failed_start(s, dependent);
	for (size_t i = 0; !reason.length && i < cib->primitive_count; i++) {
		const char *id = cib->primitives[i].id;
		/* A failed stop or demotion on the old node also blocks the move. */
		const xmlNode *failure =
			state_last_failure(&s->latest.state, id, move->to) ?:
				state_last_failure(&s->latest.state, id, move->from);

		if (failure && move_includes_primitive(move, &cib->primitives[i]))
			buf_addf(&reason, " (%s on %s: %s)", xml_attr_or_empty(failure, "op_key"),
				 xml_attr_or_empty(failure, "node"), state_failure_reason(failure));
	}
	return fault_set(&s->fault, FAULT_GENERIC, -ECANCELED,
			 "Pacemaker no longer places it on %s%s; see quorate status", move->to,
			 reason.data);
}

static int await_move_to_target(struct switchover *s)
{
	struct move_failure_detector detector = MOVE_FAILURE_DETECTOR_INIT;
	int r = 0;

	while (!r) {
		r = poll_cluster(s, "the move is not complete");
		if (r || has_arrived(s)) {
			s->duration_ms = clock_ms(CLOCK_MONOTONIC) - s->start_time_ms;
			return r;
		}
		r = move_has_failed(&s->move, &s->latest, &detector, &s->fault);
	}
	return r < 0 ? r : explain_failed_move(s);
}

/*
 * Returns -ECANCELED with the fault set if the stopped resource, or one that it follows, has failed to start on
 * the destination during the move. The constraint would keep it stopped. Returns 0 otherwise.
 */
static int check_dependent_start(struct switchover *s, const char *stopped)
{
	const struct move *move = &s->move;
	const struct cib *cib = &move->before->cib;

	CIB_EACH_PRIMITIVE(primitive, cib) {
		const char *id = primitive->id;

		if (move_failed_start(move, &s->latest.state, id) &&
		    (!strcmp(id, stopped) ||
		     resource_follows(cib, &move->links, stopped, primitive)))
			return explain_failed_start(s, id);
	}
	return 0;
}

/*
 * Waits until the resource is active on the destination, all dependent resources are active again,
 * and the resource would stay there without the constraint. The last condition can take time,
 * because an agent may update the promotion scores only in the monitor that follows the promotion.
 */
static int await_stable_placement(struct switchover *s)
{
	for (;;) {
		const char *stopped = find_rsc_stopped_by_move(&s->move, &s->latest.state);
		AUTO_BUF struct buf timeout_reason = BUF_INIT;
		int r = 0;

		if (!stopped && has_arrived(s))
			r = move_would_reach_target(&s->move, &s->latest, MOVE_CONSTRAINT_ID,
						    &s->fault);
		else if (stopped && has_arrived(s))
			r = check_dependent_start(s, stopped);
		if (r)
			return r < 0 ? r : 0;
		if (stopped)
			buf_addf(&timeout_reason, "%s has not resumed service", stopped);
		else
			buf_addf(
				&timeout_reason,
				"the resource moved, but would not stay on %s without the temporary constraint",
				s->move.to);
		r = poll_cluster(s, timeout_reason.data);
		if (r)
			return r;
	}
}

/* A closed pipe must not end the process, so SIGPIPE is blocked too. */
static void block_signals(struct switchover *s)
{
	static const int interrupts[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
	sigset_t blocked;

	(void)sigemptyset(&s->interrupt_signals);
	for (size_t i = 0; i < ARRAY_SIZE(interrupts); i++) {
		struct sigaction action;

		/* Under nohup, a hangup is not meant to interrupt. */
		if (interrupts[i] != SIGHUP || sigaction(SIGHUP, NULL, &action) < 0 ||
		    action.sa_handler != SIG_IGN)
			(void)sigaddset(&s->interrupt_signals, interrupts[i]);
	}
	blocked = s->interrupt_signals;
	(void)sigaddset(&blocked, SIGPIPE);
	(void)sigprocmask(SIG_BLOCK, &blocked, NULL);
}

/* Leaves a move of unknown outcome to the remover. A short one still ends before the command does. */
static void await_background_move(const struct switchover *s, struct constraint_remover *remover,
				  int error)
{
	const struct deadline deadline = deadline_in(
		error == -EINTR ? CLEANUP_WAIT_AFTER_SIGNAL_MS : CLEANUP_WAIT_AFTER_ERROR_MS);
	const char *to = s->move.to;

	(void)fprintf(
		stderr,
		"Finishing the move to %s, so that no other node is chosen. Press Ctrl-C to stop waiting.\n",
		to);
	if (!constraint_remover_trigger_and_wait(remover, &s->interrupt_signals, &deadline))
		(void)fprintf(
			stderr,
			"The move to %s continues in the background. Constraint %s will be removed when it ends.\n",
			to, MOVE_CONSTRAINT_ID);
}

/*
 * Creates the constraint, waits for the move, removes the constraint and verifies that the resource stays.
 * After SIGINT, SIGTERM, SIGHUP, SIGQUIT, a timeout or an error, the remover finishes the move. These signals
 * remain blocked afterwards. Returns 0, or -errno with the fault set.
 */
static int move_resource(struct switchover *s)
{
	AUTO_CONSTRAINT_REMOVER struct constraint_remover remover = CONSTRAINT_REMOVER_INIT;
	struct fault removal = FAULT_INIT;
	int r, removed;

	s->deadline = deadline_in(s->move.timeout_ms);
	s->start_time_ms = clock_ms(CLOCK_MONOTONIC);
	/* The checks and probes must not use up the constraint's lifetime. */
	constraint_build(&s->constraint, &s->move);
	block_signals(s);
	r = constraint_remover_start(&remover, &s->move, &s->constraint, &s->fault);
	if (r)
		return r;
	r = constraint_create(&s->constraint, &s->move, &s->fault);
	if (r == -EBUSY)
		constraint_remover_cancel(&remover);
	if (r)
		return r;
	if (s->held)
		hold_end(&s->move, s->held);
	r = await_move_to_target(s);
	if (!r)
		r = await_stable_placement(s);
	if (r && r != -ECANCELED) {
		await_background_move(s, &remover, r);
		return r;
	}
	removed = constraint_remove(s->constraint.rule_id.data, &removal);
	if (removed) {
		if (r)
			(void)fprintf(stderr, "%s\n", s->fault.reason);
		return fault_set(&s->fault, FAULT_GENERIC, removed,
				 "cannot remove constraint %s, which will expire: %s",
				 MOVE_CONSTRAINT_ID, removal.reason);
	}
	constraint_remover_cancel(&remover);
	s->deadline = deadline_in(MOVE_VERIFY_TIMEOUT_MS);
	if (!r)
		r = poll_cluster(s, "cannot verify the result");
	return r ? r : await_stable_placement(s);
}

static int parse_duration_option(const struct command_line *line, const char *option, long long min,
				 long long *value)
{
	const char *text = command_option_value(line, option);

	if (text && (num_parse_duration_or_days(text, value) || *value < min ||
		     *value > DURATION_OPTION_MAX_MS))
		return command_usage_error(
			line,
			"invalid value '%s' for --%s: use a duration such as 30s or 10min, up to 24h",
			text, option);
	return 0;
}

/* Returns 0, -EPERM if the node cannot use the API, or another -errno. */
static int check_cloud_address(struct switchover *s, const struct cib_primitive *address,
			       const char *node)
{
	const char *reason = "this is a dry run";
	AUTO_BUF struct buf text = BUF_INIT;

	if (!resource_is_probed(&s->initial.cib, address)) {
		reason = "probes are disabled";
	} else if (!s->dry_run) {
		const int r = verify_api_access(&s->move, address, node, &s->fault);

		if (r != API_ACCESS_NOT_REPORTED)
			return r;
		reason = "its probe reported no result, as in earlier releases";
	}
	buf_addf(&text, "not verified that %s can use the provider's API on %s: %s", address->id,
		 node, reason);
	report_warning(s, text.data);
	return 0;
}

/* Checks move->to, and predicts the result. Returns 0, -EPERM if it is unsuitable, or another -errno. */
static int check_destination(struct switchover *s)
{
	const struct cib *cib = &s->initial.cib;
	int r = check_switchover_candidate(&s->move, &s->constraint, &s->fault, &s->predicted);

	for (size_t i = 0; !r && i < cib->primitive_count; i++) {
		const struct cib_primitive *address = &cib->primitives[i];
		const char *to = cloud_address_destination(&s->move, &s->predicted.state, address);

		if (to)
			r = check_cloud_address(s, address, to);
	}
	return r;
}

/* Refuses a move in which the stop of a cloud address would fail, because Pacemaker would fence that node. */
static int check_releasing_nodes(struct switchover *s)
{
	CIB_EACH_PRIMITIVE(address, &s->initial.cib) {
		int r;

		if (!floatip_stop_needs_api(&s->initial.cib, address) ||
		    !cloud_address_destination(&s->move, &s->predicted.state, address))
			continue;
		r = check_cloud_address(s, address,
					first_serving_node(&s->initial.state, address->id));
		if (r == -EPERM)
			fault_prepend(
				&s->fault,
				"the old node could not release the address, and would be fenced: ");
		if (r)
			return r;
	}
	return 0;
}

/* Sets move->to to the first suitable node, and reports why others are skipped. */
static int choose_destination(struct switchover *s)
{
	struct move *move = &s->move;
	AUTO_FREE const char **nodes = candidate_nodes_by_score(move);
	int r;

	for (const char **node = nodes; *node; node++) {
		move->to = *node;
		r = check_destination(s);
		if (r != -EPERM)
			return r;
		report_add_or_print(s, "skipped",
				    json_pack("{s:o, s:o}", "node", json_sanitized_string(*node),
					      "reason", json_sanitized_string(s->fault.reason)),
				    "Skipping %s: %s\n", *node, s->fault.reason);
		cib_snapshot_release(&s->predicted);
	}
	move->to = NULL;
	return fault_set(&s->fault, FAULT_GENERIC, -EPERM, "no other node is suitable");
}

/* Returns the node on which the move demotes the primitive, or NULL. */
static const char *node_losing_promotion(const struct switchover *s,
					 const struct cib_primitive *primitive)
{
	const char *from = first_serving_node(&s->initial.state, primitive->id);

	if (!primitive->promotable || !from ||
	    is_serving_on(&s->predicted.state, primitive->id, from))
		return NULL;
	return from;
}

/* Returns the node on which the move disconnects the database's writers, or NULL. */
static const char *node_losing_writers(const struct switchover *s,
				       const struct cib_primitive *database)
{
	struct handover handover;

	if (move_find_handover(&s->move, &s->predicted.state, database, NULL, &handover) > 0)
		return handover.from;
	return node_losing_promotion(s, database);
}

/* Warns about long writes on every database whose writers move, also through a colocation. */
static void warn_about_long_writes(struct switchover *s)
{
	CIB_EACH_PRIMITIVE(database, &s->initial.cib) {
		const char *id = database->id, *from = node_losing_writers(s, database);
		AUTO_JSON json_t *status = NULL;
		AUTO_BUF struct buf text = BUF_INIT;
		double seconds;

		if (!from || daemon_status_read(DAEMON_MYSQL, id, NULL, &status))
			continue;
		seconds = json_get_number(node_status_by_name(status, from), "longest_write");
		if (seconds <= 0)
			continue;
		buf_addf(
			&text,
			"a write to %s has been running on %s for %.0f s; the switchover rolls it back, which can take as long",
			id, from, seconds);
		report_warning(s, text.data);
	}
}

/* Does the work of each rsync demotion that need not interrupt the service. Only a timeout refuses the move. */
static int prepare_replicated_directories(struct switchover *s)
{
	CIB_EACH_PRIMITIVE(primitive, &s->initial.cib) {
		const char *id = primitive->id, *to = first_serving_node(&s->predicted.state, id);
		const struct resource_state *resource = state_find_resource(&s->initial.state, id);
		struct fault fault = FAULT_INIT;
		AUTO_BUF struct buf text = BUF_INIT;
		int r;

		if (!to || !node_losing_promotion(s, primitive) ||
		    daemon_agent_of(resource->first_instance->agent) != DAEMON_RSYNC)
			continue;
		if (!s->json_report) {
			(void)printf(
				"Waiting for %s to compare %s and catch up; service continues.\n",
				to, id);
			(void)fflush(stdout);
		}
		r = rsync_prepare_successor(&s->move, id, to, &fault);
		if (r == -ETIMEDOUT)
			return fault_set(
				&s->fault, FAULT_TIMEOUT, r,
				"%s is not in sync on %s: it has not compared the directory and caught up within --timeout",
				id, to);
		if (!r)
			continue;
		buf_addf(&text, "%s has not caught up on %s, so the demotion may take longer: %s",
			 id, to, fault.reason);
		report_warning(s, text.data);
	}
	return 0;
}

/*
 * Pacemaker keeps only an instance's last failure and its last action. If that action is a demotion, the scheduler
 * no longer sees that it has recovered from the failure, and restarts the instance, possibly before the promotion.
 */
static int clear_failures_before_demotion(struct switchover *s)
{
	const struct deadline deadline = deadline_in(s->move.timeout_ms);

	CIB_EACH_PRIMITIVE(primitive, &s->initial.cib) {
		const char *id = primitive->id, *node = node_losing_promotion(s, primitive);
		AUTO_BUF struct buf text = BUF_INIT;
		int r;

		if (!node || !state_last_failure(&s->initial.state, id, node) ||
		    !resource_is_probed(&s->initial.cib, primitive))
			continue;
		buf_addf(
			&text,
			"the earlier failures of %s on %s are cleared, because Pacemaker would restart it after its demotion",
			id, node);
		report_warning(s, text.data);
		r = repeat_probe(&s->move, id, node, &deadline, &s->fault);
		if (r)
			return r;
	}
	return 0;
}

static int plan_and_move(struct switchover *s, const struct command_line *line)
{
	const struct deadline deadline = deadline_in(SIMULATION_TIMEOUT_MS);
	struct move *move = &s->move;
	int r = move_resolve_resource(move, line->operands[0], command_option_value(line, "to"),
				      &s->fault);

	/* Report another switchover first: it may be the reason why the resource is not active anywhere. */
	if (move->rsc_id && check_no_other_switchover(&move->before->cib, &s->fault))
		return -EBUSY;
	if (r)
		return r;
	move->to = command_option_value(line, "to");
	if (move->to && move_reached_target(move, &move->before->state)) {
		if (move_describe_withheld_address(move, &move->before->state, &s->withheld))
			return fault_set(&s->fault, FAULT_GENERIC, -EAGAIN, "%s", s->withheld.data);
		s->result = SWITCHOVER_UNCHANGED;
		return 0;
	}
	if (move->to)
		s->held = hold_imitate_end(move);
	r = pending_starts_detect(&s->initial.cib, &deadline, &s->fault, &s->initial.state);
	if (!r)
		r = move->to ? check_destination(s) : choose_destination(s);
	if (!r)
		r = check_releasing_nodes(s);
	if (r)
		return r;
	report_plan(s);
	warn_about_long_writes(s);
	if (s->dry_run) {
		s->result = SWITCHOVER_PLAN_ONLY;
		return 0;
	}
	r = prepare_replicated_directories(s);
	if (!r)
		r = clear_failures_before_demotion(s);
	if (r)
		return r;
	r = move_resource(s);
	s->result = r ? SWITCHOVER_FAILED : SWITCHOVER_MOVED;
	return r;
}

static json_t *switchover_to_json(const struct switchover *s, const char *error)
{
	static const char *const results[] = {
		[SWITCHOVER_REFUSED] = "refused",     [SWITCHOVER_FAILED] = "failed",
		[SWITCHOVER_UNCHANGED] = "unchanged", [SWITCHOVER_PLAN_ONLY] = "dry-run",
		[SWITCHOVER_MOVED] = "moved",
	};
	const struct move *move = &s->move;
	json_t *report = json_pack(
		"{s:s, s:o?, s:o?, s:o?, s:o?, s:o?}", "result", results[s->result], "error",
		json_sanitized_string(error), "resource", json_sanitized_string(move->rsc_id),
		"from", json_sanitized_string(move->from), "to", json_sanitized_string(move->to),
		"duration_ms", s->result == SWITCHOVER_MOVED ? json_integer(s->duration_ms) : NULL);

	(void)json_object_update(report, s->json_report);
	return report;
}

static const char *serving_state_text(const struct move *move)
{
	if (move_is_of_writers(move))
		return "serving the shared address";
	return move->promotable ? "promoted" : "running";
}

/* The exit status tells where the resource is, even if the output cannot be written. */
static int report_result(const struct command_line *line, const struct switchover *s, int r)
{
	const char *error = !r ? NULL : s->fault.kind ? s->fault.reason : strerror(-r);
	const struct move *move = &s->move;
	const char *to = move->to, *state = serving_state_text(move);
	AUTO_BUF struct buf text = BUF_INIT;

	if (s->json_report)
		json_dump_and_free(switchover_to_json(s, error), JSON_INDENT(2), &text);
	else if (s->result == SWITCHOVER_UNCHANGED)
		buf_addf(&text, "%s is already %s on %s.\n", move->rsc_id, state, move->to);
	else if (s->result == SWITCHOVER_PLAN_ONLY)
		buf_adds(&text, "Dry run: nothing was changed.\n");
	else if (s->result == SWITCHOVER_MOVED)
		buf_addf(&text, "%s is %s on %s. The switchover took %.1f s.\n", move->rsc_id,
			 state, move->to, (double)s->duration_ms / 1000);
	(void)command_print(line, &text);
	if (!error)
		return CLI_EXIT_OK;
	return command_fail(line, "cannot switch over %s%s%s: %s", line->operands[0],
			    to ? " to " : "", to ? to : "", error);
}

/* After memory_exhausted(), the switchover has failed; the remover finishes a move that has begun. */
static void exit_as_failed_on_oom(int status, void *unused)
{
	if (status == CLI_EXIT_CLUSTER_UNREADABLE)
		_exit(COMMAND_FAILED);
}

static int switchover_run(const struct command_line *line)
{
	CLEANUP(switchover_release)
	struct switchover s = {
		.move = {.timeout_ms = DEFAULT_MOVE_TIMEOUT_MS, .max_lag_ms = DEFAULT_MAX_LAG_MS},
		.constraint = MOVE_CONSTRAINT_INIT,
		.withheld = BUF_INIT,
		.dry_run = command_has_option(line, "dry-run"),
		.result = SWITCHOVER_REFUSED,
	};
	int r;

	if (parse_duration_option(line, "timeout", 1, &s.move.timeout_ms) ||
	    parse_duration_option(line, "max-lag", 0, &s.move.max_lag_ms))
		return CLI_EXIT_USAGE;
	if (command_has_option(line, "json"))
		s.json_report = json_pack("{s:[], s:[], s:[], s:[]}", "skipped", "warnings", "plan",
					  "steps");
	r = cib_snapshot_read(&s.fault, &s.initial);
	if (r) {
		(void)command_fail(line, "cannot read the cluster state: %s",
				   s.fault.kind ? s.fault.reason : strerror(-r));
		return CLI_EXIT_CLUSTER_UNREADABLE;
	}
	s.move.before = &s.initial;
	(void)on_exit(exit_as_failed_on_oom, NULL);
	return report_result(line, &s, plan_and_move(&s, line));
}

const struct command switchover_command = {
	.name = "switchover",
	.operand_usage = "RESOURCE",
	.min_operands = 1,
	.max_operands = 1,
	.summary = "move a resource, or its promoted role, to another node",
	.help_details =
		"The destination is checked first. A move that has begun is finished even after\nan interruption, and no constraint is left.",
	.options = COMMAND_OPTIONS(
		COMMAND_JSON_OPTION,
		{"to", "NODE", "the destination (default: the best suitable node)",
		 complete_node_names, 0},
		{"dry-run", NULL, "check and print the plan, but change nothing", NULL, 0},
		{"max-lag", "DURATION", "the highest acceptable replication lag (default: 10s)",
		 NULL, 0},
		{"timeout", "DURATION", "how long to wait for the move (default: 5min)", NULL, 0}),
	.complete_operand = complete_resource_ids,
	.run = switchover_run,
};
