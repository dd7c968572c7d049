// SPDX-License-Identifier: BSD-3-Clause

#include "vip/health.h"

#include <linux/if.h>
#include <linux/if_addr.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "base/line.h"
#include "vip/config.h"
#include "vip/placement.h"
#include "vip/snapshot.h"

static const char *health_link_name(const struct health_input *input, int index, char text[32])
{
	const struct link *link = link_list_find(input->links, index);

	if (link)
		return link->name;
	(void)snprintf(text, 32, "link %d", index);
	return text;
}

/*
 * Determines where the i-th address belongs: on `nic`, or else on the interface that the start
 * operation recorded. The recorded name is first compared with the interfaces that hold the
 * address, because one of them usually matches. Returns the interface index, 0 if any interface is
 * acceptable, or -1 if the interface no longer exists.
 */
static int health_expected_link(const struct vip_config *config, const struct health_input *input,
				size_t i)
{
	const struct addr *a = NULL;

	if (input->nic_index || !input->placements || !*input->placements[i].link_name)
		return input->nic_index;
	while ((a = addr_list_find_next(input->addrs, &config->ip.items[i], 0, a))) {
		const struct link *link = link_list_find(input->links, a->ifindex);

		if (link && !strcmp(link->name, input->placements[i].link_name))
			return link->index;
	}
	for (size_t k = 0; k < input->links->count; k++)
		if (!strcmp(input->links->items[k].name, input->placements[i].link_name))
			return input->links->items[k].index;
	return -1;
}

static bool is_lvs_loopback_addr(const struct health_input *input, const struct addr *addr)
{
	return input->lo_addr_is_standby && addr->ifindex == LOOPBACK_LINK_INDEX &&
	       input->nic_index != LOOPBACK_LINK_INDEX;
}

/*
 * Returns the copy of the address to evaluate: the one on the expected interface, or else any that is
 * not a standby address on lo. Returns NULL if there is none.
 */
static const struct addr *health_find_addr(const struct health_input *input,
					   const struct inet *address, int expected)
{
	const struct addr *found = NULL;

	for (const struct addr *a = NULL; (a = addr_list_find_next(input->addrs, address, 0, a));) {
		if (is_lvs_loopback_addr(input, a))
			continue;
		if (!found || a->ifindex == expected)
			found = a;
	}
	return found;
}

#define FAIL_WITH_REASON(...) (fault_set(fault, FAULT_GENERIC, 0, __VA_ARGS__), ROLE_FAILED)

static enum role_state health_of_addr_interface(const struct health_input *input,
						const struct addr *addr, int expected,
						struct fault *fault)
{
	char text[INET_TEXT_MAX], link_name[32], other_name[32];
	const char *name = inet_text_no_prefix(&addr->inet, text);

	if (expected < 0)
		return FAIL_WITH_REASON(
			"%s is on %s, not on the interface that is configured or was selected at start",
			name, health_link_name(input, addr->ifindex, link_name));
	if (expected && addr->ifindex != expected)
		return FAIL_WITH_REASON("%s is on %s, not on %s", name,
					health_link_name(input, addr->ifindex, link_name),
					health_link_name(input, expected, other_name));
	for (const struct addr *a = NULL;
	     (a = addr_list_find_next(input->addrs, &addr->inet, 0, a));) {
		if (is_lvs_loopback_addr(input, a) || a == addr)
			continue;
		if (a->ifindex != addr->ifindex)
			return FAIL_WITH_REASON("%s is also on %s", name,
						health_link_name(input, a->ifindex, other_name));
		return FAIL_WITH_REASON("%s is assigned twice, as /%d and as /%d", name,
					addr->inet.prefix, a->inet.prefix);
	}
	return ROLE_ACTIVE;
}

static enum role_state health_of_addr_attributes(const struct vip_config *config,
						 const struct addr *addr, const struct link *link,
						 int prefix, struct fault *fault)
{
	const char *label = vip_iflabel(config);
	char text[INET_TEXT_MAX], wanted[160];
	const char *name = inet_text_no_prefix(&addr->inet, text);

	if (prefix != INET_NO_PREFIX && addr->inet.prefix != prefix)
		return FAIL_WITH_REASON("%s has prefix length /%d instead of /%d", name,
					addr->inet.prefix, prefix);
	if (addr->flags & IFA_F_DADFAILED)
		return FAIL_WITH_REASON(
			"%s failed duplicate address detection: another host uses it", name);
	if ((addr->flags & IFA_F_TENTATIVE) && !(addr->flags & IFA_F_OPTIMISTIC))
		return FAIL_WITH_REASON(
			"%s is tentative: duplicate address detection has not finished", name);
	if (label && link && addr->inet.family == AF_INET) {
		(void)STR_CONCAT(wanted, link->name, ":", label);
		if (strcmp(addr->label, wanted))
			return FAIL_WITH_REASON("%s lacks the label %s", name, wanted);
	}
	if (addr->valid_lft != ADDR_FOREVER)
		return fault_set(fault, FAULT_GENERIC, ROLE_ACTIVE_DEGRADED,
				 "%s expires in %u s: its lifetime was changed outside the cluster",
				 name, addr->valid_lft);
	if ((addr->flags & IFA_F_DEPRECATED) && vip_preferred_lft(config))
		return fault_set(fault, FAULT_GENERIC, ROLE_ACTIVE_DEGRADED,
				 "%s is deprecated: its preferred lifetime has expired", name);
	return ROLE_ACTIVE;
}

