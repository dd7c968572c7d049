// SPDX-License-Identifier: BSD-3-Clause
/* Finds servers outside the cluster's control that compete with a resource for its data or its TCP ports. */

#include <string.h>

#include "base/text.h"
#include "cli/check/rules.h"
#include "cli/host/endpoints.h"
#include "cli/host/facts.h"
#include "cli/host/host.h"
#include "cli/host/nginx.h"
#include "cli/host/ports.h"

/* A resource with its own data directory and configuration can coexist with the packaged service. */
static bool conflicts_with_systemd_unit(const struct cib *cib, const struct cib_primitive *resource,
					const char *service)
{
	const char *datadir = cib_parameter(cib, resource, "datadir");
	const char *config = cib_parameter(cib, resource, "config");
	const char *nginx_config = cib_parameter(cib, resource, "configfile");

	if (!strcmp(service, "nginx"))
		return resource_is_nginx(resource) &&
		       (!nginx_config || !strcmp(nginx_config, "/etc/nginx/nginx.conf"));
	return resource_has_agent(resource, "ocf:quorate:mysql") &&
	       (!datadir || !strcmp(datadir, DEFAULT_MYSQL_DATADIR) || !config ||
		!strcmp(config, "/etc/mysql/my.cnf") || !strcmp(config, "/etc/my.cnf"));
}

/* Returns the resource whose own server the service starts, or NULL. */
static const struct cib_primitive *resource_of_service(const struct cib *cib, const char *service)
{
	CIB_EACH_PRIMITIVE(resource, cib)
		if (conflicts_with_systemd_unit(cib, resource, service))
			return resource;
	return NULL;
}

static void rule_systemd_unit_enabled(const struct check_input *input, struct findings *findings)
{
	const struct record *facts = &input->host_facts;

	for (size_t i = 0; i < facts->count; i++) {
		const char *service = skip_prefix(facts->entries[i].key, "service.");
		const struct cib_primitive *resource =
			service ? resource_of_service(&input->cib, service) : NULL;

		if (!resource)
			continue;
		findings_add(
			findings,
			"%s: %s.service is enabled: at boot and after an update, systemd starts the server of %s outside the cluster's control",
			host_name_in_facts(facts), service, resource->id);
		findings_add_fix(findings, "systemctl disable %s", service);
	}
}

static bool reported_as_server_of_resource(const struct check_input *input, const char *unit)
{
	AUTO_FREE char *service = xstrdup(unit);
	char *suffix = strstr(service, ".service");

	if (suffix)
		*suffix = '\0';
	return host_get_fact(&input->host_facts, "service.", service) &&
	       resource_of_service(&input->cib, service);
}

bool resource_is_banned(const struct cib *cib, const struct cib_primitive *resource,
			const char *node)
{
	bool banned = !cib_parse_bool(cib_option(cib, "symmetric-cluster"), true);

	XML_EACH(location, cib_section(cib, "constraints"), "rsc_location") {
		const char *id = xml_attr_or(location, "rsc", NULL);

		if ((id && !resource_or_ancestor_has_id(resource->element, id)) ||
		    strcmp(xml_attr_or(location, "node", node), node) != 0 ||
		    role_is_promoted(xml_attr_or(location, "role", NULL)) ||
		    starts_with(xml_attr_or_empty(location, "id"), "cli-ban-"))
			continue;
		if (id && cib_parse_score(xml_attr_or(location, "score", NULL)) <= -CIB_INFINITY)
			return true;
		banned = false;
	}
	return banned;
}

/* Pacemaker adopts a running unit, but cannot order its start, and must stop it where it does not belong. */
void rule_managed_unit_enabled(const struct resource_rule_context *check)
{
	const struct record *facts = &check->input->host_facts;
	const struct cib_primitive *resource = check->resource;

	if (!host_get_fact(facts, "unit-enabled.", resource->id) ||
	    reported_as_server_of_resource(check->input, resource->type))
		return;
	findings_add(
		check->findings,
		"%s: the unit of %s is enabled: at boot, systemd starts it regardless of the cluster's constraints",
		host_name_in_facts(facts), resource->id);
	findings_add_fix(check->findings, "systemctl disable %s", resource->type);
}

/* Returns the port that the resource needs on this node among these endpoints, or 0. */
static unsigned port_needed_by(const struct check_input *input,
			       const struct cib_primitive *resource, const char *endpoints)
{
	const struct record *facts = &input->host_facts;
	const unsigned port =
		endpoints_shared_port(host_get_fact(facts, "ports.", resource->id), endpoints);

	if (port && resource_is_banned(&input->cib, resource, host_name_in_facts(facts)))
		return 0;
	return port;
}

