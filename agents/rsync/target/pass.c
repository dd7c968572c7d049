// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/pass.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/log.h"
#include "daemon/child.h"
#include "rsync/config.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/guard.h"
#include "rsync/state/history.h"
#include "rsync/state/inode_receipt.h"
#include "rsync/state/receipts.h"
#include "rsync/state/slice.h"
#include "rsync/state/trash.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/large_files.h"
#include "rsync/target/pass_steps.h"

/* While the source scans for replaced files, each poll waits this much longer, for about a minute in all. */
#define SOURCE_SCAN_POLL_STEP_MS 20
#define SOURCE_SCAN_POLLS_MAX 80

/* Why a file that looks equal is compared by content. */
enum checksum_reason {
	CHECKSUM_NOT_NEEDED,
	CHECKSUM_MAYBE_OUTDATED, /* the source may have replaced it: a difference is an ordinary update */
	CHECKSUM_MAYBE_CONFLICT, /* either side may have changed: a difference is a conflict */
};

static void pass_run(void *data);

/* Keeps the first failure, unless a later one is more severe. */
static void record_failure(struct sync_pass *p, enum sync_outcome outcome, const char *reason)
{
	if (outcome == OUTCOME_DONE || outcome == p->result.outcome ||
	    !outcome_has_usable_results(p->result.outcome) ||
	    (p->result.outcome == OUTCOME_DISK_FULL && outcome == OUTCOME_PARTIAL))
		return;
	p->result.outcome = outcome;
	(void)snprintf(p->result.failure_reason, sizeof(p->result.failure_reason), "%s", reason);
}

static void pass_report_install_error(struct sync_pass *p)
{
	const bool disk_full = p->installer.error == -ENOSPC || p->installer.error == -EDQUOT;

	if (p->installer.error)
		record_failure(p, disk_full ? OUTCOME_DISK_FULL : OUTCOME_PARTIAL,
			       p->installer.fault.reason);
}

/* Returns whether the comparison by size and time has found no difference at the path. */
static bool path_matches_source(const struct sync_pass *p, const char *path)
{
	return !changes_find(&p->comparison.differing_paths, path) &&
	       !changes_find_removed_parent(&p->comparison.differing_paths, path);
}

/* Starts a pull. The next step runs when ops->done() has called pass_on_pull_done(). */
static void pass_start_pull(struct sync_pass *p, enum pull_kind kind, const struct changes *paths,
			    const struct pull_ops *ops)
{
	struct pull_options options = {
		.kind = kind,
		.pass_options = &p->options,
		.local_dir = p->directory.data,
		.staging_fd = p->installer.staging_fd,
		.list_replaced_on_source = p->step == PASS_LIST_REPLACED_ON_SOURCE,
		.paths = paths,
		.recursive = p->step == PASS_PULL && p->transfer.stage == TRANSFER_NEW_TREES,
	};
	struct fault fault = FAULT_INIT;

	if (kind != PULL_FETCH_PATHS)
		options.max_file_size = large_files_size_threshold(p->options.large_files);
	else if (!options.list_replaced_on_source)
		options.max_file_size = transfer_file_size_limit(&p->transfer);
	if (pull_start(p->ctx, &options, ops, p, &p->pull, &fault))
		record_failure(p, OUTCOME_FAILED, fault.reason);
}

static void pass_on_pull_done(const struct pull_result *result, void *data)
{
	struct sync_pass *p = data;

	p->pull = NULL;
	p->transfer.pull_results_usable = outcome_has_usable_results(result->outcome);
	p->transfer.pull_had_errors = result->outcome != OUTCOME_DONE;
	p->transfer.pull_had_skips = result->paths_skipped;
	record_failure(p, result->outcome, result->failure_reason);
	pass_run(p);
}

void pass_prewarm_rsync(const struct daemon_context *ctx, const struct pass_options *options)
{
	/* These values must match those in pass_start_pull(), or the prewarmed rsync will not be used. */
	const struct pull_options pull = {.kind = PULL_FETCH_PATHS,
					  .pass_options = options,
					  .local_dir = ctx->config->directory,
					  .max_file_size =
						  large_files_size_threshold(options->large_files)};

	if (ctx->config->mode != CONFIG_MODE_SNAPSHOT)
		pull_prewarm_rsync(ctx, &pull);
}

/* Receipt revalidation ------------------------------------------------------------------------- */

/*
 * Revalidation checks the receipts (rsync/state/receipts.h) against the history of a new source, after the
 * first full comparison with it and before anything is changed:
 *
 *  - A receipt from beyond that history is revoked, since this node may have the only copy.
 *  - A file without a receipt gets one if it equals the source's. Size and time prove that only for a
 *    pre-seeded directory or an ancestor of the source's; otherwise it is compared by checksum.
 *  - After an unclean shutdown, so is every file that may not have reached the disk. If its receipt
 *    has not either, the copy in its inode is used (rsync/state/inode_receipt.h).
 *
 * A file that is open for writing gets no receipt, because a write through a memory mapping need not
 * change its time. Any file left without one is compared by checksum in the first full pass that
 * finds it equal and closed.
 */

/*
 * Returns the time before which all files were replicated, for a directory last managed by a
 * Quorate release without receipts. On a target, those releases rewrote the generation file after
 * each full pass, which left no local file behind. On the source, they replicated open files only
 * in the targets' periodic full passes, so two intervals are subtracted.
 */
