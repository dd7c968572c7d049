// SPDX-License-Identifier: BSD-3-Clause
/*
 * Finding an address's owner and moving the address here. This file replaces api_request() and related
 * functions with scripted responses. The providers' tables are the real ones.
 */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cloud/address.h"
#include "cloud/api.h"
#include "cloud/cloud.h"
#include "cloud/provider.h"
#include "text/json.h"

struct response {
	const char *asked; /* text that the expanded path and body must contain */
	const char *text;
};

/* The script: the responses, in the order of the requests. */
static struct {
	const struct response *responses;
	size_t count, used;
} script;

#define SCRIPT(...)                                                                                \
	(script.responses = (const struct response[]){__VA_ARGS__},                                \
	 script.count = sizeof((const struct response[]){__VA_ARGS__}) / sizeof(struct response),  \
	 script.used = 0)

int api_request(struct cloud *cloud, const struct cloud_request *request, struct fault *fault,
		json_t **ret_json)
{
	const struct response *response = &script.responses[script.used];
	AUTO_BUF struct buf asked = BUF_INIT;
	const char *missing = NULL;

	buf_addf(&asked, "%s ", request->method);
	if (template_expand_escaped(&cloud->variables, request->path, TEMPLATE_ESCAPE_URL, &asked,
				    &missing))
		fail_msg("%s lacks %s", request->path, missing);
	buf_adds(&asked, " ");
	if (request->body && request->body_is_literal)
		buf_adds(&asked, request->body);
	else if (request->body && template_expand_escaped(&cloud->variables, request->body,
							  TEMPLATE_ESCAPE_JSON, &asked, &missing))
		fail_msg("%s lacks %s", request->body, missing);
	if (script.used++ >= script.count)
		fail_msg("unexpected: %s", asked.data);
	if (!strstr(asked.data, response->asked))
		fail_msg("%s, not %s", asked.data, response->asked);
	if (response->text && ret_json)
		assert_int_equal(
			json_parse(response->text, strlen(response->text), fault, ret_json), 0);
	return 0;
}

int api_await_operation(struct cloud *cloud, const struct cloud_request *poll,
			const json_t *response, struct fault *fault)
{
	return 0;
}

int cloud_sleep(const struct cloud *cloud, long long milliseconds, struct fault *fault)
{
	return 0;
}

long long cloud_poll_interval_ms(const struct cloud *cloud, unsigned int polls)
{
	return 1;
}

long long cloud_busy_backoff_ms(const struct cloud *cloud, unsigned int refusals)
{
	return 1;
}

const char *cloud_json_text_at(const struct cloud *cloud, const json_t *response, const char *path,
			       char text[TEMPLATE_VAR_SIZE])
{
	AUTO_BUF struct buf filled = BUF_INIT;
	const char *missing;

	if (!path || template_expand_escaped(&cloud->variables, path, TEMPLATE_ESCAPE_NONE, &filled,
					     &missing))
		return NULL;
	return json_scalar_text_at(response, filled.data, text, TEMPLATE_VAR_SIZE);
}

/* Returns a cloud that has already identified this server as n1, and resolved the address. */
static struct cloud with(const struct cloud_provider *provider,
			 const struct cloud_address_api *address, const struct cloud_config *config,
			 const char *ip)
{
	static const struct deadline later = {.at_ns = INT64_MAX};
	struct cloud cloud = {
		.provider = provider, .address_api = address, .config = config, .deadline = &later};
	struct fault fault = FAULT_INIT;
	struct inet inet;

	assert_int_equal(inet_parse(ip, &inet), 0);
	address_set_template_vars(&cloud, &inet);
	(void)template_var_set(cloud.variables.server, "n1");
	(void)template_var_set(cloud.variables.nic, provider == &cloud_gcp ? "nic0" : "eni-1");
	(void)template_var_set(cloud.variables.zone, "z");
	(void)template_var_set(cloud.variables.project, "p");
	(void)template_var_set(cloud.variables.region, "r");
	(void)template_var_set(cloud.variables.network, "net");
	assert_int_equal(address_resolve_id(&cloud, &fault), 0);
	return cloud;
}

