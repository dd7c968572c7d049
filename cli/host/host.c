// SPDX-License-Identifier: BSD-3-Clause

#include "cli/cluster/backup.h"
#include "cli/host/host.h"

#include <errno.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/timex.h>
#include <sys/utsname.h>

#include "balancer/lb_config.h"
#include "balancer/reader.h"
#include "balancer/source.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/inet.h"
#include "base/line.h"
#include "base/num.h"
#include "base/text.h"
#include "base/untrusted_dir.h"
#include "cib/cib.h"
#include "cli/host/certificate.h"
#include "cli/host/facts.h"
#include "cli/host/nginx.h"
#include "cli/host/ports.h"
#include "cli/host/unit_file.h"
#include "command/command.h"
#include "command/json_members.h"
#include "daemon/ready.h"
#include "host/proc.h"
#include "host/scope.h"
#include "host/spawn.h"
#include "net/addr.h"
#include "net/netlink.h"

#define NETWORKD_FILE_SIZE_MAX (1U << 20)
#define NETWORKD_NETWORK_FILE_KEY "\nNETWORK_FILE="

#define MYSQL_UPGRADE_INFO_SIZE_MAX 256

#define KERNEL_MODULE_LIST_SIZE_MAX (16U << 20) /* bytes */
#define HOST_QUERY_TIMEOUT_MS 30000		/* for all programs that are queried */

/* needrestart's configuration is a Perl program, so only Perl can evaluate it. Prints the units that would be restarted. */
static const char needrestart_perl_script[] =
	"our %nrconf = (verbosity => 0, blacklist_rc => [], override_rc => {});"
	"do '/etc/needrestart/needrestart.conf'; exit 1 if $@;"
	"exit if ($nrconf{restart} // '') eq 'l';"
	"for my $unit ('pacemaker.service', 'corosync.service') {"
	"  next if grep { $unit =~ /$_/ } @{$nrconf{blacklist_rc}};"
	"  my ($rule) = grep { $unit =~ /$_/ } sort keys %{$nrconf{override_rc}};"
	"  push @units, $unit if defined $rule ? $nrconf{override_rc}{$rule} : !$nrconf{defno};"
	"}"
	"print 'units: ', join(' and ', @units) if @units;";

static bool program_succeeds(const char *const argv[], const struct deadline *deadline,
			     struct buf *output)
{
	int status = 0;

	return !spawn_run(argv, deadline, output, &status) && !status;
}

/* Reads a setting from a file below /etc/systemd and its drop-ins, as the daemon would at its next start. */
static bool networkd_read_setting(const char *file, const char *key,
				  const struct deadline *deadline, char value[UNIT_FILE_VALUE_MAX])
{
	const char *const argv[] = {"/usr/bin/systemd-analyze", "cat-config", file, NULL};
	AUTO_BUF struct buf text = BUF_INIT;

	if (!program_succeeds(argv, deadline, &text))
		return false;
	unit_file_value(text.data, "Network", key, value);
	return true;
}

void host_list_link_addresses(const struct addr_list *addresses, int ifindex, struct buf *list)
{
	char text[INET_TEXT_MAX];

	for (size_t i = 0; i < addresses->count; i++)
		if (addresses->items[i].ifindex == ifindex)
			buf_addf(list, "%s%s", list->length ? " " : "",
				 inet_text(&addresses->items[i].inet, text));
}

