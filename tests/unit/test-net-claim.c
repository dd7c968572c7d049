// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <linux/if_arp.h>
#include <linux/if_ether.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "neighbor/announce.h"
#include "neighbor/packet.h"
#include "neighbor/probe.h"

static const struct link ethernet = {
	.arphrd_type = ARPHRD_ETHER,
	.mac_length = 6,
	.mac = {0x02, 0x00, 0x00, 0x00, 0x53, 0x01},
};

static const struct link infiniband = {
	.arphrd_type = ARPHRD_INFINIBAND,
	.mac_length = 20,
	.mac = {0x80, [19] = 0x93},
};

static const unsigned char from[LINK_ADDRESS_MAX] = {0x02, 0x00, 0x00, 0x00, 0x53, 0x99};

static struct inet inet_of(const char *text)
{
	struct inet inet;

	assert_int_equal(inet_parse(text, &inet), 0);
	return inet;
}

/* Parses from an allocation of the exact size, so that a sanitizer detects an overrun. */
static int read_packet(const struct link *link, const struct packet *packet, size_t length,
		       struct address_claim *claim)
{
	unsigned char *copy = malloc(length ? length : 1);
	const struct received_packet heard = {
		.ethertype = packet->ethertype,
		.bytes = copy,
		.length = length,
		.sender_mac = from,
		.sender_mac_length = link == &ethernet ? 6 : 0,
	};
	int r;

	assert_non_null(copy);
	memcpy(copy, packet->bytes, length);
	r = address_claim_parse(link, &heard, claim);
	free(copy);
	return r;
}

static void assert_claim(const struct link *link, const struct packet *packet, const char *address,
			 const unsigned char *hardware, bool is_probe)
{
	const struct inet wanted = inet_of(address);
	struct address_claim claim;

	assert_int_equal(read_packet(link, packet, packet->length, &claim), 0);
	assert_true(inet_same_address(&claim.claimed_ip, &wanted));
	assert_int_equal(claim.is_probe, is_probe);
	assert_int_equal(claim.mac_length, link->mac_length);
	assert_memory_equal(claim.mac, hardware, link->mac_length);
	for (size_t length = 0; length < packet->length; length++)
		assert_int_equal(read_packet(link, packet, length, &claim), -ENOMSG);
}

static struct packet announced(const struct link *link, const char *address,
			       enum announce_type form)
{
	const struct inet inet = inet_of(address);
	struct packet packet;

	assert_int_equal(announce_build_packet(link, &inet, form, &packet), 0);
	return packet;
}

static void test_detects_address_claim_in_arp_packet(void **state)
{
	const struct inet address = inet_of("192.0.2.10");
	struct packet packet = announced(&ethernet, "192.0.2.10", ANNOUNCE_ARP_REQUEST);

	assert_claim(&ethernet, &packet, "192.0.2.10", ethernet.mac, false);
	packet = announced(&ethernet, "192.0.2.10", ANNOUNCE_ARP_REPLY);
	assert_claim(&ethernet, &packet, "192.0.2.10", ethernet.mac, false);
	packet = announced(&infiniband, "192.0.2.10", ANNOUNCE_ARP_REPLY);
	assert_claim(&infiniband, &packet, "192.0.2.10", infiniband.mac, false);
	probe_build_packet(&ethernet, &address, NULL, &packet);
	assert_claim(&ethernet, &packet, "192.0.2.10", ethernet.mac, true);
}

static void refuse_arp(size_t at, unsigned char value)
{
	struct packet packet = announced(&ethernet, "192.0.2.10", ANNOUNCE_ARP_REPLY);
	struct address_claim claim;

	packet.bytes[at] = value;
	assert_int_equal(read_packet(&ethernet, &packet, packet.length, &claim), -ENOMSG);
}

static void test_ignores_invalid_arp_packets(void **state)
{
	struct packet packet = announced(&infiniband, "192.0.2.10", ANNOUNCE_ARP_REPLY);
	struct address_claim claim;

	refuse_arp(1, 32);   /* another hardware type */
	refuse_arp(2, 0x86); /* another protocol */
	refuse_arp(4, 5);    /* wrong address lengths */
	refuse_arp(4, 255);
	refuse_arp(5, 16);
	refuse_arp(7, 0); /* invalid operations: 0, and RARP's */
	refuse_arp(7, 3);
	assert_int_equal(read_packet(&ethernet, &packet, packet.length, &claim), -ENOMSG);
	/* A reply from 0.0.0.0 is not a claim. */
	packet = announced(&ethernet, "0.0.0.0", ANNOUNCE_ARP_REPLY);
	assert_int_equal(read_packet(&ethernet, &packet, packet.length, &claim), -ENOMSG);
}

