// SPDX-License-Identifier: BSD-3-Clause
/* Tests a target with scripted passes: when the next pass starts, and what it transfers. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "daemon/blocking_job.h"
#include "daemon/loop.h"
#include "rsync/config.h"
#include "rsync/state/changes.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/history.h"
#include "rsync/state/message.h"
#include "rsync/state/trash.h"
#include "rsync/target/large_files.h"
#include "rsync/target/pass.h"
#include "rsync/target/pull.h"
#include "rsync/target/target.h"
#include "scripted-large-files.h"

#define GENERATION 3
#define INTERVAL 60000

struct sync_pass {
	struct pass_options options;
	void (*done)(const struct pass_result *result, void *data);
	void *data;
	bool runs;
};

struct world {
	struct rsync_config config;
	struct daemon_context ctx;
	struct sync_target *target;
	uint64_t sequence;
};

static struct sync_pass the_pass;
static bool guard_refuses;
static struct loop_timer *retry, *verify; /* due: in milliseconds */
static long long uptime = 1000;

int clock_gettime(clockid_t clock_id, struct timespec *tp)
{
	*tp = (struct timespec){.tv_sec = uptime};
	return 0;
}

int pass_start(const struct daemon_context *ctx, const struct pass_options *options,
	       void (*done)(const struct pass_result *, void *), void *data,
	       struct sync_pass **ret_pass, struct fault *fault)
{
	assert_false(the_pass.runs);
	if (guard_refuses)
		return fault_set(fault, FAULT_GENERIC, -ENOENT, "the tree is not mounted");
	the_pass =
		(struct sync_pass){.options = *options, .done = done, .data = data, .runs = true};
	*ret_pass = &the_pass;
	return 0;
}

void pass_stop(struct sync_pass *pass)
{
}

void pass_kill(struct sync_pass **pass)
{
	if (*pass)
		(*pass)->runs = false;
	*pass = NULL;
}

void pass_prewarm_rsync(const struct daemon_context *ctx, const struct pass_options *options)
{
}

void pass_progress(const struct sync_pass *pass, size_t *ret_named, size_t *ret_expected)
{
	*ret_named = *ret_expected = 0;
}

void pull_reconnect_prewarmed(struct pull *idle)
{
}

void pull_kill(struct pull **pull)
{
}

void blocking_job_abandon(struct blocking_job **job)
{
}

void trash_release(struct trash *trash)
{
}

/* Captures the target's first two timers. */
void loop_timer_init(struct loop_timer *timer, struct loop *loop, void (*fire)(void *), void *data)
{
	*timer = (struct loop_timer){.fire = fire, .data = data};
	if (!retry)
		retry = timer;
	else if (!verify)
		verify = timer;
}

void loop_timer_set(struct loop_timer *timer, long long milliseconds)
{
	timer->due_ns = milliseconds;
	timer->is_armed = true;
}

void loop_timer_clear(struct loop_timer *timer)
{
	timer->is_armed = false;
}

static void fire(struct loop_timer *timer)
{
	assert_true(timer->is_armed);
	timer->is_armed = false;
	timer->fire(timer->data);
}

static void assert_waits(const struct loop_timer *timer, long long milliseconds)
{
	assert_false(the_pass.runs);
	assert_true(timer->is_armed);
	assert_int_equal(timer->due_ns, milliseconds);
}

/* The running pass ends with this outcome. */
static void ends_with(enum sync_outcome outcome)
{
	const struct pass_result result = {.outcome = outcome,
					   .failure_reason = "as the test says"};

	assert_true(the_pass.runs);
	the_pass.runs = false;
	the_pass.done(&result, the_pass.data);
}

static void announce_kind(struct world *w, enum change_kind kind, const char *path)
{
	AUTO_CHANGES struct changes changes = CHANGES_INIT(100);
	AUTO_BUF struct buf bytes = BUF_INIT;
	struct sync_message message;
	size_t from = 0;

	changes_add(&changes, kind, path);
	assert_int_equal(message_encode_changes(GENERATION, ++w->sequence, &changes, &from, &bytes),
			 0);
	assert_int_equal(message_decode(bytes.data, bytes.length, &message), 0);
	target_on_source_changes(w->target, &message);
}

static void announce(struct world *w, const char *path)
{
	announce_kind(w, CHANGE_FILE, path);
}

static void follow(struct world *w)
{
	const struct followed_source source = {.generation = GENERATION, .sequence = w->sequence};
	const struct target_local_state basis = {.local_generation = GENERATION,
						 .copy_complete = false};

	target_follow(w->target, &source, &basis);
}

static struct target_status facts(const struct world *w)
{
	struct target_status facts;

	facts = target_get_status(w->target);
	return facts;
}

static unsigned whole_copies, completions;

