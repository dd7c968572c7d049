// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "base/fault.h"
#include "mysql/state/election.h"
#include "mysql/state/repl_state.h"

#define VOTES_MAX 4

/* "b 0-1-5 !": node, position, and flags: ! for not frozen, ? for partial, ^ for an old epoch. */
static void vote(struct election_vote *vote, const char *text)
{
	char node[16] = "", position[64] = "", flags[8] = "";

	assert_true(sscanf(text, "%15s %63s %7s", node, position, flags) >= 2);
	*vote = (struct election_vote){.epoch = strchr(flags, '^') ? 6 : 7,
				       .position_final = !strchr(flags, '!'),
				       .may_lack_commits = strchr(flags, '?')};
	(void)snprintf(vote->node, sizeof(vote->node), "%s", node);
	assert_int_equal(gtid_parse(&vote->received_gtids, strcmp(position, "-") ? position : ""),
			 0);
}

static const char full[] = "epoch=7 writer=a sync=a,b,c acks=a,b,c";
static const char pair[] = "epoch=7 writer=a sync=a,b acks=a,b";
static const char alone[] = "epoch=7 writer=a sync=a acks=a,b";
static const char outside[] = "epoch=7 writer=a sync=a,b acks=a,b," EXTERNAL_REPLICA_NAME;
static const struct {
	const char *repl, *candidate, *votes[VOTES_MAX];
	enum election_outcome wanted;
	const char *best;
} decisions[] = {
	/* Two nodes: the survivor decides alone. */
	{pair, "b", {"b 0-1-5"}, ELECTION_WON, "b"},
	{pair, "b", {"b 0-1-5", "a 0-1-7"}, ELECTION_BEHIND, "a"},
	{pair, "b", {"b 0-1-5", "a 0-1-5"}, ELECTION_WON, "b"},
	{pair, "a", {"a 0-1-5"}, ELECTION_WON, "a"},
	{pair, "b", {"b 0-1-5 !"}, ELECTION_TOO_FEW_VOTES, NULL},
	{pair, "b", {"b 0-1-5 ^"}, ELECTION_TOO_FEW_VOTES, NULL},
	{pair, "b", {NULL}, ELECTION_TOO_FEW_VOTES, NULL},
	/* The last primary cannot decide alone if its crash recovery has truncated its log. */
	{pair, "a", {"a 0-1-5 ?"}, ELECTION_TOO_FEW_VOTES, NULL},
	{pair, "a", {"a 0-1-5 ?", "b 0-1-6"}, ELECTION_BEHIND, "b"},
	/* The primary was the only in-sync node, so no other may be elected. */
	{alone, "b", {"b 0-1-5"}, ELECTION_NOT_IN_SYNC, NULL},
	{alone, "a", {"a 0-1-5"}, ELECTION_WON, "a"},
	{alone, "a", {"a 0-1-5", "b 0-1-9"}, ELECTION_BEHIND, "b"},
	/* Three nodes: two must vote, regardless of which has applied more. */
	{full, "b", {"b 0-1-5"}, ELECTION_TOO_FEW_VOTES, NULL},
	{full, "b", {"b 0-1-5", "b 0-1-5"}, ELECTION_TOO_FEW_VOTES, NULL},
	{full, "b", {"b 0-1-5", "c 0-1-5 !"}, ELECTION_TOO_FEW_VOTES, NULL},
	{full, "b", {"b 0-1-5", "c 0-1-6"}, ELECTION_BEHIND, "c"},
	{full, "c", {"b 0-1-5", "c 0-1-6"}, ELECTION_WON, "c"},
	{full, "b", {"b 0-1-5,9-1-3", "c 0-1-5,9-1-4"}, ELECTION_BEHIND, "c"},
	{full, "b", {"b 0-1-5,9-1-4", "c 0-1-6,9-1-3"}, ELECTION_DIVERGED, NULL},
	{full, "b", {"b 0-1-5", "c 0-2-5"}, ELECTION_DIVERGED, NULL},
	{full, "b", {"b 0-1-5", "x 0-1-9"}, ELECTION_TOO_FEW_VOTES, NULL},
	{full, "b", {"b -", "c 0-1-6", "a 0-1-7"}, ELECTION_BEHIND, "a"},
	/* A client outside the cluster acknowledges, so only the last primary knows every commit. */
	{outside, "b", {"b 0-1-5"}, ELECTION_TOO_FEW_VOTES, NULL},
	{outside, "b", {"b 0-1-5", "a 0-1-7"}, ELECTION_BEHIND, "a"},
	/*
	 * c is rejoining. It is not in sync yet but may have acknowledged, so its vote is needed.
	 */
	{"epoch=7 writer=a sync=a,b acks=a,b,c", "b", {"b 0-1-5"}, ELECTION_TOO_FEW_VOTES, NULL},
	{"epoch=7 writer=a sync=a,b acks=a,b,c", "b", {"b 0-1-5", "c 0-1-6"}, ELECTION_BEHIND, "c"},
	{"epoch=7 writer=a sync=a,b acks=a,b,c",
	 "c",
	 {"b 0-1-5", "c 0-1-6"},
	 ELECTION_NOT_IN_SYNC,
	 NULL},
};

