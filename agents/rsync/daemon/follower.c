// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/follower.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/fault.h"
#include "rsync/config.h"
#include "rsync/daemon/cluster.h"
#include "rsync/daemon/local_copy.h"
#include "rsync/daemon/publish.h"
#include "rsync/daemon/setup.h"
#include "rsync/state/clock.h"
#include "rsync/state/guard.h"
#include "rsync/target/hooks.h"

#define FOLLOWER_HOOKS_MS 500 /* idle time that ends a burst of passes */
#define FOLLOWER_HOOKS_LATE_S 10
#define FOLLOWER_SETTLE_S 3 /* a source announces a write within this time after the debounce */
/* time for Pacemaker to promote a node whose generation is higher than the source's */
#define FOLLOWER_TAKEOVER_S 30

struct target_facts follower_facts(const struct follower *f)
{
	struct target_facts facts = {.busy = false};

	if (f->target)
		target_describe(f->target, &facts);
	return facts;
}

/* Logs each error once, since the target retries continuously. */
static void follower_log_trouble(struct follower *f, const struct target_facts *facts)
{
	const bool trouble = facts->failing || facts->held || facts->sick;
	const char *text = trouble ? facts->error : "";

	if ((!trouble && !facts->in_step) || !strcmp(text, f->trouble))
		return;
	(void)snprintf(f->trouble, sizeof(f->trouble), "%s", text);
	log_line(&f->instance->log, trouble ? LOG_WARNING : LOG_INFO, "%s",
		 trouble ? text : "in sync again");
}

/*
 * Records that the directory is a complete copy of the source's generation: first in the generation
 * token, then in the state file.
 */
static void follower_note_whole(struct follower *f, uint64_t sequence)
{
	struct local_copy *copy = f->copy;
	struct lineage lineage = copy->basis.source;
	const bool news = !position_same_generation(&copy->ledger.lineage.at, &lineage.at);
	const bool urgent = news || copy->ledger.missed.generation;
	struct fault fault = FAULT_INIT;

	if (guard_write_token(f->instance->config->directory, lineage.at.generation, &fault)) {
		log_line(&f->instance->log, LOG_ERR, "%s", fault.reason);
		return;
	}
	lineage_move(&lineage, sequence);
	local_copy_complete(copy, &lineage);
	if (urgent)
		local_copy_checkpoint_soon(copy, true);
	if (news)
		log_line(&f->instance->log, LOG_INFO, "completed the copy of generation %llu",
			 (unsigned long long)lineage.at.generation);
}

static void follower_move(struct follower *f, uint64_t sequence)
{
	struct lineage *own = &f->copy->ledger.lineage;
	const long long settle = FOLLOWER_SETTLE_S + f->instance->config->debounce / 1000;

	if (clock_seconds() - f->settling_since >= settle) {
		f->settled = f->settling;
		f->settling = own->at.sequence;
		f->settling_since = clock_seconds();
	}
	own->changed = f->copy->basis.source.changed;
	lineage_move(own, sequence);
	if (position_is_after(&own->at, &f->copy->flushed.at))
		local_copy_checkpoint_soon(f->copy, false);
}

/*
 * Records a pass, and ends the outdated state (rsync/daemon/election.h) once the missed change has arrived. A
 * blocked path holds the position back indefinitely, but must not prevent a failover.
 */
static void follower_advance(struct follower *f, const struct target_facts *facts)
{
	struct local_copy *copy = f->copy;
	struct position *own = &copy->ledger.lineage.at, *missed = &copy->ledger.missed;
	const bool same = position_same_generation(own, &copy->basis.source.at);

	if (same)
		follower_move(f, facts->sequence);
	if (!facts->blocked && !(missed->generation && same && !position_is_after(missed, own)))
		return;
	if (missed->generation)
		local_copy_checkpoint_soon(copy, true);
	missed->generation = 0;
	copy->current = true;
}

static void follower_passed(const struct target_facts *facts, bool full, void *data)
{
	struct follower *f = data;
	struct ledger *ledger = &f->copy->ledger;

	if (hooks_due(f->instance->hooks)) {
		if (!f->hooks_until)
			f->hooks_until = clock_seconds() + FOLLOWER_HOOKS_LATE_S;
		if (!f->hooks.set || clock_seconds() < f->hooks_until)
			(void)loop_timer_set(&f->hooks, FOLLOWER_HOOKS_MS);
	}
	follower_log_trouble(f, facts);
	if (f->following) { /* a pass that was stopped says nothing about the next source */
		if (full && facts->whole)
			follower_note_whole(f, facts->sequence);
		follower_advance(f, facts);
	}
	if (facts->in_step)
		ledger->in_step = time(NULL);
	publish_state_soon(f->publish);
	f->passed(f->data);
}

static void follower_run_hooks(void *data)
{
	struct follower *f = data;

	if (follower_facts(f).busy && clock_seconds() < f->hooks_until) {
		(void)loop_timer_set(&f->hooks, FOLLOWER_HOOKS_MS);
		return;
	}
	f->hooks_until = 0;
	hooks_run(&f->instance->setting);
}

