// SPDX-License-Identifier: BSD-3-Clause

#include "cli/host/ports.h"

#include <errno.h>
#include <glob.h>
#include <string.h>

#include "base/num.h"
#include "base/text.h"
#include "cib/cib.h"
#include "cib/program.h"
#include "cli/host/endpoints.h"
#include "cli/host/facts.h"
#include "cli/host/server_config.h"
#include "command/memory.h"
#include "host/proc.h"
#include "host/scope.h"

#define DEFAULT_RSYNC_RESOURCE_PORT "1873"
#define DEFAULT_MYSQL_RESYNC_PORT "4444"

/* All lists are separated by spaces. */
struct known_server {
	enum server_syntax syntax;
	const char *services; /* the packaged ones, on any distribution */
	const char *programs;
	const char *files;	    /* the first that exists is the packaged configuration */
	const char *default_config; /* assumed without a file; NULL if the server needs one */
	const char *agents;
	const char *file_parameter; /* of these agents */
};

static const struct known_server known_servers[] = {
	{SERVER_APACHE, "apache2 httpd", "apache2 httpd httpd-prefork httpd-event httpd-worker",
	 "/etc/apache2/apache2.conf /etc/httpd/conf/httpd.conf /etc/apache2/httpd.conf",
	 "Listen 80", "ocf:heartbeat:apache", "configfile"},
	{SERVER_CADDY, "caddy", "caddy", "/etc/caddy/Caddyfile", ":80 {", "", ""},
	{SERVER_HAPROXY, "haproxy", "haproxy", "/etc/haproxy/haproxy.cfg", NULL,
	 "ocf:heartbeat:haproxy", "conffile"},
	{SERVER_LIGHTTPD, "lighttpd", "lighttpd", "/etc/lighttpd/lighttpd.conf", "", "", ""},
	{SERVER_MYSQL, "mariadb mysql mysqld", "mariadbd mysqld", "/etc/mysql/my.cnf /etc/my.cnf",
	 "", "ocf:quorate:mysql ocf:heartbeat:mysql ocf:heartbeat:mariadb ocf:heartbeat:galera",
	 "config"},
	{SERVER_NGINX, "nginx", "nginx", "/etc/nginx/nginx.conf", "listen 80;",
	 "ocf:heartbeat:nginx", "configfile"},
	{SERVER_POSTGRESQL, "postgresql", "postgres postmaster",
	 "/etc/postgresql/*/main/postgresql.conf /var/lib/pgsql/data/postgresql.conf", NULL, "",
	 ""},
	{SERVER_REDIS, "redis-server redis", "redis-server",
	 "/etc/redis/redis.conf /etc/redis.conf", "", "ocf:heartbeat:redis", "config"},
	{SERVER_RSYNC, "rsync rsyncd", "rsync", "/etc/rsyncd.conf", NULL, "ocf:heartbeat:rsyncd",
	 "conffile"},
	{SERVER_SQUID, "squid", "squid", "/etc/squid/squid.conf", "http_port 3128",
	 "ocf:heartbeat:Squid", "squid_conf"},
	{SERVER_STUNNEL, "stunnel4 stunnel", "stunnel4 stunnel", "/etc/stunnel/*.conf", NULL, "",
	 ""},
};

bool is_service_resource(const struct cib_primitive *resource)
{
	return word_is_in(resource->class, "systemd service lsb");
}

/* Returns the length of a unit's name without its type. */
static size_t unit_stem_length(const char *unit)
{
	const char *dot = strrchr(unit, '.');

	return dot && word_is_in(dot, ".service .socket") ? (size_t)(dot - unit) : strlen(unit);
}

bool resource_is_unit(const struct cib_primitive *resource, const char *unit)
{
	const size_t length = unit_stem_length(unit);

	return is_service_resource(resource) && unit_stem_length(resource->type) == length &&
	       !strncmp(resource->type, unit, length);
}

