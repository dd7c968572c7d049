// SPDX-License-Identifier: BSD-3-Clause
/*
 * Dual-primary mode: which node is the authority, because it last served the shared address.
 *
 * Each node stores its own view. The watchers update it at every admission (watcher/handover.c), and a node
 * that continues alone or joins the other knows it anyway. Pacemaker's view only fills the gaps: whether
 * there is such an address, and where it was running before this node had a record.
 */

#include "mysql/roles/dual.h"

#include <errno.h>

#include "ocf/cluster_query.h"
#include "ocf/start_gate.h"

#define ADDRESSES_QUERY_TIMEOUT_MS 3000
#define ADDRESSES_QUERY_INTERVAL_MS 30000

/* After a failure, which is only logged, both nodes can still find the authority at its next admission. */
void dual_authority_pass(struct context *ctx, enum dual_authority to)
{
	if (ctx->dual.authority && ctx->dual.authority != to && dual_authority_store(ctx, to))
		context_log_and_clear_fault(ctx, LOG_ERR);
	if (ctx->dual.backlog_set_aside && dual_record_update(ctx, DUAL_KEY_SET_ASIDE, NULL))
		context_log_and_clear_fault(ctx, LOG_ERR);
}

/* Returns whether Pacemaker's view is known. ocf/start_gate.h lists the keys. */
static bool query_addresses(struct context *ctx, struct record *view)
{
	const struct deadline limit = deadline_capped(&ctx->deadline, ADDRESSES_QUERY_TIMEOUT_MS);
	const struct quorate_query query = {.command = START_GATE_ADDRESSES_COMMAND,
					    .arguments =
						    (const char *const[]){ctx->local_node, NULL}};
	AUTO_BUF struct buf output = BUF_INIT;
	struct fault fault = FAULT_INIT;

	if (!cluster_query_quorate(ctx->call, &query, &limit, &output, &fault))
		return !record_parse_kv(view, output.data, output.length);
	context_log(ctx, LOG_DEBUG, "cannot look up the shared addresses: %s", fault.reason);
	return false;
}

bool dual_authority_is_unmanaged(struct context *ctx)
{
	AUTO_RECORD struct record view = RECORD_INIT;
	long long managed = 1;

	if (query_addresses(ctx, &view))
		(void)record_get_number(&view, "managed", 0, 1, &managed);
	return !managed;
}

static int store_view_of_pacemaker(struct context *ctx)
{
	AUTO_RECORD struct record view = RECORD_INIT;
	long long count, here, elsewhere;
	int r;

	if (!query_addresses(ctx, &view) ||
	    record_get_number(&view, "addresses", 0, LLONG_MAX, &count) ||
	    record_get_number(&view, "here", 0, LLONG_MAX, &here) ||
	    record_get_number(&view, "elsewhere", 0, LLONG_MAX, &elsewhere))
		return 0;
	r = dual_record_update(ctx, DUAL_KEY_SINGLE_ADDRESS, count == 1 ? "1" : NULL);
	if (r)
		return r;
	if (!count || (here && elsewhere))
		return dual_authority_store(ctx, AUTHORITY_NONE);
	/* Pacemaker shows an address as started some time before it shows that it is withheld. */
	if (ctx->dual.authority)
		return 0;
	return dual_authority_store(ctx, here ? AUTHORITY_LOCAL : AUTHORITY_PEER);
}

void dual_authority_refresh(struct context *ctx, bool only_if_due)
{
	const long long elapsed_ms =
		run_timer_elapsed_ms(run_record_get(ctx->call, addresses_queried));
	const bool is_due = elapsed_ms < 0 || elapsed_ms >= ADDRESSES_QUERY_INTERVAL_MS ||
			    ctx->call->is_probe;

	if (!context_is_dual_primary(ctx) || (only_if_due && !is_due))
		return;
	run_timer_restart_or_clear(ctx->call, addresses_queried, true);
	if (store_view_of_pacemaker(ctx))
		context_log_and_clear_fault(ctx, LOG_ERR);
}
