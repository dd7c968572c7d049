/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * server/: the database server's process, SQL, settings, logs and positions.
 *
 * Reads binary and relay logs: their index, their events, and whether they are complete.
 */
#pragma once

#include <limits.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/buf.h"
#include "base/fault.h"
#include "mysql/server/sql.h"

struct gtid_set;

/*
 * Locates a server's binary and relay logs through their index. The server's user can replace these
 * files at any time, so each is opened only once, and only if that user could read it too
 * (base/untrusted_dir.h).
 */

enum logfile_kind {
	LOGFILE_BINARY,
	LOGFILE_RELAY,
};

struct logfile_access {
	char index_path[PATH_MAX]; /* path of the index, which lists one file per line */
	char base_path[PATH_MAX];  /* a path next to the logs; "" if they are next to the index */
	uid_t server_uid;
	enum logfile_kind kind;
	struct sql_connection
		*decrypting_connection; /* reads encrypted files; NULL if the server is stopped */
	const struct deadline *query_deadline;
};

/* The entries of an index, oldest first. */
struct logfile_list {
	char **names;
	size_t count;
	struct buf index_text;
};

/* Reads the index into a zeroed list. Returns 0, or -errno with the fault set. */
int logfile_list_read(struct logfile_list *list, const struct logfile_access *logs,
		      struct fault *fault);
void logfile_list_release(struct logfile_list *list);

/* Returns the position of the file with that base name, or list->count if it is not listed. */
size_t logfile_list_find(const struct logfile_list *list, const char *name);

#define AUTO_LOGFILE_LIST CLEANUP(logfile_list_release)

/*
 * Resolves an index entry. Like the server, it uses only the last component of a relative one.
 * Returns a path that the caller frees, or NULL if out of memory.
 */
char *logfile_path(const struct logfile_access *logs, const char *name);

/* Opens a file listed in the index for reading; the caller closes it. Returns 0 or -errno. */
int logfile_open(const struct logfile_access *logs, const char *name, int *ret_fd);

/* Syncs the index, the files that it lists and their directory. Returns 0, or -errno with the fault set. */
int logfile_sync_all(const struct logfile_access *logs, struct fault *fault);

/*
 * Reads the events of one binary or relay log file of MariaDB or MySQL.
 *
 * The server's user can modify the file at any time. It is therefore read with pread(2) into a
 * fixed buffer: truncating a mapped file would kill the agent with SIGBUS. Checksums are not
 * verified.
 *
 * MariaDB encrypts all of an event except its length. The events of such a file are therefore
 * counted here, and described by the server (SHOW BINLOG EVENTS), which has the keys.
 *
 * Sources: mariadb.com/kb/en/replication-protocol; dev.mysql.com/doc/dev/mysql-server, "Binary log
 * event structure".
 */

/* Longer bodies are cut off. A query event's statement always starts within the first 65 KiB. */
#define BINLOG_EVENT_BODY_MAX ((size_t)128 * 1024)

enum binlog_event_type {
	BINLOG_QUERY = 2,
	BINLOG_XID = 16, /* commit in the storage engine */
	BINLOG_TABLE_MAP = 19,
	BINLOG_MYSQL_GTID = 33,
	BINLOG_MYSQL_ANONYMOUS_GTID = 34,
	BINLOG_XA_PREPARE = 38,
	BINLOG_MYSQL_PAYLOAD = 40, /* a complete, compressed transaction */
	BINLOG_MYSQL_TAGGED_GTID = 42,
	BINLOG_MARIADB_GTID = 162,
	BINLOG_MARIADB_START_ENCRYPTION = 164,
	BINLOG_MARIADB_QUERY_COMPRESSED = 165,
};

struct binlog_event {
	uint64_t position;    /* offset of the event's header in the file */
	uint32_t timestamp_s; /* seconds since 1970 */
	uint32_t server_id;   /* of its origin */
	unsigned type;
	const uint8_t *body; /* valid until the next call of the reader; may end in a checksum */
	size_t body_size;    /* at most BINLOG_EVENT_BODY_MAX */
	/* From SHOW BINLOG EVENTS, for an encrypted event, which has no body or time; else NULL. */
	const char *show_events_info;
};

struct binlog_reader {
	int fd;		    /* borrowed; its file offset is not used */
	uint64_t file_size; /* file size at the first read; later additions are ignored */
	uint64_t position;  /* offset of the next event; 0 before the first read */
	uint8_t *buffer;
	uint64_t buffer_file_start, buffer_file_end;
	/* Set by binlog_reader_open(), which owns `fd`. */
	const struct logfile_access *logfile_access;
	const char *file_name;
	bool encrypted;
	struct rows show_events_rows; /* for the next encrypted events */
	size_t show_events_index;
	struct fault query_fault; /* the server's error */
};

#define BINLOG_READER_INIT(file) ((struct binlog_reader){.fd = (file)})

/* Opens an entry of the index; the arguments are borrowed. Returns 0 or -errno. */
int binlog_reader_open(struct binlog_reader *reader, const struct logfile_access *logs,
		       const char *name);

