// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <string.h>

#include "balancer/lb_config.h"
#include "balancer/registry.h"
#include "base/fault.h"
#include "cluster/node_attribute.h"
#include "ipvs/config.h"

static const char *const protocols[] = {"tcp", "udp", "sctp", NULL};
static const char *const families[] = {"ipv4", "ipv6", NULL};
static const char *const balance_modes[] = {"weight", "bytraffic", NULL};
static const char *const no_quorum_actions[] = {"withdraw", "ignore", NULL};
static const char *const read_only_choices[] = {"any", "yes", "no", NULL};

/* A parameter that is named after its member of struct ipvs_config. */
#define CONFIG_MEMBER_PARAM(kind, member, default_, brief_, text_, ...)                            \
	{                                                                                          \
		PARAM_MEMBER(kind, struct ipvs_config, member),                                    \
			.default_value = (default_), .brief = (brief_), .help = (text_),           \
			__VA_ARGS__                                                                \
	}
#define SERVICE_KEY_PARAM(...) CONFIG_MEMBER_PARAM(__VA_ARGS__, .unique_group = "service")
#define RELOADABLE_PARAM(...) CONFIG_MEMBER_PARAM(__VA_ARGS__, .reloadable = true)
#define TEXT_PARAM(...) RELOADABLE_PARAM(PARAM_STRING, __VA_ARGS__)
#define BOOLEAN_PARAM(...) RELOADABLE_PARAM(PARAM_BOOLEAN, __VA_ARGS__)
#define DURATION_PARAM(...) RELOADABLE_PARAM(PARAM_DURATION, __VA_ARGS__, .max = ONE_DAY_MS)
#define CHOICE_PARAM(member, default_, choices_, ...)                                              \
	RELOADABLE_PARAM(PARAM_CHOICE, member, default_, __VA_ARGS__, .choices = (choices_))
#define INTEGER_PARAM(member, default_, min_, max_, ...)                                           \
	RELOADABLE_PARAM(PARAM_INTEGER, member, default_, __VA_ARGS__, .min = (min_), .max = (max_))

