// SPDX-License-Identifier: BSD-3-Clause

#include <linux/if.h>
#include <linux/if_addr.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/fault.h"
#include "vip-given.h"
#include "vip/health.h"
#include "vip/placement.h"

/* Links 1 lo, 2 eth0, 3 eth1, 4 eth0.7 on eth0; up to four addresses. */
struct scene {
	struct link link_items[4];
	struct addr addr_items[4];
	struct link_list links;
	struct addr_list addrs;
	struct addr_placement placements[4];
	struct health_input view;
};

static void scene_make(struct scene *scene)
{
	*scene = (struct scene){
		.link_items = {vip_link(1, "lo"), vip_link(2, "eth0"), vip_link(3, "eth1"),
			       vip_link(4, "eth0.7")},
		.links = {scene->link_items, 4},
		.addrs = {scene->addr_items, 0},
		.view = {.addrs = &scene->addrs, .links = &scene->links},
	};
	scene->link_items[3].parent_index = 2;
}

static struct addr *scene_add(struct scene *scene, struct addr addr)
{
	scene->addr_items[scene->addrs.count] = addr;
	return &scene->addr_items[scene->addrs.count++];
}

static void expect(struct scene *scene, const struct vip_config *config, enum role_state state,
		   const char *reason)
{
	struct fault fault = FAULT_INIT;

	assert_int_equal(health_of_resource(config, &scene->view, &fault), state);
	assert_string_equal(fault.reason, reason);
	assert_int_equal(fault.kind, *reason ? FAULT_GENERIC : FAULT_NONE);
}

static void test_monitor_detects_present_or_missing_address(void **state)
{
	AUTO_VIP struct vip_config *config = vip_given(VALUES("ip", "192.0.2.10"));
	struct scene scene;

	scene_make(&scene);
	expect(&scene, config, ROLE_ABSENT, "192.0.2.10 is missing from this node");
	scene_add(&scene, vip_addr(2, "192.0.2.11/24", "eth0"));
	expect(&scene, config, ROLE_ABSENT, "192.0.2.10 is missing from this node");
	scene_add(&scene, vip_addr(2, "192.0.2.10/24", "eth0"));
	expect(&scene, config, ROLE_ACTIVE, "");
}

static void test_monitor_fails_if_some_addresses_are_missing(void **state)
{
	AUTO_VIP struct vip_config *config =
		vip_given(VALUES("ip", "192.0.2.10 2001:db8::10 192.0.2.11"));
	struct scene scene;

	scene_make(&scene);
	expect(&scene, config, ROLE_ABSENT, "3 of 3 addresses are missing: 192.0.2.10 ...");
	scene_add(&scene, vip_addr(2, "192.0.2.10/24", "eth0"));
	expect(&scene, config, ROLE_FAILED, "2 of 3 addresses are missing: 2001:db8::10 ...");
	scene_add(&scene, vip_addr(3, "2001:db8::10/64", ""));
	expect(&scene, config, ROLE_FAILED, "1 of 3 addresses are missing: 192.0.2.11");
	scene_add(&scene, vip_addr(2, "192.0.2.11/24", "eth0"));
	expect(&scene, config, ROLE_ACTIVE, "");
}

static void test_monitor_fails_for_address_on_wrong_interface(void **state)
{
	AUTO_VIP struct vip_config *config = vip_given(VALUES("ip", "192.0.2.10", "nic", "eth0"));
	struct scene scene;

	scene_make(&scene);
	scene_add(&scene, vip_addr(3, "192.0.2.10/24", "eth1"));
	scene.view.nic_index = 2;
	expect(&scene, config, ROLE_FAILED, "192.0.2.10 is on eth1, not on eth0");
	scene.view.nic_index = -1;
	expect(&scene, config, ROLE_FAILED,
	       "192.0.2.10 is on eth1, not on the interface that is configured or was selected at start");
	scene_add(&scene, vip_addr(2, "192.0.2.10/24", "eth0"));
	scene.view.nic_index = 2;
	expect(&scene, config, ROLE_FAILED, "192.0.2.10 is also on eth1");
	scene.addr_items[0] = vip_addr(9, "192.0.2.10/24", "gone");
	expect(&scene, config, ROLE_FAILED, "192.0.2.10 is also on link 9");
	scene.addr_items[0] = vip_addr(2, "192.0.2.10/32", "eth0");
	expect(&scene, config, ROLE_FAILED, "192.0.2.10 is assigned twice, as /24 and as /32");
	scene.addr_items[0] = vip_addr(1, "192.0.2.10/32", "lo");
	expect(&scene, config, ROLE_FAILED, "192.0.2.10 is also on lo");
}

