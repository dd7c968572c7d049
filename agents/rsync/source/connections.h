/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Inspects the sockets of the rsync server's processes.
 *
 * An rsync that is computing checksums does not read its socket. If the target node disconnects,
 * that process keeps computing until it has finished, and each retry of the target adds another
 * such process.
 *
 * This uses pidfd_getfd(2), which needs CAP_SYS_PTRACE. If the kernel refuses, the state is unknown.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

#define CONNECTIONS_MAX 64 /* "max connections" in rsyncd.conf */

struct connections {
	pid_t left[CONNECTIONS_MAX]; /* children whose client was disconnected at the last check */
	size_t count;
};

/* Returns whether the process has a listening socket; true if that is unknown. */
bool connections_listens(pid_t process);

/*
 * Kills the server's children whose client was disconnected at two consecutive checks, which leaves
 * time for a normal exit. Returns the number killed.
 */
size_t connections_end_left(struct connections *connections, pid_t process);
