// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/certificate.h"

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

/* Returns the file's first certificate, which the caller frees, or NULL. */
static X509 *certificate_read(const char *path, struct libcrypto_api *ret_crypto)
{
	FILE *file = fopen(path, "re");
	X509 *certificate = NULL;

	if (!file)
		return NULL;
	if (!openssl_load_crypto(NULL, ret_crypto))
		certificate = ret_crypto->PEM_read_X509(file, NULL, NULL, NULL);
	(void)fclose(file);
	return certificate;
}

const char *certificate_serving_problem(const char *path)
{
	struct libcrypto_api crypto;
	X509 *certificate = certificate_read(path, &crypto);
	const char *problem = NULL;

	/* The file may be in a format that only the openssl command reads. A pass reports any error. */
	if (!certificate)
		return NULL;
	if (crypto.X509_cmp_current_time(crypto.X509_get0_notAfter(certificate)) < 0)
		problem = "has expired";
	else if (!crypto.X509_check_purpose(certificate, X509_PURPOSE_SSL_SERVER, 0))
		problem = "is not valid for a TLS server";
	crypto.X509_free(certificate);
	return problem;
}

uint32_t certificate_identity_flags(const char *path, const char *name, const struct inet *address)
{
	struct libcrypto_api crypto;
	X509 *certificate = certificate_read(path, &crypto);
	char text[INET_TEXT_MAX];
	uint32_t flags = 0;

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
