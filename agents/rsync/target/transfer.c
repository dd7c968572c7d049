// SPDX-License-Identifier: BSD-3-Clause
/*
 * The way of one replicated file on a target, in the order of this file. The source has announced its
 * path, or a comparison has found it (rsync/target/pass.c).
 *
 *  1. Select the paths to request, including those announced as deleted, and guess renames.
 *  2. Seed the staging directory with hard links to the current versions.
 *  3. Pull: rsync updates the staging directory, and lists every path that the source has.
 *  4. Install the directories and files. The displaced version goes to the trash or becomes a conflict.
 *  5. Confirm the deletion of each path that a pull has neither listed nor reported as failed.
 *  6. Guard: approve or hold these deletions (rsync/target/deletions.c).
 *  7. Symlinks and deletes: switch the symbolic links, and then delete.
 *
 * Steps 2 to 4 repeat for each chunk of the paths, which bounds both the extra disk space and the
 * work that is lost when a pass is interrupted. A large file is skipped in step 3, and takes steps 1
 * to 4 in a pass of its own.
 */

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>

#include "base/deadline.h"
#include "rsync/config.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/history.h"
#include "rsync/state/receipts.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/large_files.h"
#include "rsync/target/pass_steps.h"

#define TRANSFER_CHUNK_PATHS_MIN 4
/* replacing a file that was modified more recently on the source does not count as a repair */
#define COUNT_AS_REPAIR_MIN_AGE_NS 60000000000LL
#define SYMLINK_OR_DELETE_GRACE_MS 2000
#define RENAME_CANDIDATES_MAX 64 /* most deleted files examined per path suffix */
/* A deleted file of at least this size is tried as the origin of a new file of any name. */
#define RENAME_MATCH_ANY_NAME_MIN_BYTES (1U << 20)

void transfer_init(struct sync_pass *p)
{
	struct transfer *t = &p->transfer;

	*t = (struct transfer){.ctx = p->ctx,
			       .past_passes = p->ctx->pass_history,
			       .installer = &p->installer,
			       .options = &p->options,
			       .result = &p->result,
			       .changed_paths = p->options.full_pass ? &p->differing_paths :
								       p->options.announced_paths,
			       .started_ns = clock_ns(CLOCK_MONOTONIC)};
	t->deletions = (struct deletions){.installer = &p->installer,
					  .options = &p->options,
					  .subtree_roots = &t->to_delete,
					  .moved_files = &t->moved_files,
					  .limit_classes = BUF_INIT};
}

void transfer_release(struct transfer *t)
{
	changes_clear(&t->requested_paths);
	changes_clear(&t->chunk_paths);
	changes_clear(&t->hard_linked_paths);
	changes_clear(&t->listed_by_rsync);
	changes_clear(&t->attribute_only_paths);
	changes_clear(&t->skipped_large_files);
	changes_clear(&t->symlink_or_type_changes);
	changes_clear(&t->to_delete);
	changes_clear(&t->moved_files);
	changes_clear(&t->retry_paths);
	changes_clear(&t->conflict_candidates);
	changes_clear(&t->failed_paths);
	changes_clear(&t->deferred_paths);
	changes_clear(&t->pending_new_paths);
	changes_clear(&t->needed_by_old_symlinks);
	changes_clear(&t->symlink_or_type_handled);
	changes_clear(&t->unannounced_deletions);
	changes_clear(&t->symlink_targets_to_delete);
	deletions_release(&t->deletions);
	free(TAKE_PTR(t->resolved_directory));
	free(TAKE_PTR(t->items));
	for (size_t i = 0; i < t->rename_origins.count; i++)
		free(t->rename_origins.items[i].path);
	free(TAKE_PTR(t->rename_origins.items));
	hash_index_release(&t->rename_origins.by_path_suffix);
	walk_release(&t->walk);
}

/*
 * Returns the size above which the pulls skip a file (rsync/target/large_files.h), or 0 for no limit.
 * rsync links only the names that one run transfers, so nothing is skipped when hard links differ,
 * unless that has just filled the disk.
 */
uint64_t transfer_file_size_limit(const struct transfer *t)
{
	return t->hard_linked_paths.count && !t->options->disk_was_full ?
		       0 :
		       large_files_size_threshold(t->options->large_files);
}

/* Renames -------------------------------------------------------------------------------------- */

/*
 * A new file was probably renamed from the deleted one whose path below a deleted directory is its
 * longest suffix. The guess only seeds the transfer, and rsync verifies it by checksum, so a wrong one
 * costs time but cannot deliver wrong content. All files are offered before the first is taken.
 */
static void renames_add_candidate(struct rename_origins *r, const char *root,
				  const struct fs_entry *file)
{
	const size_t length = strlen(file->path);
	size_t key = strlen(root) + 1;
	struct rename_origin *origin;
	char *path;

	if (!entry_is_file(file))
		return;
	if (key > length)
		key = file->st.stx_size >= RENAME_MATCH_ANY_NAME_MIN_BYTES ?
			      length :
			      length - strlen(file->name);
	path = strdup(file->path);
	origin = path ? ARRAY_APPEND(r->items, r->count) : NULL;
	if (origin)
		*origin = (struct rename_origin){path, root, path + key};
	else
		free(path);
}

/*
 * Returns whether the part of `path` before its suffix `key` is in the same directory as the
 * deleted path `root`.
 */
static bool renames_have_same_parent(const char *root, const char *path, const char *key)
{
	const char *slash = strrchr(root, '/');
	const size_t parent = slash ? (size_t)(slash + 1 - root) : 0;

	return !strncmp(root, path, parent) &&
	       strchrnul(path + parent, '/') == key - (*key && key != path);
}