static int64_t pre_upgrade_synced_until_ns(const struct daemon_context *ctx,
					   const struct fs_entry *file)
{
	const int64_t served = ctx->pass_history->pre_upgrade_demotion_ns -
			       2 * ctx->config->full_sync_interval_ms * NS_PER_MS;

	return MAX(served, statx_time_ns(file->st.stx_mtime));
}

/* Returns false if there is nothing to do. */
static bool start_receipt_revalidation(struct sync_pass *p)
{
	AUTO_FS_ENTRY struct fs_entry file = FS_ENTRY_INIT;
	const bool has_file = !entry_open(p->installer.top_fd,
					  CONFIG_PRIVATE_DIR "/" GENERATION_FILE_NAME, &file);
	const uint64_t generation = receipts_verified_generation(p->installer.receipts_fd);
	static const struct receipt_context none;

	p->receipt_context = p->ctx->receipt_context ? p->ctx->receipt_context : &none;
	if (generation == p->options.source_generation && !p->options.may_have_unique_files &&
	    !p->receipt_context->unclean_shutdown)
		return false;
	if (generation == RECEIPTS_GENERATION_JUST_CREATED && has_file &&
	    !p->options.may_have_unique_files)
		p->pre_upgrade_synced_until_ns = pre_upgrade_synced_until_ns(p->ctx, &file);
	return true;
}

/* Files keep their ctime when a directory is moved here, so the ctime of that directory is checked too. */
static bool file_synced_before_upgrade(const struct sync_pass *p, const struct fs_entry *e)
{
	AUTO_FS_ENTRY struct fs_entry root = FS_ENTRY_INIT;
	const struct change *obsolete;

	if (statx_time_ns(e->st.stx_ctime) > p->pre_upgrade_synced_until_ns)
		return false;
	obsolete = changes_find_removed_parent(&p->comparison.differing_paths, e->path);
	return !obsolete || (!entry_open(p->installer.top_fd, obsolete->path, &root) &&
			     statx_time_ns(root.st.stx_ctime) <= p->pre_upgrade_synced_until_ns);
}

/* Returns whether the source's history includes the version that a receipt was issued for. */
static bool source_history_has_version(const struct sync_pass *p, const struct sync_position *stamp)
{
	const struct receipt_context *validity = p->receipt_context;

	if (!stamp->generation) /* it stands for the position of the whole copy */
		return !p->options.may_have_unique_files;
	if (stamp->generation != validity->source_lineage.position.generation &&
	    validity->files_may_be_unique_after.generation &&
	    position_is_after(stamp, &validity->files_may_be_unique_after))
		return false;
	return lineage_contains(&validity->source_lineage, stamp);
}

/* `stored`: the receipt is in the table, and not only in the inode. */
static void pass_keep_receipt(struct sync_pass *p, const struct sync_position *stamp, bool stored,
			      bool equal)
{
	const struct lineage *lineage = &p->receipt_context->source_lineage;
	const struct fs_entry *e = &p->walk.entry;

	if (stamp->generation && (!stored || receipts_stamp_is_old(stamp, lineage)))
		receipts_renew(p->installer.receipts_fd, e, stamp, lineage);
	else if (!stamp->generation && equal)
		receipts_add(p->installer.receipts_fd, e);
	if (equal && entry_is_file(e) && p->receipt_context->unclean_shutdown &&
	    !position_is_after(&p->receipt_context->flushed_position, stamp)) {
		changes_add(&p->ctx->pass_history->content_unverified_files, CHANGE_FILE, e->path);
		changes_add(&p->comparison.differing_paths, CHANGE_FILE, e->path);
	}
}

/* Returns whether the entry was received after the last checkpoint before an unclean shutdown. */
static bool recover_lost_receipt(const struct sync_pass *p, const struct fs_entry *e,
				 struct sync_position *ret_stamp)
{
	return p->receipt_context->unclean_shutdown && inode_receipt_get(e, ret_stamp) &&
	       !position_is_after(&p->receipt_context->flushed_position, ret_stamp);
}

static void revalidate_receipt(struct sync_pass *p, const struct fs_entry *e)
{
	const int receipts = p->installer.receipts_fd;
	struct sync_position stamp;
	const bool stored = receipts_get_entry_position(receipts, e, &stamp);
	const bool equal = path_matches_source(p, e->path);
	bool suspect, proven;

	if (stored || recover_lost_receipt(p, e, &stamp)) {
		if (source_history_has_version(p, &stamp)) {
			pass_keep_receipt(p, &stamp, stored, equal);
			return;
		}
		receipts_remove(receipts, e);
	}
	suspect = p->options.local_generation &&
		  (p->options.may_have_unique_files || p->receipt_context->unclean_shutdown);
	proven = equal && statx_time_ns(e->st.stx_ctime) < p->comparison_started_ns &&
		 !(suspect && entry_is_file(e));
	if ((proven || file_synced_before_upgrade(p, e)) && !entry_is_open_for_writing(e))
		receipts_add(receipts, e);
	else if (entry_is_file(e))
		changes_add(&p->ctx->pass_history->content_unverified_files, CHANGE_FILE, e->path);
}

/* Comparison ----------------------------------------------------------------------------------- */

