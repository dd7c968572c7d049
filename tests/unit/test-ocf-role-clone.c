// SPDX-License-Identifier: BSD-3-Clause
/*
 * An agent as an instance of a promotable clone.
 */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/attr.h"
#include "fake.h"
#include "host/lockfile.h"
#include "ocf/exit.h"

FAKE_CLUSTER

static const struct fake_failure generic = {FAULT_GENERIC, -EIO};

static int clone_setup(void **state)
{
	int r = fake_setup(state);

	fake_let("CRM_meta_promoted_max", "1");
	fake_let("CRM_meta_interval", "10000");
	return r;
}

static void expect(struct fake *fake, const char *action, int code, const char *said)
{
	assert_int_equal(fake_act(fake, action), code);
	if (said)
		assert_non_null(strstr(fake->said, said));
	else
		assert_string_equal(fake->said, "");
}

static void expect_told(struct fake *fake, const char *scores)
{
	char text[256];

	assert_string_equal(fake_scores(fake, text), scores);
}

static void expect_recorded(struct fake *fake, const char *key, const char *wanted)
{
	char text[64];

	assert_string_equal(fake_recorded(fake, key, text), wanted);
}

/* Brings the instance into a test's initial role, and discards the score updates. */
static void bring(struct fake *fake, bool promoted)
{
	expect(fake, "start", OCF_SUCCESS, NULL);
	if (promoted)
		expect(fake, "promote", OCF_SUCCESS, NULL);
	(void)fake_scores(fake, (char[256]){""});
}

static void live(struct fake *fake)
{
	expect(fake, "monitor", OCF_NOT_RUNNING, "a is not here");
	expect(fake, "start", OCF_SUCCESS, NULL);
	assert_string_equal(fake->doings, "enter(a) check(a) stand_by(a) ");
	expect_recorded(fake, "role", "standby");
	expect_told(fake, "web=5 ");
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect(fake, "promote", OCF_SUCCESS, NULL);
	assert_string_equal(fake->doings, "enter(a) look(a) activate(a) ");
	expect_recorded(fake, "role", "active");
	expect_told(fake, "web=10 ");
	expect(fake, "monitor", OCF_RUNNING_PROMOTED, NULL);
	expect(fake, "promote", OCF_SUCCESS, NULL);
	assert_string_equal(fake->doings, "enter(a) look(a) ");
	expect_told(fake, "");
	expect(fake, "demote", OCF_SUCCESS, NULL);
	assert_string_equal(fake->doings, "enter(a) stand_by(a) look(a) ");
	expect_recorded(fake, "role", "standby");
	expect_told(fake, "web=5 ");
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect(fake, "demote", OCF_SUCCESS, NULL);
	expect(fake, "start", OCF_SUCCESS, NULL);
	expect_told(fake, "web=5 ");
	expect(fake, "stop", OCF_SUCCESS, NULL);
	expect_told(fake, "web=- ");
	assert_int_equal(scratch_count(fake->scratch, ".state"), 0);
	expect(fake, "stop", OCF_SUCCESS, NULL);
	expect_told(fake, "");
}

static void test_clone_lifecycle_succeeds_if_agent_can_detect_unpromoted_state(void **state)
{
	struct fake *fake = *state;

	fake->traced = true;
	live(fake);
	expect(fake, "monitor", OCF_NOT_RUNNING, "a is not here");
}

static void test_clone_lifecycle_succeeds_if_agent_cannot_detect_unpromoted_state(void **state)
{
	struct fake *fake = *state;

	fake_let("CRM_meta_interval", NULL);
	expect(fake, "monitor", OCF_NOT_RUNNING, NULL);
	fake_let("CRM_meta_interval", "0");
	expect(fake, "monitor", OCF_NOT_RUNNING, NULL);
	expect_told(fake, "");
	fake_let("CRM_meta_interval", "10000");
	live(fake);
}

