// SPDX-License-Identifier: BSD-3-Clause
/*
 * The cutover: the last part of a pass, after all additions: first symbolic links and changes of type, then
 * deletions. It defers those that would make content unreachable for a while:
 *
 *  - a link whose destination is still incomplete here
 *  - the deletion of the directory to which a deferred or newly announced link currently points
 *  - any deletion while a file that was written before it is outstanding, since that may replace it
 *  - any deletion while the source has changes that it has not announced yet, for the same reason
 *
 * Files that are written later hold back nothing, so a busy source cannot starve a deletion. A file that fails is
 * awaited for FAILED_FILE_WAIT_S, and one in transit for EARLIER_FILE_WAIT_MAX_S. None is awaited on a full disk,
 * which only deletions can free. A link waits without these limits for a file that does not exist here yet.
 *
 * Waiting for announcements is bounded by pass_options.may_defer_links_and_deletes, since a busy source always has
 * unannounced changes. A pass does not see the source at one instant, so three more rules apply
 * regardless of that bound:
 *
 *  - An unannounced deletion that may break a link waits for one more pass, because the source may
 *    have switched the link meanwhile. After a full pass, that pass reads the link again.
 *  - A working link whose change is found by a full pass, or past that bound, has a grace period. It
 *    is not switched for SYMLINK_OR_DELETE_GRACE_MS, so that the announcements of its new destination can arrive.
 *  - So has every deletion if a path vanished before it could be pulled, since it may have been renamed
 *    or superseded. If paths vanished or failed during a comparison, this applies to all unannounced
 *    deletions: rsync takes a directory that vanishes before it is read for an empty one.
 */

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/deadline.h"
#include "rsync/config.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/history.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/large_files.h"
#include "rsync/target/pass_steps.h"

#define SYMLINK_OR_DELETE_GRACE_MS 2000
#define FAILED_FILE_WAIT_S 15
#define EARLIER_FILE_WAIT_MAX_S 600

/*
 * Entries are installed in these phases, so that a symbolic link is installed after the links that
 * it points to or through.
 */
enum final_install_phase {
	FINAL_INSTALL_DIRECTORIES, /* directories that replace a file or a link */
	FINAL_INSTALL_NEW_SYMLINKS,
	FINAL_INSTALL_REMAINING,
	FINAL_INSTALL_PHASE_COUNT,
};

void cutover_init(struct sync_pass *p)
{
	p->cutover = (struct cutover){.ctx = p->ctx,
				      .installer = &p->installer,
				      .options = &p->options,
				      .comparison = &p->comparison,
				      .transfer = &p->transfer,
				      .deletions = &p->deletions,
				      .started_ns = clock_ns(CLOCK_MONOTONIC)};
}

void cutover_release(struct cutover *cut)
{
	changes_clear(&cut->deferred_paths);
	changes_clear(&cut->pending_new_paths);
	changes_clear(&cut->needed_by_old_symlinks);
	changes_clear(&cut->symlink_or_type_handled);
	changes_clear(&cut->unannounced_deletions);
	changes_clear(&cut->symlink_targets_to_delete);
	path_times_release(&cut->awaited_files);
	cut->newest_awaited_ns = 0;
	path_times_release(&cut->wait_starts);
	free(TAKE_PTR(cut->resolved_directory));
	walk_release(&cut->walk);
}

static void add_parent_paths(struct changes *set, const char *path)
{
	AUTO_FREE char *part = strdup(path);

	for (char *end = part ? strrchr(part, '/') : NULL; end; end = strrchr(part, '/')) {
		*end = '\0';
		if (!changes_find(set, part))
			changes_add(set, CHANGE_DIRECTORY, part);
	}
}

/* Marks the path and its parents, unless some version of it exists here. */
static void add_pending_new_path(struct cutover *cut, const char *path)
{
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;

	if (!entry_open(cut->installer->top_fd, path, &live))
		return;
	changes_add(&cut->pending_new_paths, CHANGE_FILE, path);
	add_parent_paths(&cut->pending_new_paths, path);
}

