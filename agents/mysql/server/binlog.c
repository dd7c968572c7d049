// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/binlog.h"

#include <ctype.h>
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/untrusted_dir.h"
#include "mysql/server/gtid.h"

#define LOGFILE_INDEX_BYTES_MAX (1U << 20)

#define BINLOG_MAGIC "\376bin"
#define BINLOG_MAGIC_ENCRYPTED "\375bin" /* MySQL; MariaDB announces encryption in an event */
#define BINLOG_MAGIC_LENGTH 4
/* time (4), type (1), server (4), size (4), end (4), flags (2) */
#define BINLOG_EVENT_HEADER_SIZE 19
/* thread (4), duration (4), database (1), error (2), status (2) */
#define BINLOG_QUERY_HEADER_SIZE 13
#define BINLOG_BUFFER_SIZE (2 * BINLOG_EVENT_BODY_MAX)
#define BINLOG_GTID_BODY_SIZE 13 /* sequence (8), domain (4), flags (1) */
#define BINLOG_GTID_FLAG_STANDALONE 1
#define BINLOG_GTID_FLAG_TRANSACTIONAL 4
#define BINLOG_GTID_FLAG_DDL 32
#define BINLOG_TABLE_MAP_HEADER_SIZE 8 /* table ID and flags */
/* Limits of one SHOW BINLOG EVENTS, during which the server cannot write to that log. */
#define SHOW_EVENTS_ROWS_MAX 2000
#define SHOW_EVENTS_BYTES_MAX (1U << 20)

/* The index ------------------------------------------------------------------------------------ */

int logfile_list_read(struct logfile_list *list, const struct logfile_access *logs,
		      struct fault *fault)
{
	AUTO_CLOSE int fd = -1;
	int r = file_open_as_user(logs->index_path, logs->server_uid, &fd);

	list->index_text = BUF_INIT;
	if (!r)
		r = file_read_fd(fd, LOGFILE_INDEX_BYTES_MAX, &list->index_text);
	if (r)
		return fault_set_errno(fault, r, "cannot read log index '%s'", logs->index_path);
	list->count = 0;
	list->names = calloc(list->index_text.length + 1, sizeof(*list->names));
	if (!list->names)
		return fault_no_memory(fault);
	for (char *rest = list->index_text.data, *line; (line = strtok_r(rest, "\n", &rest));)
		list->names[list->count++] = line;
	return 0;
}

void logfile_list_release(struct logfile_list *list)
{
	free(list->names);
	buf_release(&list->index_text);
}

size_t logfile_list_find(const struct logfile_list *list, const char *name)
{
	size_t i = 0;

	while (i < list->count && strcmp(basename(list->names[i]), basename(name)) != 0)
		i++;
	return i;
}

char *logfile_path(const struct logfile_access *logs, const char *name)
{
	const char *sibling = *name == '/'     ? name :
			      *logs->base_path ? logs->base_path :
						 logs->index_path;
	const int dir_length = (int)(basename(sibling) - sibling);
	char *path;

	return asprintf(&path, "%.*s%s", dir_length, sibling, basename(name)) < 0 ? NULL : path;
}

int logfile_open(const struct logfile_access *logs, const char *name, int *ret_fd)
{
	AUTO_FREE char *path = logfile_path(logs, name);

	return path ? file_open_as_user(path, logs->server_uid, ret_fd) : -ENOMEM;
}

/* A file that the server has purged meanwhile is no error. */
static int logfile_sync(const struct logfile_access *logs, const char *path, struct fault *fault)
{
	AUTO_CLOSE int fd = -1;
	int r = file_open_as_user(path, logs->server_uid, &fd);

	if (!r && fsync(fd) < 0)
		r = -errno;
	return fault_set_errno(fault, r == -ENOENT ? 0 : r, "cannot sync log file '%s'", path);
}

static int logfile_sync_directory(const char *file, struct fault *fault)
{
	AUTO_FREE char *path = strndup(file, (size_t)(basename(file) - file));
	AUTO_CLOSE int fd = path ? open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;

	return fault_set_errno(fault, fd < 0 || fsync(fd) < 0 ? -errno : 0,
			       "cannot sync the directory of '%s'", file);
}