static void takes(struct cloud *cloud, int result, const char *reason)
{
	struct fault fault = FAULT_INIT;

	assert_int_equal(address_acquire(cloud, &fault), result);
	assert_int_equal(script.used, script.count);
	assert_string_equal(fault.reason, reason);
}

#define NICS(items)                                                                                  \
	"{\"DescribeNetworkInterfacesResponse\":{\"requestId\":\"1\",\"networkInterfaceSet\":" items \
	"}}"
#define NIC(id, first)                                                                             \
	NICS("{\"item\":[{\"networkInterfaceId\":\"" id "\",\"privateIpAddress\":\"" first         \
	     "\",\"privateIpAddressesSet\":{\"item\":[{\"privateIpAddress\":\"10.0.0.7\"}]}}]}")

static void test_assigns_and_releases_aws_private_address(void **state)
{
	const struct cloud_config config = {.ip_id = NULL};
	struct cloud cloud = with(&cloud_aws, cloud_aws.private_ip_api, &config, "10.0.0.7");
	struct fault fault = FAULT_INIT;
	enum address_owner owner;

	SCRIPT({"Filter.1.Value.1=10.0.0.7&Filter.2.Name=vpc-id&Filter.2.Value.1=net",
		NICS("\"\"")});
	assert_int_equal(address_query_owner(&cloud, &fault, &owner), 0);
	assert_int_equal(owner, ADDRESS_UNASSIGNED);

	SCRIPT({"DescribeNetworkInterfaces", NIC("eni-2", "10.0.0.2")},
	       {"AssignPrivateIpAddresses&Version=2016-11-15&NetworkInterfaceId=eni-1"
		"&PrivateIpAddress.1=10.0.0.7&AllowReassignment=true",
		NULL},
	       {"DescribeNetworkInterfaces", NIC("eni-1", "10.0.0.1")});
	takes(&cloud, 0, "");

	SCRIPT({"DescribeNetworkInterfaces", NIC("eni-1", "10.0.0.1")},
	       {"UnassignPrivateIpAddresses&Version=2016-11-15&NetworkInterfaceId=eni-1"
		"&PrivateIpAddress.1=10.0.0.7",
		NULL},
	       {"DescribeNetworkInterfaces", NICS("\"\"")});
	assert_int_equal(address_release(&cloud, false, &fault), 0);

	SCRIPT({"DescribeNetworkInterfaces", NIC("eni-2", "10.0.0.7")});
	takes(&cloud, -EADDRNOTAVAIL,
	      "10.0.0.7 is the primary address of eni-2 and cannot be moved");
}

#define TABLE(routes)                                                                               \
	"{\"DescribeRouteTablesResponse\":{\"routeTableSet\":{\"item\":[{\"routeTableId\":\"rtb\"," \
	"\"routeSet\":{\"item\":[" routes "]}}]}}}"
#define ROUTE_TO(nic)                                                                              \
	TABLE("{\"destinationCidrBlock\":\"10.9.0.7/32\",\"networkInterfaceId\":\"" nic "\"}")
#define CHECKED(flag) NICS("{\"item\":[{\"sourceDestCheck\":\"" flag "\"}]}")

