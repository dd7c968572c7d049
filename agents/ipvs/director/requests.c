// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <jansson.h>
#include <linux/if.h>
#include <linux/netlink.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "balancer/reader.h"
#include "base/buf.h"
#include "base/deadline.h"
#include "base/num.h"
#include "daemon/server.h"
#include "ipvs/check/kind.h"
#include "ipvs/director/director.h"
#include "ipvs/director/generation.h"
#include "ipvs/director/ranking.h"
#include "ipvs/director/unserved.h"
#include "lvs/ipvs_text.h"
#include "net/addr.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/route.h"
#include "text/json.h"

/* Status reports ------------------------------------------------------------------------------- */

static const char *status_state_name(bool known, bool alive)
{
	return !known ? "unknown" : alive ? "alive" : "dead";
}

static struct server_selection selection_of_server(const struct config_generation *g, size_t id)
{
	return g->service_selections[g->probe_plan.servers[id].service - g->lb_config.services];
}

static bool is_held_back(const struct config_generation *g, size_t id)
{
	return selection_holds_back(selection_of_server(g, id), &g->server_table_inputs[id]);
}

static bool is_kept(const struct config_generation *g, size_t id)
{
	return selection_keeps(selection_of_server(g, id), &g->server_table_inputs[id]) &&
	       !is_held_back(g, id) && !g->server_states[id].override;
}

static int effective_weight(const struct config_generation *g, size_t id)
{
	const int weight = is_held_back(g, id) ? 0 : g->server_states[id].effective_weight;

	return weight < 0 ? g->probe_plan.servers[id].config->ipvs.weight : weight;
}

/* Returns the word in the text report, which the preview of a reload parses (ipvs/preview.h). */
static const char *status_server_word(const struct config_generation *g, size_t id)
{
	const struct server_state *state = &g->server_states[id];

	if (state->override)
		return admin_override_text(state->override);
	if (is_held_back(g, id))
		return "unready";
	return is_kept(g, id) ? "kept" : status_state_name(state->state_known, state->alive);
}

/* Formats the time elapsed as "04:05:06" or "3d 04:05:06". */
static const char *status_format_age(long long since, char text[32])
{
	const long long age = (clock_ns(CLOCK_MONOTONIC) - since) / NS_PER_SEC;
	char days[16] = "";

	if (age >= 86400)
		(void)snprintf(days, sizeof(days), "%lldd ", age / 86400);
	(void)snprintf(text, 32, "%s%02lld:%02lld:%02lld", days, age / 3600 % 24, age / 60 % 60,
		       age % 60);
	return text;
}

static void status_print_server(const struct config_generation *g, size_t id,
				const struct ipvs_table *kernel, struct buf *text)
{
	const struct planned_server *server = &g->probe_plan.servers[id];
	const struct server_state *state = &g->server_states[id];
	const struct ipvs_server *entry = planned_server_find_in_table(kernel, server);
	const char *host = server->config->host_name;
	char name[IPVS_KEY_TEXT_MAX], age[32];

	buf_addf(text, "  %c %-28s %-7s %-12s weight %-5d", server->is_fallback ? '~' : '-',
		 ipvs_server_text(&server->config->ipvs, name), status_server_word(g, id),
		 status_format_age(state->alive_changed_at, age), effective_weight(g, id));
	if (entry)
		buf_addf(text, " active %-6u inactive %-6u %llu conn/s %llu kB/s",
			 entry->active_conns, entry->inactive_conns,
			 (unsigned long long)entry->stats.connections_per_s,
			 (unsigned long long)(entry->stats.bytes_in_per_s +
					      entry->stats.bytes_out_per_s) /
				 1000);
	else
		buf_adds(text, " not in the table");
	buf_addf(text, "  %s%s%s%s%s\n", outcome_code_text(state->check_outcome),
		 *state->check_reason ? " " : "", state->check_reason, host ? "  " : "",
		 host ? host : "");
}

static void status_explain_selection(const struct config_generation *g, size_t index,
				     struct buf *text)
{
	const struct lb_service *service = &g->lb_config.services[index];
	bool any_held_back = false;

