// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/trash.h"

#include <errno.h>
#include <fcntl.h>
#include <search.h>
#include <string.h>
#include <sys/param.h>
#include <sys/statvfs.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/log.h"
#include "base/untrusted_dir.h"
#include "daemon/blocking_job.h"
#include "rsync/config.h"
#include "rsync/state/churn.h"
#include "rsync/state/conflicts.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/entry.h"
#include "rsync/state/history.h"
#include "rsync/state/trusted_path.h"

/* The trash leaves a twentieth of the disk free, but no more than these amounts. */
#define TRASH_KEEP_FREE_BYTES_MAX (1ULL << 30)
#define TRASH_KEEP_FREE_INODES_MAX 100000
/* The free space is checked twice in the time that a writer of this speed needs to use it up. */
#define TRASH_FAST_WRITER_BYTES_PER_MS (1U << 20)
#define TRASH_FAST_WRITER_INODES_PER_MS 50
#define TRASH_SPACE_CHECK_MIN_MS 10
#define TRASH_SPACE_CHECK_MAX_MS 5000
#define TRASH_LARGE_VERSION_BYTES (1U << 20)
#define TRASH_VERSION_SEARCH_MAX_MS 100
/* A trash above its size limit shrinks to this part of it, which keeps sweeps rare. */
#define TRASH_KEPT_PERCENT 80
#define TRASH_ENTRIES_MAX 1000000 /* entries that fit in the automatic size limit, at most */
#define TRASH_COPY_FILE_SIZE_MAX                                                                   \
	(16U << 20)		     /* largest file copied; copying blocks the event loop */
#define TRASH_DISCARD_TIMEOUT_MS 200 /* how long discarding may block the event loop */
#define TRASH_NOTICE_INTERVAL_S 3600
#define TRASH_REPORT_DURATION_S 900 /* long enough for an alert */
#define TRASH_NEGLIGIBLE_WASTE_DIVISOR                                                             \
	64 /* waste below this fraction of the trash does not count */
#define TRASH_HOLD_MARKER "../deletions-held" /* an empty directory next to the store */

struct trash_disk_space {
	/* free space beyond the reserve; negative if it is short */
	int64_t bytes_over_reserve, inodes_over_reserve;
	uint64_t available_bytes; /* to applications */
	int check_interval_ms;
	uint64_t total_bytes, free_bytes; /* as root sees them; the total is 0 if unknown */
	uint64_t min_bytes_per_entry; /* bytes that even a small entry counts against the limit */
};

/* What is still to be discarded. An eviction ends when none of these demands is left. */
struct trash_eviction {
	int trash_fd, top_fd;
	time_t expire_before;
	int64_t disk_bytes,
		inodes; /* counted down here, because some filesystems report freed space late */
	int64_t cost;	/* against the size limit */
	uint64_t min_cost;
	const struct churn *churn; /* NULL if there was no time to measure it */
	struct trash_sweep *sweep; /* if set, its disk is kept from filling up meanwhile */
	uint64_t discarded;
};

/* A file with several names, and how many of them a sweep has found in the trash. */
struct trash_linked_file {
	uint64_t inode;
	uint32_t names;
};

struct trash_sweep { /* until the blocking job is done, only its thread uses this */
	const struct daemon_context *ctx; /* not for the thread */
	int trash_fd, top_fd;
	struct deadline next_space_check;
	void *linked_files; /* tsearch(3) tree of struct trash_linked_file */
	time_t expire_before;
	uint64_t size_limit, free_bytes_target;
	struct trash_usage usage_before, usage;
	uint64_t evicted_entries; /* discarded early for lack of space, which is reported */
	uint64_t
		trimmed_entries; /* discarded early as waste or for trash_limit, which is only logged */
	struct churn churn;
	uint64_t highest_waste; /* see trash_entry_waste() */
};

