// SPDX-License-Identifier: BSD-3-Clause

#include "cli/timeline/failovers.h"

#include <limits.h>
#include <string.h>
#include <sys/param.h>

#include "base/buf.h"
#include "command/memory.h"

/*
 * An event this long after a failover's previous step no longer belongs to that failover. A limit
 * is needed because only the DC logs the end of a transition.
 */
#define FAILOVER_EVENT_GAP_MAX_MS 600000
/* How long after the end of a transition a promotion still counts: agents may hold an election first. */
#define LATE_FAILOVER_STEP_WINDOW_MS 60000
/* Without the DC's log, recovery has ended if no operation begins for this long after a step. */
#define RECOVERY_IDLE_TIMEOUT_MS 30000
/* A resource failure this soon after the loss or the fencing precedes the recovery instead of ending it. */
#define RELATED_FAILURE_WINDOW_MS 5000
/* All daemons log a loss within this time. Some may log the return of a rebooted node in between. */
#define SAME_LOSS_WINDOW_MS 1000
/* The others may notice a loss just before the node's last message, or only after a quick reboot. */
#define INTERRUPTION_MARGIN_MS 10000
/* Retries with ever new messages may add this many steps, which leaves room for the recovery. */
#define FENCING_RETRY_STEPS_MAX 16
#define ERROR_TEXT_COMPARE_LENGTH 60 /* characters; later ones often contain an ID of the request */

enum membership {
	MEMBERSHIP_MEMBER,
	MEMBERSHIP_SHUTTING_DOWN, /* the node requested a shutdown */
	/* the node left as planned; when Corosync stops later, that is logged as another loss */
	MEMBERSHIP_SHUT_DOWN,
	MEMBERSHIP_FAILED,
};

struct cluster_member {
	const char *name;
	enum membership membership;
	size_t failover_index; /* index of the node's failover, if `membership` is MEMBERSHIP_FAILED */
};

struct failover_search {
	struct failovers *failovers;
	struct cluster_member *members; /* owned */
	size_t member_count;
};

static struct cluster_member *find_or_add_member(struct failover_search *search, const char *name)
{
	for (size_t i = 0; i < search->member_count; i++)
		if (!strcmp(search->members[i].name, name))
			return &search->members[i];
	ARRAY_PUSH(search->members, search->member_count, (struct cluster_member){.name = name});
	return &search->members[search->member_count - 1];
}

/* A NULL subject matches any. */
static bool failover_has_step(const struct failover *failover, enum event_kind kind,
			      const char *subject)
{
	for (size_t i = 0; i < failover->step_count; i++)
		if (failover->steps[i].kind == kind &&
		    (!subject || !strcmp(failover->steps[i].subject, subject)))
			return true;
	return false;
}

static bool failover_has_recovered(const struct failover *failover, const char *resource)
{
	return failover_has_step(failover, EVENT_STARTED, resource) ||
	       failover_has_step(failover, EVENT_PROMOTED, resource);
}

/* A node attribute contains double quotes in place of single ones. */
static bool is_similar_error_text(const char *one, const char *other)
{
	for (size_t i = 0; i < ERROR_TEXT_COMPARE_LENGTH && (one[i] || other[i]); i++)
		if (one[i] != other[i] &&
		    !(one[i] && other[i] && strchr("'\"", one[i]) && strchr("'\"", other[i])))
			return false;
	return true;
}

/*
 * Returns whether the failover already contains this step. Fencing is retried and may fail for a new reason,
 * which is a new step. One run of a fence agent is logged several times, and the last message is the best.
 */
static bool failover_merge_repeated_step(struct failover *failover, const struct event *event)
{
	const bool error = event->kind == EVENT_FENCE_DEVICE_ERROR;

	for (struct event *step = failover->steps; step < failover->steps + failover->step_count;
	     step++) {
		if (step->kind != event->kind || strcmp(step->subject, event->subject) != 0 ||
		    (error && !event_is_same_fence_device(step, event)))
			continue;
		if ((!error && event->kind != EVENT_FENCE_FAILED) ||
		    failover->step_count >= FENCING_RETRY_STEPS_MAX)
			return true;
		if (!is_similar_error_text(step->node_or_reason, event->node_or_reason) &&
		    (!*event->error_source.pid ||
		     strcmp(step->error_source.pid, event->error_source.pid) != 0))
			continue;
		if (error && !*step->error_source.device) {
			step->error_source = event->error_source;
			memcpy(step->node_or_reason, event->node_or_reason, EVENT_DETAIL_MAX);
		}
		return true;
	}
	return false;
}

