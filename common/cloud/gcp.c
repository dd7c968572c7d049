// SPDX-License-Identifier: BSD-3-Clause
/*
 * https://cloud.google.com/compute/docs/reference/rest/v1 : static external addresses, instances;
 * metadata server. An address is the access configuration of an interface, which can have only one.
 * It must be detached before another instance can take it, and an instance with its own external
 * address cannot take it at all. The agent never removes an instance's own address, because it may
 * be the only way to reach the API.
 */

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/fault.h"
#include "cloud/api.h"
#include "cloud/cloud.h"
#include "cloud/gcp.h"
#include "cloud/google.h"
#include "cloud/metadata.h"
#include "cloud/provider.h"
#include "text/json.h"

#define NICS_MAX 16
#define ADDRESS "items[address={ip}]"

static const struct cloud_error errors[] = {
	{0, "rateLimitExceeded", CLOUD_RATE},
	{0, "resourceNotReady", CLOUD_LOCKED},
	{0, "resourceInUseByAnotherResource", CLOUD_VERIFY},
	{401, NULL, CLOUD_AUTH},
	{403, NULL, CLOUD_AUTH},
	{404, NULL, CLOUD_GONE},
	{409, NULL, CLOUD_VERIFY},
	{412, NULL, CLOUD_LOCKED}, /* the fingerprint has changed since the read */
	{429, NULL, CLOUD_RATE},
	{400, NULL, CLOUD_VERIFY},
	{0, NULL, CLOUD_RETRY},
};

static const char *const running[] = {"PENDING", "RUNNING", NULL};
static const char *const done[] = {"DONE", NULL};
static const char *const failed[] = {NULL};
static const char *const on[] = {"RUNNING", NULL};
static const char *const stopping[] = {"PENDING_STOP", "STOPPING", "SUSPENDING", "DEPROVISIONING",
				       NULL};
static const char *const off[] = {"TERMINATED", "STOPPED", NULL};
static const char *const paused[] = {"SUSPENDED", NULL};

/* Sets {slot} to the interface with the configured MAC address, or to the first one. */
static int gcp_find_slot(struct cloud *cloud, struct fault *fault)
{
	static const struct cloud_fact fact = {.path = GCP_INSTANCE
					       "/network-interfaces/{slot}/mac"};
	struct variables *v = &cloud->variables;
	char mac[VARIABLE_MAX];

	for (int slot = 0; cloud->config->mac && slot < NICS_MAX; slot++) {
		int r;

		(void)snprintf(v->slot, sizeof(v->slot), "%d", slot);
		r = metadata_ask(cloud, &fact, fault, mac);
		if (r == -ENOENT)
			break;
		if (r || !strcasecmp(mac, cloud->config->mac))
			return r;
	}
	*fault = FAULT_INIT;
	return variables_set(v->slot, "0");
}

/* Derives the region from the zone, and names the interface. */
static int gcp_learn(struct cloud *cloud, struct fault *fault)
{
	struct variables *v = &cloud->variables;
	const char *dash = strrchr(v->zone, '-');
	int r;

	if (!*v->region && dash)
		(void)snprintf(v->region, sizeof(v->region), "%.*s", (int)(dash - v->zone),
			       v->zone);
	if (!strncmp(v->nic, "nic", 3))
		return 0;
	r = gcp_find_slot(cloud, fault);
	(void)snprintf(v->nic, sizeof(v->nic), "nic%.8s", v->slot);
	return r;
}

/* Rejects an address that no access configuration of this instance can take over. */
static int gcp_read_address(struct cloud *cloud, const json_t *answer, struct fault *fault)
{
	struct variables *v = &cloud->variables;
	const size_t length = strlen(v->region);
	char type[VARIABLE_MAX];

	(void)fault;
	if (!*v->detail)
		(void)variables_set(v->detail, "PREMIUM");
	if (cloud_text_at(cloud, answer, ADDRESS ".addressType", type) && !strcmp(type, "INTERNAL"))
		return cloud_obstruct(cloud, CLOUD_BLOCKED,
				      "%s is an internal address; use mode=private", v->ip);
	if (strncmp(v->zone, v->region, length) != 0 || v->zone[length] != '-')
		return cloud_obstruct(
			cloud, CLOUD_BLOCKED,
			"cannot attach %s: it is in %.40s, and this server is in %.40s", v->ip,
			v->region, v->zone);
	if (*v->owner && !strstr(v->owner, "/instances/"))
		return cloud_obstruct(cloud, CLOUD_BLOCKED,
				      "cannot move %s: its owner is not an instance: %.150s", v->ip,
				      v->owner);
	return 0;
}

