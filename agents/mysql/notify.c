// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/notify.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "mysql/context.h"
#include "mysql/roles/dual_primary.h"
#include "mysql/roles/in_sync.h"
#include "mysql/roles/proof.h"
#include "mysql/roles/recovery.h"
#include "mysql/roles/replica.h"
#include "mysql/roles/sessions.h"
#include "mysql/roles/standby.h"
#include "mysql/server/process.h"
#include "mysql/timer.h"
#include "ocf/call.h"
#include "ocf/role.h"

#define NOTIFY_WAIT_MS 5000
#define NOTIFY_BRIEF_WAIT_MS 1000 /* while another replica waits for its notification */
#define NOTIFY_REPLICA_MS 3000	  /* how long a replica's server may take to answer */
#define NOTIFY_SILENT_MS 300	  /* the same limit, if it failed to answer last time */

static const char *notify_value(const char *name)
{
	char variable[96];
	const char *value;

	(void)snprintf(variable, sizeof(variable), "OCF_RESKEY_CRM_meta_notify_%s", name);
	value = getenv(variable);
	return value ? value : "";
}

static bool notify_is(const char *type, const char *operation)
{
	return !strcmp(notify_value("type"), type) && !strcmp(notify_value("operation"), operation);
}

static bool notify_lists(const char *list, const char *node)
{
	return config_names(notify_value(list), node);
}

/*
 * Disconnects clients whose locks block the applier, if the node being promoted needs transactions
 * from this replica's relay log. That node can fetch only transactions that have been applied here.
 */
static int notify_serve_candidate(struct context *ctx)
{
	const struct deadline visit = deadline_within(&ctx->deadline, CONTEXT_PEER_MS);
	bool needed = notify_lists("promote_uname", ctx->self);

	if (gtid_covers(&ctx->view.executed, &ctx->view.received))
		return 0;
	for (size_t i = 0; !needed && i < ctx->nodes.count; i++) {
		const struct config_node *node = &ctx->nodes.nodes[i];
		AUTO_VIEW struct view theirs = {.lag = 0};

		needed = notify_lists("promote_uname", node->name) &&
			 !context_view_peer(ctx, node, &visit, &theirs) &&
			 !gtid_covers(&theirs.received, &ctx->view.received);
	}
	*ctx->fault = FAULT_INIT;
	return needed ? sessions_unblock_applier(ctx) : 0;
}

/* Stops the receiver before an election. In dual-primary mode, the promote action does that. */
static int notify_freeze(struct context *ctx)
{
	int r;

	/* A running primary needs its replicas to acknowledge its last commits. */
	if (context_is_dual_primary(ctx) || (notify_is("pre", "demote") && ctx->view.receiving))
		return 0;
	r = replica_freeze(ctx);
	if (!r && ctx->view.applying)
		r = proof_publish(ctx);
	return r || !notify_is("pre", "promote") ? r : notify_serve_candidate(ctx);
}

/*
 * Starts replicating from the new primary. If either node is not ready yet, the next monitor
 * retries.
 */
static int notify_follow(struct context *ctx)
{
	int r = context_read_ledger(ctx);
	const struct config_node *primary = context_other_primary(ctx);

	if (r || !primary || standby_waits_for_copy(ctx))
		return r;
	r = standby_join_writer(ctx, primary);
	if (r && r != -EAGAIN)
		return r;
	context_log_fault(ctx, LOG_INFO);
	context_set_flag(ctx, RECORD_PROBLEM, false);
	return 0;
}

/*
 * Returns whether the node no longer runs an instance. Pacemaker drops the notification of a stop when
 * the transition is aborted, but every later notification lists the active instances.
 */
static bool notify_is_stopped(const struct context *ctx, const char *node)
{
	if (notify_lists("stop_uname", node))
		return notify_is("post", "stop");
	return notify_lists("master_uname", ctx->self) && !notify_lists("master_uname", node) &&
	       !notify_lists("slave_uname", node) && !notify_lists("start_uname", node);
}

