// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/status.h"

#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/fault.h"
#include "base/line.h"
#include "base/num.h"
#include "mysql/server/dialect.h"
#include "mysql/server/sql.h"
#include "ocf/record.h"

#define SQL_GTID_OUT_OF_ORDER 1950 /* ER_GTID_STRICT_OUT_OF_ORDER */
#define SQL_CONNECTION_KILLED 1927
#define SQL_GTID_STATE_ERROR 1942      /* ER_CANNOT_UPDATE_GTID_STATE */
#define SQL_PRIOR_COMMIT_FAILED 1964   /* ER_PRIOR_COMMIT_FAILED, with parallel appliers */
#define SQL_EARLIER_WORKER_FAILED 3030 /* MySQL */
/* MySQL 8 reports IO_ERRNO_SOURCE_FATAL under its own number. */
#define IO_ERRNO_SOURCE_FATAL_MYSQL 13114
/* The status variables of the current and the old semi-synchronous plugins. */
#define SEMISYNC_SOURCE_PREFIX "rpl_semi_sync_@(source|master)_"
#define SEMISYNC_REPLICA_PREFIX "rpl_semi_sync_@(replica|slave)_"

#define STATUS_REQUIRED_FIELD_COUNT 33 /* a watcher of the previous release omits the later ones */

/* Querying and comparing ----------------------------------------------------------------------- */

void status_release(struct server_status *status)
{
	gtid_release(&status->executed_gtids);
	gtid_release(&status->received_gtids);
	gtid_release(&status->logged_gtids);
	gtid_release(&status->slave_pos);
	gtid_release(&status->gtids_from_source);
	gtid_release(&status->purged_gtids);
	binlog_state_release(&status->binlog_state);
}

/* Adds the position to the set, or marks a conflict if they have diverged. */
static int status_merge_gtids(struct server_status *status, struct gtid_set *set, const char *text)
{
	AUTO_GTID struct gtid_set added = GTID_SET_INIT(set->flavour);
	int r = gtid_parse(&added, text);

	if (!r)
		r = gtid_merge(set, &added);
	status->gtids_inconsistent |= r == -ESTALE;
	return r == -ESTALE ? 0 : r;
}

static bool status_has_filter(const struct rows *channels)
{
	static const char *const columns[] = {"Replicate_Do_DB",
					      "Replicate_Ignore_DB",
					      "Replicate_Do_Table",
					      "Replicate_Ignore_Table",
					      "Replicate_Wild_Do_Table",
					      "Replicate_Wild_Ignore_Table",
					      "Replicate_Ignore_Server_Ids",
					      "Replicate_Do_Domain_Ids",
					      "Replicate_Ignore_Domain_Ids"};

	for (size_t i = 0; i < ARRAY_SIZE(columns); i++)
		if (*rows_get_or_empty(channels, 0, columns[i]))
			return true;
	return rows_number(channels, 0, "Skip_Counter", 0) > 0;
}

static void status_read_channel(struct server_status *status, const struct dialect *d,
				const struct rows *rows)
{
	const char *io = rows_get(rows, 0, d->io_running_column);
	const char *error = rows_get_or_empty(rows, 0, "Last_SQL_Error");

	status->has_source = rows_count(rows) > 0;
	status->receiving = rows_is_true(rows, 0, d->io_running_column);
	status->receiver_connecting = io && !status->receiving && strcmp(io, "No") != 0;
	status->applying = rows_is_true(rows, 0, d->sql_running_column);
	status->has_repl_filter = status_has_filter(rows);
	status->has_apply_delay = rows_number(rows, 0, "SQL_Delay", 0) > 0;
	status->lag_s = rows_number(rows, 0, d->lag_column, STATUS_LAG_UNKNOWN);
	status->io_errno = rows_number(rows, 0, "Last_IO_Errno", 0);
	if (status->io_errno == IO_ERRNO_SOURCE_FATAL_MYSQL)
		status->io_errno = IO_ERRNO_SOURCE_FATAL;
	status->sql_errno = rows_number(rows, 0, "Last_SQL_Errno", 0);
	status->source_port = rows_number(rows, 0, d->source_port_column, 0);
	(void)STR_CONCAT(status->source_host, rows_get_or_empty(rows, 0, d->source_host_column));
	(void)STR_CONCAT(status->last_repl_error,
			 *error ? error : rows_get_or_empty(rows, 0, "Last_IO_Error"));
}

