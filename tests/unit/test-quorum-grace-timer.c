// SPDX-License-Identifier: BSD-3-Clause
/* When unconfirmed quorum expires, on a simulated clock and with a scripted Corosync. */

#include <corosync/cmap.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "cluster/cmap_session.h"
#include "cluster/quorum_grace_timer.h"
#include "simulated-loop.h"

#define RING_MS 6000 /* token + consensus */
#define HEALTHY_LIMIT_MS (2 * RING_MS + RING_FORMATION_MARGIN_MS)
#define TICK_MS 100

static struct {
	struct quorum_grace_timer expiry;
	long long proof; /* when quorum was last confirmed */
	enum {
		COROSYNC_RESPONDS,
		COROSYNC_REFUSES,
		COROSYNC_FROZEN
	} corosync;
	int expirations;
} world;

SIMULATED_CLOCK

cs_error_t cmap_run_in_session(cs_error_t (*read)(cmap_handle_t, void *), void *data)
{
	if (world.corosync == COROSYNC_REFUSES)
		return CS_ERR_LIBRARY;
	if (read)
		*(struct ring_timing *)data = (struct ring_timing){.formation_ms = RING_MS};
	return CS_OK;
}

static void expired(void *data)
{
	world.expirations++;
}

/* Runs until this many milliseconds after the last confirmation of quorum. */
static void run_until(long long milliseconds)
{
	while (simulated_now() < world.proof + milliseconds) {
		simulated_wait(TICK_MS);
		while (world.corosync != COROSYNC_FROZEN && simulated_job())
			simulated_end_job(true);
	}
}

static void assert_expires_at(long long milliseconds)
{
	run_until(milliseconds - TICK_MS);
	assert_int_equal(world.expirations, 0);
	run_until(milliseconds);
	assert_int_equal(world.expirations, 1);
	run_until(10 * milliseconds);
	assert_int_equal(world.expirations, 1);
}

/* Quorum has been unconfirmed for one second, during which Corosync has responded. */
static int setup(void **state)
{
	simulated_reset();
	memset(&world, 0, sizeof(world));
	world.proof = simulated_now();
	quorum_grace_timer_init(&world.expiry, NULL, expired, NULL);
	quorum_grace_timer_start(&world.expiry, world.proof);
	run_until(1000);
	return 0;
}

static int teardown(void **state)
{
	quorum_grace_timer_release(&world.expiry);
	return 0;
}

static void test_unconfirmed_quorum_lasts_two_ring_formations_if_corosync_responds(void **state)
{
	assert_expires_at(HEALTHY_LIMIT_MS);
}

static void test_quorum_expires_after_token_plus_consensus_if_corosync_hangs(void **state)
{
	world.corosync = COROSYNC_FROZEN;
	assert_expires_at(RING_MS);
}

static void test_refused_corosync_connection_counts_as_no_response(void **state)
{
	world.corosync = COROSYNC_REFUSES;
	assert_expires_at(RING_MS);
}

static void test_quorum_expires_as_if_corosync_hung_if_query_thread_cannot_start(void **state)
{
	simulated_refuse_jobs(true);
	assert_expires_at(RING_MS);
}

/* The other nodes may have formed a ring meanwhile. */
static void test_late_corosync_response_does_not_delay_quorum_expiry(void **state)
{
	world.corosync = COROSYNC_FROZEN;
	run_until(RING_MS - 1000);
	world.corosync = COROSYNC_RESPONDS;
	assert_expires_at(RING_MS);
}

static void test_restarting_running_timer_does_not_delay_quorum_expiry(void **state)
{
	run_until(RING_MS);
	quorum_grace_timer_start(&world.expiry, simulated_now());
	assert_expires_at(HEALTHY_LIMIT_MS);
}

static void test_quorum_expires_one_grace_period_after_long_stall(void **state)
{
	simulated_stall(RING_MS);
	quorum_grace_timer_record_stall(&world.expiry, RING_MS);
	assert_expires_at(1000 + RING_MS + POST_STALL_GRACE_MS);
}

static void test_short_process_stall_does_not_change_quorum_expiry(void **state)
{
	simulated_stall(1000);
	quorum_grace_timer_record_stall(&world.expiry, 1000);
	assert_expires_at(HEALTHY_LIMIT_MS);
}

static void test_quorum_confirmation_resets_expiry_timer(void **state)
{
	quorum_grace_timer_record_stall(&world.expiry, RING_MS);
	quorum_grace_timer_stop(&world.expiry);
	run_until(2LL * HEALTHY_LIMIT_MS);
	world.proof = simulated_now();
	quorum_grace_timer_start(&world.expiry, world.proof);
	assert_expires_at(HEALTHY_LIMIT_MS);
}

#define TEST(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_unconfirmed_quorum_lasts_two_ring_formations_if_corosync_responds),
		TEST(test_quorum_expires_after_token_plus_consensus_if_corosync_hangs),
		TEST(test_refused_corosync_connection_counts_as_no_response),
		TEST(test_quorum_expires_as_if_corosync_hung_if_query_thread_cannot_start),
		TEST(test_late_corosync_response_does_not_delay_quorum_expiry),
		TEST(test_restarting_running_timer_does_not_delay_quorum_expiry),
		TEST(test_quorum_expires_one_grace_period_after_long_stall),
		TEST(test_short_process_stall_does_not_change_quorum_expiry),
		TEST(test_quorum_confirmation_resets_expiry_timer),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
