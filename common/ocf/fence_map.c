// SPDX-License-Identifier: BSD-3-Clause

#include "ocf/fence_map.h"

#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

#include "base/buf.h"
#include "host/spawn.h"
#include "ocf/agent.h"
#include "ocf/fence.h"
#include "ocf/fence_input.h"

#define MAP_CIBADMIN "/usr/sbin/cibadmin"
#define MAP_QUERY_MS 5000
#define MAP_NO_MATCH 105 /* cibadmin's exit code: no such object */
#define MAP_SEPARATORS "; \t\n"

/* Returns the length of the text before the first separator that no backslash escapes. */
static size_t map_span(const char *text, const char *separators)
{
	size_t n = 0;

	while (text[n] && !strchr(separators, text[n]))
		n += text[n] == '\\' && text[n + 1] ? 2 : 1;
	return n;
}

/*
 * Parses the "NODE:PLUGS" or "NODE=PLUGS" entries of pcmk_host_map. Appends each PLUGS as a line to
 * `plugs`, and each NODE, enclosed in line feeds, to `nodes`.
 */
static void map_parse_entries(const char *map, struct buf *nodes, struct buf *plugs)
{
	while (*(map += strspn(map, MAP_SEPARATORS))) {
		const size_t length = map_span(map, MAP_SEPARATORS), name = map_span(map, ":=");

		if (name + 1 < length) {
			buf_addf(nodes, "\n%.*s\n", (int)name, map);
			for (size_t i = name + 1; i < length; i++) {
				i += map[i] == '\\' && i + 1 < length;
				buf_add(plugs, map[i] == '\n' ? " " : map + i, 1);
			}
			buf_adds(plugs, "\n");
		}
		map += length;
	}
}

void fence_map_parse(const char *map, const char *list, struct buf *plugs)
{
	AUTO_BUF struct buf nodes = BUF_INIT;
	AUTO_BUF struct buf node = BUF_INIT;

	map_parse_entries(map ? map : "", &nodes, plugs);
	while (list && *(list += strspn(list, "," MAP_SEPARATORS))) {
		const int length = (int)strcspn(list, "," MAP_SEPARATORS);

		buf_clear(&node);
		buf_addf(&node, "\n%.*s\n", length, list);
		if (!strcasestr(nodes.data, node.data))
			buf_addf(plugs, "%.*s\n", length, list);
		list += length;
	}
}

/*
 * Appends the value of an XML attribute of the element that starts at `tag`. `attribute` is the
 * text that precedes the value, such as ` name="`.
 */
static void map_attribute(const char *tag, const char *attribute, struct buf *value)
{
	static const char *const entities[][2] = {
		{"&amp;", "&"}, {"&lt;", "<"}, {"&gt;", ">"}, {"&quot;", "\""}, {"&apos;", "'"},
	};
	const char *at = memmem(tag, 1 + strcspn(tag + 1, "<"), attribute, strlen(attribute));

	for (at = at ? at + strlen(attribute) : ""; *at && *at != '"';) {
		size_t i = 0;

		while (i < ARRAY_SIZE(entities) &&
		       strncmp(at, entities[i][0], strlen(entities[i][0])) != 0)
			i++;
		buf_add(value, i < ARRAY_SIZE(entities) ? entities[i][1] : at, 1);
		at += i < ARRAY_SIZE(entities) ? strlen(entities[i][0]) : 1;
	}
}

/* Collects the instance attributes of the primitive whose XML extends from `at` to `end`. */
static void map_read_device(const char *at, const char *end, struct fence_input *device)
{
	bool inside = false;

	for (; (at = strchr(at, '<')) && at < end; at++) {
		AUTO_BUF struct buf name = BUF_INIT;
		AUTO_BUF struct buf value = BUF_INIT;

		if (!strncmp(at, "<operations", 11)) {
			const char *after = strstr(at, "</operations>");

			at = after && after < end ? after : at;
		}
		if (strncmp(at, "<nvpair ", 8) != 0) {
			inside = !strncmp(at, "<instance_attributes", 20) ||
				 (inside && at[1] != '/');
			continue;
		}
		map_attribute(at, " name=\"", &name);
		map_attribute(at, " value=\"", &value);
		if (inside)
			(void)fence_input_add(device, name.data, value.data, value.length);
		explicit_bzero(value.data, value.length);
	}
}

/* Returns whether Pacemaker passes this parameter to the fence agent unchanged. */
static bool map_is_passed(const char *name)
{
	return strncmp(name, "pcmk_", 5) != 0 && strcmp(name, "action") != 0 &&
	       strcmp(name, "provides") != 0 && strcmp(name, "stonith_timeout") != 0;
}

/*
 * Returns whether every parameter in `some` has the same value in `all`, ignoring those that
 * Pacemaker does not pass on. "lrm://", the placeholder for a cibsecret value, matches any value.
 */
static bool map_contains(const struct fence_input *all, const struct fence_input *some)
{
	for (size_t at = 0; at < some->used;) {
		const char *name = some->pairs + at, *value = name + strlen(name) + 1;
		const char *other = fence_input_get(name, all);

		if (map_is_passed(name) && *value &&
		    (!other || (strcmp(other, value) != 0 && strcmp(other, "lrm://") != 0 &&
				strcmp(value, "lrm://") != 0)))
			return false;
		at = (size_t)(value + strlen(value) + 1 - some->pairs);
	}
	return true;
}

static void map_parse_input(const struct fence_input *input, struct buf *plugs)
{
	fence_map_parse(fence_input_get("pcmk_host_map", input),
			fence_input_get("pcmk_host_list", input), plugs);
}

void fence_map_scan(const char *xml, const struct fence_input *input, struct buf *plugs)
{
	const char *end;

	for (; (xml = strstr(xml, "<primitive ")) && (end = strstr(xml, "</primitive>"));
	     xml = end) {
		AUTO_FENCE_INPUT struct fence_input device = FENCE_INPUT_INIT;

		map_read_device(xml, end, &device);
		if (map_contains(input, &device) && map_contains(&device, input))
			map_parse_input(&device, plugs);
	}
}

void fence_map_load(struct fence *fence, const struct fence_input *input, bool use_cib,
		    struct buf *plugs)
{
	const struct deadline deadline = deadline_within(&fence->deadline, MAP_QUERY_MS);
	AUTO_BUF struct buf xml = BUF_INIT;
	char xpath[160];
	const char *const argv[] = {MAP_CIBADMIN, "--query", "--xpath", xpath, NULL};
	int status = 0;

	map_parse_input(input, plugs);
	if (plugs->length || !use_cib)
		return;
	(void)snprintf(xpath, sizeof(xpath), "//resources//primitive[@class='stonith'][@type='%s']",
		       fence->agent->name);
	if (spawn_run(argv, &deadline, &xml, &status) || !WIFEXITED(status) ||
	    (WEXITSTATUS(status) && WEXITSTATUS(status) != MAP_NO_MATCH))
		log_quiet_line(
			&fence->log, LOG_WARNING,
			"cannot query the CIB with cibadmin: the monitor did not verify that the device knows the nodes in pcmk_host_map and pcmk_host_list");
	else
		fence_map_scan(xml.data, input, plugs);
	explicit_bzero(xml.data, xml.length);
}
