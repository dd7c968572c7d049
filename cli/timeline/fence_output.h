/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Extracts the errors of fence agents from Pacemaker's log.
 *
 * The fencer logs an agent's standard error, and then the operation's target, device and result. The process
 * ID connects them. Only the node that ran the agent logs these. Quorate's agents also store their error in
 * the private node attribute fencing-error, whose changes every node logs.
 */
#pragma once

#include "cli/timeline/events.h"

/*
 * Reads a line from its host name on. Returns whether it concerns a fence agent. If it also completes an
 * error, the event's kind becomes EVENT_FENCE_ERROR.
 */
bool fence_output_read(struct fence_outputs *outputs, const char *line, struct event *event);

/*
 * The fencer logs an agent's standard output after its result, as "DEVICE[7] [ TEXT ]". If the event is the
 * error of that agent and has no text, this stores the text in it and returns true.
 */
bool fence_output_amend(const char *line, struct event *error);

/*
 * Takes one recent error that belongs to no target, such as that of a failed `list`. It explains why
 * Pacemaker found no device for the attempt that failed. Returns false if there is none.
 */
bool fence_output_take(struct fence_outputs *outputs, const struct event *failure,
		       struct event *ret_error);
