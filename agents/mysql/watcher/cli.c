// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/cli.h"

#include <glob.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "daemon/control.h"
#include "daemon/renewal.h"
#include "mysql/watcher/force_election.h"
#include "mysql/watcher/reinit.h"
#include "ocf/call.h"

#define CLI_ANSWER_MS 10000

/* Exit statuses. */
enum {
	CLI_OK = 0,
	CLI_FAILED = 1,
	CLI_USAGE = 2
};

static const struct renewal cli_renewal = {"quorate-mysql", "quorate-mysql", "mysql-",
					   ".state.sock", NULL};

static int cli_usage(FILE *to, int status)
{
	(void)fputs(
		"usage: quorate-mysql status [--json] [INSTANCE]\n"
		"       quorate-mysql reinit [INSTANCE]\n"
		"       quorate-mysql force-election INSTANCE\n"
		"       quorate-mysql renew [INSTANCE]\n"
		"       quorate-mysql --version\n"
		"\n"
		"  status          show role, position and replication lag of every node\n"
		"  reinit          replace the data of this replica by a copy of another node\n"
		"  force-election  elect a primary without the missing nodes; may lose commits\n"
		"  renew           replace the running watcher after an upgrade\n"
		"  --version       show the installed and the running versions\n"
		"\n"
		"INSTANCE is the name of the resource.\n",
		to);
	return status;
}

static int cli_status(const char *socket, bool json)
{
	const struct deadline deadline = deadline_in(CLI_ANSWER_MS);
	AUTO_BUF struct buf answer = BUF_INIT;
	struct fault fault = FAULT_INIT;

	if (control_ask(socket, json ? "status --json" : "status", &deadline, &answer, &fault)) {
		(void)fprintf(stderr, "quorate-mysql: %s\n", fault.reason);
		return CLI_FAILED;
	}
	if (json) {
		renewal_print_json(socket, answer.data, stdout);
		return CLI_OK;
	}
	(void)fputs(answer.data, stdout);
	renewal_print(&cli_renewal, socket, stdout);
	return CLI_OK;
}

/* Finds the sockets of that instance, or of all (NULL). Returns an exit status. */
static int cli_find(const char *instance, glob_t *sockets)
{
	AUTO_BUF struct buf pattern = BUF_INIT;

	if (instance && (*instance == '-' || strpbrk(instance, "/[?")))
		return cli_usage(stderr, CLI_USAGE);
	buf_addf(&pattern, "%s/mysql-%s.state.sock", call_run_directory(),
		 instance ? instance : "*");
	if (!buf_error(&pattern) && !glob(pattern.data, 0, NULL, sockets))
		return CLI_OK;
	(void)fprintf(stderr, "quorate-mysql: no such instance is running on this node\n");
	return CLI_FAILED;
}

/* Runs a command that changes exactly one instance. */
static int cli_change(const char *command, const char *instance)
{
	CLEANUP(globfree) glob_t sockets = {.gl_pathc = 0};
	const int status = instance && strchr(instance, '*') ? cli_usage(stderr, CLI_USAGE) :
							       cli_find(instance, &sockets);

	if (status)
		return status;
	if (sockets.gl_pathc > 1) {
		(void)fprintf(
			stderr,
			"quorate-mysql: several instances are running on this node: name one\n");
		return CLI_USAGE;
	}
	return strcmp(command, "reinit") ? force_election(instance, sockets.gl_pathv[0]) :
					   reinit_run(sockets.gl_pathv[0]);
}

static int cli_status_command(char **arguments)
{
	CLEANUP(globfree) glob_t sockets = {.gl_pathc = 0};
	const char *instance = NULL;
	bool json = false;
	int status;

	for (; *arguments; arguments++) {
		if (!strcmp(*arguments, "--json"))
			json = true;
		else if (instance)
			return cli_usage(stderr, CLI_USAGE);
		else
			instance = *arguments;
	}
	status = cli_find(instance, &sockets);
	for (size_t i = 0; i < sockets.gl_pathc; i++)
		if (cli_status(sockets.gl_pathv[i], json))
			status = CLI_FAILED;
	return status;
}

int cli_run(int argc, char **argv)
{
	const char *command = argc > 1 ? argv[1] : "";

	if (!strcmp(command, "--help") || !strcmp(command, "-h"))
		return cli_usage(stdout, CLI_OK);
	if (argc == 2 && !strcmp(command, "--version"))
		return renewal_show(&cli_renewal, call_run_directory());
	if (argc <= 3 && !strcmp(command, "renew"))
		return renewal_run(&cli_renewal, call_run_directory(), argv[2]);
	if ((argc <= 3 && !strcmp(command, "reinit")) ||
	    (argc == 3 && !strcmp(command, "force-election")))
		return cli_change(command, argv[2]);
	return strcmp(command, "status") ? cli_usage(stderr, CLI_USAGE) :
					   cli_status_command(argv + 2);
}
