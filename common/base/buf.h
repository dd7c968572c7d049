/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Growable strings and arrays.
 *
 * A buffer's data is always NUL-terminated, even when empty; length excludes the NUL. Allocation failures are
 * sticky: later additions do nothing and buf_error() returns -ENOMEM, so callers check only once,
 * at the end. After buf_release() the buffer is empty and can be reused.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/attr.h"

struct buf {
	char *data;
	size_t length;	 /* bytes */
	size_t capacity; /* bytes allocated; 0 while data is the shared empty string */
	int error;
};

extern const char buf_empty_string[1];

#define BUF_INIT ((struct buf){.data = (char *)(uintptr_t)buf_empty_string})

void buf_add(struct buf *buf, const void *bytes, size_t length);
void buf_adds(struct buf *buf, const char *string);
void buf_addf(struct buf *buf, const char *format, ...) PRINTF_LIKE(2, 3);
void buf_clear(struct buf *buf);
int buf_error(const struct buf *buf);
void buf_release(struct buf *buf);

#define AUTO_BUF CLEANUP(buf_release)

/*
 * Appends a zeroed element to `items` and increments `count`. Returns the element, or NULL without
 * memory. The capacity is implied by the count, so nothing else may allocate the array; the caller may
 * lower the count, and frees the array with free(3).
 */
#define ARRAY_APPEND(items, count)                                                                 \
	({                                                                                         \
		typeof(items) array_item =                                                         \
			array_append(&(items), &(count), sizeof(typeof(*(items))));                \
		array_item;                                                                        \
	})
void *array_append(void *items_address, size_t *count, size_t size);
