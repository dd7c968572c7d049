// SPDX-License-Identifier: BSD-3-Clause

#include "cli/switchover/move.h"

#include <errno.h>
#include <string.h>

#include "base/fault.h"

/* Promotion scores can be low for a moment while roles change, so one simulation proves nothing. */
#define MOVE_DOUBTS_MAX 3

bool move_includes(const struct move *move, const struct cib_resource *primitive)
{
	return cib_is_within(primitive->node, move->resource) &&
	       placement_node(&move->start->state, primitive->id);
}

bool move_has_arrived(const struct move *move, const struct cluster_state *state)
{
	const struct cib *cib = &move->start->cib;

	for (size_t i = 0; i < cib->count; i++)
		if (move_includes(move, &cib->resources[i]) &&
		    !placement_is_on(state, cib->resources[i].id, move->to))
			return false;
	return true;
}

const char *move_find_stopped(const struct move *move, const struct cluster_state *state)
{
	const struct cluster_state *start = &move->start->state;

	for (size_t i = 0; i < start->count; i++) {
		const char *id = start->resources[i].id;

		if (placement_count(state, id) < placement_count(start, id))
			return id;
	}
	return NULL;
}

/* Unlike placement_is_on(), this accepts a start or promotion that has not finished. */
static bool move_is_assigned(const struct move *move, const struct cluster_state *state,
			     const char *id)
{
	STATE_EACH(instance, state_resource(state, id))
		if (instance->node && !instance->failed && !strcmp(instance->node, move->to) &&
		    (!move->promotable || instance->promoted ||
		     !strcmp(instance->role, "Promoting")))
			return true;
	return false;
}

bool move_is_committed(const struct move *move, const struct cluster_state *state)
{
	const struct cib *cib = &move->start->cib;
	bool begun = false;

	for (size_t i = 0; i < cib->count; i++) {
		const struct cib_resource *primitive = &cib->resources[i];

		if (primitive->promotable &&
		    placement_count(state, primitive->id) <
			    placement_count(&move->start->state, primitive->id))
			return false;
		begun |= move_includes(move, primitive) &&
			 move_is_assigned(move, state, primitive->id);
	}
	return begun;
}

int move_predict(const struct move *move, const struct placement *now, const char *without,
		 struct fault *fault)
{
	const struct placement_change change = {NULL, {without, NULL}};
	const struct cib *cib = &move->start->cib;
	AUTO_PLACEMENT struct placement next = PLACEMENT_INIT;
	const int r = placement_simulate(now, &change, fault, &next);

	if (r)
		return r;
	for (size_t i = 0; i < cib->count; i++)
		if (move_includes(move, &cib->resources[i]) &&
		    !move_is_assigned(move, &next.state, cib->resources[i].id))
			return 0;
	return 1;
}

int move_has_failed(const struct move *move, const struct placement *now, struct move_watch *watch,
		    struct fault *fault)
{
	int r;

	if (!deadline_passed(&watch->next))
		return 0;
	r = move_predict(move, now, NULL, fault);
	if (r < 0)
		return r;
	watch->doubts = r ? 0 : watch->doubts + 1;
	watch->next = deadline_in(MOVE_PREDICT_MS);
	return watch->doubts >= MOVE_DOUBTS_MAX;
}

static int move_check_cluster(const struct cluster_state *state, struct fault *fault)
{
	if (!state->dc)
		return fault_set(
			fault, FAULT_GENERIC, -EAGAIN,
			"the cluster has no designated controller; wait until one is elected");
	if (!state->quorum && !xml_has(state->options, "no-quorum-policy", "ignore"))
		return fault_set(fault, FAULT_GENERIC, -EAGAIN, "this partition has no quorum");
	XML_EACH(node, state_section(state, "nodes"), "node")
		if (state_flag(node, "unclean"))
			return fault_set(fault, FAULT_GENERIC, -EAGAIN,
					 "node %s is unclean; wait until it has been fenced",
					 xml_get_or(node, "name", ""));
	return 0;
}

static int move_check_primitive(struct move *move, const struct cib_resource *primitive,
				struct fault *fault)
{
	const struct cluster_state *state = &move->start->state;

	if (primitive->clone && !primitive->promotable)
		return fault_set(
			fault, FAULT_ARGS, -EINVAL,
			"the resource is a clone without a promoted role; to vacate a node, put the node in standby");
	STATE_EACH(instance, state_resource(state, primitive->id)) {
		if (!instance->node || instance->managed)
			continue;
		if (instance->failed)
			return fault_set(
				fault, FAULT_GENERIC, -EBUSY,
				"%s has failed on %s and is not being recovered; run quorate why",
				primitive->id, instance->node);
		return fault_set(fault, FAULT_GENERIC, -EBUSY,
				 "%s is unmanaged or in maintenance mode on %s", primitive->id,
				 instance->node);
	}
	if (placement_count(state, primitive->id) > 1)
		return fault_set(
			fault, FAULT_ARGS, -EINVAL,
			"%s is promoted on several nodes; ban the role from one of them instead",
			primitive->id);
	move->promotable = primitive->promotable;
	if (!move->from)
		move->from = placement_node(state, primitive->id);
	return 0;
}

/*
 * Refuses to move clients from one of two database primaries to the other. No promotion would make
 * that one apply their last commits first, which could then overwrite later ones.
 */
static int move_check_primaries(const struct move *move, const struct cib_resource *database,
				struct fault *fault)
{
	const struct cib *cib = &move->start->cib;

	if (!cib_is(database, "ocf:quorate:mysql") || !database->promotable ||
	    placement_count(&move->start->state, database->id) < 2)
		return 0;
	XML_EACH(c, cib_section(cib, "constraints"), "rsc_colocation") {
		const char *id = xml_get(c, "rsc"), *with = xml_get(c, "with-rsc");

		if (id && with && xml_get(c, "with-rsc-role") &&
		    !strcmp(cib_outermost(cib, id), move->resource) &&
		    !strcmp(cib_outermost(cib, with), cib_outermost(cib, database->id)))
			return fault_set(
				fault, FAULT_ARGS, -EINVAL,
				"%s has two primaries, and the other may not have applied the latest commits; put this resource's node in standby instead",
				database->id);
	}
	return 0;
}

int move_resolve(struct move *move, const char *id, struct fault *fault)
{
	const struct cib *cib = &move->start->cib;
	const struct state_resource *instance = state_resource(&move->start->state, id);
	const xmlNode *element = cib_element(cib, instance ? instance->id : id);
	int r;

	if (!element || !cib_is_resource(element))
		return fault_set(fault, FAULT_ARGS, -ENOENT, "no such resource");
	move->resource = cib_outermost(cib, xml_get(element, "id"));
	if (xml_is(cib_element(cib, move->resource), "bundle"))
		return fault_set(fault, FAULT_ARGS, -EINVAL, "bundles are not supported");
	r = move_check_cluster(&move->start->state, fault);
	for (size_t i = 0; !r && i < cib->count; i++)
		if (cib_is_within(cib->resources[i].node, move->resource))
			r = move_check_primitive(move, &cib->resources[i], fault);
		else
			r = move_check_primaries(move, &cib->resources[i], fault);
	if (!r && !move->from)
		return fault_set(fault, FAULT_GENERIC, -ESRCH,
				 "it is not %s on any node; run quorate why",
				 move->promotable ? "promoted" : "running");
	return r;
}
