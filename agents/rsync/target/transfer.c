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
 *
 * The guard then approves or holds these deletions (rsync/target/deletions.c), and the cutover switches the
 * symbolic links and deletes (rsync/target/cutover.c).
 *
 * Steps 2 to 4 repeat for each chunk of the paths, which bounds both the extra disk space and the
 * work that is lost when a pass is interrupted. A large file is skipped in step 3, and takes steps 1
 * to 4 in a pass of its own. A directory that a comparison has found missing is pulled recursively and
 * installed by one rename, which takes less than half the time of handling its files one by one.
 */

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>

#include "base/deadline.h"
#include "rsync/config.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/history.h"
#include "rsync/state/receipts.h"
#include "rsync/target/large_files.h"
#include "rsync/target/pass_steps.h"

#define TRANSFER_CHUNK_PATHS_MIN 4
/* A smaller directory is not pulled recursively, so that a chunk has at most PULL_CHUNK_PATHS roots. */
#define TRANSFER_TREE_PATHS_MIN (PULL_RECURSIVE_CHUNK_PATHS / PULL_CHUNK_PATHS)
/* replacing a file that was modified more recently on the source does not count as a repair */
#define COUNT_AS_REPAIR_MIN_AGE_NS 60000000000LL
#define RENAME_CANDIDATES_MAX 64 /* most deleted files examined per path suffix */
/* A deleted file of at least this size is tried as the origin of a new file of any name. */
#define RENAME_MATCH_ANY_NAME_MIN_BYTES (1U << 20)

void transfer_init(struct sync_pass *p)
{
	p->transfer = (struct transfer){.ctx = p->ctx,
					.installer = &p->installer,
					.options = &p->options,
					.result = &p->result,
					.comparison = &p->comparison,
					.changed_paths = p->options.full_pass ?
								 &p->comparison.differing_paths :
								 p->options.announced_paths};
	p->deletions = (struct deletions){.installer = &p->installer,
					  .options = &p->options,
					  .subtree_roots = &p->transfer.to_delete,
					  .moved_files = &p->transfer.moved_files,
					  .limit_classes = BUF_INIT};
}

void transfer_release(struct transfer *t)
{
	changes_clear(&t->requested_paths);
	changes_clear(&t->chunk_paths);
	changes_clear(&t->installed_trees);
	changes_clear(&t->listed_by_rsync);
	changes_clear(&t->skipped_large_files);
	changes_clear(&t->symlink_or_type_changes);
	changes_clear(&t->to_delete);
	changes_clear(&t->moved_files);
	changes_clear(&t->retry_paths);
	changes_clear(&t->failed_paths);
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
	if (t->options->fresh_file_size_max)
		return t->options->fresh_file_size_max;
	return t->comparison->hard_linked_paths.count && !t->options->disk_was_full ?
		       0 :
		       large_files_size_threshold(t->options->large_files);
}

static bool is_large_file_pass(const struct transfer *t)
{
	return t->options->slot && !t->options->fresh_file_size_max;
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
	if (t->options->adds_only && r != -ENOENT)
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
	return !t->options->full_pass || changes_find(&t->comparison->hard_linked_paths, c->path) ||
	       (c->kind == CHANGE_FILE && !entry_open(t->installer->top_fd, c->path, &live) &&
		entry_is_file(&live) && live.st.stx_nlink > 1);
}

/* Returns the number of consecutive paths within the one at `first`, counting up to one more than a chunk. */
static size_t count_tree_paths(const struct changes *paths, size_t first)
{
	size_t count = 1;

	while (count <= PULL_RECURSIVE_CHUNK_PATHS && first + count < paths->count &&
	       path_is_within(paths->items[first + count].path, paths->items[first].path))
		count++;
	return count;
}

/*
 * Only a comparison shows the size of a tree; after an announcement it may also contain unfinished files.
 * Renamed and hard-linked files need a basis, and a full disk needs small chunks.
 */
static bool may_pull_new_trees(const struct transfer *t)
{
	return t->options->full_pass && !t->rename_origins.count && !t->ctx->config->hard_links &&
	       !t->options->disk_was_full;
}

/* A tree that is larger than a chunk is pulled by its subdirectories. */
static enum pass_step add_new_tree_to_chunk(struct transfer *t)
{
	const struct change *c = &t->requested_paths.items[t->next_path_to_seed];
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;
	size_t count = 0;

