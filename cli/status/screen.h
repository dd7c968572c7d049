/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The summary of a cluster (summary.h) as text, wrapped at 80 columns.
 */
#pragma once

#include <jansson.h>
#include <stdbool.h>

struct buf;

/* One row, not yet wrapped. It is valid only during the callback. */
struct screen_item {
	const char *list_path; /* the path of its list in the summary */
	const json_t *json;
	const char *name, *text;
};

typedef void screen_visitor(const struct screen_item *row, void *data);

/* Visits the rows of all nodes, resources, failures and notices. */
void screen_each_item(const json_t *summary, screen_visitor *visit, void *data);

/* With colours, problems are printed in red. */
void screen_print(const json_t *summary, bool colours, struct buf *text);
