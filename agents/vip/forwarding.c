// SPDX-License-Identifier: BSD-3-Clause

#include "vip/forwarding.h"

#include <linux/if_addr.h>
#include <linux/neighbour.h>
#include <stdio.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/file.h"
#include "base/line.h"
#include "base/num.h"
#include "cluster/node_attribute.h"
#include "neighbor/probe.h"
#include "net/neighbor_table.h"
#include "ocf/call.h"
#include "ocf/cluster_query.h"
#include "vip/config.h"
#include "vip/snapshot.h"

#define RESULT_FILE_PATH_MAX (RUN_FILE_PATH_MAX + 16 + LINK_NAME_MAX)

#define CHECK_INTERVAL_MIN_MS 500
#define CHECK_INTERVAL_MAX_MS 20000 /* keeps evidence younger than NEIGHBOR_INITIAL_AGE_MS */
#define MONITOR_DELAY_MS 200	    /* by which a monitor may be late */
#define PROBE_DURATION_MS 600
#define PROBE_WITHOUT_ROUTERS_MS 150
#define WITNESSES_MAX 16
#define SHARED_WITNESSES_MAX 5 /* fit into an attribute's value */
#define SHARED_WITNESSES_SUFFIX "-neighbors-v1"
#define ATTRIBUTE_TIMEOUT_MS 2000

enum forwarding_result {
	FORWARDING_UNKNOWN,
	FORWARDING_ANSWERED,
	FORWARDING_SILENT,
};

/* The hosts whose answer would prove that the interface forwards. */
struct witnesses {
	const struct forwarding_check *check;
	struct inet addresses[WITNESSES_MAX];
	size_t count;
	size_t first_router;  /* the IPv6 routers are at the end */
	struct inet gateway;  /* family 0: none */
	struct inet answered; /* likewise */
};

/* Returns the time since the previous check, as far as it is known. */
static long long check_interval_ms(const struct call *call)
{
	const char *text = call_get_meta("interval");
	long long interval_ms = 0;

	if (text)
		(void)num_parse(text, 0, LLONG_MAX, &interval_ms);
	return MIN(MAX(interval_ms, CHECK_INTERVAL_MIN_MS), CHECK_INTERVAL_MAX_MS);
}

/* Returns whether the entry is another host that the kernel probes, and that exists or did a moment ago. */
static bool neighbor_should_answer(const struct forwarding_check *check,
				   const struct neighbor *neighbor)
{
	return !neighbor->is_static &&
	       (neighbor_has_hardware_address(neighbor) ||
		neighbor->confirmed_age_ms < NEIGHBOR_INITIAL_AGE_MS) &&
	       !addr_list_find_next(&check->snapshot->addrs, &neighbor->address, 0, NULL);
}

static const struct neighbor *most_recently_confirmed(const struct forwarding_check *check,
						      const struct neighbor_list *neighbors)
{
	const struct neighbor *best = NULL;

	for (size_t i = 0; i < neighbors->count; i++) {
		const struct neighbor *neighbor = &neighbors->items[i];

		if (neighbor->is_router && neighbor->confirmed_age_ms >= NEIGHBOR_INITIAL_AGE_MS)
			continue;
		if ((!best || neighbor->confirmed_age_ms < best->confirmed_age_ms) &&
		    neighbor_should_answer(check, neighbor))
			best = neighbor;
	}
	return best;
}

/*
 * Returns the interface's address from which to probe a host, or NULL. IPv4 needs one in the host's subnet,
 * and IPv6 uses the link-local one.
 */
static const struct inet *probe_source(const struct forwarding_check *check,
				       const struct inet *host)
{
	const struct addr_list *addrs = &check->snapshot->addrs;

	for (size_t i = 0; i < addrs->count; i++) {
		const struct addr *addr = &addrs->items[i];

		if (addr->ifindex != check->link->index || addr->inet.family != host->family ||
		    (addr->flags & IFA_F_TENTATIVE))
			continue;
		if (host->family == AF_INET6 ? inet_is_ipv6_link_local(&addr->inet) :
					       inet_in_net(host, &addr->inet, addr->inet.prefix))
			return &addr->inet;
	}
	return NULL;
}

/*
 * A probe without a source address announces the intention to use the target, and would make a node that is
 * starting that address report a conflict. Only an IPv4 gateway is probed in that way.
 */
static void witnesses_add(struct witnesses *witnesses, const struct inet *host)
{
	const bool is_ipv4_gateway = host->family == AF_INET &&
				     inet_same_address(host, &witnesses->gateway);

	for (size_t i = 0; i < witnesses->count; i++)
		if (inet_same_address(&witnesses->addresses[i], host))
			return;
	if (witnesses->count < WITNESSES_MAX &&
	    (is_ipv4_gateway || probe_source(witnesses->check, host)))
		witnesses->addresses[witnesses->count++] = *host;
}

