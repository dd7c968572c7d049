// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/row_events.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/encoding.h"

#define EVENT_HEADER_SIZE 19
#define EVENT_TYPE_OFFSET 4
#define EVENT_SIZE_OFFSET 9
#define EVENT_CHECKSUM_SIZE 4
#define TABLE_ID_SIZE 6
#define TABLE_FLAGS_SIZE 2
#define TABLE_COLUMNS_MAX 8192 /* including hidden ones */
#define BASE64_LINE_BYTES_MAX 64

enum event_type {
	EVENT_FORMAT_DESCRIPTION = 15,
	EVENT_TABLE_MAP = 19,
	EVENT_WRITE_ROWS = 23,
	EVENT_UPDATE_ROWS = 24,
	EVENT_DELETE_ROWS = 25,
};

enum column_type {
	COLUMN_TINY = 1,
	COLUMN_SHORT = 2,
	COLUMN_LONG = 3,
	COLUMN_FLOAT = 4,
	COLUMN_DOUBLE = 5,
	COLUMN_TIMESTAMP = 7,
	COLUMN_LONGLONG = 8,
	COLUMN_INT24 = 9,
	COLUMN_DATE = 10,
	COLUMN_TIME = 11,
	COLUMN_DATETIME = 12,
	COLUMN_YEAR = 13,
	COLUMN_VARCHAR = 15,
	COLUMN_BIT = 16,
	COLUMN_TIMESTAMP2 = 17,
	COLUMN_DATETIME2 = 18,
	COLUMN_TIME2 = 19,
	COLUMN_BLOB_COMPRESSED = 140,
	COLUMN_VARCHAR_COMPRESSED = 141,
	COLUMN_DECIMAL = 246,
	COLUMN_ENUM = 247,
	COLUMN_SET = 248,
	COLUMN_BLOB = 252,
	COLUMN_STRING = 254,
	COLUMN_GEOMETRY = 255,
};

/* The unread part of an event. After a read beyond its end, `overrun` is set and numbers are 0. */
struct cursor {
	const uint8_t *next;
	size_t left;
	bool overrun;
};

/* A value has either a fixed size, or follows its length, which takes `length_size` bytes. */
struct column_layout {
	size_t fixed_size, length_size;
};

struct table_map {
	uint64_t id;
	char database[UINT8_MAX + 1], name[UINT8_MAX + 1];
	size_t column_count;
	struct column_layout *columns; /* owned, like `values` */
	struct row_value *values;
};

struct row_reader {
	int (*visit)(const struct row_image *row, void *data);
	void *data;
	bool has_checksums;
	struct table_map *tables; /* owned; those of the current BINLOG statement */
	size_t table_count;
	struct buf event; /* decoded so far */
};

static const uint8_t *take_bytes(struct cursor *c, size_t count)
{
	const uint8_t *bytes = c->next;

	if (c->overrun || count > c->left) {
		c->overrun = true;
		return NULL;
	}
	c->next += count;
	c->left -= count;
	return bytes;
}

/* Reads a little-endian number of up to 8 bytes. */
static uint64_t take_number(struct cursor *c, size_t size)
{
	const uint8_t *bytes = take_bytes(c, size);
	uint64_t number = 0;

	while (bytes && size)
		number = number << 8 | bytes[--size];
	return number;
}

/* A number above 250 follows a byte that gives its size: 252 for two bytes, 253 for three. */
static size_t take_packed_number(struct cursor *c)
{
	const size_t first = take_number(c, 1);

	c->overrun |= first == 251 || first > 253;
	return first < 251 ? first : take_number(c, first - 250);
}

static void take_name(struct cursor *c, char name[UINT8_MAX + 1])
{
	const size_t length = take_number(c, 1);
	const uint8_t *bytes = take_bytes(c, length + 1);

	if (bytes)
		memcpy(name, bytes, length);
}

static bool bit_is_set(const uint8_t *bitmap, size_t bit)
{
	return bitmap[bit / 8] >> bit % 8 & 1;
}

/* Table maps ----------------------------------------------------------------------------------- */

/* Nine digits take four bytes. */
static size_t decimal_digits_size(size_t digits)
{
	return digits / 9 * 4 + (digits % 9 + 1) / 2;
}

/* CHAR, BINARY, ENUM and SET: the real type, with two inverted bits of the length, then the rest of it. */
static struct column_layout take_string_layout(struct cursor *metadata)
{
	const size_t type = take_number(metadata, 1), size = take_number(metadata, 1);

	if (type == COLUMN_ENUM || type == COLUMN_SET)
		return (struct column_layout){.fixed_size = size};
	return (struct column_layout){.length_size = (type & 0x30) == 0x30 ? 1 : 2};
}

