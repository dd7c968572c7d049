// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/target.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <time.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/line.h"
#include "daemon/loop.h"
#include "rsync/config.h"
#include "rsync/state/changes.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/history.h"
#include "rsync/state/message.h"
#include "rsync/target/fresh_files.h"
#include "rsync/target/large_files.h"
#include "rsync/target/pass.h"
#include "rsync/target/pull.h"

#define FAILURES_BEFORE_FULL_PASS 3    /* consecutive failed batches before a full pass */
#define SYMLINK_OR_DELETE_DEFERS_MAX 3 /* consecutive passes that may defer links and deletions */
#define TARGET_DEFER_DELAY_MS 200
#define TARGET_AWAIT_FILES_DELAY_MS 5000 /* until deletions check whether their wait has expired */
/* consecutive full passes with unannounced repairs that are a failure */
#define TARGET_UNCONVERGED_PASSES_MAX 4
#define DIR_CHECK_RETRY_DELAY_MS 10000
#define SOURCE_SCAN_WAIT_MS 10000
#define REFILL_VERIFY_DELAY_MS 5000
#define CLOCK_SKEW_MARGIN_S 60 /* seconds; exceeds any clock difference between nodes */
/* A copy is usable without this many paths, or without one in a hundred. */
#define TOLERATED_PATHS 10
#define TOLERATED_LATE_PATHS 100  /* more are bulk work, such as a release */
#define MANUAL_SYNC_REPEATS_MAX 2 /* of a requested pass, for changes announced meanwhile */

/* `retry_timer`, a new source or the administrator ends the last three states. */
enum target_state {
	TARGET_NO_SOURCE,
	TARGET_IDLE, /* the next pass starts as soon as there is work */
	TARGET_PASS_RUNNING,
	TARGET_AWAITING_SOURCE_SCAN, /* also ends with the first announcement */
	TARGET_BACKOFF,		     /* the last pass failed as a whole */
	TARGET_DIR_CHECK_FAILED,     /* no pass can start in the directory (rsync/state/guard.h) */
};

/* How far the copy of the followed generation has come. */
enum target_copy_state {
	TARGET_COPY_UNCOMPARED,
	TARGET_COPY_PATHS_LEFT, /* a full pass has ended, but some of its paths are outstanding */
	TARGET_COPY_COMPLETE,
};

/* Reasons for a pass besides the pending paths. */
enum target_due_work {
	TARGET_DUE_DEFERRED_PATHS = 1,
	TARGET_DUE_FAILED_PATHS = 2,
	TARGET_DUE_VERIFY = 4, /* a full pass, although nothing is known to be missing */
	TARGET_DUE_FULL_PASS = 8,
};

/* The administrator's request for a full pass. */
struct manual_sync {
	enum {
		MANUAL_SYNC_NONE,
		MANUAL_SYNC_WAITING,
		MANUAL_SYNC_RUNNING,
		MANUAL_SYNC_FINISHING
	} stage;
	void (*done)(int result, const struct fault *fault, void *data);
	void *callback_data;
	bool ignore_delete_limits;
	uint64_t sequence_at_pass_start; /* the latest change message when its pass started */
	unsigned repeated_passes;
};

struct sync_target {
	const struct daemon_context *ctx;
	const struct target_ops *ops;
	void *callback_data;
	struct followed_source source;
	struct target_local_state local_state;
	enum target_state state;
	enum target_copy_state completeness;
	unsigned due_work; /* bits of enum target_due_work */
	struct manual_sync manual_sync;

	struct changes pending_paths; /* announced, but not yet part of a pass */
	struct changes paths_in_pass;
	struct changes deferred_paths; /* links and deletions that wait (rsync/target/cutover.c) */
	/* The deferred paths that keep the copy before `overdue_sequence`; see target_advance_position(). */
	struct changes overdue_paths;
	uint64_t overdue_sequence;
	struct changes failed_paths; /* paths that could not be replicated */
	bool has_missed_changes; /* paths that `pending_paths` does not list may have changed too */
	long long changes_missed_since_s; /* for the next full pass */
	uint64_t latest_sequence;	  /* sequence number of the latest change message */
	uint64_t applied_sequence;	  /* sequence number of the last fully applied one */
	/* the value that `applied_sequence` gets if the running pass succeeds */
	uint64_t sequence_at_pass_start;
	long long pass_started_at_s; /* in monotonic seconds */
	long long backlog_since_s;   /* in monotonic seconds; 0: there is no backlog */
	bool compared; /* a full pass from this source has been applied, with the paths that it deferred */

	struct sync_pass *pass;
	struct pass_options pass_options; /* of the running or last pass */
	struct pass_result last_result;	  /* its result, without the sets */
	bool deletions_held;		  /* deletions wait for the administrator */
	bool release_link_waits;	  /* in the last applied pass */
	bool disk_was_full;	/* single paths or the whole pass have failed for lack of space */
	bool full_pass_overdue; /* `overdue_paths` is from the last full pass */
	bool comparison_incomplete; /* the last comparison has missed some paths */
	/* Consecutive passes that failed, failed on the same paths, deferred, or repaired. */
	unsigned failed_passes, path_failure_passes, passes_with_deferrals, unconverged_passes;
	uint64_t source_path_count;
	unsigned checksum_sample_round;
	struct recent_deletions deletions_toward_limit, old_app_release_deletions;

