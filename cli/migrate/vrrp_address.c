// SPDX-License-Identifier: BSD-3-Clause
/* Converts the addresses of a vrrp_instance into ocf:quorate:vip resources. */

#include <limits.h>
#include <string.h>
#include <sys/param.h>

#include "base/inet.h"
#include "base/num.h"
#include "base/text.h"
#include "cli/migrate/block.h"
#include "cli/migrate/plan.h"
#include "cli/migrate/vrrp.h"
#include "command/json_members.h"
#include "command/memory.h"

/* The options of an address that ocf:quorate:vip supports, and those that have no value. */
#define SUPPORTED_ADDRESS_OPTIONS "dev brd broadcast label preferred_lft noprefixroute"
#define VALUELESS_ADDRESS_OPTIONS "noprefixroute home -nodad mngtmpaddr autojoin no_track use_vmac"

#define ADDRESS_BLOCK_COUNT 2 /* the first blocks of this list contain addresses */
static const char *const address_and_routing_blocks[] = {
	"virtual_ipaddress", "virtual_ipaddress_excluded", "virtual_routes", "virtual_rules"};

/* Addresses that differ in these settings need separate resources. */
struct address_settings {
	const char *interface, *broadcast;
	const char *label_suffix;  /* from its colon on, or "" */
	const char *preferred_lft; /* NULL for IPv4, which ignores it */
	bool noprefixroute;
};

/* keepalived treats an address without a prefix length as a host address. The family is 0 if it is invalid. */
static struct inet address_of_line(const json_t *line)
{
	struct inet address;

	if (inet_parse(line_word(line, 0), &address))
		return (struct inet){.family = 0};
	if (address.prefix == INET_NO_PREFIX)
		address.prefix = inet_address_bits(address.family);
	return address;
}

/* keepalived deprecates an IPv6 host address by default, so that outgoing connections do not use it. */
static const char *address_preferred_lft(const json_t *line)
{
	const struct inet address = address_of_line(line);
	const char *fallback = address.prefix == inet_address_bits(AF_INET6) ? "0" : "forever";

	if (address.family != AF_INET6)
		return NULL;
	return line_word_after(line, "preferred_lft") ?: fallback;
}

static struct address_settings settings_of_address(const char *interface, const json_t *line)
{
	const char *label = line_word_after(line, "label"), *device = line_word_after(line, "dev");
	const char *broadcast = line_word_after(line, "brd") ?: line_word_after(line, "broadcast");

	return (struct address_settings){device ?: interface, broadcast ?: "",
					 label ? strchrnul(label, ':') : "",
					 address_preferred_lft(line),
					 line_has_flag(line, "noprefixroute")};
}

/* Returns whether an address fits into a resource of this kind, and if so adds its settings to the kind. */
static bool merge_if_compatible(struct address_settings *kind, const struct address_settings *own)
{
	if (strcmp(kind->interface, own->interface) || strcmp(kind->broadcast, own->broadcast) ||
	    strcmp(kind->label_suffix, own->label_suffix) ||
	    kind->noprefixroute != own->noprefixroute ||
	    (kind->preferred_lft && own->preferred_lft &&
	     strcmp(kind->preferred_lft, own->preferred_lft)))
		return false;
	if (own->preferred_lft)
		kind->preferred_lft = own->preferred_lft;
	return true;
}

/* Returns the lines of a block that contains addresses, otherwise NULL. */
static const json_t *lines_of_address_block(const json_t *block)
{
	return line_keyword_is(block, "virtual_ipaddress virtual_ipaddress_excluded") ?
		       block_children(block) :
		       NULL;
}

static const char *address_device(struct plan *plan, const json_t *instance, const json_t *line)
{
	return vrrp_resolve_vmac(plan, instance,
				 line_word_after(line, "dev") ?:
					 block_keyword_value(instance, "interface"));
}

json_t *vrrp_address_keys(struct plan *plan, const json_t *instance)
{
	const char *router = block_keyword_value(instance, "virtual_router_id");
	json_t *list = json_array();
	char text[INET_TEXT_MAX];
	struct inet address;
	size_t global = 0;

	JSON_EACH(block, block_children(instance))
		JSON_EACH(line, lines_of_address_block(block)) {
			if (inet_parse(line_word(line, 0), &address))
				continue;
			(void)inet_text_no_prefix(&address, text);
			if (inet_is_ipv6_link_local(&address))
				json_array_append_new(
					list, json_sprintf("%s%%%s", text,
							   address_device(plan, instance, line)));
			else
				json_array_insert_new(list, global++, json_string(text));
		}
	if (!global && json_array_size(list))
		json_array_append_new(list, json_sprintf("%s router %s", text, router));
	return list;
}