const struct param ipvs_params[] = {
	SERVICE_KEY_PARAM(
		PARAM_ADDRESS, vip, NULL, "virtual IP address",
		"The address that clients connect to. This agent does not assign it to an "
		"interface; use ocf:quorate:vip for that. A prefix length is ignored. Set exactly "
		"one of vip, fwmark and config."),
	SERVICE_KEY_PARAM(
		PARAM_INTEGER, fwmark, NULL, "firewall mark",
		"Selects the service's packets by an nftables or iptables mark, instead of by "
		"vip, port and protocol.",
		.min = 1, .max = 4294967295),
	SERVICE_KEY_PARAM(
		PARAM_STRING, port, NULL, "service ports",
		"Comma-separated port numbers or names, for example \"80,443\". Each port becomes a "
		"virtual service with the same real servers. Port 0 matches all ports and "
		"requires persistence."),
	SERVICE_KEY_PARAM(PARAM_CHOICE, protocol, "tcp", "transport protocol",
			  "The protocol of the virtual service.", .choices = protocols),
	SERVICE_KEY_PARAM(
		PARAM_CHOICE, family, "ipv4", "address family of a fwmark service",
		"IPv4 and IPv6 packets with the same mark belong to separate virtual services. "
		"Ignored with vip.",
		.choices = families),
	{
		.name = "config",
		PARAM_FIELD(PARAM_PATH, struct ipvs_config, config_file),
		.unique_group = "service",
		.brief = "keepalived or ldirectord configuration file",
		.help = "Path of an unmodified keepalived.conf or ldirectord.cf. Its virtual services "
			"replace the parameters that describe services, real servers and health checks. "
			"Unsupported settings are reported with file and line.",
	},
	BOOLEAN_PARAM(
		autoreload, "false", "reload config when it changes",
		"Reloads automatically when the configuration file or an included file changes. "
		"If the new file is invalid, the error is logged and the previous configuration "
		"stays in effect."),
	TEXT_PARAM(
		realservers, NULL, "real servers",
		"Comma-separated list of \"ADDRESS[:PORT] [masq|gate|ipip|gue|gre] [WEIGHT] "
		"[NAME=VALUE...]\", for example \"192.168.120.86:443 masq 2, 192.168.120.87:443 "
		"masq 1\". ADDRESS can be a host name. The forwarding method is NAT (masq), direct "
		"routing (gate) or a tunnel. The defaults are the service's port, masq and "
		"weight 1. Options: upper (connection limit), lower (level at which the server "
		"receives connections again), tunnel_port, and check, check_port and "
		"check_request, which override those parameters for this server."),
	TEXT_PARAM(fallback, NULL, "fallback (sorry) servers",
		   "Servers that receive all traffic while too few real servers are healthy (see "
		   "quorum), in the format of realservers. They have no health checks. While they "
		   "are in use, the resource is degraded, not failed."),
	TEXT_PARAM(
		scheduler, "wrr", "load balancing algorithm",
		"An IPVS scheduler (rr wrr lc wlc lblc lblcr dh sh mh sed nq fo ovf), optionally "
		"followed by flags: mh-port, mh-fallback, sh-port, sh-fallback, flag-1 to flag-3, "
		"ops."),
	INTEGER_PARAM(
		persistence, "0", 0, 2678400, "session persistence timeout in seconds",
		"Sends a client's new connections to the same real server for this long. With 0, "
		"each connection is scheduled independently."),
	TEXT_PARAM(netmask, NULL, "persistence granularity",
		   "A netmask or prefix length. With persistence, all clients in one such network "
		   "use the same real server."),
	TEXT_PARAM(engine, NULL, "persistence engine",
		   "With sip, persistence follows the SIP Call-ID instead of the client address."),
	BOOLEAN_PARAM(quiescent, "false", "keep failed servers at weight 0",
		      "Keeps a failed real server in the IPVS table at weight 0, so that its "
		      "established connections can continue. In a persistent service it is still "
		      "removed, because its clients would keep returning to it, unless "
		      "expire_quiescent_template is set."),
	BOOLEAN_PARAM(
		alpha, "false", "treat servers as down at start",
		"Requires check_rise successful health checks before a real server first receives "
		"traffic. Without alpha, one successful check is enough."),
	INTEGER_PARAM(
		quorum, "1", 1, 1000000, "minimum total weight of healthy servers",
		"If the weights of the healthy real servers add up to less, traffic goes to the "
		"fallback. Without a fallback, see withdraw. This is unrelated to cluster quorum."),
	INTEGER_PARAM(
		hysteresis, "0", 0, 1000000, "margin around quorum",
		"A service loses its quorum below quorum - hysteresis, and regains it at quorum + "
		"hysteresis."),
	BOOLEAN_PARAM(
		withdraw, "false", "remove a service that is below quorum",
		"Removes a virtual service from the IPVS table while it is below quorum and has "
		"no fallback. Otherwise the remaining real servers continue to serve it."),
	BOOLEAN_PARAM(
		fail_open, "false", "keep reachable servers if all health checks fail",
		"If no real server of a virtual service passes its health check, those that accept "
		"the check's connection keep their weights. A failure that they share, such as a "
		"database outage, then removes none of them. A server that refuses connections, is "
		"unreachable, has left the cluster or is drained stays out. In an overload, servers "
		"that answer correctly but too late are kept even while others pass, if they have at "
		"least a third of the weight. This also applies with "
		"config, but not to a service with a fallback or with withdraw."),
	CHOICE_PARAM(
		balance, "weight", balance_modes, "what the weights distribute",
		"weight: the scheduler distributes connections by weight. bytraffic: the weights "
		"in the kernel are adjusted continuously, so that each real server's share of the "
		"bytes matches its configured weight."),
	DURATION_PARAM(
		slow_start, "0", "ramp-up time of a recovered server",
		"A real server's weight rises gradually over this time after it recovers. With 0, "
		"it gets its full weight immediately."),
	CHOICE_PARAM(
		check, "connect", check_kind_names, "health check type",
		"connect opens a TCP connection. http, https, smtp, dns, mysql(s), pgsql, "
		"ldap(s), imap(s), pop(s), ftp, nntp, sip and radius speak that protocol; (s) "
		"adds TLS. simpletcp sends check_request and expects check_receive. ping, udp and "
		"sctp test reachability. external runs check_command: exit status 0 means up, 1 "
		"down, and 2 to 255 up with a weight of the status minus 2. agent reads an HAProxy "
		"agent-check reply. on and off treat the server as always up or always down."),
	DURATION_PARAM(
		check_interval, "10s", "health check interval",
		"Time between health checks of a real server. Identical checks of the same server "
		"in several services run only once."),
	DURATION_PARAM(
		check_timeout, "5s", "health check timeout",
		"Time limit for a whole health check, including the connection, the TLS handshake "
		"and the complete response."),
	INTEGER_PARAM(
		check_retries, "1", 0, 1000, "health check retries",
		"A real server is marked down after check_retries + 1 consecutive failed checks."),
	DURATION_PARAM(
		check_retry_interval, "1s", "health check interval after a failure",
		"Controls how soon a check is repeated to confirm that a server has failed "
		"(check_retries) or recovered (check_rise): after a quarter of this time, but "
		"between 20 and 500 ms."),
	INTEGER_PARAM(
		check_rise, "1", 1, 1000, "successful checks needed to recover",
		"A failed real server is marked up after this many consecutive successful checks."),
	DURATION_PARAM(
		check_warmup, NULL, "time over which checks are spread",
		"After the first round, health checks are staggered over this time, so that they "
		"do not all run together. The default is check_interval."),
	RELOADABLE_PARAM(PARAM_ADDRESS, check_address, NULL, "health check address",
			 "Sends health checks to this address instead of the real server's."),
	RELOADABLE_PARAM(
		PARAM_PORT, check_port, NULL, "health check port",
		"Sends health checks to this port instead of the real server's, for example to a "
		"separate status service."),
	TEXT_PARAM(
		check_request, NULL, "health check request",
		"http: the URL path. dns: the name to query. mysql and pgsql: the SQL statement. "
		"simpletcp and udp: the text to send. ldap: the search base. ftp: a file to "
		"fetch, anonymously unless check_login is set."),
	TEXT_PARAM(check_receive, NULL, "expected health check response",
		   "A regular expression (PCRE) that the response must match."),
	TEXT_PARAM(check_host, NULL, "host name for health checks",
		   "http: the Host header and the TLS server name. smtp: the name sent in HELO."),
	TEXT_PARAM(check_method, NULL, "HTTP method",
		   "The method of http and https checks: GET or HEAD."),
	TEXT_PARAM(check_status, NULL, "accepted HTTP status codes",
		   "Codes and ranges, for example \"200-299,302\". The default is 200 to 299."),
	TEXT_PARAM(check_digest, NULL, "expected MD5 digest of the HTTP body",
		   "The digest in hexadecimal, as printed by keepalived's genhash."),
	TEXT_PARAM(check_type, NULL, "DNS record type",
		   "The record type that a dns check queries: A, AAAA, NS, CNAME, SOA, MX or TXT."),
	TEXT_PARAM(
		check_login, NULL, "health check user name",
		"The user name for checks that log in, such as mysql, pgsql, ftp, imap and pop."),
	RELOADABLE_PARAM(
		PARAM_SECRET_FILE, check_password_file, NULL, "health check password file",
		"A file owned by root with mode 0600, whose first line is the password. Quotes "
		"and spaces are part of the password; the line ending and a byte-order mark are "
		"not."),
	TEXT_PARAM(check_database, NULL, "health check database",
		   "The database that a mysql or pgsql check connects to."),
	DURATION_PARAM(check_lag, NULL, "maximum replication lag",
		       "A mysql check fails if the server's replication lag exceeds this time. By "
		       "default, lag is ignored."),
	BOOLEAN_PARAM(check_lag_weight, "false", "reduce the weight as replication lag grows",
		      "Scales a real server's weight from its full value at no lag down to 1 at "
		      "check_lag."),
	CHOICE_PARAM(check_read_only, "any", read_only_choices, "required value of read_only",
		     "A mysql check fails unless read_only has this value. Use no to select the "
		     "primary, and yes to select replicas."),
	TEXT_PARAM(check_command, NULL, "external health check program",
		   "The program that check=external runs, with its arguments."),
	TEXT_PARAM(check_user, NULL, "user that runs check_command",
		   "The default is root. If set, exit status 126 or 127 also means down."),
	BOOLEAN_PARAM(
		check_verify, "false", "verify TLS certificates",
		"Verifies the real server's certificate against check_ca_file or the system's CA "
		"certificates, and against the name in check_host."),
	TEXT_PARAM(check_ca_file, NULL, "CA certificate file",
		   "A PEM file with the CA certificates for check_verify."),
	TEXT_PARAM(
		sync_interface, NULL, "interface for connection sync",
		"Enables connection sync, which lets established connections survive a failover. "
		"The active instance multicasts its connections on this interface, and standbys "
		"receive them. If the interface is missing, the resource is degraded until a "
		"monitor can start the sync. Give all ipvs resources on a node the same sync_* "
		"parameters: of two in the same role that differ, one runs degraded, without sync."),
	INTEGER_PARAM(
		sync_id, "0", 0, 255, "connection sync ID",
		"Distinguishes this cluster's sync messages from those of other load balancers on "
		"the network."),
	RELOADABLE_PARAM(PARAM_ADDRESS, sync_group, NULL, "multicast group for connection sync",
			 "An IPv4 or IPv6 multicast address. The default is 224.0.0.81."),
	RELOADABLE_PARAM(PARAM_PORT, sync_port, NULL, "UDP port for connection sync",
			 "The default is 8848."),
	INTEGER_PARAM(sync_ttl, "1", 1, 255, "TTL of connection sync packets",
		      "Increase it if there are routers between the nodes."),
	INTEGER_PARAM(sync_maxlen, "0", 0, 65467, "maximum size of connection sync packets",
		      "The size in bytes. With 0, it is derived from the interface's MTU."),
	INTEGER_PARAM(
		timeout_tcp, "0", 0, 31536000, "idle TCP connection timeout in seconds",
		"Applies to all virtual services on the node, so resources that set it must "
		"agree. It overrides lvs_timeouts in a configuration file. 0 leaves the value "
		"unchanged."),
	INTEGER_PARAM(
		timeout_fin, "0", 0, 31536000, "closing TCP connection timeout in seconds",
		"How long IPVS tracks a connection after a FIN. Like timeout_tcp, it applies to "
		"the whole node. 0 leaves the value unchanged."),
	INTEGER_PARAM(
		timeout_udp, "0", 0, 31536000, "idle UDP flow timeout in seconds",
		"Like timeout_tcp, it applies to the whole node. 0 leaves the value unchanged."),
#define SYSCTL_PARAM(row, path, text_)                                                              \
	INTEGER_PARAM(                                                                              \
		row, NULL, 0, 3, "value of the sysctl " path,                                       \
		text_                                                                               \
		" The value is set at start, restored by monitor, and kept after stop. It applies " \
		"to the whole node, so resources that set it must agree. By default it is not changed.")
	SYSCTL_PARAM(
		ip_forward, "net.ipv4.ip_forward",
		"NAT (masq) over IPv4 requires 1. 0 disables forwarding; 2 and 3 have the same effect as 1."),
	SYSCTL_PARAM(
		expire_nodest_conn, "net.ipv4.vs.expire_nodest_conn",
		"With 1, connections to a removed real server are closed instead of stalling."),
	SYSCTL_PARAM(
		expire_quiescent_template, "net.ipv4.vs.expire_quiescent_template",
		"With 1, persistent clients leave any server of weight 0, even a draining one. With 0, they stay even on a failed quiescent server."),
	SYSCTL_PARAM(conn_reuse_mode, "net.ipv4.vs.conn_reuse_mode",
		     "Controls whether a connection that reuses a client port is scheduled anew."),
	DURATION_PARAM(
		drain_limit, "1h", "maximum drain time",
		"A draining real server is removed from the IPVS table when its connections have "
		"ended, or after this time."),
	BOOLEAN_PARAM(
		membership, "true", "mark servers down when their node leaves",
		"If a real server runs on a cluster node, marks it down as soon as that node "
		"leaves the cluster, without waiting for a health check. This applies only while "
		"the local node has cluster quorum."),
	TEXT_PARAM(
		nodes, NULL, "map of real servers to cluster nodes",
		"\"ADDRESS=NODE, ...\" for real servers whose address is not a Corosync address of "
		"their node. NODE is a node name or ID. An empty NODE means that the address "
		"belongs to no node. See membership and node_attribute."),
	TEXT_PARAM(
		node_attribute, NULL, "node attribute that admits a real server",
		"The name of a transient node attribute, as ocf:quorate:track sets it. A real server "
		"on a cluster node (see nodes) gets new connections only while that node's value is "
		"1. Otherwise it has weight 0, and its connections continue. A change takes effect "
		"within about a second. The attribute is ignored while it would exclude every usable "
		"server of a virtual service, or cannot be queried."),
	CHOICE_PARAM(
		no_quorum, "withdraw", no_quorum_actions, "action on loss of cluster quorum",
		"withdraw removes the virtual services and stops sending sync messages, so that "
		"two nodes never serve at the same time. Services and their connections resume "
		"when quorum returns. ignore keeps serving; use it with no-quorum-policy=ignore, "
		"and before stopping Corosync in maintenance mode. If Corosync has never run, "
		"this has no effect."),
	TEXT_PARAM(
		notify, NULL, "program to run on state changes",
		"An absolute path, with optional arguments. Four more arguments are appended: the "
		"virtual service, the real server (or the word quorum), up or down, and the "
		"reason."),
	BOOLEAN_PARAM(
		omega, "false", "notify when the resource stops",
		"When the resource stops, runs notify for every real server and service that was "
		"up. The same applies to notify_down and quorum_down in a keepalived "
		"configuration."),
	{.name = NULL},
};