	struct pull *prewarmed_pull;	 /* for the next batch */
	struct large_files *large_files; /* NULL with mode=snapshot */
	struct fresh_files fresh_files;
	struct loop_timer retry_timer, verify_timer, deferred_pass_timer;
	long long out_of_sync_since_s; /* in monotonic seconds; 0: in sync */
	/* Once this sequence number is applied, the copy has every change from before that time. */
	uint64_t lag_sample_sequence;
	long long lag_sampled_at_s;
	long long last_in_sync_at_s; /* in seconds since the epoch */
	char failure_reason[256], path_failure_reason[256], deletion_hold_reason[256];
};

/* Returns whether finished passes have left paths for later, other than large files. */
static bool has_failed_or_deferred_paths(const struct sync_target *t)
{
	return t->path_failure_passes || changes_has_any(&t->deferred_paths);
}

static bool target_in_sync(const struct sync_target *t)
{
	return t->completeness != TARGET_COPY_UNCOMPARED &&
	       t->applied_sequence == t->latest_sequence && !changes_has_any(&t->pending_paths) &&
	       !has_failed_or_deferred_paths(t) && !large_files_pending_count(t->large_files) &&
	       !(t->due_work & TARGET_DUE_FULL_PASS) && !t->unconverged_passes &&
	       !t->failed_passes && !t->deletions_held && t->state != TARGET_DIR_CHECK_FAILED &&
	       (!t->pass || t->pass_options.full_pass);
}

static bool paths_are_few(const struct sync_target *t, size_t count)
{
	return count <= MAX(TOLERATED_PATHS, t->source_path_count / 100);
}

/* Returns whether a comparison for changes that were not announced is due or running. */
static bool may_lack_unlisted_changes(const struct sync_target *t)
{
	return t->due_work & TARGET_DUE_FULL_PASS || t->pending_paths.needs_full_sync ||
	       t->changes_missed_since_s || (t->pass && t->pass_options.changes_missed_since_s);
}

/* Returns whether passes fail as a whole or for many paths, or leave the node with an old release. */
static bool target_is_stuck(const struct sync_target *t)
{
	/* A pass that only fails to converge, because of a local writer, has applied everything. */
	return (t->failed_passes && !t->unconverged_passes) || t->release_link_waits ||
	       !paths_are_few(t, t->failed_paths.count +
					 large_files_get_status(t->large_files).blocked_count);
}

/*
 * The backlog decides whether a copy is fit to be served and promoted. Unlike the lag, it ignores large files,
 * held and deferred deletions, and a few paths that fail or are late. Each applied pass moves its start to that
 * of the pass, so it stays young on a source that is never idle.
 */
static void target_update_backlog(struct sync_target *t)
{
	if (t->state == TARGET_NO_SOURCE ||
	    (t->compared && !target_is_stuck(t) && !may_lack_unlisted_changes(t) &&
	     t->pending_paths.count + t->paths_in_pass.count <= TOLERATED_LATE_PATHS))
		t->backlog_since_s = 0;
	else if (!t->backlog_since_s)
		t->backlog_since_s = clock_sec(CLOCK_MONOTONIC);
}

static long long seconds_since(long long start_s)
{
	return start_s ? clock_sec(CLOCK_MONOTONIC) - start_s : 0;
}

/* A target of a busy source is never in sync. Its lag is bounded as long as its position advances. */
static void target_update_lag(struct sync_target *t)
{
	struct target_status status;

	target_update_backlog(t);
	if (target_in_sync(t)) {
		t->out_of_sync_since_s = 0;
		t->last_in_sync_at_s = time(NULL);
		return;
	}
	status = target_get_status(t);
	if (!t->out_of_sync_since_s)
		t->out_of_sync_since_s = clock_sec(CLOCK_MONOTONIC);
	else if (status.applied_sequence >= t->lag_sample_sequence && status.copy_complete &&
		 !status.failing && !t->deletions_held && !t->unconverged_passes)
		t->out_of_sync_since_s = t->lag_sampled_at_s;
	else
		return;
	t->lag_sample_sequence = MAX(t->latest_sequence, status.applied_sequence + 1);
	t->lag_sampled_at_s = clock_sec(CLOCK_MONOTONIC);
}

/* Schedules a full pass that does not rely on size and time for changes since the last sync. */
static void target_schedule_comparison(struct sync_target *t, enum target_due_work due)
{
	/*
	 * The source's directory may have been replaced. The source cannot close a connection that sshd
	 * has accepted, which would still serve the old directory.
	 */
	if (t->ctx->config->transport == CONFIG_TRANSPORT_SSH)
		pull_reconnect_prewarmed(t->prewarmed_pull);
	t->due_work |= due;
	t->has_missed_changes = t->has_missed_changes || due == TARGET_DUE_FULL_PASS;
	if (!t->changes_missed_since_s)
		t->changes_missed_since_s = t->last_in_sync_at_s - CLOCK_SKEW_MARGIN_S;
}