static void networkd_read_link_facts(const struct if_nameindex *link,
				     const struct addr_list *addresses,
				     const struct deadline *deadline, struct record *facts)
{
	AUTO_BUF struct buf state = BUF_INIT, networks = BUF_INIT;
	char path[320], keep[UNIT_FILE_VALUE_MAX], *file;

	(void)snprintf(path, sizeof(path), "/run/systemd/netif/links/%u", link->if_index);
	if (file_read(path, NETWORKD_FILE_SIZE_MAX, &state) ||
	    strstr(state.data, "\nADMIN_STATE=unmanaged\n") ||
	    !(file = strstr(state.data, NETWORKD_NETWORK_FILE_KEY)))
		return;
	*strchrnul(file + 1, '\n') = '\0';
	file = strrchr(file, '/');
	if (!file++)
		return;
	(void)snprintf(path, sizeof(path), "systemd/network/%s", file);
	if (!networkd_read_setting(path, "KeepConfiguration", deadline, keep) ||
	    !strcmp(keep, "static") || unit_file_bool_equals(keep, true))
		return;
	host_list_link_addresses(addresses, (int)link->if_index, &networks);
	host_set_fact(facts, "networkd-drops.", link->if_name, file);
	host_set_fact(facts, "networks.", link->if_name, networks.data);
}

static void networkd_read_facts(const struct deadline *deadline, struct record *facts)
{
	const char *const argv[] = {"/bin/systemctl", "is-active", "systemd-networkd", NULL};
	char value[UNIT_FILE_VALUE_MAX];
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	AUTO_ADDR_LIST struct addr_list addresses = ADDR_LIST_INIT;
	struct if_nameindex *links;

	if (!program_succeeds(argv, deadline, NULL) ||
	    netlink_open(&netlink, NETLINK_ROUTE, deadline, NULL) ||
	    addr_list(&netlink, AF_UNSPEC, NULL, &addresses))
		return;
	links = if_nameindex();
	for (const struct if_nameindex *link = links; link && link->if_index; link++)
		networkd_read_link_facts(link, &addresses, deadline, facts);
	if (links)
		if_freenameindex(links);
	if (networkd_read_setting("systemd/networkd.conf", "ManageForeignRoutingPolicyRules",
				  deadline, value) &&
	    !unit_file_bool_equals(value, false))
		host_set_fact(facts, "networkd-rules", "", "drops");
}

static void read_needrestart_units(const struct deadline *deadline, struct record *facts)
{
	const char *const argv[] = {"/usr/bin/perl", "-e", needrestart_perl_script, NULL};
	AUTO_BUF struct buf output = BUF_INIT;
	const char *units;

	if (access("/usr/sbin/needrestart", X_OK) || !program_succeeds(argv, deadline, &output))
		return;
	units = text_after(output.data, "units: ");
	if (units)
		host_set_fact(facts, "needrestart", "", units);
}

static void record_missing_await_nodes(const struct cib *cib, const struct deadline *deadline,
				       struct record *facts)
{
	const char *const argv[] = {LIBEXECDIR "/await-nodes", "--is-enabled", NULL};

	if (xml_attr_equals(cib_option_nvpair(cib, "dc-deadtime"), "value", "2s") &&
	    !program_succeeds(argv, deadline, NULL))
		host_set_fact(facts, "await-nodes", "", "missing");
}

/* Returns the version number at the start of the text, which is truncated in place. */
static const char *truncate_after_version(char *text)
{
	if (*text)
		text[strspn(text, "0123456789.")] = '\0';
	return text;
}

/* mariadb-install-db and mariadb-upgrade record their version in the data directory. MariaDB 11.0 renamed the file. */
static bool database_read_upgrade_info(const char *datadir, struct buf *info)
{
	const size_t limit = MYSQL_UPGRADE_INFO_SIZE_MAX;
	AUTO_CLOSE int directory = -1;

	return !untrusted_dir_open(datadir, &directory) &&
	       (!untrusted_dir_read_file(directory, "mariadb_upgrade_info", limit, info) ||
		!untrusted_dir_read_file(directory, "mysql_upgrade_info", limit, info));
}

