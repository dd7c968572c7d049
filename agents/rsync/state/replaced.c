// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/replaced.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/deadline.h"
#include "base/file.h"
#include "base/num.h"
#include "base/owned_dir.h"
#include "rsync/state/setting.h"
#include "rsync/state/trusted_path.h"

#define REPLACED_COMPLETE "replaced 1"
#define REPLACED_SCANNING "scanning 1"
#define REPLACED_PRECISION_S 10 /* a time may be this much too early; targets allow for it */
#define REPLACED_WRITTEN_S 2	/* a file whose modification time is this close was just written */
#define REPLACED_FILLING_S 600 /* how long a new directory stands for the files that arrive in it */

long long replaced_when(const struct replaced *r, const char *path)
{
	AUTO_FREE char *part = strdup(path);
	long long latest = part ? r->everything : LLONG_MAX;

	for (char *end = part ? strchr(part, '\0') : NULL; end; end = strrchr(part, '/')) {
		const struct change *found;

		*end = '\0';
		found = changes_find(&r->paths, part);
		if (found && r->times[found - r->paths.items] > latest)
			latest = r->times[found - r->paths.items];
	}
	return latest;
}

static int replaced_compare_times(const void *a, const void *b)
{
	return (*(const long long *)a > *(const long long *)b) -
	       (*(const long long *)a < *(const long long *)b);
}

/* Merges the older half of the paths into the time for the whole directory. */
static void replaced_shrink(struct replaced *r)
{
	AUTO_CHANGES struct changes old = CHANGES_INIT(0);
	long long sorted[REPLACED_MAX];

	memcpy(sorted, r->times, sizeof(sorted));
	qsort(sorted, REPLACED_MAX, sizeof(*sorted), replaced_compare_times);
	if (sorted[REPLACED_MAX / 2] > r->everything)
		r->everything = sorted[REPLACED_MAX / 2];
	changes_move(&old, &r->paths);
	for (size_t i = 0; i < old.count; i++)
		if (r->times[i] > r->everything) {
			r->times[r->paths.count] = r->times[i];
			changes_add(&r->paths, CHANGE_FILE, old.items[i].path);
		}
}

void replaced_add(struct replaced *r, const char *path, long long time)
{
	const struct change *entry;

	if (r->paths.count == REPLACED_MAX)
		replaced_shrink(r);
	changes_add(&r->paths, CHANGE_FILE, path);
	entry = changes_find(&r->paths, path);
	if (entry)
		r->times[entry - r->paths.items] = time;
}

int replaced_parse(struct replaced *r, const char *bytes, size_t length)
{
	const char *const end = bytes + length, *at = bytes + sizeof(REPLACED_COMPLETE);
	long long time;

	if (length <= sizeof(REPLACED_COMPLETE) || end[-1])
		return -EBADMSG;
	r->scanning = !strcmp(bytes, REPLACED_SCANNING);
	if ((!r->scanning && strcmp(bytes, REPLACED_COMPLETE) != 0) ||
	    num_parse(at, 0, LLONG_MAX, &r->everything))
		return -EBADMSG;
	for (at += strlen(at) + 1; at < end; at += strlen(at) + 1) {
		if (num_parse(at, 0, LLONG_MAX, &time))
			return -EBADMSG;
		at += strlen(at) + 1;
		if (at == end || !changes_accepts(at))
			return -EBADMSG;
		replaced_add(r, at, time);
	}
	return r->paths.full ? -ENOMEM : 0;
}

int replaced_load(struct replaced *r, int top)
{
	AUTO_ENTRY struct entry file = ENTRY_INIT;
	AUTO_BUF struct buf bytes = BUF_INIT;
	int error = entry_open(top, REPLACED_PATH, &file);

	if (error == -ENOENT)
		return 0;
	if (!error)
		error = owned_dir_read(file.parent, file.name, (size_t)REPLACED_MAX * 2 * PATH_MAX,
				       &bytes);
	return error ? error : replaced_parse(r, bytes.data, bytes.length);
}

/* The source ----------------------------------------------------------------------------------- */

/* The file is not flushed, since the scan after a restart finds recent entries again. */
void replaced_log_save(struct replaced_log *log)
{
	const struct replaced *r = &log->record;
	AUTO_ENTRY struct entry file = ENTRY_INIT;
	AUTO_BUF struct buf bytes = BUF_INIT;
	AUTO_CLOSE int top = -1, fd = -1;

	if (!log->unsaved || trusted_path_open(log->setting->config->directory, &top, NULL))
		return;
	buf_addf(&bytes, "%s%c%lld%c", r->scanning ? REPLACED_SCANNING : REPLACED_COMPLETE, 0,
		 r->paths.full ? (long long)time(NULL) : r->everything, 0);
	for (size_t i = 0; i < r->paths.count; i++)
		buf_addf(&bytes, "%lld%c%s%c", r->times[i], 0, r->paths.items[i].path, 0);
	(void)entry_open(top, REPLACED_PATH FILE_NEW, &file);
	(void)unlinkat(file.parent, file.name, 0);
	log->unsaved =
		buf_error(&bytes) || owned_dir_create(file.parent, file.name, &fd) ||
		file_write_open(fd, bytes.data, bytes.length) ||
		renameat(file.parent, file.name, file.parent, strchr(REPLACED_PATH, '/') + 1) < 0;
	/* An empty record needs no space, and makes targets compare everything. */
	if (log->unsaved && !entry_open(top, REPLACED_PATH, &file) &&
	    !unlinkat(file.parent, file.name, 0))
		(void)mknodat(file.parent, file.name, S_IFREG | 0600, 0);
}

