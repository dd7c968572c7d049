/* SPDX-License-Identifier: BSD-3-Clause */
/* What Pacemaker and the local watcher report about the servers of a database, and which of them may stop. */
#pragma once

#include <jansson.h>

#include "cli/switchover/move.h"

struct servers {
	struct cib_snapshot cluster;
	const struct cib_primitive *database; /* in cluster.cib */
	json_t *status;			      /* of the local watcher; NULL if it does not answer */
	char **nodes;			      /* the names in node_list; owned */
	size_t count;
};

/*
 * Replaces the content with the current state of the database that has or is contained in this id. Returns 0, or
 * -errno with the fault set and the content unchanged; -EINVAL if the id is not that of a replicated database.
 */
int servers_read(struct servers *servers, const char *id, struct fault *fault);
void servers_release(struct servers *servers);

bool servers_include(const struct servers *servers, const char *node);

/* Returns the instance on the node, or NULL if Pacemaker reports none. */
const struct instance_state *server_instance(const struct servers *servers, const char *node);

/* Returns whether the instance is stopped, with no operation in progress. */
bool server_is_stopped(const struct servers *servers, const char *node);

/* Returns the instance's last failure, or NULL. */
const xmlNode *server_failure(const struct servers *servers, const char *node);

/* Returns whether a failure or an interrupted restart keeps the instance stopped. Restarting it costs no redundancy. */
bool server_needs_recovery(const struct servers *servers, const char *node);

/* Returns whether the node is the only primary, or one of two that holds an address of the writers. */
bool server_has_writers(const struct servers *servers, const char *node);

/* Returns whether an address that follows the reader attribute runs on the node. */
bool server_has_readers(const struct servers *servers, const char *node);

/* Returns why the server is neither a working primary nor able to replace one, or NULL. */
const char *server_problem(const struct servers *servers, const char *node);

/* Returns the problem of a started server that waiting does not resolve, or NULL. */
const char *server_lasting_problem(const struct servers *servers, const char *node);

/* Returns 0 if Pacemaker can act on all instances, or -EPERM with the reason in the fault. */
int servers_check_managed(const struct servers *servers, struct fault *fault);

/* Returns 0 if no server has a problem, or -EAGAIN with one in the fault. `except` may be NULL. */
int servers_check_healthy(const struct servers *servers, const char *except, struct fault *fault);

/*
 * Simulates the stop of the instance. Returns 0, -EPERM if that would stop another service or move the
 * primary, or another -errno, with the fault set.
 */
int server_check_stop(const struct servers *servers, const char *node, struct fault *fault);
