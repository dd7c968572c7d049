// SPDX-License-Identifier: BSD-3-Clause
/*
 * rsync: a directory that is replicated from the promoted node. A daemon does the work; the agent starts it,
 * stops it and sends it requests.
 */

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/secret.h"
#include "cluster/node_attribute.h"
#include "cluster/pacemaker.h"
#include "daemon/control.h"
#include "daemon/daemon_ctl.h"
#include "host/lockfile.h"
#include "host/spawn.h"
#include "ocf/agent.h"
#include "ocf/attribute_cache.h"
#include "ocf/call.h"
#include "ocf/role.h"
#include "rsync/config.h"
#include "rsync/health.h"
#include "rsync/source/rsyncd.h"
#include "rsync/state/filter.h"
#include "rsync/state/other_resource.h"
#include "rsync/state/receipts.h"
#include "rsync/state/state_file.h"
#include "rsync/state/trusted_path.h"

#define DAEMON_PROGRAM "quorate-rsync"
#define ATTRD_UPDATE_TIMEOUT_MS 5000

/* The daemon's lock and socket are named after the instance's run record. */
static int rsync_init_daemon_ctl(struct call *call, struct daemon_ctl *ret_ctl)
{
	int r = daemon_ctl_init(ret_ctl, call->record_path);

	return fault_set_errno(&call->fault, r, "cannot derive the daemon's socket path from %s",
			       call->record_path);
}

static int rsync_query_status(struct call *call, const struct daemon_ctl *ctl,
			      struct rsync_status *ret_status)
{
	AUTO_BUF struct buf answer = BUF_INIT;
	int r = control_query(ctl->socket_path, "monitor", &call->deadline, &answer, &call->fault);

	if (!r)
		r = rsync_status_parse(answer.data, ret_status);
	if (r == -EPROTO)
		(void)fault_set(
			&call->fault, FAULT_GENERIC, r,
			"cannot parse the daemon's status; the daemon may be from an incompatible release");
	return r;
}

/* Returns whether this is a monitor that runs while a start or stop holds the instance lock. */
static bool start_or_stop_holds_lock(const struct call *call)
{
	struct deadline no_wait = deadline_in(0);
	AUTO_CLOSE int lock = -1;

	return call->lock_fd < 0 && !strcmp(call->action, "monitor") &&
	       lockfile_take(call->lock_path, &no_wait, &lock) == -ETIMEDOUT;
}

/* Without a daemon, an instance that was started (its run record contains a role) has failed. */
static enum role_state rsync_evaluate_health(struct call *call, const struct rsync_config *config,
					     const struct daemon_ctl *ctl)
{
	const bool runs = daemon_ctl_pid(ctl);
	struct rsync_status status;

	if (runs && !rsync_query_status(call, ctl, &status)) {
		call->degraded_code = health_degraded_code(config, &status);
		return health_evaluate(config, &status, &call->fault);
	}
	if (runs && daemon_ctl_pid(ctl))
		return ROLE_FAILED;
	(void)fault_set(&call->fault, FAULT_GENERIC, 0, "the daemon of %s is not running",
			config->directory);
	return record_get(&call->run_record, "role") ? ROLE_FAILED : ROLE_ABSENT;
}

/*
 * Returns whether a recurring monitor has found the instance failed, stopped or demoted, contrary
 * to the role in its run record.
 */
static bool rsync_is_unexpected_state(const struct call *call, enum role_state state)
{
	const char *role = record_get(&call->run_record, "role");

	return role && !call->is_probe && !strcmp(call->action, "monitor") &&
	       (state == ROLE_FAILED || state == ROLE_ABSENT ||
		(!strcmp(role, "active") &&
		 (state == ROLE_STANDBY || state == ROLE_STANDBY_DEGRADED)));
}

static int rsync_observe(struct call *call, const void *config, void *observation)
{
	enum role_state *ret_state = observation;
	struct daemon_ctl ctl;
	int r = rsync_init_daemon_ctl(call, &ctl);

	if (r)
		return r;
	*ret_state = rsync_evaluate_health(call, config, &ctl);
	if (rsync_is_unexpected_state(call, *ret_state) &&
	    restart_lock_wait_until_free(call->record_path, &call->deadline) > 0) {
		call->fault = FAULT_INIT;
		*ret_state = rsync_evaluate_health(call, config, &ctl);
	}
	if (*ret_state != ROLE_ACTIVE && *ret_state != ROLE_STANDBY &&
	    start_or_stop_holds_lock(call)) {
		*ret_state = ROLE_ABSENT;
		call->fault = FAULT_INIT;
	}
	return 0;
}

