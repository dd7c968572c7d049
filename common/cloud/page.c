// SPDX-License-Identifier: BSD-3-Clause
/* Reading a response page by page. */

#include "cloud/api.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "text/json.h"

/* Decodes percent-encoding in place, because the next request encodes the token again. */
static void page_token_percent_decode(char *text)
{
	char *to = text;

	for (const char *from = text; *from; from++) {
		char digits[3] = "", *end;
		long byte;

		if (*from == '%')
			(void)snprintf(digits, sizeof(digits), "%s", from + 1);
		byte = strtol(digits, &end, 16);
		*to++ = (char)(end == digits + 2 ? byte : *from);
		from += end == digits + 2 ? 2 : 0;
	}
	*to = '\0';
}

/*
 * Extracts the pagination token from a next-page URL, in place. Returns the input if it is not a URL, and
 * NULL if the URL contains no token.
 */
static const char *page_token_from_url(char *next)
{
	static const char *const names[] = {"page=", "marker=", "$skiptoken=", "%24skiptoken="};

	if (!strstr(next, "://"))
		return next;
	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		for (char *at = next; (at = strcasestr(at, names[i])); at++)
			if (at > next && (at[-1] == '?' || at[-1] == '&')) {
				at += strlen(names[i]);
				at[strcspn(at, "&#")] = '\0';
				page_token_percent_decode(at);
				return at;
			}
	return NULL;
}

int page_token_advance(struct cloud *cloud, const json_t *response, const char *path,
		       struct fault *fault)
{
	char next[PAGE_TOKEN_SIZE] = "";
	const char *token;

	if (json_at(response, path) && !json_scalar_text_at(response, path, next, sizeof(next)))
		return fault_set(fault, FAULT_GENERIC, -EMSGSIZE,
				 "%s: the list's pagination token is too long",
				 cloud->provider->display_name);
	token = page_token_from_url(next);
	if (!token)
		return fault_set(
			fault, FAULT_GENERIC, -EBADMSG,
			"%s: the link to the list's next page contains no pagination token",
			cloud->provider->display_name);
	if (!*token)
		return 0;
	if (!strcmp(token, cloud->variables.page_token))
		return fault_set(
			fault, FAULT_GENERIC, -ELOOP,
			"%s: cannot read the whole list: the API's link to the next page points to the current page",
			cloud->provider->display_name);
	return template_set_page_token(&cloud->variables, token) ? -EMSGSIZE : 1;
}

int api_request_until_valid(struct cloud *cloud, const struct cloud_request *request,
			    const char *required_path, const char *error, struct fault *fault,
			    json_t **ret_json)
{
	do {
		AUTO_JSON json_t *response = NULL;
		const int r = api_request(cloud, request, fault, &response);

		if (r)
			return r;
		if (json_at(response, required_path)) {
			*ret_json = TAKE_PTR(response);
			return 0;
		}
		(void)fault_set(fault, FAULT_GENERIC, 0, "%s: %s", cloud->provider->display_name,
				error);
	} while (!cloud_sleep(cloud, cloud->provider->poll_interval_ms, fault));
	return -ETIMEDOUT;
}
