// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/copy/table_files.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/attr.h"
#include "base/fault.h"
#include "base/untrusted_dir.h"
#include "mysql/server/database_files.h"

struct table_file_search {
	const char *pattern; /* an extended pattern of fnmatch(3) for "DATABASE/FILE" */
	int (*visit)(const struct database_file *file, const struct stat *st, void *data);
	void *data;
};

/* The server encodes "." and "#" in names, so those belong to its temporary files or to someone else. */
bool table_files_is_database_directory(const char *name)
{
	return !strpbrk(name, ".#") && strcmp(name, "lost+found") != 0;
}

static int visit_if_table_file(const struct database_file *file, void *data)
{
	const struct table_file_search *search = data;
	struct stat st;

	if (*file->name == '#' || fnmatch(search->pattern, file->path, FNM_EXTMATCH | FNM_PATHNAME))
		return 0;
	if (fstatat(file->database_fd, file->name, &st, AT_SYMLINK_NOFOLLOW) < 0)
		return 0;
	return S_ISREG(st.st_mode) || S_ISLNK(st.st_mode) ? search->visit(file, &st, search->data) :
							    0;
}

/* Returns like database_files_for_each(). A missing data directory has no tables. */
static int for_each_table_file(const char *datadir, struct table_file_search search)
{
	AUTO_CLOSE int dir = -1;
	const int r = untrusted_dir_open(datadir, &dir);

	if (r)
		return r == -ENOENT ? 0 : r;
	return database_files_for_each(dir, table_files_is_database_directory, visit_if_table_file,
				       &search);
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
static int visit_if_stable(const struct database_file *definition, const struct stat *st,
			   void *data)
{
	static const char *const extensions[] = {"frm", "ibd", "MYD", "MAD", "CSV", "ARZ"};
	const struct stable_table_search *search = data;
	const int path_stem = (int)(strlen(definition->path) - strlen("frm"));
	int r = 0;

	if (!time_is_before(&st->st_ctim, search->since))
		return 0;
	for (size_t i = 0; !r && i < ARRAY_SIZE(extensions); i++) {
		char path[DATABASE_FILE_PATH_SIZE];

		(void)snprintf(path, sizeof(path), "%.*s%s", path_stem, definition->path,
			       extensions[i]);
		if (!fstatat(definition->database_fd, basename(path), &(struct stat){0},
			     AT_SYMLINK_NOFOLLOW))
			r = search->visit(path, search->data);
	}
	return r;
}

int table_files_for_each_stable(const char *datadir, const struct timespec *since,
				int (*visit)(const char *file, void *data), void *data)
{
	struct stable_table_search search = {since, visit, data};

	return for_each_table_file(datadir,
				   (struct table_file_search){"*/*.frm", visit_if_stable, &search});
}

static int store_table_name(const struct database_file *file, const struct stat *st, void *data)
{
	(void)snprintf(data, DATABASE_FILE_PATH_SIZE, "%.*s",
		       (int)(strrchr(file->path, '.') - file->path), file->path);
	return 1;
}

/* Returns 1 and the name of a table with a file that matches the pattern, 0 if there is none, or -errno. */
static int find_table(const char *datadir, const char *pattern, char table[DATABASE_FILE_PATH_SIZE])
{
	return for_each_table_file(datadir,
				   (struct table_file_search){pattern, store_table_name, table});
}

int table_files_check_copyable(const struct mysql_config *config, const char *datadir,
			       struct fault *fault)
{
	/* CLONE recreates other engines' tables empty. The database mysql holds only logs in them. */
	static const char lost_by_clone[] = "!(mysql)/*.@(MYD|CSV|ARZ)";
	/* The copy of this link leads to the receiving node's old tablespace. */
	static const char lost_by_backup[] = "*/*.isl";
	const bool clones = config->resync == RESYNC_CLONE_PLUGIN;
	char table[DATABASE_FILE_PATH_SIZE];
	const int r = find_table(datadir, clones ? lost_by_clone : lost_by_backup, table);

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

struct size_search {
	long long total, largest;
	char *table;
};

/* A table may be a symbolic link. */
static int add_file_size(const struct database_file *file, const struct stat *link, void *data)
{
	struct size_search *search = data;
	struct stat st;

	if (fstatat(file->database_fd, file->name, &st, 0) < 0)
		return 0;
	search->total += st.st_size;
	if (st.st_size > search->largest) {
		search->largest = st.st_size;
		(void)store_table_name(file, &st, search->table);
	}
	return 0;
}

int table_files_measure_nontransactional(const char *datadir, long long *bytes, char *largest)
{
	struct size_search search = {.table = largest};
	int r;

	*largest = '\0';
	r = for_each_table_file(
		datadir, (struct table_file_search){"!(mysql|sys)/*.@(MYD|MYI|MAD|MAI|CSV|ARZ)",
						    add_file_size, &search});
	*bytes += search.total;
	return r;
}

/*
 * An applier commits a change of an Aria table before its GTID, and the backup's lock stops it in between.
 * The copy then holds a change that is replicated to it again.
 */
int table_files_check_copyable_from_replica(const char *datadir, struct fault *fault)
{
	char table[DATABASE_FILE_PATH_SIZE];
	const int r = find_table(datadir, "!(mysql|sys)/*.MAD", table);

	if (r <= 0)
		return fault_set_errno(fault, r, "cannot list the tables in %s", datadir);
	return fault_set(fault, FAULT_ARGS, -EOPNOTSUPP,
			 "only the primary can send a consistent copy of Aria table %.60s", table);
}
