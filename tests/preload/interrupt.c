// SPDX-License-Identifier: BSD-3-Clause
/*
 * An LD_PRELOAD library that interrupts a program between two of its steps; tests/interrupt.sh
 * drives it. A step is a file operation, an SQL statement or a call of another program that may
 * change something.
 *
 * A point is named "ACTION: PREVIOUS STEP => NEXT STEP #N", for the Nth time that this process passes
 * it. Numbers and string literals are masked, so a name is the same in every run, whatever other
 * processes do meanwhile. A program that is started as another user is not seen as a step.
 *
 * INTERRUPT_PROGRAMS lists the names of the executables to observe. INTERRUPT_DIR contains:
 *
 *	points	every point that is passed is appended; without this file nothing is observed
 *	node	if not empty, only processes with this OCF_RESKEY_CRM_meta_on_node are observed
 *	target	the point at which the process is killed; the file is then renamed to "reached"
 *	freeze	if it exists, the process hangs instead, and so does any other at its next step, until
 *		the test cuts the power. Only then is a sync a step
 */

#undef _FORTIFY_SOURCE /* its inline wrappers would conflict with the definitions below */

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/file.h"

#define STEP_SIZE 100
#define POINT_SIZE (3 * STEP_SIZE + 32)
#define TEXT_SIZE 512
#define PASS_COUNTERS 16384
#define SQL_HEADER_SIZE 5 /* three bytes of length, the sequence number and the command */
#define SQL_COMMAND_QUERY 3

/* Shared with forked children, whose execve() is a step of their parent. */
struct observer {
	pid_t pid;
	char directory[TEXT_SIZE];
	char node[64];
	char action[STEP_SIZE]; /* the first argument, or the program's name if that is an option */
	ino_t round;		/* identifies the points file, which is new in each round */
	char previous_step[STEP_SIZE];
	unsigned passes[PASS_COUNTERS]; /* by the hash of a point's name */
};

/* Points ---------------------------------------------------------------------------------------- */

/* Returns the location of this process's observer, which is NULL if the process is not observed. */
static struct observer **observer_slot(void)
{
	static struct observer *observer;

	return &observer;
}

/* Returns whether the space-separated list contains the first `length` bytes of `word`. */
static bool list_contains(const char *list, const char *word, size_t length)
{
	while (*list) {
		const size_t entry = strcspn(list, " ");

		if (entry == length && !strncasecmp(list, word, length))
			return true;
		list += entry + strspn(list + entry, " ");
	}
	return false;
}

static int control_file_open(const struct observer *o, const char *name, int flags)
{
	char path[2 * TEXT_SIZE];

	(void)snprintf(path, sizeof(path), "%s/%s", o->directory, name);
	return (int)syscall(SYS_openat, AT_FDCWD, path, flags | O_CLOEXEC);
}

/* Reads the first line of a control file. Returns whether the file exists. */
static bool control_file_read(const struct observer *o, const char *name, char line[POINT_SIZE])
{
	const int fd = control_file_open(o, name, O_RDONLY);

	memset(line, 0, POINT_SIZE);
	if (fd < 0)
		return false;
	(void)!read(fd, line, POINT_SIZE - 1);
	(void)close(fd);
	line[strcspn(line, "\n")] = '\0';
	return true;
}

/* Replaces each number with N, empties string literals, and keeps the text on one line. */
static void mask_variable_text(const char *text, char step[STEP_SIZE])
{
	bool quoted = false;
	size_t length = 0;

	for (const char *c = text; *c && length < STEP_SIZE - 1; c++) {
		if (*c == '\'')
			quoted = !quoted;
		else if (quoted)
			continue;
		if (!isdigit((unsigned char)*c))
			step[length++] = isgraph((unsigned char)*c) ? *c : ' ';
		else if (!isdigit((unsigned char)c[1]))
			step[length++] = 'N';
	}
	step[length] = '\0';
}

