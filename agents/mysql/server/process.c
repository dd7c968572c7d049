// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/process.h"

#include <argz.h>
#include <dirent.h>
#include <envz.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/filter.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/log.h"
#include "base/untrusted_dir.h"
#include "base/selinux.h"
#include "host/launch.h"
#include "host/proc.h"
#include "host/scope.h"
#include "mysql/config.h"
#include "mysql/server/dialect.h"
#include "mysql/server/settings.h"
#include "ocf/call.h"

#define RESOURCE_ENV_VARIABLE "QUORATE_RESOURCE"
#define PROCESS_ARGUMENTS_MAX 128
/* The server may not vote yet; see `may_vote` in server/status.h. */
#define NO_RELAY_LOG_PURGE_OPTION "--relay-log-purge=0"
#define EVENT_SCHEDULER_OFF_OPTION "--loose-event-scheduler=OFF"
#define EXIT_AFTER_SIGKILL_TIMEOUT_MS 2000 /* time for a killed server to finish its I/O */
#define PROCESS_POLL_INTERVAL_MS 500
#define SERVER_GREETING_TIMEOUT_MS 100
#define SD_NOTIFY_SOCKET_ENV_MAX 128
#define SERVER_OPEN_FILES_LIMIT 32768 /* LimitNOFILE of mariadb.service */
#define SD_NOTIFY_STATUS_PREFIX "STATUS=Server "
#define START_PERMISSION_DENIED_ERROR (-EBADE) /* no system call in a start returns it */
#define SAVED_GIDS_MAX 256
#define SELINUX_RUN_TYPE "mysqld_var_run_t"
#define SELINUX_LOG_TYPE "mysqld_log_t"

#define ERROR_LOG_SEVERITY_TAG "[ERROR]"
#define ERROR_LOG_TAIL_BYTES 65536 /* bytes to search at the end of the log */

/* Directories ---------------------------------------------------------------------------------- */

/*
 * Enters the next path component, creating it if necessary. Symbolic links are followed only in
 * directories owned by root or the current user, because another owner could redirect root
 * anywhere. Returns 1 if it created the directory, 0 if it existed, or -errno.
 */
static int descend_or_mkdir(int *dir, const char *name)
{
	const int flags = O_PATH | O_DIRECTORY | O_CLOEXEC;
	const int created = !mkdirat(*dir, name, 0755);
	struct stat parent;
	bool trusted;
	int next;

	if ((!created && errno != EEXIST) || fstat(*dir, &parent) < 0)
		return -errno;
	trusted = parent.st_uid == 0 || parent.st_uid == geteuid();
	next = openat(*dir, name, flags | (created || !trusted ? O_NOFOLLOW : 0));
	if (next < 0)
		return -errno;
	cleanup_close(dir);
	*dir = next;
	return created;
}

/* Labels a new file for the server, which may not use the SELinux types that the agent's files get. */
static void set_selinux_label(int fd, const struct mysql_config *config, const char *type)
{
	AUTO_CLOSE int datadir = open(config->datadir, O_PATH | O_CLOEXEC);

	selinux_copy_label(fd, datadir, type);
}

/*
 * Creates a directory owned by `user`, and its parents, with that SELinux type. On error, `path` is
 * truncated after the component that failed.
 */
