// SPDX-License-Identifier: BSD-3-Clause

#include "cli/alert/incidents.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/attr.h"
#include "base/line.h"

#define DOUBLINGS_MAX 6
#define STEP_MAX (1LL << 30) /* a higher one is corrupt, and might be unable to advance */

/* Problems of different topics never share an incident, so that a lasting one delays no other's end. */
enum topic {
	TOPIC_CLUSTER,
	TOPIC_CERTIFICATE,
	TOPIC_BACKUP,
	TOPIC_REVIEW,
	TOPIC_COUNT,
};

static const struct kind_traits {
	const char *name;
	long long sightings_needed;
	enum topic topic;
	bool is_warning; /* an expected consequence of planned work, and of anything more serious */
} kinds[ALERT_KIND_COUNT] = {
	[ALERT_CLUSTER_OUTAGE] = {"cluster-outage", 1, .topic = TOPIC_CLUSTER},
	[ALERT_NO_QUORUM] = {"no-quorum", RUNS_OUTAGE, .topic = TOPIC_CLUSTER},
	[ALERT_UNREADABLE] = {"unreadable", RUNS_OUTAGE, .topic = TOPIC_CLUSTER},
	[ALERT_DOWN] = {"down", RUNS_OUTAGE, .topic = TOPIC_CLUSTER},
	[ALERT_NODE_LOST] = {"node-lost", 1, .topic = TOPIC_CLUSTER},
	[ALERT_FAILURE] = {"failure", 1, .topic = TOPIC_CLUSTER},
	[ALERT_CERTIFICATE_EXPIRED] = {"certificate-expired", RUNS_OUTAGE,
				       .topic = TOPIC_CERTIFICATE},
	[ALERT_NO_FAILOVER] = {"no-failover", RUNS_WARNING, .is_warning = true},
	[ALERT_DEGRADED] = {"degraded", RUNS_WARNING, .is_warning = true},
	[ALERT_BACKUP] = {"backup", RUNS_WARNING, .topic = TOPIC_BACKUP},
	[ALERT_CERTIFICATE_EXPIRING] = {"certificate-expiring", RUNS_WARNING,
					.topic = TOPIC_CERTIFICATE},
	[ALERT_PLANNED] = {"planned", RUNS_PLANNED, .topic = TOPIC_CLUSTER},
	[ALERT_REVIEW] = {"review", RUNS_WARNING, .topic = TOPIC_REVIEW},
};

#define EACH_ALERT(item, table)                                                                    \
	for (typeof (&(table)->problems[0])(item) = (table)->problems;                             \
	     (item) < (table)->problems + (table)->count; (item)++)

const char *alert_kind_name(enum alert_kind kind)
{
	return kinds[kind].name;
}

void sighting_set_texts(struct sighting *sighting, const char *subject, const char *node,
			const char *text)
{
	(void)STR_CONCAT(sighting->subject, subject);
	(void)STR_CONCAT(sighting->node, node);
	(void)STR_CONCAT(sighting->text, text);
	line_sanitize(sighting->subject);
	line_sanitize(sighting->node);
	line_sanitize(sighting->text);
}

static enum topic topic_of(const struct alert *problem)
{
	return kinds[problem->last.kind].topic;
}

static bool is_older(const struct incidents *table, long long time, long long runs)
{
	return table->now - time >= runs * table->interval;
}

static bool is_in_future(const struct incidents *table, long long time)
{
	return time > table->now + RUNS_CLOCK_TOLERANCE * table->interval;
}

/* A time from before the clock was set back counts as long ago, so that it delays and hides nothing. */
static void correct_future_times(const struct incidents *table, struct alert *problem)
{
	long long *const times[] = {&problem->changed_at, &problem->due_at,
				    &problem->last.happened_at};

	for (size_t i = 0; i < ARRAY_SIZE(times); i++)
		if (is_in_future(table, *times[i]))
			*times[i] = table->now - RUNS_EVENT_AGE_MAX * table->interval;
	problem->seen_at = MIN(problem->seen_at, table->now);
}

