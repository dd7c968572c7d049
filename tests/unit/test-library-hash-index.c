// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/hash.h"

#define MANY 1000

/* Returns the number of candidates for that hash, which must include the wanted one. */
static size_t named(const struct hash_index *lookup, uint64_t hash, size_t wanted, size_t count)
{
	size_t steps = 0;
	int seen = 0;

	for (size_t i = hash_index_first(lookup, hash); i < count; i = hash_index_next(lookup, i)) {
		seen += i == wanted;
		steps++;
	}
	assert_int_equal(seen, wanted < count);
	return steps;
}

static void test_small_hash_index_scans_without_allocating(void **state)
{
	AUTO_HASH_INDEX struct hash_index lookup = HASH_INDEX_INIT;

	hash_index_allocate(&lookup, HASH_INDEX_THRESHOLD - 1);
	hash_index_add(&lookup, 7, 3);
	hash_index_remove(&lookup, 7, 3);
	assert_int_equal(named(&lookup, 7, 3, 5), 5);
	assert_int_equal(named(&lookup, 7, SIZE_MAX, 0), 0);
	assert_int_equal(lookup.capacity, 0);
}

static void test_large_hash_index_needs_few_probes(void **state)
{
	AUTO_HASH_INDEX struct hash_index lookup = HASH_INDEX_INIT;
	size_t steps = 0;

	hash_index_allocate(&lookup, MANY);
	for (size_t i = MANY; i-- > 0;)
		hash_index_add(&lookup, i * 0x9e3779b97f4a7c15ULL, i);
	for (size_t i = 0; i < MANY; i++)
		steps += named(&lookup, i * 0x9e3779b97f4a7c15ULL, i, MANY);
	assert_in_range(steps, MANY, 3 * MANY);
	hash_index_allocate(&lookup, MANY);
	assert_int_equal(named(&lookup, 0, SIZE_MAX, MANY), 0);
}

static void test_hash_index_removal_keeps_order_of_colliding_items(void **state)
{
	AUTO_HASH_INDEX struct hash_index lookup = HASH_INDEX_INIT;

	hash_index_allocate(&lookup, MANY);
	for (size_t i = 4; i-- > 0;)
		hash_index_add(&lookup, 5, i);
	for (size_t i = 0; i < 4; i++)
		assert_int_equal(i ? hash_index_next(&lookup, i - 1) : hash_index_first(&lookup, 5),
				 i);
	assert_int_equal(hash_index_next(&lookup, 3), SIZE_MAX);
	hash_index_remove(&lookup, 5, 2);
	hash_index_remove(&lookup, 5, 2);
	assert_int_equal(hash_index_next(&lookup, 1), 3);
	hash_index_remove(&lookup, 5, 0);
	assert_int_equal(hash_index_first(&lookup, 5), 1);
	hash_index_add(&lookup, 5, 2);
	assert_int_equal(named(&lookup, 5, 2, MANY), 3);
}

/* Positions shift as in an array from which an item is removed. */
static void test_hash_index_shifts_positions_after_array_item_removal(void **state)
{
	AUTO_HASH_INDEX struct hash_index lookup = HASH_INDEX_INIT;

	hash_index_allocate(&lookup, MANY);
	for (size_t i = 0; i < MANY; i++)
		hash_index_add(&lookup, i, i);
	hash_index_remove_and_shift(&lookup, 10, 10);
	for (size_t i = 0; i < MANY; i++)
		(void)named(&lookup, i, i == 10 ? SIZE_MAX : i - (i > 10), MANY);
	hash_index_add(&lookup, 10, MANY - 1);
	(void)named(&lookup, 10, MANY - 1, MANY);
	hash_index_remove_and_shift(&lookup, 0, 0);
	(void)named(&lookup, 1, 0, MANY);
	(void)named(&lookup, 10, MANY - 2, MANY);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_small_hash_index_scans_without_allocating),
		cmocka_unit_test(test_large_hash_index_needs_few_probes),
		cmocka_unit_test(test_hash_index_removal_keeps_order_of_colliding_items),
		cmocka_unit_test(test_hash_index_shifts_positions_after_array_item_removal),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
