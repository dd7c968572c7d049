/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The statements, options and sequences in which MariaDB and MySQL differ, as const tables.
 *
 * MariaDB 10.5 and later keeps SLAVE and MASTER. MySQL 8.0.26 and later has REPLICA and SOURCE, 8.4
 * only these. The variables of its semi-synchronous replication are named after the loaded plugin.
 * The texts of a process list are never parsed.
 *
 * Source: mariadb.com/kb/en/replication-statements, dev.mysql.com/doc/refman/8.4/en/replication.
 */
#pragma once

#include "mysql/server/gtid.h"

struct buf;
struct fault;
struct server_start_options;
struct sql_session;

/* Without this clause, a MySQL statement affects every channel. */
#define FOR_DEFAULT_CHANNEL " FOR CHANNEL ''"

/* For a session that began while set_new_sessions_read_only() was in effect, such as the agent's own. */
#define ALLOW_SESSION_WRITES "SET SESSION TRANSACTION READ WRITE"

struct dialect {
	enum gtid_flavour flavour;
	int mysql_version_for_defaults; /* 9 for MySQL 9 and later, whose defaults differ; otherwise 0 */
	const char *const *server_options; /* for every start; ends with NULL */
	/* Authentication plugins that are allowed when logging in to another node. */
	const char *allowed_auth_plugins;
	const char *position_query;	      /* columns: executed, applied, lineage, identity */
	const char *logged_position_variable; /* the end of the binary log, as GTIDs */
	/* Columns: db, name, definer, status, charset, collation_name. */
	const char *scheduler_events_query;
	const char *replica_status_query;      /* the default channel; no row without a source */
	const char *all_channels_status_query; /* one row per channel */
	const char *connected_replicas_query;  /* with the column Host */
	const char *start_replica, *start_sql_thread, *start_io_thread, *stop_io_thread,
		*stop_replica, *reset_replica_all;
	const char *stop_named_channel;	      /* followed by the name as a string */
	const char *applier_threads_variable; /* with 0, the applier has no parallel workers */
	const char *set_gtid_history; /* followed by a string; the binary log must be empty */
	const char *client_program;
	const char *gtid_wait_function; /* (position, seconds); returns 0 once it is applied */
	const char *disable_writes, *enable_writes;
	bool privilege_bypasses_read_only; /* root can write after `disable_writes` */
	const char *semisync_source_prefix, *semisync_replica_prefix; /* of variable names */
	/* For the commit probe: an InnoDB system table, and statements for a key that no real row has. */
	const char *commit_probe_table, *commit_probe_insert, *commit_probe_delete;
	/* Its first row has Slave_received_heartbeats and Slave_heartbeat_period of the default channel. */
	const char *heartbeats_query;
	/* Columns: step, number and, if the server has domains, domain; see set_dual_primary_id(). */
	const char *dual_primary_id_query;
	/* `change_source` precedes options that start with `source_option_prefix`; `channel_clause` ends it. */
	const char *change_source, *source_option_prefix, *channel_clause;
	const char *follow_by_gtid_options; /* of that statement */
	/* Names of columns in the result of the `replica_status_query` statement. */
	const char *source_host_column, *source_port_column, *io_running_column,
		*sql_running_column, *lag_column, *received_gtids_column, *io_state_column,
		*read_position_column, *channel_name_column;
	const char *replica_identity_column; /* in the result of `connected_replicas_query` */

	/* Add to the server's command line, before and after the administrator's options. The first may be NULL. */
	void (*add_default_options)(struct buf *args, const struct server_start_options *plan);
	void (*add_required_options)(struct buf *args, const struct server_start_options *plan);

	/* The sequences return the result of sql_query(). */

	/* Makes commits wait without a time limit for one acknowledgement, once that is enabled. */
	int (*configure_semisync)(const struct sql_session *session, const struct dialect *dialect);
	/* Prepares the session for `commit_probe_insert`, so that a backup's lock makes the probe fail. */
	int (*begin_commit_probe)(const struct sql_session *session);
	/* Makes the transactions of new sessions read-only or writable. */
	int (*set_new_sessions_read_only)(const struct sql_session *session, bool read_only);
	/* Keeps the keys and GTIDs of primary `id` (1 or 2) apart from those of the other one. */
	int (*set_dual_primary_id)(const struct sql_session *session, int id);
	/* Logs a gap in the GTID history, so that the server refuses a replica at the position `lost`. */
	int (*create_gtid_gap)(const struct sql_session *session, const struct gtid_set *lost,
			       bool has_source);
};

extern const struct dialect dialect_mariadb, dialect_mysql_9, dialect_mysql_8,
	dialect_mysql_legacy_plugins;

/*
 * Selects the dialect for a version ("10.11.19-MariaDB-log", "8.4.3"). Returns 0, or -EINVAL with
 * the fault set if the server is unsupported.
 */
int dialect_choose(const char *version, struct fault *fault, const struct dialect **ret_dialect);

const struct dialect *dialect_for_semisync_plugins(const struct dialect *dialect, bool old);

/* Returns the statement that shows the end of the binary log, which MySQL 8.2 renamed. */
const char *dialect_binlog_status_query(const struct dialect *dialect, const char *version);

/* Returns whether a server error means that the account lacks a privilege for the statement. */
bool dialect_is_privilege_error(unsigned error);
