// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/ldirectord_value.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <string.h>

#include "balancer/host_name.h"
#include "balancer/hosts_file.h"
#include "balancer/memory.h"

#define LD_BLANKS " \t\r"
#define LD_DIGITS "0123456789"

/* Returns the offset at which a comment starts. A # inside quotes does not start one. */
static size_t ld_comment(const char *line)
{
	bool quoted = false;
	size_t i;

	for (i = 0; line[i]; i++) {
		if (line[i] == '"')
			quoted = !quoted;
		else if (line[i] == '#' && !(quoted && strchr(line + i, '"')))
			break;
	}
	return i;
}

/* Replaces no-break and ideographic spaces, which come from web pages and CJK input methods. */
static void ld_plain_blanks(char *line)
{
	static const char *const odd[] = {"\xc2\xa0", "\xe3\x80\x80"};

	for (size_t i = 0; i < ARRAY_SIZE(odd); i++)
		for (char *at = strstr(line, odd[i]); at; at = strstr(at, odd[i]))
			memset(at, ' ', strlen(odd[i]));
}

char *ld_value_line(char *line)
{
	size_t length;

	ld_plain_blanks(line);
	length = ld_comment(line);
	while (length && strchr(LD_BLANKS, line[length - 1]))
		length--;
	line[length] = '\0';
	return line + strspn(line, LD_BLANKS);
}

static void ld_ignored(const struct reading *at, const char *name, const char *rest)
{
	rest += strspn(rest, LD_BLANKS);
	if (*rest)
		reading_remark(at, "%s: '%.60s' is ignored", name, rest);
}

int ld_value_number(const struct reading *at, const char *name, const char *text, long min,
		    long max, long *ret_value)
{
	const char *digits = text + strcspn(text, LD_DIGITS);
	const size_t length = strspn(digits, LD_DIGITS);
	const char *number = memory_text(at->intent, digits, length);

	if (!number)
		return -ENOMEM;
	if (reading_number(at, name, length ? number : text, min, max, ret_value))
		return -EINVAL;
	ld_ignored(at, name, digits + length);
	return 0;
}

const char *ld_value_word(const struct reading *at, const char *name, const char *text)
{
	const size_t length = strcspn(text, LD_BLANKS);

	ld_ignored(at, name, text + length);
	return memory_text(at->intent, text, length);
}

int ld_value_quoted(const struct reading *at, const char *name, const char *text,
		    const char **ret_value)
{
	const char *end = text + strlen(text);

	if (*text == '"') {
		end = strrchr(text++, '"');
		if (end < text)
			return reading_fault(at, "%s: the closing quote is missing", name);
		ld_ignored(at, name, end + 1);
	}
	*ret_value = NULL;
	if (end == text)
		return 0;
	*ret_value = memory_text(at->intent, text, (size_t)(end - text));
	return *ret_value ? 0 : -ENOMEM;
}

int ld_value_boolean(const struct reading *at, const char *name, const char *text, bool *ret_value)
{
	const char *word = ld_value_word(at, name, text);

	return word ? reading_boolean(at, name, word, ret_value) : -ENOMEM;
}

int ld_value_port(const struct reading *at, const char *text, int protocol, uint16_t *ret_port)
{
	const struct servent *found;

	/* Each search reads /etc/services. */
	if (!text[strspn(text, "0123456789")])
		return reading_port(at, text, protocol, ret_port);
	found = getservbyname(text, protocol == IPPROTO_UDP ? "udp" : "tcp");
	if (!found)
		found = getservbyname(text, NULL);
	if (!found)
		return reading_port(at, text, protocol, ret_port);
	*ret_port = ntohs((uint16_t)found->s_port);
	return 0;
}

int ld_value_address(const struct reading *at, const char *text, int family,
		     struct inet *ret_address)
{
	if (!host_name_is_valid(text))
		return reading_address(at, text, ret_address);
	if (!hosts_file_find(text, family, ret_address))
		return 0;
	return reading_fault(at, "'%.60s' is not in /etc/hosts: add it there, or write its address",
			     text);
}
