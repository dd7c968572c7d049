/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The parameters of one pass (rsync/target/pass.h).
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/inet.h"

struct large_files;
struct changes;
struct pull;

/* A batch of one large file, which runs in parallel with other passes and only installs that file. */
struct pass_lane {
	const char *name;   /* as for stage_open(); NULL for any other pass */
	const char *origin; /* the deleted file that it was probably renamed from, or NULL */
	uint64_t size;
	bool checksum; /* compare by checksum if size and time are equal */
	bool suspect;  /* no change was announced; see install_distrust() */
};

struct pass_order {
	bool full;
	bool let_through; /* the administrator has allowed deletions over the limit, once */
	/* links and deletions may wait for further announcements (rsync/target/cutover.h) */
	bool patient;
	/* give differing hard-linked files new inodes, because an earlier repair did not last */
	bool unshare;
	bool tolerant; /* single paths have failed before, so they no longer hold back a snapshot */
	bool low_space;	     /* the previous pass ran out of disk space */
	size_t gone, pruned; /* totals of pass_result.losses and .pruned over the last minute */
	bool conflicts;	     /* this node may have the only copy of files that it once received */
	/* the source's generation; used to name the conflicts and the snapshot */
	uint64_t generation;
	uint64_t known; /* the generation in the state file, for guard_check_target() */
	uint64_t files; /* paths counted by the last full pass; 0: unknown */
	struct inet source;
	int port;
	const struct changes *paths; /* the announced paths; borrowed until the pass ends */
	const struct changes *later; /* paths announced while the pass runs; may be NULL */
	/* required with `later`; true if paths that it does not list may have changed too */
	const bool *later_full;
	const struct changes
		*blocked; /* paths that earlier passes could not replicate; may be NULL */
	/* changes after this time may have been missed, and need not show in size or time; 0: none */
	long long since;
	struct pass_lane lane;
	struct pull **idle;		 /* see pull_prewarm(); may be NULL */
	struct large_files *large_files; /* takes over large files; NULL: the pass transfers them */
	unsigned sample;		 /* a counter that selects the checksum sample */
};
