// SPDX-License-Identifier: BSD-3-Clause
/* The decision of quorate-readyd: its invariants for every combination of inputs, and its timing in sequences. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "readyd/decision.h"

#define START_MS 1000000
#define LONG_MS 3600000

/* Takes the next digit of a number in a mixed base. */
static unsigned int digit(unsigned long *number, unsigned int base)
{
	const unsigned int value = *number % base;

	*number /= base;
	return value;
}

/* Returns false when the number is beyond the last combination. */
static bool nth_situation(unsigned long n, struct situation *s, struct other_node *other)
{
	static const enum readiness_level levels[] = {READINESS_READY, READINESS_IMPAIRED,
						      READINESS_UNABLE};
	const unsigned int path = digit(&n, 3); /* forwards, in doubt, faulty */
	const unsigned int failure = digit(&n, 4);

	*s = (struct situation){
		.now_ms = START_MS, .turn_ms = 600000, .others = other, .other_count = 1};
	s->is_managed = digit(&n, 2);
	s->is_serving = digit(&n, 2);
	s->speaks_for_group = digit(&n, 2);
	s->level = levels[digit(&n, 3)];
	s->has_doubted_path = path > 0;
	s->is_ready = s->level == READINESS_READY && path < 2;
	s->can_start = digit(&n, 2) && s->level != READINESS_UNABLE;
	s->failures.has_failed = failure > 0;
	s->failures.is_excluded = failure > 1;
	s->failures.has_given_way = failure > 2;
	s->is_leaving = digit(&n, 2);
	s->is_idle = !s->is_serving;
	s->cleanup_effect = digit(&n, 3);
	s->failures.is_hard_error = digit(&n, 2);
	s->failures.order = s->failures.has_failed ? 2 : 0;
	s->failures.other_order = digit(&n, 2) ? 3 : 0;
	s->is_stranded = digit(&n, 2);
	*other = (struct other_node){.comparison = OTHER_NOT_BETTER};
	other->comparison = digit(&n, 3);
	other->placement = digit(&n, 3);
	other->is_ready = digit(&n, 2);
	other->has_failed = other->is_excluded = digit(&n, 2);
	other->silent_since_ms = digit(&n, 2) ? START_MS : 0;
	return !n;
}

/* Decides as the daemon does while nothing changes. Returns the first step other than a question. */
static struct decision run_until_step(struct situation *s, struct history *history,
				      long long limit_ms)
{
	const long long end_ms = s->now_ms + limit_ms;

	for (;;) {
		const struct decision d = readiness_decide(s, history);

		*history = d.history;
		assert_true(d.wait_ms > 0);
		if (d.step > STEP_ASK)
			return d;
		if (d.step != STEP_ASK && s->now_ms + d.wait_ms > end_ms) {
			s->now_ms = end_ms;
			return d;
		}
		s->now_ms += d.step == STEP_ASK ? 1 : d.wait_ms;
	}
}

static bool may_give_way(const struct situation *s)
{
	const struct other_node *other = s->others;
	const bool is_minor = s->level == READINESS_IMPAIRED && !s->has_doubted_path;

	return s->is_serving && s->speaks_for_group && !s->failures.is_excluded &&
	       other->comparison == OTHER_IS_BETTER && other->placement == PLACEMENT_POSSIBLE &&
	       !(other->is_excluded && is_minor);
}

/* Nothing has shown a cause, so only the failure of giving way can end. It does so within the longest wait of a run. */
static bool may_readmit(const struct situation *s)
{
	return s->is_ready && s->failures.has_given_way &&
	       (s->is_stranded || s->cleanup_effect == CLEANUP_IS_SAFE ||
		(s->cleanup_effect == CLEANUP_DISTURBS && s->is_idle));
}

