// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/cli.h"

#include <errno.h>
#include <glob.h>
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
#include "daemon/control.h"
#include "daemon/handover.h"
#include "daemon/keeper.h"
#include "daemon/pause.h"
#include "daemon/renewal.h"
#include "ocf/call.h"
#include "ocf/record.h"
#include "rsync/config.h"
#include "rsync/params.h"
#include "rsync/daemon/cli_conflicts.h"

#define CLI_ANSWER_MS 10000
#define CLI_SYNC_MS 86400000LL /* a first copy may take hours */
#define CLI_PROGRESS_MS 200
#define CLI_BAR 40 /* characters */

/* Exit statuses. */
enum {
	CLI_OK = 0,
	CLI_FAILED = 1,
	CLI_USAGE = 2
};

struct cli_word {
	const char *name, *text;
	bool one; /* for one instance, never for all of them */
};

struct cli_options {
	const char *instance;
	bool json;
	const char *conflict, *to; /* of restore */
};

static const struct cli_word cli_words[] = {
	{"status", "[--json] show role, generation, lag, pending paths and error of each node",
	 false},
	{"sync", "run a full pass and wait for it", true},
	{"allow", "run one full pass without the deletion and conflict limits", true},
	{"accept", "declare the local directory valid although the guard rejects it", true},
	{"rollback", "return to the previous snapshot (mode=snapshot, on the source)", true},
	{"conflicts", "list the local files that were saved as conflicts", true},
	{"restore", "CONFLICT [--to DIRECTORY] move saved files out of the conflict store", true},
};

/*
 * A daemon of the first release can't be renewed at work: the other nodes come into step, and it is ended and
 * started again. The new one takes its role without a promotion.
 */
static int cli_restart(const struct renewal *renewal, const struct renewal_daemon *daemon,
		       const struct deadline *deadline, struct fault *fault)
{
	AUTO_BUF struct buf status = BUF_INIT, answer = BUF_INIT;
	const struct keeper *keeper = &daemon->keeper;
	int r = control_ask(keeper->socket, "monitor", deadline, &status, fault);
	const bool source = !r && !strncmp(status.data, "source=1 ", 9);

	if (!r && source)
		r = control_ask(keeper->socket, "demote", deadline, &answer, fault);
	if (!r)
		r = renewal_resemble(daemon, fault);
	if (!r)
		r = keeper_end(keeper, deadline, fault);
	if (!r && source)
		(void)setenv(HANDOVER_VARIABLE, "sequence=0", 1);
	return r ? r : keeper_ensure(keeper, renewal->program, daemon->base, deadline, fault);
}

/* The daemon runs the installed program in its own process. */
static int cli_renew(const struct renewal *renewal, const struct renewal_daemon *daemon,
		     const struct deadline *deadline, struct fault *fault)
{
	AUTO_BUF struct buf request = BUF_INIT, answer = BUF_INIT;
	char program[512];
	int pause = -1, r = renewal_program(program);

	buf_addf(&request, "renew %lld %s", deadline_now(), program);
	if (!r)
		r = buf_error(&request);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "%s", strerror(-r));
	r = control_ask(daemon->keeper.socket, request.data, deadline, &answer, fault);
	if (r != -EINVAL)
		return r;
	*fault = FAULT_INIT;
	r = pause_begin(daemon->base, deadline, &pause);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "%s", strerror(-r));
	r = cli_restart(renewal, daemon, deadline, fault);
	pause_end(daemon->base, &pause);
	return r;
}

static const struct renewal cli_renewal = {"quorate-rsync", "quorate-rsync", "rsync-",
					   ".state.sock", cli_renew};

