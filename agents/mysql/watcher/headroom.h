/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Raises max_connections while clients have exhausted it and the cluster needs to connect, and restores
 * it afterwards. The server reserves only one connection, and none for replicas.
 */
#pragma once

#include <stdbool.h>

struct view;

struct headroom {
	bool wanted;	      /* a replica or an agent may need a new connection */
	long long configured; /* the administrator's limit, while it is raised */
	long long raised;     /* the limit that was set; 0: none */
};

/* Returns the new value of max_connections, or 0 to leave it unchanged. No I/O. */
long long headroom_plan(struct headroom *headroom, const struct view *view);
