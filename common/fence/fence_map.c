// SPDX-License-Identifier: BSD-3-Clause

#include "fence/fence_map.h"

#include <errno.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/hash.h"
#include "base/line.h"
#include "base/num.h"
#include "fence/fence.h"
#include "fence/fence_input.h"
#include "host/pacemaker_tools.h"
#include "host/spawn.h"
#include "ocf/agent.h"

#define CIB_QUERY_TIMEOUT_MS 5000
#define DELAY_MAX_MS 86400000
#define HOST_MAP_SEPARATORS "; \t"
#define HOST_MAP_NO_ESCAPES_SINCE_VERSION "3.0.2" /* this Pacemaker splits at the first colon */
/* The parameters that have no influence on which machine a plug stands for. */
#define PARAMS_NOT_AFFECTING_PLUGS                                                                 \
	"plug port delay method missing_as_off power_timeout power_wait shell_timeout "            \
	"login_timeout disable_timeout stonith_status_sleep retry_on quiet verbose verbose_level " \
	"priority_delay debug_file ca_file ssl_insecure password password_file password_script"
#define FENCING_CONFIG_XPATH                                                                       \
	"//crm_config//nvpair[@name='dc-version' or @name='symmetric-cluster' or "                 \
	"@name='priority-fencing-delay' or "                                                       \
	"@name='stonith-action' or @name='fencing-action'] | //nodes/node | "                      \
	"//fencing-level | //rsc_location[@rsc-pattern or "                                        \
	"(@rsc | */resource_ref/@id)=//resources//primitive[@class='stonith']/@id] | "             \
	"//resources//primitive[@type='remote' or @class='stonith' and @type='%s']"

/* The parts of the CIB that are needed only to derive the mappings. */
struct cib_fencing_settings {
	struct buf levels; /* a sequence of TARGET NUL PATTERN NUL DEVICES NUL */
	struct buf bans;   /* a sequence of DEVICE NUL NODE NUL */
	/* Location constraints that only the scheduler can evaluate: DEVICE NUL PATTERN NUL */
	struct buf unevaluated_locations;
	bool is_opt_in_cluster;		   /* the same applies to all devices */
	bool host_map_escapes_unsupported; /* see HOST_MAP_NO_ESCAPES_SINCE_VERSION */
};

const char *fence_device_param(const struct fence_device *device, const char *name)
{
	const struct fence_input params = {device->params.data, device->params.length, 0};
	const char *value = fence_input_get(name, &params);

	return value && *value ? value : NULL;
}

const char *fence_device_host_argument(const struct fence_device *device)
{
	const char *argument = fence_device_param(device, "pcmk_host_argument") ?: "port";

	return !strcasecmp(argument, "none") || fence_device_param(device, argument) ? NULL :
										       argument;
}

/* Returns whether Pacemaker passes this parameter to the fence agent unchanged. */
static bool param_is_passed_to_agent(const char *name)
{
	return strncmp(name, "pcmk_", 5) != 0 &&
	       !word_list_contains("action provides stonith_timeout nodename nodeid", " ", name);
}

/* Appends a parameter. plug_namespace_hash is a sum, so the parameters' order does not matter. */
static void device_add_param(struct fence_device *device, const char *name, const char *value)
{
	const size_t start = device->params.length;

	for (const char *c = name; *c; c++)
		buf_add(&device->params, *c == '-' ? "_" : c, 1);
	buf_addf(&device->params, "%c%s%c", '\0', value, '\0');
	if (buf_error(&device->params))
		return;
	name = device->params.data + start;
	if (*value && param_is_passed_to_agent(name) &&
	    !word_list_contains(PARAMS_NOT_AFFECTING_PLUGS, " ", name))
		device->plug_namespace_hash += hash_update(hash_text(name), value, strlen(value));
}

static struct fence_device *map_add_device(struct fence_map *map)
{
	if (map->device_count == FENCE_MAP_DEVICES_MAX)
		return NULL;
	map->devices[map->device_count] =
		(struct fence_device){.id = BUF_INIT, .type = BUF_INIT, .params = BUF_INIT};
	return &map->devices[map->device_count++];
}

