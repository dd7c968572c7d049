// SPDX-License-Identifier: BSD-3-Clause
/* floatip: a cloud's floating address, moved to the active node through the provider's API. */

#include <errno.h>
#include <limits.h>
#include <linux/if_addr.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/line.h"
#include "base/num.h"
#include "cloud/address.h"
#include "cloud/cloud.h"
#include "cloud/metadata.h"
#include "cluster/node_attribute.h"
#include "floatip/api_check.h"
#include "floatip/config.h"
#include "floatip/health.h"
#include "net/addr.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/route.h"
#include "ocf/agent.h"
#include "ocf/call.h"
#include "ocf/exit.h"
#include "ocf/params.h"
#include "ocf/readiness.h"
#include "ocf/readiness_findings.h"
#include "ocf/role.h"

/*
 * Keys of the resource's run record. RECORD_KEY_IP_OWNER holds the owner that the API last reported and
 * the time of that response in seconds since boot: "ours 86400" or "other 86400". It is "asked
 * 86400" while an assignment is unconfirmed. RECORD_KEY_IP_ID holds the provider's ID of the address.
 *
 * RECORD_KEY_IN_METADATA is set once the metadata service has listed it, and RECORD_KEY_STARTED_AT holds
 * the time at which a private address was assigned.
 *
 * The address is appended to the keys, because stop handles the old and the new address after the
 * `ip` parameter has changed.
 */
#define RECORD_KEY_IP_OWNER "api"
#define RECORD_KEY_IP_ID "ip_id"
#define RECORD_KEY_IN_METADATA "listed"
#define RECORD_KEY_STARTED_AT "since"
#define RECORD_KEY_SIZE (INET_TEXT_MAX + 8)
#define DEADLINE_MARGIN_MS 250		  /* reserved for the work after the last API request */
#define FLOATIP_METADATA_TIMEOUT_MS 10000 /* how long errors of the metadata service are retried */
/*
 * Time limit of an API query that only confirms what the node already knows: that it never assigned the
 * address to itself, or that the address is still here.
 */
#define CONFIRM_OWNER_TIMEOUT_MS 8000

/* Limits of a check of API access on a node that does not serve. */
#define API_CHECK_TIMEOUT_MS 25000
#define API_CHECK_PROBE_TIMEOUT_MS 8000 /* a probe delays the whole cluster */
#define API_CHECK_ATTEMPTS_MAX 3
#define API_CHECK_FILE_EXTENSION "api-check"
#define PROBE_DEADLINE_MARGIN_MS 4000
/* Time for a resource that starts afterwards to add a private address to the host. */
#define HOST_ADDRESS_DELAY_S 10

/* State shared by the requests of one action. It borrows the configuration's strings. */
struct floatip_session {
	struct deadline deadline;
	char login_cache_path[PATH_MAX];
	char mac[LINK_ADDRESS_TEXT_MAX];
	struct cloud_config cloud_config;
	struct cloud cloud;
};

static void floatip_session_close(struct floatip_session *f)
{
	cloud_close(&f->cloud);
}

#define AUTO_FLOATIP_SESSION CLEANUP(floatip_session_close)

/* The address on a host interface, for providers that do not translate it (NAT). */

/* Opens `netlink` and looks up the interface. Without a configured one, link->index is 0. */
static int local_interface_get(const struct call *call, const struct floatip_config *config,
			       struct netlink *netlink, struct fault *fault, struct link *link)
{
	int r;

	*link = (struct link){.index = 0};
	if (!floatip_interface(config))
		return 0;
	r = netlink_open(netlink, NETLINK_ROUTE, &call->deadline, fault);
	return r ? r : link_by_name(netlink, floatip_interface(config), fault, link);
}

/* Adds the address, if an interface is configured. Returns 0, or -errno with the fault set. */
static int local_address_add(struct call *call, const struct floatip_config *config)
{
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	struct addr addr = ADDR_INIT;
	struct link link;
	int r = local_interface_get(call, config, &netlink, &call->fault, &link);

	if (r || !link.index)
		return r;
	addr.ifindex = link.index;
	addr.inet = config->ip;
	addr.inet.prefix = inet_address_bits(config->ip.family);
	addr.flags = config->ip.family == AF_INET6 ? IFA_F_NODAD : 0;
	if (config->iflabel && config->ip.family == AF_INET)
		(void)snprintf(addr.label, sizeof(addr.label), "%s:%s", floatip_interface(config),
			       config->iflabel);
	r = addr_add(&netlink, &addr, &call->fault);
	return r < 0 ? r : 0;
}

/* Checks that the interface exists and is up. Returns 0, or -errno with the fault set. */
static int local_interface_check_up(struct call *call, const struct floatip_config *config)
{
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	struct link link;
	int r = local_interface_get(call, config, &netlink, &call->fault, &link);

	if (r)
		fault_prepend(&call->fault, "interface: ");
	else if (link.index && !link_is_up(&link))
		r = fault_set(&call->fault, FAULT_GENERIC, -ENETDOWN,
			      "interface %s is down, so traffic for the address cannot arrive",
			      link.name);
	return r;
}

/* Returns the MAC address of the interface, or NULL if there is no interface or it has none. */
static const char *local_interface_mac(const struct call *call, const struct floatip_config *config,
				       char mac[LINK_ADDRESS_TEXT_MAX])
{
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	struct fault fault = FAULT_INIT;
	struct link link;

	if (local_interface_get(call, config, &netlink, &fault, &link) || !link.mac_length)
		return NULL;
	(void)link_mac_text(link.mac, link.mac_length, mac);
	return mac[strspn(mac, "0:")] ? mac : NULL;
}

