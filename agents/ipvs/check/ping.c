// SPDX-License-Identifier: BSD-3-Clause
/*
 * ICMP echo check (RFC 792, RFC 4443). A random cookie identifies the reply, because a raw socket
 * receives all echo replies to this host.
 */

#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <string.h>
#include <sys/random.h>

#include "ipvs/check/kind.h"

#define PING_COOKIE_SIZE 8 /* bytes */

struct ping_packet {
	uint8_t type, code;
	uint16_t checksum, id, sequence;
	uint8_t cookie[PING_COOKIE_SIZE];
};

static uint16_t ping_checksum(const struct ping_packet *packet)
{
	uint8_t bytes[sizeof(*packet)];
	uint32_t sum = 0;

	memcpy(bytes, packet, sizeof(bytes));
	for (size_t i = 0; i < sizeof(bytes); i += 2)
		sum += (uint32_t)bytes[i] << 8 | bytes[i + 1];
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	return htons((uint16_t)~sum);
}

static enum exchange_progress ping_check_begin(struct exchange *exchange)
{
	struct ping_packet packet = {.type = ICMP_ECHO, .sequence = htons(1)};
	uint8_t *cookie = exchange->private_state;

	if (getrandom(cookie, PING_COOKIE_SIZE, 0) != PING_COOKIE_SIZE)
		return exchange_finish(exchange, OUTCOME_NONE, "cannot get random bytes");
	memcpy(packet.cookie, cookie, PING_COOKIE_SIZE);
	memcpy(&packet.id, cookie, sizeof(packet.id));
	if (exchange->check_target->address.family == AF_INET6)
		packet.type = ICMP6_ECHO_REQUEST; /* the kernel computes the checksum */
	else
		packet.checksum = ping_checksum(&packet);
	buf_add(&exchange->out, &packet, sizeof(packet));
	return EXCHANGE_IN_PROGRESS;
}

static enum exchange_progress ping_receive(struct exchange *exchange, bool end)
{
	const bool ipv6 = exchange->check_target->address.family == AF_INET6;
	const uint8_t *bytes = (const uint8_t *)exchange->in.data;
	size_t length = exchange->in.length, header = 0;
	struct ping_packet packet;

	/* A raw socket of IPv4 delivers the IP header, too. */
	if (!ipv6 && length && bytes[0] >> 4 == 4)
		header = (size_t)(bytes[0] & 15) * 4;
	if (length >= header + sizeof(packet)) {
		memcpy(&packet, bytes + header, sizeof(packet));
		if (packet.type == (ipv6 ? ICMP6_ECHO_REPLY : ICMP_ECHOREPLY) &&
		    !memcmp(packet.cookie, exchange->private_state, PING_COOKIE_SIZE))
			return exchange_succeed(exchange);
	}
	buf_clear(&exchange->in);
	return EXCHANGE_IN_PROGRESS;
}

const struct check_type check_type_ping = {
	.name = "ping",
	.transport = TRANSPORT_ICMP,
	.private_state_size = PING_COOKIE_SIZE,
	.begin = ping_check_begin,
	.receive = ping_receive,
};
