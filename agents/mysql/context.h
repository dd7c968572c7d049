/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The context of an action: this node, the connection to its server, the other nodes, and what is
 * stored about them.
 *
 * An action makes it when it first needs SQL, and passes it to everything that it calls. The state
 * file lies in the data directory, so a copy of the data brings its own epoch along.
 */
#pragma once

#include "base/deadline.h"
#include "mysql/config.h"
#include "mysql/ledger/cib.h"
#include "mysql/ledger/node_state.h"
#include "mysql/server/view.h"

struct call;
struct dialect;
struct fault;
struct rows;
struct sql;

struct context {
	const struct mysql_config *config;
	struct call *call;
	struct fault *fault;	  /* the call's */
	struct deadline deadline; /* the call's, less a margin for the end of the action */
	char self[NODE_NAME_MAX];
	struct config_nodes nodes;
	char password[256]; /* of the replication user */
	struct sql *sql;    /* to the own server; NULL before context_connect() */
	const struct dialect *dialect;
	struct view view;	 /* of the own server, by the last context_look() */
	struct node_state state; /* read from the state file */
	struct ledger ledger;	 /* by the last context_read_ledger() */
	bool guessed; /* the ledger is this node's copy on disk; ctx->write replaces no other one */
	struct cib_query query; /* begun by context_prefetch_ledger() */
	struct cib_write write; /* prepared by a promote */
};

/* Keys of the resource's record (ocf/record.h) that more than one action reads. */
#define RECORD_UNELECTABLE "unelectable" /* "yes" while a promotion would fail */
#define RECORD_RESYNC "resync"		 /* "yes" while nothing but a full copy helps */

#define CONTEXT_MARGIN_MS 300

/*
 * Reads node_list, the password and the state file; opens no connection. 0 or -errno with the fault
 * set.
 */
int context_open(struct context *ctx, struct call *call, const struct mysql_config *config);
void context_close(struct context *ctx);

/* Reads the state file again. */
void context_load_state(struct context *ctx);

/* Whether it replicates: a promotable instance with a node_list. */
bool context_is_clustered(const struct context *ctx);

/* Two nodes that both accept writes (roles/dual_primary.h). */
bool context_is_dual_primary(const struct context *ctx);

/*
 * Connects to the own server, and checks that the process behind the socket holds the lock of the
 * data directory. As sql_open(), and -EBUSY for another server.
 */
int context_connect(struct context *ctx, pid_t server);

/* Reads the state of the own server into ctx->view. */
int context_look(struct context *ctx);

/* Connects and looks, in so many milliseconds of the deadline at the most. */
int context_look_within(struct context *ctx, pid_t server, long long ms);

/* One statement to the own server, without a result. */
int context_execute(struct context *ctx, const char *format, ...) PRINTF_LIKE(2, 3);

/* Reads the ledger from the CIB into ctx->ledger. */
int context_read_ledger(struct context *ctx);

/* The same, and -EPERM when this node's partition has no quorum. */
int context_read_ledger_if_quorate(struct context *ctx);

/*
 * Saves a promote the time in which Pacemaker's programs answer. Where the watcher confirms quorum,
 * the ledger is read from this node's disk, as a guess. Elsewhere the query of
 * context_read_ledger_if_quorate() begins here.
 */
void context_prefetch_ledger(struct context *ctx);

/* 0 when ctx->ledger is the cluster's, -ESTALE after a wrong guess, -errno with the fault set. */
int context_confirm_ledger(struct context *ctx);

/* Drops a guessed ledger: the next read asks the cluster. */
void context_drop_guess(struct context *ctx);

/* Writes the ledger into the CIB, and then into the state file. */
int context_write_ledger(struct context *ctx, const struct ledger *ledger);

/* Writes the state file: this state, with ctx->ledger. */
int context_save_state(struct context *ctx, enum server_state state);

/*
 * Reads the state of another node's server over the network, as the replication user. 0 with the
 * view, which the caller releases; -errno with the fault set.
 */
int context_view_peer(struct context *ctx, const struct config_node *node,
		      const struct deadline *deadline, struct view *ret_view);

/* One statement to another node's server, as the same user; rows get its result. 0 or -errno. */
int context_ask_peer(struct context *ctx, const struct config_node *node,
		     const struct deadline *deadline, const char *statement, struct rows *rows);

/*
 * Waits until another node's server has applied the position. 0, -ETIMEDOUT after the deadline, or
 * -errno; the fault is set.
 */
int context_await_peer(struct context *ctx, const struct config_node *node,
		       const struct gtid_set *position, const struct deadline *deadline);

/* The same of the own server. */
int context_await_own(struct context *ctx, const struct gtid_set *position);

#define CONTEXT_PEER_MS 2000 /* for one answer of another node's server */
#define AUTO_CONTEXT CLEANUP(context_close)