static void passed(const struct target_status *facts, bool full, void *data)
{
	completions += full;
	whole_copies += full && facts->copy_complete;
}

/* A complete, in-sync target that is idle until the interval expires. */
static int world_setup(void **state)
{
	static const struct target_ops ops = {.on_status = passed};
	struct world *w = calloc(1, sizeof(*w));
	struct fault fault = FAULT_INIT;

	assert_non_null(w);
	w->config =
		(struct rsync_config){.full_sync_interval_ms = INTERVAL, .max_queued_paths = 100};
	w->ctx.config = &w->config;
	the_pass.runs = guard_refuses = false;
	retry = verify = NULL;
	assert_int_equal(target_start(&w->ctx, &ops, NULL, &w->target, &fault), 0);
	follow(w);
	assert_true(the_pass.options.full_pass);
	ends_with(OUTCOME_DONE);
	assert_waits(verify, INTERVAL);
	assert_false(retry->is_armed);
	*state = w;
	return 0;
}

static int world_teardown(void **state)
{
	struct world *w = *state;

	target_stop(&w->target);
	free(w);
	return 0;
}

static void assert_brings(const char *path, const char *other)
{
	assert_true(the_pass.runs);
	assert_false(the_pass.options.full_pass);
	assert_int_equal(the_pass.options.announced_paths->count, other ? 2 : 1);
	assert_non_null(changes_find(the_pass.options.announced_paths, path));
	if (other)
		assert_non_null(changes_find(the_pass.options.announced_paths, other));
}

static void test_target_transfers_announced_changes_in_batches(void **state)
{
	struct world *w = *state;

	announce(w, "one");
	assert_brings("one", NULL);
	announce(w, "two");
	assert_false(facts(w).in_sync);
	ends_with(OUTCOME_DONE);
	assert_brings("two", NULL);
	ends_with(OUTCOME_DONE);
	assert_true(facts(w).in_sync);
	assert_int_equal(facts(w).applied_sequence, 2);
	assert_false(retry->is_armed);
}

/* Neither changes nor failures prevent the full comparison in each interval. */
static void test_full_sync_runs_in_every_interval(void **state)
{
	struct world *w = *state;

	verify->due_ns = 5;
	announce(w, "one");
	ends_with(OUTCOME_DONE);
	assert_waits(verify, 5);
	announce(w, "two");
	fire(verify);
	assert_false(the_pass.options.full_pass);
	ends_with(OUTCOME_DONE);
	assert_true(the_pass.runs && the_pass.options.full_pass);
	ends_with(OUTCOME_NETWORK_ERROR);
	assert_waits(retry, 1000);
	assert_false(verify->is_armed);
	fire(retry);
	assert_true(the_pass.options.full_pass);
	ends_with(OUTCOME_DONE);
	assert_waits(verify, INTERVAL);
	announce(w, "one");
	ends_with(OUTCOME_NETWORK_ERROR);
	fire(verify);
	assert_waits(retry, 1000);
	fire(retry);
	assert_true(the_pass.options.full_pass);
	ends_with(OUTCOME_DONE);
	w->config.full_sync_interval_ms = 10;
	target_reload(w->target);
	assert_waits(verify, 10);
}

static void follow_scanning_source(struct world *w)
{
	const struct followed_source source = {.generation = GENERATION, .is_scanning = true};

	target_follow(w->target, NULL, NULL);
	target_follow(w->target, &source,
		      &(struct target_local_state){.local_generation = GENERATION});
	assert_waits(retry, 10000);
}

static void test_one_comparison_follows_the_scan_of_a_new_source(void **state)
{
	struct world *w = *state;

	follow_scanning_source(w);
	target_on_source_sequence(w->target, 0);
	assert_false(the_pass.runs);
	target_on_source_sequence(w->target, 1);
	assert_true(the_pass.runs && the_pass.options.full_pass);
	ends_with(OUTCOME_DONE);
	assert_false(the_pass.runs);
	assert_true(facts(w).in_sync);
}

static void test_silent_new_source_is_compared_anyway(void **state)
{
	follow_scanning_source(*state);
	fire(retry);
	assert_true(the_pass.runs && the_pass.options.full_pass);
}

static void test_reload_applies_new_list_max(void **state)
{
	struct world *w = *state;

	w->config.max_queued_paths = 1;
	target_reload(w->target);
	announce(w, "one");
	assert_false(the_pass.options.full_pass);
	announce(w, "two");
	announce(w, "three");
	ends_with(OUTCOME_DONE);
	assert_true(the_pass.runs && the_pass.options.full_pass);
}