static void pass_add_difference(const struct rsync_output_item *item, void *data)
{
	struct sync_pass *p = data;
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;

	p->paths_done++;
	p->result.found_differences = true;
	p->top_dir_differs = p->top_dir_differs || !*item->path;
	if (item->kind != CHANGE_DELETED ||
	    !changes_find(&p->comparison.differing_paths, item->path))
		changes_add(&p->comparison.differing_paths, item->kind, item->path);
	if (item->hard_link_to) {
		changes_add(&p->comparison.differing_paths, CHANGE_FILE, item->hard_link_to);
		changes_add(&p->comparison.hard_linked_paths, CHANGE_FILE, item->hard_link_to);
		changes_add(&p->comparison.hard_linked_paths, CHANGE_FILE, item->path);
	}
	/* rsync also lists a bind mount's contents for deletion; those do not count. */
	if (item->kind == CHANGE_DELETED &&
	    entry_open(p->installer.top_fd, item->path, &live) != -EXDEV)
		p->local_path_count++;
}

/*
 * Stops the first synchronization of a directory with pre-existing content if it would delete more
 * than the limits allow. The administrator then runs "allow" or "accept".
 */
static void limit_initial_sync_deletions(struct sync_pass *p, size_t extra)
{
	char reason[192];

	if (!p->options.may_have_unique_files || p->options.local_generation ||
	    p->options.was_in_sync_before || p->options.ignore_delete_limits ||
	    !guard_check_deletion_limits(p->ctx->config, extra, p->local_path_count, NULL))
		return;
	p->result.outnumbers_source = p->local_path_count > p->result.source_path_count;
	(void)snprintf(
		reason, sizeof(reason),
		"the source lacks %zu of %zu local paths: quorate-rsync allow saves them as conflicts%s",
		extra, p->local_path_count,
		p->result.outnumbers_source ? ", accept makes this node the source" : "");
	p->result.withheld_deletions = extra;
	record_failure(p, OUTCOME_DELETE_REFUSED, reason);
}

static void pass_on_scan_done(const struct pull_result *result, void *data)
{
	struct sync_pass *p = data;
	const size_t extra = p->local_path_count;
	const bool complete = outcome_has_usable_results(result->outcome) &&
			      !p->comparison.differing_paths.needs_full_sync;

	p->paths_done = 0;
	p->result.comparison_incomplete = result->outcome != OUTCOME_DONE;
	p->comparison.had_skips = result->paths_skipped;
	/* rsync also counts the top directory */
	p->result.source_path_count = result->source_path_count ? result->source_path_count - 1 : 0;
	p->local_path_count += p->result.source_path_count > result->locally_missing_count ?
				       p->result.source_path_count - result->locally_missing_count :
				       0;
	if (complete) {
		limit_initial_sync_deletions(p, extra);
		p->revalidates_receipts = start_receipt_revalidation(p);
	}
	pass_on_pull_done(result, p);
}

static enum pass_step pass_scan_differences(struct sync_pass *p)
{
	static const struct pull_ops ops = {.on_item = pass_add_difference,
					    .done = pass_on_scan_done};

	p->comparison_started_ns = clock_ns(FILE_TIME_CLOCK);
	pass_start_pull(p, PULL_SCAN_DIFFERENCES, NULL, &ops);
	return PASS_LIST_REPLACED_ON_SOURCE;
}

static void on_source_replacements_listed(const struct pull_result *result, void *data)
{
	struct sync_pass *p = data;
	struct replaced_files *replaced = &p->replaced_on_source;
	long long delay;

	p->pull = NULL;
	if (!outcome_has_usable_results(result->outcome))
		record_failure(p, result->outcome, result->failure_reason);
	if (result->outcome != OUTCOME_DONE ||
	    replaced_list_load(replaced, p->installer.staging_fd) ||
	    (replaced->scanning && ++p->source_scan_polls == SOURCE_SCAN_POLLS_MAX)) {
		replaced->top_dir_replaced_at = LLONG_MAX;
		replaced->scanning = false;
	}
	(void)unlinkat(p->installer.staging_fd, REPLACED_LIST_PATH, 0);
	if (replaced->scanning)
		p->step = PASS_LIST_REPLACED_ON_SOURCE;
	delay = (long long)p->source_scan_polls * SOURCE_SCAN_POLL_STEP_MS;
	loop_timer_set(&p->step_timer, replaced->scanning ? delay : 0);
}

/*
 * No content has been compared or fetched before the source's list is requested, so this pass also finds what
 * was missed until now. A new source's first full announcement would otherwise repeat all checksums.
 */
static void pass_take_over_missed_changes(const struct pass_options *options)
{
	long long *next_since = options->next_changes_missed_since_s;

	if (next_since && *next_since >= options->changes_missed_since_s)
		*next_since = 0;
}

static enum pass_step pass_list_replaced_on_source(struct sync_pass *p)
{
	static const struct pull_ops ops = {.done = on_source_replacements_listed};

	if (p->revalidates_receipts || p->options.changes_missed_since_s ||
	    p->ctx->config->checksum_files_percent)
		walk_start(&p->walk, p->installer.top_fd, "", p->ctx->filter);
	p->replaced_on_source.scanning = false;
	if (p->options.changes_missed_since_s) {
		pass_take_over_missed_changes(&p->options);
		pass_start_pull(p, PULL_FETCH_PATHS, &p->checksum_files, &ops);
	}
	return PASS_EXAMINE_LOCAL_FILES;
}

