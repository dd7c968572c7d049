/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What a node does as the source is in this folder: it watches the tree, collects the changes,
 * announces them to the targets, and serves the tree.
 *
 * The guard (rsync/state/guard.h) checks the tree again before each announcement: when another tree
 * is in its place, the source announces and serves nothing any more.
 *
 * A deployment may empty the tree, or remove it, and copy new content there. So an empty tree is no
 * failure for up to a minute: the source announces its deletions together with the new content.
 * Another directory with content at the same path and on the same mount becomes the tree.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "rsync/source/tree.h"

struct changes;
struct fault;
struct handover;
struct inet;
struct setting;
struct source;

struct source_ops {
	/*
	 * The debounce is over: sends the changes to the targets. False: not now (no quorum, the
	 * queue is full); the source keeps them and tries again a second later.
	 */
	bool (*announce)(const struct changes *changes, void *data);

	/* The module takes connections: once after the start, and after each failure. */
	void (*serving)(void *data);

	/*
	 * The module has ended, and is started again; or the watcher can't see a part of the tree.
	 */
	void (*failing)(const struct fault *fault, void *data);

	/*
	 * The tree was emptied, has content again, or the targets have it: source_describe() has
	 * which.
	 */
	void (*refilling)(void *data);

	/* The tree is gone, unmounted or another one. The source has stopped; source_stop() it. */
	void (*lost)(const struct fault *fault, void *data);
};

struct source_facts {
	bool serving;
	bool emptied;	/* the tree is empty, and new content is expected */
	bool refilling; /* from then on, until the targets have had time for the new content */
	bool refilled; /* within that time: the new content is there, and they compare the whole tree */
	bool flushing;	/* source_flush() is scanning */
	bool flushed;	/* all that was written before source_flush() has been announced */
	size_t pending; /* paths that are not announced yet */
	struct tree_facts tree;
};

/* 0, or -errno with the fault set. The first announcement, after the scan of the tree, is full. */
int source_start(const struct setting *setting, const struct inet *address,
		 const struct source_ops *ops, void *data, struct source **ret_source,
		 struct fault *fault);

/*
 * Checks the tree now, and calls lost() if it is gone: `umount -l` of a tree that a target's rsync
 * uses causes no event.
 */
void source_check(struct source *source);

/* Before a demotion: announces the open files (rsync/source/flush.h) and a full comparison. */
void source_flush(struct source *source);

/* When it returns nothing is served or watched any more. */
void source_stop(struct source **source);

/* The same, but the tree is served on for the program that takes this one's place (module_leave()). */
void source_leave(struct source **source, struct handover *handover);
void source_describe(const struct source *source, struct source_facts *ret_facts);
