// SPDX-License-Identifier: BSD-3-Clause
/*
 * Converts resources of ocf:heartbeat:IPaddr2, mysql, mariadb and ldirectord in a CIB.
 *
 * A resource is changed in place, so its id, group, clone, constraints and meta attributes stay as they
 * are, and its passwords never appear in a command.
 */

#include <errno.h>
#include <string.h>
#include <strings.h>

#include "base/num.h"
#include "base/shell.h"
#include "base/text.h"
#include "cli/migrate/convert.h"
#include "command/json_members.h"
#include "command/memory.h"

/* The change to one resource, as a patch for `cibadmin --modify`. */
struct agent_conversion {
	struct plan *plan;
	const struct cib *cib;
	const struct cib_primitive *resource;
	const xmlNode *old_metadata, *new_metadata; /* NULL if the agent is not installed here */
	xmlNode *cib_patch;			    /* a <primitive>; owned */
	json_t *resulting_params;		    /* the parameters after the change; owned */
	json_t *nvpair_ids_to_delete;		    /* ids of the <nvpair>s to delete; owned */
};

struct stock_agent {
	const char *old_agent, *new_agent_type;
	const char *kept_parameters; /* those with the same name and meaning, separated by spaces */

	/*
	 * The other known parameters, with the reason why they are dropped; ends with NULL
	 * names. A NULL reason means that adjust_params() translates the parameter.
	 */
	const struct dropped_parameter {
		const char *names, *drop_reason;
	} * dropped_parameters;

	/* Returns why the resource cannot be converted, or NULL. */
	const char *(*find_conversion_blocker)(const struct agent_conversion *change);

	void (*adjust_params)(struct agent_conversion *change);
	bool must_stop_first;	  /* the old agent must stop the resource before the change */
	const char *manual_steps; /* comment lines that list manual steps, or NULL */
};

/* The patch for one resource ------------------------------------------------------------------- */

/* Adds a warning that starts with the resource's id. */
#define conversion_warn(change, ...) plan_warn((change)->plan, (change)->resource->id, __VA_ARGS__)

static void set_xml_attr(xmlNode *node, const char *name, const char *value)
{
	if (value)
		exit_if_alloc_failed(
			xmlSetProp(node, (const xmlChar *)name, (const xmlChar *)value));
}

/* A NULL id matches any. */
static xmlNode *find_or_add_child(xmlNode *parent, const char *name, const char *id)
{
	xmlNode *child =
		(xmlNode *)(id ? xml_find_child(parent, name, "id", id) : xml_child(parent, name));

	if (child)
		return child;
	child = exit_if_alloc_failed(xmlNewChild(parent, NULL, (const xmlChar *)name, NULL));
	set_xml_attr(child, "id", id);
	return child;
}

static const char *unique_cib_id(const struct agent_conversion *change, const char *suffix)
{
	const char *id = plan_sprintf(change->plan, "%s-%s", change->resource->id, suffix);

	for (int i = 2; cib_element(change->cib, id); i++)
		id = plan_sprintf(change->plan, "%s-%s-%d", change->resource->id, suffix, i);
	return id;
}

static void agent_conversion_release(struct agent_conversion *change)
{
	xmlFreeNode(change->cib_patch);
	json_decref(change->resulting_params);
	json_decref(change->nvpair_ids_to_delete);
}

static const char *parameter_default(const xmlNode *metadata, const char *name)
{
	const xmlNode *parameter =
		xml_find_child(xml_child(metadata, "parameters"), "parameter", "name", name);

	return xml_get_attr(xml_child(parameter, "content"), "default");
}

/* Returns a parameter's value before the change: as configured, or the old agent's default, or NULL. */
static const char *old_agent_parameter(const struct agent_conversion *change, const char *name)
{
	const char *value = cib_parameter(change->cib, change->resource, name);

	if (!value || !*value)
		value = parameter_default(change->old_metadata, name);
	return value && *value ? value : NULL;
}

