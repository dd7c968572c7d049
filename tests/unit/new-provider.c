// SPDX-License-Identifier: BSD-3-Clause

#include "new-provider.h"

static const struct cloud_address_api private_address = {
	.read_address = {"GET", .path = "/private_ips/{ip}", .ok_statuses = {200}},
	.default_host_interface = "net0",
};

static const struct cloud_address_api address = {
	.read_address = {"GET", .path = "/ips/{ip}", .ok_statuses = {200}},
	.required_params = "project",
};

static const struct cloud_power_api power = {
	.read_server = {"GET", .path = "/servers/{server}", .ok_statuses = {200}},
	.required_params = "zone",
};

const struct cloud_provider new_provider = {
	.name = "newcloud",
	.display_name = "New Cloud",
	.base_url = "https://api.newcloud.example",
	.auth_method = CLOUD_AUTH_API_TOKEN,
	.floating_api = &address,
	.private_ip_api = &private_address,
	.power_api = &power,
	.fence_agent =
		{
			.name = "fence_newcloud",
			.vendor_url = "https://newcloud.example",
			.example_params = "token_file=/etc/quorate/newcloud.token zone=a",
			.help = "The token needs all rights.",
			.optional_params = "region",
		},
};

const struct cloud_provider *const cloud_providers[] = {&cloud_hetzner, &new_provider, NULL};
const char *const cloud_provider_names[] = {"hetzner", "newcloud", NULL};
