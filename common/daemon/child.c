// SPDX-License-Identifier: BSD-3-Clause

#include "daemon/child.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "daemon/handover.h"
#include "daemon/loop.h"
#include "host/launch.h"

#define GROUP_EXIT_POLL_INTERVAL_MS 1

enum child_stream {
	CHILD_STDIN,
	CHILD_STDOUT,
	CHILD_STDERR,
	CHILD_STREAM_COUNT
};

static const char *const child_stream_names[CHILD_STREAM_COUNT] = {
	[CHILD_STDOUT] = "output", [CHILD_STDERR] = "errors"};

struct child {
	struct loop *loop;
	const struct child_ops *ops;
	void *data;
	pid_t pid;
	int pidfd;
	int stream_fds[CHILD_STREAM_COUNT]; /* the parent's pipe ends; -1 if absent or closed */
	struct buf stdin_data;
	size_t stdin_bytes_sent;
	/* expires at the time limit, and again after CHILD_TERM_GRACE_MS */
	struct loop_timer timeout_timer;
	bool sigterm_sent;
};

static void child_close_fd(struct child *child, int *fd)
{
	if (*fd < 0)
		return;
	loop_unwatch(child->loop, *fd);
	(void)close(TAKE_FD(*fd));
}

static void child_free(struct child *child)
{
	loop_timer_clear(&child->timeout_timer);
	for (enum child_stream s = CHILD_STDIN; s < CHILD_STREAM_COUNT; s++)
		child_close_fd(child, &child->stream_fds[s]);
	child_close_fd(child, &child->pidfd);
	buf_release(&child->stdin_data);
	free(child);
}

static void child_on_stdin_writable(int fd, short events, void *data)
{
	struct child *child = data;
	ssize_t n = write(fd, child->stdin_data.data + child->stdin_bytes_sent,
			  child->stdin_data.length - child->stdin_bytes_sent);

	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n > 0)
		child->stdin_bytes_sent += (size_t)n;
	if (n < 0 || child->stdin_bytes_sent == child->stdin_data.length)
		child_close_fd(child, &child->stream_fds[CHILD_STDIN]);
}

/* Reads one chunk of output. Returns false if none is available. */
static bool child_read_output(struct child *child, enum child_stream stream)
{
	char buf[16384];
	ssize_t n = read(child->stream_fds[stream], buf, sizeof(buf));

	if (n > 0) {
		if (child->ops->on_output)
			child->ops->on_output(stream == CHILD_STDERR, buf, (size_t)n, child->data);
		return true;
	}
	if (n == 0 || (errno != EAGAIN && errno != EINTR))
		child_close_fd(child, &child->stream_fds[stream]);
	return n < 0 && errno == EINTR;
}

static void child_on_output(int fd, short events, void *data)
{
	struct child *child = data;

	(void)child_read_output(child, fd == child->stream_fds[CHILD_STDOUT] ? CHILD_STDOUT :
									       CHILD_STDERR);
}

/* Drains the pipes and reports the exit, without waiting for grandchildren that hold them open. */
static void child_on_exit(int fd, short events, void *data)
{
	struct child *child = data;
	const struct child_ops *ops = child->ops;
	void *owner = child->data;
	const bool timed_out = child->sigterm_sent;
	int status = 0;

	for (enum child_stream s = CHILD_STDOUT; s < CHILD_STREAM_COUNT; s++)
		while (child->stream_fds[s] >= 0 && child_read_output(child, s))
			;
	(void)TEMP_FAILURE_RETRY(waitpid(child->pid, &status, 0));
	child_free(child);
	ops->on_exited(status, timed_out, owner);
}

static void child_on_timeout(void *data)
{
	struct child *child = data;

	if (child->sigterm_sent)
		(void)kill(-child->pid, SIGKILL);
	else
		child_terminate_async(child);
}

/* Creates the pipes for the child's standard streams, and stores the child's ends in `launch`. */
static int child_open_streams(struct child *child, struct launch_options *launch, bool input)
{
	int *child_ends[CHILD_STREAM_COUNT] = {&launch->stdin_fd, &launch->stdout_fd,
					       &launch->stderr_fd};

	for (enum child_stream s = input ? CHILD_STDIN : CHILD_STDOUT; s < CHILD_STREAM_COUNT;
	     s++) {
		const int own = s == CHILD_STDIN ? 1 : 0;
		int ends[2];

		if (pipe2(ends, O_CLOEXEC) < 0)
			return -errno;
		child->stream_fds[s] = ends[own];
		*child_ends[s] = ends[1 - own];
		if (fcntl(ends[own], F_SETFL, O_NONBLOCK) < 0)
			return -errno;
	}
	return 0;
}

static int child_launch(struct child *child, const struct child_options *options)
{
	struct launch_options launch = LAUNCH_INIT;
	char directory[32];
	const char *const writable_paths[] = {directory, NULL};
	int r = child_open_streams(child, &launch,
				   options->stdin_data || options->stdin_is_written_later);

	launch.argv = options->argv;
	launch.envp = options->envp;
	launch.working_dir = options->working_dir;
	launch.nosymfollow = options->nosymfollow;
	if (options->writable_dir_fd) {
		(void)snprintf(directory, sizeof(directory), "/proc/self/fd/%d",
			       *options->writable_dir_fd);
		launch.working_dir = directory;
		launch.extra_fd = *options->writable_dir_fd;
		launch.writable_paths = writable_paths;
	}
	launch.die_with_parent = true;
	launch.max_privileges = options->max_privileges;
	if (!r)
		r = launch_process(&launch, &child->pid, &child->pidfd);
	cleanup_close(&launch.stdin_fd);
	cleanup_close(&launch.stdout_fd);
	cleanup_close(&launch.stderr_fd);
	return r;
}

