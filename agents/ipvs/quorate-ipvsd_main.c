// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate-ipvsd: the daemon of an ipvs resource. The agent starts it and passes the resource's
 * parameters in the environment.
 */

#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>

#include "balancer/intent.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/log.h"
#include "base/version.h"
#include "daemon/keeper.h"
#include "daemon/loop.h"
#include "daemon/ready.h"
#include "daemon/server.h"
#include "ipvs/claims.h"
#include "ipvs/config.h"
#include "ipvs/configuration.h"
#include "ipvs/director/director.h"
#include "ipvs/director/table.h"
#include "ipvs/prober/plan.h"
#include "ipvs/shared_state.h"
#include "lvs/ipvs_kernel.h"
#include "ocf/agent.h"
#include "ocf/call.h"

#define DAEMON_STATE_DIRECTORY "/var/lib/quorate"
#define DAEMON_TABLE "%.500s.table"
#define DAEMON_PATH_MAX 600
#define DAEMON_KERNEL_MS 5000

struct daemon {
	struct call call;
	bool reads_record; /* take parameters from the run record, which reload-agent updates */
	struct log log;
	struct director_options options;
	struct loop *loop;
	struct director *director;
	struct keeper keeper;
	int lock; /* -1 while the daemon that this one will replace holds the lock */
	struct server *server;
	char override[DAEMON_PATH_MAX], table[DAEMON_PATH_MAX];
	int status;
};

static int daemon_read(void *data, struct intent *ret_intent, struct fault *fault)
{
	struct daemon *daemon = data;
	const void *config = daemon->call.config;

	if (daemon->reads_record) {
		call_load_record(&daemon->call);
		if (daemon->call.started)
			config = daemon->call.started;
	}
	daemon->reads_record = true;
	return configuration_read(config, ret_intent, fault);
}

static void daemon_ready(void *data, const struct fault *fault)
{
	struct daemon *daemon = data;

	if (!ready_say(fault) && fault)
		(void)fprintf(stderr, "%s\n", fault->reason);
	if (!fault)
		return;
	daemon->status = 1;
	if (daemon->loop)
		loop_stop(daemon->loop);
}

/*
 * Stops sending connection sync messages when cluster quorum is lost, because another node is then
 * active, and resumes when quorum returns.
 */
static void daemon_withdrawn(void *data, bool withdrawn)
{
	struct daemon *daemon = data;
	struct call *call = &daemon->call;
	const struct ipvs_config *config = call->started ? call->started : call->config;
	struct fault fault = FAULT_INIT;
	AUTO_IPVS struct ipvs ipvs = IPVS_INIT;

	call->deadline = deadline_in(DAEMON_KERNEL_MS);
	if (ipvs_open(&ipvs, &call->deadline, &fault) ||
	    shared_state_sync(call, &ipvs, config, withdrawn, &fault))
		log_line(&daemon->log, LOG_ERR, "%s", fault.reason);
}

static bool daemon_is_standby(void *data)
{
	const struct call *call = &((const struct daemon *)data)->call;
	AUTO_RECORD struct record record = RECORD_INIT;
	const char *role;

	if (!call->promotable || record_load(&record, call->record_path))
		return false;
	role = record_get(&record, CLAIM_ROLE);
	return role && strcmp(role, "active") != 0;
}

static void daemon_asked(struct server_request *request, const char *line, void *data)
{
	const struct daemon *daemon = data;

	director_ask(daemon->director, request, line);
}

static int daemon_open(struct daemon *daemon, struct fault *fault)
{
	return server_open(daemon->loop, daemon->keeper.socket, daemon_asked, daemon,
			   &daemon->server, fault);
}

/*
 * Replaces the running daemon, if any, once this one has checked all servers. Returns 1 if it
 * replaced a daemon, 0 if there was none, or -errno.
 */
static int daemon_take_over(void *data, struct fault *fault)
{
	struct daemon *daemon = data;
	int r;

	if (daemon->lock >= 0)
		return 0;
	r = daemon_open(daemon, fault);
	if (!r)
		r = keeper_succeed(&daemon->keeper, &daemon->lock, fault);
	return r ? r : 1;
}

static void daemon_finish(void *data)
{
	loop_stop(((const struct daemon *)data)->loop);
}

static void daemon_ended(int number, void *data)
{
	const struct daemon *daemon = data;

	director_end(daemon->director, daemon_finish, data);
}

