/* SPDX-License-Identifier: BSD-3-Clause */
/* Parses space-separated KEY=VALUE fields in a fixed order. */
#pragma once

/*
 * Consumes the next field and returns its value. Returns NULL if the field does not start with
 * `key`.
 */
char *fields_take(char **text, const char *key);

/* Consumes a numeric field. Returns -EINVAL for a different key or an invalid number. */
int fields_take_number(char **text, const char *key, long long min, long long max,
		       long long *ret_number);
