// SPDX-License-Identifier: BSD-3-Clause
/*
 * https://learn.microsoft.com/rest/api/compute/virtual-machines : power and instance view;
 * https://learn.microsoft.com/rest/api/virtualnetwork : public IP addresses, network interfaces;
 * the login of a service principal:
 * https://learn.microsoft.com/entra/identity-platform/v2-oauth2-client-creds-grant-flow
 *
 * A public address belongs to an IP configuration of an interface, which can only be written as a
 * whole. {nic} and {owner} name such configurations: "web-1-nic/ipConfigurations/ipconfig1".
 */

#include <ctype.h>
#include <errno.h>
#include <fnmatch.h>
#include <string.h>
#include <strings.h>

#include "base/buf.h"
#include "base/encoding.h"
#include "base/fault.h"
#include "cloud/api.h"
#include "cloud/auth.h"
#include "cloud/cloud.h"
#include "text/json.h"

#define API_BASE_URL "https://management.azure.com"
#define VM_METADATA_PATH(name)                                                                     \
	"/metadata/instance/compute/" name "?api-version=2021-02-01&format=text"
#define IDENTITY_TOKEN_PATH                                                                        \
	"/metadata/identity/oauth2/token?api-version=2018-02-01&resource={audience}%2F"
#define SUBSCRIPTION_VMS_PATH                                                                      \
	"/subscriptions/{project}/providers/Microsoft.Compute/virtualMachines?" COMPUTE_API_VERSION
#define VM_READ_PERMISSION "Microsoft.Compute/virtualMachines/read"
#define VM_POWER_OFF_PERMISSION "Microsoft.Compute/virtualMachines/powerOff/action"
#define AZURE_PAGES_MAX 1000
#define RESOURCE_GROUP_VMS_PATH                                                                    \
	"/subscriptions/{project}/resourceGroups/{group}/providers/Microsoft.Compute/"             \
	"virtualMachines"
#define COMPUTE_API_VERSION "api-version=2024-07-01"
#define VM_LIST_PATH RESOURCE_GROUP_VMS_PATH "?" COMPUTE_API_VERSION
#define VM_PATH(action) RESOURCE_GROUP_VMS_PATH "/{server}" action "?" COMPUTE_API_VERSION
#define NETWORK_API_PATH                                                                           \
	"/subscriptions/{project}/resourceGroups/{group}/providers/Microsoft.Network/"
#define NETWORK_API_VERSION "api-version=2024-05-01"
#define PUBLIC_IPS_PATH NETWORK_API_PATH "publicIPAddresses"
#define INTERFACES_PATH NETWORK_API_PATH "networkInterfaces/"
#define IP_CONFIGS_URL_SEGMENT "/ipConfigurations/"

static const struct cloud_error_rule error_rules[] = {
	{409, NULL, CLOUD_ERR_BUSY}, /* "OperationNotAllowed", "AttachDiskWhileBeingDetached" ... */
	{412, NULL, CLOUD_ERR_BUSY}, /* the ETag has changed */
	{0, NULL, CLOUD_ERR_TRANSIENT},
};

static const char *azure_login_url(const struct cloud *cloud)
{
	const char *api = cloud->variables.audience;

	return strcasestr(api, "//management.chinacloudapi.cn") ?
		       "https://login.chinacloudapi.cn" :
	       strcasestr(api, "//management.usgovcloudapi.net") ?
		       "https://login.microsoftonline.us" :
		       "https://login.microsoftonline.com";
}

/*
 * Reads a setting from token_file: a line with the variable that Azure's tools use, or a member of
 * the JSON that `az ad sp create-for-rbac` prints, without or with --json-auth.
 */
static bool read_login_setting(const struct cloud *cloud, const char *variable, const char *member,
			       const char *sdk_member, struct secret *ret_value)
{
	AUTO_JSON json_t *json = NULL;
	const char *text = cloud->credentials.text;

	if (json_parse(text, strlen(text), NULL, &json))
		return !secret_find_value(&cloud->credentials, variable, ret_value) &&
		       *ret_value->text;
	text = json_string_value(json_object_get(json, member)) ?: json_string_at(json, sdk_member);
	return text && !secret_copy(text, NULL, ret_value);
}

