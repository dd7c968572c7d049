// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/decision.h"

#include <sys/param.h>

#define PROBLEM_TOLERANCE_MS 2500 /* a restart of the network or of a DHCP client takes that long */
#define SILENT_NODE_WAIT_MS 3000  /* for its daemon to be restarted, or its monitor to report */
#define PLACEMENT_DELAY_MS 200	  /* so that the scheduler does not run for the shortest faults */
#define QUESTION_INTERVAL_MS 600
#define QUESTION_INTERVAL_LATER_MS 2000
#define QUESTION_LATER_MS 10000
#define ANSWER_TIMEOUT_MS 20000 /* a stopped load balancer first checks its real servers */

#define READY_CONFIRMATION_MS 500 /* a network comes up in steps */
#define CAUSE_PRECEDES_MAX_MS 10000
#define FAULTS_FORGOTTEN_AFTER_HOLDS 8
#define LAST_RESORT_DELAY_MS 1000
#define RETRY_DELAY_MS 3000
#define YIELD_MS 8000 /* longer than the node that failed last needs for its retry */
#define OUTAGE_ENDS_AFTER_MS 30000
#define HARD_ERROR_RETRY_DELAY_MS 600000
#define RETRY_OTHER_DELAY_MS 15000

/* Returns how long a node must stay ready after its n-th fault in a row. */
static long long hold_ms(unsigned int fault_count)
{
	if (!fault_count)
		return READY_CONFIRMATION_MS;
	return MIN((long long)HOLD_MIN_MS << MIN(fault_count - 1, 16U), HOLD_MAX_MS);
}

/* Returns whether that time has passed. If not, the next decision is due when it has. */
static bool has_passed(const struct situation *s, struct decision *d, long long since_ms,
		       long long duration_ms)
{
	const long long left_ms = since_ms ? since_ms + duration_ms - s->now_ms : 0;

	if (left_ms > 0)
		d->wait_ms = MIN(d->wait_ms, left_ms);
	return left_ms <= 0;
}

/* Returns the time since which a condition has held without interruption, or 0. */
static long long since(bool holds, long long previous_ms, long long now_ms)
{
	return !holds ? 0 : previous_ms ?: now_ms;
}

static void remember_faults(const struct situation *s, struct history *h)
{
	const long long ready_ms = h->ready_since_ms ? s->now_ms - h->ready_since_ms : 0;
	const bool has_relapsed = !s->is_ready && ready_ms >= READY_CONFIRMATION_MS;

	if (!h->failures.is_excluded &&
	    ready_ms >= FAULTS_FORGOTTEN_AFTER_HOLDS * hold_ms(h->fault_count))
		h->fault_count = 0;
	if (s->failures.is_excluded && (!h->failures.is_excluded || has_relapsed))
		h->fault_count++;
	if (!s->is_ready || s->had_problem || (h->problem_seen_ms && !h->ready_since_ms))
		h->problem_seen_ms = s->now_ms;
	if (s->is_ready)
		h->failed_handover_count = 0;
	h->ready_since_ms = since(s->is_ready, h->ready_since_ms, s->now_ms);
	/* The administrator may have corrected the cause of an existing failure, but not that of a later one. */
	if (h->parameters_hash && h->parameters_hash != s->parameters_hash) {
		if (s->failures.has_failed)
			h->problem_seen_ms = s->now_ms;
		h->fault_count = 0;
		h->has_retried_hard_error = false;
	}
	h->parameters_hash = s->parameters_hash;
	/* The administrator may be moving the resource to this node. */
	if (h->constraints_hash != s->constraints_hash && s->is_ready)
		h->fault_count = 0;
	h->constraints_hash = s->constraints_hash;
}