/* Returns the row of a status variable; one after the last if there is none. */
static size_t status_find_variable(const struct rows *rows, const char *pattern)
{
	for (size_t i = rows_count(rows); i-- > 0;)
		if (!fnmatch(pattern, rows_get_or_empty(rows, i, "Variable_name"),
			     FNM_EXTMATCH | FNM_CASEFOLD))
			return i;
	return rows_count(rows);
}

static long long status_read_counter(const struct rows *rows, const char *pattern)
{
	return rows_number(rows, status_find_variable(rows, pattern), "Value", 0);
}

static long long status_last_own_gtid_from_source(const struct server_status *status)
{
	const struct gtid_set *set = &status->gtids_from_source;
	uint64_t last = 0;

	for (size_t i = 0; set->flavour == GTID_MYSQL && i < set->range_count; i++)
		if (!strcasecmp(set->ranges[i].uuid_and_tag, status->server_id_or_uuid))
			last = MAX(last, set->ranges[i].to);
	return (long long)(last & GTID_NUMBER_MAX);
}

int status_from_rows(struct server_status *status, const struct dialect *dialect,
		     const struct rows *positions, const struct rows *channels,
		     const struct rows *semisync)
{
	static const char *const histories[] = {"lineage", "executed", "applied"};
	const char *executed = rows_get(positions, 0, "executed");
	const char *applied = rows_get_or_empty(positions, 0, "applied");
	const size_t source_row = status_find_variable(semisync, SEMISYNC_SOURCE_PREFIX "status");
	const size_t replica_row = status_find_variable(semisync, SEMISYNC_REPLICA_PREFIX "status");
	int r;

	*status = (struct server_status){.lag_s = STATUS_LAG_UNKNOWN};
	status->executed_gtids = status->received_gtids = status->slave_pos =
		status->gtids_from_source = status->purged_gtids = GTID_SET_INIT(dialect->flavour);
	if (!executed)
		return -EINVAL;
	(void)STR_CONCAT(status->server_id_or_uuid, rows_get_or_empty(positions, 0, "identity"));
	/* MariaDB 12 also has the stricter modes NO_LOCK and NO_LOCK_NO_ADMIN. */
	status->read_only = rows_is_true(positions, 0, "read_only") ||
			    !fnmatch("NO_LOCK*", rows_get_or_empty(positions, 0, "read_only"), 0);
	status->may_vote = rows_is_true(positions, 0, "settled");
	status->commits_are_durable = rows_is_true(positions, 0, "durable");
	status->delays_redo_writes = rows_is_true(positions, 0, "delays_redo");
	status->syncs_relay_log = rows_is_true(positions, 0, "syncs_relay_log");
	status->may_reorder_domains = rows_is_true(positions, 0, "unordered");
	status->skips_name_resolve = rows_is_true(positions, 0, "skips_names");
	status->max_connections = rows_number(positions, 0, "max_connections", 0);
	status_read_channel(status, dialect, channels);
	status->semisync_source = rows_is_true(semisync, source_row, "Value");
	status->legacy_semisync_plugins =
		strcasestr(rows_get_or_empty(semisync, source_row, "Variable_name"), "master_");
	status->semisync_replica = rows_is_true(semisync, replica_row, "Value");
	status->semisync_clients = status_read_counter(semisync, SEMISYNC_SOURCE_PREFIX "clients");
	status->commits_awaiting_ack =
		status_read_counter(semisync, SEMISYNC_SOURCE_PREFIX "wait_sessions");
	status->acked_commits = status_read_counter(semisync, SEMISYNC_SOURCE_PREFIX "yes_tx");

	r = status_merge_gtids(status, &status->executed_gtids, executed);
	if (!r && dialect->flavour == GTID_MARIADB)
		r = gtid_copy(&status->logged_gtids, &status->executed_gtids);
	if (!r)
		r = status_merge_gtids(status, &status->executed_gtids, applied);
	if (!r)
		r = status_merge_gtids(status, &status->slave_pos, applied);
	if (!r)
		r = gtid_parse(&status->purged_gtids, rows_get_or_empty(positions, 0, "purged"));
	if (!r)
		r = gtid_merge(&status->received_gtids, &status->executed_gtids);
	if (!r)
		r = gtid_merge(&status->gtids_from_source, &status->slave_pos);
	for (size_t i = 0; !r && dialect->flavour == GTID_MARIADB && i < ARRAY_SIZE(histories); i++)
		r = binlog_state_add_text(&status->binlog_state,
					  rows_get_or_empty(positions, 0, histories[i]));
	for (size_t i = 0; !r && i < rows_count(channels); i++) {
		const char *gtids = rows_get_or_empty(channels, i, dialect->received_gtids_column);

		r = status_merge_gtids(status, &status->received_gtids, gtids);
		if (!r)
			r = status_merge_gtids(status, &status->gtids_from_source, gtids);
	}
	status->own_gtid_count = status_count_gtids_from_uuid(status, status->server_id_or_uuid);
	status->last_own_gtid_from_source = status_last_own_gtid_from_source(status);
	return r == -E2BIG ? -EINVAL : r;
}