static int make_directory_for_server(char *path, const struct passwd *user,
				     const struct mysql_config *config, const char *type)
{
	AUTO_CLOSE int dir = -1;
	int r = 0;

	if (!access(path, F_OK))
		return 0;
	dir = open("/", O_PATH | O_DIRECTORY | O_CLOEXEC);
	for (char *name = path, *end; *name; name = end) {
		char separator;

		name += strspn(name, "/");
		end = name + strcspn(name, "/");
		separator = *end;
		*end = '\0';
		if (*name)
			r = descend_or_mkdir(&dir, name);
		if (r == 1)
			set_selinux_label(dir, config, type);
		if (r != -ENOTDIR && r < 0)
			return r;
		*end = separator; /* for -ENOTDIR the error names the whole path below the file */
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
static int make_socket_pid_log_dirs(const struct mysql_config *config, const struct passwd *user,
				    struct fault *fault)
{
	const struct {
		const char *parameter, *path, *selinux_type;
	} files[] = {{"socket", config->socket, SELINUX_RUN_TYPE},
		     {"pid", config->pid_file, SELINUX_RUN_TYPE},
		     {"log", config->error_log, SELINUX_LOG_TYPE}};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		const char *slash = strrchr(files[i].path, '/');
		char path[PATH_MAX];
		int r;

		if (!slash || slash == files[i].path)
			continue;
		(void)snprintf(path, sizeof(path), "%.*s", (int)(slash - files[i].path),
			       files[i].path);
		r = make_directory_for_server(path, user, config, files[i].selinux_type);
		if (r)
			return fault_set_errno(fault, r, "%s: cannot create directory %s",
					       files[i].parameter, path);
	}
	return 0;
}

/* Like access(2), as that user and its groups. Without root, checks the current user. */
static int access_as_user(const char *path, int mode, const struct passwd *user)
{
	gid_t groups[SAVED_GIDS_MAX];
	const gid_t group = getegid();
	const int count = geteuid() ? -1 : getgroups(SAVED_GIDS_MAX, groups);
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

int datadir_check_access(const struct mysql_config *config, const struct passwd *user,
			 struct fault *fault)
{
	static const struct {
		const char *name;
		int access_mode;
	} files[] = {{".", R_OK | W_OK | X_OK},
		     {"mysql", R_OK | W_OK | X_OK},
		     {"ibdata1", R_OK | W_OK},
		     {"aria_log_control", R_OK | W_OK}};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		char path[PATH_MAX + 32];
		int r;

		(void)snprintf(path, sizeof(path), "%s/%s", config->datadir, files[i].name);
		r = access_as_user(path, files[i].access_mode, user);
		if (r && r != -ENOENT)
			return fault_set(fault, FAULT_PERM, r,
					 "datadir: user '%.60s' cannot write to %s: %s",
					 user->pw_name, i ? path : config->datadir, strerror(-r));
	}
	return 0;
}

bool disk_is_full(const char *directory, unsigned long long bytes)
{
	struct statvfs disk;

	return !statvfs(directory, &disk) && disk.f_blocks &&
	       disk.f_bavail * (unsigned long long)disk.f_frsize <= bytes;
}

/* The error log -------------------------------------------------------------------------------- */

void error_log_resolve_path(const char *option, char path[PATH_MAX])
{
	(void)snprintf(path, PATH_MAX, "%s%s", option, strchr(basename(option), '.') ? "" : ".err");
}

/*
 * Opens an existing log. The server's user owns the directory and can replace the file, so links
 * are checked, and O_NONBLOCK keeps a FIFO without a reader from blocking the start.
 */
static int error_log_open_existing(const char *path, const struct passwd *user, struct stat *st,
				   struct fault *fault)
{
	const int flags = O_WRONLY | O_APPEND | O_NONBLOCK | O_NOCTTY | O_CLOEXEC;
	AUTO_CLOSE int fd = open(path, flags | O_NOFOLLOW);
	const bool linked = fd < 0 && errno == ELOOP;

	if (linked)
		fd = open(path, flags);
	if (fd < 0 || fstat(fd, st) < 0 || fcntl(fd, F_SETFL, O_APPEND) < 0)
		return fault_set_errno(fault, -errno, "log: %s", path);
	if ((linked || st->st_nlink > 1) && geteuid() == 0 && st->st_uid != user->pw_uid)
		return fault_set(fault, FAULT_ARGS, -EPERM,
				 "log: %s links to a file that the server's user does not own",
				 path);
	return TAKE_FD(fd);
}

/*
 * Creates missing directories, and opens the error log for appending; a new one belongs to the
 * server's user. The caller closes *ret_log, even after an error. Returns 0, or -errno with the fault set.
 */
static int error_log_create_or_open(const struct mysql_config *config, struct fault *fault,
				    int *ret_log, off_t *ret_size)
{
	const struct passwd *user = getpwnam(config->user);
	struct stat st = {.st_size = 0};
	char path[PATH_MAX];
	int r;

	if (!user)
		return fault_set(fault, FAULT_INSTALLED, -ENOENT, "user: '%.60s' does not exist",
				 config->user);
	r = make_socket_pid_log_dirs(config, user, fault);
	if (r)
		return r;
	error_log_resolve_path(config->error_log, path);
	*ret_log =
		open(path, O_WRONLY | O_APPEND | O_CLOEXEC | O_CREAT | O_EXCL | O_NOFOLLOW, 0640);
	if (*ret_log >= 0 && geteuid() == 0 && fchown(*ret_log, user->pw_uid, user->pw_gid) < 0)
		return fault_set_errno(fault, -errno, "log: %s", path);
	if (*ret_log < 0)
		*ret_log = error_log_open_existing(path, user, &st, fault);
	else
		set_selinux_label(*ret_log, config, SELINUX_LOG_TYPE);
	*ret_size = st.st_size;
	return *ret_log < 0 ? *ret_log : 0;
}

static bool error_log_is_secondary_error(const char *line, size_t length)
{
	static const char *const follow_ups[] = {
		"Aborting",
		"init function returned error",
		"registration as a STORAGE ENGINE failed",
		"Unknown/unsupported storage engine",
		"Failed to initialize builtin plugins",
		"Failed to initialize DD Storage Engine",
		"Data Dictionary initialization failed",
		"Plugin initialization aborted",
	};

	for (size_t i = 0; i < ARRAY_SIZE(follow_ups); i++)
		if (memmem(line, length, follow_ups[i], strlen(follow_ups[i])))
			return true;
	return false;
}

void error_log_find_exit_reason(const char *text, char reason[ERROR_LOG_REASON_MAX])
{
	*reason = '\0';
	while ((text = strstr(text, ERROR_LOG_SEVERITY_TAG))) {
		size_t length;

		text += strlen(ERROR_LOG_SEVERITY_TAG);
		text += strspn(text, " ");
		length = strcspn(text, "\n");
		if (!error_log_is_secondary_error(text, length) || !*reason)
			(void)snprintf(reason, ERROR_LOG_REASON_MAX, "%.*s", (int)length, text);
	}
}

void read_file_tail(int fd, off_t begin, char *text, size_t size)
{
	const off_t room = (off_t)size - 1;
	struct stat st;
	ssize_t n = 0;

	if (!fstat(fd, &st)) /* a file that is shorter than `begin` was truncated */
		n = pread(fd, text, size - 1,
			  MAX(begin > st.st_size ? 0 : begin, st.st_size - room));
	text[MAX(n, 0)] = '\0';
}

/*
 * Sets the fault to the exit reason that was logged after `begin`. Returns -ECHILD, or
 * START_PERMISSION_DENIED_ERROR if a wrapper script lacked a permission.
 */
static int error_log_explain_exit(int log, off_t begin, struct fault *fault)
{
	char text[ERROR_LOG_TAIL_BYTES + 1], fd_path[40], reason[ERROR_LOG_REASON_MAX];
	AUTO_CLOSE int fd = -1;
	bool denied;

	(void)snprintf(fd_path, sizeof(fd_path), "/proc/self/fd/%d", log);
	fd = open(fd_path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	read_file_tail(fd, begin, text, sizeof(text));
	error_log_find_exit_reason(text, reason);
	denied = !*reason && (strstr(text, "Permission denied") || strstr(text, "not permitted"));
	return fault_set(fault, FAULT_GENERIC, denied ? START_PERMISSION_DENIED_ERROR : -ECHILD,
			 "the server exited during startup: %s",
			 *reason ? reason : "no error was logged");
}

/* Finding the process ------------------------------------------------------------------------- */

bool process_started_by_agent(pid_t server)
{
	return proc_file_has_entry(server, "cmdline", NO_RELAY_LOG_PURGE_OPTION);
}

bool process_has_event_scheduler_off(pid_t server)
{
	return proc_file_has_entry(server, "cmdline", EVENT_SCHEDULER_OFF_OPTION);
}

/*
 * Gets the resource name without the clone instance number, or "" for a manual call. The server
 * inherits it in its environment.
 */
static void get_resource_name(char name[PROCESS_RESOURCE_NAME_MAX])
{
	const char *instance = getenv("OCF_RESOURCE_INSTANCE") ?: "";

	(void)snprintf(name, PROCESS_RESOURCE_NAME_MAX, "%.*s", resource_name_length(instance),
		       instance);
}

/*
 * Returns whether another resource has started that process. A server without a resource's name,
 * started by hand or by an older agent, belongs to this one.
 */
static bool process_is_of_other_resource(pid_t pid, char owner[PROCESS_RESOURCE_NAME_MAX])
{
	AUTO_BUF struct buf text = BUF_INIT;
	char own[PROCESS_RESOURCE_NAME_MAX];
	const char *name = NULL;

	get_resource_name(own);
	if (*own && !proc_read(pid, "environ", &text))
		name = envz_get(text.data, text.length, RESOURCE_ENV_VARIABLE);
	(void)snprintf(owner, PROCESS_RESOURCE_NAME_MAX, "%s", name ? name : "");
	return *owner && strcmp(owner, own) != 0;
}

/*
 * Returns the server that holds a lock on the data directory's files, of any resource. A clone donor
 * loses its lock on every file that it has sent, because close(2) releases all of a process's
 * locks on that file. The temporary tablespace is never sent.
 */
static pid_t find_datadir_lock_holder(const struct mysql_config *config)
{
	static const char *const files[] = {"ibdata1", "aria_log_control", "ibtmp1"};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
		AUTO_CLOSE int fd = -1;
		char path[PATH_MAX + 32];

		(void)snprintf(path, sizeof(path), "%s/%s", config->datadir, files[i]);
		if (!file_open_as_user(path, 0, &fd) && !fcntl(fd, F_GETLK, &lock) &&
		    lock.l_type != F_UNLCK && lock.l_pid > 0)
			return lock.l_pid;
	}
	return 0;
}

/*
 * Returns whether the path of the data directory leads that process to this directory; in a container it
 * leads to another. If the directory has vanished or its storage fails, the process must get the same error.
 */
static bool process_shares_datadir(pid_t pid, const struct mysql_config *config)
{
	char resolved[PATH_MAX], path[PATH_MAX + 32];
	const char *datadir = realpath(config->datadir, resolved) ? resolved : config->datadir;
	struct stat ours, theirs;
	const int error = stat(datadir, &ours) < 0 ? errno : 0;

	(void)snprintf(path, sizeof(path), "/proc/%d/root%s", pid, datadir);
	if (stat(path, &theirs) < 0)
		return errno == error;
	return !error && ours.st_dev == theirs.st_dev && ours.st_ino == theirs.st_ino;
}

/* For proc_for_each_other_pid(): returns the PID if that process runs the binary on the data directory. */
static int process_match_cmdline(pid_t pid, void *data)
{
	const struct mysql_config *config = *(const struct mysql_config **)data;
	char argument[PATH_MAX + 16];

	(void)snprintf(argument, sizeof(argument), "--datadir=%s", config->datadir);
	if (!proc_file_has_entry(pid, "cmdline", argument) ||
	    !proc_file_has_entry(pid, "cmdline", config->binary))
		return 0;
	return process_shares_datadir(pid, config) ? pid : 0;
}

/*
 * A server that was just started does not hold the lock yet, and the action that started it may
 * have been killed. This also finds such a server, by the --datadir option on its command line.
 */
static pid_t process_find_by_datadir(const struct mysql_config *config)
{
	pid_t pid = find_datadir_lock_holder(config);

	if (!pid)
		pid = proc_for_each_other_pid(process_match_cmdline, &config);
	return MAX(pid, 0);
}

/* Returns the text after `label` in a status file of proc(5), or "". */
static const char *proc_status_field_text(pid_t pid, const char *name, const char *label,
					  struct buf *text)
{
	const char *found = proc_read(pid, name, text) ? NULL : strstr(text->data, label);

	return found ? found + strlen(label) : "";
}

static bool pid_is_unkillable(const struct mysql_config *config, pid_t pid)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char path[320];
	AUTO_DIR DIR *threads = NULL;

	if (!pid || !config->node_list ||
	    !(strtoull(proc_status_field_text(pid, "status", "\nShdPnd:\t", &text), NULL, 16) &
	      1U << (SIGKILL - 1)))
		return false;
	(void)snprintf(path, sizeof(path), "/proc/%d/task", pid);
	threads = opendir(path);
	for (struct dirent *entry; threads && (entry = readdir(threads));) {
		(void)snprintf(path, sizeof(path), "task/%s/status", entry->d_name);
		buf_clear(&text);
		if (*proc_status_field_text(pid, path, "\nState:\t", &text) == 'D')
			return true;
	}
	return false;
}

