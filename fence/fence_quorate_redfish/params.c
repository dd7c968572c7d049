// SPDX-License-Identifier: BSD-3-Clause

#include "fence_quorate_redfish/config.h"

#include <errno.h>

#include "base/fault.h"
#include "fence/fence_params.h"

#define CONFIG_PARAM(kind, member) PARAM_MEMBER(kind, struct redfish_config, member)

#define REFUSED_SCRIPT_PARAM(row, letter_)                                                         \
	{                                                                                          \
		.name = (row), .short_option = (letter_), .support = PARAM_REFUSED,                \
		.alias_or_reason = "scripts are not supported; use password_file",                 \
	}

const struct param redfish_params[] = {
	FENCE_PARAMS("50", "5", "10"),
	{
		CONFIG_PARAM(PARAM_STRING, ip),
		.short_option = 'a',
		.brief = "address of the BMC",
		.help = "The BMC's host name or IP address, optionally followed by :port.",
	},
	FENCE_ALIAS_PARAM("ipaddr", "ip"),
	{
		CONFIG_PARAM(PARAM_PORT, ipport),
		.short_option = 'u',
		.default_value = "443",
		.brief = "the BMC's port",
		.help = "The TCP port for HTTPS.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, username),
		.short_option = 'l',
		.required = true,
		.brief = "user on the BMC",
		.help = "It needs the privileges Login, ConfigureSelf and ConfigureComponents.",
	},
	FENCE_ALIAS_PARAM("login", "username"),
	{
		CONFIG_PARAM(PARAM_STRING, password),
		.short_option = 'p',
		.secret = true,
		.brief = "the user's password",
		.help = "Prefer password_file, or keep the value out of the CIB with cibsecret.",
	},
	FENCE_ALIAS_PARAM("passwd", "password"),
	{
		CONFIG_PARAM(PARAM_SECRET_FILE, password_file),
		.brief = "file with the password",
		.help = "A regular file owned by root, mode 0600, with the password on its first "
			"line. Quotes and spaces are part of the password; line endings and a "
			"byte-order mark are not.",
	},
	REFUSED_SCRIPT_PARAM("password_script", 'S'),
	REFUSED_SCRIPT_PARAM("passwd_script", '\0'),
	{
		CONFIG_PARAM(PARAM_STRING, systems_uri),
		.brief = "URI of the system to fence",
		.help = "For example /redfish/v1/Systems/System.Embedded.1. Required if the BMC "
			"manages several systems.",
	},
	FENCE_ALIAS_PARAM("systems-uri", "systems_uri"),
	{
		CONFIG_PARAM(PARAM_STRING, redfish_uri),
		.default_value = "/redfish/v1/",
		.brief = "URI of the service root",
		.help = "The resource that links to the systems and sessions.",
	},
	FENCE_ALIAS_PARAM("redfish-uri", "redfish_uri"),
	FENCE_IGNORED_PARAM("ssl", 'z', PARAM_BOOLEAN, "the connection is always encrypted"),
	FENCE_IGNORED_PARAM("ssl_secure", '\0', PARAM_BOOLEAN,
			    "the certificate is verified unless ssl_insecure is set"),
	{
		CONFIG_PARAM(PARAM_BOOLEAN, ssl_insecure),
		.brief = "don't verify the BMC's certificate",
		.help = "An attacker on the network can then read the password. Prefer ca_file.",
	},
	{
		CONFIG_PARAM(PARAM_PATH, ca_file),
		.brief = "CA certificates for verifying the BMC",
		.help = "A PEM file of authorities, or of the BMCs' own certificates. A certificate that is "
			"itself in the file is trusted whatever its dates, unless it belongs to another "
			"address. A line '# address=HOST' before a certificate ties it to that BMC. "
			"The default is the host's trust store (/etc/ssl/certs).",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, port_as_ip),
		.brief = "plug is the address of the BMC",
		.help = "Lets one device fence several nodes: map each node to the address of its "
			"BMC in pcmk_host_map.",
	},
	{.name = NULL},
};

int redfish_check_config(const void *config, struct fault *fault)
{
	const struct redfish_config *c = config;

	if (!c->ip && !c->port_as_ip)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "ip must be given: the address of the BMC");
	if (!c->password && !c->password_file)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "password_file or password must be given");
	if (*c->redfish_uri != '/' || (c->systems_uri && *c->systems_uri != '/'))
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL, "%s must begin with a slash",
				 *c->redfish_uri != '/' ? "redfish_uri" : "systems_uri");
	return 0;
}
