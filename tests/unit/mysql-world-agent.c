// SPDX-License-Identifier: BSD-3-Clause
/* The agent's actions in the simulated cluster: the steps of roles/, around the real decisions. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "base/fault.h"
#include "mysql-world.h"
#include "mysql/state/election.h"
#include "mysql/state/repl_state.h"
#include "mysql/state/sync_plan.h"

static bool agent_answers(const struct node *asking, const struct node *n)
{
	return n->state != STATE_DOWN && node_reaches(asking, n);
}

static struct repl_state agent_read_repl_state(struct world *w, struct node *n)
{
	struct repl_state_copies copies = {.cib_option = w->option,
					   .datadir_copy = n->data.known,
					   .configured_nodes = w->names,
					   .no_local_copy = !n->stored.epoch};
	struct repl_state repl;

	if (n->state == STATE_PRIMARY && n->stored.epoch == n->data.known.epoch)
		copies.known_writable_node = n->name;
	for (const struct node *o = w->nodes; o < w->nodes + w->count; o++) {
		if (node_reaches(n, o) && o->announced.epoch)
			repl_state_copies_add_attrd(&copies, o->name, &o->announced);
		if (agent_answers(n, o))
			repl_state_copies_add_statedir(&copies, o->name, &o->stored);
	}
	repl = repl_state_select_latest(&copies);
	w->counts.stale_reads += !repl_state_same_topology(&w->option, &w->latest);
	if (repl_state_is_safe_to_save(&repl))
		n->stored = repl;
	return repl;
}

/* Returns whether no node that is down or cut off can have written a later state. */
static bool agent_confirms(const struct world *w, const struct node *n,
			   const struct repl_state *repl)
{
	struct node_names answered = {.count = 0};

	for (const struct node *o = w->nodes; o < w->nodes + w->count; o++)
		if (agent_answers(n, o))
			(void)node_names_add(&answered, o->name);
	return !repl->revision || !repl_state_possibly_newer_node(repl, &answered);
}

static void agent_write_repl_state(struct world *w, struct node *n, const struct repl_state *next)
{
	const bool first = !w->latest.epoch;

	n->stored = *next;
	n->stored.revision++;
	n->stored.freshness = FRESHNESS_CURRENT;
	n->data.known = n->stored;
	for (struct node *o = w->nodes; o < w->nodes + w->count; o++) {
		if (node_reaches(n, o))
			o->announced = n->stored;
		if (first) /* a node that has never run in the cluster is the subject of roles/bootstrap.c */
			o->stored = n->stored;
	}
	if (n->cut_off)
		return;
	assert_true(n->stored.epoch >= w->latest.epoch);
	w->option = w->latest = n->stored;
	w->option.revision = 0;
	*w->option.promotion_min_position = '\0';
}

static struct datadir_facts agent_facts(const struct world *w, const struct node *n,
					const struct repl_state *repl)
{
	AUTO_STATUS struct server_status status;

	node_status(w, n, &status);
	return (struct datadir_facts){
		.node = n->name,
		.cluster_repl_state = repl,
		.datadir_repl_state = &n->data.known,
		.has_watermark = n->mark.set,
		.watermark_epoch = n->mark.epoch,
		.watermark_datadir_matches = !n->mark.files || n->mark.files == n->data.files,
		.reaches_watermark = status_has_received_position_str(&status, n->mark.position),
		.rebooted_with_unsynced_relay_log = n->mark.predates_boot && n->mark.files &&
						    n->data.source >= 0,
		.data_unproven = n->data.unproven,
		.has_errant_gtids = status.errant_count > 0};
}

static bool agent_is_verified(const struct world *w, const struct node *n,
			      const struct repl_state *repl)
{
	const struct datadir_facts facts = agent_facts(w, n, repl);

	return data_consistency_from_facts(&facts) == DATA_COMPLETE;
}

static void agent_publish(struct world *w, struct node *n, const struct repl_state *repl)
{
	const struct datadir_facts facts = agent_facts(w, n, repl);

	n->may_vote = data_may_vote(&facts);
	w->counts.unverified += !n->may_vote;
	n->impairment = n->state == STATE_REPLICATING ? DATA_COMPLETE :
							data_consistency_from_facts(&facts);
	n->impaired_epoch = repl->epoch;
	n->impaired_revision = repl->revision;
}

