/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A socket that asks neighbors for their hardware address, and receives only the answers: ARP replies to this
 * interface, or solicited neighbor advertisements. It is cheap enough to stay open on a busy network.
 */
#pragma once

#include "neighbor/packet.h"

/* Opens the socket for one interface and address family. Returns a non-blocking descriptor, or -errno. */
int solicit_open(const struct link *link, int family);

struct solicitation {
	const struct inet *target;
	const struct inet
		*source; /* an address of the interface; for IPv6 the kernel selects one */
	const unsigned char *target_mac; /* IPv4 only; NULL: broadcast */
};

/* Returns 0 or -errno. Refuses a request without a source, which would claim the target (RFC 5227). */
int solicit_send(int fd, const struct link *link, const struct solicitation *solicitation);

/*
 * An IPv6 answer without the Router flag. If that host has advertised a route, the kernel deletes it upon each such
 * answer (RFC 4861, section 7.2.5).
 */
#define SOLICIT_NOT_A_ROUTER 1

/*
 * Receives one packet. Returns 0 or SOLICIT_NOT_A_ROUTER for an answer, -ENOMSG for another packet, -EAGAIN if none is
 * waiting, or another -errno.
 */
int solicit_receive(int fd, const struct link *link, int family, struct address_claim *ret_answer);