static int local_address_remove(struct call *call, const struct floatip_config *config)
{
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	AUTO_ADDR_LIST struct addr_list list = ADDR_LIST_INIT;
	const struct addr *a = NULL;
	int r;

	if (!floatip_interface(config))
		return 0;
	r = netlink_open(&netlink, NETLINK_ROUTE, &call->deadline, &call->fault);
	if (!r)
		r = addr_list(&netlink, config->ip.family, &call->fault, &list);
	while (r >= 0 && (a = addr_list_find_next(&list, &config->ip, 0, a)))
		r = addr_delete(&netlink, a, &call->fault);
	return r < 0 ? r : 0;
}

/*
 * Sets *ret_present to whether the address is configured on this host. Without a configured interface
 * it is always true. Returns 0 or -errno.
 */
static int check_local_address(struct call *call, const struct floatip_config *config,
			       bool *ret_present)
{
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	AUTO_ADDR_LIST struct addr_list list = ADDR_LIST_INIT;
	int r;

	*ret_present = true;
	if (!floatip_interface(config))
		return 0;
	r = netlink_open(&netlink, NETLINK_ROUTE, &call->deadline, &call->fault);
	if (!r)
		r = addr_list(&netlink, config->ip.family, &call->fault, &list);
	if (!r)
		*ret_present = addr_list_find_next(&list, &config->ip, 0, NULL) != NULL;
	return r;
}

/* Returns false if the kernel has no local route for the address, and thus drops or forwards its packets. */
static bool host_accepts_address(const struct call *call, const struct inet *ip)
{
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	AUTO_ROUTE_LIST struct route_list routes = ROUTE_LIST_INIT;
	struct fault ignored = FAULT_INIT;

	if (netlink_open(&netlink, NETLINK_ROUTE, &call->deadline, &ignored) ||
	    route_list(&netlink, ip->family, RT_TABLE_LOCAL, &ignored, &routes))
		return true;
	for (const struct route *route = routes.items; route < routes.items + routes.count; route++)
		if (route->type == RTN_LOCAL && inet_in_net(ip, &route->to, route->to.prefix))
			return true;
	return false;
}

/* Names a file next to the run record. Returns false if that is not possible. */
static bool state_file_path(const struct call *call, const char *extension, char path[PATH_MAX])
{
	const char *dot = strrchr(call->record_path, '.');

	return dot && snprintf(path, PATH_MAX, "%.*s.%s", (int)(dot - call->record_path),
			       call->record_path, extension) < PATH_MAX;
}

/*
 * A marker file recording that a failed start did not move the address here, or that a release has
 * left the node without a route to the API.
 *
 * Pacemaker stops a resource after a failed start, and fences the node if that fails too. The cause
 * of the first failure, such as wrong credentials, usually also keeps stop from querying the API.
 * The marker lets stop succeed then. It is a separate file, containing the address, because a
 * refused start leaves no run record.
 */

static void unassigned_marker_create(const struct call *call, const struct floatip_config *config)
{
	char path[PATH_MAX], ip[INET_TEXT_MAX];

	(void)inet_text_no_prefix(&config->ip, ip);
	if (state_file_path(call, "unassigned", path))
		(void)file_replace(path, ip, strlen(ip));
}

static bool unassigned_marker_exists(const struct call *call, const struct floatip_config *config)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char path[PATH_MAX], ip[INET_TEXT_MAX];

	return state_file_path(call, "unassigned", path) &&
	       !file_read(path, INET_TEXT_MAX, &text) &&
	       !strcmp(text.data, inet_text_no_prefix(&config->ip, ip));
}

static void unassigned_marker_remove(const struct call *call, const struct floatip_config *config)
{
	char path[PATH_MAX];

	/*
	 * Keep a marker for another address. If there is no marker, still call file_remove(): a
	 * killed start may have left the marker's temporary file.
	 */
	if (state_file_path(call, "unassigned", path) &&
	    (access(path, F_OK) < 0 || unassigned_marker_exists(call, config)))
		file_remove(path);
}

static const char *per_ip_state_key(const struct floatip_config *config, const char *prefix,
				    char key[RECORD_KEY_SIZE])
{
	char ip[INET_TEXT_MAX];

	(void)snprintf(key, RECORD_KEY_SIZE, "%s.%s", prefix, inet_text_no_prefix(&config->ip, ip));
	return key;
}

static const char *per_ip_state_get(const struct call *call, const struct floatip_config *config,
				    const char *prefix)
{
	char key[RECORD_KEY_SIZE];

	return record_get(&call->run_record, per_ip_state_key(config, prefix, key));
}

/* This server's IDs do not change while the resource is started, so they are cached in the run record. */
static void floatip_load_server_ids(struct floatip_session *f, const struct call *call)
{
	struct cloud_config *c = &f->cloud_config;

	if (!record_get(&call->run_record, "server"))
		return;
	c->server_id = record_get(&call->run_record, "server");
	c->mac = record_get(&call->run_record, "mac");
	c->vpc_host_project = record_get(&call->run_record, "network_project");
	c->nic = record_get(&call->run_record, "nic");
	c->zone = record_get(&call->run_record, "zone");
	c->region = record_get(&call->run_record, "region");
	c->vpc_network = c->vpc_network ?: record_get(&call->run_record, "network");
	c->project = c->project ?: record_get(&call->run_record, "project");
}