	for (size_t n = 0; n < service->server_count; n++)
		any_held_back |= is_held_back(g, service->servers[n].id);
	if (g->service_selections[index].keeps_failed)
		buf_adds(
			text,
			"  kept: does not pass its health check, but is reachable; fail_open keeps it in service\n");
	if (any_held_back)
		buf_addf(text,
			 "  unready: gets no new connections, because %s is not 1 on its node\n",
			 g->lb_config.node_attribute);
	if (g->service_selections[index].ignores_node_attribute)
		buf_addf(
			text,
			"  node attribute %s is ignored, because it would exclude every usable server\n",
			g->lb_config.node_attribute);
}

/* Appends the text report. `kernel` is the kernel's table, for connection counts; it may be empty. */
static void status_print_text(const struct config_generation *g, const struct ipvs_table *kernel,
			      struct buf *text)
{
	for (size_t i = 0; i < g->lb_config.service_count; i++) {
		const struct lb_service *service = &g->lb_config.services[i];
		char name[IPVS_KEY_TEXT_MAX];

		buf_addf(text, "%s %s%s\n", ipvs_key_text(&service->ipvs.key, name),
			 service->ipvs.scheduler, g->service_has_quorum[i] ? "" : "  no quorum");
		for (size_t n = 0; service_server_at(service, n); n++)
			status_print_server(g, service_server_at(service, n)->id, kernel, text);
		status_explain_selection(g, i, text);
	}
}

/* Returns the word with which the answer to "monitor" lists the service, or NULL if it does not. */
static const char *monitor_word_for_service(const struct director *d, size_t index)
{
	static const char *const words[] = {
		[SERVICE_DOWN] = "below",
		[SERVICE_BELOW_QUORUM] = "few",
		[SERVICE_ON_FALLBACK] = "fallback",
		[SERVICE_UP] = NULL,
	};
	const struct config_generation *g = d->active_generation;
	const struct lb_service *service = &g->lb_config.services[index];
	const enum service_health level =
		service_health(service, g->server_table_inputs, g->service_has_quorum[index]);
	bool awaits_results = false;

	for (size_t n = 0; n < service->server_count; n++)
		awaits_results |= director_awaits_first_result(d, service->servers[n].id);
	if (g->service_selections[index].keeps_failed)
		return awaits_results ? NULL : "kept";
	return awaits_results && level != SERVICE_UP ? "checking" : words[level];
}

static void answer_monitor(const struct director *d, struct control_request *request)
{
	const struct config_generation *g = d->active_generation;
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault imbalance = FAULT_INIT;
	size_t dead = 0, all = 0;
	char name[IPVS_KEY_TEXT_MAX];

	buf_addf(&text, "services %zu\n", g->lb_config.service_count);
	for (size_t i = 0; i < g->lb_config.service_count; i++) {
		const char *word = monitor_word_for_service(d, i);

		if (word)
			buf_addf(&text, "%s %s\n", word,
				 ipvs_key_text(&g->lb_config.services[i].ipvs.key, name));
	}
	for (size_t i = 0; i < g->probe_plan.server_count; i++) {
		if (g->probe_plan.servers[i].is_fallback)
			continue;
		all++;
		if (director_awaits_first_result(d, i))
			continue;
		dead += !g->server_states[i].alive;
		if (g->probe_plan.servers[i].config->unresolved)
			buf_addf(&text, "nameless %s\n",
				 g->probe_plan.servers[i].config->host_name);
	}
	if (g->probe_plan.client_cert_fault.kind)
		buf_addf(&text, "certificate %s\n", g->probe_plan.client_cert_fault.reason);
	if (d->reload_refusal.kind)
		buf_addf(&text, "config reload refused: %s\n", d->reload_refusal.reason);
	else if (lb_config_require_balance(&g->lb_config, &imbalance))
		buf_addf(&text, "config %s\n", imbalance.reason);
	buf_addf(&text, "dead %zu %zu\n", dead, all);
	if (director_lacks_required_quorum(d))
		buf_addf(&text, "cut %s\n", d->membership.quorum_loss_reason);
	control_send_answer(request, buf_error(&text), text.data);
}

