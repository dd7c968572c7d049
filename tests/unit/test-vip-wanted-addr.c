// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/fault.h"
#include "net/route.h"
#include "vip-given.h"
#include "vip/snapshot.h"
#include "vip/wanted_addr.h"

/* Links 1 lo, 2 eth0, 3 eth1 and connected routes; the netlink socket stays closed. */
struct scene {
	struct link link_items[3];
	struct route route_items[8];
	struct addr addr_items[2];
	struct net_snapshot snapshot;
};

static struct route *scene_route(struct scene *scene, const char *net, int index, uint32_t metric)
{
	struct inet to;
	struct route_list *list;

	assert_int_equal(inet_parse(net, &to), 0);
	list = to.family == AF_INET ? &scene->snapshot.routes4 : &scene->snapshot.routes6;
	list->items[list->count] = (struct route){
		.to = to,
		.ifindex = index,
		.metric = metric,
		.table = RT_TABLE_MAIN,
		.protocol = RTPROT_KERNEL,
		.scope = to.family == AF_INET ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE,
		.type = RTN_UNICAST,
	};
	return &list->items[list->count++];
}

static void scene_make(struct scene *scene)
{
	*scene = (struct scene){
		.link_items = {vip_link(1, "lo"), vip_link(2, "eth0"), vip_link(3, "eth1")},
		.snapshot = NET_SNAPSHOT_INIT,
	};
	scene->snapshot.links = (struct link_list){.items = scene->link_items, .count = 3};
	scene->snapshot.addrs = (struct addr_list){.items = scene->addr_items};
	scene->snapshot.routes4.items = scene->route_items;
	scene->snapshot.routes6.items = scene->route_items + 4;
	(void)scene_route(scene, "192.0.2.0/24", 2, 0);
	(void)scene_route(scene, "198.51.100.0/25", 3, 0);
	(void)scene_route(scene, "2001:db8::/64", 2, 256);
	(void)scene_route(scene, "fe80::/64", 3, 256);
}

static struct addr choose(struct scene *scene, const struct vip_config *config)
{
	AUTO_WANTED_ADDR_LIST struct wanted_addr_list list = WANTED_ADDR_LIST_INIT;
	struct fault fault = FAULT_INIT;

	(void)wanted_addr_list_build(config, &scene->snapshot, &fault, &list);
	assert_string_equal(fault.reason, "");
	assert_int_equal(list.count, config->ip.count);
	return list.items[0];
}

/* Expects an error that does not ban the node, since the host's state may be temporary. */
static void refuse(struct scene *scene, const struct vip_config *config, int error,
		   const char *reason)
{
	AUTO_WANTED_ADDR_LIST struct wanted_addr_list list = WANTED_ADDR_LIST_INIT;
	struct fault fault = FAULT_INIT;

	assert_int_equal(wanted_addr_list_build(config, &scene->snapshot, &fault, &list), error);
	assert_int_equal(fault.kind, error == -EINVAL ? FAULT_ARGS : FAULT_GENERIC);
	assert_string_equal(fault.reason, reason);
	assert_int_equal(list.count, 0);
	assert_int_equal(wanted_addr_list_build(config, &scene->snapshot, NULL, &list), error);
}

static void expect_broadcast(const struct addr *wanted, const char *broadcast)
{
	char text[INET_TEXT_MAX] = "";

	if (wanted->broadcast.family)
		(void)inet_text(&wanted->broadcast, text);
	assert_string_equal(text, broadcast);
}