/* Without the parameter nic, each address is expected where start added it. */
static void test_monitor_expects_interface_chosen_at_start(void **state)
{
	AUTO_VIP struct vip_config *config = vip_given(VALUES("ip", "192.0.2.10 192.0.2.11"));
	struct scene scene;

	scene_make(&scene);
	scene_add(&scene, vip_addr(2, "192.0.2.10/24", "eth0"));
	scene_add(&scene, vip_addr(3, "192.0.2.11/24", "eth1"));
	expect(&scene, config, ROLE_ACTIVE, "");
	scene.view.placements = scene.placements;
	expect(&scene, config, ROLE_ACTIVE, "");
	scene.placements[0] = (struct addr_placement){"eth0", 24};
	scene.placements[1] = (struct addr_placement){"eth1", 24};
	expect(&scene, config, ROLE_ACTIVE, "");
	scene.placements[1] = (struct addr_placement){"eth0", 24};
	expect(&scene, config, ROLE_FAILED, "192.0.2.11 is on eth1, not on eth0");
	scene.placements[1] = (struct addr_placement){"eth9", 24};
	expect(&scene, config, ROLE_FAILED,
	       "192.0.2.11 is on eth1, not on the interface that is configured or was selected at start");
	scene.view.nic_index = 3;
	expect(&scene, config, ROLE_FAILED, "192.0.2.10 is on eth0, not on eth1");
}

/* Without a prefix length in the parameters, the one that start chose is expected. */
static void test_monitor_expects_prefix_chosen_at_start(void **state)
{
	AUTO_VIP struct vip_config *config = vip_given(VALUES("ip", "192.0.2.10"));
	AUTO_VIP struct vip_config *given = vip_given(VALUES("ip", "192.0.2.10/32"));
	struct scene scene;

	scene_make(&scene);
	scene_add(&scene, vip_addr(2, "192.0.2.10/32", "eth0"));
	scene.placements[0] = (struct addr_placement){"eth0", 24};
	scene.view.placements = scene.placements;
	expect(&scene, config, ROLE_FAILED, "192.0.2.10 has prefix length /32 instead of /24");
	expect(&scene, given, ROLE_ACTIVE, "");
}

/* The kernel removes IPv6 addresses when the link goes down, so the error names the link first. */
static void test_missing_address_error_names_down_or_deleted_interface(void **state)
{
	AUTO_VIP struct vip_config *config = vip_given(VALUES("ip", "192.0.2.10 2001:db8::10"));
	struct scene scene;

	scene_make(&scene);
	scene_add(&scene, vip_addr(2, "192.0.2.10/24", "eth0"));
	scene.view.nic_index = 2;
	scene.link_items[1].flags = 0;
	expect(&scene, config, ROLE_FAILED,
	       "eth0 is down, and 1 of 2 addresses are missing: 2001:db8::10");
	scene.addrs.count = 0;
	scene.view.nic_index = 0;
	scene.view.placements = scene.placements;
	scene.placements[0] = scene.placements[1] = (struct addr_placement){"eth0.83", 24};
	expect(&scene, config, ROLE_ABSENT,
	       "eth0.83 no longer exists, and 2 of 2 addresses are missing: 192.0.2.10 ...");
	scene.placements[0].link_name[4] = '\0';
	expect(&scene, config, ROLE_ABSENT,
	       "eth0 is down, and 2 of 2 addresses are missing: 192.0.2.10 ...");
}

/* An address that a promotable instance has left on lo counts as neither a standby nor absent. */
static void test_address_on_lo_is_standby_only_for_promotable_clone(void **state)
{
	AUTO_VIP struct vip_config *config = vip_given(VALUES("ip", "192.0.2.10"));
	struct scene scene;

	scene_make(&scene);
	scene_add(&scene, vip_addr(1, "192.0.2.10/32", "lo"));
	scene.view.lo_addr_is_standby = true;
	expect(&scene, config, ROLE_ABSENT, "192.0.2.10 is missing from this node");
	scene.view.promotable = true;
	expect(&scene, config, ROLE_STANDBY, "");
}

