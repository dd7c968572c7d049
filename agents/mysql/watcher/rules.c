// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/rules.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "base/fault.h"
#include "base/hash.h"
#include "cluster/pacemaker.h"
#include "mysql/decide.h"
#include "mysql/server/status.h"

#define HEALTH_REPORT_MAX_AGE_MS 5000 /* an older report proves nothing */
/* Time for the other nodes to find out whether a stall is due to the primary. */
#define STALL_DIAGNOSIS_TIMEOUT_MS 4000
/* Time for Pacemaker to demote the primary. It does not in maintenance mode. */
#define DEMOTION_TIMEOUT_MS 30000

/* Clients compete for the new connections, so the limit rises in steps. */
#define EXTRA_CONNECTIONS_STEP 16
#define EXTRA_CONNECTIONS_MAX 128

uint64_t hash_observed_facts(const struct instance_facts *facts)
{
	const size_t first = offsetof(struct instance_facts, server);
	struct instance_facts lasting = *facts;

	lasting.has_backlog = false;
	lasting.lag_s = lasting.source_silent_ms = 0;
	lasting.primary_needs_reconcile = false; /* true whenever a commit is in flight */
	return hash_update(HASH_SEED, (const char *)&lasting + first, sizeof(lasting) - first);
}

static bool lacks_quorum(const struct write_fence_facts *f)
{
	return f->quorum_lost || f->quorum_grace_expired;
}

enum write_fence_decision write_fence_decide(const struct write_fence_facts *f)
{
	if (f->stop_writes_elapsed_ms >= 0)
		return f->stop_writes_elapsed_ms >= f->kill_server_after_ms ? WRITE_FENCE_KILL :
									      WRITE_FENCE_NO_ACTION;
	if (f->writable && (f->primary_replaced || (f->may_trigger && lacks_quorum(f))))
		return WRITE_FENCE_STOP_WRITES;
	return WRITE_FENCE_NO_ACTION;
}

void isolation_update(struct isolation *isolation, const struct write_fence_facts *f,
		      long long now_ms)
{
	if (!f->writable)
		return;
	if (!f->quorum_confirmed)
		isolation->unconfirmed_at_ms = now_ms;
	if (lacks_quorum(f))
		isolation->quorum_lost_at_ms = now_ms;
}

bool isolation_is_recent(const struct isolation *isolation, long long now_ms)
{
	return isolation->quorum_lost_at_ms &&
	       now_ms - isolation->quorum_lost_at_ms < PACEMAKER_FENCING_TIMEOUT_S * 1000LL;
}

static const struct peer_report *find_recent_report(const struct health_facts *f, const char *node)
{
	const struct peer_entry *entry = peer_reports_find(f->reports, node);

	return entry && f->now_ms - entry->received_at_ms < HEALTH_REPORT_MAX_AGE_MS ?
		       &entry->report :
		       NULL;
}

/* Returns whether other nodes report, and all of them have failed to connect to this one. */
static bool primary_is_unreachable(const struct health_facts *f)
{
	bool failed = false;

	for (size_t i = 0; i < f->reports->count; i++) {
		const char *node = f->reports->entries[i].report.vote.node;
		const struct peer_report *report = find_recent_report(f, node);

		if (!report || !strcmp(node, f->local_node))
			continue;
		if (!node_names_has(&report->health.unreachable_nodes, f->local_node))
			return false;
		failed = true;
	}
	return failed;
}

/*
 * Returns whether a node would win an election without the primary's vote, and then serve. It needs
 * the votes of all other nodes that may have acknowledged a commit, and they must be able to connect
 * to it. If there are none, the primary must.
 */
static bool node_can_take_over(const struct health_facts *f, const char *node)
{
	const struct peer_report *candidate = find_recent_report(f, node);
	const struct node_names *acks = &f->repl->ack_nodes;

	if (!strcmp(node, f->local_node) || !candidate || !candidate->health.can_take_over ||
	    !candidate->may_vote)
		return false;
	for (size_t i = 0; i < acks->count; i++) {
		const char *name = acks->names[i];
		const struct peer_report *voter = find_recent_report(f, name);

		if (!strcmp(name, node) || (!strcmp(name, f->local_node) && acks->count > 2))
			continue;
		if (!voter || !node_names_has(&voter->health.reachable_nodes, node) ||
		    (!voter->may_vote && strcmp(name, f->local_node) != 0))
			return false;
	}
	return true;
}

/* Returns whether the other of two primaries has continued without this one, which cannot commit again. */
static bool primary_was_replaced(const struct health_facts *f)
{
	for (size_t i = 0; i < f->repl->sync_set.count; i++) {
		const struct peer_report *other = find_recent_report(f, f->repl->sync_set.names[i]);

		if (other && other->state == STATE_PRIMARY && other->sync_set.count &&
		    other->vote.epoch >= f->repl->epoch &&
		    !node_names_has(&other->sync_set, f->local_node))
			return true;
	}
	return false;
}

