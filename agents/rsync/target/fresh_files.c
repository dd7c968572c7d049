// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/fresh_files.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "rsync/config.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/entry.h"
#include "rsync/state/message.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/large_files.h"

#define FRESH_FILES_SLOT "fresh"
/* Most regular passes end within this time, and the next one then takes the paths. */
#define FRESH_FILES_START_DELAY_MS 200

/* Selection ------------------------------------------------------------------------------------ */

/* The directories above the queued files. */
struct queued_dirs {
	struct changes paths;
	size_t *entry_counts; /* owned; one for each of `paths` */
	size_t count, top_entry_count;
};

/* Cuts the last component off a path. Returns false at the top directory. */
static bool cut_to_parent(char *path)
{
	char *slash = strrchr(path, '/');

	if (slash)
		*slash = '\0';
	return slash != NULL;
}

/* Counts the file in its directory, and each new directory in its parent. Returns false without memory. */
static bool queued_dirs_add_file(struct queued_dirs *dirs, const char *file)
{
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), "%s", file);
	while (cut_to_parent(path)) {
		const struct change *known = changes_find(&dirs->paths, path);
		size_t *entry_count;

		if (known) {
			/* NOLINTNEXTLINE(clang-analyzer-core.NullPointerArithm): it is one of the items */
			dirs->entry_counts[known - dirs->paths.items]++;
			return true;
		}
		changes_add(&dirs->paths, CHANGE_DIRECTORY, path);
		entry_count = ARRAY_APPEND(dirs->entry_counts, dirs->count);
		if (!entry_count || dirs->paths.count != dirs->count)
			return false;
		*entry_count = 1;
	}
	dirs->top_entry_count++;
	return true;
}

static bool file_has_large_share(const struct queued_dirs *dirs, const char *file)
{
	size_t divisor = dirs->top_entry_count;
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), "%s", file);
	while (divisor <= FRESH_FILES_ROUND_PATHS_MAX && cut_to_parent(path))
		/* NOLINTNEXTLINE(clang-analyzer-core.NullPointerArithm): every parent was added */
		divisor *= dirs->entry_counts[changes_find(&dirs->paths, path) - dirs->paths.items];
	return divisor <= FRESH_FILES_ROUND_PATHS_MAX;
}

void fresh_files_select(const struct changes *queued, struct changes *selected)
{
	struct queued_dirs dirs = {.entry_counts = NULL};
	bool counted = true;

	for (size_t i = 0; counted && i < queued->count; i++)
		counted = queued_dirs_add_file(&dirs, queued->items[i].path);
	for (size_t i = 0; counted && i < queued->count; i++)
		if (file_has_large_share(&dirs, queued->items[i].path))
			changes_add(selected, CHANGE_FILE, queued->items[i].path);
	changes_clear(&dirs.paths);
	free(dirs.entry_counts);
}

/* Rounds --------------------------------------------------------------------------------------- */

static void report_round_complete(struct fresh_files *fresh)
{
	if (fresh->lacks_files || fresh->round_sequence <= fresh->received_sequence)
		return;
	fresh->received_sequence = fresh->round_sequence;
	fresh->on_progress(fresh->callback_data);
}

static void fresh_files_on_round_done(const struct pass_result *result, void *data)
{
	struct fresh_files *fresh = data;
	const struct changes *too_large = result->deferred_paths;

	fresh->pass = NULL;
	/* In a round of fewer files, each may be larger. */
	if (too_large->count < fresh->round_paths.count)
		changes_add_all(&fresh->queued_paths, too_large);
	if (result->outcome != OUTCOME_DONE || too_large->count == fresh->round_paths.count)
		fresh->lacks_files = true;
	changes_clear(&fresh->round_paths);
	loop_timer_set(&fresh->round_timer, 0);
	if (!too_large->count)
		report_round_complete(fresh);
}

/* The files of a round share one size limit, so that no round delays the next for long. */
static int fresh_files_start_pass(struct fresh_files *fresh)
{
	struct pass_options options = *fresh->regular_options;
	const uint64_t round_bytes = large_files_size_threshold(options.large_files) / 2;
	struct fault fault = FAULT_INIT;

	options.full_pass = options.ignore_delete_limits = options.break_hard_links = false;
	options.prewarmed_pull = NULL;
	options.large_files = NULL;
	options.announced_paths = &fresh->round_paths;
	options.slot = FRESH_FILES_SLOT;
	options.adds_only = fresh->lacks_files;
	options.fresh_file_size_max = round_bytes / fresh->round_paths.count;
	return pass_start(fresh->ctx, &options, fresh_files_on_round_done, fresh, &fresh->pass,
			  &fault);
}

