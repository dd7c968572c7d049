// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/hooks.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/line.h"
#include "base/log.h"
#include "daemon/child.h"
#include "rsync/state/filter.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/hook_list.h"

#define HOOK_OUTPUT_MAX 4096 /* bytes kept from the end of a command's output */
#define HOOK_CAUSE_MAX 120   /* maximum length of the cause in an error message */

struct hooks {
	struct hook_list list;
	bool *noted; /* per hook: a changed path has matched */
	long long milliseconds;
	size_t at; /* index of the running hook */
	struct child *child;
	struct buf output;
	struct loop *loop;
	char directory[PATH_MAX];
	const struct log *log;
	unsigned long runs, failures;
	char error[FAULT_REASON_MAX + 16];
};

int hooks_parse(const char *text, long long milliseconds, struct hooks **ret_hooks,
		struct fault *fault)
{
	AUTO_HOOKS struct hooks *hooks = calloc(1, sizeof(*hooks));
	int r = hooks ? 0 : -ENOMEM;

	if (r)
		return r;
	hooks->output = BUF_INIT;
	hooks->milliseconds = milliseconds;
	r = hook_list_read(text, &hooks->list, fault);
	if (r)
		return r;
	hooks->noted = calloc(hooks->list.count + 1, sizeof(*hooks->noted));
	if (!hooks->noted)
		return -ENOMEM;
	*ret_hooks = TAKE(hooks);
	return 0;
}

void hooks_free(struct hooks **hooks)
{
	struct hooks *h = *hooks;

	if (!h)
		return;
	child_kill(&h->child);
	hook_list_release(&h->list);
	buf_release(&h->output);
	free(h->noted);
	free(h);
	*hooks = NULL;
}

void hooks_note(struct hooks *hooks, const char *path)
{
	for (size_t i = 0; i < hooks->list.count; i++)
		if (!hooks->noted[i] && filter_matches(hooks->list.items[i].pattern, path))
			hooks->noted[i] = true;
}

bool hooks_due(const struct hooks *hooks)
{
	for (size_t i = 0; i < hooks->list.count; i++)
		if (hooks->noted[i])
			return true;
	return hooks->child != NULL;
}

static void hooks_output(bool errors, const char *bytes, size_t length, void *data)
{
	struct hooks *hooks = data;
	struct buf *output = &hooks->output;

	buf_add(output, bytes, length);
	if (output->length <= HOOK_OUTPUT_MAX)
		return;
	memmove(output->data, output->data + output->length - HOOK_OUTPUT_MAX, HOOK_OUTPUT_MAX);
	output->length = HOOK_OUTPUT_MAX;
	output->data[HOOK_OUTPUT_MAX] = '\0';
}

static void hooks_log_output(struct hooks *hooks, int level)
{
	char *line = hooks->output.data;

	for (size_t left = hooks->output.length; left;) {
		size_t length = strcspn(line, "\n");

		if (length) {
			line[length] = '\0';
			line_clean(line);
			log_line(hooks->log, level, "hook: %s", line);
		}
		if (length >= left)
			break;
		line += length + 1;
		left -= length + 1;
	}
	buf_clear(&hooks->output);
}

/* Extracts the last non-blank line of the output, where most programs report why they failed. */
static void hooks_last_line(const struct hooks *hooks, char *line, size_t size)
{
	const char *text = hooks->output.data;
	size_t end = hooks->output.length, start;

	while (end && strchr(" \t\r\n", text[end - 1]))
		end--;
	for (start = end; start && text[start - 1] != '\n';)
		start--;
	(void)snprintf(line, size, "%.*s", (int)(end - start), text + start);
}

static void hooks_next(struct hooks *hooks);

static void hooks_done(int status, bool late, void *data)
{
	struct hooks *hooks = data;
	const char *command = hooks->list.items[hooks->at++].command;
	char cause[HOOK_CAUSE_MAX];

	hooks->child = NULL;
	hooks->runs++;
	hooks_last_line(hooks, cause, sizeof(cause));
	hooks_log_output(hooks, late || status ? LOG_WARNING : LOG_INFO);
	*hooks->error = '\0';
	/* The cause comes first, since Pacemaker truncates long exit reasons. */
	if (late)
		(void)snprintf(hooks->error, sizeof(hooks->error),
			       "a hook took more than %lld ms and was killed: %s",
			       hooks->milliseconds, command);
	else if (status)
		(void)snprintf(hooks->error, sizeof(hooks->error),
			       "%s%sa hook failed with status %d: %s", cause, *cause ? "; " : "",
			       WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status),
			       command);
	line_clean(hooks->error);
	hooks->failures += late || status;
	if (late || status)
		log_line(hooks->log, LOG_WARNING, "%s", hooks->error);
	hooks_next(hooks);
}

static void hooks_start(struct hooks *hooks)
{
	static const struct child_ops ops = {.output = hooks_output, .done = hooks_done};
	const char *const argv[] = {"/bin/sh", "-c", hooks->list.items[hooks->at].command, NULL};
	char directory[32];
	const struct child_plan plan = {.argv = argv,
					.directory = directory,
					.milliseconds = hooks->milliseconds,
					.ops = &ops,
					.data = hooks};
	struct fault fault = FAULT_INIT;
	AUTO_CLOSE int top = -1;
	int r = trusted_path_open(hooks->directory, &top, &fault);

	(void)snprintf(directory, sizeof(directory), "/proc/self/fd/%d", top);
	if (!r)
		r = child_start(hooks->loop, &plan, &hooks->child, &fault);
	if (r) {
		hooks->failures++;
		(void)snprintf(hooks->error, sizeof(hooks->error), "hook: %s", fault.reason);
		log_line(hooks->log, LOG_WARNING, "%s", hooks->error);
	}
}

/* Starts the next hook that is due. One that became due after its turn runs in another round. */
static void hooks_next(struct hooks *hooks)
{
	for (size_t i = 0; i < hooks->list.count && !hooks->child; i++) {
		hooks->at %= hooks->list.count;
		if (hooks->noted[hooks->at]) {
			hooks->noted[hooks->at] = false;
			hooks_start(hooks);
		}
		hooks->at += !hooks->child;
	}
}

void hooks_run(struct hooks *hooks, struct loop *loop, const char *directory, const struct log *log)
{
	if (hooks->child)
		return;
	hooks->loop = loop;
	(void)snprintf(hooks->directory, sizeof(hooks->directory), "%s", directory);
	hooks->log = log;
	hooks->at = 0;
	hooks_next(hooks);
}

void hooks_describe(const struct hooks *hooks, unsigned long *ret_runs, unsigned long *ret_failures,
		    const char **ret_error)
{
	*ret_runs = hooks->runs;
	*ret_failures = hooks->failures;
	*ret_error = hooks->error;
}
