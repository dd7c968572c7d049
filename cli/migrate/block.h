/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The parsed lines of a keepalived.conf, as a tree. All accessors accept NULL.
 *
 * Every line must be either carried over or reported. Converters mark the lines whose meaning they
 * have put into the plan. report_unconverted_lines() then reports all others, so a keyword that no converter
 * knows cannot be lost silently.
 */
#pragma once

#include <jansson.h>

#include "cli/migrate/plan.h"

struct lb_config;
struct keepalived_lines;

/* Returns a new array of the top-level lines. `pool` provides temporary memory. */
json_t *block_build_tree(struct lb_config *pool, const struct keepalived_lines *lines);

/* Returns a word of the line, or "". */
const char *line_word(const json_t *line, size_t index);

/* Like line_word(), with the quoting rules that keepalived applies to lines that name a script. */
const char *script_directive_arg(const json_t *line, size_t index);

bool line_keyword_is(const json_t *line, const char *keywords); /* any of these words */
const char *line_file_position(const json_t *line);		/* "FILE:LINE" */

/* Returns the lines between the line's braces, or NULL. */
const json_t *block_children(const json_t *line);

/* Returns the last line with that keyword and that second word (NULL: any), or NULL. */
const json_t *find_last_line(const json_t *lines, const char *keyword, const char *name);

/* Returns the effective line with that keyword in the parent's block, or NULL. */
const json_t *block_find_line(const json_t *parent, const char *keyword);

/* Returns the value of block_find_line(), or "". */
const char *block_keyword_value(const json_t *parent, const char *keyword);

/* Like block_find_line(), for the global_defs blocks among a file's top-level lines. */
const json_t *global_defs_line(const json_t *lines, const char *keyword);

/* Returns the word after an option such as "dev" or "weight", or NULL. */
const char *line_word_after(const json_t *line, const char *word);

/* Returns whether the flag appears after the first word. */
bool line_has_flag(const json_t *line, const char *flag);

/* Returns the priority of a vrrp_instance, or keepalived's default if it is missing or invalid. */
int block_vrrp_priority(const json_t *instance);

/*
 * Returns the line's value, which is in seconds, in milliseconds. Returns the fallback without a line, or after
 * reporting a value outside the range.
 */
long long line_read_duration_ms(struct plan *plan, const json_t *line, double min_s, double max_s,
				long long fallback_ms);

/* Marks a line as carried over. The lines in its block need their own marks. Accepts NULL. */
void mark_line_converted(const json_t *line);

void mark_block_converted(const json_t *line);

/* Reports a line as "FILE:LINE: message". The lines in its block are then not reported separately. */
void line_warn(struct plan *plan, const json_t *line, const char *text);
#define line_warnf(plan, line, ...) line_warn(plan, line, plan_sprintf(plan, __VA_ARGS__))
void report_invalid_value(struct plan *plan, const json_t *line);

bool line_is_converted_or_reported(const json_t *line);

/*
 * Gives `line` the same outcome as `original`, an identical line in another node's file: it is
 * marked as carried over if the original is, and reported otherwise.
 */
void inherit_conversion_mark(struct plan *plan, const json_t *line, const json_t *original);

/*
 * Returns a new array of the lines in all blocks with that keyword, which keepalived concatenates, and
 * marks the opening lines.
 */
json_t *concat_block_contents(const json_t *parent, const char *keyword);

/* Reports every line that is neither marked nor reported. Prints only keywords, never their values. */
void report_unconverted_lines(struct plan *plan, const json_t *lines);
