/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Runs commands after paths have changed: "*.conf => make -C conf.d; ...".
 *
 * A pass notes each path that it changes. Every hook whose pattern (rsync/state/filter.h) matches one of
 * them runs once after the pass. Hooks run one at a time, in the configured order, with /bin/sh -c in the
 * replicated directory. Paths noted meanwhile apply to the next round. A hook that fails or times out is
 * reported until it succeeds, and runs again when another path matches.
 *
 * A hook is listed in a file from before a matching path changes until its command has succeeded, since no
 * later pass would find that change again. After a restart, the listed hooks are due.
 */
#pragma once

#include <limits.h>
#include <stdint.h>

#include "base/buf.h"
#include "rsync/config.h"

#define HOOKS_IDLE_DELAY_MS 500 /* idle time that ends a burst of changes */
#define HOOKS_DELAY_MAX_S 10	/* the hooks then start although the burst continues */

/* Zero is the initial value. The owner fills `list`, and may set `on_idle`. */
struct hook_runner {
	struct hook_list list;
	char unfinished_path[PATH_MAX]; /* the file of unfinished hooks, or "" to keep none */
	size_t running_index;		/* in `list` */
	struct child *child;
	int64_t last_exit_ns; /* FILE_TIME_CLOCK when the last hook ended; 0: none has */
	struct buf output;
	const struct daemon_context *ctx;
	void (*on_idle)(void *data); /* the last hook of a round has ended */
	void *callback_data;
};

void hooks_release(struct hook_runner *hooks); /* kills the running hook */

/* Makes the hooks due that the file lists. Call it after `list` or `unfinished_path` has changed. */
void hooks_load_unfinished(struct hook_runner *hooks);

/*
 * Call before a path may change, and hooks_mark_due_for_path() if it has. Returns whether a hook matches the path.
 * `hooks` may be NULL.
 */
bool hooks_expect_change(struct hook_runner *hooks, const char *path);
bool hooks_all_expect_change(const struct hook_runner *hooks);

/* For the source, which learns of a change afterwards: makes every hook due that expects one. */
void hooks_mark_expected_due(struct hook_runner *hooks);

/* Call after a pass. Removes the hooks from the file whose paths have not changed after all. */
void hooks_end_pass(struct hook_runner *hooks);

void hooks_mark_due_for_path(struct hook_runner *hooks, const char *path);
/* true from a matching hooks_mark_due_for_path() until the hooks have ended */
bool hooks_due_or_running(const struct hook_runner *hooks);

/* Returns the error of the first hook whose last run failed, or "". */
const char *hooks_first_error(const struct hook_runner *hooks);

/* Runs the hooks that are due. If hooks are already running, the due ones run after them. */
void hooks_run_due(const struct daemon_context *ctx);
