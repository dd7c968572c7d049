// SPDX-License-Identifier: BSD-3-Clause

#include "cli/migrate/vrrp_notify.h"

#include "cli/migrate/account.h"
#include "cli/migrate/block.h"
#include "cli/migrate/plan.h"
#include "cli/migrate/vrrp_script.h"
#include "cli/migrate/vrrp_unit.h"

#define NOTIFY_AGENT "ocf:quorate:notify"

static const char *const notify_keywords[] = {"notify", "notify_master", "notify_backup",
					      "notify_fault", "notify_stop"};

/*
 * Returns the block that may define notify scripts in one node's file: the VRRP instance with this
 * index, or the sync group if the index equals the number of instances.
 */
static const json_t *notify_owner(const struct vrrp_unit *unit, size_t side, size_t index)
{
	return index < unit->member_count ? unit->sides[side].members[index] :
					    unit->sides[side].group;
}

/*
 * Returns the value of the `track` parameter. Weighted checks are included only if `weights` is
 * set: they affect only the priority, which only the generic `notify` script receives.
 */
static const char *notify_trackers(struct plan *plan, const struct vrrp_side *side, bool weights)
{
	const char *list = "";

	for (const struct vrrp_tracker *t = side->trackers;
	     t < side->trackers + side->tracker_count; t++)
		if (!t->weight || weights)
			list = plan_join(plan, list,
					 t->weight || t->reverse ?
						 plan_text(plan, "%s:%d%s", t->id, t->weight,
							   t->reverse ? ":reverse" : "") :
						 t->id);
	return list;
}

static bool notify_needs_priority(const json_t *owner)
{
	return block_is(owner, "vrrp_instance") && block_setting(owner, "notify");
}

/*
 * Returns the notify resource that one node needs for an instance or sync group (`owner`). It has
 * no parameters if that block defines no script.
 */
static struct plan_resource notify_read(struct plan *plan, const struct vrrp_side *side,
					const json_t *owner)
{
	struct plan_resource resource = {.agent = NOTIFY_AGENT,
					 .form = PLAN_PROMOTABLE,
					 .options = "interleave=true",
					 .waits = true};

	for (size_t i = 0; i < ARRAY_SIZE(notify_keywords); i++) {
		const json_t *line = block_setting(owner, notify_keywords[i]);
		const char *command = vrrp_script_command(plan, line);

		if (!*command)
			continue;
		plan_set(plan, &resource, notify_keywords[i], command);
		plan_set(plan, &resource, plan_text(plan, "%s_user", notify_keywords[i]),
			 vrrp_script_user(plan, line, 2, side->lines));
		if (*block_argument(line, 2))
			account_report(
				plan, line,
				"%s runs as user '%s', as with keepalived; to pass arguments, quote the whole command",
				notify_keywords[i], block_argument(line, 2));
	}
	if (!resource.count)
		return resource;
	plan_set(plan, &resource, "name", block_word(owner, 1));
	plan_set(plan, &resource, "type", owner == side->group ? "GROUP" : NULL);
	plan_set(plan, &resource, "track",
		 notify_trackers(plan, side, notify_needs_priority(owner)));
	return resource;
}

/*
 * Adds the notify resource for the node with index `first`. All later nodes with the same scripts
 * share it.
 */
static void notify_add(const struct vrrp_unit *unit, size_t index, struct plan_resource *wanted,
		       size_t first)
{
	struct plan *plan = unit->plan;
	struct plan_resource resource = wanted[first];
	const json_t *owner = notify_owner(unit, first, index);
	const char *nodes = "", *priorities = "";
	size_t count = 0, named = 0;

	for (size_t i = first; i < unit->side_count; i++) {
		const char *node = unit->sides[i].node;

		if (wanted[i].count != resource.count || !plan_same(&wanted[i], &resource))
			continue;
		wanted[i].count = 0;
		count++;
		nodes = plan_join(plan, nodes, node ? node : "");
		priorities = plan_join(plan, priorities,
				       plan_text(plan, "%s%s%d", node ? node : "", node ? "=" : "",
						 block_priority(notify_owner(unit, i, index))));
	}
	BLOCK_EACH(file, plan->files)
		named += json_object_get(file, "node") != NULL;
	plan_set(plan, &resource, "priority", notify_needs_priority(owner) ? priorities : NULL);
	plan_set(plan, &resource, "nodes", count < named ? nodes : NULL);
	resource.id = plan_id(plan, "%s-notify", block_word(owner, 1));
	*plan_add(plan, resource.id, NOTIFY_AGENT) = resource;
	plan_link(plan, &(struct plan_link){.kind = PLAN_NOTIFIES,
					    .holder = unit->holder,
					    .with = resource.id});
	for (size_t i = 0; i < unit->sides[first].tracker_count; i++)
		plan_link(plan,
			  &(struct plan_link){.kind = PLAN_AFTER,
					      .holder = plan_text(plan, "%s-clone", resource.id),
					      .with = unit->sides[first].trackers[i].id});
}

void vrrp_notify_convert(const struct vrrp_unit *unit)
{
	for (size_t index = 0; index <= unit->member_count; index++) {
		struct plan_resource wanted[VRRP_SIDES_MAX];

		for (size_t i = 0; i < unit->side_count; i++)
			wanted[i] = notify_read(unit->plan, &unit->sides[i],
						notify_owner(unit, i, index));
		for (size_t i = 0; i < unit->side_count; i++)
			if (wanted[i].count)
				notify_add(unit, index, wanted, i);
	}
}