static enum checksum_reason checksum_reason(const struct sync_pass *p, const struct fs_entry *file)
{
	const uint64_t percent = (uint64_t)p->ctx->config->checksum_files_percent;
	const uint64_t hash = hash_text(file->path), part = (hash ^ hash >> 32) % 100;
	const long long since = p->options.changes_missed_since_s;

	/* Pre-existing content never came from the source. */
	if (since && replaced_list_latest_time(&p->replaced_on_source, file->path) >= since)
		return p->options.may_have_unique_files && !p->options.local_generation ?
			       CHECKSUM_MAYBE_CONFLICT :
			       CHECKSUM_MAYBE_OUTDATED;
	/* It may have been written twice within one tick of the kernel's clock, and pulled in between. */
	if (since && file->st.stx_mtime.tv_sec >= since)
		return CHECKSUM_MAYBE_CONFLICT;
	/* The sample rotates through 100 parts, so that it covers every file in turn. */
	if ((part + 100 - p->options.checksum_sample_round * percent % 100) % 100 < percent)
		return CHECKSUM_MAYBE_CONFLICT;
	return CHECKSUM_NOT_NEEDED;
}

/* One walk revalidates the receipts and chooses the files to compare by checksum. */
static enum pass_step pass_examine_local_files(struct sync_pass *p)
{
	const struct fs_entry *e = &p->walk.entry;
	enum checksum_reason reason;

	if (p->checksum_files.count == PULL_CHUNK_PATHS)
		return PASS_COMPARE_CHECKSUMS;
	if (walk_is_seeking_replicated(&p->walk))
		return PASS_EXAMINE_LOCAL_FILES;
	if (!walk_next_replicated(&p->walk)) {
		if (p->revalidates_receipts && !p->walk.error)
			receipts_set_verified_generation(p->installer.receipts_fd,
							 p->options.source_generation);
		return changes_has_any(&p->checksum_files) ? PASS_COMPARE_CHECKSUMS :
							     PASS_MERGE_ANNOUNCED_PATHS;
	}
	if (p->revalidates_receipts)
		revalidate_receipt(p, e);
	reason = entry_is_file(e) ? checksum_reason(p, e) : CHECKSUM_NOT_NEEDED;
	if (reason == CHECKSUM_NOT_NEEDED || !path_matches_source(p, e->path) ||
	    changes_find(p->options.announced_paths, e->path))
		return PASS_EXAMINE_LOCAL_FILES;
	changes_add(&p->checksum_files, CHANGE_FILE, e->path);
	if (reason == CHECKSUM_MAYBE_CONFLICT)
		changes_add(&p->comparison.conflict_candidates, CHANGE_FILE, e->path);
	return PASS_EXAMINE_LOCAL_FILES;
}

static void pass_on_checksum_mismatch(const struct rsync_output_item *item, void *data)
{
	struct sync_pass *p = data;

	if (item->over_max_size)
		large_files_add(p->options.large_files, item->path,
				changes_find(&p->comparison.conflict_candidates, item->path) ?
					LARGE_FILES_CAUSE_VERIFY :
					LARGE_FILES_CAUSE_MAY_DIFFER,
				NULL);
	/* Any other difference arose after the scan, so the source announces it. */
	if (!item->only_checksum_differs ||
	    (p->options.mid_pass_changes && changes_find(p->options.mid_pass_changes, item->path)))
		return;
	p->result.checksum_mismatches++;
	pass_add_difference(item, p);
}

static enum pass_step pass_compare_checksums(struct sync_pass *p)
{
	static const struct pull_ops ops = {.on_item = pass_on_checksum_mismatch,
					    .on_path_failed = transfer_on_path_failed,
					    .done = pass_on_pull_done};

	if (p->checksum_files.needs_full_sync)
		record_failure(p, OUTCOME_FAILED, "out of memory");
	else
		pass_start_pull(p, PULL_COMPARE_CHECKSUMS, &p->checksum_files, &ops);
	return PASS_END_CHECKSUM_CHUNK;
}

static enum pass_step pass_end_checksum_chunk(struct sync_pass *p)
{
	changes_clear(&p->checksum_files);
	return PASS_EXAMINE_LOCAL_FILES;
}

/* Requests an arbitrary path, since rsync sends the top directory's attributes with any path. */
static void pass_request_top_dir_attributes(struct sync_pass *p)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;

	walk_start(&walk, p->installer.top_fd, "", p->ctx->filter);
	if (walk_next_replicated(&walk) &&
	    !changes_find(&p->comparison.differing_paths, walk.entry.path))
		changes_add(&p->comparison.differing_paths,
			    entry_is_directory(&walk.entry) ? CHANGE_DIRECTORY : CHANGE_FILE,
			    walk.entry.path);
}

static enum pass_step pass_merge_announced_paths(struct sync_pass *p)
{
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;
	const char *path;

	if (p->announced_path_index == p->options.announced_paths->count)
		return PASS_MERGE_UNVERIFIED_FILES;
	path = p->options.announced_paths->items[p->announced_path_index++].path;
	if (path_matches_source(p, path) && !filter_excludes_path(p->ctx->filter, path, false) &&
	    !entry_open(p->installer.top_fd, path, &live) && entry_is_file(&live))
		changes_add(&p->comparison.differing_paths, CHANGE_FILE, path);
	return PASS_MERGE_ANNOUNCED_PATHS;
}

