// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/durable_file.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "base/attr.h"
#include "base/file.h"
#include "base/overwrite.h"
#include "base/untrusted_dir.h"

#define OVERWRITE_SIZE_MAX 4096 /* one page, so that a signal cannot split the write */

/* A file with another name is left alone, since that name may belong to an old snapshot. */
static bool can_overwrite(const struct stat *st, size_t length)
{
	return S_ISREG(st->st_mode) && st->st_nlink == 1 && st->st_size <= OVERWRITE_SIZE_MAX &&
	       length <= OVERWRITE_SIZE_MAX;
}

/* Returns whether the new text is on disk. */
static bool try_overwrite(int dir, const char *name, const char *text, size_t length)
{
	AUTO_CLOSE int fd =
		openat(dir, name, O_WRONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
	struct stat st;

	return fd >= 0 && !fstat(fd, &st) && can_overwrite(&st, length) &&
	       !overwrite_in_place(fd, text, length);
}

int durable_file_write(int dir, const char *name, const char *text, size_t length)
{
	const int r = untrusted_dir_replace_file(dir, name, text, length);
	const bool disk_full = r == -ENOSPC || r == -EDQUOT;

	return disk_full && try_overwrite(dir, name, text, length) ? 0 : r;
}
