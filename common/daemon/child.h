/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A child process that runs in parallel with the event loop.
 *
 *	static const struct child_ops ops = {.on_output = on_output, .on_exited = on_exited};
 *	struct child_options options = {.argv = argv, .ops = &ops, .data = me, .timeout_ms = 30000,
 *					.stdin_data = paths.data, .stdin_length = paths.length};
 *	child_start(loop, &options, &me->child, &fault);
 *
 * The child inherits the environment and no descriptors except the standard streams. It has default
 * signal handling and its own process group, and gets SIGKILL if the daemon dies for any reason. At
 * its time limit the group gets SIGTERM, and SIGKILL after CHILD_TERM_GRACE_MS.
 */
#pragma once

#include <stddef.h>
#include <sys/types.h>

struct child;
struct fault;
struct reexec_state;
struct loop;
struct privileges;

#define CHILD_TERM_GRACE_MS 500
#define CHILD_WRITABLE_DIR_PATH "/proc/self/fd/3" /* see child_options.writable_dir_fd */

struct child_ops {
	/* Receives chunks of stdout, or of stderr if `errors`. NULL discards the output. */
	void (*on_output)(bool errors, const char *bytes, size_t length, void *data);

	/*
	 * Called after the child has exited and all its output was delivered. `status` is as in
	 * wait(2). `timed_out` is set if the child timed out or child_terminate_async() was called.
	 * The struct child is already freed.
	 */
	void (*on_exited)(int status, bool timed_out, void *data);
};

struct child_options {
	const char *const *argv; /* argv[0] must be an absolute path */
	const char *const *envp; /* NULL: inherited */
	const char *working_dir; /* NULL: inherited */
	/*
	 * The descriptor of a directory, or NULL. The child starts in it, also finds it at
	 * CHILD_WRITABLE_DIR_PATH, and cannot write anywhere else (host/landlock.h).
	 */
	const int *writable_dir_fd;
	bool nosymfollow;	/* as in struct launch_options (host/launch.h) */
	const void *stdin_data; /* copied; NULL: /dev/null */
	size_t stdin_length;
	bool stdin_is_written_later; /* stdin is a pipe that child_write_and_close_stdin() fills later */
	long long timeout_ms;	     /* 0: none */
	const struct privileges *max_privileges; /* see host/privileges.h; NULL: all */
	const struct child_ops *ops;
	void *data;
};

/* Starts the child. Returns 0, or -errno with the fault set and without calling any callback. */
int child_start(struct loop *loop, const struct child_options *options, struct child **ret_child,
		struct fault *fault);

/*
 * Copies data to the stdin of a child that was started with `stdin_is_written_later`, then closes it. Call it only
 * once. Returns 0 or -ENOMEM. If the child has closed its stdin, only its exit is reported.
 */
int child_write_and_close_stdin(struct child *child, const void *bytes, size_t length);

void child_set_callbacks(struct child *child, const struct child_ops *ops, void *data);

/*
 * child_pass_to_reexec() passes a running child to the program that replaces this one
 * (daemon/handover.h), and sets *child to NULL. Only one child can be passed. That program calls
 * child_adopt_after_reexec(), which returns 0, -ENOENT if no child was passed, or another -errno.
 */
void child_pass_to_reexec(struct child **child, struct reexec_state *state);
int child_adopt_after_reexec(struct loop *loop, const struct child_ops *ops, void *data,
			     struct child **ret_child);

/*
 * Sends SIGTERM to the child's process group, and SIGKILL after the grace period. on_exited() is still
 * called.
 */
void child_terminate_async(struct child *child);

/*
 * Kills the child's process group, without any further callback, and sets *child to NULL. Waits for the child, and up to
 * CHILD_TERM_GRACE_MS for the rest of the group, so that a filesystem that they used can be unmounted.
 */
void child_kill(struct child **child);

pid_t child_pid(const struct child *child);