static void test_election_picks_most_advanced_voter_or_refuses(void **state)
{
	for (size_t i = 0; i < sizeof(decisions) / sizeof(decisions[0]); i++) {
		struct election_vote votes[VOTES_MAX];
		const struct election_vote *best = NULL;
		struct fault fault = FAULT_INIT;
		struct repl_state repl;
		size_t count = 0;

		print_message("row %zu\n", i);
		assert_int_equal(repl_state_parse(&repl, decisions[i].repl), 0);
		for (; count < VOTES_MAX && decisions[i].votes[count]; count++)
			vote(&votes[count], decisions[i].votes[count]);
		assert_int_equal(election_decide(&repl, decisions[i].candidate, votes, count, &best,
						 &fault),
				 decisions[i].wanted);
		assert_int_equal(fault.kind == FAULT_NONE, decisions[i].best != NULL);
		if (decisions[i].best)
			assert_string_equal(best->node, decisions[i].best);
		while (count)
			gtid_release(&votes[--count].received_gtids);
	}
}

/* Before the first promotion all nodes are equal, and none may be missing. */
static void test_first_election_needs_every_node(void **state)
{
	struct node_names nodes = {.count = 0};
	struct election_vote votes[3];
	const struct election_vote *best = NULL;
	struct fault fault = FAULT_INIT;
	struct repl_state repl;

	assert_int_equal(node_names_parse(&nodes, "a,b,c"), 0);
	repl = repl_state_select_latest(&(struct repl_state_copies){.configured_nodes = nodes});
	vote(&votes[0], "a -");
	vote(&votes[1], "b 0-1-1");
	vote(&votes[2], "c -");
	votes[0].epoch = votes[1].epoch = votes[2].epoch = 0;
	assert_int_equal(election_decide(&repl, "b", votes, 2, &best, &fault),
			 ELECTION_TOO_FEW_VOTES);
	assert_int_equal(election_decide(&repl, "a", votes, 3, &best, &fault), ELECTION_BEHIND);
	assert_string_equal(best->node, "b");
	gtid_release(&votes[1].received_gtids);
}

static void assert_repl_state(const struct repl_state *repl, const char *wanted)
{
	AUTO_BUF struct buf text = BUF_INIT;

	repl_state_print(repl, &text);
	assert_string_equal(text.data, wanted);
}

static void test_validates_changes_to_in_sync_set(void **state)
{
	struct node_names voters = {.count = 0};
	struct repl_state l;

	assert_int_equal(repl_state_parse(&l, "epoch=7 writer=a sync=a,b,c acks=a,b,c"), 0);
	assert_int_equal(node_names_parse(&voters, "b,c"), 0);
	l = repl_state_next_epoch(&l, "b", &voters);
	assert_repl_state(&l, "epoch=8 writer=b sync=b acks=b,c");
	assert_int_equal(repl_state_add_to_sync_set(&l, "b", "a"), -EPERM);
	assert_int_equal(repl_state_add_to_sync_set(&l, "c", "c"), -EPERM);
	assert_int_equal(repl_state_add_to_sync_set(&l, "b", "c"), 0);
	assert_int_equal(repl_state_add_to_sync_set(&l, "b", "c"), 0);
	assert_int_equal(repl_state_add_ack_node(&l, "b", "a"), 0);
	assert_repl_state(&l, "epoch=8 writer=b sync=b,c acks=b,c,a");
	assert_int_equal(repl_state_remove_node(&l, "b", "b"), -EPERM);
	assert_int_equal(repl_state_remove_node(&l, "a", "c"), -EPERM);
	assert_int_equal(repl_state_remove_node(&l, "b", "c"), 0);
	assert_int_equal(repl_state_remove_node(&l, "b", "nobody"), 0);
	assert_repl_state(&l, "epoch=8 writer=b sync=b acks=b,a");
}