bool process_is_unkillable(const struct mysql_config *config)
{
	return pid_is_unkillable(config, find_datadir_lock_holder(config));
}

pid_t process_find(const struct mysql_config *config)
{
	const pid_t pid = process_find_by_datadir(config);
	char owner[PROCESS_RESOURCE_NAME_MAX];

	if (!pid || pid_is_unkillable(config, pid) || process_is_of_other_resource(pid, owner))
		return 0;
	return pid;
}

pid_t process_find_for_other_resource(const struct mysql_config *config,
				      char resource[PROCESS_RESOURCE_NAME_MAX])
{
	const pid_t pid = process_find_by_datadir(config);

	return pid && process_is_of_other_resource(pid, resource) ? pid : 0;
}

int process_open_pidfd(const struct mysql_config *config)
{
	for (pid_t pid; (pid = process_find(config));) {
		AUTO_CLOSE int fd = (int)syscall(SYS_pidfd_open, pid, 0);

		if (fd < 0 && errno != ESRCH)
			return -1;
		if (fd >= 0 && process_find(config) == pid)
			return TAKE_FD(fd);
	}
	return -1;
}

/* Starting and stopping ------------------------------------------------------------------------ */

/* A missing executable is a permanent error. Other errors may be transient. */
static enum fault_kind exec_fault_kind(int error)
{
	if (error == -ENOENT || error == -ENOTDIR || error == -EACCES || error == -ENOEXEC)
		return FAULT_INSTALLED;
	return error == -ETIMEDOUT ? FAULT_TIMEOUT : FAULT_GENERIC;
}