static void test_aws_assign_creates_missing_route_and_replaces_existing_route(void **state)
{
	const struct cloud_config config = {.ip_id = "rtb-1, rtb-2"};
	struct cloud cloud = with(&cloud_aws, cloud_aws.route_api, &config, "10.9.0.7");
	struct fault fault = FAULT_INIT;
	enum address_owner owner;

	assert_false(address_api_can_unassign(cloud.address_api));
	SCRIPT({"RouteTableId.1=rtb-1", ROUTE_TO("eni-1")}, {"RouteTableId.1=rtb-2", TABLE("")});
	assert_int_equal(address_query_owner(&cloud, &fault, &owner), 0);
	assert_int_equal(owner, ADDRESS_UNASSIGNED);

	/* A route to a gateway has no interface, and is replaced too. */
	SCRIPT({"RouteTableId.1=rtb-2", TABLE("")},
	       {"RouteTableId.1=rtb-1", TABLE("{\"destinationCidrBlock\":\"10.9.0.7/32\"}")},
	       {"NetworkInterfaceId.1=eni-1", CHECKED("false")},
	       {"ReplaceRoute&Version=2016-11-15&RouteTableId=rtb-1&DestinationCidrBlock=10.9.0.7/32"
		"&NetworkInterfaceId=eni-1",
		NULL},
	       {"RouteTableId.1=rtb-1", ROUTE_TO("eni-1")}, {"RouteTableId.1=rtb-2", TABLE("")},
	       {"NetworkInterfaceId.1=eni-1", CHECKED("false")},
	       {"CreateRoute&Version=2016-11-15&RouteTableId=rtb-2", NULL},
	       {"RouteTableId.1=rtb-2", ROUTE_TO("eni-1")});
	takes(&cloud, 0, "");

	SCRIPT({"RouteTableId.1=rtb-2", TABLE("")}, {"RouteTableId.1=rtb-1", ROUTE_TO("eni-1")},
	       {"NetworkInterfaceId.1=eni-1", CHECKED("true")},
	       {"NetworkInterfaceId.1=eni-1", CHECKED("true")},
	       {"NetworkInterfaceId.1=eni-1", CHECKED("true")});
	takes(&cloud, -EADDRINUSE,
	      "cannot route 10.9.0.7 to this server: disable the source/destination check of eni-1");
}

#define URL "https://www.googleapis.com/compute/v1/projects/p"
#define ROUTES(items) "{\"kind\":\"compute#routeList\"" items "}"
#define ROUTE_OF(name, instance)                                                                   \
	ROUTES(",\"items\":[{\"destRange\":\"10.9.0.7/32\",\"name\":\"" name                       \
	       "\",\"nextHopInstance\":\"" URL "/zones/z/instances/" instance "\"}]")

static void test_moves_gcp_route_to_this_instance(void **state)
{
	const struct cloud_config config = {.vpc_host_project = "p"};
	struct cloud cloud = with(&cloud_gcp, cloud_gcp.route_api, &config, "10.9.0.7");

	SCRIPT({"/global/routes?filter=(destRange=%2210.9.0.7%2F32%22)%20AND%20(network=%22" URL
		"/global/networks/net%22)",
		ROUTE_OF("by-hand", "n2")},
	       {"/zones/z/instances/n1", "{\"canIpForward\":true}"},
	       {"filter=name%3Dquorate-10-9-0-7", ROUTES("")},
	       {"DELETE /projects/p/global/routes/by-hand", NULL}, {"/global/routes?", ROUTES("")},
	       {"POST /projects/p/global/routes {\"name\":\"quorate-10-9-0-7\","
		"\"destRange\":\"10.9.0.7/32\",\"network\":\"" URL "/global/networks/net\","
		"\"nextHopInstance\":\"" URL "/zones/z/instances/n1\"}",
		NULL},
	       {"/global/routes?", ROUTE_OF("quorate-10-9-0-7", "n1")});
	takes(&cloud, 0, "");

	SCRIPT({"/global/routes?", ROUTES("")}, {"/instances/n1", "{\"canIpForward\":false}"},
	       {"/instances/n1", "{\"canIpForward\":false}"},
	       {"/instances/n1", "{\"canIpForward\":false}"});
	takes(&cloud, -EADDRINUSE,
	      "cannot route 10.9.0.7 to this instance: enable IP forwarding (canIpForward)");
}

