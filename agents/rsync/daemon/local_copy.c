// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/local_copy.h"

#include <errno.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/file.h"
#include "daemon/blocking_job.h"
#include "rsync/config.h"
#include "rsync/daemon/instance.h"
#include "rsync/state/guard.h"
#include "rsync/state/trusted_path.h"

#define STATE_PARENT_DIRECTORY "/var/lib/quorate" /* parent of STATE_FILE_DIRECTORY */
/* The kernel writes dirty pages back after this time anyway, so a checkpoint adds little I/O. */
#define CHECKPOINT_INTERVAL_MS 30000
#define CHECKPOINT_RETRY_DELAY_MS 1000

struct checkpoint_job { /* owned by the thread until it is done */
	struct local_copy *local_copy;
	struct lineage lineage;
	int directory_fd, error;

	struct state_file state;
	char state_path[STATE_FILE_PATH_MAX];
	pthread_mutex_t save_mutex; /* held while the thread saves `state` */
	bool save_cancelled;
};

/*
 * Keeps a checkpoint's thread from saving an older state after this call, and waits if it is doing so. Call it
 * before the event loop writes the state file or abandons the job.
 */
static void cancel_background_save(struct local_copy *copy)
{
	struct checkpoint_job *job = TAKE_PTR(copy->saving_job);

	if (!job)
		return;
	(void)pthread_mutex_lock(&job->save_mutex);
	job->save_cancelled = true;
	(void)pthread_mutex_unlock(&job->save_mutex);
}

/* The state file names only the history that is on disk. */
static struct state_file flushed_state(const struct local_copy *copy)
{
	struct state_file state = copy->state;

	state.lineage = copy->flushed_lineage;
	return state;
}

int local_copy_load_state(struct local_copy *copy, struct instance *instance, struct fault *fault)
{
	const char *directory = state_file_directory();
	const char *name = strrchr(instance->run_record_path, '/') + 1;
	int r = 0;

	copy->instance = instance;
	if (!strcmp(directory, STATE_FILE_DIRECTORY))
		r = file_ensure_directory(STATE_PARENT_DIRECTORY);
	if (!r)
		r = file_ensure_directory(directory);
	if (r)
		return fault_set_errno(fault, r, "cannot create the state directory %s", directory);
	r = state_file_path(name, instance->config->directory, copy->state_path);
	if (r)
		return fault_set_errno(fault, r, "cannot build the state file's path for %s", name);
	r = state_file_load(copy->state_path, &copy->state, fault);
	if (r == -EBADMSG) { /* the daemon still runs, so that the administrator can use "accept" */
		log_line(&instance->log, LOG_ERR, "%s", fault->reason);
		*fault = FAULT_INIT;
		copy->state_file_damaged = true;
		r = 0;
	}
	copy->flushed_lineage = copy->state.lineage;
	copy->receipt_context.flushed_position = copy->flushed_lineage.position;
	copy->receipt_context.unclean_shutdown = copy->state.unclean_shutdown;
	return r;
}

static int local_copy_write_state(struct local_copy *copy, struct fault *fault)
{
	const struct state_file stored = flushed_state(copy);

	/* A corrupt state file is left in place for the administrator to inspect. */
	if (copy->state_file_damaged)
		return 0;
	cancel_background_save(copy);
	return fault_set_errno(fault, state_file_save(copy->state_path, &stored),
			       "cannot write state file %s", copy->state_path);
}

void local_copy_write_state_or_log(struct local_copy *copy)
{
	struct fault fault = FAULT_INIT;

	if (local_copy_write_state(copy, &fault))
		log_line(&copy->instance->log, LOG_ERR, "%s", fault.reason);
}

static struct checkpoint_job checkpoint_job_init(struct local_copy *copy)
{
	struct checkpoint_job job = {
		.local_copy = copy, .lineage = copy->state.lineage, .directory_fd = -1};

