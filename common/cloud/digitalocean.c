// SPDX-License-Identifier: BSD-3-Clause
/* https://docs.digitalocean.com/reference/api/ : reserved IPs, droplets, metadata */

#include "cloud/provider.h"

static const struct cloud_error errors[] = {
	{409, NULL, CLOUD_LOCKED},
	{422, NULL, CLOUD_LOCKED}, /* "already has a pending event" */
	{0, NULL, CLOUD_TRANSIENT},
};

/* IPv6 addresses use separate requests, and their actions cannot be polled. */
static const struct cloud_address_api digitalocean_ipv6_api = {
	.read_address = {"GET", .path = "/v2/reserved_ipv6/{ip}"},
	.assign = {"POST", .path = "/v2/reserved_ipv6/{ip}/actions",
		   .body = "{\"type\":\"assign\",\"droplet_id\":{server}}", .ok_statuses = {201}},
	.unassign = {"POST", .path = "/v2/reserved_ipv6/{ip}/actions",
		     .body = "{\"type\":\"unassign\"}", .ok_statuses = {201}},
	.address_path = "reserved_ipv6.ip",
	.owner_path = "reserved_ipv6.droplet.id",
	.assignment_query = {.path = "/metadata/v1/reserved_ip/ipv6/ip_address"},
	.expected_query_result = "{ip}",
	.is_active_query = {.path = "/metadata/v1/reserved_ip/ipv6/active"},
};

static const struct cloud_address_api digitalocean_floating_api = {
	.read_address = {"GET", .path = "/v2/reserved_ips/{ip}"},
	.assign = {"POST", .path = "/v2/reserved_ips/{ip}/actions",
		   .body = "{\"type\":\"assign\",\"droplet_id\":{server}}", .ok_statuses = {201}},
	.unassign = {"POST", .path = "/v2/reserved_ips/{ip}/actions",
		     .body = "{\"type\":\"unassign\"}", .ok_statuses = {201}},
	.poll_operation = {"GET", .path = "/v2/reserved_ips/{ip}/actions/{action}"},
	.address_path = "reserved_ip.ip",
	.owner_path = "reserved_ip.droplet.id",
	.locked_flag_path = "reserved_ip.locked",
	.assignment_query = {.path = "/metadata/v1/reserved_ip/ipv4/ip_address"},
	.expected_query_result = "{ip}",
	.is_active_query = {.path = "/metadata/v1/reserved_ip/ipv4/active"},
};

static const struct cloud_power_api digitalocean_power_api = {
	.id_format = CLOUD_ID_NUMBER,
	.find_by_name = {"GET",
			 .path = "/v2/droplets?type={kind}&name={name}&per_page=200&page={page}"},
	.list = {"GET", .path = "/v2/droplets?type={kind}&per_page=200&page={page}"},
	/* each list request covers only one of these kinds */
	.server_kinds = CLOUD_STRING_LIST("droplets", "gpus"),
	.ignore_case = true,
	.list_items_path = "droplets",
	.id_path = "id",
	.name_path = "name",
	.list_first_page = "1",
	.list_total_path = "meta.total",
	.next_page_path = "links.pages.next",
	.check_login = {"GET", .path = "/v2/droplets?per_page=1"},
	.status = {"GET", .path = "/v2/droplets/{server}"},
	.on = {"POST", .path = "/v2/droplets/{server}/actions", .body = "{\"type\":\"power_on\"}",
	       .ok_statuses = {201}},
	.off = {"POST", .path = "/v2/droplets/{server}/actions", .body = "{\"type\":\"power_off\"}",
		.ok_statuses = {201}},
	.reset = {"POST", .path = "/v2/droplets/{server}/actions",
		  .body = "{\"type\":\"power_cycle\"}", .ok_statuses = {201}},
	.poll_operation = {"GET", .path = "/v2/actions/{action}"},
	.server_path = "droplet",
	.state_path = "status",
	.on_states = CLOUD_STRING_LIST("active"),
	.off_states = CLOUD_STRING_LIST("off"),
	.busy_path = "locked",
};

const struct cloud_provider cloud_digitalocean = {
	.name = "digitalocean",
	.display_name = "DigitalOcean",
	.base_url = "https://api.digitalocean.com",
	.metadata =
		{
			.server_id = {.path = "/metadata/v1/id"},
			.region = {.path = "/metadata/v1/region"},
		},
	.floating_api = &digitalocean_floating_api,
	.power = &digitalocean_power_api,
	.fence_agent =
		{
			.name = "fence_digitalocean",
			.vendor_url = "https://www.digitalocean.com",
			.example = "token_file=/etc/quorate/digitalocean.token",
			.help = "The token needs the scopes droplet:read, droplet:update and actions:read.",
		},
	.action_id_path = "action.id",
	.action_state_path = "action.status",
	.running_states = CLOUD_STRING_LIST("in-progress"),
	.done_states = CLOUD_STRING_LIST("completed"),
	.failed_states = CLOUD_STRING_LIST("errored"),
	.poll_interval_ms = 500,
	.error_code_path = "id",
	.error_text_path = "message",
	.error_classes = errors,
	.rate_reset_header = "ratelimit-reset",
	.ipv6_api = &digitalocean_ipv6_api,
};
