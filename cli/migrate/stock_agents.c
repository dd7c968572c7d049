// SPDX-License-Identifier: BSD-3-Clause

#include "cli/migrate/stock_agents.h"

#include <string.h>
#include <strings.h>

#include "cli/migrate/plan.h"
#include "cli/migrate/stock_change.h"

#define NO_CLUSTERIP "load sharing with CLUSTERIP is not supported"
#define OWN_ARP "the agent sends its own announcements"
#define SOCKET_LOGIN "the agent logs in as root over the socket, or with sql_option_file"

static const char *const address_kept[] = {"ip",
					   "nic",
					   "cidr_netmask",
					   "netmask",
					   "broadcast",
					   "iflabel",
					   "lvs_support",
					   "lvs_ipv6_addrlabel",
					   "lvs_ipv6_addrlabel_value",
					   "unique_clone_address",
					   "arp_interval",
					   "arp_count",
					   "arp_count_refresh",
					   "arp_bg",
					   "flush_routes",
					   "run_arping",
					   "nodad",
					   "noprefixroute",
					   "preferred_lft",
					   "network_namespace",
					   "check_link_status",
					   "proto",
					   "table",
					   "metric",
					   NULL};

static const struct stock_parameter address_dropped[] = {
	{"mac", NO_CLUSTERIP},
	{"clusterip_hash", NO_CLUSTERIP},
	{"arp_sender", OWN_ARP},
	{"send_arp_opts", OWN_ARP},
	{NULL, NULL},
};

static const char *address_obstacle(const struct stock_change *change)
{
	if (cib_true(stock_change_old(change, "unique_clone_address"), false))
		return "unique_clone_address is not supported";
	return change->resource->clone ? "it is cloned, and " NO_CLUSTERIP : NULL;
}

/* Recent releases of IPaddr2 keep an IPv6 address from becoming a source address by default; vip does not. */
static void address_adjust(struct stock_change *change)
{
	const char *address = stock_change_old(change, "ip");
	const char *label = stock_change_old(change, "lvs_ipv6_addrlabel");

	if (!address || !strchr(address, ':') ||
	    json_object_get(change->values, "lvs_ipv6_addrlabel"))
		return;
	if (cib_true(label, true))
		stock_change_set(change, "lvs_ipv6_addrlabel", "true");
	if (!label)
		stock_change_remark(
			change,
			"lvs_ipv6_addrlabel is set to true, as in recent releases of IPaddr2, which is not installed on this host; remove it if outgoing connections must use the address");
	else if (!cib_true(label, true))
		stock_change_remark(
			change,
			"outgoing connections may use the IPv6 address, as with the IPaddr2 on this host; if the nodes have a release in which lvs_ipv6_addrlabel defaults to true, set that parameter");
}

static const char *const balancer_kept[] = {NULL};

static const struct stock_parameter balancer_dropped[] = {
	{"configfile", NULL},
	{"ldirectord", "the agent runs its own daemon"},
	{NULL, NULL},
};

static const char *balancer_obstacle(const struct stock_change *change)
{
	const char *file = stock_change_old(change, "configfile");

	return file && *file != '/' ? "configfile is not an absolute path" : NULL;
}

static void balancer_adjust(struct stock_change *change)
{
	const char *file = stock_change_old(change, "configfile");

	stock_change_set(change, "config", file ? file : "/etc/ha.d/ldirectord.cf");
}

static const char *const database_kept[] = {"binary",
					    "config",
					    "datadir",
					    "user",
					    "log",
					    "pid",
					    "socket",
					    "node_list",
					    "test_table",
					    "additional_parameters",
					    "replication_user",
					    "replication_passwd",
					    "replication_port",
					    "replication_require_ssl",
					    "replication_master_ssl_ca",
					    "replication_master_ssl_cert",
					    "replication_master_ssl_key",
					    "max_slave_lag",
					    "evict_outdated_slaves",
					    "reader_attribute",
					    NULL};

static const struct stock_parameter database_dropped[] = {
	{"group", "the server runs with the groups of its user"},
	{"client_binary", "the agent connects without a client program"},
	{"test_user", SOCKET_LOGIN},
	{"test_passwd", SOCKET_LOGIN},
	{"enable_creation", "the agent never creates a database"},
	{NULL, NULL},
};

static const char database_preparation[] =
	"#    - Back up the databases, and check that every replica is replicating without errors.\n"
	"#    - On each database node, root must be able to log in over the socket without a password.\n"
	"#    - For replication, each option file needs log_bin, log_slave_updates, binlog_format=ROW and a\n"
	"#      unique server_id. MySQL also needs GTIDs and the semi-synchronous plugins: see docs/mysql.md.\n";

