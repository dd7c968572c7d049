// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/large_files.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "daemon/loop.h"
#include "rsync/config.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/entry.h"
#include "rsync/state/trash.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/install.h"
#include "rsync/target/pass.h"
#include "rsync/target/pull.h"

#define LARGE_FILES_THRESHOLD_MIN 65536 /* lower bound of large_files_size_threshold(), in bytes */
#define LARGE_FILES_TICK_INTERVAL_MS 10000
/* A busy source causes one short pass after another. Pausing for those would starve the transfers. */
#define LARGE_FILES_PAUSE_DELAY_MS 1000
#define LARGE_FILES_SLOT_COUNT 2 /* for files up to and above LARGE_FILES_HUGE_THRESHOLD */

/* The start of a pass. */
struct pass_mark {
	uint64_t sequence; /* of the last fully applied change message */
	long long at_ns;   /* monotonic; 0: no mark */
};

struct large_file {
	char *path, *renamed_from;
	enum large_files_queue_cause queue_reason;
	/* The size only orders the queue and reserves space; the file's pass decides what to do. */
	enum {
		LARGE_FILE_SIZE_UNKNOWN,
		LARGE_FILE_SIZE_REQUESTED,
		LARGE_FILE_SIZE_KNOWN
	} size_lookup;
	uint64_t size;
	bool needs_transfer; /* in size or time, so that its content must be transferred */
	bool added_in_latest_pass;
	bool missing, blocked; /* see struct large_files_status */
	struct pass_mark queued;
	struct pass_mark requeued; /* the first pass that has added it since its transfer started */
	unsigned failures;
	bool start_failed; /* `error` says why its transfer could not start */
	struct deadline retry_at;
	char error[160];
};

struct large_file_transfer {
	struct large_files *queue;
	const char *work_dir_name;
	struct large_file *file; /* in transit, or NULL */
	struct changes paths_to_sync;
	struct sync_pass *pass;
};

struct large_files {
	const struct daemon_context *ctx;
	void (*on_status_change)(bool overflowed, void *data);
	void *callback_data;
	struct pass_options pass_options; /* of the latest pass */
	struct pass_mark pass_mark;
	bool paused, overflowed;
	struct large_file *items[LARGE_FILES_QUEUED_MAX];
	size_t count;
	struct large_file_transfer transfers[LARGE_FILES_SLOT_COUNT];
	struct pull *size_query; /* for the sizes of the `size_query_paths` files */
	struct changes size_query_paths;
	struct loop_timer run_queue_timer, pause_timer;
	struct deadline next_progress_report; /* the earliest time for it */
};

/* Returns the index of the path, or `count`. */
static size_t large_files_find(const struct large_files *queue, const char *path)
{
	size_t i = 0;

	while (i < queue->count && strcmp(queue->items[i]->path, path) != 0)
		i++;
	return i;
}

static uint64_t large_files_local_size(const struct large_files *queue, const char *path)
{
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;
	AUTO_CLOSE int top_fd = -1;

	if (trusted_path_open(queue->ctx->config->directory, &top_fd, NULL) ||
	    entry_open(top_fd, path, &e))
		return 0;
	return entry_is_file(&e) ? e.st.stx_size : 0;
}

/* Also kills the file's transfer, so that it does not reappear after its deletion. */
static void abort_and_free_item(struct large_files *queue, size_t index)
{
	struct large_file *file = queue->items[index];

	for (size_t i = 0; i < LARGE_FILES_SLOT_COUNT; i++)
		if (queue->transfers[i].file && queue->transfers[i].file == file) {
			pass_kill(&queue->transfers[i].pass);
			queue->transfers[i].file = NULL;
		}
	queue->items[index] = queue->items[--queue->count];
	free(file->path);
	free(file->renamed_from);
	free(file);
}

static void large_files_remove(struct large_files *queue, size_t index)
{
	abort_and_free_item(queue, index);
	for (size_t i = 0; !queue->count && i < LARGE_FILES_SLOT_COUNT; i++)
		disk_remove_partial_files(queue->ctx->config->directory,
					  queue->transfers[i].work_dir_name);
	loop_timer_set(&queue->run_queue_timer, 0);
}