static json_t *status_json_check(const struct planned_check *check,
				 const struct check_result *result)
{
	const struct check_target *target = &check->target;
	char address[INET_TEXT_MAX];

	return json_pack("{s:s, s:s, s:i, s:o*, s:s, s:s, s:s, s:f, s:I, s:I}", "kind",
			 check_type_of(target->check)->name, "address",
			 inet_text_no_prefix(&target->address, address), "port", (int)target->port,
			 "path", json_sanitized_string(target->url ? target->url->path : NULL),
			 "state", status_state_name(result->state_known, result->alive), "code",
			 outcome_code_text(result->last_outcome), "reason", result->reason,
			 "took_ms", (double)result->probe_duration_ns / 1e6, "probes",
			 (json_int_t)result->probe_count, "failures",
			 (json_int_t)result->total_failures);
}

static json_t *status_json_server(const struct config_generation *g, size_t id,
				  const struct ipvs_table *kernel)
{
	const struct planned_server *server = &g->probe_plan.servers[id];
	const struct server_state *state = &g->server_states[id];
	const struct ipvs_server *entry = planned_server_find_in_table(kernel, server);
	char name[IPVS_KEY_TEXT_MAX];
	const uint64_t rate = entry ? entry->stats.bytes_in_per_s + entry->stats.bytes_out_per_s :
				      0;
	json_t *checks = json_array();

	for (size_t i = 0; i < server->check_count; i++)
		(void)json_array_append_new(
			checks, status_json_check(&g->probe_plan.checks[server->check_indices[i]],
						  &g->check_results[server->check_indices[i]]));
	return json_pack(
		"{s:s, s:s*, s:b, s:s, s:I, s:s, s:s, s:s, s:b, s:b, s:b, s:i, s:o*, s:o}",
		"server", ipvs_server_text(&server->config->ipvs, name), "name",
		server->config->host_name, "fallback", server->is_fallback, "state",
		status_state_name(state->state_known, state->alive), "since",
		(json_int_t)((clock_ns(CLOCK_MONOTONIC) - state->alive_changed_at) / NS_PER_SEC),
		"code", outcome_code_text(state->check_outcome), "reason", state->check_reason,
		"manual", admin_override_text(state->override), "kept", is_kept(g, id),
		"node_unready", state->node_unready, "in_table", entry != NULL, "weight",
		effective_weight(g, id), "connections",
		!entry ?
			NULL :
			json_pack("{s:I, s:I, s:I, s:I}", "active", (json_int_t)entry->active_conns,
				  "inactive", (json_int_t)entry->inactive_conns, "per_second",
				  (json_int_t)entry->stats.connections_per_s, "bytes_per_second",
				  (json_int_t)rate),
		"checks", checks);
}

static json_t *status_json_service(const struct config_generation *g, size_t index,
				   const struct ipvs_table *kernel)
{
	const struct lb_service *service = &g->lb_config.services[index];
	char name[IPVS_KEY_TEXT_MAX];
	const struct lb_server *server;
	json_t *servers = json_array();

	for (size_t n = 0; (server = service_server_at(service, n)); n++)
		(void)json_array_append_new(servers, status_json_server(g, server->id, kernel));
	return json_pack("{s:s, s:s, s:b, s:b, s:b, s:o}", "service",
			 ipvs_key_text(&service->ipvs.key, name), "scheduler",
			 service->ipvs.scheduler, "quorum", g->service_has_quorum[index],
			 "failing_open", g->service_selections[index].keeps_failed,
			 "node_attribute_ignored",
			 g->service_selections[index].ignores_node_attribute, "servers", servers);
}

/*
 * Appends the JSON report:
 *
 * {"cut_off", "node_attribute" (if set), "node_attribute_error" (if its query fails), "services":
 * [{"service", "scheduler", "quorum", "failing_open", "node_attribute_ignored", "servers": [{"server",
 * "name" (if configured by name), "fallback", "state", "since" (seconds ago), "code", "reason",
 * "manual", "kept", "node_unready",
 * "in_table", "weight", "connections": {"active", "inactive", "per_second", "bytes_per_second"},
 * "checks": [{"kind", "address", "port", "path", "state", "code", "reason", "took_ms", "probes",
 * "failures"}]}]}]}
 */