/* Sets a parameter, unless the value is NULL or the new agent would use it anyway. */
static void set_new_parameter(struct agent_conversion *change, const char *name, const char *value)
{
	const xmlNode *node = change->resource->element;
	const xmlNode *old = cib_find_own_nvpair(change->cib, node, "instance_attributes", name);
	const char *current = old ? xml_get_attr(old, "value") :
				    parameter_default(change->new_metadata, name);
	const xmlNode *parent_set = old ? old->parent : xml_child(node, "instance_attributes");
	const char *set = old || !xml_child(parent_set, "rule") ? xml_get_attr(parent_set, "id") :
								  NULL;
	const char *id;
	xmlNode *pair;

	if (!value || (current && !strcmp(current, value)))
		return;
	if (!set)
		set = unique_cib_id(change, "instance_attributes");
	id = old ? xml_get_attr(old, "id") :
		   unique_cib_id(change, plan_sprintf(change->plan, "params-%s", name));
	pair = find_or_add_child(find_or_add_child(change->cib_patch, "instance_attributes", set),
				 "nvpair", id);
	set_xml_attr(pair, "name", name);
	set_xml_attr(pair, "value", value);
	json_object_set_new(change->resulting_params, name, json_string(value));
}

static long long parse_ms(const char *text)
{
	long long milliseconds = 0;

	return text && !num_parse_duration(text, &milliseconds) ? milliseconds : 0;
}

/*
 * Returns whether the timeout is shorter than the advised one. Pacemaker accepts more notations
 * than num_parse_duration(), so a timeout that cannot be parsed is reported and kept rather than possibly
 * lowered.
 */
static bool timeout_too_short(const struct agent_conversion *change, const char *name,
			      const char *timeout, const char *advised)
{
	long long milliseconds;

	if (!num_parse_duration(timeout, &milliseconds))
		return milliseconds < parse_ms(advised);
	if (advised)
		conversion_warn(change,
				"cannot interpret the timeout of %s; check that it is at least %s",
				name, advised);
	return false;
}

/* Pacemaker identifies a monitor by its interval, so a new one needs an unused interval. */
static const char *find_unused_interval(const struct agent_conversion *change, const char *advised)
{
	long long seconds = parse_ms(advised) / 1000;
	bool used = seconds;

	while (used) {
		used = false;
		XML_EACH(op, xml_child(change->resource->element, "operations"), "op")
			used = used || parse_ms(xml_get_attr(op, "interval")) == seconds * 1000;
		seconds += used ? 2 : 0; /* the advised intervals of the two roles differ by 1 */
	}
	return plan_sprintf(change->plan, "%llds", seconds);
}

static xmlNode *add_op_to_patch(struct agent_conversion *change, const char *id,
				const char *timeout)
{
	xmlNode *op = find_or_add_child(find_or_add_child(change->cib_patch, "operations", NULL),
					"op", id);

	set_xml_attr(op, "timeout", timeout);
	return op;
}

static void raise_timeout_or_add_op(struct agent_conversion *change, const char *name,
				    const char *role)
{
	const xmlNode *action = agent_metadata_action(change->new_metadata, name, role);
	const char *advised = xml_get_attr(action, "timeout");
	const char *interval = xml_get_attr(action, "interval");
	const char *fallback =
		cib_own_meta_attr(change->cib, cib_section(change->cib, "op_defaults"), "timeout") ?:
			DEFAULT_OP_TIMEOUT;
	bool found = false, too_short;
	xmlNode *added;

	XML_EACH(op, xml_child(change->resource->element, "operations"), "op") {
		const char *timeout = cib_own_meta_attr(change->cib, op, "timeout") ?: fallback;

		if (!xml_attr_equals(op, "name", name) || op_has_promoted_role(op) != !!role)
			continue;
		found = true;
		if (!timeout_too_short(change, name, xml_attr_or(op, "timeout", timeout), advised))
			continue;
		(void)add_op_to_patch(change, xml_get_attr(op, "id"), advised);
		conversion_warn(change, "the timeout of %s is raised to %s", name, advised);
	}
	too_short = !found && timeout_too_short(change, name, fallback, advised);
	if (found || (!interval && !too_short))
		return;
	interval = find_unused_interval(change, interval);
	added = add_op_to_patch(
		change, unique_cib_id(change, plan_sprintf(change->plan, "%s-%s", name, interval)),
		too_short ? advised : fallback);
	set_xml_attr(added, "name", name);
	set_xml_attr(added, "interval", interval);
	set_xml_attr(added, "role", role);
}

