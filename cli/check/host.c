// SPDX-License-Identifier: BSD-3-Clause
/*
 * Checks the facts about a node's host (host/host.h): secret files, programs, kernel settings, the clock,
 * the network manager and package updates.
 */

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/inet.h"
#include "base/line.h"
#include "base/num.h"
#include "base/text.h"
#include "cli/check/rules.h"
#include "cli/cluster/floatip.h"
#include "cli/host/facts.h"
#include "cli/host/host.h"

static const char *host_node_name(const struct check_input *input)
{
	return host_name_in_facts(&input->host_facts);
}

/* Returns the fact PREFIX followed by name, or NULL. */
static const char *host_fact(const struct check_input *input, const char *prefix, const char *name)
{
	return host_get_fact(&input->host_facts, prefix, name);
}

/* Returns whether the fact is known and has that value, which is not empty. */
static bool host_fact_equals(const struct check_input *input, const char *fact, const char *value)
{
	return !strcmp(record_get(&input->host_facts, fact) ?: "", value);
}

/* Returns the first resource of that agent ("ocf:quorate:ipvs"), or NULL. */
static const struct cib_primitive *find_by_agent(const struct check_input *input, const char *agent)
{
	CIB_EACH_PRIMITIVE(primitive, &input->cib)
		if (resource_has_agent(primitive, agent))
			return primitive;
	return NULL;
}

#define CLOCK_SKEW_MAX_S 2 /* the tolerated difference between clocks */

static void rule_secret_missing_or_exposed(const struct check_input *input,
					   struct findings *findings)
{
	for (size_t i = 0; i < input->host_facts.count; i++) {
		const struct record_kv_pair *fact = &input->host_facts.entries[i];
		const char *owner = strchr(fact->value, ' ');
		const char *path = owner ? strchr(owner + 1, ' ') : NULL;
		const long mode = strtol(fact->value, NULL, 8);

		if (!starts_with(fact->key, "file.") || !path++)
			continue;
		if (starts_with(fact->value, "missing ")) {
			findings_add(
				findings,
				"%s: %s does not exist, so the resource that uses it cannot start",
				host_node_name(input), path);
			findings_add_fix(
				findings,
				"test -e %s || install -D -m 600 /dev/null %s && editor %s", path,
				path, path);
		} else if (mode & 077 || strtol(owner, NULL, 10)) {
			findings_add(
				findings,
				"%s: %s has mode %.4lo and owner %ld: a secret file must be owned by root and inaccessible to other users",
				host_node_name(input), path, mode, strtol(owner, NULL, 10));
			findings_add_fix(findings, "chown root: %s && chmod 600 %s", path, path);
		}
	}
}

static void rule_ipvs_module_missing(const struct check_input *input, struct findings *findings)
{
	const struct cib_primitive *balancer = find_by_agent(input, "ocf:quorate:ipvs");

	if (!balancer || !host_fact_equals(input, "module.ip_vs", "missing"))
		return;
	findings_add(
		findings,
		"%s: the ip_vs module is not available for the running kernel, so %s cannot start",
		host_node_name(input), balancer->id);
	findings_add_fix(findings, "modprobe ip_vs || reboot   # reboot if the kernel was updated");
}

static void rule_backup_tool_missing(const struct check_input *input, struct findings *findings)
{
	AUTO_BUF struct buf missing = BUF_INIT;

	for (size_t i = 0; i < input->host_facts.count; i++) {
		const struct record_kv_pair *fact = &input->host_facts.entries[i];
		const char *path = skip_prefix(fact->key, "program.");

		if (path && !strcmp(fact->value, "missing"))
			buf_addf(&missing, "%s%s", missing.length ? " and " : "", path);
	}
	CIB_EACH_PRIMITIVE(database, &input->cib) {
		const char *resync = cib_parameter(&input->cib, database, "resync");

		if (!missing.length || !resource_has_agent(database, "ocf:quorate:mysql") ||
		    !resync || strcasecmp(resync, "backup"))
			continue;
		findings_add(findings,
			     "%s: %s uses resync=backup, but cannot make a full copy without %s",
			     host_node_name(input), database->id, missing.data);
		findings_add_fix(
			findings,
			"apt-get install mariadb-backup   # or dnf install; on MySQL, set resync=clone instead");
	}
}

static void rule_mysql_resync_impossible(const struct resource_rule_context *check)
{
	const char *id = check->resource->id;
	const char *obstacle = host_fact(check->input, "copy-obstacle.", id);

	if (!obstacle)
		return;
	findings_add(check->findings, "%s: %s cannot install a full copy: %s",
		     host_node_name(check->input), id, obstacle);
	findings_add_fix(
		check->findings,
		"crm_resource --resource %s --delete-parameter resync   # or change the layout",
		id);
}

