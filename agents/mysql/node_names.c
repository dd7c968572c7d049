// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/node_names.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

bool node_name_is_valid(const char *name)
{
	for (const char *c = name; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr("._-", *c))
			return false;
	return *name && strlen(name) < NODE_NAME_MAX;
}

static size_t node_names_index(const struct node_names *nodes, const char *name)
{
	size_t i = 0;

	while (i < nodes->count && strcmp(nodes->names[i], name))
		i++;
	return i;
}

bool node_names_has(const struct node_names *nodes, const char *name)
{
	return node_names_index(nodes, name) < nodes->count;
}

int node_names_add(struct node_names *nodes, const char *name)
{
	if (!node_name_is_valid(name))
		return -EINVAL;
	if (node_names_has(nodes, name))
		return -EEXIST;
	if (nodes->count == NODE_NAMES_MAX)
		return -E2BIG;
	memcpy(nodes->names[nodes->count++], name, strlen(name) + 1);
	return 0;
}

void node_names_remove(struct node_names *nodes, const char *name)
{
	const size_t i = node_names_index(nodes, name);

	if (i == nodes->count)
		return;
	nodes->count--;
	memmove(nodes->names[i], nodes->names[i + 1], (nodes->count - i) * sizeof(nodes->names[0]));
}

int node_names_parse(struct node_names *nodes, const char *text)
{
	AUTO_FREE char *copy = strdup(text);

	nodes->count = 0;
	for (char *rest = *text ? copy : NULL; rest;)
		if (node_names_add(nodes, strsep(&rest, ",")))
			return -EINVAL;
	return copy ? 0 : -ENOMEM;
}

void node_names_print(const struct node_names *nodes, struct buf *text)
{
	for (size_t i = 0; i < nodes->count; i++)
		buf_addf(text, "%s%s", i ? "," : "", nodes->names[i]);
}

const char *node_names_first_missing(const struct node_names *nodes, const struct node_names *part)
{
	for (size_t i = 0; i < part->count; i++)
		if (!node_names_has(nodes, part->names[i]))
			return part->names[i];
	return NULL;
}

bool node_names_has_all(const struct node_names *nodes, const struct node_names *part)
{
	return !node_names_first_missing(nodes, part);
}

bool node_names_equal(const struct node_names *a, const struct node_names *b)
{
	return a->count == b->count && node_names_has_all(a, b);
}
