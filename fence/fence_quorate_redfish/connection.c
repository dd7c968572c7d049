// SPDX-License-Identifier: BSD-3-Clause

#include "fence_quorate_redfish/connection.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/hash.h"
#include "http/http.h"
#include "ocf/call.h"
#include "text/json.h"

#define CONNECTION_RETRY_DELAY_MS 1000
#define CONNECTION_RETRY_AFTER_MAX_S 3600
#define SIGNAL_POLL_INTERVAL_MS 200
#define LOGOUT_TIMEOUT_MS 5000
#define SLOW_BMC_LOGOUT_TIMEOUT_MS 1000
#define LOGOUT_RETRY_DELAY_MS 300
#define LOGOUT_TRIES 3

static const int termination_signals[] = {SIGTERM, SIGINT, SIGHUP};

void connection_defer_signals(bool defer)
{
	sigset_t set;

	(void)sigemptyset(&set);
	for (size_t i = 0; i < ARRAY_SIZE(termination_signals); i++) {
		struct sigaction old;

		if (!sigaction(termination_signals[i], NULL, &old) && old.sa_handler != SIG_IGN)
			(void)sigaddset(&set, termination_signals[i]);
	}
	(void)sigprocmask(defer ? SIG_BLOCK : SIG_UNBLOCK, &set, NULL);
}

static int connection_check_signals(const struct connection *connection, struct fault *fault)
{
	sigset_t set;

	if (connection->is_logging_out || sigpending(&set))
		return 0;
	for (size_t i = 0; i < ARRAY_SIZE(termination_signals); i++)
		if (sigismember(&set, termination_signals[i]) == 1)
			return fault_set(fault, FAULT_GENERIC, -EINTR, "interrupted by a signal");
	return 0;
}

int connection_sleep(const struct connection *connection, long long delay_ms, struct fault *fault)
{
	const struct deadline until = deadline_in(delay_ms);

	if (deadline_left_ms(connection->deadline) <= delay_ms) {
		if (fault)
			fault->kind = FAULT_TIMEOUT;
		return -ETIMEDOUT;
	}
	while (!deadline_passed(&until)) {
		const struct deadline slice = deadline_capped(&until, SIGNAL_POLL_INTERVAL_MS);

		if (connection_check_signals(connection, fault))
			return -EINTR;
		(void)poll(NULL, 0, deadline_left_ms(&slice));
	}
	return 0;
}

int connection_parse_uri(const struct connection *connection, const char *text,
			 char uri[CONNECTION_URI_MAX])
{
	static const char default_port[] = ":443"; /* a URL may omit it */
	size_t base = strlen(connection->base_url);

	if (strncmp(text, connection->base_url, base) && base > strlen(default_port) &&
	    !strcmp(connection->base_url + base - strlen(default_port), default_port))
		base -= strlen(default_port);
	if (!strncmp(text, connection->base_url, base) && text[base] == '/')
		text += base;
	if (text[0] != '/' || text[1] == '/' || strlen(text) >= CONNECTION_URI_MAX)
		return -EBADMSG;
	for (const char *c = text; *c; c++)
		if (!isgraph((unsigned char)*c))
			return -EBADMSG;
	(void)snprintf(uri, CONNECTION_URI_MAX, "%s", text);
	return 0;
}

static int connection_send_once(struct connection *connection, const char *method, const char *uri,
				const char *body, struct fault *fault,
				struct http_response *ret_response)
{
	char url[CONNECTION_BASE_URL_MAX + CONNECTION_URI_MAX], header[1100];
	const char *headers[5] = {"Accept: application/json", "OData-Version: 4.0", NULL};
	struct http_request request = {.method = method,
				       .url = url,
				       .headers = headers,
				       .body = body,
				       .is_write = strcmp(method, "GET") != 0};
	int count = 2, r = connection_check_signals(connection, fault);

	if (r)
		return r;
	(void)snprintf(url, sizeof(url), "%s%s", connection->base_url, uri);
	if (body)
		headers[count++] = "Content-Type: application/json";
	if (connection->session_token.text) {
		(void)snprintf(header, sizeof(header), "X-Auth-Token: %s",
			       connection->session_token.text);
		headers[count++] = header;
	} else if (connection->uses_basic_auth) {
		request.user = connection->user;
		request.password = connection->password;
	}
	r = http_perform(connection->http, &request, connection->deadline, fault, ret_response);
	explicit_bzero(header, sizeof(header));
	return r;
}

/* Unlike a browser, the agent keeps the method after 301 and 302. */
int connection_send(struct connection *connection, const char *method, const char *uri,
		    const char *body, struct fault *fault, struct http_response *ret_response)
{
	char location[CONNECTION_BASE_URL_MAX + CONNECTION_URI_MAX], other[CONNECTION_URI_MAX];
	const int r = connection_send_once(connection, method, uri, body, fault, ret_response);
	const long status = r ? 0 : ret_response->status;

	if ((status != 301 && status != 302 && status != 307 && status != 308) ||
	    !http_response_header(ret_response, "location", location, sizeof(location)) ||
	    connection_parse_uri(connection, location, other))
		return r;
	http_response_release(ret_response);
	return connection_send_once(connection, method, other, body, fault, ret_response);
}