int trash_open(const struct rsync_config *config, bool create, int *ret_store, struct fault *fault)
{
	const bool snapshots = config->mode == CONFIG_MODE_SNAPSHOT;
	const char *const names[] = {snapshots ? "." : CONFIG_PRIVATE_DIR,
				     snapshots ? ".trash" : "trash", "v1"};
	AUTO_BUF struct buf top = BUF_INIT;
	AUTO_CLOSE int dir = -1;
	int r;

	buf_addf(&top, "%s%s", config->directory, snapshots ? SNAPSHOTS_DIR_SUFFIX : "");
	r = buf_error(&top) ? -ENOMEM : trusted_path_open(top.data, &dir, NULL);
	for (size_t i = 0; !r && i < ARRAY_SIZE(names); i++) {
		AUTO_CLOSE int parent = TAKE_FD(dir);

		r = create ? untrusted_dir_make_subdir(parent, names[i], &dir) :
			     untrusted_dir_open_subdir(parent, names[i], &dir);
	}
	/* Undoes a `chmod -R` or `chown -R` from above. */
	if (!r && create && (fchown(dir, geteuid(), (gid_t)-1) < 0 || fchmod(dir, 0700) < 0))
		r = -errno;
	if (r)
		return fault_set_errno(fault, r, "cannot open the trash in %s", top.data);
	*ret_store = TAKE_FD(dir);
	return 0;
}

void trash_set_deletions_held(const struct rsync_config *config, bool held)
{
	AUTO_CLOSE int store = -1;

	if (trash_open(config, held, &store, NULL))
		return;
	if (held)
		(void)mkdirat(store, TRASH_HOLD_MARKER, 0700);
	else
		(void)unlinkat(store, TRASH_HOLD_MARKER, AT_REMOVEDIR);
}

bool trash_deletions_are_held(const struct rsync_config *config)
{
	AUTO_CLOSE int store = -1;
	struct stat st;

	return !trash_open(config, false, &store, NULL) &&
	       !fstatat(store, TRASH_HOLD_MARKER, &st, AT_SYMLINK_NOFOLLOW);
}

static struct trash_disk_space measure_disk(int store, uint64_t limit)
{
	struct trash_disk_space d = {.bytes_over_reserve = INT64_MAX / 2,
				     .check_interval_ms = TRASH_SPACE_CHECK_MAX_MS,
				     .min_bytes_per_entry = CONFLICTS_MIN_ACCOUNTED_BYTES};
	struct statvfs fs;
	uint64_t ms_to_fill;

	if (fstatvfs(store, &fs) < 0 || !fs.f_blocks)
		return d;
	d.total_bytes = (uint64_t)fs.f_blocks * fs.f_frsize;
	d.free_bytes = (uint64_t)fs.f_bfree * fs.f_frsize;
	d.available_bytes = (uint64_t)fs.f_bavail * fs.f_frsize;
	ms_to_fill = d.available_bytes / TRASH_FAST_WRITER_BYTES_PER_MS;
	if (fs.f_files)
		ms_to_fill = MIN(ms_to_fill, fs.f_favail / TRASH_FAST_WRITER_INODES_PER_MS);
	d.check_interval_ms =
		(int)MIN(MAX(ms_to_fill / 2, TRASH_SPACE_CHECK_MIN_MS), TRASH_SPACE_CHECK_MAX_MS);
	d.bytes_over_reserve =
		(int64_t)(d.available_bytes - MIN(d.total_bytes / 20, TRASH_KEEP_FREE_BYTES_MAX));
	d.inodes_over_reserve =
		(int64_t)(fs.f_favail - MIN(fs.f_files / 20, TRASH_KEEP_FREE_INODES_MAX));
	/* A tenth of the disk then also means at most a tenth of its inodes. */
	if (!fs.f_files || fs.f_files > 10ULL * TRASH_ENTRIES_MAX)
		fs.f_files = 10ULL * TRASH_ENTRIES_MAX;
	if (!limit)
		d.min_bytes_per_entry = MAX(d.min_bytes_per_entry, d.total_bytes / fs.f_files);
	return d;
}