/* Raises timeouts to those that the new agent advises, and adds missing operations. */
static void raise_timeouts_and_add_ops(struct agent_conversion *change)
{
	if (!change->new_metadata) {
		conversion_warn(
			change,
			"operations are not adjusted, because the new agent is not installed on this host; run quorate check after the conversion");
		return;
	}
	raise_timeout_or_add_op(change, "start", NULL);
	raise_timeout_or_add_op(change, "stop", NULL);
	raise_timeout_or_add_op(change, "monitor", NULL);
	if (!change->resource->promotable)
		return;
	raise_timeout_or_add_op(change, "promote", NULL);
	raise_timeout_or_add_op(change, "demote", NULL);
	raise_timeout_or_add_op(change, "notify", NULL);
	raise_timeout_or_add_op(change, "monitor", "Promoted");
}

/* How the parameters of each agent (resource-agents 4.12) map to Quorate's --------------------- */

#define REASON_NO_CLUSTERIP "load sharing with CLUSTERIP is not supported"

static const char ipaddr2_kept_params[] =
	"ip nic cidr_netmask netmask broadcast iflabel lvs_support lvs_ipv6_addrlabel "
	"lvs_ipv6_addrlabel_value unique_clone_address arp_interval arp_count arp_count_refresh "
	"arp_bg flush_routes run_arping nodad noprefixroute preferred_lft network_namespace "
	"check_link_status proto table metric";

static const struct dropped_parameter ipaddr2_dropped_params[] = {
	{"mac clusterip_hash", REASON_NO_CLUSTERIP},
	{"arp_sender send_arp_opts", "the agent sends its own announcements"},
	{NULL, NULL},
};

static const char *vip_conversion_blocker(const struct agent_conversion *change)
{
	if (cib_parse_bool(old_agent_parameter(change, "unique_clone_address"), false))
		return "unique_clone_address is not supported";
	return change->resource->clone ? "it is cloned, and " REASON_NO_CLUSTERIP : NULL;
}

/* Recent releases of IPaddr2 keep an IPv6 address from becoming a source address by default; vip does not. */
static void adjust_vip_parameters(struct agent_conversion *change)
{
	const char *address = old_agent_parameter(change, "ip");
	const char *label = old_agent_parameter(change, "lvs_ipv6_addrlabel");

	if (!address || !strchr(address, ':') ||
	    json_object_get(change->resulting_params, "lvs_ipv6_addrlabel"))
		return;
	if (cib_parse_bool(label, true))
		set_new_parameter(change, "lvs_ipv6_addrlabel", "true");
	if (!label)
		conversion_warn(
			change,
			"lvs_ipv6_addrlabel is set to true, as in recent releases of IPaddr2, which is not installed on this host; remove it if outgoing connections must use the address");
	else if (!cib_parse_bool(label, true))
		conversion_warn(
			change,
			"outgoing connections may use the IPv6 address, as with the IPaddr2 on this host; if the nodes have a release in which lvs_ipv6_addrlabel defaults to true, set that parameter");
}

static const struct dropped_parameter ldirectord_dropped_params[] = {
	{"configfile", NULL},
	{"ldirectord", "the agent runs its own daemon"},
	{NULL, NULL},
};

static const char *ipvs_conversion_blocker(const struct agent_conversion *change)
{
	const char *file = old_agent_parameter(change, "configfile");

	return file && *file != '/' ? "configfile is not an absolute path" : NULL;
}

static void adjust_ipvs_parameters(struct agent_conversion *change)
{
	set_new_parameter(change, "config",
			  old_agent_parameter(change, "configfile") ?: "/etc/ha.d/ldirectord.cf");
}

