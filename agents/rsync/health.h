/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Derives an instance's state from its daemon's status. No I/O.
 */
#pragma once

#include "ocf/role.h"

struct fault;
struct rsync_config;
struct status;

/*
 * Returns the state. If the instance needs the administrator's attention, the fault contains the
 * reason.
 */
enum role_state health_judge(const struct rsync_config *config, const struct status *status,
			     struct fault *fault);