static void test_monitor_maps_role_and_state_to_exit_code(void **state)
{
	static const struct {
		const char *role; /* as recorded */
		enum role_state is;
		int code;
	} cases[] = {
		{NULL, ROLE_ABSENT, OCF_NOT_RUNNING},
		{NULL, ROLE_STANDBY, OCF_SUCCESS},
		{NULL, ROLE_ACTIVE, OCF_RUNNING_PROMOTED},
		{NULL, ROLE_ACTIVE_DEGRADED, OCF_DEGRADED_PROMOTED},
		{NULL, ROLE_FAILED, OCF_ERR_GENERIC},
		{"standby", ROLE_ABSENT, OCF_SUCCESS},
		{"standby", ROLE_STANDBY, OCF_SUCCESS},
		{"standby", ROLE_ACTIVE, OCF_RUNNING_PROMOTED},
		{"standby", ROLE_ACTIVE_DEGRADED, OCF_DEGRADED_PROMOTED},
		{"standby", ROLE_FAILED, OCF_ERR_GENERIC},
		{"active", ROLE_ABSENT, OCF_NOT_RUNNING},
		{"active", ROLE_STANDBY, OCF_SUCCESS},
		{"active", ROLE_ACTIVE, OCF_RUNNING_PROMOTED},
		{"active", ROLE_ACTIVE_DEGRADED, OCF_DEGRADED_PROMOTED},
		{"active", ROLE_FAILED, OCF_FAILED_PROMOTED},
	};
	struct fake *fake = *state;
	char record[128];

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		(void)snprintf(record, sizeof(record), "param.name=a\nparam.size=1\n%s%s\n",
			       cases[i].role ? "role=" : "", cases[i].role ? cases[i].role : "");
		scratch_write(fake->scratch, "fake-web.state", record);
		fake_put(fake, "a", cases[i].is);
		assert_int_equal(fake_act(fake, "monitor"), cases[i].code);
		/* A record without a role is not kept. */
		if (!cases[i].role)
			expect_recorded(fake, "score", "");
		fake_let("CRM_meta_interval", NULL);
		assert_int_equal(fake_act(fake, "monitor"), cases[i].code);
		fake_let("CRM_meta_interval", "10000");
	}
}

/* Pacemaker would delay promoting an instance whose recurring monitor last returned nonzero. */
static void test_lagging_standby_sets_degraded_attribute(void **state)
{
	struct fake *fake = *state;

	bring(fake, false);
	fake_put(fake, "a", ROLE_STANDBY_DEGRADED);
	assert_int_equal(fake_act(fake, "monitor"), OCF_SUCCESS);
	expect_told(fake, "web-degraded=a lags ");
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect_told(fake, "");
	fake_let("CRM_meta_interval", "0");
	expect(fake, "monitor", OCF_DEGRADED, "a lags");
	fake_let("CRM_meta_interval", "10000");
	expect_told(fake, "web=5 web-degraded=a lags ");
	fake_put(fake, "a", ROLE_STANDBY);
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect_told(fake, "web-degraded=- ");
	fake_put(fake, "a", ROLE_STANDBY_DEGRADED);
	assert_int_equal(fake_act(fake, "monitor"), OCF_SUCCESS);
	expect(fake, "stop", OCF_SUCCESS, NULL);
	expect_told(fake, "web-degraded=a lags web-degraded=- web=- ");
}

static void test_warning_on_promoted_instance_sets_degraded_attribute(void **state)
{
	struct fake *fake = *state;

	bring(fake, true);
	fake_put(fake, "a", ROLE_ACTIVE_DEGRADED);
	expect(fake, "monitor", OCF_DEGRADED_PROMOTED, "a is worn");
	expect_told(fake, "web-degraded=a is worn ");
	fake->warning_only = true;
	expect(fake, "monitor", OCF_RUNNING_PROMOTED, NULL);
	expect_told(fake, "");
	fake_restart_attrd();
	expect(fake, "monitor", OCF_RUNNING_PROMOTED, "a is worn");
	expect_told(fake, "web=10 web-degraded=a is worn ");
	fake_put(fake, "a", ROLE_ACTIVE);
	expect(fake, "monitor", OCF_RUNNING_PROMOTED, NULL);
	expect_told(fake, "web-degraded=- ");
}

