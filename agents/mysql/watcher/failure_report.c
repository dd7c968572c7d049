// SPDX-License-Identifier: BSD-3-Clause

#include <stdio.h>
#include <string.h>

#include "base/num.h"
#include "daemon/child.h"
#include "host/lockfile.h"
#include "mysql/watcher/private.h"
#include "mysql/watcher_client.h"

#define FAILURE_REPORT_TOOL "/usr/sbin/crm_resource"
#define FAILURE_REPORT_MS 30000

static void failure_report_done(int status, bool timed_out, void *data)
{
	struct watcher *w = data;

	w->failure.child = NULL;
	if (timed_out || status)
		log_line(
			&w->log, LOG_WARNING,
			"cannot report the failure with %s; the next monitor operation will report it",
			FAILURE_REPORT_TOOL);
}

static void failure_report_read_count(bool errors, const char *bytes, size_t length, void *data)
{
	AUTO_FREE char *text = errors ? NULL : strndup(bytes, length);

	if (text)
		((struct watcher *)data)->failure.count = watcher_client_parse_fail_count(text);
}

static void failure_report_keep_count(int status, bool timed_out, void *data)
{
	struct watcher *w = data;
	char text[24];

	w->failure.query = NULL;
	if (!timed_out && w->failure.count >= 0)
		(void)call_keep(&w->call, RECORD_FAIL_COUNT,
				num_text((unsigned long long)w->failure.count, text));
}

/*
 * Records the fail count for watcher_client_correct_fail_count(). The query runs in parallel with the
 * report, which must not be delayed. If it loses that race, the count is only corrected less.
 */
static void failure_report_query_count(struct watcher *w)
{
	static const struct child_ops ops = {.output = failure_report_read_count,
					     .done = failure_report_keep_count};
	char name[sizeof(w->resource) + 32];
	const char *const argv[] = {WATCHER_CLIENT_ATTRD, "-n", name, "-Q", "-N", w->self, NULL};
	const struct child_plan plan = {
		.argv = argv, .milliseconds = FAILURE_REPORT_MS, .ops = &ops, .data = w};
	struct fault ignored = FAULT_INIT;

	(void)snprintf(name, sizeof(name), WATCHER_CLIENT_FAIL_COUNT, (int)strlen(w->resource),
		       w->resource);
	w->failure.count = 0; /* a missing attribute prints nothing */
	if (!w->failure.query)
		(void)child_start(w->loop, &plan, &w->failure.query, &ignored);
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
	    context_is_repairing(&w->call) || lockfile_take(w->call.lock_path, &now, &lock))
		return;
	/* crm_resource cannot pass an exit reason, so explain what crm_mon will show. */
	log_line(&w->log, LOG_WARNING,
		 "%s: notifying Pacemaker, which shows it as %s_asyncmon_0, \"Simulated failure\"",
		 why, w->resource);
	failure_report_query_count(w);
	if (child_start(w->loop, &plan, &w->failure.child, &fault))
		log_line(&w->log, LOG_WARNING, "%s", fault.reason);
}
