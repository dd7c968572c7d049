// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/rtnetlink.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "net/netlink.h"
#include "netlink-bytes.h"

struct tally {
	int taken;
	int answer; /* the callback's return value */
};

static int take(const struct nlmsghdr *message, void *data)
{
	struct tally *tally = data;

	tally->taken++;
	return tally->answer;
}

static int read_all(const struct netlink_bytes *bytes, uint32_t sequence, struct tally *tally,
		    bool *interrupted, struct fault *fault)
{
	const struct netlink_reply_handler sink = {.on_message = take, .data = tally};
	/* An allocation of the exact size lets a sanitizer detect an overrun. */
	unsigned char *copy = malloc(bytes->length);
	int r;

	assert_non_null(copy);
	memcpy(copy, bytes->bytes, bytes->length);
	r = netlink_parse_reply(copy, bytes->length, sequence, tally ? &sink : NULL, interrupted,
				fault);
	free(copy);
	return r;
}

static void put_message(struct netlink_bytes *bytes, unsigned int type, unsigned int flags,
			uint32_t sequence, const void *payload, size_t size)
{
	struct nlmsghdr *message = mnl_nlmsg_put_header(bytes->bytes + bytes->length);

	message->nlmsg_type = (uint16_t)type;
	message->nlmsg_flags = (uint16_t)flags;
	message->nlmsg_seq = sequence;
	memcpy(mnl_nlmsg_put_extra_header(message, size), payload, size);
	bytes->length += message->nlmsg_len;
}

static void test_netlink_ack_completes_only_matching_request(void **state)
{
	struct netlink_bytes bytes;
	bool interrupted = false;

	bytes_recorded(&bytes, "ack");
	assert_int_equal(read_all(&bytes, 1, NULL, &interrupted, NULL), NETLINK_DONE);
	assert_int_equal(read_all(&bytes, 2, NULL, &interrupted, NULL), NETLINK_MORE);
}

static void test_netlink_error_is_returned_with_reason(void **state)
{
	struct fault fault = FAULT_INIT;
	struct netlink_bytes bytes;
	bool interrupted = false;

	bytes_recorded(&bytes, "link-error");
	assert_int_equal(read_all(&bytes, 1, NULL, &interrupted, &fault), -ENODEV);
	assert_string_equal(fault.reason, "No such device");
	assert_int_equal(fault.kind, FAULT_GENERIC);
	assert_int_equal(read_all(&bytes, 1, NULL, &interrupted, NULL), -ENODEV);
}

static void test_netlink_error_includes_extended_ack_message(void **state)
{
	struct fault fault = FAULT_INIT;
	struct netlink_bytes bytes;
	bool interrupted = false;

	bytes_recorded(&bytes, "explained-error");
	assert_int_equal(read_all(&bytes, 1, NULL, &interrupted, &fault), -EINVAL);
	assert_string_equal(fault.reason, "ipv4: Invalid prefix length (Invalid argument)");
}

/* A quoted request that claims to be longer than the answer, or shorter than its own header. */
static void test_malformed_extended_ack_falls_back_to_errno(void **state)
{
	static const uint32_t wrong[] = {0, 15, 4000, 0x7fffffff, 0xffffffff};
	struct netlink_bytes bytes;
	bool interrupted = false;

	for (size_t i = 0; i < ARRAY_SIZE(wrong); i++) {
		struct fault fault = FAULT_INIT;

		bytes_recorded(&bytes, "explained-error");
		memcpy(bytes.bytes + 20, &wrong[i], sizeof(wrong[i]));
		assert_int_equal(read_all(&bytes, 1, NULL, &interrupted, &fault), -EINVAL);
		assert_string_equal(fault.reason, "Invalid argument");
	}
}

static void test_eperm_is_reported_as_permission_error(void **state)
{
	const struct nlmsgerr payload = {.error = -EPERM};
	struct fault fault = FAULT_INIT;
	struct netlink_bytes bytes = {.length = 0};
	bool interrupted = false;

	put_message(&bytes, NLMSG_ERROR, 0, 1, &payload, sizeof(payload));
	assert_int_equal(read_all(&bytes, 1, NULL, &interrupted, &fault), -EPERM);
	assert_int_equal(fault.kind, FAULT_PERM);
}

