/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A placement is the interface and prefix length that the start operation selected for an address.
 * It is stored in the resource's run record (ocf/record.h), in the form "eth0/24". This lets a
 * monitor detect a moved or changed address even if nic and cidr_netmask are not set.
 */
#pragma once

#include "net/link.h"

struct call;
struct snapshot;
struct wanted_addr_list;
struct vip_config;

/*
 * Stores the placements in the in-memory run record, which ocf/role.c saves before it activates the
 * resource. Returns 0, or -errno with the call's fault set.
 */
int placement_note(struct call *call, struct snapshot *snapshot,
		   const struct wanted_addr_list *wanted);

/* Like placement_note(), but also saves the run record if the placements have changed. */
int placement_save(struct call *call, struct snapshot *snapshot,
		   const struct wanted_addr_list *wanted);

/*
 * Removes the placements from the in-memory run record, so that this resource no longer counts as
 * the owner of the addresses.
 */
void placement_forget(struct call *call);

struct placement {
	char link[LINK_NAME_MAX]; /* interface name; "" if none is recorded */
	int prefix;		  /* prefix length */
};

/*
 * Reads the placements from the run record. Returns an allocated array with one entry per
 * configured address, or NULL if out of memory.
 */
struct placement *placement_recall(const struct call *call, const struct vip_config *config);