int process_detect_dialect(const struct mysql_config *config, const struct deadline *deadline,
			   struct fault *fault, const struct dialect **ret_dialect)
{
	const char *const argv[] = {config->binary, "--version", NULL};
	AUTO_BUF struct buf output = BUF_INIT;
	const int r = settings_run_mysqld(config, argv, deadline, &output);
	char *word = r ? NULL : strstr(output.data, "Ver ");

	if (r)
		return fault_set(fault, exec_fault_kind(r), r, "binary: %s: %s", config->binary,
				 strerror(-r));
	if (!word)
		return fault_set(fault, FAULT_INSTALLED, -EINVAL,
				 "binary: %s is not a database server: it reports no version",
				 config->binary);
	word += strlen("Ver ");
	word[strcspn(word, " \n")] = '\0';
	return dialect_choose(word, fault, ret_dialect);
}

/* The options that the agent requires come last, and so override the others. */
static int process_fill_arguments(struct buf *args, const struct mysql_config *c,
				  const struct dialect *dialect,
				  const struct server_start_options *plan)
{
	AUTO_FREE char *copy = strdup(c->additional_parameters ? c->additional_parameters : "");
	char *rest = copy, *option;

	if (!copy)
		return -ENOMEM;
	process_add_argument(args, "%s", c->binary);
	process_add_argument(args, "--defaults-file=%s", c->option_file);
	if (dialect->add_default_options)
		dialect->add_default_options(args, plan);
	while ((option = strtok_r(rest, " \t\n", &rest)))
		process_add_argument(args, "%s", option);
	process_add_argument(args, "--datadir=%s", c->datadir);
	process_add_argument(args, "--socket=%s", c->socket);
	process_add_argument(args, "--pid-file=%s", c->pid_file);
	process_add_argument(args, "--log-error=%s", c->error_log);
	if (geteuid() == 0)
		process_add_argument(args, "--user=%s", c->user);
	process_add_argument(args, "--report-host=%s", plan->report_host);
	process_add_argument(args, "--read-only=1");
	process_add_argument(args, "--relay-log-recovery=0");
	process_add_argument(args, NO_RELAY_LOG_PURGE_OPTION);
	for (const char *const *required = dialect->server_options; *required; required++)
		process_add_argument(args, "%s", *required);
	dialect->add_required_options(args, plan);
	if (plan->dual_primary_id) {
		process_add_argument(args, "--auto-increment-increment=2");
		process_add_argument(args, "--auto-increment-offset=%d", plan->dual_primary_id);
	}
	if (plan->event_scheduler_off)
		process_add_argument(args, EVENT_SCHEDULER_OFF_OPTION);
	return argz_count(args->data, args->length) > PROCESS_ARGUMENTS_MAX ? -E2BIG :
									      buf_error(args);
}

