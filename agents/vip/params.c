// SPDX-License-Identifier: BSD-3-Clause
/* The parameter table, the values derived from it, and the validation that it cannot express. */

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "base/fault.h"
#include "base/line.h"
#include "base/num.h"
#include "net/addr.h"
#include "net/link.h"
#include "vip/config.h"
#include "vip/routing_text.h"
#include "vip/snapshot.h"

#define CONFIG_PARAM(kind, member) PARAM_MEMBER(kind, struct vip_config, member)

#define IGNORED_PARAM(parameter, reason)                                                           \
	{                                                                                          \
		.name = (parameter), .type = PARAM_STRING, .support = PARAM_IGNORED,               \
		.alias_or_reason = (reason), .brief = "ignored",                                   \
		.help = "Accepted for compatibility with IPaddr2.",                                \
	}

#define NO_CLUSTERIP_MESSAGE                                                                       \
	"Linux removed CLUSTERIP in 2023; use ocf:quorate:ipvs to distribute load"

const struct param vip_params[] = {
	{
		CONFIG_PARAM(PARAM_ADDRESSES, ip),
		.unique_group = "address",
		.required = true,
		.brief = "virtual IP addresses",
		.help = "One or more IPv4 or IPv6 addresses, separated by spaces or commas, each with "
			"an optional prefix length: \"192.0.2.10\" or \"192.0.2.10/24 "
			"2001:db8::10/64\". All addresses start, stop and move together.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, nic),
		.brief = "network interface",
		.help = "Name or alternative name of the interface to add the addresses to. By "
			"default, the interface of the connected route that contains the address is "
			"used: the longest prefix wins, then the lowest metric, and a tie fails the "
			"start. Required for IPv6 link-local addresses. \"eth0:label\" is short for "
			"nic=eth0 iflabel=label.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, cidr_netmask),
		.brief = "prefix length",
		.help = "Prefix length (24) or IPv4 netmask (255.255.255.0) for addresses that do not "
			"specify one. By default, the prefix length of the connected route is used.",
	},
	{
		.name = "netmask",
		.type = PARAM_STRING,
		.support = PARAM_ALIAS,
		.alias_or_reason = "cidr_netmask",
		.brief = "deprecated alias of cidr_netmask",
		.help = "Use cidr_netmask instead.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, broadcast),
		.brief = "IPv4 broadcast address",
		.help = "A broadcast address, \"+\" for the highest address of the subnet, or \"-\" "
			"for none. The default is \"+\", which sets none for /31 and /32.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, iflabel),
		.brief = "label for IPv4 addresses",
		.help = "Label to append to the interface name: iflabel=web on eth0 gives eth0:web. "
			"The result must not exceed 15 characters. The monitor fails if the label is "
			"missing.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, lvs_support),
		.default_value = "false",
		.brief = "the node is also an LVS-DR real server",
		.help = "Keep the addresses on the loopback interface while they are not active on "
			"this node, so that it can serve packets that an LVS director forwards by "
			"direct routing. An unpromoted instance of a promotable clone adds them to lo "
			"itself, and sets arp_ignore and arp_announce so that the node does not "
			"answer ARP requests for them. A primitive removes an existing address from "
			"lo at start and restores it at stop.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, lvs_ipv6_addrlabel),
		.brief = "do not use the IPv6 addresses as source addresses",
		.help = "Assign a separate address label (see ip-addrlabel(8)) to the IPv6 addresses, "
			"so that the kernel does not select them as the source of outgoing "
			"connections. By default this is done if lvs_support is true.",
	},
	{
		CONFIG_PARAM(PARAM_INTEGER, lvs_ipv6_addrlabel_value),
		.default_value = "99",
		.max = 2147483646,
		.brief = "IPv6 address label",
		.help = "The label that lvs_ipv6_addrlabel assigns. Choose a value that is not "
			"otherwise used on the host.",
	},
	{
		CONFIG_PARAM(PARAM_INTEGER, arp_interval),
		.min = 10,
		.max = 60000,
		.reloadable = true,
		.brief = "milliseconds between announcements",
		.help = "Fixed interval between announcements, in milliseconds. By default they are "
			"sent immediately and after 100 ms, 200 ms, 1.1 s and 5 s, which also reaches "
			"neighbors that ignore changes for a second after a cache update.",
	},
	{
		CONFIG_PARAM(PARAM_INTEGER, arp_count),
		.default_value = "5",
		.max = 1000,
		.reloadable = true,
		.brief = "number of announcements at start",
		.help = "How many times to announce the addresses at start, with gratuitous ARP "
			"(request and reply) for IPv4 and unsolicited neighbor advertisements for "
			"IPv6. The start fails if the first announcement cannot be sent. 0 disables "
			"announcements.",
	},
	{
		CONFIG_PARAM(PARAM_INTEGER, arp_count_refresh),
		.default_value = "0",
		.max = 10,
		.reloadable = true,
		.brief = "number of announcements per monitor",
		.help = "How many times each monitor operation announces the addresses again.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, arp_bg),
		.default_value = "true",
		.reloadable = true,
		.brief = "repeat announcements in the background",
		.help = "Return from start after the first announcement, and send the rest from a "
			"background process. That process exits after the last announcement, or when "
			"the addresses are removed.",
	},
	IGNORED_PARAM("arp_sender", "the agent sends its own announcements"),
	IGNORED_PARAM("send_arp_opts", "the agent sends its own announcements"),
	{
		CONFIG_PARAM(PARAM_BOOLEAN, run_arping),
		.default_value = "true",
		.reloadable = true,
		.brief = "check for IPv4 address conflicts",
		.help = "Before adding the IPv4 addresses, send ARP probes (RFC 5227) and fail the "
			"start if another host uses one of them. The check takes conflict_wait.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, nodad),
		.default_value = "false",
		.reloadable = true,
		.brief = "skip the check for IPv6 address conflicts",
		.help = "Do not check whether another host uses the IPv6 addresses before adding "
			"them. The agent performs this check itself, within conflict_wait. It never "
			"uses the kernel's duplicate address detection, which takes a second or more.",
	},
	{
		CONFIG_PARAM(PARAM_DURATION, conflict_wait),
		.default_value = "150ms",
		.max = 10000,
		.reloadable = true,
		.brief = "duration of the address conflict check",
		.help = "How long start waits for another host to answer for the addresses. Two "
			"probes are sent in this time. 0 disables the check. A monitor with "
			"OCF_CHECK_LEVEL=10 waits equally long.",
	},
	{
		CONFIG_PARAM(PARAM_DURATION, network_wait),
		.default_value = "5s",
		.max = 60000,
		.reloadable = true,
		.brief = "how long start waits for the network",
		.help = "How long start waits for a missing interface, connected route, or route "
			"listed in src, for example while the network service restarts or a DHCP "
			"lease is pending. A waiting start delays the failover of other resources. "
			"Under Pacemaker with on-fail=restart, the starts on a node therefore share "
			"this time. 0 disables waiting.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, noprefixroute),
		.default_value = "false",
		.brief = "do not add a prefix route",
		.help = "Prevent the kernel from adding a connected route for the subnet of each "
			"address.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, preferred_lft),
		.default_value = "forever",
		.brief = "preferred lifetime of IPv6 addresses",
		.help = "A number of seconds, or \"forever\". 0 marks the addresses as deprecated: "
			"they accept connections, but the kernel avoids them as source addresses.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, flush_routes),
		.default_value = "false",
		.reloadable = true,
		.brief = "flush the route cache at stop",
		.help = "Flush the kernel's route cache after removing the addresses.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, network_namespace),
		.brief = "network namespace",
		.help = "Name of the network namespace (see ip-netns(8)) in which to manage the "
			"addresses.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, check_link_status),
		.default_value = "true",
		.reloadable = true,
		.brief = "leave a node whose network is unusable",
		.help = "Check the carrier of the interface and of its parent device, such as the one "
			"under a VLAN, and the routes that the addresses depend on. A start fails "
			"without a carrier, unless no other cluster node could do better. Likewise, a "
			"running address moves only if another node is better.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, check_neighbors),
		.default_value = "true",
		.reloadable = true,
		.brief = "detect a switch port that does not forward",
		.help = "In a cluster, check that the gateway or another neighbor answers ARP or "
			"neighbor discovery on the interface. If none does, the monitor reports a "
			"warning. The address moves only if another node is better. Requires "
			"check_link_status.",
	},
	{
		CONFIG_PARAM(PARAM_DURATION, link_tolerance),
		.default_value = "700ms",
		.min = VIP_LINK_TOLERANCE_MIN_MS,
		.max = 600000,
		.reloadable = true,
		.brief = "how long a link fault is tolerated",
		.help = "How long the addresses stay on a node whose interface has no carrier, or "
			"does not forward. A shorter fault stops nothing. Raise it if the resources "
			"that follow the addresses take long to restart. A port that does not forward "
			"is tolerated for at least 1.2 s, and a lost route for at least 2.5 s.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, readiness_daemon),
		.default_value = "true",
		.reloadable = true,
		.brief = "have quorate-readyd watch this resource",
		.help = "In a cluster, start the daemon quorate-readyd on every node. It compares the "
			"nodes' networks, moves the address after a fault, and clears failures. "
			"Without it, a fault is only a warning of the monitor, and no neighbor is probed.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, clear_failures),
		.default_value = "true",
		.reloadable = true,
		.brief = "clear failures automatically",
		.help = "Have quorate-readyd clear a failure when its cause has ended, or when the "
			"resource runs nowhere. Otherwise a failure remains until a cleanup or the "
			"failure-timeout, including one that moved the resource to a better node.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, proto),
		.brief = "routing protocol for interface selection",
		.help = "When deriving the interface or prefix length from the routes, consider only "
			"routes of this protocol: kernel, boot, static, dhcp, ra or a number.",
	},
	{
		CONFIG_PARAM(PARAM_INTEGER, table),
		.min = 1,
		.max = 4294967295,
		.brief = "routing table for interface selection",
		.help = "Number of the routing table from which the interface and prefix length are "
			"derived. The default is the main table (254).",
	},
	{
		CONFIG_PARAM(PARAM_INTEGER, metric),
		.max = 4294967295,
		.brief = "route metric for interface selection",
		.help = "When deriving the interface or prefix length from the routes, consider only "
			"routes with this metric.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, routes),
		.brief = "routes to add with the addresses",
		.help = "Comma-separated routes in ip-route(8) syntax, such as \"198.51.100.0/24 via "
			"192.0.2.1 table 100, default via 192.0.2.1 table 100\". Supported keywords: "
			"via, onlink, dev, table, metric, src, scope and mtu, and the types blackhole, "
			"unreachable, prohibit, throw and local. A table is a number or a name from "
			"iproute2's rt_tables files. The routes are added in this order after "
			"the addresses, and deleted in reverse order before them. A route that "
			"another vip resource on the node also lists remains until both have stopped.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, rules),
		.brief = "policy routing rules to add with the addresses",
		.help = "Comma-separated rules in ip-rule(8) syntax, such as \"from 192.0.2.10 table "
			"100 priority 1000\". Supported keywords: not, from, to, fwmark, iif, oif, "
			"tos, ipproto, sport, dport, uidrange, suppress_prefixlength, priority, and "
			"table, lookup, blackhole, unreachable or prohibit. The "
			"rules are added after the routes and deleted before them. A rule that "
			"another vip resource on the node also lists remains until both have stopped.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, src),
		.brief = "routes that use the address as their source",
		.help = "Destinations of existing routes in the main table, such as \"default\" or "
			"\"198.51.100.0/24\", separated by spaces or commas. Start sets the preferred "
			"source of each route to the resource's first address of the same family, "
			"and stop restores the original route. Only one resource on a node can set "
			"the source of a route.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, kill_connections),
		.default_value = "false",
		.reloadable = true,
		.brief = "close connections at stop",
		.help = "Close the TCP and UDP connections that use the addresses when the resource "
			"stops or is demoted. TCP clients then get a connection reset immediately, "
			"instead of waiting for a reply that never arrives. This cannot help after a "
			"node crash; see tickle_ack. Requires a kernel with CONFIG_INET_DIAG_DESTROY.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, tickle_ack),
		.default_value = "false",
		.brief = "release waiting clients after a failover",
		.help = "Send TCP tickle ACKs after taking over the addresses, so that clients that are "
			"waiting for a reply from the previous node get a connection reset instead of "
			"hanging. Unlike kill_connections, this also works after that node has crashed. "
			"The resource must be a promotable clone: a daemon on each node receives the list "
			"of connections (at most 7000) through Corosync.",
	},
	{
		CONFIG_PARAM(PARAM_DURATION, tickle_interval),
		.default_value = "500ms",
		.min = 100,
		.max = 60000,
		.brief = "interval between updates of the connection list",
		.help = "With tickle_ack, how often the promoted instance checks for new and closed "
			"connections. A connection that was opened less than this long before a crash "
			"may not be released.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, unique_clone_address),
		.default_value = "false",
		.brief = "not supported",
		.help = "Must be false. List all addresses in the ip parameter instead.",
	},
	IGNORED_PARAM("mac", NO_CLUSTERIP_MESSAGE),
	IGNORED_PARAM("clusterip_hash", NO_CLUSTERIP_MESSAGE),
	IGNORED_PARAM("clusterip_firewall", NO_CLUSTERIP_MESSAGE),
	IGNORED_PARAM("clusterip_hash_seed", NO_CLUSTERIP_MESSAGE),
	IGNORED_PARAM("clusterip_table", NO_CLUSTERIP_MESSAGE),
	IGNORED_PARAM("clusterip_chain", NO_CLUSTERIP_MESSAGE),
	IGNORED_PARAM("clusterip_mac_mangle", NO_CLUSTERIP_MESSAGE),
	{.name = NULL},
};

