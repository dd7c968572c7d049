// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/files.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/fault.h"
#include "mysql/config.h"

#define DIRECTORIES_GROUPS 256

#define ERROR_LOG_MARK "[ERROR]"
#define ERROR_LOG_TAIL 65536 /* bytes to search at the end of the log */

/* Directories ---------------------------------------------------------------------------------- */

/*
 * Enters the next path component, creating it if necessary. Symbolic links are followed only in
 * directories owned by root or the current user, because another owner could redirect root
 * anywhere. Returns 1 if it created the directory, 0 if it existed, or -errno.
 */
static int directories_step(int *dir, const char *name)
{
	const int flags = O_PATH | O_DIRECTORY | O_CLOEXEC;
	const int made = !mkdirat(*dir, name, 0755);
	struct stat above;
	bool trusted;
	int next;

	if ((!made && errno != EEXIST) || fstat(*dir, &above) < 0)
		return -errno;
	trusted = above.st_uid == 0 || above.st_uid == geteuid();
	next = openat(*dir, name, flags | (made || !trusted ? O_NOFOLLOW : 0));
	if (next < 0)
		return -errno;
	attr_close(dir);
	*dir = next;
	return made;
}

/*
 * Creates a directory owned by `user`, and its parents. On error, `path` is truncated after the
 * component that failed.
 */
static int directories_make_one(char *path, const struct passwd *user)
{
	AUTO_CLOSE int dir = -1;
	int r = 0;

	if (!access(path, F_OK))
		return 0;
	dir = open("/", O_PATH | O_DIRECTORY | O_CLOEXEC);
	for (char *name = path, *end; *name; name = end) {
		char kept;

		name += strspn(name, "/");
		end = name + strcspn(name, "/");
		kept = *end;
		*end = '\0';
		if (*name)
			r = directories_step(&dir, name);
		if (r != -ENOTDIR && r < 0)
			return r;
		*end = kept; /* for -ENOTDIR the error names the whole path below the file */
		if (r < 0)
			return r;
	}
	if (r == 1 && geteuid() == 0 &&
	    fchownat(dir, "", user->pw_uid, user->pw_gid, AT_EMPTY_PATH) < 0)
		return -errno;
	return 0;
}

/*
 * Creates the directories of the socket, pid file and log, which can be missing after a reboot or a
 * fresh installation. Returns 0, or -errno with a fault that names the parameter.
 */
static int directories_make(const struct mysql_config *config, const struct passwd *user,
			    struct fault *fault)
{
	const struct {
		const char *parameter, *file;
	} files[] = {{"socket", config->socket}, {"pid", config->pid}, {"log", config->log}};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		const char *slash = strrchr(files[i].file, '/');
		char path[PATH_MAX];
		int r;

		if (!slash || slash == files[i].file)
			continue;
		(void)snprintf(path, sizeof(path), "%.*s", (int)(slash - files[i].file),
			       files[i].file);
		r = directories_make_one(path, user);
		if (r)
			return fault_set(fault, FAULT_GENERIC, r,
					 "%s: cannot create directory %s: %s", files[i].parameter,
					 path, strerror(-r));
	}
	return 0;
}

/* Like access(2), as that user and its groups. Without root, checks the current user. */
static int directories_access(const char *path, int mode, const struct passwd *user)
{
	gid_t groups[DIRECTORIES_GROUPS];
	const gid_t group = getegid();
	const int count = geteuid() ? -1 : getgroups(DIRECTORIES_GROUPS, groups);
	int r = 0;

	if (count < 0)
		return access(path, mode) < 0 ? -errno : 0;
	if (initgroups(user->pw_name, user->pw_gid) < 0 || setegid(user->pw_gid) < 0 ||
	    seteuid(user->pw_uid) < 0)
		r = -errno;
	if (!r && faccessat(AT_FDCWD, path, mode, AT_EACCESS) < 0)
		r = -errno;
	if (seteuid(0) < 0 || setegid(group) < 0 || setgroups((size_t)count, groups) < 0)
		return -errno;
	return r;
}

int directories_check(const struct mysql_config *config, const struct passwd *user,
		      struct fault *fault)
{
	static const struct {
		const char *name;
		int mode;
	} files[] = {{".", R_OK | W_OK | X_OK},
		     {"mysql", R_OK | W_OK | X_OK},
		     {"ibdata1", R_OK | W_OK},
		     {"aria_log_control", R_OK | W_OK}};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		char path[PATH_MAX + 32];
		int r;

		(void)snprintf(path, sizeof(path), "%s/%s", config->datadir, files[i].name);
		r = directories_access(path, files[i].mode, user);
		if (r && r != -ENOENT)
			return fault_set(fault, FAULT_PERM, r,
					 "datadir: user '%.60s' cannot write to %s: %s",
					 user->pw_name, i ? path : config->datadir, strerror(-r));
	}
	return 0;
}

bool directories_disk_is_full(const char *directory, unsigned long long bytes)
{
	struct statvfs disk;

	return !statvfs(directory, &disk) && disk.f_blocks &&
	       disk.f_bavail * (unsigned long long)disk.f_frsize <= bytes;
}

/* The error log -------------------------------------------------------------------------------- */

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

int files_prepare(const struct mysql_config *config, struct fault *fault, int *ret_log,
		  off_t *ret_size)
{
	const struct passwd *user = getpwnam(config->user);
	struct stat st = {.st_size = 0};
	char path[PATH_MAX];
	int r;

	if (!user)
		return fault_set(fault, FAULT_INSTALLED, -ENOENT, "user: '%.60s' does not exist",
				 config->user);
	r = directories_make(config, user, fault);
	if (r)
		return r;
	error_log_name(config->log, path);
	*ret_log =
		open(path, O_WRONLY | O_APPEND | O_CLOEXEC | O_CREAT | O_EXCL | O_NOFOLLOW, 0640);
	if (*ret_log >= 0 && geteuid() == 0 && fchown(*ret_log, user->pw_uid, user->pw_gid) < 0)
		return error_log_failed(path, fault);
	if (*ret_log < 0)
		*ret_log = error_log_open_old(path, user, &st, fault);
	*ret_size = st.st_size;
	return *ret_log < 0 ? *ret_log : 0;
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

void files_read_tail(int fd, off_t begin, char *text, size_t size)
{
	const off_t room = (off_t)size - 1;
	struct stat st;
	ssize_t n = 0;

	if (!fstat(fd, &st)) /* a file that is shorter than `begin` was truncated */
		n = pread(fd, text, size - 1,
			  MAX(begin > st.st_size ? 0 : begin, st.st_size - room));
	text[MAX(n, 0)] = '\0';
}

int error_log_explain_exit(int log, off_t begin, struct fault *fault)
{
	char text[ERROR_LOG_TAIL + 1], opened[40], reason[ERROR_LOG_REASON_MAX];
	AUTO_CLOSE int fd = -1;

	(void)snprintf(opened, sizeof(opened), "/proc/self/fd/%d", log);
	fd = open(opened, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	files_read_tail(fd, begin, text, sizeof(text));
	error_log_reason(text, reason);
	return fault_set(fault, FAULT_GENERIC, -ECHILD, "the server exited during startup: %s",
			 *reason ? reason : "no error was logged");
}
