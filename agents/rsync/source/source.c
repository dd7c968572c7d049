// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/source/source.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "base/inet.h"
#include "base/log.h"
#include "daemon/loop.h"
#include "rsync/config.h"
#include "rsync/source/rsyncd.h"
#include "rsync/source/source_hooks.h"
#include "rsync/source/write_tracker.h"
#include "rsync/state/changes.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/entry.h"
#include "rsync/state/guard.h"
#include "rsync/state/path_times.h"
#include "rsync/state/receipts.h"
#include "rsync/state/replaced.h"
#include "rsync/state/slice.h"
#include "rsync/state/trusted_path.h"
#include "rsync/state/unreplicated_scan.h"

#define ANNOUNCE_RETRY_DELAY_MS 1000
#define SOURCE_DIR_EMPTY_TIMEOUT_S 60 /* how long the directory may be empty during a deployment */
#define DEPLOYMENT_SETTLE_DELAY_MS 3000	 /* idle time that completes the new content */
#define DEPLOYMENT_GRACE_PERIOD_MS 60000 /* time for the targets' full comparison */
#define IMMEDIATE_DELETIONS_MAX 1	 /* up to this many deletions are announced immediately */
/* time to wait for more deletions, which may be the start of a deployment */
#define DELETION_DELAY_MS 500
#define DELETION_DELAY_MAX_S 5
#define JUST_CREATED_AGE_MAX_NS (NS_PER_SEC / 2) /* such a file was probably still being written */
#define DIR_LISTING_WAIT_MAX_S 2 /* longest wait for the listing of a renamed directory */
/* how long ongoing deletions may delay rewriting a missing generation file */
#define GENERATION_FILE_RESTORE_DELAY_MAX_S 600

#define STALE_RECEIPTS_TOLERATED 50000 /* obsolete receipts that never justify a scan */
#define SCAN_RETRY_DELAY_MS 1000
/* a replacement may be dated this much too early; targets allow for it */
#define REPLACED_TIME_SLACK_S 10
#define JUST_WRITTEN_AGE_MAX_S 2 /* a file whose modification time is this close was just written */
/* how long a new directory stands for the files that arrive in it */
#define NEW_DIRECTORY_AGE_MAX_S 600

/*
 * What the source records about its files:
 *
 *  - Receipts (rsync/state/receipts.h) for those that it announces. When this node later follows
 *    another source, they show which of its files that source's history includes; only the others can
 *    become conflicts.
 *  - Where files have arrived with an old modification time (rsync/state/replaced.h).
 *
 * A full announcement lists no paths, so it starts a scan of the directory. The scan issues the missing
 * receipts and drops obsolete ones. After a time without events (before the source's start, or a queue
 * overflow), it also finds the replaced files by their ctimes.
 */
struct file_tracker {
	const struct daemon_context *ctx;
	/* a scan has issued receipts, so some file has changed */
	void (*on_changes_found)(void *data);
	void *callback_data;
	int top_dir_fd; /* the watched directory; -1 if there is none */
	/* Files that are open for writing get no receipt: a write through a mapping would not invalidate it. */
	bool demoting;

	struct replaced_files replaced_files;
	bool replaced_list_dirty;
	struct path_times new_directories; /* when directories have appeared */

	struct loop_timer scan_step_timer; /* set during a scan */
	struct dir_walk walk;
	int receipts_fd;		   /* open during a scan */
	int64_t full_sync_announced_at_ns; /* FILE_TIME_CLOCK at the last full announcement */
	bool rescan_due, scan_expires_receipts;
	bool scan_must_find_replaced; /* the scan completes `replaced_files` */
	bool scan_found_changes;
	size_t scanned_entry_count; /* counted by the last scan */
	size_t receipts_since_renewal;
};

struct source {
	const struct daemon_context *ctx;
	struct inet address;
	const struct source_ops *ops;
	void *callback_data;
	struct dir_watcher *watcher; /* NULL: the directory was removed, and may come back */
	struct rsyncd *rsyncd;
	struct changes changes;
	struct file_tracker tracker;
	struct source_hooks hooks;
	struct directory_state served_dir;
	uint64_t generation;		      /* in the first directory's generation file */
	struct loop_timer watcher_step_timer; /* set while the directory watcher has more work */
	struct loop_timer recheck_timer;      /* set while it knows unclosed files */
	struct loop_timer announce_timer;     /* the end of the debounce */
	/*
	 * Fires when a deployment's new content counts as complete, and again when the targets have
	 * had time to compare it.
	 */
	struct loop_timer deployment_phase_timer;
	/* fires once deletions have stopped */
	struct loop_timer generation_file_restore_timer;
	struct dir_walk open_files_scan; /* the scan before a demotion */
	struct changes open_files;	 /* files open for writing, found by `open_files_scan` */
	struct loop_timer open_files_scan_timer;
	/* After a preparation, a demotion checks the files of `writes` instead of scanning. */
	struct write_tracker *writes;
	bool prepared, checks_tracked_files;
	size_t checked_tracked_files;
	bool scanning_open_files, pre_demote_writes_announced;
	int64_t announced_at_ns; /* FILE_TIME_CLOCK at the last announcement */
	/* Times in monotonic seconds, 0 for none. */
	long long generation_file_lost_at;
	long long dir_empty_since;
	long long content_reappeared_at;
	long long deletions_delayed_since;
	long long awaiting_dir_listing_since; /* the wait delays an announcement */
	bool in_deployment;
	bool deployment_done;
	size_t deletions_at_last_check; /* number of unannounced deletions at the last check */
};

