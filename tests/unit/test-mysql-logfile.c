// SPDX-License-Identifier: BSD-3-Clause
/* Opening a server's logs in a directory whose owner can replace them with other files. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/fault.h"
#include "mysql/server/binlog.h"
#include "mysql/server/log_tail.h"
#include "scratch.h"

#define LOG                                                                                        \
	"\xfe"                                                                                     \
	"bin"

static const uid_t user = 65534; /* differs from the test's user */

/* The server's user can enter its log directory. */
static int setup(void **state)
{
	const int r = scratch_setup(state);

	return r ? r : chmod(scratch_path(*state, "."), 0755);
}

static void make_index(struct scratch *scratch, const char *lines, struct logfile_access *logs)
{
	*logs = (struct logfile_access){.server_uid = user};
	scratch_write(scratch, "relay.index", lines);
	(void)snprintf(logs->index_path, sizeof(logs->index_path), "%s",
		       scratch_path(scratch, "relay.index"));
	assert_int_equal(chmod(logs->index_path, 0644), 0);
}

static void log_names_are_resolved_relative_to_index_file(void **state)
{
	const struct logfile_access logs = {.index_path = "/srv/logs/relay.index"},
				    bare = {.index_path = "relay.index"};
	AUTO_FREE char *beside = logfile_path(&logs, "./relay.000001");
	AUTO_FREE char *absolute = logfile_path(&logs, "/var/relay.000001");
	AUTO_FREE char *here = logfile_path(&bare, "relay.000001");

	assert_string_equal(beside, "/srv/logs/relay.000001");
	assert_string_equal(absolute, "/var/relay.000001");
	assert_string_equal(here, "relay.000001");
}

/* A real log is accepted; a file that the server's user could not read itself is not. */
static void rejects_another_users_file(void **state)
{
	struct scratch *scratch = *state;
	AUTO_CLOSE int file = -1, secret = -1;
	struct logfile_access logs;

	make_index(scratch, "relay.1\n", &logs);
	scratch_write(scratch, "relay.1", LOG);
	assert_int_equal(chmod(scratch_path(scratch, "relay.1"), 0644), 0);
	assert_int_equal(logfile_open(&logs, "relay.1", &file), 0);
	assert_int_equal(lseek(file, 0, SEEK_END), 4);

	scratch_write(scratch, "secret", "secret");
	assert_int_equal(unlink(scratch_path(scratch, "relay.1")), 0);
	assert_int_equal(symlink("secret", scratch_path(scratch, "relay.1")), 0);
	assert_int_equal(logfile_open(&logs, "relay.1", &secret), -EPERM);
	assert_int_equal(secret, -1);
}

static void relay_log_scan_terminates(void **state)
{
	struct scratch *scratch = *state;
	AUTO_GTID struct gtid_set none = GTID_SET_INIT(GTID_MARIADB);
	AUTO_LOG_SCAN struct log_scan relay = {.extra_trx_count = 0};
	struct fault fault = FAULT_INIT;
	struct logfile_access logs;

	make_index(scratch, "relay.1\n", &logs);
	assert_int_equal(mkfifo(scratch_path(scratch, "relay.1"), 0644), 0);
	assert_int_equal(log_scan_unapplied(&relay, &logs, &none, NULL, &fault), -EINVAL);
	assert_string_equal(fault.reason, "cannot read log relay.1: Invalid argument");
}

static void missing_index_is_reported_as_lost_log(void **state)
{
	struct scratch *scratch = *state;
	AUTO_GTID struct gtid_set none = GTID_SET_INIT(GTID_MARIADB);
	AUTO_LOG_SCAN struct log_scan relay = {.extra_trx_count = 1};
	struct logfile_access logs = {.server_uid = user};
	struct fault fault = FAULT_INIT;

	(void)snprintf(logs.index_path, sizeof(logs.index_path), "%s",
		       scratch_path(scratch, "relay.index"));
	assert_int_equal(log_scan_unapplied(&relay, &logs, &none, NULL, &fault), -ENOENT);
	assert_false(relay.extra_trx_count);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(log_names_are_resolved_relative_to_index_file),
		cmocka_unit_test_setup_teardown(rejects_another_users_file, setup,
						scratch_teardown),
		cmocka_unit_test_setup_teardown(relay_log_scan_terminates, setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(missing_index_is_reported_as_lost_log, setup,
						scratch_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
