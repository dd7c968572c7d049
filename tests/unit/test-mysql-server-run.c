// SPDX-License-Identifier: BSD-3-Clause
/* What an unclean stop leaves proven, and when a node without proof may be elected. */

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/stat.h>

#include <cmocka.h>

#include "base/untrusted_dir.h"
#include "mysql/state/election.h"
#include "mysql/state/server_run.h"
#include "scratch.h"

#define STARTED_AT_S 1000000

static void test_durability_must_cover_the_failure(void **state)
{
	static const struct {
		enum durability recorded, configured;
		enum engine_position engine;
		bool proven_after_crash, proven_after_reboot;
	} cases[] = {
		{DURABILITY_POWER_FAILURE, DURABILITY_NONE, ENGINE_POSITION_UNKNOWN, true, true},
		{DURABILITY_POWER_FAILURE, DURABILITY_NONE, ENGINE_POSITION_DIFFERS, true, true},
		{DURABILITY_POWER_FAILURE, DURABILITY_NONE, ENGINE_POSITION_BEHIND, false, false},
		{DURABILITY_PROCESS_CRASH, DURABILITY_POWER_FAILURE, ENGINE_POSITION_UNKNOWN, true,
		 false},
		{DURABILITY_NONE, DURABILITY_POWER_FAILURE, ENGINE_POSITION_DIFFERS, false, false},
		{DURABILITY_NONE, DURABILITY_NONE, ENGINE_POSITION_EQUAL, true, true},
		{DURABILITY_UNKNOWN, DURABILITY_POWER_FAILURE, ENGINE_POSITION_UNKNOWN, true, true},
		{DURABILITY_UNKNOWN, DURABILITY_POWER_FAILURE, ENGINE_POSITION_DIFFERS, true,
		 false},
		{DURABILITY_UNKNOWN, DURABILITY_NONE, ENGINE_POSITION_UNKNOWN, false, false},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct unclean_stop stop = {.durability = cases[i].recorded,
					    .configured_durability = cases[i].configured,
					    .engine_position = cases[i].engine};

		assert_int_equal(!unclean_stop_doubt(&stop), cases[i].proven_after_crash);
		stop.rebooted = true;
		assert_int_equal(!unclean_stop_doubt(&stop), cases[i].proven_after_reboot);
		stop.rebooted = false;
		stop.has_prepared_xa_transactions = true;
		assert_int_equal(!unclean_stop_doubt(&stop),
				 cases[i].engine == ENGINE_POSITION_EQUAL);
		stop.has_empty_definition = true;
		assert_non_null(unclean_stop_doubt(&stop));
	}
}

static enum engine_position compare(const char *applied_text, const char *logged_text)
{
	AUTO_GTID struct gtid_set applied = GTID_SET_INIT(GTID_MARIADB);
	AUTO_GTID struct gtid_set logged = GTID_SET_INIT(GTID_MARIADB);

	assert_int_equal(gtid_parse(&applied, applied_text), 0);
	assert_int_equal(gtid_parse(&logged, logged_text), 0);
	return engine_position_compare(&applied, &logged, 2);
}

static void test_engine_position_is_compared_by_domain(void **state)
{
	assert_int_equal(compare("0-1-5,7-1-3", "0-1-5,7-1-3"), ENGINE_POSITION_EQUAL);
	assert_int_equal(compare("0-1-5", "0-1-6"), ENGINE_POSITION_DIFFERS);
	assert_int_equal(compare("0-1-9", "0-1-5"), ENGINE_POSITION_DIFFERS);
	assert_int_equal(compare("0-1-5", "0-2-9"), ENGINE_POSITION_DIFFERS);
	assert_int_equal(compare("0-1-5", "0-1-7"), ENGINE_POSITION_BEHIND);
	assert_int_equal(compare("0-1-5", "0-1-5,7-1-3"), ENGINE_POSITION_BEHIND);
}

static void test_truncated_record_proves_nothing(void **state)
{
	const struct scratch *scratch = *state;
	const struct server_run saved = {"12:34", "boot", 56, DURABILITY_POWER_FAILURE,
					 "a\nb",  false};
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_CLOSE int dir = -1;
	struct server_run run;

	assert_int_equal(untrusted_dir_open(scratch->directory, &dir), 0);
	assert_int_equal(server_run_load(&run, dir), -ENOENT);
	assert_int_equal(server_run_save(&saved, dir), 0);
	assert_int_equal(server_run_load(&run, dir), 0);
	assert_string_equal(run.temp_tablespace, saved.temp_tablespace);
	assert_int_equal(run.durability, DURABILITY_POWER_FAILURE);
	assert_false(run.crashed);
	assert_int_equal(untrusted_dir_read_file(dir, SERVER_RUN_FILE, 4096, &text), 0);
	for (size_t length = 0; length < text.length; length++) {
		assert_int_equal(
			untrusted_dir_replace_file(dir, SERVER_RUN_FILE, text.data, length), 0);
		assert_int_equal(server_run_load(&run, dir), 0);
		assert_true(run.crashed);
		assert_int_equal(run.durability, DURABILITY_NONE);
	}
}