int logfile_sync_all(const struct logfile_access *logs, struct fault *fault)
{
	AUTO_LOGFILE_LIST struct logfile_list list = {.count = 0};
	int r = logfile_list_read(&list, logs, fault);

	for (size_t i = 0; !r && i < list.count; i++) {
		AUTO_FREE char *path = logfile_path(logs, list.names[i]);

		r = path ? logfile_sync(logs, path, fault) : fault_no_memory(fault);
		if (!r && i + 1 == list.count)
			r = logfile_sync_directory(path, fault);
	}
	return r ? r : logfile_sync(logs, logs->index_path, fault);
}

/* Events --------------------------------------------------------------------------------------- */

uint32_t binlog_read_le32(const uint8_t *bytes)
{
	uint32_t number;

	memcpy(&number, bytes, sizeof(number));
	return le32toh(number);
}

uint64_t binlog_read_le64(const uint8_t *bytes)
{
	return binlog_read_le32(bytes) | (uint64_t)binlog_read_le32(bytes + 4) << 32;
}

void binlog_format_uuid(const uint8_t uuid[BINLOG_UUID_SIZE], char text[BINLOG_UUID_TEXT_SIZE])
{
	for (size_t i = 0; i < BINLOG_UUID_SIZE; i++) {
		const bool starts_group = i == 4 || i == 6 || i == 8 || i == 10;

		text += snprintf(text, starts_group ? sizeof("-00") : sizeof("00"), "%s%02x",
				 starts_group ? "-" : "", uuid[i]);
	}
}

/* Loads `length` bytes at `position` into the buffer. Returns 0 or -errno. */
static int binlog_reader_peek(struct binlog_reader *reader, uint64_t position, size_t length,
			      const uint8_t **ret_bytes)
{
	const uint64_t end = position + length;

	if (reader->buffer_file_end < end || position < reader->buffer_file_start)
		reader->buffer_file_start = reader->buffer_file_end = position;
	*ret_bytes = reader->buffer + (position - reader->buffer_file_start);
	while (reader->buffer_file_end < end) {
		const size_t filled = (size_t)(reader->buffer_file_end - reader->buffer_file_start);
		const ssize_t n = pread(reader->fd, reader->buffer + filled,
					BINLOG_BUFFER_SIZE - filled,
					(off_t)reader->buffer_file_end);

		if (n > 0)
			reader->buffer_file_end += (uint64_t)n;
		else if (!n || errno != EINTR)
			return n ? -errno : -EIO;
	}
	return 0;
}

static int reader_init_and_check_magic(struct binlog_reader *reader)
{
	const uint8_t *magic;
	struct stat st;
	int r;

	if (!reader->buffer)
		reader->buffer = malloc(BINLOG_BUFFER_SIZE);
	if (!reader->buffer)
		return -ENOMEM;
	if (fstat(reader->fd, &st) < 0)
		return -errno;
	reader->file_size = (uint64_t)st.st_size;
	if (reader->file_size < BINLOG_MAGIC_LENGTH)
		return reader->file_size ? -EINVAL : 0;
	r = binlog_reader_peek(reader, 0, BINLOG_MAGIC_LENGTH, &magic);
	if (r)
		return r;
	if (!memcmp(magic, BINLOG_MAGIC_ENCRYPTED, BINLOG_MAGIC_LENGTH))
		return -EOPNOTSUPP;
	if (memcmp(magic, BINLOG_MAGIC, BINLOG_MAGIC_LENGTH) != 0)
		return -EINVAL;
	reader->position = BINLOG_MAGIC_LENGTH;
	return 0;
}

int binlog_reader_open(struct binlog_reader *reader, const struct logfile_access *logs,
		       const char *name)
{
	*reader = (struct binlog_reader){.fd = -1, .logfile_access = logs, .file_name = name};
	return logfile_open(logs, name, &reader->fd);
}

