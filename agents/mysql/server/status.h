/* SPDX-License-Identifier: BSD-3-Clause */
/* A snapshot of a server's replication status. */
#pragma once

#include <sys/types.h>

#include "base/buf.h"
#include "mysql/server/gtid.h"

struct deadline;
struct dialect;
struct fault;
struct rows;
struct sql_connection;

/* With WHERE instead of LIKE, MariaDB would wait for any account statement, even a stalled one. */
#define SHOW_STATUS_LIKE "SHOW GLOBAL STATUS LIKE '%s'"

/* A source with this host counts as none; see replica_set_placeholder_source(). */
#define PLACEHOLDER_SOURCE_HOST "quorate-conflict-v1.invalid"

#define STATUS_LAG_UNKNOWN (-1)
#define IO_ERRNO_SOURCE_FATAL 1236 /* io_errno: the source cannot send the transactions */

/* How the agent logs in to the local server. The watcher sends the numbers to the agent. */
enum local_login {
	LOGIN_WORKS,
	LOGIN_AS_SERVER_USER, /* the configured account is denied */
	LOGIN_DENIED,	      /* and so is that of the server's user */
};

/* Returns the message for a login other than LOGIN_WORKS. */
const char *login_problem_text(enum local_login login);

/*
 * `may_vote` says whether the server may vote in an election. It is the value of relay_log_purge:
 * the agent starts a server with that variable off, and turns it on when the server's position
 * includes every commit that the node has acknowledged (roles/eligibility.c). Only the local agent can
 * establish that; the variable lets the other nodes read the result over SQL.
 */
struct server_status {
	char server_id_or_uuid[GTID_SOURCE_TEXT_MAX]; /* MariaDB: the ID; MySQL: the UUID */
	bool read_only;
	bool may_vote;
	bool max_connections_reached;
	bool skips_name_resolve;
	long long login;	  /* an enum local_login */
	bool commits_are_durable; /* they survive a power failure */
	bool delays_redo_writes;  /* so even a crash of the process loses commits */
	bool syncs_relay_log;	  /* before it acknowledges a commit */
	bool has_source;	  /* replication is configured */
	/* The states of the receiver (I/O thread) and of the applier (SQL thread). */
	bool receiving, receiver_connecting, applying;
	bool has_repl_filter;	  /* replication skips some transactions */
	bool has_apply_delay;	  /* a replication delay (MASTER_DELAY) is configured */
	bool may_reorder_domains; /* MariaDB: the appliers keep the order only within a GTID domain */
	bool legacy_semisync_plugins; /* MySQL: the plugins with the old names are loaded */
	bool semisync_source;	      /* commits require an acknowledgement */
	bool semisync_replica;	      /* the receiver acknowledges */
	long long semisync_clients;   /* connected replicas that acknowledge */
	long long commits_awaiting_ack;
	long long acked_commits; /* commits acknowledged so far */
	long long lag_s;	 /* or STATUS_LAG_UNKNOWN */
	long long io_errno, sql_errno;
	long long threads_connected, max_connections;
	long long scheduler_event_ddl_count; /* CREATE, ALTER and DROP EVENT statements so far */
	long long own_gtid_count; /* MySQL: executed transactions that originated on this server */
	/* MySQL: the highest number among those that came from the source, which has replayed a binary log. */
	long long last_own_gtid_from_source;
	/* Transactions written on this replica; on MariaDB, an upper bound (status_exclude_errant_mariadb()). */
	long long errant_count;
	char source_host[256];
	long long source_port;
	char last_repl_error[256];
	struct gtid_set executed_gtids; /* applied, or written by clients */
	struct gtid_set received_gtids; /* executed, or in the relay log */
	struct gtid_set
		logged_gtids;	   /* MariaDB: in the binary log; empty from a watcher of 0.2.0 */
	struct gtid_set slave_pos; /* MariaDB: committed by the applier */
	struct gtid_set gtids_from_source; /* applied, or in the relay log */
	struct gtid_set
		purged_gtids; /* MySQL: executed, but in no binary log; not in the text form */
	struct binlog_state binlog_state; /* MariaDB: the last GTID of each server ID */
	bool gtids_inconsistent;	  /* the server's positions contradict each other */

	/* Known only to the watcher. */
	long long watcher_config_hash; /* config_replication_hash() of the watcher's parameters */
	bool repl_state_stale;	       /* another node reports a different replication state */
	bool primary_reports_not_writable; /* the primary in the replication state accepts no writes */
	bool primary_reports_writable; /* it reports that it does; both are false without its report */
	bool no_other_server_reported; /* the other watchers are gone, or their servers are down */
	bool applier_stalled;	       /* the applier has a backlog and makes no progress */
	long long source_silent_ms;    /* since the last event or heartbeat from the source */
	bool connection_is_silent; /* the server shows as `receiving` what this status shows as connecting */
	char setting_problem[256]; /* a setting that endangers replication, and was not corrected */
	/* The next three are from health_decide(). */
	long long primary_problem; /* an enum primary_problem */
	bool freeze_sync_set;	   /* leave the in-sync set and waiting commits as they are */
	bool must_step_down;	   /* this node must not be the primary */
	/* The last time that a primary with write_fence=false could not confirm quorum, or 0. */
	long long quorum_unconfirmed_at_ms;
	char copy_error[256]; /* why the last attempt at a full copy failed */
};