static void witnesses_add_shared(struct witnesses *witnesses)
{
	struct call *call = witnesses->check->call;
	const struct deadline deadline = deadline_capped(&call->deadline, ATTRIBUTE_TIMEOUT_MS);
	AUTO_RECORD struct record lists = RECORD_INIT;
	char name[sizeof(call->instance) + sizeof(SHARED_WITNESSES_SUFFIX)];

	(void)STR_CONCAT(name, call->instance, SHARED_WITNESSES_SUFFIX);
	cluster_query_attribute(call, name, &deadline, &lists);
	for (size_t i = 0; i < lists.count; i++) {
		AUTO_INET_LIST struct inet_list hosts = INET_LIST_INIT;
		const char *invalid;
		size_t length;

		if (inet_list_parse(lists.entries[i].value, &hosts, &invalid, &length))
			continue;
		for (size_t k = 0; k < hosts.count; k++)
			witnesses_add(witnesses, &hosts.items[k]);
	}
}

static void witnesses_share(const struct witnesses *witnesses)
{
	struct call *call = witnesses->check->call;
	const struct deadline deadline = deadline_capped(&call->deadline, ATTRIBUTE_TIMEOUT_MS);
	char name[sizeof(call->instance) + sizeof(SHARED_WITNESSES_SUFFIX)], text[INET_TEXT_MAX];
	AUTO_BUF struct buf list = BUF_INIT;

	for (size_t i = 0; i < MIN(witnesses->count, SHARED_WITNESSES_MAX); i++)
		buf_addf(&list, "%s%s", i ? " " : "",
			 inet_text_no_prefix(&witnesses->addresses[i], text));
	(void)STR_CONCAT(name, call->instance, SHARED_WITNESSES_SUFFIX);
	call_leave_namespace(call);
	(void)node_attribute_set_private(name, list.data, &deadline);
	(void)call_enter_namespace(call, witnesses->check->snapshot->config);
}

static int compare_confirmed_age(const void *a, const void *b)
{
	const long long first = ((const struct neighbor *)a)->confirmed_age_ms;
	const long long second = ((const struct neighbor *)b)->confirmed_age_ms;

	return (first > second) - (first < second);
}

static void witnesses_add_neighbors(struct witnesses *witnesses,
				    const struct neighbor_list *neighbors, bool routers,
				    bool was_silent)
{
	for (size_t i = 0; i < neighbors->count; i++) {
		const struct neighbor *neighbor = &neighbors->items[i];

		if (neighbor->is_router == routers &&
		    (neighbor_should_answer(witnesses->check, neighbor) ||
		     (was_silent && neighbor->state == NUD_FAILED)))
			witnesses_add(witnesses, &neighbor->address);
	}
}

static void witnesses_collect(struct witnesses *witnesses, struct neighbor_list *neighbors,
			      bool was_silent)
{
	const struct forwarding_check *check = witnesses->check;
	const struct inet anywhere = inet_subnet(check->virtual_ip, 0);
	const int ifindex = check->link->index;
	struct route route;

	if (!route_lookup_with_oif(&check->snapshot->netlink, &anywhere, ifindex, &route) &&
	    route.ifindex == ifindex)
		witnesses->gateway = route.gateway;
	if (witnesses->gateway.family == AF_INET)
		witnesses_add(witnesses, &witnesses->gateway);
	if (check->served_elsewhere)
		witnesses_add(witnesses, check->virtual_ip);
	if (was_silent)
		witnesses_add_shared(witnesses);
	if (neighbors->count > 1)
		qsort(neighbors->items, neighbors->count, sizeof(*neighbors->items),
		      compare_confirmed_age);
	witnesses_add_neighbors(witnesses, neighbors, false, was_silent);
	witnesses->count = MIN(witnesses->count, WITNESSES_MAX - 1); /* room for the gateway */
	witnesses->first_router = witnesses->count;
	if (witnesses->gateway.family == AF_INET6)
		witnesses_add(witnesses, &witnesses->gateway);
	witnesses_add_neighbors(witnesses, neighbors, true, was_silent);
}

/* Accepts a packet of a witness, or of any host in the right subnet: another VLAN has hosts too. */
static bool claim_proves_forwarding(const struct address_claim *claim, void *data)
{
	struct witnesses *witnesses = data;
	const struct inet *host = &claim->claimed_ip, *virtual_ip = witnesses->check->virtual_ip;
	const int prefix = vip_prefix_length(witnesses->check->snapshot->config, virtual_ip);
	bool proves = (host->family == AF_INET && probe_source(witnesses->check, host)) ||
		      (prefix != INET_NO_PREFIX && inet_in_net(host, virtual_ip, prefix));

	for (size_t i = 0; !proves && i < witnesses->count; i++)
		proves = inet_same_address(&witnesses->addresses[i], host);
	if (proves)
		witnesses->answered = *host;
	return proves;
}

/* Probes the first `count` witnesses and listens. Returns 0, also if no host answers, or -errno. */
static int witnesses_probe_first(struct witnesses *witnesses, size_t count, long long duration_ms)
{
	const struct forwarding_check *check = witnesses->check;
	AUTO_CONFLICT_PROBE struct conflict_probe probe = CONFLICT_PROBE_INIT;
	int r = call_enter_namespace(check->call, check->snapshot->config);

	probe.local_links = &check->snapshot->links;
	for (size_t i = 0; !r && i < count; i++)
		r = probe_add_target(&probe, check->link, &witnesses->addresses[i],
				     probe_source(check, &witnesses->addresses[i]), NULL);
	if (!r)
		r = probe_until_accepted(&probe, check->link,
					 &(struct claim_filter){claim_proves_forwarding, witnesses},
					 duration_ms, &check->call->deadline);
	return r;
}