static void failover_add_step(struct failover *failover, const struct event *event)
{
	if (failover_merge_repeated_step(failover, event))
		return;
	if (failover->step_count == FAILOVER_STEPS_MAX)
		failover->steps_truncated = true;
	else
		failover->steps[failover->step_count++] = *event;
	if (event->kind == EVENT_MONITOR_OK)
		return;
	failover->last_step_at_ms = event->time_ms;
	failover->controller_idle = false;
	failover->precedes_gap = false;
	failover->unrelated_failure_at_ms = 0;
}

/* Records an event that is not a step, but helps to determine the end of the recovery. */
static void failover_track_recovery(struct failover *failover, const struct event *event)
{
	failover->controller_idle |= event->kind == EVENT_CONTROLLER_IDLE;
	failover->has_dc_log |= event->kind == EVENT_TRANSITION;
	if (event->kind == EVENT_MONITOR_FAILED && !failover->unrelated_failure_at_ms &&
	    (failover_has_recovered(failover, NULL) ||
	     event->time_ms - failover->last_step_at_ms >= RELATED_FAILURE_WINDOW_MS))
		failover->unrelated_failure_at_ms = event->time_ms;
}

/* Returns when an operation began, or the time of its result if that is not logged since the failure. */
static long long operation_start_time(const struct failover *failover, const struct events *events,
				      const struct event *result)
{
	for (size_t i = (size_t)(result - events->items);
	     i-- && events->items[i].time_ms >= failover->first_event.time_ms;) {
		const struct event *event = &events->items[i];

		if (event->kind == EVENT_OP_REQUESTED && !strcmp(event->subject, result->subject) &&
		    !strcmp(event->node_or_reason, result->node_or_reason))
			return event->time_ms;
	}
	return result->time_ms;
}

/* Returns whether the recovery had ended when the operation with this result began. */
static bool op_began_after_recovery(const struct failover *failover, const struct events *events,
				    const struct event *result)
{
	long long began;

	if (failover->controller_idle || failover->has_dc_log)
		return failover->controller_idle;
	began = operation_start_time(failover, events, result);
	return (failover->unrelated_failure_at_ms && began >= failover->unrelated_failure_at_ms) ||
	       (failover->step_count &&
		began - failover->last_step_at_ms >= RECOVERY_IDLE_TIMEOUT_MS);
}

/* Returns whether a resource event or a loss of quorum is part of the response to this failure. */
static bool is_recovery_step(const struct failover *failover, const struct events *events,
			     const struct event *event)
{
	const long long pause = event->time_ms - failover->last_step_at_ms;

	if (failover->precedes_gap)
		return false;
	if (event->kind == EVENT_NO_QUORUM)
		return !failover->node_rejoined && pause < LATE_FAILOVER_STEP_WINDOW_MS;
	if (failover->awaits_fencing || pause >= FAILOVER_EVENT_GAP_MAX_MS ||
	    !strcmp(event->node_or_reason, failover->first_event.subject))
		return false;
	if (event->kind == EVENT_MONITOR_OK)
		return failover_has_recovered(failover, event->subject);
	if (!op_began_after_recovery(failover, events, event))
		return true;
	return !failover->node_rejoined && pause < LATE_FAILOVER_STEP_WINDOW_MS &&
	       (!failover->step_count || event->kind == EVENT_PROMOTED ||
		event->kind == EVENT_PROMOTE_FAILED);
}

static void failover_start_for_node(struct failover_search *search, struct cluster_member *member,
				    const struct event *event)
{
	/* A node that is fenced after a seemingly planned departure crashed during its shutdown. */
	const bool crashed = member->membership == MEMBERSHIP_SHUT_DOWN &&
			     event->kind == EVENT_NODE_UNCLEAN;
	struct failovers *failovers = search->failovers;

	failovers->planned_shutdown_count -= crashed;
	member->membership = MEMBERSHIP_FAILED;
	member->failover_index = failovers->count;
	ARRAY_PUSH(failovers->items, failovers->count,
		   (struct failover){.first_event = *event,
				     .last_step_at_ms = event->time_ms,
				     .node_lost = crashed});
}