/* A daemon outlives a round, and its points must have the same names in the next one. */
static void observer_enter_round(struct observer *o, int points)
{
	struct stat st;

	if (fstat(points, &st) < 0 || st.st_ino == o->round)
		return;
	o->round = st.st_ino;
	memset(o->passes, 0, sizeof(o->passes));
	(void)snprintf(o->previous_step, STEP_SIZE, "begin");
}

/* The order of a directory's entries varies, so a series of one operation on them is only counted. */
static void name_point(struct observer *o, const char *step, char point[POINT_SIZE])
{
	const int directory = (int)strcspn(step, "/");
	const bool in_series = step[directory] && strcmp(step, o->previous_step) != 0 &&
			       !strncmp(step, o->previous_step, (size_t)directory + 1);
	uint32_t hash = 0;
	int length;

	if (in_series)
		length = snprintf(point, POINT_SIZE, "%s: %.*s/ENTRY => %.*s/ENTRY", o->action,
				  directory, step, directory, step);
	else
		length = snprintf(point, POINT_SIZE, "%s: %s => %s", o->action, o->previous_step,
				  step);
	for (const char *c = point; *c; c++)
		hash = hash * 31 + (unsigned char)*c;
	(void)snprintf(point + length, POINT_SIZE - (size_t)length, " #%u",
		       ++o->passes[hash % PASS_COUNTERS]);
}

static bool awaits_power_loss(const struct observer *o)
{
	char unused[POINT_SIZE];

	return o && control_file_read(o, "freeze", unused);
}

static void interrupt(const struct observer *o)
{
	const int directory = control_file_open(o, ".", O_PATH);

	(void)syscall(SYS_renameat2, directory, "target", directory, "reached", 0);
	if (!awaits_power_loss(o)) {
		(void)kill(o->pid, SIGKILL);
		(void)kill(getpid(), SIGKILL);
	}
	for (;;)
		(void)pause();
}

/* Passes the point before the step that the arguments describe, or never returns. Preserves errno. */
__attribute__((format(printf, 1, 2))) static void before_step(const char *format, ...)
{
	struct observer *o = *observer_slot();
	char text[TEXT_SIZE], step[STEP_SIZE], point[POINT_SIZE], line[POINT_SIZE];
	const int saved_errno = errno;
	va_list arguments;
	int points = -1;

	if (o && control_file_read(o, "node", line) && (!*line || !strcmp(line, o->node)))
		points = control_file_open(o, "points", O_WRONLY | O_APPEND);
	if (points >= 0) {
		va_start(arguments, format);
		(void)vsnprintf(text, sizeof(text), format, arguments);
		va_end(arguments);
		mask_variable_text(text, step);
		(void)TEMP_FAILURE_RETRY(flock(points, LOCK_EX));
		observer_enter_round(o, points);
		name_point(o, step, point);
		if (control_file_read(o, "target", line) && !strcmp(line, point))
			interrupt(o);
		(void)dprintf(points, "%s\n", point);
		memcpy(o->previous_step, step, STEP_SIZE);
		(void)flock(points, LOCK_UN);
		(void)close(points);
	}
	errno = saved_errno;
}

