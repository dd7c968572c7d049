// SPDX-License-Identifier: BSD-3-Clause

#include "mysql-world.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "base/num.h"

void world_init(struct world *w, int nodes, unsigned seed)
{
	*w = (struct world){.count = nodes, .seed = seed, .counts = w->counts};
	for (int i = 0; i < nodes; i++) {
		struct node *n = &w->nodes[i];

		n->data = (struct datadir){
			.unacked_from = -1, .source = -1, .files = ++w->next_files};
		n->backup = n->data;
		n->mark = (struct mark){.set = true, .files = n->data.files};
		(void)snprintf(n->name, sizeof(n->name), "n%d", i);
		assert_int_equal(node_names_add(&w->names, n->name), 0);
	}
}

unsigned world_random(struct world *w, unsigned below)
{
	w->seed = w->seed * 1664525U + 1013904223U;
	return (w->seed >> 8) % below;
}

struct node *world_primary(struct world *w)
{
	for (int i = 0; i < w->count; i++)
		if (w->nodes[i].state == STATE_PRIMARY &&
		    w->nodes[i].data.known.epoch == w->latest.epoch)
			return &w->nodes[i];
	return NULL;
}

bool node_reaches(const struct node *a, const struct node *b)
{
	return a == b || (!a->cut_off && !b->cut_off && !a->off && !b->off);
}

/* Each half of a pair keeps its quorum, as with two_node. */
bool world_is_quorate(const struct world *w, const struct node *n)
{
	int members = 0;

	for (int i = 0; i < w->count; i++)
		members += node_reaches(n, &w->nodes[i]);
	return w->count == 2 || 2 * members > w->count;
}

bool history_has_prefix(const struct history *history, const struct history *prefix, int length)
{
	return length <= history->length && !memcmp(history->commits, prefix->commits,
						    (size_t)length * sizeof(prefix->commits[0]));
}

void history_position(const struct history *history, int length, char text[32])
{
	*text = '\0';
	if (length)
		(void)snprintf(text, 32, "0-%d-%d", history->commits[length - 1].server, length);
}

static void history_parse(const struct history *history, int length, struct gtid_set *set)
{
	char text[32];

	history_position(history, length, text);
	assert_int_equal(gtid_parse(set, text), 0);
}

void node_status(const struct world *w, const struct node *n, struct server_status *status)
{
	const struct datadir *d = &n->data;
	const int self = (int)(n - w->nodes) + 1;
	char last[32];

	*status = (struct server_status){.has_source = d->source >= 0};
	(void)snprintf(status->server_id_or_uuid, sizeof(status->server_id_or_uuid), "%d", self);
	history_parse(&d->received, d->applied, &status->slave_pos);
	history_parse(&d->received, n->relay_hidden ? d->applied : d->received.length,
		      &status->gtids_from_source);
	history_position(&d->received, d->applied, last);
	if (d->local)
		(void)snprintf(last, sizeof(last), "0-%d-%d", self, d->applied + d->local);
	assert_int_equal(gtid_parse(&status->executed_gtids, last), 0);
	assert_int_equal(binlog_state_add_text(&status->binlog_state, last), 0);
	for (int i = 0; i < d->applied; i++)
		(void)binlog_state_add_entry(
			&status->binlog_state,
			&(struct binlog_state_entry){0, (uint32_t)d->received.commits[i].server,
						     (uint64_t)i + 1});
	assert_int_equal(gtid_merge(&status->received_gtids, &status->executed_gtids), 0);
	status->gtids_inconsistent =
		gtid_merge(&status->received_gtids, &status->gtids_from_source) != 0;
	assert_int_equal(status_exclude_errant_mariadb(status), 0);
}

void node_acknowledge(struct world *w, struct node *primary, int up_to)
{
	struct datadir *d = &primary->data;

	for (; d->unacked_from < up_to; d->unacked_from++, w->counts.acked++)
		w->acked[w->acked_count++] = d->received.commits[d->unacked_from].id;
}

/* A server sends only to a receiver whose history is a prefix of its own. */
bool node_receives(const struct world *w, const struct node *n)
{
	const struct node *from = n->state == STATE_REPLICATING ? &w->nodes[n->data.source] : NULL;

	return from && from->state == STATE_PRIMARY && node_reaches(from, n) &&
	       history_has_prefix(&from->data.received, &n->data.received, n->data.received.length);
}

void event_commit(struct world *w, struct node *n)
{
	struct history *h = &n->data.received;

	if (n->state != STATE_PRIMARY || w->next_id == HISTORY_MAX)
		return;
	h->commits[h->length].id = (short)w->next_id++;
	h->commits[h->length++].server = (short)(n - w->nodes + 1);
	n->data.applied = h->length;
	if (!n->requires_ack)
		node_acknowledge(w, n, h->length);
}

/* One commit arrives. One acknowledgement in four is lost. */
void event_deliver(struct world *w, struct node *n)
{
	struct node *from = node_receives(w, n) ? &w->nodes[n->data.source] : NULL;
	struct history *h = &n->data.received;

	if (!from || from->data.received.length == h->length)
		return;
	h->commits[h->length] = from->data.received.commits[h->length];
	h->length++;
	if (n->acknowledges && world_random(w, 4))
		node_acknowledge(w, from, h->length);
}