int binlog_reader_set_fault(const struct binlog_reader *reader, int error, struct fault *fault)
{
	if (!error)
		return 0;
	return fault_set(fault, FAULT_GENERIC, error, "cannot read log %s: %s", reader->file_name,
			 reader->query_fault.kind ? reader->query_fault.reason : strerror(-error));
}

/* Returns the size of the event at `position`, 0 if there is no complete one, or -errno. */
static int64_t binlog_reader_event_size(struct binlog_reader *reader, uint64_t position)
{
	const uint8_t *header;
	uint32_t size;
	int r;

	if (reader->file_size - position < BINLOG_EVENT_HEADER_SIZE)
		return 0;
	r = binlog_reader_peek(reader, position, BINLOG_EVENT_HEADER_SIZE, &header);
	if (r)
		return r;
	size = binlog_read_le32(header + 9);
	return size < BINLOG_EVENT_HEADER_SIZE || size > reader->file_size - position ? 0 : size;
}

/* Queries the next events. The limit excludes an incomplete one, at which the server would fail. */
static int binlog_reader_show_events(struct binlog_reader *reader, int64_t size)
{
	const struct logfile_access *logs = reader->logfile_access;
	AUTO_BUF struct buf name = BUF_INIT;
	uint64_t bytes = (uint64_t)size;
	unsigned count = 1;

	while (count < SHOW_EVENTS_ROWS_MAX &&
	       (size = binlog_reader_event_size(reader, reader->position + bytes)) > 0 &&
	       (bytes += (uint64_t)size) <= SHOW_EVENTS_BYTES_MAX)
		count++;
	sql_quote(&name, basename(reader->file_name));
	rows_release(&reader->show_events_rows);
	reader->show_events_index = 0;
	if (buf_error(&name))
		return -ENOMEM;
	return sql_query(logs->decrypting_connection, logs->query_deadline, &reader->query_fault,
			 &reader->show_events_rows,
			 "SHOW %s EVENTS IN %s FROM %" PRIu64 " LIMIT %u",
			 logs->kind == LOGFILE_RELAY ? "RELAYLOG" : "BINLOG", name.data,
			 reader->position, count);
}

/* Returns 0 or -errno. */
static int binlog_reader_read_encrypted(struct binlog_reader *reader, int64_t size,
					struct binlog_event *event)
{
	static const struct {
		const char *type_name;
		enum binlog_event_type type;
	} types[] = {{"Gtid", BINLOG_MARIADB_GTID},	 {"Query", BINLOG_QUERY},
		     {"Query_compressed", BINLOG_QUERY}, {"Xid", BINLOG_XID},
		     {"Table_map", BINLOG_TABLE_MAP},	 {"XA_prepare", BINLOG_XA_PREPARE}};
	const struct rows *rows = &reader->show_events_rows;
	const int r = reader->show_events_index < rows_count(rows) ?
			      0 :
			      binlog_reader_show_events(reader, size);
	const size_t row = reader->show_events_index++;
	const char *type = rows_get(rows, row, "Event_type");

	event->show_events_info = "";
	if (r == -E2BIG) { /* only the text of a statement can be that long */
		rows_release(&reader->show_events_rows);
		event->type = BINLOG_QUERY;
		return 0;
	}
	if (r || !type || rows_number(rows, row, "Pos", -1) != (long long)reader->position)
		return r ? r : -EPROTO;
	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		if (!strcmp(type, types[i].type_name))
			event->type = types[i].type;
	event->show_events_info = rows_get_or_empty(rows, row, "Info");
	return 0;
}

static bool binlog_reader_cannot_decrypt(const struct binlog_reader *reader)
{
	const struct logfile_access *logs = reader->logfile_access;

	return reader->encrypted && !(logs && logs->decrypting_connection);
}