static const struct rename_origin *take_origin_by_suffix(struct rename_origins *r, const char *path,
							 const char *key, bool in_place)
{
	const uint64_t hash = hash_text(key);
	size_t examined = 0;

	for (size_t i = hash_index_first(&r->by_path_suffix, hash); i < r->count;
	     i = hash_index_next(&r->by_path_suffix, i)) {
		if (!r->items[i].path_suffix_key || strcmp(r->items[i].path_suffix_key, key) != 0)
			continue;
		if (examined++ == RENAME_CANDIDATES_MAX)
			break;
		if (in_place && !renames_have_same_parent(r->items[i].top_deleted_path, path, key))
			continue;
		hash_index_remove(&r->by_path_suffix, hash, i);
		r->items[i].path_suffix_key = NULL;
		return &r->items[i];
	}
	return NULL;
}

/* Returns each origin at most once. With `in_place`, only renames within one parent match. */
static const struct rename_origin *take_rename_origin(struct rename_origins *r, const char *path,
						      bool in_place)
{
	if (r->indexed_count != r->count) {
		hash_index_allocate(&r->by_path_suffix, r->count);
		for (size_t i = r->count; i--;)
			hash_index_add(&r->by_path_suffix, hash_text(r->items[i].path_suffix_key),
				       i);
		r->indexed_count = r->count;
	}
	for (const char *key = path;; key += *key == '/') {
		const struct rename_origin *origin = take_origin_by_suffix(r, path, key, in_place);

		if (origin || !*key)
			return origin;
		key = strchrnul(key, '/');
	}
}

/* 1. Select ------------------------------------------------------------------------------------ */

static void transfer_select_path(struct transfer *t, const struct change *c)
{
	const struct filter *filter = t->ctx->filter;
	const char *origin = t->options->large_file_options.renamed_from;
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;
	const bool gone = c->kind == CHANGE_DELETED;
	int r;

	/*
	 * Skip paths whose parent was deleted or is no longer a directory. If the parent is now a
	 * symbolic link, the source would follow it and send it as a directory.
	 */
	if (changes_find_removed_parent(t->changed_paths, c->path))
		return;
	r = entry_open(t->installer->top_fd, c->path, &live);
	if (filter_excludes_path(filter, c->path,
				 gone ? entry_is_directory(&live) : c->kind == CHANGE_DIRECTORY))
		return;
	if (r == -EXDEV && (live.parent_fd < 0 || c->kind != CHANGE_FILE)) {
		t->paths_hidden_by_mounts += !gone && live.parent_fd < 0;
		return;
	}
	if (gone && (r == -ENOENT || r == -ENOTDIR || r == -EBUSY))
		return;
	t->has_new_files = t->has_new_files || (r == -ENOENT && c->kind == CHANGE_FILE);
	changes_add(&t->requested_paths, c->kind, c->path);
	if (origin && !entry_open(t->installer->top_fd, origin, &live))
		renames_add_candidate(&t->rename_origins, origin, &live);
}

/*
 * Files below a deleted path may have been renamed. An announced directory that exists here may
 * have been replaced by another one, which causes no events for its former entries: they are
 * requested as possible deletions.
 */
static void transfer_start_subtree_scan(struct transfer *t, const struct change *c)
{
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;
	const bool renamed = c->kind == CHANGE_DELETED && t->has_new_files &&
			     changes_find(t->changed_paths, c->path);
	const bool replaced = c->kind == CHANGE_DIRECTORY && !t->options->full_pass;

	if ((!renamed && !replaced) || entry_open(t->installer->top_fd, c->path, &live))
		return;
	if (entry_is_directory(&live)) {
		t->walk_root = c->path;
		walk_start(&t->walk, t->installer->top_fd, c->path, t->ctx->filter);
	} else if (renamed) {
		renames_add_candidate(&t->rename_origins, c->path, &live);
	}
}

static void transfer_subtree_scan_step(struct transfer *t)
{
	if (walk_is_seeking_replicated(&t->walk))
		return;
	if (!walk_next_replicated(&t->walk)) {
		t->walk_root = NULL;
	} else if (t->requested_paths.items[t->subtree_scan_index - 1].kind == CHANGE_DELETED) {
		renames_add_candidate(&t->rename_origins, t->walk_root, &t->walk.entry);
	} else {
		t->walk.descend = false;
		if (!changes_find(&t->requested_paths, t->walk.entry.path))
			changes_add(&t->requested_paths, CHANGE_DELETED, t->walk.entry.path);
	}
}

enum pass_step transfer_select_paths(struct sync_pass *p)
{
	struct transfer *t = &p->transfer;
	const size_t count = t->changed_paths->count;

	if (t->requested_paths.needs_full_sync)
		return PASS_CONFIRM_DELETIONS;
	if (count && t->changed_path_index < 2 * count) {
		const struct change *c = &t->changed_paths->items[t->changed_path_index % count];

		if ((c->kind == CHANGE_DELETED) == (t->changed_path_index++ < count))
			transfer_select_path(t, c);
	} else if (t->walk_root) {
		transfer_subtree_scan_step(t);
	} else if (t->subtree_scan_index < t->requested_paths.count) {
		transfer_start_subtree_scan(t, &t->requested_paths.items[t->subtree_scan_index++]);
	} else if (!t->items) {
		t->items = calloc(t->requested_paths.count + 1, sizeof(*t->items));
		if (!t->items)
			changes_require_full_sync(&t->requested_paths);
	} else if (t->rename_origins.count && t->rename_match_index < t->requested_paths.count) {
		const struct change *c = &t->requested_paths.items[t->rename_match_index++];
		AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;

		if (c->kind == CHANGE_FILE &&
		    entry_open(t->installer->top_fd, c->path, &live) == -ENOENT)
			t->items[t->rename_match_index - 1].renamed_from =
				take_rename_origin(&t->rename_origins, c->path, true);
	} else if (!t->requested_paths.count) {
		return PASS_CONFIRM_DELETIONS;
	} else if (p->ctx->config->mode != CONFIG_MODE_SNAPSHOT || p->in_new_snapshot) {
		return PASS_SEED_STAGING_DIR;
	} else {
		return p->options.disk_was_full ? PASS_PRUNE_SNAPSHOTS :
						  PASS_REMOVE_UNFINISHED_SNAPSHOT;
	}
	return PASS_SELECT_PATHS;
}

