// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/cli.h"

#include <errno.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "command/query.h"
#include "command/renewal.h"
#include "daemon/control.h"
#include "daemon/handover.h"
#include "daemon/keeper.h"
#include "daemon/pause.h"
#include "ocf/record.h"
#include "rsync/config.h"
#include "rsync/params.h"
#include "rsync/daemon/cli_conflicts.h"

#define CLI_SYNC_MS 86400000LL /* request timeout; the initial synchronization may take hours */
#define CLI_PROGRESS_MS 200
#define CLI_BAR 40 /* width of the progress bar in characters */

/*
 * Daemons of the oldest releases cannot re-execute themselves. Such a daemon is demoted, which
 * brings the other nodes in sync, and restarted. The new one resumes the role without a promotion.
 */
static int cli_restart(const struct local_daemon *daemon, const struct deadline *deadline,
		       struct fault *fault)
{
	AUTO_BUF struct buf status = BUF_INIT, answer = BUF_INIT;
	const struct keeper *keeper = &daemon->keeper;
	int r = control_ask(keeper->socket, "monitor", deadline, &status, fault);
	const bool source = !r && !strncmp(status.data, "source=1 ", 9);

	if (!r && source)
		r = control_ask(keeper->socket, "demote", deadline, &answer, fault);
	if (!r)
		r = renewal_adopt_context(daemon, fault);
	if (!r)
		r = keeper_end(keeper, deadline, fault);
	if (!r && source)
		(void)setenv(HANDOVER_VARIABLE, "sequence=0", 1);
	return r ? r : keeper_ensure(keeper, CLI_PROGRAM, daemon->base, deadline, fault);
}

int cli_renew(const struct local_daemon *daemon, const struct deadline *deadline,
	      struct fault *fault)
{
	AUTO_BUF struct buf request = BUF_INIT, answer = BUF_INIT;
	char program[COMMAND_PATH_MAX] = "";
	int pause = -1, r = command_sibling(CLI_PROGRAM, program);

	buf_addf(&request, "renew %lld %s", deadline_now(), program);
	if (!r)
		r = buf_error(&request);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "cannot prepare the renew request: %s",
				 strerror(-r));
	r = control_ask(daemon->keeper.socket, request.data, deadline, &answer, fault);
	if (r != -EINVAL)
		return r;
	*fault = FAULT_INIT;
	r = pause_begin(daemon->base, deadline, &pause);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r,
				 "cannot lock the daemon for its restart: %s", strerror(-r));
	r = cli_restart(daemon, deadline, fault);
	pause_end(daemon->base, &pause);
	return r;
}

static void cli_bar(unsigned long named, unsigned long expected)
{
	char bar[CLI_BAR + 1];
	size_t done;

	if (!expected) {
		(void)fprintf(stderr, "\r%lu paths", named);
		return;
	}
	if (named > expected)
		named = expected;
	done = named * CLI_BAR / expected;
	memset(bar, '.', CLI_BAR);
	memset(bar, '#', done);
	bar[CLI_BAR] = '\0';
	(void)fprintf(stderr, "\r[%s] %3lu %%  %lu of %lu", bar, named * 100 / expected, named,
		      expected);
}

static void cli_progress(const char *socket)
{
	struct deadline deadline = deadline_in(QUERY_ANSWER_MS);
	AUTO_BUF struct buf answer = BUF_INIT;
	struct fault fault = FAULT_INIT;
	char *end = NULL;
	unsigned long named;

	if (control_ask(socket, "progress", &deadline, &answer, &fault))
		return;
	named = strtoul(answer.data, &end, 10);
	if (named)
		cli_bar(named, strtoul(end, NULL, 10));
}

/* On a terminal a child sends the request and waits, while this process shows the progress. */
static int cli_watch(const struct command_line *line, const struct local_daemon *daemon)
{
	const char *request = line->command->name;
	struct pollfd child = {.events = POLLIN};
	bool shown = false;
	int status = 0;
	pid_t pid;

	if (!isatty(STDERR_FILENO))
		return query_print(line, daemon, request, CLI_SYNC_MS);
	(void)fflush(stdout);
	pid = fork();
	if (pid < 0)
		return query_print(line, daemon, request, CLI_SYNC_MS);
	if (!pid) {
		status = query_print(line, daemon, request, CLI_SYNC_MS);
		(void)fflush(stdout);
		_exit(status);
	}
	child.fd = (int)syscall(SYS_pidfd_open, pid, 0);
	while (child.fd >= 0 && poll(&child, 1, CLI_PROGRESS_MS) == 0) {
		cli_progress(daemon->keeper.socket);
		shown = true;
	}
	if (child.fd >= 0)
		(void)close(child.fd);
	if (shown)
		(void)fputc('\n', stderr);
	if (waitpid(pid, &status, 0) < 0 || !WIFEXITED(status))
		return COMMAND_FAILED;
	return WEXITSTATUS(status);
}

int cli_request(const struct command_line *line)
{
	struct local_daemon daemon;
	const int status = lookup_one(line, line->operands[0], &daemon);

	return status ? status : cli_watch(line, &daemon);
}

static int cli_require_source(const struct local_daemon *daemon, struct fault *fault)
{
	const struct deadline deadline = deadline_in(QUERY_ANSWER_MS);
	AUTO_BUF struct buf status = BUF_INIT;
	const int r = control_ask(daemon->keeper.socket, "monitor", &deadline, &status, fault);

	if (r || !strncmp(status.data, "source=1 ", 9))
		return r;
	return fault_set(
		fault, FAULT_GENERIC, -EINVAL,
		"cannot restore in place on a target: promote this node first, or use --to DIRECTORY and copy the files to the source");
}

static bool cli_is_time(const char *text)
{
	const char *time = text + strspn(text, "0123456789");
	const size_t digits = *time == '-' ? strspn(time + 1, "0123456789") : 0;

	return time - text == 8 &&
	       (!*time || (digits && digits <= 6 && !(digits % 2) && !time[digits + 1]));
}

/* Restores the saved files named by `conflict`, or lists all conflicts if it is NULL. */
static int cli_conflicts(const struct command_line *line, const char *resource,
			 const char *conflict)
{
	const char *to = command_value(line, "to");
	struct cli_selection selection = {.trash = command_flag(line, "trash"),
					  .since = command_value(line, "since"),
					  .name = conflict};
	AUTO_RECORD struct record record = RECORD_INIT;
	AUTO_CONFIG struct rsync_config *config = NULL;
	struct fault fault = FAULT_INIT;
	struct local_daemon daemon;
	int r;

	if (selection.since && !cli_is_time(selection.since))
		return command_usage_error(line,
					   "--since needs a time in UTC as YYYYMMDD[-HH[MM[SS]]]");
	r = lookup_one(line, resource, &daemon);
	if (r)
		return r;
	r = record_load(&record, daemon.base);
	if (!r)
		r = config_read(&record, &config, &fault);
	if (!r && conflict && !to)
		r = cli_require_source(&daemon, &fault);
	if (!r && conflict)
		selection.destination = to ? to : config->directory;
	if (!r)
		r = cli_conflicts_run(config, &selection, &fault);
	return r ? command_fail(line, "%s", *fault.reason ? fault.reason : strerror(-r)) :
		   COMMAND_OK;
}

int cli_list_conflicts(const struct command_line *line)
{
	return cli_conflicts(line, line->operands[0], NULL);
}

int cli_restore(const struct command_line *line)
{
	return cli_conflicts(line, line->operands[1], line->operands[0]);
}
