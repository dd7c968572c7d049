/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The conflict store: .quorate/conflicts, or the parameter conflict_dir.
 *
 * It contains directories ("sets") named DATE-TIME[.N]-GENERATION (UTC), in which saved files keep
 * their paths. Only the administrator removes them. A set whose name ends with CONFLICTS_REPLACED
 * is different: it contains replicated files that a deployment replaced, and the next such set
 * supersedes it.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <time.h>

#define CONFLICTS_REPLACED "-replaced"
#define CONFLICTS_PATH_MAX 512

struct entry;
struct fault;
struct rsync_config;
struct walk;

struct conflicts_set {
	time_t time;
	uint64_t generation;
	bool replaced;
};

/* Opens the store, creating conflict_dir if needed. Returns 0, or -errno with the fault set. */
int conflicts_open(const struct rsync_config *config, int *ret_store, struct fault *fault);

/*
 * Saves an entry other than a directory in the conflict store, without overwriting an earlier
 * conflict. On the same filesystem this makes a hard link, so that later writes through an open
 * descriptor are saved too. Returns 1 if it was saved, 0 if the set contains this inode already, or
 * -errno.
 */
int conflicts_save(int store, const struct conflicts_set *set, int top, const struct entry *entry);

/*
 * Advances a walk of the store to the next saved file, skipping sets whose name ends with
 * CONFLICTS_REPLACED.
 */
bool conflicts_next(struct walk *walk);

uint64_t conflicts_cost(const struct entry *entry); /* bytes that count against conflict_limit */
/* total conflicts_cost() of all saved files; reads the whole store */
uint64_t conflicts_usage(int store);

/*
 * Finds the absolute path of the newest set of conflicts or, with `replaced`, of files that a
 * deployment replaced. The path is "" if there is none.
 */
void conflicts_find_newest(const struct rsync_config *config, bool replaced,
			   char path[CONFLICTS_PATH_MAX]);

int conflicts_discard_replaced(int store); /* 0 or -errno */
