/* SPDX-License-Identifier: BSD-3-Clause */
/* Converts the options of an ldirectord service to a health check, with ldirectord's defaults. */
#pragma once

#include "balancer/ldirectord_settings.h"

/*
 * Builds the check for the service's servers; CHECK_ON if they are not checked. Returns 0 or
 * -errno.
 */
int ld_check_read(const struct ld_virtual *virtual, const struct ld_options *global,
		  struct check *ret_check);

/*
 * Sets the request and the expected response, which a real server may override. Returns 0 or
 * -errno.
 */
int ld_check_set_texts(const struct ld_virtual *virtual, const struct reading *at,
		       const char *request, const char *receive, struct check *check);

/* Sets the port to check. `port` is the real server's, or 0 if it has none. */
void ld_check_set_port(const struct ld_virtual *virtual, const struct reading *at, uint16_t port,
		       struct check *check);