/* The file tracker ----------------------------------------------------------------------------- */

static void tracker_save_replaced_list(struct file_tracker *t)
{
	t->replaced_list_dirty = !replaced_list_save(&t->replaced_files, t->top_dir_fd);
}

static void tracker_add_replaced_path(struct file_tracker *t, const char *path, long long time)
{
	if (replaced_list_latest_time(&t->replaced_files, path) >= time - REPLACED_TIME_SLACK_S)
		return;
	replaced_list_add(&t->replaced_files, path, time);
	t->replaced_list_dirty = true;
}

static bool file_has_preserved_mtime(const struct fs_entry *e, long long arrived)
{
	return entry_is_file(e) && (e->st.stx_mtime.tv_sec < arrived - JUST_WRITTEN_AGE_MAX_S ||
				    e->st.stx_mtime.tv_sec > arrived + JUST_WRITTEN_AGE_MAX_S);
}

/* Records a replaced file under the topmost of its parents that has just appeared, if any. */
static void tracker_add_replaced_file(struct file_tracker *t, const char *path, long long now)
{
	char part[PATH_MAX];
	size_t length = 0;

	do {
		length += strcspn(path + length + 1, "/") + 1;
		(void)snprintf(part, sizeof(part), "%.*s", (int)length, path);
	} while (path[length] &&
		 path_times_get(&t->new_directories, part) < now - NEW_DIRECTORY_AGE_MAX_S);
	tracker_add_replaced_path(t, part, now);
}

static void tracker_detect_replaced_files(struct file_tracker *t, const struct changes *changes)
{
	const long long now = time(NULL);
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;

	for (size_t n = 0; n < changes->count; n++) {
		const struct change *c = &changes->items[n];

		if (c->kind == CHANGE_DIRECTORY)
			path_times_set(&t->new_directories, c->path, now,
				       now - NEW_DIRECTORY_AGE_MAX_S);
		else if (c->kind == CHANGE_FILE && !entry_open(t->top_dir_fd, c->path, &e) &&
			 file_has_preserved_mtime(&e, now))
			tracker_add_replaced_file(t, c->path, now);
	}
	if (changes->needs_full_sync) {
		t->replaced_list_dirty = t->replaced_files.scanning = true;
		t->scan_must_find_replaced = false;
	}
}

static bool should_prune_receipts(const struct file_tracker *t)
{
	return t->receipts_since_renewal > t->scanned_entry_count + STALE_RECEIPTS_TOLERATED;
}

static void tracker_end_scan(struct file_tracker *t)
{
	loop_timer_clear(&t->scan_step_timer);
	walk_release(&t->walk);
	cleanup_close(&t->receipts_fd);
	t->receipts_fd = -1;
	if (t->scan_found_changes)
		t->on_changes_found(t->callback_data);
	t->rescan_due = t->scan_found_changes = false;
}

static void tracker_start_scan(struct file_tracker *t)
{
	const struct rsync_config *config = t->ctx->config;

	tracker_end_scan(t);
	/* A deployment may have deleted the receipts; the source restores them with the generation file. */
	t->receipts_fd = receipts_open(config->directory, false);
	if (t->receipts_fd < 0) {
		loop_timer_set(&t->scan_step_timer, SCAN_RETRY_DELAY_MS);
		return;
	}
	receipts_set_current_position(t->receipts_fd, &t->ctx->lineage->position);
	/* With mode=snapshot the receipts also cover older snapshots, so they stay as long as possible. */
	t->scan_expires_receipts = config->mode != CONFIG_MODE_SNAPSHOT || should_prune_receipts(t);
	if (t->scan_expires_receipts) {
		receipts_begin_renewal(t->receipts_fd);
		t->receipts_since_renewal = 0;
	}
	t->scanned_entry_count = 0;
	t->scan_must_find_replaced = t->replaced_files.scanning;
	walk_start(&t->walk, t->top_dir_fd, "", t->ctx->filter);
	loop_timer_set(&t->scan_step_timer, 0);
}

