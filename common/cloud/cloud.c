// SPDX-License-Identifier: BSD-3-Clause

#include "cloud/cloud.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/deadline.h"
#include "cloud/openrc.h"
#include "text/json.h"

#define CLOUD_FIRST_POLL_DELAY_MS 50LL
#define BUSY_BACKOFF_MAX_MS 8000LL

int cloud_check_config(const struct cloud_provider *provider, const struct cloud_config *config,
		       const char *required_params, struct fault *fault)
{
	const struct {
		const char *name, *value;
	} params[] = {
		{"zone", config->zone},		  {"region", config->region},
		{"project", config->project},	  {"group", config->resource_group},
		{"routing_table", config->ip_id},
	};
	const bool has_identity = provider->auth_method == CLOUD_AUTH_SIGV4 ||
				  provider->auth_method == CLOUD_AUTH_INSTANCE_IDENTITY;

	for (size_t i = 0; required_params && i < ARRAY_SIZE(params); i++)
		if (strstr(required_params, params[i].name) && !params[i].value)
			return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
					 "%s must be given for %s", params[i].name,
					 provider->display_name);
	if (config->http_options.proxy && strncmp(config->http_options.proxy, "http://", 7) != 0 &&
	    strncmp(config->http_options.proxy, "https://", 8) != 0)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "proxy must begin with http:// or https://");
	if (!has_identity && !config->token_file && !config->token)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "token_file must be given: the credentials for %s",
				 provider->display_name);
	return 0;
}

/*
 * Sets {audience} to the API's base URL. An access token is valid for one API only, and a sovereign
 * cloud has its own URL.
 */
static void cloud_set_token_audience(struct cloud *cloud)
{
	const char *url = cloud->config->api_url ?: cloud->provider->base_url;
	char *audience = cloud->variables.audience;

	if (!url || template_var_set(audience, url))
		return;
	for (size_t length = strlen(audience); length && audience[length - 1] == '/';)
		audience[--length] = '\0';
}

/* OS_CACERT may name a file on the machine for which the settings were written. */
static int cloud_read_openrc(struct cloud *cloud, struct fault *fault)
{
	const int r = openrc_parse(cloud->credentials.text, cloud->config->credentials_profile,
				   fault, &cloud->openrc_settings);
	const char *ca_file = openrc_get(cloud->openrc_settings, "OS_CACERT");

	if (!cloud->http_options.ca_file && ca_file && *ca_file == '/' && !access(ca_file, R_OK))
		cloud->http_options.ca_file = ca_file;
	return r;
}

int cloud_open(struct cloud *cloud, const struct cloud_provider *provider,
	       const struct cloud_config *config, const struct deadline *deadline,
	       struct fault *fault)
{
	const char *host = config->metadata_host ?: provider->metadata_api.host;
	int r = 0;

	*cloud = (struct cloud){.provider = provider,
				.config = config,
				.http_options = config->http_options,
				.metadata_host = host ? host : "169.254.169.254",
				.deadline = deadline};
	if (config->token_file)
		r = secret_read(config->token_file, fault, &cloud->credentials);
	else if (config->token)
		r = secret_copy(config->token, fault, &cloud->credentials);
	if (r)
		fault_prepend(fault, "token_file: ");
	if (!r && provider->auth_method == CLOUD_AUTH_KEYSTONE && cloud->credentials.text)
		r = cloud_read_openrc(cloud, fault);
	if (r)
		return r;
	if (template_var_set(cloud->variables.zone, config->zone) ||
	    template_var_set(cloud->variables.region, config->region) ||
	    template_var_set(cloud->variables.project, config->project) ||
	    template_var_set(cloud->variables.resource_group, config->resource_group))
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "zone, region, project or group is too long");
	cloud_set_token_audience(cloud);
	(void)template_var_set(cloud->variables.nic_index,
			       config->nic && !strncmp(config->nic, "nic", 3) ? config->nic + 3 :
										"0");
	return 0;
}

void cloud_close(struct cloud *cloud)
{
	http_close(&cloud->api_session);
	secret_destroy(&cloud->credentials);
	secret_destroy(&cloud->login_or_sts_token);
	secret_destroy(&cloud->aws_secret_key);
	secret_destroy(&cloud->aws_key_id);
	secret_destroy(&cloud->metadata_token);
	json_decref(TAKE_PTR(cloud->openrc_settings));
	free(TAKE_PTR(cloud->service_catalog));
	free(TAKE_PTR(cloud->openstack_compute_regions));
}

long long cloud_poll_interval_ms(const struct cloud *cloud, unsigned int polls)
{
	return MIN(CLOUD_FIRST_POLL_DELAY_MS << MIN(polls, 8), cloud->provider->poll_interval_ms);
}

long long cloud_busy_backoff_ms(const struct cloud *cloud, unsigned int refusals)
{
	const long long shortest = cloud->provider->poll_interval_ms;
	const long long left = deadline_left_ms(cloud->deadline);
	const long long wait = MIN(shortest << MIN(refusals, 8), BUSY_BACKOFF_MAX_MS);

	return wait >= left && left / 2 > shortest ? left / 2 : wait;
}

int cloud_sleep(const struct cloud *cloud, long long milliseconds, struct fault *fault)
{
	struct deadline until = deadline_in(milliseconds);

	if (deadline_left_ms(cloud->deadline) <= milliseconds) {
		if (fault && fault->kind == FAULT_NONE)
			(void)fault_set(fault, FAULT_TIMEOUT, 0, "no response before the timeout");
		return -ETIMEDOUT;
	}
	(void)deadline_poll_fd(&until, -1, 0);
	return 0;
}

const char *cloud_json_text_at(const struct cloud *cloud, const json_t *response, const char *path,
			       char text[TEMPLATE_VAR_SIZE])
{
	AUTO_BUF struct buf filled = BUF_INIT;

	if (!path || template_expand(&cloud->variables, path, &filled))
		return NULL;
	return json_scalar_text_at(response, filled.data, text, TEMPLATE_VAR_SIZE);
}
