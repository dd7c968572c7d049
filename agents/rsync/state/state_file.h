/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The state file: what a node knows about its copy of the directory. It survives reboots as `key=value`
 * lines (ocf/record.h) outside the directory. A corrupt file is an error. Treating it as empty would let a
 * wiped directory pass for a new one.
 *
 * Version 2 adds keys to those of earlier releases, which can still read it.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/buf.h"
#include "rsync/state/lineage.h"

struct fault;

#define STATE_FILE_DIRECTORY "/var/lib/quorate/rsync"
#define STATE_FILE_PATH_MAX 512

struct state_file {
	/* its generation is 0 until the directory has been a complete copy */
	struct lineage lineage;
	uint64_t highest_generation; /* the highest generation that any node has had */
	bool was_source;	     /* this node was the source of its current generation */
	/* the directory may contain files that no other node has, whatever the history says */
	bool may_have_unique_files;
	struct sync_position files_may_be_unique_after; /* see struct receipt_context */
	/* the first copy was completed without some paths that keep failing, and they have not arrived since */
	bool lacks_blocked_paths;
	bool unclean_shutdown; /* files may have been written that are not on disk */
	/* a change that this copy has missed, and the node that has it (rsync/daemon/election.c) */
	struct sync_position unreceived_change_position;
	uint32_t unreceived_change_node;
	/* when the copy was last in sync, in seconds since the epoch; 0: never */
	long long last_in_sync_at_s;
	/*
	 * When this node stopped being the source under an earlier Quorate release that kept no
	 * receipts (rsync/state/receipts.h), in nanoseconds since the epoch; 0 if unknown.
	 */
	long long pre_upgrade_demotion_ns;
};

/* Returns 0 or -EBADMSG. Unknown keys are ignored. */
int state_file_parse(const char *text, size_t length, struct state_file *ret_state);
int state_file_print(const struct state_file *state, struct buf *text);

/* Returns 0, with an empty state if the file is missing, or -errno with the fault set. */
int state_file_load(const char *path, struct state_file *ret_state, struct fault *fault);
int state_file_save(const char *path, const struct state_file *state); /* syncs the file */

/* Returns STATE_FILE_DIRECTORY, or QUORATE_STATEDIR from the environment (for tests). */
const char *state_file_directory(void);

/*
 * Builds STATE_FILE_DIRECTORY/NAME-HASH. The hash of the directory's path gives the resource a new
 * state file when its `directory` parameter changes. With the old file, the new directory would be
 * rejected for lacking the generation file. The state file's name is also that of the node attribute with
 * the last change of a stopped node's copy. Returns 0 or -ENAMETOOLONG.
 */
int state_file_path(const char *name, const char *directory, char path[STATE_FILE_PATH_MAX]);
