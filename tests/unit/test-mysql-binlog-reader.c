// SPDX-License-Identifier: BSD-3-Clause
/* The event reader on files that exceed its buffer, change while it reads, or are encrypted. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/buf.h"
#include "binlog-file.h"
#include "mysql/server/binlog.h"

#define EVENTS 2000

static size_t body_length(size_t i)
{
	return i % 500 == 7 ? 3 * BINLOG_EVENT_BODY_MAX : i;
}

static int open_large_log(void)
{
	static uint8_t body[3 * BINLOG_EVENT_BODY_MAX];
	AUTO_BUF struct buf log = BUF_INIT;

	binlog_file_start(&log);
	for (size_t i = 1; i < EVENTS; i++) {
		memset(body, (uint8_t)i, body_length(i));
		binlog_file_add(&log, BINLOG_XID, body, body_length(i));
	}
	return binlog_file_open(&log);
}

static int read_to_end(struct binlog_reader *reader)
{
	struct binlog_event event;
	int r;

	do
		r = binlog_reader_next(reader, &event);
	while (r > 0);
	return r;
}

static int read_log(const struct buf *log)
{
	AUTO_CLOSE int fd = binlog_file_open(log);
	AUTO_BINLOG_READER struct binlog_reader reader = BINLOG_READER_INIT(fd);

	return read_to_end(&reader);
}

static void reads_events_across_buffer_boundaries(void **state)
{
	AUTO_CLOSE int fd = open_large_log();
	AUTO_BINLOG_READER struct binlog_reader reader = BINLOG_READER_INIT(fd);
	struct binlog_event event;
	uint64_t position = 4;

	for (size_t i = 0; i < EVENTS; i++) {
		assert_int_equal(binlog_reader_next(&reader, &event), 1);
		assert_int_equal(event.position, position);
		assert_int_equal(event.body_size, MIN(body_length(i), BINLOG_EVENT_BODY_MAX));
		for (size_t k = 0; k < event.body_size; k++)
			assert_int_equal(event.body[k], (uint8_t)i);
		position += 19 + body_length(i);
	}
	assert_int_equal(binlog_reader_next(&reader, &event), 0);
}

static void truncation_while_reading_is_an_error(void **state)
{
	AUTO_CLOSE int fd = open_large_log();
	AUTO_BINLOG_READER struct binlog_reader reader = BINLOG_READER_INIT(fd);
	struct binlog_event event;

	assert_int_equal(binlog_reader_next(&reader, &event), 1);
	assert_int_equal(ftruncate(fd, 0), 0);
	assert_int_equal(read_to_end(&reader), -EIO);
}

static void accepts_empty_log_but_rejects_short_or_encrypted_one(void **state)
{
	AUTO_BUF struct buf log = BUF_INIT;

	assert_int_equal(read_log(&log), 0);
	buf_adds(&log, "\375b");
	assert_int_equal(read_log(&log), -EINVAL);
	buf_adds(&log, "in");
	assert_int_equal(read_log(&log), -EOPNOTSUPP);
	binlog_file_start(&log);
	binlog_file_add(&log, BINLOG_MARIADB_START_ENCRYPTION, "", 0);
	assert_int_equal(read_log(&log), -EOPNOTSUPP);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(reads_events_across_buffer_boundaries),
		cmocka_unit_test(truncation_while_reading_is_an_error),
		cmocka_unit_test(accepts_empty_log_but_rejects_short_or_encrypted_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
