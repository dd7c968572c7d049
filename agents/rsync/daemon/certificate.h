/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Verifies the identity of the source with transport=tls.
 *
 * The source reads its own certificate, and announces in its state message whether it was issued for its
 * node name or for its address. A target verifies that identity when it connects, so that another
 * certificate from the same CA cannot impersonate the source. A certificate with neither, as in older
 * configurations, is verified only by its issuer.
 */
#pragma once

#include <stdint.h>

#include "base/inet.h"

#define TLS_VERIFY_OPTION_MAX 300

/* Returns NODE_FLAG_CERT_HAS_NAME, NODE_FLAG_CERT_HAS_ADDRESS, or 0 if neither applies or the file cannot be read. */
uint32_t certificate_identity_flags(const char *path, const char *name, const struct inet *address);

/* Returns why targets would reject this certificate as a source's, such as "has expired", or NULL. */
const char *certificate_serving_problem(const char *path);

/* Builds the `openssl s_client` option that verifies the identity in these flags; "" if there is none. */
void certificate_format_verify_option(uint32_t flags, const char *name, const struct inet *address,
				      char option[TLS_VERIFY_OPTION_MAX]);
