// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/health.h"

#include <errno.h>
#include <string.h>

#include "mysql/observe.h"
#include "mysql/roles/follow.h"
#include "mysql/roles/primary.h"
#include "mysql/roles/replica.h"
#include "mysql/roles/standby.h"
#include "ocf/call.h"

#define HEALTH_BACKLOG_S 3
#define HEALTH_LONG_BACKLOG_S 30

/* Sets the fault's message, and evaluates to true. */
#define REPORT(fault, ...) (fault_set(fault, FAULT_GENERIC, 1, __VA_ARGS__) > 0)

static const char *health_recorded(const struct observation *o, const char *key)
{
	return record_get(&o->ctx.call->record, key);
}

static bool health_lags(const struct context *ctx)
{
	return ctx->view.has_source && ctx->view.lag > ctx->config->max_slave_lag;
}

static bool health_is_in_sync(const struct context *ctx)
{
	return node_names_has(&ctx->ledger.sync, ctx->self);
}

static bool health_replicates(const struct context *ctx)
{
	return follow_is_configured(ctx) && ctx->view.receiving && !ctx->view.no_primary;
}

bool health_is_stray_primary(const struct observation *o)
{
	const struct context *ctx = &o->ctx;

	return context_is_clustered(ctx) && !ctx->view.read_only && ctx->ledger.epoch &&
	       (!context_is_primary(ctx) || context_has_role(ctx, "standby"));
}

static enum role_state health_without_answer(const struct observation *o, struct fault *fault)
{
	if (o->recovering) {
		(void)REPORT(fault, "the server is being recovered after a crash");
		return ROLE_LAGGING;
	}
	if (!o->server) {
		(void)REPORT(fault, "no server is running on the data directory");
		return ROLE_ABSENT;
	}
	if (o->error == -ECONNREFUSED && o->occasion != OCCASION_ACTION)
		return ROLE_ABSENT;			       /* starting or shutting down */
	if (o->error == -EUSERS && health_recorded(o, "role")) /* overloaded, not down */
		return context_has_role(&o->ctx, "active") ? ROLE_DEGRADED : ROLE_LAGGING;
	return o->patient ? ROLE_LAGGING : ROLE_BROKEN;
}

/* Detects failures that apply to both roles and that only a restart fixes. */
static bool health_instance_failed(const struct observation *o, struct fault *fault)
{
	const struct context *ctx = &o->ctx;

	if (o->table_failed)
		return true;
	if (!context_is_clustered(ctx) || o->occasion == OCCASION_ACTION)
		return false;
	if (!o->ours && ctx->ledger.epoch && !health_recorded(o, "role"))
		return REPORT(
			fault,
			"the server was started outside the cluster and must be restarted; disable its systemd service");
	if (!config_find_node(&ctx->nodes, ctx->self))
		return REPORT(fault, "node %s is not in node_list", ctx->self);
	return false;
}

static bool health_primary_failed(const struct observation *o, struct fault *fault)
{
	const struct context *ctx = &o->ctx;

	if (health_is_stray_primary(o))
		return REPORT(fault, "the server accepts writes although it has not been promoted");
	/*
	 * If the agent itself started this primary, missing transactions mean that its GTID history
	 * was reset, not that data was lost. That is repaired without failing the resource.
	 */
	if (o->verdict != DATA_VERIFIED && !(o->ours && o->verdict == DATA_BEHIND))
		return REPORT(fault, "%s", eligibility_explain(o->verdict));
	if (o->stalled && ctx->ledger.epoch && !health_is_in_sync(ctx))
		return REPORT(fault,
			      "commits are stalled, and primary %s has continued without this node",
			      ctx->ledger.writer);
	return false;
}

static bool health_primary_degraded(const struct observation *o, struct fault *fault)
{
	const struct view *v = &o->ctx.view;

	if (v->has_source && v->sql_error)
		return REPORT(fault, "write conflict with the other primary: %s", v->error);
	if (o->disk_full)
		return REPORT(
			fault,
			"the disk of %s is full: commits wait, and resume up to a minute after space is freed",
			o->ctx.config->datadir);
	return o->watcher_fault.kind && REPORT(fault, "%s", o->watcher_fault.reason);
}

