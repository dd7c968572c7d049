/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The context of an action: the local node, its server connection, the other nodes and the
 * replication state. An action creates it when it first needs SQL.
 */
#pragma once

#include "base/fault.h"
#include "mysql/config.h"
#include "mysql/state/doubt.h"
#include "mysql/mode.h"
#include "mysql/policy.h"
#include "mysql/server/binlog.h"
#include "mysql/server/dialect.h"
#include "mysql/server/sql.h"
#include "mysql/server/status.h"
#include "mysql/state/node_state.h"
#include "mysql/state/run_record.h"
#include "mysql/state/store.h"
#include "ocf/call.h"

struct context {
	const struct mysql_config *config;
	struct call *call;
	struct policy policy;
	struct fault *fault;	  /* owned by the call */
	struct deadline deadline; /* the call's deadline, minus a margin for cleanup */
	/* How long one wait for the applier may last. After that, it continues in the background. */
	long long apply_timeout_ms;
	bool may_disconnect_clients; /* those that block the applier, as in a promotion */
	bool reports_awaited_copy; /* the watcher does, until the repair that installs it has ended */
	char local_node[NODE_NAME_MAX];
	struct config_nodes nodes;
	char repl_password[256];	   /* of the replication user */
	long long peer_connect_timeout_ms; /* for other nodes; see struct sql_target */
	struct sql_connection *sql;	   /* local connection; NULL before context_connect() */
	enum local_login login;		   /* of the last context_connect() */
	struct node_names
		silent_nodes; /* their server accepted a connection, but did not answer in time */
	const struct dialect *dialect;
	struct server_status status;	 /* from context_read_server_status() */
	struct node_state datadir_state; /* from quorate.state */
	struct doubt doubt;
	struct dual_record dual; /* zeroed with a single primary */
	/* The position that the data must contain; loaded before `status`, so never newer. */
	struct gtid_watermark datadir_required_gtids;
	/* The replication state: the local copy, or the cluster's after context_read_repl_state(). */
	struct repl_state repl;
	struct node_names same_repl_state_nodes; /* their attribute holds this version of `repl` */
	struct node_names no_newer_repl_state_nodes; /* known to have written no later version */
	bool cib_repl_state_stale;	   /* the cluster option in the CIB differs from `repl` */
	struct node_names login_denied_by; /* replicas that denied the login of the primary */
	struct node_names unsafe_login_nodes; /* replicas with which it cannot set up a safe one */
	struct node_names partition_members;  /* from context_require_quorum() */
};

/* context.c ------------------------------------------------------------------------------------ */

/*
 * Reads node_list, the password and the state file, without connecting. Returns 0, or -errno with
 * the fault set. The first uses the policy of the call's action.
 */
int context_open(struct context *ctx, struct call *call, const struct mysql_config *config);
int context_open_with_policy(struct context *ctx, struct call *call,
			     const struct mysql_config *config, const struct policy *policy);
void context_close(struct context *ctx);

#define AUTO_CONTEXT CLEANUP(context_close)

/* The part of context_open() that fills ctx->repl_password. Needs only ctx->config and ctx->fault. */
int context_read_repl_password(struct context *ctx);

/* Reloads from disk: quorate.state, the markers, the watermark, the dual-primary record and the replication state. */
void context_load_state(struct context *ctx);

/* Return whether the current action is `action`, and whether the run record's role is `role`. */
bool context_is_action(const struct context *ctx, const char *action);
bool context_has_role(const struct context *ctx, enum recorded_role role);

/* Returns whether the server belongs to a repair (see repair.c), which every action except stop respects. */
bool context_server_in_repair(const struct call *call);

/* Lets each wait for the applier last `ms`, but at most a quarter of the remaining time. */
void context_set_apply_timeout(struct context *ctx, long long ms);

/* Waits between two polls. */
void context_pause(int ms);

#define context_log(ctx, ...) log_line(&(ctx)->call->log, __VA_ARGS__)

/* Logs the fault and clears it, for a failure that does not end the action. */
void context_log_and_clear_fault(struct context *ctx, int priority);

/* Returns the node that ctx->repl names as primary; NULL if that is this node or none. */
const struct config_node *context_remote_primary(const struct context *ctx);

/* Returns the other of two nodes. */
const struct config_node *dual_primary_peer(const struct context *ctx);

bool context_is_in_sync_set(const struct context *ctx);

/* Returns whether the replication state allows this node to accept writes. */
bool context_is_primary(const struct context *ctx);

/* Returns whether this is a promotable instance with a node_list. */
bool context_uses_elections(const struct context *ctx);
bool context_uses_replication(const struct context *ctx); /* clustered, with more than one node */

