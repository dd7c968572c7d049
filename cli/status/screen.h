/* SPDX-License-Identifier: BSD-3-Clause */
/* The summary of a cluster (summary.h) as a table, wrapped at 80 columns. */
#pragma once

#include <jansson.h>

struct buf;

/*
 * Appends the table to the text, and repeats no message that the text already contains. In an incident whose whole text
 * would not fit on one screen, the table is compact. With colours, problems are printed in red.
 */
void screen_print(const json_t *summary, bool use_colours, bool is_incident, struct buf *text);