static void agent_mark(struct node *n, long long epoch, const struct history *history, int length)
{
	n->mark = (struct mark){.set = true, .epoch = epoch, .files = n->data.files};
	history_position(history, length, n->mark.position);
	history_position(history, length, n->mark.durable);
}

/* Returns false if errant transactions keep the relay log from being applied. */
static bool agent_drain(struct node *n)
{
	if (n->data.local)
		return false;
	n->data.applied = n->data.received.length;
	n->relay_hidden = false;
	return true;
}

/* Crash recovery in the role of a replica may cut off a little more than what was unacknowledged. */
void event_start(struct world *w, struct node *n)
{
	struct datadir *d = &n->data;
	struct repl_state repl;

	n->off = n->gone;
	if (n->gone || n->state != STATE_DOWN || n->cut_off)
		return;
	n->state = STATE_NOT_REPLICATING;
	n->relay_hidden = true;
	n->may_vote = n->acknowledges = false;
	repl = agent_read_repl_state(w, n);
	if (d->known.epoch > repl.epoch) {
		n->state = STATE_DOWN;
		return;
	}
	if (d->unacked_from >= 0 && !strcmp(d->known.primary, n->name) &&
	    repl_state_is_safe_to_save(&repl) && d->known.epoch < repl.epoch &&
	    strcmp(repl.primary, n->name)) {
		const int kept = d->unacked_from - (int)world_random(w, 3);

		d->applied = d->received.length = kept < 0 ? 0 : kept;
		w->counts.truncations++;
	}
	d->unacked_from = -1;
	if (!repl_state_needs_relay_log(&repl, n->name, &d->known) || agent_drain(n))
		agent_publish(w, n, &repl);
}

void event_stop(struct world *w, struct node *n)
{
	const struct datadir *d = &n->data;

	if (n->state == STATE_DOWN || n->state == STATE_PRIMARY)
		return;
	if (n->may_vote && d->known.epoch && agent_is_verified(w, n, &n->stored)) {
		agent_mark(n, d->known.epoch, &d->received,
			   n->relay_hidden ? d->applied : d->received.length);
		n->mark.files = 0;
	}
	n->state = STATE_DOWN;
}

static void agent_compare_with_last_primary(const struct world *w, struct node *n,
					    const struct repl_state *repl)
{
	const struct datadir_facts facts = agent_facts(w, n, repl);
	const struct datadir *d = &n->data;

	if (!data_may_lack_relay_log_tail(&facts) || !agent_is_verified(w, n, repl))
		return;
	for (const struct node *o = w->nodes; o < w->nodes + w->count; o++)
		if (o != n && !strcmp(o->name, repl->primary) && agent_answers(n, o) &&
		    o->state != STATE_PRIMARY && o->may_vote &&
		    o->data.received.length <= d->applied &&
		    history_has_prefix(&d->received, &o->data.received, o->data.received.length))
			agent_mark(n, n->mark.epoch, &d->received, d->applied);
}

void event_refresh(struct world *w, struct node *n)
{
	struct repl_state repl;

	if (n->state == STATE_DOWN)
		return;
	repl = agent_read_repl_state(w, n);
	if (!n->may_vote && n->relay_hidden &&
	    repl_state_needs_relay_log(&repl, n->name, &n->data.known))
		(void)agent_drain(n);
	if (!n->relay_hidden)
		agent_compare_with_last_primary(w, n, &repl);
	if (n->state != STATE_PRIMARY && (n->may_vote || !n->relay_hidden || n->data.source < 0))
		agent_publish(w, n, &repl);
	if ((n->state == STATE_PRIMARY || node_receives(w, n)) && n->may_vote &&
	    agent_is_verified(w, n, &repl)) {
		agent_mark(n, n->data.known.epoch, &n->data.received, n->data.received.length);
		history_position(&n->data.received, n->data.applied, n->mark.durable);
	}
}

void event_freeze(struct world *w, struct node *n)
{
	if (n->state == STATE_REPLICATING)
		n->state = STATE_RECEIVER_STOPPED;
}