static void check_safety(const struct situation *s, enum step step)
{
	assert_true((s->is_managed && !s->is_leaving) || step == STEP_NONE);
	assert_true(step != STEP_GIVE_WAY || may_give_way(s));
	assert_true(step != STEP_READMIT || may_readmit(s));
	assert_true(step != STEP_RETRY || (s->is_stranded && s->can_start));
	assert_true(step != STEP_RETRY_OTHER ||
		    (s->is_stranded && s->others->silent_since_ms && s->others->has_failed));
}

static void check_progress(const struct situation *s, enum step step)
{
	if (s->is_managed && !s->is_leaving &&
	    (may_give_way(s) || may_readmit(s) ||
	     (s->failures.has_failed && s->is_stranded && s->can_start)))
		assert_true(step > STEP_ASK);
}

static void test_invariants_hold_in_every_situation(void **state)
{
	unsigned long counts[STEP_RETRY_OTHER + 1] = {0};
	struct other_node other;
	struct situation s;

	for (unsigned long n = 0; nth_situation(n, &s, &other); n++) {
		struct history history = {.level = READINESS_READY};
		const enum step step = run_until_step(&s, &history, 20000).step;

		check_safety(&s, step == STEP_ASK ? STEP_NONE : step);
		check_progress(&s, step);
		counts[step]++;
	}
	for (enum step step = STEP_GIVE_WAY; step <= STEP_RETRY_OTHER; step++)
		assert_true(counts[step] > 0 || step == STEP_RESTART);
}

static void test_a_start_is_refused_only_for_a_better_node(void **state)
{
	const struct history none = {.level = READINESS_READY},
			     retry = {.last_resort_ms = START_MS};
	struct other_node other;
	struct situation s;

	for (unsigned long n = 0; nth_situation(n, &s, &other); n++) {
		const bool is_unable = s.level == READINESS_UNABLE;
		const bool other_is_preferable = is_unable ? other.comparison != OTHER_NOT_BETTER :
							     other.is_ready && !other.is_excluded;
		enum admission admission;

		s.may_refuse_start = false;
		assert_int_equal(readiness_decide_admission(&s, &none), ADMISSION_GRANTED);
		s.may_refuse_start = true;
		admission = readiness_decide_admission(&s, &none);
		assert_int_equal(admission == ADMISSION_REFUSED,
				 s.is_managed && !s.is_ready && other_is_preferable &&
					 other.placement == PLACEMENT_POSSIBLE);
		assert_int_equal(readiness_decide_admission(&s, &retry),
				 is_unable ? admission : ADMISSION_GRANTED);
	}
}

static const struct other_node better_node = {
	.comparison = OTHER_IS_BETTER, .placement = PLACEMENT_POSSIBLE, .is_ready = true};

static struct situation serving(enum readiness_level level, const struct other_node *other)
{
	return (struct situation){.now_ms = START_MS,
				  .is_managed = true,
				  .is_serving = true,
				  .speaks_for_group = true,
				  .level = level,
				  .can_start = level != READINESS_UNABLE,
				  .turn_ms = 600000,
				  .others = other,
				  .other_count = 1};
}

/* Returns the time until that step, which must be the next one. */
static long long time_until(enum step step, struct situation *s, struct history *history)
{
	const long long start_ms = s->now_ms;

	assert_int_equal(run_until_step(s, history, LONG_MS).step, step);
	return s->now_ms - start_ms;
}

static void expect_no_step(struct situation *s, struct history *history, long long duration_ms)
{
	assert_in_range(run_until_step(s, history, duration_ms).step, STEP_NONE, STEP_ASK);
}

static long long time_to_give_way(struct situation s)
{
	struct history history = {.level = READINESS_READY};

	return time_until(STEP_GIVE_WAY, &s, &history);
}