static bool health_primary_warning(const struct observation *o, struct fault *fault)
{
	const struct context *ctx = &o->ctx;
	const char *problem = health_recorded(o, RECORD_PROBLEM);

	if (!context_is_clustered(ctx))
		return false;
	if (!ctx->ledger.epoch)
		return REPORT(
			fault,
			"the server was found accepting writes and is not replicated; restart the resource");
	if (o->stalled)
		return REPORT(fault, "commits are stalled: no replica acknowledges them");
	if (problem)
		return REPORT(fault, "%s", problem);
	if (ctx->nodes.count > 1 && (ctx->ledger.sync.count == 1 || !ctx->view.semi_writer))
		return REPORT(fault, "no replica is in sync: failover is not possible");
	for (size_t i = 0; i < ctx->nodes.count; i++)
		if (!node_names_has(&ctx->ledger.sync, ctx->nodes.nodes[i].name))
			return REPORT(fault, "node %s is not in sync", ctx->nodes.nodes[i].name);
	if (ctx->view.saturated)
		return REPORT(fault, "max_connections is exhausted: clients are being refused");
	return false;
}

static struct role_decision health_of_primary(const struct observation *o, struct fault *fault)
{
	const struct context *ctx = &o->ctx;
	struct role_decision decision = {.state = ROLE_DEGRADED};

	if (health_primary_failed(o, fault))
		return (struct role_decision){.state = ROLE_BROKEN,
					      .repair = context_has_role(ctx, "standby")};
	decision.repair = primary_needs_repair(ctx) || o->verdict != DATA_VERIFIED ||
			  health_recorded(o, RECORD_PROBLEM);
	if (health_primary_degraded(o, fault))
		return decision;
	decision.warning_only = true;
	if (!health_primary_warning(o, fault))
		decision.state = ROLE_ACTIVE;
	return decision;
}

static bool health_replica_failed(const struct observation *o, struct fault *fault)
{
	const struct context *ctx = &o->ctx;
	const struct view *v = &ctx->view;

	/* The administrator may demote a plain primitive. */
	if (!ctx->call->promotable && !context_is_action(ctx, "demote") &&
	    !context_has_role(ctx, "standby"))
		return REPORT(fault, "the server is read-only");
	if (v->errant || standby_waits_for_copy(ctx) || health_recorded(o, RECORD_REINIT))
		return false;
	if (v->conflict)
		return REPORT(fault, "the GTID positions of the server contradict each other");
	if (v->has_source && !v->applying && v->sql_error &&
	    !(context_is_clustered(ctx) && replica_has_data_error(v, o->verdict)))
		return REPORT(fault, "the applier has stopped: %s", v->error);
	if (health_lags(ctx) && ctx->config->evict_outdated_slaves)
		return REPORT(fault, "replication lag is %lld s, more than max_slave_lag", v->lag);
	return false;
}

/*
 * Detects replica problems that reconcile.c tries to repair. The messages contain no counters,
 * because they become a node attribute, and every change of it starts a Pacemaker transition.
 */
static bool health_replica_unready(const struct observation *o, struct fault *fault)
{
	const struct context *ctx = &o->ctx;
	const char *problem = health_recorded(o, RECORD_PROBLEM);
	const struct view *v = &ctx->view;

	if (standby_waits_for_copy(ctx) || health_recorded(o, RECORD_REINIT))
		return *v->copy ?
			       REPORT(fault, "the full copy failed and will be retried: %s",
				      v->copy) :
			       REPORT(fault, "waiting for a full copy; see quorate-mysql status");
	if (replica_has_data_error(v, o->verdict))
		return REPORT(fault, "the applier has stopped: %s", v->error);
	if (problem)
		return REPORT(fault, "%s", problem);
	if (o->verdict != DATA_VERIFIED)
		return REPORT(fault, "%s", eligibility_explain(o->verdict));
	if (!context_other_primary(ctx) || v->no_primary)
		return REPORT(fault, "there is no primary");
	if (!health_replicates(ctx))
		return REPORT(fault, "not replicating from primary %s%s%s", ctx->ledger.writer,
			      *v->error ? ": " : "", v->error);
	if (v->delayed)
		return REPORT(fault, "a replication delay is set, which would hold up a failover");
	if (!health_is_in_sync(ctx) || !v->semi_replica)
		return REPORT(fault, "not in sync with primary %s", ctx->ledger.writer);
	return false;
}

static bool health_replica_warning(const struct observation *o, struct fault *fault)
{
	const struct context *ctx = &o->ctx;

	if (o->disk_full)
		return REPORT(fault, "the disk of %s is full", ctx->config->datadir);
	if (!ctx->view.applying)
		return REPORT(fault, "the applier is stopped; run START REPLICA SQL_THREAD");
	if (health_lags(ctx))
		return REPORT(fault, "replication lag exceeds max_slave_lag");
	if (ctx->view.blocked)
		return REPORT(
			fault,
			"the applier makes no progress: it waits for a lock or applies a large transaction");
	return o->watcher_fault.kind && REPORT(fault, "%s", o->watcher_fault.reason);
}

