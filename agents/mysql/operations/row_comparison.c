// SPDX-License-Identifier: BSD-3-Clause
/*
 * Compares rows of a replica with the primary's, while that keeps accepting writes.
 *
 * replication_user cannot read tables, so the replica sends each selection of rows to the primary's
 * watcher (watcher/checksums.c). A child of that computes the checksum in a consistent snapshot, which takes no
 * row locks, and returns it with the snapshot's position. The replica later replicates up to exactly
 * that position, and computes its own. A table that no snapshot covers is locked for each selection.
 *
 * MariaDB's position of a snapshot can include a transaction that the snapshot lacks, if that has also used an Aria
 * table. A difference therefore counts only after a second snapshot, which is taken while the table is locked.
 *
 * The first answers are collected before the flashback, so a primary that gives none leaves the data as it is.
 */

#include "mysql/operations/rollback.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/param.h>

#include "base/line.h"
#include "base/num.h"
#include "mysql/operations/operations.h"
#include "mysql/watcher_client.h"

#define MESSAGE_FORMAT_VERSION "1"
#define MESSAGE_ID "id" /* an answer repeats that of its request */
#define MESSAGE_SENDER "node"
#define MESSAGE_RECEIPT "receipt" /* the request is being worked on, and its answer follows */
#define MESSAGE_MIN_POSITION "min_position" /* the replica cannot return to an earlier one */
#define MESSAGE_EXACT "exact" /* the snapshot must be taken while the table is locked */
#define MESSAGE_EQUAL "equal" /* it asks for no checksum; see row_comparison_report_equal() */
#define MESSAGE_POSITION "position"
#define MESSAGE_CHECKSUM "checksum"
#define MESSAGE_ERROR "error"
#define MESSAGE_BUSY "busy" /* the error ends with a client's transaction or statement */

#define RECEIPT_TIMEOUT_MS 20000 /* includes a monitor's restart of the primary's watcher */
#define REQUEST_REPEAT_INTERVAL_MS 2000
#define ANSWER_TIMEOUT_MS (2000LL * ROW_CHECKSUM_TIMEOUT_S)
#define NEXT_REQUEST_TIMEOUT_MS 1000
#define RECEIVER_RECONNECT_TIMEOUT_MS 20000
#define POSITION_POLL_INTERVAL_MS 20
#define TABLE_LOCK_TIMEOUT_S 20
#define SNAPSHOT_LOCK_TIMEOUT_S 1 /* a waiting lock holds up the writers of an InnoDB table */
#define BUSY_PAUSE_MIN_MS 1000
#define BUSY_PAUSE_MAX_MS 30000
#define BUSY_TIMEOUT_MS 300000 /* in each attempt of a verification */

/* Returns whether `own` is ahead of `position`; on MariaDB, in one of that position's domains. */
static bool has_passed(const struct gtid_set *own, const struct gtid_set *position)
{
	if (own->flavour == GTID_MYSQL)
		return !gtid_contains(position, own);
	for (size_t i = 0; i < position->range_count; i++)
		if (gtid_last_in_domain(own, position->ranges[i].domain).to >
		    position->ranges[i].to)
			return true;
	return false;
}

/* The replica's requests ----------------------------------------------------------------------- */

/* Skips the answers to earlier requests, whose sender has given up. */
static int await_message(struct context *ctx, const char *id, struct record *message)
{
	const struct deadline until = deadline_capped(&ctx->deadline, REQUEST_REPEAT_INTERVAL_MS);
	int r;

	do
		r = watcher_client_take_checksum(ctx, CHECKSUM_ANSWER, &until, message);
	while (!r && strcmp(record_get(message, MESSAGE_ID) ?: "", id) != 0);
	return r;
}

