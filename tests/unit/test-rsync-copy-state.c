// SPDX-License-Identifier: BSD-3-Clause
/*
 * Enumerates the facts about a copy, and the pairs of nodes that they can describe. The state file and the
 * directory are real where a test follows a copy through "accept" and a reboot.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/stat.h>

#include <cmocka.h>

#include "base/fault.h"
#include "rsync/config.h"
#include "rsync/daemon/instance.h"
#include "rsync/daemon/local_copy.h"
#include "rsync/state/copy_state.h"
#include "rsync/state/guard.h"
#include "rsync/state/node_table.h"
#include "scratch.h"

#define FACT_COMBINATIONS (256 * 3)
#define OWN_FACT_COMBINATIONS 32 /* the first ones differ only in the facts that decide the state */
#define REPORT_COUNT (OWN_FACT_COMBINATIONS * 16)

static struct copy_facts facts_by_number(unsigned n)
{
	return (struct copy_facts){.directory_rejected = n & 1,
				   .directory_empty = n & 2,
				   .has_position = n & 4,
				   .source_has_existed = n & 8,
				   .missed_change = n & 16,
				   .source_reachable = n & 32,
				   .better_copy_reachable = n & (32 | 64),
				   .outnumbers_source = n & 128,
				   .acceptance = (enum copy_acceptance)(n / 256)};
}

static void test_state_depends_only_on_the_copy(void **state)
{
	for (unsigned n = 0; n < FACT_COMBINATIONS; n++) {
		const struct copy_facts f = facts_by_number(n),
					own = facts_by_number(n % OWN_FACT_COMBINATIONS);
		const enum copy_state decided = copy_state_decide(&f);

		assert_int_equal(decided, copy_state_decide(&own));
		assert_int_equal(decided == COPY_COMPLETE,
				 f.has_position && !f.directory_rejected && !f.missed_change);
		assert_int_equal(copy_state_has_position(decided),
				 f.has_position && !f.directory_rejected);
		assert_non_null(copy_state_name(decided));
	}
}

static void test_only_complete_or_accepted_content_is_promoted(void **state)
{
	for (unsigned n = 0; n < FACT_COMBINATIONS; n++) {
		const struct copy_facts f = facts_by_number(n);
		const bool lacks_content = f.has_position ? f.missed_change : f.source_has_existed;
		const bool unusable = f.directory_rejected ||
				      (f.directory_empty && !f.has_position);

		if (unusable || (lacks_content && f.acceptance == ACCEPTED_NEVER))
			assert_false(copy_may_be_promoted(&f));
		else if (lacks_content && f.acceptance == ACCEPTED_AS_LAST_RESORT)
			assert_int_equal(copy_may_be_promoted(&f), !f.better_copy_reachable);
		else
			assert_true(copy_may_be_promoted(&f));
	}
}

/* Applies "accept" as the daemon does. */
static struct copy_facts after_accept(struct copy_facts f)
{
	if (copy_decide_accept(&f) == ACCEPT_FORGET_POSITION)
		f.directory_rejected = f.has_position = f.missed_change = f.outnumbers_source =
			false;
	assert_int_not_equal(copy_decide_accept(&f), ACCEPT_FORGET_POSITION);
	if (copy_decide_accept(&f) == ACCEPT_AS_LAST_RESORT)
		f.acceptance = ACCEPTED_AS_LAST_RESORT;
	else if (copy_decide_accept(&f) == ACCEPT_OVER_SOURCE)
		f.acceptance = ACCEPTED_OVER_SOURCE;
	return f;
}

