/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A pass synchronizes a target with its source; one runs at a time. A batch handles the announced
 * paths. A full pass first compares both directories and handles the differences.
 *
 * Both then install additions (rsync/target/transfer.h), submit deletions to the deletion guard
 * (rsync/target/deletions.h), and finally switch links and delete (rsync/target/cutover.h). With
 * mode=snapshot this happens in a hard-linked copy, which then becomes the current snapshot.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "rsync/process/report.h"
#include "rsync/target/pass_order.h"

struct fault;
struct pass;
struct setting;

struct pass_result {
	enum outcome outcome; /* the first failure of the pass, or OUTCOME_DONE */
	bool held;	      /* deletions over the limit wait for the administrator */
	bool compared;	      /* it was a full pass, or became one */
	bool made_room;	      /* the disk was full, and the trash has given way */
	size_t brought, deleted;
	size_t losses, pruned; /* deletions that count against the limits */
	/*
	 * existing entries that were replaced although they had not changed recently on the source
	 */
	size_t repaired;
	const struct changes *deferred; /* paths deferred to a later pass; may be NULL */
	/*
	 * The paths that have failed, if the pass has applied all others. NULL if it has failed as a
	 * whole, or has held back its snapshot.
	 */
	const struct changes *blocked;
	bool incomplete;  /* an error concerns paths that only a full pass can find again */
	bool in_grace;	  /* a deferred link only waits for its grace period to end */
	size_t withheld;  /* deletions that were not done */
	uint64_t files;	  /* number of paths on the source; 0 if unknown */
	bool differed;	  /* a full pass found something to do */
	size_t rotten;	  /* files that differ only in content */
	char reason[256]; /* the error, or "" */
	char hold[256];	  /* why deletions are held, or "" */
};

/*
 * Starts a pass. Returns 0, or -errno with the fault set (-ESTALE or -ENOENT if the checks of
 * rsync/state/guard.h reject the directory); done() is then not called.
 */
int pass_start(const struct setting *setting, const struct pass_order *order,
	       void (*done)(const struct pass_result *result, void *data), void *data,
	       struct pass **ret_pass, struct fault *fault);

/* Starts an idle rsync for the next batch from this source. */
void pass_prewarm(const struct setting *setting, const struct pass_order *order);

void pass_pause(const struct pass *pass, bool pause); /* suspends or resumes its rsync */
void pass_end(struct pass *pass);   /* stops the pass soon; done() is called with OUTCOME_STOPPED */
void pass_kill(struct pass **pass); /* stops the pass immediately; done() is not called */

/* Returns the progress: paths listed so far, and their total (0: unknown). */
void pass_progress(const struct pass *pass, size_t *ret_named, size_t *ret_expected);
