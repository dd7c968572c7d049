// SPDX-License-Identifier: BSD-3-Clause

#include "vip/realserver.h"

#include <inttypes.h>
#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "base/file.h"
#include "base/hash.h"
#include "base/num.h"
#include "net/addr.h"
#include "net/sysctl.h"
#include "ocf/call.h"
#include "vip/config.h"
#include "vip/other_resource.h"
#include "vip/placement.h"
#include "vip/snapshot.h"

#define LOOPBACK_KEY_PREFIX "loopback."		    /* loopback.192.0.2.10=32 */
#define LOOPBACK_SCOPE_KEY_PREFIX "loopback-scope." /* loopback-scope.192.0.2.10=0 */

#define ARP_KEY_PREFIX "arp." /* entries have the form arp.arp_ignore:eth0=0 */
#define ARP_SETTINGS_PATH_MAX 512

#define ADDRLABEL_KEY_PREFIX "label." /* label.2001:db8::10=yes */

/*
 * The sysctls arp_ignore and arp_announce, which keep an LVS-DR real server from answering ARP requests
 * for the addresses on its loopback interface.
 *
 * The settings belong to an interface, so all resources share them. They are needed by the standby
 * addresses (IPv4 addresses of host scope on lo, other than 127.0.0.0/8) and by the promoted
 * instances with lvs_support. The original values are stored in one file per network namespace, and
 * restored when nothing needs the settings any more. Callers that change the settings hold the node
 * lock.
 */

/*
 * With these values the kernel answers ARP requests only for addresses of the receiving interface,
 * and uses only the outgoing interface's addresses as the sender of its own requests.
 */
static const struct arp_setting {
	const char *name;
	int min_value;
} arp_settings[] = {{"arp_ignore", 1}, {"arp_announce", 2}};

static void arp_settings_load_originals(const struct vip_config *config,
					char path[ARP_SETTINGS_PATH_MAX], struct record *originals)
{
	(void)snprintf(path, ARP_SETTINGS_PATH_MAX, "%s/vip.%016" PRIx64 ".sysctl",
		       call_run_directory(),
		       hash_text(config->network_namespace ? config->network_namespace : ""));
	(void)record_load(originals, path);
}

/*
 * Raises arp_ignore and arp_announce of an interface where they are too low, after saving the
 * original values. Returns 0, or -errno with the call's fault set.
 */
static int arp_settings_apply(struct call *call, const struct vip_config *config, const char *link)
{
	char path[ARP_SETTINGS_PATH_MAX], key[VIP_RECORD_KEY_MAX];
	int r = 0;

	for (size_t i = 0; !r && i < ARRAY_SIZE(arp_settings); i++) {
		const struct arp_setting *setting = &arp_settings[i];
		AUTO_RECORD struct record originals = RECORD_INIT;
		int current = 0;

		r = sysctl_link_read(AF_INET, link, setting->name, &call->fault, &current);
		if (r || current >= setting->min_value)
			continue;
		arp_settings_load_originals(config, path, &originals);
		(void)snprintf(key, sizeof(key), ARP_KEY_PREFIX "%s:%s", setting->name, link);
		r = record_set_number(&originals, key, current);
		if (!r)
			r = record_save(&originals, path);
		if (r)
			return fault_set_errno(&call->fault, r, "cannot write %s", path);
		r = sysctl_link_write(AF_INET, link, setting->name, setting->min_value,
				      &call->fault);
	}
	return r;
}

/*
 * Returns whether the ARP sysctls are still needed, by a standby address on lo or by another
 * promoted instance with lvs_support. Returns true if that cannot be determined.
 */
static bool arp_settings_in_use(struct call *call, struct net_snapshot *snapshot)
{
	AUTO_OTHER_RESOURCES struct other_resources others = OTHER_RESOURCES_INIT;

	if (other_resources_list_active(call, snapshot, &others))
		return true;
	for (size_t i = 0; i < snapshot->addrs.count; i++) {
		const struct addr *addr = &snapshot->addrs.items[i];

		if (addr->ifindex == LOOPBACK_LINK_INDEX && addr->inet.family == AF_INET &&
		    addr->scope == RT_SCOPE_HOST && !inet_is_loopback(&addr->inet))
			return true;
	}
	for (size_t i = 0; i < others.count; i++) {
		const struct vip_config *theirs = others.items[i].config_at_start;

		if (theirs->lvs_support && record_get(&others.items[i].run_record, "promotable"))
			return true;
	}
	return false;
}

/* Restores the saved value of one sysctl, unless the administrator has changed it since. */
static void arp_settings_restore_one(const struct record_kv_pair *entry)
{
	for (size_t i = 0; i < ARRAY_SIZE(arp_settings); i++) {
		const struct arp_setting *setting = &arp_settings[i];
		char prefix[VIP_RECORD_KEY_MAX];
		const size_t length = (size_t)snprintf(prefix, sizeof(prefix),
						       ARP_KEY_PREFIX "%s:", setting->name);
		long long original;
		int current;

		if (strncmp(entry->key, prefix, length) != 0 ||
		    num_parse(entry->value, 0, setting->min_value, &original) ||
		    sysctl_link_read(AF_INET, entry->key + length, setting->name, NULL, &current) ||
		    current != setting->min_value)
			continue;
		(void)sysctl_link_write(AF_INET, entry->key + length, setting->name, (int)original,
					NULL);
	}
}