/* Adds an unverified file to the differences for a checksum comparison, unless it is open for writing. */
static enum pass_step pass_merge_unverified_files(struct sync_pass *p)
{
	struct changes *unverified = &p->ctx->pass_history->content_unverified_files;
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;
	const char *path;
	bool equal;

	if (p->unverified_file_index >= unverified->count) {
		changes_move(unverified, &p->still_unverified_files);
		if (p->top_dir_differs)
			pass_request_top_dir_attributes(p);
		return PASS_SELECT_PATHS;
	}
	path = unverified->items[p->unverified_file_index++].path;
	equal = path_matches_source(p, path);
	if (equal && (entry_open(p->installer.top_fd, path, &e) || !entry_is_file(&e) ||
		      receipts_has(p->installer.receipts_fd, &e)))
		return PASS_MERGE_UNVERIFIED_FILES;
	changes_add(&p->still_unverified_files, CHANGE_FILE, path);
	if (equal && !entry_is_open_for_writing(&e))
		changes_add(&p->comparison.differing_paths, CHANGE_FILE, path);
	return PASS_MERGE_UNVERIFIED_FILES;
}

/* Snapshots ------------------------------------------------------------------------------------ */

static void pass_on_snapshot_removed(int status, bool timed_out, void *data)
{
	struct sync_pass *p = data;

	p->rm_child = NULL;
	if (status && !p->stopping)
		record_failure(p, OUTCOME_FAILED, "cannot remove an old snapshot: rm failed");
	pass_run(p);
}

static void pass_remove_snapshot(struct sync_pass *p, const char *name)
{
	static const struct child_ops ops = {.on_exited = pass_on_snapshot_removed};
	const char *const argv[] = {"/bin/rm", "-rf", "--one-file-system", "--", name, NULL};
	struct fault fault = FAULT_INIT;
	AUTO_CLOSE int store = -1;
	const int r = snapshot_prepare_removal(p->ctx->config->directory, name, &store, &fault);
	const struct child_options plan = {
		.argv = argv, .writable_dir_fd = &store, .ops = &ops, .data = p};

	if (r || child_start(p->ctx->loop, &plan, &p->rm_child, &fault))
		record_failure(p, OUTCOME_FAILED, fault.reason);
}

static enum pass_step pass_remove_unfinished_snapshot(struct sync_pass *p)
{
	installer_close(&p->installer);
	pass_remove_snapshot(p, SNAPSHOT_UNFINISHED_NAME);
	return p->in_new_snapshot ? PASS_END : PASS_COPY_SNAPSHOT;
}

static int pass_open_installer(struct sync_pass *p, struct fault *fault)
{
	int r = buf_error(&p->directory) ? -ENOMEM :
					   guard_create_private_dirs(p->directory.data, fault);

	if (!r)
		r = installer_open(&p->installer, p->ctx, p->directory.data, p->options.slot,
				   p->options.source_generation, fault);
	p->installer.ignore_conflict_limit = p->options.ignore_delete_limits;
	p->installer.initial_sync_done = p->options.local_generation || !p->options.full_pass;
	return r;
}

static enum pass_step pass_copy_snapshot(struct sync_pass *p)
{
	const char *directory = p->ctx->config->directory;
	struct fault fault = FAULT_INIT;
	const int r = snapshot_copy_step(&p->snapshot_walk, directory, &fault);

	if (r > 0)
		return PASS_COPY_SNAPSHOT;
	p->in_new_snapshot = true;
	if (r == -ENOSPC || r == -EDQUOT) {
		record_failure(p, OUTCOME_DISK_FULL, "cannot create a snapshot: the disk is full");
		return PASS_REMOVE_UNFINISHED_SNAPSHOT;
	}
	buf_clear(&p->directory);
	(void)snapshot_path(directory, SNAPSHOT_UNFINISHED_NAME, &p->directory);
	if (r || pass_open_installer(p, &fault))
		record_failure(p, OUTCOME_FAILED, fault.reason);
	return PASS_SEED_STAGING_DIR;
}

/*
 * Returns whether the new snapshot may become the current one. An error holds it back once, since it
 * is usually transient. After that, a bad path must not stop all others, and on a full disk only the
 * switch frees the space of the deleted files.
 */
static bool pass_may_switch_snapshot(const struct sync_pass *p)
{
	return p->result.outcome == OUTCOME_DONE ||
	       (p->result.outcome == OUTCOME_PARTIAL && p->options.allow_partial_snapshot) ||
	       (p->result.outcome == OUTCOME_DISK_FULL && p->options.disk_was_full);
}

static enum pass_step pass_switch_snapshot(struct sync_pass *p)
{
	const struct rsync_config *config = p->ctx->config;
	AUTO_FREE char *previous = p->in_new_snapshot ? trusted_path_resolve(config->directory) :
							NULL;
	struct fault fault = FAULT_INIT;

