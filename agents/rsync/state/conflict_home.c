// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/conflict_home.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "base/untrusted_dir.h"
#include "rsync/config.h"
#include "rsync/state/entry.h"
#include "rsync/state/guard.h"
#include "rsync/state/state_file.h"
#include "rsync/state/trusted_path.h"

#define HOMES_DIR_NAME "conflicts-v1"
#define BACKUPS_DIR_NAME "conflict-backup-v1" /* of release 0.3.0 */
#define HASH_NAME_MAX 48
#define SET_RENAME_ATTEMPTS_MAX 1000

/* The directories that lead to a home. Those that do not exist are -1. */
struct home_path {
	char *resolved; /* the replicated directory */
	int private_fd; /* its .quorate */
	int parent_fd;	/* contains BASE as .quorate; -1 if BASE is the state directory */
	int base_fd, homes_fd, home_fd;
	char hash[HASH_NAME_MAX];
};

static void home_path_close(struct home_path *p)
{
	free(p->resolved);
	cleanup_close(&p->private_fd);
	cleanup_close(&p->parent_fd);
	cleanup_close(&p->base_fd);
	cleanup_close(&p->homes_fd);
	cleanup_close(&p->home_fd);
}

#define AUTO_HOME_PATH CLEANUP(home_path_close)
#define HOME_PATH_INIT                                                                             \
	((struct home_path){                                                                       \
		.private_fd = -1, .parent_fd = -1, .base_fd = -1, .homes_fd = -1, .home_fd = -1})

static bool is_same_mount(int one, int other)
{
	struct statx a, b;

	return !statx(one, "", AT_EMPTY_PATH, STATX_MNT_ID, &a) &&
	       !statx(other, "", AT_EMPTY_PATH, STATX_MNT_ID, &b) && a.stx_mnt_id == b.stx_mnt_id &&
	       a.stx_dev_major == b.stx_dev_major && a.stx_dev_minor == b.stx_dev_minor;
}

/* Opens BASE or its parent. Returns -EXDEV if there can be none. */
static int find_base(int top_fd, struct home_path *p)
{
	AUTO_CLOSE int state = -1;

	if (!path_is_within(state_file_directory(), p->resolved) &&
	    !untrusted_dir_open(state_file_directory(), &state) && is_same_mount(state, top_fd)) {
		p->base_fd = TAKE_FD(state);
		return 0;
	}
	for (const char *end = strchr(p->resolved + 1, '/'); end; end = strchr(end + 1, '/')) {
		AUTO_FREE char *parent = strndup(p->resolved, (size_t)(end - p->resolved));
		AUTO_CLOSE int fd = -1;

		if (!parent || trusted_path_open(parent, &fd, NULL) || !is_same_mount(fd, top_fd))
			continue;
		p->parent_fd = TAKE_FD(fd);
		(void)untrusted_dir_open_subdir(p->parent_fd, CONFIG_PRIVATE_DIR, &p->base_fd);
		return 0;
	}
	return -EXDEV;
}

/* Opens as much as exists. Returns -EXDEV if there can be no home. */
static int home_path_open(const char *directory, struct home_path *p)
{
	AUTO_CLOSE int top_fd = -1;
	int r;

	p->resolved = trusted_path_resolve(directory);
	r = p->resolved ? trusted_path_open(directory, &top_fd, NULL) : -ENOENT;
	if (r)
		return r;
	(void)untrusted_dir_open_subdir(top_fd, CONFIG_PRIVATE_DIR, &p->private_fd);
	(void)snprintf(p->hash, sizeof(p->hash), "%016" PRIx64, hash_text(directory));
	r = find_base(top_fd, p);
	if (p->base_fd >= 0 && !untrusted_dir_open_subdir(p->base_fd, HOMES_DIR_NAME, &p->homes_fd))
		(void)untrusted_dir_open_subdir(p->homes_fd, p->hash, &p->home_fd);
	return r;
}

int conflict_home_open(const char *directory, int *ret_fd)
{
	AUTO_HOME_PATH struct home_path p = HOME_PATH_INIT;
	const int r = home_path_open(directory, &p);

	if (r || p.home_fd < 0)
		return r ? r : -ENOENT;
	*ret_fd = TAKE_FD(p.home_fd);
	return 0;
}