static void floatip_save_server_ids(const struct floatip_session *f, struct call *call)
{
	const struct template_vars *v = &f->cloud.variables;
	const struct cloud_config *c = &f->cloud_config;

	if (*v->network_project && !c->vpc_host_project)
		call_store_in_record(call, "network_project", v->network_project);
	if (record_get(&call->run_record, "server") || !*v->server)
		return;
	call_store_in_record(call, "mac", c->mac && !strcmp(c->mac, v->mac) ? v->mac : NULL);
	call_store_in_record(call, "nic", *v->nic ? v->nic : NULL);
	call_store_in_record(call, "zone", *v->zone ? v->zone : NULL);
	call_store_in_record(call, "region", *v->region ? v->region : NULL);
	call_store_in_record(call, "network", *v->network ? v->network : NULL);
	call_store_in_record(call, "project", *v->project && !c->project ? v->project : NULL);
	call_store_in_record(call, "server", v->server);
}

static bool action_is_either(const struct call *call, const char *one, const char *other)
{
	return !strcmp(call->action, one) || !strcmp(call->action, other);
}

/*
 * Returns how long to retry the metadata service. A failed stop fences the node and a failed start
 * bans it, but a probe must not delay the cluster.
 */
static int floatip_metadata_timeout_ms(const struct call *call)
{
	if (action_is_either(call, "stop", "demote"))
		return METADATA_RETRY_UNTIL_DEADLINE_MS;
	return call->is_probe ? METADATA_RETRY_BRIEFLY_MS : FLOATIP_METADATA_TIMEOUT_MS;
}

/* A probe that ran out of time while it publishes its result would get a working address stopped. */
static struct deadline api_deadline(const struct call *call)
{
	const long long probe_margin_ms = MIN(call->timeout_ms / 4, PROBE_DEADLINE_MARGIN_MS);

	return deadline_minus_ms(&call->deadline,
				 MAX(DEADLINE_MARGIN_MS, call->is_probe ? probe_margin_ms : 0));
}

static int floatip_session_open(struct floatip_session *f, struct call *call,
				const struct floatip_config *config)
{
	int r;

	f->deadline = api_deadline(call);
	f->cloud_config = floatip_cloud_config(config);
	if (!config->cloud.nic && !record_get(&call->run_record, "server"))
		f->cloud_config.mac = local_interface_mac(call, config, f->mac);
	floatip_load_server_ids(f, call);
	/* A probe or validate-all of a stopped resource does not cache its login. */
	if ((record_get(&call->run_record, "role") || call->expects_stopped ||
	     !action_is_either(call, "monitor", "validate-all")) &&
	    state_file_path(call, "login", f->login_cache_path))
		f->cloud_config.login_cache_path = f->login_cache_path;
	r = cloud_open(&f->cloud, floatip_provider(config), &f->cloud_config, &f->deadline,
		       &call->fault);
	f->cloud.address_api = floatip_address_api(config);
	address_set_template_vars(&f->cloud, &config->ip);
	f->cloud.metadata_retry_limit_ms = floatip_metadata_timeout_ms(call);
	return r;
}

/* Determines this server's IDs, and the address's ID (cached in the run record). */
static int floatip_resolve_ids(struct floatip_session *f, struct call *call,
			       const struct floatip_config *config)
{
	char key[RECORD_KEY_SIZE];
	bool known;
	int r = metadata_identify_this_server(&f->cloud, &call->fault);

	if (!f->cloud_config.ip_id)
		f->cloud_config.ip_id = per_ip_state_get(call, config, RECORD_KEY_IP_ID);
	known = f->cloud_config.ip_id;
	if (!r)
		r = address_resolve_id(&f->cloud, &call->fault);
	/* If a probe created a run record, the resource would count as started. */
	if (!r && !known && *f->cloud.variables.ip_id &&
	    (!call->is_probe || record_get(&call->run_record, "role")))
		call_store_in_record(call, per_ip_state_key(config, RECORD_KEY_IP_ID, key),
				     f->cloud.variables.ip_id);
	if (!r && record_get(&call->run_record, "role"))
		floatip_save_server_ids(f, call);
	return r;
}

static void save_owner(struct call *call, const struct floatip_config *config, const char *owner)
{
	char text[64], key[RECORD_KEY_SIZE];

	if (strcmp(owner, "other") != 0 || !strcmp(call->action, "stop"))
		unassigned_marker_remove(call, config);
	(void)snprintf(text, sizeof(text), "%s %lld", owner, clock_sec(CLOCK_MONOTONIC));
	call_store_in_record(call, per_ip_state_key(config, RECORD_KEY_IP_OWNER, key), text);
}

static void floatip_load_owner(const struct call *call, const struct floatip_config *config,
			       struct health_observation *observed)
{
	const char *text = per_ip_state_get(call, config, RECORD_KEY_IP_OWNER);
	const char *space = text ? strchr(text, ' ') : NULL;
	const long long now = clock_sec(CLOCK_MONOTONIC);
	long long when;

	observed->api_response_age_ms = -1;
	if (!space || num_parse(space + 1, 0, now, &when))
		return;
	observed->assigned_or_requested = strncmp(text, "other ", 6) != 0;
	if (strncmp(text, "asked ", 6))
		observed->api_response_age_ms = (now - when) * 1000;
}

/*
 * An address that was deleted from the account has no owner, so stop and demote succeed. After a failed
 * stop Pacemaker would fence the node.
 */
static bool clear_deleted_address_error(struct call *call, int result)
{
	if (result != -EADDRNOTAVAIL || !action_is_either(call, "stop", "demote"))
		return false;
	log_line(&call->log, LOG_WARNING, "nothing to release: %s", call->fault.reason);
	call->fault = FAULT_INIT;
	return true;
}

/*
 * Returns true if this node is certain that it has not assigned the address to itself since the
 * address was last seen elsewhere.
 */