	pass_report_install_error(p);
	if (!pass_may_switch_snapshot(p) ||
	    (p->installer.error && p->result.outcome == OUTCOME_DISK_FULL))
		return PASS_END;
	p->snapshot_is_partial = p->result.outcome == OUTCOME_PARTIAL;
	if (!p->in_new_snapshot)
		return PASS_END;
	p->installer.error = 0; /* from here on, an error stops the pruning */
	if (!p->installer.deleted_count &&
	    (p->result.outcome == OUTCOME_DISK_FULL || !p->result.transferred_count))
		return PASS_REMOVE_UNFINISHED_SNAPSHOT;
	if (snapshot_switch(config->directory, p->options.source_generation, &fault))
		record_failure(p, OUTCOME_FAILED, fault.reason);
	else if (previous)
		snapshot_conflict_scan_start(&p->snapshot_walk, &p->installer, previous, false);
	p->snapshots_to_keep = p->result.outcome == OUTCOME_DISK_FULL ? 0 :
									config->snapshots_to_keep;
	return PASS_SAVE_SNAPSHOT_CONFLICTS;
}

static enum pass_step pass_save_snapshot_conflicts(struct sync_pass *p)
{
	if (snapshot_conflict_scan_step(&p->snapshot_walk))
		return PASS_SAVE_SNAPSHOT_CONFLICTS;
	if (p->snapshot_to_prune.length && !p->installer.error)
		pass_remove_snapshot(p, strrchr(p->snapshot_to_prune.data, '/') + 1);
	return PASS_PRUNE_SNAPSHOTS;
}

static enum pass_step pass_prune_snapshots(struct sync_pass *p)
{
	buf_clear(&p->snapshot_to_prune);
	if (!p->installer.error &&
	    snapshot_find_next_to_prune(p->ctx->config->directory, p->snapshots_to_keep,
					&p->snapshot_to_prune))
		record_failure(p, OUTCOME_FAILED, "cannot list the old snapshots");
	if (!p->snapshot_to_prune.length)
		return p->in_new_snapshot ? PASS_END : PASS_REMOVE_UNFINISHED_SNAPSHOT;
	snapshot_conflict_scan_start(&p->snapshot_walk, &p->installer, p->snapshot_to_prune.data,
				     true);
	return PASS_SAVE_SNAPSHOT_CONFLICTS;
}

/* Control -------------------------------------------------------------------------------------- */

static void pass_on_files_staged(void *data)
{
	struct slice slice = slice_start();
	struct sync_pass *p = data;
	bool more = !p->stopping && !p->transfer.skipped_large_files.count &&
		    p->transfer.stage != TRANSFER_NEW_TREES;

	p->transfer.pull_results_usable = p->transfer.pull_had_errors = false;
	while (more && slice_take_step(&slice))
		more = installer_step(&p->installer) || transfer_install(p) == PASS_INSTALL;
}

static enum pass_step pass_pull_chunk(struct sync_pass *p)
{
	static const struct pull_ops ops = {.on_item = transfer_on_rsync_item,
					    .on_path_failed = transfer_on_path_failed,
					    .on_files_staged = pass_on_files_staged,
					    .done = pass_on_pull_done};

	pass_start_pull(p, PULL_FETCH_PATHS, &p->transfer.chunk_paths, &ops);
	return p->pull ? PASS_INSTALL_TREES : PASS_END;
}

static enum pass_step pass_confirm_deletions(struct sync_pass *p)
{
	const struct transfer *t = &p->transfer;
	const bool in_slot = p->options.slot;

	if (t->changed_paths->needs_full_sync || t->requested_paths.needs_full_sync ||
	    t->chunk_paths.needs_full_sync || t->listed_by_rsync.needs_full_sync ||
	    t->skipped_large_files.needs_full_sync ||
	    p->comparison.conflict_candidates.needs_full_sync ||
	    t->symlink_or_type_changes.needs_full_sync || t->to_delete.needs_full_sync ||
	    t->failed_paths.needs_full_sync || p->comparison.hard_linked_paths.needs_full_sync)
		record_failure(p, OUTCOME_FAILED, "out of memory");
	if (in_slot && (t->retry_paths.count || t->symlink_or_type_changes.count))
		(void)installer_set_error(&p->installer, "install",
					  p->options.announced_paths->items[0].path, -EAGAIN);
	if (in_slot || (p->in_new_snapshot && !pass_may_switch_snapshot(p)))
		return PASS_END;
	return transfer_confirm_gone_on_source(p);
}

/*
 * Turns a batch into a full pass, to decide on its deletions. The announced paths do not show what
 * has replaced the deleted ones; a full comparison does.
 */
static enum pass_step pass_upgrade_to_full(struct sync_pass *p)
{
	struct fault fault = FAULT_INIT;
	struct changes moved = CHANGES_INIT(0);

	changes_move(&moved, &p->transfer.moved_files);
	p->result.repaired_path_count = 0; /* only what the comparison finds counts */
	p->options.full_pass = true;
	deletions_release(&p->deletions);
	transfer_release(&p->transfer);
	transfer_init(p);
	changes_move(&p->transfer.moved_files, &moved);
	if (pass_open_installer(p, &fault))
		record_failure(p, OUTCOME_FAILED, fault.reason);
	return PASS_SCAN_DIFFERENCES;
}

static enum pass_step pass_check_deletion_limits(struct sync_pass *p)
{
	if (deletions_collect_next(&p->deletions))
		return PASS_CHECK_DELETION_LIMITS;
	if (p->options.full_pass)
		deletions_evaluate_full_pass(&p->deletions, p->local_path_count,
					     (size_t)p->result.source_path_count);
	else if (!deletions_ok_without_full_pass(&p->deletions))
		return pass_upgrade_to_full(p);
	p->result.deletions_toward_limit = p->deletions.deletions_toward_limit;
	p->result.old_app_release_deletions = p->deletions.old_app_release_deletions;
	return PASS_PLAN_SYMLINKS_AND_DELETES;
}