/* Returns the node's latest failover, or NULL if it has none or has since shut down as planned. */
static struct failover *node_latest_failover(const struct failover_search *search,
					     const struct cluster_member *member)
{
	return member->membership == MEMBERSHIP_FAILED ?
		       &search->failovers->items[member->failover_index] :
		       NULL;
}

/* A node can rejoin before it is fenced, or before the result of the fencing is logged. */
static bool is_same_node_failure(const struct failover *failover, const struct event *event)
{
	const long long pause = event->time_ms - failover->last_step_at_ms;

	if (!failover->node_rejoined ||
	    event->time_ms - failover->first_event.time_ms <= SAME_LOSS_WINDOW_MS)
		return true;
	if (failover->awaits_fencing)
		return pause < FAILOVER_EVENT_GAP_MAX_MS;
	return event->kind == EVENT_FENCED && pause < LATE_FAILOVER_STEP_WINDOW_MS;
}

/* Handles a loss or a fencing event. Several daemons on several nodes log each one. */
static void track_node_failure(struct failover_search *search, struct cluster_member *member,
			       const struct event *event)
{
	struct failover *failover = node_latest_failover(search, member);

	if (event->kind == EVENT_NODE_LOST && (member->membership == MEMBERSHIP_SHUTTING_DOWN ||
					       member->membership == MEMBERSHIP_SHUT_DOWN)) {
		search->failovers->planned_shutdown_count += member->membership ==
							     MEMBERSHIP_SHUTTING_DOWN;
		member->membership = MEMBERSHIP_SHUT_DOWN;
		return;
	}
	if (!failover || !is_same_node_failure(failover, event))
		failover_start_for_node(search, member, event);
	failover = &search->failovers->items[member->failover_index];
	if (event->kind == EVENT_NODE_LOST) {
		failover->node_lost = true;
		failover->node_rejoined = false;
		return;
	}
	/* The reason for fencing is obvious if the node was lost. */
	if (event->kind != EVENT_NODE_UNCLEAN || !failover->node_lost)
		failover_add_step(failover, event);
	failover->awaits_fencing = !failover_has_step(failover, EVENT_FENCED, member->name);
}

/* Handles an event of a node. Starting a resource, like joining, shows that it is a member. */
static void track_node_membership(struct failover_search *search, const char *name,
				  const struct event *event)
{
	struct cluster_member *member = find_or_add_member(search, name);
	struct failover *failover = node_latest_failover(search, member);

	if (event->kind == EVENT_SHUTDOWN_REQUESTED) {
		if (member->membership == MEMBERSHIP_MEMBER ||
		    (failover && failover->node_rejoined))
			member->membership = MEMBERSHIP_SHUTTING_DOWN;
	} else if (event->kind != EVENT_NODE_JOINED && event->kind != EVENT_STARTED) {
		track_node_failure(search, member, event);
	} else if (failover && failover->node_lost) {
		failover->node_rejoined = true;
		failover->awaits_fencing &= event->kind == EVENT_NODE_JOINED;
	} else if (member->membership == MEMBERSHIP_SHUT_DOWN) {
		member->membership = MEMBERSHIP_MEMBER;
	}
}

/* Returns the failover with the most recent activity, or NULL. */
static struct failover *last_updated_failover(const struct failover_search *search)
{
	const size_t count = search->failovers->count;
	struct failover *current = count ? &search->failovers->items[count - 1] : NULL;

	for (size_t i = 0; current && i < search->member_count; i++) {
		struct failover *latest = node_latest_failover(search, &search->members[i]);

		if (latest && latest->last_step_at_ms > current->last_step_at_ms)
			current = latest;
	}
	return current;
}

/*
 * A gap ends all recoveries: resources that start afterwards do so because Pacemaker has started. It also
 * completes all requested shutdowns, or else the next loss of such a node would count as planned.
 */
static void track_gap(struct failover_search *search)
{
	for (size_t i = 0; i < search->failovers->count; i++)
		search->failovers->items[i].precedes_gap = true;
	for (size_t i = 0; i < search->member_count; i++)
		if (search->members[i].membership == MEMBERSHIP_SHUTTING_DOWN) {
			search->members[i].membership = MEMBERSHIP_SHUT_DOWN;
			search->failovers->planned_shutdown_count++;
		}
}

