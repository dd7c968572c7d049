/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Single-line text for messages, logs and the CIB, whose XML rejects invalid characters.
 *
 * Text is UTF-8 as defined in RFC 3629.
 */
#pragma once

#include <stddef.h>
#include <string.h>

bool line_is_utf8(const char *text);

/*
 * Sanitizes text in place: replaces control characters with spaces and invalid bytes with '?', and
 * removes trailing spaces and a truncated final character.
 */
void line_sanitize(char *text);

/*
 * Concatenates the NULL-terminated pieces, truncating to size - 1 bytes. Returns the untruncated
 * length. Code that runs in every monitor uses this instead of snprintf(3), because the first use
 * of stdio faults in libc pages and costs more than the agent's own code.
 */
size_t str_concat(char *to, size_t size, const char *const pieces[]);

#define STR_CONCAT(array, ...)                                                                     \
	str_concat(array, sizeof(array), (const char *const[]){__VA_ARGS__, NULL})

/*
 * Copies text, replacing ASCII apostrophes with typographic ones. Use it for text that ends up in
 * the CIB: Pacemaker 2 and 3 compute different digests for an attribute that contains an ASCII
 * apostrophe, and then reject each other's CIB.
 */
void line_replace_apostrophes(const char *text, char *to, size_t size);

/* Returns the length of text, shortened to at most limit bytes without splitting a character. */
size_t utf8_truncated_length(const char *text, size_t limit);

/*
 * Returns whether text is empty or has the form "name=value name=value". A later release may append
 * such fields to a stored or transmitted line. Readers skip them, so that a cluster with mixed
 * releases keeps working during an upgrade.
 */
bool line_is_key_value_list(const char *text);

/* Returns whether the list, split at any of the separators, contains the word. Skips empty items. */
bool word_list_matches(const char *list, const char *separators, const char *word,
		       int (*compare)(const char *, const char *, size_t));
#define word_list_contains(list, separators, word)                                                 \
	word_list_matches(list, separators, word, strncmp)