static int cli_usage(FILE *to, int status)
{
	(void)fprintf(to, "usage: quorate-rsync COMMAND [INSTANCE]\n");
	for (size_t i = 0; i < ARRAY_SIZE(cli_words); i++)
		(void)fprintf(to, "  %-10s %s\n", cli_words[i].name, cli_words[i].text);
	(void)fprintf(to,
		      "  %-10s replace the running daemon with the installed version\n"
		      "  %-10s show the versions of this command and of the running daemons\n",
		      "renew", "--version");
	(void)fprintf(
		to,
		"INSTANCE is the resource name; it is optional if only one runs on this node.\n");
	return status;
}

static int cli_ask(const char *socket, const char *request, long long milliseconds,
		   struct buf *answer)
{
	struct deadline deadline = deadline_in(milliseconds);
	struct fault fault = FAULT_INIT;
	int r = control_ask(socket, request, &deadline, answer, &fault);

	if (r)
		(void)fprintf(stderr, "quorate-rsync: %s\n",
			      *fault.reason ? fault.reason : strerror(-r));
	return r;
}

/* The name of the instance out of DIRECTORY/rsync-NAME.state.sock. */
static void cli_title(const char *socket)
{
	const char *name = strrchr(socket, '/') + 1 + strlen("rsync-");

	(void)printf("%.*s:\n", (int)strcspn(name, "."), name);
}

static void cli_show(const char *socket, const char *text)
{
	(void)fputs(text, stdout);
	renewal_print(&cli_renewal, socket, stdout);
}

static int cli_status(const glob_t *sockets, bool json)
{
	int status = CLI_OK;

	for (size_t i = 0; i < sockets->gl_pathc; i++) {
		AUTO_BUF struct buf answer = BUF_INIT;

		if (sockets->gl_pathc > 1 && !json)
			cli_title(sockets->gl_pathv[i]);
		if (cli_ask(sockets->gl_pathv[i], json ? "status --json" : "status", CLI_ANSWER_MS,
			    &answer))
			status = CLI_FAILED;
		else if (json)
			renewal_print_json(sockets->gl_pathv[i], answer.data, stdout);
		else
			cli_show(sockets->gl_pathv[i], answer.data);
	}
	return status;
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
	struct deadline deadline = deadline_in(CLI_ANSWER_MS);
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

static int cli_long(const char *socket, const char *request)
{
	AUTO_BUF struct buf answer = BUF_INIT;
	int r = cli_ask(socket, request, CLI_SYNC_MS, &answer);

	(void)fputs(answer.data, stdout);
	return r ? CLI_FAILED : CLI_OK;
}

/* On a terminal a child sends the request and waits, while this process shows the progress. */
static int cli_watch(const char *socket, const char *request)
{
	struct pollfd child = {.events = POLLIN};
	bool shown = false;
	int status = 0;
	pid_t pid;

	if (!isatty(STDERR_FILENO))
		return cli_long(socket, request);
	(void)fflush(stdout);
	pid = fork();
	if (pid < 0)
		return cli_long(socket, request);
	if (!pid) {
		status = cli_long(socket, request);
		(void)fflush(stdout);
		_exit(status);
	}
	child.fd = (int)syscall(SYS_pidfd_open, pid, 0);
	while (child.fd >= 0 && poll(&child, 1, CLI_PROGRESS_MS) == 0) {
		cli_progress(socket);
		shown = true;
	}
	if (child.fd >= 0)
		(void)close(child.fd);
	if (shown)
		(void)fputc('\n', stderr);
	if (waitpid(pid, &status, 0) < 0 || !WIFEXITED(status))
		return CLI_FAILED;
	return WEXITSTATUS(status);
}

static int cli_restore(const char *socket, const struct rsync_config *config,
		       const struct cli_options *options, struct fault *fault)
{
	const struct deadline deadline = deadline_in(CLI_ANSWER_MS);
	AUTO_BUF struct buf status = BUF_INIT;
	const int r = options->to ? 0 : control_ask(socket, "monitor", &deadline, &status, fault);

	if (r)
		return r;
	if (!options->to && strncmp(status.data, "source=1 ", 9) != 0)
		return fault_set(
			fault, FAULT_GENERIC, -EINVAL,
			"cannot restore in place on a target: promote this node first, or use --to DIRECTORY and copy the files to the source");
	return cli_conflicts_restore(config, options->conflict,
				     options->to ? options->to : config->directory, fault);
}

static int cli_conflicts(const char *socket, const struct cli_options *options)
{
	AUTO_FREE char *path = strndup(socket, strlen(socket) - strlen(".sock"));
	AUTO_RECORD struct record record = RECORD_INIT;
	AUTO_CONFIG struct rsync_config *config = NULL;
	struct fault fault = FAULT_INIT;
	int r = path ? record_load(&record, path) : -ENOMEM;

	if (!r)
		r = config_read(&record, &config, &fault);
	if (!r)
		r = options->conflict ? cli_restore(socket, config, options, &fault) :
					cli_conflicts_list(config, &fault);
	if (r)
		(void)fprintf(stderr, "quorate-rsync: %s\n",
			      *fault.reason ? fault.reason : strerror(-r));
	return r ? CLI_FAILED : CLI_OK;
}

/* Parses the arguments after the subcommand. Returns whether they are valid. */
static bool cli_parse(const struct cli_word *word, char **words, struct cli_options *options)
{
	if (!strcmp(word->name, "restore")) {
		if (!*words)
			return false;
		options->conflict = *words++;
		if (*words && !strcmp(*words, "--to")) {
			if (!words[1])
				return false;
			options->to = words[1];
			words += 2;
		}
	} else if (*words && !strcmp(*words, "--json")) {
		options->json = true;
		words++;
	}
	if (*words)
		options->instance = *words++;
	return !*words && !strpbrk(options->instance, "/[?") &&
	       !(options->json && !strcmp(word->name, "conflicts"));
}

static int cli_do(const struct cli_word *word, const glob_t *sockets,
		  const struct cli_options *options)
{
	if (!word->one)
		return cli_status(sockets, options->json);
	if (sockets->gl_pathc > 1) {
		(void)fprintf(stderr,
			      "quorate-rsync: several instances are running; name one of them:\n");
		for (size_t i = 0; i < sockets->gl_pathc; i++)
			cli_title(sockets->gl_pathv[i]);
		return CLI_USAGE;
	}
	if (options->conflict || !strcmp(word->name, "conflicts"))
		return cli_conflicts(sockets->gl_pathv[0], options);
	return cli_watch(sockets->gl_pathv[0], word->name);
}

static const struct cli_word *cli_find(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(cli_words); i++)
		if (!strcmp(cli_words[i].name, name))
			return &cli_words[i];
	return NULL;
}

