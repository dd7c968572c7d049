// SPDX-License-Identifier: BSD-3-Clause
/*
 * Promotes the local server: stops receiving, collects votes, applies relay logs, catches up with
 * the most advanced voter, starts a new epoch, sets up semi-synchronous replication and finally
 * enables writes. promote_by_election() lists these steps.
 *
 * A vote is a GTID position. Votes come from all watchers concurrently, then over SQL from each
 * server whose watcher supplied none.
 */

#include "mysql/roles/roles.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "cluster/pacemaker.h"
#include "mysql/copy/staging.h"
#include "mysql/roles/dual.h"
#include "mysql/state/peer_report.h"
#include "mysql/watcher_client.h"

#define PROMOTE_POLL_INTERVAL_MS 20
#define MEMBERSHIP_MAX_AGE_NS NS_PER_SEC /* after this long, the membership is read again */

/* Votes ---------------------------------------------------------------------------------------- */

struct votes {
	struct election_vote list[NODE_NAMES_MAX + 1]; /* node_list may omit this node */
	size_t count;
	struct node_names writes_stopped_nodes; /* see voter_stopped_committing() */
	struct peer_report watcher_reports[NODE_NAMES_MAX];
	size_t watcher_report_count;
	struct node_names errant_nodes; /* voters that cannot be promoted */
	bool voter_timed_out; /* a live node's server timed out; a retry may get its vote */
};

#define AUTO_VOTES CLEANUP(votes_release)

static void votes_release(struct votes *votes)
{
	while (votes->watcher_report_count)
		peer_report_release(&votes->watcher_reports[--votes->watcher_report_count]);
	while (votes->count)
		gtid_release(&votes->list[--votes->count].received_gtids);
}

static struct election_vote *votes_find(struct votes *votes, const char *node)
{
	for (size_t i = 0; i < votes->count; i++)
		if (!strcmp(votes->list[i].node, node))
			return &votes->list[i];
	return NULL;
}

/* Returns the local node's vote, after votes_collect(). */
static const struct election_vote *votes_own(const struct votes *votes)
{
	return &votes->list[0];
}

/* Adds or replaces the node's vote. One whose position cannot be stored does not count. */
static struct election_vote *votes_add(const struct context *ctx, struct votes *votes,
				       const char *node, bool is_final,
				       const struct gtid_set *received)
{
	struct election_vote *vote = votes_find(votes, node);

	if (!vote)
		vote = &votes->list[votes->count++];
	gtid_release(&vote->received_gtids);
	*vote = (struct election_vote){.epoch = ctx->repl.epoch};
	(void)snprintf(vote->node, sizeof(vote->node), "%s", node);
	vote->position_final = !gtid_copy(&vote->received_gtids, received) && is_final;
	return vote;
}

static const struct peer_report *votes_find_report(const struct votes *votes, const char *node)
{
	for (size_t i = 0; i < votes->watcher_report_count; i++)
		if (!strcmp(votes->watcher_reports[i].vote.node, node))
			return &votes->watcher_reports[i];
	return NULL;
}

/*
 * Returns whether the server is read-only, with no commit that could wait for a replica. A replica
 * that is still connected to it can receive no further commit to acknowledge.
 */
static bool voter_stopped_committing(const struct server_status *status)
{
	return status->read_only && !status->semisync_source;
}

/*
 * Returns whether the receiver can get no further acknowledged commits: it is stopped,
 * disconnected, or connected to a read-only server without waiting commits.
 */
static bool vote_is_final(const struct context *ctx, const struct votes *votes,
			  const struct server_status *status)
{
	if (!status->read_only || !status->may_vote || status->gtids_inconsistent)
		return false;
	for (size_t i = 0; status->receiving && i < votes->writes_stopped_nodes.count; i++)
		if (replicates_from(status, config_find_node(&ctx->nodes,
							     votes->writes_stopped_nodes.names[i])))
			return true;
	return !status->receiving;
}

/*
 * Like context_query_peer_status(), but separates errant transactions on MySQL too. A voter's own
 * transactions are errant unless it wrote them as an earlier primary. Those are recognized because
 * the replication state's minimum position and this in-sync candidate both contain all
 * transactions of earlier epochs.
 */