struct launched_server {
	pid_t pid;
	int pidfd, notify_fd, log_fd; /* a pidfd, the sd_notify(3) socket and the error log */
	off_t log_size_at_start;      /* size of the log before the start */
	bool uses_sd_notify; /* the server uses sd_notify, so only READY=1 proves readiness */
};

/*
 * Creates the socket on which the server reports that it is ready (sd_notify(3)). It inherits the
 * socket, so that the address exists for as long as the server: MySQL logs an error for each
 * message that it cannot send. The kernel chooses an abstract address, which needs no file.
 */
static int process_open_notify_socket(char variable[SD_NOTIFY_SOCKET_ENV_MAX])
{
	/*
	 * Passes only two messages, each of which a server sends once: "READY=1...", and MySQL's
	 * first, "STATUS=Server startup...". The kernel drops the others without an error.
	 */
	struct sock_filter instructions[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 0x52454144 /* READ */, 3, 0),
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, sizeof(SD_NOTIFY_STATUS_PREFIX) - 1),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 0x73746172 /* star */, 1, 0),
		BPF_STMT(BPF_RET | BPF_K, 0),
		BPF_STMT(BPF_RET | BPF_K, UINT32_MAX),
	};
	const struct sock_fprog program = {ARRAY_SIZE(instructions), instructions};
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	socklen_t length = sizeof(address);
	AUTO_CLOSE int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program)) < 0 ||
	    bind(fd, (struct sockaddr *)&address, sizeof(address.sun_family)) < 0 ||
	    getsockname(fd, (struct sockaddr *)&address, &length) < 0)
		return -1;
	(void)snprintf(variable, SD_NOTIFY_SOCKET_ENV_MAX, "NOTIFY_SOCKET=@%.*s",
		       (int)(length - offsetof(struct sockaddr_un, sun_path) - 1),
		       address.sun_path + 1);
	return TAKE_FD(fd);
}

