// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/trusted_path.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/fault.h"
#include "base/untrusted_dir.h"
#include "rsync/config.h"

#define TRUSTED_PATH_SYMLINKS_MAX 40 /* the kernel's limit for one path */

/* A link that another user may have placed. The directory at the end of the path decides on it. */
struct doubtful_link {
	char name[NAME_MAX + 1]; /* "" if there is none */
	uid_t owner;
};

struct path_resolution {
	int dir_fd;		    /* the directory reached so far */
	bool replaceable_by_others; /* another user can replace one of the components so far */
	unsigned links_followed;
	struct doubtful_link doubtful;
	bool hidden_from_link_owner; /* its owner may be unable to enter a directory after that link */
	bool refused;
};

static bool is_privileged_user(uid_t user)
{
	return !user || user == geteuid();
}

static bool is_replaceable_by_others(const struct stat *parent, const struct statx *entry)
{
	if (!is_privileged_user(parent->st_uid))
		return true;
	return parent->st_mode & (S_IWGRP | S_IWOTH) &&
	       !(parent->st_mode & S_ISVTX && is_privileged_user(entry->stx_uid));
}

/*
 * A rename updates the link's ctime and its directory's modification time. chgrp and chown update only
 * the former, and only the directory's owner can set the latter back. The margin allows for "ln -sfn",
 * which renames a new link.
 */
static bool symlink_was_never_renamed(const struct statx *link, const struct stat *parent)
{
	const int64_t created =
		(link->stx_mask & STATX_BTIME ? link->stx_btime : link->stx_mtime).tv_sec;

	return link->stx_ctime.tv_sec - 1 <= created ||
	       (is_privileged_user(parent->st_uid) && parent->st_mtime - 1 <= created);
}

/* Returns whether the users who can write to `parent` can also write to `destination`. */
static bool has_same_writers(const struct stat *parent, const struct stat *destination)
{
	if (!is_privileged_user(parent->st_uid) && destination->st_uid == parent->st_uid)
		return true;
	return is_privileged_user(parent->st_uid) && !(parent->st_mode & S_IWOTH) &&
	       destination->st_gid == parent->st_gid && destination->st_mode & S_IWGRP;
}

static bool is_replicated_directory(int directory)
{
	struct stat st;

	return !fstatat(directory, CONFIG_PRIVATE_DIR, &st, AT_SYMLINK_NOFOLLOW) &&
	       S_ISDIR(st.st_mode) && is_privileged_user(st.st_uid);
}

/* Returns whether the path ends in a directory to which the doubtful link gives no user new access. */
static bool destination_is_harmless(const struct path_resolution *at)
{
	struct stat destination;

	if (fstat(at->dir_fd, &destination) < 0)
		return false;
	if (!is_privileged_user(at->doubtful.owner))
		return destination.st_uid == at->doubtful.owner && !at->hidden_from_link_owner;
	return is_replicated_directory(at->dir_fd);
}

static bool is_snapshot_link(const char *name, const char *text)
{
	static const char store[] = SNAPSHOTS_DIR_SUFFIX "/0";
	const size_t length = strlen(name);

	if (strncmp(text, name, length) != 0 || strncmp(text + length, store, strlen(store)) != 0)
		return false;
	text += length + strlen(store);
	return !text[strspn(text, "0123456789.")];
}

static int trusted_path_walk(struct path_resolution *at, const char *path);

/* Returns false if the path has two doubtful links, and one destination cannot decide on both. */
static bool note_doubtful_link(struct path_resolution *at, const char *name, uid_t owner)
{
	const bool same_user = !is_privileged_user(owner) && owner == at->doubtful.owner;

	if (*at->doubtful.name)
		return same_user;
	at->doubtful = (struct doubtful_link){.owner = owner};
	(void)snprintf(at->doubtful.name, sizeof(at->doubtful.name), "%s", name);
	return true;
}