static int child_watch_fds(struct child *child)
{
	int r = loop_watch(child->loop, child->pidfd, POLLIN, child_on_exit, child);

	for (enum child_stream s = CHILD_STDOUT; !r && s < CHILD_STREAM_COUNT; s++)
		if (child->stream_fds[s] >= 0)
			r = loop_watch(child->loop, child->stream_fds[s], POLLIN, child_on_output,
				       child);
	return r;
}

/* Copies the input, which is written as the child reads it. */
static int child_queue_input(struct child *child, const void *bytes, size_t length)
{
	child->stdin_data = BUF_INIT;
	buf_add(&child->stdin_data, bytes, length);
	if (buf_error(&child->stdin_data))
		return -ENOMEM;
	return loop_watch(child->loop, child->stream_fds[CHILD_STDIN], POLLOUT,
			  child_on_stdin_writable, child);
}

static struct child *child_new(struct loop *loop, const struct child_ops *ops, void *data)
{
	struct child *child = malloc(sizeof(*child));

	if (!child)
		return NULL;
	*child = (struct child){
		.loop = loop, .ops = ops, .data = data, .pidfd = -1, .stream_fds = {-1, -1, -1}};
	loop_timer_init(&child->timeout_timer, loop, child_on_timeout, child);
	return child;
}

int child_start(struct loop *loop, const struct child_options *options, struct child **ret_child,
		struct fault *fault)
{
	struct child *child = child_new(loop, options->ops, options->data);
	int r = child ? child_launch(child, options) : -ENOMEM;

	if (!r && options->stdin_data)
		r = child_queue_input(child, options->stdin_data, options->stdin_length);
	if (!r)
		r = child_watch_fds(child);
	if (r) {
		child_kill(&child);
		return fault_set(fault, r == -ENOENT ? FAULT_INSTALLED : FAULT_GENERIC, r,
				 "cannot start %s: %s", options->argv[0], strerror(-r));
	}
	if (options->timeout_ms)
		loop_timer_set(&child->timeout_timer, options->timeout_ms);
	*ret_child = child;
	return 0;
}

int child_write_and_close_stdin(struct child *child, const void *bytes, size_t length)
{
	const int r = child_queue_input(child, bytes, length);

	if (!r)
		child_on_stdin_writable(child->stream_fds[CHILD_STDIN], POLLOUT, child);
	return r;
}

void child_set_callbacks(struct child *child, const struct child_ops *ops, void *data)
{
	child->ops = ops;
	child->data = data;
}

void child_pass_to_reexec(struct child **child, struct reexec_state *state)
{
	struct child *self = TAKE_PTR(*child);

	if (!self)
		return;
	reexec_pass_number(state, "child", self->pid);
	for (enum child_stream s = CHILD_STDOUT; s < CHILD_STREAM_COUNT; s++) {
		const int fd = TAKE_FD(self->stream_fds[s]); /* stays open across the exec */

		loop_unwatch(self->loop, fd);
		reexec_pass_fd(state, child_stream_names[s], fd);
	}
	child_free(self);
}

int child_adopt_after_reexec(struct loop *loop, const struct child_ops *ops, void *data,
			     struct child **ret_child)
{
	const long long pid = reexec_take_number("child");
	struct child *child = pid > 0 ? child_new(loop, ops, data) : NULL;
	int r;

	if (!child)
		return pid > 0 ? -ENOMEM : -ENOENT;
	child->pid = (pid_t)pid;
	for (enum child_stream s = CHILD_STDOUT; s < CHILD_STREAM_COUNT; s++)
		child->stream_fds[s] = reexec_take_fd(child_stream_names[s]);
	child->pidfd = (int)syscall(SYS_pidfd_open, child->pid, 0);
	r = child->pidfd < 0 ? -errno : child_watch_fds(child);
	if (r)
		child_kill(&child);
	else
		*ret_child = child;
	return r;
}

void child_terminate_async(struct child *child)
{
	child->sigterm_sent = true;
	(void)kill(-child->pid, SIGTERM);
	loop_timer_set(&child->timeout_timer, CHILD_TERM_GRACE_MS);
}

/* The wait is limited, because a process that is blocked on a failed disk would stop the event loop. */
static void await_group_exit(pid_t group)
{
	const struct deadline deadline = deadline_in(CHILD_TERM_GRACE_MS);

	while (kill(-group, 0) == 0 && !deadline_passed(&deadline))
		(void)poll(NULL, 0, GROUP_EXIT_POLL_INTERVAL_MS);
}

void child_kill(struct child **child)
{
	struct child *self = TAKE_PTR(*child);

	if (!self)
		return;
	if (self->pid) { /* 0 if it could not be launched */
		(void)kill(-self->pid, SIGKILL);
		(void)TEMP_FAILURE_RETRY(waitpid(self->pid, NULL, 0));
		await_group_exit(self->pid);
	}
	child_free(self);
}

pid_t child_pid(const struct child *child)
{
	return child->pid;
}