static int votes_query_status(struct context *ctx, const struct config_node *node, long long ms,
			      struct server_status *ret_status)
{
	AUTO_GTID struct gtid_set known = GTID_SET_INIT(GTID_MYSQL);
	const int r = context_query_peer_status(ctx, node, ms, ret_status);
	const bool own_gtids_are_errant = context_mode(ctx)->has_linear_history &&
					  strcmp(node->name, ctx->repl.primary) != 0;

	if (r || ctx->dialect->flavour != GTID_MYSQL || !ctx->repl.revision ||
	    !own_gtids_are_errant)
		return r;
	(void)gtid_parse(&known, ctx->repl.promotion_min_position);
	if ((ctx->status.received_gtids.range_count &&
	     gtid_merge(&known, &ctx->status.received_gtids)) ||
	    status_exclude_errant_mysql(ret_status, &known))
		return fault_no_memory(ctx->fault);
	return 0;
}

/* Returns whether the node may still hold errant transactions of an earlier epoch. */
static bool voter_may_have_abandoned_history(const struct context *ctx, const char *node)
{
	return context_mode(ctx)->has_linear_history && context_is_in_sync_set(ctx) &&
	       !node_names_has(&ctx->repl.sync_set, node);
}

static bool source_is_former_primary(const struct context *ctx, const struct server_status *status)
{
	for (size_t i = 0; i < ctx->nodes.count; i++)
		if (replicates_from(status, &ctx->nodes.nodes[i]))
			return strcmp(ctx->nodes.nodes[i].name, ctx->repl.primary) != 0;
	return false;
}

/*
 * Queries the server's current position. The vote counts if the server can receive no further
 * acknowledged commits and its position includes all that it has acknowledged (`may_vote` in
 * server/status.h).
 */
static void query_voter(struct context *ctx, const struct config_node *node, struct votes *votes)
{
	AUTO_STATUS struct server_status status = {.lag_s = 0};
	const struct peer_report *report = votes_find_report(votes, node->name);
	int r = votes_query_status(ctx, node, PEER_QUERY_TIMEOUT_MS, &status);
	bool is_final;

	if (r) {
		votes->voter_timed_out |= r == -ETIMEDOUT && report;
		context_log(ctx, LOG_INFO, "cannot get the position of a node for the election: %s",
			    ctx->fault->reason);
		*ctx->fault = FAULT_INIT;
		return;
	}
	if (voter_may_have_abandoned_history(ctx, node->name) &&
	    (!status.has_source || source_is_former_primary(ctx, &status)))
		status_exclude_abandoned_history(&status, &ctx->status.received_gtids);
	if (status.errant_count || status_has_data_error(&status))
		(void)node_names_add(&votes->errant_nodes, node->name);
	if (voter_stopped_committing(&status))
		(void)node_names_add(&votes->writes_stopped_nodes, node->name);
	/*
	 * The watcher's report is newer than relay_log_purge, which shows the agent's last check of
	 * the data, so a negative report takes precedence.
	 */
	if (report && report->state != STATE_DOWN && status.may_vote && !report->may_vote) {
		status.may_vote = false;
		votes->voter_timed_out = true;
	}
	is_final = vote_is_final(ctx, votes, &status);
	if (!is_final)
		context_log(ctx, LOG_INFO,
			    "the vote of %s does not count in the election%s%s%s%s%s", node->name,
			    status.read_only ? "" : "; its server is not read-only",
			    status.may_vote ? "" : "; its data is not verified yet",
			    status.gtids_inconsistent ?
				    "; its GTID positions contradict each other" :
				    "",
			    status.receiving ? "; it still replicates from " : "",
			    status.receiving ? status.source_host : "");
	(void)votes_add(ctx, votes, node->name, is_final, &status.received_gtids);
}

/* Returns whether the votes elect the node. If not, the fault says why. */
static bool votes_would_elect(const struct context *ctx, const struct votes *votes,
			      const char *node, struct fault *fault)
{
	const struct election_vote *best = NULL;
	const enum election_outcome outcome =
		election_decide(&ctx->repl, node, votes->list, votes->count, &best, fault);

	return outcome == ELECTION_WON || outcome == ELECTION_BEHIND;
}

/*
 * Returns whether to query the node's server. All running servers are queried, because voters may
 * acknowledge commits later. One that no watcher reports as running may not even refuse the
 * connection, and is queried only while votes are missing.
 */
