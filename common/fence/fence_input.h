/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The input of a fence agent: NAME=VALUE pairs from standard input or the command line.
 *
 * In names, - and _ are equivalent and stored as _. If a name is repeated, the last value wins.
 * Values may be secrets, so their memory is excluded from core dumps and wiped on release, and
 * secret arguments are overwritten to hide them from ps(1).
 *
 * Source: Fence Agent API, "Input from stdin" and "Input from command line".
 */
#pragma once

#include <string.h>

#include "base/attr.h"

struct agent;
struct deadline;
struct fault;

#define FENCE_INPUT_MAX 65536 /* total size of all pairs, in bytes */

struct fence_input {
	char *pairs; /* owned; a sequence of NAME NUL VALUE NUL */
	size_t length;
	int malformed_lineno; /* number of the first line that is not NAME=VALUE, or 0 */
};

#define FENCE_INPUT_INIT ((struct fence_input){.pairs = NULL})

static inline const char *skip_packed_strings(const char *item, int count)
{
	while (count--)
		item += strlen(item) + 1;
	return item;
}

/* Iterates over a sequence of NUL-terminated strings, or over every `step`-th of them. */
#define FOR_EACH_PACKED_STRING(item, bytes, size, step)                                            \
	for (const char *(item) = (bytes); (item) && (item) < (bytes) + (size);                    \
	     (item) = skip_packed_strings(item, step))

/*
 * Adds a pair; `length` is that of the value. Returns 0, -EINVAL (empty or overlong name) or
 * -E2BIG.
 */
int fence_input_add(struct fence_input *input, const char *name, const char *value, size_t length);

/*
 * Adds one pair per line of text. Skips comments and empty lines, and strips surrounding whitespace
 * and one pair of double quotes around the value. Notes the first malformed line in input->malformed_lineno.
 * Returns 0 or -E2BIG.
 */
int fence_input_parse(struct fence_input *input, const char *text, size_t length);

/*
 * Reads fd to EOF, decodes the text (base/encoding.h) and parses it. Returns 0, or -errno with the
 * fault set.
 */
int fence_input_read(struct fence_input *input, int fd, const struct deadline *deadline,
		     struct fault *fault);

/*
 * Parses command-line options according to the agent's parameters: -o off, --plug=web1, --plug
 * web1, and flags. --help and --version are stored as pairs too. Returns 0, or -EINVAL with the
 * fault set.
 */
int fence_input_parse_args(struct fence_input *input, const struct agent *agent, int argc,
			   char **argv, struct fault *fault);

/* A param_lookup_fn (ocf/params.h). Returns the value, or NULL; always NULL if name contains "-". */
const char *fence_input_get(const char *name, const void *input);

/*
 * Returns the n-th unknown name in the input, counted from 0, or NULL. Known names are the agent's
 * parameters and those that Pacemaker or the Fence Agent API add, such as "nodename".
 */
const char *fence_input_find_unknown(const struct fence_input *input, const struct agent *agent,
				     size_t n);

void fence_input_release(struct fence_input *input);

#define AUTO_FENCE_INPUT CLEANUP(fence_input_release)