static void test_failed_monitor_lowers_the_score_last(void **state)
{
	struct fake *fake = *state;

	bring(fake, true);
	fake_put(fake, "a", ROLE_ACTIVE_DEGRADED);
	expect(fake, "monitor", OCF_DEGRADED_PROMOTED, "a is worn");
	expect_told(fake, "web-degraded=a is worn ");
	fake_put(fake, "a", ROLE_FAILED);
	assert_int_equal(fake_act(fake, "monitor"), OCF_FAILED_PROMOTED);
	expect_told(fake, "web-degraded=- web=5 ");
}

static void test_clears_node_attributes_set_by_an_earlier_release(void **state)
{
	static const char record[] =
		"param.name=a\nparam.size=1\nrole=standby\nscore=5\nnotice=a lags\n";
	struct fake *fake = *state;

	scratch_write(fake->scratch, "fake-web.state", record);
	expect(fake, "stop", OCF_SUCCESS, NULL);
	expect_told(fake, "web-degraded=- web=- ");
	assert_int_equal(scratch_count(fake->scratch, ".attrs"), 0);
	scratch_write(fake->scratch, "fake-web.state", record);
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect_told(fake, "web=5 web-degraded=- ");
}

static void test_monitor_repairs_broken_instance(void **state)
{
	static const char *const intervals[] = {"10000", "0"};
	struct fake *fake = *state;

	bring(fake, true);
	for (size_t i = 0; i < ARRAY_SIZE(intervals); i++) {
		fake_let("CRM_meta_interval", intervals[i]);
		fake_put(fake, "a", ROLE_FAILED);
		fake->damaged = 9;
		expect(fake, "monitor", OCF_RUNNING_PROMOTED, NULL);
		assert_string_equal(fake->doings, "enter(a) look(a) look(a) reconcile(a) look(a) ");
	}
	fake->damaged = 1; /* resolved before the monitor has the lock */
	expect(fake, "monitor", OCF_RUNNING_PROMOTED, NULL);
	assert_string_equal(fake->doings, "enter(a) look(a) look(a) ");
	fake->damaged = 9;
	fake->reconcile = generic;
	fake_let("size", "invalid"); /* the monitor uses the recorded parameters */
	expect(fake, "monitor", OCF_FAILED_PROMOTED, "reconcile of a fails");
	fake->damaged = 9;
	assert_int_equal(fake_act(fake, "stop"), OCF_SUCCESS);
	assert_null(strstr(fake->doings, "reconcile"));
}

/* The repair is skipped, but the warning is published, and deleted later. */
static void test_monitor_skips_repair_while_locked(void **state)
{
	const struct deadline soon = deadline_in(1000);
	struct fake *fake = *state;
	int lock = -1;

	bring(fake, true);
	fake_put(fake, "a", ROLE_ACTIVE_DEGRADED);
	fake->damaged = 9;
	assert_int_equal(lockfile_take(scratch_path(fake->scratch, "fake-web.lock"), &soon, &lock),
			 0);
	expect(fake, "monitor", OCF_DEGRADED_PROMOTED, "a is worn");
	assert_string_equal(fake->doings, "enter(a) look(a) ");
	(void)close(lock);
	expect(fake, "monitor", OCF_RUNNING_PROMOTED, NULL);
	expect_told(fake, "web-degraded=a is worn web-degraded=- ");
}

/* From any state, a start results in an unpromoted instance. */
static void test_clone_actions_succeed_from_every_state(void **state)
{
	struct fake *fake = *state;

	fake->traced = true;
	for (int is = ROLE_ABSENT; is <= ROLE_FAILED; is++) {
		fake_put(fake, "a", (enum role_state)is);
		expect(fake, "start", OCF_SUCCESS, NULL);
		assert_int_equal(fake_state(fake, "a"), ROLE_STANDBY);
		fake_put(fake, "a", (enum role_state)is);
		expect(fake, "promote", OCF_SUCCESS, NULL);
		assert_int_equal(fake_state(fake, "a"),
				 is == ROLE_ACTIVE_DEGRADED ? ROLE_ACTIVE_DEGRADED : ROLE_ACTIVE);
		fake_put(fake, "a", (enum role_state)is);
		expect(fake, "demote", OCF_SUCCESS, NULL);
		assert_int_equal(fake_state(fake, "a"), ROLE_STANDBY);
		fake_put(fake, "a", (enum role_state)is);
		expect(fake, "stop", OCF_SUCCESS, NULL);
		assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
	}
}

