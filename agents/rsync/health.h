/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The daemon's status, and the instance's state that the agent derives from it. No I/O.
 *
 * The response to "monitor" is one line of KEY=VALUE words, then a line with a message, which may be
 * empty, and for a target that cannot be promoted a line with the reason. Unknown keys are ignored.
 */
#pragma once

#include <stdint.h>

#include "ocf/role.h"

struct buf;
struct fault;
struct rsync_config;

struct rsync_status {
	bool is_source;	       /* false: a target */
	bool quorate;	       /* without quorum nothing is pulled and nothing is served */
	bool serving;	       /* the source's rsync server accepts connections */
	bool dir_check_failed; /* the checks of rsync/state/guard.h have rejected the directory */
	bool deletions_held;   /* deletions over the limit wait for the administrator */
	bool failing;	       /* the last pass, the watcher or a hook failed; see `message` */
	bool has_conflicts;    /* the conflict store is not empty; earlier releases omit this key */
	/* `message` is a warning, although replication works. Its key is "filter_changed"; earlier releases omit it. */
	bool has_warning;
	/* A hook of a source has failed, which is only a warning; see `message`. Earlier releases omit this key. */
	bool source_hook_failed;
	bool obstacle_is_certificate;
	uint64_t generation, sequence;
	long long lag_s;	/* seconds since this node was last in sync; 0: in sync */
	uint64_t pending_paths; /* changed paths that are not here yet */
	int score;		/* promotion score */
	char message[160];
	char obstacle
		[160]; /* why this target cannot be promoted, or ""; earlier releases omit it */
};

int rsync_status_print(const struct rsync_status *status, struct buf *text);
int rsync_status_parse(const char *text, struct rsync_status *ret_status); /* 0 or -EPROTO */

/* If the instance needs the administrator's attention, the fault contains the reason. */
enum role_state health_evaluate(const struct rsync_config *config,
				const struct rsync_status *status, struct fault *fault);

/* Returns whether the instance keeps conflicts, and would be healthy without them. Only then are they reported. */
bool health_has_only_conflicts(const struct rsync_config *config,
			       const struct rsync_status *status);

/* Returns the code (ocf/degraded_code.h) for the reason that health_evaluate() gives, or NULL. */
const char *health_degraded_code(const struct rsync_config *config,
				 const struct rsync_status *status);

/* Returns why the node can neither take over nor remain the source, or NULL. The text may be part of `status`. */
const char *health_takeover_obstacle(const struct rsync_status *status);