static int witnesses_probe(struct witnesses *witnesses)
{
	int r = 0;

	if (witnesses->first_router && witnesses->first_router < witnesses->count)
		r = witnesses_probe_first(witnesses, witnesses->first_router,
					  PROBE_WITHOUT_ROUTERS_MS);
	if (!r && !witnesses->answered.family)
		r = witnesses_probe_first(witnesses, witnesses->count, PROBE_DURATION_MS);
	return r;
}

/* Lets the kernel confirm a host, so that the next check need not send probes. */
static void hand_witness_to_kernel(const struct forwarding_check *check,
				   const struct neighbor_list *neighbors, const struct inet *host)
{
	const struct neighbor unknown = {.address = *host, .ifindex = check->link->index};

	if (probe_source(check, host) &&
	    !addr_list_find_next(&check->snapshot->addrs, host, 0, NULL))
		(void)neighbor_request_probe(&check->snapshot->netlink,
					     neighbor_list_find(neighbors, host) ?: &unknown);
}

static enum forwarding_result result_without_evidence(const struct forwarding_check *check,
						      struct neighbor_list *neighbors,
						      enum forwarding_result previous)
{
	struct witnesses witnesses = {.check = check};

	witnesses_collect(&witnesses, neighbors, previous == FORWARDING_SILENT);
	if (!witnesses.count && previous != FORWARDING_SILENT)
		return previous;
	if (previous == FORWARDING_UNKNOWN && !check->demands_answer) {
		/* This node answers for the virtual IP itself once it is promoted. */
		if (!inet_same_address(&witnesses.addresses[0], check->virtual_ip))
			hand_witness_to_kernel(check, neighbors, &witnesses.addresses[0]);
		return previous;
	}
	if (witnesses_probe(&witnesses))
		return previous;
	if (witnesses.answered.family) {
		hand_witness_to_kernel(check, neighbors, &witnesses.answered);
		return FORWARDING_ANSWERED;
	}
	if (previous != FORWARDING_SILENT)
		witnesses_share(&witnesses);
	return FORWARDING_SILENT;
}

static const char *result_file_path(const struct forwarding_check *check,
				    enum forwarding_result result, char path[RESULT_FILE_PATH_MAX])
{
	const char *suffix = result == FORWARDING_SILENT ? ".silent-" : ".answered-";

	(void)str_concat(path, RESULT_FILE_PATH_MAX,
			 (const char *const[]){check->call->record_path, suffix, check->link->name,
					       NULL});
	return path;
}

static enum forwarding_result load_result(const struct forwarding_check *check)
{
	char path[RESULT_FILE_PATH_MAX];

	if (!access(result_file_path(check, FORWARDING_ANSWERED, path), F_OK))
		return FORWARDING_ANSWERED;
	if (!access(result_file_path(check, FORWARDING_SILENT, path), F_OK))
		return FORWARDING_SILENT;
	return FORWARDING_UNKNOWN;
}

static void save_result(const struct forwarding_check *check, enum forwarding_result previous,
			enum forwarding_result result)
{
	char old_path[RESULT_FILE_PATH_MAX], path[RESULT_FILE_PATH_MAX];

	(void)result_file_path(check, result, path);
	if (previous != FORWARDING_UNKNOWN)
		(void)rename(result_file_path(check, previous, old_path), path);
	else if (!file_ensure_directory(call_run_directory()))
		(void)file_create_exclusive(path, "", 0);
}

bool forwarding_is_silent(const struct forwarding_check *check)
{
	const long long interval_ms = check_interval_ms(check->call);
	const enum forwarding_result previous = load_result(check);
	AUTO_NEIGHBOR_LIST struct neighbor_list neighbors = NEIGHBOR_LIST_INIT;
	enum forwarding_result result = previous;
	const struct neighbor *latest;

	if (!link_uses_arp_or_ndp(check->link) ||
	    (previous != FORWARDING_SILENT && !check->may_wait) ||
	    neighbor_list(&check->snapshot->netlink, check->link->index, NULL, &neighbors))
		return false;
	/* Resources on one interface share a probe, so the evidence may be half an interval older. */
	latest = most_recently_confirmed(check, &neighbors);
	if (latest && latest->confirmed_age_ms > interval_ms / 2)
		(void)neighbor_request_probe(&check->snapshot->netlink, latest);
	if (latest && latest->confirmed_age_ms <= interval_ms * 3 / 2 + MONITOR_DELAY_MS)
		result = FORWARDING_ANSWERED;
	else if (check->may_wait)
		result = result_without_evidence(check, &neighbors, previous);
	if (result != previous)
		save_result(check, previous, result);
	return result == FORWARDING_SILENT;
}
