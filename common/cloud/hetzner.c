// SPDX-License-Identifier: BSD-3-Clause
/*
 * https://docs.hetzner.cloud/ : floating IPs, servers, actions, server metadata. The rate limit refills by
 * one request per second. RateLimit-Reset is the time of a complete refill, so it is ignored.
 */

#include "cloud/provider.h"

static const struct cloud_error errors[] = {
	{0, "locked", CLOUD_LOCKED},
	{0, "conflict", CLOUD_LOCKED},
	{0, "rate_limit_exceeded", CLOUD_RATE_LIMITED},
	{0, "floating_ip_assigned", CLOUD_MAYBE_APPLIED},
	{0, "invalid_input", CLOUD_BAD_REQUEST},
	{0, "protected", CLOUD_BAD_REQUEST},
	{409, NULL, CLOUD_LOCKED},
	{423, NULL, CLOUD_LOCKED},
	{422, NULL, CLOUD_MAYBE_APPLIED},
	{0, NULL, CLOUD_TRANSIENT},
};

static const struct cloud_address_api hetzner_address = {
	.find = {"GET", .path = "/floating_ips?per_page=50&page={page}"},
	.find_id_path = "floating_ips[ip={ip}].id",
	.find_required_path = "floating_ips",
	.find_first_page = "1",
	.find_next_page = "meta.pagination.next_page",
	.show = {"GET", .path = "/floating_ips/{ip_id}"},
	.assign = {"POST", .path = "/floating_ips/{ip_id}/actions/assign",
		   .body = "{\"server\":{server}}", .ok = {201}},
	.unassign = {"POST", .path = "/floating_ips/{ip_id}/actions/unassign", .ok = {201}},
	.poll = {"GET", .path = "/actions/{action}"},
	.address_path = "floating_ip.ip",
	.blocked = "floating_ip.blocked",
	.owner = "floating_ip.server",
};

static const struct cloud_power_api hetzner_power = {
	.id = CLOUD_ID_NUMBER,
	.find = {"GET", .path = "/servers?name={name}"},
	.list = {"GET", .path = "/servers?per_page=50&page={page}"},
	.list_items = "servers",
	.list_id = "id",
	.list_name = "name",
	.list_first_page = "1",
	.list_total_path = "meta.pagination.total_entries",
	.list_next_page = "meta.pagination.next_page",
	.check = {"GET", .path = "/servers?per_page=1"},
	.status = {"GET", .path = "/servers/{server}"},
	.on = {"POST", .path = "/servers/{server}/actions/poweron", .ok = {201}},
	.off = {"POST", .path = "/servers/{server}/actions/poweroff", .ok = {201}},
	.reset = {"POST", .path = "/servers/{server}/actions/reset", .ok = {201}},
	.poll = {"GET", .path = "/actions/{action}"},
	.server_path = "server",
	.state = "status",
	.on_values = CLOUD_STRING_LIST("running"),
	.off_values = CLOUD_STRING_LIST("off"),
	.stopping_values = CLOUD_STRING_LIST("stopping", "deleting"),
	.busy = "locked",
};

const struct cloud_provider cloud_hetzner = {
	.name = "hetzner",
	.title = "Hetzner Cloud",
	.base = "https://api.hetzner.cloud/v1",
	.metadata =
		{
			.server = {.path = "/hetzner/v1/metadata/instance-id"},
			.region = {.path = "/hetzner/v1/metadata/region"},
		},
	.address = &hetzner_address,
	.power = &hetzner_power,
	.fence =
		{
			.name = "fence_hetzner",
			.url = "https://www.hetzner.com/cloud",
			.example = "token_file=/etc/quorate/hetzner.token",
			.text = "The token needs the permission Read & Write.",
		},
	.action_id = "action.id",
	.action_state = "action.status",
	.action_error = "action.error.code",
	.action_running = CLOUD_STRING_LIST("running"),
	.action_done = CLOUD_STRING_LIST("success"),
	.action_failed = CLOUD_STRING_LIST("error"),
	.poll_ms = 500,
	.error_code = "error.code",
	.error_text = "error.message",
	.errors = errors,
	.ipv6 = &hetzner_address, /* the provider assigns a whole /64 */
	.ipv6_needs_id = true,
};
