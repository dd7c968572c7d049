// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/role_change.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/fault.h"
#include "daemon/handover.h"
#include "daemon/server.h"
#include "rsync/config.h"
#include "rsync/daemon/cluster.h"
#include "rsync/daemon/follower.h"
#include "rsync/daemon/local_copy.h"
#include "rsync/daemon/publish.h"
#include "rsync/daemon/setup.h"
#include "rsync/source/module.h"
#include "rsync/source/source.h"
#include "rsync/state/changes.h"
#include "rsync/state/clock.h"
#include "rsync/state/guard.h"
#include "rsync/target/snapshot.h"
#include "rsync/target/target.h"

#define PROMOTE_S 10	     /* wait for quorum, and for the old source to step down */
#define PROMOTE_PASS_S 3     /* wait for a running pass, which is then aborted */
#define PROMOTE_SETTLED_S 15 /* wait after a membership change, until Pacemaker has all scores */
#define DEMOTE_S 10	     /* wait for the targets to catch up */
#define STEP_MS 50	     /* polling interval during a role change */

static void role_change_answer(struct server_request **request, int result,
			       const struct fault *fault)
{
	struct server_request *taken = TAKE(*request);

	if (taken && result)
		server_answer_fault(taken, result, fault);
	else if (taken)
		server_answer(taken, 0, "done\n");
}

static void role_change_start_target(struct role_change *c)
{
	struct fault fault = FAULT_INIT;

	if (!c->follower->target && follower_start(c->follower, &fault))
		log_line(&c->instance->log, LOG_ERR, "%s", fault.reason);
}

/* Callbacks from the source --------------------------------------------------------------------- */

/*
 * Announces the changes in one or more messages. Returns false unless all were sent. After a
 * failure the source resends the whole set with new sequence numbers.
 */
static bool role_change_announce(const struct changes *changes, void *data)
{
	struct role_change *c = data;
	struct ledger *ledger = &c->copy->ledger;
	struct position *at = &ledger->lineage.at;
	size_t from = 0;

	if (!cluster_is_quorate(c->cluster))
		return false;
	do {
		AUTO_BUF struct buf bytes = BUF_INIT;

		if (message_print_changes(at->generation, at->sequence + 1, changes, &from,
					  &bytes) ||
		    cluster_send(c->cluster, bytes.data, bytes.length))
			return false;
		at->sequence++;
		ledger->in_step = time(NULL);
	} while (from < changes->count && !changes->full);
	if (!changes->full)
		ledger->lineage.changed = *at;
	/* After a power failure, the state file must show that a node which had left is outdated. */
	local_copy_checkpoint_soon(c->copy, c->checkpoint_due);
	c->checkpoint_due = c->checkpoint_due && changes->full;
	publish_state_soon(c->publish);
	return true;
}

static void role_change_found_files(void *data)
{
	struct role_change *c = data;
	struct lineage *lineage = &c->copy->ledger.lineage;

	lineage->changed = lineage->at;
	local_copy_checkpoint_soon(c->copy, true);
	publish_state_soon(c->publish);
}

/* Called whenever the rsync server starts, since it rereads the certificate then. */
static void role_change_read_certificate(struct role_change *c)
{
	struct instance *i = c->instance;
	const char *name = setup_node_name(i, i->nodes.own);
	char address[INET_TEXT_MAX];

	if (i->config->transport != CONFIG_TLS)
		return;
	c->certified = certificate_read(i->config->tls_certificate_file, name, &i->address);
	if (!c->certified)
		log_line(
			&i->log, LOG_WARNING,
			"certificate %s names neither %s nor %s, so targets accept any certificate of its CA as this source",
			i->config->tls_certificate_file, name,
			inet_host_text(&i->address, address));
}

static void role_change_serving(void *data)
{
	struct role_change *c = data;

	role_change_read_certificate(c);
	c->failing = false;
	c->copy->text[0] = '\0';
	log_line(&c->instance->log, LOG_INFO, "serving %s, generation %llu",
		 c->instance->config->directory,
		 (unsigned long long)c->copy->ledger.lineage.at.generation);
	publish_state(c->publish);
	role_change_answer(&c->promote, 0, NULL);
}

