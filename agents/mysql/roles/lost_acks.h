/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Commits that a replica has received, and whose acknowledgements were lost with its connection.
 *
 * The replica asks only for later transactions when it is back, so it never acknowledges these. A
 * later acknowledgement would cover them, but MariaDB writes nothing more to its binary log while
 * two groups of commits wait: without the agent the writer takes no commit again.
 */
#pragma once

#include <stdbool.h>

struct context;

/*
 * Whether commits wait at the same position as in the writer's last monitor. It needs ctx->view
 * alone, and keeps the position in the record: one call in each monitor.
 */
bool lost_acks_suspected(struct context *ctx);

/*
 * Releases the commits if a connected replica that may acknowledge has them all. The writer is alone in
 * sync then, until roles/in_sync.h adds the others again. It needs a new ctx->view. 0 or -errno.
 */
int lost_acks_release(struct context *ctx);
