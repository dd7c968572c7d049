// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/election.h"

#include <stdlib.h>
#include <string.h>

#include "base/attr.h"
#include "base/fault.h"
#include "cluster/node_attribute.h"
#include "daemon/blocking_job.h"
#include "daemon/child.h"
#include "rsync/config.h"
#include "rsync/daemon/cluster.h"
#include "rsync/daemon/local_copy.h"
#include "rsync/daemon/setup.h"
#include "rsync/state/clock.h"
#include "rsync/state/guard.h"

/* Timeout for the directory weights of all nodes, some of which may be offline. */
#define ELECTION_WEIGHTS_S 10
/*
 * After this time any node may be promoted, since constraints may exclude the one with the
 * most content.
 */
#define ELECTION_CHOICE_S 20
#define ELECTION_QUERY_MS 4000

struct reading { /* owned by the thread until it is done */
	struct election *election;
	struct filter filter;
	char *directory;
	uint64_t weight;
};

static void reading_free(struct reading *reading)
{
	filter_release(&reading->filter);
	free(reading->directory);
	free(reading);
}

static void reading_run(void *data)
{
	struct reading *reading = data;

	reading->weight = guard_weigh(reading->directory, &reading->filter);
}

static void reading_done(void *data)
{
	struct reading *reading = data;
	struct election *e = reading->election;
	const bool news = e->weight != reading->weight + 1;

	e->reading = NULL;
	e->weight = reading->weight + 1;
	reading_free(reading);
	if (news)
		e->changed(e->data);
}

static void reading_abandon(void *data)
{
	reading_free(data);
}

static bool election_is_first(const struct election *e)
{
	return !e->copy->ledger.highest && !e->copy->damaged;
}

static void election_weigh(struct election *e)
{
	static const struct blocking_job_ops ops = {reading_run, reading_done, reading_abandon};
	const struct instance *instance = e->copy->instance;
	struct fault fault = FAULT_INIT;
	struct reading *reading = calloc(1, sizeof(*reading));

	if (!reading)
		return;
	reading->election = e;
	reading->directory = strdup(instance->config->directory);
	if (!reading->directory || filter_read(instance->config, &reading->filter, &fault) ||
	    blocking_job_start(instance->loop, &ops, reading, &e->reading, &fault))
		reading_free(reading);
}

static bool election_may_have_missed(const struct election *e)
{
	return !e->copy->current && !e->copy->accepted && e->copy->ledger.lineage.at.generation;
}

static void election_note_change(struct local_copy *copy, uint32_t node,
				 const struct position *changed)
{
	struct ledger *ledger = &copy->ledger;

	/* The first one is enough, and the state file is not rewritten for each change of a busy source. */
	if (ledger->missed.generation || !position_is_after(changed, &ledger->lineage.at))
		return;
	ledger->missed = *changed;
	ledger->missed_node = node;
	if (ledger->highest < changed->generation)
		ledger->highest = changed->generation;
	local_copy_save(copy);
}

static void election_output(bool errors, const char *bytes, size_t length, void *data)
{
	struct election *e = data;

	if (!errors)
		buf_add(&e->output, bytes, length);
}

static void election_answered(int status, bool late, void *data)
{
	struct election *e = data;
	const struct node_list *nodes = &e->copy->instance->nodes;
	char *output = e->output.length ? e->output.data : NULL;
	const char *name, *value;
	struct position changed;

	e->query = NULL;
	e->queried = e->cluster->changed;
	while (election_may_have_missed(e) && node_attribute_next(&output, &name, &value))
		for (const struct node *n = nodes->nodes; n < nodes->nodes + nodes->count; n++)
			if (!strcmp(n->name, name) && !roster_find(&e->cluster->roster, n->id) &&
			    !position_parse(value, strlen(value), &changed))
				election_note_change(e->copy, n->id, &changed);
	e->changed(e->data);
}

static void election_query(struct election *e)
{
	static const struct child_ops ops = {.output = election_output, .done = election_answered};
	const char *const argv[] = NODE_ATTRIBUTE_QUERY_ALL(ledger_attribute(e->copy->ledger_path));
	const struct child_plan plan = {
		.argv = argv, .milliseconds = ELECTION_QUERY_MS, .ops = &ops, .data = e};

	buf_clear(&e->output);
	(void)child_start(e->copy->instance->loop, &plan, &e->query, NULL);
}

void election_check(struct election *e)
{
	if (election_is_first(e) && !e->reading)
		election_weigh(e);
	if (election_may_have_missed(e) && !e->copy->ledger.missed.generation && !e->query &&
	    e->cluster->introduced && !roster_source(&e->cluster->roster) &&
	    node_attribute_server())
		election_query(e);
}

void election_note(struct election *e, const struct roster_entry *entry)
{
	const bool rejected = entry->state.flags & MESSAGE_SICK;
	struct ledger *ledger = &e->copy->ledger;

	/* Waiting is useless if that node has returned without the change. */
	if (ledger->missed.generation && ledger->missed_node == entry->node &&
	    (rejected || position_is_after(&ledger->missed, &entry->lineage.at))) {
		ledger->missed.generation = 0;
		local_copy_save(e->copy);
	}
	if (election_may_have_missed(e) && !rejected)
		election_note_change(e->copy, entry->node, &entry->lineage.changed);
}

void election_close(struct election *e)
{
	blocking_job_abandon(&e->reading);
	child_kill(&e->query);
	buf_release(&e->output);
}

bool election_waits(const struct election *e)
{
	const struct node_list *nodes = &e->copy->instance->nodes;
	const long long since = clock_seconds() - e->cluster->changed;

	if (e->query && e->queried != e->cluster->changed)
		return true;
	if (!election_is_first(e) || since >= ELECTION_CHOICE_S)
		return false;
	if (since < ELECTION_WEIGHTS_S && !roster_has_weights(&e->cluster->roster, nodes->count))
		return true;
	return !roster_is_first(&e->cluster->roster, nodes->own);
}
