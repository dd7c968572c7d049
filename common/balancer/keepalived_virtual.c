// SPDX-License-Identifier: BSD-3-Clause
/* Parses virtual_server blocks, their real servers and their address groups. */

#include <errno.h>
#include <linux/ip_vs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "balancer/host_name.h"
#include "balancer/keepalived_parser.h"
#include "balancer/pool.h"

/* Parses the options after TUN, such as "type gue port 5555 csum". */
static void parse_tunnel_options(struct ka_parser *ka, const struct ka_line *line,
				 struct ipvs_server *to)
{
	static const struct ka_keyword port_key = {.name = "port"};

	for (size_t i = 2; line->words[i]; i++) {
		const char *word = line->words[i], *value = line->words[i + 1];
		const char *type = value && !strcmp(word, "type") ? value : "";
		long long port;

		if (!strcmp(type, "ipip") || !strcmp(type, "gue") || !strcmp(type, "gre")) {
			(void)reader_parse_forwarding(ka->at, line->words[++i], to);
		} else if (!strcmp(word, "port") && value) {
			if (ka_parse_number(ka, &port_key, line->words[++i], 1, UINT16_MAX, &port))
				to->tunnel_port = (uint16_t)port;
		} else if (!strcmp(word, "csum")) {
			to->tunnel_flags = IP_VS_TUNNEL_ENCAP_FLAG_CSUM;
		} else if (!strcmp(word, "remcsum")) {
			to->tunnel_flags = IP_VS_TUNNEL_ENCAP_FLAG_REMCSUM;
		} else if (!strcmp(word, "nocsum")) {
			to->tunnel_flags = 0;
		} else {
			reader_warn(ka->at, "ignoring unknown tunnel option '%.40s'", word);
		}
	}
}

/* Parses NAT, DR or TUN, which must be uppercase, for a service, a server or the sorry server. */
static int read_forwarding_method(struct ka_parser *ka, const struct ka_line *line)
{
	const char *value = line->count > 1 ? line->words[1] : ka_line_value(ka, line);
	struct ipvs_server *to = ka_field(ka);
	const bool sorry = to == &ka->virtual->sorry.server;

	if (!value)
		return -EINVAL;
	if (sorry && !to->address.family && !ka->virtual->sorry.name) {
		reader_warn(ka->at, "%s is ignored: it must follow sorry_server",
			    ka->keyword->name);
		return 0;
	}
	if (!strcmp(value, "NAT")) {
		to->forward = IPVS_MASQ;
	} else if (!strcmp(value, "DR")) {
		to->forward = IPVS_DIRECT;
	} else if (!strcmp(value, "TUN")) {
		to->forward = IPVS_TUNNEL;
		parse_tunnel_options(ka, line, to);
	} else {
		reader_warn(
			ka->at,
			"%s must be NAT, DR or TUN, in capitals, not '%.40s': the line is ignored (the default is NAT)",
			ka->keyword->name, value);
		return 0;
	}
	if (sorry)
		ka->virtual->has_sorry_method = true;
	else if (ka->server)
		ka->server->has_method = true;
	return 0;
}

/* Parses a notification script for a state change of the service or the server. */
static int read_notify(struct ka_parser *ka, const struct ka_line *line)
{
	const char *const **to = ka_field(ka);
	const char *user = NULL;
	int r;

	if (*to) {
		reader_warn(ka->at, "ignoring duplicate %s", ka->keyword->name);
		return 0;
	}
	r = ka_parse_program(ka, line, to, &user);
	if (!r && user)
		reader_warn(ka->at, "%s runs as root, not as %.40s", ka->keyword->name, user);
	return r;
}

#define NOTE_NO_SNMP "SNMP is not supported"
#define DEFAULT_INHERITED "inherited from virtual_server"

