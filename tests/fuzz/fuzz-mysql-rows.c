// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes a server's status query results. The input is three consecutive results. Each is a line of
 * column names followed by rows, with tabs between the cells, and ends with an empty line. The cell
 * \N is NULL.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "mysql/server/dialect.h"
#include "mysql/server/sql.h"
#include "mysql/server/status.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

static void read_line(struct rows *rows, char *line)
{
	for (char *cell; (cell = strsep(&line, "\t"));)
		if (rows_add_cell(rows, strcmp(cell, "\\N") ? cell : NULL, strlen(cell)))
			return;
}

static size_t count_columns(const char *line)
{
	size_t columns = 1;

	for (; *line; line++)
		columns += *line == '\t';
	return columns;
}

static void read_result(struct rows *rows, char **text)
{
	bool begun = false;

	for (char *line; *text && (line = strsep(text, "\n"));) {
		if (!*line)
			break;
		if (!begun && rows_reset(rows, count_columns(line)))
			break;
		begun = true;
		read_line(rows, line);
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const struct dialect *const dialects[] = {&dialect_mariadb, &dialect_mysql_9,
							 &dialect_mysql_legacy_plugins};
	AUTO_FREE char *text = strndup((const char *)data, size);
	struct rows results[3] = {ROWS_INIT, ROWS_INIT, ROWS_INIT};
	char *rest = text;

	for (size_t i = 0; text && i < 3; i++)
		read_result(&results[i], &rest);
	for (size_t i = 0; i < 3; i++) {
		AUTO_STATUS struct server_status status = {.lag_s = 0};

		if (status_from_rows(&status, dialects[i], &results[0], &results[1], &results[2]))
			continue;
		demand(gtid_contains(&status.received_gtids, &status.executed_gtids));
		demand(!(status.receiving && status.receiver_connecting));
	}
	for (size_t i = 0; i < 3; i++)
		rows_release(&results[i]);
	return 0;
}
