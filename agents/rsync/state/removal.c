// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/removal.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "rsync/state/slice.h"

void removal_start(struct removal *removal, int top_fd, const char *path)
{
	removal_release(removal);
	if (entry_open_directory(top_fd, path, &removal->top_fd))
		return;
	removal->running = true;
	removal->directories = BUF_INIT;
	walk_start(&removal->walk, removal->top_fd, "", NULL);
	removal->walk.skip_file_stat = true;
}

/* The walk yields parents before their children, so the last directory is empty by now. */
static void removal_remove_last_directory(struct removal *removal)
{
	struct buf *paths = &removal->directories;
	char *last = memrchr(paths->data, '\0', paths->length);
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;

	if (!entry_open(removal->top_fd, last + 1, &e))
		(void)unlinkat(e.parent_fd, e.name, AT_REMOVEDIR);
	paths->length = (size_t)(last - paths->data);
}

bool removal_step(struct removal *removal)
{
	const struct fs_entry *e = &removal->walk.entry;

	if (!removal->running)
		return false;
	if (walk_is_seeking_replicated(&removal->walk))
		return true;
	if (!walk_next_replicated(&removal->walk)) {
		if (removal->directories.length)
			removal_remove_last_directory(removal);
		else
			removal_release(removal);
	} else if (entry_is_directory(e)) {
		buf_addf(&removal->directories, "%c%s", '\0', e->path);
	} else {
		(void)unlinkat(e->parent_fd, e->name, 0);
	}
	return removal->running;
}

bool removal_run_one_slice(int top_fd, const char *path)
{
	CLEANUP(removal_release) struct removal removal = {.running = false};

	removal_start(&removal, top_fd, path);
	for (struct slice slice = slice_start(); slice_take_step(&slice);)
		if (!removal_step(&removal))
			return true;
	return false;
}

void removal_release(struct removal *removal)
{
	if (!removal->running)
		return;
	walk_release(&removal->walk);
	buf_release(&removal->directories);
	cleanup_close(&removal->top_fd);
	removal->running = false;
}