const char *vip_nic_name(const struct vip_config *config, char name[128])
{
	if (!config->nic)
		return NULL;
	(void)str_concat(name, 128, (const char *const[]){config->nic, NULL});
	*strchrnul(name, ':') = '\0';
	return name;
}

const char *vip_iflabel(const struct vip_config *config)
{
	const char *colon = config->nic ? strchr(config->nic, ':') : NULL;

	if (config->iflabel)
		return config->iflabel;
	return colon ? colon + 1 : NULL;
}

int vip_prefix_length(const struct vip_config *config, const struct inet *address)
{
	int bits = address->prefix;

	if (bits == INET_NO_PREFIX && config->cidr_netmask)
		(void)inet_prefix_parse(config->cidr_netmask, address->family, &bits);
	return bits;
}

uint32_t vip_preferred_lft(const struct vip_config *config)
{
	long long seconds = ADDR_FOREVER;

	(void)num_parse(config->preferred_lft, 0, UINT32_MAX - 1, &seconds);
	return (uint32_t)seconds;
}

int vip_route_protocol(const struct vip_config *config)
{
	static const struct {
		const char *name;
		int number;
	} protocols[] = {
		{"kernel", RTPROT_KERNEL}, {"boot", RTPROT_BOOT}, {"static", RTPROT_STATIC},
		{"dhcp", RTPROT_DHCP},	   {"ra", RTPROT_RA},
	};
	long long number;

	for (size_t i = 0; config->proto && i < ARRAY_SIZE(protocols); i++)
		if (!strcmp(config->proto, protocols[i].name))
			return protocols[i].number;
	if (config->proto && !num_parse(config->proto, 0, 255, &number))
		return (int)number;
	return ROUTE_PROTOCOL_ANY;
}

