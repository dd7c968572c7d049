/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * state/: the replication state, where it is stored, and the pure decisions based on it.
 *
 * The replication state ("ledger" in stored names) names the primary and two sets of nodes:
 *
 *	sync	nodes that may be promoted. Each held every acknowledged commit when it joined. While
 *		the primary is the only member, its commits need no acknowledgement.
 *	acks	nodes that may acknowledge commits; a superset of sync.
 *
 * An acknowledged commit is therefore on the primary and, unless that was the only member of sync,
 * on a member of acks. Every change is stored (state/store.h) before it takes effect. Before the
 * first promotion (epoch 0), both sets contain every configured node.
 */
#pragma once

#include "mysql/node_names.h"
#include "mysql/state/doubt.h"

struct gtid_set;

/*
 * Reads a line of space-separated KEY=VALUE fields in a fixed order, and modifies it. Each function
 * consumes the next field if it starts with `key`. After a missing field or an invalid value, it sets
 * `parse_failed` and returns "" or 0, so a parser checks once, before its optional fields.
 */
struct field_parser {
	char *unparsed_text;
	bool parse_failed;
};

char *fields_next_text(struct field_parser *f, const char *key);
void fields_copy_next(struct field_parser *f, const char *key, char *to, size_t size);
long long fields_next_number(struct field_parser *f, const char *key, long long min, long long max);
int fields_next_choice(struct field_parser *f, const char *key,
		       const char *const names[]); /* ends with NULL */

#define REPL_STATE_FIELD_MAX 2048

/*
 * Represents, in `ack_nodes`, every semi-synchronous client of the primary that is not a cluster node. It
 * never votes, so an election needs the vote of the last primary, in every release.
 */
#define EXTERNAL_REPLICA_NAME "outside.client"

/*
 * How certain it is that no later version of the replication state exists. Set by repl_state_select_latest(),
 * never stored.
 */
enum repl_state_freshness {
	FRESHNESS_CURRENT,	/* this is the latest version */
	FRESHNESS_MAY_BE_STALE, /* a node that is down may know a later version */
	/*
	 * As FRESHNESS_MAY_BE_STALE, and only the CIB option names this epoch. Either a primary of an earlier
	 * release wrote it, or it was edited.
	 */
	FRESHNESS_ONLY_IN_CIB,
};

/* Whether the node outside `sync_set` holds acknowledged transactions that conflict with the primary's. */
enum repl_conflict {
	CONFLICT_NONE,
	CONFLICT_HELD,	   /* it keeps them, and does not rejoin */
	CONFLICT_RESOLVED, /* the administrator has chosen the primary's data */
};

struct repl_state {
	long long epoch;    /* incremented by every promotion */
	long long revision; /* incremented by every write; 0 if the source has no revision field */
	char primary[NODE_NAME_MAX]; /* "" in epoch 0 */
	struct node_names sync_set, ack_nodes;
	/* Former members of `sync_set` that may have missed their removal in a split, and taken over since. */
	struct node_names leaving_nodes;
	/*
	 * Set by force-election: the administrator has accepted the data on the nodes in `ack_nodes` as
	 * complete.
	 */
	bool election_forced;
	/* The position that the next primary must contain; may be "". */
	char promotion_min_position[REPL_STATE_FIELD_MAX];
	long long promotion_min_transactions;	    /* its size, if only a part of it fits; or 0 */
	char disabled_events[REPL_STATE_FIELD_MAX]; /* see operations/events.c; "" if unknown */
	enum repl_conflict conflict;
	/* The last epoch whose primary was promoted with tables that may differ from its position; or 0. */
	long long unproven_epoch;
	long long
		nontransactional_epoch; /* the last in which only non-transactional tables were in doubt */
	enum repl_state_freshness freshness;
};

/*
 * Parse and print the short form, "epoch=7 writer=db1 sync=db1,db2 acks=db1,db2", which every
 * release reads from the CIB option and from quorate.state. The parser skips further fields. It
 * returns 0, or -errno and leaves *repl unchanged.
 */
int repl_state_parse(struct repl_state *repl, const char *text);
void repl_state_print(const struct repl_state *repl, struct buf *text);

/*
 * Parse and print the full form: the short form, then "revision=3 forced=0 floor=0-1-9 events=-",
 * then "floor_size=9" unless that is 0, "conflict=held" or "conflict=resolved" if there is one,
 * "unproven=5" and "nontransactional=6" unless they are 0, and "leaving=db2" unless that is empty.
 * The parser skips further fields.
 */
int repl_state_parse_full(struct repl_state *repl, const char *text);
void repl_state_print_full(const struct repl_state *repl, struct buf *text);