static bool known_not_assigned_here(const struct call *call, const struct floatip_config *config)
{
	const char *last = per_ip_state_get(call, config, RECORD_KEY_IP_OWNER);

	if (unassigned_marker_exists(call, config))
		return true;
	if (last)
		return !strncmp(last, "other ", 6);
	return call->config_at_start &&
	       config != call->config_at_start; /* the instance was started with another address */
}

/*
 * Returns whether the "unassigned" marker may stand in for the API outside stop and demote: in
 * the rollback of a start or promote, and in a monitor of the stopped resource.
 */
static bool can_trust_unassigned_marker(const struct call *call,
					const struct floatip_config *config)
{
	return (action_is_either(call, "start", "promote") ||
		(!strcmp(call->action, "monitor") && !record_get(&call->run_record, "role"))) &&
	       unassigned_marker_exists(call, config);
}

#define FLOATIP_NOT_ASSIGNED_HERE 1

/*
 * Reads the owner of the address from the API. `open_result` is the result of floatip_session_open(). Returns 0
 * or -errno.
 *
 * A failed stop or demote gets the node fenced. For these actions it therefore returns
 * FLOATIP_NOT_ASSIGNED_HERE instead of an error if the address cannot be on this server: the account has no
 * such address, this node has not moved it here, or no start can have succeeded with these
 * parameters. The same applies if can_trust_unassigned_marker().
 */
static int floatip_query_owner(struct floatip_session *f, struct call *call,
			       const struct floatip_config *config, int open_result,
			       bool expect_ours, enum address_owner *ret_owner)
{
	const bool stopping = action_is_either(call, "stop", "demote");
	const bool stopped = can_trust_unassigned_marker(call, config);
	const struct metadata_query *query = &f->cloud.address_api->ip_metadata_query;
	const struct deadline outer = f->deadline;
	bool unassigned = stopped || (stopping && known_not_assigned_here(call, config));
	int r = open_result;

	if (unassigned && address_find_in_metadata_once(&f->cloud, query) != METADATA_LISTS_IP)
		f->deadline =
			deadline_in(MIN(deadline_left_ms(&outer) / 3, CONFIRM_OWNER_TIMEOUT_MS));
	if (!r)
		r = floatip_resolve_ids(f, call, config);
	if (!r)
		r = expect_ours ?
			    address_confirm_owner(&f->cloud, stopping, &call->fault, ret_owner) :
			    address_query_owner(&f->cloud, &call->fault, ret_owner);
	f->deadline = outer;
	if (!r || !(stopping || stopped))
		return r;
	if (r == -EADDRNOTAVAIL &&
	    address_find_in_metadata_once(&f->cloud, query) == METADATA_LISTS_IP)
		return r; /* the credentials may belong to another account */
	if (clear_deleted_address_error(call, r)) {
		unassigned_marker_remove(call, config);
		return FLOATIP_NOT_ASSIGNED_HERE;
	}
	if (!per_ip_state_get(call, config, RECORD_KEY_IP_OWNER))
		unassigned = unassigned || open_result || call->fault.kind == FAULT_ARGS ||
			     call->fault.kind == FAULT_CONFIGURED;
	if (!unassigned || address_find_in_metadata_once(&f->cloud, query) == METADATA_LISTS_IP)
		return r;
	log_line(
		&call->log, LOG_WARNING,
		"the address was released, or was not moved here; cannot confirm that with the provider's API: %s",
		call->fault.reason);
	call->fault = FAULT_INIT;
	return FLOATIP_NOT_ASSIGNED_HERE;
}

static void floatip_query_api(struct floatip_session *f, struct call *call,
			      const struct floatip_config *config, int open_result,
			      struct health_observation *observed)
{
	enum address_owner owner = ADDRESS_ELSEWHERE;
	const int r = floatip_query_owner(f, call, config, open_result,
					  health_expects_assigned_here(observed), &owner);

	observed->api_result = r < 0			   ? HEALTH_API_FAILED :
			       !r && owner == ADDRESS_OURS ? HEALTH_API_ASSIGNED_HERE :
							     HEALTH_API_NOT_ASSIGNED_HERE;
	if (r)
		return;
	/*
	 * Do not update the time of the last API response, so that each monitor queries the API
	 * until traffic arrives again.
	 */
	if (owner == ADDRESS_OURS && f->cloud.ip_delivery_state >= IP_DELIVERY_NEEDS_REASSIGN &&
	    observed->assigned_or_requested)
		return;
	if (owner == ADDRESS_OURS) /* api_grace needs a run record */
		role_adopt_if_probed(call);
	save_owner(call, config, owner == ADDRESS_OURS ? "ours" : "other");
}

static enum role_state role_state_of_assigned_ip(const struct cloud *cloud, struct call *call)
{
	const struct cloud_address_api *api = cloud->address_api;

	/*
	 * For start and promote, ROLE_FAILED makes floatip_ensure_active() run, which waits for the
	 * assignment, repairs it or fails.
	 */
	if (action_is_either(call, "start", "promote"))
		return cloud->ip_delivery_state == IP_DELIVERY_OK && !api->verify_assignment ?
			       ROLE_ACTIVE :
			       ROLE_FAILED;
	if (cloud->ip_delivery_state < IP_DELIVERY_NEEDS_REASSIGN)
		return ROLE_ACTIVE;
	call->fault = cloud->ip_delivery_problem;
	/*
	 * Report "degraded" where a restart would not help: it does not lift a provider's block,
	 * and a failed update at Azure leaves the previous configuration in effect.
	 */
	if (cloud->ip_delivery_state == IP_DELIVERY_BLOCKED || api->shows_change_before_applied)
		return ROLE_ACTIVE_DEGRADED;
	return ROLE_FAILED;
}