static void role_change_failing(const struct fault *fault, void *data)
{
	struct role_change *c = data;

	c->failing = true;
	(void)snprintf(c->copy->text, sizeof(c->copy->text), "%.150s", fault->reason);
	log_line(&c->instance->log, LOG_WARNING, "%s", fault->reason);
	publish_state(c->publish);
	if (c->promote)
		role_change_step_soon(c);
}

/* A deployment is not a failure, so Pacemaker sees no change. */
static void role_change_refilling(void *data)
{
	struct role_change *c = data;
	char *text = c->copy->text;
	struct source_facts facts;

	source_describe(c->source, &facts);
	*text = '\0';
	if (facts.emptied)
		(void)snprintf(
			text, sizeof(c->copy->text),
			"%.80s is empty; waiting for new content before another node takes over",
			c->instance->config->directory);
	log_line(
		&c->instance->log, LOG_INFO, "%s",
		facts.emptied ?
			text :
		facts.refilled ?
			"deployment complete; the targets run a full comparison" :
		facts.refilling ?
			"the replicated directory has new content after it was emptied or replaced" :
			"deployment grace period has ended; targets report held deletions and failed transfers again");
	publish_state(c->publish);
}

/*
 * The directory was lost. This callback runs inside the source, so stopping the source is left to
 * role_change_step().
 */
static void role_change_lost(const struct fault *fault, void *data)
{
	struct role_change *c = data;

	role_change_failing(fault, c);
	c->copy->unfit = true;
	role_change_step_soon(c);
}

static int role_change_open_source(struct role_change *c, struct fault *fault)
{
	static const struct source_ops ops = {.announce = role_change_announce,
					      .found_changes = role_change_found_files,
					      .serving = role_change_serving,
					      .failing = role_change_failing,
					      .refilling = role_change_refilling,
					      .lost = role_change_lost};
	struct instance *i = c->instance;
	int r = i->config->mode == CONFIG_SNAPSHOT ? snapshot_prepare(i->config->directory, fault) :
						     0;

	return r ? r : source_start(&i->setting, &i->address, &ops, c, &c->source, fault);
}

/*
 * Promotion -------------------------------------------------------------------------------------
 */

static int role_change_mark(struct role_change *c, uint64_t generation, struct fault *fault)
{
	const struct rsync_config *config = c->instance->config;
	int r = config->mode == CONFIG_SNAPSHOT ? snapshot_prepare(config->directory, fault) : 0;

	return r ? r : guard_mark(config->directory, generation, fault);
}

static int role_change_become_source(struct role_change *c, struct fault *fault)
{
	struct ledger *ledger = &c->copy->ledger;
	const struct position before = ledger->lineage.at;
	const uint64_t known = roster_highest(&c->cluster->roster);
	const uint64_t generation = (known > ledger->highest ? known : ledger->highest) + 1;
	struct lineage lineage = ledger->lineage;
	int r = role_change_mark(c, generation, fault);

	if (r)
		return r;
	follower_stop(c->follower);
	/* This copy lacks the paths that a mount covers, so it does not continue the history. */
	if (c->copy->history.hidden)
		lineage = (struct lineage){.count = 0};
	lineage_branch(&lineage, generation);
	local_copy_complete(c->copy, &lineage);
	ledger->source = true;
	ledger->source_until = 0;
	r = local_copy_checkpoint(c->copy, fault);
	if (!r)
		r = role_change_open_source(c, fault);
	if (r)
		return r;
	c->role = ROLE_SOURCE;
	c->failing = false;
	log_line(
		&c->instance->log, LOG_INFO,
		"promoted to source, generation %llu; the local copy was generation %llu, sequence %llu",
		(unsigned long long)generation, (unsigned long long)before.generation,
		(unsigned long long)before.sequence);
	publish_state(c->publish);
	return 0;
}

