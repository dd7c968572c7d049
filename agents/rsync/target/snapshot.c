// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/snapshot.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/fault.h"
#include "base/num.h"
#include "base/untrusted_dir.h"
#include "base/selinux.h"
#include "rsync/config.h"
#include "rsync/state/conflict_backup.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/filter.h"
#include "rsync/state/guard.h"
#include "rsync/state/inode_receipt.h"
#include "rsync/state/receipts.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/install.h"

#define SNAPSHOT_NUMBER_DIGITS 9 /* of the generation and the number, so that names sort by age */
#define SNAPSHOT_NAME_MAX 64
#define RETIRED_DIR_NAME ".old-v1" /* in DIRECTORY.snapshots; only root can enter it */
#define ROLLED_BACK_MARKER                                                                         \
	"rolled-back" /* in the .quorate of a snapshot that a rollback has left */

struct snapshots {
	int link_dir_fd, store_fd; /* the directories that contain the link and the snapshots */
	int retired_fd;		   /* RETIRED_DIR_NAME, or -1 */
	const char *link_name;	   /* borrowed */
	struct dirent **entries;   /* the snapshots, oldest first; owned */
	int count;
	int current_index; /* index of the snapshot that the link names, or -1 */
};

#define AUTO_SNAPSHOTS CLEANUP(snapshots_release)
#define SNAPSHOTS_INIT                                                                             \
	((struct snapshots){                                                                       \
		.link_dir_fd = -1, .store_fd = -1, .retired_fd = -1, .current_index = -1})

static void snapshots_release(struct snapshots *s)
{
	for (int i = 0; i < s->count; i++)
		free(s->entries[i]);
	free(s->entries);
	cleanup_close(&s->link_dir_fd);
	cleanup_close(&s->store_fd);
	cleanup_close(&s->retired_fd);
}

static int snapshot_has_valid_name(const struct dirent *entry)
{
	const char *name = entry->d_name;

	return entry->d_type != DT_LNK && strlen(name) >= 2 * SNAPSHOT_NUMBER_DIGITS + 1 &&
	       name[SNAPSHOT_NUMBER_DIGITS] == '.' && !name[strspn(name, "0123456789.")];
}

/* Opens DIRECTORY.snapshots. Returns like trusted_path_mkdirs(). */
static int snapshot_open_store(const char *directory, int *ret_store, struct fault *fault)
{
	AUTO_BUF struct buf path = BUF_INIT;

	buf_addf(&path, "%s" SNAPSHOTS_DIR_SUFFIX, directory);
	return buf_error(&path) ? -ENOMEM : trusted_path_mkdirs(path.data, ret_store, fault);
}

static bool snapshot_is_retired(const struct snapshots *s, const char *name)
{
	struct stat st;

	return s->retired_fd >= 0 && !fstatat(s->retired_fd, name, &st, AT_SYMLINK_NOFOLLOW);
}

/* Opens a snapshot, whether it is retired or not. Returns 0 or -errno. */
static int snapshot_open(const struct snapshots *s, const char *name, int *ret_fd)
{
	return untrusted_dir_open_subdir(snapshot_is_retired(s, name) ? s->retired_fd : s->store_fd,
					 name, ret_fd);
}

/* Appends the real path of a snapshot, whether it is retired or not. Returns 0 or -ENOMEM. */
static int snapshot_real_path(const struct snapshots *s, const char *directory, const char *name,
			      struct buf *path)
{
	buf_addf(path, "%s" SNAPSHOTS_DIR_SUFFIX "/%s%s", directory,
		 snapshot_is_retired(s, name) ? RETIRED_DIR_NAME "/" : "", name);
	return buf_error(path);
}

/* Adds the snapshots in a directory to the sorted list, unless it has them. Returns 0 or -errno. */
static int snapshots_add_from(struct snapshots *s, int dir)
{
	AUTO_FREE struct dirent **found = NULL;
	const int count = scandirat(dir, ".", &found, snapshot_has_valid_name, NULL);
	struct dirent **all;

	if (count <= 0)
		return count ? -errno : 0;
	all = reallocarray(s->entries, (size_t)s->count + (size_t)count, sizeof(struct dirent *));
	if (all)
		s->entries = all;
	for (int i = 0; i < count; i++) {
		int at = 0;

		while (all && at < s->count && strcmp(all[at]->d_name, found[i]->d_name) < 0)
			at++;
		/* A filesystem without d_type also lists the link to a retired snapshot. */
		if (!all || (at < s->count && !strcmp(all[at]->d_name, found[i]->d_name))) {
			free(found[i]);
			continue;
		}
		for (int later = s->count++; later > at; later--)
			all[later] = all[later - 1];
		all[at] = found[i];
	}
	return all ? 0 : -ENOMEM;
}

