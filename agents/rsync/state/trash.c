// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/trash.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/param.h>
#include <sys/statvfs.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/hash.h"
#include "base/log.h"
#include "base/untrusted_dir.h"
#include "daemon/blocking_job.h"
#include "rsync/config.h"
#include "rsync/state/conflicts.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/entry.h"
#include "rsync/state/history.h"
#include "rsync/state/trusted_path.h"

/* The trash leaves a twentieth of the disk free, but no more than these amounts. */
#define TRASH_KEEP_FREE_BYTES_MAX (1ULL << 30)
#define TRASH_KEEP_FREE_INODES_MAX 100000
#define TRASH_ENTRIES_MAX 1000000 /* entries that fit in the automatic size limit, at most */
#define TRASH_COPY_FILE_SIZE_MAX                                                                   \
	(16U << 20)		     /* largest file copied; copying blocks the event loop */
#define TRASH_DISCARD_TIMEOUT_MS 200 /* how long discarding may block the event loop */
#define TRASH_WARNING_INTERVAL_S 3600
#define TRASH_NEWER_PASSES_MAX 64
#define TRASH_PATH_USAGE_SLOTS 16384
#define TRASH_SCORE_BUCKETS 512

struct trash_disk_space {
	/* free space beyond the reserve; negative if it is short */
	int64_t bytes_over_reserve, inodes_over_reserve;
	uint64_t total_bytes, free_bytes; /* as root sees them; the total is 0 if unknown */
	uint64_t min_bytes_per_entry; /* bytes that even a small entry counts against the limit */
};

/* The cost of the entries at or below one path, in the sets that a sweep has visited. */
struct trash_path_usage {
	uint64_t hash;
	uint64_t accounted_bytes, bytes_of_newer_passes; /* the latter without `last_pass_index` */
	int last_pass_index;
	unsigned newer_pass_count; /* up to TRASH_NEWER_PASSES_MAX */
};

struct trash_sweep { /* until the blocking job is done, only its thread uses this */
	const struct daemon_context *ctx; /* not for the thread */
	int trash_fd;
	time_t expire_before;
	uint64_t size_limit, free_bytes_target;
	struct trash_usage usage_before, usage;
	uint64_t evicted_entries; /* entries discarded because the disk was short */
	struct trash_path_usage path_usage[TRASH_PATH_USAGE_SLOTS];
	uint64_t bytes_by_rank[TRASH_SCORE_BUCKETS]; /* see trash_eviction_rank() */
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

static struct trash_disk_space measure_disk(int store, uint64_t limit)
{
	struct trash_disk_space d = {.bytes_over_reserve = INT64_MAX / 2,
				     .min_bytes_per_entry = CONFLICTS_MIN_ACCOUNTED_BYTES};
	struct statvfs fs;

