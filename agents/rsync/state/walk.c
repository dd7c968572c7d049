// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/walk.h"

#include <errno.h>
#include <string.h>

#include "rsync/state/filter.h"

static void walk_fail(struct walk *w, int error)
{
	/* Entries that are removed or replaced during the walk are not errors. */
	if (!w->error && error != -ENOENT && error != -ENOTDIR)
		w->error = error;
}

static void walk_push(struct walk *w, const char *path)
{
	buf_add(&w->waiting, "", 1);
	buf_adds(&w->waiting, path);
	walk_fail(w, buf_error(&w->waiting));
}

/* Takes ownership of the descriptor, which may be -1. */
static void walk_enter(struct walk *w, int directory, const char *path)
{
	AUTO_CLOSE int fd = directory;

	buf_clear(&w->parent);
	buf_addf(&w->parent, "%s%s", path, *path ? "/" : "");
	walk_fail(w, buf_error(&w->parent));
	w->directory = fd < 0 ? NULL : fdopendir(fd);
	if (w->directory)
		w->entry.parent = TAKE_FD(fd);
	else if (fd >= 0)
		walk_fail(w, -ENOMEM);
}

static void walk_pop(struct walk *w)
{
	const char *last = memrchr(w->waiting.data, '\0', w->waiting.length);
	int fd;

	walk_fail(w, entry_open_directory(w->top, last + 1, &fd));
	walk_enter(w, fd, last + 1);
	w->waiting.length = (size_t)(last - w->waiting.data);
}

static bool walk_read(struct walk *w)
{
	const struct dirent *found;
	int r;

	errno = 0;
	found = readdir(w->directory);
	if (!found) {
		walk_fail(w, -errno);
		(void)closedir(TAKE(w->directory));
		return false;
	}
	if (!strcmp(found->d_name, ".") || !strcmp(found->d_name, ".."))
		return false;
	buf_clear(&w->path);
	buf_adds(&w->path, w->parent.data);
	buf_adds(&w->path, found->d_name);
	w->entry.path = w->path.data;
	w->entry.name = found->d_name;
	r = buf_error(&w->path);
	if (w->types_only && found->d_type == DT_REG)
		w->entry.st = (struct statx){.stx_mode = S_IFREG};
	else if (!r)
		r = entry_stat(&w->entry);
	w->mounted = r == -EXDEV || r == -EBUSY;
	if (r && !w->mounted) {
		walk_fail(w, r);
		return false;
	}
	w->excluded = w->filter &&
		      filter_excludes(w->filter, w->path.data, entry_is_directory(&w->entry));
	w->descend = entry_is_directory(&w->entry) && !w->mounted && !w->excluded;
	return true;
}

void walk_start(struct walk *w, int top, const char *path, const struct filter *filter)
{
	walk_release(w);
	w->top = top;
	w->filter = filter;
	walk_push(w, path);
}

void walk_list(struct walk *w, int directory, const char *path, const struct filter *filter)
{
	walk_release(w);
	w->top = -1;
	w->filter = filter;
	w->types_only = true;
	walk_enter(w, directory, path);
}

bool walk_next(struct walk *w)
{
	if (w->descend)
		walk_push(w, w->path.data);
	w->descend = false;
	while (w->error != -ENOMEM && (w->directory || w->waiting.length)) {
		if (!w->directory)
			walk_pop(w);
		else if (walk_read(w))
			return true;
	}
	return false;
}

bool walk_next_replicated(struct walk *w)
{
	while (walk_next(w))
		if (!w->mounted && !w->excluded)
			return true;
	return false;
}

void walk_release(struct walk *w)
{
	if (w->directory)
		(void)closedir(w->directory);
	buf_release(&w->parent);
	buf_release(&w->path);
	buf_release(&w->waiting);
	*w = WALK_INIT;
}
