// SPDX-License-Identifier: BSD-3-Clause
/*
 * Converts the virtual servers of a keepalived.conf or ldirectord.cf. ocf:quorate:ipvs reads the file
 * itself, and the addresses run where it is promoted.
 */

#include <linux/if_addr.h>
#include <string.h>

#include "balancer/lb_config.h"
#include "base/deadline.h"
#include "base/inet.h"
#include "cli/migrate/block.h"
#include "cli/migrate/convert.h"
#include "command/json_members.h"
#include "command/memory.h"
#include "net/addr.h"
#include "net/netlink.h"

#define BALANCER_AGENT "ocf:quorate:ipvs"
#define LO_IFINDEX 1
#define NETLINK_TIMEOUT_MS 5000
#define BALANCER_VIP_SCORE_MULTIPLIER 10

struct plan_resource *balancer_find_or_add(struct plan *plan, const char *path)
{
	struct plan_resource *balancer;

	for (size_t i = 0; i < plan->resource_count; i++)
		if (!strcmp(plan->resources[i].agent, BALANCER_AGENT) &&
		    !strcmp(basename(plan->resources[i].params[0].value), basename(path)))
			return &plan->resources[i];
	balancer = plan_add_resource(plan, plan_unique_id(plan, "balancer"), BALANCER_AGENT);
	balancer->clone_kind = PLAN_PROMOTABLE;
	plan_add_parameter(plan, balancer, "config", path);
	return balancer;
}

/* Adds the position of the line and of all lines in its block to the set. */
static void collect_line_positions(const json_t *line, json_t *positions)
{
	json_add_to_set(positions, line_file_position(line));
	JSON_EACH(inner, block_children(line))
		collect_line_positions(inner, positions);
}

/* A file name may itself contain a colon. */
static bool message_cites_any_line(struct plan *plan, const json_t *positions, const char *message)
{
	for (const char *end = strchr(message, ':'); end; end = strchr(end + 1, ':'))
		if (json_object_get(positions,
				    plan_sprintf(plan, "%.*s", (int)(end - message), message)))
			return true;
	return false;
}

/* Converts "lvs_sync_daemon eth1 VI_1 id 7", or the older lvs_sync_daemon_interface. */
static void convert_sync_daemon(struct plan *plan, const json_t *line,
				struct plan_resource *balancer)
{
	static const char *const options[] = {"id", "maxlen", "port", "ttl", "group"};
	struct plan_resource wanted = *balancer;

	wanted.param_count = 1;
	plan_add_parameter(plan, &wanted, "sync_interface", line_word(line, 1));
	for (size_t i = 0; i < ARRAY_SIZE(options); i++)
		plan_add_parameter(plan, &wanted, plan_sprintf(plan, "sync_%s", options[i]),
				   line_word_after(line, options[i]));
	if (balancer->param_count == 1)
		*balancer = wanted;
	if (plan_resources_equivalent(&wanted, balancer))
		mark_line_converted(line);
	else
		line_warnf(plan, line,
			   "%s is not carried over: it differs from an earlier sync daemon setting",
			   line_word(line, 0));
}

bool is_balancer_block(const json_t *line)
{
	return line_keyword_is(line, "virtual_server virtual_server_group SSL track_file");
}

/* ocf:quorate:ipvs reads these lines from the file itself, and its parser reports those that it ignores. */
static void convert_balancer_lines(struct plan *plan, const json_t *lines,
				   struct plan_resource *balancer)
{
	JSON_EACH(block, lines) {
		if (is_balancer_block(block)) {
			mark_block_converted(block);
			continue;
		}
		JSON_EACH(line, block_children(block))
			if (line_keyword_is(line, "lvs_timeouts script_user"))
				mark_line_converted(line);
			else if (line_keyword_is(line, "lvs_sync_daemon lvs_sync_daemon_interface"))
				convert_sync_daemon(plan, line, balancer);
	}
}

/*
 * Passes on the warnings of the ipvs configuration parser. Warnings about blocks such as vrrp_instance
 * are dropped: they only say that the load balancer does not use them.
 */