void vrrp_collect_vip_devices(struct plan *plan, const json_t *instance, json_t *devices)
{
	JSON_EACH(block, block_children(instance))
		JSON_EACH(line, lines_of_address_block(block))
			if (address_of_line(line).family)
				json_add_to_set(devices, address_device(plan, instance, line));
}

static void report_unsupported_addr_options(struct plan *plan, const json_t *line)
{
	const char *word;

	for (size_t i = 1; *(word = line_word(line, i)); i++) {
		const char *value =
			word_is_in(word, VALUELESS_ADDRESS_OPTIONS) ? word : line_word(line, ++i);

		if ((!word_is_in(word, SUPPORTED_ADDRESS_OPTIONS) || !*value) &&
		    (strcmp(word, "scope") || strcmp(value, "global")))
			vrrp_report_unsupported_option(plan, line, word);
	}
}

/* Returns the valid address lines of the instance, and reports the others. */
static json_t *collect_valid_addresses(struct plan *plan, const json_t *instance)
{
	json_t *valid = json_array();

	for (size_t i = 0; i < ADDRESS_BLOCK_COUNT; i++) {
		AUTO_JSON json_t *lines =
			concat_block_contents(instance, address_and_routing_blocks[i]);

		JSON_EACH(line, lines) {
			const char *label = line_word_after(line, "label");

			mark_line_converted(line);
			if (address_of_line(line).family) {
				report_unsupported_addr_options(plan, line);
				json_array_append(valid, (json_t *)line);
			} else {
				plan_add_error(plan, "%s: %s is not carried over: invalid address",
					       line_file_position(line), line_word(line, 0));
			}
			if (label && !strchr(label, ':'))
				line_warnf(
					plan, line,
					"label %s is not carried over: ocf:quorate:vip requires the form INTERFACE:NAME",
					label);
		}
	}
	return valid;
}

/* keepalived accepts any label, while ocf:quorate:vip derives its first part from the interface. */
static void report_addr_label_change(struct plan *plan, const json_t *line, const char *device,
				     const char *suffix)
{
	const char *label = line_word_after(line, "label");
	const char *new_label = plan_sprintf(plan, "%s%s", *device ? device : "INTERFACE", suffix);

	if (*suffix && strcmp(label, new_label))
		line_warnf(
			plan, line,
			"label %s becomes %s: ocf:quorate:vip starts a label with the interface's name",
			label, new_label);
}

static void report_addr_scope_change(struct plan *plan, const json_t *line, const char *device)
{
	if (!strcmp(device, "lo") && address_of_line(line).family == AF_INET &&
	    strcmp(line_word_after(line, "scope") ?: "", "host"))
		line_warnf(
			plan, line,
			"%s gets scope host on lo, while keepalived's default is global; if a routing daemon announces it, use a dummy interface",
			line_word(line, 0));
}

/* Returns a key for the line's IPv4 subnet, or NULL if it cannot contain a second address. */
static const char *address_subnet_key(struct plan *plan, const json_t *line, const char *device)
{
	char text[INET_TEXT_MAX];
	struct inet address, subnet;

	if (inet_parse(line_word(line, 0), &address) || address.family != AF_INET ||
	    address.prefix == INET_NO_PREFIX)
		return NULL;
	subnet = inet_subnet(&address, address.prefix);
	return plan_sprintf(plan, "%s %s", inet_text(&subnet, text), device);
}

/*
 * Creates a vip resource for the first address in `lines` and all others of the same kind,
 * and removes them from `lines`. The first IPv4 address of a subnet becomes its primary, so the others
 * must not precede it: `pending` holds that line for each subnet, and JSON null once it is converted.
 */