static void remember_failures(const struct situation *s, struct history *h)
{
	if (s->failures.order && s->failures.order != h->failures.order)
		h->failed_ms = s->now_ms;
	if (s->failures.other_order > h->failures.other_order)
		h->other_failed_ms = s->now_ms;
	if (s->is_serving && !s->failures.has_failed && !s->is_stranded &&
	    s->now_ms - h->failed_ms >= OUTAGE_ENDS_AFTER_MS)
		h->has_retried_hard_error = false;
	h->failures = s->failures;
	/* Each retry interrupts the stranding, but not the outage. */
	if (s->is_stranded && !h->stranded_since_ms &&
	    (!h->stranded_seen_ms || s->now_ms - h->stranded_seen_ms >= OUTAGE_ENDS_AFTER_MS))
		h->outage_since_ms = s->now_ms;
	if (s->is_stranded || h->stranded_since_ms)
		h->stranded_seen_ms = s->now_ms;
	h->stranded_since_ms = since(s->is_stranded, h->stranded_since_ms, s->now_ms);
}

/* Giving way ----------------------------------------------------------------------------------- */

/* A service that reaches some clients is better than one that may not start. */
static bool is_eligible(const struct situation *s, const struct other_node *other)
{
	const bool serves_some_clients = s->level == READINESS_IMPAIRED && !s->has_doubted_path;

	if (other->comparison == OTHER_NOT_BETTER || other->placement == PLACEMENT_IMPOSSIBLE)
		return false;
	return !serves_some_clients || !other->is_excluded;
}

/* Returns how long this node must have been worse. The probes of a silent path have already taken their time. */
static long long tolerance_ms(const struct situation *s, const struct other_node *other)
{
	if (other->silent_since_ms)
		return MAX(SILENT_NODE_WAIT_MS, s->grace_ms);
	if (s->level == READINESS_READY)
		return s->grace_ms;
	if (s->level == READINESS_UNABLE && other->is_ready)
		return MAX(CARRIER_LOSS_TOLERANCE_MS, s->grace_ms);
	return MAX(PROBLEM_TOLERANCE_MS, s->grace_ms);
}

static bool question_is_due(const struct situation *s, struct decision *d, bool awaits_answer)
{
	const bool is_recent = s->now_ms - d->history.worse_since_ms < QUESTION_LATER_MS;

	return has_passed(s, d, d->history.asked_ms,
			  awaits_answer ? ANSWER_TIMEOUT_MS :
			  is_recent	? QUESTION_INTERVAL_MS :
					  QUESTION_INTERVAL_LATER_MS);
}

/* Returns whether the tolerance is over for that node. */
static bool is_due(const struct situation *s, struct decision *d, const struct other_node *other)
{
	return is_eligible(s, other) &&
	       has_passed(s, d, d->history.worse_since_ms, tolerance_ms(s, other)) &&
	       has_passed(s, d, other->silent_since_ms, SILENT_NODE_WAIT_MS);
}

static void ask_or_give_way(const struct situation *s, struct decision *d)
{
	const struct other_node *best = NULL;
	bool needs_evidence = false, awaits_answer = false;

	for (const struct other_node *other = s->others; other < s->others + s->other_count;
	     other++) {
		if (!is_due(s, d, other))
			continue;
		/* An answer from before the end of the tolerance says nothing about a short fault. */
		if (other->comparison != OTHER_IS_BETTER ||
		    d->history.asked_ms < d->history.worse_since_ms + tolerance_ms(s, other)) {
			needs_evidence = true;
			awaits_answer |= other->owes_answer;
		} else if (!best || (best->is_excluded && !other->is_excluded)) {
			best = other;
		}
	}
	if (best && best->placement != PLACEMENT_UNKNOWN) {
		d->step = STEP_GIVE_WAY;
		d->other = (size_t)(best - s->others);
	} else if (!best && needs_evidence && question_is_due(s, d, awaits_answer)) {
		d->step = STEP_ASK;
		d->history.asked_ms = s->now_ms;
	}
}

