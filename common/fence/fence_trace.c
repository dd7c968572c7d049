// SPDX-License-Identifier: BSD-3-Clause
/* A fence agent's diagnostics: the verbose output, debug_file, and errors for the other nodes. */

#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/line.h"
#include "cluster/node_attribute.h"
#include "fence/fence.h"
#include "fence/fence_map.h"
#include "ocf/agent.h"

#define TRACE_LINE_MAX 512 /* maximum line length in bytes */
#define ERROR_REPORT_TIMEOUT_MS 1000
#define MONITOR_REPORT_TIMEOUT_MS 3000

static void trace_append(const char *path, const char *tag, const char *text)
{
	AUTO_CLOSE int fd =
		open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	time_t now = time(NULL);
	struct tm local;
	char when[32];

	if (fd < 0 || !localtime_r(&now, &local))
		return;
	(void)strftime(when, sizeof(when), "%Y-%m-%d %H:%M:%S", &local);
	(void)dprintf(fd, "%s %s: %s\n", when, tag, text);
}

void fence_trace(const struct fence *fence, const char *format, ...)
{
	const struct fence_config *c = fence_config(fence);
	char text[TRACE_LINE_MAX];
	va_list args;

	if (!c->verbose && c->verbose_level <= 0 && !c->debug_file)
		return;
	va_start(args, format);
	(void)vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	line_sanitize(text);
	if (c->verbose || c->verbose_level > 0)
		(void)fprintf(stderr, "%s\n", text);
	if (c->debug_file)
		trace_append(c->debug_file, fence->log.tag, text);
}

void fence_warn(const struct fence *fence, const char *format, ...)
{
	char text[TRACE_LINE_MAX];
	va_list args;

	va_start(args, format);
	(void)vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	line_sanitize(text);
	if (!fence_config(fence)->quiet)
		(void)fprintf(stderr, FENCE_WARNING_PREFIX "%s\n", text);
}

static void publish_monitor_error(const struct fence *fence, const char *error)
{
	const struct deadline deadline = deadline_in(MONITOR_REPORT_TIMEOUT_MS);
	char name[256], value[FAULT_REASON_MAX];

	if (!fence->plug_map || !node_attribute_attrd_pid())
		return;
	(void)snprintf(value, sizeof(value), "%lld %s", (long long)time(NULL), error);
	for (size_t i = 0; i < fence->plug_map->device_count; i++) {
		const struct fence_device *device = &fence->plug_map->devices[i];

		if (!device->is_current_device || !*device->id.data)
			continue;
		(void)STR_CONCAT(name, device->id.data, FENCE_MONITOR_ERROR_SUFFIX);
		(void)node_attribute_set_private(name, value, &deadline);
	}
}

void fence_publish_error(const struct fence *fence, const char *error)
{
	const struct deadline deadline = deadline_in(ERROR_REPORT_TIMEOUT_MS);
	char value[FAULT_REASON_MAX];

	if (fence->is_run_by_pacemaker && !strcmp(fence->action, "monitor"))
		publish_monitor_error(fence, error);
	if (!fence->error_subject_node || !node_attribute_attrd_pid())
		return;
	/* Only a change is logged. The process ID makes a repeated error a new value. */
	(void)snprintf(value, sizeof(value), "v1 %s[%d] %s: %s", fence->agent->name, (int)getpid(),
		       fence->error_subject_node, error);
	(void)node_attribute_set_private("fencing-error", value, &deadline);
}

bool fence_publish_unfenceable(const struct fence *fence, const char *nodes, const char *reason)
{
	const struct deadline deadline = deadline_in(MONITOR_REPORT_TIMEOUT_MS);
	/* libcurl appends a duration, which would change the CIB in every monitor. */
	const char *duration = strstr(reason, " after ") ?: reason + strlen(reason);
	char name[256], value[FAULT_REASON_MAX] = "";
	struct fault ignored = FAULT_INIT;
	bool published = false;

	if (!fence->is_run_by_pacemaker || !node_attribute_attrd_pid())
		return false;
	if (*nodes)
		(void)snprintf(value, sizeof(value), "v1 %s: %.*s", nodes, (int)(duration - reason),
			       reason);
	for (size_t i = 0; i < fence->plug_map->device_count; i++) {
		const struct fence_device *device = &fence->plug_map->devices[i];

		if (!device->is_current_device || !*device->id.data)
			continue;
		(void)STR_CONCAT(name, device->id.data, FENCE_UNFENCEABLE_SUFFIX);
		if (node_attribute_set(name, value, &deadline, &ignored))
			return false;
		published = true;
	}
	return published;
}

void fence_trace_request(const char *line, bool failed, void *data)
{
	struct fence *fence = data;

	fence_trace(fence, "%s", line);
	if (!failed && fence->endpoint_deadline.at_ns)
		fence->deadline = deadline_capped(&fence->endpoint_deadline,
						  fence_config(fence)->shell_timeout);
	if (failed && fence->failure_logs_left) {
		fence->failure_logs_left--;
		log_line_no_stderr(&fence->log, LOG_WARNING, "%s", line);
	}
	if (failed && deadline_passed(&fence->error_report_not_before)) {
		fence->error_report_not_before = deadline_in(LLONG_MAX);
		fence_publish_error(fence, line);
	}
}