static void on_size(const struct rsync_output_item *item, void *data)
{
	const struct large_files *queue = data;
	const size_t i = large_files_find(queue, item->path);

	if (i < queue->count && item->needs_transfer) {
		queue->items[i]->needs_transfer = true;
		queue->items[i]->size = item->size;
	}
}

/* An error is left to the file's pass, which reports it. */
static void on_size_query_done(const struct pull_result *result, void *data)
{
	struct large_files *queue = data;

	queue->size_query = NULL;
	changes_clear(&queue->size_query_paths);
	for (size_t i = 0; i < queue->count; i++)
		if (queue->items[i]->size_lookup == LARGE_FILE_SIZE_REQUESTED)
			queue->items[i]->size_lookup = LARGE_FILE_SIZE_KNOWN;
	loop_timer_set(&queue->run_queue_timer, 0);
}

static void large_files_query_sizes(struct large_files *queue)
{
	static const struct pull_ops ops = {.on_item = on_size, .done = on_size_query_done};
	const struct pull_options options = {.kind = PULL_MEASURE_SIZES,
					     .pass_options = &queue->pass_options,
					     .local_dir = queue->ctx->config->directory,
					     .paths = &queue->size_query_paths};

	if (queue->size_query)
		return;
	for (size_t i = 0; i < queue->count; i++) {
		struct large_file *file = queue->items[i];

		if (file->size_lookup != LARGE_FILE_SIZE_UNKNOWN ||
		    !deadline_passed(&file->retry_at))
			continue;
		file->size_lookup = LARGE_FILE_SIZE_REQUESTED;
		file->size = large_files_local_size(queue, file->path);
		file->needs_transfer = false;
		changes_add(&queue->size_query_paths, CHANGE_FILE, file->path);
	}
	if (changes_has_any(&queue->size_query_paths) &&
	    pull_start(queue->ctx, &options, &ops, queue, &queue->size_query, NULL))
		on_size_query_done(NULL, queue);
}

static void schedule_retry(struct large_file *file, const char *error, bool report)
{
	file->size_lookup = LARGE_FILE_SIZE_UNKNOWN;
	file->retry_at = deadline_in(retry_delay_ms(++file->failures));
	if (report)
		(void)snprintf(file->error, sizeof(file->error), "%.150s", error);
}

static void on_file_done(const struct pass_result *result, void *data)
{
	struct large_file_transfer *slot = data;
	struct large_file *file = TAKE_PTR(slot->file);
	struct large_files *queue = slot->queue;

	slot->pass = NULL;
	if (outcome_has_usable_results(result->outcome))
		free(TAKE_PTR(file->renamed_from));
	file->blocked = file->failures && outcome_has_usable_results(result->outcome);
	/* The first failure is not reported: a file that changed while it was read arrives next time. */
	if (result->outcome != OUTCOME_DONE)
		schedule_retry(file, result->failure_reason, file->failures);
	else if (!file->requeued.at_ns)
		large_files_remove(queue, large_files_find(queue, file->path));
	else
		*file = (struct large_file){.path = file->path,
					    .queue_reason = file->queue_reason,
					    .added_in_latest_pass = file->added_in_latest_pass,
					    .queued = file->requeued};
	loop_timer_set(&queue->run_queue_timer, 0);
	queue->on_status_change(false, queue->callback_data);
}

static uint64_t large_files_bytes_received(const struct large_file_transfer *t)
{
	const uint64_t size =
		disk_partial_file_size(t->queue->ctx->config->directory, t->work_dir_name);

	return MIN(size, t->file->size);
}

/* The old version stays until the new one is complete, so the whole file must fit. */
static int ensure_space(const struct large_file_transfer *slot, const struct large_file *file,
			struct fault *fault)
{
	const struct large_files *queue = slot->queue;
	const struct large_file_transfer *other = &queue->transfers[slot == queue->transfers];
	const uint64_t reserved = other->file && other->file->needs_transfer ?
					  other->file->size - large_files_bytes_received(other) :
					  0;
	const char *directory = queue->ctx->config->directory;
	char needed[DISK_SIZE_TEXT_MAX], free[DISK_SIZE_TEXT_MAX];
	uint64_t free_bytes = disk_free_bytes(directory);

