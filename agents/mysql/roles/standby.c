// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/standby.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "base/num.h"
#include "base/owned_dir.h"
#include "mysql/check_host.h"
#include "mysql/context.h"
#include "mysql/copy/staging.h"
#include "mysql/roles/bootstrap.h"
#include "mysql/roles/dual_primary.h"
#include "mysql/roles/errant.h"
#include "mysql/roles/events.h"
#include "mysql/roles/primary.h"
#include "mysql/roles/promote.h"
#include "mysql/roles/proof.h"
#include "mysql/roles/recovery.h"
#include "mysql/roles/replica.h"
#include "mysql/roles/sessions.h"
#include "mysql/server/process.h"
#include "mysql/watcher_client.h"
#include "ocf/call.h"

#define FOLLOW_CONNECT_MS 5000
/* A short wait for the replication threads, because other operations wait for this one. */
#define FOLLOW_BRIEF_MS 1000
#define FOLLOW_POLL_MS 3
#define FOLLOW_ADMIT_MS 5000
#define FOLLOW_ADMIT_POLL_MS 100

/* Starting and waiting ------------------------------------------------------------------------- */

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
	const struct fault cause = *ctx->fault;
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
	call_keep(ctx->call, RECORD_RESYNC, cause.reason);
	return 0;
}

bool standby_may_be_promoted(struct context *ctx)
{
	return (ctx->ledger.epoch || bootstrap_rank(ctx) == BOOTSTRAP_FIRST) &&
	       promote_is_possible(ctx);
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
		r = bootstrap_declare(ctx);
	if (r || ctx->ledger.epoch)
		return r;
	/* With a watermark, this node can vote even if it never connects to the first primary. */
	r = proof_reset(ctx, &ctx->view, &ctx->view);
	return !r && bootstrap_rank(ctx) == BOOTSTRAP_DIVERGED ? -EEXIST : r;
}

/*
 * A newly installed full copy has no binary log, so the server gets its position and binlog state
 * before it follows a primary.
 */
static int standby_load_copied_position(struct context *ctx)
{
	AUTO_RECORD struct record copied = RECORD_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_CLOSE int home = -1;
	const char *history, *position;
	int r = owned_dir_open(ctx->config->datadir, &home);

	if (!r)
		r = owned_dir_read(home, STAGING_COPIED, RECORD_LIMIT, &text);
	if (!r)
		r = record_parse(&copied, text.data, text.length);
	if (r)
		return r == -ENOENT ? 0 :
				      context_fail(ctx, r, "%s/" STAGING_COPIED ": %s",
						   ctx->config->datadir, strerror(-r));
	history = record_get(&copied, "lineage");
	position = record_get(&copied, "position");
	if (ctx->dialect->gtid == GTID_MYSQL) /* drop the donor's replication settings */
		r = context_execute(ctx, "%s", ctx->dialect->reset);
	else
		r = replica_set_history(ctx, history ? history : "", position ? position : "");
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
	int r = clustered ? staging_install(ctx->call, ctx->config) : 0;

	if (r > 0) /* a full copy comes with its own quorate.state */
		context_load_state(ctx);
	if (r >= 0 && clustered)
		r = standby_read_ledger(ctx);
	if (!r && context_is_dual_primary(ctx)) /* a clean stop seals the watermark */
		context_set_flag(ctx, RECORD_CRASHED, ctx->mark.position && *ctx->mark.files);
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
	return record_get(&ctx->call->record, RECORD_RESYNC);
}

void standby_update_copy_job(struct context *ctx)
{
	const bool follows = ctx->view.receiving;

	if (follows)
		call_keep(ctx->call, RECORD_RESYNC, NULL);
	if (watcher_client_request(ctx->call, &ctx->deadline,
				   follows ? WATCHER_CANCEL_COPY : WATCHER_START_COPY))
		log_line(&ctx->call->log, LOG_WARNING,
			 "cannot request a full copy: the watcher is not responding");
}

/* Following the primary ------------------------------------------------------------------------ */

bool follow_is_configured(const struct context *ctx)
{
	return context_has_source(&ctx->view, context_other_primary(ctx)) &&
	       ctx->state.ledger.epoch == ctx->ledger.epoch;
}

static bool follow_may_acknowledge(const struct context *ctx)
{
	return node_names_has(&ctx->ledger.acks, ctx->self);
}

static bool follow_holds_floor(const struct context *ctx, const struct view *theirs)
{
	return view_contains_text(theirs, ctx->ledger.floor) &&
	       ledger_reaches_floor(&ctx->ledger, &theirs->received);
}

