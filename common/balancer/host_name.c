// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/host_name.h"

#include <ctype.h>
#include <errno.h>
#include <netdb.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/inet.h"
#include "lvs/ipvs.h"

bool host_name_is_valid(const char *text)
{
	const size_t length = strlen(text);
	bool letter = false;

	for (size_t i = 0; i < length; i++) {
		if (!isalnum((unsigned char)text[i]) && !strchr("-_.", text[i]))
			return false;
		letter |= isalpha((unsigned char)text[i]) != 0;
	}
	return letter && length < HOST_NAME_SIZE && isalnum((unsigned char)text[0]) &&
	       !strstr(text, "..");
}

int host_name_resolve(const char *name, int family, struct inet_list *list)
{
	const struct addrinfo hints = {.ai_family = family, .ai_socktype = SOCK_STREAM};
	struct addrinfo *found = NULL;
	int r = getaddrinfo(name, NULL, &hints, &found);

	if (r)
		return r == EAI_AGAIN ? -EAGAIN : r == EAI_MEMORY ? -ENOMEM : -ENOENT;
	for (const struct addrinfo *info = found; !r && info; info = info->ai_next) {
		struct inet resolved, *address;

		if (!inet_from_sockaddr(info->ai_addr, &resolved))
			continue;
		address = ARRAY_APPEND(list->items, list->count);
		if (address)
			*address = resolved;
		else
			r = -ENOMEM;
	}
	freeaddrinfo(found);
	return r || list->count ? r : -ENOENT;
}

#define HOSTS_FILE "/etc/hosts"
#define HOSTS_FILE_SIZE_MAX (4U << 20) /* bytes */
#define HOSTS_BLANKS " \t\r"

/* Skips whitespace and returns the length of the next word; 0 at a comment or the end of the line. */
static size_t next_word(const char **text)
{
	*text += strspn(*text, HOSTS_BLANKS);
	return strcspn(*text, HOSTS_BLANKS "#\n");
}

int hosts_text_find(const char *text, const char *name, int family, struct inet *ret_address)
{
	const size_t wanted = strlen(name);

	for (; *text; text += strcspn(text, "\n"), text += *text == '\n') {
		size_t length = next_word(&text);
		struct inet address;

		if (!ipvs_parse_address(text, length, &address) || address.family != family)
			continue;
		for (text += length; (length = next_word(&text)); text += length)
			if (length == wanted && !strncasecmp(text, name, length)) {
				*ret_address = address;
				return 0;
			}
	}
	return -ENOENT;
}

int hosts_file_find(const char *name, int family, struct inet *ret_address)
{
	AUTO_BUF struct buf text = BUF_INIT;

	if (file_read_text(HOSTS_FILE, HOSTS_FILE_SIZE_MAX, &text))
		return -ENOENT;
	return hosts_text_find(text.data, name, family, ret_address);
}