	if (!file->needs_transfer || free_bytes >= file->size + reserved ||
	    (file->renamed_from && large_files_local_size(queue, file->renamed_from) == file->size))
		return 0;
	/* rsync copies a partial file when it resumes it, so both would take space. */
	disk_remove_partial_files(directory, slot->work_dir_name);
	trash_make_room(queue->ctx, file->size + reserved);
	free_bytes = disk_free_bytes(directory);
	if (free_bytes >= file->size + reserved)
		return 0;
	return fault_set(fault, FAULT_GENERIC, -ENOSPC, "no space for %.80s: %s needed, %s free",
			 file->path, disk_size_text(file->size, needed),
			 disk_size_text(free_bytes > reserved ? free_bytes - reserved : 0, free));
}

static void large_files_start_transfer(struct large_file_transfer *slot, struct large_file *file)
{
	struct pass_options options = slot->queue->pass_options;
	struct fault fault = FAULT_INIT;

	options.full_pass = options.ignore_delete_limits = options.break_hard_links = false;
	options.prewarmed_pull = NULL;
	options.large_files = NULL;
	options.announced_paths = &slot->paths_to_sync;
	options.slot = slot->work_dir_name;
	options.large_file_options = (struct pass_large_file_options){
		.renamed_from = file->renamed_from,
		.file_size = file->size,
		.compare_checksum = file->queue_reason != LARGE_FILES_CAUSE_DIFFERS,
		.change_unannounced = file->queue_reason == LARGE_FILES_CAUSE_VERIFY};
	changes_clear(&slot->paths_to_sync);
	changes_add(&slot->paths_to_sync, CHANGE_FILE, file->path);
	file->requeued.at_ns = 0;
	if (ensure_space(slot, file, &fault) ||
	    pass_start(slot->queue->ctx, &options, on_file_done, slot, &slot->pass, &fault)) {
		schedule_retry(file, fault.reason, true);
		file->start_failed = file->blocked = true;
		return;
	}
	if (file->start_failed) {
		*file->error = '\0';
		file->start_failed = file->blocked = false;
	}
	slot->file = file;
}

/* Returns the smallest file of the slot's size class that is ready for its transfer, or NULL. */
static struct large_file *large_files_choose_next(const struct large_files *queue, bool huge)
{
	struct large_file *best = NULL;

	for (size_t i = 0; i < queue->count; i++) {
		struct large_file *file = queue->items[i];

		if (file->size_lookup == LARGE_FILE_SIZE_KNOWN &&
		    (file->size > LARGE_FILES_HUGE_THRESHOLD) == huge &&
		    (!best || file->size < best->size))
			best = file;
	}
	return best;
}

/* Starts all queries and transfers that are possible, and reports the progress. */
static void large_files_run_queue(void *data)
{
	struct large_files *queue = data;
	long long delay = LARGE_FILES_TICK_INTERVAL_MS;

	if (queue->overflowed && !queue->count) {
		queue->overflowed = false;
		queue->on_status_change(true, queue->callback_data);
	}
	if (queue->paused || !queue->count)
		return;
	for (size_t i = 0; i < LARGE_FILES_SLOT_COUNT; i++)
		for (struct large_file *file;
		     !queue->transfers[i].file && (file = large_files_choose_next(queue, i));) {
			large_files_start_transfer(&queue->transfers[i], file);
			queue->next_progress_report.at_ns = 0;
		}
	large_files_query_sizes(queue);
	for (size_t i = 0; !queue->size_query && i < queue->count; i++)
		if (queue->items[i]->size_lookup == LARGE_FILE_SIZE_UNKNOWN)
			delay = MIN(delay, deadline_left_ms(&queue->items[i]->retry_at));
	if (!queue->run_queue_timer.is_armed)
		loop_timer_set(&queue->run_queue_timer, delay);
	if (!deadline_passed(&queue->next_progress_report))
		return;
	queue->next_progress_report = deadline_in(LARGE_FILES_TICK_INTERVAL_MS / 2);
	queue->on_status_change(false, queue->callback_data);
}

