// SPDX-License-Identifier: BSD-3-Clause

#include "cli/host/endpoints.h"

#include <stdio.h>
#include <string.h>

#include "base/inet.h"
#include "base/num.h"
#include "base/text.h"
#include "command/memory.h"

#define ENDPOINT_TEXT_MAX (INET_TEXT_MAX + 16)
#define ENDPOINT_LIST_SIZE_MAX 16384 /* bytes; limits the time for comparing two lists */

struct endpoint {
	char address[ENDPOINT_TEXT_MAX];
	unsigned first_port, last_port;
};

static bool parse_port_range(const char *text, struct endpoint *endpoint)
{
	AUTO_FREE char *copy = xstrdup(text);
	char *end = copy;
	const char *start = strsep(&end, "-");
	long long first, last;

	if (num_parse(start, 1, UINT16_MAX, &first) ||
	    num_parse(end ?: start, first, UINT16_MAX, &last))
		return false;
	endpoint->first_port = (unsigned)first;
	endpoint->last_port = (unsigned)last;
	return true;
}

static const char *normalize_address(const char *address, char text[INET_TEXT_MAX])
{
	AUTO_FREE char *copy = xstrdup(address);
	const char *bare;
	struct inet inet;

	*strchrnul(copy, '%') = '\0';
	bare = text_trim(copy, "[]");
	if (!*bare || !strcmp(bare, ENDPOINT_ANY_ADDRESS))
		return ENDPOINT_ANY_ADDRESS;
	if (!strcmp(bare, "localhost"))
		return "127.0.0.1";
	if (inet_parse(skip_prefix(bare, "::ffff:") ?: bare, &inet))
		return ENDPOINT_UNKNOWN_ADDRESS;
	return inet_text_no_prefix(&inet, text);
}

void endpoints_add(struct buf *list, const char *address, const char *port)
{
	char text[INET_TEXT_MAX], word[ENDPOINT_TEXT_MAX];
	struct endpoint endpoint;

	if (!parse_port_range(port, &endpoint) || list->length > ENDPOINT_LIST_SIZE_MAX)
		return;
	(void)STR_CONCAT(word, normalize_address(address, text), ":", port);
	if (!word_is_in(word, list->data))
		buf_addf(list, "%s%s", list->length ? " " : "", word);
}

void endpoints_add_text(struct buf *list, const char *text, const char *default_port)
{
	AUTO_FREE char *copy = xstrdup(text);
	char *colon = strrchr(copy, ':');

	if (colon && !strchr(colon, ']')) {
		*colon = '\0';
		endpoints_add(list, copy, colon + 1);
	} else if (!text[strspn(text, "0123456789-")]) {
		endpoints_add(list, ENDPOINT_ANY_ADDRESS, text);
	} else if (default_port) {
		endpoints_add(list, text, default_port);
	}
}

/* Reads the next valid word, and advances the list. Returns false at its end. */
static bool next_endpoint(const char **list, struct endpoint *endpoint)
{
	while (*list && *(*list += strspn(*list, " "))) {
		const size_t length = strcspn(*list, " ");
		char *colon;

		(void)snprintf(endpoint->address, sizeof(endpoint->address), "%.*s", (int)length,
			       *list);
		*list += length;
		colon = strrchr(endpoint->address, ':');
		if (colon && parse_port_range(colon + 1, endpoint)) {
			*colon = '\0';
			return true;
		}
	}
	return false;
}

static bool address_includes(const char *wide, const char *address)
{
	const bool ipv6 = strchr(address, ':');

	if (!strcmp(wide, ENDPOINT_UNKNOWN_ADDRESS))
		return !starts_with(address, "127.") && strcmp(address, "::1") != 0;
	return !strcmp(wide, ENDPOINT_ANY_ADDRESS) || !strcmp(wide, address) ||
	       !strcmp(wide, ipv6 ? "::" : "0.0.0.0");
}

unsigned endpoints_shared_port(const char *one, const char *other)
{
	struct endpoint a, b;

	while (next_endpoint(&one, &a))
		for (const char *rest = other; next_endpoint(&rest, &b);) {
			const unsigned port = a.first_port > b.first_port ? a.first_port :
									    b.first_port;

			if (port <= a.last_port && port <= b.last_port &&
			    (address_includes(a.address, b.address) ||
			     address_includes(b.address, a.address)))
				return port;
		}
	return 0;
}
