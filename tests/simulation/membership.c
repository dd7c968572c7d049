// SPDX-License-Identifier: BSD-3-Clause
/* Power, the network, Corosync's membership and quorum, and fencing. */

#include <stdio.h>
#include <string.h>

#include "cluster/pacemaker.h"
#include "world.h"

#define BOOT_MIN_MS 10000 /* longer than the detection of a failure */
#define BOOT_SPREAD_MS 8000
#define JOIN_MAX_MS 1500
#define CONFIRMATION_MIN_MS 3000 /* no administrator is quicker */

struct node *node_named(const char *name)
{
	return &world.nodes[name[1] - '1'];
}

bool nodes_are_linked(const struct node *a, const struct node *b)
{
	return a->powered && b->powered &&
	       (a == b || (world.now_ms >= a->isolated_until && world.now_ms >= b->isolated_until));
}

bool node_is_member(const struct node *viewer, const struct node *node)
{
	return viewer->membership.members & BIT(node->index);
}

bool node_is_unclean(const struct node *viewer, const struct node *node)
{
	return !((viewer->membership.members | viewer->membership.fenced) & BIT(node->index));
}

static unsigned reachable_nodes(const struct node *from)
{
	unsigned set = 0;

	FOR_EACH_NODE(node)
		if (nodes_are_linked(from, node))
			set |= 1U << node->index;
	return set;
}

/* Power ---------------------------------------------------------------------------------------- */

void node_power_off(struct node *node)
{
	struct datadir *datadir = &node->datadir;
	const int unsynced = datadir->relay_log.count - datadir->synced_relay_count;

	if (!node->powered)
		return;
	server_crash(node);
	watcher_stop(node);
	process_kill(node, PROCESS_ACTION);
	process_kill(node, PROCESS_CONTROLLER);
	datadir->relay_log.count -= random_percent(50) ? unsynced :
							 (int)random_below((unsigned)unsynced + 1);
	datadir->synced_relay_count = datadir->relay_log.count;
	node->powered = false;
	node->boots_at = world.now_ms + BOOT_MIN_MS + random_below(BOOT_SPREAD_MS);
	world.version++;
}

static void boot(struct node *node)
{
	char boot_id[16];

	trace(node, "boots");
	(void)snprintf(boot_id, sizeof(boot_id), "%u", ++node->boot_count);
	file_store(node->statedir, "boot_id", boot_id);
	node->powered = true;
	*node->run_record = '\0';
	node->files_are_unchanged = false;
	node->instance =
		(struct instance){.score = INT_MIN, .standby_until = node->instance.standby_until};
	node->membership = (struct membership){.members = 1U << node->index};
	node->attributes.announced.epoch = node->attributes.stored.epoch = 0;
	node->attributes.impairment = IMPAIRMENT_NONE;
	node->attributes.has_claim = false;
	world.version++;
}

/* Membership ----------------------------------------------------------------------------------- */

/* One of two nodes needs to reach the quorum device. With two_node, it needs to have seen the other node once. */
static bool has_quorum(const struct node *node, unsigned members)
{
	if (__builtin_popcount(members) > 1)
		return true;
	if (world.setup.has_quorum_device)
		return world.now_ms >= node->isolated_until;
	return world.setup.node_count == 2 && node->membership.quorate;
}

/* Every reachable node enters the new ring. They get the newest configuration, and a quorate node's status. */
static void form_ring(unsigned members)
{
	const struct cib_option *newest = NULL;
	const unsigned ring = ++world.next_id;
	unsigned fenced = 0;

	FOR_EACH_NODE(node) {
		if (!(members & BIT(node->index)))
			continue;
		if (!newest || node->option.version > newest->version)
			newest = &node->option;
		if (node->membership.quorate)
			fenced |= node->membership.fenced;
	}
	FOR_EACH_NODE(node) {
		struct membership *view = &node->membership;

		if (!(members & BIT(node->index)))
			continue;
		FOR_EACH_NODE(other) {
			if (members & BIT(other->index))
				view->last_role[other->index] = INSTANCE_UNKNOWN;
			else if (node_is_member(node, other))
				view->last_role[other->index] = other->instance.role;
		}
		view->quorate = has_quorum(node, members);
		view->members = members;
		view->fenced = fenced & ~members;
		view->ring = ring;
		view->changes_at = 0;
		if (newest != &node->option)
			node->option = *newest;
		trace(node, "members %#x, quorate %d", members, view->quorate);
	}
	world.version++;
}

/* Returns whether all members are reachable, and none has joined another ring meanwhile. */
static bool ring_is_intact(const struct node *viewer)
{
	FOR_EACH_NODE(node)
		if (node_is_member(viewer, node) &&
		    (!nodes_are_linked(viewer, node) ||
		     node->membership.ring != viewer->membership.ring))
			return false;
	return true;
}

