/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The installer: the only code that overwrites or deletes anything in a target's directory. rsync
 * writes to a staging directory in .quorate, from which entries are moved into place.
 *
 * The staging directory is first seeded with hard links to the current versions of the requested files.
 * rsync uses such a link as the basis of its delta transfer and replaces it if the content differs.
 * It never writes into a basis, but does update its attributes, which thereby take effect in place.
 *
 * The installer enforces three invariants:
 *
 *  - The last name of a file or symbolic link is never removed before the trash
 *    (rsync/state/trash.h) or the conflict store has one.
 *  - An entry without a receipt (rsync/state/receipts.h), or one that is open for writing, is saved
 *    in the conflict store before it is overwritten or deleted. If it cannot be saved, it stays.
 *  - Excluded paths and mounts are never changed, moved or removed, and keep their parents. Neither
 *    is a socket, unless a file replaces its parent. A FIFO or device keeps its inode.
 *
 * An entry is checked before it is displaced, so that a crash loses nothing, and again afterwards,
 * so that a concurrent writer loses nothing. Functions that take a path return 1 if they changed
 * something, 0 if not, or -errno; the first error is also kept in `fault`.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/fault.h"
#include "rsync/config.h"
#include "rsync/state/conflicts.h"
#include "rsync/state/entry.h"
#include "rsync/state/removal.h"

#define PASS_STAGING_DIR "tmp"
#define SLOT_STAGING_DIR "stage" /* in the directory of a slot (.quorate/big0, big1 or fresh) */
#define STAGING_PARTIAL_DIR "partial" /* interrupted transfers, next to the staging directory */
/* rsync's temporary directory in the staging directory; no replicated path has this name */
#define STAGING_TEMP_DIR CONFIG_PRIVATE_DIR

struct staged_basis {
	uint64_t inode; /* 0: not seeded */
	uint64_t size;
	int64_t mtime_ns;
	bool was_replicated; /* the file had a receipt when it was linked */
};

enum dir_replace_phase {
	DIR_REPLACE_NONE,
	DIR_REPLACE_SAVE_CONFLICTS, /* saves conflicts and finds obstacles, so that retries do not fill the trash */
	DIR_REPLACE_SAVE_TO_TRASH,
	DIR_REPLACE_RECHECK, /* the old directory is in the staging directory now */
};

/* A directory that another entry replaces. Each phase walks its contents. */
struct dir_replacement {
	enum dir_replace_phase phase;
	const char *path; /* borrowed */
	struct dir_walk walk;
};

/* A staged directory whose entries get their receipts, before it is moved into place as a whole. */
struct new_tree {
	const char *path; /* borrowed; NULL if there is none */
	struct dir_walk walk;
	int entry_count;
};

/* A large local file that is being compared with the staged version. */
struct prefix_check {
	bool running;
	struct fs_entry live;
	int live_fd, staged_fd;
};

struct installer {
	const struct daemon_context *ctx; /* NULL while the installer is closed */
	int top_fd, staging_fd, receipts_fd, conflicts_fd, trash_fd;
	struct conflict_set_id conflict_set;
	uint64_t conflict_store_bytes; /* UINT64_MAX: not measured */

	/* The work of installer_step(). */
	bool measuring_conflicts;
	struct dir_walk conflict_store_walk;
	uint64_t measured_conflict_bytes;
	struct dir_replacement replacement;
	struct new_tree new_tree;
	struct prefix_check prefix_check;
	struct removal removal;

	/* Set by the caller. */
	bool ignore_conflict_limit; /* the administrator has lifted conflict_limit for this pass */
	bool initial_sync_done;

	/* Results. */
	int entry_result; /* of install_start_entry() or install_start_new_tree() */
	size_t conflicts_saved;
	size_t deleted_count;
	size_t conflicts_left_in_place; /* local files that stay in place because the conflict store is full */
	int error;
	struct fault fault;
};

/* Opens the installer; `slot` names the directory of a parallel pass, or is NULL. Returns 0, or -errno with the fault set. */
int installer_open(struct installer *in, const struct daemon_context *ctx, const char *directory,
		   const char *slot, uint64_t generation, struct fault *fault);