void arp_settings_restore_if_unused(struct call *call, struct net_snapshot *snapshot)
{
	AUTO_RECORD struct record originals = RECORD_INIT;
	char path[ARP_SETTINGS_PATH_MAX];
	int r;

	arp_settings_load_originals(snapshot->config, path, &originals);
	/* Earlier releases stored the original values in the instance's run record. */
	for (size_t i = 0; i < call->run_record.count; i++) {
		const struct record_kv_pair *entry = &call->run_record.entries[i];

		if (!strncmp(entry->key, ARP_KEY_PREFIX, strlen(ARP_KEY_PREFIX)) &&
		    !record_get(&originals, entry->key))
			(void)record_set(&originals, entry->key, entry->value);
	}
	record_remove_by_prefix(&call->run_record, ARP_KEY_PREFIX);
	if (!originals.count)
		return;
	if (arp_settings_in_use(call, snapshot)) {
		r = record_save(&originals, path);
		if (r)
			log_line(&call->log, LOG_WARNING,
				 "cannot save the original ARP settings in %s: %s", path,
				 strerror(-r));
		return;
	}
	for (size_t i = 0; i < originals.count; i++)
		arp_settings_restore_one(&originals.entries[i]);
	file_remove(path);
}

/* Checks an interface's settings. Returns 0, or 1 with the call's fault set if one is too low. */
static int arp_settings_verify(struct call *call, const char *link)
{
	for (size_t i = 0; i < ARRAY_SIZE(arp_settings); i++) {
		const struct arp_setting *setting = &arp_settings[i];
		int current, all;

		/* The kernel uses the higher of the interface's value and that of "all". */
		if (sysctl_link_read(AF_INET, link, setting->name, NULL, &current) ||
		    current >= setting->min_value ||
		    (!sysctl_link_read(AF_INET, "all", setting->name, NULL, &all) &&
		     all >= setting->min_value))
			continue;
		return fault_set(
			&call->fault, FAULT_GENERIC, 1,
			"%s of %s is %d, not %d: this node would attract traffic for the standby addresses on lo",
			setting->name, link, current, setting->min_value);
	}
	return 0;
}

int realserver_remove_from_lo(struct call *call, struct net_snapshot *snapshot)
{
	const struct vip_config *config = snapshot->config;
	AUTO_FREE bool *selected = NULL;
	char key[VIP_RECORD_KEY_MAX];
	bool recorded = false;
	int r;

	if (!config->lvs_support || snapshot->nic_index == LOOPBACK_LINK_INDEX)
		return 0;
	selected = calloc(snapshot->addrs.count + 1, sizeof(*selected));
	if (!selected)
		return fault_no_memory(&call->fault);
	for (size_t i = 0; i < config->ip.count; i++) {
		const struct addr *a = addr_list_find_next(&snapshot->addrs, &config->ip.items[i],
							   LOOPBACK_LINK_INDEX, NULL);

		if (a)
			selected[a - snapshot->addrs.items] = true;
		if (!a || call->promotable)
			continue;
		(void)record_set_number(&call->run_record,
					addr_record_key(LOOPBACK_KEY_PREFIX, &a->inet, key),
					a->inet.prefix);
		(void)record_set_number(&call->run_record,
					addr_record_key(LOOPBACK_SCOPE_KEY_PREFIX, &a->inet, key),
					a->scope);
		recorded = true;
	}
	r = recorded ? call_save_state_file(call) : 0;
	return r ? r : delete_selected_addrs(snapshot, selected, &call->fault, NULL);
}

static struct addr realserver_standby_addr(const struct inet *address)
{
	struct addr addr = ADDR_INIT;

	addr.ifindex = LOOPBACK_LINK_INDEX;
	addr.inet = *address;
	addr.inet.prefix = inet_address_bits(address->family);
	addr.scope = address->family == AF_INET ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
	addr.flags = address->family == AF_INET6 ? IFA_F_NODAD : 0;
	return addr;
}

int realserver_restore_on_lo(struct call *call, struct net_snapshot *snapshot)
{
	char key[VIP_RECORD_KEY_MAX];
	long long number;

	for (size_t i = 0; i < snapshot->config->ip.count; i++) {
		const struct inet *address = &snapshot->config->ip.items[i];
		struct addr addr = realserver_standby_addr(address);
		int r;

		if (record_get_number(&call->run_record,
				      addr_record_key(LOOPBACK_KEY_PREFIX, address, key), 0,
				      inet_address_bits(address->family), &number))
			continue;
		addr.inet.prefix = (int)number;
		if (!record_get_number(&call->run_record,
				       addr_record_key(LOOPBACK_SCOPE_KEY_PREFIX, address, key), 0,
				       RT_SCOPE_HOST, &number))
			addr.scope = (unsigned char)number;
		r = addr_add(&snapshot->netlink, &addr, &call->fault);
		if (r < 0)
			return r;
		(void)record_set(&call->run_record,
				 addr_record_key(LOOPBACK_KEY_PREFIX, address, key), NULL);
	}
	return 0;
}