static struct plan_resource *add_vip_for_addresses(struct plan *plan, const json_t *instance,
						   const char *interface, json_t *lines,
						   json_t *pending)
{
	struct address_settings kind = settings_of_address(interface, json_array_get(lines, 0));
	struct plan_resource *resource = plan_add_resource(
		plan, plan_unique_id(plan, "%s-ip", line_word(instance, 1)), "ocf:quorate:vip");
	const char *device = vrrp_resolve_vmac(plan, instance, kind.interface);
	AUTO_BUF struct buf addresses = BUF_INIT;
	char text[INET_TEXT_MAX];

	for (size_t i = 0; i < json_array_size(lines);) {
		const json_t *line = json_array_get(lines, i);
		const struct inet address = address_of_line(line);
		const struct address_settings own = settings_of_address(interface, line);
		const char *subnet = address_subnet_key(plan, line, own.interface);
		const json_t *first = subnet ? json_object_get(pending, subnet) : NULL;
		const bool joins = (!json_is_object(first) || first == line) &&
				   merge_if_compatible(&kind, &own);

		if (subnet && (joins || !first))
			json_object_set(pending, subnet, joins ? json_null() : (json_t *)line);
		if (joins) {
			report_addr_label_change(plan, line, device, own.label_suffix);
			report_addr_scope_change(plan, line, device);
			buf_addf(&addresses, "%s%s", addresses.length ? " " : "",
				 inet_text(&address, text));
			(void)json_array_remove(lines, i);
		} else {
			i++;
		}
	}
	plan_add_parameter(plan, resource, "ip", buf_text_or_exit(&addresses));
	if (*device)
		plan_add_parameter(plan, resource, "nic",
				   plan_sprintf(plan, "%s%s", device, kind.label_suffix));
	else if (*kind.label_suffix)
		plan_add_parameter(plan, resource, "iflabel", kind.label_suffix + 1);
	plan_add_parameter(plan, resource, "broadcast", kind.broadcast);
	if (kind.preferred_lft && strcmp(kind.preferred_lft, "forever"))
		plan_add_parameter(plan, resource, "preferred_lft", kind.preferred_lft);
	plan_add_parameter(plan, resource, "noprefixroute", kind.noprefixroute ? "true" : NULL);
	resource->starts_disabled = true;
	return resource;
}

const char *vrrp_address_convert(struct plan *plan, const json_t *instance, const char *interface,
				 const char *group)
{
	AUTO_JSON json_t *lines = collect_valid_addresses(plan, instance), *pending = json_object();
	struct plan_resource *resource = &plan->overflow_scratch_slot;
	AUTO_INET_LIST struct inet_list addresses = INET_LIST_INIT;

	JSON_EACH(line, lines)
		ARRAY_PUSH(addresses.items, addresses.count, address_of_line(line));
	while (json_array_size(lines) && !plan->too_many_rscs_error) {
		resource = add_vip_for_addresses(plan, instance, interface, lines, pending);
		if (!group && json_array_size(lines))
			group = plan_reserve_id(plan, line_word(instance, 1));
		resource->group = group;
	}
	if (plan->too_many_rscs_error)
		return "";
	/* Routes and rules belong to the last resource, because they may depend on any of the addresses. */
	vrrp_routing_convert(plan, instance, &addresses, resource);
	return plan_toplevel_rsc_id(resource);
}

static const char *line_comparison_key(struct plan *plan, const json_t *line)
{
	AUTO_FREE char *words =
		exit_if_alloc_failed(json_dumps(json_object_get(line, "words"), JSON_COMPACT));

	return plan_intern_string(plan, words);
}

/* Returns a new object with the first line for each line_comparison_key(). */
static json_t *index_config_lines(struct plan *plan, const json_t *lines)
{
	json_t *index = json_object();

	for (size_t i = json_array_size(lines); i--;)
		json_object_set(index, line_comparison_key(plan, json_array_get(lines, i)),
				json_array_get(lines, i));
	return index;
}

void vrrp_report_address_diffs(struct plan *plan, const json_t *instance, const json_t *other,
			       const char *node)
{
	for (size_t i = 0; i < ARRAY_SIZE(address_and_routing_blocks); i++) {
		const char *keyword = address_and_routing_blocks[i];
		AUTO_JSON json_t *ours = concat_block_contents(instance, keyword);
		AUTO_JSON json_t *theirs = concat_block_contents(other, keyword);
		AUTO_JSON json_t *our_index = index_config_lines(plan, ours);
		AUTO_JSON json_t *their_index = index_config_lines(plan, theirs);

		JSON_EACH(line, theirs) {
			const json_t *original =
				json_object_get(our_index, line_comparison_key(plan, line));

			if (original)
				inherit_conversion_mark(plan, line, original);
			else
				line_warnf(
					plan, line,
					"%s is not carried over as written: all nodes use the %s of %s",
					line_word(line, 0), keyword, line_file_position(instance));
		}
		JSON_EACH(line, ours)
			if (!json_object_get(their_index, line_comparison_key(plan, line)))
				plan_warn(plan, line_file_position(line),
					  "this line now also applies to node %s", node);
	}
}

/* Announcements: the garp_master_* settings become arp_* parameters ---------------------------- */

/* keepalived's defaults: five announcements at once, and five more after 5 s. */
#define GARP_REPEAT_DEFAULT 5
#define GARP_DELAY_DEFAULT_S 5