/* After a loss of quorum the source is the same, but changes may have been missed. */
static void test_reconnecting_to_same_source_starts_full_sync(void **state)
{
	struct world *w = *state;

	follow(w);
	assert_waits(verify, INTERVAL);
	target_follow(w->target, NULL, NULL);
	assert_false(verify->is_armed);
	follow(w);
	assert_true(the_pass.runs && the_pass.options.full_pass);
	assert_true(facts(w).in_sync);
	ends_with(OUTCOME_DONE);
	assert_waits(verify, INTERVAL);
}

/* A temporary file may be renamed during the pass. The next pass then starts immediately. */
static void test_file_renamed_during_sync_is_not_a_failure(void **state)
{
	struct world *w = *state;

	announce(w, ".file.new");
	announce(w, "file");
	ends_with(OUTCOME_PARTIAL);
	assert_brings(".file.new", "file");
	assert_false(facts(w).failing);
	ends_with(OUTCOME_DONE);
	assert_true(facts(w).in_sync);
}

/* After repeated failures, new changes are delayed too: by 1, 2 and 4 s. */
static void test_failed_sync_is_retried_with_backoff(void **state)
{
	static const enum sync_outcome outcomes[] = {OUTCOME_PARTIAL, OUTCOME_NETWORK_ERROR};
	struct world *w = *state;

	for (size_t i = 0; i < ARRAY_SIZE(outcomes); i++) {
		announce(w, "one");
		ends_with(outcomes[i]);
		assert_waits(retry, 1000);
		assert_int_equal(facts(w).failing, outcomes[i] != OUTCOME_PARTIAL);
		fire(retry);
		announce(w, "two");
		ends_with(outcomes[i]);
		assert_waits(retry, 2000);
		assert_true(facts(w).failing);
		fire(retry);
		ends_with(OUTCOME_DONE);
		assert_true(facts(w).in_sync);
	}
	announce(w, "one");
	announce(w, "two");
	ends_with(OUTCOME_NETWORK_ERROR);
	assert_waits(retry, 1000);
}

static void test_three_failed_syncs_cause_full_sync(void **state)
{
	struct world *w = *state;

	announce(w, "one");
	for (int i = 0; i < 3; i++) {
		assert_false(the_pass.options.full_pass);
		ends_with(OUTCOME_FAILED);
		fire(retry);
	}
	assert_true(the_pass.options.full_pass);
	ends_with(OUTCOME_DONE);
	assert_true(facts(w).in_sync);
}

/* A busy source must not turn the retries into continuous full passes. */
static void test_new_changes_do_not_reset_retry_backoff(void **state)
{
	struct world *w = *state;

	announce(w, "one");
	for (int i = 0; i < 5; i++) {
		ends_with(OUTCOME_FAILED);
		announce(w, "busy");
		target_on_source_sequence(w->target, ++w->sequence);
		assert_waits(retry, 1000 << i);
		fire(retry);
	}
}

static void test_missed_change_announcement_causes_full_sync(void **state)
{
	struct world *w = *state;

	w->sequence++;
	announce(w, "two");
	assert_true(the_pass.options.full_pass);
	assert_false(facts(w).in_sync);
	ends_with(OUTCOME_DONE);
	assert_true(facts(w).in_sync);
}

static void test_unmounted_target_reports_error_and_recovers(void **state)
{
	struct world *w = *state;

	guard_refuses = true;
	announce(w, "one");
	assert_true(facts(w).dir_check_failed);
	assert_string_equal(facts(w).error, "the tree is not mounted");
	target_follow(w->target, NULL, NULL);
	assert_false(facts(w).dir_check_failed);
	assert_string_equal(facts(w).error, "");
	guard_refuses = false;
	follow(w);
	assert_true(the_pass.options.full_pass);
	ends_with(OUTCOME_DONE);
	assert_true(facts(w).in_sync);
}

/* With a large file outstanding, the copy is incomplete, but the next passes are batches. */
static void test_pending_large_file_keeps_target_out_of_sync(void **state)
{
	struct world *w = *state;

	announce(w, "image");
	ends_with(OUTCOME_DONE);
	scripted_large_files.facts =
		(struct large_files_status){.pending_count = 1,
					    .missing_count = 1,
					    .applied_sequence = 0,
					    .progress_or_error = "transferring image"};
	announce(w, "small");
	assert_brings("small", NULL);
	ends_with(OUTCOME_DONE);
	assert_false(facts(w).in_sync || facts(w).copy_complete || facts(w).failing);
	assert_int_equal(facts(w).applied_sequence, 0);
	assert_int_equal(facts(w).pending_paths, 1);
	assert_string_equal(facts(w).error, "transferring image");
	announce_kind(w, CHANGE_DELETED, "image");
	scripted_large_files.facts.pending_count = scripted_large_files.facts.missing_count = 0;
	ends_with(OUTCOME_DONE);
	assert_true(facts(w).in_sync && facts(w).copy_complete);
	assert_int_equal(facts(w).applied_sequence, 3);
}

