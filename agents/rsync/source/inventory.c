// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/source/inventory.h"

#include "base/deadline.h"
#include "rsync/config.h"
#include "rsync/state/changes.h"
#include "rsync/state/receipts.h"
#include "rsync/state/setting.h"
#include "rsync/state/trusted_path.h"

#define INVENTORY_SLACK 50000 /* obsolete receipts that never justify a scan */
#define INVENTORY_RETRY_MS 1000

static bool inventory_is_crowded(const struct inventory *i)
{
	return i->issued > i->entries + INVENTORY_SLACK;
}

static void inventory_scan(struct inventory *i)
{
	const struct rsync_config *config = i->setting->config;

	inventory_stop(i);
	/* A deployment may have deleted the receipts; the source restores them with the token. */
	i->receipts = receipts_open_existing(config->directory);
	if (i->receipts < 0 || trusted_path_open(config->directory, &i->top, NULL)) {
		(void)loop_timer_set(&i->step, INVENTORY_RETRY_MS);
		return;
	}
	receipts_set_position(i->receipts, &i->lineage->at);
	/* With mode=snapshot the receipts also cover older snapshots, so they stay as long as possible. */
	i->expires = config->mode != CONFIG_SNAPSHOT || inventory_is_crowded(i);
	if (i->expires) {
		receipts_begin_round(i->receipts);
		i->issued = 0;
	}
	i->entries = 0;
	walk_start(&i->walk, i->top, "", i->setting->filter);
	(void)loop_timer_set(&i->step, 0);
}

static void inventory_check(struct inventory *i, const struct entry *e)
{
	struct position stamp;

	i->entries++;
	if (receipts_find(i->receipts, e, &stamp) && stamp.generation &&
	    lineage_contains(i->lineage, &stamp)) {
		receipts_keep(i->receipts, e, &stamp, i->lineage);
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

	if (i->top < 0) {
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
	if (i->unlisted)
		i->found(i->data);
	i->unlisted = false;
	if (i->again)
		inventory_scan(i);
	else
		inventory_stop(i);
}

void inventory_open(struct inventory *i)
{
	i->walk = WALK_INIT;
	i->top = i->receipts = -1;
	loop_timer_init(&i->step, i->setting->loop, inventory_step, i);
}

void inventory_stop(struct inventory *i)
{
	loop_timer_clear(&i->step);
	walk_release(&i->walk);
	attr_close(&i->top);
	attr_close(&i->receipts);
	i->top = i->receipts = -1;
	i->again = false;
}

void inventory_note(struct inventory *i, const struct changes *changes, bool final)
{
	const char *directory = i->setting->config->directory;
	AUTO_CLOSE int top = -1, receipts = receipts_open_existing(directory);
	const bool scan = changes->full || receipts < 0 || trusted_path_open(directory, &top, NULL);
	AUTO_ENTRY struct entry e = ENTRY_INIT;

	i->final = final;
	receipts_set_position(receipts, &i->lineage->at);
	if (scan)
		i->announced = entry_now();
	for (size_t n = 0; !scan && n < changes->count; n++) {
		if (changes->items[n].kind == CHANGE_GONE ||
		    entry_open(top, changes->items[n].path, &e))
			continue;
		(final && entry_has_writer(&e) ? receipts_remove : receipts_add)(receipts, &e);
		i->issued++;
	}
	if (i->step.set)
		i->again = i->again || scan;
	else if (scan || inventory_is_crowded(i))
		inventory_scan(i);
}
