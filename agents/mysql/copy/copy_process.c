// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/copy/copy_process.h"

#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "host/launch.h"
#include "mysql/copy/staging.h"
#include "mysql/server/process.h"
#include "ocf/agent.h"

#define COPY_PROCESS_STEP_MS 20000 /* timeout of one exchange with a server */
#define COPY_PROCESS_REPORT_NS 1000000000LL

/* Reads the replication password from the first line of stdin. */
static int copy_process_read_secret(struct context *ctx)
{
	size_t length = 0;
	ssize_t n;

	while ((n = read(STDIN_FILENO, ctx->password + length,
			 sizeof(ctx->password) - 1 - length)) > 0)
		length += (size_t)n;
	ctx->password[length] = '\0';
	ctx->password[strcspn(ctx->password, "\r\n")] = '\0';
	return n < 0 ? -errno : 0;
}

int copy_process_open(struct copy_process *process)
{
	const struct rlimit none = {0, 0};
	int r;

	*process = (struct copy_process){.reported = 0};
	(void)setrlimit(RLIMIT_CORE, &none);
	(void)signal(SIGPIPE, SIG_IGN);
	(void)setvbuf(stdout, NULL, _IOLBF, 0);
	r = call_init(&process->call, &agent, "daemon");
	if (!r)
		r = call_load(&process->call);
	if (r)
		return r;
	process->config = process->call.config;
	process->call.deadline = deadline_in(COPY_PROCESS_STEP_MS);
	r = context_open(&process->ctx, &process->call, process->config);
	return r ? r : copy_process_read_secret(&process->ctx);
}

static void copy_process_close(struct copy_process *process)
{
	context_close(&process->ctx);
	call_release(&process->call);
}

int copy_process_check(struct context *ctx, const struct dialect *dialect)
{
	const bool backup = ctx->config->resync == RESYNC_BACKUP;
	AUTO_STAGING struct staging staging = STAGING_INIT;
	int r;

	if (backup != (dialect->gtid == GTID_MARIADB))
		return fault_set(ctx->fault, FAULT_ARGS, -EINVAL,
				 "resync must be backup for MariaDB, clone for MySQL");
	if (backup && (access(COPY_PROCESS_BACKUP, X_OK) || access(COPY_PROCESS_UNPACK, X_OK)))
		return fault_set(ctx->fault, FAULT_INSTALLED, -ENOENT,
				 "resync=backup requires the package mariadb-backup");
	r = staging_open(&staging, ctx->call, ctx->config);
	return r ? r : staging_check(&staging);
}

int copy_process_connect(struct copy_process *process)
{
	struct context *ctx = &process->ctx;
	const pid_t server = process_find(process->config);
	int r;

	ctx->deadline = deadline_in(COPY_PROCESS_STEP_MS);
	if (!server)
		return fault_set(ctx->fault, FAULT_GENERIC, -ESRCH,
				 "cannot make a full copy: the database server is not running");
	r = context_connect(ctx, server);
	return r ? r : context_observe(ctx);
}

void copy_process_report(struct copy_process *process, bool now, const char *peer,
			 const char *phase, const long long counts[2])
{
	const long long moment = deadline_now();

	if (!now && moment - process->reported < COPY_PROCESS_REPORT_NS)
		return;
	process->reported = moment;
	(void)printf("at %s %s %lld %lld\n", peer, phase, counts[0], counts[1]);
}

int copy_process_end(struct copy_process *process, int r)
{
	if (r)
		(void)printf("failed %s\n",
			     process->call.fault.kind ? process->call.fault.reason : strerror(-r));
	copy_process_close(process);
	return r ? EXIT_FAILURE : EXIT_SUCCESS;
}

int layout_run(void)
{
	AUTO_STAGING struct staging staging = STAGING_INIT;
	struct copy_process process;
	int r = copy_process_open(&process);

	if (!r)
		r = staging_open(&staging, &process.call, process.config);
	return copy_process_end(&process, r ? r : staging_check(&staging));
}

