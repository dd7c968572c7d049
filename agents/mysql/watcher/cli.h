/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * watcher/: the per-instance daemon (watcher.h) and the quorate-mysql command, which queries it
 * over its socket.
 */
#pragma once

/* Runs the command; returns the exit status. */
int cli_run(int argc, char **argv);