static void rule_ipvs_config_unbalanced(const struct resource_rule_context *check)
{
	const char *id = check->resource->id;
	const char *reason = host_fact(check->input, "imbalance.", id);

	if (!reason)
		return;
	findings_add(check->findings, "%s: %s may lack services or real servers on this node: %s",
		     host_node_name(check->input), id, reason);
	findings_add_fix(
		check->findings,
		"quorate-ipvs reload %s   # after repairing the file, if the resource is started here",
		id);
}

static void rule_rsync_link_untrusted(const struct resource_rule_context *check)
{
	const char *id = check->resource->id;
	const char *reason = host_fact(check->input, "refused-link.", id);
	const char *directory = cib_parameter(check->cib, check->resource, "directory");

	if (!reason || !directory)
		return;
	findings_add(check->findings, "%s: %s cannot replicate: %s", host_node_name(check->input),
		     id, reason);
	findings_add_fix(check->findings, "namei -l %s   # check where each link leads", directory);
}

/* The finding names the node on which to run the fix. */
static void suggest_database_setting_fix(const struct resource_rule_context *check, const char *fix)
{
	const char *config = cib_parameter(check->cib, check->resource, "config");
	const char *socket = cib_parameter(check->cib, check->resource, "socket");
	const char *statement = fix ? strchr(fix, ' ') : NULL;
	const char *client = fix && starts_with(fix, "mysql ") ? "mysql" : "mariadb";

	if (statement && socket)
		findings_add_fix(check->findings, "%s --socket=%s -e %s", client, socket,
				 statement + 1);
	else if (statement)
		findings_add_fix(check->findings, "%s -e %s", client, statement + 1);
	if (statement && starts_with(statement, " SET GLOBAL "))
		findings_add_fix(check->findings, "editor %s   # make it permanent",
				 config ? config : "OPTION_FILE");
}

static void report_database_settings(const struct resource_rule_context *check,
				     const char *text_prefix, const char *fix_prefix)
{
	for (size_t i = 0;; i++) {
		char name[300], number[24];
		const char *problem;

		(void)STR_CONCAT(name, num_format(i, number), ".", check->resource->id);
		problem = host_fact(check->input, text_prefix, name);
		if (!problem)
			return;
		findings_add(check->findings, "%s on %s", check->resource->id, problem);
		suggest_database_setting_fix(check, host_fact(check->input, fix_prefix, name));
	}
}

static void rule_mysql_setting_unsafe(const struct resource_rule_context *check)
{
	report_database_settings(check, "database-setting.", "database-fix.");
}

void rule_mysql_setting_handled(const struct resource_rule_context *check)
{
	report_database_settings(check, "database-advice.", "database-advice-fix.");
}

static void suggest_sysctl(struct findings *findings, const char *name, const char *value)
{
	findings_add_fix(findings, "echo %s=%s >>/etc/sysctl.d/90-quorate.conf && sysctl -w %s=%s",
			 name, value, name, value);
}

/* Only NAT (masq) needs IP forwarding. */
static void rule_ip_forwarding_off(const struct resource_rule_context *check)
{
	const struct cib_primitive *balancer = check->resource;
	const char *servers = cib_parameter(check->cib, balancer, "realservers");
	const char *vip = cib_parameter(check->cib, balancer, "vip");
	const bool ipv6 = vip && strchr(vip, ':');
	const char *setting = ipv6 ? "net.ipv6.conf.all.forwarding" : "net.ipv4.ip_forward";

	if (!resource_has_agent(balancer, "ocf:quorate:ipvs") || !servers ||
	    !strstr(servers, "masq") ||
	    (!ipv6 && cib_parse_bool(cib_parameter(check->cib, balancer, "ip_forward"), false)) ||
	    strcmp(host_fact(check->input, "setting.", setting) ?: "", "0") != 0)
		return;
	findings_add(check->findings,
		     "%s: %s is 0: %s cannot forward packets to its NAT real servers",
		     host_node_name(check->input), setting, balancer->id);
	suggest_sysctl(check->findings, setting, "1");
}

static void rule_ipv6_off(const struct resource_rule_context *check)
{
	const struct cib_primitive *address = check->resource;
	const char *ip = cib_parameter(check->cib, address, "ip");

	if (!ip || !strchr(ip, ':') || strcmp(address->class, "ocf") ||
	    !host_fact_equals(check->input, "setting.net.ipv6.conf.all.disable_ipv6", "1"))
		return;
	findings_add(check->findings, "%s: IPv6 is disabled, but %s has an IPv6 address",
		     host_node_name(check->input), address->id);
	suggest_sysctl(check->findings, "net.ipv6.conf.all.disable_ipv6", "0");
}