static void test_accept_displaces_no_better_copy_and_is_a_way_out_otherwise(void **state)
{
	for (unsigned n = 0; n < FACT_COMBINATIONS / 3; n++) {
		struct copy_facts before = facts_by_number(n), once, twice;

		before.source_has_existed = before.source_has_existed || before.has_position ||
					    before.better_copy_reachable;
		once = after_accept(before);
		twice = after_accept(once);
		if (copy_state_decide(&once) == COPY_COMPLETE)
			assert_int_equal(copy_state_decide(&before), COPY_COMPLETE);
		if (copy_may_be_promoted(&before))
			assert_true(copy_may_be_promoted(&twice));
		else if (before.better_copy_reachable && !before.outnumbers_source)
			assert_false(copy_may_be_promoted(&once) || copy_may_be_promoted(&twice));
		else if (!before.better_copy_reachable && !before.directory_empty)
			assert_true(copy_may_be_promoted(&once));
	}
}

/* Stores what a node reports with these facts. An earlier release sends no copy state. */
static struct copy_facts store_report(struct node_table *table, uint32_t node, unsigned n)
{
	const struct copy_facts f = facts_by_number(n % OWN_FACT_COMBINATIONS);
	const unsigned variant = n / OWN_FACT_COMBINATIONS;
	struct sync_message message = {.kind = MESSAGE_STATE};
	uint32_t *flags = &message.sender_state.flags;

	if (f.has_position) {
		message.generation = variant & 1 ? 7 : 1;
		message.sequence = variant & 2 ? 900 : 0;
		*flags |= NODE_FLAG_COPY_COMPLETE;
	} else if (!f.source_has_existed) {
		message.sequence = f.directory_empty ? 1 : 5000ULL << 32;
	}
	message.sender_state.lag_s = variant & 4 ? 60 : 0;
	*flags |= f.directory_rejected ? NODE_FLAG_DIR_CHECK_FAILED : 0;
	*flags |= variant & 8 ? 0 : (uint32_t)copy_state_decide(&f) << NODE_FLAGS_COPY_STATE_SHIFT;
	node_table_store_state(table, node, node, &message);
	return f;
}

static void check_pair(struct node_table *table, const struct copy_facts *first,
		       const struct copy_facts *second)
{
	static const struct sync_message source = {
		.kind = MESSAGE_STATE,
		.generation = 7,
		.sequence = 901,
		.sender_state = {.role = MESSAGE_ROLE_SOURCE, .flags = NODE_FLAG_COPY_COMPLETE}};

	if (!copy_state_has_position(copy_state_decide(first)) ||
	    copy_state_has_position(copy_state_decide(second)))
		return;
	assert_true(node_table_promotion_score(table, 1) > node_table_promotion_score(table, 2));
	assert_int_equal(node_table_count_better_copies(table, 1), 0);
	assert_true(node_table_source_has_existed(table, 2));
	assert_int_equal(node_table_find_better_copy(table, 2, NULL)->node, 1);
	assert_null(node_table_find_better_copy(table, 1, NULL));
	node_table_store_state(table, 3, 3, &source);
	assert_true(node_table_promotion_score(table, 1) > node_table_promotion_score(table, 2));
	assert_int_equal(node_table_find_better_copy(table, 2, NULL)->node, 3);
	node_table_remove(table, 3, 3);
}

static void test_copy_without_position_ranks_below_every_complete_one(void **state)
{
	static struct node_table table;

	for (unsigned a = 0; a < REPORT_COUNT; a++) {
		const struct copy_facts first = store_report(&table, 1, a);

		for (unsigned b = 0; b < REPORT_COUNT; b++) {
			const struct copy_facts second = store_report(&table, 2, b);

			check_pair(&table, &first, &second);
		}
	}
}

static void test_new_disk_accepted_on_earlier_release_ranks_below_complete_copy(void **state)
{
	static struct node_table table;
	struct sync_message message = {
		.kind = MESSAGE_LINEAGE,
		.lineage.position = {.generation = 1, .promotion_id = 77, .sequence = 9},
		.sender_state = {.role = MESSAGE_ROLE_SOURCE, .flags = NODE_FLAG_COPY_COMPLETE}};

	node_table_store_state(&table, 1, 1, &message);
	message.sender_state.role = MESSAGE_ROLE_TARGET;
	node_table_store_state(&table, 3, 3, &message);
	node_table_remove(&table, 1, 1);
	message.lineage.position.promotion_id = 78;
	node_table_store_state(&table, 2, 2, &message);
	assert_int_equal(node_table_entry_copy_state(node_table_find(&table, 2)), COPY_FILLING);
	assert_true(node_table_promotion_score(&table, 3) > node_table_promotion_score(&table, 2));
}

