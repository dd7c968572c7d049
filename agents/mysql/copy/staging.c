// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/copy/staging.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/file.h"
#include "base/log.h"
#include "base/owned_dir.h"
#include "mysql/config.h"
#include "ocf/record.h"

/*
 * Marker file in the staging directory: while it exists, "data" may be the previous data directory.
 */
#define STAGING_SWAPPING "swapping"
#define STAGING_KEPT "quorate.errant-"

/*
 * Descriptors of the directories. Paths are unsafe, because the server's user owns the copy and
 * possibly its parent directory.
 */
struct staging_place {
	int above, root;  /* the data directory's parent, and the staging directory (or -1) */
	const char *name; /* name of the data directory in its parent */
	char copy[NAME_MAX + 16]; /* name of the staging directory in that parent */
};

static int staging_failed(struct fault *fault, const char *path)
{
	const int error = errno;

	return fault_set(fault, FAULT_GENERIC, -error, "%s: %s", path, strerror(error));
}

int staging_init(struct staging *s, const struct mysql_config *config, struct fault *fault)
{
	if (!realpath(config->datadir, s->datadir))
		return staging_failed(fault, config->datadir);
	(void)snprintf(s->root, sizeof(s->root), "%s.copy", s->datadir);
	(void)snprintf(s->data, sizeof(s->data), "%s.copy/data", s->datadir);
	(void)snprintf(s->copied, sizeof(s->copied), "%s.copy/data/" STAGING_COPIED, s->datadir);
	return 0;
}

static void staging_close(struct staging_place *place)
{
	attr_close(&place->above);
	attr_close(&place->root);
}

static int staging_open(const struct staging *s, struct staging_place *place)
{
	char above[STAGING_PATH];
	int r;

	(void)snprintf(above, sizeof(above), "%s", s->datadir);
	place->name = strrchr(s->datadir, '/') + 1;
	above[place->name - s->datadir] = '\0';
	(void)snprintf(place->copy, sizeof(place->copy), "%s.copy", place->name);
	r = owned_dir_open(above, &place->above);
	if (!r)
		r = owned_dir_enter(place->above, place->copy, &place->root);
	return r == -ENOENT && place->above >= 0 ? 0 : r;
}

bool staging_is_complete(const struct staging *s)
{
	return !access(s->copied, F_OK);
}

/*
 * Returns whether the exchange of the data directory with the copy was interrupted, for example by
 * a power failure. The staging directory then holds the previous data and must not be removed.
 */
static bool staging_is_cut(const struct staging *s)
{
	char swapping[STAGING_PATH];

	(void)snprintf(swapping, sizeof(swapping), "%s.copy/" STAGING_SWAPPING, s->datadir);
	return !access(swapping, F_OK) && !staging_is_complete(s);
}

void staging_discard(const struct staging *s)
{
	CLEANUP(staging_close) struct staging_place place = {.above = -1, .root = -1};

	if (!staging_is_complete(s) && !staging_is_cut(s) && !staging_open(s, &place))
		(void)owned_dir_remove(place.above, place.copy);
}

static int staging_check(const struct staging *s, struct stat *own, struct fault *fault)
{
	char above[STAGING_PATH];
	struct stat parent;

	(void)snprintf(above, sizeof(above), "%s/..", s->datadir);
	if (stat(s->datadir, own) < 0 || stat(above, &parent) < 0)
		return staging_failed(fault, s->datadir);
	if (own->st_dev != parent.st_dev)
		return fault_set(
			fault, FAULT_ARGS, -EXDEV,
			"datadir: %s is a mount point, which a full copy cannot replace: move the data to a subdirectory",
			s->datadir);
	return 0;
}

/* Tests RENAME_EXCHANGE on two empty directories before spending hours on a copy. */
static int staging_try_exchange(const struct staging *s, const struct staging_place *place,
				struct fault *fault)
{
	int r;

	if (mkdirat(place->root, "try", 0700) < 0)
		return staging_failed(fault, s->root);
	r = renameat2(place->root, "try", place->root, "data", RENAME_EXCHANGE) < 0 ? -errno : 0;
	(void)unlinkat(place->root, "try", AT_REMOVEDIR);
	return r ? fault_set(
			   fault, FAULT_ARGS, r,
			   "datadir: the file system of %s cannot exchange directories atomically, which a full copy requires: %s",
			   s->datadir, strerror(-r)) :
		   0;
}