static void fresh_files_start_round(void *data)
{
	struct fresh_files *fresh = data;

	fresh_files_select(&fresh->queued_paths, &fresh->round_paths);
	if (fresh->queued_paths.needs_full_sync ||
	    fresh->round_paths.count < fresh->queued_paths.count)
		fresh->lacks_files = true;
	changes_clear(&fresh->queued_paths);
	fresh->round_sequence = fresh->queued_sequence;
	if (!fresh->round_paths.count) {
		report_round_complete(fresh);
	} else if (fresh_files_start_pass(fresh)) {
		fresh->lacks_files = true;
		changes_clear(&fresh->round_paths);
	}
}

/* Events --------------------------------------------------------------------------------------- */

void fresh_files_init(struct fresh_files *fresh, const struct daemon_context *ctx,
		      void (*on_progress)(void *data), void *data)
{
	*fresh = (struct fresh_files){.ctx = ctx,
				      .on_progress = on_progress,
				      .callback_data = data,
				      .queued_paths =
					      CHANGES_INIT((size_t)ctx->config->max_queued_paths)};
	loop_timer_init(&fresh->round_timer, ctx->loop, fresh_files_start_round, fresh);
}

static bool deletes_local_directory(const struct fresh_files *fresh, const struct changes *changes)
{
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;
	AUTO_CLOSE int top_fd = -1;

	if (!changes_count_kind(changes, CHANGE_DELETED) ||
	    trusted_path_open(fresh->ctx->config->directory, &top_fd, NULL))
		return false;
	for (size_t i = 0; i < changes->count; i++)
		if (changes->items[i].kind == CHANGE_DELETED &&
		    !entry_open(top_fd, changes->items[i].path, &e) && entry_is_directory(&e))
			return true;
	return false;
}

static bool parent_is_announced(const struct changes *changes, const char *path)
{
	AUTO_FREE char *parent = entry_parent_path(path);

	return parent && changes_find(changes, parent);
}

/* A renamed directory is left to the regular pass, which reuses its files and counts no deletions for them. */
static void queue_files(struct fresh_files *fresh, const struct changes *changes)
{
	const bool may_rename = changes_count_kind(changes, CHANGE_DIRECTORY) &&
				deletes_local_directory(fresh, changes);

	for (size_t i = 0; i < changes->count; i++) {
		const struct change *c = &changes->items[i];

		if (c->kind != CHANGE_FILE)
			continue;
		if (may_rename && parent_is_announced(changes, c->path))
			fresh->lacks_files = true;
		else
			changes_add(&fresh->queued_paths, CHANGE_FILE, c->path);
	}
}

void fresh_files_on_changes(struct fresh_files *fresh, const struct sync_message *message)
{
	message_get_changes(message, &fresh->announcement);
	if (message->more_follows)
		return;
	/* A few paths that get a pass at once have nothing to overtake. */
	if (fresh->regular_options || fresh->announcement.count > FRESH_FILES_ROUND_PATHS_MAX)
		queue_files(fresh, &fresh->announcement);
	changes_clear(&fresh->announcement);
	fresh->queued_sequence = message->sequence;
	if (fresh->regular_options && !fresh->pass && !fresh->round_timer.is_armed)
		loop_timer_set(&fresh->round_timer, 0);
}

void fresh_files_on_changes_missed(struct fresh_files *fresh)
{
	fresh->lacks_files = true;
}

void fresh_files_before_pass(struct fresh_files *fresh, const struct pass_options *options,
			     bool only_verifies)
{
	const struct changes *announced = options->announced_paths;
	AUTO_CHANGES struct changes earlier = CHANGES_INIT(0);

	/* A node cannot take over before its first copy is complete. */
	if (fresh->ctx->config->mode == CONFIG_MODE_SNAPSHOT || !options->local_generation) {
		fresh_files_clear(fresh);
		return;
	}
	changes_add_all(&earlier, &fresh->queued_paths);
	changes_clear(&fresh->queued_paths);
	/* The other paths were part of the previous pass. */
	for (size_t i = 0; i < earlier.count; i++)
		if (announced->needs_full_sync || changes_find(announced, earlier.items[i].path))
			changes_add(&fresh->queued_paths, CHANGE_FILE, earlier.items[i].path);
	fresh->regular_options = options;
	fresh->lacks_files = !only_verifies;
	if (options->full_pass) /* it fetches nothing before its comparison has ended */
		queue_files(fresh, announced);
	loop_timer_set(&fresh->round_timer, FRESH_FILES_START_DELAY_MS);
}

void fresh_files_after_pass(struct fresh_files *fresh)
{
	pass_kill(&fresh->pass);
	loop_timer_clear(&fresh->round_timer);
	changes_add_all(&fresh->queued_paths, &fresh->round_paths);
	changes_clear(&fresh->round_paths);
	fresh->regular_options = NULL;
}

void fresh_files_clear(struct fresh_files *fresh)
{
	fresh_files_after_pass(fresh);
	changes_clear(&fresh->announcement);
	changes_clear(&fresh->queued_paths);
	fresh->queued_sequence = fresh->received_sequence = 0;
}
