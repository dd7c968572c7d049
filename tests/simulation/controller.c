// SPDX-License-Identifier: BSD-3-Clause
/*
 * Calls the agent's actions as Pacemaker does for one promotable clone. This is not its scheduler: the
 * first member of each partition fences, probes, demotes, stops, starts or promotes, and then plans anew.
 */

#include <stdio.h>
#include <string.h>

#include "ocf/exit.h"
#include "world.h"

#define MONITOR_INTERVAL_MS 10000
#define FROZEN_REPLICA_MONITOR_INTERVAL_MS 2000 /* the recipes' value with write_fence=false */
#define FAILURE_TIMEOUT_MS 600000		/* a failed start bans the node for that long */

struct step {
	const char *action; /* NULL if there is nothing to do */
	unsigned nodes;
};

/* The executor --------------------------------------------------------------------------------- */

static void record_monitor(struct instance *instance, int code)
{
	const bool is_promoted = code == OCF_RUNNING_PROMOTED || code == OCF_DEGRADED_PROMOTED;
	const bool is_unpromoted = code == OCF_SUCCESS || code == OCF_DEGRADED;

	if (instance->role == INSTANCE_UNKNOWN) {
		instance->role = code == OCF_NOT_RUNNING ? INSTANCE_STOPPED :
				 is_promoted		 ? INSTANCE_PROMOTED :
							   INSTANCE_UNPROMOTED;
		instance->failed = !is_promoted && !is_unpromoted && code != OCF_NOT_RUNNING;
	} else if (instance->role == INSTANCE_PROMOTED ? !is_promoted : !is_unpromoted) {
		instance->failed = true;
	}
}

static int monitor_interval_ms(const struct instance *instance)
{
	return world.setup.disables_write_fence && instance->role == INSTANCE_UNPROMOTED ?
		       FROZEN_REPLICA_MONITOR_INTERVAL_MS :
		       MONITOR_INTERVAL_MS;
}

static void run_action(const struct task *task)
{
	const int code = agent_run(task);
	struct instance *instance = &this_node()->instance;

	if (!strcmp(task->action, "notify"))
		return;
	/* The recurring monitor starts immediately after a change of the role. */
	instance->next_monitor_at = world.now_ms + random_below(300);
	if (!strcmp(task->action, "monitor")) {
		instance->next_monitor_at = world.now_ms + monitor_interval_ms(instance);
		if (!task->is_probe || instance->role == INSTANCE_UNKNOWN)
			record_monitor(instance, code);
	} else if (!strcmp(task->action, "stop")) {
		instance->role = INSTANCE_STOPPED;
		instance->failed = false;
		if (code && this_node()->powered)
			violation("a stop has failed on %s", this_node()->name);
	} else {
		instance->role = strcmp(task->action, "promote") ? INSTANCE_UNPROMOTED :
								   INSTANCE_PROMOTED;
		instance->failed |= code != OCF_SUCCESS;
		if (code && !strcmp(task->action, "start"))
			instance->banned_until = world.now_ms + FAILURE_TIMEOUT_MS;
	}
}

/* Waits until the members among `nodes` are idle. Returns false if the membership has changed. */
static bool await_executors(unsigned nodes, unsigned ring)
{
	FOR_EACH_NODE(node)
		while (nodes & BIT(node->index) && node_is_member(this_node(), node) &&
		       (process_is_running(node, PROCESS_ACTION) ||
			!nodes_are_linked(this_node(), node)))
			if (!sim_await_change(NEVER))
				return false;
	return this_node()->powered && this_node()->membership.ring == ring;
}

static bool execute_on(unsigned nodes, const struct task *task, unsigned ring)
{
	(void)sim_call(20);
	FOR_EACH_NODE(node) {
		const bool is_lost = !strcmp(task->action, "notify") &&
				     random_percent(world.pace.lost_notification_percent);

		if (!(nodes & BIT(node->index)) || !node_is_member(this_node(), node) || is_lost)
			continue;
		if (!await_executors(1U << node->index, ring))
			return false;
		(void)process_spawn(node, PROCESS_ACTION, task);
	}
	return await_executors(nodes, ring);
}

/* Planning ------------------------------------------------------------------------------------- */

static enum instance_role known_role(const struct node *controller, const struct node *node)
{
	return node_is_member(controller, node) ? node->instance.role :
						  controller->membership.last_role[node->index];
}

