// SPDX-License-Identifier: BSD-3-Clause

#include "neighbor/probe.h"

#include <errno.h>
#include <netinet/icmp6.h>
#include <linux/filter.h>
#include <linux/if_arp.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/hash_index.h"
#include "base/hash.h"
#include "neighbor/packet.h"

#define PROBE_BATCH 32	    /* maximum number of packets per send call */
#define PROBE_GULP 64	    /* packets read between two checks of the deadline */
#define PROBE_GROUPS_MAX 32 /* above this many groups, enable all-multicast mode instead */

/*
 * Accepts ARP and neighbor discovery packets that are unicast to us, multicast or broadcast. Rejects
 * VLAN-tagged frames, which the socket sees before the VLAN interface does. Offsets are relative to the
 * network header.
 */
static const struct sock_filter probe_filter[] = {
	BPF_STMT(BPF_LD | BPF_W | BPF_ABS, SKF_AD_OFF + SKF_AD_PKTTYPE),
	BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, PACKET_MULTICAST, 13, 0),
	BPF_STMT(BPF_LD | BPF_W | BPF_ABS, SKF_AD_OFF + SKF_AD_VLAN_TAG_PRESENT),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 0, 2, 0),
	BPF_STMT(BPF_LD | BPF_W | BPF_ABS, SKF_AD_OFF + SKF_AD_VLAN_TAG),
	BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, 0xfff, 9, 0),
	BPF_STMT(BPF_LD | BPF_W | BPF_ABS, SKF_AD_OFF + SKF_AD_PROTOCOL),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_ARP, 6, 0),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_IPV6, 0, 6),
	BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 6), /* next header */
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_ICMPV6, 0, 4),
	BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 40), /* type */
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ND_NEIGHBOR_SOLICIT, 1, 0),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ND_NEIGHBOR_ADVERT, 0, 1),
	BPF_STMT(BPF_RET | BPF_K, 0xffff),
	BPF_STMT(BPF_RET | BPF_K, 0),
};

static int probe_fault(const struct link *link, struct fault *fault, const char *doing, int error)
{
	enum fault_kind kind = FAULT_GENERIC;

	if (error == -EPERM || error == -EACCES)
		kind = FAULT_PERM;
	else if (error == -EAFNOSUPPORT)
		kind = FAULT_INSTALLED;
	else if (error == -ETIMEDOUT)
		kind = FAULT_TIMEOUT;
	return fault_set(fault, kind, error, "%s%scannot %s: %s", link ? link->name : "",
			 link ? ": " : "", doing, strerror(-error));
}

int probe_open(struct probe *probe, const struct link_list *own, struct fault *fault)
{
	const struct sock_fprog program = {
		.len = ARRAY_SIZE(probe_filter),
		/* The cast is safe: the kernel does not write to the program. */
		.filter = (struct sock_filter *)(uintptr_t)probe_filter,
	};
	int error;

	*probe = (struct probe){.own = own};
	/* With protocol 0, nothing is received until the filter is attached and the socket is bound. */
	probe->fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (probe->fd < 0 ||
	    setsockopt(probe->fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program)) < 0) {
		error = -errno;
		probe_close(probe);
		return probe_fault(NULL, fault, "open a packet socket for probes", error);
	}
	return 0;
}

void probe_close(struct probe *probe)
{
	attr_close(&probe->fd);
	probe->fd = -1;
}

void probe_build(const struct link *link, const struct inet *address, const struct inet *source,
		 struct packet *ret_packet)
{
	const struct packet_arp arp = {.operation = ARPOP_REQUEST, .target = address};
	const struct inet group = packet_solicited_node(address);
	const struct packet_neighbour solicitation = {
		.type = ND_NEIGHBOR_SOLICIT,
		.source = source,
		.to = &group,
		.target = address,
		.option = source ? ND_OPT_SOURCE_LINKADDR : 0,
	};

	if (address->family == AF_INET)
		packet_build_arp(link, &arp, ret_packet);
	else
		packet_build_neighbour(link, &solicitation, ret_packet);
}

/* State of one probe_run(). */
struct probe_run {
	struct probe *probe;
	const struct probe_questions *questions;
	/* The host found for each probed address; claim.address_length is 0 if none was found. */
	struct probe_owner *owners;
	/*
	 * Number of probed addresses for which no owner has been found, not counting interfaces
	 * without ARP.
	 */
	size_t open;
	/*
	 * Hash indexes of the addresses to probe: `links` by interface, `asked` by interface and
	 * address.
	 */
	struct hash_index links, asked;
	struct hash_index own;	   /* index of the local interfaces, by hardware address */
	const struct link *failed; /* the interface that caused an error, if known */
};

static void probe_run_release(struct probe_run *run)
{
	free(run->owners);
	hash_index_release(&run->links);
	hash_index_release(&run->asked);
	hash_index_release(&run->own);
}

static uint64_t probe_asked_hash(int index, const struct inet *address)
{
	return hash_more(inet_hash(address), &index, sizeof(index));
}

