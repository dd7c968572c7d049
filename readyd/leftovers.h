/* SPDX-License-Identifier: BSD-3-Clause */
/* Removes what a resource leaves on this node, so that a successor with its name starts afresh. */
#pragma once

#include "readyd/watch.h"

/* Deletes the attributes of a resource that is no longer watched. A deleted one also loses its failures and files. */
void leftovers_withdraw(const struct watched_resource *resource, bool is_deleted);

/* Removes the files of the deleted resources that have stopped. */
void leftovers_update(struct watch *watch);
