/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads and writes the copies of the replication state:
 *
 *	announced	the private node attribute RESOURCE-quorate-current, which the primary sets for
 *			every cluster member. pacemaker-attrd keeps it in memory, where configuration
 *			changes cannot reach it, and drops it when that node leaves. A value that
 *			exists has therefore missed no update.
 *	stored		a file on each node (state/node_state.h), which the node shows to the others
 *			in the private attribute RESOURCE-quorate-stored while it runs the resource
 *	option		the cluster option RESOURCE-quorate-ledger, for administrators and for earlier
 *			releases
 *
 * Functions that take a store run Pacemaker's tools, and return 0, or -errno with its fault set.
 */
#pragma once

#include "base/deadline.h"
#include "base/fault.h"
#include "mysql/state/election.h"

struct record;

struct repl_store {
	const char *instance; /* OCF_RESOURCE_INSTANCE */
	const char *local_node;
	const struct deadline *deadline;
	struct fault *fault;
};

/* Reads the announced, stored and option copies (attrd_copy, statedir_copy, cib_option). Changes nothing. */
int repl_store_read_copies(const struct repl_store *store, struct repl_state_copies *copies);

/* For commands: selects the latest copy. They have no node_list, so the nodes in the option stand in. */
int repl_store_read_latest(const struct repl_store *store, struct repl_state *ret_repl);

/*
 * Sets the state as a private node attribute of every node in `members`. A changed state needs a
 * higher revision. Returns after pacemaker-attrd has applied all of these updates.
 */
int repl_store_write_attrd(const struct repl_store *store, const struct node_names *members,
			   struct repl_state *repl);

/*
 * Sets this node's private attribute RESOURCE-quorate-claim, and returns when pacemaker-attrd has applied it.
 * Returns -EBUSY if another node has a claim at that time. All nodes apply updates in the same order, so at most
 * one of two concurrent claims succeeds. The caller must withdraw its claim whatever the result.
 */
int repl_store_claim(const struct repl_store *store);
int repl_store_withdraw_claim(const struct repl_store *store);

int repl_store_write_cib_option(const struct repl_store *store, const struct repl_state *repl);

/*
 * Publishes this node's stored copy in a private node attribute, for the other nodes to read.
 * Deletes the attribute if `repl` is NULL.
 */
int repl_store_statedir_copy_to_attrd(const struct repl_store *store,
				      const struct repl_state *repl);

/*
 * Write this node's private attribute RESOURCE-quorate-impaired, and read that of all nodes. Its value
 * names the epoch and revision of `repl`, and expires with them.
 */
int repl_store_report_impairment(const struct repl_store *store, const struct repl_state *repl,
				 enum impairment impairment);
int repl_store_read_impaired(const struct repl_store *store, const struct repl_state *repl,
			     struct impaired_nodes *ret_nodes);

/*
 * Set the private attribute RESOURCE-quorate-KIND of one node, and add its values on all nodes to a record
 * whose keys are the node names.
 */
int repl_store_set_node_value(const struct repl_store *store, const char *kind, const char *node,
			      const char *value);
int repl_store_read_node_values(const struct repl_store *store, const char *kind,
				struct record *values);

typedef void repl_state_copies_add_fn(struct repl_state_copies *, const char *,
				      const struct repl_state *);

/* Calls `add` for every valid replication state in the output of "attrd_updater -Q -A", which it modifies. */
void repl_store_parse_attributes(char *output, struct repl_state_copies *copies,
				 repl_state_copies_add_fn *add);

/*
 * Lists the members of this node's partition; in a cluster too large for the list, the nodes in
 * `preferred` come first. Returns 0, -EPERM without quorum, or another -errno, with the fault set.
 */
int query_partition_members(const struct repl_store *store, const struct node_names *preferred,
			    struct node_names *ret_members);
