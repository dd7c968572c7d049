/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A TLS 1.3 connection between two nodes, authenticated by a pre-shared key (PSK) instead of
 * certificates. The secret is never sent, and an ephemeral key exchange protects recorded traffic.
 *
 * The connection carries typed messages. A stream that ends without COPY_MESSAGE_END is incomplete.
 *
 * Sources: RFC 8446, 2.2 and 4.2.11; SSL_CTX_set_psk_client_callback(3).
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/attr.h"

struct fault;
struct log;
struct tls_psk_conn;

enum copy_message_type {
	COPY_MESSAGE_REQUEST = 'A',	/* the request, as text */
	COPY_MESSAGE_STREAM_SIZE = 'S', /* estimated size of the stream in bytes, as text */
	COPY_MESSAGE_STREAM_DATA = 'B', /* a part of the stream */
	/*
	 * The sender is alive. A payload names a file that the copy must contain (copy/table_files.h);
	 * Quorate 0.2.0 ignores it, whereas it would reject a new type.
	 */
	COPY_MESSAGE_KEEPALIVE = 'W',
	COPY_MESSAGE_END = 'E',	   /* the stream is complete */
	COPY_MESSAGE_FAILED = 'F', /* the stream is incomplete, for the reason in the text */
};

#define TLS_PSK_MESSAGE_MAX 65536
#define COPY_MESSAGE_HEADER_SIZE 5

/* Returns 0 or -EPROTO. */
int tls_psk_parse_message_header(const uint8_t header[COPY_MESSAGE_HEADER_SIZE],
				 enum copy_message_type *ret_kind, size_t *ret_length);

struct tls_psk_options {
	bool is_server;
	const char *secret; /* must remain valid until the handshake ends */
	long timeout_ms;    /* milliseconds for the handshake, and later for each message */
};

/*
 * Takes over the socket and performs the handshake. Returns 0, or with the fault set: -EACCES if the
 * peer does not know the secret, -ETIMEDOUT, -ENOENT if OpenSSL is missing, or another -errno.
 */
int tls_psk_open(int fd, const struct tls_psk_options *options, struct fault *fault,
		 struct tls_psk_conn **ret_tls);
void tls_psk_close(struct tls_psk_conn **tls);

/* Sends one message. Returns 0, or -errno with the fault set. */
int tls_psk_send(struct tls_psk_conn *tls, enum copy_message_type kind, const void *bytes,
		 size_t length, struct fault *fault);

/* Receives one message and appends a NUL. Returns 0, or -errno with the fault set. */
int tls_psk_receive(struct tls_psk_conn *tls, enum copy_message_type *ret_kind,
		    char bytes[TLS_PSK_MESSAGE_MAX + 1], size_t *ret_length, struct fault *fault);

#define AUTO_TLS_PSK_CONN CLEANUP(tls_psk_close)

#define TLS_LISTENER_PENDING_MAX 64 /* when exceeded, the oldest connection is closed */

/* Handshakes run concurrently, each with its own deadline, so a silent client delays no other. */
struct tls_listener {
	int fd; /* the non-blocking listening socket; owned */
	struct tls_psk_options options;
	const struct log *log;
	struct tls_psk_conn *pending_clients[TLS_LISTENER_PENDING_MAX]; /* oldest first */
	size_t pending_client_count;
};

/* Waits for an authenticated client, which the caller closes. Returns 0, or -errno with the fault set. */
int tls_listener_accept(struct tls_listener *listener, struct fault *fault,
			struct tls_psk_conn **ret_tls);
void tls_listener_close(struct tls_listener *listener);

#define AUTO_TLS_LISTENER CLEANUP(tls_listener_close)