static bool agent_has_errant(const struct world *w, const struct node *n,
			     const struct node *primary)
{
	AUTO_STATUS struct server_status mine, theirs;

	node_status(w, n, &mine);
	node_status(w, primary, &theirs);
	return status_has_errant(&mine, &theirs);
}

/* Returns the node that the state names as the primary, if it is writable. It may have been replaced. */
static const struct node *agent_find_primary(const struct world *w, const struct node *n,
					     const struct repl_state *repl)
{
	for (const struct node *o = w->nodes; o < w->nodes + w->count; o++)
		if (o->state == STATE_PRIMARY && node_reaches(n, o) &&
		    !strcmp(repl->primary, o->name))
			return o;
	return NULL;
}

static void agent_copy_data(struct world *w, struct node *n, const struct node *primary)
{
	n->data.received = primary->data.received;
	n->data.received.length = n->data.applied = primary->data.applied;
	n->data.files = ++w->next_files;
	n->data.unproven = false;
	w->counts.full_copies++;
}

static bool agent_other_replica_has_caught_up(const struct world *w, const struct node *n,
					      const struct node *primary,
					      const struct repl_state *repl)
{
	for (const struct node *o = w->nodes; o < w->nodes + w->count; o++)
		if (o != n && o != primary && agent_answers(n, o) && o->may_vote &&
		    node_names_has(&repl->sync_set, o->name) &&
		    history_has_prefix(&o->data.received, &primary->data.received,
				       primary->data.applied))
			return true;
	return false;
}

void event_follow(struct world *w, struct node *n)
{
	const struct node *primary;
	struct datadir *d = &n->data;
	struct repl_state repl;
	struct datadir_facts facts;
	bool errant, catches_up;

	if (n->state == STATE_PRIMARY || n->state == STATE_DOWN)
		return;
	repl = agent_read_repl_state(w, n);
	primary = agent_find_primary(w, n, &repl);
	if (!primary || !agent_confirms(w, n, &repl))
		return;
	if (d->unproven && node_names_has(&repl.sync_set, n->name))
		return; /* the primary removes it while the copy is made */
	if (d->unproven)
		agent_copy_data(w, n, primary);
	if (repl_state_needs_relay_log(&repl, n->name, &d->known))
		(void)agent_drain(n);
	facts = agent_facts(w, n, &repl);
	errant = agent_has_errant(w, n, primary);
	if (agent_other_replica_has_caught_up(w, n, primary, &repl))
		facts.rebooted_with_unsynced_relay_log = false;
	catches_up = data_must_catch_up(&facts, errant);
	if (errant) {
		w->counts.rollbacks++;
		d->local = 0;
		while (!history_has_prefix(&primary->data.received, &d->received, d->applied))
			d->applied--;
	}
	/* Otherwise the replica would skip transactions of the primary. */
	assert_true(!d->local &&
		    history_has_prefix(&primary->data.received, &d->received, d->applied));
	agent_mark(n, repl.epoch, &primary->data.received,
		   catches_up ? primary->data.applied : d->applied);
	d->received.length = d->applied; /* the relay log is purged */
	if (repl.freshness == FRESHNESS_ONLY_IN_CIB)
		n->stored = repl;
	d->known = repl;
	d->source = (int)(primary - w->nodes);
	n->state = STATE_REPLICATING;
	n->relay_hidden = false;
	n->acknowledges = node_names_has(&repl.ack_nodes, n->name);
	agent_publish(w, n, &repl);
}

static bool world_may_promote(const struct world *w, const struct node *candidate)
{
	for (int i = 0; i < w->count; i++)
		if (!w->nodes[i].cut_off && w->nodes[i].state == STATE_PRIMARY)
			return false;
	return candidate->state != STATE_DOWN && !candidate->cut_off &&
	       world_is_quorate(w, candidate);
}

