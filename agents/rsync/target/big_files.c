// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/big_files.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "daemon/loop.h"
#include "rsync/config.h"
#include "rsync/process/outcome.h"
#include "rsync/state/changes.h"
#include "rsync/state/entry.h"
#include "rsync/state/setting.h"
#include "rsync/state/trash.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/disk.h"
#include "rsync/target/pass.h"
#include "rsync/target/pull.h"

#define BIG_FILES_LEAST 65536 /* lower bound of big_files_limit(), in bytes */
#define BIG_FILES_TICK_MS 10000
#define BIG_FILES_LANES 2 /* one for files up to BIG_FILES_HUGE, and one for larger ones */

enum big_file_stage {
	BIG_FILE_NEW,	   /* its size on the source is not known */
	BIG_FILE_ASKED,	   /* an rsync dry run is querying its size */
	BIG_FILE_MEASURED, /* waiting for its turn, or for disk space */
	BIG_FILE_COMES,
};

struct big_file {
	char *path, *origin;
	enum big_file_stage stage;
	bool content;	   /* compare by checksum if size and time are equal */
	bool doubted;	   /* queued only for BIG_FILES_DOUBTED */
	bool again;	   /* added again since its size was queried */
	bool named;	   /* added by the running full pass */
	uint64_t size;	   /* bytes to transfer or compare */
	bool travels;	   /* its content must be transferred */
	uint64_t sequence; /* the value of big_files.sequence when the file was first added */
	uint64_t later;	   /* the value of big_files.sequence when the file was added again */
	unsigned failures;
	long long wait; /* earliest retry, in milliseconds of deadline_now() */
	char reason[160];
};

struct big_files_lane {
	struct big_files *files;
	struct big_file *item; /* the file in transit, or NULL */
	struct changes paths;  /* the path list for rsync, which contains only that file */
	struct pass *pass;
	char own[8]; /* the lane's directory (rsync/target/disk.h) */
};

struct big_files {
	const struct setting *setting;
	void (*changed)(bool overflowed, void *data);
	void *data;
	struct pass_order order; /* of the latest pass */
	uint64_t sequence;	 /* the last fully applied change message when it started */
	bool paused;
	bool more; /* the queue has overflowed */
	struct big_file *items[BIG_FILES_MAX];
	size_t count;
	struct big_files_lane lanes[BIG_FILES_LANES];
	struct pull *measure; /* queries the sizes of the `asked` files */
	struct changes asked;
	struct loop_timer timer;
};

static long long big_files_now(void)
{
	return deadline_now() / 1000000;
}

static struct big_file *big_files_find(const struct big_files *b, const char *path)
{
	for (size_t i = 0; i < b->count; i++)
		if (!strcmp(b->items[i]->path, path))
			return b->items[i];
	return NULL;
}

static void big_file_free(struct big_file *item)
{
	free(item->path);
	free(item->origin);
	free(item);
}

static void big_files_remove(struct big_files *b, struct big_file *item)
{
	size_t at = 0;

	while (b->items[at] != item)
		at++;
	b->items[at] = b->items[--b->count];
	big_file_free(item);
	for (size_t i = 0; !b->count && i < BIG_FILES_LANES; i++)
		disk_drop_parts(b->setting->config->directory, b->lanes[i].own);
}

static void big_files_soon(struct big_files *b)
{
	(void)loop_timer_set(&b->timer, 0);
}

/* Removes a finished file from the queue, unless it was added again meanwhile. */
static void big_files_settle(struct big_files *b, struct big_file *item)
{
	if (!item->again) {
		big_files_remove(b, item);
		return;
	}
	item->again = false;
	item->failures = 0;
	item->reason[0] = '\0';
	item->sequence = item->later;
	item->stage = BIG_FILE_NEW;
}

static void big_files_changed(struct big_files *b)
{
	const bool again = !b->count && b->more;

	if (again)
		b->more = false;
	(void)loop_timer_set(&b->timer, 0);
	b->changed(again, b->data);
}

