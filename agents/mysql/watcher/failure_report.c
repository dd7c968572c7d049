// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/failure_report.h"

#include "base/attr.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "daemon/child.h"
#include "host/lockfile.h"
#include "mysql/watcher/environment.h"

#define FAILURE_REPORT_TOOL "/usr/sbin/crm_resource"
#define FAILURE_REPORT_MS 30000

void failure_report_init(struct failure_report *report, struct environment *env)
{
	*report = (struct failure_report){.env = env};
}

static void failure_report_done(int status, bool late, void *data)
{
	struct failure_report *report = data;

	report->child = NULL;
	report->delivered = !late && !status;
	if (late || status)
		log_line(
			&report->env->log, LOG_WARNING,
			"cannot report the failure with %s; the next monitor operation will report it",
			FAILURE_REPORT_TOOL);
}

void failure_report_send(struct failure_report *report, const char *why)
{
	static const struct child_ops ops = {.done = failure_report_done};
	struct environment *env = report->env;
	const char *const argv[] = {
		FAILURE_REPORT_TOOL, "--fail", "--resource", env->resource, "--node",
		env->self,	     NULL};
	const struct child_plan plan = {
		.argv = argv, .milliseconds = FAILURE_REPORT_MS, .ops = &ops, .data = report};
	const struct deadline now = {.at = 0};
	AUTO_CLOSE int lock = -1;
	struct fault fault = FAULT_INIT;

	call_load_record(&env->call);
	if (report->child || !record_get(&env->call.record, "role") ||
	    lockfile_take(env->call.lock_path, &now, &lock))
		return;
	/* crm_resource cannot pass an exit reason, so explain what crm_mon will show. */
	log_line(&env->log, LOG_WARNING,
		 "%s: notifying Pacemaker, which shows it as %s_asyncmon_0, \"Simulated failure\"",
		 why, env->resource);
	if (child_start(env->loop, &plan, &report->child, &fault))
		log_line(&env->log, LOG_WARNING, "%s", fault.reason);
}

void failure_report_close(struct failure_report *report)
{
	if (report->child)
		child_kill(&report->child);
}
