// SPDX-License-Identifier: BSD-3-Clause

#include "http/proxy.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/encoding.h"
#include "base/fault.h"

#define PROXY_SCHEME_CHARS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

/* Returns the proxy that libcurl would use for HTTPS, or "". */
static const char *proxy_from_environment(void)
{
	static const char *const names[] = {"https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"};

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		const char *url = getenv(names[i]);

		if (url && *url)
			return url;
	}
	return "";
}

int proxy_parse(struct proxy *proxy, const char *url, const char *password_file,
		struct fault *fault)
{
	AUTO_BUF struct buf password = BUF_INIT;
	AUTO_SECRET struct secret from_file = SECRET_INIT;
	const char *text = url ? url : proxy_from_environment();
	const char *after = text + strspn(text, PROXY_SCHEME_CHARS);
	const char *login = strncmp(after, "://", 3) ? text : after + 3;
	const char *at = strrchr(login, '@');
	const char *colon = at ? memchr(login, ':', (size_t)(at - login)) : NULL;
	int r = 0;

	buf_addf(&proxy->url, "%.*s%s", (int)(login - text), text, at ? at + 1 : login);
	if (at)
		buf_add(&proxy->user, login, (size_t)((colon ? colon : at) - login));
	if (password_file && !proxy->user.length)
		return fault_set(
			fault, FAULT_ARGS, -EINVAL,
			"proxy_password_file needs a proxy with a user name, such as proxy=http://USER@HOST:3128");
	if (password_file)
		r = secret_read_password(password_file, fault, &from_file);
	if (r)
		fault_prepend(fault, "proxy_password_file: ");
	else if (password_file)
		percent_encode(&password, from_file.text, "");
	else if (colon)
		buf_add(&password, colon + 1, (size_t)(at - colon - 1));
	if (!r && (buf_error(&proxy->url) || buf_error(&proxy->user) || buf_error(&password)))
		r = fault_no_memory(fault);
	if (!r)
		r = secret_copy(password.data, fault, &proxy->password);
	explicit_bzero(password.data, password.length);
	return r;
}

void proxy_release(struct proxy *proxy)
{
	buf_release(&proxy->url);
	buf_release(&proxy->user);
	secret_destroy(&proxy->password);
}
