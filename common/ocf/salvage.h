/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Extracts the valid parameters from an invalid configuration, so that a running resource can still
 * be stopped or monitored.
 */
#pragma once

#include "ocf/params.h"

/*
 * Builds a configuration from the valid parameters. Those that identify the resource (required or
 * unique) must be valid; each other one is included if the configuration stays valid with it.
 *
 * Returns 0 and *ret_config, which the caller frees with params_release(); -EINVAL; or -ENOMEM.
 */
int salvage_params(const struct agent *agent, param_source source, const void *context,
		   void **ret_config);
