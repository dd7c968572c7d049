// SPDX-License-Identifier: BSD-3-Clause
/*
 * https://docs.openstack.org/api-ref/ : Identity v3, Networking v2.0 (floating IPs), Compute v2.1 (server
 * actions); metadata in the OpenStack format. Floating IPs are assigned to ports, not to servers.
 *
 * token_file contains the lines of an openrc file: OS_AUTH_URL, and either OS_APPLICATION_CREDENTIAL_ID with
 * OS_APPLICATION_CREDENTIAL_SECRET, or OS_USERNAME, OS_PASSWORD, OS_USER_DOMAIN_NAME and the project
 * (OS_PROJECT_ID, or OS_PROJECT_NAME with OS_PROJECT_DOMAIN_NAME). OS_REGION_NAME selects one of several
 * regions. A domain may also be given by ID (OS_USER_DOMAIN_ID, OS_PROJECT_DOMAIN_ID).
 */

#include <errno.h>
#include <string.h>
#include <time.h>

#include "base/buf.h"
#include "base/fault.h"
#include "cloud/api.h"
#include "cloud/auth.h"
#include "cloud/cloud.h"
#include "cloud/openrc.h"
#include "http/http.h"
#include "text/json.h"

#define KEYSTONE_TOKEN_MAX 16384 /* header size in bytes; a Fernet token takes about 200 */
#define APP_CREDENTIAL_SECRET_VAR "OS_APPLICATION_CREDENTIAL_SECRET"

static const struct cloud_error_rule error_rules[] = {
	{409, NULL, CLOUD_ERR_BUSY},
	{412, NULL, CLOUD_ERR_BUSY},
	{413, NULL, CLOUD_ERR_RATE_LIMITED},
	{406, NULL, CLOUD_ERR_BAD_REQUEST}, /* the microversion is not supported */
	{0, NULL, CLOUD_ERR_TRANSIENT},
};

/* Returns the setting `name`, or else `other`, as a new JSON string; or NULL. */
static json_t *setting_as_json(const struct cloud *cloud, const char *name, const char *other)
{
	const char *value = openrc_get(cloud->openrc_settings, name);

	return json_string(value || !other ? value : openrc_get(cloud->openrc_settings, other));
}

