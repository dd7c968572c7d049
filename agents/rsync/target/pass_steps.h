/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The state of a running pass, shared by the files that implement its steps. A step handles one
 * entry per call, and returns the step to run next. Functions are documented at their definitions.
 */
#pragma once

#include <stddef.h>

#include "base/hash.h"
#include "daemon/loop.h"
#include "rsync/state/changes.h"
#include "rsync/state/entry.h"
#include "rsync/state/filter.h"
#include "rsync/state/path_times.h"
#include "rsync/state/replaced.h"
#include "rsync/target/install.h"
#include "rsync/target/pass.h"
#include "rsync/target/pull.h"
#include "rsync/target/snapshot.h"

struct rename_origin {
	char *path; /* owned */
	/* borrowed: the deleted file, or the deleted directory that contained it */
	const char *top_deleted_path;
	const char *path_suffix_key;
};

struct rename_origins {
	struct rename_origin *items;
	size_t count, indexed_count;
	struct hash_index by_path_suffix;
};

struct transfer_item {
	struct staged_basis basis;
	bool seeded;
	bool transfer_started;	 /* rsync has started to transfer its content */
	bool attributes_updated; /* rsync has changed only the attributes of the basis */
	/* the renamed file used as the basis; NULL if the basis has the same path */
	const struct rename_origin *renamed_from;
};

enum delete_limit_class {
	DELETION_LIMIT_EXEMPT,
	DELETION_TOWARD_LIMIT,
	DELETION_OLD_APP_RELEASE, /* part of a release of a deployed application */
	DELETION_HELD,		  /* waits for the administrator */
};

/* The deleted subtrees that have the same parent, or the contents of one deleted directory. */
struct deletion_group {
	size_t parent; /* the group of the directory above; it has a lower index */
	size_t losses;
	uint64_t cost; /* in the trash, without entries that were held before */
	bool is_mass_deletion;
};

struct deletions {
	struct installer *installer;
	const struct pass_options *options;
	/*
	 * The topmost paths to delete. CHANGE_FILE marks a directory that a file replaces, of which
	 * only the contents are listed.
	 */
	const struct changes *subtree_roots;
	const struct changes *moved_files;
	/* receipts were only just issued, so a missing one does not prove that a file is local */
	bool count_untracked_files;

	struct changes entries;	  /* parents before their children */
	struct buf limit_classes; /* one enum delete_limit_class per entry */
	size_t deletions_toward_limit, old_app_release_deletions; /* approved ones */
	size_t withheld_deletions;
	bool replaced_by_deployment; /* approved because a deployment has replaced the content */
	char hold_reason[256];	     /* why entries are withheld */

	struct filter limit_exempt_filter; /* max_delete_exempt; read when it is first needed */
	struct dir_walk walk;
	bool walking;
	size_t next_subtree_index;  /* in `subtree_roots` */
	size_t subtree_first_entry; /* in `entries` */
	size_t files_in_subtree, renamed_in_subtree;

	struct changes group_paths; /* of groups[1] and following; groups[0] is the top directory */
	struct deletion_group *groups; /* owned */
	size_t group_count, subtree_group;
	size_t *entry_groups; /* owned; one index per entry */
	size_t entry_group_count;
	uint64_t min_cost, cost,
		held_cost; /* see trash_entry_cost(); `cost` excludes `held_cost` */

	struct changes held_parents; /* the directories above held entries */
	size_t next_entry_to_index;  /* for `held_parents` */
	/* takes over `entries` at the end, if later passes must hold some of them too */
	struct pass_history *heir;
};

/* What a full pass has found. It is empty in a batch. */
struct comparison {
	struct changes differing_paths;
	struct changes conflict_candidates; /* a difference in checksum makes them conflicts */
	struct changes hard_linked_paths;   /* they must share inodes */
	bool had_skips; /* it may have listed the contents of a renamed directory as deleted */
};

/* Each stage goes through the requested paths, and forms chunks of those that are left for it. */
enum transfer_stage {
	TRANSFER_NEW_TREES, /* directories that are missing here, with all their contents */
	TRANSFER_SINGLE_PATHS,
	TRANSFER_HARD_LINKS, /* one chunk */
};

