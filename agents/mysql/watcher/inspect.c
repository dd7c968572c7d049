// SPDX-License-Identifier: BSD-3-Clause
/* The part of a poll (watcher/poll.c) that queries the server. It runs in a server_job's thread. */

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "mysql/roles/primary.h"
#include "mysql/roles/proof.h"
#include "mysql/roles/replica.h"
#include "mysql/roles/sessions.h"
#include "mysql/server/process.h"
#include "mysql/server/settings.h"
#include "mysql/watcher/private.h"

#define INSPECT_CONFLICTS_MS 200 /* for reading logs, in one poll */

/* Skipped transactions ------------------------------------------------------------------------- */

/*
 * Detects transactions that an administrator made a MariaDB replica skip, with sql_slave_skip_counter or
 * gtid_slave_pos. They leave a gap in the sequence numbers of its binary log.
 *
 * Both methods need a START SLAVE, so the binary log is scanned only from such a statement until
 * the next transaction is logged. That also keeps a gap in the primary's own numbers from tainting
 * every replica.
 */

static int skips_count(struct context *ctx, const char *pattern, long long *ret_count)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const int r = context_query(ctx, &rows, "SHOW GLOBAL STATUS LIKE '%s'", pattern);

	for (size_t i = 0; i < rows_count(&rows); i++)
		*ret_count += rows_number(&rows, i, "Value", 0) & UINT32_MAX;
	return r;
}

/*
 * Reads the end of the binary log and the statement counters. The counters are read last, so that
 * they include every statement that affected the position. Without row format, a replica does not
 * log a transaction that changes nothing, and gaps are normal.
 */
static int skips_read(struct context *ctx, struct skips *now)
{
	AUTO_ROWS struct rows log = ROWS_INIT, variables = ROWS_INIT;
	int r = context_query(ctx, &log, "SHOW MASTER STATUS");
	const char *file = rows_get(&log, 0, "File"), *position;

	if (!r)
		r = context_query(
			ctx, &variables,
			"SELECT @@global.gtid_binlog_pos AS position, @@global.binlog_format = 'ROW' AS row_format");
	if (!r)
		r = skips_count(ctx, "Com_start%slave%", &now->starts);
	if (!r)
		r = skips_count(ctx, "Com_reset", &now->resets);
	position = rows_get(&variables, 0, "position");
	if (r || !file || !position || strlen(position) >= sizeof(now->position) ||
	    !rows_true(&variables, 0, "row_format"))
		return r;
	(void)snprintf(now->file, sizeof(now->file), "%s", file);
	(void)snprintf(now->position, sizeof(now->position), "%s", position);
	now->offset = rows_number(&log, 0, "Position", 0);
	return 0;
}

/*
 * Returns whether gtid_slave_pos is ahead of the binary log, which indicates a skip: the applier
 * logs a transaction before it updates that position.
 */
static bool skips_applier_is_ahead(const struct gtid_set *applied, const struct gtid_set *logged)
{
	for (size_t i = 0; i < applied->count; i++)
		for (size_t k = 0; k < logged->count; k++)
			if (applied->ranges[i].domain == logged->ranges[k].domain &&
			    applied->ranges[i].to > logged->ranges[k].to)
				return true;
	return false;
}

