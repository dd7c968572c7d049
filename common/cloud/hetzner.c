// SPDX-License-Identifier: BSD-3-Clause
/*
 * https://docs.hetzner.cloud/ : floating IPs, servers, actions, server metadata. The rate limit refills by
 * one request per second. RateLimit-Reset is the time of a complete refill, so it is ignored.
 */

#include "cloud/provider.h"

static const struct cloud_error_rule error_rules[] = {
	{0, "locked", CLOUD_ERR_BUSY},
	{0, "conflict", CLOUD_ERR_BUSY},
	{0, "rate_limit_exceeded", CLOUD_ERR_RATE_LIMITED},
	{0, "floating_ip_assigned", CLOUD_ERR_MAYBE_APPLIED},
	{0, "invalid_input", CLOUD_ERR_BAD_REQUEST},
	{0, "protected", CLOUD_ERR_BAD_REQUEST},
	{409, NULL, CLOUD_ERR_BUSY},
	{423, NULL, CLOUD_ERR_BUSY},
	{422, NULL, CLOUD_ERR_MAYBE_APPLIED},
	{0, NULL, CLOUD_ERR_TRANSIENT},
};

static const struct cloud_address_api hetzner_floating_api = {
	.find_ip_id = {"GET", .path = "/floating_ips?per_page=50&page={page_token}"},
	.ip_id_field = "floating_ips[ip={ip}].id",
	.ip_id_response_required_field = "floating_ips",
	.ip_id_first_page_token = "1",
	.ip_id_next_page_field = "meta.pagination.next_page",
	.read_address = {"GET", .path = "/floating_ips/{ip_id}"},
	.assign = {"POST", .path = "/floating_ips/{ip_id}/actions/assign",
		   .body = "{\"server\":{server}}", .ok_statuses = {201}},
	.unassign = {"POST", .path = "/floating_ips/{ip_id}/actions/unassign",
		     .ok_statuses = {201}},
	.poll_operation = {"GET", .path = "/actions/{operation_id}"},
	.address_field = "floating_ip.ip",
	.traffic_blocked_field = "floating_ip.blocked",
	.owner_field = "floating_ip.server",
	.unassign_is_unconditional = true,
	.is_untranslated = true,
};

static const struct cloud_power_api hetzner_power_api = {
	.id_format = CLOUD_SERVER_ID_NUMERIC,
	.find_by_name = {"GET", .path = "/servers?name={server_name}"},
	.list_servers = {"GET", .path = "/servers?per_page=50&page={page_token}"},
	.list_items_field = "servers",
	.id_field = "id",
	.name_field = "name",
	.first_page_token = "1",
	.list_total_field = "meta.pagination.total_entries",
	.next_page_field = "meta.pagination.next_page",
	.check_login = {"GET", .path = "/servers?per_page=1"},
	.read_server = {"GET", .path = "/servers/{server}"},
	.power_on = {"POST", .path = "/servers/{server}/actions/poweron", .ok_statuses = {201}},
	.power_off = {"POST", .path = "/servers/{server}/actions/poweroff", .ok_statuses = {201}},
	.reset = {"POST", .path = "/servers/{server}/actions/reset", .ok_statuses = {201}},
	.poll_operation = {"GET", .path = "/actions/{operation_id}"},
	.server_object_field = "server",
	.state_field = "status",
	.on_states = CLOUD_STRING_LIST("running"),
	.off_states = CLOUD_STRING_LIST("off"),
	.stopping_states = CLOUD_STRING_LIST("stopping", "deleting"),
	.busy_field = "locked",
};

const struct cloud_provider cloud_hetzner = {
	.name = "hetzner",
	.display_name = "Hetzner Cloud",
	.base_url = "https://api.hetzner.cloud/v1",
	.metadata_api =
		{
			.server_id = {.path = "/hetzner/v1/metadata/instance-id"},
			.region = {.path = "/hetzner/v1/metadata/region"},
		},
	.floating_api = &hetzner_floating_api,
	.power_api = &hetzner_power_api,
	.fence_agent =
		{
			.name = "fence_hetzner",
			.vendor_url = "https://www.hetzner.com/cloud",
			.example_params = "token_file=/etc/quorate/hetzner.token",
			.help = "The token needs the permission Read & Write.",
		},
	.operation_id_field = "action.id",
	.operation_state_field = "action.status",
	.operation_error_field = "action.error.code",
	.operation_running_states = CLOUD_STRING_LIST("running"),
	.operation_done_states = CLOUD_STRING_LIST("success"),
	.operation_failed_states = CLOUD_STRING_LIST("error"),
	.poll_interval_ms = 500,
	.error_code_field = "error.code",
	.error_text_field = "error.message",
	.error_rules = error_rules,
	.ipv6_api = &hetzner_floating_api, /* the provider assigns a whole /64 */
	.ipv6_needs_ip_id = true,
};
