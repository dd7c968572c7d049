/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Sends the requests of a provider's table, and returns the responses as JSON (api.c), also page by
 * page (page.c).
 *
 * Transient errors are retried until the deadline: CLOUD_ERR_TRANSIENT backs off with jitter, CLOUD_ERR_RATE_LIMITED
 * obeys Retry-After and the limit's reset time, and CLOUD_ERR_BUSY waits one poll interval. A request
 * that changes something is not repeated here if it may have taken effect. If its response was lost
 * (API_OUTCOME_UNKNOWN) or it was refused as busy (API_BUSY), the caller reads the state first, because the
 * change may already be in progress.
 */
#pragma once

#include <jansson.h>

#include "cloud/cloud.h"

enum api_outcome {
	API_NOT_FOUND = 1, /* CLOUD_ERR_NOT_FOUND: the object does not exist */
	API_OUTCOME_UNKNOWN, /* of a change: CLOUD_ERR_MAYBE_APPLIED, or no response; read the state */
	API_BUSY,	     /* CLOUD_ERR_BUSY: the change was refused; read the state and retry */
	API_OPERATION_FAILED, /* the change was accepted, and its operation has failed */
};

/*
 * Sends one request. Returns 0 with the response (NULL if empty; ret_json may be NULL), an enum
 * api_outcome with the fault set, or -errno: -EACCES (credentials refused), -EINVAL (permanent
 * error), -EIO (a read was refused repeatedly, without a known cause), -EAGAIN (the rate limit outlasts the deadline), -ETIMEDOUT (the fault contains the last
 * error).
 */
int api_request(struct cloud *cloud, const struct cloud_request *request, struct fault *fault,
		json_t **ret_json);

/* Like api_request(), but retries with this error while the response lacks `required_path`. */
int api_request_until_valid(struct cloud *cloud, const struct cloud_request *request,
			    const char *required_path, const char *error, struct fault *fault,
			    json_t **ret_json);

/*
 * Sets {page_token} to the next page's number or cursor, which is read from the JSON path `path` and may
 * be part of a URL. Returns 1; 0 after the last page; -ELOOP if the page repeats; -EBADMSG if the
 * URL contains no cursor; or -EMSGSIZE if the cursor is too long, since truncating it would end the
 * list early.
 */
int page_token_advance(struct cloud *cloud, const json_t *response, const char *path,
		       struct fault *fault);

/* Sets the variables for polling the operation in this response. Returns false if it names none. */
bool api_save_operation_id(struct cloud *cloud, const json_t *response);

/*
 * Waits for the operation in this response, if there is one. Returns 0 when it has completed, API_OPERATION_FAILED if
 * it failed, API_OUTCOME_UNKNOWN if its result is unknown, or -ETIMEDOUT.
 */
int api_await_operation(struct cloud *cloud, const struct cloud_request *poll,
			const json_t *response, struct fault *fault);

enum api_async_state {
	API_ASYNC_RUNNING,
	API_ASYNC_DONE,
	API_ASYNC_FAILED, /* with the fault set */
	API_ASYNC_UNKNOWN,
};

/* Returns the state of the operation in a response. No I/O. */
enum api_async_state api_operation_state(const struct cloud *cloud, const json_t *response,
					 struct fault *fault);