static const char *database_obstacle(const struct stock_change *change)
{
	const char *max = cib_meta(change->cib, change->resource, "promoted-max");
	const char *role = cib_meta(change->cib, change->resource, "target-role");

	if (!max)
		max = cib_meta(change->cib, change->resource, "master-max");
	if (change->resource->clone && !change->resource->promotable)
		return "it is a clone that is not promotable";
	if (role && (!strcasecmp(role, "Unpromoted") || !strcasecmp(role, "Slave")))
		return "its target-role forbids promotion, and a restart would reset that";
	if (max && strcmp(max, "1"))
		return "it has more than one primary";
	if (change->resource->promotable &&
	    !cib_true(cib_fencing_option(change->cib, "enabled"), true))
		return "fencing is disabled, and a replicated database requires it";
	return NULL;
}

/* Returns whether the resource is configured to run on the node. Rules are not evaluated. */
static bool database_allows(const struct stock_change *change, const char *node)
{
	bool allowed = cib_true(cib_option(change->cib, "symmetric-cluster"), true);

	XML_EACH(location, cib_section(change->cib, "constraints"), "rsc_location") {
		const long score = cib_score(xml_get(location, "score"));

		if (!xml_has(location, "node", node) ||
		    cib_is_promoted(xml_get(location, "role")) ||
		    !cib_is_within(change->resource->node, xml_get_or(location, "rsc", "")) ||
		    !strncmp(xml_get_or(location, "id", ""), "cli-ban-", strlen("cli-ban-")))
			continue;
		if (score <= -CIB_INFINITY)
			return false;
		allowed = allowed || score >= 0;
	}
	return allowed;
}

/* The stock agents replicate from the address in the node attribute ID_mysql_master_IP, if it is set. */
static const char *database_node(const struct stock_change *change, const char *name)
{
	const char *attribute = plan_text(change->plan, "%s_mysql_master_IP", change->resource->id);

	XML_EACH(node, cib_section(change->cib, "nodes"), "node") {
		const char *address =
			cib_value(change->cib, node, "instance_attributes", attribute);

		if (address && xml_has(node, "uname", name))
			return plan_text(change->plan, "%s=%s", name, address);
	}
	return name;
}

static void database_set_nodes(struct stock_change *change)
{
	struct plan *plan = change->plan;
	const char *names = stock_change_old(change, "node_list"), *list = "";

	if (!names) {
		names = "";
		XML_EACH(node, cib_section(change->cib, "nodes"), "node")
			if (database_allows(change, xml_get_or(node, "uname", "")))
				names = plan_join(plan, names, xml_get_or(node, "uname", ""));
		stock_change_remark(
			change,
			"node_list is derived from the cluster's nodes (%s); check that each has a database",
			names);
	}
	for (names += strspn(names, " \t\n"); *names; names += strspn(names, " \t\n")) {
		const char *name = plan_text(plan, "%.*s", (int)strcspn(names, " \t\n"), names);

		list = plan_join(plan, list, database_node(change, name));
		names += strcspn(names, " \t\n");
	}
	stock_change_set(change, "node_list", list);
}

static void database_adjust(struct stock_change *change)
{
	static const char *const pinned[] = {"config", "datadir", "user", "log", "pid", "socket"};
	const char *binary = stock_change_old(change, "binary");
	const char *user = stock_change_old(change, "replication_user");

	if (!binary || *binary != '/' || strcasestr(strrchr(binary, '/'), "safe")) {
		binary = strcmp(change->resource->type, "mysql") ? "/usr/sbin/mariadbd" :
								   "/usr/sbin/mysqld";
		stock_change_remark(
			change,
			"binary is set to %s, because the agent runs the server without mysqld_safe; options in the [mysqld_safe] section no longer apply",
			binary);
	}
	stock_change_set(change, "binary", binary);
	for (size_t i = 0; i < ARRAY_SIZE(pinned); i++) {
		const char *value = stock_change_old(change, pinned[i]);

		stock_change_set(change, pinned[i], value);
		if (!value)
			stock_change_remark(
				change,
				"cannot determine the default of %s, because the old agent is not installed on this host; set the parameter or run this command on a cluster node",
				pinned[i]);
	}
	if (!change->resource->promotable)
		return;
	stock_change_set(change, "replication_user", user ? user : "root");
	database_set_nodes(change);
}

static const struct stock_agent stock_agents[] = {
	{"IPaddr2", "vip", address_kept, address_dropped, address_obstacle, address_adjust, false,
	 NULL},
	{"ldirectord", "ipvs", balancer_kept, balancer_dropped, balancer_obstacle, balancer_adjust,
	 true, NULL},
	{"mysql", "mysql", database_kept, database_dropped, database_obstacle, database_adjust,
	 true, database_preparation},
	{"mariadb", "mysql", database_kept, database_dropped, database_obstacle, database_adjust,
	 true, database_preparation},
};

const struct stock_agent *stock_agent_of(const struct cib_resource *resource)
{
	if (strcmp(resource->class, "ocf") || strcmp(resource->provider, "heartbeat"))
		return NULL;
	for (size_t i = 0; i < ARRAY_SIZE(stock_agents); i++)
		if (!strcmp(resource->type, stock_agents[i].old_type))
			return &stock_agents[i];
	return NULL;
}