/* A healthy source reports a message only for conflicts, a failed hook or a changed filter_file, which are warnings. */
static struct role_state_verdict rsync_decide_state(const void *config, const void *observation,
						    struct fault *fault)
{
	const enum role_state state = *(const enum role_state *)observation;

	if (state == ROLE_ACTIVE && fault->kind)
		return (struct role_state_verdict){.state = ROLE_ACTIVE_DEGRADED,
						   .warning_only = true};
	return (struct role_state_verdict){.state = state};
}

static int ensure_daemon_and_send(struct call *call, const char *request)
{
	AUTO_BUF struct buf answer = BUF_INIT;
	struct daemon_ctl ctl;
	int r = rsync_init_daemon_ctl(call, &ctl);

	if (!r)
		r = daemon_ctl_ensure_responsive(&ctl, DAEMON_PROGRAM, call->record_path,
						 &call->deadline, &call->fault);
	return r ? r :
		   control_query(ctl.socket_path, request, &call->deadline, &answer, &call->fault);
}

static int rsync_ensure_promoted(struct call *call, const void *config)
{
	return ensure_daemon_and_send(call, "promote");
}

static int rsync_reload(struct call *call, const void *config, enum role_state state)
{
	return ensure_daemon_and_send(call, "reload");
}

/*
 * The daemon of a source was killed, but the machine has kept running, so the directory has all of its
 * changes. Records that, counting those that were not announced yet as one more message.
 */
static void recover_killed_source_position(const char *directory, const char *path,
					   struct state_file *state)
{
	AUTO_CLOSE int top_fd = -1, receipts = receipts_open(directory, false);
	struct sync_position last = receipts_current_position(receipts);

	if (!position_same_generation(&last, &state->lineage.position) ||
	    trusted_path_open(directory, &top_fd, NULL))
		return;
	last.sequence++;
	receipts_set_current_position(receipts, &last);
	if (syncfs(top_fd) < 0)
		return;
	state->lineage.position = state->lineage.last_change_position = last;
	(void)state_file_save(path, state);
}

/*
 * Tells the other nodes the last change in this stopped instance's copy (rsync/daemon/election.c).
 * The attribute is private, so it neither enters the CIB nor aborts a transition.
 */
static void publish_last_change_position(const struct call *call, const struct rsync_config *config,
					 bool same_boot)
{
	const struct deadline deadline = deadline_capped(&call->deadline, ATTRD_UPDATE_TIMEOUT_MS);
	AUTO_BUF struct buf value = BUF_INIT;
	char path[STATE_FILE_PATH_MAX];
	struct pacemaker_command update;
	struct state_file state;
	int status;

	if (state_file_path(strrchr(call->record_path, '/') + 1, config->directory, path) ||
	    state_file_load(path, &state, NULL) || !state.highest_generation)
		return;
	if (same_boot && state.was_source && state.unclean_shutdown)
		recover_killed_source_position(config->directory, path, &state);
	if (!node_attribute_attrd_pid())
		return;
	position_print(&state.lineage.last_change_position, &value);
	update = pacemaker_cmd_set_private_attribute(basename(path), value.data, NULL);
	(void)spawn_run(update.argv, &deadline, NULL, &status);
}

/*
 * Clients have kept writing since the source's daemon was killed. A new one serves those changes once, so that the
 * demotion hands them over. If it cannot, they become conflicts, as after a crash.
 */
static void resume_killed_source(struct call *call, const struct rsync_config *config)
{
	const char *role = record_get(&call->run_record, "role");
	char path[STATE_FILE_PATH_MAX];
	struct state_file state;
	struct daemon_ctl ctl;

	if (strcmp(call->action, "demote") != 0 || !role || strcmp(role, "active") != 0 ||
	    rsync_init_daemon_ctl(call, &ctl) || daemon_ctl_pid(&ctl))
		return;
	if (state_file_path(strrchr(call->record_path, '/') + 1, config->directory, path) ||
	    state_file_load(path, &state, NULL) || !state.was_source || !state.unclean_shutdown)
		return;
	recover_killed_source_position(config->directory, path, &state);
	if (ensure_daemon_and_send(call, "promote"))
		log_line(&call->log, LOG_WARNING, "cannot hand over the last changes: %s",
			 call->fault.reason);
	call->fault = FAULT_INIT;
}