/* The winner may fail before or after it has written the new epoch. */
static void agent_become_primary(struct world *w, struct node *n, const struct repl_state *repl,
				 const struct node_names *voters)
{
	struct repl_state next = repl_state_next_epoch(repl, n->name, voters);

	for (const struct node *o = w->nodes; o < w->nodes + w->count; o++)
		if (repl->epoch && w->count > 2 && o->cut_off && !o->off &&
		    node_names_has(&repl->ack_nodes, o->name) && strcmp(o->name, repl->primary))
			(void)repl_state_add_ack_node(&next, n->name, o->name);
	assert_true(agent_drain(n));
	agent_mark(n, repl->epoch, &n->data.received, n->data.applied);
	n->data.source = -1;
	n->may_vote = true;
	if (!world_random(w, 10))
		return;
	assert_int_equal(repl->epoch, w->latest.epoch);
	history_position(&n->data.received, n->data.applied, next.promotion_min_position);
	agent_write_repl_state(w, n, &next);
	if (!world_random(w, 10))
		return;
	agent_mark(n, next.epoch, &n->data.received, n->data.applied);
	n->data.unproven = false;
	n->state = STATE_PRIMARY;
	n->requires_ack = voters->count > 1;
	n->data.unacked_from = n->data.applied;
	w->counts.promotions++;
	w->counts.cold_promotions += repl->freshness != FRESHNESS_CURRENT;
}

static bool agent_fetch(struct node *n, const struct node *voter)
{
	if (voter->data.local ||
	    !history_has_prefix(&voter->data.received, &n->data.received, n->data.received.length))
		return false;
	n->data.received = voter->data.received;
	return true;
}

/* Returns whether an unproven candidate may be promoted, and checks that against the nodes' data. */
static bool agent_is_last_resort(struct world *w, const struct node *n,
				 const struct repl_state *repl, const char *most_advanced)
{
	struct impaired_nodes impaired = {.unfit.count = 0};

	for (const struct node *o = w->nodes; o < w->nodes + w->count; o++)
		if (node_reaches(n, o) && o->impairment && o->impaired_epoch == repl->epoch &&
		    o->impaired_revision == repl->revision)
			(void)node_names_add(o->impairment == DATA_UNPROVEN ? &impaired.unproven :
									      &impaired.unfit,
					     o->name);
	if (election_better_node(repl, n->name, most_advanced, &impaired)) {
		w->counts.deferrals++;
		return false;
	}
	for (const struct node *o = w->nodes; o < w->nodes + w->count; o++)
		assert_false(node_names_has(&repl->sync_set, o->name) &&
			     agent_is_verified(w, o, repl));
	w->counts.last_resorts++;
	return true;
}

void event_promote(struct world *w, struct node *n)
{
	struct election_vote votes[NODES_MAX] = {{.epoch = 0}};
	const struct node *voting[NODES_MAX] = {NULL};
	enum election_outcome outcome = ELECTION_NOT_IN_SYNC;
	struct node_names voters = {.count = 0};
	AUTO_STATUS struct server_status own = {.lag_s = 0};
	const struct election_vote *best = NULL;
	struct fault fault = FAULT_INIT;
	struct datadir_facts facts;
	struct repl_state repl;

	if (!world_may_promote(w, n))
		return;
	repl = agent_read_repl_state(w, n);
	event_freeze(w, n);
	facts = agent_facts(w, n, &repl);
	node_status(w, n, &own);
	for (const struct node *o = w->nodes; o < w->nodes + w->count; o++) {
		struct election_vote *vote = &votes[voters.count];
		AUTO_STATUS struct server_status status = {.lag_s = 0};

		if (!agent_answers(n, o) || (o != n && !w->loses_no_votes && !world_random(w, 8)))
			continue;
		node_status(w, o, &status);
		if (!node_names_has(&repl.sync_set, o->name) &&
		    (!status.has_source || strcmp(w->nodes[o->data.source].name, repl.primary)))
			status_exclude_abandoned_history(&status, &own.received_gtids);
		memcpy(vote->node, o->name, sizeof(o->name));
		vote->epoch = repl.epoch;
		vote->position_final = o == n || (o->may_vote && server_state_may_vote(o->state));
		vote->may_lack_relay_log_tail = o == n && data_may_lack_relay_log_tail(&facts);
		assert_int_equal(gtid_merge(&vote->received_gtids, &status.received_gtids), 0);
		voting[voters.count] = o;
		(void)node_names_add(&voters, o->name);
	}
	if (agent_is_verified(w, n, &repl) || data_consistency_from_facts(&facts) == DATA_UNPROVEN)
		outcome = election_decide(&repl, n->name, votes, voters.count, &best, &fault);
	if (best && n->data.unproven && !agent_is_last_resort(w, n, &repl, best->node))
		outcome = ELECTION_NOT_IN_SYNC;
	if (outcome == ELECTION_WON ||
	    (outcome == ELECTION_BEHIND && agent_fetch(n, voting[best - votes])))
		agent_become_primary(w, n, &repl, &voters);
	else
		w->counts.refusals++;
	for (size_t i = 0; i < voters.count; i++)
		gtid_release(&votes[i].received_gtids);
}

