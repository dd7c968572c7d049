// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/watcher.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "daemon/blocking_job.h"
#include "daemon/child.h"
#include "daemon/ready.h"
#include "host/privileges.h"
#include "mysql/watcher/copy_jobs.h"
#include "mysql/watcher/private.h"
#include "ocf/agent.h"

#define WATCHER_TICK_MS 1000 /* polling interval */

long long watcher_now(void)
{
	return deadline_now() / 1000000;
}

static void watcher_terminated(int number, void *data)
{
	loop_stop(((struct watcher *)data)->loop);
}

static void watcher_ticked(void *data)
{
	struct watcher *w = data;

	(void)loop_timer_set(&w->tick, WATCHER_TICK_MS);
	w->polls.ticked = true;
	write_fence_step(w);
	health_tick(w);
	if (!w->polls.job)
		poll_start(w, POLL_MS);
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

static int watcher_configure(struct watcher *w, const char *base, struct fault *fault)
{
	const struct rlimit none = {0, 0};
	int r = call_init(&w->call, &agent, "daemon");

	(void)setrlimit(RLIMIT_CORE, &none); /* a core dump would expose the password */
	(void)privileges_limit(&watcher_privileges);
	if (!r)
		r = call_load(&w->call);
	*fault = w->call.fault;
	if (r)
		return r;
	call_hide_secrets(&w->call);
	w->config = w->call.config;
	w->clustered = w->call.promotable && w->config->node_list;
	/* Strip the clone instance number: "db:0" becomes "db". */
	(void)snprintf(w->resource, sizeof(w->resource), "%.*s",
		       (int)strcspn(w->call.instance, ":"), w->call.instance);
	config_own_name(w->self);
	log_init(&w->log, "quorate-mysql", w->resource);
	r = keeper_init(&w->keeper, base);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "%.80s: %s", base, strerror(-r));
	return keeper_hold(&w->keeper, &w->lock, fault);
}

static int watcher_open(struct watcher *w, const char *base, struct fault *fault)
{
	int r = watcher_configure(w, base, fault);

	if (!r)
		r = loop_new(&w->loop, fault);
	if (r)
		return r;
	write_fence_init(w);
	w->refresh.started = watcher_now();
	loop_timer_init(&w->tick, w->loop, watcher_ticked, w);
	r = health_open(w, fault);
	if (!r)
		r = cluster_link_open(w, fault);
	if (!r)
		r = requests_open(w, fault);
	if (!r)
		r = keeper_succeed(&w->keeper, &w->lock, fault);
	if (!r)
		r = copy_jobs_open(w);
	if (!r)
		r = loop_on_signal(w->loop, SIGTERM, watcher_terminated, w);
	return r ? r : loop_timer_set(&w->tick, 0);
}

static void watcher_close(struct watcher *w)
{
	if (w->loop) {
		requests_close(w);
		child_kill(&w->refresh.child);
		copy_jobs_close(&w->copies);
		cluster_link_close(w);
		blocking_job_abandon(&w->change);
		loop_timer_clear(&w->fence.timer);
		attribute_release(&w->fence.score);
		child_kill(&w->failure.child);
		if (w->failure.query)
			child_kill(&w->failure.query);
		health_close(w);
		poll_close(w);
		loop_timer_clear(&w->tick);
	}
	loop_free(&w->loop);
}

int watcher_run(const char *base)
{
	struct watcher *w = calloc(1, sizeof(*w));
	struct fault fault = FAULT_INIT;
	int r;

	if (!w)
		return EXIT_FAILURE;
	w->lock = w->server.pidfd = -1;
	r = watcher_open(w, base, &fault);
	if (!r) {
		loop_run(w->loop);
	} else {
		if (!fault.kind)
			(void)fault_set(&fault, FAULT_GENERIC, r, "%s", strerror(-r));
		if (!ready_say(&fault))
			(void)fprintf(stderr, "quorate-mysql: %s\n", fault.reason);
	}
	watcher_close(w);
	/* An abandoned job still uses the configuration, and libraries that exit() would clean up. */
	if (w->jobs)
		_exit(r ? EXIT_FAILURE : EXIT_SUCCESS);
	call_release(&w->call);
	free(w);
	return r ? EXIT_FAILURE : EXIT_SUCCESS;
}
