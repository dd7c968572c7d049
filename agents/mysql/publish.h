/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Publishes the result of a monitor: the reader attribute, the promotion score and the watermark
 * (the position that the data is known to have reached).
 */
#pragma once

#include "ocf/role.h"

struct mysql_config;

/* The role_ops.publish and role_ops.score callbacks. */
int publish_result(struct call *call, const void *config, const void *observation,
		   enum role_state state);
int publish_score(struct call *call, const void *config, enum role_state state);

/* Sets the reader attribute to 0, if it was ever set. */
void publish_unreadable(struct call *call, const struct mysql_config *config);

/*
 * Withdraws the promotion score in a notification. The change aborts Pacemaker's transition before
 * the promote action, unless it arrives too late.
 */
void publish_decline_promotion(struct call *call);

/*
 * Gives a promoted node the primary's score before its first monitor. With the score that it had as
 * a replica, Pacemaker could demote it in favour of a node that has caught up meanwhile.
 */
void publish_promotion(struct call *call);

/* Starts the readers' grace period when a notification stops the receiver; a monitor may come late. */
void publish_start_grace(struct call *call);