static void daemon_paths(struct daemon *daemon, const char *base)
{
	const char *state = getenv("QUORATE_STATEDIR");
	const char *name = strrchr(base, '/');

	if (!state || !*state)
		state = DAEMON_STATE_DIRECTORY;
	(void)file_directory(state);
	(void)snprintf(daemon->override, sizeof(daemon->override), "%.200s/%.300s.manual", state,
		       name ? name + 1 : base);
	(void)snprintf(daemon->table, sizeof(daemon->table), DAEMON_TABLE, base);
}

/* Raises the open file limit, because each running health check needs a descriptor. */
static void daemon_allow_descriptors(void)
{
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit))
		return;
	limit.rlim_cur = limit.rlim_max;
	(void)setrlimit(RLIMIT_NOFILE, &limit);
}

static int daemon_set_up(struct daemon *daemon, const char *base, struct fault *fault)
{
	int r = call_init(&daemon->call, &agent, "daemon");

	if (!r)
		r = call_load(&daemon->call);
	*fault = daemon->call.fault;
	if (r)
		return r;
	daemon->options.instance = daemon->call.instance;
	daemon_paths(daemon, base);
	daemon_allow_descriptors();
	r = keeper_init(&daemon->keeper, base);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r,
				 "cannot start quorate-ipvsd: the path %s is too long", base);
	r = keeper_hold(&daemon->keeper, &daemon->lock, fault);
	daemon->reads_record = daemon->lock < 0;
	if (!r)
		r = loop_new(&daemon->loop, fault);
	if (!r)
		r = director_new(daemon->loop, &daemon->options, &daemon->director, fault);
	if (!r && daemon->lock >= 0)
		r = daemon_open(daemon, fault);
	if (!r)
		r = loop_on_signal(daemon->loop, SIGTERM, daemon_ended, daemon);
	if (!r)
		r = loop_on_signal(daemon->loop, SIGINT, daemon_ended, daemon);
	return r;
}

/*
 * Loads the configuration and every file and library that it needs, as a start would, but runs no
 * health check and leaves the kernel unchanged. Returns the exit status.
 */
static int daemon_check(const char *base)
{
	AUTO_INTENT struct intent intent = INTENT_INIT;
	AUTO_PLAN struct plan plan = PLAN_INIT;
	char table[DAEMON_PATH_MAX];
	struct call call;
	int r = call_init(&call, &agent, "daemon");

	(void)snprintf(table, sizeof(table), DAEMON_TABLE, base);
	if (!r)
		r = call_load(&call);
	if (!r)
		r = configuration_read(call.config, &intent, &call.fault);
	if (!r)
		r = table_check_owners(table, &intent, &call.fault);
	if (!r)
		r = plan_make(&intent, &call.fault, &plan);
	if (r)
		(void)fprintf(stderr, "%s\n", call.fault.reason);
	call_release(&call);
	return r != 0;
}

int main(int argc, char **argv)
{
	struct daemon daemon = {.loop = NULL};
	struct fault fault = FAULT_INIT;

	if (argc == 2 && !strcmp(argv[1], "--version"))
		return printf("quorate-ipvsd %s\n", version_text) < 0;
	if (argc == 3 && !strcmp(argv[1], "check"))
		return daemon_check(argv[2]);
	if (argc != 3 || strcmp(argv[1], "daemon")) {
		(void)fprintf(
			stderr,
			"usage: quorate-ipvsd daemon|check BASE (started by the ipvs resource agent)\n");
		return 2;
	}
	log_init(&daemon.log, "ipvs", getenv("OCF_RESOURCE_INSTANCE"));
	daemon.options = (struct director_options){.read = daemon_read,
						   .take_over = daemon_take_over,
						   .ready = daemon_ready,
						   .withdrawn = daemon_withdrawn,
						   .is_standby = daemon_is_standby,
						   .data = &daemon,
						   .overrides_path = daemon.override,
						   .table_path = daemon.table,
						   .log = &daemon.log};
	if (daemon_set_up(&daemon, argv[2], &fault)) {
		if (!fault.kind)
			(void)fault_set(&fault, FAULT_GENERIC, 0, "cannot start quorate-ipvsd");
		daemon_ready(&daemon, &fault);
	} else {
		loop_run(daemon.loop);
	}
	server_close(&daemon.server);
	director_free(&daemon.director);
	loop_free(&daemon.loop);
	call_release(&daemon.call);
	return daemon.status;
}