/* A copy is reported as complete once, when its last large file has arrived. */
static void test_copy_is_complete_after_large_files_arrive(void **state)
{
	whole_copies = 0;
	fire(verify);
	scripted_large_files.facts.pending_count = scripted_large_files.facts.missing_count = 2;
	ends_with(OUTCOME_DONE);
	assert_int_equal(whole_copies, 0);
	scripted_large_files.facts.missing_count = 1;
	scripted_large_files.changed(false, scripted_large_files.data);
	assert_int_equal(whole_copies, 0);
	scripted_large_files.facts.missing_count = 0; /* both have changed again meanwhile */
	scripted_large_files.changed(false, scripted_large_files.data);
	assert_int_equal(whole_copies, 1);
	scripted_large_files.changed(false, scripted_large_files.data);
	assert_int_equal(whole_copies, 1);
	assert_false(the_pass.runs);
	scripted_large_files.changed(true, scripted_large_files.data); /* the queue is full */
	assert_true(the_pass.runs && the_pass.options.full_pass);
	ends_with(OUTCOME_DONE);
}

/* The lag is the age of the oldest missing change, although a busy log never leaves the queue. */
static void test_busy_large_file_bounds_the_lag_while_it_arrives(void **state)
{
	struct world *w = *state;

	scripted_large_files.facts = (struct large_files_status){.pending_count = 1};
	for (int second = 0; second < 100; second++, uptime++) {
		scripted_large_files.facts.applied_sequence = w->sequence;
		announce(w, "debug.log");
		ends_with(OUTCOME_DONE);
		assert_true(facts(w).copy_complete && !facts(w).in_sync);
		assert_in_range(facts(w).lag_s, 0, 2);
	}
	for (int second = 0; second < 100; second++, uptime++) {
		announce(w, "debug.log");
		ends_with(OUTCOME_DONE);
	}
	assert_true(facts(w).lag_s >= 100);
}

static void ends_deferring(const char *path)
{
	AUTO_CHANGES struct changes deferred = CHANGES_INIT(0);

	changes_add(&deferred, CHANGE_DELETED, path);
	assert_true(the_pass.runs);
	the_pass.runs = false;
	the_pass.done(&(struct pass_result){.deferred_paths = &deferred}, the_pass.data);
}

static void test_copy_completes_although_every_pass_defers_another_path(void **state)
{
	struct world *w = *state;

	whole_copies = 0;
	fire(verify);
	ends_deferring("session1");
	announce(w, "page");
	ends_deferring("session1");
	assert_int_equal(whole_copies, 0);
	announce(w, "page");
	ends_deferring("session2");
	assert_int_equal(whole_copies, 1);
	assert_int_equal(facts(w).applied_sequence, 0);
	announce(w, "page");
	ends_deferring("session3");
	assert_int_equal(facts(w).applied_sequence, 2);
}

/* Returns whether a first copy of 5000 paths is completed although this many keep failing. */
static bool first_copy_completes(struct world *w, uint64_t generation, unsigned blocked)
{
	AUTO_CHANGES struct changes failed = CHANGES_INIT(0);
	const struct pass_result result = {.outcome = OUTCOME_PARTIAL,
					   .was_full_pass = true,
					   .source_path_count = 5000,
					   .failed_paths = &failed};
	char path[16];

	for (unsigned i = 0; i < blocked; i++) {
		(void)snprintf(path, sizeof(path), "%u", i);
		changes_add(&failed, CHANGE_FILE, path);
	}
	target_follow(w->target, &(struct followed_source){.generation = generation},
		      &(struct target_local_state){.local_generation = 0});
	completions = 0;
	for (int attempt = 0; attempt < 2; attempt++) {
		assert_int_equal(completions, 0);
		if (attempt)
			fire(retry);
		the_pass.runs = false;
		the_pass.done(&result, the_pass.data);
	}
	return completions;
}

static void test_first_copy_is_complete_despite_a_few_blocked_paths(void **state)
{
	assert_true(first_copy_completes(*state, GENERATION + 1, 50));
	assert_false(first_copy_completes(*state, GENERATION + 2, 51));
}

static void answered(int result, const struct fault *fault, void *data)
{
	*(int *)data = result;
}

