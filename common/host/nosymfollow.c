// SPDX-License-Identifier: BSD-3-Clause

#include "host/nosymfollow.h"

#include <fcntl.h>
#include <linux/mount.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/attr.h"

#define STATFS_NOSYMFOLLOW 0x2000 /* ST_NOSYMFOLLOW of statfs(2), which older C libraries lack */

bool nosymfollow_root_mount_is_shared(void)
{
	FILE *mounts = fopen("/proc/self/mountinfo", "re");
	AUTO_FREE char *line = NULL;
	char point[3], tag[8];
	bool shared = false;
	size_t size = 0;

	if (!mounts)
		return false;
	while (getline(&line, &size, mounts) > 0)
		if (sscanf(line, "%*s %*s %*s %*s %2s %*s %7s", point, tag) == 2 &&
		    !strcmp(point, "/"))
			shared = !strcmp(tag, "shared:");
	(void)fclose(mounts);
	return shared;
}

static int clone_cwd_mount(void)
{
	return (int)syscall(SYS_open_tree, AT_FDCWD, ".",
			    OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_RECURSIVE);
}

static bool attach_mount_at_cwd(int mount)
{
	return !syscall(SYS_move_mount, mount, "", AT_FDCWD, ".", MOVE_MOUNT_F_EMPTY_PATH);
}

void nosymfollow_restrict_cwd(void)
{
	const struct mount_attr attributes = {.attr_set = MOUNT_ATTR_NOSYMFOLLOW};
	AUTO_CLOSE int restricted = -1, ordinary = -1;

	if (unshare(CLONE_NEWNS) < 0 ||
	    syscall(SYS_mount, NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) < 0)
		return;
	restricted = clone_cwd_mount();
	ordinary = clone_cwd_mount();
	/* The ordinary mount covers the other one, because the program's own files may be in there. */
	if (!syscall(SYS_mount_setattr, restricted, "", AT_EMPTY_PATH | AT_RECURSIVE, &attributes,
		     sizeof(attributes)) &&
	    attach_mount_at_cwd(restricted) && !fchdir(restricted))
		(void)attach_mount_at_cwd(ordinary);
}

bool nosymfollow_is_active(const char *path)
{
	struct statfs fs;

	return !statfs(path, &fs) && fs.f_flags & STATFS_NOSYMFOLLOW;
}
