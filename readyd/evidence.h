/* SPDX-License-Identifier: BSD-3-Clause */
/* Collects this node's evidence about each resource, for itself and for the other nodes. */
#pragma once

#include "readyd/watch.h"

/* Updates each resource's links, report and readiness. */
void evidence_collect(struct watch *watch);

/* Sends the reports to the other nodes. */
void evidence_send(const struct watch *watch);

/* Makes all nodes check the resource again, and try the witnesses that are silent here. */
void evidence_ask(struct watched_resource *resource);
