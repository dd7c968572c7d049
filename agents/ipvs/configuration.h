/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads a resource's virtual services from its parameters, or from the file named by the `config`
 * parameter.
 */
#pragma once

struct fault;
struct intent;
struct ipvs_config;

/*
 * Reads the configuration into a struct intent (balancer/intent.h), which the caller owns. Returns
 * 0; -EINVAL with the fault set; -ENOMEM; or another -errno if a file cannot be read.
 */
int configuration_read(const struct ipvs_config *config, struct intent *ret_intent,
		       struct fault *fault);
