/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fetches freshly announced files while a long pass runs, so that an upload does not wait for an import, a release
 * or a comparison.
 *
 * This only accelerates. It installs files and their parent directories, and leaves links, deletions and changes
 * of type alone. Its paths stay pending, so a regular pass verifies them, and only that advances the position.
 * It overwrites a file only while the copy lacks no earlier change, since an edit may depend on that: a page on its
 * assets, or a new log on the renamed old one. It runs only during one regular pass, and so cannot overwrite
 * what a later one has installed.
 *
 * mode=snapshot does not use this, since a snapshot appears only when it is complete.
 */
#pragma once

#include <stdint.h>

#include "daemon/loop.h"
#include "rsync/state/changes.h"
#include "rsync/target/pass.h"

struct sync_message;

#define FRESH_FILES_ROUND_PATHS_MAX 128

struct fresh_files {
	const struct daemon_context *ctx;
	void (*on_progress)(void *data); /* `received_sequence` has advanced */
	void *callback_data;
	const struct pass_options *regular_options; /* NULL unless a regular pass runs */
	struct changes announcement;		    /* until its last message has arrived */
	struct changes queued_paths, round_paths;
	uint64_t queued_sequence, round_sequence; /* of the latest change message in each set */
	struct sync_pass *pass;			  /* fetches `round_paths` */
	struct loop_timer round_timer;
	bool lacks_files; /* an announced file is left to the regular passes */
	/* All files of the change messages up to this one have arrived, unless it is 0. */
	uint64_t received_sequence;
};

void fresh_files_init(struct fresh_files *fresh, const struct daemon_context *ctx,
		      void (*on_progress)(void *data), void *data);
void fresh_files_clear(struct fresh_files *fresh); /* also frees its memory */

void fresh_files_on_changes(struct fresh_files *fresh, const struct sync_message *message);
void fresh_files_on_changes_missed(struct fresh_files *fresh);

/*
 * Call when a regular pass starts; its options are borrowed until it ends. `only_verifies` is set if the copy
 * lacks nothing except the pass's announced paths.
 */
void fresh_files_before_pass(struct fresh_files *fresh, const struct pass_options *options,
			     bool only_verifies);
void fresh_files_after_pass(struct fresh_files *fresh);

/*
 * Tells fresh files from bulk work. Each directory divides its share equally among its entries that contain queued
 * files, and a file is selected if its share is at least 1 / FRESH_FILES_ROUND_PATHS_MAX. An import thus competes
 * with an upload as one directory, however many files it has.
 */
void fresh_files_select(const struct changes *queued, struct changes *selected);
