// SPDX-License-Identifier: BSD-3-Clause

#include "cli/migrate/vrrp.h"

#include <string.h>

#include "base/num.h"
#include "cli/migrate/block.h"
#include "cli/migrate/convert.h"
#include "command/json_members.h"
#include "command/memory.h"

/* Appends a line to the list that the file's index holds for that kind of key. */
static void vrrp_index_add(struct plan *plan, json_t *index, const char *kind, const char *name,
			   const json_t *line)
{
	const char *key = plan_sprintf(plan, "%s %s", kind, name);

	if (!json_object_get(index, key))
		json_object_set_new(index, key, json_array());
	json_array_append(json_object_get(index, key), (json_t *)line);
}

static const json_t *vrrp_index_get(struct plan *plan, const json_t *index, const char *kind,
				    const char *name)
{
	return json_object_get(index, plan_sprintf(plan, "%s %s", kind, name));
}

/* One line of a group's list may name several instances. */
static void index_sync_group(struct plan *plan, json_t *index, const json_t *group)
{
	JSON_EACH(line, block_children(block_find_line(group, "group")))
		for (size_t i = 0; *line_word(line, i); i++)
			vrrp_index_add(plan, index, "group", line_word(line, i), group);
}

/*
 * Adds the member "index" to a file: its instances by "name" and by "address", the sync groups by
 * the name of a member ("group"), and "all" top-level lines except those of the load balancer.
 * keepalived uses the first definition of a name. A file that is included twice repeats them all.
 */
static void index_instances_and_groups(struct plan *plan, json_t *file)
{
	json_t *index = json_object();

	json_object_set_new(file, "index", index);
	vrrp_assign_rule_priorities(json_object_get(file, "blocks"));
	JSON_EACH(line, json_object_get(file, "blocks")) {
		const char *name = line_word(line, 1);
		AUTO_JSON json_t *addresses = NULL;

		if (!is_balancer_block(line))
			vrrp_index_add(plan, index, "all", "", line);
		if (line_keyword_is(line, "vrrp_sync_group"))
			index_sync_group(plan, index, line);
		if (!line_keyword_is(line, "vrrp_instance"))
			continue;
		if (vrrp_index_get(plan, index, "name", name))
			line_warnf(
				plan, line,
				"a second definition of vrrp_instance %s is not carried over: keepalived ignores it",
				name);
		vrrp_index_add(plan, index, "name", name, line);
		addresses = vrrp_address_keys(plan, line);
		JSON_EACH(address, addresses)
			vrrp_index_add(plan, index, "address", json_string_value(address), line);
	}
}

/* Returns the first vrrp_sync_group that lists the instance, or NULL. */
static const json_t *vrrp_sync_group_of(struct plan *plan, const struct vrrp_peer *peer,
					const json_t *instance)
{
	return json_array_get(vrrp_index_get(plan, peer->instance_and_group_maps, "group",
					     line_word(instance, 1)),
			      0);
}

static bool is_unconverted_vrrp_instance(const json_t *line)
{
	return line_keyword_is(line, "vrrp_instance") && !line_is_converted_or_reported(line);
}

/* Finds another node's definition of an instance: by a common address, or by name and router ID. */
static const json_t *find_peer_vrrp_instance(struct plan *plan, const json_t *instance,
					     const struct vrrp_peer *peer)
{
	const json_t *named = json_array_get(vrrp_index_get(plan, peer->instance_and_group_maps,
							    "name", line_word(instance, 1)),
					     0);
	AUTO_JSON json_t *addresses = vrrp_address_keys(plan, instance);

	JSON_EACH(address, addresses)
		JSON_EACH(line, vrrp_index_get(plan, peer->instance_and_group_maps, "address",
					       json_string_value(address)))
			if (is_unconverted_vrrp_instance(line))
				return line;
	if (strcmp(block_keyword_value(named, "virtual_router_id"),
		   block_keyword_value(instance, "virtual_router_id")))
		return NULL;
	return is_unconverted_vrrp_instance(named) ? named : NULL;
}

static struct vrrp_peer vrrp_peer_of_file(struct plan *plan, const json_t *file)
{
	const json_t *index = json_object_get(file, "index");

	return (struct vrrp_peer){.node = json_get_string(file, "node"),
				  .file_lines = vrrp_index_get(plan, index, "all", ""),
				  .instance_and_group_maps = index};
}

static void add_first_vrrp_peer(struct vrrp_failover_unit *unit, const json_t *file,
				const json_t *instance)
{
	struct vrrp_peer *peer = unit->peers;

	*peer = vrrp_peer_of_file(unit->plan, file);
	peer->sync_group = vrrp_sync_group_of(unit->plan, peer, instance);
	JSON_EACH(line, peer->file_lines) {
		AUTO_JSON json_t *addresses = NULL;

		if ((line != instance &&
		     (!peer->sync_group ||
		      vrrp_sync_group_of(unit->plan, peer, line) != peer->sync_group)) ||
		    !is_unconverted_vrrp_instance(line) ||
		    unit->instance_count == VRRP_INSTANCES_MAX)
			continue;
		addresses = vrrp_address_keys(unit->plan, line);
		if (!json_array_size(addresses)) {
			plan_add_error(
				unit->plan,
				"%s: vrrp_instance %s is not carried over: it has no valid virtual_ipaddress",
				line_file_position(line), line_word(line, 1));
			mark_block_converted(line);
			continue;
		}
		mark_line_converted(line);
		peer->instances[unit->instance_count++] = line;
	}
	unit->peer_count = 1;
}

