// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/daemon.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "base/version.h"
#include "cluster/quorum.h"
#include "daemon/handover.h"
#include "daemon/ready.h"
#include "daemon/server.h"
#include "rsync/daemon/cluster.h"
#include "rsync/daemon/election.h"
#include "rsync/daemon/follower.h"
#include "rsync/daemon/local_copy.h"
#include "rsync/daemon/publish.h"
#include "rsync/daemon/requests.h"
#include "rsync/daemon/role_change.h"
#include "rsync/daemon/setup.h"
#include "rsync/source/source.h"
#include "rsync/target/hooks.h"
#include "rsync/target/target.h"
#include "rsync/config.h"
#include "rsync/state/own_directory.h"
#include "rsync/state/trash.h"

#define DAEMON_READY_MS 5000 /* without a cluster, the daemon reports ready after this time */
#define DAEMON_RESUME_MS 100 /* wait for the other nodes' states after quorum returns */
#define DAEMON_SCORE_NEVER (-1000000)
/* time for the other nodes to learn that the source is about to re-execute itself */
#define DAEMON_PAUSE_MS 100
#define DAEMON_SETTLE_MS 20 /* interval of checks whether a renewed daemon has resumed its role */
/* maximum number of those checks; the daemon then answers requests anyway */
#define DAEMON_SETTLES 500

struct daemon {
	struct instance instance;
	struct local_copy copy;
	struct cluster cluster;
	struct election election;
	struct publish publish;
	struct follower follower;
	struct role_change role_change;
	struct requests requests;
	struct server *server;
	struct loop_timer unready, resume;
	bool forgotten; /* Corosync was down, so Pacemaker may have lost the node attributes */

	/* State for replacing this executable, or for resuming after a replacement. */
	struct loop_timer renewal;
	struct handover handover;
	char program[512]; /* the new executable, or "" if no renewal was requested */
	long long number;  /* identifies the "renew" request */
	bool leaves;
	int settles;
};

/* Node state ----------------------------------------------------------------------------------- */

static int daemon_score(const struct daemon *d)
{
	if (role_change_check_copy(&d->role_change, NULL) || election_waits(&d->election))
		return DAEMON_SCORE_NEVER;
	if (!d->cluster.introduced && d->role_change.role != ROLE_SOURCE)
		return DAEMON_SCORE_NEVER;
	return roster_score(&d->cluster.roster, d->instance.nodes.own);
}

static bool daemon_source_refills(const struct daemon *d)
{
	const struct roster_entry *source = roster_source(&d->cluster.roster);

	return source && source->state.flags & MESSAGE_REFILLING;
}

/* Replaces "the source" with that node's name in a message such as "the source does not answer". */
static void daemon_name_source(const struct daemon *d, const char *error, char text[160])
{
	static const char general[] = "the source ";
	const struct roster_entry *source = roster_source(&d->cluster.roster);

	if (source && !strncmp(error, general, sizeof(general) - 1))
		(void)snprintf(text, 160, "%.40s %.110s",
			       setup_node_name(&d->instance, source->node),
			       error + sizeof(general) - 1);
	else
		(void)snprintf(text, 160, "%.150s", error);
}

/* While there is a source, an outdated node simply catches up. */
static bool daemon_waits_for_node(const struct daemon *d, struct fault *fault)
{
	return d->copy.ledger.missed.generation && !roster_source(&d->cluster.roster) &&
	       role_change_check_copy(&d->role_change, fault);
}

/* Selects the most urgent message for a status. */
static void daemon_explain(const struct daemon *d, bool serves, const char *error, const char *hook,
			   char text[160])
{
	const struct local_copy *copy = &d->copy;
	struct fault fault = FAULT_INIT;

	if (daemon_waits_for_node(d, &fault))
		(void)snprintf(text, 160, "%.150s", fault.reason);
	else if (!serves && *error)
		daemon_name_source(d, error, text);
	else if (!serves && *hook && !copy->unfit)
		(void)snprintf(text, 160, "%.150s", hook);
	else if (*copy->history.copies && !copy->unfit && !(serves && d->role_change.failing))
		(void)snprintf(text, 160, "local files were saved as conflicts in %.120s",
			       copy->history.copies);
	else
		(void)snprintf(text, 160, "%.150s", copy->text);
}

