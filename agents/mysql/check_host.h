/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Checks before a start, and of validate-all with OCF_CHECK_LEVEL 10: whether this server, with its
 * option file, would lose commits.
 */
#pragma once

#include <stdbool.h>

struct call;
struct context;

/*
 * struct agent's check_host(). Each setting that may cost commits is a warning in the log. 0 or
 * -errno with the fault set.
 */
int check_host(struct call *call, const void *config);

/*
 * The same of a MySQL server that has just started, for what its option file does not show: the
 * defaults of its version, and whether the plugins are loaded. Without them no promotion succeeds.
 */
int check_host_started(struct context *ctx);

/* Returns whether the option file or additional_parameters turns the event scheduler on. */
bool check_host_runs_events(struct context *ctx);