static void tracker_scan_entry(struct file_tracker *t, const struct fs_entry *e)
{
	struct sync_position stamp;

	t->scanned_entry_count++;
	/* Renaming a directory changes its ctime, but neither its modification time nor its files. */
	if (t->scan_must_find_replaced &&
	    (entry_is_directory(e) ?
		     statx_time_ns(e->st.stx_ctime) != statx_time_ns(e->st.stx_mtime) :
		     file_has_preserved_mtime(e, e->st.stx_ctime.tv_sec)))
		tracker_add_replaced_path(t, e->path, e->st.stx_ctime.tv_sec);
	if (receipts_get_entry_position(t->receipts_fd, e, &stamp) && stamp.generation &&
	    lineage_contains(t->ctx->lineage, &stamp)) {
		receipts_renew(t->receipts_fd, e, &stamp, t->ctx->lineage);
	} else if (statx_time_ns(e->st.stx_ctime) <= t->full_sync_announced_at_ns &&
		   !(t->demoting && entry_is_open_for_writing(e))) {
		receipts_add(t->receipts_fd, e);
		t->scan_found_changes = true;
	}
}

/* Returns false after the last entry. */
static bool tracker_scan_next_entry(struct file_tracker *t)
{
	if (walk_is_seeking_replicated(&t->walk))
		return true;
	if (!walk_next_replicated(&t->walk))
		return false;
	tracker_scan_entry(t, &t->walk.entry);
	return true;
}

static void tracker_scan_step(void *data)
{
	struct slice slice = slice_start();
	struct file_tracker *t = data;

	if (t->receipts_fd < 0) {
		tracker_start_scan(t);
		return;
	}
	while (tracker_scan_next_entry(t)) {
		if (!slice_take_step(&slice)) {
			loop_timer_set(&t->scan_step_timer, 0);
			return;
		}
	}
	if (t->scan_expires_receipts)
		receipts_drop_unrenewed(t->receipts_fd);
	if (t->scan_must_find_replaced) {
		t->replaced_files.scanning = false;
		tracker_save_replaced_list(t);
	}
	if (t->rescan_due)
		tracker_start_scan(t);
	else
		tracker_end_scan(t);
}

static void tracker_record_announced(struct file_tracker *t, const struct changes *changes)
{
	AUTO_CLOSE int receipts = receipts_open(t->ctx->config->directory, false);
	const bool scan = changes->needs_full_sync || receipts < 0;
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;

	receipts_set_current_position(receipts, &t->ctx->lineage->position);
	if (scan)
		t->full_sync_announced_at_ns = clock_ns(FILE_TIME_CLOCK);
	for (size_t n = 0; !scan && n < changes->count; n++) {
		if (changes->items[n].kind == CHANGE_DELETED ||
		    entry_open(t->top_dir_fd, changes->items[n].path, &e))
			continue;
		if (t->demoting && entry_is_open_for_writing(&e))
			receipts_remove(receipts, &e);
		else
			receipts_add(receipts, &e);
		t->receipts_since_renewal++;
	}
	if (t->scan_step_timer.is_armed)
		t->rescan_due = t->rescan_due || scan;
	else if (scan || should_prune_receipts(t))
		tracker_start_scan(t);
}

/* Starts with the saved record of a directory. Another one than the first has replaced everything. */
static void tracker_init_replaced_list(struct file_tracker *t, bool first)
{
	struct stat st;

	if (first)
		(void)replaced_list_load(&t->replaced_files, t->top_dir_fd);
	else
		t->replaced_files.top_dir_replaced_at = time(NULL);
	/* Switching a symbolic link to the directory, as a rollback does, replaces everything. */
	if (!lstat(t->ctx->config->directory, &st) && S_ISLNK(st.st_mode) &&
	    st.st_ctime > t->replaced_files.top_dir_replaced_at)
		t->replaced_files.top_dir_replaced_at = st.st_ctime;
	t->replaced_files.scanning = true;
	tracker_save_replaced_list(t);
}

/* The directory -------------------------------------------------------------------------------- */

static int reopen_replaced_directory(struct source *s, struct fault *fault);

static void source_close_watcher(struct source *s)
{
	loop_timer_clear(&s->watcher_step_timer);
	loop_timer_clear(&s->recheck_timer);
	if (s->watcher)
		loop_unwatch(s->ctx->loop, s->watcher->notify_fd);
	dir_watcher_close(&s->watcher);
	tracker_end_scan(&s->tracker);
	source_hooks_end_scan(&s->hooks);
	walk_release(&s->open_files_scan);
	s->open_files_scan.error = -ESTALE;
	write_tracker_stop(&s->writes);
	cleanup_close(&s->tracker.top_dir_fd);
	s->tracker.top_dir_fd = -1;
}