static const struct ka_keyword real_server_keys[] = {
	{"weight", "inherited from virtual_server, or 1",
	 KA_NUMBER(server, config.server.weight, 0, INT32_MAX)},
	{"lvs_method", DEFAULT_INHERITED, .read = read_forwarding_method,
	 KA_FIELD(server, config.server)},
	{"uthreshold", "0: none", KA_NUMBER(server, config.server.upper, 0, UINT32_MAX)},
	{"lthreshold", "0: none", KA_NUMBER(server, config.server.lower, 0, UINT32_MAX)},
	{"inhibit_on_failure", DEFAULT_INHERITED, .read = ka_read_boolean,
	 KA_FIELD(inherited, inhibit)},
	{"notify_up", .read = read_notify, KA_FIELD(server, config.notify_up)},
	{"notify_down", .read = read_notify, KA_FIELD(server, config.notify_down)},
	{"alpha", DEFAULT_INHERITED, .read = ka_read_boolean, KA_FIELD(inherited, alpha)},
	{"retry", DEFAULT_INHERITED, KA_NUMBER(inherited, retry, 1, UINT32_MAX)},
	{"delay_before_retry", DEFAULT_INHERITED, KA_DURATION(inherited, delay_before_retry)},
	{"warmup", DEFAULT_INHERITED, KA_DURATION(inherited, warmup)},
	{"connect_timeout", DEFAULT_INHERITED, KA_DURATION(inherited, connect_timeout), .min = 1},
	{"delay_loop", DEFAULT_INHERITED, KA_DURATION(inherited, delay_loop), .min = 1},
	{"smtp_alert", .read = ka_ignore, .note = NOTE_NOTIFY},
	{"virtualhost", DEFAULT_INHERITED, .read = ka_read_string,
	 KA_FIELD(inherited, virtualhost)},
	{"snmp_name", .read = ka_ignore, .note = NOTE_NO_SNMP},
	{.name = NULL},
};

const struct ka_block_type ka_real_server_type = {"real_server",
						  {real_server_keys, ka_check_keywords}};

/* Parses a server's address and port. Unlike keepalived, this also accepts a host name. */
static bool parse_server_address(struct ka_parser *ka, const struct ka_line *line,
				 struct lb_server *server)
{
	const char *text = line->words[1];

	if (!ka_parse_port(ka, line->words[2], &server->server.port)) {
		reader_warn(ka->at, "%s is ignored: '%.40s' is not a valid port", line->words[0],
			    line->words[2]);
		return false;
	}
	if (ka_parse_address(text, &server->server.address))
		return true;
	if (!host_name_is_valid(text)) {
		reader_warn(ka->at, "%s is ignored: '%.60s' is not a valid address", line->words[0],
			    text);
		return false;
	}
	reader_warn(
		ka->at,
		"%s: host name %.60s will be resolved; keepalived ignores servers given by name",
		line->words[0], text);
	return !reader_parse_host(ka->at, text, server);
}

static int read_real_server(struct ka_parser *ka, const struct ka_line *line)
{
	struct ka_virtual_server *v = ka->virtual;
	int r;

	if (line->count < 2)
		return reader_error(ka->at, "real_server needs an address and a port");
	if (pool_grow(ka->at->lb_config, &v->servers, v->server_count, sizeof(*v->servers)))
		return -ENOMEM;
	ka->server = &v->servers[v->server_count];
	*ka->server = (struct ka_server){.inherited = KA_INHERITED_INIT, .at = *ka->at};
	ka->server->config.server.weight = KA_UNSET;
	if (parse_server_address(ka, line, &ka->server->config)) {
		v->server_count++;
		ka->inherited = &ka->server->inherited;
		r = ka_parse_block(ka, &ka_real_server_type, line);
	} else {
		r = ka_skip(ka, line);
	}
	ka->server = NULL;
	ka->inherited = &v->inherited;
	return r;
}

static int read_sorry_server(struct ka_parser *ka, const struct ka_line *line)
{
	struct lb_server sorry = {.id = 0};

	if (line->count < 2)
		return reader_error(ka->at, "sorry_server needs an address and a port");
	if (!parse_server_address(ka, line, &sorry))
		return 0;
	ka->virtual->sorry = sorry;
	ka->virtual->has_sorry_method = false;
	return 0;
}

static int set_scheduler(struct ka_parser *ka, const char *value)
{
	struct ipvs_service *service = &ka->virtual->config.service;

	if (scheduler_is_known(value))
		return reader_parse_scheduler(ka->at, value, service);
	reader_warn(
		ka->at,
		"%s: unknown scheduler '%.40s', using %s (valid: rr wrr lc wlc lblc lblcr sh mh dh fo ovf sed nq twos)",
		ka->keyword->name, value, service->scheduler);
	return 0;
}

static int read_service_flag(struct ka_parser *ka, const struct ka_line *line)
{
	struct ipvs_service *service = &ka->virtual->config.service;
	const char *flag = line->words[0];
	const bool needs_scheduler = !strncmp(flag, "sh-", 3) || !strncmp(flag, "mh-", 3);

	if (!needs_scheduler || (!strncmp(service->scheduler, flag, 2) && !service->scheduler[2]))
		return reader_parse_flag(ka->at, flag, service);
	reader_warn(ka->at, "%s has no effect: it must follow lb_algo %.2s", flag, flag);
	return 0;
}

