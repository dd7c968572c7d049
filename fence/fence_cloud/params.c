// SPDX-License-Identifier: BSD-3-Clause
/* The parameters of fence_cloud, and the agent for each provider that is derived from them. */

#include <errno.h>
#include <regex.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "fence/fence_params.h"
#include "fence_cloud/config.h"
#include "ocf/params.h"

#define CONFIG_FIELD(kind, member) PARAM_FIELD(kind, struct fence_cloud_config, member)
#define CLOUD_PARAM(kind, member) .name = #member, CONFIG_FIELD(kind, cloud.member)
#define GENERIC_TOKEN_FILE_HELP                                                                    \
	"A regular file owned by root, mode 0600, with the API token on its first line."

const struct param fence_cloud_params[] = {
	/* The default timeouts fit into the 60 s that Pacemaker allows for a power action. */
	FENCE_PARAMS("50", "5", "5"),
	MISSING_AS_OFF_PARAM,
	{
		.name = "provider",
		CONFIG_FIELD(PARAM_CHOICE, provider),
		.choices = cloud_provider_names,
		.required = true,
		.brief = "cloud provider",
		.help = "Each provider also has its own agent, which does not need this parameter.",
	},
	{
		CLOUD_PARAM(PARAM_SECRET_FILE, token_file),
		.brief = "file with the credentials",
		.help = "A regular file owned by root, mode 0600. It contains the API token on its first "
			"line; for AWS, the lines aws_access_key_id=... and aws_secret_access_key=...; for "
			"OpenStack, an openrc file; for Azure, a service principal; for Google Cloud, "
			"the JSON key of a service account. Without a file, AWS, Azure and Google Cloud "
			"use the instance's own identity.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, token),
		.secret = true,
		.brief = "the credentials themselves",
		.help = "An alternative to token_file, for a value that Pacemaker keeps out of the CIB "
			"(cibsecret set DEVICE token ...).",
	},
	{
		.name = "profile",
		CONFIG_FIELD(PARAM_STRING, cloud.credentials_profile),
		.brief = "AWS profile, or cloud in clouds.yaml",
		.help = "The section to use if token_file contains several. At AWS the default is "
			"[default], or else the first one.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, zone),
		.short_option = 'z',
		.brief = "zone of the servers",
		.help = "The zone's name in the provider's API. Use one device per zone.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, region),
		.short_option = 'r',
		.brief = "region of the servers",
		.help = "The region's name in the provider's API.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, project),
		.brief = "project of the servers",
		.help = "The Google Cloud project ID, or the Azure subscription ID.",
	},
	{
		.name = "group",
		CONFIG_FIELD(PARAM_STRING, cloud.resource_group),
		.brief = "resource group of the servers",
		.help = "The name of the Azure resource group.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, api_url),
		.brief = "base URL of the API",
		.help = "Overrides the provider's endpoint, for example in a sovereign cloud. Plain HTTP "
			"is accepted only for the local host.",
	},
	{
		.name = "ca_file",
		CONFIG_FIELD(PARAM_PATH, cloud.http_options.ca_file),
		.brief = "CA certificates for verifying the API",
		.help = "A PEM file. The default is the host's trust store (/etc/ssl/certs).",
	},
	{
		.name = "proxy",
		CONFIG_FIELD(PARAM_STRING, cloud.http_options.proxy),
		.secret = true,
		.brief = "proxy for the API",
		.help = "A URL such as http://proxy.example.com:3128. The default is https_proxy from the "
			"environment. The metadata service is always queried directly.",
	},
	{
		.name = "proxy_password_file",
		CONFIG_FIELD(PARAM_SECRET_FILE, cloud.http_options.proxy_password_file),
		.brief = "file with the proxy's password",
		.help = "A regular file owned by root, mode 0600, with the password on its first line. "
			"Put the user name into the proxy's URL: http://USER@proxy.example.com:3128.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, metadata_host),
		.brief = "address of the metadata service",
		.help = "Overrides the provider's IP address, with an optional :port. The service supplies "
			"this node's own server ID and the instance's credentials.",
	},
	{.name = NULL},
};

