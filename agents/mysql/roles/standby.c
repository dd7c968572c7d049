// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/standby.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/owned_dir.h"
#include "mysql/check_host.h"
#include "mysql/context.h"
#include "mysql/copy/staging.h"
#include "mysql/roles/dual_primary.h"
#include "mysql/roles/follow.h"
#include "mysql/roles/origin.h"
#include "mysql/roles/promote.h"
#include "mysql/roles/proof.h"
#include "mysql/roles/recovery.h"
#include "mysql/roles/replica.h"
#include "mysql/roles/source.h"
#include "mysql/server/dialect.h"
#include "mysql/server/process.h"
#include "mysql/server/rows.h"
#include "mysql/server/sql.h"
#include "mysql/watcher_client.h"
#include "ocf/call.h"

void standby_keep_problem(struct context *ctx)
{
	const char *last = record_get(&ctx->call->record, RECORD_PROBLEM);

	if (strcmp(last ? last : "", ctx->fault->reason) != 0)
		call_keep(ctx->call, RECORD_PROBLEM,
			  *ctx->fault->reason ? ctx->fault->reason : NULL);
	*ctx->fault = FAULT_INIT;
}

int standby_request_copy(struct context *ctx)
{
	int r;

	log_line(&ctx->call->log, LOG_WARNING, "%s: a full copy of another node is needed",
		 ctx->fault->reason);
	*ctx->fault = FAULT_INIT;
	/*
	 * Stop acknowledging first: once this node reports that it waits for a copy, elections no
	 * longer require its vote.
	 */
	r = replica_freeze(ctx);
	if (!r)
		r = source_acknowledge(ctx, false);
	if (r)
		return r;
	context_set_flag(ctx, RECORD_UNELECTABLE, true);
	context_set_flag(ctx, RECORD_RESYNC, true);
	return 0;
}

bool standby_may_be_promoted(struct context *ctx)
{
	return (ctx->ledger.epoch || origin_rank(ctx) == ORIGIN_FIRST) && promote_is_possible(ctx);
}

int standby_prepare_election(struct context *ctx)
{
	const struct fault replication = *ctx->fault;
	int r;

	*ctx->fault = FAULT_INIT;
	r = context_observe(ctx);
	if (!r && ledger_counts_on(&ctx->ledger, ctx->self, &ctx->state.ledger))
		r = replica_drain(ctx);
	if (!r)
		r = proof_publish(ctx);
	/* Errant transactions (-ESTALE) and data errors are repaired later, on a running server. */
	if (r && r != -ESTALE && r != -EINPROGRESS &&
	    !replica_has_data_error(&ctx->view, proof_verdict(ctx)))
		return r;
	/*
	 * In dual-primary mode, both nodes may just have started. The second in node_list stays
	 * unelectable until its next monitor, so that the first is promoted first.
	 */
	context_set_flag(ctx, RECORD_UNELECTABLE,
			 r || dual_primary_is_second(ctx) || !standby_may_be_promoted(ctx));
	if (ctx->fault->kind != FAULT_NONE) {
		const struct fault election = *ctx->fault;

		/* Advice to force an election would be dangerous while a primary is running. */
		*ctx->fault = follow_primary_answers(ctx) ? replication : election;
		log_line(&ctx->call->log, LOG_WARNING, "%s", ctx->fault->reason);
	}
	standby_keep_problem(ctx);
	return 0;
}

/*
 * Reads the replication state. Fails if the data directory is from a later epoch than the
 * cluster's: it may belong to another cluster, and must not be repaired or replaced.
 */
static int standby_read_ledger(struct context *ctx)
{
	const int r = context_read_ledger(ctx);

	if (r || ctx->state.ledger.epoch <= ctx->ledger.epoch)
		return r;
	return fault_set(
		ctx->fault, FAULT_ARGS, -EEXIST,
		"cannot start: datadir is from epoch %lld, the cluster is at %lld; if another cluster or resource used it, remove its quorate.state",
		ctx->state.ledger.epoch, ctx->ledger.epoch);
}

