/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The guard decides whether a directory may be the source, whether it may be written to, and how much may be
 * deleted from it.
 *
 * The generation file, .quorate/generation, names the generation of which the directory
 * is a complete copy. The first promotion creates it, each later one increments it, and a target
 * writes it after a full pass. It is never replicated. The state file (rsync/state/state_file.h), which
 * is outside the directory, contains the expected generation. A directory without the matching
 * generation file is therefore a different one. The checks do no I/O.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct fault;
struct filter;
struct rsync_config;

struct directory_state {
	dev_t device;
	ino_t inode;
	/* needed because bind mounts share a device number; 0 before Linux 5.8 */
	uint64_t mount_id;
	bool exists;	   /* the directory can be opened */
	bool was_replaced; /* it is not the previous directory */
	bool remounted;	   /* it is on another mount than before */
	bool is_mountpoint;
	bool read_only; /* its filesystem is mounted so */
	bool empty;	/* it contains no replicated entry */
	bool has_generation_file;
	uint64_t generation; /* read from the generation file */
};

/*
 * Inspects the directory, and compares it with its previous state (may be NULL). Returns 0, even
 * if it is missing, or -errno with the fault set if it cannot be read.
 */
int guard_inspect_directory(const struct rsync_config *config, const struct directory_state *prev,
			    struct directory_state *ret_dir, struct fault *fault);

/* Returns whether the directory is missing or contains only excluded entries. */
bool replicated_dir_is_empty(const char *directory, const struct filter *filter);

/* Returns whether the filesystem is mounted read-only, as after a disk error. */
bool replicated_dir_is_read_only(const char *directory);

/*
 * guard_check_source_dir() checks that the directory may be the source, and guard_check_target_dir() that
 * it may be written to. `generation` is from the state file, or 0 for a new directory. Both return
 * 0, or -errno with the fault set.
 */
int guard_check_source_dir(const struct rsync_config *config, const struct directory_state *dir,
			   uint64_t generation, struct fault *fault);
int guard_check_target_dir(const struct rsync_config *config, const struct directory_state *dir,
			   uint64_t generation, struct fault *fault);

/*
 * The states of a directory that is being served. A deployment may empty or remove it, and copy new content
 * there. An unmounted directory, or an older copy in its place, is an error instead.
 */
enum served_dir_status {
	SERVED_DIR_INTACT,
	SERVED_DIR_NO_GENERATION, /* its generation file is missing, perhaps because `rm -r` is running */
	SERVED_DIR_EMPTIED,	  /* it is empty; a deployment may be running */
	SERVED_DIR_REPLACED, /* a new directory with content, but no generation file yet, has replaced it */
};
int guard_check_served_dir(const struct rsync_config *config, const struct directory_state *dir,
			   uint64_t generation, struct fault *fault);

/*
 * Applies max_delete and max_delete_percent to a directory with `paths` entries. Returns 0, or
 * -EDQUOT with a fault that states the numbers and the command that allows them.
 */
int guard_check_deletion_limits(const struct rsync_config *config, size_t deletions, size_t paths,
				struct fault *fault);

/*
 * Returns a number that ranks directories when the first source is chosen: the file count in the
 * upper 32 bits, and the total size in the lower ones. Excluded paths do not count. Reads the whole
 * directory.
 */
uint64_t guard_measure_content_size(const char *directory, const struct filter *filter);
#define CONTENT_SIZE_FILE_COUNT(content_size) ((content_size) >> 32)

#define GENERATION_FILE_NAME "generation"
#define CONFLICTS_SUBDIR_NAME                                                                      \
	"conflicts" /* subdirectory of .quorate (rsync/state/trusted_path.h) */

/* Creates .quorate and its subdirectories. Returns 0, or -errno with the fault set. */
int guard_create_private_dirs(const char *directory, struct fault *fault);

/*
 * Writes the generation file atomically and durably, after guard_create_private_dirs(). Returns 0, or -errno
 * with the fault set.
 */
int guard_write_generation_file(const char *directory, uint64_t generation, struct fault *fault);

/* Calls guard_create_private_dirs(), creates the receipts if necessary, and writes the generation file. */
int guard_init_dir_for_generation(const char *directory, uint64_t generation, struct fault *fault);