static const char mysql_kept_params[] =
	"binary config datadir user log pid socket node_list test_table additional_parameters "
	"replication_user replication_passwd replication_port replication_require_ssl "
	"replication_master_ssl_ca replication_master_ssl_cert replication_master_ssl_key "
	"max_slave_lag evict_outdated_slaves reader_attribute";

static const struct dropped_parameter mysql_dropped_params[] = {
	{"group", "the server runs with the groups of its user"},
	{"client_binary", "the agent connects without a client program"},
	{"test_user test_passwd",
	 "the agent logs in as root over the socket, or with sql_option_file"},
	{"enable_creation", "the agent never creates a database"},
	{NULL, NULL},
};

static const char mysql_manual_steps[] =
	"#    - Back up the databases, and check that every replica is replicating without errors.\n"
	"#    - On each database node, root must be able to log in over the socket without a password.\n"
	"#    - For replication, each option file needs log_bin, log_slave_updates, binlog_format=ROW and a\n"
	"#      unique server_id. MySQL also needs GTIDs and the semi-synchronous plugins: see docs/mysql.md.\n";

static const char *mysql_conversion_blocker(const struct agent_conversion *change)
{
	const char *max = cib_promoted_max(change->cib, change->resource);
	const char *role = cib_meta_attr(change->cib, change->resource, "target-role");

	if (change->resource->clone && !change->resource->promotable)
		return "it is a clone that is not promotable";
	if (role && word_is_in_nocase(role, "Unpromoted Slave"))
		return "its target-role forbids promotion, and a restart would reset that";
	if (max && strcmp(max, "1"))
		return "it has more than one primary";
	if (change->resource->promotable &&
	    !cib_parse_bool(cib_fencing_option(change->cib, "enabled"), true))
		return "fencing is disabled, and a replicated database requires it";
	return NULL;
}

/* Returns whether the resource is configured to run on the node. Rules are not evaluated. */
static bool may_run_on_node(const struct agent_conversion *change, const char *node)
{
	bool allowed = cib_parse_bool(cib_option(change->cib, "symmetric-cluster"), true);

	XML_EACH(location, cib_section(change->cib, "constraints"), "rsc_location") {
		const long score = cib_parse_score(xml_get_attr(location, "score"));

		if (!xml_attr_equals(location, "node", node) ||
		    role_is_promoted(xml_get_attr(location, "role")) ||
		    !resource_or_ancestor_has_id(change->resource->element,
						 xml_attr_or_empty(location, "rsc")) ||
		    starts_with(xml_attr_or_empty(location, "id"), "cli-ban-"))
			continue;
		if (score <= -CIB_INFINITY)
			return false;
		allowed = allowed || score >= 0;
	}
	return allowed;
}

/* The stock agents replicate from the address in the node attribute ID_mysql_master_IP, if it is set. */
static const char *format_node_list_entry(const struct agent_conversion *change, const char *name)
{
	const char *attr = plan_sprintf(change->plan, "%s_mysql_master_IP", change->resource->id);

	XML_EACH(node, cib_section(change->cib, "nodes"), "node") {
		const char *address = cib_own_instance_attr(change->cib, node, attr);

		if (address && xml_attr_equals(node, "uname", name))
			return plan_sprintf(change->plan, "%s=%s", name, address);
	}
	return name;
}

static void set_mysql_node_list(struct agent_conversion *change)
{
	struct plan *plan = change->plan;
	const char *names = old_agent_parameter(change, "node_list"), *list = "";
	AUTO_FREE char *words = NULL;

	if (!names) {
		names = "";
		XML_EACH(node, cib_section(change->cib, "nodes"), "node")
			if (may_run_on_node(change, xml_attr_or_empty(node, "uname")))
				names = plan_append_word(plan, names,
							 xml_attr_or_empty(node, "uname"));
		conversion_warn(
			change,
			"node_list is derived from the cluster's nodes (%s); check that each has a database",
			names);
	}
	words = xstrdup(names);
	for (char *rest = words, *name; (name = strtok_r(rest, " \t\n", &rest));)
		list = plan_append_word(plan, list, format_node_list_entry(change, name));
	set_new_parameter(change, "node_list", list);
}

