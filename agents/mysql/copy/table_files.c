// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/copy/table_files.h"

#include <errno.h>
#include <fnmatch.h>
#include <fts.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/attr.h"
#include "base/fault.h"

#define DATABASE_LEVEL 1
#define TABLE_LEVEL 2
#define TABLE_FILE_PATH_MAX (2 * (NAME_MAX + 1))

struct table_file {
	const char *path; /* absolute */
	const char *name; /* "DATABASE/FILE" */
	const struct stat *stat;
};

/* The server encodes "." and "#" in names, so those belong to its temporary files or to someone else. */
static bool is_database_directory(const FTSENT *entry)
{
	return !strpbrk(entry->fts_name, ".#") && strcmp(entry->fts_name, "lost+found") != 0;
}

/* Calls `visit` for the files in the databases whose names match an extended pattern of fnmatch(3). */
static int for_each_table_file(const char *datadir, const char *pattern,
			       int (*visit)(const struct table_file *file, void *data), void *data)
{
	char *const paths[] = {(char *)(uintptr_t)datadir, NULL};
	FTS *tree = fts_open(paths, FTS_COMFOLLOW | FTS_PHYSICAL | FTS_NOCHDIR, NULL);
	int r = tree ? 0 : -errno;

	for (FTSENT *entry; !r && (entry = fts_read(tree));) {
		const bool is_database = entry->fts_level == DATABASE_LEVEL &&
					 is_database_directory(entry);
		char name[TABLE_FILE_PATH_MAX];

		if (is_database && entry->fts_info == FTS_SL)
			(void)fts_set(tree, entry, FTS_FOLLOW);
		if (entry->fts_level > 0 && !is_database && entry->fts_info == FTS_D)
			(void)fts_set(tree, entry, FTS_SKIP);
		if (entry->fts_info == FTS_DNR && (is_database || !entry->fts_level))
			r = entry->fts_errno == ENOENT ? 0 : -entry->fts_errno;
		if (entry->fts_level != TABLE_LEVEL || *entry->fts_name == '#' ||
		    (entry->fts_info != FTS_F && entry->fts_info != FTS_SL))
			continue;
		(void)snprintf(name, sizeof(name), "%s/%s", entry->fts_parent->fts_name,
			       entry->fts_name);
		if (!fnmatch(pattern, name, FNM_EXTMATCH | FNM_PATHNAME))
			r = visit(&(struct table_file){entry->fts_path, name, entry->fts_statp},
				  data);
	}
	if (tree)
		(void)fts_close(tree);
	return r;
}

struct stable_table_search {
	const struct timespec *since;
	int (*visit)(const char *file, void *data);
	void *data;
};

static bool time_is_before(const struct timespec *a, const struct timespec *b)
{
	return a->tv_sec < b->tv_sec || (a->tv_sec == b->tv_sec && a->tv_nsec < b->tv_nsec);
}

/* Creating, altering or renaming a table changes the ctime of its definition. */
static int visit_if_stable(const struct table_file *definition, void *data)
{
	static const char *const extensions[] = {"frm", "ibd", "MYD", "MAD", "CSV", "ARZ"};
	const struct stable_table_search *search = data;
	const int path_stem = (int)(strlen(definition->path) - strlen("frm"));
	int r = 0;

	if (!time_is_before(&definition->stat->st_ctim, search->since))
		return 0;
	for (size_t i = 0; !r && i < ARRAY_SIZE(extensions); i++) {
		char path[PATH_MAX];
		struct stat st;

		(void)snprintf(path, sizeof(path), "%.*s%s", path_stem, definition->path,
			       extensions[i]);
		if (!lstat(path, &st))
			r = search->visit(path + strlen(path) - strlen(definition->name),
					  search->data);
	}
	return r;
}

int table_files_for_each_stable(const char *datadir, const struct timespec *since,
				int (*visit)(const char *file, void *data), void *data)
{
	struct stable_table_search search = {since, visit, data};

	return for_each_table_file(datadir, "*/*.frm", visit_if_stable, &search);
}

static int store_table_name(const struct table_file *file, void *data)
{
	(void)snprintf(data, TABLE_FILE_PATH_MAX, "%.*s",
		       (int)(strrchr(file->name, '.') - file->name), file->name);
	return 1;
}

int table_files_check_copyable(const struct mysql_config *config, const char *datadir,
			       struct fault *fault)
{
	/* CLONE recreates other engines' tables empty. The database mysql holds only logs in them. */
	static const char lost_by_clone[] = "!(mysql)/*.@(MYD|CSV|ARZ)";
	/* The copy of this link leads to the receiving node's old tablespace. */
	static const char lost_by_backup[] = "*/*.isl";
	const bool clones = config->resync == RESYNC_CLONE_PLUGIN;
	char table[TABLE_FILE_PATH_MAX];
	const int r = for_each_table_file(datadir, clones ? lost_by_clone : lost_by_backup,
					  store_table_name, table);

	if (r <= 0)
		return fault_set_errno(fault, r, "cannot list the tables in %s", datadir);
	if (clones)
		return fault_set(
			fault, FAULT_ARGS, -EOPNOTSUPP,
			"a full copy would leave table %.60s empty, because resync=clone transfers only InnoDB; convert it on the primary, then run quorate-mysql reinit",
			table);
	return fault_set(
		fault, FAULT_ARGS, -EOPNOTSUPP,
		"a full copy cannot replace table %.60s, which has a DATA DIRECTORY; recreate it without one on the primary, then run quorate-mysql reinit",
		table);
}

/*
 * An applier commits a change of an Aria table before its GTID, and the backup's lock stops it in between.
 * The copy then holds a change that is replicated to it again.
 */
int table_files_check_copyable_from_replica(const char *datadir, struct fault *fault)
{
	char table[TABLE_FILE_PATH_MAX];
	const int r = for_each_table_file(datadir, "!(mysql|sys)/*.MAD", store_table_name, table);

	if (r <= 0)
		return fault_set_errno(fault, r, "cannot list the tables in %s", datadir);
	return fault_set(fault, FAULT_ARGS, -EOPNOTSUPP,
			 "only the primary can send a consistent copy of Aria table %.60s", table);
}
