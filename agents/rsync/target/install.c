// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/install.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>

#include "base/log.h"
#include "base/num.h"
#include "base/untrusted_dir.h"
#include "base/selinux.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/entry.h"
#include "rsync/state/filter.h"
#include "rsync/state/history.h"
#include "rsync/state/inode_receipt.h"
#include "rsync/state/path_sample.h"
#include "rsync/state/receipts.h"
#include "rsync/state/slice.h"
#include "rsync/state/trash.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/hooks.h"

#define INSTALL_DISPLACED_PATH STAGING_TEMP_DIR "/displaced"
#define LOGGED_CONFLICTS_MAX 20 /* conflicts that are logged by name in one pass */

/*
 * How full the conflict store may be for a file to be saved, in multiples of conflict_limit.
 * Overwriting gets more room than deleting, because a file that cannot be overwritten blocks its
 * replication.
 */
enum conflict_limit_multiplier {
	CONFLICT_FACTOR_UNLIMITED = 0,
	CONFLICT_FACTOR_ON_DELETE = 1, /* up to conflict_limit */
	CONFLICT_FACTOR_ON_OVERWRITE = 2,
};

struct xattr_buffers {
	char names[XATTR_LIST_MAX];
	char source_value[XATTR_SIZE_MAX], target_value[XATTR_SIZE_MAX];
};

/*
 * A pass must be able to clean a full disk, so it reuses its directories if it cannot create new ones. Removing
 * one does not make room for another: XFS needs over 100 kB for each mkdir, and other writers take what is freed.
 */
#define STAGING_SPARE_TEMP_DIR "../spare" /* an empty directory for STAGING_TEMP_DIR */
#define STAGING_NEXT_DIR "next"
#define STAGING_UNDELETABLE_DIR "leftovers"

/* The staging directory and its disk space ----------------------------------------------------- */

/* Call before the staging directory is emptied. */
static void staging_keep_spare_temp_dir(int stage)
{
	if (!mkdirat(stage, STAGING_SPARE_TEMP_DIR, 0700) || errno == EEXIST)
		return;
	if (removal_run_one_slice(stage, STAGING_TEMP_DIR))
		(void)renameat(stage, STAGING_TEMP_DIR, stage, STAGING_SPARE_TEMP_DIR);
}

static int staging_make_temp_dir(int stage)
{
	AUTO_CLOSE int temp = -1;
	int r;

	if (!mkdirat(stage, STAGING_TEMP_DIR, 0700))
		return 0;
	(void)renameat(stage, STAGING_SPARE_TEMP_DIR, stage, STAGING_TEMP_DIR);
	r = private_dir_make_subdir(stage, STAGING_TEMP_DIR, &temp);
	return r ? r : untrusted_dir_remove_files(temp);
}

static void staging_dir_clear(int stage)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;

	staging_keep_spare_temp_dir(stage);
	if (removal_run_one_slice(stage, ""))
		walk_start(&walk, stage, "", NULL);
	while (walk_next(&walk) && !untrusted_dir_remove_entry(stage, walk.entry.name))
		walk.descend = false;
}

/* Closes the previous staging directory to other users, and clears it. Returns whether it is empty. */
static bool staging_dir_prepare_reuse(int parent, const char *name)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	AUTO_CLOSE int stage = -1;

	if (private_dir_make_subdir(parent, name, &stage))
		return false;
	staging_dir_clear(stage);
	walk_start(&walk, stage, "", NULL);
	return !walk_next(&walk) && !walk.error;
}

/* Returns 0 or -errno, which is -EINPROGRESS if one slice was not enough. */
static int remove_small_dir(int parent, const char *name)
{
	return removal_run_one_slice(parent, name) ? untrusted_dir_remove_entry(parent, name) :
						     -EINPROGRESS;
}

/* Removes a staging directory. One that is too large or cannot be removed is set aside, and tried again. */
static int staging_dir_remove(int parent, const char *name)
{
	AUTO_CLOSE int aside = -1;
	char number[24];
	struct stat st;

	(void)remove_small_dir(parent, STAGING_UNDELETABLE_DIR);
	if (!remove_small_dir(parent, name))
		return 0;
	if (fstatat(parent, name, &st, AT_SYMLINK_NOFOLLOW) < 0 ||
	    untrusted_dir_make_subdir(parent, STAGING_UNDELETABLE_DIR, &aside) ||
	    renameat(parent, name, aside, num_format(st.st_ino, number)) < 0)
		return untrusted_dir_remove_entry(parent, name); /* the disk may be full */
	return 0;
}

/* rsync addresses the staging directory by path. No other user can have a new directory open. */
static int staging_dir_renew(int parent, const char *name)
{
	bool created;
	int r;

	(void)unlinkat(parent, STAGING_NEXT_DIR, AT_REMOVEDIR);
	created = !mkdirat(parent, STAGING_NEXT_DIR, 0700);
	if (!created && staging_dir_prepare_reuse(parent, name))
		return 0;
	r = staging_dir_remove(parent, name);
	if (!r && created && renameat(parent, STAGING_NEXT_DIR, parent, name) < 0)
		r = -errno;
	return r;
}

/*
 * Opens and empties the staging directory of a slot or, if `slot` is NULL, the one that regular
 * passes use. Returns 0, or -errno with the fault set.
 */
