/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * An HTTP client on libcurl (https://curl.se/libcurl/c/). An action uses one session, which keeps
 * its connection open.
 *
 * libcurl is loaded with the first session (base/library.h). TLS certificates are verified against
 * the host's hashed CA directory, because parsing a bundle file takes 50 ms. The host's bundle is
 * used too if that directory lacks the public CAs, or the server's. Redirects are not followed, only
 * HTTPS requests use a proxy, and nothing waits past the deadline. Any HTTP status counts as a response;
 * only a request without a response is an error.
 *
 * A slow server cannot be told from a dead connection, so a request that times out is not cancelled.
 * It stays open, and when the caller repeats it, the first response to any of the attempts counts. A
 * slow server thus costs only its own response time, and a dead connection only one timeout. The
 * timeouts also grow with the server's last response time, so that it is not sent needless copies.
 * While an attempt waits for a connection, the next one prefers another address of the server or proxy.
 */
#pragma once

#include "base/buf.h"

struct deadline;
struct fault;

#define HTTP_BODY_MAX (32U << 20)    /* fits 1,000 servers of 30 kB; beyond it, -EMSGSIZE */
#define HTTP_CONNECT_TIMEOUT_MS 2000 /* default of http_options.connect_timeout_ms */
#define HTTP_REQUEST_TIMEOUT_MS 5000 /* default of http_options.request_timeout_ms */

struct http_options {
	const char *
		ca_file; /* PEM file that replaces the host's CAs, and pins (http/pin.h); or NULL */
	const char *proxy;		 /* URL; if NULL, $https_proxy applies */
	const char *proxy_password_file; /* or NULL */
	bool insecure;			 /* skip TLS verification, for self-signed fence devices */
	int connect_timeout_ms;		 /* connection timeout; 0: HTTP_CONNECT_TIMEOUT_MS */
	int request_timeout_ms;		 /* timeout of one request; 0: HTTP_REQUEST_TIMEOUT_MS */

	/*
	 * Receives one line per request, without headers, bodies or queries. `failed` is set if
	 * there was no response, or if the response is a rate limit or a server error. May be NULL.
	 */
	void (*trace)(const char *line, bool failed, void *data);
	/*
	 * Called with trace_data when an attempt fails before it has reached the server, and repeatedly while one gets no
	 * answer from the network. It receives the attempt's clock_ms(CLOCK_MONOTONIC). A server that has accepted the TCP
	 * connection is reached, however slow its handshake or response is. May be NULL.
	 */
	void (*on_connection_failure)(long long attempted_at_ms, void *data);
	void (*on_connection)(
		void *data); /* once for each attempt that reaches the server; may be NULL */
	void *trace_data;
};

struct http_request {
	const char *method; /* "GET", "POST", "PUT", "PATCH", "DELETE" */
	const char *url;
	const char *const *headers;  /* "Name: value", NULL-terminated, or NULL */
	const char *body;	     /* or NULL */
	const char *user, *password; /* basic authentication or AWS key pair, or NULL */
	const char *sigv4_scope;     /* "REGION/SERVICE": sign for AWS with user and password */
	/* The request changes something. It stays open until a different change is sent. */
	bool is_write;
	bool body_varies_on_retry; /* a repetition may have another body, such as a newly signed login */
};

struct http_response {
	long status;
	struct buf headers; /* as received, one per line */
	struct buf body;
};

#define HTTP_RESPONSE_INIT ((struct http_response){.headers = BUF_INIT, .body = BUF_INIT})

struct http_session;

int http_open(const struct http_options *options, struct fault *fault,
	      struct http_session **ret_http);
void http_close(struct http_session **session);

/*
 * Sends the request once. Returns 0 with the response to it, or to an earlier attempt that timed out; a
 * read accepts only attempts that were sent under the same deadline. Otherwise returns -errno with a
 * fault that contains no secret:
 * -ETIMEDOUT, -ECONNREFUSED (connection or TLS handshake failed), -EHOSTUNREACH (name not
 * resolved), -EPROTO (bad certificate), -EMSGSIZE, -ECONNRESET (connection lost) or -EIO.
 */
int http_perform(struct http_session *http, const struct http_request *request,
		 const struct deadline *deadline, struct fault *fault,
		 struct http_response *ret_response);
void http_response_release(struct http_response *response);

/*
 * Waits until no attempt at a change is open any more, because the server may still act on one although
 * it has answered another. Returns false if the deadline passes first. http may be NULL.
 */
bool http_await_open_changes(struct http_session *http, const struct deadline *deadline);

/* Returns whether the server was trusted by a pin that does not distinguish it from others in ca_file. */
bool http_pin_is_ambiguous(const struct http_session *http);

/* Returns how many milliseconds the last response took; 0 if there was none, or if http is NULL. */
long long http_latency_ms(const struct http_session *http);

/* `name` is case-insensitive. Returns text, or NULL if the header is absent or too long. */
const char *http_response_header(const struct http_response *response, const char *name, char *text,
				 size_t size);

/* Returns the delay in seconds from Retry-After (seconds or a date; RFC 9110, 10.2.3), or -1. */
long http_retry_after_s(const struct http_response *response, long long now);

#define AUTO_HTTP_RESPONSE CLEANUP(http_response_release)
