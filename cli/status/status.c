// SPDX-License-Identifier: BSD-3-Clause
/* `quorate status`: the cluster on one screen. */

#include "cli/status/status.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cib/cib_load.h"
#include "cli/check/findings.h"
#include "cli/daemons.h"
#include "cli/fencing/fencing.h"
#include "cli/status/nagios.h"
#include "cli/status/screen.h"
#include "cli/subcommands.h"
#include "cli/takeover/failover.h"
#include "command/json_members.h"

#define STATUS_TIMEOUT_MS 30000
#define NAGIOS_TIMEOUT_S 40 /* also limits the queries of daemons, which have their own timeouts */
#define WATCH_INTERVAL_MS 2000

/* Writes the plugin's line. Returns the exit status. */
static int status_write_nagios(enum nagios_state state, const struct buf *text)
{
	(void)alarm(0);
	(void)fputs(buf_error(text) ? NAGIOS_UNKNOWN_OUTPUT("out of memory") : text->data, stdout);
	return fflush(stdout) || ferror(stdout) || buf_error(text) ? NAGIOS_UNKNOWN : (int)state;
}

static int status_fail_nagios(const char *reason)
{
	AUTO_BUF struct buf text = BUF_INIT;

	return status_write_nagios(nagios_print_error(reason, &text), &text);
}

static int status_fail(const struct command_line *line, const char *reason)
{
	if (command_has_option(line, "nagios"))
		return status_fail_nagios(reason);
	return fail_cluster_unreadable("quorate status", reason);
}

static int status_print(const struct status_input *input, void *data)
{
	const struct command_line *line = *(const struct command_line **)data;
	const bool json = command_has_option(line, "json");
	const bool colours = isatty(STDOUT_FILENO) && !getenv("NO_COLOR");
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_JSON json_t *summary = summary_make(input);

	if (command_has_option(line, "nagios"))
		return status_write_nagios(nagios_print(input, summary, &text), &text);
	if (json)
		json_dump_and_free(json_incref(summary), JSON_INDENT(2), &text);
	else
		screen_print(summary, colours, &text);
	if (buf_error(&text))
		return status_fail(line, strerror(ENOMEM));
	(void)fprintf(stdout, "%s%s",
		      command_has_option(line, "watch") && !json ? "\033[H\033[J" : "", text.data);
	if (fflush(stdout) || ferror(stdout))
		return status_fail(line, "cannot write to standard output");
	return json_get_bool(summary, "healthy") ? CLI_EXIT_OK : CLI_EXIT_PROBLEM;
}

int status_query(status_consumer *consume, void *data, struct fault *fault)
{
	const struct deadline deadline = deadline_in(STATUS_TIMEOUT_MS);
	AUTO_CLUSTER_STATE struct cluster_state state = CLUSTER_STATE_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_JSON json_t *statuses = json_object();
	struct daemon_statuses daemons = {.by_instance_id = statuses};
	AUTO_JSON json_t *fencing = NULL, *failover = NULL;
	int r = cib_load(NULL, &deadline, fault, &cib, NULL);

	if (!r)
		r = state_read(NULL, &deadline, fault, &state);
	if (r && !fault->kind)
		return fault_set(fault, FAULT_GENERIC, r, "%s", strerror(-r));
	if (r) {
		fault_prepend(fault, "cannot determine the state of the cluster: ");
		return r;
	}
	state_detect_staleness(&state, &deadline);
	fencing_add_device_errors(&state, &deadline);
	fencing = fencing_read_failures(&state, &deadline);
	for (size_t i = 0; i < state.resource_count; i++)
		daemon_statuses_query(&daemons, &state.resources[i], &deadline);
	failover = failover_assess_live(&cib, &state, statuses, &deadline);
	return consume(&(const struct status_input){.state = &state,
						    .cib = &cib,
						    .daemon_statuses = statuses,
						    .fencing_failures = fencing,
						    .use_crmsh = prefers_crm_shell(NULL),
						    .failover = failover,
						    .certificate = certificate_read_validity(
							    SITE_CERTIFICATE_PATH)},
		       data);
}

static int status_query_and_print(const struct command_line *line)
{
	struct fault fault = FAULT_INIT;
	const int r = status_query(status_print, &line, &fault);

	return r < 0 ? status_fail(line, fault.reason) : r;
}

static void on_nagios_timeout(int number)
{
	static const char text[] =
		NAGIOS_UNKNOWN_OUTPUT("timed out while querying the cluster; run quorate status");

	(void)!write(STDOUT_FILENO, text, sizeof(text) - 1);
	_exit(NAGIOS_UNKNOWN);
}

/* Only memory_exhausted() exits while the alarm is set, that is, before the line has been written. */
static void report_nagios_oom_at_exit(void)
{
	if (alarm(0))
		(void)fputs(NAGIOS_UNKNOWN_OUTPUT("out of memory"), stdout);
}

static int status_run(const struct command_line *line)
{
	if (!command_has_option(line, "nagios"))
		return command_show_or_watch(line, WATCH_INTERVAL_MS, CLI_EXIT_USAGE,
					     status_query_and_print);
	if (command_has_option(line, "json") || command_has_option(line, "watch"))
		return status_fail_nagios("--nagios cannot be combined with --json or --watch");
	(void)atexit(report_nagios_oom_at_exit);
	(void)signal(SIGALRM, on_nagios_timeout);
	(void)alarm(NAGIOS_TIMEOUT_S);
	return status_query_and_print(line);
}

/* Parsing has stopped at the error, which may precede the option. */
int status_usage_error(const struct command_line *line, char **argv, const char *reason)
{
	for (; *argv && strcmp(*argv, "--") != 0; argv++) {
		const size_t length = strcspn(*argv, "=");

		/* "--n" also abbreviates an option of another command. */
		if (command_has_option(line, "nagios") ||
		    (length > strlen("--n") && !strncmp(*argv, "--nagios", length)))
			return status_fail_nagios(reason);
	}
	return command_usage_error(line, "%s", reason);
}

const struct command status_command = {
	.name = "status",
	.summary = "show nodes, addresses, load balancers, replication and failures",
	.help_details = "Exit status with --nagios: 0 healthy, 1 degraded or in maintenance,\n"
			"2 a service is down, 3 unknown.",
	.options = COMMAND_OPTIONS(COMMAND_JSON_OPTION, COMMAND_WATCH_OPTION,
				   {.name = "nagios",
				    .help = "print one line, as a plugin for Icinga or Nagios"}),
	.run = status_run,
};