static void add_ipvs_config_warnings(struct plan *plan, const json_t *lines,
				     const struct lb_config *lb_config)
{
	AUTO_JSON json_t *foreign = json_object();
	bool blocks = false, owned = false;

	JSON_EACH(line, lines) {
		if (block_children(line) && !is_balancer_block(line))
			collect_line_positions(line, foreign);
		blocks = blocks || block_children(line);
		owned = owned || is_balancer_block(line);
	}
	for (size_t i = 0; (owned || !blocks) && i < lb_config->warning_count; i++) {
		const char *remark = plan_intern_sanitized(plan, lb_config->warnings[i]);

		if (!message_cites_any_line(plan, foreign, remark))
			plan_record_warning(plan, NULL, remark);
	}
}

/* Records the service's address, and those of its real servers that use NAT. */
static void balancer_add_service(struct plan *plan, const struct plan_resource *balancer,
				 const struct lb_service *service)
{
	const struct ipvs_key *key = &service->ipvs.key;
	char text[INET_TEXT_MAX];
	const char *address =
		key->fwmark ? NULL :
			      plan_intern_string(plan, inet_text_no_prefix(&key->address, text));

	for (size_t i = 0; i < service->server_count; i++) {
		const struct lb_server *real = &service->servers[i];

		if (real->ipvs.forward_method == IPVS_MASQ)
			json_add_to_set(json_object_get(plan->nat_real_servers, balancer->id),
					real->host_name ?:
						inet_text_no_prefix(&real->ipvs.address, text));
	}
	if (plan_mark_if_unseen(plan, "service",
				plan_append_word(plan, balancer->id, address ?: "")))
		ARRAY_PUSH(plan->ipvs_services, plan->ipvs_service_count,
			   (struct plan_ipvs_service){balancer->id, balancer->params[0].value,
						      address});
}

void balancer_convert(struct plan *plan, const struct lb_config *lb_config, const json_t *lines,
		      const char *path, bool config_from_copy)
{
	struct plan_resource *balancer;

	add_ipvs_config_warnings(plan, lines, lb_config);
	for (size_t i = 0; i < lb_config->error_count; i++)
		plan_record_error(plan, plan_intern_sanitized(plan, lb_config->errors[i]));
	if (lb_config->error_count || !lb_config->service_count)
		return;
	balancer = balancer_find_or_add(plan, path);
	balancer->config_read_from_copy |= config_from_copy ||
					   strcmp(balancer->params[0].value, path);
	convert_balancer_lines(plan, lines, balancer);
	if (!json_object_get(plan->nat_real_servers, balancer->id))
		json_object_set_new(plan->nat_real_servers, balancer->id, json_object());
	for (size_t i = 0; i < lb_config->service_count; i++)
		balancer_add_service(plan, balancer, &lb_config->services[i]);
}

static const struct plan_toplevel_rsc *find_toplevel_rsc(const struct plan *plan, const char *id)
{
	for (size_t i = 0; i < plan->toplevel_rsc_count; i++)
		if (!strcmp(plan->toplevel_rscs[i].id, id))
			return &plan->toplevel_rscs[i];
	return NULL;
}

/*
 * Ties the resource to the balancer, and warns if it now shares a node with another one. keepalived
 * balances on all nodes, so its VRRP instances could be active on different ones.
 */
static void colocate_with_balancer(struct plan *plan, const char *rsc, const char *balancer)
{
	const struct plan_toplevel_rsc *first = NULL, *own;

	if (!plan_add_basic_constraint(plan, rsc, COLOCATE_WITH_PROMOTED, balancer, 0))
		return;
	own = find_toplevel_rsc(plan, rsc);
	for (size_t i = 0; i < plan->constraint_count && !first; i++)
		if (plan->constraints[i].kind == COLOCATE_WITH_PROMOTED &&
		    !strcmp(plan->constraints[i].target, balancer))
			first = find_toplevel_rsc(plan, plan->constraints[i].rsc);
	if (first && own && first != own)
		plan_warn(
			plan, own->file_and_line,
			"%s now runs on the same node as %s, because only one node balances; their priorities and weights add up, so a weighted check of only one of them may no longer move it",
			own->original_name, first->original_name);
}

static void add_host_address(const char *word, json_t *hosts)
{
	char text[INET_TEXT_MAX];
	struct inet address;

	if (!inet_parse(word, &address))
		json_add_to_set(hosts, inet_text_no_prefix(&address, text));
}

