// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/snapshot_rescue.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <fcntl.h>

#include "base/owned_dir.h"
#include "rsync/config.h"
#include "rsync/state/filter.h"
#include "rsync/state/receipts.h"
#include "rsync/state/setting.h"
#include "rsync/target/install.h"

void snapshot_rescue_release(struct snapshot_rescue *s)
{
	walk_release(&s->walk);
	attr_close(&s->top);
	s->top = -1;
}

/*
 * Returns the value for created_since. The modification time of a snapshot's .quorate records when
 * the snapshot was first searched. If this node may have been the source since then, applications
 * have legitimately written to inodes that the snapshot shares. In that case only files that were
 * created later count as local.
 */
static int64_t snapshot_rescue_cutoff(const struct snapshot_rescue *s, const char *snapshot)
{
	AUTO_ENTRY struct entry own = ENTRY_INIT;

	if (!s->pruning) {
		(void)utimensat(s->top, CONFIG_OWN_DIRECTORY, NULL, AT_SYMLINK_NOFOLLOW);
		return 0;
	}
	if (strtoull(strrchr(snapshot, '/') + 1, NULL, 10) == s->install->set.generation ||
	    entry_open(s->top, CONFIG_OWN_DIRECTORY, &own) || !(own.st.stx_mask & STATX_BTIME))
		return 0;
	return entry_time(own.st.stx_mtime);
}

void snapshot_rescue_start(struct snapshot_rescue *s, struct install *in, const char *snapshot,
			   bool pruning)
{
	AUTO_ENTRY struct entry receipts = ENTRY_INIT;
	int r;

	snapshot_rescue_release(s);
	s->install = in;
	s->pruning = pruning;
	r = owned_dir_open(snapshot, &s->top);
	if (r)
		(void)install_fail(in, "open snapshot", snapshot, r);
	/*
	 * Skip snapshots made by a Quorate release without receipts: every old file version in them
	 * would look like a local change.
	 */
	else if (entry_open(s->top, CONFIG_OWN_DIRECTORY "/" RECEIPTS_FILE, &receipts) != -ENOENT)
		walk_start(&s->walk, s->top, "", NULL);
	s->created_since = r ? 0 : snapshot_rescue_cutoff(s, snapshot);
}

/*
 * An excluded file that was created in the old snapshot after it had been copied is linked into the
 * current snapshot.
 */
static void snapshot_rescue_excluded(const struct snapshot_rescue *s, const struct entry *old)
{
	AUTO_ENTRY struct entry current = ENTRY_INIT;

	if (s->pruning || old->st.stx_nlink > 1)
		return;
	if (entry_open_with_parents(s->install->top, old->path, s->top, &current) != -ENOENT ||
	    linkat(old->parent, old->name, current.parent, current.name, 0) < 0)
		(void)install_rescue(s->install, old);
}

static void snapshot_rescue_file(const struct snapshot_rescue *s, const struct entry *old)
{
	AUTO_ENTRY struct entry current = ENTRY_INIT;
	struct install *in = s->install;

	if (filter_hides(in->setting->filter, old->path, false)) {
		snapshot_rescue_excluded(s, old);
		return;
	}
	if (entry_time(old->st.stx_btime) >= s->created_since && !receipts_has(in->receipts, old) &&
	    (entry_open(in->top, old->path, &current) || !entry_same_inode(old, &current)))
		(void)install_rescue(in, old);
	/*
	 * Delete the file before its receipt. Otherwise, a pruning that is interrupted and repeated
	 * would find the file without a receipt and save it as a conflict.
	 */
	if (s->pruning && old->st.stx_nlink == 1 && !in->error &&
	    !unlinkat(old->parent, old->name, 0))
		receipts_remove(in->receipts, old);
}

bool snapshot_rescue_step(struct snapshot_rescue *s)
{
	const struct entry *old = &s->walk.entry;

	if (!walk_next(&s->walk)) {
		if (s->walk.error)
			(void)install_fail(s->install, "read", "an old snapshot", s->walk.error);
		snapshot_rescue_release(s);
		return false;
	}
	if (s->walk.mounted)
		(void)install_fail(s->install, "prune an old snapshot that contains", old->path,
				   -EBUSY);
	else if (!strcmp(old->path, CONFIG_OWN_DIRECTORY))
		s->walk.descend = false;
	else if (!entry_is_directory(old))
		snapshot_rescue_file(s, old);
	return true;
}
