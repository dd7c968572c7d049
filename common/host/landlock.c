// SPDX-License-Identifier: BSD-3-Clause

#include "host/landlock.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/landlock.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/attr.h"

#define LANDLOCK_MIN_ABI_VERSION 2 /* first ABI version that allows renames across directories */
#define LANDLOCK_REFER_RIGHT (1ULL << 13) /* missing from older kernel headers */
#define LANDLOCK_TRUNCATE_RIGHT (1ULL << 14)
#define LANDLOCK_TRUNCATE_MIN_ABI 3

#define LANDLOCK_DIRECTORY_RIGHTS                                                                  \
	(LANDLOCK_ACCESS_FS_REMOVE_DIR | LANDLOCK_ACCESS_FS_REMOVE_FILE |                          \
	 LANDLOCK_ACCESS_FS_MAKE_CHAR | LANDLOCK_ACCESS_FS_MAKE_DIR |                              \
	 LANDLOCK_ACCESS_FS_MAKE_REG | LANDLOCK_ACCESS_FS_MAKE_SOCK |                              \
	 LANDLOCK_ACCESS_FS_MAKE_FIFO | LANDLOCK_ACCESS_FS_MAKE_BLOCK |                            \
	 LANDLOCK_ACCESS_FS_MAKE_SYM | LANDLOCK_REFER_RIGHT)

static int landlock_allow_writes(int rules, const char *path, uint64_t file)
{
	AUTO_CLOSE int fd = open(path, O_PATH | O_CLOEXEC);
	struct landlock_path_beneath_attr beneath = {.parent_fd = fd};
	struct stat st;

	if (fd < 0)
		return errno == ENOENT || errno == ENOTDIR ? 0 : -errno;
	if (fstat(fd, &st) < 0)
		return -errno;
	beneath.allowed_access = S_ISDIR(st.st_mode) ? file | LANDLOCK_DIRECTORY_RIGHTS : file;
	if (syscall(SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &beneath, 0) < 0)
		return -errno;
	return 0;
}

int landlock_build_ruleset(const char *const *writable_paths, int *ret_rules)
{
	const long version =
		syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
	const uint64_t file = LANDLOCK_ACCESS_FS_WRITE_FILE |
			      (version < LANDLOCK_TRUNCATE_MIN_ABI ? 0 : LANDLOCK_TRUNCATE_RIGHT);
	const struct landlock_ruleset_attr handled = {.handled_access_fs =
							      file | LANDLOCK_DIRECTORY_RIGHTS};
	AUTO_CLOSE int rules = -1;
	int r;

	*ret_rules = -1;
	if (version < LANDLOCK_MIN_ABI_VERSION)
		return 0;
	rules = (int)syscall(SYS_landlock_create_ruleset, &handled, sizeof(handled), 0);
	if (rules < 0)
		return -errno;
	r = landlock_allow_writes(rules, "/dev/null", file);
	for (; !r && *writable_paths; writable_paths++)
		r = landlock_allow_writes(rules, *writable_paths, file);
	if (!r)
		*ret_rules = TAKE_FD(rules);
	return r;
}

int landlock_apply_ruleset(int rules)
{
	if (!syscall(SYS_landlock_restrict_self, rules, 0))
		return 0;
	/* Without CAP_SYS_ADMIN, as in a container, Landlock requires no_new_privs, which disables setuid. */
	if (errno != EPERM || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0 ||
	    syscall(SYS_landlock_restrict_self, rules, 0) < 0)
		return -errno;
	return 0;
}
