// SPDX-License-Identifier: BSD-3-Clause
/*
 * net-call VERB ARGUMENT...: calls the network library, for tests/host/test-net-kernel.
 *
 * Prints the call's result and its error message. Exits 0 if the call returned 0 or a positive
 * outcome, which is printed as `outcome N`.
 */

#include <errno.h>
#include <linux/if_addr.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/num.h"
#include "neighbor/announce.h"
#include "neighbor/probe.h"
#include "net/addr.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/netns.h"
#include "net/route.h"
#include "net/rule.h"
#include "net/sockets.h"
#include "net/sysctl.h"

struct scene {
	int argc;
	char **argv;
	struct deadline deadline;
	struct netlink netlink;
	struct fault fault;
};

static struct inet scene_inet(const struct scene *scene, int i)
{
	struct inet inet = {.family = AF_UNSPEC};

	if (i < scene->argc && strcmp(scene->argv[i], "any") != 0 &&
	    inet_parse(scene->argv[i], &inet)) {
		(void)fprintf(stderr, "no address: %s\n", scene->argv[i]);
		exit(2);
	}
	return inet;
}

static long long scene_number(const struct scene *scene, int i, long long fallback)
{
	long long value = fallback;

	if (i < scene->argc && num_parse(scene->argv[i], -1, 1LL << 40, &value)) {
		(void)fprintf(stderr, "no number: %s\n", scene->argv[i]);
		exit(2);
	}
	return value;
}

static int scene_link(struct scene *scene, int i, struct link *ret_link)
{
	const char *name = i < scene->argc ? scene->argv[i] : "";

	return link_by_name(&scene->netlink, name, &scene->fault, ret_link);
}

/* Parses the arguments from index i on as addresses. The caller frees the result. */
static struct inet *scene_inets(const struct scene *scene, int i, size_t *ret_count)
{
	struct inet *list = calloc((size_t)scene->argc + 1, sizeof(*list));

	*ret_count = 0;
	for (; list && i < scene->argc; i++)
		list[(*ret_count)++] = scene_inet(scene, i);
	return list;
}

/* link NAME */
static int call_link(struct scene *scene)
{
	char text[LINK_ADDRESS_TEXT_MAX];
	struct link link;
	int r = scene_link(scene, 0, &link);

	if (!r)
		printf("%s index %d up %d carrier %d lower %d elsewhere %d master %d %s\n",
		       link.name, link.index, link_is_up(&link), link_has_carrier(&link),
		       link.parent_index, link.parent_in_other_netns, link.master_index,
		       link_mac_text(link.mac, link.mac_length, text));
	return r;
}

/* links */
static int call_links(struct scene *scene)
{
	AUTO_LINK_LIST struct link_list list = LINK_LIST_INIT;
	int r = link_list(&scene->netlink, &scene->fault, &list);

	for (size_t i = 0; i < list.count; i++)
		printf("%s\n", list.items[i].name);
	return r;
}

/* set-up NAME */
static int call_set_up(struct scene *scene)
{
	struct link link;
	int r = scene_link(scene, 0, &link);

	return r ? r : link_bring_up(&scene->netlink, &link, &scene->fault);
}

/* addresses */
static int call_addresses(struct scene *scene)
{
	AUTO_ADDR_LIST struct addr_list list = ADDR_LIST_INIT;
	char text[INET_TEXT_MAX], broadcast[INET_TEXT_MAX];
	int r = addr_list(&scene->netlink, AF_UNSPEC, &scene->fault, &list);

	for (size_t i = 0; i < list.count; i++) {
		const struct addr *a = &list.items[i];

		printf("%d %s label %s brd %s preferred %d%s%s\n", a->ifindex,
		       inet_text(&a->inet, text), a->label[0] ? a->label : "-",
		       a->broadcast.family ? inet_text(&a->broadcast, broadcast) : "-",
		       (int)a->preferred_lft, a->flags & IFA_F_NODAD ? " nodad" : "",
		       a->flags & IFA_F_NOPREFIXROUTE ? " noprefixroute" : "");
	}
	return r;
}

