// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <string.h>

#include "base/fault.h"
#include "floatip/config.h"

#define FLOATIP_LABEL_MAX 15 /* the kernel's limit for an address label, in bytes */

#define CONFIG_FIELD(kind, member) PARAM_FIELD(kind, struct floatip_config, member)
#define CONFIG_PARAM(kind, member) PARAM_MEMBER(kind, struct floatip_config, member)
#define CLOUD_PARAM(kind, member) .name = #member, CONFIG_FIELD(kind, cloud.member)

#define ALIAS_PARAM(other, current)                                                                \
	{                                                                                          \
		.name = (other), .type = PARAM_STRING, .support = PARAM_ALIAS,                     \
		.alias_or_reason = (current), .brief = "alias of " current,                        \
		.help = "Accepted from configurations of other agents.",                           \
	}
#define IGNORED_PARAM(other, reason)                                                               \
	{                                                                                          \
		.name = (other), .type = PARAM_STRING, .support = PARAM_IGNORED,                   \
		.alias_or_reason = (reason), .brief = "not needed",                                \
		.help = "Accepted from configurations of other agents.",                           \
	}
#define NO_CLI_TOOL_REASON "the agent calls the API directly"

/* In the order of enum cloud_address_mode. */
static const char *const floatip_modes[] = {"floating", "private", "route", NULL};

static const char *const floatip_stop_modes[] = {"release", "leave", NULL};

