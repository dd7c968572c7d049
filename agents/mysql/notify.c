// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/notify.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "mysql/context.h"
#include "mysql/roles/dual_primary.h"
#include "mysql/roles/in_sync.h"
#include "mysql/roles/recovery.h"
#include "mysql/roles/replica.h"
#include "mysql/roles/standby.h"
#include "mysql/server/process.h"
#include "ocf/call.h"

#define NOTIFY_WAIT_MS 5000
#define NOTIFY_BRIEF_WAIT_MS 1000 /* while another replica waits for its notification */

static const char *notify_value(const char *name)
{
	char variable[96];
	const char *value;

	(void)snprintf(variable, sizeof(variable), "OCF_RESKEY_CRM_meta_notify_%s", name);
	value = getenv(variable);
	return value ? value : "";
}

/*
 * Stops the receivers of all replicas. The writer that is demoted in order has none, and waits
 * until the others have applied. Of two writers, the one that is promoted freezes itself.
 */
static int notify_freeze(struct context *ctx)
{
	return ctx->view.read_only && !context_is_dual_primary(ctx) ? replica_freeze(ctx) : 0;
}

/* What is too early here is done by the next monitor. */
static int notify_follow(struct context *ctx, const struct config_node *writer)
{
	int r = standby_join_writer(ctx, writer);

	if (r != -EAGAIN)
		return r;
	log_line(&ctx->call->log, LOG_INFO, "%s", ctx->fault->reason);
	*ctx->fault = FAULT_INIT;
	return 0;
}

/* The new writer adds nodes that have caught up; the replicas follow it. */
static int notify_promoted(struct context *ctx)
{
	const struct config_node *writer;
	int r;

	if (!ctx->view.read_only && context_is_dual_primary(ctx)) {
		r = dual_primary_follow(ctx);
		return r ? r : in_sync_add(ctx);
	}
	if (!ctx->view.read_only)
		return in_sync_add(ctx);
	r = context_read_ledger(ctx);
	writer = config_find_node(&ctx->nodes, ctx->ledger.writer);
	if (r || !writer || !strcmp(writer->name, ctx->self))
		return r;
	return notify_follow(ctx, writer);
}

/*
 * Whether the node runs no instance any more. Pacemaker drops the notification of a stop when
 * something else changes after it, but each later one lists the nodes with an instance. That list
 * counts where this node is in it.
 */
static bool notify_is_gone(const struct context *ctx, const char *node, bool post)
{
	const bool stops = config_names(notify_value("stop_uname"), node);

	if (stops || !strcmp(node, ctx->self))
		return stops && post;
	return config_names(notify_value("master_uname"), ctx->self) &&
	       !config_names(notify_value("master_uname"), node) &&
	       !config_names(notify_value("slave_uname"), node) &&
	       !config_names(notify_value("start_uname"), node);
}

static int notify_stopped(struct context *ctx, bool post)
{
	AUTO_BUF struct buf gone = BUF_INIT;
	int r = 0;

	if (ctx->view.read_only)
		return 0;
	if (post && context_is_dual_primary(ctx))
		r = dual_primary_lead(ctx, notify_value("stop_uname"));
	for (size_t i = 0; i < ctx->nodes.count; i++)
		if (notify_is_gone(ctx, ctx->nodes.nodes[i].name, post))
			buf_addf(&gone, "%s ", ctx->nodes.nodes[i].name);
	return r || !gone.length ? r : in_sync_remove(ctx, gone.data);
}

/*
 * A node that starts and is still in sync was stopped without a notification that took effect.
 * Commits may wait for it, and their clients take the connections that it needs to come back.
 * Otherwise nothing is removed here: each change of the ledger repeats the notification.
 */
static int notify_starting(struct context *ctx)
{
	const char *starting = notify_value("start_uname");
	AUTO_BUF struct buf gone = BUF_INIT;
	bool missed = false;

	if (ctx->view.read_only)
		return 0;
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const char *node = ctx->nodes.nodes[i].name;
		const bool starts = config_names(starting, node);

		missed |= starts && node_names_has(&ctx->state.ledger.sync, node);
		if (starts || notify_is_gone(ctx, node, false))
			buf_addf(&gone, "%s ", node);
	}
	if (missed && ctx->view.semi_waiting > 0 && in_sync_remove(ctx, gone.data)) {
		log_line(&ctx->call->log, LOG_WARNING, "%s", ctx->fault->reason);
		*ctx->fault = FAULT_INIT;
	}
	return in_sync_admit(ctx, starting);
}

