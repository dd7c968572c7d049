/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Authenticates requests with signatures, tokens and logins.
 */
#pragma once

#include <stdbool.h>

#include "base/buf.h"

struct cloud;
struct cloud_fact;
struct fault;
struct http_request;

/* Obtains the credentials (a token, a key pair or a login) unless they are present. Returns 0 or -errno. */
int auth_prepare(struct cloud *cloud, struct fault *fault);

/* Obtains the access token of an identity from the metadata service. Returns 0 or -errno. */
int auth_ask_identity(struct cloud *cloud, const struct cloud_fact *fact, struct fault *fault);

/*
 * Discards a login that the API has rejected. Returns true if the caller should log in again, which
 * happens at most once per action.
 */
bool auth_renew(struct cloud *cloud);

/*
 * Adds the credentials to a request: a header line, stored in header, or signing options, stored in
 * signature.
 */
void auth_apply(const struct cloud *cloud, struct http_request *request, struct buf *header,
		struct buf *signature);

/*
 * Appends the base URL of a service (NULL: the default). Returns 0, or -ENOENT if the service catalog lacks
 * it.
 */
int auth_base(struct cloud *cloud, const char *service, struct fault *fault, struct buf *url);