static void test_monitor_fails_for_wrong_prefix_or_label(void **state)
{
	AUTO_VIP struct vip_config *config =
		vip_given(VALUES("ip", "192.0.2.10/24", "iflabel", "web"));
	AUTO_VIP struct vip_config *six = vip_given(VALUES("ip", "2001:db8::10", "iflabel", "web"));
	struct scene scene;
	struct addr *addr;

	scene_make(&scene);
	addr = scene_add(&scene, vip_addr(2, "192.0.2.10/25", "eth0:web"));
	expect(&scene, config, ROLE_FAILED, "192.0.2.10 has prefix length /25 instead of /24");
	addr->inet.prefix = 24;
	expect(&scene, config, ROLE_ACTIVE, "");
	*addr = vip_addr(2, "192.0.2.10/24", "eth0");
	expect(&scene, config, ROLE_FAILED, "192.0.2.10 lacks the label eth0:web");
	*addr = vip_addr(2, "2001:db8::10/64", "");
	expect(&scene, six, ROLE_ACTIVE, "");
	addr->flags = IFA_F_TENTATIVE | IFA_F_OPTIMISTIC;
	expect(&scene, six, ROLE_ACTIVE, "");
	addr->flags = IFA_F_TENTATIVE;
	expect(&scene, six, ROLE_FAILED,
	       "2001:db8::10 is tentative: duplicate address detection has not finished");
	addr->flags |= IFA_F_DADFAILED;
	expect(&scene, six, ROLE_FAILED,
	       "2001:db8::10 failed duplicate address detection: another host uses it");
}

static void test_unexpectedly_deprecated_address_is_degraded(void **state)
{
	AUTO_VIP struct vip_config *asked =
		vip_given(VALUES("ip", "2001:db8::10", "preferred_lft", "0"));
	AUTO_VIP struct vip_config *not =
		vip_given(VALUES("ip", "2001:db8::10", "preferred_lft", "60"));
	static const char reason[] =
		"2001:db8::10 is deprecated: its preferred lifetime has expired";
	struct scene scene;

	scene_make(&scene);
	scene_add(&scene, vip_addr(2, "2001:db8::10/64", ""))->flags = IFA_F_DEPRECATED;
	expect(&scene, asked, ROLE_ACTIVE, "");
	expect(&scene, not, ROLE_ACTIVE_DEGRADED, reason);
	scene.addr_items[0].valid_lft = 60;
	expect(&scene, asked, ROLE_ACTIVE_DEGRADED,
	       "2001:db8::10 expires in 60 s: its lifetime was changed outside the cluster");
	scene.addr_items[0].valid_lft = ADDR_FOREVER;
	/* A more serious finding replaces the message. */
	scene.link_items[1].flags &= ~(unsigned int)IFF_UP;
	expect(&scene, not, ROLE_FAILED, "eth0 is down");
}

static void expect_link(const struct scene *scene, const struct vip_config *config, int index,
			enum role_state state, const char *reason)
{
	struct fault fault = FAULT_INIT;

	assert_int_equal(health_of_link(config, &scene->links, link_list_find(&scene->links, index),
					&fault),
			 state);
	assert_string_equal(fault.reason, reason);
}

