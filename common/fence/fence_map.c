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
#include "text/xml_reader.h"

#define DELAY_MAX_MS 86400000
#define CIB_QUERY_TIMEOUT_MS 5000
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

bool fence_map_node_is_remote(const struct fence_map *map, const char *name)
{
	FOR_EACH_PACKED_STRING(node, map->remote_nodes.data, map->remote_nodes.length, 1)
		if (!strcasecmp(node, name))
			return true;
	return false;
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

static bool level_targets_node(const char *level, const char *node)
{
	const char *pattern = skip_packed_strings(level, 1);

	return *level ? !strcasecmp(level, node) : *pattern && node_matches_pattern(pattern, node);
}

static bool shares_level_with_other_device(const struct cib_fencing_settings *cib,
					   const struct plug_mapping *mapping)
{
	FOR_EACH_PACKED_STRING(level, cib->levels.data, cib->levels.length, 3) {
		const char *devices = skip_packed_strings(level, 2);

		if (level_targets_node(level, mapping->node) &&
		    word_list_contains(devices, ", ", mapping->device->id.data))
			return strchr(devices, ',');
	}
	return false;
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
		} else if (level_targets_node(target, mapping->node)) {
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

static void map_release_device(struct fence_device *device)
{
	explicit_bzero(device->params.data, device->params.length);
	buf_release(&device->params);
	buf_release(&device->id);
	buf_release(&device->type);
}

/* The position of the parser in the CIB. */
struct cib_reader {
	struct fence_map *map;
	struct cib_fencing_settings *settings;
	struct fence_device *device; /* the last of the map, until its primitive ends; else NULL */
	size_t device_depth;
	enum {
		IN_OTHER_CHILD,
		IN_PARAMS,
		IN_META_ATTRIBUTES
	} device_child;
	bool device_is_disabled;
};

static bool is_element(const struct xml_tag *tag, const char *name)
{
	return !strcmp(tag->name, name);
}

static bool attribute_is(const struct xml_tag *tag, const char *name, const char *wanted)
{
	return !strcasecmp(xml_tag_attribute(tag, name), wanted);
}

/* Appends the attribute's value and a NUL. */
static void pack_attribute(const struct xml_tag *tag, const char *name, struct buf *list)
{
	buf_addf(list, "%s%c", xml_tag_attribute(tag, name), '\0');
}

static void begin_device(struct cib_reader *reader, const struct xml_tag *primitive)
{
	struct fence_device *device = map_add_device(reader->map);

	if (!device)
		return;
	pack_attribute(primitive, "id", &device->id);
	pack_attribute(primitive, "type", &device->type);
	device->plug_namespace_hash = hash_text(device->type.data);
	reader->device = device;
	reader->device_depth = primitive->depth;
	reader->device_is_disabled = false;
}

/* An operation's attribute sets are nested more deeply than the device's own, and are skipped. */
static void read_device_element(struct cib_reader *reader, const struct xml_tag *tag)
{
	const size_t level = tag->depth - reader->device_depth;
	const char *name = xml_tag_attribute(tag, "name");

	if (level == 1)
		reader->device_child = is_element(tag, "instance_attributes") ? IN_PARAMS :
				       is_element(tag, "meta_attributes")     ? IN_META_ATTRIBUTES :
										IN_OTHER_CHILD;
	if (level != 2 || !is_element(tag, "nvpair"))
		return;
	if (reader->device_child == IN_PARAMS)
		device_add_param(reader->device, name, xml_tag_attribute(tag, "value"));
	else if (reader->device_child == IN_META_ATTRIBUTES && !strcmp(name, "target-role"))
		reader->device_is_disabled = attribute_is(tag, "value", "Stopped");
}

static int on_element_end(void *data, const char *name)
{
	struct cib_reader *reader = data;

	if (!reader->device || strcmp(name, "primitive") != 0)
		return 0;
	if (reader->device_is_disabled) {
		map_release_device(reader->device);
		reader->map->device_count--;
	}
	reader->device = NULL;
	return 0;
}

static void add_cluster_node(struct fence_map *map, const char *name)
{
	if (*name && !is_known_node(map, name))
		buf_add(&map->nodes, name, strlen(name) + 1);
}

/* A node does not use a device for which it has any negative score. */
static void read_location(struct cib_fencing_settings *cib, const struct xml_tag *location)
{
	const char *score = xml_tag_attribute(location, "score");

	if (attribute_is(location, "node", "") || attribute_is(location, "rsc", "")) {
		pack_attribute(location, "rsc", &cib->unevaluated_locations);
		pack_attribute(location, "rsc-pattern", &cib->unevaluated_locations);
	} else if (*score == '-' && score[1 + strspn(score + 1, "0")]) {
		pack_attribute(location, "rsc", &cib->bans);
		pack_attribute(location, "node", &cib->bans);
	}
}

long long fence_map_parse_delay_ms(const char *text)
{
	long long duration;

	return !text || num_parse_duration(text, &duration) ? 0 : MIN(duration, DELAY_MAX_MS);
}

static void read_cluster_option(struct cib_reader *reader, const struct xml_tag *nvpair)
{
	const char *value = xml_tag_attribute(nvpair, "value");

	/* Pacemaker ignores a value of symmetric-cluster that is not a boolean. */
	if (attribute_is(nvpair, "name", "symmetric-cluster"))
		reader->settings->is_opt_in_cluster =
			word_list_matches("false off no n 0", " ", value, strncasecmp);
	else if (attribute_is(nvpair, "name", "stonith-action") ||
		 attribute_is(nvpair, "name", "fencing-action"))
		reader->map->fences_by_power_off = !attribute_is(nvpair, "value", "reboot");
	else if (attribute_is(nvpair, "name", "priority-fencing-delay"))
		reader->map->priority_delay_ms = fence_map_parse_delay_ms(value);
	else if (attribute_is(nvpair, "name", "dc-version"))
		reader->settings->host_map_escapes_unsupported =
			strverscmp(value, HOST_MAP_NO_ESCAPES_SINCE_VERSION) >= 0;
}

static int on_element_start(void *data, const struct xml_tag *tag)
{
	struct cib_reader *reader = data;
	struct fence_map *map = reader->map;
	struct cib_fencing_settings *cib = reader->settings;

	if (reader->device) {
		read_device_element(reader, tag);
	} else if (is_element(tag, "primitive") && attribute_is(tag, "class", "stonith")) {
		begin_device(reader, tag);
	} else if (is_element(tag, "primitive") && attribute_is(tag, "type", "remote")) {
		add_cluster_node(map, xml_tag_attribute(tag, "id"));
		pack_attribute(tag, "id", &map->remote_nodes);
	} else if (is_element(tag, "node") && !attribute_is(tag, "type", "remote")) {
		/* A remote node counts by its resource. A guest node needs no device. */
		add_cluster_node(map, xml_tag_attribute(tag, "uname"));
	} else if (is_element(tag, "fencing-level")) {
		pack_attribute(tag, "target", &cib->levels);
		pack_attribute(tag, "target-pattern", &cib->levels);
		pack_attribute(tag, "devices", &cib->levels);
	} else if (is_element(tag, "resource_ref")) {
		pack_attribute(tag, "id", &cib->unevaluated_locations);
		pack_attribute(tag, "rsc-pattern", &cib->unevaluated_locations);
	} else if (is_element(tag, "rsc_location")) {
		read_location(cib, tag);
	} else if (is_element(tag, "nvpair")) {
		read_cluster_option(reader, tag);
	}
	return 0;
}

static int fence_map_allocate(struct fence_map *map)
{
	*map = FENCE_MAP_INIT;
	map->devices = reallocarray(NULL, FENCE_MAP_DEVICES_MAX, sizeof(*map->devices));
	map->mappings = reallocarray(NULL, PLUG_MAPPINGS_MAX, sizeof(*map->mappings));
	return map->devices && map->mappings ? 0 : -ENOMEM;
}

int fence_map_parse_cib(struct fence_map *map, const char *xml, struct fault *fault)
{
	static const struct xml_callbacks callbacks = {.start = on_element_start,
						       .end = on_element_end};
	struct cib_fencing_settings cib = {
		.levels = BUF_INIT, .bans = BUF_INIT, .unevaluated_locations = BUF_INIT};
	struct cib_reader reader = {.map = map, .settings = &cib};
	int r = fence_map_allocate(map);

	if (!r)
		r = xml_read(xml, strlen(xml), &callbacks, &reader, fault);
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
		mapping->shares_level = shares_level_with_other_device(&cib, mapping);
	}
	buf_release(&cib.levels);
	buf_release(&cib.bans);
	buf_release(&cib.unevaluated_locations);
	if (r)
		fence_map_release(map);
	return r == -ENOMEM ? fault_no_memory(fault) : r;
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

/* Pacemaker 2.1 stores and prints a comment that contains "--", which XML forbids. Returns the document. */
static char *blank_comments(char *xml)
{
	char *start = xml, *end;

	while ((start = strstr(start, "<!--")) && (end = strstr(start + strlen("<!--"), "-->")))
		memset(start, ' ', (size_t)(end - start) + strlen("-->"));
	return xml;
}

static int map_read_cib(struct fence_map *map, struct fence *fence, const struct fence_input *input,
			struct fault *fault)
{
	const struct deadline deadline = deadline_capped(&fence->deadline, CIB_QUERY_TIMEOUT_MS);
	AUTO_BUF struct buf xml = BUF_INIT;
	char xpath[sizeof(FENCING_CONFIG_XPATH) + 64];
	const char *const argv[] = {CIBADMIN_PATH, "--query", "--xpath", xpath, NULL};
	const struct spawn_options options = {.argv = argv, .stdin_fd = -1};
	int status = 0, r;

	(void)snprintf(xpath, sizeof(xpath), FENCING_CONFIG_XPATH, fence->agent->name);
	r = spawn_read_document(options, &deadline, &xml, &status);
	if (!r && !status)
		r = fence_map_parse_cib(map, blank_comments(xml.data), fault);
	else if (r || spawn_exit_code(status) != CRM_EX_NOSUCH)
		r = spawn_check_exit_status("cibadmin", r, status, &BUF_INIT, fault);
	fence_map_mark_own_devices(map, input);
	explicit_bzero(xml.data, xml.length);
	return r;
}

void fence_map_load(struct fence_map *map, struct fence *fence, const struct fence_input *input,
		    bool use_cib)
{
	struct fault fault = FAULT_INIT;
	int r = 0;

	if (fence_input_get("pcmk_host_map", input) || fence_input_get("pcmk_host_list", input))
		r = map_read_input(map, input) ? fault_no_memory(&fault) : 0;
	else if (use_cib)
		r = map_read_cib(map, fence, input, &fault);
	if (!r)
		return;
	fence_map_release(map);
	log_line_no_stderr(
		&fence->log, LOG_WARNING,
		"cannot query the CIB with cibadmin: the nodes in pcmk_host_map and pcmk_host_list were not verified: %s",
		fault.reason);
}

bool fence_mapping_reboots(const struct fence_map *map, const struct plug_mapping *mapping)
{
	const bool requests_off = map->fences_by_power_off || mapping->shares_level;
	const char *action = fence_device_param(
		mapping->device, requests_off ? "pcmk_off_action" : "pcmk_reboot_action");

	return action ? !strcmp(action, "reboot") : !requests_off;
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
