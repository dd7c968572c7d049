// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/commands.h"

#include "base/fault.h"
#include "base/log.h"
#include "command/memory.h"
#include "daemon/child.h"
#include "host/spawn.h"

/* Each attribute aborts a transition. Updates that run concurrently arrive together, and cause only a few. */
#define RUNNING_COMMANDS_MAX 32
#define COMMAND_TIMEOUT_MS 20000

struct queued_command {
	struct command_queue *queue;
	struct queued_command *next;
	char *resource;
	struct pacemaker_command command; /* owns the strings of argv */
	struct child *child;
};

static void unlink_command(struct queued_command *command)
{
	struct queued_command **link = &command->queue->first;

	while (*link != command)
		link = &(*link)->next;
	*link = command->next;
}

static void free_command(struct queued_command *command)
{
	child_kill(&command->child);
	for (size_t i = 0; command->command.argv[i]; i++)
		free((void *)command->command.argv[i]);
	free(command->resource);
	free(command);
}

static void finish_command(struct queued_command *command)
{
	unlink_command(command);
	command->queue->on_finished(command->resource, command->queue->data);
	free_command(command);
}

static bool has_turn(const struct queued_command *command)
{
	for (const struct queued_command *c = command->queue->first; c != command; c = c->next)
		if (!strcmp(c->resource, command->resource))
			return false;
	return true;
}

static void start_commands(struct command_queue *queue);

static void on_command_exited(int status, bool timed_out, void *data)
{
	struct queued_command *command = data;
	struct command_queue *queue = command->queue;

	command->child = NULL;
	if (status)
		log_line(queue->log, LOG_WARNING, "%s: %s has failed with status %d",
			 command->resource, command->command.tool, spawn_exit_code(status));
	finish_command(command);
	start_commands(queue);
}

static void start_commands(struct command_queue *queue)
{
	static const struct child_ops ops = {.on_exited = on_command_exited};
	size_t running = 0;

	for (const struct queued_command *c = queue->first; c; c = c->next)
		running += c->child != NULL;
	for (struct queued_command *c = queue->first, *next; c && running < RUNNING_COMMANDS_MAX;
	     c = next) {
		const struct child_options options = {.argv = c->command.argv,
						      .timeout_ms = COMMAND_TIMEOUT_MS,
						      .ops = &ops,
						      .data = c};
		struct fault fault = FAULT_INIT;

		next = c->next;
		if (c->child || !has_turn(c))
			continue;
		if (!child_start(queue->loop, &options, &c->child, &fault)) {
			running++;
			continue;
		}
		log_line(queue->log, LOG_WARNING, "%s: %s", c->resource, fault.reason);
		finish_command(c);
	}
}

void command_queue_add(struct command_queue *queue, const char *resource,
		       struct pacemaker_command command)
{
	struct queued_command **end = &queue->first;

	for (size_t i = 0; command.argv[i]; i++)
		command.argv[i] = xstrdup(command.argv[i]);
	while (*end)
		end = &(*end)->next;
	*end = xcalloc(1, sizeof(**end));
	**end = (struct queued_command){
		.queue = queue, .resource = xstrdup(resource), .command = command};
	start_commands(queue);
}

bool command_queue_is_busy(const struct command_queue *queue, const char *resource)
{
	for (const struct queued_command *c = queue->first; c; c = c->next)
		if (!resource || !strcmp(c->resource, resource))
			return true;
	return false;
}

void command_queue_release(struct command_queue *queue)
{
	while (queue->first) {
		struct queued_command *command = queue->first;

		queue->first = command->next;
		free_command(command);
	}
}
