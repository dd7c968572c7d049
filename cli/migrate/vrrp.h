/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Converts the VRRP part of keepalived.conf (keepalived.conf(5) of 2.2). An instance becomes
 * addresses of ocf:quorate:vip, and a sync group a resource group. The files of all nodes are
 * merged, and their lines belong to the plan.
 */
#pragma once

#include <jansson.h>
#include <stddef.h>

#include "cli/migrate/plan.h"

#define VRRP_PEERS_MAX 16
#define VRRP_INSTANCES_MAX 64
#define VRRP_TRACKERS_MAX 32
#define VRRP_PRIORITY_OWNER 255

struct vrrp_tracker {
	const char *id; /* id of the ocf:quorate:track resource, and name of its node attribute */
	int weight;	/* 0: the check is mandatory */
	bool reverse;
	const json_t *definition; /* its block; NULL for an interface */
};

/* The unit's definition in one node's keepalived.conf. */
struct vrrp_peer {
	const char *node;	  /* NULL if the file was given without --node */
	const json_t *file_lines; /* top-level lines of the file, except the load balancer's */
	const json_t *instance_and_group_maps; /* of the file; private to vrrp.c */
	const json_t *sync_group;	       /* NULL without a sync group */
	/* the vrrp_instance blocks, in the first node's order; NULL if this file lacks one */
	const json_t *instances[VRRP_INSTANCES_MAX];
	struct vrrp_tracker trackers[VRRP_TRACKERS_MAX];
	size_t tracker_count;
	int priority;
};

/* What fails over together: a vrrp_sync_group, or a vrrp_instance outside any group. */
struct vrrp_failover_unit {
	struct plan *plan;
	const char *rsc_id; /* the resource or group that constraints refer to */
	size_t instance_count, peer_count;
	struct vrrp_peer peers[VRRP_PEERS_MAX];
};

/* Converts plan->keepalived_files, with the steps below. Call it once, after the last file has been read. */
void vrrp_convert(struct plan *plan);

/*
 * Adds the member "priority" to each rule without one among a file's top-level lines: the priority that
 * keepalived assigns, which depends on all earlier rules.
 */
void vrrp_assign_rule_priorities(const json_t *lines);

/* Sets `routes` and `rules` of the resource. `addresses` lists those of the whole instance. */
void vrrp_routing_convert(struct plan *plan, const json_t *instance,
			  const struct inet_list *addresses, struct plan_resource *resource);

/* Reports an option of an address, route or rule. */
void vrrp_report_unsupported_option(struct plan *plan, const json_t *line, const char *option);

/* Returns the instance's interface if `name` is that of its VMAC, which is not created; otherwise `name`. */
const char *vrrp_resolve_vmac(struct plan *plan, const json_t *instance, const char *name);

/*
 * Returns a new array of keys for the instance's valid addresses, the most distinctive first. A link-local
 * address counts only with its interface, or with the router ID if the instance has no other kind.
 */
json_t *vrrp_address_keys(struct plan *plan, const json_t *instance);

/* Adds the interfaces of the instance's addresses to the keys of `devices`. */
void vrrp_collect_vip_devices(struct plan *plan, const json_t *instance, json_t *devices);

/*
 * Adds one resource for each combination of interface, label and address options. The instance
 * must have a valid address. `interface` is the default interface, or "". If `group` is NULL and
 * several resources are needed, they get a new group. Returns the id that constraints should refer
 * to.
 */
const char *vrrp_address_convert(struct plan *plan, const json_t *instance, const char *interface,
				 const char *group);

/* Reports how another node's instance, which may be NULL, differs from the converted one. */
void vrrp_report_address_diffs(struct plan *plan, const json_t *instance, const json_t *other,
			       const char *node);

/* Sets the arp_* parameters for one member of the unit on the plan's resources from position `first` on. */
void vrrp_garp_convert(const struct vrrp_failover_unit *unit, size_t member, size_t first);

/* Likewise sets link_tolerance, to the longest link fault that any node's file was configured to survive. */
void vrrp_delays_convert(const struct vrrp_failover_unit *unit, size_t member, size_t first);

/*
 * Adds the check resources and location rules, and fills in each node's trackers. The rules' scores
 * are always positive, so if only some nodes have a check with a negative weight, their priority is
 * lowered to compensate.
 */
void vrrp_track_convert(struct vrrp_failover_unit *unit);

/* Keeps each check off the nodes whose file does not use it. Call it after the last unit. */
void vrrp_ban_trackers_where_unused(struct plan *plan);

/*
 * Adds one notify clone for each instance or sync group, or several if the nodes differ. Call
 * vrrp_track_convert() first.
 */
void vrrp_notify_convert(const struct vrrp_failover_unit *unit);
