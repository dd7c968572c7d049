/* SPDX-License-Identifier: BSD-3-Clause */
/* The summary of a cluster (summary.h) as text, wrapped at 80 columns. */
#pragma once

#include <jansson.h>

struct buf;

/* A list in the summary. Each of its items is one row. */
struct screen_section {
	const char *heading, *json_path, *name_json_key;
	void (*print_item)(const json_t *item, struct buf *text);
	const char *text_json_key; /* without a function, the member to print */
};

extern const struct screen_section screen_sections[]; /* ends with a NULL heading */

/* Appends the text that follows an item's name, not yet wrapped. Returns the buffer's text. */
const char *screen_item_text(const json_t *summary, const struct screen_section *list,
			     const json_t *item, struct buf *text);

/* With colours, problems are printed in red. */
void screen_print(const json_t *summary, bool use_colours, struct buf *text);
