// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "rsync/state/history.h"

static void test_stores_and_expires_timestamps_per_path(void **state)
{
	CLEANUP(path_times_release) struct path_times times = {.slots = NULL};
	char path[32];

	assert_int_equal(path_times_get(&times, "a"), 0);
	for (int i = 1; i <= 5000; i++) {
		(void)snprintf(path, sizeof(path), "p%d", i);
		path_times_set(&times, path, i, 0);
	}
	assert_int_equal(path_times_get(&times, "p1"), 1);
	assert_int_equal(path_times_get(&times, "p5000"), 5000);
	assert_int_equal(path_times_count_since(&times, 4001), 1000);
	path_times_drop(&times, "p5000");
	assert_int_equal(path_times_get(&times, "p5000"), 0);
	assert_int_equal(path_times_count_since(&times, 0), 4999);
	/* Expired entries make room. */
	for (int i = 0; i < 2 * PATH_TIMES_ENTRIES_MAX; i++) {
		(void)snprintf(path, sizeof(path), "q%d", i);
		path_times_set(&times, path, 10000 + i, 10000 + i - 100);
	}
	assert_int_equal(path_times_get(&times, path), 10000 + 2 * PATH_TIMES_ENTRIES_MAX - 1);
	assert_true(times.slot_count <= 4 * PATH_TIMES_ENTRIES_MAX);
	/* Without expired entries the table refuses further ones. */
	for (int i = 0; i < 2 * PATH_TIMES_ENTRIES_MAX; i++) {
		(void)snprintf(path, sizeof(path), "r%d", i);
		path_times_set(&times, path, 1000000, 1000000);
	}
	assert_int_equal(path_times_get(&times, path), 0);
	assert_int_equal(path_times_get(&times, "r1"), 1000000);
}

static void test_received_path_is_reported_as_recent_until_its_entry_is_removed(void **state)
{
	struct pass_history history = {.pre_upgrade_demotion_ns = 0};

	assert_false(history_path_arrived_recently(&history, "a"));
	history_record_path_arrival(&history, "a");
	history_record_path_arrival(&history, "b");
	assert_true(history_path_arrived_recently(&history, "a"));
	assert_int_equal(history_count_recent_arrivals(&history), 2);
	path_times_drop(&history.path_arrival_times, "a");
	assert_false(history_path_arrived_recently(&history, "a"));
	assert_int_equal(history_count_recent_arrivals(&history), 1);
	history_release(&history);
}

/* The limit uses the directory's size before the deletions were held, not later additions. */
static void test_net_deletions_are_counted_from_path_count_when_deletions_were_held(void **state)
{
	struct pass_history history = {.pre_upgrade_demotion_ns = 0};

	assert_int_equal(history_track_net_deletions(&history, 100, 3), 97);
	assert_int_equal(history_track_net_deletions(&history, 190, 95), 5);
	assert_int_equal(history_track_net_deletions(&history, 190, 120), 0);
	assert_int_equal(history_track_net_deletions(&history, 190, 2000), SIZE_MAX);
	history.deletions_held_since -= DEPLOYMENT_TIMEOUT_S + 1;
	assert_int_equal(history_track_net_deletions(&history, 190, 120), SIZE_MAX);
	history.paths_when_deletions_held = 0;
	assert_int_equal(history_track_net_deletions(&history, 190, 120), 70);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_stores_and_expires_timestamps_per_path),
		cmocka_unit_test(
			test_received_path_is_reported_as_recent_until_its_entry_is_removed),
		cmocka_unit_test(
			test_net_deletions_are_counted_from_path_count_when_deletions_were_held),
	};

	return cmocka_run_group_tests_name("rsync-history", tests, NULL, NULL);
}