static void test_rejects_netlink_error_code_out_of_range(void **state)
{
	const struct nlmsgerr payload = {.error = -100000};
	struct netlink_bytes bytes = {.length = 0};
	bool interrupted = false;

	put_message(&bytes, NLMSG_ERROR, 0, 1, &payload, sizeof(payload));
	assert_int_equal(read_all(&bytes, 1, NULL, &interrupted, NULL), -EBADMSG);
}

static void test_reads_netlink_dump_until_done(void **state)
{
	struct netlink_bytes bytes;
	struct tally tally = {.taken = 0};
	bool interrupted = false;

	bytes_recorded(&bytes, "addresses");
	assert_int_equal(read_all(&bytes, 1, &tally, &interrupted, NULL), NETLINK_MORE);
	assert_int_equal(tally.taken, 7);
	bytes_recorded(&bytes, "addresses-1");
	assert_int_equal(read_all(&bytes, 1, &tally, &interrupted, NULL), NETLINK_DONE);
	assert_int_equal(tally.taken, 7);
	assert_false(interrupted);
}

static void test_error_code_in_nlmsg_done_fails_netlink_dump(void **state)
{
	const int error = -ENOENT;
	struct netlink_bytes bytes = {.length = 0};
	struct tally tally = {.taken = 0};
	bool interrupted = false;

	put_message(&bytes, NLMSG_DONE, NLM_F_MULTI, 1, &error, sizeof(error));
	assert_int_equal(read_all(&bytes, 1, &tally, &interrupted, NULL), -ENOENT);
}

static void test_detects_interrupted_netlink_dump(void **state)
{
	const int none = 0;
	struct netlink_bytes bytes = {.length = 0};
	struct tally tally = {.taken = 0};
	bool interrupted = false;

	put_message(&bytes, RTM_NEWADDR, NLM_F_MULTI | NLM_F_DUMP_INTR, 1, &none, sizeof(none));
	assert_int_equal(read_all(&bytes, 1, &tally, &interrupted, NULL), NETLINK_MORE);
	assert_true(interrupted);
	bytes.length = 0;
	/* The flag was on an earlier datagram of the same dump. */
	put_message(&bytes, NLMSG_DONE, NLM_F_MULTI, 1, &none, sizeof(none));
	assert_int_equal(read_all(&bytes, 1, &tally, &interrupted, NULL), NETLINK_DUMP_INTR);
}

static void test_callback_error_aborts_netlink_dump(void **state)
{
	struct netlink_bytes bytes;
	struct tally tally = {.answer = -ENOMEM};
	bool interrupted = false;

	bytes_recorded(&bytes, "addresses");
	assert_int_equal(read_all(&bytes, 1, &tally, &interrupted, NULL), -ENOMEM);
	assert_int_equal(tally.taken, 1);
}

static void test_ignores_netlink_messages_of_another_request(void **state)
{
	struct netlink_bytes bytes;
	struct tally tally = {.taken = 0};
	bool interrupted = false;

	bytes_recorded(&bytes, "addresses");
	assert_int_equal(read_all(&bytes, 2, &tally, &interrupted, NULL), NETLINK_MORE);
	assert_int_equal(tally.taken, 0);
}

static void test_survives_netlink_replies_truncated_at_any_length(void **state)
{
	static const char *const names[] = {"link", "addresses", "routes-4", "explained-error"};
	struct netlink_bytes bytes;

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		bytes_recorded(&bytes, names[i]);
		for (; bytes.length; bytes.length--) {
			struct tally tally = {.taken = 0};
			bool interrupted = false;
			int r = read_all(&bytes, 1, &tally, &interrupted, NULL);

			assert_true(r == NETLINK_MORE || r == NETLINK_DONE || r == -EBADMSG ||
				    r == -EINVAL);
		}
	}
}

