// SPDX-License-Identifier: BSD-3-Clause
/*
 * Dual-primary mode: a write conflict, at which an applier has stopped.
 *
 * 1. Both nodes stay primaries until one fails or the address moves. A node that is not the authority
 *    (dual_authority.c) then steps down.
 * 2. The node that continues alone saves its relay log and removes its source. It records the conflict in
 *    the replication state, which keeps the other from discarding anything.
 * 3. The administrator names the node to keep (resolve_conflict.c). That becomes the authority, the steps
 *    above follow, and the other node is repaired like any former primary with errant transactions.
 */

#include "mysql/roles/dual.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "mysql/roles/succession.h"
#include "mysql/watcher_client.h"
#include "ocf/start_gate.h"

/* Returns the node that the administrator wants to keep, as an authority; AUTHORITY_NONE without a request. */
static enum dual_authority read_requested_authority(struct context *ctx)
{
	AUTO_RECORD struct record requests = RECORD_INIT;
	bool local, peer;

	if (repl_store_read_node_values(MAKE_REPL_STORE(ctx), RESOLVE_ATTRIBUTE, &requests))
		context_log_and_clear_fault(ctx, LOG_INFO);
	local = !strcmp(record_get(&requests, ctx->local_node) ?: "", RESOLVE_REQUESTED);
	peer = !strcmp(record_get(&requests, dual_primary_peer(ctx)->name) ?: "",
		       RESOLVE_REQUESTED);
	if (local == peer)
		return AUTHORITY_NONE;
	return local ? AUTHORITY_LOCAL : AUTHORITY_PEER;
}

static int answer_request(struct context *ctx, const char *answer)
{
	return repl_store_set_node_value(MAKE_REPL_STORE(ctx), RESOLVE_ATTRIBUTE, ctx->local_node,
					 answer);
}

static void step_down(struct context *ctx)
{
	dual_authority_step_down(ctx, "its data count in a write conflict");
}

int dual_conflict_defer_to_authority(struct context *ctx)
{
	if (read_requested_authority(ctx) == AUTHORITY_LOCAL)
		return dual_authority_store(ctx, AUTHORITY_LOCAL);
	step_down(ctx);
	return context_fail(
		ctx, -EBUSY,
		"cannot continue without %s: a write conflict keeps its last transactions from being applied",
		dual_primary_peer(ctx)->name);
}

static int store_conflict(struct context *ctx, enum repl_conflict conflict)
{
	struct repl_state next = ctx->repl;

	next.conflict = conflict;
	return context_write_repl_state(ctx, &next);
}

static int remove_source(struct context *ctx)
{
	int r = replica_stop_replication(ctx);

	if (!r)
		r = replica_remove_source(ctx);
	return r ? r : context_read_server_status(ctx);
}

/* Only a primary may write the replication state, so a read-only server leaves that to its promotion. */
static int record_conflict(struct context *ctx)
{
	int r;

	if (!ctx->status.read_only)
		return ctx->repl.conflict ? 0 : store_conflict(ctx, CONFLICT_HELD);
	r = dual_record_update(ctx, DUAL_KEY_SET_ASIDE, "1");
	if (r || !ctx->datadir_required_gtids.position)
		return r;
	return watermark_set_required_gtids(ctx, &ctx->status, &ctx->status);
}

int dual_conflict_set_backlog_aside(struct context *ctx)
{
	int r;

	context_log(ctx, LOG_WARNING, "continuing without the last transactions of %s: %s",
		    dual_primary_peer(ctx)->name, ctx->status.last_repl_error);
	r = record_conflict(ctx);
	if (!r)
		r = replica_stop_replication(ctx);
	if (!r)
		r = errant_save_relay_logs(ctx);
	if (r)
		return r;
	if (ctx->repl.conflict == CONFLICT_HELD)
		return replica_set_placeholder_source(ctx);
	return remove_source(ctx);
}

bool dual_conflict_backlog_is_set_aside(const struct context *ctx)
{
	return ctx->dual.backlog_set_aside && ctx->datadir_state.server_state == STATE_PRIMARY;
}

bool dual_conflict_may_be_elected(const struct context *ctx)
{
	const enum data_consistency consistency = eligibility_data_consistency(ctx);
	/* After a demotion, the watermark includes the relay log. */
	const bool lacks_only_backlog = consistency == DATA_LACKS_TRANSACTIONS &&
					!eligibility_lacks_own_gtids(ctx);

	return context_is_dual_primary(ctx) && status_has_data_error(&ctx->status) &&
	       ctx->datadir_state.server_state == STATE_PRIMARY && context_is_in_sync_set(ctx) &&
	       (ctx->dual.authority != AUTHORITY_PEER || ctx->repl.election_forced) &&
	       (consistency == DATA_COMPLETE || consistency == DATA_UNPROVEN || lacks_only_backlog);
}

