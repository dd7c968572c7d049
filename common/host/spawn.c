// SPDX-License-Identifier: BSD-3-Clause

#include "host/spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/fault.h"
#include "base/file.h"
#include "host/launch.h"

#define SPAWN_READ_CHUNK 4096

/* Reads the available output. Returns false at EOF. */
static bool spawn_read_output(int fd, struct buf *output)
{
	char bytes[SPAWN_READ_CHUNK];
	ssize_t n = read(fd, bytes, sizeof(bytes));

	if (n < 0)
		return errno == EAGAIN || errno == EINTR;
	if (output && output->length < SPAWN_OUTPUT_MAX)
		buf_add(output, bytes, MIN((size_t)n, SPAWN_OUTPUT_MAX - output->length));
	return n > 0;
}

/*
 * Returns true once the child has exited and its output is read, or false at the deadline. Does not
 * wait for grandchildren that hold the pipe open, even if they keep writing.
 */
static bool spawn_wait(int child, int fd, const struct deadline *deadline, struct buf *output)
{
	struct pollfd polled[2] = {{.fd = child, .events = POLLIN}, {.fd = fd, .events = POLLIN}};
	int left = 0;

	while (!polled[0].revents) {
		if (deadline_passed(deadline) ||
		    (poll(polled, 2, deadline_left_ms(deadline)) < 0 && errno != EINTR))
			return false;
		if (polled[1].revents && !spawn_read_output(fd, output))
			polled[1].fd = -1;
	}
	(void)ioctl(fd, FIONREAD, &left);
	while (left > 0 && spawn_read_output(fd, output))
		left -= SPAWN_READ_CHUNK;
	return true;
}

/* Takes over the pipe when the caller closes the gate or is killed. Exits with the last writer. */
static void pipe_drainer_main(int fd, int gate)
{
	char byte;

	(void)setsid();
	if (dup2(fd, STDIN_FILENO) < 0 || dup2(gate, STDOUT_FILENO) < 0 ||
	    syscall(SYS_close_range, STDERR_FILENO, ~0U, 0) < 0)
		_exit(1);
	(void)!read(STDOUT_FILENO, &byte, 1);
	do
		(void)poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, -1);
	while (spawn_read_output(STDIN_FILENO, NULL));
	_exit(0);
}

static int spawn_start_pipe_drainer(int fd, struct spawned_process *spawn)
{
	int gate[2], r;

	if (pipe2(gate, O_CLOEXEC) < 0)
		return -errno;
	spawn->pipe_drainer_pid = fork();
	if (!spawn->pipe_drainer_pid)
		pipe_drainer_main(fd, gate[0]);
	r = spawn->pipe_drainer_pid < 0 ? -errno : 0;
	(void)close(gate[0]);
	spawn->pipe_drainer_start_fd = gate[1];
	return r;
}

/* Hands the pipe over to the drainer. Reaps the drainer if nothing can write to the pipe any more. */
static void hand_pipe_to_drainer(struct spawned_process *spawn)
{
	struct pollfd pipe_end = {.fd = spawn->output_fd};

	cleanup_close(&spawn->pipe_drainer_start_fd);
	if (spawn->pipe_drainer_pid > 0 && poll(&pipe_end, 1, 0) > 0)
		(void)waitpid(spawn->pipe_drainer_pid, NULL, 0);
	(void)close(spawn->output_fd);
}

static int spawn_begin_with_options(const struct spawn_options *options,
				    struct spawned_process *ret_spawn)
{
	struct launch_options launch = {.argv = options->argv,
					.envp = options->envp,
					.stdin_fd = options->stdin_fd,
					.extra_fd = -1,
					.new_session = options->may_daemonize,
					.die_with_parent = options->die_with_parent,
					.user = options->user,
					.group = options->group,
					.groups = options->groups,
					.group_count = options->group_count};
	int ends[2], r;

