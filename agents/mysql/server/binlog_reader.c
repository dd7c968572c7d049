// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/binlog_reader.h"

#include <ctype.h>
#include <endian.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#define BINLOG_MAGIC "\376bin"
#define BINLOG_MAGIC_ENCRYPTED "\375bin" /* MySQL; MariaDB announces encryption in an event */
#define BINLOG_MAGIC_LENGTH 4
#define BINLOG_HEADER 19      /* time (4), type (1), server (4), size (4), end (4), flags (2) */
#define BINLOG_QUERY_FIXED 13 /* thread (4), duration (4), database (1), error (2), status (2) */
#define BINLOG_BUFFER (2 * BINLOG_BODY_MAX)

uint32_t binlog_u32(const uint8_t *bytes)
{
	uint32_t number;

	memcpy(&number, bytes, sizeof(number));
	return le32toh(number);
}

uint64_t binlog_u64(const uint8_t *bytes)
{
	return binlog_u32(bytes) | (uint64_t)binlog_u32(bytes + 4) << 32;
}

/* Loads `length` bytes at the reader's position into the buffer. Returns 0 or -errno. */
static int binlog_reader_peek(struct binlog_reader *reader, size_t length,
			      const uint8_t **ret_bytes)
{
	const uint64_t end = reader->position + length;

	if (reader->buffer_end < end)
		reader->buffer_start = reader->buffer_end = reader->position;
	*ret_bytes = reader->buffer + (reader->position - reader->buffer_start);
	while (reader->buffer_end < end) {
		const size_t filled = (size_t)(reader->buffer_end - reader->buffer_start);
		const ssize_t n = pread(reader->fd, reader->buffer + filled, BINLOG_BUFFER - filled,
					(off_t)reader->buffer_end);

		if (n > 0)
			reader->buffer_end += (uint64_t)n;
		else if (!n || errno != EINTR)
			return n ? -errno : -EIO;
	}
	return 0;
}

static int binlog_reader_start(struct binlog_reader *reader)
{
	const uint8_t *magic;
	struct stat st;
	int r;

	if (!reader->buffer)
		reader->buffer = malloc(BINLOG_BUFFER);
	if (!reader->buffer)
		return -ENOMEM;
	if (fstat(reader->fd, &st) < 0)
		return -errno;
	reader->size = (uint64_t)st.st_size;
	if (reader->size < BINLOG_MAGIC_LENGTH)
		return reader->size ? -EINVAL : 0;
	r = binlog_reader_peek(reader, BINLOG_MAGIC_LENGTH, &magic);
	if (r)
		return r;
	if (!memcmp(magic, BINLOG_MAGIC_ENCRYPTED, BINLOG_MAGIC_LENGTH))
		return -EOPNOTSUPP;
	if (memcmp(magic, BINLOG_MAGIC, BINLOG_MAGIC_LENGTH) != 0)
		return -EINVAL;
	reader->position = BINLOG_MAGIC_LENGTH;
	return 0;
}

int binlog_reader_next(struct binlog_reader *reader, struct binlog_event *ret_event)
{
	int r = reader->position ? 0 : binlog_reader_start(reader);
	const uint8_t *header;
	uint32_t size;
	size_t length;

	if (r || reader->size - reader->position < BINLOG_HEADER)
		return r;
	r = binlog_reader_peek(reader, BINLOG_HEADER, &header);
	if (r)
		return r;
	size = binlog_u32(header + 9);
	if (size < BINLOG_HEADER || size > reader->size - reader->position)
		return 0;
	length = MIN(size - BINLOG_HEADER, BINLOG_BODY_MAX);
	r = binlog_reader_peek(reader, BINLOG_HEADER + length, &header);
	if (r)
		return r;
	if (header[4] == BINLOG_MARIADB_START_ENCRYPTION)
		return -EOPNOTSUPP;
	*ret_event = (struct binlog_event){.position = reader->position,
					   .time = binlog_u32(header),
					   .type = header[4],
					   .server = binlog_u32(header + 5),
					   .body = header + BINLOG_HEADER,
					   .length = length};
	reader->position += size;
	return 1;
}

void binlog_reader_skip_to(struct binlog_reader *reader, uint64_t offset)
{
	reader->position = MAX(reader->position, MIN(offset, reader->size));
}

void binlog_reader_release(struct binlog_reader *reader)
{
	free(reader->buffer);
	*reader = BINLOG_READER_INIT(-1);
}

bool binlog_query_parse(const struct binlog_event *event, struct binlog_query *ret_query)
{
	const uint8_t *body = event->body;
	size_t database, text;

	if (event->type != BINLOG_QUERY || event->length < BINLOG_QUERY_FIXED)
		return false;
	database = BINLOG_QUERY_FIXED + (size_t)(body[11] | body[12] << 8);
	text = database + body[8] + 1;
	if (text > event->length)
		return false;
	*ret_query = (struct binlog_query){.database = (const char *)body + database,
					   .database_length = body[8],
					   .text = (const char *)body + text,
					   .text_length = event->length - text};
	return true;
}

bool binlog_query_starts_with(const struct binlog_event *event, const char *prefix)
{
	const size_t length = strlen(prefix);
	struct binlog_query query;

	return binlog_query_parse(event, &query) && query.text_length >= length &&
	       !memcmp(query.text, prefix, length);
}

/* Skips white space and plain comments. Comments that the server executes are not skipped. */
static void binlog_query_skip_space(struct binlog_query *query)
{
	while (query->text_length) {
		const char *text = query->text, *end = NULL;
		size_t skipped = 1;

		if (query->text_length > 3 && !memcmp(text, "/*", 2) && text[2] != '!' &&
		    text[3] != '!')
			end = memmem(text + 2, query->text_length - 2, "*/", 2);
		if (end)
			skipped = (size_t)(end + 2 - text);
		else if (!isspace((unsigned char)*text))
			return;
		query->text += skipped;
		query->text_length -= skipped;
	}
}

static bool binlog_query_take(struct binlog_query *query, const char *keyword)
{
	const size_t length = strlen(keyword);

	binlog_query_skip_space(query);
	if (query->text_length < length || strncasecmp(query->text, keyword, length))
		return false;
	query->text += length;
	query->text_length -= length;
	return true;
}

/*
 * Returns whether the server itself generated this TRUNCATE. A restart empties a MEMORY table, and
 * the server logs that when a client first opens it.
 */
static bool binlog_query_is_implicit(const struct binlog_query *query)
{
	static const char *const comments[] = {
		" /* generated by server for memory table after a restart */",
		" /* generated by server, implicitly emptying in-memory table */"};

	for (size_t i = 0; i < ARRAY_SIZE(comments); i++)
		if (memmem(query->text, query->text_length, comments[i], strlen(comments[i])))
			return true;
	return false;
}

bool binlog_query_is_maintenance(const struct binlog_event *event)
{
	struct binlog_query query;

	if (!binlog_query_parse(event, &query))
		return false;
	/* MariaDB's ANALYZE UPDATE and ANALYZE DELETE execute the statement. */
	if (binlog_query_take(&query, "ANALYZE") || binlog_query_take(&query, "OPTIMIZE"))
		return binlog_query_take(&query, "TABLE");
	if (binlog_query_take(&query, "TRUNCATE"))
		return binlog_query_is_implicit(&query);
	return binlog_query_take(&query, "FLUSH");
}