static void add_pending_new_paths(struct cutover *cut, const struct changes *changes)
{
	for (size_t i = 0; i < changes->count; i++)
		if (changes->items[i].kind != CHANGE_DELETED)
			add_pending_new_path(cut, changes->items[i].path);
}

/* Returns since when the path has failed or waited for earlier files, and keeps that for the next pass. */
static long long start_or_continue_wait(const struct cutover *cut, const char *path)
{
	const long long earlier = path_times_get(&cut->wait_starts, path);
	const long long start = earlier ? earlier : cut->started_ns;

	path_times_set(&cut->ctx->pass_history->wait_starts, path, start, 0);
	return start;
}

static void defer_path(struct cutover *cut, enum change_kind kind, const char *path)
{
	changes_add(&cut->deferred_paths, kind, path);
	if (path_times_get(&cut->wait_starts, path))
		(void)start_or_continue_wait(cut, path);
}

/* Records a file whose current version has been outstanding since that time. */
static void add_outstanding_file(struct cutover *cut, const char *path, long long since_ns,
				 bool failing)
{
	AUTO_FREE char *part = strdup(path);

	add_pending_new_path(cut, path);
	if (!part || (failing && cut->started_ns - since_ns > FAILED_FILE_WAIT_S * NS_PER_SEC))
		return;
	cut->newest_awaited_ns = MAX(cut->newest_awaited_ns, since_ns);
	for (char *end = strchr(part, '\0');; end = strrchr(part, '/')) {
		long long known;

		*(end ? end : part) = '\0';
		known = path_times_get(&cut->awaited_files, part);
		if (!known || since_ns < known)
			path_times_set(&cut->awaited_files, part, since_ns, 0);
		if (!end)
			return;
	}
}

/* Returns whether the change of `path` must wait for an earlier file at or below `scope`. */
static bool awaits_earlier_file(const struct cutover *cut, const char *path, const char *scope)
{
	const struct pass_options *options = cut->options;
	const long long file_since = path_times_get(&cut->awaited_files, scope);
	long long start;

	if (!file_since || !options->mid_pass_changes || options->ignore_delete_limits ||
	    options->disk_was_full || cut->transfer->result->outcome == OUTCOME_DISK_FULL)
		return false;
	start = start_or_continue_wait(cut, path);
	return file_since <= start &&
	       cut->started_ns - start < EARLIER_FILE_WAIT_MAX_S * NS_PER_SEC;
}

/*
 * Resolves a symbolic link as if it were already installed. If its destination does not exist, the
 * path is cut after the first missing component. Returns that path relative to the top, which the
 * caller frees, or NULL if it is outside the replicated directory.
 */
static char *resolve_symlink_target(const struct cutover *cut, const struct fs_entry *link,
				    bool *ret_dangling)
{
	const char *directory = cut->ctx->config->directory;
	AUTO_BUF struct buf path = BUF_INIT, resolved = BUF_INIT;
	char text[PATH_MAX + 1] = "";
	AUTO_FREE char *real = NULL;
	const char *missing = NULL;

	if (!cut->resolved_directory || !entry_is_symlink(link) ||
	    readlinkat(link->parent_fd, link->name, text, PATH_MAX) < 0)
		return NULL;
	if (*text != '/')
		buf_addf(&path, "%s/%.*s%s", cut->resolved_directory,
			 (int)(strlen(link->path) - strlen(link->name)), link->path, text);
	else if (path_is_within(text, directory)) /* resolved_directory may be the next snapshot */
		buf_addf(&path, "%s%s", cut->resolved_directory, text + strlen(directory));
	else
		buf_adds(&path, text);
	while (!(real = realpath(path.data, NULL))) {
		char *slash = strrchr(path.data, '/');

		if (!slash)
			return NULL;
		*slash = '\0';
		missing = slash + 1;
	}
	*ret_dangling = missing != NULL;
	buf_addf(&resolved, "%s%s%s", real, missing ? "/" : "", missing ? missing : "");
	if (!path_is_within(resolved.data, cut->resolved_directory) ||
	    resolved.length == strlen(cut->resolved_directory))
		return NULL;
	return strdup(resolved.data + strlen(cut->resolved_directory) + 1);
}