static int set_protocol(struct ka_parser *ka, const char *value)
{
	const int protocol = protocol_from_name(value);

	if (protocol)
		ka->virtual->config.service.key.protocol = protocol;
	else
		reader_warn(ka->at, "protocol must be TCP, UDP or SCTP, not '%.40s'", value);
	return 0;
}

static int set_ip_family(struct ka_parser *ka, const char *value)
{
	const int family = !strcmp(value, "inet")  ? AF_INET :
			   !strcmp(value, "inet6") ? AF_INET6 :
						     0;

	if (!family || (ka->virtual->family && ka->virtual->family != family))
		reader_warn(
			ka->at,
			"ip_family '%.40s' is ignored: it must be inet or inet6, and match the address",
			value);
	else
		ka->virtual->family = family;
	return 0;
}

static int read_persistence(struct ka_parser *ka, const struct ka_line *line)
{
	struct ipvs_service *service = &ka->virtual->config.service;
	const char *value = line->words[1];
	long long seconds = 360;

	/* Like keepalived, ignore 0 and keep the previous value. */
	if (value && !value[strspn(value, "0")])
		return 0;
	if (!value || ka_parse_number(ka, ka->keyword, value, 1, 31 * 86400LL, &seconds))
		service->persistence = (uint32_t)seconds;
	return 0;
}

static int set_persistence_granularity(struct ka_parser *ka, const char *value)
{
	struct ka_virtual_server *v = ka->virtual;
	int family = v->family;

	if (!family)
		family = strchr(value, '.') ? AF_INET : AF_INET6;
	if (host_mask_parse(value, family, &v->config.service.host_mask)) {
		reader_warn(ka->at, "persistence_granularity '%.40s' is ignored: it must be %s",
			    value, family == AF_INET ? "a netmask" : "a prefix length");
		return 0;
	}
	if (family == AF_INET && !strchr(value, '.'))
		reader_warn(
			ka->at,
			"persistence_granularity %s is read as a prefix length; keepalived reads it as the netmask 0.0.0.%s",
			value, value);
	v->family = family;
	if (!v->config.service.persistence)
		v->config.service.persistence = 360;
	return 0;
}

static int set_persistence_engine(struct ka_parser *ka, const char *value)
{
	struct ipvs_service *service = &ka->virtual->config.service;

	if (snprintf(service->engine, sizeof(service->engine), "%s", value) >=
	    (int)sizeof(service->engine))
		reader_warn(ka->at, "persistence_engine is too long and was truncated to %s",
			    service->engine);
	return 0;
}

static int set_quorum(struct ka_parser *ka, const char *value)
{
	long long number;

	if (ka_parse_number(ka, ka->keyword, value, ka->keyword->min, UINT32_MAX, &number))
		*(int *)ka_field(ka) = number < INT32_MAX ? (int)number : INT32_MAX;
	return 0;
}

#define DEFAULT_PER_CHECK_TYPE "depends on the check type"