static int snapshots_load(const char *directory, struct snapshots *s, struct fault *fault)
{
	char text[PATH_MAX + 1] = "";
	const char *slash;
	int r = trusted_path_open_parent(directory, &s->link_dir_fd, fault);

	if (!r)
		r = snapshot_open_store(directory, &s->store_fd, fault);
	if (r)
		return r;
	s->link_name = strrchr(directory, '/') + 1;
	r = snapshots_add_from(s, s->store_fd);
	if (!r && !untrusted_dir_open_subdir(s->store_fd, RETIRED_DIR_NAME, &s->retired_fd))
		r = snapshots_add_from(s, s->retired_fd);
	if (r)
		return fault_set_errno(fault, r, "cannot list the snapshots of %s", directory);
	slash = readlinkat(s->link_dir_fd, s->link_name, text, PATH_MAX) < 0 ? NULL :
									       strrchr(text, '/');
	for (int i = 0; slash && i < s->count; i++)
		if (!strcmp(s->entries[i]->d_name, slash + 1))
			s->current_index = i;
	return 0;
}

/* Switches the link atomically, by creating a new one and renaming it over the old one. */
static int snapshot_set_link(const struct snapshots *s, const char *name)
{
	AUTO_BUF struct buf text = BUF_INIT;

	if (snapshot_path(s->link_name, name, &text))
		return -ENOMEM;
	(void)unlinkat(s->store_fd, "link", 0);
	/* The link's target is relative to its final location, not its temporary one. */
	if (symlinkat(text.data, s->store_fd, "link") < 0 ||
	    renameat(s->store_fd, "link", s->link_dir_fd, s->link_name) < 0)
		return -errno;
	return 0;
}

int snapshot_path(const char *directory, const char *name, struct buf *path)
{
	buf_addf(path, "%s" SNAPSHOTS_DIR_SUFFIX "/%s", directory, name);
	return buf_error(path);
}

/* Returns the next unused number, so that names sort by age. */
static long long next_number(const struct snapshots *s)
{
	long long next = 0, number;

	for (int i = 0; i < s->count; i++)
		if (!num_parse(strchr(s->entries[i]->d_name, '.') + 1, 0, INT64_MAX - 1, &number) &&
		    number >= next)
			next = number + 1;
	return next;
}

static void format_next_name(const struct snapshots *s, uint64_t generation,
			     char name[SNAPSHOT_NAME_MAX])
{
	(void)snprintf(name, SNAPSHOT_NAME_MAX, "%0*llu.%0*lld", SNAPSHOT_NUMBER_DIGITS,
		       (unsigned long long)generation, SNAPSHOT_NUMBER_DIGITS, next_number(s));
}

static uint64_t snapshot_generation(const struct snapshots *s, int index)
{
	return strtoull(s->entries[index]->d_name, NULL, 10);
}

/* Exchanges the real directory with a link to its new place, so that it is never missing. */
static int move_directory_into_store(const struct snapshots *s, const char *name)
{
	AUTO_BUF struct buf text = BUF_INIT;

	if (snapshot_path(s->link_name, name, &text))
		return -ENOMEM;
	(void)unlinkat(s->store_fd, name, 0); /* the link of an interrupted attempt */
	if (symlinkat(text.data, s->store_fd, name) < 0)
		return -errno;
	if (!renameat2(s->store_fd, name, s->link_dir_fd, s->link_name, RENAME_EXCHANGE))
		return 0;
	(void)unlinkat(s->store_fd, name, 0);
	/* NFS and older ZFS cannot exchange. */
	return renameat(s->link_dir_fd, s->link_name, s->store_fd, name) < 0 ? -errno : 0;
}

