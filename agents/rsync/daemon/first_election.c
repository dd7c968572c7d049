// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/first_election.h"

#include <stdlib.h>
#include <string.h>

#include "base/attr.h"
#include "base/fault.h"
#include "daemon/blocking_job.h"
#include "rsync/config.h"
#include "rsync/daemon/clock.h"
#include "rsync/daemon/cluster.h"
#include "rsync/daemon/local_copy.h"
#include "rsync/daemon/setup.h"
#include "rsync/state/guard.h"

/* Timeout for the directory weights of all nodes, some of which may be offline. */
#define FIRST_ELECTION_WEIGHTS_S 10
/*
 * After this time any node may be promoted, since constraints may exclude the one with the
 * most content.
 */
#define FIRST_ELECTION_CHOICE_S 20

struct reading { /* owned by the thread until it is done */
	struct first_election *election;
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
	struct first_election *e = reading->election;
	const bool news = e->weight != reading->weight + 1;

	e->reading = NULL;
	e->weight = reading->weight + 1;
	reading_free(reading);
	if (news)
		e->weighed(e->data);
}

static void reading_abandon(void *data)
{
	reading_free(data);
}

static bool first_election_is_open(const struct first_election *e)
{
	return !e->copy->ledger.highest && !e->copy->damaged;
}

void first_election_read(struct first_election *e)
{
	static const struct blocking_job_ops ops = {reading_run, reading_done, reading_abandon};
	const struct instance *instance = e->copy->instance;
	struct fault fault = FAULT_INIT;
	struct reading *reading;

	if (!first_election_is_open(e) || e->reading)
		return;
	reading = calloc(1, sizeof(*reading));
	if (!reading)
		return;
	reading->election = e;
	reading->directory = strdup(instance->config->directory);
	if (!reading->directory || filter_read(instance->config, &reading->filter, &fault) ||
	    blocking_job_start(instance->loop, &ops, reading, &e->reading, &fault))
		reading_free(reading);
}

void first_election_close(struct first_election *e)
{
	if (e->reading)
		blocking_job_abandon(&e->reading);
}

uint64_t first_election_weight(const struct first_election *e)
{
	return first_election_is_open(e) ? e->weight : 0;
}

bool first_election_waits(const struct first_election *e)
{
	const struct node_list *nodes = &e->copy->instance->nodes;
	const long long since = clock_seconds() - e->cluster->changed;

	if (!first_election_is_open(e) || since >= FIRST_ELECTION_CHOICE_S)
		return false;
	if (since < FIRST_ELECTION_WEIGHTS_S &&
	    !roster_has_weights(&e->cluster->roster, nodes->count))
		return true;
	return !roster_is_first(&e->cluster->roster, nodes->own);
}