static void decide_handover(const struct situation *s, struct decision *d)
{
	struct history *h = &d->history;
	bool may_be_worse = false, has_candidate = false;

	for (size_t i = 0; i < s->other_count; i++) {
		may_be_worse |= s->others[i].comparison != OTHER_NOT_BETTER;
		has_candidate |= is_eligible(s, &s->others[i]);
	}
	h->worse_since_ms = since(has_candidate, h->worse_since_ms, s->now_ms);
	if (!has_candidate)
		h->asked_ms = 0;
	d->needs_placement = may_be_worse &&
			     (s->level == READINESS_READY ||
			      has_passed(s, d, h->worse_since_ms, PLACEMENT_DELAY_MS));
	/* Each handover that ends where it began interrupts the service. */
	if (has_candidate &&
	    (!h->failed_handover_count ||
	     has_passed(s, d, h->last_resort_ms, hold_ms(h->failed_handover_count))))
		ask_or_give_way(s, d);
}

/*
 * A restart of the network deletes the address, and the next monitor may be far away. A frequent one goes first, since it
 * gives the reason. The loss must be seen twice, because an action that has just ended also looks like one.
 */
static void decide_restart(const struct situation *s, struct decision *d)
{
	const long long since_ms = d->history.lost_since_ms;

	if (!since_ms || s->level != READINESS_READY ||
	    !has_passed(s, d, since_ms, PROBLEM_TOLERANCE_MS))
		return;
	/* A monitor has reported it, and Pacemaker is busy. */
	if (s->failures.has_failed && d->history.failed_ms >= since_ms - PROBLEM_TOLERANCE_MS)
		return;
	d->needs_check = s->checked_ms < since_ms + PROBLEM_TOLERANCE_MS;
	if (d->needs_check)
		return;
	d->step = STEP_RESTART;
	d->history.lost_since_ms = 0;
}

/* Recovery ------------------------------------------------------------------------------------- */

static bool cause_is_known(const struct situation *s, const struct history *h)
{
	return s->failures.has_given_way ||
	       (h->problem_seen_ms && h->problem_seen_ms >= h->failed_ms - CAUSE_PRECEDES_MAX_MS);
}

/*
 * The node that failed last retries. If the nodes took turns, each retry would also move the resources that this one is
 * colocated with, such as a primary database. Another node retries once per outage, when that node has stopped
 * retrying, and after turn_ms.
 */
static bool retry_is_due(const struct situation *s, struct decision *d)
{
	const struct history *h = &d->history;

	if (s->failures.has_given_way)
		return has_passed(s, d, h->stranded_since_ms, LAST_RESORT_DELAY_MS);
	if (s->failures.is_hard_error && h->has_retried_hard_error &&
	    !has_passed(s, d, h->failed_ms, HARD_ERROR_RETRY_DELAY_MS))
		return false;
	if (s->failures.order >= s->failures.other_order)
		return has_passed(s, d, MAX(h->stranded_since_ms, h->failed_ms), RETRY_DELAY_MS);
	if (h->failed_ms < h->outage_since_ms - CAUSE_PRECEDES_MAX_MS ||
	    has_passed(s, d, h->failed_ms, s->turn_ms))
		return has_passed(s, d, h->stranded_since_ms, LAST_RESORT_DELAY_MS);
	return has_passed(s, d, MAX(h->stranded_since_ms, h->other_failed_ms), YIELD_MS);
}

static void decide_readmission(const struct situation *s, struct decision *d)
{
	struct history *h = &d->history;
	const enum cleanup_effect effect = s->is_stranded ? CLEANUP_IS_SAFE : s->cleanup_effect;

	d->needs_cleanup_effect = !s->is_stranded;
	if (effect == CLEANUP_UNKNOWN)
		return;
	if (effect == CLEANUP_DISTURBS && !s->is_idle) {
		/* That failure excludes no node, so it is left to the administrator once the recovery has settled. */
		if (has_passed(s, d, MAX(h->ready_since_ms, h->failed_ms), OUTAGE_ENDS_AFTER_MS))
			h->problem_seen_ms = 0;
		return;
	}
	if (has_passed(s, d, h->ready_since_ms,
		       hold_ms(effect == CLEANUP_DISTURBS ? h->fault_count : 0))) {
		d->step = STEP_READMIT;
		h->problem_seen_ms = 0;
	}
}