static int follow_view_primary(struct context *ctx, const struct config_node *primary,
			       struct view *ret_view)
{
	const int r = context_view_peer(ctx, primary, CONTEXT_PEER_MS, ret_view);

	if (r) {
		fault_prefix(ctx->fault, "cannot connect to primary ");
		return r == -EACCES || r == -EPERM ? r : -EAGAIN;
	}
	if (ret_view->read_only)
		return context_fail(ctx, -EAGAIN, "there is no primary: %s is read-only",
				    primary->name);
	if (!follow_holds_floor(ctx, ret_view))
		return context_fail(
			ctx, -EAGAIN,
			"not replicating from %s: it has lost transactions since its promotion",
			primary->name);
	return 0;
}

bool follow_primary_answers(struct context *ctx)
{
	const struct config_node *primary = context_other_primary(ctx);
	AUTO_VIEW struct view theirs = {.lag = 0};
	const int r = primary ? context_view_peer(ctx, primary, CONTEXT_PEER_MS, &theirs) : -ENOENT;

	if (r) /* a server that refuses the login is running */
		return r == -EACCES || r == -EPERM || r == -EUSERS;
	return !theirs.read_only && follow_holds_floor(ctx, &theirs);
}

/* Refreshes ctx->view until the condition holds or the time is up. */
static int follow_await(struct context *ctx, bool (*holds)(const struct context *), long long ms)
{
	const struct deadline wait = deadline_within(&ctx->deadline, ms);
	int r = context_observe(ctx);

	while (!r && !holds(ctx) && !deadline_passed(&wait)) {
		(void)poll(NULL, 0, FOLLOW_POLL_MS);
		r = context_observe(ctx);
	}
	return r;
}

static bool follow_is_idle(const struct context *ctx)
{
	return !ctx->view.applying || !replica_backlog(ctx);
}

static bool follow_has_connected(const struct context *ctx)
{
	return !ctx->view.connecting;
}

static bool follow_has_stopped(const struct context *ctx)
{
	return !ctx->view.receiving;
}

static bool follow_has_caught_up(const struct context *ctx)
{
	return !ctx->view.receiving || proof_verdict(ctx) == DATA_VERIFIED;
}

/*
 * Waits briefly for the applier, so that STOP SLAVE neither interrupts a long statement nor waits
 * for a client's lock, which a backup may hold for hours. Returns -EAGAIN unless the applier is idle
 * or has completed a transaction meanwhile.
 */
static int follow_await_applier(struct context *ctx)
{
	const uint64_t before = gtid_size(&ctx->view.executed);
	int r = follow_await(ctx, follow_is_idle, FOLLOW_BRIEF_MS);

	if (r || follow_is_idle(ctx))
		return r;
	r = sessions_block_applier(ctx);
	if (r < 0 || (!r && (ctx->view.delayed || gtid_size(&ctx->view.executed) != before)))
		return r;
	return context_fail(ctx, -EAGAIN, "cannot switch to primary %s yet: %s", ctx->ledger.writer,
			    r ? "a client lock blocks the applier" :
				"the relay log is still being applied");
}

/*
 * Stops replication. If the relay log may hold the only replicated copy of a commit, it is applied
 * first, if possible.
 */
static int follow_stop_replication(struct context *ctx)
{
	int r = replica_freeze(ctx);

	if (ctx->view.delayed)
		log_line(&ctx->call->log, LOG_WARNING,
			 "removing the replication delay: it would hold up a failover");
	if (!r)
		r = follow_await_applier(ctx);
	if (r)
		return r;
	if (ctx->view.delayed || ctx->view.errant ||
	    !ledger_counts_on(&ctx->ledger, ctx->self, &ctx->state.ledger)) {
		r = ctx->view.has_source ? replica_stop_applier(ctx) : 0;
		return r ? r : context_observe(ctx);
	}
	r = replica_drain(ctx);
	if (r != -EINPROGRESS)
		return r == -EIO && ctx->view.sql_error ? -ESTALE : r;
	fault_prefix(ctx->fault, "cannot switch to primary %s yet: ", ctx->ledger.writer);
	return -EAGAIN;
}

/* Returns -ESTALE for tainted data. A start first saves the errant transactions, which a full copy discards. */
static int follow_refuse_tainted(struct context *ctx, const struct view *theirs)
{
	int r = 0;

	if (proof_verdict(ctx) != DATA_TAINTED)
		return 0;
	if (ctx->dialect->gtid == GTID_MARIADB && context_is_action(ctx, "start") &&
	    view_has_errant(&ctx->view, theirs))
		r = errant_export(ctx, theirs);
	return r ? r : context_fail(ctx, -ESTALE, "%s", eligibility_explain(DATA_TAINTED));
}