static void large_files_pause(struct large_files *queue, bool pause)
{
	if (queue->paused == pause)
		return;
	queue->paused = pause;
	for (size_t i = 0; i < LARGE_FILES_SLOT_COUNT; i++)
		if (queue->transfers[i].pass)
			pass_pause(queue->transfers[i].pass, pause);
	loop_timer_set(&queue->run_queue_timer, 0);
}

static void large_files_on_pause_timer(void *data)
{
	large_files_pause(data, true);
}

int large_files_open(const struct daemon_context *ctx, void (*changed)(bool overflowed, void *data),
		     void *data, struct large_files **ret_queue)
{
	struct large_files *queue = malloc(sizeof(*queue));

	if (!queue)
		return -ENOMEM;
	*queue = (struct large_files){.ctx = ctx,
				      .on_status_change = changed,
				      .callback_data = data,
				      .transfers = {{.queue = queue, .work_dir_name = "big0"},
						    {.queue = queue, .work_dir_name = "big1"}}};
	loop_timer_init(&queue->pause_timer, ctx->loop, large_files_on_pause_timer, queue);
	loop_timer_init(&queue->run_queue_timer, ctx->loop, large_files_run_queue, queue);
	*ret_queue = queue;
	return 0;
}

void large_files_clear(struct large_files *queue)
{
	if (!queue)
		return;
	loop_timer_clear(&queue->run_queue_timer);
	loop_timer_clear(&queue->pause_timer);
	pull_kill(&queue->size_query);
	changes_clear(&queue->size_query_paths);
	while (queue->count)
		abort_and_free_item(queue, 0);
	for (size_t i = 0; i < LARGE_FILES_SLOT_COUNT; i++)
		changes_clear(&queue->transfers[i].paths_to_sync);
	queue->overflowed = false;
}

void large_files_close(struct large_files **queue)
{
	large_files_clear(*queue);
	free(TAKE_PTR(*queue));
}

uint64_t large_files_size_threshold(const struct large_files *queue)
{
	const struct rsync_config *config = queue ? queue->ctx->config : NULL;
	const uint64_t free_bytes = queue ? disk_free_bytes(config->directory) : 0;
	uint64_t limit = queue ? LARGE_FILES_THRESHOLD : 0;

	/* Powers of two keep the limit stable, since it is on the command line of the prewarmed rsync. */
	while (limit > LARGE_FILES_THRESHOLD_MIN &&
	       (limit > free_bytes / 4 ||
		(config->bwlimit && limit > (uint64_t)config->bwlimit * 4096)))
		limit /= 2;
	return limit;
}

void large_files_add(struct large_files *queue, const char *path,
		     enum large_files_queue_cause cause, const char *origin)
{
	const size_t i = large_files_find(queue, path);
	struct large_file *file = i < queue->count ? queue->items[i] : NULL;

	if (!file) {
		AUTO_FREE char *copy = i < LARGE_FILES_QUEUED_MAX ? strdup(path) : NULL;

		file = copy ? malloc(sizeof(*file)) : NULL;
		queue->overflowed = queue->overflowed || !file;
		if (!file)
			return;
		*file = (struct large_file){.path = TAKE_PTR(copy),
					    .renamed_from = origin ? strdup(origin) : NULL,
					    .queue_reason = cause,
					    .missing = queue->pass_options.full_pass ||
						       !large_files_local_size(queue, path),
					    .queued = queue->pass_mark};
		queue->items[queue->count++] = file;
	}
	if (file->queue_reason != cause)
		file->queue_reason = LARGE_FILES_CAUSE_MAY_DIFFER;
	if (file->size_lookup == LARGE_FILE_SIZE_KNOWN && file != queue->transfers[0].file &&
	    file != queue->transfers[1].file)
		file->size_lookup = LARGE_FILE_SIZE_UNKNOWN;
	if (!file->requeued.at_ns)
		file->requeued = queue->pass_mark;
	file->added_in_latest_pass = true;
	file->retry_at.at_ns = 0;
	loop_timer_set(&queue->run_queue_timer, 0);
}

