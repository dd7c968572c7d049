/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A view as text, in the answers of the watcher to the agent. The lines are those of a record
 * (ocf/record.h), so an agent of another release ignores the fields that it does not know.
 */
#pragma once

#include <sys/types.h>

#include "base/buf.h"
#include "mysql/server/view.h"

/* server is the process of the view. Returns 0 or -ENOMEM. */
int view_print(const struct view *view, pid_t server, struct buf *text);

/*
 * Parses into an empty view, which the caller releases even on failure. Returns 0, -ENOMEM or
 * -EINVAL.
 */
int view_parse(struct view *view, const char *text, pid_t *ret_server);
