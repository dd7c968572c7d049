// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/cutover.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "rsync/state/history.h"
#include "rsync/state/setting.h"
#include "rsync/target/big_files.h"
#include "rsync/target/deletions.h"
#include "rsync/target/install.h"
#include "rsync/target/pass_order.h"
#include "rsync/target/transfer.h"

/*
 * Entries are installed in these rounds, so that a symbolic link is installed after the links that
 * it points to or through.
 */
enum cutover_round {
	CUTOVER_DIRECTORIES, /* directories that replace a file or a link */
	CUTOVER_NEW_LINKS,
	CUTOVER_REST,
	CUTOVER_ROUNDS,
};

/* Marks the path and its parents as incomplete, unless some version of it exists here. */
static void cutover_expect(const char *path, void *data)
{
	struct cutover *c = data;
	AUTO_ENTRY struct entry live = ENTRY_INIT;
	AUTO_FREE char *part = strdup(path);

	if (!part || !entry_open(c->transfer->install->top, path, &live))
		return;
	for (char *end = strchr(part, '\0'); end; end = strrchr(part, '/')) {
		*end = '\0';
		changes_add(&c->incomplete, CHANGE_FILE, part);
	}
}

static void cutover_expect_all(struct cutover *c, const struct changes *changes)
{
	for (size_t i = 0; i < changes->count; i++)
		if (changes->items[i].kind != CHANGE_GONE)
			cutover_expect(changes->items[i].path, c);
}

/*
 * Resolves a symbolic link as if it were already installed. If its destination does not exist, the
 * path is cut after the first missing component. Returns that path relative to the top, which the
 * caller frees, or NULL if it is outside the replicated directory.
 */
static char *cutover_destination(const struct cutover *c, const struct entry *link,
				 bool *ret_dangling)
{
	AUTO_BUF struct buf path = BUF_INIT, resolved = BUF_INIT;
	char text[PATH_MAX + 1] = "";
	AUTO_FREE char *real = NULL;
	const char *missing = NULL;

	if (!c->top || !entry_is_link(link) ||
	    readlinkat(link->parent, link->name, text, PATH_MAX) < 0)
		return NULL;
	if (*text != '/')
		buf_addf(&path, "%s/%.*s", c->top, (int)(link->name - link->path), link->path);
	buf_adds(&path, text);
	while (!(real = realpath(path.data, NULL))) {
		char *slash = strrchr(path.data, '/');

		if (!slash)
			return NULL;
		*slash = '\0';
		missing = slash + 1;
	}
	*ret_dangling = missing != NULL;
	buf_addf(&resolved, "%s%s%s", real, missing ? "/" : "", missing ? missing : "");
	if (!entry_is_within(resolved.data, c->top) || resolved.length == strlen(c->top))
		return NULL;
	return strdup(resolved.data + strlen(c->top) + 1);
}

/*
 * Defers deletions in the directory to which the currently installed entry points, if that entry is
 * a symbolic link.
 */
static void cutover_keep_destination(struct cutover *c, const struct entry *live)
{
	bool dangling = false;
	AUTO_FREE char *destination = cutover_destination(c, live, &dangling);

	if (destination)
		changes_add(&c->in_use, CHANGE_DIRECTORY, destination);
}

/*
 * Defers deletions in the current destinations of newly announced links. A full comparison may have
 * seen a link before the source switched it, and the old destination after the source deleted it.
 */
static void cutover_await_links(struct cutover *c, const struct changes *announced)
{
	for (size_t i = 0; i < announced->count; i++) {
		AUTO_ENTRY struct entry live = ENTRY_INIT;

		if (!entry_open(c->transfer->install->top, announced->items[i].path, &live))
			cutover_keep_destination(c, &live);
	}
}

void cutover_start(struct cutover *c, const char *directory, struct transfer *t,
		   const struct deletions *deletions)
{
	const struct changes empty = CHANGES_INIT(CHANGES_UNLIMITED);
	const struct pass_order *order = t->order;
	struct big_files_facts large;

	*c = (struct cutover){.transfer = t,
			      .deletions = deletions,
			      .deferred = empty,
			      .incomplete = empty,
			      .in_use = empty,
			      .done = empty};
	changes_add_all(&c->deferred, &t->retry);
	if (!t->switches.count && !deletions->entries.count)
		return;
	c->top = realpath(directory, NULL);
	if (order->later) /* needs no patience: the next pass contains those links */
		cutover_await_links(c, order->later);
	if (order->patient && order->later)
		cutover_expect_all(c, order->later);
	cutover_expect_all(c, &t->retry);
	c->unsettled = order->patient && !deletions->replaced &&
		       (t->outdated || c->incomplete.count ||
			(order->later && (order->later->full || *order->later_full)));
	cutover_expect_all(c, &t->skipped);
	big_files_each_owed(order->big_files, cutover_expect, c);
	big_files_describe(order->big_files, &large);
	/* Do not defer deletions for a failing transfer: it may need the space that they free. */
	c->large_pending = (large.owed || t->skipped.count) && !large.failing;
}

