// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/state/server_run.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/line.h"
#include "base/untrusted_dir.h"
#include "mysql/server/database_files.h"

#define SERVER_RUN_VERSION "1"
#define SERVER_RUN_BYTES_MAX 16384U
#define TABLE_LIST_LENGTH_MAX 90 /* so that an alert fits into the status */
/* The data and index files of MyISAM, Aria, CSV and ARCHIVE, without those of temporary tables. */
#define NONTRANSACTIONAL_FILE_PATTERN "[!#]*.@(MYD|MYI|MAD|MAI|CSV|ARZ)"
/* MariaDB does not sync these, so a power failure can leave them empty. No valid one is. */
#define DEFINITION_FILE_PATTERN "@(db.opt|[!#]*.@(frm|par|TRG|TRN|isl))"

/* The record ----------------------------------------------------------------------------------- */

static bool server_run_from_record(struct server_run *run, const struct record *record)
{
	const char *process = record_get(record, "process"), *boot = record_get(record, "boot");
	const char *temporary = record_get(record, "temporary");
	long long durability, crashed;

	if (!record_has_file_format(record, SERVER_RUN_VERSION) || !process || !boot || !temporary)
		return false;
	if (record_get_number(record, "started", 0, LLONG_MAX, &run->started_at_ms) ||
	    record_get_number(record, "durability", 0, DURABILITY_UNKNOWN, &durability) ||
	    record_get_number(record, "crashed", 0, 1, &crashed))
		return false;
	(void)STR_CONCAT(run->process_id, process);
	(void)STR_CONCAT(run->boot_id, boot);
	(void)STR_CONCAT(run->temp_tablespace, temporary);
	run->durability = (enum durability)durability;
	run->crashed = crashed;
	return true;
}

int server_run_load(struct server_run *run, int dir)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	int r = untrusted_dir_read_file(dir, SERVER_RUN_FILE, SERVER_RUN_BYTES_MAX, &text);

	if (!r)
		r = record_parse_kv(&record, text.data, text.length);
	if (r && r != -EFBIG)
		return r;
	if (!server_run_from_record(run, &record))
		*run = (struct server_run){.durability = DURABILITY_NONE, .crashed = true};
	return 0;
}

int server_run_save(const struct server_run *run, int dir)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	AUTO_BUF struct buf text = BUF_INIT;

	buf_addf(&text,
		 RECORD_VERSION_KEY "=" SERVER_RUN_VERSION
				    "\nstarted=%lld\ndurability=%d\ncrashed=%d\n",
		 run->started_at_ms, (int)run->durability, run->crashed);
	if (record_set(&record, "process", run->process_id) ||
	    record_set(&record, "boot", run->boot_id) ||
	    record_set(&record, "temporary", run->temp_tablespace) ||
	    record_format_kv(&record, &text))
		return -ENOMEM;
	return untrusted_dir_replace_file(dir, SERVER_RUN_FILE, text.data, text.length);
}

/* The evidence --------------------------------------------------------------------------------- */

static bool is_user_database(const char *name)
{
	return fnmatch("@(.*|mysql|sys|performance_schema)", name, FNM_EXTMATCH) != 0;
}

/* A table may be a symbolic link. */
static bool is_unprotected_file(int dir, const char *name, enum unprotected_file kind,
				long long since_ms)
{
	const bool is_definition = kind == EMPTY_DEFINITION;
	struct stat st;

	if (fnmatch(is_definition ? DEFINITION_FILE_PATTERN : NONTRANSACTIONAL_FILE_PATTERN, name,
		    FNM_EXTMATCH))
		return false;
	if (fstatat(dir, name, &st, 0) < 0)
		return !is_definition; /* a starting server may remove definitions */
	if (is_definition && st.st_size)
		return false;
	return st.st_mtim.tv_sec * 1000LL + st.st_mtim.tv_nsec / NS_PER_MS >= since_ms;
}

struct unprotected_file_search {
	enum unprotected_file kind;
	long long since_ms;
	char *found;
};

/* Adds the file's table to a list, unless it is there. Returns 1 when the list is full. */
static int list_table(char list[TABLE_FILE_NAME_SIZE], const char *path)
{
	const size_t length = strlen(list), stem = (size_t)(strrchr(path, '.') - path);

	for (const char *name = list; *name; name += strspn(name, ", ")) {
		const size_t name_length = strcspn(name, ",");

		if (name_length == stem && !strncmp(name, path, stem))
			return 0;
		name += name_length;
	}
	if (length && length + stem > TABLE_LIST_LENGTH_MAX) {
		(void)snprintf(list + length, TABLE_FILE_NAME_SIZE - length, " and others");
		return 1;
	}
	(void)snprintf(list + length, TABLE_FILE_NAME_SIZE - length, "%s%.*s", length ? ", " : "",
		       (int)stem, path);
	return 0;
}

static int store_if_unprotected(const struct database_file *file, void *data)
{
	const struct unprotected_file_search *search = data;

	if (!is_unprotected_file(file->database_fd, file->name, search->kind, search->since_ms))
		return 0;
	if (search->kind == NONTRANSACTIONAL_DATA)
		return list_table(search->found, file->path);
	(void)snprintf(search->found, TABLE_FILE_NAME_SIZE, "%s", file->path);
	return 1;
}

int find_unprotected_file(int dir, enum unprotected_file kind, long long since_ms,
			  char name[TABLE_FILE_NAME_SIZE])
{
	struct unprotected_file_search search = {kind, since_ms, name};
	int r;

	*name = '\0';
	r = database_files_for_each(dir, is_user_database, store_if_unprotected, &search);
	return r < 0 ? r : 0;
}

enum engine_position engine_position_compare(const struct gtid_set *applied,
					     const struct gtid_set *logged, uint32_t own_server_id)
{
	for (size_t i = 0; i < logged->range_count; i++) {
		const struct gtid_range *last = &logged->ranges[i];

		/*
		 * The applier does not record local transactions, and it records a schema change
		 * only after logging it.
		 */
		if (last->server_id != own_server_id &&
		    last->to > gtid_last_in_domain(applied, last->domain).to + 1)
			return ENGINE_POSITION_BEHIND;
	}
	return gtid_compare(applied, logged) == GTID_EQUAL ? ENGINE_POSITION_EQUAL :
							     ENGINE_POSITION_DIFFERS;
}

const char *unclean_stop_doubt(const struct unclean_stop *stop)
{
	enum durability durability = stop->durability;

	if (stop->has_empty_definition)
		return "a definition is empty";
	if (stop->engine_position == ENGINE_POSITION_BEHIND)
		return "InnoDB lacks transactions of the binary log";
	if (stop->engine_position == ENGINE_POSITION_EQUAL)
		return NULL;
	if (stop->has_prepared_xa_transactions)
		return "a prepared XA transaction may already be committed in the binary log";
	if (durability == DURABILITY_UNKNOWN) {
		durability = stop->configured_durability;
		/* Earlier releases stopped syncing to disk while a replica applied a backlog. */
		if (stop->engine_position == ENGINE_POSITION_DIFFERS &&
		    durability == DURABILITY_POWER_FAILURE)
			durability = DURABILITY_PROCESS_CRASH;
	}
	if (durability == DURABILITY_NONE)
		return "innodb_flush_log_at_trx_commit may have been 0";
	if (durability == DURABILITY_PROCESS_CRASH && stop->rebooted)
		return "sync_binlog or innodb_flush_log_at_trx_commit was not 1, and the node has restarted";
	return NULL;
}
