// SPDX-License-Identifier: BSD-3-Clause
/* A binary or relay log file, through the event reader and each of its users. */

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/file.h"
#include "mysql/server/binlog.h"
#include "mysql/server/conflicts.h"
#include "mysql/server/log_tail.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

/* The sanitizers cannot see an overrun inside the reader's buffer, so bounds are checked here. */
static void read_events(int fd, const uint8_t *data, size_t size)
{
	AUTO_BINLOG_READER struct binlog_reader reader = BINLOG_READER_INIT(fd);
	struct binlog_event event;
	struct binlog_query query;

	while (binlog_reader_next(&reader, &event) > 0) {
		demand(event.position + 19 + event.body_size <= size);
		demand(!memcmp(event.body, data + event.position + 19, event.body_size));
		if (binlog_query_parse(&event, &query))
			demand(query.text_length < event.body_size &&
			       query.database + query.database_length < query.text);
	}
}

/* Uses the input as the server's description of an encrypted event. */
static void read_description(const uint8_t *data, size_t size)
{
	AUTO_FREE char *info = strndup((const char *)data, size);
	struct binlog_event event = {.type = BINLOG_QUERY, .show_events_info = info};
	struct binlog_query query;
	struct binlog_gtid gtid;

	demand(info && binlog_query_parse(&event, &query) && query.text_length <= size);
	(void)binlog_query_is_maintenance(&event);
	event.type = BINLOG_MARIADB_GTID;
	(void)binlog_gtid_parse(&event, &gtid);
}

/* Reads the file twice, because a transaction can continue in the next relay log. */
static void read_as_relay_log(int fd)
{
	AUTO_LOG_SCAN struct log_scan relay = {.received_gtids = GTID_SET_INIT(GTID_MARIADB)};
	AUTO_BINLOG_READER struct binlog_reader first = BINLOG_READER_INIT(fd), second = first;

	demand(!gtid_parse(&relay.received_gtids, "0-1-3"));
	if (log_scan_file(&relay, "relay.000001", &first))
		return;
	(void)log_scan_file(&relay, "relay.000002", &second);
	demand(gtid_count_transactions(&relay.received_gtids) >= 3);
	demand(!relay.extra_trx_count || (*relay.tail_start_file && relay.tail_start_offset >= 4));
}

static void read_sequence(int fd, size_t offset)
{
	AUTO_GTID struct gtid_set position = GTID_SET_INIT(GTID_MARIADB);
	struct binlog_gap_check sequence = {.last_gtids = &position};
	AUTO_BINLOG_READER struct binlog_reader reader = BINLOG_READER_INIT(fd), again = reader;

	demand(!gtid_parse(&position, "0-1-3"));
	(void)binlog_check_gaps_in_file(&sequence, &reader, offset);
	demand(sequence.gtids_advanced == (position.ranges[0].to > 3));
	demand(sequence.gtids_advanced || !sequence.found_gap);
	sequence.own_server_id = 1;
	sequence.own_uuid = "00000000-0000-0000-0000-000000000001";
	(void)binlog_check_gaps_in_file(&sequence, &again, offset);
}

static void read_as_binary_log(int fd, size_t size)
{
	AUTO_GTID struct gtid_set known = GTID_SET_INIT(GTID_MYSQL);
	struct db_creation_search search = {.databases = {"app"}, .database_count = 1};
	struct mysql_errant_tail tail;

	(void)db_creation_search_file(&search, fd);
	demand(!gtid_parse(&known, "00000000-0000-0000-0000-000000000001:1"));
	if (!mysql_errant_tail_find(fd, &known, false, &tail) && tail.transaction_count)
		demand(tail.file_header_size >= 4 && tail.file_header_size <= tail.start_offset &&
		       tail.start_offset < size && tail.file_size == size);
}

static void compare_with_itself(int fd)
{
	const struct deadline deadline = deadline_in(600000);
	AUTO_CLOSE int index = memfd_create("index", MFD_CLOEXEC);
	struct logfile_access logs = {.server_uid = geteuid()};
	struct row_conflict_scan search = {.relay_cursor.offset = 0};

	demand(dprintf(index, "/proc/self/fd/%d\n", fd) > 0);
	(void)snprintf(logs.index_path, sizeof(logs.index_path), "/proc/self/fd/%d", index);
	demand(!row_conflict_find_transaction(&search, &logs, &logs, &deadline));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_CLOSE int fd = memfd_create("binlog", MFD_CLOEXEC);

	demand(fd >= 0 && !file_write_fd(fd, (const char *)data, size));
	read_events(fd, data, size);
	read_description(data, size);
	read_as_relay_log(fd);
	read_sequence(fd, 0);
	read_sequence(fd, size / 2);
	read_as_binary_log(fd, size);
	compare_with_itself(fd);
	return 0;
}
