/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The timeline as JSON, whose keys docs/timeline.md lists, and as a chart: one row per step, with a bar
 * that starts at the previous step.
 */
#pragma once

#include <jansson.h>
#include <stddef.h>

#include "cli/timeline/failovers.h"

/* Appends a description such as "web-ip started on n2". */
void describe_failover_step(const struct event *step, struct buf *text);

/* Appends a heading such as "Dec 20 10:22:04: n1 learned that it had been fenced". */
void describe_interruption(const struct interruption *interruption, struct buf *text);

/* Returns a new object with the failovers from index `first` on. */
json_t *timeline_to_json(const struct events *events, const struct failovers *failovers,
			 size_t first);

/* Appends the last `max_count` failovers as an SVG 1.1 document. Returns 0 or -ENOMEM. */
int chart_draw(const struct failovers *failovers, size_t max_count, struct buf *svg);
