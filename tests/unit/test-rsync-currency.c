// SPDX-License-Identifier: BSD-3-Clause
/* Tests when a copy is fit to be served. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "rsync/state/currency.h"

static const struct currency_facts alone = {
	.copy = {.has_position = true, .source_has_existed = true}};
static const struct currency_facts following = {
	.copy = {.has_position = true, .source_has_existed = true, .better_copy_reachable = true},
	.source_exists = true,
	.better_copy_known = true};

static bool is_current(enum currency previous, const struct currency_facts *facts)
{
	return currency_is_current(currency_decide(previous, facts));
}

static void source_is_current_until_its_directory_is_rejected(void **state)
{
	for (enum currency previous = 0; previous <= CURRENCY_BEHIND; previous++) {
		struct currency_facts f = alone;

		f.is_source = f.better_copy_may_report = f.copy.directory_empty = true;
		assert_int_equal(currency_decide(previous, &f), CURRENCY_CONFIRMED);
		f.copy.directory_rejected = true;
		assert_false(is_current(previous, &f));
	}
}

static void unusable_target_is_never_current(void **state)
{
	for (enum currency previous = 0; previous <= CURRENCY_BEHIND; previous++) {
		struct currency_facts rejected = following, empty = alone, filling = following;

		rejected.compared = rejected.copy.directory_rejected = true;
		empty.copy.directory_empty = true;
		filling.compared = true;
		filling.copy.has_position = false;
		assert_false(is_current(previous, &rejected));
		assert_false(is_current(previous, &empty));
		assert_false(is_current(previous, &filling));
	}
}

static void accepted_copy_is_current_while_it_may_be_promoted(void **state)
{
	for (enum currency previous = 0; previous <= CURRENCY_BEHIND; previous++) {
		struct currency_facts outdated = alone, larger = following;

		outdated.copy.missed_change = outdated.better_copy_may_report = true;
		outdated.copy.acceptance = ACCEPTED_AS_LAST_RESORT;
		assert_true(is_current(previous, &outdated));
		outdated.copy.better_copy_reachable = outdated.better_copy_known = true;
		assert_false(is_current(CURRENCY_PRESUMED, &outdated));
		larger.copy.has_position = false;
		larger.copy.acceptance = ACCEPTED_OVER_SOURCE;
		assert_true(is_current(previous, &larger));
	}
}

static void returning_target_must_catch_up(void **state)
{
	struct currency_facts f = following;

	assert_false(is_current(CURRENCY_UNPROVEN, &f));
	f.compared = f.awaits_hooks = true;
	assert_false(is_current(CURRENCY_UNPROVEN, &f));
	f.awaits_hooks = false;
	f.backlog_s = CURRENCY_CAUGHT_UP_S;
	assert_false(is_current(CURRENCY_UNPROVEN, &f));
	assert_false(is_current(CURRENCY_BEHIND, &f));
	f.backlog_s--;
	f.lacks_change = true; /* as under continuous writes */
	assert_int_equal(currency_decide(CURRENCY_UNPROVEN, &f), CURRENCY_CONFIRMED);
	assert_int_equal(currency_decide(CURRENCY_BEHIND, &f), CURRENCY_CONFIRMED);
}

static void only_lasting_lag_or_failure_ends_currency(void **state)
{
	struct currency_facts f = following;

	f.lacks_change = f.replication_fails = f.copy.missed_change = true;
	f.backlog_s = CURRENCY_BACKLOG_MAX_S - 1;
	assert_true(is_current(CURRENCY_CONFIRMED, &f));
	f.backlog_s++;
	f.replication_fails = false;
	assert_int_equal(currency_decide(CURRENCY_CONFIRMED, &f), CURRENCY_BEHIND);
	f.lacks_change = false; /* a slow comparison after a switchover */
	assert_true(is_current(CURRENCY_CONFIRMED, &f));
	f.replication_fails = true;
	assert_int_equal(currency_decide(CURRENCY_CONFIRMED, &f), CURRENCY_BEHIND);
	f.source_is_refilling = true;
	assert_true(is_current(CURRENCY_CONFIRMED, &f));
}

static void loss_of_the_source_changes_nothing(void **state)
{
	struct currency_facts f = alone;

	assert_false(is_current(CURRENCY_BEHIND, &f));
	f.better_copy_known = f.better_copy_may_report = true;
	assert_true(is_current(CURRENCY_CONFIRMED, &f));
}

static void only_a_best_copy_is_current_after_a_start(void **state)
{
	struct currency_facts f = alone;

	assert_int_equal(currency_decide(CURRENCY_UNPROVEN, &f), CURRENCY_PRESUMED);
	f.better_copy_may_report = true;
	assert_false(is_current(CURRENCY_UNPROVEN, &f));
	assert_true(is_current(CURRENCY_PRESUMED, &f));
	f.better_copy_known = true;
	assert_false(is_current(CURRENCY_PRESUMED, &f));
	f = alone;
	f.copy.missed_change = true;
	assert_false(is_current(CURRENCY_PRESUMED, &f));
	f = alone;
	f.copy.has_position = false;
	assert_false(is_current(CURRENCY_UNPROVEN, &f));
	f.copy.source_has_existed = false; /* pre-existing content */
	assert_true(is_current(CURRENCY_UNPROVEN, &f));
}

static void presumption_survives_a_source_that_has_nothing_newer(void **state)
{
	struct currency_facts f = following;

	assert_int_equal(currency_decide(CURRENCY_PRESUMED, &f), CURRENCY_CONFIRMED);
	f.copy.missed_change = true;
	assert_false(is_current(CURRENCY_PRESUMED, &f));
}

static void copy_that_replaces_the_source_is_current(void **state)
{
	struct currency_facts f = following;

	f.outranks_source = true;
	f.better_copy_known = false;
	assert_true(is_current(CURRENCY_UNPROVEN, &f));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(source_is_current_until_its_directory_is_rejected),
		cmocka_unit_test(unusable_target_is_never_current),
		cmocka_unit_test(accepted_copy_is_current_while_it_may_be_promoted),
		cmocka_unit_test(returning_target_must_catch_up),
		cmocka_unit_test(only_lasting_lag_or_failure_ends_currency),
		cmocka_unit_test(loss_of_the_source_changes_nothing),
		cmocka_unit_test(only_a_best_copy_is_current_after_a_start),
		cmocka_unit_test(presumption_survives_a_source_that_has_nothing_newer),
		cmocka_unit_test(copy_that_replaces_the_source_is_current),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