struct transfer {
	const struct daemon_context *ctx;
	struct installer *installer;
	const struct pass_options *options;
	struct pass_result *result;
	const struct comparison *comparison;
	const struct changes *changed_paths; /* announced, or found by the comparison */

	/* Select. */
	struct changes requested_paths; /* deleted ones first */
	struct transfer_item *items;	/* one for each element of `requested_paths` */
	struct rename_origins rename_origins;
	struct dir_walk walk;
	const char *walk_root; /* the path below which `walk` runs; NULL if it is not running */
	bool has_new_files;
	size_t changed_path_index, subtree_scan_index, rename_match_index;

	/* Seed, pull and install. */
	struct changes chunk_paths; /* the part of `requested_paths` for the next pull */
	size_t next_path_to_seed;
	enum transfer_stage stage;
	size_t next_tree_index;		  /* in `chunk_paths` */
	const char *tree_being_installed; /* its root, until the result is recorded */
	struct changes installed_trees;	  /* the roots of those that one rename has installed */
	struct changes listed_by_rsync;
	size_t new_entry_index, overwrite_index; /* positions in `listed_by_rsync` */
	bool top_dir_itemized;
	bool pull_results_usable; /* the last pull has handled every path that is not in `failed_paths` */
	bool pull_had_errors;
	bool pull_had_skips; /* some paths have vanished or failed */

	size_t confirm_deletion_index;

	/* What is left to do. */
	struct changes skipped_large_files;	/* listed, but too large for this pass */
	struct changes symlink_or_type_changes; /* staged symbolic links and changes of type */
	struct changes to_delete;   /* confirmed deletions, and directories that a file replaces */
	struct changes moved_files; /* local files that also exist under a new name now */
	struct changes retry_paths;
	struct changes failed_paths;
	size_t paths_hidden_by_mounts; /* paths of the source that a local mount covers */
	bool path_vanished; /* a requested path has vanished: more changes are on their way */
};

struct cutover {
	const struct daemon_context *ctx;
	struct installer *installer;
	const struct pass_options *options;
	const struct comparison *comparison;
	struct transfer *transfer;
	struct deletions *deletions;
	long long started_ns; /* of the pass, from clock_ns(CLOCK_MONOTONIC) */

	/* What decides whether a link or deletion waits. */
	char *resolved_directory;	       /* owned */
	struct changes pending_new_paths;      /* including their parents */
	struct changes needed_by_old_symlinks; /* by links that are still to be switched */
	/* deletions (CHANGE_DELETED) and their parents (CHANGE_DIRECTORY) */
	struct changes unannounced_deletions;
	/* destinations of links that unannounced deletions would break */
	struct changes symlink_targets_to_delete;
	struct dir_walk walk;
	bool scanning_symlinks; /* `walk` searches for such links */
	bool expects_more_files; /* more additions may follow from the same operation, such as a rename */
	/* since when the oldest file at or below a path has been outstanding; "" is the top directory */
	struct path_times awaited_files;
	long long newest_awaited_ns; /* the same for the newest file anywhere */
	struct path_times
		wait_starts; /* taken from the history, which gets back those that still apply */
	size_t unannounced_root_index;
	size_t missing_set_index, missing_path_index; /* in the paths that have not arrived */

	struct changes symlink_or_type_handled;
	const struct change *change_being_installed; /* until its result is recorded */
	bool change_replaces_entry;
	size_t symlink_or_type_index, remove_index;

	struct changes deferred_paths; /* links and deletions that are left to a later pass */
};