static void test_selects_interface_from_route(void **state)
{
	AUTO_VIP struct vip_config *four = vip_given(VALUES("ip", "192.0.2.10"));
	AUTO_VIP struct vip_config *six = vip_given(VALUES("ip", "2001:db8::10"));
	AUTO_VIP struct vip_config *none = vip_given(VALUES("ip", "203.0.113.1"));
	struct scene scene;
	struct addr wanted;

	scene_make(&scene);
	wanted = choose(&scene, four);
	assert_int_equal(wanted.ifindex, 2);
	assert_int_equal(wanted.inet.prefix, 24);
	assert_string_equal(wanted.label, "eth0");
	assert_int_equal(wanted.flags, 0);
	assert_int_equal(wanted.scope, RT_SCOPE_UNIVERSE);
	assert_true(wanted.valid_lft == ADDR_FOREVER && wanted.preferred_lft == ADDR_FOREVER);
	expect_broadcast(&wanted, "192.0.2.255");
	wanted = choose(&scene, six);
	assert_int_equal(wanted.ifindex, 2);
	assert_int_equal(wanted.inet.prefix, 64);
	assert_string_equal(wanted.label, "");
	assert_int_equal(wanted.flags, IFA_F_NODAD);
	expect_broadcast(&wanted, "");
	refuse(&scene, none, -ENETUNREACH,
	       "nic must be given: no connected route contains 203.0.113.1");
}

static void test_ambiguous_routes_require_nic_parameter(void **state)
{
	AUTO_VIP struct vip_config *config = vip_given(VALUES("ip", "192.0.2.10"));
	AUTO_VIP struct vip_config *named = vip_given(VALUES("ip", "192.0.2.10", "nic", "eth1"));
	AUTO_VIP struct vip_config *metric = vip_given(VALUES("ip", "192.0.2.10", "metric", "100"));
	AUTO_VIP struct vip_config *proto =
		vip_given(VALUES("ip", "192.0.2.10", "proto", "static"));
	struct fault fault = FAULT_INIT;
	struct wanted_addr_list list;
	struct route *other;
	struct scene scene;

	scene_make(&scene);
	other = scene_route(&scene, "192.0.2.0/24", 3, 0);
	assert_int_equal(wanted_addr_list_build(config, &scene.snapshot, &fault, &list), -EINVAL);
	assert_int_equal(fault.kind, FAULT_GENERIC);
	assert_memory_equal(fault.reason, "nic must be given: the routes to 192.0.2.10 through ",
			    52);
	other->metric = 100;
	assert_int_equal(choose(&scene, config).ifindex, 2);
	assert_int_equal(choose(&scene, metric).ifindex, 3);
	other->protocol = RTPROT_STATIC;
	assert_int_equal(choose(&scene, proto).ifindex, 3);
	other->metric = 0;
	other->to.prefix = 28;
	assert_int_equal(choose(&scene, config).ifindex, 3);
	assert_int_equal(choose(&scene, config).inet.prefix, 28);
	scene.snapshot.nic_index = 3;
	assert_int_equal(choose(&scene, named).inet.prefix, 28);
}

static void test_nic_parameter_selects_interface(void **state)
{
	AUTO_VIP struct vip_config *config =
		vip_given(VALUES("ip", "203.0.113.1/29", "nic", "eth1"));
	AUTO_VIP struct vip_config *bare = vip_given(VALUES("ip", "203.0.113.1", "nic", "eth1"));
	AUTO_VIP struct vip_config *mask = vip_given(
		VALUES("ip", "203.0.113.1", "nic", "eth1", "cidr_netmask", "255.255.255.0"));
	struct scene scene;
	struct addr wanted;

	scene_make(&scene);
	scene.snapshot.nic_index = 3;
	wanted = choose(&scene, config);
	assert_int_equal(wanted.ifindex, 3);
	assert_int_equal(wanted.inet.prefix, 29);
	expect_broadcast(&wanted, "203.0.113.7");
	assert_int_equal(choose(&scene, mask).inet.prefix, 24);
	/* A link that is down has no routes, but still has the addresses that they derive from. */
	scene.addr_items[scene.snapshot.addrs.count++] = vip_addr(3, "203.0.113.200/24", "eth1");
	assert_int_equal(choose(&scene, bare).inet.prefix, 24);
	scene.addr_items[0].ifindex = 2;
	assert_int_equal(wanted_addr_list_build(bare, &scene.snapshot, NULL,
						&(struct wanted_addr_list){.items = NULL}),
			 -ENETUNREACH);
	scene.snapshot.nic_index = -1;
	refuse(&scene, config, -ENODEV,
	       "nic: network interface 'eth1' does not exist on this node");
}

