/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads and corrects the variables of the running local server. They are its effective settings,
 * however an option was spelled and whatever SET GLOBAL or SET PERSIST has changed.
 *
 * Functions that return int return 0, or -errno with the fault set.
 */
#pragma once

#include "mysql/context.h"
#include "mysql/server/settings.h"

/* Returns the scope in which the rules apply to the variables of this resource's servers. */
struct settings_check_scope live_settings_scope(const struct context *ctx,
						const struct dialect *dialect);

int live_settings_read(struct context *ctx, struct rows *variables);

/* Applies and logs every correction that the variables need. */
int live_settings_correct(struct context *ctx, const struct rows *variables);

/*
 * MySQL's persisted variables override the command line. Removes those that would change how the
 * agent starts a server. Returns their number, or -errno with the fault set.
 */
int live_settings_reset_persisted(struct context *ctx);

/* Like live_settings_reset_persisted(), and also undoes their effect on a server that has just started. */
int live_settings_undo_persisted(struct context *ctx);

/* Returns -EINVAL, with the fault set, if the variables violate a rule that replication requires. */
int live_settings_check_required(struct context *ctx, const struct rows *variables);
