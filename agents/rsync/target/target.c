// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/target.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "daemon/loop.h"
#include "rsync/config.h"
#include "rsync/process/outcome.h"
#include "rsync/state/changes.h"
#include "rsync/state/message.h"
#include "rsync/state/setting.h"
#include "rsync/target/big_files.h"
#include "rsync/target/hooks.h"
#include "rsync/target/pass.h"
#include "rsync/target/pull.h"
#include "rsync/target/recent_deletions.h"
#include "rsync/target/sync_request.h"

#define TARGET_PATIENCE 3  /* consecutive failed batches before a full pass */
#define TARGET_DEFERRALS 3 /* consecutive passes that may defer links and deletions */
#define TARGET_DEFER_MS 200
/*
 * consecutive full passes with repairs, while the source announces nothing, that count as a failure
 */
#define TARGET_REPAIRS 4
#define TARGET_SICK_MS 10000
#define TARGET_RECENT_S 60 /* seconds; exceeds any clock difference between nodes */

struct target {
	const struct setting *setting;
	const struct target_ops *ops;
	void *data;
	bool following;
	struct target_source source;
	struct target_basis basis;
	struct changes pending;	     /* paths that are announced, but not yet part of a pass */
	struct changes running;	     /* paths of the running or last failed pass */
	struct changes deferred;     /* paths deferred by the last pass (rsync/target/cutover.h) */
	unsigned deferrals, repairs; /* consecutive passes that deferred or repaired something */
	bool full_due;		     /* a full pass is due, because changes may have been missed */
	bool verify_due;	     /* the periodic check is due; nothing is known to be missing */
	bool running_full;
	bool resuming;		  /* deferred paths are part of `running`, or pending again */
	bool deferred_due;	  /* the deferred paths justify a pass on their own */
	bool whole;		  /* the copy is complete, except for outstanding large files */
	bool unreported;	  /* a full pass has succeeded, but large files were outstanding */
	bool in_grace, low_space; /* see pass_result and pass_order */
	bool held, sick;
	bool late;	   /* backing off: the next attempt waits for the `retry` timer */
	unsigned failures; /* consecutive failures */
	bool failing;	   /* the failures persist, so the status reports them */
	uint64_t latest;   /* sequence number of the latest change message */
	uint64_t done;	   /* sequence number of the last fully applied change message */
	uint64_t aimed;	   /* the value that `done` gets if the running pass succeeds */
	uint64_t files;
	unsigned sample;
	struct recent_deletions gone, pruned; /* paths that passes have deleted */
	struct pass *pass;
	struct pull *idle;	     /* an idle rsync for the next batch */
	struct big_files *big_files; /* NULL with mode=snapshot */
	struct loop_timer retry;
	struct loop_timer verify; /* starts the periodic full pass */
	struct sync_request sync;
	long long
		out_since; /* when it fell out of sync, in seconds of deadline_now(); 0: in sync */
	long long in_step; /* when it was last in sync, in seconds since the epoch */
	char error[256];
};

static void target_kick(struct target *t);

static bool target_in_step(const struct target *t)
{
	return t->whole && !big_files_owed(t->big_files) && !changes_any(&t->pending) &&
	       !changes_any(&t->deferred) && !t->repairs && !t->full_due && !t->failures &&
	       !t->held && !t->sick && t->done == t->latest && (!t->pass || t->running_full);
}

/* Records when the target fell out of sync. */
static void target_note_sync_state(struct target *t)
{
	if (target_in_step(t)) {
		t->out_since = 0;
		t->in_step = time(NULL);
		return;
	}
	if (!t->out_since)
		t->out_since = deadline_now() / 1000000000;
}

static void target_set_error(struct target *t, const char *text)
{
	(void)snprintf(t->error, sizeof(t->error), "%s", text);
}

/* Makes the paths of the pass pending again. Later messages about them take precedence. */
static void target_requeue(struct target *t)
{
	changes_add_all(&t->running, &t->pending);
	changes_release(&t->pending);
	changes_move(&t->pending, &t->running);
}

static void target_count(struct target *t, const struct pass_result *result)
{
	recent_deletions_add(&t->gone, deadline_now() / 1000000000, result->losses);
	recent_deletions_add(&t->pruned, deadline_now() / 1000000000, result->pruned);
	if (t->sync.stage == SYNC_RUNS && t->sync.let_through)
		t->gone = t->pruned = RECENT_DELETIONS_INIT;
}