/*
 * MySQL's status only refers to the last error of a parallel worker, which may follow from another's. An error starts
 * with the transaction's position, which would leave no room for the table. An account that may not read it gets the
 * status as it is.
 */
static void status_query_worker_error(struct server_status *status, struct sql_connection *sql,
				      const struct deadline *deadline)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	struct fault ignored = FAULT_INIT;
	const char *error, *cause;

	(void)sql_query(sql, deadline, &ignored, &rows,
			"SELECT last_error_number AS number, last_error_message AS error "
			"FROM performance_schema.replication_applier_status_by_worker "
			"WHERE channel_name = '' AND last_error_number > 0 "
			"ORDER BY last_error_number = %d, last_error_timestamp",
			SQL_EARLIER_WORKER_FAILED);
	error = rows_get(&rows, 0, "error");
	if (!error)
		return;
	status->sql_errno = rows_number(&rows, 0, "number", status->sql_errno);
	cause = strncmp(error, "Worker ", strlen("Worker ")) ? NULL : strstr(error, "; ");
	(void)snprintf(status->last_repl_error, sizeof(status->last_repl_error), "error %lld: %s",
		       status->sql_errno, cause ? cause + 2 : error);
}

int status_query(struct server_status *status, const struct dialect *dialect,
		 struct sql_connection *sql, const struct deadline *deadline, struct fault *fault)
{
	AUTO_ROWS struct rows positions = ROWS_INIT, channels = ROWS_INIT, semisync = ROWS_INIT;
	int r = sql_query(
		sql, deadline, fault, &positions,
		"%s, @@global.read_only AS read_only, @@global.relay_log_purge AS settled, "
		"@@global.skip_name_resolve AS skips_names, "
		"@@global.sync_relay_log = 1 AS syncs_relay_log, "
		"@@global.max_connections AS max_connections, @@global.sync_binlog = 1 AND "
		"@@global.innodb_flush_log_at_trx_commit IN (1, 3) AS durable, "
		"@@global.innodb_flush_log_at_trx_commit = 0 AS delays_redo",
		dialect->position_query);

	status_release(status);
	if (!r)
		r = sql_query(sql, deadline, fault, &channels, "%s", dialect->replica_status_query);
	if (!strcmp(rows_get_or_empty(&channels, 0, dialect->source_host_column),
		    PLACEHOLDER_SOURCE_HOST))
		rows_release(&channels);
	if (!r)
		r = sql_query(sql, deadline, fault, &semisync, SHOW_STATUS_LIKE, "rpl_semi_sync%");
	if (r)
		return r;
	r = status_from_rows(status, dialect, &positions, &channels, &semisync);
	if (!r && status->sql_errno && dialect->flavour == GTID_MYSQL)
		status_query_worker_error(status, sql, deadline);
	return r ? fault_set(fault, FAULT_GENERIC, r,
			     "cannot parse the replication position of the server") :
		   0;
}

