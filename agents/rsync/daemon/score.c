// SPDX-License-Identifier: BSD-3-Clause
/* Decides whether this node may be promoted, and with which score. It changes nothing. */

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

/* Returns 0 if the local copy may be promoted, or -ESTALE with the fault (may be NULL) set. */
int score_check_promotable(const struct daemon *d, struct fault *fault)
{
	const char *directory = d->instance.config->directory;
	const struct local_copy *copy = &d->local_copy;

	if (copy->rejected_as_source)
		return fault_set(fault, FAULT_GENERIC, -ESTALE, "%s", copy->source_role_error);
	if (copy->never_had_content)
		return fault_set(fault, FAULT_GENERIC, -ESTALE,
				 "%s is empty: add content before promoting this node", directory);
	if (copy->state.highest_generation && !copy->state.lineage.position.generation)
		return fault_set(
			fault, FAULT_GENERIC, -ESTALE,
			"%s has never been a complete copy: if its content is valid, run quorate-rsync accept",
			directory);
	if (copy->state.unreceived_change_position.generation)
		return fault_set(
			fault, FAULT_GENERIC, -ESTALE,
			"this copy is outdated: waiting for %.40s; to promote this node anyway, run quorate-rsync accept",
			instance_node_name(&d->instance, copy->state.unreceived_change_node));
	return 0;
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

int score_calculate(const struct daemon *d)
{
	if (score_check_promotable(d, NULL) || better_source_may_exist(d))
		return SCORE_NEVER_PROMOTE;
	if (!d->cluster.all_states_received && d->role != ROLE_SOURCE)
		return SCORE_NEVER_PROMOTE;
	return node_table_promotion_score(&d->cluster.node_table, d->instance.nodes.local_id);
}