/* Removes errant transactions, and sets the position from which the data count as complete. */
static int follow_verify_history(struct context *ctx, const struct view *theirs)
{
	const bool verified = proof_verdict(ctx) == DATA_VERIFIED;
	const bool errant = view_has_errant(&ctx->view, theirs);
	const bool catches_up = proof_must_catch_up(ctx, errant || ctx->view.delayed);
	int r = 0;

	if (errant && verified && ctx->state.state == STATE_FOLLOWING && ctx->view.has_source &&
	    ctx->ledger.revision && node_names_has(&ctx->ledger.sync, ctx->self))
		return context_fail(
			ctx, -EAGAIN,
			"not replicating from %s: it lacks transactions of this in-sync replica",
			ctx->ledger.writer);
	if (errant && theirs->has_source && context_is_dual_primary(ctx))
		return context_fail(
			ctx, -EAGAIN,
			"waiting for primary %s to apply the last transactions of this node",
			ctx->ledger.writer);
	if (errant)
		r = context_execute(ctx, "SET GLOBAL relay_log_purge=0");
	if (errant && !r)
		r = errant_rollback(ctx, theirs);
	return r ? r : proof_reset(ctx, catches_up ? theirs : &ctx->view, theirs);
}

/*
 * Waits until the primary allows this node to acknowledge commits, if the node must fetch back its
 * own transactions that crash recovery cut off. MariaDB discards events with its own server_id
 * unless it is a semi-synchronous replica. A notification does not wait, because the primary may be
 * notified later.
 */
static int follow_await_admission(struct context *ctx, const struct view *theirs)
{
	const struct deadline wait = deadline_within(
		&ctx->deadline, context_is_action(ctx, "notify") ? 0 : FOLLOW_ADMIT_MS);
	const long long epoch = ctx->ledger.epoch;
	long long self = 0;
	int r = 0;

	if (num_parse(ctx->view.identity, 0, UINT32_MAX, &self) ||
	    !binlog_state_is_behind(&ctx->view.binlog_state, &theirs->binlog_state, (uint32_t)self))
		return 0;
	while (!r && !follow_may_acknowledge(ctx)) {
		if (deadline_passed(&wait))
			return context_fail(
				ctx, -EAGAIN,
				"waiting for primary %s to admit this node as a replica",
				ctx->ledger.writer);
		(void)poll(NULL, 0, FOLLOW_ADMIT_POLL_MS);
		r = context_read_ledger(ctx);
	}
	if (r || ctx->ledger.epoch == epoch)
		return r;
	return context_fail(ctx, -EAGAIN,
			    "cannot start replication yet: a new promotion has just taken place");
}

/*
 * Stops replication, verifies the history and points the server at the primary. The primary is
 * queried after replication has stopped, or its newest commits would seem errant.
 */
static int follow_configure(struct context *ctx, const struct config_node *primary)
{
	AUTO_VIEW struct view theirs = {.lag = 0};
	int r = dual_primary_forget(ctx);

	if (!r)
		r = follow_stop_replication(ctx);
	if (!r) /* the server may have been restarted outside the cluster */
		r = replica_record_unlogged(ctx);
	if (!r)
		r = events_disable(ctx);
	if (!r)
		r = follow_view_primary(ctx, primary, &theirs);
	if (!r) /* the applier's last statement may have tainted the data */
		r = follow_refuse_tainted(ctx, &theirs);
	if (!r)
		r = follow_await_admission(ctx, &theirs);
	if (!r)
		r = follow_verify_history(ctx, &theirs);
	if (!r)
		r = replica_keep_order(ctx, &theirs.executed);
	/* Left enabled, semi-synchronous commits would block the applier. */
	if (!r)
		r = primary_set_semisync(ctx, false);
	if (r)
		return r;
	/* Discard a pending full copy: it may lack commits that this node acknowledges next. */
	staging_forget(ctx->config);
	ctx->state.partial = false;
	r = source_change(ctx, primary, NULL);
	/*
	 * Save the new epoch before the receiver starts, so that after a crash the relay log is
	 * known to belong to it.
	 */
	if (!r)
		r = context_save_state(ctx, STATE_FOLLOWING);
	/* The relay log is purged. */
	if (gtid_copy(&ctx->view.received, &ctx->view.executed) && !r)
		r = context_no_memory(ctx);
	ctx->view.errant = 0;
	return r ? r : proof_publish(ctx);
}

/*
 * Starts replication with `statement`, and waits for the connection. A receiver that cannot reach
 * the primary keeps trying, which is not a failure of this node.
 */