/* everything: runs all dumps on one socket; the kernel filters the first */
static int call_everything(struct scene *scene)
{
	AUTO_ROUTE_LIST struct route_list routes = ROUTE_LIST_INIT;
	AUTO_RULE_LIST struct rule_list rules = RULE_LIST_INIT;
	AUTO_LINK_LIST struct link_list links = LINK_LIST_INIT;
	AUTO_ADDR_LIST struct addr_list addrs = ADDR_LIST_INIT;
	struct link link;
	int r = route_list(&scene->netlink, AF_INET, RT_TABLE_MAIN, &scene->fault, &routes);

	if (!r)
		r = link_list(&scene->netlink, &scene->fault, &links);
	if (!r)
		r = link_by_index(&scene->netlink, links.items[0].index, &link);
	if (!r)
		r = link_by_name(&scene->netlink, "lo", &scene->fault, &link);
	if (!r)
		r = addr_list(&scene->netlink, AF_UNSPEC, &scene->fault, &addrs);
	if (!r)
		r = rule_list(&scene->netlink, AF_INET6, &scene->fault, &rules);
	printf("%zu routes, %zu links, %zu addresses, %zu rules\n", routes.count, links.count,
	       addrs.count, rules.count);
	return r;
}

/* look NAME: makes the queries of a monitor */
static int call_look(struct scene *scene)
{
	AUTO_ADDR_LIST struct addr_list list = ADDR_LIST_INIT;
	struct link link;
	int r = scene_link(scene, 0, &link);

	return r ? r : addr_list(&scene->netlink, AF_UNSPEC, &scene->fault, &list);
}

/* add|delete NAME ADDRESS [LABEL [BROADCAST [PREFERRED]]] */
static int call_addr(struct scene *scene, bool add)
{
	struct addr addr = ADDR_INIT;
	struct link link;
	int r = scene_link(scene, 0, &link);

	if (r)
		return r;
	addr.ifindex = link.index;
	addr.inet = scene_inet(scene, 1);
	if (scene->argc > 2)
		(void)snprintf(addr.label, sizeof(addr.label), "%s", scene->argv[2]);
	addr.broadcast = scene_inet(scene, 3);
	addr.preferred_lft = (uint32_t)scene_number(scene, 4, ADDR_FOREVER);
	addr.flags = addr.inet.family == AF_INET6 ? IFA_F_NODAD : 0;
	return add ? addr_add(&scene->netlink, &addr, &scene->fault) :
		     addr_delete(&scene->netlink, &addr, &scene->fault);
}

static int call_add(struct scene *scene)
{
	return call_addr(scene, true);
}

static int call_delete(struct scene *scene)
{
	return call_addr(scene, false);
}

/* choose TABLE ADDRESS */
static int call_choose(struct scene *scene)
{
	AUTO_ROUTE_LIST struct route_list list = ROUTE_LIST_INIT;
	const struct route_filter filter = {.protocol = ROUTE_PROTOCOL_ANY,
					    .metric = ROUTE_METRIC_ANY};
	const struct inet address = scene_inet(scene, 1);
	struct route_link_choice choice = {.ifindex = 0};
	char text[LINK_NAME_MAX + 8];
	int r = route_list(&scene->netlink, address.family, (uint32_t)scene_number(scene, 0, 0),
			   &scene->fault, &list);

	if (r)
		return r;
	r = route_choose_link(&list, &address, &filter, &choice);
	if (choice.ifindex)
		printf("%s bits %d metric %u of %zu routes\n",
		       ifindex_to_name(choice.ifindex, text), choice.prefix_length, choice.metric,
		       list.count);
	else
		printf("none of %zu routes\n", list.count);
	return r;
}

/* route add|delete NAME TO GATEWAY|any SOURCE|any METRIC TABLE */
static int call_route(struct scene *scene)
{
	struct route route = ROUTE_INIT;
	struct link link;
	int r = scene_link(scene, 1, &link);

	if (r)
		return r;
	route.ifindex = link.index;
	route.to = scene_inet(scene, 2);
	route.gateway = scene_inet(scene, 3);
	route.preferred_source = scene_inet(scene, 4);
	route.metric = (uint32_t)scene_number(scene, 5, 0);
	route.table = (uint32_t)scene_number(scene, 6, 0);
	if (route.to.family == AF_INET && !route.gateway.family)
		route.scope = RT_SCOPE_LINK;
	if (!strcmp(scene->argv[0], "add"))
		return route_add(&scene->netlink, &route, &scene->fault);
	return route_delete(&scene->netlink, &route, &scene->fault);
}