/* A client ID without a secret selects one of the machine's user-assigned managed identities. */
static int login_managed_identity(struct cloud *cloud, const char *client, struct fault *fault)
{
	static const struct metadata_query chosen = {.path = IDENTITY_TOKEN_PATH
						     "&client_id={identity_client_id}",
						     .retry_not_found = true};
	int r = template_var_set(cloud->variables.identity_client_id, client);

	if (r)
		return fault_set(fault, FAULT_ARGS, -EINVAL,
				 "token_file: AZURE_CLIENT_ID is too long");
	r = auth_fetch_instance_token(cloud, &chosen, fault);
	if (r)
		fault_prepend(
			fault,
			"AZURE_CLIENT_ID without AZURE_CLIENT_SECRET selects a managed identity: ");
	return r;
}

/* Returns LOGIN_NOT_NEEDED if token_file names no identity, and thus holds an access token. */
static int azure_login(struct cloud *cloud, struct fault *fault)
{
	AUTO_SECRET struct secret tenant = SECRET_INIT, client = SECRET_INIT, secret = SECRET_INIT;
	AUTO_SECRET struct secret authority = SECRET_INIT;
	AUTO_BUF struct buf url = BUF_INIT;
	AUTO_BUF struct buf form = BUF_INIT;
	const bool has_tenant =
		read_login_setting(cloud, "AZURE_TENANT_ID", "tenant", "tenantId", &tenant);
	const bool has_client =
		read_login_setting(cloud, "AZURE_CLIENT_ID", "appId", "clientId", &client);
	const bool has_secret = read_login_setting(cloud, "AZURE_CLIENT_SECRET", "password",
						   "clientSecret", &secret);
	const bool has_authority = read_login_setting(cloud, "AZURE_AUTHORITY_HOST", NULL,
						      "activeDirectoryEndpointUrl", &authority);

	if (!has_tenant && !has_client && !has_secret)
		return LOGIN_NOT_NEEDED;
	if (has_client && !has_secret)
		return login_managed_identity(cloud, client.text, fault);
	if (!has_tenant || !has_client)
		return fault_set(
			fault, FAULT_ARGS, -EINVAL,
			"token_file must contain AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET");
	buf_adds(&url, has_authority ? authority.text : azure_login_url(cloud));
	url_trim_suffix(&url, "/");
	buf_adds(&url, "/");
	percent_encode(&url, tenant.text, "");
	buf_adds(&url, "/oauth2/v2.0/token");
	buf_adds(&form, "grant_type=client_credentials&client_id=");
	percent_encode(&form, client.text, "");
	buf_adds(&form, "&client_secret=");
	percent_encode(&form, secret.text, "");
	buf_adds(&form, "&scope=");
	percent_encode(&form, cloud->variables.audience, "");
	percent_encode(&form, "/.default", "");
	return buf_error(&url) ? buf_error(&url) : oauth_login(cloud, url.data, &form, fault);
}

/*
 * Searches all readable resource groups of the subscription for the virtual machine {server_name}, and
 * sets {found_value} to its resource group.
 */
static int azure_find_vm_resource_group(struct cloud *cloud, struct fault *fault)
{
	static const struct cloud_request first = {"GET", .path = SUBSCRIPTION_VMS_PATH};
	static const struct cloud_request more = {"GET", .path = SUBSCRIPTION_VMS_PATH
							 "&$skiptoken={page_token}"};
	int r = template_set_page_token(&cloud->variables, "");

	for (int page = 0; page < AZURE_PAGES_MAX && r >= 0; page++) {
		AUTO_JSON json_t *response = NULL;

		r = api_request(cloud, page ? &more : &first, fault, &response);
		if (r)
			return r;
		if (!json_is_array(json_at(response, "value")))
			return fault_set(fault, FAULT_GENERIC, -EBADMSG,
					 "Azure: the response is not a list of machines");
		JSON_EACH(machine, json_at(response, "value")) {
			const char *name = json_string_at(machine, "name");
			const char *id = json_string_at(machine, "id");
			const char *group = id ? strcasestr(id, "resourceGroups/") : NULL;

			if (name && !strcasecmp(name, cloud->variables.server_name))
				return template_var_set(cloud->variables.found_value,
							group ?: "another resource group");
		}
		r = page_token_advance(cloud, response, "nextLink", fault);
		if (!r)
			return 0;
	}
	return r < 0 ? r :
		       fault_set(fault, FAULT_GENERIC, -E2BIG,
				 "Azure: the list of machines has too many pages");
}

