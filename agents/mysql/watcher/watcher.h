/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The watcher is the daemon of a mysql instance. It detects server exits, exchanges reports with
 * the other watchers, runs the agent's monitor when something has changed (refresh.c) and stops
 * writes when quorum is lost (write_fence.c). It never makes a server writable.
 *
 * These are the main functions of its processes. Each returns an exit status.
 */
#pragma once

/* Runs until SIGTERM. `base` is the path prefix of its files (daemon/keeper.h). */
int watcher_run(const char *base);

/*
 * "quorate-mysql test-storage": writes a file in the data directory, and in the directory part of each
 * line of `prefixes`.
 */
int health_test_storage(const char *user, const char *datadir, const char *prefixes);

/* "quorate-mysql refresh": the monitor that the watcher runs between Pacemaker's. */
int refresh_run(void);

/* "quorate-mysql reinit". Succeeds when the new data are in sync. */
int reinit_run(const char *socket);
