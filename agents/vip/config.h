/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The parsed parameters of a vip instance, and values derived from them. params.c describes each
 * parameter.
 */
#pragma once

#include <stdint.h>

#include "base/inet.h"
#include "ocf/param.h"

struct addr_list;
struct fault;

#define VIP_LINK_TOLERANCE_MIN_MS 700 /* also the default */

struct vip_config {
	struct inet_list ip; /* never empty; each prefix length is optional */
	const char *nic;     /* "eth0", an alternative name, "eth0:label", or NULL */
	const char *cidr_netmask;
	const char *broadcast;
	const char *iflabel;
	bool lvs_support;
	bool lvs_ipv6_addrlabel;
	long lvs_ipv6_addrlabel_value;
	long arp_interval; /* milliseconds, or PARAM_UNSET */
	long arp_count;
	long arp_count_refresh;
	bool arp_bg;
	bool run_arping;
	bool nodad;
	bool unique_clone_address;
	long long conflict_wait; /* milliseconds */
	long long network_wait;	 /* milliseconds */
	bool noprefixroute;
	const char *preferred_lft;
	bool flush_routes;
	const char *network_namespace;
	bool check_link_status;
	bool check_neighbors;
	long long link_tolerance;	       /* milliseconds */
	bool readiness_daemon, clear_failures; /* see ocf/readiness_report.h */
	const char *proto;
	long table;  /* PARAM_UNSET: the main table */
	long metric; /* PARAM_UNSET: any metric */
	const char *routes;
	const char *rules;
	const char *src;
	bool kill_connections;
	bool tickle_ack;
	long long tickle_interval; /* milliseconds */
};

extern const struct param vip_params[];

/*
 * Copies the `nic` parameter without its ":label" suffix into `name`. Returns `name`, or NULL if
 * `nic` is not set.
 */
const char *vip_nic_name(const struct vip_config *config, char name[128]);

/* Returns iflabel, or else the ":label" suffix of nic without the colon, or NULL. */
const char *vip_iflabel(const struct vip_config *config);

/* Returns the address's own prefix length, or else that of cidr_netmask, or INET_NO_PREFIX. */
int vip_prefix_length(const struct vip_config *config, const struct inet *address);

/* Returns preferred_lft in seconds, or UINT32_MAX for "forever". */
uint32_t vip_preferred_lft(const struct vip_config *config);

/* Returns the number of the routing protocol in `proto`, or ROUTE_PROTOCOL_ANY if unset or unknown. */
int vip_route_protocol(const struct vip_config *config);

/* Returns whether one of the resource's addresses is in the list, not counting standby addresses on lo. */
bool vip_has_active_address(const struct vip_config *config, const struct addr_list *addrs);

/* Returns whether a start checks that no other host uses this address. */
bool vip_probes_at_start(const struct vip_config *config, const struct inet *address);

/* Returns whether `routes`, `rules` or `src` is set. */
bool vip_has_routing(const struct vip_config *config);

/* Validates the parameters without inspecting the host. Returns 0, or -EINVAL with the fault set. */
int vip_check_params(const void *config, struct fault *fault);
