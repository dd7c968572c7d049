// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/watcher.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

#include "base/fault.h"
#include "cluster/quorum.h"
#include "daemon/keeper.h"
#include "daemon/ready.h"
#include "daemon/server.h"
#include "host/privileges.h"
#include "mysql/config.h"
#include "mysql/watcher/cluster_link.h"
#include "mysql/watcher/copy_jobs.h"
#include "mysql/watcher/environment.h"
#include "mysql/watcher/failure_report.h"
#include "mysql/watcher/refresh.h"
#include "mysql/watcher/reinit.h"
#include "mysql/watcher/requests.h"
#include "mysql/watcher/server_monitor.h"
#include "mysql/watcher/situation.h"
#include "mysql/watcher/write_fence.h"
#include "ocf/agent.h"

#define WATCHER_TICK_MS 1000	/* polling interval */
#define WATCHER_LEDGER_MS 10000 /* timeout of a poll that reads the replication state */

/*
 * The daemon's components. They are independent, except that `requests` reads the reports in
 * `link`.
 */
struct watcher {
	struct environment env;
	struct keeper keeper;
	int lock;
	struct server *server;
	struct loop_timer tick;
	struct server_monitor monitor;
	struct cluster_link link;
	struct write_fence fence;
	struct copy_jobs *copies; /* NULL with resync=none */
	struct failure_report failure;
	struct requests requests;
	struct refresh refresh;
	bool copied; /* a full copy waits for the restart that installs it */
	bool ticked; /* a tick has occurred; the next completed poll may start a refresh */
	char promotion[PEER_REPORT_PROMOTION_MAX]; /* the timing of this node's promotion */
};

/*
 * The server monitor ------------------------------------------------------------------------------
 */

static void watcher_polled(const struct server_job *job, void *data)
{
	struct watcher *w = data;
	const long long epoch = w->monitor.state.ledger.epoch;

	w->fence.replaced =
		server_monitor_writes(&w->monitor) &&
		(peer_reports_epoch(&w->link.reports) > epoch ||
		 (job->ctx.ledger.epoch > epoch && strcmp(job->ctx.ledger.writer, w->env.self)));
	write_fence_step(&w->fence);
	cluster_link_answer(&w->link, job->questions, job->question_count);
	copy_jobs_check_password(w->copies, job->ctx.password);
	if (w->ticked && w->monitor.pid && !write_fence_is_busy(&w->fence))
		refresh_tick(&w->refresh, situation_hash(&w->monitor, &w->link.reports),
			     situation_interval(&w->monitor));
	w->ticked = false;
}

/*
 * Reports a resource failure to Pacemaker. Cancels any refresh first, because the report is skipped
 * while the instance lock is held.
 */
static void watcher_report_failure(struct watcher *w, const char *why)
{
	refresh_cancel(&w->refresh);
	failure_report_send(&w->failure, why);
}

static void watcher_server_died(void *data)
{
	struct watcher *w = data;

	cluster_link_send(&w->link);
	if (!write_fence_server_died(&w->fence))
		watcher_report_failure(w, "the server has died");
}

static void watcher_annotate(void *data)
{
	struct watcher *w = data;
	struct server_monitor *m = &w->monitor;

	situation_annotate(m, &w->link.reports);
	m->view.peers_hash = config_peers_hash(w->env.call.config);
	m->headroom.wanted = situation_is_unsettled(m, &w->link.reports);
	(void)snprintf(m->view.copy, sizeof(m->view.copy), "%s", copy_jobs_error(w->copies));
}

/*
 * The cluster link --------------------------------------------------------------------------------
 */

/* Returns the timing of this node's promotion, which the promote action saves in the run record. */
static const char *watcher_promotion(struct watcher *w)
{
	char epoch[32];
	const char *kept;

	(void)snprintf(epoch, sizeof(epoch), "%lld@", w->monitor.state.ledger.epoch);
	if (!server_monitor_writes(&w->monitor) || !strncmp(w->promotion, epoch, strlen(epoch)))
		return w->promotion;
	call_load_record(&w->env.call);
	kept = record_get(&w->env.call.record, "office");
	(void)snprintf(w->promotion, sizeof(w->promotion), "%s", kept ? kept : "");
	return w->promotion;
}