static void adjust_mysql_parameters(struct agent_conversion *change)
{
	static const char *const pinned[] = {"config", "datadir", "user", "log", "pid", "socket"};
	const char *binary = old_agent_parameter(change, "binary");
	const char *user = old_agent_parameter(change, "replication_user");

	if (!binary || *binary != '/' || strcasestr(strrchr(binary, '/'), "safe")) {
		binary = strcmp(change->resource->type, "mysql") ? "/usr/sbin/mariadbd" :
								   "/usr/sbin/mysqld";
		conversion_warn(
			change,
			"binary is set to %s, because the agent runs the server without mysqld_safe; options in the [mysqld_safe] section no longer apply",
			binary);
	}
	set_new_parameter(change, "binary", binary);
	for (size_t i = 0; i < ARRAY_SIZE(pinned); i++) {
		const char *value = old_agent_parameter(change, pinned[i]);

		set_new_parameter(change, pinned[i], value);
		if (!value)
			conversion_warn(
				change,
				"cannot determine the default of %s, because the old agent is not installed on this host; set the parameter or run this command on a cluster node",
				pinned[i]);
	}
	if (!change->resource->promotable)
		return;
	set_new_parameter(change, "replication_user", user ? user : "root");
	set_mysql_node_list(change);
}

static const struct stock_agent stock_agents[] = {
	{"ocf:heartbeat:IPaddr2", "vip", ipaddr2_kept_params, ipaddr2_dropped_params,
	 vip_conversion_blocker, adjust_vip_parameters, false, NULL},
	{"ocf:heartbeat:ldirectord", "ipvs", "", ldirectord_dropped_params, ipvs_conversion_blocker,
	 adjust_ipvs_parameters, true, NULL},
	{"ocf:heartbeat:mysql", "mysql", mysql_kept_params, mysql_dropped_params,
	 mysql_conversion_blocker, adjust_mysql_parameters, true, mysql_manual_steps},
	{"ocf:heartbeat:mariadb", "mysql", mysql_kept_params, mysql_dropped_params,
	 mysql_conversion_blocker, adjust_mysql_parameters, true, mysql_manual_steps},
};

static const struct stock_agent *stock_agent_of(const struct cib_primitive *resource)
{
	for (size_t i = 0; i < ARRAY_SIZE(stock_agents); i++)
		if (resource_has_agent(resource, stock_agents[i].old_agent))
			return &stock_agents[i];
	return NULL;
}

/* The script ----------------------------------------------------------------------------------- */

/* Every converted resource adds commands to several steps of the script. */
struct conversion_script {
	struct buf prepare_commands, validate_commands, rsc_stop_commands, verify_stopped_commands,
		modify_cib_commands, rsc_start_commands;
	json_t *id_ref_target_owners; /* see find_id_ref_target_owners() */
	bool any_node_in_maintenance;
	bool use_crmsh;
};

static void conversion_script_release(struct conversion_script *script)
{
	buf_release(&script->prepare_commands);
	buf_release(&script->validate_commands);
	buf_release(&script->rsc_stop_commands);
	buf_release(&script->verify_stopped_commands);
	buf_release(&script->modify_cib_commands);
	buf_release(&script->rsc_start_commands);
	json_release(&script->id_ref_target_owners);
}

/* Returns a new set of the primitives into whose definitions an id-ref points. */
static json_t *find_id_ref_target_owners(const struct cib *cib)
{
	json_t *ids = json_object();

	XML_EACH_IN_TREE(node, cib->configuration) {
		const xmlNode *target = cib_element(cib, xml_get_attr(node, "id-ref"));

		json_add_to_set(ids,
				xml_get_attr(xml_find_self_or_ancestor(target, "primitive"), "id"));
	}
	return ids;
}