static int owner_unknown_error(struct call *call)
{
	fault_prepend(&call->fault, "the owner of the address is unknown: ");
	/*
	 * In a probe, report an unusable API as a missing prerequisite ("not installed"; see
	 * ocf/exit.h). A probe that reported "active and failed" would cause a stop on each node,
	 * which fails for the same reason, and Pacemaker would fence them all.
	 */
	if (call->is_probe && !record_get(&call->run_record, "role"))
		call->fault.kind = FAULT_INSTALLED;
	return -EIO;
}

static void floatip_query_metadata(struct floatip_session *f, struct call *call,
				   const struct floatip_config *config,
				   struct health_observation *observed)
{
	char key[RECORD_KEY_SIZE];

	observed->metadata_result =
		address_find_in_metadata_once(&f->cloud, &f->cloud.address_api->ip_metadata_query);
	observed->was_in_metadata = per_ip_state_get(call, config, RECORD_KEY_IN_METADATA);
	if (observed->metadata_result == METADATA_LISTS_IP && !observed->was_in_metadata)
		call_store_in_record(call, per_ip_state_key(config, RECORD_KEY_IN_METADATA, key),
				     "yes");
}

/* Sets *ret_blocked if the provider reports that traffic for the address does not arrive. */
static int floatip_observe_cloud(struct call *call, const struct floatip_config *config,
				 enum role_state *ret_state, bool *ret_blocked)
{
	AUTO_FLOATIP_SESSION struct floatip_session f = {.cloud = {.provider = NULL}};
	struct health_observation observed = {.metadata_result = METADATA_INCONCLUSIVE};
	const bool recurring = !strcmp(call->action, "monitor") && !call->is_probe;
	int r = floatip_session_open(&f, call, config);

	observed.keeps_last_result = action_is_either(call, "monitor", "reload-agent");
	floatip_load_owner(call, config, &observed);
	if (config->api_grace_ms)
		observed.api_grace_ms = config->api_interval_ms + config->api_grace_ms;
	if (recurring)
		floatip_query_metadata(&f, call, config, &observed);
	if (r || !recurring || health_needs_api_query(&observed, config->api_interval_ms))
		floatip_query_api(&f, call, config, r, &observed);
	if (r && observed.api_result == HEALTH_API_FAILED && !observed.keeps_last_result)
		return owner_unknown_error(call);
	r = floatip_decide_role_state(&observed, ret_state);
	*ret_blocked = f.cloud.ip_delivery_state >= IP_DELIVERY_NEEDS_REASSIGN;
	if (observed.api_result == HEALTH_API_ASSIGNED_HERE)
		*ret_state = role_state_of_assigned_ip(&f.cloud, call);
	else if (!r && *ret_state == ROLE_ACTIVE_DEGRADED)
		fault_prepend(&call->fault, "cannot verify the assignment: ");
	return r == HEALTH_IP_OWNER_UNKNOWN ? owner_unknown_error(call) : 0;
}

static bool stop_leaves_ip_assigned(const struct floatip_config *config)
{
	return config->stop_mode == FLOATIP_STOP_LEAVE_ASSIGNED ||
	       !address_api_can_unassign(floatip_address_api(config));
}

/*
 * Returns whether the resource counts as stopped or demoted without an API query. With stop=leave
 * the address stays assigned, so the role in the run record decides. Without a run record the
 * resource counts as stopped, unless the address is on the host's interface (`present`).
 */
static bool floatip_counts_as_stopped(const struct call *call, const struct floatip_config *config,
				      bool present)
{
	const char *role = record_get(&call->run_record, "role");

	return stop_leaves_ip_assigned(config) &&
	       (action_is_either(call, "stop", "demote") ||
		(role ? !strcmp(role, "standby") : !(floatip_interface(config) && present)));
}

/*
 * Returns whether the state needs no API query, because another step of this action makes one. A slow
 * API leaves no time to read the owner twice.
 */
static bool floatip_can_skip_api_query(const struct call *call, const struct floatip_config *config)
{
	struct health_observation observed = {.assigned_or_requested = false};

	if (call->agent_cache == config) /* floatip_unassign() has succeeded */
		return true;
	floatip_load_owner(call, config, &observed);
	if (!strcmp(call->action, "demote")) /* floatip_stop_resource() has just run */
		return observed.assigned_or_requested && record_get(&call->run_record, "role");
	/* floatip_ensure_active() follows, or floatip_stop_resource() has just rolled it back */
	return action_is_either(call, "start", "promote") && !observed.assigned_or_requested;
}

static int floatip_get_state(struct call *call, const struct floatip_config *c,
			     enum role_state *ret_state)
{
	const char *interface = floatip_interface(c);
	char ip[INET_TEXT_MAX], login[PATH_MAX];
	bool present, stopped, serving, blocked = false;
	int r = check_local_address(call, c, &present);

	if (r)
		return r;
	stopped = floatip_counts_as_stopped(call, c, present);
	if (stopped)
		*ret_state = interface && present ? ROLE_FAILED : ROLE_ABSENT;
	else if (floatip_can_skip_api_query(call, c))
		*ret_state = ROLE_ABSENT;
	else
		r = floatip_observe_cloud(call, c, ret_state, &blocked);
	if (!r && *ret_state == ROLE_ABSENT && !strcmp(call->action, "stop") &&
	    state_file_path(call, "login", login))
		file_remove(login);
	if (r || stopped)
		return r;
	(void)inet_text_no_prefix(&c->ip, ip);
	serving = *ret_state == ROLE_ACTIVE || (*ret_state == ROLE_ACTIVE_DEGRADED && !blocked);
	if (*ret_state == ROLE_ABSENT && interface && present) {
		*ret_state = ROLE_FAILED;
		(void)fault_set(&call->fault, FAULT_GENERIC, 0,
				"%s is on %s, but the cloud has assigned it elsewhere", ip,
				interface);
	} else if (*ret_state == ROLE_ABSENT) {
		(void)fault_set(&call->fault, FAULT_GENERIC, 0, "%s is not assigned to this server",
				ip);
	} else if (serving && !present) {
		*ret_state = ROLE_FAILED;
		(void)fault_set(&call->fault, FAULT_GENERIC, 0,
				"%s is assigned to this server, but not on interface %s", ip,
				interface);
	} else if (serving && local_interface_check_up(call, c)) {
		*ret_state = ROLE_FAILED;
	}
	return 0;
}