/* Returns whether a directory contains an entry with another name than `ignored`, or cannot be read. */
static bool has_entries(int dir, const char *ignored)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;

	for (walk_start(&walk, dir, "", NULL); walk_next(&walk);)
		if (strcmp(walk.entry.name, ignored) != 0)
			return true;
	return walk.error;
}

/* Other resources may use the same directories, and a parent's .quorate may belong to one. */
static void remove_base_if_empty(const struct home_path *p)
{
	if (p->parent_fd < 0 || has_entries(p->base_fd, GIT_IGNORE_FILE))
		return;
	(void)unlinkat(p->base_fd, GIT_IGNORE_FILE, 0);
	if (unlinkat(p->parent_fd, CONFIG_PRIVATE_DIR, AT_REMOVEDIR) < 0)
		private_dir_hide_from_git(p->base_fd);
}

/*
 * Creates the home, or undoes a `chmod -R` of it. A new one is .quorate/conflicts itself, renamed, so that the
 * move is atomic and a descriptor of the store stays valid.
 */
static int make_home(struct home_path *p)
{
	const bool is_new = p->home_fd < 0;
	int r = 0;

	if (p->base_fd < 0) {
		r = private_dir_make_subdir(p->parent_fd, CONFIG_PRIVATE_DIR, &p->base_fd);
		if (!r)
			private_dir_hide_from_git(p->base_fd);
	}
	cleanup_close(&p->homes_fd);
	cleanup_close(&p->home_fd);
	p->homes_fd = p->home_fd = -1;
	if (!r)
		r = private_dir_make_subdir(p->base_fd, HOMES_DIR_NAME, &p->homes_fd);
	if (r)
		return r;
	/* The slash restricts this to a directory. After a failure, its sets are moved one by one. */
	if (is_new)
		(void)renameat(p->private_fd, CONFLICTS_SUBDIR_NAME "/", p->homes_fd, p->hash);
	return private_dir_make_subdir(p->homes_fd, p->hash, &p->home_fd);
}

/* Moves a set into the home. If its name is taken, DATE-TIME-GENERATION becomes DATE-TIME.N-GENERATION. */
static int move_set(const struct fs_entry *set, int home)
{
	const int time_length = (int)strnlen(set->name, strlen("YYYYMMDD-HHMMSS"));
	char name[NAME_MAX + 1];

	for (int i = 0; i < SET_RENAME_ATTEMPTS_MAX; i++) {
		(void)snprintf(name, sizeof(name), "%.*s%s%.0d%s", time_length, set->name,
			       i ? "." : "", i, set->name + time_length);
		/* This replaces only an empty directory. */
		if (!renameat(set->parent_fd, set->name, home, name))
			return 0;
		if (errno != EEXIST && errno != ENOTEMPTY)
			break;
	}
	return -errno;
}

/* Moves all sets of a subdirectory into the home, and removes it. */
static int move_sets(int parent, const char *name, int home)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	AUTO_CLOSE int store = -1;
	int r = untrusted_dir_open_subdir(parent, name, &store);

	if (r)
		return r;
	for (walk_start(&walk, store, "", NULL); !r && walk_next(&walk); walk.descend = false)
		if (entry_is_directory(&walk.entry))
			r = move_set(&walk.entry, home);
	return r ? r : unlinkat(parent, name, AT_REMOVEDIR) < 0 ? -errno : 0;
}

/* The link is relative, so that it also works where the disk is mounted elsewhere, as in a rescue system. */
static int link_to_home(const struct home_path *p)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char link[32], home[PATH_MAX] = "";
	const char *from = p->resolved;
	size_t common = 0;

	(void)snprintf(link, sizeof(link), "/proc/self/fd/%d", p->home_fd);
	if (readlink(link, home, sizeof(home) - 1) < 0)
		return -errno;
	for (size_t i = 0; from[i] && from[i] == home[i]; i++)
		if (from[i] == '/')
			common = i;
	buf_adds(&text, "..");
	for (const char *slash = from + common; slash; slash = strchr(slash + 1, '/'))
		buf_adds(&text, "/..");
	buf_adds(&text, home + common);
	if (buf_error(&text))
		return -ENOMEM;
	return symlinkat(text.data, p->private_fd, CONFLICTS_SUBDIR_NAME) < 0 ? -errno : 0;
}

/*
 * Release 0.3.0 kept a second link to each conflict in BASE/conflict-backup-v1/HASH/ID/SET/PATH. HASH is that of the
 * resolved path, and ID identifies .quorate/.gitignore. The links of the current ID are duplicates, or their conflicts
 * were resolved. Those of another ID have outlived their .quorate.
 */