const struct param floatip_params[] = {
	{
		CONFIG_PARAM(PARAM_CHOICE, provider),
		.choices = cloud_provider_names,
		.required = true,
		.brief = "cloud provider",
		.help = "The provider whose API moves the address.",
	},
	{
		CONFIG_PARAM(PARAM_ADDRESS, ip),
		.unique_group = "address",
		.required = true,
		.brief = "the floating IP address",
		.help = "A floating (reserved, elastic, flexible) IP address of the account, or an "
			"internal address (see mode). IPv6 is supported at DigitalOcean, Hetzner, "
			"Scaleway and Vultr. Except at DigitalOcean, an IPv6 address belongs to a "
			"network whose ip_id must be set. A prefix length is ignored, except for an "
			"alias range at Google Cloud (10.0.0.16/28).",
	},
	{
		CONFIG_PARAM(PARAM_CHOICE, mode),
		.choices = floatip_modes,
		.brief = "kind of address",
		.help = "floating: a public address.\n\n"
			"private: an additional address in the servers' subnet: a secondary private "
			"address at AWS, an alias range at Google Cloud.\n\n"
			"route: an address outside all subnets, reached through a route in "
			"routing_table (AWS) or vpc_network (Google Cloud). It is also added to the "
			"host: see interface.\n\n"
			"The default is route if routing_table, route_name or vpc_network is set; "
			"private for an address in 10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16 or "
			"100.64.0.0/10; otherwise floating.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, routing_table),
		.brief = "AWS route tables",
		.help = "Comma-separated IDs of the route tables that contain the route.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, route_name),
		.brief = "name of the Google Cloud route",
		.help = "The default is derived from the address, for example quorate-10-0-0-7.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, vpc_network),
		.brief = "network of the Google Cloud route",
		.help = "The name of a VPC network that the server is attached to. The default is the "
			"network of its interface. The host project of a shared VPC is detected.",
	},
	{
		.name = "alias_range_name",
		CONFIG_FIELD(PARAM_STRING, cloud.subnet_range_name),
		.brief = "secondary range at Google Cloud",
		.help = "The name of the subnet's secondary range that contains the alias address. The "
			"default is the primary range.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, ip_id),
		.brief = "ID of the address",
		.help = "The provider's ID for the address, if its API needs one. By default the agent "
			"searches the account's addresses.",
	},
	{
		CLOUD_PARAM(PARAM_SECRET_FILE, token_file),
		.brief = "file with the API credentials",
		.help = "A file owned by root, mode 0600. It contains the API token on its first line; "
			"for AWS, the lines aws_access_key_id=... and aws_secret_access_key=...; for "
			"OpenStack, an openrc file; for Azure, a service principal; for Google Cloud, "
			"the JSON key of a service account. Without a file, AWS, Azure and Google Cloud "
			"use the instance's own identity.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, token),
		.secret = true,
		.brief = "the API token itself",
		.help = "An alternative to token_file, for a value that Pacemaker keeps out of the CIB "
			"(cibsecret set RESOURCE token ...).",
	},
	{
		.name = "server",
		CONFIG_FIELD(PARAM_STRING, cloud.server_id),
		.brief = "ID of this node's server",
		.help = "By default it is read from the metadata service.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, nic),
		.brief = "cloud interface that gets the address",
		.help = "The provider's name for it: a network interface at AWS or Azure, nic0 or nic1 "
			"at Google Cloud, a port at OpenStack, a MAC address at UpCloud. The default is "
			"the one that the parameter interface names, or else the primary one.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, private_ip),
		.brief = "private address that the floating IP is translated to",
		.help = "An address of the network interface at AWS, Azure or OpenStack. The default is "
			"its primary address. Each private address can have one floating IP, so a "
			"second resource on the same node needs another private_ip.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, zone),
		.brief = "zone",
		.help = "The zone of the server. By default it is read from the metadata service.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, region),
		.brief = "region",
		.help = "The region of the address. By default it is read from the metadata service.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, project),
		.brief = "project",
		.help = "The Google Cloud project of the servers, or the Azure subscription ID.",
	},
	{
		.name = "group",
		CONFIG_FIELD(PARAM_STRING, cloud.resource_group),
		.brief = "resource group",
		.help = "The Azure resource group that contains the servers, their interfaces and the "
			"address.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, api_url),
		.brief = "base URL of the API",
		.help = "Overrides the provider's endpoint, for example in a private or sovereign "
			"cloud.",
	},
	{
		.name = "ca_file",
		CONFIG_FIELD(PARAM_PATH, cloud.http_options.ca_file),
		.brief = "CA certificates",
		.help = "A PEM file for verifying the API's certificate. The default is the host's "
			"trust store.",
	},
	{
		.name = "proxy",
		CONFIG_FIELD(PARAM_STRING, cloud.http_options.proxy),
		.reloadable = true,
		.brief = "proxy for the API",
		.help = "A URL such as http://proxy.example.com:3128. The default is https_proxy from the "
			"environment. The metadata service is always queried directly.",
	},
	{
		.name = "proxy_password_file",
		CONFIG_FIELD(PARAM_SECRET_FILE, cloud.http_options.proxy_password_file),
		.reloadable = true,
		.brief = "file with the proxy's password",
		.help = "A regular file owned by root, mode 0600, with the password on its first line. "
			"Put the user name into the proxy's URL: http://USER@proxy.example.com:3128.",
	},
	{
		.name = "profile",
		CONFIG_FIELD(PARAM_STRING, cloud.credentials_profile),
		.reloadable = true,
		.brief = "AWS profile, or cloud in clouds.yaml",
		.help = "The section to use if token_file contains several. At AWS the default is "
			"[default], or else the first one.",
	},
	{
		CLOUD_PARAM(PARAM_STRING, metadata_host),
		.brief = "address of the metadata service",
		.help = "Overrides the provider's IP address, with an optional :port.",
	},
	{
		.name = "api_interval",
		CONFIG_FIELD(PARAM_DURATION, api_interval_ms),
		.default_value = "60s",
		.max = ONE_DAY_MS,
		.reloadable = true,
		.brief = "interval between API queries",
		.help = "How often monitor queries the API for the owner of the address. In between, it "
			"uses the metadata service if that lists the address, or else the last result. "
			"A standby node checks its access to the API at the same interval.",
	},
	{
		.name = "api_grace",
		CONFIG_FIELD(PARAM_DURATION, api_grace_ms),
		.default_value = "5min",
		.max = ONE_DAY_MS,
		.reloadable = true,
		.brief = "how long the last API response outweighs the metadata service",
		.help = "An API failure alone never fails a monitor. After it has lasted this long, "
			"monitor fails if the metadata service has stopped listing the address, and "
			"reports degraded even if it still lists it.",
	},
	{
		.name = "stop",
		CONFIG_FIELD(PARAM_CHOICE, stop_mode),
		.choices = floatip_stop_modes,
		.default_value = "release",
		.reloadable = true,
		.brief = "whether stop releases the address",
		.help = "release: stop unassigns the address from this server, and fails if it cannot. "
			"leave: stop does not use the API, and the next start moves the address. With "
			"leave, an API failure cannot get a node fenced.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, interface),
		.brief = "network interface that gets the address",
		.help = "start adds the address to this interface as /32 or /128, and stop removes it. "
			"Needed at Hetzner, Linode, Scaleway, UpCloud and Vultr, for IPv6 and for private "
			"addresses, unless something else adds the address. On a server with "
			"several cloud interfaces it also selects one, by MAC address. With mode=route "
			"the default is eth0.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, iflabel),
		.brief = "label of the address on the interface",
		.help = "For IPv4: the part of the label after the interface name and colon.",
	},
	ALIAS_PARAM("address", "ip"),
	ALIAS_PARAM("secondary_private_ip", "ip"),
	ALIAS_PARAM("alias_ip", "ip"),
	ALIAS_PARAM("elastic_ip", "ip"),
	ALIAS_PARAM("allocation_id", "ip_id"),
	ALIAS_PARAM("private_ip_address", "private_ip"),
	ALIAS_PARAM("serviceaccount", "token_file"),
	IGNORED_PARAM("awscli", NO_CLI_TOOL_REASON),
	IGNORED_PARAM("auth_type", "the credentials come from token_file or the instance's role"),
	IGNORED_PARAM("api_delay", "the agent waits as long as the API requires"),
	IGNORED_PARAM("curl_retries", NO_CLI_TOOL_REASON),
	IGNORED_PARAM("curl_sleep", NO_CLI_TOOL_REASON),
	IGNORED_PARAM("monapi", "monitor queries the API once per api_interval"),
	IGNORED_PARAM("lookup_type", "the agent compares network interfaces"),
	IGNORED_PARAM("hostlist", "the agent finds the owner of the address automatically"),
	IGNORED_PARAM("stackdriver_logging", "the agent writes to the cluster's log"),
	{
		.name = "routing_table_role",
		.type = PARAM_STRING,
		.support = PARAM_REFUSED,
		.alias_or_reason =
			"assuming another role is not supported; let the instance's role or the keys in token_file change the route table",
		.brief = "not supported",
		.help = "The agent does not assume another role.",
	},
	{.name = NULL},
};