/* Returns whether a message ID, "REGISTRY.VERSION.KEY", or a message's text says to retry later. */
static bool message_says_not_ready(const char *id, const char *text)
{
	static const char *const keys[] = {
		/* DMTF's Base registry */
		"ServiceTemporarilyUnavailable",
		"ServiceShuttingDown",
		"ServiceInUnknownState",
		"ResourceInUse",
		"ResourceInStandby",
		/* HPE iLO */
		"ResourceNotReadyRetry",
		/* Dell iDRAC */
		"SWC0700",
		"SYS518",
		"RAC0508",
	};
	const char *dot = id ? strrchr(id, '.') : NULL;

	for (size_t i = 0; id && i < ARRAY_SIZE(keys); i++)
		if (!strcmp(dot ? dot + 1 : id, keys[i]))
			return true;
	return text && strcasestr(text, "not ready");
}

bool response_says_not_ready(const struct http_response *response)
{
	AUTO_JSON json_t *json = NULL;

	if (response->status == 429 || response->status == 503)
		return true;
	if (json_parse(response->body.data, response->body.length, NULL, &json))
		return false;
	JSON_EACH(info, json_object_get(json_at(json, "error"), "@Message.ExtendedInfo"))
		if (message_says_not_ready(json_string_at(info, "MessageId"),
					   json_string_at(info, "Message")))
			return true;
	return message_says_not_ready(json_string_at(json, "error.code"),
				      json_string_at(json, "error.message"));
}

void fault_from_response(const struct http_response *response, struct fault *fault)
{
	AUTO_JSON json_t *json = NULL;
	const json_t *info;
	const char *message;

	(void)json_parse(response->body.data, response->body.length, NULL, &json);
	info = json_at(json_object_get(json_at(json, "error"), "@Message.ExtendedInfo"), "[0]");
	/* iLO sends only the ID. */
	message = json_string_value(json_at(info, "Message")	       ?:
					    json_at(info, "MessageId") ?:
					    json_at(json, "error.message"));
	(void)fault_set(fault, response->status == 403 ? FAULT_PERM : FAULT_GENERIC, 0,
			"the BMC returned HTTP %ld%s%.157s", response->status, message ? ": " : "",
			message ?: "");
}

/* Returns the milliseconds to wait before retrying a read, or -errno if a retry cannot succeed. */
static long long connection_retry_delay_ms(struct connection *connection,
					   const struct http_response *response,
					   struct fault *fault)
{
	const long seconds = http_retry_after_s(response, time(NULL));
	const long long wait = seconds > 0 && seconds < CONNECTION_RETRY_AFTER_MAX_S ?
				       seconds * 1000LL :
				       CONNECTION_RETRY_DELAY_MS;

	fault_from_response(response, fault);
	if (response_says_not_ready(response))
		return wait;
	if (response->status == 401) {
		fault->kind = FAULT_PERM;
		return connection->session_token.text ? -EKEYEXPIRED : -EACCES;
	}
	if (response->status == 403)
		return -EACCES;
	if (response->status == 404 || response->status == 410)
		return -ENOENT;
	/* iLO reports a state that will pass as InvalidOperationForSystemState. */
	if (response->status == 408 || response->status == 409 || response->status >= 500 ||
	    seconds >= 0 || strstr(response->body.data, "InvalidOperationForSystemState"))
		return wait;
	return -EIO;
}

int connection_get_json(struct connection *connection, const char *uri, struct fault *fault,
			json_t **ret_json)
{
	for (;;) {
		AUTO_HTTP_RESPONSE struct http_response response = HTTP_RESPONSE_INIT;
		long long wait = CONNECTION_RETRY_DELAY_MS;
		int r = connection_send(connection, "GET", uri, NULL, fault, &response);

		if (r == -EPROTO || r == -EINVAL || r == -ENOMEM || r == -EINTR)
			return r;
		/* After a timeout the request is still open, and may be answered at any moment. */
		if (r == -ETIMEDOUT)
			wait = 0;
		if (!r && response.status == 200 && !response_says_not_ready(&response)) {
			r = json_parse(response.body.data, response.body.length, fault, ret_json);
			if (!r) {
				*fault = FAULT_INIT;
				return 0;
			}
		} else if (!r) {
			wait = connection_retry_delay_ms(connection, &response, fault);
			if (wait < 0)
				return (int)wait;
		}
		r = connection_sleep(connection, wait, fault);
		if (r)
			return r;
	}
}

/*
 * Extracts the path of a session's URL and ignores its host, because a BMC may call itself by
 * another host name or be behind NAT.
 */
static bool url_extract_path(const char *text, char uri[CONNECTION_URI_MAX])
{
	static const struct connection any_host = {.base_url = ""};
	const char *host = text && *text != '/' ? strstr(text, "://") : NULL;

	if (host)
		text = strchr(host + 3, '/');
	return text && !connection_parse_uri(&any_host, text, uri);
}

