// SPDX-License-Identifier: BSD-3-Clause
/*
 * The list parameters of ocf:quorate:notify, and the state and priority that follow from them.
 */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "notify/health.h"

static void expect(const char *entry, bool passing, bool fault, int priority)
{
	struct notify_health health = {.priority = 100};
	struct track_script_entry tracker;

	assert_int_equal(notify_next_track_entry(&entry, &tracker), 1);
	notify_health_add_result(&health, &tracker, passing);
	assert_int_equal(health.in_fault_state, fault);
	assert_int_equal(notify_clamped_priority(&health), priority);
}

static void test_track_script_weights_adjust_vrrp_priority(void **state)
{
	expect("a", true, false, 100);
	expect("a", false, true, 100);
	expect("a:0:reverse", true, true, 100);
	expect("a:0:reverse", false, false, 100);
	expect("a:20", true, false, 120);
	expect("a:20", false, false, 100);
	expect("a:-20", true, false, 100);
	expect("a:-20", false, false, 80);
	expect("a:20:reverse", true, false, 80);
	expect("a:-20:reverse", false, false, 120);
	expect("a:-200", false, false, 1);
	expect("a:200", true, false, 254);
}

static void test_parses_per_node_priorities_and_node_lists(void **state)
{
	assert_int_equal(notify_base_priority("n1=150 n10=90", "n10"), 90);
	assert_int_equal(notify_base_priority("n1=150", "n2"), 100);
	assert_int_equal(notify_base_priority(" 7 ", "n2"), 7);
	assert_int_equal(notify_base_priority("n1=256", "n2"), -EINVAL);
	assert_true(notify_runs_on_node(NULL, "n1"));
	assert_true(notify_runs_on_node("n2, n1", "n1"));
	assert_false(notify_runs_on_node("n10", "n1"));
}

/* Any printed entry is read back unchanged, and rejected exactly if its weight is out of range. */
static void test_parses_track_entries_and_rejects_weights_out_of_range(void **state)
{
	unsigned seed = 1;

	for (int i = 0; i < 2000; i++) {
		const int weight = rand_r(&seed) % 601 - 300, reverse = rand_r(&seed) % 2;
		struct track_script_entry tracker;
		char text[64];
		const char *rest = text;

		(void)snprintf(text, sizeof(text), "%*scheck:%d%s ", rand_r(&seed) % 3, "", weight,
			       reverse ? ":reverse" : "");
		assert_int_equal(notify_next_track_entry(&rest, &tracker),
				 abs(weight) > 254 ? -EINVAL : 1);
		if (abs(weight) > 254)
			continue;
		assert_string_equal(tracker.attribute, "check");
		assert_int_equal(tracker.weight, weight);
		assert_int_equal(tracker.reverse, reverse);
		assert_int_equal(notify_next_track_entry(&rest, &tracker), 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_track_script_weights_adjust_vrrp_priority),
		cmocka_unit_test(test_parses_per_node_priorities_and_node_lists),
		cmocka_unit_test(test_parses_track_entries_and_rejects_weights_out_of_range),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