#define HOP(name, priority, project, instance)                                                     \
	"{\"destRange\":\"10.9.0.7/32\",\"name\":\"" name "\",\"priority\":" priority              \
	",\"nextHopInstance\":\"https://g/projects/" project "/zones/z/instances/" instance "\"}"
#define HERE HOP("ours", "1000", "p", "n1")

static void test_gcp_route_priority_and_next_hop_determine_owner_and_traffic_state(void **state)
{
	static const struct {
		const char *routes;
		enum address_owner owner;
		enum cloud_ip_delivery_state traffic;
	} cases[] = {
		{ROUTES(",\"items\":[" HOP("backup", "2000", "p", "n2") "," HERE "]"), ADDRESS_OURS,
		 IP_DELIVERY_OK},
		{ROUTES(",\"items\":[" HOP("backup", "2000", "p", "n2") "]"), ADDRESS_UNASSIGNED,
		 IP_DELIVERY_OK},
		{ROUTES(",\"items\":[" HERE "," HOP("equal", "1000", "p", "n2") "]"), ADDRESS_OURS,
		 IP_DELIVERY_NEEDS_REASSIGN},
		{ROUTES(",\"items\":[" HERE
			",{\"destRange\":\"10.9.0.7/32\",\"nextHopIlb\":\"x\"}]"),
		 ADDRESS_OURS, IP_DELIVERY_BLOCKED},
		{ROUTES(",\"items\":[" HOP("namesake", "1000", "other", "n1") "]"),
		 ADDRESS_ELSEWHERE, IP_DELIVERY_OK},
	};
	const struct cloud_config config = {.vpc_host_project = "p"};
	struct cloud cloud = with(&cloud_gcp, cloud_gcp.route_api, &config, "10.9.0.7");
	struct fault fault = FAULT_INIT;
	enum address_owner owner;

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		SCRIPT({"/global/routes?", ROUTES(",\"nextPageToken\":\"2\"")},
		       {"&pageToken=2", cases[i].routes});
		assert_int_equal(address_query_owner(&cloud, &fault, &owner), 0);
		assert_int_equal(owner, cases[i].owner);
		assert_int_equal(cloud.ip_delivery_state, cases[i].traffic);
	}
}

#define GROUP(name) "/subscriptions/p/resourceGroups/" name "/providers/Microsoft.Network/"
#define PUBLIC(group, nic)                                                                         \
	"{\"properties\":{\"ipAddress\":\"203.0.113.7\",\"ipConfiguration\":{\"id\":\"" GROUP(     \
		group) "networkInterfaces/" nic "/ipConfigurations/c\"}}}"
#define INTERFACE(address)                                                                               \
	"{\"etag\":\"1\",\"properties\":{\"ipConfigurations\":[{\"name\":\"c\",\"properties\":{" address \
	"}}]}}"

static void test_detects_owner_of_azure_address(void **state)
{
	const struct cloud_config config = {.ip_id = "web"};
	struct cloud cloud = {.provider = &cloud_azure,
			      .address_api = cloud_azure.floating_api,
			      .config = &config};
	struct fault fault = FAULT_INIT;
	enum address_owner owner;

	(void)template_var_set(cloud.variables.ip, "203.0.113.7");
	(void)template_var_set(cloud.variables.project, "p");
	(void)template_var_set(cloud.variables.resource_group, "g");
	(void)template_var_set(cloud.variables.nic, "nic/ipConfigurations/c");
	assert_int_equal(address_resolve_id(&cloud, &fault), 0);
	SCRIPT({"/publicIPAddresses/web", PUBLIC("G", "NIC")},
	       {"/publicIPAddresses/web", PUBLIC("other", "nic")});
	assert_int_equal(address_query_owner(&cloud, &fault, &owner), 0);
	assert_int_equal(owner, ADDRESS_OURS);
	assert_int_equal(address_query_owner(&cloud, &fault, &owner), 0);
	assert_int_equal(owner, ADDRESS_ELSEWHERE);

	/* After a stale answer, the configuration has another address, which is not removed. */
	SCRIPT({"/publicIPAddresses/web", PUBLIC("g", "nic")},
	       {"GET " GROUP("g") "networkInterfaces/nic?",
		INTERFACE("\"publicIPAddress\":{\"id\":\"" GROUP("g") "publicIPAddresses/mail\"}")},
	       {"/publicIPAddresses/web", PUBLIC("g", "peer")});
	assert_int_equal(address_release(&cloud, false, &fault), 0);
	assert_int_equal(script.used, script.count);
}