void large_files_cancel_path(struct large_files *queue, const char *path)
{
	for (size_t i = queue ? queue->count : 0; i--;)
		if (path_is_within(queue->items[i]->path, path))
			large_files_remove(queue, i);
}

void large_files_before_pass(struct large_files *queue, const struct pass_options *options,
			     uint64_t sequence)
{
	if (!queue)
		return;
	queue->pass_options = *options;
	queue->pass_mark = (struct pass_mark){sequence, clock_ns(CLOCK_MONOTONIC)};
	for (size_t i = queue->count; i--;) {
		struct large_file *file = queue->items[i];

		file->added_in_latest_pass = false;
		if (!changes_has(options->announced_paths, CHANGE_DELETED, file->path) &&
		    !changes_find_removed_parent(options->announced_paths, file->path))
			continue;
		/* It may have been renamed, so the files of this pass take its place in the order. */
		if (file->queued.at_ns < queue->pass_mark.at_ns)
			queue->pass_mark = file->queued;
		large_files_remove(queue, i);
	}
	if (queue->ctx->config->bwlimit)
		loop_timer_set(&queue->pause_timer, LARGE_FILES_PAUSE_DELAY_MS);
}

void large_files_after_pass(struct large_files *queue, bool compared)
{
	if (!queue)
		return;
	for (size_t i = queue->count; compared && i--;)
		if (!queue->items[i]->added_in_latest_pass && queue->items[i]->needs_transfer)
			large_files_remove(queue, i);
	loop_timer_clear(&queue->pause_timer);
	large_files_pause(queue, false);
}

bool large_files_next_pending(const struct large_files *queue, size_t *index,
			      struct pending_large_file *ret_file)
{
	while (queue && *index < queue->count) {
		const struct large_file *file = queue->items[(*index)++];

		*ret_file =
			(struct pending_large_file){file->path, file->queued.at_ns, file->blocked};
		if (file->needs_transfer || file->queue_reason != LARGE_FILES_CAUSE_VERIFY)
			return true;
	}
	return false;
}

long long large_files_pass_since_ns(const struct large_files *queue)
{
	return queue->pass_mark.at_ns;
}

size_t large_files_pending_count(const struct large_files *queue)
{
	size_t pending = queue && queue->overflowed;
	struct pending_large_file file;

	for (size_t i = 0; large_files_next_pending(queue, &i, &file);)
		pending++;
	return pending;
}

struct large_files_status large_files_get_status(const struct large_files *queue)
{
	const struct large_file_transfer *slot =
		queue ? &queue->transfers[queue->transfers[1].file != NULL] : NULL;
	const struct large_file *file = slot ? slot->file : NULL;
	struct large_files_status status = {.pending_count = large_files_pending_count(queue),
					    .missing_count = queue && queue->overflowed,
					    .applied_sequence = UINT64_MAX};
	struct pending_large_file next;
	char size[DISK_SIZE_TEXT_MAX];

	for (size_t i = 0; queue && large_files_next_pending(queue, &i, &next);) {
		const struct large_file *pending = queue->items[i - 1];

		status.applied_sequence = MIN(status.applied_sequence, pending->queued.sequence);
		status.missing_count += pending->missing;
		status.arriving_count += pending->missing && !pending->blocked;
		status.blocked_count += pending->blocked;
	}
	if (file && file->needs_transfer && file->size)
		(void)snprintf(status.progress_or_error, sizeof(status.progress_or_error),
			       "transferring %.100s: %d %% of %s", file->path,
			       (int)(large_files_bytes_received(slot) * 100 / file->size),
			       disk_size_text(file->size, size));
	else if (file)
		(void)snprintf(status.progress_or_error, sizeof(status.progress_or_error),
			       "comparing %.100s by checksum (%s)", file->path,
			       disk_size_text(file->size, size));
	for (size_t i = 0; queue && i < queue->count; i++)
		if (*queue->items[i]->error) {
			status.failing = true;
			memcpy(status.progress_or_error, queue->items[i]->error,
			       sizeof(status.progress_or_error));
		}
	return status;
}
