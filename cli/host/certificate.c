// SPDX-License-Identifier: BSD-3-Clause

#include "cli/host/certificate.h"

#include <stdio.h>
#include <sys/param.h>
#include <time.h>

#include "base/openssl.h"
#include "cli/timeline/timestamp.h"
#include "command/memory.h"

/* ACME renews a certificate when a third of its lifetime is left, and site-certificate complains at a sixth. */
#define OVERDUE_LIFETIME_DIVISOR 6
#define EXPIRY_WARNING_MAX_S (30LL * 24 * 3600)

static struct certificate evaluate_validity(long long start, long long end)
{
	const long long remaining = end - time(NULL);

	if (remaining < 0)
		return (struct certificate){CERTIFICATE_EXPIRED, end};
	if (remaining < MIN((end - start) / OVERDUE_LIFETIME_DIVISOR, EXPIRY_WARNING_MAX_S))
		return (struct certificate){CERTIFICATE_EXPIRING, end};
	return (struct certificate){CERTIFICATE_VALID, end};
}

struct certificate certificate_read_validity(const char *path)
{
	struct certificate certificate = {.state = CERTIFICATE_UNKNOWN};
	FILE *file = fopen(path, "re");
	struct libcrypto_api crypto;
	struct tm start, end;
	X509 *x509 = NULL;

	if (!file)
		return certificate;
	if (!openssl_load_crypto(NULL, &crypto))
		x509 = crypto.PEM_read_X509(file, NULL, NULL, NULL);
	(void)fclose(file);
	if (!x509)
		return certificate;
	if (crypto.ASN1_TIME_to_tm(crypto.X509_get0_notBefore(x509), &start) &&
	    crypto.ASN1_TIME_to_tm(crypto.X509_get0_notAfter(x509), &end))
		certificate = evaluate_validity(timegm(&start), timegm(&end));
	crypto.X509_free(x509);
	return certificate;
}

const char *certificate_describe_problem(const struct certificate *certificate, struct buf *text)
{
	char date[TIMESTAMP_TEXT_MAX];

	(void)timestamp_format_utc(certificate->expiry, date);
	if (certificate->state == CERTIFICATE_EXPIRED)
		buf_addf(
			text,
			"%s expired at %s, so HTTPS clients reject the site; renew it, or delete it if the site no longer uses it",
			SITE_CERTIFICATE_PATH, date);
	else if (certificate->state == CERTIFICATE_EXPIRING)
		buf_addf(text, "%s expires at %s and has not been renewed", SITE_CERTIFICATE_PATH,
			 date);
	else
		return NULL;
	return buf_text_or_exit(text);
}
