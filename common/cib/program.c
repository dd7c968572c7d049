// SPDX-License-Identifier: BSD-3-Clause

#include "cib/program.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/file.h"
#include "host/spawn.h"

#define PROGRAM_OUTPUT_MAX (256U << 20) /* bytes */
#define PROGRAM_ARGS_MAX 16
#define PROGRAM_PATH_MAX 512

/* Pacemaker's exit codes; see crm_error --exit --list. */
enum {
	EXIT_INSUFFICIENT_PRIVILEGES = 4,
	EXIT_NOT_CONNECTED = 102,
};

static bool user_has_cluster_access(void)
{
	const struct group *group;

	if (!geteuid())
		return true;
	group = getgrnam("haclient");
	return group && (getegid() == group->gr_gid || group_member(group->gr_gid));
}

bool uses_local_cluster(void)
{
	return !getenv("CIB_file") && !getenv("CIB_shadow") && !getenv("CIB_port");
}

/*
 * The tools print the same message whether Pacemaker is stopped or the user lacks permission.
 * Takes the exit status of a tool that was to read the running cluster. Returns -EACCES or -ENOTCONN with
 * the fault set to the cause and the fix, or 0 if the tool failed for another reason.
 */
static int explain_connection_error(int exit_status, struct fault *fault)
{
	if ((exit_status != EXIT_INSUFFICIENT_PRIVILEGES && exit_status != EXIT_NOT_CONNECTED) ||
	    !uses_local_cluster())
		return 0;
	if (!user_has_cluster_access())
		return fault_set(
			fault, FAULT_PERM, -EACCES,
			"cannot connect to Pacemaker: permission denied; run this command as root or as a member of the group haclient");
	if (exit_status != EXIT_NOT_CONNECTED)
		return 0;
	return fault_set(
		fault, FAULT_GENERIC, -ENOTCONN,
		"Pacemaker is not running on this node, or is still starting; start it with 'systemctl start pacemaker', or run this command on another node");
}

/* Some distributions omit sbin from an ordinary user's PATH. */
static const char fallback_search_path[] =
	"/usr/local/sbin:/usr/sbin:/sbin:/usr/local/bin:/usr/bin:/bin";

static bool program_find_in(const char *directories, const char *name, char path[PROGRAM_PATH_MAX])
{
	while (*directories) {
		const size_t length = strcspn(directories, ":");

		(void)snprintf(path, PROGRAM_PATH_MAX, "%.*s/%s", (int)length, directories, name);
		if (*path == '/' && !access(path, X_OK))
			return true;
		directories += length + (directories[length] == ':');
	}
	return false;
}

static bool program_find(const char *name, char path[PROGRAM_PATH_MAX])
{
	if (*name != '/')
		return program_find_in(getenv("PATH") ?: "", name, path) ||
		       program_find_in(fallback_search_path, name, path);
	(void)snprintf(path, PROGRAM_PATH_MAX, "%s", name);
	return !access(name, X_OK);
}

bool program_is_installed(const char *name)
{
	char path[PROGRAM_PATH_MAX];

	return program_find(name, path);
}

int temp_file_create(const struct buf *content, struct fault *fault, char path[TEMP_FILE_PATH_MAX])
{
	AUTO_CLOSE int file = memfd_create("quorate", MFD_CLOEXEC);
	char pid[16] = "";
	int r = file < 0 ? -errno : buf_error(content);

	if (!r)
		r = file_write_fd(file, content->data, content->length);
	/* getpid() is wrong if /proc belongs to another PID namespace. */
	if (!r && readlink("/proc/self", pid, sizeof(pid) - 1) < 0)
		r = -errno;
	if (r)
		return fault_set_errno(fault, r, "cannot create a temporary file");
	(void)snprintf(path, TEMP_FILE_PATH_MAX, "/proc/%s/fd/%d", pid, file);
	return TAKE_FD(file);
}

int temp_file_read(int file, struct buf *content)
{
	return lseek(file, 0, SEEK_SET) < 0 ? -errno :
					      file_read_fd(file, PROGRAM_OUTPUT_MAX, content);
}

/* Runs the program, and appends its output. A limit makes its writes fail, so it cannot fill the memory. */
static int capture_output(const char *const argv[], size_t limit, const struct deadline *deadline,
			  struct buf *output, struct buf *errors, int *ret_status)
{
	AUTO_CLOSE int file = memfd_create("output", MFD_CLOEXEC | MFD_ALLOW_SEALING);
	const struct spawn_options plan = {
		.argv = argv, .stdin_fd = -1, .stdout_fd = file, .die_with_parent = true};
	int r;

	if (file < 0 || (limit && (ftruncate(file, (off_t)limit) < 0 ||
				   fcntl(file, F_ADD_SEALS, F_SEAL_GROW) < 0)))
		return -errno;
	r = spawn_run_with_options(&plan, deadline, errors, ret_status);
	if (!r && limit) {
		const off_t written = lseek(file, 0, SEEK_CUR);

		if (*ret_status && written >= (off_t)limit)
			return -EFBIG;
		if (ftruncate(file, written) < 0)
			return -errno;
	}
	return r || !output ? r : temp_file_read(file, output);
}

int program_run(const struct program_call *call, const struct deadline *deadline,
		struct fault *fault, struct buf *output)
{
	AUTO_BUF struct buf own_errors = BUF_INIT, variable = BUF_INIT;
	struct buf *errors = call->stderr_text ? call->stderr_text : &own_errors;
	const char *full[PROGRAM_ARGS_MAX] = {"/usr/bin/env"}, *name = call->argv[0];
	size_t count = 0;
	char path[PROGRAM_PATH_MAX];
	int status = 0, r;

	if (!program_find(name, path))
		return fault_set(fault, FAULT_INSTALLED, -ENOENT, "%s is not installed", name);
	if (call->cib_file) {
		buf_addf(&variable, "CIB_file=%s", call->cib_file);
		full[1] = variable.data;
		count = 2;
	}
	full[count++] = path;
	for (size_t i = 1; count < PROGRAM_ARGS_MAX - 1 && call->argv[i]; i++)
		full[count++] = call->argv[i];
	r = buf_error(&variable);
	if (!r)
		r = capture_output(full, call->output_max, deadline, output, errors, &status);
	if (!r && call->is_pacemaker_tool && !call->cib_file) {
		r = explain_connection_error(spawn_exit_code(status), fault);
		if (r)
			return r;
	}
	return spawn_check_exit_status(name, r, status, errors, fault);
}

int program_read_output(const char *const argv[], const struct deadline *deadline,
			struct fault *fault, struct buf *output)
{
	return program_run(&(const struct program_call){.argv = argv}, deadline, fault, output);
}
