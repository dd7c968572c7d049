// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/reading.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/ip_vs.h>
#include <netdb.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/fault.h"
#include "base/num.h"
#include "balancer/host_name.h"
#include "balancer/memory.h"
#include "lvs/ipvs_text.h"

#define READING_PROBLEMS_MAX 1000

/* Adds "FILE:LINE: text" to one of the intent's lists. */
static void reading_keep(const struct reading *reading, const char *text, const char ***list,
			 size_t *count)
{
	struct intent *intent = reading->intent;
	char whole[2 * FAULT_REASON_MAX];

	if (reading->file)
		(void)snprintf(whole, sizeof(whole), "%.200s:%d: %s", reading->file, reading->line,
			       text);
	else
		(void)snprintf(whole, sizeof(whole), "%s: %s", reading->where, text);
	if (!memory_grow(intent, list, *count, sizeof(char *)))
		(*list)[(*count)++] = memory_text(intent, whole, strlen(whole));
}

static void reading_keep_problem(const struct reading *reading, const char *text)
{
	struct intent *intent = reading->intent;
	const size_t count = intent->problem_count;

	if (count == READING_PROBLEMS_MAX ||
	    memory_grow(intent, &intent->places, count, sizeof(*intent->places)))
		return;
	intent->places[count] = (struct intent_place){reading->file, reading->line};
	reading_keep(reading, text, &intent->problems, &intent->problem_count);
}

int reading_fault(const struct reading *reading, const char *format, ...)
{
	char text[FAULT_REASON_MAX];
	va_list arguments;

	va_start(arguments, format);
	(void)vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	if (reading->file) {
		reading_keep_problem(reading, text);
		if (reading->intent->problem_count > 1)
			return -EINVAL;
		return fault_set(reading->fault, FAULT_ARGS, -EINVAL, "%s:%d: %s", reading->file,
				 reading->line, text);
	}
	return fault_set(reading->fault, FAULT_CONFIGURED, -EINVAL, "%s%s%s",
			 reading->where ? reading->where : "", reading->where ? ": " : "", text);
}

int reading_go_on(const struct reading *reading, int r)
{
	const size_t problems = reading->intent->problem_count;

	return r == -EINVAL && problems && problems < READING_PROBLEMS_MAX ? 0 : r;
}

int reading_number(const struct reading *reading, const char *name, const char *text, long min,
		   long max, long *ret_value)
{
	long long value;

	if (num_parse(text, min, max, &value))
		return reading_fault(reading, "%s must be a number from %ld to %ld, not '%.40s'",
				     name, min, max, text);
	*ret_value = (long)value;
	return 0;
}

int reading_boolean(const struct reading *reading, const char *name, const char *text,
		    bool *ret_value)
{
	static const char *const words[] = {"no", "yes", "false", "true", "off", "on", "0", "1"};

	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (!strcasecmp(text, words[i])) {
			*ret_value = i % 2;
			return 0;
		}
	return reading_fault(reading, "%s must be yes or no, not '%.40s'", name, text);
}

int reading_address(const struct reading *reading, const char *text, struct inet *ret_address)
{
	if (!inet_parse(text, ret_address) && ret_address->prefix == INET_NO_PREFIX)
		return 0;
	return reading_fault(
		reading,
		"'%.60s' must be an IP address; host names are allowed only for real servers",
		text);
}

int reading_port(const struct reading *reading, const char *text, int protocol, uint16_t *ret_port)
{
	const struct servent *found;
	long long value;

	if (!num_parse(text, 0, 65535, &value)) {
		*ret_port = (uint16_t)value;
		return 0;
	}
	found = getservbyname(text, protocol == IPPROTO_UDP ? "udp" : "tcp");
	if (!found)
		return reading_fault(reading, "'%.40s' is not a valid port number or service name",
				     text);
	*ret_port = ntohs((uint16_t)found->s_port);
	return 0;
}

/* Copies the host part into `host`, and points *ret_port at the port, or sets it to NULL. */
static int reading_split(const struct reading *reading, const char *text,
			 char host[HOST_NAME_LENGTH_MAX], const char **ret_port)
{
	const char *colon = strrchr(text, ':');
	size_t length;

	if (text[0] == '[') {
		const char *end = strchr(text, ']');

		if (!end || (end[1] && end[1] != ':'))
			return reading_fault(reading, "'%.60s' must be [address]:port", text);
		length = (size_t)(end - ++text);
		colon = end[1] ? end + 1 : NULL;
	} else if (colon && strchr(text, ':') == colon) {
		length = (size_t)(colon - text);
	} else { /* no colon, or several: an IPv6 address */
		length = strlen(text);
		colon = NULL;
	}
	if (length >= HOST_NAME_LENGTH_MAX)
		return reading_fault(reading, "'%.60s' must be an address", text);
	memcpy(host, text, length);
	host[length] = '\0';
	*ret_port = colon ? colon + 1 : NULL;
	return 0;
}