/* Makes a real directory the newest snapshot. It is the first one, or a deployment has replaced the link. */
static int adopt_directory(const struct snapshots *s, const char *directory,
			   char name[SNAPSHOT_NAME_MAX])
{
	const struct rsync_config config = {.directory = directory};
	struct directory_state dir = {.generation = 0};

	conflict_backup_dissolve(directory);
	if (s->count) {
		(void)guard_inspect_directory(&config, NULL, &dir, NULL);
		format_next_name(s, MAX(dir.generation, snapshot_generation(s, s->count - 1)),
				 name);
	}
	return move_directory_into_store(s, name);
}

int snapshot_init_layout(const char *directory, struct fault *fault)
{
	char name[SNAPSHOT_NAME_MAX] = "000000000.000000000";
	AUTO_SNAPSHOTS struct snapshots s = SNAPSHOTS_INIT;
	AUTO_CLOSE int private_dir = -1, content = -1;
	struct stat st;
	int r = snapshots_load(directory, &s, fault);

	if (r)
		return r;
	if (fstatat(s.link_dir_fd, s.link_name, &st, AT_SYMLINK_NOFOLLOW) < 0) {
		if (errno != ENOENT || (mkdirat(s.store_fd, name, 0755) < 0 && errno != EEXIST))
			r = -errno;
	} else if (S_ISLNK(st.st_mode)) {
		return 0;
	} else {
		r = S_ISDIR(st.st_mode) ? adopt_directory(&s, directory, name) : -ENOTDIR;
	}
	if (!r && !untrusted_dir_open_subdir(s.store_fd, name, &content))
		selinux_copy_label(s.store_fd, content, NULL); /* the link inherits it */
	if (!r)
		r = snapshot_set_link(&s, name);
	/* Inside the snapshots, the stores of mode=live would be copied forever. */
	if (!r && !private_dir_open(directory, "", &private_dir, NULL)) {
		(void)renameat(private_dir, "trash", s.store_fd, ".trash");
		(void)renameat(private_dir, CONFLICTS_SUBDIR_NAME "/", s.store_fd,
			       SNAPSHOT_CONFLICTS_NAME);
	}
	return fault_set_errno(fault, r, "cannot convert %s to a snapshot", directory);
}

int snapshot_switch(const char *directory, uint64_t generation, struct fault *fault)
{
	AUTO_SNAPSHOTS struct snapshots s = SNAPSHOTS_INIT;
	char name[SNAPSHOT_NAME_MAX];
	int r = snapshots_load(directory, &s, fault);

	if (r)
		return r;
	format_next_name(&s, generation, name);
	(void)unlinkat(s.store_fd, name, 0); /* the link to a snapshot that was removed manually */
	r = renameat(s.store_fd, SNAPSHOT_UNFINISHED_NAME, s.store_fd, name) < 0 ?
		    -errno :
		    snapshot_set_link(&s, name);
	return fault_set_errno(fault, r, "cannot switch the current snapshot of %s", directory);
}

int snapshot_find_next_to_prune(const char *directory, long keep, struct buf *path)
{
	AUTO_SNAPSHOTS struct snapshots s = SNAPSHOTS_INIT;
	const int r = snapshots_load(directory, &s, NULL);

	if (r || s.current_index < 0)
		return r ? r : -ENOENT;
	return s.count - 1 > keep ? snapshot_real_path(&s, directory,
						       s.entries[!s.current_index]->d_name, path) :
				    0;
}

int snapshot_prepare_removal(const char *directory, const char *name, int *ret_parent,
			     struct fault *fault)
{
	AUTO_SNAPSHOTS struct snapshots s = SNAPSHOTS_INIT;
	const int r = snapshots_load(directory, &s, fault);

	if (r)
		return r;
	if (snapshot_is_retired(&s, name)) {
		(void)unlinkat(s.store_fd, name, 0);
		*ret_parent = TAKE_FD(s.retired_fd);
	} else {
		*ret_parent = TAKE_FD(s.store_fd);
	}
	return 0;
}