enum role_state health_of_link(const struct vip_config *config, const struct link_list *links,
			       const struct link *link, struct fault *fault)
{
	const struct link *lower, *vrf;

	if (!link)
		return ROLE_ACTIVE;
	if (!link_is_up(link))
		return FAIL_WITH_REASON("%s is down", link->name);
	if (!config->check_link_status || (link->flags & IFF_LOOPBACK))
		return ROLE_ACTIVE;
	vrf = link->vrf_index ? link_list_find(links, link->vrf_index) : NULL;
	if (vrf && !link_is_up(vrf))
		return FAIL_WITH_REASON("%s is unusable: its VRF %s is down", link->name,
					vrf->name);
	lower = link->parent_index ? link_list_find(links, link->parent_index) : NULL;
	if (lower && (!link_is_up(lower) || !link_has_carrier(lower)))
		return FAIL_WITH_REASON("%s has no carrier: its parent device %s %s", link->name,
					lower->name,
					link_is_up(lower) ? "has no carrier" : "is down");
	if (!link_has_carrier(link))
		return FAIL_WITH_REASON("%s has no carrier", link->name);
	return ROLE_ACTIVE;
}

static enum role_state health_of_address(const struct vip_config *config,
					 const struct health_input *input, size_t i,
					 struct fault *fault)
{
	const struct inet *address = &config->ip.items[i];
	const bool present = addr_list_find_next(input->addrs, address, 0, NULL);
	const int expected = present ? health_expected_link(config, input, i) : 0;
	const struct addr *addr = present ? health_find_addr(input, address, expected) : NULL;
	const struct link *link;
	enum role_state state;
	int prefix = vip_prefix_length(config, address);

	if (!addr)
		return ROLE_ABSENT;
	link = link_list_find(input->links, addr->ifindex);
	if (prefix == INET_NO_PREFIX && input->placements && *input->placements[i].link_name)
		prefix = input->placements[i].prefix_length;
	state = health_of_addr_interface(input, addr, expected, fault);
	if (state == ROLE_ACTIVE)
		state = health_of_addr_attributes(config, addr, link, prefix, fault);
	if (state == ROLE_FAILED)
		return state;
	return link && !link_is_up(link) ? health_of_link(config, input->links, link, fault) :
					   state;
}

/*
 * Evaluates lo while no address is active. Returns ROLE_STANDBY, ROLE_FAILED if an unpromoted
 * instance lacks an address there, or ROLE_ABSENT.
 */
static enum role_state health_of_standby(const struct vip_config *config,
					 const struct health_input *input, struct fault *fault)
{
	enum role_state state = ROLE_ABSENT;
	char text[INET_TEXT_MAX];

	for (size_t i = 0; i < config->ip.count; i++)
		if (addr_list_find_next(input->addrs, &config->ip.items[i], LOOPBACK_LINK_INDEX,
					NULL))
			state = ROLE_STANDBY;
		else if (input->recorded_as_unpromoted)
			return FAIL_WITH_REASON(
				"%s is missing from lo, where an unpromoted instance with lvs_support must hold it",
				inet_text_no_prefix(&config->ip.items[i], text));
	return state;
}

/*
 * Reports missing addresses in the fault. The kernel deletes all addresses of a removed interface, and
 * the IPv6 addresses of one that goes down, so the message names either cause if it applies.
 */
static void health_report_missing(const struct vip_config *config, const struct health_input *input,
				  size_t missing, size_t first, struct fault *fault)
{
	const int expected = health_expected_link(config, input, first);
	const struct link *link = expected > 0 ? link_list_find(input->links, expected) : NULL;
	char text[INET_TEXT_MAX], nic[128];

	(void)inet_text_no_prefix(&config->ip.items[first], text);
	if (config->ip.count == 1)
		(void)fault_set_concat(fault, FAULT_GENERIC, 0,
				       (const char *const[]){text, " is missing from this node",
							     NULL});
	else
		(void)fault_set(fault, FAULT_GENERIC, 0, "%zu of %zu addresses are missing: %s%s",
				missing, config->ip.count, text, missing > 1 ? " ..." : "");
	if (expected < 0)
		fault_prepend(fault, "%.40s no longer exists, and ",
			      input->nic_index < 0 ? vip_nic_name(config, nic) :
						     input->placements[first].link_name);
	if (link && !link_is_up(link))
		fault_prepend(fault, "%s is down, and ", link->name);
}

enum role_state health_of_resource(const struct vip_config *config,
				   const struct health_input *input, struct fault *fault)
{
	enum role_state worst = ROLE_ACTIVE;
	struct fault first = FAULT_INIT;
	size_t missing = 0, first_missing = 0;

	for (size_t i = 0; i < config->ip.count; i++) {
		struct fault current = FAULT_INIT;
		enum role_state state = health_of_address(config, input, i, &current);

		if (state == ROLE_ABSENT) {
			if (!missing++)
				first_missing = i;
		} else if (state > worst) {
			worst = state;
			first = current;
		}
	}
	if (missing == config->ip.count && input->lo_addr_is_standby &&
	    (input->recorded_as_unpromoted || input->promotable)) {
		worst = health_of_standby(config, input, fault);
		if (worst != ROLE_ABSENT)
			return worst;
	}
	if (missing) {
		health_report_missing(config, input, missing, first_missing, fault);
		return missing == config->ip.count ? ROLE_ABSENT : ROLE_FAILED;
	}
	if (worst != ROLE_ACTIVE)
		*fault = first;
	return worst;
}