/* Returns 0, or without a fault -ENOMEM, or -ENOMSG if no answer comes or the primary is gone. */
static int ask_primary(struct context *ctx, const struct record *request, struct record *answer)
{
	struct deadline limit = deadline_capped(&ctx->deadline, RECEIPT_TIMEOUT_MS);
	bool received = false;
	int unsent = 0;

	/* A watcher that has just started needs a moment to connect to Corosync. */
	while (!deadline_passed(&limit) && unsent < 2) {
		int r = received ? 0 :
				   watcher_client_send_checksum(ctx, CHECKSUM_REQUEST,
								ctx->repl.primary, request);

		unsent += r != 0;
		r = await_message(ctx, record_get(request, MESSAGE_ID), answer);
		if (r == -ENOMSG && context_remote_primary_writable(ctx))
			continue;
		if (r || !record_get(answer, MESSAGE_RECEIPT))
			return r;
		received = true;
		limit = deadline_capped(&ctx->deadline, ANSWER_TIMEOUT_MS);
	}
	return -ENOMSG;
}

static int store_answer(struct context *ctx, const struct record *answer,
			struct row_selection *selection)
{
	const char *position = record_get(answer, MESSAGE_POSITION);
	const char *checksum = record_get(answer, MESSAGE_CHECKSUM);

	gtid_release(&selection->position);
	selection->position = GTID_SET_INIT(ctx->dialect->flavour);
	if (!position || !checksum || !*checksum || gtid_parse(&selection->position, position))
		return context_fail(ctx, record_get(answer, MESSAGE_BUSY) ? -EBUSY : -EREMOTEIO,
				    "primary %s cannot check the rows of %.64s: %.120s",
				    ctx->repl.primary,
				    record_get(&selection->rows, SELECTION_TABLE) ?: "its catalog",
				    record_get(answer, MESSAGE_ERROR) ?: "its answer is malformed");
	(void)STR_CONCAT(selection->checksum, checksum);
	return 0;
}

static int request_checksum(struct context *ctx, const char *min_position,
			    struct row_selection *selection)
{
	AUTO_RECORD struct record answer = RECORD_INIT;
	struct record *request = &selection->rows;
	char id[24];
	int r;

	(void)num_format((unsigned long long)clock_ns(CLOCK_REALTIME), id);
	if (record_set(request, RECORD_VERSION_KEY, MESSAGE_FORMAT_VERSION) ||
	    record_set(request, MESSAGE_ID, id) ||
	    record_set(request, MESSAGE_MIN_POSITION, min_position) ||
	    record_set(request, MESSAGE_SENDER, ctx->local_node))
		return fault_no_memory(ctx->fault);
	r = ask_primary(ctx, request, &answer);
	if (!r)
		return store_answer(ctx, &answer, selection);
	if (r == -ENOMEM)
		return fault_no_memory(ctx->fault);
	if (!context_remote_primary_writable(ctx))
		return context_fail(ctx, -EAGAIN, "primary %s is not available", ctx->repl.primary);
	return context_fail(
		ctx, -ENOMSG,
		"primary %s does not check the rows: its watcher is not running, or is from an earlier release",
		ctx->repl.primary);
}

/* A busy table proves no difference. The pauses grow, because each attempt holds up its writers. */
static int request_checksum_until_free(struct context *ctx, const char *min_position,
				       struct row_selection *selection)
{
	const struct deadline limit = deadline_capped(&ctx->deadline, BUSY_TIMEOUT_MS);

	for (int pause_ms = BUSY_PAUSE_MIN_MS;; pause_ms = MIN(2 * pause_ms, BUSY_PAUSE_MAX_MS)) {
		const int r = request_checksum(ctx, min_position, selection);

		if (r != -EBUSY)
			return r;
		if (deadline_left_ms(&limit) <= pause_ms)
			return -EREMOTEIO;
		context_log_and_clear_fault(ctx, LOG_INFO);
		(void)poll(NULL, 0, pause_ms);
	}
}

static int request_selection(struct context *ctx, const struct gtid_set *common,
			     struct row_selection *selection)
{
	AUTO_FREE char *min_position = gtid_text(common);
	const int r = min_position ? request_checksum_until_free(ctx, min_position, selection) :
				     fault_no_memory(ctx->fault);

	if (r || !has_passed(common, &selection->position))
		return r;
	return context_fail(ctx, -EAGAIN,
			    "primary %s has not completed the commits that this node holds",
			    ctx->repl.primary);
}

int row_comparison_request(struct context *ctx, const struct gtid_set *common,
			   struct touched_rows *touched)
{
	/* A start that takes over a repair has not launched the watcher yet. */
	int r = watcher_client_ensure_running(ctx->call);

