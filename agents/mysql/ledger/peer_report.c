// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/ledger/peer_report.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/deadline.h"
#include "base/line.h"
#include "base/num.h"
#include "mysql/ledger/ledger.h"

#define PEER_REPORT_HEAD "quorate-mysql 1 "

void peer_report_release(struct peer_report *report)
{
	gtid_release(&report->vote.received);
}

/* Indexed by enum semisync_role. */
static const char *const semisync_role_names[] = {"off", "writer", "replica"};

static const struct {
	const char *name, *text;
} primary_problems[PROBLEM_COUNT] = {
	[PROBLEM_NONE] = {"none", ""},
	[PROBLEM_SLOW] =
		{"slow",
		 "no commit completes: the server is overloaded or writes a large transaction"},
	[PROBLEM_LOCKED] = {"locked",
			    "commits are blocked by a lock, such as a backup's read lock"},
	[PROBLEM_PROBE] = {"probe",
			   "the commit probe cannot write to mysql.quorate_heartbeat; see the log"},
	[PROBLEM_STORAGE] = {"storage", "cannot commit: the storage hangs, fails or is full"},
	[PROBLEM_UNREACHABLE] = {"unreachable",
				 "no other node can connect to the port of the primary"},
};

const char *primary_problem_text(long long problem)
{
	return problem >= 0 && problem < PROBLEM_COUNT ? primary_problems[problem].text : "";
}

static bool peer_report_has_health(const struct peer_health *health)
{
	return health->problem || health->ready || health->reached.count || health->unreached.count;
}

static void peer_report_print_health(const struct peer_health *health, struct buf *text)
{
	buf_addf(text, " health=1:%s:%d:", primary_problems[health->problem].name, health->ready);
	node_names_print(&health->reached, text);
	buf_adds(text, ":");
	node_names_print(&health->unreached, text);
}

void peer_report_print(const struct peer_report *report, struct buf *text)
{
	const struct election_vote *v = &report->vote;

	buf_addf(text,
		 PEER_REPORT_HEAD "node=%s state=%s epoch=%lld partial=%d settled=%d ring=%" PRIu32
				  ":%" PRIu64 " asked=%" PRIu32
				  ":%lld lag=%lld semi=%s waiting=%lld sync=",
		 v->node, state_traits(report->state)->name, v->epoch, v->partial, report->settled,
		 report->ring_node, report->ring_seq, report->asked.node, report->asked.number,
		 report->lag, semisync_role_names[report->semi], report->waiting);
	node_names_print(&report->sync, text);
	buf_addf(text, " office=%s received=", *report->promotion ? report->promotion : "-");
	gtid_print(&v->received, text);
	/* Omitted in normal operation, because the first release rejects additional fields. */
	if (report->errant || report->copying || report->backlog || report->longest_write)
		buf_addf(text, " errant=%lld copying=%d", report->errant, report->copying);
	if (report->backlog || report->longest_write)
		buf_addf(text, " backlog=%lld longest_write=%lld", report->backlog,
			 report->longest_write);
	if (peer_report_has_health(&report->health))
		peer_report_print_health(&report->health, text);
}

static int peer_report_parse_node(struct peer_report *report, const char *node)
{
	struct node_names one = {.count = 0};

	if (!node || node_names_add(&one, node))
		return -EINVAL;
	memcpy(report->vote.node, one.names[0], sizeof(report->vote.node));
	return 0;
}

/* Parses "NODE:NUMBER", where NODE is a Corosync node ID. */
static int peer_report_parse_pair(char *pair, uint32_t *ret_node, long long *ret_number)
{
	char *colon = pair ? strchr(pair, ':') : NULL;
	long long node = 0, number = 0;

	if (!colon)
		return -EINVAL;
	*colon = '\0';
	if (num_parse(pair, 0, UINT32_MAX, &node) || num_parse(colon + 1, 0, LLONG_MAX, &number))
		return -EINVAL;
	*ret_node = (uint32_t)node;
	*ret_number = number;
	return 0;
}

/*
 * Parses the promotion timing, which is only displayed. It is limited to characters that need no
 * quoting.
 */