#define POD "{\"ipCidrRange\":\"10.8.0.0/24\",\"subnetworkRangeName\":\"pods\"}"
#define INSTANCE(name, aliases)                                                                      \
	"{\"kind\":\"compute#instance\",\"selfLink\":\"" URL "/zones/z/instances/" name              \
	"\",\"networkInterfaces\":[{\"name\":\"nic0\",\"network\":\"net\",\"fingerprint\":\"f=" name \
	"\",\"aliasIpRanges\":[" aliases "]}]}"
#define PAGE(instances, more)                                                                      \
	"{\"kind\":\"k\",\"items\":{\"zones/y\":{},\"zones/z\":{\"instances\":[" instances         \
	"]}}" more "}"
#define OURS "{\"ipCidrRange\":\"10.0.0.7/32\",\"subnetworkRangeName\":\"web\"}"

static void test_releases_gcp_alias_address(void **state)
{
	const struct cloud_config config = {.subnet_range_name = "web"};
	struct cloud cloud = with(&cloud_gcp, cloud_gcp.private_ip_api, &config, "10.0.0.7/24");
	struct fault fault = FAULT_INIT;

	SCRIPT({"GET /projects/p/zones/z/instances/n1", INSTANCE("n1", POD)},
	       {"/aggregated/instances?", PAGE(INSTANCE("n1", POD), ",\"nextPageToken\":\"2\"")},
	       {"&pageToken=2", PAGE(INSTANCE("n2", POD "," OURS), "")},
	       {"GET /projects/p/zones/z/instances/n2", INSTANCE("n2", POD "," OURS)},
	       {"PATCH /projects/p/zones/z/instances/n2/updateNetworkInterface?networkInterface=nic0 "
		"{\"aliasIpRanges\":[" POD "],\"fingerprint\":\"f=n2\"}",
		NULL},
	       {"GET /projects/p/zones/z/instances/n1", INSTANCE("n1", POD)},
	       {"/aggregated/instances?", PAGE(INSTANCE("n2", POD), "")},
	       {"GET /projects/p/zones/z/instances/n1", INSTANCE("n1", POD)},
	       {"PATCH /projects/p/zones/z/instances/n1/updateNetworkInterface?networkInterface=nic0 "
		"{\"aliasIpRanges\":[" POD ",{\"ipCidrRange\":\"10.0.0.7/32\","
		"\"subnetworkRangeName\":\"web\"}],\"fingerprint\":\"f=n1\"}",
		NULL},
	       {"GET /projects/p/zones/z/instances/n1", INSTANCE("n1", POD "," OURS)});
	takes(&cloud, 0, "");

	SCRIPT({"instances/n1", INSTANCE("n1", POD "," OURS)},
	       {"GET /projects/p/zones/z/instances/n1", INSTANCE("n1", POD "," OURS)},
	       {"PATCH", NULL}, {"instances/n1", INSTANCE("n1", POD)});
	assert_int_equal(address_release(&cloud, false, &fault), 0);
	assert_int_equal(script.used, script.count);
}