static void daemon_describe_status(struct status *ret_status, void *data)
{
	const struct daemon *d = data;
	const struct local_copy *copy = &d->copy;
	const bool serves = d->role_change.role == ROLE_SOURCE ||
			    d->role_change.role == ROLE_DEMOTING;
	/* During a deployment at the source a target may lack files or hold back deletions. */
	const bool refilling = d->follower.following && daemon_source_refills(d);
	struct target_facts target = {.in_step = true};
	struct source_facts source = {.serving = false};
	unsigned long runs, failures;
	const char *hook = "";

	if (d->instance.hooks)
		hooks_describe(d->instance.hooks, &runs, &failures, &hook);
	if (d->follower.target)
		target_describe(d->follower.target, &target);
	if (d->role_change.source)
		source_describe(d->role_change.source, &source);
	*ret_status = (struct status){
		.source = serves,
		.quorate = cluster_is_quorate(&d->cluster),
		.serving = source.serving,
		.sick = target.sick || copy->unfit,
		.held = target.held && !refilling,
		.failing = serves ? d->role_change.failing :
				    (target.failing && !refilling) || *hook ||
					    *copy->history.copies || daemon_waits_for_node(d, NULL),
		.conflicts = *copy->history.copies,
		.generation = copy->ledger.lineage.at.generation,
		.sequence = copy->ledger.lineage.at.sequence,
		.lag = d->follower.following ? target.lag : 0,
		.pending = serves ? source.pending : target.pending,
		.score = daemon_score(d),
	};
	daemon_explain(d, serves, target.error, hook, ret_status->text);
}

static void daemon_describe(struct publish_view *ret_view, void *data)
{
	const struct daemon *d = data;
	struct source_facts source = {.refilling = false};
	struct target_facts target = {.failing = false};

	if (d->follower.target)
		target_describe(d->follower.target, &target);

	if (d->role_change.source)
		source_describe(d->role_change.source, &source);
	daemon_describe_status(&ret_view->status, data);
	ret_view->flags = (d->copy.ledger.lineage.at.generation ? MESSAGE_WHOLE : 0) |
			  (target.failing ? MESSAGE_STALLED : 0) |
			  (d->copy.history.hidden ? MESSAGE_COVERED : 0) |
			  (source.refilling ? MESSAGE_REFILLING : 0) |
			  (source.refilled ? MESSAGE_REFILLED : 0) |
			  (ret_view->status.source ? d->role_change.certified : 0);
	ret_view->lineage = d->copy.ledger.lineage;
	if (!d->copy.ledger.highest && !d->copy.damaged)
		ret_view->lineage.at.sequence = d->election.weight;
}

/* Callbacks ------------------------------------------------------------------------------------ */

static void daemon_check_copy(struct daemon *d)
{
	if (local_copy_check(&d->copy))
		publish_state_soon(&d->publish);
}

static void daemon_tick(void *data)
{
	struct daemon *d = data;

	if (d->role_change.source)
		source_check(d->role_change.source);
	else
		daemon_check_copy(d);
	cluster_introduce(&d->cluster);
	election_check(&d->election);
	role_change_follow(&d->role_change);
	own_directory_protect(d->instance.config->directory);
	survey_maintain(&d->instance.survey);
	trash_maintain(&d->instance.setting);
	conflicts_find_newest(d->instance.config, d->copy.history.copies);
}

static void daemon_passed(void *data)
{
	struct daemon *d = data;

	if (d->role_change.role == ROLE_PROMOTING)
		role_change_step_soon(&d->role_change);
}

static void daemon_state(const struct roster_entry *now, void *data)
{
	struct daemon *d = data;
	const struct roster_entry *source = roster_source(&d->cluster.roster);

	/* Only a live source counts. After a crash every target stalls, and one must take over. */
	if (source && source->node == now->node && follower_is_stalled(&d->follower))
		d->copy.current = false;
	election_note(&d->election, now);
	d->copy.history.source_refilled = source && source->state.flags & MESSAGE_REFILLED;
	publish_score_soon(&d->publish);
	role_change_step(&d->role_change);
	role_change_follow(&d->role_change);
	if (now->state.flags & MESSAGE_QUERY)
		publish_state(&d->publish);
	requests_check(&d->requests);
}

static void daemon_changes(const struct message *changes, void *data)
{
	struct daemon *d = data;

	follower_notify(&d->follower, changes);
}

static void daemon_members(bool source_left, void *data)
{
	struct daemon *d = data;

	d->role_change.checkpoint_due = true;
	if (source_left)
		follower_lose_source(&d->follower);
	election_check(&d->election);
	publish_state(&d->publish);
	/* Pacemaker is about to choose a new source, and needs the latest score. */
	if (source_left || !roster_source(&d->cluster.roster))
		publish_score(&d->publish);
	role_change_follow(&d->role_change);
	requests_check(&d->requests);
}

static void daemon_connection(enum peers_state state, void *data)
{
	struct daemon *d = data;

	if (state == PEERS_AWAY)
		d->forgotten = true;
	publish_state(&d->publish);
	if (state != PEERS_JOINED || !d->forgotten)
		return;
	/* Corosync was restarted, and Pacemaker with it. */
	d->forgotten = false;
	publish_attributes_again(&d->publish);
}

