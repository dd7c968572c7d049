// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/ledger/ledger.h"

#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/line.h"
#include "base/num.h"
#include "mysql/server/gtid.h"

char *fields_take(char **text, const char *key)
{
	const size_t length = strlen(key);
	char *word = *text, *end;

	if (strncmp(word, key, length))
		return NULL;
	end = strchrnul(word, ' ');
	*text = *end ? end + 1 : end;
	*end = '\0';
	return word + length;
}

int fields_take_number(char **text, const char *key, long long min, long long max,
		       long long *ret_number)
{
	const char *word = fields_take(text, key);

	return word ? num_parse(word, min, max, ret_number) : -EINVAL;
}

/* Reads the value of "KEY=" up to the next space, and advances *text past it. */
static int ledger_take(const char **text, const char *key, const char **ret_value,
		       size_t *ret_length)
{
	const size_t length = strlen(key);

	if (strncmp(*text, key, length))
		return -EINVAL;
	*ret_value = *text + length;
	*ret_length = strcspn(*ret_value, " ");
	*text = *ret_value + *ret_length;
	if (**text == ' ')
		(*text)++;
	return 0;
}

static bool ledger_is_sound(const struct ledger *ledger)
{
	return (!ledger->epoch || node_names_has(&ledger->sync, ledger->writer)) &&
	       node_names_include(&ledger->acks, &ledger->sync);
}

int ledger_parse(struct ledger *ledger, const char *text)
{
	struct ledger read = {.epoch = 0};
	char number[24];
	const char *value;
	size_t length;

	if (ledger_take(&text, "epoch=", &value, &length) || length >= sizeof(number))
		return -EINVAL;
	memcpy(number, value, length);
	number[length] = '\0';
	if (num_parse(number, 0, LLONG_MAX - 1, &read.epoch))
		return -EINVAL;
	if (ledger_take(&text, "writer=", &value, &length) ||
	    (length && !node_name_is_valid(value, length)) || !length != !read.epoch)
		return -EINVAL;
	memcpy(read.writer, value, length);
	if (ledger_take(&text, "sync=", &value, &length) ||
	    node_names_parse(&read.sync, value, length))
		return -EINVAL;
	if (ledger_take(&text, "acks=", &value, &length) || !line_is_fields(text) ||
	    node_names_parse(&read.acks, value, length) || !ledger_is_sound(&read))
		return -EINVAL;
	*ledger = read;
	return 0;
}

void ledger_print(const struct ledger *ledger, struct buf *text)
{
	buf_addf(text, "epoch=%lld writer=%s sync=", ledger->epoch, ledger->writer);
	node_names_print(&ledger->sync, text);
	buf_adds(text, " acks=");
	node_names_print(&ledger->acks, text);
}

/*
 * Copies the next field's value. Double quotes are rejected, because the value is passed to
 * Pacemaker's tools and read back from their quoted output.
 */
static int ledger_take_field(char **text, const char *key, char field[LEDGER_FIELD_MAX])
{
	const char *value = fields_take(text, key);

	if (!value || strlen(value) >= LEDGER_FIELD_MAX || strchr(value, '"'))
		return -EINVAL;
	memcpy(field, value, strlen(value) + 1);
	return 0;
}

int ledger_parse_full(struct ledger *ledger, const char *text)
{
	const char *version = strstr(text, " revision=");
	AUTO_FREE char *copy = version ? strdup(version + 1) : NULL;
	long long forced = 0;
	struct ledger read;
	char *rest = copy;

	if (!copy || ledger_parse(&read, text) ||
	    fields_take_number(&rest, "revision=", 0, LLONG_MAX - 1, &read.revision) ||
	    fields_take_number(&rest, "forced=", 0, 1, &forced))
		return -EINVAL;
	(void)fields_take(&rest, "superseded="); /* obsolete, but stored files may contain it */
	if (ledger_take_field(&rest, "floor=", read.floor) ||
	    ledger_take_field(&rest, "events=", read.events))
		return -EINVAL;
	(void)fields_take_number(&rest, "floor_size=", 0, LLONG_MAX, &read.floor_size);
	read.forced = forced;
	*ledger = read;
	return 0;
}

void ledger_print_full(const struct ledger *ledger, struct buf *text)
{
	ledger_print(ledger, text);
	buf_addf(text, " revision=%lld forced=%d floor=%s events=%s", ledger->revision,
		 ledger->forced, ledger->floor, ledger->events);
	if (ledger->floor_size)
		buf_addf(text, " floor_size=%lld", ledger->floor_size);
}

bool ledger_is_newer(const struct ledger *a, const struct ledger *b)
{
	return a->epoch != b->epoch ? a->epoch > b->epoch : a->revision > b->revision;
}

void ledger_set_floor(struct ledger *ledger, const struct gtid_set *position)
{
	AUTO_BUF struct buf text = BUF_INIT;
	size_t length;

	gtid_print(position, &text);
	length = buf_error(&text) ? 0 : text.length;
	while (length >= sizeof(ledger->floor) ||
	       (length && text.data[length] != ',' && text.data[length]))
		length--;
	(void)snprintf(ledger->floor, sizeof(ledger->floor), "%.*s", (int)length, text.data);
	ledger->floor_size =
		!buf_error(&text) && length == text.length ? 0 : (long long)gtid_size(position);
}

