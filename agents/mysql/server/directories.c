// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/directories.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/fault.h"
#include "mysql/config.h"

#define DIRECTORIES_GROUPS 256

/*
 * Enters the next path component, creating it if necessary. Symbolic links are followed only in
 * directories owned by root or the current user, because another owner could redirect root
 * anywhere. Returns 1 if it created the directory, 0 if it existed, or -errno.
 */
static int directories_step(int *dir, const char *name)
{
	const int flags = O_PATH | O_DIRECTORY | O_CLOEXEC;
	const int made = !mkdirat(*dir, name, 0755);
	struct stat above;
	bool trusted;
	int next;

	if ((!made && errno != EEXIST) || fstat(*dir, &above) < 0)
		return -errno;
	trusted = above.st_uid == 0 || above.st_uid == geteuid();
	next = openat(*dir, name, flags | (made || !trusted ? O_NOFOLLOW : 0));
	if (next < 0)
		return -errno;
	attr_close(dir);
	*dir = next;
	return made;
}

/*
 * Creates a directory owned by `user`, and its parents. On error, `path` is truncated after the
 * component that failed.
 */
static int directories_make_one(char *path, const struct passwd *user)
{
	AUTO_CLOSE int dir = -1;
	int r = 0;

	if (!access(path, F_OK))
		return 0;
	dir = open("/", O_PATH | O_DIRECTORY | O_CLOEXEC);
	for (char *name = path, *end; *name; name = end) {
		char kept;

		name += strspn(name, "/");
		end = name + strcspn(name, "/");
		kept = *end;
		*end = '\0';
		if (*name)
			r = directories_step(&dir, name);
		if (r != -ENOTDIR && r < 0)
			return r;
		*end = kept; /* for -ENOTDIR the error names the whole path below the file */
		if (r < 0)
			return r;
	}
	if (r == 1 && geteuid() == 0 &&
	    fchownat(dir, "", user->pw_uid, user->pw_gid, AT_EMPTY_PATH) < 0)
		return -errno;
	return 0;
}

int directories_make(const struct mysql_config *config, const struct passwd *user,
		     struct fault *fault)
{
	const struct {
		const char *parameter, *file;
	} files[] = {{"socket", config->socket}, {"pid", config->pid}, {"log", config->log}};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		const char *slash = strrchr(files[i].file, '/');
		char path[PATH_MAX];
		int r;

		if (!slash || slash == files[i].file)
			continue;
		(void)snprintf(path, sizeof(path), "%.*s", (int)(slash - files[i].file),
			       files[i].file);
		r = directories_make_one(path, user);
		if (r)
			return fault_set(fault, FAULT_GENERIC, r,
					 "%s: cannot create directory %s: %s", files[i].parameter,
					 path, strerror(-r));
	}
	return 0;
}

/* Like access(2), as that user and its groups. Without root, checks the current user. */
static int directories_access(const char *path, int mode, const struct passwd *user)
{
	gid_t groups[DIRECTORIES_GROUPS];
	const gid_t group = getegid();
	const int count = geteuid() ? -1 : getgroups(DIRECTORIES_GROUPS, groups);
	int r = 0;

	if (count < 0)
		return access(path, mode) < 0 ? -errno : 0;
	if (initgroups(user->pw_name, user->pw_gid) < 0 || setegid(user->pw_gid) < 0 ||
	    seteuid(user->pw_uid) < 0)
		r = -errno;
	if (!r && faccessat(AT_FDCWD, path, mode, AT_EACCESS) < 0)
		r = -errno;
	if (seteuid(0) < 0 || setegid(group) < 0 || setgroups((size_t)count, groups) < 0)
		return -errno;
	return r;
}

int directories_check(const struct mysql_config *config, const struct passwd *user,
		      struct fault *fault)
{
	static const struct {
		const char *name;
		int mode;
	} files[] = {{".", R_OK | W_OK | X_OK},
		     {"mysql", R_OK | W_OK | X_OK},
		     {"ibdata1", R_OK | W_OK},
		     {"aria_log_control", R_OK | W_OK}};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		char path[PATH_MAX + 32];
		int r;

		(void)snprintf(path, sizeof(path), "%s/%s", config->datadir, files[i].name);
		r = directories_access(path, files[i].mode, user);
		if (r && r != -ENOENT)
			return fault_set(fault, FAULT_PERM, r,
					 "datadir: user '%.60s' cannot write to %s: %s",
					 user->pw_name, i ? path : config->datadir, strerror(-r));
	}
	return 0;
}

bool directories_disk_is_full(const struct mysql_config *config)
{
	struct statvfs disk;

	return !statvfs(config->datadir, &disk) && disk.f_blocks && !disk.f_bavail;
}
