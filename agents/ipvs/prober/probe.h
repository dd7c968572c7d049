/* SPDX-License-Identifier: BSD-3-Clause */
/* One probe: a socket, optional TLS, and the protocol exchange of its check type. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "ipvs/check/exchange.h"
#include "ipvs/check/kind.h"

struct tls_session;
struct probe_sockets;

enum probe_stage {
	PROBE_CONNECTING,
	PROBE_HANDSHAKE,
	PROBE_EXCHANGE
};

struct probe {
	const struct target *target;
	const struct kind *kind;
	enum transport transport; /* the check type's transport, or TCP if it replaces UDP */
	bool reconnected;	  /* fd is new: the caller adds it to epoll(7) and clears this */
	enum probe_stage stage;
	struct probe_sockets *sockets;
	int fd;		 /* -1: none */
	int second;	 /* descriptor of the second connection, or -1 */
	bool second_new; /* like `reconnected`, for the descriptor `second` */
	size_t sent;
	struct tls_session *tls;
	struct exchange exchange; /* holds the probe's outcome */
};

/*
 * Starts connecting, with a pooled socket if possible. Returns EXCHANGE_DONE if the probe has
 * already ended.
 */
enum exchange_progress probe_begin(struct probe *probe, const struct target *target,
				   struct probe_sockets *sockets);

/* Handles epoll events. Sets *ret_more if it should be called again without waiting. */
enum exchange_progress probe_continue(struct probe *probe, uint32_t events, bool *ret_more);

/* Sets the outcome of a probe that has timed out. */
void probe_expire(struct probe *probe);

/*
 * Sends any final command, such as QUIT, and closes the probe. Returns the descriptor if it went
 * back to the pool, which the caller must stop watching; otherwise -1.
 */
int probe_end(struct probe *probe);