static void test_rejects_invalid_netlink_message_lengths(void **state)
{
	static const uint32_t hostile[] = {0,	 1,	     15,	 17,	     1000,
					   4097, 0x7fffffff, 0x80000000, 0x80000010, 0xffffffff};
	struct netlink_bytes bytes;

	for (size_t i = 0; i < ARRAY_SIZE(hostile); i++) {
		struct tally tally = {.taken = 0};
		bool interrupted = false;
		int r;

		bytes_recorded(&bytes, "link-error");
		bytes.message.nlmsg_len = hostile[i];
		r = read_all(&bytes, 1, &tally, &interrupted, NULL);
		assert_int_equal(r, -EBADMSG);
		assert_int_equal(tally.taken, 0);
	}
}

static void test_parses_and_validates_netlink_attributes(void **state)
{
	static const unsigned short minimums[4] = {[2] = 4};
	const struct nlattr *table[4];
	struct netlink_bytes bytes;
	const int header = 7;
	struct nlmsghdr *message = bytes_begin(&bytes, 99, &header, sizeof(header));

	mnl_attr_put_u32(message, 2, 1);
	mnl_attr_put_u32(message, 2, 5);
	mnl_attr_put_u32(message, 1000, 6);
	mnl_attr_put_strz(message, 3, "name");
	assert_int_equal(netlink_parse_attrs(message, sizeof(header), minimums, 3, table), 0);
	assert_null(table[1]);
	assert_int_equal(nlattr_u32(table[2], 0), 5);
	assert_int_equal(nlattr_u32(table[1], 9), 9);
	mnl_attr_put_u8(message, 2, 1);
	assert_int_equal(netlink_parse_attrs(message, sizeof(header), minimums, 3, table),
			 -EBADMSG);
	assert_int_equal(netlink_parse_attrs(message, 4000, minimums, 3, table), -EBADMSG);
}

static void test_netlink_string_attributes_are_always_terminated(void **state)
{
	struct netlink_bytes bytes;
	const struct nlattr *attr;
	const int header = 7;
	struct nlmsghdr *message = bytes_begin(&bytes, 99, &header, sizeof(header));
	char text[5];

	mnl_attr_put(message, 1, 8, "abcdefgh");
	attr = mnl_nlmsg_get_payload_offset(message, sizeof(header));
	nlattr_string(attr, sizeof(text), text);
	assert_string_equal(text, "abcd");
	nlattr_string(NULL, sizeof(text), text);
	assert_string_equal(text, "");
	message = bytes_begin(&bytes, 99, &header, sizeof(header));
	/* An unterminated string, and one that fills the buffer. */
	mnl_attr_put(message, 1, 2, "ab");
	nlattr_string(attr, sizeof(text), text);
	assert_string_equal(text, "ab");
	message = bytes_begin(&bytes, 99, &header, sizeof(header));
	mnl_attr_put(message, 1, 0, "");
	nlattr_string(attr, sizeof(text), text);
	assert_string_equal(text, "");
}

/* The kernel accepts a NOOP and does not reply. */
static void test_unanswered_netlink_request_times_out(void **state)
{
	const struct deadline deadline = deadline_in(30);
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	struct fault fault = FAULT_INIT;

	assert_int_equal(netlink_open(&netlink, NETLINK_ROUTE, &deadline, &fault), 0);
	(void)netlink_begin(&netlink, NLMSG_NOOP, 0, 0);
	assert_int_equal(netlink_query(&netlink, NULL, &fault), -ETIMEDOUT);
	assert_true(deadline_passed(&deadline));
	assert_int_equal(fault.kind, FAULT_TIMEOUT);
	assert_string_equal(fault.reason, "the kernel did not reply in time");
}

/* A reply that is already queued is read even after the deadline. */
static void test_queued_netlink_reply_is_read_after_deadline(void **state)
{
	const struct deadline deadline = {.at_ns = 1};
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	static const int done[] = {EOPNOTSUPP, 0};
	struct fault fault = FAULT_INIT;
	const struct rtgenmsg *header;

	assert_int_equal(netlink_open(&netlink, NETLINK_ROUTE, &deadline, &fault), 0);
	/* An unknown request is rejected before privileges are checked. */
	header = netlink_begin(&netlink, RTM_MAX + 100, 0, sizeof(*header));
	assert_int_equal(header->rtgen_family, 0);
	assert_int_equal(netlink_request_idempotent(&netlink, done, 7, &fault), 7);
	assert_int_equal(fault.kind, FAULT_NONE);
	(void)netlink_begin(&netlink, RTM_MAX + 100, 0, sizeof(*header));
	assert_int_equal(netlink_request_with_ack(&netlink, &fault), -EOPNOTSUPP);
	assert_int_equal(fault.kind, FAULT_GENERIC);
}

