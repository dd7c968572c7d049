/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The temporary location constraint that stops one instance of a database, quorate-restart.
 *
 * The CIB rejects a second element with its id, so two commands cannot stop two servers. If the command is
 * killed, the ban expires. The next command on the same node takes it over sooner.
 */
#pragma once

#include "cib/cib.h"

#define BAN_ID "quorate-restart"

struct ban {
	const char *resource; /* the clone */
	const char *node;
	const char *owner; /* the ID of the node that runs the command */
	const char *expiry;
};

/* Returns whether the CIB contains a ban, even an expired one. The CIB owns the strings. */
bool ban_find(const struct cib *cib, struct ban *ret_ban);

bool ban_has_expired(const struct ban *ban);

/*
 * These return 0, or -errno with the fault set. ban_create() fails if there is a ban, unless `replace` is set.
 * ban_remove() removes only a ban of that owner, and also succeeds if there is none.
 */
int ban_create(const struct ban *ban, long long lifetime_ms, bool replace, struct fault *fault);
int ban_remove(const char *owner, struct fault *fault);