static unsigned nodes_in_role(const struct node *controller, enum instance_role role)
{
	unsigned set = 0;

	FOR_EACH_NODE(node)
		if (known_role(controller, node) == role)
			set |= 1U << node->index;
	return set;
}

static bool may_run(const struct node *controller, const struct node *node)
{
	return node_is_member(controller, node) && controller->membership.quorate &&
	       !node->instance.failed && !node->instance.standby_until &&
	       !node->instance.banned_until;
}

/* The highest scores win, and a promoted instance wins a tie. */
static unsigned choose_primaries(const struct node *controller)
{
	unsigned chosen = 0;

	for (int i = 0; i < world.setup.primary_count; i++) {
		int best = NO_NODE, best_rank = -1;

		FOR_EACH_NODE(node) {
			const struct instance *instance = &node->instance;
			int rank;

			if (chosen & BIT(node->index) || !may_run(controller, node) ||
			    instance->score < 0 || instance->role < INSTANCE_UNPROMOTED)
				continue;
			rank = instance->score * 2 + (instance->role == INSTANCE_PROMOTED);
			if (node->instance.avoids_promotion_until)
				rank = -1;
			if (rank > best_rank) {
				best = node->index;
				best_rank = rank;
			}
		}
		if (best > NO_NODE)
			chosen |= 1U << best;
	}
	return chosen;
}

static bool awaits_fencing(const struct node *controller)
{
	FOR_EACH_NODE(node)
		FOR_EACH_NODE(target)
			if (node_is_member(controller, node) &&
			    node->membership.fencing_ends_at[target->index])
				return true;
	return false;
}

static struct step plan_step(const struct node *controller)
{
	const struct membership *view = &controller->membership;
	const unsigned promoted = nodes_in_role(controller, INSTANCE_PROMOTED);
	const unsigned chosen = choose_primaries(controller);
	unsigned unclean = 0, allowed = 0;

	FOR_EACH_NODE(node) {
		unclean |= (unsigned)node_is_unclean(controller, node) << node->index;
		allowed |= (unsigned)may_run(controller, node) << node->index;
	}
	if (awaits_fencing(controller))
		return (struct step){NULL, 0};
	if (!view->quorate && world.setup.freezes_without_quorum)
		return (struct step){
			view->ring_of_false_notification == view->ring ? NULL : "notify", unclean};
	if (unclean && view->quorate && world.setup.fencing == FENCING_WORKS)
		return (struct step){"fence", unclean};

	const unsigned visible = view->quorate ? ~0U : view->members;
	const struct step steps[] = {
		{"monitor", nodes_in_role(controller, INSTANCE_UNKNOWN) & view->members},
		{"demote", promoted & ~chosen & visible},
		{"stop", nodes_in_role(controller, INSTANCE_UNPROMOTED) & ~allowed & visible},
		{"start", nodes_in_role(controller, INSTANCE_STOPPED) & allowed},
		{"promote", chosen & ~promoted},
	};

	for (size_t i = 0; i < ARRAY_SIZE(steps); i++)
		if (steps[i].nodes)
			return steps[i];
	return (struct step){NULL, 0};
}

/* Transitions ---------------------------------------------------------------------------------- */

static void list_nodes(struct meta_attribute *meta, const char *name, unsigned nodes)
{
	size_t length = 0;

	meta->name = name;
	*meta->value = '\0';
	FOR_EACH_NODE(node)
		if (nodes & BIT(node->index))
			length += (size_t)snprintf(meta->value + length,
						   sizeof(meta->value) - length, "%s%s",
						   length ? " " : "", node->name);
}

static struct task describe_step(struct step step)
{
	static const char *const lists[][2] = {{"demote", "notify_demote_uname"},
					       {"stop", "notify_stop_uname"},
					       {"start", "notify_start_uname"},
					       {"promote", "notify_promote_uname"}};
	const struct node *controller = this_node();
	struct task task = {.run = run_action,
			    .action = step.action,
			    .meta = {{"notify_type", ""}, {"notify_operation", ""}}};