static void replaced_log_add(struct replaced_log *log, const char *path, long long time)
{
	if (replaced_when(&log->record, path) >= time - REPLACED_PRECISION_S)
		return;
	replaced_add(&log->record, path, time);
	log->unsaved = true;
}

static bool replaced_is_backdated(const struct entry *e, long long arrived)
{
	return entry_is_file(e) && (e->st.stx_mtime.tv_sec < arrived - REPLACED_WRITTEN_S ||
				    e->st.stx_mtime.tv_sec > arrived + REPLACED_WRITTEN_S);
}

/* Renaming a directory changes its ctime, but neither its modification time nor its files. */
static void replaced_log_step(void *data)
{
	const struct deadline slice = deadline_in(WALK_SLICE_MS / 4);
	struct replaced_log *log = data;
	const struct entry *e = &log->walk.entry;

	while (walk_next_replicated(&log->walk)) {
		if (entry_is_directory(e) ?
			    entry_time(e->st.stx_ctime) != entry_time(e->st.stx_mtime) :
			    replaced_is_backdated(e, e->st.stx_ctime.tv_sec))
			replaced_log_add(log, e->path, e->st.stx_ctime.tv_sec);
		if (deadline_passed(&slice)) {
			(void)loop_timer_set(&log->step, 0);
			return;
		}
	}
	replaced_log_pause(log);
	log->record.scanning = false;
	replaced_log_save(log);
}

/* Records a backdated file under the topmost of its parents that has just appeared, if any. */
static void replaced_log_file(struct replaced_log *log, const char *path, long long now)
{
	char part[PATH_MAX];
	size_t length = 0;

	do {
		length += strcspn(path + length + 1, "/") + 1;
		(void)snprintf(part, sizeof(part), "%.*s", (int)length, path);
	} while (path[length] &&
		 path_times_get(&log->directories, part) < now - REPLACED_FILLING_S);
	replaced_log_add(log, part, now);
}

void replaced_log_note(struct replaced_log *log, const struct changes *changes)
{
	const long long now = time(NULL);
	AUTO_ENTRY struct entry e = ENTRY_INIT;
	AUTO_CLOSE int top = -1;

	if (!changes_any(changes) || trusted_path_open(log->setting->config->directory, &top, NULL))
		return;
	for (size_t i = 0; i < changes->count; i++) {
		const struct change *c = &changes->items[i];

		if (c->kind == CHANGE_DIRECTORY)
			path_times_set(&log->directories, c->path, now, now - REPLACED_FILLING_S);
		else if (c->kind == CHANGE_FILE && !entry_open(top, c->path, &e) &&
			 replaced_is_backdated(&e, now))
			replaced_log_file(log, c->path, now);
	}
	if (!changes->full)
		return;
	replaced_log_pause(log);
	log->top = TAKE_FD(top);
	walk_start(&log->walk, log->top, "", log->setting->filter);
	replaced_log_step(log);
}

void replaced_log_open(struct replaced_log *log, const struct setting *setting)
{
	AUTO_CLOSE int top = -1;
	struct stat st;

	*log = (struct replaced_log){
		.setting = setting, .unsaved = true, .top = -1, .walk = WALK_INIT};
	loop_timer_init(&log->step, setting->loop, replaced_log_step, log);
	if (!trusted_path_open(setting->config->directory, &top, NULL))
		(void)replaced_load(&log->record, top);
	/* Switching a symbolic link to the directory, as a rollback does, replaces everything. */
	if (!lstat(setting->config->directory, &st) && S_ISLNK(st.st_mode) &&
	    st.st_ctime > log->record.everything)
		log->record.everything = st.st_ctime;
	log->record.scanning = true;
}

void replaced_log_pause(struct replaced_log *log)
{
	loop_timer_clear(&log->step);
	walk_release(&log->walk);
	attr_close(&log->top);
	log->top = -1;
	log->unsaved = log->record.scanning = true;
}

void replaced_log_close(struct replaced_log *log)
{
	replaced_log_pause(log);
	path_times_release(&log->directories);
	changes_release(&log->record.paths);
}
