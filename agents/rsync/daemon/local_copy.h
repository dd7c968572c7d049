/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * This node's copy of the directory: its state file, its history, and whether it is fit to be the source.
 */
#pragma once

#include <stdbool.h>

#include "daemon/loop.h"
#include "rsync/state/history.h"
#include "rsync/state/ledger.h"

struct fault;
struct instance;

struct local_copy {
	struct instance *instance;
	struct ledger ledger;
	char ledger_path[LEDGER_PATH_MAX];
	struct loop_timer save;
	struct history history; /* used while this node is a target */
	bool unfit;		/* the directory cannot be the source */
	/* the directory has never had content, so this node cannot be the source yet */
	bool empty;
	bool damaged; /* the state file is unreadable, so the directory is left alone */
	/* why the directory cannot be the source, or why serving it fails */
	char text[160];
};

/* Loads the state file. Returns 0, even if it is corrupt, or -errno with the fault set. */
int local_copy_load(struct local_copy *copy, struct instance *instance, struct fault *fault);

/* Enables deferred saving of the state file, once the event loop exists. */
void local_copy_begin(struct local_copy *copy);
void local_copy_end(struct local_copy *copy);

void local_copy_save(struct local_copy *copy); /* writes the state file now */
void local_copy_save_soon(struct local_copy *copy);

/* Checks whether the directory is fit to be the source. Returns whether that has changed. */
bool local_copy_check(struct local_copy *copy);
