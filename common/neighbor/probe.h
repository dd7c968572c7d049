/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Address conflict detection: probes the network for other hosts that use an address.
 *
 * Before an address is added (RFC 5227, section 2.1; RFC 4862, section 5.4), the probes are ARP
 * requests from 0.0.0.0 and neighbor solicitations from ::. Neither changes a neighbor's cache. A host
 * that replies, or that uses or probes the same address meanwhile, counts as its owner. Unlike in the
 * RFCs there is no random delay, and the caller sets the duration.
 *
 * For an address that this host already holds (split-brain detection), the same ARP probe is used. An
 * IPv6 probe should come from the interface's link-local address, so that the reply is unicast: a reply
 * to :: is multicast and would direct all neighbors to the other host. Other hosts' probes are ignored
 * in this case, because this host answers them.
 *
 * Packets from this host's own hardware addresses are ignored. Check the carrier first: without one,
 * the absence of a reply proves nothing.
 */
#pragma once

#include <stddef.h>

#include "neighbor/packet.h"
#include "net/link.h"

struct deadline;
struct fault;

/* One address to probe on one interface. All pointers are borrowed. */
struct probe_target {
	const struct link *link;	  /* an item of the probe's list of local interfaces */
	const struct inet *address;	  /* must be unique per interface */
	const struct inet *source;	  /* of the probe; NULL or another family: 0.0.0.0 or :: */
	struct address_claim first_claim; /* the first claim received; zeroed if there was none */
};

/* Decides, while the first probes are under way, whether prompt replies are enough. */
struct probe_shortcut {
	bool (*applies)(const struct deadline *end, void *data);
	void *data;
};

/* One conflict check. The caller sets the first three members. */
struct conflict_probe {
	const struct link_list *local_links; /* borrowed; frames from these are ignored */
	bool assigned_locally;
	struct probe_shortcut shortcut; /* optional */

	int fd; /* closing it waits for an RCU grace period (see announce.h) */
	struct probe_target *targets; /* may use different interfaces */
	size_t target_count;
	const struct probe_target *first_conflict; /* first with an owner, or NULL */
	size_t unanswered_target_count; /* addresses without an owner, except on interfaces without ARP */
	struct hash_index targets_by_address; /* and by interface */
	struct hash_index links_by_mac;
	const struct link *io_error_link; /* the interface that caused an error, if known */
};

#define CONFLICT_PROBE_INIT ((struct conflict_probe){.fd = -1})

#define PROBE_SKIPPED 1	  /* all interfaces are loopback, NOARP or lack an address */
#define PROBE_SHORTENED 2 /* the shortcut applied, so a slow host may have been missed */

/* Adds an address to the check, unless link is NULL. Returns 0, or -ENOMEM with the fault set. */
int probe_add_target(struct conflict_probe *probe, const struct link *link,
		     const struct inet *address, const struct inet *source, struct fault *fault);

/*
 * Probes all addresses concurrently, and repeats unanswered probes after half of the time. Listens
 * until that time or the deadline has passed, or every address has an owner. Returns 0, PROBE_SKIPPED,
 * PROBE_SHORTENED, or -errno (-ENETDOWN if an interface is down) with the fault set.
 */
int probe_run(struct conflict_probe *probe, long long milliseconds, const struct deadline *deadline,
	      struct fault *fault);

void probe_close(struct conflict_probe *probe);

/* Builds the probe for one address, without I/O. `source` is as in struct probe_target. */
void probe_build_packet(const struct link *link, const struct inet *address,
			const struct inet *source, struct packet *ret_packet);

#define AUTO_CONFLICT_PROBE CLEANUP(probe_close)
