// SPDX-License-Identifier: BSD-3-Clause

#include "fence_quorate_redfish/connection.h"

#include <ctype.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "http/http.h"
#include "text/json.h"

#define CONNECTION_AGAIN_MS 1000
#define CONNECTION_RATE_MOST_S 3600
#define CONNECTION_SIGNAL_MS 200 /* between two checks for a termination signal */

static const int connection_signals[] = {SIGTERM, SIGINT, SIGHUP};

void connection_defer_signals(bool defer)
{
	sigset_t set;

	(void)sigemptyset(&set);
	for (size_t i = 0; i < ARRAY_SIZE(connection_signals); i++) {
		struct sigaction action;

		if (!sigaction(connection_signals[i], NULL, &action) &&
		    action.sa_handler != SIG_IGN)
			(void)sigaddset(&set, connection_signals[i]);
	}
	(void)sigprocmask(defer ? SIG_BLOCK : SIG_UNBLOCK, &set, NULL);
}

static int connection_check_signals(const struct connection *connection, struct fault *fault)
{
	sigset_t set;

	if (connection->closing || sigpending(&set))
		return 0;
	for (size_t i = 0; i < ARRAY_SIZE(connection_signals); i++)
		if (sigismember(&set, connection_signals[i]) == 1)
			return fault_set(fault, FAULT_GENERIC, -EINTR, "interrupted by a signal");
	return 0;
}

int connection_pause(const struct connection *connection, long long milliseconds,
		     struct fault *fault)
{
	const struct deadline until = deadline_in(milliseconds);

	if (deadline_left(connection->deadline) <= milliseconds) {
		if (fault)
			fault->kind = FAULT_TIMEOUT;
		return -ETIMEDOUT;
	}
	while (!deadline_passed(&until)) {
		const struct deadline slice = deadline_within(&until, CONNECTION_SIGNAL_MS);

		if (connection_check_signals(connection, fault))
			return -EINTR;
		(void)poll(NULL, 0, deadline_left(&slice));
	}
	return 0;
}

int connection_uri(const struct connection *connection, const char *text,
		   char uri[CONNECTION_URI_MAX])
{
	static const char usual[] = ":443"; /* the default port, which a URL may omit */
	size_t base = strlen(connection->base);

	if (strncmp(text, connection->base, base) && base > strlen(usual) &&
	    !strcmp(connection->base + base - strlen(usual), usual))
		base -= strlen(usual);
	if (!strncmp(text, connection->base, base) && text[base] == '/')
		text += base;
	if (text[0] != '/' || text[1] == '/' || strlen(text) >= CONNECTION_URI_MAX)
		return -EBADMSG;
	for (const char *c = text; *c; c++)
		if (!isgraph((unsigned char)*c))
			return -EBADMSG;
	(void)snprintf(uri, CONNECTION_URI_MAX, "%s", text);
	return 0;
}

static int connection_once(struct connection *connection, const char *method, const char *uri,
			   const char *body, struct fault *fault, struct http_answer *ret_answer)
{
	char url[CONNECTION_BASE_MAX + CONNECTION_URI_MAX], header[1100];
	const char *headers[5] = {"Accept: application/json", "OData-Version: 4.0", NULL};
	struct http_request request = {.method = method,
				       .url = url,
				       .headers = headers,
				       .body = body,
				       .changes = strcmp(method, "GET") != 0};
	int count = 2, r = connection_check_signals(connection, fault);

	if (r)
		return r;
	(void)snprintf(url, sizeof(url), "%s%s", connection->base, uri);
	if (body)
		headers[count++] = "Content-Type: application/json";
	if (connection->token.text) {
		(void)snprintf(header, sizeof(header), "X-Auth-Token: %s", connection->token.text);
		headers[count++] = header;
	} else if (connection->basic) {
		request.user = connection->user;
		request.password = connection->password;
	}
	r = http_run(connection->http, &request, connection->deadline, fault, ret_answer);
	explicit_bzero(header, sizeof(header));
	return r;
}

/* Returns whether the status is a redirect. Unlike a browser, the agent keeps the method after 301 and 302. */
static bool connection_is_moved(long status)
{
	return status == 301 || status == 302 || status == 307 || status == 308;
}

int connection_send(struct connection *connection, const char *method, const char *uri,
		    const char *body, struct fault *fault, struct http_answer *ret_answer)
{
	AUTO_HTTP_ANSWER struct http_answer answer = HTTP_ANSWER_INIT;
	char location[CONNECTION_BASE_MAX + CONNECTION_URI_MAX], other[CONNECTION_URI_MAX];
	int r = connection_once(connection, method, uri, body, fault, &answer);

	if (!r && connection_is_moved(answer.status) &&
	    http_header(&answer, "location", location, sizeof(location)) &&
	    !connection_uri(connection, location, other)) {
		http_answer_release(&answer);
		answer = HTTP_ANSWER_INIT;
		r = connection_once(connection, method, other, body, fault, &answer);
	}
	if (!r && ret_answer) {
		*ret_answer = answer;
		answer = HTTP_ANSWER_INIT;
	}
	return r;
}

