// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/install.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "base/log.h"
#include "base/owned_dir.h"
#include "rsync/config.h"
#include "rsync/state/filter.h"
#include "rsync/state/history.h"
#include "rsync/state/receipts.h"
#include "rsync/state/setting.h"
#include "rsync/state/walk.h"
#include "rsync/target/directory_attributes.h"
#include "rsync/target/hooks.h"
#include "rsync/target/stage.h"

#define INSTALL_DISPLACED STAGE_TEMPORARY "/displaced"
#define INSTALL_LOGGED 20 /* conflicts that are logged by name in one pass */

/*
 * How full the conflict store may be for a file to be saved, in multiples of conflict_limit.
 * Overwriting gets more room than deleting, because a file that cannot be overwritten blocks its
 * replication.
 */
enum install_quota {
	INSTALL_UNLIMITED = 0,
	INSTALL_DELETION = 1, /* up to conflict_limit */
	INSTALL_OVERWRITE = 2,
};

int install_fail(struct install *in, const char *operation, const char *path, int error)
{
	const char *cause = strerror(-error);

	if (error == -EBUSY)
		cause = "a mount or an excluded path is in the way";
	if (error == -ENOBUFS)
		cause = "it has local changes and the conflict store is full";
	if (!in->error)
		in->error = fault_set(&in->fault, FAULT_GENERIC, error, "cannot %s %.100s: %s",
				      operation, path, cause);
	return error;
}

int install_open(struct install *in, const struct setting *setting, const char *directory,
		 const char *lane, uint64_t generation, struct fault *fault)
{
	int r;

	install_close(in);
	*in = (struct install){.setting = setting,
			       .top = -1,
			       .stage = -1,
			       .store = -1,
			       .receipts = receipts_open(directory),
			       .set = {.time = time(NULL), .generation = generation},
			       .usage = UINT64_MAX,
			       .fault = FAULT_INIT};
	r = owned_dir_open(directory, &in->top);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "cannot open %s: %s", directory,
				 strerror(-r));
	return stage_open(directory, lane, &in->stage, fault);
}

void install_close(struct install *in)
{
	const struct setting *setting = TAKE(in->setting);

	if (!setting)
		return;
	if (in->saved > INSTALL_LOGGED && setting->log)
		log_line(setting->log, LOG_WARNING,
			 "saved %zu more local files as conflicts; see quorate-rsync conflicts",
			 in->saved - INSTALL_LOGGED);
	if (in->store >= 0 && setting->history)
		history_find_conflicts(setting->history, setting->config);
	if (in->stage >= 0)
		(void)stage_clear(in->stage);
	attr_close(&in->top);
	attr_close(&in->stage);
	attr_close(&in->receipts);
	attr_close(&in->store);
}

static int install_open_store(struct install *in)
{
	const int r = in->store >= 0 ? 0 :
				       conflicts_open(in->setting->config, &in->store,
						      in->error ? NULL : &in->fault);

	if (!in->error)
		in->error = r;
	return r;
}

/* Returns 0, -ENOBUFS if the quota is used up, or another -errno. */
static int install_save(struct install *in, const struct entry *e, enum install_quota quota)
{
	const uint64_t limit = ((uint64_t)in->setting->config->conflict_limit << 20) * quota;
	int r = install_open_store(in);

	if (r)
		return r;
	if (in->usage == UINT64_MAX)
		in->usage = conflicts_usage(in->store);
	if (limit && !in->unlimited && in->usage >= limit)
		return -ENOBUFS;
	r = conflicts_save(in->store, &in->set, in->top, e);
	if (r <= 0)
		return r;
	in->usage += conflicts_cost(e);
	if (in->saved++ < INSTALL_LOGGED && in->setting->log)
		log_line(
			in->setting->log, LOG_WARNING,
			"saved %s as a conflict: the source does not have this version; see quorate-rsync conflicts",
			e->path);
	return 0;
}

/*
 * Ensures that the entry's content survives its removal. Saves it as a conflict, unless it has a
 * receipt or equals `successor`, the entry that replaces it (may be NULL).
 */
static int install_secure(struct install *in, const struct entry *e, const struct entry *successor,
			  enum install_quota quota)
{
	int r = 0;

	if ((!entry_is_file(e) && !entry_is_link(e)) || receipts_has(in->receipts, e))
		return 0;
	if (!successor || !entry_same_content(e, successor))
		r = install_save(in, e, quota);
	if (!r)
		receipts_add(in->receipts, e);
	return r;
}

int install_rescue(struct install *in, const struct entry *e)
{
	const int r = install_secure(in, e, NULL, INSTALL_UNLIMITED);

	return r ? install_fail(in, "save", e->path, r) : 0;
}

