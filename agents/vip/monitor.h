/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Monitor: the state of the addresses on this node, by two requests to the kernel and without a child.
 */
#pragma once

#include "ocf/role.h"

struct call;
struct vip_config;

/* 0 or -errno with the call's fault set. */
int monitor_observe(struct call *call, const struct vip_config *config, enum role_state *ret_state);

/* Refreshes the neighbours' caches (arp_count_refresh). Returns 0, or -errno with the fault set. */
int monitor_announce(struct call *call, const struct vip_config *config);

/*
 * The promotion score: an active instance stays (10); one whose interface has no carrier should be
 * promoted only when no other instance can (1).
 */
int monitor_score(struct call *call, const struct vip_config *config, enum role_state state);