static void big_files_postpone(struct big_file *item, const char *reason)
{
	item->stage = BIG_FILE_NEW;
	item->wait = big_files_now() + outcome_delay(++item->failures);
	(void)snprintf(item->reason, sizeof(item->reason), "%.150s", reason);
}

/* Sizes ---------------------------------------------------------------------------------------- */

static uint64_t big_files_size_here(const struct big_files *b, const char *path)
{
	AUTO_ENTRY struct entry e = ENTRY_INIT;
	AUTO_CLOSE int top = -1;

	if (trusted_path_open(b->setting->config->directory, &top, NULL) ||
	    entry_open(top, path, &e))
		return 0;
	return entry_is_file(&e) ? e.st.stx_size : 0;
}

static void big_files_measured(const struct pull_item *seen, void *data)
{
	struct big_file *item = big_files_find(data, seen->path);

	/* rsync also lists the file's parent directories. */
	if (!item || item->stage != BIG_FILE_ASKED)
		return;
	item->stage = item->again ? BIG_FILE_NEW : BIG_FILE_MEASURED;
	item->again = false;
	item->travels = seen->moved && seen->size;
	item->size = item->travels ? seen->size : big_files_size_here(data, seen->path);
}

static void big_files_all_measured(const struct pull_result *result, void *data)
{
	struct big_files *b = data;

	b->measure = NULL;
	changes_clear(&b->asked);
	for (size_t i = b->count; i--;) {
		struct big_file *item = b->items[i];

		if (item->stage != BIG_FILE_ASKED)
			continue;
		if (result->outcome != OUTCOME_DONE) {
			big_files_postpone(item, result->reason);
			continue;
		}
		/* rsync did not list it: it is equal by size and time, or it has vanished. */
		item->travels = false;
		item->size = big_files_size_here(b, item->path);
		item->stage = BIG_FILE_MEASURED;
		if (!item->content || !item->size)
			big_files_settle(b, item);
	}
	big_files_changed(b);
}

static void big_files_measure(struct big_files *b)
{
	static const struct pull_ops ops = {.seen = big_files_measured,
					    .done = big_files_all_measured};
	const struct pull_order order = {.kind = PULL_MEASURE,
					 .source = b->order.source,
					 .port = b->order.port,
					 .into = b->setting->config->directory,
					 .paths = &b->asked};
	struct fault fault = FAULT_INIT;

	if (b->measure)
		return;
	for (size_t i = 0; i < b->count; i++) {
		struct big_file *item = b->items[i];

		if (item->stage != BIG_FILE_NEW || item->wait > big_files_now())
			continue;
		item->stage = BIG_FILE_ASKED;
		item->again = false;
		changes_add(&b->asked, CHANGE_FILE, item->path);
	}
	if (!b->asked.count || !pull_start(b->setting, &order, &ops, b, &b->measure, &fault))
		return;
	changes_clear(&b->asked);
	for (size_t i = 0; i < b->count; i++)
		if (b->items[i]->stage == BIG_FILE_ASKED)
			big_files_postpone(b->items[i], fault.reason);
}

/* Files ---------------------------------------------------------------------------------------- */

static void big_files_passed(const struct pass_result *result, void *data)
{
	struct big_files_lane *lane = data;
	struct big_file *item = TAKE(lane->item);

	lane->pass = NULL;
	changes_clear(&lane->paths);
	if (outcome_is_usable(result->outcome))
		free(TAKE(item->origin));
	if (result->outcome == OUTCOME_DONE)
		big_files_settle(lane->files, item);
	else
		big_files_postpone(item, result->reason);
	big_files_changed(lane->files);
}

/* Returns the disk space that the files in transit will still need. */
static uint64_t big_files_promised(const struct big_files *b)
{
	uint64_t bytes = 0;

	for (size_t i = 0; i < BIG_FILES_LANES; i++) {
		const struct big_files_lane *lane = &b->lanes[i];
		const uint64_t here =
			lane->item ? disk_arrived(b->setting->config->directory, lane->own) : 0;

		if (lane->item && lane->item->travels && lane->item->size > here)
			bytes += lane->item->size - here;
	}
	return bytes;
}

