// SPDX-License-Identifier: BSD-3-Clause
/* The shared address of two primaries: its placement, and the handover that admits it. */

#include <string.h>

#include "mysql/roles/dual.h"
#include "ocf/cluster_query.h"
#include "world.h"

#define REQUEST_INTERVAL_MS 500

static bool is_promoted(const struct node *node)
{
	return node->instance.role == INSTANCE_PROMOTED;
}

static struct node *other_node(const struct node *node)
{
	return &world.nodes[1 - node->index];
}

int cluster_query_quorate(const struct call *call, const struct quorate_query *query,
			  const struct deadline *deadline, struct buf *output, struct fault *fault)
{
	const int local = sim_call(30)->index;

	buf_addf(output, "addresses=1\nmanaged=1\nhere=%d\nelsewhere=%d\n",
		 world.address_node == local, world.address_node == 1 - local);
	return 0;
}

/* The other watcher ends the address's sessions, and reports what its server has received. */
static enum dual_handover hand_over(const struct node *node)
{
	struct node *other = other_node(node);
	const struct datadir *theirs = &other->datadir;

	if (!other->watcher.running || !node_is_member(node, other) ||
	    !nodes_are_linked(node, other) || !server_answers(other))
		return HANDOVER_UNANSWERED;
	return log_contents(&theirs->binlog, theirs->binlog.count) & ~tables_of(node) &
			       ~world.transactions_after_release ?
		       HANDOVER_APPLYING :
		       HANDOVER_COMPLETE;
}

static void store_authority(void *authority)
{
	(void)dual_record_store_authority("db", *(enum dual_authority *)authority,
					  &(struct deadline){.at_ns = 0});
}

static void request_admission(void *unused)
{
	struct node *node = this_node();
	const struct node *other = other_node(node);
	const struct context *ctx = watcher_poll();
	struct dual_facts facts = dual_primary_facts(ctx);
	enum dual_step step;

	facts.is_primary &= !(node_is_member(node, other) && other->server.writable &&
			      !node_names_has(&other->attributes.announced.sync_set, node->name));
	facts.handover = hand_over(node);
	step = dual_transition(DUAL_ON_ADDRESS, &facts).step;
	world.address_is_admitted = step == DUAL_STEP_ADMIT;
	if (step == DUAL_STEP_RUN_MONITOR)
		node->watcher.refreshed_at = 0;
}

static void admit_if_possible(struct node *node)
{
	struct node *other = other_node(node);

	if (node->watcher.running && server_answers(node))
		sim_visit(node, request_admission, NULL);
	if (!world.address_is_admitted)
		return;
	trace(node, "admits the address");
	check_admission(node);
	sim_visit(node, store_authority, &(enum dual_authority){AUTHORITY_LOCAL});
	if (other->watcher.running && nodes_are_linked(node, other))
		sim_visit(other, store_authority, &(enum dual_authority){AUTHORITY_PEER});
	world.version++;
}

void address_move(int node)
{
	world.address_node = node;
	world.address_is_admitted = false;
	world.transactions_after_release = world.transaction_count < TRANSACTIONS_MAX ?
						   ~UINT64_C(0) << world.transaction_count :
						   0;
	world.version++;
}

/* Pacemaker moves the address only when its node has stopped it, or is fenced. */
static bool has_released_address(const struct node *node)
{
	const struct node *other = other_node(node);

	if (node->powered)
		return !is_promoted(node);
	return !other->powered || other->membership.fenced;
}

void address_advance(void)
{
	if (world.setup.primary_count != 2)
		return;
	if (world.address_node != NO_NODE && has_released_address(&world.nodes[world.address_node]))
		address_move(NO_NODE);
	FOR_EACH_NODE(node)
		if (world.address_node == NO_NODE && node->powered && is_promoted(node) &&
		    !node_is_unclean(node, other_node(node)))
			address_move(node->index);
	if (world.address_node == NO_NODE || world.address_is_admitted ||
	    !sim_timer_is_due(world.address_asks_at))
		return;
	world.address_asks_at = world.now_ms + REQUEST_INTERVAL_MS;
	(void)sim_timer_is_due(world.address_asks_at);
	admit_if_possible(&world.nodes[world.address_node]);
}