static void test_each_problem_has_its_tolerance(void **state)
{
	struct other_node other = better_node;
	struct situation s = serving(READINESS_UNABLE, &other);

	assert_int_equal(time_to_give_way(s), CARRIER_LOSS_TOLERANCE_MS + 1);
	s.grace_ms = 5000;
	assert_int_equal(time_to_give_way(s), 5001);
	s = serving(READINESS_READY, &other);
	s.grace_ms = 4200;
	assert_int_equal(time_to_give_way(s), 4201);
	assert_int_equal(time_to_give_way(serving(READINESS_IMPAIRED, &other)), 2501);
	assert_int_equal(time_to_give_way(serving(READINESS_READY, &other)), 1);
	other.is_ready = false;
	assert_int_equal(time_to_give_way(serving(READINESS_UNABLE, &other)), 2501);
	other.silent_since_ms = START_MS + 1000;
	assert_int_equal(time_to_give_way(serving(READINESS_UNABLE, &other)), 4001);
}

static void test_a_short_carrier_loss_during_a_shared_fault_moves_nothing(void **state)
{
	struct other_node other = better_node;
	struct situation s = serving(READINESS_READY, &other);
	struct history history = {.level = READINESS_READY};

	other.comparison = OTHER_MAY_BE_BETTER;
	expect_no_step(&s, &history, 60000);
	s.level = READINESS_UNABLE;
	other.comparison = OTHER_IS_BETTER;
	expect_no_step(&s, &history, CARRIER_LOSS_TOLERANCE_MS - 1);
}

static void test_a_node_without_failures_is_preferred(void **state)
{
	struct other_node others[] = {better_node, better_node};
	struct situation s = serving(READINESS_UNABLE, others);
	struct history history = {.level = READINESS_READY};

	others[0].is_excluded = true;
	s.other_count = 2;
	assert_int_equal(run_until_step(&s, &history, LONG_MS).other, 1);
}

static void test_a_lost_address_is_reported_when_the_network_is_back(void **state)
{
	const struct other_node no_node = {.comparison = OTHER_NOT_BETTER};
	struct situation s = serving(READINESS_UNABLE, &no_node);
	struct history history = {.level = READINESS_READY};

	s.has_lost_address = true;
	s.checked_ms = s.now_ms;
	expect_no_step(&s, &history, 4000);
	s.level = READINESS_READY;
	assert_true(readiness_decide(&s, &history).needs_check);
	expect_no_step(&s, &history, 1000);
	s.checked_ms = s.now_ms;
	assert_int_equal(time_until(STEP_RESTART, &s, &history), 0);
	expect_no_step(&s, &history, 4000);
	/* What was seen during a stall of Corosync, or in maintenance mode, must be confirmed. */
	s.is_managed = false;
	s.checked_ms = s.now_ms;
	expect_no_step(&s, &history, 4000);
	s.is_managed = true;
	s.checked_ms = s.now_ms;
	expect_no_step(&s, &history, 4000);
}

static struct situation banned(void)
{
	static const struct other_node no_node = {.comparison = OTHER_NOT_BETTER};
	struct situation s = serving(READINESS_UNABLE, &no_node);

	s.is_serving = false;
	s.is_idle = true;
	s.cleanup_effect = CLEANUP_DISTURBS;
	s.failures = (struct failure_facts){
		.has_failed = true, .has_given_way = true, .is_excluded = true};
	return s;
}

static void set_ready(struct situation *s, bool is_ready)
{
	s->is_ready = s->can_start = is_ready;
	s->level = is_ready ? READINESS_READY : READINESS_UNABLE;
}

/* Returns the hold after one more fault, which follows a quiet time. */
static long long hold_after_fault(struct situation *s, struct history *history, long long quiet_ms)
{
	s->failures = (struct failure_facts){.has_failed = false};
	expect_no_step(s, history, quiet_ms);
	set_ready(s, false);
	expect_no_step(s, history, 1000);
	s->failures = banned().failures;
	expect_no_step(s, history, 5000);
	set_ready(s, true);
	return time_until(STEP_READMIT, s, history);
}