static void target_well(struct target *t, const struct pass_result *result)
{
	t->failures = 0;
	t->failing = t->resuming = false;
	if (result->deferred)
		changes_add_all(&t->deferred, result->deferred);
	t->deferrals =
		changes_any(&t->deferred) && t->deferrals < TARGET_DEFERRALS ? t->deferrals + 1 : 0;
	if (!changes_any(&t->deferred))
		t->done = t->aimed;
	if (result->compared)
		t->files = result->files;
	changes_clear(&t->running);
	/*
	 * Only a full pass can clear `held`: a batch does not examine the deletions that an earlier
	 * pass has held.
	 */
	t->held = t->running_full || result->compared ? result->held : t->held || result->held;
	if (!t->held)
		target_set_error(t, "");
	else if (result->held)
		target_set_error(t, result->reason);
	if (!t->running_full)
		return;
	t->whole = true;
	t->basis.conflicts = false;
	t->unreported = true;
	t->sample++;
	(void)loop_timer_set(&t->verify, t->setting->config->interval);
}

static void target_failed(struct target *t, const struct pass_result *result)
{
	const bool news = changes_any(&t->pending);

	if (t->running_full)
		t->full_due = true;
	target_requeue(t);
	if (result->outcome == OUTCOME_STOPPED) /* another node is the source now, or none is */
		return;
	t->failures++;
	/*
	 * Retry a first partial failure immediately if more changes are pending: a file that was
	 * renamed during the pass fails under its old name, and is pending under its new one.
	 */
	t->late = result->outcome != OUTCOME_PARTIAL || t->failures > 1 || !news;
	/*
	 * A first partial failure is not reported. In a busy directory, files vanish during the
	 * transfer, and the next attempt no longer requests them.
	 */
	t->failing = result->outcome != OUTCOME_PARTIAL || t->failures > 1;
	target_set_error(t, result->reason);
	if (t->failures >= TARGET_PATIENCE)
		t->full_due = true;
}

static void target_rest(struct target *t);

/* Reports to the daemon and answers a sync request, once nothing of a full pass is outstanding. */
static void target_report(struct target *t, const struct pass_result *result)
{
	struct big_files_facts outstanding;
	struct target_facts facts;
	bool full;

	if (t->setting->hooks && hooks_due(t->setting->hooks))
		t->ops->hooks(t->data);
	target_note_sync_state(t);
	target_describe(t, &facts);
	full = t->unreported && facts.whole;
	/*
	 * The daemon writes the generation token now. Only from then on may guard_check_target()
	 * require it.
	 */
	if (full) {
		t->unreported = false;
		t->basis.known = t->source.generation;
	}
	t->ops->passed(&facts, full, t->data);
	big_files_describe(t->big_files, &outstanding);
	outstanding.owed += t->resuming || changes_any(&t->deferred);
	if (result)
		sync_request_passed(&t->sync, result, &outstanding);
	else
		sync_request_update(&t->sync, &outstanding);
}

/*
 * A full pass that repairs something while the source announces nothing is repeated, to prove that
 * the repair has lasted. If it never does, the result becomes a failure.
 */
static void target_check_convergence(struct target *t, struct pass_result *result)
{
	if (!t->running_full || result->outcome != OUTCOME_DONE)
		return;
	t->repairs = result->repaired && t->latest == t->aimed && !changes_any(&t->running) ?
			     t->repairs + 1 :
			     0;
	if (t->repairs >= TARGET_REPAIRS) {
		result->outcome = OUTCOME_BROKEN;
		(void)snprintf(
			result->reason, sizeof(result->reason),
			"replication does not converge: %zu paths differ again after every pass; check for local writers",
			result->repaired);
	} else if (t->repairs) {
		t->verify_due = true;
		if (t->sync.stage == SYNC_RUNS) {
			t->sync.stage = SYNC_WAITS;
			t->sync.let_through = false;
		}
	}
}