static int rsync_ensure_unpromoted(struct call *call, const void *config)
{
	char request[32];
	int r;

	resume_killed_source(call, config);
	/* The daemon may wait for the targets for three quarters of the remaining time. */
	(void)snprintf(request, sizeof(request), "demote %d",
		       deadline_left_ms(&call->deadline) / 1000 * 3 / 4);
	r = ensure_daemon_and_send(call, request);
	/* Two resources that start concurrently find each other only once their daemons run. */
	if (!r && !strcmp(call->action, "start"))
		return other_resource_check_directory(call->record_path, config, &call->fault);
	if (r != -EINVAL)
		return r;
	call->fault = FAULT_INIT; /* an earlier release accepts "demote" only without an argument */
	return ensure_daemon_and_send(call, "demote");
}

static int rsync_publish_state(struct call *call, const void *config, const void *observation,
			       enum role_state state)
{
	if (call->is_probe && state == ROLE_ABSENT)
		publish_last_change_position(call, config, false);
	return 0;
}

/* The agent does this, because the daemon that has set the attributes may have been killed. */
static void withdraw_daemon_attributes(struct call *call)
{
	static const char *const suffixes[] = {"current", "lag", "pending", "generation"};
	char name[sizeof(call->instance) + sizeof("-generation")];

	for (size_t i = 0; i < ARRAY_SIZE(suffixes); i++) {
		(void)snprintf(name, sizeof(name), "%.*s-%s", resource_name_length(call->instance),
			       call->instance, suffixes[i]);
		cached_attribute_invalidate(call, name);
		(void)cached_attribute_set(call, name, NULL);
	}
}

static int rsync_stop_instance(struct call *call, const void *config)
{
	/* Files that a killed daemon leaves behind; only earlier releases wrote the last one. */
	static const char *const leftovers[] = {RSYNCD_CONF_SUFFIX, RSYNCD_STUNNEL_CONF_SUFFIX,
						RSYNCD_SECRETS_SUFFIX, ".rules"};
	char path[sizeof(call->record_path) + 32];
	struct daemon_ctl ctl;
	int r = rsync_init_daemon_ctl(call, &ctl);
	/* The lock file of a daemon does not survive a reboot. */
	const bool same_boot = !r && !access(ctl.lifetime_lock_path, F_OK);

	if (!r)
		r = daemon_ctl_stop(&ctl, &call->deadline, &call->fault);
	if (r)
		return r;
	for (size_t i = 0; i < ARRAY_SIZE(leftovers); i++) {
		(void)snprintf(path, sizeof(path), "%s%s", call->record_path, leftovers[i]);
		file_remove(path);
	}
	withdraw_daemon_attributes(call);
	publish_last_change_position(call, config, same_boot);
	return 0;
}

static int rsync_promotion_score(struct call *call, const void *config, enum role_state state)
{
	struct fault fault = call->fault;
	struct rsync_status status = {.score = 1};
	struct daemon_ctl ctl;

	if (!rsync_init_daemon_ctl(call, &ctl))
		(void)rsync_query_status(call, &ctl, &status);
	call->fault = fault;
	return status.score;
}

static int rsync_require_program(struct call *call, const char *program, const char *package)
{
	if (access(program, X_OK) == 0)
		return 0;
	return fault_set(&call->fault, FAULT_INSTALLED, -ENOENT, "%s is missing: install %s",
			 program, package);
}

static int check_key_or_cert_file(const char *parameter, const char *path, struct fault *fault)
{
	int r = 0;

	if (path && access(path, R_OK) < 0)
		r = fault_set(fault, FAULT_ARGS, -errno, "%s: %s", path, strerror(errno));
	else if (path)
		r = secret_check_no_bom(path, fault);
	if (r)
		fault_prepend(fault, "%s: ", parameter);
	return r;
}

static int rsync_check_directory(struct call *call, const struct rsync_config *c)
{
	struct fault fault = FAULT_INIT;
	AUTO_CLOSE int top_fd = -1;
	const int r = trusted_path_open(c->directory, &top_fd, &fault);

	/* With mode=snapshot the daemon creates the link. */
	if (!r || (r == -ENOENT && c->mode == CONFIG_MODE_SNAPSHOT))
		return 0;
	/* A refused link stops replication, but not the services that depend on this resource. */
	if (r == -ELOOP) {
		log_line(&call->log, LOG_WARNING, "%s", fault.reason);
		return 0;
	}
	if (r == -ENOTDIR)
		return fault_set(&call->fault, FAULT_ARGS, r, "directory: %s is not a directory",
				 c->directory);
	/* A later mount may provide a missing directory. */
	return fault_set(&call->fault, r == -ENOENT ? FAULT_GENERIC : FAULT_ARGS, r,
			 "directory: %s: %s", c->directory, strerror(-r));
}