/* Returns whether another node has logged the loss or the fencing that interrupted a run. */
static bool failover_shows_interruption(const struct failover *failover,
					const struct interruption *interruption)
{
	const struct log_span *run = &interruption->run, *next = &interruption->next_run;
	const long long from = MAX(timestamp_epoch_ms(&run->first),
				   timestamp_epoch_ms(&run->last) - INTERRUPTION_MARGIN_MS);
	const long long to = interruption->restarted ?
				     MIN(timestamp_epoch_ms(&next->first) + INTERRUPTION_MARGIN_MS,
					 timestamp_epoch_ms(&next->last)) :
				     LLONG_MAX;
	long long ended = failover->first_event.time_ms;

	for (size_t i = 0; i < failover->step_count; i++)
		if (failover->steps[i].kind == EVENT_FENCED)
			ended = failover->steps[i].time_ms;
	return is_same_host(failover->first_event.subject, run->node) &&
	       failover->first_event.time_ms <= to && ended >= from;
}

static void drop_duplicate_interruptions(struct failovers *failovers)
{
	struct coverage *coverage = &failovers->coverage;
	size_t kept = 0;

	for (size_t i = 0; i < coverage->interruption_count; i++) {
		bool shown = false;

		for (size_t n = 0; n < failovers->count && !shown; n++)
			shown = failover_shows_interruption(&failovers->items[n],
							    &coverage->interruptions[i]);
		if (!shown)
			coverage->interruptions[kept++] = coverage->interruptions[i];
	}
	coverage->interruption_count = kept;
}

void failovers_find(const struct events *events, struct failovers *ret_failovers)
{
	struct failover_search search = {.failovers = ret_failovers};
	struct coverage *coverage = &ret_failovers->coverage;
	size_t gap = 0;

	coverage_find(&events->spans, coverage);
	for (size_t i = 0; i < events->count; i++) {
		const struct event *event = &events->items[i];
		struct failover *current = last_updated_failover(&search);

		for (; gap < coverage->gap_count &&
		       timestamp_epoch_ms(&coverage->gaps[gap].to) <= event->time_ms;
		     gap++)
			track_gap(&search);
		if (event->kind <= EVENT_NODE_JOINED && event->kind != EVENT_NO_QUORUM)
			track_node_membership(&search, event->subject, event);
		else if (current &&
			 (event->kind >= EVENT_TRANSITION || event->kind == EVENT_MONITOR_FAILED ||
			  event->kind == EVENT_OP_REQUESTED))
			failover_track_recovery(current, event);
		else if (current && is_recovery_step(current, events, event))
			failover_add_step(current, event);
		if (event->kind == EVENT_STARTED)
			track_node_membership(&search, event->node_or_reason, event);
	}
	drop_duplicate_interruptions(ret_failovers);
	for (size_t i = 0; i < search.member_count; i++)
		if (!coverage_has_node(coverage, search.members[i].name))
			ARRAY_PUSH(ret_failovers->nodes_without_log,
				   ret_failovers->nodes_without_log_count, search.members[i].name);
	free(search.members);
}

void failovers_release(struct failovers *failovers)
{
	free(failovers->items);
	free(failovers->nodes_without_log);
	coverage_release(&failovers->coverage);
	*failovers = FAILOVERS_INIT;
}

void failover_title(const struct failover *failover, struct buf *text)
{
	char date[TIMESTAMP_TEXT_MAX];

	buf_addf(text, "%s: %s %s", timestamp_format(&failover->first_event.timestamp, date),
		 failover->first_event.subject,
		 failover->node_lost ? "was lost" : "had to be fenced");
}

static bool fence_failure_is_unexplained(const struct failover *failover)
{
	for (size_t i = 0; i < failover->step_count; i++)
		if (failover->steps[i].kind == EVENT_FENCE_FAILED &&
		    !strcasecmp(failover->steps[i].node_or_reason, "error"))
			return !failover_has_step(failover, EVENT_FENCE_DEVICE_ERROR,
						  failover->first_event.subject);
	return false;
}

const char *incomplete_recovery_remark(const struct failover *failover)
{
	if (failover->awaits_fencing && fence_failure_is_unexplained(failover))
		return "These logs show no successful fencing. The node's resources are not recovered without it. For the device's error, add the log of the node that ran it.";
	if (failover->awaits_fencing)
		return "These logs show no successful fencing. The node's resources are not recovered without it.";
	if (failover->steps_truncated)
		return "Further steps are omitted.";
	if (failover_has_recovered(failover, NULL))
		return NULL;
	return "These logs show no resource that was started or promoted on another node.";
}
