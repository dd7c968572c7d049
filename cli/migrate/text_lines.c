// SPDX-License-Identifier: BSD-3-Clause

#include "cli/migrate/text_lines.h"

#include <string.h>

#include "cli/memory.h"

/* Appends one physical line. Returns whether the next one continues it. */
static bool append_physical_line(struct text_lines *lines)
{
	const char *line = lines->rest;
	const size_t length = strcspn(line, "\n");
	size_t end = strcspn(line, "\n#");
	bool continues;

	while (end && strchr(" \t\r", line[end - 1]))
		end--;
	continues = end && line[end - 1] == '\\';
	buf_add(&lines->line, line, end - continues);
	buf_adds(&lines->line, " ");
	lines->rest = line + length + (line[length] == '\n');
	lines->next++;
	return continues && *lines->rest;
}

bool text_lines_next(struct text_lines *lines)
{
	while (*lines->rest) {
		char *rest, *word;

		buf_clear(&lines->line);
		lines->number = lines->next;
		lines->count = 0;
		while (append_physical_line(lines))
			;
		rest = checked_text(&lines->line);
		while (lines->count < TEXT_WORDS_MAX && (word = strsep(&rest, " \t\r")))
			if (*word)
				lines->words[lines->count++] = word;
		lines->words[lines->count] = NULL;
		if (lines->count)
			return true;
	}
	return false;
}

void text_lines_release(struct text_lines *lines)
{
	buf_release(&lines->line);
}