static bool is_short_name_of(const char *name, const char *qualified)
{
	return !strncasecmp(name, qualified, strlen(name)) && qualified[strlen(name)] == '.';
}

const char *fence_map_find_node(const struct fence_map *map, const char *name)
{
	const char *similar = NULL;
	size_t count = 0;

	FOR_EACH_PACKED_STRING(node, map->nodes.data, map->nodes.length, 1) {
		if (!strcasecmp(node, name))
			return node;
		if (is_short_name_of(node, name) || is_short_name_of(name, node)) {
			similar = node;
			count++;
		}
	}
	return count == 1 ? similar : NULL;
}

static bool fence_map_node_is_remote(const struct fence_map *map, const char *name)
{
	FOR_EACH_PACKED_STRING(node, map->remote_nodes.data, map->remote_nodes.length, 1)
		if (!strcasecmp(node, name))
			return true;
	return false;
}

/* Returns a duration, or the longest one in a map such as "n1:10s;n2:0s". text may be NULL. */
static long long longest_duration_ms(const char *text)
{
	AUTO_FREE char *copy = text ? strdup(text) : NULL;
	long long longest = 0, duration;

	for (char *rest = copy, *entry; (entry = strsep(&rest, HOST_MAP_SEPARATORS));) {
		const char *colon = strrchr(entry, ':');

		if (!num_parse_duration(colon ? colon + 1 : entry, &duration))
			longest = MAX(longest, MIN(duration, DELAY_MAX_MS));
	}
	return longest;
}

long long fence_map_longest_delay_ms(const struct fence_map *map)
{
	long long longest = 0;

	for (size_t i = 0; i < map->device_count; i++) {
		const struct fence_device *device = &map->devices[i];
		const long long base =
			longest_duration_ms(fence_device_param(device, "pcmk_delay_base"));
		const long long random =
			longest_duration_ms(fence_device_param(device, "pcmk_delay_max"));
		const long long own =
			longest_duration_ms(fence_device_param(device, "delay")) +
			longest_duration_ms(fence_device_param(device, "priority_delay"));

		longest = MAX(longest, MAX(base, random) + own);
	}
	return map->priority_delay_ms + longest;
}

static bool is_known_node(const struct fence_map *map, const char *name)
{
	const char *node = fence_map_find_node(map, name);

	return node && !strcasecmp(node, name);
}

/* Returns the plug that the agent uses if the node's name or mapping is `mapped`. */
static const char *device_effective_plug(const struct fence_device *device, const char *mapped)
{
	const char *argument = fence_device_host_argument(device);
	const char *plug = fence_device_param(device, "plug");

	if (plug)
		return plug;
	if (argument && word_list_contains("plug port", " ", argument))
		return mapped;
	return fence_device_param(device, "port") ?: "";
}

/*
 * Adds a mapping. Without `mapped`, an existing mapping is kept, and the plug is the node's name as the
 * cluster spells it, which may differ in case from a host list.
 */
static int map_add_mapping(struct fence_map *map, const struct fence_device *device,
			   const char *node, const char *mapped, bool listed)
{
	struct plug_mapping *mapping = NULL;

	for (size_t i = map->mapping_count; !mapping && i && map->mappings[i - 1].device == device;
	     i--)
		if (!strcasecmp(map->mappings[i - 1].node, node))
			mapping = &map->mappings[i - 1];
	if (mapping ? !mapped : map->mapping_count == PLUG_MAPPINGS_MAX)
		return 0;
	if (!mapping) {
		char *name = strdup(node);

		if (!name)
			return -ENOMEM;
		mapping = &map->mappings[map->mapping_count++];
		*mapping = (struct plug_mapping){
			.device = device, .node = name, .is_statically_listed = listed};
	}
	if (!mapped)
		mapped = is_known_node(map, node) ? fence_map_find_node(map, node) : node;
	free(mapping->plug);
	mapping->plug = strdup(device_effective_plug(device, mapped));
	return mapping->plug ? 0 : -ENOMEM;
}

