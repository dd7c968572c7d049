// SPDX-License-Identifier: BSD-3-Clause
/* `quorate status`: the cluster on one screen. */

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/fault.h"
#include "cli/problems/inspection.h"
#include "cli/problems/text.h"
#include "cli/status/nagios.h"
#include "cli/status/screen.h"
#include "cli/status/summary.h"
#include "cli/subcommands.h"
#include "command/json_members.h"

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

static int status_print(const struct command_line *line, const struct evidence *evidence,
			const struct problem_list *problems)
{
	const bool json = command_has_option(line, "json");
	const bool colours = isatty(STDOUT_FILENO) && !getenv("NO_COLOR");
	AUTO_JSON json_t *summary = summary_make(evidence, problems);
	AUTO_BUF struct buf text = BUF_INIT;

	if (json) {
		json_dump_and_free(json_incref(summary), JSON_INDENT(2), &text);
	} else {
		const bool has_problem = problems_print(problems, &text);

		screen_print(summary, colours, has_problem, &text);
	}
	if (buf_error(&text))
		return fail_cluster_unreadable("quorate status", strerror(ENOMEM));
	(void)fprintf(stdout, "%s%s",
		      command_has_option(line, "watch") && !json ? "\033[H\033[J" : "", text.data);
	if (fflush(stdout) || ferror(stdout))
		return fail_cluster_unreadable("quorate status", "cannot write to standard output");
	return problem_list_is_healthy(problems) ? CLI_EXIT_OK : CLI_EXIT_PROBLEM;
}

static int status_query_and_print(const struct command_line *line)
{
	AUTO_INSPECTION struct inspection inspection = INSPECTION_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault fault = FAULT_INIT;
	const int r = inspection_run(&inspection, POLLED_INSPECTION_TIMEOUT_MS, &fault);

	if (command_has_option(line, "nagios"))
		return status_write_nagios(
			nagios_print(&inspection.evidence, &inspection.problems, &text), &text);
	if (!r)
		return status_print(line, &inspection.evidence, &inspection.problems);
	(void)problems_print(&inspection.problems, &text);
	(void)fputs(text.data, stderr);
	return CLI_EXIT_CLUSTER_UNREADABLE;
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
	.summary = "show whether the site is serving, its problems, and all resources",
	.help_details = "Exit status with --nagios: 0 healthy, 1 degraded or in maintenance,\n"
			"2 a service is down, 3 unknown.",
	.options = COMMAND_OPTIONS(COMMAND_JSON_OPTION, COMMAND_WATCH_OPTION,
				   {.name = "nagios",
				    .help = "print one line, as a plugin for Icinga or Nagios"}),
	.run = status_run,
};