bool vip_has_active_address(const struct vip_config *config, const struct addr_list *addrs)
{
	const bool skip_loopback = config->lvs_support &&
				   (!config->nic || strcmp(config->nic, "lo") != 0);

	for (size_t i = 0; i < config->ip.count; i++) {
		const struct addr *a = NULL;

		while ((a = addr_list_find_next(addrs, &config->ip.items[i], 0, a)))
			if (!skip_loopback || a->ifindex != LOOPBACK_LINK_INDEX)
				return true;
	}
	return false;
}

bool vip_probes_at_start(const struct vip_config *config, const struct inet *address)
{
	return address->family == AF_INET ? config->run_arping : !config->nodad;
}

bool vip_has_routing(const struct vip_config *config)
{
	return config->routes || config->rules || config->src;
}

static int reject_param(struct fault *fault, const char *name, const char *wanted, const char *text)
{
	return fault_set(fault, FAULT_CONFIGURED, -EINVAL, "%s must be %s, not '%.40s'", name,
			 wanted, text);
}

static int check_netmask(const struct vip_config *c, struct fault *fault)
{
	int family = 0, bits;

	for (size_t i = 0; c->cidr_netmask && i < c->ip.count; i++) {
		const struct inet *address = &c->ip.items[i];

		if (address->prefix != INET_NO_PREFIX)
			continue;
		if (family && family != address->family)
			return fault_set(
				fault, FAULT_CONFIGURED, -EINVAL,
				"cidr_netmask cannot apply to both IPv4 and IPv6: append /PREFIX to each address in ip");
		family = address->family;
		if (vip_prefix_length(c, address) == INET_NO_PREFIX)
			return reject_param(fault, "cidr_netmask",
					    family == AF_INET ? "0 to 32 or a netmask" : "0 to 128",
					    c->cidr_netmask);
	}
	if (c->cidr_netmask && inet_prefix_parse(c->cidr_netmask, AF_INET, &bits) &&
	    inet_prefix_parse(c->cidr_netmask, AF_INET6, &bits))
		return reject_param(fault, "cidr_netmask", "a prefix length or a netmask",
				    c->cidr_netmask);
	return 0;
}

