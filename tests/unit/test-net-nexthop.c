// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/nexthop.h>
#include <linux/rtnetlink.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "net/route.h"
#include "netlink-bytes.h"

static int read_nexthop(const struct nlmsghdr *message)
{
	struct nexthop hop;

	return nexthop_decode(message, &hop);
}

static struct nlmsghdr *begin(struct netlink_bytes *bytes, int family, uint32_t id)
{
	const struct nhmsg header = {.nh_family = (unsigned char)family};
	struct nlmsghdr *message = bytes_begin(bytes, RTM_NEWNEXTHOP, &header, sizeof(header));

	mnl_attr_put_u32(message, NHA_ID, id);
	return message;
}

static void test_parses_nexthop_gateway(void **state)
{
	struct netlink_bytes bytes;
	struct nlmsghdr *message = begin(&bytes, AF_INET, 7);
	struct nexthop hop;
	struct inet wanted;

	assert_int_equal(inet_parse("192.0.2.1", &wanted), 0);
	mnl_attr_put_u32(message, NHA_OIF, 2);
	mnl_attr_put(message, NHA_GATEWAY, 4, wanted.bytes);
	assert_int_equal(nexthop_decode(message, &hop), 0);
	assert_int_equal(hop.id, 7);
	assert_int_equal(hop.ifindex, 2);
	assert_int_equal(hop.first_member_id, 0);
	assert_true(inet_same_address(&hop.gateway, &wanted));
	bytes_shorten(message, read_nexthop);
	message = begin(&bytes, AF_INET6, 7);
	mnl_attr_put(message, NHA_GATEWAY, 4, wanted.bytes);
	assert_int_equal(nexthop_decode(message, &hop), -EBADMSG);
	message->nlmsg_type = RTM_NEWROUTE;
	assert_int_equal(nexthop_decode(message, &hop), -EBADMSG);
}

static void test_nexthop_group_resolves_to_first_member(void **state)
{
	const struct nexthop_grp members[] = {{.id = 8}, {.id = 7}};
	struct nexthop items[] = {{.id = 7, .ifindex = 2}, {.id = 8, .ifindex = 3}, {.id = 0}};
	struct netlink_bytes bytes;
	struct nlmsghdr *message = begin(&bytes, AF_UNSPEC, 9);

	mnl_attr_put(message, NHA_GROUP, sizeof(members), members);
	assert_int_equal(nexthop_decode(message, &items[2]), 0);
	assert_int_equal(items[2].first_member_id, 8);
	bytes_shorten(message, read_nexthop);
	assert_ptr_equal(nexthop_find_or_first_member(items, 3, 7), &items[0]);
	assert_ptr_equal(nexthop_find_or_first_member(items, 3, 9), &items[1]);
	assert_null(nexthop_find_or_first_member(items, 3, 10));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_parses_nexthop_gateway),
		cmocka_unit_test(test_nexthop_group_resolves_to_first_member),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
