// SPDX-License-Identifier: BSD-3-Clause
/*
 * https://cloud.google.com/compute/docs/reference/rest/v1 : alias IP ranges of instances
 * (updateNetworkInterface), and routes. No request returns the owner of an alias range. Normally only this
 * instance is read; the others are listed only to take the range over.
 *
 * {owner} is an instance, such as "europe-west3-a/instances/web-1".
 */

#include <errno.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "cloud/api.h"
#include "cloud/cloud.h"
#include "cloud/gcp.h"
#include "text/json.h"

#define INSTANCES                                                                                  \
	GCP_PROJECT                                                                                \
	"/aggregated/instances?returnPartialSuccess=true&fields=kind,nextPageToken,"               \
	"items/*/instances(selfLink,networkInterfaces(name,network,subnetwork,aliasIpRanges))"
#define ALIAS "aliasIpRanges[ipCidrRange={range}]"
#define URL "https://www.googleapis.com/compute/v1"
#define NETWORK URL "/projects/{network_project}/global/networks/{network}"
#define ROUTES "/projects/{network_project}/global/routes"
#define ROUTE_PRIORITY 1000 /* default priority of a route; a lower number wins */
#define NAME_LENGTH_MAX 63

/* Returns the part of a URL after a marker, or "". */
static const char *gcp_after(const char *url, const char *marker)
{
	const char *found = strstr(url, marker);

	return found ? found + strlen(marker) : "";
}

/* Records the network and subnet of this server's interface. Alias ranges in other networks are unrelated. */
static int gcp_read_alias(struct cloud *cloud, const json_t *answer, struct fault *fault)
{
	struct variables *v = &cloud->variables;

	(void)fault;
	if (!cloud_text_at(cloud, answer, GCP_NIC ".subnetwork", v->subnet))
		*v->subnet = '\0';
	if (!*v->detail)
		return cloud_obstruct(
			cloud, CLOUD_BLOCKED,
			"Google Compute Engine does not show the interface %.40s on this server",
			v->nic);
	return 0;
}

/*
 * Stores the instance and interface that hold the alias range as its owner. Reports the address as
 * blocked instead if the range could be detached there but not attached to this server.
 */
static int gcp_set_holder(struct cloud *cloud, const json_t *instance, const json_t *nic)
{
	const char *wanted = cloud->config->subnet_range ? cloud->config->subnet_range : "";
	const char *subnet = gcp_text(nic, "subnetwork");
	struct variables *v = &cloud->variables;
	char range[VARIABLE_MAX];

	if (!cloud_text_at(cloud, nic, ALIAS ".subnetworkRangeName", range))
		*range = '\0';
	if (*subnet && *v->subnet && strcmp(subnet, v->subnet) != 0)
		return cloud_obstruct(cloud, CLOUD_BLOCKED,
				      "cannot move %s: it belongs to another subnet, %.80s",
				      v->range, gcp_after(subnet, "/regions/"));
	if (strcmp(range, wanted) != 0)
		return cloud_obstruct(
			cloud, CLOUD_BLOCKED,
			"cannot move %s: alias_range_name must be '%.63s', not '%.63s'", v->range,
			range, wanted);
	if (variables_set(v->owner_nic, gcp_text(nic, "name")))
		return -EMSGSIZE;
	return variables_set(v->owner, gcp_after(gcp_text(instance, "selfLink"), "/zones/"));
}

/* Sets {owner} to the instance that holds the range in this server's network ({detail}). */
static int gcp_seek(struct cloud *cloud, struct fault *fault)
{
	AUTO_JSON json_t *all = NULL;
	const int r = gcp_list(cloud, INSTANCES, fault, &all);
	const json_t *items = json_at(all, "items");
	char range[VARIABLE_MAX];

	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *nics = json_at(json_array_get(items, i), "networkInterfaces");

		for (size_t k = 0; k < json_array_size(nics); k++) {
			const json_t *nic = json_array_get(nics, k);

			if (!strcmp(gcp_text(nic, "network"), cloud->variables.detail) &&
			    cloud_text_at(cloud, nic, ALIAS ".ipCidrRange", range))
				return gcp_set_holder(cloud, json_array_get(items, i), nic);
		}
	}
	return r > 0 ? -EIO : r;
}

