// SPDX-License-Identifier: BSD-3-Clause
/*
 * Compares the local server with the node's watermark (the position that its data is known to have
 * reached, state/node_state.h), and maintains the watermark. state/election.h makes the
 * decisions. All functions use ctx->status.
 */

#include "mysql/roles/roles.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "mysql/roles/dual.h"
#include "mysql/server/process.h"

/* MySQL: returns how many of the transactions with this server's UUID belong to the cluster's history. */
static long long own_gtids_in_history(const struct context *ctx)
{
	return MAX(ctx->datadir_required_gtids.own_gtid_count,
		   ctx->status.last_own_gtid_from_source);
}

long long eligibility_errant_count(const struct context *ctx)
{
	const struct server_status *status = &ctx->status;
	const bool is_replica = status->has_source &&
				ctx->datadir_state.server_state == STATE_REPLICATING;
	const bool own_gtids_are_errant = is_replica && context_mode(ctx)->has_linear_history;

	if (!own_gtids_are_errant || !ctx->datadir_required_gtids.position ||
	    status->own_gtid_count <= own_gtids_in_history(ctx))
		return status->errant_count;
	return status->own_gtid_count - own_gtids_in_history(ctx);
}

/*
 * The other primary sends this node's GTIDs back, which keeps them in MariaDB's position after a reset. So
 * the binary log counts, unless it contains none of them, as on a restored server.
 */
static uint64_t last_own_sequence(const struct server_status *status, uint32_t domain)
{
	const uint64_t logged = gtid_last_in_domain(&status->logged_gtids, domain).to;

	return logged ? logged : gtid_last_in_domain(&status->executed_gtids, domain).to;
}

bool eligibility_lacks_own_gtids(const struct context *ctx)
{
	const struct server_status *status = &ctx->status;
	const char *position = ctx->datadir_required_gtids.position;
	const uint32_t domain =
		(uint32_t)config_dual_primary_id(ctx->call, &ctx->nodes, ctx->local_node);
	AUTO_STATUS struct server_status required = {
		.executed_gtids = GTID_SET_INIT(status->executed_gtids.flavour)};

	if (!context_mode(ctx)->primary_has_source || !position ||
	    gtid_parse(&required.executed_gtids, position))
		return false;
	if (status->executed_gtids.flavour == GTID_MARIADB)
		return last_own_sequence(status, domain) <
		       gtid_last_in_domain(&required.executed_gtids, domain).to;
	return *status->server_id_or_uuid &&
	       status->own_gtid_count <
		       status_count_gtids_from_uuid(&required, status->server_id_or_uuid);
}

bool eligibility_primary_lacks_own_gtids(const struct context *ctx)
{
	return !ctx->status.read_only && eligibility_lacks_own_gtids(ctx);
}

/*
 * After RESET MASTER, gtid_slave_pos still shows the position at the promotion. If the primary has not
 * committed since, only its binary log reveals the reset: the next commit gets a lower number.
 */
static bool binlog_precedes_promotion(const struct context *ctx)
{
	const char *text = run_record_get(ctx->call, promotion_binlog_position);
	const struct gtid_set *logged = &ctx->status.logged_gtids;
	AUTO_GTID struct gtid_set promoted = GTID_SET_INIT(GTID_MARIADB);

	if (!text || !context_mode(ctx)->has_linear_history ||
	    ctx->datadir_state.server_state != STATE_PRIMARY || gtid_parse(&promoted, text))
		return false;
	for (size_t i = 0; i < logged->range_count; i++)
		if (logged->ranges[i].to <
		    gtid_last_in_domain(&promoted, logged->ranges[i].domain).to)
			return true;
	return false;
}

struct datadir_facts eligibility_datadir_facts(const struct context *ctx)
{
	const struct gtid_watermark *mark = &ctx->datadir_required_gtids;
	struct datadir_facts facts = {.node = ctx->local_node,
				      .cluster_repl_state = &ctx->repl,
				      .datadir_repl_state = &ctx->datadir_state.repl,
				      .has_errant_gtids = eligibility_errant_count(ctx) > 0};
	char id[DATADIR_IDENTITY_SIZE];

