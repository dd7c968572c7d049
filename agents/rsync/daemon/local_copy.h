/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * This node's copy of the directory: its state file, its history, and whether it is fit to be the source.
 *
 * The state file never names a position whose files are not on disk. The current position reaches it by a
 * checkpoint, which first syncs the directory's filesystem.
 */
#pragma once

#include "daemon/loop.h"
#include "rsync/state/copy_state.h"
#include "rsync/state/history.h"
#include "rsync/state/receipts.h"
#include "rsync/state/state_file.h"

struct fault;

struct local_copy {
	struct instance *instance;
	struct state_file state;
	char state_path[STATE_FILE_PATH_MAX];
	struct lineage flushed_lineage; /* the history as of the last checkpoint */
	struct loop_timer checkpoint_timer;
	struct blocking_job *checkpoint_job;
	struct checkpoint_job *saving_job; /* its data, while it may still write the state file */
	struct receipt_context receipt_context;
	/* it has been in sync or the source since the daemon last started, lost quorum or stalled */
	bool known_up_to_date;
	enum copy_acceptance acceptance;
	struct pass_history pass_history; /* used while this node is a target */
	bool rejected_as_source;	  /* the directory cannot be the source */
	bool directory_empty;		  /* or missing */
	bool directory_wiped; /* it is empty, but still has the generation file of its position */
	bool state_file_damaged; /* the state file is unreadable, so the directory is left alone */
	/* why the directory cannot be the source, or why serving it fails */
	char source_role_error[160];
};

/* Returns 0, even if the state file is corrupt, or -errno with the fault set. */
int local_copy_load_state(struct local_copy *copy, struct instance *instance, struct fault *fault);

/* Call once the event loop exists, and before anything is written to the directory. */
void local_copy_open(struct local_copy *copy);
void local_copy_close(struct local_copy *copy); /* makes a last checkpoint */

void local_copy_write_state_or_log(struct local_copy *copy); /* without a checkpoint */

/* Makes a checkpoint now. Returns 0, or -errno with the fault set. */
int local_copy_checkpoint(struct local_copy *copy, struct fault *fault);

/* Schedules a checkpoint in the background, either immediately or at the usual interval. */
void local_copy_checkpoint_soon(struct local_copy *copy, bool urgent);

/* Records that the directory is a complete copy at the end of this history, and has missed nothing. */
void local_copy_mark_complete(struct local_copy *copy, const struct lineage *lineage);

/*
 * Records on disk that nothing is known about the directory's content, so that it counts as a new one. Changes
 * nothing if the guard would reject even a new one. Returns 0, or -errno with the fault set.
 */
int local_copy_forget_position(struct local_copy *copy, struct fault *fault);

/* Starts a generation without ancestors in a source's directory. Returns 0, or -errno with the fault set. */
int local_copy_restart_history(struct local_copy *copy, struct fault *fault);

/* Returns whether a symbolic link that cannot be trusted prevents replication, and then sets the fault. */
bool local_copy_path_is_refused(const struct local_copy *copy, struct fault *fault);

/* Checks whether the directory is fit to be the source. Returns whether that has changed. */
bool local_copy_update_promotable(struct local_copy *copy);
