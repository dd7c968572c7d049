// SPDX-License-Identifier: BSD-3-Clause

#include "daemon/pause.h"

#include <errno.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "base/line.h"
#include "host/lockfile.h"

#define PAUSE_PATH_MAX 600

static void pause_path(const char *base, char path[PAUSE_PATH_MAX])
{
	(void)line_join(path, PAUSE_PATH_MAX, (const char *const[]){base, ".pause", NULL});
}

int pause_begin(const char *base, const struct deadline *deadline, int *ret_fd)
{
	char path[PAUSE_PATH_MAX];

	pause_path(base, path);
	return lockfile_take(path, deadline, ret_fd);
}

void pause_end(const char *base, int *fd)
{
	char path[PAUSE_PATH_MAX];

	pause_path(base, path);
	(void)unlink(path);
	if (*fd >= 0)
		(void)close(TAKE_FD(*fd));
}

int pause_await(const char *base, const struct deadline *deadline)
{
	char path[PAUSE_PATH_MAX];
	int fd = -1, r;

	pause_path(base, path);
	if (access(path, F_OK) < 0)
		return 0;
	r = lockfile_take(path, deadline, &fd);
	if (r)
		return r;
	/* The lock's previous holder has just removed the file, or was killed before it could. */
	pause_end(base, &fd);
	return 1;
}
