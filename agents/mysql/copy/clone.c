// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/copy/clone.h"

#include <errno.h>
#include <pthread.h>
#include <string.h>
#include <time.h>

#include "base/fault.h"
#include "mysql/copy/copy_process.h"
#include "mysql/server/process.h"
#include "mysql/server/rows.h"
#include "mysql/server/sql.h"

#define CLONE_MOST_MS (7LL * 24 * 3600 * 1000)
#define CLONE_ASK_MS 5000
#define CLONE_UNKNOWN_VARIABLE 1193 /* ER_UNKNOWN_SYSTEM_VARIABLE */

struct clone {
	struct context *ctx;
	struct buf statement;
	int result;
};

static void *clone_work(void *data)
{
	struct clone *clone = data;

	clone->result = context_execute(clone->ctx, "%s", clone->statement.data);
	return NULL;
}

/* Builds the CLONE statement. It contains the password: send it only to the local socket. */
static int clone_build_statement(const struct context *ctx, const struct config_node *donor,
				 const char *path, struct buf *text)
{
	buf_adds(text, "CLONE INSTANCE FROM ");
	sql_quote(text, ctx->config->replication_user);
	buf_adds(text, "@");
	sql_quote(text, donor->address);
	buf_addf(text, ":%d IDENTIFIED BY ", donor->port);
	sql_quote(text, ctx->password);
	buf_adds(text, " DATA DIRECTORY = ");
	sql_quote(text, path);
	if (ctx->config->replication_require_ssl)
		buf_adds(text, " REQUIRE SSL");
	return buf_error(text);
}

/*
 * Reports the progress of CLONE, which is read over a second connection because CLONE blocks its
 * own.
 */
static void clone_report_progress(struct copy_process *process, struct context *observer,
				  const char *donor)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	long long counts[2] = {0, 0};

	observer->deadline = deadline_in(CLONE_ASK_MS);
	if (!observer->sql && context_connect(observer, process_find(observer->config)))
		return;
	if (!sql_ask(observer->sql, &observer->deadline, observer->fault, &rows,
		     "SELECT SUM(DATA) AS done, SUM(ESTIMATE) AS total "
		     "FROM performance_schema.clone_progress")) {
		counts[0] = rows_number(&rows, 0, "done", 0);
		counts[1] = rows_number(&rows, 0, "total", 0);
	}
	copy_process_report(process, false, donor, "clone", counts);
}

static int clone_run(struct copy_process *process, struct clone *clone, const char *donor)
{
	struct fault ignored = FAULT_INIT;
	struct context observer = {
		.config = process->config, .call = &process->call, .fault = &ignored};
	struct timespec until;
	pthread_t thread;
	int r = pthread_create(&thread, NULL, clone_work, clone);

	if (r)
		return fault_set(clone->ctx->fault, FAULT_GENERIC, -r,
				 "cannot create the clone thread: %s", strerror(r));
	do {
		clone_report_progress(process, &observer, donor);
		(void)clock_gettime(CLOCK_REALTIME, &until);
		until.tv_sec++;
	} while (pthread_timedjoin_np(thread, NULL, &until) == ETIMEDOUT);
	sql_close(&observer.sql);
	return clone->result;
}

int clone_into(struct copy_process *process, const struct config_node *donor, const char *path)
{
	struct context *ctx = &process->ctx;
	AUTO_BUF struct buf list = BUF_INIT, quoted = BUF_INIT;
	struct clone clone = {.ctx = ctx, .statement = BUF_INIT};
	int r;

	buf_addf(&list, "%s:%d", donor->address, donor->port);
	sql_quote(&quoted, list.data);
	r = buf_error(&quoted) ? -ENOMEM :
				 clone_build_statement(ctx, donor, path, &clone.statement);
	ctx->deadline = deadline_in(CLONE_MOST_MS);
	if (!r)
		r = context_execute(ctx, "SET GLOBAL clone_valid_donor_list=%s", quoted.data);
	if (r && ctx->sql && sql_error(ctx->sql) == CLONE_UNKNOWN_VARIABLE) {
		*ctx->fault = FAULT_INIT;
		r = fault_set(
			ctx->fault, FAULT_ARGS, r,
			"cannot clone: the clone plugin is not loaded; set plugin_load_add=mysql_clone.so on every node");
	}
	if (!r)
		r = clone_run(process, &clone, donor->name);
	explicit_bzero(clone.statement.data, clone.statement.length);
	buf_release(&clone.statement);
	return r;
}
