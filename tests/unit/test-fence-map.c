// SPDX-License-Identifier: BSD-3-Clause
/* The nodes of a fence device and their plugs, as Pacemaker derives them from the CIB. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/buf.h"
#include "fence/fence_input.h"
#include "fence/fence_map.h"

#define PAIR(name, value) "<nvpair id=\"i\" name=\"" name "\" value=\"" value "\"/>\n"
#define MAP(value) PAIR("pcmk_host_map", value)
#define LIST(value) PAIR("pcmk_host_list", value)
#define NODES "<node id=\"1\" uname=\"n1\"/><node id=\"2\" uname=\"n2\"/>"
#define LEVEL(target, devices) "<fencing-level id=\"l\" " target " devices=\"" devices "\"/>"

static void add_device(struct buf *xml, const char *pairs, const char *meta)
{
	buf_addf(xml, "<primitive id=\"d\" class=\"stonith\" type=\"t\">\n");
	buf_addf(xml, "<meta_attributes id=\"m\">%s</meta_attributes>", meta);
	buf_addf(xml, "<instance_attributes id=\"a\">\n%s</instance_attributes>\n", pairs);
	buf_adds(xml, "<operations><op id=\"o\"><instance_attributes id=\"b\">" PAIR("x", "1"));
	buf_adds(xml, "</instance_attributes></op></operations></primitive>\n");
}

/* Wraps the elements as cibadmin does. */
static void parse_elements(struct fence_map *map, const char *elements)
{
	AUTO_BUF struct buf xml = BUF_INIT;

	buf_addf(&xml, "<xpath-query>%s</xpath-query>", elements);
	assert_int_equal(fence_map_parse_cib(map, xml.data, NULL), 0);
}

/* Compares the own claims: NODE>PLUG, in brackets if inactive, and "!" for a misread map. */
static void has_claims(const char *xml, const char *given, const char *wanted)
{
	AUTO_FENCE_INPUT struct fence_input input = FENCE_INPUT_INIT;
	AUTO_FENCE_MAP struct fence_map map = FENCE_MAP_INIT;
	AUTO_BUF struct buf text = BUF_INIT;

	parse_elements(&map, xml);
	if (given) {
		assert_int_equal(fence_input_parse(&input, given, strlen(given)), 0);
		fence_map_mark_own_devices(&map, &input);
	}
	for (size_t i = 0; i < map.mapping_count; i++)
		if (!given || map.mappings[i].device->is_current_device)
			buf_addf(&text, map.mappings[i].can_fence_node ? "%s>%s|" : "[%s>%s]",
				 map.mappings[i].node, map.mappings[i].plug);
	if (map.device_count && map.devices[0].host_map_error.kind)
		buf_adds(&text, "!");
	assert_string_equal(text.data, wanted);
}

static void mappings(const char *pairs, const char *cluster, const char *wanted)
{
	AUTO_BUF struct buf xml = BUF_INIT;

	add_device(&xml, pairs, "");
	buf_addf(&xml, NODES "%s", cluster);
	has_claims(xml.data, NULL, wanted);
}

static void test_parses_pcmk_host_map_and_list(void **state)
{
	mappings(MAP("n1:web-1;n2=p3,p4 n3:7;"), "", "n1>web-1|n2>p3,p4|[n3>7]");
	mappings(MAP("n1:a;N1:b;n2"), "", "n1>b|");
	mappings(MAP("n1:a&#10;  n2:b&amp;c"), "", "n1>a|n2>b&c|");
	mappings(MAP("n1:a;&#10;n2:b"), "", "n1>a|!");
	mappings(MAP("n1: a;n2:b"), "", "n2>b|!");
	mappings(LIST("n1, n2;n3"), "", "n1>n1|n2>n2|[n3>n3]");
	mappings(MAP("N1:a") LIST("n1 n2"), "", "N1>a|n2>n2|");
	mappings(LIST("N1 n2.example"), "", "N1>n1|[n2.example>n2.example]");
}

static void test_host_map_escaping_depends_on_pacemaker_version(void **state)
{
	static const char *const escaping[] = {"", PAIR("dc-version", "2.1.10-1"),
					       PAIR("dc-version", "3.0.1-3.0.1")};
	static const char plain[] = PAIR("dc-version", "3.0.2-1");

	for (size_t i = 0; i < ARRAY_SIZE(escaping); i++) {
		mappings(MAP("n1:web\\ 1;n2:192.0.2.1\\:443"), escaping[i],
			 "n1>web 1|n2>192.0.2.1:443|");
		mappings(MAP("n1:a;n2:192.0.2.1:443"), escaping[i], "n1>a|!");
		mappings(MAP("n1=2001:db8::1"), escaping[i], "!");
		mappings(MAP("n1:a,n2:b"), escaping[i], "!");
		mappings(MAP("n1:a=b"), escaping[i], "!");
	}
	mappings(MAP("n1=2001:db8::1;n2:192.0.2.1:443"), plain, "n1>2001:db8::1|n2>192.0.2.1:443|");
	mappings(MAP("n1:192.0.2.1\\:443"), plain, "n1>192.0.2.1\\:443|");
}

static void test_plug_parameter_can_override_host_map(void **state)
{
	mappings(MAP("n1:a") PAIR("plug", "x"), "", "n1>x|");
	mappings(MAP("n1:a") PAIR("port", "x"), "", "n1>x|");
	mappings(MAP("n1:a") PAIR("port", "x") PAIR("pcmk_host_argument", "plug"), "", "n1>a|");
	mappings(MAP("n1:a") PAIR("pcmk_host_argument", "none"), "", "n1>|");
	mappings(MAP("n1:a") PAIR("pcmk_host_argument", "nodename"), "", "n1>|");
}