static void status_print_json(const struct director *d, const struct ipvs_table *kernel,
			      struct buf *text)
{
	const struct config_generation *g = d->active_generation;
	const struct fault *query = &d->ready_nodes.query_fault;
	json_t *services = json_array();

	for (size_t i = 0; i < g->lb_config.service_count; i++)
		(void)json_array_append_new(services, status_json_service(g, i, kernel));
	json_dump_and_free(json_pack("{s:b, s:s*, s:o*, s:o}", "cut_off",
				     director_lacks_required_quorum(d), "node_attribute",
				     g->lb_config.node_attribute, "node_attribute_error",
				     json_sanitized_string(query->kind ? query->reason : NULL),
				     "services", services),
			   JSON_INDENT(1), text);
}

/* The client-side interface -------------------------------------------------------------------- */

/*
 * This section decides whether clients could reach the virtual addresses on this node.
 *
 * A route to a virtual address proves nothing: when the client-side interface goes down, another
 * default route matches instead. The interface is therefore identified as ocf:quorate:vip does it:
 *
 *	- by a host address (one that is not a virtual address) in the virtual address's subnet;
 *	- by name, if the active director has no such host address either. Its report
 *	  (ipvs/director/ranking.h) then lists the interface that holds the virtual address.
 *
 * Firewall mark services have no known address, and are ignored.
 */

#define HOST_NETWORK_NETLINK_TIMEOUT_MS 1000

struct host_network {
	struct deadline netlink_deadline;
	struct netlink netlink;
	struct link_list links;
	struct addr_list addresses;
	bool *address_is_vip; /* indexed like `addresses`: it belongs to a virtual service */
};

static void host_network_release(struct host_network *network)
{
	netlink_close(&network->netlink);
	link_list_release(&network->links);
	addr_list_release(&network->addresses);
	free(network->address_is_vip);
}

/* Returns the address of the i-th service, or NULL if it has none or repeats the previous one. */
static const struct inet *service_vip_unless_duplicate(const struct lb_config *lb_config, size_t i)
{
	const struct ipvs_key *key = &lb_config->services[i].ipvs.key;
	const struct ipvs_key *previous = i ? &lb_config->services[i - 1].ipvs.key : NULL;

	if (key->fwmark ||
	    (previous && !previous->fwmark && inet_same_address(&previous->address, &key->address)))
		return NULL;
	return &key->address;
}

static int host_network_load(struct host_network *network, const struct lb_config *lb_config)
{
	int r;

	network->netlink_deadline = deadline_in(HOST_NETWORK_NETLINK_TIMEOUT_MS);
	r = netlink_open(&network->netlink, NETLINK_ROUTE, &network->netlink_deadline, NULL);
	if (!r)
		r = link_list(&network->netlink, NULL, &network->links);
	if (!r)
		r = addr_list(&network->netlink, AF_UNSPEC, NULL, &network->addresses);
	if (r)
		return r;
	addr_list_build_index(&network->addresses);
	network->address_is_vip =
		calloc(network->addresses.count + 1, sizeof(*network->address_is_vip));
	if (!network->address_is_vip)
		return -ENOMEM;
	for (size_t i = 0; i < lb_config->service_count; i++) {
		const struct inet *address = service_vip_unless_duplicate(lb_config, i);
		const struct addr *copy = NULL;

		while (address &&
		       (copy = addr_list_find_next(&network->addresses, address, 0, copy)))
			network->address_is_vip[copy - network->addresses.items] = true;
	}
	return 0;
}

/*
 * Returns the interface with a host address in the smallest subnet that contains the address, or NULL.
 * Of several such interfaces, it prefers one with a carrier.
 */
static const struct link *vip_interface_by_subnet(const struct host_network *network,
						  const struct inet *address)
{
	const struct link *best = NULL;
	int bits = 0;

	for (size_t i = 0; i < network->addresses.count; i++) {
		const struct addr *host = &network->addresses.items[i];
		const struct link *link;

		if (network->address_is_vip[i] || host->inet.family != address->family ||
		    host->inet.prefix < bits ||
		    !inet_in_net(address, &host->inet, host->inet.prefix))
			continue;
		link = link_list_find(&network->links, host->ifindex);
		if (!link || (link->flags & IFF_LOOPBACK))
			continue;
		if (!best || host->inet.prefix > bits || link_has_carrier(link))
			best = link;
		bits = host->inet.prefix;
	}
	return best;
}