static bool votes_should_query(const struct context *ctx, const struct config_node *node,
			       struct votes *votes)
{
	/* A node that was just fenced is not waited for. */
	const char *available = ctx->policy.ignores_notify_variables ?
					NULL :
					call_get_meta("notify_available_uname");
	const struct election_vote *vote = votes_find(votes, node->name);
	const struct peer_report *report = votes_find_report(votes, node->name);

	return strcmp(node->name, ctx->local_node) &&
	       (!available || name_list_contains(available, node->name)) &&
	       (!vote || !vote->position_final) &&
	       (!votes->watcher_report_count || (report && report->state != STATE_DOWN) ||
		!votes_would_elect(ctx, votes, ctx->local_node, NULL) ||
		dual_primary_needs_peer_vote(ctx));
}

/*
 * A replica's vote is final only if it is taken after the replica's source has stopped committing.
 * The last primary is therefore queried first, and a node that was queried before its source is
 * queried again. After a missed notification, that source can be a former primary.
 */
static void votes_query_servers(struct context *ctx, struct votes *votes)
{
	const struct config_node *last = config_find_node(&ctx->nodes, ctx->repl.primary);

	if (voter_stopped_committing(&ctx->status))
		(void)node_names_add(&votes->writes_stopped_nodes, ctx->local_node);
	if (last && votes_should_query(ctx, last, votes))
		query_voter(ctx, last, votes);
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const struct config_node *node = &ctx->nodes.nodes[i];

		if (node != last && votes_should_query(ctx, node, votes))
			query_voter(ctx, node, votes);
	}
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const struct config_node *node = &ctx->nodes.nodes[i];

		if (votes_find(votes, node->name) && votes_should_query(ctx, node, votes))
			query_voter(ctx, node, votes);
	}
}

/* A suspected node shows that it holds nothing newer. If it does, its vote stays missing: it cannot be a sender. */
static bool report_is_final_vote(const struct context *ctx, const struct peer_report *report)
{
	const enum gtid_order order =
		gtid_compare(&report->vote.received_gtids, &ctx->status.received_gtids);

	return report->vote.position_final ||
	       (report->votes_unless_ahead && server_state_may_vote(report->state) &&
		(order == GTID_EQUAL || order == GTID_SUBSET));
}

/* A watcher counts only the errant transactions that were written on its replica, while it has a source. */
static bool report_may_include_errant(const struct context *ctx, const struct peer_report *report)
{
	return report->errant_count ||
	       (voter_may_have_abandoned_history(ctx, report->vote.node) &&
		!gtid_contains(&ctx->status.received_gtids, &report->vote.received_gtids));
}

/* Collects all votes, the local one first. A later call renews those that did not count. */
static void votes_collect(struct context *ctx, struct votes *votes)
{
	struct election_vote *own;

	while (votes->watcher_report_count)
		peer_report_release(&votes->watcher_reports[--votes->watcher_report_count]);
	votes->watcher_report_count = watcher_client_query_votes(ctx, votes->watcher_reports);
	votes->voter_timed_out = false;
	own = votes_add(ctx, votes, ctx->local_node, !ctx->status.gtids_inconsistent,
			&ctx->status.received_gtids);
	own->may_lack_commits = ctx->datadir_state.may_lack_commits &&
				ctx->datadir_state.repl.epoch >= ctx->repl.epoch;
	own->may_lack_relay_log_tail = eligibility_may_lack_relay_log_tail(ctx);
	/* A report of a final position without errant transactions saves a query to that server. */
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const char *node = ctx->nodes.nodes[i].name;
		const struct peer_report *report = votes_find_report(votes, node);

		if (!report || !report_is_final_vote(ctx, report) ||
		    report_may_include_errant(ctx, report) || !strcmp(node, ctx->local_node))
			continue;
		votes_add(ctx, votes, node, true, &report->vote.received_gtids)->may_lack_commits =
			report->vote.may_lack_commits && report->vote.epoch >= ctx->repl.epoch;
		if (report->semisync_role != SEMISYNC_SOURCE)
			(void)node_names_add(&votes->writes_stopped_nodes, node);
	}
	votes_query_servers(ctx, votes);
}

bool peers_can_elect_primary(struct context *ctx)
{
	AUTO_VOTES struct votes votes = {.count = 0};

	votes_query_servers(ctx, &votes); /* not the watchers: this may run in one */
	for (size_t i = 0; i < ctx->repl.sync_set.count; i++) {
		const char *node = ctx->repl.sync_set.names[i];

		if (strcmp(node, ctx->local_node) != 0 &&
		    !node_names_has(&votes.errant_nodes, node) &&
		    votes_would_elect(ctx, &votes, node, NULL))
			return true;
	}
	return false;
}