static int check_iflabel(const struct vip_config *c, struct fault *fault)
{
	const char *label = vip_iflabel(c);
	char nic[128];

	if (!label)
		return 0;
	if (!*label || strpbrk(label, "/: \t"))
		return reject_param(fault, "iflabel", "a name without spaces, colons or slashes",
				    label);
	/*
	 * A `nic` that is too long for an interface name must be an alternative name. In that case
	 * wanted_addr.c checks the length of the label against the primary name.
	 */
	if (vip_nic_name(c, nic) && strlen(nic) < LINK_NAME_MAX &&
	    strlen(nic) + 1 + strlen(label) >= LINK_NAME_MAX)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "iflabel: '%.20s:%.40s' is longer than %d characters", nic, label,
				 LINK_NAME_MAX - 1);
	return 0;
}

static int check_syntax_and_support(const struct vip_config *c, struct fault *fault)
{
	struct inet inet;

	if (c->broadcast && strcmp(c->broadcast, "+") && strcmp(c->broadcast, "-") &&
	    (inet_parse(c->broadcast, &inet) || inet.family != AF_INET ||
	     inet.prefix != INET_NO_PREFIX))
		return reject_param(fault, "broadcast", "an IPv4 address, + or -", c->broadcast);
	if (strcmp(c->preferred_lft, "forever") && vip_preferred_lft(c) == ADDR_FOREVER)
		return reject_param(fault, "preferred_lft", "seconds or forever", c->preferred_lft);
	if (c->proto && vip_route_protocol(c) == ROUTE_PROTOCOL_ANY)
		return reject_param(fault, "proto", "kernel, boot, static, dhcp, ra or 0 to 255",
				    c->proto);
	/* strpbrk(3) would cost every monitor two page faults. */
	if (c->nic && (!*c->nic || *c->nic == ':' || strchr(c->nic, '/') || strchr(c->nic, ' ') ||
		       strchr(c->nic, '\t')))
		return reject_param(fault, "nic", "the name of a network interface", c->nic);
	if (c->tickle_ack && c->network_namespace)
		return fault_set(
			fault, FAULT_CONFIGURED, -EINVAL,
			"tickle_ack cannot be combined with network_namespace, because Corosync is not reachable from another namespace");
	if (c->unique_clone_address)
		return fault_set(
			fault, FAULT_CONFIGURED, -EINVAL,
			"unique_clone_address is not supported: list all addresses in the ip parameter");
	return 0;
}

int vip_check_params(const void *config, struct fault *fault)
{
	const struct vip_config *c = config;
	char text[INET_TEXT_MAX];
	int r;

	if (!c->ip.count)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "ip must contain at least one address");
	for (size_t i = 0; i < c->ip.count; i++)
		if (inet_is_ipv6_link_local(&c->ip.items[i]) && !c->nic)
			return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
					 "nic must be given: %s is link-local",
					 inet_text_no_prefix(&c->ip.items[i], text));
	r = check_netmask(c, fault);
	if (!r)
		r = check_iflabel(c, fault);
	if (!r)
		r = check_syntax_and_support(c, fault);
	if (!r && vip_has_routing(c)) /* this check touches 26 KiB of stack */
		r = routing_check_syntax(c, fault);
	return r;
}
