// SPDX-License-Identifier: BSD-3-Clause

#include "new-provider.h"

#include <string.h>

static const struct cloud_address_api private_address = {
	.show = {"GET", .path = "/private_ips/{ip}", .ok = {200}},
	.interface = "net0",
};

static const struct cloud_address_api address = {
	.show = {"GET", .path = "/ips/{ip}", .ok = {200}},
	.required_params = "project",
};

static const struct cloud_power_api power = {
	.status = {"GET", .path = "/servers/{server}", .ok = {200}},
	.required_params = "zone",
};

const struct cloud_provider new_provider = {
	.name = "newcloud",
	.title = "New Cloud",
	.base = "https://api.newcloud.example",
	.auth = CLOUD_API_TOKEN,
	.address = &address,
	.private_address = &private_address,
	.power = &power,
	.fence =
		{
			.name = "fence_newcloud",
			.url = "https://newcloud.example",
			.example = "token_file=/etc/quorate/newcloud.token zone=a",
			.text = "The token needs all rights.",
			.optional_params = "region",
		},
};

const struct cloud_provider *const cloud_providers[] = {&cloud_hetzner, &new_provider, NULL};
const char *const cloud_provider_names[] = {"hetzner", "newcloud", NULL};
const char *const floatip_provider_names[] = {"hetzner", "newcloud", NULL};

const struct cloud_provider *cloud_provider_find(const char *name)
{
	return strcmp(name, "newcloud") ? &cloud_hetzner : &new_provider;
}