/*
 * Starts the server in a session of its own, without the agent's descriptors and without secrets in
 * its environment.
 */
static int process_spawn(const struct buf *arguments, const char *notify_variable,
			 bool limits_name_lookups, const struct server_os_user *account,
			 struct launched_server *launch)
{
	char *argv[PROCESS_ARGUMENTS_MAX + 1];
	char resource_variable[sizeof(RESOURCE_ENV_VARIABLE) + PROCESS_RESOURCE_NAME_MAX] =
		RESOURCE_ENV_VARIABLE "=";
	const char *const envp[] = {SERVER_ENV_PATH, notify_variable, resource_variable,
				    limits_name_lookups ? SERVER_ENV_RESOLVER : NULL, NULL};
	const struct launch_options plan = {.argv = (const char *const *)argv,
					    .envp = envp,
					    .stdin_fd = -1,
					    .stdout_fd = launch->log_fd,
					    .stderr_fd = launch->log_fd,
					    .extra_fd = launch->notify_fd,
					    .user = account->uid,
					    .group = account->gid,
					    .groups = account->groups,
					    .group_count = account->group_count,
					    .new_session = true};

	argz_extract(arguments->data, arguments->length, argv);
	get_resource_name(resource_variable + strlen(resource_variable));
	return launch_process(&plan, &launch->pid, &launch->pidfd);
}

/*
 * Pacemaker passes on a soft limit of 1024 open files. The server raises it to what its options need, but keeps 1024
 * if that exceeds the hard limit, which only root can raise. This process keeps the higher limits too.
 */
static void process_raise_file_limit(void)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct rlimit limit, raised;

	if (getrlimit(RLIMIT_NOFILE, &limit))
		return;
	raised = limit;
	if (!file_read("/proc/sys/fs/nr_open", 32, &text))
		raised.rlim_max = strtoul(text.data, NULL, 10);
	if (raised.rlim_max > limit.rlim_max && !setrlimit(RLIMIT_NOFILE, &raised))
		limit = raised;
	limit.rlim_cur = MAX(limit.rlim_cur, MIN(limit.rlim_max, SERVER_OPEN_FILES_LIMIT));
	(void)setrlimit(RLIMIT_NOFILE, &limit);
}

/* A server that stays in Pacemaker's unit still works, so a failure is only logged. */
static void process_enter_systemd_scope(pid_t server, const struct log *log,
					const struct deadline *deadline)
{
	char resource[PROCESS_RESOURCE_NAME_MAX], description[PROCESS_RESOURCE_NAME_MAX + 48];
	struct fault fault = FAULT_INIT;

	get_resource_name(resource);
	(void)snprintf(description, sizeof(description), "Database server of cluster resource %s",
		       resource);
	if (systemd_scope_create_for_pid(server, "quorate-mysql", description, deadline, &fault))
		log_line(log, LOG_WARNING, "%s; the server remains in Pacemaker's control group",
			 fault.reason);
}

static bool process_received_sd_ready(struct launched_server *launch)
{
	char text[512];
	ssize_t n;

	while ((n = recv(launch->notify_fd, text, sizeof(text) - 1, 0)) >= 0) {
		text[n] = '\0';
		launch->uses_sd_notify = true;
		if (strstr(text, "READY=1"))
			return true;
	}
	return false;
}

/* Connects to the server's UNIX socket. Returns a descriptor, or -1 if no server listens. */
static int connect_to_server_socket(const struct mysql_config *c)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	AUTO_CLOSE int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	(void)snprintf(address.sun_path, sizeof(address.sun_path), "%s", c->socket);
	return fd >= 0 && !connect(fd, (struct sockaddr *)&address, sizeof(address)) ? TAKE_FD(fd) :
										       -1;
}

