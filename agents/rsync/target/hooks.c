// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/hooks.h"

#include <stdio.h>
#include <string.h>

#include "base/line.h"
#include "base/log.h"
#include "daemon/child.h"
#include "host/spawn.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/filter.h"
#include "rsync/state/trusted_path.h"

#define HOOK_OUTPUT_MAX 4096 /* bytes kept from the end of a command's output */
#define HOOK_ERROR_LINE_MAX 120

void hooks_release(struct hook_runner *hooks)
{
	child_kill(&hooks->child);
	hook_list_release(&hooks->list);
	buf_release(&hooks->output);
	*hooks->error = '\0';
}

void hooks_mark_due_for_path(struct hook_runner *hooks, const char *path)
{
	for (size_t i = 0; i < hooks->list.count; i++)
		if (!hooks->list.items[i].run_due &&
		    filter_pattern_covers_path(hooks->list.items[i].pattern, path))
			hooks->list.items[i].run_due = true;
}

bool hooks_due_or_running(const struct hook_runner *hooks)
{
	for (size_t i = 0; i < hooks->list.count; i++)
		if (hooks->list.items[i].run_due)
			return true;
	return hooks->child != NULL;
}

static void hooks_on_output(bool errors, const char *bytes, size_t length, void *data)
{
	struct hook_runner *hooks = data;
	struct buf *output = &hooks->output;

	for (size_t i = 0; i < length; i++)
		buf_add(output, bytes[i] ? bytes + i : "\n", 1);
	if (output->length <= HOOK_OUTPUT_MAX)
		return;
	memmove(output->data, output->data + output->length - HOOK_OUTPUT_MAX, HOOK_OUTPUT_MAX);
	output->length = HOOK_OUTPUT_MAX;
	output->data[HOOK_OUTPUT_MAX] = '\0';
}

/* Logs the output, and extracts its last non-blank line, where most programs report why they failed. */
static void hooks_log_output(struct hook_runner *hooks, int level, char cause[HOOK_ERROR_LINE_MAX])
{
	char *rest = hooks->output.length ? hooks->output.data : NULL;

	for (char *line; (line = strsep(&rest, "\n"));) {
		line_sanitize(line);
		if (!*line)
			continue;
		log_line(hooks->ctx->log, level, "hook: %s", line);
		(void)snprintf(cause, HOOK_ERROR_LINE_MAX, "%s", line);
	}
	buf_clear(&hooks->output);
}

static void hooks_run_next(struct hook_runner *hooks);

static void hooks_on_exit(int status, bool timed_out, void *data)
{
	struct hook_runner *hooks = data;
	struct hook *hook = &hooks->list.items[hooks->running_index++];
	char cause[HOOK_ERROR_LINE_MAX] = "";

	hooks->child = NULL;
	hooks_log_output(hooks, timed_out || status ? LOG_WARNING : LOG_INFO, cause);
	*hook->error = '\0';
	/* The cause comes first, since Pacemaker truncates long exit reasons. */
	if (timed_out)
		(void)snprintf(hook->error, sizeof(hook->error),
			       "a hook took more than %lld ms and was killed: %s",
			       hooks->ctx->config->hook_timeout, hook->command);
	else if (status)
		(void)snprintf(hook->error, sizeof(hook->error),
			       "%s%sa hook failed with status %d: %s", cause, *cause ? "; " : "",
			       spawn_exit_code(status), hook->command);
	line_sanitize(hook->error);
	if (timed_out || status)
		log_line(hooks->ctx->log, LOG_WARNING, "%s", hook->error);
	hooks_run_next(hooks);
}

static void hooks_spawn_current(struct hook_runner *hooks)
{
	static const struct child_ops ops = {.on_output = hooks_on_output,
					     .on_exited = hooks_on_exit};
	struct hook *hook = &hooks->list.items[hooks->running_index];
	const char *const argv[] = {"/bin/sh", "-c", hook->command, NULL};
	char directory[32];
	const struct child_options plan = {.argv = argv,
					   .working_dir = directory,
					   .timeout_ms = hooks->ctx->config->hook_timeout,
					   .ops = &ops,
					   .data = hooks};
	struct fault fault = FAULT_INIT;
	AUTO_CLOSE int top_fd = -1;
	const int r = trusted_path_open(hooks->ctx->config->directory, &top_fd, &fault);

	(void)snprintf(directory, sizeof(directory), "/proc/self/fd/%d", top_fd);
	if (r || child_start(hooks->ctx->loop, &plan, &hooks->child, &fault)) {
		(void)snprintf(hook->error, sizeof(hook->error), "hook: %s", fault.reason);
		log_line(hooks->ctx->log, LOG_WARNING, "%s", hook->error);
	}
}

/* Starts the next hook that is due. One that became due after its turn runs in another round. */
static void hooks_run_next(struct hook_runner *hooks)
{
	for (size_t i = 0; i < hooks->list.count && !hooks->child; i++) {
		hooks->running_index %= hooks->list.count;
		if (hooks->list.items[hooks->running_index].run_due) {
			hooks->list.items[hooks->running_index].run_due = false;
			hooks_spawn_current(hooks);
		}
		hooks->running_index += !hooks->child;
	}
	*hooks->error = '\0';
	for (size_t i = 0; i < hooks->list.count && !*hooks->error; i++)
		memcpy(hooks->error, hooks->list.items[i].error, sizeof(hooks->error));
}

void hooks_run_due(const struct daemon_context *ctx)
{
	struct hook_runner *hooks = ctx->hooks;

	if (hooks->child)
		return;
	hooks->ctx = ctx;
	hooks->running_index = 0;
	buf_release(&hooks->output);
	hooks_run_next(hooks);
}