	if (c->kind == CHANGE_DIRECTORY &&
	    entry_open(t->installer->top_fd, c->path, &live) == -ENOENT)
		count = count_tree_paths(&t->requested_paths, t->next_path_to_seed);
	if (count < TRANSFER_TREE_PATHS_MIN || count > PULL_RECURSIVE_CHUNK_PATHS) {
		t->next_path_to_seed++;
		return PASS_SEED_STAGING_DIR;
	}
	if (t->chunk_paths.count + count > PULL_RECURSIVE_CHUNK_PATHS)
		return PASS_PULL;
	for (; count; count--, c++) {
		t->items[t->next_path_to_seed++].seeded = true;
		changes_add(&t->chunk_paths, c->kind, c->path);
	}
	return PASS_SEED_STAGING_DIR;
}

static enum pass_step end_stage(struct transfer *t)
{
	if (t->chunk_paths.count)
		return PASS_PULL;
	if (t->stage == (t->ctx->config->hard_links ? TRANSFER_HARD_LINKS : TRANSFER_SINGLE_PATHS))
		return PASS_CONFIRM_DELETIONS;
	t->stage++;
	t->next_path_to_seed = 0;
	return PASS_SEED_STAGING_DIR;
}

enum pass_step transfer_seed_staging_dir(struct sync_pass *p)
{
	struct transfer *t = &p->transfer;
	struct transfer_item *item;
	const struct change *c;

	if (t->next_path_to_seed >= t->requested_paths.count)
		return end_stage(t);
	if (t->stage == TRANSFER_NEW_TREES)
		return may_pull_new_trees(t) ? add_new_tree_to_chunk(t) : end_stage(t);
	if (t->stage == TRANSFER_SINGLE_PATHS && chunk_is_full(t))
		return PASS_PULL;
	c = &t->requested_paths.items[t->next_path_to_seed];
	item = &t->items[t->next_path_to_seed++];
	if (item->seeded || (t->stage == TRANSFER_SINGLE_PATHS && belongs_to_hard_link_chunk(t, c)))
		return PASS_SEED_STAGING_DIR;
	item->seeded = true;
	/* A queued large file would otherwise be transferred twice. */
	if (c->kind == CHANGE_FILE && t->comparison->hard_linked_paths.count &&
	    !transfer_file_size_limit(t))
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

	/* rsync deletes only in the staging directory. A large file's pass leaves the parents to others. */
	if (item->kind == CHANGE_DELETED || (is_large_file_pass(t) && item->kind != CHANGE_FILE))
		return;
	t->top_dir_itemized = t->top_dir_itemized || !*item->path;
	changes_add(&t->listed_by_rsync, item->kind, item->path);
	p->paths_done = t->listed_by_rsync.count;
	if (item->over_max_size)
		changes_add(&t->skipped_large_files, item->kind, item->path);
	if (wanted) {
		struct transfer_item *state = &t->items[wanted - t->requested_paths.items];

		state->transfer_started |= item->needs_transfer;
		state->attributes_updated |= item->attributes_only;
	}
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

/* Records the result of the installer for a path, which `existed` here before or not. */
void transfer_record_result(struct transfer *t, enum change_kind kind, const char *path,
			    bool existed, int result)
{
	if (result < 0)
		changes_add(&t->failed_paths, kind, path);
	if (result <= 0)
		return;
	t->result->transferred_count++;
	if (!existed && !t->options->full_pass && !is_large_file_pass(t))
		history_record_path_arrival(t->ctx->pass_history, path);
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
	transfer_record_result(t, CHANGE_DIRECTORY, live->path, live->st.stx_mode, r);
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
		const bool updated = item->attributes_updated;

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
		path_times_drop(&t->ctx->pass_history->symlink_or_delete_grace_starts, live->path);
	} else if (entry_is_symlink(staged) || entry_is_directory(live)) {
		changes_add(&t->symlink_or_type_changes, CHANGE_FILE, live->path);
		if (entry_is_directory(live))
			changes_add(&t->to_delete, CHANGE_FILE, live->path);
	} else {
		if (t->options->large_file_options.change_unannounced ||
		    changes_find(&t->comparison->conflict_candidates, live->path))
			install_mark_conflict_if_ambiguous(t->installer, staged, live);
		t->result->repaired_path_count +=
			live->st.stx_mode &&
			statx_time_ns(staged->st.stx_mtime) <
				clock_ns(FILE_TIME_CLOCK) - COUNT_AS_REPAIR_MIN_AGE_NS;
		transfer_record_result(t, CHANGE_FILE, live->path, live->st.stx_mode,
				       install_entry(t->installer, live->path));
	}
}