	for (size_t i = 0; !r && i < touched->selection_count; i++)
		r = request_selection(ctx, common, &touched->selections[i]);
	return r;
}

void row_comparison_report_equal(struct context *ctx)
{
	struct row_selection report = {.rows = RECORD_INIT};

	if (record_set(&report.rows, MESSAGE_EQUAL, "yes") || request_checksum(ctx, "", &report))
		context_log_and_clear_fault(ctx, LOG_WARNING);
	record_release(&report.rows);
	gtid_release(&report.position);
}

/* The replica's comparison --------------------------------------------------------------------- */

/*
 * Waits until the applier stops, which it does at the position or at an error. Gives up if the receiver
 * is disconnected while the applier has nothing to do.
 */
static int await_applier_stop(struct context *ctx)
{
	struct deadline reconnect = deadline_in(RECEIVER_RECONNECT_TIMEOUT_MS);
	int r = context_read_server_status(ctx);

	while (!r && ctx->status.applying && !deadline_passed(&reconnect)) {
		(void)poll(NULL, 0, POSITION_POLL_INTERVAL_MS);
		r = context_read_server_status(ctx);
		if (ctx->status.receiving || replica_unapplied_count(ctx))
			reconnect = deadline_in(RECEIVER_RECONNECT_TIMEOUT_MS);
	}
	return r;
}

/* The server accepts transactions with its own server_id only as a semi-synchronous replica. */
static bool needs_own_transactions(const struct context *ctx, const struct server_status *primary)
{
	long long self = 0;

	return !num_parse(ctx->status.server_id_or_uuid, 0, UINT32_MAX, &self) &&
	       binlog_state_lacks_server_gtids(&ctx->status.binlog_state, &primary->binlog_state,
					       (uint32_t)self);
}

static int start_replication_until(struct context *ctx, const struct gtid_set *position)
{
	AUTO_FREE char *text = gtid_text(position);

	if (!text)
		return fault_no_memory(ctx->fault);
	if (position->flavour == GTID_MARIADB)
		return context_execute(ctx, "START SLAVE UNTIL master_gtid_pos='%s'", text);
	return context_execute(ctx, "START REPLICA UNTIL SQL_AFTER_GTIDS='%s'" FOR_DEFAULT_CHANNEL,
			       text);
}

int row_comparison_replicate_until(struct context *ctx, const struct server_status *primary,
				   const struct gtid_set *position)
{
	char error[sizeof(ctx->status.last_repl_error)];
	int r;

	if (gtid_contains(&ctx->status.executed_gtids, position))
		return 0;
	r = replica_set_semisync(ctx, needs_own_transactions(ctx, primary));
	if (!r)
		r = start_replication_until(ctx, position);
	if (!r)
		r = await_applier_stop(ctx);
	(void)STR_CONCAT(error, ctx->status.last_repl_error);
	if (!r)
		r = replica_stop_replication(ctx);
	if (r || gtid_contains(&ctx->status.executed_gtids, position))
		return r;
	return context_fail(ctx, -EIO, "replication has stopped before the rows were compared: %s",
			    error);
}

static int compare_selection(struct context *ctx, const struct server_status *primary,
			     const struct row_selection *selection)
{
	const bool is_catalog = record_get(&selection->rows, SELECTION_CATALOG);
	char checksum[ROW_CHECKSUM_TEXT_MAX];
	int r = row_comparison_replicate_until(ctx, primary, &selection->position);

	if (!r)
		r = is_catalog ? catalog_checksum(ctx, checksum) :
				 row_selection_checksum(ctx, &selection->rows, checksum);
	if (!r)
		r = context_read_server_status(ctx);
	if (r)
		return r;
	if (ctx->status.errant_count ||
	    has_passed(&ctx->status.executed_gtids, &selection->position))
		return context_fail(ctx, -EIO,
				    "the server has executed other transactions meanwhile");
	if (!strcmp(checksum, selection->checksum))
		return 0;
	if (is_catalog)
		return context_fail(ctx, ROWS_DIFFER,
				    "definitions or accounts differ from those on %s",
				    ctx->repl.primary);
	return context_fail(ctx, ROWS_DIFFER, "rows of %.64s.%.64s differ from those on %s",
			    record_get(&selection->rows, SELECTION_DATABASE),
			    record_get(&selection->rows, SELECTION_TABLE), ctx->repl.primary);
}