static bool disk_is_short(const struct trash_disk_space *d, uint64_t bytes_needed)
{
	return d->bytes_over_reserve < (int64_t)bytes_needed || d->inodes_over_reserve < 0;
}

static uint64_t trash_entry_bytes(const struct fs_entry *e)
{
	return e->st.stx_blocks * 512;
}

static bool has_other_names(const struct fs_entry *e)
{
	return !entry_is_directory(e) && e->st.stx_nlink > 1;
}

/*
 * Returns how much the trash gains by not keeping entries like this one: the churn at its path or, for an old version
 * of a large file that `top_fd` contains, its size. It is 0 for an ordinary deletion.
 */
static uint64_t trash_entry_waste(int top_fd, const struct churn *churn, const struct fs_entry *e)
{
	const char *path = strchr(e->path, '/');
	AUTO_FS_ENTRY struct fs_entry live = FS_ENTRY_INIT;
	const bool large_version = trash_entry_bytes(e) >= TRASH_LARGE_VERSION_BYTES &&
				   !has_other_names(e) && !entry_open(top_fd, path + 1, &live) &&
				   entry_is_file(&live);

	return MAX(large_version ? trash_entry_bytes(e) : 0, churn ? churn_score(churn, path) : 0);
}

/*
 * Returns the cost that a sweep discards, or 0 if the trash takes at most this percentage of its size limit. The
 * automatic limit does not count the largest set, so that one mass deletion always fits. Apart from that set, the
 * trash takes at most half of the space that other files leave. The role does not matter.
 */
static uint64_t trash_bytes_over_limit(const struct trash_usage *u,
				       const struct trash_disk_space *d, uint64_t limit,
				       unsigned percent)
{
	const uint64_t rest = u->accounted_bytes - u->largest_pass_accounted_bytes;
	uint64_t allowed = ((uint64_t)MAX(d->bytes_over_reserve, 0) + rest) / 2, excess = 0;

	if (!limit && d->total_bytes)
		allowed = MIN(allowed, d->total_bytes / 10);
	if (rest > allowed / 100 * percent)
		excess = rest - allowed / 100 * TRASH_KEPT_PERCENT;
	if (limit && u->accounted_bytes > limit / 100 * percent)
		excess = MAX(excess, u->accounted_bytes - limit / 100 * TRASH_KEPT_PERCENT);
	return excess;
}

/* Returns the cost against the size limit. An entry takes no space of its own after a rename, for example. */
static uint64_t trash_name_cost(const struct fs_entry *e, bool takes_space, uint64_t min_cost)
{
	return takes_space ? trash_entry_cost(e, min_cost) : min_cost / 16;
}

static void trash_discard_entry(struct trash_eviction *v, const struct fs_entry *e)
{
	const int parents = conflicts_remove(v->trash_fd, e);

	if (parents < 0)
		return;
	v->discarded++;
	v->cost -= (int64_t)(trash_name_cost(e, !has_other_names(e), v->min_cost) +
			     (uint64_t)parents * v->min_cost);
	if (!has_other_names(e)) {
		v->disk_bytes -= (int64_t)trash_entry_bytes(e);
		v->inodes--;
	}
}

static bool trash_eviction_reaches(const struct trash_eviction *v, const char *set,
				   const struct deadline *deadline)
{
	return (v->disk_bytes > 0 || v->inodes > 0 || v->cost > 0 ||
		conflict_set_creation_time(set) < v->expire_before) &&
	       !(deadline && deadline_passed(deadline));
}

static void trash_sweep_check_space(struct trash_sweep *s);

/* Discards the entries with at least this waste, oldest first. The deadline may be NULL. */
static void trash_discard_oldest(struct trash_eviction *v, uint64_t min_waste,
				 const struct deadline *deadline)
{
	AUTO_CONFLICT_SET_LIST struct conflict_set_list sets = conflicts_list_sets(v->trash_fd);
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;

	for (int i = 0; i < sets.count; i++) {
		const char *set = sets.items[i]->d_name;

		if (!trash_eviction_reaches(v, set, deadline))
			return;
		walk_start(&walk, v->trash_fd, set, NULL);
		while (trash_eviction_reaches(v, set, deadline) && walk_next_replicated(&walk)) {
			if (!min_waste ||
			    trash_entry_waste(v->top_fd, v->churn, &walk.entry) >= min_waste)
				trash_discard_entry(v, &walk.entry);
			if (v->sweep)
				trash_sweep_check_space(v->sweep);
		}
		if (!min_waste)
			(void)unlinkat(v->trash_fd, set, AT_REMOVEDIR);
	}
}