/* Reporting ------------------------------------------------------------------------------------ */

static void target_answer_manual_sync(struct sync_target *t, int error, const char *reason)
{
	const struct manual_sync sync = t->manual_sync;
	struct fault fault = FAULT_INIT;

	t->manual_sync = (struct manual_sync){.stage = MANUAL_SYNC_NONE};
	if (error)
		(void)fault_set(&fault, FAULT_GENERIC, error, "%s", reason);
	if (sync.stage != MANUAL_SYNC_NONE)
		sync.done(error, &fault, sync.callback_data);
}

/*
 * Answers the request when its pass has ended and nothing of that is outstanding, or at the first error. A busy
 * source always leaves some path outstanding, so a position beyond that pass is enough too.
 */
static void target_advance_manual_sync(struct sync_target *t, const struct target_status *status)
{
	const bool outstanding = has_failed_or_deferred_paths(t) ||
				 large_files_pending_count(t->large_files);
	const bool overtaken = status->copy_complete &&
			       status->applied_sequence > t->manual_sync.sequence_at_pass_start;

	if (t->manual_sync.stage != MANUAL_SYNC_FINISHING)
		return;
	if (status->failing || t->last_result.outcome != OUTCOME_DONE) {
		target_answer_manual_sync(t, -EIO, status->error);
	} else if (t->deletions_held) {
		target_answer_manual_sync(t, -EDQUOT, t->deletion_hold_reason);
	} else if (t->unconverged_passes ||
		   (!outstanding && t->manual_sync.sequence_at_pass_start != t->latest_sequence &&
		    t->manual_sync.repeated_passes++ < MANUAL_SYNC_REPEATS_MAX)) {
		t->manual_sync.stage = MANUAL_SYNC_WAITING;
		t->manual_sync.ignore_delete_limits = false;
	} else if (!outstanding || overtaken) {
		target_answer_manual_sync(t, 0, NULL);
	}
}

/* Without a position, a copy could never take over because of one path that cannot be replicated. */
static bool first_copy_lacks_only_blocked_paths(const struct sync_target *t,
						const struct target_status *status)
{
	const struct large_files_status large = large_files_get_status(t->large_files);

	return !t->local_state.local_generation && status->only_single_paths_left &&
	       !large.arriving_count &&
	       paths_are_few(t,
			     t->failed_paths.count + t->deferred_paths.count + large.blocked_count);
}

static void target_report_status(struct sync_target *t)
{
	struct target_status status;
	bool completed;

	target_update_lag(t);
	status = target_get_status(t);
	/* The daemon writes the generation file now. Only from then on may the guard require it. */
	completed = t->completeness == TARGET_COPY_PATHS_LEFT &&
		    (status.copy_complete || first_copy_lacks_only_blocked_paths(t, &status));
	if (completed && status.copy_complete)
		t->completeness = TARGET_COPY_COMPLETE;
	if (completed)
		t->local_state.local_generation = t->source.generation;
	t->ops->on_status(&status, completed, t->callback_data);
	target_advance_manual_sync(t, &status);
}

struct target_status target_get_status(const struct sync_target *t)
{
	if (!t)
		return (struct target_status){.pass_running = false};

	const bool rejected = t->state == TARGET_DIR_CHECK_FAILED;
	const bool disk_full = t->path_failure_passes && t->disk_was_full;
	/* In a busy directory, paths often fail once because they change during the transfer. */
	const bool failing = t->failed_passes > (t->last_result.outcome == OUTCOME_PARTIAL) ||
			     t->path_failure_passes > 1 || disk_full;
	const struct large_files_status large = large_files_get_status(t->large_files);
	const bool failing_completely = t->failed_passes > 1 ||
					(disk_full && !paths_are_few(t, t->failed_paths.count));
	const bool awaits_large_files = large.pending_count && !t->path_failure_passes &&
					!may_lack_unlisted_changes(t) &&
					(t->compared || !t->last_result.symlink_or_delete_waiting);
	struct target_status status = {
		.pass_running = t->pass != NULL,
		.copy_complete = !large.missing_count &&
				 (t->completeness == TARGET_COPY_COMPLETE ||
				  (t->completeness == TARGET_COPY_PATHS_LEFT &&
				   !t->path_failure_passes && !t->full_pass_overdue)),
		.in_sync = target_in_sync(t),
		.deletions_held = t->deletions_held,
		.dir_check_failed = rejected,
		.failing = failing || large.failing,
		.failing_completely = failing_completely,
		.only_single_paths_left = (t->path_failure_passes > 1 || awaits_large_files) &&
					  !t->failed_passes && !failing_completely &&
					  paths_are_few(t, large.arriving_count),
		.outnumbers_source = t->last_result.outnumbers_source,
		.applied_sequence = t->applied_sequence,
		.pending_paths = t->pending_paths.count +
				 (t->pass ? t->paths_in_pass.count : t->deferred_paths.count) +
				 t->failed_paths.count + large.pending_count +
				 (t->due_work & TARGET_DUE_FULL_PASS ||
				  t->pending_paths.needs_full_sync || t->comparison_incomplete ||
				  (t->pass && t->completeness == TARGET_COPY_UNCOMPARED)),
		.lag_s = seconds_since(t->out_of_sync_since_s),
		.compared = t->compared && !target_is_stuck(t) &&
			    paths_are_few(t, large.arriving_count),
		.backlog_s = seconds_since(t->backlog_since_s),
	};