static const char *conversion_blocker(const struct agent_conversion *change,
				      const struct stock_agent *agent,
				      const struct conversion_script *script)
{
	const struct cib_primitive *resource = change->resource;

	if (resource->template)
		return "it is based on a template";
	if (xml_has_tag(resource->element->parent, "bundle"))
		return "it runs in a bundle";
	if (!cib_parse_bool(cib_meta_attr(change->cib, resource, "is-managed"), true) ||
	    cib_parse_bool(cib_meta_attr(change->cib, resource, "maintenance"), false) ||
	    cib_parse_bool(cib_option(change->cib, "maintenance-mode"), false))
		return "it is unmanaged or in maintenance mode, so the old agent would not stop it";
	if (script->any_node_in_maintenance)
		return "a node is in maintenance mode, so the old agent would not stop it there";
	XML_EACH(set, resource->element, NULL) {
		if (!agent->must_stop_first || xml_has_tag(set, "meta_attributes"))
			continue;
		if (xml_get_attr(set, "id-ref") || xml_child(set, "rule"))
			return "its parameters or operations use rules or references";
		XML_EACH(pair, set, "nvpair")
			if (xml_get_attr(pair, "id-ref"))
				return "its parameters or operations use rules or references";
	}
	if (xml_get_attr(xml_child(resource->element, "operations"), "id-ref"))
		return "its operations are shared with another resource";
	if (agent->must_stop_first && json_object_get(script->id_ref_target_owners, resource->id))
		return "another resource refers to its settings with id-ref, and would change with it";
	return agent->find_conversion_blocker(change);
}

/*
 * Carries one parameter over, or reports that it is dropped. A dropped parameter is deleted from
 * the CIB only if the conversion stops the resource anyway; otherwise the deletion would cause
 * another restart.
 */
static void convert_parameter(struct agent_conversion *change, const struct stock_agent *agent,
			      const xmlNode *pair)
{
	const char *name = xml_attr_or_empty(pair, "name");
	const struct dropped_parameter *dropped = agent->dropped_parameters;

	if (word_is_in(name, agent->kept_parameters)) {
		(void)json_object_set_new(
			change->resulting_params, name,
			json_string(cib_parameter(change->cib, change->resource, name)));
		return;
	}
	while (dropped->names && !word_is_in(name, dropped->names))
		dropped++;
	if (!dropped->names || dropped->drop_reason)
		conversion_warn(change, "parameter %s is not carried over: %s", name,
				dropped->drop_reason ?: "the new agent has no equivalent");
	if (agent->must_stop_first)
		json_array_append_new(change->nvpair_ids_to_delete,
				      json_string(xml_attr_or_empty(pair, "id")));
}

/*
 * Returns a database server's command-line options, omitting each option that may hold a secret
 * together with its value.
 */
static const char *options_without_secrets(struct plan *plan, const char *options)
{
	static const char *const marks[] = {"pass", "auth", "secret", "token", "filekey"};
	AUTO_FREE char *words = xstrdup(options);
	const char *kept = "";
	bool secret = false;

	for (char *rest = words, *word; (word = strtok_r(rest, " \t\n", &rest));) {
		const char *name = plan_sprintf(plan, "%.*s", (int)strcspn(word, "="), word);

		secret = secret && !starts_with(word, "--");
		for (size_t i = 0; *word == '-' && i < ARRAY_SIZE(marks); i++)
			secret = secret || strcasestr(name, marks[i]);
		if (!secret)
			kept = plan_append_word(plan, kept, word);
	}
	return kept;
}

static void print_validate_cmd(const struct agent_conversion *change,
			       const struct stock_agent *agent, struct buf *text)
{
	const char *name;
	json_t *value;

	shell_format(text, "crm_resource --validate --class ocf --provider quorate --agent %s",
		     agent->new_agent_type);
	json_object_foreach(change->resulting_params, name, value)
	{
		const char *shown = json_string_value(value);

		if (!strcmp(name, "additional_parameters"))
			shown = options_without_secrets(change->plan, shown);
		if (!strstr(name, "passwd"))
			shell_format(text, " --option %s=%s", name, shown);
	}
	buf_adds(text, "\n");
}