int role_change_check_copy(const struct role_change *c, struct fault *fault)
{
	const char *directory = c->instance->config->directory;
	const struct local_copy *copy = c->copy;

	if (copy->unfit)
		return fault_set(fault, FAULT_GENERIC, -ESTALE, "%s", copy->text);
	if (copy->empty)
		return fault_set(fault, FAULT_GENERIC, -ESTALE,
				 "%s is empty: add content before promoting this node", directory);
	if (copy->ledger.highest && !copy->ledger.lineage.at.generation)
		return fault_set(
			fault, FAULT_GENERIC, -ESTALE,
			"%s has never been a complete copy: if its content is valid, run quorate-rsync accept",
			directory);
	if (copy->ledger.missed.generation)
		return fault_set(
			fault, FAULT_GENERIC, -ESTALE,
			"this copy is outdated: waiting for %.40s; to promote this node anyway, run quorate-rsync accept",
			setup_node_name(c->instance, copy->ledger.missed_node));
	return 0;
}

/* Returns 0; -EAGAIN with the fault set for a temporary obstacle; or another -errno for a permanent one. */
static int role_change_check(struct role_change *c, struct fault *fault)
{
	const struct roster *roster = &c->cluster->roster;
	const struct roster_entry *source = roster_source(roster);
	const uint32_t own = c->instance->nodes.own;
	struct target_facts facts;

	if (!cluster_is_quorate(c->cluster))
		return fault_set(fault, FAULT_GENERIC, -EAGAIN, "this node has no quorum");
	if (source && source->node != own)
		return fault_set(fault, FAULT_GENERIC, -EAGAIN, "%s is still the source",
				 setup_node_name(c->instance, source->node));
	if (role_change_check_copy(c, fault))
		return -ESTALE;
	if (roster_better(roster, own) && clock_seconds() - c->cluster->changed < PROMOTE_SETTLED_S)
		return fault_set(
			fault, FAULT_GENERIC, -ESTALE,
			"another node has a newer copy and now has a higher promotion score");
	target_describe(c->follower->target, &facts);
	if (facts.busy && clock_seconds() < c->step_until - PROMOTE_S + PROMOTE_PASS_S)
		return fault_set(fault, FAULT_GENERIC, -EAGAIN,
				 "a replication pass is still running");
	return 0;
}

static void role_change_give_up(struct role_change *c, int result, const struct fault *fault)
{
	source_stop(&c->source);
	c->role = ROLE_TARGET;
	c->failing = false;
	log_line(&c->instance->log, LOG_ERR, "cannot become the source: %s", fault->reason);
	role_change_answer(&c->promote, result, fault);
	role_change_start_target(c);
	publish_state(c->publish);
	follower_follow(c->follower);
}

static void role_change_try_to_promote(struct role_change *c)
{
	struct fault fault = FAULT_INIT;
	int r;

	if (local_copy_check(c->copy))
		publish_state_soon(c->publish);
	r = role_change_check(c, &fault);
	if (r == -EAGAIN && clock_seconds() < c->step_until) {
		(void)loop_timer_set(&c->step, STEP_MS);
		return;
	}
	if (!r)
		r = role_change_become_source(c, &fault);
	if (r)
		role_change_give_up(c, r, &fault);
}

/* The server is restarted after a failure, but a promotion that waits for it gets its error in the end. */
static void role_change_await_server(struct role_change *c)
{
	struct fault fault = FAULT_INIT;

	if (clock_seconds() < c->step_until && c->source)
		(void)loop_timer_set(&c->step, STEP_MS);
	else
		role_change_give_up(c, fault_set(&fault, FAULT_GENERIC, -EIO, "%s", c->copy->text),
				    &fault);
}

void role_change_promote(struct role_change *c, struct server_request *request)
{
	if (c->promote || c->demote) {
		server_answer(request, -EBUSY, "another role change is in progress");
		return;
	}
	c->promote = request;
	c->step_until = clock_seconds() + PROMOTE_S;
	if (c->role == ROLE_SOURCE) {
		struct source_facts facts = {.serving = false};

		if (c->source)
			source_describe(c->source, &facts);
		if (facts.serving)
			role_change_answer(&c->promote, 0, NULL);
		else
			role_change_step_soon(c);
		return;
	}
	c->role = ROLE_PROMOTING;
	role_change_try_to_promote(c);
}

/*
 * Demotion --------------------------------------------------------------------------------------
 */

/*
 * Set `conflicts` if this node may have files that no other node has. They are saved as conflicts
 * when it follows another source.
 */
