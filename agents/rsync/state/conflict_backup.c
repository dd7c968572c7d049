// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/conflict_backup.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/hash.h"
#include "base/log.h"
#include "base/untrusted_dir.h"
#include "daemon/blocking_job.h"
#include "rsync/config.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/entry.h"
#include "rsync/state/guard.h"
#include "rsync/state/history.h"
#include "rsync/state/state_file.h"
#include "rsync/state/trusted_path.h"

#define BACKUPS_DIR_NAME "conflict-backup-v1"
#define HOMES_DIR_NAME "conflicts-v1"
#define BACKUP_NAME_MAX 48
#define BACKUP_INTERVAL_MS 30000
#define BACKUP_PAUSE_FACTOR 100 /* a large store is read for at most a hundredth of the time */

/* The directories of a store and its backup. Those that do not exist are -1. */
struct backup {
	int private_fd, store_fd;
	int parent_fd; /* contains BASE as .quorate; -1 if BASE is the state directory */
	int base_fd, ids_fd, links_fd, home_fd;
	char ids_path[BACKUP_NAME_MAX], home_path[BACKUP_NAME_MAX]; /* below BASE */
	char id[BACKUP_NAME_MAX];				    /* "" without a marker */
};

struct backup_job {
	const struct daemon_context *ctx; /* not for the thread */
	int error;
	unsigned long recovered;
	long long duration_ms;
	char directory[];
};

static void backup_close(struct backup *b)
{
	int *const fds[] = {&b->private_fd, &b->store_fd, &b->parent_fd, &b->base_fd,
			    &b->ids_fd,	    &b->links_fd, &b->home_fd};

	for (size_t i = 0; i < ARRAY_SIZE(fds); i++)
		cleanup_close(fds[i]);
}

#define AUTO_BACKUP CLEANUP(backup_close)

static bool is_same_mount(int one, int other)
{
	struct statx a, b;

	return !statx(one, "", AT_EMPTY_PATH, STATX_MNT_ID, &a) &&
	       !statx(other, "", AT_EMPTY_PATH, STATX_MNT_ID, &b) && a.stx_mnt_id == b.stx_mnt_id &&
	       a.stx_dev_major == b.stx_dev_major && a.stx_dev_minor == b.stx_dev_minor;
}

/* Opens BASE or its parent, if there can be one. `resolved` is the path of `top_fd`. */
static void find_base(int top_fd, const char *resolved, struct backup *b)
{
	AUTO_CLOSE int state = -1;

	if (!path_is_within(state_file_directory(), resolved) &&
	    !untrusted_dir_open(state_file_directory(), &state) && is_same_mount(state, top_fd)) {
		b->base_fd = TAKE_FD(state);
		return;
	}
	for (const char *end = strchr(resolved + 1, '/'); end; end = strchr(end + 1, '/')) {
		AUTO_FREE char *parent = strndup(resolved, (size_t)(end - resolved));
		AUTO_CLOSE int fd = -1;

		if (!parent || trusted_path_open(parent, &fd, NULL) || !is_same_mount(fd, top_fd))
			continue;
		b->parent_fd = TAKE_FD(fd);
		(void)untrusted_dir_open_subdir(b->parent_fd, CONFIG_PRIVATE_DIR, &b->base_fd);
		return;
	}
}

/* Opens as much as exists. */
static struct backup backup_open(const char *directory)
{
	struct backup b = {-1, -1, -1, -1, -1, -1, -1, "", "", ""};
	AUTO_FREE char *resolved = trusted_path_resolve(directory);
	AUTO_FS_ENTRY struct fs_entry marker = FS_ENTRY_INIT;
	AUTO_CLOSE int top_fd = -1;

