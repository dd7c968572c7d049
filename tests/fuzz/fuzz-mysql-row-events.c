// SPDX-License-Identifier: BSD-3-Clause
/* The output of mariadb-binlog, and the keys of a row selection that another node has sent. */

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/encoding.h"
#include "mysql/operations/rollback.h"
#include "mysql/server/row_events.h"

#define EVENT_HEADER_SIZE 19
#define BYTES_PER_LINE 57

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

static void print_range(const char *bound)
{
	static const char start[] = " WHERE TRUE AND `id`>";
	AUTO_RECORD struct record rows = RECORD_INIT;
	AUTO_BUF struct buf sql = BUF_INIT;
	const char *literal;

	demand(!record_set(&rows, "column0", "id") && !record_set(&rows, "after", bound));
	if (row_selection_print_condition(&rows, &sql))
		return;
	demand(!strncmp(sql.data, start, strlen(start)));
	literal = sql.data + strlen(start);
	demand(!literal[strspn(literal, "-X'0123456789abcdef")] && !strstr(literal, "--"));
}

/* Copies each value, so that the sanitizers check its bounds. */
static int visit(const struct row_image *row, void *data)
{
	AUTO_BUF struct buf copy = BUF_INIT;

	demand(row->value_count && strlen(row->database) <= UINT8_MAX &&
	       strlen(row->table) <= UINT8_MAX);
	for (size_t i = 0; i < row->value_count; i++)
		if (row->values[i].bytes)
			buf_add(&copy, row->values[i].bytes, row->values[i].length);
	demand(copy.length <= *(const size_t *)data);
	return 0;
}

static void read_sql(const struct buf *sql)
{
	FILE *file = fmemopen(sql->data, sql->length, "r");
	size_t size = sql->length;

	demand(file);
	demand(row_events_read(file, visit, &size) <= 0);
	(void)fclose(file);
}

/* Mutations rarely survive Base64, so the input is also read as events: a type, a length and a body. */
static void encode_events(const uint8_t *data, size_t size, struct buf *sql)
{
	buf_adds(sql, "BINLOG '\n");
	while (size >= 2 && size - 2 >= data[1]) {
		const size_t length = EVENT_HEADER_SIZE + (size_t)data[1];
		uint8_t event[EVENT_HEADER_SIZE + UINT8_MAX] = {
			[4] = data[0], [9] = (uint8_t)length, [10] = (uint8_t)(length >> 8)};

		memcpy(event + EVENT_HEADER_SIZE, data + 2, data[1]);
		for (size_t at = 0; at < length; at += BYTES_PER_LINE) {
			base64_encode(sql, event + at, MIN(length - at, BYTES_PER_LINE),
				      BASE64_STANDARD);
			buf_adds(sql, "\n");
		}
		size -= 2 + (size_t)data[1];
		data += 2 + data[1];
	}
	buf_adds(sql, "'/*!*/;\n");
}

/* Whatever the keys are, an accepted condition consists of literals only. */
static void print_condition(const char *keys)
{
	static const char start[] = " WHERE (`id`) IN ";
	AUTO_RECORD struct record rows = RECORD_INIT;
	AUTO_BUF struct buf sql = BUF_INIT;
	const char *list;

	demand(!record_set(&rows, "column0", "id") && !record_set(&rows, "keys", keys));
	if (row_selection_print_condition(&rows, &sql))
		return;
	demand(!strncmp(sql.data, start, strlen(start)));
	list = sql.data + strlen(start);
	demand(!list[strspn(list, "(),-X'0123456789abcdef")] && !strstr(list, "--"));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_BUF struct buf text = BUF_INIT, encoded = BUF_INIT;

	buf_add(&text, data, size);
	print_condition(text.data);
	print_range(text.data);
	buf_adds(&text, "\n");
	read_sql(&text);
	encode_events(data, size, &encoded);
	read_sql(&encoded);
	return 0;
}
