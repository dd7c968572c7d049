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
#include "rsync/state/conflicts.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/entry.h"
#include "rsync/state/guard.h"
#include "rsync/state/history.h"
#include "rsync/state/state_file.h"
#include "rsync/state/trusted_path.h"

#define BACKUP_DIR_NAME "conflict-backup-v1"
#define BACKUP_NAME_MAX 48
#define BACKUP_INTERVAL_MS 30000
#define BACKUP_PAUSE_FACTOR 100 /* a large store is read for at most a hundredth of the time */

struct backup_job {
	const struct daemon_context *ctx; /* not for the thread */
	char *directory;
	long long duration_ms;
	struct conflict_backup_result result;
};

static bool is_same_mount(int one, int other)
{
	struct statx a, b;

	return !statx(one, "", AT_EMPTY_PATH, STATX_MNT_ID, &a) &&
	       !statx(other, "", AT_EMPTY_PATH, STATX_MNT_ID, &b) && a.stx_mnt_id == b.stx_mnt_id &&
	       a.stx_dev_major == b.stx_dev_major && a.stx_dev_minor == b.stx_dev_minor;
}

/* The directories that lead to the links. */
struct backup_place {
	int parent_fd; /* contains BASE as .quorate; -1 if BASE is the state directory */
	int base_fd, version_fd, hash_fd;
	char hash[BACKUP_NAME_MAX];
};

static void backup_place_close(struct backup_place *place)
{
	cleanup_close(&place->parent_fd);
	cleanup_close(&place->base_fd);
	cleanup_close(&place->version_fd);
	cleanup_close(&place->hash_fd);
}

#define AUTO_BACKUP_PLACE CLEANUP(backup_place_close)
#define BACKUP_PLACE_INIT                                                                          \
	((struct backup_place){.parent_fd = -1, .base_fd = -1, .version_fd = -1, .hash_fd = -1})

/* Opens BASE. `path` is the resolved path of `top_fd`. Returns -EXDEV if there can be none. */
static int open_base(int top_fd, const char *path, bool create, struct backup_place *place)
{
	AUTO_CLOSE int state = -1;

	if (!path_is_within(state_file_directory(), path) &&
	    !untrusted_dir_open(state_file_directory(), &state) && is_same_mount(state, top_fd)) {
		place->base_fd = TAKE_FD(state);
		return 0;
	}
	for (const char *end = strchr(path + 1, '/'); end; end = strchr(end + 1, '/')) {
		AUTO_FREE char *parent = strndup(path, (size_t)(end - path));
		AUTO_CLOSE int fd = -1;

		if (!parent || trusted_path_open(parent, &fd, NULL) || !is_same_mount(fd, top_fd))
			continue;
		place->parent_fd = TAKE_FD(fd);
		return create ? private_dir_make(parent, &place->base_fd, NULL) :
				private_dir_open(parent, "", &place->base_fd, NULL);
	}
	return -EXDEV;
}

/* Opens the directories down to HASH. Returns 0 or -errno. */
static int open_backups(const char *directory, bool create, struct backup_place *place)
{
	int (*const open_subdir)(int, const char *, int *) = create ? private_dir_make_subdir :
								      untrusted_dir_open_subdir;
	AUTO_FREE char *path = trusted_path_resolve(directory);
	AUTO_CLOSE int top_fd = -1;
	int r = path ? trusted_path_open(directory, &top_fd, NULL) : -ENOENT;

	if (r)
		return r;
	(void)snprintf(place->hash, sizeof(place->hash), "%016" PRIx64, hash_text(path));
	r = open_base(top_fd, path, create, place);
	if (!r)
		r = open_subdir(place->base_fd, BACKUP_DIR_NAME, &place->version_fd);
	return r ? r : open_subdir(place->version_fd, place->hash, &place->hash_fd);
}

static bool contains_only_git_ignore_file(int dir)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;

	for (walk_start(&walk, dir, "", NULL); walk_next(&walk);)
		if (strcmp(walk.entry.name, GIT_IGNORE_FILE) != 0)
			return false;
	return !walk.error;
}

