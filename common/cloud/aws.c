// SPDX-License-Identifier: BSD-3-Clause
/*
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/ , version 2016-11-15; instance metadata v2.
 * Requests are POST forms, because http/http.c does not sign queries. Responses are XML.
 */

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/inet.h"
#include "base/line.h"
#include "cloud/api.h"
#include "cloud/cloud.h"
#include "text/json.h"

#define EC2_REQUEST(action, arguments)                                                             \
	{                                                                                          \
		"POST", .path = "/", .body = "Action=" action "&Version=2016-11-15" arguments      \
	}
#define ADDRESS_LIST_XML_PATH "DescribeAddressesResponse.addressesSet.item"
#define ADDRESS_XML_PATH ADDRESS_LIST_XML_PATH "[0]"
#define ASSOCIATE_ADDRESS_ARGS                                                                     \
	"&AllocationId={ip_id}&NetworkInterfaceId={nic}&AllowReassociation=true"
#define INTERFACE_FILTER_ARGS "&Filter.1.Name=network-interface-id&Filter.1.Value.1={nic}"
#define INSTANCE_XML_PATH "DescribeInstancesResponse.reservationSet.item[0].instancesSet.item[0]"
#define NIC_METADATA_PATH "/latest/meta-data/network/interfaces/macs/{mac}/"
#define INTERFACE_LIST_XML_PATH "DescribeNetworkInterfacesResponse.networkInterfaceSet.item"
#define ROUTE_TABLE_XML_PATH "DescribeRouteTablesResponse.routeTableSet.item[0]"
#define ROUTE_XML_PATH ROUTE_TABLE_XML_PATH ".routeSet.item[destinationCidrBlock={ip_cidr}]"
#define ROUTE_ARGS "&RouteTableId={ip_id}&DestinationCidrBlock={ip_cidr}&NetworkInterfaceId={nic}"

static const struct cloud_error_rule error_rules[] = {
	{0, "RequestLimitExceeded", CLOUD_ERR_RATE_LIMITED},
	{0, "Throttling", CLOUD_ERR_RATE_LIMITED},
	{0, "AuthFailure", CLOUD_ERR_DENIED},
	{0, "UnauthorizedOperation", CLOUD_ERR_DENIED},
	{0, "ExpiredToken", CLOUD_ERR_DENIED},
	{0, "RequestExpired", CLOUD_ERR_DENIED},
	{0, "SignatureDoesNotMatch", CLOUD_ERR_DENIED},
	{0, "InvalidClientTokenId", CLOUD_ERR_DENIED},
	{0, "InvalidAllocationID.NotFound", CLOUD_ERR_NOT_FOUND},
	{0, "InvalidAddress.NotFound", CLOUD_ERR_NOT_FOUND},
	{0, "InvalidInstanceID.NotFound", CLOUD_ERR_NOT_FOUND},
	{0, "InvalidNetworkInterfaceID.NotFound", CLOUD_ERR_NOT_FOUND},
	{0, "InvalidRouteTableID.NotFound", CLOUD_ERR_NOT_FOUND},
	{0, "RouteAlreadyExists", CLOUD_ERR_MAYBE_APPLIED},
	{0, "InvalidAssociationID.NotFound", CLOUD_ERR_MAYBE_APPLIED},
	{0, "Resource.AlreadyAssociated", CLOUD_ERR_MAYBE_APPLIED},
	{0, "IncorrectInstanceState", CLOUD_ERR_BUSY},
	{0, "IncorrectState", CLOUD_ERR_BUSY},
	{0, NULL, CLOUD_ERR_TRANSIENT},
};

/*
 * Returns the API's domain for a region. Each AWS partition has its own domain, except that
 * GovCloud shares the commercial one.
 */