static void test_applies_broadcast_and_noprefixroute(void **state)
{
	static const struct {
		const char *ip, *broadcast, *wanted;
	} cases[] = {
		{"192.0.2.10/24", "+", "192.0.2.255"},
		{"192.0.2.10/24", "-", ""},
		{"192.0.2.10/24", "192.0.2.63", "192.0.2.63"},
		{"192.0.2.10/30", "", "192.0.2.11"},
		{"192.0.2.10/31", "", ""},
		{"192.0.2.10/32", "", ""},
		{"192.0.2.10/32", "192.0.2.255", "192.0.2.255"},
	};
	struct scene scene;
	struct addr wanted;

	scene_make(&scene);
	scene.snapshot.nic_index = 2;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		AUTO_VIP struct vip_config *config =
			vip_given(VALUES("ip", cases[i].ip, "nic", "eth0", "broadcast",
					 cases[i].broadcast, "noprefixroute", "true"));

		wanted = choose(&scene, config);
		expect_broadcast(&wanted, cases[i].wanted);
		assert_int_equal(wanted.flags, IFA_F_NOPREFIXROUTE);
	}
}

static void test_address_on_lo_has_host_scope_and_no_broadcast(void **state)
{
	AUTO_VIP struct vip_config *config =
		vip_given(VALUES("ip", "192.0.2.10/32", "nic", "lo", "broadcast", "192.0.2.255"));
	struct scene scene;
	struct addr wanted;

	scene_make(&scene);
	scene.snapshot.nic_index = 1;
	wanted = choose(&scene, config);
	assert_int_equal(wanted.scope, RT_SCOPE_HOST);
	expect_broadcast(&wanted, "");
}

/* The main table has no route to a loopback address. */
static void test_loopback_address_selects_lo_without_a_route(void **state)
{
	AUTO_VIP struct vip_config *four = vip_given(VALUES("ip", "127.0.0.3"));
	AUTO_VIP struct vip_config *host = vip_given(VALUES("ip", "127.0.0.3/32"));
	AUTO_VIP struct vip_config *six = vip_given(VALUES("ip", "::1"));
	struct scene scene;

	scene_make(&scene);
	assert_int_equal(choose(&scene, four).ifindex, 1);
	assert_int_equal(choose(&scene, four).inet.prefix, 8);
	assert_int_equal(choose(&scene, four).scope, RT_SCOPE_HOST);
	assert_int_equal(choose(&scene, host).inet.prefix, 32);
	assert_int_equal(choose(&scene, six).ifindex, 1);
	assert_int_equal(choose(&scene, six).inet.prefix, 128);
}

static void test_compares_address_lifetime_with_preferred_lft(void **state)
{
	AUTO_VIP struct vip_config *config = vip_given(VALUES("ip", "2001:db8::10"));
	AUTO_VIP struct vip_config *hour =
		vip_given(VALUES("ip", "2001:db8::10", "preferred_lft", "3600"));
	AUTO_VIP struct vip_config *never =
		vip_given(VALUES("ip", "2001:db8::10", "preferred_lft", "0"));
	static const struct {
		uint32_t preferred, valid;
		bool config, hour, never;
	} cases[] = {
		{ADDR_FOREVER, ADDR_FOREVER, true, false, false},
		{ADDR_FOREVER, 60, false, false, false},
		{60, 60, false, false, false},
		{3600, ADDR_FOREVER, false, true, false},
		{60, ADDR_FOREVER, false, true, false},
		{3601, ADDR_FOREVER, false, false, false},
		{0, ADDR_FOREVER, false, false, true},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct addr addr = vip_addr(2, "2001:db8::10/64", "");

		addr.preferred_lft = cases[i].preferred;
		addr.valid_lft = cases[i].valid;
		assert_int_equal(wanted_addr_lifetime_ok(config, &addr), cases[i].config);
		assert_int_equal(wanted_addr_lifetime_ok(hour, &addr), cases[i].hour);
		assert_int_equal(wanted_addr_lifetime_ok(never, &addr), cases[i].never);
	}
}

