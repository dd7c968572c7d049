// SPDX-License-Identifier: BSD-3-Clause
/* https://developers.upcloud.com/1.3/ : floating IP addresses, servers, metadata */

#include "cloud/provider.h"

static const struct cloud_error_rule error_rules[] = {
	{402, NULL, CLOUD_ERR_BAD_REQUEST},
	{409, NULL, CLOUD_ERR_BUSY},
	{423, NULL, CLOUD_ERR_BUSY},
	{0, NULL, CLOUD_ERR_TRANSIENT},
};

static const struct cloud_address_api upcloud_floating_api = {
	.read_address = {"GET", .path = "/ip_address/{ip}"},
	.assign = {"PATCH", .path = "/ip_address/{ip}",
		   .body = "{\"ip_address\":{\"mac\":\"{nic}\"}}", .ok_statuses = {200, 202}},
	.unassign = {"PATCH", .path = "/ip_address/{ip}", .body = "{\"ip_address\":{\"mac\":null}}",
		     .ok_statuses = {200, 202}},
	.address_field = "ip_address.address",
	.owner_field = "ip_address.mac",
	.owner_if_assigned_here = "{nic}",
	.unassign_is_unconditional = true,
	.is_untranslated = true,
};

static const struct cloud_power_api upcloud_power_api = {
	.id_format = CLOUD_SERVER_ID_UUID,
	.find_by_name = {"GET", .path = "/server"},
	.list_servers = {"GET", .path = "/server"},
	.list_items_field = "servers.server",
	.id_field = "uuid",
	.name_field = "hostname",
	.check_login = {"GET", .path = "/server?limit=1"},
	.read_server = {"GET", .path = "/server/{server}"},
	.power_on = {"POST", .path = "/server/{server}/start",
		     .body = "{\"server\":{\"start_type\":\"async\"}}"},
	.power_off = {"POST", .path = "/server/{server}/stop",
		      .body = "{\"stop_server\":{\"stop_type\":\"hard\",\"timeout\":\"1\"}}"},
	.server_object_field = "server",
	.state_field = "state",
	.on_states = CLOUD_STRING_LIST("started"),
	.off_states = CLOUD_STRING_LIST("stopped"),
};

const struct cloud_provider cloud_upcloud = {
	.name = "upcloud",
	.display_name = "UpCloud",
	.base_url = "https://api.upcloud.com/1.3",
	.metadata_api =
		{
			.server_id = {.path = "/metadata/v1/instance_id"},
			.region = {.path = "/metadata/v1/region"},
			.nic = {.path = "/metadata/v1/network/interfaces/1/mac"},
			.nic_by_mac = {.path = "/metadata/v1.json",
				       .json_path = "network.interfaces[mac={mac}].mac"},
		},
	.floating_api = &upcloud_floating_api,
	.power_api = &upcloud_power_api,
	.fence_agent =
		{
			.name = "fence_upcloud",
			.vendor_url = "https://upcloud.com",
			.example_params = "token_file=/etc/quorate/upcloud.token",
			.help = "The plug is a server's UUID or host name.",
		},
	.poll_interval_ms = 500,
	.error_code_field = "error.error_code",
	.error_text_field = "error.error_message",
	.error_rules = error_rules,
};