/* The agent's limits, in keepalived's units. */
#define GARP_REPEAT_MAX 500
#define GARP_DELAY_MAX_S 60
#define GARP_REFRESH_INTERVAL_MAX_S 86400
#define GARP_REFRESH_REPEAT_MAX 10
#define GARP_INTERVAL_MIN_MS 10
#define ADVERT_INTERVAL_DEFAULT_MS 1000LL
#define DOWN_TIMER_ADVERTS_DEFAULT 3
#define DOWN_TIMER_ADVERTS_MAX 100
#define KEEPALIVED_DELAY_MAX_S 255
#define LINK_TOLERANCE_DEFAULT_MS 700
#define LINK_TOLERANCE_MAX_MS 600000

/* Returns the line that is in effect for the instance, or NULL. */
static const json_t *find_instance_setting(struct plan *plan, const struct vrrp_peer *peer,
					   size_t member, const char *keyword)
{
	const json_t *line = block_find_line(peer->instances[member], keyword);

	if (line || !peer->instances[member])
		return line;
	return global_defs_line(peer->file_lines, plan_sprintf(plan, "vrrp_%s", keyword));
}

/* Returns the setting in the first node's file, and reports where the other nodes' differ. */
static long long read_garp_setting(const struct vrrp_failover_unit *unit, size_t member,
				   const char *keyword, long long fallback, long long max)
{
	struct plan *plan = unit->plan;
	const json_t *line = find_instance_setting(plan, unit->peers, member, keyword);
	long long value = fallback;

	mark_line_converted(line);
	if (line && num_parse(line_word(line, 1), 0, UINT_MAX, &value))
		report_invalid_value(plan, line);
	else if (value > max)
		line_warnf(plan, line, "%s is lowered to %lld, the maximum of ocf:quorate:vip",
			   line_word(line, 0), max);
	for (const struct vrrp_peer *peer = unit->peers + 1; peer < unit->peers + unit->peer_count;
	     peer++) {
		const json_t *other = find_instance_setting(plan, peer, member, keyword);

		if (!strcmp(line_word(other, 1), line_word(line, 1)))
			mark_line_converted(other);
		else if (other)
			line_warnf(plan, other,
				   "%s is not carried over: all nodes use the setting of node %s",
				   line_word(other, 0), unit->peers->node);
		else if (peer->instances[member])
			plan_warn(plan, line_file_position(line),
				  "this line now also applies to node %s", peer->node);
	}
	return MIN(value, max);
}

/* Returns whether vrrp_min_garp changes the defaults to a single announcement. */
static bool uses_vrrp_min_garp(const struct vrrp_failover_unit *unit)
{
	const json_t *line = global_defs_line(unit->peers->file_lines, "vrrp_min_garp");

	for (size_t i = 0; i < unit->peer_count; i++) {
		const json_t *other = global_defs_line(unit->peers[i].file_lines, "vrrp_min_garp");

		if (line && !strcmp(line_word(other, 1), line_word(line, 1)))
			mark_line_converted(other);
	}
	return line && !word_is_in(line_word(line, 1), "false no off");
}

/*
 * The agent sends as many announcements as keepalived's two bursts contain, spread evenly over the same time.
 * With keepalived's defaults it keeps its own schedule, which also ends after 5 s.
 */
static void set_initial_garp(struct plan *plan, struct plan_resource *resource, long long repeat,
			     long long delay)
{
	const long long count = delay ? 2 * repeat : repeat;

	if (repeat == GARP_REPEAT_DEFAULT && delay == GARP_DELAY_DEFAULT_S)
		return;
	plan_add_parameter(plan, resource, "arp_count", plan_sprintf(plan, "%lld", count));
	if (count > 1)
		plan_add_parameter(
			plan, resource, "arp_interval",
			plan_sprintf(plan, "%lld",
				     MAX(delay * 1000 / (count - 1), GARP_INTERVAL_MIN_MS)));
}