static void role_change_become_target(struct role_change *c, bool conflicts)
{
	source_stop(&c->source);
	module_end_left(c->instance->loop);
	c->role = ROLE_TARGET;
	c->copy->ledger.conflicts = conflicts;
	c->copy->ledger.source = false;
	local_copy_checkpoint_soon(c->copy, true);
}

struct role_change_targets {
	size_t count;
	size_t flushed; /* targets that have everything written before the demotion */
	size_t level;	/* targets that also have all later changes */
	size_t working; /* targets that still lack earlier writes, but report no error */
};

static struct role_change_targets role_change_count_targets(const struct role_change *c)
{
	const struct roster *roster = &c->cluster->roster;
	struct role_change_targets targets = {.count = 0};

	for (size_t i = 0; i < roster->count; i++) {
		const struct roster_entry *entry = &roster->entries[i];
		const struct position *at = &entry->lineage.at;
		const bool flushed = position_same_generation(at, &c->copy->ledger.lineage.at) &&
				     c->flushed && at->sequence >= c->flushed;

		if (entry->node == c->instance->nodes.own)
			continue;
		targets.count++;
		targets.flushed += flushed;
		targets.level += flushed && at->sequence >= c->copy->ledger.lineage.at.sequence;
		targets.working += at->generation && !flushed &&
				   !(entry->state.flags & (MESSAGE_SICK | MESSAGE_STALLED));
	}
	return targets;
}

static void role_change_try_to_demote(struct role_change *c)
{
	struct source_facts facts = {.pending = 0};
	struct role_change_targets targets;
	bool waits, shared;

	if (c->source)
		source_describe(c->source, &facts);
	if (facts.flushed && !c->flushed)
		c->flushed = c->copy->ledger.lineage.at.sequence;
	targets = role_change_count_targets(c);
	if (clock_seconds() < c->step_until)
		waits = targets.count && (facts.pending || targets.level < targets.count);
	else
		waits = targets.working && (facts.flushing || facts.flushed) &&
			clock_seconds() < c->demote_until;
	shared = c->source && targets.count && targets.flushed == targets.count;
	if (waits && c->source && cluster_is_quorate(c->cluster)) {
		(void)loop_timer_set(&c->step, STEP_MS);
		return;
	}
	role_change_become_target(c, !shared);
	c->failing = false;
	log_line(&c->instance->log, shared || !targets.count ? LOG_INFO : LOG_WARNING,
		 "demoted: %zu of %zu targets have confirmed all earlier writes%s", targets.flushed,
		 targets.count,
		 shared ? "" : "; files that the next source lacks will be saved as conflicts");
	role_change_start_target(c);
	publish_state(c->publish);
	follower_follow(c->follower);
	role_change_answer(&c->demote, 0, NULL);
}

void role_change_demote(struct role_change *c, struct server_request *request, long long seconds)
{
	struct fault fault = FAULT_INIT;

	if (c->promote) {
		(void)fault_set(&fault, FAULT_GENERIC, -ECANCELED,
				"promotion cancelled by a demotion");
		role_change_give_up(c, -ECANCELED, &fault);
	}
	if (c->demote) {
		server_answer(request, -EBUSY, "another role change is in progress");
		return;
	}
	c->demote = request;
	if (c->role == ROLE_TARGET) {
		role_change_answer(&c->demote, 0, NULL);
		return;
	}
	c->role = ROLE_DEMOTING;
	c->step_until = clock_seconds() + DEMOTE_S;
	c->demote_until = clock_seconds() + seconds;
	c->flushed = 0;
	if (c->source)
		source_flush(c->source);
	role_change_try_to_demote(c);
}

/* Another node became the source during a partition. Later changes here exist on no other node. */
static void role_change_step_down(struct role_change *c)
{
	struct fault fault = FAULT_INIT;

	log_line(&c->instance->log, LOG_WARNING,
		 "stepping down: another node is the source of a newer generation");
	role_change_become_target(c, true);
	(void)fault_set(&fault, FAULT_GENERIC, -ECANCELED, "another node is the source");
	role_change_answer(&c->promote, -ECANCELED, &fault);
	role_change_start_target(c);
	role_change_answer(&c->demote, 0, NULL);
	publish_state(c->publish);
	follower_follow(c->follower);
}