void event_apply(struct world *w, struct node *n)
{
	if ((n->state == STATE_REPLICATING || n->state == STATE_RECEIVER_STOPPED) &&
	    !n->data.local && n->data.applied < n->data.received.length)
		n->data.applied++;
}

/* pacemaker-attrd drops the attributes of a node that has left. */
static void node_rejoin(struct node *n)
{
	if (n->cut_off)
		n->announced = (struct repl_state){.epoch = 0};
	n->cut_off = false;
}

/* Doubt matters most when all servers crash together. */
static void crash_with_doubt(struct world *w, const struct node *first)
{
	const bool all = !world_random(w, 3);

	for (struct node *n = w->nodes; n < w->nodes + w->count; n++) {
		if ((n != first && !all) || n->state == STATE_DOWN)
			continue;
		n->data.unproven |= n->data.known.epoch && world_random(w, 4);
		n->state = STATE_DOWN;
	}
}

void event_crash(struct world *w, struct node *n)
{
	if (w->crashes_leave_doubt)
		crash_with_doubt(w, n);
	n->state = STATE_DOWN;
	node_rejoin(n);
}

/* One node's link fails or returns. Only a pair depends on fencing a replaced primary. */
void event_cut(struct world *w, struct node *n)
{
	for (struct node *o = w->nodes; o < w->nodes + w->count; o++) {
		if (!o->cut_off)
			continue;
		if (o == world_primary(w) && world_random(w, 4))
			return; /* leave time for an election */
		if (o->state == STATE_PRIMARY &&
		    ((w->count == 2 && o != world_primary(w)) || !world_random(w, 4)))
			o->state = STATE_DOWN;
		else if (o->state == STATE_PRIMARY && o->data.known.epoch < w->latest.epoch)
			w->counts.returned++;
		node_rejoin(o);
		return;
	}
	n->cut_off = true;
}

/* The relay log is not synced, so it loses any part of what was not applied. */
static void node_lose_page_cache(struct world *w, struct node *n)
{
	struct datadir *d = &n->data;
	const int lost = (int)world_random(w, (unsigned)(d->received.length - d->applied) + 1);

	d->received.length -= lost;
	w->counts.lost_relay_tails += lost > 0;
	memcpy(n->mark.position, n->mark.durable, sizeof(n->mark.position));
	n->mark.predates_boot = true;
}

/* One node loses power, or all of them. */
void event_power_off(struct world *w, struct node *n)
{
	const bool all = !world_random(w, 3);

	for (struct node *o = w->nodes; o < w->nodes + w->count; o++) {
		if (!all && o != n)
			continue;
		event_crash(w, o);
		node_lose_page_cache(w, o);
		o->off = true;
		o->announced = (struct repl_state){.epoch = 0};
	}
}

/* The configuration is saved, pushed back, or loses the option. */
void event_roll_back_cib(struct world *w, struct node *n)
{
	const unsigned choice = world_random(w, 6);

	if (choice < 2)
		w->saved_option = w->option;
	else
		w->option = choice < 5 ? w->saved_option : (struct repl_state){.epoch = 0};
}

void event_edit_cib(struct world *w, struct node *n)
{
	if (!w->latest.epoch)
		return;
	w->option = repl_state_next_epoch(&w->latest, n->name,
					  world_random(w, 2) ? &w->names : &w->latest.sync_set);
	w->option.epoch += (long long)world_random(w, 3) - 1;
	if (world_random(w, 2))
		w->option.sync_set = w->option.ack_nodes;
}

/* A snapshot keeps the identity of the files, so it must predate the watermark's last sample. */
static bool node_may_revert(const struct node *n)
{
	const char *sequence = strrchr(n->mark.position, '-');
	long long has_watermark = 0;

	return n->mark.set &&
	       (!n->mark.files ||
		(sequence && !num_parse(sequence + 1, 0, HISTORY_MAX, &has_watermark) &&
		 n->backup.received.length < has_watermark));
}

/* Takes a backup of a running node; restores, reverts, empties or clones a stopped one. */
void event_replace_data(struct world *w, struct node *n)
{
	const struct node *other = &w->nodes[world_random(w, (unsigned)w->count)];
	const unsigned choice = world_random(w, 4);

	if (n->state != STATE_DOWN) {
		n->backup = n->data;
		return;
	}
	if (!n->mark.set || other->data.local)
		return;
	if (choice < 2)
		n->data = n->backup;
	else
		n->data = choice == 2 ? other->data :
					(struct datadir){.unacked_from = -1, .source = -1};
	if (choice || !node_may_revert(n))
		n->data.files = ++w->next_files;
}

void event_local_write(struct world *w, struct node *n)
{
	if (n->state == STATE_DOWN || n->data.source < 0)
		return;
	n->data.local++;
	w->counts.local_writes++;
}
