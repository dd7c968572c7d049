// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/state/sync_plan.h"

#include <string.h>

bool sync_plan_may_skip_acks(const struct repl_state *repl, const struct sync_set_facts *facts)
{
	for (size_t i = 0; !facts->has_majority && i < facts->unclean_nodes.count; i++)
		if (node_names_has(&repl->ack_nodes, facts->unclean_nodes.names[i]))
			return false;
	return !facts->fencing_is_pending;
}

/*
 * Every running server is added, because it may reconnect and acknowledge without any action of its
 * agent. Returns whether a node was removed.
 */
static bool sync_plan_update_ack_set(struct repl_state *next, const struct sync_set_facts *facts)
{
	const struct node_names before = next->ack_nodes;

	for (size_t i = 0; i < facts->running_nodes.count; i++)
		(void)repl_state_add_ack_node(next, next->primary, facts->running_nodes.names[i]);
	for (size_t i = 0; i < facts->nodes_unable_to_ack.count; i++)
		(void)repl_state_remove_node(next, next->primary,
					     facts->nodes_unable_to_ack.names[i]);
	for (size_t i = 0; i < facts->starting_nodes.count; i++)
		(void)repl_state_add_ack_node(next, next->primary, facts->starting_nodes.names[i]);
	return !node_names_has_all(&next->ack_nodes, &before);
}

struct sync_plan sync_plan_make(const struct repl_state *repl, const struct sync_set_facts *facts)
{
	struct sync_plan plan = {.next_state = *repl};
	struct repl_state *next = &plan.next_state;
	/*
	 * A removed node may have been the only replica that held some commit. The others then stay
	 * in sync only if they have caught up.
	 */
	const bool left = sync_plan_update_ack_set(next, facts);

	for (size_t i = 0; i < next->ack_nodes.count; i++) {
		const char *node = next->ack_nodes.names[i];
		const bool usable = !facts->commit_acks_stalled &&
				    !node_names_has(&facts->errant_or_broken, node) &&
				    !node_names_has(&facts->starting_nodes, node);
		const bool caught_up = node_names_has(&facts->caught_up_nodes, node);

		if (!strcmp(node, next->primary))
			continue;
		if (!usable || !facts->acks_were_already_required ||
		    ((left || facts->reconnect_overdue) && !caught_up))
			node_names_remove(&next->sync_set, node);
		if (!usable || facts->rejoin_delay_active)
			continue;
		/*
		 * A replica joins in two steps: commits first start to wait for acknowledgements,
		 * and a later call adds the replica if it has caught up since.
		 */
		if (caught_up && facts->acks_were_already_required)
			(void)repl_state_add_to_sync_set(next, next->primary, node);
		plan.requires_ack |= caught_up || (facts->acks_were_already_required &&
						   node_names_has(&facts->acking_replicas, node));
	}
	plan.requires_ack |= next->sync_set.count > 1;
	if (facts->acks_were_already_required && !plan.requires_ack &&
	    !sync_plan_may_skip_acks(next, facts))
		return (struct sync_plan){.next_state = *repl, .requires_ack = true};
	return plan;
}
