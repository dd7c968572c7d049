// SPDX-License-Identifier: BSD-3-Clause
/* Tests how a target tells fresh files from bulk work. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "rsync/state/changes.h"
#include "rsync/target/fresh_files.h"

static void add_files(struct changes *set, const char *root, unsigned directories, unsigned files)
{
	char path[64];

	for (unsigned i = 0; i < directories * files; i++) {
		(void)snprintf(path, sizeof(path), "%s/%u/%u", root, i / files, i % files);
		changes_add(set, CHANGE_FILE, path);
	}
}

static void test_upload_beside_import_is_selected(void **state)
{
	AUTO_CHANGES struct changes queued = CHANGES_INIT(0), selected = CHANGES_INIT(0);

	add_files(&queued, "uploads/2019", 12, 50);
	add_files(&queued, "uploads/2027", 1, 10);
	add_files(&queued, "releases/7", 300, 1);
	changes_add(&queued, CHANGE_FILE, "index.html");
	fresh_files_select(&queued, &selected);
	assert_int_equal(selected.count, 11);
	assert_non_null(changes_find(&selected, "uploads/2027/0/9"));
	assert_non_null(changes_find(&selected, "index.html"));
}

static void test_directory_is_selected_up_to_the_limit(void **state)
{
	AUTO_CHANGES struct changes queued = CHANGES_INIT(0), selected = CHANGES_INIT(0);

	add_files(&queued, "a/b/c", 1, FRESH_FILES_ROUND_PATHS_MAX);
	fresh_files_select(&queued, &selected);
	assert_int_equal(selected.count, FRESH_FILES_ROUND_PATHS_MAX);
	changes_clear(&selected);
	changes_add(&queued, CHANGE_FILE, "a/b/c/0/one-more");
	fresh_files_select(&queued, &selected);
	assert_int_equal(selected.count, 0);
}

/* The names repeat, so that some paths are both a file and a directory, as after a change of type. */
static void test_no_tree_exceeds_the_limit(void **state)
{
	unsigned seed = 1, selections = 0;

	for (unsigned tree = 0; tree < 200; tree++) {
		AUTO_CHANGES struct changes queued = CHANGES_INIT(0), selected = CHANGES_INIT(0);
		const int names = 2 + rand_r(&seed) % 9;

		for (int files = rand_r(&seed) % 400; files; files--) {
			char path[16] = "";
			size_t length = 0;

			for (int depth = 1 + rand_r(&seed) % 5; depth; depth--)
				length += (size_t)snprintf(path + length, sizeof(path) - length,
							   "/%d", rand_r(&seed) % names);
			changes_add(&queued, CHANGE_FILE, path + 1);
		}
		fresh_files_select(&queued, &selected);
		assert_in_range(selected.count, 0, FRESH_FILES_ROUND_PATHS_MAX);
		selections += selected.count && selected.count < queued.count;
	}
	assert_true(selections > 50);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_upload_beside_import_is_selected),
		cmocka_unit_test(test_directory_is_selected_up_to_the_limit),
		cmocka_unit_test(test_no_tree_exceeds_the_limit),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