/* 2. Seed -------------------------------------------------------------------------------------- */

static void seed_basis_file(struct transfer *t, const struct change *c, struct transfer_item *item)
{
	const struct installer *in = t->installer;
	AUTO_FS_ENTRY struct fs_entry basis = FS_ENTRY_INIT;
	const struct rename_origin *matched = TAKE_PTR(item->renamed_from);
	int r = entry_open(in->top_fd, c->path, &basis);

	if (r == -ENOENT && c->kind == CHANGE_FILE) {
		item->renamed_from =
			matched ? matched : take_rename_origin(&t->rename_origins, c->path, false);
		if (!item->renamed_from ||
		    entry_open(in->top_fd, item->renamed_from->path, &basis) ||
		    !receipts_has(in->receipts_fd, &basis) || entry_is_open_for_writing(&basis)) {
			item->renamed_from = NULL;
			return;
		}
	} else if (r || (t->options->break_hard_links && basis.st.stx_nlink > 1)) {
		return;
	}
	/*
	 * Only regular files are seeded. rsync would set a symbolic link's time in place, which
	 * invalidates its receipt.
	 */
	if (entry_is_file(&basis))
		item->basis = stage_basis_file(in, &basis, c->path);
}

/* After a full disk, a chunk leaves rsync an inode for each path. On tmpfs, each seed takes one too. */
static bool chunk_is_full(const struct transfer *t)
{
	struct statvfs fs;

	return t->chunk_paths.count == PULL_CHUNK_PATHS ||
	       (t->options->disk_was_full && !fstatvfs(t->installer->top_fd, &fs) &&
		fs.f_ffree >= TRANSFER_CHUNK_PATHS_MIN && fs.f_ffree <= t->chunk_paths.count);
}

/*
 * rsync recognizes hard links only within one run, so with hard_links=yes all names that may share an
 * inode form the last chunk. Only a comparison shows which these are.
 */
static bool belongs_to_hard_link_chunk(const struct transfer *t, const struct change *c)
{
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;

	if (!t->ctx->config->hard_links)
		return false;
	return !t->options->full_pass || changes_find(&t->hard_linked_paths, c->path) ||
	       (c->kind == CHANGE_FILE && !entry_open(t->installer->top_fd, c->path, &live) &&
		entry_is_file(&live) && live.st.stx_nlink > 1);
}

enum pass_step transfer_seed_staging_dir(struct sync_pass *p)
{
	struct transfer *t = &p->transfer;
	struct transfer_item *item;
	const struct change *c;

	if (!t->seeding_hard_links && chunk_is_full(t))
		return PASS_PULL;
	if (t->next_path_to_seed >= t->requested_paths.count && t->ctx->config->hard_links &&
	    !t->seeding_hard_links) {
		t->seeding_hard_links = true;
		t->next_path_to_seed = 0;
	}
	if (t->next_path_to_seed >= t->requested_paths.count)
		return t->chunk_paths.count ? PASS_PULL : PASS_CONFIRM_DELETIONS;
	c = &t->requested_paths.items[t->next_path_to_seed];
	item = &t->items[t->next_path_to_seed++];
	if (item->seeded || (!t->seeding_hard_links && belongs_to_hard_link_chunk(t, c)))
		return PASS_SEED_STAGING_DIR;
	item->seeded = true;
	/* A queued large file would otherwise be transferred twice. */
	if (c->kind == CHANGE_FILE && t->hard_linked_paths.count && !transfer_file_size_limit(t))
		large_files_cancel_path(t->options->large_files, c->path);
	seed_basis_file(t, c, item);
	changes_add(&t->chunk_paths, c->kind, c->path);
	return PASS_SEED_STAGING_DIR;
}

/* 3. Pull -------------------------------------------------------------------------------------- */

void transfer_on_rsync_item(const struct rsync_output_item *item, void *data)
{
	struct sync_pass *p = data;
	struct transfer *t = &p->transfer;
	const struct change *wanted = changes_find(&t->requested_paths, item->path);

	/* rsync deletes only in the staging directory. A slot leaves the parents to other passes. */
	if (item->kind == CHANGE_DELETED ||
	    (t->options->large_file_options.work_dir_name && item->kind != CHANGE_FILE))
		return;
	t->top_dir_itemized = t->top_dir_itemized || !*item->path;
	changes_add(&t->listed_by_rsync, item->kind, item->path);
	p->paths_done = t->listed_by_rsync.count;
	if (item->over_max_size)
		changes_add(&t->skipped_large_files, item->kind, item->path);
	if (item->attributes_only)
		changes_add(&t->attribute_only_paths, item->kind, item->path);
	if (wanted && item->needs_transfer)
		t->items[wanted - t->requested_paths.items].transfer_started = true;
}

void transfer_on_path_failed(const struct change *c, void *data)
{
	struct sync_pass *p = data;
	struct transfer *t = &p->transfer;
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;
	/* A directory's unconfirmed deletion would hide later announcements of its contents. */
	const bool directory =
		c->kind == CHANGE_DELETED && !changes_find(t->options->announced_paths, c->path) &&
		!entry_open(t->installer->top_fd, c->path, &live) && entry_is_directory(&live);

	changes_add(&t->failed_paths, directory ? CHANGE_DIRECTORY : c->kind, c->path);
}

