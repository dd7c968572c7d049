/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The parameters of one pull (rsync/target/pull.h), and the rsync command line built from them.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/inet.h"

struct argv;
struct changes;
struct filter;
struct prewarmed;
struct setting;

enum pull_kind {
	PULL_PATHS,   /* transfers the listed paths into the staging directory */
	PULL_SCAN,    /* dry run of the whole directory, with deletions */
	PULL_COMPARE, /* dry run of the listed paths by content (checksums) */
	PULL_MEASURE, /* dry run of the listed paths, reporting the sizes to transfer */
};

struct pull_order {
	enum pull_kind kind;
	struct inet source; /* the source's address */
	int port;
	const char *into; /* absolute path of the directory, or of a new snapshot */
	/* descriptor of the staging directory for PULL_PATHS; pull_start() sets it for dry runs */
	int destination;
	bool checksum; /* PULL_PATHS: compare by checksum if size and time are equal */
	/* the paths to handle, except for PULL_SCAN; borrowed until done() */
	const struct changes *paths;
	struct prewarmed *prewarmed; /* PULL_PATHS: an idle rsync to use, or NULL */
	uint64_t limit;	 /* larger files are skipped and passed to skipped(); 0: no limit */
	const char *own; /* directory in .quorate for unfinished files; NULL: tmp */
	uint64_t size;	 /* if `paths` contains a single file: its size, or 0 if unknown */
};

enum pull_manner {
	PULL_BY_TIME,	 /* transfers files that differ in size or time */
	PULL_BY_CONTENT, /* transfers files that differ in checksum */
	PULL_SIZING,	 /* a dry run that sums up the sizes, before a snapshot's transfer */
};

/* The options of one rsync run. A pull may consist of several. */
struct pull_run {
	enum pull_manner manner;
	int silent;	/* rsync's I/O timeout in seconds */
	uint64_t limit; /* pull_order.limit if this run passes it as --max-size, otherwise 0 */
};

/* Returns whether an order of this kind has a list of paths. */
bool pull_has_list(const struct pull_order *order);

/*
 * Builds the command line. It contains no path that another user can change: rsync must start in
 * the staging directory's parent for PULL_PATHS, and otherwise in the replicated directory.
 */
int pull_argv(const struct setting *setting, const struct pull_order *order,
	      const struct pull_run *run, struct argv *argv);

/* Appends a --filter option for each rule. */
void pull_argv_filter(const struct filter *filter, struct argv *argv);