/* Returns the length of the text before the first separator that is not escaped. */
static size_t host_map_token_length(const char *text, const char *separators, bool no_escapes)
{
	size_t n = 0;

	while (text[n] && !strchr(separators, text[n]))
		n += !no_escapes && text[n] == '\\' && text[n + 1] ? 2 : 1;
	return n;
}

/*
 * Splits "NODE:PLUGS" or "NODE=PLUGS" in place. Returns PLUGS; or NULL if Pacemaker ignores the
 * entry, or misreads it, which sets the error.
 */
static char *host_map_split_entry(char *entry, bool no_escapes, struct fault *error)
{
	char *colon = entry + host_map_token_length(entry, ":=", no_escapes), *plugs, *to;
	const char *problem = NULL;

	if (!*colon)
		return NULL;
	plugs = colon + (no_escapes ? 1 : strspn(colon, ":="));
	if (colon == entry || !*plugs)
		problem = "it must be NODE:PLUG, without spaces";
	else if (memchr(entry, '\n', (size_t)(colon - entry)))
		problem = "a line break does not separate entries";
	else if (!no_escapes && plugs[host_map_token_length(plugs, ":=", false)])
		problem =
			"separate entries with ';', and put a backslash before each ':' or '=' in a plug";
	if (problem) {
		(void)fault_set(error, FAULT_CONFIGURED, 0,
				"Pacemaker misreads '%.80s' in pcmk_host_map: %s", entry, problem);
		return NULL;
	}
	*colon = '\0';
	to = plugs;
	for (const char *c = plugs; *c; c++)
		if (*c != '\n' && (no_escapes || *c != '\\'))
			*to++ = *c;
	*to = '\0';
	return plugs;
}

static int map_parse_host_map(struct fence_map *map, struct fence_device *device, const char *text,
			      bool no_escapes)
{
	int r = 0;

	while (!r && text && *(text += strspn(text, HOST_MAP_SEPARATORS))) {
		const size_t length = host_map_token_length(text, HOST_MAP_SEPARATORS, no_escapes);
		AUTO_FREE char *entry = strndup(text, length);
		const char *plugs =
			entry ? host_map_split_entry(entry, no_escapes, &device->host_map_error) :
				NULL;

		r = !entry ? -ENOMEM : plugs ? map_add_mapping(map, device, entry, plugs, true) : 0;
		text += length;
	}
	return r;
}

/* Adds the mappings of one device. Without a static list, it may be used for every node. */
static int add_device_mappings(struct fence_map *map, struct fence_device *device, bool no_escapes)
{
	const char *host_map = fence_device_param(device, "pcmk_host_map");
	const char *list = fence_device_param(device, "pcmk_host_list");
	const char *method = fence_device_param(device, "pcmk_host_check");
	const bool is_static = method ? !strcasecmp(method, "static-list") : host_map || list;
	int r = map_parse_host_map(map, device, host_map, no_escapes);

	while (!r && list && *(list += strspn(list, ",\n" HOST_MAP_SEPARATORS))) {
		AUTO_FREE char *node = strndup(list, strcspn(list, ",\n" HOST_MAP_SEPARATORS));

		r = node ? map_add_mapping(map, device, node, NULL, true) : -ENOMEM;
		list += strcspn(list, ",\n" HOST_MAP_SEPARATORS);
	}
	FOR_EACH_PACKED_STRING(node, map->nodes.data, map->nodes.length, 1)
		if (!r && !is_static)
			r = map_add_mapping(map, device, node, NULL, false);
	return r ? r : buf_error(&device->params);
}

static bool node_matches_pattern(const char *pattern, const char *node)
{
	regex_t compiled;
	bool matches;

	if (regcomp(&compiled, pattern, REG_EXTENDED | REG_NOSUB))
		return false;
	matches = !regexec(&compiled, node, 0, NULL, 0);
	regfree(&compiled);
	return matches;
}

/*
 * A node with fencing levels is fenced only by their devices. A level that selects nodes by an
 * attribute is assumed to assign its devices correctly, unless they list their nodes themselves.
 */