static long long settle_runs(const struct alert *problem)
{
	return (long long)RUNS_SETTLE << MIN(problem->step / PHASE_COUNT, DOUBLINGS_MAX);
}

/* Advances to the next step that has this phase. */
static void enter_phase(const struct incidents *table, struct alert *problem,
			enum alert_phase phase)
{
	if (alert_phase(problem) == PHASE_IDLE)
		problem->due_at = table->now;
	do
		problem->step++;
	while (alert_phase(problem) != phase);
	problem->changed_at = table->now;
	problem->sightings = 0;
	problem->is_headline = problem->has_joined = false;
}

static struct alert *find_problem(struct incidents *table, const struct sighting *key)
{
	EACH_ALERT(problem, table)
	if (problem->last.kind == key->kind && !strcmp(problem->last.subject, key->subject) &&
	    !strcmp(problem->last.node, key->node))
		return problem;
	return NULL;
}

/* Returns a free entry, or NULL. */
static struct alert *append_entry(struct incidents *table)
{
	return table->count < ALERTS_MAX ? &table->problems[table->count++] : NULL;
}

int alert_importance(const struct alert *problem)
{
	static const int by_phase[PHASE_COUNT] = {[PHASE_REPORTED] = 2, [PHASE_DUE] = 3};

	return MAX(by_phase[alert_phase(problem)], (int)problem->is_seen_here);
}

/* Returns the least important entry that this run has not seen, or NULL. */
static struct alert *find_dispensable_entry(struct incidents *table)
{
	struct alert *found = NULL;

	EACH_ALERT(problem, table)
	if (!problem->is_seen_here &&
	    (!found || alert_importance(problem) < alert_importance(found) ||
	     (alert_importance(problem) == alert_importance(found) &&
	      problem->changed_at < found->changed_at)))
		found = problem;
	return found;
}

/* Returns the entry, which may be NULL. */
static struct alert *init_entry(const struct incidents *table, struct alert *entry,
				const struct sighting *key)
{
	if (entry) {
		*entry = (struct alert){.last = *key, .seen_at = table->now};
		entry->last.happened_at = 0;
	}
	return entry;
}

static bool is_forgotten(const struct incidents *table, const struct alert *problem)
{
	return alert_phase(problem) == PHASE_IDLE &&
	       is_older(table, problem->changed_at, RUNS_MEMORY);
}

void incidents_begin(struct incidents *table, long long now, long long interval)
{
	size_t kept = 0;

	table->previous_run_at = table->now ?: now;
	table->now = now;
	table->interval = interval;
	/* The clock may have been set back. */
	table->retry_at = MIN(table->retry_at, now + RUNS_RETRY_MAX * interval);
	table->planned_until = MIN(table->planned_until, now + RUNS_GRACE * interval);
	EACH_ALERT(problem, table)
	{
		problem->is_seen_here = problem->is_present = problem->is_selected = false;
		correct_future_times(table, problem);
		if (problem->step > 2 * STEP_MAX)
			continue;
		if (is_forgotten(table, problem))
			problem->step = 0;
		if (is_older(table, problem->seen_at, RUNS_SETTLE))
			problem->sightings = 0;
		if (problem->step || !is_older(table, problem->seen_at, RUNS_SETTLE))
			table->problems[kept++] = *problem;
	}
	table->count = kept;
}

bool incidents_is_current(const struct incidents *table, const struct incidents *other)
{
	return llabs(table->now - other->now) < 2LL * RUNS_HEARTBEAT * table->interval;
}

static bool is_further(const struct alert *theirs, const struct alert *ours)
{
	if (theirs->step != ours->step)
		return theirs->step > ours->step;
	/* Each part of a partitioned cluster may have reported it. All nodes adopt the later incident. */
	if (theirs->incident != ours->incident)
		return theirs->incident > ours->incident;
	/* A node with an earlier release passes an entry on without its headline. */
	return theirs->is_headline && !ours->is_headline;
}

