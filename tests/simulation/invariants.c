// SPDX-License-Identifier: BSD-3-Clause
/* What must hold at every moment. history.c checks that the cluster serves again. */

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "world.h"

#define RECONNECT_ALLOWANCE_MS 4000 /* the part of ack_timeout that a replica gets */

void violation(const char *format, ...)
{
	va_list arguments;

	if (*world.violation)
		return;
	va_start(arguments, format);
	(void)vsnprintf(world.violation, sizeof(world.violation), format, arguments);
	va_end(arguments);
	trace(NULL, "VIOLATION: %s", world.violation);
}

static void require_commits(const struct node *node, uint64_t missing, const char *event)
{
	if (missing)
		violation("%s %s without the acknowledged transaction %d", node->name, event,
			  __builtin_ctzll(missing));
}

static uint64_t logs_of(const struct node *node, int relay_count)
{
	return log_contents(&node->datadir.binlog, node->datadir.binlog.count) |
	       log_contents(&node->datadir.relay_log, relay_count);
}

/*
 * Returns the newest state that the node can see. It differs from the latest only during a split. A node that has
 * missed an announcement may have read and stored it between two splits.
 */
static const struct repl_state *state_seen_by(const struct node *viewer)
{
	const struct repl_state *stored = &viewer->attributes.stored;
	const struct repl_state *newest = NULL;

	FOR_EACH_NODE(node)
		if (node_is_member(viewer, node) && node->attributes.announced.epoch &&
		    (!newest || repl_state_is_newer(&node->attributes.announced, newest)))
			newest = &node->attributes.announced;
	if (newest && stored->epoch && strcmp(stored->primary, viewer->name) != 0 &&
	    repl_state_is_newer(stored, newest))
		return stored;
	return newest ? newest : &world.latest_state;
}

/* While a replica may be promoted, an election must find each commit without the primary. */
static bool voter_has_received(const struct node *primary, int transaction)
{
	FOR_EACH_NODE(node)
		if (node != primary &&
		    node_names_has(&state_seen_by(primary)->ack_nodes, node->name) &&
		    logs_of(node, node->datadir.relay_log.count) & BIT(transaction))
			return true;
	return false;
}

void check_acknowledgement(const struct node *node, int transaction)
{
	trace(node, "acknowledges transaction %d", transaction);
	if (world.setup.primary_count == 1)
		require_commits(node, world.acknowledged & ~tables_of(node), "commits");
	if (!node_names_has(&state_seen_by(node)->sync_set, node->name))
		violation("%s acknowledges a commit outside the in-sync set", node->name);
	else if (state_seen_by(node)->sync_set.count > 1 && !voter_has_received(node, transaction))
		violation("%s acknowledges a commit that no voter has received", node->name);
	world.acknowledged |= BIT(transaction);
}

/* The second of two primaries may lag. */
void check_writes_enabled(const struct node *node)
{
	if (world.setup.primary_count == 1 || node_named(state_seen_by(node)->primary) == node)
		require_commits(node, world.acknowledged & ~tables_of(node), "accepts writes");
}

/* The other nodes discard whatever the only node in sync lacks. */
void check_announcement(const struct node *node, const struct repl_state *state)
{
	world.latest_state = *state;
	if (world.now_ms < world.common_outage_ends_at + RECONNECT_ALLOWANCE_MS &&
	    state->sync_set.count < (size_t)world.setup.node_count)
		violation("%s drops a replica because of an outage of all nodes", node->name);
	if (state->sync_set.count == 1)
		require_commits(
			node, world.acknowledged & ~logs_of(node, node->datadir.synced_relay_count),
			"has a disk, as the only node in sync,");
}

void check_admission(const struct node *node)
{
	uint64_t through_address = 0;

	for (int i = 0; i < world.transaction_count; i++)
		if (world.transactions[i].used_address)
			through_address |= BIT(i);
	require_commits(node, world.acknowledged & through_address & ~tables_of(node),
			"gets the address");
}

static bool node_is_healthy(const struct node *node)
{
	const struct server *server = &node->server;
	const bool replicates = server->receiver == RECEIVER_CONNECTED && server->applying &&
				server->connection_acknowledges;

	if (!node->powered || node->isolated_until || node->port_blocked_until ||
	    !server_answers(node) || !server->may_vote || !node->watcher.running ||
	    node->instance.failed || node->instance.score < 0 || node->instance.standby_until ||
	    node->membership.changes_at || process_is_running(node, PROCESS_CONTROLLER) ||
	    world.acknowledged & ~tables_of(node))
		return false;
	FOR_EACH_NODE(target)
		if (node->membership.fencing_ends_at[target->index])
			return false;
	if (world.setup.primary_count == 2)
		return server->writable && server->requires_ack && replicates;
	return server->writable ? server->requires_ack : replicates;
}

bool cluster_is_healthy(void)
{
	int writable = 0;

	if (world.latest_state.sync_set.count != (size_t)world.setup.node_count)
		return false;
	FOR_EACH_NODE(node) {
		if (!node_is_healthy(node))
			return false;
		writable += node->server.writable;
	}
	return writable == world.setup.primary_count &&
	       (writable == 1 || world.address_is_admitted);
}