/*
 * Returns whether the server sends its greeting to a new connection, the readiness test for a
 * server built without sd_notify(3). A successful connect is not enough: MariaDB listens while it
 * still reads its options. MySQL can greet clients and then still exit on an invalid option.
 */
static bool process_sends_greeting(const struct mysql_config *c)
{
	AUTO_CLOSE int fd = connect_to_server_socket(c);
	struct pollfd polled = {.fd = fd, .events = POLLIN};
	char byte;

	return fd >= 0 && poll(&polled, 1, SERVER_GREETING_TIMEOUT_MS) > 0 &&
	       recv(fd, &byte, 1, 0) == 1;
}

static int process_explain_exit(const struct launched_server *launch, struct fault *fault)
{
	int status = 0;

	(void)waitpid(launch->pid, &status, 0);
	if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL)
		return fault_set(
			fault, FAULT_GENERIC, -ECONNRESET,
			"the server was killed during startup, possibly for lack of memory");
	return error_log_explain_exit(launch->log_fd, launch->log_size_at_start, fault);
}

/* Waits until the server is ready or has exited. Returns -EINPROGRESS at the deadline. */
static int process_await_ready(const struct mysql_config *c, struct launched_server *launch,
			       const struct deadline *deadline, struct fault *fault)
{
	struct pollfd polled[2] = {{.fd = launch->notify_fd, .events = POLLIN},
				   {.fd = launch->pidfd, .events = POLLIN}};

	while (!deadline_passed(deadline)) {
		const struct deadline slice = deadline_capped(deadline, PROCESS_POLL_INTERVAL_MS);
		const int ready = poll(polled, 2, deadline_left_ms(&slice));

		if (ready < 0 && errno != EINTR)
			return fault_set_errno(fault, -errno,
					       "cannot wait for the server to start");
		if (ready == 0 ? !launch->uses_sd_notify && process_sends_greeting(c) :
				 polled[0].revents && process_received_sd_ready(launch))
			return 0;
		if (polled[1].revents)
			return process_explain_exit(launch, fault);
	}
	return -EINPROGRESS;
}

static void launched_server_release(struct launched_server *launch)
{
	cleanup_close(&launch->pidfd);
	cleanup_close(&launch->notify_fd);
	cleanup_close(&launch->log_fd);
}

static int process_start_as_user(const struct mysql_config *config,
				 const struct server_start_options *plan,
				 const struct server_os_user *account,
				 const struct deadline *deadline, struct fault *fault)
{
	AUTO_BUF struct buf arguments = BUF_INIT;
	CLEANUP(launched_server_release)
	struct launched_server launch = {.pidfd = -1, .notify_fd = -1, .log_fd = -1};
	const struct dialect *dialect = &dialect_mariadb;
	const bool limits_name_lookups =
		plan->uses_replication &&
		!settings_is_on(plan->configured_options, "skip_name_resolve");
	char notify_variable[SD_NOTIFY_SOCKET_ENV_MAX];
	struct deadline wait;
	int r = error_log_create_or_open(config, fault, &launch.log_fd, &launch.log_size_at_start);

	if (!r)
		r = process_detect_dialect(config, deadline, fault, &dialect);
	if (r)
		return r;
	r = process_fill_arguments(&arguments, config, dialect, plan);
	if (r)
		return fault_set(fault, r == -E2BIG ? FAULT_CONFIGURED : FAULT_GENERIC, r,
				 "additional_parameters: %s",
				 r == -E2BIG ? "too many options" : strerror(-r));
	launch.notify_fd = process_open_notify_socket(notify_variable);
	if (launch.notify_fd < 0)
		return fault_set_errno(
			fault, -errno,
			"cannot create the socket for the server's readiness notification");
	process_raise_file_limit();
	(void)unlink(config->pid_file); /* see process_is_past_startup() */
	r = process_spawn(&arguments, notify_variable, limits_name_lookups, account, &launch);
	if (r)
		return fault_set(fault, exec_fault_kind(r), r, "%s: %s", config->binary,
				 strerror(-r));
	process_enter_systemd_scope(launch.pid, plan->agent_log, deadline);
	wait = plan->ready_timeout_ms ? deadline_in(plan->ready_timeout_ms) : *deadline;
	r = process_await_ready(config, &launch, &wait, fault);
	if (r != -EINPROGRESS || plan->ready_timeout_ms)
		return r;
	(void)kill(launch.pid, SIGKILL);
	(void)waitpid(launch.pid, NULL, 0);
	return fault_set(
		fault, FAULT_TIMEOUT, -ETIMEDOUT,
		"the server was not ready in time; crash recovery may need a longer start timeout");
}

