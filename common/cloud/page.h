/* SPDX-License-Identifier: BSD-3-Clause */
/* Reading a response page by page. */
#pragma once

#include <jansson.h>

#include "cloud/cloud.h"

/*
 * Sets {page_token} to the next page's number or cursor, which is read from the JSON path `path` and may
 * be part of a URL. Returns 1; 0 after the last page; -ELOOP if the page repeats; -EBADMSG if the
 * URL contains no cursor; or -EMSGSIZE if the cursor is too long, since truncating it would end the
 * list early.
 */
int page_token_advance(struct cloud *cloud, const json_t *response, const char *path,
		       struct fault *fault);

/* Like api_request(), but retries with this error while the response lacks `required_path`. */
int api_request_until_valid(struct cloud *cloud, const struct cloud_request *request,
			    const char *required_path, const char *error, struct fault *fault,
			    json_t **ret_json);