/* Unproven data pass for now; see require_no_better_node(). */
static int require_promotable_data(struct context *ctx)
{
	if (eligibility_data_consistency(ctx) == DATA_UNPROVEN)
		return 0;
	return eligibility_require_complete_data(ctx);
}

/* From worst to best. */
enum sender_fitness {
	SENDER_LACKS_LOGS,
	SENDER_IS_SILENT,
	SENDER_CAN_SEND,
};

/*
 * Returns whether the sender answers, and its binary logs hold all that the receiver lacks. After a power
 * failure without sync_binlog=1, MySQL counts the transactions that only its tables contain as purged.
 */
static enum sender_fitness examine_sender(struct context *ctx, const struct election_vote *sender,
					  const struct election_vote *receiver)
{
	AUTO_STATUS struct server_status theirs = {.lag_s = 0};
	const bool is_local = !strcmp(sender->node, ctx->local_node);
	const struct gtid_set *purged = is_local ? &ctx->status.purged_gtids : &theirs.purged_gtids;

	if (!context_mode(ctx)->has_linear_history ||
	    gtid_contains(&receiver->received_gtids, &sender->received_gtids))
		return SENDER_CAN_SEND;
	if (!is_local && !context_try_query_peer_status(
				 ctx, config_find_node(&ctx->nodes, sender->node), &theirs))
		return SENDER_IS_SILENT;
	return !purged->range_count || gtid_contains(&receiver->received_gtids, purged) ?
		       SENDER_CAN_SEND :
		       SENDER_LACKS_LOGS;
}

/* Replaces *best with the fittest voter at the same position, and returns its fitness. */
static enum sender_fitness votes_find_sender(struct context *ctx, const struct votes *votes,
					     const struct election_vote *receiver,
					     const struct election_vote **best)
{
	const struct election_vote *first = *best;
	enum sender_fitness fittest = examine_sender(ctx, first, receiver);

	for (size_t i = 0; i < votes->count && fittest != SENDER_CAN_SEND; i++) {
		const struct election_vote *vote = &votes->list[i];
		enum sender_fitness fitness;

		if (vote == first || !vote->position_final ||
		    !node_names_has(&ctx->repl.ack_nodes, vote->node) ||
		    gtid_compare(&vote->received_gtids, &first->received_gtids) != GTID_EQUAL)
			continue;
		fitness = examine_sender(ctx, vote, receiver);
		if (fitness > fittest) {
			fittest = fitness;
			*best = vote;
		}
	}
	return fittest;
}

/* Like votes_find_sender() for this node. Returns 0, or -EAGAIN with the fault set if none is as fit as `needed`. */
static int choose_voter_to_fetch_from(struct context *ctx, const struct votes *votes,
				      enum sender_fitness needed, const struct election_vote **best)
{
	const enum sender_fitness fitness = votes_find_sender(ctx, votes, votes_own(votes), best);

	if (fitness >= needed)
		return 0;
	if (fitness == SENDER_IS_SILENT)
		return context_fail(
			ctx, -EAGAIN,
			"cannot promote %s: it lacks transactions of %s, which does not answer",
			ctx->local_node, (*best)->node);
	return context_fail(
		ctx, -EAGAIN,
		"cannot promote %s: it lacks transactions that are missing from the binary logs of %s; another node must be promoted",
		ctx->local_node, (*best)->node);
}

/* Returns -EPERM, with the fault set, if the data is unproven and another node takes precedence. */
static int require_no_better_node(struct context *ctx, const struct votes *votes,
				  const struct election_vote *best)
{
	struct impaired_nodes impaired;
	const char *better;
	int r;

	if (eligibility_data_consistency(ctx) != DATA_UNPROVEN)
		return 0;
	r = repl_store_read_impaired(MAKE_REPL_STORE(ctx), &ctx->repl, &impaired);
	if (r)
		return r;
	for (size_t i = 0; i < votes->count; i++) {
		const struct election_vote *sender = best;

		/* Silence does not prove that the node with better data could not catch up. */
		if (votes_find_sender(ctx, votes, &votes->list[i], &sender) == SENDER_LACKS_LOGS)
			(void)node_names_add(&impaired.unfit, votes->list[i].node);
	}
	better = election_better_node(&ctx->repl, ctx->local_node, best->node, &impaired);
	if (!better)
		return 0;
	return context_fail(
		ctx, -EPERM,
		"cannot promote %s: its tables are unproven after an unclean stop, and %s may have better data; start that node, or see quorate-mysql force-election",
		ctx->local_node, better);
}

