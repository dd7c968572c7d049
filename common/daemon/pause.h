/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A pause is a lock that is held while an upgrade stops and restarts a daemon whose release cannot
 * be replaced while running. A monitor that finds the daemon missing, or in another role, waits for
 * the pause to end and checks again.
 *
 * The agent's side needs only libc, and a healthy monitor does not call it.
 */
#pragma once

struct deadline;

/*
 * Starts a pause; `base` is as in daemon/keeper.h. Returns 0 and an fd for pause_end(), or -errno.
 */
int pause_begin(const char *base, const struct deadline *deadline, int *ret_fd);
void pause_end(const char *base, int *fd);

/* Waits for a pause to end. Returns 1 if one has ended, 0 if there was none, or -ETIMEDOUT. */
int pause_await(const char *base, const struct deadline *deadline);