/* 4. Install ----------------------------------------------------------------------------------- */

static const struct transfer_item *transfer_find_item(const struct transfer *t, const char *path)
{
	static const struct transfer_item none;
	const struct change *c = changes_find(&t->requested_paths, path);

	return c ? &t->items[c - t->requested_paths.items] : &none;
}

static bool source_lacks(const struct transfer *t, const char *path)
{
	return !changes_find(&t->listed_by_rsync, path) && !changes_find(&t->failed_paths, path);
}

/* Returns the deleted local file that a path was probably renamed from, or NULL. */
static const char *transfer_rename_origin(const struct transfer *t, const char *path)
{
	const struct rename_origin *origin = transfer_find_item(t, path)->renamed_from;

	/*
	 * If the old name still exists on the source, the file was not renamed, and the two names
	 * must not share an inode.
	 */
	return origin && t->pull_results_usable && source_lacks(t, origin->top_deleted_path) ?
		       origin->path :
		       NULL;
}

static void record_result(struct transfer *t, enum change_kind kind, const char *path, bool existed,
			  int result)
{
	if (result < 0)
		changes_add(&t->failed_paths, kind, path);
	if (result <= 0)
		return;
	t->result->transferred_count++;
	if (!existed && !t->options->full_pass && !t->options->large_file_options.work_dir_name)
		history_record_path_arrival(t->past_passes, path);
}

static void transfer_install_directory(struct transfer *t, const struct fs_entry *live)
{
	int r;

	if (live->st.stx_mode && !entry_is_directory(live)) {
		/*
		 * rsync lists the parents of a requested path as directories even if they are
		 * symbolic links on the source. Only a requested directory changes the type.
		 */
		if (changes_has(&t->requested_paths, CHANGE_DIRECTORY, live->path))
			changes_add(&t->symlink_or_type_changes, CHANGE_DIRECTORY, live->path);
		return;
	}
	r = install_directory(t->installer, live->path);
	t->result->repaired_path_count += r > 0 && entry_is_directory(live);
	record_result(t, CHANGE_DIRECTORY, live->path, live->st.stx_mode, r);
}

static bool is_large_local_file(const struct transfer *t, const char *path)
{
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;

	return !entry_open(t->installer->top_fd, path, &live) && entry_is_file(&live) &&
	       live.st.stx_size > large_files_size_threshold(t->options->large_files);
}

static void note_paths_large_file_replaces(struct transfer *t, const struct fs_entry *live)
{
	const char *origin = transfer_rename_origin(t, live->path);

	/* The rename cannot be verified yet, but a small file is certainly not the origin. */
	if (origin && is_large_local_file(t, origin))
		changes_add(&t->moved_files, CHANGE_FILE, origin);
	if (entry_is_directory(live))
		changes_add(&t->to_delete, CHANGE_DELETED, live->path);
}

/* rsync keeps the basis (the hard link to the local version) if the source has the same content. */
static void transfer_install_unchanged_basis(struct transfer *t, const struct fs_entry *staged,
					     const struct fs_entry *live)
{
	const struct transfer_item *item = transfer_find_item(t, live->path);
	const bool intact = t->pull_results_usable && staged_basis_is_intact(&item->basis, staged);
	const char *origin = transfer_rename_origin(t, live->path);
	int r;

	if (t->pull_had_errors && item->transfer_started) {
		changes_add(&t->failed_paths, CHANGE_FILE, live->path);
	} else if (!item->renamed_from) {
		const bool updated = changes_find(&t->attribute_only_paths, live->path);

		if (t->pull_results_usable || item->basis.was_replicated)
			install_mark_basis_verified(t->installer, &item->basis, staged, updated);
		t->result->transferred_count += updated;
		t->result->repaired_path_count += updated;
		(void)unlinkat(staged->parent_fd, staged->name, 0);
	} else if (origin && intact) {
		r = install_entry(t->installer, live->path);
		t->result->transferred_count += r > 0;
		if (r)
			changes_add(r > 0 ? &t->moved_files : &t->failed_paths, CHANGE_FILE,
				    r > 0 ? origin : live->path);
	} else {
		changes_add(&t->retry_paths, CHANGE_FILE, live->path);
	}
}

/* Links and special files are not seeded, so rsync recreates them even if nothing has changed. */
static bool link_or_special_is_unchanged(const struct transfer *t, const struct fs_entry *staged,
					 const struct fs_entry *live)
{
	const struct statx *a = &staged->st, *b = &live->st;

	return !t->options->full_pass && !entry_is_file(staged) && a->stx_mode == b->stx_mode &&
	       a->stx_uid == b->stx_uid && a->stx_gid == b->stx_gid &&
	       a->stx_rdev_major == b->stx_rdev_major && a->stx_rdev_minor == b->stx_rdev_minor &&
	       statx_time_ns(a->stx_mtime) == statx_time_ns(b->stx_mtime) &&
	       (!entry_is_symlink(staged) || entry_same_content(staged, live));
}

static void transfer_install_file(struct transfer *t, const struct fs_entry *staged,
				  const struct fs_entry *live)
{
	large_files_cancel_path(t->options->large_files, live->path);
	if (staged->st.stx_ino == transfer_find_item(t, live->path)->basis.inode) {
		transfer_install_unchanged_basis(t, staged, live);
	} else if (link_or_special_is_unchanged(t, staged, live)) {
		path_times_drop(&t->past_passes->symlink_or_delete_grace_starts, live->path);
	} else if (entry_is_symlink(staged) || entry_is_directory(live)) {
		changes_add(&t->symlink_or_type_changes, CHANGE_FILE, live->path);
		if (entry_is_directory(live))
			changes_add(&t->to_delete, CHANGE_FILE, live->path);
	} else {
		if (t->options->large_file_options.change_unannounced ||
		    changes_find(&t->conflict_candidates, live->path))
			install_mark_conflict_if_ambiguous(t->installer, staged, live);
		t->result->repaired_path_count +=
			live->st.stx_mode &&
			statx_time_ns(staged->st.stx_mtime) <
				clock_ns(FILE_TIME_CLOCK) - COUNT_AS_REPAIR_MIN_AGE_NS;
		record_result(t, CHANGE_FILE, live->path, live->st.stx_mode,
			      install_entry(t->installer, live->path));
	}
}