static void source_end_open_files_scan(struct source *s)
{
	loop_timer_clear(&s->open_files_scan_timer);
	walk_release(&s->open_files_scan);
	s->scanning_open_files = false;
	changes_clear(&s->open_files);
}

static void stop_watcher_and_server(struct source *s)
{
	rsyncd_stop(&s->rsyncd);
	source_close_watcher(s);
	source_end_open_files_scan(s);
	loop_timer_clear(&s->announce_timer);
	loop_timer_clear(&s->deployment_phase_timer);
	loop_timer_clear(&s->generation_file_restore_timer);
	s->in_deployment = false;
}

/* Returns an enum served_dir_status, or -errno with the fault set. */
static int inspect_served_dir(const struct source *s, struct fault *fault)
{
	const struct rsync_config *config = s->ctx->config;
	struct directory_state dir;
	int r = guard_inspect_directory(config, &s->served_dir, &dir, fault);

	if (r)
		return r;
	private_dir_restore_permissions(config->directory);
	dir.empty = replicated_dir_is_empty(config->directory, s->ctx->filter);
	return guard_check_served_dir(config, &dir, s->generation, fault);
}

static void source_on_deployment_start(struct source *s)
{
	s->in_deployment = true;
	s->deployment_done = false;
	s->content_reappeared_at = clock_sec(CLOCK_MONOTONIC);
	loop_timer_set(&s->deployment_phase_timer, DEPLOYMENT_SETTLE_DELAY_MS);
	s->ops->on_deployment_change(s->callback_data);
}

/* Waits while deletions continue, because a file written during `rm -r` would make rm fail. */
static void schedule_generation_file_restore(struct source *s)
{
	const long long now = clock_sec(CLOCK_MONOTONIC);

	if (!s->generation_file_lost_at)
		s->generation_file_lost_at = now;
	if (!s->generation_file_restore_timer.is_armed ||
	    (changes_count_kind(&s->changes, CHANGE_DELETED) &&
	     now - s->generation_file_lost_at < GENERATION_FILE_RESTORE_DELAY_MAX_S))
		loop_timer_set(&s->generation_file_restore_timer, DEPLOYMENT_SETTLE_DELAY_MS);
}

static void restore_generation_file(void *data)
{
	struct source *s = data;
	struct fault fault = FAULT_INIT;

	s->generation_file_lost_at = 0;
	if (inspect_served_dir(s, &fault) == SERVED_DIR_NO_GENERATION &&
	    guard_init_dir_for_generation(s->ctx->config->directory, s->generation, &fault))
		s->ops->on_failure(&fault, s->callback_data);
	tracker_save_replaced_list(&s->tracker);
}

/* Without a successor, giving up the role would only stop the site and whatever may refill it. */
static bool empty_source_must_yield(const struct source *s)
{
	return s->dir_empty_since &&
	       clock_sec(CLOCK_MONOTONIC) - s->dir_empty_since > SOURCE_DIR_EMPTY_TIMEOUT_S &&
	       (!s->ops->has_successor || s->ops->has_successor(s->callback_data));
}

/* Returns false if the source is waiting for content or has lost the directory. */
static bool source_revalidate_directory(struct source *s)
{
	struct fault fault = FAULT_INIT;
	int r = inspect_served_dir(s, &fault);

	if (r == SERVED_DIR_NO_GENERATION) {
		schedule_generation_file_restore(s);
		r = SERVED_DIR_INTACT;
	}
	if (r == SERVED_DIR_REPLACED || (r == SERVED_DIR_INTACT && !s->watcher))
		r = reopen_replaced_directory(s, &fault);
	if (r == SERVED_DIR_EMPTIED && empty_source_must_yield(s))
		r = fault_set(&fault, FAULT_GENERIC, -ESTALE,
			      "%s has been empty for more than %d s but had content before",
			      s->ctx->config->directory, SOURCE_DIR_EMPTY_TIMEOUT_S);
	if (r < 0) {
		stop_watcher_and_server(s);
		s->ops->on_directory_lost(&fault, s->callback_data);
	}
	if (r == SERVED_DIR_EMPTIED) {
		if (!s->dir_empty_since) {
			s->dir_empty_since = clock_sec(CLOCK_MONOTONIC);
			source_on_deployment_start(s);
			loop_timer_clear(&s->deployment_phase_timer);
		}
		loop_timer_set(&s->announce_timer, ANNOUNCE_RETRY_DELAY_MS);
	}
	if (r != SERVED_DIR_INTACT)
		return false;
	if (!s->generation_file_lost_at && s->tracker.replaced_list_dirty)
		tracker_save_replaced_list(&s->tracker);
	if (s->dir_empty_since) {
		dir_watcher_set_baseline(s->watcher);
		s->dir_empty_since = 0;
		s->content_reappeared_at = clock_sec(CLOCK_MONOTONIC);
		loop_timer_set(&s->deployment_phase_timer, DEPLOYMENT_SETTLE_DELAY_MS);
		s->ops->on_deployment_change(s->callback_data);
	}
	return true;
}

