// SPDX-License-Identifier: BSD-3-Clause

#include "vip/placement.h"

#include <limits.h>
#include <string.h>

#include "base/fault.h"
#include "base/line.h"
#include "base/num.h"
#include "net/addr.h"
#include "ocf/call.h"
#include "ocf/siblings.h"
#include "vip/config.h"

#define PLACEMENT_PREFIX "home."
#define PLACEMENT_LINK_PREFIX "link."
#define PLACEMENT_KEY_MAX (INET_TEXT_MAX + 8)
#define PLACEMENT_VALUE_MAX (LINK_ADDRESS_TEXT_MAX + 24)

static void placement_key(const struct inet *address, char key[PLACEMENT_KEY_MAX])
{
	char text[INET_TEXT_MAX];

	(void)line_join(key, PLACEMENT_KEY_MAX,
			(const char *const[]){PLACEMENT_PREFIX, inet_host_text(address, text),
					      NULL});
}

static const char *placement_link_key(const char *name, char key[PLACEMENT_KEY_MAX])
{
	(void)line_join(key, PLACEMENT_KEY_MAX,
			(const char *const[]){PLACEMENT_LINK_PREFIX, name, NULL});
	return key;
}

/* Returns the recorded index, VRF and hardware address of an interface, or NULL. */
static const char *placement_link_recorded(const struct call *call, const char *name)
{
	char key[PLACEMENT_KEY_MAX];

	if (!record_has_version(&call->record, PLACEMENT_VERSION))
		return NULL;
	return record_get(&call->record, placement_link_key(name, key));
}

void placement_forget(struct call *call)
{
	record_drop(&call->record, PLACEMENT_PREFIX);
	record_drop(&call->record, PLACEMENT_LINK_PREFIX);
}

static const char *placement_link_value(const struct link *link, char value[PLACEMENT_VALUE_MAX])
{
	char index[24], vrf[24], hardware[LINK_ADDRESS_TEXT_MAX];

	(void)line_join(value, PLACEMENT_VALUE_MAX,
			(const char *const[]){num_text((unsigned int)link->index, index), " ",
					      num_text((unsigned int)link->vrf, vrf), " ",
					      link_address_text(link->address, link->address_length,
								hardware),
					      NULL});
	return value;
}

int placement_note(struct call *call, const struct addr *addr, const struct link *link)
{
	char key[PLACEMENT_KEY_MAX], value[PLACEMENT_VALUE_MAX], prefix[24];
	int r;

	if (!link)
		return 0;
	placement_key(&addr->inet, key);
	(void)LINE_JOIN(value, link->name, "/", num_text((unsigned int)addr->inet.prefix, prefix));
	r = record_set(&call->record, key, value);
	if (!r)
		r = record_set(&call->record, RECORD_VERSION, PLACEMENT_VERSION);
	if (r)
		return fault_set(&call->fault, FAULT_GENERIC, r, "out of memory");
	/* A name that is not a valid key stays unrecorded, as in a record of an earlier release. */
	(void)record_set(&call->record, placement_link_key(link->name, key),
			 placement_link_value(link, value));
	return 0;
}

bool placement_link_changed(const struct call *call, const struct link *link)
{
	char value[PLACEMENT_VALUE_MAX];
	const char *known = placement_link_recorded(call, link->name);

	return known && strcmp(known, placement_link_value(link, value)) != 0;
}

void placement_link_update(struct call *call, const struct link *link)
{
	char key[PLACEMENT_KEY_MAX], value[PLACEMENT_VALUE_MAX];

	(void)call_keep(call, placement_link_key(link->name, key),
			placement_link_value(link, value));
}

bool placement_link_recall(const struct call *call, const char *name, struct link *ret_link)
{
	char value[PLACEMENT_VALUE_MAX], *rest = value;
	long long index, vrf;

	(void)LINE_JOIN(value, placement_link_recorded(call, name) ?: "");
	if (num_parse(strsep(&rest, " "), 1, INT_MAX, &index) || !rest ||
	    num_parse(strsep(&rest, " "), 0, INT_MAX, &vrf))
		return false;
	*ret_link = (struct link){.index = (int)index, .vrf = (int)vrf};
	return true;
}

static void placement_read(const char *text, struct placement *placement)
{
	const char *slash = text ? strrchr(text, '/') : NULL;
	long long prefix;

	if (!slash || slash - text >= LINK_NAME_MAX || num_parse(slash + 1, 0, 128, &prefix))
		return;
	memcpy(placement->link, text, (size_t)(slash - text));
	placement->link[slash - text] = '\0';
	placement->prefix = (int)prefix;
}

struct placement placement_of(const struct call *call, const struct inet *address)
{
	struct placement placement = {.prefix = 0};
	char key[PLACEMENT_KEY_MAX];

	placement_key(address, key);
	placement_read(record_get(&call->record, key), &placement);
	return placement;
}

struct placement *placement_recall(const struct call *call, const struct vip_config *config)
{
	struct placement *placements = calloc(config->ip.count, sizeof(*placements));

	for (size_t i = 0; placements && i < config->ip.count; i++)
		placements[i] = placement_of(call, &config->ip.items[i]);
	return placements;
}

bool placement_is_on(const struct call *call, const struct inet *address, const struct link *link)
{
	const struct placement placement = placement_of(call, address);
	struct link recorded;

	return !strcmp(placement.link, link->name) ||
	       (placement_link_recall(call, placement.link, &recorded) &&
		recorded.index == link->index);
}

bool placement_is_taken(const struct call *call, const struct vip_config *config,
			const struct inet *address, const struct link *link)
{
	AUTO_SIBLINGS struct siblings records = SIBLINGS_INIT;
	const char *const key = "param.network_namespace";
	bool taken = false;

	(void)siblings_list(call->record_path, &records, NULL);
	for (size_t i = 0; !taken && i < records.count; i++) {
		struct call other = {.record = RECORD_INIT};

		taken = !record_load(&other.record, records.items[i].path) &&
			!strcmp(record_get(&other.record, key) ?: "",
				config->network_namespace ?: "") &&
			placement_is_on(&other, address, link);
		record_release(&other.record);
	}
	return taken;
}