/*
 * Returns the path that must remain for an installed link to keep working: its destination, or the deleted
 * directory that contains it (releases/1 for a link to releases/1/public). The caller frees it.
 * Returns NULL if the entry is not a working link into the replicated directory.
 */
static char *path_needed_by_symlink(const struct cutover *cut, const struct fs_entry *live)
{
	bool dangling = false;
	AUTO_FREE char *destination = resolve_symlink_target(cut, live, &dangling);
	const struct change *root;

	if (!destination || dangling)
		return NULL;
	root = changes_find_topmost_covering(&cut->transfer->to_delete, destination);
	return root ? strdup(root->path) : TAKE_PTR(destination);
}

/* Defers the deletions that would break the installed entry, if it is a symbolic link. */
static void protect_symlink_target(struct cutover *cut, const struct fs_entry *live)
{
	AUTO_FREE char *needed = path_needed_by_symlink(cut, live);

	if (needed)
		changes_add(&cut->needed_by_old_symlinks, CHANGE_DIRECTORY, needed);
}

/*
 * Examines one more deletion, and collects it if it was neither announced nor deferred before. Returns false
 * after the last. It collects none if a later pass would apply them differently: without the administrator's
 * permission, or without knowing that a deployment has replaced the content.
 */
static bool find_next_unannounced_deletion(struct cutover *cut)
{
	const struct change *root;

	if (!cut->options->mid_pass_changes || cut->options->ignore_delete_limits ||
	    cut->deletions->replaced_by_deployment ||
	    cut->unannounced_root_index == cut->transfer->to_delete.count)
		return false;
	root = &cut->transfer->to_delete.items[cut->unannounced_root_index++];
	if (root->kind != CHANGE_DELETED ||
	    changes_has(cut->options->announced_paths, CHANGE_DELETED, root->path) ||
	    changes_has(cut->options->mid_pass_changes, CHANGE_DELETED, root->path) ||
	    changes_find(&cut->ctx->pass_history->deferred_deletions, root->path) ||
	    !changes_find(&cut->deletions->entries, root->path))
		return true;
	changes_add(&cut->unannounced_deletions, CHANGE_DELETED, root->path);
	add_parent_paths(&cut->unannounced_deletions, root->path);
	return true;
}

/* Marks one more path that has not arrived. Returns false if none was left. */
static bool add_next_missing_path(struct cutover *cut)
{
	const struct changes *sets[] = {&cut->transfer->retry_paths,
					&cut->transfer->skipped_large_files,
					&cut->transfer->failed_paths, cut->options->failed_paths};
	const struct changes *set;
	const struct change *c;

	if (cut->missing_set_index == ARRAY_SIZE(sets))
		return false;
	set = sets[cut->missing_set_index];
	if (!set || cut->missing_path_index >= set->count) {
		cut->missing_set_index++;
		cut->missing_path_index = 0;
		return true;
	}
	c = &set->items[cut->missing_path_index++];
	if (set == &cut->transfer->skipped_large_files)
		add_outstanding_file(cut, c->path,
				     large_files_pass_since_ns(cut->options->large_files), false);
	else if (c->kind != CHANGE_DELETED)
		add_outstanding_file(cut, c->path, start_or_continue_wait(cut, c->path), true);
	return true;
}

