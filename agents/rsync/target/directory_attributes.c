// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/directory_attributes.h"

#include <errno.h>
#include <linux/limits.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include "base/attr.h"
#include "rsync/config.h"

struct directory_attributes {
	char names[XATTR_LIST_MAX];
	char wanted[XATTR_SIZE_MAX], present[XATTR_SIZE_MAX];
};

static bool directory_attributes_covers(const struct rsync_config *config, const char *name)
{
	if (!strncmp(name, "system.posix_acl_", strlen("system.posix_acl_")))
		return config->acls;
	return config->xattrs && strncmp(name, "system.", strlen("system.")) != 0;
}

static int directory_attributes_copy_one(struct directory_attributes *a, const char *name, int from,
					 int to)
{
	const ssize_t present = fgetxattr(to, name, a->present, sizeof(a->present));
	const ssize_t wanted = fgetxattr(from, name, a->wanted, sizeof(a->wanted));

	if (wanted < 0)
		return errno != ENODATA || fremovexattr(to, name) < 0 ? -errno : 1;
	if (wanted == present && !memcmp(a->wanted, a->present, (size_t)wanted))
		return 0;
	return fsetxattr(to, name, a->wanted, (size_t)wanted, 0) < 0 ? -errno : 1;
}

static int directory_attributes_copy_extended(const struct rsync_config *config, int from, int to)
{
	AUTO_FREE struct directory_attributes *a = malloc(sizeof(*a));
	int changed = 0;

	if (!a)
		return -ENOMEM;
	for (int side = 0; side < 2; side++) {
		const ssize_t length = flistxattr(side ? to : from, a->names, sizeof(a->names));

		if (length < 0)
			return errno == ENOTSUP ? 0 : -errno;
		for (const char *name = a->names; name < a->names + length;
		     name += strlen(name) + 1) {
			const int r = directory_attributes_covers(config, name) ?
					      directory_attributes_copy_one(a, name, from, to) :
					      0;

			if (r < 0)
				return r;
			changed |= r;
		}
	}
	return changed;
}

int directory_attributes_copy(const struct rsync_config *config, int from, int to)
{
	struct stat wanted, present;
	bool owner, mode;
	int r;

	if (fstat(from, &wanted) < 0 || fstat(to, &present) < 0)
		return -errno;
	owner = config->owner &&
		(wanted.st_uid != present.st_uid || wanted.st_gid != present.st_gid);
	mode = wanted.st_mode != present.st_mode;
	if ((owner && fchown(to, wanted.st_uid, wanted.st_gid) < 0) ||
	    (mode && fchmod(to, wanted.st_mode & 07777) < 0))
		return -errno;
	r = config->acls || config->xattrs ? directory_attributes_copy_extended(config, from, to) :
					     0;
	return r ? r : owner || mode;
}