/* Returns whether two nodes are configured to accept writes (roles/dual_*.c). */
bool context_is_dual_primary(const struct context *ctx);

/* Returns the properties of the configured mode, which common code tests instead of the mode. */
const struct replication_mode *context_mode(const struct context *ctx);

/* Logs the message, and stores it with data_loss_alert_save(). */
void context_alert_data_loss(struct context *ctx, const char *message);

/* Sets a generic fault, and evaluates to the error. */
#define context_fail(ctx, error, ...) fault_set((ctx)->fault, FAULT_GENERIC, error, __VA_ARGS__)

/* Returns whether the server that `status` describes has `node` (may be NULL) as its source. */
bool replicates_from(const struct server_status *status, const struct config_node *node);

/* context_doubt.c: functions return 0, or -errno with the fault set ---------------------------- */

void doubt_load(struct context *ctx);
void doubt_load_kind(struct context *ctx, enum doubt_kind kind);

/*
 * Logs the cause and stores it durably. See doubt_replaces() for an existing one. `detail` is a
 * line for the administrator, or NULL. If the marker cannot be written, the doubt lasts until the next load.
 */
int doubt_raise(struct context *ctx, enum doubt_cause cause, const char *detail);

/* Raises the cause for the duration of a step, and logs nothing. `notes`, or NULL, let another process resume it. */
int doubt_begin_step(struct context *ctx, enum doubt_cause cause, const struct record *notes);

/* Reads the notes of an interrupted step. Returns false if there are none. */
bool doubt_load_notes(const struct context *ctx, struct record *notes);

/* Durably ends the doubt of that kind. */
int doubt_settle(struct context *ctx, enum doubt_kind kind);

/* Appends the alert for a promotion of unproven tables. It starts with WRITTEN_TABLES_ALERT if it can name them. */
void doubt_print_promotion_alert(const struct context *ctx, struct buf *alert);
#define WRITTEN_TABLES_ALERT                                                                       \
	"this node was promoted after an unclean stop, because no node had proven data: check the tables "

/*
 * A data error proves that a replica has differed from the primary. Its applier can pass the error because the
 * rows were corrected, but also because the transaction was skipped, or applied in IDEMPOTENT mode. Only a
 * comparison tells these apart. The server forgets the error when replication starts, so it is recorded.
 *
 * The first function returns whether ctx->status shows an error that the second must record. `stopped` is a later
 * status: one reads the position before the error, so only a second shows where the applier has stopped. The third
 * turns the record into CAUSE_PASSED_DATA_ERROR once the applier has passed that position.
 */
bool doubt_has_new_data_error(const struct context *ctx);
int doubt_record_data_error(struct context *ctx, const struct server_status *stopped);
int doubt_detect_passed_data_error(struct context *ctx);

/* context_server.c ----------------------------------------------------------------------------- */

/*
 * Connects to the local server and verifies that the socket's owner holds the data directory lock.
 * If the agent's account is denied, tries that of the server's user; ctx->login tells the outcome.
 * Returns the result of sql_open(), or -EBUSY for a different server. An error leaves ctx->sql NULL.
 */
int context_connect(struct context *ctx, pid_t server);

/*
 * Queries the status of the server at `sql`. On a replica, transactions that were written locally are
 * counted as errant, except before the first promotion and in dual-primary mode. Returns 0 or -errno.
 */
int context_query_status(struct context *ctx, struct server_status *status,
			 const struct dialect *dialect, struct sql_connection *sql,
			 const struct deadline *deadline);

/* Reads the local server's state into ctx->status, and marks the data if that state requires it. */
int context_read_server_status(struct context *ctx);

/* Applies replica_has_buried_errant() to ctx->status, if this node follows the primary of ctx->repl. */
bool context_has_buried_errant(const struct context *ctx, const struct server_status *primary);

/* Resolves a path as the server does: from the data directory, and with ".index" as the default extension. */
void context_resolve_log_path(const struct context *ctx, const char *name, char path[PATH_MAX]);

/* Locates the running server's logs; logs->index_path is empty if it has none. Returns 0 or -errno. */
int context_locate_logs(struct context *ctx, enum logfile_kind kind, struct logfile_access *logs);

/* context_connect(), then context_read_server_status(). The second allows at most `ms` for both. */
int context_connect_read_status(struct context *ctx, pid_t server);
int context_connect_read_status_within(struct context *ctx, pid_t server, long long ms);

/* Execute a statement on the local server, like sql_query(). The second discards the result. */
#define context_query(ctx, rows, ...)                                                              \
	sql_query((ctx)->sql, &(ctx)->deadline, (ctx)->fault, rows, __VA_ARGS__)
