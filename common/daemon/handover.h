/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Passes state to the new program when a daemon re-executes itself for an upgrade.
 *
 * A daemon whose children serve other nodes cannot be replaced by a separate process, because the
 * children die with their parent. execve(2) keeps the process, and with it the children, the
 * daemon's lock (daemon/daemon_ctl.h) and the control socket, where clients queue meanwhile.
 *
 * 	old:	struct reexec_state state = REEXEC_STATE_INIT;
 * 		reexec_pass_fd(&state, "socket", fd);
 * 		reexec_pass_number(&state, "child", pid);
 * 		r = reexec_daemon(&state, program, base);	returns only on failure
 * 	new:	fd = reexec_take_fd("socket");		-1 if not passed
 */
#pragma once

#include "base/buf.h"

#define REEXEC_FDS_MAX 8

struct reexec_state {
	struct buf key_value_pairs;
	int fds[REEXEC_FDS_MAX];
	size_t fd_count;
};

#define REEXEC_STATE_INIT ((struct reexec_state){.key_value_pairs = BUF_INIT})

void reexec_pass_number(struct reexec_state *state, const char *key, long long value);
void reexec_pass_fd(struct reexec_state *state, const char *key, int fd); /* ignores -1 */

/*
 * Executes "PROGRAM daemon BASE", keeping only the standard streams and the passed descriptors open.
 * Returns -errno on failure.
 */
int reexec_daemon(struct reexec_state *state, const char *program, const char *base);

/* The environment variable that carries the values, such as "sequence=0". */
#define REEXEC_ENV_VAR "QUORATE_HANDOVER"

/* Returns whether this daemon was started by reexec_daemon(), even if all values have been taken. */
bool was_started_by_reexec(void);

/* Returns the value that was passed under `key` and removes it, or returns -1 if there is none. */
long long reexec_take_number(const char *key);
int reexec_take_fd(const char *key); /* also sets FD_CLOEXEC again */
