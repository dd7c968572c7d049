// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/entry.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/openat2.h>
#include <signal.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/untrusted_dir.h"
#include "rsync/state/filter.h"

int entry_open_directory(int top_fd, const char *path, int *ret_dir)
{
	const struct open_how how = {.flags = O_RDONLY | O_DIRECTORY | O_CLOEXEC,
				     .resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS |
						RESOLVE_NO_XDEV};

	*ret_dir = (int)syscall(SYS_openat2, top_fd, *path ? path : ".", &how, sizeof(how));
	if (*ret_dir >= 0)
		return 0;
	return errno == ELOOP ? -ENOTDIR : -errno;
}

int entry_stat(struct fs_entry *e)
{
	struct stat parent;

	memset(&e->st, 0, sizeof(e->st));
	if (statx(e->parent_fd, e->name, AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT,
		  STATX_BASIC_STATS | STATX_BTIME, &e->st) < 0)
		return -errno;
	if (e->st.stx_attributes & STATX_ATTR_MOUNT_ROOT)
		return entry_is_directory(e) ? -EXDEV : -EBUSY;
	/* A Btrfs subvolume is not a mount, but rsync treats it as another filesystem. */
	if (entry_is_directory(e) && !fstat(e->parent_fd, &parent) &&
	    parent.st_dev != makedev(e->st.stx_dev_major, e->st.stx_dev_minor))
		return -EXDEV;
	return 0;
}

char *entry_parent_path(const char *path)
{
	const char *slash = strrchr(path, '/');

	return strndup(path, slash ? (size_t)(slash - path) : 0);
}

int entry_open(int top_fd, const char *path, struct fs_entry *e)
{
	const char *slash = strrchr(path, '/');
	AUTO_FREE char *parent = entry_parent_path(path);
	int r;

	entry_close(e);
	*e = (struct fs_entry){.parent_fd = -1, .path = path, .name = slash ? slash + 1 : path};
	r = parent ? entry_open_directory(top_fd, parent, &e->parent_fd) : -ENOMEM;
	return r ? r : entry_stat(e);
}

void entry_close(struct fs_entry *e)
{
	cleanup_close(&e->parent_fd);
	e->parent_fd = -1;
}

static int entry_copy_owner_and_mode(int fd, const struct fs_entry *model)
{
	/*
	 * If the owner cannot be set, as on some filesystems, keep only the owner's permissions: a
	 * set-ID bit would apply to the wrong user.
	 */
	const mode_t mask = fchown(fd, model->st.stx_uid, model->st.stx_gid) < 0 ? 0700 : 07777;

	return fchmod(fd, model->st.stx_mode & mask) < 0 ? -errno : 0;
}

static int entry_make_directory(int top_fd, const char *path, int model)
{
	AUTO_FS_ENTRY struct fs_entry made = FS_ENTRY_INIT, like = FS_ENTRY_INIT;
	AUTO_CLOSE int dir = -1;
	int r = entry_open(top_fd, path, &made);

	if (r != -ENOENT || made.parent_fd < 0)
		return r;
	r = untrusted_dir_make_subdir(made.parent_fd, made.name, &dir);
	if (r || entry_open(model, path, &like) || !entry_is_directory(&like))
		return r;
	return entry_copy_owner_and_mode(dir, &like);
}

int entry_open_creating_parents(int top_fd, const char *path, int model, struct fs_entry *e)
{
	int r = entry_open(top_fd, path, e);

	if (r != -ENOENT || e->parent_fd >= 0)
		return r;
	for (const char *slash = strchr(path, '/'); slash; slash = strchr(slash + 1, '/')) {
		AUTO_FREE char *parent = strndup(path, (size_t)(slash - path));

		r = parent ? entry_make_directory(top_fd, parent, model) : -ENOMEM;
		if (r)
			return r;
	}
	return entry_open(top_fd, path, e);
}

