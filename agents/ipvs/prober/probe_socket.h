/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Non-blocking sockets for probes, tuned to send as few packets as possible.
 *
 * The final ACK of the TCP handshake is delayed until the request (TCP_QUICKACK off), and is never
 * sent if there is no request. Connections end with a reset (SO_LINGER 0), so the server keeps no
 * TIME-WAIT state, and a plain connect check never reaches its accept(2).
 *
 * TCP sockets are reused: disconnecting one, which also sends a reset, costs a third less than
 * creating a new one.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

#include "ipvs/check/kind.h"
#include "ipvs/prober/source_address.h"

struct target;

#define PROBE_SOCKETS_MAX 64 /* pool size per address family */

enum probe_socket_state {
	PROBE_SOCKET_CONNECTED = 0,
	PROBE_SOCKET_CONNECTING = 1
};

/* A pool of reusable TCP sockets. */
struct probe_sockets {
	int fds[2][PROBE_SOCKETS_MAX]; /* IPv4 and IPv6; owned */
	size_t count[2];
	struct source_addresses sources;
};

void probe_sockets_release(struct probe_sockets *sockets);

/* Starts connecting. Returns a probe_socket_state and *ret_fd, which the caller owns, or -errno. */
int probe_socket_open(struct probe_sockets *sockets, const struct target *target,
		      enum transport transport, int *ret_fd);

/* Returns the result of connecting, 0 or -errno, once the descriptor is ready. */
int probe_socket_connected(int fd);

/*
 * Ends the connection; gracefully if `farewell` is set, so that the last bytes arrive. Returns true
 * if the descriptor was pooled instead of closed. The caller must then stop watching it.
 */
bool probe_socket_close(struct probe_sockets *sockets, const struct target *target,
			enum transport transport, int fd, bool farewell);