/* Release 0.3.0 set old snapshots to mode 0. Gives such a one the mode of the current one. Returns 0 or -errno. */
static int repair_legacy_mode(const struct snapshots *s, const char *name)
{
	AUTO_CLOSE int old = -1;
	struct stat st, current;
	const int r = snapshot_open(s, name, &old);

	if (r)
		return r;
	if (fstat(old, &st) < 0 || fstatat(s->store_fd, s->entries[s->current_index]->d_name,
					   &current, AT_SYMLINK_NOFOLLOW) < 0)
		return -errno;
	return !(st.st_mode & 07777) && fchmod(old, current.st_mode & 07777) < 0 ? -errno : 0;
}

/* Moves a snapshot to RETIRED_DIR_NAME, and leaves a link in its place. Returns 0 or -errno. */
static int snapshot_retire(const struct snapshots *s, const char *name)
{
	char text[sizeof(RETIRED_DIR_NAME "/") + NAME_MAX];

	if (snapshot_is_retired(s, name))
		return 0;
	(void)snprintf(text, sizeof(text), RETIRED_DIR_NAME "/%s", name);
	if (renameat(s->store_fd, name, s->retired_fd, name) < 0 ||
	    symlinkat(text, s->store_fd, name) < 0)
		return -errno;
	return 0;
}

/* Moves a snapshot back if it is retired. Returns 0 or -errno. */
static int snapshot_reinstate(const struct snapshots *s, const char *name)
{
	if (!snapshot_is_retired(s, name))
		return 0;
	(void)unlinkat(s->store_fd, name, 0);
	return renameat(s->retired_fd, name, s->store_fd, name) < 0 ? -errno : 0;
}

void snapshot_retire_old(const char *directory)
{
	AUTO_SNAPSHOTS struct snapshots s = SNAPSHOTS_INIT;
	AUTO_CLOSE int retired = -1;
	struct stat st;

	/* Loading would create the store, perhaps in a mount that covers the real one. */
	if (access(directory, F_OK) < 0 || snapshots_load(directory, &s, NULL) ||
	    s.current_index < 0)
		return;
	private_dir_hide_from_git(s.store_fd);
	/* This also undoes a chmod -R, and creates the directory before the disk may be full. */
	if (private_dir_make_subdir(s.store_fd, RETIRED_DIR_NAME, &retired))
		return;
	if (s.retired_fd < 0)
		s.retired_fd = TAKE_FD(retired);
	if (fstatat(s.link_dir_fd, s.link_name, &st, AT_SYMLINK_NOFOLLOW) < 0 ||
	    llabs(time(NULL) - st.st_mtime) < SNAPSHOT_RETIRE_DELAY_S)
		return;
	for (int i = 0; i < s.count; i++)
		if (i != s.current_index && !snapshot_retire(&s, s.entries[i]->d_name))
			(void)repair_legacy_mode(&s, s.entries[i]->d_name);
}

/* Returns the index of the snapshot that was in use before the current one, or -1. */
static int find_previous_snapshot(const struct snapshots *s)
{
	for (int i = s->current_index - 1; i >= 0; i--) {
		AUTO_FS_ENTRY struct fs_entry marker = FS_ENTRY_INIT;
		AUTO_CLOSE int snapshot = -1;

		if (snapshot_open(s, s->entries[i]->d_name, &snapshot) ||
		    entry_open(snapshot, CONFIG_PRIVATE_DIR "/" ROLLED_BACK_MARKER, &marker))
			return i;
	}
	return -1;
}

static void mark_rolled_back(const struct snapshots *s, const char *name)
{
	AUTO_CLOSE int snapshot = -1, private_dir = -1, marker = -1;

	if (!untrusted_dir_open_subdir(s->store_fd, name, &snapshot) &&
	    !untrusted_dir_make_subdir(snapshot, CONFIG_PRIVATE_DIR, &private_dir))
		(void)untrusted_dir_create_file(private_dir, ROLLED_BACK_MARKER, &marker);
}

int snapshot_roll_back(const char *directory, struct fault *fault)
{
	AUTO_SNAPSHOTS struct snapshots s = SNAPSHOTS_INIT;
	int r = snapshots_load(directory, &s, fault);
	const int previous_index = find_previous_snapshot(&s);

	if (r)
		return r;
	if (previous_index < 0)
		return fault_set(fault, FAULT_GENERIC, -ENOENT, "%s has no snapshot older than %s",
				 directory,
				 s.current_index ? "the current one" : s.entries[0]->d_name);
	r = repair_legacy_mode(&s, s.entries[previous_index]->d_name);
	if (!r)
		r = snapshot_reinstate(&s, s.entries[previous_index]->d_name);
	if (!r)
		r = snapshot_set_link(&s, s.entries[previous_index]->d_name);
	if (!r)
		mark_rolled_back(&s, s.entries[s.current_index]->d_name);
	return fault_set_errno(fault, r, "cannot switch the current snapshot of %s", directory);
}