void session_uri_from_login(const struct http_response *response, const char *sessions,
			    char uri[CONNECTION_URI_MAX])
{
	char text[CONNECTION_BASE_URL_MAX + CONNECTION_URI_MAX], id[128];
	const size_t length = strlen(sessions);
	AUTO_JSON json_t *body = NULL;

	*uri = '\0';
	if (url_extract_path(http_response_header(response, "location", text, sizeof(text)), uri) ||
	    json_parse(response->body.data, response->body.length, NULL, &body) ||
	    url_extract_path(json_string_value(json_object_get(body, "@odata.id")), uri) ||
	    !json_scalar_text_at(body, "Id", id, sizeof(id)) || !*id)
		return;
	(void)snprintf(text, sizeof(text), "%s%s%s", sessions,
		       length && sessions[length - 1] == '/' ? "" : "/", id);
	(void)url_extract_path(text, uri);
}

static bool session_file_path(const struct connection *connection, const char *name,
			      char path[PATH_MAX])
{
	return snprintf(path, PATH_MAX, "%s/redfish-%016" PRIx64 "-%s.session",
			call_run_directory(), hash_text(connection->base_url), name) < PATH_MAX;
}

void session_file_save(struct redfish_session *session, const struct connection *connection)
{
	AUTO_CLOSE int fd = -1;
	char name[48];

	(void)snprintf(name, sizeof(name), "%d-%lld", (int)getpid(), clock_ns(CLOCK_MONOTONIC));
	if (*session->session_uri && connection->session_token.text &&
	    !file_ensure_directory(call_run_directory()) &&
	    session_file_path(connection, name, session->file_path))
		fd = open(session->file_path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0) {
		*session->file_path = '\0';
		return;
	}
	if (!flock(fd, LOCK_EX)) /* lock first: other calls skip the file while it is empty */
		(void)dprintf(fd, "uri=%s\ntoken=%s\n", session->session_uri,
			      connection->session_token.text);
	session->lock_fd = TAKE_FD(fd);
}

/* Returns whether the BMC gave a final response. 401 and 404 mean that the session has expired. */
static bool logout_send(const struct connection *connection, const char *uri,
			const struct deadline *deadline, int tries)
{
	struct connection closing = *connection;

	closing.deadline = deadline;
	closing.is_logging_out = true;
	for (;;) {
		AUTO_HTTP_RESPONSE struct http_response response = HTTP_RESPONSE_INIT;

		if (!connection_send(&closing, "DELETE", uri, NULL, NULL, &response) &&
		    response.status != 409 && response.status != 429 && response.status < 500)
			return true;
		if (!--tries || connection_sleep(&closing, LOGOUT_RETRY_DELAY_MS, NULL))
			return false;
	}
}

void redfish_logout(struct redfish_session *session, struct connection *connection)
{
	/* A slow BMC gets the request, but the result of the action does not wait for its response. */
	const bool slow = http_latency_ms(connection->http) > LOGOUT_TIMEOUT_MS;
	const struct deadline deadline =
		deadline_in(slow ? SLOW_BMC_LOGOUT_TIMEOUT_MS : LOGOUT_TIMEOUT_MS);
	const bool closed =
		!*session->session_uri ||
		logout_send(connection, session->session_uri, &deadline, LOGOUT_TRIES) || slow;

	if (*session->file_path && closed)
		(void)unlink(session->file_path);
	if (*session->file_path)
		(void)close(session->lock_fd);
	*session->session_uri = *session->file_path = '\0';
	secret_destroy(&connection->session_token);
}

/*
 * Closes the session recorded in a file, unless a running call holds the file's lock. The request
 * uses that session's own token, so it cannot close a newer session to which the BMC has given the
 * same URI.
 */
static void logout_saved_session(const struct connection *connection, const char *path,
				 const struct deadline *deadline)
{
	AUTO_SECRET struct secret saved = SECRET_INIT, uri = SECRET_INIT, token = SECRET_INIT;
	AUTO_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
	struct connection old = *connection;
	char checked[CONNECTION_URI_MAX];

	if (fd < 0 || flock(fd, LOCK_EX | LOCK_NB) || secret_read(path, NULL, &saved) ||
	    secret_find_value(&saved, "uri", &uri) || secret_find_value(&saved, "token", &token))
		return;
	old.session_token = token;
	if (connection_parse_uri(connection, uri.text, checked) ||
	    logout_send(&old, checked, deadline, 1))
		(void)unlink(path);
}

void logout_abandoned_sessions(const struct connection *connection)
{
	const struct deadline deadline = deadline_capped(connection->deadline, LOGOUT_TIMEOUT_MS);
	char pattern[PATH_MAX];
	glob_t found;

	if (!session_file_path(connection, "*", pattern) || glob(pattern, 0, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++)
		logout_saved_session(connection, found.gl_pathv[i], &deadline);
	globfree(&found);
}
