// SPDX-License-Identifier: BSD-3-Clause

#include "cli/migrate/text_lines.h"

#include <string.h>

#include "command/memory.h"

/* Appends one physical line. Returns whether the next one continues it. */
static bool append_physical_line(struct line_tokenizer *lines)
{
	const char *line = lines->unread_text;
	const size_t length = strcspn(line, "\n");
	size_t end = strcspn(line, "\n#");
	bool continues;

	while (end && strchr(" \t\r", line[end - 1]))
		end--;
	continues = end && line[end - 1] == '\\';
	buf_add(&lines->word_storage, line, end - continues);
	buf_adds(&lines->word_storage, " ");
	lines->unread_text = line + length + (line[length] == '\n');
	lines->next_line_number++;
	return continues && *lines->unread_text;
}

bool line_tokenizer_next(struct line_tokenizer *lines)
{
	while (*lines->unread_text) {
		char *rest, *word;

		buf_clear(&lines->word_storage);
		lines->line_number = lines->next_line_number;
		lines->word_count = 0;
		while (append_physical_line(lines))
			;
		rest = buf_text_or_exit(&lines->word_storage);
		while (lines->word_count < LINE_WORDS_MAX && (word = strsep(&rest, " \t\r")))
			if (*word)
				lines->words[lines->word_count++] = word;
		lines->words[lines->word_count] = NULL;
		if (lines->word_count)
			return true;
	}
	return false;
}

void line_tokenizer_release(struct line_tokenizer *lines)
{
	buf_release(&lines->word_storage);
}
