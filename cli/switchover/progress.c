// SPDX-License-Identifier: BSD-3-Clause

#include "cli/switchover/progress.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cli/switchover/guard.h"

#define PROGRESS_POLL_MS 250
#define PROGRESS_VERIFY_MS 30000
/* how long the command waits for the guard after a signal, and after a timeout or an error */
#define PROGRESS_INTERRUPTED_MS 30000
#define PROGRESS_ABANDONED_MS 10000

struct progress {
	const struct move *move;
	const struct constraint *constraint;
	struct report *report;
	sigset_t interrupts;
	struct deadline deadline;
	long long started; /* deadline_now() */
	struct placement seen;
};

/* Returns milliseconds. */
static long long progress_elapsed(const struct progress *progress)
{
	return (deadline_now() - progress->started) / 1000000;
}

/* Pacemaker 2.1 can report a resource as stopped while it is being demoted or stopped. */
static const char *progress_inactive_role(const struct cib *cib, const char *id, const char *node)
{
	XML_EACH(state, cib->status, "node_state") {
		if (!xml_has(state, "uname", node))
			continue;
		XML_EACH(resource, xml_first(xml_first(state, "lrm"), "lrm_resources"),
			 "lrm_resource")
			XML_EACH(op, resource, "lrm_rsc_op") {
				if (!xml_has(resource, "id", id) || !xml_has(op, "op-status", "-1"))
					continue;
				if (xml_has(op, "operation", "demote"))
					return "Demoting";
				if (xml_has(op, "operation", "stop"))
					return "Stopping";
			}
	}
	return "Stopped";
}

static const char *progress_role(const struct placement *placement, const char *id,
				 const char *node)
{
	STATE_EACH(instance, state_resource(&placement->state, id))
		if (instance->node && !strcmp(instance->node, node))
			return instance->failed ? "FAILED" : instance->role;
	return progress_inactive_role(&placement->cib, id, node);
}

static void progress_report_changes(const struct progress *progress, const struct placement *before,
				    const struct placement *now)
{
	for (size_t i = 0; i < now->state.count; i++)
		XML_EACH(element, state_section(&now->state, "nodes"), "node") {
			const char *id = now->state.resources[i].id,
				   *node = xml_get_or(element, "name", "");
			const char *role = progress_role(now, id, node);

			if (strcmp(role, progress_role(before, id, node)) != 0)
				report_step(progress->report, progress_elapsed(progress), id, node,
					    role);
		}
}

/*
 * Pauses, then reads the cluster state into progress->seen. Returns 0; -EINTR after a signal;
 * -ETIMEDOUT with `late` in the message after the deadline; or another -errno.
 */
static int progress_poll(struct progress *progress, const char *late, struct fault *fault)
{
	const struct timespec pause = {.tv_nsec = PROGRESS_POLL_MS * 1000000L};
	const int number = sigtimedwait(&progress->interrupts, NULL, &pause);
	AUTO_PLACEMENT struct placement now = PLACEMENT_INIT;
	struct placement previous = progress->seen;
	int r;

	if (number > 0)
		return fault_set(fault, FAULT_GENERIC, -EINTR,
				 "interrupted (%s) after the move had begun; see quorate status",
				 strsignal(number));
	if (deadline_passed(&progress->deadline))
		return fault_set(fault, FAULT_TIMEOUT, -ETIMEDOUT,
				 "timed out: %s; see quorate status", late);
	r = placement_read(fault, &now);
	if (r)
		return r;
	progress_report_changes(progress, previous.state.root ? &previous : progress->move->start,
				&now);
	progress->seen = now;
	now = previous;
	return 0;
}

static int progress_give_up(const struct progress *progress, struct fault *fault)
{
	const struct move *move = progress->move;
	const struct cib *cib = &move->start->cib;
	AUTO_BUF struct buf reason = BUF_INIT;

	for (size_t i = 0; !reason.length && i < cib->count; i++) {
		const xmlNode *failure =
			state_failure(&progress->seen.state, cib->resources[i].id, move->to);

		/* A failed stop or demotion on the old node also blocks the move. */
		if (!failure)
			failure = state_failure(&progress->seen.state, cib->resources[i].id,
						move->from);
		if (failure && move_includes(move, &cib->resources[i])) {
			buf_addf(&reason, " (%s on %s: ", xml_get_or(failure, "op_key", ""),
				 xml_get_or(failure, "node", ""));
			state_failure_reason(failure, &reason);
			buf_adds(&reason, ")");
		}
	}
	return fault_set(fault, FAULT_GENERIC, -ECANCELED,
			 "Pacemaker no longer places it on %s%s; see quorate status", move->to,
			 reason.data);
}