/* Returns whether packets for an address that the agent does not add to the host have no receiver. */
static bool address_reaches_no_interface(const struct call *call,
					 const struct floatip_config *config)
{
	const char *started = per_ip_state_get(call, config, RECORD_KEY_STARTED_AT);
	const long long now = clock_sec(CLOCK_MONOTONIC);
	long long when;

	if (floatip_interface(config) || !floatip_address_api(config)->is_untranslated)
		return false;
	if (started && !num_parse(started, now - HOST_ADDRESS_DELAY_S, now, &when))
		return false;
	return !host_accepts_address(call, &config->ip);
}

static int floatip_observe(struct call *call, const void *config, void *observation)
{
	struct role_state_verdict *verdict = observation;
	const struct floatip_config *c = config;
	char ip[INET_TEXT_MAX];
	int r;

	*verdict = (struct role_state_verdict){.state = ROLE_ABSENT};
	/*
	 * The cloud may still, or again, assign the address here. Reporting that would make Pacemaker
	 * stop the resource on the node that serves, too.
	 */
	if (call->expects_stopped && !record_get(&call->run_record, "role"))
		return 0;
	r = floatip_get_state(call, c, &verdict->state);
	if (r || verdict->state != ROLE_ACTIVE || strcmp(call->action, "monitor") != 0 ||
	    !address_reaches_no_interface(call, c))
		return r;
	(void)fault_set(
		&call->fault, FAULT_GENERIC, 0,
		"%s is on no interface of this host, and %s does not translate it; set the parameter interface",
		inet_text_no_prefix(&c->ip, ip), floatip_provider(c)->display_name);
	/* Only a warning: no other node would do better, and the host may translate the address itself. */
	if (call_local_node_name())
		*verdict = (struct role_state_verdict){ROLE_ACTIVE_DEGRADED, .warning_only = true};
	else /* outside a cluster there is no attribute for it */
		log_line(&call->log, LOG_WARNING, "%s", call->fault.reason);
	return 0;
}

static struct role_state_verdict floatip_decide_state(const void *config, const void *observation,
						      struct fault *fault)
{
	return *(const struct role_state_verdict *)observation;
}

/* Returns whether the metadata service shows that an earlier stop has left the address assigned here. */
static bool address_was_left_here(struct floatip_session *f, const struct floatip_config *config)
{
	return stop_leaves_ip_assigned(config) &&
	       address_find_in_metadata_once(&f->cloud, &f->cloud.address_api->ip_metadata_query) ==
		       METADATA_LISTS_IP;
}

/* Returns whether the API fails while the address is here anyway, so that a start needs no request. */
static bool can_start_without_api(struct floatip_session *f, struct call *call,
				  const struct floatip_config *config)
{
	const struct deadline outer = f->deadline;
	enum address_owner owner;
	bool possible;
	int r;

	if (!address_was_left_here(f, config))
		return false;
	f->deadline = deadline_in(MIN(deadline_left_ms(&outer) / 3, CONFIRM_OWNER_TIMEOUT_MS));
	r = floatip_resolve_ids(f, call, config);
	if (!r)
		r = address_query_owner(&f->cloud, &call->fault, &owner);
	f->deadline = outer;
	possible = r && address_was_left_here(f, config);
	if (possible)
		log_line(
			&call->log, LOG_WARNING,
			"the metadata service shows the address on this server; cannot confirm that with the provider's API: %s",
			call->fault.reason);
	call->fault = FAULT_INIT;
	return possible;
}

static int floatip_assign(struct floatip_session *f, struct call *call,
			  const struct floatip_config *c)
{
	const bool unassigned = !stop_leaves_ip_assigned(c) && known_not_assigned_here(call, c);
	const char *known = per_ip_state_get(call, c, RECORD_KEY_IP_OWNER);
	AUTO_FREE char *before = known ? strdup(known) : NULL;
	char key[RECORD_KEY_SIZE];
	int r = floatip_resolve_ids(f, call, c);

	if (r)
		return r;
	save_owner(call, c, "asked");
	r = address_acquire(&f->cloud, &call->fault);
	if (!r) {
		save_owner(call, c, "ours");
	} else if (unassigned && !f->cloud.assign_maybe_accepted) {
		call_store_in_record(call, per_ip_state_key(c, RECORD_KEY_IP_OWNER, key), before);
		unassigned_marker_create(call, c);
	}
	return r;
}