static int notify_primary(struct context *ctx)
{
	struct sync_facts facts = {.stalled = false};
	int r = 0;

	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const char *node = ctx->nodes.nodes[i].name;

		if (!strcmp(node, ctx->self))
			continue;
		if (notify_is("pre", "start") && notify_lists("start_uname", node))
			(void)node_names_add(&facts.starting, node);
		else if (notify_is_stopped(ctx, node))
			(void)node_names_add(&facts.stopped, node);
	}
	if (!facts.starting.count && !facts.stopped.count && !notify_is("post", "promote"))
		return 0;
	if (context_is_dual_primary(ctx))
		r = facts.starting.count || facts.stopped.count ? dual_primary_lead(ctx, true) :
								  dual_primary_follow(ctx);
	return r ? r :
		   in_sync_reconcile(ctx, &facts,
				     facts.stopped.count ? IN_SYNC_NOTIFY_MS : IN_SYNC_MONITOR_MS);
}

static bool notify_concerns_primary(void)
{
	return notify_is("post", "promote") || notify_is("pre", "start") ||
	       notify_is("pre", "stop") || notify_is("post", "stop");
}

static bool notify_concerns_replica(void)
{
	return notify_is("pre", "demote") || notify_is("pre", "promote") ||
	       notify_is("post", "promote");
}

static int notify_act(struct context *ctx)
{
	if (!ctx->view.read_only)
		return notify_concerns_primary() ? notify_primary(ctx) : 0;
	if (!notify_concerns_replica())
		return 0;
	return notify_is("post", "promote") ? notify_follow(ctx) : notify_freeze(ctx);
}

/* Returns whether Pacemaker may notify another replica of the promotion after this node. */
static bool notify_has_other_replicas(const struct context *ctx)
{
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const char *node = ctx->nodes.nodes[i].name;

		if (strcmp(node, ctx->self) != 0 && notify_lists("slave_uname", node) &&
		    !notify_lists("promote_uname", node))
			return true;
	}
	return false;
}

/*
 * The watcher restarts a crashed primary after the promotion. Waits for that briefly, so that the node
 * replicates before its next monitor. Returns whether the server is up.
 */
static bool notify_await_recovery(const struct context *ctx)
{
	const int patience = notify_has_other_replicas(ctx) ? NOTIFY_BRIEF_WAIT_MS : NOTIFY_WAIT_MS;
	const struct deadline wait =
		deadline_within(&ctx->call->deadline, notify_is("post", "promote") ? patience : 0);

	return !record_get(&ctx->call->record, RECORD_UNELECTABLE) ||
	       recovery_await(ctx->call, &wait);
}

/*
 * Connects to the local server, with a short timeout on a replica: the whole cluster waits for a
 * notification to finish, and a replica's next monitor makes up for a missed one.
 */
static int notify_connect(struct context *ctx, pid_t server)
{
	const bool silent = record_get(&ctx->call->record, RECORD_SILENT);
	int r;

	if (!context_has_role(ctx, "standby"))
		return context_observe_within(ctx, server, deadline_left(&ctx->deadline));
	r = context_observe_within(ctx, server, silent ? NOTIFY_SILENT_MS : NOTIFY_REPLICA_MS);
	(void)timer_track(ctx->call, RECORD_SILENT, r == -ETIMEDOUT);
	return r;
}

int notify_run(struct call *call)
{
	AUTO_CONTEXT struct context ctx = {.call = call};
	pid_t server;
	int r;

	if (!call->config)
		return -EINVAL;
	/*
	 * Skip notifications that do not concern the role in the run record, without querying the
	 * server, which may hang. If no role is recorded, both are possible.
	 */
	if ((context_has_role(&ctx, "standby") || !notify_concerns_primary()) &&
	    (context_has_role(&ctx, "active") || !notify_concerns_replica()))
		return 0;
	r = context_open(&ctx, call, call->config);
	if (r || !context_is_clustered(&ctx) || !notify_await_recovery(&ctx))
		return r;
	server = process_find(call->config);
	if (!server)
		return 0;
	r = role_lock(call);
	context_load_state(&ctx);
	if (!r)
		r = notify_connect(&ctx, server);
	if (!r)
		r = notify_act(&ctx);
	if (r)
		fault_prefix(&call->fault, "%s-%s: ", notify_value("type"),
			     notify_value("operation"));
	return r;
}