/* The cutover replaces history.deferred_deletions with the deletions that it defers. */
static void plan_deferrals(struct cutover *cut, const char *directory)
{
	const struct pass_options *options = cut->options;
	const struct changes *newer = options->mid_pass_changes;
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;
	struct pass_history *history = cut->ctx->pass_history;
	struct pending_large_file large;

	cut->scanning_symlinks = options->full_pass && cut->unannounced_deletions.count;
	if (cut->scanning_symlinks)
		walk_start(&cut->walk, cut->installer->top_fd, "", cut->ctx->filter);
	changes_clear(&history->deferred_deletions);
	cut->wait_starts = history->wait_starts;
	history->wait_starts = (struct path_times){.slots = NULL};
	changes_add_all(&cut->deferred_paths, &cut->transfer->retry_paths);
	if (!cut->transfer->symlink_or_type_changes.count && !cut->deletions->entries.count)
		return;
	cut->resolved_directory = trusted_path_resolve(directory);
	/* Links that were announced during the pass keep their destinations until the next one. */
	for (size_t i = 0; newer && i < newer->count; i++)
		if (!entry_open(cut->installer->top_fd, newer->items[i].path, &live))
			protect_symlink_target(cut, &live);
	if (options->may_defer_links_and_deletes && newer)
		add_pending_new_paths(cut, newer);
	cut->expects_more_files =
		options->may_defer_links_and_deletes && !cut->deletions->replaced_by_deployment &&
		(cut->transfer->path_vanished || cut->transfer->retry_paths.count ||
		 cut->pending_new_paths.count ||
		 (newer && (newer->needs_full_sync || *options->mid_pass_changes_missed)));
	for (size_t i = 0; large_files_next_pending(options->large_files, &i, &large);)
		add_outstanding_file(cut, large.path, large.since_ns, large.blocked);
}

enum pass_step cutover_plan(struct sync_pass *p)
{
	struct cutover *cut = &p->cutover;

	if ((cut->transfer->symlink_or_type_changes.count &&
	     deletions_index_next_held(cut->deletions)) ||
	    find_next_unannounced_deletion(cut))
		return PASS_PLAN_SYMLINKS_AND_DELETES;
	plan_deferrals(cut, p->directory.data);
	return PASS_SYMLINKS_AND_DELETES;
}

/* Starts a path's grace period, unless an earlier pass has started it and deferred the path. */
static void start_symlink_or_delete_grace(const struct cutover *cut, const char *path)
{
	const struct changes *paths = cut->options->announced_paths;

	if (!path_times_get(&cut->ctx->pass_history->symlink_or_delete_grace_starts, path) ||
	    !(paths->needs_full_sync || changes_find(paths, path)))
		path_times_set(&cut->ctx->pass_history->symlink_or_delete_grace_starts, path,
			       clock_ns(CLOCK_MONOTONIC),
			       clock_ns(CLOCK_MONOTONIC) - DEPLOYMENT_TIMEOUT_S * NS_PER_SEC);
}

/* Returns whether the path's grace period had not ended when the pass started, and reports that. */
static bool symlink_or_delete_in_grace(const struct cutover *cut, const char *path)
{
	const long long start =
		path_times_get(&cut->ctx->pass_history->symlink_or_delete_grace_starts, path);
	const bool lasts = start &&
			   cut->started_ns < start + SYMLINK_OR_DELETE_GRACE_MS * NS_PER_MS;

	cut->transfer->result->symlink_or_delete_waiting =
		cut->transfer->result->symlink_or_delete_waiting || lasts;
	return lasts;
}

/*
 * Returns whether a working link keeps its old destination for now. A batch with may_defer_links_and_deletes needs no grace
 * period for an announced link, because the source announces a release before the link to it.
 */
static bool symlink_switch_must_wait(const struct cutover *cut, const struct fs_entry *live,
				     const char *destination)
{
	const struct pass_options *options = cut->options;
	bool dangling = false;
	AUTO_FREE char *current = resolve_symlink_target(cut, live, &dangling);

	if (!options->mid_pass_changes || !current || dangling || !strcmp(current, destination))
		return false;
	if (options->full_pass || !options->may_defer_links_and_deletes)
		start_symlink_or_delete_grace(cut, live->path);
	return symlink_or_delete_in_grace(cut, live->path);
}

static bool points_to_directory(const struct cutover *cut, const struct fs_entry *link)
{
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;
	bool dangling = false;
	AUTO_FREE char *destination = resolve_symlink_target(cut, link, &dangling);

	return destination && !entry_open(cut->installer->top_fd, destination, &e) &&
	       entry_is_directory(&e);
}