static int floatip_ensure_active(struct call *call, const void *config)
{
	AUTO_FLOATIP_SESSION struct floatip_session f = {.cloud = {.provider = NULL}};
	const struct floatip_config *c = config;
	char ip[INET_TEXT_MAX], key[RECORD_KEY_SIZE], now[24], path[PATH_MAX];
	int r = local_interface_check_up(call, c);

	/* If this start fails, the recovery must not rely on an earlier check. */
	if (state_file_path(call, API_CHECK_FILE_EXTENSION, path))
		file_remove(path);
	if (!r)
		r = floatip_session_open(&f, call, c);
	if (!r && can_start_without_api(&f, call, c))
		save_owner(call, c, "asked");
	else if (!r)
		r = floatip_assign(&f, call, c);
	if (!r)
		r = local_address_add(call, c);
	if (r)
		return r;
	if (floatip_mode(c) == ADDRESS_MODE_PRIVATE) {
		(void)num_format((unsigned long long)clock_sec(CLOCK_MONOTONIC), now);
		call_store_in_record(call, per_ip_state_key(c, RECORD_KEY_STARTED_AT, key), now);
	}
	log_line(&call->log, LOG_INFO, "%s is assigned to this server (%s) now",
		 inet_text_no_prefix(&c->ip, ip), f.cloud.variables.server);
	return 0;
}

/* Releases the address and records that. `ours` is set if the last read has shown it here. */
static int floatip_unassign(struct floatip_session *f, struct call *call,
			    const struct floatip_config *config, bool ours)
{
	const int r = unassign_with_metadata_fallback(&f->cloud, ours, &call->fault);

	if (r < 0)
		return r;
	save_owner(call, config, "other");
	if (r == ADDRESS_RELEASE_UNCONFIRMED) {
		log_line(
			&call->log, LOG_WARNING,
			"released %s, which may have been this node's route to the provider's API; cannot confirm that with the API: %s",
			f->cloud.variables.ip, call->fault.reason);
		unassigned_marker_create(call, config);
	}
	call->fault = FAULT_INIT;
	call->agent_cache = (void *)config; /* borrowed */
	return 0;
}

static int floatip_stop_resource(struct call *call, const void *config)
{
	AUTO_FLOATIP_SESSION struct floatip_session f = {.cloud = {.provider = NULL}};
	const struct floatip_config *c = config;
	struct health_observation observed = {.metadata_result = METADATA_INCONCLUSIVE};
	enum address_owner owner = ADDRESS_OURS;
	int r = local_address_remove(call, c);

	if (r || stop_leaves_ip_assigned(c))
		return r;
	floatip_load_owner(call, c, &observed);
	r = floatip_query_owner(&f, call, c, floatip_session_open(&f, call, c),
				health_expects_assigned_here(&observed), &owner);
	if (r)
		return r < 0 ? r : 0;
	if (owner == ADDRESS_OURS || !known_not_assigned_here(call, c)) {
		if (known_not_assigned_here(call, c))
			save_owner(call, c, "ours");
		r = floatip_unassign(&f, call, c, owner == ADDRESS_OURS);
	} else {
		save_owner(call, c, "other");
	}
	/* The rollback of a failed start deletes the run record, so leave a marker for stop. */
	if (!r && !strcmp(call->action, "start"))
		unassigned_marker_create(call, c);
	return clear_deleted_address_error(call, r) ? 0 : r;
}

/*
 * Starting as a standby verifies the credentials and this server's IDs, so that errors appear before a
 * promotion.
 */
static int floatip_ensure_standby(struct call *call, const void *config)
{
	AUTO_FLOATIP_SESSION struct floatip_session f = {.cloud = {.provider = NULL}};
	const struct floatip_config *c = config;
	enum address_owner owner;
	int r;

	if (action_is_either(call, "demote", "promote"))
		return floatip_stop_resource(call, config);
	r = floatip_session_open(&f, call, c);
	if (!r)
		r = floatip_resolve_ids(&f, call, c);
	if (!r)
		r = address_query_owner(&f.cloud, &call->fault, &owner);
	if (r)
		return r;
	save_owner(call, c, owner == ADDRESS_OURS ? "ours" : "other");
	return owner == ADDRESS_OURS && !stop_leaves_ip_assigned(c) ?
		       floatip_unassign(&f, call, c, true) :
		       0;
}

static int floatip_warn_about_params(struct call *call, const void *config)
{
	params_warn_about_empty_url(call->agent, params_getenv, NULL, &call->log);
	return 0;
}

static int floatip_check_host(struct call *call, const void *config)
{
	AUTO_FLOATIP_SESSION struct floatip_session f = {.cloud = {.provider = NULL}};
	int r = local_interface_check_up(call, config);

	(void)floatip_warn_about_params(call, config);
	if (!strcmp(call->action, "start") && !stop_leaves_ip_assigned(config) &&
	    !per_ip_state_get(call, config, RECORD_KEY_IP_OWNER))
		unassigned_marker_create(call, config);
	if (!r)
		r = floatip_session_open(&f, call, config);
	return r ? r : metadata_identify_this_server(&f.cloud, &call->fault);
}

static bool api_check_has_failed_often(struct cloud *cloud)
{
	return cloud->failed_attempts >= API_CHECK_ATTEMPTS_MAX;
}

/* Sends the requests that precede a start's first change. Returns like address_check_can_acquire(). */
static int check_api_access(struct call *call, const struct floatip_config *config)
{
	AUTO_FLOATIP_SESSION struct floatip_session f = {.cloud = {.provider = NULL}};
	const int limit_ms = call->is_probe ? API_CHECK_PROBE_TIMEOUT_MS : API_CHECK_TIMEOUT_MS;
	int r = floatip_session_open(&f, call, config);

	if (r)
		return r;
	f.deadline = deadline_in(MIN(deadline_left_ms(&f.deadline) * 3LL / 4, limit_ms));
	f.cloud.should_give_up = api_check_has_failed_often;
	r = floatip_resolve_ids(&f, call, config);
	if (!r)
		r = address_check_can_acquire(&f.cloud, &call->fault);
	f.deadline = api_deadline(call);
	return r && address_was_left_here(&f, config) ? 0 : r;
}

