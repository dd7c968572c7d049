// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/conflicts.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/untrusted_dir.h"
#include "rsync/config.h"
#include "rsync/state/conflict_backup.h"
#include "rsync/state/entry.h"
#include "rsync/state/guard.h"
#include "rsync/state/trusted_path.h"

#define CONFLICTS_SAVE_ATTEMPTS_MAX 1000 /* maximum versions of one path saved within one second */
#define CONFLICTS_SEARCH_STEPS_MAX 1000	 /* the search for a file runs on the event loop */
#define CONFLICTS_DATE_FORMAT "%Y%m%d-%H%M%S"
#define CONFLICTS_SET_NAME_GLOB "[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]-[0-9]*-*[0-9]"

/* Inside the directory, the store would be copied into each snapshot, and revert with a rollback. */
static int open_store_beside_snapshots(const char *directory, bool create, int *ret_fd,
				       struct fault *fault)
{
	AUTO_BUF struct buf path = BUF_INIT;
	AUTO_CLOSE int snapshots = -1;
	int r;

	buf_addf(&path, "%s" SNAPSHOTS_DIR_SUFFIX, directory);
	r = buf_error(&path) ? -ENOMEM : trusted_path_open(path.data, &snapshots, fault);
	if (r)
		return r;
	r = create ? private_dir_make_subdir(snapshots, SNAPSHOT_CONFLICTS_NAME, ret_fd) :
		     untrusted_dir_open_subdir(snapshots, SNAPSHOT_CONFLICTS_NAME, ret_fd);
	return fault_set_errno(fault, r, "cannot open %s/" SNAPSHOT_CONFLICTS_NAME, path.data);
}

bool conflicts_are_inside(const struct rsync_config *config)
{
	return !config->conflict_dir && config->mode != CONFIG_MODE_SNAPSHOT;
}

int conflicts_open(const struct rsync_config *config, bool create, int *ret_fd, struct fault *fault)
{
	if (conflicts_are_inside(config)) {
		/* A daemon of release 0.4.0 may still be running, and use its home. */
		if (!private_dir_open(config->directory, CONFLICTS_SUBDIR_NAME, ret_fd, NULL) ||
		    !conflict_backup_open_home(config->directory, ret_fd))
			return 0;
		return private_dir_open(config->directory, CONFLICTS_SUBDIR_NAME, ret_fd, fault);
	}
	if (!config->conflict_dir)
		return open_store_beside_snapshots(config->directory, create, ret_fd, fault);
	return create ? trusted_path_mkdirs(config->conflict_dir, ret_fd, fault) :
			trusted_path_open(config->conflict_dir, ret_fd, fault);
}

static int save_in_dated_dir(int store, const char *set, int top_fd, const struct fs_entry *e,
			     bool copy)
{
	AUTO_FS_ENTRY struct fs_entry saved = FS_ENTRY_INIT;
	AUTO_BUF struct buf path = BUF_INIT;
	AUTO_CLOSE int dir = -1;
	int r;

	buf_addf(&path, "%s%s", e->path, entry_is_directory(e) ? "/." : "");
	r = buf_error(&path) ? -ENOMEM : untrusted_dir_make_subdir(store, set, &dir);
	if (!r)
		r = entry_open_creating_parents(dir, path.data, top_fd, &saved);
	if (!r)
		return entry_is_directory(e) ? 1 : entry_same_inode(e, &saved) ? 0 : -EEXIST;
	if (r != -ENOENT || saved.parent_fd < 0)
		return r;
	if (!copy && !linkat(e->parent_fd, e->name, saved.parent_fd, saved.name, 0))
		return 1;
	r = copy || errno == EXDEV || errno == EMLINK ? entry_copy(e, &saved, !copy) : -errno;
	return r ? r : 1;
}

int conflicts_save(int store, const struct conflict_set_id *set, int top_fd,
		   const struct fs_entry *e, bool copy)
{
	char date[32], name[96];
	int r = -EEXIST;
	struct tm day;

	(void)strftime(date, sizeof(date), CONFLICTS_DATE_FORMAT, gmtime_r(&set->created_at, &day));
	for (int i = 0; (r == -EEXIST || r == -ENOTDIR) && i < CONFLICTS_SAVE_ATTEMPTS_MAX; i++) {
		(void)snprintf(name, sizeof(name), "%s%s%.0d-%" PRIu64, date, i ? "." : "", i,
			       set->generation);
		r = save_in_dated_dir(store, name, top_fd, e, copy);
	}
	return r;
}