	*ret_spawn =
		(struct spawned_process){.pidfd = -1, .output_fd = -1, .pipe_drainer_start_fd = -1};
	if (pipe2(ends, O_CLOEXEC) < 0)
		return -errno;
	ret_spawn->output_fd = ends[0];
	launch.stdout_fd = options->stdout_fd < 0 ? ends[1] : options->stdout_fd;
	launch.stderr_fd = ends[1];
	if (options->user) /* only the pipe's owner can open it as /dev/stdout */
		(void)!fchown(ends[1], options->user, options->group);
	r = fcntl(ends[0], F_SETFL, O_NONBLOCK) < 0 ? -errno : 0;
	if (!r && options->may_daemonize)
		r = spawn_start_pipe_drainer(ends[0], ret_spawn);
	if (!r)
		r = launch_process(&launch, &ret_spawn->pid, &ret_spawn->pidfd);
	(void)close(ends[1]);
	if (r)
		hand_pipe_to_drainer(ret_spawn);
	return r;
}

int spawn_begin(const char *const argv[], struct spawned_process *ret_spawn)
{
	const struct spawn_options options = {
		.argv = argv, .stdin_fd = -1, .stdout_fd = -1, .die_with_parent = true};

	return spawn_begin_with_options(&options, ret_spawn);
}

int spawn_finish(struct spawned_process *spawn, const struct deadline *deadline, struct buf *output,
		 int *ret_status)
{
	AUTO_CLOSE int child = spawn->pidfd;
	int r = 0;

	if (!spawn_wait(child, spawn->output_fd, deadline, output)) {
		const struct deadline grace = deadline_in(SPAWN_TERM_GRACE_MS);

		(void)kill(-spawn->pid, SIGTERM);
		(void)spawn_wait(child, spawn->output_fd, &grace, NULL);
		(void)kill(-spawn->pid, SIGKILL);
		r = -ETIMEDOUT;
	}
	if (TEMP_FAILURE_RETRY(waitpid(spawn->pid, ret_status, 0)) < 0 && !r)
		r = -errno;
	hand_pipe_to_drainer(spawn);
	return r;
}

int spawn_run_with_options(const struct spawn_options *options, const struct deadline *deadline,
			   struct buf *output, int *ret_status)
{
	struct spawned_process spawn;
	int r = spawn_begin_with_options(options, &spawn);

	return r ? r : spawn_finish(&spawn, deadline, output, ret_status);
}

int spawn_run(const char *const argv[], const struct deadline *deadline, struct buf *output,
	      int *ret_status)
{
	const struct spawn_options options = {.argv = argv, .stdin_fd = -1, .stdout_fd = -1};

	return spawn_run_with_options(&options, deadline, output, ret_status);
}

int spawn_read_document(struct spawn_options options, const struct deadline *deadline,
			struct buf *document, int *ret_status)
{
	AUTO_CLOSE int file = memfd_create("document", MFD_CLOEXEC);
	int r;

	if (file < 0)
		return -errno;
	options.stdout_fd = file;
	r = spawn_run_with_options(&options, deadline, NULL, ret_status);
	if (r)
		return r;
	return lseek(file, 0, SEEK_SET) ? -errno : file_read_fd(file, SPAWN_DOCUMENT_MAX, document);
}

int spawn_exit_code(int status)
{
	return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

int spawn_check_exit_status(const char *program, int result, int status, const struct buf *errors,
			    struct fault *fault)
{
	const char *reason = errors->data + strspn(errors->data, " \n");

	if (result == -ETIMEDOUT)
		return fault_set(fault, FAULT_TIMEOUT, result, "%s timed out", program);
	if (result || !status)
		return fault_set_errno(fault, result, "cannot run %s", program);
	return fault_set(fault, FAULT_GENERIC, -EIO, "%s exited with status %d%s%.*s", program,
			 spawn_exit_code(status), *reason ? ": " : "", (int)strcspn(reason, "\n"),
			 reason);
}