void cutover_release(struct cutover *c)
{
	free(TAKE(c->top));
	changes_release(&c->deferred);
	changes_release(&c->incomplete);
	changes_release(&c->in_use);
	changes_release(&c->done);
}

static bool cutover_must_wait(const struct cutover *c, const struct entry *staged,
			      const struct entry *live)
{
	const struct pass_order *order = c->transfer->order;
	bool dangling = false;
	AUTO_FREE char *destination = cutover_destination(c, staged, &dangling);

	if (entry_is_directory(live) && c->unsettled)
		return true;
	if (!destination)
		return false;
	/*
	 * A full comparison may see the link to a newly deployed directory although it has listed
	 * only part of that directory.
	 */
	return changes_find(&c->incomplete, destination) ||
	       (order->patient && live->st.stx_mode && (dangling || order->full || c->unsettled));
}

static void cutover_defer_switch(struct cutover *c, const struct entry *live)
{
	changes_add(&c->deferred, CHANGE_FILE, live->path);
	cutover_expect(live->path, c);
	cutover_keep_destination(c, live);
}

static void cutover_switch(struct cutover *c, const struct change *change, enum cutover_round round)
{
	struct transfer *t = c->transfer;
	AUTO_ENTRY struct entry staged = ENTRY_INIT, live = ENTRY_INIT;
	bool exists;

	if (changes_find(&c->done, change->path) ||
	    (round == CUTOVER_DIRECTORIES && change->kind != CHANGE_DIRECTORY))
		return;
	exists = entry_open(t->install->top, change->path, &live) != -ENOENT;
	if (round == CUTOVER_NEW_LINKS && exists)
		return;
	changes_add(&c->done, change->kind, change->path);
	if (entry_is_directory(&live) && deletions_holds(c->deletions, change->path))
		return;
	if (!entry_open(t->install->stage, change->path, &staged) &&
	    cutover_must_wait(c, &staged, &live)) {
		cutover_defer_switch(c, &live);
	} else if (install_entry(t->install, change->path) > 0) {
		t->brought++;
		if (!exists && !t->order->full)
			history_note_arrival(t->install->setting->history, change->path);
	}
}

static bool cutover_is_large(const struct cutover *c, const char *path)
{
	AUTO_ENTRY struct entry live = ENTRY_INIT;

	return !entry_open(c->transfer->install->top, path, &live) && entry_is_file(&live) &&
	       live.st.stx_size > big_files_limit(c->transfer->order->big_files);
}

static void cutover_remove(struct cutover *c, const char *path)
{
	struct install *in = c->transfer->install;
	struct history *history = in->setting->history;
	const struct change *root = changes_find_above(c->deletions->roots, path);

	if (!root)
		return;
	if (root->kind == CHANGE_GONE) {
		if (c->unsettled || changes_find_above(&c->in_use, path) ||
		    (c->large_pending && !changes_find(&c->transfer->skipped, root->path) &&
		     cutover_is_large(c, path)))
			changes_add(&c->deferred, CHANGE_GONE, root->path);
		else if (install_remove(in, path) > 0)
			history_drop_arrival(history, path);
	}
	if (changes_find(&c->deferred, root->path))
		history_approve(history, path);
}

bool cutover_step(struct cutover *c)
{
	const struct changes *switches = &c->transfer->switches;
	const struct deletions *d = c->deletions;

	if (switches->count && c->switched < CUTOVER_ROUNDS * switches->count) {
		cutover_switch(c, &switches->items[c->switched % switches->count],
			       (enum cutover_round)(c->switched / switches->count));
		c->switched++;
	} else if (c->removed < d->entries.count) {
		const size_t i = d->entries.count - ++c->removed;

		if (d->classes.data[i] != DELETION_HELD)
			cutover_remove(c, d->entries.items[i].path);
	} else {
		return false;
	}
	return true;
}