static int standby_join_cluster(struct context *ctx)
{
	int r = check_host_started(ctx);

	if (!r && !ctx->state.ledger.epoch)
		r = origin_declare(ctx);
	if (r || ctx->ledger.epoch)
		return r;
	/* With a watermark, this node can vote even if it never connects to the first primary. */
	r = proof_reset(ctx, &ctx->view, &ctx->view);
	return !r && origin_rank(ctx) == ORIGIN_STRANGE ? -EEXIST : r;
}

/*
 * Installs a completed full copy, if there is one, and reloads the quorate.state that came with it.
 */
static int standby_install_copy(struct context *ctx)
{
	const int r = staging_install(ctx->call, ctx->config);

	if (r > 0)
		context_load_state(ctx);
	return r < 0 ? r : 0;
}

/*
 * A newly installed full copy has no binary log, so the server gets its position and binlog state
 * before it follows a primary.
 */
static int standby_load_copied_position(struct context *ctx)
{
	AUTO_RECORD struct record copied = RECORD_INIT;
	AUTO_BUF struct buf binlog_state = BUF_INIT, position = BUF_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_CLOSE int home = -1;
	int r = owned_dir_open(ctx->config->datadir, &home);

	if (!r)
		r = owned_dir_read(home, STAGING_COPIED, RECORD_LIMIT, &text);
	if (!r)
		r = record_parse(&copied, text.data, text.length);
	if (r)
		return r == -ENOENT ?
			       0 :
			       fault_set(ctx->fault, FAULT_GENERIC, r, "%s/" STAGING_COPIED ": %s",
					 ctx->config->datadir, strerror(-r));
	if (ctx->dialect->gtid == GTID_MYSQL) {
		/* The copy includes the donor's replication settings. */
		r = context_execute(ctx, "%s", ctx->dialect->reset);
	} else {
		const char *words = record_get(&copied, "lineage");
		const char *place = record_get(&copied, "position");

		sql_quote(&binlog_state, words ? words : "");
		sql_quote(&position, place ? place : "");
		r = buf_error(&binlog_state) || buf_error(&position) ? -ENOMEM : 0;
		if (!r)
			r = context_execute(ctx, "RESET MASTER");
		if (!r)
			r = context_execute(ctx, "SET GLOBAL gtid_binlog_state=%s",
					    binlog_state.data);
		if (!r)
			r = context_execute(ctx, "SET GLOBAL gtid_slave_pos=%s", position.data);
	}
	return r || !unlinkat(home, STAGING_COPIED, 0) ? r : -errno;
}

int standby_adopt_running(struct context *ctx)
{
	const int r = standby_read_ledger(ctx);

	return r ? r : standby_join_cluster(ctx);
}

int standby_start(struct context *ctx)
{
	const bool clustered = context_is_clustered(ctx);
	int r = clustered ? standby_install_copy(ctx) : 0;

	if (!r && clustered)
		r = standby_read_ledger(ctx);
	if (!r && clustered && recovery_defer(ctx, true))
		return 0; /* the watcher starts the server after another node is elected */
	if (!r)
		r = recovery_start_server(ctx);
	if (r)
		return r == -EINPROGRESS ? 0 : r;
	return standby_finish_start(ctx);
}

int standby_finish_start(struct context *ctx)
{
	const bool clustered = context_is_clustered(ctx);
	int r = context_connect(ctx, process_find(ctx->config));

	if (!r && clustered)
		r = standby_load_copied_position(ctx);
	if (!r)
		r = context_observe(ctx);
	if (!r && clustered)
		r = replica_record_unlogged(ctx);
	return r || !clustered ? r : standby_join_cluster(ctx);
}

bool standby_waits_for_copy(const struct context *ctx)
{
	return record_get(&ctx->call->record, RECORD_RESYNC) && ctx->config->resync != RESYNC_NONE;
}

void standby_update_copy_job(struct context *ctx)
{
	const bool follows = ctx->view.receiving;

	if (follows)
		call_keep(ctx->call, RECORD_RESYNC, NULL);
	if (watcher_client_copy(ctx->call, &ctx->deadline, !follows))
		log_line(&ctx->call->log, LOG_WARNING,
			 "cannot request a full copy: the watcher is not responding");
}