static int peer_report_parse_promotion(struct peer_report *report, const char *promotion)
{
	if (!promotion || !*promotion || strlen(promotion) >= sizeof(report->promotion))
		return -EINVAL;
	for (const char *c = promotion; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr(":,=@.-", *c))
			return -EINVAL;
	(void)snprintf(report->promotion, sizeof(report->promotion), "%s", promotion);
	return 0;
}

static int peer_report_parse_semi(struct peer_report *report, const char *semi)
{
	for (size_t i = 0; semi && i < ARRAY_SIZE(semisync_role_names); i++) {
		if (!strcmp(semisync_role_names[i], semi)) {
			report->semi = (enum semisync_role)i;
			return 0;
		}
	}
	return -EINVAL;
}

static int peer_report_parse_sync(struct peer_report *report, const char *sync)
{
	return sync ? node_names_parse(&report->sync, sync, strlen(sync)) : -EINVAL;
}

/* Parses the fields that identify the node and count in an election. */
static int peer_report_parse_vote(struct peer_report *report, char **text)
{
	long long partial = 0, settled = 0, sequence = 0;
	const char *word;

	if (peer_report_parse_node(report, fields_take(text, "node=")))
		return -EINVAL;
	word = fields_take(text, "state=");
	if (!word || state_parse(word, &report->state) ||
	    fields_take_number(text, "epoch=", 0, LLONG_MAX, &report->vote.epoch) ||
	    fields_take_number(text, "partial=", 0, 1, &partial) ||
	    fields_take_number(text, "settled=", 0, 1, &settled) ||
	    peer_report_parse_pair(fields_take(text, "ring="), &report->ring_node, &sequence))
		return -EINVAL;
	report->ring_seq = (uint64_t)sequence;
	report->vote.partial = partial;
	report->settled = settled;
	report->vote.frozen = settled && state_traits(report->state)->votes;
	return 0;
}

/* Ignores the field if it has another version or is invalid: it then supports no failover. */
static void peer_report_parse_health(struct peer_report *report, char *text)
{
	struct peer_health health = {.problem = PROBLEM_NONE};
	const char *parts[5];

	for (size_t i = 0; i < ARRAY_SIZE(parts); i++)
		if (!(parts[i] = strsep(&text, ":")))
			return;
	for (int i = 0; i < PROBLEM_COUNT; i++)
		if (!strcmp(parts[1], primary_problems[i].name))
			health.problem = (enum primary_problem)i;
	health.ready = !strcmp(parts[2], "1");
	if (!strcmp(parts[0], "1") &&
	    !node_names_parse(&health.reached, parts[3], strlen(parts[3])) &&
	    !node_names_parse(&health.unreached, parts[4], strlen(parts[4])))
		report->health = health;
}

static int peer_report_parse_words(struct peer_report *report, char *text)
{
	long long copying = 0;
	const char *word;

	if (peer_report_parse_vote(report, &text) ||
	    peer_report_parse_pair(fields_take(&text, "asked="), &report->asked.node,
				   &report->asked.number) ||
	    fields_take_number(&text, "lag=", PEER_REPORT_LAG_UNKNOWN, LLONG_MAX, &report->lag) ||
	    peer_report_parse_semi(report, fields_take(&text, "semi=")) ||
	    fields_take_number(&text, "waiting=", 0, LLONG_MAX, &report->waiting) ||
	    peer_report_parse_sync(report, fields_take(&text, "sync=")) ||
	    peer_report_parse_promotion(report, fields_take(&text, "office=")))
		return -EINVAL;
	word = fields_take(&text, "received=");
	if (!word || !line_is_fields(text))
		return -EINVAL;
	if (!fields_take_number(&text, "errant=", 0, LLONG_MAX, &report->errant) &&
	    !fields_take_number(&text, "copying=", 0, 1, &copying))
		report->copying = copying;
	if (!fields_take_number(&text, "backlog=", 0, LLONG_MAX, &report->backlog))
		(void)fields_take_number(&text, "longest_write=", 0, LLONG_MAX,
					 &report->longest_write);
	peer_report_parse_health(report, fields_take(&text, "health="));
	report->vote.received.flavour = gtid_flavour_of(word, report->vote.received.flavour);
	return gtid_parse(&report->vote.received, word);
}

