/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * An incremental parser for the framing of an HTTP response: the status, the headers that delimit
 * the body, and chunks (RFC 9112, sections 4 to 7). Does no I/O.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct http_framing {
	bool no_body; /* the response has no body: HEAD request, status 204 or 304 */
	bool chunked;
	bool until_end; /* no chunks or length: the body ends with the connection */
	int status;	/* 100 to 599; 0 until the status line is complete */
	int stage;	/* state of the chunk parser */
	long long left; /* bytes remaining in the body or the current chunk */
};

enum http_framing_progress {
	HTTP_FRAMING_WHOLE = 0,
	HTTP_FRAMING_PARTIAL = 1
};

void http_framing_init(struct http_framing *http_framing, bool head_only);

/*
 * Parses the status line and headers; http_framing->status is set as soon as it is known. Returns
 * HTTP_FRAMING_WHOLE with their length in *ret_length, HTTP_FRAMING_PARTIAL if more input is
 * needed, or -EBADMSG.
 */
int http_framing_head(struct http_framing *http_framing, const char *bytes, size_t length,
		      size_t *ret_length);

typedef void http_framing_piece(void *data, const char *bytes, size_t length);

/*
 * Passes the body's bytes to piece() and sets *ret_taken to the input consumed. Returns
 * HTTP_FRAMING_WHOLE at the end of the body, HTTP_FRAMING_PARTIAL if more input is needed, or
 * -EBADMSG.
 */
int http_framing_body(struct http_framing *http_framing, const char *bytes, size_t length,
		      size_t *ret_taken, http_framing_piece *piece, void *data);

/* Returns whether status is in a list such as "200-299,302"; false if the list is malformed. */
bool http_framing_status_fits(int status, const char *list);