static int staging_dir_open(const char *directory, const char *slot, int *ret_stage,
			    struct removal *leftovers, struct fault *fault)
{
	const char *name = slot ? SLOT_STAGING_DIR : PASS_STAGING_DIR;
	AUTO_CLOSE int private_dir = -1, parent = -1, partial = -1;
	int r = private_dir_make(directory, &private_dir, fault);

	if (r)
		return r;
	r = private_dir_make_subdir(private_dir, slot ? slot : ".", &parent);
	if (!r && slot) /* removes the temporary file of a killed rsync */
		r = untrusted_dir_remove_files(parent);
	if (!r)
		r = private_dir_make_subdir(parent, STAGING_PARTIAL_DIR, &partial);
	if (!r)
		r = staging_dir_renew(parent, name);
	if (!r) {
		removal_start(leftovers, parent, STAGING_UNDELETABLE_DIR);
		r = untrusted_dir_make_subdir(parent, name, ret_stage);
	}
	if (!r)
		r = staging_make_temp_dir(*ret_stage);
	return private_dir_set_fault(directory, slot ? slot : PASS_STAGING_DIR, r, fault);
}

struct staged_basis stage_basis_file(const struct installer *in, const struct fs_entry *basis,
				     const char *path)
{
	AUTO_FS_ENTRY struct fs_entry staged = FS_ENTRY_INIT;

	hooks_expect_change(in->ctx->hooks, path); /* rsync updates the attributes in place */
	if (entry_open_creating_parents(in->staging_fd, path, in->top_fd, &staged) != -ENOENT ||
	    linkat(basis->parent_fd, basis->name, staged.parent_fd, staged.name, 0) < 0)
		return (struct staged_basis){.inode = 0};
	/*
	 * If a program has just replaced the file, the link must not be mistaken for a file that
	 * rsync delivered.
	 */
	if (entry_stat(&staged) || !entry_same_inode(basis, &staged)) {
		(void)unlinkat(staged.parent_fd, staged.name, 0);
		return (struct staged_basis){.inode = 0};
	}
	return (struct staged_basis){.inode = basis->st.stx_ino,
				     .size = basis->st.stx_size,
				     .mtime_ns = statx_time_ns(basis->st.stx_mtime),
				     .was_replicated = receipts_has(in->receipts_fd, basis)};
}

bool staged_basis_is_intact(const struct staged_basis *basis, const struct fs_entry *staged)
{
	return basis->inode == staged->st.stx_ino && basis->size == staged->st.stx_size &&
	       basis->mtime_ns == statx_time_ns(staged->st.stx_mtime);
}

void disk_remove_partial_files(const char *directory, const char *name)
{
	AUTO_CLOSE int parts = -1;
	char path[64];

	(void)snprintf(path, sizeof(path), "%s/partial", name);
	if (!private_dir_open(directory, path, &parts, NULL))
		(void)untrusted_dir_remove_files(parts);
}

uint64_t disk_partial_file_size(const char *directory, const char *name)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	AUTO_CLOSE int fd = -1;
	uint64_t largest = 0;

	if (private_dir_open(directory, name, &fd, NULL))
		return 0;
	for (walk_start(&walk, fd, "", NULL); walk_next(&walk);) {
		walk.descend &= !strcmp(walk.entry.path, STAGING_PARTIAL_DIR);
		if (entry_is_file(&walk.entry) && walk.entry.st.stx_size > largest)
			largest = walk.entry.st.stx_size;
	}
	return largest;
}

uint64_t disk_free_bytes(const char *directory)
{
	struct statvfs fs;

	if (statvfs(directory, &fs) < 0 || !fs.f_blocks)
		return UINT64_MAX;
	return (uint64_t)fs.f_bfree * fs.f_frsize;
}

const char *disk_size_text(uint64_t bytes, char text[DISK_SIZE_TEXT_MAX])
{
	static const char *const units[] = {"kB", "MB", "GB", "TB", "PB", "EB"};
	double size = (double)bytes / 1000;
	size_t unit = 0;

	for (; size >= 1000 && unit + 1 < ARRAY_SIZE(units); unit++)
		size /= 1000;
	(void)snprintf(text, DISK_SIZE_TEXT_MAX, "%.1f %s", size, units[unit]);
	return text;
}

/* Keeping displaced entries -------------------------------------------------------------------- */

int installer_set_error(struct installer *in, const char *operation, const char *path, int error)
{
	const char *cause = strerror(-error);

	if (error == -EBUSY)
		cause = "a mount or an excluded path is in the way";
	if (error == -ENOBUFS)
		cause = "it has local changes and the conflict store is full";
	if (!in->error)
		in->error = fault_set(&in->fault, FAULT_GENERIC, error, "cannot %s %.100s: %s",
				      operation, path, cause);
	return error;
}

static void install_measure_conflicts_step(struct installer *in)
{
	in->measuring_conflicts =
		conflicts_measure_step(&in->conflict_store_walk, &in->measured_conflict_bytes);
	if (!in->measuring_conflicts || in->measured_conflict_bytes > in->conflict_store_bytes)
		in->conflict_store_bytes = in->measured_conflict_bytes;
}