/*
 * Checks an entry again after it was moved out of the replicated directory, and saves it as a
 * conflict if a program has written to it or still can.
 */
static int install_retire(struct install *in, struct entry *e)
{
	/* Check for writers first: once the last one is gone, the size and time are final. */
	int r = entry_has_writer(e) ? install_save(in, e, INSTALL_UNLIMITED) : entry_stat(e);

	if (!r)
		r = install_secure(in, e, NULL, INSTALL_UNLIMITED);
	/* With mode=snapshot a file keeps its receipt, because older snapshots still contain it. */
	if (!r && (in->setting->config->mode != CONFIG_SNAPSHOT || entry_is_directory(e)))
		receipts_remove(in->receipts, e);
	return r;
}

static int install_changed(const struct install *in, const char *path)
{
	if (in->setting->hooks)
		hooks_note(in->setting->hooks, path);
	return 1;
}

/*
 * Saves the local files in a directory that a file replaces. Called before the directory is moved
 * away, and again afterwards with `displaced` set.
 */
static int install_check_below(struct install *in, const char *path, bool displaced)
{
	AUTO_WALK struct walk walk = WALK_INIT;
	int r = 0;

	walk_start(&walk, displaced ? in->stage : in->top, path, in->setting->filter);
	while (!r && walk_next(&walk)) {
		if (walk.mounted || walk.excluded)
			return -EBUSY;
		r = displaced ? install_retire(in, &walk.entry) :
				install_secure(in, &walk.entry, NULL, INSTALL_OVERWRITE);
		if (!r && displaced)
			in->deleted += (size_t)install_changed(in, walk.entry.path);
	}
	return r ? r : walk.error;
}

static int install_rename(const struct entry *from, const struct entry *to, unsigned flags)
{
	return renameat2(from->parent, from->name, to->parent, to->name, flags) < 0 ? -errno : 0;
}

/* Moves an entry to a free name. Returns -EEXIST if a program has taken the name meanwhile. */
static int install_move(const struct entry *from, const struct entry *to)
{
	const int r = install_rename(from, to, RENAME_NOREPLACE);

	return r == -EINVAL ? install_rename(from, to, 0) : r;
}

static int install_exchange(const struct install *in, const struct entry *staged,
			    const struct entry *live)
{
	const struct entry spare = {.parent = in->stage, .name = INSTALL_DISPLACED};
	int r = install_rename(staged, live, RENAME_EXCHANGE);

	if (r != -EINVAL)
		return r;
	/*
	 * Without RENAME_EXCHANGE (NFS, older ZFS), the name is briefly missing, but only if the
	 * old or the new entry is a directory.
	 */
	if (entry_is_directory(staged) || entry_is_directory(live))
		r = install_rename(live, &spare, 0);
	else
		r = linkat(live->parent, live->name, spare.parent, spare.name, 0) < 0 ? -errno : 0;
	if (!r)
		r = install_rename(staged, live, 0);
	return r ? r : install_rename(&spare, staged, 0);
}

static int install_replace(struct install *in, struct entry *staged, const struct entry *live)
{
	int r = entry_is_directory(live) ? install_check_below(in, live->path, false) :
					   install_secure(in, live, staged, INSTALL_OVERWRITE);

	if (!r)
		r = install_exchange(in, staged, live);
	if (r)
		return r;
	r = entry_stat(staged); /* after the exchange, `staged` is the old entry */
	if (!r && entry_is_directory(staged))
		r = install_check_below(in, staged->path, true);
	if (!r)
		r = install_retire(in, staged);
	if (r)
		(void)install_exchange(in, staged, live);
	else
		(void)owned_dir_remove(staged->parent, staged->name);
	return r;
}

/* Like entry_open(), but also returns -EBUSY for an excluded entry. */
static int install_lookup(const struct install *in, const char *path, struct entry *live)
{
	const int r = entry_open(in->top, path, live);

	return !r && filter_hides(in->setting->filter, path, entry_is_directory(live)) ? -EBUSY : r;
}

int install_entry(struct install *in, const char *path)
{
	AUTO_ENTRY struct entry staged = ENTRY_INIT, live = ENTRY_INIT;
	int r = entry_open(in->stage, path, &staged);
	struct entry arriving;

	if (r)
		return install_fail(in, "install", path, r);
	r = install_lookup(in, path, &live);
	if (r == -EXDEV && live.parent < 0)
		return 0;
	if (!r && entry_same_inode(&staged, &live))
		return 0;
	arriving = staged;
	receipts_add(in->receipts, &arriving);
	if (!r)
		r = install_replace(in, &staged, &live);
	else if (r == -ENOENT && live.parent >= 0)
		r = install_move(&staged, &live);
	if (!r)
		return install_changed(in, path);
	receipts_remove(in->receipts, &arriving);
	return install_fail(in, "install", path, r == -EXDEV ? -EBUSY : r);
}

