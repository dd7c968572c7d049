// SPDX-License-Identifier: BSD-3-Clause

#include "base/untrusted_dir.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/openat2.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/file.h"

#define REMOVE_DEPTH_MAX 100 /* maximum recursion; each level holds a descriptor */

int untrusted_dir_open(const char *path, int *ret_dir)
{
	*ret_dir = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	return *ret_dir < 0 ? -errno : 0;
}

int untrusted_dir_open_subdir(int dir, const char *path, int *ret_dir)
{
	const struct open_how how = {.flags = O_RDONLY | O_DIRECTORY | O_CLOEXEC,
				     .resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS};

	*ret_dir = (int)syscall(SYS_openat2, dir, path, &how, sizeof(how));
	return *ret_dir < 0 ? -errno : 0;
}

int untrusted_dir_make_subdir(int dir, const char *name, int *ret_dir)
{
	*ret_dir = -1;
	if (mkdirat(dir, name, 0700) < 0 && errno != EEXIST)
		return -errno;
	return untrusted_dir_open_subdir(dir, name, ret_dir);
}

/* Without O_NONBLOCK, opening a FIFO that has no writer would block forever. */
#define READ_OPEN_FLAGS (O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC)

static int check_regular_file(int fd, struct stat *st)
{
	if (fstat(fd, st) < 0)
		return -errno;
	if (!S_ISREG(st->st_mode))
		return S_ISDIR(st->st_mode) ? -EISDIR : -EINVAL;
	return 0;
}

int untrusted_dir_read_file(int dir, const char *name, size_t limit, struct buf *buf)
{
	AUTO_CLOSE int fd = openat(dir, name, READ_OPEN_FLAGS | O_NOFOLLOW);
	struct stat st;
	int r = fd < 0 ? -errno : check_regular_file(fd, &st);

	return r ? r : file_read_fd(fd, limit, buf);
}

