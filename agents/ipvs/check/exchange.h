/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The protocol side of one probe: consumes received bytes, and produces bytes to send and an
 * outcome. It does no I/O, so either the prober (ipvs/prober/probe_loop.h) or a fuzzer can drive it.
 *
 * The check type (ipvs/check/kind.h) is called once the connection is established, and whenever
 * bytes arrive. Those bytes are untrusted. The check type must consume what it has parsed; more
 * than EXCHANGE_INPUT_BYTES_MAX unconsumed bytes fail the check.
 */
#pragma once

#include <stddef.h>

#include "balancer/check.h"
#include "base/buf.h"
#include "base/inet.h"
#include "ipvs/check/outcome.h"
#include "lvs/ipvs.h"

struct check_type;
struct pattern;
struct tls_context;

#define EXCHANGE_INPUT_BYTES_MAX (64U * 1024) /* limit for unconsumed input, in bytes */

/* The subject of a probe: one check of one server. All pointers are borrowed. */
struct check_target {
	const struct lb_check *check;
	const struct check_url *url;	       /* the URL that an HTTP check requests, or NULL */
	const struct tls_context *tls_context; /* NULL if the check does not use TLS */
	const struct pattern *pattern; /* compiled pattern that the response must match, or NULL */
	struct inet address;	       /* address to connect to */
	uint16_t port;		       /* host byte order; 0 if the check type uses no port */
	bool server_has_vip; /* the server holds the virtual address: direct routing or a tunnel */
	/* Arguments of an external program, with `port`. */
	struct ipvs_key service_key;
	struct inet real_server_address;
};

struct exchange {
	const struct check_type *check_type;
	const struct check_target *check_target;
	struct buf in;		     /* received and not consumed */
	struct buf out;		     /* data to send; the caller empties it */
	struct buf content_to_match; /* the page, file or rows received so far, for the pattern */
	size_t last_match_attempt_length;
	int stage;	      /* private to the check type: its protocol state */
	bool wants_reconnect; /* the check type asks to restart on a new TCP connection */
	/*
	 * Set by the check type to start TLS once `out` has been sent. After the handshake, its
	 * receive() is called without data.
	 */
	bool wants_tls;
	bool wants_shutdown; /* the check type asks to close the sending direction after `out` */
	uint16_t data_conn_port; /* the check type asks for a second connection to this port */
	void *private_state;	 /* private: check_type->private_state_size zeroed bytes, or NULL */
	struct probe_outcome outcome;
};

enum exchange_progress {
	EXCHANGE_IN_PROGRESS,
	EXCHANGE_DONE, /* the outcome is set; anything left in exchange->out is still sent */
};

/* The result of parsing a message that may not have arrived completely. Errors are negative. */
enum parse_progress {
	PARSE_COMPLETE,
	PARSE_PARTIAL
};

#define EXCHANGE_INIT                                                                              \
	((struct exchange){.in = BUF_INIT,                                                         \
			   .out = BUF_INIT,                                                        \
			   .content_to_match = BUF_INIT,                                           \
			   .outcome = OUTCOME_INIT})

/*
 * Starts the exchange on an established connection. Returns EXCHANGE_DONE if the check already has
 * its outcome, for example because it only had to connect.
 */
enum exchange_progress exchange_begin(struct exchange *exchange, const struct check_type *type,
				      const struct check_target *target);

/* Processes received bytes: part of a stream, or one datagram. */
enum exchange_progress exchange_receive(struct exchange *exchange, const void *bytes,
					size_t length);

/* Handles the end of the connection. Always sets an outcome. */
void exchange_on_eof(struct exchange *exchange);

/*
 * Processes bytes from the second connection, for check types that open one. A length of 0 means
 * that the connection has closed; `error` is then 0 for a normal close, or an errno.
 */
enum exchange_progress exchange_receive_data_conn(struct exchange *exchange, const void *bytes,
						  size_t length, int error);

void exchange_release(struct exchange *exchange);

/* Sets the outcome. Returns EXCHANGE_DONE. */
enum exchange_progress exchange_finish(struct exchange *exchange, enum outcome_code code,
				       const char *format, ...) PRINTF_LIKE(3, 4);

/* Sets OUTCOME_OK without a reason. Returns EXCHANGE_DONE. */
enum exchange_progress exchange_succeed(struct exchange *exchange);

/* Sets OUTCOME_MALFORMED. Returns EXCHANGE_DONE. */
enum exchange_progress exchange_fail_malformed(struct exchange *exchange, const char *reason);

/* Removes length bytes from the front of exchange->in. This moves the rest, so batch the calls. */
void exchange_consume(struct exchange *exchange, size_t length);

/*
 * Finds the line at offset `at` in exchange->in. *ret_length excludes the line ending and
 * *ret_total includes it. Returns false if the line is incomplete.
 */
bool exchange_find_line(const struct exchange *exchange, size_t at, size_t *ret_length,
			size_t *ret_total);

/*
 * Matches the bytes against the target's pattern. Returns EXCHANGE_DONE with OUTCOME_OK or
 * OUTCOME_WRONG_RESPONSE, or EXCHANGE_IN_PROGRESS if there is no match yet and `more` says that further data may
 * arrive. Without a pattern it succeeds.
 */
enum exchange_progress exchange_match_pattern(struct exchange *exchange, const char *bytes,
					      size_t length, bool more);

/* Like exchange_match_pattern(), for exchange->content_to_match. */
enum exchange_progress exchange_match_content(struct exchange *exchange, bool more);

/* Appends to exchange->content_to_match, if there is a pattern. Bytes beyond 256 KiB are dropped. */
void exchange_add_content_to_match(struct exchange *exchange, const char *bytes, size_t length);

/* Returns the value of a hexadecimal digit, or -1. */
int hex_digit_value(char c);

#define AUTO_EXCHANGE CLEANUP(exchange_release)
