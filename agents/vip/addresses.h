/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Adds the addresses to their interfaces and announces them (start.c), and removes them (stop.c).
 *
 * All functions return 0, or -errno with the call's fault set. After a failed start some addresses
 * may already be present, and ocf/role.c rolls back by stopping the resource.
 */
#pragma once

struct call;
struct conflict_probe;
struct probe_target;
struct vip_config;

/* Run record key: the start cut its conflict probe short, so the next monitor must complete it. */
#define RECORD_KEY_CONFLICT_PROBE_DUE "conflict-probe-due-v1"
/* Run record key: an interface had no carrier at the start, so no neighbor has heard the announcements. */
#define RECORD_KEY_ANNOUNCEMENTS_DUE "announcements-due-v1"

/* Sends the announcements if they are due. After a failure, they remain so. */
void send_due_announcements(struct call *call, const struct vip_config *config);

/* Probes for conflicts, adds the addresses, routes and rules, and announces the addresses. */
int start_addresses(struct call *call, const struct vip_config *config);

/* Checks that an interface and a prefix can be selected for each address. Does not change the host. */
int start_select_and_cache_links(struct call *call, const struct vip_config *config);

/* Adds the addresses to lo, for an unpromoted instance with lvs_support. */
int start_add_standby_addrs_to_lo(struct call *call, const struct vip_config *config);

/* Repeats the announcements of addresses that are already active. */
int reannounce_addrs(struct call *call, const struct vip_config *config);

/* Stores the interface that a start would select for each address, without waiting or changing anything. */
int start_select_link_indexes(struct call *call, const struct vip_config *config,
			      int *ret_ifindexes);

/* Runs the conflict probe of a start, and changes nothing. */
int start_check_addresses_unused(struct call *call, const struct vip_config *config);

/*
 * Returns the first address of a finished probe that another host uses, or NULL. A switch with ARP suppression answers
 * from its cache in the name of the cluster node that last held the address, which is no conflict.
 */
const struct probe_target *find_real_conflict(const struct call *call,
					      const struct conflict_probe *probe);

/* Remembers the default routes that a later start on this node needs. Call it only in a cluster's probe. */
void save_routes_required_by_start(struct call *call, const struct vip_config *config);

/*
 * Deletes every copy of the addresses, whatever its prefix, interface or label, together with the routes,
 * rules and address labels that start added. ocf/role.c then verifies that the addresses are gone.
 */
int stop_addresses(struct call *call, const struct vip_config *config);