static bool can_add_vrrp_peer(const struct vrrp_failover_unit *unit, const char *node)
{
	for (size_t i = 0; i < unit->peer_count; i++)
		if (!node || !unit->peers[i].node || !strcmp(unit->peers[i].node, node))
			return false;
	return unit->peer_count < VRRP_PEERS_MAX;
}

static void add_matching_vrrp_peer(struct vrrp_failover_unit *unit, const json_t *file)
{
	struct vrrp_peer peer = vrrp_peer_of_file(unit->plan, file);
	bool found = false;

	for (size_t i = 0; i < unit->instance_count; i++) {
		const json_t *first = unit->peers[0].instances[i];
		const json_t *line = find_peer_vrrp_instance(unit->plan, first, &peer);

		if (line && !can_add_vrrp_peer(unit, peer.node)) {
			line_warnf(
				unit->plan, line,
				"vrrp_instance %s is not carried over: %s defines the same instance; to merge them, precede each file with --node and its node's name",
				line_word(line, 1), line_file_position(first));
		} else if (line) {
			mark_line_converted(line);
			peer.instances[i] = line;
			if (unit->peers[0].sync_group && !peer.sync_group)
				peer.sync_group = vrrp_sync_group_of(unit->plan, &peer, line);
			found = true;
		}
	}
	if (found)
		unit->peers[unit->peer_count++] = peer;
}

static bool peer_has_vrrp_instance(const struct vrrp_failover_unit *unit,
				   const struct vrrp_peer *peer, const char *name)
{
	for (size_t i = 0; i < unit->instance_count; i++)
		if (peer->instances[i] && !strcmp(line_word(peer->instances[i], 1), name))
			return true;
	return false;
}

static void mark_sync_group_converted(const struct vrrp_failover_unit *unit,
				      const struct vrrp_peer *peer)
{
	const json_t *list = block_find_line(peer->sync_group, "group");

	mark_line_converted(peer->sync_group);
	mark_line_converted(list);
	JSON_EACH(line, block_children(list)) {
		mark_line_converted(line);
		for (size_t i = 0; *line_word(line, i); i++)
			if (!peer_has_vrrp_instance(unit, peer, line_word(line, i)))
				line_warnf(
					unit->plan, line,
					"group member %s is not carried over: it is not a converted vrrp_instance of this group in the first file",
					line_word(line, i));
	}
}

/* Returns the interface if all nodes use the same one, otherwise "". */
static const char *interface_common_to_peers(const struct vrrp_failover_unit *unit, size_t member)
{
	const char *name = block_keyword_value(unit->peers[0].instances[member], "interface");
	bool same = true;

	for (size_t i = 1; i < unit->peer_count; i++) {
		const json_t *other = unit->peers[i].instances[member];

		same = same && (!other || !strcmp(name, block_keyword_value(other, "interface")));
	}
	for (size_t i = 0; i < unit->peer_count; i++) {
		const json_t *line = block_find_line(unit->peers[i].instances[member], "interface");

		if (same)
			mark_line_converted(line);
		else if (line)
			line_warnf(
				unit->plan, line,
				"interface %s is not carried over: the nodes use different interfaces, so ocf:quorate:vip selects the one on the address's subnet",
				line_word(line, 1));
	}
	return same ? name : "";
}

static void convert_failover_unit_addrs(struct vrrp_failover_unit *unit)
{
	struct plan *plan = unit->plan;
	const struct vrrp_peer *first = unit->peers;
	const json_t *named = first->sync_group ? first->sync_group : first->instances[0];

	if (first->sync_group)
		unit->rsc_id = plan_reserve_id(plan, line_word(named, 1));
	for (size_t member = 0; member < unit->instance_count; member++) {
		const json_t *instance = first->instances[member];
		const size_t position = plan->resource_count;

		unit->rsc_id = vrrp_address_convert(
			plan, instance, interface_common_to_peers(unit, member), unit->rsc_id);
		vrrp_garp_convert(unit, member, position);
		vrrp_delays_convert(unit, member, position);
		for (size_t i = 1; i < unit->peer_count; i++)
			vrrp_report_address_diffs(plan, instance, unit->peers[i].instances[member],
						  unit->peers[i].node);
	}
	plan_add_toplevel_rsc(plan, unit->rsc_id, line_word(named, 1), line_file_position(named));
}