/* If one slice is not enough, the last known size decides on the current entry. */
static void install_start_measuring_conflicts(struct installer *in)
{
	struct slice slice = slice_start();

	in->conflict_store_bytes = in->ctx->pass_history->conflict_store_bytes;
	in->measuring_conflicts = true;
	walk_start(&in->conflict_store_walk, in->conflicts_fd, "", NULL);
	while (in->measuring_conflicts && slice_take_step(&slice))
		install_measure_conflicts_step(in);
}

/* The daemon's first pass measures the store before it changes anything, so that a size is always known. */
static void install_ensure_known_conflict_size(struct installer *in)
{
	struct pass_history *history = in->ctx->pass_history;

	if (history->conflict_store_measured)
		return;
	if (conflicts_open(in->ctx->config, false, &in->conflicts_fd, NULL))
		history->conflict_store_measured = true;
	else
		install_start_measuring_conflicts(in);
}

int installer_open(struct installer *in, const struct daemon_context *ctx, const char *directory,
		   const char *slot, uint64_t generation, struct fault *fault)
{
	int r;

	installer_close(in);
	*in = (struct installer){.ctx = ctx,
				 .top_fd = -1,
				 .staging_fd = -1,
				 .conflicts_fd = -1,
				 .trash_fd = -1,
				 .receipts_fd = receipts_open(directory, true),
				 .conflict_set = {.generation = generation},
				 .conflict_store_bytes = UINT64_MAX,
				 .fault = FAULT_INIT};
	r = trusted_path_open(directory, &in->top_fd, fault);
	if (r)
		return r;
	trash_make_room(ctx, 0);
	if (ctx->receipt_context)
		receipts_set_current_position(in->receipts_fd,
					      &ctx->receipt_context->source_lineage.position);
	install_ensure_known_conflict_size(in);
	return staging_dir_open(directory, slot, &in->staging_fd, &in->removal, fault);
}

static void dir_replacement_finish(struct installer *in);

static void prefix_check_end(struct prefix_check *check)
{
	if (!check->running)
		return;
	check->running = false;
	entry_close(&check->live);
	cleanup_close(&check->live_fd);
	cleanup_close(&check->staged_fd);
}

void installer_close(struct installer *in)
{
	const struct daemon_context *ctx = in->ctx;

	if (!ctx)
		return;
	/* The old directory may contain a write that is saved nowhere else. */
	if (in->replacement.phase == DIR_REPLACE_RECHECK)
		dir_replacement_finish(in);
	in->ctx = NULL;
	walk_release(&in->replacement.walk);
	prefix_check_end(&in->prefix_check);
	walk_release(&in->new_tree.walk);
	walk_release(&in->conflict_store_walk);
	removal_release(&in->removal);
	if (in->conflict_store_bytes != UINT64_MAX) {
		ctx->pass_history->conflict_store_bytes = in->conflict_store_bytes;
		ctx->pass_history->conflict_store_measured |= !in->measuring_conflicts;
	}
	if (ctx->hooks)
		hooks_end_pass(ctx->hooks);
	if (in->conflicts_saved > LOGGED_CONFLICTS_MAX)
		log_line(ctx->log, LOG_WARNING,
			 "saved %zu more local files as conflicts; see quorate-rsync conflicts",
			 in->conflicts_saved - LOGGED_CONFLICTS_MAX);
	if (in->conflicts_fd >= 0)
		conflicts_find_newest_set(ctx->config, ctx->pass_history->newest_conflict_dir);
	if (in->trash_fd >= 0)
		trash_enforce_limits(ctx);
	if (in->staging_fd >= 0)
		staging_dir_clear(in->staging_fd);
	cleanup_close(&in->top_fd);
	cleanup_close(&in->staging_fd);
	cleanup_close(&in->receipts_fd);
	cleanup_close(&in->conflicts_fd);
	cleanup_close(&in->trash_fd);
}

static bool is_file_or_link(const struct fs_entry *e)
{
	return entry_is_file(e) || entry_is_symlink(e);
}

/* Everything that one pass displaces is in one set, dated by its first entry. */
static const struct conflict_set_id *install_get_conflict_set(struct installer *in)
{
	if (!in->conflict_set.created_at)
		in->conflict_set.created_at = time(NULL);
	return &in->conflict_set;
}

/* Returns 0, -ENOBUFS if the limit is reached, or another -errno. */
static int install_save_conflict(struct installer *in, const struct fs_entry *e,
				 enum conflict_limit_multiplier factor)
{
	const uint64_t limit = ((uint64_t)in->ctx->config->conflict_limit << 20) * factor;
	int r = 0;

	if (in->conflicts_fd < 0)
		r = conflicts_open(in->ctx->config, true, &in->conflicts_fd,
				   in->error ? NULL : &in->fault);
	in->error = in->error ? in->error : r;
	if (r)
		return r;
	if (in->conflict_store_bytes == UINT64_MAX)
		install_start_measuring_conflicts(in);
	if (limit && !in->ignore_conflict_limit && in->conflict_store_bytes >= limit)
		return -ENOBUFS;
	r = conflicts_save(in->conflicts_fd, install_get_conflict_set(in), in->top_fd, e, false);
	if (r <= 0)
		return r;
	in->conflict_store_bytes += conflicts_entry_used_bytes(e);
	if (in->conflicts_saved++ < LOGGED_CONFLICTS_MAX)
		log_line(
			in->ctx->log, LOG_WARNING,
			"saved %s as a conflict: the source does not have this version; see quorate-rsync conflicts",
			e->path);
	return 0;
}