/*
 * If `assign` is set, adds the address to this server's interface {nic}, in the address's network
 * tier. Otherwise removes it from the interface of {owner} that holds it.
 */
static int gcp_change_address(struct cloud *cloud, bool assign, struct fault *fault,
			      json_t **ret_answer)
{
	struct variables *v = &cloud->variables;
	AUTO_JSON json_t *holder = NULL;
	const json_t *nics;
	int r;

	if (assign)
		return api_run(cloud, &cloud->address->assign, fault, ret_answer);
	r = gcp_get(cloud, GCP_PROJECT "/zones/{owner}", fault, &holder);
	if (r < 0)
		return r;
	nics = json_at(holder, "networkInterfaces");
	for (size_t i = 0; i < json_array_size(nics); i++) {
		const json_t *nic = json_array_get(nics, i);

		if (cloud_text_at(cloud, nic, "accessConfigs[natIP={ip}].name", v->action) &&
		    !variables_set(v->owner_nic, gcp_text(nic, "name")))
			return api_run(cloud, &cloud->address->unassign, fault, ret_answer);
	}
	return fault_set(fault, FAULT_GENERIC, API_BUSY,
			 "Google Compute Engine does not show %s on %.100s", v->ip, v->owner);
}

static int gcp_search(struct cloud *cloud, struct fault *fault)
{
	const char *name = cloud->variables.name;
	AUTO_JSON json_t *all = NULL;
	const int r = gcp_list(
		cloud,
		GCP_PROJECT "/aggregated/instances?fields=kind,nextPageToken,unreachables,warning,"
			    "items/*/warning,"
			    "items/*/instances(name,id,selfLink)",
		fault, &all);
	const json_t *items = json_at(all, "items");

	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *one = json_array_get(items, i);
		const char *zone = strstr(gcp_text(one, "selfLink"), "zones/");

		if (!strcasecmp(gcp_text(one, "name"), name) || !strcmp(gcp_text(one, "id"), name))
			return variables_set(cloud->variables.found, zone ? zone : "another zone");
	}
	return r ? r : gcp_check_complete(all, fault);
}