/* Adds the addresses that keepalived.conf attributes to a host to the set. */
static void add_configured_host_addresses(const json_t *lines, json_t *hosts)
{
	JSON_EACH(line, lines) {
		if (line_keyword_is(line, "vrrp_instance"))
			add_configured_host_addresses(block_children(line), hosts);
		if (line_keyword_is(line, "unicast_src_ip mcast_src_ip"))
			add_host_address(line_word(line, 1), hosts);
		if (line_keyword_is(line, "unicast_peer static_ipaddress"))
			JSON_EACH(inner, block_children(line))
				add_host_address(line_word(inner, 0), hosts);
	}
}

/* Returns whether the i-th address is the oldest of a subnet. The kernel lists IPv6 addresses newest first. */
static bool is_primary_addr_of_subnet(const struct addr_list *list, size_t i)
{
	const struct addr *addr = &list->items[i];

	while (addr->inet.family == AF_INET6 && ++i < list->count)
		if (inet_in_net(&list->items[i].inet, &addr->inet, addr->inet.prefix))
			return false;
	return addr->inet.prefix < inet_address_bits(addr->inet.family) &&
	       !(addr->flags & IFA_F_SECONDARY);
}

/* Adds this host's primary addresses, and those on lo, to the set. Any other may be an active virtual IP. */
static void add_local_host_addresses(json_t *hosts)
{
	const struct deadline deadline = deadline_in(NETLINK_TIMEOUT_MS);
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	AUTO_ADDR_LIST struct addr_list list = ADDR_LIST_INIT;
	char text[INET_TEXT_MAX];

	if (netlink_open(&netlink, NETLINK_ROUTE, &deadline, NULL) ||
	    addr_list(&netlink, AF_UNSPEC, NULL, &list))
		return;
	for (size_t i = 0; i < list.count; i++)
		if (list.items[i].ifindex == LO_IFINDEX || is_primary_addr_of_subnet(&list, i))
			add_host_address(inet_text(&list.items[i].inet, text), hosts);
}

/* Maps each address of the resource to its top-level resource, unless an earlier resource manages it. */
static void index_address_owners(const struct plan_resource *resource, json_t *owners)
{
	AUTO_INET_LIST struct inet_list list = plan_vip_addresses(resource);
	char text[INET_TEXT_MAX];

	for (size_t i = 0; i < list.count; i++)
		if (!json_object_get(owners, inet_text_no_prefix(&list.items[i], text)))
			json_object_set_new(owners, text,
					    json_string(plan_toplevel_rsc_id(resource)));
}

/* Adds one resource for the service addresses that neither another resource nor a host holds. */
static void add_vip_for_services(struct plan *plan, const struct plan_ipvs_service *first,
				 const json_t *hosts, json_t *owners)
{
	AUTO_BUF struct buf addresses = BUF_INIT;
	const char *balancer = first->balancer_id;
	struct plan_resource *vip;

	for (size_t i = 0; i < plan->ipvs_service_count; i++) {
		const struct plan_ipvs_service *service = &plan->ipvs_services[i];
		struct inet inet;

		if (strcmp(service->balancer_id, balancer) || !service->address ||
		    inet_parse(service->address, &inet) || inet_is_loopback(&inet) ||
		    json_object_get(owners, service->address))
			continue;
		if (json_object_get(hosts, service->address)) {
			plan_warn(
				plan, NULL,
				"the service address %s belongs to a host, so it does not move; if it is a virtual IP, add an ocf:quorate:vip resource and colocate it with the promoted instance of %s-clone",
				service->address, balancer);
			continue;
		}
		buf_addf(&addresses, "%s%s", addresses.length ? " " : "", service->address);
	}
	if (!addresses.length)
		return;
	vip = plan_add_resource(plan, plan_unique_id(plan, "%s-ip", balancer), "ocf:quorate:vip");
	plan_add_parameter(plan, vip, "ip", buf_text_or_exit(&addresses));
	plan_warn(
		plan, NULL,
		"%s takes over the service addresses that the given files do not manage, and deletes them from every node except the active one; remove any that belongs to a host (its own address, or one on lo) or to another resource: %s",
		vip->id, addresses.data);
	plan_add_toplevel_rsc(plan, vip->id, vip->id,
			      plan_sprintf(plan, "%s:1", first->config_path));
	index_address_owners(vip, owners);
}

