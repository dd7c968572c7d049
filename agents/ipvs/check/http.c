// SPDX-License-Identifier: BSD-3-Clause
/*
 * HTTP/1.0 and 1.1 check: the status, digest and content of one page (RFC 9110, RFC 9112).
 *
 * The probe ends as soon as its outcome is certain: after the status line if the body does not
 * matter, otherwise at a match or the end of the body.
 *
 * If check->follow_redirects is set (as in ldirectord), a redirect counts as healthy. If the content matters,
 * the redirect is followed, but only to the same host and port: a response from another server
 * proves nothing about this one.
 */

#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <md5.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "ipvs/check/kind.h"

#define HTTP_HEADER_BYTES_MAX (16U * 1024) /* bytes of status line and headers */
#define HTTP_BODY_MAX (16U << 20)	   /* bytes of the body */
#define HTTP_1XX_RESPONSES_MAX 8	   /* interim (1xx) responses before the final one */
#define HTTP_REDIRECTS_MAX 7		   /* redirects to follow */
#define CHUNK_LINE_MAX 1024		   /* bytes of a chunk's size line */

enum http_stage {
	HTTP_STAGE_HEADERS,
	HTTP_STAGE_BODY
};

enum chunk_stage {
	CHUNK_SIZE_LINE,
	CHUNK_DATA,
	CHUNK_DATA_END,
	CHUNK_TRAILER
};

struct http_framing {
	bool no_body; /* the response has no body: HEAD request, status 204 or 304 */
	bool chunked;
	bool ends_at_close; /* no chunks or length: the body ends with the connection */
	int status;	    /* 100 to 599; 0 until the status line is complete */
	enum chunk_stage chunk_stage;
	long long bytes_left; /* bytes remaining in the body or the current chunk */
};

struct http_state {
	struct http_framing framing;
	MD5_CTX md5;
	size_t body_bytes;	  /* bytes of the body received */
	char redirect_path[1024]; /* of the current redirect, if `redirect_count` is not 0 */
	int redirect_count;
};

static const char *http_expected_digest(const struct check_target *target)
{
	return target->url ? target->url->body_md5 : NULL;
}

/* Response framing (RFC 9112, sections 4 to 7) ------------------------------------------------- */

/* Parses "HTTP/1.1 200 OK". Returns the status, 0 if more input is needed, or -EBADMSG. */
static int http_parse_status(const char *bytes, size_t length)
{
	static const char form[] = "HTTP/d.d ddd";
	int status = 0;

	for (size_t i = 0; i < sizeof(form) - 1; i++) {
		if (i == length)
			return 0;
		if (form[i] == 'd' ? !isdigit((unsigned char)bytes[i]) : bytes[i] != form[i])
			return -EBADMSG;
		if (i > 8)
			status = status * 10 + (bytes[i] - '0');
	}
	if (length == sizeof(form) - 1)
		return 0;
	if (!strchr(" \r\n", bytes[sizeof(form) - 1]) || status < 100 || status > 599)
		return -EBADMSG;
	return status;
}

static bool header_value(const char *line, size_t length, const char *name, const char **ret_value,
			 size_t *ret_length)
{
	const size_t n = strlen(name);

	if (length <= n || strncasecmp(line, name, n) || line[n] != ':')
		return false;
	line += n + 1;
	length -= n + 1;
	for (; length && (*line == ' ' || *line == '\t'); line++)
		length--;
	while (length && (line[length - 1] == ' ' || line[length - 1] == '\t'))
		length--;
	*ret_value = line;
	*ret_length = length;
	return true;
}

/* Parses the number at the start of the text. Returns how many digits it has; 0 on overflow. */
static size_t http_parse_number(const char *text, size_t length, int base, long long *ret_value)
{
	size_t i = 0;

	for (*ret_value = 0; i < length; i++) {
		const int digit = hex_digit_value(text[i]);

		if (digit < 0 || digit >= base)
			break;
		if (*ret_value >= LLONG_MAX / base)
			return 0;
		*ret_value = *ret_value * base + digit;
	}
	return i;
}