static void test_the_hold_grows_and_is_forgotten(void **state)
{
	struct situation s = banned();
	struct history history = {.level = READINESS_READY};

	for (long long expected_ms = HOLD_MIN_MS; expected_ms < HOLD_MAX_MS; expected_ms *= 2)
		assert_int_equal(hold_after_fault(&s, &history, 1000), expected_ms);
	for (int i = 0; i < 100; i++)
		assert_int_equal(hold_after_fault(&s, &history, 1000), HOLD_MAX_MS);
	assert_int_equal(hold_after_fault(&s, &history, LONG_MS), HOLD_MIN_MS);
}

static void test_a_flapping_node_stays_away_unless_it_is_needed(void **state)
{
	struct situation s = banned();
	struct history history = {.level = READINESS_READY};

	for (int flap = 0; flap < 10; flap++) {
		set_ready(&s, false);
		expect_no_step(&s, &history, 5000);
		set_ready(&s, true);
		expect_no_step(&s, &history, 6000);
	}
	s.is_stranded = true;
	assert_int_equal(time_until(STEP_READMIT, &s, &history), 0);
}

/* Returns a node that has been ready for a second of a long hold. */
static struct situation held_back(struct history *history)
{
	struct situation s = banned();

	for (int i = 0; i < 4; i++)
		(void)hold_after_fault(&s, history, 1000);
	set_ready(&s, false);
	expect_no_step(&s, history, 1000);
	set_ready(&s, true);
	expect_no_step(&s, history, 1000);
	assert_true(readiness_decide(&s, history).needs_cleanup_effect);
	return s;
}

static void test_the_hold_ends_when_a_cleanup_is_harmless_or_needed(void **state)
{
	struct history history = {.level = READINESS_READY};
	struct situation s = held_back(&history);

	s.cleanup_effect = CLEANUP_IS_SAFE;
	assert_int_equal(time_until(STEP_READMIT, &s, &history), 0);
}

static void test_the_hold_ends_when_a_constraint_changes(void **state)
{
	struct history history = {.level = READINESS_READY};
	struct situation s = held_back(&history);

	s.constraints_hash++;
	assert_int_equal(time_until(STEP_READMIT, &s, &history), 0);
}

static void test_a_running_resource_keeps_a_failure_whose_cleanup_would_disturb(void **state)
{
	struct situation s = banned();
	struct history history = {.level = READINESS_READY};

	set_ready(&s, true);
	s.is_serving = s.had_problem = true;
	s.is_idle = false;
	s.failures = (struct failure_facts){.has_failed = true, .order = 1};
	expect_no_step(&s, &history, 0);
	s.had_problem = false;
	expect_no_step(&s, &history, LONG_MS);
	assert_false(readiness_decide(&s, &history).needs_cleanup_effect);
}

static void test_a_handover_that_failed_is_not_repeated_at_once(void **state)
{
	struct other_node other = better_node;
	struct situation s = banned();
	struct history history = {.level = READINESS_READY};

	s.level = READINESS_IMPAIRED;
	s.can_start = s.is_stranded = true;
	assert_int_equal(time_until(STEP_RETRY, &s, &history), 1000);
	s = (struct situation){.now_ms = s.now_ms,
			       .is_managed = true,
			       .is_serving = true,
			       .speaks_for_group = true,
			       .level = READINESS_IMPAIRED,
			       .others = &other,
			       .other_count = 1};
	assert_true(time_until(STEP_GIVE_WAY, &s, &history) >= HOLD_MIN_MS);
}

static struct situation failed(long long order, long long other_order)
{
	struct situation s = banned();

	set_ready(&s, true);
	s.cleanup_effect = CLEANUP_IS_SAFE;
	s.failures = (struct failure_facts){.has_failed = true,
					    .is_excluded = true,
					    .order = order,
					    .other_order = other_order};
	s.is_stranded = true;
	return s;
}

