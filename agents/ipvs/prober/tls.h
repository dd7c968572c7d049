/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * TLS for probes on non-blocking sockets, using OpenSSL, which is loaded on first use. If the check
 * enables verification, the chain, the validity dates and tls_server_name (or else the address) are
 * verified. Otherwise any certificate is accepted, as in keepalived and ldirectord. A client
 * certificate is sent if the check has one and the server requests it.
 */
#pragma once

#include <stddef.h>
#include <sys/types.h>

#include "base/attr.h"

struct fault;
struct lb_check;
struct check_target;
struct tls_context; /* context shared by a check's connections */

/* One connection. `ssl` is NULL until tls_session_open(). */
struct tls_session {
	const struct tls_context *context;
	struct ssl_st *ssl;
};

#define TLS_REASON_MAX 80

/*
 * Creates the context. Reads certificates and keys, so call it before dropping privileges. An
 * unusable file of the client certificate only sets `warning`, and the context works without that
 * file. Returns 0, or -errno with the fault set.
 */
int tls_context_new(const struct lb_check *check, struct fault *warning, struct fault *fault,
		    struct tls_context **ret_tls);
void tls_context_free(struct tls_context **tls);

/* Creates a session with the target's context on fd, which the caller still owns. */
bool tls_session_open(struct tls_session *session, const struct check_target *target, int fd);
void tls_session_close(struct tls_session *session);

/*
 * Advances the handshake. Returns 0 when it is complete, -EAGAIN to be called again once the
 * descriptor is ready, or -EPROTO with `reason` set.
 */
int tls_handshake(struct tls_session *session, char reason[TLS_REASON_MAX]);

/* Like send(2) and recv(2): return a byte count, 0 at EOF, or -1 with errno (EAGAIN, EPROTO). */
ssize_t tls_send(struct tls_session *session, const void *bytes, size_t length);
ssize_t tls_receive(struct tls_session *session, void *bytes, size_t size);

#define AUTO_TLS_CONTEXT CLEANUP(tls_context_free)
