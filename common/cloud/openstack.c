// SPDX-License-Identifier: BSD-3-Clause
/*
 * https://docs.openstack.org/api-ref/ : Identity v3, Networking v2.0 (floating IPs), Compute v2.1 (server
 * actions); metadata in the OpenStack format. Floating IPs are assigned to ports, not to servers.
 */

#include <errno.h>

#include "base/buf.h"
#include "cloud/api.h"
#include "cloud/cloud.h"
#include "cloud/provider.h"

static const struct cloud_error errors[] = {
	{401, NULL, CLOUD_AUTH},   {403, NULL, CLOUD_AUTH},
	{404, NULL, CLOUD_GONE},   {409, NULL, CLOUD_LOCKED},
	{412, NULL, CLOUD_LOCKED}, {413, NULL, CLOUD_RATE},
	{429, NULL, CLOUD_RATE},   {400, NULL, CLOUD_CONFIG},
	{406, NULL, CLOUD_CONFIG}, /* the microversion is not supported */
	{0, NULL, CLOUD_RETRY},
};

static const char *const on[] = {"ACTIVE", NULL};
static const char *const stopping[] = {"powering-off",	      "deleting", "shelving",
				       "suspending",	      "pausing",  "rebooting_hard",
				       "reboot_started_hard", NULL};
static const char *const off[] = {"SHUTOFF", "SHELVED", "SHELVED_OFFLOADED", NULL};
static const char *const paused[] = {"PAUSED", "SUSPENDED", NULL};

/*
 * Lists the regions that have a compute service. The request is sent only to trigger a login, whose
 * response contains the service catalog.
 */
static int openstack_regions(struct cloud *cloud, struct fault *fault, struct buf *names)
{
	const int r = api_run(cloud, &cloud->provider->power.check, fault, NULL);

	if (!r && cloud->regions)
		buf_adds(names, cloud->regions);
	return r > 0 ? -EIO : r;
}

const struct cloud_provider cloud_openstack = {
	.name = "openstack",
	.title = "OpenStack",
	.auth = CLOUD_KEYSTONE,
	.auth_header = "X-Auth-Token",
	.content_type = "application/json",
	.metadata =
		{
			.host = "169.254.169.254",
			.server = {.path = "/openstack/latest/meta_data.json", .at = "uuid"},
			.nic = {.path = "/openstack/latest/network_data.json",
				.at = "links[0].vif_id"},
			.nic_by_mac = {.path = "/openstack/latest/network_data.json",
				       .at = "links[ethernet_mac_address={mac}].vif_id"},
		},
	.address =
		{
			.find = {"GET", .service = "network",
				 .path = "/v2.0/floatingips?floating_ip_address={ip}", .ok = {200}},
			.find_id = "floatingips[floating_ip_address={ip}].id",
			.find_is = "floatingips",
			.show = {"GET", .service = "network", .path = "/v2.0/floatingips/{ip_id}",
				 .ok = {200}},
			.assign = {"PUT", .service = "network", .path = "/v2.0/floatingips/{ip_id}",
				   .body = "{\"floatingip\":{\"port_id\":\"{nic}\"}}", .ok = {200}},
			.assign_at = {"PUT", .service = "network",
				      .path = "/v2.0/floatingips/{ip_id}",
				      .body = "{\"floatingip\":{\"port_id\":\"{nic}\","
					      "\"fixed_ip_address\":\"{private_ip}\"}}",
				      .ok = {200}},
			.unassign = {"PUT", .service = "network",
				     .path = "/v2.0/floatingips/{ip_id}",
				     .body = "{\"floatingip\":{\"port_id\":null}}", .ok = {200},
				     .header = "If-Match: revision_number={action}"},
			.detach_id = "floatingip.revision_number",
			.status = "floatingip.status",
			.status_pending = "DOWN",
			.status_failed = "ERROR",
			.target = "floatingip.fixed_ip_address",
			.shown = "floatingip.floating_ip_address",
			.owner = "floatingip.port_id",
			.owner_is = "{nic}",
			.held = {.path = "/latest/meta-data/public-ipv4", .line = "{ip}"},
		},
	.power =
		{
			.id = CLOUD_ID_UUID,
			.find = {"GET", .service = "compute",
				 .path = "/servers/detail?name=%5E{name}%24", .ok = {200}},
			.list = {"GET", .service = "compute", .path = "/servers/detail?limit=500",
				 .ok = {200}},
			.more = {"GET", .service = "compute",
				 .path = "/servers/detail?limit=500&marker={page}", .ok = {200}},
			/* Only without filters, limit and marker does Nova list the servers of a down cell. */
			.list_all = {"GET", .service = "compute", .path = "/servers/detail",
				     .ok = {200}, .header = "OpenStack-API-Version: compute 2.69"},
			.list_items = "servers",
			.list_next = "servers_links[rel=next].href",
			.list_id = "id",
			.list_name = "name",
			.list_state = "status",
			.check = {"GET", .service = "compute", .path = "/servers?limit=1",
				  .ok = {200}},
			.status = {"GET", .service = "compute", .path = "/servers/{server}",
				   .ok = {200}},
			.on = {"POST", .service = "compute", .path = "/servers/{server}/action",
			       .body = "{\"os-start\":null}", .ok = {202}},
			.off = {"POST", .service = "compute", .path = "/servers/{server}/action",
				.body = "{\"os-stop\":null}", .ok = {202}},
			/* Nova refuses to stop a paused server. Unlike unpause, this discards its memory. */
			.unpause = {"POST", .service = "compute",
				    .path = "/servers/{server}/action",
				    .body = "{\"reboot\":{\"type\":\"HARD\"}}", .ok = {202}},
			.state = "server.status",
			.on_values = on,
			.off_values = off,
			.paused_values = paused,
			.stopping_values = stopping,
			.busy = "server.OS-EXT-STS:task_state",
			.list_busy = "OS-EXT-STS:task_state",
			.scope = CLOUD_SCOPE_REGION,
			.locations = openstack_regions,
		},
	.fence =
		{
			.name = "fence_quorate_openstack",
			.url = "https://www.openstack.org",
			.example = "token_file=/etc/quorate/openrc",
			.text = "Nova may give a guest a minute to shut down, so set pcmk_off_timeout and "
				"pcmk_reboot_timeout to at least 120 s. api_url is the URL of the identity "
				"service and overrides OS_AUTH_URL.",
			.credentials =
				"A regular file owned by root, mode 0600, in openrc or clouds.yaml format: "
				"OS_AUTH_URL, and either OS_APPLICATION_CREDENTIAL_ID with "
				"OS_APPLICATION_CREDENTIAL_SECRET, or a user, password and project.",
			.takes = "region profile",
		},
	.poll_ms = 1000,
	.error_code = "NeutronError.type",
	.error_text = "NeutronError.message",
	.errors = errors,
};
