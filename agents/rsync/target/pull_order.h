/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What a pull (rsync/target/pull.h) is to do, and the command line of its rsync.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/inet.h"

struct argv;
struct buf;
struct changes;
struct filter;
struct prewarmed;
struct setting;

enum pull_kind {
	PULL_PATHS,   /* transfers the listed paths into the staging directory */
	PULL_LOOK,    /* dry run of the whole tree, with deletions */
	PULL_COMPARE, /* dry run of the listed paths by content (checksums) */
	PULL_MEASURE, /* dry run of the listed paths, with the size of what would travel */
};

struct pull_order {
	enum pull_kind kind;
	struct inet source; /* where it serves */
	int port;
	const char *into; /* absolute: the tree, or a snapshot being made */
	bool checksum;	  /* PULL_PATHS: what is the same by size and time is compared by content */
	const struct changes *paths; /* of a kind with a list; they stay until done() */
	struct prewarmed *prewarmed; /* PULL_PATHS: an rsync that may be used for it; NULL: none */
	uint64_t limit;	 /* bytes: bigger files are left out and named to skipped(); 0: all come */
	const char *own; /* directory in the agent's own one for unfinished files; NULL: tmp */
	uint64_t size;	 /* bytes of the one file of the list, where that is known */
};

enum pull_manner {
	PULL_BY_TIME,	 /* what differs by size or time travels */
	PULL_BY_CONTENT, /* what differs by checksum */
	PULL_SIZING,	 /* a dry run that adds up how much would, before a snapshot's first run */
};

/* An order may take several runs of rsync. */
struct pull_run {
	enum pull_manner manner;
	int silent;	/* seconds without a byte after which either side gives up */
	uint64_t limit; /* of the order, where rsync applies it */
};

/* Whether an order of this kind has a list of paths. */
bool pull_has_list(const struct pull_order *order);

/* Appends the path of the staging directory for PULL_PATHS, otherwise of the directory itself. */
void pull_destination(const struct pull_order *order, struct buf *path);

int pull_argv(const struct setting *setting, const struct pull_order *order,
	      const struct pull_run *run, struct argv *argv);

/* --filter=... for each rule. */
void pull_argv_filter(const struct filter *filter, struct argv *argv);