static bool snapshot_shares_inode(int top_fd, const struct fs_entry *e)
{
	AUTO_FS_ENTRY struct fs_entry counterpart = FS_ENTRY_INIT;

	return e->st.stx_nlink > 1 && !entry_open(top_fd, e->path, &counterpart) &&
	       entry_same_inode(e, &counterpart);
}

/*
 * Returns whether a file of an old snapshot was changed after `generation`, in which that snapshot was
 * superseded. A source issues a new receipt for each change. An open file has none yet, and that of a
 * version which only old snapshots contain may have expired.
 */
static bool file_changed_in_place(int receipts, const struct fs_entry *e, uint64_t generation,
				  int current_fd)
{
	struct sync_position stamp;

	if (receipts_get_entry_position(receipts, e, &stamp))
		return stamp.generation > generation;
	/* rsync dates a file before its creation, and a write afterwards. */
	return snapshot_shares_inode(current_fd, e) ||
	       (e->st.stx_mask & STATX_BTIME &&
		statx_time_ns(e->st.stx_mtime) > statx_time_ns(e->st.stx_btime));
}

int snapshot_check_rollback(const char *directory, const struct filter *filter, struct fault *fault)
{
	AUTO_SNAPSHOTS struct snapshots s = SNAPSHOTS_INIT;
	AUTO_BUF struct buf path = BUF_INIT, example = BUF_INIT;
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	AUTO_CLOSE int current = -1, previous = -1, receipts = -1;
	size_t changed = 0;
	int r = snapshots_load(directory, &s, fault);
	const int previous_index = find_previous_snapshot(&s);

	if (r || previous_index < 0)
		return r;
	r = snapshot_real_path(&s, directory, s.entries[previous_index]->d_name, &path);
	if (!r)
		r = trusted_path_open(directory, &current, fault);
	if (!r)
		r = trusted_path_open(path.data, &previous, fault);
	if (r)
		return r;
	if (replicated_dir_is_empty(path.data, filter))
		return fault_set(fault, FAULT_GENERIC, -ENOENT,
				 "cannot roll back: the previous snapshot %s is empty", path.data);
	receipts = receipts_open(path.data, false);
	for (walk_start(&walk, previous, "", filter); walk_next_replicated(&walk);)
		if (entry_is_file(&walk.entry) &&
		    file_changed_in_place(receipts, &walk.entry,
					  snapshot_generation(&s, s.current_index), current) &&
		    !changed++)
			buf_adds(&example, walk.entry.path);
	if (changed)
		return fault_set(
			fault, FAULT_GENERIC, -ESTALE,
			"cannot roll back: %zu files, such as %.80s, were changed in place, and thus also in the previous snapshot; restore them from a target's snapshots or trash",
			changed, example.data);
	return fault_set_errno(fault, walk.error, "cannot read %s", path.data);
}

void snapshot_walk_release(struct snapshot_walk *s)
{
	walk_release(&s->walk);
	cleanup_close(&s->snapshot_fd);
	cleanup_close(&s->next_snapshot_fd);
	cleanup_close(&s->receipts_fd);
	*s = SNAPSHOT_WALK_INIT;
}

static int snapshot_copy_attributes(const struct snapshot_walk *s, const char *path)
{
	static const struct rsync_config all = {
		.preserve_owner = true, .acls = true, .xattrs = true};
	AUTO_CLOSE int from = -1, to = -1;
	struct stat st;
	int r = entry_open_directory(s->snapshot_fd, path, &from);

	if (!r)
		r = entry_open_directory(s->next_snapshot_fd, path, &to);
	if (!r)
		r = install_copy_dir_attributes(&all, from, to);
	if (r >= 0 && !fstat(from, &st))
		(void)futimens(to, (const struct timespec[]){st.st_atim, st.st_mtim});
	return r < 0 ? r : 0;
}