int conflicts_remove(int store, const struct fs_entry *saved)
{
	const int flags = entry_is_directory(saved) ? AT_REMOVEDIR : 0;
	AUTO_FREE char *part = strdup(saved->path);
	int parents = 0;

	if (unlinkat(saved->parent_fd, saved->name, flags) < 0 && errno != ENOENT)
		return -errno;
	for (char *slash; part && (slash = strrchr(part, '/')); parents++) {
		AUTO_FS_ENTRY struct fs_entry parent = FS_ENTRY_INIT;

		*slash = '\0';
		if (entry_open(store, part, &parent) ||
		    unlinkat(parent.parent_fd, parent.name, AT_REMOVEDIR) < 0)
			break;
	}
	return parents;
}

bool conflict_set_is_legacy(const char *name)
{
	return !fnmatch(CONFLICTS_SET_NAME_GLOB CONFLICTS_LEGACY_SET_SUFFIX, name, 0);
}

static int is_conflict_set_dir(const struct dirent *e)
{
	return !fnmatch(CONFLICTS_SET_NAME_GLOB, e->d_name, 0) || conflict_set_is_legacy(e->d_name);
}

struct conflict_set_list conflicts_list_sets(int store)
{
	struct conflict_set_list sets = {.items = NULL};

	sets.count = scandirat(store, ".", &sets.items, is_conflict_set_dir, versionsort);
	if (sets.count < 0)
		sets.count = -errno;
	return sets;
}

void conflicts_release_sets(struct conflict_set_list *sets)
{
	while (sets->count > 0)
		free(sets->items[--sets->count]);
	free(TAKE_PTR(sets->items));
}

time_t conflict_set_creation_time(const char *name)
{
	struct tm day = {.tm_isdst = 0};

	return strptime(name, CONFLICTS_DATE_FORMAT, &day) ? timegm(&day) : 0;
}

uint64_t conflicts_entry_used_bytes(const struct fs_entry *e)
{
	return MAX(e->st.stx_blocks * 512, CONFLICTS_MIN_ACCOUNTED_BYTES);
}

bool conflicts_measure_step(struct dir_walk *walk, uint64_t *bytes)
{
	if (walk_is_seeking_replicated(walk))
		return true;
	if (!walk_next_replicated(walk))
		return false;
	if (!strchr(walk->entry.path, '/'))
		walk->descend = !fnmatch(CONFLICTS_SET_NAME_GLOB, walk->entry.name, 0);
	else if (!entry_is_directory(&walk->entry))
		*bytes += conflicts_entry_used_bytes(&walk->entry);
	return true;
}

void conflicts_store_path(const struct rsync_config *config, struct buf *path)
{
	if (config->conflict_dir)
		buf_adds(path, config->conflict_dir);
	else if (conflicts_are_inside(config))
		buf_addf(path, "%s/" CONFIG_PRIVATE_DIR "/" CONFLICTS_SUBDIR_NAME,
			 config->directory);
	else
		buf_addf(path, "%s" SNAPSHOTS_DIR_SUFFIX "/" SNAPSHOT_CONFLICTS_NAME,
			 config->directory);
}

/* Removing a set's last file with rm(1) leaves its directories. A search that uses up *steps proves nothing. */
static bool set_may_contain_files(int store, const char *set, int *steps)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;

	for (walk_start(&walk, store, set, NULL); --*steps > 0;) {
		if (walk_is_seeking_replicated(&walk))
			continue;
		if (!walk_next_replicated(&walk))
			return walk.error && walk.error != -ENOENT;
		if (!entry_is_directory(&walk.entry))
			break;
	}
	return true;
}

void conflicts_find_newest_set(const struct rsync_config *config, char path[CONFLICTS_PATH_MAX])
{
	AUTO_CONFLICT_SET_LIST struct conflict_set_list sets = {.items = NULL};
	AUTO_BUF struct buf store_path = BUF_INIT;
	AUTO_CLOSE int store = -1;
	int steps = CONFLICTS_SEARCH_STEPS_MAX;

	*path = '\0';
	conflicts_store_path(config, &store_path);
	if (!conflicts_open(config, false, &store, NULL))
		sets = conflicts_list_sets(store);
	for (int i = sets.count - 1; i >= 0 && !*path; i--) {
		const char *set = sets.items[i]->d_name;

		if (!conflict_set_is_legacy(set) && set_may_contain_files(store, set, &steps))
			(void)snprintf(path, CONFLICTS_PATH_MAX, "%.400s/%.95s", store_path.data,
				       set);
	}
}