	job.error = trusted_path_open(copy->instance->config->directory, &job.directory_fd, NULL);
	return job;
}

static void checkpoint_job_syncfs(void *data)
{
	struct checkpoint_job *job = data;

	if (!job->error && syncfs(job->directory_fd) < 0)
		job->error = -errno;
	cleanup_close(&job->directory_fd);
}

/* Returns 0 if the directory was flushed, so that the state file may name the job's position. */
static int checkpoint_job_record_flush(const struct checkpoint_job *job, struct fault *fault)
{
	if (!job->error)
		job->local_copy->flushed_lineage = job->lineage;
	return fault_set_errno(fault, job->error, "cannot flush %s to disk",
			       job->local_copy->instance->config->directory);
}

static void checkpoint_job_save_state(void *data)
{
	struct checkpoint_job *job = data;

	(void)pthread_mutex_lock(&job->save_mutex);
	job->error = job->save_cancelled ? 0 : state_file_save(job->state_path, &job->state);
	(void)pthread_mutex_unlock(&job->save_mutex);
}

static void checkpoint_job_end(struct checkpoint_job *job, const struct fault *fault)
{
	struct local_copy *copy = job->local_copy;

	free(job);
	copy->checkpoint_job = NULL;
	copy->saving_job = NULL;
	if (!fault->kind)
		return;
	log_line(&copy->instance->log, LOG_ERR, "%s", fault->reason);
	local_copy_checkpoint_soon(copy, false);
}

static void checkpoint_job_on_state_saved(void *data)
{
	struct checkpoint_job *job = data;
	struct fault fault = FAULT_INIT;

	(void)fault_set_errno(&fault, job->error, "cannot write state file %s", job->state_path);
	checkpoint_job_end(job, &fault);
}

/* The state file is written in a thread too, because fsync can take seconds on a busy disk. */
static void checkpoint_job_on_flushed(void *data)
{
	static const struct blocking_job_ops ops = {checkpoint_job_save_state,
						    checkpoint_job_on_state_saved, free};
	struct checkpoint_job *job = data;
	struct local_copy *copy = job->local_copy;
	struct fault fault = FAULT_INIT;

	if (checkpoint_job_record_flush(job, &fault) || copy->state_file_damaged) {
		checkpoint_job_end(job, &fault);
		return;
	}
	job->state = flushed_state(copy);
	memcpy(job->state_path, copy->state_path, sizeof(job->state_path));
	(void)pthread_mutex_init(&job->save_mutex, NULL);
	copy->saving_job = job;
	if (!blocking_job_start(copy->instance->loop, &ops, job, &copy->checkpoint_job))
		return;
	checkpoint_job_save_state(job);
	checkpoint_job_on_state_saved(job);
}

static void checkpoint_job_start(void *data)
{
	static const struct blocking_job_ops ops = {checkpoint_job_syncfs,
						    checkpoint_job_on_flushed, free};
	struct local_copy *copy = data;
	struct checkpoint_job *job = copy->checkpoint_job ? NULL : malloc(sizeof(*job));

	if (job) {
		*job = checkpoint_job_init(copy);
		if (!blocking_job_start(copy->instance->loop, &ops, job, &copy->checkpoint_job))
			return;
		cleanup_close(&job->directory_fd);
		free(job);
	}
	loop_timer_set(&copy->checkpoint_timer, CHECKPOINT_RETRY_DELAY_MS);
}

int local_copy_checkpoint(struct local_copy *copy, struct fault *fault)
{
	struct checkpoint_job job = checkpoint_job_init(copy);
	int r;

	cancel_background_save(copy);
	blocking_job_abandon(&copy->checkpoint_job);
	loop_timer_clear(&copy->checkpoint_timer);
	checkpoint_job_syncfs(&job);
	r = checkpoint_job_record_flush(&job, fault);
	return r ? r : local_copy_write_state(copy, fault);
}