/* Returns -EAGAIN, with the fault set, if a replica that is about to vote is ahead of all voters. */
static int require_no_replica_ahead(struct context *ctx, const struct votes *votes,
				    const struct election_vote *best)
{
	struct impaired_nodes impaired = {.unfit.count = 0};
	const char *ahead;
	int r;

	if (!context_mode(ctx)->has_linear_history ||
	    !election_replica_ahead(&ctx->repl, votes->list, votes->count, best, &impaired.unfit))
		return 0;
	r = repl_store_read_impaired(MAKE_REPL_STORE(ctx), &ctx->repl, &impaired);
	if (r)
		return r;
	ahead = election_replica_ahead(&ctx->repl, votes->list, votes->count, best,
				       &impaired.unfit);
	return ahead ? context_fail(ctx, -EAGAIN, ELECTION_NOT_VOTED_MESSAGE, ahead) : 0;
}

bool promote_is_possible(struct context *ctx)
{
	AUTO_VOTES struct votes votes = {.count = 0};
	const struct election_vote *best = NULL;
	enum election_outcome outcome;

	if (require_promotable_data(ctx))
		return false;
	votes_collect(ctx, &votes);
	if (dual_election_check_candidacy(ctx, votes.list, votes.count))
		return false;
	outcome = election_decide(&ctx->repl, ctx->local_node, votes.list, votes.count, &best,
				  ctx->fault);
	return (outcome == ELECTION_WON || outcome == ELECTION_BEHIND) &&
	       !require_no_replica_ahead(ctx, &votes, best) &&
	       !choose_voter_to_fetch_from(ctx, &votes, SENDER_CAN_SEND, &best) &&
	       !require_no_better_node(ctx, &votes, best);
}

/* The promotion -------------------------------------------------------------------------------- */

/* The milliseconds of each phase so far, for quorate-mysql status: ",look=4,ledger=11". */
struct promotion_timing {
	long long phase_start_ns; /* of CLOCK_MONOTONIC */
	char durations[PROMOTION_TIMINGS_TEXT_MAX];
};

static void promotion_timing_end_phase(struct promotion_timing *timing, const char *name)
{
	const long long now = clock_ns(CLOCK_MONOTONIC);
	const size_t length = strlen(timing->durations);

	(void)snprintf(timing->durations + length, sizeof(timing->durations) - length, ",%s=%lld",
		       name, (now - timing->phase_start_ns + NS_PER_MS / 2) / NS_PER_MS);
	timing->phase_start_ns = now;
}

/*
 * Checks that the data is complete. If replication was stopped by hand or a replay is unfinished,
 * the missing transactions may be in the relay log, so that is applied first.
 */
static int promote_replay_and_verify_data(struct context *ctx)
{
	const bool behind = eligibility_data_consistency(ctx) == DATA_LACKS_TRANSACTIONS &&
			    !ctx->status.applying && context_is_in_sync_set(ctx);
	const int r = behind || replica_replay_pending(ctx) ? replica_apply_relay_log(ctx) : 0;

	return r ? r : require_promotable_data(ctx);
}

/*
 * Wins the election; *ret_ahead is the voter that has received more, if any. Retries until the
 * deadline if a node's watcher responds but its server is slow to vote.
 */
static int promote_hold_election(struct context *ctx, struct votes *votes,
				 const struct election_vote **ret_ahead)
{
	for (;;) {
		const struct election_vote *best = NULL;
		enum election_outcome outcome;
		int r;

		votes_collect(ctx, votes);
		r = dual_election_fetch_from_peer(ctx, votes->list, votes->count);
		if (r)
			return r;
		outcome = election_decide(&ctx->repl, ctx->local_node, votes->list, votes->count,
					  &best, ctx->fault);
		*ret_ahead = outcome == ELECTION_BEHIND ? best : NULL;
		if (outcome == ELECTION_WON || outcome == ELECTION_BEHIND)
			return require_no_replica_ahead(ctx, votes, best);
		if (outcome != ELECTION_TOO_FEW_VOTES)
			return -EPERM;
		if (!votes->voter_timed_out || deadline_passed(&ctx->deadline)) {
			context_explain_silent_node(ctx);
			return -EAGAIN;
		}
		*ctx->fault = FAULT_INIT;
		context_pause(PROMOTE_POLL_INTERVAL_MS);
	}
}