int status_exclude_errant_mariadb(struct server_status *status)
{
	long long self = 0;

	if (!status->has_source || num_parse(status->server_id_or_uuid, 0, UINT32_MAX, &self))
		return 0;
	for (size_t i = 0; i < status->executed_gtids.range_count; i++) {
		const struct gtid_range *last = &status->executed_gtids.ranges[i];
		const uint64_t applied = gtid_last_in_domain(&status->slave_pos, last->domain).to;
		const struct gtid_range received =
			gtid_last_in_domain(&status->gtids_from_source, last->domain);
		/*
		 * A primary that replays this server's former binary logs sends its ID. The applier logs
		 * such a transaction before it updates gtid_slave_pos.
		 */
		const bool being_applied = status->applying && received.server_id == self &&
					   received.to >= last->to;

		if (last->server_id == self && last->to > applied && !being_applied)
			status->errant_count += (long long)((last->to - applied) & UINT32_MAX);
	}
	if (!status->errant_count)
		return 0;
	status->gtids_inconsistent = false;
	return gtid_copy(&status->received_gtids, &status->gtids_from_source);
}

void status_filter_by_uuid(struct gtid_set *set, const char *uuid, bool matching)
{
	size_t kept = 0;

	for (size_t i = 0; i < set->range_count; i++)
		if (matching == !strncasecmp(set->ranges[i].uuid_and_tag, uuid, strlen(uuid)))
			set->ranges[kept++] = set->ranges[i];
	set->range_count = kept;
}

int status_exclude_errant_mysql(struct server_status *status, const struct gtid_set *known)
{
	AUTO_GTID struct gtid_set local = GTID_SET_INIT(GTID_MYSQL);
	int r;

	if (status->executed_gtids.flavour != GTID_MYSQL || !status->has_source)
		return 0;
	r = gtid_subtract(&status->executed_gtids, known, &local);
	if (!r)
		r = gtid_subtract(&local, &status->gtids_from_source, &local);
	status_filter_by_uuid(&local, status->server_id_or_uuid, true);
	status->errant_count = (long long)gtid_count_transactions(&local);
	return r ? r : gtid_subtract(&status->received_gtids, &local, &status->received_gtids);
}

void status_exclude_abandoned_history(struct server_status *status, const struct gtid_set *history)
{
	struct gtid_set *received = &status->received_gtids;
	long long self = 0;
	size_t kept = 0;

	if (status_has_received(status, history))
		return;
	if (status->has_source) {
		received->range_count = 0;
		return;
	}
	/* This may also be a replica whose source was reset, so keep what it has received. */
	if (received->flavour == GTID_MYSQL) {
		status_filter_by_uuid(received, status->server_id_or_uuid, false);
		return;
	}
	if (num_parse(status->server_id_or_uuid, 0, UINT32_MAX, &self))
		return;
	for (size_t i = 0; i < received->range_count; i++)
		if (received->ranges[i].server_id != self)
			received->ranges[kept++] = received->ranges[i];
	received->range_count = kept;
}

bool status_has_received(const struct server_status *status, const struct gtid_set *position)
{
	if (!gtid_contains(&status->received_gtids, position))
		return false;
	for (size_t i = 0; position->flavour == GTID_MARIADB && i < position->range_count; i++) {
		const struct gtid_range *last = &position->ranges[i];
		const uint32_t domain = last->domain, server_id = last->server_id;

		if (gtid_last_in_domain(&status->received_gtids, domain).server_id != server_id &&
		    binlog_state_last_sequence(&status->binlog_state, domain, server_id) < last->to)
			return false;
	}
	return true;
}

bool status_has_received_position_str(const struct server_status *status, const char *position)
{
	AUTO_GTID struct gtid_set set = GTID_SET_INIT(status->received_gtids.flavour);

	return !gtid_parse(&set, position) && status_has_received(status, &set);
}

int status_find_errant(const struct server_status *replica, const struct server_status *primary,
		       struct gtid_set *errant)
{
	const int r = gtid_subtract(&replica->executed_gtids, &primary->executed_gtids, errant);

	/* MySQL sends a transaction before it lists it as executed. */
	status_filter_by_uuid(errant, primary->server_id_or_uuid, false);
	return r;
}

