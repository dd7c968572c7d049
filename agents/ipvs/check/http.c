// SPDX-License-Identifier: BSD-3-Clause
/*
 * HTTP/1.0 and 1.1 check: the status, digest and content of one page (RFC 9110, RFC 9112).
 *
 * The probe ends as soon as its outcome is certain: after the status line if the body does not
 * matter, otherwise at a match or the end of the body.
 *
 * If check->follow is set (as in ldirectord), a redirect counts as healthy. If the content matters,
 * the redirect is followed, but only to the same host and port: a response from another server
 * proves nothing about this one.
 */

#include <md5.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "ipvs/check/http_framing.h"
#include "ipvs/check/kind.h"

#define HTTP_HEAD_MAX (16U * 1024)  /* bytes of status line and headers */
#define HTTP_KEPT_MAX (256U * 1024) /* bytes of the body that are kept for matching */
#define HTTP_BODY_MAX (16U << 20)   /* bytes of the body */
#define HTTP_INTERIM_MAX 8	    /* interim (1xx) responses before the final one */
#define HTTP_MOVES_MAX 7	    /* redirects to follow */

enum http_stage {
	HTTP_HEAD,
	HTTP_BODY
};

struct http_state {
	const struct target *target;
	struct http_framing http_framing;
	MD5_CTX md5;
	struct buf kept;
	size_t body;	/* bytes of the body received */
	size_t matched; /* length of `kept` at the last match attempt */
	char *moved;	/* owned: path of the current redirect, or NULL */
	int moves;
};

static const char *http_host(const struct target *target)
{
	if (target->url && target->url->host)
		return target->url->host;
	return target->check->host;
}

static const char *http_digest_wanted(const struct target *target)
{
	return target->url ? target->url->digest : NULL;
}

/* Returns the value of the Host header as three pieces to concatenate. */
static void http_host_header(const struct target *target, char text[INET_TEXT_MAX],
			     const char *ret_pieces[3])
{
	const char *host = http_host(target);
	const bool six = !host && target->address.family == AF_INET6;

	ret_pieces[0] = six ? "[" : "";
	ret_pieces[1] = host ? host : inet_host_text(&target->address, text);
	ret_pieces[2] = six ? "]" : "";
}

/* Appends the path, percent-encoding spaces and control characters. */
static void http_add_path(struct buf *out, const char *path)
{
	for (size_t length; *path; path += length) {
		for (length = 0; (unsigned char)path[length] > ' ' && path[length] != 0x7f;)
			length++;
		buf_add(out, path, length);
		if (path[length])
			buf_addf(out, "%%%02X", (unsigned char)path[length++]);
	}
}

static enum exchange_progress http_begin(struct exchange *exchange)
{
	const struct target *target = exchange->target;
	const struct check *check = target->check;
	struct http_state *state = exchange->state;
	const char *path = state->moved ? state->moved :
			   target->url	? target->url->path :
					  check->request;
	struct buf *out = &exchange->out;
	const char *host[3];
	char text[INET_TEXT_MAX];

	exchange->stage = HTTP_HEAD;
	state->target = target;
	state->kept = BUF_INIT;
	if (http_digest_wanted(target))
		MD5Init(&state->md5);
	http_framing_init(&state->http_framing,
			  check->method && !strcasecmp(check->method, "HEAD"));
	/* Append pieces, because printf formatting would cost more than the rest of the request. */
	buf_adds(out, check->method ? check->method : "GET");
	/* A request to a proxy contains a full URL. */
	buf_adds(out, path && (*path == '/' || strstr(path, "://")) ? " " : " /");
	http_add_path(out, path ? path : "");
	buf_adds(out, " HTTP/");
	buf_adds(out, check->version ? check->version : "1.0");
	buf_adds(out, "\r\nHost: ");
	http_host_header(target, text, host);
	for (size_t i = 0; i < ARRAY_SIZE(host); i++)
		buf_adds(out, host[i]);
	buf_adds(out, "\r\nUser-Agent: quorate\r\nAccept: */*\r\nConnection: close\r\n\r\n");
	return EXCHANGE_OPEN;
}

static bool http_wants_body(const struct target *target)
{
	return target->pattern || http_digest_wanted(target);
}

static bool http_has_moved(const struct exchange *exchange)
{
	const int status = ((const struct http_state *)exchange->state)->http_framing.status;

	return exchange->target->check->follow &&
	       ((status >= 301 && status <= 303) || status == 307 || status == 308);
}

