/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A placement is the interface and prefix length that the start operation selected for an address.
 * It is stored in the resource's run record (ocf/record.h), in the form "eth0/24". This lets a
 * monitor detect a moved or changed address even if nic and cidr_netmask are not set.
 *
 * For each interface the record also contains link.NAME=INDEX VRF HARDWARE-ADDRESS, which identifies it
 * after a rename and reveals a new hardware address. Records of earlier releases lack these entries.
 */
#pragma once

#include "net/link.h"

struct addr;
struct call;
struct fault;
struct inet;
struct record;
struct vip_config;

/* Version of the keys link.* and route.* in the run record. Those of any other version are ignored. */
#define PLACEMENT_FORMAT_VERSION "1"
#define VIP_RECORD_KEY_MAX 128

/* Builds the run record key of an address, such as "home.192.0.2.10". Returns key. */
const char *addr_record_key(const char *prefix, const struct inet *address,
			    char key[VIP_RECORD_KEY_MAX]);

/*
 * Stores the placement of an address in the in-memory run record, unless link is NULL. Returns 0, or -errno
 * with the call's fault set.
 */
int placement_store(struct call *call, const struct addr *addr, const struct link *link);

/*
 * Removes the placements from the in-memory run record, so that this resource no longer counts as
 * the owner of the addresses.
 */
void placement_forget_addrs(struct call *call);

struct addr_placement {
	char link_name[LINK_NAME_MAX]; /* "" if none is recorded */
	int prefix_length;
};

struct addr_placement placement_of_address(const struct record *record, const struct inet *address);

/* Returns whether the run record places the address on this interface, under its current or a former name. */
bool placement_uses_interface(const struct record *record, const struct inet *address,
			      const struct link *link);

/* Returns whether the run record of another resource in this network namespace does so. */
bool placed_by_other_resource(const struct call *call, const struct vip_config *config,
			      const struct inet *address, const struct link *link);

/* Reads the index and the VRF that an interface had at the start. Returns whether they are recorded. */
bool placement_read_link_ids(const struct record *record, const char *name, struct link *ret_link);

/* Returns whether the interface is recorded with another index, VRF or hardware address. */
bool placement_link_changed(const struct record *record, const struct link *link);

/* Records the current state of the interface, unless another operation holds the instance lock. */
void placement_save_link_ids(struct call *call, const struct link *link);

/*
 * Checks whether another resource's run record lists one of our addresses, as happens when a
 * resource is copied without changing `ip`. The caller checks whether the address is also present
 * in the kernel. If so, it belongs to the other resource, and our resource counts as stopped,
 * refuses to start and deletes nothing.
 *
 * Returns 0, or -EADDRINUSE with the fault set. Reads no other record if our own lists the address.
 */
int placement_check_no_other_owner(const struct call *call, const struct vip_config *config,
				   struct fault *fault);
