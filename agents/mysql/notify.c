// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/notify.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "mysql/act.h"
#include "mysql/context.h"
#include "mysql/observe.h"
#include "mysql/publish.h"
#include "mysql/roles/recovery.h"
#include "mysql/server/process.h"
#include "ocf/call.h"
#include "ocf/role.h"

#define NOTIFY_WAIT_MS 5000
#define NOTIFY_REPLICA_MS 3000 /* how long a replica's server may take to answer */
#define NOTIFY_SILENT_MS 300   /* the same limit, if it failed to answer last time */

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

static bool notify_concerns_primary(void)
{
	return notify_is("post", "promote") || notify_is("pre", "start") ||
	       notify_is("post", "demote") || notify_is("pre", "stop") || notify_is("post", "stop");
}

static void notify_observe(struct observation *o)
{
	const struct context *ctx = &o->ctx;

	o->trigger = notify_is("post", "promote") ? TRIGGER_POST_PROMOTE :
		     notify_is("pre", "promote")  ? TRIGGER_PRE_PROMOTE :
		     notify_is("pre", "demote")	  ? TRIGGER_PRE_DEMOTE :
						    TRIGGER_MEMBERS;
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const char *node = ctx->nodes.nodes[i].name;

		if (notify_lists("promote_uname", node))
			(void)node_names_add(&o->candidates, node);
		if (!strcmp(node, ctx->self) || !notify_concerns_primary())
			continue;
		if (notify_is("pre", "start") && notify_lists("start_uname", node))
			(void)node_names_add(&o->members.starting, node);
		else if (notify_is_stopped(ctx, node))
			(void)node_names_add(&o->members.stopped, node);
		else if (notify_is("post", "demote") && notify_lists("demote_uname", node) &&
			 context_is_dual_primary(ctx))
			(void)node_names_add(&o->members.unfit, node);
	}
}

static bool notify_concerns_replica(void)
{
	return notify_is("pre", "demote") || notify_is("pre", "promote") ||
	       notify_is("post", "promote");
}

/* Returns whether the new primary has a replica other than this node. */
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
 * The watcher restarts a crashed primary after the promotion. If this is the only replica, waits for
 * that briefly, so that it replicates before its next monitor. Otherwise the wait would only delay
 * the other replicas and the resources that follow the promotion. Returns whether the server is up.
 */
static bool notify_await_recovery(const struct context *ctx)
{
	const bool needed = notify_is("post", "promote") && !notify_has_other_replicas(ctx);
	const struct deadline wait =
		deadline_within(&ctx->call->deadline, needed ? NOTIFY_WAIT_MS : 0);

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
	AUTO_OBSERVATION struct observation o = {.ctx.call = call};
	struct context *ctx = &o.ctx;
	int r;

	if (!call->config)
		return -EINVAL;
	if (context_is_repairing(call))
		return 0;
	/*
	 * Skip notifications that do not concern the role in the run record, without querying the
	 * server, which may hang. If no role is recorded, both are possible.
	 */
	if ((context_has_role(ctx, "standby") || !notify_concerns_primary()) &&
	    (context_has_role(ctx, "active") || !notify_concerns_replica()))
		return 0;
	r = context_open(ctx, call, call->config);
	if (r || !context_is_clustered(ctx) || !notify_await_recovery(ctx))
		return r;
	o.server = process_find(call->config);
	if (!o.server || record_get(&call->record, RECORD_STARTING))
		return 0;
	r = role_lock(call);
	context_load_state(ctx);
	if (!r)
		r = notify_connect(ctx, o.server);
	notify_observe(&o);
	if (!r && o.trigger == TRIGGER_POST_PROMOTE && context_has_role(ctx, "active") &&
	    node_names_has(&o.candidates, ctx->self))
		publish_promotion(call);
	if (!r)
		r = act_run(&o);
	if (!r && o.follow) {
		context_log_fault(ctx, LOG_INFO);
		context_set_flag(ctx, RECORD_PROBLEM, false);
	}
	if (r)
		fault_prefix(&call->fault, "%s-%s: ", notify_value("type"),
			     notify_value("operation"));
	return r;
}