static void merge_entry(struct incidents *table, const struct alert *theirs, bool is_present)
{
	const bool has_progress = theirs->step && theirs->step <= STEP_MAX &&
				  !is_forgotten(table, theirs);
	struct alert *ours;

	if (!is_present && !has_progress)
		return;
	ours = find_problem(table, &theirs->last) ?:
		       init_entry(table, append_entry(table), &theirs->last);
	if (!ours)
		return;
	if (has_progress && is_further(theirs, ours)) {
		ours->step = theirs->step;
		ours->changed_at = theirs->changed_at;
		ours->due_at = theirs->due_at;
		ours->incident = theirs->incident;
		ours->is_headline = theirs->is_headline;
		ours->has_joined = theirs->has_joined;
		ours->last.is_consequence = theirs->last.is_consequence;
		ours->sightings = 0;
		ours->seen_at = table->now;
		memcpy(ours->last.text, theirs->last.text, sizeof(ours->last.text));
		correct_future_times(table, ours);
	}
	if (is_present) {
		ours->is_present = true;
		ours->seen_at = table->now;
	}
}

void incidents_restore(struct incidents *table, const struct incidents *saved)
{
	/* The nodes that saw the end of its incidents have forgotten them by now. */
	const bool is_obsolete = is_older(table, saved->now, RUNS_MEMORY);

	EACH_ALERT(problem, saved)
	if (!is_obsolete || alert_phase(problem) == PHASE_DUE)
		merge_entry(table, problem, false);
}

void incidents_merge(struct incidents *table, const struct incidents *other)
{
	/* Its entries would return whenever this node has forgotten them. */
	if (is_older(table, other->now, RUNS_MEMORY) ||
	    (other->now > table->now && !incidents_is_current(table, other)))
		return;
	EACH_ALERT(theirs, other)
	merge_entry(table, theirs, theirs->is_seen_here && incidents_is_current(table, other));
}

static bool are_in_same_incident(const struct alert *one, const struct alert *other)
{
	return alert_phase(one) == PHASE_REPORTED && alert_phase(other) == PHASE_REPORTED &&
	       one->incident == other->incident && topic_of(one) == topic_of(other);
}

/* Returns whether each problem of that one's incident has been absent for its settling time, divided by `divisor`. */
static bool incident_is_over(const struct incidents *table, const struct alert *member, int divisor)
{
	EACH_ALERT(problem, table)
	if (are_in_same_incident(problem, member) &&
	    !is_older(table, problem->seen_at, settle_runs(problem) / divisor))
		return false;
	return alert_phase(member) == PHASE_REPORTED;
}

/* An event stays in Pacemaker's history. It may belong to a problem that became due just before or after it. */
static bool is_new_event(const struct incidents *table, const struct alert *problem, long long time)
{
	return time > problem->last.happened_at &&
	       time > (alert_phase(problem) == PHASE_IDLE ? problem->changed_at :
							    problem->due_at - table->interval);
}

/* Returns whether an event is recent, or has happened since the previous run, even if the clock was set meanwhile. */
static bool is_timely_event(const struct incidents *table, long long time)
{
	const long long previous = table->previous_run_at;

	if (is_in_future(table, time))
		return is_in_future(table, previous) && time >= previous &&
		       time < previous + RUNS_EVENT_AGE_MAX * table->interval;
	return time >= previous || !is_older(table, time, RUNS_EVENT_AGE_MAX);
}

static void apply_sighting(struct incidents *table, struct alert *problem,
			   const struct sighting *sighting)
{
	const long long event = is_in_future(table, sighting->happened_at) ? table->now :
									     sighting->happened_at;

	if (!problem || (event && !is_new_event(table, problem, event)))
		return;
	/* Its return is news, although other problems have kept its incident open. */
	if (alert_phase(problem) == PHASE_REPORTED &&
	    is_older(table, problem->seen_at, settle_runs(problem)) &&
	    !incident_is_over(table, problem, 1))
		enter_phase(table, problem, PHASE_IDLE);
	if (!problem->is_headline)
		memcpy(problem->last.text, sighting->text, sizeof(problem->last.text));
	problem->last.is_consequence = sighting->is_consequence;
	problem->last.is_unexpected = sighting->is_unexpected;
	problem->last.happened_at = MAX(problem->last.happened_at, event);
	problem->is_seen_here = problem->is_present = true;
	problem->seen_at = table->now;
	if (event && alert_phase(problem) == PHASE_IDLE)
		enter_phase(table, problem, PHASE_DUE);
}