void source_verify_directory(struct source *s)
{
	if (s && s->rsyncd)
		(void)source_revalidate_directory(s);
}

/* Announcing changes --------------------------------------------------------------------------- */

/* Consecutive deletions may belong to a deployment, so they are announced only when they stop. */
static bool source_awaits_more_deletions(struct source *s)
{
	const size_t count = changes_count_kind(&s->changes, CHANGE_DELETED);
	const bool more = count > IMMEDIATE_DELETIONS_MAX && count != s->deletions_at_last_check;

	if (!s->deletions_delayed_since)
		s->deletions_delayed_since = clock_sec(CLOCK_MONOTONIC);
	s->deletions_at_last_check = count;
	if (more && clock_sec(CLOCK_MONOTONIC) - s->deletions_delayed_since < DELETION_DELAY_MAX_S)
		return true;
	s->deletions_at_last_check = 0;
	s->deletions_delayed_since = 0;
	return false;
}

static const struct changes full_sync_request = {.needs_full_sync = true};

static bool announce_with_receipts(struct source *s, const struct changes *changes)
{
	if (!s->ops->announce(changes, s->callback_data))
		return false;
	tracker_record_announced(&s->tracker, changes);
	s->announced_at_ns = clock_ns(FILE_TIME_CLOCK);
	return true;
}

static bool is_hard_link(const struct fs_entry *e)
{
	return entry_is_file(e) && e->st.stx_nlink > 1;
}

static bool changes_include(const struct source *s, const struct changes *changes,
			    bool (*matches)(const struct fs_entry *e))
{
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;

	for (size_t i = 0; i < changes->count; i++)
		if (!entry_open(s->tracker.top_dir_fd, changes->items[i].path, &e) && matches(&e))
			return true;
	return false;
}

/*
 * Adds a full comparison for changes that cause no event: before a symbolic link, whose release may have been
 * written to unwatched directories, and after a hard-linked file, whose other names have changed too.
 */
static bool announce_changes(struct source *s, const struct changes *changes)
{
	for (size_t i = 0; i < changes->count; i++)
		unreplicated_scan_detect_database(s->ctx->unreplicated_scan,
						  changes->items[i].path);
	if (source_get_status(s).watcher_status.watch_error &&
	    changes_include(s, changes, entry_is_symlink) &&
	    !announce_with_receipts(s, &full_sync_request))
		return false;
	return announce_with_receipts(s, changes) &&
	       (!s->ctx->config->hard_links || !changes_include(s, changes, is_hard_link) ||
		announce_with_receipts(s, &full_sync_request));
}

/*
 * Returns whether the changes include a directory, or the contents of one, that targets may have under another
 * name. What was created since the last announcement, such as a temporary file of an import, is new to them.
 */
static bool changes_include_moved_content(const struct source *s, const struct changes *present)
{
	AUTO_CLOSE int receipts = receipts_open(s->ctx->config->directory, false);
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;

	for (size_t i = 0; i < present->count; i++) {
		const struct change *c = &present->items[i];
		AUTO_FREE char *parent = entry_parent_path(c->path);

		if ((c->kind == CHANGE_DIRECTORY || !parent || changes_find(present, parent)) &&
		    !entry_open(s->tracker.top_dir_fd, c->path, &e) &&
		    !receipts_has(receipts, &e) &&
		    (!(e.st.stx_mask & STATX_BTIME) ||
		     statx_time_ns(e.st.stx_btime) < s->announced_at_ns - JUST_CREATED_AGE_MAX_NS))
			return true;
	}
	return false;
}

static void source_announce_non_deletions(struct source *s)
{
	AUTO_CHANGES struct changes present = CHANGES_INIT(0);
	AUTO_CHANGES struct changes gone = CHANGES_INIT(s->changes.max_paths);

	for (size_t i = 0; i < s->changes.count; i++) {
		const struct change *c = &s->changes.items[i];

		changes_add(c->kind == CHANGE_DELETED ? &gone : &present, c->kind, c->path);
	}
	/* Targets recognize a rename only if the deletion of the old name is announced at the same time. */
	if (present.count && !changes_include_moved_content(s, &present) &&
	    !present.needs_full_sync && !gone.needs_full_sync && announce_changes(s, &present))
		changes_move(&s->changes, &gone);
	loop_timer_set(&s->announce_timer, DELETION_DELAY_MS);
}

