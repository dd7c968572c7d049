// SPDX-License-Identifier: BSD-3-Clause

#include "daemon/child.h"
#include "host/lockfile.h"
#include "mysql/watcher/private.h"

#define FAILURE_REPORT_TOOL "/usr/sbin/crm_resource"
#define FAILURE_REPORT_MS 30000

static void failure_report_done(int status, bool timed_out, void *data)
{
	struct watcher *w = data;

	w->failure.child = NULL;
	w->failure.delivered = !timed_out && !status;
	if (!w->failure.delivered)
		log_line(
			&w->log, LOG_WARNING,
			"cannot report the failure with %s; the next monitor operation will report it",
			FAILURE_REPORT_TOOL);
}

void failure_report_send(struct watcher *w, const char *why)
{
	static const struct child_ops ops = {.done = failure_report_done};
	const char *const argv[] = {
		FAILURE_REPORT_TOOL, "--fail", "--resource", w->resource, "--node", w->self, NULL};
	const struct child_plan plan = {
		.argv = argv, .milliseconds = FAILURE_REPORT_MS, .ops = &ops, .data = w};
	const struct deadline now = {.at = 0};
	AUTO_CLOSE int lock = -1;
	struct fault fault = FAULT_INIT;

	refresh_cancel(w);
	if (w->refresh.child) {
		w->failure.pending = why;
		return;
	}
	call_load_record(&w->call);
	if (w->failure.child || !record_get(&w->call.record, "role") ||
	    lockfile_take(w->call.lock_path, &now, &lock))
		return;
	/* crm_resource cannot pass an exit reason, so explain what crm_mon will show. */
	log_line(&w->log, LOG_WARNING,
		 "%s: notifying Pacemaker, which shows it as %s_asyncmon_0, \"Simulated failure\"",
		 why, w->resource);
	if (child_start(w->loop, &plan, &w->failure.child, &fault))
		log_line(&w->log, LOG_WARNING, "%s", fault.reason);
}