/* Returns the interface that holds the address, the loopback only if no other does, or NULL. */
static const struct link *vip_interface_by_address(const struct host_network *network,
						   const struct inet *address)
{
	const struct link *link = NULL;
	const struct addr *copy = NULL;

	while ((!link || (link->flags & IFF_LOOPBACK)) &&
	       (copy = addr_list_find_next(&network->addresses, address, 0, copy)))
		link = link_list_find(&network->links, copy->ifindex);
	return link;
}

/*
 * Replaces `entries` with the active director's entries for health_report_build(). Keeps the previous ones
 * while this node holds no virtual address, as during a move, and on an error.
 */
static void refresh_reported_vip_interfaces(const struct lb_config *lb_config, struct buf *entries)
{
	CLEANUP(host_network_release) struct host_network network = {.netlink = NETLINK_INIT};
	bool cleared = false;

	if (host_network_load(&network, lb_config))
		return;
	for (size_t i = 0; i < lb_config->service_count; i++) {
		const struct inet *address = service_vip_unless_duplicate(lb_config, i);
		const struct link *holder = address ? vip_interface_by_address(&network, address) :
						      NULL;

		if (!holder)
			continue;
		if (!cleared)
			buf_release(entries);
		cleared = true;
		if (!vip_interface_by_subnet(&network, address))
			health_report_add_interface(entries, address, holder->name);
	}
}

static bool route_has_carrier(struct host_network *network, struct inet address)
{
	const struct link *link;
	struct route route;

	address.prefix = inet_address_bits(address.family);
	if (route_lookup(&network->netlink, &address, &route))
		return false;
	link = link_list_find(&network->links, route.ifindex);
	return link && link_has_carrier(link);
}

/* Returns whether the interface that the active director names for the address is usable here. */
static bool advertised_interface_has_carrier(struct host_network *network,
					     const struct inet *address, const struct buf *others,
					     size_t count)
{
	for (size_t i = 0; i < network->links.count; i++) {
		const struct link *link = &network->links.items[i];

		/* Packets for an address on the loopback arrive on some other interface. */
		if (link_has_carrier(link) &&
		    health_reports_have_interface(others, count, address, link->name))
			return !(link->flags & IFF_LOOPBACK) ||
			       route_has_carrier(network, *address);
	}
	return false;
}

/*
 * Returns whether the client-side interface of every virtual address has a carrier. If one cannot be
 * identified, returns false on a standby and true on the active director, which may not have received
 * the address yet. `others` contains the other directors' reports.
 */
static bool vip_interfaces_have_carrier(const struct lb_config *lb_config, bool active,
					const struct buf *others, size_t count)
{
	CLEANUP(host_network_release) struct host_network network = {.netlink = NETLINK_INIT};

	if (host_network_load(&network, lb_config))
		return active;
	for (size_t i = 0; i < lb_config->service_count; i++) {
		const struct inet *address = service_vip_unless_duplicate(lb_config, i);
		const struct link *link;

		if (!address)
			continue;
		link = vip_interface_by_subnet(&network, address);
		if (!link && active)
			link = vip_interface_by_address(&network, address);
		if (link ? !link_has_carrier(link) :
			   !active && !advertised_interface_has_carrier(&network, address, others,
									count))
			return false;
	}
	return true;
}

/* Requests ----------------------------------------------------------------------------------- */

#define REQUEST_WORDS_MAX 4
#define REQUEST_LINE_MAX 256