/* Reads the log from where the previous check ended, and updates now->pending. */
static int skips_scan(const struct skips *last, struct skips *now, struct context *ctx)
{
	AUTO_GTID struct gtid_set position = GTID_SET_INIT(GTID_MARIADB);
	struct binlog_sequence sequence = {.position = &position};
	struct logfile_set logs;
	long long resets = 0;
	int r = gtid_parse(&position, last->position);

	if (r)
		return context_fail(ctx, r, "cannot check for skipped transactions: %s",
				    strerror(-r));
	r = context_find_logs(ctx, LOGFILE_BINARY, &logs);
	if (r || !logs.index)
		return r;
	r = binlog_follow(&sequence, &logs, last->file, (uint64_t)last->offset, ctx->fault);
	if (r)
		return r;
	now->pending = now->starts != last->starts || !sequence.advanced;
	if (!sequence.gap && !skips_applier_is_ahead(&ctx->view.applied, &position))
		return 0;
	r = skips_count(ctx, "Com_reset", &resets);
	if (r || resets != now->resets) /* the log was replaced while it was read */
		return r;
	log_line(&ctx->call->log, LOG_ERR,
		 "this replica has skipped transactions of the primary after %s", last->position);
	ctx->view.filtered = true; /* a running monitor may already have checked the taint marker */
	return context_taint(ctx, true);
}

/*
 * Compares the server with the previous check, and taints its data directory if it has skipped a
 * transaction. Returns 0, or -errno with the fault set.
 */
static int skips_check(struct skips *skips, struct context *ctx, pid_t server)
{
	const struct skips last = *skips;
	int r;

	*skips = (struct skips){.server = server};
	if (ctx->view.executed.flavour != GTID_MARIADB || !ctx->view.read_only || ctx->tainted ||
	    !ctx->view.has_source || !context_is_clustered(ctx) || context_is_dual_primary(ctx))
		return 0;
	r = skips_read(ctx, skips);
	if (r) {
		*skips = last;
		return r;
	}
	/*
	 * Removing errant transactions replaces the log twice under the same name, while
	 * view.settled is false. An offset and a position from that time may belong to different
	 * files.
	 */
	if (!ctx->view.settled || last.resets != skips->resets)
		*skips->file = '\0';
	if (!*last.file || !*skips->file || last.server != server ||
	    (last.starts == skips->starts && !last.pending))
		return 0;
	return skips_scan(&last, skips, ctx);
}

/* The queries ---------------------------------------------------------------------------------- */

static int inspect_last_client(struct server_job *job)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r = 0;

	if (job->options.last_client)
		r = context_query(
			&job->ctx, &rows,
			"SELECT COALESCE(MAX(id), 0) AS id FROM information_schema.processlist "
			"WHERE host LIKE '%%:%%' AND host NOT RLIKE '^(127[.]|::1:|localhost:)'");
	job->found.last_client = rows_number(&rows, 0, "id", -1);
	return r;
}

/* Reads the options, because a server that cannot start on its storage cannot be queried. */
static void inspect_locate_logs(struct server_job *job)
{
	static const char *const names[] = {"log_bin", "relay_log", "innodb_log_group_home_dir",
					    "innodb_undo_directory", "innodb_data_home_dir"};
	AUTO_ROWS struct rows options = ROWS_INIT;
	AUTO_BUF struct buf paths = BUF_INIT;

	if (settings_read(&options, job->ctx.config, &job->ctx.deadline, &(struct fault){0}))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		const char *path = settings_get(&options, names[i]);

		buf_addf(&paths, "%s%s\n", path ? path : "",
			 path && *path && strstr(names[i], "_dir") ? "/" : "");
	}
	(void)snprintf(job->found.log_prefixes, sizeof(job->found.log_prefixes), "%s", paths.data);
}

/*
 * Both nodes find a conflict. A returning node that finds it as a replica is rebuilt, so the primary
 * that has continued alone need not report it. Between two primaries, either may be right.
 */