int binlog_reader_next(struct binlog_reader *reader, struct binlog_event *ret_event)
{
	int r = reader->position ? 0 : reader_init_and_check_magic(reader);
	const int64_t size = r ? r : binlog_reader_event_size(reader, reader->position);
	const uint8_t *header = NULL;
	size_t length;

	if (size <= 0)
		return (int)size;
	if (binlog_reader_cannot_decrypt(reader))
		return -EOPNOTSUPP;
	*ret_event = (struct binlog_event){.position = reader->position};
	length = MIN((size_t)size - BINLOG_EVENT_HEADER_SIZE, BINLOG_EVENT_BODY_MAX);
	r = reader->encrypted ? binlog_reader_read_encrypted(reader, size, ret_event) :
				binlog_reader_peek(reader, reader->position,
						   BINLOG_EVENT_HEADER_SIZE + length, &header);
	if (r)
		return r;
	if (header)
		*ret_event = (struct binlog_event){.position = reader->position,
						   .timestamp_s = binlog_read_le32(header),
						   .type = header[4],
						   .server_id = binlog_read_le32(header + 5),
						   .body = header + BINLOG_EVENT_HEADER_SIZE,
						   .body_size = length};
	reader->encrypted |= ret_event->type == BINLOG_MARIADB_START_ENCRYPTION;
	reader->position += (uint64_t)size;
	return binlog_reader_cannot_decrypt(reader) ? -EOPNOTSUPP : 1;
}

void binlog_reader_skip_to(struct binlog_reader *reader, uint64_t offset)
{
	if (offset <= reader->position)
		return;
	reader->position = MIN(offset, reader->file_size);
	rows_release(&reader->show_events_rows);
}

void binlog_reader_release(struct binlog_reader *reader)
{
	if (reader->logfile_access)
		cleanup_close(&reader->fd);
	free(reader->buffer);
	rows_release(&reader->show_events_rows);
	*reader = BINLOG_READER_INIT(-1);
}

/* A description is "GTID 0-1-5" if standalone; otherwise BEGIN or XA START precedes that. */
bool binlog_gtid_parse(const struct binlog_event *event, struct binlog_gtid *ret_gtid)
{
	const char *info = event->show_events_info;
	const char *text = info ? strstr(info, "GTID ") : NULL;

	if (event->type != BINLOG_MARIADB_GTID ||
	    (!text && event->body_size < BINLOG_GTID_BODY_SIZE))
		return false;
	if (text) {
		*ret_gtid = (struct binlog_gtid){
			.standalone = text == info, .ddl = text == info, .transactional = true};
		return sscanf(text, "GTID %10" SCNu32 "-%10" SCNu32 "-%20" SCNu64,
			      &ret_gtid->domain, &ret_gtid->server_id, &ret_gtid->sequence) == 3;
	}
	*ret_gtid = (struct binlog_gtid){
		.domain = binlog_read_le32(event->body + 8),
		.server_id = event->server_id,
		.sequence = binlog_read_le64(event->body),
		.standalone = event->body[12] & BINLOG_GTID_FLAG_STANDALONE,
		.ddl = event->body[12] & BINLOG_GTID_FLAG_DDL,
		.transactional = event->body[12] & BINLOG_GTID_FLAG_TRANSACTIONAL};
	return true;
}

/* The database and table names each follow a length byte, and end with a NUL. */
bool binlog_table_name_is_unprintable(const struct binlog_event *event)
{
	size_t offset = BINLOG_TABLE_MAP_HEADER_SIZE;

	if (event->type != BINLOG_TABLE_MAP)
		return false;
	for (const char *c = event->show_events_info; c && *c; c++)
		if (iscntrl((unsigned char)*c))
			return true;
	for (int name = 0; name < 2 && offset < event->body_size; name++, offset++)
		for (const size_t end = offset + 1 + event->body[offset];
		     ++offset < MIN(end, event->body_size);)
			if (iscntrl(event->body[offset]))
				return true;
	return false;
}

/* Returns the statement in the description of a query event, which may start with "use `db`; ". */
static const char *binlog_skip_use_statement(const char *info)
{
	bool quoted = false;

	if (strncmp(info, "use ", 4) != 0)
		return info;
	for (; *info && (quoted || *info != ';'); info++)
		quoted ^= *info == '`';
	return info + strspn(info, "; ");
}