	if (large.pending_count && large.applied_sequence < status.applied_sequence)
		status.applied_sequence = large.applied_sequence;
	status.received_sequence = MAX(status.applied_sequence, t->fresh_files.received_sequence);
	if (t->pass)
		pass_progress(t->pass, &status.paths_done, &status.paths_total);
	if (t->failed_passes || rejected)
		(void)STR_CONCAT(status.error, t->failure_reason);
	else if (*t->path_failure_reason)
		(void)STR_CONCAT(status.error, t->path_failure_reason);
	else if (t->deletions_held)
		(void)STR_CONCAT(status.error, t->deletion_hold_reason);
	else if (t->last_result.deletions_awaiting_files && *large.progress_or_error &&
		 !large.failing)
		(void)STR_CONCAT(status.error, "deletions wait for earlier files; ",
				 large.progress_or_error);
	else
		(void)STR_CONCAT(status.error, large.progress_or_error);
	return status;
}

/* The result of a pass ------------------------------------------------------------------------- */

/* Makes the work of the pass due again. Later messages about its paths take precedence. */
static void target_requeue_paths(struct sync_target *t)
{
	changes_add_all(&t->paths_in_pass, &t->pending_paths);
	changes_move(&t->pending_paths, &t->paths_in_pass);
	if (t->pass_options.full_pass)
		t->due_work |= TARGET_DUE_FULL_PASS;
	if (t->pass_options.changes_missed_since_s)
		t->changes_missed_since_s = t->pass_options.changes_missed_since_s;
}

static void target_on_pass_failed(struct sync_target *t)
{
	const bool changed = changes_has_any(&t->pending_paths);

	target_requeue_paths(t);
	(void)snprintf(t->failure_reason, sizeof(t->failure_reason), "%s",
		       t->last_result.failure_reason);
	if (++t->failed_passes >= FAILURES_BEFORE_FULL_PASS)
		t->due_work |= TARGET_DUE_FULL_PASS;
	/* A file that was renamed during the pass fails under its old name, and is pending under its new one. */
	if (t->last_result.outcome == OUTCOME_PARTIAL && t->failed_passes == 1 && changed)
		return;
	t->state = TARGET_BACKOFF;
	loop_timer_set(&t->retry_timer, retry_delay_ms(t->failed_passes));
}

/* Replaces the failed paths that the pass has retried with those that have failed in it. */
static void target_update_failed_paths(struct sync_target *t, const struct pass_result *result)
{
	struct changes failed = CHANGES_INIT(0);
	bool again = t->comparison_incomplete && result->comparison_incomplete;

	for (size_t i = 0; !t->pass_options.full_pass && i < t->failed_paths.count; i++) {
		const struct change *c = &t->failed_paths.items[i];

		if (!changes_find(&t->paths_in_pass, c->path) &&
		    !changes_find_removed_parent(&t->paths_in_pass, c->path))
			changes_add(&failed, c->kind, c->path);
	}
	if (t->pass_options.full_pass || result->was_full_pass || result->comparison_incomplete)
		t->comparison_incomplete = result->comparison_incomplete;
	if (!failed.count && !t->comparison_incomplete)
		*t->path_failure_reason = '\0';
	for (size_t i = 0; result->failed_paths && i < result->failed_paths->count; i++) {
		const struct change *c = &result->failed_paths->items[i];

		again = again || changes_find(&t->failed_paths, c->path);
		changes_add(&failed, c->kind, c->path);
	}
	changes_move(&t->failed_paths, &failed);
	if (result->outcome != OUTCOME_DONE)
		(void)snprintf(t->path_failure_reason, sizeof(t->path_failure_reason), "%s",
			       result->failure_reason);
	if (!changes_has_any(&t->failed_paths) && !t->comparison_incomplete)
		t->path_failure_passes = 0;
	else if (again || !t->path_failure_passes)
		t->path_failure_passes++;
	/* Repeating a comparison that keeps missing some paths is left to `interval`. */
	if (t->path_failure_passes && !t->retry_timer.is_armed &&
	    (t->failed_paths.count || t->path_failure_passes <= FAILURES_BEFORE_FULL_PASS))
		loop_timer_set(&t->retry_timer, retry_delay_ms(t->path_failure_passes));
	/* The deletions or the trash may have made room. */
	if (t->path_failure_passes && (result->deleted_count || result->trash_evicted) &&
	    t->disk_was_full)
		t->due_work |= TARGET_DUE_FAILED_PATHS;
}

/*
 * With a busy source, some path is always deferred. The position therefore reaches that of an earlier
 * pass as soon as the paths that this one had deferred are applied.
 */