/*
 * Checks for space for the whole file, since the old version stays until the new one is complete. Returns 0,
 * or -ENOSPC with the fault set.
 */
static int big_files_find_room(const struct big_files *b, const struct big_files_lane *lane,
			       const struct big_file *item, struct fault *fault)
{
	const char *tree = b->setting->config->directory;
	const uint64_t promised = big_files_promised(b);
	char needed[DISK_SIZE_MAX], free[DISK_SIZE_MAX];
	uint64_t room = disk_free(tree);

	if (!item->travels || room == UINT64_MAX || room >= item->size + promised ||
	    (item->origin && big_files_size_here(b, item->origin) == item->size))
		return 0;
	/* rsync copies a partial file when it resumes it, so both would take space. */
	disk_drop_parts(tree, lane->own);
	trash_make_room(b->setting, item->size + promised);
	room = disk_free(tree);
	if (room >= item->size + promised)
		return 0;
	room = room > promised ? room - promised : 0;
	return fault_set(fault, FAULT_GENERIC, -ENOSPC, "no space for %.80s: %s needed, %s free",
			 item->path, disk_size_text(item->size, needed),
			 disk_size_text(room, free));
}

static int big_files_start(struct big_files *b, struct big_files_lane *lane, struct big_file *item,
			   struct fault *fault)
{
	struct pass_order order = b->order;
	int r = big_files_find_room(b, lane, item, fault);

	order.full = order.let_through = order.unshare = false;
	order.idle = NULL;
	order.big_files = NULL;
	order.paths = &lane->paths;
	order.lane = (struct pass_lane){.name = lane->own,
					.origin = item->origin,
					.size = item->size,
					.checksum = item->content,
					.suspect = item->doubted};
	changes_clear(&lane->paths);
	changes_add(&lane->paths, CHANGE_FILE, item->path);
	if (!r)
		r = pass_start(b->setting, &order, big_files_passed, lane, &lane->pass, fault);
	if (r)
		return r;
	lane->item = item;
	item->stage = BIG_FILE_COMES;
	item->again = false;
	return 0;
}

/* Returns the smallest file in this lane's size class that is ready for transfer, or NULL. */
static struct big_file *big_files_choose(const struct big_files *b,
					 const struct big_files_lane *lane)
{
	const bool huge = lane != &b->lanes[0];
	struct big_file *best = NULL;

	for (size_t i = 0; i < b->count; i++) {
		struct big_file *item = b->items[i];

		if (item->stage == BIG_FILE_MEASURED && (item->size > BIG_FILES_HUGE) == huge &&
		    item->wait <= big_files_now() && (!best || item->size < best->size))
			best = item;
	}
	return best;
}

/*
 * Starts the next file of a lane. Returns whether a file that had no error before has failed to
 * start.
 */
static bool big_files_bring(struct big_files *b, struct big_files_lane *lane)
{
	bool news = false;

	for (struct big_file *item; !lane->item && (item = big_files_choose(b, lane));) {
		struct fault fault = FAULT_INIT;

		if (!big_files_start(b, lane, item, &fault))
			return news;
		news = news || !item->reason[0];
		/*
		 * Keep the known size for the retry. If the file changes, big_files_add() has it
		 * queried again.
		 */
		big_files_postpone(item, fault.reason);
		item->stage = BIG_FILE_MEASURED;
	}
	return news;
}

/* The timer's callback: starts all size queries and transfers that are possible. */
static void big_files_go(void *data)
{
	struct big_files *b = data;
	long long next = big_files_now() + BIG_FILES_TICK_MS;
	bool news = false, busy = false;

	if (b->paused)
		return;
	big_files_measure(b);
	for (size_t i = 0; i < BIG_FILES_LANES; i++) {
		news = big_files_bring(b, &b->lanes[i]) || news;
		busy = busy || b->lanes[i].item;
	}
	for (size_t i = 0; i < b->count; i++)
		if (b->items[i]->wait > big_files_now() && b->items[i]->wait < next)
			next = b->items[i]->wait;
	if (b->count)
		(void)loop_timer_set(&b->timer,
				     next > big_files_now() ? next - big_files_now() : 0);
	/* Also reports progress, which the status shows on all nodes. */
	if (news || busy)
		b->changed(false, b->data);
}