/* "sync" is answered only after the large files have arrived or failed. */
static void test_sync_request_waits_for_large_files(void **state)
{
	struct world *w = *state;
	int result = 1;

	target_start_manual_sync(w->target, true, answered, &result);
	assert_int_equal(result, 1);
	assert_true(the_pass.options.full_pass && the_pass.options.ignore_delete_limits);
	scripted_large_files.facts.pending_count = 1;
	ends_with(OUTCOME_DONE);
	announce(w, "small");
	assert_false(the_pass.options.full_pass || the_pass.options.ignore_delete_limits);
	ends_with(OUTCOME_DONE);
	assert_int_equal(result, 1);
	scripted_large_files.facts.pending_count = 0;
	scripted_large_files.changed(false, scripted_large_files.data);
	/* A message has overtaken the comparison, which is repeated with the limits in force. */
	assert_true(the_pass.options.full_pass && !the_pass.options.ignore_delete_limits);
	ends_with(OUTCOME_DONE);
	assert_int_equal(result, 0);
	target_start_manual_sync(w->target, false, answered, &result);
	assert_int_equal(result, 0);
	scripted_large_files.facts = (struct large_files_status){
		.pending_count = 1, .failing = true, .progress_or_error = "no space"};
	ends_with(OUTCOME_DONE);
	assert_int_equal(result, -EIO);
}

static void test_sync_request_ends_although_a_large_file_keeps_changing(void **state)
{
	struct world *w = *state;
	int result = 1;

	target_start_manual_sync(w->target, false, answered, &result);
	scripted_large_files.facts =
		(struct large_files_status){.pending_count = 1, .applied_sequence = w->sequence};
	ends_with(OUTCOME_DONE);
	announce(w, "log");
	ends_with(OUTCOME_DONE);
	assert_int_equal(result, 1);
	scripted_large_files.facts.applied_sequence =
		w->sequence; /* it has arrived, and is queued again */
	scripted_large_files.changed(false, scripted_large_files.data);
	assert_int_equal(result, 0);
}

static void test_sync_request_fails_without_source(void **state)
{
	struct world *w = *state;
	int result = 1;

	target_follow(w->target, NULL, NULL);
	target_start_manual_sync(w->target, false, answered, &result);
	assert_int_equal(result, -EAGAIN);
	assert_false(the_pass.runs);
}

/* A repair that never lasts is reported instead of "in sync". */
static void test_sync_fails_if_every_pass_still_repairs_files(void **state)
{
	const struct pass_result repaired = {.repaired_path_count = 1};
	struct world *w = *state;
	int result = 1;

	target_start_manual_sync(w->target, false, answered, &result);
	for (int i = 0; i < 4; i++) {
		assert_true(the_pass.runs && the_pass.options.full_pass && result == 1);
		the_pass.runs = false;
		the_pass.done(&repaired, the_pass.data);
		assert_false(facts(w).in_sync);
	}
	assert_int_equal(result, -EIO);
	assert_true(facts(w).failing);
	fire(retry);
	ends_with(OUTCOME_DONE);
	assert_true(facts(w).in_sync);
}

/* The running pass applies everything except this path, or except unknown paths for NULL. */
static void ends_blocked(enum sync_outcome outcome, const char *path)
{
	AUTO_CHANGES struct changes blocked = CHANGES_INIT(1);
	const struct pass_result result = {.outcome = outcome,
					   .failed_paths = &blocked,
					   .comparison_incomplete = !path,
					   .was_full_pass = the_pass.options.full_pass,
					   .failure_reason = "blocked"};

	if (path)
		changes_add(&blocked, CHANGE_FILE, path);
	assert_true(the_pass.runs);
	the_pass.runs = false;
	the_pass.done(&result, the_pass.data);
}

static void test_failing_path_does_not_block_sync_of_other_paths(void **state)
{
	struct world *w = *state;

	announce(w, "bad");
	ends_blocked(OUTCOME_PARTIAL, "bad");
	assert_false(facts(w).failing);
	for (int i = 0; i < 5; i++) {
		assert_waits(retry, 1000 << i);
		fire(retry);
		assert_brings("bad", NULL);
		ends_blocked(OUTCOME_PARTIAL, "bad");
		announce(w, "good");
		assert_brings("good", NULL);
		ends_with(OUTCOME_DONE);
		assert_true(facts(w).failing && !facts(w).in_sync);
		assert_string_equal(facts(w).error, "blocked");
		assert_int_equal(facts(w).applied_sequence, 0);
	}
	announce_kind(w, CHANGE_DELETED, "bad");
	ends_with(OUTCOME_DONE);
	assert_true(facts(w).in_sync && !facts(w).failing);
	assert_string_equal(facts(w).error, "");
	assert_int_equal(facts(w).applied_sequence, w->sequence);
}

static void test_deletion_triggers_retry_of_sync_failed_on_full_disk(void **state)
{
	const struct pass_result deleted = {.deleted_count = 1};
	struct world *w = *state;

	announce(w, "new");
	ends_blocked(OUTCOME_DISK_FULL, "new");
	assert_true(facts(w).failing);
	fire(retry);
	ends_blocked(OUTCOME_DISK_FULL, "new");
	announce_kind(w, CHANGE_DELETED, "old");
	assert_brings("old", NULL);
	the_pass.runs = false;
	the_pass.done(&deleted, the_pass.data);
	assert_brings("new", NULL);
}