static bool levels_let_device_fence_node(const struct cib_fencing_settings *cib,
					 const struct plug_mapping *mapping)
{
	bool restricted = false;

	FOR_EACH_PACKED_STRING(target, cib->levels.data, cib->levels.length, 3) {
		const char *pattern = skip_packed_strings(target, 1);
		const bool used = word_list_contains(skip_packed_strings(target, 2), ", ",
						     mapping->device->id.data);

		if (!*target && !*pattern) {
			restricted = restricted || (used && !mapping->is_statically_listed);
		} else if (*target ? !strcasecmp(target, mapping->node) :
				     node_matches_pattern(pattern, mapping->node)) {
			if (used)
				return true;
			restricted = true;
		}
	}
	return !restricted;
}

static bool has_unevaluated_location(const struct cib_fencing_settings *cib, const char *device)
{
	FOR_EACH_PACKED_STRING(id, cib->unevaluated_locations.data,
			       cib->unevaluated_locations.length, 2) {
		const char *pattern = skip_packed_strings(id, 1);

		if (*pattern ? *pattern == '!' || node_matches_pattern(pattern, device) :
			       !strcmp(id, device))
			return true;
	}
	return cib->is_opt_in_cluster;
}

/*
 * Returns whether a node other than the target may use the device. In a two-node cluster, a device
 * without a host list is assumed to be kept from its own node by any location constraint that is not
 * evaluated here. With more nodes, no constraint leaves it a single target.
 */
static bool bans_let_device_fence_node(const struct fence_map *map,
				       const struct cib_fencing_settings *cib,
				       const struct plug_mapping *mapping)
{
	size_t others = 0, users = 0;

	FOR_EACH_PACKED_STRING(node, map->nodes.data, map->nodes.length, 1) {
		bool banned = false;

		if (!strcasecmp(node, mapping->node))
			continue;
		FOR_EACH_PACKED_STRING(ban, cib->bans.data, cib->bans.length, 2)
			banned = banned || (!strcmp(ban, mapping->device->id.data) &&
					    !strcasecmp(skip_packed_strings(ban, 1), node));
		users += !banned;
		others++;
	}
	if (others == 1 && !mapping->is_statically_listed &&
	    has_unevaluated_location(cib, mapping->device->id.data))
		return false;
	return users || !others;
}

/* Appends the character of the entity at `at`, or else that byte. Returns the length consumed. */
static size_t xml_decode_entity(const char *at, struct buf *value)
{
	static const char *const entities[][2] = {
		{"&amp;", "&"}, {"&lt;", "<"}, {"&gt;", ">"}, {"&quot;", "\""}, {"&apos;", "'"},
	};
	char *end = NULL;
	const long code = !strncmp(at, "&#", 2) ?
				  strtol(at + 2 + (at[2] == 'x'), &end, at[2] == 'x' ? 16 : 10) :
				  0;

	if (code > 0 && code < 128 && *end == ';') {
		buf_addf(value, "%c", (int)code);
		return (size_t)(end + 1 - at);
	}
	for (size_t i = 0; *at == '&' && i < ARRAY_SIZE(entities); i++)
		if (!strncmp(at, entities[i][0], strlen(entities[i][0]))) {
			buf_adds(value, entities[i][1]);
			return strlen(entities[i][0]);
		}
	buf_add(value, at, 1);
	return 1;
}

/* Appends an attribute of the element that starts at `tag`, or "" if it is unset, and a NUL. */
static void read_xml_attribute(const char *tag, const char *name, struct buf *value)
{
	char prefix[32];
	const size_t length = (size_t)snprintf(prefix, sizeof(prefix), " %s=\"", name);
	const char *at = memmem(tag, 1 + strcspn(tag + 1, "<"), prefix, length);

	for (at = at ? at + length : ""; *at && *at != '"';)
		at += xml_decode_entity(at, value);
	buf_add(value, "", 1);
}

static bool xml_attribute_equals(const char *tag, const char *name, const char *wanted)
{
	AUTO_BUF struct buf value = BUF_INIT;

	read_xml_attribute(tag, name, &value);
	return !strcasecmp(value.data, wanted);
}

