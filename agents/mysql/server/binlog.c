// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/binlog.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "mysql/server/binlog_reader.h"
#include "mysql/server/gtid.h"
#include "mysql/server/logfile.h"

#define BINLOG_COUNT_MASK 0x0fffffffU

bool binlog_has_all(const struct binlog_search *search)
{
	for (size_t i = 0; i < search->count; i++)
		if (!search->created[i])
			return false;
	return true;
}

/* Skips a keyword (case-insensitive) and trailing white space. Returns whether it matched. */
static bool binlog_word(const char **text, const char *end, const char *word)
{
	const size_t length = strlen(word);

	if ((size_t)(end - *text) < length || strncasecmp(*text, word, length) != 0)
		return false;
	*text += length;
	while (*text < end && isspace((unsigned char)**text))
		(*text)++;
	return true;
}

/*
 * Notes a CREATE DATABASE statement. The server logs it with the new database as the default one.
 */
static void binlog_take(struct binlog_search *search, const struct binlog_query *query)
{
	const char *text = query->text, *end = text + query->text_length;
	const size_t size = query->database_length;

	if (!size || !binlog_word(&text, end, "CREATE"))
		return;
	if (binlog_word(&text, end, "OR"))
		(void)binlog_word(&text, end, "REPLACE");
	if (!binlog_word(&text, end, "DATABASE") && !binlog_word(&text, end, "SCHEMA"))
		return;
	for (size_t i = 0; i < search->count; i++)
		if (strlen(search->names[i]) == size &&
		    !memcmp(search->names[i], query->database, size))
			search->created[i] = true;
}

int binlog_scan(struct binlog_search *search, int fd)
{
	AUTO_BINLOG_READER struct binlog_reader reader = BINLOG_READER_INIT(fd);
	struct binlog_event event;
	int r;

	while ((r = binlog_reader_next(&reader, &event)) > 0) {
		struct binlog_query query;

		if (!search->begun)
			search->begun = event.time;
		if (event.type == BINLOG_MARIADB_GTID_LIST && !search->files && event.length >= 4)
			search->cut |= (binlog_u32(event.body) & BINLOG_COUNT_MASK) != 0;
		if (binlog_query_parse(&event, &query))
			binlog_take(search, &query);
	}
	if (r && r != -EOPNOTSUPP)
		return r;
	search->files += reader.size > 0;
	return 0;
}

int binlog_search(struct binlog_search *search, const struct logfile_set *logs, struct fault *fault)
{
	AUTO_LOGFILE_LIST struct logfile_list files = {.count = 0};
	int r = logfile_list_read(&files, logs, fault);

	for (size_t i = 0; !r && i < files.count && (!search->files || !binlog_has_all(search));
	     i++) {
		AUTO_CLOSE int fd = -1;

		r = logfile_open(logs, files.names[i], &fd);
		if (!r)
			r = binlog_scan(search, fd);
		if (r)
			(void)fault_set(fault, FAULT_GENERIC, r, "cannot read binary log %s: %s",
					files.names[i], strerror(-r));
	}
	return r;
}

static void binlog_advance(struct binlog_sequence *sequence, uint32_t domain, uint64_t number)
{
	for (size_t i = 0; i < sequence->position->count; i++) {
		struct gtid_range *last = &sequence->position->ranges[i];

		if (last->domain != domain || number <= last->to)
			continue;
		sequence->advanced = true;
		sequence->gap |= number != last->to + 1;
		last->to = number;
	}
}

int binlog_follow_file(struct binlog_sequence *sequence, struct binlog_reader *reader,
		       uint64_t offset)
{
	struct binlog_event event;
	struct binlog_gtid gtid;
	int r;

	for (bool first = true; (r = binlog_reader_next(reader, &event)) > 0; first = false) {
		if (event.position >= offset && binlog_gtid_parse(&event, &gtid))
			binlog_advance(sequence, gtid.domain, gtid.sequence);
		if (!first)
			binlog_reader_skip_to(reader, offset);
	}
	return r;
}

int binlog_follow(struct binlog_sequence *sequence, const struct logfile_set *logs,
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
			r = binlog_follow_file(sequence, &reader, i == first ? offset : 0);
		r = binlog_reader_explain(&reader, r, fault);
	}
	return r;
}