static int http_parse_framing_header(struct http_framing *framing, const char *line, size_t length)
{
	const char *value;
	size_t n;

	if (header_value(line, length, "transfer-encoding", &value, &n)) {
		if (n < 7 || strncasecmp(value + n - 7, "chunked", 7))
			return -EBADMSG;
		framing->chunked = true;
		framing->ends_at_close = false;
		framing->bytes_left = 0;
	} else if (!framing->chunked && header_value(line, length, "content-length", &value, &n)) {
		framing->ends_at_close = false;
		return n && http_parse_number(value, n, 10, &framing->bytes_left) == n ? 0 :
											 -EBADMSG;
	}
	return 0;
}

/*
 * Parses the status line and headers; framing->status is set as soon as it is known. Returns
 * PARSE_COMPLETE with their length in *ret_length, PARSE_PARTIAL if more input is
 * needed, or -EBADMSG.
 */
static int http_parse_header_section(const struct exchange *exchange, struct http_framing *framing,
				     size_t *ret_length)
{
	struct http_framing parsed = *framing;
	size_t line, total;
	int status = http_parse_status(exchange->in.data, exchange->in.length);

	if (status < 0)
		return status;
	framing->status = parsed.status = status;
	for (size_t at = 0; exchange_find_line(exchange, at, &line, &total); at += total) {
		if (!line) {
			parsed.no_body |= status == 204 || status == 304;
			*framing = parsed;
			*ret_length = at + total;
			return PARSE_COMPLETE;
		}
		if (at && http_parse_framing_header(&parsed, exchange->in.data + at, line))
			return -EBADMSG;
	}
	return PARSE_PARTIAL;
}

/* Parses one line between chunk data. Returns like http_parse_body(). */
static int http_parse_chunk_line(struct http_framing *framing, const char *line, size_t length)
{
	size_t n;

	if (framing->chunk_stage == CHUNK_TRAILER)
		return length ? PARSE_PARTIAL : PARSE_COMPLETE;
	if (framing->chunk_stage == CHUNK_DATA_END) {
		framing->chunk_stage = CHUNK_SIZE_LINE;
		return length ? -EBADMSG : PARSE_PARTIAL;
	}
	n = http_parse_number(line, length, 16, &framing->bytes_left);
	if (!n || (n < length && line[n] != ';' && !isblank((unsigned char)line[n])))
		return -EBADMSG;
	framing->chunk_stage = framing->bytes_left ? CHUNK_DATA : CHUNK_TRAILER;
	return PARSE_PARTIAL;
}

/* Adds the body's bytes at offset `at` to the digest and the content. Returns their number. */
static size_t http_store_body(struct exchange *exchange, size_t at)
{
	struct http_state *state = exchange->private_state;
	const char *bytes = exchange->in.data + at;
	size_t length = exchange->in.length - at;

	if (!state->framing.ends_at_close) {
		length = (size_t)MIN((long long)length, state->framing.bytes_left);
		state->framing.bytes_left -= (long long)length;
	}
	state->body_bytes += length;
	if (http_expected_digest(exchange->check_target))
		MD5Update(&state->md5, (const uint8_t *)bytes, length);
	exchange_add_content_to_match(exchange, bytes, length);
	return length;
}

/* Consumes the body received so far. Returns an enum parse_progress, or -EBADMSG. */
static int http_parse_body(struct exchange *exchange, struct http_framing *framing)
{
	int r = PARSE_PARTIAL;
	size_t at = 0, line, total;

	if (framing->no_body)
		return PARSE_COMPLETE;
	if (!framing->chunked) {
		exchange_consume(exchange, http_store_body(exchange, 0));
		return framing->ends_at_close || framing->bytes_left ? PARSE_PARTIAL :
								       PARSE_COMPLETE;
	}
	while (r == PARSE_PARTIAL && at < exchange->in.length) {
		if (framing->chunk_stage == CHUNK_DATA) {
			at += http_store_body(exchange, at);
			if (!framing->bytes_left)
				framing->chunk_stage = CHUNK_DATA_END;
		} else if (exchange_find_line(exchange, at, &line, &total)) {
			r = http_parse_chunk_line(framing, exchange->in.data + at, line);
			at += total;
		} else {
			break;
		}
	}
	exchange_consume(exchange, at);
	return r == PARSE_PARTIAL && exchange->in.length > CHUNK_LINE_MAX ? -EBADMSG : r;
}

