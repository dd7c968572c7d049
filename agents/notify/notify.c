// SPDX-License-Identifier: BSD-3-Clause
/* notify: translates role changes into keepalived's states and runs its notification scripts. */

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/wait.h>

#include "base/shell.h"
#include "cluster/node_attribute.h"
#include "host/launch.h"
#include "host/script.h"
#include "notify/config.h"
#include "notify/health.h"
#include "ocf/agent.h"
#include "ocf/call.h"
#include "ocf/role.h"

#define RECORD_LAST_NOTIFIED_STATE "state"
/* Part of the operation's timeout that is reserved for the steps after a script. */
#define NOTIFY_DEADLINE_MARGIN_MS 2000
#define ATTRIBUTE_QUERY_TIMEOUT_MS 3000
#define VRRP_OWNER_PRIORITY 255 /* this priority is not adjusted by weights */

static const char *const notify_state_names[NOTIFY_STATE_COUNT] = {"STOP", "BACKUP", "FAULT",
								   "MASTER"};

struct notify_observation {
	enum notify_state recorded_state, wanted_state;
};

static const char *local_node_name_or_empty(void)
{
	return call_local_node_name() ?: "";
}

static enum notify_state notify_recorded_state(const struct call *call)
{
	const char *text = record_get(&call->run_record, RECORD_LAST_NOTIFIED_STATE);

	for (int state = 0; text && state < NOTIFY_STATE_COUNT; state++)
		if (!strcmp(text, notify_state_names[state]))
			return state;
	return NOTIFY_STOP;
}

/* Skips a node attribute in `track` that cannot be queried, and then returns false. */
static bool notify_query_health(struct call *call, const struct notify_config *config,
				struct notify_health *ret_health)
{
	const struct deadline limit = deadline_capped(&call->deadline, ATTRIBUTE_QUERY_TIMEOUT_MS);
	struct track_script_entry tracker;
	const char *rest = config->track;
	bool complete = true;

	*ret_health = (struct notify_health){
		.priority = notify_base_priority(config->priority, local_node_name_or_empty())};
	while (notify_next_track_entry(&rest, &tracker) > 0) {
		AUTO_BUF struct buf value = BUF_INIT;
		struct fault fault = FAULT_INIT;

		if (!node_attribute_get(tracker.attribute, &limit, &fault, &value)) {
			notify_health_add_result(ret_health, &tracker, !strcmp(value.data, "1"));
			continue;
		}
		log_line(&call->log, LOG_WARNING, "cannot query node attribute %s: %s",
			 tracker.attribute, fault.reason);
		complete = false;
	}
	return complete;
}

/*
 * Starts a script and waits up to `wait` milliseconds for it. The script gets its own session and
 * no output pipe, so that it, and any daemon that it starts, can outlive the agent.
 */
static int spawn_script_and_wait(const struct call *call, const char *command, const char *user,
				 long long wait, struct fault *fault)
{
	const struct deadline end = deadline_minus_ms(&call->deadline, NOTIFY_DEADLINE_MARGIN_MS);
	const struct deadline deadline = deadline_capped(&end, wait);
	struct launch_options launch = LAUNCH_INIT;
	struct script_command script;
	AUTO_CLOSE int child = -1;
	int status = 0, r = script_prepare_shell_command(command, user, &script, fault);
	pid_t pid;

	if (r)
		return r;
	launch.argv = script.argv;
	launch.new_session = true;
	launch.user = script.user;
	launch.group = script.group;
	r = launch_process(&launch, &pid, &child);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "%s", strerror(-r));
	(void)deadline_poll_fd(&deadline, child, POLLIN);
	if (waitpid(pid, &status, WNOHANG) <= 0 || !status)
		return 0;
	if (WIFSIGNALED(status))
		return fault_set(fault, FAULT_GENERIC, -EIO, "killed by signal %d",
				 WTERMSIG(status));
	return fault_set(fault, FAULT_GENERIC, -EIO, "exit status %d", WEXITSTATUS(status));
}

/* As with keepalived, a failed script is only logged and does not affect the virtual IPs. */
static void notify_run_script(struct call *call, const struct notify_config *config,
			      const char *command, const char *user)
{
	struct fault fault = FAULT_INIT;

	if (command && spawn_script_and_wait(call, command, user, config->wait, &fault))
		log_line(&call->log, LOG_WARNING, "notification script '%s' failed: %s", command,
			 fault.reason);
}

static int notify_effective_priority(struct call *call, const struct notify_config *config)
{
	struct notify_health health;

	if (config->type == NOTIFY_TYPE_GROUP)
		return 0;
	if (notify_base_priority(config->priority, local_node_name_or_empty()) ==
	    VRRP_OWNER_PRIORITY)
		return VRRP_OWNER_PRIORITY;
	(void)notify_query_health(call, config, &health);
	return notify_clamped_priority(&health);
}

/*
 * Runs the notification scripts for `state`, unless the run record shows that they have already
 * run. The state is recorded last, so the scripts run again if the agent is interrupted.
 */
static void enter_state(struct call *call, const struct notify_config *config,
			enum notify_state state)
{
	const struct notify_script *specific = &config->state_scripts[state];
	const struct notify_script *any = &config->any_state_script;
	AUTO_BUF struct buf command = BUF_INIT;