/* MySQL upgrades its data directory at startup, so only MariaDB is recorded. */
static void database_read_versions(const struct cib *cib, const struct cib_primitive *database,
				   const struct deadline *deadline, struct record *facts)
{
	const char *binary = cib_parameter(cib, database, "binary");
	char key[300];
	const char *datadir;
	const char *const argv[] = {binary ? binary : "/usr/sbin/mariadbd", "--version", NULL};
	AUTO_BUF struct buf info = BUF_INIT, output = BUF_INIT;
	char *version;
	int status = 0;

	(void)STR_CONCAT(key, "datadir.", database->id);
	datadir = cib_parameter(cib, database, "datadir") ?: record_get(facts, key);
	if (!database_read_upgrade_info(datadir ? datadir : DEFAULT_MYSQL_DATADIR, &info) ||
	    *argv[0] != '/' || spawn_run(argv, deadline, &output, &status))
		return;
	version = strstr(output.data, "Ver ");
	if (!version || !strstr(version, "MariaDB"))
		return;
	host_set_fact(facts, "data-version.", database->id, truncate_after_version(info.data));
	host_set_fact(facts, "server-version.", database->id,
		      truncate_after_version(version + strlen("Ver ")));
}

/*
 * The parameters that locate and repair the server's files, and those that are needed to log in to the servers.
 * The first list includes all that need a restart: only if they match does the running instance's choice of paths apply.
 */
static const char *const mysql_instance_parameters[] = {"binary",
							"config",
							"datadir",
							"user",
							"log",
							"pid",
							"socket",
							"additional_parameters",
							"resync",
							"rejoin",
							"reader_attribute",
							"replication_port",
							"replication_require_ssl",
							"replication_master_ssl_ca",
							"replication_master_ssl_cert",
							"replication_master_ssl_key",
							"replication_master_ssl_verify_server_cert",
							NULL};
static const char *const mysql_login_parameters[] = {
	"sql_user",	      "sql_option_file",	 "node_list", "replication_user",
	"replication_passwd", "replication_passwd_file", NULL};

/* Sets these parameters in the environment, or without a database removes them. */
static void export_mysql_parameters(const struct cib *cib, const struct cib_primitive *database,
				    const char *const *names)
{
	for (; *names; names++) {
		const char *value = database ? cib_parameter(cib, database, *names) : NULL;
		char variable[96];

		(void)STR_CONCAT(variable, "OCF_RESKEY_", *names);
		(void)(value ? setenv(variable, value, 1) : unsetenv(variable));
	}
}

static void record_mysql_setting_lines(char *rest, const char *id, struct record *facts)
{
	char name[300] = "", number[24];
	const char *fix_prefix = NULL;
	size_t problems = 0, remarks = 0;

	for (const char *line; (line = strsep(&rest, "\n"));) {
		const char *problem = skip_prefix(line, "problem "),
			   *advice = skip_prefix(line, "advice "), *fix = skip_prefix(line, "fix ");

		if (starts_with(line, "datadir ")) {
			host_set_fact(facts, "datadir.", id, skip_prefix(line, "datadir "));
		} else if (problem) {
			(void)STR_CONCAT(name, num_format(problems++, number), ".", id);
			host_set_fact(facts, "database-setting.", name, problem);
			fix_prefix = "database-fix.";
		} else if (advice) {
			(void)STR_CONCAT(name, num_format(remarks++, number), ".", id);
			host_set_fact(facts, "database-advice.", name, advice);
			fix_prefix = "database-advice-fix.";
		} else if (fix && fix_prefix) {
			host_set_fact(facts, fix_prefix, name, fix);
		}
	}
}