static void test_only_ipv4_address_gets_a_label(void **state)
{
	AUTO_VIP struct vip_config *config = vip_given(
		VALUES("ip", "192.0.2.10/24", "nic", "alternative-name-of-it", "iflabel", "web"));
	AUTO_VIP struct vip_config *six =
		vip_given(VALUES("ip", "2001:db8::10", "iflabel", "web", "preferred_lft", "0"));
	AUTO_VIP struct vip_config *too_long =
		vip_given(VALUES("ip", "192.0.2.10", "iflabel", "abcdefghijk"));
	struct scene scene;
	struct addr wanted;

	scene_make(&scene);
	refuse(&scene, too_long, -EINVAL,
	       "iflabel: 'eth0:abcdefghijk' is longer than 15 characters");
	wanted = choose(&scene, six);
	assert_string_equal(wanted.label, "");
	assert_int_equal(wanted.preferred_lft, 0);
	scene.snapshot.nic_index = 2;
	assert_string_equal(choose(&scene, config).label, "eth0:web");
}

static void test_address_matches_only_with_same_nic_prefix_label_and_finished_dad(void **state)
{
	const struct addr wanted = vip_addr(2, "192.0.2.10/24", "eth0:web");
	struct addr there = wanted;

	assert_true(wanted_addr_matches(&wanted, &there));
	there.ifindex = 3;
	assert_false(wanted_addr_matches(&wanted, &there));
	there = vip_addr(2, "192.0.2.10/25", "eth0:web");
	assert_false(wanted_addr_matches(&wanted, &there));
	there = vip_addr(2, "192.0.2.10/24", "eth0");
	assert_false(wanted_addr_matches(&wanted, &there));
	there = vip_addr(2, "192.0.2.11/24", "eth0:web");
	assert_false(wanted_addr_matches(&wanted, &there));
	there = wanted;
	there.flags |= IFA_F_TENTATIVE;
	assert_false(wanted_addr_matches(&wanted, &there));
	there.flags = IFA_F_DADFAILED;
	assert_false(wanted_addr_matches(&wanted, &there));
}

static void test_selects_interface_for_each_address(void **state)
{
	AUTO_VIP struct vip_config *config =
		vip_given(VALUES("ip", "192.0.2.10 198.51.100.7 2001:db8::1"));
	AUTO_VIP struct vip_config *half = vip_given(VALUES("ip", "192.0.2.10 203.0.113.1"));
	AUTO_WANTED_ADDR_LIST struct wanted_addr_list list = WANTED_ADDR_LIST_INIT;
	struct scene scene;

	scene_make(&scene);
	assert_int_equal(wanted_addr_list_build(config, &scene.snapshot, NULL, &list), 0);
	assert_int_equal(list.count, 3);
	assert_int_equal(list.items[0].ifindex, 2);
	assert_int_equal(list.items[1].ifindex, 3);
	assert_int_equal(list.items[1].inet.prefix, 25);
	assert_int_equal(list.items[2].ifindex, 2);
	refuse(&scene, half, -ENETUNREACH,
	       "nic must be given: no connected route contains 203.0.113.1");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_selects_interface_from_route),
		cmocka_unit_test(test_ambiguous_routes_require_nic_parameter),
		cmocka_unit_test(test_nic_parameter_selects_interface),
		cmocka_unit_test(test_applies_broadcast_and_noprefixroute),
		cmocka_unit_test(test_address_on_lo_has_host_scope_and_no_broadcast),
		cmocka_unit_test(test_only_ipv4_address_gets_a_label),
		cmocka_unit_test(
			test_address_matches_only_with_same_nic_prefix_label_and_finished_dad),
		cmocka_unit_test(test_selects_interface_for_each_address),
		cmocka_unit_test(test_loopback_address_selects_lo_without_a_route),
		cmocka_unit_test(test_compares_address_lifetime_with_preferred_lft),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
