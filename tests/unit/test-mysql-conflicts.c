// SPDX-License-Identifier: BSD-3-Clause
/* The comparison of row changes between the relay log and the binary log of server 1. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/deadline.h"
#include "mysql/server/binlog.h"
#include "mysql/server/conflicts.h"

struct log {
	struct logfile_access set;
	int index, file;
	bool checksums;
};

struct pair {
	struct log relay, binary;
	struct row_conflict_scan search;
};

static void add_event(const struct log *log, uint8_t type, uint8_t server, const void *body,
		      size_t length)
{
	const size_t size = 19 + length + (log->checksums || type == 15 ? 4 : 0);
	uint8_t event[100] = {[4] = type, [5] = server, [9] = (uint8_t)size};

	memcpy(event + 19, body, length);
	event[19 + length] = (uint8_t)lseek(log->file, 0, SEEK_CUR); /* checksums differ */
	assert_int_equal(write(log->file, event, size), size);
}

static void rotate(struct log *log)
{
	log->file = memfd_create("log", MFD_CLOEXEC);
	assert_true(dprintf(log->index, "/proc/self/fd/%d\n", log->file) > 0);
	assert_int_equal(write(log->file, "\376bin", 4), 4);
	add_event(log, 15, 1, log->checksums ? "\1" : "", 1);
}

static void open_log(struct log *log, enum logfile_kind kind)
{
	*log = (struct log){.set = {.kind = kind, .server_uid = geteuid()},
			    .index = memfd_create("index", MFD_CLOEXEC),
			    .checksums = kind == LOGFILE_RELAY};
	(void)snprintf(log->set.index_path, sizeof(log->set.index_path), "/proc/self/fd/%d",
		       log->index);
	rotate(log);
}

static void open_pair(struct pair *pair)
{
	open_log(&pair->relay, LOGFILE_RELAY);
	open_log(&pair->binary, LOGFILE_BINARY);
	pair->search = (struct row_conflict_scan){.relay_cursor.offset = 0};
}

/* Adds an update event. `columns` is the bitmap of both images. */
static void add_rows(const struct log *log, uint8_t server, uint8_t columns, const char *rows)
{
	uint8_t body[40] = {(uint8_t)log->file, [8] = 2, columns, columns};

	for (size_t i = 0; rows[i]; i++)
		body[11 + i] = (uint8_t)rows[i];
	add_event(log, 24, server, body, 11 + strlen(rows));
}

static void start(const struct log *log, uint8_t server, uint8_t sequence)
{
	const uint8_t body[13] = {sequence, [8] = server};

	add_event(log, BINLOG_MARIADB_GTID, server, body, sizeof(body));
}

static void update(const struct log *log, uint8_t server, uint8_t sequence, const char *rows)
{
	start(log, server, sequence);
	add_rows(log, server, 3, rows);
	add_event(log, BINLOG_XID, server, "", 0);
}

static uint64_t find(struct pair *pair)
{
	const struct deadline deadline = deadline_in(600000);

	return row_conflict_find_transaction(&pair->search, &pair->relay.set, &pair->binary.set,
					     &deadline);
}

static void test_reports_row_overwritten_by_other_primary_once(void **state)
{
	struct pair p;

	open_pair(&p);
	update(&p.relay, 2, 5, "ab");
	update(&p.relay, 1, 8, "returned by the other node");
	update(&p.relay, 2, 6, "not logged here");
	update(&p.relay, 2, 7, "bc");
	update(&p.binary, 2, 4, "no longer in the relay log");
	update(&p.binary, 2, 5, "ab");
	update(&p.binary, 1, 9, "bx");
	assert_int_equal(find(&p), 0);
	rotate(&p.binary);
	update(&p.binary, 2, 7, "xc");
	assert_int_equal(find(&p), 7);
	assert_int_equal(find(&p), 0);
}

static void test_compares_rows_split_across_events_and_log_files(void **state)
{
	struct pair p;

	open_pair(&p);
	update(&p.binary, 2, 1, "abcd");
	update(&p.binary, 2, 2, "xbcd");
	for (uint8_t sequence = 1; sequence <= 2; sequence++) {
		start(&p.relay, 2, sequence);
		add_rows(&p.relay, 2, 3, "ab");
		assert_int_equal(find(&p), 0);
		rotate(&p.relay);
		add_rows(&p.relay, 2, 3, "cd");
		add_event(&p.relay, BINLOG_XID, 2, "", 0);
		assert_int_equal(find(&p), sequence == 2 ? 2 : 0);
	}
}

static void test_different_row_image_formats_are_not_a_conflict(void **state)
{
	struct pair p;

	open_pair(&p);
	start(&p.relay, 2, 1);
	add_rows(&p.relay, 2, 1, "a");
	add_event(&p.relay, BINLOG_XID, 2, "", 0);
	update(&p.binary, 2, 1, "ab");
	assert_int_equal(find(&p), 0);
}

static void test_reads_a_replaced_relay_log_from_its_start(void **state)
{
	struct pair p;

	open_pair(&p);
	update(&p.relay, 2, 1, "ab");
	update(&p.binary, 2, 1, "ab");
	assert_int_equal(find(&p), 0);
	open_log(&p.relay, LOGFILE_RELAY);
	assert_int_equal(find(&p), 0);
	update(&p.relay, 2, 2, "bc");
	update(&p.binary, 2, 2, "xc");
	update(&p.relay, 2, 3, "cd");
	update(&p.binary, 2, 3, "cd");
	assert_int_equal(find(&p), 2);
	assert_int_equal(find(&p), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_reports_row_overwritten_by_other_primary_once),
		cmocka_unit_test(test_compares_rows_split_across_events_and_log_files),
		cmocka_unit_test(test_different_row_image_formats_are_not_a_conflict),
		cmocka_unit_test(test_reads_a_replaced_relay_log_from_its_start),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