static const struct known_server *server_of_resource(const struct cib_primitive *resource)
{
	AUTO_FREE char *stem = xstrdup(resource->type);

	stem[unit_stem_length(stem)] = '\0';
	for (size_t i = 0; i < ARRAY_SIZE(known_servers); i++)
		if (word_is_in(resource->agent, known_servers[i].agents) ||
		    (is_service_resource(resource) && word_is_in(stem, known_servers[i].services)))
			return &known_servers[i];
	return NULL;
}

bool resource_runs_program(const struct cib *cib, const struct cib_primitive *resource,
			   const char *name)
{
	const struct known_server *server = server_of_resource(resource);
	const char *binary = cib_parameter(cib, resource, "binary") ?:
				     cib_parameter(cib, resource, "httpd");

	/* The kernel truncates a process name. */
	return (server && word_is_in(name, server->programs)) ||
	       (binary && *name && starts_with(basename(binary), name));
}

/* Returns false only if nothing matches, not if a directory is inaccessible. */
static bool file_may_exist(const char *pattern)
{
	glob_t found;
	int r;

	if (!strchr(pattern, '*'))
		return !access(pattern, F_OK) || errno != ENOENT;
	r = glob(pattern, 0, NULL, &found);
	globfree(&found);
	return r != GLOB_NOMATCH;
}

/* `file` is NULL for the packaged configuration. */
static void read_server_endpoints(const struct known_server *server, const char *file,
				  const char *options, struct buf *endpoints)
{
	AUTO_FREE char *files = xstrdup(server->files);

	for (char *rest = files, *path; !file && (path = strsep(&rest, " "));)
		if (file_may_exist(path))
			file = path;
	if (file)
		server_config_read(server->syntax, file, options, endpoints);
	else if (server->default_config)
		server_config_read(server->syntax, NULL, options ?: server->default_config,
				   endpoints);
}

/* Converts a database server's command line to the syntax of its option file. */
static void format_mysql_options(const char *arguments, struct buf *options)
{
	AUTO_FREE char *copy = xstrdup(arguments ?: "");

	buf_adds(options, "[mysqld]\n");
	for (char *rest = copy, *word; (word = strsep(&rest, " "));)
		buf_addf(options, "%s\n", skip_prefix(word, "--") ?: "");
}

static void read_resource_endpoints(const struct cib *cib, const struct cib_primitive *resource,
				    struct buf *endpoints)
{
	const struct known_server *server = server_of_resource(resource);
	const char *transport = cib_parameter(cib, resource, "transport") ?: "";
	const char *resync = cib_parameter(cib, resource, "resync") ?: "";
	AUTO_BUF struct buf options = BUF_INIT;

	if (server && server->syntax == SERVER_MYSQL)
		format_mysql_options(cib_parameter(cib, resource, "additional_parameters"),
				     &options);
	if (server)
		read_server_endpoints(server, cib_parameter(cib, resource, server->file_parameter),
				      options.length ? options.data : NULL, endpoints);
	if (resource_has_agent(resource, "ocf:quorate:mysql") && !strcasecmp(resync, "backup"))
		endpoints_add(endpoints, ENDPOINT_UNKNOWN_ADDRESS,
			      cib_parameter(cib, resource, "resync_port") ?:
				      DEFAULT_MYSQL_RESYNC_PORT);
	if (resource_has_agent(resource, "ocf:quorate:rsync") && strcasecmp(transport, "ssh") != 0)
		endpoints_add(endpoints, ENDPOINT_UNKNOWN_ADDRESS,
			      cib_parameter(cib, resource, "port") ?: DEFAULT_RSYNC_RESOURCE_PORT);
}

/* Returns whether the command succeeds with exactly this output. */
static bool systemctl_prints(const char *const argv[], const char *expected,
			     const struct deadline *deadline)
{
	AUTO_BUF struct buf output = BUF_INIT;

	return !program_read_output(argv, deadline, NULL, &output) &&
	       !strcmp(output.data, expected);
}

static bool unit_is_enabled(const char *unit, const struct deadline *deadline)
{
	return systemctl_prints((const char *const[]){"systemctl", "is-enabled", "--", unit, NULL},
				"enabled\n", deadline);
}

