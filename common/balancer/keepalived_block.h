/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Table-driven parsing of the blocks and values in keepalived's configuration.
 *
 * keepalived tolerates unknown keywords, invalid values and missing braces. So does this parser,
 * with a warning that gives the position and the value used instead. Input that keepalived also
 * rejects (a keyword without its value), and unsupported features, are errors.
 */
#pragma once

#include "balancer/keepalived_key.h"

/* All block types, NULL-terminated, for keepalived_keywords(). */
extern const struct ka_type *const ka_types[];

/*
 * Parses the block that follows `line`. If the { is missing, the block is empty, unless keywords of
 * this block type follow. Returns 0 or -errno.
 */
int ka_block(struct ka *ka, const struct ka_type *type, const struct ka_line *line);

/* Like ka_block(), for the top level of the file. */
int ka_file(struct ka *ka, const struct ka_type *type);

/* Returns the next line of a block that lists values, or NULL at its end. */
const struct ka_line *ka_next_value(struct ka *ka);

/* Handlers that skip a keyword that has no effect: ka_ignore with a warning, ka_pass silently. */
ka_read ka_ignore, ka_pass;

/* Returns the line's single value, or NULL with the fault set if it is missing. */
const char *ka_value(struct ka *ka, const struct ka_line *line);

/* Like ka_value(), but a missing value is only a warning, as in keepalived. */
const char *ka_text(struct ka *ka, const struct ka_key *key, const struct ka_line *line);

/*
 * These parse values as keepalived does. For an invalid value they add a warning, leave the result
 * unchanged and return false.
 */
bool ka_number(struct ka *ka, const struct ka_key *key, const char *text, long long min,
	       long long max, long long *ret_number);

/* Converts fractional seconds to milliseconds, capped at one day. */
bool ka_duration(struct ka *ka, const struct ka_key *key, const char *text, long long min,
		 long long *ret_milliseconds);

/* Accepts true, on, yes or no value as true, and false, off or no as false. */
bool ka_boolean(struct ka *ka, const struct ka_key *key, const struct ka_line *line,
		bool *ret_value);

/* Parses an address, ignoring any prefix length or range. Adds no warning. */
bool ka_address(const char *text, struct inet *ret_address);

/* Parses a port number or service name. A NULL text gives 0. */
bool ka_port(struct ka *ka, const char *text, uint16_t *ret_port);

/*
 * Splits text into words, with quotes and backslash escapes as in C. Returns a NULL-terminated
 * array, or NULL if memory is exhausted.
 */
const char *const *ka_words(struct ka *ka, const char *text);

/*
 * Parses the program after the keyword and the optional user after that. If keepalived would not
 * run the program, adds a warning and leaves *ret_command NULL. Returns 0 or -errno.
 */
int ka_program(struct ka *ka, const struct ka_line *line, const char *const **ret_command,
	       const char **ret_user);