static int trusted_path_follow_link(struct path_resolution *at, const char *name, int link,
				    const struct statx *st, const struct stat *parent)
{
	const bool placed_by_root =
		is_privileged_user(st->stx_uid) &&
		(!is_replaceable_by_others(parent, st) || symlink_was_never_renamed(st, parent));
	const bool trusted = !at->replaceable_by_others || placed_by_root;
	char text[PATH_MAX + 1] = "";
	struct stat reached;
	int r;

	if (readlinkat(link, "", text, PATH_MAX) < 0)
		return -errno;
	if (++at->links_followed > TRUSTED_PATH_SYMLINKS_MAX)
		return -ELOOP;
	if (trusted || is_snapshot_link(name, text))
		return trusted_path_walk(at, text);
	if (is_privileged_user(st->stx_uid)) {
		r = trusted_path_walk(at, text);
		if (r || (!fstat(at->dir_fd, &reached) && has_same_writers(parent, &reached)))
			return r;
		at->refused = !note_doubtful_link(at, name, st->stx_uid);
		return at->refused ? -ELOOP : 0;
	}
	at->refused = !note_doubtful_link(at, name, st->stx_uid);
	return at->refused ? -ELOOP : trusted_path_walk(at, text);
}

/* The component is inspected through its descriptor, so that it cannot change after the check. */
static int trusted_path_open_component(struct path_resolution *at, const char *name)
{
	AUTO_CLOSE int fd = openat(at->dir_fd, name, O_PATH | O_NOFOLLOW | O_DIRECTORY | O_CLOEXEC);
	struct stat parent;
	struct statx st;

	/* The first attempt needs O_DIRECTORY to trigger an automount. */
	if (fd < 0 && errno == ENOTDIR)
		fd = openat(at->dir_fd, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0 || fstat(at->dir_fd, &parent) < 0 ||
	    statx(fd, "", AT_EMPTY_PATH, STATX_BASIC_STATS | STATX_BTIME, &st) < 0)
		return -errno;
	at->replaceable_by_others = at->replaceable_by_others ||
				    is_replaceable_by_others(&parent, &st);
	if (*at->doubtful.name && parent.st_uid != at->doubtful.owner &&
	    !(parent.st_mode & S_IXOTH))
		at->hidden_from_link_owner = true;
	if (S_ISLNK(st.stx_mode))
		return trusted_path_follow_link(at, name, fd, &st, &parent);
	cleanup_close(&at->dir_fd);
	at->dir_fd = TAKE_FD(fd);
	return S_ISDIR(st.stx_mode) ? 0 : -ENOTDIR;
}

static int trusted_path_walk(struct path_resolution *at, const char *path)
{
	AUTO_FREE char *copy = strdup(path);
	int r = copy ? 0 : -ENOMEM;

	if (*path == '/' || at->dir_fd < 0) {
		cleanup_close(&at->dir_fd);
		at->dir_fd = open(*path == '/' ? "/" : ".", O_PATH | O_CLOEXEC);
	}
	for (char *rest = copy, *name; !r && (name = strsep(&rest, "/"));)
		r = *name ? trusted_path_open_component(at, name) : 0;
	return r;
}

