/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Passes state to the new program when a daemon re-executes itself for an upgrade.
 *
 * A daemon whose children serve other nodes cannot be replaced by a separate process, because the
 * children die with their parent. execve(2) keeps the process, and with it the children, the
 * daemon's lock (daemon/daemon_ctl.h) and the control socket, where clients queue meanwhile.
 *
 * 	old:	struct handover handover = HANDOVER_INIT;
 * 		handover_add_fd(&handover, "socket", fd);
 * 		handover_add_number(&handover, "child", pid);
 * 		r = handover_exec(&handover, program, base);	returns only on failure
 * 	new:	fd = handover_take_fd("socket");		-1 if not passed
 */
#pragma once

#include <stdbool.h>

#include "base/buf.h"

#define HANDOVER_FDS_MAX 8

struct handover {
	struct buf values;
	int fds[HANDOVER_FDS_MAX];
	size_t fd_count;
};

#define HANDOVER_INIT ((struct handover){.values = BUF_INIT})

void handover_add_number(struct handover *handover, const char *key, long long value);
void handover_add_fd(struct handover *handover, const char *key, int fd); /* ignores an fd of -1 */

/*
 * Executes "PROGRAM daemon BASE", keeping only the standard streams and the added descriptors open.
 * Returns -errno on failure.
 */
int handover_exec(struct handover *handover, const char *program, const char *base);

/* The environment variable that carries the values, such as "sequence=0". */
#define HANDOVER_ENV_VAR "QUORATE_HANDOVER"

/* Returns whether this daemon was started by a handover, even if all values have been taken. */
bool handover_was_received(void);

/* Returns the value that was passed under `key` and removes it, or returns -1 if there is none. */
long long handover_take_number(const char *key);
int handover_take_fd(const char *key); /* also sets FD_CLOEXEC again */