/* Agents adopt a server that is already running, so its name decides and not who has started it. */
static bool holder_is_resource(const struct check_input *input, const char *holder)
{
	const struct record *facts = &input->host_facts;
	const char *unit = host_get_fact(facts, "holder-unit.", holder) ?: "";
	const char *name = host_get_fact(facts, "holder-name.", holder) ?: "";
	const char *endpoints = host_get_fact(facts, "held-ports.", holder);

	CIB_EACH_PRIMITIVE(resource, &input->cib)
		if (resource_is_unit(resource, unit) ||
		    (resource_runs_program(&input->cib, resource, name) &&
		     port_needed_by(input, resource, endpoints)))
			return true;
	return false;
}

static bool unit_runs_resource(const struct check_input *input, const char *unit)
{
	const struct record *facts = &input->host_facts;

	for (size_t i = 0; i < facts->count; i++) {
		const char *holder = skip_prefix(facts->entries[i].key, "holder-unit.");

		if (holder && !strcmp(facts->entries[i].value, unit) &&
		    holder_is_resource(input, holder))
			return true;
	}
	return false;
}

static void rule_unit_takes_port_at_boot(const struct check_input *input, struct findings *findings)
{
	const struct record *facts = &input->host_facts;

	for (size_t i = 0; i < facts->count; i++) {
		const char *unit = skip_prefix(facts->entries[i].key, "boot-ports.");

		if (!unit || reported_as_server_of_resource(input, unit))
			continue;
		CIB_EACH_PRIMITIVE(resource, &input->cib) {
			const unsigned port =
				port_needed_by(input, resource, facts->entries[i].value);

			if (!port || resource_is_unit(resource, unit))
				continue;
			findings_add(
				findings,
				"%s: %s is enabled and takes TCP port %u at boot, so %s cannot start after a reboot",
				host_name_in_facts(facts), unit, port, resource->id);
			/* A resource's own server, as after a migration, must keep running. */
			if (unit_runs_resource(input, unit))
				findings_add_fix(findings, "systemctl disable %s", unit);
			else
				findings_add_fix(
					findings,
					"systemctl disable --now %s   # or change its port", unit);
			break;
		}
	}
}

static void report_port_in_use(const struct check_input *input, const char *holder,
			       const struct cib_primitive *resource, unsigned port,
			       struct findings *findings)
{
	const struct record *facts = &input->host_facts;
	const char *unit = host_get_fact(facts, "holder-unit.", holder);
	const char *node = host_name_in_facts(facts);
	AUTO_BUF struct buf process = BUF_INIT;

	buf_addf(&process, "%s (PID %s)",
		 host_get_fact(facts, "holder-name.", holder) ?: "a process", holder);
	findings_add(
		findings,
		"%s: %s listens on TCP port %u outside the cluster's control, so %s cannot use that port",
		node, unit ?: process.data, port, resource->id);
	/* After the cleanup, Pacemaker may start the resource, so the process must have exited. */
	if (unit)
		findings_add_fix(
			findings,
			"systemctl stop %s && crm_resource --cleanup --resource %s --node %s", unit,
			resource->id, node);
	else
		findings_add_fix(
			findings,
			"kill %s && timeout 60 tail --pid %s -f /dev/null && crm_resource --cleanup --resource %s --node %s",
			holder, holder, resource->id, node);
}

static void rule_port_in_use(const struct check_input *input, struct findings *findings)
{
	const struct record *facts = &input->host_facts;

	for (size_t i = 0; i < facts->count; i++) {
		const char *holder = skip_prefix(facts->entries[i].key, "held-ports.");

		if (!holder || holder_is_resource(input, holder))
			continue;
		CIB_EACH_PRIMITIVE(resource, &input->cib) {
			const unsigned port =
				port_needed_by(input, resource, facts->entries[i].value);

			if (port) {
				report_port_in_use(input, holder, resource, port, findings);
				break;
			}
		}
	}
}

const struct check_rule outside_server_rules[] = {
	{"service-enabled", .check_cluster = rule_systemd_unit_enabled},
	{"service-enabled", .check_cluster = rule_unit_takes_port_at_boot},
	{"port-in-use", .check_cluster = rule_port_in_use},
	{.name = NULL},
};
