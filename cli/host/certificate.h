/* SPDX-License-Identifier: BSD-3-Clause */
/* The validity of the site's certificate, which libexec/site-certificate installs and nginx serves. */
#pragma once

#include "base/buf.h"

#define SITE_CERTIFICATE_PATH "/etc/quorate/site.pem"
#define ACME_SETTINGS_PATH "/etc/quorate/acme.conf"

enum certificate_state {
	CERTIFICATE_UNKNOWN, /* there is none, or this user cannot read it */
	CERTIFICATE_VALID,
	CERTIFICATE_EXPIRING, /* its renewal is overdue */
	CERTIFICATE_EXPIRED,
};

struct certificate {
	enum certificate_state state;
	long long expiry; /* seconds since 1970 */
};

/* Evaluates the first certificate in a PEM file at the current time. */
struct certificate certificate_read_validity(const char *path);

/* Appends the problem of the site's certificate and returns the text, or returns NULL if it has none. */
const char *certificate_describe_problem(const struct certificate *certificate, struct buf *text);
