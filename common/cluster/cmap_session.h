/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The only way to connect to libcmap. The library has one table of handles per process and no lock
 * for it, so two threads that connect at once can receive the same entry.
 */
#pragma once

#include <corosync/cmap.h>

/*
 * Connects to corosync, calls `read` unless it is NULL, and disconnects. Returns the error of the
 * connection, or else the result of `read`. Sessions run one at a time, and block while corosync is
 * frozen.
 */
cs_error_t cmap_run_in_session(cs_error_t (*read)(cmap_handle_t cmap, void *data), void *data);
