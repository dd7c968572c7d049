// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/follower.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/fault.h"
#include "rsync/config.h"
#include "rsync/daemon/clock.h"
#include "rsync/daemon/cluster.h"
#include "rsync/daemon/local_copy.h"
#include "rsync/daemon/publish.h"
#include "rsync/daemon/setup.h"
#include "rsync/state/guard.h"
#include "rsync/target/hooks.h"
#include "rsync/target/target.h"

#define FOLLOWER_HOOKS_MS 500 /* idle time that ends a burst of passes */
#define FOLLOWER_HOOKS_LATE_S 10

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
static void follower_note_whole(struct follower *f, const struct target_facts *facts)
{
	struct ledger *ledger = &f->copy->ledger;
	const bool news = ledger->generation != f->generation;
	struct fault fault = FAULT_INIT;

	if (guard_write_token(f->instance->config->directory, f->generation, &fault)) {
		log_line(&f->instance->log, LOG_ERR, "%s", fault.reason);
		return;
	}
	ledger->generation = f->generation;
	ledger->whole = true;
	ledger->source = ledger->conflicts = false;
	ledger->sequence = facts->sequence;
	if (!news)
		return;
	log_line(&f->instance->log, LOG_INFO, "completed the copy of generation %llu",
		 (unsigned long long)ledger->generation);
	local_copy_save(f->copy);
}

static void follower_passed(const struct target_facts *facts, bool full, void *data)
{
	struct follower *f = data;
	struct ledger *ledger = &f->copy->ledger;

	follower_log_trouble(f, facts);
	if (full && facts->whole)
		follower_note_whole(f, facts);
	if (ledger->generation == f->generation)
		ledger->sequence = facts->sequence;
	if (facts->in_step)
		ledger->in_step = time(NULL);
	local_copy_save_soon(f->copy);
	publish_state_soon(f->publish);
	f->passed(f->data);
}

static void follower_run_hooks(void *data)
{
	struct follower *f = data;
	struct instance *i = f->instance;
	struct target_facts facts = {.busy = false};

	if (f->target)
		target_describe(f->target, &facts);
	if (facts.busy && clock_seconds() < f->hooks_until) {
		(void)loop_timer_set(&f->hooks, FOLLOWER_HOOKS_MS);
		return;
	}
	f->hooks_until = 0;
	if (i->hooks)
		hooks_run(i->hooks, i->loop, i->config->directory, &i->log);
}

static void follower_hooks_due(void *data)
{
	struct follower *f = data;

	if (!f->hooks_until)
		f->hooks_until = clock_seconds() + FOLLOWER_HOOKS_LATE_S;
	if (!f->hooks.set || clock_seconds() < f->hooks_until)
		(void)loop_timer_set(&f->hooks, FOLLOWER_HOOKS_MS);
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
	static const struct target_ops ops = {.passed = follower_passed,
					      .hooks = follower_hooks_due};

	f->following = false;
	return target_start(&f->instance->setting, &ops, f, &f->target, fault);
}

void follower_stop(struct follower *f)
{
	target_stop(&f->target);
	f->following = false;
}

static void follower_begin(struct follower *f, const struct roster_entry *entry)
{
	const struct ledger *ledger = &f->copy->ledger;
	const struct target_source source = {.generation = entry->generation,
					     .sequence = entry->sequence,
					     .address = entry->state.address,
					     .port = entry->state.port};
	const bool same = ledger->generation == entry->generation;
	const struct target_basis basis = {
		.known = ledger->generation,
		.sequence = same ? ledger->sequence : 0,
		.whole = same && ledger->whole,
		/* A directory that was never in sync contains local content. */
		.conflicts = ledger->conflicts || ledger->source || !ledger->generation,
		.in_step = ledger->in_step};

	log_line(&f->instance->log, LOG_INFO, "replicating from %s, generation %llu",
		 setup_node_name(f->instance, entry->node), (unsigned long long)entry->generation);
	f->following = true;
	f->generation = entry->generation;
	target_follow(f->target, &source, &basis);
}

void follower_follow(struct follower *f)
{
	const struct roster_entry *entry = roster_source(&f->cluster->roster);
	struct ledger *ledger = &f->copy->ledger;

	if (!f->target)
		return;
	if (f->copy->damaged || !cluster_is_quorate(f->cluster) || !entry ||
	    entry->node == f->instance->nodes.own || entry->generation < ledger->highest ||
	    !entry->state.address.family) {
		if (f->following)
			target_follow(f->target, NULL, NULL);
		f->following = false;
		return;
	}
	if (entry->generation > ledger->highest) {
		ledger->highest = entry->generation;
		local_copy_save(f->copy);
	}
	certificate_option(entry->state.flags, setup_node_name(f->instance, entry->node),
			   &entry->state.address, f->instance->peer);
	if (f->following && f->generation == entry->generation)
		target_notify_sequence(f->target, entry->sequence);
	else
		follower_begin(f, entry);
}

void follower_notify(struct follower *f, const struct message *changes)
{
	if (f->target && f->following && changes->generation == f->generation)
		target_notify(f->target, changes);
}
