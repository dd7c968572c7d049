// SPDX-License-Identifier: BSD-3-Clause

#include "cli/migrate/stock_script.h"

#include <errno.h>
#include <string.h>

#include "cib/cib.h"

/* The script contains its steps, so that it can be reviewed, and works with any release on the nodes. */
static const char stock_steps[] = {
#embed "stock_steps.sh" suffix(, 0)
};

/*
 * The subshell keeps `set -e` from closing an interactive shell that the script is pasted into. The functions
 * are kept in a variable, because they are also sent to the nodes and saved with the way back.
 */
static const char script_start[] =
	"# Install Quorate on every node, and back up the databases. Then run this script as root on one\n"
	"# cluster node. It stops nothing unless the new agents pass their checks on every node, and it\n"
	"# returns to the stock agents if a resource does not start.\n"
	"(\n"
	"set -e\n"
	"steps=$(cat <<'END_OF_STEPS'\n";

static const char script_end[] =
	"END_OF_STEPS\n"
	")\n"
	"eval \"$steps\"\n"
	"convert\n"
	")\n"
	"\n"
	"# Follow the result with `quorate status`, then run `quorate check`.\n";

static const char resource_rows_comment[] =
	"Runs a command for each resource, with these arguments: its id, that of its clone, its kind and its nodes;\n"
	"# for a replicated database also the client, socket, account and data directory. Where it is not running,\n"
	"# the kind shared_data is checked without its data directory, and shared_files not at all.";

struct stock_script stock_script_new(const struct cib *cib, bool use_crmsh)
{
	return (struct stock_script){.resource_rows = BUF_INIT,
				     .validate_commands = BUF_INIT,
				     .rsc_stop_commands = BUF_INIT,
				     .verify_stopped_commands = BUF_INIT,
				     .modify_cib_commands = BUF_INIT,
				     .rsc_start_commands = BUF_INIT,
				     .promoted_role = cib_promoted_role_name(cib),
				     .use_crmsh = use_crmsh};
}

void stock_script_release(struct stock_script *script)
{
	buf_release(&script->resource_rows);
	buf_release(&script->validate_commands);
	buf_release(&script->rsc_stop_commands);
	buf_release(&script->verify_stopped_commands);
	buf_release(&script->modify_cib_commands);
	buf_release(&script->rsc_start_commands);
}

static void print_function(struct buf *text, const char *comment, const char *name,
			   const char *body)
{
	buf_addf(text, "\n# %s\n%s() {\n%s}\n", comment, name, *body ? body : ":\n");
}

int stock_script_print(const struct stock_script *script, struct buf *text)
{
	AUTO_BUF struct buf stop = BUF_INIT;

	buf_addf(&stop, "%ssettle\n%s", script->rsc_stop_commands.data,
		 script->verify_stopped_commands.data);
	if (buf_error(&script->resource_rows) || buf_error(&script->validate_commands) ||
	    buf_error(&script->rsc_stop_commands) || buf_error(&script->verify_stopped_commands) ||
	    buf_error(&script->modify_cib_commands) || buf_error(&script->rsc_start_commands) ||
	    buf_error(&stop))
		return -ENOMEM;
	if (!script->resource_rows.length)
		return 0;
	buf_adds(text, script_start);
	print_function(text, resource_rows_comment, "each_resource", script->resource_rows.data);
	print_function(text, "1. Validate the new parameters, here and then on every node.",
		       "validate_parameters", script->validate_commands.data);
	print_function(
		text,
		"2. Stop with the old agents. The outage starts here, also for dependent resources.",
		"stop_resources", stop.data);
	print_function(
		text,
		"3. Change the agents. Pacemaker restarts a running address and the resources that depend on it.",
		"change_agents", script->modify_cib_commands.data);
	print_function(text, "4. Start with the new agents.", "start_resources",
		       script->rsc_start_commands.data);
	buf_addf(text, "\ndisable() { %s \"$1\"; }\npromoted_role() { echo %s; }\n",
		 script->use_crmsh ? "crm resource stop" : "pcs resource disable",
		 script->promoted_role);
	buf_adds(text, strstr(stock_steps, "\n#\n") + 2); /* without the file's header */
	buf_adds(text, script_end);
	return buf_error(text);
}