static void print_cibadmin_changes(const struct agent_conversion *change, struct buf *text)
{
	xmlBuffer *xml = xmlBufferCreate();

	if (!xml || xmlNodeDump(xml, NULL, change->cib_patch, 0, 0) < 0)
		memory_exhausted();
	shell_format(text, "cibadmin --modify --scope resources --xml-text %s\n",
		     (const char *)xmlBufferContent(xml));
	xmlBufferFree(xml);
	JSON_EACH(id, change->nvpair_ids_to_delete)
		shell_format(
			text,
			"cibadmin --delete --scope resources --xml-text '<nvpair id=\"%s\"/>'\n",
			json_string_value(id));
}

/* A resource that the administrator has disabled stays disabled. */
static void add_restart_commands(const struct agent_conversion *change,
				 struct conversion_script *script)
{
	const struct cib_primitive *resource = change->resource;
	const char *id = resource->clone ? xml_attr_or_empty(resource->clone, "id") : resource->id;
	const char *role = cib_meta_attr(change->cib, resource, "target-role");

	shell_format(&script->verify_stopped_commands, "stopped %s\n", id);
	if (role && !strcasecmp(role, "Stopped"))
		return;
	shell_format(&script->rsc_stop_commands,
		     script->use_crmsh ? "crm resource stop %s\n" : "pcs resource disable %s\n",
		     id);
	shell_format(&script->rsc_start_commands,
		     script->use_crmsh ? "crm resource start %s\n" : "pcs resource enable %s\n",
		     id);
}

static void convert_stock_resource(struct agent_conversion *change, const struct stock_agent *agent,
				   struct conversion_script *script)
{
	const struct cib_primitive *resource = change->resource;
	const char *obstacle = conversion_blocker(change, agent, script);

	if (obstacle) {
		plan_add_error(change->plan, "%s: not converted: %s", resource->id, obstacle);
		return;
	}
	change->cib_patch = exit_if_alloc_failed(xmlNewNode(NULL, (const xmlChar *)"primitive"));
	change->resulting_params = json_object();
	change->nvpair_ids_to_delete = json_array();
	set_xml_attr(change->cib_patch, "id", resource->id);
	set_xml_attr(change->cib_patch, "provider", "quorate");
	set_xml_attr(change->cib_patch, "type", agent->new_agent_type);
	XML_EACH(set, resource->element, "instance_attributes")
		XML_EACH(pair, cib_resolve_id_ref(change->cib, set), "nvpair")
			convert_parameter(change, agent, cib_resolve_id_ref(change->cib, pair));
	for (const xmlNode *up = resource->element->parent; cib_element_is_resource(up);
	     up = up->parent)
		XML_EACH(set, up, "instance_attributes")
			if (xml_child(cib_resolve_id_ref(change->cib, set), "nvpair"))
				conversion_warn(
					change,
					"the parameters that it inherits from %s are neither converted nor validated",
					xml_attr_or_empty(up, "id"));
	agent->adjust_params(change);
	if (!validate_parameters(change->plan, resource->id, agent->new_agent_type,
				 change->resulting_params, false))
		return;
	raise_timeouts_and_add_ops(change);
	if (agent->manual_steps && !strstr(script->prepare_commands.data, agent->manual_steps))
		buf_adds(&script->prepare_commands, agent->manual_steps);
	print_validate_cmd(change, agent, &script->validate_commands);
	print_cibadmin_changes(change, &script->modify_cib_commands);
	if (agent->must_stop_first)
		add_restart_commands(change, script);
}

static void print_step(struct buf *text, int *number, const char *title, const char *commands)
{
	buf_addf(text, "\n# %d. %s\n%s", ++*number, title, commands);
}

