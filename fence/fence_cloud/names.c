// SPDX-License-Identifier: BSD-3-Clause

#include "fence_cloud/names.h"

#include <stdio.h>
#include <string.h>

#include "cloud/registry.h"
#include "fence_cloud/config.h"
#include "ocf/agent.h"

#define NAMES_TOKEN "A regular file owned by root, mode 0600, with the API token on its first line."

static struct param *names_add(struct param *rows, const char *name)
{
	for (const struct param *p = fence_cloud_params; p->name; p++)
		if (!strcmp(p->name, name))
			*rows++ = *p;
	return rows;
}

/* Adds the parameters for a list of variables such as "project zone". */
static struct param *names_add_variables(struct param *rows, const char *variables, bool required)
{
	char name[32];

	while (variables && *variables) {
		const size_t length = strcspn(variables, " ");

		(void)snprintf(name, sizeof(name), "%.*s", (int)length, variables);
		rows = names_add(rows, name);
		rows[-1].required = required;
		variables += length + strspn(variables + length, " ");
	}
	return rows;
}

/* Builds a provider's parameter table: common parameters, credentials, its variables, and the API's URL. */
static void names_fill_params(const struct cloud_provider *provider, struct param *rows)
{
	const struct cloud_fence_agent *own = &provider->fence;

	for (const struct param *p = fence_cloud_params; strcmp(p->name, "provider") != 0; p++)
		*rows++ = *p;
	rows = names_add(rows, "token_file");
	rows[-1].text = own->credentials ? own->credentials : NAMES_TOKEN;
	rows = names_add(rows, "token");
	rows = names_add_variables(rows, provider->power.needs, true);
	rows = names_add_variables(rows, own->takes, false);
	rows = names_add(rows, "api_url");
	rows = names_add(rows, "ca_file");
	rows = names_add(rows, "proxy");
	rows = names_add(rows, "proxy_password_file");
	rows = names_add(rows, "metadata_host");
	*rows = (struct param){.name = NULL};
}

bool names_variant(size_t n, struct agent_variant *ret_variant)
{
	const struct cloud_provider *const *providers = cloud_providers, *provider;
	struct agent_variant *v = ret_variant;

	while (n && *providers) {
		providers++;
		n--;
	}
	provider = *providers;
	if (!provider)
		return false;
	(void)snprintf(v->brief, sizeof(v->brief), "power fencing through the %s API",
		       provider->title);
	(void)snprintf(v->text, sizeof(v->text), NAMES_TEXT("%s") "\n\n%s", provider->title,
		       provider->fence.text);
	names_fill_params(provider, v->params);
	v->agent = agent;
	v->agent.name = provider->fence.name;
	v->agent.brief = v->brief;
	v->agent.text = v->text;
	v->agent.url = provider->fence.url;
	v->agent.example = provider->fence.example;
	v->agent.params = v->params;
	v->agent.variant = NULL;
	return true;
}

const struct cloud_provider *names_provider(const struct agent *which,
					    const struct fence_cloud_config *config)
{
	for (const struct cloud_provider *const *p = cloud_providers; *p; p++)
		if (!strcmp((*p)->fence.name, which->name))
			return *p;
	return cloud_providers[config->provider];
}
