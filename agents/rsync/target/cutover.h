/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The last part of a pass, after all additions: first symbolic links and changes of type, then
 * deletions. It defers those that would make content unreachable for a while:
 *
 *  - a link whose destination is still incomplete here
 *  - the deletion of the directory to which a deferred or newly announced link currently points
 *  - the deletion of a large file while large files are in transit, since it may have been renamed
 *  - any deletion while the source has changes that it has not announced yet, for the same reason
 *
 * Waiting for announcements is bounded by pass_order.patient, since a busy source always has
 * unannounced changes. A pass does not see the source at one instant, so two more rules apply
 * regardless of that bound:
 *
 *  - An unannounced deletion that may break a link waits for one more pass, because the source may
 *    have switched the link meanwhile. After a full pass, that pass reads the link again.
 *  - A working link whose change a full or impatient pass finds has a grace period. It is not
 *    switched for CUTOVER_GRACE_MS, so that the announcements of its new destination can arrive.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "rsync/state/changes.h"
#include "rsync/state/walk.h"

#define CUTOVER_GRACE_MS 2000

struct deletions;
struct transfer;

struct cutover {
	struct transfer *transfer;
	const struct deletions *deletions;
	struct changes deferred; /* links and deletions that are deferred to a later pass */

	char *top;		   /* owned: the real path of the directory */
	struct changes incomplete; /* paths that have not arrived yet, and their parents */
	struct changes in_use;	   /* current destinations of links that are still to be switched */
	struct changes done;	   /* links and changes of type that have been handled */
	/* unannounced deletions (CHANGE_GONE) and their parents (CHANGE_DIRECTORY) */
	struct changes unannounced;
	struct changes linked; /* destinations of links that unannounced deletions would break */
	struct walk links;     /* searches the directory for such links */
	bool searching;
	bool in_grace;	   /* a link was deferred for its grace period */
	long long started; /* when the pass started, from deadline_now() */
	/*
	 * more additions may follow that belong to the same operation on the source, such as a
	 * rename
	 */
	bool unsettled;
	bool large_pending;
	size_t switched, removed;
};

/* The transfer and the deletions are borrowed. Replaces history.approved with what it defers. */
void cutover_start(struct cutover *cutover, const char *directory, struct transfer *transfer,
		   const struct deletions *deletions, long long started);
bool cutover_step(struct cutover *cutover);    /* handles one entry; false when finished */
void cutover_release(struct cutover *cutover); /* also accepts a zeroed struct */