bool quorum_is_confirmed_on(const struct node *node)
{
	return node->membership.quorate && ring_is_intact(node);
}

static void detect_change(struct node *node)
{
	struct membership *view = &node->membership;
	const unsigned reachable = reachable_nodes(node);

	if (reachable == view->members && ring_is_intact(node) &&
	    view->quorate == has_quorum(node, reachable)) {
		view->changes_at = 0;
		return;
	}
	if (!view->changes_at)
		view->changes_at = world.now_ms + (view->members & ~reachable ?
							   world.pace.failure_detection :
							   1 + (int)random_below(JOIN_MAX_MS));
	if (!sim_timer_is_due(view->changes_at))
		return;
	form_ring(reachable);
	/* The agent sees only its own node's request, so the two nodes must not meet again before both have made one. */
	FOR_EACH_NODE(other)
		if (world.setup.node_count == 2 && view->quorate && node_is_unclean(node, other))
			membership_request_fencing(node, other);
}

bool membership_await_stable(const struct deadline *deadline)
{
	while (!ring_is_intact(this_node()))
		if (!sim_await_change(sim_deadline_ms(deadline)))
			return false;
	return this_node()->powered;
}

void pacemaker_await_stable_membership(const struct deadline *deadline)
{
	(void)sim_call(20);
	(void)membership_await_stable(deadline);
}

/* Fencing -------------------------------------------------------------------------------------- */

void membership_request_fencing(struct node *requester, const struct node *target)
{
	trace(requester, "requests the fencing of %s", target->name);
	requester->membership.fencing_ends_at[target->index] =
		world.now_ms + 1 + random_below((unsigned)world.pace.fencing) +
		(world.confirms_fencing_wrongly ? CONFIRMATION_MIN_MS : 0);
	world.version++;
}

/* A request keeps running if its target has rejoined meanwhile. */
static void finish_fencing(struct node *requester, struct node *target)
{
	const bool fails = world.now_ms < world.fencing_fails_until;

	trace(requester, "%s %s", fails ? "cannot fence" : "has fenced", target->name);
	requester->membership.fencing_ends_at[target->index] = 0;
	requester->membership.fencing_failed_at[target->index] = fails ? world.now_ms : 0;
	world.version++;
	if (fails)
		return;
	if (world.confirms_fencing_wrongly && world.now_ms < target->isolated_until &&
	    !target->membership.quorate) {
		trace(target, "keeps running");
	} else {
		node_power_off(target);
		target->boots_at = world.now_ms + BOOT_MIN_MS + random_below(BOOT_SPREAD_MS);
	}
	world.confirms_fencing_wrongly = false;
	form_ring(reachable_nodes(requester));
	FOR_EACH_NODE(node)
		if (node_is_member(requester, node))
			node->membership.fenced |= 1U << target->index;
}

enum pacemaker_answer pacemaker_node_is_down(const char *node, const struct deadline *deadline)
{
	return sim_call(20)->membership.fenced & BIT(node_named(node)->index) ? PACEMAKER_YES :
										PACEMAKER_NO;
}

enum pacemaker_answer pacemaker_fencing_is_enabled(const struct deadline *deadline)
{
	(void)sim_call(20);
	return world.setup.fencing == FENCING_WORKS ? PACEMAKER_YES : PACEMAKER_NO;
}

enum pacemaker_answer pacemaker_fencing_is_unsettled(const char *peer, const char *self,
						     const struct deadline *deadline)
{
	const struct membership *view = &sim_call(20)->membership;
	const struct node *other = node_named(peer);
	const long long failed_at = view->fencing_failed_at[other->index];

	if (view->fencing_ends_at[other->index])
		return PACEMAKER_YES;
	return failed_at && world.now_ms - failed_at < PACEMAKER_FENCING_TIMEOUT_S * 1000LL ?
		       PACEMAKER_YES :
		       PACEMAKER_NO;
}

/* Ends a fault of the network when its time is over. */
static void expire(long long *until)
{
	if (*until && sim_timer_is_due(*until)) {
		*until = 0;
		world.version++;
	}
}

void membership_advance(void)
{
	FOR_EACH_NODE(node) {
		expire(&node->isolated_until);
		expire(&node->port_blocked_until);
		if (!node->powered && !world.holds_nodes_off && sim_timer_is_due(node->boots_at))
			boot(node);
		if (!node->powered)
			continue;
		detect_change(node);
		FOR_EACH_NODE(target) {
			const long long ends_at = node->membership.fencing_ends_at[target->index];

			if (ends_at && sim_timer_is_due(ends_at))
				finish_fencing(node, target);
		}
	}
}