/* The known problems come first, so that a new one does not displace them. */
static void apply_sightings(struct incidents *table, const struct observation *observation)
{
	for (int adds = 0; adds <= 1; adds++)
		for (size_t i = 0; i < observation->count; i++) {
			const struct sighting *sighting = &observation->sightings[i];
			struct alert *problem;

			if (sighting->happened_at && !is_timely_event(table, sighting->happened_at))
				continue;
			problem = find_problem(table, sighting);
			if (!problem && adds)
				problem = init_entry(
					table, append_entry(table) ?: find_dispensable_entry(table),
					sighting);
			apply_sighting(table, problem, sighting);
		}
}

/* Returns whether `cause` makes it impossible to see whether the problem has ended. */
static bool conceals(const struct sighting *cause, const struct sighting *problem)
{
	/* A failure is not over while its instance stays stopped. */
	if (cause->is_unexpected && problem->kind == ALERT_FAILURE)
		return !strcmp(cause->subject, problem->subject) &&
		       !strcmp(cause->node, problem->node);
	if (cause->kind == ALERT_DOWN || (cause->kind == ALERT_PLANNED && *cause->subject))
		return !strcmp(cause->subject, problem->subject);
	return (cause->kind == ALERT_NODE_LOST || cause->kind == ALERT_PLANNED) &&
	       !cause->happened_at && *cause->node && !strcmp(cause->node, problem->node);
}

static void sustain_concealed_problems(struct incidents *table,
				       const struct observation *observation)
{
	EACH_ALERT(problem, table)
	{
		bool is_concealed = observation->view != VIEW_COMPLETE;

		for (size_t i = 0; i < observation->count; i++)
			is_concealed |= conceals(&observation->sightings[i], &problem->last);
		if (is_concealed && alert_phase(problem) != PHASE_IDLE)
			problem->seen_at = table->now;
	}
}

/* A fenced node is offline like one that was shut down, but that is no planned work. */
static bool is_unreported_planned_work(const struct incidents *table, const struct alert *problem)
{
	EACH_ALERT(loss, table)
	if (loss->last.kind == ALERT_NODE_LOST && alert_phase(loss) != PHASE_IDLE &&
	    !strcmp(loss->last.node, problem->last.node) && !is_older(table, loss->seen_at, 1))
		return false;
	return problem->last.kind == ALERT_PLANNED && problem->is_seen_here &&
	       alert_phase(problem) == PHASE_IDLE;
}

static void update_grace_periods(struct incidents *table, enum cluster_view view)
{
	bool is_healthy = view == VIEW_COMPLETE;

	EACH_ALERT(problem, table)
	{
		is_healthy &= !problem->is_seen_here || topic_of(problem) != TOPIC_CLUSTER;
		if (is_unreported_planned_work(table, problem))
			table->planned_until = table->now + RUNS_GRACE * table->interval;
	}
	if (view == VIEW_STOPPED)
		table->starting_runs = 0;
	else
		table->starting_runs = is_healthy ? RUNS_GRACE :
						    MIN(table->starting_runs + 1, RUNS_GRACE);
	table->blind_runs = view >= VIEW_UNMONITORED ? 0 : table->blind_runs + 1;
}

