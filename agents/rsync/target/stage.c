// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/stage.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>

#include "base/num.h"
#include "base/owned_dir.h"
#include "rsync/state/own_directory.h"
#include "rsync/state/receipts.h"
#include "rsync/state/walk.h"

/* An empty directory that holds the space for STAGE_TEMPORARY, so that a full disk can be cleaned. */
#define STAGE_SPARE "../spare"
#define STAGE_LEFTOVERS "leftovers"

int stage_clear(int stage)
{
	AUTO_WALK struct walk walk = WALK_INIT;
	int r = 0;

	for (walk_start(&walk, stage, "", NULL); !r && walk_next(&walk); walk.descend = false)
		r = owned_dir_remove(stage, walk.entry.name);
	(void)mkdirat(stage, STAGE_SPARE, 0700);
	return r ? r : walk.error;
}

/* Removes a staging directory. What cannot be removed is set aside, and tried again each time. */
static int stage_remove(int parent, const char *name)
{
	AUTO_CLOSE int aside = -1;
	char number[24];
	struct stat st;
	int r;

	(void)owned_dir_remove(parent, STAGE_LEFTOVERS);
	r = owned_dir_remove(parent, name);
	if (!r || fstatat(parent, name, &st, AT_SYMLINK_NOFOLLOW) < 0 ||
	    owned_dir_make(parent, STAGE_LEFTOVERS, &aside))
		return r;
	return renameat(parent, name, aside, num_text(st.st_ino, number)) < 0 ? r : 0;
}

int stage_open(const char *directory, const char *lane, int *ret_stage, struct fault *fault)
{
	const char *name = lane ? STAGE_OF_LANE : STAGE_OF_PASS;
	AUTO_CLOSE int own = -1, parent = -1, partial = -1;
	int r = own_directory_make(directory, &own, fault);

	if (r)
		return r;
	r = own_directory_enter(own, lane ? lane : ".", &parent);
	if (!r && lane) /* removes the temporary file of a killed rsync */
		r = owned_dir_sweep(parent);
	if (!r)
		r = own_directory_enter(parent, STAGE_PARTIAL, &partial);
	/* rsync addresses the stage by path. No other user can have a new directory open. */
	if (!r)
		r = stage_remove(parent, name);
	if (!r)
		r = owned_dir_make(parent, name, ret_stage);
	if (!r && mkdirat(*ret_stage, STAGE_TEMPORARY, 0700) < 0) {
		(void)unlinkat(*ret_stage, STAGE_SPARE, AT_REMOVEDIR);
		r = mkdirat(*ret_stage, STAGE_TEMPORARY, 0700) < 0 ? -errno : 0;
	}
	return r ? own_directory_blame(directory, lane ? lane : STAGE_OF_PASS, r, fault) : 0;
}

struct stage_seed stage_seed(int stage, int top, int receipts, const struct entry *basis,
			     const char *path)
{
	AUTO_ENTRY struct entry staged = ENTRY_INIT;

	if (entry_open_with_parents(stage, path, top, &staged) != -ENOENT ||
	    linkat(basis->parent, basis->name, staged.parent, staged.name, 0) < 0)
		return (struct stage_seed){.inode = 0};
	/*
	 * If a program has just replaced the file, the link must not be mistaken for a file that
	 * rsync delivered.
	 */
	if (entry_stat(&staged) || !entry_same_inode(basis, &staged)) {
		(void)unlinkat(staged.parent, staged.name, 0);
		return (struct stage_seed){.inode = 0};
	}
	return (struct stage_seed){.inode = basis->st.stx_ino,
				   .size = basis->st.stx_size,
				   .modified = entry_time(basis->st.stx_mtime),
				   .received = receipts_has(receipts, basis)};
}

bool stage_is_intact(const struct stage_seed *seed, const struct entry *staged)
{
	return seed->inode == staged->st.stx_ino && seed->size == staged->st.stx_size &&
	       seed->modified == entry_time(staged->st.stx_mtime);
}
