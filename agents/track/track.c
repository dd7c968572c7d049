// SPDX-License-Identifier: BSD-3-Clause
/*
 * track: runs a health check script at every monitor and publishes its state as a node attribute.
 */

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/wait.h>

#include "base/num.h"
#include "cluster/node_attribute.h"
#include "host/script.h"
#include "host/spawn.h"
#include "ocf/agent.h"
#include "ocf/attribute_cache.h"
#include "ocf/call.h"
#include "ocf/role.h"
#include "track/config.h"

/* Keys under which the run record stores the fields of struct track_health. */
#define TRACK_PASSING_KEY "passing"
#define TRACK_CONTRARY_RESULTS_KEY "streak"
/* Key of the cause of the last failure, which is stored while a failing check is reported. */
#define TRACK_CAUSE_KEY "cause"

#define PLAIN_COMMAND_CHARACTERS                                                                   \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-/:=,+ "
/* Part of the operation's timeout that is reserved for ending the script and publishing the result. */
#define TRACK_DEADLINE_MARGIN_MS 2000

static struct track_health recorded_health(const struct call *call)
{
	const char *passing = record_get(&call->run_record, TRACK_PASSING_KEY);
	long long contrary = 0;

	(void)record_get_number(&call->run_record, TRACK_CONTRARY_RESULTS_KEY, 0, INT_MAX - 1,
				&contrary);
	return (struct track_health){passing, passing && !strcmp(passing, "1"), (long)contrary};
}

/* Lets the shell replace itself with a plain command, which saves a fork in every monitor. */
static int prepare_command(const struct track_config *config, struct script_command *script,
			   struct fault *fault)
{
	const char *text = config->script;
	const bool is_plain = *text == '/' && !text[strspn(text, PLAIN_COMMAND_CHARACTERS)];
	AUTO_BUF struct buf command = BUF_INIT;

	buf_adds(&command, is_plain ? "exec " : "");
	buf_adds(&command, text);
	if (buf_error(&command))
		return fault_no_memory(fault);
	return script_prepare_shell_command(command.data, config->user, script, fault);
}

/* Runs the script once. Returns 0 if it succeeded, otherwise -errno with the fault set. */
static int track_run_script(const struct call *call, const struct track_config *config,
			    struct buf *output, struct fault *fault)
{
	const struct deadline end = deadline_minus_ms(&call->deadline, TRACK_DEADLINE_MARGIN_MS);
	const struct deadline deadline = deadline_capped(&end, config->timeout);
	struct spawn_options options = {.stdin_fd = -1, .stdout_fd = -1, .may_daemonize = true};
	struct script_command script;
	int status = 0, r = prepare_command(config, &script, fault);

	if (r)
		return r;
	options.argv = script.argv;
	options.user = script.user;
	options.group = script.group;
	r = spawn_run_with_options(&options, &deadline, output, &status);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "%s",
				 r == -ETIMEDOUT ? "the script timed out" : strerror(-r));
	if (WIFSIGNALED(status))
		return fault_set(fault, FAULT_GENERIC, -EIO, "the script was killed by signal %d",
				 WTERMSIG(status));
	if (WEXITSTATUS(status))
		return fault_set(fault, FAULT_GENERIC, -EIO, "the script exited with status %d%s%s",
				 WEXITSTATUS(status), output->length ? ": " : "", output->data);
	return 0;
}

/* Stores the script's output, or else the fault, as the cause to report. Deletes it if `fault` is NULL. */
static void store_cause(struct call *call, const struct buf *output, const struct fault *fault)
{
	const char *stored = record_get(&call->run_record, TRACK_CAUSE_KEY);
	struct fault printed = FAULT_INIT;
	const char *cause;

	(void)fault_set(&printed, FAULT_GENERIC, 0, "%s", output->data);
	cause = !fault ? "" : *printed.reason ? printed.reason : fault->reason;
	if (strcmp(cause, stored ? stored : "") != 0)
		call_store_in_record(call, TRACK_CAUSE_KEY, *cause ? cause : NULL);
}

static void run_script_and_store_health(struct call *call, const struct track_config *config)
{
	AUTO_BUF struct buf output = BUF_INIT;
	struct fault fault = FAULT_INIT;
	const struct track_health before = recorded_health(call);
	const struct track_health now = track_health_add_result(
		config, before, !track_run_script(call, config, &output, &fault));
	char contrary[24];

	if (now.passing || fault.kind)
		store_cause(call, &output, config->report && !now.passing ? &fault : NULL);
	(void)num_format((unsigned long long)now.contrary_results, contrary);
	if (now.contrary_results != before.contrary_results)
		call_store_in_record(call, TRACK_CONTRARY_RESULTS_KEY,
				     now.contrary_results ? contrary : NULL);
	if (before.has_result && now.passing == before.passing)
		return;
	call_store_in_record(call, TRACK_PASSING_KEY, now.passing ? "1" : "0");
	if (now.passing)
		log_line(&call->log, LOG_INFO, "health check %s passes", config->attribute);
	else
		log_line(&call->log, LOG_WARNING, "health check %s fails: %s", config->attribute,
			 fault.kind ? fault.reason : "init_fail is set");
}

