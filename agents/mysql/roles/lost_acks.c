// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/lost_acks.h"

#include <string.h>

#include "base/fault.h"
#include "mysql/context.h"
#include "mysql/roles/semisync.h"
#include "ocf/call.h"

#define LOST_ACKS_POSITION "waiting_at" /* in the record */

bool lost_acks_suspected(struct context *ctx)
{
	const char *before = record_get(&ctx->call->record, LOST_ACKS_POSITION);
	AUTO_BUF struct buf position = BUF_INIT;

	/* MySQL's position lacks the commits that wait, so it can't show that a replica has them. */
	if (ctx->view.semi_waiting <= 0 || ctx->view.executed.flavour != GTID_MARIADB ||
	    context_is_dual_primary(ctx))
		return false;
	gtid_print(&ctx->view.executed, &position);
	if (before && !strcmp(before, position.data))
		return true;
	call_keep(ctx->call, LOST_ACKS_POSITION, position.data);
	return false;
}

/* A receiver that is stopped may have voted for another writer. */
static bool lost_acks_are_of(struct context *ctx, const struct config_node *node)
{
	const struct deadline visit = deadline_within(&ctx->deadline, CONTEXT_PEER_MS);
	const struct config_node *self = config_find_node(&ctx->nodes, ctx->self);
	AUTO_VIEW struct view theirs = {.lag = 0};

	if (!self || node == self || !node_names_has(&ctx->ledger.acks, node->name))
		return false;
	if (context_view_peer(ctx, node, &visit, &theirs)) {
		*ctx->fault = FAULT_INIT;
		return false;
	}
	return theirs.read_only && theirs.receiving && theirs.semi_replica &&
	       theirs.source_port == self->port && !strcmp(theirs.source_host, self->address) &&
	       gtid_covers(&theirs.received, &ctx->view.executed);
}

/* Commits that are queued behind the waiting ones pass without a replica, so the ledger is first. */
static int lost_acks_end_waiting(struct context *ctx, const struct config_node *node)
{
	struct ledger next;
	int r = context_read_ledger_if_quorate(ctx);

	if (r || strcmp(ctx->ledger.writer, ctx->self) != 0)
		return r;
	next = ctx->ledger;
	next.sync = (struct node_names){.count = 0};
	(void)node_names_add(&next.sync, ctx->self);
	r = context_write_ledger(ctx, &next);
	if (r)
		return r;
	log_line(&ctx->call->log, LOG_WARNING,
		 "%s has the commits that wait, and its acknowledgements are lost: releasing them",
		 node->name);
	return semisync_set_writer(ctx, false);
}

int lost_acks_release(struct context *ctx)
{
	int r = context_read_ledger(ctx);

	for (size_t i = 0; !r && ctx->view.semi_waiting > 0 && i < ctx->nodes.count; i++)
		if (lost_acks_are_of(ctx, &ctx->nodes.nodes[i]))
			return lost_acks_end_waiting(ctx, &ctx->nodes.nodes[i]);
	return r;
}
