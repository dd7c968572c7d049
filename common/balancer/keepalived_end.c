// SPDX-License-Identifier: BSD-3-Clause
/*
 * The final step of parsing: converts the collected blocks into services, applying the same
 * defaults and corrections as keepalived.
 */

#include <errno.h>
#include <linux/ip_vs.h>
#include <stdio.h>
#include <string.h>

#include "balancer/keepalived_block.h"
#include "balancer/keepalived_parts.h"
#include "balancer/memory.h"

#define END_SERVICES_MAX 16384
#define END_SERVERS_MAX 4096
#define END_ALL_SERVERS_MAX 131072

/* One service of a virtual_server; a group yields several. */
struct end {
	const struct ka_virtual *virtual;
	struct intent_service *service;
	bool first; /* warn about the servers only for the first service */
};

static void end_forward(const struct ipvs_server *method, struct ipvs_server *server)
{
	server->forward = method->forward;
	server->tunnel_type = method->tunnel_type;
	server->tunnel_port = method->tunnel_port;
	server->tunnel_flags = method->tunnel_flags;
}

static bool end_fits(const struct end *end, const struct reading *at,
		     const struct intent_server *server)
{
	char text[INET_TEXT_MAX];

	if (server->name || server->server.forward == IPVS_TUNNEL ||
	    server->server.address.family == end->service->service.key.family)
		return true;
	if (end->first)
		reading_remark(
			at,
			"%s is ignored: its address family differs from the service's, which requires lb_kind TUN",
			inet_host_text(&server->server.address, text));
	return false;
}

static int end_checks(const struct ka_server *from, const struct ka_virtual *virtual,
		      struct intent_server *server)
{
	int r = 0;

	for (size_t i = 0; !r && i < from->check_count; i++) {
		const int alpha = from->checks[i].times.alpha;

		server->alpha |= ka_pick(alpha, from->times.alpha, virtual->times.alpha, 0) == 1;
		r = ka_add_checks(&from->checks[i], from, virtual, server);
	}
	return r;
}

/*
 * Merges a duplicate server. The kernel has one entry for both, and it is marked down if a check of
 * either fails.
 */
static int end_twice(const struct end *end, const struct ka_server *from,
		     struct intent_server *there)
{
	if (end->first)
		reading_remark(
			&from->at,
			"duplicate real_server: using the first one's weight and forwarding method, and the checks of both");
	return end_checks(from, end->virtual, there);
}

static int end_server(const struct end *end, const struct ka_server *from)
{
	const struct ka_virtual *virtual = end->virtual;
	struct intent_server server = from->server, *there, *to;
	struct ipvs_server *s = &server.server;

	if (!from->method)
		end_forward(&virtual->method, s);
	server.quiescent = ka_pick(KA_UNSET, from->times.inhibit, virtual->times.inhibit, 0);
	if (!end_fits(end, &from->at, &server))
		return 0;
	if (s->lower > s->upper) {
		if (end->first)
			reading_remark(
				&from->at,
				"lthreshold %u is ignored: the kernel requires it to be below uthreshold",
				s->lower);
		s->lower = 0;
	}
	there = reading_find_server(&from->at, end->service, &server);
	if (there)
		return end_twice(end, from, there);
	to = reading_add_server(&from->at, end->service, false);
	if (!to)
		return -ENOMEM;
	*to = server;
	return end_checks(from, virtual, to);
}

static int end_sorry(const struct end *end)
{
	const struct ka_virtual *virtual = end->virtual;
	struct intent_server sorry = virtual->sorry, *to;

	if ((!sorry.server.address.family && !sorry.name) || end->service->fallback_count)
		return 0;
	if (!virtual->sorry_method)
		end_forward(&virtual->method, &sorry.server);
	if (!end_fits(end, &virtual->at, &sorry))
		return 0;
	to = reading_add_server(&virtual->at, end->service, true);
	if (!to)
		return -ENOMEM;
	*to = sorry;
	to->server.weight = 1;
	return 0;
}

static int end_service(struct end *end, const struct ipvs_key *key)
{
	const struct ka_virtual *virtual = end->virtual;
	char text[IPVS_KEY_TEXT_MAX];
	int r = 0;

	end->service = reading_find_service(&virtual->at, key);
	if (end->service) {
		reading_remark(
			&virtual->at,
			"%s is already defined in line %d: using the settings from there, and the real servers of both",
			ipvs_key_text(key, text), end->service->line);
	} else {
		end->service = reading_add_service(&virtual->at);
		if (!end->service)
			return -ENOMEM;
		*end->service = virtual->service;
		end->service->service.key = *key;
	}
	for (size_t i = 0; !r && i < virtual->server_count; i++)
		r = end_server(end, &virtual->servers[i]);
	if (!r)
		r = end_sorry(end);
	if (!r && !end->service->server_count) {
		reading_remark(&virtual->at, "%s is ignored: it has no real servers",
			       ipvs_key_text(key, text));
		reading_drop_service(&virtual->at);
	}
	end->first = false;
	return r;
}

/*
 * Returns the address family of a firewall mark service: as configured, or else that of its
 * servers.
 */
static int end_family(const struct ka_virtual *virtual)
{
	const int sorry = virtual->sorry.server.address.family;

	for (size_t i = 0; !virtual->family && i < virtual->server_count; i++)
		if (virtual->servers[i].server.server.address.family)
			return virtual->servers[i].server.server.address.family;
	return virtual->family ? virtual->family : sorry ? sorry : AF_INET;
}

