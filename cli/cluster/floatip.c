// SPDX-License-Identifier: BSD-3-Clause
/*
 * This repeats a few facts of agents/floatip/params.c and of the providers' tables, which would bring the
 * whole cloud engine into the command. tests/unit/test-command-floatip.c verifies that both agree.
 */

#include "cli/cluster/floatip.h"

#include <string.h>
#include <sys/socket.h>

#include "base/inet.h"
#include "base/text.h"

static const char *first_parameter(const struct cib *cib, const struct cib_primitive *resource,
				   const char *const names[])
{
	for (; *names; names++) {
		const char *value = cib_parameter(cib, resource, *names);

		if (value && *value)
			return value;
	}
	return NULL;
}

#define FIRST_PARAMETER(cib, resource, ...)                                                        \
	first_parameter(cib, resource, (const char *const[]){__VA_ARGS__, NULL})

bool is_floatip_at(const struct cib *cib, const struct cib_primitive *resource,
		   const char *providers)
{
	const char *provider = FIRST_PARAMETER(cib, resource, "provider");

	return resource_has_agent(resource, "ocf:quorate:floatip") && provider &&
	       word_is_in(provider, providers);
}

/* Returns whether the resource has a valid IPv4 address. */
static bool read_ipv4(const struct cib *cib, const struct cib_primitive *resource,
		      struct inet *ret_ip)
{
	const char *text = FIRST_PARAMETER(cib, resource, "ip", "address", "secondary_private_ip",
					   "alias_ip", "elastic_ip");

	return text && !inet_parse(text, ret_ip) && ret_ip->family == AF_INET;
}

static bool has_private_address(const struct cib *cib, const struct cib_primitive *resource)
{
	struct inet ip;

	return read_ipv4(cib, resource, &ip) && inet_is_private(&ip);
}

/* Returns the parameter mode, or its default. */
static const char *address_mode(const struct cib *cib, const struct cib_primitive *resource)
{
	const char *mode = FIRST_PARAMETER(cib, resource, "mode");

	if (mode)
		return mode;
	if (FIRST_PARAMETER(cib, resource, "routing_table", "route_name", "vpc_network"))
		return "route";
	if (is_floatip_at(cib, resource, "aws gcp") && has_private_address(cib, resource))
		return "private";
	return "floating";
}

bool floatip_stop_needs_api(const struct cib *cib, const struct cib_primitive *resource)
{
	const char *stop = FIRST_PARAMETER(cib, resource, "stop") ?: "release";
	const bool is_aws_route = is_floatip_at(cib, resource, "aws") &&
				  !strcmp(address_mode(cib, resource), "route");
	const bool can_release = !is_aws_route && !is_floatip_at(cib, resource, "linode");

	return resource_has_agent(resource, "ocf:quorate:floatip") && can_release &&
	       strcmp(stop, "leave") != 0;
}

bool floatip_is_translated(const struct cib *cib, const struct cib_primitive *resource)
{
	struct inet ip;

	return is_floatip_at(cib, resource, "aws azure digitalocean gcp openstack") &&
	       !strcmp(address_mode(cib, resource), "floating") && read_ipv4(cib, resource, &ip);
}

const char *floatip_host_interface(const struct cib *cib, const struct cib_primitive *resource)
{
	const char *interface = FIRST_PARAMETER(cib, resource, "interface");

	if (!resource_has_agent(resource, "ocf:quorate:floatip"))
		return NULL;
	if (interface)
		return interface;
	return strcmp(address_mode(cib, resource), "route") ? NULL : "eth0";
}

bool floatip_parameter_names_server(const struct cib *cib, const struct cib_primitive *resource,
				    const char *name)
{
	if (!strcmp(name, "nic"))
		return is_floatip_at(cib, resource, "aws azure openstack upcloud");
	return !strcmp(name, "server") && resource_has_agent(resource, "ocf:quorate:floatip") &&
	       !is_floatip_at(cib, resource, "aws openstack upcloud");
}