void local_copy_checkpoint_soon(struct local_copy *copy, bool urgent)
{
	if (urgent || !copy->checkpoint_timer.is_armed)
		loop_timer_set(&copy->checkpoint_timer, urgent ? 0 : CHECKPOINT_INTERVAL_MS);
}

void local_copy_open(struct local_copy *copy)
{
	loop_timer_init(&copy->checkpoint_timer, copy->instance->loop, checkpoint_job_start, copy);
	copy->instance->ctx.pass_history = &copy->pass_history;
	copy->instance->ctx.receipt_context = &copy->receipt_context;
	copy->instance->ctx.lineage = &copy->state.lineage;
	copy->pass_history.pre_upgrade_demotion_ns = copy->state.pre_upgrade_demotion_ns;
	copy->state.unclean_shutdown = true;
	local_copy_write_state_or_log(copy);
}

void local_copy_close(struct local_copy *copy)
{
	struct fault fault = FAULT_INIT;

	history_release(&copy->pass_history);
	if (!copy->instance || !copy->instance->ctx.receipt_context)
		return;
	copy->state.unclean_shutdown = copy->receipt_context.unclean_shutdown;
	if (local_copy_checkpoint(copy, &fault))
		log_line(&copy->instance->log, LOG_ERR, "%s", fault.reason);
}

void local_copy_mark_complete(struct local_copy *copy, const struct lineage *lineage)
{
	struct state_file *state = &copy->state;

	state->lineage = *lineage;
	state->files_may_be_unique_after = state->unreceived_change_position =
		(struct sync_position){.generation = 0};
	state->was_source = state->may_have_unique_files = copy->receipt_context.unclean_shutdown =
		state->lacks_blocked_paths = false;
	copy->acceptance = ACCEPTED_NEVER;
	copy->known_up_to_date = true;
	state->highest_generation = MAX(state->highest_generation, lineage->position.generation);
}

int local_copy_forget_position(struct local_copy *copy, struct fault *fault)
{
	const struct rsync_config *config = copy->instance->config;
	struct state_file state = {.highest_generation = copy->state.highest_generation,
				   .may_have_unique_files = true,
				   .unclean_shutdown = true,
				   .last_in_sync_at_s = copy->state.last_in_sync_at_s};
	struct directory_state dir;
	int r = guard_inspect_directory(config, NULL, &dir, fault);

	if (!r && (config->mode != CONFIG_MODE_SNAPSHOT || dir.exists))
		r = guard_check_target_dir(config, &dir, 0, fault);
	if (r)
		return r;
	/* If the state file is damaged, only the generation file shows that there has been a source. */
	state.highest_generation = MAX(state.highest_generation, dir.generation);
	cancel_background_save(copy);
	r = state_file_save(copy->state_path, &state);
	if (r)
		return fault_set_errno(fault, r, "cannot write state file %s", copy->state_path);
	blocking_job_abandon(&copy->checkpoint_job);
	copy->state = state;
	copy->flushed_lineage = state.lineage;
	copy->state_file_damaged = copy->known_up_to_date = false;
	(void)local_copy_update_promotable(copy);
	return 0;
}

int local_copy_restart_history(struct local_copy *copy, struct fault *fault)
{
	const char *directory = copy->instance->config->directory;
	const uint64_t generation = copy->state.highest_generation + 1;
	const int r = guard_init_dir_for_generation(directory, generation, fault);
	AUTO_CLOSE int receipts = r ? -1 : receipts_open(directory, true);
	struct lineage lineage = {.parent_count = 0};

	if (r)
		return r;
	lineage_start_generation(&lineage, generation);
	receipts_set_current_position(receipts, &lineage.position);
	local_copy_mark_complete(copy, &lineage);
	copy->state.was_source = true;
	(void)local_copy_update_promotable(copy);
	return local_copy_checkpoint(copy, fault);
}

