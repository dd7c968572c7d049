// SPDX-License-Identifier: BSD-3-Clause
/* Keeps the context's replication state and its stored copies consistent. */

#include "mysql/context.h"

#include <errno.h>
#include <string.h>

#include "mysql/crash_check.h"
#include "base/untrusted_dir.h"
#include "cluster/pacemaker.h"
#include "mysql/watcher_client.h"

/*
 * Saves the replication state on this node's disk, and returns whether the file changed. A failure
 * is only logged: a full system disk must not stall the database, and the copy in the node
 * attributes is still correct.
 */
static bool context_save_local_repl_state(struct context *ctx)
{
	const int r = repl_state_save(ctx->call->instance, &ctx->repl);

	if (r < 0)
		context_log(ctx, LOG_ERR,
			    "cannot store the replication state in /var/lib/quorate: %s",
			    strerror(-r));
	return r > 0;
}

int context_read_repl_state(struct context *ctx)
{
	const bool writes = ctx->status.may_vote && !ctx->status.read_only &&
			    context_is_primary(ctx);
	struct repl_state_copies copies = {.datadir_copy = ctx->datadir_state.repl,
					   .configured_nodes = ctx->nodes.names,
					   .known_writable_node = writes ? ctx->local_node : NULL};
	const struct repl_store *store = MAKE_REPL_STORE(ctx);
	bool changed, renews;
	int r;

	/* A former primary may have stored a state whose announcement was lost in a split. */
	copies.includes_stored_copies = ctx->status.primary_reports_not_writable;
	r = repl_store_read_copies(store, &copies);
	if (r)
		return r;
	/* A primary that has kept running without quorum may have been replaced meanwhile. */
	if (writes && copies.cib_option.epoch > copies.attrd_copy.epoch &&
	    watcher_client_query_bool(ctx->call, QUERY_RECENTLY_ISOLATED))
		copies.known_writable_node = NULL;
	ctx->repl = repl_state_select_latest(&copies);
	ctx->cib_repl_state_stale = !repl_state_same_topology(&ctx->repl, &copies.cib_option);
	ctx->no_newer_repl_state_nodes = copies.nodes_with_statedir_copy;
	(void)node_names_add(&ctx->no_newer_repl_state_nodes, ctx->local_node);
	ctx->same_repl_state_nodes = copies.attrd_up_to_date_nodes;
	if (repl_state_is_newer(&ctx->repl, &copies.attrd_copy))
		ctx->same_repl_state_nodes.count = 0;
	if (ctx->call->lock_fd < 0)
		return 0;
	if (!repl_state_is_safe_to_save(&ctx->repl))
		return copies.statedir_copy.epoch ?
			       repl_store_statedir_copy_to_attrd(store, &copies.statedir_copy) :
			       0;
	/*
	 * The published copy decides only without an announcement, and starts and probes renew it then.
	 * A notification therefore skips the update: the new primary's commits wait for this replica.
	 */
	changed = context_save_local_repl_state(ctx);
	renews = ctx->policy.republishes_repl_state || ctx->call->is_probe;
	if ((changed && !ctx->policy.is_urgent) || renews || !ctx->same_repl_state_nodes.count)
		return repl_store_statedir_copy_to_attrd(store, &ctx->repl);
	return 0;
}

int context_require_latest_repl_state(struct context *ctx)
{
	const char *absent =
		repl_state_possibly_newer_node(&ctx->repl, &ctx->no_newer_repl_state_nodes);

	/* A state without a revision is from an earlier release, whose nodes show no stored copy. */
	if (!absent || !ctx->repl.revision)
		return 0;
	return context_fail(
		ctx, -EAGAIN,
		"cannot confirm the replication state: %s may have stored a later one; start the resource there",
		absent);
}

int context_require_quorum(struct context *ctx)
{
	return query_partition_members(MAKE_REPL_STORE(ctx), &ctx->nodes.names,
				       &ctx->partition_members);
}

bool context_node_is_unclean(const struct context *ctx, const char *node)
{
	return !node_names_has(&ctx->partition_members, node) &&
	       pacemaker_node_is_down(node, &ctx->deadline) != PACEMAKER_YES;
}

void context_unpublish_repl_state(struct context *ctx)
{
	if (repl_store_statedir_copy_to_attrd(MAKE_REPL_STORE(ctx), NULL))
		context_log_and_clear_fault(ctx, LOG_INFO);
}

int context_write_node_state(const struct context *ctx)
{
	AUTO_CLOSE int dir = -1;
	const int r = untrusted_dir_open(ctx->config->datadir, &dir);

	return r ? r : node_state_save(&ctx->datadir_state, dir);
}

int context_save_node_state(struct context *ctx, enum server_state state)
{
	AUTO_CLOSE int dir = -1;
	int r = untrusted_dir_open(ctx->config->datadir, &dir);

	/* The node has found the option's primary writable, and takes part in its epoch from now on. */
	if (ctx->repl.freshness == FRESHNESS_ONLY_IN_CIB) {
		ctx->repl.freshness = FRESHNESS_CURRENT;
		(void)context_save_local_repl_state(ctx);
	}
	ctx->datadir_state.repl = ctx->repl;
	ctx->datadir_state.server_state = state;
	if (!r)
		r = node_state_save(&ctx->datadir_state, dir);
	if (!r) {
		(void)untrusted_dir_remove_entry(dir, RAN_OUTSIDE_MARKER_FILE);
		(void)untrusted_dir_remove_entry(dir, STANDALONE_MARKER_FILE);
	}
	return fault_set_errno(ctx->fault, r, "cannot write state file %s/" NODE_STATE_FILE,
			       ctx->config->datadir);
}

