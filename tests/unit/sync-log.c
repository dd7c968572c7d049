// SPDX-License-Identifier: BSD-3-Clause

#include "sync-log.h"

#include <errno.h>
#include <limits.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static struct {
	char directory[PATH_MAX], marker[PATH_MAX], text[1024];
	int failing;
} syncs;

void sync_log_begin(const char *directory, const char *marker)
{
	memset(&syncs, 0, sizeof(syncs));
	assert_non_null(realpath(directory, syncs.directory));
	if (marker)
		(void)snprintf(syncs.marker, sizeof(syncs.marker), "%s/%s", directory, marker);
}

void sync_log_fail(int number)
{
	syncs.failing = number;
}

const char *sync_log(void)
{
	return syncs.text;
}

int sync_log_add(const char *function, int fd)
{
	const size_t used = strlen(syncs.text), prefix = strlen(syncs.directory);
	char link[32], path[PATH_MAX] = "";

	(void)snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	assert_true(readlink(link, path, sizeof(path) - 1) >= (ssize_t)prefix);
	(void)snprintf(syncs.text + used, sizeof(syncs.text) - used, "%s%s(%.200s)%s",
		       used ? " " : "", function, path[prefix] ? path + prefix + 1 : ".",
		       access(syncs.marker, F_OK) ? "" : "+");
	errno = EIO;
	return --syncs.failing ? 0 : -1;
}