static int snapshot_copy_entry(const struct snapshot_walk *s, const struct fs_entry *e)
{
	AUTO_CLOSE int to = -1;
	int r;

	if (s->walk.is_mount)
		return -EXDEV;
	if (s->all_entries_linked)
		return entry_is_directory(e) ? snapshot_copy_attributes(s, e->path) : 0;
	r = entry_open_directory(s->next_snapshot_fd, s->walk.parent_path.data, &to);
	if (!r && (entry_is_directory(e) ? mkdirat(to, e->name, 0700) :
					   linkat(e->parent_fd, e->name, to, e->name, 0)) < 0)
		r = -errno;
	return r;
}

static int start_snapshot_copy(struct snapshot_walk *s, const char *directory, struct fault *fault)
{
	AUTO_CLOSE int store = -1;
	int r = snapshot_open_store(directory, &store, fault);

	if (!r)
		r = trusted_path_open(directory, &s->snapshot_fd, fault);
	if (r)
		return r;
	walk_start(&s->walk, s->snapshot_fd, "", NULL);
	s->walk.skip_file_stat = true;
	r = private_dir_make_subdir(store, SNAPSHOT_UNFINISHED_NAME, &s->next_snapshot_fd);
	return r ? fault_set_errno(fault, r, "cannot create a snapshot of %s", directory) : 1;
}

int snapshot_copy_step(struct snapshot_walk *s, const char *directory, struct fault *fault)
{
	const char *path = directory;
	int r = 0;

	if (s->snapshot_fd < 0)
		return start_snapshot_copy(s, directory, fault);
	if (walk_is_seeking(&s->walk))
		return 1;
	if (walk_next(&s->walk)) {
		path = s->walk.entry.path;
		r = snapshot_copy_entry(s, &s->walk.entry);
	} else if (s->walk.error) {
		r = s->walk.error;
	} else if (!s->all_entries_linked) {
		s->all_entries_linked = true;
		walk_start(&s->walk, s->snapshot_fd, "", NULL);
		s->walk.skip_file_stat = true;
	} else if (!(r = snapshot_copy_attributes(s, ""))) { /* only now can other users enter */
		snapshot_walk_release(s);
		return 0;
	}
	/* Programs may remove or replace entries meanwhile; snapshot_conflict_scan_step() finds their writes. */
	if (!r || (path != directory && (r == -ENOENT || r == -ENOTDIR || r == -EEXIST)))
		return 1;
	if (r == -EXDEV && !s->walk.is_mount)
		return fault_set(
			fault, FAULT_GENERIC, r,
			"cannot create a snapshot: the directory and its snapshots must be on the same mount and Btrfs subvolume");
	return fault_set(fault, FAULT_GENERIC, r, "cannot create a snapshot: %.150s: %s", path,
			 r == -EXDEV ? "mounts are not supported" : strerror(-r));
}

/*
 * Returns the value for conflict_min_btime_ns. The modification time of a snapshot's .quorate records when
 * the snapshot was first searched. If this node may have been the source since then, applications
 * have legitimately written to inodes that the snapshot shares. In that case only files that were
 * created later count as local.
 */
static int64_t get_conflict_min_btime_ns(const struct snapshot_walk *s, const char *snapshot)
{
	AUTO_FS_ENTRY struct fs_entry private_dir = FS_ENTRY_INIT;

	if (!s->deleting_snapshot) {
		(void)utimensat(s->snapshot_fd, CONFIG_PRIVATE_DIR, NULL, AT_SYMLINK_NOFOLLOW);
		return 0;
	}
	if (strtoull(strrchr(snapshot, '/') + 1, NULL, 10) ==
		    s->installer->conflict_set.generation ||
	    entry_open(s->snapshot_fd, CONFIG_PRIVATE_DIR, &private_dir) ||
	    !(private_dir.st.stx_mask & STATX_BTIME))
		return 0;
	return statx_time_ns(private_dir.st.stx_mtime);
}

static void open_next_newer_snapshot(struct snapshot_walk *s, const char *snapshot)
{
	AUTO_SNAPSHOTS struct snapshots all = SNAPSHOTS_INIT;

	if (snapshots_load(s->installer->ctx->config->directory, &all, NULL))
		return;
	for (int i = 1; i < all.count; i++)
		if (!strcmp(all.entries[i - 1]->d_name, strrchr(snapshot, '/') + 1))
			(void)snapshot_open(&all, all.entries[i]->d_name, &s->next_snapshot_fd);
}