static void test_unknown_netlink_protocol_is_an_installation_error(void **state)
{
	const struct deadline deadline = deadline_in(30);
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	struct fault fault = FAULT_INIT;

	assert_int_equal(netlink_open(&netlink, 31, &deadline, &fault), -EPROTONOSUPPORT);
	assert_int_equal(fault.kind, FAULT_INSTALLED);
	assert_int_equal(netlink.fd, -1);
}

static void test_netlink_request_is_encoded_as_by_libmnl(void **state)
{
	struct netlink netlink = NETLINK_INIT;
	struct netlink_bytes ours, theirs = {.length = 0};
	struct nlmsghdr *message = &ours.message, *expected = mnl_nlmsg_put_header(theirs.bytes);
	struct nlattr *nest;

	memset(&ours, 0xff, sizeof(ours)); /* padding must not keep earlier data */
	(void)netlink_begin_in_buffer(&netlink, message, RTM_NEWLINK, NLM_F_CREATE, 5);
	NETLINK_PUT(message, 1, uint8_t, 0x12);
	nest = netlink_nest_begin(message, 2);
	NETLINK_PUT(message, 3, uint16_t, 0x1234);
	netlink_put_string(message, 4, "eth0");
	netlink_nest_end(message, nest);
	NETLINK_PUT(message, 5, uint32_t, 0x12345678);
	netlink_put(message, 6, 3, "abc");

	expected->nlmsg_type = RTM_NEWLINK;
	expected->nlmsg_flags = NLM_F_REQUEST | NLM_F_CREATE;
	expected->nlmsg_seq = 1;
	(void)mnl_nlmsg_put_extra_header(expected, 5);
	mnl_attr_put_u8(expected, 1, 0x12);
	nest = mnl_attr_nest_start(expected, 2);
	mnl_attr_put_u16(expected, 3, 0x1234);
	mnl_attr_put_strz(expected, 4, "eth0");
	mnl_attr_nest_end(expected, nest);
	mnl_attr_put_u32(expected, 5, 0x12345678);
	mnl_attr_put(expected, 6, 3, "abc");
	assert_memory_equal(ours.bytes, theirs.bytes, expected->nlmsg_len);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_netlink_ack_completes_only_matching_request),
		cmocka_unit_test(test_netlink_error_is_returned_with_reason),
		cmocka_unit_test(test_netlink_error_includes_extended_ack_message),
		cmocka_unit_test(test_malformed_extended_ack_falls_back_to_errno),
		cmocka_unit_test(test_eperm_is_reported_as_permission_error),
		cmocka_unit_test(test_rejects_netlink_error_code_out_of_range),
		cmocka_unit_test(test_reads_netlink_dump_until_done),
		cmocka_unit_test(test_error_code_in_nlmsg_done_fails_netlink_dump),
		cmocka_unit_test(test_detects_interrupted_netlink_dump),
		cmocka_unit_test(test_callback_error_aborts_netlink_dump),
		cmocka_unit_test(test_ignores_netlink_messages_of_another_request),
		cmocka_unit_test(test_survives_netlink_replies_truncated_at_any_length),
		cmocka_unit_test(test_rejects_invalid_netlink_message_lengths),
		cmocka_unit_test(test_parses_and_validates_netlink_attributes),
		cmocka_unit_test(test_netlink_string_attributes_are_always_terminated),
		cmocka_unit_test(test_netlink_request_is_encoded_as_by_libmnl),
		cmocka_unit_test(test_unanswered_netlink_request_times_out),
		cmocka_unit_test(test_queued_netlink_reply_is_read_after_deadline),
		cmocka_unit_test(test_unknown_netlink_protocol_is_an_installation_error),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