static int watcher_report(struct peer_report *report, void *data)
{
	struct watcher *w = data;

	(void)snprintf(report->vote.node, sizeof(report->vote.node), "%s", w->env.self);
	(void)snprintf(report->promotion, sizeof(report->promotion), "%s", watcher_promotion(w));
	report->copying = copy_jobs_is_wanted(w->copies) && !w->monitor.view.semi_replica;
	return server_monitor_report(&w->monitor, w->fence.retiring_since >= 0, report);
}

static enum gtid_flavour watcher_flavour(void *data)
{
	return ((struct watcher *)data)->monitor.view.received.flavour;
}

static void watcher_asked(const struct peer_question *question, void *data)
{
	server_monitor_answer(&((struct watcher *)data)->monitor, question);
}

static void watcher_peers_changed(void *data)
{
	requests_check(&((struct watcher *)data)->requests);
}

/* If another node reports a later epoch, this primary may have been replaced: poll immediately. */
static void watcher_reported(void *data)
{
	struct watcher *w = data;

	if (server_monitor_writes(&w->monitor) &&
	    peer_reports_epoch(&w->link.reports) > w->monitor.state.ledger.epoch &&
	    !server_monitor_is_polling(&w->monitor))
		server_monitor_poll(&w->monitor, SERVER_MONITOR_POLL_MS);
	requests_check(&w->requests);
}

/* Rereads the replication state after any event that may have led to another promotion. */
static void watcher_quorum_changed(unsigned signs, void *data)
{
	struct watcher *w = data;

	if (write_fence_take_signs(&w->fence, signs))
		watcher_report_failure(w, "this node was the primary when quorum was lost");
	if (signs & (QUORUM_BACK | QUORUM_LEFT) && server_monitor_writes(&w->monitor))
		server_monitor_poll_with_ledger(&w->monitor, WATCHER_LEDGER_MS);
	write_fence_step(&w->fence);
}

/*
 * The write fence ---------------------------------------------------------------------------------
 */

static void watcher_facts(struct write_fence_facts *facts, void *data)
{
	const struct watcher *w = data;

	*facts = (struct write_fence_facts){.writes = server_monitor_writes(&w->monitor),
					    .lost = cluster_link_is_inquorate(&w->link),
					    .expired = cluster_link_is_expired(&w->link),
					    .server = w->monitor.pid,
					    .pidfd = w->monitor.pidfd};
}

static struct sql *watcher_take_sql(void *data)
{
	return TAKE(((struct watcher *)data)->monitor.sql);
}

static void watcher_fence_begun(void *data)
{
	struct watcher *w = data;

	refresh_cancel(&w->refresh);
	call_keep(&w->env.call, RECORD_FENCED, "yes");
	cluster_link_send(&w->link);
}

static void watcher_writes_stopped(struct sql **sql, void *data)
{
	struct watcher *w = data;

	server_monitor_set_read_only(&w->monitor, sql);
	cluster_link_send(&w->link);
	server_monitor_poll(&w->monitor, SERVER_MONITOR_POLL_MS);
}

static void watcher_restarted(void *data)
{
	server_monitor_poll(&((struct watcher *)data)->monitor, SERVER_MONITOR_POLL_MS);
}

/*
 * Copies and requests -----------------------------------------------------------------------------
 */

/*
 * Reports a failure so that Pacemaker restarts the instance, which installs a completed full copy.
 * No monitor would fail for that reason, so the report is repeated until Pacemaker accepts it.
 */
static void watcher_request_restart(struct watcher *w)
{
	if (w->copied && !w->failure.delivered)
		watcher_report_failure(w, "a full copy is complete; restarting to install it");
}