static const struct ka_keyword virtual_server_keys[] = {
	{"real_server", .read = read_real_server},
	{"ip_family", "derived from the addresses", .set = set_ip_family},
	{"retry", DEFAULT_PER_CHECK_TYPE, KA_NUMBER(inherited, retry, 1, UINT32_MAX)},
	{"delay_before_retry", DEFAULT_PER_CHECK_TYPE, KA_DURATION(inherited, delay_before_retry)},
	{"warmup", "delay_loop", KA_DURATION(inherited, warmup)},
	{"connect_timeout", "5 s", KA_DURATION(inherited, connect_timeout), .min = 1},
	{"delay_loop", "60 s", KA_DURATION(inherited, delay_loop), .min = 1},
	{"inhibit_on_failure", "off", .read = ka_read_flag, KA_FIELD(inherited, inhibit)},
	{"lb_algo", "wlc", .set = set_scheduler},
	{"lvs_sched", "wlc", .set = set_scheduler},
	{"hashed", .read = ka_ignore, .note = "the kernel sets it automatically"},
	{"ops", "off", .read = read_service_flag},
	{"flag-1", "off", .read = read_service_flag},
	{"flag-2", "off", .read = read_service_flag},
	{"flag-3", "off", .read = read_service_flag},
	{"sh-port", "off", .read = read_service_flag},
	{"sh-fallback", "off", .read = read_service_flag},
	{"mh-port", "off", .read = read_service_flag},
	{"mh-fallback", "off", .read = read_service_flag},
	{"lb_kind", "NAT", .read = read_forwarding_method, KA_FIELD(virtual, method)},
	{"lvs_method", "NAT", .read = read_forwarding_method, KA_FIELD(virtual, method)},
	{"persistence_engine", "none", .set = set_persistence_engine},
	{"persistence_timeout", "0: none; without a value 360 s", .read = read_persistence},
	{"persistence_granularity", "a single address", .set = set_persistence_granularity},
	{"protocol", "UDP", .set = set_protocol},
	{"ha_suspend", .read = ka_ignore,
	 .note = "standby nodes keep running health checks, to be ready for a failover"},
	{"smtp_alert", .read = ka_ignore, .note = NOTE_NOTIFY},
	{"virtualhost", .read = ka_read_string, KA_FIELD(inherited, virtualhost)},
	{"snmp_name", .read = ka_ignore, .note = NOTE_NO_SNMP},
	{"alpha", "off", .read = ka_read_flag, KA_FIELD(inherited, alpha)},
	{"omega", "off", .read = ka_read_flag, KA_FIELD(virtual, config.omega)},
	{"quorum_up", .read = read_notify, KA_FIELD(virtual, config.quorum_up)},
	{"quorum_down", .read = read_notify, KA_FIELD(virtual, config.quorum_down)},
	{"quorum", "1", .set = set_quorum, KA_FIELD(virtual, config.quorum), .min = 1},
	{"hysteresis", "0", .set = set_quorum, KA_FIELD(virtual, config.hysteresis)},
	{"weight", "1", KA_NUMBER(virtual, weight, 1, INT32_MAX)},
	{"sorry_server", "none", .read = read_sorry_server},
	{"sorry_server_inhibit", .read = ka_ignore,
	 .note = "the sorry server is in the table only while it is in use"},
	{"sorry_server_lvs_method", "lb_kind", .read = read_forwarding_method,
	 KA_FIELD(virtual, sorry.server)},
	{.name = NULL},
};

const struct ka_block_type ka_virtual_server_type = {"virtual_server", {virtual_server_keys}};

static bool parse_fwmark(struct ka_parser *ka, const char *text, struct ipvs_key *key)
{
	static const struct ka_keyword keyword = {.name = "fwmark"};
	long long mark;

	if (!ka_parse_number(ka, &keyword, text ? text : "", 1, UINT32_MAX, &mark))
		return false;
	key->fwmark = (uint32_t)mark;
	return true;
}

/* Parses "ADDRESS PORT", "fwmark N" or "group NAME". Returns whether it is valid. */
static bool parse_service_key(struct ka_parser *ka, const struct ka_line *line)
{
	struct ipvs_key *key = &ka->virtual->config.service.key;
	const char *first = line->words[1], *value = line->count > 2 ? line->words[2] : "";

	if (!strcmp(first, "group")) {
		ka->virtual->group = value;
		return true;
	}
	if (!strcmp(first, "fwmark"))
		return parse_fwmark(ka, value, key);
	if (!ka_parse_address(first, &key->address) ||
	    !ka_parse_port(ka, line->words[2], &key->port)) {
		(void)snprintf(
			ka->ignored_reason, sizeof(ka->ignored_reason),
			"virtual_server is ignored: '%.60s%s%.20s' is not a valid address and port",
			first, *value ? " " : "", value);
		ka->ignored_at = *ka->at;
		reader_warn(ka->at, "%s", ka->ignored_reason);
		return false;
	}
	key->family = ka->virtual->family = key->address.family;
	return true;
}

int ka_read_virtual(struct ka_parser *ka, const struct ka_line *line)
{
	if (line->count < 2 || (line->count < 3 && (!strcmp(line->words[1], "group") ||
						    !strcmp(line->words[1], "fwmark"))))
		return reader_error(
			ka->at,
			"virtual_server needs an address and a port, fwmark and a number, or group and a name");
	if (pool_grow(ka->at->lb_config, &ka->virtuals, ka->virtual_count, sizeof(*ka->virtuals)))
		return -ENOMEM;
	ka->virtual = &ka->virtuals[ka->virtual_count];
	*ka->virtual = (struct ka_virtual_server){
		.at = *ka->at, .inherited = KA_INHERITED_INIT, .globals = ka->globals, .weight = 1};
	ka->virtual->config = (struct lb_service){
		.service.scheduler = "wlc", .quorum = 1, .file = line->file, .line = line->line};
	ka->inherited = &ka->virtual->inherited;
	if (!parse_service_key(ka, line))
		return ka_skip(ka, line);
	ka->virtual_count++;
	return ka_parse_block(ka, &ka_virtual_server_type, line);
}