/*
 * Frees `bytes_needed` bytes and the reserve. Waste goes first, as far as it can be found before a writer
 * fills the disk. Returns the number of discarded entries.
 */
static uint64_t trash_free_space(int store, int top_fd, uint64_t bytes_needed,
				 const struct deadline *deadline)
{
	const struct trash_disk_space d = measure_disk(store, 0);
	const struct deadline search =
		deadline_in(MIN(d.check_interval_ms, TRASH_VERSION_SEARCH_MAX_MS));
	struct trash_eviction v = {.trash_fd = store,
				   .top_fd = top_fd,
				   .disk_bytes = (int64_t)bytes_needed - d.bytes_over_reserve,
				   .inodes = -d.inodes_over_reserve};

	if (v.disk_bytes > 0)
		trash_discard_oldest(&v, 1, &search);
	if (v.disk_bytes > 0 || v.inodes > 0)
		trash_discard_oldest(&v, 0, deadline);
	return v.discarded;
}

static int compare_linked_files(const void *a, const void *b)
{
	const struct trash_linked_file *one = a, *other = b;

	return (one->inode > other->inode) - (one->inode < other->inode);
}

/*
 * Counts a name of a file. Returns whether the trash holds all of its names, and this is the last one.
 * Otherwise the entry takes no space of its own, as after a rename.
 */
static bool trash_note_name(struct trash_sweep *s, const struct fs_entry *e)
{
	AUTO_FREE struct trash_linked_file *file = has_other_names(e) ? malloc(sizeof(*file)) :
									NULL;
	struct trash_linked_file **found;

	if (!file)
		return true;
	*file = (struct trash_linked_file){.inode = e->st.stx_ino};
	found = tsearch(file, &s->linked_files, compare_linked_files);
	if (found && *found == file)
		file = NULL;
	return !found || ++(*found)->names == e->st.stx_nlink;
}

/* Keeps the reserve free during a sweep, which can take much longer than filling the disk. */
static void trash_sweep_check_space(struct trash_sweep *s)
{
	struct trash_disk_space disk;

	if (!deadline_passed(&s->next_space_check))
		return;
	disk = measure_disk(s->trash_fd, 0);
	s->evicted_entries += trash_free_space(s->trash_fd, s->top_fd, s->free_bytes_target, NULL);
	s->free_bytes_target = 0;
	s->next_space_check = deadline_in(disk.check_interval_ms);
}

static void trash_measure_entry(struct trash_sweep *s, int set, const struct fs_entry *e,
				uint64_t min_cost)
{
	const bool takes_space = trash_note_name(s, e);
	const uint64_t cost = trash_name_cost(e, takes_space, min_cost);

	if (!entry_is_directory(e))
		churn_add(&s->churn, set, strchr(e->path, '/'), cost);
	s->highest_waste = MAX(s->highest_waste, trash_entry_waste(s->top_fd, NULL, e));
	if (takes_space)
		s->usage.disk_bytes += trash_entry_bytes(e);
	else
		s->usage.shared_bytes += trash_entry_bytes(e);
	s->usage.accounted_bytes += cost;
}