static void test_promotion_score_is_sent_only_on_change_or_probe(void **state)
{
	struct fake *fake = *state;

	bring(fake, true);
	fake_score_itself(fake);
	fake->score = 100;
	expect(fake, "monitor", OCF_RUNNING_PROMOTED, NULL);
	expect_told(fake, "web=120 ");
	expect(fake, "monitor", OCF_RUNNING_PROMOTED, NULL);
	expect_told(fake, "");
	fake_put(fake, "a", ROLE_FAILED);
	expect(fake, "monitor", OCF_FAILED_PROMOTED, "a is broken");
	expect_told(fake, "web=140 ");
	fake->score = -1000;
	expect(fake, "monitor", OCF_FAILED_PROMOTED, "a is broken");
	expect_told(fake, "web=-960 ");
	expect_recorded(fake, "score", "-960");
	/* A probe resends it, because the cluster may have lost it. */
	fake_let("CRM_meta_interval", NULL);
	expect(fake, "monitor", OCF_FAILED_PROMOTED, "a is broken");
	expect(fake, "monitor", OCF_FAILED_PROMOTED, "a is broken");
	expect_told(fake, "web=-960 web=-960 ");
}

static void test_failed_promotion_score_update_is_retried(void **state)
{
	struct fake *fake = *state;

	fake_cluster_away(true);
	expect(fake, "start", OCF_SUCCESS,
	       "WARNING: cannot update node attribute master-web: the cluster is away");
	expect_recorded(fake, "score", "");
	expect(fake, "monitor", OCF_SUCCESS, "cannot update");
	expect_told(fake, "web=5 web=5 ");
	fake_cluster_away(false);
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect_told(fake, "web=5 ");
	fake_cluster_away(true);
	expect(fake, "promote", OCF_SUCCESS, "cannot update");
	expect(fake, "demote", OCF_SUCCESS, "cannot update");
	expect(fake, "stop", OCF_SUCCESS, "cannot update");
}

/* A monitor without the lock does not overwrite the changes of a concurrent action. */
static void test_monitor_leaves_run_record_unchanged_while_resource_is_locked(void **state)
{
	struct deadline soon = deadline_in(1000);
	struct fake *fake = *state;
	int lock = -1;

	bring(fake, false);
	fake_score_itself(fake);
	fake->score = 50;
	assert_int_equal(lockfile_take(scratch_path(fake->scratch, "fake-web.lock"), &soon, &lock),
			 0);
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect_recorded(fake, "score", "5");
	(void)close(lock);
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	expect_recorded(fake, "score", "60");
	expect_told(fake, "web=60 web=60 ");
	fake->score = 70;
	fake->breaks_record = true;
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	assert_int_equal(scratch_count(fake->scratch, ".state"), 0);
}

static void test_failed_start_is_rolled_back(void **state)
{
	struct fake *fake = *state;

	fake->stand_by = generic;
	expect(fake, "start", OCF_ERR_GENERIC, "reason:stand_by of a fails\n");
	assert_string_equal(fake->doings,
			    "enter(a) check(a) stand_by(a) enter(a) halt(a) look(a) ");
	assert_int_equal(scratch_count(fake->scratch, ".state"), 0);
	expect_told(fake, "");
	expect(fake, "monitor", OCF_NOT_RUNNING, "a is not here");
}

