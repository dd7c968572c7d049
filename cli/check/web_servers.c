// SPDX-License-Identifier: BSD-3-Clause
/* Finds an nginx that could not start again, and an nginx or php-fpm that an update has not restarted. */

#include "base/text.h"
#include "cli/check/rules.h"
#include "cli/host/facts.h"
#include "cli/host/nginx.h"
#include "cli/host/ports.h"

/* A file may be missing only because its file system is mounted on another node. */
static bool error_may_be_harmless(const struct cib *cib, const char *error)
{
	CIB_EACH_PRIMITIVE(resource, cib)
		if (resource_has_agent(resource, "ocf:heartbeat:Filesystem"))
			return strstr(error, "No such file or directory");
	return false;
}

static void report_nginx_error(const struct resource_rule_context *check, bool as_advice)
{
	const struct record *facts = &check->input->host_facts;
	const char *error = host_get_fact(facts, "nginx-error.", check->resource->id);
	const char *config = cib_parameter(check->cib, check->resource, "configfile");

	if (!error || error_may_be_harmless(check->cib, error) != as_advice ||
	    resource_is_banned(check->cib, check->resource, host_name_in_facts(facts)))
		return;
	findings_add(check->findings,
		     "%s: %s cannot be started or reloaded, because nginx -t fails: %s",
		     host_name_in_facts(facts), check->resource->id, error);
	if (config)
		findings_add_fix(check->findings,
				 "nginx -t -c %s   # after repairing the configuration", config);
	else
		findings_add_fix(check->findings, "nginx -t   # after repairing the configuration");
}

static void rule_nginx_config_invalid(const struct resource_rule_context *check)
{
	report_nginx_error(check, false);
}

void rule_nginx_file_missing(const struct resource_rule_context *check)
{
	report_nginx_error(check, true);
}

static void rule_web_unit_binary_replaced(const struct resource_rule_context *check)
{
	const char *unit = check->resource->type;
	const bool is_php = is_service_resource(check->resource) && starts_with(unit, "php") &&
			    strstr(unit, "-fpm");

	if ((is_php || resource_is_unit(check->resource, "nginx")) &&
	    report_old_binary_daemons(check->input, is_php ? "php-fpm" : "nginx", NULL,
				      check->findings))
		findings_add_fix(
			check->findings,
			is_php ? "systemctl restart %s" : "nginx -t && systemctl restart %s", unit);
}

/* With this agent, every update leaves the old executable running. */
void rule_stock_nginx_binary_replaced(const struct resource_rule_context *check)
{
	if (resource_has_agent(check->resource, STOCK_NGINX_AGENT) &&
	    report_old_binary_daemons(check->input, "nginx", NULL, check->findings))
		suggest_standby_and_return(check->input, check->findings);
}

const struct check_rule web_server_rules[] = {
	{"nginx-config-invalid", .check_resource = rule_nginx_config_invalid},
	{"daemon-replaced", .check_resource = rule_web_unit_binary_replaced},
	{.name = NULL},
};
