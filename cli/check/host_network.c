// SPDX-License-Identifier: BSD-3-Clause
/*
 * Rules for a network manager that would undo what the agents configure.
 *
 * NetworkManager needs no rule: it preserves addresses that other programs add, and no setting changes the cases in
 * which it does not.
 */

#include <string.h>

#include "base/inet.h"
#include "cli/check/host_facts.h"

/* Returns whether one of the addresses is in one of the networks. Both are lists as inet_list_parse() reads them. */
static bool host_network_contains(const char *networks, const char *addresses)
{
	AUTO_INET_LIST struct inet_list outer = INET_LIST_INIT, inner = INET_LIST_INIT;
	const char *invalid;
	size_t length;

	if (!networks || !addresses || inet_list_parse(networks, &outer, &invalid, &length) ||
	    inet_list_parse(addresses, &inner, &invalid, &length))
		return false;
	for (size_t i = 0; i < outer.count; i++)
		for (size_t j = 0; j < inner.count; j++)
			if (inet_in_net(&inner.items[j], &outer.items[i], outer.items[i].prefix))
				return true;
	return false;
}

/* Returns whether the resource would put an address on the interface, if it ran on this node. */
static bool host_network_uses(const struct check_input *input, const struct cib_resource *resource,
			      const char *interface)
{
	const struct cib *cib = &input->cib;
	const bool floating = cib_is(resource, "ocf:quorate:floatip");
	const char *nic = cib_parameter(cib, resource, floating ? "interface" : "nic");

	if (!floating && !cib_is(resource, "ocf:quorate:vip") &&
	    !cib_is(resource, "ocf:heartbeat:IPaddr2"))
		return false;
	if (!strcmp(interface, "lo") &&
	    cib_true(cib_parameter(cib, resource, "lvs_support"), false))
		return true;
	if (nic && *nic)
		return strcspn(nic, ":") == strlen(interface) &&
		       !strncmp(nic, interface, strlen(interface));
	return !floating && host_network_contains(host_fact(input, "networks.", interface),
						  cib_parameter(cib, resource, "ip"));
}

static void host_network_addresses(const struct check_input *input, struct findings *findings)
{
	for (size_t i = 0; i < input->host.count; i++) {
		const struct record_entry *fact = &input->host.entries[i];
		const char *interface = host_fact_name(fact, "networkd-drops.");
		AUTO_BUF struct buf resources = BUF_INIT;

		for (size_t j = 0; interface && j < input->cib.count; j++)
			if (host_network_uses(input, &input->cib.resources[j], interface))
				buf_addf(&resources, "%s%s", resources.length ? ", " : "",
					 input->cib.resources[j].id);
		if (!resources.length)
			continue;
		findings_add(
			findings,
			"%s: restarting systemd-networkd, as a systemd update does, removes the virtual IPs of %s from %s: %s does not set KeepConfiguration=static",
			host_name(input), resources.data, interface, fact->value);
		findings_add_fix(findings, "mkdir -p /etc/systemd/network/%s.d", fact->value);
		findings_add_fix(
			findings,
			"printf '[Network]\\nKeepConfiguration=static\\n' >/etc/systemd/network/%s.d/quorate.conf",
			fact->value);
		findings_add_fix(findings, "networkctl reload");
	}
}

/*
 * systemd 257 also keeps routing policy rules with KeepConfiguration=static, but only
 * ManageForeignRoutingPolicyRules=no is documented to keep them.
 */
static void host_network_policy_rules(const struct check_input *input, struct findings *findings)
{
	if (!host_is(input, "networkd-rules", "drops"))
		return;
	for (size_t i = 0; i < input->cib.count; i++) {
		const struct cib_resource *address = &input->cib.resources[i];
		const char *rules = cib_parameter(&input->cib, address, "rules");

		if (!cib_is(address, "ocf:quorate:vip") || !rules || !*rules)
			continue;
		findings_add(
			findings,
			"%s: restarting systemd-networkd, as a systemd update does, can remove the routing policy rules of %s: networkd.conf does not set ManageForeignRoutingPolicyRules=no",
			host_name(input), address->id);
		findings_add_fix(findings, "mkdir -p /etc/systemd/networkd.conf.d");
		findings_add_fix(
			findings,
			"printf '[Network]\\nManageForeignRoutingPolicyRules=no\\n' >/etc/systemd/networkd.conf.d/quorate.conf");
		return;
	}
}

const struct rule host_network_rules[] = {
	{"networkd-removes-addresses", host_network_addresses},
	{"networkd-removes-rules", host_network_policy_rules},
	{.name = NULL},
};
