// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/disk.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/attr.h"
#include "rsync/state/own_directory.h"

#define DISK_FEW 64 /* filesystems refuse to allocate their last few blocks */

void disk_drop_parts(const char *tree, const char *name)
{
	char path[64];

	(void)snprintf(path, sizeof(path), "%s/partial", name);
	(void)own_directory_sweep(tree, path);
}

static void disk_close_directory(DIR **directory)
{
	if (*directory)
		(void)closedir(*directory);
}

uint64_t disk_arrived(const char *tree, const char *name)
{
	CLEANUP(disk_close_directory) DIR *directory = NULL;
	AUTO_CLOSE int fd = -1;
	uint64_t most = 0;
	struct stat st;

	if (own_directory_open(tree, name, &fd, NULL))
		return 0;
	directory = fdopendir(fd);
	if (directory)
		(void)TAKE_FD(fd);
	for (const struct dirent *e; directory && (e = readdir(directory));)
		if (!fstatat(dirfd(directory), e->d_name, &st, AT_SYMLINK_NOFOLLOW) &&
		    S_ISREG(st.st_mode) && (uint64_t)st.st_size > most)
			most = (uint64_t)st.st_size;
	return most;
}

uint64_t disk_free(const char *tree)
{
	struct statvfs fs;

	if (statvfs(tree, &fs) < 0 || !fs.f_blocks)
		return UINT64_MAX;
	return (uint64_t)fs.f_bfree * fs.f_frsize;
}

bool disk_is_full(const char *tree)
{
	struct statvfs fs;

	return !statvfs(tree, &fs) &&
	       ((fs.f_blocks && fs.f_bavail < DISK_FEW) || (fs.f_files && !fs.f_ffree));
}

const char *disk_size_text(uint64_t bytes, char text[DISK_SIZE_MAX])
{
	static const char *const units[] = {"kB", "MB", "GB", "TB", "PB", "EB"};
	double size = (double)bytes / 1000;
	size_t unit = 0;

	for (; size >= 1000 && unit + 1 < ARRAY_SIZE(units); unit++)
		size /= 1000;
	(void)snprintf(text, DISK_SIZE_MAX, "%.1f %s", size, units[unit]);
	return text;
}