/* A Pacemaker group has one location score per node, so a sync group uses its first instance's priority. */
static void vrrp_read_priority(const struct vrrp_failover_unit *unit, struct vrrp_peer *peer)
{
	for (size_t i = 0; i < unit->instance_count; i++) {
		const json_t *line = block_find_line(peer->instances[i], "priority");
		long long value;

		if (peer->instances[i] && !peer->priority)
			peer->priority = block_vrrp_priority(peer->instances[i]);
		if (!line)
			continue;
		if (unit->peer_count == 1)
			line_warnf(
				unit->plan, line,
				"priority does not affect placement: pass the files of all nodes, each preceded by --node NAME");
		else if (num_parse(line_word(line, 1), peer->priority, peer->priority, &value))
			line_warnf(unit->plan, line,
				   "priority %s is not carried over: node %s uses priority %d",
				   line_word(line, 1), peer->node, peer->priority);
		mark_line_converted(line);
	}
}

/*
 * Returns whether nopreempt is in effect in one node's file. If `reason` is not NULL, reports the
 * nopreempt lines as not carried over for that reason.
 */
static bool has_nopreempt_warn_if_dropped(const struct vrrp_failover_unit *unit,
					  const struct vrrp_peer *peer, const char *reason)
{
	bool found = false;

	for (size_t i = 0; i < unit->instance_count; i++) {
		const json_t *line = block_find_line(peer->instances[i], "nopreempt");
		const bool master =
			!strcmp(block_keyword_value(peer->instances[i], "state"), "MASTER");

		if (line && (master || reason))
			line_warnf(unit->plan, line, "nopreempt is not carried over: %s",
				   master ? "keepalived ignores it with state MASTER" : reason);
		mark_line_converted(line);
		found = found || (line && !master);
	}
	return found;
}

/*
 * Converts nopreempt into stickiness. Stickiness cannot be set per node, so the setting of the node
 * with the highest priority decides: that is the node that would take the addresses back.
 */
static void convert_nopreempt(const struct vrrp_failover_unit *unit)
{
	const struct vrrp_peer *top = unit->peers, *const end = unit->peers + unit->peer_count;
	const char *reason = NULL;

	for (const struct vrrp_peer *peer = unit->peers; peer < end; peer++)
		if (peer->priority > top->priority)
			top = peer;
	if (has_nopreempt_warn_if_dropped(unit, top, NULL))
		plan_set_stickiness_if_unset(unit->plan, unit->rsc_id, STICKINESS_NO_FAILBACK);
	else
		reason = "the node with the highest priority preempts";
	for (const struct vrrp_peer *peer = unit->peers; peer < end; peer++)
		if (!has_nopreempt_warn_if_dropped(unit, peer, reason) && !reason)
			plan_warn(unit->plan, line_file_position(top->instances[0]),
				  "nopreempt now also applies to node %s", peer->node);
}

/* Scores stay positive, because Pacemaker never uses a node with a negative score. */
static void add_location_constraints(const struct vrrp_failover_unit *unit)
{
	int lowest = 1;

	for (size_t i = 0; i < unit->peer_count; i++)
		if (unit->peers[i].priority < lowest)
			lowest = unit->peers[i].priority;
	for (size_t i = 0; unit->peer_count > 1 && i < unit->peer_count; i++)
		plan_add_basic_constraint(unit->plan, unit->rsc_id, LOCATION_PREFERS,
					  unit->peers[i].node,
					  unit->peers[i].priority + 1 - lowest);
	JSON_EACH(file, unit->plan->keepalived_files) {
		const char *node = json_get_string(file, "node");
		bool known = !node || !unit->peers[0].node;

		for (size_t i = 0; !known && i < unit->peer_count; i++)
			known = !strcmp(unit->peers[i].node, node);
		if (!known)
			plan_add_basic_constraint(unit->plan, unit->rsc_id, LOCATION_AVOIDS, node,
						  0);
	}
}

static void convert_failover_unit(struct plan *plan, const json_t *file, const json_t *instance)
{
	AUTO_FREE struct vrrp_failover_unit *unit = xcalloc(1, sizeof(*unit));

	unit->plan = plan;
	add_first_vrrp_peer(unit, file, instance);
	if (!unit->instance_count)
		return;
	JSON_EACH(other, plan->keepalived_files)
		if (other != file)
			add_matching_vrrp_peer(unit, other);
	convert_failover_unit_addrs(unit);
	for (size_t i = 0; i < unit->peer_count; i++) {
		mark_sync_group_converted(unit, &unit->peers[i]);
		vrrp_read_priority(unit, &unit->peers[i]);
	}
	convert_nopreempt(unit);
	vrrp_track_convert(unit);
	add_location_constraints(unit);
	vrrp_notify_convert(unit);
}

void vrrp_convert(struct plan *plan)
{
	for (size_t i = 0; i < json_array_size(plan->keepalived_files); i++)
		index_instances_and_groups(plan, json_array_get(plan->keepalived_files, i));
	JSON_EACH(file, plan->keepalived_files)
		JSON_EACH(line, json_object_get(file, "blocks"))
			if (!plan->too_many_rscs_error && is_unconverted_vrrp_instance(line))
				convert_failover_unit(plan, file, line);
	vrrp_ban_trackers_where_unused(plan);
}