static void source_on_announce_timer(void *data)
{
	struct source *s = data;

	if (!source_revalidate_directory(s) || !changes_has_any(&s->changes))
		return;
	if (!s->awaiting_dir_listing_since)
		s->awaiting_dir_listing_since = clock_sec(CLOCK_MONOTONIC);
	/* Wait for the watcher if it is still listing new directories. */
	if (s->watcher_step_timer.is_armed &&
	    clock_sec(CLOCK_MONOTONIC) - s->awaiting_dir_listing_since < DIR_LISTING_WAIT_MAX_S) {
		loop_timer_set(&s->announce_timer, 1);
		return;
	}
	s->awaiting_dir_listing_since = 0;
	if (source_awaits_more_deletions(s)) {
		source_announce_non_deletions(s);
		return;
	}
	if (!announce_changes(s, &s->changes)) {
		loop_timer_set(&s->announce_timer, ANNOUNCE_RETRY_DELAY_MS);
		return;
	}
	changes_clear(&s->changes);
	dir_watcher_set_baseline(s->watcher);
	/* The wait is bounded, since a busy directory is never idle. */
	if (s->in_deployment && !s->deployment_done &&
	    clock_sec(CLOCK_MONOTONIC) - s->content_reappeared_at < SOURCE_DIR_EMPTY_TIMEOUT_S)
		loop_timer_set(&s->deployment_phase_timer, DEPLOYMENT_SETTLE_DELAY_MS);
}

/*
 * The new content is complete. A full comparison makes the targets delete the remaining old content and
 * release held deletions.
 */
static void source_on_deployment_timer(void *data)
{
	struct source *s = data;

	if (s->deployment_done) {
		s->in_deployment = false;
		s->ops->on_deployment_change(s->callback_data);
		return;
	}
	s->deployment_done = true;
	s->ops->on_deployment_change(s->callback_data);
	changes_require_full_sync(&s->changes);
	loop_timer_set(&s->announce_timer, 0);
	loop_timer_set(&s->deployment_phase_timer, DEPLOYMENT_GRACE_PERIOD_MS);
}

static void source_read_watcher(void *data)
{
	struct source *s = data;
	AUTO_CHANGES struct changes seen = CHANGES_INIT(0);
	int r = dir_watcher_step(s->watcher, &seen);

	/* A reload can change the limit. */
	s->changes.max_paths = (size_t)s->ctx->config->max_queued_paths;
	changes_add_all(&s->changes, &seen);
	if (r == DIR_WATCHER_ROOT_LOST) { /* unmounted, moved or removed */
		source_close_watcher(s);
		(void)source_revalidate_directory(s);
		return;
	}
	tracker_detect_replaced_files(&s->tracker, &seen);
	source_hooks_on_changes(&s->hooks, &seen);
	write_tracker_add(s->writes, &seen);
	/* Report a deployment that has emptied and refilled the directory unnoticed. */
	if (dir_watcher_get_status(s->watcher).content_replaced && !s->dir_empty_since &&
	    !replicated_dir_is_empty(s->ctx->config->directory, s->ctx->filter)) {
		dir_watcher_set_baseline(s->watcher);
		source_on_deployment_start(s);
	}
	if (r == DIR_WATCHER_MORE_WORK)
		loop_timer_set(&s->watcher_step_timer, 0);
	if (dir_watcher_get_status(s->watcher).unclosed_files && !s->recheck_timer.is_armed)
		loop_timer_set(&s->recheck_timer, DIR_WATCHER_RECHECK_INTERVAL_MS);
	if (!changes_has_any(&s->changes) || (s->announce_timer.is_armed && !s->dir_empty_since))
		return;
	if (s->ctx->config->debounce || r == DIR_WATCHER_MORE_WORK)
		loop_timer_set(&s->announce_timer, s->ctx->config->debounce);
	else
		source_on_announce_timer(s);
}

static void source_recheck_unclosed_files(void *data)
{
	struct source *s = data;

	dir_watcher_request_recheck(s->watcher);
	source_read_watcher(s);
}

/* Demotion and its preparation ----------------------------------------------------------------- */

/* Returns false after the last entry. */
static bool source_check_next_for_writers(struct source *s)
{
	struct dir_walk *walk = &s->open_files_scan;

	if (walk_is_seeking_replicated(walk))
		return true;
	if (!walk_next_replicated(walk))
		return false;
	if (entry_is_open_for_writing(&walk->entry))
		changes_add(&s->open_files, CHANGE_FILE, walk->entry.path);
	return true;
}

/*
 * Writes to a file that stays open cause no event, and writes through a mapping may not even change its
 * modification time. This scan finds such files, so that the targets compare them by content. Returns whether
 * it needs another slice.
 */
static bool source_scan_for_writers(struct source *s)
{
	for (struct slice slice = slice_start(); slice_take_step(&slice);)
		if (!source_check_next_for_writers(s))
			return false;
	return true;
}

