// SPDX-License-Identifier: BSD-3-Clause

#include "cluster/pacemaker.h"

#include <errno.h>
#include <stddef.h>
#include <string.h>

#include "host/pacemaker_tools.h"

#define COMMAND(path, ...) ((struct pacemaker_command){path, {path, __VA_ARGS__}})

/* attrd_updater of Pacemaker 2.1.5 returns CRM_EX_CONFIG if no node has ever set the attribute; Pacemaker 1 returns ENXIO. */
bool pacemaker_exit_means_unset(int exit_code)
{
	return exit_code == CRM_EX_NOSUCH || exit_code == CRM_EX_CONFIG || exit_code == ENXIO;
}

struct pacemaker_command pacemaker_cmd_set_attribute(const char *name, const char *value)
{
	if (!value || !*value)
		return COMMAND(ATTRD_UPDATER_PATH, "-n", name, "-D");
	return COMMAND(ATTRD_UPDATER_PATH, "-n", name, "-U", value);
}

struct pacemaker_command pacemaker_cmd_rewrite_attributes(void)
{
	return COMMAND(ATTRD_UPDATER_PATH, "--refresh");
}

struct pacemaker_command pacemaker_cmd_set_private_attribute(const char *name, const char *value,
							     const char *node)
{
	if (!value)
		return COMMAND(ATTRD_UPDATER_PATH, "-n", name, "-p", "-D", node ? "-N" : NULL,
			       node);
	if (node)
		return COMMAND(ATTRD_UPDATER_PATH, "-n", name, "-p", "-N", node, "-U", value);
	return COMMAND(ATTRD_UPDATER_PATH, "-n", name, "-p", "-U", value);
}

struct pacemaker_command pacemaker_cmd_get_attribute(const char *name, const char *node)
{
	return COMMAND(ATTRD_UPDATER_PATH, "-n", name, "-Q", node ? "-N" : NULL, node);
}

/* attrd_updater of Pacemaker 2.1.5 ignores -A if the variable is set. */
struct pacemaker_command pacemaker_cmd_get_attribute_of_all(const char *name)
{
	return (struct pacemaker_command){ATTRD_UPDATER_PATH,
					  {"/usr/bin/env", "-u", "OCF_RESKEY_CRM_meta_on_node",
					   ATTRD_UPDATER_PATH, "-n", name, "-Q", "-A"}};
}

struct pacemaker_command pacemaker_cmd_set_option(const char *name, const char *value)
{
	return COMMAND(CRM_ATTRIBUTE_PATH, "--type", "crm_config", "--name", name, "-v", value);
}

struct pacemaker_command pacemaker_cmd_get_option(const char *name)
{
	return COMMAND(CRM_ATTRIBUTE_PATH, "--type", "crm_config", "--name", name, "-G", "-q");
}

struct pacemaker_command pacemaker_cmd_get_quorum(void)
{
	return COMMAND(CRM_NODE_PATH, "-q");
}

struct pacemaker_command pacemaker_cmd_list_members(void)
{
	return COMMAND(CRM_NODE_PATH, "-p");
}

struct pacemaker_command pacemaker_cmd_show_next_transition(void)
{
	return COMMAND(CRM_SIMULATE_PATH, "--live-check", "--run");
}

/* The line is "  * Promote    web:1    ( Unpromoted -> Promoted n2 )". A blocked action has a reason after that. */
const char *pacemaker_parse_promoted_node(char *output, const char *resource)
{
	for (char *line; (line = strsep(&output, "\n"));) {
		const char *node = NULL, *last = "";
		char *rest = NULL, *word = strtok_r(line, " *", &rest);

		if (!word || strcmp(word, "Promote") != 0)
			continue;
		word = strtok_r(NULL, " ", &rest);
		if (!word || strcmp(strsep(&word, ":"), resource) != 0)
			continue;
		while ((word = strtok_r(NULL, " ", &rest))) {
			node = last;
			last = word;
		}
		if (node && *node && !strcmp(last, ")"))
			return node;
	}
	return NULL;
}

/*
 * Without a previous result, the controller records the failure with the call ID 999999999. It then remains the latest
 * operation, and the scheduler recovers the resource again and again. The script's $1 is the resource, and $2 the node.
 */
#define NODE_WITHOUT_RESULT_XPATH                                                                  \
	"/cib/status/node_state[@uname='$2'][not(lrm//lrm_resource[@id='$1']/*[@call-id >= 0])]"

struct pacemaker_command pacemaker_cmd_fail_resource(const char *resource, const char *node)
{
	static const char script[] = CIBADMIN_PATH
		" --query --xpath \"" NODE_WITHOUT_RESULT_XPATH "\" >/dev/null 2>&1 ||\n"
		"exec " CRM_RESOURCE_PATH " --fail --resource \"$1\" --node \"$2\"";

	return (struct pacemaker_command){CRM_RESOURCE_PATH,
					  {"/bin/sh", "-c", script, "sh", resource, node}};
}

/*
 * --force leaves out the other members of a group. In a clone it would select the first instance, and keep the failed
 * action if Pacemaker has given this node another one.
 */
static struct pacemaker_command erase_history(const char *option, const char *resource,
					      bool is_cloned, const char *node)
{
	if (is_cloned)
		return COMMAND(CRM_RESOURCE_PATH, option, "--resource", resource,
			       node ? "--node" : NULL, node);
	return COMMAND(CRM_RESOURCE_PATH, option, "--resource", resource, "--force",
		       node ? "--node" : NULL, node);
}

struct pacemaker_command pacemaker_cmd_clear_failures(const char *resource, bool is_cloned,
						      const char *node)
{
	return erase_history("--cleanup", resource, is_cloned, node);
}

struct pacemaker_command pacemaker_cmd_refresh(const char *resource, bool is_cloned,
					       const char *node)
{
	return erase_history("--refresh", resource, is_cloned, node);
}

/* The digest of a recurring operation would include its timeout. */
struct pacemaker_command pacemaker_cmd_get_digests(const char *resource, const char *node)
{
	return COMMAND(CRM_RESOURCE_PATH, "--digests", "--resource", resource, "--node", node,
		       "--output-as=xml", "CRM_meta_interval=0");
}
