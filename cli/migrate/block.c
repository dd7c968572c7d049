// SPDX-License-Identifier: BSD-3-Clause

#include "cli/migrate/block.h"

#include <string.h>

#include "base/num.h"

#define BLOCK_PRIORITY 100

static const char *block_item(const json_t *line, const char *list, size_t index)
{
	const char *word = json_string_value(json_array_get(json_object_get(line, list), index));

	return word ? word : "";
}

const char *block_word(const json_t *line, size_t index)
{
	return block_item(line, "words", index);
}

const char *block_argument(const json_t *line, size_t index)
{
	return block_item(line, "arguments", index);
}

bool block_is(const json_t *line, const char *keyword)
{
	return !strcmp(block_word(line, 0), keyword);
}

struct plan_place block_place(const json_t *line)
{
	const char *file = json_string_value(json_object_get(line, "file"));

	return (struct plan_place){file ? file : "",
				   (int)json_integer_value(json_object_get(line, "line"))};
}

const json_t *block_lines(const json_t *line)
{
	return json_object_get(line, "block");
}

const json_t *block_find(const json_t *lines, const char *keyword, const char *name)
{
	const json_t *found = NULL;

	BLOCK_EACH(line, lines)
		if (block_is(line, keyword) && (!name || !strcmp(block_word(line, 1), name)))
			found = line;
	return found;
}

const json_t *block_setting(const json_t *parent, const char *keyword)
{
	return block_find(block_lines(parent), keyword, NULL);
}

int block_priority(const json_t *instance)
{
	long long priority = BLOCK_PRIORITY;

	(void)num_parse(block_word(block_setting(instance, "priority"), 1), 1, 255, &priority);
	return (int)priority;
}

const char *block_after(const json_t *line, const char *word)
{
	const size_t count = json_array_size(json_object_get(line, "words"));

	for (size_t i = 0; i + 1 < count; i++)
		if (!strcmp(block_word(line, i), word))
			return block_word(line, i + 1);
	return NULL;
}

bool block_has(const json_t *line, const char *flag)
{
	for (size_t i = 1; *block_word(line, i); i++)
		if (!strcmp(block_word(line, i), flag))
			return true;
	return false;
}