static bool position_may_be_inexact(const struct row_selection *selection)
{
	return selection->position.flavour == GTID_MARIADB &&
	       !record_get(&selection->rows, SELECTION_CATALOG) &&
	       !record_get(&selection->rows, SELECTION_LOCK);
}

/* The second snapshots come last, because the replica cannot return from them to the first. */
int row_comparison_verify(struct context *ctx, const struct server_status *primary,
			  struct touched_rows *touched)
{
	int r = 0;

	for (size_t i = 0; !r && i < touched->selection_count; i++) {
		struct row_selection *selection = &touched->selections[i];

		r = compare_selection(ctx, primary, selection);
		if (r == ROWS_DIFFER && position_may_be_inexact(selection)) {
			fault_prepend(ctx->fault, "a second comparison is needed: ");
			context_log_and_clear_fault(ctx, LOG_INFO);
			r = record_set(&selection->rows, MESSAGE_EXACT, "yes") ?
				    fault_no_memory(ctx->fault) :
				    0;
		}
	}
	for (size_t i = 0; !r && i < touched->selection_count; i++) {
		struct row_selection *selection = &touched->selections[i];

		if (!record_get(&selection->rows, MESSAGE_EXACT))
			continue;
		r = request_selection(ctx, &ctx->status.executed_gtids, selection);
		if (!r)
			r = compare_selection(ctx, primary, selection);
	}
	return r;
}

/* The primary's answers ------------------------------------------------------------------------ */

#define START_SNAPSHOT "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY"

static void print_requested_table(const struct record *request, struct buf *name)
{
	table_name_print(name, record_get(request, SELECTION_DATABASE) ?: "",
			 record_get(request, SELECTION_TABLE) ?: "");
}

static int begin_mariadb_snapshot(struct context *ctx, struct rows *snapshot)
{
	AUTO_ROWS struct rows log = ROWS_INIT;
	AUTO_BUF struct buf file = BUF_INIT;
	int r = context_execute(ctx, START_SNAPSHOT);

	if (!r) /* the file, then the offset */
		r = context_query(ctx, &log, "SHOW STATUS LIKE 'Binlog_snapshot_%%'");
	sql_quote(&file, rows_get_or_empty(&log, 0, "Value"));
	if (!r)
		r = context_query(ctx, snapshot, "SELECT BINLOG_GTID_POS(%s, %lld) AS position",
				  file.data, rows_number(&log, 1, "Value", 0));
	if (!r && !rows_get(snapshot, 0, "position"))
		r = context_fail(ctx, -ENODATA, "the position of its snapshot is unknown");
	return r;
}

/* Returns -EBUSY if clients keep the table in use for `timeout_s`. */
static int lock_table(struct context *ctx, const char *table, int timeout_s)
{
	int r = context_execute(ctx, "SET lock_wait_timeout=%d", timeout_s);

	if (!r)
		r = context_execute(ctx, "LOCK TABLES %s READ", table);
	return r == -EREMOTEIO && sql_error_number(ctx->sql) == SQL_LOCK_TIMEOUT_ERROR ? -EBUSY : r;
}

/*
 * A second session locks the table while the snapshot is taken, so the position is exact for that table, which the
 * column `only_table` names. MySQL has no other way to find the position.
 */
static int begin_locked_snapshot(struct context *ctx, const char *table, struct rows *snapshot)
{
	struct sql_connection *reader = TAKE_PTR(ctx->sql);
	AUTO_BUF struct buf quoted = BUF_INIT;
	int r;

	sql_quote(&quoted, table);
	r = buf_error(&quoted) ? fault_no_memory(ctx->fault) :
				 context_connect(ctx, sql_server_pid(reader));
	if (!r)
		r = row_selection_prepare_session(ctx);
	if (!r)
		r = lock_table(ctx, table, SNAPSHOT_LOCK_TIMEOUT_S);
	if (!r)
		r = sql_query(reader, &ctx->deadline, ctx->fault, NULL, START_SNAPSHOT);
	if (!r)
		r = context_query(ctx, snapshot, "SELECT @@global.%s AS position, %s AS only_table",
				  ctx->dialect->logged_position_variable, quoted.data);
	sql_close(&ctx->sql);
	ctx->sql = reader;
	return r;
}