/* Returns the interface's alias ranges with ours either removed or appended. */
static json_t *gcp_ranges(const struct cloud *cloud, const json_t *nic, bool assign)
{
	const json_t *old = json_at(nic, "aliasIpRanges");
	json_t *ranges = json_array();

	for (size_t i = 0; i < json_array_size(old); i++) {
		json_t *one = json_array_get(old, i);

		if (strcmp(gcp_text(one, "ipCidrRange"), cloud->variables.range) != 0)
			(void)json_array_append(ranges, one);
	}
	if (assign)
		(void)json_array_append_new(
			ranges, json_pack("{s:s,s:s*}", "ipCidrRange", cloud->variables.range,
					  "subnetworkRangeName", cloud->config->subnet_range));
	return ranges;
}

/*
 * Adds the range to this instance, or removes it from {owner}. The API replaces all ranges of an interface
 * together.
 */
static int gcp_change(struct cloud *cloud, bool assign, struct fault *fault, json_t **ret_answer)
{
	struct variables *v = &cloud->variables;
	struct cloud_request update = {
		"PATCH",
		.path = GCP_PROJECT
		"/zones/{owner}/updateNetworkInterface?networkInterface={owner_nic}",
		.as_it_is = true, .ok = {200}};
	AUTO_JSON json_t *instance = NULL, *interface = NULL;
	AUTO_FREE char *text = NULL;
	char path[VARIABLE_MAX];
	const json_t *nic;
	int r;

	if (assign)
		(void)snprintf(v->owner, sizeof(v->owner), "%.100s/instances/%.100s", v->zone,
			       v->server);
	if (assign || !cloud->taking)
		memcpy(v->owner_nic, v->nic, sizeof(v->owner_nic));
	r = gcp_get(cloud, GCP_PROJECT "/zones/{owner}", fault, &instance);
	if (r)
		return r;
	(void)snprintf(path, sizeof(path), "networkInterfaces[name=%.40s]", v->owner_nic);
	nic = json_at(instance, path);
	if (!*gcp_text(nic, "fingerprint"))
		return fault_set(fault, FAULT_GENERIC, API_BUSY,
				 "Google Compute Engine shows no fingerprint for %.40s of %.100s",
				 v->owner_nic, v->owner);
	interface = json_pack("{s:o,s:s}", "aliasIpRanges", gcp_ranges(cloud, nic, assign),
			      "fingerprint", gcp_text(nic, "fingerprint"));
	text = interface ? json_dumps(interface, JSON_COMPACT) : NULL;
	update.body = text;
	return text ? api_run(cloud, &update, fault, ret_answer) : -ENOMEM;
}

const struct cloud_address_api gcp_private_address = {
	.show = {"GET", .path = GCP_PROJECT "/zones/" GCP_US, .ok = {200}},
	.read = gcp_read_alias,
	.seek = gcp_seek,
	.change = gcp_change,
	.poll = {"GET", .path = GCP_PROJECT "/zones/{action_zone}/operations/{action}",
		 .ok = {200}},
	.shown = GCP_NIC "." ALIAS ".ipCidrRange",
	.detail = GCP_NIC ".network",
	.lists = "kind",
	.absent_is_free = true,
	.owner = "selfLink",
	.owner_after = "/zones/",
	.owner_is = GCP_US,
	.move = CLOUD_MOVE_DETACH_FIRST,
	.holds = {.path = GCP_INSTANCE "/network-interfaces/{slot}/?recursive=true",
		  .at = "ipAliases[={range}]"},
};