/*
 * Waits until the voter has applied as much as this server. A voter that received more may have
 * applied less, and refuses to act as a source until its binary log reaches this server's position,
 * which never happens if its applier has failed.
 */
static int promote_await_voter_apply(struct context *ctx, const struct config_node *voter)
{
	const struct deadline limit = deadline_capped(&ctx->deadline, ctx->apply_timeout_ms);

	for (;;) {
		AUTO_STATUS struct server_status theirs = {.lag_s = 0};
		int r = votes_query_status(ctx, voter, INT_MAX, &theirs);

		if (!r && theirs.errant_count)
			return context_fail(
				ctx, -EAGAIN,
				"cannot fetch the last commits from %s: it has errant transactions",
				voter->name);
		if (r || gtid_contains(&theirs.executed_gtids, &ctx->status.executed_gtids))
			return r;
		if (!theirs.applying && (theirs.sql_errno || deadline_passed(&limit)))
			return context_fail(
				ctx, -EAGAIN,
				"%s has received more transactions but cannot apply them: %s",
				voter->name, theirs.last_repl_error);
		if (deadline_passed(&limit))
			return context_fail(ctx, -EINPROGRESS, "%s is still applying its relay log",
					    voter->name);
		context_pause(PROMOTE_POLL_INTERVAL_MS);
	}
}

static int promote_catch_up(struct context *ctx, const struct election_vote *ahead)
{
	int r = replica_apply_relay_log(ctx);

	if (!r && ahead) {
		const struct config_node *voter = config_find_node(&ctx->nodes, ahead->node);

		context_log(ctx, LOG_INFO, "fetching missing transactions from %s before promotion",
			    ahead->node);
		if (context_mode(ctx)->has_linear_history)
			r = promote_await_voter_apply(ctx, voter);
		if (!r)
			r = replica_fetch_from_voter(ctx, voter, &ahead->received_gtids);
	}
	if (!r)
		r = context_read_server_status(ctx);
	if (r || (!ctx->status.errant_count &&
		  gtid_contains(&ctx->status.executed_gtids, &ctx->status.received_gtids)))
		return r;
	return context_fail(
		ctx, -EAGAIN,
		"cannot promote %s: the server has not applied all transactions that it received",
		ctx->local_node);
}

/* The new primary's data is authoritative from now on, so only an alert can preserve the doubt. */
static int promote_accept_unproven_data(struct context *ctx)
{
	AUTO_BUF struct buf alert = BUF_INIT;

	doubt_print_promotion_alert(ctx, &alert);
	context_alert_data_loss(ctx, alert.data);
	return doubt_settle(ctx, DOUBT_UNPROVEN);
}

/* Records that another node at the same position may have other tables, and must compare them. */
static void record_doubt(const struct context *ctx, struct repl_state *next)
{
	const enum doubt_cause missed =
		repl_state_missed_promotion(&ctx->repl, &ctx->datadir_state.repl);

	if (doubt_includes_innodb(&ctx->doubt) || missed == CAUSE_UNPROVEN_PRIMARY)
		next->unproven_epoch = next->epoch;
	else if (doubt_suggests_damage(&ctx->doubt) || missed)
		next->nontransactional_epoch = next->epoch;
}

/*
 * A replica that is cut off and not fenced stays in acks: its receiver can reconnect and acknowledge without
 * its agent. That matters only if a third node can be elected without it.
 */
static void keep_unclean_replicas(const struct context *ctx, struct repl_state *next)
{
	if (!ctx->repl.epoch || ctx->nodes.count < 3)
		return;
	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const char *node = ctx->nodes.nodes[i].name;

		if (node_names_has(&ctx->repl.ack_nodes, node) &&
		    strcmp(node, ctx->repl.primary) != 0 && context_node_is_unclean(ctx, node))
			(void)repl_state_add_ack_node(next, next->primary, node);
	}
}

