// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/disk.h"

#include <stdio.h>
#include <sys/statvfs.h>

#include "base/owned_dir.h"
#include "rsync/state/own_directory.h"
#include "rsync/state/walk.h"

void disk_drop_parts(const char *tree, const char *name)
{
	AUTO_CLOSE int parts = -1;
	char path[64];

	(void)snprintf(path, sizeof(path), "%s/partial", name);
	if (!own_directory_open(tree, path, &parts, NULL))
		(void)owned_dir_sweep(parts);
}

uint64_t disk_arrived(const char *tree, const char *name)
{
	AUTO_WALK struct walk walk = WALK_INIT;
	AUTO_CLOSE int fd = -1;
	uint64_t most = 0;

	if (own_directory_open(tree, name, &fd, NULL))
		return 0;
	for (walk_start(&walk, fd, "", NULL); walk_next(&walk); walk.descend = false)
		if (entry_is_file(&walk.entry) && walk.entry.st.stx_size > most)
			most = walk.entry.st.stx_size;
	return most;
}

uint64_t disk_free(const char *tree)
{
	struct statvfs fs;

	if (statvfs(tree, &fs) < 0 || !fs.f_blocks)
		return UINT64_MAX;
	return (uint64_t)fs.f_bfree * fs.f_frsize;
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