/* The list ------------------------------------------------------------------------------------- */

int big_files_open(const struct setting *setting, void (*changed)(bool overflowed, void *data),
		   void *data, struct big_files **ret_files)
{
	struct big_files *b = calloc(1, sizeof(*b));

	if (!b)
		return -ENOMEM;
	b->setting = setting;
	b->changed = changed;
	b->data = data;
	b->asked = CHANGES_INIT(BIG_FILES_MAX);
	for (size_t i = 0; i < BIG_FILES_LANES; i++) {
		b->lanes[i] = (struct big_files_lane){.files = b, .paths = CHANGES_INIT(1)};
		(void)snprintf(b->lanes[i].own, sizeof(b->lanes[i].own), "big%zu", i);
	}
	loop_timer_init(&b->timer, setting->loop, big_files_go, b);
	*ret_files = b;
	return 0;
}

static void big_files_stop_lane(struct big_files_lane *lane)
{
	pass_kill(&lane->pass);
	changes_clear(&lane->paths);
	lane->item = NULL;
}

void big_files_clear(struct big_files *b)
{
	if (!b)
		return;
	loop_timer_clear(&b->timer);
	pull_kill(&b->measure);
	changes_clear(&b->asked);
	for (size_t i = 0; i < BIG_FILES_LANES; i++)
		big_files_stop_lane(&b->lanes[i]);
	while (b->count)
		big_file_free(b->items[--b->count]);
	b->more = false;
}

void big_files_close(struct big_files **files)
{
	big_files_clear(*files);
	free(TAKE(*files));
}

uint64_t big_files_limit(const struct big_files *b)
{
	const struct rsync_config *config = b ? b->setting->config : NULL;
	const uint64_t room = b ? disk_free(config->directory) : 0;
	uint64_t limit = b ? BIG_FILES_FROM : 0;

	/*
	 * Powers of two keep the limit stable, since it is on the command line of the idle rsync
	 * (pull_prewarm()).
	 */
	while (limit > BIG_FILES_LEAST &&
	       (limit > room / 4 || (config->bwlimit && limit > (uint64_t)config->bwlimit * 4096)))
		limit /= 2;
	return limit;
}

static void big_files_add_again(struct big_files *b, struct big_file *item,
				enum big_files_cause cause)
{
	item->named = true;
	item->later = b->sequence;
	item->content = item->content || cause != BIG_FILES_DIFFERS;
	item->doubted = item->doubted && cause == BIG_FILES_DOUBTED;
	item->wait = 0;
	if (item->stage == BIG_FILE_MEASURED)
		item->stage = BIG_FILE_NEW;
	item->again = item->stage != BIG_FILE_NEW;
	big_files_soon(b);
}

void big_files_add(struct big_files *b, const char *path, enum big_files_cause cause,
		   const char *origin)
{
	struct big_file *item = big_files_find(b, path);

	if (item) {
		big_files_add_again(b, item, cause);
		return;
	}
	item = b->count < BIG_FILES_MAX ? calloc(1, sizeof(*item)) : NULL;
	if (item) {
		*item = (struct big_file){.path = strdup(path),
					  .origin = origin ? strdup(origin) : NULL,
					  .content = cause != BIG_FILES_DIFFERS,
					  .doubted = cause == BIG_FILES_DOUBTED,
					  .named = true,
					  .sequence = b->sequence};
		if (item->path && (!origin || item->origin)) {
			b->items[b->count++] = item;
			big_files_soon(b);
			return;
		}
		big_file_free(item);
	}
	b->more = true;
}

/*
 * Removes a file from the queue and kills its rsync, so that the file does not reappear after its
 * deletion.
 */