/* Finds the project of {network}, which holds its routes. In a shared VPC that is the host project. */
static int gcp_learn_network(struct cloud *cloud, struct fault *fault)
{
	struct variables *v = &cloud->variables;
	AUTO_JSON json_t *instance = NULL;
	const json_t *nics;
	int r;

	if (cloud->config->network_project)
		return variables_set(v->network_project, cloud->config->network_project);
	r = gcp_get(cloud, GCP_PROJECT "/zones/" GCP_US, fault, &instance);
	if (r == -EACCES) { /* this read is needed only in a shared VPC */
		*fault = FAULT_INIT;
		return variables_set(v->network_project, v->project);
	}
	if (r < 0)
		return r;
	nics = json_at(instance, "networkInterfaces");
	for (size_t i = 0; i < json_array_size(nics); i++) {
		const char *url = gcp_text(json_array_get(nics, i), "network");
		const char *project = gcp_after(url, "projects/");

		if (strcmp(gcp_after(url, "/networks/"), v->network) != 0 ||
		    (*v->network_project &&
		     strcmp(gcp_text(json_array_get(nics, i), "name"), v->nic) != 0))
			continue;
		(void)snprintf(v->network_project, sizeof(v->network_project), "%.*s",
			       (int)strcspn(project, "/"), project);
	}
	if (*v->network_project)
		return 0;
	return fault_set(
		fault, FAULT_ARGS, -ENOENT,
		"cannot find the instance %.63s with an interface in the network %.63s; check project, zone and vpc_network",
		v->server, v->network);
}

static long long gcp_priority(const json_t *route)
{
	const json_t *priority = json_object_get(route, "priority");

	return json_is_integer(priority) ? json_integer_value(priority) : ROUTE_PRIORITY;
}

/*
 * Returns whether the route's next hop is this instance. The project is compared too, because
 * instances of different projects in a shared VPC may have the same name. It is ignored if
 * {project} is a project number, since the route names the project by its ID.
 */
static bool gcp_leads_here(const struct cloud *cloud, const json_t *route)
{
	const struct variables *v = &cloud->variables;
	const bool numbered = !v->project[strspn(v->project, "0123456789")];
	const char *hop = gcp_text(route, "nextHopInstance");
	AUTO_BUF struct buf us = BUF_INIT;

	buf_addf(&us, "%s/zones/%s/instances/%s", numbered ? "" : v->project, v->zone, v->server);
	hop = gcp_after(hop, "projects/");
	return !strcmp(numbered ? hop + strcspn(hop, "/") : hop, us.data);
}

/*
 * Finds the highest-priority route to this instance (`ours`) and a route to another next hop that
 * conflicts with it (`rival`). A route conflicts if its priority is equal or better, or if it uses
 * the name that our new route needs.
 */
static void gcp_rank_routes(const struct cloud *cloud, const json_t *routes, const json_t **ours,
			    const json_t **rival)
{
	const struct variables *v = &cloud->variables;

	for (int pass = 0; pass < 2; pass++)
		for (size_t i = 0; i < json_array_size(routes); i++) {
			const json_t *route = json_array_get(routes, i);

			if (strcmp(gcp_text(route, "destRange"), v->range) != 0 ||
			    gcp_leads_here(cloud, route) == pass)
				continue;
			if (!pass && (!*ours || gcp_priority(route) < gcp_priority(*ours)))
				*ours = route;
			if (pass &&
			    (gcp_priority(route) <= gcp_priority(*ours) ||
			     (!*ours && !strcmp(gcp_text(route, "name"), v->ip_id))) &&
			    (!*rival || *gcp_text(*rival, "nextHopInstance")))
				*rival = route;
		}
}

/*
 * Determines the owner of the address from its routes. Another route of equal or better priority
 * gets some or all of the traffic. If that route leads to an instance, the instance is the previous
 * owner, and start removes the route. Routes to other kinds of next hops are never removed.
 */