int cli_run(int argc, char **argv)
{
	const struct cli_word *word = argc > 1 ? cli_find(argv[1]) : NULL;
	struct cli_options options = {.instance = "*"};
	CLEANUP(globfree) glob_t sockets = {.gl_pathc = 0};
	AUTO_BUF struct buf pattern = BUF_INIT;

	if (argc > 1 && (!strcmp(argv[1], "--help") || !strcmp(argv[1], "-h")))
		return cli_usage(stdout, CLI_OK);
	if (argc == 2 && !strcmp(argv[1], "--version"))
		return renewal_show(&cli_renewal, call_run_directory());
	if ((argc == 2 || argc == 3) && !strcmp(argv[1], "renew"))
		return renewal_run(&cli_renewal, call_run_directory(), argv[2]);
	if (!word || !cli_parse(word, argv + 2, &options))
		return cli_usage(stderr, CLI_USAGE);
	buf_addf(&pattern, "%s/rsync-%s.state.sock", call_run_directory(), options.instance);
	if (buf_error(&pattern))
		return CLI_FAILED;
	if (glob(pattern.data, 0, NULL, &sockets)) {
		(void)fprintf(stderr, "quorate-rsync: no such instance runs on this node\n");
		return CLI_FAILED;
	}
	return cli_do(word, &sockets, &options);
}