static int progress_await_arrival(struct progress *progress, struct fault *fault)
{
	struct move_watch watch = MOVE_WATCH_INIT;
	int r = 0;

	while (!r) {
		r = progress_poll(progress, "the move is not complete", fault);
		if (r || move_has_arrived(progress->move, &progress->seen.state)) {
			progress->report->duration = progress_elapsed(progress);
			return r;
		}
		r = move_has_failed(progress->move, &progress->seen, &watch, fault);
	}
	return r < 0 ? r : progress_give_up(progress, fault);
}

/*
 * Waits until the resource is active on the destination, all dependent resources are active again,
 * and the resource would stay there without the constraint. The last condition can take time,
 * because an agent may update the promotion scores only in the monitor that follows the promotion.
 */
static int progress_await_stable(struct progress *progress, struct fault *fault)
{
	for (;;) {
		const char *stopped = move_find_stopped(progress->move, &progress->seen.state);
		AUTO_BUF struct buf late = BUF_INIT;
		int r = 0;

		if (!stopped && move_has_arrived(progress->move, &progress->seen.state))
			r = move_predict(progress->move, &progress->seen,
					 progress->constraint->id.data, fault);
		if (r)
			return r < 0 ? r : 0;
		if (stopped)
			buf_addf(&late, "%s has not resumed service", stopped);
		else
			buf_addf(
				&late,
				"the resource moved, but would not stay on %s without the temporary constraint",
				progress->move->to);
		r = progress_poll(progress, late.data, fault);
		if (r)
			return r;
	}
}

/* A closed pipe must not end the process, so SIGPIPE is blocked too. */
static void progress_block_signals(struct progress *progress)
{
	static const int interrupts[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
	sigset_t blocked;

	(void)sigemptyset(&progress->interrupts);
	for (size_t i = 0; i < ARRAY_SIZE(interrupts); i++) {
		struct sigaction action;

		/* Under nohup, a hangup is not meant to interrupt. */
		if (interrupts[i] != SIGHUP || sigaction(SIGHUP, NULL, &action) < 0 ||
		    action.sa_handler != SIG_IGN)
			(void)sigaddset(&progress->interrupts, interrupts[i]);
	}
	blocked = progress->interrupts;
	(void)sigaddset(&blocked, SIGPIPE);
	(void)sigprocmask(SIG_BLOCK, &blocked, NULL);
}

/* Leaves a move of unknown outcome to the guard. A short one still ends before the command does. */
static void progress_hand_over(const struct progress *progress, struct guard *guard, int error)
{
	const struct deadline deadline =
		deadline_in(error == -EINTR ? PROGRESS_INTERRUPTED_MS : PROGRESS_ABANDONED_MS);
	const char *to = progress->move->to;

	(void)fprintf(
		stderr,
		"Finishing the move to %s, so that no other node is chosen. Press Ctrl-C to stop waiting.\n",
		to);
	if (!guard_await(guard, &progress->interrupts, &deadline))
		(void)fprintf(
			stderr,
			"The move to %s continues in the background. Constraint %s will be removed when it ends.\n",
			to, progress->constraint->id.data);
}

static int progress_move(struct progress *progress, struct constraint *constraint,
			 struct fault *fault)
{
	AUTO_GUARD struct guard guard = GUARD_INIT;
	struct fault removal = FAULT_INIT;
	int r = guard_start(&guard, progress->move, constraint, fault), removed;

	if (r)
		return r;
	r = constraint_create(constraint, progress->move, fault);
	if (r == -EBUSY)
		guard_dismiss(&guard);
	if (r)
		return r;
	r = progress_await_arrival(progress, fault);
	if (!r)
		r = progress_await_stable(progress, fault);
	if (r && r != -ECANCELED) {
		progress_hand_over(progress, &guard, r);
		return r;
	}
	removed = constraint_remove(constraint, &removal);
	if (!removed) {
		guard_dismiss(&guard);
		return r;
	}
	if (r)
		(void)fprintf(stderr, "%s\n", fault->reason);
	return fault_set(fault, FAULT_GENERIC, removed,
			 "cannot remove constraint %s, which will expire: %s", constraint->id.data,
			 removal.reason);
}

static void progress_release(struct progress *progress)
{
	placement_release(&progress->seen);
}

int progress_run(const struct move *move, struct constraint *constraint, struct report *report,
		 struct fault *fault)
{
	CLEANUP(progress_release)
	struct progress progress = {
		.move = move,
		.constraint = constraint,
		.report = report,
		.deadline = deadline_in(move->timeout),
		.started = deadline_now(),
		.seen = PLACEMENT_INIT,
	};
	int r;

	progress_block_signals(&progress);
	r = progress_move(&progress, constraint, fault);
	if (r)
		return r;
	progress.deadline = deadline_in(PROGRESS_VERIFY_MS);
	r = progress_poll(&progress, "cannot verify the result", fault);
	return r ? r : progress_await_stable(&progress, fault);
}
