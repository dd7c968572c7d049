/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The definition of an agent: one const table.
 *
 * Each agent's directory defines `const struct agent agent`. The same table is linked with
 * ocf/agent_main.c (resource agents) or fence/fence_main.c (fence agents), and with the metadata
 * renderer in ocf-metadata/.
 *
 * Source: OCF Resource Agent API 1.1, https://github.com/ClusterLabs/OCF-spec (ra/1.1).
 */
#pragma once

#include <string.h>

#include "ocf/param.h"
#include "ocf/readiness_report.h"

struct symlink_agent;
struct call;
struct fault;
struct fence_ops;
struct readiness_findings;
struct role_ops;

/*
 * One row per action and monitor interval, in metadata order. Durations use Pacemaker's syntax
 * ("20s"). Two monitor rows need different intervals; Pacemaker runs the row without a role for
 * primitives and unpromoted instances.
 *
 * `run` returns an OCF exit code (ocf/exit.h), or -errno with the call's fault set. It is NULL for
 * actions that ocf/agent_main.c implements (meta-data, validate-all).
 */
struct action {
	const char *name; /* NULL ends the table */
	int (*run)(struct call *call);
	const char *timeout;
	const char *interval; /* NULL if not recurring */
	const char *role;     /* "Promoted" or NULL */
	const char *depth;    /* OCF_CHECK_LEVEL of this row, or NULL */
};

struct agent {
	const char *name;	    /* name of the executable: "vip" */
	const char *brief;	    /* shortdesc: a phrase without a full stop */
	const char *help;	    /* longdesc: blank lines separate paragraphs */
	const char *example_params; /* parameters of the man page's example: "ip=192.0.2.10" */
	/* clone options of the example ("" if none); NULL for a primitive */
	const char *example_clone_options;
	const struct param *params; /* PARAM_SUPPORTED rows fill the configuration struct */
	const struct action *actions;
	size_t config_size; /* bytes of the agent's configuration struct */
	/* callbacks for ocf/role.h; NULL if the agent does not use it */
	const struct role_ops *role_ops;

	/*
	 * Validates the combination of parameters, without inspecting the host (OCF_CHECK_LEVEL 0).
	 * Runs after all parameters are parsed. Returns 0, or -EINVAL with the fault set. May be
	 * NULL.
	 */
	int (*check_config)(const void *config, struct fault *fault);

	/*
	 * Validates the configuration files that the parameters refer to. validate-all calls it at
	 * the check levels that skip check_host. Returns 0 or -errno. May be NULL.
	 */
	int (*check_config_files)(struct call *call, const void *config);

	/*
	 * Verifies that this host provides the required files, interfaces and modules, at
	 * OCF_CHECK_LEVEL 10 and before every start. Changes nothing. Returns 0 or -errno. May be
	 * NULL.
	 */
	int (*check_host)(struct call *call, const void *config);

	/*
	 * Adds the problems that this node has or would have in serving, and changes nothing about the service.
	 * Returns 0, or -errno with the call's fault set, which means READINESS_UNABLE. If set,
	 * quorate-readyd watches the agent's resources (ocf/readiness.h). May be NULL.
	 */
	int (*check_readiness)(struct call *call, const void *config,
			       enum readiness_occasion occasion,
			       struct readiness_findings *findings);

	/*
	 * Chooses defaults that depend on the host, with call_set_param_default(). `config` is a temporary
	 * configuration with the table's defaults. The run record keeps the choice, so this is not
	 * called for a started instance. Returns 0, or -errno with the fault set. May be NULL.
	 */
	int (*choose_host_defaults)(struct call *call, void *config);

	/* Enters the resource's namespace before other callbacks access the host. May be NULL. */
	int (*enter_namespace)(struct call *call, const void *config);

	/*
	 * Set for a fence agent (fence/fence.h), which defines no actions, role_ops, check_host or
	 * enter_namespace.
	 */
	const struct fence_ops *fence_ops;
	const char *vendor_url; /* website of the device vendor */

	/*
	 * For an executable installed under several names: fills in the table of the n-th name,
	 * counted from 0. Returns false after the last name. NULL if there is only one name.
	 */
	bool (*get_symlink)(size_t n, struct symlink_agent *ret_symlink);

	/*
	 * Like `check_config`, but also receives the agent table for the name under which the program was
	 * invoked. May be NULL.
	 */
	int (*check_symlink_config)(const struct agent *table, const void *config,
				    struct fault *fault);
};

#define SYMLINK_AGENT_PARAMS_MAX 48

/*
 * The agent table for an alternative program name. It contains pointers into this struct, so do not
 * copy the struct.
 */
struct symlink_agent {
	struct agent agent;
	struct param params[SYMLINK_AGENT_PARAMS_MAX];
	char brief[128], help[1536];
};

extern const struct agent agent;

#define QUORATE_PROVIDER "quorate"

/* Returns the first action with this name, or NULL. */
static inline const struct action *agent_find_action(const struct agent *table, const char *name)
{
	for (const struct action *a = table->actions; a && a->name; a++)
		if (!strcmp(a->name, name))
			return a;
	return NULL;
}

/* Returns the table for another name of the executable, stored in `symlink`; or NULL. */
static inline const struct agent *agent_find_symlink(const char *name,
						     struct symlink_agent *symlink)
{
	for (size_t n = 0; agent.get_symlink && agent.get_symlink(n, symlink); n++)
		if (!strcmp(symlink->agent.name, name))
			return &symlink->agent;
	return NULL;
}