static int inspect_conflicts(struct context *ctx, struct conflicts *search)
{
	const struct deadline limit = deadline_within(&ctx->deadline, INSPECT_CONFLICTS_MS);
	struct logfile_set relay, binary = {.index = NULL};
	uint64_t sequence;
	int r;

	if (!context_is_dual_primary(ctx) || !ctx->view.has_source || ctx->tainted)
		return 0;
	r = context_find_logs(ctx, LOGFILE_RELAY, &relay);
	if (!r)
		r = context_find_logs(ctx, LOGFILE_BINARY, &binary);
	if (r || !relay.index || !binary.index)
		return r;
	sequence = conflicts_find(search, &relay, &binary, &limit);
	if (!sequence)
		return 0;
	log_line(&ctx->call->log, LOG_WARNING,
		 "transaction number %" PRIu64
		 " of the other node has replaced a row that differed here",
		 sequence);
	if (ctx->state.state == STATE_FOLLOWING && ctx->config->resync != RESYNC_NONE)
		return context_taint(ctx, true);
	if (ctx->state.state == STATE_FOLLOWING ||
	    (!ctx->view.read_only && ctx->ledger.sync.count > 1))
		context_alert(
			ctx,
			"both primaries have changed the same row concurrently, so the servers may differ: verify them");
	return 0;
}

static int inspect_status(struct server_job *job)
{
	struct context *ctx = &job->ctx;
	struct poll_findings *found = &job->found;
	const long long limit = headroom_plan(&found->headroom, &ctx->view);

	if (skips_check(&found->skips, ctx, job->server) ||
	    (!job->options.question_count && inspect_conflicts(ctx, &found->conflicts)))
		context_log_fault(ctx, LOG_WARNING);
	watermark_identify(ctx->config->datadir, found->files);
	found->verdict = proof_verdict(ctx);
	found->may_vote = proof_may_vote(ctx);
	found->errant = proof_errant(ctx);
	found->backlog = replica_backlog(ctx);
	found->caught_up = !found->backlog && replica_is_catching_up(ctx);
	found->longest_write = job->options.question_count && !ctx->view.read_only ?
				       sessions_longest_write(ctx) :
				       0;
	/* Writing the watermark file would delay a node that is waiting for this server's position. */
	if (!job->options.question_count)
		proof_advance(ctx);
	if (limit) {
		log_line(
			&ctx->call->log, LOG_WARNING,
			"setting max_connections to %lld (configured: %lld); the limit is raised temporarily while the cluster needs connections",
			limit, found->headroom.configured);
		if (context_execute(ctx, "SET GLOBAL max_connections=%lld", limit))
			context_log_fault(ctx, LOG_WARNING);
	}
	if (job->options.release && ctx->ledger.sync.count == 1)
		return primary_set_semisync(ctx, false);
	return 0;
}

/* Neither product reports its recovery over SQL, but the amount that it has read shows progress. */
static void inspect_explain_startup(struct context *ctx, pid_t server)
{
	AUTO_BUF struct buf io = BUF_INIT;

	if (!process_read(server, "io", &io) && !strncmp(io.data, "rchar:", 6))
		fault_prefix(ctx->fault,
			     "the server is starting or in crash recovery, and has read %lld MB: ",
			     strtoll(io.data + 6, NULL, 10) / 1000000);
}

/*
 * The stored replication state is reloaded after the query, so that it is at least as new as the
 * status of the server.
 */
int inspect_server(struct server_job *job)
{
	struct context *ctx = &job->ctx;
	const pid_t known = job->server;
	int r = server_job_connect(job);

	if (r && job->server && context_has_role(ctx, "standby") &&
	    (r == -ECONNREFUSED || record_get(&job->call.record, RECORD_STARTING)))
		inspect_explain_startup(ctx, job->server);
	if (job->server && job->server != known)
		job->pidfd = process_open(ctx->config);
	if (!r)
		r = view_take_counters(&ctx->view, ctx->sql, &ctx->deadline, ctx->fault);
	if (!r)
		r = inspect_status(job);
	if (!r)
		r = inspect_last_client(job);
	if (!*job->found.log_prefixes &&
	    (job->server || record_get(&job->call.record, RECORD_REPAIR)))
		inspect_locate_logs(job);
	if (r)
		sql_close(&ctx->sql);
	context_load_state(ctx);
	if (!r && job->options.read_state) {
		(void)context_read_ledger(ctx);
		job->call.fault = FAULT_INIT;
	}
	return r;
}