static bool patterns_match_action(const json_t *patterns, const char *action)
{
	JSON_EACH(pattern, patterns)
		if (json_is_string(pattern) &&
		    !fnmatch(json_string_value(pattern), action, FNM_CASEFOLD))
			return true;
	return false;
}

static bool roles_permit_action(const json_t *roles, const char *action)
{
	JSON_EACH(role, roles)
		if (patterns_match_action(json_at(role, "actions"), action) &&
		    !patterns_match_action(json_at(role, "notActions"), action))
			return true;
	return false;
}

/* The subscription's list silently omits the resource groups that the identity may not read. */
static int azure_check_can_list_all_vms(struct cloud *cloud, struct fault *fault)
{
	static const struct cloud_request request = {
		"GET",
		.path = "/subscriptions/{project}/providers/Microsoft.Authorization/permissions?api-version=2022-04-01",
		.ok_statuses = {200, 404}};
	AUTO_JSON json_t *response = NULL;
	const int r = api_request(cloud, &request, fault, &response);
	const json_t *roles = json_at(response, "value");

	if (r != -EACCES && (r || !roles)) /* an API without this request shows no restriction */
		return r;
	if (roles_permit_action(roles, VM_READ_PERMISSION))
		return 0;
	return fault_set(fault, FAULT_PERM, -EACCES,
			 "Azure: the identity needs " VM_READ_PERMISSION
			 " in the whole subscription");
}

/* Returns the part of an ID after the prefix, ignoring case, or the whole ID if it is outside the prefix. */
static const char *relative_id(const struct cloud *cloud, const char *id, const char *prefix)
{
	AUTO_BUF struct buf filled = BUF_INIT;

	if (!id || template_expand(&cloud->variables, prefix, &filled))
		return id;
	return strncasecmp(id, filled.data, filled.length) ? id : id + filled.length;
}

/*
 * Shortens {owner} to a name relative to the resource group. Any other owner keeps its full ID,
 * because names are unique only within a group, and the address cannot be moved from it.
 */
static int azure_shorten_and_check_owner(struct cloud *cloud, const json_t *response,
					 struct fault *fault)
{
	char *owner = cloud->variables.owner;
	const char *relative = relative_id(cloud, owner, INTERFACES_PATH);

	memmove(owner, relative, strlen(relative) + 1);
	if (*owner == '/')
		return set_ip_delivery_problem(
			cloud, IP_DELIVERY_BLOCKED,
			"cannot move %s: its owner is not a network interface in the resource group: %.150s",
			cloud->variables.ip, owner);
	return 0;
}

/* Sends a request for the interface that an IP configuration belongs to. */
static int azure_send_interface_request(struct cloud *cloud, const char *configuration,
					struct cloud_request request, struct fault *fault,
					json_t **ret_interface)
{
	AUTO_BUF struct buf path = BUF_INIT;
	int r = API_NOT_FOUND;

	buf_addf(&path, "%s%.*s?%s", INTERFACES_PATH, (int)strcspn(configuration, "/"),
		 configuration, NETWORK_API_VERSION);
	request.path = path.data;
	if (*configuration != '/')
		r = buf_error(&path) ?: api_request(cloud, &request, fault, ret_interface);
	if (r == API_NOT_FOUND)
		return fault_set(fault, FAULT_ARGS, -ENOENT,
				 "Azure: this resource group has no network interface %.160s",
				 configuration);
	return r;
}

static int azure_get_interface(struct cloud *cloud, const char *configuration, struct fault *fault,
			       json_t **ret_interface)
{
	const int r = azure_send_interface_request(cloud, configuration,
						   (struct cloud_request){.method = "GET"}, fault,
						   ret_interface);

	return r > 0 ? -EIO : r;
}