/* New names come first: in a log rotation, the old content must arrive before it is overwritten. */
static void transfer_install_path(struct transfer *t, const struct change *c, bool overwrite)
{
	const struct transfer_item *item = transfer_find_item(t, c->path);
	const bool directory = c->kind == CHANGE_DIRECTORY;
	AUTO_FS_ENTRY struct fs_entry staged = FS_ENTRY_INIT, live = FS_ENTRY_INIT;
	struct installer *in = t->installer;
	int r, found;

	if (overwrite != (item->basis.inode && !item->renamed_from && !directory) ||
	    filter_excludes_path(in->ctx->filter, c->path, directory) ||
	    (!directory && changes_find(&t->failed_paths, c->path)))
		return;
	r = entry_open(in->staging_fd, c->path, &staged);
	found = entry_open(in->top_fd, c->path, &live);
	if (changes_find(&t->skipped_large_files, c->path))
		note_paths_large_file_replaces(t, &live);
	else if ((r && t->pull_results_usable) ||
		 (found == -ENOTDIR && t->options->large_file_options.work_dir_name))
		changes_add(t->pull_had_errors ? &t->failed_paths : &t->retry_paths, c->kind,
			    c->path);
	else if (r)
		return;
	/* its parent is not yet a directory here; it is installed together with that parent */
	else if (found == -ENOTDIR)
		receipts_add(in->receipts_fd, &staged);
	else if (entry_is_directory(&staged))
		transfer_install_directory(t, &live);
	else
		transfer_install_file(t, &staged, &live);
}

enum pass_step transfer_install(struct sync_pass *p)
{
	struct transfer *t = &p->transfer;

	if (t->new_entry_index < t->listed_by_rsync.count) {
		transfer_install_path(t, &t->listed_by_rsync.items[t->new_entry_index++], false);
	} else if (t->overwrite_index < t->listed_by_rsync.count) {
		transfer_install_path(t, &t->listed_by_rsync.items[t->overwrite_index++], true);
	} else {
		if (t->top_dir_itemized && t->pull_results_usable)
			t->result->transferred_count += install_directory(t->installer, "") > 0;
		if (!p->pull) /* which borrows it */
			changes_clear(&t->chunk_paths);
		return PASS_SEED_STAGING_DIR;
	}
	return PASS_INSTALL;
}

/* 5. Confirm ----------------------------------------------------------------------------------- */

enum pass_step transfer_confirm_gone_on_source(struct sync_pass *p)
{
	struct transfer *t = &p->transfer;
	AUTO_FREE char *parent = NULL;
	const struct change *c;

	t->deletions.count_untracked_files = p->revalidates_receipts &&
					     !p->options.may_have_unique_files;
	if (t->confirm_deletion_index >= t->requested_paths.count)
		return PASS_CHECK_DELETION_LIMITS;
	c = &t->requested_paths.items[t->confirm_deletion_index++];
	if (!source_lacks(t, c->path))
		return PASS_CONFIRM_DELETIONS;
	/* The source has changes that it has not announced yet. */
	if (c->kind != CHANGE_DELETED || !changes_find(t->changed_paths, c->path))
		t->path_vanished = true;
	/*
	 * A requested path that the source lacks is deleted even without an announcement, since
	 * none is sent for the contents of a replaced directory. The exception is a source that has
	 * none of the requested paths: it may have been unmounted. A vanished parent covers the path.
	 */
	parent = entry_parent_path(c->path);
	if ((c->kind == CHANGE_DELETED || t->listed_by_rsync.count) &&
	    !(parent && changes_find(&t->requested_paths, parent) && source_lacks(t, parent)))
		changes_add(&t->to_delete, CHANGE_DELETED, c->path);
	return PASS_CONFIRM_DELETIONS;
}

/* 7. Symlinks and deletes ---------------------------------------------------------------------- */

/*
 * The last part of a pass, after all additions: first symbolic links and changes of type, then
 * deletions. It defers those that would make content unreachable for a while:
 *
 *  - a link whose destination is still incomplete here
 *  - the deletion of the directory to which a deferred or newly announced link currently points
 *  - the deletion of a large file while large files are in transit, since it may have been renamed
 *  - any deletion while the source has changes that it has not announced yet, for the same reason
 *
 * Waiting for announcements is bounded by pass_options.may_defer_links_and_deletes, since a busy source always has
 * unannounced changes. A pass does not see the source at one instant, so three more rules apply
 * regardless of that bound:
 *
 *  - An unannounced deletion that may break a link waits for one more pass, because the source may
 *    have switched the link meanwhile. After a full pass, that pass reads the link again.
 *  - A working link whose change is found by a full pass, or past that bound, has a grace period. It
 *    is not switched for SYMLINK_OR_DELETE_GRACE_MS, so that the announcements of its new destination can arrive.
 *  - So has the deletion of a path that vanished before it could be pulled, since a parent may have been
 *    renamed. If paths vanished or failed during a comparison, this applies to all unannounced deletions:
 *    rsync takes a directory that vanishes before it is read for an empty one.
 */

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
static void add_pending_new_path(struct transfer *t, const char *path)
{
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;

	if (!entry_open(t->installer->top_fd, path, &live))
		return;
	changes_add(&t->pending_new_paths, CHANGE_FILE, path);
	add_parent_paths(&t->pending_new_paths, path);
}