/* Returns whether one of the resource's addresses is on the subnet of one of the servers. */
static bool is_nat_gateway(const struct plan_resource *resource, json_t *servers)
{
	AUTO_INET_LIST struct inet_list list = plan_vip_addresses(resource);
	struct inet server;

	for (void *at = json_object_iter(servers); at; at = json_object_iter_next(servers, at)) {
		if (inet_parse(json_object_iter_key(at), &server))
			continue;
		for (size_t i = 0; i < list.count; i++)
			if (list.items[i].prefix != INET_NO_PREFIX &&
			    inet_in_net(&server, &list.items[i], list.items[i].prefix))
				return true;
	}
	return false;
}

static bool runs_with_nat_balancer(const struct plan *plan, const char *rsc)
{
	for (size_t i = 0; i < plan->constraint_count; i++)
		if (plan->constraints[i].kind == COLOCATE_WITH_PROMOTED &&
		    !strcmp(plan->constraints[i].rsc, rsc) &&
		    json_object_get(plan->nat_real_servers, plan->constraints[i].target))
			return true;
	return false;
}

/* Replies from NAT servers must pass through the node that balances, so their gateway follows it. */
static void colocate_nat_gateways(struct plan *plan, const char *balancer, json_t *servers)
{
	for (size_t i = 0; i < plan->resource_count; i++) {
		const char *rsc = plan_toplevel_rsc_id(&plan->resources[i]);

		if (!runs_with_nat_balancer(plan, rsc) &&
		    is_nat_gateway(&plan->resources[i], servers))
			colocate_with_balancer(plan, rsc, balancer);
	}
	for (size_t i = 0; i < plan->toplevel_rsc_count; i++)
		if (!runs_with_nat_balancer(plan, plan->toplevel_rscs[i].id))
			plan_warn(
				plan, plan->toplevel_rscs[i].file_and_line,
				"%s may run on another node than the load balancer; if it is the gateway of NAT real servers, colocate it with the promoted instance of %s-clone",
				plan->toplevel_rscs[i].id, balancer);
}

void balancer_boost_nat_vip_scores(struct plan *plan, size_t first)
{
	for (size_t i = 0; i < plan->toplevel_rsc_count; i++) {
		const char *rsc = plan->toplevel_rscs[i].id;

		if (!runs_with_nat_balancer(plan, rsc))
			continue;
		for (size_t n = first; n < plan->constraint_count; n++)
			if (!strcmp(plan->constraints[n].rsc, rsc))
				plan->constraints[n].score *= BALANCER_VIP_SCORE_MULTIPLIER;
	}
}

void balancer_colocate_addresses(struct plan *plan)
{
	AUTO_JSON json_t *hosts = json_object(), *owners = json_object();

	if (!plan->ipvs_service_count)
		return;
	for (size_t i = 0; i < plan->resource_count; i++)
		index_address_owners(&plan->resources[i], owners);
	add_local_host_addresses(hosts);
	JSON_EACH(file, plan->keepalived_files)
		add_configured_host_addresses(json_object_get(file, "blocks"), hosts);
	for (size_t i = 0; i < plan->ipvs_service_count; i++)
		if (!i || strcmp(plan->ipvs_services[i].balancer_id,
				 plan->ipvs_services[i - 1].balancer_id))
			add_vip_for_services(plan, &plan->ipvs_services[i], hosts, owners);
	for (size_t i = 0; i < plan->ipvs_service_count; i++) {
		const struct plan_ipvs_service *service = &plan->ipvs_services[i];
		const char *rsc = json_get_string(owners, service->address ?: "");

		if (rsc)
			colocate_with_balancer(plan, rsc, service->balancer_id);
		/* A firewall mark may match any address, so all addresses follow the balancer. */
		for (size_t n = 0; !service->address && n < plan->toplevel_rsc_count; n++)
			colocate_with_balancer(plan, plan->toplevel_rscs[n].id,
					       service->balancer_id);
	}
	for (size_t i = 0; i < plan->resource_count; i++) {
		json_t *servers = json_object_get(plan->nat_real_servers, plan->resources[i].id);

		if (json_object_size(servers))
			colocate_nat_gateways(plan, plan->resources[i].id, servers);
	}
}
