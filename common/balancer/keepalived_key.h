/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The grammar of keepalived's configuration: block types and their keyword tables.
 */
#pragma once

#include "balancer/keepalived_lines.h"
#include "balancer/keyword.h"

struct ka;
struct ka_key;

typedef int ka_read(struct ka *ka, const struct ka_key *key, const struct ka_line *line);

struct ka_key {
	const char *name;
	ka_read *read;
	size_t offset;	      /* offset of the field that read() sets, if it needs one */
	const char *standard; /* description of the default, or NULL */
	const char *note;     /* for a keyword without effect: the reason; otherwise NULL */
	long long number;     /* extra argument, if read() needs one */
};

/* A kind of block, with its keywords. */
struct ka_type {
	const char *name;		  /* NULL: the top level of the file */
	const struct ka_key *const *keys; /* NULL-terminated; each table ends with an empty row */
};

/* A block that is being parsed, linked to the block that encloses it. */
struct ka_level {
	const struct ka_type *type;
	const struct ka_level *above;
};
