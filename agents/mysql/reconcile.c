// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/reconcile.h"

#include <errno.h>
#include <poll.h>
#include <string.h>

#include "mysql/health.h"
#include "mysql/observe.h"
#include "mysql/roles/demote.h"
#include "mysql/roles/follow.h"
#include "mysql/roles/primary.h"
#include "mysql/roles/promote.h"
#include "mysql/roles/proof.h"
#include "mysql/roles/replica.h"
#include "mysql/roles/standby.h"
#include "mysql/watcher_client.h"
#include "ocf/call.h"

#define RECONCILE_QUORUM_MS 5000
#define RECONCILE_POLL_MS 50

static bool reconcile_is_set(const struct context *ctx, const char *key)
{
	return record_get(&ctx->call->record, key) != NULL;
}

/* Returns whether the node is in sync with a primary that is running. */
static bool reconcile_is_in_sync(const struct context *ctx, bool no_primary)
{
	return !no_primary && follow_is_configured(ctx) && ctx->view.receiving &&
	       ctx->ledger.trust == LEDGER_CURRENT &&
	       node_names_has(&ctx->ledger.sync, ctx->self) && proof_verdict(ctx) == DATA_VERIFIED;
}

/*
 * Makes a primary writable again after the write fence made it read-only. Runs in the probe that
 * follows a restart of the cluster stack, and holds a regular election to verify that no other node
 * was promoted in the meantime. Pacemaker promotes no node before it has the probe's result.
 */
static int reconcile_resume(struct context *ctx)
{
	const struct deadline patience = deadline_within(&ctx->deadline, RECONCILE_QUORUM_MS);
	/* The old watcher may not have reconnected to Corosync yet, and would stop writes again. */
	int r = watcher_client_renew(ctx->call);

	while (!r && !watcher_client_is_quorate(ctx->call, &patience) &&
	       !deadline_passed(&patience))
		(void)poll(NULL, 0, RECONCILE_POLL_MS);
	if (!r)
		r = promote_server(ctx);
	if (!r)
		log_line(
			&ctx->call->log, LOG_NOTICE,
			"quorum is back and this node is still the primary: accepting writes again");
	return r;
}

/*
 * Starts or continues a requested full copy. Cancels it after a forced election, and if this node
 * is in sync (the copy was requested with reinit) and the primary is gone, so that the node can
 * take part in the failover.
 */
static int reconcile_copy(struct context *ctx, bool no_primary)
{
	int r = 0;

	if (reconcile_is_set(ctx, RECORD_REINIT)) {
		(void)fault_set(ctx->fault, FAULT_GENERIC, 0,
				"the administrator ran quorate-mysql reinit");
		r = standby_request_copy(ctx);
		context_set_flag(ctx, RECORD_REINIT, r != 0);
	} else if (ctx->ledger.forced || (!standby_may_discard_data(ctx) &&
					  (no_primary || !follow_primary_answers(ctx)))) {
		context_set_flag(ctx, RECORD_RESYNC, false);
		(void)watcher_client_copy(ctx->call, &ctx->deadline, false);
		return 0;
	}
	if (!r)
		standby_update_copy_job(ctx);
	return r;
}

/*
 * Returns whether replication from the primary must be set up or restarted. A stopped applier is
 * left to the administrator, because backup tools stop it on purpose.
 */
static bool reconcile_needs_follow(const struct context *ctx)
{
	const struct view *v = &ctx->view;

	if (!follow_is_configured(ctx) || v->delayed || replica_is_replaying(ctx) ||
	    proof_verdict(ctx) != DATA_VERIFIED)
		return true;
	if (!v->receiving)
		return !view_is_reconnecting(v);
	return !v->semi_replica || (v->applying && !node_names_has(&ctx->ledger.sync, ctx->self));
}

/*
 * Applies a relay log that was left unapplied when the server started, if the cluster now relies on
 * this node for commits. The node cannot vote in an election until that is done.
 */
static void reconcile_relay_log(struct context *ctx)
{
	const struct fault reason = *ctx->fault;
	const struct view *v = &ctx->view;

	if (v->settled || !v->has_source || v->applying || v->receiving || v->connecting ||
	    !ledger_counts_on(&ctx->ledger, ctx->self, &ctx->state.ledger))
		return;
	if (!replica_drain(ctx) && !proof_publish(ctx))
		*ctx->fault = reason;
}

/*
 * Repairs replication from the primary. Returns -ESTALE if the monitor must fail: the restart that
 * follows either repairs the replica or tells the administrator what to do.
 */
static int reconcile_follow(struct context *ctx)
{
	const struct config_node *primary = context_other_primary(ctx);
	const int r = primary && reconcile_needs_follow(ctx) ? standby_join_writer(ctx, primary) :
							       0;

	if (r == -EAGAIN)
		reconcile_relay_log(ctx);
	if (r != -ESTALE)
		return r == -EEXIST ? -ESTALE : r;
	if (replica_has_data_error(&ctx->view, proof_verdict(ctx)))
		return -EAGAIN;
	if (ctx->view.io_error != VIEW_SOURCE_FATAL || ctx->view.errant ||
	    ctx->config->resync == RESYNC_NONE)
		return r;
	if (!standby_may_discard_data(ctx) || standby_request_copy(ctx))
		return -EAGAIN;
	standby_update_copy_job(ctx);
	return 0;
}