static void count_sighting(struct incidents *table, struct alert *problem, enum cluster_view view)
{
	const enum alert_kind kind = problem->last.kind;
	const bool is_expected = kinds[kind].is_warning && !problem->last.is_unexpected &&
				 table->now < table->planned_until;

	if (!problem->is_seen_here || alert_phase(problem) != PHASE_IDLE)
		return;
	if (kind == ALERT_PLANNED ? !is_unreported_planned_work(table, problem) :
				    table->starting_runs < RUNS_GRACE)
		return;
	/* Another partition may be serving. What this one sees only accompanies the loss of quorum. */
	if (view == VIEW_UNRELIABLE && kind > ALERT_UNREADABLE)
		return;
	if (++problem->sightings >= (is_expected ? RUNS_PLANNED : kinds[kind].sightings_needed))
		enter_phase(table, problem, PHASE_DUE);
}

/* Returns whether the reported `cause` accounts for a problem, which then needs no message of its own. */
static bool explains(const struct incidents *table, const struct alert *cause,
		     const struct alert *problem)
{
	const enum alert_kind kind = problem->last.kind;
	const bool is_loss = cause->last.kind == ALERT_NODE_LOST;
	const bool is_same_node = is_loss && !strcmp(cause->last.node, problem->last.node);

	if (problem->last.is_unexpected || alert_phase(cause) != PHASE_REPORTED ||
	    cause->last.kind > ALERT_FAILURE || is_older(table, cause->seen_at, RUNS_SETTLE))
		return false;
	if (kinds[kind]
		    .is_warning) /* during the recovery, or while a node catches up after its return */
		return !is_older(table, cause->changed_at, RUNS_GRACE) ||
		       (is_loss && cause->seen_at < table->now);
	/* A failure of a resource that is down is news if it is a cause of its own. */
	if (kind == ALERT_FAILURE)
		return is_same_node ||
		       (problem->last.is_consequence && conceals(&cause->last, &problem->last));
	/* The other side of a partition that has healed. */
	return kind <= ALERT_UNREADABLE && is_same_node && !table->blind_runs;
}

/* A problem that lasts for this long is more than a part of another one's recovery. */
static bool is_lasting_cause(const struct incidents *table, const struct alert *problem)
{
	return alert_phase(problem) != PHASE_IDLE && problem->is_seen_here &&
	       !problem->last.is_consequence && is_older(table, problem->due_at, RUNS_PLANNED);
}

static void join_explaining_incident(struct incidents *table, struct alert *problem)
{
	const enum alert_phase phase = alert_phase(problem);

	if (is_lasting_cause(table, problem)) {
		if (phase == PHASE_REPORTED && problem->has_joined)
			enter_phase(table, problem, PHASE_DUE);
		return;
	}
	if (phase == PHASE_REPORTED || (phase == PHASE_IDLE && !problem->is_seen_here))
		return;
	EACH_ALERT(cause, table)
	if (explains(table, cause, problem)) {
		enter_phase(table, problem, PHASE_REPORTED);
		problem->incident = cause->incident;
		problem->has_joined = true;
		return;
	}
}

void incidents_observe(struct incidents *table, const struct observation *observation)
{
	apply_sightings(table, observation);
	sustain_concealed_problems(table, observation);
	update_grace_periods(table, observation->view);
	EACH_ALERT(problem, table)
	{
		count_sighting(table, problem, observation->view);
		join_explaining_incident(table, problem);
	}
}

/*
 * The turns follow the clock, so a node that is lost or cannot send is passed over without an election. A node whose
 * runs keep missing its turn does not wait for it.
 */
static bool take_turn(struct incidents *table, size_t rank, size_t node_count)
{
	const long long run = table->now / table->interval;

	if (node_count <= 1 ||
	    ((size_t)(run / RUNS_TURN) % node_count == rank && run % RUNS_TURN < RUNS_TURN / 2))
		table->runs_without_turn = 0;
	else
		table->runs_without_turn++;
	return !table->runs_without_turn ||
	       table->runs_without_turn > 2LL * RUNS_TURN * (long long)node_count;
}

static bool may_send(const struct incidents *table)
{
	/* A node that has just booted does not know yet what the others have sent. */
	if (table->blind_runs && table->blind_runs < RUNS_GRACE &&
	    table->starting_runs < RUNS_GRACE)
		return false;
	return table->now >= table->retry_at;
}