/* Other resources may use the same directories, and a parent's .quorate may belong to one. */
static void remove_empty_directories(const struct backup_place *place)
{
	if (unlinkat(place->version_fd, place->hash, AT_REMOVEDIR) < 0 ||
	    unlinkat(place->base_fd, BACKUP_DIR_NAME, AT_REMOVEDIR) < 0 || place->parent_fd < 0 ||
	    !contains_only_git_ignore_file(place->base_fd))
		return;
	(void)unlinkat(place->base_fd, GIT_IGNORE_FILE, 0);
	if (unlinkat(place->parent_fd, CONFIG_PRIVATE_DIR, AT_REMOVEDIR) < 0)
		private_dir_hide_from_git(place->base_fd);
}

/* Opens the conflict store, and determines ID. Returns 0 or -errno. */
static int open_store(const char *directory, int *ret_store, char id[BACKUP_NAME_MAX])
{
	AUTO_FS_ENTRY struct fs_entry marker = FS_ENTRY_INIT;
	AUTO_CLOSE int private_dir = -1;
	int r = private_dir_open(directory, "", &private_dir, NULL);

	if (!r)
		r = entry_open(private_dir, GIT_IGNORE_FILE, &marker);
	if (r)
		return r;
	(void)snprintf(id, BACKUP_NAME_MAX, "%" PRIx64 "-%" PRIx64, (uint64_t)marker.st.stx_ino,
		       (uint64_t)statx_time_ns(marker.st.stx_mask & STATX_BTIME ?
						       marker.st.stx_btime :
						       marker.st.stx_mtime));
	return untrusted_dir_open_subdir(private_dir, CONFLICTS_SUBDIR_NAME, ret_store);
}

/* Links the files of the conflict sets in `from` that `to` lacks. Returns their number, or -errno. */
static long link_missing_files(int from, int to)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	const struct fs_entry *e = &walk.entry;
	long linked = 0;
	int error = 0;

	for (walk_start(&walk, from, "", NULL); walk_next_replicated(&walk);) {
		AUTO_FS_ENTRY struct fs_entry link = FS_ENTRY_INIT;
		int r;

		if (!strchr(e->path, '/')) {
			walk.descend &= !conflict_set_is_legacy(e->name);
			continue;
		}
		r = entry_is_directory(e) ? 0 :
					    entry_open_creating_parents(to, e->path, from, &link);
		if (r == -ENOENT && link.parent_fd >= 0) {
			r = linkat(e->parent_fd, e->name, link.parent_fd, link.name, 0) < 0 ?
				    -errno :
				    0;
			linked += !r;
		}
		if (!error)
			error = r;
	}
	if (!error)
		error = walk.error;
	return error ? error : linked;
}

/* Puts the files of earlier IDs back. Their links are removed only when all are in the store. */
static void recover_files(int backups, const char *id, int store, int current,
			  struct conflict_backup_result *result)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;

	for (walk_start(&walk, backups, "", NULL); walk_next(&walk); walk.descend = false) {
		AUTO_CLOSE int earlier = -1;
		long recovered, r;

		if (!strcmp(walk.entry.name, id) ||
		    untrusted_dir_open_subdir(backups, walk.entry.name, &earlier))
			continue;
		recovered = link_missing_files(earlier, store);
		r = recovered < 0 ? recovered : link_missing_files(earlier, current);
		result->recovered += (unsigned long)MAX(recovered, 0);
		if (r < 0)
			result->error = (int)r;
		else
			(void)untrusted_dir_remove_entry(backups, walk.entry.name);
	}
}

/* The removal of a file's name from the store has set its ctime. */
static void remove_resolved_links(int current, int store, int grace_s)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	const struct fs_entry *e = &walk.entry;

	for (walk_start(&walk, current, "", NULL); walk_next_replicated(&walk);) {
		AUTO_FS_ENTRY struct fs_entry saved = FS_ENTRY_INIT;

		if (!entry_is_directory(e) && entry_open(store, e->path, &saved) == -ENOENT &&
		    llabs(time(NULL) - e->st.stx_ctime.tv_sec) >= grace_s)
			(void)conflicts_remove(current, e);
	}
}

static bool has_conflicts(int store)
{
	AUTO_CONFLICT_SET_LIST struct conflict_set_list sets = conflicts_list_sets(store);

	return sets.count > 0;
}

struct conflict_backup_result conflict_backup_update(const char *directory, int grace_s)
{
	struct conflict_backup_result result = {.recovered = 0};
	AUTO_BACKUP_PLACE struct backup_place place = BACKUP_PLACE_INIT;
	AUTO_CLOSE int store = -1, current = -1;
	char id[BACKUP_NAME_MAX];
	long r = open_store(directory, &store, id);
	const bool needed = !r && has_conflicts(store);