static void test_failed_promote_returns_to_standby(void **state)
{
	struct fake *fake = *state;

	bring(fake, false);
	fake->activate = generic;
	fake->half = ROLE_FAILED;
	expect(fake, "promote", OCF_ERR_GENERIC, "reason:activate of a fails\n");
	assert_string_equal(fake->doings, "enter(a) look(a) activate(a) stand_by(a) ");
	expect_recorded(fake, "role", "standby");
	expect_told(fake, "");
	expect(fake, "monitor", OCF_SUCCESS, NULL);
	/* If the rollback fails too, the monitor reports the half-promoted instance. */
	fake->stand_by = generic;
	expect(fake, "promote", OCF_ERR_GENERIC, "reason:activate of a fails\n");
	expect(fake, "monitor", OCF_FAILED_PROMOTED, "a is broken");
	expect(fake, "stop", OCF_SUCCESS, NULL);
}

static void test_failed_demote_keeps_active_role(void **state)
{
	struct fake *fake = *state;

	bring(fake, true);
	fake->stand_by = generic;
	expect(fake, "demote", OCF_ERR_GENERIC, "reason:stand_by of a fails\n");
	expect_recorded(fake, "role", "active");
	fake->stand_by.kind = FAULT_NONE;
	fake->stays = "a";
	expect(fake, "demote", OCF_ERR_GENERIC,
	       "reason:the resource is still active after demote\n");
	fake_put(fake, "a", ROLE_FAILED);
	expect(fake, "demote", OCF_ERR_GENERIC, "reason:still active after demote: a is broken\n");
	expect_recorded(fake, "role", "active");
	expect_told(fake, "");
}

static void test_demote_succeeds_if_only_service_or_only_run_record_exists(void **state)
{
	struct fake *fake = *state;

	expect(fake, "demote", OCF_NOT_RUNNING, "a is not here");
	bring(fake, true);
	fake_put(fake, "a", ROLE_ABSENT); /* the service is gone, but its record exists */
	expect(fake, "demote", OCF_SUCCESS, NULL);
	assert_int_equal(unlink(scratch_path(fake->scratch, "fake-web.state")), 0);
	fake_put(fake, "a", ROLE_ACTIVE); /* the service is running, but its record is gone */
	expect(fake, "demote", OCF_SUCCESS, NULL);
	assert_int_equal(fake_state(fake, "a"), ROLE_ABSENT);
	expect(fake, "monitor", OCF_SUCCESS, NULL);
}

/* The stop of an orphan is not told that it was a clone, but still deletes its score. */
static void test_stop_of_an_orphan_deletes_its_score(void **state)
{
	struct fake *fake = *state;

	bring(fake, false);
	fake_let("CRM_meta_promoted_max", NULL);
	expect(fake, "stop", OCF_SUCCESS, NULL);
	expect_told(fake, "web=- ");
}

static void test_master_max_marks_clone_as_promotable(void **state)
{
	struct fake *fake = *state;

	fake_let("CRM_meta_promoted_max", NULL);
	fake_let("CRM_meta_master_max", "1");
	bring(fake, true);
	expect(fake, "monitor", OCF_RUNNING_PROMOTED, NULL);
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, clone_setup, fake_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_clone_lifecycle_succeeds_if_agent_can_detect_unpromoted_state),
		TEST(test_clone_lifecycle_succeeds_if_agent_cannot_detect_unpromoted_state),
		TEST(test_monitor_maps_role_and_state_to_exit_code),
		TEST(test_lagging_standby_sets_degraded_attribute),
		TEST(test_warning_on_promoted_instance_sets_degraded_attribute),
		TEST(test_failed_monitor_lowers_the_score_last),
		TEST(test_clears_node_attributes_set_by_an_earlier_release),
		TEST(test_monitor_repairs_broken_instance),
		TEST(test_monitor_skips_repair_while_locked),
		TEST(test_clone_actions_succeed_from_every_state),
		TEST(test_promotion_score_is_sent_only_on_change_or_probe),
		TEST(test_failed_promotion_score_update_is_retried),
		TEST(test_monitor_leaves_run_record_unchanged_while_resource_is_locked),
		TEST(test_failed_start_is_rolled_back),
		TEST(test_failed_promote_returns_to_standby),
		TEST(test_failed_demote_keeps_active_role),
		TEST(test_demote_succeeds_if_only_service_or_only_run_record_exists),
		TEST(test_stop_of_an_orphan_deletes_its_score),
		TEST(test_master_max_marks_clone_as_promotable),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
