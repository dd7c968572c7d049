// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/cutover.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "rsync/config.h"
#include "rsync/state/history.h"
#include "rsync/state/setting.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/large_files.h"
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

static void cutover_add_parents(struct changes *set, const char *path)
{
	AUTO_FREE char *part = strdup(path);

	for (char *end = part ? strrchr(part, '/') : NULL; end; end = strrchr(part, '/')) {
		*end = '\0';
		if (!changes_find(set, part))
			changes_add(set, CHANGE_DIRECTORY, part);
	}
}

/* Marks the path and its parents as incomplete, unless some version of it exists here. */
static void cutover_expect(struct cutover *c, const char *path)
{
	AUTO_ENTRY struct entry live = ENTRY_INIT;

	if (!entry_open(c->transfer->install->top, path, &live))
		return;
	changes_add(&c->incomplete, CHANGE_FILE, path);
	cutover_add_parents(&c->incomplete, path);
}

static void cutover_expect_all(struct cutover *c, const struct changes *changes)
{
	for (size_t i = 0; i < changes->count; i++)
		if (changes->items[i].kind != CHANGE_GONE)
			cutover_expect(c, changes->items[i].path);
}

/*
 * Resolves a symbolic link as if it were already installed. If its destination does not exist, the
 * path is cut after the first missing component. Returns that path relative to the top, which the
 * caller frees, or NULL if it is outside the replicated directory.
 */