static void append_endpoints(struct record *facts, const char *prefix, const char *name,
			     const char *endpoints)
{
	AUTO_BUF struct buf list = BUF_INIT;
	const char *known = host_get_fact(facts, prefix, name);

	buf_addf(&list, "%s%s%s", known ?: "", known ? " " : "", endpoints);
	if (*endpoints)
		host_set_fact(facts, prefix, name, buf_text_or_exit(&list));
}

static void read_enabled_services(const struct known_server *server,
				  const struct deadline *deadline, struct record *facts)
{
	AUTO_FREE char *services = xstrdup(server->services);

	for (char *rest = services, *service; (service = strsep(&rest, " "));) {
		AUTO_BUF struct buf endpoints = BUF_INIT;
		char unit[64];

		(void)STR_CONCAT(unit, service, ".service");
		if (!unit_is_enabled(unit, deadline))
			continue;
		/* Earlier releases take any service.NAME but nginx for a database server. */
		if (server->syntax == SERVER_MYSQL || server->syntax == SERVER_NGINX)
			host_set_fact(facts, "service.", service, "enabled");
		read_server_endpoints(server, NULL, NULL, &endpoints);
		append_endpoints(facts, "boot-ports.", unit, endpoints.data);
	}
}

/* Reads the properties of one socket unit, up to an empty line. */
static void read_socket_unit(char **text, struct record *facts)
{
	AUTO_BUF struct buf endpoints = BUF_INIT;
	bool enabled = false, active = false;
	const char *unit = "";

	for (char *value; (value = strsep(text, "\n")) && *value;) {
		const char *name = strsep(&value, "=");
		char *type = value ? strstr(value, " (Stream)") : NULL;

		if (!value)
			continue;
		if (!strcmp(name, "Id"))
			unit = value;
		enabled |= !strcmp(name, "UnitFileState") && !strcmp(value, "enabled");
		active |= !strcmp(name, "ActiveState") && !strcmp(value, "active");
		if (!type || strpbrk(value, "/@") || starts_with(value, "vsock"))
			continue;
		*type = '\0';
		endpoints_add_text(&endpoints, skip_prefix(value, "[::]:") ?: value, NULL);
	}
	if (enabled)
		append_endpoints(facts, "boot-ports.", unit, endpoints.data);
	if (active && endpoints.length) {
		host_set_fact(facts, "held-ports.", unit, endpoints.data);
		host_set_fact(facts, "holder-unit.", unit, unit);
	}
}

static void read_socket_units(const struct deadline *deadline, struct record *facts)
{
	const char *const argv[] = {"systemctl", "show",
				    "--all",	 "--property=Id,Listen,UnitFileState,ActiveState",
				    "*.socket",	 NULL};
	AUTO_BUF struct buf output = BUF_INIT;

	if (program_read_output(argv, deadline, NULL, &output) || !output.length)
		return;
	for (char *rest = output.data; rest;)
		read_socket_unit(&rest, facts);
}

/* Returns the value of a line of /proc/PID/status, stored in `text`, or "". */
static const char *process_status(pid_t pid, const char *label, struct buf *text)
{
	char *value = proc_read(pid, "status", text) ? NULL : (char *)text_after(text->data, label);

	return value ? strsep(&value, "\n") : "";
}

static pid_t process_parent(pid_t pid)
{
	AUTO_BUF struct buf text = BUF_INIT;
	long long parent = 0;

	(void)num_parse(process_status(pid, "\nPPid:\t", &text), 0, INT32_MAX, &parent);
	return (pid_t)parent;
}

static bool is_quorate_daemon(pid_t pid)
{
	AUTO_BUF struct buf text = BUF_INIT;

	return starts_with(process_status(pid, "Name:\t", &text), "quorate-");
}

/* Returns the system's unit that contains the process, stored in `text`, or "". */
static const char *process_unit(pid_t pid, struct buf *text)
{
	char *unit = proc_read(pid, "cgroup", text) ?
			     NULL :
			     (char *)text_after(text->data, ":/system.slice/");

	/* The instances of a template are in a slice of their own. */
	for (const char *name; unit && (name = strsep(&unit, "/\n"));)
		if (!strstr(name, ".slice"))
			return name;
	return "";
}

