// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/cli_conflicts.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "base/line.h"
#include "rsync/config.h"
#include "rsync/state/changes.h"
#include "rsync/state/conflicts.h"
#include "rsync/state/trash.h"
#include "rsync/state/trusted_path.h"
#include "rsync/state/walk.h"

struct cli_visit {
	const struct cli_selection *selection;
	int destination;
	struct changes seen; /* the original paths of the selected files */
	struct fault *fault;
	int error;
};

/* File names come from users and may contain terminal control sequences. */
static void cli_conflicts_print(FILE *stream, const char *prefix, const char *path)
{
	AUTO_FREE char *clean = strdup(path);

	if (!clean)
		return;
	line_clean(clean);
	(void)fprintf(stream, "%s %s\n", prefix, clean);
}

static int cli_conflicts_move(int store, const struct entry *saved, int destination)
{
	const char *path = strchr(saved->path, '/') + 1;
	AUTO_FREE char *name = strndup(saved->path, (size_t)(path - 1 - saved->path));
	AUTO_ENTRY struct entry to = ENTRY_INIT;
	AUTO_BUF struct buf inside = BUF_INIT;
	AUTO_CLOSE int set = -1;
	int r = name ? entry_open_directory(store, name, &set) : -ENOMEM;

	buf_addf(&inside, "%s%s", path, entry_is_directory(saved) ? "/." : "");
	if (r || buf_error(&inside))
		return r ? r : -ENOMEM;
	r = entry_open_with_parents(destination, inside.data, set, &to);
	if (entry_is_directory(saved) && !r)
		(void)conflicts_remove(store, saved);
	if (entry_is_directory(saved) || r != -ENOENT)
		return r || entry_is_directory(saved) ? r : -EEXIST;
	/*
	 * Unlike a hard link, a rename and a copy both cause an event that the source announces. A
	 * file with other names is copied, or writes to it would change them too.
	 */
	if (saved->st.stx_nlink > 1 ||
	    renameat2(saved->parent, saved->name, to.parent, to.name, RENAME_NOREPLACE) < 0)
		r = entry_copy(saved, &to, true);
	else
		r = 0;
	if (!r)
		r = conflicts_remove(store, saved);
	if (!r)
		cli_conflicts_print(stdout, "restored", path);
	return r;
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

/* Detects a write through another name of the file. A time from the source's clock may be ahead. */
static bool cli_conflicts_was_modified(const struct entry *e)
{
	return e->st.stx_mtime.tv_sec > conflicts_set_time(e->path) + 1 &&
	       entry_time(e->st.stx_mtime) <= entry_time(e->st.stx_ctime);
}

static void cli_conflicts_visit_entry(struct cli_visit *v, int store, const struct entry *e)
{
	const struct cli_selection *s = v->selection;
	const char *path = strchr(e->path, '/') + 1;
	const bool directory = entry_is_directory(e);
	char size[32];
	int r;

	if (s->name && !(s->since && !strcmp(s->name, ".")) &&
	    !cli_conflicts_matches(s->since ? path : e->path, s->name))
		return;
	if ((directory && !(s->trash && s->destination)) || changes_find(&v->seen, path))
		return;
	if (s->trash && !directory && cli_conflicts_was_modified(e))
		cli_conflicts_print(
			stderr,
			"warning: modified through a hard link while in the trash:", e->path);
	if (!s->destination) {
		(void)snprintf(size, sizeof(size), "%12llu", (unsigned long long)e->st.stx_size);
		cli_conflicts_print(stdout, size, e->path);
		return;
	}
	changes_add(&v->seen, CHANGE_FILE, path);
	r = cli_conflicts_move(store, e, v->destination);
	if (r && !v->error)
		v->error = fault_set(v->fault, FAULT_GENERIC, r, "cannot restore %s: %s%s", e->path,
				     strerror(-r),
				     r == -EEXIST ? "; restore it elsewhere with --to" : "");
}

/* Visits either the CONFLICTS_REPLACED sets or the others, oldest first. */
static void cli_conflicts_visit(struct cli_visit *v, int store, bool replaced)
{
	AUTO_CONFLICTS_SETS struct conflicts_sets sets = conflicts_list_sets(store);
	const char *since = v->selection->since;
	AUTO_WALK struct walk walk = WALK_INIT;
	int r = sets.count < 0 ? sets.count : 0;

	for (int i = 0; i < sets.count; i++) {
		const char *set = sets.items[i]->d_name;

		if (conflicts_set_is_replaced(set) != replaced || (since && strcmp(set, since) < 0))
			continue;
		for (walk_start(&walk, store, set, NULL); walk_next_replicated(&walk);)
			cli_conflicts_visit_entry(v, store, &walk.entry);
		r = r ? r : walk.error;
	}
	if (r && !v->error)
		v->error = fault_set(v->fault, FAULT_GENERIC, r, "cannot read the %s: %s",
				     v->selection->trash ? "trash" : "conflict store",
				     strerror(-r));
}

int cli_conflicts_run(const struct rsync_config *config, const struct cli_selection *s,
		      struct fault *fault)
{
	struct cli_visit v = {
		.selection = s, .seen = CHANGES_INIT(CHANGES_UNLIMITED), .fault = fault};
	AUTO_CLOSE int store = -1, trash = -1, top = -1;
	int r = conflicts_open(config, &store, fault);

	if (s->trash)
		r = trash_open(config, false, &trash, fault);
	if (r && r != -ENOENT)
		return r;
	*fault = FAULT_INIT;
	r = s->destination ? trusted_path_open(s->destination, &top, fault) : 0;
	if (r)
		return r;
	v.destination = top;
	if (store >= 0)
		cli_conflicts_visit(&v, store, s->trash);
	if (trash >= 0)
		cli_conflicts_visit(&v, trash, false);
	if (s->name && !v.seen.count && !v.error)
		v.error = fault_set(
			fault, FAULT_GENERIC, -ENOENT,
			s->trash ?
				"the trash does not contain %s; see quorate-rsync conflicts --trash" :
				"no conflict is named %s; see quorate-rsync conflicts",
			s->name);
	changes_release(&v.seen);
	return v.error;
}