static int staging_own(int fd, const struct stat *like)
{
	return fchmod(fd, like->st_mode & 07777) < 0 ||
			       (!geteuid() && fchown(fd, like->st_uid, like->st_gid) < 0) ?
		       -errno :
		       0;
}

static int staging_make(struct staging_place *place)
{
	int r = owned_dir_remove(place->above, place->copy);

	attr_close(&place->root);
	place->root = -1;
	if (!r && mkdirat(place->above, place->copy, 0700) < 0)
		r = -errno;
	if (!r)
		r = owned_dir_enter(place->above, place->copy, &place->root);
	return r || !mkdirat(place->root, "data", 0700) ? r : -errno;
}

/*
 * Gives the staging directory and its contents the owner and mode in `like`. The top directory
 * comes last, so that only root can modify it until then.
 */
static int staging_hand_over(const struct staging_place *place, const struct stat *like)
{
	AUTO_CLOSE int wanted = -1, data = -1;
	int r = owned_dir_create(place->root, "wanted", &wanted);

	if (!r)
		r = staging_own(wanted, like);
	if (!r)
		r = owned_dir_enter(place->root, "data", &data);
	if (!r)
		r = staging_own(data, like);
	return r ? r : staging_own(place->root, like);
}

int staging_begin(const struct staging *s, struct fault *fault)
{
	CLEANUP(staging_close) struct staging_place place = {.above = -1, .root = -1};
	struct stat own;
	int r = staging_check(s, &own, fault);

	if (r)
		return r;
	if (staging_is_cut(s))
		return fault_set(
			fault, FAULT_GENERIC, -EEXIST,
			"cannot start a full copy: %s holds the previous data from an interrupted exchange; restart the resource on this node",
			s->root);
	r = staging_open(s, &place);
	if (!r)
		r = staging_make(&place);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "%s: %s", s->root, strerror(-r));
	r = staging_try_exchange(s, &place, fault);
	if (r)
		return r;
	r = staging_hand_over(&place, &own);
	return r ? fault_set(fault, FAULT_GENERIC, r, "%s: %s", s->root, strerror(-r)) : 0;
}

long long staging_room(const struct staging *s)
{
	struct statvfs room;

	return statvfs(s->root, &room) < 0 ? 0 :
					     (long long)room.f_bavail * (long long)room.f_frsize;
}

