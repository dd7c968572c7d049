// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/dual_primary.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "mysql/context.h"
#include "mysql/roles/proof.h"
#include "mysql/roles/replica.h"
#include "mysql/roles/semisync.h"
#include "mysql/roles/source.h"
#include "mysql/server/dialect.h"
#include "mysql/server/sql.h"
#include "ocf/call.h"

static size_t dual_primary_place(const struct context *ctx)
{
	return strcmp(ctx->nodes.nodes[0].name, ctx->self) ? 1 : 0;
}

bool dual_primary_is_second(const struct context *ctx)
{
	return context_is_dual_primary(ctx) && dual_primary_place(ctx) == 1;
}

const struct config_node *dual_primary_other(const struct context *ctx)
{
	return &ctx->nodes.nodes[1 - dual_primary_place(ctx)];
}

int dual_primary_set_numbers(struct context *ctx)
{
	const int number = config_dual_primary_number(ctx->config, ctx->self);
	int r = 0;

	if (ctx->dialect->gtid == GTID_MARIADB)
		r = context_execute(ctx, "SET GLOBAL gtid_domain_id=%d", number);
	return r ? r :
		   context_execute(ctx,
				   "SET GLOBAL auto_increment_increment=2, "
				   "GLOBAL auto_increment_offset=%d",
				   number);
}

/* Returns whether Pacemaker promotes the other node in this transition, too. */
static bool dual_primary_other_starts(const struct context *ctx)
{
	const char *promoted = getenv("OCF_RESKEY_CRM_meta_notify_promote_uname");

	return dual_primary_is_second(ctx) && config_names(promoted, dual_primary_other(ctx)->name);
}

/* Joining requires being in the in-sync set and acknowledging commits. */
static bool dual_primary_may_join(const struct context *ctx)
{
	const struct view *v = &ctx->view;

	return node_names_has(&ctx->ledger.sync, ctx->self) &&
	       !strcmp(ctx->ledger.writer, dual_primary_other(ctx)->name) && v->receiving &&
	       v->applying && v->semi_replica;
}

int dual_primary_join(struct context *ctx)
{
	const struct deadline visit = deadline_within(&ctx->deadline, CONTEXT_PEER_MS);
	AUTO_VIEW struct view theirs = {.lag = 0};
	int r = context_view_peer(ctx, dual_primary_other(ctx), &visit, &theirs);

	if (!r && theirs.read_only && dual_primary_other_starts(ctx))
		return fault_set(
			ctx->fault, FAULT_GENERIC, -EBUSY,
			"%s is being promoted first; this node can be promoted once it is in sync",
			dual_primary_other(ctx)->name);
	if (r || theirs.read_only) {
		*ctx->fault = FAULT_INIT;
		return -EAGAIN;
	}
	if (!dual_primary_may_join(ctx))
		return fault_set(ctx->fault, FAULT_GENERIC, -EBUSY,
				 "%s accepts writes, and this node is not in sync with it yet",
				 dual_primary_other(ctx)->name);
	r = proof_require(ctx);
	if (!r)
		r = context_await_own(ctx, &theirs.executed);
	if (!r)
		r = dual_primary_set_numbers(ctx);
	if (!r)
		r = semisync_set_writer(ctx, true);
	if (!r)
		r = context_save_state(ctx, STATE_WRITER);
	return r ? r : context_execute(ctx, "%s", ctx->dialect->allow);
}

int dual_primary_follow(struct context *ctx)
{
	const struct config_node *other = dual_primary_other(ctx);
	const struct deadline visit = deadline_within(&ctx->deadline, CONTEXT_PEER_MS);
	AUTO_VIEW struct view theirs = {.lag = 0};
	int r;

	if (ctx->view.receiving || view_is_reconnecting(&ctx->view) || ctx->view.sql_error)
		return 0;
	r = context_view_peer(ctx, other, &visit, &theirs);
	if (r || theirs.read_only) {
		*ctx->fault = FAULT_INIT;
		return 0;
	}
	r = context_read_ledger(ctx);
	if (!r)
		r = semisync_set_replica(ctx, node_names_has(&ctx->ledger.acks, ctx->self));
	if (!r && ctx->view.applying && !ctx->view.io_error) /* this keeps the relay log */
		return context_execute(ctx, "%s", ctx->dialect->start_io);
	if (!r && (ctx->view.applying || ctx->view.connecting)) {
		if (!gtid_covers(&ctx->view.executed, &ctx->view.received))
			return 0;
		r = context_execute(ctx, "%s", ctx->dialect->stop_all);
	}
	return r ? r : replica_attach(ctx, other, source_position_of_writer(ctx, &theirs));
}

int dual_primary_lead(struct context *ctx, bool stopped)
{
	const struct config_node *other = dual_primary_other(ctx);
	struct ledger next;
	int r = context_read_ledger(ctx);

	if (r || context_other_primary(ctx) != other || !context_is_primary(ctx))
		return r;
	if (!node_names_has(&ctx->ledger.sync, ctx->self))
		return fault_set(ctx->fault, FAULT_GENERIC, -EPERM,
				 "cannot continue without %s: this node is not in sync with it",
				 other->name);
	r = context_require_quorum(ctx);
	if (r || (!stopped && !node_names_has(&ctx->members, other->name)))
		return r;
	next = ledger_elect(&ctx->ledger, ctx->self, &ctx->ledger.acks);
	return context_write_ledger(ctx, &next);
}