static void test_parses_only_consistent_replication_state(void **state)
{
	static const char *const good[] = {
		"epoch=0 writer= sync=a,b acks=a,b",
		"epoch=1 writer=a sync=a acks=a",
		"epoch=9223372036854775806 writer=n1.example sync=n1.example acks=n1.example,n-2",
	};
	static const char *const bad[] = {
		"",
		"epoch=1",
		"epoch=1 writer=a sync=b acks=b",   /* the primary is not in sync */
		"epoch=1 writer=a sync=a,b acks=a", /* in sync, but may not acknowledge */
		"epoch=0 writer=a sync=a acks=a",   /* a primary in epoch 0 */
		"epoch=1 writer= sync=a acks=a",
		"epoch=1 writer=a sync=a,a acks=a",
		"epoch=1 writer=a sync=a, acks=a",
		"epoch=-1 writer=a sync=a acks=a",
		"epoch=1 writer=a sync=a acks=a more",
		"epoch=1 writer=a sync=a acks=a =b",
		"epoch=1 writer=a sync=a acks=a more=b ",
		"epoch=1 writer=a sync=a acks=a,b c",
		"epoch=1 writer=a/b sync=a/b acks=a/b",
		"epoch=1  writer=a sync=a acks=a",
	};

	for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
		struct repl_state l;

		assert_int_equal(repl_state_parse(&l, good[i]), 0);
		assert_repl_state(&l, good[i]);
	}
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		struct repl_state l = {.epoch = 42};

		print_message("%s\n", bad[i]);
		assert_int_equal(repl_state_parse(&l, bad[i]), -EINVAL);
		assert_int_equal(l.epoch, 42);
	}
}

/* The absent member may have continued alone, and the option may have been rolled back since. */
static void test_election_after_cold_start_needs_every_member(void **state)
{
	static const char *const texts[] = {"b 0-1-5", "c 0-1-5", "a 0-1-9"};
	struct repl_state_copies copies = {.known_writable_node = NULL};
	struct election_vote votes[ARRAY_SIZE(texts)];
	const struct election_vote *best = NULL;
	struct fault fault = FAULT_INIT;
	struct repl_state repl;

	assert_int_equal(repl_state_parse(&copies.cib_option, full), 0);
	repl = copies.cib_option;
	repl.revision = 3;
	repl_state_copies_add_statedir(&copies, "b", &repl);
	repl_state_copies_add_statedir(&copies, "c", &repl);
	repl = repl_state_select_latest(&copies);
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		vote(&votes[i], texts[i]);
	assert_int_equal(election_decide(&repl, "b", votes, 2, &best, &fault),
			 ELECTION_TOO_FEW_VOTES);
	assert_non_null(strstr(fault.reason, "a has not voted"));
	assert_int_equal(election_decide(&repl, "b", votes, 3, &best, &fault), ELECTION_BEHIND);
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		gtid_release(&votes[i].received_gtids);
}

/* A primary that has lost its announcement was out of the cluster, and may have been replaced. */
static void test_returning_primary_yields_to_newer_epoch_in_cib(void **state)
{
	struct repl_state_copies copies = {.known_writable_node = "a"};
	struct repl_state own;

	assert_int_equal(repl_state_parse(&own, full), 0);
	assert_int_equal(repl_state_parse(&copies.cib_option, "epoch=8 writer=b sync=b acks=b,c"),
			 0);
	own.revision = 3;
	copies.configured_nodes = own.ack_nodes;
	repl_state_copies_add_statedir(&copies, "a", &own);
	assert_int_equal(repl_state_select_latest(&copies).epoch, 8);
	repl_state_copies_add_attrd(&copies, "a", &own);
	assert_int_equal(repl_state_select_latest(&copies).epoch, 7);
}

/* "b" runs an earlier release, was promoted, and has failed. Epoch 7 is still announced. */
static void test_cib_epoch_from_old_release_is_current_only_if_a_node_stores_a_copy(void **state)
{
	struct repl_state_copies copies = {.no_local_copy = true};
	struct repl_state previous;

	assert_int_equal(repl_state_parse(&previous, full), 0);
	assert_int_equal(repl_state_parse(&copies.cib_option, "epoch=8 writer=b sync=b,c acks=b,c"),
			 0);
	previous.revision = 3;
	copies.configured_nodes = previous.ack_nodes;
	repl_state_copies_add_attrd(&copies, "a", &previous);
	assert_int_equal(repl_state_select_latest(&copies).freshness, FRESHNESS_ONLY_IN_CIB);

	/* "c" replicated from it before its own upgrade. */
	copies.datadir_copy = copies.cib_option;
	assert_int_equal(repl_state_select_latest(&copies).freshness, FRESHNESS_CURRENT);

	/* After the upgrade, only its stored copy proves that it has replicated in that epoch. */
	copies.no_local_copy = false;
	repl_state_copies_add_statedir(&copies, "c", &previous);
	assert_int_equal(repl_state_select_latest(&copies).freshness, FRESHNESS_ONLY_IN_CIB);
	repl_state_copies_add_statedir(&copies, "c", &copies.cib_option);
	assert_int_equal(repl_state_select_latest(&copies).freshness, FRESHNESS_CURRENT);
	assert_int_equal(repl_state_select_latest(&copies).epoch, 8);
}

