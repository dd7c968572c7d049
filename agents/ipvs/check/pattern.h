/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Regular expressions for the responses of real servers, in the syntax of Perl (ldirectord) and
 * PCRE (keepalived).
 *
 * Every match is limited in steps and memory, and one that exceeds a limit fails the check.
 * libpcre2 is loaded when the first pattern is compiled.
 */
#pragma once

#include <stddef.h>

#include "base/attr.h"

struct fault;
struct pattern;

/* Compiles text. Returns 0 and a pattern that the caller owns, or -errno with the fault set. */
int pattern_compile(const char *text, struct fault *fault, struct pattern **ret_pattern);
void pattern_release(struct pattern **pattern);

/* Returns 1 for a match, 0 for none, or -E2BIG if a limit was exceeded. */
int pattern_match(const struct pattern *pattern, const char *bytes, size_t length);

#define AUTO_PATTERN CLEANUP(pattern_release)
