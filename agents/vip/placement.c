// SPDX-License-Identifier: BSD-3-Clause

#include "vip/placement.h"

#include <errno.h>
#include <limits.h>
#include <string.h>

#include "base/fault.h"
#include "base/line.h"
#include "base/num.h"
#include "net/addr.h"
#include "ocf/call.h"
#include "ocf/siblings.h"
#include "vip/config.h"

#define PLACEMENT_KEY_PREFIX "home."
#define INTERFACE_IDS_KEY_PREFIX "link."
#define INTERFACE_INFO_TEXT_MAX (LINK_ADDRESS_TEXT_MAX + 24)

const char *addr_record_key(const char *prefix, const struct inet *address,
			    char key[VIP_RECORD_KEY_MAX])
{
	char text[INET_TEXT_MAX];

	(void)str_concat(key, VIP_RECORD_KEY_MAX,
			 (const char *const[]){prefix, inet_text_no_prefix(address, text), NULL});
	return key;
}

/* Returns the recorded index, VRF and hardware address of an interface, or NULL. */
static const char *recorded_ifindex_vrf_mac(const struct record *record, const char *name)
{
	char key[VIP_RECORD_KEY_MAX];

	(void)STR_CONCAT(key, INTERFACE_IDS_KEY_PREFIX, name);
	return record_has_file_format(record, PLACEMENT_FORMAT_VERSION) ? record_get(record, key) :
									  NULL;
}

void placement_forget_addrs(struct call *call)
{
	record_remove_by_prefix(&call->run_record, PLACEMENT_KEY_PREFIX);
	record_remove_by_prefix(&call->run_record, INTERFACE_IDS_KEY_PREFIX);
}

static const char *format_ifindex_vrf_mac(const struct link *link,
					  char value[INTERFACE_INFO_TEXT_MAX])
{
	char index[24], vrf[24], hardware[LINK_ADDRESS_TEXT_MAX];
	const char *const pieces[] = {index, " ", vrf, " ", hardware, NULL};

	(void)num_format((unsigned int)link->index, index);
	(void)num_format((unsigned int)link->vrf_index, vrf);
	(void)link_mac_text(link->mac, link->mac_length, hardware);
	(void)str_concat(value, INTERFACE_INFO_TEXT_MAX, pieces);
	return value;
}

int placement_store(struct call *call, const struct addr *addr, const struct link *link)
{
	char key[VIP_RECORD_KEY_MAX], value[INTERFACE_INFO_TEXT_MAX], text[INET_TEXT_MAX];
	int r;

	if (!link)
		return 0;
	(void)STR_CONCAT(value, link->name, "/", num_format((unsigned int)addr->inet.prefix, text));
	r = record_set(&call->run_record, addr_record_key(PLACEMENT_KEY_PREFIX, &addr->inet, key),
		       value);
	if (!r)
		r = record_set(&call->run_record, RECORD_VERSION_KEY, PLACEMENT_FORMAT_VERSION);
	if (r)
		return fault_set(&call->fault, FAULT_GENERIC, r, "out of memory");
	/* A name that is not a valid key stays unrecorded, as in a record of an earlier release. */
	(void)STR_CONCAT(key, INTERFACE_IDS_KEY_PREFIX, link->name);
	(void)record_set(&call->run_record, key, format_ifindex_vrf_mac(link, value));
	return 0;
}

bool placement_link_changed(const struct record *record, const struct link *link)
{
	char value[INTERFACE_INFO_TEXT_MAX];
	const char *known = recorded_ifindex_vrf_mac(record, link->name);

	return known && strcmp(known, format_ifindex_vrf_mac(link, value)) != 0;
}

void placement_save_link_ids(struct call *call, const struct link *link)
{
	char key[VIP_RECORD_KEY_MAX], value[INTERFACE_INFO_TEXT_MAX];

	(void)STR_CONCAT(key, INTERFACE_IDS_KEY_PREFIX, link->name);
	(void)call_store_in_record(call, key, format_ifindex_vrf_mac(link, value));
}