/*
 * A quorum device lets one of two nodes start alone, and a node whose disk lists no other in sync would be elected.
 * So the disk must list the other node before that can take over. This copy has the old revision, so that any
 * announcement overrides it.
 */
static void save_admission_in_advance(const struct context *ctx, const struct repl_state *next)
{
	if (ctx->nodes.count == 2 && next->revision && next->epoch == ctx->repl.epoch &&
	    next->sync_set.count > ctx->repl.sync_set.count)
		(void)repl_state_save(ctx->call->instance,
				      next); /* the next attempt logs a failure */
}

static bool states_differ(const struct repl_state *a, const struct repl_state *b)
{
	return !repl_state_same_topology(a, b) || a->revision != b->revision ||
	       strcmp(a->promotion_min_position, b->promotion_min_position) ||
	       a->promotion_min_transactions != b->promotion_min_transactions ||
	       strcmp(a->disabled_events, b->disabled_events) || a->conflict != b->conflict ||
	       !node_names_equal(&a->leaving_nodes, &b->leaving_nodes);
}

/* Returns whether the other node is entitled to replace the current state too. */
static bool peer_may_write_repl_state(const struct context *ctx)
{
	return context_is_dual_primary(ctx) && ctx->repl.sync_set.count > 1 &&
	       node_names_has_all(&ctx->partition_members, &ctx->repl.sync_set);
}

/*
 * pacemaker-attrd has no conditional update. A late announcement could replace that of the other node, which
 * may already acknowledge commits alone. So the state must still be current while this node holds the only claim.
 */
static int claim_current_repl_state(struct context *ctx)
{
	const struct repl_state expected = ctx->repl;
	int r;

	run_record_update(ctx->call, state_claimed, true);
	r = repl_store_claim(MAKE_REPL_STORE(ctx));
	if (!r)
		r = context_read_repl_state(ctx);
	if (r || !repl_state_is_newer(&ctx->repl, &expected))
		return r;
	return context_fail(ctx, -ESTALE,
			    "cannot update the replication state: %s has changed it meanwhile",
			    ctx->repl.primary);
}

void context_withdraw_claim(struct context *ctx)
{
	struct fault fault = FAULT_INIT;
	struct repl_store store = *MAKE_REPL_STORE(ctx);

	if (!run_record_get(ctx->call, state_claimed) || ctx->call->lock_fd < 0)
		return;
	store.fault = &fault;
	if (repl_store_withdraw_claim(&store))
		context_log(ctx, LOG_WARNING, "%s", fault.reason);
	else
		run_record_update(ctx->call, state_claimed, false);
}

static int announce_repl_state(struct context *ctx, struct repl_state *next)
{
	int r = peer_may_write_repl_state(ctx) ? claim_current_repl_state(ctx) : 0;

	if (!r)
		r = repl_store_write_attrd(MAKE_REPL_STORE(ctx), &ctx->partition_members, next);
	context_withdraw_claim(ctx);
	return r;
}

int context_write_repl_state(struct context *ctx, const struct repl_state *next)
{
	const bool first = !ctx->repl.revision, changes = first || states_differ(next, &ctx->repl);
	int r = context_require_latest_repl_state(ctx);

	if (r)
		return r;
	if (changes || !node_names_has_all(&ctx->same_repl_state_nodes, &ctx->partition_members)) {
		struct repl_state written = *next;

		/* A repetition keeps its revision, so that a member that misses it in a split is still current. */
		written.revision += changes;
		save_admission_in_advance(ctx, next);
		r = announce_repl_state(ctx, &written);
		if (r)
			return r;
		ctx->cib_repl_state_stale |= !repl_state_same_topology(&written, &ctx->repl);
		ctx->repl = written;
		ctx->same_repl_state_nodes = ctx->partition_members;
		(void)context_save_local_repl_state(ctx);
		if (first)
			r = repl_store_statedir_copy_to_attrd(MAKE_REPL_STORE(ctx), &ctx->repl);
	}
	if (!r && ctx->cib_repl_state_stale)
		r = repl_store_write_cib_option(MAKE_REPL_STORE(ctx), &ctx->repl);
	if (r)
		return r;
	ctx->cib_repl_state_stale = false;
	if (repl_state_same_topology(&ctx->repl, &ctx->datadir_state.repl))
		return 0;
	return context_save_node_state(ctx, STATE_PRIMARY);
}

static int record_fault(struct context *ctx, int error)
{
	return fault_set_errno(ctx->fault, error,
			       "cannot store the state of dual-primary mode in /var/lib/quorate");
}

int dual_record_update(struct context *ctx, const char *key, const char *value)
{
	const int r = dual_record_store(ctx->call->instance, key, value, &ctx->deadline);

	dual_record_load(ctx->call->instance, &ctx->dual);
	return record_fault(ctx, r);
}

int dual_authority_store(struct context *ctx, enum dual_authority authority)
{
	const int r = dual_record_store_authority(ctx->call->instance, authority, &ctx->deadline);

	dual_record_load(ctx->call->instance, &ctx->dual);
	return record_fault(ctx, r);
}