int process_start(const struct mysql_config *config, const struct server_start_options *plan,
		  const struct deadline *deadline, struct fault *fault)
{
	struct server_os_user account;
	const char *root_reason;
	int r = 0;

	server_os_user_lookup(config, &account);
	root_reason = account.uid ? settings_why_root_needed(plan->configured_options, config,
							     &account, deadline) :
				    NULL;
	if (!root_reason)
		r = process_start_as_user(config, plan, &account, deadline, fault);
	if (r == START_PERMISSION_DENIED_ERROR && account.uid)
		root_reason = "a wrapper script lacked a permission";
	if (root_reason) {
		log_line(plan->agent_log, LOG_WARNING,
			 "starting the server as root, which SELinux does not allow, because %s",
			 root_reason);
		*fault = FAULT_INIT;
		account.uid = 0;
		r = process_start_as_user(config, plan, &account, deadline, fault);
		if (r == -ECHILD || r == START_PERMISSION_DENIED_ERROR)
			fault_prepend(fault, "started as root: ");
	}
	return r == START_PERMISSION_DENIED_ERROR ? -ECHILD : r;
}

/* RHEL's socket is in the data directory, where unlink(2) would block a stop while the storage hangs. */
static void remove_unless_in_datadir(const struct mysql_config *config, const char *path)
{
	size_t length = strlen(config->datadir);

	length -= config->datadir[length - 1] == '/';
	if (strncmp(path, config->datadir, length) != 0 || path[length] != '/')
		(void)unlink(path);
}

/* A killed server leaves them. They stay if another server uses them. */
static int remove_socket_and_pid_file(const struct mysql_config *config)
{
	AUTO_CLOSE int fd = connect_to_server_socket(config);
	char owner[PROCESS_RESOURCE_NAME_MAX];

	if (fd < 0 && !process_find_for_other_resource(config, owner)) {
		remove_unless_in_datadir(config, config->socket);
		remove_unless_in_datadir(config, config->pid_file);
	}
	return 0;
}

/*
 * A server creates its socket and its PID file after crash recovery. Until then it needs no clean
 * shutdown, and SIGTERM would wait for the recovery, and can then deadlock MariaDB. The PID file
 * distinguishes it from a server that is shutting down.
 */
static bool process_is_past_startup(const struct mysql_config *config)
{
	const pid_t server = find_datadir_lock_holder(config);
	const bool lacks_pid_file = server && process_started_by_agent(server) &&
				    access(config->pid_file, F_OK) < 0;
	AUTO_CLOSE int fd = lacks_pid_file ? connect_to_server_socket(config) : -1;

	return lacks_pid_file ? fd >= 0 : server > 0;
}

int process_stop(const struct mysql_config *config, bool kill, const struct deadline *deadline,
		 struct fault *fault)
{
	AUTO_CLOSE int fd = process_open_pidfd(config);
	int left = deadline_left_ms(deadline);

	if (fd < 0 && process_find(config))
		return fault_set(fault, FAULT_GENERIC, -EPERM,
				 "cannot open a pidfd for the server process");
	if (fd < 0)
		return remove_socket_and_pid_file(config);
	if (!kill && process_is_past_startup(config)) {
		const struct deadline grace =
			deadline_in(MAX(left - SIGKILL_DEADLINE_MARGIN_MS, left / 2));

		(void)syscall(SYS_pidfd_send_signal, fd, SIGTERM, NULL, 0);
		if (!deadline_poll_fd(&grace, fd, POLLIN))
			return remove_socket_and_pid_file(config);
	}
	(void)syscall(SYS_pidfd_send_signal, fd, SIGKILL, NULL, 0);
	do {
		const struct deadline slice =
			deadline_capped(deadline, EXIT_AFTER_SIGKILL_TIMEOUT_MS);

		if (!deadline_poll_fd(&slice, fd, POLLIN))
			return remove_socket_and_pid_file(config);
		if (process_is_unkillable(config))
			return 0;
	} while (!deadline_passed(deadline));
	return fault_set(fault, FAULT_TIMEOUT, -ETIMEDOUT,
			 "the server did not exit after SIGKILL; it may be blocked on I/O");
}