/* Compares "00-0D-3A-..." with "00:0d:3a:...". */
static bool mac_equals(const char *theirs, const char *ours)
{
	for (; theirs && ours && *theirs; theirs++, ours++)
		if (tolower((unsigned char)*theirs) != *ours && !(*theirs == '-' && *ours == ':'))
			return false;
	return theirs && ours && !*ours;
}

#define IP_CONFIG_ID_JSON_PATH                                                                     \
	"properties.ipConfigurations[properties.privateIPAddress={private_ip}].id"

/* Chooses among a machine's interfaces: the one with private_ip, the named one, or the primary one. */
static int azure_choose_interface(struct cloud *cloud, const json_t *all, struct fault *fault)
{
	const struct cloud_config *c = cloud->config;
	const size_t count = json_array_size(all);
	const json_t *primary = json_at(all, "[properties.primary=true].id");
	const char *chosen = json_string_value(primary ? primary : json_at(all, "[0].id"));

	for (size_t i = 0; count > 1 && (c->private_ip || c->mac) && i < count; i++) {
		const char *id = json_string_at(json_array_get(all, i), "id");
		const char *name = relative_id(cloud, id, INTERFACES_PATH);
		AUTO_JSON json_t *interface = NULL;
		char text[TEMPLATE_VAR_SIZE];
		const int r = name && *name != '/' ?
				      azure_get_interface(cloud, name, fault, &interface) :
				      0;

		if (r)
			return r;
		if (c->private_ip ?
			    cloud_json_text_at(cloud, interface, IP_CONFIG_ID_JSON_PATH, text) !=
				    NULL :
			    mac_equals(json_string_at(interface, "properties.macAddress"), c->mac))
			chosen = id;
	}
	if (!chosen)
		return fault_set(
			fault, FAULT_ARGS, -ENOENT,
			"Azure: this resource group has no machine %.80s with an interface",
			cloud->variables.server);
	return template_var_set(cloud->variables.nic, relative_id(cloud, chosen, INTERFACES_PATH));
}

/* Finds the IP configuration that gets the address: the one with private_ip, or the primary one. */
static int azure_find_ip_config(struct cloud *cloud, struct fault *fault)
{
	static const struct cloud_request machine = {"GET", .path = VM_PATH("")};
	const char *wanted = cloud->config->private_ip;
	struct template_vars *v = &cloud->variables;
	AUTO_JSON json_t *response = NULL, *interface = NULL;
	char id[TEMPLATE_VAR_SIZE];
	int r = 0;

	(void)template_var_set(v->private_ip, wanted);
	if (!*v->nic)
		r = api_request(cloud, &machine, fault, &response);
	if (r >= 0 && !*v->nic)
		r = azure_choose_interface(
			cloud, json_at(response, "properties.networkProfile.networkInterfaces"),
			fault);
	if (r || (*v->nic != '/' && strchr(v->nic, '/')))
		return r;
	(void)template_var_set(id, v->nic);
	r = azure_get_interface(cloud, relative_id(cloud, id, INTERFACES_PATH), fault, &interface);
	if (r)
		return r;
	if (!cloud_json_text_at(cloud, interface,
				wanted ? IP_CONFIG_ID_JSON_PATH :
					 "properties.ipConfigurations[properties.primary=true].id",
				id))
		return fault_set(fault, FAULT_ARGS, -ENOENT,
				 "private_ip: the interface %.80s has no address %s", v->nic,
				 wanted ? wanted : "that is marked as primary");
	return template_var_set(v->nic, relative_id(cloud, id, INTERFACES_PATH));
}

/* Returns the properties of a configuration of the interface, or NULL. */
static json_t *azure_ip_config_properties(const json_t *interface, const char *configuration)
{
	const char *segment = strcasestr(configuration, IP_CONFIGS_URL_SEGMENT);

	JSON_EACH(item, json_at(interface, "properties.ipConfigurations")) {
		const char *name = json_string_at(item, "name");

		if (segment && name && !strcasecmp(name, segment + strlen(IP_CONFIGS_URL_SEGMENT)))
			return json_object_get(item, "properties");
	}
	return NULL;
}