static void target_advance_position(struct sync_target *t)
{
	bool overdue = false;

	for (size_t i = 0; !overdue && i < t->overdue_paths.count; i++)
		overdue = changes_find(&t->deferred_paths, t->overdue_paths.items[i].path);
	t->compared = t->compared || !changes_has_any(&t->deferred_paths) ||
		      (!t->deferred_paths.needs_full_sync &&
		       t->deferred_paths.count <= t->last_result.deletions_awaiting_files) ||
		      (t->full_pass_overdue && !overdue);
	overdue = overdue || t->path_failure_passes;
	if (overdue && !t->pass_options.full_pass)
		return;
	if (!overdue)
		t->applied_sequence = MAX(t->applied_sequence, t->overdue_sequence);
	if (!has_failed_or_deferred_paths(t))
		t->applied_sequence = t->sequence_at_pass_start;
	changes_clear(&t->overdue_paths);
	changes_add_all(&t->overdue_paths, &t->deferred_paths);
	changes_add_all(&t->overdue_paths, &t->failed_paths);
	t->overdue_sequence = t->sequence_at_pass_start;
	t->full_pass_overdue = t->pass_options.full_pass && has_failed_or_deferred_paths(t);
}

/* The `rm -r` that has cost a copy its position may still have been running during the comparison. */
static long long target_verify_delay_ms(const struct sync_target *t)
{
	const long long interval = t->ctx->config->full_sync_interval_ms;
	const bool refilled = !t->pass_options.local_generation &&
			      t->pass_options.was_in_sync_before &&
			      t->last_result.found_differences;

	return refilled ? MIN(interval, REFILL_VERIFY_DELAY_MS) : interval;
}

static void target_on_pass_succeeded(struct sync_target *t, const struct pass_result *result)
{
	t->failed_passes = 0;
	target_update_failed_paths(t, result);
	changes_clear(&t->paths_in_pass);
	changes_clear(&t->deferred_paths);
	if (result->deferred_paths)
		changes_add_all(&t->deferred_paths, result->deferred_paths);
	if (t->deferred_paths.count > result->deletions_awaiting_files &&
	    t->passes_with_deferrals < SYMLINK_OR_DELETE_DEFERS_MAX)
		t->passes_with_deferrals++;
	else
		t->passes_with_deferrals = 0;
	target_advance_position(t);
	if (result->was_full_pass)
		t->source_path_count = result->source_path_count;
	t->release_link_waits = result->release_link_waits;
	if (t->backlog_since_s && !target_is_stuck(t))
		t->backlog_since_s = MAX(t->backlog_since_s, t->pass_started_at_s);
	/* A batch does not examine the deletions that an earlier pass has held. */
	t->deletions_held =
		result->withheld_deletions ||
		(t->deletions_held && !t->pass_options.full_pass && !result->was_full_pass);
	if (result->withheld_deletions)
		(void)snprintf(t->deletion_hold_reason, sizeof(t->deletion_hold_reason), "%s",
			       result->deletion_hold_reason);
	if (!t->pass_options.full_pass)
		return;
	t->completeness = TARGET_COPY_PATHS_LEFT;
	t->local_state.may_have_unique_files = false;
	t->checksum_sample_round++;
	loop_timer_set(&t->verify_timer, target_verify_delay_ms(t));
}

/*
 * A full pass that repairs something while the source announces nothing is repeated, to prove that
 * the repair has lasted. Returns false if it never does.
 */
static bool target_check_convergence(struct sync_target *t)
{
	if (!t->pass_options.full_pass)
		return true;
	if (!t->last_result.repaired_path_count ||
	    t->latest_sequence != t->sequence_at_pass_start || changes_has_any(&t->paths_in_pass)) {
		t->unconverged_passes = 0;
		return true;
	}
	t->due_work |= TARGET_DUE_VERIFY;
	if (++t->unconverged_passes < TARGET_UNCONVERGED_PASSES_MAX)
		return true;
	t->last_result.outcome = OUTCOME_FAILED;
	(void)snprintf(
		t->last_result.failure_reason, sizeof(t->last_result.failure_reason),
		"replication does not converge: %zu paths differ again after every pass; check for local writers",
		t->last_result.repaired_path_count);
	return false;
}

static void target_start_next_pass(struct sync_target *t);

static void target_on_pass_done(const struct pass_result *result, void *data)
{
	const bool applied = result->outcome == OUTCOME_DONE || result->failed_paths;
	struct sync_target *t = data;
	long long now;

	t->pass = NULL;
	fresh_files_after_pass(&t->fresh_files);
	t->last_result = *result;
	t->disk_was_full = result->outcome == OUTCOME_DISK_FULL ||
			   (t->disk_was_full && t->path_failure_passes);
	t->last_result.deferred_paths = t->last_result.failed_paths = NULL;
	large_files_after_pass(t->large_files, t->pass_options.full_pass && applied);
	now = clock_sec(CLOCK_MONOTONIC);
	recent_deletions_add(&t->deletions_toward_limit, now, result->deletions_toward_limit);
	recent_deletions_add(&t->old_app_release_deletions, now, result->old_app_release_deletions);
	if (t->pass_options.ignore_delete_limits)
		t->deletions_toward_limit = t->old_app_release_deletions = RECENT_DELETIONS_INIT;
	if (t->manual_sync.stage == MANUAL_SYNC_RUNNING)
		t->manual_sync.stage = MANUAL_SYNC_FINISHING;
	if (t->state != TARGET_PASS_RUNNING) { /* another node is the source now, or none is */
		target_requeue_paths(t);
	} else {
		t->state = TARGET_IDLE;
		if (applied && target_check_convergence(t))
			target_on_pass_succeeded(t, result);
		else
			target_on_pass_failed(t);
	}
	target_report_status(t);
	target_start_next_pass(t);
}