static void test_link_is_unusable_without_carrier(void **state)
{
	AUTO_VIP struct vip_config *config = vip_given(VALUES("ip", "192.0.2.10"));
	AUTO_VIP struct vip_config *any =
		vip_given(VALUES("ip", "192.0.2.10", "check_link_status", "false"));
	struct scene scene;

	scene_make(&scene);
	scene_add(&scene, vip_addr(4, "192.0.2.10/24", "eth0.7"));
	scene.link_items[1].flags &= ~(unsigned int)(IFF_LOWER_UP | IFF_RUNNING);
	expect_link(&scene, config, 4, ROLE_FAILED,
		    "eth0.7 has no carrier: its parent device eth0 has no carrier");
	scene.link_items[1].flags &= ~(unsigned int)IFF_UP;
	expect_link(&scene, config, 4, ROLE_FAILED,
		    "eth0.7 has no carrier: its parent device eth0 is down");
	expect_link(&scene, any, 4, ROLE_ACTIVE, "");
	scene.link_items[1] = vip_link(2, "eth0");
	scene.link_items[3].flags &= ~(unsigned int)(IFF_LOWER_UP | IFF_RUNNING);
	expect_link(&scene, config, 4, ROLE_FAILED, "eth0.7 has no carrier");
	expect_link(&scene, any, 4, ROLE_ACTIVE, "");
	/* The address itself is intact. Whether it moves depends on the other nodes. */
	expect(&scene, config, ROLE_ACTIVE, "");
	scene.link_items[3].flags &= ~(unsigned int)IFF_UP;
	expect(&scene, config, ROLE_FAILED, "eth0.7 is down");
	expect(&scene, any, ROLE_FAILED, "eth0.7 is down");
	scene.link_items[3].parent_index = 77;
	scene.link_items[3].flags |= IFF_UP | IFF_LOWER_UP | IFF_RUNNING;
	expect_link(&scene, config, 4, ROLE_ACTIVE, "");
	/* A link that has since been removed is not evaluated. */
	scene.links.count = 3;
	expect_link(&scene, config, 4, ROLE_ACTIVE, "");
	expect(&scene, config, ROLE_ACTIVE, "");
}

static void test_monitor_needs_no_carrier_on_loopback(void **state)
{
	AUTO_VIP struct vip_config *config = vip_given(VALUES("ip", "192.0.2.10", "nic", "lo"));
	struct scene scene;

	scene_make(&scene);
	scene_add(&scene, vip_addr(1, "192.0.2.10/32", "lo"));
	scene.view.nic_index = 1;
	scene.view.lo_addr_is_standby = true;
	scene.link_items[0].flags = IFF_UP | IFF_LOOPBACK;
	expect(&scene, config, ROLE_ACTIVE, "");
	expect_link(&scene, config, 1, ROLE_ACTIVE, "");
}

/* A real server's address on the loopback interface does not count as active. */
static void test_lvs_standby_must_hold_addresses_on_loopback(void **state)
{
	AUTO_VIP struct vip_config *config =
		vip_given(VALUES("ip", "192.0.2.10 192.0.2.11", "lvs_support", "true"));
	struct scene scene;

	scene_make(&scene);
	scene.view.lo_addr_is_standby = true;
	scene_add(&scene, vip_addr(1, "192.0.2.10/32", "lo"));
	expect(&scene, config, ROLE_ABSENT, "2 of 2 addresses are missing: 192.0.2.10 ...");
	scene.view.recorded_as_unpromoted = true;
	expect(&scene, config, ROLE_FAILED,
	       "192.0.2.11 is missing from lo, where an unpromoted instance with lvs_support must hold it");
	scene_add(&scene, vip_addr(1, "192.0.2.11/32", "lo"));
	expect(&scene, config, ROLE_STANDBY, "");
	scene_add(&scene, vip_addr(2, "192.0.2.10/24", "eth0"));
	expect(&scene, config, ROLE_FAILED, "1 of 2 addresses are missing: 192.0.2.11");
	scene_add(&scene, vip_addr(2, "192.0.2.11/24", "eth0"));
	expect(&scene, config, ROLE_ACTIVE, "");
	scene.view.lo_addr_is_standby = false;
	expect(&scene, config, ROLE_FAILED, "192.0.2.10 is also on eth0");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_monitor_detects_present_or_missing_address),
		cmocka_unit_test(test_monitor_fails_if_some_addresses_are_missing),
		cmocka_unit_test(test_monitor_fails_for_address_on_wrong_interface),
		cmocka_unit_test(test_monitor_expects_interface_chosen_at_start),
		cmocka_unit_test(test_monitor_fails_for_wrong_prefix_or_label),
		cmocka_unit_test(test_unexpectedly_deprecated_address_is_degraded),
		cmocka_unit_test(test_link_is_unusable_without_carrier),
		cmocka_unit_test(test_monitor_needs_no_carrier_on_loopback),
		cmocka_unit_test(test_lvs_standby_must_hold_addresses_on_loopback),
		cmocka_unit_test(test_monitor_expects_prefix_chosen_at_start),
		cmocka_unit_test(test_missing_address_error_names_down_or_deleted_interface),
		cmocka_unit_test(test_address_on_lo_is_standby_only_for_promotable_clone),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