static void add_pending_new_paths(struct transfer *t, const struct changes *changes)
{
	for (size_t i = 0; i < changes->count; i++)
		if (changes->items[i].kind != CHANGE_DELETED)
			add_pending_new_path(t, changes->items[i].path);
}

/*
 * Resolves a symbolic link as if it were already installed. If its destination does not exist, the
 * path is cut after the first missing component. Returns that path relative to the top, which the
 * caller frees, or NULL if it is outside the replicated directory.
 */
static char *resolve_symlink_target(const struct transfer *t, const struct fs_entry *link,
				    bool *ret_dangling)
{
	const char *directory = t->ctx->config->directory;
	AUTO_BUF struct buf path = BUF_INIT, resolved = BUF_INIT;
	char text[PATH_MAX + 1] = "";
	AUTO_FREE char *real = NULL;
	const char *missing = NULL;

	if (!t->resolved_directory || !entry_is_symlink(link) ||
	    readlinkat(link->parent_fd, link->name, text, PATH_MAX) < 0)
		return NULL;
	if (*text != '/')
		buf_addf(&path, "%s/%.*s%s", t->resolved_directory,
			 (int)(strlen(link->path) - strlen(link->name)), link->path, text);
	else if (path_is_within(text, directory)) /* resolved_directory may be the next snapshot */
		buf_addf(&path, "%s%s", t->resolved_directory, text + strlen(directory));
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
	if (!path_is_within(resolved.data, t->resolved_directory) ||
	    resolved.length == strlen(t->resolved_directory))
		return NULL;
	return strdup(resolved.data + strlen(t->resolved_directory) + 1);
}

/*
 * Returns the path that must remain for an installed link to keep working: its destination, or the deleted
 * directory that contains it (releases/1 for a link to releases/1/public). The caller frees it.
 * Returns NULL if the entry is not a working link into the replicated directory.
 */
static char *path_needed_by_symlink(const struct transfer *t, const struct fs_entry *live)
{
	bool dangling = false;
	AUTO_FREE char *destination = resolve_symlink_target(t, live, &dangling);
	const struct change *root;

	if (!destination || dangling)
		return NULL;
	root = changes_find_topmost_covering(&t->to_delete, destination);
	return root ? strdup(root->path) : TAKE_PTR(destination);
}

/* Defers the deletions that would break the installed entry, if it is a symbolic link. */
static void protect_symlink_target(struct transfer *t, const struct fs_entry *live)
{
	AUTO_FREE char *needed = path_needed_by_symlink(t, live);

	if (needed)
		changes_add(&t->needed_by_old_symlinks, CHANGE_DIRECTORY, needed);
}

/*
 * Examines one more deletion, and collects it if it was neither announced nor deferred before. Returns false
 * after the last. It collects none if a later pass would apply them differently: without the administrator's
 * permission, or without knowing that a deployment has replaced the content.
 */
static bool find_next_unannounced_deletion(struct transfer *t)
{
	const struct change *root;

	if (!t->options->mid_pass_changes || t->options->ignore_delete_limits ||
	    t->deletions.replaced_by_deployment || t->unannounced_root_index == t->to_delete.count)
		return false;
	root = &t->to_delete.items[t->unannounced_root_index++];
	if (root->kind != CHANGE_DELETED ||
	    changes_has(t->options->announced_paths, CHANGE_DELETED, root->path) ||
	    changes_has(t->options->mid_pass_changes, CHANGE_DELETED, root->path) ||
	    changes_find(&t->past_passes->deferred_deletions, root->path) ||
	    !changes_find(&t->deletions.entries, root->path))
		return true;
	changes_add(&t->unannounced_deletions, CHANGE_DELETED, root->path);
	add_parent_paths(&t->unannounced_deletions, root->path);
	return true;
}

static bool may_wait_for_more_files(const struct transfer *t)
{
	return t->options->may_defer_links_and_deletes && !t->deletions.replaced_by_deployment;
}

/* Marks one more path that has not arrived. Returns false if none was left. */
static bool add_next_missing_path(struct transfer *t)
{
	const struct changes *sets[] = {&t->retry_paths, &t->skipped_large_files, &t->failed_paths,
					t->options->failed_paths};
	const size_t marked = t->pending_new_paths.count;
	const struct changes *set;
	const struct change *c;

	if (t->missing_set_index == ARRAY_SIZE(sets) ||
	    (!t->symlink_or_type_changes.count && !t->deletions.entries.count))
		return false;
	set = sets[t->missing_set_index];
	if (!set || t->missing_path_index >= set->count) {
		t->missing_set_index++;
		t->missing_path_index = 0;
		return true;
	}
	c = &set->items[t->missing_path_index++];
	if (c->kind != CHANGE_DELETED)
		add_pending_new_path(t, c->path);
	if (set == &t->retry_paths && t->pending_new_paths.count > marked &&
	    may_wait_for_more_files(t))
		t->expects_more_files = true;
	return true;
}

/* A large file that exists here, such as a busy log, could defer a deletion indefinitely. */
static bool has_skipped_new_large_file(const struct transfer *t)
{
	for (size_t i = 0; i < t->skipped_large_files.count; i++)
		if (!is_large_local_file(t, t->skipped_large_files.items[i].path))
			return true;
	return false;
}

