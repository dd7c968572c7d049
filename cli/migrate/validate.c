// SPDX-License-Identifier: BSD-3-Clause
/*
 * Enforces that no conversion succeeds with parameters that an agent rejects.
 *
 * Quorate's agents run validate-all at check level 0, which does not inspect interfaces, accounts or the
 * kernel, so this host need not be a node. Other agents have no such mode: their metadata decides.
 */

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/text.h"
#include "cli/migrate/convert.h"
#include "command/command.h"
#include "command/json_members.h"
#include "command/memory.h"
#include "host/spawn.h"
#include "ocf/exit.h"

#define VALIDATE_TIMEOUT_MS 30000
#define EXIT_REASON_PREFIX "ocf-exit-reason:"

/* A command that runs from the build directory uses the agents that were built with it. */
static const char *quorate_agent_path(struct plan *plan, const char *type)
{
	const char *root = getenv("OCF_ROOT");
	char built[COMMAND_PATH_MAX];

	if (!sibling_program_path(plan_sprintf(plan, "../agents/%s", type), built) &&
	    !access(built, X_OK))
		return plan_intern_string(plan, built);
	return plan_sprintf(plan, "%s/resource.d/quorate/%s", root && *root ? root : "/usr/lib/ocf",
			    type);
}

/* The parameters may contain passwords, so they are not passed as arguments. Returns 0 or -errno. */
static int run_validate_all(struct plan *plan, json_t *values, const char *program,
			    struct buf *output, int *ret_status)
{
	AUTO_FREE const char **envp = xcalloc(json_object_size(values) + 2, sizeof(*envp));
	const struct deadline deadline = deadline_in(VALIDATE_TIMEOUT_MS);
	const char *const argv[] = {program, "validate-all", NULL};
	const struct spawn_options spawn = {
		.argv = argv, .stdin_fd = -1, .stdout_fd = -1, .envp = envp};
	size_t count = 0;

	envp[count++] = "HA_LOGFACILITY=none";
	for (void *at = json_object_iter(values); at; at = json_object_iter_next(values, at))
		envp[count++] = plan_sprintf(plan, "OCF_RESKEY_%s=%s", json_object_iter_key(at),
					     json_string_value(json_object_iter_value(at)));
	return spawn_run_with_options(&spawn, &deadline, output, ret_status);
}

/* Returns whether the agent has refused only a configuration file that is not the node's. */
static bool failed_only_on_config_file(struct plan *plan, const char *id, const json_t *params,
				       bool config_from_copy, int status)
{
	const char *file = json_get_string(params, "config");

	if (!file || !WIFEXITED(status) || WEXITSTATUS(status) != OCF_ERR_ARGS)
		return false;
	if (config_from_copy)
		return true;
	if (!access(file, R_OK))
		return false;
	plan_warn(plan, NULL, "%s: %s is not validated, because it cannot be read on this host", id,
		  file);
	return true;
}

bool validate_parameters(struct plan *plan, const char *id, const char *type, json_t *params,
			 bool config_from_copy)
{
	const char *program = quorate_agent_path(plan, type), *reason;
	AUTO_BUF struct buf output = BUF_INIT;
	int status = 0;
	const int r = run_validate_all(plan, params, program, &output, &status);

	if (r) {
		plan_add_error(plan, "cannot validate parameters: cannot run %s: %s", program,
			       strerror(-r));
		return false;
	}
	if (!status || failed_only_on_config_file(plan, id, params, config_from_copy, status))
		return true;
	reason = text_after(output.data, EXIT_REASON_PREFIX) ?: "it reported no reason";
	plan_add_error(plan, "%s: ocf:quorate:%s rejects the parameters: %.*s", id, type,
		       (int)strcspn(reason, "\n"), reason);
	return false;
}

static void check_required_params(struct plan *plan, const struct plan_resource *resource,
				  const json_t *values, const xmlNode *metadata)
{
	XML_EACH(parameter, xml_child(metadata, "parameters"), "parameter") {
		const char *name = xml_attr_or_empty(parameter, "name");

		if (xml_attr_equals(parameter, "required", "1") && !json_object_get(values, name))
			plan_add_error(plan,
				       "%s: %s requires the parameter %s; add it to the command",
				       resource->id, resource->agent, name);
	}
}

void validate_plan(struct plan *plan, const struct agent_catalog *catalog)
{
	for (size_t i = 0; i < plan->resource_count; i++) {
		const struct plan_resource *resource = &plan->resources[i];
		AUTO_JSON json_t *values = json_object();
		const char *type = skip_prefix(resource->agent, "ocf:quorate:");

		for (size_t n = 0; n < resource->param_count; n++)
			json_object_set_new(values, resource->params[n].name,
					    json_string_nocheck(resource->params[n].value));
		if (type)
			(void)validate_parameters(plan, resource->id, type, values,
						  resource->config_read_from_copy);
		else
			check_required_params(plan, resource, values,
					      agent_catalog_find(catalog, resource->agent));
	}
}