/* Returns whether a file or link has content that `successor`, which replaces it (may be NULL), lacks. */
static bool has_unique_content(const struct fs_entry *e, const struct fs_entry *successor)
{
	if (entry_is_symlink(e))
		return !successor || !entry_same_content(e, successor);
	return e->st.stx_size && (!successor || !entry_is_prefix_of(e, successor));
}

/*
 * Saves a local file as a conflict if it has unique content. Otherwise the caller keeps it in the
 * trash. Returns 1 if it was saved, 0 if that is not needed, or -errno.
 */
static int save_if_conflict(struct installer *in, const struct fs_entry *e,
			    const struct fs_entry *successor, enum conflict_limit_multiplier factor)
{
	bool differs;
	int r;

	if (!is_file_or_link(e) || receipts_has(in->receipts_fd, e))
		return 0;
	differs = has_unique_content(e, successor);
	r = differs ? install_save_conflict(in, e, factor) : 0;
	if (!r)
		receipts_add(in->receipts_fd, e);
	return r ? r : differs;
}

static int back_up_to_trash(struct installer *in, int top_fd, const struct fs_entry *e)
{
	return is_file_or_link(e) || entry_is_directory(e) ?
		       trash_back_up(in->ctx, &in->trash_fd, install_get_conflict_set(in), top_fd,
				     e, true) :
		       0;
}

/* Keeps an entry that is about to be displaced, as a conflict or else in the trash. */
static int back_up_entry(struct installer *in, const struct fs_entry *e,
			 const struct fs_entry *successor, enum conflict_limit_multiplier factor)
{
	const int r = save_if_conflict(in, e, successor, factor);

	return r < 0 ? r : r ? 0 : back_up_to_trash(in, in->top_fd, e);
}

int install_save_snapshot_conflict(struct installer *in, const struct fs_entry *e)
{
	const int r = save_if_conflict(in, e, NULL, CONFLICT_FACTOR_UNLIMITED);

	return r < 0 ? installer_set_error(in, "save", e->path, r) : 0;
}

int install_delete_old_snapshot_file(struct installer *in, int top_fd, const struct fs_entry *e)
{
	int r = e->st.stx_nlink == 1 ? back_up_to_trash(in, top_fd, e) : 0;

	if (e->st.stx_nlink > 1)
		trash_count_entry(in->ctx, top_fd, e);
	if (!r && unlinkat(e->parent_fd, e->name, 0) < 0)
		r = -errno;
	return r ? installer_set_error(in, "prune", e->path, r) : 0;
}

/*
 * Checks an entry again after it was moved out of the replicated directory: a program may have
 * replaced it or written to it since back_up_entry(), or may still write to it.
 */
static int install_save_removed_entry(struct installer *in, struct fs_entry *e)
{
	/* Check for writers first: once the last one is gone, the size and time are final. */
	int r = entry_is_open_for_writing(e) ?
			install_save_conflict(in, e, CONFLICT_FACTOR_UNLIMITED) :
			entry_stat(e);

	if (!r)
		r = save_if_conflict(in, e, NULL, CONFLICT_FACTOR_UNLIMITED);
	if (!r && e->st.stx_nlink == 1 && !entry_is_directory(e))
		r = back_up_to_trash(in, in->top_fd, e);
	/* With mode=snapshot a file keeps its receipt, because older snapshots still contain it. */
	if (r >= 0 && (in->ctx->config->mode != CONFIG_MODE_SNAPSHOT || entry_is_directory(e)))
		receipts_remove(in->receipts_fd, e);
	return r < 0 ? r : 0;
}

/* Installing ----------------------------------------------------------------------------------- */

static int install_mark_hooks_due(const struct installer *in, const char *path)
{
	if (in->ctx->hooks)
		hooks_mark_due_for_path(in->ctx->hooks, path);
	return 1;
}

static void dir_replacement_enter(struct installer *in, enum dir_replace_phase phase,
				  const char *path)
{
	in->replacement.phase = phase;
	in->replacement.path = path;
	walk_start(&in->replacement.walk,
		   phase == DIR_REPLACE_RECHECK ? in->staging_fd : in->top_fd, path,
		   in->ctx->filter);
}

/* Applies the phase to the next entry of the replaced directory. Returns 1, 0 after the last, or -errno. */
static int back_up_next_child(struct installer *in)
{
	struct dir_walk *walk = &in->replacement.walk;
	int r;

	if (walk_is_seeking(walk))
		return 1;
	if (!walk_next(walk))
		return walk->error;
	if (walk->is_mount || walk->excluded)
		return -EBUSY;
	hooks_expect_change(in->ctx->hooks, walk->entry.path);
	path_sample_forget(&in->ctx->pass_history->path_sample, walk->entry.path);
	if (in->replacement.phase == DIR_REPLACE_SAVE_CONFLICTS)
		r = save_if_conflict(in, &walk->entry, NULL, CONFLICT_FACTOR_ON_OVERWRITE);
	else if (in->replacement.phase == DIR_REPLACE_SAVE_TO_TRASH)
		r = back_up_to_trash(in, in->top_fd, &walk->entry);
	else if (!(r = install_save_removed_entry(in, &walk->entry)))
		in->deleted_count += (size_t)install_mark_hooks_due(in, walk->entry.path);
	return r < 0 ? r : 1;
}

