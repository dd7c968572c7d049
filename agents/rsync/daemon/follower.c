// SPDX-License-Identifier: BSD-3-Clause
/*
 * Connects the target (rsync/target/target.h) to the daemon: selects its source, records its passes in the
 * state file, and schedules the hooks.
 */

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "rsync/config.h"
#include "rsync/daemon/daemon.h"
#include "rsync/state/guard.h"
#include "rsync/state/path_sample.h"
#include "rsync/target/hooks.h"

/* a source announces a write within this time after the debounce */
#define WRITE_ANNOUNCE_LATENCY_MAX_S 3
/* time for Pacemaker to promote a node whose generation is higher than the source's */
#define NEWER_COPY_PROMOTE_TIMEOUT_S 30

/* Logs each error once, since the target retries continuously. */
static void follower_log_error(struct daemon *d, const struct target_status *status)
{
	const bool in_error = status->failing || status->deletions_held || status->dir_check_failed;
	const char *text = in_error ? status->error : "";

	if ((!in_error && !status->in_sync) || !strcmp(text, d->logged_error))
		return;
	(void)snprintf(d->logged_error, sizeof(d->logged_error), "%s", text);
	log_line(&d->instance.log, in_error ? LOG_WARNING : LOG_INFO, "%s",
		 in_error ? text : "in sync again");
}

/* Writes the generation file first, then the state file. */
static void follower_record_complete_copy(struct daemon *d, const struct target_status *status)
{
	struct local_copy *copy = &d->local_copy;
	const char *directory = d->instance.config->directory;
	struct changes *sample = &copy->pass_history.path_sample;
	struct lineage lineage = copy->receipt_context.source_lineage;
	const bool changed =
		!position_same_generation(&copy->state.lineage.position, &lineage.position);
	const bool urgent = changed || copy->state.unreceived_change_position.generation ||
			    copy->state.lacks_blocked_paths;
	struct fault fault = FAULT_INIT;

	if (guard_write_generation_file(directory, lineage.position.generation, &fault)) {
		log_line(&d->instance.log, LOG_ERR, "%s", fault.reason);
		return;
	}
	lineage_set_sequence(&lineage, status->applied_sequence);
	local_copy_mark_complete(copy, &lineage);
	copy->state.lacks_blocked_paths = !status->copy_complete;
	/* Content that was deleted during the pass must still be noticed. */
	if (!path_sample_is_mostly_missing(sample, directory))
		path_sample_take(sample, directory, &d->instance.filter);
	if (urgent)
		local_copy_checkpoint_soon(copy, true);
	if (changed)
		log_line(&d->instance.log, LOG_INFO, "completed the copy of generation %llu",
			 (unsigned long long)lineage.position.generation);
}

static void follower_set_sequence(struct daemon *d, uint64_t sequence)
{
	struct local_copy *copy = &d->local_copy;
	struct lineage *own = &copy->state.lineage;
	const long long settle = WRITE_ANNOUNCE_LATENCY_MAX_S + d->instance.config->debounce / 1000;

	if (clock_sec(CLOCK_MONOTONIC) - d->own_sequence_sampled_at >= settle) {
		d->own_sequence_prev_sample = d->own_sequence_last_sample;
		d->own_sequence_last_sample = own->position.sequence;
		d->own_sequence_sampled_at = clock_sec(CLOCK_MONOTONIC);
	}
	own->last_change_position = copy->receipt_context.source_lineage.last_change_position;
	lineage_set_sequence(own, sequence);
	if (position_is_after(&own->position, &copy->flushed_lineage.position))
		local_copy_checkpoint_soon(copy, false);
	if (d->flush_at_sequence && sequence >= d->flush_at_sequence) {
		d->flush_at_sequence = 0;
		local_copy_checkpoint_soon(copy, true);
	}
}

/*
 * A promotion flushes the filesystem while the site is down. This does most of that beforehand: now, and again when
 * the copy has reached the sequence number.
 */
void follower_expect_promotion(struct daemon *d, uint64_t sequence)
{
	if (!d->follows_source)
		return;
	d->flush_at_sequence = sequence;
	local_copy_checkpoint_soon(&d->local_copy, true);
}

/*
 * Records a pass, and ends the outdated state (rsync/daemon/election.c) once the missed change has arrived. A
 * large file or a failing path holds the position back, but must not prevent a failover.
 */
static void update_position_after_pass(struct daemon *d, const struct target_status *status)
{
	struct local_copy *copy = &d->local_copy;
	struct sync_position *own = &copy->state.lineage.position,
			     *missed = &copy->state.unreceived_change_position;
	const bool same =
		position_same_generation(own, &copy->receipt_context.source_lineage.position);

	if (same)
		follower_set_sequence(d, status->applied_sequence);
	if (!status->only_single_paths_left &&
	    !(missed->generation && same && !position_is_after(missed, own)))
		return;
	if (missed->generation)
		local_copy_checkpoint_soon(copy, true);
	missed->generation = 0;
	copy->known_up_to_date = true;
}

