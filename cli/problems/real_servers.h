/* SPDX-License-Identifier: BSD-3-Clause */
/* Which cluster node a real server of an ipvs resource runs on, by the agent's own rule. */
#pragma once

#include "cli/problems/evidence.h"

/* Removes the port from "192.0.2.1:80" or "[2001:db8::1]:80", in place. Returns the address. */
const char *real_server_strip_port(char *server);

/* Takes an address with an optional port. Returns the node's name, or NULL if the server is not known to be on a node. */
const char *real_server_node(const struct evidence *evidence, const struct cib_primitive *balancer,
			     const char *server);
