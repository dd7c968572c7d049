/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Finds the daemons of an agent's resources on this node by their control sockets.
 *
 * A name selects a daemon if it is the resource's name. Only if none matches, it may also be the name with or
 * without a clone instance number ("db:0"), or that of a clone or group that contains the resource according
 * to the CIB. A name never selects another resource that merely starts with it.
 */
#pragma once

#include "command/command.h"
#include "daemon/daemon_ctl.h"

#define LOOKUP_RESOURCE_NAME_MAX 256

/* The option with which any command of such a program can name the resource. */
#define RESOURCE_NAME_OPTION                                                                       \
	{                                                                                          \
		"resource", "RESOURCE", "the resource; optional if only one runs on this node",    \
			complete_daemon_names, 'r'                                                 \
	}

struct local_daemon {
	char resource_name[LOOKUP_RESOURCE_NAME_MAX];
	char run_base_path[COMMAND_PATH_MAX]; /* of the daemon's files (daemon/daemon_ctl.h) */
	struct daemon_ctl daemon_ctl;
};

struct local_daemons {
	struct local_daemon *items; /* sorted by name */
	size_t count;
};

struct daemon_kind {
	const char *executable;			       /* the daemon's executable */
	const char *run_file_prefix, *run_file_suffix; /* around the resource's name */
	int ambiguous_name_exit_code;	 /* if several daemons match but a command needs one */
	const char *json_status_request; /* the request that returns the status as a JSON object */
	size_t json_dump_flags;		 /* for json_dumps() */
	/*
	 * Replaces the daemon, whose instance is locked, with the installed program. Returns 0, or -errno with the
	 * fault set. The default is adopt_daemon_exec_environment() followed by daemon_ctl_replace().
	 */
	int (*replace_daemon)(const struct local_daemon *daemon, const struct deadline *deadline,
			      struct fault *fault);
};

/* Lists all daemons of that kind. Returns 0 or -errno. */
int lookup_all_daemons(const struct daemon_kind *kind, struct local_daemons *ret_daemons);

/*
 * Select the daemons named by the operand, which may be NULL, or by RESOURCE_NAME_OPTION; without a name, all.
 * lookup_one_daemon() requires exactly one. Return COMMAND_OK, or another exit status after printing the error.
 */
int lookup_matching_daemons(const struct command_line *line, const char *operand,
			    struct local_daemons *ret_daemons);
int lookup_one_daemon(const struct command_line *line, const char *operand,
		      struct local_daemon *ret_daemon);

/* Returns the fix to append to an error (-errno) in finding or querying a daemon, or "". */
const char *run_as_root_hint(int error);

void complete_daemon_names(const struct command_line *line, struct buf *candidates);
void local_daemons_release(struct local_daemons *daemons);

#define AUTO_DAEMONS CLEANUP(local_daemons_release)