/* Pacemaker ignores a value that is not a boolean. */
static bool nvpair_is_false(const char *nvpair)
{
	AUTO_BUF struct buf value = BUF_INIT;

	read_xml_attribute(nvpair, "value", &value);
	return word_list_matches("false off no n 0", " ", value.data, strncasecmp);
}

/* A node does not use a device for which it has any negative score. */
static bool location_has_negative_score(const char *location)
{
	AUTO_BUF struct buf score = BUF_INIT;

	read_xml_attribute(location, "score", &score);
	return *score.data == '-' && score.data[1 + strspn(score.data + 1, "0")];
}

static bool xml_is_element(const char *tag, const char *name)
{
	return !strncmp(tag + 1, name, strlen(name)) && strchr(" />", tag[1 + strlen(name)]);
}

static void map_release_device(struct fence_device *device)
{
	explicit_bzero(device->params.data, device->params.length);
	buf_release(&device->params);
	buf_release(&device->id);
	buf_release(&device->type);
}

/* Reads the primitive that starts at `at`. Returns false if it is disabled. */
static bool map_read_device(const char *at, struct fence_device *device)
{
	bool in_params = false, in_operation = false, enabled = true;

	read_xml_attribute(at, "id", &device->id);
	read_xml_attribute(at, "type", &device->type);
	device->plug_namespace_hash = hash_text(device->type.data);
	while ((at = strchr(at + 1, '<')) && !xml_is_element(at, "/primitive") &&
	       !xml_is_element(at, "primitive")) {
		AUTO_BUF struct buf pair = BUF_INIT;

		if (xml_is_element(at, "op") || xml_is_element(at, "/operations"))
			in_operation = at[1] != '/';
		else if (xml_is_element(at, "instance_attributes"))
			in_params = true;
		else if (xml_is_element(at, "meta_attributes") || xml_is_element(at, "utilization"))
			in_params = false;
		if (in_operation || !xml_is_element(at, "nvpair"))
			continue;
		read_xml_attribute(at, "name", &pair);
		read_xml_attribute(at, "value", &pair);
		if (in_params && !buf_error(&pair))
			device_add_param(device, pair.data, skip_packed_strings(pair.data, 1));
		else if (!strcmp(pair.data, "target-role"))
			enabled = !xml_attribute_equals(at, "value", "Stopped");
		explicit_bzero(pair.data, pair.length);
	}
	return enabled;
}

static void add_cluster_node(struct fence_map *map, const char *tag, const char *attribute)
{
	AUTO_BUF struct buf name = BUF_INIT;

	read_xml_attribute(tag, attribute, &name);
	if (*name.data && !is_known_node(map, name.data))
		buf_add(&map->nodes, name.data, name.length);
}

static void map_read_element(struct fence_map *map, struct cib_fencing_settings *cib,
			     const char *tag)
{
	const bool primitive = xml_is_element(tag, "primitive");
	const bool location = xml_is_element(tag, "rsc_location");
	const bool nvpair = xml_is_element(tag, "nvpair");

	if (primitive && xml_attribute_equals(tag, "class", "stonith")) {
		struct fence_device *device = map_add_device(map);

		if (device && !map_read_device(tag, device))
			map_release_device(&map->devices[--map->device_count]);
	} else if (primitive && xml_attribute_equals(tag, "type", "remote")) {
		add_cluster_node(map, tag, "id");
		read_xml_attribute(tag, "id", &map->remote_nodes);
	} else if (xml_is_element(tag, "node") && !xml_attribute_equals(tag, "type", "remote")) {
		/* A remote node counts by its resource. A guest node needs no device. */
		add_cluster_node(map, tag, "uname");
	} else if (xml_is_element(tag, "fencing-level")) {
		read_xml_attribute(tag, "target", &cib->levels);
		read_xml_attribute(tag, "target-pattern", &cib->levels);
		read_xml_attribute(tag, "devices", &cib->levels);
	} else if (xml_is_element(tag, "resource_ref") ||
		   (location && (xml_attribute_equals(tag, "node", "") ||
				 xml_attribute_equals(tag, "rsc", "")))) {
		read_xml_attribute(tag, location ? "rsc" : "id", &cib->unevaluated_locations);
		read_xml_attribute(tag, "rsc-pattern", &cib->unevaluated_locations);
	} else if (location && location_has_negative_score(tag)) {
		read_xml_attribute(tag, "rsc", &cib->bans);
		read_xml_attribute(tag, "node", &cib->bans);
	} else if (nvpair && xml_attribute_equals(tag, "name", "symmetric-cluster")) {
		cib->is_opt_in_cluster = nvpair_is_false(tag);
	} else if (nvpair && (xml_attribute_equals(tag, "name", "stonith-action") ||
			      xml_attribute_equals(tag, "name", "fencing-action"))) {
		map->fences_by_power_off = !xml_attribute_equals(tag, "value", "reboot");
	} else if (nvpair && xml_attribute_equals(tag, "name", "priority-fencing-delay")) {
		AUTO_BUF struct buf delay = BUF_INIT;

		read_xml_attribute(tag, "value", &delay);
		map->priority_delay_ms = longest_duration_ms(delay.data);
	} else if (nvpair && xml_attribute_equals(tag, "name", "dc-version")) {
		AUTO_BUF struct buf version = BUF_INIT;

		read_xml_attribute(tag, "value", &version);
		cib->host_map_escapes_unsupported =
			strverscmp(version.data, HOST_MAP_NO_ESCAPES_SINCE_VERSION) >= 0;
	}
}

