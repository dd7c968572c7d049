// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/conflicts.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/deadline.h"
#include "base/hash.h"
#include "mysql/server/binlog.h"

#define BINLOG_FORMAT_DESCRIPTION 15
#define BINLOG_UPDATE_ROWS_V1 24
#define BINLOG_DELETE_ROWS_V1 25
#define BINLOG_UPDATE_ROWS 31
#define BINLOG_DELETE_ROWS 32
#define BINLOG_CHECKSUM_SIZE 4
#define ROWS_EVENT_HEADER_SIZE 8	 /* table ID and flags */
#define TWO_BYTE_COLUMN_COUNT_PREFIX 252 /* prefix of a column count above 250 */
#define UUID_SIZE 16

struct row_conflict_reader {
	const struct logfile_access *logfile_access;
	struct row_conflict_cursor *cursor;
	struct logfile_list files;
	size_t file_index;
	struct binlog_reader reader;
	uint32_t own_server_id;
};

static void row_conflict_reader_close(struct row_conflict_reader *log)
{
	binlog_reader_release(&log->reader);
	logfile_list_release(&log->files);
}

/* Opens the file at log->file_index, and returns to the cursor if that belongs to it. */
static void row_conflict_reader_open_file(struct row_conflict_reader *log)
{
	struct row_conflict_cursor *cursor = log->cursor;
	struct binlog_event first;
	struct stat st;
	uint64_t identity;

	binlog_reader_release(&log->reader);
	if (binlog_reader_open(&log->reader, log->logfile_access,
			       log->files.names[log->file_index]) ||
	    binlog_reader_next(&log->reader, &first) <= 0 || fstat(log->reader.fd, &st) < 0)
		return;
	log->own_server_id = first.server_id;
	identity = hash_update(hash_text(log->reader.file_name) ^ st.st_ino, &first.timestamp_s,
			       sizeof(first.timestamp_s));
	if (identity == cursor->file_identity && cursor->offset) {
		binlog_reader_skip_to(&log->reader, cursor->offset);
		return;
	}
	if (identity != cursor->file_identity &&
	    (log->file_index == 0 ||
	     strcmp(cursor->file_name, basename(log->files.names[log->file_index - 1])) != 0))
		cursor->transaction.gtid_source_hash = 0; /* its remainder was in a deleted file */
	(void)snprintf(cursor->file_name, sizeof(cursor->file_name), "%s",
		       basename(log->reader.file_name));
	cursor->file_identity = identity;
	cursor->offset = 0;
	log->reader.position = first.position;
}

static bool row_conflict_reader_open(struct row_conflict_reader *log)
{
	if (logfile_list_read(&log->files, log->logfile_access, NULL) || !log->files.count)
		return false;
	log->file_index = logfile_list_find(&log->files, log->cursor->file_name);
	if (log->file_index == log->files.count)
		log->file_index = log->logfile_access->kind == LOGFILE_RELAY ? 0 :
									       log->files.count - 1;
	row_conflict_reader_open_file(log);
	return true;
}

/* Hashes only the rows, because the servers may split them into events differently. */
static void hash_rows(struct row_conflict_cursor *cursor, const struct binlog_event *event)
{
	struct hashed_transaction *t = &cursor->transaction;
	const size_t images =
		event->type == BINLOG_UPDATE_ROWS_V1 || event->type == BINLOG_UPDATE_ROWS ? 2 : 1;
	const size_t trailer = cursor->has_checksums ? BINLOG_CHECKSUM_SIZE : 0;
	const uint8_t *body = event->body;
	size_t layout = ROWS_EVENT_HEADER_SIZE, rows;

	if (event->type >= BINLOG_UPDATE_ROWS && event->body_size >= layout + 4)
		layout += binlog_read_le32(body + layout) & UINT16_MAX; /* extra data */
	if (event->body_size < layout + 4)
		return;
	rows = body[layout] == TWO_BYTE_COLUMN_COUNT_PREFIX ?
		       3 + ((binlog_read_le32(body + layout) >> 8 & UINT16_MAX) + 7) / 8 * images :
		       1 + (body[layout] + 7U) / 8 * images;
	if (event->body_size < layout + rows + trailer)
		return;
	t->column_bitmaps_fingerprint |= 1ULL << hash_update(HASH_SEED, body + layout, rows) % 61;
	rows += layout;
	t->rows_hash = hash_update(t->rows_hash, body + rows, event->body_size - rows - trailer);
}

