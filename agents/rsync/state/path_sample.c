// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/path_sample.h"

#include <errno.h>
#include <string.h>

#include "rsync/state/changes.h"
#include "rsync/state/entry.h"
#include "rsync/state/trusted_path.h"

#define SAMPLE_NAMES_PER_DIRECTORY 8
#define SAMPLE_MISSING_PATHS_MIN 5

static void sample_directory(struct changes *sample, int top_fd, const char *path,
			     const struct filter *filter)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	int directory = -1;

	if (entry_open_directory(top_fd, path, &directory))
		return;
	walk_start_single_dir(&walk, directory, path, filter);
	for (int i = 0; i < SAMPLE_NAMES_PER_DIRECTORY && walk_next(&walk); i++) {
		const bool is_directory = entry_is_directory(&walk.entry);

		if (!walk.excluded && !walk.is_mount &&
		    (is_directory || entry_is_file(&walk.entry)))
			changes_add(sample, is_directory ? CHANGE_DIRECTORY : CHANGE_FILE,
				    walk.entry.path);
		walk.descend = false;
	}
}

void path_sample_take(struct changes *sample, const char *directory, const struct filter *filter)
{
	AUTO_CLOSE int top_fd = -1;

	changes_clear(sample);
	if (trusted_path_open(directory, &top_fd, NULL))
		return;
	sample_directory(sample, top_fd, "", filter);
	for (size_t i = 0, top_level_count = sample->count; i < top_level_count; i++)
		if (i < sample->count && sample->items[i].kind == CHANGE_DIRECTORY) {
			/* A set that runs out of memory frees its paths. */
			AUTO_FREE char *path = strdup(sample->items[i].path);

			if (path)
				sample_directory(sample, top_fd, path, filter);
		}
}

void path_sample_forget(struct changes *sample, const char *path)
{
	if (changes_find(sample, path))
		changes_add(sample, CHANGE_DELETED, path);
}

bool path_sample_is_mostly_missing(const struct changes *sample, const char *directory)
{
	AUTO_CLOSE int top_fd = -1;
	size_t expected = 0, missing = 0;

	if (!sample->count || trusted_path_open(directory, &top_fd, NULL))
		return false;
	for (size_t i = 0; i < sample->count; i++) {
		AUTO_FS_ENTRY struct fs_entry entry = FS_ENTRY_INIT;

		if (sample->items[i].kind == CHANGE_DELETED)
			continue;
		expected++;
		missing += entry_open(top_fd, sample->items[i].path, &entry) == -ENOENT;
	}
	return missing >= SAMPLE_MISSING_PATHS_MIN && missing * 2 > expected;
}