/* Runs a subcommand of quorate-mysql for the node's instance of the resource. Returns 0 or -errno. */
static int run_mysql_subcommand(const char *subcommand, const struct cib *cib,
				const struct cib_primitive *database, const char *node,
				const struct deadline *deadline, struct buf *output)
{
	const char *const call[][2] = {{"OCF_RESOURCE_INSTANCE", database->id},
				       {"OCF_RESKEY_CRM_meta_on_node", node},
				       {"OCF_RESKEY_CRM_meta_promotable",
					database->promotable ? "true" : "false"}};
	char program[DAEMON_PROGRAM_PATH_MAX];
	const char *const argv[] = {program, subcommand, NULL};
	int status = 0, r = daemon_find_program("quorate-mysql", program, NULL);

	if (r)
		return r;
	export_mysql_parameters(cib, database, mysql_instance_parameters);
	for (size_t i = 0; i < ARRAY_SIZE(call); i++)
		(void)setenv(call[i][0], call[i][1], 1);
	r = spawn_run(argv, deadline, output, &status);
	for (size_t i = 0; i < ARRAY_SIZE(call); i++)
		(void)unsetenv(call[i][0]);
	export_mysql_parameters(cib, NULL, mysql_instance_parameters);
	return r;
}

/* Asks the agent's own code which settings of the resource's servers weaken a guarantee. */
static void record_mysql_settings(const struct cib *cib, const struct cib_primitive *database,
				  const char *node, const struct deadline *deadline,
				  struct record *facts)
{
	AUTO_BUF struct buf output = BUF_INIT;

	export_mysql_parameters(cib, database, mysql_login_parameters);
	(void)run_mysql_subcommand("settings", cib, database, node, deadline, &output);
	export_mysql_parameters(cib, NULL, mysql_login_parameters);
	if (output.length)
		record_mysql_setting_lines(output.data, database->id, facts);
}

/* Asks the agent's own code whether it could install a full copy on this host. */
static void record_mysql_resync_obstacle(const struct cib *cib,
					 const struct cib_primitive *database, const char *node,
					 const struct deadline *deadline, struct record *facts)
{
	const char *resync = cib_parameter(cib, database, "resync");
	AUTO_BUF struct buf output = BUF_INIT;
	int r;

	if (!resync || !strcasecmp(resync, "none"))
		return;
	r = run_mysql_subcommand("layout", cib, database, node, deadline, &output);
	for (char *rest = r ? NULL : output.data, *line; (line = strsep(&rest, "\n"));) {
		const char *obstacle = skip_prefix(line, "obstacle ");

		if (obstacle)
			host_set_fact(facts, "copy-obstacle.", database->id, obstacle);
	}
}

/* Asks the agent's own code whether it refuses a symbolic link in one of the resource's paths. */
static void record_rsync_refused_link(const struct cib *cib, const struct cib_primitive *resource,
				      const struct deadline *deadline, struct record *facts)
{
	static const struct {
		const char *parameter, *suffix;
	} paths[] = {{"directory", ""}, {"directory", ".snapshots"}, {"conflict_dir", ""}};
	char program[DAEMON_PROGRAM_PATH_MAX];

	if (daemon_find_program("quorate-rsync", program, NULL))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(paths); i++) {
		const char *value = cib_parameter(cib, resource, paths[i].parameter);
		AUTO_BUF struct buf path = BUF_INIT, output = BUF_INIT;
		char *text;
		int status;

		if (!value || *value != '/')
			continue;
		buf_addf(&path, "%s%s", value, paths[i].suffix);
		if (spawn_run((const char *const[]){program, "check-path", path.data, NULL},
			      deadline, &output, &status))
			continue;
		/* The command fails only for a refused link. */
		text = WIFEXITED(status) && WEXITSTATUS(status) == COMMAND_FAILED ?
			       (char *)text_after(output.data, "quorate-rsync: ") :
			       NULL;
		if (text) {
			host_set_fact(facts, "refused-link.", resource->id, strsep(&text, "\n"));
			return;
		}
	}
}

static void record_ipvs_imbalance(const struct cib *cib, const struct cib_primitive *balancer,
				  struct record *facts)
{
	const char *path = cib_parameter(cib, balancer, "config");
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	struct fault read_error = FAULT_INIT, imbalance = FAULT_INIT;

	if (!path || *path != '/')
		return;
	(void)lb_config_read_file(path, &lb_config, &read_error);
	if (lb_config_require_balance(&lb_config, &imbalance))
		host_set_fact(facts, "imbalance.", balancer->id, imbalance.reason);
}