const struct cloud_provider cloud_gcp = {
	.name = "gcp",
	.title = "Google Compute Engine",
	.base = "https://compute.googleapis.com/compute/v1",
	.auth = CLOUD_IDENTITY,
	.login = google_login,
	.content_type = "application/json",
	.metadata =
		{
			.host = "169.254.169.254",
			.header = "Metadata-Flavor: Google",
			.identity = {.path = GCP_INSTANCE "/service-accounts/default/token"},
			.server = {.path = GCP_INSTANCE "/name"},
			.zone = {.path = GCP_INSTANCE "/zone", .after = "/zones/"},
			.project = {.path = "/computeMetadata/v1/project/project-id"},
			.learn = gcp_learn,
		},
	.address =
		{
			.show = {"GET",
				 .path = GCP_PROJECT
				 "/regions/{region}/addresses?filter=address%3D{ip}",
				 .ok = {200}},
			.assign = {"POST",
				   .path = GCP_PROJECT
				   "/zones/{zone}/instances/{server}/addAccessConfig"
				   "?networkInterface={nic}",
				   .body = "{\"name\":\"External NAT\",\"type\":\"ONE_TO_ONE_NAT\","
					   "\"natIP\":\"{ip}\",\"networkTier\":\"{detail}\"}",
				   .ok = {200}},
			.obstacle =
				{
					.ask = {"GET",
						.path = GCP_PROJECT
						"/zones/{zone}/instances/{server}",
						.ok = {200}},
					.at = GCP_NIC ".accessConfigs[0].natIP",
					.fine = "{ip}",
					.needs = GCP_NIC ".name",
					.text = "{ip} would replace {found} on this server; remove that address, because an interface can have only one",
				},
			.unassign = {"POST",
				     .path = GCP_PROJECT
				     "/zones/{owner}/deleteAccessConfig"
				     "?accessConfig={action}&networkInterface={owner_nic}",
				     .ok = {200}},
			.fetch = gcp_fetch,
			.read = gcp_read_address,
			.change = gcp_change_address,
			.detail = ADDRESS ".networkTier",
			.poll = {"GET",
				 .path = GCP_PROJECT "/zones/{action_zone}/operations/{action}",
				 .ok = {200}},
			.shown = ADDRESS ".address",
			.lists = "kind",
			.owner = ADDRESS ".users[0]",
			.owner_after = "/zones/",
			.owner_is = GCP_US,
			.move = CLOUD_MOVE_DETACH_FIRST,
			.holds = {.path = GCP_INSTANCE
				  "/network-interfaces/{slot}/access-configs/0/external-ip"},
			.holds_value = "{ip}",
		},
	.private_address = &gcp_private_address,
	.route = &gcp_route,
	.power =
		{
			.id = CLOUD_ID_NAME,
			.list = {"GET",
				 .path = GCP_PROJECT "/zones/{zone}/instances?maxResults=500",
				 .ok = {200}},
			.more = {"GET",
				 .path = GCP_PROJECT "/zones/{zone}/instances?maxResults=500"
						     "&pageToken={page}",
				 .ok = {200}},
			.list_is = "kind",
			.list_next = "nextPageToken",
			.check = {"GET", .path = GCP_PROJECT "/zones/{zone}/instances?maxResults=1",
				  .ok = {200}},
			.list_items = "items",
			.list_id = "name",
			.list_name = "name",
			.list_state = "status",
			.status = {"GET", .path = GCP_PROJECT "/zones/{zone}/instances/{server}",
				   .ok = {200}},
			.on = {"POST", .path = GCP_PROJECT "/zones/{zone}/instances/{server}/start",
			       .ok = {200}},
			.off = {"POST",
				.path = GCP_PROJECT "/zones/{zone}/instances/{server}/stop"
						    "?discardLocalSsd=true",
				.ok = {200}},
			.reset = {"POST",
				  .path = GCP_PROJECT "/zones/{zone}/instances/{server}/reset",
				  .ok = {200}},
			.poll = {"GET", .path = GCP_PROJECT "/zones/{zone}/operations/{action}",
				 .ok = {200}},
			.state = "status",
			.off_repeats = true,
			.on_values = on,
			.off_values = off,
			.paused_values = paused,
			.stopping_values = stopping,
			.scope = CLOUD_SCOPE_ZONE,
			.home = {.path = GCP_INSTANCE "/zone", .after = "/zones/"},
			.home_project = {.path = "/computeMetadata/v1/project/project-id"},
			.search = gcp_search,
			.needs = "project zone",
		},
	.fence =
		{
			.name = "fence_quorate_gcp",
			.url = "https://cloud.google.com/compute",
			.example = "project=web-1234 zone=europe-west3-a method=cycle",
			.text = "off shuts the guest down first, and discards the data on local SSDs. "
				"method=cycle resets the instance immediately and keeps that data. Do not "
				"enable the graceful shutdown feature on cluster nodes: it delays off.",
			.credentials =
				"A regular file owned by root, mode 0600, with the JSON key of a service account "
				"or an access token. Without a file, the instance's service account is used.",
		},
	.action_id = "name",
	.action_zone = "zone",
	.action_state = "status",
	.action_error = "error.errors[0].code",
	.action_running = running,
	.action_done = done,
	.action_failed = failed,
	.poll_ms = 1000,
	.error_code = "error.errors[0].reason",
	.error_text = "error.message",
	.errors = errors,
};
