// SPDX-License-Identifier: BSD-3-Clause

#include "host/lockfile.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/inotify.h>

#include "base/attr.h"

/*
 * inotify reports a close slightly before the kernel releases the file's lock, so the attempt after
 * the event can still fail. The next attempt follows after this time at the latest.
 */
#define LOCKFILE_RETRY_DELAY_MS 20

static int lockfile_wait(int fd, const char *path, const struct deadline *deadline)
{
	/* If inotify is unavailable (a user gets 128 instances), the periodic retries suffice. */
	AUTO_CLOSE int watch = inotify_init1(IN_CLOEXEC | IN_NONBLOCK);
	struct pollfd polled = {.fd = watch, .events = POLLIN};
	alignas(struct inotify_event) char events[4096];

	if (watch >= 0)
		(void)inotify_add_watch(watch, path, IN_CLOSE);
	while (flock(fd, LOCK_EX | LOCK_NB) < 0) {
		struct deadline retry = deadline_capped(deadline, LOCKFILE_RETRY_DELAY_MS);

		if (errno != EWOULDBLOCK && errno != EINTR)
			return -errno;
		if (deadline_passed(deadline))
			return -ETIMEDOUT;
		if (poll(&polled, 1, deadline_left_ms(&retry)) > 0)
			(void)!read(watch, events, sizeof(events));
	}
	return 0;
}

int lockfile_take(const char *path, const struct deadline *deadline, int *ret_fd)
{
	AUTO_CLOSE int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	int r = fd < 0 ? -errno : 0;

	if (!r && flock(fd, LOCK_EX | LOCK_NB) < 0)
		r = errno == EWOULDBLOCK ? lockfile_wait(fd, path, deadline) : -errno;
	if (!r)
		*ret_fd = TAKE_FD(fd);
	return r;
}