int untrusted_dir_create_file(int dir, const char *name, int *ret_fd)
{
	*ret_fd = openat(dir, name, O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
	return *ret_fd < 0 ? -errno : 0;
}

int untrusted_dir_replace_file(int dir, const char *name, const void *bytes, size_t length)
{
	AUTO_BUF struct buf temporary = BUF_INIT;
	AUTO_CLOSE int fd = -1;
	int r;

	buf_addf(&temporary, "%s" FILE_TEMP_SUFFIX, name);
	if (buf_error(&temporary))
		return -ENOMEM;
	(void)unlinkat(dir, temporary.data, 0);
	r = untrusted_dir_create_file(dir, temporary.data, &fd);
	if (r)
		return r;
	r = file_write_fd(fd, bytes, length);
	if (!r && (fsync(fd) < 0 || renameat(dir, temporary.data, dir, name) < 0 || fsync(dir) < 0))
		r = -errno;
	if (r)
		(void)unlinkat(dir, temporary.data, 0);
	return r;
}

struct dir_removal {
	dev_t top_dir_device;
	int top_dir_fd;	      /* the directory that is being removed */
	bool hit_depth_limit; /* a directory at REMOVE_DEPTH_MAX was moved to the top */
};

static int remove_recursive(struct dir_removal *removal, int dir, const char *name, int depth);

/* Removes all that it can, and returns the first error. */
static int remove_contents(struct dir_removal *removal, int fd, int depth)
{
	AUTO_DIR DIR *directory = fdopendir(fd);
	int r = 0;

	if (!directory) {
		(void)close(fd);
		return -ENOMEM;
	}
	if (depth == 1)
		removal->top_dir_fd = fd;
	for (const struct dirent *entry; (entry = readdir(directory));) {
		const bool dots = !strcmp(entry->d_name, ".") || !strcmp(entry->d_name, "..");
		const int error = dots ? 0 : remove_recursive(removal, fd, entry->d_name, depth);

		r = r ? r : error;
	}
	return r;
}

/* Removes name recursively. Does not descend into mount points. */
static int remove_recursive(struct dir_removal *removal, int dir, const char *name, int depth)
{
	AUTO_CLOSE int fd = -1;
	char moved[32];
	struct stat st;
	int r;

	if (!unlinkat(dir, name, 0) || errno == ENOENT)
		return 0;
	r = -errno;
	if (!unlinkat(dir, name, AT_REMOVEDIR))
		return 0;
	/* Empty the directory even if it cannot be removed itself. */
	if (untrusted_dir_open_subdir(dir, name, &fd))
		return r;
	if (fstat(fd, &st) < 0 || st.st_dev != removal->top_dir_device)
		return -EXDEV;
	if (depth == REMOVE_DEPTH_MAX) { /* the next round removes it from the top */
		(void)snprintf(moved, sizeof(moved), ".deep-%llu", (unsigned long long)st.st_ino);
		removal->hit_depth_limit = true;
		return renameat(dir, name, removal->top_dir_fd, moved) < 0 ? -errno : 0;
	}
	r = remove_contents(removal, TAKE_FD(fd), depth + 1);
	if (r || !unlinkat(dir, name, AT_REMOVEDIR))
		return r;
	return !depth && removal->hit_depth_limit ? -EAGAIN : -errno;
}

int untrusted_dir_remove_files(int dir)
{
	const int fd = openat(dir, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	AUTO_DIR DIR *directory = fd < 0 ? NULL : fdopendir(fd);

	if (!directory) {
		const int r = -errno;

		cleanup_close(&fd);
		return r;
	}
	for (const struct dirent *entry; (entry = readdir(directory));)
		(void)unlinkat(fd, entry->d_name, 0);
	return 0;
}

int untrusted_dir_remove_entry(int dir, const char *name)
{
	struct dir_removal removal;
	struct stat st;
	int r;

	if (fstat(dir, &st) < 0)
		return -errno;
	do {
		removal = (struct dir_removal){.top_dir_device = st.st_dev};
		r = remove_recursive(&removal, dir, name, 0);
	} while (r == -EAGAIN && removal.hit_depth_limit);
	return r;
}

#define USER_GROUPS_MAX 1024
#define NOGROUP_GID 65534

/* Use the raw system call: the C library's setgroups() would change the groups of every thread. */
#ifdef SYS_setgroups32
#define SETGROUPS_SYSCALL SYS_setgroups32
#else
#define SETGROUPS_SYSCALL SYS_setgroups
#endif

struct user_credentials {
	uid_t uid;
	gid_t gid, groups[USER_GROUPS_MAX];
	int group_count;
};

/* setfsuid() and setfsgid() report no errors; an invalid ID queries the current one. */
static int switch_fs_credentials(const struct user_credentials *to)
{
	(void)setfsgid(to->gid);
	(void)setfsuid(to->uid);
	if (syscall(SETGROUPS_SYSCALL, to->group_count, to->groups) < 0 ||
	    (gid_t)setfsgid((gid_t)-1) != to->gid || (uid_t)setfsuid((uid_t)-1) != to->uid)
		return -EPERM;
	return 0;
}

static int open_with_credentials(const struct user_credentials *other, const char *path, int flags,
				 int *ret_fd)
{
	const struct open_how how = {.flags = (unsigned int)flags,
				     .resolve = RESOLVE_NO_MAGICLINKS};
	struct user_credentials own = {.uid = geteuid(), .gid = getegid()};
	const int dumpable = prctl(PR_GET_DUMPABLE);
	int death_signal = 0, r;

	own.group_count = getgroups(USER_GROUPS_MAX, own.groups);
	if (own.group_count < 0 || prctl(PR_GET_PDEATHSIG, &death_signal) < 0)
		return -errno;
	r = switch_fs_credentials(other);
	if (!r) {
		*ret_fd = (int)syscall(SYS_openat2, AT_FDCWD, path, &how, sizeof(how));
		r = *ret_fd < 0 ? -errno : 0;
	}
	(void)switch_fs_credentials(&own);
	/* Changing the identity has reset the parent-death signal and the dumpable flag. */
	(void)prctl(PR_SET_PDEATHSIG, death_signal);
	if (dumpable == 1)
		(void)prctl(PR_SET_DUMPABLE, 1);
	return r;
}

/*
 * Opens `path` with the file system identity of `user`, in the calling thread only, so that the kernel
 * checks every directory and link as it would for that user. Links such as /proc/self/fd/N are not
 * followed. A caller that is not root uses its own permissions. Returns 0 or -errno.
 */
static int open_as_user(uid_t user, const char *path, int flags, int *ret_fd)
{
	struct user_credentials other = {.uid = user, .gid = NOGROUP_GID};
	struct passwd entry, *found = NULL;
	char strings[4096];
	int r;

	*ret_fd = -1;
	if (!user || geteuid()) {
		*ret_fd = open(path, flags);
		return *ret_fd < 0 ? -errno : 0;
	}
	if (!getpwuid_r(user, &entry, strings, sizeof(strings), &found) && found)
		other.gid = found->pw_gid;
	r = open_with_credentials(&other, path, flags, ret_fd);
	if (r != -EACCES || !found)
		return r;
	/*
	 * Retry with the user's supplementary groups. They are looked up only now, because that may
	 * query a directory server.
	 */
	other.group_count = USER_GROUPS_MAX;
	if (getgrouplist(found->pw_name, other.gid, other.groups, &other.group_count) < 0)
		return r;
	return open_with_credentials(&other, path, flags, ret_fd);
}

int file_open_as_user(const char *path, uid_t user, int *ret_fd)
{
	AUTO_CLOSE int fd = -1;
	struct stat st = {.st_mode = 0};
	int r = open_as_user(user, path, READ_OPEN_FLAGS, &fd);

	if (!r)
		r = check_regular_file(fd, &st);
	if (r)
		return r == -EACCES ? -EPERM : r;
	if (user && st.st_uid != user && !(st.st_mode & S_IROTH))
		return -EPERM;
	*ret_fd = TAKE_FD(fd);
	return 0;
}