/* 100 former primaries, of which the last one has written `last` transactions. */
static void long_position(struct gtid_set *set, int last)
{
	AUTO_BUF struct buf text = BUF_INIT;

	for (int i = 1; i <= 100; i++)
		buf_addf(&text, "%s%08d-0000-0000-0000-000000000000:1-%d", i > 1 ? "," : "", i,
			 i < 100 ? 50 : last);
	*set = GTID_SET_INIT(GTID_MYSQL);
	assert_int_equal(gtid_parse(set, text.data), 0);
}

static void test_election_enforces_minimum_position_with_long_gtid_set(void **state)
{
	struct election_vote own = {.node = "a", .epoch = 7, .position_final = true};
	AUTO_GTID struct gtid_set position = GTID_SET_INIT(GTID_MYSQL);
	AUTO_BUF struct buf text = BUF_INIT;
	const struct election_vote *best = NULL;
	struct fault fault = FAULT_INIT;
	struct repl_state repl;

	assert_int_equal(repl_state_parse(&repl, pair), 0);
	long_position(&position, 9);
	repl_state_set_promotion_min(&repl, &position);
	repl_state_print_full(&repl, &text);
	assert_int_equal(repl_state_parse_full(&repl, text.data), 0);
	for (int last = 8; last <= 10; last++) {
		long_position(&own.received_gtids, last);
		assert_int_equal(election_decide(&repl, "a", &own, 1, &best, &fault),
				 last < 9 ? ELECTION_TOO_FEW_VOTES : ELECTION_WON);
		gtid_release(&own.received_gtids);
	}
}

static void test_stored_state_needs_the_nodes_that_were_leaving(void **state)
{
	static const char stored[] =
		"epoch=5 writer=a sync=a acks=a revision=1 forced=0 floor= events=- unproven=3 leaving=b,c";
	struct repl_state_copies copies = {.known_writable_node = NULL};
	AUTO_BUF struct buf text = BUF_INIT;
	struct node_names answered;
	struct repl_state repl;

	(void)state;
	assert_int_equal(repl_state_parse_full(&copies.statedir_copy, stored), 0);
	repl = repl_state_select_latest(&copies);
	repl_state_print_full(&repl, &text);
	assert_string_equal(text.data, stored);
	assert_int_equal(node_names_parse(&answered, "a,b"), 0);
	assert_string_equal(repl_state_possibly_newer_node(&repl, &answered), "c");
	assert_int_equal(node_names_add(&answered, "c"), 0);
	assert_null(repl_state_possibly_newer_node(&repl, &answered));

	/* A node that has kept its announcement has not been fenced. */
	copies.attrd_copy = repl;
	repl = repl_state_select_latest(&copies);
	assert_null(repl_state_possibly_newer_node(&repl, &repl.sync_set));
}

static void test_unproven_promotion_is_remembered_in_later_epochs(void **state)
{
	const struct node_names voters = {.count = 0};
	AUTO_BUF struct buf text = BUF_INIT;
	struct repl_state repl, next;

	(void)state;
	assert_int_equal(
		repl_state_parse_full(
			&repl,
			"epoch=5 writer=a sync=a acks=a revision=1 forced=0 floor= events=- unproven=3 nontransactional=5"),
		0);
	next = repl_state_next_epoch(&repl, "a", &voters);
	next.conflict = CONFLICT_HELD;
	repl_state_print_full(&next, &text);
	assert_int_equal(repl_state_parse_full(&repl, text.data), 0);
	assert_int_equal(repl.conflict, CONFLICT_HELD);
	/* Epoch 0 is that of a new node. */
	for (long long epoch = 0; epoch <= repl.epoch; epoch++)
		assert_int_equal(repl_state_missed_promotion(&repl,
							     &(struct repl_state){.epoch = epoch}),
				 !epoch || epoch >= 5 ? CAUSE_NONE :
				 epoch < 3	      ? CAUSE_UNPROVEN_PRIMARY :
							CAUSE_NONTRANSACTIONAL_PRIMARY);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_election_picks_most_advanced_voter_or_refuses),
		cmocka_unit_test(test_first_election_needs_every_node),
		cmocka_unit_test(test_election_after_cold_start_needs_every_member),
		cmocka_unit_test(test_returning_primary_yields_to_newer_epoch_in_cib),
		cmocka_unit_test(
			test_cib_epoch_from_old_release_is_current_only_if_a_node_stores_a_copy),
		cmocka_unit_test(test_validates_changes_to_in_sync_set),
		cmocka_unit_test(test_parses_only_consistent_replication_state),
		cmocka_unit_test(test_election_enforces_minimum_position_with_long_gtid_set),
		cmocka_unit_test(test_stored_state_needs_the_nodes_that_were_leaving),
		cmocka_unit_test(test_unproven_promotion_is_remembered_in_later_epochs),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
