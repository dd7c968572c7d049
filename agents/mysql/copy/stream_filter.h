/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Removes the files of hidden directories, such as .cache, from the output of mariadb-backup. That tool takes them
 * for databases and cannot exclude them, but mbstream stops at their names.
 */
#pragma once

#include <limits.h>
#include <stddef.h>
#include <stdint.h>

struct buf;

/* All zero at the start of a stream. */
struct stream_filter {
	uint64_t data_left; /* of the current chunk */
	bool drops_chunk;
	size_t head_length;
	unsigned char head[PATH_MAX]; /* the next chunk, up to its data */
};

/* Appends the part of `bytes` that mbstream must get to `output`. From a chunk of an unknown format on, that is everything. */
void stream_filter_add(struct stream_filter *filter, const char *bytes, size_t length,
		       struct buf *output);