/* Starts a transaction with a consistent snapshot of at least that table, and reads its position. */
static int begin_snapshot(struct context *ctx, const struct record *request, const char *table,
			  struct rows *snapshot)
{
	int r = context_execute(ctx, "ROLLBACK");

	if (!r)
		r = context_execute(ctx, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
	if (!r)
		r = ctx->dialect->flavour == GTID_MARIADB && !record_get(request, MESSAGE_EXACT) ?
			    begin_mariadb_snapshot(ctx, snapshot) :
			    begin_locked_snapshot(ctx, table, snapshot);
	return r ? r : context_execute(ctx, "SAVEPOINT unlocked");
}

/* Another replica's requests may have kept the snapshot since before this one stopped replicating. */
static bool snapshot_is_usable(const struct context *ctx, const struct rows *snapshot,
			       const struct record *request, const char *table)
{
	AUTO_GTID struct gtid_set position = GTID_SET_INIT(ctx->dialect->flavour),
				  minimum = GTID_SET_INIT(ctx->dialect->flavour);
	const char *only_table = rows_get(snapshot, 0, "only_table");

	return rows_count(snapshot) &&
	       (only_table ? !strcmp(only_table, table) : !record_get(request, MESSAGE_EXACT)) &&
	       !gtid_parse(&position, rows_get_or_empty(snapshot, 0, "position")) &&
	       !gtid_parse(&minimum, record_get(request, MESSAGE_MIN_POSITION) ?: "") &&
	       !has_passed(&minimum, &position);
}

/* Answers share a snapshot, because finding its position reads a binary log or takes a lock. */
static int checksum_in_snapshot(struct context *ctx, const struct record *request,
				struct rows *snapshot, char checksum[ROW_CHECKSUM_TEXT_MAX])
{
	AUTO_BUF struct buf table = BUF_INIT;
	int r;

	print_requested_table(request, &table);
	r = buf_error(&table) ? fault_no_memory(ctx->fault) : 0;
	if (!r && !snapshot_is_usable(ctx, snapshot, request, table.data))
		r = begin_snapshot(ctx, request, table.data, snapshot);
	if (!r)
		r = row_selection_checksum(ctx, request, checksum);
	/* This releases the metadata lock, which would hold up a schema change. */
	return r ? r : context_execute(ctx, "ROLLBACK TO SAVEPOINT unlocked");
}

static int query_position(struct context *ctx, struct rows *position)
{
	return context_query(ctx, position, "SELECT @@global.%s AS position",
			     ctx->dialect->logged_position_variable);
}

/* While the table is locked, it holds exactly the changes that the binary log has for it. */
static int checksum_under_lock(struct context *ctx, const struct record *request,
			       struct rows *position, char checksum[ROW_CHECKSUM_TEXT_MAX])
{
	AUTO_BUF struct buf name = BUF_INIT;
	int r;

	print_requested_table(request, &name);
	r = buf_error(&name) ? fault_no_memory(ctx->fault) :
			       lock_table(ctx, name.data, TABLE_LOCK_TIMEOUT_S);
	if (!r)
		r = query_position(ctx, position);
	if (!r)
		r = row_selection_checksum(ctx, request, checksum);
	return r ? r : context_execute(ctx, "UNLOCK TABLES");
}

/* No lock covers the catalog, so it is read before and after the position. */
static int checksum_of_catalog(struct context *ctx, struct rows *position,
			       char checksum[ROW_CHECKSUM_TEXT_MAX])
{
	char before[ROW_CHECKSUM_TEXT_MAX] = "";
	int r = context_execute(ctx, "ROLLBACK");

	if (!r)
		r = catalog_checksum(ctx, before);
	if (!r)
		r = query_position(ctx, position);
	if (!r)
		r = catalog_checksum(ctx, checksum);
	if (r || !strcmp(before, checksum))
		return r;
	return context_fail(ctx, -EBUSY, "definitions or accounts are being changed");
}

static int end_alert(struct context *ctx, const struct record *request)
{
	const int r = data_loss_alert_withdraw(ctx->call->instance, WRITTEN_TABLES_ALERT);

	if (r > 0)
		context_log(ctx, LOG_NOTICE,
			    "the alert has ended: the non-transactional tables are equal on %s",
			    record_get(request, MESSAGE_SENDER));
	return r < 0 ? fault_set_errno(ctx->fault, r, "cannot remove the alert") : 0;
}

static int compute_answer(struct context *ctx, struct rows *snapshot, const struct record *request,
			  struct record *answer)
{
	AUTO_ROWS struct rows own_position = ROWS_INIT;
	struct rows *position = &own_position;
	char checksum[ROW_CHECKSUM_TEXT_MAX] = "none";
	int r;

