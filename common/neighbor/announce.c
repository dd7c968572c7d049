// SPDX-License-Identifier: BSD-3-Clause

#include "neighbor/announce.h"

#include <errno.h>
#include <netinet/icmp6.h>
#include <linux/if_arp.h>
#include <string.h>
#include <sys/socket.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "net/link.h"
#include "neighbor/packet.h"

#define ANNOUNCE_BATCH 32 /* maximum number of packets per send call */

int announcer_open(struct announcer *announcer, struct fault *fault)
{
	enum fault_kind kind = FAULT_GENERIC;
	int error;

	/* With protocol 0 the socket receives nothing. */
	announcer->fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (announcer->fd >= 0)
		return 0;
	error = -errno;
	if (error == -EPERM || error == -EACCES)
		kind = FAULT_PERM;
	else if (error == -EAFNOSUPPORT)
		kind = FAULT_INSTALLED;
	return fault_set(fault, kind, error, "cannot open a packet socket for announcements: %s",
			 strerror(-error));
}

void announcer_close(struct announcer *announcer)
{
	attr_close(&announcer->fd);
	announcer->fd = -1;
}

static int announce_build_arp(const struct link *link, const struct inet *address,
			      enum announce_form form, struct packet *ret_packet)
{
	const struct packet_arp arp = {
		.operation = form == ANNOUNCE_REQUEST ? ARPOP_REQUEST : ARPOP_REPLY,
		.sender = address,
		.target = address,
		.target_is_us = form == ANNOUNCE_REPLY,
	};

	if (form != ANNOUNCE_REQUEST && form != ANNOUNCE_REPLY)
		return -EAFNOSUPPORT;
	packet_build_arp(link, &arp, ret_packet);
	return 0;
}

int announce_build(const struct link *link, const struct inet *address, enum announce_form form,
		   struct packet *ret_packet)
{
	const bool to_routers = form == ANNOUNCE_NA_TO_ROUTERS;
	const struct inet group = to_routers ? packet_all_routers() : packet_all_nodes();
	struct packet_neighbour advert = {
		.type = ND_NEIGHBOR_ADVERT,
		.flags = to_routers ? 0 : ND_NA_FLAG_OVERRIDE,
		.source = address,
		.to = &group,
		.target = address,
		.option = ND_OPT_TARGET_LINKADDR,
	};

	if (address->family == AF_INET)
		return announce_build_arp(link, address, form, ret_packet);
	if (form == ANNOUNCE_REQUEST || form == ANNOUNCE_REPLY)
		return -EAFNOSUPPORT;
	if (form == ANNOUNCE_NA_ROUTER || (to_routers && link->routes6))
		advert.flags |= ND_NA_FLAG_ROUTER;
	packet_build_neighbour(link, &advert, ret_packet);
	return 0;
}

struct announce_batch {
	struct packet packets[ANNOUNCE_BATCH];
	const struct inet *of[ANNOUNCE_BATCH]; /* the address that each packet announces */
	size_t count;
};

static int announce_flush(const struct announcer *announcer, const struct link *link,
			  struct announce_batch *batch, const struct deadline *deadline,
			  struct fault *fault)
{
	char text[INET_TEXT_MAX];
	size_t sent;
	int error;

	error = packet_send(announcer->fd, batch->packets, batch->count, deadline, &sent);
	if (error)
		return fault_set(fault, error == -ETIMEDOUT ? FAULT_TIMEOUT : FAULT_GENERIC, error,
				 "%s: cannot announce %s: %s", link->name,
				 inet_host_text(batch->of[sent], text), strerror(-error));
	batch->count = 0;
	return 0;
}

static void announce_add(const struct link *link, const struct inet *address,
			 enum announce_form form, struct announce_batch *batch)
{
	if (announce_build(link, address, form, &batch->packets[batch->count]))
		return;
	batch->of[batch->count] = address;
	batch->count++;
}

int announce_send(const struct announcer *announcer, const struct link *link,
		  const struct inet *addresses, size_t count, const struct deadline *deadline,
		  struct fault *fault)
{
	struct announce_batch batch = {.count = 0};
	/* Without the Router flag, hosts would stop using this node as a router (RFC 4861, 7.2.5). */
	enum announce_form advert = link->routes6 ? ANNOUNCE_NA_ROUTER : ANNOUNCE_NA;
	size_t i;
	int error;

	if (!packet_link_speaks(link))
		return ANNOUNCE_MUTE;
	/* Send all requests before any reply, which halves the delay for the last address. */
	for (i = 0; i < 2 * count; i++) {
		const struct inet *address = &addresses[i < count ? i : i - count];

		if (address->family == AF_INET)
			announce_add(link, address, i < count ? ANNOUNCE_REQUEST : ANNOUNCE_REPLY,
				     &batch);
		else if (i < count)
			announce_add(link, address, advert, &batch);
		if (batch.count < ANNOUNCE_BATCH)
			continue;
		error = announce_flush(announcer, link, &batch, deadline, fault);
		if (error)
			return error;
	}
	return announce_flush(announcer, link, &batch, deadline, fault);
}

int announce_send_to_routers(const struct announcer *announcer, const struct link *link,
			     const struct inet *addresses, size_t count,
			     const struct deadline *deadline, struct fault *fault)
{
	struct announce_batch batch = {.count = 0};
	int error = 0;

	if (!packet_link_speaks(link))
		return ANNOUNCE_MUTE;
	for (size_t i = 0; !error && i < count; i++) {
		if (!inet_is_link_local(&addresses[i]))
			announce_add(link, &addresses[i], ANNOUNCE_NA_TO_ROUTERS, &batch);
		if (batch.count == ANNOUNCE_BATCH)
			error = announce_flush(announcer, link, &batch, deadline, fault);
	}
	return error ? error : announce_flush(announcer, link, &batch, deadline, fault);
}