bool status_has_errant(const struct server_status *replica, const struct server_status *primary)
{
	AUTO_GTID struct gtid_set errant = GTID_SET_INIT(GTID_MYSQL);

	if (replica->executed_gtids.flavour == GTID_MYSQL)
		return status_find_errant(replica, primary, &errant) || errant.range_count;
	/*
	 * A restored former primary reuses GTIDs with its own server ID, so comparing the histories
	 * can miss its local writes; replica->errant_count reveals them.
	 */
	return (replica->errant_count && !replica->applying) ||
	       !status_has_received(primary, &replica->executed_gtids) ||
	       binlog_state_has_errant(&replica->binlog_state, &primary->binlog_state);
}

long long status_count_gtids_from_uuid(const struct server_status *status, const char *uuid)
{
	const struct gtid_set *executed = &status->executed_gtids;
	uint64_t count = 0;

	for (size_t i = 0; executed->flavour == GTID_MYSQL && i < executed->range_count; i++) {
		const struct gtid_range *range = &executed->ranges[i];

		if (!strncasecmp(range->uuid_and_tag, uuid, strlen(uuid)))
			count += range->to - range->from + 1;
	}
	return (long long)(count & GTID_NUMBER_MAX);
}

bool status_stopped_at_slave_pos_table(const struct server_status *status)
{
	static const char no_such_table[] = ": 1146:";
	const long long error = status->sql_errno;

	if (error == SQL_GTID_STATE_ERROR)
		return strstr(status->last_repl_error, no_such_table);
	/* The server shows only the last worker's error, which may be that of the dump's next statement. */
	return (error == SQL_PRIOR_COMMIT_FAILED || error == SQL_CONNECTION_KILLED) &&
	       strstr(status->last_repl_error, " `gtid_slave_pos`");
}

bool status_stopped_at_worker_table(const struct server_status *status)
{
	return status->sql_errno &&
	       (strstr(status->last_repl_error, "Table 'mysql.slave_worker_info' doesn't exist") ||
		strstr(status->last_repl_error, " on table mysql.slave_worker_info;"));
}

bool status_stopped_at_applier_table(const struct server_status *status)
{
	return status_stopped_at_slave_pos_table(status) || status_stopped_at_worker_table(status);
}

bool status_has_data_error(const struct server_status *status)
{
	static const long long temporary[] = {
		SQL_LOCK_TIMEOUT_ERROR,
		SQL_DEADLOCK,
		SQL_CONNECTION_KILLED,
		1317,  /* query interrupted */
		1594,  /* MariaDB: cannot read the relay log */
		1756,  /* MySQL: the parallel applier was stopped within a transaction */
		1792,  /* read-only transaction */
		13121, /* MySQL: cannot read the relay log */
		13124, /* MySQL: cannot find the relay log, as after a restore */
	};

	for (size_t i = 0; i < ARRAY_SIZE(temporary); i++)
		if (status->sql_errno == temporary[i])
			return false;
	return status->sql_errno && !sql_is_storage_error(status->sql_errno) &&
	       !status_stopped_at_applier_table(status);
}

const char *status_applier_error_summary(const struct server_status *status)
{
	const char *table = strstr(status->last_repl_error, "event on table ");

	return table ? table + strlen("event on ") : status->last_repl_error;
}

bool status_applied_but_not_binlogged(const struct server_status *status)
{
	/* The check before execution has the same number, but not this prefix of a failed query. */
	static const char executed[] = "Error '";

	return (status->sql_errno == SQL_GTID_OUT_OF_ORDER ||
		(status->sql_errno == SQL_PRIOR_COMMIT_FAILED && status->errant_count)) &&
	       !strncmp(status->last_repl_error, executed, sizeof(executed) - 1);
}

bool status_commit_has_failed(const struct server_status *status)
{
	return status->sql_errno == SQL_GTID_OUT_OF_ORDER ||
	       status->sql_errno == SQL_PRIOR_COMMIT_FAILED;
}

