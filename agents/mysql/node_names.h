/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A list of node names, as Pacemaker and DNS have them.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"

#define NODE_NAMES_MAX 16
#define NODE_NAME_MAX 64 /* bytes, with the NUL */

struct node_names {
	char names[NODE_NAMES_MAX][NODE_NAME_MAX];
	size_t count;
};

/* Whether these bytes can be the name of a node. */
bool node_name_is_valid(const char *name, size_t length);

/* 0; -EINVAL for what is no name, -E2BIG, -EEXIST. */
int node_names_add(struct node_names *nodes, const char *name);
bool node_names_has(const struct node_names *nodes, const char *name);
void node_names_remove(struct node_names *nodes, const char *name);

/* Appends the names with commas between them. */
void node_names_print(const struct node_names *nodes, struct buf *text);

/* Replaces the list by names between commas. 0 or -EINVAL. */
int node_names_parse(struct node_names *nodes, const char *text, size_t length);

/* Return whether nodes contains every name of part, and whether both contain the same names. */
bool node_names_include(const struct node_names *nodes, const struct node_names *part);
bool node_names_equal(const struct node_names *a, const struct node_names *b);
