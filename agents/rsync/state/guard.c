// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/guard.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/fault.h"
#include "base/line.h"
#include "base/num.h"
#include "base/untrusted_dir.h"
#include "rsync/config.h"
#include "rsync/state/durable_file.h"
#include "rsync/state/entry.h"
#include "rsync/state/filter.h"
#include "rsync/state/receipts.h"
#include "rsync/state/trusted_path.h"

#define GENERATION_FILE_SIZE_MAX 64
#define MAX_DELETE_PERCENT_EXEMPT_COUNT 10 /* this many are allowed at any percentage */

bool replicated_dir_is_empty(const char *path, const struct filter *filter)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	AUTO_CLOSE int top_fd = -1;

	if (trusted_path_open(path, &top_fd, NULL))
		return true;
	for (walk_start(&walk, top_fd, "", filter); walk_next(&walk); walk.descend = false)
		if (!walk.excluded && strcmp(walk.entry.name, CONFIG_PRIVATE_DIR) != 0 &&
		    strcmp(walk.entry.name, "lost+found") != 0)
			return false;
	return true;
}

bool replicated_dir_is_read_only(const char *directory)
{
	struct statvfs st;

	return !statvfs(directory, &st) && st.f_flag & ST_RDONLY;
}

static int read_generation_file(const char *directory, int fd, struct directory_state *dir,
				struct fault *fault)
{
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_CLOSE int private_dir = -1;
	long long generation;
	char *more;
	int r = untrusted_dir_open_subdir(fd, CONFIG_PRIVATE_DIR, &private_dir);

	if (r == -ENOENT || r == -ENOTDIR)
		return 0;
	if (r)
		return private_dir_set_fault(directory, "", r, fault);
	r = untrusted_dir_read_file(private_dir, GENERATION_FILE_NAME, GENERATION_FILE_SIZE_MAX,
				    &text);
	if (r && r != -ENOENT && r != -EFBIG)
		return private_dir_set_fault(directory, GENERATION_FILE_NAME, r, fault);
	if (r || !text.length)
		return 0;
	text.data[strcspn(text.data, "\n")] = '\0';
	more = strchrnul(text.data, ' ');
	if (*more)
		*more++ = '\0';
	/* A corrupt generation file counts as missing. */
	if (strncmp(text.data, "generation=", 11) || !line_is_key_value_list(more) ||
	    num_parse(text.data + 11, 0, INT64_MAX, &generation))
		return 0;
	dir->has_generation_file = true;
	dir->generation = (uint64_t)generation;
	return 0;
}

int guard_inspect_directory(const struct rsync_config *config, const struct directory_state *prev,
			    struct directory_state *ret_dir, struct fault *fault)
{
	struct fault open_fault = FAULT_INIT;
	AUTO_CLOSE int fd = -1;
	const int r = trusted_path_open(config->directory, &fd, &open_fault);
	struct statx st = {.stx_ino = 0};
	struct stat parent = {.st_dev = 0};

	if (r && r != -ENOENT && r != -ENOTDIR)
		return fault_set(fault, FAULT_GENERIC, r, "%s", open_fault.reason);
	/* If the directory was removed, its parent shows whether the mount is still the same. */
	if (r)
		(void)trusted_path_open_parent(config->directory, &fd, NULL);
	if ((statx(fd, "", AT_EMPTY_PATH, STATX_INO | STATX_MNT_ID, &st) < 0 ||
	     fstatat(fd, "..", &parent, 0) < 0) &&
	    !r)
		return fault_set_errno(fault, -errno, "cannot inspect %s", config->directory);
	*ret_dir = (struct directory_state){.device = makedev(st.stx_dev_major, st.stx_dev_minor),
					    .inode = st.stx_ino,
					    .mount_id = st.stx_mnt_id,
					    .exists = !r};
	ret_dir->is_mountpoint = !r && (st.stx_attributes & STATX_ATTR_MOUNT_ROOT ||
					ret_dir->device != parent.st_dev);
	ret_dir->read_only = replicated_dir_is_read_only(config->directory);
	ret_dir->remounted =
		prev && (ret_dir->device != prev->device || ret_dir->mount_id != prev->mount_id);
	ret_dir->was_replaced = prev && (r || ret_dir->remounted || ret_dir->inode != prev->inode);
	return r ? 0 : read_generation_file(config->directory, fd, ret_dir, fault);
}

int guard_check_target_dir(const struct rsync_config *config, const struct directory_state *dir,
			   uint64_t generation, struct fault *fault)
{
	const char *d = config->directory;

	if (!dir->exists)
		return fault_set(fault, FAULT_GENERIC, -ENOENT, "directory %s does not exist", d);
	if (dir->was_replaced)
		return fault_set(fault, FAULT_GENERIC, -ESTALE, "%s was unmounted or replaced", d);
	if (config->require_mountpoint && !dir->is_mountpoint)
		return fault_set(fault, FAULT_GENERIC, -ESTALE,
				 "nothing is mounted on %s, but mountpoint=yes is set", d);
	if (dir->read_only)
		return fault_set(fault, FAULT_GENERIC, -ESTALE, "%s is on a read-only filesystem",
				 d);
	if (generation && !dir->has_generation_file)
		return fault_set(
			fault, FAULT_GENERIC, -ESTALE,
			"%s has lost its token file: unmounted or replaced? If its content is valid, run quorate-rsync accept",
			d);
	return 0;
}