static uint64_t probe_hardware_hash(const unsigned char *address, size_t length)
{
	return hash_more(HASH_INIT, address, length);
}

static int probe_prepare(struct probe_run *run)
{
	const struct probe_questions *questions = run->questions;
	const struct link_list *own = run->probe->own;

	run->owners = calloc(questions->count + 1, sizeof(*run->owners));
	if (!run->owners)
		return -ENOMEM;
	hash_index_open(&run->links, questions->count);
	hash_index_open(&run->asked, questions->count);
	for (size_t i = questions->count; i-- > 0;) {
		const struct probe_question *q = &questions->items[i];

		run->open += packet_link_speaks(q->link);
		hash_index_add(&run->links, (uint64_t)q->link->index, i);
		hash_index_add(&run->asked, probe_asked_hash(q->link->index, q->address), i);
	}
	hash_index_open(&run->own, own ? own->count : 0);
	for (size_t i = 0; own && i < own->count; i++)
		hash_index_add(&run->own,
			       probe_hardware_hash(own->items[i].address,
						   own->items[i].address_length),
			       i);
	return 0;
}

/*
 * Binds the socket to one interface if all probes use the same one, and otherwise to all
 * interfaces. A separate socket per interface would be slow, because each close waits for an RCU
 * grace period.
 */
static int probe_bind(struct probe_run *run)
{
	const struct probe_question *first = run->questions->items;
	struct sockaddr_ll here = {
		.sll_family = AF_PACKET,
		.sll_protocol = htons(ETH_P_ALL),
		.sll_ifindex = first->link->index,
	};

	run->failed = first->link;
	for (size_t i = 1; run->failed && i < run->questions->count; i++)
		if (first[i].link->index != first->link->index) {
			here.sll_ifindex = 0;
			run->failed = NULL;
		}
	return bind(run->probe->fd, (const struct sockaddr *)&here, sizeof(here)) < 0 ? -errno : 0;
}

static int probe_join(struct probe_run *run, const struct link *link, int type,
		      const struct inet *group)
{
	struct {
		struct packet_mreq request;
		/* The kernel accepts addresses longer than the struct's 8 bytes. */
		unsigned char rest[LINK_ADDRESS_MAX];
	} join = {.request = {.mr_ifindex = link->index, .mr_type = (unsigned short)type}};
	unsigned char address[LINK_ADDRESS_MAX];

	if (group) {
		packet_group_address(link, group, address);
		join.request.mr_alen = (unsigned short)link->address_length;
		memcpy((unsigned char *)&join + offsetof(struct packet_mreq, mr_address), address,
		       link->address_length);
	}
	if (!setsockopt(run->probe->fd, SOL_PACKET, PACKET_ADD_MEMBERSHIP, &join, sizeof(join)))
		return 0;
	run->failed = link;
	return -errno;
}

/* Joins the addresses' solicited-node groups, to see other hosts' duplicate address detection. */
static int probe_listen(struct probe_run *run)
{
	const struct inet everyone = packet_all_nodes();
	int before = 0;
	size_t groups = 0;
	int error = 0;

	for (size_t i = 0; i < run->questions->count; i++)
		groups += run->questions->items[i].address->family == AF_INET6;
	for (size_t i = 0; !run->questions->held && i < run->questions->count && !error; i++) {
		const struct probe_question *q = &run->questions->items[i];
		const struct inet group = packet_solicited_node(q->address);
		const bool many = groups > PROBE_GROUPS_MAX;

		if (q->address->family != AF_INET6 || !packet_link_speaks(q->link))
			continue;
		if (q->link->index != before)
			error = probe_join(run, q->link,
					   many ? PACKET_MR_ALLMULTI : PACKET_MR_MULTICAST,
					   many ? NULL : &everyone);
		if (!error && !many)
			error = probe_join(run, q->link, PACKET_MR_MULTICAST, &group);
		before = q->link->index;
	}
	return error;
}

static int probe_send(struct probe_run *run, const struct packet *packets, size_t count,
		      const struct deadline *deadline)
{
	size_t sent;
	const int error = packet_send(run->probe->fd, packets, count, deadline, &sent);

	if (error)
		run->failed = packets[sent].link;
	return error;
}

static int probe_ask(struct probe_run *run, const struct deadline *deadline)
{
	struct packet packets[PROBE_BATCH];
	size_t count = 0;
	int error = 0;

	for (size_t i = 0; !error && i < run->questions->count; i++) {
		const struct probe_question *q = &run->questions->items[i];

		if (run->owners[i].claim.address_length || !packet_link_speaks(q->link))
			continue;
		probe_build(q->link, q->address, q->source, &packets[count++]);
		if (count < PROBE_BATCH)
			continue;
		error = probe_send(run, packets, count, deadline);
		count = 0;
	}
	return error ? error : probe_send(run, packets, count, deadline);
}

static bool probe_same_address(const struct claim *claim, const struct link *link)
{
	return claim->address_length == link->address_length &&
	       !memcmp(claim->address, link->address, link->address_length);
}