__attribute__((constructor)) static void observer_start(int argc, char **argv)
{
	const char *directory = getenv("INTERRUPT_DIR"), *programs = getenv("INTERRUPT_PROGRAMS");
	const char *node = getenv("OCF_RESKEY_CRM_meta_on_node");
	const char *name = program_invocation_short_name;
	struct observer *o;

	if (!directory || !programs || !list_contains(programs, name, strlen(name)))
		return;
	o = mmap(NULL, sizeof(*o), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (o == MAP_FAILED)
		abort();
	o->pid = getpid();
	(void)snprintf(o->directory, sizeof(o->directory), "%s", directory);
	(void)snprintf(o->node, sizeof(o->node), "%s", node ? node : "");
	mask_variable_text(argc > 1 && *argv[1] != '-' ? argv[1] : name, o->action);
	*observer_slot() = o;
}

/* The last point: all work is done, but the caller does not learn that. */
__attribute__((destructor)) static void observer_end(void)
{
	const struct observer *o = *observer_slot();

	if (o && o->pid == getpid() && *o->previous_step)
		before_step("exit");
}

/* File operations ------------------------------------------------------------------------------- */

/* Names the file by the last two components of its path. An empty `name` means `directory` itself. */
static void before_file_step(const char *operation, int directory, const char *name)
{
	char link[32], path[2 * TEXT_SIZE] = "";
	const char *tail;
	int slashes = 0;

	if (!*observer_slot())
		return;
	(void)snprintf(link, sizeof(link), "/proc/self/fd/%d", directory);
	if (*name != '/' && directory != AT_FDCWD)
		(void)!readlink(link, path, TEXT_SIZE);
	if (*name)
		(void)snprintf(path + strlen(path), TEXT_SIZE, "/%s", name);
	for (tail = path + strlen(path); tail > path; tail--)
		if (tail[-1] == '/' && ++slashes == 2)
			break;
	before_step("%s %s", operation, tail);
}

static bool entry_exists(int directory, const char *name)
{
	const int saved_errno = errno;
	struct stat st;
	const bool exists = !fstatat(directory, name, &st, AT_SYMLINK_NOFOLLOW);

	errno = saved_errno;
	return exists;
}

/* Creating a log is not a step. Neither is creating a temporary file, which only a rename activates. */
static int open_file(int directory, const char *name, int flags, va_list arguments)
{
	const bool has_mode = flags & O_CREAT || (flags & O_TMPFILE) == O_TMPFILE;
	const mode_t mode = has_mode ? va_arg(arguments, mode_t) : 0;
	const char *suffix = strrchr(name, '.');
	const bool temporary = suffix && !strcmp(suffix, FILE_TEMP_SUFFIX);
	const bool creates = (flags & (O_CREAT | O_APPEND)) == O_CREAT &&
			     !entry_exists(directory, name);

	if ((creates || flags & O_TRUNC) && !temporary)
		before_file_step("create", directory, name);
	return (int)syscall(SYS_openat, directory, name, flags, mode);
}

int openat(int directory, const char *name, int flags, ...)
{
	va_list arguments;
	int fd;

	va_start(arguments, flags);
	fd = open_file(directory, name, flags, arguments);
	va_end(arguments);
	return fd;
}

int open(const char *path, int flags, ...)
{
	va_list arguments;
	int fd;

	va_start(arguments, flags);
	fd = open_file(AT_FDCWD, path, flags, arguments);
	va_end(arguments);
	return fd;
}

int renameat2(int from_directory, const char *from, int to_directory, const char *to,
	      unsigned flags)
{
	if (entry_exists(from_directory, from))
		before_file_step("rename to", to_directory, to);
	return (int)syscall(SYS_renameat2, from_directory, from, to_directory, to, flags);
}

int renameat(int from_directory, const char *from, int to_directory, const char *to)
{
	return renameat2(from_directory, from, to_directory, to, 0);
}

int rename(const char *from, const char *to)
{
	return renameat2(AT_FDCWD, from, AT_FDCWD, to, 0);
}

/* Callers try both kinds of removal, and only the one that fits the entry has an effect. */
static bool removal_can_succeed(int directory, const char *name, int flags)
{
	const int saved_errno = errno;
	struct stat st;
	const bool exists = !fstatat(directory, name, &st, AT_SYMLINK_NOFOLLOW);

	errno = saved_errno;
	return exists && S_ISDIR(st.st_mode) == (flags == AT_REMOVEDIR);
}

int unlinkat(int directory, const char *name, int flags)
{
	if (removal_can_succeed(directory, name, flags))
		before_file_step("remove", directory, name);
	return (int)syscall(SYS_unlinkat, directory, name, flags);
}

int unlink(const char *path)
{
	return unlinkat(AT_FDCWD, path, 0);
}

int rmdir(const char *path)
{
	return unlinkat(AT_FDCWD, path, AT_REMOVEDIR);
}

int mkdirat(int directory, const char *name, mode_t mode)
{
	if (!entry_exists(directory, name))
		before_file_step("mkdir", directory, name);
	return (int)syscall(SYS_mkdirat, directory, name, mode);
}

int mkdir(const char *path, mode_t mode)
{
	return mkdirat(AT_FDCWD, path, mode);
}

int linkat(int from_directory, const char *from, int to_directory, const char *to, int flags)
{
	before_file_step("link", to_directory, to);
	return (int)syscall(SYS_linkat, from_directory, from, to_directory, to, flags);
}

int symlinkat(const char *target, int directory, const char *name)
{
	before_file_step("symlink", directory, name);
	return (int)syscall(SYS_symlinkat, target, directory, name);
}

int ftruncate(int fd, off_t length)
{
	before_file_step("truncate", fd, "");
	return (int)syscall(SYS_ftruncate, fd, length);
}

int fsync(int fd)
{
	if (awaits_power_loss(*observer_slot()))
		before_file_step("sync", fd, "");
	return (int)syscall(SYS_fsync, fd);
}

int fdatasync(int fd)
{
	if (awaits_power_loss(*observer_slot()))
		before_file_step("sync", fd, "");
	return (int)syscall(SYS_fdatasync, fd);
}

int syncfs(int fd)
{
	if (awaits_power_loss(*observer_slot()))
		before_step("sync the filesystem");
	return (int)syscall(SYS_syncfs, fd);
}

/* Statements and programs ----------------------------------------------------------------------- */

/* Any statement counts unless it is known to only read, or to affect only its session. */
static bool statement_is_step(const char *statement)
{
	const size_t verb = strcspn(statement, " \n(");

	if (list_contains("SET", statement, verb))
		return strcasestr(statement, "GLOBAL ") || strcasestr(statement, "PERSIST");
	return isalpha((unsigned char)*statement) &&
	       !list_contains("SELECT SHOW DO CHECKSUM USE BEGIN", statement, verb);
}

/* libmariadb sends a statement as one packet. Over TLS, statements are not seen. */
ssize_t send(int fd, const void *bytes, size_t length, int flags)
{
	const unsigned char *packet = bytes;

	if (*observer_slot() && length > SQL_HEADER_SIZE && !packet[3] &&
	    packet[4] == SQL_COMMAND_QUERY &&
	    (size_t)(packet[0] | packet[1] << 8 | packet[2] << 16) == length - 4) {
		char statement[TEXT_SIZE];

		(void)snprintf(statement, sizeof(statement), "%.*s", (int)length - SQL_HEADER_SIZE,
			       (const char *)packet + SQL_HEADER_SIZE);
		if (statement_is_step(statement))
			before_step("SQL %s", statement);
	}
	return syscall(SYS_sendto, fd, bytes, length, flags, NULL, 0);
}

/* A call counts unless it is known to only read. Pacemaker's tools are told apart by their attribute. */
int execve(const char *path, char *const argv[], char *const envp[])
{
	const char *program = basename(path), *attribute = "";
	bool reads = !strcmp(program, "crm_node");

	for (size_t i = 1; argv[0] && argv[i]; i++) {
		reads |= list_contains("-Q -G --query --version --help --print-defaults", argv[i],
				       strlen(argv[i]));
		if (list_contains("-n --name", argv[i - 1], strlen(argv[i - 1])))
			attribute = argv[i];
	}
	if (!reads)
		before_step("run %s%s%s", program, *attribute ? " " : "", attribute);
	return (int)syscall(SYS_execve, path, argv, envp);
}