static void create_file(int dir, const char *path, time_t modified)
{
	const struct timespec times[2] = {{.tv_sec = modified}, {.tv_sec = modified}};
	AUTO_CLOSE int fd = openat(dir, path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	assert_int_equal(futimens(fd, times), 0);
}

static void test_only_written_user_tables_count(void **state)
{
	static const char *const directories[] = {"app", "mysql", "sys", ".hidden"};
	static const char *const harmless[] = {"app/t.ibd",    "app/#sql-1.MAI",
					       "mysql/db.MAD", ".hidden/t.MYD",
					       "t.MYD",	       "sys/sys_config.MAD"};
	const struct scratch *scratch = *state;
	char name[TABLE_FILE_NAME_SIZE];
	AUTO_CLOSE int dir = -1;

	assert_int_equal(untrusted_dir_open(scratch->directory, &dir), 0);
	for (size_t i = 0; i < ARRAY_SIZE(directories); i++)
		assert_int_equal(mkdirat(dir, directories[i], 0700), 0);
	for (size_t i = 0; i < ARRAY_SIZE(harmless); i++)
		create_file(dir, harmless[i], STARTED_AT_S + 1);
	create_file(dir, "app/old.MYI", STARTED_AT_S - 1);
	assert_int_equal(
		find_unprotected_file(dir, NONTRANSACTIONAL_DATA, STARTED_AT_S * 1000LL, name), 0);
	assert_string_equal(name, "");
	assert_int_equal(symlinkat(".hidden", dir, "linked"), 0);
	assert_int_equal(
		find_unprotected_file(dir, NONTRANSACTIONAL_DATA, STARTED_AT_S * 1000LL, name), 0);
	assert_string_equal(name, "linked/t");
	create_file(dir, ".hidden/t.MYI", STARTED_AT_S + 1);
	create_file(dir, ".hidden/u.MAD", STARTED_AT_S + 1);
	assert_int_equal(
		find_unprotected_file(dir, NONTRANSACTIONAL_DATA, STARTED_AT_S * 1000LL, name), 0);
	assert_true(!strcmp(name, "linked/t, linked/u") || !strcmp(name, "linked/u, linked/t"));
}

static void test_only_new_and_empty_definitions_count(void **state)
{
	struct scratch *scratch = *state;
	char name[TABLE_FILE_NAME_SIZE];
	AUTO_CLOSE int dir = -1;

	assert_int_equal(untrusted_dir_open(scratch->directory, &dir), 0);
	assert_int_equal(mkdirat(dir, "app", 0700), 0);
	scratch_write(scratch, "app/t.frm", "definition");
	create_file(dir, "app/db.opt", STARTED_AT_S - 1);
	assert_int_equal(find_unprotected_file(dir, EMPTY_DEFINITION, STARTED_AT_S * 1000LL, name),
			 0);
	assert_string_equal(name, "");
	create_file(dir, "app/t.par", STARTED_AT_S + 1);
	assert_int_equal(find_unprotected_file(dir, EMPTY_DEFINITION, STARTED_AT_S * 1000LL, name),
			 0);
	assert_string_equal(name, "app/t.par");
}

/*
 * Tries every combination of complete, unproven and unfit data on three in-sync nodes. An unproven node
 * is eligible only if none is complete, and then at least one is.
 */
static void test_unproven_node_is_the_last_resort(void **state)
{
	struct repl_state repl;

	assert_int_equal(repl_state_parse(&repl, "epoch=7 writer=a sync=a,b,c acks=a,b,c,d"), 0);
	for (int combination = 0; combination < 27 * 4; combination++) {
		const char *most_advanced = repl.ack_nodes.names[combination / 27];
		struct impaired_nodes impaired = {.unfit.count = 0};
		size_t complete = 0, eligible = 0;

		for (int i = 0, rest = combination; i < 3; i++, rest /= 3)
			if (rest % 3)
				(void)node_names_add(rest % 3 == 1 ? &impaired.unproven :
								     &impaired.unfit,
						     repl.sync_set.names[i]);
			else
				complete++;
		for (size_t i = 0; i < impaired.unproven.count; i++)
			eligible += !election_better_node(&repl, impaired.unproven.names[i],
							  most_advanced, &impaired);
		if (complete)
			assert_int_equal(eligible, 0);
		else if (node_names_has(&impaired.unproven, most_advanced))
			assert_int_equal(eligible, 1);
		else
			assert_int_equal(eligible, impaired.unproven.count);
	}
}

#define TEST(test) cmocka_unit_test_setup_teardown(test, scratch_setup, scratch_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_durability_must_cover_the_failure),
		cmocka_unit_test(test_engine_position_is_compared_by_domain),
		TEST(test_truncated_record_proves_nothing),
		TEST(test_only_written_user_tables_count),
		TEST(test_only_new_and_empty_definitions_count),
		cmocka_unit_test(test_unproven_node_is_the_last_resort),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
