// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/relay.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "mysql/server/binlog_reader.h"
#include "mysql/server/binlog_state.h"
#include "mysql/server/logfile.h"

#define RELAY_GTID_BODY 13 /* sequence, domain, flags */
#define RELAY_MAP_HEADER 8 /* table ID and flags of a table map event */

/* Flags of a GTID event. */
#define RELAY_STANDALONE 1    /* one event follows, and no commit */
#define RELAY_TRANSACTIONAL 4 /* a rollback undoes all of it */
#define RELAY_DDL 32

void relay_release(struct relay *relay)
{
	gtid_release(&relay->received);
}

/* Returns whether a query event is a COMMIT or ROLLBACK; a checksum may follow the text. */
static bool relay_ends(const struct binlog_event *event)
{
	static const char *const ends[] = {"COMMIT", "ROLLBACK", "XA COMMIT", "XA ROLLBACK"};

	if (binlog_query_starts_with(event, "ROLLBACK TO "))
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(ends); i++)
		if (binlog_query_starts_with(event, ends[i]))
			return true;
	return false;
}

static bool relay_closes(const struct relay_group *group, const struct binlog_event *event)
{
	switch (event->type) {
	case BINLOG_XID:
	case BINLOG_XA_PREPARE:
	case BINLOG_MARIADB_QUERY_COMPRESSED:
		return event->type != BINLOG_MARIADB_QUERY_COMPRESSED || group->standalone;
	case BINLOG_QUERY:
		return group->standalone || relay_ends(event);
	default:
		return false;
	}
}

static void relay_open_group(struct relay_group *group, const struct binlog_event *event,
			     const char *name)
{
	*group = (struct relay_group){.position = event->position, .server = event->server};
	(void)snprintf(group->file, sizeof(group->file), "%s", name);
	if (event->length < RELAY_GTID_BODY)
		return;
	group->open = true;
	group->sequence = binlog_u64(event->body);
	group->domain = binlog_u32(event->body + 8);
	group->standalone = event->body[12] & RELAY_STANDALONE;
	group->statement = event->body[12] & (RELAY_STANDALONE | RELAY_DDL);
	group->irreversible = (event->body[12] & (RELAY_TRANSACTIONAL | RELAY_DDL)) !=
			      RELAY_TRANSACTIONAL;
}

static void relay_mark(struct relay *relay, const char *text)
{
	const struct relay_group *group = &relay->group;

	relay->count++;
	relay->maintenance += group->maintenance;
	relay->statements |= group->statement && !group->maintenance;
	relay->unprintable |= group->unprintable;
	if (group->irreversible && !group->maintenance && !relay->irreversible)
		relay->irreversible = relay->count;
	(void)snprintf(relay->to, sizeof(relay->to), "%s", text);
	if (relay->undrained)
		return;
	relay->undrained = true;
	(void)snprintf(relay->from, sizeof(relay->from), "%s", text);
	(void)snprintf(relay->file, sizeof(relay->file), "%s", group->file);
	relay->position = group->position;
}

/* Counts a complete transaction of a binary log if the other server lacks it. */
static void relay_take_tail(struct relay *relay, const char *text)
{
	const struct relay_group *group = &relay->group;

	if (binlog_state_sequence(relay->known, group->domain, group->server) < group->sequence)
		relay_mark(relay, text);
	else if (relay->undrained)
		relay->interleaved = true;
	else
		relay->before = true;
}

/*
 * A transaction whose sequence number the server has already reached may be skipped only if the
 * server has executed that very transaction. Otherwise an errant one has taken its number.
 */
static int relay_skip(struct relay *relay, const char *text)
{
	const struct relay_group *group = &relay->group;

	if (!relay->executed || relay->undrained ||
	    binlog_state_sequence(relay->executed, group->domain, group->server) >= group->sequence)
		return 0;
	(void)snprintf(relay->from, sizeof(relay->from), "%s", text);
	return -ESTALE;
}

static int relay_take(struct relay *relay)
{
	struct relay_group *group = &relay->group;
	AUTO_GTID struct gtid_set one = GTID_SET_INIT(GTID_MARIADB);
	char text[64];
	int r;

	group->open = false;
	(void)snprintf(text, sizeof(text), "%u-%u-%llu", group->domain, group->server,
		       (unsigned long long)group->sequence);
	if (relay->known) {
		relay_take_tail(relay, text);
		return 0;
	}
	r = gtid_parse(&one, text);
	if (r)
		return r == -EINVAL ? 0 : r;
	r = gtid_covers(&relay->received, &one) ? -ESTALE : gtid_unite(&relay->received, &one);
	if (!r)
		relay_mark(relay, text);
	return r == -ESTALE ? relay_skip(relay, text) : r;
}