	facts.data_tainted = doubt_prevents_vote(&ctx->doubt) || ctx->status.has_repl_filter ||
			     status_applied_but_not_binlogged(&ctx->status);
	facts.data_unproven = doubt_suggests_damage(&ctx->doubt);
	/* A server that has been verified since its start gets a new watermark instead. */
	facts.watermark_damaged = mark->damaged && !ctx->status.may_vote &&
				  context_uses_replication(ctx);
	if (!mark->position)
		return facts;
	datadir_identity(ctx->config->datadir, id);
	facts.has_watermark = true;
	facts.watermark_epoch = mark->epoch;
	/* The watermark of a node that may not vote is not renewed, so this survives restarts. */
	facts.rebooted_with_unsynced_relay_log =
		mark->predates_boot && *mark->datadir_id && !mark->relay_log_synced &&
		ctx->datadir_state.server_state == STATE_REPLICATING;
	facts.watermark_datadir_matches = !*mark->datadir_id || !strcmp(mark->datadir_id, id);
	facts.reaches_watermark = status_has_received_position_str(&ctx->status, mark->position) &&
				  !eligibility_primary_lacks_own_gtids(ctx) &&
				  !binlog_precedes_promotion(ctx);
	return facts;
}

enum data_consistency eligibility_data_consistency(const struct context *ctx)
{
	const struct datadir_facts facts = eligibility_datadir_facts(ctx);

	return data_consistency_from_facts(&facts);
}

bool eligibility_stopped_at_conflict(const struct context *ctx)
{
	return context_mode(ctx)->primary_has_source &&
	       ctx->datadir_state.server_state == STATE_PRIMARY &&
	       status_has_data_error(&ctx->status);
}

static bool may_vote_with(const struct context *ctx, struct datadir_facts facts)
{
	/* Crash recovery may have cut commits off that no election has collected yet. */
	if (ctx->datadir_state.may_lack_commits && ctx->repl.epoch <= ctx->datadir_state.repl.epoch)
		return false;
	/* The authority's election does not need its own transactions, which this node cannot apply. */
	if (ctx->dual.authority == AUTHORITY_PEER && eligibility_stopped_at_conflict(ctx))
		facts.reaches_watermark |= !eligibility_lacks_own_gtids(ctx);
	return !dual_rejoin_withholds_vote(ctx) && data_may_vote(&facts);
}

bool eligibility_may_vote(const struct context *ctx)
{
	return may_vote_with(ctx, eligibility_datadir_facts(ctx));
}

bool eligibility_only_suspicion_prevents_vote(const struct context *ctx)
{
	struct datadir_facts facts = eligibility_datadir_facts(ctx);

	facts.data_tainted = false;
	return doubt_comparison(&ctx->doubt) == COMPARE_EVERYTHING &&
	       context_mode(ctx)->has_linear_history && may_vote_with(ctx, facts);
}

const char *eligibility_data_message(const struct context *ctx, enum data_consistency consistency)
{
	const bool compares = doubt_comparison(&ctx->doubt) &&
			      context_mode(ctx)->has_linear_history && !ctx->status.has_repl_filter;
	const char *message = NULL;

	if (consistency == DATA_TAINTED || consistency == DATA_UNPROVEN)
		message = doubt_message(
			&ctx->doubt, consistency == DATA_TAINTED ? DOUBT_TAINTED : DOUBT_UNPROVEN,
			compares ? ADVISE_COMPARISON : ADVISE_REBUILD);
	return message ? message : data_consistency_message(consistency);
}

bool eligibility_may_lack_relay_log_tail(const struct context *ctx)
{
	const struct datadir_facts facts = eligibility_datadir_facts(ctx);

	return data_may_lack_relay_log_tail(&facts);
}

int eligibility_require_complete_data(struct context *ctx)
{
	const enum data_consistency consistency = eligibility_data_consistency(ctx);

	if (consistency == DATA_COMPLETE)
		return 0;
	return context_fail(
		ctx, -EPERM,
		"cannot promote %s: %s; start any stopped node, or see quorate-mysql force-election",
		ctx->local_node, eligibility_data_message(ctx, consistency));
}