bool binlog_query_parse(const struct binlog_event *event, struct binlog_query *ret_query)
{
	const uint8_t *body = event->body;
	size_t database, text;

	if (event->type == BINLOG_QUERY && event->show_events_info) {
		*ret_query = (struct binlog_query){
			.text = binlog_skip_use_statement(event->show_events_info)};
		ret_query->text_length = strlen(ret_query->text);
		return true;
	}
	if (event->type != BINLOG_QUERY || event->body_size < BINLOG_QUERY_HEADER_SIZE)
		return false;
	database = BINLOG_QUERY_HEADER_SIZE + (size_t)(body[11] | body[12] << 8);
	text = database + body[8] + 1;
	if (text > event->body_size)
		return false;
	*ret_query = (struct binlog_query){.database = (const char *)body + database,
					   .database_length = body[8],
					   .text = (const char *)body + text,
					   .text_length = event->body_size - text};
	return true;
}

bool binlog_query_starts_with(const struct binlog_event *event, const char *prefix)
{
	const size_t length = strlen(prefix);
	struct binlog_query query;

	return binlog_query_parse(event, &query) && query.text_length >= length &&
	       !memcmp(query.text, prefix, length);
}

/* Skips white space and plain comments. Comments that the server executes are not skipped. */
static void query_skip_space_and_comments(struct binlog_query *query)
{
	while (query->text_length) {
		const char *text = query->text, *end = NULL;
		size_t skipped = 1;

		if (query->text_length > 3 && !memcmp(text, "/*", 2) && text[2] != '!' &&
		    text[3] != '!')
			end = memmem(text + 2, query->text_length - 2, "*/", 2);
		if (end)
			skipped = (size_t)(end + 2 - text);
		else if (!isspace((unsigned char)*text))
			return;
		query->text += skipped;
		query->text_length -= skipped;
	}
}

static bool binlog_query_skip_keyword(struct binlog_query *query, const char *keyword)
{
	const size_t length = strlen(keyword);

	query_skip_space_and_comments(query);
	if (query->text_length < length || strncasecmp(query->text, keyword, length))
		return false;
	query->text += length;
	query->text_length -= length;
	return true;
}

bool binlog_query_is_maintenance(const struct binlog_event *event)
{
	/* A restart empties a MEMORY table, and the server logs that when a client first opens it. */
	static const char *const comments[] = {
		" /* generated by server for memory table after a restart */",
		" /* generated by server, implicitly emptying in-memory table */"};
	struct binlog_query query;

	if (!binlog_query_parse(event, &query))
		return false;
	/* MariaDB's ANALYZE UPDATE and ANALYZE DELETE execute the statement. */
	if (binlog_query_skip_keyword(&query, "ANALYZE") ||
	    binlog_query_skip_keyword(&query, "OPTIMIZE"))
		return binlog_query_skip_keyword(&query, "TABLE");
	if (!binlog_query_skip_keyword(&query, "TRUNCATE"))
		return binlog_query_skip_keyword(&query, "FLUSH");
	for (size_t i = 0; i < ARRAY_SIZE(comments); i++)
		if (memmem(query.text, query.text_length, comments[i], strlen(comments[i])))
			return true;
	return false;
}

/* Completeness --------------------------------------------------------------------------------- */

bool db_creation_search_found_all(const struct db_creation_search *search)
{
	for (size_t i = 0; i < search->database_count; i++)
		if (!search->create_found[i])
			return false;
	return true;
}

/* The server logs CREATE DATABASE with the new database as the default one. */
static void mark_created_database(struct db_creation_search *search, struct binlog_query *query)
{
	const size_t size = query->database_length;

	if (!size || !binlog_query_skip_keyword(query, "CREATE"))
		return;
	if (binlog_query_skip_keyword(query, "OR"))
		(void)binlog_query_skip_keyword(query, "REPLACE");
	if (!binlog_query_skip_keyword(query, "DATABASE") &&
	    !binlog_query_skip_keyword(query, "SCHEMA"))
		return;
	for (size_t i = 0; i < search->database_count; i++)
		if (strlen(search->databases[i]) == size &&
		    !memcmp(search->databases[i], query->database, size))
			search->create_found[i] = true;
}

