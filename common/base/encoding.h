/* SPDX-License-Identifier: BSD-3-Clause */
/* Text encodings: UTF-8, UTF-16, Base64 (RFC 4648) and percent-encoding (RFC 3986). */
#pragma once

#include <stddef.h>

/* Buffer size needed to decode length bytes, including the NUL. */
#define ENCODING_UTF8_SIZE(length) ((length) + (length) / 2 + 1)

/*
 * Decodes bytes into text, a buffer of ENCODING_UTF8_SIZE(length). Removes the byte-order mark, converts
 * CRLF to LF and appends a NUL. Returns 0, or -EILSEQ for an embedded NUL or malformed UTF-16.
 *
 * Notepad and PowerShell write UTF-16 with a byte-order mark, and other editors write UTF-8 with
 * one. Text without a mark is not converted, because legacy code pages cannot be told apart.
 */
int encoding_to_utf8(const void *bytes, size_t length, char *text);

struct buf;

enum base64_alphabet {
	BASE64_STANDARD, /* with + and /, padded with = */
	BASE64_URL,	 /* with - and _, not padded */
};

void base64_encode(struct buf *text, const void *bytes, size_t length,
		   enum base64_alphabet alphabet);

/*
 * Decodes BASE64_STANDARD, padded or not. Returns the number of bytes, or 0 if the text is invalid or
 * the result exceeds size.
 */
size_t base64_decode(const char *text, void *ret_bytes, size_t size);

/* Appends text, encoding everything except letters, digits, "-._~" and the characters in `keep`. */
void percent_encode(struct buf *encoded, const char *text, const char *keep);