int realserver_set_up_lo_and_arp(struct call *call, struct net_snapshot *snapshot)
{
	const struct inet_list *addresses = &snapshot->config->ip;
	struct addr_placement previous = {.link_name = ""};
	AUTO_CLOSE int lock = -1;
	int r = node_lock_take(call, &lock);

	for (size_t i = 0; !r && i < addresses->count; i++) {
		const struct addr_placement placement =
			placement_of_address(&call->run_record, &addresses->items[i]);

		if (addresses->items[i].family != AF_INET ||
		    !strcmp(placement.link_name, previous.link_name))
			continue;
		r = arp_settings_apply(call, snapshot->config, placement.link_name);
		previous = placement;
	}
	for (size_t i = 0; r >= 0 && i < addresses->count; i++) {
		const struct addr addr = realserver_standby_addr(&addresses->items[i]);

		r = addr_add(&snapshot->netlink, &addr, &call->fault);
	}
	return r < 0 ? r : 0;
}

int realserver_verify_arp(struct call *call, struct net_snapshot *snapshot,
			  const struct addr_placement *placements)
{
	const struct vip_config *config = snapshot->config;
	const struct link *nic = net_snapshot_link(snapshot, snapshot->nic_index);
	const char *previous = "";

	for (size_t i = 0; i < config->ip.count; i++) {
		const char *link = nic ? nic->name : placements ? placements[i].link_name : "";

		if (config->ip.items[i].family != AF_INET || !*link || !strcmp(link, previous))
			continue;
		if (arp_settings_verify(call, link))
			return 1;
		previous = link;
	}
	return 0;
}

static bool ipv6_addrlabel_is_ours(const struct call *call, const struct vip_config *config,
				   const struct inet *address)
{
	char key[VIP_RECORD_KEY_MAX];

	return address->family == AF_INET6 &&
	       (config->lvs_ipv6_addrlabel ||
		(config->lvs_support &&
		 record_get(&call->run_record,
			    addr_record_key(ADDRLABEL_KEY_PREFIX, address, key))));
}

static int ipv6_addrlabel_change(struct call *call, struct net_snapshot *snapshot,
				 struct inet address, bool add)
{
	address.prefix = inet_address_bits(AF_INET6);
	return addrlabel_change(&snapshot->netlink, &address,
				(uint32_t)snapshot->config->lvs_ipv6_addrlabel_value, add,
				&call->fault);
}

/*
 * lvs_support enables labels by default. An LVS director must not use the virtual address as its
 * source: every real server also holds that address, and would deliver its reply to itself.
 */
int ipv6_addrlabel_add(struct call *call, struct net_snapshot *snapshot, const struct inet *address)
{
	const struct vip_config *config = snapshot->config;
	const bool implied = config->lvs_support && !call_has_param(call, "lvs_ipv6_addrlabel");
	char key[VIP_RECORD_KEY_MAX];
	int r;

	if (address->family != AF_INET6 || !(config->lvs_ipv6_addrlabel || implied))
		return 0;
	r = ipv6_addrlabel_change(call, snapshot, *address, true);
	if (r || config->lvs_ipv6_addrlabel)
		return r < 0 ? r : 0;
	r = call_store_in_record(call, addr_record_key(ADDRLABEL_KEY_PREFIX, address, key), "yes");
	return fault_set_errno(&call->fault, r, "cannot write %s", call->record_path);
}

void ipv6_addrlabel_remove(struct call *call, struct net_snapshot *snapshot)
{
	const struct vip_config *config = snapshot->config;

	for (size_t i = 0; i < config->ip.count; i++)
		if (ipv6_addrlabel_is_ours(call, config, &config->ip.items[i]) &&
		    ipv6_addrlabel_change(call, snapshot, config->ip.items[i], false) < 0)
			log_line(&call->log, LOG_WARNING, "lvs_ipv6_addrlabel: %s",
				 call->fault.reason);
	record_remove_by_prefix(&call->run_record, ADDRLABEL_KEY_PREFIX);
}

int ipv6_addrlabel_verify(struct call *call, struct net_snapshot *snapshot)
{
	char text[INET_TEXT_MAX];
	int r = 0;

	for (size_t i = 0; !r && i < snapshot->config->ip.count; i++) {
		const struct inet *address = &snapshot->config->ip.items[i];

		if (ipv6_addrlabel_is_ours(call, snapshot->config, address))
			r = addrlabel_check_host_entry(&snapshot->netlink, address, &call->fault);
		if (r == ADDR_ABSENT)
			return fault_set(&call->fault, FAULT_GENERIC, 1,
					 "lvs_ipv6_addrlabel: the address label of %s is missing",
					 inet_text_no_prefix(address, text));
	}
	return r;
}