/*
 * Returns whether the database or table name in a table map event contains control characters,
 * which mariadb-binlog would print unescaped. Each name follows a length byte.
 */
static bool relay_is_unprintable(const struct binlog_event *map)
{
	size_t at = RELAY_MAP_HEADER;

	for (int name = 0; name < 2 && at < map->length; name++) {
		const size_t end = at + 1 + map->body[at];

		for (at++; at < end && at < map->length; at++)
			if (map->body[at] < ' ' || map->body[at] == 0x7f)
				return true;
		at++; /* its NUL */
	}
	return false;
}

/* Handles an event after a GTID event, up to the end of the transaction. */
static int relay_go_on(struct relay *relay, const struct binlog_event *event)
{
	struct relay_group *group = &relay->group;

	if (!group->open)
		return 0;
	group->maintenance = group->standalone && binlog_query_is_maintenance(event);
	if (relay_closes(group, event))
		return relay_take(relay);
	group->unprintable |= event->type == BINLOG_TABLE_MAP && relay_is_unprintable(event);
	group->statement |= event->type == BINLOG_QUERY ||
			    event->type == BINLOG_MARIADB_QUERY_COMPRESSED;
	return 0;
}

int relay_scan(struct relay *relay, const char *name, int fd)
{
	AUTO_BINLOG_READER struct binlog_reader reader = BINLOG_READER_INIT(fd);
	struct binlog_event event;
	int r;

	while ((r = binlog_reader_next(&reader, &event)) > 0) {
		if (event.type == BINLOG_MARIADB_GTID)
			relay_open_group(&relay->group, &event, name);
		else
			r = relay_go_on(relay, &event);
		if (r < 0)
			break;
	}
	return r;
}

static int relay_read_named(struct relay *relay, const struct logfile_set *logs, const char *name,
			    struct fault *fault)
{
	AUTO_CLOSE int fd = -1;
	int r = logfile_open(logs, name, &fd);

	if (!r)
		r = relay_scan(relay, name, fd);
	if (r == -ESTALE)
		return fault_set(
			fault, FAULT_GENERIC, r,
			"cannot apply transaction %s from the relay log: an errant transaction has taken its sequence number",
			relay->from);
	if (r == -EOPNOTSUPP)
		return fault_set(fault, FAULT_ARGS, r,
				 "encrypt_binlog must be off: cannot read encrypted log %s", name);
	return r ? fault_set(fault, FAULT_GENERIC, r, "cannot read log %s: %s", name,
			     strerror(-r)) :
		   0;
}

int relay_read(struct relay *relay, const struct logfile_set *logs, const struct gtid_set *executed,
	       const struct binlog_state *history, struct fault *fault)
{
	AUTO_BUF struct buf text = BUF_INIT;
	int r = logfile_read_index(logs, &text, fault);
	char *line = text.data, *end;

	*relay = (struct relay){.received = GTID_SET_INIT(GTID_MARIADB), .executed = history};
	if (r == -ENOENT)
		*fault = FAULT_INIT;
	if (!r || r == -ENOENT)
		r = gtid_unite(&relay->received, executed);
	for (; !r && text.length && (end = strchr(line, '\n')); line = end + 1) {
		*end = '\0';
		r = relay_read_named(relay, logs, line, fault);
	}
	return r;
}

/*
 * Searches backward for the last file that starts with a transaction in relay->known, then scans
 * forward from there: the errant transactions start in that file or a later one.
 */
static int relay_scan_back(struct relay *relay, const struct logfile_set *logs, char **names,
			   size_t count, struct fault *fault)
{
	size_t first = count;
	int r = 0;

	while (!r && first) {
		struct relay one = {.known = relay->known};

		r = relay_read_named(&one, logs, names[--first], fault);
		if (one.before)
			break;
	}
	for (; !r && first < count; first++)
		r = relay_read_named(relay, logs, names[first], fault);
	return r;
}

int relay_read_tail(struct relay *relay, const struct logfile_set *logs,
		    const struct binlog_state *known, struct fault *fault)
{
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_FREE char **names = NULL;
	int r = logfile_read_index(logs, &text, fault);
	char *rest = text.data, *line;
	size_t count = 0;

	*relay = (struct relay){.received = GTID_SET_INIT(GTID_MARIADB), .known = known};
	if (r)
		return r;
	names = calloc(text.length + 1, sizeof(*names));
	if (!names)
		return fault_set(fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	while ((line = strsep(&rest, "\n")))
		if (*line)
			names[count++] = line;
	return relay_scan_back(relay, logs, names, count, fault);
}
