// SPDX-License-Identifier: BSD-3-Clause

#include "cli/switchover/writers.h"

#include <errno.h>
#include <string.h>

#include "base/fault.h"
#include "cli/cluster/writers.h"
#include "cli/daemons.h"
#include "command/json_members.h"

#define reject(fault, ...) fault_set(fault, FAULT_GENERIC, -EPERM, __VA_ARGS__)

static bool changes_node(const struct move *move, const struct cluster_state *predicted,
			 const struct cib_primitive *primitive)
{
	const struct cluster_state *before = &move->before->state;
	const char *from = first_serving_node(before, primitive->id);

	if (!from)
		return false;
	if (predicted)
		return first_serving_node(predicted, primitive->id) &&
		       !is_serving_on(predicted, primitive->id, from);
	return move_includes_primitive(move, primitive) && strcmp(from, move->to) != 0;
}

/*
 * Returns a moving resource that is colocated with a primary, or NULL. It may write through the local
 * socket.
 */
static const char *find_moving_client(const struct move *move,
				      const struct cluster_state *predicted,
				      const struct cib_primitive *database)
{
	const struct dependencies *links = &move->links;

	for (size_t i = 0; i < links->count; i++) {
		const struct dependency *link = &links->items[i];

		if (!xml_has_tag(link->constraint_or_group, "rsc_colocation") || link->score <= 0 ||
		    !link->prerequisite_promoted ||
		    !resource_or_ancestor_has_id(database->element, link->prerequisite))
			continue;
		CIB_EACH_PRIMITIVE(client, &move->before->cib)
			if (resource_or_ancestor_has_id(client->element, link->dependent) &&
			    changes_node(move, predicted, client))
				return client->id;
	}
	return NULL;
}

static bool is_withheld(const struct cluster_state *state, const struct cib_primitive *address)
{
	return !resource_serves_clients(state, state_find_resource(state, address->id));
}

int move_find_handover(const struct move *move, const struct cluster_state *predicted,
		       const struct cib_primitive *database, struct fault *fault,
		       struct handover *ret_handover)
{
	const struct cib *cib = &move->before->cib;
	AUTO_WRITER_ADDRESSES struct writer_addresses addresses =
		writer_addresses_find(cib, &move->links, database);
	const char *client;
	bool all_withheld = true;
	int affected = 0;

	for (size_t i = 0; i < addresses.count; i++) {
		const struct cib_primitive *address = addresses.items[i].primitive;

		if (!changes_node(move, predicted, address))
			continue;
		if (addresses.items[i].protection != ADDRESS_PROTECTED)
			return reject(
				fault,
				"%s has two primaries, and %s would not wait until the other has applied the latest commits; see quorate check",
				database->id, address->id);
		all_withheld &= is_withheld(&move->before->state, address);
		*ret_handover = (struct handover){
			.database = database->id,
			.from = first_serving_node(&move->before->state, address->id),
			.to = predicted ? first_serving_node(predicted, address->id) : move->to,
			.all_withheld = all_withheld,
		};
		affected = 1;
	}
	if (affected || !predicted || !is_dual_primary_database(cib, database))
		return affected;
	client = find_moving_client(move, predicted, database);
	if (!client)
		return 0;
	return reject(
		fault,
		"%s has two primaries, and %s would move without an address that waits for the latest commits; put its node in standby instead",
		database->id, client);
}

/* Returns why one of the two servers is not a primary that replicates from the other, or NULL. */
static const char *primary_problem(const json_t *status, const json_t *report)
{
	if (!report)
		return "its daemon does not report its state";
	if (json_get_bool(report, "stale"))
		return "its server or daemon is not responding";
	if (!json_member_equals(report, "role", "writer"))
		return "it is not a primary yet";
	if (!json_get_bool(report, "in_sync"))
		return "it is not in the in-sync set";
	if (!node_status_is_replicating(DAEMON_MYSQL, status, report))
		return "it is not replicating from the other primary, possibly after a write conflict; see quorate status";
	return NULL;
}

static int check_both_primaries(const struct handover *handover, const json_t *status,
				struct fault *fault)
{
	/* The destination comes first, because the other node's problem is often a consequence. */
	const char *const nodes[] = {handover->to, handover->from};
	/* Moving a withheld address back is the way to leave a node that cannot admit it. */
	const size_t count = handover->all_withheld ? 1 : ARRAY_SIZE(nodes);
	const char *database = handover->database;

	for (size_t i = 0; i < count; i++) {
		const json_t *report = node_status_by_name(status, nodes[i]);
		const char *problem = primary_problem(status, report);

		if (problem)
			return reject(fault, "%s is not in sync on %s: %s", database, nodes[i],
				      problem);
		if (!mysql_node_guards_address(report))
			return reject(
				fault,
				"the watcher of %s on %s is of an earlier release, which cannot hand over the shared address; upgrade Quorate on that node, or use a standby",
				database, nodes[i]);
	}
	return 0;
}

int check_handover(const struct move *move, const struct handover *handover, const json_t *status,
		   struct fault *fault)
{
	const char *database = handover->database, *to = handover->to;
	const json_t *destination = node_status_by_name(status, to);
	const char *problem = json_string_or_empty(destination, "problem");
	const int r = check_both_primaries(handover, status, fault);

	if (r)
		return r;
	/* Once the move has begun, the watcher would disconnect the lock's owner, such as a backup. */
	if (json_get_number(destination, "backlog") > 0)
		return reject(
			fault,
			"the applier of %s makes no progress on %s: it waits for a lock, such as a backup's, or applies a large transaction",
			database, to);
	if (*problem)
		return reject(fault, "%s is degraded on %s: %s", database, to, problem);
	return move_check_lag(move, database, to, json_get_number(destination, "lag"), fault);
}