static int fence_map_allocate(struct fence_map *map)
{
	*map = FENCE_MAP_INIT;
	map->devices = reallocarray(NULL, FENCE_MAP_DEVICES_MAX, sizeof(*map->devices));
	map->mappings = reallocarray(NULL, PLUG_MAPPINGS_MAX, sizeof(*map->mappings));
	return map->devices && map->mappings ? 0 : -ENOMEM;
}

int fence_map_parse_cib(struct fence_map *map, const char *xml)
{
	struct cib_fencing_settings cib = {
		.levels = BUF_INIT, .bans = BUF_INIT, .unevaluated_locations = BUF_INIT};
	int r = fence_map_allocate(map);

	for (; !r && (xml = strchr(xml, '<')); xml++)
		map_read_element(map, &cib, xml);
	if (buf_error(&map->nodes) || buf_error(&map->remote_nodes) || buf_error(&cib.levels) ||
	    buf_error(&cib.bans) || buf_error(&cib.unevaluated_locations))
		r = -ENOMEM;
	for (size_t i = 0; !r && i < map->device_count; i++)
		r = add_device_mappings(map, &map->devices[i], cib.host_map_escapes_unsupported);
	for (size_t i = 0; !r && i < map->mapping_count; i++) {
		struct plug_mapping *mapping = &map->mappings[i];

		mapping->can_fence_node = is_known_node(map, mapping->node) &&
					  levels_let_device_fence_node(&cib, mapping) &&
					  bans_let_device_fence_node(map, &cib, mapping);
	}
	buf_release(&cib.levels);
	buf_release(&cib.bans);
	buf_release(&cib.unevaluated_locations);
	if (r)
		fence_map_release(map);
	return r;
}

/* "lrm://", the placeholder for a cibsecret value, matches any value. */
static bool device_matches_input(const struct fence_device *device, const struct fence_input *input)
{
	const char *argument = fence_device_host_argument(device);

	FOR_EACH_PACKED_STRING(name, device->params.data, device->params.length, 2) {
		const char *value = skip_packed_strings(name, 1),
			   *passed = fence_input_get(name, input);

		if (param_is_passed_to_agent(name) && *value &&
		    (!passed || (strcmp(value, passed) != 0 && strcmp(value, "lrm://") != 0)))
			return false;
	}
	FOR_EACH_PACKED_STRING(name, input->pairs, input->length, 2)
		if (param_is_passed_to_agent(name) && *skip_packed_strings(name, 1) &&
		    !fence_device_param(device, name) && (!argument || strcmp(name, argument) != 0))
			return false;
	return true;
}

void fence_map_mark_own_devices(struct fence_map *map, const struct fence_input *input)
{
	for (size_t i = 0; i < map->device_count; i++)
		map->devices[i].is_current_device = device_matches_input(&map->devices[i], input);
}

