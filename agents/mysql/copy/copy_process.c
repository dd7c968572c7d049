// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/copy/copy_process.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/fault.h"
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
