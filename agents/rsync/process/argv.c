// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/process/argv.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Takes ownership of the word, which is NULL if memory has run out. */
static void argv_take(struct argv *argv, char *word)
{
	char **items = word ? reallocarray(argv->items, argv->count + 2, sizeof(*items)) : NULL;

	if (!items) {
		free(word);
		argv->error = -ENOMEM;
		return;
	}
	argv->items = items;
	items[argv->count++] = word;
	items[argv->count] = NULL;
}

void argv_add_all(struct argv *argv, const char *const *words)
{
	while (*words)
		argv_take(argv, strdup(*words++));
}

void argv_addf(struct argv *argv, const char *format, ...)
{
	char *word = NULL;
	va_list args;

	va_start(args, format);
	if (vasprintf(&word, format, args) < 0)
		word = NULL;
	va_end(args);
	argv_take(argv, word);
}

bool argv_same(const struct argv *a, const struct argv *b)
{
	for (size_t i = 0; i < a->count && i < b->count; i++)
		if (strcmp(a->items[i], b->items[i]))
			return false;
	return a->count == b->count;
}

void argv_release(struct argv *argv)
{
	for (size_t i = 0; i < argv->count; i++)
		free(argv->items[i]);
	free(argv->items);
	*argv = ARGV_INIT;
}