static void trash_measure(struct trash_sweep *s, uint64_t min_cost)
{
	AUTO_CONFLICT_SET_LIST struct conflict_set_list sets = conflicts_list_sets(s->trash_fd);
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;

	memset(&s->churn, 0, sizeof(s->churn));
	tdestroy(TAKE_PTR(s->linked_files), free);
	s->usage = (struct trash_usage){.accounted_bytes = 0};
	s->highest_waste = 0;
	for (int i = sets.count - 1; i >= 0; i--) {
		const uint64_t before = s->usage.accounted_bytes;

		walk_start(&walk, s->trash_fd, sets.items[i]->d_name, NULL);
		while (walk_next_replicated(&walk)) {
			trash_measure_entry(s, i, &walk.entry, min_cost);
			trash_sweep_check_space(s);
		}
		s->usage.largest_pass_accounted_bytes = MAX(s->usage.largest_pass_accounted_bytes,
							    s->usage.accounted_bytes - before);
	}
	s->highest_waste = MAX(s->highest_waste, churn_highest_score(&s->churn));
}

/* Measures the trash. If it is too large, discards the worst waste or else the oldest. Returns whether it did. */
static bool trash_shrink(struct trash_sweep *s)
{
	struct trash_disk_space disk = measure_disk(s->trash_fd, s->size_limit);
	struct trash_eviction v = {.trash_fd = s->trash_fd,
				   .top_fd = s->top_fd,
				   .min_cost = disk.min_bytes_per_entry,
				   .churn = &s->churn,
				   .sweep = s};
	bool expected;

	trash_measure(s, v.min_cost);
	disk = measure_disk(s->trash_fd, s->size_limit);
	v.cost = (int64_t)trash_bytes_over_limit(&s->usage, &disk, s->size_limit, 100);
	if (v.cost && s->highest_waste > s->usage.accounted_bytes / TRASH_NEGLIGIBLE_WASTE_DIVISOR)
		trash_discard_oldest(&v, s->highest_waste / 2, NULL);
	expected = v.discarded || (s->size_limit && s->usage.accounted_bytes > s->size_limit);
	if (v.cost && !v.discarded)
		trash_discard_oldest(&v, 0, NULL);
	*(expected ? &s->trimmed_entries : &s->evicted_entries) += v.discarded;
	return v.discarded;
}

static void trash_sweep_run(void *data)
{
	struct trash_sweep *s = data;
	struct trash_eviction expiry = {
		.trash_fd = s->trash_fd, .expire_before = s->expire_before, .sweep = s};

	trash_sweep_check_space(s);
	trash_discard_oldest(&expiry, 0, NULL);
	while (trash_shrink(s))
		continue;
}

static void trash_sweep_free(void *data)
{
	struct trash_sweep *s = data;

	cleanup_close(&s->trash_fd);
	cleanup_close(&s->top_fd);
	tdestroy(s->linked_files, free);
	free(s);
}

bool trash_evicted_recently(const struct trash *t)
{
	return llabs(time(NULL) - t->evicted_at) < TRASH_REPORT_DURATION_S;
}

static void trash_warn_if_evicted(const struct daemon_context *ctx, uint64_t count)
{
	struct trash *t = &ctx->pass_history->trash;

	if (count && !trash_evicted_recently(t))
		log_line(ctx->log, LOG_WARNING, TRASH_EVICTED_MESSAGE);
	if (count)
		t->evicted_at = time(NULL);
}

static bool trash_exceeds_limits(const struct daemon_context *ctx,
				 const struct trash_disk_space *disk)
{
	const struct trash *t = &ctx->pass_history->trash;

	return disk_is_short(disk, t->free_bytes_target) ||
	       trash_bytes_over_limit(&t->usage, disk, (uint64_t)ctx->config->trash_limit << 20,
				      100);
}

static void trash_on_space_timer(void *data)
{
	trash_enforce_limits(data);
}

static void trash_schedule_space_check(const struct daemon_context *ctx,
				       const struct trash_disk_space *disk)
{
	struct trash *t = &ctx->pass_history->trash;

	if (!t->usage.accounted_bytes || disk->check_interval_ms == TRASH_SPACE_CHECK_MAX_MS)
		return;
	loop_timer_clear(&t->space_timer);
	loop_timer_init(&t->space_timer, ctx->loop, trash_on_space_timer, (void *)ctx);
	loop_timer_set(&t->space_timer, disk->check_interval_ms);
}