int copy_process_parse_status(const char *line, struct copy_status *ret_status)
{
	int end = 0;

	if (sscanf(line, "at %63s %31s %18lld %18lld%n", ret_status->peer, ret_status->phase,
		   &ret_status->done, &ret_status->total, &end) != 4 ||
	    line[end] || ret_status->done < 0 || ret_status->total < 0)
		return -EINVAL;
	return 0;
}

int copy_process_parse_request(const char *text, struct copy_request *ret_request)
{
	int end = 0;

	if (sscanf(text, "backup %199s %63s%n", ret_request->resource, ret_request->node, &end) !=
		    2 ||
	    text[end])
		return -EINVAL;
	return 0;
}

#define WORKER_TAIL 4096 /* bytes at the end of stderr that are searched for an error message */

static void worker_close(int *fd)
{
	attr_close(fd);
	*fd = -1;
}

/* Makes the pipe: one end for the program, the other for this process. */
static int worker_pipe(enum worker_stream stream, struct worker *w, struct launch *launch)
{
	int ends[2] = {-1, -1};

	if (stream == WORKER_NONE)
		return 0;
	if (pipe2(ends, O_CLOEXEC) < 0)
		return -errno;
	if (stream == WORKER_READS) {
		launch->input = ends[0];
		w->input = ends[1];
	} else {
		launch->output = ends[1];
		w->output = ends[0];
	}
	return 0;
}

int worker_start(struct worker *worker, const char *const argv[], enum worker_stream stream,
		 const struct passwd *user, struct fault *fault)
{
	struct launch launch = LAUNCH_INIT;
	int r;

	*worker = WORKER_INIT;
	worker->name = argv[0];
	worker->errors = memfd_create("errors", MFD_CLOEXEC);
	r = worker->errors < 0 ? -errno : worker_pipe(stream, worker, &launch);
	launch.argv = argv;
	launch.errors = worker->errors;
	launch.mortal = true;
	if (user) {
		launch.user = user->pw_uid;
		launch.group = user->pw_gid;
	}
	if (!r)
		r = launch_start(&launch, &worker->pid, &worker->process);
	worker_close(&launch.input);
	worker_close(&launch.output);
	return r ? fault_set(fault, r == -ENOENT ? FAULT_INSTALLED : FAULT_GENERIC, r, "%s: %s",
			     argv[0], strerror(-r)) :
		   0;
}

/* Returns the first line at the end of stderr that mentions an error, or else the last line. */
static const char *worker_error_line(const struct worker *w, char tail[WORKER_TAIL + 1])
{
	const char *found = "failed without an error message";
	struct stat st;
	ssize_t n = 0;
	char *rest = tail, *line;

	if (!fstat(w->errors, &st))
		n = pread(w->errors, tail, WORKER_TAIL,
			  st.st_size > WORKER_TAIL ? st.st_size - WORKER_TAIL : 0);
	tail[n < 0 ? 0 : n] = '\0';
	while ((line = strsep(&rest, "\n"))) {
		if (strcasestr(line, "error") || strstr(line, "No space"))
			return line;
		if (*line)
			found = line;
	}
	return found;
}

int worker_finish(struct worker *worker, struct fault *fault)
{
	char tail[WORKER_TAIL + 1];
	int status = 0;
	pid_t ended;

	worker_close(&worker->input);
	worker_close(&worker->output);
	do
		ended = waitpid(worker->pid, &status, 0);
	while (ended < 0 && errno == EINTR);
	worker->pid = 0;
	if (ended > 0 && WIFEXITED(status) && !WEXITSTATUS(status))
		return 0;
	if (WIFSIGNALED(status))
		return fault_set(fault, FAULT_GENERIC, -EIO, "%s was killed by signal %d",
				 worker->name, WTERMSIG(status));
	return fault_set(fault, FAULT_GENERIC, -EIO, "%s: %.180s", worker->name,
			 worker_error_line(worker, tail));
}

void worker_release(struct worker *worker)
{
	if (worker->pid > 0) {
		(void)kill(-worker->pid, SIGKILL);
		(void)waitpid(worker->pid, NULL, 0);
		worker->pid = 0;
	}
	worker_close(&worker->process);
	worker_close(&worker->input);
	worker_close(&worker->output);
	worker_close(&worker->errors);
}