/* Returns a layout of zeros for an unknown type. */
static struct column_layout take_layout(uint8_t type, struct cursor *metadata)
{
	static const uint8_t sizes[UINT8_MAX + 1] = {
		[COLUMN_TINY] = 1,     [COLUMN_SHORT] = 2,	[COLUMN_INT24] = 3,
		[COLUMN_LONG] = 4,     [COLUMN_LONGLONG] = 8,	[COLUMN_YEAR] = 1,
		[COLUMN_DATE] = 3,     [COLUMN_TIME] = 3,	[COLUMN_TIMESTAMP] = 4,
		[COLUMN_DATETIME] = 8, [COLUMN_TIMESTAMP2] = 4, [COLUMN_DATETIME2] = 5,
		[COLUMN_TIME2] = 3};
	struct column_layout layout = {.fixed_size = sizes[type]};
	size_t first, second;

	switch (type) {
	case COLUMN_FLOAT:
	case COLUMN_DOUBLE:
		layout.fixed_size = take_number(metadata, 1);
		break;
	case COLUMN_TIMESTAMP2:
	case COLUMN_DATETIME2:
	case COLUMN_TIME2: /* the digits of the fraction */
		layout.fixed_size += (take_number(metadata, 1) + 1) / 2;
		break;
	case COLUMN_BIT: /* the remaining bits, and the whole bytes */
		first = take_number(metadata, 1);
		layout.fixed_size = take_number(metadata, 1) + (first > 0);
		break;
	case COLUMN_DECIMAL: /* the precision and the scale */
		first = take_number(metadata, 1);
		second = take_number(metadata, 1);
		if (second <= first)
			layout.fixed_size =
				decimal_digits_size(first - second) + decimal_digits_size(second);
		break;
	case COLUMN_VARCHAR:
	case COLUMN_VARCHAR_COMPRESSED:
		layout.length_size = take_number(metadata, 2) > UINT8_MAX ? 2 : 1;
		break;
	case COLUMN_BLOB:
	case COLUMN_BLOB_COMPRESSED:
	case COLUMN_GEOMETRY:
		first = take_number(metadata, 1);
		layout.length_size = first <= sizeof(uint32_t) ? first : 0;
		break;
	case COLUMN_STRING:
		return take_string_layout(metadata);
	}
	return layout;
}

static int read_table_map(struct row_reader *reader, struct cursor *c)
{
	struct table_map *table = ARRAY_APPEND(reader->tables, reader->table_count);
	struct cursor metadata = {.overrun = false};
	const uint8_t *types;

	if (!table)
		return -ENOMEM;
	table->id = take_number(c, TABLE_ID_SIZE);
	(void)take_bytes(c, TABLE_FLAGS_SIZE);
	take_name(c, table->database);
	take_name(c, table->name);
	table->column_count = take_packed_number(c);
	types = take_bytes(c, table->column_count);
	metadata.left = take_packed_number(c);
	metadata.next = take_bytes(c, metadata.left);
	if (c->overrun || !table->column_count || table->column_count > TABLE_COLUMNS_MAX)
		return -EINVAL;
	table->columns = calloc(table->column_count, sizeof(*table->columns));
	table->values = calloc(table->column_count, sizeof(*table->values));
	if (!table->columns || !table->values)
		return -ENOMEM;
	for (size_t i = 0; i < table->column_count; i++) {
		table->columns[i] = take_layout(types[i], &metadata);
		if (!table->columns[i].fixed_size && !table->columns[i].length_size)
			return -EINVAL;
	}
	return metadata.overrun || metadata.left ? -EINVAL : 0;
}

static void forget_tables(struct row_reader *reader)
{
	for (size_t i = 0; i < reader->table_count; i++) {
		free(reader->tables[i].columns);
		free(reader->tables[i].values);
	}
	reader->table_count = 0;
}

/* Rows ----------------------------------------------------------------------------------------- */

/* Reads a bitmap of the logged columns. Returns 0, -ENODATA unless all are, or -EINVAL. */
static int take_full_bitmap(struct cursor *c, size_t column_count)
{
	const uint8_t *bitmap = take_bytes(c, (column_count + 7) / 8);

	for (size_t i = 0; bitmap && i < column_count; i++)
		if (!bit_is_set(bitmap, i))
			return -ENODATA;
	return bitmap ? 0 : -EINVAL;
}