/* After a few attempts, a comparison that cannot read some paths is repeated only once per interval. */
static void test_unreadable_paths_are_retried_once_per_interval(void **state)
{
	struct world *w = *state;

	fire(verify);
	for (int i = 0; i < 3; i++) {
		ends_blocked(OUTCOME_PARTIAL, NULL);
		fire(retry);
		assert_true(the_pass.options.full_pass);
	}
	ends_blocked(OUTCOME_PARTIAL, NULL);
	assert_false(retry->is_armed);
	announce(w, "good");
	assert_brings("good", NULL);
	ends_with(OUTCOME_DONE);
	assert_true(facts(w).failing && !facts(w).in_sync);
	fire(verify);
	ends_with(OUTCOME_DONE);
	assert_true(facts(w).in_sync);
}

/* Only a full pass that succeeds ends the doubt in size and time, and a periodic one has none. */
static void test_start_time_of_missed_changes_is_kept_until_full_sync_succeeds(void **state)
{
	struct world *w = *state;
	long long since;

	w->sequence++;
	announce(w, "one");
	since = the_pass.options.changes_missed_since_s;
	assert_true(since > 0);
	ends_with(OUTCOME_NETWORK_ERROR);
	fire(retry);
	assert_int_equal(the_pass.options.changes_missed_since_s, since);
	ends_with(OUTCOME_DONE);
	fire(verify);
	assert_int_equal(the_pass.options.changes_missed_since_s, 0);
	ends_with(OUTCOME_DONE);
	target_follow(w->target, NULL, NULL);
	follow(w);
	assert_true(the_pass.options.changes_missed_since_s >= since);
}

static void deletes(size_t losses, size_t pruned)
{
	const struct pass_result result = {.outcome = OUTCOME_DONE,
					   .deletions_toward_limit = losses,
					   .old_app_release_deletions = pruned};

	assert_true(the_pass.runs);
	the_pass.runs = false;
	the_pass.done(&result, the_pass.data);
}

static void assert_recent_deletions(size_t losses, size_t pruned)
{
	assert_true(the_pass.runs);
	assert_int_equal(the_pass.options.recent_deletions_toward_limit, losses);
	assert_int_equal(the_pass.options.recent_old_app_release_deletions, pruned);
}

/* Otherwise a slow wipe would stay below the deletion guard's limits in every pass. */
static void test_deletion_limit_counts_deletions_of_all_syncs_in_last_minute(void **state)
{
	struct world *w = *state;

	announce_kind(w, CHANGE_DELETED, "one");
	deletes(5, 20);
	uptime += DELETION_WINDOW_S - 1;
	announce_kind(w, CHANGE_DELETED, "two");
	assert_recent_deletions(5, 20);
	deletes(3, 10);
	fire(verify);
	assert_recent_deletions(8, 30);
	deletes(0, 0);
	uptime++;
	announce_kind(w, CHANGE_DELETED, "three");
	assert_recent_deletions(3, 10);
}

/* Lets a minute go by, and returns the age of the backlog. */
static long long backlog_a_minute_later(const struct world *w)
{
	uptime += 60;
	return facts(w).backlog_s;
}

static void test_large_files_and_waiting_deletions_are_no_backlog(void **state)
{
	struct world *w = *state;

	announce(w, "video");
	scripted_large_files.facts = (struct large_files_status){
		.pending_count = 500, .missing_count = 500, .arriving_count = 500};
	ends_deferring("withdrawn");
	assert_int_equal(backlog_a_minute_later(w), 0);
	assert_int_equal(facts(w).lag_s, 60);
}

static void test_few_late_files_are_no_backlog(void **state)
{
	struct world *w = *state;
	char path[16];

	announce(w, "slow");
	for (int i = 0; i < 100; i++) {
		assert_int_equal(backlog_a_minute_later(w), 0);
		(void)snprintf(path, sizeof(path), "%d", i);
		announce(w, path);
	}
	assert_int_equal(backlog_a_minute_later(w), 60);
}

static void test_failures_and_missed_changes_are_backlog(void **state)
{
	struct world *w = *state;

	announce(w, "one");
	ends_with(OUTCOME_NETWORK_ERROR);
	assert_int_equal(backlog_a_minute_later(w), 60);
	fire(retry);
	ends_with(OUTCOME_DONE);
	assert_int_equal(backlog_a_minute_later(w), 0);
	target_on_source_sequence(w->target, ++w->sequence);
	assert_int_equal(backlog_a_minute_later(w), 60);
}

