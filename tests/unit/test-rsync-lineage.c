// SPDX-License-Identifier: BSD-3-Clause
/*
 * Histories of copies, and the receipts that are stamped with their positions.
 */

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/hash.h"
#include "rsync/state/entry.h"
#include "rsync/state/lineage.h"
#include "rsync/state/receipts.h"
#include "scratch.h"

static struct lineage parse(const char *text)
{
	struct lineage lineage;

	assert_int_equal(lineage_parse(text, strlen(text), &lineage), 0);
	return lineage;
}

static void test_classifies_copies_as_older_newer_or_diverged(void **state)
{
	static const struct {
		const char *a, *b;
		enum lineage_relation relation;
	} rows[] = {
		{"0:0:0 1:11:5", "0:0:0 1:11:5", LINEAGE_EQUAL},
		{"0:0:0 1:11:4", "0:0:0 1:11:5", LINEAGE_ANCESTOR},
		{"0:0:0 0:0:0", "0:0:0 1:11:5", LINEAGE_ANCESTOR},
		{"0:0:0 2:22:0 1:11:5", "0:0:0 1:11:5", LINEAGE_DESCENDANT},
		/* a stale copy was promoted */
		{"0:0:0 1:11:150", "0:0:0 2:22:900 1:11:5", LINEAGE_DIVERGED},
		/* a number was used twice */
		{"0:0:0 2:22:1 1:11:5", "0:0:0 2:23:7 1:11:5", LINEAGE_DIVERGED},
		/* an earlier release reports no ID and no parent */
		{"0:0:0 2:0:3", "0:0:0 2:22:7 1:11:5", LINEAGE_ANCESTOR},
		{"0:0:0 1:0:3", "0:0:0 3:33:7 2:0:5", LINEAGE_ANCESTOR},
		{"0:0:0 2:0:6", "0:0:0 3:33:7 2:0:5", LINEAGE_DIVERGED},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct lineage a = parse(rows[i].a), b = parse(rows[i].b);

		if (lineage_compare(&a, &b) != rows[i].relation)
			fail_msg("%s and %s", rows[i].a, rows[i].b);
	}
}

static void test_rejects_malformed_generation_history(void **state)
{
	static const char *const texts[] = {"",
					    "1:1:1",
					    "1:1:1 ",
					    "1:1:1 1:1",
					    "1:1:1 1:1:1:1",
					    "1:1:1 1:4294967296:1",
					    "1:1:1 -1:1:1"};
	struct lineage lineage;

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		assert_int_equal(lineage_parse(texts[i], strlen(texts[i]), &lineage), -EBADMSG);
}

static void test_copy_older_than_retained_history_counts_as_diverged(void **state)
{
	const struct lineage first = parse("0:0:0 1:11:5");
	struct lineage later = first;

	for (uint64_t i = 0; i < LINEAGE_PARENTS_MAX; i++)
		lineage_start_generation(&later, i + 2);
	assert_int_equal(lineage_compare(&first, &later), LINEAGE_ANCESTOR);
	lineage_start_generation(&later, LINEAGE_PARENTS_MAX + 2);
	assert_int_equal(lineage_compare(&first, &later), LINEAGE_DIVERGED);
}

struct model_copy {
	struct lineage lineage;
	uint64_t events; /* one bit for each promotion and write that the copy has seen */
	bool source;
};

/* Nodes are promoted, written to and copied at random. A history must order them as their events do. */
static void test_history_comparison_tells_if_one_copy_has_all_writes_of_another(void **state)
{
	for (unsigned seed = 1; seed <= 300; seed++) {
		struct model_copy copies[4] = {{.events = 0}};
		unsigned random = seed, next = 0;

		while (next < LINEAGE_PARENTS_MAX) {
			struct model_copy *a = &copies[rand_r(&random) % 4];
			const struct model_copy *b = &copies[rand_r(&random) % 4];
			const int action = rand_r(&random) % 3;

			if (!action) {
				*a = (struct model_copy){b->lineage, b->events, false};
				continue;
			}
			if (action == 1 && a->source)
				lineage_set_sequence(&a->lineage, a->lineage.position.sequence + 1);
			else
				lineage_push_generation(
					&a->lineage, a->lineage.position.generation + 1, next + 1);
			a->source = true;
			a->events |= 1ULL << next++;
			assert_int_equal(lineage_contains(&a->lineage, &b->lineage.position),
					 !(b->events & ~a->events));
			assert_int_equal(lineage_contains(&b->lineage, &a->lineage.position),
					 !(a->events & ~b->events));
		}
	}
}

static int open_receipts(struct scratch *scratch)
{
	(void)mkdir(scratch_path(scratch, ".quorate"), 0700);
	return receipts_open(scratch->directory, true);
}

