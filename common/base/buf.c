// SPDX-License-Identifier: BSD-3-Clause

#include "base/buf.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

const char buf_empty_string[1];

static int buf_reserve(struct buf *buf, size_t more)
{
	size_t capacity = buf->capacity ? buf->capacity : 128;
	size_t need;
	char *data;

	if (buf->error)
		return buf->error;
	if (more >= SIZE_MAX / 2 - buf->length)
		return buf->error = -ENOMEM;
	need = buf->length + more + 1;
	if (need <= buf->capacity)
		return 0;
	while (capacity < need)
		capacity *= 2;
	data = realloc(buf->capacity ? buf->data : NULL, capacity);
	if (!data)
		return buf->error = -ENOMEM;
	data[buf->length] = '\0';
	buf->data = data;
	buf->capacity = capacity;
	return 0;
}

void buf_add(struct buf *buf, const void *bytes, size_t length)
{
	if (!length || buf_reserve(buf, length))
		return;
	memcpy(buf->data + buf->length, bytes, length);
	buf->length += length;
	buf->data[buf->length] = '\0';
}

void buf_adds(struct buf *buf, const char *string)
{
	buf_add(buf, string, strlen(string));
}

void buf_addf(struct buf *buf, const char *format, ...)
{
	/* Most texts fit into the spare room, and are then formatted only once. */
	const size_t spare = buf->capacity && !buf->error ? buf->capacity - buf->length : 0;
	va_list args;
	int length;

	va_start(args, format);
	length = vsnprintf(spare ? buf->data + buf->length : NULL, spare, format, args);
	va_end(args);
	if (length >= 0 && (size_t)length < spare) {
		buf->length += (size_t)length;
		return;
	}
	if (spare)
		buf->data[buf->length] = '\0';
	if (length < 0 || buf_reserve(buf, (size_t)length))
		return;
	va_start(args, format);
	(void)vsnprintf(buf->data + buf->length, (size_t)length + 1, format, args);
	va_end(args);
	buf->length += (size_t)length;
}

void buf_clear(struct buf *buf)
{
	buf->length = 0;
	if (buf->capacity)
		buf->data[0] = '\0';
}

int buf_error(const struct buf *buf)
{
	return buf->error;
}

void buf_release(struct buf *buf)
{
	if (buf->capacity)
		free(buf->data);
	*buf = BUF_INIT;
}

void *array_append(void *items_address, size_t *count, size_t size)
{
	char *old, *items;

	memcpy(&old, items_address, sizeof(old));
	/* The array is full at 0 and at every power of two. */
	items = *count & (*count - 1) ? old : reallocarray(old, *count ? 2 * *count : 1, size);
	if (!items)
		return NULL;
	memcpy(items_address, &items, sizeof(items));
	return memset(items + (*count)++ * size, 0, size);
}
