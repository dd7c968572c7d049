// SPDX-License-Identifier: BSD-3-Clause
/* Decides whether this node may be promoted, and with which score, and collects the facts about its copy. It changes nothing. */

#include <errno.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "rsync/config.h"
#include "rsync/daemon/daemon.h"

#define SCORE_NEVER_PROMOTE (-1000000)
/* Timeout for the content sizes of all nodes, some of which may be offline. */
#define ELECTION_CONTENT_SIZE_TIMEOUT_S 10
/* After this time any node may be promoted, since constraints may exclude the one with the most content. */
#define FIRST_ELECTION_TIMEOUT_S 20
/* The daemons of nodes that start together report within this time. */
#define STARTING_NODES_TIMEOUT_S 10
/* After this time a target that was left behind may be promoted, since constraints may exclude the successor. */
#define HANDOVER_TIMEOUT_S 30

static const struct node_table_entry *score_find_better_copy(const struct daemon *d)
{
	const struct local_copy *copy = &d->local_copy;
	const struct sync_position *own = &copy->state.lineage.position;

	return node_table_find_better_copy(&d->cluster.node_table, d->instance.nodes.local_id,
					   own->generation && !copy->rejected_as_source ? own :
											  NULL);
}

/* Returns the name of the node for which copy_facts.better_copy_reachable is set, or "". */
const char *score_better_copy_name(const struct daemon *d)
{
	const struct node_table_entry *better = score_find_better_copy(d);

	return better ? instance_node_name(&d->instance, better->node) : "";
}

struct copy_facts score_gather_facts(const struct daemon *d)
{
	const struct local_copy *copy = &d->local_copy;
	const struct node_table_entry *better = score_find_better_copy(d);
	const struct target_status target = target_get_status(d->local_target);

	return (struct copy_facts){
		.directory_rejected = copy->rejected_as_source || target.dir_check_failed,
		.directory_empty = copy->directory_empty,
		.has_position = copy->state.lineage.position.generation,
		.source_has_existed = copy->state.highest_generation || d->stopped_copy_node ||
				      node_table_source_has_existed(&d->cluster.node_table,
								    d->instance.nodes.local_id),
		.missed_change = copy->state.unreceived_change_position.generation,
		.source_reachable = better && better->state.role == MESSAGE_ROLE_SOURCE,
		.better_copy_reachable = better,
		.outnumbers_source = d->follows_source && target.outnumbers_source,
		.acceptance = copy->acceptance};
}

/* Names the node that a copy without a position needs, while no better one is reachable. */
static const char *score_awaited_node_name(const struct daemon *d)
{
	return d->stopped_copy_node ? instance_node_name(&d->instance, d->stopped_copy_node) :
				      "a node with a complete one";
}

/*
 * After a demotion that did not wait for this node, returns a node that can take over with changes that this one lacks;
 * otherwise NULL. The former source does not count: it may be banned, and the loss of its successor is a failover.
 */
static const struct node_table_entry *score_find_handover_recipient(const struct daemon *d)
{
	const struct node_table *table = &d->cluster.node_table;

	if (!d->handed_over_by ||
	    clock_sec(CLOCK_MONOTONIC) - d->handed_over_at >= HANDOVER_TIMEOUT_S)
		return NULL;
	for (size_t i = 0; i < table->count; i++) {
		const struct node_table_entry *e = &table->entries[i];

		if (e->node != d->handed_over_by && e->node != d->instance.nodes.local_id &&
		    node_table_entry_copy_state(e) == COPY_COMPLETE &&
		    position_is_after(&e->lineage.position, &d->local_copy.state.lineage.position))
			return e;
	}
	return NULL;
}

/*
 * Returns 0 if the local copy may be promoted, or -ESTALE with the fault (may be NULL) set. The reason becomes
 * a node attribute, so it contains nothing that changes with the progress of a transfer.
 */
