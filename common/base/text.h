/* SPDX-License-Identifier: BSD-3-Clause */
/* Matching prefixes, phrases and words in strings. */
#pragma once

#include <string.h>
#include <strings.h>

#include "base/line.h"

static inline bool starts_with(const char *text, const char *prefix)
{
	return !strncmp(text, prefix, strlen(prefix));
}

/* Returns the text after the prefix, or NULL if it does not start with it. */
static inline const char *skip_prefix(const char *text, const char *prefix)
{
	return starts_with(text, prefix) ? text + strlen(prefix) : NULL;
}

/* Returns the text after the first occurrence of a phrase, or NULL. */
static inline const char *text_after(const char *text, const char *phrase)
{
	const char *found = strstr(text, phrase);

	return found ? found + strlen(phrase) : NULL;
}

/* Strips these characters from both ends, in place. */
static inline char *text_trim(char *text, const char *spaces)
{
	text += strspn(text, spaces);
	for (size_t length = strlen(text); length && strchr(spaces, text[length - 1]);)
		text[--length] = '\0';
	return text;
}

/* Return whether a space-separated list contains the word. */
#define word_is_in(word, list) word_list_contains(list, " ", word)
#define word_is_in_nocase(word, list) word_list_matches(list, " ", word, strncasecmp)

/* Returns whether two lists, which may be NULL, share a name. An item's name ends at one of name_ends. */
static inline bool lists_overlap(const char *one, const char *other, const char *separators,
				 const char *name_ends)
{
	for (const char *a = one; a && *(a += strspn(a, separators)); a += strcspn(a, separators))
		for (const char *b = other; b && *(b += strspn(b, separators));
		     b += strcspn(b, separators))
			if (strcspn(a, name_ends) == strcspn(b, name_ends) &&
			    !strncmp(a, b, strcspn(a, name_ends)))
				return true;
	return false;
}