/* Returns whether status is in a list such as "200-299,302"; false if the list is malformed. */
static bool http_status_in_list(int status, const char *list)
{
	while (*list) {
		char *end;
		long from, to;

		list += strspn(list, " ,\t");
		from = to = strtol(list, &end, 10);
		if (end == list)
			return false;
		if (*end == '-') {
			list = end + 1;
			to = strtol(list, &end, 10);
			if (end == list)
				return false;
		}
		if (status >= from && status <= to)
			return true;
		list = end;
	}
	return false;
}

/* The check ------------------------------------------------------------------------------------ */

static const char *http_host_header(const struct check_target *target, char text[INET_TEXT_MAX])
{
	if (target->url && target->url->host_header)
		return target->url->host_header;
	return target->check->vhost_or_helo ? target->check->vhost_or_helo :
					      ipvs_host_text(&target->address, text);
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

static enum exchange_progress http_check_begin(struct exchange *exchange)
{
	const struct check_target *target = exchange->check_target;
	const struct lb_check *check = target->check;
	struct http_state *state = exchange->private_state;
	const char *configured = target->url ? target->url->path : check->request;
	const char *path = state->redirect_count ? state->redirect_path : configured ?: "";
	struct buf *out = &exchange->out;
	char text[INET_TEXT_MAX];

	exchange->stage = HTTP_STAGE_HEADERS;
	if (http_expected_digest(target))
		MD5Init(&state->md5);
	state->framing = (struct http_framing){.no_body = check->http_method &&
							  !strcasecmp(check->http_method, "HEAD"),
					       .ends_at_close = true};
	/* Append pieces, because printf formatting would cost more than the rest of the request. */
	buf_adds(out, check->http_method ? check->http_method : "GET");
	/* A request to a proxy contains a full URL. */
	buf_adds(out, *path == '/' || strstr(path, "://") ? " " : " /");
	http_add_path(out, path);
	buf_adds(out, " HTTP/");
	buf_adds(out, check->http_version ? check->http_version : "1.0");
	buf_adds(out, "\r\nHost: ");
	buf_adds(out, http_host_header(target, text));
	buf_adds(out, "\r\nUser-Agent: quorate\r\nAccept: */*\r\nConnection: close\r\n\r\n");
	return EXCHANGE_IN_PROGRESS;
}

/* Copies the first word of the Location header. Returns false if it is missing or too long. */
static bool parse_location(const struct exchange *exchange, size_t head, char *url, size_t size)
{
	size_t line, total, length = 0, n = 0;
	const char *value = "";

	for (size_t at = 0; at < head && exchange_find_line(exchange, at, &line, &total);
	     at += total)
		if (header_value(exchange->in.data + at, line, "location", &value, &length))
			break;
	while (n < length && (unsigned char)value[n] > ' ')
		n++;
	(void)snprintf(url, size, "%.*s", (int)n, value);
	return n && n < size;
}

/*
 * Returns the path of a redirect to the same server, or NULL. A URL without a port is accepted,
 * because it refers to the service's port, which may differ from the server's.
 */
static const char *http_redirect_path(const struct check_target *target, const char *location)
{
	const char *const scheme = target->tls_context ? "https://" : "http://";
	char text[INET_TEXT_MAX];
	const char *host = http_host_header(target, text);
	unsigned int port = target->port;
	int digits = 0;

	if (*location == '/' && location[1] != '/')
		return location;
	if (strncasecmp(location, scheme, strlen(scheme)) != 0 ||
	    strncasecmp(location + strlen(scheme), host, strlen(host)) != 0)
		return NULL;
	location += strlen(scheme) + strlen(host);
	if (*location == ':' &&
	    (sscanf(location, ":%5u%n", &port, &digits) != 1 || port != target->port))
		return NULL;
	location += digits;
	if (!*location)
		return "/";
	return *location == '/' ? location : NULL;
}

static enum exchange_progress http_follow_redirect(struct exchange *exchange, size_t head)
{
	struct http_state *state = exchange->private_state;
	char location[sizeof(state->redirect_path)];
	const char *path;

	if (!parse_location(exchange, head, location, sizeof(location)))
		return exchange_finish(exchange, OUTCOME_BAD_STATUS, "status %d",
				       state->framing.status);
	path = http_redirect_path(exchange->check_target, location);
	if (!path)
		return exchange_finish(exchange, OUTCOME_OK, "redirected to %s", location);
	if (++state->redirect_count > HTTP_REDIRECTS_MAX)
		return exchange_finish(exchange, OUTCOME_BAD_STATUS,
				       "too many redirects, last to %s", location);
	memcpy(state->redirect_path, path, strlen(path) + 1);
	exchange->wants_reconnect = true;
	return EXCHANGE_IN_PROGRESS;
}

/* Evaluates the status of the final response. `head` is 0 while its headers are incomplete. */
static enum exchange_progress http_check_status(struct exchange *exchange, int status, size_t head)
{
	const struct check_target *target = exchange->check_target;
	const char *accepted =
		target->url && target->url->status_codes ? target->url->status_codes : "200-299";
	const bool needs_body = target->pattern || http_expected_digest(target);
	const bool redirect = (status >= 301 && status <= 303) || status == 307 || status == 308;

	if (redirect && target->check->follow_redirects) {
		if (!needs_body)
			return exchange_finish(exchange, OUTCOME_OK, "status %d", status);
		return head ? http_follow_redirect(exchange, head) : EXCHANGE_IN_PROGRESS;
	}
	if (!http_status_in_list(status, accepted))
		return exchange_finish(exchange, OUTCOME_BAD_STATUS, "status %d", status);
	if (!needs_body)
		return exchange_succeed(exchange);
	if (head) {
		exchange_consume(exchange, head);
		exchange->stage = HTTP_STAGE_BODY;
	}
	return EXCHANGE_IN_PROGRESS;
}

static enum exchange_progress receive_headers(struct exchange *exchange)
{
	struct http_state *state = exchange->private_state;

	for (int responses = 0; responses <= HTTP_1XX_RESPONSES_MAX; responses++) {
		size_t head = 0;
		const int r = http_parse_header_section(exchange, &state->framing, &head);
		const int status = state->framing.status;

		if (r < 0)
			return exchange_fail_malformed(exchange, "the response is not HTTP");
		if (status >= 200 && http_check_status(exchange, status, head) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
		if (r == PARSE_PARTIAL && exchange->in.length > HTTP_HEADER_BYTES_MAX)
			return exchange_finish(exchange, OUTCOME_MALFORMED,
					       "the headers are longer than %u bytes",
					       HTTP_HEADER_BYTES_MAX);
		if (r == PARSE_PARTIAL || status >= 200)
			return EXCHANGE_IN_PROGRESS;
		/* An interim response (100 Continue) precedes the final one. */
		exchange_consume(exchange, head);
	}
	return exchange_fail_malformed(exchange, "too many interim (1xx) responses");
}

static enum exchange_progress http_receive_body(struct exchange *exchange, bool end)
{
	struct http_state *state = exchange->private_state;
	const char *wanted = http_expected_digest(exchange->check_target);
	const bool matching = exchange->check_target->pattern && !wanted;
	const int r = http_parse_body(exchange, &state->framing);
	char digest[MD5_DIGEST_STRING_LENGTH];

	if (r < 0)
		return exchange_fail_malformed(exchange, "malformed chunked encoding");
	if (state->body_bytes > HTTP_BODY_MAX)
		return exchange_finish(exchange, OUTCOME_MALFORMED,
				       "the body is longer than %u bytes", HTTP_BODY_MAX);
	if (r != PARSE_COMPLETE && !(end && state->framing.ends_at_close))
		return matching ? exchange_match_content(exchange, true) : EXCHANGE_IN_PROGRESS;
	if (wanted && strcasecmp(MD5End(&state->md5, digest), wanted))
		return exchange_finish(exchange, OUTCOME_WRONG_RESPONSE,
				       "the body's digest is %s, not %s", digest, wanted);
	return exchange_match_content(exchange, false);
}

static enum exchange_progress http_receive(struct exchange *exchange, bool end)
{
	if (exchange->stage == HTTP_STAGE_HEADERS && receive_headers(exchange) == EXCHANGE_DONE)
		return EXCHANGE_DONE;
	return exchange->stage == HTTP_STAGE_BODY ? http_receive_body(exchange, end) :
						    EXCHANGE_IN_PROGRESS;
}

const struct check_type check_type_http = {
	.name = "http",
	.default_port = 80,
	.default_tls_port = 443,
	.transport = TRANSPORT_TCP,
	.private_state_size = sizeof(struct http_state),
	.begin = http_check_begin,
	.receive = http_receive,
};