int reading_host(const struct reading *reading, const char *text, struct intent_server *server)
{
	if (!inet_parse(text, &server->server.address) &&
	    server->server.address.prefix == INET_NO_PREFIX)
		return 0;
	if (!host_name_is_valid(text))
		return reading_fault(reading, "'%.60s' must be an address or a host name", text);
	server->server.address = (struct inet){.family = 0, .prefix = INET_NO_PREFIX};
	server->name = memory_text(reading->intent, text, strlen(text));
	server->unresolved = true;
	return server->name ? 0 : -ENOMEM;
}

int reading_server(const struct reading *reading, const char *text, int protocol,
		   struct intent_server *server)
{
	char host[HOST_NAME_LENGTH_MAX];
	const char *port = NULL;

	if (reading_split(reading, text, host, &port) || reading_host(reading, host, server))
		return -EINVAL;
	return port ? reading_port(reading, port, protocol, &server->server.port) : 0;
}

int reading_scheduler(const struct reading *reading, const char *text, struct ipvs_service *service)
{
	size_t length = strlen(text);

	if (!length || length >= sizeof(service->scheduler) ||
	    length != strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789_"))
		return reading_fault(reading, "'%.40s' is not a valid scheduler name", text);
	memcpy(service->scheduler, text, length + 1);
	return 0;
}

int reading_flag(const struct reading *reading, const char *text, struct ipvs_service *service)
{
	static const struct {
		const char *name;
		uint32_t flag;
	} flags[] = {
		{"ops", IP_VS_SVC_F_ONEPACKET},	     {"flag-1", IP_VS_SVC_F_SCHED1},
		{"flag-2", IP_VS_SVC_F_SCHED2},	     {"flag-3", IP_VS_SVC_F_SCHED3},
		{"sh-fallback", IP_VS_SVC_F_SCHED1}, {"sh-port", IP_VS_SVC_F_SCHED2},
		{"mh-fallback", IP_VS_SVC_F_SCHED1}, {"mh-port", IP_VS_SVC_F_SCHED2},
	};

	for (size_t i = 0; i < ARRAY_SIZE(flags); i++)
		if (!strcmp(text, flags[i].name)) {
			service->flags |= flags[i].flag;
			return 0;
		}
	return reading_fault(reading, "unknown scheduler flag '%.40s'", text);
}

int reading_persistence(const struct reading *reading, const char *text,
			struct ipvs_service *service)
{
	long seconds = 0;

	if (reading_number(reading, "persistence", text, 0, 2678400, &seconds))
		return -EINVAL;
	service->persistence = (uint32_t)seconds;
	if (seconds)
		service->flags |= IP_VS_SVC_F_PERSISTENT;
	else
		service->flags &= ~(uint32_t)IP_VS_SVC_F_PERSISTENT;
	return 0;
}

int reading_host_mask(const char *text, int family, uint32_t *ret_mask)
{
	struct in_addr mask;
	int bits;

	if (!inet_prefix_parse(text, family, &bits)) {
		if (family == AF_INET6 && !bits)
			return -EINVAL;
		*ret_mask = ipvs_host_mask(family, bits);
		return 0;
	}
	if (family != AF_INET || inet_pton(AF_INET, text, &mask) != 1)
		return -EINVAL;
	*ret_mask = ~ntohl(mask.s_addr);
	return 0;
}

int reading_netmask(const struct reading *reading, const char *text, struct ipvs_service *service)
{
	if (reading_host_mask(text, service->key.family, &service->host_mask))
		return reading_fault(reading, "'%.40s' must be a netmask or a prefix length", text);
	return 0;
}

int reading_forward(const struct reading *reading, const char *text, struct ipvs_server *server)
{
	static const struct {
		const char *name;
		enum ipvs_forward forward;
		uint8_t tunnel;
	} rows[] = {
		{"masq", IPVS_MASQ, 0},
		{"nat", IPVS_MASQ, 0},
		{"gate", IPVS_DIRECT, 0},
		{"dr", IPVS_DIRECT, 0},
		{"ipip", IPVS_TUNNEL, 0},
		{"tun", IPVS_TUNNEL, IP_VS_CONN_F_TUNNEL_TYPE_IPIP},
		{"gue", IPVS_TUNNEL, IP_VS_CONN_F_TUNNEL_TYPE_GUE},
		{"gre", IPVS_TUNNEL, IP_VS_CONN_F_TUNNEL_TYPE_GRE},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (!strcasecmp(text, rows[i].name)) {
			server->forward = rows[i].forward;
			server->tunnel_type = rows[i].tunnel;
			return 0;
		}
	return reading_fault(reading, "'%.40s' must be masq, gate, ipip, gue or gre", text);
}

int reading_protocol(const struct reading *reading, const char *text, int *ret_protocol)
{
	if (!strcasecmp(text, "tcp"))
		*ret_protocol = IPPROTO_TCP;
	else if (!strcasecmp(text, "udp"))
		*ret_protocol = IPPROTO_UDP;
	else if (!strcasecmp(text, "sctp"))
		*ret_protocol = IPPROTO_SCTP;
	else
		return reading_fault(reading, "'%.40s' must be tcp, udp or sctp", text);
	return 0;
}

int reading_command(const struct reading *reading, const char *text,
		    const char *const **ret_command)
{
	const char *const *words = memory_words(reading->intent, text);

	if (!words)
		return reading_fault(
			reading,
			"'%.80s' is not a valid command: it is empty or has an unclosed quote",
			text);
	if (words[0][0] != '/')
		return reading_fault(reading, "'%.80s' must be the absolute path of a program",
				     words[0]);
	*ret_command = words;
	return 0;
}

void reading_remark(const struct reading *reading, const char *format, ...)
{
	char text[FAULT_REASON_MAX];
	va_list arguments;

	va_start(arguments, format);
	(void)vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	reading_keep(reading, text, &reading->intent->remarks, &reading->intent->remark_count);
}

struct intent_service *reading_add_service(const struct reading *reading)
{
	struct intent *intent = reading->intent;
	struct intent_service *service;

	if (memory_grow(intent, &intent->services, intent->service_count, sizeof(*service)))
		return NULL;
	service = &intent->services[intent->service_count++];
	service->quorum = 1;
	service->file = reading->file;
	service->line = reading->line;
	return service;
}

struct intent_server *reading_add_server(const struct reading *reading,
					 struct intent_service *service, bool fallback)
{
	struct intent_server **list = fallback ? &service->fallbacks : &service->servers;
	size_t *count = fallback ? &service->fallback_count : &service->server_count;
	struct intent_server *server;

	if (memory_grow(reading->intent, list, *count, sizeof(*server)))
		return NULL;
	server = &(*list)[(*count)++];
	server->server.weight = 1;
	return server;
}

uint16_t reading_kernel_port(const struct intent_service *service, const struct ipvs_server *server)
{
	const struct ipvs_key *key = &service->service.key;
	const bool own = server->forward == IPVS_MASQ || (key->fwmark && service->mark_port);

	return own && server->port ? server->port : key->port;
}

bool reading_is_same_server(const struct intent_service *service, const struct intent_server *a,
			    const struct intent_server *b)
{
	if (!a->name != !b->name ||
	    reading_kernel_port(service, &a->server) != reading_kernel_port(service, &b->server))
		return false;
	return a->name ? !strcmp(a->name, b->name) :
			 inet_same(&a->server.address, &b->server.address);
}

bool reading_knows_scheduler(const char *name)
{
	static const char *const known[] = {"rr", "wrr", "lc", "wlc", "lblc", "lblcr", "sh",
					    "mh", "dh",	 "fo", "ovf", "sed",  "nq",    "twos"};

	for (size_t i = 0; i < ARRAY_SIZE(known); i++)
		if (!strcmp(name, known[i]))
			return true;
	return false;
}

struct check reading_check_defaults(enum check_kind kind)
{
	return (struct check){
		.kind = kind,
		.interval = 10000,
		.timeout = 5000,
		.retry_interval = 1000,
		.fall = 1,
		.rise = 1,
		.lag_limit = -1,
		.read_only = -1,
	};
}

int reading_add_check(const struct reading *reading, struct intent_server *server,
		      const struct check *check)
{
	struct check *copy = memory_take(reading->intent, sizeof(*copy));

	if (!copy || memory_grow(reading->intent, &server->checks, server->check_count,
				 sizeof(*server->checks)))
		return -ENOMEM;
	*copy = *check;
	server->checks[server->check_count++] = copy;
	return 0;
}
