/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Parses values as ldirectord does: it extracts the part that it expects and ignores the rest.
 * Unlike ldirectord, this parser warns about the ignored part.
 *
 * Functions that return int return 0, -EINVAL with the fault set, or -ENOMEM.
 */
#pragma once

#include <stdbool.h>

#include "balancer/reading.h"

/*
 * Strips the comment and surrounding whitespace, including Unicode spaces, in place. Returns the
 * rest.
 */
char *ld_value_line(char *line);

/* Parses the first number in text. */
int ld_value_number(const struct reading *at, const char *name, const char *text, long min,
		    long max, long *ret_value);

/* Returns the first word and warns about any others. Returns NULL only if memory is exhausted. */
const char *ld_value_word(const struct reading *at, const char *name, const char *text);

/*
 * Extracts the text between the outermost quotes, or all of it if unquoted. Empty text gives NULL.
 */
int ld_value_quoted(const struct reading *at, const char *name, const char *text,
		    const char **ret_value);

int ld_value_boolean(const struct reading *at, const char *name, const char *text, bool *ret_value);

/* Parses a port number or a name from /etc/services, preferring the entry for `protocol`. */
int ld_value_port(const struct reading *at, const char *text, int protocol, uint16_t *ret_port);

/* Parses an address or a name from /etc/hosts. DNS is not used, because parsing must not block. */
int ld_value_address(const struct reading *at, const char *text, int family,
		     struct inet *ret_address);
