/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The real servers of ldirectord: ADDRESS[->LAST][:PORT] gate|masq|ipip [WEIGHT]
 * ["REQUEST", "ANSWER"] [l:LOWER] [u:UPPER].
 */
#pragma once

#include "balancer/ldirectord_settings.h"

struct intent_service;

/*
 * Adds a server or a range of servers; `check` is the virtual service's health check. Returns 0 or
 * -errno.
 */
int ld_real_add(const struct ld_virtual *virtual, const struct ld_text *real, bool quiescent,
		const struct check *check, struct intent_service *service);
