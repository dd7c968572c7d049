// SPDX-License-Identifier: BSD-3-Clause

#include "cli/switchover/guard.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include "base/deadline.h"
#include "base/fault.h"

#define GUARD_POLL_MS 500
#define GUARD_WAIT_NS 50000000L
/* A request of the dead command to create the constraint may still take effect for this long. */
#define GUARD_CREATION_MS 6000
#define GUARD_RENEWAL_MS 3600000 /* how long an unfinished move may postpone the expiry */
#define GUARD_ATTEMPTS 3
#define GUARD_PAUSE_MS 2000

struct takeover {
	const struct move *move;
	struct constraint *constraint;
	struct deadline creation, renewal;
	struct move_watch watch;
};

/* Returns whether the constraint must stay, and postpones its expiry while the move is under way. */
static bool guard_is_needed(struct takeover *takeover)
{
	const struct move *move = takeover->move;
	AUTO_PLACEMENT struct placement now = PLACEMENT_INIT;

	if (placement_read(NULL, &now))
		return true;
	if (!constraint_exists(takeover->constraint, &now.cib))
		return !deadline_passed(&takeover->creation);
	if (move_is_committed(move, &now.state))
		return move_predict(move, &now, takeover->constraint->id.data, NULL) != 1;
	if (!deadline_passed(&takeover->renewal))
		constraint_renew(takeover->constraint);
	return move_has_failed(move, &now, &takeover->watch, NULL) != 1;
}

/* Returns 0 once the constraint is removed, or -errno. */
static int guard_finish(const struct move *move, struct constraint *constraint)
{
	struct takeover takeover = {move, constraint, deadline_in(GUARD_CREATION_MS),
				    deadline_in(GUARD_RENEWAL_MS), MOVE_WATCH_INIT};
	int r = -EAGAIN;

	while (guard_is_needed(&takeover) && time(NULL) < constraint->expiry)
		(void)poll(NULL, 0, GUARD_POLL_MS);
	for (int attempt = 0; r && attempt < GUARD_ATTEMPTS; attempt++) {
		(void)poll(NULL, 0, attempt * GUARD_PAUSE_MS);
		r = constraint_remove(constraint, NULL);
	}
	return r;
}

/* Leaves the terminal, reports that to the command, and waits. One byte from the command dismisses it. */
static int guard_main(const struct move *move, struct constraint *constraint, int command)
{
	const int null = open("/dev/null", O_RDWR | O_CLOEXEC);
	char byte;

	(void)setsid();
	for (int fd = STDIN_FILENO; null >= 0 && fd <= STDERR_FILENO; fd++)
		(void)dup2(null, fd);
	(void)send(command, "", 1, MSG_NOSIGNAL);
	return read(command, &byte, 1) == 1 ? 0 : guard_finish(move, constraint);
}

static int guard_fork(struct guard *guard, const struct move *move, struct constraint *constraint)
{
	int ends[2], r;
	char byte;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0)
		return -errno;
	guard->socket = ends[0];
	guard->pid = fork();
	r = guard->pid < 0 ? -errno : 0;
	if (!guard->pid) {
		(void)close(ends[0]);
		_exit(guard_main(move, constraint, ends[1]) != 0);
	}
	(void)close(ends[1]);
	/* Until it answers, a SIGKILL for this process group would end the guard as well. */
	return r ? r : read(guard->socket, &byte, 1) == 1 ? 0 : -ECHILD;
}

int guard_start(struct guard *guard, const struct move *move, struct constraint *constraint,
		struct fault *fault)
{
	const int r = guard_fork(guard, move, constraint);

	if (r)
		return fault_set(
			fault, FAULT_GENERIC, r,
			"cannot start the process that removes the temporary constraint if this command is killed: %s",
			strerror(-r));
	return 0;
}

void guard_dismiss(struct guard *guard)
{
	if (send(guard->socket, "", 1, MSG_NOSIGNAL) == 1)
		(void)waitpid(guard->pid, NULL, 0);
}

bool guard_await(struct guard *guard, const sigset_t *interrupts, const struct deadline *deadline)
{
	const struct timespec pause = {.tv_nsec = GUARD_WAIT_NS};
	int status = -1;

	guard_release(guard);
	while (!waitpid(guard->pid, &status, WNOHANG))
		if (deadline_passed(deadline) || sigtimedwait(interrupts, NULL, &pause) > 0)
			return false;
	return status == 0;
}

void guard_release(struct guard *guard)
{
	attr_close(&guard->socket);
	guard->socket = -1;
}