bool placement_read_link_ids(const struct record *record, const char *name, struct link *ret_link)
{
	char value[INTERFACE_INFO_TEXT_MAX], *rest = value;
	long long index, vrf;

	(void)STR_CONCAT(value, recorded_ifindex_vrf_mac(record, name) ?: "");
	if (num_parse(strsep(&rest, " "), 1, INT_MAX, &index) || !rest ||
	    num_parse(strsep(&rest, " "), 0, INT_MAX, &vrf))
		return false;
	*ret_link = (struct link){.index = (int)index, .vrf_index = (int)vrf};
	return true;
}

struct addr_placement placement_of_address(const struct record *record, const struct inet *address)
{
	char key[VIP_RECORD_KEY_MAX];
	const char *value = record_get(record, addr_record_key(PLACEMENT_KEY_PREFIX, address, key));
	const char *slash = value ? strrchr(value, '/') : NULL;
	struct addr_placement placement = {.prefix_length = 0};
	long long prefix;

	if (slash && slash - value < LINK_NAME_MAX && !num_parse(slash + 1, 0, 128, &prefix)) {
		memcpy(placement.link_name, value, (size_t)(slash - value));
		placement.prefix_length = (int)prefix;
	}
	return placement;
}

bool placement_uses_interface(const struct record *record, const struct inet *address,
			      const struct link *link)
{
	const struct addr_placement placement = placement_of_address(record, address);
	struct link recorded;

	return !strcmp(placement.link_name, link->name) ||
	       (placement_read_link_ids(record, placement.link_name, &recorded) &&
		recorded.index == link->index);
}

/* Loads another resource's run record. Returns whether it belongs to our network namespace. */
static bool placement_load_other_record(const char *path, const struct vip_config *config,
					struct record *ret_record)
{
	return !record_load(ret_record, path) &&
	       !strcmp(record_get(ret_record, "param.network_namespace") ?: "",
		       config->network_namespace ?: "");
}

bool placed_by_other_resource(const struct call *call, const struct vip_config *config,
			      const struct inet *address, const struct link *link)
{
	AUTO_SIBLINGS struct sibling_resources records = SIBLING_RESOURCES_INIT;

	(void)siblings_list_by_agent(call->record_path, &records, NULL);
	for (size_t i = 0; i < records.count; i++) {
		AUTO_RECORD struct record other = RECORD_INIT;

		if (placement_load_other_record(records.items[i].run_file_path, config, &other) &&
		    placement_uses_interface(&other, address, link))
			return true;
	}
	return false;
}

/* Returns whether a run record places one of our addresses on `nic`, or anywhere if that is NULL. */
static bool record_lists_any_vip(const struct record *record, const struct vip_config *config,
				 const char *nic)
{
	for (size_t i = 0; i < config->ip.count; i++) {
		const struct addr_placement placement =
			placement_of_address(record, &config->ip.items[i]);

		if (*placement.link_name && (!nic || !strcmp(nic, placement.link_name)))
			return true;
	}
	return false;
}

int placement_check_no_other_owner(const struct call *call, const struct vip_config *config,
				   struct fault *fault)
{
	AUTO_SIBLINGS struct sibling_resources records = SIBLING_RESOURCES_INIT;
	char nic[128], text[INET_TEXT_MAX];

	if (record_lists_any_vip(&call->run_record, config, NULL) ||
	    siblings_list_by_agent(call->record_path, &records, NULL))
		return 0;
	for (size_t i = 0; i < records.count; i++) {
		AUTO_RECORD struct record record = RECORD_INIT;

		if (placement_load_other_record(records.items[i].run_file_path, config, &record) &&
		    record_lists_any_vip(&record, config, vip_nic_name(config, nic)))
			return fault_set(
				fault, FAULT_GENERIC, -EADDRINUSE,
				"ip: %s%s is already held on this node by resource %s; give each resource its own addresses",
				inet_text_no_prefix(&config->ip.items[0], text),
				config->ip.count > 1 ? " or another address in the list" : "",
				records.items[i].name);
	}
	return 0;
}
