// SPDX-License-Identifier: BSD-3-Clause
/* https://docs.digitalocean.com/reference/api/ : reserved IPs, droplets, metadata */

#include "cloud/provider.h"

static const struct cloud_error_rule error_rules[] = {
	{409, NULL, CLOUD_ERR_BUSY},
	{422, NULL, CLOUD_ERR_BUSY}, /* "already has a pending event" */
	{0, NULL, CLOUD_ERR_TRANSIENT},
};

/* IPv6 addresses use separate requests, and their actions cannot be polled. */
static const struct cloud_address_api digitalocean_ipv6_api = {
	.read_address = {"GET", .path = "/v2/reserved_ipv6/{ip}"},
	.assign = {"POST", .path = "/v2/reserved_ipv6/{ip}/actions",
		   .body = "{\"type\":\"assign\",\"droplet_id\":{server}}", .ok_statuses = {201}},
	.unassign = {"POST", .path = "/v2/reserved_ipv6/{ip}/actions",
		     .body = "{\"type\":\"unassign\"}", .ok_statuses = {201}},
	.address_field = "reserved_ipv6.ip",
	.owner_field = "reserved_ipv6.droplet.id",
	.ip_metadata_query = {.path = "/metadata/v1/reserved_ip/ipv6/ip_address"},
	.expected_metadata_value = "{ip}",
	.active_flag_metadata_query = {.path = "/metadata/v1/reserved_ip/ipv6/active"},
	.unassign_is_unconditional = true,
	.is_untranslated = true,
};

static const struct cloud_address_api digitalocean_floating_api = {
	.read_address = {"GET", .path = "/v2/reserved_ips/{ip}"},
	.assign = {"POST", .path = "/v2/reserved_ips/{ip}/actions",
		   .body = "{\"type\":\"assign\",\"droplet_id\":{server}}", .ok_statuses = {201}},
	.unassign = {"POST", .path = "/v2/reserved_ips/{ip}/actions",
		     .body = "{\"type\":\"unassign\"}", .ok_statuses = {201}},
	.poll_operation = {"GET", .path = "/v2/reserved_ips/{ip}/actions/{operation_id}"},
	.address_field = "reserved_ip.ip",
	.owner_field = "reserved_ip.droplet.id",
	.op_in_progress_field = "reserved_ip.locked",
	.ip_metadata_query = {.path = "/metadata/v1/reserved_ip/ipv4/ip_address"},
	.expected_metadata_value = "{ip}",
	.active_flag_metadata_query = {.path = "/metadata/v1/reserved_ip/ipv4/active"},
	.unassign_is_unconditional = true,
};

static const struct cloud_power_api digitalocean_power_api = {
	.id_format = CLOUD_SERVER_ID_NUMERIC,
	.find_by_name =
		{"GET",
		 .path = "/v2/droplets?type={server_kind}&name={server_name}&per_page=200&page={page_token}"},
	.list_servers = {"GET",
			 .path = "/v2/droplets?type={server_kind}&per_page=200&page={page_token}"},
	/* each list request covers only one of these kinds */
	.server_kinds = CLOUD_STRING_LIST("droplets", "gpus"),
	.names_ignore_case = true,
	.list_items_field = "droplets",
	.id_field = "id",
	.name_field = "name",
	.first_page_token = "1",
	.list_total_field = "meta.total",
	.next_page_field = "links.pages.next",
	.check_login = {"GET", .path = "/v2/droplets?per_page=1"},
	.read_server = {"GET", .path = "/v2/droplets/{server}"},
	.power_on = {"POST", .path = "/v2/droplets/{server}/actions",
		     .body = "{\"type\":\"power_on\"}", .ok_statuses = {201}},
	.power_off = {"POST", .path = "/v2/droplets/{server}/actions",
		      .body = "{\"type\":\"power_off\"}", .ok_statuses = {201}},
	.reset = {"POST", .path = "/v2/droplets/{server}/actions",
		  .body = "{\"type\":\"power_cycle\"}", .ok_statuses = {201}},
	.poll_operation = {"GET", .path = "/v2/actions/{operation_id}"},
	.server_object_field = "droplet",
	.state_field = "status",
	.on_states = CLOUD_STRING_LIST("active"),
	.off_states = CLOUD_STRING_LIST("off"),
	.busy_field = "locked",
};

const struct cloud_provider cloud_digitalocean = {
	.name = "digitalocean",
	.display_name = "DigitalOcean",
	.base_url = "https://api.digitalocean.com",
	.metadata_api =
		{
			.server_id = {.path = "/metadata/v1/id"},
			.region = {.path = "/metadata/v1/region"},
		},
	.floating_api = &digitalocean_floating_api,
	.power_api = &digitalocean_power_api,
	.fence_agent =
		{
			.name = "fence_digitalocean",
			.vendor_url = "https://www.digitalocean.com",
			.example_params = "token_file=/etc/quorate/digitalocean.token",
			.help = "The token needs the scopes droplet:read, droplet:update and actions:read.",
		},
	.operation_id_field = "action.id",
	.operation_state_field = "action.status",
	.operation_running_states = CLOUD_STRING_LIST("in-progress"),
	.operation_done_states = CLOUD_STRING_LIST("completed"),
	.operation_failed_states = CLOUD_STRING_LIST("errored"),
	.poll_interval_ms = 500,
	.error_code_field = "id",
	.error_text_field = "message",
	.error_rules = error_rules,
	.rate_limit_reset_header = "ratelimit-reset",
	.ipv6_api = &digitalocean_ipv6_api,
};