/* Plain HTTP would expose the credentials, so it is allowed only for the local host. */
static bool is_https_or_loopback_url(const char *url)
{
	static const char local[] =
		"^http://(localhost|127(\\.[0-9]+){1,3}|\\[::1])(:[0-9]+)?(/|$)";
	regex_t pattern;
	bool safe;

	if (!strncmp(url, "https://", strlen("https://")))
		return true;
	if (regcomp(&pattern, local, REG_EXTENDED | REG_NOSUB))
		return false;
	safe = !regexec(&pattern, url, 0, NULL, 0);
	regfree(&pattern);
	return safe;
}

int fence_cloud_check_config(const struct agent *table, const void *config, struct fault *fault)
{
	const struct fence_cloud_config *c = config;
	const struct cloud_provider *provider = fence_cloud_provider(table, c);

	if (c->cloud.api_url && !is_https_or_loopback_url(c->cloud.api_url))
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "api_url must begin with https://");
	return cloud_check_config(provider, &c->cloud, provider->power_api->required_params, fault);
}

/* Appends the rows of fence_cloud for a list of names such as "project zone". Returns the new end. */
static struct param *add_params(struct param *rows, const char *names, bool required)
{
	char name[32];

	while (names && *names) {
		const size_t length = strcspn(names, " ");

		(void)snprintf(name, sizeof(name), "%.*s", (int)length, names);
		*rows = *params_find(&agent, name);
		rows->required = required;
		rows++;
		names += length + strspn(names + length, " ");
	}
	return rows;
}

/* Builds a provider's parameter table: common parameters, credentials, its variables, and the API's URL. */
static void symlink_fill_params(const struct cloud_provider *provider, struct param *rows)
{
	const struct cloud_fence_agent *description = &provider->fence_agent;

	for (const struct param *p = fence_cloud_params; strcmp(p->name, "provider") != 0; p++)
		*rows++ = *p;
	rows = add_params(rows, "token_file", false);
	rows[-1].help = description->token_file_help ?: GENERIC_TOKEN_FILE_HELP;
	rows = add_params(rows, "token", false);
	rows = add_params(rows, provider->power_api->required_params, true);
	rows = add_params(rows, description->optional_params, false);
	rows = add_params(rows, "api_url ca_file proxy proxy_password_file metadata_host", false);
	*rows = (struct param){.name = NULL};
}

bool fence_cloud_get_symlink(size_t n, struct symlink_agent *ret_symlink)
{
	const struct cloud_provider *provider = cloud_providers[0];
	struct symlink_agent *v = ret_symlink;

	for (size_t i = 1; provider && i <= n; i++)
		provider = cloud_providers[i];
	if (!provider)
		return false;
	(void)snprintf(v->brief, sizeof(v->brief), "power fencing through the %s API",
		       provider->display_name);
	(void)snprintf(v->help, sizeof(v->help), FENCE_CLOUD_LONGDESC("%s") "\n\n%s",
		       provider->display_name, provider->fence_agent.help);
	symlink_fill_params(provider, v->params);
	v->agent = agent;
	v->agent.name = provider->fence_agent.name;
	v->agent.brief = v->brief;
	v->agent.help = v->help;
	v->agent.vendor_url = provider->fence_agent.vendor_url;
	v->agent.example_params = provider->fence_agent.example_params;
	v->agent.params = v->params;
	v->agent.get_symlink = NULL;
	return true;
}

const struct cloud_provider *fence_cloud_provider(const struct agent *table,
						  const struct fence_cloud_config *config)
{
	for (const struct cloud_provider *const *p = cloud_providers; *p; p++)
		if (!strcmp((*p)->fence_agent.name, table->name))
			return *p;
	return cloud_providers[config->provider];
}
