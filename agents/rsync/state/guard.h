/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The guard: whether a tree may be a source, may be written to, and how much may go from it.
 *
 * A tree has a token in the agent's own directory (CONFIG_OWN_DIRECTORY): the generation of which
 * it is a whole copy. The first promotion makes it, each later one raises it, and a target writes
 * it after a whole pass; it is never synchronized. The ledger (rsync/state/ledger.h), outside of
 * the tree, has the generation that is expected; a tree without its token is another tree. The
 * checks are pure.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct fault;
struct filter;
struct rsync_config;

struct guard_anchor { /* the directory as it was when the daemon began to use it */
	dev_t device;
	ino_t inode;
	uint64_t mount; /* bind mounts have the device in common */
	bool set;
};

struct guard_view {
	bool there;	/* the directory can be opened */
	bool moved;	/* it is another one than the anchor's */
	bool remounted; /* and on another mount */
	bool mounted;	/* its device is not that of its parent */
	bool empty;	/* nothing in it is synchronized */
	bool token;
	uint64_t generation; /* of the token */
};

/* Without a directory 0, too; -errno with the fault set for one that is there and can't be read. */
int guard_look(const struct rsync_config *config, const struct guard_anchor *anchor,
	       struct guard_view *ret_view, struct fault *fault);

/* Whether the directory has only excluded entries, or is not there. */
bool guard_is_empty(const char *directory, const struct filter *filter);
int guard_set_anchor(const char *directory, struct guard_anchor *ret_anchor);

/*
 * Whether the tree may be a source's, or may be written to. generation: of the ledger, 0 for a new
 * tree.
 */
int guard_check_source(const struct rsync_config *config, const struct guard_view *view,
		       uint64_t generation, struct fault *fault);
int guard_check_target(const struct rsync_config *config, const struct guard_view *view,
		       uint64_t generation, struct fault *fault);

/*
 * The tree of a source that serves: a deployment may empty or remove it, and copy new content
 * there. For an unmounted tree, and for an older one in its place, -errno with the fault set.
 */
enum guard_served {
	GUARD_SERVED,	/* it is unchanged */
	GUARD_UNMARKED, /* its token is gone, alone or because an `rm -r` is running */
	GUARD_EMPTIED,	/* it has no content: a deployment may be running */
	GUARD_REPLACED, /* another directory with content is in its place, without a token as yet */
};
int guard_check_served(const struct rsync_config *config, const struct guard_view *view,
		       uint64_t generation, struct fault *fault);

/*
 * Whether so many deletions in a tree of so many paths are within the limits. 0, or -EDQUOT with
 * the fault set: the sentence has the numbers and the command that allows them.
 */
int guard_check_deletions(const struct rsync_config *config, size_t deletions, size_t paths,
			  struct fault *fault);

/*
 * The weight of a tree that was never in step, to be compared with those of other nodes: the number
 * of its files counts first, then their bytes. Excluded paths don't count. Reads the whole tree.
 */
uint64_t guard_weigh(const char *directory, const struct filter *filter);
#define GUARD_WEIGHT_FILES(weight) ((weight) >> 32)

#define GUARD_TOKEN "generation"
#define GUARD_CONFLICTS "conflicts" /* in the own directory (rsync/state/own_directory.h) */

/* Creates .quorate and its subdirectories. Returns 0, or -errno with the fault set. */
int guard_prepare(const char *directory, struct fault *fault);

/*
 * The token of a tree that was prepared: one rename(2), and on disk at the return. 0, or -errno
 * with the fault set.
 */
int guard_write_token(const char *directory, uint64_t generation, struct fault *fault);

/* Both: from now on the tree is one of this generation. */
int guard_mark(const char *directory, uint64_t generation, struct fault *fault);
