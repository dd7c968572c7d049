/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Splits a text into lines and words. Removes comments and joins lines that end with a backslash.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"

#define TEXT_WORDS_MAX 256 /* per line; further words are ignored */

struct text_lines {
	const char *unread_text;
	struct buf word_storage;
	char *words[TEXT_WORDS_MAX + 1];
	size_t word_count;
	int line_number;      /* number of the physical line on which the current line starts */
	int next_line_number; /* number of the next line */
};

#define TEXT_LINES_INIT(text)                                                                      \
	((struct text_lines){                                                                      \
		.unread_text = (text), .word_storage = BUF_INIT, .next_line_number = 1})

/* Reads the next non-empty line. Returns false at the end. */
bool text_lines_next(struct text_lines *lines);
void text_lines_release(struct text_lines *lines);

#define AUTO_TEXT_LINES CLEANUP(text_lines_release)