int staging_enter(const struct staging *s, int *ret_root, int *ret_data)
{
	*ret_root = open(s->root, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	return *ret_root < 0 ? -errno : owned_dir_enter(*ret_root, "data", ret_data);
}

/* Opens the marker file, which the server's user may have replaced with a link or a pipe. */
static int staging_open_wanted(int root)
{
	AUTO_CLOSE int fd =
		openat(root, "wanted", O_WRONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
	struct stat st;

	if (fd < 0 || fstat(fd, &st) < 0)
		return -errno;
	return S_ISREG(st.st_mode) && st.st_nlink == 1 ? TAKE_FD(fd) : -EPERM;
}

int staging_finish(const struct staging *s, const struct record *copied, struct fault *fault)
{
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_CLOSE int root = -1, data = -1, fd = -1;
	int r = record_print(copied, &text);

	if (!r)
		r = staging_enter(s, &root, &data);
	if (!r)
		fd = staging_open_wanted(root);
	if (!r)
		r = fd < 0 ? fd : file_write_open(fd, text.data, text.length);
	if (!r && (syncfs(root) < 0 || renameat(root, "wanted", data, STAGING_COPIED) < 0 ||
		   syncfs(root) < 0))
		r = -errno;
	if (r == -ENOENT)
		return fault_set(fault, FAULT_GENERIC, -ECANCELED,
				 "full copy canceled: this node has resumed replication");
	return r ? fault_set(fault, FAULT_GENERIC, r, "%s: %s", s->copied, strerror(-r)) : 0;
}

void staging_forget(const struct mysql_config *config)
{
	CLEANUP(staging_close) struct staging_place place = {.above = -1, .root = -1};
	struct fault fault = FAULT_INIT;
	AUTO_CLOSE int data = -1;
	struct staging s;

	if (staging_init(&s, config, &fault) || staging_open(&s, &place) || place.root < 0)
		return;
	/* Remove "wanted" first: a concurrent staging_finish() renames it to the other file. */
	(void)unlinkat(place.root, "wanted", 0);
	if (!owned_dir_enter(place.root, "data", &data))
		(void)unlinkat(data, STAGING_COPIED, 0);
}

/* Calls back with each name in the directory that begins with the prefix. */
static void staging_each(int dir, const char *prefix, void (*each)(const char *name, void *data),
			 void *data)
{
	int fd = openat(dir, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	DIR *directory = fd < 0 ? NULL : fdopendir(fd);

	if (!directory) {
		attr_close(&fd);
		return;
	}
	for (const struct dirent *entry; (entry = readdir(directory));)
		if (!strncmp(entry->d_name, prefix, strlen(prefix)))
			each(entry->d_name, data);
	(void)closedir(directory);
}

struct staging_carried {
	int from, to;
};

/* Hard-links one file into the new data directory. On failure, it remains only in the old one. */
static void staging_carry(const char *name, void *data)
{
	const struct staging_carried *carried = data;

	(void)!linkat(carried->from, name, carried->to, name, 0);
}

/* Links the files of saved errant transactions into the new data directory. */
static void staging_carry_over(const struct staging_place *place)
{
	AUTO_CLOSE int from = -1, to = -1;

	if (owned_dir_enter(place->above, place->name, &from) ||
	    owned_dir_enter(place->root, "data", &to))
		return;
	staging_each(from, STAGING_KEPT, staging_carry, &(struct staging_carried){from, to});
}

struct staging_older {
	const struct staging_place *place;
	const struct log *log;
	const char *but;
};

static void staging_remove_older(const char *name, void *data)
{
	const struct staging_older *older = data;

	if (!strcmp(name, older->but))
		return;
	log_line(older->log, LOG_WARNING,
		 "removing the data directory saved by an earlier full copy: %s", name);
	(void)owned_dir_remove(older->place->above, name);
}

/*
 * Renames the previous data to DATADIR.before-TIME after the exchange, and removes older
 * directories of that kind. Returns 1, or -errno with the fault set.
 */
static int staging_set_aside(const struct staging *s, const struct staging_place *place,
			     const struct log *log, struct fault *fault)
{
	const time_t now = time(NULL);
	char prefix[NAME_MAX + 16], kept[NAME_MAX + 64], moment[32];
	struct tm tm;

	(void)strftime(moment, sizeof(moment), "%Y%m%dT%H%M%SZ", gmtime_r(&now, &tm));
	(void)snprintf(prefix, sizeof(prefix), "%s.before-", place->name);
	(void)snprintf(kept, sizeof(kept), "%s%s", prefix, moment);
	if (renameat(place->root, "data", place->above, kept) < 0)
		return staging_failed(fault, kept);
	log_line(log, LOG_WARNING,
		 "installed a full copy; the previous data directory is saved as %s.before-%s",
		 s->datadir, moment);
	staging_each(place->above, prefix, staging_remove_older,
		     &(struct staging_older){place, log, kept});
	(void)owned_dir_remove(place->above, place->copy);
	return 1;
}

int staging_put_in_place(const struct staging *s, const struct log *log, struct fault *fault)
{
	CLEANUP(staging_close) struct staging_place place = {.above = -1, .root = -1};
	AUTO_CLOSE int swapping = -1;
	const bool cut = staging_is_cut(s);

	if (!cut && !staging_is_complete(s)) {
		staging_discard(s);
		return 0;
	}
	if (staging_open(s, &place) || place.root < 0)
		return staging_failed(fault, s->root);
	if (cut)
		return staging_set_aside(s, &place, log, fault);
	staging_carry_over(&place);
	(void)unlinkat(place.root, STAGING_SWAPPING, 0);
	if (owned_dir_create(place.root, STAGING_SWAPPING, &swapping) || syncfs(place.root) < 0)
		return staging_failed(fault, s->root);
	if (renameat2(place.root, "data", place.above, place.name, RENAME_EXCHANGE) < 0)
		return staging_failed(fault, s->data);
	return staging_set_aside(s, &place, log, fault);
}
