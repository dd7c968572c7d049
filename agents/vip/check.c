// SPDX-License-Identifier: BSD-3-Clause

#include "vip/check.h"

#include <errno.h>
#include <string.h>

#include "base/fault.h"
#include "base/num.h"
#include "net/link.h"
#include "vip/config.h"
#include "vip/routing.h"

static int check_failed(struct fault *fault, const char *name, const char *wanted, const char *text)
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
		if (vip_prefix(c, address) == INET_NO_PREFIX)
			return check_failed(fault, "cidr_netmask",
					    family == AF_INET ? "0 to 32 or a netmask" : "0 to 128",
					    c->cidr_netmask);
	}
	if (c->cidr_netmask && inet_prefix_parse(c->cidr_netmask, AF_INET, &bits) &&
	    inet_prefix_parse(c->cidr_netmask, AF_INET6, &bits))
		return check_failed(fault, "cidr_netmask", "a prefix length or a netmask",
				    c->cidr_netmask);
	return 0;
}

static int check_addresses(const struct vip_config *c, struct fault *fault)
{
	char text[INET_TEXT_MAX];

	if (!c->ip.count)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "ip must contain at least one address");
	for (size_t i = 0; i < c->ip.count; i++)
		if (inet_is_link_local(&c->ip.items[i]) && !c->nic)
			return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
					 "nic must be given: %s is link-local",
					 inet_host_text(&c->ip.items[i], text));
	return 0;
}

static int check_label(const struct vip_config *c, struct fault *fault)
{
	const char *label = vip_label(c);
	char nic[128];

	if (!label)
		return 0;
	if (!*label || strpbrk(label, "/: \t"))
		return check_failed(fault, "iflabel", "a name without spaces, colons or slashes",
				    label);
	/*
	 * A `nic` that is too long for an interface name must be an alternative name. In that case
	 * wanted_addr.c checks the length of the label against the primary name.
	 */
	if (vip_nic(c, nic) && strlen(nic) < LINK_NAME_MAX &&
	    strlen(nic) + 1 + strlen(label) >= LINK_NAME_MAX)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "iflabel: '%.20s:%.40s' is longer than %d characters", nic, label,
				 LINK_NAME_MAX - 1);
	return 0;
}

static int check_broadcast(const struct vip_config *c, struct fault *fault)
{
	struct inet inet;

	if (!c->broadcast || !strcmp(c->broadcast, "+") || !strcmp(c->broadcast, "-"))
		return 0;
	if (inet_parse(c->broadcast, &inet) || inet.family != AF_INET ||
	    inet.prefix != INET_NO_PREFIX)
		return check_failed(fault, "broadcast", "an IPv4 address, + or -", c->broadcast);
	return 0;
}

static int check_words(const struct vip_config *c, struct fault *fault)
{
	long long seconds;

	if (strcmp(c->preferred_lft, "forever") &&
	    num_parse(c->preferred_lft, 0, UINT32_MAX - 1, &seconds))
		return check_failed(fault, "preferred_lft", "seconds or forever", c->preferred_lft);
	if (c->proto && vip_proto(c) < 0)
		return check_failed(fault, "proto", "kernel, boot, static, dhcp, ra or 0 to 255",
				    c->proto);
	/* strpbrk(3) would cost every monitor two page faults. */
	if (c->nic && (!*c->nic || *c->nic == ':' || strchr(c->nic, '/') || strchr(c->nic, ' ') ||
		       strchr(c->nic, '\t')))
		return check_failed(fault, "nic", "the name of a network interface", c->nic);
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

int vip_check(const void *config, struct fault *fault)
{
	const struct vip_config *c = config;
	int r = check_addresses(c, fault);

	if (!r)
		r = check_netmask(c, fault);
	if (!r)
		r = check_label(c, fault);
	if (!r)
		r = check_broadcast(c, fault);
	if (!r)
		r = check_words(c, fault);
	if (!r)
		r = routing_check(c, fault);
	return r;
}