int score_check_promotable(const struct daemon *d, struct fault *fault)
{
	const struct copy_facts facts = score_gather_facts(d);
	const enum copy_state state = copy_state_decide(&facts);
	const struct target_status target = target_get_status(d->local_target);
	const char *condition = state == COPY_FILLING ? "incomplete" : copy_state_name(state);
	const struct node_table_entry *recipient = score_find_handover_recipient(d);

	if (state == COPY_COMPLETE && recipient)
		return fault_set(
			fault, FAULT_GENERIC, -ESTALE,
			"this copy lacks the last changes: waiting for %.40s to be promoted",
			instance_node_name(&d->instance, recipient->node));
	if (copy_may_be_promoted(&facts))
		return 0;
	if (state == COPY_REJECTED)
		return fault_set(fault, FAULT_GENERIC, -ESTALE, "%s",
				 d->local_copy.rejected_as_source ?
					 d->local_copy.source_role_error :
					 target.error);
	if (facts.source_reachable)
		return fault_set(
			fault, FAULT_GENERIC, -ESTALE,
			"this copy is %s: the node cannot take over until it has caught up with %.40s",
			condition, score_better_copy_name(d));
	if (facts.better_copy_reachable)
		return fault_set(
			fault, FAULT_GENERIC, -ESTALE,
			"this copy is %s: waiting for %.40s, which has a more complete one",
			condition, score_better_copy_name(d));
	if (state == COPY_EMPTY && facts.source_has_existed)
		return fault_set(
			fault, FAULT_GENERIC, -ESTALE,
			"this copy is empty: waiting for %.40s; if that node is lost, restore the content and run quorate-rsync accept",
			score_awaited_node_name(d));
	if (state == COPY_EMPTY)
		return fault_set(fault, FAULT_GENERIC, -ESTALE,
				 "%s is empty: add content before promoting this node",
				 d->instance.config->directory);
	if (state == COPY_OUTDATED)
		return fault_set(
			fault, FAULT_GENERIC, -ESTALE,
			"this copy is outdated: waiting for %.40s; to promote this node anyway, run quorate-rsync accept",
			instance_node_name(&d->instance,
					   d->local_copy.state.unreceived_change_node));
	return fault_set(
		fault, FAULT_GENERIC, -ESTALE,
		"this copy is incomplete: waiting for %.40s; to promote this node anyway, run quorate-rsync accept",
		score_awaited_node_name(d));
}

/* Returns whether no node is known to have been the source yet. */
bool is_first_election(const struct daemon *d)
{
	return !d->local_copy.state.highest_generation && !d->local_copy.state_file_damaged;
}

static bool better_source_may_exist(const struct daemon *d)
{
	const struct node_list *nodes = &d->instance.nodes;
	const long long since = clock_sec(CLOCK_MONOTONIC) - d->cluster.membership_changed_at;

	if (d->last_change_attr_query &&
	    d->queried_membership_changed_at != d->cluster.membership_changed_at)
		return true;
	if (!is_first_election(d) || since >= FIRST_ELECTION_TIMEOUT_S)
		return false;
	if (since < ELECTION_CONTENT_SIZE_TIMEOUT_S &&
	    !node_table_has_content_sizes(&d->cluster.node_table, nodes->count))
		return true;
	return !node_table_wins_first_election(&d->cluster.node_table, nodes->local_id);
}

static bool better_copy_may_report(const struct daemon *d)
{
	const struct cluster *c = &d->cluster;

	return !quorum_is_confirmed(c->quorum) || !c->all_states_received ||
	       better_source_may_exist(d) ||
	       (c->node_table.count < d->instance.nodes.count &&
		clock_sec(CLOCK_MONOTONIC) - c->membership_changed_at < STARTING_NODES_TIMEOUT_S);
}

struct currency_facts score_gather_currency_facts(const struct daemon *d)
{
	const struct node_table *table = &d->cluster.node_table;
	const struct node_table_entry *source = node_table_find_source(table);
	const struct sync_position *own = &d->local_copy.state.lineage.position;
	const struct target_status target = target_get_status(d->local_target);
	const uint32_t node = d->instance.nodes.local_id;
	struct currency_facts facts = {
		.copy = score_gather_facts(d),
		.is_source = d->role == ROLE_SOURCE || d->role == ROLE_DEMOTING,
		.better_copy_known = node_table_count_better_copies(table, node),
		.better_copy_may_report = better_copy_may_report(d)};

	if (!source || source->node == node) {
		facts.better_copy_known |= facts.copy.better_copy_reachable;
		return facts;
	}
	facts.source_exists = true;
	facts.outranks_source = !d->follows_source &&
				own->generation > source->lineage.position.generation;
	facts.source_is_refilling = source->state.flags & NODE_FLAG_IN_DEPLOYMENT &&
				    !(source->state.flags & NODE_FLAG_DEPLOYMENT_DONE);
	facts.compared = target.compared;
	facts.awaits_hooks = hooks_due_or_running(&d->instance.hooks) &&
			     !d->instance.hooks.last_exit_ns;
	facts.backlog_s = d->follows_source ? target.backlog_s :
					      clock_sec(CLOCK_MONOTONIC) - d->not_cut_off_at;
	facts.lacks_change = position_is_after(&source->lineage.last_change_position, own);
	facts.replication_fails = !d->follows_source || target.failing_completely;
	return facts;
}

int score_calculate(const struct daemon *d)
{
	if (score_check_promotable(d, NULL) || better_source_may_exist(d))
		return SCORE_NEVER_PROMOTE;
	if (!d->cluster.all_states_received && d->role != ROLE_SOURCE)
		return SCORE_NEVER_PROMOTE;
	if (d->local_copy.acceptance == ACCEPTED_OVER_SOURCE)
		return SCORE_REPLACES_SOURCE;
	return node_table_promotion_score(&d->cluster.node_table, d->instance.nodes.local_id);
}