bool status_has_corruption_error(const struct server_status *status)
{
	static const long long corruption[] = {
		126,  /* HA_ERR_CRASHED */
		127,  /* HA_ERR_WRONG_IN_RECORD */
		144,  /* HA_ERR_CRASHED_ON_REPAIR */
		145,  /* HA_ERR_CRASHED_ON_USAGE */
		180,  /* HA_ERR_INDEX_CORRUPT */
		1034, /* ER_NOT_KEYFILE */
		1194, /* ER_CRASHED_ON_USAGE */
		1195, /* ER_CRASHED_ON_REPAIR */
		1712, /* ER_INDEX_CORRUPT */
		1812, /* ER_TABLESPACE_MISSING */
		1877, /* ER_TABLE_CORRUPT */
		1932, /* MariaDB: ER_NO_SUCH_TABLE_IN_ENGINE */
	};

	for (size_t i = 0; i < ARRAY_SIZE(corruption); i++)
		if (status->sql_errno == corruption[i])
			return true;
	return false;
}

bool status_may_reorder_commits(const struct server_status *status)
{
	return status->may_reorder_domains && status->applying &&
	       status->received_gtids.range_count > 1;
}

bool status_is_reconnecting(const struct server_status *status)
{
	/* No error yet, too many connections, and network errors. */
	static const long long transient[] = {0,    1040, 1158, 1159, 1160, 1161,
					      2002, 2003, 2005, 2006, 2013};

	for (size_t i = 0; status->receiver_connecting && i < ARRAY_SIZE(transient); i++)
		if (status->io_errno == transient[i])
			return true;
	return false;
}

const char *login_problem_text(enum local_login login)
{
	if (login == LOGIN_AS_SERVER_USER)
		return "the database account of the agent is denied, so it uses the account of the server process: restore the account, or set sql_option_file";
	return "the database account of the agent is denied, so no failover is possible: restore the account, or set sql_option_file";
}

/* The text form -------------------------------------------------------------------------------- */

enum status_field_type {
	FIELD_TYPE_BOOL,
	FIELD_TYPE_NUMBER,
	FIELD_TYPE_TEXT,
	FIELD_TYPE_GTID_SET,
	FIELD_TYPE_BINLOG_STATE
};

/* The keys are part of the protocol, so a member that is renamed needs STATUS_FIELD_WITH_KEY. */
#define STATUS_FIELD_WITH_KEY(kind, member, key)                                                   \
	{                                                                                          \
		key, kind, offsetof(struct server_status, member),                                 \
			sizeof(((struct server_status *)0)->member)                                \
	}
#define STATUS_FIELD(kind, member) STATUS_FIELD_WITH_KEY(kind, member, #member)

static const struct status_field {
	const char *record_key;
	enum status_field_type kind;
	size_t offset, size;
} status_fields[] = {
	STATUS_FIELD(FIELD_TYPE_BOOL, read_only),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, may_vote, "settled"),
	STATUS_FIELD(FIELD_TYPE_BOOL, has_source),
	STATUS_FIELD(FIELD_TYPE_BOOL, receiving),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, receiver_connecting, "connecting"),
	STATUS_FIELD(FIELD_TYPE_BOOL, applying),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, semisync_source, "semi_writer"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, semisync_replica, "semi_replica"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, legacy_semisync_plugins, "semi_old"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, gtids_inconsistent, "conflict"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, repl_state_stale, "outdated"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_NUMBER, semisync_clients, "semi_clients"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_NUMBER, commits_awaiting_ack, "semi_waiting"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_NUMBER, lag_s, "lag"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_NUMBER, io_errno, "io_error"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_NUMBER, sql_errno, "sql_error"),
	STATUS_FIELD(FIELD_TYPE_NUMBER, source_port),
	STATUS_FIELD(FIELD_TYPE_TEXT, source_host),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_TEXT, last_repl_error, "error"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_GTID_SET, executed_gtids, "executed"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_GTID_SET, received_gtids, "received"),
	STATUS_FIELD(FIELD_TYPE_BINLOG_STATE, binlog_state),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, commits_are_durable, "durable"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, max_connections_reached, "saturated"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, primary_reports_not_writable, "no_primary"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, applier_stalled, "blocked"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_NUMBER, acked_commits, "semi_acked"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_NUMBER, own_gtid_count, "own"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_NUMBER, errant_count, "errant"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_TEXT, copy_error, "copy"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_NUMBER, watcher_config_hash, "peers_hash"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, has_repl_filter, "filtered"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, has_apply_delay, "delayed"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_NUMBER, primary_problem, "problem"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, freeze_sync_set, "hold"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, must_step_down, "step_down"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, may_reorder_domains, "unordered"),
	STATUS_FIELD_WITH_KEY(FIELD_TYPE_BOOL, primary_reports_writable, "live_primary"),
	STATUS_FIELD(FIELD_TYPE_NUMBER, source_silent_ms),
	STATUS_FIELD(FIELD_TYPE_BOOL, connection_is_silent),
	STATUS_FIELD(FIELD_TYPE_NUMBER, last_own_gtid_from_source),
	STATUS_FIELD(FIELD_TYPE_BOOL, skips_name_resolve),
	STATUS_FIELD(FIELD_TYPE_NUMBER, login),
	STATUS_FIELD(FIELD_TYPE_TEXT, setting_problem),
	STATUS_FIELD(FIELD_TYPE_BOOL, syncs_relay_log),
	STATUS_FIELD(FIELD_TYPE_BOOL, no_other_server_reported),
	STATUS_FIELD(FIELD_TYPE_GTID_SET, logged_gtids),
	STATUS_FIELD(FIELD_TYPE_TEXT, server_id_or_uuid),
	STATUS_FIELD(FIELD_TYPE_NUMBER, quorum_unconfirmed_at_ms),
};

