// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/certificate.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "base/openssl.h"
#include "rsync/state/message.h"

static bool is_shell_safe_name(const char *name)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
				    "0123456789.-_";

	return *name && *name != '-' && !name[strspn(name, plain)];
}

uint32_t certificate_identity_flags(const char *path, const char *name, const struct inet *address)
{
	struct libcrypto_api crypto;
	FILE *file = fopen(path, "re");
	char text[INET_TEXT_MAX];
	X509 *certificate = NULL;
	uint32_t flags = 0;

	if (!file)
		return 0;
	if (!openssl_load_crypto(NULL, &crypto))
		certificate = crypto.PEM_read_X509(file, NULL, NULL, NULL);
	(void)fclose(file);
	if (!certificate)
		return 0;
	if (is_shell_safe_name(name) && crypto.X509_check_host(certificate, name, 0, 0, NULL) == 1)
		flags |= NODE_FLAG_CERT_HAS_NAME;
	if (crypto.X509_check_ip_asc(certificate, inet_text_no_prefix(address, text), 0) == 1)
		flags |= NODE_FLAG_CERT_HAS_ADDRESS;
	crypto.X509_free(certificate);
	return flags;
}

void certificate_format_verify_option(uint32_t flags, const char *name, const struct inet *address,
				      char option[TLS_VERIFY_OPTION_MAX])
{
	char text[INET_TEXT_MAX];

	option[0] = '\0';
	if (flags & NODE_FLAG_CERT_HAS_ADDRESS)
		(void)snprintf(option, TLS_VERIFY_OPTION_MAX, "-verify_ip %s",
			       inet_text_no_prefix(address, text));
	else if (flags & NODE_FLAG_CERT_HAS_NAME && is_shell_safe_name(name))
		(void)snprintf(option, TLS_VERIFY_OPTION_MAX, "-verify_hostname %s", name);
}
