// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/source/inventory.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/deadline.h"
#include "rsync/state/receipts.h"
#include "rsync/state/setting.h"

#define INVENTORY_SLACK 50000 /* obsolete receipts that never justify a scan */
#define INVENTORY_RETRY_MS 1000
#define INVENTORY_PRECISION_S                                                                      \
	10 /* a replacement may be dated this much too early; targets allow for it */
#define INVENTORY_WRITTEN_S 2 /* a file whose modification time is this close was just written */
#define INVENTORY_FILLING_S                                                                        \
	600 /* how long a new directory stands for the files that arrive in it */

void inventory_save(struct inventory *i)
{
	i->unsaved = i->unsaved && !replaced_save(&i->replaced, i->top);
}

static void inventory_add_replaced(struct inventory *i, const char *path, long long time)
{
	if (replaced_when(&i->replaced, path) >= time - INVENTORY_PRECISION_S)
		return;
	replaced_add(&i->replaced, path, time);
	i->unsaved = true;
}

static bool inventory_is_backdated(const struct entry *e, long long arrived)
{
	return entry_is_file(e) && (e->st.stx_mtime.tv_sec < arrived - INVENTORY_WRITTEN_S ||
				    e->st.stx_mtime.tv_sec > arrived + INVENTORY_WRITTEN_S);
}

/* Records a backdated file under the topmost of its parents that has just appeared, if any. */
static void inventory_add_backdated(struct inventory *i, const char *path, long long now)
{
	char part[PATH_MAX];
	size_t length = 0;

	do {
		length += strcspn(path + length + 1, "/") + 1;
		(void)snprintf(part, sizeof(part), "%.*s", (int)length, path);
	} while (path[length] && path_times_get(&i->directories, part) < now - INVENTORY_FILLING_S);
	inventory_add_replaced(i, part, now);
}

void inventory_note_events(struct inventory *i, const struct changes *changes)
{
	const long long now = time(NULL);
	AUTO_ENTRY struct entry e = ENTRY_INIT;

	for (size_t n = 0; n < changes->count; n++) {
		const struct change *c = &changes->items[n];

		if (c->kind == CHANGE_DIRECTORY)
			path_times_set(&i->directories, c->path, now, now - INVENTORY_FILLING_S);
		else if (c->kind == CHANGE_FILE && !entry_open(i->top, c->path, &e) &&
			 inventory_is_backdated(&e, now))
			inventory_add_backdated(i, c->path, now);
	}
	if (changes->full) {
		i->unsaved = i->replaced.scanning = true;
		i->completes = false;
	}
}

static bool inventory_is_crowded(const struct inventory *i)
{
	return i->issued > i->entries + INVENTORY_SLACK;
}

static void inventory_end_scan(struct inventory *i)
{
	loop_timer_clear(&i->step);
	walk_release(&i->walk);
	attr_close(&i->receipts);
	i->receipts = -1;
	if (i->unlisted)
		i->found(i->data);
	i->again = i->unlisted = false;
}

static void inventory_scan(struct inventory *i)
{
	const struct rsync_config *config = i->setting->config;

	inventory_end_scan(i);
	/* A deployment may have deleted the receipts; the source restores them with the token. */
	i->receipts = receipts_open_existing(config->directory);
	if (i->receipts < 0) {
		(void)loop_timer_set(&i->step, INVENTORY_RETRY_MS);
		return;
	}
	receipts_set_position(i->receipts, &i->setting->lineage->at);
	/* With mode=snapshot the receipts also cover older snapshots, so they stay as long as possible. */
	i->expires = config->mode != CONFIG_SNAPSHOT || inventory_is_crowded(i);
	if (i->expires) {
		receipts_begin_round(i->receipts);
		i->issued = 0;
	}
	i->entries = 0;
	i->completes = i->replaced.scanning;
	walk_start(&i->walk, i->top, "", i->setting->filter);
	(void)loop_timer_set(&i->step, 0);
}

static void inventory_check(struct inventory *i, const struct entry *e)
{
	struct position stamp;

	i->entries++;
	/* Renaming a directory changes its ctime, but neither its modification time nor its files. */
	if (i->completes &&
	    (entry_is_directory(e) ? entry_time(e->st.stx_ctime) != entry_time(e->st.stx_mtime) :
				     inventory_is_backdated(e, e->st.stx_ctime.tv_sec)))
		inventory_add_replaced(i, e->path, e->st.stx_ctime.tv_sec);
	if (receipts_find(i->receipts, e, &stamp) && stamp.generation &&
	    lineage_contains(i->setting->lineage, &stamp)) {
		receipts_keep(i->receipts, e, &stamp, i->setting->lineage);
	} else if (entry_time(e->st.stx_ctime) <= i->announced &&
		   !(i->final && entry_has_writer(e))) {
		receipts_add(i->receipts, e);
		i->unlisted = true;
	}
}

static void inventory_step(void *data)
{
	const struct deadline slice = deadline_in(WALK_SLICE_MS);
	struct inventory *i = data;

	if (i->receipts < 0) {
		inventory_scan(i);
		return;
	}
	while (walk_next_replicated(&i->walk)) {
		inventory_check(i, &i->walk.entry);
		if (deadline_passed(&slice)) {
			(void)loop_timer_set(&i->step, 1);
			return;
		}
	}
	if (i->expires)
		receipts_end_round(i->receipts);
	if (i->completes) {
		i->replaced.scanning = false;
		i->unsaved = !replaced_save(&i->replaced, i->top);
	}
	if (i->again)
		inventory_scan(i);
	else
		inventory_end_scan(i);
}

void inventory_note_announced(struct inventory *i, const struct changes *changes)
{
	AUTO_CLOSE int receipts = receipts_open_existing(i->setting->config->directory);
	const bool scan = changes->full || receipts < 0;
	AUTO_ENTRY struct entry e = ENTRY_INIT;

	receipts_set_position(receipts, &i->setting->lineage->at);
	if (scan)
		i->announced = entry_now();
	for (size_t n = 0; !scan && n < changes->count; n++) {
		if (changes->items[n].kind == CHANGE_GONE ||
		    entry_open(i->top, changes->items[n].path, &e))
			continue;
		(i->final && entry_has_writer(&e) ? receipts_remove : receipts_add)(receipts, &e);
		i->issued++;
	}
	if (i->step.set)
		i->again = i->again || scan;
	else if (scan || inventory_is_crowded(i))
		inventory_scan(i);
}

void inventory_open(struct inventory *i, const struct setting *setting, void (*found)(void *data),
		    void *data)
{
	*i = (struct inventory){.setting = setting,
				.found = found,
				.data = data,
				.top = -1,
				.receipts = -1,
				.walk = WALK_INIT};
	loop_timer_init(&i->step, setting->loop, inventory_step, i);
}

void inventory_enter(struct inventory *i, int top, bool first)
{
	struct stat st;

	i->top = top;
	if (first)
		(void)replaced_load(&i->replaced, top);
	else
		i->replaced.everything = time(NULL);
	/* Switching a symbolic link to the directory, as a rollback does, replaces everything. */
	if (!lstat(i->setting->config->directory, &st) && S_ISLNK(st.st_mode) &&
	    st.st_ctime > i->replaced.everything)
		i->replaced.everything = st.st_ctime;
	i->unsaved = i->replaced.scanning = true;
	inventory_save(i);
}

void inventory_leave(struct inventory *i)
{
	inventory_end_scan(i);
	i->top = -1;
}

void inventory_close(struct inventory *i)
{
	inventory_leave(i);
	path_times_release(&i->directories);
	changes_clear(&i->replaced.paths);
}