/* Returns the name of its public address unless that is the floating one; otherwise NULL. */
static const char *azure_other_public_ip(const struct cloud *cloud, const json_t *properties)
{
	const char *name = relative_id(cloud, json_string_at(properties, "publicIPAddress.id"),
				       PUBLIC_IPS_PATH "/");

	return name && strcasecmp(name, cloud->variables.ip_id) != 0 ? name : NULL;
}

/* Checks that this server's IP configuration has no other public address; it can hold only one. */
static int azure_check_ip_config_usable(const struct cloud *cloud, const json_t *interface,
					struct fault *fault)
{
	const struct template_vars *v = &cloud->variables;
	const json_t *properties = azure_ip_config_properties(interface, v->nic);
	const char *other = azure_other_public_ip(cloud, properties);
	const char *location = json_string_at(interface, "location");

	if (!properties)
		return fault_set(fault, FAULT_ARGS, -ENOENT,
				 "Azure: cannot find the IP configuration %.160s", v->nic);
	if (other)
		return fault_set(
			fault, FAULT_ARGS, -EADDRINUSE,
			"%s would replace %.80s on this server; set private_ip to another address",
			v->ip, other);
	if (location && *v->assign_property && strcasecmp(location, v->assign_property) != 0)
		return fault_set(fault, FAULT_ARGS, -EADDRINUSE,
				 "cannot attach %s: it is in %.40s, and this server is in %.40s",
				 v->ip, v->assign_property, location);
	return 0;
}

static int azure_check_assignable(struct cloud *cloud, struct fault *fault)
{
	AUTO_JSON json_t *interface = NULL;
	const int r = azure_get_interface(cloud, cloud->variables.nic, fault, &interface);

	return r ? r : azure_check_ip_config_usable(cloud, interface, fault);
}

static bool has_provisioning_state(const json_t *interface, const char *wanted)
{
	const char *state = json_string_at(interface, "properties.provisioningState");

	return state && !strcasecmp(state, wanted);
}

/* The state reveals an unfinished or failed update even if the operation could not be read. */
static int azure_check_provisioning_state(struct cloud *cloud, struct fault *fault)
{
	const char *nic = cloud->variables.nic;
	AUTO_JSON json_t *interface = NULL;
	const int r = azure_get_interface(cloud, nic, fault, &interface);

	if (!r && has_provisioning_state(interface, "Updating"))
		return set_ip_delivery_problem(cloud, IP_DELIVERY_PENDING,
					       "Azure is still updating %.160s", nic);
	if (!r && has_provisioning_state(interface, "Failed"))
		return set_ip_delivery_problem(cloud, IP_DELIVERY_NEEDS_REASSIGN,
					       "Azure failed to update %.160s", nic);
	return r;
}

/* Writes the interface unless it has changed since it was read. */
static int azure_update_interface(struct cloud *cloud, const char *configuration,
				  const json_t *interface, struct fault *fault)
{
	const char *etag = json_string_at(interface, "etag");
	AUTO_FREE char *text = json_dumps(interface, JSON_COMPACT);
	AUTO_BUF struct buf header = BUF_INIT;
	struct cloud_request request = {"PUT", .body = text, .body_is_literal = true,
					.ok_statuses = {200, 201, 202}};

	if (!etag || strpbrk(etag, "\r\n"))
		return fault_set(fault, FAULT_GENERIC, API_BUSY,
				 "Azure returned the interface %.80s without an ETag",
				 configuration);
	buf_addf(&header, "If-Match: %s", etag);
	request.extra_header_line = header.data;
	return text && !buf_error(&header) ?
		       azure_send_interface_request(cloud, configuration, request, fault, NULL) :
		       -ENOMEM;
}