static void test_linode_address_can_be_assigned_but_not_released(void **state)
{
	const struct cloud_config config = {.ip_id = NULL};
	struct cloud cloud = with(&cloud_linode, cloud_linode.floating_api, &config, "203.0.113.7");

	assert_false(address_api_can_unassign(cloud.address_api));
	(void)template_var_set(cloud.variables.server, "42");
	SCRIPT({"GET /networking/ips/203.0.113.7",
		"{\"address\":\"203.0.113.7\",\"linode_id\":41}"},
	       {"POST /networking/ips/assign {\"region\":\"r\",\"assignments\":"
		"[{\"address\":\"203.0.113.7\",\"linode_id\":42}]}",
		"{}"},
	       {"GET /networking/ips/203.0.113.7",
		"{\"address\":\"203.0.113.7\",\"linode_id\":42}"});
	takes(&cloud, 0, "");
}

#define AWS_ROUTE(range, nic)                                                                      \
	"{\"destinationCidrBlock\":\"" range "\",\"networkInterfaceId\":\"" nic "\"}"
#define AWS_TABLE(route)                                                                                                                 \
	"{\"DescribeRouteTablesResponse\":{\"routeTableSet\":{\"item\":[{\"routeTableId\":\"rtb-1\",\"routeSet\":{\"item\":[" AWS_ROUTE( \
		"10.9.0.0/24", "eni-1") "," route "]}}]}}}"

static void test_more_specific_aws_route_to_other_interface_is_reported_as_blocking(void **state)
{
	static const struct {
		const char *table;
		enum cloud_ip_delivery_state traffic;
	} cases[] = {
		{AWS_TABLE(AWS_ROUTE("10.9.0.128/25", "eni-2")), IP_DELIVERY_BLOCKED},
		{AWS_TABLE(AWS_ROUTE("10.9.0.128/25", "eni-1")), IP_DELIVERY_OK},
		{AWS_TABLE(AWS_ROUTE("10.9.0.0/16", "eni-2")), IP_DELIVERY_OK},
		{AWS_TABLE(AWS_ROUTE("10.9.1.0/25", "eni-2")), IP_DELIVERY_OK},
	};
	const struct cloud_config config = {.ip_id = "rtb-1"};
	struct cloud cloud = with(&cloud_aws, cloud_aws.route_api, &config, "10.9.0.0/24");
	struct fault fault = FAULT_INIT;
	enum address_owner owner;

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		SCRIPT({"DescribeRouteTables", cases[i].table});
		assert_int_equal(address_query_owner(&cloud, &fault, &owner), 0);
		assert_int_equal(owner, ADDRESS_OURS);
		assert_int_equal(cloud.ip_delivery_state, cases[i].traffic);
	}
}

static void test_cloud_cidr_keeps_prefix_of_network_address_and_uses_32_for_host(void **state)
{
	const struct {
		const char *ip, *range;
	} cases[] = {{"10.0.0.7", "10.0.0.7/32"},
		     {"10.0.0.7/24", "10.0.0.7/32"},
		     {"10.0.0.16/28", "10.0.0.16/28"},
		     {"10.0.0.24/28", "10.0.0.24/32"}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		struct cloud cloud = {.provider = &cloud_gcp};
		struct inet inet;

		assert_int_equal(inet_parse(cases[i].ip, &inet), 0);
		address_set_template_vars(&cloud, &inet);
		assert_string_equal(cloud.variables.ip_cidr, cases[i].range);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_assigns_and_releases_aws_private_address),
		cmocka_unit_test(test_aws_assign_creates_missing_route_and_replaces_existing_route),
		cmocka_unit_test(test_moves_gcp_route_to_this_instance),
		cmocka_unit_test(
			test_gcp_route_priority_and_next_hop_determine_owner_and_traffic_state),
		cmocka_unit_test(test_detects_owner_of_azure_address),
		cmocka_unit_test(test_releases_gcp_alias_address),
		cmocka_unit_test(test_linode_address_can_be_assigned_but_not_released),
		cmocka_unit_test(
			test_more_specific_aws_route_to_other_interface_is_reported_as_blocking),
		cmocka_unit_test(
			test_cloud_cidr_keeps_prefix_of_network_address_and_uses_32_for_host),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