bool ledger_reaches_floor(const struct ledger *ledger, const struct gtid_set *position)
{
	AUTO_GTID struct gtid_set floor = GTID_SET_INIT(position->flavour);

	return !gtid_parse(&floor, ledger->floor) && gtid_covers(position, &floor) &&
	       gtid_size(position) >= (uint64_t)ledger->floor_size;
}

bool ledger_same(const struct ledger *a, const struct ledger *b)
{
	return a->epoch == b->epoch && !strcmp(a->writer, b->writer) &&
	       node_names_equal(&a->sync, &b->sync) && node_names_equal(&a->acks, &b->acks);
}

struct ledger ledger_first(const struct node_names *configured)
{
	return (struct ledger){.epoch = 0, .sync = *configured, .acks = *configured};
}

struct ledger ledger_elect(const struct ledger *ledger, const char *node,
			   const struct node_names *voters)
{
	struct ledger next = {.epoch = ledger->epoch + 1, .acks = *voters};

	(void)snprintf(next.writer, sizeof(next.writer), "%s", node);
	memcpy(next.events, ledger->events, sizeof(next.events));
	(void)node_names_add(&next.sync, node);
	(void)node_names_add(&next.acks, node);
	return next;
}

static bool ledger_decides(const struct ledger *ledger, const char *writer, const char *node)
{
	return ledger->epoch && !strcmp(ledger->writer, writer) && strcmp(writer, node) != 0;
}

static int ledger_put(struct node_names *nodes, const char *node)
{
	const int r = node_names_add(nodes, node);

	return r == -EEXIST ? 0 : r;
}

int ledger_admit(struct ledger *ledger, const char *writer, const char *node)
{
	return ledger_decides(ledger, writer, node) ? ledger_put(&ledger->acks, node) : -EPERM;
}

int ledger_join(struct ledger *ledger, const char *writer, const char *node)
{
	if (!ledger_decides(ledger, writer, node) || !node_names_has(&ledger->acks, node))
		return -EPERM;
	return ledger_put(&ledger->sync, node);
}

int ledger_leave(struct ledger *ledger, const char *writer, const char *node)
{
	if (!ledger_decides(ledger, writer, node))
		return -EPERM;
	node_names_remove(&ledger->sync, node);
	node_names_remove(&ledger->acks, node);
	return 0;
}

bool ledger_counts_on(const struct ledger *ledger, const char *node, const struct ledger *own)
{
	if (!node_names_has(&ledger->acks, node) || !strcmp(ledger->writer, node))
		return false;
	return own->epoch == ledger->epoch || node_names_has(&ledger->sync, node) ||
	       (own->epoch + 1 == ledger->epoch && !strcmp(own->writer, ledger->writer));
}

/* Choosing between copies ---------------------------------------------------------------------- */

void ledger_copies_add_announced(struct ledger_copies *copies, const char *node,
				 const struct ledger *ledger)
{
	if (ledger_is_newer(ledger, &copies->announced)) {
		copies->announced = *ledger;
		copies->holders.count = 0;
	}
	if (!ledger_is_newer(&copies->announced, ledger))
		(void)node_names_add(&copies->holders, node);
}

void ledger_copies_add_stored(struct ledger_copies *copies, const char *node,
			      const struct ledger *ledger)
{
	if (ledger->revision)
		(void)node_names_add(&copies->storing, node);
	if (ledger_is_newer(ledger, &copies->stored))
		copies->stored = *ledger;
}

/*
 * The CIB option names a later epoch than `latest`. Returns whether the other evidence shows that
 * this promotion never happened.
 */
static bool resolve_refutes_option(const struct ledger_copies *copies, const struct ledger *latest)
{
	const char *claimed = copies->option.writer;

	return node_names_has(&copies->storing, claimed) ||
	       !node_names_has(&copies->configured, claimed) ||
	       (copies->primary && !strcmp(copies->primary, latest->writer));
}

static struct ledger resolve_as(const struct ledger *ledger, enum ledger_trust trust)
{
	struct ledger resolved = *ledger;

	resolved.trust = trust;
	return resolved;
}

static struct ledger resolve_unversioned(const struct ledger_copies *copies)
{
	const struct ledger *known =
		copies->datadir.epoch > copies->stored.epoch ? &copies->datadir : &copies->stored;

	if (copies->option.epoch < known->epoch)
		return resolve_as(known, LEDGER_DOUBTFUL);
	return copies->option.epoch ? resolve_as(&copies->option, LEDGER_CURRENT) :
				      ledger_first(&copies->configured);
}

struct ledger ledger_resolve(const struct ledger_copies *copies)
{
	const struct ledger *option = &copies->option;
	const bool announced = copies->announced.epoch &&
			       !ledger_is_newer(&copies->stored, &copies->announced);
	const struct ledger *latest = announced ? &copies->announced : &copies->stored;

	if (!latest->revision)
		return resolve_unversioned(copies);
	if (option->epoch > latest->epoch) {
		/* This data directory took part in the option's epoch, so that epoch is genuine. */
		if (option->epoch == copies->datadir.epoch)
			return resolve_as(option, LEDGER_CURRENT);
		if (!resolve_refutes_option(copies, latest))
			return resolve_as(option, LEDGER_DOUBTFUL);
	}
	return resolve_as(latest, announced ? LEDGER_CURRENT : LEDGER_DOUBTFUL);
}

bool ledger_is_storable(const struct ledger *ledger)
{
	return ledger->revision || (ledger->epoch && ledger->trust == LEDGER_CURRENT);
}
