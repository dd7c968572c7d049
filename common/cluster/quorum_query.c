// SPDX-License-Identifier: BSD-3-Clause

#include "cluster/quorum_query.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/quorum.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "base/library.h"

#define LIBQUORUM_SONAME "libquorum.so.5"
/* Corosync returns "try again" while a membership forms, and sends no event when it is ready. */
#define QUORUM_QUERY_RETRY_DELAY_MS 50

struct quorum_query_result {
	int error;
	int quorate;
	struct fault fault;
};

static int query_corosync_quorate(int *ret_quorate, struct fault *fault)
{
	typeof(quorum_initialize) *initialize;
	typeof(quorum_getquorate) *getquorate;
	const struct library_symbol symbols[] = {
		{"quorum_initialize", (void **)&initialize},
		{"quorum_getquorate", (void **)&getquorate},
	};
	quorum_callbacks_t no_callbacks = {NULL};
	quorum_handle_t handle;
	uint32_t type = QUORUM_FREE;
	cs_error_t error;
	int r = library_load(LIBQUORUM_SONAME, symbols, ARRAY_SIZE(symbols), fault);

	if (r)
		return r;
	for (;;) {
		error = initialize(&handle, &no_callbacks, &type);
		if (error == CS_OK)
			error = type == QUORUM_SET ? getquorate(handle, ret_quorate) :
						     CS_ERR_NOT_SUPPORTED;
		if (error != CS_ERR_TRY_AGAIN)
			break;
		(void)poll(NULL, 0, QUORUM_QUERY_RETRY_DELAY_MS);
	}
	if (error == CS_OK)
		return 0;
	if (error == CS_ERR_NOT_SUPPORTED)
		return fault_set(
			fault, FAULT_INSTALLED, -ENOTSUP,
			"corosync.conf configures no quorum provider: add provider: corosync_votequorum");
	return fault_set(fault, FAULT_GENERIC, -ENOTCONN,
			 "cannot query quorum: corosync is not running (libquorum error %d)",
			 (int)error);
}

int quorum_query(const struct deadline *deadline, bool *ret_quorate, struct fault *fault)
{
	struct quorum_query_result answer = {.error = 0};
	AUTO_CLOSE int write_end = -1;
	AUTO_CLOSE int read_end = -1;
	int ends[2], r;
	pid_t pid;

	*ret_quorate = false;
	if (pipe2(ends, O_CLOEXEC) < 0)
		return fault_set_errno(fault, -errno, "cannot query quorum");
	read_end = ends[0];
	write_end = ends[1];
	pid = fork();
	if (pid < 0)
		return fault_set_errno(fault, -errno, "cannot query quorum");
	if (!pid) {
		answer.error = query_corosync_quorate(&answer.quorate, &answer.fault);
		(void)!write(write_end, &answer, sizeof(answer));
		_exit(0);
	}
	(void)close(TAKE_FD(write_end));
	r = deadline_poll_fd(deadline, read_end, POLLIN);
	if (!r && read(read_end, &answer, sizeof(answer)) != sizeof(answer))
		r = -EIO;
	(void)kill(pid, SIGKILL);
	(void)TEMP_FAILURE_RETRY(waitpid(pid, NULL, 0));
	if (r == -ETIMEDOUT)
		return fault_set(fault, FAULT_TIMEOUT, r,
				 "cannot query quorum: corosync did not answer in time");
	if (r)
		return fault_set(fault, FAULT_GENERIC, r,
				 "cannot query quorum: the child process exited without a result");
	if (answer.error)
		return fault_set(fault, answer.fault.kind, answer.error, "%s", answer.fault.reason);
	*ret_quorate = answer.quorate;
	return 0;
}
