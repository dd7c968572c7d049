// SPDX-License-Identifier: BSD-3-Clause

#include "base/line.h"

#include <ctype.h>
#include <string.h>

static bool utf8_is_continuation(unsigned char byte)
{
	return (byte & 0xc0) == 0x80;
}

/* Returns the length of the UTF-8 sequence that starts with this byte, or 0 if it starts none. */
static size_t utf8_sequence_length(unsigned char first)
{
	if (first < 0x80)
		return 1;
	if (first >= 0xc2 && first <= 0xdf)
		return 2;
	if (first >= 0xe0 && first <= 0xef)
		return 3;
	return first >= 0xf0 && first <= 0xf4 ? 4 : 0;
}

/* Rejects overlong forms, surrogates and code points above U+10FFFF (RFC 3629). */
static bool utf8_second_byte_is_valid(unsigned char first, unsigned char second)
{
	return !(first == 0xe0 && second < 0xa0) && !(first == 0xf0 && second < 0x90) &&
	       !(first == 0xed && second >= 0xa0) && !(first == 0xf4 && second >= 0x90);
}

/* Returns whether a valid character is a C1 control, or U+FFFE or U+FFFF, which XML forbids. */
static bool utf8_is_c1_or_noncharacter(const unsigned char *bytes)
{
	return (bytes[0] == 0xc2 && bytes[1] < 0xa0) ||
	       (bytes[0] == 0xef && bytes[1] == 0xbf && bytes[2] >= 0xbe);
}

/*
 * Returns the length of the character at text, or 0 if invalid. Sets *ret_truncated if the string ends
 * in the middle of the character.
 */
static size_t utf8_character_length(const char *text, bool *ret_truncated)
{
	const unsigned char *bytes = (const unsigned char *)text;
	size_t expected = utf8_sequence_length(*bytes), n = 1;

	while (n < expected && utf8_is_continuation(bytes[n]))
		n++;
	*ret_truncated = n < expected && !bytes[n];
	return n == expected && utf8_second_byte_is_valid(bytes[0], bytes[1]) ? n : 0;
}

bool line_is_utf8(const char *text)
{
	bool truncated;

	for (size_t length; *text && (length = utf8_character_length(text, &truncated));)
		text += length;
	return !*text;
}

void line_sanitize(char *text)
{
	char *at = text;

	while (*at) {
		bool truncated = false;
		size_t length = utf8_character_length(at, &truncated);

		if (truncated)
			*at = '\0';
		else if (!length || utf8_is_c1_or_noncharacter((unsigned char *)at))
			*at++ = '?';
		else if ((unsigned char)*at < ' ' || *at == 0x7f)
			*at++ = ' ';
		else
			at += length;
	}
	while (at > text && at[-1] == ' ')
		*--at = '\0';
}

size_t str_concat(char *to, size_t size, const char *const pieces[])
{
	size_t length = 0;

	for (; *pieces; pieces++)
		for (const char *c = *pieces; *c; c++, length++)
			if (length + 1 < size)
				to[length] = *c;
	to[length < size ? length : size - 1] = '\0';
	return length;
}

void line_replace_apostrophes(const char *text, char *to, size_t size)
{
	static const char apostrophe[] = "\u2019";
	size_t length = 0;

	for (; *text; text++) {
		const bool plain = *text != '\'';
		const size_t bytes = plain ? 1 : sizeof(apostrophe) - 1;

		if (length + bytes >= size)
			break;
		memcpy(to + length, plain ? text : apostrophe, bytes);
		length += bytes;
	}
	to[length] = '\0';
}

size_t utf8_truncated_length(const char *text, size_t limit)
{
	size_t length = strnlen(text, limit), back = length;

	if (length < limit)
		return length;
	while (back && utf8_is_continuation((unsigned char)text[back - 1]))
		back--;
	if (back && length - (back - 1) < utf8_sequence_length((unsigned char)text[back - 1]))
		return back - 1;
	return length;
}

bool line_is_key_value_list(const char *text)
{
	while (*text) {
		const char *name = text;

		while (islower((unsigned char)*text) || *text == '_')
			text++;
		if (text == name || *text != '=')
			return false;
		text += strcspn(text, " \n");
		if (*text && (*text != ' ' || !*++text))
			return false;
	}
	return true;
}

bool word_list_matches(const char *list, const char *separators, const char *word,
		       int (*compare)(const char *, const char *, size_t))
{
	while (*(list += strspn(list, separators))) {
		const size_t length = strcspn(list, separators);

		if (length == strlen(word) && !compare(list, word, length))
			return true;
		list += length;
	}
	return false;
}