static void watcher_copy_complete(void *data)
{
	struct watcher *w = data;

	w->copied = true;
	w->failure.delivered = false;
	watcher_request_restart(w);
}

static void watcher_request_poll(struct server_request *request, long long milliseconds, void *data)
{
	server_monitor_request(&((struct watcher *)data)->monitor, request, milliseconds);
}

static void watcher_request_release(struct server_request *request, void *data)
{
	struct watcher *w = data;

	w->monitor.release = true;
	server_monitor_request(&w->monitor, request, SERVER_MONITOR_POLL_MS);
}

static void watcher_request_reinit(struct server_request *request, bool start, void *data)
{
	struct watcher *w = data;

	reinit_answer(request, start, &w->monitor, w->copies);
	if (start)
		w->refresh.handled = 0;
}

static int watcher_request_copy(bool wanted, void *data)
{
	return copy_jobs_want(((struct watcher *)data)->copies, wanted);
}

static int watcher_request_recovery(void *data)
{
	return write_fence_recover(&((struct watcher *)data)->fence);
}

static bool watcher_is_recovering(void *data)
{
	return write_fence_is_busy(&((struct watcher *)data)->fence);
}

static void watcher_status(struct status *status, struct buf *copy, void *data)
{
	const struct watcher *w = data;

	copy_jobs_print(w->copies, copy);
	status->copy = copy->data;
	status->receiving = copy_jobs_receiving(w->copies);
	status->fenced = w->fence.fenced;
	status->died = w->monitor.died;
	status->error = w->monitor.result ? w->monitor.fault.reason : "";
}

/*
 * The daemon --------------------------------------------------------------------------------------
 */

static void watcher_terminated(int number, void *data)
{
	loop_stop(((struct watcher *)data)->env.loop);
}

static void watcher_ticked(void *data)
{
	struct watcher *w = data;

	(void)loop_timer_set(&w->tick, WATCHER_TICK_MS);
	w->ticked = true;
	watcher_request_restart(w);
	write_fence_step(&w->fence);
	if (!server_monitor_is_polling(&w->monitor))
		server_monitor_poll(&w->monitor, SERVER_MONITOR_POLL_MS);
}

/*
 * The watcher restarts a crashed server, so it retains the privileges for server options (ports,
 * locked memory, priorities) and for the PAM plugin's setuid helper.
 */
static const struct privileges watcher_privileges = {
	.capabilities =
		PRIVILEGE(CAP_CHOWN) | PRIVILEGE(CAP_DAC_OVERRIDE) |
		PRIVILEGE(CAP_DAC_READ_SEARCH) | PRIVILEGE(CAP_FOWNER) | PRIVILEGE(CAP_FSETID) |
		PRIVILEGE(CAP_KILL) | PRIVILEGE(CAP_SETGID) | PRIVILEGE(CAP_SETUID) |
		PRIVILEGE(CAP_SETPCAP) | PRIVILEGE(CAP_NET_BIND_SERVICE) | PRIVILEGE(CAP_IPC_LOCK) |
		PRIVILEGE(CAP_SYS_CHROOT) | PRIVILEGE(CAP_SYS_PTRACE) | PRIVILEGE(CAP_SYS_NICE) |
		PRIVILEGE(CAP_SYS_RESOURCE) | PRIVILEGE(CAP_AUDIT_WRITE)};

static int watcher_begin(struct watcher *w, const char *base, struct fault *fault)
{
	struct environment *env = &w->env;
	const struct mysql_config *config;
	const struct rlimit none = {0, 0};
	int r = call_init(&env->call, &agent, "daemon");

	(void)setrlimit(RLIMIT_CORE, &none); /* a core dump would expose the password */
	(void)privileges_limit(&watcher_privileges);
	if (!r)
		r = call_load(&env->call);
	*fault = env->call.fault;
	if (r)
		return r;
	call_hide_secrets(&env->call);
	config = env->call.config;
	env->clustered = env->call.promotable && config->node_list;
	/* Strip the clone instance number: "db:0" becomes "db". */
	(void)snprintf(env->resource, sizeof(env->resource), "%.*s",
		       (int)strcspn(env->call.instance, ":"), env->call.instance);
	config_own_name(env->self);
	log_init(&env->log, "quorate-mysql", env->resource);
	r = keeper_init(&w->keeper, base);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "%.80s: %s", base, strerror(-r));
	return keeper_hold(&w->keeper, &w->lock, fault);
}

