// SPDX-License-Identifier: BSD-3-Clause
/*
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/ : secondary private addresses of network
 * interfaces, and routes. A private address is unique only within its VPC.
 */

#include "cloud/aws.h"

#include <string.h>

#include "base/inet.h"
#include "cloud/cloud.h"
#include "text/json.h"

#define MACS "/latest/meta-data/network/interfaces/macs/{mac}/"
#define INTERFACES "DescribeNetworkInterfacesResponse.networkInterfaceSet.item"
#define TABLE "DescribeRouteTablesResponse.routeTableSet.item[0]"
#define ROUTE TABLE ".routeSet.item[destinationCidrBlock={range}]"
#define ROUTE_TO_US "&RouteTableId={ip_id}&DestinationCidrBlock={range}&NetworkInterfaceId={nic}"

const struct cloud_address_api aws_private_address = {
	.show = {"POST", .path = "/",
		 .body = AWS(
			 "DescribeNetworkInterfaces") "&Filter.1.Name=addresses.private-ip-address"
						      "&Filter.1.Value.1={ip}"
						      "&Filter.2.Name=vpc-id"
						      "&Filter.2.Value.1={network}",
		 .ok = {200}},
	.assign = {"POST", .path = "/",
		   .body = AWS("AssignPrivateIpAddresses") "&NetworkInterfaceId={nic}"
							   "&PrivateIpAddress.1={ip}"
							   "&AllowReassignment=true",
		   .ok = {200}},
	.unassign = {"POST", .path = "/",
		     .body = AWS("UnassignPrivateIpAddresses") "&NetworkInterfaceId={nic}"
							       "&PrivateIpAddress.1={ip}",
		     .ok = {200}},
	.shown = INTERFACES
	"[0].privateIpAddressesSet.item[privateIpAddress={ip}].privateIpAddress",
	.lists = "DescribeNetworkInterfacesResponse.requestId",
	.absent_is_free = true,
	.fixed = INTERFACES "[privateIpAddress={ip}].networkInterfaceId",
	.owner = INTERFACES "[0].networkInterfaceId",
	.owner_is = "{nic}",
	.network = {.path = MACS "vpc-id"},
	.holds = {.path = MACS "local-ipv4s", .line = "{ip}"},
};

/*
 * Reports the address as blocked if a more specific route sends part of its range elsewhere. Such a
 * route takes precedence, and the agent must not replace a route that it does not own.
 */
static int aws_route_read(struct cloud *cloud, const json_t *answer, struct fault *fault)
{
	const json_t *routes = json_at(answer, TABLE ".routeSet.item");
	struct inet range, part;

	if (inet_parse(cloud->variables.range, &range))
		return 0;
	for (size_t i = 0; i < json_array_size(routes); i++) {
		const json_t *route = json_array_get(routes, i);
		const char *destination =
			json_string_value(json_object_get(route, "destinationCidrBlock"));
		const char *target =
			json_string_value(json_object_get(route, "networkInterfaceId"));

		if (destination && !inet_parse(destination, &part) && part.prefix > range.prefix &&
		    inet_in_net(&part, &range, range.prefix) &&
		    (!target || strcmp(target, cloud->variables.nic) != 0))
			(void)cloud_obstruct(
				cloud, CLOUD_BLOCKED,
				"the more specific route %.50s in %.50s diverts traffic for %s; delete it",
				destination, cloud->variables.ip_id, cloud->variables.range);
	}
	return 0;
}

/*
 * There is no unassign request. The permission to delete routes covers a whole table and is often withheld,
 * and a stop that failed for that reason would get the node fenced. The next owner replaces the route.
 */
const struct cloud_address_api aws_route = {
	.several = true,
	.show = {"POST", .path = "/", .body = AWS("DescribeRouteTables") "&RouteTableId.1={ip_id}",
		 .ok = {200}},
	.assign = {"POST", .path = "/", .body = AWS("ReplaceRoute") ROUTE_TO_US, .ok = {200}},
	.create = {"POST", .path = "/", .body = AWS("CreateRoute") ROUTE_TO_US, .ok = {200}},
	.obstacle =
		{
			.ask = {"POST", .path = "/",
				.body = AWS(
					"DescribeNetworkInterfaces") "&NetworkInterfaceId.1={nic}",
				.ok = {200}},
			.at = INTERFACES "[0].sourceDestCheck",
			.fine = "false",
			.text = "cannot route {ip} to this server: disable the source/destination check of {nic}",
			.always = true,
		},
	.read = aws_route_read,
	.status = ROUTE ".state",
	.status_failed = "blackhole",
	.shown = ROUTE ".destinationCidrBlock",
	.lists = TABLE ".routeTableId",
	.absent_is_free = true,
	.owner = ROUTE ".networkInterfaceId",
	.owner_is = "{nic}",
	.interface = "eth0",
	.needs = "routing_table",
};
