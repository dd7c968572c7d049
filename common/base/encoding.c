// SPDX-License-Identifier: BSD-3-Clause

#include "base/encoding.h"

#include <ctype.h>
#include <errno.h>
#include <stdint.h>
#include <string.h>

#include "base/buf.h"

#define UTF8_BOM "\xef\xbb\xbf"
#define UTF16_LE_BOM "\xff\xfe"
#define UTF16_BE_BOM "\xfe\xff"

static bool bytes_start_with(const char *bytes, size_t length, const char *mark)
{
	return length >= strlen(mark) && !memcmp(bytes, mark, strlen(mark));
}

/* Returns the code unit at an offset, or 0 if the text ends before it is complete. */
static uint32_t utf16_code_unit_at(const uint8_t *bytes, size_t length, size_t at, bool big_endian)
{
	if (at + 2 > length)
		return 0;
	return big_endian ? (uint32_t)bytes[at] << 8 | bytes[at + 1] :
			    (uint32_t)bytes[at + 1] << 8 | bytes[at];
}

static char *utf8_encode(char *to, uint32_t code)
{
	static const uint8_t first_byte_prefix[] = {0x00, 0xc0, 0xe0, 0xf0};
	int continuation_bytes = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);

	*to++ = (char)(first_byte_prefix[continuation_bytes] | code >> 6 * continuation_bytes);
	while (continuation_bytes--)
		*to++ = (char)(0x80 | (code >> 6 * continuation_bytes & 0x3f));
	return to;
}

static int utf16_decode(const uint8_t *bytes, size_t length, bool big_endian, char *text)
{
	for (size_t at = 0; at < length; at += 2) {
		uint32_t code = utf16_code_unit_at(bytes, length, at, big_endian);
		const uint32_t next = utf16_code_unit_at(bytes, length, at + 2, big_endian);

		if (code >= 0xd800 && code <= 0xdbff && next >= 0xdc00 && next <= 0xdfff) {
			code = 0x10000 + ((code - 0xd800) << 10) + (next - 0xdc00);
			at += 2;
		} else if (!code || (code >= 0xd800 && code <= 0xdfff)) {
			return -EILSEQ; /* NUL, an odd byte or an unpaired surrogate */
		}
		text = utf8_encode(text, code);
	}
	*text = '\0';
	return 0;
}

int encoding_to_utf8(const void *bytes, size_t length, char *text)
{
	const bool big_endian = bytes_start_with(bytes, length, UTF16_BE_BOM);
	char *to = text;

	if (big_endian || bytes_start_with(bytes, length, UTF16_LE_BOM)) {
		if (utf16_decode((const uint8_t *)bytes + 2, length - 2, big_endian, text))
			return -EILSEQ;
	} else {
		size_t mark = bytes_start_with(bytes, length, UTF8_BOM) ? strlen(UTF8_BOM) : 0;

		if (memchr(bytes, '\0', length))
			return -EILSEQ;
		memcpy(text, (const char *)bytes + mark, length - mark);
		text[length - mark] = '\0';
	}
	for (const char *from = text; *from; from++)
		if (from[0] != '\r' || from[1] != '\n')
			*to++ = *from;
	*to = '\0';
	return 0;
}

static const char *const base64_digits[] = {
	[BASE64_STANDARD] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/",
	[BASE64_URL] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_",
};

void base64_encode(struct buf *text, const void *bytes, size_t length,
		   enum base64_alphabet alphabet)
{
	const uint8_t *byte = bytes;

	while (length) {
		const size_t count = length < 3 ? length : 3;
		const uint32_t group = (uint32_t)byte[0] << 16 |
				       (count > 1 ? (uint32_t)byte[1] << 8 : 0) |
				       (count > 2 ? byte[2] : 0);

		for (size_t i = 0; i <= count; i++)
			buf_add(text, &base64_digits[alphabet][group >> (18 - 6 * i) & 63], 1);
		if (alphabet == BASE64_STANDARD)
			buf_add(text, "==", 3 - count);
		byte += count;
		length -= count;
	}
}

size_t base64_decode(const char *text, void *ret_bytes, size_t size)
{
	const char *digits = base64_digits[BASE64_STANDARD];
	size_t length = strlen(text), count = 0;
	uint8_t *bytes = ret_bytes;
	unsigned int bits = 0;
	uint32_t group = 0;

	while (length && text[length - 1] == '=')
		length--;
	for (size_t i = 0; i < length; i++) {
		const char *digit = strchr(digits, text[i]);

		if (!digit || count == size)
			return 0;
		group = group << 6 | (uint32_t)(digit - digits);
		bits += 6;
		if (bits < 8)
			continue;
		bits -= 8;
		bytes[count++] = (uint8_t)(group >> bits);
	}
	return count;
}

void percent_encode(struct buf *encoded, const char *text, const char *keep)
{
	for (const char *c = text; *c; c++)
		if (isalnum((unsigned char)*c) || strchr("-._~", *c) || strchr(keep, *c))
			buf_add(encoded, c, 1);
		else
			buf_addf(encoded, "%%%02X", (unsigned char)*c);
}