/* Starts or extends the wait for the end of a burst of passes. */
static void follower_schedule_hooks(struct daemon *d)
{
	const long long now = clock_sec(CLOCK_MONOTONIC);

	if (!hooks_due_or_running(&d->instance.hooks))
		return;
	if (!d->hooks_must_start_by)
		d->hooks_must_start_by = now + HOOKS_DELAY_MAX_S;
	if (!d->hooks_start_timer.is_armed || now < d->hooks_must_start_by)
		loop_timer_set(&d->hooks_start_timer, HOOKS_IDLE_DELAY_MS);
}

/* Schedules hooks that are due from before a restart, a reload or a promotion. No pass may ever follow. */
void follower_resume_hooks(struct daemon *d)
{
	if (!d->hooks_start_timer.is_armed && !target_get_status(d->local_target).pass_running)
		follower_schedule_hooks(d);
}

static void follower_on_pass_done(const struct target_status *status, bool completed, void *data)
{
	struct daemon *d = data;

	follower_schedule_hooks(d);
	follower_log_error(d, status);
	if (d->follows_source) { /* a pass that was stopped says nothing about the next source */
		if (completed)
			follower_record_complete_copy(d, status);
		update_position_after_pass(d, status);
	}
	if (status->in_sync)
		d->local_copy.state.last_in_sync_at_s = time(NULL);
	publish_to_peers_soon(d);
	if (d->role == ROLE_PROMOTING)
		loop_timer_set(&d->role_change_step_timer, 0);
}

void follower_run_hooks(void *data)
{
	struct daemon *d = data;

	if (target_get_status(d->local_target).pass_running &&
	    clock_sec(CLOCK_MONOTONIC) < d->hooks_must_start_by) {
		loop_timer_set(&d->hooks_start_timer, HOOKS_IDLE_DELAY_MS);
		return;
	}
	d->hooks_must_start_by = 0;
	hooks_run_due(&d->instance.ctx);
}

static void follower_on_files_received(void *data)
{
	publish_to_peers_soon(data);
}

int follower_start(struct daemon *d, struct fault *fault)
{
	static const struct target_ops ops = {.on_status = follower_on_pass_done,
					      .on_files_received = follower_on_files_received};

	return target_start(&d->instance.ctx, &ops, d, &d->local_target, fault);
}

void follower_stop(struct daemon *d)
{
	target_stop(&d->local_target);
	changes_clear(&d->local_copy.pass_history.path_sample);
	d->follows_source = false;
}

/* Makes the directory count as a new one. Returns 0, or -errno with the fault set. */
int follower_forget_position(struct daemon *d, struct fault *fault)
{
	const int r = local_copy_forget_position(&d->local_copy, fault);

	if (r)
		return r;
	log_line(&d->instance.log, LOG_NOTICE,
		 "%s no longer counts as a complete copy; it needs a full pass from a source",
		 d->instance.config->directory);
	follower_stop(d);
	publish_to_peers_soon(d);
	return follower_start(d, fault);
}

static void follower_attach_source(struct daemon *d, const struct node_table_entry *entry)
{
	static const char *const relations[] = {[LINEAGE_EQUAL] = "is equal",
						[LINEAGE_ANCESTOR] = "is older",
						[LINEAGE_DESCENDANT] = "is newer",
						[LINEAGE_DIVERGED] = "has diverged"};
	const struct state_file *state = &d->local_copy.state;
	const struct sync_position *own = &state->lineage.position,
				   *position = &entry->lineage.position;
	const enum lineage_relation relation =
		lineage_compare(&state->lineage, &d->local_copy.receipt_context.source_lineage);
	const struct followed_source source = {.generation = position->generation,
					       .sequence = position->sequence,
					       .address = entry->state.address,
					       .port = entry->state.port,
					       .is_scanning = !position->sequence};
	const bool same = position_same_generation(own, position);
	const struct target_local_state local = {
		.local_generation = own->generation,
		.sequence = same ? own->sequence : 0,
		.copy_complete = same && !state->lacks_blocked_paths,
		/* A directory that was never in sync contains local content. */
		.may_have_unique_files = state->may_have_unique_files || state->was_source ||
					 !own->generation || relation == LINEAGE_DESCENDANT ||
					 relation == LINEAGE_DIVERGED,
		.last_in_sync_at_s = state->last_in_sync_at_s};

	log_line(&d->instance.log, LOG_INFO,
		 "replicating from %s, generation %llu; the local copy %s",
		 instance_node_name(&d->instance, entry->node),
		 (unsigned long long)position->generation, relations[relation]);
	d->follows_source = true;
	d->flush_at_sequence = 0;
	d->local_copy.acceptance = ACCEPTED_NEVER;
	d->own_sequence_last_sample = d->own_sequence_prev_sample = local.sequence;
	d->local_copy.receipt_context.files_may_be_unique_after = state->files_may_be_unique_after;
	target_follow(d->local_target, &source, &local);
}

