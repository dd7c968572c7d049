// SPDX-License-Identifier: BSD-3-Clause

#include "base/open_as.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/openat2.h>
#include <pwd.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#define OPEN_AS_GROUPS 1024
#define OPEN_AS_NO_GROUP 65534

/* Use the raw system call: the C library's setgroups() would change the groups of every thread. */
#ifdef SYS_setgroups32
#define OPEN_AS_SETGROUPS SYS_setgroups32
#else
#define OPEN_AS_SETGROUPS SYS_setgroups
#endif

struct open_as_identity {
	uid_t user;
	gid_t group, groups[OPEN_AS_GROUPS];
	int count;
};

/* setfsuid() and setfsgid() report no errors; an invalid ID queries the current one. */
static int open_as_switch(const struct open_as_identity *to)
{
	(void)setfsgid(to->group);
	(void)setfsuid(to->user);
	if (syscall(OPEN_AS_SETGROUPS, to->count, to->groups) < 0 ||
	    (gid_t)setfsgid((gid_t)-1) != to->group || (uid_t)setfsuid((uid_t)-1) != to->user)
		return -EPERM;
	return 0;
}

static int open_as_try(const struct open_as_identity *other, const char *path, int flags,
		       int *ret_fd)
{
	const struct open_how how = {.flags = (unsigned int)flags,
				     .resolve = RESOLVE_NO_MAGICLINKS};
	struct open_as_identity own = {.user = geteuid(), .group = getegid()};
	const int dumpable = prctl(PR_GET_DUMPABLE);
	int death_signal = 0, r;

	own.count = getgroups(OPEN_AS_GROUPS, own.groups);
	if (own.count < 0 || prctl(PR_GET_PDEATHSIG, &death_signal) < 0)
		return -errno;
	r = open_as_switch(other);
	if (!r) {
		*ret_fd = (int)syscall(SYS_openat2, AT_FDCWD, path, &how, sizeof(how));
		r = *ret_fd < 0 ? -errno : 0;
	}
	(void)open_as_switch(&own);
	/*
	 * Changing the identity resets the parent-death signal and the dumpable flag; restore them.
	 */
	(void)prctl(PR_SET_PDEATHSIG, death_signal);
	if (dumpable == 1)
		(void)prctl(PR_SET_DUMPABLE, 1);
	return r;
}

int open_as(uid_t user, const char *path, int flags, int *ret_fd)
{
	struct open_as_identity other = {.user = user, .group = OPEN_AS_NO_GROUP};
	struct passwd entry, *found = NULL;
	char strings[4096];
	int r;

	*ret_fd = -1;
	if (!user || geteuid()) {
		*ret_fd = open(path, flags);
		return *ret_fd < 0 ? -errno : 0;
	}
	if (!getpwuid_r(user, &entry, strings, sizeof(strings), &found) && found)
		other.group = found->pw_gid;
	r = open_as_try(&other, path, flags, ret_fd);
	if (r != -EACCES || !found)
		return r;
	/*
	 * Retry with the user's supplementary groups. They are looked up only now, because that may
	 * query a directory server.
	 */
	other.count = OPEN_AS_GROUPS;
	if (getgrouplist(found->pw_name, other.group, other.groups, &other.count) < 0)
		return r;
	return open_as_try(&other, path, flags, ret_fd);
}
