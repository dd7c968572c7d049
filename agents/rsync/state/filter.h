/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides which paths are replicated, by rules in rsync's pattern language. The watcher must apply them
 * itself, since rsync does not filter the paths in --files-from.
 *
 * A pattern without a '/' (other than a trailing one) matches the last component of the path. With a '/' it
 * matches the end of the path, and with a leading '/' the whole path. A trailing '/' matches only
 * directories. '*' and '?' stop at '/', and '**' does not; [a-z] and backslash work as in glob(7). The first
 * matching rule decides, and everything below an excluded directory is excluded. "***" and modifiers are not
 * supported. Source: rsync(1), "PATTERN MATCHING RULES".
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/attr.h"

struct fault;
struct rsync_config;

struct filter_rule {
	char *pattern; /* as written, without a trailing '/' */
	bool include, directories_only;
};

struct filter {
	struct filter_rule *rules; /* owned; the first one excludes .quorate */
	size_t count;
};

#define FILTER_INIT ((struct filter){.rules = NULL})

/*
 * Reads the parameters exclude (blank-separated patterns) and filter_file (lines "- PATTERN" or "+ PATTERN",
 * and '#' comments) into an empty filter. Returns 0, or -errno with the fault set.
 * The caller releases the filter in either case.
 */
int filter_load_from_config(const struct rsync_config *config, struct filter *filter,
			    struct fault *fault);
int filter_add_patterns(struct filter *filter, const char *text, struct fault *fault);
void filter_release(struct filter *filter);

/* Returns a hash of the rules and their order. Nodes compare it, so it must be the same in every release. */
uint64_t filter_hash(const struct filter *filter);

/* Returns whether filter_file is now invalid, or has other rules than when the filter was loaded. */
bool filter_file_has_changed(const struct rsync_config *config, const struct filter *filter);

/* Returns whether a pattern matches the path. A trailing '/' also matches everything below it. */
bool filter_pattern_covers_path(const char *pattern, const char *path);

/* Returns whether the path is excluded, assuming that none of its parents is. */
bool filter_excludes_leaf(const struct filter *filter, const char *path, bool directory);

/* Returns whether the path or one of its parents is excluded. */
bool filter_excludes_path(const struct filter *filter, const char *path, bool directory);

#define AUTO_FILTER CLEANUP(filter_release)