const char *const secret_file_parameters[] = {
	"token_file",
	"serviceaccount",
	"password_file",
	"check_password_file",
	"sql_option_file",
	"replication_passwd_file",
	"secrets_file",
	"ssh_key_file",
	"tls_key_file",
	"proxy_password_file",
	NULL,
};

static void stat_secret_file(const char *path, size_t index, struct record *facts)
{
	char number[24], value[512];
	struct stat st;

	if (!stat(path, &st))
		(void)snprintf(value, sizeof(value), "%o %u %s", (unsigned)st.st_mode & 07777U,
			       (unsigned)st.st_uid, path);
	else if (errno == ENOENT || errno == ENOTDIR)
		(void)snprintf(value, sizeof(value), "missing 0 %s", path);
	else
		return;
	host_set_fact(facts, "file.", num_format(index, number), value);
}

static void stat_secret_files(const struct cib *cib, struct record *facts)
{
	AUTO_JSON json_t *paths = json_object();

	CIB_EACH_PRIMITIVE(primitive, cib)
		for (size_t j = 0; secret_file_parameters[j]; j++) {
			const char *path = cib_parameter(cib, primitive, secret_file_parameters[j]);

			if (path && *path == '/' && json_add_to_set(paths, path))
				stat_secret_file(path, json_object_size(paths) - 1, facts);
		}
}

/* Returns whether ip_vs is loaded, built in, or can be loaded on demand. */
static bool host_has_ipvs_module(void)
{
	static const char *const lists[] = {"modules.dep", "modules.builtin"};
	struct utsname host;
	char path[512];

	if (!access("/sys/module/ip_vs", F_OK))
		return true;
	(void)uname(&host);
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
		AUTO_BUF struct buf text = BUF_INIT;

		(void)snprintf(path, sizeof(path), "/lib/modules/%s/%s", host.release, lists[i]);
		if (!file_read(path, KERNEL_MODULE_LIST_SIZE_MAX, &text) &&
		    strstr(text.data, "/ip_vs.ko"))
			return true;
	}
	return false;
}

static void host_read_sysctl(const char *name, struct record *facts)
{
	AUTO_BUF struct buf value = BUF_INIT;
	char path[128];

	(void)snprintf(path, sizeof(path), "/proc/sys/%s", name);
	for (char *dot = path; (dot = strchr(dot, '.'));)
		*dot = '/';
	if (file_read(path, 64, &value))
		return;
	line_sanitize(value.data);
	host_set_fact(facts, "setting.", name, value.data);
}

/* Processes in containers do not belong to this node's cluster. */
static bool shares_our_pid_namespace(pid_t pid)
{
	struct stat own, other;
	char path[300];

	(void)snprintf(path, sizeof(path), "/proc/%d/ns/pid", (int)pid);
	return !stat("/proc/self/ns/pid", &own) && !stat(path, &other) &&
	       own.st_ino == other.st_ino;
}

/* The workers of nginx and php-fpm run the executable of their master. */
static bool is_watched_daemon(pid_t pid, const char *name)
{
	static const char *const prefixes[] = {"quorate-",  "ipvs-prober", "corosync",
					       "pacemaker", "mariadbd",	   "mysqld"};
	AUTO_BUF struct buf title = BUF_INIT;

	for (size_t i = 0; i < ARRAY_SIZE(prefixes); i++)
		if (starts_with(name, prefixes[i]))
			return true;
	return (starts_with(name, "nginx") || starts_with(name, "php-fpm")) &&
	       !proc_read(pid, "cmdline", &title) && strstr(title.data, ": master process");
}