#define context_execute(ctx, ...) context_query(ctx, NULL, __VA_ARGS__)

/* For an optional step: like context_query(), but a refusal by the server (-EREMOTEIO) sets no fault. */
int context_try_query(struct context *ctx, struct rows *rows, const char *statement);

/* The local connection, as the argument for the functions of struct dialect. */
#define CONTEXT_SESSION(ctx)                                                                       \
	(&(const struct sql_session){(ctx)->sql, &(ctx)->deadline, (ctx)->fault})

/* Executes `statement` followed by `text` as an SQL string. NULL stands for a failed allocation. */
int context_execute_with_literal(struct context *ctx, const char *statement, const char *text);

/* context_repl_state.c ------------------------------------------------------------------------- */

/*
 * Reads all copies of the replication state, and puts the latest into ctx->repl. Under the
 * instance lock, it also updates this node's stored copy.
 */
int context_read_repl_state(struct context *ctx);

/* Returns -EAGAIN if a node outside ctx->no_newer_repl_state_nodes may have written a later state. */
int context_require_latest_repl_state(struct context *ctx);

/* Reads ctx->partition_members. Returns -EPERM if this partition has no quorum. */
int context_require_quorum(struct context *ctx);

/* Returns whether the node has left ctx->partition_members, and is not known to be down. */
bool context_node_is_unclean(const struct context *ctx, const char *node);

/* Deletes the node attribute that shows this node's stored replication state. Called at a stop. */
void context_unpublish_repl_state(struct context *ctx);

/*
 * Makes `next` the cluster's replication state, and updates any outdated copies of it. Call
 * context_require_quorum() first. Fails like context_require_latest_repl_state(), or if the other of two
 * primaries is changing the state or has changed it.
 */
int context_write_repl_state(struct context *ctx, const struct repl_state *next);

/*
 * Withdraws the claim of an interrupted context_write_repl_state(), which would keep the other of two primaries from
 * taking over. Does nothing without the lock. A failure is only logged.
 */
void context_withdraw_claim(struct context *ctx);

/*
 * Writes `state` and ctx->repl to quorate.state in the data directory. This accepts a
 * FRESHNESS_ONLY_IN_CIB state, and stores it: first verify that its primary accepts writes.
 */
int context_save_node_state(struct context *ctx, enum server_state state);

/* Writes ctx->datadir_state to quorate.state as it is. Returns 0, or -errno without a fault. */
int context_write_node_state(const struct context *ctx);

/* These store a part of the node's dual-primary record, and reload ctx->dual. */
int dual_record_update(struct context *ctx, const char *key, const char *value);
int dual_authority_store(struct context *ctx, enum dual_authority authority);

/* The argument for the functions of state/store.h. */
#define MAKE_REPL_STORE(ctx)                                                                       \
	(&(const struct repl_store){(ctx)->call->instance, (ctx)->local_node, &(ctx)->deadline,    \
				    (ctx)->fault})

/* context_peers.c ------------------------------------------------------------------------------ */

#define PEER_QUERY_TIMEOUT_MS 2000 /* timeout of one query to another node */

/*
 * Queries another node's server as the replication user, within `ms`. Replaces *ret_status, which is
 * zeroed or an earlier snapshot, and which the caller releases. Returns 0, or -errno with the fault set.
 */
int context_query_peer_status(struct context *ctx, const struct config_node *node, long long ms,
			      struct server_status *ret_status);

/*
 * Like context_query_peer_status() within PEER_QUERY_TIMEOUT_MS, where no answer is not an error. Clears the fault,
 * and returns whether the node answered; false for this node.
 */
bool context_try_query_peer_status(struct context *ctx, const struct config_node *node,
				   struct server_status *ret_status);

/*
 * Replaces the fault of an election if a server was too slow to answer. Such a server is not lost, so
 * the message must not suggest giving up its commits.
 */
void context_explain_silent_node(struct context *ctx);

bool context_peer_has_promotion_gtids(const struct context *ctx,
				      const struct server_status *theirs);

/* Returns whether another node is the primary and is running as one; may set the fault. */
bool context_remote_primary_writable(struct context *ctx);

/* Runs a query on another node's server as the replication user. Returns 0 or -errno. */
int context_query_peer(struct context *ctx, const struct config_node *node, long long ms,
		       const char *statement, struct rows *rows);

/*
 * Waits until the server of the node (NULL: the local one) has applied the position. Returns 0,
 * -ETIMEDOUT after `ms` or the deadline, or -errno; the fault is set.
 */
int context_await_position(struct context *ctx, const struct config_node *node,
			   const struct gtid_set *position, long long ms);