	if (!resolved || trusted_path_open(directory, &top_fd, NULL))
		return b;
	(void)untrusted_dir_open_subdir(top_fd, CONFIG_PRIVATE_DIR, &b.private_fd);
	/* A new store gets its ID first, so this order never pairs it with the previous one. */
	(void)untrusted_dir_open_subdir(b.private_fd, CONFLICTS_SUBDIR_NAME, &b.store_fd);
	if (!entry_open(b.private_fd, GIT_IGNORE_FILE, &marker))
		(void)snprintf(b.id, sizeof(b.id), "%" PRIx64 "-%" PRIx64,
			       (uint64_t)marker.st.stx_ino,
			       (uint64_t)statx_time_ns(marker.st.stx_mask & STATX_BTIME ?
							       marker.st.stx_btime :
							       marker.st.stx_mtime));
	(void)snprintf(b.ids_path, sizeof(b.ids_path), BACKUPS_DIR_NAME "/%016" PRIx64,
		       hash_text(resolved));
	(void)snprintf(b.home_path, sizeof(b.home_path), HOMES_DIR_NAME "/%016" PRIx64,
		       hash_text(directory));
	find_base(top_fd, resolved, &b);
	(void)untrusted_dir_open_subdir(b.base_fd, b.home_path, &b.home_fd);
	if (!untrusted_dir_open_subdir(b.base_fd, b.ids_path, &b.ids_fd) && *b.id)
		(void)untrusted_dir_open_subdir(b.ids_fd, b.id, &b.links_fd);
	return b;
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

/* Opens a subdirectory anew, after creating it or undoing a `chmod -R`. */
static int remake_subdir(int parent, const char *name, int *fd)
{
	AUTO_CLOSE int previous = TAKE_FD(*fd);

	return private_dir_make_subdir(parent, name, fd);
}

static int make_directories(struct backup *b)
{
	AUTO_CLOSE int all = -1;
	int r = b->parent_fd < 0 ? 0 : remake_subdir(b->parent_fd, CONFIG_PRIVATE_DIR, &b->base_fd);

	if (!r && b->parent_fd >= 0)
		private_dir_hide_from_git(b->base_fd);
	if (!r)
		r = private_dir_make_subdir(b->base_fd, BACKUPS_DIR_NAME, &all);
	if (!r)
		r = remake_subdir(all, strchr(b->ids_path, '/') + 1, &b->ids_fd);
	return r ? r : remake_subdir(b->ids_fd, b->id, &b->links_fd);
}

/* Other resources may use the same directories, and a parent's .quorate may belong to one. */
static void remove_empty_directories(const struct backup *b)
{
	AUTO_FS_ENTRY struct fs_entry dir = FS_ENTRY_INIT;

	(void)unlinkat(b->ids_fd, b->id, AT_REMOVEDIR);
	if (!entry_open(b->base_fd, b->ids_path, &dir))
		(void)conflicts_remove(b->base_fd, &dir);
	if (b->home_fd >= 0 && !entry_open(b->base_fd, b->home_path, &dir))
		(void)conflicts_remove(b->base_fd, &dir);
	if (b->parent_fd < 0 || has_entries(b->base_fd, GIT_IGNORE_FILE))
		return;
	(void)unlinkat(b->base_fd, GIT_IGNORE_FILE, 0);
	if (unlinkat(b->parent_fd, CONFIG_PRIVATE_DIR, AT_REMOVEDIR) < 0)
		private_dir_hide_from_git(b->base_fd);
}

/* Gives a file of the store `from` the same path in `to`. Returns -EEXIST if that is the path of another, *link. */
static int link_file(int from, const struct fs_entry *e, int to, struct fs_entry *link)
{
	const int r = entry_open_creating_parents(to, e->path, from, link);

	if (r == -ENOENT && link->parent_fd >= 0)
		return linkat(e->parent_fd, e->name, link->parent_fd, link->name, 0) < 0 ? -errno :
											   0;
	return r ? r : entry_same_inode(e, link) ? 0 : -EEXIST;
}

/* The same, but if another content has taken the path, the file goes to a set with the generation 0. */
static int recover_file(int from, const struct fs_entry *e, int to)
{
	const struct conflict_set_id set = {.created_at = conflict_set_creation_time(e->path)};
	AUTO_FS_ENTRY struct fs_entry other = FS_ENTRY_INIT;
	const char *slash = strchr(e->path, '/');
	struct fs_entry in_set = *e;
	const int r = link_file(from, e, to, &other);

	if (r != -EEXIST && r != -ENOTDIR)
		return r;
	in_set.path = slash ? slash + 1 : e->path;
	return entry_same_content(e, &other) ? 0 : conflicts_save(to, &set, -1, &in_set, false);
}

/* Empties an earlier store. A file keeps its name there until it has both others, so an interruption loses nothing. */
static int recover_files(const struct backup *b, int earlier, unsigned long *recovered)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	const struct fs_entry *e = &walk.entry;
	int error = 0;

