// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/primary.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/fault.h"
#include "mysql/context.h"
#include "mysql/roles/dual_primary.h"
#include "mysql/roles/events.h"
#include "mysql/roles/in_sync.h"
#include "mysql/roles/proof.h"
#include "mysql/roles/semisync.h"
#include "mysql/server/dialect.h"
#include "mysql/server/process.h"
#include "mysql/server/sql.h"
#include "mysql/timer.h"
#include "ocf/call.h"

/* Keys of the resource's run record. Those that end in "_since" are timers (timer.h). */
#define PRIMARY_WAITING "waiting_since"	  /* since when commits wait without progress */
#define PRIMARY_ACKED "waiting_acked"	  /* epoch and count of acknowledged commits at that time */
#define PRIMARY_MISSING "missing_since"	  /* since when an in-sync replica is disconnected */
#define PRIMARY_RELEASED "released_since" /* when stalled commits were last released */
/*
 * When stalled commits were released for the second time within PRIMARY_HOLD_MS; no replica may
 * join for that long afterwards.
 */
#define PRIMARY_HOLD "hold_since"

#define PRIMARY_HOLD_MS 20000
/*
 * Part of ack_timeout that is reserved for detecting a stall and storing the new replication state.
 */
#define PRIMARY_RESERVE_MS 6000
/*
 * Extra wait on the second of two primaries, so that both do not react to a stall at the same time.
 */
#define PRIMARY_SECOND_MS 2000
#define PRIMARY_CONNECT_MS 1000
/*
 * Size of the GTID gap that is logged after RESET MASTER; more transactions than can be committed
 * before the reset is detected.
 */
#define PRIMARY_GAP 1000000000U

static long long primary_patience(const struct context *ctx)
{
	const long long limit = ctx->config->ack_timeout;
	const long long patience =
		limit - PRIMARY_RESERVE_MS > limit / 4 ? limit - PRIMARY_RESERVE_MS : limit / 4;

	return patience + (context_other_primary(ctx) ? PRIMARY_SECOND_MS : 0);
}

static bool primary_is_overdue(const struct context *ctx, long long elapsed)
{
	return ctx->config->ack_timeout && elapsed >= primary_patience(ctx);
}

static const char *primary_acked(const struct context *ctx, char text[48])
{
	(void)snprintf(text, 48, "%lld:%lld", ctx->ledger.epoch, ctx->view.semi_acked);
	return text;
}

long long primary_stalled_for(const struct context *ctx)
{
	const char *before = record_get(&ctx->call->record, PRIMARY_ACKED);
	char now[48];

	if (ctx->view.semi_waiting <= 0 || !before || strcmp(before, primary_acked(ctx, now)))
		return -1;
	return timer_elapsed(ctx->call, PRIMARY_WAITING);
}

static bool primary_misses_replica(const struct context *ctx)
{
	return ctx->view.semi_clients + 1 < (long long)ctx->ledger.sync.count;
}

static bool primary_is_complete(const struct context *ctx)
{
	const struct view *v = &ctx->view;

	return ctx->ledger.revision && ctx->ledger.sync.count == ctx->nodes.count &&
	       ctx->ledger.acks.count == ctx->nodes.count &&
	       v->semi_writer == (ctx->nodes.count > 1) &&
	       v->semi_clients + 1 == (long long)ctx->nodes.count &&
	       (v->receiving || !context_is_dual_primary(ctx));
}

bool primary_needs_repair(const struct context *ctx)
{
	return !primary_is_complete(ctx) || ctx->view.semi_waiting > 0 ||
	       record_get(&ctx->call->record, PRIMARY_WAITING) ||
	       record_get(&ctx->call->record, PRIMARY_MISSING);
}

static bool primary_is_recent(const struct context *ctx, const char *timer)
{
	const long long elapsed = timer_elapsed(ctx->call, timer);

	return elapsed >= 0 && elapsed < PRIMARY_HOLD_MS;
}

/* Updates the timers. Returns whether commits are stalled, but not yet for too long. */
static bool primary_track(struct context *ctx, struct sync_facts *facts)
{
	const long long stalled = primary_stalled_for(ctx);
	char acked[48];

	if (stalled < 0) {
		(void)record_set(&ctx->call->record, PRIMARY_ACKED, primary_acked(ctx, acked));
		timer_restart(ctx->call, PRIMARY_WAITING, ctx->view.semi_waiting > 0);
	}
	facts->stalled = primary_is_overdue(ctx, stalled);
	facts->overdue = primary_is_overdue(ctx, timer_track(ctx->call, PRIMARY_MISSING,
							     primary_misses_replica(ctx)));
	facts->on_hold = primary_is_recent(ctx, PRIMARY_HOLD);
	return stalled >= 0 && !facts->stalled && ctx->config->ack_timeout;
}

/*
 * After RESET MASTER the server reuses GTIDs, and a replica would skip the new transactions as
 * known. This logs a gap in the GTID history, which makes the server refuse every replica that has
 * not taken a full copy.
 */
