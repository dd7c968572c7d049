/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A few paths from the top two levels of a complete copy. They show at constant cost whether something
 * other than replication has deleted most of it, even if new files have arrived since.
 */
#pragma once

struct changes;
struct filter;

/* Replaces the sample with paths that the directory contains now. */
void path_sample_take(struct changes *sample, const char *directory, const struct filter *filter);

/* Call before replication deletes a path. */
void path_sample_forget(struct changes *sample, const char *path);

/* Returns whether most paths are missing. A few missing ones are left to the next full pass. */
bool path_sample_is_mostly_missing(const struct changes *sample, const char *directory);