/* Step 7 replaces history.deferred_deletions with the deletions that it defers. */
static void plan_deferrals(struct transfer *t, const char *directory)
{
	const struct pass_options *options = t->options;
	const struct changes *newer = options->mid_pass_changes;
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;
	struct large_files_status large;
	const char *path;

	t->scanning_symlinks = options->full_pass && t->unannounced_deletions.count;
	if (t->scanning_symlinks)
		walk_start(&t->walk, t->installer->top_fd, "", t->ctx->filter);
	changes_clear(&t->past_passes->deferred_deletions);
	changes_add_all(&t->deferred_paths, &t->retry_paths);
	if (!t->symlink_or_type_changes.count && !t->deletions.entries.count)
		return;
	t->resolved_directory = trusted_path_resolve(directory);
	/* Links that were announced during the pass keep their destinations until the next one. */
	for (size_t i = 0; newer && i < newer->count; i++)
		if (!entry_open(t->installer->top_fd, newer->items[i].path, &live))
			protect_symlink_target(t, &live);
	if (options->may_defer_links_and_deletes && newer)
		add_pending_new_paths(t, newer);
	t->expects_more_files =
		may_wait_for_more_files(t) &&
		(t->path_vanished || t->pending_new_paths.count ||
		 (newer && (newer->needs_full_sync || *options->mid_pass_changes_missed)));
	for (size_t i = 0; (path = large_files_next_pending(options->large_files, &i));)
		add_pending_new_path(t, path);
	large = large_files_get_status(options->large_files);
	/* Do not defer deletions for a failing transfer: it may need the space that they free. */
	t->large_files_outstanding = (large.missing_count || has_skipped_new_large_file(t)) &&
				     !large.failing;
}

enum pass_step transfer_plan_symlinks_and_deletes(struct sync_pass *p)
{
	struct transfer *t = &p->transfer;

	if ((t->symlink_or_type_changes.count && deletions_index_next_held(&t->deletions)) ||
	    find_next_unannounced_deletion(t))
		return PASS_PLAN_SYMLINKS_AND_DELETES;
	plan_deferrals(t, p->directory.data);
	return PASS_SYMLINKS_AND_DELETES;
}

/* Starts a path's grace period, unless an earlier pass has started it and deferred the path. */
static void start_symlink_or_delete_grace(const struct transfer *t, const char *path)
{
	const struct changes *paths = t->options->announced_paths;

	if (!path_times_get(&t->past_passes->symlink_or_delete_grace_starts, path) ||
	    !(paths->needs_full_sync || changes_find(paths, path)))
		path_times_set(&t->past_passes->symlink_or_delete_grace_starts, path,
			       clock_ns(CLOCK_MONOTONIC),
			       clock_ns(CLOCK_MONOTONIC) - DEPLOYMENT_TIMEOUT_S * NS_PER_SEC);
}

/* Returns whether the path's grace period had not ended when the pass started, and reports that. */
static bool symlink_or_delete_in_grace(const struct transfer *t, const char *path)
{
	const long long start =
		path_times_get(&t->past_passes->symlink_or_delete_grace_starts, path);
	const bool lasts = start && t->started_ns < start + SYMLINK_OR_DELETE_GRACE_MS * NS_PER_MS;

	t->result->symlink_or_delete_waiting = t->result->symlink_or_delete_waiting || lasts;
	return lasts;
}

/*
 * Returns whether a working link keeps its old destination for now. A batch with may_defer_links_and_deletes needs no grace
 * period for an announced link, because the source announces a release before the link to it.
 */
static bool symlink_switch_must_wait(const struct transfer *t, const struct fs_entry *live,
				     const char *destination)
{
	const struct pass_options *options = t->options;
	bool dangling = false;
	AUTO_FREE char *current = resolve_symlink_target(t, live, &dangling);

	if (!options->mid_pass_changes || !current || dangling || !strcmp(current, destination))
		return false;
	if (options->full_pass || !options->may_defer_links_and_deletes)
		start_symlink_or_delete_grace(t, live->path);
	return symlink_or_delete_in_grace(t, live->path);
}

static bool install_must_wait(struct transfer *t, const struct fs_entry *staged,
			      const struct fs_entry *live)
{
	const struct pass_options *options = t->options;
	bool dangling = false;
	AUTO_FREE char *destination = resolve_symlink_target(t, staged, &dangling);

	if (entry_is_directory(live) && t->expects_more_files)
		return true;
	if (!destination)
		return false;
	if (symlink_switch_must_wait(t, live, destination))
		return true;
	/*
	 * A full comparison may see the link to a newly deployed directory although it has listed
	 * only part of that directory.
	 */
	return changes_find(&t->pending_new_paths, destination) ||
	       (options->may_defer_links_and_deletes && live->st.stx_mode &&
		(dangling || options->full_pass || t->expects_more_files));
}

static void try_symlink_or_type_change(struct transfer *t, const struct change *change,
				       enum final_install_phase phase)
{
	AUTO_FS_ENTRY struct fs_entry staged = FS_ENTRY_INIT, live = FS_ENTRY_INIT;
	bool exists;

	if (changes_find(&t->symlink_or_type_handled, change->path) ||
	    (phase == FINAL_INSTALL_DIRECTORIES && change->kind != CHANGE_DIRECTORY))
		return;
	exists = entry_open(t->installer->top_fd, change->path, &live) != -ENOENT;
	if (phase == FINAL_INSTALL_NEW_SYMLINKS && exists)
		return;
	changes_add(&t->symlink_or_type_handled, change->kind, change->path);
	if (entry_is_directory(&live) && deletions_any_held_within(&t->deletions, change->path))
		return;
	if (!entry_open(t->installer->staging_fd, change->path, &staged) &&
	    install_must_wait(t, &staged, &live)) {
		changes_add(&t->deferred_paths, CHANGE_FILE, change->path);
		add_pending_new_path(t, change->path);
		protect_symlink_target(t, &live);
		return;
	}
	t->change_being_installed = change;
	t->change_replaces_entry = live.st.stx_mode != 0;
	install_start_entry(t->installer, change->path);
}