static int follow_start(struct context *ctx, const char *statement)
{
	const struct view *v = &ctx->view;
	const bool was_refused = v->io_error == VIEW_SOURCE_FATAL;
	int r = source_acknowledge(ctx, follow_may_acknowledge(ctx));

	if (!r)
		r = context_execute(ctx, "%s", statement);
	if (!r)
		r = follow_await(ctx, follow_has_connected, FOLLOW_CONNECT_MS);
	if (!r && was_refused) /* the receiver shows as running until the refusal arrives */
		r = follow_await(ctx, follow_has_stopped, FOLLOW_BRIEF_MS);
	if (!r && !v->settled)
		r = follow_await(ctx, follow_has_caught_up, FOLLOW_BRIEF_MS);
	if (!r && !v->settled)
		r = proof_publish(ctx);
	if (r || v->receiving)
		return r;
	r = v->io_error == VIEW_SOURCE_FATAL &&
			    (ctx->config->resync != RESYNC_NONE || watcher_client_is_installed()) ?
		    -ESTALE :
		    -EIO;
	(void)context_fail(ctx, r, "cannot replicate from %s: %s", ctx->ledger.writer,
			   *v->error ? v->error : "not connected yet");
	if (!view_is_reconnecting(v))
		return r;
	context_log_fault(ctx, LOG_WARNING);
	return 0;
}

/*
 * Returns whether the current replication setup can stay: the server has no errant transactions,
 * and its data is complete or will be once it has caught up.
 */
static bool follow_converges(const struct context *ctx, const struct view *theirs)
{
	const enum data_verdict verdict = proof_verdict(ctx);

	return !view_has_errant(&ctx->view, theirs) &&
	       (verdict == DATA_VERIFIED ||
		(verdict == DATA_BEHIND && view_contains_text(theirs, ctx->mark.position)));
}

static int follow_replicate(struct context *ctx, const struct config_node *primary)
{
	AUTO_VIEW struct view theirs = {.lag = 0};
	const struct view *v = &ctx->view;
	int r = follow_view_primary(ctx, primary, &theirs);

	if (!r)
		r = follow_refuse_tainted(ctx, &theirs);
	if (r)
		return r;
	if (view_may_reorder(v))
		context_alert(
			ctx,
			"several GTID domains were applied in parallel, so this replica may differ from the primary: verify it, and set slave_parallel_mode=minimal");
	if (!follow_is_configured(ctx) || v->delayed || !v->applying || v->io_error ||
	    view_may_reorder(v) || v->semi_writer || replica_is_catching_up(ctx) ||
	    !follow_converges(ctx, &theirs)) {
		r = follow_configure(ctx, primary);
		return r ? r : follow_start(ctx, ctx->dialect->start);
	}
	if (v->receiving && v->semi_replica == follow_may_acknowledge(ctx))
		return 0;
	/* Restarting only the receiver keeps the relay log. */
	r = replica_freeze(ctx);
	return r ? r : follow_start(ctx, ctx->dialect->start_io);
}

/* Returns whether this empty server was refused because the primary's data predates its logs. */
static bool follow_is_refused(const struct context *ctx)
{
	const struct view *v = &ctx->view;

	return v->io_error == VIEW_SOURCE_FATAL && !v->executed.count && !v->receiving &&
	       ctx->state.ledger.epoch == ctx->ledger.epoch;
}

/*
 * Waits for the first event from the primary. The server shows a receiver as connected as soon as
 * it has sent its request, which the primary may still refuse. After the first event it shows the
 * name of the primary's log.
 */
static int follow_await_event(struct context *ctx)
{
	const struct deadline wait = deadline_within(&ctx->deadline, FOLLOW_CONNECT_MS);
	int r = 0;

	while (!r && ctx->view.receiving && !deadline_passed(&wait)) {
		AUTO_ROWS struct rows rows = ROWS_INIT;
		const char *log;

		r = context_query(ctx, &rows, "%s", ctx->dialect->channels);
		log = rows_get(&rows, 0, "Master_Log_File");
		/* MySQL lacks Master_Log_File; its next monitor notices a replication error. */
		if (r || !log || *log)
			break;
		(void)poll(NULL, 0, FOLLOW_POLL_MS);
		r = context_observe(ctx);
	}
	return r;
}

int follow_primary(struct context *ctx, const struct config_node *primary)
{
	int r = ctx->state.ledger.epoch ? 0 : bootstrap_check_replica(ctx, primary);

	if (!r && !follow_is_refused(ctx)) {
		r = follow_replicate(ctx, primary);
		if (!r && !ctx->view.executed.count)
			r = follow_await_event(ctx);
	}
	if ((!r || r == -EIO || r == -ESTALE) && follow_is_refused(ctx))
		r = bootstrap_refuse_empty(ctx, primary->name);
	return r;
}
