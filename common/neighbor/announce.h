/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Announcements update the neighbors' caches with the hardware address of an IP address's new owner.
 *
 * IPv4: a gratuitous ARP request (RFC 5227, section 2.3) and a gratuitous ARP reply (RFC 5944,
 * section 4.6), because some switches and hosts accept only one of the two. IPv6: an unsolicited neighbor
 * advertisement to all nodes, with the Override flag (RFC 4861, section 7.2.6). The frames are sent
 * through an AF_PACKET socket, so the address need not have passed duplicate address detection.
 *
 * The last close(2) of that socket waits for an RCU grace period (16 ms measured). To keep this out of
 * the critical path, close it last or let a child process inherit it.
 */
#pragma once

#include <stddef.h>

#include "base/inet.h"

struct deadline;
struct fault;
struct link;
struct packet;

enum announce_type {
	ANNOUNCE_ARP_REQUEST,	/* ARP request with the address as sender and target */
	ANNOUNCE_ARP_REPLY,	/* ARP reply with the address as sender and target */
	ANNOUNCE_NA,		/* neighbor advertisement to all nodes */
	ANNOUNCE_NA_TO_ROUTERS, /* neighbor advertisement to all routers, without Override */
};

#define ANNOUNCE_SKIPPED 1 /* the interface is loopback, NOARP or lacks an address */

/* Opens a send-only socket for all interfaces. Returns it, or -errno with the fault set. */
int announce_open(struct fault *fault);

/*
 * Announces each address once to all neighbors on the interface. If the transmit queue is full, waits
 * until the deadline. Returns 0 if the kernel accepted all frames, ANNOUNCE_SKIPPED, or -errno (such as
 * -ENETDOWN or -ETIMEDOUT), in which case some frames may have been sent.
 */
int announce_send(int fd, const struct link *link, const struct inet *addresses, size_t count,
		  const struct deadline *deadline, struct fault *fault);

/*
 * Advertises each global IPv6 address once to the all-routers group, so that routers create a cache entry
 * before the first packet arrives (RFC 9131). Skips other addresses. Returns as announce_send() does.
 */
int announce_ipv6_to_routers(int fd, const struct link *link, const struct inet *addresses,
			     size_t count, const struct deadline *deadline, struct fault *fault);

/* Builds one packet, without I/O. Returns 0, or -EAFNOSUPPORT if the type is for the other family. */
int announce_build_packet(const struct link *link, const struct inet *address,
			  enum announce_type type, struct packet *ret_packet);