static void big_files_drop(struct big_files *b, struct big_file *item)
{
	for (size_t i = 0; i < BIG_FILES_LANES; i++)
		if (b->lanes[i].item == item)
			big_files_stop_lane(&b->lanes[i]);
	big_files_remove(b, item);
	big_files_soon(b);
}

void big_files_forget(struct big_files *b, const char *path)
{
	for (size_t i = b ? b->count : 0; i--;)
		if (entry_is_within(b->items[i]->path, path))
			big_files_drop(b, b->items[i]);
}

static void big_files_pause(struct big_files *b, bool pause)
{
	if (b->paused == pause)
		return;
	b->paused = pause;
	for (size_t i = 0; i < BIG_FILES_LANES; i++)
		if (b->lanes[i].pass)
			pass_pause(b->lanes[i].pass, pause);
	if (!pause)
		big_files_soon(b);
}

void big_files_begin_pass(struct big_files *b, const struct pass_order *order, uint64_t sequence)
{
	if (!b)
		return;
	b->order = *order;
	b->sequence = sequence;
	/* A file that the pass deletes must not arrive afterwards. */
	for (size_t i = b->count; i--;) {
		const struct change *own = changes_find(order->paths, b->items[i]->path);
		const struct change *parent = changes_obsoletes(order->paths, b->items[i]->path);

		b->items[i]->named = false;
		if (parent || (own && own->kind == CHANGE_GONE))
			big_files_drop(b, b->items[i]);
	}
	big_files_pause(b, b->setting->config->bwlimit != 0);
}

void big_files_end_pass(struct big_files *b, bool compared)
{
	if (!b)
		return;
	for (size_t i = b->count; compared && i--;)
		if (!b->items[i]->named && b->items[i]->travels)
			big_files_drop(b, b->items[i]);
	big_files_pause(b, false);
}

static void big_files_tell_progress(const struct big_files *b, const struct big_files_lane *lane,
				    char *text, size_t size)
{
	const struct big_file *item = lane->item;
	char whole[DISK_SIZE_MAX];
	uint64_t here;

	if (!item->travels) {
		(void)snprintf(text, size, "comparing %.100s by checksum (%s)", item->path,
			       disk_size_text(item->size, whole));
		return;
	}
	here = disk_arrived(b->setting->config->directory, lane->own);
	(void)snprintf(text, size, "transferring %.100s: %d %% of %s", item->path,
		       (int)(here >= item->size ? 100 : here * 100 / item->size),
		       disk_size_text(item->size, whole));
}

static bool big_file_is_owed(const struct big_file *item)
{
	return item->travels || !item->doubted;
}

size_t big_files_owed(const struct big_files *b)
{
	size_t owed = b && b->more;

	for (size_t i = 0; b && i < b->count; i++)
		owed += big_file_is_owed(b->items[i]);
	return owed;
}

void big_files_each_owed(const struct big_files *b, void (*found)(const char *path, void *data),
			 void *data)
{
	for (size_t i = 0; b && i < b->count; i++)
		if (big_file_is_owed(b->items[i]))
			found(b->items[i]->path, data);
}

void big_files_describe(const struct big_files *b, struct big_files_facts *ret_facts)
{
	*ret_facts = (struct big_files_facts){.owed = big_files_owed(b), .sequence = UINT64_MAX};
	for (size_t i = 0; b && i < b->count; i++) {
		const struct big_file *item = b->items[i];

		if (big_file_is_owed(item) && item->sequence < ret_facts->sequence)
			ret_facts->sequence = item->sequence;
		/*
		 * The first failure is not reported: a file that changed while it was read arrives with the
		 * next attempt.
		 */
		if (item->reason[0] && (item->failures > 1 || item->stage == BIG_FILE_MEASURED)) {
			ret_facts->failing = true;
			(void)snprintf(ret_facts->text, sizeof(ret_facts->text), "%s",
				       item->reason);
		}
	}
	for (size_t i = BIG_FILES_LANES; b && !ret_facts->text[0] && i--;)
		if (b->lanes[i].item)
			big_files_tell_progress(b, &b->lanes[i], ret_facts->text,
						sizeof(ret_facts->text));
}