static struct role_decision health_of_replica(const struct observation *o, struct fault *fault)
{
	const struct context *ctx = &o->ctx;
	struct role_decision decision = {.state = ROLE_STANDBY, .warning_only = true};

	if (health_replica_failed(o, fault))
		return (struct role_decision){.state = ROLE_BROKEN};
	if (!context_is_clustered(ctx))
		return decision;
	decision.repair = health_replica_unready(o, fault);
	if (decision.repair || health_replica_warning(o, fault))
		decision.state = ROLE_LAGGING;
	decision.repair |= ctx->view.outdated || ctx->view.settled != o->may_vote ||
			   health_recorded(o, RECORD_UNELECTABLE) || replica_is_replaying(ctx);
	return decision;
}

struct role_decision health_of_role(const struct observation *o, struct fault *fault)
{
	return o->ctx.view.read_only ? health_of_replica(o, fault) : health_of_primary(o, fault);
}

struct role_decision health_decide(const void *config, const void *observation, struct fault *fault)
{
	const struct observation *o = observation;
	struct role_decision decision;

	if (!o->server || o->error)
		return (struct role_decision){.state = health_without_answer(o, fault),
					      .warning_only = true};
	if (health_instance_failed(o, fault))
		return (struct role_decision){.state = ROLE_BROKEN};
	decision = health_of_role(o, fault);
	/*
	 * A probe and a refresh (a monitor run by the watcher) always request a repair, which
	 * compares this node's copy of the replication state with the cluster's.
	 */
	if (o->occasion != OCCASION_MONITOR ||
	    ((!o->watched || o->reload) && decision.state != ROLE_BROKEN))
		decision.repair = true;
	decision.repair &= context_is_clustered(&o->ctx);
	return decision;
}

enum health_score health_replica_score(const struct observation *o)
{
	const struct context *ctx = &o->ctx;
	const struct view *v = &ctx->view;

	if (!o->server || o->error)
		return SCORE_LAST_RESORT;
	if (o->verdict != DATA_VERIFIED || (ctx->ledger.epoch && !health_is_in_sync(ctx)) ||
	    replica_has_data_error(v, o->verdict))
		return SCORE_UNELECTABLE;
	if (ctx->state.partial || o->disk_full)
		return SCORE_LAST_RESORT;
	if (health_lags(ctx))
		return SCORE_LAGS;
	if (gtid_covers(&v->executed, &v->received))
		return SCORE_REPLICA;
	if (v->blocked || !v->applying)
		return SCORE_BLOCKED;
	if (v->lag >= HEALTH_LONG_BACKLOG_S)
		return SCORE_LONG_BACKLOG;
	/* The server reports no lag once the primary is gone. */
	return v->lag >= HEALTH_BACKLOG_S || !v->receiving ? SCORE_BACKLOG : SCORE_REPLICA;
}

/*
 * Returns whether the replica has applied the floor, the minimum position in the replication state.
 * Receiving it is enough to join the in-sync set, but not to serve reads.
 */
static bool health_has_applied_floor(const struct context *ctx)
{
	AUTO_GTID struct gtid_set floor = GTID_SET_INIT(ctx->view.executed.flavour);

	return !gtid_parse(&floor, ctx->ledger.floor) && gtid_covers(&ctx->view.executed, &floor);
}

enum health_readers health_readers(const struct observation *o, enum role_state state)
{
	const struct context *ctx = &o->ctx;
	const struct view *v = &ctx->view;

	if (state == ROLE_ACTIVE || state == ROLE_DEGRADED)
		return READERS_YES;
	if (o->error == -EUSERS)
		return READERS_GRACE;
	if (state == ROLE_BROKEN || !o->server || o->error || o->verdict != DATA_VERIFIED ||
	    standby_waits_for_copy(ctx) || health_lags(ctx) || (v->has_source && !v->applying))
		return READERS_NO;
	if (!context_is_clustered(ctx))
		return v->receiving ? READERS_YES : READERS_GRACE;
	return health_replicates(ctx) && health_is_in_sync(ctx) && health_has_applied_floor(ctx) ?
		       READERS_YES :
		       READERS_GRACE;
}