static char *cutover_destination(const struct cutover *c, const struct entry *link,
				 bool *ret_dangling)
{
	const char *directory = c->transfer->install->setting->config->directory;
	AUTO_BUF struct buf path = BUF_INIT, resolved = BUF_INIT;
	char text[PATH_MAX + 1] = "";
	AUTO_FREE char *real = NULL;
	const char *missing = NULL;

	if (!c->top || !entry_is_link(link) ||
	    readlinkat(link->parent, link->name, text, PATH_MAX) < 0)
		return NULL;
	if (*text != '/')
		buf_addf(&path, "%s/%.*s%s", c->top, (int)(strlen(link->path) - strlen(link->name)),
			 link->path, text);
	else if (entry_is_within(text,
				 directory)) /* `top` may be a snapshot that is not current yet */
		buf_addf(&path, "%s%s", c->top, text + strlen(directory));
	else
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
 * Returns the path that must remain for an installed link to keep working: its destination, or the deleted
 * directory that contains it (releases/1 for a link to releases/1/public). The caller frees it.
 * Returns NULL if the entry is not a working link into the replicated directory.
 */
static char *cutover_needed_by(const struct cutover *c, const struct entry *live)
{
	bool dangling = false;
	AUTO_FREE char *destination = cutover_destination(c, live, &dangling);
	const struct change *root;

	if (!destination || dangling)
		return NULL;
	root = changes_find_above(c->deletions->roots, destination);
	return root ? strdup(root->path) : TAKE(destination);
}

/* Defers the deletions that would break the installed entry, if it is a symbolic link. */
static void cutover_keep_destination(struct cutover *c, const struct entry *live)
{
	AUTO_FREE char *needed = cutover_needed_by(c, live);

	if (needed)
		changes_add(&c->in_use, CHANGE_DIRECTORY, needed);
}

/* Defers deletions in the current destinations of links that were announced during the pass. */
static void cutover_await_links(struct cutover *c, const struct changes *announced)
{
	for (size_t i = 0; i < announced->count; i++) {
		AUTO_ENTRY struct entry live = ENTRY_INIT;

		if (!entry_open(c->transfer->install->top, announced->items[i].path, &live))
			cutover_keep_destination(c, &live);
	}
}

static bool cutover_lists_deletion(const struct changes *announced, const char *path)
{
	const struct change *change = changes_find(announced, path);

	return change && change->kind == CHANGE_GONE;
}

/*
 * Collects the deletions that were neither announced nor deferred before. It collects none if a later
 * pass would apply them differently: without the administrator's permission, or without knowing that
 * a deployment has replaced the content.
 */
static void cutover_find_unannounced(struct cutover *c)
{
	const struct transfer *t = c->transfer;
	const struct changes *roots = c->deletions->roots;

	if (!t->order->later || t->order->let_through || c->deletions->replaced)
		return;
	for (size_t i = 0; i < roots->count; i++) {
		const char *path = roots->items[i].path;

		if (roots->items[i].kind != CHANGE_GONE ||
		    cutover_lists_deletion(t->order->paths, path) ||
		    cutover_lists_deletion(t->order->later, path) ||
		    changes_find(&t->install->setting->history->approved, path) ||
		    !changes_find(&c->deletions->entries, path))
			continue;
		changes_add(&c->unannounced, CHANGE_GONE, path);
		cutover_add_parents(&c->unannounced, path);
	}
	c->searching = t->order->full && c->unannounced.count;
	if (c->searching)
		walk_start(&c->links, t->install->top, "", t->install->setting->filter);
}

void cutover_start(struct cutover *c, const char *directory, struct transfer *t,
		   const struct deletions *deletions, long long started)
{
	const struct pass_order *order = t->order;
	struct large_files_facts large;
	const char *path;

	*c = (struct cutover){
		.transfer = t, .deletions = deletions, .links = WALK_INIT, .started = started};
	cutover_find_unannounced(c);
	changes_clear(&t->install->setting->history->approved);
	changes_add_all(&c->deferred, &t->retry);
	if (!t->switches.count && !deletions->entries.count)
		return;
	c->top = trusted_path_resolve(directory);
	if (order->later) /* needs no patience: the next pass contains those links */
		cutover_await_links(c, order->later);
	if (order->patient && order->later)
		cutover_expect_all(c, order->later);
	cutover_expect_all(c, &t->retry);
	c->unsettled = order->patient && !deletions->replaced &&
		       (t->outdated || c->incomplete.count ||
			(order->later && (order->later->full || *order->later_full)));
	cutover_expect_all(c, &t->skipped);
	cutover_expect_all(c, &t->blocked);
	if (order->blocked)
		cutover_expect_all(c, order->blocked);
	for (size_t i = 0; (path = large_files_next_owed(order->large_files, &i));)
		cutover_expect(c, path);
	large_files_describe(order->large_files, &large);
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
	changes_release(&c->unannounced);
	changes_release(&c->linked);
	walk_release(&c->links);
}

/* Starts a link's grace period, unless an earlier pass has started it and deferred the link. */
static void cutover_start_grace(const struct cutover *c, const char *link)
{
	const struct changes *paths = c->transfer->order->paths;
	struct history *history = c->transfer->install->setting->history;

	if (!path_times_get(&history->links, link) || !(paths->full || changes_find(paths, link)))
		path_times_set(&history->links, link, deadline_now(),
			       deadline_now() - HISTORY_REPLACED_S * 1000000000LL);
}

/*
 * Returns whether a working link keeps its old destination for now. A patient batch needs no grace
 * period for an announced link, because the source announces a release before the link to it.
 */
static bool cutover_in_grace(const struct cutover *c, const struct entry *live,
			     const char *destination)
{
	const struct pass_order *order = c->transfer->order;
	bool dangling = false;
	AUTO_FREE char *current = cutover_destination(c, live, &dangling);
	long long noted;

	if (!order->later || !current || dangling || !strcmp(current, destination))
		return false;
	if (order->full || !order->patient)
		cutover_start_grace(c, live->path);
	noted = path_times_get(&c->transfer->install->setting->history->links, live->path);
	return noted && c->started < noted + CUTOVER_GRACE_MS * 1000000LL;
}

static bool cutover_must_wait(struct cutover *c, const struct entry *staged,
			      const struct entry *live)
{
	const struct pass_order *order = c->transfer->order;
	bool dangling = false;
	AUTO_FREE char *destination = cutover_destination(c, staged, &dangling);

	if (entry_is_directory(live) && c->unsettled)
		return true;
	if (!destination)
		return false;
	if (cutover_in_grace(c, live, destination)) {
		c->in_grace = true;
		return true;
	}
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
	cutover_expect(c, live->path);
	cutover_keep_destination(c, live);
}

static void cutover_switch(struct cutover *c, const struct change *change, enum cutover_round round)
{
	struct transfer *t = c->transfer;
	AUTO_ENTRY struct entry staged = ENTRY_INIT, live = ENTRY_INIT;
	bool exists;
	int r;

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
	} else if ((r = install_entry(t->install, change->path)) < 0) {
		changes_add(&t->blocked, change->kind, change->path);
		cutover_expect(c, change->path);
		cutover_keep_destination(c, &live);
	} else if (r) {
		t->brought++;
		path_times_drop(&t->install->setting->history->links, change->path);
		if (!exists && !t->order->full)
			history_note_arrival(t->install->setting->history, change->path);
	}
}