/* Assigns the address to {nic}, or removes it from {owner}, by a read-modify-write of the interface. */
static int azure_change_assignment(struct cloud *cloud, bool assign, struct fault *fault,
				   json_t **ret_json)
{
	const struct template_vars *v = &cloud->variables;
	const char *configuration = assign ? v->nic : v->owner;
	AUTO_JSON json_t *interface = NULL;
	AUTO_BUF struct buf id = BUF_INIT;
	json_t *properties;
	int r = azure_get_interface(cloud, configuration, fault, &interface);

	if (r)
		return r;
	properties = azure_ip_config_properties(interface, configuration);
	if (has_provisioning_state(interface, "Updating")) /* a write would cancel that update */
		return fault_set(fault, FAULT_GENERIC, API_BUSY, "Azure is still updating %.160s",
				 configuration);
	if (!properties || (!assign && azure_other_public_ip(cloud, properties)))
		return fault_set(fault, FAULT_GENERIC, API_BUSY, "Azure does not show %s on %.160s",
				 v->ip, configuration);
	if (!assign) {
		(void)json_object_del(properties, "publicIPAddress");
		return azure_update_interface(cloud, configuration, interface, fault);
	}
	r = azure_check_ip_config_usable(cloud, interface, fault);
	if (!r)
		r = template_expand(v, PUBLIC_IPS_PATH "/{ip_id}", &id);
	if (!r &&
	    json_object_set_new(properties, "publicIPAddress", json_pack("{s:s}", "id", id.data)))
		r = -ENOMEM;
	return r ? r : azure_update_interface(cloud, configuration, interface, fault);
}

static const struct cloud_address_api azure_floating_api = {
	.find_ip_id = {"GET", .path = PUBLIC_IPS_PATH "?" NETWORK_API_VERSION},
	.ip_id_next_page_request = {"GET", .path = PUBLIC_IPS_PATH "?" NETWORK_API_VERSION
								   "&$skiptoken={page_token}"},
	.ip_id_field = "value[properties.ipAddress={ip}].name",
	.ip_id_response_required_field = "value",
	.ip_id_next_page_field = "nextLink",
	.read_address = {"GET", .path = PUBLIC_IPS_PATH "/{ip_id}?" NETWORK_API_VERSION},
	.find_nic = azure_find_ip_config,
	.check_assignable = azure_check_assignable,
	.change_assignment = azure_change_assignment,
	.address_field = "properties.ipAddress",
	.owner_field = "properties.ipConfiguration.id",
	.postprocess_read_response = azure_shorten_and_check_owner,
	.verify_assignment = azure_check_provisioning_state,
	.poll_operation = {"GET", .path = "{operation_url}", .ok_statuses = {200, 202}},
	.assignment_status_field = "properties.provisioningState",
	.pending_status = "Updating",
	.failed_status = "Failed",
	.assign_property_field = "location",
	.shows_change_before_applied = true,
	.owner_if_assigned_here = "{nic}",
	.release_check_metadata_query =
		{.path = "/metadata/loadbalancer?api-version=2020-10-01",
		 .json_path =
			 "loadbalancer.publicIpAddresses[frontendIpAddress={ip}].frontendIpAddress"},
	.must_unassign_first = true,
	.required_params = "project group",
};

/* A list that has another page, or lacks the permission that was just used, is incomplete. */
static const char *azure_find_missing_permission(struct cloud *cloud, bool for_reset)
{
	static const struct cloud_request request = {
		"GET",
		.path = RESOURCE_GROUP_VMS_PATH
		"/{server}/providers/Microsoft.Authorization/permissions?api-version=2022-04-01",
		.ok_statuses = {200, 403}};
	struct fault ignored = FAULT_INIT;
	AUTO_JSON json_t *response = NULL;
	const json_t *roles;

	(void)api_request(cloud, &request, &ignored, &response);
	roles = json_at(response, "value");
	if (json_string_at(response, "nextLink") || !roles_permit_action(roles, VM_READ_PERMISSION))
		return NULL;
	return roles_permit_action(roles, VM_POWER_OFF_PERMISSION) ? NULL : VM_POWER_OFF_PERMISSION;
}