/* The next pass -------------------------------------------------------------------------------- */

static void target_set_pass_options(struct sync_target *t, bool full)
{
	const long long now = clock_sec(CLOCK_MONOTONIC);

	t->pass_options = (struct pass_options){
		.full_pass = full,
		.ignore_delete_limits = t->manual_sync.stage == MANUAL_SYNC_WAITING &&
					t->manual_sync.ignore_delete_limits,
		.may_defer_links_and_deletes = t->failed_passes < FAILURES_BEFORE_FULL_PASS &&
					       t->passes_with_deferrals <
						       SYMLINK_OR_DELETE_DEFERS_MAX,
		.break_hard_links = t->unconverged_passes != 0,
		.allow_partial_snapshot =
			t->path_failure_passes ||
			(t->failed_passes && t->last_result.outcome == OUTCOME_PARTIAL),
		.disk_was_full = t->disk_was_full,
		.recent_deletions_toward_limit =
			recent_deletions_sum(&t->deletions_toward_limit, now),
		.recent_old_app_release_deletions =
			recent_deletions_sum(&t->old_app_release_deletions, now),
		.may_have_unique_files = t->local_state.may_have_unique_files,
		.was_in_sync_before = t->local_state.last_in_sync_at_s != 0,
		.source_generation = t->source.generation,
		.local_generation = t->local_state.local_generation,
		.last_source_path_count = t->source_path_count,
		.source_node_addr = t->source.address,
		.port = t->source.port,
		.announced_paths = &t->paths_in_pass,
		.mid_pass_changes = &t->pending_paths,
		.mid_pass_changes_missed = &t->has_missed_changes,
		.failed_paths = &t->failed_paths,
		.changes_missed_since_s = full ? t->changes_missed_since_s : 0,
		.next_changes_missed_since_s = &t->changes_missed_since_s,
		.prewarmed_pull = &t->prewarmed_pull,
		.large_files = t->large_files,
		.checksum_sample_round = t->checksum_sample_round,
	};
}

/* Returns whether the copy is known to lack nothing but the pending paths. */
static bool lacks_only_pending_paths(const struct sync_target *t)
{
	return t->completeness == TARGET_COPY_COMPLETE && !may_lack_unlisted_changes(t) &&
	       !t->path_failure_passes && !large_files_pending_count(t->large_files);
}

static void target_start_pass(struct sync_target *t, bool full)
{
	const bool only_verifies = full && lacks_only_pending_paths(t);
	struct fault fault = FAULT_INIT;

	/* Later messages take precedence. A first failure is often explained by one of them. */
	if (full || t->due_work & TARGET_DUE_FAILED_PATHS || t->path_failure_passes == 1)
		changes_add_all(&t->paths_in_pass, &t->failed_paths);
	changes_add_all(&t->paths_in_pass, &t->deferred_paths);
	changes_add_all(&t->paths_in_pass, &t->pending_paths);
	changes_clear(&t->pending_paths);
	if (t->paths_in_pass.needs_full_sync)
		target_schedule_comparison(t, TARGET_DUE_FULL_PASS);
	target_set_pass_options(t, full || t->paths_in_pass.needs_full_sync);
	if (t->pass_options.full_pass)
		t->changes_missed_since_s = 0;
	if (t->manual_sync.stage == MANUAL_SYNC_WAITING) {
		t->manual_sync.stage = MANUAL_SYNC_RUNNING;
		t->manual_sync.sequence_at_pass_start = t->latest_sequence;
	}
	t->due_work = 0;
	t->has_missed_changes = false;
	t->sequence_at_pass_start = t->latest_sequence;
	t->pass_started_at_s = clock_sec(CLOCK_MONOTONIC);
	t->state = TARGET_PASS_RUNNING;
	loop_timer_clear(&t->deferred_pass_timer);
	large_files_before_pass(t->large_files, &t->pass_options, t->applied_sequence);
	if (!pass_start(t->ctx, &t->pass_options, target_on_pass_done, t, &t->pass, &fault)) {
		fresh_files_before_pass(&t->fresh_files, &t->pass_options, only_verifies);
		return;
	}
	large_files_after_pass(t->large_files, false);
	target_requeue_paths(t);
	t->state = TARGET_DIR_CHECK_FAILED;
	t->due_work |= TARGET_DUE_FULL_PASS;
	(void)snprintf(t->failure_reason, sizeof(t->failure_reason), "%.250s", fault.reason);
	loop_timer_set(&t->retry_timer, DIR_CHECK_RETRY_DELAY_MS);
	target_answer_manual_sync(t, -EIO, fault.reason);
	target_report_status(t);
}

