/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A minimal HTTP/1.0 client for a cloud's link-local metadata service (169.254.169.254). A request
 * takes about 1 ms, against 20 ms with libcurl.
 */
#pragma once

#include "base/buf.h"

struct deadline;
struct fault;

#define PLAIN_HTTP_RESPONSE_MAX (256U << 10) /* bytes */
#define PLAIN_HTTP_TIMEOUT_MS 1000	     /* default of plain_http_request.timeout_ms */

struct plain_http_request {
	const char *method;	    /* "GET", "PUT" */
	const char *host;	    /* "169.254.169.254" or "[fd00:42::42]"; ":port" is optional */
	const char *path;	    /* "/metadata/v1/id" */
	const char *const *headers; /* "Name: value", NULL-terminated, or NULL */
	int timeout_ms; /* time limit in addition to the deadline; 0: PLAIN_HTTP_TIMEOUT_MS */
};

/*
 * Sends the request. While there is no response, it is sent again on a new connection after 1, 3, 7 ...
 * seconds, and the first response on any of them counts. Returns 0 with the status and the body appended, or -errno with the fault set,
 * such as -ETIMEDOUT, -ECONNREFUSED, -EBADMSG (not HTTP) or -EMSGSIZE.
 */
int plain_http_perform(const struct plain_http_request *request, const struct deadline *deadline,
		       struct fault *fault, int *ret_status, struct buf *body);

/* Parses a response's status and the offset of its body. Returns 0 or -EBADMSG. */
int plain_http_parse_response(const char *bytes, size_t length, int *ret_status, size_t *ret_body);
