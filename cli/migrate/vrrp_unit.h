/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A unit is what fails over together: a vrrp_sync_group, or a vrrp_instance outside any group. A
 * side is the unit's definition in one node's keepalived.conf. The JSON lines belong to the plan.
 */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#define VRRP_SIDES_MAX 16
#define VRRP_MEMBERS_MAX 64
#define VRRP_TRACKERS_MAX 32
#define VRRP_PRIORITY_OWNER 255

struct plan;

struct vrrp_tracker {
	const char *id; /* id of the ocf:quorate:track resource, and name of its node attribute */
	int weight;	/* 0: the check is mandatory */
	bool reverse;
	const json_t *definition; /* NULL for an interface */
};

struct vrrp_side {
	const char *node; /* NULL if the file was given without --node */
	const json_t
		*lines; /* the top-level lines of this node's file, except the load balancer's */
	const json_t *index; /* of the file; private to vrrp.c */
	const json_t *group; /* NULL without a sync group */
	const json_t
		/*
		 * The vrrp_instance blocks, in the first node's order; NULL if this file lacks one.
		 */
		*members[VRRP_MEMBERS_MAX];
	struct vrrp_tracker trackers[VRRP_TRACKERS_MAX];
	size_t tracker_count;
	int priority;
};

struct vrrp_unit {
	struct plan *plan;
	const char *holder; /* the resource or group that constraints refer to */
	size_t member_count, side_count;
	struct vrrp_side sides[VRRP_SIDES_MAX];
};
