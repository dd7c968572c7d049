// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the parsers of netlink messages and network packets. The first byte selects the input:
 *
 * 	0	a netlink datagram, whose messages are passed to every parser
 * 	1, 2	an ARP packet, or a neighbour discovery packet, on Ethernet
 * 	3, 4	the same on IP over InfiniBand
 * 	5, 6	a TCP segment in an IPv4 or an IPv6 packet
 *
 * The checksum of a neighbour discovery packet is corrected first, because no fuzzer would find it.
 */

#include <linux/if_arp.h>
#include <linux/if_ether.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/attr.h"
#include "base/fault.h"
#include "lvs/ipvs_kernel.h"
#include "lvs/ipvs_message.h"
#include "neighbor/packet.h"
#include "neighbor/segment.h"
#include "net/addr.h"
#include "net/link.h"
#include "net/neighbor_table.h"
#include "net/netlink.h"
#include "net/netlink_batch.h"
#include "net/route.h"
#include "net/rule.h"
#include "net/sockets.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define IPV6_HEADER 40

static int fuzz_take(const struct nlmsghdr *message, void *data)
{
	struct ipvs_service service;
	struct socket_info socket;
	struct ipvs_server server;
	struct route route;
	struct link link;
	struct addr addr;
	struct rule rule;
	struct neighbor neighbor;
	struct ipvs_sync_daemon sync;
	struct ipvs_timeouts timeouts;
	int *read = data;
	int family;

	*read += !link_decode(message, &link) + !addr_decode(message, &addr) +
		 !route_decode(message, &route) + !rule_decode(message, &rule) +
		 !neighbor_decode(message, &neighbor) + !socket_info_decode(message, &socket) +
		 !ipvs_parse_service(message, &service) +
		 !ipvs_parse_server(message, AF_INET, &server) +
		 !ipvs_parse_sync_daemon(message, &sync) +
		 !ipvs_parse_timeouts(message, &timeouts) +
		 !ipvs_parse_genl_family(message, &family);
	return 0;
}

static void fuzz_datagram(const uint8_t *bytes, size_t size)
{
	int read = 0;
	const struct netlink_reply_handler sink = {.on_message = fuzz_take, .data = &read};
	struct fault fault = FAULT_INIT;
	bool interrupted = false;
	struct nlmsghdr first = {.nlmsg_seq = 0};
	int errors[4];

	if (size >= sizeof(first))
		memcpy(&first, bytes, sizeof(first));
	(void)netlink_parse_reply(bytes, size, first.nlmsg_seq, &sink, &interrupted, &fault);
	(void)netlink_parse_reply(bytes, size, first.nlmsg_seq, NULL, &interrupted, NULL);
	(void)netlink_batch_parse_acks(bytes, size, first.nlmsg_seq, ARRAY_SIZE(errors), errors);
}

static void fuzz_mend(uint8_t *bytes, size_t size)
{
	size_t end = IPV6_HEADER + ((size_t)bytes[4] << 8 | bytes[5]);
	uint16_t checksum;

	if (end > size || end < IPV6_HEADER + 4)
		return;
	bytes[42] = 0;
	bytes[43] = 0;
	checksum = packet_icmp6_checksum(bytes, end);
	bytes[42] = (uint8_t)(checksum >> 8);
	bytes[43] = (uint8_t)checksum;
}

static void fuzz_packet(uint8_t *bytes, size_t size, unsigned int protocol, bool infiniband)
{
	static const unsigned char from[LINK_ADDRESS_MAX] = {0x02};
	const struct link link = {
		.index = 1,
		.arphrd_type = infiniband ? ARPHRD_INFINIBAND : ARPHRD_ETHER,
		.mac_length = infiniband ? 20 : 6,
	};
	const struct received_packet packet = {
		.ethertype = (unsigned short)protocol,
		.bytes = bytes,
		.length = size,
		.sender_mac = from,
		.sender_mac_length = link.mac_length,
	};
	struct address_claim claim;

	if (protocol == ETH_P_IPV6 && size >= IPV6_HEADER)
		fuzz_mend(bytes, size);
	if (!address_claim_parse(&link, &packet, &claim) && claim.mac_length != link.mac_length)
		abort();
}

/* A copy must be no longer than the original, and copying it again must change nothing. */
static void fuzz_segment(const uint8_t *bytes, size_t size, unsigned short ethertype)
{
	struct received_packet packet = {.ethertype = ethertype, .bytes = bytes, .length = size};
	struct segment first, second;

	if (segment_parse(&packet, &first))
		return;
	packet.bytes = first.packet.bytes;
	packet.length = first.packet.length;
	if (packet.length > size || segment_parse(&packet, &second) ||
	    second.packet.length != packet.length ||
	    memcmp(second.packet.bytes, packet.bytes, packet.length) != 0)
		abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_FREE uint8_t *copy = NULL;

	if (!size)
		return 0;
	/* Aligned like a receive buffer, and exactly as large as the input. */
	copy = malloc(size > 1 ? size - 1 : 1);
	if (!copy)
		return 0;
	memcpy(copy, data + 1, size - 1);
	switch (data[0]) {
	case 0:
		fuzz_datagram(copy, size - 1);
		break;
	case 1:
	case 3:
		fuzz_packet(copy, size - 1, ETH_P_ARP, data[0] == 3);
		break;
	case 2:
	case 4:
		fuzz_packet(copy, size - 1, ETH_P_IPV6, data[0] == 4);
		break;
	case 5:
	case 6:
		fuzz_segment(copy, size - 1, data[0] == 5 ? ETH_P_IP : ETH_P_IPV6);
		break;
	default:
		break;
	}
	return 0;
}