int trusted_path_open(const char *path, int *ret_dir, struct fault *fault)
{
	static const struct open_how direct = {.flags = O_RDONLY | O_DIRECTORY | O_CLOEXEC,
					       .resolve = RESOLVE_NO_SYMLINKS};
	struct path_resolution at = {.dir_fd = -1};
	int r;

	/* Most paths contain no link, and each pass resolves its directory several times. */
	*ret_dir = (int)syscall(SYS_openat2, AT_FDCWD, path, &direct, sizeof(direct));
	if (*ret_dir >= 0)
		return 0;
	r = *path ? trusted_path_walk(&at, path) : -ENOENT;
	/* A missing destination of root's link is reported as such: it may have been unmounted. */
	if (*at.doubtful.name && !at.refused)
		at.refused = r ? !is_privileged_user(at.doubtful.owner) :
				 !destination_is_harmless(&at);
	if (at.refused)
		r = -ELOOP;
	*ret_dir = r ? -1 : openat(at.dir_fd, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (!r && *ret_dir < 0)
		r = -errno;
	cleanup_close(&at.dir_fd);
	if (at.refused)
		return fault_set(
			fault, FAULT_GENERIC, r,
			"refusing symbolic link %.40s in %.100s: a user other than root may have placed it; remove it, or recreate it as root",
			at.doubtful.name, path);
	return fault_set_errno(fault, r, "cannot open %s", path);
}

static int apply_to_parent(const char *path, int (*get)(const char *, int *, struct fault *),
			   int *ret_dir, struct fault *fault)
{
	const char *slash = strrchr(path, '/');
	AUTO_FREE char *parent = strndup(path, slash > path ? (size_t)(slash - path) : 1);

	return parent ? get(parent, ret_dir, fault) : -ENOMEM;
}

int trusted_path_open_parent(const char *path, int *ret_dir, struct fault *fault)
{
	return apply_to_parent(path, trusted_path_open, ret_dir, fault);
}

int trusted_path_mkdirs(const char *path, int *ret_dir, struct fault *fault)
{
	AUTO_CLOSE int parent = -1;
	int r = trusted_path_open(path, ret_dir, NULL);

	if (!r)
		return 0;
	if (r == -ENOENT && !apply_to_parent(path, trusted_path_mkdirs, &parent, NULL))
		(void)mkdirat(parent, strrchr(path, '/') + 1, 0755);
	return trusted_path_open(path, ret_dir, fault);
}

char *trusted_path_resolve(const char *path)
{
	char link[32], text[PATH_MAX + 1] = "";
	AUTO_CLOSE int directory = -1;

	if (trusted_path_open(path, &directory, NULL))
		return NULL;
	(void)snprintf(link, sizeof(link), "/proc/self/fd/%d", directory);
	return readlink(link, text, PATH_MAX) < 0 ? NULL : strdup(text);
}

/* The private directory ------------------------------------------------------------------------ */

int private_dir_set_fault(const char *directory, const char *path, int error, struct fault *fault)
{
	const char *slash = *path ? "/" : "";

	if (error == -ELOOP)
		return fault_set(
			fault, FAULT_GENERIC, error,
			"%s/" CONFIG_PRIVATE_DIR
			"%s%s is a symbolic link or is inside one, which is not allowed: remove the link",
			directory, slash, path);
	return fault_set_errno(fault, error, "%s/" CONFIG_PRIVATE_DIR "%s%s", directory, slash,
			       path);
}

/* `chmod -R` and `chown -R` on the replicated directory also change .quorate. This undoes that. */
static void private_dir_restrict(int private_dir)
{
	struct stat st;

	if (!fstat(private_dir, &st) &&
	    ((st.st_mode & 0777) == 0700 || !fchmod(private_dir, 0700)) && st.st_uid != geteuid())
		(void)!fchown(private_dir, geteuid(), (gid_t)-1);
}

void private_dir_restore_permissions(const char *directory)
{
	AUTO_CLOSE int private_dir = -1;

	if (!private_dir_open(directory, "", &private_dir, NULL))
		private_dir_restrict(private_dir);
}

int private_dir_open(const char *directory, const char *path, int *ret_dir, struct fault *fault)
{
	AUTO_CLOSE int top_fd = -1, private_dir = -1;
	int r = trusted_path_open(directory, &top_fd, fault);

	if (r)
		return r;
	r = untrusted_dir_open_subdir(top_fd, CONFIG_PRIVATE_DIR, &private_dir);
	if (!r)
		r = untrusted_dir_open_subdir(private_dir, *path ? path : ".", ret_dir);
	return private_dir_set_fault(directory, private_dir < 0 ? "" : path, r, fault);
}

int private_dir_make_subdir(int parent, const char *name, int *ret_dir)
{
	const int r = untrusted_dir_make_subdir(parent, name, ret_dir);

	if (!r)
		private_dir_restrict(*ret_dir);
	return r;
}

void private_dir_hide_from_git(int dir)
{
	static const char everything[] = "*\n";
	struct stat st;

	if (fstatat(dir, GIT_IGNORE_FILE, &st, AT_SYMLINK_NOFOLLOW) < 0 && errno == ENOENT)
		(void)untrusted_dir_replace_file(dir, GIT_IGNORE_FILE, everything,
						 strlen(everything));
}

int private_dir_make(const char *directory, int *ret_dir, struct fault *fault)
{
	AUTO_CLOSE int top_fd = -1;
	int r = trusted_path_open(directory, &top_fd, fault);

	if (r)
		return r;
	r = private_dir_make_subdir(top_fd, CONFIG_PRIVATE_DIR, ret_dir);
	if (!r)
		private_dir_hide_from_git(*ret_dir);
	return private_dir_set_fault(directory, "", r, fault);
}
