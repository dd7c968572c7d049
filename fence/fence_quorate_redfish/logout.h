/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Closing Redfish sessions. A BMC allows only a few, so leaked sessions eventually block fencing.
 *
 * Pacemaker ends an agent that times out with SIGKILL. Each session is therefore recorded in a private,
 * locked file in the run directory (lines uri= and token=), and the next call for the same BMC closes the
 * sessions whose files are no longer locked.
 */
#pragma once

#include <limits.h>

#include "fence_quorate_redfish/connection.h"

struct logout {
	char uri[CONNECTION_URI_MAX]; /* URI of the open session, or "" */
	char path[PATH_MAX];	      /* path of the file that records the session, or "" */
	int lock;
};

/* Extracts the URI of a new session from the login response: Location, @odata.id, or Id. Pure. */
void logout_find_uri(const struct http_answer *answer, const char *sessions,
		     char uri[CONNECTION_URI_MAX]);

/* Writes logout->uri and the connection's token to a locked file in the run directory. */
void logout_record(struct logout *logout, const struct connection *connection);

/*
 * Closes the session, if one is open. If the BMC does not respond, the session's file stays for the
 * next call.
 */
void logout_run(struct logout *logout, struct connection *connection);

/* Closes the sessions that earlier calls have left on this BMC. */
void logout_abandoned(const struct connection *connection);