/* A full pass starts at PASS_SCAN_DIFFERENCES, and a batch of announced paths at PASS_SELECT_PATHS. */
enum pass_step {
	PASS_SCAN_DIFFERENCES, /* lists the differences by size and time */
	PASS_LIST_REPLACED_ON_SOURCE,
	PASS_EXAMINE_LOCAL_FILES, /* this step and the next two repeat for each chunk of files */
	PASS_COMPARE_CHECKSUMS,
	PASS_END_CHECKSUM_CHUNK,
	PASS_MERGE_ANNOUNCED_PATHS, /* adds the announced files, which may differ only in content */
	PASS_MERGE_UNVERIFIED_FILES,
	PASS_SELECT_PATHS,
	PASS_REMOVE_UNFINISHED_SNAPSHOT, /* removes the unfinished snapshot of a killed pass */
	PASS_COPY_SNAPSHOT,		 /* creates the new snapshot */
	PASS_SEED_STAGING_DIR, /* this step and the next three repeat for each chunk of paths */
	PASS_PULL,
	PASS_INSTALL_TREES,
	PASS_INSTALL,
	PASS_CONFIRM_DELETIONS,
	PASS_CHECK_DELETION_LIMITS,
	PASS_PLAN_SYMLINKS_AND_DELETES,
	PASS_SYMLINKS_AND_DELETES,
	PASS_SWITCH_SNAPSHOT,
	PASS_SAVE_SNAPSHOT_CONFLICTS, /* saves local files from an old snapshot, and removes it if it is being pruned */
	PASS_PRUNE_SNAPSHOTS, /* chooses the next snapshot to remove */
	PASS_END,
};

struct sync_pass {
	const struct daemon_context *ctx;
	struct pass_options options;
	void (*done)(const struct pass_result *result, void *data);
	void *callback_data;
	enum pass_step step;
	bool stopping;
	bool clearing_staging_dir;
	bool in_new_snapshot;
	bool snapshot_is_partial; /* some paths have failed, but the current snapshot contains all others */
	bool revalidates_receipts;
	const struct receipt_context *receipt_context; /* set if it does */
	/* files older than this were replicated by an earlier Quorate release; 0 if unknown */
	int64_t pre_upgrade_synced_until_ns;
	struct buf directory; /* path of the directory that it works on */

	struct comparison comparison;
	struct changes checksum_files;	       /* the current chunk */
	struct changes still_unverified_files; /* replaces history.content_unverified_files */
	size_t unverified_file_index;	       /* position in the latter */
	struct dir_walk walk;		       /* of PASS_EXAMINE_LOCAL_FILES */
	struct replaced_files
		replaced_on_source; /* only if options.changes_missed_since_s is set */
	unsigned source_scan_polls;
	size_t announced_path_index;   /* position in options.announced_paths */
	size_t local_path_count;       /* number of local paths, according to the comparison */
	int64_t comparison_started_ns; /* FILE_TIME_CLOCK before the comparison */
	bool top_dir_differs;

	struct installer installer;
	struct transfer transfer;
	struct deletions deletions; /* of transfer.to_delete */
	struct cutover cutover;
	struct snapshot_walk snapshot_walk;
	long snapshots_to_keep;	      /* old snapshots; 0 to free space */
	struct buf snapshot_to_prune; /* path of the snapshot that is being pruned, or "" */

	struct pull *pull;
	struct child *rm_child;
	struct loop_timer step_timer, call_done_timer;
	size_t paths_done;
	struct pass_result result;
};

/* The steps and pull callbacks in transfer.c. */
void transfer_init(struct sync_pass *p);
void transfer_release(struct transfer *t);
uint64_t transfer_file_size_limit(const struct transfer *t);
enum pass_step transfer_select_paths(struct sync_pass *p);
enum pass_step transfer_seed_staging_dir(struct sync_pass *p);
void transfer_on_path_failed(const struct change *c, void *data);
void transfer_on_rsync_item(const struct rsync_output_item *item, void *data);
enum pass_step transfer_install_trees(struct sync_pass *p);
enum pass_step transfer_install(struct sync_pass *p);
enum pass_step transfer_confirm_gone_on_source(struct sync_pass *p);
void transfer_queue_large_files(const struct sync_pass *p);
void transfer_record_result(struct transfer *t, enum change_kind kind, const char *path,
			    bool existed, int result);

/* The steps in cutover.c. */
void cutover_init(struct sync_pass *p);
void cutover_release(struct cutover *cut);
enum pass_step cutover_plan(struct sync_pass *p);
enum pass_step cutover_apply(struct sync_pass *p);

/* The deletion guard, in deletions.c. */
bool deletions_collect_next(struct deletions *d);
bool deletions_ok_without_full_pass(struct deletions *d);
void deletions_evaluate_full_pass(struct deletions *d, size_t local_paths, size_t source_paths);
bool deletions_index_next_held(struct deletions *d);
bool deletions_any_held_within(const struct deletions *d, const char *path);
void deletions_release(struct deletions *d);
