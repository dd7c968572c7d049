/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A pass synchronizes a target with its source; one runs at a time. A batch handles the announced
 * paths. A full pass first compares both directories and handles the differences.
 *
 * Both then install additions (rsync/target/transfer.h), submit deletions to the guard
 * (rsync/target/deletions.h), and finally switch links and delete (rsync/target/cutover.h). With
 * mode=snapshot this happens in a hard-linked copy, which then becomes the current snapshot.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "rsync/process/outcome.h"
#include "rsync/target/pass_order.h"

struct fault;
struct pass;
struct setting;

struct pass_result {
	enum outcome outcome; /* of the first pull that was not done */
	bool held;	      /* deletions are over the limit: for a person */
	bool compared;	      /* it was a full pass, or became one */
	size_t brought, deleted;
	size_t losses, pruned; /* deletions that count against the limits */
	size_t repaired; /* existing entries that differed without being written on the source */
	const struct changes *deferred; /* for a later pass; may be NULL */
	size_t withheld;		/* deletions that were not done */
	uint64_t files;			/* in the source's tree; 0: not found out */
	bool differed;			/* a full pass found something to do */
	size_t rotten;			/* files that differ by their content alone */
	long long milliseconds;
	char reason[256]; /* "" when done */
};

/*
 * 0, or -errno with the fault set (the guard refuses: -ESTALE, -ENOENT); done() is not called then.
 */
int pass_start(const struct setting *setting, const struct pass_order *order,
	       void (*done)(const struct pass_result *result, void *data), void *data,
	       struct pass **ret_pass, struct fault *fault);

/* Has an rsync ready for the next batch from this source. */
void pass_prewarm(const struct setting *setting, const struct pass_order *order);

void pass_end(struct pass *pass);   /* soon; done() still comes, with OUTCOME_STOPPED */
void pass_kill(struct pass **pass); /* at once; done() does not come */

/* The progress: paths named so far, and of how many (0: not known). */
void pass_progress(const struct pass *pass, size_t *ret_named, size_t *ret_expected);
