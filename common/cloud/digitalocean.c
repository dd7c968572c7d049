// SPDX-License-Identifier: BSD-3-Clause
/* https://docs.digitalocean.com/reference/api/ : reserved IPs, droplets, metadata */

#include "cloud/provider.h"

static const struct cloud_error errors[] = {
	{409, NULL, CLOUD_LOCKED},
	{422, NULL, CLOUD_LOCKED}, /* "already has a pending event" */
	{0, NULL, CLOUD_TRANSIENT},
};

/* IPv6 addresses use separate requests, and their actions cannot be polled. */
static const struct cloud_address_api digitalocean_ipv6 = {
	.show = {"GET", .path = "/v2/reserved_ipv6/{ip}"},
	.assign = {"POST", .path = "/v2/reserved_ipv6/{ip}/actions",
		   .body = "{\"type\":\"assign\",\"droplet_id\":{server}}", .ok = {201}},
	.unassign = {"POST", .path = "/v2/reserved_ipv6/{ip}/actions",
		     .body = "{\"type\":\"unassign\"}", .ok = {201}},
	.address_path = "reserved_ipv6.ip",
	.owner = "reserved_ipv6.droplet.id",
	.assignment_query = {.path = "/metadata/v1/reserved_ip/ipv6/ip_address"},
	.assigned_value = "{ip}",
	.active = {.path = "/metadata/v1/reserved_ip/ipv6/active"},
};

static const struct cloud_address_api digitalocean_address = {
	.show = {"GET", .path = "/v2/reserved_ips/{ip}"},
	.assign = {"POST", .path = "/v2/reserved_ips/{ip}/actions",
		   .body = "{\"type\":\"assign\",\"droplet_id\":{server}}", .ok = {201}},
	.unassign = {"POST", .path = "/v2/reserved_ips/{ip}/actions",
		     .body = "{\"type\":\"unassign\"}", .ok = {201}},
	.poll = {"GET", .path = "/v2/reserved_ips/{ip}/actions/{action}"},
	.address_path = "reserved_ip.ip",
	.owner = "reserved_ip.droplet.id",
	.locked = "reserved_ip.locked",
	.assignment_query = {.path = "/metadata/v1/reserved_ip/ipv4/ip_address"},
	.assigned_value = "{ip}",
	.active = {.path = "/metadata/v1/reserved_ip/ipv4/active"},
};

static const struct cloud_power_api digitalocean_power = {
	.id = CLOUD_ID_NUMBER,
	.find = {"GET", .path = "/v2/droplets?type={kind}&name={name}&per_page=200&page={page}"},
	.list = {"GET", .path = "/v2/droplets?type={kind}&per_page=200&page={page}"},
	/* each list request covers only one of these kinds */
	.kinds = CLOUD_STRING_LIST("droplets", "gpus"),
	.ignore_case = true,
	.list_items = "droplets",
	.list_id = "id",
	.list_name = "name",
	.list_first_page = "1",
	.list_total_path = "meta.total",
	.list_next_page = "links.pages.next",
	.check = {"GET", .path = "/v2/droplets?per_page=1"},
	.status = {"GET", .path = "/v2/droplets/{server}"},
	.on = {"POST", .path = "/v2/droplets/{server}/actions", .body = "{\"type\":\"power_on\"}",
	       .ok = {201}},
	.off = {"POST", .path = "/v2/droplets/{server}/actions", .body = "{\"type\":\"power_off\"}",
		.ok = {201}},
	.reset = {"POST", .path = "/v2/droplets/{server}/actions",
		  .body = "{\"type\":\"power_cycle\"}", .ok = {201}},
	.poll = {"GET", .path = "/v2/actions/{action}"},
	.server_path = "droplet",
	.state = "status",
	.on_values = CLOUD_STRING_LIST("active"),
	.off_values = CLOUD_STRING_LIST("off"),
	.busy = "locked",
};

const struct cloud_provider cloud_digitalocean = {
	.name = "digitalocean",
	.title = "DigitalOcean",
	.base = "https://api.digitalocean.com",
	.metadata =
		{
			.server = {.path = "/metadata/v1/id"},
			.region = {.path = "/metadata/v1/region"},
		},
	.address = &digitalocean_address,
	.power = &digitalocean_power,
	.fence =
		{
			.name = "fence_digitalocean",
			.url = "https://www.digitalocean.com",
			.example = "token_file=/etc/quorate/digitalocean.token",
			.text = "The token needs the scopes droplet:read, droplet:update and actions:read.",
		},
	.action_id = "action.id",
	.action_state = "action.status",
	.action_running = CLOUD_STRING_LIST("in-progress"),
	.action_done = CLOUD_STRING_LIST("completed"),
	.action_failed = CLOUD_STRING_LIST("errored"),
	.poll_ms = 500,
	.error_code = "id",
	.error_text = "message",
	.errors = errors,
	.rate_reset_header = "ratelimit-reset",
	.ipv6 = &digitalocean_ipv6,
};
