// SPDX-License-Identifier: BSD-3-Clause
/*
 * main() of every fence agent: selects the agent definition by program name, reads the input, runs
 * the action and reports the result.
 */

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <unistd.h>

#include "base/line.h"
#include "base/version.h"
#include "fence/fence.h"
#include "fence/fence_input.h"
#include "fence/fence_map.h"
#include "ocf/agent.h"
#include "ocf/params.h"

#define STDIN_TIMEOUT_MS 10000
#define STDIN_TTY_TIMEOUT_MS 600000
#define NON_POWER_ACTION_TIMEOUT_MIN_MS 15000 /* below the 20 s that Pacemaker gives a monitor */
#define DISABLED_TIMEOUT_FALLBACK_MS 3600000
#define DEADLINE_ALARM_DELAY_MS (FENCE_DEADLINE_GRACE_MS + 2000)
#define LOGGED_FAILURES_MAX 10
#define ERROR_REPORT_NOT_BEFORE_MS                                                                 \
	3000 /* earlier failures of single requests are often transient */

/* The rendered metadata for all names of the program (fence/fence_metadata.S). */
extern const char fence_metadata[];

static char alarm_exit_reason[128];

static void on_deadline_alarm(int signal_number)
{
	(void)!write(STDERR_FILENO, alarm_exit_reason, strlen(alarm_exit_reason));
	_exit(FENCE_EXIT_FAILED);
}

/* Sets an alarm in case a system call hangs. Normal waits end at the deadline. */
static void main_set_alarm(const struct fence *fence, long long timeout_ms)
{
	long long left = timeout_ms + DEADLINE_ALARM_DELAY_MS;
	struct itimerval timer = {.it_value = {left / 1000, left % 1000 * 1000}};

	(void)snprintf(alarm_exit_reason, sizeof(alarm_exit_reason), "%.20s timed out\n",
		       fence->action);
	(void)signal(SIGALRM, on_deadline_alarm);
	(void)setitimer(ITIMER_REAL, &timer, NULL);
}

static int main_print_metadata(const char *name)
{
	for (const char *at = fence_metadata; *at; at = skip_packed_strings(at, 2))
		if (!strcmp(at, name) && fputs(skip_packed_strings(at, 1), stdout) != EOF &&
		    !fflush(stdout))
			return FENCE_EXIT_OK;
	return FENCE_EXIT_FAILED;
}

static bool main_supports_action(const struct fence *fence)
{
	const char *name;

	for (size_t n = 0; (name = fence_action_name(fence->agent->fence_ops, n)); n++)
		if (!strcmp(name, fence->action))
			return true;
	return false;
}

static const char *supplied_param_value(const struct fence_input *input, const char *name)
{
	return param_supplied_value(name, fence_input_get, input);
}

/* Returns the requested action (the `action` parameter or its alias `option`), or NULL. */
static const char *main_requested_action(const struct fence_input *input)
{
	return supplied_param_value(input, "action") ?: supplied_param_value(input, "option");
}

static void main_set_action(struct fence *fence, const struct fence_input *input, char text[32])
{
	(void)snprintf(text, 32, "%s", main_requested_action(input) ?: "reboot");
	for (char *c = text; *c; c++)
		*c = *c >= 'A' && *c <= 'Z' ? (char)(*c - 'A' + 'a') : *c;
	fence->action = strcmp(text, "meta-data") && strcmp(text, "manpage") ? text : "metadata";
}

static bool main_is_power_action(const char *action)
{
	return word_list_contains("off reboot on diag", " ", action);
}

static bool main_under_pacemaker(void)
{
	const char *service = getenv("PCMK_service");

	return service && !strcmp(service, "pacemaker-fenced");
}

/*
 * Returns whether the agent leaves the timeout to Pacemaker. Under Pacemaker that is the default,
 * because the agent is not told Pacemaker's timeout. disable_timeout=false restores the agent's
 * own limits, and power_timeout that of the power actions. As in the stock agents, 0 is no limit.
 */
