// SPDX-License-Identifier: BSD-3-Clause

#include "neighbor/announce.h"

#include <errno.h>
#include <netinet/icmp6.h>
#include <linux/if_arp.h>
#include <string.h>
#include <sys/socket.h>

#include "base/fault.h"
#include "neighbor/packet.h"
#include "net/link.h"

int announce_open(struct fault *fault)
{
	/* With protocol 0 the socket receives nothing. */
	const int fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return packet_set_fault(NULL, fault, "open a packet socket for announcements",
					-errno);
	return fd;
}

int announce_build_packet(const struct link *link, const struct inet *address,
			  enum announce_type type, struct packet *ret_packet)
{
	const bool to_routers = type == ANNOUNCE_NA_TO_ROUTERS;
	const struct inet group = to_routers ? PACKET_ALL_ROUTERS : PACKET_ALL_NODES;
	struct ndp_message advert = {
		.type = ND_NEIGHBOR_ADVERT,
		.flags = to_routers ? 0 : ND_NA_FLAG_OVERRIDE,
		.source = address,
		.destination = &group,
		.target = address,
	};

	if ((address->family == AF_INET) !=
	    (type == ANNOUNCE_ARP_REQUEST || type == ANNOUNCE_ARP_REPLY))
		return -EAFNOSUPPORT;
	/* Without the Router flag, hosts would stop using this node as a router (RFC 4861, 7.2.5). */
	if (link->ipv6_forwarding)
		advert.flags |= ND_NA_FLAG_ROUTER;
	if (address->family == AF_INET)
		packet_build_arp(link, type == ANNOUNCE_ARP_REQUEST ? ARPOP_REQUEST : ARPOP_REPLY,
				 address, address, ret_packet);
	else
		packet_build_ndp(link, &advert, ret_packet);
	return 0;
}

static int announce_flush(struct packet_batch *batch, struct fault *fault)
{
	const int error = packet_batch_flush(batch);
	const struct packet *failed = &batch->packets[batch->sent_count];
	char text[INET_TEXT_MAX];

	if (!error)
		return 0;
	return fault_set(fault, error == -ETIMEDOUT ? FAULT_TIMEOUT : FAULT_GENERIC, error,
			 "%s: cannot announce %s: %s", failed->link->name,
			 inet_text_no_prefix(failed->target_ip, text), strerror(-error));
}

/* Adds an announcement to the batch, unless the type is for the other address family. */
static void announce_enqueue(const struct link *link, const struct inet *address,
			     enum announce_type type, struct packet_batch *batch)
{
	struct packet packet;

	if (!announce_build_packet(link, address, type, &packet))
		packet_batch_add(batch, &packet);
}

int announce_send(int fd, const struct link *link, const struct inet *addresses, size_t count,
		  const struct deadline *deadline, struct fault *fault)
{
	struct packet_batch batch = {.fd = fd, .deadline = deadline};

	if (!link_uses_arp_or_ndp(link))
		return ANNOUNCE_SKIPPED;
	/* Send all requests before any reply, which halves the delay for the last address. */
	for (size_t i = 0; i < count; i++)
		announce_enqueue(link, &addresses[i],
				 addresses[i].family == AF_INET ? ANNOUNCE_ARP_REQUEST :
								  ANNOUNCE_NA,
				 &batch);
	for (size_t i = 0; i < count; i++)
		announce_enqueue(link, &addresses[i], ANNOUNCE_ARP_REPLY, &batch);
	return announce_flush(&batch, fault);
}

int announce_ipv6_to_routers(int fd, const struct link *link, const struct inet *addresses,
			     size_t count, const struct deadline *deadline, struct fault *fault)
{
	struct packet_batch batch = {.fd = fd, .deadline = deadline};

	if (!link_uses_arp_or_ndp(link))
		return ANNOUNCE_SKIPPED;
	for (size_t i = 0; i < count; i++)
		if (!inet_is_ipv6_link_local(&addresses[i]))
			announce_enqueue(link, &addresses[i], ANNOUNCE_NA_TO_ROUTERS, &batch);
	return announce_flush(&batch, fault);
}