static int open_backups(const struct home_path *p, char hash[HASH_NAME_MAX], int *ret_all,
			int *ret_own)
{
	const int r = untrusted_dir_open_subdir(p->base_fd, BACKUPS_DIR_NAME, ret_all);

	(void)snprintf(hash, HASH_NAME_MAX, "%016" PRIx64, hash_text(p->resolved));
	return r ? r : untrusted_dir_open_subdir(*ret_all, hash, ret_own);
}

static int move_backups(const struct home_path *p, int backups)
{
	AUTO_FS_ENTRY struct fs_entry marker = FS_ENTRY_INIT;
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	char id[HASH_NAME_MAX] = "";
	int r = 0;

	if (!entry_open(p->private_fd, GIT_IGNORE_FILE, &marker))
		(void)snprintf(id, sizeof(id), "%" PRIx64 "-%" PRIx64, (uint64_t)marker.st.stx_ino,
			       (uint64_t)statx_time_ns(marker.st.stx_mask & STATX_BTIME ?
							       marker.st.stx_btime :
							       marker.st.stx_mtime));
	for (walk_start(&walk, backups, "", NULL); !r && walk_next(&walk); walk.descend = false)
		r = strcmp(walk.entry.name, id) ? move_sets(backups, walk.entry.name, p->home_fd) :
						  untrusted_dir_remove_entry(backups, id);
	return r;
}

static void replace_link_with_directory(const struct home_path *p)
{
	if (!unlinkat(p->private_fd, CONFLICTS_SUBDIR_NAME, 0))
		(void)mkdirat(p->private_fd, CONFLICTS_SUBDIR_NAME, 0700);
}

static bool link_is_dangling(const struct home_path *p)
{
	struct stat st;

	return fstatat(p->private_fd, CONFLICTS_SUBDIR_NAME, &st, 0) < 0 && errno == ENOENT;
}

int conflict_home_update(const char *directory, bool create)
{
	AUTO_HOME_PATH struct home_path p = HOME_PATH_INIT;
	AUTO_CLOSE int inner = -1, all_backups = -1, backups = -1;
	char backups_name[HASH_NAME_MAX];
	const bool possible = !home_path_open(directory, &p);
	int r;

	if (link_is_dangling(&p))
		replace_link_with_directory(&p);
	/* A running `rm -r` would fail at a new entry, so a missing .quorate/conflicts stays missing. */
	r = untrusted_dir_open_subdir(p.private_fd, CONFLICTS_SUBDIR_NAME, &inner);
	if (!possible || (r && p.home_fd < 0))
		return 0;
	(void)open_backups(&p, backups_name, &all_backups, &backups);
	if (p.home_fd < 0 && !create && backups < 0 && !has_entries(inner, ""))
		return 0;
	r = make_home(&p);
	if (!r && inner >= 0) {
		r = move_sets(p.private_fd, CONFLICTS_SUBDIR_NAME, p.home_fd);
		r = r && r != -ENOENT ? r : link_to_home(&p);
	}
	if (r || backups < 0)
		return r;
	r = move_backups(&p, backups);
	if (!unlinkat(all_backups, backups_name, AT_REMOVEDIR))
		(void)unlinkat(p.base_fd, BACKUPS_DIR_NAME, AT_REMOVEDIR);
	return r;
}

void conflict_home_remove_if_empty(const char *directory)
{
	AUTO_HOME_PATH struct home_path p = HOME_PATH_INIT;

	if (home_path_open(directory, &p) || unlinkat(p.homes_fd, p.hash, AT_REMOVEDIR) < 0)
		return;
	if (link_is_dangling(&p))
		replace_link_with_directory(&p);
	if (!unlinkat(p.base_fd, HOMES_DIR_NAME, AT_REMOVEDIR))
		remove_base_if_empty(&p);
}

void conflict_home_move_store(const char *directory, int to_fd, const char *name)
{
	AUTO_HOME_PATH struct home_path p = HOME_PATH_INIT;

	(void)home_path_open(directory, &p);
	if (p.home_fd < 0)
		(void)renameat(p.private_fd, CONFLICTS_SUBDIR_NAME "/", to_fd, name);
	else if (!renameat(p.homes_fd, p.hash, to_fd, name))
		replace_link_with_directory(&p);
}