/* Returns the state that a daemon finds when it starts, without a clean shutdown of the previous one. */
static enum copy_state state_after_reboot(struct local_copy *copy)
{
	struct copy_facts facts;

	assert_int_equal(state_file_load(copy->state_path, &copy->state, NULL), 0);
	(void)local_copy_update_promotable(copy);
	facts = (struct copy_facts){.directory_rejected = copy->rejected_as_source,
				    .directory_empty = copy->directory_empty,
				    .has_position = copy->state.lineage.position.generation,
				    .source_has_existed = copy->state.highest_generation};
	return copy_state_decide(&facts);
}

static void test_new_disk_stays_incomplete_across_reboots(void **state)
{
	struct scratch *scratch = *state;
	char directory[512];
	struct rsync_config config = {.directory = directory, .require_mountpoint = true};
	struct instance instance = {.config = &config};
	struct local_copy copy = {.instance = &instance,
				  .state = {.lineage = lineage_from_legacy(3, 10),
					    .highest_generation = 3}};

	(void)snprintf(directory, sizeof(directory), "%s", scratch_path(scratch, "www"));
	(void)snprintf(copy.state_path, sizeof(copy.state_path), "%s",
		       scratch_path(scratch, "state"));
	assert_int_equal(mkdir(directory, 0755), 0);
	assert_int_equal(local_copy_checkpoint(&copy, NULL), 0);
	assert_int_equal(state_after_reboot(&copy), COPY_REJECTED);
	/* A disk that is merely not mounted keeps its position. */
	assert_int_not_equal(local_copy_forget_position(&copy, NULL), 0);
	assert_int_equal(state_after_reboot(&copy), COPY_REJECTED);
	assert_int_equal(copy.state.lineage.position.sequence, 10);
	config.require_mountpoint = false;
	assert_int_equal(local_copy_forget_position(&copy, NULL), 0);
	assert_int_equal(state_after_reboot(&copy), COPY_EMPTY);
	scratch_write(scratch, "www/first", "one of many");
	local_copy_write_state_or_log(&copy);
	assert_int_equal(state_after_reboot(&copy), COPY_FILLING);
	/* The first copy ends with the generation file, and then the state file. */
	assert_int_equal(guard_init_dir_for_generation(directory, 3, NULL), 0);
	local_copy_mark_complete(&copy, &(struct lineage){.position = {3, 0, 12}});
	local_copy_write_state_or_log(&copy);
	assert_int_equal(state_after_reboot(&copy), COPY_FILLING);
	local_copy_mark_complete(&copy, &(struct lineage){.position = {3, 0, 12}});
	copy.state.lacks_blocked_paths = true;
	assert_int_equal(local_copy_checkpoint(&copy, NULL), 0);
	assert_int_equal(state_after_reboot(&copy), COPY_COMPLETE);
	assert_true(copy.state.lacks_blocked_paths);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_state_depends_only_on_the_copy),
		cmocka_unit_test(test_only_complete_or_accepted_content_is_promoted),
		cmocka_unit_test(test_accept_displaces_no_better_copy_and_is_a_way_out_otherwise),
		cmocka_unit_test(test_copy_without_position_ranks_below_every_complete_one),
		cmocka_unit_test(
			test_new_disk_accepted_on_earlier_release_ranks_below_complete_copy),
		cmocka_unit_test_setup_teardown(test_new_disk_stays_incomplete_across_reboots,
						scratch_setup, scratch_teardown),
	};

	return cmocka_run_group_tests_name("rsync-copy-state", tests, NULL, NULL);
}
