/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The source role: watches the directory, collects its changes, announces them to the targets, and serves
 * the files.
 *
 * The directory guard (rsync/state/guard.h) checks the directory before each announcement. If it
 * has been unmounted or replaced by an older copy, the source stops announcing and serving.
 *
 * A deployment may empty or remove the directory and then copy new content there. An empty directory is
 * therefore tolerated for a minute, and its deletions are announced together with the new content. A new,
 * non-empty directory at the same path and on the same mount is adopted.
 */
#pragma once

#include <stddef.h>

#include "rsync/source/dir_watcher.h"

struct changes;
struct daemon_context;
struct fault;
struct reexec_state;
struct inet;
struct source;

struct source_ops {
	/*
	 * Sends the changes to the targets after the debounce time. Returns false if that is not possible
	 * now (no quorum, or a full queue); the source then retries a second later.
	 */
	bool (*announce)(const struct changes *changes, void *data);

	/* A full announcement has turned out to cover changed files. */
	void (*on_scan_found_changes)(void *data);

	/* The server accepts connections. Called after the start and after each restart. */
	void (*on_serving)(void *data);

	/* The server has exited and will be restarted, or the generation file cannot be written. */
	void (*on_failure)(const struct fault *fault, void *data);

	/*
	 * Called when source_status.dir_emptied, .in_deployment or .deployment_done has changed, while a
	 * deployment empties the directory and fills it again.
	 */
	void (*on_deployment_change)(void *data);

	/* The directory was removed, unmounted or replaced. The source has stopped; call source_stop(). */
	void (*on_directory_lost)(const struct fault *fault, void *data);
	/* Returns whether another node could take over from an empty source. NULL means yes. */
	bool (*has_successor)(void *data);
};

struct source_status {
	bool serving;
	bool dir_emptied; /* the directory is empty, and new content is expected */
	/*
	 * a deployment is in progress: from when the directory was emptied or replaced until the
	 * targets have had time to fetch the new content
	 */
	bool in_deployment;
	bool deployment_done; /* the new content is complete, and the targets are comparing it */
	bool scanning_open_files; /* a demotion or its preparation is scanning */
	bool pre_demote_writes_announced; /* all that was written before source_prepare_demotion() has been announced */
	size_t pending_paths; /* paths that are not announced yet */
	struct dir_watcher_status watcher_status;
};

/*
 * Starts the source. Its first announcement, after the scan, makes the targets compare the whole
 * directory. Returns 0, or -errno with the fault set.
 */
int source_start(const struct daemon_context *ctx, const struct inet *address,
		 const struct source_ops *ops, void *data, struct source **ret_source,
		 struct fault *fault);

/*
 * Checks the directory now, and calls on_directory_lost() if it is gone. A lazy unmount causes no event while an rsync
 * still uses it. Accepts NULL.
 */
void source_verify_directory(struct source *source);

/* Applies the configuration after the daemon has reread it. */
void source_reload(struct source *source);

/*
 * Call while the site still runs. Announces the files that are open for writing, makes the targets compare the whole
 * directory, and then tracks the files that are written (rsync/source/write_tracker.h).
 */
void source_prepare_switchover(struct source *source);

/*
 * Call before a demotion. Announces the files that are open for writing. Unless all writes have been tracked since
 * source_prepare_switchover(), that needs a scan, and the targets compare the whole directory.
 */
void source_prepare_demotion(struct source *source);

/* Stops serving and watching the directory before it returns. */
void source_stop(struct source **source);

/* Like source_stop(), but leaves the server running for the daemon's successor (rsyncd_hand_over()). */
void source_hand_over(struct source **source, struct reexec_state *state);
struct source_status source_get_status(const struct source *source); /* zero for NULL */