void trash_release(struct trash *trash)
{
	blocking_job_abandon(&trash->sweep_job);
	loop_timer_clear(&trash->space_timer);
}

static void trash_sweep_done(void *data)
{
	struct trash_sweep *s = data;
	struct trash *t = &s->ctx->pass_history->trash;
	const struct trash_disk_space disk = measure_disk(s->trash_fd, s->size_limit);
	const bool stuck = !s->evicted_entries &&
			   s->usage.disk_bytes == s->usage_before.disk_bytes &&
			   trash_exceeds_limits(s->ctx, &disk);

	t->sweep_job = NULL;
	t->measured_at = time(NULL);
	t->usage.disk_bytes += s->usage.disk_bytes - s->usage_before.disk_bytes;
	t->usage.accounted_bytes += s->usage.accounted_bytes - s->usage_before.accounted_bytes;
	t->usage.shared_bytes = s->usage.shared_bytes;
	t->usage.largest_pass_accounted_bytes = s->usage.largest_pass_accounted_bytes;
	trash_warn_if_evicted(s->ctx, s->evicted_entries);
	if (s->trimmed_entries &&
	    llabs(t->measured_at - t->noticed_at) >= TRASH_NOTICE_INTERVAL_S) {
		t->noticed_at = t->measured_at;
		log_line(s->ctx->log, LOG_NOTICE,
			 "the trash has reached its size limit: discarding files before trash_age");
	}
	/* Entries that cannot be removed must not keep a thread busy. */
	if (!stuck)
		trash_schedule_space_check(s->ctx, &disk);
	trash_sweep_free(s);
}

void trash_enforce_limits(const struct daemon_context *ctx)
{
	static const struct blocking_job_ops ops = {trash_sweep_run, trash_sweep_done,
						    trash_sweep_free};
	const uint64_t limit = (uint64_t)ctx->config->trash_limit << 20;
	const time_t now = time(NULL), age = (time_t)(ctx->config->trash_age / 1000);
	struct trash *t = &ctx->pass_history->trash;
	AUTO_CLOSE int store = -1;
	struct trash_sweep *s;
	struct trash_disk_space disk;
	bool due;

	if (t->sweep_job || trash_open(ctx->config, false, &store, NULL))
		return;
	disk = measure_disk(store, limit);
	t->disk_is_tight = disk.bytes_over_reserve < (int64_t)(disk.available_bytes / 2);
	due = llabs(now - t->measured_at) > age / 50 || trash_exceeds_limits(ctx, &disk);
	s = !t->measured_at || (t->usage.accounted_bytes && due) ? calloc(1, sizeof(*s)) : NULL;
	if (!s) {
		trash_schedule_space_check(ctx, &disk);
		return;
	}
	s->ctx = ctx;
	s->top_fd = -1;
	(void)trusted_path_open(ctx->config->directory, &s->top_fd, NULL);
	s->next_space_check = deadline_in(0);
	s->trash_fd = TAKE_FD(store);
	s->expire_before = now - age;
	s->size_limit = limit;
	s->free_bytes_target = t->free_bytes_target;
	s->usage_before = t->usage;
	t->free_bytes_target = 0;
	if (blocking_job_start(ctx->loop, &ops, s, &t->sweep_job))
		trash_sweep_free(s);
}

/* Files may have lost their other names since the last sweep, such as those of a staging directory. */
static uint64_t trash_max_bytes(const struct trash *t)
{
	return t->usage.disk_bytes + t->usage.shared_bytes;
}