/* Common steps ---------------------------------------------------------------------------------- */

void role_change_step(struct role_change *c)
{
	const struct roster_entry *source = roster_source(&c->cluster->roster);

	if (c->role == ROLE_PROMOTING) {
		role_change_try_to_promote(c);
	} else if (c->role == ROLE_SOURCE || c->role == ROLE_DEMOTING) {
		if (source && source->node != c->instance->nodes.own &&
		    source->lineage.at.generation > c->copy->ledger.lineage.at.generation)
			role_change_step_down(c);
		else if (c->promote && c->failing)
			role_change_await_server(c);
		else if (c->copy->unfit && c->source)
			source_stop(&c->source);
		else if (c->role == ROLE_DEMOTING)
			role_change_try_to_demote(c);
	}
}

static void role_change_step_now(void *data)
{
	role_change_step(data);
}

void role_change_step_soon(struct role_change *c)
{
	(void)loop_timer_set(&c->step, 0);
}

void role_change_open(struct role_change *c)
{
	loop_timer_init(&c->step, c->instance->loop, role_change_step_now, c);
	c->instance->setting.lineage = &c->copy->ledger.lineage;
}

void role_change_pause(struct role_change *c)
{
	c->paused = c->role == ROLE_SOURCE;
	if (!c->paused)
		return;
	c->role = ROLE_TARGET;
	publish_state(c->publish);
}

void role_change_leave(struct role_change *c, struct handover *handover)
{
	if (!c->paused)
		return;
	handover_add(handover, "sequence", (long long)c->copy->ledger.lineage.at.sequence);
	source_leave(&c->source, handover);
}

/*
 * An older release passes the sequence number 0. Its daemon was demoted first, so the state file
 * contains the real number.
 */
void role_change_continue(struct role_change *c)
{
	struct ledger *ledger = &c->copy->ledger;
	const long long sequence = handover_take("sequence");

	if (sequence < 0 || !ledger->lineage.at.generation)
		return;
	if (sequence)
		ledger->lineage.at.sequence = (uint64_t)sequence;
	ledger->source = c->copy->current = true;
	(void)role_change_mark(c, ledger->lineage.at.generation, NULL);
	local_copy_save(c->copy);
	follower_stop(c->follower);
	c->role = ROLE_SOURCE;
}

void role_change_close(struct role_change *c)
{
	loop_timer_clear(&c->step);
	source_stop(&c->source);
}

void role_change_suspend(struct role_change *c)
{
	module_end_left(c->instance->loop);
	c->copy->current = c->copy->current && c->role != ROLE_TARGET;
	if (!c->source)
		return;
	log_line(&c->instance->log, LOG_WARNING, "no quorum: no longer serving the directory");
	source_stop(&c->source);
}

void role_change_resume(struct role_change *c)
{
	struct fault fault = FAULT_INIT;

	role_change_step(c);
	if (c->role != ROLE_SOURCE || c->source || c->copy->unfit)
		return;
	if (role_change_open_source(c, &fault))
		role_change_failing(&fault, c);
}

void role_change_follow(struct role_change *c)
{
	if (c->role == ROLE_TARGET)
		follower_follow(c->follower);
}

void role_change_roll_back(struct role_change *c, struct server_request *request)
{
	const struct rsync_config *config = c->instance->config;
	struct fault fault = FAULT_INIT;
	int r;

	if (c->role != ROLE_SOURCE || config->mode != CONFIG_SNAPSHOT) {
		server_answer(request, -EINVAL,
			      config->mode == CONFIG_SNAPSHOT ?
				      "only the source can roll back: the targets follow it" :
				      "rollback requires mode=snapshot");
		return;
	}
	source_stop(&c->source);
	r = snapshot_roll_back(config->directory, &fault);
	if (!r)
		r = role_change_mark(c, c->copy->ledger.lineage.at.generation, &fault);
	if (r)
		server_answer_fault(request, r, &fault);
	else
		server_answer(request, 0, "done\n");
	role_change_resume(c);
}
