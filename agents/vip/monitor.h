/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Determines the state of the resource on this node. A plain monitor needs a few netlink requests and
 * starts no process.
 */
#pragma once

#include "ocf/role.h"

struct call;
struct link_list;
struct vip_config;

/*
 * Observes and evaluates the resource. Returns 0 with *ret_state set, or -errno with the call's fault
 * set. Appends the interfaces that differ from the run record to `changed`, unless that is NULL.
 */
int monitor_observe(struct call *call, const struct vip_config *config, enum role_state *ret_state,
		    struct link_list *changed);

/*
 * Announces the addresses again if interfaces have changed, since neighbors would keep using a former
 * hardware address, and records the change. After a failure the next monitor retries.
 */
void monitor_follow_links(struct call *call, const struct vip_config *config,
			  const struct link_list *changed);

/* Announces the addresses arp_count_refresh times. Returns 0, or -errno with the call's fault set. */
int monitor_announce(struct call *call, const struct vip_config *config);

/*
 * Returns the promotion score: 10 for an active instance, so that it stays promoted; 5 if the network is
 * usable; otherwise 1, because it may be usable again before the next monitor. An instance that has failed
 * gets -INFINITY until a promotion can succeed, so that no constraint makes Pacemaker retry it. An instance
 * that lacks a waived route (vip/host_routes.h) gets at most 1, also while it is active.
 */
int monitor_score(struct call *call, const struct vip_config *config, enum role_state state);