/* If `durable` is NULL, the previous durable position is kept. */
static int save_required_gtids(const struct context *ctx, struct gtid_watermark mark,
			       const struct gtid_set *position, const struct gtid_set *durable,
			       const struct gtid_watermark *previous)
{
	const struct gtid_watermark *current = &ctx->datadir_required_gtids;
	AUTO_FREE char *position_text = gtid_text(position);
	AUTO_FREE char *durable_text =
		durable ? gtid_text(durable) :
			  strdup(current->position ? current->durable_position : "");
	char id[DATADIR_IDENTITY_SIZE];

	if (!position_text || !durable_text)
		return -ENOMEM;
	datadir_identity(ctx->config->datadir, id);
	mark.datadir_id = mark.datadir_id ? mark.datadir_id : id;
	mark.relay_log_synced = ctx->status.syncs_relay_log;
	mark.position = position_text;
	mark.durable_position = durable_text;
	return watermark_save(&mark, previous, ctx->call->instance, &ctx->deadline);
}

/* Stores positions in the current watermark, if the data is verified. An exact one has no datadir_id. */
static void save_required_gtids_if_verified(const struct context *ctx, bool exact,
					    const struct gtid_set *position,
					    const struct gtid_set *durable)
{
	const struct gtid_watermark *current = &ctx->datadir_required_gtids;
	const struct gtid_watermark mark = {.epoch = ctx->datadir_state.repl.epoch,
					    .own_gtid_count = current->position ?
								      own_gtids_in_history(ctx) :
								      ctx->status.own_gtid_count,
					    .datadir_id = exact ? "" : NULL};

	if (context_uses_elections(ctx) && mark.epoch && ctx->status.may_vote &&
	    eligibility_data_consistency(ctx) == DATA_COMPLETE)
		(void)save_required_gtids(ctx, mark, position, durable, exact ? NULL : current);
}

/*
 * A stopped receiver may still show a relay log that was purged, and a primary that cannot write its
 * binary log shows transactions that a crash would lose.
 */
void watermark_raise_required_gtids(const struct context *ctx)
{
	const struct server_status *status = &ctx->status;

	if (status->read_only ? status->receiving :
				context_is_primary(ctx) && !disk_is_full(ctx->config->datadir, 0))
		save_required_gtids_if_verified(
			ctx, false,
			status->read_only ? &status->received_gtids : &status->executed_gtids,
			status->commits_are_durable ? &status->executed_gtids : NULL);
}

void watermark_finalize_required_gtids(const struct context *ctx)
{
	save_required_gtids_if_verified(ctx, true, &ctx->status.received_gtids,
					&ctx->status.received_gtids);
}

static int replace_required_gtids(struct context *ctx, struct gtid_watermark mark,
				  const struct gtid_set *position)
{
	const int r = save_required_gtids(ctx, mark, position, position, NULL);

	if (!r)
		watermark_load(&ctx->datadir_required_gtids, ctx->call->instance);
	return fault_set_errno(ctx->fault, r,
			       "cannot store the GTID position of this node in /var/lib/quorate");
}

int eligibility_compare_with_last_primary(struct context *ctx)
{
	const struct config_node *last = context_remote_primary(ctx);
	const enum data_consistency consistency = eligibility_data_consistency(ctx);
	const struct gtid_watermark mark = {.epoch = ctx->datadir_required_gtids.epoch,
					    .own_gtid_count = own_gtids_in_history(ctx)};
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};

	if (!last || !eligibility_may_lack_relay_log_tail(ctx) ||
	    (consistency != DATA_COMPLETE && consistency != DATA_UNPROVEN))
		return 0;
	if (!context_try_query_peer_status(ctx, last, &theirs) || !theirs.read_only ||
	    !theirs.may_vote || !gtid_contains(&ctx->status.executed_gtids, &theirs.received_gtids))
		return 0;
	return replace_required_gtids(ctx, mark, &ctx->status.executed_gtids);
}

int watermark_mark_relay_log_lost(struct context *ctx)
{
	const struct gtid_watermark *saved = &ctx->datadir_required_gtids;
	const struct gtid_watermark mark = {.epoch = ctx->datadir_state.repl.epoch,
					    .datadir_id = "incomplete"};

	if (saved->position && (!*saved->datadir_id || !strcmp(saved->datadir_id, mark.datadir_id)))
		return 0;
	return replace_required_gtids(ctx, mark, &ctx->status.executed_gtids);
}

int watermark_set_required_gtids(struct context *ctx, const struct server_status *required,
				 const struct server_status *primary)
{
	const struct gtid_watermark mark = {.epoch = ctx->repl.epoch,
					    .own_gtid_count = status_count_gtids_from_uuid(
						    primary, ctx->status.server_id_or_uuid)};

	return replace_required_gtids(ctx, mark, &required->executed_gtids);
}
