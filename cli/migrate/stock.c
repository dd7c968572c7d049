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
#include "cli/migrate/stock_script.h"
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
	const char *implicit_server_options;	    /* those that the old agent sets, or NULL */
	bool needs_spare_vote; /* it outlived a loss of quorum, which the new agent does not */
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
	bool must_stop_first; /* the old agent must stop the resource before the change */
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

/*
 * Sets a parameter, unless the value is NULL. The new agent's default is no substitute, even if it is
 * the same in the metadata: an unset path follows the server's option file.
 */
static void set_new_parameter(struct agent_conversion *change, const char *name, const char *value)
{
	const xmlNode *node = change->resource->element;
	const xmlNode *old = cib_find_own_nvpair(change->cib, node, "instance_attributes", name);
	const char *current = xml_get_attr(old, "value");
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

/* Returns the setting with which Pacemaker keeps the resource running without quorum, or NULL. */
static const char *why_runs_without_quorum(const struct agent_conversion *change)
{
	const char *policy = cib_option(change->cib, "no-quorum-policy");
	const char *requires = cib_meta_attr(change->cib, change->resource, "requires");

	if (policy && word_is_in_nocase(policy, "ignore freeze"))
		return plan_sprintf(change->plan, "no-quorum-policy=%s", policy);
	return requires && !strcasecmp(requires, "nothing") ? "requires=nothing" : NULL;
}

static void adjust_ipvs_parameters(struct agent_conversion *change)
{
	const char *setting = why_runs_without_quorum(change);

	if (setting) {
		set_new_parameter(change, "no_quorum", "ignore");
		conversion_warn(
			change,
			"no_quorum is set to ignore, because of %s: the load balancer keeps serving without quorum",
			setting);
	}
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

/*
 * ocf:heartbeat:mariadb asks for the first option, and sets the others after each start. The new agent takes care of
 * semi-synchronous replication and gtid_strict_mode itself. GTID replication does not need sync_master_info.
 */
#define MARIADB_IMPLICIT_OPTIONS                                                                   \
	"--log-slave-updates --sync-binlog=1 --innodb-flush-log-at-trx-commit=1"

static const char mysqld_safe_options[] =
	"--core-file-size --crash-script --defaults-extra-file --flush-caches --ledir --malloc-lib "
	"--mysqld --mysqld-safe-log-timestamps --mysqld-version --nice --no-auto-restart --no-watch "
	"--nowatch --numa-interleave --skip-kill-mysqld --skip-syslog --syslog --syslog-tag --timezone";

/* The stock agents pass the options through a shell, and by default to mysqld_safe. */
static const char *server_options_blocker(const struct agent_conversion *change)
{
	AUTO_FREE char *words = xstrdup(old_agent_parameter(change, "additional_parameters") ?: "");

	if (strpbrk(words, "'\"\\$`"))
		return "additional_parameters needs a shell; move the options with quotes or variables into the option file";
	for (char *rest = words, *word; (word = strtok_r(rest, " \t\n", &rest));) {
		word[strcspn(word, "=")] = '\0';
		for (char *c = word; (c = strchr(c, '_'));)
			*c = '-';
		if (word_is_in(word, mysqld_safe_options))
			return plan_sprintf(
				change->plan,
				"the new agent runs the server without mysqld_safe; remove its option %s from additional_parameters",
				word);
	}
	return NULL;
}

static const char *mysql_conversion_blocker(const struct agent_conversion *change)
{
	const char *max = cib_promoted_max(change->cib, change->resource);
	const char *role = cib_meta_attr(change->cib, change->resource, "target-role");

	if (change->resource->clone && !change->resource->promotable)
		return "it is a clone that is not promotable; to replicate between its servers, follow \"Existing databases\" in the manual";
	if (role && word_is_in_nocase(role, "Unpromoted Slave"))
		return "its target-role forbids promotion, and a restart would reset that; remove the target-role";
	if (max && strcmp(max, "1"))
		return "it has more than one primary; send all writes to one node, and set promoted-max=1";
	if (change->resource->promotable &&
	    !cib_parse_bool(cib_fencing_option(change->cib, "enabled"), true))
		return "fencing is disabled, and a replicated database requires it; configure a fence device and set stonith-enabled=true";
	return server_options_blocker(change);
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

static const char *list_allowed_nodes(const struct agent_conversion *change)
{
	const char *allowed = "", *all = "";

	XML_EACH(node, cib_section(change->cib, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "uname");

		all = plan_append_word(change->plan, all, name);
		if (may_run_on_node(change, name))
			allowed = plan_append_word(change->plan, allowed, name);
	}
	return *allowed ? allowed : all; /* in an opt-in cluster, rules may place it */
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
		names = list_allowed_nodes(change);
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

/* A wrapper outside /usr/bin belongs to another installation, whose server is in the same directory. */
static const char *find_server_binary(const struct agent_conversion *change)
{
	const char *binary = old_agent_parameter(change, "binary");
	const char *name = binary && *binary == '/' ? strrchr(binary, '/') + 1 : NULL;
	const char *server;

	if (name && !strcasestr(name, "safe"))
		return binary;
	if (name && !starts_with(binary, "/usr/bin/") && !starts_with(binary, "/bin/"))
		server = plan_sprintf(change->plan, "%.*s%s", (int)(name - binary), binary,
				      starts_with(name, "mariadb") ? "mariadbd" : "mysqld");
	else if (!strcmp(change->resource->type, "mariadb") ||
		 (binary && strstr(binary, "mariadb")))
		server = "/usr/sbin/mariadbd";
	else
		server = "/usr/sbin/mysqld";
	conversion_warn(
		change,
		"binary is set to %s, because the agent runs the server without mysqld_safe; options in the [mysqld_safe] section no longer apply",
		server);
	return server;
}

static void adjust_mysql_parameters(struct agent_conversion *change)
{
	static const char *const pinned[] = {"config", "datadir", "user", "log", "pid", "socket"};
	const char *user = old_agent_parameter(change, "replication_user");
	const char *setting = why_runs_without_quorum(change);
	const long threshold = cib_parse_score(
		cib_meta_attr(change->cib, change->resource, "migration-threshold"));

	set_new_parameter(change, "binary", find_server_binary(change));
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
	if (!strcmp(change->resource->type, "mariadb"))
		change->implicit_server_options = MARIADB_IMPLICIT_OPTIONS;
	if (threshold > 0 && threshold < CIB_INFINITY)
		conversion_warn(
			change,
			"with migration-threshold=%ld, repeated crashes can ban every node; set it to INFINITY on the clone",
			threshold);
	change->needs_spare_vote = setting;
	if (setting)
		conversion_warn(
			change,
			"the new agent accepts no writes without quorum, despite %s; the script checks that the cluster keeps quorum when one node fails",
			setting);
}

static const struct stock_agent stock_agents[] = {
	{"ocf:heartbeat:IPaddr2", "vip", ipaddr2_kept_params, ipaddr2_dropped_params,
	 vip_conversion_blocker, adjust_vip_parameters, false},
	{"ocf:heartbeat:ldirectord", "ipvs", "", ldirectord_dropped_params, ipvs_conversion_blocker,
	 adjust_ipvs_parameters, true},
	{"ocf:heartbeat:mysql", "mysql", mysql_kept_params, mysql_dropped_params,
	 mysql_conversion_blocker, adjust_mysql_parameters, true},
	{"ocf:heartbeat:mariadb", "mysql", mysql_kept_params, mysql_dropped_params,
	 mysql_conversion_blocker, adjust_mysql_parameters, true},
};

static const struct stock_agent *stock_agent_of(const struct cib_primitive *resource)
{
	for (size_t i = 0; i < ARRAY_SIZE(stock_agents); i++)
		if (resource_has_agent(resource, stock_agents[i].old_agent))
			return &stock_agents[i];
	return NULL;
}

/* Says why a resource without a conversion keeps its agent. */
static const char *why_left_unchanged(const struct cib_primitive *resource)
{
	if (resource_has_agent(resource, "ocf:heartbeat:IPaddr") ||
	    resource_has_agent(resource, "ocf:heartbeat:IPv6addr"))
		return "only IPaddr2 is converted; it keeps working, or you can replace it with an ocf:quorate:vip whose ip is this address";
	if (resource_has_agent(resource, "ocf:heartbeat:IPsrcaddr"))
		return "it keeps working with a converted address; to replace it, set src on that address and delete this resource";
	if (!strcmp(resource->provider, "quorate"))
		return "it is one of Quorate's agents";
	return resource->is_fence_device ? "fence devices keep working, and are not converted" :
					   "there is no conversion for this agent";
}

/* The script ----------------------------------------------------------------------------------- */

/* What the conversions of all resources share. */
struct conversion_script {
	struct stock_script parts;
	json_t *id_ref_target_owners; /* see find_id_ref_target_owners() */
	bool any_node_in_maintenance;
};

static void conversion_script_release(struct conversion_script *script)
{
	stock_script_release(&script->parts);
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
		return "it is based on a template; define it without one";
	if (xml_has_tag(resource->element->parent, "bundle"))
		return "it runs in a bundle";
	if (!cib_parse_bool(cib_meta_attr(change->cib, resource, "is-managed"), true) ||
	    cib_parse_bool(cib_meta_attr(change->cib, resource, "maintenance"), false) ||
	    cib_parse_bool(cib_option(change->cib, "maintenance-mode"), false))
		return "it is unmanaged or in maintenance mode, so the old agent would not stop it; let the cluster manage it first";
	if (script->any_node_in_maintenance)
		return "a node is in maintenance mode, so the old agent would not stop it there; end the maintenance first";
	XML_EACH(set, resource->element, NULL) {
		if (!agent->must_stop_first || xml_has_tag(set, "meta_attributes"))
			continue;
		if (xml_get_attr(set, "id-ref") || xml_child(set, "rule"))
			return "its parameters or operations use rules or references; give it plain values of its own";
		XML_EACH(pair, set, "nvpair")
			if (xml_get_attr(pair, "id-ref"))
				return "its parameters or operations use rules or references; give it plain values of its own";
	}
	if (xml_get_attr(xml_child(resource->element, "operations"), "id-ref"))
		return "its operations are shared with another resource; give it operations of its own";
	if (agent->must_stop_first && json_object_get(script->id_ref_target_owners, resource->id))
		return "another resource refers to its settings with id-ref, and would change with it; give that one settings of its own";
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
		if (!strstr(name, "passwd") && shown && *shown)
			shell_format(text, " --option %s=%s", name, shown);
	}
	buf_adds(text, "\n");
	if (change->needs_spare_vote)
		shell_format(text, "require_spare_vote %s\n", change->resource->id);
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
	if (change->implicit_server_options)
		shell_format(text, "append_options %s %s\n", change->resource->id,
			     change->implicit_server_options);
}

/* Returns the id by which the resource is started and stopped. */
static const char *clone_or_own_id(const struct cib_primitive *resource)
{
	return resource->clone ? xml_attr_or_empty(resource->clone, "id") : resource->id;
}

/* Returns whether the path, which may be NULL, is on a file system that only one node mounts at a time. */
static bool is_on_shared_disk(const struct cib *cib, const char *path)
{
	CIB_EACH_PRIMITIVE(primitive, cib) {
		const char *directory = cib_parameter(cib, primitive, "directory");
		size_t length = directory ? strlen(directory) : 0;

		if (!path || primitive->clone ||
		    !resource_has_agent(primitive, "ocf:heartbeat:Filesystem"))
			continue;
		while (length && directory[length - 1] == '/')
			length--;
		if (length && !strncmp(path, directory, length) && path[length] == '/')
			return true;
	}
	return false;
}

/* Prints the resource's line in each_resource; stock_script.c describes the columns. */
static void print_resource_row(const struct agent_conversion *change,
			       const struct stock_agent *agent, struct buf *text)
{
	const struct cib_primitive *resource = change->resource;
	const json_t *params = change->resulting_params;
	const bool is_database = !strcmp(agent->new_agent_type, "mysql");
	const char *kind = is_database ? "shared_data" : "local", *nodes = NULL;

	if (is_database && resource->promotable) {
		kind = "replicated";
		nodes = old_agent_parameter(change, "node_list");
	} else if (is_on_shared_disk(change->cib, json_get_string(params, "config")) ||
		   is_on_shared_disk(change->cib, json_get_string(params, "binary"))) {
		kind = "shared_files";
	}
	shell_format(text, "\"$1\" %s %s %s %s", resource->id, clone_or_own_id(resource), kind,
		     nodes ?: list_allowed_nodes(change));
	if (is_database && resource->promotable)
		shell_format(text, " %s %s %s %s",
			     old_agent_parameter(change, "client_binary") ?: "mysql",
			     json_get_string(params, "socket") ?: "",
			     json_get_string(params, "replication_user"),
			     json_get_string(params, "datadir") ?: "");
	buf_adds(text, "\n");
}

/* A resource that the administrator has disabled stays disabled. */
static void add_restart_commands(const struct agent_conversion *change, struct stock_script *script)
{
	const struct cib_primitive *resource = change->resource;
	const char *id = clone_or_own_id(resource);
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
	print_resource_row(change, agent, &script->parts.resource_rows);
	print_validate_cmd(change, agent, &script->parts.validate_commands);
	print_cibadmin_changes(change, &script->parts.modify_cib_commands);
	if (agent->must_stop_first)
		add_restart_commands(change, &script->parts);
}

int convert_stock_agents(struct plan *plan, const struct cib *cib, const struct deadline *deadline,
			 struct agent_catalog *catalog, bool crm, struct buf *text)
{
	CLEANUP(conversion_script_release)
	struct conversion_script script = {.parts = stock_script_new(cib, crm),
					   .id_ref_target_owners = find_id_ref_target_owners(cib)};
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

		if (!agent) {
			plan_warn(plan, primitive->id, "%s is left unchanged: %s", primitive->type,
				  why_left_unchanged(primitive));
			continue;
		}
		change.old_metadata = agent_catalog_find(catalog, primitive->agent);
		change.new_metadata = agent_catalog_find(
			catalog, plan_sprintf(plan, "ocf:quorate:%s", agent->new_agent_type));
		convert_stock_resource(&change, agent, &script);
	}
	return stock_script_print(&script.parts, text);
}