static bool main_timeout_is_disabled(const struct fence *fence, const struct fence_input *input)
{
	const bool power_action = main_is_power_action(fence->action);

	if (fence_config(fence)->disable_timeout ||
	    (power_action && !fence_config(fence)->power_timeout))
		return true;
	return main_under_pacemaker() && !supplied_param_value(input, "disable_timeout") &&
	       !(power_action && supplied_param_value(input, "power_timeout"));
}

static long long main_timeout_ms(const struct fence *fence, const struct fence_input *input)
{
	const struct fence_config *c = fence_config(fence);

	if (main_timeout_is_disabled(fence, input))
		return DISABLED_TIMEOUT_FALLBACK_MS;
	if (main_is_power_action(fence->action))
		return c->power_wait + c->power_timeout;
	return MAX(c->login_timeout + c->shell_timeout, NON_POWER_ACTION_TIMEOUT_MIN_MS);
}

static int main_validate(struct fence *fence, const struct fence_input *input)
{
	for (const struct param *p = fence->agent->params; p->name; p++)
		if (p->support == PARAM_IGNORED && fence_input_get(p->name, input))
			log_line(&fence->log, LOG_WARNING, "%s has no effect: %s", p->name,
				 p->alias_or_reason);
	if (params_check_secret_files(fence->agent, fence->config, &fence->fault))
		return FENCE_EXIT_FAILED;
	return FENCE_EXIT_OK;
}

/*
 * Warns about unknown parameters and malformed lines. If no action is given, they are an error: one
 * of them may be a mistyped action, and the default action would reboot the node.
 */
static int main_check_param_names(struct fence *fence, const struct fence_input *input)
{
	const bool requested = main_requested_action(input) != NULL;
	const char *name = fence_input_find_unknown(input, fence->agent, 0);

	if (!requested && name)
		return fault_set(
			&fence->fault, FAULT_ARGS, FENCE_EXIT_FAILED,
			"unknown parameter '%.40s' and no action given: refusing to run the default action, reboot",
			name);
	if (!requested && input->malformed_lineno)
		return fault_set(
			&fence->fault, FAULT_ARGS, FENCE_EXIT_FAILED,
			"line %d is not NAME=VALUE and no action given: refusing to run the default action, reboot",
			input->malformed_lineno);
	for (size_t n = 1; name; name = fence_input_find_unknown(input, fence->agent, n++))
		log_line(&fence->log, LOG_WARNING, "unknown parameter '%.40s' has no effect", name);
	if (input->malformed_lineno)
		log_line(&fence->log, LOG_WARNING, "line %d of the input is not NAME=VALUE",
			 input->malformed_lineno);
	return 0;
}

static int main_run_action(struct fence *fence, const struct fence_input *input,
			   struct fence_map *map)
{
	int r = main_check_param_names(fence, input);

	if (r)
		return r;
	if (!main_supports_action(fence))
		return fault_set(&fence->fault, FAULT_ARGS, FENCE_EXIT_FAILED,
				 "unrecognised action '%.20s'", fence->action);
	if (params_read(fence->agent, fence_input_get, input, &fence->config, &fence->fault))
		return FENCE_EXIT_FAILED;
	params_warn_about_empty_url(fence->agent, fence_input_get, input, &fence->log);
	if (!strcmp(fence->action, "validate-all"))
		return main_validate(fence, input);
	main_set_alarm(fence, fence_config(fence)->delay + fence_config(fence)->priority_delay +
				      main_timeout_ms(fence, input));
	fence->deadline = deadline_in(main_timeout_ms(fence, input));
	fence->power_timeout_is_set = supplied_param_value(input, "power_timeout") &&
				      !main_timeout_is_disabled(fence, input);
	fence->failure_logs_left = main_timeout_is_disabled(fence, input) ? LOGGED_FAILURES_MAX : 0;
	/* Only a node that the action takes down must be verified. */
	if (main_is_power_action(fence->action) && strcmp(fence->action, "on") != 0)
		fence->target_node = supplied_param_value(input, "nodename");
	if (fence->target_node || !strcmp(fence->action, "monitor"))
		fence_map_load(map, fence, input, main_under_pacemaker());
	fence->plug_map = map;
	fence->is_run_by_pacemaker = main_under_pacemaker();
	r = fence_run_action(fence);
	return fflush(stdout) ? FENCE_EXIT_FAILED : r;
}