/* After SYMLINK_OR_DELETE_DEFERS_MAX, a link that waits for a file is retried when that file is. */
static void target_schedule_deferred_paths(struct sync_target *t)
{
	if (t->passes_with_deferrals || t->last_result.symlink_or_delete_waiting ||
	    !(t->failed_paths.count || large_files_pending_count(t->large_files)))
		loop_timer_set(&t->deferred_pass_timer, TARGET_DEFER_DELAY_MS);
	else if (t->last_result.deletions_awaiting_files)
		loop_timer_set(&t->deferred_pass_timer, TARGET_AWAIT_FILES_DELAY_MS);
}

/* Starts the next pass if the state allows it and there is work. Every event ends here. */
static void target_start_next_pass(struct sync_target *t)
{
	const bool full = t->due_work & (TARGET_DUE_FULL_PASS | TARGET_DUE_VERIFY) ||
			  t->completeness == TARGET_COPY_UNCOMPARED ||
			  t->manual_sync.stage == MANUAL_SYNC_WAITING;

	if (t->state != TARGET_IDLE || t->pass) {
		target_update_lag(t);
		return;
	}
	if (full || changes_has_any(&t->pending_paths) ||
	    (t->due_work & TARGET_DUE_FAILED_PATHS && t->failed_paths.count) ||
	    (t->due_work & TARGET_DUE_DEFERRED_PATHS && t->deferred_paths.count)) {
		target_start_pass(t, full);
	} else {
		t->due_work = 0;
		if (t->deferred_paths.count && !t->deferred_pass_timer.is_armed)
			target_schedule_deferred_paths(t);
		target_set_pass_options(t, false);
		pass_prewarm_rsync(t->ctx, &t->pass_options);
	}
	target_update_lag(t);
}

/* Events --------------------------------------------------------------------------------------- */

static void target_end_backoff(struct sync_target *t)
{
	if (t->state != TARGET_BACKOFF && t->state != TARGET_DIR_CHECK_FAILED &&
	    t->state != TARGET_AWAITING_SOURCE_SCAN)
		return;
	t->state = TARGET_IDLE;
	loop_timer_clear(&t->retry_timer);
}

static void target_on_retry_timer(void *data)
{
	struct sync_target *t = data;

	target_end_backoff(t);
	t->due_work |= TARGET_DUE_FAILED_PATHS;
	if (t->comparison_incomplete && t->path_failure_passes <= FAILURES_BEFORE_FULL_PASS)
		t->due_work |= TARGET_DUE_VERIFY;
	target_start_next_pass(t);
}

static void target_on_verify_timer(void *data)
{
	struct sync_target *t = data;

	t->due_work |= TARGET_DUE_VERIFY;
	target_start_next_pass(t);
}

static void target_retry_deferred_paths(void *data)
{
	struct sync_target *t = data;

	t->due_work |= TARGET_DUE_DEFERRED_PATHS;
	target_start_next_pass(t);
}

static void on_large_file_queue_status(bool overflowed, void *data)
{
	struct sync_target *t = data;

	if (overflowed)
		target_schedule_comparison(t, TARGET_DUE_FULL_PASS);
	target_report_status(t);
	target_retry_deferred_paths(t);
}

int target_start(const struct daemon_context *ctx, const struct target_ops *ops, void *data,
		 struct sync_target **ret_target, struct fault *fault)
{
	const size_t limit = (size_t)ctx->config->max_queued_paths;
	AUTO_FREE struct sync_target *t = malloc(sizeof(*t));

	if (!t)
		return fault_no_memory(fault);
	*t = (struct sync_target){.ctx = ctx,
				  .ops = ops,
				  .callback_data = data,
				  .pending_paths = CHANGES_INIT(limit),
				  .paths_in_pass = CHANGES_INIT(limit)};
	loop_timer_init(&t->retry_timer, ctx->loop, target_on_retry_timer, t);
	loop_timer_init(&t->verify_timer, ctx->loop, target_on_verify_timer, t);
	loop_timer_init(&t->deferred_pass_timer, ctx->loop, target_retry_deferred_paths, t);
	fresh_files_init(&t->fresh_files, ctx, ops->on_files_received, data);
	if (ctx->config->mode != CONFIG_MODE_SNAPSHOT &&
	    large_files_open(ctx, on_large_file_queue_status, t, &t->large_files))
		return fault_no_memory(fault);
	*ret_target = TAKE_PTR(t);
	return 0;
}

static void target_unfollow(struct sync_target *t)
{
	const struct target_status status = target_get_status(t);

	/* The queue of large files is dropped, so first record that this copy still lacks them. */
	t->applied_sequence = status.applied_sequence;
	t->overdue_sequence = 0;
	if (!status.copy_complete)
		t->completeness = TARGET_COPY_UNCOMPARED;
	t->state = TARGET_NO_SOURCE;
	t->backlog_since_s = 0;
	t->compared = t->full_pass_overdue = t->release_link_waits = false;
	loop_timer_clear(&t->retry_timer);
	loop_timer_clear(&t->verify_timer);
	loop_timer_clear(&t->deferred_pass_timer);
	pull_kill(&t->prewarmed_pull);
	large_files_clear(t->large_files);
	fresh_files_clear(&t->fresh_files);
	if (t->pass)
		pass_stop(t->pass);
	/* Either directory may change until a source is followed again. */
	target_schedule_comparison(t, TARGET_DUE_VERIFY);
	target_answer_manual_sync(t, -EAGAIN, "cannot sync: no source is available");
}

