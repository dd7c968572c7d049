// SPDX-License-Identifier: BSD-3-Clause
/* Dual-primary mode: reduces a context to the facts of state/dual_state.h. */

#include "mysql/roles/roles.h"

#include <string.h>

bool dual_primary_is_listed_second(const struct context *ctx)
{
	return context_is_dual_primary(ctx) &&
	       strcmp(ctx->nodes.nodes[0].name, ctx->local_node) != 0;
}

struct dual_facts dual_primary_facts(const struct context *ctx)
{
	const struct server_status *status = &ctx->status;

	if (!context_is_dual_primary(ctx))
		return (struct dual_facts){.writable = false};
	return (struct dual_facts){
		.in_sync_set = context_is_in_sync_set(ctx),
		.peer_in_sync_set =
			node_names_has(&ctx->repl.sync_set, dual_primary_peer(ctx)->name),
		.is_primary = context_is_primary(ctx),
		.is_first = !strcmp(ctx->repl.primary, ctx->local_node),
		.writable = !status->read_only,
		.writes_blocked = run_record_get(ctx->call, writes_blocked),
		.has_source = status->has_source,
		.receiver_active = status->receiving || status_is_reconnecting(status),
		.receiver_failed = status->io_errno != 0,
		.acknowledges = status->receiving && status->applying && status->semisync_replica,
		.applying = status->applying,
		.applier_failed = status->sql_errno != 0,
		.has_data_error = status_has_data_error(status),
		.receiver_connecting = status->receiver_connecting,
		.relay_log_unapplied =
			!gtid_contains(&status->executed_gtids, &status->received_gtids),
		.replays_relay_log = replica_replay_pending(ctx),
		.authority = ctx->dual.authority,
		.peer_is_promoted_first = dual_primary_is_listed_second(ctx) &&
					  name_list_contains(call_get_meta("notify_promote_uname"),
							     dual_primary_peer(ctx)->name),
	};
}

enum dual_step dual_primary_step(const struct context *ctx, enum dual_event event)
{
	const struct dual_facts facts = dual_primary_facts(ctx);

	return dual_transition(event, &facts).step;
}