	if (!r)
		r = open_backups(directory, needed, &place);
	if (r == -ENOENT || r == -EXDEV) {
		/* Another resource may just have removed an empty directory, so the update is repeated. */
		result.in_use = needed && r == -ENOENT;
		return result;
	}
	if (!r)
		r = untrusted_dir_make_subdir(place.hash_fd, id, &current);
	if (!r) {
		recover_files(place.hash_fd, id, store, current, &result);
		r = link_missing_files(store, current);
		remove_resolved_links(current, store, grace_s);
	}
	/* A file that the administrator has just resolved is not an error. */
	if (r < 0 && r != -ENOENT)
		result.error = (int)r;
	result.in_use = result.error || unlinkat(place.hash_fd, id, AT_REMOVEDIR) < 0;
	if (!result.in_use)
		remove_empty_directories(&place);
	return result;
}

static void backup_job_run(void *data)
{
	struct backup_job *job = data;
	const long long start = clock_ms(CLOCK_MONOTONIC);

	job->result = conflict_backup_update(job->directory, CONFLICT_BACKUP_GRACE_S);
	job->duration_ms = clock_ms(CLOCK_MONOTONIC) - start;
}

static void backup_job_free(void *data)
{
	struct backup_job *job = data;

	free(job->directory);
	free(job);
}

static void backup_job_done(void *data)
{
	struct backup_job *job = data;
	struct conflict_backup *backup = &job->ctx->pass_history->conflict_backup;

	backup->job = NULL;
	backup->in_use = job->result.in_use;
	backup->next_update =
		deadline_in(MAX(BACKUP_INTERVAL_MS, job->duration_ms * BACKUP_PAUSE_FACTOR));
	if (job->result.recovered)
		log_line(
			job->ctx->log, LOG_NOTICE,
			"recovered %lu unresolved conflicts after %s/.quorate was removed or replaced",
			job->result.recovered, job->directory);
	if (job->result.error && job->result.error != backup->last_error)
		log_line(
			job->ctx->log, LOG_WARNING,
			"cannot link the conflicts outside %s: %s; set conflict_dir to protect them from deployments",
			job->directory, strerror(-job->result.error));
	backup->last_error = job->result.error;
	backup_job_free(job);
}

static bool store_is_in_directory(const struct rsync_config *config)
{
	return !config->conflict_dir && config->mode == CONFIG_MODE_LIVE;
}

void conflict_backup_update_if_due(const struct daemon_context *ctx)
{
	static const struct blocking_job_ops ops = {backup_job_run, backup_job_done,
						    backup_job_free};
	struct conflict_backup *backup = &ctx->pass_history->conflict_backup;
	AUTO_CLOSE int store = -1;
	char id[BACKUP_NAME_MAX];
	struct backup_job *job;
	uint64_t hash;

	if (backup->job || !store_is_in_directory(ctx->config) ||
	    open_store(ctx->config->directory, &store, id))
		return;
	hash = hash_update(hash_text(ctx->pass_history->newest_conflict_dir), id, strlen(id));
	if (hash == backup->store_hash &&
	    !(backup->in_use && deadline_passed(&backup->next_update)))
		return;
	job = calloc(1, sizeof(*job));
	if (!job)
		return;
	job->ctx = ctx;
	job->directory = strdup(ctx->config->directory);
	if (!job->directory || blocking_job_start(ctx->loop, &ops, job, &backup->job))
		backup_job_free(job);
	else
		backup->store_hash = hash;
}

void conflict_backup_forget(const struct rsync_config *config, struct fs_entry *saved)
{
	AUTO_BACKUP_PLACE struct backup_place place = BACKUP_PLACE_INIT;
	AUTO_CLOSE int store = -1, current = -1;
	AUTO_FS_ENTRY struct fs_entry link = FS_ENTRY_INIT;
	char id[BACKUP_NAME_MAX];

	if (store_is_in_directory(config) && !open_store(config->directory, &store, id) &&
	    !open_backups(config->directory, false, &place) &&
	    !untrusted_dir_open_subdir(place.hash_fd, id, &current) &&
	    !entry_open(current, saved->path, &link) && entry_same_inode(&link, saved) &&
	    !conflicts_remove(current, &link))
		(void)entry_stat(saved);
}
