// SPDX-License-Identifier: BSD-3-Clause
/* https://www.vultr.com/api/ : reserved IPs, instances; metadata v1 */

#include "base/fault.h"
#include "cloud/api.h"
#include "text/json.h"

static const struct cloud_error_rule error_rules[] = {
	{409, NULL, CLOUD_ERR_BUSY},
	{400, "*currently locked", CLOUD_ERR_BUSY},
	{400, NULL, CLOUD_ERR_MAYBE_APPLIED}, /* "already attached", even during a detach */
	{0, NULL, CLOUD_ERR_TRANSIENT},
};

static const struct cloud_address_api vultr_floating_api = {
	.find_ip_id = {"GET", .path = "/v2/reserved-ips?per_page=500&cursor={page_token}"},
	.ip_id_field = "reserved_ips[subnet={ip}].id",
	.ip_id_response_required_field = "reserved_ips",
	.ip_id_next_page_field = "meta.links.next",
	.read_address = {"GET", .path = "/v2/reserved-ips/{ip_id}"},
	.assign = {"POST", .path = "/v2/reserved-ips/{ip_id}/attach",
		   .body = "{\"instance_id\":\"{server}\"}", .ok_statuses = {204}},
	.unassign = {"POST", .path = "/v2/reserved-ips/{ip_id}/detach", .ok_statuses = {204}},
	.precondition =
		{
			.request = {"GET", .path = "/v2/instances/{server}"},
			.json_path = "instance.region",
			.expected = "{assign_property}",
			.error_message =
				"cannot attach {ip}: it is reserved in {assign_property}, and this server is in {found_value}",
		},
	.assign_property_field = "reserved_ip.region",
	.address_field = "reserved_ip.subnet",
	.owner_field = "reserved_ip.instance_id",
	.implied_ipv6_prefix_length = 64,
	.must_unassign_first = true,
	.unassign_is_unconditional = true,
	.is_untranslated = true,
};

static const char *vultr_find_missing_permission(struct cloud *cloud, bool for_reset)
{
	static const struct cloud_request request = {"GET", .path = "/v2/account"};
	struct fault ignored = FAULT_INIT;
	AUTO_JSON json_t *response = NULL;
	const json_t *acls;

	(void)api_request(cloud, &request, &ignored, &response);
	acls = json_at(response, "account.acls");
	return json_array_contains_text(acls, "subscriptions_view") &&
			       !json_array_contains_text(acls, "subscriptions") &&
			       !json_array_contains_text(acls, "root") ?
		       "the ACL subscriptions" :
		       NULL;
}

static const struct cloud_power_api vultr_power_api = {
	.id_format = CLOUD_SERVER_ID_UUID,
	.find_by_name = {"GET", .path = "/v2/instances?label={server_name}&per_page=500"},
	.list_servers = {"GET", .path = "/v2/instances?per_page=500"},
	.next_page_request = {"GET", .path = "/v2/instances?per_page=500&cursor={page_token}"},
	.list_items_field = "instances",
	.id_field = "id",
	.name_field = "label",
	.list_total_field = "meta.total",
	.next_page_field = "meta.links.next",
	.check_login = {"GET", .path = "/v2/instances?per_page=1"},
	.read_server = {"GET", .path = "/v2/instances/{server}"},
	.power_on = {"POST", .path = "/v2/instances/{server}/start", .ok_statuses = {204}},
	.send_power_on_once = true,
	.power_off = {"POST", .path = "/v2/instances/{server}/halt", .ok_statuses = {204}},
	.server_object_field = "instance",
	.state_field = "power_status",
	.off_is_idempotent = true,
	.on_states = CLOUD_STRING_LIST("running"),
	.off_states = CLOUD_STRING_LIST("stopped"),
	.find_missing_permission = vultr_find_missing_permission,
	.may_grant_permissions_elsewhere = true, /* in IAM policies, which the ACLs do not show */
};

const struct cloud_provider cloud_vultr = {
	.name = "vultr",
	.display_name = "Vultr",
	.base_url = "https://api.vultr.com",
	.metadata_api =
		{
			.server_id = {.path = "/v1/instance-v2-id"},
			.region = {.path = "/v1/region/regioncode"},
		},
	.floating_api = &vultr_floating_api,
	.power_api = &vultr_power_api,
	.fence_agent =
		{
			.name = "fence_vultr",
			.vendor_url = "https://www.vultr.com",
			.example_params = "token_file=/etc/quorate/vultr.token",
			.help = "The addresses of all nodes must be in the API key's access list.",
		},
	.poll_interval_ms = 1000,
	.error_text_field = "error",
	.error_rules = error_rules,
	.ipv6_api = &vultr_floating_api,
	.ipv6_needs_ip_id = true,
};