void vrrp_garp_convert(const struct vrrp_failover_unit *unit, size_t member, size_t first)
{
	struct plan *plan = unit->plan;
	const char *position = line_file_position(
		find_instance_setting(plan, unit->peers, member, "garp_master_refresh"));
	const bool minimal = uses_vrrp_min_garp(unit);
	const long long repeat = read_garp_setting(unit, member, "garp_master_repeat",
						   minimal ? 1 : GARP_REPEAT_DEFAULT,
						   GARP_REPEAT_MAX);
	const long long delay = read_garp_setting(unit, member, "garp_master_delay",
						  minimal ? 0 : GARP_DELAY_DEFAULT_S,
						  GARP_DELAY_MAX_S);
	const long long refresh = read_garp_setting(unit, member, "garp_master_refresh", 0,
						    GARP_REFRESH_INTERVAL_MAX_S);
	const long long refresh_repeat = read_garp_setting(
		unit, member, "garp_master_refresh_repeat", 1, GARP_REFRESH_REPEAT_MAX);

	for (size_t i = first; i < plan->resource_count; i++) {
		struct plan_resource *resource = &plan->resources[i];

		/* keepalived treats a repeat count of 0 as 1. */
		set_initial_garp(plan, resource, MAX(repeat, 1), delay);
		if (!refresh)
			continue;
		plan_add_parameter(plan, resource, "arp_count_refresh",
				   plan_sprintf(plan, "%lld", MAX(refresh_repeat, 1)));
		plan_warn(plan, position,
			  "%s repeats its announcements at every monitor, not every %lld s",
			  resource->id, refresh);
	}
}

/* Returns the time after which a backup replaces a silent master, or 0 if that is not longer than by default. */
static long long read_master_down_ms(struct plan *plan, const struct vrrp_peer *peer, size_t member)
{
	const json_t *adverts = find_instance_setting(plan, peer, member, "down_timer_adverts");
	const json_t *interval = block_find_line(peer->instances[member], "advert_int");
	const long long interval_ms = line_read_duration_ms(
		plan, interval, 0, KEEPALIVED_DELAY_MAX_S, ADVERT_INTERVAL_DEFAULT_MS);
	long long count = DOWN_TIMER_ADVERTS_DEFAULT;

	if (adverts && num_parse(line_word(adverts, 1), 1, DOWN_TIMER_ADVERTS_MAX, &count))
		report_invalid_value(plan, adverts);
	if (count * interval_ms <= DOWN_TIMER_ADVERTS_DEFAULT * ADVERT_INTERVAL_DEFAULT_MS)
		return 0;
	mark_line_converted(adverts);
	mark_line_converted(interval);
	return count * interval_ms;
}

/* Returns the longest down delay of the instance's interface and of those of its addresses. */
static long long read_down_delay_ms(struct plan *plan, const struct vrrp_peer *peer, size_t member)
{
	const json_t *instance = peer->instances[member];
	AUTO_JSON json_t *devices = json_object();
	long long longest_ms = 0;

	json_add_to_set(devices, block_keyword_value(instance, "interface"));
	vrrp_collect_vip_devices(plan, instance, devices);
	JSON_EACH(block, peer->file_lines) {
		if (!line_keyword_is(block, "interface_up_down_delays"))
			continue;
		JSON_EACH(line, block_children(block)) {
			long long delay_ms;

			if (!json_object_get(devices, line_word(line, 0)))
				continue;
			mark_line_converted(block);
			mark_line_converted(line);
			delay_ms = line_read_duration_ms(plan, line, 0, KEEPALIVED_DELAY_MAX_S, 0);
			longest_ms = MAX(longest_ms, delay_ms);
			if (*line_word(line, 2))
				line_warnf(
					plan, line,
					"the up delay of %s is not carried over: instead, the readiness daemon holds back a node that keeps failing, for a growing time",
					line_word(line, 0));
		}
	}
	return longest_ms;
}

void vrrp_delays_convert(const struct vrrp_failover_unit *unit, size_t member, size_t first)
{
	struct plan *plan = unit->plan;
	long long tolerance_ms = 0;

	for (const struct vrrp_peer *peer = unit->peers; peer < unit->peers + unit->peer_count;
	     peer++) {
		const long long master_down_ms = read_master_down_ms(plan, peer, member);
		const long long down_delay_ms = read_down_delay_ms(plan, peer, member);

		tolerance_ms = MAX(tolerance_ms, MAX(master_down_ms, down_delay_ms));
	}
	if (tolerance_ms > LINK_TOLERANCE_MAX_MS)
		plan_warn(plan, line_file_position(unit->peers->instances[member]),
			  "link_tolerance is lowered to %d s, the maximum of ocf:quorate:vip",
			  LINK_TOLERANCE_MAX_MS / 1000);
	for (size_t i = first; tolerance_ms > LINK_TOLERANCE_DEFAULT_MS && i < plan->resource_count;
	     i++)
		plan_add_parameter(plan, &plan->resources[i], "link_tolerance",
				   plan_sprintf(plan, "%lldms",
						MIN(tolerance_ms, LINK_TOLERANCE_MAX_MS)));
}
