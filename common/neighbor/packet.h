/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Builds, sends and parses ARP (RFC 826) and neighbor discovery (RFC 4861) packets. They pass
 * through an AF_PACKET socket of type SOCK_DGRAM, so the kernel adds the link-layer header
 * (packet(7)). This also works for the 20-byte addresses of IP over InfiniBand (RFC 4391).
 */
#pragma once

#include <linux/if_packet.h>
#include <stddef.h>
#include <stdint.h>

#include "base/inet.h"
#include "net/link.h"

struct deadline;
struct fault;

#define PACKET_BYTES_MAX 104 /* size of an advertisement with the longest hardware address */
#define PACKET_BATCH_MAX 32  /* packets per system call */

struct packet {
	const struct link *link;      /* borrowed; the outgoing interface */
	const struct inet *target_ip; /* borrowed; the address that it probes or announces */
	unsigned short ethertype;     /* ETH_P_ARP, ETH_P_IP or ETH_P_IPV6 */
	size_t length;		      /* bytes, excluding the link-layer header */
	unsigned char bytes[PACKET_BYTES_MAX];
	unsigned char destination_mac[LINK_ADDRESS_MAX];
};

bool link_uses_arp_or_ndp(const struct link *link);

/*
 * Builds a broadcast ARPOP_REQUEST or ARPOP_REPLY from the interface's hardware address, which is also
 * the target of a reply. A NULL sender means 0.0.0.0.
 */
void packet_build_arp(const struct link *link, unsigned short operation, const struct inet *sender,
		      const struct inet *target, struct packet *ret_packet);

struct ndp_message {
	unsigned char type;	   /* ND_NEIGHBOR_SOLICIT, ND_NEIGHBOR_ADVERT of netinet/icmp6.h */
	uint32_t flags;		   /* ND_NA_FLAG_*, network order */
	const struct inet *source; /* NULL: ::, and the hardware address is omitted too */
	const struct inet *destination; /* a multicast address */
	const struct inet *target;
};

/* Builds an ICMPv6 neighbor discovery packet with hop limit 255. */
void packet_build_ndp(const struct link *link, const struct ndp_message *ndp,
		      struct packet *ret_packet);

/* The multicast groups ff02::1, ff02::2 and ff02::1:ffXX:XXXX (RFC 4291, section 2.7.1). */
#define PACKET_ALL_NODES ((struct inet){AF_INET6, {0xff, 0x02, [15] = 1}, INET_NO_PREFIX})
#define PACKET_ALL_ROUTERS ((struct inet){AF_INET6, {0xff, 0x02, [15] = 2}, INET_NO_PREFIX})
struct inet packet_solicited_node_group(const struct inet *address);

/* Maps an IPv6 multicast group to its hardware address on this interface (RFC 2464, RFC 4391). */
void packet_multicast_mac(const struct link *link, const struct inet *group,
			  unsigned char ret_address[LINK_ADDRESS_MAX]);

/* Returns the checksum of an IPv4 header (RFC 1071), in host byte order. */
uint16_t packet_checksum(const void *bytes, size_t length);

/* Returns the checksum of a TCP, UDP or ICMPv6 payload and its pseudo-header, in host byte order. */
uint16_t packet_transport_checksum(const struct inet *source, const struct inet *destination,
				   unsigned char protocol, const void *payload, size_t length);

/*
 * Returns the ICMPv6 checksum of an IPv6 packet without extension headers. The result is 0 if the
 * packet already contains a valid checksum.
 */
uint16_t packet_icmp6_checksum(const unsigned char *packet, size_t length);

/* struct sockaddr_ll holds only 8 address bytes, but the kernel accepts longer addresses. */
union packet_sockaddr {
	struct sockaddr_ll ll;
	struct sockaddr any;
	unsigned char bytes[offsetof(struct sockaddr_ll, sll_addr) + LINK_ADDRESS_MAX];
};

struct packet_batch {
	int fd;
	const struct deadline *deadline;
	struct packet packets[PACKET_BATCH_MAX];
	size_t count, sent_count;
	int error; /* why packets[sent_count] could not be sent; later packets are dropped */
};

/* Appends a packet, and flushes the batch if it is then full. */
void packet_batch_add(struct packet_batch *batch, const struct packet *packet);

/* Sends the batch, waiting while the socket buffer or a queue is full. Returns batch->error. */
int packet_batch_flush(struct packet_batch *batch);

/* Sets the fault for an error of a packet socket. link may be NULL. Returns the error. */
int packet_set_fault(const struct link *link, struct fault *fault, const char *operation,
		     int error);

/*
 * A claim is a packet's statement that its sender uses, or is about to use, an IP address.
 *
 * In ARP (RFC 826, RFC 5227) the claimed address is the sender address, or the target of a probe
 * (sender 0.0.0.0). In neighbor discovery (RFC 4861, RFC 4862) it is the target of an advertisement,
 * the source of a solicitation, or the target of a duplicate address detection solicitation (source
 * ::).
 */
struct address_claim {
	struct inet claimed_ip;
	bool is_probe;			     /* the sender does not use the address yet */
	size_t mac_length;		     /* bytes */
	unsigned char mac[LINK_ADDRESS_MAX]; /* hardware address of the claimant */
};

/* A packet as an AF_PACKET socket of type SOCK_DGRAM receives it. */
struct received_packet {
	unsigned short ethertype; /* ETH_P_ARP, ETH_P_IP, ETH_P_IPV6 */
	const unsigned char *bytes;
	size_t length;
	const unsigned char *sender_mac; /* of the frame */
	size_t sender_mac_length;	 /* 0: unknown */
	int ifindex;
	bool outgoing; /* this host has sent it */
};

struct packet_buffer {
	union packet_sockaddr from;
	unsigned char bytes[2048];
};

/*
 * Receives one packet without blocking; *ret_packet points into the buffer. Returns 0, -EAGAIN if none
 * is waiting, or another -errno.
 */
int packet_receive(int fd, struct packet_buffer *buffer, struct received_packet *ret_packet);

/*
 * Extracts the claim from a packet, without I/O. Returns 0, or -ENOMSG if the packet contains none, is
 * malformed (RFC 4861, section 7.1) or is for another hardware type.
 */
int address_claim_parse(const struct link *link, const struct received_packet *packet,
			struct address_claim *ret_claim);
