// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/replaced.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/file.h"
#include "base/num.h"
#include "base/untrusted_dir.h"
#include "rsync/state/entry.h"

#define LIST_HEADER_SCAN_FINISHED "replaced 1"
#define LIST_HEADER_SCAN_RUNNING "scanning 1"

long long replaced_list_latest_time(const struct replaced_files *r, const char *path)
{
	AUTO_FREE char *part = strdup(path);
	long long latest = part ? r->top_dir_replaced_at : LLONG_MAX;

	for (char *end = part ? strchr(part, '\0') : NULL; end; end = strrchr(part, '/')) {
		const struct change *found;

		*end = '\0';
		found = changes_find(&r->paths, part);
		if (found && r->times[found - r->paths.items] > latest)
			latest = r->times[found - r->paths.items];
	}
	return latest;
}

static int compare_timestamps(const void *a, const void *b)
{
	return (*(const long long *)a > *(const long long *)b) -
	       (*(const long long *)a < *(const long long *)b);
}

/* Merges the older half of the paths into the time for the whole directory. */
static void replaced_list_merge_oldest(struct replaced_files *r)
{
	AUTO_CHANGES struct changes old = CHANGES_INIT(0);
	long long sorted[REPLACED_PATHS_MAX];

	memcpy(sorted, r->times, sizeof(sorted));
	qsort(sorted, REPLACED_PATHS_MAX, sizeof(*sorted), compare_timestamps);
	if (sorted[REPLACED_PATHS_MAX / 2] > r->top_dir_replaced_at)
		r->top_dir_replaced_at = sorted[REPLACED_PATHS_MAX / 2];
	changes_move(&old, &r->paths);
	for (size_t i = 0; i < old.count; i++)
		if (r->times[i] > r->top_dir_replaced_at) {
			r->times[r->paths.count] = r->times[i];
			changes_add(&r->paths, CHANGE_FILE, old.items[i].path);
		}
}

void replaced_list_add(struct replaced_files *r, const char *path, long long time)
{
	const struct change *entry;

	if (r->paths.count == REPLACED_PATHS_MAX)
		replaced_list_merge_oldest(r);
	changes_add(&r->paths, CHANGE_FILE, path);
	entry = changes_find(&r->paths, path);
	if (entry)
		r->times[entry - r->paths.items] = time;
}

int replaced_list_parse(struct replaced_files *r, const char *bytes, size_t length)
{
	const char *const end = bytes + length, *at = bytes + sizeof(LIST_HEADER_SCAN_FINISHED);
	long long time;

	if (length <= sizeof(LIST_HEADER_SCAN_FINISHED) || end[-1])
		return -EBADMSG;
	r->scanning = !strcmp(bytes, LIST_HEADER_SCAN_RUNNING);
	if ((!r->scanning && strcmp(bytes, LIST_HEADER_SCAN_FINISHED) != 0) ||
	    num_parse(at, 0, LLONG_MAX, &r->top_dir_replaced_at))
		return -EBADMSG;
	for (at += strlen(at) + 1; at < end; at += strlen(at) + 1) {
		if (num_parse(at, 0, LLONG_MAX, &time))
			return -EBADMSG;
		at += strlen(at) + 1;
		if (at == end || !changes_is_valid_path(at))
			return -EBADMSG;
		replaced_list_add(r, at, time);
	}
	return r->paths.needs_full_sync ? -ENOMEM : 0;
}

int replaced_list_load(struct replaced_files *r, int top_fd)
{
	AUTO_FS_ENTRY struct fs_entry file = FS_ENTRY_INIT;
	AUTO_BUF struct buf bytes = BUF_INIT;
	int error = entry_open(top_fd, REPLACED_LIST_PATH, &file);

	if (error == -ENOENT)
		return 0;
	if (!error)
		error = untrusted_dir_read_file(file.parent_fd, file.name,
						(size_t)REPLACED_PATHS_MAX * 2 * PATH_MAX, &bytes);
	return error ? error : replaced_list_parse(r, bytes.data, bytes.length);
}

/* The file is not flushed, since the scan after a restart finds recent entries again. */
bool replaced_list_save(const struct replaced_files *r, int top_fd)
{
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;
	AUTO_BUF struct buf bytes = BUF_INIT;
	AUTO_CLOSE int fd = -1;

	buf_addf(&bytes, "%s%c%lld%c",
		 r->scanning ? LIST_HEADER_SCAN_RUNNING : LIST_HEADER_SCAN_FINISHED, 0,
		 r->paths.needs_full_sync ? (long long)time(NULL) : r->top_dir_replaced_at, 0);
	for (size_t i = 0; i < r->paths.count; i++)
		buf_addf(&bytes, "%lld%c%s%c", r->times[i], 0, r->paths.items[i].path, 0);
	(void)entry_open(top_fd, REPLACED_LIST_PATH FILE_TEMP_SUFFIX, &e);
	(void)unlinkat(e.parent_fd, e.name, 0);
	if (!buf_error(&bytes) && !untrusted_dir_create_file(e.parent_fd, e.name, &fd) &&
	    !file_write_fd(fd, bytes.data, bytes.length) &&
	    !renameat(e.parent_fd, e.name, e.parent_fd, strchr(REPLACED_LIST_PATH, '/') + 1))
		return true;
	/* An empty record needs no space, and makes targets compare everything. */
	if (!entry_open(top_fd, REPLACED_LIST_PATH, &e) && !unlinkat(e.parent_fd, e.name, 0))
		(void)mknodat(e.parent_fd, e.name, S_IFREG | 0600, 0);
	return false;
}