/* A former primary first tries a rollback. If it then stops at a data error again, its tables differ. */
static int give_up_conflicting_data(struct context *ctx)
{
	if (ctx->datadir_state.server_state == STATE_PRIMARY)
		return ctx->status.has_source ? remove_source(ctx) : 0;
	if (replica_has_data_error(&ctx->status, eligibility_data_consistency(ctx)))
		return doubt_raise(ctx, CAUSE_WRITE_CONFLICT, NULL);
	return 0;
}

/* If the authority does not return, the administrator can name the node that has stepped down. */
static bool is_requested_to_replace_authority(struct context *ctx)
{
	return ctx->dual.authority == AUTHORITY_PEER && status_has_data_error(&ctx->status) &&
	       ctx->datadir_state.server_state == STATE_PRIMARY && context_is_in_sync_set(ctx) &&
	       read_requested_authority(ctx) == AUTHORITY_LOCAL &&
	       !succession_peer_is_writable(ctx);
}

int dual_conflict_settle_on_replica(struct context *ctx)
{
	int r = 0;

	if (ctx->repl.conflict == CONFLICT_RESOLVED && !context_is_in_sync_set(ctx))
		return give_up_conflicting_data(ctx);
	if (is_requested_to_replace_authority(ctx))
		r = dual_authority_store(ctx, AUTHORITY_LOCAL);
	if (r || !dual_conflict_may_be_elected(ctx) || succession_peer_is_writable(ctx) ||
	    dual_authority_is_unmanaged(ctx))
		return r;
	return dual_conflict_set_backlog_aside(ctx);
}

int dual_conflict_require_resolution(struct context *ctx, const struct server_status *primary)
{
	if (ctx->repl.conflict != CONFLICT_HELD || !status_has_errant(&ctx->status, primary))
		return 0;
	dual_conflict_describe(ctx, ctx->fault);
	return -EAGAIN;
}

/* The server's error is shortened as far as the command needs the room. */
void dual_conflict_describe(const struct context *ctx, struct fault *fault)
{
	const char *instance = ctx->call->instance;
	const char *error = status_has_data_error(&ctx->status) ?
				    ctx->status.last_repl_error :
				    "each has transactions that the other lacks";
	const char *kept = ctx->dual.authority == AUTHORITY_PEER ? dual_primary_peer(ctx)->name :
								   ctx->local_node;
	AUTO_BUF struct buf advice = BUF_INIT;
	int room;

	if (ctx->repl.sync_set.count == 1)
		kept = ctx->repl.primary;
	buf_addf(&advice, "; to keep the data of %s, run quorate-mysql resolve-conflict %.*s %s",
		 kept, resource_name_length(instance), instance, kept);
	room = FAULT_REASON_MAX - (int)(sizeof(WRITE_CONFLICT_MESSAGE ": ") + advice.length);
	(void)fault_set(fault, FAULT_GENERIC, 0, WRITE_CONFLICT_MESSAGE ": %.*s%s", MAX(room, 0),
			error, advice.data);
}

/* The other node has left the in-sync set, so nothing but its data remains to be settled. */
static int grant_request_alone(struct context *ctx)
{
	int r;

	if (ctx->status.has_source) /* the relay log comes first */
		return 0;
	r = store_conflict(ctx, CONFLICT_RESOLVED);
	if (!r) /* the placeholder */
		r = replica_remove_source(ctx);
	return r ? r : answer_request(ctx, RESOLVE_DONE);
}

int dual_conflict_reconcile(struct context *ctx)
{
	const struct dual_facts facts = dual_primary_facts(ctx);
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};
	const bool yields = facts.has_data_error && facts.authority == AUTHORITY_PEER;
	enum dual_authority requested;
	bool answered, has_conflict;

	if (!facts.writable || !facts.is_primary)
		return 0;
	requested = read_requested_authority(ctx);
	if (!facts.peer_in_sync_set)
		return requested == AUTHORITY_LOCAL ? grant_request_alone(ctx) : 0;
	if (!requested && !yields)
		return 0;
	answered = context_try_query_peer_status(ctx, dual_primary_peer(ctx), &theirs);
	has_conflict = facts.has_data_error || (answered && status_has_data_error(&theirs));
	if (requested == AUTHORITY_LOCAL && has_conflict)
		return dual_authority_store(ctx, AUTHORITY_LOCAL);
	if (requested == AUTHORITY_LOCAL)
		return answered ? answer_request(ctx, RESOLVE_REFUSED) : 0;
	if (requested == AUTHORITY_PEER && has_conflict && answered && !theirs.read_only) {
		step_down(ctx);
		return dual_authority_store(ctx, AUTHORITY_PEER);
	}
	if (yields && ((answered && theirs.read_only) ||
		       watcher_client_query_bool(ctx->call, QUERY_ADDRESS_WAITING)))
		step_down(ctx);
	return 0;
}