/* The subshell keeps `set -e` from closing an interactive shell that the script is pasted into. */
static void print_conversion_script(const struct conversion_script *script, struct buf *text)
{
	int number = 0;

	buf_adds(
		text,
		"# Run this script as root on one cluster node. It ends at the first error.\n(\nset -e\n");
	print_step(text, &number, "Prepare manually:", "#    - Install Quorate on every node.\n");
	buf_adds(text, script->prepare_commands.data);
	print_step(text, &number, "Validate the new parameters. Nothing has changed yet.",
		   script->validate_commands.data);
	print_step(
		text, &number, "Save the configuration, which may contain passwords.",
		"saved=$(mktemp /var/lib/pacemaker/before-quorate.XXXXXX)\ncibadmin --query >\"$saved\"\necho \"saved the CIB as $saved\"\n");
	if (script->verify_stopped_commands.length) {
		print_step(
			text, &number,
			"Stop with the old agents. The outage starts here, also for dependent resources.",
			script->rsc_stop_commands.data);
		buf_addf(
			text,
			"crm_resource --wait\nstopped() {\n\tnodes=$(crm_resource --locate --quiet --resource \"$1\")\n\t[ -z \"$nodes\" ] || { echo \"$1 is still active on: $nodes\" >&2; false; }\n}\n%s",
			script->verify_stopped_commands.data);
	}
	print_step(
		text, &number,
		"Change the agents. Pacemaker restarts a running address and the resources that depend on it.",
		script->modify_cib_commands.data);
	buf_adds(text, "crm_resource --wait\n");
	if (script->rsc_start_commands.length)
		print_step(text, &number, "Start with the new agents.",
			   script->rsc_start_commands.data);
	buf_adds(text,
		 ")\n\n# Follow the result with `quorate status`, then run `quorate check`.\n");
}

int convert_stock_agents(struct plan *plan, const struct cib *cib, const struct deadline *deadline,
			 struct agent_catalog *catalog, bool crm, struct buf *text)
{
	CLEANUP(conversion_script_release)
	struct conversion_script script = {.prepare_commands = BUF_INIT,
					   .validate_commands = BUF_INIT,
					   .rsc_stop_commands = BUF_INIT,
					   .verify_stopped_commands = BUF_INIT,
					   .modify_cib_commands = BUF_INIT,
					   .rsc_start_commands = BUF_INIT,
					   .id_ref_target_owners = find_id_ref_target_owners(cib),
					   .use_crmsh = crm};
	size_t count = 0;

	XML_EACH(node, cib_section(cib, "nodes"), "node")
		if (cib_node_attr_nvpair_if_true(cib, xml_attr_or_empty(node, "uname"),
						 "maintenance"))
			script.any_node_in_maintenance = true;
	/* Load all metadata first, because the validations may outlast the deadline. */
	CIB_EACH_PRIMITIVE(primitive, cib) {
		const struct stock_agent *agent = stock_agent_of(primitive);

		if (!agent)
			continue;
		agent_catalog_load(catalog,
				   plan_sprintf(plan, "ocf:quorate:%s", agent->new_agent_type),
				   deadline);
		agent_catalog_load(catalog, primitive->agent, deadline);
		count++;
	}
	if (count > PLAN_RESOURCES_MAX) {
		plan->too_many_rscs_error = -E2BIG;
		return plan->too_many_rscs_error;
	}
	CIB_EACH_PRIMITIVE(primitive, cib) {
		const struct stock_agent *agent = stock_agent_of(primitive);
		CLEANUP(agent_conversion_release)
		struct agent_conversion change = {.plan = plan, .cib = cib, .resource = primitive};

		if (!agent)
			continue;
		change.old_metadata = agent_catalog_find(catalog, primitive->agent);
		change.new_metadata = agent_catalog_find(
			catalog, plan_sprintf(plan, "ocf:quorate:%s", agent->new_agent_type));
		convert_stock_resource(&change, agent, &script);
	}
	if (buf_error(&script.prepare_commands) || buf_error(&script.validate_commands) ||
	    buf_error(&script.rsc_stop_commands) || buf_error(&script.verify_stopped_commands) ||
	    buf_error(&script.modify_cib_commands) || buf_error(&script.rsc_start_commands))
		return -ENOMEM;
	if (script.modify_cib_commands.length)
		print_conversion_script(&script, text);
	return buf_error(text);
}
