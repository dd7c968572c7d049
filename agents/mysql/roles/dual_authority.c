// SPDX-License-Identifier: BSD-3-Clause
/*
 * Dual-primary mode: which node is the authority, because it last served the shared address.
 *
 * Each node stores its own view. The watchers update it at every admission (watcher/handover.c), and a node
 * that continues alone or joins the other knows it anyway. Pacemaker's view only fills the gaps: whether
 * there is such an address, and where it was running before this node had a record.
 *
 * The other node never removes an authority that can serve: see dual_authority_yield().
 */

#include "mysql/roles/dual.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "cluster/pacemaker.h"
#include "mysql/watcher_client.h"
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

/* Giving way to the authority ------------------------------------------------------------------ */

void dual_authority_step_down(struct context *ctx, const char *reason)
{
	if (!run_record_get(ctx->call, steps_down))
		context_log(ctx, LOG_WARNING, "stepping down in favour of %s: %s",
			    dual_primary_peer(ctx)->name, reason);
	run_record_update(ctx->call, steps_down, true);
}

/* Returns whether the other node's watcher has answered. */
static bool query_peer_report(struct context *ctx, struct peer_report *ret_report)
{
	struct peer_report reports[NODE_NAMES_MAX] = {{.awaits_full_copy = false}};
	const size_t count = watcher_client_query_votes(ctx, reports);
	bool found = false;

	for (size_t i = 0; i < count; i++) {
		if (!found && !strcmp(reports[i].vote.node, dual_primary_peer(ctx)->name)) {
			*ret_report = reports[i];
			found = true;
		} else {
			peer_report_release(&reports[i]);
		}
	}
	return found;
}

bool dual_authority_peer_reports_writable(struct context *ctx)
{
	AUTO_PEER_REPORT struct peer_report report = {.lag_s = PEER_REPORT_LAG_UNKNOWN};

	if (!node_names_has(&ctx->partition_members, dual_primary_peer(ctx)->name))
		return false;
	pacemaker_await_stable_membership(&ctx->deadline); /* a split would hide the report */
	return query_peer_report(ctx, &report) && report.state == STATE_PRIMARY;
}

/*
 * Returns whether the authority answers and is writable. Its watcher shows that even if its port is blocked,
 * and may vote only after a successful poll. `report` is NULL if there is none.
 */
static bool authority_is_working(struct context *ctx, const struct peer_report *report)
{
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};

	if (report && (report->state != STATE_PRIMARY || report->health.problem == PROBLEM_STORAGE))
		return false;
	return (report && report->may_vote) ||
	       (context_try_query_peer_status(ctx, dual_primary_peer(ctx), &theirs) &&
		!theirs.read_only);
}

/*
 * Returns whether the authority has restarted, and only this writable server keeps it from being elected. It
 * must hold everything that this node holds: a vote or a fetch would have to wait for the backlog here.
 */
static bool authority_awaits_election(struct context *ctx, const struct peer_report *report)
{
	struct impaired_nodes impaired;

	if (!report || report->state != STATE_NOT_REPLICATING || !report->may_vote ||
	    report->obstacle != OBSTACLE_NOT_ELECTABLE ||
	    !gtid_contains(&report->vote.received_gtids, &ctx->status.received_gtids))
		return false;
	if (!repl_store_read_impaired(MAKE_REPL_STORE(ctx), &ctx->repl, &impaired))
		return !node_names_has(&impaired.unproven, report->vote.node);
	context_log_and_clear_fault(ctx, LOG_INFO);
	return false;
}

/*
 * A stall may be the authority's fault, so that gets the time to remove this node, or to find a failure of its
 * own storage. Without a stall, the cause is local, such as a reset of the GTID history.
 */
static bool should_step_down_for_working_authority(struct context *ctx)
{
	const long long stalled_ms =
		MAX(run_timer_elapsed_ms(run_record_get(ctx->call, commits_waiting)),
		    run_timer_elapsed_ms(run_record_get(ctx->call, replica_missing)));

	if (ctx->policy.is_urgent) /* the notification is outdated */
		return false;
	if (!dual_authority_is_unmanaged(ctx))
		return stalled_ms < 0 ||
		       stalled_ms >= ctx->config->ack_timeout + ctx->config->health_timeout;
	run_timer_restart_or_clear(ctx->call, commits_waiting,
				   ctx->status.commits_awaiting_ack > 0);
	run_timer_restart_or_clear(ctx->call, replica_missing, false);
	return false;
}

int dual_authority_yield(struct context *ctx, bool takeover_is_slow)
{
	AUTO_PEER_REPORT struct peer_report storage = {.lag_s = PEER_REPORT_LAG_UNKNOWN};
	const char *peer = dual_primary_peer(ctx)->name;
	const struct peer_report *report;

	if (!node_names_has(&ctx->partition_members, peer))
		return 0;
	report = query_peer_report(ctx, &storage) ? &storage : NULL;
	if (takeover_is_slow && authority_awaits_election(ctx, report)) {
		dual_authority_step_down(ctx, "it has restarted before this node could take over");
		return context_fail(ctx, -EBUSY, "writes are refused until %s is promoted again",
				    peer);
	}
	if (!authority_is_working(ctx, report))
		return 0;
	if (should_step_down_for_working_authority(ctx))
		dual_authority_step_down(ctx, "it works, but cannot replicate from this node");
	return context_fail(
		ctx, -EBUSY,
		"commits wait until %s, which serves the shared address, replicates again", peer);
}

int dual_authority_confirm_takeover(struct context *ctx)
{
	AUTO_PEER_REPORT struct peer_report report = {.lag_s = PEER_REPORT_LAG_UNKNOWN};

	if (!context_is_dual_primary(ctx) || ctx->status.read_only ||
	    !node_names_has(&ctx->partition_members, dual_primary_peer(ctx)->name))
		return 0;
	if (query_peer_report(ctx, &report) && report.state != STATE_PRIMARY)
		return 0;
	pacemaker_await_stable_membership(&ctx->deadline);
	return ctx->dual.authority == AUTHORITY_PEER ? dual_authority_yield(ctx, false) : 0;
}
