// SPDX-License-Identifier: BSD-3-Clause

#include "base/selinux.h"

#include <stdio.h>
#include <string.h>
#include <sys/xattr.h>

#define SELINUX_XATTR "security.selinux"
#define SELINUX_LABEL_MAX 512
#define PROC_FD_PATH_MAX 32

/* fgetxattr(2) and fsetxattr(2) reject O_PATH descriptors. */
static const char *selinux_proc_fd_path(int fd, char path[PROC_FD_PATH_MAX])
{
	(void)snprintf(path, PROC_FD_PATH_MAX, "/proc/self/fd/%d", fd);
	return path;
}

/* Reads "USER:ROLE:TYPE[:LEVEL]". Returns whether the file has a label. */
static bool selinux_read_label(int fd, char label[SELINUX_LABEL_MAX])
{
	char path[PROC_FD_PATH_MAX];
	const ssize_t n = getxattr(selinux_proc_fd_path(fd, path), SELINUX_XATTR, label,
				   SELINUX_LABEL_MAX - 1);

	label[n < 0 ? 0 : n] = '\0';
	return *label;
}

bool selinux_has_label(int fd)
{
	char label[SELINUX_LABEL_MAX];

	return selinux_read_label(fd, label);
}

void selinux_copy_label(int fd, int model, const char *type)
{
	char label[SELINUX_LABEL_MAX], wanted[2 * SELINUX_LABEL_MAX], path[PROC_FD_PATH_MAX];
	const char *role = selinux_read_label(model, label) ? strchr(label, ':') : NULL;
	const char *colon = role ? strchr(role + 1, ':') : NULL;

	if (!colon)
		return;
	(void)snprintf(wanted, sizeof(wanted), "%.*s:%s%s", (int)(colon - label), label,
		       type ? type : "", type ? strchrnul(colon + 1, ':') : colon + 1);
	if (!selinux_read_label(fd, label) || strcmp(label, wanted) != 0)
		(void)setxattr(selinux_proc_fd_path(fd, path), SELINUX_XATTR, wanted,
			       strlen(wanted) + 1, 0);
}