static int notify_act(struct context *ctx)
{
	const bool pre = !strcmp(notify_value("type"), "pre");
	const char *operation = notify_value("operation");

	/* A writer that lives is demoted in order: its last commits wait for the replicas. */
	if (pre && !strcmp(operation, "demote") && ctx->view.receiving)
		return 0;
	if (pre && (!strcmp(operation, "demote") || !strcmp(operation, "promote")))
		return notify_freeze(ctx);
	if (!pre && !strcmp(operation, "promote"))
		return notify_promoted(ctx);
	if (pre && !strcmp(operation, "start"))
		return notify_starting(ctx);
	if (!strcmp(operation, "stop"))
		return notify_stopped(ctx, !pre);
	return 0;
}

/* Whether Pacemaker may notify another replica of the promotion after this node. */
static bool notify_has_other_replicas(const struct context *ctx)
{
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const char *node = ctx->nodes.nodes[i].name;

		if (strcmp(node, ctx->self) != 0 &&
		    config_names(notify_value("slave_uname"), node) &&
		    !config_names(notify_value("promote_uname"), node))
			return true;
	}
	return false;
}

/*
 * The watcher restarts a former writer after the promotion. The node follows at once if that takes
 * no longer than the notification can wait, else in its next monitor. The wait is brief where
 * another replica is notified after this node, since the new writer may have none until then.
 */
static bool notify_is_up(const struct context *ctx)
{
	const bool promoted = !strcmp(notify_value("type"), "post") &&
			      !strcmp(notify_value("operation"), "promote");
	const int patience = notify_has_other_replicas(ctx) ? NOTIFY_BRIEF_WAIT_MS : NOTIFY_WAIT_MS;
	const struct deadline wait = deadline_within(&ctx->call->deadline, promoted ? patience : 0);

	return !record_get(&ctx->call->record, RECORD_UNELECTABLE) ||
	       recovery_await(ctx->call, &wait);
}

/* False for both roles where the record is lost: the server's answer decides then. */
static bool notify_has_role(const struct call *call, const char *role)
{
	const char *recorded = record_get(&call->record, "role");

	return recorded && !strcmp(recorded, role);
}

/* Whether notify_act() may have work here. It is decided without the server, which may hang. */
static bool notify_has_work(const struct call *call)
{
	const bool pre = !strcmp(notify_value("type"), "pre");
	const char *operation = notify_value("operation");

	if (!strcmp(operation, "demote"))
		return pre && !notify_has_role(call, "active");
	return !strcmp(operation, "promote") || !notify_has_role(call, "standby");
}

/*
 * A replica's next monitor makes up for a notification. A writer gets the whole timeout: one that
 * misses a stop goes on waiting for that node's acknowledgements.
 */
static int notify_look(struct context *ctx, pid_t server)
{
	const bool replica = notify_has_role(ctx->call, "standby");

	return context_look_within(ctx, server,
				   replica ? NOTIFY_WAIT_MS : deadline_left(&ctx->deadline));
}

int notify_run(struct call *call)
{
	AUTO_CONTEXT struct context ctx = {.sql = NULL};
	pid_t server;
	int r;

	if (!call->config)
		return -EINVAL;
	if (!notify_has_work(call))
		return 0;
	r = context_open(&ctx, call, call->config);
	if (r || !context_is_clustered(&ctx) || !notify_is_up(&ctx))
		return r;
	context_load_state(&ctx); /* the recovery has changed it */
	server = process_find(call->config);
	if (!server)
		return 0;
	r = notify_look(&ctx, server);
	if (!r)
		r = notify_act(&ctx);
	if (r)
		fault_prefix(&call->fault, "%s-%s: ", notify_value("type"),
			     notify_value("operation"));
	return r;
}
