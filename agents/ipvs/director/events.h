/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Logs state changes of real servers and virtual services, and runs the configured notification
 * programs.
 */
#pragma once

#include <stddef.h>

struct config_generation;
struct lb_service;
struct log;
struct loop;
struct planned_server;
struct server_selection;
struct server_state;

struct notifier {
	struct loop *loop;
	const struct log *log;
	bool skip_notifications; /* the previous daemon has already notified */
	size_t running_program_count;
	bool stop_loop_when_idle; /* when the last program exits */
};

void events_report_server_state(struct notifier *notifier,
				const struct config_generation *generation,
				const struct planned_server *server,
				const struct server_state *state);

/* Logs that a server's weight has changed, or that it has left the table. */
void events_report_server_weight(const struct notifier *notifier,
				 const struct planned_server *server,
				 const struct server_state *state);

/*
 * Reports each virtual service whose healthy servers have reached or fallen below its `quorum`
 * weight. `before` holds each service's previous state.
 */
void events_report_service_quorum(struct notifier *notifier,
				  const struct config_generation *generation, const bool *before);

/* Reports servers and services as down, but only for services with the `omega` option. */
void events_report_shutdown(struct notifier *notifier, const struct config_generation *generation);

/*
 * Starts the program in the NULL-terminated argv, or does nothing if argv is NULL. `extra_args` is NULL
 * or holds four additional arguments. Failures are logged. The notifier must outlive the
 * program.
 */
void notify_program_start(struct notifier *notifier, const char *const *argv,
			  const char *const *extra_args);

/* Logs that node_attribute has started or ceased to be 1 on the server's node. */
void events_report_node_readiness(const struct notifier *notifier, const char *attribute,
				  const struct planned_server *server, bool unready);

/* Logs the differences between two selections of a service's servers. */
void events_report_selection(const struct notifier *notifier, const struct lb_service *service,
			     const struct server_selection *before,
			     const struct server_selection *now);
