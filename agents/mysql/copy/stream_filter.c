// SPDX-License-Identifier: BSD-3-Clause
/* A chunk consists of a magic string, a flag byte, a type, the length of a path, that path, the type's fields and data. */

#include "mysql/copy/stream_filter.h"

#include <string.h>
#include <sys/param.h>

#include "base/attr.h"
#include "base/buf.h"

#define CHUNK_MAGIC "XBSTCK01"
#define TYPE_OFFSET 9
#define PATH_LENGTH_OFFSET 10
#define PATH_OFFSET 14

/* The types are data, rename, seek, end of file and deletion. The first field may be the length of the data. */
static const struct chunk_type {
	unsigned char code, fields_size, length_size;
} chunk_types[] = {{'P', 20, 8}, {'R', 4, 4}, {'S', 8, 0}, {'E', 0, 0}, {'D', 0, 0}};

static uint64_t little_endian(const unsigned char *bytes, size_t size)
{
	uint64_t value = 0;

	while (size)
		value = value << 8 | bytes[--size];
	return value;
}

static const struct chunk_type *find_chunk_type(const unsigned char *head)
{
	for (size_t i = 0; i < ARRAY_SIZE(chunk_types); i++)
		if (chunk_types[i].code == head[TYPE_OFFSET])
			return memcmp(head, CHUNK_MAGIC, strlen(CHUNK_MAGIC)) ? NULL :
										&chunk_types[i];
	return NULL;
}

/* Starts the chunk's data if its head is complete. */
static void examine_head(struct stream_filter *f, struct buf *output)
{
	const struct chunk_type *type = find_chunk_type(f->head);
	const uint64_t path_length = little_endian(f->head + PATH_LENGTH_OFFSET, 4);
	const unsigned char *path = f->head + PATH_OFFSET;

	if (!type || PATH_OFFSET + path_length + type->fields_size > sizeof(f->head)) {
		f->drops_chunk = false;
		f->data_left = UINT64_MAX;
	} else if (f->head_length == PATH_OFFSET + path_length + type->fields_size) {
		f->drops_chunk = path_length > 1 && path[0] == '.' && path[1] != '/';
		f->data_left = little_endian(path + path_length, type->length_size);
	} else {
		return;
	}
	if (!f->drops_chunk)
		buf_add(output, f->head, f->head_length);
	f->head_length = 0;
}

void stream_filter_add(struct stream_filter *filter, const char *bytes, size_t length,
		       struct buf *output)
{
	for (size_t taken; length; bytes += taken, length -= taken) {
		taken = filter->data_left ? (size_t)MIN(filter->data_left, length) : 1;
		if (filter->data_left) {
			filter->data_left -= taken;
			if (!filter->drops_chunk)
				buf_add(output, bytes, taken);
			continue;
		}
		filter->head[filter->head_length++] = (unsigned char)*bytes;
		if (filter->head_length >= PATH_OFFSET)
			examine_head(filter, output);
	}
}