void follower_open(struct follower *f)
{
	loop_timer_init(&f->hooks, f->instance->loop, follower_run_hooks, f);
}

void follower_close(struct follower *f)
{
	follower_stop(f);
	loop_timer_clear(&f->hooks);
}

int follower_start(struct follower *f, struct fault *fault)
{
	f->following = false;
	return target_start(&f->instance->setting, follower_passed, f, &f->target, fault);
}

void follower_stop(struct follower *f)
{
	target_stop(&f->target);
	f->following = false;
}

static void follower_begin(struct follower *f, const struct roster_entry *entry)
{
	static const char *const relations[] = {[LINEAGE_EQUAL] = "is equal",
						[LINEAGE_ANCESTOR] = "is older",
						[LINEAGE_DESCENDANT] = "is newer",
						[LINEAGE_DIVERGED] = "has diverged"};
	const struct ledger *ledger = &f->copy->ledger;
	const struct position *own = &ledger->lineage.at, *at = &entry->lineage.at;
	const enum lineage_relation relation =
		lineage_compare(&ledger->lineage, &f->copy->basis.source);
	const struct target_source source = {.generation = at->generation,
					     .sequence = at->sequence,
					     .address = entry->state.address,
					     .port = entry->state.port};
	const bool same = position_same_generation(own, at);
	const struct target_basis basis = {
		.known = own->generation,
		.sequence = same ? own->sequence : 0,
		.whole = same,
		/* A directory that was never in sync contains local content. */
		.conflicts = ledger->conflicts || ledger->source || !own->generation ||
			     relation == LINEAGE_DESCENDANT || relation == LINEAGE_DIVERGED,
		.in_step = ledger->in_step};

	log_line(&f->instance->log, LOG_INFO,
		 "replicating from %s, generation %llu; the local copy %s",
		 setup_node_name(f->instance, entry->node), (unsigned long long)at->generation,
		 relations[relation]);
	f->following = true;
	f->settling = f->settled = basis.sequence;
	f->copy->basis.doubt = ledger->doubt;
	target_follow(f->target, &source, &basis);
}

static bool follower_accepts(const struct follower *f, const struct roster_entry *source)
{
	const struct local_copy *copy = f->copy;

	if (copy->damaged || !cluster_is_quorate(f->cluster) || !source ||
	    source->node == f->instance->nodes.own || !source->state.address.family)
		return false;
	if (source->lineage.at.generation >= copy->ledger.lineage.at.generation)
		return true;
	return !copy->accepted &&
	       (f->following || clock_seconds() - f->cluster->changed >= FOLLOWER_TAKEOVER_S);
}

void follower_follow(struct follower *f)
{
	const struct roster_entry *entry = roster_source(&f->cluster->roster);
	struct lineage *source = &f->copy->basis.source;
	struct ledger *ledger = &f->copy->ledger;
	bool same;

	if (!f->target)
		return;
	if (!follower_accepts(f, entry)) {
		if (f->following)
			target_follow(f->target, NULL, NULL);
		f->following = false;
		return;
	}
	if (entry->lineage.at.generation > ledger->highest) {
		ledger->highest = entry->lineage.at.generation;
		local_copy_save(f->copy);
	}
	certificate_option(entry->state.flags, setup_node_name(f->instance, entry->node),
			   &entry->state.address, f->instance->peer);
	same = position_same_generation(&source->at, &entry->lineage.at);
	/* The target tells generations apart by their numbers, so a reused one needs a new target. */
	if (!same && source->at.generation == entry->lineage.at.generation) {
		follower_stop(f);
		if (follower_start(f, NULL))
			return;
	}
	/* Change messages may have overtaken the source's last state. */
	if (!same || entry->lineage.at.sequence >= source->at.sequence)
		*source = entry->lineage;
	source->assumed = source->assumed && !ledger->conflicts && !ledger->source;
	if (f->following && same)
		target_notify_sequence(f->target, source->at.sequence);
	else
		follower_begin(f, entry);
}

bool follower_is_stalled(const struct follower *f)
{
	const struct target_facts facts = follower_facts(f);

	return f->following && facts.stalled && facts.lag >= ROSTER_LAG_S;
}

void follower_lose_source(struct follower *f)
{
	struct ledger *ledger = &f->copy->ledger;

	if (!f->target || !f->copy->basis.source.at.generation)
		return;
	ledger->conflicts = true;
	if (!ledger->doubt.generation) {
		ledger->doubt = f->copy->basis.source.at;
		ledger->doubt.sequence = f->settled;
	}
	local_copy_save(f->copy);
}

void follower_notify(struct follower *f, const struct message *changes)
{
	struct lineage *source = &f->copy->basis.source;

	if (!f->target || !f->following || changes->generation != source->at.generation)
		return;
	source->at.sequence = changes->sequence;
	if (changes->count)
		source->changed = source->at;
	target_notify(f->target, changes);
}