static bool install_must_wait(struct cutover *cut, const struct fs_entry *staged,
			      const struct fs_entry *live)
{
	const struct pass_options *options = cut->options;
	bool dangling = false;
	AUTO_FREE char *destination = resolve_symlink_target(cut, staged, &dangling);

	if (entry_is_directory(live) && cut->expects_more_files)
		return true;
	/* A new link replaces no release. One to a shared directory would hold its own release back for any upload. */
	if (!destination || (!live->st.stx_mode && !dangling))
		return false;
	if (symlink_switch_must_wait(cut, live, destination))
		return true;
	if (changes_find(&cut->pending_new_paths, destination) ||
	    awaits_earlier_file(cut, live->path, destination)) {
		cut->transfer->result->release_link_waits |= points_to_directory(cut, live);
		return true;
	}
	/*
	 * A full comparison may see the link to a newly deployed directory although it has listed
	 * only part of that directory.
	 */
	return options->may_defer_links_and_deletes && live->st.stx_mode &&
	       (dangling || options->full_pass || cut->expects_more_files);
}

static void try_symlink_or_type_change(struct cutover *cut, const struct change *change,
				       enum final_install_phase phase)
{
	AUTO_FS_ENTRY struct fs_entry staged = FS_ENTRY_INIT, live = FS_ENTRY_INIT;
	bool exists;

	if (changes_find(&cut->symlink_or_type_handled, change->path) ||
	    (phase == FINAL_INSTALL_DIRECTORIES && change->kind != CHANGE_DIRECTORY))
		return;
	exists = entry_open(cut->installer->top_fd, change->path, &live) != -ENOENT;
	if (phase == FINAL_INSTALL_NEW_SYMLINKS && exists)
		return;
	changes_add(&cut->symlink_or_type_handled, change->kind, change->path);
	if (entry_is_directory(&live) && deletions_any_held_within(cut->deletions, change->path))
		return;
	if (!entry_open(cut->installer->staging_fd, change->path, &staged) &&
	    install_must_wait(cut, &staged, &live)) {
		defer_path(cut, CHANGE_FILE, change->path);
		add_pending_new_path(cut, change->path);
		protect_symlink_target(cut, &live);
		return;
	}
	cut->change_being_installed = change;
	cut->change_replaces_entry = live.st.stx_mode != 0;
	install_start_entry(cut->installer, change->path);
}

static void finish_symlink_or_type_change(struct cutover *cut)
{
	const struct change *change = TAKE_PTR(cut->change_being_installed);
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;
	const int r = cut->installer->entry_result;

	transfer_record_result(cut->transfer, change->kind, change->path,
			       cut->change_replaces_entry, r);
	if (r < 0) {
		add_pending_new_path(cut, change->path);
		if (!entry_open(cut->installer->top_fd, change->path, &live))
			protect_symlink_target(cut, &live);
	} else if (r) {
		path_times_drop(&cut->ctx->pass_history->symlink_or_delete_grace_starts,
				change->path);
	}
}

/* Defers a link whose destination this pass found deleted, so that the next pass reads it again. */
static void defer_link_if_target_deleted(struct cutover *cut, const struct fs_entry *live)
{
	AUTO_FREE char *needed = NULL;

	if (!entry_is_symlink(live) ||
	    changes_find_topmost_covering(&cut->transfer->to_delete, live->path))
		return;
	needed = path_needed_by_symlink(cut, live);
	if (!needed || !changes_find(&cut->unannounced_deletions, needed))
		return;
	start_symlink_or_delete_grace(cut, live->path);
	changes_add(&cut->symlink_targets_to_delete, CHANGE_DIRECTORY, needed);
	changes_add(&cut->deferred_paths, CHANGE_FILE, live->path);
}

/*
 * Returns whether the deletion is unannounced and a link may point to it. A batch assumes such a link,
 * because searching the whole directory would cost too much.
 */
static bool deletion_may_break_symlink(const struct cutover *cut, const char *root)
{
	return changes_has(&cut->unannounced_deletions, CHANGE_DELETED, root) &&
	       (!cut->options->full_pass ||
		changes_find_topmost_covering(&cut->symlink_targets_to_delete, root));
}

static bool deletion_may_be_rename(const struct cutover *cut, const char *root)
{
	if (!cut->options->mid_pass_changes || cut->options->ignore_delete_limits ||
	    cut->deletions->replaced_by_deployment)
		return false;
	if (cut->transfer->path_vanished ||
	    (cut->comparison->had_skips &&
	     changes_has(&cut->unannounced_deletions, CHANGE_DELETED, root)))
		start_symlink_or_delete_grace(cut, root);
	return symlink_or_delete_in_grace(cut, root);
}