int guard_check_source_dir(const struct rsync_config *config, const struct directory_state *dir,
			   uint64_t generation, struct fault *fault)
{
	int r = guard_check_target_dir(config, dir, generation, fault);

	if (r)
		return r;
	if (generation && dir->empty)
		return fault_set(fault, FAULT_GENERIC, -ESTALE,
				 "%s is empty but had content before", config->directory);
	if (dir->has_generation_file && dir->generation < generation)
		return fault_set(fault, FAULT_GENERIC, -ESTALE,
				 "%s is an older copy: generation %llu, expected %llu",
				 config->directory, (unsigned long long)dir->generation,
				 (unsigned long long)generation);
	return 0;
}

int guard_check_served_dir(const struct rsync_config *config, const struct directory_state *dir,
			   uint64_t generation, struct fault *fault)
{
	struct directory_state now = *dir;
	int r;

	if (!dir->exists && dir->was_replaced && !dir->remounted)
		return SERVED_DIR_EMPTIED;
	/*
	 * A missing generation file is not an error on the same mount: a new directory has none
	 * yet, and the administrator may have deleted it.
	 */
	if (!dir->remounted) {
		now.was_replaced = false;
		now.has_generation_file = true;
		now.generation = dir->has_generation_file ? dir->generation : generation;
	}
	now.empty = now.read_only = false; /* the site can still be read */
	r = guard_check_source_dir(config, &now, generation, fault);
	if (r)
		return r;
	if (dir->empty)
		return SERVED_DIR_EMPTIED;
	if (dir->was_replaced)
		return SERVED_DIR_REPLACED;
	return dir->has_generation_file ? SERVED_DIR_INTACT : SERVED_DIR_NO_GENERATION;
}

int guard_check_deletion_limits(const struct rsync_config *config, size_t deletions, size_t paths,
				struct fault *fault)
{
	const size_t limit = (size_t)config->max_delete;
	const size_t percent = (size_t)config->max_delete_percent;

	if (deletions > limit)
		return fault_set(
			fault, FAULT_GENERIC, -EDQUOT,
			"%zu paths would be deleted, max_delete is %zu: quorate-rsync allow confirms them",
			deletions, limit);
	if ((deletions >= paths && paths > 1) ||
	    (paths && deletions > MAX_DELETE_PERCENT_EXEMPT_COUNT &&
	     deletions * 100 > percent * paths))
		return fault_set(
			fault, FAULT_GENERIC, -EDQUOT,
			"%zu of %zu paths would be deleted, max_delete_percent is %zu: quorate-rsync allow confirms them",
			deletions, paths, percent);
	return 0;
}

uint64_t guard_measure_content_size(const char *directory, const struct filter *filter)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	AUTO_CLOSE int top_fd = -1;
	uint64_t files = 0, bytes = 0;

	if (trusted_path_open(directory, &top_fd, NULL))
		return 0;
	for (walk_start(&walk, top_fd, "", filter); walk_next_replicated(&walk);) {
		files += !entry_is_directory(&walk.entry);
		bytes += entry_is_file(&walk.entry) ? walk.entry.st.stx_size : 0;
	}
	return MIN(files, INT32_MAX) << 32 | MIN(bytes, INT32_MAX);
}

int guard_write_generation_file(const char *directory, uint64_t generation, struct fault *fault)
{
	AUTO_BUF struct buf stored = BUF_INIT;
	AUTO_CLOSE int private_dir = -1;
	char text[GENERATION_FILE_SIZE_MAX];
	int r = private_dir_open(directory, "", &private_dir, fault);

	if (r)
		return r;
	(void)snprintf(text, sizeof(text), "generation=%llu\n", (unsigned long long)generation);
	/* After most full passes only its time changes, which is not worth waiting for the disk. */
	if (!untrusted_dir_read_file(private_dir, GENERATION_FILE_NAME, sizeof(text), &stored) &&
	    stored.length == strlen(text) && !strcmp(stored.data, text) &&
	    !utimensat(private_dir, GENERATION_FILE_NAME, NULL, AT_SYMLINK_NOFOLLOW))
		return 0;
	r = durable_file_write(private_dir, GENERATION_FILE_NAME, text, strlen(text));
	return private_dir_set_fault(directory, GENERATION_FILE_NAME, r, fault);
}

int guard_create_private_dirs(const char *directory, struct fault *fault)
{
	static const char *const names[] = {"tmp", "partial"};
	AUTO_CLOSE int private_dir = -1;
	int r = private_dir_make(directory, &private_dir, fault);

	for (size_t i = 0; !r && i < ARRAY_SIZE(names); i++) {
		AUTO_CLOSE int dir = -1;

		r = private_dir_set_fault(directory, names[i],
					  untrusted_dir_make_subdir(private_dir, names[i], &dir),
					  fault);
	}
	/* Opening the conflict store later reports any error, and follows no symbolic link. */
	if (!r && faccessat(private_dir, CONFLICTS_SUBDIR_NAME, F_OK, AT_SYMLINK_NOFOLLOW) < 0 &&
	    errno == ENOENT) {
		/* This file identifies the store, and `rsync --delete --exclude=.git*` leaves it. */
		(void)unlinkat(private_dir, GIT_IGNORE_FILE, 0);
		private_dir_hide_from_git(private_dir);
		(void)mkdirat(private_dir, CONFLICTS_SUBDIR_NAME, 0700);
	}
	return r;
}

int guard_init_dir_for_generation(const char *directory, uint64_t generation, struct fault *fault)
{
	const int r = guard_create_private_dirs(directory, fault);
	AUTO_CLOSE int receipts = r ? -1 : receipts_open(directory, true);

	/* With a generation file but unused receipts, its files would count as copies made by an earlier release. */
	receipts_set_verified_generation(receipts, 0);
	return r ? r : guard_write_generation_file(directory, generation, fault);
}
