// SPDX-License-Identifier: BSD-3-Clause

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

#include "base/attr.h"
#include "rsync/state/conflict_backup.h"
#include "rsync/state/guard.h"
#include "scratch.h"

#define SET "www/.quorate/conflicts/20200101-000000-1"

/* Creates a directory with one conflict and its backup. Returns its path, which the caller frees. */
static char *make_conflict(struct scratch *scratch)
{
	char *www = strdup(scratch_path(scratch, "www"));

	assert_int_equal(mkdir(www, 0755), 0);
	assert_int_equal(mkdir(scratch_path(scratch, "state"), 0700), 0);
	assert_int_equal(setenv("QUORATE_STATEDIR", scratch_path(scratch, "state"), 1), 0);
	assert_int_equal(guard_create_private_dirs(www, NULL), 0);
	assert_false(conflict_backup_update(www, 0).in_use);
	assert_int_equal(access(scratch_path(scratch, "state/conflict-backup-v1"), F_OK), -1);
	assert_int_equal(mkdir(scratch_path(scratch, SET), 0700), 0);
	scratch_write(scratch, SET "/order", "1");
	assert_true(conflict_backup_update(www, 0).in_use);
	return www;
}

static struct conflict_backup_result replace_private_dir(struct scratch *scratch, const char *www)
{
	AUTO_FREE char *aside = strdup(scratch_path(scratch, "aside"));

	assert_int_equal(rename(scratch_path(scratch, "www/.quorate"), aside), 0);
	assert_int_equal(conflict_backup_update(www, 0).error, 0);
	assert_int_equal(guard_create_private_dirs(www, NULL), 0);
	return conflict_backup_update(www, 0);
}

static void test_resolved_conflict_does_not_return(void **state)
{
	struct scratch *scratch = *state;
	AUTO_FREE char *www = make_conflict(scratch);

	assert_int_equal(unlink(scratch_path(scratch, SET "/order")), 0);
	assert_false(conflict_backup_update(www, 0).in_use);
	assert_int_equal(access(scratch_path(scratch, "state/conflict-backup-v1"), F_OK), -1);
	assert_int_equal(access(scratch_path(scratch, "state"), F_OK), 0);
	assert_int_equal(replace_private_dir(scratch, www).recovered, 0);
	assert_int_equal(access(scratch_path(scratch, SET), F_OK), -1);
}

static void test_update_during_removal_of_private_dir_loses_nothing(void **state)
{
	struct scratch *scratch = *state;
	AUTO_FREE char *www = make_conflict(scratch);

	assert_int_equal(unlink(scratch_path(scratch, SET "/order")), 0);
	assert_true(conflict_backup_update(www, CONFLICT_BACKUP_GRACE_S).in_use);
	assert_int_equal(access(scratch_path(scratch, SET "/order"), F_OK), -1);
	assert_int_equal(replace_private_dir(scratch, www).recovered, 1);
	assert_int_equal(access(scratch_path(scratch, SET "/order"), F_OK), 0);
	assert_int_equal(conflict_backup_update(www, 0).recovered, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_resolved_conflict_does_not_return,
						scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(
			test_update_during_removal_of_private_dir_loses_nothing, scratch_setup,
			scratch_teardown),
	};

	return cmocka_run_group_tests_name("rsync-conflict-backup", tests, NULL, NULL);
}
