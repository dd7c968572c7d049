// SPDX-License-Identifier: BSD-3-Clause
/* When the primary "a" stops waiting for acknowledgements, and which replicas stay in sync. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "mysql/state/sync_plan.h"

#define PAIR "epoch=7 writer=a sync=a,b acks=a,b"
#define THREE "epoch=7 writer=a sync=a,b,c acks=a,b,c"

static struct node_names nodes(const char *text)
{
	struct node_names names;

	assert_int_equal(node_names_parse(&names, text), 0);
	return names;
}

static void assert_plan(const char *before, const struct sync_set_facts *facts, const char *sync,
			bool requires_ack)
{
	const struct node_names wanted = nodes(sync);
	struct sync_plan plan;
	struct repl_state repl;

	assert_int_equal(repl_state_parse(&repl, before), 0);
	plan = sync_plan_make(&repl, facts);
	assert_true(node_names_equal(&plan.next_state.sync_set, &wanted));
	assert_int_equal(plan.requires_ack, requires_ack);
}

/* The peer may have quorum too, and would then be promoted without the later commits. */
static void test_primary_without_majority_keeps_waiting_for_acks_of_unfenced_peer(void **state)
{
	struct sync_set_facts facts = {.acks_were_already_required = true,
				       .commit_acks_stalled = true,
				       .unclean_nodes = nodes("b")};

	assert_plan(PAIR, &facts, "a,b", true);
	facts.has_majority = true;
	assert_plan(PAIR, &facts, "a", false);
}

static void test_primary_keeps_waiting_for_acks_while_fencing_is_pending(void **state)
{
	const struct sync_set_facts facts = {.acks_were_already_required = true,
					     .commit_acks_stalled = true,
					     .has_majority = true,
					     .fencing_is_pending = true};

	assert_plan(PAIR, &facts, "a,b", true);
}

static void test_primary_commits_without_acks_after_peer_has_stopped(void **state)
{
	const struct sync_set_facts facts = {.acks_were_already_required = true,
					     .nodes_unable_to_ack = nodes("b")};

	assert_plan(PAIR, &facts, "a", false);
}

/* The stopped replica may have been the only one to acknowledge a commit. */
static void test_only_caught_up_replica_stays_in_sync_set_when_other_replica_stops(void **state)
{
	struct sync_set_facts facts = {.acks_were_already_required = true,
				       .nodes_unable_to_ack = nodes("c"),
				       .acking_replicas = nodes("b")};

	assert_plan(THREE, &facts, "a", true);
	facts.caught_up_nodes = facts.acking_replicas;
	assert_plan(THREE, &facts, "a,b", true);
}

static void test_replica_joins_sync_set_only_once_commits_require_acks(void **state)
{
	static const char alone[] = "epoch=7 writer=a sync=a acks=a,b";
	struct sync_set_facts facts = {.acking_replicas = nodes("b"),
				       .caught_up_nodes = nodes("b")};

	assert_plan(alone, &facts, "a", true);
	facts.acks_were_already_required = true;
	assert_plan(alone, &facts, "a,b", true);
}

#define TEST(test) cmocka_unit_test(test)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_primary_without_majority_keeps_waiting_for_acks_of_unfenced_peer),
		TEST(test_primary_keeps_waiting_for_acks_while_fencing_is_pending),
		TEST(test_primary_commits_without_acks_after_peer_has_stopped),
		TEST(test_only_caught_up_replica_stays_in_sync_set_when_other_replica_stops),
		TEST(test_replica_joins_sync_set_only_once_commits_require_acks),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