/* Stores the next epoch. The server can no longer receive or apply anything, so its position is final. */
static int promote_start_epoch(struct context *ctx, const struct votes *votes)
{
	const bool unproven = doubt_suggests_damage(&ctx->doubt) ||
			      eligibility_data_consistency(ctx) == DATA_UNPROVEN;
	AUTO_FREE char *logged = gtid_text(&ctx->status.logged_gtids);
	struct repl_state next;
	int r = save_binlog_index_path(ctx);

	run_record_update(ctx->call, promotion_binlog_position, logged && *logged ? logged : NULL);
	ctx->no_newer_repl_state_nodes.count = 0;
	for (size_t i = 0; i < votes->count; i++)
		(void)node_names_add(&ctx->no_newer_repl_state_nodes, votes->list[i].node);
	next = repl_state_next_epoch(&ctx->repl, ctx->local_node, &ctx->no_newer_repl_state_nodes);
	keep_unclean_replicas(ctx, &next);
	record_doubt(ctx, &next);
	repl_state_set_promotion_min(&next, &ctx->status.executed_gtids);
	staging_invalidate(ctx->config);
	ctx->datadir_state.may_lack_commits = false;
	if (!r && ctx->status.has_source) {
		/* A crash during the purge leaves an index of missing files, which were all applied. */
		if (ctx->dialect->flavour == GTID_MARIADB)
			watermark_finalize_required_gtids(ctx);
		r = replica_remove_source(ctx);
	}
	if (!r)
		r = watermark_set_required_gtids(ctx, &ctx->status, &ctx->status);
	/* After force-election, this node's data is authoritative. */
	if (!r && doubt_prevents_vote(&ctx->doubt))
		r = doubt_settle(ctx, DOUBT_TAINTED);
	if (!r)
		r = server_set_may_vote(ctx, true);
	if (!r)
		r = replica_set_semisync(ctx, false);
	if (!r)
		r = sync_set_store(ctx, &next);
	/* After a crash, a watermark of the previous epoch would suggest restored data: see data_may_vote(). */
	if (!r)
		r = watermark_set_required_gtids(ctx, &ctx->status, &ctx->status);
	if (!r && ctx->repl.conflict == CONFLICT_HELD)
		r = replica_set_placeholder_source(ctx);
	if (!r && unproven)
		r = promote_accept_unproven_data(ctx);
	return r ? r : source_set_semisync(ctx, votes->count > 1);
}

/* Votes only order positions. Before the first promotion, they may also belong to unrelated histories. */
static int require_common_history(struct context *ctx)
{
	if (ctx->repl.epoch)
		return 0;
	if (bootstrap_compare_with_peers(ctx) == BOOTSTRAP_DIVERGED) {
		ctx->fault->kind = FAULT_GENERIC; /* the administrator may still name this node */
		return -EPERM;
	}
	*ctx->fault = FAULT_INIT;
	return 0;
}

/*
 * A split delays the votes or the announcement of the epoch, so only a slow promotion is checked. The last of
 * two nodes keeps quorum, but may be the one that is fenced.
 */
static int require_no_split(struct context *ctx)
{
	const size_t members = ctx->partition_members.count;
	int r = 0;

	if (clock_ns(CLOCK_MONOTONIC) - ctx->call->started_at_ns > MEMBERSHIP_MAX_AGE_NS)
		r = context_require_quorum(ctx);
	if (r || members == 1 || ctx->partition_members.count > 1)
		return r;
	return context_fail(ctx, -EAGAIN,
			    "cannot promote %s: the other node has left the cluster meanwhile",
			    ctx->local_node);
}

/* Pacemaker promotes only after fencing, but a monitor that completes a promotion can run during a later split. */
static int require_finished_fencing(struct context *ctx)
{
	const char *peer;

	if (!promote_is_pending(ctx) || ctx->nodes.count != 2 || ctx->partition_members.count > 1)
		return 0;
	peer = dual_primary_peer(ctx)->name;
	if (pacemaker_fencing_is_unsettled(peer, ctx->local_node, &ctx->deadline) != PACEMAKER_YES)
		return 0;
	return context_fail(ctx, -EINPROGRESS, "the promotion waits until %s has been fenced",
			    peer);
}

