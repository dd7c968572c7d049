// SPDX-License-Identifier: BSD-3-Clause
/* https://developers.upcloud.com/1.3/ : floating IP addresses, servers, metadata */

#include "cloud/provider.h"

static const struct cloud_error errors[] = {
	{402, NULL, CLOUD_BAD_REQUEST},
	{409, NULL, CLOUD_LOCKED},
	{423, NULL, CLOUD_LOCKED},
	{0, NULL, CLOUD_TRANSIENT},
};

static const struct cloud_address_api upcloud_address = {
	.show = {"GET", .path = "/ip_address/{ip}"},
	.assign = {"PATCH", .path = "/ip_address/{ip}",
		   .body = "{\"ip_address\":{\"mac\":\"{nic}\"}}", .ok = {200, 202}},
	.unassign = {"PATCH", .path = "/ip_address/{ip}", .body = "{\"ip_address\":{\"mac\":null}}",
		     .ok = {200, 202}},
	.address_path = "ip_address.address",
	.owner = "ip_address.mac",
	.local_owner_value = "{nic}",
};

static const struct cloud_power_api upcloud_power = {
	.id = CLOUD_ID_UUID,
	.find = {"GET", .path = "/server"},
	.list = {"GET", .path = "/server"},
	.list_items = "servers.server",
	.list_id = "uuid",
	.list_name = "hostname",
	.check = {"GET", .path = "/server?limit=1"},
	.status = {"GET", .path = "/server/{server}"},
	.on = {"POST", .path = "/server/{server}/start",
	       .body = "{\"server\":{\"start_type\":\"async\"}}"},
	.off = {"POST", .path = "/server/{server}/stop",
		.body = "{\"stop_server\":{\"stop_type\":\"hard\",\"timeout\":\"1\"}}"},
	.server_path = "server",
	.state = "state",
	.on_values = CLOUD_STRING_LIST("started"),
	.off_values = CLOUD_STRING_LIST("stopped"),
};

const struct cloud_provider cloud_upcloud = {
	.name = "upcloud",
	.title = "UpCloud",
	.base = "https://api.upcloud.com/1.3",
	.metadata =
		{
			.server = {.path = "/metadata/v1/instance_id"},
			.region = {.path = "/metadata/v1/region"},
			.nic = {.path = "/metadata/v1/network/interfaces/1/mac"},
			.nic_by_mac = {.path = "/metadata/v1.json",
				       .json_path = "network.interfaces[mac={mac}].mac"},
		},
	.address = &upcloud_address,
	.power = &upcloud_power,
	.fence =
		{
			.name = "fence_upcloud",
			.url = "https://upcloud.com",
			.example = "token_file=/etc/quorate/upcloud.token",
			.text = "The plug is a server's UUID or host name.",
		},
	.poll_ms = 500,
	.error_code = "error.error_code",
	.error_text = "error.error_message",
	.errors = errors,
};