/* The server is killed if a commit is still waiting. Returns whether it survives. */
static bool agent_stop_writes(struct node *n)
{
	const bool orderly = n->data.unacked_from == n->data.applied;

	n->state = orderly ? STATE_NOT_REPLICATING : STATE_DOWN;
	if (orderly)
		n->data.unacked_from = -1;
	return orderly;
}

void event_demote(struct world *w, struct node *n)
{
	if (n->state == STATE_PRIMARY && !n->cut_off)
		(void)agent_stop_writes(n);
}

void event_fence(struct world *w, struct node *n)
{
	if (n->state != STATE_PRIMARY || (!n->cut_off && n == world_primary(w)))
		return;
	if (agent_stop_writes(n))
		w->counts.fenced++;
	else
		w->counts.killed++;
}

static void agent_observe_replica(struct world *w, const struct node *primary, const struct node *o,
				  struct sync_set_facts *facts)
{
	facts->has_majority |= node_reaches(primary, o);
	if (!node_reaches(primary, o) && !o->off)
		(void)node_names_add(&facts->unclean_nodes, o->name);
	else if (o->state == STATE_DOWN && world_random(w, 2))
		(void)node_names_add(world_random(w, 4) ? &facts->nodes_unable_to_ack :
							  &facts->starting_nodes,
				     o->name);
	if (facts->commit_acks_stalled || !agent_answers(primary, o))
		return;
	(void)node_names_add(&facts->running_nodes, o->name);
	if (agent_has_errant(w, o, primary))
		(void)node_names_add(&facts->errant_or_broken, o->name);
	if (!node_receives(w, o) || &w->nodes[o->data.source] != primary || !o->acknowledges)
		return;
	(void)node_names_add(&facts->acking_replicas, o->name);
	if (o->data.received.length == primary->data.applied)
		(void)node_names_add(&facts->caught_up_nodes, o->name);
}

/* The timeouts expire at arbitrary moments, and the agent may die between its two steps. */
void event_reconcile(struct world *w, struct node *n)
{
	struct sync_set_facts facts = {.acks_were_already_required = n->requires_ack};
	struct sync_plan plan;
	struct repl_state repl;

	if (n->state != STATE_PRIMARY || !world_is_quorate(w, n))
		return;
	repl = agent_read_repl_state(w, n);
	if (repl.epoch != n->data.known.epoch || strcmp(repl.primary, n->name) ||
	    !agent_confirms(w, n, &repl))
		return;
	facts.commit_acks_stalled = n->data.unacked_from < n->data.applied && !world_random(w, 6);
	facts.reconnect_overdue = !world_random(w, 8);
	for (const struct node *o = w->nodes; o < w->nodes + w->count; o++)
		if (o != n)
			agent_observe_replica(w, n, o, &facts);
	plan = sync_plan_make(&repl, &facts);
	if (!node_names_has_all(&repl.sync_set, &plan.next_state.sync_set))
		history_position(&n->data.received, n->data.applied,
				 plan.next_state.promotion_min_position);
	agent_write_repl_state(w, n, &plan.next_state);
	if (!world_random(w, 10))
		return;
	w->counts.releases += facts.commit_acks_stalled && !plan.requires_ack;
	n->requires_ack = plan.requires_ack;
	if (!n->requires_ack)
		node_acknowledge(w, n, n->data.applied);
}