static void test_received_file_stays_recorded_across_promotions(void **state)
{
	const struct fs_entry kept = {.path = "kept"}, dropped = {.path = "dropped"};
	AUTO_CLOSE int receipts = open_receipts(*state);
	struct lineage lineage = parse("0:0:0 1:11:5");
	struct sync_position stamp;

	receipts_set_current_position(receipts, &lineage.position);
	receipts_add(receipts, &kept);
	receipts_add(receipts, &dropped);
	receipts_begin_renewal(receipts);
	assert_true(receipts_has(receipts, &dropped));
	/* A receipt outlives any number of promotions. */
	for (uint64_t generation = 2; generation < 100; generation++) {
		lineage_start_generation(&lineage, generation);
		assert_true(receipts_get_entry_position(receipts, &kept, &stamp));
		assert_true(lineage_contains(&lineage, &stamp));
		assert_true(generation > 10 || (stamp.promotion_id == 11 && stamp.sequence == 5));
		receipts_renew(receipts, &kept, &stamp, &lineage);
	}
	receipts_drop_unrenewed(receipts);
	assert_true(receipts_has(receipts, &kept));
	assert_false(receipts_has(receipts, &dropped));
}

/* Version 1 has a header and buckets of 512 bytes. A hash in the wrong bucket is not a receipt. */
static void test_reads_received_file_records_in_version_1_format(void **state)
{
	struct scratch *scratch = *state;
	const uint64_t valid = hash_text("valid"), stale = hash_text("stale");
	uint64_t blocks[3][64] = {{0x3174706365527251ULL, 0, 7}};
	AUTO_CLOSE int old = -1, receipts = -1;
	struct stat st;

	assert_int_equal(mkdir(scratch_path(scratch, ".quorate"), 0700), 0);
	old = open(scratch_path(scratch, ".quorate/receipts"), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	assert_int_equal(fstat(old, &st), 0);
	blocks[0][1] = st.st_ino;
	blocks[1 + ((valid ^ valid >> 32) & 1)][3] = valid;
	blocks[2 - ((stale ^ stale >> 32) & 1)][4] = stale;
	assert_int_equal(write(old, blocks, sizeof(blocks)), sizeof(blocks));
	receipts = open_receipts(scratch);
	assert_true(receipts_is_new_directory(receipts, "valid"));
	assert_false(receipts_is_new_directory(receipts, "stale"));
	assert_int_equal(receipts_verified_generation(receipts), 0);
}

static long long count_write_calls(void)
{
	AUTO_BUF struct buf text = BUF_INIT;

	if (file_read("/proc/self/io", 1024, &text))
		skip(); /* the kernel lacks I/O accounting */
	return strtoll(strstr(text.data, "syscw:") + strlen("syscw:"), NULL, 10);
}

/* The conversion runs in the event loop. */
static void test_converts_version_1_in_large_blocks(void **state)
{
	enum {
		BUCKETS = 1024,
		PATHS = 20000
	};
	static uint64_t blocks[1 + BUCKETS][64] = {{0x3174706365527251ULL}};
	struct scratch *scratch = *state;
	AUTO_CLOSE int old = -1, receipts = -1;
	unsigned used[BUCKETS] = {0};
	long long writes;
	struct stat st;
	char path[16];

	for (int i = 0; i < PATHS; i++) {
		uint64_t key, bucket;

		(void)snprintf(path, sizeof(path), "%d", i);
		key = hash_text(path);
		bucket = (key ^ key >> 32) % BUCKETS;
		assert_in_range(used[bucket], 0, 63);
		blocks[1 + bucket][used[bucket]++] = key;
	}
	assert_int_equal(mkdir(scratch_path(scratch, ".quorate"), 0700), 0);
	old = open(scratch_path(scratch, ".quorate/receipts"), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	assert_int_equal(fstat(old, &st), 0);
	blocks[0][1] = st.st_ino;
	assert_int_equal(write(old, blocks, sizeof(blocks)), sizeof(blocks));
	writes = count_write_calls();
	receipts = open_receipts(scratch);
	assert_in_range(count_write_calls() - writes, 1, PATHS / 100);
	for (int i = 0; i < 2 * PATHS; i++) {
		(void)snprintf(path, sizeof(path), "%d", i);
		assert_int_equal(receipts_is_new_directory(receipts, path), i < PATHS);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_classifies_copies_as_older_newer_or_diverged),
		cmocka_unit_test(test_rejects_malformed_generation_history),
		cmocka_unit_test(test_copy_older_than_retained_history_counts_as_diverged),
		cmocka_unit_test(
			test_history_comparison_tells_if_one_copy_has_all_writes_of_another),
		cmocka_unit_test_setup_teardown(test_received_file_stays_recorded_across_promotions,
						scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(
			test_reads_received_file_records_in_version_1_format, scratch_setup,
			scratch_teardown),
		cmocka_unit_test_setup_teardown(test_converts_version_1_in_large_blocks,
						scratch_setup, scratch_teardown),
	};

	return cmocka_run_group_tests_name("rsync-lineage", tests, NULL, NULL);
}