/*
 * The receipts are stamped inside the directory before a position is reached. If they are behind the
 * state file, the directory was restored without it, and only its generation file is reliable.
 */
static bool local_copy_rewind_if_restored(struct local_copy *copy)
{
	struct lineage *lineage = &copy->state.lineage;
	const char *directory = copy->instance->config->directory;
	const bool stamped = lineage->position.promotion_id && lineage->position.sequence;
	AUTO_CLOSE int receipts = stamped ? receipts_open(directory, true) : -1;
	const struct sync_position stamp = receipts_current_position(receipts);

	if (receipts < 0 || !position_is_after(&lineage->position, &stamp))
		return false;
	log_line(&copy->instance->log, LOG_WARNING,
		 "%s is older than its state file; it may have been restored", directory);
	lineage_set_sequence(
		lineage, position_same_generation(&stamp, &lineage->position) ? stamp.sequence : 0);
	copy->known_up_to_date = false;
	local_copy_checkpoint_soon(copy, true);
	return true;
}

bool local_copy_path_is_refused(const struct local_copy *copy, struct fault *fault)
{
	struct fault reason = FAULT_INIT;
	struct directory_state dir;

	if (guard_inspect_directory(copy->instance->config, NULL, &dir, &reason) != -ELOOP)
		return false;
	if (fault)
		*fault = reason;
	return true;
}

/*
 * Inspects the directory that the site sees. A refused link says nothing about its content, and following it
 * is harmless here: only the generation file and the top directory are read.
 */
static int inspect_site_directory(const struct local_copy *copy, struct directory_state *ret_dir,
				  struct fault *fault)
{
	struct rsync_config config = *copy->instance->config;
	int r = guard_inspect_directory(&config, NULL, ret_dir, fault);
	AUTO_FREE char *destination = r == -ELOOP ? realpath(config.directory, NULL) : NULL;

	if (destination) {
		config.directory = destination;
		r = guard_inspect_directory(&config, NULL, ret_dir, NULL);
	}
	ret_dir->empty = replicated_dir_is_empty(config.directory, &copy->instance->filter);
	return r;
}

bool local_copy_update_promotable(struct local_copy *copy)
{
	const struct rsync_config *config = copy->instance->config;
	const bool was_rejected = copy->rejected_as_source, was_empty = copy->directory_empty;
	/* A missing snapshot link is created on demand, unless a source has lost it. */
	const bool was_lost = was_rejected && copy->state.was_source;
	struct fault fault = FAULT_INIT;
	struct directory_state dir = {.exists = false};
	int r = inspect_site_directory(copy, &dir, &fault);
	/* A source's link may lead to a new release, to which no generation file can be written. */
	const bool keeps_site = copy->state.was_source && !dir.empty &&
				local_copy_path_is_refused(copy, NULL);

	if (copy->state_file_damaged)
		r = fault_set(
			&fault, FAULT_GENERIC, -ESTALE,
			"the state file is damaged: if the replicated directory is valid, run quorate-rsync accept (file: %s)",
			copy->state_path);
	else if (keeps_site)
		r = 0;
	else if (!r && (config->mode != CONFIG_MODE_SNAPSHOT || dir.exists || was_lost))
		r = guard_check_source_dir(config, &dir, copy->state.lineage.position.generation,
					   &fault);
	copy->rejected_as_source = r != 0;
	copy->directory_empty = !dir.exists || dir.empty;
	copy->directory_wiped = dir.empty && dir.has_generation_file &&
				copy->state.lineage.position.generation;
	if (copy->rejected_as_source)
		(void)snprintf(copy->source_role_error, sizeof(copy->source_role_error), "%.150s",
			       fault.reason);
	else if (was_rejected)
		copy->source_role_error[0] = '\0';
	return (!r && local_copy_rewind_if_restored(copy)) ||
	       was_rejected != copy->rejected_as_source || was_empty != copy->directory_empty;
}
