/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Enforces that every line of a keepalived.conf is either carried over or reported.
 *
 * Converters mark the lines whose meaning they have put into the plan. account_sweep() then reports all
 * others, so a keyword that no converter knows cannot be lost silently.
 */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "base/attr.h"

struct plan;

/* Marks a line as carried over. The lines in its block need their own marks. Accepts NULL. */
void account_carry(struct plan *plan, const json_t *line);

/* Marks a line and its entire block as carried over. */
void account_carry_block(struct plan *plan, const json_t *line);

/*
 * Reports a line as "FILE:LINE: message". The lines in its block are then not reported separately.
 */
void account_report(struct plan *plan, const json_t *line, const char *format, ...)
	PRINTF_LIKE(3, 4);

/* Returns whether the line has been marked or reported. */
bool account_is_done(struct plan *plan, const json_t *line);

/*
 * Gives `line` the same outcome as `original`, an identical line in another node's file: it is
 * marked as carried over if the original is, and reported otherwise.
 */
void account_repeat(struct plan *plan, const json_t *line, const json_t *original);

/*
 * Returns a new array of the lines in all blocks with that keyword, which keepalived concatenates, and
 * marks the opening lines.
 */
json_t *account_collect(struct plan *plan, const json_t *parent, const char *keyword);

/* Reports every line that is neither marked nor reported. Prints only keywords, never their values. */
void account_sweep(struct plan *plan, const json_t *lines);