static void decide_recovery(const struct situation *s, struct decision *d)
{
	struct history *h = &d->history;

	if (s->is_ready && cause_is_known(s, h)) {
		decide_readmission(s, d);
		return;
	}
	d->checks_for_futility = s->is_stranded;
	if (!s->can_start) {
		/* When that ends, the node that failed last goes first again. */
		h->stranded_since_ms = s->is_stranded ? s->now_ms : 0;
		return;
	}
	if (s->is_stranded ?
		    !retry_is_due(s, d) :
		    !s->is_missing_clone_instance || !has_passed(s, d, h->failed_ms, s->turn_ms))
		return;
	d->step = STEP_RETRY;
	h->has_retried_hard_error = s->failures.is_hard_error;
	h->failed_handover_count += s->failures.has_given_way;
	h->last_resort_ms = s->now_ms;
}

static void decide_recovery_of_others(const struct situation *s, struct decision *d)
{
	for (size_t i = 0; s->is_stranded && !d->step && i < s->other_count; i++)
		if (s->others[i].silent_since_ms && s->others[i].has_failed &&
		    has_passed(s, d, MAX(d->history.stranded_since_ms, d->history.last_resort_ms),
			       RETRY_OTHER_DELAY_MS)) {
			d->step = STEP_RETRY_OTHER;
			d->other = i;
			d->history.last_resort_ms = s->now_ms;
		}
}

struct decision readiness_decide(const struct situation *s, const struct history *history)
{
	struct decision d = {.wait_ms = NO_NEXT_DECISION, .history = *history};
	const bool may_act = s->is_managed && !s->is_leaving;
	const bool may_give_way = may_act && s->is_serving && s->speaks_for_group &&
				  !s->failures.is_excluded;

	remember_faults(s, &d.history);
	remember_failures(s, &d.history);
	/* A new kind of problem gets its own tolerance. */
	if (!may_give_way || s->level != history->level)
		d.history.worse_since_ms = d.history.asked_ms = 0;
	d.history.level = s->level;
	if (may_give_way)
		decide_handover(s, &d);
	d.history.lost_since_ms =
		since(may_act && s->has_lost_address && s->is_serving && !s->failures.is_excluded,
		      history->lost_since_ms, s->now_ms);
	if (!d.step)
		decide_restart(s, &d);
	if (may_act && !d.step)
		decide_recovery_of_others(s, &d);
	if (may_act && !d.step && s->failures.has_failed)
		decide_recovery(s, &d);
	return d;
}

enum admission readiness_decide_admission(const struct situation *s, const struct history *history)
{
	const bool is_unable = s->level == READINESS_UNABLE;
	const bool is_retry = history->last_resort_ms &&
			      s->now_ms - history->last_resort_ms < OUTAGE_ENDS_AFTER_MS;
	enum admission admission = ADMISSION_GRANTED;

	if (s->is_ready || !s->is_managed || !s->may_refuse_start || (is_retry && !is_unable))
		return ADMISSION_GRANTED;
	for (const struct other_node *other = s->others; other < s->others + s->other_count;
	     other++) {
		if (is_unable ? other->comparison == OTHER_NOT_BETTER :
				!other->is_ready || other->is_excluded)
			continue;
		if (other->placement == PLACEMENT_POSSIBLE)
			return ADMISSION_REFUSED;
		if (other->placement == PLACEMENT_UNKNOWN)
			admission = ADMISSION_NEEDS_PLACEMENT;
	}
	return admission;
}