/* Without a CIB, each name is a node, unless it differs from an earlier one only by a domain. */
static int map_read_input(struct fence_map *map, const struct fence_input *input)
{
	const bool has_target = fence_input_get("nodename", input);
	int r = fence_map_allocate(map);
	struct fence_device *device = r ? NULL : map_add_device(map);

	if (!device)
		return -ENOMEM;
	device->is_current_device = true;
	FOR_EACH_PACKED_STRING(name, input->pairs, input->length, 2)
		if (!has_target || strcmp(name, "port") != 0) /* the target's, not a fixed one */
			device_add_param(device, name, skip_packed_strings(name, 1));
	r = add_device_mappings(map, device, false);
	for (size_t i = 0; !r && i < map->mapping_count; i++) {
		struct plug_mapping *mapping = &map->mappings[i];

		mapping->can_fence_node = !fence_map_find_node(map, mapping->node);
		if (mapping->can_fence_node)
			buf_add(&map->nodes, mapping->node, strlen(mapping->node) + 1);
	}
	return r;
}

const char *fence_map_name_for_rival(const struct fence_map *map, const char *target,
				     const char *host_name)
{
	const char *local = fence_map_find_node(map, host_name) ?: host_name;
	const char *other = NULL;
	size_t others = 0;

	if (!strcasecmp(local, target))
		return NULL;
	FOR_EACH_PACKED_STRING(node, map->nodes.data, map->nodes.length, 1) {
		if (!fence_map_node_is_remote(map, node) && strcasecmp(node, target) != 0) {
			other = node;
			others++;
		}
	}
	if (others > 1 || fence_map_node_is_remote(map, target))
		return NULL;
	return other ?: local;
}

static int map_read_cib(struct fence_map *map, struct fence *fence, const struct fence_input *input)
{
	const struct deadline deadline = deadline_capped(&fence->deadline, CIB_QUERY_TIMEOUT_MS);
	AUTO_BUF struct buf xml = BUF_INIT;
	char xpath[sizeof(FENCING_CONFIG_XPATH) + 64];
	const char *const argv[] = {CIBADMIN_PATH, "--query", "--xpath", xpath, NULL};
	int status = 0, r;

	(void)snprintf(xpath, sizeof(xpath), FENCING_CONFIG_XPATH, fence->agent->name);
	r = spawn_run(argv, &deadline, &xml, &status);
	if (!r && status && spawn_exit_code(status) != CRM_EX_NOSUCH)
		r = -EIO;
	if (!r)
		r = fence_map_parse_cib(map, xml.data);
	fence_map_mark_own_devices(map, input);
	explicit_bzero(xml.data, xml.length);
	return r;
}

void fence_map_load(struct fence_map *map, struct fence *fence, const struct fence_input *input,
		    bool use_cib)
{
	int r = 0;

	if (fence_input_get("pcmk_host_map", input) || fence_input_get("pcmk_host_list", input))
		r = map_read_input(map, input);
	else if (use_cib)
		r = map_read_cib(map, fence, input);
	if (!r)
		return;
	fence_map_release(map);
	log_line_no_stderr(
		&fence->log, LOG_WARNING,
		"cannot query the CIB with cibadmin: the nodes in pcmk_host_map and pcmk_host_list were not verified");
}

bool fence_device_reboots(const struct fence_map *map, const struct fence_device *device)
{
	const char *action = fence_device_param(device, "pcmk_reboot_action") ?: "reboot";

	return !map->fences_by_power_off && !strcmp(action, "reboot");
}

void fence_map_release(struct fence_map *map)
{
	for (size_t i = 0; i < map->mapping_count; i++) {
		free(map->mappings[i].node);
		free(map->mappings[i].plug);
	}
	for (size_t i = 0; i < map->device_count; i++)
		map_release_device(&map->devices[i]);
	free(map->mappings);
	free(map->devices);
	buf_release(&map->nodes);
	buf_release(&map->remote_nodes);
	*map = FENCE_MAP_INIT;
}