/* The same for only these files. One that has changed since its last announcement counts too. */
static bool source_check_tracked_files(struct source *s, const struct changes *files)
{
	AUTO_CLOSE int receipts = receipts_open(s->ctx->config->directory, false);
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;

	for (struct slice slice = slice_start(); s->checked_tracked_files < files->count;) {
		const char *path = files->items[s->checked_tracked_files].path;

		if (!slice_take_step(&slice))
			return true;
		s->checked_tracked_files++;
		if (!entry_open(s->tracker.top_dir_fd, path, &e) && entry_is_file(&e) &&
		    (entry_is_open_for_writing(&e) || !receipts_has(receipts, &e)))
			changes_add(&s->open_files, CHANGE_FILE, path);
	}
	return false;
}

/* Returns the files that make a scan and a full comparison unnecessary, or NULL. */
static const struct changes *source_tracked_files(const struct source *s)
{
	const struct source_status status = source_get_status(s);

	if (!s->prepared || s->in_deployment || s->changes.needs_full_sync ||
	    status.watcher_status.watch_error)
		return NULL;
	return write_tracker_files(s->writes);
}

/* Returns whether it needs another slice. It ends with a scan if the tracked files turn out to be incomplete. */
static bool source_find_open_files(struct source *s)
{
	const struct changes *tracked;

	if (!s->checks_tracked_files) {
		if (source_scan_for_writers(s))
			return true;
		if (s->watcher)
			source_read_watcher(s);
		return false;
	}
	if (write_tracker_drain(s->writes))
		return true;
	tracked = source_tracked_files(s);
	if (tracked && source_check_tracked_files(s, tracked))
		return true;
	/* A file that was found closed has its event in the queue by now. */
	if (tracked)
		source_read_watcher(s);
	s->checks_tracked_files = source_tracked_files(s);
	return !s->checks_tracked_files || s->watcher_step_timer.is_armed;
}

static bool source_announce_open_files(struct source *s)
{
	if (s->checks_tracked_files)
		return !s->open_files.count || announce_changes(s, &s->open_files);
	return (!s->open_files.count || announce_with_receipts(s, &s->open_files)) &&
	       announce_with_receipts(s, &full_sync_request);
}

static void source_open_files_scan_step(void *data)
{
	struct source *s = data;

	if (source_find_open_files(s) && s->scanning_open_files) {
		loop_timer_set(&s->open_files_scan_timer, 0);
		return;
	}
	if (!s->scanning_open_files || !source_revalidate_directory(s)) {
		source_end_open_files_scan(s);
		return;
	}
	if (!s->changes.needs_full_sync)
		changes_add_all(&s->open_files, &s->changes);
	write_tracker_add(s->writes, &s->open_files);
	if (!source_announce_open_files(s)) {
		loop_timer_set(&s->open_files_scan_timer, ANNOUNCE_RETRY_DELAY_MS);
		return;
	}
	changes_clear(&s->changes);
	s->prepared = !s->open_files_scan.error;
	s->pre_demote_writes_announced = s->prepared && s->tracker.demoting;
	if (s->pre_demote_writes_announced && s->checks_tracked_files)
		log_line(
			s->ctx->log, LOG_INFO,
			"the switchover was prepared: checked %zu recently written files instead of the whole directory",
			s->checked_tracked_files);
	source_end_open_files_scan(s);
}

static void source_start_open_files_scan(struct source *s)
{
	source_end_open_files_scan(s);
	s->pre_demote_writes_announced = false;
	s->checks_tracked_files = s->prepared;
	s->checked_tracked_files = 0;
	s->scanning_open_files = s->rsyncd && s->watcher;
	if (!s->scanning_open_files)
		return;
	walk_start(&s->open_files_scan, s->tracker.top_dir_fd, "", s->ctx->filter);
	loop_timer_set(&s->open_files_scan_timer, 0);
}

void source_prepare_switchover(struct source *s)
{
	int r;

	write_tracker_stop(&s->writes);
	s->prepared = false;
	r = s->watcher ? write_tracker_start(s->ctx, s->tracker.top_dir_fd, &s->writes) : 0;
	if (r)
		log_line(
			s->ctx->log, LOG_NOTICE,
			"cannot track writes to %s with fanotify: %s; the demotion will scan and compare the whole directory",
			s->ctx->config->directory, strerror(-r));
	source_start_open_files_scan(s);
}

void source_prepare_demotion(struct source *s)
{
	s->tracker.demoting = true;
	source_start_open_files_scan(s);
}

/* Starting and stopping ------------------------------------------------------------------------ */

static void on_watcher_readable(int fd, short events, void *data)
{
	source_read_watcher(data);
}

/*
 * Watches the current directory and then serves it, so that no change is missed. When the watcher's
 * initial scan ends, the targets are told to run a full comparison.
 */