	(void)snprintf(task.meta[1].value, sizeof(task.meta[1].value), "%s", step.action);
	list_nodes(&task.meta[2], "notify_master_uname",
		   nodes_in_role(controller, INSTANCE_PROMOTED));
	list_nodes(&task.meta[3], "notify_slave_uname",
		   nodes_in_role(controller, INSTANCE_UNPROMOTED));
	list_nodes(&task.meta[4], "notify_available_uname", controller->membership.members);
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		if (!strcmp(step.action, lists[i][0]))
			list_nodes(&task.meta[5], lists[i][1], step.nodes);
	return task;
}

static bool notify(struct task task, const char *type, unsigned ring)
{
	const unsigned active = nodes_in_role(this_node(), INSTANCE_UNPROMOTED) |
				nodes_in_role(this_node(), INSTANCE_PROMOTED);

	trace(this_node(), "notifies %s-%s", type, task.action);
	task.action = "notify";
	(void)snprintf(task.meta[0].value, sizeof(task.meta[0].value), "%s", type);
	return execute_on(active, &task, ring);
}

/* The action on a node that has left is implied. */
static void record_implied_action(struct step step)
{
	FOR_EACH_NODE(viewer)
		FOR_EACH_NODE(node)
			if (step.nodes & BIT(node->index) && node_is_member(this_node(), viewer) &&
			    !node_is_member(viewer, node))
				viewer->membership.last_role[node->index] =
					strcmp(step.action, "demote") ? INSTANCE_UNKNOWN :
									INSTANCE_UNPROMOTED;
}

static void change_roles(struct step step, unsigned ring)
{
	const struct task task = describe_step(step);
	struct step current;

	if (world.common_outage_ends_at)
		violation("an outage of all nodes causes a %s", step.action);
	if (!notify(task, "pre", ring))
		return;
	current = plan_step(this_node()); /* a new score or failure aborts the transition */
	if (!current.action || strcmp(current.action, step.action) || current.nodes != step.nodes)
		return;
	if (!execute_on(step.nodes, &task, ring))
		return;
	record_implied_action(step);
	(void)notify(task, "post", ring);
}

static void run_transition(const struct task *unused)
{
	struct node *controller = sim_call(100);
	const unsigned ring = controller->membership.ring;
	struct step step;

	if (!await_executors(controller->membership.members, ring))
		return;
	step = plan_step(controller);
	if (!step.action)
		return;
	trace(controller, "plans %s on %#x", step.action, step.nodes);
	if (!strcmp(step.action, "monitor")) {
		(void)execute_on(step.nodes,
				 &(struct task){run_action, "monitor", .is_probe = true}, ring);
	} else if (!strcmp(step.action, "notify")) {
		/* Pacemaker cannot fence the lost nodes, but announces their stop. */
		controller->membership.ring_of_false_notification = ring;
		(void)notify(describe_step((struct step){"stop", step.nodes}), "post", ring);
	} else if (!strcmp(step.action, "fence")) {
		const unsigned lost = step.nodes & nodes_in_role(controller, INSTANCE_PROMOTED);

		FOR_EACH_NODE(node)
			if (step.nodes & BIT(node->index))
				membership_request_fencing(controller, node);
		if (lost)
			(void)notify(describe_step((struct step){"demote", lost}), "pre", ring);
	} else {
		change_roles(step, ring);
	}
}

static void expire_constraint(long long *until)
{
	if (*until && sim_timer_is_due(*until)) {
		*until = 0;
		world.version++;
	}
}

static bool transition_is_running(const struct node *viewer)
{
	FOR_EACH_NODE(node)
		if (node_is_member(viewer, node) && process_is_running(node, PROCESS_CONTROLLER))
			return true;
	return false;
}

void controller_advance(void)
{
	static const struct task monitor = {.run = run_action, .action = "monitor"};
	static const struct task transition = {.run = run_transition};

	FOR_EACH_NODE(node) {
		struct instance *instance = &node->instance;

		if (!node->powered)
			continue;
		expire_constraint(&instance->banned_until);
		expire_constraint(&instance->standby_until);
		expire_constraint(&instance->avoids_promotion_until);
		if (transition_is_running(node))
			continue;
		if (instance->role >= INSTANCE_UNPROMOTED && !instance->failed &&
		    sim_timer_is_due(instance->next_monitor_at))
			(void)process_spawn(node, PROCESS_ACTION, &monitor);
		if (node->index == __builtin_ctz(node->membership.members) &&
		    plan_step(node).action)
			(void)process_spawn(node, PROCESS_CONTROLLER, &transition);
	}
}
