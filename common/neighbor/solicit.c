// SPDX-License-Identifier: BSD-3-Clause

#include "neighbor/solicit.h"

#include <errno.h>
#include <linux/filter.h>
#include <net/ethernet.h>
#include <net/if_arp.h>
#include <netinet/icmp6.h>
#include <netinet/ip6.h>
#include <string.h>
#include <sys/socket.h>

#include "neighbor/probe.h"

#define NDP_HOP_LIMIT 255

static int open_arp_socket(const struct link *link)
{
	struct sock_filter only_replies[] = {
		BPF_STMT(BPF_LD | BPF_H | BPF_ABS, offsetof(struct arphdr, ar_op)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ARPOP_REPLY, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, PACKET_BYTES_MAX),
		BPF_STMT(BPF_RET | BPF_K, 0),
	};
	const struct sock_fprog filter = {ARRAY_SIZE(only_replies), only_replies};
	const struct sockaddr_ll name = {.sll_family = AF_PACKET,
					 .sll_protocol = htons(ETH_P_ARP),
					 .sll_ifindex = link->index};
	AUTO_CLOSE int fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof(filter)) < 0 ||
	    bind(fd, (const struct sockaddr *)&name, sizeof(name)) < 0)
		return -errno;
	return TAKE_FD(fd);
}

/* A packet socket would make the kernel clone every IPv6 packet of the interface. */
static int open_ndp_socket(const struct link *link)
{
	const int hop_limit = NDP_HOP_LIMIT, loops_back = 0;
	AUTO_CLOSE int fd =
		socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_ICMPV6);
	struct icmp6_filter filter;

	ICMP6_FILTER_SETBLOCKALL(&filter);
	ICMP6_FILTER_SETPASS(ND_NEIGHBOR_ADVERT, &filter);
	if (fd < 0 || setsockopt(fd, IPPROTO_ICMPV6, ICMP6_FILTER, &filter, sizeof(filter)) < 0 ||
	    setsockopt(fd, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, &hop_limit, sizeof(hop_limit)) < 0 ||
	    setsockopt(fd, IPPROTO_IPV6, IPV6_MULTICAST_LOOP, &loops_back, sizeof(loops_back)) <
		    0 ||
	    setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, link->name, sizeof(link->name)) < 0)
		return -errno;
	return TAKE_FD(fd);
}

int solicit_open(const struct link *link, int family)
{
	return family == AF_INET ? open_arp_socket(link) : open_ndp_socket(link);
}

static ssize_t send_arp_request(int fd, const struct link *link,
				const struct solicitation *solicitation)
{
	union packet_sockaddr to = {.ll = {.sll_family = AF_PACKET,
					   .sll_protocol = htons(ETH_P_ARP),
					   .sll_ifindex = link->index,
					   .sll_halen = (unsigned char)link->mac_length}};
	struct packet packet;

	packet_build_arp(link, ARPOP_REQUEST, solicitation->source, solicitation->target, &packet);
	memcpy(to.bytes + offsetof(struct sockaddr_ll, sll_addr),
	       solicitation->target_mac ?: packet.destination_mac, link->mac_length);
	return sendto(fd, packet.bytes, packet.length, 0, &to.any, sizeof(to));
}

/* The kernel adds the IPv6 header with the link-local source address, and corrects the checksum. */
static ssize_t send_neighbor_solicitation(int fd, const struct link *link,
					  const struct inet *target)
{
	const struct inet group = packet_solicited_node_group(target);
	struct sockaddr_in6 to = {.sin6_family = AF_INET6, .sin6_scope_id = (uint32_t)link->index};
	struct packet packet;

	probe_build_packet(link, target, target, &packet);
	memcpy(&to.sin6_addr, group.bytes, sizeof(to.sin6_addr));
	return sendto(fd, packet.bytes + sizeof(struct ip6_hdr),
		      packet.length - sizeof(struct ip6_hdr), 0, (const struct sockaddr *)&to,
		      sizeof(to));
}

int solicit_send(int fd, const struct link *link, const struct solicitation *solicitation)
{
	ssize_t sent;

	if (!solicitation->source)
		return -EADDRNOTAVAIL;
	sent = solicitation->target->family == AF_INET ?
		       send_arp_request(fd, link, solicitation) :
		       send_neighbor_solicitation(fd, link, solicitation->target);
	return sent < 0 ? -errno : 0;
}

static int receive_arp_reply(int fd, const struct link *link, struct address_claim *ret_answer)
{
	const size_t target_mac_offset =
		sizeof(struct arphdr) + link->mac_length + sizeof(struct in_addr);
	struct packet_buffer buffer;
	struct received_packet packet;
	int r = packet_receive(fd, &buffer, &packet);

	if (!r)
		r = address_claim_parse(link, &packet, ret_answer);
	if (r)
		return r;
	if (packet.length < target_mac_offset + link->mac_length ||
	    memcmp(packet.bytes + target_mac_offset, link->mac, link->mac_length) != 0)
		return -ENOMSG;
	return 0;
}

static int receive_neighbor_advertisement(int fd, struct address_claim *ret_answer)
{
	struct nd_neighbor_advert advertisement;
	const ssize_t length = recv(fd, &advertisement, sizeof(advertisement), 0);

	if (length < 0)
		return -errno;
	if ((size_t)length < sizeof(advertisement) ||
	    !(advertisement.nd_na_flags_reserved & ND_NA_FLAG_SOLICITED))
		return -ENOMSG;
	*ret_answer = (struct address_claim){
		.claimed_ip = inet_from_bytes(AF_INET6, &advertisement.nd_na_target)};
	return advertisement.nd_na_flags_reserved & ND_NA_FLAG_ROUTER ? 0 : SOLICIT_NOT_A_ROUTER;
}

int solicit_receive(int fd, const struct link *link, int family, struct address_claim *ret_answer)
{
	return family == AF_INET ? receive_arp_reply(fd, link, ret_answer) :
				   receive_neighbor_advertisement(fd, ret_answer);
}
