/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Runs Pacemaker's tools for the daemon. The commands for one resource run in the order in which they
 * were added. A failure is only logged: the next survey shows that the command is still needed.
 */
#pragma once

#include "cluster/pacemaker.h"
#include "daemon/loop.h"

struct log;
struct queued_command;

struct command_queue {
	struct loop *loop;
	const struct log *log;
	void (*on_finished)(const char *resource, void *data);
	void *data;
	struct queued_command *first;
};

/* Copies the strings. */
void command_queue_add(struct command_queue *queue, const char *resource,
		       struct pacemaker_command command);

/* Returns whether a command for that resource (NULL: for any) is waiting or running. */
bool command_queue_is_busy(const struct command_queue *queue, const char *resource);

/* Kills the running commands. */
void command_queue_release(struct command_queue *queue);