/* The source may have added a path to its directory since the comparison. */
static bool is_in_installed_tree(const struct transfer *t, const char *path)
{
	return t->installed_trees.count && changes_find_topmost_covering(&t->installed_trees, path);
}

/* A fresh edit may refer to the new files of its pass, or replace content that has moved to one of them. */
static bool fresh_edit_must_wait(const struct transfer *t)
{
	return t->options->fresh_file_size_max &&
	       (t->options->adds_only || t->skipped_large_files.count || t->retry_paths.count ||
		t->failed_paths.count);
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
	    is_in_installed_tree(t, c->path) ||
	    filter_excludes_path(in->ctx->filter, c->path, directory) ||
	    (!directory && changes_find(&t->failed_paths, c->path)))
		return;
	r = entry_open(in->staging_fd, c->path, &staged);
	found = entry_open(in->top_fd, c->path, &live);
	if (changes_find(&t->skipped_large_files, c->path))
		note_paths_large_file_replaces(t, &live);
	else if ((r && t->pull_results_usable) || (found == -ENOTDIR && t->options->slot))
		changes_add(t->pull_had_errors ? &t->failed_paths : &t->retry_paths, c->kind,
			    c->path);
	else if (r)
		return;
	/* its parent is not yet a directory here; it is installed together with that parent */
	else if (found == -ENOTDIR)
		receipts_add(in->receipts_fd, &staged);
	else if (entry_is_directory(&staged))
		transfer_install_directory(t, &live);
	else if (!found && fresh_edit_must_wait(t))
		changes_add(&t->retry_paths, c->kind, c->path);
	else
		transfer_install_file(t, &staged, &live);
}

/* Creates the missing parents of a new tree, which rsync has staged with it. */
static void install_parents(struct transfer *t, const char *path)
{
	for (const char *slash = strchr(path, '/'); slash; slash = strchr(slash + 1, '/')) {
		AUTO_FREE char *parent = strndup(path, (size_t)(slash - path));
		AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;

		if (parent && entry_open(t->installer->top_fd, parent, &live) == -ENOENT)
			transfer_install_directory(t, &live);
	}
}

/* Whatever this step leaves in the staging directory is installed entry by entry in the next. */
enum pass_step transfer_install_trees(struct sync_pass *p)
{
	struct transfer *t = &p->transfer;
	const char *root = TAKE_PTR(t->tree_being_installed);

	if (root && t->installer->entry_result > 0) {
		t->result->transferred_count += (size_t)t->installer->entry_result;
		changes_add(&t->installed_trees, CHANGE_DIRECTORY, root);
		large_files_cancel_path(t->options->large_files, root);
	}
	if (t->stage != TRANSFER_NEW_TREES || t->pull_had_errors || t->pull_had_skips ||
	    t->next_tree_index == t->chunk_paths.count) {
		t->next_tree_index = 0;
		return PASS_INSTALL;
	}
	t->tree_being_installed = t->chunk_paths.items[t->next_tree_index].path;
	t->next_tree_index += count_tree_paths(&t->chunk_paths, t->next_tree_index);
	install_parents(t, t->tree_being_installed);
	install_start_new_tree(t->installer, t->tree_being_installed);
	return PASS_INSTALL_TREES;
}

enum pass_step transfer_install(struct sync_pass *p)
{
	struct transfer *t = &p->transfer;

	if (t->new_entry_index < t->listed_by_rsync.count) {
		const struct change *c = &t->listed_by_rsync.items[t->new_entry_index++];
		const struct staged_basis *basis = &transfer_find_item(t, c->path)->basis;

		transfer_install_path(t, c, false);
		if (!basis->was_replicated && basis->size > ENTRY_COMPARE_BYTES_MAX)
			install_start_prefix_check(t->installer, c->path);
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

	p->deletions.count_untracked_files = p->revalidates_receipts &&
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

/* Queues the skipped large files. Called last, so that their parent directories exist. */
void transfer_queue_large_files(const struct sync_pass *p)
{
	const struct transfer *t = &p->transfer;

	for (size_t i = 0; !p->stopping && !p->options.slot && i < t->skipped_large_files.count;
	     i++) {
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