/*
 * The resource has no process. It counts as running from the first result of the script until it is
 * stopped. Only a recurring monitor runs the script: other actions do not run at the check interval,
 * so they must not count towards `rise` and `fall`.
 */
static int track_observe(struct call *call, const void *config, void *observation)
{
	const char *cause;

	if (recorded_health(call).has_result && !call->is_probe && !strcmp(call->action, "monitor"))
		run_script_and_store_health(call, config);
	*(struct track_health *)observation = recorded_health(call);
	cause = record_get(&call->run_record, TRACK_CAUSE_KEY);
	if (cause)
		(void)fault_set(&call->fault, FAULT_GENERIC, 0, "%s", cause);
	return 0;
}

/* A check that has not failed yet, because of init_fail, has no cause to report. */
static struct role_state_verdict track_decide_state(const void *config, const void *observation,
						    struct fault *fault)
{
	const struct track_health *health = observation;

	if (!health->has_result)
		return (struct role_state_verdict){.state = ROLE_ABSENT};
	if (fault->kind && ((const struct track_config *)config)->report)
		return (struct role_state_verdict){ROLE_ACTIVE_DEGRADED, .warning_only = true};
	return (struct role_state_verdict){.state = ROLE_ACTIVE};
}

static int track_publish(struct call *call, const void *config, const void *observation,
			 enum role_state state)
{
	const struct track_config *c = config;

	if (role_is_serving(state))
		(void)cached_attribute_set(call, c->attribute,
					   recorded_health(call).passing ? "1" : "0");
	return 0;
}

static int track_ensure_active(struct call *call, const void *config)
{
	run_script_and_store_health(call, config);
	return track_publish(call, config, NULL, ROLE_ACTIVE);
}

static void wait_for_drain(const struct call *call, long long delay_ms)
{
	const struct deadline end = deadline_minus_ms(&call->deadline, TRACK_DEADLINE_MARGIN_MS);
	const struct deadline drained = deadline_capped(&end, delay_ms);

	while (!deadline_passed(&drained))
		(void)poll(NULL, 0, deadline_left_ms(&drained));
}

static int track_stop_instance(struct call *call, const void *config)
{
	const struct track_config *c = config;
	/* A failing node gets clients too while no node passes. */
	const bool was_running = recorded_health(call).has_result;

	(void)record_set(&call->run_record, TRACK_PASSING_KEY, NULL);
	(void)record_set(&call->run_record, TRACK_CONTRARY_RESULTS_KEY, NULL);
	(void)record_set(&call->run_record, TRACK_CAUSE_KEY, NULL);
	if (c->attribute)
		(void)cached_attribute_set(call, c->attribute, NULL);
	if (was_running)
		wait_for_drain(call, c->stop_delay);
	return 0;
}

static int track_check_params(const void *config, struct fault *fault)
{
	const char *name = ((const struct track_config *)config)->attribute;

	if (node_attribute_is_reserved(name))
		return fault_set(
			fault, FAULT_CONFIGURED, -EINVAL,
			"attribute '%s' is reserved: Pacemaker would act on its value; choose another name",
			name);
	if (node_attribute_name_is_valid(name))
		return 0;
	return fault_set(
		fault, FAULT_CONFIGURED, -EINVAL,
		"attribute must consist of at most %d letters, digits, dots, hyphens and underscores",
		NODE_ATTRIBUTE_NAME_LENGTH_MAX);
}

static int track_check_user(struct call *call, const void *config)
{
	const struct track_config *c = config;
	struct script_command script;

	return script_resolve_user_group(c->user, &script, &call->fault);
}

static const struct role_ops track_role_ops = {
	.observation_size = sizeof(struct track_health),
	.observe = track_observe,
	.decide_state = track_decide_state,
	.publish_state = track_publish,
	.ensure_active = track_ensure_active,
	.ensure_standby = track_stop_instance,
	.stop_instance = track_stop_instance,
};

static const struct action track_actions[] = {
	{"start", role_start, .timeout = "20s"},
	{"stop", role_stop, .timeout = "20s"},
	{"monitor", role_monitor, .timeout = "20s", .interval = "2s", .depth = "0"},
	{"reload-agent", role_reload, .timeout = "20s"},
	{"validate-all", .timeout = "20s"},
	{"meta-data", .timeout = "5s"},
	{.name = NULL},
};

const struct agent agent = {
	.name = "track",
	.brief = "a health check script as a node attribute",
	.help = "Runs a command at every monitor and publishes its state as a node attribute, which "
		"location rules use to place other resources. It replaces keepalived's vrrp_script. "
		"Run it as a clone; the monitor interval is the check interval.\n\n"
		"A failed check sets the attribute to 0 and is logged. It does not fail the "
		"resource, so the check continues and the node recovers without a cleanup.",
	.example_params = "script=/bin/true attribute=site-ok",
	.params = track_params,
	.actions = track_actions,
	.config_size = sizeof(struct track_config),
	.role_ops = &track_role_ops,
	.check_config = track_check_params,
	.check_host = track_check_user,
};
