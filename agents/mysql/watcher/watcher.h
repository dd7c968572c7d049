/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The watcher is the daemon of a mysql instance. It detects server exits, exchanges reports with
 * the other watchers, requests state refreshes (watcher/refresh.h) and stops writes when quorum is
 * lost (watcher/write_fence.h). It never makes a server writable.
 */
#pragma once

/*
 * Runs until SIGTERM. `base` is the path prefix of its files (daemon/keeper.h). Returns the exit
 * status.
 */
int watcher_run(const char *base);
