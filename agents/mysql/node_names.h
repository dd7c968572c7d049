/* SPDX-License-Identifier: BSD-3-Clause */
/* A list of cluster node names. */
#pragma once

#include <stddef.h>

#include "base/buf.h"

#define NODE_NAMES_MAX 16
#define NODE_NAME_MAX 64 /* bytes, with the NUL */

struct node_names {
	char names[NODE_NAMES_MAX][NODE_NAME_MAX];
	size_t count;
};

bool node_name_is_valid(const char *name);

/* Returns 0, -EINVAL for an invalid name, -E2BIG or -EEXIST. */
int node_names_add(struct node_names *nodes, const char *name);
bool node_names_has(const struct node_names *nodes, const char *name);
void node_names_remove(struct node_names *nodes, const char *name);

/* Appends the names, separated by commas. */
void node_names_print(const struct node_names *nodes, struct buf *text);

/* Parses comma-separated names, replacing the list. Returns 0, -EINVAL or -ENOMEM. */
int node_names_parse(struct node_names *nodes, const char *text);

/* Return whether `nodes` contains every name in `part`, and whether `a` and `b` are equal as sets. */
bool node_names_has_all(const struct node_names *nodes, const struct node_names *part);
/* Returns the first name in `part` that `nodes` lacks, or NULL. */
const char *node_names_first_missing(const struct node_names *nodes, const struct node_names *part);
bool node_names_equal(const struct node_names *a, const struct node_names *b);