static void test_link_that_waits_for_its_release_is_backlog(void **state)
{
	struct world *w = *state;

	for (int minutes = 1; minutes <= 2; minutes++) {
		announce(w, "current");
		the_pass.runs = false;
		the_pass.done(&(struct pass_result){.release_link_waits = true}, the_pass.data);
		assert_int_equal(backlog_a_minute_later(w), 60 * minutes);
		assert_false(facts(w).compared);
	}
}

static void test_only_many_files_that_do_not_fit_disqualify_a_copy(void **state)
{
	AUTO_CHANGES struct changes failed = CHANGES_INIT(0);
	const struct pass_result full = {.outcome = OUTCOME_DISK_FULL, .failed_paths = &failed};
	struct world *w = *state;
	char path[16];

	for (int count = 1; count <= 11; count++) {
		(void)snprintf(path, sizeof(path), "%d", count);
		changes_add(&failed, CHANGE_FILE, path);
		announce(w, path);
		the_pass.runs = false;
		the_pass.done(&full, the_pass.data);
		assert_true(facts(w).failing);
		assert_int_equal(facts(w).failing_completely, count > 10);
		assert_int_equal(backlog_a_minute_later(w), count > 10 ? 60 : 0);
	}
}

static void test_returning_copy_may_lack_a_few_large_files(void **state)
{
	struct world *w = *state;

	target_follow(w->target, NULL, NULL);
	follow(w);
	scripted_large_files.facts = (struct large_files_status){
		.pending_count = 11, .missing_count = 11, .arriving_count = 10};
	assert_false(facts(w).compared || facts(w).only_single_paths_left);
	ends_deferring("withdrawn");
	assert_true(facts(w).only_single_paths_left && !facts(w).compared);
	announce(w, "page");
	ends_deferring("session");
	assert_true(facts(w).compared && !facts(w).copy_complete);
	scripted_large_files.facts.arriving_count++;
	assert_false(facts(w).compared || facts(w).only_single_paths_left);
}

#define WALK_SEEDS 200
#define WALK_STEPS 300
#define WALK_PATHS 26

/* A source and a copy that only record which announcements are not installed. The paths are "a" to "z". */
struct walk {
	struct world *world;
	unsigned seed, random_state;
	uint64_t oldest_lacking[WALK_PATHS];  /* 0: the path is up to date */
	uint64_t oldest_mid_pass[WALK_PATHS]; /* the same since the running pass has started */
	uint64_t position;
};

static bool one_in(struct walk *walk, int count)
{
	return rand_r(&walk->random_state) % count == 0;
}

static void walk_change_path(struct walk *walk, bool announcement_is_lost)
{
	const int i = rand_r(&walk->random_state) % WALK_PATHS;
	struct world *w = walk->world;

	if (!walk->oldest_lacking[i])
		walk->oldest_lacking[i] = w->sequence + 1;
	if (the_pass.runs && !walk->oldest_mid_pass[i])
		walk->oldest_mid_pass[i] = w->sequence + 1;
	if (announcement_is_lost)
		target_on_source_sequence(w->target, ++w->sequence);
	else
		announce(w, (char[]){(char)('a' + i), '\0'});
}

/* Without `trouble`, the pass defers only the path of the latest announcement, as on a busy source. */
static void walk_end_pass(struct walk *walk, bool trouble)
{
	AUTO_CHANGES struct changes deferred = CHANGES_INIT(0), failed = CHANGES_INIT(0);
	const bool applied = !trouble || !one_in(walk, 8);
	struct pass_result result = {.outcome = OUTCOME_NETWORK_ERROR,
				     .was_full_pass = the_pass.options.full_pass};

	for (int i = 0; applied && i < WALK_PATHS; i++) {
		const char path[] = {(char)('a' + i), '\0'};

		if (!walk->oldest_lacking[i] ||
		    (!result.was_full_pass &&
		     !changes_find(the_pass.options.announced_paths, path)))
			continue;
		if (trouble && one_in(walk, 10))
			changes_add(&failed, CHANGE_FILE, path);
		else if (trouble ? one_in(walk, 3) :
				   walk->oldest_lacking[i] + 1 >= walk->world->sequence)
			changes_add(&deferred, CHANGE_FILE, path);
		else
			walk->oldest_lacking[i] = walk->oldest_mid_pass[i];
	}
	if (applied) {
		result.outcome = failed.count ? OUTCOME_PARTIAL : OUTCOME_DONE;
		result.failed_paths = &failed;
		result.deferred_paths = &deferred;
	}
	memset(walk->oldest_mid_pass, 0, sizeof(walk->oldest_mid_pass));
	the_pass.runs = false;
	the_pass.done(&result, the_pass.data);
}

