// SPDX-License-Identifier: BSD-3-Clause

#include "neighbor/segment.h"

#include <errno.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/tcp.h>
#include <linux/if_ether.h>
#include <string.h>

#define TCP_HEADER_BYTES_MAX 60

static_assert(sizeof(struct ip6_hdr) + TCP_HEADER_BYTES_MAX <= PACKET_BYTES_MAX,
	      "a packet must have room for the longest headers");

/* Returns the length of the TCP header at this offset, or 0 if it is invalid or incomplete. */
static size_t tcp_header_length(const struct received_packet *packet, size_t offset)
{
	struct tcphdr tcp;
	size_t length;

	if (packet->length < offset + sizeof(tcp))
		return 0;
	memcpy(&tcp, packet->bytes + offset, sizeof(tcp));
	length = 4 * (size_t)tcp.th_off;
	return length >= sizeof(tcp) && offset + length <= packet->length ? length : 0;
}

/* Appends the TCP header, with its options, to the IP header that the segment already contains. */
static void segment_copy_tcp(const struct received_packet *packet, size_t length,
			     struct segment *segment)
{
	unsigned char *copy = segment->packet.bytes + segment->packet.length;
	struct tcphdr tcp;

	memcpy(copy, packet->bytes + segment->packet.length, length);
	memcpy(&tcp, copy, sizeof(tcp));
	tcp.th_flags &= (uint8_t) ~(TH_FIN | TH_PUSH | TH_URG);
	tcp.th_sum = 0;
	memcpy(copy, &tcp, sizeof(tcp));
	tcp.th_sum = htons(packet_transport_checksum(&segment->source, &segment->destination,
						     IPPROTO_TCP, copy, length));
	memcpy(copy, &tcp, sizeof(tcp));
	segment->packet.length += length;
	segment->source_port = tcp.th_sport;
	segment->destination_port = tcp.th_dport;
}

static int segment_parse_ipv4(const struct received_packet *packet, struct segment *segment)
{
	struct ip ip;
	const size_t tcp_length = tcp_header_length(packet, sizeof(ip));

	if (!tcp_length)
		return -ENOMSG;
	memcpy(&ip, packet->bytes, sizeof(ip));
	if (ip.ip_v != 4 || ip.ip_hl != sizeof(ip) / 4 || ip.ip_p != IPPROTO_TCP ||
	    (ntohs(ip.ip_off) & (IP_MF | IP_OFFMASK)))
		return -ENOMSG;
	ip.ip_len = htons((uint16_t)(sizeof(ip) + tcp_length));
	ip.ip_sum = 0;
	ip.ip_sum = htons(packet_checksum(&ip, sizeof(ip)));
	*segment = (struct segment){.source = inet_from_bytes(AF_INET, &ip.ip_src),
				    .destination = inet_from_bytes(AF_INET, &ip.ip_dst),
				    .packet = {.ethertype = ETH_P_IP, .length = sizeof(ip)}};
	memcpy(segment->packet.bytes, &ip, sizeof(ip));
	segment_copy_tcp(packet, tcp_length, segment);
	return 0;
}

static int segment_parse_ipv6(const struct received_packet *packet, struct segment *segment)
{
	struct ip6_hdr ip;
	const size_t tcp_length = tcp_header_length(packet, sizeof(ip));

	if (!tcp_length)
		return -ENOMSG;
	memcpy(&ip, packet->bytes, sizeof(ip));
	if (ip.ip6_vfc >> 4 != 6 || ip.ip6_nxt != IPPROTO_TCP)
		return -ENOMSG;
	ip.ip6_plen = htons((uint16_t)tcp_length);
	*segment = (struct segment){.source = inet_from_bytes(AF_INET6, &ip.ip6_src),
				    .destination = inet_from_bytes(AF_INET6, &ip.ip6_dst),
				    .packet = {.ethertype = ETH_P_IPV6, .length = sizeof(ip)}};
	memcpy(segment->packet.bytes, &ip, sizeof(ip));
	segment_copy_tcp(packet, tcp_length, segment);
	return 0;
}

int segment_parse(const struct received_packet *packet, struct segment *ret_segment)
{
	if (packet->ethertype == ETH_P_IP)
		return segment_parse_ipv4(packet, ret_segment);
	if (packet->ethertype == ETH_P_IPV6)
		return segment_parse_ipv6(packet, ret_segment);
	return -ENOMSG;
}