/*
 * Checks again whether this node can be promoted, since nodes whose votes were missing may be back.
 * While a primary is running, the replication error is kept, because it is more useful than the
 * reason why an election would fail.
 */
static void reconcile_candidacy(struct context *ctx, bool no_primary)
{
	const struct fault replication = *ctx->fault;

	if (reconcile_is_in_sync(ctx, no_primary)) {
		context_set_flag(ctx, RECORD_UNELECTABLE, false);
		return;
	}
	if (standby_waits_for_copy(ctx) || (!reconcile_is_set(ctx, RECORD_UNELECTABLE) &&
					    node_names_has(&ctx->ledger.sync, ctx->self)))
		return;
	if (follow_primary_answers(ctx)) {
		*ctx->fault = replication;
		return;
	}
	*ctx->fault = FAULT_INIT;
	context_set_flag(ctx, RECORD_UNELECTABLE, !standby_may_be_promoted(ctx));
}

/*
 * Leaves a replica with a data error running, so that the administrator can repair or rebuild it.
 * Once the primary has removed it from the in-sync set, its receiver is stopped: a commit that only
 * this node had acknowledged could not be applied, and would block a failover.
 */
static int reconcile_data_error(struct context *ctx)
{
	return node_names_has(&ctx->ledger.sync, ctx->self) ? 0 : replica_freeze(ctx);
}

static int reconcile_replica(struct observation *o)
{
	struct context *ctx = &o->ctx;
	const bool no_primary = ctx->view.no_primary;
	int r = context_read_ledger(ctx);

	if (!r)
		r = context_observe_within(ctx, o->server, CONTEXT_PEER_MS);
	if (!r && (ctx->view.settled || ctx->view.applying || !ctx->view.has_source ||
		   ctx->ledger.forced))
		r = proof_publish(ctx);
	if (r)
		return r;
	if (o->occasion == OCCASION_PROBE && reconcile_is_set(ctx, RECORD_FENCED) &&
	    context_has_role(ctx, "active") && context_is_primary(ctx))
		return reconcile_resume(ctx);
	if (o->occasion != OCCASION_REFRESH && context_has_role(ctx, "active")) {
		/* This monitor reports the instance as unpromoted, so record that role. */
		call_keep(ctx->call, "role", "standby");
		context_set_flag(ctx, RECORD_FENCED, false);
	}
	if (reconcile_is_set(ctx, RECORD_REINIT) || standby_waits_for_copy(ctx))
		return reconcile_copy(ctx, no_primary);
	if (replica_has_data_error(&ctx->view, proof_verdict(ctx)))
		return reconcile_data_error(ctx);
	if (o->occasion == OCCASION_MONITOR)
		r = reconcile_follow(ctx);
	else if (!reconcile_is_in_sync(ctx, no_primary))
		return -EALREADY;
	if (r != -ESTALE)
		reconcile_candidacy(ctx, no_primary);
	return r;
}

static int reconcile_stray_primary(struct observation *o)
{
	struct context *ctx = &o->ctx;
	int r = context_observe_within(ctx, o->server, CONTEXT_PEER_MS);

	log_line(&ctx->call->log, LOG_WARNING, "this replica accepts writes: making it read-only");
	if (!r)
		r = demote_stop_writes(ctx, o->server);
	return r ? r : reconcile_replica(o);
}

/*
 * Repairs the primary or the replica. Returns -EALREADY if nothing was attempted; the problem saved
 * by the last repair then still applies.
 */
static int reconcile_role(struct observation *o)
{
	struct context *ctx = &o->ctx;
	struct fault ignored = FAULT_INIT;
	const struct role_decision decision = health_of_role(o, &ignored);

	if (!decision.repair && o->occasion == OCCASION_MONITOR)
		return -EALREADY;
	if (ctx->view.read_only)
		return reconcile_replica(o);
	if (health_is_stray_primary(o) && o->occasion == OCCASION_MONITOR)
		return reconcile_stray_primary(o);
	if (decision.state == ROLE_BROKEN || !ctx->ledger.epoch)
		return context_read_ledger(ctx);
	return primary_reconcile(ctx, o->occasion != OCCASION_MONITOR ||
					      reconcile_is_set(ctx, RECORD_PROBLEM));
}

int reconcile_instance(struct call *call, const void *config, void *observation)
{
	struct observation *o = observation;
	int r;

	if (o->occasion == OCCASION_MONITOR &&
	    (o->reload ? watcher_client_renew(call) : !o->watched && watcher_client_ensure(call)))
		o->watcher_fault = call->fault;
	call->fault = FAULT_INIT;
	/* Keep a third of the remaining time, to observe the server again after the repair. */
	o->ctx.deadline =
		deadline_within(&o->ctx.deadline, deadline_left(&o->ctx.deadline) * 2LL / 3);
	r = reconcile_role(o);
	if (r == -ESTALE && o->ctx.view.read_only && o->occasion == OCCASION_MONITOR)
		return r;
	if (r != -EALREADY)
		standby_keep_problem(&o->ctx);
	return 0;
}
