/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Converts the garp_master_* settings of a vrrp_instance, and their defaults in global_defs, into the arp_*
 * parameters of ocf:quorate:vip.
 */
#pragma once

#include <stddef.h>

struct vrrp_unit;

/* Sets the parameters for one member of the unit on the plan's resources from position `first` on. */
void vrrp_announce_convert(const struct vrrp_unit *unit, size_t member, size_t first);