/*
 * Fills an empty status from the results of the three statements of status_query(). The caller releases it
 * in any case. Returns 0, -ENOMEM, or -EINVAL for an invalid position.
 */
int status_from_rows(struct server_status *status, const struct dialect *dialect,
		     const struct rows *positions, const struct rows *channels,
		     const struct rows *semisync);
void status_release(struct server_status *status);

/* Queries the server. Returns 0, or -errno as sql_query(). */
int status_query(struct server_status *status, const struct dialect *dialect,
		 struct sql_connection *sql, const struct deadline *deadline, struct fault *fault);

/*
 * Counts the transactions that were written on a MariaDB replica, and removes them from
 * status->received_gtids. They take the sequence numbers of the primary's next transactions, and
 * must not be mistaken for those. Returns 0 or -ENOMEM.
 */
int status_exclude_errant_mariadb(struct server_status *status);

/* Keeps only the MySQL transactions that originated on that server, or only the others. */
void status_filter_by_uuid(struct gtid_set *set, const char *uuid, bool matching);

/*
 * Like status_exclude_errant_mariadb(), for a MySQL replica. `known` must contain every transaction that
 * this server wrote as a primary.
 */
int status_exclude_errant_mysql(struct server_status *status, const struct gtid_set *known);

/*
 * For a former primary, or a server whose source is one: removes that primary's transactions from
 * status->received_gtids if the server lacks part of `history`, the position of an in-sync node. The cluster
 * has then continued without it, so each of them is in `history` or errant. Only valid with a single primary.
 */
void status_exclude_abandoned_history(struct server_status *status, const struct gtid_set *history);

/*
 * Returns whether the server has received the transactions of `position`, and not different ones
 * with the same sequence numbers.
 */
bool status_has_received(const struct server_status *status, const struct gtid_set *position);

/* Like status_has_received(), for a position given as text. Returns false if the text is invalid. */
bool status_has_received_position_str(const struct server_status *status, const char *position);

/*
 * Returns whether the replica has executed transactions that the primary lacks. The snapshot
 * `primary` must have been taken after `replica`.
 */
bool status_has_errant(const struct server_status *replica, const struct server_status *primary);

/* MySQL: computes the transactions that status_has_errant() detects. Returns 0 or -ENOMEM. */
int status_find_errant(const struct server_status *replica, const struct server_status *primary,
		       struct gtid_set *errant);

/* Returns the number of executed transactions that originated on the MySQL server with that UUID. */
long long status_count_gtids_from_uuid(const struct server_status *status, const char *uuid);

/* Returns whether the appliers are working on several GTID domains without a common order. */
bool status_may_reorder_commits(const struct server_status *status);

/* Returns whether the receiver is reconnecting after an error that needs no change on this node. */
bool status_is_reconnecting(const struct server_status *status);

/*
 * Returns whether MariaDB's applier has executed a statement but could not log it, because a local
 * transaction took its sequence number meanwhile. The position does not include that statement, and
 * an ALTER TABLE is not undone, so resuming replication could execute it twice.
 */
bool status_applied_but_not_binlogged(const struct server_status *status);

/* Returns whether MariaDB's applier has stopped at a GTID conflict, or at another applier's failure. */
bool status_commit_has_failed(const struct server_status *status);

/* Returns whether the applier has stopped at a corrupt or missing table file. */
bool status_has_corruption_error(const struct server_status *status);

/* Returns whether MariaDB's applier has stopped because of a dump of mysql.gtid_slave_pos (slave_pos_table.h). */
bool status_stopped_at_slave_pos_table(const struct server_status *status);

/* The same for MySQL and mysql.slave_worker_info, in which each parallel worker records its commits. */
bool status_stopped_at_worker_table(const struct server_status *status);

/* Returns whether either is the case. A single applier gets past both. */
bool status_stopped_at_applier_table(const struct server_status *status);

/* Returns whether the applier has an error that another attempt would repeat, even on working storage. */
bool status_has_data_error(const struct server_status *status);

/* Returns last_repl_error from the place where it names the table, if it does. */
const char *status_applier_error_summary(const struct server_status *status);

#define AUTO_STATUS CLEANUP(status_release)

/*
 * Converts a snapshot of the server's status to and from the text that the watcher sends to the
 * agent. The text consists of key=value lines (ocf/record.h), so an agent of another release
 * ignores the fields that it does not know.
 */

/* Appends the snapshot, which describes the process `server`. Returns 0 or -ENOMEM. */
int status_print(const struct server_status *status, pid_t server, struct buf *text);

/*
 * Parses into an empty status, which the caller releases even on failure. Returns 0, -ENOMEM or
 * -EINVAL.
 */
int status_parse(struct server_status *status, const char *text, pid_t *ret_server);