/* Returns whether a message ID, "REGISTRY.VERSION.KEY", or a message's text says to retry later. */
static bool connection_says_later(const json_t *id, const json_t *text)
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
	const char *dot = json_is_string(id) ? strrchr(json_string_value(id), '.') : NULL;

	for (size_t i = 0; json_is_string(id) && i < ARRAY_SIZE(keys); i++)
		if (!strcmp(dot ? dot + 1 : json_string_value(id), keys[i]))
			return true;
	return json_is_string(text) && strcasestr(json_string_value(text), "not ready");
}

bool connection_is_not_ready(const struct http_answer *answer)
{
	AUTO_JSON json_t *json = NULL;
	const json_t *error, *messages;

	if (answer->status == 429 || answer->status == 503)
		return true;
	if (json_read(answer->body.data, answer->body.length, NULL, &json))
		return false;
	error = json_object_get(json, "error");
	messages = json_object_get(error, "@Message.ExtendedInfo");
	for (size_t i = 0; i < json_array_size(messages); i++)
		if (connection_says_later(json_at(json_array_get(messages, i), "MessageId"),
					  json_at(json_array_get(messages, i), "Message")))
			return true;
	return connection_says_later(json_at(error, "code"), json_at(error, "message"));
}

void connection_refused(const struct http_answer *answer, struct fault *fault)
{
	AUTO_JSON json_t *json = NULL;
	char text[160] = "";

	if (!json_read(answer->body.data, answer->body.length, NULL, &json)) {
		const json_t *error = json_object_get(json, "error");
		const json_t *said = json_object_get(
			json_array_get(json_object_get(error, "@Message.ExtendedInfo"), 0),
			"Message");

		if (!said) /* iLO sends only the ID */
			said = json_at(
				json_array_get(json_object_get(error, "@Message.ExtendedInfo"), 0),
				"MessageId");
		if (!said)
			said = json_object_get(error, "message");
		if (json_is_string(said))
			(void)snprintf(text, sizeof(text), ": %s", json_string_value(said));
	}
	(void)fault_set(fault, answer->status == 403 ? FAULT_PERM : FAULT_GENERIC, 0,
			"the BMC returned HTTP %ld%s", answer->status, text);
}

/* Returns the milliseconds to wait before retrying a read, or -errno if a retry cannot succeed. */
static long long connection_again(struct connection *connection, const struct http_answer *answer,
				  struct fault *fault)
{
	const long seconds = http_retry_after(answer, time(NULL));
	const long long wait = seconds > 0 && seconds < CONNECTION_RATE_MOST_S ?
				       seconds * 1000LL :
				       CONNECTION_AGAIN_MS;

	connection_refused(answer, fault);
	if (connection_is_not_ready(answer))
		return wait;
	switch (answer->status) {
	case 401:
		fault->kind = FAULT_PERM;
		return connection->token.text ? -EKEYEXPIRED : -EACCES;
	case 403:
		return -EACCES;
	case 404:
	case 410:
		return -ENOENT;
	default:
		break;
	}
	/* iLO reports a state that will pass as InvalidOperationForSystemState. */
	return answer->status == 408 || answer->status == 409 || answer->status >= 500 ||
			       seconds >= 0 ||
			       strstr(answer->body.data, "InvalidOperationForSystemState") ?
		       wait :
		       -EIO;
}

int connection_get(struct connection *connection, const char *uri, struct fault *fault,
		   json_t **ret_json)
{
	for (;;) {
		AUTO_HTTP_ANSWER struct http_answer answer = HTTP_ANSWER_INIT;
		long long wait = CONNECTION_AGAIN_MS;
		int r = connection_send(connection, "GET", uri, NULL, fault, &answer);

		if (r == -EPROTO || r == -EINVAL || r == -ENOMEM || r == -EINTR)
			return r;
		if (r ==
		    -ETIMEDOUT) /* the request is still open, and may be answered at any moment */
			wait = 0;
		if (!r && answer.status == 200 && !connection_is_not_ready(&answer)) {
			r = json_read(answer.body.data, answer.body.length, fault, ret_json);
			if (!r) {
				if (fault)
					*fault = FAULT_INIT;
				return 0;
			}
		} else if (!r) {
			wait = connection_again(connection, &answer, fault);
			if (wait < 0)
				return (int)wait;
		}
		r = connection_pause(connection, wait, fault);
		if (r)
			return r;
	}
}
