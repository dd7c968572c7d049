// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/node_names.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

bool node_name_is_valid(const char *name, size_t length)
{
	if (!length || length >= NODE_NAME_MAX)
		return false;
	for (size_t i = 0; i < length; i++)
		if (!isalnum((unsigned char)name[i]) && !strchr("._-", name[i]))
			return false;
	return true;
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
	const size_t length = strlen(name);

	if (!node_name_is_valid(name, length))
		return -EINVAL;
	if (node_names_has(nodes, name))
		return -EEXIST;
	if (nodes->count == NODE_NAMES_MAX)
		return -E2BIG;
	memcpy(nodes->names[nodes->count++], name, length + 1);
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

int node_names_parse(struct node_names *nodes, const char *text, size_t length)
{
	nodes->count = 0;
	while (length) {
		const char *comma = memchr(text, ',', length);
		const size_t size = comma ? (size_t)(comma - text) : length;
		char name[NODE_NAME_MAX];

		if (!node_name_is_valid(text, size) || (comma && size + 1 == length))
			return -EINVAL;
		memcpy(name, text, size);
		name[size] = '\0';
		if (node_names_add(nodes, name))
			return -EINVAL;
		text += comma ? size + 1 : size;
		length -= comma ? size + 1 : size;
	}
	return 0;
}

void node_names_print(const struct node_names *nodes, struct buf *text)
{
	for (size_t i = 0; i < nodes->count; i++)
		buf_addf(text, "%s%s", i ? "," : "", nodes->names[i]);
}

bool node_names_include(const struct node_names *nodes, const struct node_names *part)
{
	for (size_t i = 0; i < part->count; i++)
		if (!node_names_has(nodes, part->names[i]))
			return false;
	return true;
}

bool node_names_equal(const struct node_names *a, const struct node_names *b)
{
	return a->count == b->count && node_names_include(a, b);
}