static void answer_status(struct director *d, struct control_request *request, bool json)
{
	struct config_generation *g = d->active_generation;
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_IPVS_TABLE struct ipvs_table kernel = IPVS_TABLE_INIT;

	if (!table_read_for_status(&d->table, &kernel) && !json)
		buf_adds(
			&text,
			"cannot read the IPVS table, so it may contain servers that are shown as absent; see ipvsadm -Ln\n");
	(void)generation_read_all_results(g);
	/* The reason why a server is down may have changed since the last update. */
	for (size_t i = 0; i < g->probe_plan.server_count; i++)
		server_state_update_reason(&g->probe_plan.servers[i], g->check_results,
					   &g->server_states[i]);
	if (!json && director_lacks_required_quorum(d))
		buf_addf(&text, "no cluster quorum, virtual services withdrawn: %s\n",
			 d->membership.quorum_loss_reason);
	if (!json && standby_is_non_nat_server_in_config(&d->local_host, &g->lb_config))
		buf_adds(
			&text,
			"standby: until this node is promoted, each virtual service in which it is a real server sends new connections only to this node\n");
	if (!json && d->ready_nodes.query_fault.kind)
		buf_addf(&text, "node attribute %s is ignored, because its query fails: %s\n",
			 d->ready_nodes.attribute, d->ready_nodes.query_fault.reason);
	if (json)
		status_print_json(d, &kernel, &text);
	else
		status_print_text(g, &kernel, &text);
	control_send_answer(request, buf_error(&text),
			    buf_error(&text) ? "out of memory" : text.data);
}

static void answer_desired_table(struct director *d, struct control_request *request)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault fault = FAULT_INIT;

	if (director_reread_local_host(d))
		(void)director_apply_table(d, &fault, NULL);
	ipvs_table_serialize(&d->table.desired, &text);
	control_send_answer(request, buf_error(&text), text.data);
}

static void answer_expected_table(const struct director *d, struct control_request *request)
{
	const struct config_generation *g = d->active_generation;
	AUTO_FREE struct server_table_input *inputs =
		calloc(g->probe_plan.server_count + 1, sizeof(*inputs));
	AUTO_FREE bool *quorum = calloc(g->lb_config.service_count + 1, sizeof(*quorum));
	AUTO_IPVS_TABLE struct ipvs_table table = IPVS_TABLE_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	int r = -ENOMEM;

	if (inputs && quorum) {
		memcpy(quorum, g->service_has_quorum, g->lb_config.service_count * sizeof(*quorum));
		for (size_t i = 0; i < g->probe_plan.server_count; i++) {
			inputs[i] = g->server_table_inputs[i];
			inputs[i].alive |= director_awaits_first_result(d, i);
		}
		r = wanted_table_build(&g->lb_config, inputs, quorum, &table);
	}
	ipvs_table_serialize(&table, &text);
	control_send_answer(request, r ?: buf_error(&text), text.data);
}

static void answer_is_preferred_director(struct director *d, struct control_request *request)
{
	const struct lb_config *lb_config = &d->active_generation->lb_config;
	AUTO_BUF struct buf own = BUF_INIT;
	size_t count;
	const struct buf *others = membership_get_health_reports(&d->membership, &count);
	bool preferred;

	if (count && !d->local_host.is_standby)
		refresh_reported_vip_interfaces(lb_config, &d->vip_to_interface_entries);
	director_broadcast_health_report(d, &own);
	preferred =
		ranking_prefers_local_node(&own, others, count) &&
		vip_interfaces_have_carrier(lb_config, !d->local_host.is_standby, others, count);
	if (preferred && !d->was_preferred_for_promotion)
		log_line(
			&d->log, LOG_NOTICE,
			"this node reaches real servers that another director cannot reach; raising its promotion score");
	d->was_preferred_for_promotion = preferred;
	control_send_answer(request, 0, preferred ? "yes" : "no");
}

static void answer_unserved(struct director *d, struct control_request *request, bool only_lost)
{
	AUTO_BUF struct buf own = BUF_INIT, text = BUF_INIT;
	struct reach_report report = {.unserved_count = 0};
	size_t count;
	const struct buf *others = membership_get_health_reports(&d->membership, &count);

	if (!d->local_host.is_standby) {
		report = find_unserved_services(d->active_generation,
						FAILURE_SETTLED |
							(only_lost ? FAILURE_AFTER_SUCCESS : 0));
	} else {
		director_broadcast_health_report(d, &own);
		if (ranking_active_director_is_healthier(&own, others, count))
			report = find_unserved_services(d->active_generation,
							FAILURE_SETTLED | FAILURE_CONCLUSIVE);
	}
	if (d->local_host.is_standby || report.unserved_count)
		report_config_imbalance(&d->active_generation->lb_config, &report);
	reach_report_format(&report, &text);
	control_send_answer(request, buf_error(&text), text.data);
}

