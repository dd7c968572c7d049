// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/copy/backup_changes.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/fault.h"
#include "base/untrusted_dir.h"
#include "mysql/copy/table_files.h"
#include "mysql/server/database_files.h"

#define DDL_LOG_BYTES_MAX (256 << 20)
#define CLOCK_POLL_INTERVAL_MS 20
#define FLUSH_STAGE_MESSAGE " Starting BACKUP STAGE FLUSH"

/* In the header of an index file, 8 bytes for each key, and with MyISAM for each block size, precede the time. */
#define INDEX_KEY_COUNT_OFFSET 18
#define INDEX_BLOCK_SIZE_COUNT_OFFSET 21
#define MYISAM_CREATION_TIME_OFFSET 144
#define ARIA_CREATION_TIME_OFFSET 183

/* Schema changes ------------------------------------------------------------------------------- */

/* The tab-separated fields of a line in ddl.log. The target's fields follow only in a line of ALTER or RENAME. */
enum ddl_field {
	DDL_TIME,
	DDL_OPERATION,
	DDL_ENGINE,
	DDL_PARTITIONED,
	DDL_DATABASE,
	DDL_TABLE,
	DDL_TABLE_ID,
	DDL_TARGET_ENGINE,
	DDL_FIELD_COUNT,
};

static bool is_file_engine(const char *engine)
{
	return !fnmatch("@(Aria|MyISAM|MRG_MyISAM|ARCHIVE|CSV)", engine, FNM_EXTMATCH);
}

/*
 * mariadb-backup follows the schema changes of InnoDB. With other engines it can lose a table that is created or
 * renamed, and it does not copy a rebuilt table again, unless that was a bulk insert. With any engine, it loses the
 * new tables of a database that is dropped and created again. `dropped` collects the names of the dropped
 * databases, each between two tabs.
 */
static int check_schema_change(char *line, struct buf *dropped, struct fault *fault)
{
	const char *fields[DDL_FIELD_COUNT];
	char database[NAME_MAX + 3];

	for (size_t i = 0; i < DDL_FIELD_COUNT; i++)
		fields[i] = line ? strsep(&line, "\t") : "";
	if (!strcmp(fields[DDL_OPERATION], "BULK_INSERT"))
		return 0;
	if (is_file_engine(fields[DDL_ENGINE]) || is_file_engine(fields[DDL_TARGET_ENGINE]))
		return fault_set(
			fault, FAULT_GENERIC, -EAGAIN,
			"the copy may be incomplete, because table %.40s.%.40s is not InnoDB and was changed meanwhile (%.20s)",
			fields[DDL_DATABASE], fields[DDL_TABLE], fields[DDL_OPERATION]);
	if (strcmp(fields[DDL_ENGINE], "DATABASE") != 0)
		return 0;
	(void)snprintf(database, sizeof(database), "\t%s\t", fields[DDL_DATABASE]);
	if (!strcmp(fields[DDL_OPERATION], "DROP"))
		buf_adds(dropped, database);
	else if (!strcmp(fields[DDL_OPERATION], "CREATE") && strstr(dropped->data, database))
		return fault_set(
			fault, FAULT_GENERIC, -EAGAIN,
			"the copy may be incomplete, because database %.64s was dropped and created meanwhile",
			fields[DDL_DATABASE]);
	return buf_error(dropped) ? fault_no_memory(fault) : 0;
}

/* Truncations ---------------------------------------------------------------------------------- */

struct truncation_search {
	const struct backup_times *times;
	struct fault *fault;
};

/* Returns when the table was created or last truncated, or 0 if that is unknown. */
static time_t read_creation_time(const struct database_file *index, bool is_aria)
{
	AUTO_CLOSE int fd = openat(index->database_fd, index->name,
				   O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	unsigned char header[INDEX_BLOCK_SIZE_COUNT_OFFSET + 1];
	uint64_t created;
	off_t offset;

	if (fd < 0 || pread(fd, header, sizeof(header), 0) != sizeof(header))
		return 0;
	offset = is_aria ? ARIA_CREATION_TIME_OFFSET :
			   MYISAM_CREATION_TIME_OFFSET + 8 * header[INDEX_BLOCK_SIZE_COUNT_OFFSET];
	offset += 8L * header[INDEX_KEY_COUNT_OFFSET];
	if (pread(fd, &created, sizeof(created), offset) != sizeof(created))
		return 0;
	return (time_t)be64toh(created);
}

/* The server does not log a TRUNCATE of these engines, so mariadb-backup keeps the rows that it has copied. */
static int check_truncation(const struct database_file *file, void *data)
{
	const struct truncation_search *search = data;
	const bool is_aria = !fnmatch("[!#]*.MAI", file->name, 0);
	const time_t since = is_aria ? search->times->start : search->times->flush_stage;
	struct stat st;
	time_t created;

	if (!is_aria && fnmatch("[!#]*.MYI", file->name, 0))
		return 0;
	if (fstatat(file->database_fd, file->name, &st, AT_SYMLINK_NOFOLLOW) < 0 ||
	    !S_ISREG(st.st_mode) || st.st_mtime < since)
		return 0;
	created = read_creation_time(file, is_aria);
	if (created < since || created > time(NULL)) /* the clock may once have been wrong */
		return 0;
	return fault_set(
		search->fault, FAULT_GENERIC, -EAGAIN,
		"the copy may be outdated, because the table of %.80s is not InnoDB and was truncated meanwhile",
		file->path);
}

time_t backup_changes_await_start(void)
{
	const time_t called = time(NULL);

	while (time(NULL) == called)
		(void)poll(NULL, 0, CLOCK_POLL_INTERVAL_MS);
	return time(NULL);
}

time_t backup_changes_find_flush_stage(const char *log, time_t start)
{
	static const char format[] = "YYYY-MM-DD HH:MM:SS";
	const char *message = strstr(log, FLUSH_STAGE_MESSAGE);
	struct tm local = {.tm_isdst = -1};
	time_t found;

	if (!message || (size_t)(message - log) < strlen(format) ||
	    strptime(message - strlen(format), "%F %T", &local) != message)
		return start;
	found = mktime(&local);
	return found < start || found > time(NULL) ? start : found;
}

int backup_changes_check(const char *datadir, const struct backup_times *times, struct fault *fault)
{
	AUTO_BUF struct buf log = BUF_INIT, dropped = BUF_INIT;
	struct truncation_search search = {times, fault};
	AUTO_CLOSE int dir = -1;
	int r = untrusted_dir_open(datadir, &dir);

	if (!r)
		r = untrusted_dir_read_file(dir, "ddl.log", DDL_LOG_BYTES_MAX, &log);
	if (r == -ENOENT) /* MariaDB 10.5 writes no such log */
		return 0;
	if (r)
		return fault_set_errno(fault, r, "cannot read %s/ddl.log", datadir);
	for (char *rest = log.length ? log.data : NULL; !r && rest;)
		r = check_schema_change(strsep(&rest, "\n"), &dropped, fault);
	if (r)
		return r;
	r = database_files_for_each(dir, table_files_is_database_directory, check_truncation,
				    &search);
	return r == -EAGAIN ? r :
			      fault_set_errno(fault, r, "cannot list the tables in %s", datadir);
}