static void hash_event_into_transaction(struct row_conflict_cursor *cursor,
					const struct binlog_event *event, bool is_local)
{
	struct hashed_transaction *t = &cursor->transaction;
	const uint8_t *body = event->body;
	struct binlog_gtid gtid;

	if (event->type == BINLOG_FORMAT_DESCRIPTION && event->body_size > BINLOG_CHECKSUM_SIZE)
		cursor->has_checksums = body[event->body_size - BINLOG_CHECKSUM_SIZE - 1] == 1;
	else if (binlog_gtid_parse(event, &gtid))
		*t = (struct hashed_transaction){.gtid_source_hash = is_local ? 0 :
										gtid.domain + 1ULL,
						 .sequence = gtid.sequence};
	else if (event->type == BINLOG_MYSQL_GTID && event->body_size >= 1 + UUID_SIZE + 8)
		*t = (struct hashed_transaction){
			.gtid_source_hash = is_local ? 0 :
						       hash_update(HASH_SEED, body + 1, UUID_SIZE),
			.sequence = binlog_read_le64(body + 1 + UUID_SIZE)};
	else if (event->type == BINLOG_XID)
		t->commit_seen = true;
	else if (t->gtid_source_hash &&
		 (event->type == BINLOG_UPDATE_ROWS_V1 || event->type == BINLOG_DELETE_ROWS_V1 ||
		  event->type == BINLOG_UPDATE_ROWS || event->type == BINLOG_DELETE_ROWS))
		hash_rows(cursor, event);
}

/* Reads until the cursor holds a complete transaction. Returns false if there is none yet. */
static bool read_transaction(struct row_conflict_reader *log, const struct deadline *deadline)
{
	struct row_conflict_cursor *cursor = log->cursor;
	struct binlog_event event;

	while (!cursor->transaction.gtid_source_hash || !cursor->transaction.commit_seen) {
		if (deadline_passed(deadline))
			return false;
		if (log->reader.position && binlog_reader_next(&log->reader, &event) > 0 &&
		    !log->reader.encrypted) {
			cursor->offset = log->reader.position;
			hash_event_into_transaction(cursor, &event,
						    event.server_id == log->own_server_id);
		} else if (++log->file_index < log->files.count) {
			row_conflict_reader_open_file(log);
		} else {
			return false;
		}
	}
	return true;
}

uint64_t row_conflict_find_transaction(struct row_conflict_scan *scan,
				       const struct logfile_access *relay,
				       const struct logfile_access *binary,
				       const struct deadline *deadline)
{
	CLEANUP(row_conflict_reader_close)
	struct row_conflict_reader received = {.logfile_access = relay,
					       .cursor = &scan->relay_cursor},
				   applied = {.logfile_access = binary,
					      .cursor = &scan->binlog_cursor};
	struct hashed_transaction *theirs = &scan->relay_cursor.transaction,
				  *ours = &scan->binlog_cursor.transaction;

	if (!row_conflict_reader_open(&applied) || !row_conflict_reader_open(&received))
		return 0;
	while (read_transaction(&applied, deadline) && read_transaction(&received, deadline)) {
		const bool same_source = ours->gtid_source_hash == theirs->gtid_source_hash;

		/* The applier does not log a transaction that changes nothing. */
		if (same_source && theirs->sequence < ours->sequence) {
			theirs->gtid_source_hash = 0;
			continue;
		}
		ours->gtid_source_hash = 0;
		if (!same_source || theirs->sequence > ours->sequence)
			continue;
		theirs->gtid_source_hash = 0;
		if (ours->column_bitmaps_fingerprint == theirs->column_bitmaps_fingerprint &&
		    ours->rows_hash != theirs->rows_hash)
			return ours->sequence;
	}
	return 0;
}
