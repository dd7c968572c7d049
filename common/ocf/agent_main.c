// SPDX-License-Identifier: BSD-3-Clause
/*
 * main() of every resource agent: looks up the action, reads the parameters from the environment,
 * runs the action and reports the result.
 */

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

#include "base/line.h"
#include "base/secret.h"
#include "base/version.h"
#include "ocf/agent.h"
#include "ocf/call.h"
#include "ocf/deferred_start.h"
#include "ocf/exit.h"
#include "ocf/params.h"
#include "ocf/readiness.h"
#include "ocf/readiness_findings.h"
#include "ocf/role.h"
#include "ocf/usage.h"

/* Time from the deadline to SIGALRM, which must still arrive before Pacemaker kills the agent. */
#define DEADLINE_ALARM_DELAY_MS 200

/* The rendered metadata, embedded byte for byte (ocf/metadata.S). */
extern const char agent_metadata[];

static char alarm_exit_reason[256];
static volatile sig_atomic_t alarm_exit_code = OCF_ERR_GENERIC;

/*
 * Normal waits end at the deadline. If a system call blocks beyond it, this handler reports an exit
 * reason before Pacemaker kills the agent.
 */
static void on_deadline_alarm(int signal_number)
{
	(void)!write(STDERR_FILENO, alarm_exit_reason, strlen(alarm_exit_reason));
	_exit(alarm_exit_code);
}

static void main_set_alarm(const struct call *call)
{
	const char *prefix = getenv("OCF_EXIT_REASON_PREFIX");
	long long left = deadline_left_ms(&call->deadline) + DEADLINE_ALARM_DELAY_MS;
	struct itimerval timer = {.it_value = {left / 1000, left % 1000 * 1000}};

	(void)STR_CONCAT(alarm_exit_reason,
			 prefix && *prefix ? prefix : "ocf-exit-reason:", call->action,
			 " timed out in a blocked system call\n");
	(void)signal(SIGALRM, on_deadline_alarm);
	(void)setitimer(ITIMER_REAL, &timer, NULL);
}

/*
 * Reopens closed standard streams on /dev/null; otherwise a socket could get their descriptor and
 * receive the agent's messages. Also ignores SIGPIPE, so that a parent that stops reading cannot
 * abort an action. A monitor skips these system calls, because it writes only when it exits.
 */
static void reopen_stdio_ignore_sigpipe(void)
{
	struct pollfd streams[] = {
		{STDIN_FILENO, 0, 0}, {STDOUT_FILENO, 0, 0}, {STDERR_FILENO, 0, 0}};

	(void)poll(streams, ARRAY_SIZE(streams), 0);
	for (size_t i = 0; i < ARRAY_SIZE(streams); i++)
		if (streams[i].revents & POLLNVAL)
			/* gets the lowest free descriptor */
			(void)open("/dev/null", O_RDWR | O_CLOEXEC);
	(void)signal(SIGPIPE, SIG_IGN);
}

static int main_print_metadata(void)
{
	if (fputs(agent_metadata, stdout) == EOF || fflush(stdout))
		return OCF_ERR_GENERIC;
	return OCF_SUCCESS;
}

/* Prints an error about the command line, which may quote control characters. Returns code. */
static int main_usage_error(int code, const struct fault *fault)
{
	(void)fprintf(stderr, "%s: %s\n", agent.name, fault->reason);
	return code;
}

/*
 * Exports one command-line argument to the environment: PARAMETER=VALUE, or an OCF_* or CRM_meta_*
 * variable. Returns 0 on success.
 */
static int setenv_from_argument(const char *argument)
{
	const char *equals = strchr(argument, '=');
	char key[160];
	int length = equals ? (int)(equals - argument) : 0;
	struct fault fault = FAULT_INIT;

	if (length <= 0 || length > 128) {
		(void)fault_set(&fault, FAULT_ARGS, 0, "'%.60s' must have the form PARAMETER=VALUE",
				argument);
		return main_usage_error(-EINVAL, &fault);
	}
	(void)snprintf(key, sizeof(key), "%.*s", length, argument);
	if (!strncmp(key, "OCF_", 4))
		return setenv(key, equals + 1, 1);
	if (strncmp(key, "CRM_meta_", 9) && !params_find(&agent, key)) {
		(void)fault_set(&fault, FAULT_ARGS, 0, "unknown parameter '%s': see %s --help", key,
				agent.name);
		return main_usage_error(-EINVAL, &fault);
	}
	(void)snprintf(key, sizeof(key), "OCF_RESKEY_%.*s", length, argument);
	return setenv(key, equals + 1, 1);
}