	if (!record_has_file_format(request, MESSAGE_FORMAT_VERSION))
		return context_fail(ctx, -EPROTO, "the request is from a later release");
	if (record_get(request, MESSAGE_EQUAL))
		r = end_alert(ctx, request) ?: query_position(ctx, position);
	else if (record_get(request, SELECTION_CATALOG))
		r = checksum_of_catalog(ctx, position, checksum);
	else if (record_get(request, SELECTION_LOCK))
		r = checksum_under_lock(ctx, request, position, checksum);
	else
		r = checksum_in_snapshot(ctx, request, position = snapshot, checksum);
	if (position != snapshot) /* its transaction has ended */
		rows_release(snapshot);
	if (!r && (record_set(answer, MESSAGE_POSITION, rows_get(position, 0, "position")) ||
		   record_set(answer, MESSAGE_CHECKSUM, checksum)))
		r = fault_no_memory(ctx->fault);
	return r;
}

/* Completes the message, and sends it to the node that has made the request. */
static int reply(struct context *ctx, const struct record *request, struct record *message)
{
	const char *node = record_get(request, MESSAGE_SENDER) ?: "";

	if (!config_find_node(&ctx->nodes, node))
		return context_fail(ctx, -EPROTO, "the requesting node is not in node_list");
	if (record_set(message, RECORD_VERSION_KEY, MESSAGE_FORMAT_VERSION) ||
	    record_set(message, MESSAGE_ID, record_get(request, MESSAGE_ID)))
		return fault_no_memory(ctx->fault);
	return fault_set_errno(ctx->fault,
			       watcher_client_send_checksum(ctx, CHECKSUM_ANSWER, node, message),
			       "cannot send a message to %s", node);
}

static int answer_request(struct context *ctx, struct rows *snapshot, const struct record *request)
{
	AUTO_RECORD struct record receipt = RECORD_INIT, answer = RECORD_INIT;
	int sent, r = record_set(&receipt, MESSAGE_RECEIPT, "yes") ? fault_no_memory(ctx->fault) :
								     reply(ctx, request, &receipt);

	if (r)
		return r;
	r = compute_answer(ctx, snapshot, request, &answer);
	if (r && (record_set(&answer, MESSAGE_ERROR, ctx->fault->reason) ||
		  record_set(&answer, MESSAGE_BUSY, r == -EBUSY ? "yes" : NULL)))
		return r;
	ctx->deadline = deadline_in(ANSWER_TIMEOUT_MS);
	sent = reply(ctx, request, &answer);
	return r ? r : sent;
}

int row_comparison_answer(struct context *ctx)
{
	AUTO_ROWS struct rows snapshot = ROWS_INIT;
	AUTO_RECORD struct record request = RECORD_INIT;
	int r = row_selection_prepare_session(ctx);

	if (!r)
		r = context_execute(ctx, "SET lock_wait_timeout=%d", TABLE_LOCK_TIMEOUT_S);
	while (!r) {
		const struct deadline until = deadline_in(NEXT_REQUEST_TIMEOUT_MS);

		ctx->deadline = deadline_in(ANSWER_TIMEOUT_MS);
		r = watcher_client_take_checksum(ctx, CHECKSUM_REQUEST, &until, &request);
		if (!r)
			r = answer_request(ctx, &snapshot, &request);
	}
	return r == -ENOMSG ? 0 : r;
}