static void rule_clock_unsynchronised(const struct check_input *input, struct findings *findings)
{
	if (!host_fact_equals(input, "synchronised", "no"))
		return;
	findings_add(
		findings,
		"%s: the clock is not synchronized: log timestamps cannot be compared between nodes, and failures may expire at the wrong time",
		host_node_name(input));
	findings_add_fix(findings,
			 "timedatectl set-ntp true   # with chrony or systemd-timesyncd installed");
}

/* Returns the latest timestamp in the node's operation history, which comes from that node's clock. */
static long long latest_operation_time_s(const xmlNode *node)
{
	long long latest = 0;

	XML_EACH_IN_TREE(op, node) {
		const long long at = strtoll(xml_attr_or_empty(op, "last-rc-change"), NULL, 10);

		if (xml_has_tag(op, "lrm_rsc_op") && at > latest)
			latest = at;
	}
	return latest;
}

static void rule_future_timestamps(const struct check_input *input, struct findings *findings)
{
	XML_EACH(node, input->cib.status, "node_state") {
		const long long ahead = latest_operation_time_s(node) - input->cib_read_at_s;

		if (!input->cib_read_at_s || ahead <= CLOCK_SKEW_MAX_S)
			continue;
		findings_add(
			findings,
			"the clock on %s is at least %lld s ahead: its operation history contains future timestamps",
			xml_attr_or(node, "uname", "a node"), ahead);
		findings_add_fix(findings, "chronyc makestep   # on every node");
	}
}

static void rule_clock_offset(const struct check_input *input, struct findings *findings)
{
	const long long ahead = strtoll(record_get(&input->host_facts, "ahead") ?: "0", NULL, 10);

	if (llabs(ahead) <= CLOCK_SKEW_MAX_S * 1000LL)
		return;
	findings_add(findings, "the clock on %s is %.1f s %s this node's", host_node_name(input),
		     (double)llabs(ahead) / 1000, ahead > 0 ? "ahead of" : "behind");
	findings_add_fix(findings, "chronyc makestep   # on every node");
}

/*
 * Rules for a network manager that would undo what the agents configure.
 *
 * NetworkManager needs no rule: it preserves addresses that other programs add, and no setting changes the cases in
 * which it does not.
 */

/* Returns whether one of the addresses is in one of the networks. Both are lists as inet_list_parse() reads them. */
static bool networks_contain_address(const char *networks, const char *addresses)
{
	AUTO_INET_LIST struct inet_list outer = INET_LIST_INIT, inner = INET_LIST_INIT;
	const char *invalid;
	size_t length;

	if (!networks || !addresses || inet_list_parse(networks, &outer, &invalid, &length) ||
	    inet_list_parse(addresses, &inner, &invalid, &length))
		return false;
	for (size_t i = 0; i < outer.count; i++)
		for (size_t j = 0; j < inner.count; j++)
			if (inet_in_net(&inner.items[j], &outer.items[i], outer.items[i].prefix))
				return true;
	return false;
}

/* Returns whether the resource would put an address on the interface, if it ran on this node. */
static bool resource_uses_interface(const struct check_input *input,
				    const struct cib_primitive *resource, const char *interface)
{
	const struct cib *cib = &input->cib;
	const bool floating = resource_has_agent(resource, "ocf:quorate:floatip");
	const char *nic = floating ? floatip_host_interface(cib, resource) :
				     cib_parameter(cib, resource, "nic");

	if (!floating && !resource_has_agent(resource, "ocf:quorate:vip") &&
	    !resource_has_agent(resource, "ocf:heartbeat:IPaddr2"))
		return false;
	if (!strcmp(interface, "lo") &&
	    cib_parse_bool(cib_parameter(cib, resource, "lvs_support"), false))
		return true;
	if (nic && *nic)
		return strcspn(nic, ":") == strlen(interface) && starts_with(nic, interface);
	return !floating && networks_contain_address(host_fact(input, "networks.", interface),
						     cib_parameter(cib, resource, "ip"));
}

