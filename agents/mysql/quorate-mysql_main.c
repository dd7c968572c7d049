// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate-mysql(8): the administrator's command for ocf:quorate:mysql. The same executable runs the watcher
 * ("daemon BASE") and the watcher's child processes.
 */

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "command/dispatch.h"
#include "command/query.h"
#include "command/renewal.h"
#include "mysql/copy/copy_process.h"
#include "mysql/watcher/watcher.h"

#define REINIT_POLL_MS 500
#define REINIT_ANSWER_MS 10000
/* How long to wait for a watcher that is being restarted. */
#define REINIT_RESTART_MS 600000

/*
 * Sends a request to the watcher. It is retried while the watcher is restarting or, in an earlier
 * release, finds the instance lock busy.
 */
static int reinit_query(const char *socket, bool start, struct buf *answer, struct fault *fault)
{
	const struct deadline timeout = deadline_in(REINIT_RESTART_MS);

	for (;;) {
		const struct deadline deadline = deadline_in(REINIT_ANSWER_MS);
		int r;

		buf_clear(answer);
		r = control_ask(socket, start ? "reinit" : "reinit progress", &deadline, answer,
				fault);
		if (!r || r == -EREMOTEIO || (start && r != -EBUSY) || deadline_passed(&timeout))
			return r;
		(void)poll(NULL, 0, REINIT_POLL_MS);
	}
}

static int reinit_follow(const char *socket, struct fault *fault)
{
	AUTO_BUF struct buf first = BUF_INIT, answer = BUF_INIT, shown = BUF_INIT;
	int r = reinit_query(socket, true, &first, fault);

	while (!r && !(r = reinit_query(socket, false, &answer, fault))) {
		const size_t length = strcspn(answer.data, " ");
		const char *stage = answer.data + length + (answer.data[length] == ' ');
		const bool in_sync = !strcmp(stage, REINIT_IN_SYNC);

		if (!strncmp(first.data, answer.data, length) &&
		    (in_sync || !strcmp(stage, REINIT_CATCHING_UP)))
			return fault_set(
				fault, FAULT_GENERIC, -ECANCELED,
				"a failover or a restart cancelled the copy; the data are unchanged");
		if (strcmp(stage, shown.data) != 0) {
			(void)puts(stage);
			(void)fflush(stdout);
			buf_clear(&shown);
			buf_adds(&shown, stage);
		}
		if (in_sync)
			return 0;
		(void)poll(NULL, 0, REINIT_POLL_MS);
	}
	return r;
}

/* Succeeds when the new data are in sync. */
static int run_reinit(const struct command_line *line)
{
	struct fault fault = FAULT_INIT;
	struct local_daemon daemon;
	const int status = lookup_one(line, line->operands[0], &daemon);

	if (status || !reinit_follow(daemon.keeper.socket, &fault))
		return status;
	(void)fprintf(stderr, "quorate-mysql: cannot reinitialize the replica: %s\n", fault.reason);
	return EXIT_FAILURE;
}

static const struct command status_command = {
	.name = "status",
	.operands = "[RESOURCE]",
	.max = 1,
	.summary = "show the role, position and replication lag of every node",
	.options = query_status_options,
	.complete = lookup_complete,
	.run = query_status_run,
};

static const struct command reinit_command = {
	.name = "reinit",
	.operands = "[RESOURCE]",
	.max = 1,
	.summary = "replace the data of this replica with a copy of another node",
	.details =
		"The previous data is kept in DATADIR.before-TIME, or below DATADIR/.quorate if that is a mount point.",
	.complete = lookup_complete,
	.run = run_reinit,
};

static const struct command force_election_command = {
	.name = "force-election",
	.operands = "RESOURCE",
	.min = 1,
	.max = 1,
	.summary = "elect a primary without the missing nodes; may lose commits",
	.details = "Lists what may be lost and reads a confirmation from standard input.",
	.complete = lookup_complete,
	.run = force_election_run,
};

static const struct command *const commands[] = {
	&status_command,
	&reinit_command,
	&force_election_command,
	&renewal_command,
	&(const struct command){
		.name = "daemon", .operands = "BASE", .min = 1, .max = 1, .run = watcher_run},
	&(const struct command){.name = "donate", .run = donor_run},
	&(const struct command){.name = "receive", .run = joiner_run},
	&(const struct command){.name = "request", .run = request_run},
	&(const struct command){.name = "repair", .run = repair_run},
	&(const struct command){.name = "layout", .run = layout_run},
	&(const struct command){.name = "test-storage",
				.operands = "USER DATADIR PREFIXES",
				.min = 3,
				.max = 3,
				.run = health_test_storage},
	&(const struct command){.name = "refresh", .run = refresh_run},
	NULL,
};

static const struct daemon_kind kind = {
	.program = "quorate-mysql",
	.prefix = "mysql-",
	.suffix = ".state",
	.ambiguous_status = COMMAND_USAGE,
	.json_request = "status --json",
	.json_flags = JSON_COMPACT,
};

static const struct command_program program = {
	.name = "quorate-mysql",
	.summary = "Inspect and repair the replication of an ocf:quorate:mysql resource.",
	.options = COMMAND_OPTIONS(LOOKUP_OPTION),
	.commands = commands,
	.kind = &kind,
	.print_versions = query_print_versions,
};

int main(int argc, char **argv)
{
	return dispatch_main(&program, argc, argv);
}