/*
 * A missing commit is a problem, but overload, a large transaction or a lock causes that too. Only
 * evidence against this node's storage or network tells that another node would do better.
 */
static enum primary_problem diagnose_primary_problem(const struct health_facts *f)
{
	const enum commit_probe_outcome probe = f->commit_probe_outcome;
	const bool overdue = f->since_commit_ms >= COMMIT_OVERDUE_AFTER_MS;

	/* A snapshot backup freezes the filesystem while it holds a read lock. */
	if (overdue && probe != COMMIT_PROBE_LOCK_TIMEOUT &&
	    (f->storage_failed || probe == COMMIT_PROBE_STORAGE_ERROR))
		return PROBLEM_STORAGE;
	if (primary_is_unreachable(f))
		return PROBLEM_UNREACHABLE;
	/* ack_timeout covers a stall. */
	if (!overdue || f->ack_waited_ms || probe == COMMIT_PROBE_NO_ERROR)
		return PROBLEM_NONE;
	return probe == COMMIT_PROBE_LOCK_TIMEOUT ? PROBLEM_LOCK_WAIT :
	       probe == COMMIT_PROBE_OTHER_ERROR  ? PROBLEM_COMMIT_PROBE_FAILED :
						    PROBLEM_SLOW_COMMITS;
}

struct health_decision health_decide(const struct health_facts *f, long long since)
{
	struct health_decision d = {.problem = diagnose_primary_problem(f)};
	bool overdue, keeps_role;

	/* A change of the in-sync set would block on failed storage, with the instance lock. */
	d.freeze_sync_set =
		d.problem == PROBLEM_STORAGE ||
		(f->ack_waited_ms && (f->ack_waited_ms < STALL_DIAGNOSIS_TIMEOUT_MS ||
				      f->first_storage_test_pending || f->storage_failed));
	if (d.problem != PROBLEM_STORAGE && d.problem != PROBLEM_UNREACHABLE)
		return d;
	d.problem_since = since ? since : f->now_ms;
	for (size_t i = 0; i < f->repl->sync_set.count; i++)
		d.has_successor |= node_can_take_over(f, f->repl->sync_set.names[i]);
	/*
	 * An unreachable primary that clients do reach stays if it still commits. It also stays if there
	 * is only one other node, which may be the one at fault.
	 */
	keeps_role = d.problem == PROBLEM_UNREACHABLE && f->reachable_by_clients &&
		     (f->since_commit_ms < COMMIT_OVERDUE_AFTER_MS || f->node_count == 2 ||
		      !f->health_timeout_ms);
	/* If the previous failover has not helped, neither would the next. */
	keeps_role |= !d.has_successor || !f->committed_since_promotion;
	/* On failed storage, this node may be unable to store that, and no monitor would notice. */
	if (d.problem == PROBLEM_STORAGE && primary_was_replaced(f)) {
		d.has_successor = true;
		keeps_role = false;
	}
	overdue = f->health_timeout_ms &&
		  f->now_ms - d.problem_since >= f->health_timeout_ms + DEMOTION_TIMEOUT_MS;
	d.step_down = !keeps_role && f->health_timeout_ms &&
		      f->now_ms - d.problem_since >= f->health_timeout_ms;
	d.freeze_sync_set |= !keeps_role && !overdue;
	return d;
}

bool idle_primary_counts_as_stalled(const struct server_status *status,
				    const struct repl_state *repl,
				    const struct peer_reports *reports, const char *local_node)
{
	/* A primary with a conflict could not take the address over, so it must not displace the other one. */
	if (!status->semisync_source || status->read_only || status_has_data_error(status))
		return false;
	for (size_t i = 0; i < repl->sync_set.count; i++) {
		const char *node = repl->sync_set.names[i];
		const struct peer_entry *entry = peer_reports_find(reports, node);

		if (strcmp(node, local_node) != 0 &&
		    !(entry && entry->report.health.cannot_acknowledge))
			return false;
	}
	return repl->sync_set.count > 1;
}

long long plan_max_connections(struct max_connections_override *o,
			       const struct server_status *status)
{
	/* The limit was not raised, or the administrator has changed it. */
	if (o->raised_limit != status->max_connections) {
		o->configured_limit = status->max_connections;
		o->raised_limit = 0;
	}
	if (!o->needed_by_cluster) {
		/* A limit below the open connections would also lock out the administrator. */
		const long long lowest = MAX(status->threads_connected, o->configured_limit);

		if (lowest >= o->raised_limit)
			return 0;
		o->raised_limit = lowest;
		return lowest;
	}
	if (!status->max_connections_reached || status->threads_connected + EXTRA_CONNECTIONS_STEP >
							o->configured_limit + EXTRA_CONNECTIONS_MAX)
		return 0;
	o->raised_limit = status->threads_connected + EXTRA_CONNECTIONS_STEP;
	return o->raised_limit;
}