/* rule add|delete|has 4|6 FROM|any TO|any TABLE PRIORITY */
static int call_rule(struct scene *scene)
{
	AUTO_RULE_LIST struct rule_list list = RULE_LIST_INIT;
	const struct rule rule = {
		.family = scene_number(scene, 1, 4) == 6 ? AF_INET6 : AF_INET,
		.from = scene_inet(scene, 2),
		.to = scene_inet(scene, 3),
		.table = (uint32_t)scene_number(scene, 4, 0),
		.priority = (uint32_t)scene_number(scene, 5, 0),
	};
	int r;

	if (!strcmp(scene->argv[0], "add"))
		return rule_add(&scene->netlink, &rule, &scene->fault);
	if (!strcmp(scene->argv[0], "delete"))
		return rule_delete(&scene->netlink, &rule, &scene->fault);
	r = rule_list(&scene->netlink, rule.family, &scene->fault, &list);
	if (!r)
		printf("%s\n", rule_count_matches(&list, &rule) ? "yes" : "no");
	return r;
}

/* label add|delete NET [VALUE] */
static int call_label(struct scene *scene)
{
	const struct inet network = scene_inet(scene, 1);

	return addrlabel_change(&scene->netlink, &network, (uint32_t)scene_number(scene, 2, 99),
				!strcmp(scene->argv[0], "add"), &scene->fault);
}

/* announce NAME ADDRESS... */
static int call_announce(struct scene *scene)
{
	AUTO_CLOSE int fd = -1;
	AUTO_FREE struct inet *addresses = NULL;
	struct link link;
	long long began;
	size_t count;
	int r = scene_link(scene, 0, &link);

	if (r)
		return r;
	fd = announce_open(&scene->fault);
	if (fd < 0)
		return fd;
	addresses = scene_inets(scene, 1, &count);
	began = clock_ns(CLOCK_MONOTONIC);
	r = announce_send(fd, &link, addresses, count, &scene->deadline, &scene->fault);
	printf("took %lld us\n", (clock_ns(CLOCK_MONOTONIC) - began) / 1000);
	return r;
}

/*
 * Builds a probe for each address on each of the links NAME[,NAME...]. The caller frees the
 * addresses, also after a failure.
 */
static int scene_questions(struct scene *scene, const struct link_list *links,
			   const struct inet *source, struct inet **ret_addresses,
			   struct conflict_probe *probe)
{
	size_t count;
	const struct inet *addresses = *ret_addresses = scene_inets(scene, 3, &count);
	AUTO_FREE char *names = strdup(scene->argv[0]);
	char *rest = names;

	for (const char *name; (name = strsep(&rest, ","));) {
		const struct link *link = NULL;

		for (size_t i = 0; i < links->count; i++)
			if (!strcmp(links->items[i].name, name))
				link = &links->items[i];
		if (!link)
			return fault_set(&scene->fault, FAULT_ARGS, -ENODEV, "no link %s", name);
		for (size_t i = 0; i < count; i++)
			if (probe_add_target(probe, link, &addresses[i], source, &scene->fault))
				return -ENOMEM;
	}
	return 0;
}

/* probe|probe-held NAME[,NAME...] BUDGET SOURCE|any ADDRESS... */
static int call_probe(struct scene *scene, bool held)
{
	AUTO_LINK_LIST struct link_list own = LINK_LIST_INIT;
	AUTO_CONFLICT_PROBE struct conflict_probe probe = {
		.fd = -1, .local_links = &own, .assigned_locally = held};
	const struct inet source = scene_inet(scene, 2);
	char address[INET_TEXT_MAX], text[LINK_ADDRESS_TEXT_MAX];
	const bool several = strchr(scene->argv[0], ',');
	AUTO_FREE struct inet *addresses = NULL;
	long long began;
	int r = link_list(&scene->netlink, &scene->fault, &own);

	if (!r)
		r = scene_questions(scene, &own, source.family ? &source : NULL, &addresses,
				    &probe);
	if (r)
		return r;
	began = clock_ns(CLOCK_MONOTONIC);
	r = probe_run(&probe, scene_number(scene, 1, 150), &scene->deadline, &scene->fault);
	printf("took %lld ms\n", (clock_ns(CLOCK_MONOTONIC) - began) / 1000000);
	for (size_t i = 0; !r && i < probe.target_count; i++) {
		const struct address_claim *claim = &probe.targets[i].first_claim;

		if (!claim->mac_length)
			continue;
		printf("%s is at %s%s%s%s\n", inet_text(&claim->claimed_ip, address),
		       link_mac_text(claim->mac, claim->mac_length, text), several ? " on " : "",
		       several ? probe.targets[i].link->name : "",
		       claim->is_probe ? " (asking)" : "");
	}
	return r;
}