static void status_print_field(enum status_field_type kind, const void *member, struct buf *text)
{
	switch (kind) {
	case FIELD_TYPE_BOOL:
		buf_addf(text, "%d", *(const bool *)member);
		break;
	case FIELD_TYPE_NUMBER:
		buf_addf(text, "%lld", *(const long long *)member);
		break;
	case FIELD_TYPE_TEXT:
		buf_adds(text, member);
		break;
	case FIELD_TYPE_GTID_SET:
		gtid_print(member, text);
		break;
	case FIELD_TYPE_BINLOG_STATE:
		binlog_state_print_common(member, member, text);
		break;
	}
}

int status_print(const struct server_status *status, pid_t server, struct buf *text)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	int r = 0;

	buf_addf(text, "server=%d\nmysql=%d\n", server,
		 status->executed_gtids.flavour == GTID_MYSQL);
	for (size_t i = 0; !r && i < ARRAY_SIZE(status_fields); i++) {
		const struct status_field *field = &status_fields[i];
		AUTO_BUF struct buf value = BUF_INIT;

		status_print_field(field->kind, (const char *)status + field->offset, &value);
		r = buf_error(&value) ? -ENOMEM :
					record_set(&record, field->record_key, value.data);
	}
	return r ? r : record_format_kv(&record, text);
}

static int status_parse_field(const struct status_field *field, void *member, const char *value)
{
	long long flag = 0;

	switch (field->kind) {
	case FIELD_TYPE_BOOL:
		if (num_parse(value, 0, 1, &flag))
			return -EINVAL;
		*(bool *)member = flag;
		return 0;
	case FIELD_TYPE_NUMBER:
		return num_parse(value, LLONG_MIN, LLONG_MAX, member);
	case FIELD_TYPE_TEXT:
		return (size_t)snprintf(member, field->size, "%s", value) < field->size ? 0 :
											  -EINVAL;
	case FIELD_TYPE_GTID_SET:
		return gtid_parse(member, value);
	case FIELD_TYPE_BINLOG_STATE:
		return binlog_state_add_text(member, value);
	}
	return -EINVAL;
}

int status_parse(struct server_status *status, const char *text, pid_t *ret_server)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	long long server = 0, mysql = 0;
	int r = record_parse_kv(&record, text, strlen(text));

	if (r)
		return r;
	if (record_get_number(&record, "server", 0, INT_MAX, &server) ||
	    record_get_number(&record, "mysql", 0, 1, &mysql))
		return -EINVAL;
	status->executed_gtids.flavour = status->received_gtids.flavour = mysql ? GTID_MYSQL :
										  GTID_MARIADB;
	for (size_t i = 0; !r && i < ARRAY_SIZE(status_fields); i++) {
		const struct status_field *field = &status_fields[i];
		const char *value = record_get(&record, field->record_key);

		if (value)
			r = status_parse_field(field, (char *)status + field->offset, value);
		else if (i < STATUS_REQUIRED_FIELD_COUNT)
			r = -EINVAL;
	}
	*ret_server = (pid_t)server;
	return r == -ENOMEM ? r : r ? -EINVAL : 0;
}