static bool pass_can_continue(const struct sync_pass *p)
{
	/* In a later generation, the search before the pruning could not recognize these local files. */
	if (p->step == PASS_SAVE_SNAPSHOT_CONFLICTS && !p->snapshot_to_prune.length)
		return true;
	/* Complete files are installed even after a failed pull, so that retries make progress. */
	return !p->stopping && p->step != PASS_END &&
	       (p->step == PASS_INSTALL_TREES || p->step == PASS_INSTALL ||
		outcome_has_usable_results(p->result.outcome));
}

/* Runs steps until one waits for a child or the slice ends. Each step returns the next one. */
static void pass_run(void *data)
{
	static enum pass_step (*const steps[PASS_END])(struct sync_pass *) = {
		[PASS_SCAN_DIFFERENCES] = pass_scan_differences,
		[PASS_LIST_REPLACED_ON_SOURCE] = pass_list_replaced_on_source,
		[PASS_EXAMINE_LOCAL_FILES] = pass_examine_local_files,
		[PASS_COMPARE_CHECKSUMS] = pass_compare_checksums,
		[PASS_END_CHECKSUM_CHUNK] = pass_end_checksum_chunk,
		[PASS_MERGE_ANNOUNCED_PATHS] = pass_merge_announced_paths,
		[PASS_MERGE_UNVERIFIED_FILES] = pass_merge_unverified_files,
		[PASS_SELECT_PATHS] = transfer_select_paths,
		[PASS_REMOVE_UNFINISHED_SNAPSHOT] = pass_remove_unfinished_snapshot,
		[PASS_COPY_SNAPSHOT] = pass_copy_snapshot,
		[PASS_SEED_STAGING_DIR] = transfer_seed_staging_dir,
		[PASS_PULL] = pass_pull_chunk,
		[PASS_INSTALL_TREES] = transfer_install_trees,
		[PASS_INSTALL] = transfer_install,
		[PASS_CONFIRM_DELETIONS] = pass_confirm_deletions,
		[PASS_CHECK_DELETION_LIMITS] = pass_check_deletion_limits,
		[PASS_PLAN_SYMLINKS_AND_DELETES] = cutover_plan,
		[PASS_SYMLINKS_AND_DELETES] = cutover_apply,
		[PASS_SWITCH_SNAPSHOT] = pass_switch_snapshot,
		[PASS_SAVE_SNAPSHOT_CONFLICTS] = pass_save_snapshot_conflicts,
		[PASS_PRUNE_SNAPSHOTS] = pass_prune_snapshots,
	};
	struct slice slice = slice_start();
	struct sync_pass *p = data;

	while (!p->pull && !p->rm_child && !p->step_timer.is_armed) {
		if (!slice_take_step(&slice)) {
			loop_timer_set(&p->step_timer, 0);
		} else if (installer_step(&p->installer)) {
			continue;
		} else if (pass_can_continue(p)) {
			p->step = steps[p->step](p);
		} else if (!p->clearing_staging_dir) {
			p->clearing_staging_dir = true;
			installer_start_clearing(&p->installer);
		} else {
			loop_timer_set(&p->call_done_timer, 0);
			return;
		}
	}
}

void pass_kill(struct sync_pass **pass)
{
	struct sync_pass *p = TAKE_PTR(*pass);

	if (!p)
		return;
	pull_kill(&p->pull);
	child_kill(&p->rm_child);
	loop_timer_clear(&p->step_timer);
	loop_timer_clear(&p->call_done_timer);
	snapshot_walk_release(&p->snapshot_walk);
	installer_close(&p->installer); /* it borrows a path of the transfer */
	cutover_release(&p->cutover);
	deletions_release(&p->deletions);
	transfer_release(&p->transfer);
	changes_clear(&p->comparison.differing_paths);
	changes_clear(&p->comparison.conflict_candidates);
	changes_clear(&p->comparison.hard_linked_paths);
	changes_clear(&p->checksum_files);
	changes_clear(&p->still_unverified_files);
	walk_release(&p->walk);
	changes_clear(&p->replaced_on_source.paths);
	buf_release(&p->snapshot_to_prune);
	buf_release(&p->directory);
	free(p);
}

static void pass_report_held_deletions(struct sync_pass *p)
{
	struct pass_result *result = &p->result;

	if (!outcome_has_usable_results(result->outcome))
		return;
	result->withheld_deletions =
		p->deletions.withheld_deletions + p->installer.conflicts_left_in_place;
	if (p->deletions.withheld_deletions)
		(void)snprintf(result->deletion_hold_reason, sizeof(result->deletion_hold_reason),
			       "%s", p->deletions.hold_reason);
	else if (p->installer.conflicts_left_in_place)
		(void)snprintf(
			result->deletion_hold_reason, sizeof(result->deletion_hold_reason),
			"conflict_limit is reached: %zu local files stay in place; remove old conflicts or exclude these paths",
			p->installer.conflicts_left_in_place);
}

