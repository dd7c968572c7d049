// SPDX-License-Identifier: BSD-3-Clause

#include "fence_quorate_redfish/logout.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/file.h"
#include "base/hash.h"
#include "http/http.h"
#include "ocf/call.h"
#include "text/json.h"

#define LOGOUT_MS 5000
#define LOGOUT_SEND_MS 1000
#define LOGOUT_AGAIN_MS 300
#define LOGOUT_TRIES 3

/*
 * Extracts the path of a session's URL and ignores its host, because a BMC may call itself by
 * another host name or be behind NAT.
 */
static bool logout_take_path(const char *text, char uri[CONNECTION_URI_MAX])
{
	static const struct connection anywhere = {.base = ""};
	const char *host = text && *text != '/' ? strstr(text, "://") : NULL;

	if (host)
		text = strchr(host + 3, '/');
	return text && !connection_uri(&anywhere, text, uri);
}

void logout_find_uri(const struct http_answer *answer, const char *sessions,
		     char uri[CONNECTION_URI_MAX])
{
	char text[CONNECTION_BASE_MAX + CONNECTION_URI_MAX], id[128];
	const size_t length = strlen(sessions);
	AUTO_JSON json_t *body = NULL;

	*uri = '\0';
	if (logout_take_path(http_header(answer, "location", text, sizeof(text)), uri) ||
	    json_read(answer->body.data, answer->body.length, NULL, &body) ||
	    logout_take_path(json_string_value(json_object_get(body, "@odata.id")), uri) ||
	    !json_text_at(body, "Id", id, sizeof(id)) || !*id)
		return;
	(void)snprintf(text, sizeof(text), "%s%s%s", sessions,
		       length && sessions[length - 1] == '/' ? "" : "/", id);
	(void)logout_take_path(text, uri);
}

static bool logout_path(const struct connection *connection, const char *name, char path[PATH_MAX])
{
	return snprintf(path, PATH_MAX, "%s/redfish-%016" PRIx64 "-%s.session",
			call_run_directory(), hash_text(connection->base), name) < PATH_MAX;
}

void logout_record(struct logout *logout, const struct connection *connection)
{
	AUTO_CLOSE int fd = -1;
	char name[48];

	(void)snprintf(name, sizeof(name), "%d-%lld", (int)getpid(), deadline_now());
	if (*logout->uri && connection->token.text && !file_directory(call_run_directory()) &&
	    logout_path(connection, name, logout->path))
		fd = open(logout->path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0) {
		*logout->path = '\0';
		return;
	}
	if (!flock(fd, LOCK_EX)) /* lock first: other calls skip the file while it is empty */
		(void)dprintf(fd, "uri=%s\ntoken=%s\n", logout->uri, connection->token.text);
	logout->lock = TAKE_FD(fd);
}

/* Returns whether the BMC gave a final response. 401 and 404 mean that the session has expired. */
static bool logout_send(const struct connection *connection, const char *uri,
			const struct deadline *deadline, int tries)
{
	struct connection closing = *connection;

	closing.deadline = deadline;
	closing.closing = true;
	for (;;) {
		AUTO_HTTP_ANSWER struct http_answer answer = HTTP_ANSWER_INIT;

		if (!connection_send(&closing, "DELETE", uri, NULL, NULL, &answer) &&
		    answer.status != 409 && answer.status != 429 && answer.status < 500)
			return true;
		if (!--tries || connection_pause(&closing, LOGOUT_AGAIN_MS, NULL))
			return false;
	}
}

void logout_run(struct logout *logout, struct connection *connection)
{
	/* A slow BMC gets the request, but the result of the action does not wait for its response. */
	const bool slow = http_latency(connection->http) > LOGOUT_MS;
	const struct deadline deadline = deadline_in(slow ? LOGOUT_SEND_MS : LOGOUT_MS);
	const bool closed = !*logout->uri ||
			    logout_send(connection, logout->uri, &deadline, LOGOUT_TRIES) || slow;

	if (*logout->path && closed)
		(void)unlink(logout->path);
	if (*logout->path)
		(void)close(logout->lock);
	*logout->uri = *logout->path = '\0';
	secret_wipe(&connection->token);
}

/*
 * Closes the session recorded in a file, unless a running call holds the file's lock. The request
 * uses that session's own token, so it cannot close a newer session to which the BMC has given the
 * same URI.
 */
static void logout_file(const struct connection *connection, const char *path,
			const struct deadline *deadline)
{
	AUTO_SECRET struct secret kept = SECRET_INIT, uri = SECRET_INIT, token = SECRET_INIT;
	AUTO_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
	struct connection old = *connection;
	char checked[CONNECTION_URI_MAX];

	if (fd < 0 || flock(fd, LOCK_EX | LOCK_NB) || secret_read(path, NULL, &kept) ||
	    secret_value(&kept, "uri", &uri) || secret_value(&kept, "token", &token))
		return;
	old.token = token;
	if (connection_uri(connection, uri.text, checked) ||
	    logout_send(&old, checked, deadline, 1))
		(void)unlink(path);
}

void logout_abandoned(const struct connection *connection)
{
	const struct deadline deadline = deadline_within(connection->deadline, LOGOUT_MS);
	char pattern[PATH_MAX];
	glob_t found;

	if (!logout_path(connection, "*", pattern) || glob(pattern, 0, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++)
		logout_file(connection, found.gl_pathv[i], &deadline);
	globfree(&found);
}
