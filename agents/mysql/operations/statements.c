// SPDX-License-Identifier: BSD-3-Clause
/* The operations that consist of one statement, or one sequence of the dialect. */

#include "mysql/operations/operations.h"

int server_enable_writes(struct context *ctx)
{
	return context_execute(ctx, "%s", ctx->dialect->enable_writes);
}

int server_disable_writes(struct context *ctx, const struct deadline *deadline)
{
	return sql_query(ctx->sql, deadline, ctx->fault, NULL, "%s", ctx->dialect->disable_writes);
}

int server_set_may_vote(struct context *ctx, bool may_vote)
{
	return context_execute(ctx, "SET GLOBAL relay_log_purge=%d", may_vote);
}

int server_set_new_sessions_read_only(struct context *ctx, bool read_only)
{
	return ctx->dialect->set_new_sessions_read_only(CONTEXT_SESSION(ctx), read_only);
}

int server_allow_applier_start(struct context *ctx)
{
	return context_execute(ctx, "SET GLOBAL TRANSACTION READ WRITE");
}

int server_allow_own_writes(struct context *ctx)
{
	return context_execute(ctx, ALLOW_SESSION_WRITES);
}

int server_set_dual_primary_id(struct context *ctx, int id)
{
	return ctx->dialect->set_dual_primary_id(CONTEXT_SESSION(ctx), id);
}

int server_has_dual_primary_id(struct context *ctx, const struct config_node *node, int id)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const int r = context_query_peer(ctx, node, PEER_QUERY_TIMEOUT_MS,
					 ctx->dialect->dual_primary_id_query, &rows);

	if (r)
		return r;
	return rows_number(&rows, 0, "step", 0) == 2 && rows_number(&rows, 0, "number", 0) == id &&
	       rows_number(&rows, 0, "domain", id) == id;
}

int source_list_replicas(struct context *ctx, const struct config_node *node, struct rows *replicas)
{
	const char *query = ctx->dialect->connected_replicas_query;

	return node ? context_query_peer(ctx, node, PEER_QUERY_TIMEOUT_MS, query, replicas) :
		      context_query(ctx, replicas, "%s", query);
}

int source_create_gtid_gap(struct context *ctx)
{
	AUTO_GTID struct gtid_set lost = GTID_SET_INIT(ctx->dialect->flavour);
	const int r = gtid_parse(&lost, ctx->datadir_required_gtids.position);

	return r ? r :
		   ctx->dialect->create_gtid_gap(CONTEXT_SESSION(ctx), &lost,
						 context_mode(ctx)->primary_has_source);
}

int replica_start_threads(struct context *ctx, enum replica_threads threads)
{
	const char *const statements[] = {[REPLICA_RECEIVER] = ctx->dialect->start_io_thread,
					  [REPLICA_APPLIER] = ctx->dialect->start_sql_thread,
					  [REPLICA_BOTH_THREADS] = ctx->dialect->start_replica};

	return context_execute(ctx, "%s", statements[threads]);
}

int replica_stop_threads(struct context *ctx)
{
	return context_execute(ctx, "%s", ctx->dialect->stop_replica);
}

int replica_remove_source(struct context *ctx)
{
	return context_execute(ctx, "%s", ctx->dialect->reset_replica_all);
}

int replica_resume_from_binlog(struct context *ctx)
{
	return context_execute(ctx, "SET GLOBAL gtid_slave_pos=@@global.gtid_binlog_pos");
}

int replica_set_placeholder_source(struct context *ctx)
{
	const struct dialect *d = ctx->dialect;
	int r = server_allow_own_writes(ctx);

	if (!r)
		r = context_execute(ctx, "%s %s_HOST='" PLACEHOLDER_SOURCE_HOST "'%s",
				    d->change_source, d->source_option_prefix, d->channel_clause);
	return r ? r : context_read_server_status(ctx);
}