/* Something to review shares no message with a problem, which comes first. Returns false if nothing is selected. */
static bool postpone_reviews(struct incidents *table)
{
	bool has_problem = false, has_selected = false;

	EACH_ALERT(problem, table)
	has_problem |= problem->is_selected && topic_of(problem) != TOPIC_REVIEW;
	EACH_ALERT(problem, table)
	{
		problem->is_selected &= !has_problem || topic_of(problem) != TOPIC_REVIEW;
		has_selected |= problem->is_selected;
	}
	return has_selected;
}

/* Selects the due problems, and the other current ones of their topics. Returns false if none is due yet. */
static bool select_new_problems(struct incidents *table)
{
	bool is_due[TOPIC_COUNT] = {false};

	EACH_ALERT(problem, table)
	is_due[topic_of(problem)] |= alert_phase(problem) == PHASE_DUE &&
				     is_older(table, problem->due_at, RUNS_GATHER);
	EACH_ALERT(problem, table)
	{
		const bool accompanies = alert_phase(problem) == PHASE_IDLE &&
					 problem->is_present && problem->last.kind != ALERT_PLANNED;

		problem->is_selected = is_due[topic_of(problem)] &&
				       (alert_phase(problem) == PHASE_DUE || accompanies);
	}
	return postpone_reviews(table);
}

/* Incidents that end at about the same time share the message. Returns false if none is over. */
static bool select_resolved_problems(struct incidents *table)
{
	bool is_problem_over = false, is_review_over = false;

	EACH_ALERT(problem, table)
	{
		if (alert_phase(problem) == PHASE_DUE)
			return false;
		if (topic_of(problem) == TOPIC_REVIEW)
			is_review_over |= incident_is_over(table, problem, 1);
		else
			is_problem_over |= incident_is_over(table, problem, 1);
	}
	EACH_ALERT(problem, table)
	problem->is_selected =
		(topic_of(problem) == TOPIC_REVIEW ? is_review_over : is_problem_over) &&
		incident_is_over(table, problem, 2);
	return postpone_reviews(table);
}

enum message_kind incidents_choose_message(struct incidents *table, size_t rank, size_t node_count)
{
	if (!take_turn(table, rank, node_count) || !may_send(table))
		return MESSAGE_NONE;
	if (select_new_problems(table))
		return MESSAGE_PROBLEM;
	return select_resolved_problems(table) ? MESSAGE_RESOLVED : MESSAGE_NONE;
}

bool alert_precedes(const struct alert *one, const struct alert *other)
{
	if (one->is_headline != other->is_headline)
		return one->is_headline;
	if (one->last.is_consequence != other->last.is_consequence)
		return other->last.is_consequence;
	return one->last.kind < other->last.kind;
}

const struct alert *incidents_headline(const struct incidents *table)
{
	const struct alert *first = NULL;

	EACH_ALERT(problem, table)
	if (problem->is_selected && (!first || alert_precedes(problem, first)))
		first = problem;
	return first;
}

void incidents_record_delivery(struct incidents *table, enum message_kind kind, bool succeeded)
{
	const struct alert *headline = incidents_headline(table);

	/* A command that times out may have delivered the message, so the retries must not flood. */
	if (!succeeded) {
		const long long runs = 1LL << MIN(table->failed_deliveries, DOUBLINGS_MAX);

		table->failed_deliveries++;
		table->retry_at = table->now + MIN(runs, RUNS_RETRY_MAX) * table->interval;
		return;
	}
	table->failed_deliveries = 0;
	EACH_ALERT(problem, table)
	{
		if (!problem->is_selected)
			continue;
		enter_phase(table, problem, kind == MESSAGE_PROBLEM ? PHASE_REPORTED : PHASE_IDLE);
		if (kind == MESSAGE_PROBLEM) {
			problem->incident = table->now;
			problem->is_headline = problem == headline;
		}
	}
}
