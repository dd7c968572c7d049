/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * With source_hooks=yes, decides when the source runs the hooks (rsync/target/hooks.h) for its own changes.
 *
 * They run when the directory has been idle for half a second and no matching file is still being written. After
 * a time without events, such as before a promotion, every hook runs whose pattern matches an existing path.
 *
 * The watcher does not tell who has changed a path. A change during a hook's run may be an edit that the hook has
 * missed, so it causes another run. It may also be the hook's own output, so the number of such runs is limited.
 */
#pragma once

#include <stdint.h>

#include "daemon/loop.h"
#include "rsync/state/changes.h"
#include "rsync/state/entry.h"

struct daemon_context;

struct source_hooks {
	const struct daemon_context *ctx;
	const int *top_dir_fd; /* the source's directory; -1 while there is none */
	uint64_t config_hash;  /* of the hooks in effect; 0: there are none, or they are disabled */
	struct loop_timer start_timer, scan_step_timer;
	struct dir_walk walk;
	struct changes changed_paths; /* the first matching ones since the last run */
	long long waiting_since_s;    /* in monotonic seconds; 0: no hook is waiting */
	bool changed_between_runs;    /* some change is certainly not a hook's */
	unsigned repeated_runs;	      /* consecutive runs for changes during the previous one */
};

void source_hooks_init(struct source_hooks *hooks, const struct daemon_context *ctx,
		       const int *top_dir_fd);

/* Waiting hooks become due, so that they also run if the node is no longer the source. */
void source_hooks_release(struct source_hooks *hooks);

/* Takes the changes that the watcher has just reported. A full set starts a scan. */
void source_hooks_on_changes(struct source_hooks *hooks, const struct changes *changes);

void source_hooks_end_scan(struct source_hooks *hooks); /* call before the directory is closed */

/* Call after a reload. Starts a scan if the hooks have been enabled or changed. */
void source_hooks_reload(struct source_hooks *hooks);
