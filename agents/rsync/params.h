/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The parameter table of ocf:quorate:rsync, its validation, and its conversion into a struct rsync_config
 * for the daemon.
 */
#pragma once

#include "base/attr.h"
#include "ocf/param.h"

struct fault;
struct record;
struct rsync_config;

extern const struct param rsync_params[];

/* Validates the combination of parameters. Implements agent.check. */
int rsync_check(const void *config, struct fault *fault);

/*
 * Builds the configuration from the "param." entries of an instance's run record (ocf/record.h),
 * and borrows their strings. The OCF layer stores every parameter there before it calls an action.
 * Returns 0, -EINVAL with the fault set, or -ENOMEM. config_free() accepts NULL.
 */
int config_read(const struct record *record, struct rsync_config **ret_config, struct fault *fault);
void config_free(struct rsync_config **config);

#define AUTO_CONFIG CLEANUP(config_free)
