// SPDX-License-Identifier: BSD-3-Clause
/*
 * How long a daemon continues without proof of quorum. The limits follow from Corosync: a new ring
 * forms token + consensus after a node is lost, or after twice that if a second node is lost.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/attr.h"
#include "cluster/ring_timing.h"

#define PROOF 100000

/* token 3000 and three nodes: 3650 + 4380 */
static const struct ring_timing usual = {.formation_ms = 8030};
static const struct ring_timing quick = {.formation_ms = 2530};
static const struct ring_timing with_device = {.formation_ms = 8030, .qdevice_sync_ms = 30000};

static const struct row {
	const char *what;
	const struct ring_timing *timing;
	struct unconfirmed_quorum doubt;
	long long now;	/* since the proof */
	long long wait; /* -1: expired */
} rows[] = {
	{"a ring forms", &usual, {.last_confirm_at_ms = PROOF}, 8030, 10030},
	{"another node dies meanwhile",
	 &usual,
	 {.last_confirm_at_ms = PROOF},
	 2 * 8030 + 500,
	 1500},
	{"no ring takes that long", &usual, {.last_confirm_at_ms = PROOF}, 18060, -1},
	{"the device votes", &with_device, {.last_confirm_at_ms = PROOF}, 18060, 30000},
	{"the device should have voted", &with_device, {.last_confirm_at_ms = PROOF}, 48060, -1},

	{"corosync was asked just now",
	 &usual,
	 {.last_confirm_at_ms = PROOF, .pending_ping_sent_at_ms = PROOF + 2000},
	 2100,
	 1907},
	{"it does not answer: others need a ring, too",
	 &usual,
	 {.last_confirm_at_ms = PROOF, .pending_ping_sent_at_ms = PROOF + 2000},
	 4100,
	 3930},
	{"they have one",
	 &usual,
	 {.last_confirm_at_ms = PROOF, .pending_ping_sent_at_ms = PROOF + 2000},
	 8030,
	 -1},
	{"with a device, too",
	 &with_device,
	 {.last_confirm_at_ms = PROOF, .pending_ping_sent_at_ms = PROOF + 2000},
	 8030,
	 -1},
	{"it stopped to answer late",
	 &usual,
	 {.last_confirm_at_ms = PROOF, .pending_ping_sent_at_ms = PROOF + 8000},
	 8030,
	 1977},
	{"and is given up then",
	 &usual,
	 {.last_confirm_at_ms = PROOF, .pending_ping_sent_at_ms = PROOF + 8000},
	 10007,
	 -1},
	{"quick rings: the answer has its time",
	 &quick,
	 {.last_confirm_at_ms = PROOF, .pending_ping_sent_at_ms = PROOF + 2000},
	 2530,
	 470},
	{"but no more",
	 &quick,
	 {.last_confirm_at_ms = PROOF, .pending_ping_sent_at_ms = PROOF + 2000},
	 3000,
	 -1},
	{"it answers again, after too long",
	 &usual,
	 {.last_confirm_at_ms = PROOF, .corosync_stalled_too_long = true},
	 8029,
	 1},
	{"which is over",
	 &usual,
	 {.last_confirm_at_ms = PROOF, .corosync_stalled_too_long = true},
	 8030,
	 -1},

	{"a machine that was paused",
	 &usual,
	 {.last_confirm_at_ms = PROOF,
	  .corosync_stalled_too_long = true,
	  .own_stall_ended_at_ms = PROOF + 60000},
	 60000,
	 1000},
	{"nothing came back",
	 &usual,
	 {.last_confirm_at_ms = PROOF,
	  .corosync_stalled_too_long = true,
	  .own_stall_ended_at_ms = PROOF + 60000},
	 61000,
	 -1},
};

static void test_computes_time_left_until_unconfirmed_quorum_times_out(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct row *row = &rows[i];
		long long wait = -2;
		const bool over = quorum_unconfirmed_too_long(row->timing, &row->doubt,
							      PROOF + row->now, &wait);

		print_message("%s\n", row->what);
		assert_int_equal(over ? -1 : wait, row->wait);
	}
}

/* The returned wait is exact: the check after it is neither too early nor needless. */
static void test_unconfirmed_quorum_times_out_after_at_most_three_waits(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		long long now = PROOF, wait = 0;
		int looks = 0;

		while (!quorum_unconfirmed_too_long(rows[i].timing, &rows[i].doubt, now, &wait)) {
			assert_true(wait > 0);
			assert_true(++looks <= 3);
			now += wait;
		}
	}
}

static void test_only_long_process_stall_may_hide_a_membership_change(void **state)
{
	assert_false(stall_may_have_changed_ring(&usual, 1500)); /* a busy machine */
	assert_true(stall_may_have_changed_ring(&usual, 5000));
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_computes_time_left_until_unconfirmed_quorum_times_out),
		cmocka_unit_test(test_unconfirmed_quorum_times_out_after_at_most_three_waits),
		cmocka_unit_test(test_only_long_process_stall_may_hide_a_membership_change),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