/*
 * Without roles there is no target, and a failover would serve another node's unrelated copy. The
 * last source keeps working, so the error must ban only this node.
 */
static int rsync_check_is_promotable(struct call *call, const struct rsync_config *config)
{
	char path[STATE_FILE_PATH_MAX];
	struct state_file state;

	if (!call_is_start_without_roles(call) ||
	    (!state_file_path(strrchr(call->record_path, '/') + 1, config->directory, path) &&
	     !state_file_load(path, &state, NULL) && state.was_source))
		return 0;
	return fault_set(
		&call->fault, FAULT_ARGS, -EINVAL,
		"only a promotable clone replicates the directory: make the resource one (promotable=true), and clean it up");
}

static int rsync_check_host(struct call *call, const void *config)
{
	AUTO_FILTER struct filter filter = FILTER_INIT;
	const struct rsync_config *c = config;
	int r = rsync_check_is_promotable(call, c);

	if (!r)
		r = rsync_require_program(call, RSYNC_PROGRAM, "rsync");
	if (!r && c->transport == CONFIG_TRANSPORT_SSH)
		r = rsync_require_program(call, "/usr/bin/ssh", "openssh-client");
	if (!r && c->transport == CONFIG_TRANSPORT_TLS)
		r = rsync_require_program(call, "/usr/bin/stunnel", "stunnel4");
	if (!r && c->transport == CONFIG_TRANSPORT_TLS)
		r = rsync_require_program(call, "/usr/bin/openssl", "openssl");
	if (!r)
		r = rsync_check_directory(call, c);
	if (!r)
		r = other_resource_check_directory(call->record_path, c, &call->fault);
	if (!r)
		r = config_check_keys_and_certs(c, check_key_or_cert_file, &call->fault);
	return r ? r : filter_load_from_config(c, &filter, &call->fault);
}

static const struct role_ops rsync_role_ops = {
	.observation_size = sizeof(enum role_state),
	.observe = rsync_observe,
	.decide_state = rsync_decide_state,
	.publish_state = rsync_publish_state,
	.ensure_active = rsync_ensure_promoted,
	.ensure_standby = rsync_ensure_unpromoted,
	.stop_instance = rsync_stop_instance,
	.reload = rsync_reload,
	.promotion_score = rsync_promotion_score,
};

static const struct action rsync_actions[] = {
	{"start", role_start, .timeout = "60s"},
	{"stop", role_stop, .timeout = "60s"},
	{"monitor", role_monitor, .timeout = "20s", .interval = "10s", .depth = "0"},
	{"monitor", role_monitor, .timeout = "20s", .interval = "9s", .role = "Promoted",
	 .depth = "0"},
	{"promote", role_promote, .timeout = "60s"},
	{"demote", role_demote, .timeout = "60s"},
	{"reload-agent", role_reload, .timeout = "20s"},
	{"validate-all", .timeout = "20s"},
	{"meta-data", .timeout = "5s"},
	{.name = NULL},
};

const struct agent agent = {
	.name = "rsync",
	.brief = "directory replication from the promoted node",
	.help = "Replicates a directory asynchronously from the promoted node, the source, "
		"to all other nodes, the targets. The source watches the directory and "
		"announces each change, which the targets fetch with rsync within "
		"milliseconds. Each target also runs a periodic full comparison.\n\nFiles "
		"that were written on a target are saved as conflicts before they are "
		"overwritten or deleted. An empty, unmounted or outdated source is "
		"rejected, mass deletions wait for confirmation, and nothing changes "
		"without quorum.\n\nConfigure it as a promotable clone with one instance per "
		"node and one promoted instance.",
	.example_params = "directory=/srv/www secrets_file=/etc/quorate/www.secret",
	.example_clone_options = "",
	.params = rsync_params,
	.actions = rsync_actions,
	.config_size = sizeof(struct rsync_config),
	.role_ops = &rsync_role_ops,
	.check_config = rsync_check_config,
	.check_host = rsync_check_host,
};