/* Records a cluster daemon or server whose executable was deleted or replaced. Returns 0. */
static int record_old_binary_daemon(pid_t pid, void *facts)
{
	static const char deleted[] = " (deleted)";
	char link[64], program[512] = "", number[24];
	const char *name;
	ssize_t length;

	(void)snprintf(link, sizeof(link), "/proc/%d/exe", (int)pid);
	length = readlink(link, program, sizeof(program) - 1) - (ssize_t)strlen(deleted);
	if (length <= 0 || strcmp(program + length, deleted) != 0)
		return 0;
	program[length] = '\0';
	name = strrchr(program, '/');
	if (name && is_watched_daemon(pid, name + 1) && shares_our_pid_namespace(pid))
		host_set_fact(facts, "old.", num_format(pid, number), name + 1);
	return 0;
}

static void record_certificate_problem(struct record *facts)
{
	const struct certificate certificate = certificate_read_validity(SITE_CERTIFICATE_PATH);
	AUTO_BUF struct buf text = BUF_INIT;

	if (certificate_describe_problem(&certificate, &text))
		host_set_fact(facts, "certificate.",
			      certificate.state == CERTIFICATE_EXPIRED ? "expired" : "expiring",
			      text.data);
}

static void record_backup_method(struct record *facts)
{
	AUTO_BUF struct buf settings = BUF_INIT;

	if (file_read_text(BACKUP_SETTINGS_PATH, BACKUP_SETTINGS_SIZE_MAX, &settings))
		return;
	for (char *rest = settings.data; rest;) {
		char *line = strsep(&rest, "\n");

		if (!strcmp(text_trim(strsep(&line, "="), " \t"), "method"))
			return;
	}
	host_set_fact(facts, "backup-method", "", "default");
}

void host_read_facts(const struct cib *cib, const char *node, struct record *facts)
{
	static const char *const programs[] = {"/usr/bin/mariadb-backup", "/usr/bin/mbstream"};
	const struct deadline deadline = deadline_in(HOST_QUERY_TIMEOUT_MS);
	struct timex state = {.modes = 0};
	char text[24];

	host_set_fact(facts, "name", "", node);
	stat_secret_files(cib, facts);
	record_certificate_problem(facts);
	record_backup_method(facts);
	host_set_fact(facts, "module.", "ip_vs", host_has_ipvs_module() ? "there" : "missing");
	host_read_sysctl("net.ipv4.ip_forward", facts);
	host_read_sysctl("net.ipv6.conf.all.forwarding", facts);
	host_read_sysctl("net.ipv6.conf.all.disable_ipv6", facts);
	for (size_t i = 0; i < ARRAY_SIZE(programs); i++)
		host_set_fact(facts, "program.", programs[i],
			      access(programs[i], X_OK) ? "missing" : "there");
	(void)proc_for_each_other_pid(record_old_binary_daemon, facts);
	record_missing_await_nodes(cib, &deadline, facts);
	ports_read_facts(cib, &deadline, facts);
	if (systemd_scope_available()) {
		networkd_read_facts(&deadline, facts);
		read_needrestart_units(&deadline, facts);
	}
	CIB_EACH_PRIMITIVE(primitive, cib) {
		if (resource_has_agent(primitive, "ocf:quorate:rsync"))
			record_rsync_refused_link(cib, primitive, &deadline, facts);
		if (resource_has_agent(primitive, "ocf:quorate:ipvs"))
			record_ipvs_imbalance(cib, primitive, facts);
		if (resource_is_nginx(primitive))
			nginx_read_facts(cib, primitive, &deadline, facts);
		if (!resource_has_agent(primitive, "ocf:quorate:mysql"))
			continue;
		record_mysql_resync_obstacle(cib, primitive, node, &deadline, facts);
		record_mysql_settings(cib, primitive, node, &deadline, facts);
		database_read_versions(cib, primitive, &deadline, facts);
	}
	host_set_fact(facts, "clock", "", num_format(clock_ms(CLOCK_REALTIME), text));
	host_set_fact(facts, "synchronised", "", adjtimex(&state) == TIME_ERROR ? "no" : "yes");
}