/* Names the first failed path, which rsync's message may not do. */
static void pass_report_failed_paths(struct sync_pass *p)
{
	const bool snapshots = p->ctx->config->mode == CONFIG_MODE_SNAPSHOT;
	const struct changes *failed = &p->transfer.failed_paths;
	struct pass_result *result = &p->result;
	const char *cause = strrchr(result->failure_reason, ':');
	char more[48] = "", reason[sizeof(result->failure_reason)];

	if (!outcome_has_usable_results(result->outcome) ||
	    (snapshots && result->outcome == OUTCOME_DISK_FULL))
		return;
	result->failed_paths = snapshots && !p->snapshot_is_partial ? NULL : failed;
	result->comparison_incomplete = result->comparison_incomplete ||
					(result->outcome != OUTCOME_DONE && !failed->count);
	if (!failed->count || !strcmp(result->failure_reason, p->installer.fault.reason))
		return;
	if (failed->count > 1)
		(void)snprintf(more, sizeof(more), " and %zu more paths", failed->count - 1);
	(void)snprintf(reason, sizeof(reason), "cannot replicate %.100s%s%.90s",
		       failed->items[0].path, more,
		       result->outcome == OUTCOME_DISK_FULL ? ": the disk is full" :
		       cause				    ? cause :
							      "");
	memcpy(result->failure_reason, reason, sizeof(reason));
}

static void pass_finish(void *data)
{
	CLEANUP(pass_kill) struct sync_pass *p = data;
	struct pass_result *result = &p->result;
	const char *slot_dir = p->options.slot;

	if (p->stopping)
		record_failure(p, OUTCOME_CANCELLED, outcome_text(OUTCOME_CANCELLED));
	pass_report_install_error(p);
	if (p->options.full_pass && result->outcome == OUTCOME_DONE) {
		if (p->transfer.paths_hidden_by_mounts &&
		    !p->ctx->pass_history->paths_hidden_by_mounts)
			log_line(
				p->ctx->log, LOG_WARNING,
				"%zu paths of the source are not replicated because a mount covers them on this node; exclude the mount point or unmount it",
				p->transfer.paths_hidden_by_mounts);
		p->ctx->pass_history->paths_hidden_by_mounts = p->transfer.paths_hidden_by_mounts;
	}
	installer_close(&p->installer); /* done() may start the next pass */
	/* Partial files may be obsolete or fill the disk, and some rsync releases cannot resume them. */
	if (result->outcome == OUTCOME_DISK_FULL || result->outcome == OUTCOME_PARTIAL ||
	    (p->options.full_pass && !result->found_differences && result->outcome == OUTCOME_DONE))
		disk_remove_partial_files(p->directory.data, slot_dir ? slot_dir : ".");
	result->trash_evicted = result->outcome == OUTCOME_DISK_FULL &&
				trash_evict_oldest_quarter(p->ctx);
	transfer_queue_large_files(p);
	pass_report_held_deletions(p);
	pass_report_failed_paths(p);
	result->was_full_pass = p->options.full_pass;
	result->deleted_count = p->installer.deleted_count;
	result->deferred_paths = slot_dir ? &p->transfer.skipped_large_files :
					    &p->cutover.deferred_paths;
	p->done(result, p->callback_data);
}

int pass_start(const struct daemon_context *ctx, const struct pass_options *options,
	       void (*done)(const struct pass_result *result, void *data), void *data,
	       struct sync_pass **ret_pass, struct fault *fault)
{
	CLEANUP(pass_kill) struct sync_pass *p = calloc(1, sizeof(*p));
	const struct rsync_config *config = ctx->config;
	struct directory_state dir;
	int r;

	if (!p)
		return -ENOMEM;
	*p = (struct sync_pass){.ctx = ctx,
				.options = *options,
				.done = done,
				.callback_data = data,
				.step = options->full_pass ? PASS_SCAN_DIFFERENCES :
							     PASS_SELECT_PATHS,
				.directory = BUF_INIT,
				.snapshot_to_prune = BUF_INIT,
				.snapshot_walk = SNAPSHOT_WALK_INIT};
	transfer_init(p);
	cutover_init(p);
	loop_timer_init(&p->step_timer, ctx->loop, pass_run, p);
	loop_timer_init(&p->call_done_timer, ctx->loop, pass_finish, p);
	r = config->mode == CONFIG_MODE_SNAPSHOT ? snapshot_init_layout(config->directory, fault) :
						   0;
	if (!r)
		r = guard_inspect_directory(config, NULL, &dir, fault);
	if (!r)
		r = guard_check_target_dir(config, &dir, p->options.local_generation, fault);
	buf_adds(&p->directory, config->directory);
	if (!r)
		r = pass_open_installer(p, fault);
	if (r)
		return r;
	*ret_pass = p;
	pass_run(TAKE_PTR(p));
	return 0;
}

void pass_pause(const struct sync_pass *pass, bool pause)
{
	if (pass->pull)
		pull_pause(pass->pull, pause);
}

void pass_stop(struct sync_pass *pass)
{
	pass->stopping = true;
	if (pass->pull)
		pull_stop(pass->pull);
	if (pass->rm_child)
		child_terminate_async(pass->rm_child);
}

void pass_progress(const struct sync_pass *pass, size_t *ret_done, size_t *ret_total)
{
	*ret_done = pass->paths_done;
	*ret_total = pass->transfer.requested_paths.count;
}