/* Sets the fault for an error of a reader that binlog_reader_open() was called on. Returns `error`. */
int binlog_reader_set_fault(const struct binlog_reader *reader, int error, struct fault *fault);

/*
 * Reads the next event. Returns 1, or 0 at the end of the file. An incomplete event also ends the
 * file, because the server is still writing it or crashed while doing so. Returns -EINVAL if a
 * non-empty file is not a binary log, -EOPNOTSUPP if it is encrypted and no server can
 * read it, -EIO if it shrank while being read, or another -errno.
 */
int binlog_reader_next(struct binlog_reader *reader, struct binlog_event *ret_event);

/* Skips forward to the event at `offset`; never moves backward. Call it after the second read, which detects encryption. */
void binlog_reader_skip_to(struct binlog_reader *reader, uint64_t offset);
void binlog_reader_release(struct binlog_reader *reader);

#define AUTO_BINLOG_READER CLEANUP(binlog_reader_release)

struct binlog_gtid {
	uint32_t domain, server_id;
	uint64_t sequence;
	bool standalone;    /* one event follows, and no commit */
	bool ddl;	    /* for an encrypted event, known only if it is standalone */
	bool transactional; /* a rollback undoes all of it; assumed for an encrypted event */
};

/* Decodes a MariaDB GTID event. Returns false for a malformed one and for any other type. */
bool binlog_gtid_parse(const struct binlog_event *event, struct binlog_gtid *ret_gtid);

/* Returns whether this is a table map with control characters, which mariadb-binlog would not escape. */
bool binlog_table_name_is_unprintable(const struct binlog_event *event);

/* Points into an event's body; the strings are not NUL-terminated. */
struct binlog_query {
	const char *database, *text; /* text may end in the event's checksum */
	size_t database_length, text_length;
};

/* Decodes a query event. Returns false for a malformed one and for any other type. */
bool binlog_query_parse(const struct binlog_event *event, struct binlog_query *ret_query);

/* Returns whether this is a query event whose statement starts with exactly these bytes. */
bool binlog_query_starts_with(const struct binlog_event *event, const char *prefix);

/*
 * Returns whether this statement is logged but changes no data: ANALYZE TABLE, OPTIMIZE TABLE, FLUSH, or
 * the server's own TRUNCATE of a MEMORY table.
 */
bool binlog_query_is_maintenance(const struct binlog_event *event);

/* Decodes an unaligned little-endian integer. */
uint32_t binlog_read_le32(const uint8_t *bytes);
uint64_t binlog_read_le64(const uint8_t *bytes);

#define BINLOG_UUID_SIZE 16
#define BINLOG_UUID_TEXT_SIZE 37
void binlog_format_uuid(const uint8_t uuid[BINLOG_UUID_SIZE], char text[BINLOG_UUID_TEXT_SIZE]);

/*
 * Determines whether a MariaDB binary log is complete: it covers the databases since their creation, and
 * its sequence numbers have no gap.
 *
 * If logging was enabled later, an empty replica silently misses the earlier data until a statement
 * touches a missing table. Source: mariadb.com/kb/en/query_event.
 */

#define BINLOG_SEARCH_DATABASES_MAX 1024

struct db_creation_search {
	const char *databases[BINLOG_SEARCH_DATABASES_MAX]; /* database names, borrowed */
	bool create_found[BINLOG_SEARCH_DATABASES_MAX]; /* the log contains its CREATE DATABASE */
	size_t database_count;
	size_t files_read;
	uint32_t first_file_time; /* seconds since 1970 */
};

/* Scans one open file. Returns 0, -EINVAL if it is not a binary log, or another -errno. */
int db_creation_search_file(struct db_creation_search *search, int fd);

/*
 * Scans the files in the index until all databases are found, skipping encrypted events. Returns 0,
 * or -errno with the fault set.
 */
int db_creation_search_binlogs(struct db_creation_search *search, const struct logfile_access *logs,
			       struct fault *fault);

bool db_creation_search_found_all(const struct db_creation_search *search);

struct binlog_gap_check {
	/* Borrowed; advanced by each later transaction that is read in one of its domains. */
	struct gtid_set *last_gtids;
	uint32_t own_server_id; /* a local transaction may skip numbers, and is errant anyway */
	/* MySQL: if set, another server's GTID that a local session has committed counts as a gap. */
	const char *own_uuid;
	bool rejects_own_gtids; /* MySQL: so does a GTID of this server */
	bool gtids_advanced;	/* at least one transaction has advanced `last_gtids` */
	bool found_gap;		/* one of those transactions skipped a sequence number */
};

/*
 * Checks one open file for gaps, starting with the event at `offset`. Returns the same as
 * binlog_reader_next(), but never 1.
 */
int binlog_check_gaps_in_file(struct binlog_gap_check *check, struct binlog_reader *reader,
			      uint64_t offset);

/*
 * Checks the binary log for gaps, from `offset` in `file` to the end of the log. Returns 0, or
 * -errno with the fault set: -ENOENT if that file was purged.
 */
int binlog_check_gaps(struct binlog_gap_check *check, const struct logfile_access *logs,
		      const char *file, uint64_t offset, struct fault *fault);
