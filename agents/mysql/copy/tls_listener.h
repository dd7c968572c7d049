/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Accepts TLS connections with a pre-shared key. Handshakes run concurrently, each with its own
 * deadline, so that a silent or slow client cannot delay the others.
 */
#pragma once

#include "base/deadline.h"
#include "mysql/copy/tls_psk.h"

struct fault;
struct log;

#define TLS_LISTENER_CLIENTS 64 /* when exceeded, the oldest connection is closed */

struct tls_listener_client {
	int fd;
	short wanted; /* the event of poll(2) that its handshake waits for */
	struct tls_psk *tls;
	struct deadline deadline;
};

struct tls_listener {
	int fd; /* the non-blocking listening socket; owned */
	struct tls_psk_plan plan;
	const struct log *log;
	struct tls_listener_client clients[TLS_LISTENER_CLIENTS]; /* oldest first */
	size_t count;
};

/*
 * Waits for an authenticated client. Returns 0 and passes ownership of the socket and the
 * connection to the caller, or -errno with the fault set.
 */
int tls_listener_accept(struct tls_listener *listener, struct fault *fault, int *ret_fd,
			struct tls_psk **ret_tls);
void tls_listener_close(struct tls_listener *listener);

#define AUTO_TLS_LISTENER CLEANUP(tls_listener_close)