/* A file that was written after all outstanding ones, such as a lock, is superseded by none. It has overtaken them too. */
static bool is_newer_than_awaited_files(const struct cutover *cut, const char *path)
{
	const long long awaited =
		cut->newest_awaited_ns + clock_ns(CLOCK_REALTIME) - clock_ns(CLOCK_MONOTONIC);
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;

	return cut->newest_awaited_ns && !entry_open(cut->installer->top_fd, path, &e) &&
	       !entry_is_directory(&e) &&
	       MIN(statx_time_ns(e.st.stx_mtime), statx_time_ns(e.st.stx_ctime)) > awaited;
}

static bool deletion_must_wait(const struct cutover *cut, const char *root, const char *path)
{
	/* A large file that replaces a directory has not vanished, and cannot arrive before the deletion. */
	const bool makes_way = changes_find(&cut->transfer->skipped_large_files, root);

	if ((!makes_way && deletion_may_be_rename(cut, root)) || cut->expects_more_files ||
	    changes_find_topmost_covering(&cut->needed_by_old_symlinks, path) ||
	    deletion_may_break_symlink(cut, root))
		return true;
	if (makes_way || is_newer_than_awaited_files(cut, root) ||
	    !awaits_earlier_file(cut, root, ""))
		return false;
	cut->transfer->result->deletions_awaiting_files += !strcmp(path, root);
	return true;
}

static void remove_path_or_defer(struct cutover *cut, const char *path)
{
	struct installer *in = cut->installer;
	const struct change *root = changes_find_topmost_covering(&cut->transfer->to_delete, path);
	int r;

	if (!root)
		return;
	if (root->kind == CHANGE_DELETED) {
		if (deletion_must_wait(cut, root->path, path))
			defer_path(cut, CHANGE_DELETED, root->path);
		else if ((r = installer_remove_path(
				  in, path, changes_find(&cut->transfer->moved_files, path))) > 0)
			path_times_drop(&cut->ctx->pass_history->path_arrival_times, path);
		else if (r)
			changes_add(&cut->transfer->failed_paths, CHANGE_DELETED, root->path);
	}
	if (changes_find(&cut->deferred_paths, root->path))
		changes_add(&cut->ctx->pass_history->deferred_deletions, CHANGE_DELETED, path);
	else if (!strcmp(path, root->path))
		path_times_drop(&cut->ctx->pass_history->symlink_or_delete_grace_starts, path);
}

enum pass_step cutover_apply(struct sync_pass *p)
{
	struct cutover *cut = &p->cutover;
	const size_t count = cut->transfer->symlink_or_type_changes.count;
	const struct deletions *d = cut->deletions;

	if (add_next_missing_path(cut))
		return PASS_SYMLINKS_AND_DELETES;
	if (cut->change_being_installed) {
		finish_symlink_or_type_change(cut);
	} else if (count && cut->symlink_or_type_index < FINAL_INSTALL_PHASE_COUNT * count) {
		try_symlink_or_type_change(
			cut,
			&cut->transfer->symlink_or_type_changes
				 .items[cut->symlink_or_type_index % count],
			(enum final_install_phase)(cut->symlink_or_type_index / count));
		cut->symlink_or_type_index++;
	} else if (cut->scanning_symlinks) {
		if (walk_is_seeking_replicated(&cut->walk))
			return PASS_SYMLINKS_AND_DELETES;
		cut->scanning_symlinks = walk_next_replicated(&cut->walk);
		if (cut->scanning_symlinks)
			defer_link_if_target_deleted(cut, &cut->walk.entry);
	} else if (cut->remove_index < d->entries.count) {
		const size_t i = d->entries.count - ++cut->remove_index;

		if (d->limit_classes.data[i] != DELETION_HELD)
			remove_path_or_defer(cut, d->entries.items[i].path);
	} else {
		return PASS_SWITCH_SNAPSHOT;
	}
	return PASS_SYMLINKS_AND_DELETES;
}