static void walk_check_position(struct walk *walk)
{
	const struct target_status status = facts(walk->world);

	for (int i = 0; i < WALK_PATHS; i++)
		if (walk->oldest_lacking[i] &&
		    (status.applied_sequence >= walk->oldest_lacking[i] || status.in_sync))
			fail_msg("seed %u: the position covers '%c', which is not installed",
				 walk->seed, 'a' + i);
	if (status.applied_sequence < walk->position)
		fail_msg("seed %u: the position has gone back", walk->seed);
	walk->position = status.applied_sequence;
}

static void walk_through_trouble(struct walk *walk)
{
	for (int step = 0; step < WALK_STEPS; step++, uptime++) {
		if (one_in(walk, 3))
			walk_change_path(walk, one_in(walk, 20));
		else if (the_pass.runs)
			walk_end_pass(walk, true);
		else if (retry->is_armed)
			fire(retry);
		else if (verify->is_armed && one_in(walk, 5))
			fire(verify);
		walk_check_position(walk);
	}
}

/* Every pass ends with another change pending, so the target is never in sync. */
static void walk_with_busy_source(struct walk *walk)
{
	for (int step = 0; step < 40; step++, uptime++) {
		struct target_status status;

		if (retry->is_armed)
			fire(retry);
		walk_change_path(walk, false);
		walk_end_pass(walk, false);
		walk_check_position(walk);
		status = facts(walk->world);
		if (step >= 20 && (status.applied_sequence + 10 < walk->world->sequence ||
				   status.lag_s > 20 || status.backlog_s > 2 || !status.compared))
			fail_msg("seed %u: the target makes no progress", walk->seed);
	}
}

static void test_position_follows_the_installed_changes_in_random_walks(void **state)
{
	for (unsigned seed = 1; seed <= WALK_SEEDS; seed++) {
		struct walk walk = {.world = *state, .seed = seed, .random_state = seed};

		walk_through_trouble(&walk);
		walk_with_busy_source(&walk);
		world_teardown(state);
		world_setup(state);
	}
}

#define WITH_WORLD(test) cmocka_unit_test_setup_teardown(test, world_setup, world_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_WORLD(test_target_transfers_announced_changes_in_batches),
		WITH_WORLD(test_full_sync_runs_in_every_interval),
		WITH_WORLD(test_one_comparison_follows_the_scan_of_a_new_source),
		WITH_WORLD(test_silent_new_source_is_compared_anyway),
		WITH_WORLD(test_reload_applies_new_list_max),
		WITH_WORLD(test_reconnecting_to_same_source_starts_full_sync),
		WITH_WORLD(test_file_renamed_during_sync_is_not_a_failure),
		WITH_WORLD(test_failed_sync_is_retried_with_backoff),
		WITH_WORLD(test_three_failed_syncs_cause_full_sync),
		WITH_WORLD(test_missed_change_announcement_causes_full_sync),
		WITH_WORLD(test_unmounted_target_reports_error_and_recovers),
		WITH_WORLD(test_pending_large_file_keeps_target_out_of_sync),
		WITH_WORLD(test_copy_is_complete_after_large_files_arrive),
		WITH_WORLD(test_busy_large_file_bounds_the_lag_while_it_arrives),
		WITH_WORLD(test_copy_completes_although_every_pass_defers_another_path),
		WITH_WORLD(test_first_copy_is_complete_despite_a_few_blocked_paths),
		WITH_WORLD(test_sync_request_waits_for_large_files),
		WITH_WORLD(test_sync_request_ends_although_a_large_file_keeps_changing),
		WITH_WORLD(test_sync_request_fails_without_source),
		WITH_WORLD(test_sync_fails_if_every_pass_still_repairs_files),
		WITH_WORLD(test_failing_path_does_not_block_sync_of_other_paths),
		WITH_WORLD(test_deletion_triggers_retry_of_sync_failed_on_full_disk),
		WITH_WORLD(test_unreadable_paths_are_retried_once_per_interval),
		WITH_WORLD(test_start_time_of_missed_changes_is_kept_until_full_sync_succeeds),
		WITH_WORLD(test_large_files_and_waiting_deletions_are_no_backlog),
		WITH_WORLD(test_few_late_files_are_no_backlog),
		WITH_WORLD(test_failures_and_missed_changes_are_backlog),
		WITH_WORLD(test_link_that_waits_for_its_release_is_backlog),
		WITH_WORLD(test_only_many_files_that_do_not_fit_disqualify_a_copy),
		WITH_WORLD(test_returning_copy_may_lack_a_few_large_files),
		WITH_WORLD(test_position_follows_the_installed_changes_in_random_walks),
		WITH_WORLD(test_new_changes_do_not_reset_retry_backoff),
		WITH_WORLD(test_deletion_limit_counts_deletions_of_all_syncs_in_last_minute),
	};

	return cmocka_run_group_tests_name("rsync-target", tests, NULL, NULL);
}