static void end_quorum(struct ka_virtual *virtual)
{
	struct intent_service *service = &virtual->service;
	long long sum = 0;

	for (size_t i = 0; i < virtual->server_count; i++) {
		struct ka_server *server = &virtual->servers[i];

		if (!server->weighs)
			server->server.server.weight = (int)virtual->weight;
		sum += server->server.server.weight;
	}
	if (service->quorum > sum && service->quorum > 1) {
		reading_remark(&virtual->at,
			       "quorum %d exceeds the total weight of the real servers: using %lld",
			       service->quorum, sum);
		service->quorum = sum ? (int)sum : 1;
	}
	if (service->hysteresis >= service->quorum) {
		if (service->hysteresis)
			reading_remark(&virtual->at, "hysteresis %d must be below quorum: using %d",
				       service->hysteresis, service->quorum - 1);
		service->hysteresis = service->quorum - 1;
	}
}

/* Applies the defaults and restrictions of services that have an address, not a firewall mark. */
static void end_addresses(struct ka_virtual *virtual, const struct ipvs_key *keys, size_t count)
{
	struct ipvs_service *s = &virtual->service.service;
	bool addresses = false, all_ports = false;

	for (size_t i = 0; i < count; i++) {
		addresses |= !keys[i].fwmark;
		all_ports |= !keys[i].fwmark && !keys[i].port;
	}
	if (!addresses)
		return;
	if (!s->key.protocol) {
		reading_remark(
			&virtual->at,
			"virtual_server has no protocol: using UDP, as keepalived does; write protocol TCP for a TCP service");
		s->key.protocol = IPPROTO_UDP;
	}
	if (s->flags & IP_VS_SVC_F_ONEPACKET && s->key.protocol != IPPROTO_UDP) {
		reading_remark(&virtual->at, "ops has no effect: it needs protocol UDP");
		s->flags &= ~(uint32_t)IP_VS_SVC_F_ONEPACKET;
	}
	if (all_ports && !s->persistence) {
		reading_remark(
			&virtual->at,
			"virtual_server has no port, so it must be persistent: using persistence_timeout 360");
		s->persistence = 360;
	}
}

static const struct ka_group *end_group(const struct ka *ka, const struct ka_virtual *virtual)
{
	for (size_t i = 0; i < ka->group_count; i++)
		if (!strcmp(ka->groups[i].name, virtual->group))
			return &ka->groups[i];
	reading_remark(&virtual->at, "virtual_server is ignored: group %.60s is not defined",
		       virtual->group);
	return NULL;
}

/* Enforces the size limits, which a repetition or a group can easily exceed. */
static int end_limits(struct ka *ka, const struct ka_virtual *virtual, size_t services)
{
	ka->server_count += services * virtual->server_count;
	if (virtual->server_count <= END_SERVERS_MAX && ka->server_count <= END_ALL_SERVERS_MAX &&
	    virtual->at.intent->service_count + services <= END_SERVICES_MAX)
		return 0;
	return reading_fault(
		&virtual->at,
		"the configuration is too large: the limits are %d services, %d real servers per service and %d real servers in total",
		END_SERVICES_MAX, END_SERVERS_MAX, END_ALL_SERVERS_MAX);
}

/* Applies the SSL block, which may be anywhere in the file, to the TLS checks. */
static void end_certificates(const struct ka *ka, struct ka_virtual *virtual)
{
	for (size_t i = 0; i < virtual->server_count; i++)
		for (size_t n = 0; n < virtual->servers[i].check_count; n++) {
			struct check *check = &virtual->servers[i].checks[n].check;

			if (!check->tls)
				continue;
			check->client = ka->client;
			check->ca_file = ka->ca_file;
		}
}

static int end_virtual(struct ka *ka, struct ka_virtual *virtual)
{
	struct ipvs_service *s = &virtual->service.service;
	struct end end = {.virtual = virtual, .first = true};
	const struct ka_group *group = virtual->group ? end_group(ka, virtual) : NULL;
	const struct ipvs_key own = s->key, *keys = group ? group->keys : &own;
	const size_t count = group ? group->key_count : virtual->group ? 0 : 1;
	int r = end_limits(ka, virtual, count);

	if (!s->scheduler[0])
		(void)snprintf(s->scheduler, sizeof(s->scheduler), "wlc");
	end_quorum(virtual);
	end_certificates(ka, virtual);
	end_addresses(virtual, keys, count);
	if (s->persistence)
		s->flags |= IP_VS_SVC_F_PERSISTENT;
	/* A group may mix address families, and a mask applies to only one. */
	if (group && s->host_mask)
		reading_remark(&virtual->at, "persistence_granularity has no effect in a group, as "
					     "with keepalived");
	if (group || !s->persistence)
		s->host_mask = 0;
	for (size_t i = 0; !r && i < count; i++) {
		struct ipvs_key key = keys[i];

		key.protocol = key.fwmark ? 0 : s->key.protocol;
		if (!key.family)
			key.family = end_family(virtual);
		r = end_service(&end, &key);
	}
	return r;
}

int ka_end(struct ka *ka)
{
	const struct intent *intent = ka->at->intent;
	int r = 0;

	for (size_t i = 0; !r && i < ka->virtual_count; i++)
		r = reading_go_on(ka->at, end_virtual(ka, ka->virtuals[i]));
	if (!r && !intent->service_count && !intent->problem_count && ka->left_out[0])
		return reading_fault(&ka->left_out_at, "%s", ka->left_out);
	return r;
}