	if (notify_recorded_state(call) == state)
		return;
	if (notify_runs_on_node(config->nodes, local_node_name_or_empty())) {
		log_line(&call->log, LOG_INFO, "entering the %s state", notify_state_names[state]);
		if (any->command && config->name) {
			buf_adds(&command, any->command);
			shell_format(&command, " %s %s %s %d",
				     notify_types[config->type == NOTIFY_TYPE_GROUP], config->name,
				     notify_state_names[state],
				     notify_effective_priority(call, config));
		}
		notify_run_script(call, config, specific->command, specific->user);
		if (command.length && !buf_error(&command))
			notify_run_script(call, config, command.data, any->user);
	}
	call_store_in_record(call, RECORD_LAST_NOTIFIED_STATE, notify_state_names[state]);
}

/*
 * Returns the state of an unpromoted instance: FAULT if a mandatory health check fails, `fallback`
 * if a check could not be queried, and otherwise BACKUP.
 */
static enum notify_state notify_query_standby_state(struct call *call,
						    const struct notify_config *config,
						    enum notify_state fallback)
{
	struct notify_health health;
	const bool complete = notify_query_health(call, config, &health);

	if (health.in_fault_state)
		return NOTIFY_FAULT;
	return complete ? NOTIFY_BACKUP : fallback;
}

static int notify_observe(struct call *call, const void *config, void *observation)
{
	const enum notify_state state = notify_recorded_state(call);
	struct notify_observation *observed = observation;

	observed->recorded_state = observed->wanted_state = state;
	if ((state == NOTIFY_BACKUP || state == NOTIFY_FAULT) && !strcmp(call->action, "monitor"))
		observed->wanted_state = notify_query_standby_state(call, config, state);
	return 0;
}

static struct role_state_verdict notify_decide_state(const void *config, const void *observation,
						     struct fault *fault)
{
	static const enum role_state role_by_state[NOTIFY_STATE_COUNT] = {
		ROLE_ABSENT, ROLE_STANDBY, ROLE_STANDBY, ROLE_ACTIVE};
	const struct notify_observation *observed = observation;

	return (struct role_state_verdict){.state = role_by_state[observed->recorded_state],
					   .needs_repair = observed->wanted_state !=
							   observed->recorded_state};
}

static int enter_wanted_state(struct call *call, const void *config, void *observation)
{
	enter_state(call, config, ((const struct notify_observation *)observation)->wanted_state);
	return 0;
}

/* keepalived never changes from FAULT directly to MASTER. */
static int enter_master_state(struct call *call, const void *config)
{
	if (notify_recorded_state(call) == NOTIFY_FAULT)
		enter_state(call, config, NOTIFY_BACKUP);
	enter_state(call, config, NOTIFY_MASTER);
	return 0;
}

static int enter_backup_or_fault_state(struct call *call, const void *config)
{
	enter_state(call, config, notify_query_standby_state(call, config, NOTIFY_BACKUP));
	return 0;
}

static int enter_stop_state(struct call *call, const void *config)
{
	enter_state(call, config, NOTIFY_STOP);
	return 0;
}

/*
 * The promotion score is the same on all nodes, so that only the colocation constraint decides
 * which instance is promoted.
 */
static int constant_promotion_score(struct call *call, const void *config, enum role_state state)
{
	return 1;
}

static const struct role_ops notify_role_ops = {
	.observation_size = sizeof(struct notify_observation),
	.observe = notify_observe,
	.decide_state = notify_decide_state,
	.repair = enter_wanted_state,
	.ensure_active = enter_master_state,
	.ensure_standby = enter_backup_or_fault_state,
	.stop_instance = enter_stop_state,
	.promotion_score = constant_promotion_score,
};

static const struct action notify_actions[] = {
	{"start", role_start, .timeout = "30s"},
	{"stop", role_stop, .timeout = "30s"},
	{"monitor", role_monitor, .timeout = "30s", .interval = "2s", .depth = "0"},
	{"monitor", role_monitor, .timeout = "30s", .interval = "11s", .role = "Promoted",
	 .depth = "0"},
	{"promote", role_promote, .timeout = "30s"},
	{"demote", role_demote, .timeout = "30s"},
	{"reload-agent", role_reload, .timeout = "20s"},
	{"validate-all", .timeout = "20s"},
	{"meta-data", .timeout = "5s"},
	{.name = NULL},
};

const struct agent agent = {
	.name = "notify",
	.brief = "keepalived's notification scripts",
	.help = "Runs keepalived's notify scripts with keepalived's arguments. Run it as a "
		"promotable clone whose promoted role is colocated with the virtual IP. The "
		"promoted instance is in the MASTER state, an unpromoted one in BACKUP or FAULT, "
		"and a stopped one in STOP. The scripts run once for each change of state.\n\n"
		"A failed script is logged and does not fail the resource. Its output is discarded.",
	.example_params = "name=VI_1 notify=/bin/true",
	.example_clone_options = "",
	.params = notify_params,
	.actions = notify_actions,
	.config_size = sizeof(struct notify_config),
	.role_ops = &notify_role_ops,
	.check_config = notify_check_params,
};