static void rule_networkd_removes_addresses(const struct check_input *input,
					    struct findings *findings)
{
	for (size_t i = 0; i < input->host_facts.count; i++) {
		const struct record_kv_pair *fact = &input->host_facts.entries[i];
		const char *interface = skip_prefix(fact->key, "networkd-drops.");
		AUTO_BUF struct buf resources = BUF_INIT;

		for (size_t j = 0; interface && j < input->cib.primitive_count; j++)
			if (resource_uses_interface(input, &input->cib.primitives[j], interface))
				buf_addf(&resources, "%s%s", resources.length ? ", " : "",
					 input->cib.primitives[j].id);
		if (!resources.length)
			continue;
		findings_add(
			findings,
			"%s: restarting systemd-networkd, as a systemd update does, removes the virtual IPs of %s from %s: %s does not set KeepConfiguration=static",
			host_node_name(input), resources.data, interface, fact->value);
		findings_add_fix(findings, "mkdir -p /etc/systemd/network/%s.d", fact->value);
		findings_add_fix(
			findings,
			"printf '[Network]\\nKeepConfiguration=static\\n' >/etc/systemd/network/%s.d/quorate.conf",
			fact->value);
		findings_add_fix(findings, "networkctl reload");
	}
}

/*
 * systemd 257 also keeps routing policy rules with KeepConfiguration=static, but only
 * ManageForeignRoutingPolicyRules=no is documented to keep them.
 */
static void rule_networkd_removes_rules(const struct check_input *input, struct findings *findings)
{
	if (!host_fact_equals(input, "networkd-rules", "drops"))
		return;
	CIB_EACH_PRIMITIVE(address, &input->cib) {
		const char *rules = cib_parameter(&input->cib, address, "rules");

		if (!resource_has_agent(address, "ocf:quorate:vip") || !rules || !*rules)
			continue;
		findings_add(
			findings,
			"%s: restarting systemd-networkd, as a systemd update does, can remove the routing policy rules of %s: networkd.conf does not set ManageForeignRoutingPolicyRules=no",
			host_node_name(input), address->id);
		findings_add_fix(findings, "mkdir -p /etc/systemd/networkd.conf.d");
		findings_add_fix(
			findings,
			"printf '[Network]\\nManageForeignRoutingPolicyRules=no\\n' >/etc/systemd/networkd.conf.d/quorate.conf");
		return;
	}
}

/*
 * Rules for package updates: steps that an update has left undone, and settings that make the next update or reboot
 * unsafe.
 */

bool report_old_binary_daemons(const struct check_input *input, const char *prefix,
			       const char *other_prefix, struct findings *findings)
{
	AUTO_BUF struct buf list = BUF_INIT;

	for (size_t i = 0; i < input->host_facts.count; i++) {
		const struct record_kv_pair *fact = &input->host_facts.entries[i];
		const char *pid = skip_prefix(fact->key, "old.");

		if (pid && (starts_with(fact->value, prefix) ||
			    (other_prefix && starts_with(fact->value, other_prefix))))
			buf_addf(&list, "%s%s (%s)", list.length ? ", " : "", fact->value, pid);
	}
	if (list.length)
		findings_add(findings,
			     "%s: still running an executable that an update has replaced: %s",
			     host_node_name(input), list.data);
	return list.length > 0;
}

void suggest_standby_and_return(const struct check_input *input, struct findings *findings)
{
	findings_add_fix(findings,
			 findings->use_crmsh ?
				 "crm --wait node standby %s && crm node online %s" :
				 "pcs node standby %s --wait && pcs node unstandby %s",
			 host_node_name(input), host_node_name(input));
}

/* Advises the least disruptive step that replaces each kind of daemon. */
static void rule_daemon_binary_replaced(const struct check_input *input, struct findings *findings)
{
	const char *node = host_node_name(input);

	if (report_old_binary_daemons(input, "corosync", "pacemaker", findings))
		findings_add_fix(findings,
				 findings->use_crmsh ?
					 "crm cluster stop && crm cluster start   # on %s" :
					 "pcs cluster stop && pcs cluster start   # on %s",
				 node);
	if (find_by_agent(input, "ocf:quorate:mysql") &&
	    report_old_binary_daemons(input, "mariadbd", "mysqld", findings))
		suggest_standby_and_return(input, findings);
	if (report_old_binary_daemons(input, "quorate-ipvs", "ipvs-prober", findings))
		findings_add_fix(findings, "quorate-ipvs renew");
	if (report_old_binary_daemons(input, "quorate-mysql", NULL, findings))
		findings_add_fix(findings, "quorate-mysql renew");
	if (report_old_binary_daemons(input, "quorate-rsync", NULL, findings))
		findings_add_fix(findings, "quorate-rsync renew");
}

