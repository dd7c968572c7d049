// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/mysql_tail.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "mysql/server/binlog_reader.h"

#define TAIL_GTID_BODY 25 /* flags, UUID, number */
#define TAIL_UUID 16

/* The transaction that is being read. */
struct tail_group {
	bool errant, committed, statement;
};

static void tail_print_uuid(const uint8_t *uuid, char text[GTID_SOURCE_MAX])
{
	static const char digits[] = "0123456789abcdef";

	for (size_t i = 0; i < TAIL_UUID; i++) {
		if (i == 4 || i == 6 || i == 8 || i == 10)
			*text++ = '-';
		*text++ = digits[uuid[i] >> 4];
		*text++ = digits[uuid[i] & 15];
	}
	*text = '\0';
}

static bool tail_has(const struct gtid_set *set, const char *source, uint64_t number)
{
	for (size_t i = 0; i < set->count; i++) {
		const struct gtid_range *range = &set->ranges[i];

		if (number >= range->from && number <= range->to && !strcmp(range->source, source))
			return true;
	}
	return false;
}

/*
 * Ends the current transaction. The last one in the file may be incomplete, in which case crash
 * recovery truncates it.
 */
static void tail_end_group(struct mysql_tail *tail, struct tail_group *group, bool last)
{
	tail->lasting |= group->errant && !group->committed && (group->statement || !last);
	*group = (struct tail_group){.errant = false};
}

/*
 * Starts a transaction. If it is in `known`, the errant transactions found so far are forgotten,
 * because the log must not be truncated before it.
 */
static void tail_begin_group(struct mysql_tail *tail, struct tail_group *group, const uint8_t *body,
			     uint64_t at, const struct gtid_set *known)
{
	char source[GTID_SOURCE_MAX];
	const uint64_t number = binlog_u64(body + 1 + TAIL_UUID);

	tail_end_group(tail, group, false);
	if (!tail->head)
		tail->head = at;
	tail_print_uuid(body + 1, source);
	if (!(tail->mixed && tail->count) && tail_has(known, source, number)) {
		tail->count = 0;
		tail->lasting = false;
		return;
	}
	group->errant = true;
	(void)snprintf(tail->to, sizeof(tail->to), "%.36s:%" PRIu64, source, number);
	if (tail->count++)
		return;
	tail->begin = at;
	memcpy(tail->from, tail->to, sizeof(tail->from));
}

/* Processes one event. Returns 0, or -errno if it is malformed or unsupported. */
static int tail_read(struct mysql_tail *tail, struct tail_group *group,
		     const struct binlog_event *event, const struct gtid_set *known)
{
	switch (event->type) {
	case BINLOG_MYSQL_ANONYMOUS_GTID:
	case BINLOG_MYSQL_TAGGED_GTID:
		return -EOPNOTSUPP;
	case BINLOG_MYSQL_GTID:
		if (event->length < TAIL_GTID_BODY)
			return -EINVAL;
		tail_begin_group(tail, group, event->body, event->position, known);
		return 0;
	case BINLOG_XID:
	case BINLOG_MYSQL_PAYLOAD:
		group->committed = true;
		return 0;
	case BINLOG_QUERY:
		tail->maintenance += group->errant && binlog_query_is_maintenance(event);
		group->statement |= !binlog_query_starts_with(event, "BEGIN");
		return 0;
	default:
		return 0;
	}
}

int mysql_tail_find(int fd, const struct gtid_set *known, bool mixed, struct mysql_tail *ret_tail)
{
	struct tail_group group = {.errant = false};
	AUTO_BINLOG_READER struct binlog_reader reader = BINLOG_READER_INIT(fd);
	struct binlog_event event;
	int r;

	*ret_tail = (struct mysql_tail){.mixed = mixed};
	while ((r = binlog_reader_next(&reader, &event)) > 0) {
		r = tail_read(ret_tail, &group, &event, known);
		if (r)
			break;
	}
	ret_tail->end = reader.size;
	tail_end_group(ret_tail, &group, true);
	return r;
}