static const struct cloud_power_api azure_power_api = {
	.id_format = CLOUD_SERVER_ID_IS_NAME,
	.names_ignore_case = true,
	.list_servers = {"GET", .path = VM_LIST_PATH},
	.next_page_request = {"GET", .path = VM_LIST_PATH "&$skiptoken={page_token}"},
	.list_items_field = "value",
	.next_page_field = "nextLink",
	.id_field = "name",
	.name_field = "name",
	.check_login = {"GET", .path = VM_LIST_PATH},
	.read_server = {"GET", .path = VM_PATH("/instanceView")},
	.power_on = {"POST", .path = VM_PATH("/start"), .ok_statuses = {200, 202}},
	.power_off = {"POST",
		      .path = RESOURCE_GROUP_VMS_PATH
		      "/{server}/powerOff?skipShutdown=true&" COMPUTE_API_VERSION,
		      .ok_statuses = {200, 202}},
	.state_field = "statuses[code=PowerState/*].code",
	.server_required_field = "statuses",
	.on_states = CLOUD_STRING_LIST("PowerState/running"),
	.off_states = CLOUD_STRING_LIST("PowerState/stopped", "PowerState/deallocated"),
	.paused_states = CLOUD_STRING_LIST("HibernationState/Hibernated"),
	.stop_reason_field = "statuses[code=HibernationState/*].code",
	.prepare_paused_for_off = {"POST", .path = VM_PATH("/deallocate"),
				   .ok_statuses = {200, 202}},
	.stopping_states = CLOUD_STRING_LIST("PowerState/stopping", "PowerState/deallocating"),
	.busy_field = "statuses[code=ProvisioningState/updating].code",
	/* Per machine, Azure refills 12 reads and 4 changes a minute. */
	.min_read_interval_ms = 6000,
	.min_change_interval_ms = 15000,
	.list_scope = CLOUD_SCOPE_RESOURCE_GROUP,
	.own_location_query = {.path = VM_METADATA_PATH("resourceGroupName")},
	.own_project_query = {.path = VM_METADATA_PATH("subscriptionId")},
	.search_all_locations = azure_find_vm_resource_group,
	.check_can_list_all_servers = azure_check_can_list_all_vms,
	.poll_operation = {"GET", .path = "{operation_url}", .ok_statuses = {200, 202}},
	.required_params = "project group",
	.find_missing_permission = azure_find_missing_permission,
};

const struct cloud_provider cloud_azure = {
	.name = "azure",
	.display_name = "Azure",
	.base_url = API_BASE_URL,
	.auth_method = CLOUD_AUTH_INSTANCE_IDENTITY,
	.login = azure_login,
	.metadata_api =
		{
			.required_header_line = "Metadata: true",
			.server_id = {.path = VM_METADATA_PATH("name")},
			.access_token = {.path = IDENTITY_TOKEN_PATH, .retry_not_found = true},
		},
	.floating_api = &azure_floating_api,
	.power_api = &azure_power_api,
	.fence_agent =
		{
			.name = "fence_quorate_azure",
			.vendor_url = "https://azure.microsoft.com",
			.example_params = "project=11111111-2222-3333-4444-555555555555 group=web",
			.help = "The plug is the name of a virtual machine, and project is its subscription ID. "
				"The machine is powered off without a guest shutdown, and is not deallocated. The "
				"identity needs the role Virtual Machine Contributor in the resource group. "
				"list-status reports no states.",
			.token_file_help =
				"A regular file owned by root, mode 0600, with the lines AZURE_TENANT_ID=..., "
				"AZURE_CLIENT_ID=... and AZURE_CLIENT_SECRET=... of a service principal. "
				"Without a file, the instance's managed identity is used; a file with only "
				"AZURE_CLIENT_ID=... selects one of several.",
		},
	.operation_url_header = "Azure-AsyncOperation",
	.operation_state_field = "status",
	.operation_error_field = "error.message",
	.operation_running_states = CLOUD_STRING_LIST("InProgress", "Accepted", "Running"),
	.operation_done_states = CLOUD_STRING_LIST("Succeeded"),
	.operation_failed_states = CLOUD_STRING_LIST("Failed", "Canceled"),
	.poll_interval_ms = 1000,
	.error_code_field = "error.code",
	.error_text_field = "error.message",
	.error_rules = error_rules,
};
