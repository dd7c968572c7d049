/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A result set copied from the client library, accessed by row number and column name.
 *
 * SQL NULL is a NULL pointer. Values are truncated at the first NUL byte, which does not occur in
 * those that the agent reads.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/attr.h"

#define ROWS_CELLS_MAX 65536U
#define ROWS_BYTES_MAX (16U << 20)

struct rows {
	char **cells; /* owned, including the strings; the first row holds the column names */
	size_t columns, filled, bytes;
};

#define ROWS_INIT ((struct rows){.cells = NULL})

/* Resets the result. Add the column names next, then the cells by row. Returns 0 or -EINVAL. */
int rows_begin(struct rows *rows, size_t columns);

/* Appends a copy of one cell. Returns 0, -ENOMEM or -E2BIG. */
int rows_add(struct rows *rows, const char *text, size_t length);
void rows_release(struct rows *rows);

size_t rows_count(const struct rows *rows); /* excluding the column names */

/* Returns a cell, or NULL if it is SQL NULL or missing. Column names are case-insensitive. */
const char *rows_get(const struct rows *rows, size_t row, const char *column);

/* Returns a cell as an integer, or `fallback` if it is missing or not an integer. */
long long rows_number(const struct rows *rows, size_t row, const char *column, long long fallback);

/* Returns whether a cell is "Yes", "ON" or "1". */
bool rows_true(const struct rows *rows, size_t row, const char *column);

#define AUTO_ROWS CLEANUP(rows_release)