/* Reports readiness to the agent's start action. */
static void daemon_ready(void *data)
{
	struct daemon *d = data;

	loop_timer_clear(&d->unready);
	if (d->server) /* after a re-exec, daemon_settle() reports readiness */
		(void)ready_say(NULL);
}

/* Reports readiness once the promotion score is known, since the agent's start queries it next. */
static void daemon_check_ready(struct daemon *d)
{
	if (cluster_is_quorate(&d->cluster) && d->cluster.introduced && !d->election.query)
		daemon_ready(d);
}

static void daemon_rank(void *data)
{
	struct daemon *d = data;

	publish_state(&d->publish);
	publish_score(&d->publish);
	if (d->unready.set)
		daemon_check_ready(d);
}

static void daemon_introduced(void *data)
{
	struct daemon *d = data;

	election_check(&d->election);
	daemon_rank(d);
}

/*
 * While quorum is uncertain no new transfer starts. Running ones stop if that lasts longer than
 * Corosync needs to form a new membership.
 */
static void daemon_quorum(unsigned signs, void *data)
{
	struct daemon *d = data;

	if (signs & (QUORUM_LOST | QUORUM_GONE | QUORUM_EXPIRED))
		role_change_suspend(&d->role_change);
	if (signs & QUORUM_BACK) {
		daemon_check_ready(d);
		publish_state(&d->publish);
		/* Messages are totally ordered, so a new source's state arrives before this node's own. */
		(void)loop_timer_set(&d->resume, DAEMON_RESUME_MS);
	}
	role_change_follow(&d->role_change);
}

static void daemon_resume(void *data)
{
	struct daemon *d = data;

	if (cluster_is_quorate(&d->cluster))
		role_change_resume(&d->role_change);
}

/* Renewal -------------------------------------------------------------------------------------- */

static int daemon_open_server(struct daemon *d, struct fault *fault)
{
	return server_open(d->instance.loop, d->instance.keeper.socket, requests_handle,
			   &d->requests, &d->server, fault);
}

/*
 * After a re-exec, clients wait at the control socket until the daemon has resumed its role, so
 * monitors see no change.
 */
static void daemon_settle(struct daemon *d)
{
	struct source_facts facts = {.serving = false};
	struct fault fault = FAULT_INIT;
	bool settled = cluster_is_quorate(&d->cluster) && d->cluster.introduced;

	if (d->role_change.source)
		source_describe(d->role_change.source, &facts);
	if (d->role_change.role == ROLE_SOURCE)
		settled = facts.serving;
	if (!settled && d->settles++ < DAEMON_SETTLES) {
		(void)loop_timer_set(&d->renewal, DAEMON_SETTLE_MS);
		return;
	}
	if (daemon_open_server(d, &fault)) {
		log_line(&d->instance.log, LOG_ERR, "%s", fault.reason);
		loop_stop(d->instance.loop);
		return;
	}
	log_line(&d->instance.log, LOG_INFO, "version %s has taken over", version_text);
	daemon_ready(d);
}

/*
 * Performs the next step of a renewal. Runs from a timer, because the control socket's server
 * cannot be closed from within a request.
 */
static void daemon_renewal(void *data)
{
	struct daemon *d = data;

	if (!*d->program) {
		daemon_settle(d);
		return;
	}
	if (!d->server) {
		d->leaves = true;
		loop_stop(d->instance.loop);
		return;
	}
	handover_begin(&d->handover);
	requests_close(&d->requests);
	server_leave(&d->server, &d->handover);
	role_change_pause(&d->role_change);
	publish_close(&d->publish); /* keeps the score in Pacemaker unchanged */
	(void)loop_timer_set(&d->renewal, d->role_change.paused ? DAEMON_PAUSE_MS : 0);
}

static void daemon_renew(const char *program, long long number, void *data)
{
	struct daemon *d = data;

	(void)snprintf(d->program, sizeof(d->program), "%s", program);
	d->number = number;
	(void)loop_timer_set(&d->renewal, 0);
}

/* Startup and shutdown ------------------------------------------------------------------------- */