static void test_infers_targets_of_device_without_host_list(void **state)
{
	mappings("", "", "n1>n1|n2>n2|");
	mappings(LIST("n1") PAIR("pcmk_host_check", "none"), "", "n1>n1|n2>n2|");
	mappings(
		"",
		"<primitive id=\"r\" class=\"ocf\" type=\"remote\"/><node uname=\"g\" type=\"remote\"/>",
		"n1>n1|n2>n2|r>r|");
	mappings("", LEVEL("target=\"n1\"", "e,d") LEVEL("target=\"n2\"", "dd"), "n1>n1|[n2>n2]");
	mappings("", LEVEL("target-pattern=\"^n[2-9]\"", "e"), "n1>n1|[n2>n2]");
	mappings("", LEVEL("target-attribute=\"rack\"", "d"), "[n1>n1][n2>n2]");
	mappings("", "<rsc_location rsc=\"d\" node=\"n1\" score=\"-INFINITY\"/>", "n1>n1|[n2>n2]");
	mappings("", "<rsc_location rsc=\"d\" node=\"n1\" score=\"-5\"/>", "n1>n1|[n2>n2]");
	mappings("", "<rsc_location rsc=\"d\" node=\"n1\" score=\"-0\"/>", "n1>n1|n2>n2|");
	mappings("", "<rsc_location rsc=\"d\" node=\"n1\" score=\"5\"/>", "n1>n1|n2>n2|");
}

static void test_complex_placement_device_is_not_assumed_to_fence_unlisted_nodes(void **state)
{
	static const char *const placements[] = {
		"<rsc_location rsc=\"d\"><rule/></rsc_location>",
		"<rsc_location rsc-pattern=\"^d\" node=\"n1\" score=\"-INFINITY\"/>",
		"<rsc_location node=\"n1\"><resource_set><resource_ref id=\"d\"/></resource_set></rsc_location>",
		PAIR("symmetric-cluster", "false"),
		PAIR("symmetric-cluster", "No"),
	};

	for (size_t i = 0; i < ARRAY_SIZE(placements); i++) {
		mappings("", placements[i], "[n1>n1][n2>n2]");
		mappings(LIST("n1 n2"), placements[i], "n1>n1|n2>n2|");
	}
	mappings("", PAIR("symmetric-cluster", "yes"), "n1>n1|n2>n2|");
	mappings("", PAIR("symmetric-cluster", "1"), "n1>n1|n2>n2|");
	mappings("", "<rsc_location rsc=\"e\"><rule/></rsc_location>", "n1>n1|n2>n2|");
	mappings("", "<rsc_location rsc-pattern=\"^e\"><rule/></rsc_location>", "n1>n1|n2>n2|");
	mappings("", "<node uname=\"n3\"/><rsc_location rsc=\"d\"><rule/></rsc_location>",
		 "n1>n1|n2>n2|n3>n3|");
}

static void test_finds_own_fence_device_in_cib(void **state)
{
	AUTO_BUF struct buf xml = BUF_INIT;

	buf_adds(&xml, NODES);
	add_device(&xml, PAIR("zone", "a") MAP("n1:one"), PAIR("priority", "1"));
	add_device(&xml, PAIR("zone", "a") MAP("n2:old"), PAIR("target-role", "Stopped"));
	add_device(&xml, PAIR("zone", "a") PAIR("project", "x&amp;y") LIST("n2"), "");
	add_device(&xml, PAIR("zone", "b") PAIR("token", "lrm://") LIST("n1"), "");
	has_claims(xml.data, "action=monitor\nzone=a\n", "n1>one|");
	has_claims(xml.data, "action=off\nzone=a\nport=one\nnodename=n1\nnodeid=1\n", "n1>one|");
	has_claims(xml.data, "action=monitor\nzone=a\nproject=x&y\n", "n2>n2|");
	has_claims(xml.data, "action=monitor\nzone=b\ntoken=secret\n", "n1>n1|");
	has_claims(xml.data, "action=monitor\nzone=b\n", "");
	has_claims(xml.data, "action=monitor\nzone=c\n", "");
}

static void test_plug_identifies_same_machine_on_devices_with_same_ip(void **state)
{
	AUTO_FENCE_MAP struct fence_map map = FENCE_MAP_INIT;
	AUTO_BUF struct buf xml = BUF_INIT;

	add_device(&xml, PAIR("ip", "a") PAIR("password_file", "one") LIST("n1"), "");
	add_device(&xml, PAIR("password_file", "two") PAIR("power_timeout", "9") PAIR("ip", "a"),
		   "");
	add_device(&xml, PAIR("ip", "b") PAIR("password_file", "one") LIST("n2"), "");
	parse_elements(&map, xml.data);
	assert_int_equal(map.devices[0].plug_namespace_hash, map.devices[1].plug_namespace_hash);
	assert_int_not_equal(map.devices[0].plug_namespace_hash,
			     map.devices[2].plug_namespace_hash);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_parses_pcmk_host_map_and_list),
		cmocka_unit_test(test_host_map_escaping_depends_on_pacemaker_version),
		cmocka_unit_test(test_plug_parameter_can_override_host_map),
		cmocka_unit_test(test_infers_targets_of_device_without_host_list),
		cmocka_unit_test(
			test_complex_placement_device_is_not_assumed_to_fence_unlisted_nodes),
		cmocka_unit_test(test_finds_own_fence_device_in_cib),
		cmocka_unit_test(test_plug_identifies_same_machine_on_devices_with_same_ip),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