static void finish_symlink_or_type_change(struct transfer *t)
{
	const struct change *change = TAKE_PTR(t->change_being_installed);
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;
	const int r = t->installer->entry_result;

	record_result(t, change->kind, change->path, t->change_replaces_entry, r);
	if (r < 0) {
		add_pending_new_path(t, change->path);
		if (!entry_open(t->installer->top_fd, change->path, &live))
			protect_symlink_target(t, &live);
	} else if (r) {
		path_times_drop(&t->past_passes->symlink_or_delete_grace_starts, change->path);
	}
}

/* Defers a link whose destination this pass found deleted, so that the next pass reads it again. */
static void defer_link_if_target_deleted(struct transfer *t, const struct fs_entry *live)
{
	AUTO_FREE char *needed = NULL;

	if (!entry_is_symlink(live) || changes_find_topmost_covering(&t->to_delete, live->path))
		return;
	needed = path_needed_by_symlink(t, live);
	if (!needed || !changes_find(&t->unannounced_deletions, needed))
		return;
	start_symlink_or_delete_grace(t, live->path);
	changes_add(&t->symlink_targets_to_delete, CHANGE_DIRECTORY, needed);
	changes_add(&t->deferred_paths, CHANGE_FILE, live->path);
}

/*
 * Returns whether the deletion is unannounced and a link may point to it. A batch assumes such a link,
 * because searching the whole directory would cost too much.
 */
static bool deletion_may_break_symlink(const struct transfer *t, const char *root)
{
	return changes_has(&t->unannounced_deletions, CHANGE_DELETED, root) &&
	       (!t->options->full_pass ||
		changes_find_topmost_covering(&t->symlink_targets_to_delete, root));
}

static bool deletion_may_be_rename(const struct transfer *t, const char *root)
{
	/* A large file that replaces a directory has not vanished. */
	if (!t->options->mid_pass_changes || t->options->ignore_delete_limits ||
	    t->deletions.replaced_by_deployment || changes_find(&t->skipped_large_files, root))
		return false;
	if (!changes_has(&t->requested_paths, CHANGE_DELETED, root) ||
	    (t->comparison_had_skips &&
	     changes_has(&t->unannounced_deletions, CHANGE_DELETED, root)))
		start_symlink_or_delete_grace(t, root);
	return symlink_or_delete_in_grace(t, root);
}

static void remove_path_or_defer(struct transfer *t, const char *path)
{
	struct installer *in = t->installer;
	const struct change *root = changes_find_topmost_covering(&t->to_delete, path);
	int r;

	if (!root)
		return;
	if (root->kind == CHANGE_DELETED) {
		if (deletion_may_be_rename(t, root->path) || t->expects_more_files ||
		    changes_find_topmost_covering(&t->needed_by_old_symlinks, path) ||
		    deletion_may_break_symlink(t, root->path) ||
		    (t->large_files_outstanding &&
		     !changes_find(&t->skipped_large_files, root->path) &&
		     is_large_local_file(t, path)))
			changes_add(&t->deferred_paths, CHANGE_DELETED, root->path);
		else if ((r = installer_remove_path(in, path,
						    changes_find(&t->moved_files, path))) > 0)
			path_times_drop(&t->past_passes->path_arrival_times, path);
		else if (r)
			changes_add(&t->failed_paths, CHANGE_DELETED, root->path);
	}
	if (changes_find(&t->deferred_paths, root->path))
		changes_add(&t->past_passes->deferred_deletions, CHANGE_DELETED, path);
}

enum pass_step transfer_symlinks_and_deletes(struct sync_pass *p)
{
	struct transfer *t = &p->transfer;
	const size_t count = t->symlink_or_type_changes.count;
	const struct deletions *d = &t->deletions;

	if (add_next_missing_path(t))
		return PASS_SYMLINKS_AND_DELETES;
	if (t->change_being_installed) {
		finish_symlink_or_type_change(t);
	} else if (count && t->symlink_or_type_index < FINAL_INSTALL_PHASE_COUNT * count) {
		try_symlink_or_type_change(
			t, &t->symlink_or_type_changes.items[t->symlink_or_type_index % count],
			(enum final_install_phase)(t->symlink_or_type_index / count));
		t->symlink_or_type_index++;
	} else if (t->scanning_symlinks) {
		if (walk_is_seeking_replicated(&t->walk))
			return PASS_SYMLINKS_AND_DELETES;
		t->scanning_symlinks = walk_next_replicated(&t->walk);
		if (t->scanning_symlinks)
			defer_link_if_target_deleted(t, &t->walk.entry);
	} else if (t->remove_index < d->entries.count) {
		const size_t i = d->entries.count - ++t->remove_index;

		if (d->limit_classes.data[i] != DELETION_HELD)
			remove_path_or_defer(t, d->entries.items[i].path);
	} else {
		return PASS_SWITCH_SNAPSHOT;
	}
	return PASS_SYMLINKS_AND_DELETES;
}

/* Queues the skipped large files. Called last, so that their parent directories exist. */
void transfer_queue_large_files(const struct sync_pass *p)
{
	const struct transfer *t = &p->transfer;

	for (size_t i = 0; !p->stopping && i < t->skipped_large_files.count; i++) {
		const char *path = t->skipped_large_files.items[i].path;
		const char *origin = transfer_rename_origin(t, path);
		const bool by_content =
			origin || changes_find(p->options.announced_paths, path) ||
			changes_find(&p->ctx->pass_history->content_unverified_files, path);

		large_files_add(p->options.large_files, path,
				by_content ? LARGE_FILES_CAUSE_MAY_DIFFER :
					     LARGE_FILES_CAUSE_DIFFERS,
				origin);
	}
}