static void daemon_connect_parts(struct daemon *d)
{
	static const struct publish_ops publish_ops = {.describe = daemon_describe,
						       .tick = daemon_tick};
	struct instance *instance = &d->instance;

	d->election = (struct election){.copy = &d->copy,
					.cluster = &d->cluster,
					.changed = daemon_rank,
					.data = d,
					.output = BUF_INIT};
	d->follower = (struct follower){.instance = instance,
					.copy = &d->copy,
					.cluster = &d->cluster,
					.publish = &d->publish,
					.passed = daemon_passed,
					.data = d};
	d->role_change = (struct role_change){.instance = instance,
					      .copy = &d->copy,
					      .cluster = &d->cluster,
					      .follower = &d->follower,
					      .publish = &d->publish};
	d->requests = (struct requests){.instance = instance,
					.copy = &d->copy,
					.cluster = &d->cluster,
					.follower = &d->follower,
					.publish = &d->publish,
					.role_change = &d->role_change,
					.describe = daemon_describe_status,
					.renew = daemon_renew,
					.renewed = handover_take("number"),
					.data = d};
	publish_open(&d->publish, instance, &d->cluster, &publish_ops, d);
	requests_open(&d->requests);
	local_copy_begin(&d->copy);
	follower_open(&d->follower);
	role_change_open(&d->role_change);
	loop_timer_init(&d->resume, instance->loop, daemon_resume, d);
	loop_timer_init(&d->unready, instance->loop, daemon_ready, d);
	loop_timer_init(&d->renewal, instance->loop, daemon_renewal, d);
}

static int daemon_join(struct daemon *d, struct fault *fault)
{
	static const struct cluster_ops cluster_ops = {.state = daemon_state,
						       .changes = daemon_changes,
						       .members = daemon_members,
						       .connection = daemon_connection,
						       .quorum = daemon_quorum,
						       .introduced = daemon_introduced};
	int r;

	daemon_connect_parts(d);
	r = follower_start(&d->follower, fault);
	return r ? r : cluster_open(&d->cluster, &d->instance, &cluster_ops, d, fault);
}

static void daemon_on_term(int number, void *data)
{
	struct daemon *d = data;

	loop_stop(d->instance.loop);
}

/* Starts answering requests. */
static int daemon_listen(struct daemon *d, struct fault *fault)
{
	struct loop *loop = d->instance.loop;
	int r = loop_on_signal(loop, SIGTERM, daemon_on_term, d);

	if (!r)
		r = loop_timer_set(&d->unready, DAEMON_READY_MS);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "cannot install the SIGTERM handler: %s",
				 strerror(-r));
	return handover_is() ? loop_timer_set(&d->renewal, 0) : daemon_open_server(d, fault);
}

static void daemon_fail(struct daemon *d, const struct fault *fault)
{
	log_line(&d->instance.log, LOG_ERR, "%s", fault->reason);
	if (!ready_say(fault))
		(void)fprintf(stderr, "%s\n", fault->reason);
}

static void daemon_end(struct daemon *d)
{
	role_change_close(&d->role_change);
	follower_close(&d->follower);
	cluster_close(&d->cluster);
	local_copy_end(&d->copy);
	election_close(&d->election);
	publish_close(&d->publish);
	loop_timer_clear(&d->resume);
	loop_timer_clear(&d->unready);
	loop_timer_clear(&d->renewal);
	requests_close(&d->requests);
	server_close(&d->server);
	setup_end(&d->instance);
}

/* Executes the new program. If that fails, the next monitor reports that the daemon is not running. */
static void daemon_leave(struct daemon *d)
{
	const struct log log = d->instance.log;
	const char *record = d->instance.record_path;
	int r;

	role_change_leave(&d->role_change, &d->handover);
	handover_add_fd(&d->handover, "lock", d->instance.lock);
	handover_add(&d->handover, "number", d->number);
	daemon_end(d);
	r = handover_go(&d->handover, d->program, record);
	log_line(&log, LOG_ERR, "cannot execute the new daemon %s: %s", d->program, strerror(-r));
}

static void daemon_work(struct daemon *d)
{
	daemon_check_copy(d);
	role_change_continue(&d->role_change);
	if (d->role_change.role == ROLE_SOURCE)
		/* the promotion score needs this node's state in the roster */
		publish_state(&d->publish);
	publish_begin(&d->publish);
	loop_run(d->instance.loop);
}

int daemon_run(const char *record)
{
	struct daemon daemon = {.server = NULL};
	struct daemon *d = &daemon;
	struct fault fault = FAULT_INIT;
	int r = setup_begin(&d->instance, record, &fault);

	if (!r)
		r = local_copy_load(&d->copy, &d->instance, &fault);
	if (!r)
		r = setup_join(&d->instance, &fault);
	if (!r)
		r = daemon_join(d, &fault);
	if (!r)
		r = daemon_listen(d, &fault);
	if (r)
		daemon_fail(d, &fault);
	else
		daemon_work(d);
	if (d->leaves)
		daemon_leave(d);
	else
		daemon_end(d);
	return r || d->leaves ? EXIT_FAILURE : EXIT_SUCCESS;
}