static void watcher_init_parts(struct watcher *w)
{
	static const struct server_monitor_ops monitor = {.looked = watcher_polled,
							  .died = watcher_server_died,
							  .annotate = watcher_annotate};
	static const struct write_fence_ops fence = {.read = watcher_facts,
						     .take_sql = watcher_take_sql,
						     .begun = watcher_fence_begun,
						     .stopped = watcher_writes_stopped,
						     .restarted = watcher_restarted};
	static const struct requests_ops requests = {.look = watcher_request_poll,
						     .copy = watcher_request_copy,
						     .release = watcher_request_release,
						     .reinit = watcher_request_reinit,
						     .recover = watcher_request_recovery,
						     .is_recovering = watcher_is_recovering,
						     .status = watcher_status};

	server_monitor_init(&w->monitor, &w->env, &monitor, w);
	write_fence_init(&w->fence, &w->env, &fence, w);
	failure_report_init(&w->failure, &w->env);
	w->refresh = (struct refresh){.env = &w->env, .started = environment_now()};
	requests_init(&w->requests, &w->env, &w->link, &requests, w);
	loop_timer_init(&w->tick, w->env.loop, watcher_ticked, w);
}

static int watcher_open(struct watcher *w, const char *base, struct fault *fault)
{
	static const struct cluster_link_ops link = {.report = watcher_report,
						     .flavour = watcher_flavour,
						     .asked = watcher_asked,
						     .reported = watcher_reported,
						     .changed = watcher_peers_changed,
						     .quorum = watcher_quorum_changed};
	static const struct copy_jobs_ops copies = {.complete = watcher_copy_complete};
	struct environment *env = &w->env;
	int r = watcher_begin(w, base, fault);

	if (!r)
		r = loop_new(&env->loop, fault);
	if (r)
		return r;
	watcher_init_parts(w);
	r = cluster_link_open(&w->link, env, &link, w, fault);
	if (!r)
		r = server_open(env->loop, w->keeper.socket, requests_handle, &w->requests,
				&w->server, fault);
	if (!r)
		r = keeper_succeed(&w->keeper, &w->lock, fault);
	if (!r)
		r = copy_jobs_open(env, &copies, w, &w->copies);
	if (!r)
		r = loop_on_signal(env->loop, SIGTERM, watcher_terminated, w);
	if (!r)
		r = loop_timer_set(&w->tick, 0);
	return r;
}

static void watcher_close(struct watcher *w)
{
	server_close(&w->server);
	if (w->env.loop) {
		refresh_cancel(&w->refresh);
		copy_jobs_close(&w->copies);
		requests_close(&w->requests);
		cluster_link_close(&w->link);
		write_fence_close(&w->fence);
		failure_report_close(&w->failure);
		server_monitor_close(&w->monitor);
		loop_timer_clear(&w->tick);
	}
	loop_free(&w->env.loop);
	call_release(&w->env.call);
}

int watcher_run(const char *base)
{
	struct watcher *w = calloc(1, sizeof(*w));
	struct fault fault = FAULT_INIT;
	int r;

	if (!w)
		return EXIT_FAILURE;
	w->lock = -1;
	r = watcher_open(w, base, &fault);
	if (!r) {
		loop_run(w->env.loop);
	} else {
		if (!fault.kind)
			(void)fault_set(&fault, FAULT_GENERIC, r, "%s", strerror(-r));
		if (!ready_say(&fault))
			(void)fprintf(stderr, "quorate-mysql: %s\n", fault.reason);
	}
	watcher_close(w);
	free(w);
	return r ? EXIT_FAILURE : EXIT_SUCCESS;
}