static int start_watcher_and_server(struct source *s, struct fault *fault)
{
	const struct rsyncd_ops ops = {.ready = s->ops->on_serving, .failed = s->ops->on_failure};
	const struct rsync_config *config = s->ctx->config;
	int r = guard_create_private_dirs(config->directory, fault);

	if (!r)
		r = trusted_path_open(config->directory, &s->tracker.top_dir_fd, fault);
	if (!r)
		r = guard_inspect_directory(config, NULL, &s->served_dir, fault);
	if (r)
		return r;
	if (!s->in_deployment)
		s->generation = s->served_dir.generation;
	tracker_init_replaced_list(&s->tracker, !s->in_deployment);
	r = dir_watcher_open(config->directory, s->ctx->filter, config->fanotify, &s->watcher,
			     fault);
	if (!r)
		r = loop_watch(s->ctx->loop, s->watcher->notify_fd, POLLIN, on_watcher_readable, s);
	if (r)
		return r;
	loop_timer_set(&s->watcher_step_timer, 0);
	return rsyncd_start(s->ctx, &s->address, &ops, s->callback_data, &s->rsyncd, fault);
}

/*
 * A deployment has replaced the directory with another one. Existing connections still serve the old one, so
 * the server is restarted.
 */
static int reopen_replaced_directory(struct source *s, struct fault *fault)
{
	int r;

	source_close_watcher(s);
	changes_clear(&s->changes);
	if (!s->in_deployment)
		source_on_deployment_start(s);
	rsyncd_stop(&s->rsyncd);
	r = guard_init_dir_for_generation(s->ctx->config->directory, s->generation, fault);
	return r ? r : start_watcher_and_server(s, fault);
}

int source_start(const struct daemon_context *ctx, const struct inet *address,
		 const struct source_ops *ops, void *data, struct source **ret_source,
		 struct fault *fault)
{
	CLEANUP(source_stop) struct source *s = calloc(1, sizeof(*s));
	int r;

	if (!s)
		return -ENOMEM;
	*s = (struct source){.ctx = ctx,
			     .address = *address,
			     .ops = ops,
			     .callback_data = data,
			     .tracker = {.ctx = ctx,
					 .on_changes_found = ops->on_scan_found_changes,
					 .callback_data = data,
					 .top_dir_fd = -1,
					 .receipts_fd = -1},
			     .changes = CHANGES_INIT((size_t)ctx->config->max_queued_paths)};
	loop_timer_init(&s->watcher_step_timer, ctx->loop, source_read_watcher, s);
	loop_timer_init(&s->recheck_timer, ctx->loop, source_recheck_unclosed_files, s);
	loop_timer_init(&s->announce_timer, ctx->loop, source_on_announce_timer, s);
	loop_timer_init(&s->open_files_scan_timer, ctx->loop, source_open_files_scan_step, s);
	loop_timer_init(&s->generation_file_restore_timer, ctx->loop, restore_generation_file, s);
	loop_timer_init(&s->deployment_phase_timer, ctx->loop, source_on_deployment_timer, s);
	loop_timer_init(&s->tracker.scan_step_timer, ctx->loop, tracker_scan_step, &s->tracker);
	source_hooks_init(&s->hooks, ctx, &s->tracker.top_dir_fd);
	unreplicated_scan_set_role(ctx->unreplicated_scan, true);
	r = start_watcher_and_server(s, fault);
	if (!r)
		*ret_source = TAKE_PTR(s);
	return r;
}

void source_reload(struct source *s)
{
	source_hooks_reload(&s->hooks);
}

void source_stop(struct source **source)
{
	struct source *s = TAKE_PTR(*source);

	if (!s)
		return;
	stop_watcher_and_server(s);
	source_hooks_release(&s->hooks);
	changes_clear(&s->changes);
	unreplicated_scan_set_role(s->ctx->unreplicated_scan, false);
	path_times_release(&s->tracker.new_directories);
	changes_clear(&s->tracker.replaced_files.paths);
	free(s);
}

void source_hand_over(struct source **source, struct reexec_state *state)
{
	if (!*source)
		return;
	rsyncd_hand_over(&(*source)->rsyncd, state);
	source_stop(source);
}

struct source_status source_get_status(const struct source *s)
{
	static const struct dir_watcher_status unwatched;

	if (!s)
		return (struct source_status){.serving = false};
	return (struct source_status){
		.serving = rsyncd_is_serving(s->rsyncd),
		.dir_emptied = s->dir_empty_since != 0,
		.in_deployment = s->in_deployment,
		.deployment_done = s->in_deployment && s->deployment_done,
		.scanning_open_files = s->scanning_open_files,
		.pre_demote_writes_announced = s->pre_demote_writes_announced,
		.pending_paths = s->changes.count + s->changes.needs_full_sync,
		.watcher_status = s->watcher ? dir_watcher_get_status(s->watcher) : unwatched};
}
