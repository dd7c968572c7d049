/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * keepalived's preprocessor: definitions ($NAME=TEXT), references ($NAME, ${NAME}), conditions
 * (@HOST TEXT) and repetitions (~SEQ, ~LST).
 *
 * All strings are owned by the intent. Unless noted otherwise, functions return 0, -EINVAL with the
 * fault set, or -ENOMEM.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "balancer/reading.h"

struct buf;

struct ka_definition {
	const char *name;
	const char *value; /* may contain several lines */
	bool open;	   /* its last line ended with a backslash */
};

struct ka_definitions {
	struct ka_definition *items;
	size_t count;
	const char *host; /* short host name, which @ conditions are compared with */
	bool judged;	  /* the one-time warning about @ conditions has been issued */
};

/* Initializes the list with keepalived's predefined names. */
int ka_define_init(const struct reading *at, struct ka_definitions *ret_definitions);

/* Defines `name`, replacing any previous value. */
int ka_define_set(const struct reading *at, struct ka_definitions *definitions, const char *name,
		  const char *value);

/* Consumes a line that starts or continues a definition. Returns 1 if it did, otherwise 0. */
int ka_define_line(const struct reading *at, struct ka_definitions *definitions, const char *line,
		   bool continues);

/* Evaluates the leading @ condition and skips it. Sets *line to NULL if it is false. */
void ka_define_judge(const struct reading *at, struct ka_definitions *definitions,
		     const char **line);

/* Expands the references in `line` into `ret_line`. Returns 1 if it expanded any, otherwise 0. */
int ka_define_use(const struct reading *at, const struct ka_definitions *definitions,
		  const char *line, struct buf *ret_line);

/* A text that is parsed once for each set of values. */
struct ka_repetition {
	const char *const *names;
	size_t name_count;
	const char *const *values; /* name_count values per iteration */
	size_t times;
	const char *text;
};

/* Parses a ~SEQ or ~LST line. References inside its parentheses must already be expanded. */
int ka_repetition_read(const struct reading *at, const char *line,
		       struct ka_repetition *ret_repetition);
