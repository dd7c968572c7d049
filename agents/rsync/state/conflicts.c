// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/conflicts.h"

#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "base/file.h"
#include "base/owned_dir.h"
#include "rsync/config.h"
#include "rsync/state/guard.h"
#include "rsync/state/own_directory.h"
#include "rsync/state/walk.h"

#define CONFLICTS_ATTEMPTS 1000 /* maximum versions of one path saved within one second */
/* minimum size counted per file, so that conflict_limit also bounds the number of inodes */
#define CONFLICTS_BLOCK 4096
#define CONFLICTS_PATTERN "[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]-[0-9]*-*[0-9]"

static int conflicts_open_existing(const struct rsync_config *config, int *ret_store,
				   struct fault *fault)
{
	int r;

	if (!config->conflict_dir)
		return own_directory_open(config->directory, GUARD_CONFLICTS, ret_store, fault);
	r = owned_dir_open(config->conflict_dir, ret_store);
	return r ? fault_set(fault, FAULT_GENERIC, r, "cannot open conflict_dir %s: %s",
			     config->conflict_dir, strerror(-r)) :
		   0;
}

int conflicts_open(const struct rsync_config *config, int *ret_store, struct fault *fault)
{
	if (config->conflict_dir)
		(void)file_directories(config->conflict_dir);
	return conflicts_open_existing(config, ret_store, fault);
}

static int conflicts_save_in(int store, const char *set, int top, const struct entry *e)
{
	AUTO_ENTRY struct entry saved = ENTRY_INIT;
	AUTO_CLOSE int dir = -1;
	int r = owned_dir_make(store, set, &dir);

	if (r)
		return r;
	r = entry_open_with_parents(dir, e->path, top, &saved);
	if (!r)
		return entry_same_inode(e, &saved) ? 0 : -EEXIST;
	if (r != -ENOENT)
		return r;
	r = linkat(e->parent, e->name, saved.parent, saved.name, 0) < 0 ? -errno : 0;
	if (r == -EXDEV || r == -EMLINK)
		r = entry_copy(e, &saved);
	return r ? r : 1;
}

int conflicts_save(int store, const struct conflicts_set *set, int top, const struct entry *e)
{
	char date[32], name[96];
	int r = -EEXIST;
	struct tm day;

	(void)strftime(date, sizeof(date), "%Y%m%d-%H%M%S", gmtime_r(&set->time, &day));
	for (int i = 0; (r == -EEXIST || r == -ENOTDIR) && i < CONFLICTS_ATTEMPTS; i++) {
		(void)snprintf(name, sizeof(name), "%s%s%.0d-%" PRIu64 "%s", date, i ? "." : "", i,
			       set->generation, set->replaced ? CONFLICTS_REPLACED : "");
		r = conflicts_save_in(store, name, top, e);
	}
	return r;
}

static bool conflicts_is_set(const char *name, bool replaced)
{
	return !fnmatch(replaced ? CONFLICTS_PATTERN CONFLICTS_REPLACED : CONFLICTS_PATTERN, name,
			0);
}

bool conflicts_next(struct walk *walk)
{
	while (walk_next_replicated(walk)) {
		if (!strchr(walk->entry.path, '/'))
			walk->descend = conflicts_is_set(walk->entry.name, false);
		else if (!entry_is_directory(&walk->entry))
			return true;
	}
	return false;
}

uint64_t conflicts_cost(const struct entry *e)
{
	const uint64_t bytes = e->st.stx_blocks * 512;

	return bytes > CONFLICTS_BLOCK ? bytes : CONFLICTS_BLOCK;
}

uint64_t conflicts_usage(int store)
{
	AUTO_WALK struct walk walk = WALK_INIT;
	uint64_t bytes = 0;

	for (walk_start(&walk, store, "", NULL); conflicts_next(&walk);)
		bytes += conflicts_cost(&walk.entry);
	return bytes;
}

void conflicts_find_newest(const struct rsync_config *config, bool replaced,
			   char path[CONFLICTS_PATH_MAX])
{
	AUTO_WALK struct walk walk = WALK_INIT;
	AUTO_CLOSE int store = -1;
	char newest[96] = "";

	*path = '\0';
	if (conflicts_open_existing(config, &store, NULL))
		return;
	for (walk_start(&walk, store, "", NULL); walk_next(&walk); walk.descend = false)
		if (conflicts_is_set(walk.entry.name, replaced) &&
		    strcmp(walk.entry.name, newest) > 0)
			(void)snprintf(newest, sizeof(newest), "%s", walk.entry.name);
	if (*newest)
		(void)snprintf(path, CONFLICTS_PATH_MAX, "%.380s/%s%s",
			       config->conflict_dir ? config->conflict_dir : config->directory,
			       config->conflict_dir ? "" :
						      CONFIG_OWN_DIRECTORY "/" GUARD_CONFLICTS "/",
			       newest);
}

int conflicts_discard_replaced(int store)
{
	AUTO_WALK struct walk walk = WALK_INIT;
	int r = 0;

	for (walk_start(&walk, store, "", NULL); !r && walk_next_replicated(&walk);
	     walk.descend = false)
		if (conflicts_is_set(walk.entry.name, true))
			r = owned_dir_remove(store, walk.entry.name);
	return r;
}