/* Copies a header's value. Returns false if it is missing or too long. */
static bool http_header(const char *head, size_t length, const char *name, char *value, size_t size)
{
	for (const char *line = memchr(head, '\n', length); line;
	     line = memchr(line, '\n', (size_t)(head + length - line))) {
		size_t n, left = (size_t)(head + length - ++line);

		if (left <= strlen(name) || strncasecmp(line, name, strlen(name)) != 0)
			continue;
		line += strlen(name);
		left -= strlen(name);
		for (; left && *line == ' '; line++)
			left--;
		for (n = 0; n < left && (unsigned char)line[n] > ' ';)
			n++;
		if (!n || n >= size)
			return false;
		memcpy(value, line, n);
		value[n] = '\0';
		return true;
	}
	return false;
}

/*
 * Returns the part of the redirect URL `place` after the host, or NULL if the URL names a different
 * host than the target's.
 */
static const char *http_behind_host(const struct target *target, const char *place)
{
	const char *host[3];
	char text[INET_TEXT_MAX];

	http_host_header(target, text, host);
	for (size_t i = 0; i < ARRAY_SIZE(host); i++) {
		if (strncasecmp(place, host[i], strlen(host[i])) != 0)
			return NULL;
		place += strlen(host[i]);
	}
	return place;
}

/*
 * Returns the path of a redirect to the same server, or NULL. A URL without a port is accepted,
 * because it refers to the service's port, which may differ from the server's.
 */
static const char *http_same_place(const struct target *target, const char *place)
{
	const char *const scheme = target->tls ? "https://" : "http://";
	unsigned int port = target->port;
	int digits = 0;

	if (*place == '/' && place[1] != '/')
		return place;
	if (strncasecmp(place, scheme, strlen(scheme)) != 0)
		return NULL;
	place = http_behind_host(target, place + strlen(scheme));
	if (place && *place == ':') {
		if (sscanf(place, ":%5u%n", &port, &digits) != 1 || port != target->port)
			return NULL;
		place += digits;
	}
	if (place && !*place)
		return "/";
	return place && *place == '/' ? place : NULL;
}

static enum exchange_progress http_follow(struct exchange *exchange, size_t head)
{
	struct http_state *state = exchange->state;
	char place[1024];
	const char *path;

	if (!http_header(exchange->in.data, head, "location:", place, sizeof(place)))
		return exchange_finish(exchange, OUTCOME_STATUS, "status %d",
				       state->http_framing.status);
	path = http_same_place(exchange->target, place);
	if (!path)
		return exchange_finish(exchange, OUTCOME_OK, "redirected to %s", place);
	if (++state->moves > HTTP_MOVES_MAX)
		return exchange_finish(exchange, OUTCOME_STATUS, "too many redirects, last to %s",
				       place);
	free(state->moved);
	state->moved = strdup(path);
	if (!state->moved)
		return exchange_finish(exchange, OUTCOME_NONE, "out of memory");
	exchange->use_tcp = true;
	return EXCHANGE_OPEN;
}

static enum exchange_progress http_check_status(struct exchange *exchange)
{
	const struct http_state *state = exchange->state;
	const char *wanted = exchange->target->url ? exchange->target->url->status : NULL;

	if (!http_framing_status_fits(state->http_framing.status, wanted ? wanted : "200-299"))
		return exchange_finish(exchange, OUTCOME_STATUS, "status %d",
				       state->http_framing.status);
	if (!http_wants_body(exchange->target))
		return exchange_succeed(exchange);
	return EXCHANGE_OPEN;
}

static enum exchange_progress http_finish(struct exchange *exchange)
{
	struct http_state *state = exchange->state;
	const char *wanted = http_digest_wanted(exchange->target);
	char digest[MD5_DIGEST_STRING_LENGTH];
	MD5_CTX md5 = state->md5;

	if (wanted) {
		(void)MD5End(&md5, digest);
		if (strcasecmp(digest, wanted))
			return exchange_finish(exchange, OUTCOME_CONTENT,
					       "the body's digest is %s, not %s", digest, wanted);
	}
	return exchange_match(exchange, state->kept.data, state->kept.length, false);
}

