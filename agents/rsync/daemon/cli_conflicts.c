// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/cli_conflicts.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "base/line.h"
#include "base/owned_dir.h"
#include "rsync/config.h"
#include "rsync/state/conflicts.h"
#include "rsync/state/walk.h"

/* File names come from users and may contain terminal control sequences. */
static void cli_conflicts_print(const char *prefix, const char *path)
{
	AUTO_FREE char *clean = strdup(path);

	if (!clean)
		return;
	line_clean(clean);
	(void)printf("%s %s\n", prefix, clean);
}

int cli_conflicts_list(const struct rsync_config *config, struct fault *fault)
{
	AUTO_WALK struct walk walk = WALK_INIT;
	AUTO_CLOSE int store = -1;
	const int r = conflicts_open(config, &store, fault);
	char size[32];

	if (r)
		return r == -ENOENT ? 0 : r;
	for (walk_start(&walk, store, "", NULL); conflicts_next(&walk);) {
		(void)snprintf(size, sizeof(size), "%12llu",
			       (unsigned long long)walk.entry.st.stx_size);
		cli_conflicts_print(size, walk.entry.path);
	}
	return walk.error ? fault_set(fault, FAULT_GENERIC, walk.error,
				      "cannot read the conflict store: %s", strerror(-walk.error)) :
			    0;
}

static void cli_conflicts_remove_parents(int store, const char *path)
{
	AUTO_FREE char *part = strdup(path);

	for (char *slash; part && (slash = strrchr(part, '/'));) {
		AUTO_ENTRY struct entry parent = ENTRY_INIT;

		*slash = '\0';
		if (entry_open(store, part, &parent) ||
		    unlinkat(parent.parent, parent.name, AT_REMOVEDIR) < 0)
			return;
	}
}

static int cli_conflicts_move(int store, const struct entry *saved, int destination)
{
	const size_t length = strcspn(saved->path, "/");
	AUTO_FREE char *name = strndup(saved->path, length);
	AUTO_ENTRY struct entry to = ENTRY_INIT;
	AUTO_CLOSE int set = -1;
	int r = name ? entry_open_directory(store, name, &set) : -ENOMEM;

	if (r)
		return r;
	r = entry_open_with_parents(destination, saved->path + length + 1, set, &to);
	if (r != -ENOENT)
		return r ? r : -EEXIST;
	/* Unlike a hard link, a rename and a copy both cause an event that the source announces. */
	if (renameat2(saved->parent, saved->name, to.parent, to.name, RENAME_NOREPLACE) < 0) {
		r = errno == EXDEV || errno == EINVAL ? entry_copy(saved, &to) : -errno;
		if (r || unlinkat(saved->parent, saved->name, 0) < 0)
			return r ? r : -errno;
	}
	cli_conflicts_print("restored", to.path);
	cli_conflicts_remove_parents(store, saved->path);
	return 0;
}

/*
 * Matches `name` against the real path, and against the sanitized one that cli_conflicts_print()
 * shows.
 */
static bool cli_conflicts_matches(const char *path, const char *name)
{
	AUTO_FREE char *listed = strdup(path);

	if (listed)
		line_clean(listed);
	return entry_is_within(path, name) || (listed && entry_is_within(listed, name));
}

int cli_conflicts_restore(const struct rsync_config *config, const char *name,
			  const char *destination, struct fault *fault)
{
	AUTO_WALK struct walk walk = WALK_INIT;
	AUTO_CLOSE int store = -1, top = -1;
	int r = conflicts_open(config, &store, fault);
	bool found = false;

	if (r)
		return r;
	r = owned_dir_open(destination, &top);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "cannot open %s: %s", destination,
				 strerror(-r));
	for (walk_start(&walk, store, "", NULL); conflicts_next(&walk);) {
		int error;

		if (!cli_conflicts_matches(walk.entry.path, name))
			continue;
		found = true;
		error = cli_conflicts_move(store, &walk.entry, top);
		if (error && !r)
			r = fault_set(fault, FAULT_GENERIC, error, "cannot restore %s: %s%s",
				      walk.entry.path, strerror(-error),
				      error == -EEXIST ? "; restore it elsewhere with --to" : "");
	}
	if (!found)
		return fault_set(fault, FAULT_GENERIC, -ENOENT,
				 "no conflict is named %s; see quorate-rsync conflicts", name);
	return r ? r : walk.error;
}