/* Returns why the parameters do not describe one kind of service, or NULL. */
static const char *service_params_error(const struct ipvs_config *c)
{
	const int selectors =
		(c->vip.family != 0) + (c->fwmark != PARAM_UNSET) + (c->config_file != NULL);

	if (selectors != 1)
		return selectors ? "only one of vip, fwmark and config can be set" :
				   "one of vip, fwmark and config is required";
	if (c->vip.family && !c->port)
		return "port is required with vip";
	if (c->fwmark != PARAM_UNSET && c->port)
		return "port cannot be combined with fwmark";
	if (c->config_file && c->realservers)
		return "realservers cannot be combined with config";
	if (!c->config_file && !c->realservers && !c->fallback)
		return "realservers is required";
	return c->autoreload && !c->config_file ? "autoreload requires config" : NULL;
}

int ipvs_validate_params(const void *config, struct fault *fault)
{
	const struct ipvs_config *c = config;
	const char *error = service_params_error(c);
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	struct ipvs_config without_files = *c;

	if (error)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL, "%s", error);
	if (c->check_method && strcmp(c->check_method, "GET") && strcmp(c->check_method, "HEAD"))
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "check_method must be GET or HEAD, not '%.40s'", c->check_method);
	if (c->check_digest &&
	    (strlen(c->check_digest) != 32 || strspn(c->check_digest, "0123456789abcdef") != 32))
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "check_digest must be 32 lowercase hexadecimal digits");
	if (c->check_lag_weight && c->check_lag == PARAM_UNSET)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "check_lag_weight requires check_lag");
	if (c->check_interval < 10 || c->check_timeout < 1)
		return fault_set(
			fault, FAULT_CONFIGURED, -EINVAL,
			"check_interval must be at least 10ms, and check_timeout greater than 0");
	if (c->hysteresis >= c->quorum)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "hysteresis must be less than quorum");
	if (c->sync_interface && strlen(c->sync_interface) >= 16)
		return fault_set(
			fault, FAULT_CONFIGURED, -EINVAL,
			"sync_interface must be an interface name of at most 15 characters, not '%.40s'",
			c->sync_interface);
	if (c->node_attribute && !node_attribute_name_is_valid(c->node_attribute))
		return fault_set(
			fault, FAULT_CONFIGURED, -EINVAL,
			"node_attribute must consist of at most %d letters, digits, dots, hyphens and underscores",
			NODE_ATTRIBUTE_NAME_LENGTH_MAX);
	/* Configuration and password files are not read: this may run on a host that lacks them. */
	without_files.check_password_file = NULL;
	return c->config_file ? 0 : lb_config_from_params(&without_files, &lb_config, fault);
}