static bool needs_api_check(const struct call *call, const struct floatip_config *config,
			    enum readiness_occasion occasion, const struct api_check *last)
{
	/* A start is its own check, unless it is likely to fail. */
	if (occasion == READINESS_BEFORE_START)
		return *last->error != '\0';
	/* A probe uses no earlier action's result: see floatip_monitor(). */
	if (occasion == READINESS_IN_PROBE)
		return last->age_ms < 0 ||
		       last->age_ms > clock_ms(CLOCK_MONOTONIC) - call->started_at_ns / NS_PER_MS;
	return api_check_is_due(last, config->api_interval_ms);
}

static int floatip_check_readiness(struct call *call, const void *config,
				   enum readiness_occasion occasion,
				   struct readiness_findings *findings)
{
	struct api_check last;
	char path[PATH_MAX];
	int r;

	/* A serving node needs no API, and its monitor fails if the interface is down. */
	if (occasion == READINESS_WHILE_SERVING)
		return 0;
	r = local_interface_check_up(call, config);
	if (r || !state_file_path(call, API_CHECK_FILE_EXTENSION, path))
		return r;
	last = api_check_load(path);
	if (needs_api_check(call, config, occasion, &last)) {
		call->fault = FAULT_INIT;
		*last.error = '\0';
		r = check_api_access(call, config);
		if (r)
			(void)STR_CONCAT(last.error, r == -EADDRINUSE ? "" : "cannot use the API: ",
					 call->fault.reason);
		(void)file_ensure_directory(call_run_directory());
		api_check_save(path, last.error);
	}
	if (*last.error)
		readiness_add_problem(&findings->readiness, READINESS_UNABLE, "%s", last.error);
	findings->interval_ms = *last.error ? READINESS_RECHECK_INTERVAL_MS :
					      READINESS_IDLE_INTERVAL_MS;
	return 0;
}

static void publish_probe_report(const struct call *call, const struct readiness *readiness)
{
	AUTO_BUF struct buf name = BUF_INIT, value = BUF_INIT;
	char text[READINESS_TEXT_MAX];

	buf_addf(&name, "%s" PROBE_REPORT_ATTRIBUTE_SUFFIX, call->instance);
	buf_addf(&value, "%lld %s", call->started_at_ns, readiness_format(readiness, text));
	call_unsetenv_secrets(call);
	if (!buf_error(&name) && !buf_error(&value))
		(void)node_attribute_set_private(name.data, value.data, &call->deadline);
}

/*
 * `quorate switchover` has Pacemaker probe the nodes of a move, to learn whether they can use the API now. The report
 * identifies its probe, which RESOURCE-unready does not.
 */
static int floatip_monitor(struct call *call)
{
	const int r = role_monitor(call);
	const bool is_idle = r == OCF_NOT_RUNNING || (r == OCF_SUCCESS && call->promotable);
	const bool is_degraded = r == OCF_DEGRADED || r == OCF_DEGRADED_PROMOTED;
	const bool has_failed = r == OCF_ERR_GENERIC || r == OCF_FAILED_PROMOTED;
	struct readiness readiness = {.level = READINESS_READY};

	if (!call->is_probe || !call_local_node_name() || has_failed)
		return r;
	if (r < 0 || !call->config)
		readiness_add_problem(&readiness, READINESS_UNABLE, "%s",
				      r < 0 ? call->fault.reason : "its parameters are invalid");
	else if (is_idle || is_degraded) /* otherwise the API has just confirmed the address */
		readiness = readiness_check(call, call->config, READINESS_IN_PROBE);
	publish_probe_report(call, &readiness);
	return r;
}

static const struct role_ops floatip_role_ops = {
	.observation_size = sizeof(struct role_state_verdict),
	.observe = floatip_observe,
	.decide_state = floatip_decide_state,
	.ensure_active = floatip_ensure_active,
	.ensure_standby = floatip_ensure_standby,
	.stop_instance = floatip_stop_resource,
	.obeys_start_gates = true,
};

/* Azure may take minutes to update each of the two interfaces of a move. */
static const struct action floatip_actions[] = {
	{"start", role_start, .timeout = "300s"},
	{"stop", role_stop, .timeout = "300s"},
	{"monitor", floatip_monitor, .timeout = "30s", .interval = "20s", .depth = "0"},
	{"monitor", floatip_monitor, .timeout = "30s", .interval = "21s", .role = "Promoted",
	 .depth = "0"},
	{"promote", role_promote, .timeout = "300s"},
	{"demote", role_demote, .timeout = "300s"},
	{"reload-agent", role_reload, .timeout = "30s"},
	{"validate-all", .timeout = "20s"},
	{"meta-data", .timeout = "5s"},
	{.name = NULL},
};

const struct agent agent = {
	.name = "floatip",
	.brief = "a cloud's floating IP address",
	.help = "Moves a cloud's floating IP address (reserved IP, elastic IP, flexible IP), private address "
		"or route to the node where the resource is active, through the provider's API.\n\n"
		"start succeeds only after the API shows the address on this server. An API failure is "
		"reported as degraded. With stop=release, it fails a stop if the address may still be here. "
		"monitor queries the instance's metadata service if that lists the address, and the API "
		"once per api_interval.",
	.example_params = "provider=digitalocean ip=203.0.113.7 token_file=/etc/quorate/do.token",
	.params = floatip_params,
	.actions = floatip_actions,
	.config_size = sizeof(struct floatip_config),
	.role_ops = &floatip_role_ops,
	.check_readiness = floatip_check_readiness,
	.check_config = floatip_check_config,
	.check_config_files = floatip_warn_about_params,
	.check_host = floatip_check_host,
};