static const char *aws_domain_of_region(const char *region)
{
	static const char *const partitions[][2] = {
		{"cn-", "amazonaws.com.cn"},	{"eusc-", "amazonaws.eu"},
		{"us-iso-", "c2s.ic.gov"},	{"us-isob-", "sc2s.sgov.gov"},
		{"us-isof-", "csp.hci.ic.gov"}, {"eu-isoe-", "cloud.adc-e.uk"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(partitions); i++)
		if (!strncmp(region, partitions[i][0], strlen(partitions[i][0])))
			return partitions[i][1];
	return "amazonaws.com";
}

/* Lists the regions that are enabled for the account. */
static int aws_list_regions(struct cloud *cloud, struct fault *fault, struct buf *names)
{
	static const struct cloud_request request = EC2_REQUEST("DescribeRegions", "");
	AUTO_JSON json_t *response = NULL;
	const int r = api_request(cloud, &request, fault, &response);
	char name[TEMPLATE_VAR_SIZE];

	if (r) {
		fault_prepend(fault, "ec2:DescribeRegions: ");
		return r > 0 ? -EIO : r;
	}
	JSON_EACH(region, json_at(response, "DescribeRegionsResponse.regionInfo.item"))
		if (json_scalar_text_at(region, "regionName", name, sizeof(name)))
			buf_addf(names, "%s\n", name);
	return names->length ? 0 :
			       fault_set(fault, FAULT_GENERIC, -EBADMSG,
					 "ec2:DescribeRegions returned no regions");
}

/* A secondary address of a network interface. It is unique only within its VPC. */
static const struct cloud_address_api aws_private_ip_api = {
	.read_address = EC2_REQUEST("DescribeNetworkInterfaces",
				    "&Filter.1.Name=addresses.private-ip-address"
				    "&Filter.1.Value.1={ip}"
				    "&Filter.2.Name=vpc-id"
				    "&Filter.2.Value.1={network}"),
	.assign = EC2_REQUEST("AssignPrivateIpAddresses", "&NetworkInterfaceId={nic}"
							  "&PrivateIpAddress.1={ip}"
							  "&AllowReassignment=true"),
	.unassign = EC2_REQUEST("UnassignPrivateIpAddresses", "&NetworkInterfaceId={nic}"
							      "&PrivateIpAddress.1={ip}"),
	.address_field = INTERFACE_LIST_XML_PATH
	"[0].privateIpAddressesSet.item[privateIpAddress={ip}].privateIpAddress",
	.read_response_required_field = "DescribeNetworkInterfacesResponse.requestId",
	.unlisted_is_unassigned = true,
	.primary_ip_owner_field = INTERFACE_LIST_XML_PATH
	"[privateIpAddress={ip}].networkInterfaceId",
	.owner_field = INTERFACE_LIST_XML_PATH "[0].networkInterfaceId",
	.owner_if_assigned_here = "{nic}",
	.vpc_metadata_query = {.path = NIC_METADATA_PATH "vpc-id"},
	.ip_metadata_query = {.path = NIC_METADATA_PATH "local-ipv4s", .wanted_line = "{ip}"},
	.is_untranslated = true,
};

/*
 * Reports the address as blocked if a more specific route sends part of its range elsewhere. Such a
 * route takes precedence, and the agent must not replace a route that it does not own.
 */
static int aws_check_more_specific_routes(struct cloud *cloud, const json_t *response,
					  struct fault *fault)
{
	struct inet range, part;

	if (inet_parse(cloud->variables.ip_cidr, &range))
		return 0;
	JSON_EACH(route, json_at(response, ROUTE_TABLE_XML_PATH ".routeSet.item")) {
		const char *destination = json_string_at(route, "destinationCidrBlock");
		const char *target = json_string_at(route, "networkInterfaceId");

		if (destination && !inet_parse(destination, &part) && part.prefix > range.prefix &&
		    inet_in_net(&part, &range, range.prefix) &&
		    (!target || strcmp(target, cloud->variables.nic) != 0))
			(void)set_ip_delivery_problem(
				cloud, IP_DELIVERY_BLOCKED,
				"the more specific route %.50s in %.50s diverts traffic for %s; delete it",
				destination, cloud->variables.ip_id, cloud->variables.ip_cidr);
	}
	return 0;
}

/*
 * There is no unassign request. The permission to delete routes covers a whole table and is often withheld,
 * and a stop that failed for that reason would get the node fenced. The next owner replaces the route.
 */
static const struct cloud_address_api aws_route_api = {
	.ip_id_lists_route_tables = true,
	.read_address = EC2_REQUEST("DescribeRouteTables", "&RouteTableId.1={ip_id}"),
	.assign = EC2_REQUEST("ReplaceRoute", ROUTE_ARGS),
	.create_route = EC2_REQUEST("CreateRoute", ROUTE_ARGS),
	.precondition =
		{
			.request = EC2_REQUEST("DescribeNetworkInterfaces",
					       "&NetworkInterfaceId.1={nic}"),
			.json_path = INTERFACE_LIST_XML_PATH "[0].sourceDestCheck",
			.expected = "false",
			.error_message =
				"cannot route {ip} to this server: disable the source/destination check of {nic}",
			.check_even_if_assigned = true,
		},
	.postprocess_read_response = aws_check_more_specific_routes,
	.assignment_status_field = ROUTE_XML_PATH ".state",
	.failed_status = "blackhole",
	.address_field = ROUTE_XML_PATH ".destinationCidrBlock",
	.read_response_required_field = ROUTE_TABLE_XML_PATH ".routeTableId",
	.unlisted_is_unassigned = true,
	.owner_field = ROUTE_XML_PATH ".networkInterfaceId",
	.owner_if_assigned_here = "{nic}",
	.default_host_interface = "eth0",
	.required_params = "routing_table",
	.not_found_is_specific = true,
};

static const struct cloud_address_api aws_floating_api = {
	.find_ip_id = EC2_REQUEST("DescribeAddresses", "&PublicIp.1={ip}"),
	.ip_id_field = ADDRESS_XML_PATH ".allocationId",
	.ip_id_response_required_field = "DescribeAddressesResponse.requestId",
	.read_address = EC2_REQUEST("DescribeAddresses", "&AllocationId.1={ip_id}"),
	.assign = EC2_REQUEST("AssociateAddress", ASSOCIATE_ADDRESS_ARGS),
	.assign_to_private_ip = EC2_REQUEST("AssociateAddress", ASSOCIATE_ADDRESS_ARGS
					    "&PrivateIpAddress={private_ip}"),
	.precondition =
		{
			.request = EC2_REQUEST("DescribeAddresses", INTERFACE_FILTER_ARGS),
			.json_path = ADDRESS_LIST_XML_PATH
			"[privateIpAddress={private_ip}].publicIp",
			.expected = "{ip}",
			.error_message =
				"{ip} would replace {found_value} on this server; set private_ip to another address",
		},
	.unassign = EC2_REQUEST("DisassociateAddress", "&AssociationId={operation_id}"),
	.address_field = ADDRESS_XML_PATH ".publicIp",
	.owner_field = ADDRESS_XML_PATH ".networkInterfaceId",
	.owner_if_assigned_here = "{nic}",
	.private_ip_field = ADDRESS_XML_PATH ".privateIpAddress",
	.unassign_arg_source_field = ADDRESS_XML_PATH ".associationId",
	.ip_metadata_query = {.path = NIC_METADATA_PATH "ipv4-associations/{ip}"},
	.not_found_is_specific = true,
};

/*
 * Returns whether the instance's type has instance store volumes, which a stop erases. DescribeInstances
 * does not list them. In a type such as "m6idn.large", the series precedes the generation, and
 * the option "d" follows it.
 */
static bool aws_has_instance_store(const json_t *instance)
{
	const char *type = json_string_at(instance, "instanceType") ?: "";
	char family[32], series[32];

	(void)snprintf(family, sizeof(family), "%.*s", (int)strcspn(type, ".-"), type);
	(void)snprintf(series, sizeof(series), "%.*s", (int)strcspn(family, "0123456789"), family);
	return *series &&
	       (strchr(family + strlen(series), 'd') ||
		word_list_contains("d f gr h i im is trn", " ", series) ||
		word_list_contains(
			"c1 c3 dl1 g5 g6 g6e g6f g7e m1 m2 m3 mac p5 p5e p5en p6 p6e r3 x1 x1e",
			" ", family));
}

/* A dry run ends with the error DryRunOperation if the request is permitted. */
static const char *aws_find_missing_permission(struct cloud *cloud, bool for_reset)
{
	static const struct cloud_request dry_run = {
		"POST", .path = "/",
		.body = "Action=StopInstances&Version=2016-11-15&DryRun=true&InstanceId.1={server}",
		.changes_nothing = true, .ok_statuses = {400, 403, 412}};
	struct fault ignored = FAULT_INIT;
	AUTO_JSON json_t *response = NULL;
	const char *code;

	(void)api_request(cloud, &dry_run, &ignored, &response);
	code = json_string_at(response, cloud->provider->error_code_field);
	return code && !strcmp(code, "UnauthorizedOperation") ? "ec2:StopInstances" : NULL;
}

static const struct cloud_power_api aws_power_api = {
	.id_format = CLOUD_SERVER_ID_AWS,
	.find_by_name =
		EC2_REQUEST("DescribeInstances",
			    "&Filter.1.Name=tag%3AName"
			    "&Filter.1.Value.1={server_name}&Filter.2.Name=instance-state-name"
			    "&Filter.2.Value.1=pending&Filter.2.Value.2=running"
			    "&Filter.2.Value.3=stopping&Filter.2.Value.4=stopped"
			    "&Filter.2.Value.5=shutting-down"),
	.list_servers = EC2_REQUEST("DescribeInstances", "&MaxResults=500"),
	.next_page_request =
		EC2_REQUEST("DescribeInstances", "&MaxResults=500&NextToken={page_token}"),
	.next_page_field = "DescribeInstancesResponse.nextToken",
	.list_items_field = "DescribeInstancesResponse.reservationSet.item[*].instancesSet.item",
	.id_field = "instanceId",
	.name_field = "tagSet.item[key=Name].value",
	.list_response_required_field = "DescribeInstancesResponse.requestId",
	.check_login = EC2_REQUEST("DescribeInstances", "&MaxResults=5"),
	.read_server = EC2_REQUEST("DescribeInstances", "&InstanceId.1={server}"),
	.power_on = EC2_REQUEST("StartInstances", "&InstanceId.1={server}"),
	.power_off = EC2_REQUEST("StopInstances", "&Force=true&SkipOsShutdown=true"
						  "&InstanceId.1={server}"),
	.power_off_erases_disks = aws_has_instance_store,
	.read_server_returns_list = true, /* an hour after the instance was terminated */
	.server_object_field = INSTANCE_XML_PATH,
	.state_field = "instanceState.name",
	.off_response_state_field = "StopInstancesResponse.instancesSet.item[0].currentState.name",
	.on_states = CLOUD_STRING_LIST("running"),
	.off_states = CLOUD_STRING_LIST("stopped", "terminated"),
	.paused_states = CLOUD_STRING_LIST("Client.UserInitiatedHibernate"),
	.stop_reason_field = "stateReason.code",
	/* Only a start discards the memory image of a hibernated instance. */
	.prepare_paused_for_off = EC2_REQUEST("StartInstances", "&InstanceId.1={server}"),
	.stopping_states = CLOUD_STRING_LIST("stopping", "shutting-down"),
	.list_scope = CLOUD_SCOPE_REGION,
	.own_location_query = {.path = "/latest/meta-data/placement/region"},
	.list_locations = aws_list_regions,
	.required_params = "region",
	.find_missing_permission = aws_find_missing_permission,
};

const struct cloud_provider cloud_aws = {
	.name = "aws",
	.display_name = "Amazon EC2",
	.base_url = "https://ec2.{region}.{api_domain}",
	.domain_of_region = aws_domain_of_region,
	.auth_method = CLOUD_AUTH_SIGV4,
	.uses_form_encoding = true,
	.metadata_api =
		{
			.token_path = "/latest/api/token",
			.token_ttl_header_line = "X-aws-ec2-metadata-token-ttl-seconds: 300",
			.token_header = "X-aws-ec2-metadata-token",
			.server_id = {.path = "/latest/meta-data/instance-id"},
			.region = {.path = "/latest/meta-data/placement/region"},
			.mac = {.path = "/latest/meta-data/mac"},
			.all_macs = {.path = "/latest/meta-data/network/interfaces/macs/"},
			.nic = {.path = NIC_METADATA_PATH "interface-id"},
			.nic_by_mac = {.path = NIC_METADATA_PATH "interface-id"},
			.private_ip = {.path = NIC_METADATA_PATH "local-ipv4s"},
		},
	.floating_api = &aws_floating_api,
	.private_ip_api = &aws_private_ip_api,
	.route_api = &aws_route_api,
	.power_api = &aws_power_api,
	.fence_agent =
		{
			.name = "fence_quorate_aws",
			.vendor_url = "https://aws.amazon.com/ec2",
			.example_params = "token_file=/etc/quorate/aws.keys region=eu-central-1",
			.help = "The plug is an instance's ID or Name tag. The credentials need "
				"ec2:DescribeInstances, ec2:StopInstances and ec2:StartInstances. "
				"missing_as_off also needs ec2:DescribeRegions, and ec2:DescribeInstances "
				"in every enabled region. A power-off erases instance store volumes, so "
				"reboot and monitor fail with method=cycle for instance types that have them.",
			.token_file_help =
				"A regular file owned by root, mode 0600, with the lines "
				"aws_access_key_id=..., aws_secret_access_key=... and optionally "
				"aws_session_token=... Without a file, the instance's role is used.",
			.optional_params = "profile",
		},
	.poll_interval_ms = 1000,
	.error_code_field = "Response.Errors.Error.Code",
	.error_text_field = "Response.Errors.Error.Message",
	.error_rules = error_rules,
};