/* Returns a reference to a domain, by ID or by name. */
static json_t *keystone_domain_json(const struct cloud *cloud, const char *id, const char *name)
{
	const char *const settings[][2] = {
		{id, "id"},
		{name, "name"},
		{"OS_DEFAULT_DOMAIN_ID", "id"},
		{"OS_DEFAULT_DOMAIN", "id"},
		{"OS_DEFAULT_DOMAIN_NAME", "name"},
		{"OS_DOMAIN_ID", "id"},
		{"OS_DOMAIN_NAME", "name"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(settings); i++) {
		const char *value = openrc_get(cloud->openrc_settings, settings[i][0]);

		if (value)
			return json_pack("{s:s}", settings[i][1], value);
	}
	return json_pack("{s:s}", "name", "Default");
}

/* Returns a reference to the project: its ID, or its name and domain. "Tenant" is the old term. */
static json_t *keystone_project_json(const struct cloud *cloud)
{
	const bool named = openrc_get(cloud->openrc_settings, "OS_PROJECT_NAME");
	json_t *id = setting_as_json(cloud, "OS_PROJECT_ID", named ? NULL : "OS_TENANT_ID");

	if (id)
		return json_pack("{s:o}", "id", id);
	return json_pack("{s:o,s:o}", "name",
			 setting_as_json(cloud, "OS_PROJECT_NAME", "OS_TENANT_NAME"), "domain",
			 keystone_domain_json(cloud, "OS_PROJECT_DOMAIN_ID",
					      "OS_PROJECT_DOMAIN_NAME"));
}

/* Returns a reference to the user: its name and domain, or its ID. */
static json_t *keystone_user_json(const struct cloud *cloud)
{
	json_t *name = setting_as_json(cloud, "OS_USERNAME", NULL);

	if (!name)
		return json_pack("{s:o}", "id", setting_as_json(cloud, "OS_USER_ID", NULL));
	return json_pack("{s:o,s:o}", "name", name, "domain",
			 keystone_domain_json(cloud, "OS_USER_DOMAIN_ID", "OS_USER_DOMAIN_NAME"));
}

static json_t *keystone_app_credential_auth(const struct cloud *cloud)
{
	json_t *id = setting_as_json(cloud, "OS_APPLICATION_CREDENTIAL_ID", NULL);
	json_t *secret = setting_as_json(cloud, APP_CREDENTIAL_SECRET_VAR, NULL);
	json_t *credential =
		id ? json_pack("{s:o,s:o}", "id", id, "secret", secret) :
		     json_pack("{s:o,s:o,s:o}", "name",
			       setting_as_json(cloud, "OS_APPLICATION_CREDENTIAL_NAME", NULL),
			       "user", keystone_user_json(cloud), "secret", secret);

	return json_pack("{s:{s:{s:[s],s:o}}}", "auth", "identity", "methods",
			 "application_credential", "application_credential", credential);
}

static json_t *keystone_password_auth(const struct cloud *cloud)
{
	AUTO_JSON json_t *user = keystone_user_json(cloud);

	if (json_object_set_new(user, "password", setting_as_json(cloud, "OS_PASSWORD", NULL)))
		return NULL;
	return json_pack("{s:{s:{s:[s],s:{s:O}},s:{s:o}}}", "auth", "identity", "methods",
			 "password", "password", "user", user, "scope", "project",
			 keystone_project_json(cloud));
}

static void keystone_add_region(struct buf *regions, const char *id)
{
	const size_t length = strlen(id);

	for (const char *line = regions->data; *line; line += strcspn(line, "\n") + 1)
		if (!strncmp(line, id, length) && line[length] == '\n')
			return;
	buf_addf(regions, "%s\n", id);
}

/* Stores the region's public endpoints as TYPE=URL lines. */
static int keystone_save_catalog(struct cloud *cloud, const json_t *response)
{
	AUTO_BUF struct buf services = BUF_INIT;
	AUTO_BUF struct buf regions = BUF_INIT;
	char type[64], interface[32], id[128], url[512];
	const char *wanted = cloud->config->region ?:
				     openrc_get(cloud->openrc_settings, "OS_REGION_NAME");

	JSON_EACH(service, json_at(response, "token.catalog")) {
		JSON_EACH(e, json_object_get(service, "endpoints")) {
			if (!json_scalar_text_at(service, "type", type, sizeof(type)) ||
			    !json_scalar_text_at(e, "interface", interface, sizeof(interface)) ||
			    !json_scalar_text_at(e, "url", url, sizeof(url)) ||
			    strchr(type, '\n') || strchr(url, '\n'))
				continue;
			if (!json_scalar_text_at(e, "region", id, sizeof(id)))
				*id = '\0';
			if (*id && !strcmp(type, "compute")) /* a search must cover every region */
				keystone_add_region(&regions, id);
			/* The token is sent to this URL, so it must be encrypted. */
			if (strcmp(interface, "public") || strncmp(url, "https://", 8) ||
			    (wanted && strcmp(id, wanted) != 0))
				continue;
			buf_addf(&services, "%s=%s\n", type, url);
		}
	}
	free(cloud->service_catalog);
	cloud->service_catalog = buf_error(&services) ? NULL : strdup(services.data);
	free(cloud->openstack_compute_regions);
	cloud->openstack_compute_regions = buf_error(&regions) ? NULL : strdup(regions.data);
	return cloud->service_catalog && cloud->openstack_compute_regions ? 0 : -ENOMEM;
}

static int keystone_save_login(struct cloud *cloud, const struct http_response *response,
			       struct fault *fault)
{
	AUTO_FREE char *token = malloc(KEYSTONE_TOKEN_MAX);
	AUTO_JSON json_t *json = NULL;
	struct tm tm = {.tm_year = 0};
	char until[64];
	int r;

	if (response->status != 201)
		return auth_report_login_error_and_wait(
			cloud, response, response->status == 401 || response->status == 403, "",
			fault);
	if (!token || !http_response_header(response, "x-subject-token", token, KEYSTONE_TOKEN_MAX))
		return fault_set(fault, FAULT_GENERIC, -EBADMSG,
				 "OpenStack: the login response contains no token");
	r = json_parse(response->body.data, response->body.length, fault, &json);
	if (!r && !json_array_size(json_at(json, "token.catalog")))
		r = fault_set(fault, FAULT_GENERIC, -EBADMSG,
			      "OpenStack: the login response contains no service catalog");
	if (!r)
		r = keystone_save_catalog(cloud, json);
	if (!r)
		r = secret_copy(token, fault, &cloud->login_or_sts_token);
	if (!r && json_scalar_text_at(json, "token.expires_at", until, sizeof(until)) &&
	    strptime(until, "%Y-%m-%dT%H:%M:%S", &tm))
		login_cache_save(cloud, timegm(&tm));
	explicit_bzero(token, KEYSTONE_TOKEN_MAX);
	return r;
}

static int keystone_login_once(struct cloud *cloud, struct fault *fault)
{
	static const char *const headers[] = {"Content-Type: application/json", NULL};
	const char *auth_url = openrc_get(cloud->openrc_settings, "OS_AUTH_URL");
	AUTO_HTTP_RESPONSE struct http_response response = HTTP_RESPONSE_INIT;
	AUTO_BUF struct buf url = BUF_INIT;
	AUTO_JSON json_t *body = keystone_app_credential_auth(cloud);
	AUTO_FREE char *text = NULL;
	struct http_request request = {.method = "POST", .headers = headers};
	int r;

	/* An unedited file from the dashboard prompts for the password or omits it. */
	if (!body && openrc_get(cloud->openrc_settings, "OS_USERNAME") &&
	    !openrc_get(cloud->openrc_settings, "OS_PASSWORD"))
		return fault_set(
			fault, FAULT_ARGS, -EINVAL,
			"token_file: OS_PASSWORD must be the password itself, not $OS_PASSWORD_INPUT; in clouds.yaml, add password");
	if (!body)
		body = keystone_password_auth(cloud);
	if ((!auth_url && !cloud->config->api_url) || !body)
		return fault_set(
			fault, FAULT_ARGS, -EINVAL,
			"token_file must be an openrc file or clouds.yaml with OS_AUTH_URL and an application credential or a user");
	buf_adds(&url, cloud->config->api_url ?: auth_url);
	url_trim_suffix(&url, "/");
	url_trim_suffix(&url, "/v2.0");
	if (url.length < 3 || strcmp(url.data + url.length - 3, "/v3"))
		buf_adds(&url, "/v3");
	buf_adds(&url, "/auth/tokens");
	if (strncmp(url.data, "https://", 8))
		return fault_set(fault, FAULT_ARGS, -EINVAL, "%s must begin with https://",
				 cloud->config->api_url ? "api_url" : "token_file: OS_AUTH_URL");
	text = json_dumps(body, JSON_COMPACT); /* after the checks, because it must be wiped */
	if (!text)
		return fault_no_memory(fault);
	request.url = url.data;
	request.body = text;
	r = http_perform(cloud->api_session, &request, cloud->deadline, fault, &response);
	explicit_bzero(text, strlen(text));
	return r ? r : keystone_save_login(cloud, &response, fault);
}

/*
 * Sets login_or_sts_token and service_catalog. Returns 0, -EACCES if the login is refused, or -errno.
 * No shell runs the file, so a secret may have been written without the escapes that a shell needs.
 */
static int keystone_login(struct cloud *cloud, struct fault *fault)
{
	const bool application = openrc_get(cloud->openrc_settings, APP_CREDENTIAL_SECRET_VAR);
	const char *name = application ? APP_CREDENTIAL_SECRET_VAR : "OS_PASSWORD";
	json_t *literal = json_object_get(
		cloud->openrc_settings,
		application ? OPENRC_UNEXPANDED_KEY_PREFIX APP_CREDENTIAL_SECRET_VAR :
			      OPENRC_UNEXPANDED_KEY_PREFIX "OS_PASSWORD");
	const int r = keystone_login_once(cloud, fault);

	if (r != -EACCES || !literal ||
	    json_equal(literal, json_object_get(cloud->openrc_settings, name)) ||
	    json_object_set(cloud->openrc_settings, name, literal))
		return r;
	*fault = FAULT_INIT;
	return keystone_login_once(cloud, fault);
}

/* Appends the public endpoint of a service type (NULL: "compute"). Returns 0 or -ENOENT. */
static int keystone_append_endpoint(const struct cloud *cloud, const char *type,
				    struct fault *fault, struct buf *url)
{
	const char *service = type ? type : "compute";
	const size_t length = strlen(service);

	for (const char *line = cloud->service_catalog; line && *line;
	     line += strcspn(line, "\n")) {
		line += *line == '\n';
		if (strncmp(line, service, length) || line[length] != '=')
			continue;
		buf_add(url, line + length + 1, strcspn(line + length + 1, "\n"));
		if (buf_error(url))
			return buf_error(url);
		url_trim_suffix(url, "/");
		/* Some catalogs include the version, which our paths contain too. */
		if (!strcmp(service, "network"))
			url_trim_suffix(url, "/v2.0");
		return 0;
	}
	return fault_set(
		fault, FAULT_ARGS, -ENOENT,
		"OpenStack's service catalog lists no public HTTPS endpoint for %s in this region",
		service);
}

/*
 * Lists the regions that have a compute service. The request is sent only to trigger a login, whose
 * response contains the service catalog.
 */
static int openstack_list_regions(struct cloud *cloud, struct fault *fault, struct buf *names)
{
	const int r = api_request(cloud, &cloud->provider->power_api->check_login, fault, NULL);

	if (!r && cloud->openstack_compute_regions)
		buf_adds(names, cloud->openstack_compute_regions);
	return r > 0 ? -EIO : r;
}

static const struct cloud_address_api openstack_floating_api = {
	.find_ip_id = {"GET", .service = "network",
		       .path = "/v2.0/floatingips?floating_ip_address={ip}"},
	.ip_id_field = "floatingips[floating_ip_address={ip}].id",
	.ip_id_response_required_field = "floatingips",
	.read_address = {"GET", .service = "network", .path = "/v2.0/floatingips/{ip_id}"},
	.assign = {"PUT", .service = "network", .path = "/v2.0/floatingips/{ip_id}",
		   .body = "{\"floatingip\":{\"port_id\":\"{nic}\"}}"},
	.assign_to_private_ip = {"PUT", .service = "network", .path = "/v2.0/floatingips/{ip_id}",
				 .body = "{\"floatingip\":{\"port_id\":\"{nic}\","
					 "\"fixed_ip_address\":\"{private_ip}\"}}"},
	.unassign = {"PUT", .service = "network", .path = "/v2.0/floatingips/{ip_id}",
		     .body = "{\"floatingip\":{\"port_id\":null}}",
		     .extra_header_line = "If-Match: revision_number={operation_id}"},
	.unassign_arg_source_field = "floatingip.revision_number",
	.assignment_status_field = "floatingip.status",
	.pending_status = "DOWN",
	.failed_status = "ERROR",
	.private_ip_field = "floatingip.fixed_ip_address",
	.address_field = "floatingip.floating_ip_address",
	.owner_field = "floatingip.port_id",
	.owner_if_assigned_here = "{nic}",
	.release_check_metadata_query = {.path = "/latest/meta-data/public-ipv4",
					 .wanted_line = "{ip}"},
};

static const struct cloud_power_api openstack_power_api = {
	.id_format = CLOUD_SERVER_ID_UUID,
	.find_by_name = {"GET", .path = "/servers/detail?name=%5E{server_name}%24"},
	.list_servers = {"GET", .path = "/servers/detail?limit=500"},
	.next_page_request = {"GET", .path = "/servers/detail?limit=500&marker={page_token}"},
	/* Only without filters, limit and marker does Nova list the servers of a down cell. */
	.list_including_unreachable = {"GET", .path = "/servers/detail",
				       .extra_header_line = "OpenStack-API-Version: compute 2.69"},
	.list_items_field = "servers",
	.next_page_field = "servers_links[rel=next].href",
	.id_field = "id",
	.name_field = "name",
	.check_login = {"GET", .path = "/servers?limit=1"},
	.read_server = {"GET", .path = "/servers/{server}"},
	.power_on = {"POST", .path = "/servers/{server}/action", .body = "{\"os-start\":null}",
		     .ok_statuses = {202}},
	.power_off = {"POST", .path = "/servers/{server}/action", .body = "{\"os-stop\":null}",
		      .ok_statuses = {202}},
	/* Nova refuses to stop a paused server. Unlike unpause, this discards its memory. */
	.prepare_paused_for_off = {"POST", .path = "/servers/{server}/action",
				   .body = "{\"reboot\":{\"type\":\"HARD\"}}",
				   .ok_statuses = {202}},
	.server_object_field = "server",
	.state_field = "status",
	.on_states = CLOUD_STRING_LIST("ACTIVE"),
	.off_states = CLOUD_STRING_LIST("SHUTOFF", "SHELVED", "SHELVED_OFFLOADED"),
	.paused_states = CLOUD_STRING_LIST("PAUSED", "SUSPENDED"),
	.stopping_states = CLOUD_STRING_LIST("powering-off", "deleting", "shelving", "suspending",
					     "pausing", "rebooting_hard", "reboot_started_hard"),
	.busy_field = "OS-EXT-STS:task_state",
	.list_scope = CLOUD_SCOPE_REGION,
	.list_locations = openstack_list_regions,
};

const struct cloud_provider cloud_openstack = {
	.name = "openstack",
	.display_name = "OpenStack",
	.auth_method = CLOUD_AUTH_KEYSTONE,
	.login = keystone_login,
	.append_service_url = keystone_append_endpoint,
	.auth_header = "X-Auth-Token",
	.metadata_api =
		{
			.server_id = {.path = "/openstack/latest/meta_data.json",
				      .json_path = "uuid"},
			.nic = {.path = "/openstack/latest/network_data.json",
				.json_path = "links[0].vif_id"},
			.nic_by_mac = {.path = "/openstack/latest/network_data.json",
				       .json_path = "links[ethernet_mac_address={mac}].vif_id"},
		},
	.floating_api = &openstack_floating_api,
	.power_api = &openstack_power_api,
	.fence_agent =
		{
			.name = "fence_quorate_openstack",
			.vendor_url = "https://www.openstack.org",
			.example_params = "token_file=/etc/quorate/openrc",
			.help = "Nova may give a guest a minute to shut down, so set pcmk_off_timeout and "
				"pcmk_reboot_timeout to at least 120 s. api_url is the URL of the identity "
				"service and overrides OS_AUTH_URL.",
			.token_file_help =
				"A regular file owned by root, mode 0600, in openrc or clouds.yaml format: "
				"OS_AUTH_URL, and either OS_APPLICATION_CREDENTIAL_ID with "
				"OS_APPLICATION_CREDENTIAL_SECRET, or a user, password and project.",
			.optional_params = "region profile",
		},
	.poll_interval_ms = 1000,
	.error_code_field = "NeutronError.type",
	.error_text_field = "NeutronError.message",
	.error_rules = error_rules,
};