void snapshot_conflict_scan_start(struct snapshot_walk *s, struct installer *in,
				  const char *snapshot, bool pruning)
{
	AUTO_FS_ENTRY struct fs_entry receipts = FS_ENTRY_INIT;
	int r;

	snapshot_walk_release(s);
	s->installer = in;
	s->deleting_snapshot = pruning;
	if (pruning)
		open_next_newer_snapshot(s, snapshot);
	r = trusted_path_open(snapshot, &s->snapshot_fd, NULL);
	if (r)
		(void)installer_set_error(in, "open snapshot", snapshot, r);
	/*
	 * Skip snapshots made by a Quorate release without receipts: every old file version in them
	 * would look like a local change.
	 */
	else if (entry_open(s->snapshot_fd, CONFIG_PRIVATE_DIR "/" RECEIPTS_FILE, &receipts) !=
		 -ENOENT)
		walk_start(&s->walk, s->snapshot_fd, "", NULL);
	s->receipts_fd = receipts_open(snapshot, false);
	s->conflict_min_btime_ns = r ? 0 : get_conflict_min_btime_ns(s, snapshot);
}

/*
 * An excluded file that was created in the old snapshot after it had been copied is linked into the
 * current snapshot.
 */
static void link_excluded_into_current(const struct snapshot_walk *s, const struct fs_entry *old)
{
	AUTO_FS_ENTRY struct fs_entry current = FS_ENTRY_INIT;

	if (s->deleting_snapshot || old->st.stx_nlink > 1)
		return;
	if (entry_open_creating_parents(s->installer->top_fd, old->path, s->snapshot_fd,
					&current) != -ENOENT ||
	    linkat(old->parent_fd, old->name, current.parent_fd, current.name, 0) < 0)
		(void)install_save_snapshot_conflict(s->installer, old);
}

/* A power loss may have discarded the receipt of a version that only old snapshots contain. */
static bool old_file_is_copy(const struct snapshot_walk *s, const struct fs_entry *old)
{
	const struct receipt_context *context = s->installer->ctx->receipt_context;
	struct sync_position stamp;

	if (receipts_has(s->receipts_fd, old))
		return true;
	return context && inode_receipt_get(old, &stamp) &&
	       position_same_generation(&stamp, &context->source_lineage.position);
}

static void save_conflict_trash_if_pruning(const struct snapshot_walk *s, struct fs_entry *old)
{
	struct installer *in = s->installer;

	if (filter_excludes_path(in->ctx->filter, old->path, false)) {
		link_excluded_into_current(s, old);
		return;
	}
	if (snapshot_shares_inode(in->top_fd, old))
		return;
	if (statx_time_ns(old->st.stx_btime) >= s->conflict_min_btime_ns &&
	    !old_file_is_copy(s, old))
		(void)install_save_snapshot_conflict(in, old);
	/*
	 * Delete the file before its receipt. Otherwise, a pruning that is interrupted and repeated
	 * would find the file without a receipt and save it as a conflict.
	 */
	if (s->deleting_snapshot && !in->error && !entry_stat(old) &&
	    !snapshot_shares_inode(s->next_snapshot_fd, old) &&
	    !install_delete_old_snapshot_file(in, s->snapshot_fd, old))
		receipts_remove(in->receipts_fd, old);
}

bool snapshot_conflict_scan_step(struct snapshot_walk *s)
{
	struct fs_entry *old = &s->walk.entry;

	if (walk_is_seeking(&s->walk))
		return true;
	if (!walk_next(&s->walk)) {
		if (s->walk.error)
			(void)installer_set_error(s->installer, "read", "an old snapshot",
						  s->walk.error);
		snapshot_walk_release(s);
		return false;
	}
	if (s->walk.is_mount)
		(void)installer_set_error(s->installer, "prune an old snapshot that contains",
					  old->path, -EBUSY);
	else if (!strcmp(old->path, CONFIG_PRIVATE_DIR))
		s->walk.descend = false;
	else if (!entry_is_directory(old))
		save_conflict_trash_if_pruning(s, old);
	return true;
}