int peer_report_parse(struct peer_report *report, const char *text, size_t length)
{
	const size_t head = strlen(PEER_REPORT_HEAD);
	AUTO_FREE char *copy = NULL;
	int r;

	if (length <= head || memcmp(text, PEER_REPORT_HEAD, head) || memchr(text, '\0', length))
		return -EINVAL;
	copy = strndup(text + head, length - head);
	if (!copy)
		return -ENOMEM;
	r = peer_report_parse_words(report, copy);
	if (r)
		peer_report_release(report);
	return r == -E2BIG ? -EINVAL : r;
}

#define PEER_REPORT_ASK "ask "

void peer_question_print(const struct peer_question *question, struct buf *text)
{
	buf_addf(text, PEER_REPORT_HEAD PEER_REPORT_ASK "%" PRIu32 ":%lld", question->node,
		 question->number);
}

int peer_question_parse(struct peer_question *question, const char *text, size_t length)
{
	const size_t head = strlen(PEER_REPORT_HEAD PEER_REPORT_ASK);
	AUTO_FREE char *copy = NULL;

	if (length <= head || memcmp(text, PEER_REPORT_HEAD PEER_REPORT_ASK, head) ||
	    memchr(text, '\0', length))
		return -EINVAL;
	copy = strndup(text + head, length - head);
	return copy ? peer_report_parse_pair(copy, &question->node, &question->number) : -ENOMEM;
}

/* The table of reports ------------------------------------------------------------------------- */

static size_t peer_reports_index(const struct peer_reports *reports, uint32_t node)
{
	size_t i = 0;

	while (i < reports->count && reports->entries[i].node != node)
		i++;
	return i;
}

int peer_reports_take(struct peer_reports *reports, uint32_t node, uint32_t pid,
		      struct peer_report *report)
{
	const size_t i = peer_reports_index(reports, node);
	long long answered = 0;

	if (i == NODE_NAMES_MAX) {
		peer_report_release(report);
		return -ENOSPC;
	}
	if (i == reports->count) {
		reports->count++;
	} else {
		answered = reports->entries[i].answered;
		if (!report->asked.node)
			report->asked = reports->entries[i].report.asked;
		peer_report_release(&reports->entries[i].report);
	}
	reports->entries[i] =
		(struct peer_entry){node, pid, *report, answered, deadline_now() / 1000000};
	*report = (struct peer_report){.lag = PEER_REPORT_LAG_UNKNOWN};
	return 0;
}

void peer_reports_note_answer(struct peer_reports *reports, uint32_t node, long long number)
{
	const size_t i = peer_reports_index(reports, node);

	if (i < reports->count && number > reports->entries[i].answered)
		reports->entries[i].answered = number;
}

void peer_reports_drop(struct peer_reports *reports, uint32_t node, uint32_t pid)
{
	const size_t i = peer_reports_index(reports, node);

	if (i == reports->count || reports->entries[i].pid != pid)
		return;
	peer_report_release(&reports->entries[i].report);
	reports->count--;
	memmove(&reports->entries[i], &reports->entries[i + 1],
		(reports->count - i) * sizeof(reports->entries[0]));
}

void peer_reports_release(struct peer_reports *reports)
{
	while (reports->count)
		peer_report_release(&reports->entries[--reports->count].report);
}

const struct peer_entry *peer_reports_find(const struct peer_reports *reports, const char *name)
{
	for (size_t i = 0; i < reports->count; i++)
		if (!strcmp(reports->entries[i].report.vote.node, name))
			return &reports->entries[i];
	return NULL;
}

const struct peer_entry *peer_reports_primary(const struct peer_reports *reports)
{
	const struct peer_entry *writer = NULL;

	for (size_t i = 0; i < reports->count; i++) {
		const struct peer_entry *v = &reports->entries[i];

		if (v->report.state == STATE_WRITER &&
		    (!writer || v->report.vote.epoch > writer->report.vote.epoch ||
		     (v->report.vote.epoch == writer->report.vote.epoch &&
		      writer->report.semi == SEMISYNC_REPLICA)))
			writer = v;
	}
	return writer;
}

long long peer_reports_epoch(const struct peer_reports *reports)
{
	long long epoch = 0;

	for (size_t i = 0; i < reports->count; i++)
		if (reports->entries[i].report.vote.epoch > epoch)
			epoch = reports->entries[i].report.vote.epoch;
	return epoch;
}