/* Ethernet pads short frames to 46 bytes. */
static void test_accepts_padded_ethernet_frames(void **state)
{
	struct packet packet = announced(&ethernet, "192.0.2.10", ANNOUNCE_ARP_REQUEST);
	const struct inet six = inet_of("2001:db8::10");
	struct address_claim claim;

	assert_int_equal(read_packet(&ethernet, &packet, 46, &claim), 0);
	probe_build_packet(&ethernet, &six, NULL, &packet);
	assert_int_equal(read_packet(&ethernet, &packet, packet.length + 7, &claim), 0);
}

static void test_detects_address_claim_in_neighbor_advertisement(void **state)
{
	struct packet packet = announced(&ethernet, "2001:db8::10", ANNOUNCE_NA);
	struct link router = infiniband;

	assert_claim(&ethernet, &packet, "2001:db8::10", ethernet.mac, false);
	router.ipv6_forwarding = true;
	packet = announced(&router, "2001:db8::10", ANNOUNCE_NA);
	assert_claim(&infiniband, &packet, "2001:db8::10", infiniband.mac, false);
}

static void test_detects_address_claim_in_neighbor_solicitation(void **state)
{
	const struct inet address = inet_of("2001:db8::10"), source = inet_of("2001:db8::7");
	struct packet packet;
	struct address_claim claim;

	/* A DAD solicitation claims the target address. */
	probe_build_packet(&ethernet, &address, NULL, &packet);
	assert_claim(&ethernet, &packet, "2001:db8::10", from, true);
	/* Any other solicitation claims its source address. */
	probe_build_packet(&ethernet, &address, &source, &packet);
	assert_claim(&ethernet, &packet, "2001:db8::7", ethernet.mac, false);
	/* The sender is unknown if neither the link layer nor an option identifies it. */
	probe_build_packet(&infiniband, &address, NULL, &packet);
	assert_int_equal(read_packet(&infiniband, &packet, packet.length, &claim), -ENOMSG);
}

static void mend(struct packet *packet)
{
	uint16_t checksum;

	packet->bytes[42] = 0;
	packet->bytes[43] = 0;
	checksum = packet_icmp6_checksum(packet->bytes, 40 + packet->bytes[5]);
	packet->bytes[42] = (unsigned char)(checksum >> 8);
	packet->bytes[43] = (unsigned char)checksum;
}

static int read_changed(size_t at, unsigned char value, bool mended)
{
	struct packet packet = announced(&ethernet, "2001:db8::10", ANNOUNCE_NA);
	struct address_claim claim;

	packet.bytes[at] = value;
	if (mended)
		mend(&packet);
	return read_packet(&ethernet, &packet, packet.length, &claim);
}

static void test_ignores_invalid_neighbor_discovery(void **state)
{
	assert_int_equal(read_changed(47, 0, true), 0);
	assert_int_equal(read_changed(47, 1, false), -ENOMSG);	/* a wrong checksum */
	assert_int_equal(read_changed(0, 0x45, true), -ENOMSG); /* IPv4 */
	assert_int_equal(read_changed(6, 17, true), -ENOMSG);	/* UDP */
	assert_int_equal(read_changed(7, 64, true), -ENOMSG);	/* forwarded by a router */
	assert_int_equal(read_changed(40, 134, true), -ENOMSG); /* a router advertisement */
	assert_int_equal(read_changed(41, 1, true), -ENOMSG);	/* a nonzero code */
	assert_int_equal(read_changed(5, 23, true), -ENOMSG);	/* too short for the target */
	assert_int_equal(read_changed(5, 33, true), -ENOMSG);	/* longer than the packet */
	assert_int_equal(read_changed(4, 255, false), -ENOMSG);
	assert_int_equal(read_changed(65, 0, true), -ENOMSG); /* an option of length 0 */
	assert_int_equal(read_changed(65, 2, true), -ENOMSG); /* one that is longer than the rest */
	assert_int_equal(read_changed(5, 25, true), -ENOMSG); /* half an option */
	/* Without a link-layer address option, the frame's source address is used. */
	assert_int_equal(read_changed(64, 14, true), 0);
}

static void test_ignores_packets_other_than_arp_and_ndp(void **state)
{
	struct packet packet = announced(&ethernet, "192.0.2.10", ANNOUNCE_ARP_REQUEST);
	struct address_claim claim;

	packet.ethertype = ETH_P_IP;
	assert_int_equal(read_packet(&ethernet, &packet, packet.length, &claim), -ENOMSG);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_detects_address_claim_in_arp_packet),
		cmocka_unit_test(test_ignores_invalid_arp_packets),
		cmocka_unit_test(test_accepts_padded_ethernet_frames),
		cmocka_unit_test(test_detects_address_claim_in_neighbor_advertisement),
		cmocka_unit_test(test_detects_address_claim_in_neighbor_solicitation),
		cmocka_unit_test(test_ignores_invalid_neighbor_discovery),
		cmocka_unit_test(test_ignores_packets_other_than_arp_and_ndp),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