	for (walk_start(&walk, earlier, "", NULL); walk_next_replicated(&walk);) {
		int r = entry_is_directory(e) ? 0 : recover_file(earlier, e, b->links_fd);

		if (r >= 0 && !entry_is_directory(e))
			r = recover_file(earlier, e, b->store_fd);
		if (r < 0)
			error = r;
		else if (conflicts_remove(earlier, e) >= 0 && !entry_is_directory(e))
			++*recovered;
	}
	return error ? error : walk.error;
}

static int recover_earlier_stores(const struct backup *b, unsigned long *recovered)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	int r = b->home_fd < 0 ? 0 : recover_files(b, b->home_fd, recovered);

	for (walk_start(&walk, b->ids_fd, "", NULL); walk_next(&walk); walk.descend = false) {
		AUTO_CLOSE int earlier = -1;
		int error;

		if (!strcmp(walk.entry.name, b->id) ||
		    untrusted_dir_open_subdir(b->ids_fd, walk.entry.name, &earlier))
			continue;
		error = recover_files(b, earlier, recovered);
		r = r ? r : error;
		(void)unlinkat(b->ids_fd, walk.entry.name, AT_REMOVEDIR);
	}
	return r;
}

static int update_links(const struct backup *b, int grace_s)
{
	AUTO_FS_ENTRY struct fs_entry other = FS_ENTRY_INIT;
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	const struct fs_entry *e = &walk.entry;
	int error = 0;

	for (walk_start(&walk, b->links_fd, "", NULL); walk_next_replicated(&walk);) {
		const int r = entry_open(b->store_fd, e->path, &other);

		/* The removal of a file's name from the store has set its ctime. */
		if (r == -ENOENT && llabs(time(NULL) - e->st.stx_ctime.tv_sec) >= grace_s)
			(void)conflicts_remove(b->links_fd, e);
		else if (!r && !entry_same_inode(e, &other) &&
			 !(entry_is_directory(e) && entry_is_directory(&other)))
			(void)untrusted_dir_remove_entry(e->parent_fd, e->name);
	}
	for (walk_start(&walk, b->store_fd, "", NULL); walk_next_replicated(&walk);) {
		const int r =
			entry_is_directory(e) ? 0 : link_file(b->store_fd, e, b->links_fd, &other);

		if (r && r != -ENOENT) /* the administrator may just have resolved it */
			error = r;
	}
	return error ? error : walk.error;
}

/* Replaces the link of release 0.4.0 with a directory. A link that leads to anything but the home stays. */
static void replace_link_to_home(struct backup *b)
{
	struct stat st;
	const bool is_link =
		!fstatat(b->private_fd, CONFLICTS_SUBDIR_NAME, &st, AT_SYMLINK_NOFOLLOW) &&
		S_ISLNK(st.st_mode);

	if (b->home_fd < 0 &&
	    !(is_link && fstatat(b->private_fd, CONFLICTS_SUBDIR_NAME, &st, 0) && errno == ENOENT))
		return;
	if (is_link)
		(void)unlinkat(b->private_fd, CONFLICTS_SUBDIR_NAME, 0);
	(void)remake_subdir(b->private_fd, CONFLICTS_SUBDIR_NAME, &b->store_fd);
}