static int call_probe_new(struct scene *scene)
{
	return call_probe(scene, false);
}

static int call_probe_held(struct scene *scene)
{
	return call_probe(scene, true);
}

/* sockets ADDRESS */
static int call_sockets(struct scene *scene)
{
	AUTO_NETLINK struct netlink diag = NETLINK_INIT;
	const struct inet address = scene_inet(scene, 0);
	size_t count = 0;
	int r = netlink_open(&diag, NETLINK_SOCK_DIAG, &scene->deadline, &scene->fault);

	if (!r)
		r = sockets_destroy(&diag, &address, SOCKETS_ANY_DEVICE, &scene->fault, &count);
	printf("ended %zu\n", count);
	return r;
}

/* sysctl 4|6 LINK KEY [VALUE] */
static int call_sysctl(struct scene *scene)
{
	int family = scene_number(scene, 0, 4) == 6 ? AF_INET6 : AF_INET;
	int value = (int)scene_number(scene, 3, 0);
	int r;

	if (scene->argc > 3)
		return sysctl_link_write(family, scene->argv[1], scene->argv[2], value,
					 &scene->fault);
	r = sysctl_link_read(family, scene->argv[1], scene->argv[2], &scene->fault, &value);
	if (!r)
		printf("%d\n", value);
	return r;
}

/* netns NAME: enters it and lists its links */
static int call_netns(struct scene *scene)
{
	int r = netns_enter(scene->argv[0], &scene->fault);

	netlink_close(&scene->netlink);
	if (!r)
		r = netlink_open(&scene->netlink, NETLINK_ROUTE, &scene->deadline, &scene->fault);
	return r ? r : call_links(scene);
}

static const struct verb {
	const char *name;
	int (*call)(struct scene *scene);
	int least; /* minimum number of arguments */
} verbs[] = {
	{"link", call_link, 1},	      {"links", call_links, 0},
	{"set-up", call_set_up, 1},   {"addresses", call_addresses, 0},
	{"look", call_look, 1},	      {"add", call_add, 2},
	{"delete", call_delete, 2},   {"choose", call_choose, 2},
	{"route", call_route, 3},     {"rule", call_rule, 5},
	{"label", call_label, 1},     {"announce", call_announce, 2},
	{"probe", call_probe_new, 4}, {"probe-held", call_probe_held, 4},
	{"sockets", call_sockets, 1}, {"sysctl", call_sysctl, 3},
	{"netns", call_netns, 1},     {"everything", call_everything, 0},
};

static int scene_play(struct scene *scene, const struct verb *verb)
{
	int r = netlink_open(&scene->netlink, NETLINK_ROUTE, &scene->deadline, &scene->fault);

	if (!r)
		r = verb->call(scene);
	if (r > 0)
		printf("outcome %d\n", r);
	if (r < 0 || scene->fault.reason[0])
		printf("%s\n", scene->fault.reason);
	netlink_close(&scene->netlink);
	return r < 0;
}

int main(int argc, char **argv)
{
	struct scene scene = {
		.argc = argc - 2,
		.argv = argv + 2,
		.deadline = deadline_in(10000),
		.netlink = NETLINK_INIT,
		.fault = FAULT_INIT,
	};

	for (size_t i = 0; argc > 1 && i < ARRAY_SIZE(verbs); i++)
		if (!strcmp(argv[1], verbs[i].name) && scene.argc >= verbs[i].least)
			return scene_play(&scene, &verbs[i]);
	(void)fprintf(stderr, "net-call: no such verb, or too few arguments\n");
	return 2;
}
