/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Authenticates requests with signatures, tokens and logins.
 *
 * A login is cached between calls, so that each monitor does not log in again. The private file
 * config->login_cache_path (NULL: no caching) contains the expiry time, a hash of the credentials, the
 * token and the service catalog. A file that is corrupt, expired or for other credentials is
 * ignored. A login that the API rejects is deleted.
 */
#pragma once

#include "base/buf.h"
#include "cloud/cloud.h"

/* Obtains the credentials (a token, a key pair or a login) unless they are present. Returns 0 or -errno. */
int auth_ensure_credentials(struct cloud *cloud, struct fault *fault);

/* Obtains the access token of an identity from the metadata service. Returns 0 or -errno. */
int auth_fetch_instance_token(struct cloud *cloud, const struct metadata_query *query,
			      struct fault *fault);

/*
 * Discards a login that the API has rejected. Returns true if the caller should log in again, which
 * happens at most once per action.
 */
bool auth_discard_login(struct cloud *cloud);

/*
 * Adds the credentials to a request: a header line, stored in header, or signing options, stored in
 * signature.
 */
void auth_add_to_request(const struct cloud *cloud, struct http_request *request,
			 struct buf *header, struct buf *signature);

/*
 * An OAuth 2.0 login (RFC 6749).
 * Posts the form and wipes it. Returns 0 with login_or_sts_token set and cached; -EACCES with the server's
 * reason if the login is refused; -EINVAL if the URL is not https; or -errno.
 */
int oauth_login(struct cloud *cloud, const char *url, struct buf *form, struct fault *fault);

/*
 * Reports a failed login with the server's message, which may be empty. Returns -EACCES if it is
 * `permanent`. Otherwise obeys Retry-After and returns -EIO, or -EAGAIN if that exceeds the deadline.
 */
int auth_report_login_error_and_wait(const struct cloud *cloud,
				     const struct http_response *response, bool permanent,
				     const char *message, struct fault *fault);

/* Caches the current login. The expiry time is in seconds since the epoch. */
void login_cache_save(const struct cloud *cloud, long long until);

/* Removes every repetition of the suffix from the end of the URL. */
void url_trim_suffix(struct buf *url, const char *suffix);

/*
 * An AWS credentials file consists of profiles, headed [NAME] or [profile NAME].
 * Blanks out everything except one profile, in place, so that keys of different profiles are never
 * mixed. If `name` is NULL, it keeps [default], or else the first profile. A file with a single
 * profile is used whatever the name. Returns 0, or -ENOENT if none of several profiles has the
 * name. Pure.
 */
int aws_keep_only_profile(struct secret *credentials, const char *name);