enum cloud_address_mode floatip_mode(const struct floatip_config *config)
{
	if (config->mode != PARAM_UNSET_CHOICE)
		return (enum cloud_address_mode)config->mode;
	if (config->routing_table || config->route_name || config->cloud.vpc_network)
		return ADDRESS_MODE_ROUTE;
	if (floatip_provider(config)->private_ip_api && inet_is_private(&config->ip))
		return ADDRESS_MODE_PRIVATE;
	return ADDRESS_MODE_FLOATING;
}

const struct cloud_address_api *floatip_address_api(const struct floatip_config *config)
{
	const struct cloud_provider *provider = floatip_provider(config);
	const enum cloud_address_mode mode = floatip_mode(config);

	if (mode != ADDRESS_MODE_FLOATING)
		return mode == ADDRESS_MODE_PRIVATE ? provider->private_ip_api :
						      provider->route_api;
	return config->ip.family == AF_INET6 && provider->ipv6_api ? provider->ipv6_api :
								     provider->floating_api;
}

const char *floatip_interface(const struct floatip_config *config)
{
	return config->interface ?: floatip_address_api(config)->default_host_interface;
}

const struct cloud_provider *floatip_provider(const struct floatip_config *config)
{
	return cloud_providers[config->provider];
}

struct cloud_config floatip_cloud_config(const struct floatip_config *config)
{
	struct cloud_config cloud = config->cloud;

	cloud.ip_id = config->routing_table ?: config->route_name ?: cloud.ip_id;
	return cloud;
}

int floatip_check_config(const void *config, struct fault *fault)
{
	const struct floatip_config *c = config;
	const struct cloud_provider *provider = floatip_provider(c);
	const struct cloud_config cloud = floatip_cloud_config(c);
	const struct cloud_address_api *api = floatip_address_api(c);
	const char *interface = api ? floatip_interface(c) : NULL;
	struct inet inet;
	int r;

	if (c->cloud.token && c->cloud.token_file)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "token and token_file cannot both be set");
	if (!api)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL, "mode=%s is not supported at %s",
				 floatip_modes[floatip_mode(c)], provider->display_name);
	r = cloud_check_config(provider, &cloud, api->required_params, fault);
	if (r)
		return r;
	if (c->ip.family == AF_INET6 && !provider->ipv6_api)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "ip must be an IPv4 address: %s has no floating IPv6 addresses",
				 provider->display_name);
	if (c->ip.family == AF_INET6 && provider->ipv6_needs_ip_id && !c->cloud.ip_id)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "ip_id must be given: the ID of the network that contains ip");
	if (cloud.private_ip && !api->assign_to_private_ip.method && !api->find_nic)
		return fault_set(
			fault, FAULT_CONFIGURED, -EINVAL,
			"private_ip is not supported: %s assigns the address to the server as a whole",
			provider->display_name);
	if (cloud.private_ip &&
	    (inet_parse(cloud.private_ip, &inet) || inet.prefix != INET_NO_PREFIX))
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "private_ip must be an address, not '%.40s'", cloud.private_ip);
	if (c->iflabel && !interface)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "iflabel needs the parameter interface");
	if (c->iflabel && strlen(interface) + 1 + strlen(c->iflabel) > FLOATIP_LABEL_MAX)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "iflabel: '%.20s:%.20s' is longer than %d characters", interface,
				 c->iflabel, FLOATIP_LABEL_MAX);
	/* The token is sent to this URL, so it must be encrypted. */
	if (cloud.api_url && strncmp(cloud.api_url, "https://", 8))
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "api_url must begin with https://, not '%.40s'", cloud.api_url);
	return 0;
}