static int install_create_directory(struct install *in, const char *path)
{
	AUTO_ENTRY struct entry live = ENTRY_INIT;
	int r = install_lookup(in, path, &live);
	const bool missing = r == -ENOENT && live.parent >= 0;

	if (missing)
		r = mkdirat(live.parent, live.name, 0700) < 0 ? -errno : entry_stat(&live);
	if (r || !entry_is_directory(&live))
		return r ? r : -ENOTDIR;
	receipts_add(in->receipts, &live);
	if (missing && in->in_service)
		receipts_mark_added(in->receipts, path);
	return missing;
}

int install_directory(struct install *in, const char *path)
{
	const int created = *path ? install_create_directory(in, path) : 0;
	AUTO_CLOSE int staged = -1, live = -1;
	int r = created < 0 ? created : entry_open_directory(in->stage, path, &staged);

	if (!r)
		r = entry_open_directory(in->top, path, &live);
	if (!r)
		r = directory_attributes_copy(in->setting->config, staged, live);
	if (r < 0)
		return r == -EXDEV ? 0 :
				     install_fail(in, "update directory", *path ? path : ".", r);
	return *path && (r || created) ? install_changed(in, path) : r;
}

void install_keep_seed(struct install *in, const struct stage_seed *seed,
		       const struct entry *staged, bool updated)
{
	/*
	 * Detects a modification time that rsync has set. A local write would have set the
	 * modification time and the ctime to the same value.
	 */
	const bool retimed = updated && seed->size == staged->st.stx_size &&
			     entry_time(staged->st.stx_mtime) != entry_time(staged->st.stx_ctime);

	if (seed->received ? retimed : stage_is_intact(seed, staged) && !entry_has_writer(staged))
		receipts_add(in->receipts, staged);
	if (updated)
		(void)install_changed(in, staged->path);
}

void install_distrust(struct install *in, const struct entry *staged, const struct entry *live)
{
	if (staged->st.stx_size == live->st.stx_size &&
	    entry_time(staged->st.stx_mtime) == entry_time(live->st.stx_mtime))
		receipts_remove(in->receipts, live);
}

void install_begin_replacement(struct install *in)
{
	const int r = install_open_store(in) ? 0 : conflicts_discard_replaced(in->store);

	if (r)
		(void)install_fail(in, "delete", "the content of an earlier deployment", r);
	in->keep_replaced = true;
}

static int install_keep_replaced(struct install *in, const struct entry *live)
{
	struct conflicts_set set = in->set;
	int r = install_open_store(in);

	set.replaced = true;
	if (!r)
		r = conflicts_save(in->store, &set, in->top, live);
	return r < 0 ? r : 0;
}

static int install_remove_file(struct install *in, const struct entry *live)
{
	struct entry displaced = {
		.parent = in->stage, .name = INSTALL_DISPLACED, .path = live->path};
	int r = in->keep_replaced && receipts_has(in->receipts, live) ?
			install_keep_replaced(in, live) :
			install_secure(in, live, NULL, INSTALL_DELETION);

	if (!r)
		r = install_move(live, &displaced);
	if (r)
		return r;
	r = entry_stat(&displaced);
	if (!r)
		r = install_retire(in, &displaced);
	if (!r && unlinkat(displaced.parent, displaced.name, 0) < 0)
		r = -errno;
	if (r)
		(void)install_move(&displaced, live);
	return r;
}

int install_remove(struct install *in, const char *path)
{
	AUTO_ENTRY struct entry live = ENTRY_INIT;
	int r = install_lookup(in, path, &live);

	if (r == -ENOENT || r == -ENOTDIR || r == -EXDEV || r == -EBUSY)
		return 0;
	if (!r && entry_is_directory(&live)) {
		receipts_remove(in->receipts, &live);
		r = unlinkat(live.parent, live.name, AT_REMOVEDIR) < 0 ? -errno : 0;
	} else if (!r) {
		r = install_remove_file(in, &live);
	}
	in->left += r == -ENOBUFS;
	if (r == -ENOBUFS || r == -ENOTEMPTY || (r == -ENOENT && entry_stat(&live) == -ENOENT))
		return 0;
	if (r)
		return install_fail(in, "delete", path, r);
	in->deleted++;
	return install_changed(in, path);
}