static int rename_entry(const struct fs_entry *from, const struct fs_entry *to, unsigned flags)
{
	return renameat2(from->parent_fd, from->name, to->parent_fd, to->name, flags) < 0 ? -errno :
											    0;
}

/* Moves an entry to a free name. Returns -EEXIST if a program has taken the name meanwhile. */
static int rename_entry_noreplace(const struct fs_entry *from, const struct fs_entry *to)
{
	const int r = rename_entry(from, to, RENAME_NOREPLACE);

	return r == -EINVAL ? rename_entry(from, to, 0) : r;
}

static int exchange_staged_and_live(const struct installer *in, const struct fs_entry *staged,
				    const struct fs_entry *live)
{
	const struct fs_entry spare = {.parent_fd = in->staging_fd, .name = INSTALL_DISPLACED_PATH};
	int r = rename_entry(staged, live, RENAME_EXCHANGE);

	if (r != -EINVAL)
		return r;
	/*
	 * Without RENAME_EXCHANGE (NFS, older ZFS), the name is briefly missing, but only if the
	 * old or the new entry is a directory.
	 */
	if (entry_is_directory(staged) || entry_is_directory(live))
		r = rename_entry(live, &spare, 0);
	else
		r = linkat(live->parent_fd, live->name, spare.parent_fd, spare.name, 0) < 0 ?
			    -errno :
			    0;
	if (!r)
		r = rename_entry(staged, live, 0);
	return r ? r : rename_entry(&spare, staged, 0);
}

static int replace_live_entry(struct installer *in, struct fs_entry *staged,
			      const struct fs_entry *live)
{
	int r = entry_is_directory(live) ?
			0 :
			back_up_entry(in, live, staged, CONFLICT_FACTOR_ON_OVERWRITE);

	if (!r)
		r = exchange_staged_and_live(in, staged, live);
	if (r)
		return r;
	r = entry_stat(staged); /* after the exchange, `staged` is the old entry */
	if (!r && entry_is_directory(staged)) {
		dir_replacement_enter(in, DIR_REPLACE_RECHECK, staged->path);
		return 0;
	}
	if (!r)
		r = install_save_removed_entry(in, staged);
	if (r)
		(void)exchange_staged_and_live(in, staged, live);
	else
		(void)untrusted_dir_remove_entry(staged->parent_fd, staged->name);
	return r;
}

/* Like entry_open(), but also returns -EBUSY for an excluded entry. */
static int open_live_entry(const struct installer *in, const char *path, struct fs_entry *live)
{
	const int r = entry_open(in->top_fd, path, live);

	return !r && filter_excludes_path(in->ctx->filter, path, entry_is_directory(live)) ?
		       -EBUSY :
		       r;
}

static bool is_same_special_file(const struct fs_entry *a, const struct fs_entry *b)
{
	return !is_file_or_link(a) && !entry_is_directory(a) &&
	       (a->st.stx_mode & S_IFMT) == (b->st.stx_mode & S_IFMT) &&
	       a->st.stx_rdev_major == b->st.stx_rdev_major &&
	       a->st.stx_rdev_minor == b->st.stx_rdev_minor;
}

