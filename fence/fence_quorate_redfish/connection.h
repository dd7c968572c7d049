/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The connection to the Redfish service of one BMC: authentication, retries of reads, redirects
 * within the BMC, and the logout.
 */
#pragma once

#include <jansson.h>
#include <limits.h>

#include "base/secret.h"

struct deadline;
struct fault;
struct http_session;
struct http_response;

#define CONNECTION_URI_MAX 512
#define CONNECTION_BASE_URL_MAX 320

struct connection {
	const char *user, *password; /* borrowed */
	const struct deadline *deadline;
	struct http_session *http;
	char base_url[CONNECTION_BASE_URL_MAX]; /* "https://host:port" */
	struct secret session_token;		/* the session's token, if logged in */
	bool uses_basic_auth;			/* without a session: send user and password */
	bool is_logging_out; /* logging out, which a termination signal does not interrupt */
};

/*
 * Blocks or unblocks the termination signals. While one of them is pending, requests and pauses return
 * -EINTR, so that the agent can close its sessions before the signal takes effect.
 */
void connection_defer_signals(bool defer);

/* Extracts the path from a URI. Returns 0, or -EBADMSG if the URI points to another host than the BMC. */
int connection_parse_uri(const struct connection *connection, const char *text,
			 char uri[CONNECTION_URI_MAX]);

/*
 * Sends a request, and follows one redirect within the BMC with the same method. Returns 0 with any HTTP
 * response, or -errno.
 */
int connection_send(struct connection *connection, const char *method, const char *uri,
		    const char *body, struct fault *fault, struct http_response *ret_response);

/*
 * Reads a resource, and retries transient failures until the deadline. Returns 0; -EKEYEXPIRED if the
 * session has expired; -EACCES; or -errno.
 */
int connection_get_json(struct connection *connection, const char *uri, struct fault *fault,
			json_t **ret_json);

/*
 * Returns whether an error response says that the BMC is not ready: by its status, or by one of the
 * messages that BMCs send with other statuses, mostly 400.
 */
bool response_says_not_ready(const struct http_response *response);

void fault_from_response(const struct http_response *response, struct fault *fault);

/* Sleeps. Returns 0, or -ETIMEDOUT immediately if the deadline would pass first. */
int connection_sleep(const struct connection *connection, long long delay_ms, struct fault *fault);

/*
 * Closing Redfish sessions. A BMC allows only a few, so leaked sessions eventually block fencing.
 *
 * Pacemaker ends an agent that times out with SIGKILL. Each session is therefore recorded in a private,
 * locked file in the run directory (lines uri= and token=), and the next call for the same BMC closes the
 * sessions whose files are no longer locked.
 */

struct redfish_session {
	char session_uri[CONNECTION_URI_MAX]; /* URI of the open session, or "" */
	char file_path[PATH_MAX];	      /* path of the file that records the session, or "" */
	int lock_fd;
};

/* Takes the URI from Location, @odata.id, or Id. Pure. */
void session_uri_from_login(const struct http_response *response, const char *sessions,
			    char uri[CONNECTION_URI_MAX]);

/* Writes the session's URI and the connection's token to a locked file in the run directory. */
void session_file_save(struct redfish_session *session, const struct connection *connection);

/*
 * Closes the session, if one is open. If the BMC does not respond, the session's file stays for the
 * next call.
 */
void redfish_logout(struct redfish_session *session, struct connection *connection);

/* Closes the sessions that earlier calls have left on this BMC. */
void logout_abandoned_sessions(const struct connection *connection);
