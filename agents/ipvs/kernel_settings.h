/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The sysctls and IPVS connection timeouts that resources set (ipvs/claims.h). They apply to the whole
 * network namespace, so a value is not changed while a started resource requires it. Only ip_forward=1
 * overrides another resource's value.
 */
#pragma once

#include <stdbool.h>

struct claim;
struct claims;
struct fault;
struct ipvs;

/* Returns 0, or -EBUSY with the fault set if another resource requires a different value. */
int kernel_settings_conflict(const struct claim *own, const struct claims *others,
			     struct fault *fault);

/*
 * Sets the sysctls and timeouts that the claim `own` requires, except where another resource
 * requires the current value. Returns 0, or -errno with the fault set.
 */
int kernel_settings_apply(struct ipvs *ipvs, const struct claim *own, const struct claims *others,
			  struct fault *fault);

/*
 * Compares the kernel's sysctls and timeouts with those that the claim requires. Returns 0 if they
 * match, 1 with the fault describing the first difference, or -errno with the fault set.
 */
int kernel_settings_check(struct ipvs *ipvs, const struct claim *own, struct fault *fault);

/* Returns whether the sysctl net.ipv4.vs.NAME exists and is not 0. */
bool kernel_setting_enabled(const char *name);
