/* SPDX-License-Identifier: BSD-3-Clause */
/* Carries the decisions out in Pacemaker. Each function schedules the update at which it may have more to do. */
#pragma once

#include "readyd/watch.h"

/* Decides about a resource, and queues the commands of the step. */
void steps_decide(struct watched_resource *resource);

/* Notes that Pacemaker is about to learn of the failure by which this node gives way. A restart is then refused. */
void steps_start_departure(struct watched_resource *resource, enum departure_stage stage);

/* Makes RESOURCE-unready and the failure marker (ocf/call.h) match the facts. */
void steps_publish(struct watched_resource *resource);