static bool follower_accepts_source(const struct daemon *d, const struct node_table_entry *source)
{
	const struct local_copy *copy = &d->local_copy;

	if (copy->state_file_damaged || !quorum_is_confirmed(d->cluster.quorum) || !source ||
	    source->node == d->instance.nodes.local_id || !source->state.address.family)
		return false;
	if (source->lineage.position.generation >= copy->state.lineage.position.generation)
		return true;
	return d->follows_source || clock_sec(CLOCK_MONOTONIC) - d->cluster.membership_changed_at >=
					    NEWER_COPY_PROMOTE_TIMEOUT_S;
}

/* Returns whether most content was deleted locally. An empty or unmounted directory is rejected instead. */
static bool follower_content_was_deleted(struct daemon *d)
{
	struct local_copy *copy = &d->local_copy;

	if (!path_sample_is_mostly_missing(&copy->pass_history.path_sample,
					   d->instance.config->directory))
		return false;
	if (local_copy_update_promotable(copy))
		publish_to_peers_soon(d);
	return !copy->rejected_as_source;
}

/* The target follows no source without quorum, or if the state file is corrupt. */
void follower_update_source(struct daemon *d)
{
	const struct node_table_entry *entry = node_table_find_source(&d->cluster.node_table);
	struct lineage *source = &d->local_copy.receipt_context.source_lineage;
	struct state_file *state = &d->local_copy.state;
	bool same;

	if (!d->local_target || d->role != ROLE_TARGET)
		return;
	if (follower_content_was_deleted(d) && follower_forget_position(d, NULL))
		return;
	if (!follower_accepts_source(d, entry)) {
		if (d->follows_source)
			target_follow(d->local_target, NULL, NULL);
		d->follows_source = false;
		return;
	}
	/* Otherwise the first file to arrive would make it a complete copy again. */
	if (d->local_copy.directory_wiped && follower_forget_position(d, NULL))
		return;
	if (entry->lineage.position.generation > state->highest_generation) {
		state->highest_generation = entry->lineage.position.generation;
		local_copy_write_state_or_log(&d->local_copy);
	}
	certificate_format_verify_option(entry->state.flags,
					 instance_node_name(&d->instance, entry->node),
					 &entry->state.address, d->instance.tls_verify_option);
	same = position_same_generation(&source->position, &entry->lineage.position);
	/* The target tells generations apart by their numbers, so a reused one needs a new target. */
	if (!same && source->position.generation == entry->lineage.position.generation) {
		follower_stop(d);
		if (follower_start(d, NULL))
			return;
	}
	/* Change messages may have overtaken the source's last state. */
	if (!same || entry->lineage.position.sequence >= source->position.sequence)
		*source = entry->lineage;
	source->includes_all_older = source->includes_all_older && !state->may_have_unique_files &&
				     !state->was_source;
	if (d->follows_source && same)
		target_on_source_sequence(d->local_target, source->position.sequence);
	else
		follower_attach_source(d, entry);
}

/* Returns whether replication has stalled for longer than a normal lag. */
bool follower_is_stalled(const struct daemon *d)
{
	const struct target_status status = target_get_status(d->local_target);

	return d->follows_source && status.failing_completely &&
	       status.backlog_s >= LAG_TOLERANCE_S;
}

/* Call when the source has left without a demotion, before follower_update_source(). */
void follower_on_source_lost(struct daemon *d)
{
	const struct lineage *source = &d->local_copy.receipt_context.source_lineage;
	struct state_file *state = &d->local_copy.state;

	if (!d->local_target || !source->position.generation)
		return;
	state->may_have_unique_files = true;
	if (!state->files_may_be_unique_after.generation) {
		state->files_may_be_unique_after = source->position;
		state->files_may_be_unique_after.sequence = d->own_sequence_prev_sample;
	}
	local_copy_write_state_or_log(&d->local_copy);
}

void follower_on_changes(const struct sync_message *changes, void *data)
{
	struct daemon *d = data;
	struct lineage *source = &d->local_copy.receipt_context.source_lineage;

	if (!d->local_target || !d->follows_source ||
	    changes->generation != source->position.generation)
		return;
	source->position.sequence = changes->sequence;
	if (changes->path_count)
		source->last_change_position = source->position;
	target_on_source_changes(d->local_target, changes);
}
