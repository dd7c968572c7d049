// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/error_log.h"

#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/fault.h"

#define ERROR_LOG_MARK "[ERROR]"
#define ERROR_LOG_TAIL 65536 /* bytes to search at the end of the log */

static int error_log_failed(const char *path, struct fault *fault)
{
	const int error = errno;

	return fault_set(fault, FAULT_GENERIC, -error, "log: %s: %s", path, strerror(error));
}

void error_log_name(const char *option, char path[PATH_MAX])
{
	const char *slash = strrchr(option, '/');

	(void)snprintf(path, PATH_MAX, "%s%s", option,
		       strchr(slash ? slash : option, '.') ? "" : ".err");
}

/*
 * Opens an existing log. The server's user owns the directory and can replace the file, so links
 * are checked, and O_NONBLOCK keeps a FIFO without a reader from blocking the start.
 */
static int error_log_open_old(const char *path, const struct passwd *user, struct stat *st,
			      struct fault *fault)
{
	const int flags = O_WRONLY | O_APPEND | O_NONBLOCK | O_NOCTTY | O_CLOEXEC;
	AUTO_CLOSE int fd = open(path, flags | O_NOFOLLOW);
	const bool linked = fd < 0 && errno == ELOOP;

	if (linked)
		fd = open(path, flags);
	if (fd < 0 || fstat(fd, st) < 0)
		return error_log_failed(path, fault);
	if ((linked || st->st_nlink > 1) && geteuid() == 0 && st->st_uid != user->pw_uid)
		return fault_set(fault, FAULT_ARGS, -EPERM,
				 "log: %s links to a file that the server's user does not own",
				 path);
	return fcntl(fd, F_SETFL, O_APPEND) < 0 ? error_log_failed(path, fault) : TAKE_FD(fd);
}

int error_log_open(const char *option, const struct passwd *user, struct fault *fault,
		   off_t *ret_begin)
{
	struct stat st = {.st_size = 0};
	char path[PATH_MAX];
	AUTO_CLOSE int fd = -1;

	error_log_name(option, path);
	fd = open(path, O_WRONLY | O_APPEND | O_CLOEXEC | O_CREAT | O_EXCL | O_NOFOLLOW, 0640);
	if (fd >= 0 && geteuid() == 0 && fchown(fd, user->pw_uid, user->pw_gid) < 0)
		return error_log_failed(path, fault);
	if (fd < 0)
		fd = error_log_open_old(path, user, &st, fault);
	*ret_begin = st.st_size;
	return fd < 0 ? fd : TAKE_FD(fd);
}

/* Returns whether a line only reports the shutdown or a consequence of an earlier error. */
static bool error_log_is_echo(const char *line, size_t length)
{
	static const char *const echoes[] = {
		"Aborting",
		"init function returned error",
		"registration as a STORAGE ENGINE failed",
		"Unknown/unsupported storage engine",
		"Failed to initialize builtin plugins",
		"Failed to initialize DD Storage Engine",
		"Data Dictionary initialization failed",
		"Plugin initialization aborted",
	};

	for (size_t i = 0; i < ARRAY_SIZE(echoes); i++)
		if (memmem(line, length, echoes[i], strlen(echoes[i])))
			return true;
	return false;
}

void error_log_reason(const char *text, char reason[ERROR_LOG_REASON_MAX])
{
	*reason = '\0';
	while ((text = strstr(text, ERROR_LOG_MARK))) {
		size_t length;

		text += strlen(ERROR_LOG_MARK);
		text += strspn(text, " ");
		length = strcspn(text, "\n");
		if (!error_log_is_echo(text, length) || !*reason)
			(void)snprintf(reason, ERROR_LOG_REASON_MAX, "%.*s", (int)length, text);
	}
}

void error_log_read_reason(int log, off_t begin, char reason[ERROR_LOG_REASON_MAX])
{
	AUTO_FREE char *text = malloc(ERROR_LOG_TAIL + 1);
	AUTO_CLOSE int fd = -1;
	char opened[40];
	ssize_t n = -1;
	struct stat st;

	*reason = '\0';
	(void)snprintf(opened, sizeof(opened), "/proc/self/fd/%d", log);
	fd = open(opened, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0 || !text || fstat(fd, &st) < 0)
		return;
	if (begin > st.st_size) /* the file was truncated */
		begin = 0;
	if (st.st_size - begin > ERROR_LOG_TAIL)
		begin = st.st_size - ERROR_LOG_TAIL;
	n = pread(fd, text, ERROR_LOG_TAIL, begin);
	text[n < 0 ? 0 : n] = '\0';
	error_log_reason(text, reason);
}