/* Gives a FIFO or device new attributes but keeps its inode, which programs may have open. */
static int install_update_special_file(struct installer *in, const struct fs_entry *staged,
				       const struct fs_entry *live)
{
	AUTO_CLOSE int fd = openat(live->parent_fd, live->name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	const struct statx *to = &staged->st;
	const struct timespec times[] = {{.tv_nsec = UTIME_OMIT},
					 {.tv_sec = to->stx_mtime.tv_sec,
					  .tv_nsec = to->stx_mtime.tv_nsec}};
	char path[32];
	struct stat st;

	/* A user may have put another file there, which must not receive this owner and mode. */
	if (fd < 0 || fstat(fd, &st) < 0 || st.st_ino != live->st.stx_ino ||
	    (st.st_mode & S_IFMT) != (to->stx_mode & S_IFMT))
		return installer_set_error(in, "update", live->path, -EAGAIN);
	(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	if ((in->ctx->config->preserve_owner && chown(path, to->stx_uid, to->stx_gid) < 0) ||
	    chmod(path, to->stx_mode & 07777) < 0 || utimensat(AT_FDCWD, path, times, 0) < 0)
		return installer_set_error(in, "update", live->path, -errno);
	receipts_remove(in->receipts_fd, live);
	return install_mark_hooks_due(in, live->path);
}

/*
 * A staged entry has the SELinux label of the staging directory. It gets that of the entry that it
 * replaces, or else of its new directory, as if it had been written in place.
 */
static void install_set_selinux_label(const struct fs_entry *staged, const struct fs_entry *live,
				      bool exists)
{
	const int flags = O_PATH | O_NOFOLLOW | O_CLOEXEC;
	AUTO_CLOSE int fd = openat(staged->parent_fd, staged->name, flags);
	AUTO_CLOSE int old = exists ? openat(live->parent_fd, live->name, flags) : -1;

	selinux_copy_label(fd, old < 0 ? live->parent_fd : old, NULL);
}

static void issue_receipts(const struct installer *in, const struct fs_entry *e)
{
	receipts_add(in->receipts_fd, e);
	if (in->ctx->receipt_context)
		inode_receipt_set(e, &in->ctx->receipt_context->source_lineage.position);
}

/* A directory at the path starts a replacement, unless its contents are `backed_up` already. */
static int install_staged_entry(struct installer *in, const char *path, bool backed_up)
{
	AUTO_FS_ENTRY struct fs_entry staged = FS_ENTRY_INIT, live = FS_ENTRY_INIT;
	int r = entry_open(in->staging_fd, path, &staged);
	struct fs_entry arriving;

	if (r)
		return installer_set_error(in, "install", path, r);
	/* Nothing would listen on a copy of a socket, and it could never be removed again. */
	if (S_ISSOCK(staged.st.stx_mode))
		return installer_remove_path(in, path, false);
	r = open_live_entry(in, path, &live);
	if (r == -EXDEV && live.parent_fd < 0)
		return 0;
	if (!r && (entry_same_inode(&staged, &live) || S_ISSOCK(live.st.stx_mode)))
		return 0;
	hooks_expect_change(in->ctx->hooks, path);
	if (!r && is_same_special_file(&staged, &live))
		return install_update_special_file(in, &staged, &live);
	if (!r && entry_is_directory(&live) && !backed_up) {
		dir_replacement_enter(in, DIR_REPLACE_SAVE_CONFLICTS, path);
		return 0;
	}
	if (!in->ctx->config->xattrs && selinux_has_label(live.parent_fd))
		install_set_selinux_label(&staged, &live, !r);
	arriving = staged;
	issue_receipts(in, &arriving);
	if (!r)
		r = replace_live_entry(in, &staged, &live);
	else if (r == -ENOENT && live.parent_fd >= 0)
		r = rename_entry_noreplace(&staged, &live);
	if (!r)
		return install_mark_hooks_due(in, path);
	receipts_remove(in->receipts_fd, &arriving);
	return installer_set_error(in, "install", path, r == -EXDEV ? -EBUSY : r);
}

/* Removes the old directory, or puts it back after an error. Returns 1 or -errno. */
static int dir_replacement_end_recheck(struct installer *in, const char *path, int error)
{
	AUTO_FS_ENTRY struct fs_entry old = FS_ENTRY_INIT, arrived = FS_ENTRY_INIT;
	int r = entry_open(in->staging_fd, path, &old);

	if (!r)
		r = error ? error : install_save_removed_entry(in, &old);
	if (!r) {
		removal_start(&in->removal, in->staging_fd, path);
		return 1;
	}
	if (!entry_open(in->top_fd, path, &arrived))
		receipts_remove(in->receipts_fd, &arrived);
	(void)exchange_staged_and_live(in, &old, &arrived);
	return installer_set_error(in, "install", path, r);
}

static void dir_replacement_step(struct installer *in)
{
	const enum dir_replace_phase phase = in->replacement.phase;
	const char *path = in->replacement.path;
	const int r = back_up_next_child(in);

	if (r > 0)
		return;
	in->replacement.phase = DIR_REPLACE_NONE;
	if (phase == DIR_REPLACE_RECHECK)
		in->entry_result = dir_replacement_end_recheck(in, path, r);
	else if (r)
		in->entry_result = installer_set_error(in, "install", path, r);
	else if (phase == DIR_REPLACE_SAVE_CONFLICTS)
		dir_replacement_enter(in, DIR_REPLACE_SAVE_TO_TRASH, path);
	else
		in->entry_result = install_staged_entry(in, path, true);
}

static void dir_replacement_finish(struct installer *in)
{
	while (in->replacement.phase != DIR_REPLACE_NONE)
		dir_replacement_step(in);
}

void install_start_entry(struct installer *in, const char *path)
{
	in->entry_result = install_staged_entry(in, path, false);
}

int install_entry(struct installer *in, const char *path)
{
	install_start_entry(in, path);
	dir_replacement_finish(in); /* only if a program has just put a directory there */
	return in->entry_result;
}

/* Returns false for an entry that needs more than its receipts: a link may have to wait, and a hook must run. */
static bool new_tree_add_entry(struct installer *in, const struct fs_entry *e)
{
	if ((!entry_is_file(e) && !entry_is_directory(e)) ||
	    hooks_expect_change(in->ctx->hooks, e->path))
		return false;
	issue_receipts(in, e);
	if (entry_is_directory(e) && in->initial_sync_done)
		receipts_mark_new_directory(in->receipts_fd, e->path);
	in->new_tree.entry_count++;
	return true;
}

/* A moved directory does not inherit a group, a default ACL or an SELinux label from its new parent. */
static bool parent_has_inheritance(const struct installer *in, const struct fs_entry *live)
{
	return !in->ctx->config->preserve_owner || flistxattr(live->parent_fd, NULL, 0) > 0;
}

void install_start_new_tree(struct installer *in, const char *path)
{
	AUTO_FS_ENTRY struct fs_entry staged = FS_ENTRY_INIT, live = FS_ENTRY_INIT;

	in->entry_result = in->new_tree.entry_count = 0;
	if (entry_open(in->staging_fd, path, &staged) || !entry_is_directory(&staged) ||
	    entry_open(in->top_fd, path, &live) != -ENOENT || live.parent_fd < 0 ||
	    parent_has_inheritance(in, &live) || !new_tree_add_entry(in, &staged))
		return;
	in->new_tree.path = path;
	walk_start(&in->new_tree.walk, in->staging_fd, path, in->ctx->filter);
}

static void new_tree_step(struct installer *in)
{
	AUTO_FS_ENTRY struct fs_entry staged = FS_ENTRY_INIT, live = FS_ENTRY_INIT;
	struct new_tree *tree = &in->new_tree;

	if (walk_is_seeking(&tree->walk))
		return;
	if (walk_next(&tree->walk)) {
		if (!tree->walk.excluded && new_tree_add_entry(in, &tree->walk.entry))
			return;
	} else if (!tree->walk.error && !entry_open(in->staging_fd, tree->path, &staged) &&
		   entry_open(in->top_fd, tree->path, &live) == -ENOENT &&
		   !rename_entry_noreplace(&staged, &live)) {
		in->entry_result = tree->entry_count;
	}
	tree->path = NULL;
	walk_release(&tree->walk);
}

void install_start_prefix_check(struct installer *in, const char *path)
{
	AUTO_FS_ENTRY struct fs_entry staged = FS_ENTRY_INIT;
	struct prefix_check *check = &in->prefix_check;

	*check = (struct prefix_check){
		.running = true, .live = FS_ENTRY_INIT, .live_fd = -1, .staged_fd = -1};
	/* A write through a mapping would not invalidate the receipt. */
	if (entry_open(in->top_fd, path, &check->live) ||
	    entry_open(in->staging_fd, path, &staged) || entry_same_inode(&check->live, &staged) ||
	    check->live.st.stx_size > staged.st.stx_size ||
	    entry_is_open_for_writing(&check->live) ||
	    entry_open_file(&check->live, &check->live_fd) ||
	    entry_open_file(&staged, &check->staged_fd))
		prefix_check_end(check);
}

/* The receipt is for the size and time at the start, so it does not cover a later write. */
static void prefix_check_step(struct installer *in)
{
	struct prefix_check *check = &in->prefix_check;
	const int r = entry_compare_next_block(check->live_fd, check->staged_fd);

	if (r > 0)
		receipts_add(in->receipts_fd, &check->live);
	if (r)
		prefix_check_end(check);
}

bool installer_step(struct installer *in)
{
	if (!in->ctx)
		return false;
	if (in->measuring_conflicts)
		install_measure_conflicts_step(in);
	else if (in->replacement.phase != DIR_REPLACE_NONE)
		dir_replacement_step(in);
	else if (in->new_tree.path)
		new_tree_step(in);
	else if (in->prefix_check.running)
		prefix_check_step(in);
	else
		return removal_step(&in->removal);
	return true;
}

void installer_start_clearing(struct installer *in)
{
	if (!in->ctx)
		return;
	staging_keep_spare_temp_dir(in->staging_fd);
	removal_start(&in->removal, in->staging_fd, "");
}

static bool xattr_is_replicated(const struct rsync_config *config, const char *name)
{
	if (!strncmp(name, "system.posix_acl_", strlen("system.posix_acl_")))
		return config->acls;
	return config->xattrs && strncmp(name, "system.", strlen("system.")) != 0;
}

static int install_copy_xattr(struct xattr_buffers *a, const char *name, int from, int to)
{
	const ssize_t present = fgetxattr(to, name, a->target_value, sizeof(a->target_value));
	const ssize_t wanted = fgetxattr(from, name, a->source_value, sizeof(a->source_value));

	if (wanted < 0)
		return errno != ENODATA || fremovexattr(to, name) < 0 ? -errno : 1;
	if (wanted == present && !memcmp(a->source_value, a->target_value, (size_t)wanted))
		return 0;
	return fsetxattr(to, name, a->source_value, (size_t)wanted, 0) < 0 ? -errno : 1;
}

static int install_copy_xattrs(const struct rsync_config *config, int from, int to)
{
	AUTO_FREE struct xattr_buffers *a = malloc(sizeof(*a));
	int changed = 0;

	if (!a)
		return -ENOMEM;
	for (int side = 0; side < 2; side++) {
		const ssize_t length = flistxattr(side ? to : from, a->names, sizeof(a->names));

		if (length < 0)
			return errno == ENOTSUP ? 0 : -errno;
		for (const char *name = a->names; name < a->names + length;
		     name += strlen(name) + 1) {
			const int r = xattr_is_replicated(config, name) ?
					      install_copy_xattr(a, name, from, to) :
					      0;

			if (r < 0)
				return r;
			changed |= r;
		}
	}
	return changed;
}

int install_copy_dir_attributes(const struct rsync_config *config, int from, int to)
{
	struct stat wanted, present;
	bool owner, mode;
	int r;

	if (fstat(from, &wanted) < 0 || fstat(to, &present) < 0)
		return -errno;
	owner = config->preserve_owner &&
		(wanted.st_uid != present.st_uid || wanted.st_gid != present.st_gid);
	mode = wanted.st_mode != present.st_mode;
	if ((owner && fchown(to, wanted.st_uid, wanted.st_gid) < 0) ||
	    (mode && fchmod(to, wanted.st_mode & 07777) < 0))
		return -errno;
	r = config->acls || config->xattrs ? install_copy_xattrs(config, from, to) : 0;
	return r ? r : owner || mode;
}

static int install_create_directory(struct installer *in, const char *path)
{
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;
	int r = open_live_entry(in, path, &live);
	const bool missing = r == -ENOENT && live.parent_fd >= 0;

	hooks_expect_change(in->ctx->hooks, path);
	if (missing)
		r = mkdirat(live.parent_fd, live.name, 0700) < 0 ? -errno : entry_stat(&live);
	if (r || !entry_is_directory(&live))
		return r ? r : -ENOTDIR;
	receipts_add(in->receipts_fd, &live);
	if (missing && in->initial_sync_done)
		receipts_mark_new_directory(in->receipts_fd, path);
	return missing;
}

int install_directory(struct installer *in, const char *path)
{
	const int created = *path ? install_create_directory(in, path) : 0;
	AUTO_CLOSE int staged = -1, live = -1;
	int r = created < 0 ? created : entry_open_directory(in->staging_fd, path, &staged);

	if (!r)
		r = entry_open_directory(in->top_fd, path, &live);
	if (!r)
		r = install_copy_dir_attributes(in->ctx->config, staged, live);
	if (r == -EXDEV)
		return 0;
	if (r < 0)
		return installer_set_error(in, "update directory", *path ? path : ".", r);
	return *path && (r || created) ? install_mark_hooks_due(in, path) : r;
}

void install_mark_conflict_if_ambiguous(struct installer *in, const struct fs_entry *staged,
					const struct fs_entry *live)
{
	if (staged->st.stx_size == live->st.stx_size &&
	    statx_time_ns(staged->st.stx_mtime) == statx_time_ns(live->st.stx_mtime))
		receipts_remove(in->receipts_fd, live);
}

void install_mark_basis_verified(struct installer *in, const struct staged_basis *basis,
				 const struct fs_entry *staged, bool updated)
{
	/*
	 * Detects a modification time that rsync has set. A local write would have set the
	 * modification time and the ctime to the same value.
	 */
	const bool retimed = updated && basis->size == staged->st.stx_size &&
			     statx_time_ns(staged->st.stx_mtime) !=
				     statx_time_ns(staged->st.stx_ctime);

	if (basis->was_replicated ?
		    retimed || receipts_has(in->receipts_fd, staged) :
		    staged_basis_is_intact(basis, staged) && !entry_is_open_for_writing(staged))
		receipts_add(in->receipts_fd, staged);
	if (updated)
		(void)install_mark_hooks_due(in, staged->path);
}

/* Deleting ------------------------------------------------------------------------------------- */

static int remove_live_file(struct installer *in, const struct fs_entry *live, bool renamed)
{
	struct fs_entry displaced = {
		.parent_fd = in->staging_fd, .name = INSTALL_DISPLACED_PATH, .path = live->path};
	int r = save_if_conflict(in, live, NULL, CONFLICT_FACTOR_ON_DELETE);

	if (!r && is_file_or_link(live))
		r = trash_back_up(in->ctx, &in->trash_fd, install_get_conflict_set(in), in->top_fd,
				  live, !renamed);
	if (r >= 0)
		r = rename_entry_noreplace(live, &displaced);
	if (r)
		return r;
	r = entry_stat(&displaced);
	if (!r)
		r = install_save_removed_entry(in, &displaced);
	if (!r && unlinkat(displaced.parent_fd, displaced.name, 0) < 0)
		r = -errno;
	if (r)
		(void)rename_entry_noreplace(&displaced, live);
	return r;
}

static int remove_live_directory(struct installer *in, const struct fs_entry *live)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;

	receipts_remove(in->receipts_fd, live);
	walk_start(&walk, in->top_fd, live->path, NULL);
	if (walk_next(&walk))
		return -ENOTEMPTY;
	/* Only its name and mode are at stake, so a failure to keep them blocks nothing. */
	(void)back_up_to_trash(in, in->top_fd, live);
	return unlinkat(live->parent_fd, live->name, AT_REMOVEDIR) < 0 ? -errno : 0;
}

int installer_remove_path(struct installer *in, const char *path, bool renamed)
{
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;
	int r = open_live_entry(in, path, &live);

	if (r == -ENOENT || r == -ENOTDIR || r == -EXDEV || r == -EBUSY ||
	    S_ISSOCK(live.st.stx_mode))
		return 0;
	hooks_expect_change(in->ctx->hooks, path);
	path_sample_forget(&in->ctx->pass_history->path_sample, path);
	if (!r)
		r = entry_is_directory(&live) ? remove_live_directory(in, &live) :
						remove_live_file(in, &live, renamed);
	in->conflicts_left_in_place += r == -ENOBUFS;
	if (r == -ENOBUFS || r == -ENOTEMPTY || (r == -ENOENT && entry_stat(&live) == -ENOENT))
		return 0;
	if (r)
		return installer_set_error(in, "delete", path, r);
	in->deleted_count++;
	return install_mark_hooks_due(in, path);
}
