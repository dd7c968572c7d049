// SPDX-License-Identifier: BSD-3-Clause
/* Replaces Pacemaker's copies of the replication state (mysql/state/store.h). A node sees those of its members. */

#include <errno.h>
#include <string.h>

#include "world.h"

#define TOOL_MAX_MS 30

static void read_attributes(const struct node *viewer, struct repl_state_copies *copies,
			    bool stored)
{
	FOR_EACH_NODE(node) {
		const struct private_attributes *attributes = &node->attributes;

		/* While Corosync waits for a quorum device, only pacemaker-attrd knows that the node is lost. */
		if (!node_is_member(viewer, node) ||
		    (world.setup.has_quorum_device && !nodes_are_linked(viewer, node)))
			continue;
		if (stored && attributes->stored.epoch)
			repl_state_copies_add_statedir(copies, node->name, &attributes->stored);
		else if (!stored && attributes->announced.epoch)
			repl_state_copies_add_attrd(copies, node->name, &attributes->announced);
	}
}

static int fail_without_power(const struct repl_store *store)
{
	if (sim_call(TOOL_MAX_MS)->powered)
		return 0;
	return fault_set(store->fault, FAULT_GENERIC, -EIO, "no power");
}

int repl_store_read_copies(const struct repl_store *store, struct repl_state_copies *copies)
{
	struct repl_state own;
	int r = repl_state_load(store->instance, &own);

	copies->no_local_copy = r == -ENOENT;
	if (!r)
		repl_state_copies_add_statedir(copies, store->local_node, &own);
	r = fail_without_power(store);
	if (r)
		return r;
	copies->cib_option = this_node()->option.value;
	read_attributes(this_node(), copies, false);
	if (repl_state_needs_stored_copies(copies))
		read_attributes(this_node(), copies, true);
	return 0;
}

static void trace_state(const struct repl_state *repl)
{
	AUTO_BUF struct buf text = BUF_INIT;

	if (!world_traces)
		return;
	repl_state_print_full(repl, &text);
	trace(this_node(), "announces %s", text.data);
}

/* An update during an undetected split is delivered in the next ring, to the nodes that remain. The writer
 * may or may not notice that. */
int repl_store_write_attrd(const struct repl_store *store, const struct node_names *members,
			   struct repl_state *repl)
{
	size_t delivered = 0;

	repl->freshness = FRESHNESS_CURRENT;
	sim_milestone(MILESTONE_STATE_DECIDED);
	(void)sim_call((unsigned)world.pace.announcement);
	if (fail_without_power(store) || !membership_await_stable(store->deadline))
		return fault_set(store->fault, FAULT_TIMEOUT, -ETIMEDOUT, "no confirmation");
	trace_state(repl);
	check_announcement(this_node(), repl);
	FOR_EACH_NODE(node) {
		if (node_is_member(this_node(), node) && node_names_has(members, node->name)) {
			node->attributes.announced = *repl;
			delivered++;
		}
	}
	world.version++;
	sim_milestone(MILESTONE_STATE_ANNOUNCED);
	if (delivered < members->count && random_percent(50))
		return fault_set(store->fault, FAULT_GENERIC, -EAGAIN,
				 "the membership is changing");
	return fail_without_power(store);
}

int repl_store_claim(const struct repl_store *store)
{
	if (fail_without_power(store) || !membership_await_stable(store->deadline))
		return fault_set(store->fault, FAULT_TIMEOUT, -ETIMEDOUT, "no confirmation");
	this_node()->attributes.has_claim = true;
	if (fail_without_power(store))
		return -EIO;
	FOR_EACH_NODE(node)
		if (node != this_node() && node_is_member(this_node(), node) &&
		    node->attributes.has_claim)
			return fault_set(store->fault, FAULT_GENERIC, -EBUSY, "%s has a claim",
					 node->name);
	return 0;
}

int repl_store_withdraw_claim(const struct repl_store *store)
{
	const int r = fail_without_power(store);

	this_node()->attributes.has_claim = false;
	return r;
}

int repl_store_write_cib_option(const struct repl_store *store, const struct repl_state *repl)
{
	struct cib_option option = {.value = {.epoch = repl->epoch,
					      .sync_set = repl->sync_set,
					      .ack_nodes = repl->ack_nodes}};

	if (fail_without_power(store) || !membership_await_stable(store->deadline))
		return fault_set(store->fault, FAULT_TIMEOUT, -ETIMEDOUT, "no confirmation");
	memcpy(option.value.primary, repl->primary, sizeof(repl->primary));
	option.version = this_node()->option.version + 1;
	FOR_EACH_NODE(node)
		if (node_is_member(this_node(), node))
			node->option = option;
	return 0;
}

int repl_store_statedir_copy_to_attrd(const struct repl_store *store, const struct repl_state *repl)
{
	const int r = fail_without_power(store);

	if (repl)
		this_node()->attributes.stored = *repl;
	else
		this_node()->attributes.stored.epoch = 0;
	return r;
}

int repl_store_report_impairment(const struct repl_store *store, const struct repl_state *repl,
				 enum impairment impairment)
{
	struct private_attributes *attributes = &sim_call(TOOL_MAX_MS)->attributes;

	attributes->impairment = impairment;
	attributes->impaired_epoch = repl->epoch;
	attributes->impaired_revision = repl->revision;
	return 0;
}

int repl_store_read_impaired(const struct repl_store *store, const struct repl_state *repl,
			     struct impaired_nodes *ret_nodes)
{
	const int r = fail_without_power(store);

	ret_nodes->unproven.count = ret_nodes->unfit.count = 0;
	FOR_EACH_NODE(node) {
		const struct private_attributes *attributes = &node->attributes;

		if (!node_is_member(this_node(), node) || !attributes->impairment ||
		    attributes->impaired_epoch != repl->epoch ||
		    attributes->impaired_revision != repl->revision)
			continue;
		(void)node_names_add(attributes->impairment == IMPAIRMENT_UNFIT ?
					     &ret_nodes->unfit :
					     &ret_nodes->unproven,
				     node->name);
	}
	return r;
}

/* No administrator resolves a write conflict, because clients cause none. */
int repl_store_read_node_values(const struct repl_store *store, const char *kind,
				struct record *values)
{
	return 0;
}

int query_partition_members(const struct repl_store *store, const struct node_names *preferred,
			    struct node_names *ret_members)
{
	if (fail_without_power(store) || !this_node()->membership.quorate)
		return fault_set(store->fault, FAULT_GENERIC, -EPERM,
				 "this partition has no quorum");
	ret_members->count = 0;
	FOR_EACH_NODE(node)
		if (node_is_member(this_node(), node))
			(void)node_names_add(ret_members, node->name);
	return 0;
}