bool trash_make_room(const struct daemon_context *ctx, uint64_t bytes)
{
	const struct deadline deadline = deadline_in(TRASH_DISCARD_TIMEOUT_MS);
	struct trash *t = &ctx->pass_history->trash;
	AUTO_CLOSE int store = -1, top_fd = -1;
	struct trash_disk_space disk;
	uint64_t evicted;

	if (trash_open(ctx->config, false, &store, NULL))
		return false;
	disk = measure_disk(store, 0);
	if (!disk_is_short(&disk, bytes) || bytes > disk.free_bytes + trash_max_bytes(t))
		return false;
	(void)trusted_path_open(ctx->config->directory, &top_fd, NULL);
	evicted = trash_free_space(store, top_fd, bytes, &deadline);
	trash_warn_if_evicted(ctx, evicted);
	if (deadline_passed(&deadline))
		t->free_bytes_target = bytes;
	t->measured_at = 0;
	trash_enforce_limits(ctx);
	return evicted;
}

bool trash_evict_oldest_quarter(const struct daemon_context *ctx)
{
	const struct trash *t = &ctx->pass_history->trash;
	AUTO_CLOSE int store = -1;

	return !trash_open(ctx->config, false, &store, NULL) &&
	       trash_make_room(ctx, (uint64_t)MAX(measure_disk(store, 0).bytes_over_reserve, 0) +
					    trash_max_bytes(t) / 4);
}

uint64_t trash_min_cost(const struct rsync_config *config, int fd)
{
	return measure_disk(fd, config->trash_limit != 0).min_bytes_per_entry;
}

uint64_t trash_entry_cost(const struct fs_entry *e, uint64_t min_cost)
{
	return MAX(trash_entry_bytes(e), min_cost);
}

void trash_usage_add_set(struct trash_usage *usage, uint64_t cost)
{
	usage->accounted_bytes += cost;
	usage->largest_pass_accounted_bytes = MAX(usage->largest_pass_accounted_bytes, cost);
}

bool trash_can_keep(const struct daemon_context *ctx, int fd, uint64_t cost,
		    const struct trash_usage *earlier)
{
	const uint64_t limit = (uint64_t)ctx->config->trash_limit << 20;
	const uint64_t present = ctx->pass_history->trash.usage.disk_bytes;
	struct trash_usage usage = *earlier;
	struct trash_disk_space disk = measure_disk(fd, limit);

	trash_usage_add_set(&usage, cost);
	disk.bytes_over_reserve += (int64_t)(present - MIN(present, earlier->accounted_bytes));
	/* Older files may start a sweep, which then keeps no more than this. */
	return ctx->config->trash_age && !disk_is_short(&disk, 0) &&
	       !trash_bytes_over_limit(&usage, &disk, limit, TRASH_KEPT_PERCENT);
}

void trash_count_entry(const struct daemon_context *ctx, int fd, const struct fs_entry *e)
{
	const uint64_t min_cost = trash_min_cost(ctx->config, fd);
	struct trash_usage *usage = &ctx->pass_history->trash.usage;

	usage->disk_bytes += trash_entry_bytes(e);
	usage->accounted_bytes += trash_entry_cost(e, min_cost) + min_cost;
}

int trash_back_up(const struct daemon_context *ctx, int *store, const struct conflict_set_id *set,
		  int top_fd, const struct fs_entry *e, bool may_copy)
{
	const struct rsync_config *config = ctx->config;
	/* A link would follow later writes to the file's other names. Snapshots share all files. */
	const bool copy = may_copy && config->hard_links && config->mode == CONFIG_MODE_LIVE &&
			  entry_is_file(e) && e->st.stx_nlink > 1 &&
			  e->st.stx_size <= TRASH_COPY_FILE_SIZE_MAX;
	int r = -ENOSPC;

	if (!config->trash_age)
		return 0;
	/* A second attempt may find room, or the parents that a sweep has just removed. */
	for (int attempt = 0; attempt < 2 && r < 0; attempt++) {
		if (attempt)
			(void)trash_make_room(ctx, 0);
		r = *store < 0 ? trash_open(config, true, store, NULL) : 0;
		if (!r)
			r = conflicts_save(*store, set, top_fd, e, copy && !attempt);
	}
	if (r > 0)
		trash_count_entry(ctx, *store, e);
	/* On a full disk, only deletions can free space, so they must not depend on the trash. */
	return r > 0 || r == -ENOSPC || r == -EDQUOT ? 0 : r;
}