/* Defers a link whose destination this pass found deleted, so that the next pass reads it again. */
static void cutover_check_link(struct cutover *c, const struct entry *live)
{
	AUTO_FREE char *needed = NULL;

	if (!entry_is_link(live) || changes_find_above(c->deletions->roots, live->path))
		return;
	needed = cutover_needed_by(c, live);
	if (!needed || !changes_find(&c->unannounced, needed))
		return;
	cutover_start_grace(c, live->path);
	changes_add(&c->linked, CHANGE_DIRECTORY, needed);
	changes_add(&c->deferred, CHANGE_FILE, live->path);
}

/*
 * Returns whether the deletion is unannounced and a link may point to it. A batch assumes such a link,
 * because searching the whole directory would cost too much.
 */
static bool cutover_may_break_link(const struct cutover *c, const char *root)
{
	const struct change *unannounced = changes_find(&c->unannounced, root);

	return unannounced && unannounced->kind == CHANGE_GONE &&
	       (!c->transfer->order->full || changes_find_above(&c->linked, root));
}

static bool cutover_is_large(const struct cutover *c, const char *path)
{
	AUTO_ENTRY struct entry live = ENTRY_INIT;

	return !entry_open(c->transfer->install->top, path, &live) && entry_is_file(&live) &&
	       live.st.stx_size > large_files_limit(c->transfer->order->large_files);
}

static void cutover_remove(struct cutover *c, const char *path)
{
	struct install *in = c->transfer->install;
	struct history *history = in->setting->history;
	const struct change *root = changes_find_above(c->deletions->roots, path);
	int r;

	if (!root)
		return;
	if (root->kind == CHANGE_GONE) {
		if (c->unsettled || changes_find_above(&c->in_use, path) ||
		    cutover_may_break_link(c, root->path) ||
		    (c->large_pending && !changes_find(&c->transfer->skipped, root->path) &&
		     cutover_is_large(c, path)))
			changes_add(&c->deferred, CHANGE_GONE, root->path);
		else if ((r = install_remove(in, path, changes_find(&c->transfer->moved, path))) >
			 0)
			path_times_drop(&history->arrivals, path);
		else if (r)
			changes_add(&c->transfer->blocked, CHANGE_GONE, root->path);
	}
	if (changes_find(&c->deferred, root->path))
		changes_add(&history->approved, CHANGE_GONE, path);
}

bool cutover_step(struct cutover *c)
{
	const struct changes *switches = &c->transfer->switches;
	const struct deletions *d = c->deletions;

	if (switches->count && c->switched < CUTOVER_ROUNDS * switches->count) {
		cutover_switch(c, &switches->items[c->switched % switches->count],
			       (enum cutover_round)(c->switched / switches->count));
		c->switched++;
	} else if (c->searching) {
		c->searching = walk_next_replicated(&c->links);
		if (c->searching)
			cutover_check_link(c, &c->links.entry);
	} else if (c->removed < d->entries.count) {
		const size_t i = d->entries.count - ++c->removed;

		if (d->classes.data[i] != DELETION_HELD)
			cutover_remove(c, d->entries.items[i].path);
	} else {
		return false;
	}
	return true;
}