static int primary_mark_gap(struct context *ctx)
{
	AUTO_GTID struct gtid_set lost = GTID_SET_INIT(ctx->dialect->gtid);
	int r = gtid_parse(&lost, ctx->mark.position);

	if (!r && lost.flavour == GTID_MYSQL)
		return context_execute(ctx,
				       "SET GLOBAL gtid_purged='+%08" PRIx32
				       "-0000-0000-0000-000000000001:1'",
				       (uint32_t)time(NULL));
	for (size_t i = 0; !r && i < lost.count; i++) {
		r = context_execute(ctx,
				    "SET SESSION gtid_domain_id=%" PRIu32 ", gtid_seq_no=%" PRIu64,
				    lost.ranges[i].domain, lost.ranges[i].to + PRIMARY_GAP);
		if (!r) /* a logged statement that changes no data */
			r = context_execute(ctx, "FLUSH USER_RESOURCES");
	}
	return r;
}

static int primary_restart_history(struct context *ctx)
{
	struct ledger next;
	int r = in_sync_reconcile(ctx, &(struct sync_facts){.stalled = true}, 0);

	log_line(&ctx->call->log, LOG_ERR,
		 "the GTID history of the primary was reset: every replica needs a full copy");
	if (r || !context_is_primary(ctx) || ctx->ledger.sync.count > 1)
		return r;
	r = primary_mark_gap(ctx);
	if (!r)
		r = context_observe(ctx);
	next = ctx->ledger;
	ledger_set_floor(&next, &ctx->view.executed);
	if (!r)
		r = context_write_ledger(ctx, &next);
	return r ? r : proof_reset(ctx, &ctx->view, &ctx->view);
}

int primary_publish_events(struct context *ctx)
{
	const struct deadline whole = ctx->deadline;
	struct ledger listed = ctx->ledger, next;
	int r;

	/*
	 * Use a short timeout: the query can block on a CREATE EVENT, which may itself be waiting
	 * for a replica.
	 */
	ctx->deadline = deadline_within(&whole, PRIMARY_CONNECT_MS);
	r = events_list_disabled(ctx, &listed);
	ctx->deadline = whole;
	if (r || !strcmp(listed.events, ctx->ledger.events))
		return r;
	r = context_read_ledger(ctx);
	if (!r)
		r = context_require_quorum(ctx);
	if (!r) /* the write fence may have disabled the events in the meantime */
		r = context_observe(ctx);
	if (r || ctx->view.read_only || !context_is_primary(ctx) || context_other_primary(ctx))
		return r;
	next = ctx->ledger;
	memcpy(next.events, listed.events, sizeof(next.events));
	return context_write_ledger(ctx, &next);
}

static int primary_release(struct context *ctx, const struct sync_facts *facts)
{
	const int r = in_sync_reconcile(ctx, facts, 0);

	if (r || ctx->ledger.sync.count > 1)
		return r;
	timer_restart(ctx->call, PRIMARY_HOLD, primary_is_recent(ctx, PRIMARY_RELEASED));
	timer_restart(ctx->call, PRIMARY_RELEASED, true);
	timer_restart(ctx->call, PRIMARY_WAITING, false);
	return 0;
}

/*
 * Connects to the local server unless already connected. If that fails, ctx->view is kept: a
 * stalled account statement, such as GRANT, can block every new login, and must still be released.
 */
static int primary_connect(struct context *ctx)
{
	const struct deadline whole = ctx->deadline;
	int r;

	if (ctx->sql)
		return 0;
	ctx->deadline = deadline_within(&whole, PRIMARY_CONNECT_MS);
	r = context_connect(ctx, process_find(ctx->config));
	ctx->deadline = whole;
	if (r)
		sql_close(&ctx->sql);
	return r ? r : context_observe(ctx);
}

int primary_reconcile(struct context *ctx, bool thorough)
{
	const bool reset = proof_verdict(ctx) == DATA_BEHIND && !context_is_dual_primary(ctx);
	struct sync_facts facts = {.stalled = false};
	int r;

	/*
	 * Commits are stalled, but not yet for too long. Querying a hung replica now would only
	 * delay their release. If this node is at fault, the replicas stay in sync to take over.
	 */
	if ((primary_track(ctx, &facts) || ctx->view.hold) && !reset)
		return 0;
	if (!thorough && !reset && !facts.stalled && primary_is_complete(ctx))
		return 0;
	r = primary_connect(ctx);
	if (facts.stalled) {
		context_log_fault(ctx, LOG_INFO);
		return primary_release(ctx, &facts);
	}
	if (!r && reset)
		return primary_restart_history(ctx);
	if (!r)
		r = dual_primary_follow(ctx);
	if (!r)
		r = in_sync_reconcile(ctx, &facts, IN_SYNC_MONITOR_MS);
	/* An administrator may have changed the settings. A second primary always waits. */
	if (!r && context_other_primary(ctx))
		r = semisync_set_writer(ctx, true);
	else if (!r && ctx->view.semi_writer)
		r = semisync_configure_writer(ctx);
	if (!r)
		r = primary_publish_events(ctx);
	if (!r && ctx->nodes.count > 1 && node_names_has(&ctx->ledger.acks, LEDGER_OUTSIDE))
		return fault_set(ctx->fault, FAULT_GENERIC, -EPERM, PRIMARY_OUTSIDE_CLIENT);
	if (r || !ctx->refused.count)
		return r;
	/*
	 * Report a refused login: established replication connections survive a change of the
	 * account, so nothing else reveals it before a failover.
	 */
	return fault_set(
		ctx->fault, FAULT_GENERIC, -EACCES,
		"%s denies access to replication_user, which a failover needs; check the account and the password file",
		ctx->refused.names[0]);
}