static void answer_repair(struct director *d, struct control_request *request)
{
	struct fault fault = FAULT_INIT;
	char text[32];
	size_t changes = 0;
	int r = director_repair_table(d, &fault, &changes);

	(void)snprintf(text, sizeof(text), "%zu\n", changes);
	control_send_answer(request, r, r ? fault.reason : text);
}

static void answer_reload(struct director *d, struct control_request *request)
{
	struct fault fault = FAULT_INIT;
	int r;

	if (d->reload_request)
		control_send_answer(TAKE_PTR(d->reload_request), -ECANCELED,
				    "reload superseded by a newer one");
	r = director_reload(d, &fault);
	if (r)
		control_send_error(request, r, &fault);
	else
		d->reload_request = request;
}

static int set_server_override(struct director *d, char *const *words, struct fault *fault)
{
	const struct config_generation *g = d->active_generation;
	struct server_override override = {.mode = admin_override_parse(words[0]),
					   .created_unix_time = time(NULL),
					   .drain_limit_s = g->lb_config.drain_timeout_s};
	int r;

	if (!words[1] || (override_parse_server(words[1], &override.address, &override.port) &&
			  !generation_find_server_by_name(g, words[1], false, &override.address)))
		return fault_set(
			fault, FAULT_GENERIC, -EINVAL,
			"specify a real server as ADDRESS, ADDRESS:PORT or its configured name");
	if (!generation_has_server(g, &override.address, override.port))
		return fault_set(fault, FAULT_GENERIC, -ENOENT,
				 "no such real server in this resource");
	if (words[2] && num_parse(words[2], 0, DRAIN_LIMIT_MAX_S, &override.drain_limit_s))
		return fault_set(fault, FAULT_GENERIC, -EINVAL,
				 "invalid drain time limit: expected a number of seconds");
	r = overrides_set_and_save(&d->overrides, &override, d->overrides_path, fault);
	return r ? r : director_apply_table(d, fault, NULL);
}

void director_answer_request(struct control_request *request, const char *line, void *director)
{
	char copy[REQUEST_LINE_MAX], *words[REQUEST_WORDS_MAX + 1], *rest = NULL;
	struct director *d = director;
	struct fault fault = FAULT_INIT;

	(void)snprintf(copy, sizeof(copy), "%s", line);
	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		words[i] = strtok_r(i ? NULL : copy, " ", &rest);
	if (strlen(line) >= sizeof(copy) || !words[0] || words[REQUEST_WORDS_MAX])
		control_send_answer(request, -EINVAL, "unknown request");
	else if (!d->active_generation)
		control_send_answer(request, -EAGAIN,
				    "the initial health checks are still running; try again");
	else if (!strcmp(words[0], "status"))
		answer_status(d, request, words[1] && !strcmp(words[1], "json"));
	else if (!strcmp(line, "table soon"))
		answer_expected_table(d, request);
	else if (!strcmp(words[0], "table"))
		answer_desired_table(d, request);
	else if (!strcmp(words[0], "monitor"))
		answer_monitor(d, request);
	else if (!strcmp(words[0], "preferred"))
		answer_is_preferred_director(d, request);
	else if (!strcmp(words[0], "unserved"))
		answer_unserved(d, request, words[1] && !strcmp(words[1], "lost"));
	else if (!strcmp(words[0], "repair"))
		answer_repair(d, request);
	else if (!strcmp(words[0], "reload"))
		answer_reload(d, request);
	else if (!strcmp(words[0], "through"))
		service_probe_begin(&d->virtual_service_probe, d->loop,
				    &d->active_generation->lb_config, request);
	else if (admin_override_parse(words[0]) || !strcmp(words[0], "undrain"))
		control_send_error(request, set_server_override(d, words, &fault), &fault);
	else
		control_send_answer(request, -EINVAL, "unknown request");
}