static void target_passed(const struct pass_result *passed, void *data)
{
	struct pass_result result = *passed;
	struct target *t = data;

	t->pass = NULL;
	t->in_grace = result.in_grace;
	t->low_space = result.outcome == OUTCOME_SPACE;
	if (t->running_full && result.outcome == OUTCOME_DONE)
		big_files_compare(t->big_files, false);
	big_files_pause(t->big_files, false);
	target_count(t, &result);
	target_check_convergence(t, &result);
	if (result.outcome == OUTCOME_DONE)
		target_well(t, &result);
	else
		target_failed(t, &result);
	target_report(t, &result);
	target_rest(t);
}

static void target_prewarm(struct target *t)
{
	const struct pass_order order = {
		.source = t->source.address,
		.port = t->source.port,
		.idle = &t->idle,
		.big_files = t->big_files,
	};

	pass_prewarm(t->setting, &order);
}

/* After a pass: starts the next one immediately, or schedules a retry. */
static void target_rest(struct target *t)
{
	if (!t->following)
		return;
	if (t->late)
		(void)loop_timer_set(&t->retry, outcome_delay(t->failures));
	else
		target_kick(t);
	/*
	 * Once TARGET_DEFERRALS is reached, deferred paths are retried when the outstanding large
	 * files have arrived, not by the timer.
	 */
	if (!t->pass && !t->late && changes_any(&t->deferred) &&
	    (t->deferrals || t->in_grace || !big_files_owed(t->big_files)))
		(void)loop_timer_set(&t->retry, TARGET_DEFER_MS);
	if (!t->pass && t->whole && !t->failures)
		target_prewarm(t);
}

/*
 * Called if a pass cannot start, typically because guard_check_target() rejects the directory. The
 * directory is left untouched, and checked again at the next attempt.
 */
static void target_refused(struct target *t, const struct fault *fault)
{
	struct fault refusal = *fault;
	struct target_facts facts;

	big_files_pause(t->big_files, false);
	t->sick = true;
	t->full_due = true;
	target_requeue(t);
	target_set_error(t, fault->reason);
	target_note_sync_state(t);
	target_describe(t, &facts);
	t->ops->passed(&facts, false, t->data);
	if (t->sync.stage != SYNC_NONE)
		sync_request_answer(&t->sync, -EIO, &refusal);
	(void)loop_timer_set(&t->retry, TARGET_SICK_MS);
}

/*
 * Returns the time after which files may differ only in content: written twice within one tick of the
 * kernel's clock, and pulled in between.
 */
static long long target_since(const struct target *t)
{
	const long long in_step = t->in_step ? t->in_step : t->basis.in_step;

	return in_step > TARGET_RECENT_S ? in_step - TARGET_RECENT_S : 0;
}

/* A large file that the pass deletes must not arrive afterwards. */
static void target_prepare_big_files(struct target *t)
{
	big_files_reach(t->big_files, t->done);
	for (size_t i = 0; i < t->running.count; i++)
		if (t->running.items[i].kind == CHANGE_GONE)
			big_files_forget(t->big_files, t->running.items[i].path);
	if (t->running_full)
		big_files_compare(t->big_files, true);
	if (t->setting->config->bwlimit)
		big_files_pause(t->big_files, true);
}

/* Every pass includes the deferred paths. Later messages about them take precedence. */
static void target_resume_deferred(struct target *t)
{
	t->deferred_due = false;
	if (!changes_any(&t->deferred))
		return;
	t->resuming = true;
	changes_add_all(&t->running, &t->deferred);
	changes_clear(&t->deferred);
	target_requeue(t);
}

static void target_kick(struct target *t)
{
	struct fault fault = FAULT_INIT;
	struct pass_order order = {
		.generation = t->source.generation,
		.known = t->basis.known,
		.files = t->files,
		.conflicts = t->basis.conflicts,
		.source = t->source.address,
		.port = t->source.port,
		.sample = t->sample,
		.idle = &t->idle,
		.big_files = t->big_files,
		.paths = &t->running,
		.later = &t->pending,
		.later_full = &t->full_due,
		.patient = t->failures < TARGET_PATIENCE && t->deferrals < TARGET_DEFERRALS,
		.unshare = t->repairs != 0,
		.low_space = t->low_space,
	};

	if (t->pass || !t->following)
		return;
	if (t->deferred_due || changes_any(&t->pending) || t->full_due || t->verify_due ||
	    t->sync.stage == SYNC_WAITS)
		target_resume_deferred(t);
	order.full = t->full_due || t->verify_due || !t->whole || t->pending.full ||
		     t->sync.stage == SYNC_WAITS;
	if (!order.full && !t->pending.count)
		return;
	if (t->full_due || !t->whole)
		order.since = target_since(t);
	order.pruned = recent_deletions_sum(&t->pruned, deadline_now() / 1000000000);
	order.gone = recent_deletions_sum(&t->gone, deadline_now() / 1000000000);
	order.let_through = t->sync.stage == SYNC_WAITS && t->sync.let_through;
	loop_timer_clear(&t->retry);
	t->late = t->full_due = t->verify_due = false;
	t->running_full = order.full;
	sync_request_begin(&t->sync);
	t->aimed = t->latest;
	changes_release(&t->running);
	changes_move(&t->running, &t->pending);
	target_prepare_big_files(t);
	if (pass_start(t->setting, &order, target_passed, t, &t->pass, &fault))
		target_refused(t, &fault);
	else
		t->sick = false;
	target_note_sync_state(t);
}