int db_creation_search_file(struct db_creation_search *search, int fd)
{
	AUTO_BINLOG_READER struct binlog_reader reader = BINLOG_READER_INIT(fd);
	struct binlog_event event;
	int r;

	while ((r = binlog_reader_next(&reader, &event)) > 0) {
		struct binlog_query query;

		if (!search->first_file_time)
			search->first_file_time = event.timestamp_s;
		if (binlog_query_parse(&event, &query))
			mark_created_database(search, &query);
	}
	if (r && r != -EOPNOTSUPP)
		return r;
	search->files_read += reader.file_size > 0;
	return 0;
}

int db_creation_search_binlogs(struct db_creation_search *search, const struct logfile_access *logs,
			       struct fault *fault)
{
	AUTO_LOGFILE_LIST struct logfile_list files = {.count = 0};
	int r = logfile_list_read(&files, logs, fault);

	for (size_t i = 0; !r && i < files.count; i++) {
		AUTO_CLOSE int fd = -1;

		if (search->files_read && db_creation_search_found_all(search))
			break;
		r = logfile_open(logs, files.names[i], &fd);
		if (!r)
			r = db_creation_search_file(search, fd);
		r = fault_set_errno(fault, r, "cannot read binary log %s", files.names[i]);
	}
	return r;
}

static void gap_check_add_gtid(struct binlog_gap_check *check, const struct binlog_gtid *gtid)
{
	for (size_t i = 0; i < check->last_gtids->range_count; i++) {
		struct gtid_range *last = &check->last_gtids->ranges[i];

		if (last->domain != gtid->domain || gtid->sequence <= last->to)
			continue;
		if (gtid->server_id == check->own_server_id && gtid->sequence != last->to + 1)
			continue;
		check->gtids_advanced = true;
		check->found_gap |= gtid->sequence != last->to + 1;
		last->to = gtid->sequence;
	}
}

/* An applier keeps the server ID of a transaction's origin. A tagged GTID is taken for another server's. */
static bool is_injected_gtid(const struct binlog_gap_check *check, const struct binlog_event *event)
{
	char uuid[BINLOG_UUID_TEXT_SIZE];

	if (!check->own_uuid || event->server_id != check->own_server_id)
		return false;
	if (event->type != BINLOG_MYSQL_GTID || event->body_size <= BINLOG_UUID_SIZE)
		return event->type == BINLOG_MYSQL_TAGGED_GTID;
	binlog_format_uuid(event->body + 1, uuid);
	return check->rejects_own_gtids || strcasecmp(uuid, check->own_uuid) != 0;
}

int binlog_check_gaps_in_file(struct binlog_gap_check *check, struct binlog_reader *reader,
			      uint64_t offset)
{
	struct binlog_event event;
	struct binlog_gtid gtid;
	int r;

	for (bool first = true; (r = binlog_reader_next(reader, &event)) > 0; first = false) {
		if (event.position >= offset && binlog_gtid_parse(&event, &gtid))
			gap_check_add_gtid(check, &gtid);
		check->found_gap |= event.position >= offset && is_injected_gtid(check, &event);
		if (!first)
			binlog_reader_skip_to(reader, offset);
	}
	return r;
}

int binlog_check_gaps(struct binlog_gap_check *check, const struct logfile_access *logs,
		      const char *file, uint64_t offset, struct fault *fault)
{
	AUTO_LOGFILE_LIST struct logfile_list files = {.count = 0};
	int r = logfile_list_read(&files, logs, fault);
	const size_t first = logfile_list_find(&files, file);

	if (!r && first == files.count)
		return fault_set(fault, FAULT_GENERIC, -ENOENT, "binary log %s was purged", file);
	for (size_t i = first; !r && i < files.count; i++) {
		AUTO_BINLOG_READER struct binlog_reader reader = BINLOG_READER_INIT(-1);

		r = binlog_reader_open(&reader, logs, files.names[i]);
		if (!r)
			r = binlog_check_gaps_in_file(check, &reader, i == first ? offset : 0);
		r = binlog_reader_set_fault(&reader, r, fault);
	}
	return r;
}