/* Reads one image into table->values. Returns 0 or -EINVAL. */
static int take_image(struct cursor *c, const struct table_map *table)
{
	const uint8_t *nulls = take_bytes(c, (table->column_count + 7) / 8);

	for (size_t i = 0; nulls && i < table->column_count; i++) {
		const struct column_layout *layout = &table->columns[i];
		struct row_value *value = &table->values[i];

		*value = (struct row_value){.bytes = NULL};
		if (bit_is_set(nulls, i))
			continue;
		value->length = layout->fixed_size + take_number(c, layout->length_size);
		value->bytes = take_bytes(c, value->length);
	}
	return c->overrun ? -EINVAL : 0;
}

static int read_rows(struct row_reader *reader, struct cursor *c, enum row_change change)
{
	const uint64_t id = take_number(c, TABLE_ID_SIZE);
	const struct table_map *table = NULL;
	int r;

	for (size_t i = 0; i < reader->table_count; i++)
		if (reader->tables[i].id == id)
			table = &reader->tables[i];
	(void)take_bytes(c, TABLE_FLAGS_SIZE);
	if (!table || take_packed_number(c) != table->column_count)
		return -EINVAL;
	r = take_full_bitmap(c, table->column_count);
	if (!r && change == ROW_UPDATED)
		r = take_full_bitmap(c, table->column_count);
	while (!r && c->left) {
		const struct row_image row = {table->database, table->name, change, table->values,
					      table->column_count};

		r = take_image(c, table);
		if (!r)
			r = reader->visit(&row, reader->data);
	}
	return r;
}

/* Events --------------------------------------------------------------------------------------- */

static int read_event(struct row_reader *reader, const uint8_t *event, size_t size)
{
	struct cursor body = {event + EVENT_HEADER_SIZE, size - EVENT_HEADER_SIZE, false};

	if (body.left <= EVENT_CHECKSUM_SIZE)
		return -EINVAL;
	/* This event always ends with the algorithm and the space for a checksum. */
	if (event[EVENT_TYPE_OFFSET] == EVENT_FORMAT_DESCRIPTION) {
		reader->has_checksums = event[size - EVENT_CHECKSUM_SIZE - 1] == 1;
		return 0;
	}
	if (reader->has_checksums)
		body.left -= EVENT_CHECKSUM_SIZE;
	switch (event[EVENT_TYPE_OFFSET]) {
	case EVENT_TABLE_MAP:
		return read_table_map(reader, &body);
	case EVENT_WRITE_ROWS:
		return read_rows(reader, &body, ROW_INSERTED);
	case EVENT_UPDATE_ROWS:
		return read_rows(reader, &body, ROW_UPDATED);
	case EVENT_DELETE_ROWS:
		return read_rows(reader, &body, ROW_DELETED);
	default:
		return -EINVAL;
	}
}

/* Each event starts on a new line. */
static int read_base64_line(struct row_reader *reader, const char *line)
{
	struct buf *event = &reader->event;
	uint8_t bytes[BASE64_LINE_BYTES_MAX];
	const size_t count = base64_decode(line, bytes, sizeof(bytes));
	struct cursor header;
	uint64_t size;
	int r;

	buf_add(event, bytes, count);
	if (buf_error(event))
		return -ENOMEM;
	if (!count || event->length < EVENT_HEADER_SIZE)
		return -EINVAL;
	header = (struct cursor){(const uint8_t *)event->data, event->length, false};
	(void)take_bytes(&header, EVENT_SIZE_OFFSET);
	size = take_number(&header, sizeof(uint32_t));
	if (event->length != size)
		return event->length < size ? 0 : -EINVAL;
	r = read_event(reader, (const uint8_t *)event->data, event->length);
	buf_clear(event);
	return r;
}

int row_events_read(FILE *sql, int (*visit)(const struct row_image *row, void *data), void *data)
{
	struct row_reader reader = {.visit = visit, .data = data, .event = BUF_INIT};
	AUTO_FREE char *line = NULL;
	bool in_statement = false;
	size_t capacity = 0;
	int r = 0;

	while (!r && getline(&line, &capacity, sql) > 0) {
		line[strcspn(line, "\n")] = '\0';
		if (!in_statement) {
			in_statement = !strcmp(line, "BINLOG '");
			/* An event above 1 GiB is passed in variables. */
			if (!in_statement && !strncmp(line, "BINLOG ", strlen("BINLOG ")))
				r = -EINVAL;
		} else if (*line == '\'') {
			in_statement = false;
			forget_tables(&reader);
			r = reader.event.length ? -EINVAL : 0;
		} else {
			r = read_base64_line(&reader, line);
		}
	}
	forget_tables(&reader);
	free(reader.tables);
	buf_release(&reader.event);
	if (!r && !feof(sql))
		return -EIO;
	return !r && in_statement ? -EINVAL : r;
}