/* Reports the fault. Pacemaker recognizes a timeout by the words "timed out". */
static void log_and_send_error_to_attrd(struct fence *fence, int code)
{
	if (fence->fault.kind == FAULT_NONE)
		return;
	if (fence->fault.kind == FAULT_TIMEOUT && !strcasestr(fence->fault.reason, "timed out"))
		fault_prepend(&fence->fault, "timed out: ");
	if (!fence->config || !fence_config(fence)->quiet)
		(void)fprintf(stderr, "%s\n", fence->fault.reason);
	log_line_no_stderr(&fence->log, code == FENCE_EXIT_FAILED ? LOG_ERR : LOG_WARNING, "%s",
			   fence->fault.reason);
	if (code == FENCE_EXIT_FAILED)
		fence_publish_error(fence, fence->fault.reason);
}

/* Pacemaker runs list and status to find a device for a node, so their errors prevent fencing too. */
static const char *choose_error_subject_node(const char *action, const struct fence_input *input)
{
	if (!main_under_pacemaker())
		return NULL;
	if (!strcmp(action, "off") || !strcmp(action, "reboot"))
		return fence_input_get("nodename", input);
	return !strcmp(action, "list") || !strcmp(action, "status") ? "*" : NULL;
}

static int main_read_input(struct fence *fence, int argc, char **argv, struct fence_input *input)
{
	const struct deadline deadline =
		deadline_in(isatty(STDIN_FILENO) ? STDIN_TTY_TIMEOUT_MS : STDIN_TIMEOUT_MS);

	if (argc > 1)
		return fence_input_parse_args(input, fence->agent, argc, argv, &fence->fault);
	return fence_input_read(input, STDIN_FILENO, &deadline, &fence->fault);
}

int main(int argc, char **argv)
{
	static const struct rlimit no_core = {0, 0};
	AUTO_FENCE_INPUT struct fence_input input = FENCE_INPUT_INIT;
	AUTO_FENCE_MAP struct fence_map map = FENCE_MAP_INIT;
	struct symlink_agent symlink;
	struct fence fence = {.agent = agent_find_symlink(basename(argv[0] ?: ""), &symlink) ?:
					       &agent};
	int code = FENCE_EXIT_FAILED;
	char action[32];

	(void)setrlimit(RLIMIT_CORE, &no_core);
	(void)signal(SIGPIPE, SIG_IGN);
	log_init(&fence.log, fence.agent->name, NULL);
	if (!main_read_input(&fence, argc, argv, &input)) {
		if (argc > 1 && fence_input_get("help", &input)) {
			fence_usage_print(fence.agent);
			return FENCE_EXIT_OK;
		}
		if (argc > 1 && fence_input_get("version", &input))
			return printf("%s %s\n", fence.agent->name, version_text) < 0;
		main_set_action(&fence, &input, action);
		if (!strcmp(fence.action, "metadata"))
			return main_print_metadata(fence.agent->name);
		fence.error_subject_node = choose_error_subject_node(fence.action, &input);
		fence.error_report_not_before = deadline_in(ERROR_REPORT_NOT_BEFORE_MS);
		code = main_run_action(&fence, &input, &map);
	}
	log_and_send_error_to_attrd(&fence, code);
	params_release(fence.agent, fence.config);
	return code;
}
