/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Splits a text into lines and words. Removes comments and joins lines that end with a backslash.
 */
#pragma once

#include <stddef.h>

#include "base/buf.h"

#define LINE_WORDS_MAX 256 /* per line; further words are ignored */

struct line_tokenizer {
	const char *unread_text;
	struct buf word_storage;
	char *words[LINE_WORDS_MAX + 1];
	size_t word_count;
	int line_number; /* number of the physical line on which the current line starts */
	int next_line_number;
};

#define LINE_TOKENIZER_INIT(text)                                                                  \
	((struct line_tokenizer){                                                                  \
		.unread_text = (text), .word_storage = BUF_INIT, .next_line_number = 1})

/* Reads the next non-empty line. Returns false at the end. */
bool line_tokenizer_next(struct line_tokenizer *lines);
void line_tokenizer_release(struct line_tokenizer *lines);

#define AUTO_LINE_TOKENIZER CLEANUP(line_tokenizer_release)
