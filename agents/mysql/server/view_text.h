/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Converts a snapshot of the server's status to and from the text that the watcher sends to the
 * agent. The text consists of key=value lines (ocf/record.h), so an agent of another release
 * ignores the fields that it does not know.
 */
#pragma once

#include <sys/types.h>

#include "base/buf.h"
#include "mysql/server/view.h"

/*
 * Appends the snapshot as text. `server` is the PID of the server it describes. Returns 0 or
 * -ENOMEM.
 */
int view_print(const struct view *view, pid_t server, struct buf *text);

/*
 * Parses into an empty view, which the caller releases even on failure. Returns 0, -ENOMEM or
 * -EINVAL.
 */
int view_parse(struct view *view, const char *text, pid_t *ret_server);