static bool probe_is_own(const struct probe_run *run, const struct link *link,
			 const struct claim *claim)
{
	const struct link_list *own = run->probe->own;
	size_t i = hash_index_first(&run->own,
				    probe_hardware_hash(claim->address, claim->address_length));

	for (; own && i < own->count; i = hash_index_next(&run->own, i))
		if (probe_same_address(claim, &own->items[i]))
			return true;
	return probe_same_address(claim, link);
}

static void probe_note(struct probe_run *run, const struct link *link, const struct claim *claim)
{
	const struct probe_questions *questions = run->questions;
	size_t i = hash_index_first(&run->asked, probe_asked_hash(link->index, &claim->inet));

	if ((claim->asking && questions->held) || probe_is_own(run, link, claim))
		return;
	for (; i < questions->count; i = hash_index_next(&run->asked, i)) {
		const struct probe_question *q = &questions->items[i];

		if (q->link->index != link->index || !inet_same(q->address, &claim->inet) ||
		    run->owners[i].claim.address_length)
			continue;
		run->owners[i] = (struct probe_owner){q->link, *claim};
		run->open--;
	}
}

/* Returns the interface with this index if an address is probed on it, otherwise NULL. */
static const struct link *probe_link(const struct probe_run *run, int index)
{
	const struct probe_questions *questions = run->questions;
	size_t i = hash_index_first(&run->links, (uint64_t)index);

	for (; i < questions->count; i = hash_index_next(&run->links, i))
		if (questions->items[i].link->index == index)
			return questions->items[i].link;
	return NULL;
}

/*
 * Processes received packets, at most PROBE_GULP so that a flood cannot defeat the deadline. Returns 0
 * or -errno.
 */
static int probe_hear(struct probe_run *run)
{
	union {
		struct sockaddr_ll ll;
		struct sockaddr any;
		unsigned char bytes[offsetof(struct sockaddr_ll, sll_addr) + LINK_ADDRESS_MAX];
	} from = {.ll = {.sll_family = AF_PACKET}};
	unsigned char bytes[2048];
	int left;

	for (left = PROBE_GULP; left && run->open; left--) {
		socklen_t from_size = sizeof(from);
		struct claim_packet packet = {.bytes = bytes};
		const struct link *link;
		struct claim claim;
		ssize_t length;

		length = recvfrom(run->probe->fd, bytes, sizeof(bytes), MSG_DONTWAIT, &from.any,
				  &from_size);
		if (length < 0 && errno == EINTR)
			continue;
		if (length < 0)
			return errno == EAGAIN ? 0 : -errno;
		link = probe_link(run, from.ll.sll_ifindex);
		packet.length = (size_t)length;
		packet.protocol = ntohs(from.ll.sll_protocol);
		packet.from = from.bytes + offsetof(struct sockaddr_ll, sll_addr);
		if (from.ll.sll_halen <= LINK_ADDRESS_MAX)
			packet.from_length = from.ll.sll_halen;
		if (link && !claim_read(link, &packet, &claim))
			probe_note(run, link, &claim);
	}
	return 0;
}

static int probe_hear_until(struct probe_run *run, const struct deadline *until)
{
	struct pollfd event = {.fd = run->probe->fd, .events = POLLIN};
	int error;

	for (;;) {
		error = probe_hear(run);
		if (error || !run->open || deadline_passed(until))
			return error;
		if (poll(&event, 1, deadline_left(until)) < 0 && errno != EINTR)
			return -errno;
	}
}

static int probe_rounds(struct probe_run *run, const struct deadline *deadline)
{
	const struct deadline half = deadline_within(deadline, run->questions->budget / 2);
	const struct deadline whole = deadline_within(deadline, run->questions->budget);
	int error;

	error = probe_ask(run, deadline);
	if (!error)
		error = probe_hear_until(run, &half);
	if (!error && run->open)
		error = probe_ask(run, deadline);
	if (!error)
		error = probe_hear_until(run, &whole);
	return error;
}

/* Compacts the owners that were found, and moves the array into the result. */
static void probe_collect(struct probe_run *run, struct probe_result *ret_result)
{
	size_t i, count = 0;

	for (i = 0; i < run->questions->count; i++)
		if (run->owners[i].claim.address_length)
			run->owners[count++] = run->owners[i];
	ret_result->owners = TAKE(run->owners);
	ret_result->count = count;
}

int probe_run(struct probe *probe, const struct probe_questions *questions,
	      const struct deadline *deadline, struct fault *fault, struct probe_result *ret_result)
{
	CLEANUP(probe_run_release)
	struct probe_run run = {.probe = probe, .questions = questions};
	int error = probe_prepare(&run);

	if (!error && !run.open)
		return PROBE_MUTE;
	if (!error)
		error = probe_bind(&run);
	if (!error)
		error = probe_listen(&run);
	if (!error)
		error = probe_rounds(&run, deadline);
	if (error)
		return probe_fault(run.failed, fault, "probe addresses", error);
	probe_collect(&run, ret_result);
	return 0;
}

void probe_result_release(struct probe_result *result)
{
	free(result->owners);
	*result = PROBE_RESULT_INIT;
}