static void test_the_node_that_failed_last_retries(void **state)
{
	struct situation last = failed(2, 1), first = failed(1, 2);
	struct history of_last = {.level = READINESS_READY}, of_first = of_last;

	assert_int_equal(time_until(STEP_RETRY, &last, &of_last), 3000);
	for (; first.now_ms < START_MS + first.turn_ms - 5000; first.failures.other_order++)
		expect_no_step(&first, &of_first, 4000);
	assert_true(time_until(STEP_RETRY, &first, &of_first) <= 5000);
}

static void test_a_node_with_an_old_failure_gets_a_turn(void **state)
{
	struct situation s = failed(1, 0);
	struct history history = {.level = READINESS_READY};

	s.is_stranded = false;
	expect_no_step(&s, &history, 120000);
	s.is_stranded = true;
	s.failures.other_order = 2;
	assert_int_equal(time_until(STEP_RETRY, &s, &history), 1000);
}

static void test_a_hard_error_is_retried_once_and_then_rarely(void **state)
{
	struct situation s = failed(2, 1);
	struct history history = {.level = READINESS_READY};

	s.failures.is_hard_error = true;
	s.parameters_hash = 1;
	assert_int_equal(time_until(STEP_RETRY, &s, &history), 3000);
	s.failures.order++;
	assert_int_equal(time_until(STEP_RETRY, &s, &history), 600000);
	s.failures.order++;
	expect_no_step(&s, &history, 60000);
	s.parameters_hash++;
	assert_int_equal(time_until(STEP_READMIT, &s, &history), 0);
}

static void test_a_changed_parameter_does_not_excuse_a_later_failure(void **state)
{
	struct situation s = failed(1, 0);
	const struct failure_facts failures = s.failures;
	struct history history = {.level = READINESS_READY};

	s.is_stranded = false;
	s.failures = (struct failure_facts){.has_failed = false};
	for (int i = 0; i < 2; i++) {
		s.parameters_hash++;
		expect_no_step(&s, &history, 1000);
	}
	s.failures = failures;
	expect_no_step(&s, &history, 60000);
	s.parameters_hash++;
	assert_int_equal(time_until(STEP_READMIT, &s, &history), 0);
}

static void test_a_problem_between_two_decisions_explains_one_failure(void **state)
{
	struct situation s = failed(1, 0);
	struct history history = {.level = READINESS_READY};

	s.is_stranded = false;
	expect_no_step(&s, &history, 60000);
	s.had_problem = true;
	assert_int_equal(time_until(STEP_READMIT, &s, &history), 0);
	s.had_problem = false;
	s.failures.order++;
	expect_no_step(&s, &history, 60000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_invariants_hold_in_every_situation),
		cmocka_unit_test(test_a_start_is_refused_only_for_a_better_node),
		cmocka_unit_test(test_each_problem_has_its_tolerance),
		cmocka_unit_test(test_a_short_carrier_loss_during_a_shared_fault_moves_nothing),
		cmocka_unit_test(test_a_node_without_failures_is_preferred),
		cmocka_unit_test(test_a_lost_address_is_reported_when_the_network_is_back),
		cmocka_unit_test(test_the_hold_grows_and_is_forgotten),
		cmocka_unit_test(test_a_flapping_node_stays_away_unless_it_is_needed),
		cmocka_unit_test(test_the_hold_ends_when_a_cleanup_is_harmless_or_needed),
		cmocka_unit_test(test_the_hold_ends_when_a_constraint_changes),
		cmocka_unit_test(
			test_a_running_resource_keeps_a_failure_whose_cleanup_would_disturb),
		cmocka_unit_test(test_a_handover_that_failed_is_not_repeated_at_once),
		cmocka_unit_test(test_the_node_that_failed_last_retries),
		cmocka_unit_test(test_a_node_with_an_old_failure_gets_a_turn),
		cmocka_unit_test(test_a_hard_error_is_retried_once_and_then_rarely),
		cmocka_unit_test(test_a_changed_parameter_does_not_excuse_a_later_failure),
		cmocka_unit_test(test_a_problem_between_two_decisions_explains_one_failure),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
