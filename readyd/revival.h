/* SPDX-License-Identifier: BSD-3-Clause */
/* Restarts another node's silent daemon by having Pacemaker probe a stopped resource there. */
#pragma once

#include "readyd/watch.h"

void revival_update(struct watch *watch);