static int main_validate(struct call *call)
{
	char text[256];
	int r;

	for (size_t n = 0; params_nth_warning(&agent, params_getenv, NULL, n, text); n++)
		log_line(&call->log, LOG_WARNING, "%s", text);
	if (call->check_level < 10)
		return agent.check_config_files ? agent.check_config_files(call, call->config) :
						  OCF_SUCCESS;
	r = params_check_secret_files(&agent, call->config, &call->fault);
	if (!r)
		r = call_enter_namespace(call, call->config);
	if (!r && agent.check_host)
		r = agent.check_host(call, call->config);
	return r;
}

static void waive_secret_permissions(struct call *call)
{
	struct fault fault = FAULT_INIT;

	if (call->config && params_check_secret_files(&agent, call->config, &fault) == -EPERM)
		log_line(&call->log, LOG_WARNING, "%s", fault.reason);
	secret_waive_permissions();
}

static int main_run_action(struct call *call, const struct action *action)
{
	int r = call_init(call, &agent, action->name);

	if (r)
		return r;
	main_set_alarm(call);
	r = call_load_config(call);
	if (r && !call_tolerates_invalid_params(call))
		return r;
	/* As in role_monitor(): any other result would make Pacemaker stop the resource everywhere. */
	if (call->expects_stopped && !record_get(&call->run_record, "role"))
		alarm_exit_code = OCF_NOT_RUNNING;
	if (!strcmp(action->name, "validate-all"))
		return main_validate(call);
	if (!strcmp(action->name, "stop") || !strcmp(action->name, "demote"))
		waive_secret_permissions(call);
	return action->run(call);
}

/* Unlike Pacemaker's actions, the waiter of a deferred start has no timeout, and nothing reads its result. */
static int main_run_waiter(void)
{
	struct call call;
	int r = call_init(&call, &agent, WAITER_ACTION);

	reopen_stdio_ignore_sigpipe();
	if (!r)
		r = call_load_config(&call);
	if (!r)
		r = role_await_admission(&call);
	r = exit_code_for_result(&call, r);
	exit_reason_print(&call.log, &call.fault, r);
	call_release(&call);
	return r;
}

/* Invalid parameters are a finding, not an error. */
static int main_run_readiness_check(const char *argument)
{
	struct call call;
	int code = OCF_ERR_GENERIC;

	if (!call_init(&call, &agent, READINESS_ACTION)) {
		(void)call_load_config(&call);
		code = readiness_print_findings(&call, argument);
	}
	call_release(&call);
	return code;
}

int main(int argc, char **argv)
{
	const struct action *action;
	struct fault fault = FAULT_INIT;
	struct call call;
	int code;

	if (argc < 2) {
		usage_print(&agent, stderr);
		return OCF_ERR_ARGS;
	}
	if (!strcmp(argv[1], "--help") || !strcmp(argv[1], "-h") || !strcmp(argv[1], "usage")) {
		usage_print(&agent, stdout);
		return OCF_SUCCESS;
	}
	if (!strcmp(argv[1], "--version"))
		return printf("%s %s\n", agent.name, version_text) < 0;
	if (!strcmp(argv[1], "meta-data"))
		return main_print_metadata();
	if (!strcmp(argv[1], WAITER_ACTION) && agent.role_ops && agent.role_ops->obeys_start_gates)
		return main_run_waiter();
	if (!strcmp(argv[1], READINESS_ACTION) && agent.check_readiness)
		return main_run_readiness_check(argv[2]);
	action = agent_find_action(&agent, argv[1]);
	if (!action) {
		(void)fault_set(&fault, FAULT_ARGS, 0, "unknown action '%.60s': see %s --help",
				argv[1], agent.name);
		return main_usage_error(OCF_ERR_UNIMPLEMENTED, &fault);
	}
	for (int i = 2; i < argc; i++)
		if (setenv_from_argument(argv[i]))
			return OCF_ERR_ARGS;
	if (strcmp(action->name, "monitor"))
		reopen_stdio_ignore_sigpipe();
	code = exit_code_for_result(&call, main_run_action(&call, action));
	exit_reason_print(&call.log, &call.fault, code);
	readiness_report_result(&call, code);
	call_release(&call);
	return code;
}