int entry_open_file(const struct fs_entry *e, int *ret_fd)
{
	if (!entry_is_file(e))
		return -EINVAL;
	*ret_fd = openat(e->parent_fd, e->name,
			 O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
	return *ret_fd < 0 ? -errno : 0;
}

bool entry_is_directory(const struct fs_entry *e)
{
	return S_ISDIR(e->st.stx_mode);
}

bool entry_is_file(const struct fs_entry *e)
{
	return S_ISREG(e->st.stx_mode);
}

bool entry_is_symlink(const struct fs_entry *e)
{
	return S_ISLNK(e->st.stx_mode);
}

bool entry_same_inode(const struct fs_entry *a, const struct fs_entry *b)
{
	return a->st.stx_ino == b->st.stx_ino && a->st.stx_dev_major == b->st.stx_dev_major &&
	       a->st.stx_dev_minor == b->st.stx_dev_minor;
}

bool entry_is_open_for_writing(const struct fs_entry *e)
{
	AUTO_CLOSE int fd = -1;
	const int r = entry_open_file(e, &fd);

	if (r)
		return r == -EAGAIN; /* another process holds a write lease */
	/* A broken lease sends a signal. SIGIO would kill the daemon; SIGURG is ignored. */
	return !fcntl(fd, F_SETSIG, SIGURG) && fcntl(fd, F_SETLEASE, F_RDLCK) < 0 &&
	       errno == EAGAIN;
}

int entry_compare_next_block(int first_fd, int second_fd)
{
	char one[4 * PATH_MAX], other[sizeof(one)];
	const ssize_t n = read(first_fd, one, sizeof(one));

	if (n < 0 || read(second_fd, other, (size_t)n) != n || memcmp(one, other, (size_t)n) != 0)
		return -1;
	return !n;
}

bool entry_is_prefix_of(const struct fs_entry *a, const struct fs_entry *b)
{
	AUTO_CLOSE int first = -1, second = -1;
	int r = 0;

	if (!entry_is_file(a) || !entry_is_file(b) || a->st.stx_size > b->st.stx_size ||
	    a->st.stx_size > ENTRY_COMPARE_BYTES_MAX || entry_open_file(a, &first) ||
	    entry_open_file(b, &second))
		return false;
	while (!r)
		r = entry_compare_next_block(first, second);
	return r > 0;
}

bool entry_same_content(const struct fs_entry *a, const struct fs_entry *b)
{
	char one[PATH_MAX], other[sizeof(one)];
	ssize_t n;

	if (a->st.stx_size != b->st.stx_size)
		return false;
	if (!entry_is_symlink(a))
		return entry_is_prefix_of(a, b);
	n = readlinkat(a->parent_fd, a->name, one, sizeof(one));
	return n > 0 && readlinkat(b->parent_fd, b->name, other, sizeof(other)) == n &&
	       !memcmp(one, other, (size_t)n);
}

static int entry_copy_file(const struct fs_entry *from, const struct fs_entry *to, bool durable)
{
	const struct timespec times[] = {{.tv_nsec = UTIME_OMIT},
					 {.tv_sec = from->st.stx_mtime.tv_sec,
					  .tv_nsec = from->st.stx_mtime.tv_nsec}};
	AUTO_CLOSE int in = -1, out = -1;
	int r = entry_open_file(from, &in);
	ssize_t n = 1;

	if (!r)
		r = untrusted_dir_create_file(to->parent_fd, to->name, &out);
	if (r)
		return r;
	while (n > 0)
		n = sendfile(out, in, NULL, INT_MAX);
	r = n < 0 ? -errno : entry_copy_owner_and_mode(out, from);
	if (!r &&
	    (futimens(out, times) < 0 || (durable && (fsync(out) < 0 || fsync(to->parent_fd) < 0))))
		r = -errno;
	if (r)
		(void)unlinkat(to->parent_fd, to->name, 0);
	return r;
}

int entry_copy(const struct fs_entry *from, const struct fs_entry *to, bool durable)
{
	char text[PATH_MAX + 1] = "";

	if (entry_is_file(from))
		return entry_copy_file(from, to, durable);
	if (entry_is_symlink(from)) {
		if (readlinkat(from->parent_fd, from->name, text, PATH_MAX) < 0 ||
		    symlinkat(text, to->parent_fd, to->name) < 0)
			return -errno;
	} else if (mknodat(to->parent_fd, to->name, from->st.stx_mode,
			   makedev(from->st.stx_rdev_major, from->st.stx_rdev_minor)) < 0) {
		return -errno;
	}
	if (fchownat(to->parent_fd, to->name, from->st.stx_uid, from->st.stx_gid,
		     AT_SYMLINK_NOFOLLOW) < 0 &&
	    errno != EPERM)
		return -errno;
	return 0;
}

int64_t statx_time_ns(struct statx_timestamp time)
{
	/* Calculated unsigned, because a user may set a file time that overflows. */
	return (int64_t)((uint64_t)time.tv_sec * NS_PER_SEC + time.tv_nsec);
}

bool path_is_within(const char *path, const char *above)
{
	const size_t length = strlen(above);

	return !strncmp(path, above, length) && (!path[length] || path[length] == '/');
}

/* Walking a directory -------------------------------------------------------------------------- */

static void walk_record_error(struct dir_walk *w, int error)
{
	/* Entries that are removed or replaced during the walk are not errors. */
	if (!w->error && error != -ENOENT && error != -ENOTDIR)
		w->error = error;
}

static void walk_queue_dir(struct dir_walk *w, const char *path)
{
	buf_add(&w->pending_dirs, "", 1);
	buf_adds(&w->pending_dirs, path);
	walk_record_error(w, buf_error(&w->pending_dirs));
}

/* Takes ownership of the descriptor, which may be -1. */
static void walk_enter_dir(struct dir_walk *w, int directory, const char *path)
{
	AUTO_CLOSE int fd = directory;

	buf_clear(&w->parent_path);
	buf_addf(&w->parent_path, "%s%s", path, *path ? "/" : "");
	walk_record_error(w, buf_error(&w->parent_path));
	w->dir_stream = fd < 0 ? NULL : fdopendir(fd);
	if (w->dir_stream)
		w->entry.parent_fd = TAKE_FD(fd);
	else if (fd >= 0)
		walk_record_error(w, -ENOMEM);
}

static void walk_enter_next_dir(struct dir_walk *w)
{
	const char *last = memrchr(w->pending_dirs.data, '\0', w->pending_dirs.length);
	int fd;

	walk_record_error(w, entry_open_directory(w->top_fd, last + 1, &fd));
	walk_enter_dir(w, fd, last + 1);
	w->pending_dirs.length = (size_t)(last - w->pending_dirs.data);
}

static bool walk_read_entry(struct dir_walk *w)
{
	const struct dirent *found;
	int r;

	errno = 0;
	found = readdir(w->dir_stream);
	if (!found) {
		walk_record_error(w, -errno);
		(void)closedir(TAKE_PTR(w->dir_stream));
		return false;
	}
	if (!strcmp(found->d_name, ".") || !strcmp(found->d_name, ".."))
		return false;
	buf_clear(&w->path);
	buf_adds(&w->path, w->parent_path.data);
	buf_adds(&w->path, found->d_name);
	w->entry.path = w->path.data;
	w->entry.name = found->d_name;
	r = buf_error(&w->path);
	if (w->skip_file_stat && found->d_type == DT_REG)
		w->entry.st = (struct statx){.stx_mode = S_IFREG};
	else if (!r)
		r = entry_stat(&w->entry);
	w->is_mount = r == -EXDEV || r == -EBUSY;
	if (r && !w->is_mount) {
		walk_record_error(w, r);
		return false;
	}
	w->excluded = w->filter &&
		      filter_excludes_leaf(w->filter, w->path.data, entry_is_directory(&w->entry));
	w->descend = entry_is_directory(&w->entry) && !w->is_mount && !w->excluded;
	return true;
}

void walk_start(struct dir_walk *w, int top_fd, const char *path, const struct filter *filter)
{
	walk_release(w);
	w->top_fd = top_fd;
	w->filter = filter;
	walk_queue_dir(w, path);
}

void walk_start_single_dir(struct dir_walk *w, int directory, const char *path,
			   const struct filter *filter)
{
	walk_release(w);
	w->top_fd = -1;
	w->filter = filter;
	w->skip_file_stat = true;
	walk_enter_dir(w, directory, path);
}

bool walk_is_seeking(struct dir_walk *w)
{
	if (w->prefetched)
		return false;
	if (w->descend)
		walk_queue_dir(w, w->path.data);
	w->descend = false;
	if (w->error == -ENOMEM || (!w->dir_stream && !w->pending_dirs.length))
		return false;
	if (w->dir_stream)
		w->prefetched = walk_read_entry(w);
	else
		walk_enter_next_dir(w);
	return !w->prefetched;
}

bool walk_is_seeking_replicated(struct dir_walk *w)
{
	if (walk_is_seeking(w))
		return true;
	if (!w->prefetched || (!w->is_mount && !w->excluded))
		return false;
	w->prefetched = false;
	return true;
}

bool walk_next(struct dir_walk *w)
{
	bool found;

	while (walk_is_seeking(w))
		;
	found = w->prefetched;
	w->prefetched = false;
	return found;
}

bool walk_next_replicated(struct dir_walk *w)
{
	while (walk_is_seeking_replicated(w))
		;
	return walk_next(w);
}

void walk_release(struct dir_walk *w)
{
	cleanup_closedir(&w->dir_stream);
	buf_release(&w->parent_path);
	buf_release(&w->path);
	buf_release(&w->pending_dirs);
	*w = DIR_WALK_INIT;
}