static int promote_by_election(struct context *ctx, struct promotion_timing *timing)
{
	AUTO_VOTES struct votes votes = {.count = 0};
	const struct election_vote *ahead = NULL;
	char text[sizeof(timing->durations) + 48];
	int r = replica_stop_receiver(ctx);

	if (!r)
		r = promote_replay_and_verify_data(ctx);
	promotion_timing_end_phase(timing, "freeze");
	if (!r)
		r = require_common_history(ctx);
	if (!r)
		r = promote_hold_election(ctx, &votes, &ahead);
	if (!r && ahead) /* now it is better to wait for a slow sender than to fail */
		r = choose_voter_to_fetch_from(ctx, &votes, SENDER_IS_SILENT, &ahead);
	if (!r)
		r = require_no_better_node(ctx, &votes, ahead ? ahead : votes_own(&votes));
	promotion_timing_end_phase(timing, "votes");
	if (!r)
		r = promote_catch_up(ctx, ahead);
	promotion_timing_end_phase(timing, "drain");
	if (!r)
		r = require_no_split(ctx);
	if (!r)
		r = require_finished_fencing(ctx);
	if (!r)
		r = promote_start_epoch(ctx, &votes);
	if (!r)
		r = require_no_split(ctx);
	promotion_timing_end_phase(timing, "epoch");
	if (!r && context_is_dual_primary(ctx))
		r = dual_primary_set_variables(ctx);
	events_set_pending(ctx);
	if (!r)
		r = server_enable_writes(ctx);
	promotion_timing_end_phase(timing, "open");
	if (r)
		return r;
	if (events_enable(ctx)) /* the monitors try again */
		context_log_and_clear_fault(ctx, LOG_ERR);
	/* "EPOCH@TIME:look=4,...", with the time in seconds since 1970. */
	(void)snprintf(text, sizeof(text), "%lld@%lld:%s", ctx->repl.epoch, (long long)time(NULL),
		       timing->durations + 1);
	run_record_store(ctx->call, promotion_timings, text);
	return 0;
}

int promote_server(struct context *ctx)
{
	struct promotion_timing timing = {.phase_start_ns = ctx->call->started_at_ns};
	int r;

	promotion_timing_end_phase(&timing, "look");
	r = context_require_quorum(ctx);
	if (!r)
		r = context_read_repl_state(ctx);
	if (!r && !ctx->datadir_state.repl.epoch)
		r = bootstrap_archive_binlogs(ctx);
	promotion_timing_end_phase(&timing, "ledger");
	if (r)
		return r;
	r = context_is_dual_primary(ctx) ? dual_primary_join(ctx) : -EAGAIN;
	if (r == -EAGAIN)
		r = promote_by_election(ctx, &timing);
	if (r)
		return r;
	run_record_update(ctx->call, pending_promotion_epoch, RUN_RECORD_UNSET);
	run_record_update(ctx->call, demotion_position, NULL);
	run_record_update(ctx->call, had_privileged_client, false);
	run_record_update(ctx->call, primary_crashed, false);
	run_record_update(ctx->call, write_fenced, false);
	run_record_update(ctx->call, unpromotable, false);
	run_record_update(ctx->call, repair_error, NULL);
	return 0;
}

/* A power loss can take the end of the sender's relay log with it. The fetch would then never end. */
static bool fetch_can_finish(struct context *ctx)
{
	const char *target = replica_reachable_target(ctx);

	if (!replica_catch_up_pending(ctx) || !ctx->status.receiving || !ctx->status.applying)
		return false;
	for (size_t i = 0; target && i < ctx->nodes.count; i++) {
		const struct config_node *node = &ctx->nodes.nodes[i];
		AUTO_STATUS struct server_status theirs = {.lag_s = 0};

		if (replicates_from(&ctx->status, node) &&
		    context_try_query_peer_status(ctx, node, &theirs))
			return status_has_received_position_str(&theirs, target);
	}
	return true;
}

int promote_or_defer(struct context *ctx)
{
	int r = 0;

	ctx->may_disconnect_clients = true;
	/* A new election would stop the receiver in the middle of a transaction that it fetches. */
	if (promote_is_pending(ctx) && fetch_can_finish(ctx))
		r = replica_catch_up(ctx);
	if (!r)
		r = promote_server(ctx);
	if (r != -EINPROGRESS)
		return r;
	if (!promote_is_pending(ctx))
		context_log(ctx, LOG_WARNING, "a monitor will complete the promotion: %s",
			    ctx->fault->reason);
	*ctx->fault = FAULT_INIT;
	run_record_store(ctx->call, pending_promotion_epoch, ctx->repl.epoch);
	return 0;
}

bool promote_is_pending(const struct context *ctx)
{
	return run_record_get(ctx->call, pending_promotion_epoch) == ctx->repl.epoch &&
	       context_has_role(ctx, RECORDED_ROLE_ACTIVE) && ctx->status.read_only;
}