/* Also empties the staging directory for one slice. The next pass removes the rest. */
void installer_close(struct installer *in);

/*
 * Does one step of the work that grows with a directory: measuring the conflict store, replacing or adding a
 * directory, or removing staged entries. Returns false if there was none. Call it until then before
 * the next operation.
 */
bool installer_step(struct installer *in);

/* Makes installer_step() empty the staging directory. */
void installer_start_clearing(struct installer *in);

/* Creates the directory if it is missing and gives it the attributes of the staged one. */
int install_directory(struct installer *in, const char *path);

/* Moves the staged entry into place atomically, whatever the types of the old and the new one. */
int install_entry(struct installer *in, const char *path);

/*
 * The same for a path that may be a directory, which installer_step() then replaces. The path is
 * borrowed until then, and the result is left in `entry_result`.
 */
void install_start_entry(struct installer *in, const char *path);

/*
 * Makes installer_step() move a staged directory to a free name, with its contents. The path is borrowed until
 * then. `entry_result` is the number of installed entries, or 0 if they must be installed one by one.
 */
void install_start_new_tree(struct installer *in, const char *path);

/*
 * Makes installer_step() give a local file a receipt if the staged version starts with its content, so that it
 * becomes no conflict. install_entry() checks that only up to ENTRY_COMPARE_BYTES_MAX. The path is borrowed.
 */
void install_start_prefix_check(struct installer *in, const char *path);

/*
 * Removes one entry. A directory that is not empty stays, which is not an error. A file that was
 * probably `renamed` is linked into the trash, never copied, so that a rename takes no space.
 */
int installer_remove_path(struct installer *in, const char *path, bool renamed);

/*
 * Records that rsync has found the existing file (the basis) equal to the
 * source's. `updated` is set if rsync has changed the file's attributes.
 */
void install_mark_basis_verified(struct installer *in, const struct staged_basis *basis,
				 const struct fs_entry *staged, bool updated);

/*
 * Call for a file whose content differs from the source's although no change was announced. If the
 * staged version has the same size and time, nothing shows which side has changed, so the local
 * file loses its receipt and will be saved as a conflict.
 */
void install_mark_conflict_if_ambiguous(struct installer *in, const struct fs_entry *staged,
					const struct fs_entry *live);

/* Saves an entry of an old snapshot as a conflict, unless it is a copy. Returns 0 or -errno. */
int install_save_snapshot_conflict(struct installer *in, const struct fs_entry *entry);

/* Removes a file from the old snapshot `top_fd`; its last name goes to the trash. 0 or -errno. */
int install_delete_old_snapshot_file(struct installer *in, int top_fd, const struct fs_entry *e);

/* Copies the configured attributes between two directories. Returns 1 if any differed, 0, or -errno. */
int install_copy_dir_attributes(const struct rsync_config *config, int from, int to);

/* Records "cannot OPERATION PATH: ..." if it is the first error. Returns the error. */
int installer_set_error(struct installer *in, const char *operation, const char *path, int error);

/*
 * Hard-links the existing file `basis` to `path` in the staging directory. A failure only means
 * that the whole file is sent.
 */
struct staged_basis stage_basis_file(const struct installer *in, const struct fs_entry *basis,
				     const char *path);

/*
 * Returns whether the staged entry is still the basis, and no program has written to it. Only rsync
 * may have changed its attributes.
 */
bool staged_basis_is_intact(const struct staged_basis *basis, const struct fs_entry *staged);

/* Disk space ----------------------------------------------------------------------------------- */

void disk_remove_partial_files(const char *directory, const char *name);

/* Returns the size of a slot's temporary file, or of the partial file in which rsync resumes. */
uint64_t disk_partial_file_size(const char *directory, const char *name);

/* Returns the bytes available to root on the directory's filesystem, or UINT64_MAX if unknown. */
uint64_t disk_free_bytes(const char *directory);

/* Formats a size for a message, such as "12.3 GB". */
#define DISK_SIZE_TEXT_MAX 16
const char *disk_size_text(uint64_t bytes, char text[DISK_SIZE_TEXT_MAX]);