int conflict_backup_update(const char *directory, int grace_s, unsigned long *recovered)
{
	AUTO_BACKUP struct backup b = backup_open(directory);
	/* On a full disk the home stays in use. */
	int r = b.home_fd >= 0 && *b.id ? make_directories(&b) : 0;

	if (r)
		return r;
	replace_link_to_home(&b);
	if (b.store_fd < 0 || !*b.id || (b.base_fd < 0 && b.parent_fd < 0) ||
	    (b.ids_fd < 0 && b.home_fd < 0 && !has_entries(b.store_fd, "")))
		return 0;
	r = make_directories(&b);
	if (!r) {
		const int error = recover_earlier_stores(&b, recovered);

		r = update_links(&b, grace_s);
		r = r ? r : error;
	}
	remove_empty_directories(&b);
	return r;
}

static void backup_job_run(void *data)
{
	struct backup_job *job = data;
	const long long start = clock_ms(CLOCK_MONOTONIC);

	job->error =
		conflict_backup_update(job->directory, CONFLICT_BACKUP_GRACE_S, &job->recovered);
	job->duration_ms = clock_ms(CLOCK_MONOTONIC) - start;
}

static void backup_job_done(void *data)
{
	AUTO_FREE struct backup_job *job = data;
	struct conflict_backup *backup = &job->ctx->pass_history->conflict_backup;

	backup->job = NULL;
	backup->next_update =
		deadline_in(MAX(BACKUP_INTERVAL_MS, job->duration_ms * BACKUP_PAUSE_FACTOR));
	if (job->recovered)
		log_line(job->ctx->log, LOG_NOTICE,
			 "returned %lu unresolved conflicts to %s/.quorate/conflicts",
			 job->recovered, job->directory);
	if (job->error && job->error != backup->last_error)
		log_line(
			job->ctx->log, LOG_WARNING,
			"cannot link the conflicts outside %s: %s; set conflict_dir to protect them from deployments",
			job->directory, strerror(-job->error));
	backup->last_error = job->error;
}

void conflict_backup_update_if_due(const struct daemon_context *ctx)
{
	static const struct blocking_job_ops ops = {backup_job_run, backup_job_done, free};
	const char *directory = ctx->config->directory;
	const char *newest = ctx->pass_history->newest_conflict_dir;
	struct conflict_backup *backup = &ctx->pass_history->conflict_backup;
	AUTO_BACKUP struct backup b = backup_open(directory);
	const uint64_t fingerprint =
		hash_update(hash_text(newest), b.id, strlen(b.id)) + (b.store_fd < 0);
	const bool in_use = *newest || b.ids_fd >= 0 || b.home_fd >= 0;
	const bool due = fingerprint != backup->fingerprint || (*newest && b.links_fd < 0) ||
			 (in_use && deadline_passed(&backup->next_update));
	struct backup_job *job;

	if (backup->job || !due)
		return;
	job = calloc(1, sizeof(*job) + strlen(directory) + 1);
	if (!job)
		return;
	job->ctx = ctx;
	memcpy(job->directory, directory, strlen(directory));
	if (blocking_job_start(ctx->loop, &ops, job, &backup->job))
		free(job);
	else
		backup->fingerprint = fingerprint;
}

void conflict_backup_dissolve(const char *directory)
{
	const int r = conflict_backup_update(directory, 0, &(unsigned long){0});
	AUTO_BACKUP struct backup b = backup_open(directory);

	if (!r && b.store_fd >= 0 && b.links_fd >= 0 && !untrusted_dir_remove_entry(b.ids_fd, b.id))
		remove_empty_directories(&b);
}

void conflict_backup_forget(const char *directory, struct fs_entry *saved)
{
	AUTO_BACKUP struct backup b = backup_open(directory);
	AUTO_FS_ENTRY struct fs_entry link = FS_ENTRY_INIT;

	if (!entry_open(b.links_fd, saved->path, &link) && entry_same_inode(&link, saved) &&
	    conflicts_remove(b.links_fd, &link) >= 0)
		(void)entry_stat(saved);
}

int conflict_backup_open_home(const char *directory, int *ret_fd)
{
	AUTO_BACKUP struct backup b = backup_open(directory);

	*ret_fd = TAKE_FD(b.home_fd);
	return *ret_fd < 0 ? -ENOENT : 0;
}