/* virtual_server_group ------------------------------------------------------------------------- */

#define GROUP_ADDRESSES_MAX 4096

static int group_add(struct ka_parser *ka, struct ka_group *group, const struct ipvs_key *key)
{
	if (group->key_count == GROUP_ADDRESSES_MAX)
		return reader_error(
			ka->at,
			"a group of more than %d addresses is not supported: use one fwmark service for all of them",
			GROUP_ADDRESSES_MAX);
	return POOL_PUSH(ka->at->lb_config, group->keys, group->key_count, *key) ? 0 : -ENOMEM;
}

/* Parses the end of a range: a full address, or only its last component. */
static bool parse_range_end(const char *text, const struct inet *first, struct inet *ret_last)
{
	const bool ipv6 = first->family == AF_INET6;
	char *end;
	unsigned long number;

	if (strchr(text, ipv6 ? ':' : '.'))
		return !inet_parse(text, ret_last) && ret_last->family == first->family;
	number = strtoul(text, &end, ipv6 ? 16 : 10);
	if (end == text || *end || number > (ipv6 ? 0xffff : 0xff))
		return false;
	*ret_last = *first;
	if (ipv6)
		ret_last->bytes[14] = (unsigned char)(number >> 8);
	ret_last->bytes[ipv6 ? 15 : 3] = (unsigned char)number;
	return true;
}

/*
 * Computes the last address of a network. Returns false if the address `first` has host bits set.
 */
static bool network_last_address(const char *text, const struct inet *first, struct inet *ret_last)
{
	int bits;

	if (inet_prefix_parse(text, first->family, &bits) || !bits)
		return false;
	*ret_last = *first;
	for (size_t i = 0; i < inet_size(first->family); i++) {
		const int left = bits - (int)i * 8;
		const unsigned char host = left >= 8 ? 0 : left <= 0 ? 0xff : 0xff >> left;

		if (first->bytes[i] & host)
			return false;
		ret_last->bytes[i] |= host;
	}
	return true;
}

/* Parses "ADDRESS PORT", "ADDRESS-END PORT", "NET/LENGTH PORT" or "fwmark N inet6". */
static int parse_group_entry(struct ka_parser *ka, struct ka_group *group,
			     const struct ka_line *line)
{
	const char *text = line->words[0];
	const char *suffix = text + strcspn(text, "-/");
	struct ipvs_key key = {.family = 0};
	struct inet last;
	bool valid;

	if (!strcmp(text, "fwmark")) {
		if (line->count > 2 && *line->words[2])
			key.family = strcmp(line->words[2], "inet6") ? AF_INET : AF_INET6;
		return parse_fwmark(ka, line->words[1], &key) ? group_add(ka, group, &key) : 0;
	}
	valid = ka_parse_address(text, &key.address) &&
		ka_parse_port(ka, line->words[1], &key.port);
	last = key.address;
	if (valid && *suffix)
		valid = *suffix == '-' ? parse_range_end(suffix + 1, &key.address, &last) :
					 network_last_address(suffix + 1, &key.address, &last);
	if (!valid || memcmp(key.address.bytes, last.bytes, sizeof(last.bytes)) > 0) {
		reader_warn(
			ka->at,
			"'%.60s%s%.10s' is ignored: it must be ADDRESS PORT, ADDRESS-END PORT, NET/LENGTH PORT or fwmark N",
			text, line->count > 1 ? " " : "", line->count > 1 ? line->words[1] : "");
		return 0;
	}
	key.family = key.address.family;
	for (;;) {
		const int r = group_add(ka, group, &key);

		if (r || inet_same(&key.address, &last))
			return r;
		for (size_t i = inet_size(key.family); i-- && !++key.address.bytes[i];)
			;
	}
}

int ka_read_group(struct ka_parser *ka, const struct ka_line *line)
{
	const char *name = ka_line_value(ka, line);
	struct ka_group *group;
	int r = 0;

	if (!name)
		return -EINVAL;
	if (pool_grow(ka->at->lb_config, &ka->groups, ka->group_count, sizeof(*group)))
		return -ENOMEM;
	group = &ka->groups[ka->group_count++];
	*group = (struct ka_group){.name = name};
	if (!line->opens_block)
		reader_warn(ka->at, "virtual_server_group %.40s is not followed by a block", name);
	while (!r && line->opens_block) {
		const struct ka_line *entry = ka_next_line(ka);

		if (!entry || entry->closes_block)
			break;
		r = reader_recover(ka->at, parse_group_entry(ka, group, entry));
	}
	return r;
}