/* Stopping the unit of any other process, such as a cron job or a container's proxy, would stop much more. */
static bool is_main_process(pid_t pid, const char *unit, const struct deadline *deadline)
{
	const char *const argv[] = {"systemctl", "show", "--value", "--property=MainPID",
				    "--",	 unit,	 NULL};
	char number[24], line[32];

	(void)STR_CONCAT(line, num_format(pid, number), "\n");
	return *unit && systemd_scope_available() && systemctl_prints(argv, line, deadline);
}

static void record_holder(pid_t pid, const char *endpoint, const struct deadline *deadline,
			  struct record *facts)
{
	AUTO_BUF struct buf cgroup = BUF_INIT, status = BUF_INIT;
	const char *unit = process_unit(pid, &cgroup);
	char number[24];

	if (!strcmp(unit, "pacemaker.service") || starts_with(unit, "quorate-") ||
	    is_quorate_daemon(pid) || is_quorate_daemon(process_parent(pid)))
		return;
	append_endpoints(facts, "held-ports.", num_format(pid, number), endpoint);
	host_set_fact(facts, "holder-name.", number, process_status(pid, "Name:\t", &status));
	if (!is_main_process(pid, unit, deadline))
		return;
	host_set_fact(facts, "holder-unit.", number, unit);
	if (unit_is_enabled(unit, deadline))
		append_endpoints(facts, "boot-ports.", unit, endpoint);
}

/* Returns the process in a line of ss(8) from which the others have inherited the socket, or 0. */
static pid_t socket_owner(const char *line)
{
	pid_t owner = 0;

	for (const char *rest = line; (rest = text_after(rest, "\",pid="));) {
		const pid_t pid = (pid_t)strtol(rest, NULL, 10);

		if (!owner || pid == 1 || pid == process_parent(owner))
			owner = pid;
	}
	return owner;
}

/* Records the processes that listen at one of the wanted endpoints. Those of systemd are socket units. */
static void read_listening_processes(const char *wanted, const struct deadline *deadline,
				     struct record *facts)
{
	const char *const argv[] = {"ss",	 "--no-header", "--listening", "--tcp",
				    "--numeric", "--processes", NULL};
	AUTO_BUF struct buf output = BUF_INIT;

	if (program_read_output(argv, deadline, NULL, &output) || !output.length)
		return;
	for (char *rest = output.data, *line; (line = strsep(&rest, "\n"));) {
		AUTO_BUF struct buf endpoint = BUF_INIT;
		char local[128];
		pid_t owner;

		if (sscanf(line, "%*s %*s %*s %127s", local) != 1)
			continue;
		endpoints_add_text(&endpoint, local, NULL);
		owner = endpoints_shared_port(endpoint.data, wanted) ? socket_owner(line) : 0;
		if (owner > 1)
			record_holder(owner, endpoint.data, deadline, facts);
	}
}

void ports_read_facts(const struct cib *cib, const struct deadline *deadline, struct record *facts)
{
	AUTO_BUF struct buf wanted = BUF_INIT;

	CIB_EACH_PRIMITIVE(resource, cib) {
		AUTO_BUF struct buf endpoints = BUF_INIT;

		read_resource_endpoints(cib, resource, &endpoints);
		if (!endpoints.length)
			continue;
		host_set_fact(facts, "ports.", resource->id, endpoints.data);
		buf_addf(&wanted, " %s", endpoints.data);
	}
	if (wanted.length)
		read_listening_processes(wanted.data, deadline, facts);
	if (!systemd_scope_available())
		return;
	for (size_t i = 0; i < ARRAY_SIZE(known_servers); i++)
		read_enabled_services(&known_servers[i], deadline, facts);
	CIB_EACH_PRIMITIVE(resource, cib)
		if (is_service_resource(resource) && unit_is_enabled(resource->type, deadline))
			host_set_fact(facts, "unit-enabled.", resource->id, "yes");
	read_socket_units(deadline, facts);
}