/* A large file has arrived or failed. */
static void target_big_files_changed(bool again, void *data)
{
	struct target *t = data;

	t->full_due = t->full_due || again;
	t->deferred_due = t->resuming || changes_any(&t->deferred);
	target_report(t, NULL);
	if ((again || t->deferred_due || t->sync.stage == SYNC_WAITS) && !t->late)
		target_kick(t);
}

static void target_try_again(void *data)
{
	struct target *t = data;

	t->deferred_due = true;
	target_kick(t);
}

static void target_verify(void *data)
{
	struct target *t = data;

	t->verify_due = true;
	if (!t->late)
		target_kick(t);
}

int target_start(const struct setting *setting, const struct target_ops *ops, void *data,
		 struct target **ret_target, struct fault *fault)
{
	static const struct big_files_ops big_files_ops = {.changed = target_big_files_changed};
	const size_t most = (size_t)setting->config->list_max;
	struct target *t = calloc(1, sizeof(*t));
	int r = 0;

	if (!t)
		return fault_set(fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	*t = (struct target){.setting = setting,
			     .ops = ops,
			     .data = data,
			     .pending = CHANGES_INIT(most),
			     .deferred = CHANGES_INIT(most),
			     .running = CHANGES_INIT(most)};
	loop_timer_init(&t->retry, setting->loop, target_try_again, t);
	loop_timer_init(&t->verify, setting->loop, target_verify, t);
	if (setting->config->mode != CONFIG_SNAPSHOT)
		r = big_files_open(setting, &big_files_ops, t, &t->big_files);
	if (r) {
		target_stop(&t);
		return fault_set(fault, FAULT_GENERIC, r, "out of memory");
	}
	*ret_target = t;
	return 0;
}

void target_stop(struct target **target)
{
	struct target *t = *target;
	struct fault fault = FAULT_INIT;

	if (!t)
		return;
	loop_timer_clear(&t->retry);
	loop_timer_clear(&t->verify);
	pass_kill(&t->pass);
	pull_kill(&t->idle);
	big_files_close(&t->big_files);
	(void)fault_set(&fault, FAULT_GENERIC, -ECANCELED,
			"sync cancelled: this node is no longer a target");
	sync_request_answer(&t->sync, -ECANCELED, &fault);
	changes_release(&t->pending);
	changes_release(&t->running);
	changes_release(&t->deferred);
	free(t);
	*target = NULL;
}

static void target_unfollow(struct target *t)
{
	struct fault fault = FAULT_INIT;
	struct target_facts facts;

	t->following = false;
	/* Without a source no pass checks the directory again, so the rejection would never be cleared. */
	if (t->sick)
		target_set_error(t, "");
	t->sick = false;
	loop_timer_clear(&t->retry);
	loop_timer_clear(&t->verify);
	pull_kill(&t->idle);
	/*
	 * The large-file queue is dropped below, so first record that this copy still lacks those
	 * files.
	 */
	target_describe(t, &facts);
	t->done = facts.sequence;
	t->whole = facts.whole;
	big_files_follow(t->big_files, NULL, 0, 0, 0);
	if (t->pass)
		pass_end(t->pass);
	(void)fault_set(&fault, FAULT_GENERIC, -EAGAIN, "cannot sync: no source is available");
	sync_request_answer(&t->sync, -EAGAIN, &fault);
}

void target_follow(struct target *target, const struct target_source *source,
		   const struct target_basis *basis)
{
	struct target *t = target;
	bool same, seen;

	if (!source) {
		target_unfollow(t);
		return;
	}
	same = t->source.generation == source->generation &&
	       inet_same(&t->source.address, &source->address) && t->source.port == source->port;
	seen = same && t->following;
	if (!same)
		pull_kill(&t->idle);
	if (!same && t->pass)
		pass_end(t->pass);
	if (!seen)
		big_files_follow(t->big_files, &source->address, source->port, source->generation,
				 basis->known);
	t->following = true;
	t->source = *source;
	if (!same) {
		changes_clear(&t->pending);
		changes_clear(&t->deferred);
		t->unreported = false;
		t->repairs = 0;
		t->basis = *basis;
		t->whole = basis->whole;
		t->latest = t->done = basis->sequence;
		t->failures = 0;
		t->late = t->failing = false;
	}
	/*
	 * Local programs may have written to the directory while no source was followed, so even a
	 * complete copy is compared.
	 */
	t->verify_due = t->verify_due || !seen;
	t->full_due = t->full_due || !t->whole;
	if (source->sequence > t->latest)
		t->full_due = true;
	if (source->sequence > t->latest)
		t->latest = source->sequence;
	target_note_sync_state(t);
	target_kick(t);
}

void target_notify(struct target *target, const struct message *changes)
{
	struct target *t = target;

	if (!t->following || changes->generation != t->source.generation ||
	    changes->sequence <= t->latest)
		return;
	/* Pending paths are kept even for a full pass, which compares them by content. */
	if (changes->full || changes->sequence != t->latest + 1)
		t->full_due = true;
	t->latest = changes->sequence;
	t->sync.overtaken = true;
	if (!changes->full)
		message_take_changes(changes, &t->pending);
	target_note_sync_state(t);
	/*
	 * Wait for the rest of the announcement: the old and the new name of a renamed file may be
	 * in different messages.
	 */
	if (changes->more)
		(void)loop_timer_set(&t->retry, TARGET_DEFER_MS);
	else
		target_kick(t);
}

void target_notify_sequence(struct target *target, uint64_t sequence)
{
	if (!target->following || sequence <= target->latest)
		return;
	target->latest = sequence;
	target->full_due = true;
	target_note_sync_state(target);
	target_kick(target);
}

int target_sync(struct target *target, bool let_through,
		void (*done)(int result, const struct fault *fault, void *data), void *data,
		struct fault *fault)
{
	if (!target->following)
		return fault_set(fault, FAULT_GENERIC, -EAGAIN,
				 "cannot sync: no source is available");
	if (target->sync.stage != SYNC_NONE)
		return fault_set(fault, FAULT_GENERIC, -EBUSY,
				 "another sync request is already running");
	target->sync = (struct sync_request){
		.stage = SYNC_WAITS, .done = done, .data = data, .let_through = let_through};
	target_kick(target);
	return 0;
}

void target_reload(struct target *target)
{
	if (target->verify.set)
		(void)loop_timer_set(&target->verify, target->setting->config->interval);
	/* Try a pass now, since the new parameters may allow what the old ones refused. */
	if (!target->late)
		target_kick(target);
}

void target_describe(const struct target *target, struct target_facts *ret_facts)
{
	const struct target *t = target;
	struct big_files_facts big_files;

	big_files_describe(t->big_files, &big_files);
	*ret_facts = (struct target_facts){
		.busy = t->pass != NULL,
		.whole = t->whole && !big_files.owed &&
			 !(t->unreported && (t->resuming || changes_any(&t->deferred))),
		.in_step = target_in_step(t),
		.held = t->held,
		.sick = t->sick,
		.failing = t->failing || big_files.failing,
		.sequence = big_files.owed && big_files.sequence < t->done ? big_files.sequence :
									     t->done,
		.pending = t->deferred.count + t->pending.count + t->running.count +
			   (t->full_due || t->pending.full) + big_files.owed,
		.files = t->files,
	};
	if (t->out_since)
		ret_facts->lag = deadline_now() / 1000000000 - t->out_since;
	if (t->pass)
		pass_progress(t->pass, &ret_facts->named, &ret_facts->expected);
	(void)snprintf(ret_facts->error, sizeof(ret_facts->error), "%s",
		       *t->error ? t->error : big_files.text);
}