/*
 * Returns -EALREADY if a primary exists or a regular election would succeed. Without a primary, no
 * node can receive more commits, so every position counts as final.
 */
static int force_election_check_necessary(const struct repl_state *repl,
					  const struct peer_report *reports, size_t count,
					  struct fault *fault)
{
	struct election_vote votes[NODE_NAMES_MAX];
	const struct election_vote *best = NULL;
	struct node_names errant = {.count = 0};
	size_t running = 0;

	for (size_t i = 0; i < count; i++) {
		if (reports[i].state == STATE_PRIMARY)
			return fault_set(fault, FAULT_GENERIC, -EALREADY,
					 "no election is needed: %s accepts writes",
					 reports[i].vote.node);
		if (reports[i].state == STATE_DOWN)
			continue;
		if (reports[i].errant_count)
			(void)node_names_add(&errant, reports[i].vote.node);
		votes[running] = reports[i].vote;
		votes[running].epoch = repl->epoch;
		votes[running++].position_final = reports[i].may_vote;
	}
	for (size_t i = 0; i < count; i++) {
		const char *node = reports[i].vote.node;
		const enum election_outcome outcome =
			election_decide(repl, node, votes, running, &best, NULL);

		if ((outcome == ELECTION_WON || outcome == ELECTION_BEHIND) &&
		    !node_names_has(&errant, node) && !node_names_has(&errant, best->node))
			return fault_set(
				fault, FAULT_GENERIC, -EALREADY,
				"%s can be elected without force; Pacemaker promotes it if constraints and fail counts allow",
				node);
	}
	return 0;
}

int force_election_plan(const struct repl_state *repl, const struct peer_report *reports,
			size_t count, struct repl_state *ret_next, struct fault *fault)
{
	const struct election_vote *best = NULL;
	struct node_names survivors = {.count = 0};

	if (force_election_check_necessary(repl, reports, count, fault))
		return -EALREADY;
	for (size_t i = 0; i < count; i++) {
		const struct election_vote *vote = &reports[i].vote;
		enum gtid_order order;

		if (reports[i].state == STATE_DOWN || reports[i].state == STATE_DIVERGED)
			continue;
		if (reports[i].errant_count)
			return fault_set(
				fault, FAULT_GENERIC, -ESTALE,
				"%s has errant transactions: stop its instance to elect another node, or run STOP REPLICA; RESET REPLICA ALL on it to keep them and discard its relay log",
				vote->node);
		(void)node_names_add(&survivors, vote->node);
		order = best ? gtid_compare(&vote->received_gtids, &best->received_gtids) :
			       GTID_SUPERSET;
		if (order == GTID_DIVERGED)
			return fault_set(
				fault, FAULT_GENERIC, -ESTALE,
				"%s and %s have diverged: stop the node whose commits you want to discard, and try again",
				vote->node, best->node);
		if (order == GTID_SUPERSET)
			best = vote;
	}
	if (!best)
		return fault_set(fault, FAULT_GENERIC, -ENOENT, "no running server can be elected");
	*ret_next = repl_state_next_epoch(repl, best->node, &survivors);
	ret_next->election_forced = true;
	for (size_t i = 0; i < count; i++)
		if (node_names_has(&survivors, reports[i].vote.node) &&
		    gtid_contains(&reports[i].vote.received_gtids, &best->received_gtids))
			(void)repl_state_add_to_sync_set(ret_next, best->node,
							 reports[i].vote.node);
	return 0;
}

int force_election_plan_first(const struct repl_state *repl, const char *node,
			      const struct peer_report *reports, size_t count,
			      struct repl_state *ret_next, struct fault *fault)
{
	struct node_names running = {.count = 0};

	if (repl->epoch)
		return fault_set(
			fault, FAULT_GENERIC, -EALREADY,
			"only the first primary can be named, and this cluster has had one: omit the node");
	for (size_t i = 0; i < count; i++)
		if (reports[i].state != STATE_DOWN)
			(void)node_names_add(&running, reports[i].vote.node);
	if (!node && running.count != 1)
		return fault_set(
			fault, FAULT_GENERIC, -EINVAL,
			"this cluster has had no primary: add the name of the running node that holds the current data");
	if (!node)
		node = running.names[0];
	if (!node_names_has(&running, node))
		return fault_set(fault, FAULT_GENERIC, -ENOENT,
				 "%s runs no server of this resource: start it there first", node);
	for (size_t i = 0; i < count; i++)
		if (reports[i].state == STATE_PRIMARY && strcmp(reports[i].vote.node, node) != 0)
			return fault_set(fault, FAULT_GENERIC, -EALREADY,
					 "no election is needed: %s accepts writes",
					 reports[i].vote.node);
	*ret_next = repl_state_next_epoch(repl, node, &(const struct node_names){.count = 0});
	ret_next->election_forced = true;
	return 0;
}