void target_stop(struct sync_target **target)
{
	struct sync_target *t = TAKE_PTR(*target);

	if (!t)
		return;
	pass_kill(&t->pass);
	target_answer_manual_sync(t, -ECANCELED, "sync cancelled: this node is no longer a target");
	target_unfollow(t);
	large_files_close(&t->large_files);
	changes_clear(&t->pending_paths);
	changes_clear(&t->paths_in_pass);
	changes_clear(&t->deferred_paths);
	changes_clear(&t->overdue_paths);
	changes_clear(&t->failed_paths);
	free(t);
}

void target_follow(struct sync_target *t, const struct followed_source *source,
		   const struct target_local_state *local)
{
	const bool same = source && t->source.generation == source->generation &&
			  inet_same_address(&t->source.address, &source->address) &&
			  t->source.port == source->port;

	/* A copy that was never in sync has received nothing before now. */
	if (source && !t->last_in_sync_at_s)
		t->last_in_sync_at_s = local->last_in_sync_at_s ? local->last_in_sync_at_s :
								  time(NULL);
	if (!same && t->last_in_sync_at_s)
		target_unfollow(t);
	if (!source)
		return;
	if (!same) {
		changes_clear(&t->pending_paths);
		changes_clear(&t->deferred_paths);
		changes_clear(&t->failed_paths);
		t->local_state = *local;
		t->completeness = local->copy_complete ? TARGET_COPY_COMPLETE :
							 TARGET_COPY_UNCOMPARED;
		t->latest_sequence = t->applied_sequence = local->sequence;
		changes_clear(&t->overdue_paths);
		t->overdue_sequence = 0;
		t->lag_sample_sequence = local->sequence + 1;
		t->last_result.outnumbers_source = false;
		t->failed_passes = t->path_failure_passes = t->unconverged_passes = 0;
		t->comparison_incomplete = false;
		*t->path_failure_reason = '\0';
	}
	t->source = *source;
	if (t->state == TARGET_NO_SOURCE)
		t->state = source->is_scanning ? TARGET_AWAITING_SOURCE_SCAN : TARGET_IDLE;
	if (t->state == TARGET_AWAITING_SOURCE_SCAN)
		loop_timer_set(&t->retry_timer, SOURCE_SCAN_WAIT_MS);
	target_on_source_sequence(t, source->sequence);
}

static void target_set_latest_sequence(struct sync_target *t, uint64_t sequence)
{
	t->latest_sequence = sequence;
	if (t->state == TARGET_AWAITING_SOURCE_SCAN)
		target_end_backoff(t);
}

static void target_on_changes_missed(struct sync_target *t)
{
	target_schedule_comparison(t, TARGET_DUE_FULL_PASS);
	fresh_files_on_changes_missed(&t->fresh_files);
}

void target_on_source_changes(struct sync_target *t, const struct sync_message *changes)
{
	if (t->state == TARGET_NO_SOURCE || changes->generation != t->source.generation ||
	    changes->sequence <= t->latest_sequence)
		return;
	if (changes->needs_full_sync || changes->sequence != t->latest_sequence + 1)
		target_on_changes_missed(t);
	target_set_latest_sequence(t, changes->sequence);
	/* Pending paths are kept even for a full pass, which compares them by content. */
	if (!changes->needs_full_sync) {
		message_get_changes(changes, &t->pending_paths);
		fresh_files_on_changes(&t->fresh_files, changes);
	}
	/* The old and the new name of a renamed file may be in different messages. */
	if (changes->more_follows)
		loop_timer_set(&t->deferred_pass_timer, TARGET_DEFER_DELAY_MS);
	else
		target_start_next_pass(t);
}

void target_on_source_sequence(struct sync_target *target, uint64_t sequence)
{
	if (target->state == TARGET_NO_SOURCE)
		return;
	if (sequence > target->latest_sequence) {
		target_set_latest_sequence(target, sequence);
		target_on_changes_missed(target);
	}
	if (target->due_work)
		target_start_next_pass(target);
}

void target_start_manual_sync(struct sync_target *target, bool force,
			      void (*done)(int result, const struct fault *fault, void *data),
			      void *data)
{
	target->manual_sync = (struct manual_sync){.stage = MANUAL_SYNC_WAITING,
						   .done = done,
						   .callback_data = data,
						   .ignore_delete_limits = force};
	if (target->state == TARGET_NO_SOURCE) {
		target_answer_manual_sync(target, -EAGAIN, "cannot sync: no source is available");
		return;
	}
	target_end_backoff(target);
	target_start_next_pass(target);
}

void target_reload(struct sync_target *target)
{
	target->pending_paths.max_paths = (size_t)target->ctx->config->max_queued_paths;
	target->paths_in_pass.max_paths = target->pending_paths.max_paths;
	if (target->verify_timer.is_armed)
		loop_timer_set(&target->verify_timer, target->ctx->config->full_sync_interval_ms);
	/* The new parameters may allow what the old ones refused. */
	target_end_backoff(target);
	target_start_next_pass(target);
}
