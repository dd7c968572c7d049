// SPDX-License-Identifier: BSD-3-Clause
/*
 * Dual-primary mode: what the first primary, which maintains the in-sync set (primary.c), demands of
 * the other node. A node in that set may accept writes, so the demands exceed those on a replica.
 */

#include "mysql/roles/dual.h"

#include <stdio.h>
#include <string.h>

bool dual_sync_set_allows_writes(const struct context *ctx, const char *node)
{
	return context_is_dual_primary(ctx) && node_names_has(&ctx->repl.sync_set, node);
}

/* MySQL counts a client that has disconnected until it next sends that client something. */
static bool peer_still_lists_this_node(struct context *ctx)
{
	AUTO_ROWS struct rows replicas = ROWS_INIT;

	if (source_list_replicas(ctx, dual_primary_peer(ctx), &replicas))
		context_log_and_clear_fault(ctx, LOG_DEBUG);
	return rows_contain(&replicas, "Host", ctx->local_node);
}

bool dual_sync_set_peer_has_external_replica(struct context *ctx,
					     const struct server_status *theirs)
{
	if (!context_is_dual_primary(ctx) || theirs->semisync_clients <= 0)
		return false;
	return theirs->semisync_clients > 1 ||
	       (!ctx->status.has_source && !peer_still_lists_this_node(ctx));
}

void dual_sync_set_note_external_replica(const struct context *ctx, struct sync_set_facts *facts)
{
	if (context_is_dual_primary(ctx))
		(void)node_names_add(&facts->errant_or_broken, dual_primary_peer(ctx)->name);
}

static bool peer_is_returning(const struct context *ctx)
{
	return context_is_dual_primary(ctx) && !dual_primary_facts(ctx).peer_in_sync_set;
}

static const char *format_repl_state_version(const struct context *ctx, char text[48])
{
	(void)snprintf(text, 48, "%lld:%lld", ctx->repl.epoch, ctx->repl.revision);
	return text;
}

/* Returns false if no position was recorded since the replication state last changed. */
static bool read_rejoin_position(const struct context *ctx, struct gtid_set *ret_position)
{
	const struct run_record record = run_record_read(ctx->call);
	char version[48];

	return record.rejoin_state_version &&
	       !strcmp(record.rejoin_state_version, format_repl_state_version(ctx, version)) &&
	       !gtid_parse(ret_position, record.rejoin_position ? record.rejoin_position : "");
}

void dual_sync_set_record_rejoin_position(struct context *ctx, const struct gtid_set *position)
{
	AUTO_GTID struct gtid_set recorded = GTID_SET_INIT(position->flavour);
	AUTO_FREE char *text = NULL;
	char version[48];

	if (!peer_is_returning(ctx))
		return;
	/* Writes can conflict until the source is removed. RESET MASTER invalidates a position. */
	if (!ctx->status.has_source && read_rejoin_position(ctx, &recorded) &&
	    gtid_contains(position, &recorded))
		return;
	text = gtid_text(position);
	run_record_set_unsaved(ctx->call, rejoin_position, text);
	run_record_store(ctx->call, rejoin_state_version,
			 text ? format_repl_state_version(ctx, version) : NULL);
}

bool dual_sync_set_peer_lacks_rejoin_position(const struct context *ctx,
					      const struct server_status *theirs)
{
	AUTO_GTID struct gtid_set position = GTID_SET_INIT(theirs->executed_gtids.flavour);

	/*
	 * A takeover ends only while the other node is outside the in-sync set, and that node waits for its end.
	 * While its own commits still wait for an acknowledgement, a crash can cut them off its position.
	 */
	return peer_is_returning(ctx) && (ctx->status.has_source || theirs->semisync_source ||
					  !read_rejoin_position(ctx, &position) ||
					  !gtid_contains(&theirs->executed_gtids, &position));
}