static int gcp_read_routes(struct cloud *cloud, const json_t *answer, struct fault *fault)
{
	struct variables *v = &cloud->variables;
	const json_t *ours = NULL, *rival = NULL, *route;
	bool removable;

	(void)fault;
	gcp_rank_routes(cloud, json_at(answer, "items"), &ours, &rival);
	removable = *gcp_text(rival, "nextHopInstance");
	route = removable && (!ours || cloud->taking) ? rival : ours;
	if (rival && (ours || !removable))
		(void)cloud_obstruct(
			cloud, removable ? CLOUD_BROKEN : CLOUD_BLOCKED,
			"the route %.63s (priority %lld) sends traffic for %s elsewhere",
			gcp_text(rival, "name"), gcp_priority(rival), v->ip);
	if (route && route == ours)
		(void)snprintf(v->owner, sizeof(v->owner), "%.100s/instances/%.100s", v->zone,
			       v->server);
	else if (variables_set(v->owner, gcp_text(route, "nextHopInstance")))
		return -EMSGSIZE;
	return variables_set(v->action, gcp_text(route, "name"));
}

/*
 * Checks that the route's name is valid and not used by an unrelated route. This runs before the
 * previous route is deleted, so that a bad name cannot leave the address without a route.
 */
static int gcp_check_name(struct cloud *cloud, struct fault *fault)
{
	const struct variables *v = &cloud->variables;
	const size_t length = strlen(v->ip_id);
	AUTO_JSON json_t *routes = NULL;
	char range[VARIABLE_MAX], network[VARIABLE_MAX];
	int r;

	if (!length || length > NAME_LENGTH_MAX ||
	    strspn(v->ip_id, "abcdefghijklmnopqrstuvwxyz0123456789-") != length ||
	    strchr("0123456789-", *v->ip_id) || v->ip_id[length - 1] == '-')
		return fault_set(
			fault, FAULT_CONFIGURED, -EINVAL,
			"route_name '%.70s' is invalid: use up to 63 lowercase letters, digits and hyphens, starting with a letter",
			v->ip_id);
	if (!*v->owner)
		return 0;
	r = gcp_list(cloud, ROUTES "?filter=name%3D{ip_id}", fault, &routes);
	if (r)
		return r > 0 ? -EIO : r;
	if (cloud_text_at(cloud, routes, "items[name={ip_id}].destRange", range) &&
	    (strcmp(range, v->range) != 0 ||
	     (cloud_text_at(cloud, routes, "items[name={ip_id}].network", network) &&
	      strcmp(gcp_after(network, "/networks/"), v->network) != 0)))
		return fault_set(
			fault, FAULT_ARGS, -EADDRINUSE,
			"the name %.63s belongs to an unrelated route; set route_name to another one",
			v->ip_id);
	return 0;
}

const struct cloud_address_api gcp_route = {
	.id = "quorate-{label}",
	.show = {"GET",
		 .path = ROUTES "?filter=(destRange=%22{range}%22)%20AND%20(network=%22" NETWORK
				"%22)",
		 .ok = {200}},
	.assign = {"POST", .path = ROUTES,
		   .body = "{\"name\":\"{ip_id}\",\"destRange\":\"{range}\",\"network\":\"" NETWORK
			   "\",\"nextHopInstance\":\"" URL GCP_PROJECT "/zones/" GCP_US "\"}",
		   .ok = {200}},
	.unassign = {"DELETE", .path = ROUTES "/{action}", .ok = {200}},
	.poll = {"GET", .path = "/projects/{network_project}/global/operations/{action}",
		 .ok = {200}},
	.obstacle =
		{
			.ask = {"GET", .path = GCP_PROJECT "/zones/" GCP_US, .ok = {200}},
			.at = "canIpForward",
			.fine = "true",
			.omitted = "false",
			.text = "cannot route {ip} to this instance: enable IP forwarding (canIpForward)",
			.always = true,
		},
	.learn_nic = gcp_learn_network,
	.make_sure = gcp_check_name,
	.fetch = gcp_fetch,
	.read = gcp_read_routes,
	.shown = "items[destRange={range}].destRange",
	.lists = "kind",
	.absent_is_free = true,
	.owner_is = GCP_US,
	.move = CLOUD_MOVE_DETACH_FIRST,
	.network = {.path = GCP_INSTANCE "/network-interfaces/{slot}/network",
		    .after = "/networks/"},
	.interface = "eth0",
};