/* Adds a piece of the body to the digest, and keeps it for matching. */
static void http_body_piece(void *data, const char *bytes, size_t length)
{
	struct http_state *state = data;
	const size_t room = HTTP_KEPT_MAX - state->kept.length;

	state->body += length;
	if (http_digest_wanted(state->target))
		MD5Update(&state->md5, (const uint8_t *)bytes, length);
	if (state->target->pattern)
		buf_add(&state->kept, bytes, length < room ? length : room);
}

static enum exchange_progress http_head_more(struct exchange *exchange)
{
	if (exchange->in.length > HTTP_HEAD_MAX)
		return exchange_finish(exchange, OUTCOME_DAMAGED,
				       "the headers are longer than %u bytes", HTTP_HEAD_MAX);
	return EXCHANGE_OPEN;
}

static enum exchange_progress http_head(struct exchange *exchange)
{
	struct http_state *state = exchange->state;
	size_t head;

	for (int answers = 0; answers <= HTTP_INTERIM_MAX; answers++) {
		int r = http_framing_head(&state->http_framing, exchange->in.data,
					  exchange->in.length, &head);

		if (r < 0)
			return exchange_finish(exchange, OUTCOME_DAMAGED,
					       "the response is not HTTP");
		if (!state->http_framing.status)
			return http_head_more(exchange);
		if (http_has_moved(exchange) && !http_wants_body(exchange->target))
			return exchange_finish(exchange, OUTCOME_OK, "status %d",
					       state->http_framing.status);
		if (http_has_moved(exchange))
			return r == HTTP_FRAMING_PARTIAL ? http_head_more(exchange) :
							   http_follow(exchange, head);
		/* An interim response (100 Continue) precedes the final one. */
		if (state->http_framing.status >= 200 &&
		    http_check_status(exchange) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
		if (r == HTTP_FRAMING_PARTIAL)
			return http_head_more(exchange);
		exchange_consume(exchange, head);
		if (state->http_framing.status >= 200) {
			exchange->stage = HTTP_BODY;
			return EXCHANGE_OPEN;
		}
	}
	return exchange_finish(exchange, OUTCOME_DAMAGED, "too many interim (1xx) responses");
}

static enum exchange_progress http_body(struct exchange *exchange, bool end)
{
	struct http_state *state = exchange->state;
	const bool matching = exchange->target->pattern && !http_digest_wanted(exchange->target);
	size_t taken = 0;
	int r = http_framing_body(&state->http_framing, exchange->in.data, exchange->in.length,
				  &taken, http_body_piece, state);

	exchange_consume(exchange, taken);
	if (r < 0)
		return exchange_finish(exchange, OUTCOME_DAMAGED, "malformed chunked encoding");
	if (state->body > HTTP_BODY_MAX)
		return exchange_finish(exchange, OUTCOME_DAMAGED,
				       "the body is longer than %u bytes", HTTP_BODY_MAX);
	if (buf_error(&state->kept))
		return exchange_finish(exchange, OUTCOME_NONE, "out of memory");
	if (r == HTTP_FRAMING_WHOLE || (end && state->http_framing.until_end))
		return http_finish(exchange);
	/* Match again only when the data has doubled, to avoid quadratic work on slow input. */
	if (!matching || state->kept.length < 2 * state->matched ||
	    state->kept.length == state->matched)
		return EXCHANGE_OPEN;
	state->matched = state->kept.length;
	return exchange_match(exchange, state->kept.data, state->kept.length,
			      state->kept.length < HTTP_KEPT_MAX);
}

static enum exchange_progress http_receive(struct exchange *exchange, bool end)
{
	if (exchange->stage == HTTP_HEAD && http_head(exchange) == EXCHANGE_DONE)
		return EXCHANGE_DONE;
	if (exchange->stage == HTTP_BODY && http_body(exchange, end) == EXCHANGE_DONE)
		return EXCHANGE_DONE;
	if (!end)
		return EXCHANGE_OPEN;
	return exchange_finish(exchange, OUTCOME_CUT,
			       "the connection closed before the response was complete");
}

static void http_release(void *state)
{
	buf_release(&((struct http_state *)state)->kept);
	free(((struct http_state *)state)->moved);
}

const struct kind kind_http = {
	.name = "http",
	.port = 80,
	.tls_port = 443,
	.transport = TRANSPORT_TCP,
	.state_size = sizeof(struct http_state),
	.begin = http_begin,
	.receive = http_receive,
	.release = http_release,
};