	if (fstatvfs(store, &fs) < 0 || !fs.f_blocks)
		return d;
	d.total_bytes = (uint64_t)fs.f_blocks * fs.f_frsize;
	d.free_bytes = (uint64_t)fs.f_bfree * fs.f_frsize;
	d.bytes_over_reserve = (int64_t)(fs.f_bavail * fs.f_frsize -
					 MIN(d.total_bytes / 20, TRASH_KEEP_FREE_BYTES_MAX));
	d.inodes_over_reserve =
		(int64_t)(fs.f_favail - MIN(fs.f_files / 20, TRASH_KEEP_FREE_INODES_MAX));
	/* A tenth of the disk then also means at most a tenth of its inodes. */
	if (!fs.f_files || fs.f_files > 10ULL * TRASH_ENTRIES_MAX)
		fs.f_files = 10ULL * TRASH_ENTRIES_MAX;
	if (!limit)
		d.min_bytes_per_entry = MAX(d.min_bytes_per_entry, d.total_bytes / fs.f_files);
	return d;
}

/* Returns the entry's share of the disk space of its inode. */
static uint64_t trash_entry_bytes(const struct fs_entry *e)
{
	return e->st.stx_blocks * 512 / (entry_is_directory(e) ? 1 : MAX(e->st.stx_nlink, 1));
}

/*
 * Returns the cost to discard for the size limit, with a margin that keeps sweeps rare. The
 * automatic limit does not count the largest set, so that one mass deletion always fits. Apart from
 * that set, the trash takes at most half of the space that other files leave.
 */
static uint64_t trash_bytes_over_limit(const struct trash_usage *u,
				       const struct trash_disk_space *d, uint64_t limit)
{
	const uint64_t rest = u->accounted_bytes - u->largest_pass_accounted_bytes;
	uint64_t allowed = ((uint64_t)MAX(d->bytes_over_reserve, 0) + rest) / 2, excess;

	if (!limit && d->total_bytes)
		allowed = MIN(allowed, d->total_bytes / 10);
	excess = rest > allowed ? rest - allowed / 5 * 4 : 0;
	return limit && u->accounted_bytes > limit ?
		       MAX(excess, u->accounted_bytes - limit / 5 * 4) :
		       excess;
}

/*
 * Discards the sets from before `expire_before`, and then the oldest entries until `bytes_needed` bytes and the
 * reserve are free. It counts what it frees, because some filesystems report that late. Returns the
 * number of entries that were discarded for space.
 */
static uint64_t trash_discard_oldest(int store, time_t expire_before, uint64_t bytes_needed,
				     const struct deadline *deadline)
{
	AUTO_CONFLICT_SET_LIST struct conflict_set_list sets = conflicts_list_sets(store);
	struct trash_disk_space d = measure_disk(store, 0);
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	uint64_t evicted = 0;

	for (int i = 0; i < sets.count; i++) {
		const char *set = sets.items[i]->d_name;
		const bool old = conflict_set_creation_time(set) < expire_before;

		for (walk_start(&walk, store, set, NULL); walk_next_replicated(&walk);) {
			if ((!old && d.bytes_over_reserve >= (int64_t)bytes_needed &&
			     d.inodes_over_reserve >= 0) ||
			    (deadline && deadline_passed(deadline)))
				return evicted;
			if (conflicts_remove(store, &walk.entry))
				continue;
			evicted += !old;
			if (entry_is_directory(&walk.entry) || walk.entry.st.stx_nlink == 1) {
				d.bytes_over_reserve += (int64_t)trash_entry_bytes(&walk.entry);
				d.inodes_over_reserve++;
			}
		}
		(void)unlinkat(store, set, AT_REMOVEDIR);
	}
	return evicted;
}

/*
 * Adds a cost to the counters of a path and its parents. Returns the sum of what newer sets have
 * added to each, times the number of those sets: churn recurs, and an accident does not. Paths that
 * share a counter wear each other down, so the costly one keeps it.
 */
static uint64_t add_path_usage(struct trash_sweep *s, const char *path, int set, uint64_t cost)
{
	uint64_t newer_cost = 0, hash = HASH_SEED;

	for (const char *end; *path; path = end) {
		struct trash_path_usage *c;

		end = strchrnul(path + 1, '/');
		hash = hash_update(hash, path, (size_t)(end - path));
		c = &s->path_usage[(hash ^ hash >> 32) % TRASH_PATH_USAGE_SLOTS];
		if (c->hash != hash && c->accounted_bytes >= cost) {
			c->accounted_bytes -= cost;
			continue;
		}
		if (c->hash != hash)
			*c = (struct trash_path_usage){.hash = hash, .last_pass_index = set};
		if (c->last_pass_index != set && c->bytes_of_newer_passes != c->accounted_bytes) {
			c->bytes_of_newer_passes = c->accounted_bytes;
			c->newer_pass_count += c->newer_pass_count < TRASH_NEWER_PASSES_MAX;
		}
		c->last_pass_index = set;
		c->accounted_bytes += cost;
		newer_cost += c->bytes_of_newer_passes * c->newer_pass_count;
	}
	return newer_cost;
}

/* Returns the logarithm of a score, in eighths. */
static unsigned trash_eviction_rank(uint64_t score)
{
	unsigned shift = 0;

	while (score >> shift >= 16)
		shift++;
	return 8 * shift + (unsigned)(score >> shift);
}

/*
 * Measures and ranks all entries, newest first. Discards those above the rank `last`, and those of
 * that rank beyond the cost `kept`; they do not count against older ones. Returns whether it
 * discarded any.
 */
static bool trash_rank_and_evict(struct trash_sweep *s, const struct conflict_set_list *sets,
				 unsigned last, uint64_t kept)
{
	const uint64_t min_cost = measure_disk(s->trash_fd, s->size_limit).min_bytes_per_entry;
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	bool discarded = false;

	memset(s->path_usage, 0, sizeof(s->path_usage));
	memset(s->bytes_by_rank, 0, sizeof(s->bytes_by_rank));
	s->usage = (struct trash_usage){.accounted_bytes = 0};
	for (int i = sets->count - 1; i >= 0; i--) {
		const uint64_t newer_cost = s->usage.accounted_bytes;

		walk_start(&walk, s->trash_fd, sets->items[i]->d_name, NULL);
		while (walk_next_replicated(&walk)) {
			const struct fs_entry *e = &walk.entry;
			const char *path = strchr(e->path, '/');
			const uint64_t cost = MAX(trash_entry_bytes(e), min_cost);
			/* Newer trash elsewhere counts a little, so that age breaks ties. */
			const unsigned rank = trash_eviction_rank(newer_cost / 16 +
								  add_path_usage(s, path, i, 0));

			s->bytes_by_rank[rank] += cost;
			if (rank > last || (rank == last && s->bytes_by_rank[rank] > kept)) {
				discarded = !conflicts_remove(s->trash_fd, e) || discarded;
				continue;
			}
			if (!entry_is_directory(e))
				(void)add_path_usage(s, path, i, cost);
			s->usage.disk_bytes += trash_entry_bytes(e);
			s->usage.accounted_bytes += cost;
		}
		s->usage.largest_pass_accounted_bytes = MAX(s->usage.largest_pass_accounted_bytes,
							    s->usage.accounted_bytes - newer_cost);
	}
	return discarded;
}

/* Measures the trash and discards the highest ranks if it is too large. Returns whether it did. */
static bool trash_shrink(struct trash_sweep *s)
{
	AUTO_CONFLICT_SET_LIST struct conflict_set_list sets = conflicts_list_sets(s->trash_fd);
	const struct trash_disk_space disk = measure_disk(s->trash_fd, s->size_limit);
	unsigned last = TRASH_SCORE_BUCKETS - 1;
	struct trash_usage usage;
	uint64_t excess;

	(void)trash_rank_and_evict(s, &sets, TRASH_SCORE_BUCKETS, 0);
	usage = s->usage;
	excess = trash_bytes_over_limit(&usage, &disk, s->size_limit);
	if (!excess)
		return false;
	for (; last && excess > s->bytes_by_rank[last]; last--)
		excess -= s->bytes_by_rank[last];
	if (trash_rank_and_evict(s, &sets, last,
				 s->bytes_by_rank[last] - MIN(excess, s->bytes_by_rank[last])))
		return true;
	s->usage = usage;
	return false;
}

static void trash_sweep_run(void *data)
{
	struct trash_sweep *s = data;

	s->evicted_entries =
		trash_discard_oldest(s->trash_fd, s->expire_before, s->free_bytes_target, NULL);
	while (trash_shrink(s))
		continue;
}

static void trash_sweep_free(void *data)
{
	struct trash_sweep *s = data;

	cleanup_close(&s->trash_fd);
	free(s);
}

static void trash_warn_if_evicted(const struct daemon_context *ctx, uint64_t count)
{
	struct trash *t = &ctx->pass_history->trash;

	if (!count || llabs(time(NULL) - t->warned_at) < TRASH_WARNING_INTERVAL_S)
		return;
	t->warned_at = time(NULL);
	log_line(ctx->log, LOG_WARNING,
		 "the disk is nearly full: discarding the oldest files in the trash");
}

static void trash_sweep_done(void *data)
{
	struct trash_sweep *s = data;
	struct trash *t = &s->ctx->pass_history->trash;

	t->sweep_job = NULL;
	t->measured_at = time(NULL);
	t->usage.disk_bytes += s->usage.disk_bytes - s->usage_before.disk_bytes;
	t->usage.accounted_bytes += s->usage.accounted_bytes - s->usage_before.accounted_bytes;
	t->usage.largest_pass_accounted_bytes = s->usage.largest_pass_accounted_bytes;
	trash_warn_if_evicted(s->ctx, s->evicted_entries);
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
	due = llabs(now - t->measured_at) > age / 50 ||
	      disk.bytes_over_reserve < (int64_t)t->free_bytes_target ||
	      disk.inodes_over_reserve < 0 || trash_bytes_over_limit(&t->usage, &disk, limit);
	s = !t->measured_at || (t->usage.accounted_bytes && due) ? calloc(1, sizeof(*s)) : NULL;
	if (!s)
		return;
	s->ctx = ctx;
	s->trash_fd = TAKE_FD(store);
	s->expire_before = now - age;
	s->size_limit = limit;
	s->free_bytes_target = t->free_bytes_target;
	s->usage_before = t->usage;
	t->free_bytes_target = 0;
	if (blocking_job_start(ctx->loop, &ops, s, &t->sweep_job))
		trash_sweep_free(s);
}

bool trash_make_room(const struct daemon_context *ctx, uint64_t bytes)
{
	const struct deadline deadline = deadline_in(TRASH_DISCARD_TIMEOUT_MS);
	struct trash *t = &ctx->pass_history->trash;
	AUTO_CLOSE int store = -1;
	struct trash_disk_space disk;
	uint64_t evicted;

	if (trash_open(ctx->config, false, &store, NULL))
		return false;
	disk = measure_disk(store, 0);
	if ((disk.bytes_over_reserve >= (int64_t)bytes && disk.inodes_over_reserve >= 0) ||
	    bytes > disk.free_bytes + t->usage.disk_bytes)
		return false;
	evicted = trash_discard_oldest(store, 0, bytes, &deadline);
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
					    t->usage.disk_bytes / 4);
}

int trash_back_up(const struct daemon_context *ctx, int *store, const struct conflict_set_id *set,
		  int top_fd, const struct fs_entry *e)
{
	const struct rsync_config *config = ctx->config;
	/* A link would follow later writes to the file's other names. Snapshots share all files. */
	const bool copy = config->hard_links && config->mode == CONFIG_MODE_LIVE &&
			  entry_is_file(e) && e->st.stx_nlink > 1 &&
			  e->st.stx_size <= TRASH_COPY_FILE_SIZE_MAX;
	struct trash *t = &ctx->pass_history->trash;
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
	if (r > 0) {
		const uint64_t min_cost =
			measure_disk(*store, config->trash_limit != 0).min_bytes_per_entry;

		t->usage.disk_bytes += trash_entry_bytes(e);
		t->usage.accounted_bytes += MAX(trash_entry_bytes(e), min_cost) + min_cost;
	}
	/* On a full disk, only deletions can free space, so they must not depend on the trash. */
	return r > 0 || r == -ENOSPC || r == -EDQUOT ? 0 : r;
}