/* Returns whether two states have the same epoch, primary, `sync_set` and `ack_nodes`. */
bool repl_state_same_topology(const struct repl_state *a, const struct repl_state *b);

/* Returns whether `a` is a later version than `b`, comparing the epoch, then the revision. */
bool repl_state_is_newer(const struct repl_state *a, const struct repl_state *b);

/*
 * Sets the position that the next primary must contain. Of a position that is too long for the
 * field, it keeps the sources that fit and the total number of transactions. The cluster's history
 * is linear, so an earlier position has fewer.
 */
void repl_state_set_promotion_min(struct repl_state *repl, const struct gtid_set *position);

bool repl_state_promotion_min_reached(const struct repl_state *repl, const struct gtid_set *gtids);

/*
 * Returns the replication state after the promotion of `node`: the next epoch, with `node` as the
 * primary and only member of `sync_set`, and with it and the voters in `ack_nodes`.
 */
struct repl_state repl_state_next_epoch(const struct repl_state *repl, const char *node,
					const struct node_names *voters);

/*
 * Returns a cause if data that last took part in the state `own` have missed the promotion of unproven tables.
 * Equal positions then do not show that they are equal to the primary's.
 */
enum doubt_cause repl_state_missed_promotion(const struct repl_state *repl,
					     const struct repl_state *own);

/*
 * Add the replica `node` to `ack_nodes`, add it to `sync_set`, and remove it from both;
 * state/sync_plan.h decides when. Each returns 0, or -EPERM if `primary` is not the primary, `node`
 * is the primary, or a node that joins `sync_set` is not in `ack_nodes`.
 */
int repl_state_add_ack_node(struct repl_state *repl, const char *primary, const char *node);
int repl_state_add_to_sync_set(struct repl_state *repl, const char *primary, const char *node);
int repl_state_remove_node(struct repl_state *repl, const char *primary, const char *node);

/*
 * Returns whether this replica's relay log may hold the only replicated copy of a commit, and must
 * be applied before it is purged. `own` is the replication state in which the node last started
 * replicating. That can be the previous epoch: a replica reconnects to a re-elected primary without
 * the agent. A FRESHNESS_ONLY_IN_CIB state is no evidence to the contrary, so the result is then true.
 */
bool repl_state_needs_relay_log(const struct repl_state *repl, const char *node,
				const struct repl_state *own);

/* All known copies of the replication state. Epoch 0 stands for a missing or unreadable one. */
struct repl_state_copies {
	struct repl_state attrd_copy;	 /* the latest copy in pacemaker-attrd's memory */
	struct repl_state statedir_copy; /* the latest from a node that runs the resource */
	struct repl_state cib_option;
	struct repl_state datadir_copy;		    /* from this node's quorate.state */
	struct node_names attrd_up_to_date_nodes;   /* nodes that hold the announced version */
	struct node_names nodes_with_statedir_copy; /* nodes that store a versioned copy */
	struct node_names configured_nodes;
	bool includes_stored_copies;	 /* even if the announced state seems to be the latest */
	const char *known_writable_node; /* a node that is known to accept writes, or NULL */
	bool no_local_copy;		 /* this node has stored no copy yet, as after an upgrade */
};

/* Add one node's copy of the replication state, read from its node attribute or from its disk. */
void repl_state_copies_add_attrd(struct repl_state_copies *copies, const char *node,
				 const struct repl_state *repl);
void repl_state_copies_add_statedir(struct repl_state_copies *copies, const char *node,
				    const struct repl_state *repl);

/* Returns whether the other nodes' stored copies must be added before the latest state is selected. */
bool repl_state_needs_stored_copies(const struct repl_state_copies *copies);

/*
 * Returns the latest replication state. Its `freshness` says whether a later one may exist.
 *
 * Administrators and their tools can restore, edit or delete the CIB option, so it never overrides
 * a versioned copy of its epoch. The option is authoritative only if the primary runs an earlier
 * release, which writes no other copy. A node accepts such an epoch by storing it when it starts to
 * replicate from that primary (context_save_node_state()).
 */
struct repl_state repl_state_select_latest(const struct repl_state_copies *copies);

/*
 * Returns a node that may have written a later state than this result of repl_state_select_latest(), or NULL.
 * Only a member of `sync_set` or `leaving_nodes` can have done so, and its stored copy is visible only while
 * it runs the resource. Until all of them are in `answered`, no node may write the state or start replicating.
 */
const char *repl_state_possibly_newer_node(const struct repl_state *repl,
					   const struct node_names *answered);

/*
 * Returns whether a result of repl_state_select_latest() may be saved to disk. An uncertain state for which
 * the CIB option is the only evidence may not.
 */
bool repl_state_is_safe_to_save(const struct repl_state *repl);