/* Returns a number that orders release series: 10011 for "10.11.6", and 0 for text that is not a version. */
static unsigned long major_minor_version(const char *version)
{
	char *rest;
	const unsigned long major = strtoul(version, &rest, 10);

	return *rest == '.' ? major * 1000 + strtoul(rest + 1, NULL, 10) : 0;
}

/* Like mariadb-upgrade itself, this ignores updates within a release series. */
static void rule_mariadb_upgrade_pending(const struct resource_rule_context *check)
{
	const struct cib_primitive *database = check->resource;
	const char *data = host_fact(check->input, "data-version.", database->id);
	const char *server = host_fact(check->input, "server-version.", database->id);
	const char *socket = cib_parameter(check->cib, database, "socket");

	if (!data || !server || !major_minor_version(data) ||
	    major_minor_version(data) >= major_minor_version(server))
		return;
	findings_add(
		check->findings,
		"%s: MariaDB %s is installed, but the data directory of %s was last upgraded for %s: run mariadb-upgrade when the new server is running",
		host_node_name(check->input), server, database->id, data);
	if (socket)
		findings_add_fix(check->findings, "mariadb-upgrade --skip-write-binlog --socket=%s",
				 socket);
	else
		findings_add_fix(check->findings, "mariadb-upgrade --skip-write-binlog");
}

static void rule_needrestart_restarts_cluster(const struct check_input *input,
					      struct findings *findings)
{
	const char *units = record_get(&input->host_facts, "needrestart");

	if (!units)
		return;
	findings_add(
		findings,
		"%s: needrestart may restart %s after a library update, which stops every resource on the node",
		host_node_name(input), units);
	findings_add_fix(
		findings,
		"echo '$nrconf{override_rc}{qr(^(pacemaker|corosync|sbd))} = 0;' >/etc/needrestart/conf.d/zz-cluster.conf");
}

static void rule_late_nodes_fenced(const struct check_input *input, struct findings *findings)
{
	if (!host_fact_equals(input, "await-nodes", "missing"))
		return;
	findings_add(
		findings,
		"%s: dc-deadtime is 2s, but await-nodes does not run before Pacemaker: after a power failure, a node that boots a few seconds late is fenced",
		host_node_name(input));
	findings_add_fix(findings, "crm_attribute --name dc-deadtime --delete");
}

static void report_certificate(const struct check_input *input, const char *state,
			       struct findings *findings)
{
	const char *problem = host_fact(input, "certificate.", state);

	if (!problem)
		return;
	findings_add(findings, "%s: %s", host_node_name(input), problem);
	findings_add_fix(
		findings,
		"/usr/libexec/quorate/site-certificate renew   # with ACME; first on the source of the resource certificates");
	findings_add_fix(
		findings,
		"/usr/libexec/quorate/site-certificate install CHAIN-FILE KEY-FILE   # with your own certificate");
}

static void rule_certificate_expired(const struct check_input *input, struct findings *findings)
{
	report_certificate(input, "expired", findings);
}

void rule_certificate_expiring(const struct check_input *input, struct findings *findings)
{
	report_certificate(input, "expiring", findings);
}

const struct check_rule host_rules[] = {
	{"secret-not-private", .check_cluster = rule_secret_missing_or_exposed},
	{"certificate-expired", .check_cluster = rule_certificate_expired},
	{"module-missing", .check_cluster = rule_ipvs_module_missing},
	{"program-missing", .check_cluster = rule_backup_tool_missing},
	{"copy-impossible", .check_resource = rule_mysql_resync_impossible},
	{"ipvs-config-unbalanced", .check_resource = rule_ipvs_config_unbalanced},
	{"rsync-link-untrusted", .check_resource = rule_rsync_link_untrusted},
	{"database-setting-unsafe", .check_resource = rule_mysql_setting_unsafe},
	{"forwarding-off", .check_resource = rule_ip_forwarding_off},
	{"ipv6-off", .check_resource = rule_ipv6_off},
	{"clock-unsynchronised", .check_cluster = rule_clock_unsynchronised},
	{"clocks-differ", .check_cluster = rule_future_timestamps},
	{"clocks-differ", .check_cluster = rule_clock_offset},
	{"networkd-removes-addresses", .check_cluster = rule_networkd_removes_addresses},
	{"networkd-removes-rules", .check_cluster = rule_networkd_removes_rules},
	{"late-nodes-fenced", .check_cluster = rule_late_nodes_fenced},
	{"daemon-replaced", .check_cluster = rule_daemon_binary_replaced},
	{"mariadb-upgrade-pending", .check_resource = rule_mariadb_upgrade_pending},
	{"needrestart-restarts-cluster", .check_cluster = rule_needrestart_restarts_cluster},
	{.name = NULL},
};
