// SPDX-License-Identifier: BSD-3-Clause

#include "lvs/ipvs_kernel.h"

#include <errno.h>
#include <linux/genetlink.h>
#include <linux/ip_vs.h>
#include <linux/netlink.h>
#include <string.h>
#include <sys/param.h>

#include "base/fault.h"
#include "lvs/ipvs_message.h"
#include "net/netlink_batch.h"

#define IPVS_SYNC_DEFAULT_PORT 8848
#define IPVS_SYNC_DEFAULT_GROUP "224.0.0.81"

static struct nlmsghdr *ipvs_begin_request(struct ipvs_socket *ipvs, uint8_t command)
{
	struct genlmsghdr *header =
		netlink_begin(&ipvs->netlink, (unsigned int)ipvs->genl_family, 0, sizeof(*header));

	header->cmd = command;
	header->version = IPVS_GENL_VERSION;
	return netlink_current_request(&ipvs->netlink);
}

int ipvs_open(struct ipvs_socket *ipvs, const struct deadline *deadline, struct fault *fault)
{
	const struct netlink_reply_handler sink = {.on_message = ipvs_parse_genl_family,
						   .data = &ipvs->genl_family};
	int r;

	*ipvs = IPVS_SOCKET_INIT;
	r = netlink_open(&ipvs->netlink, NETLINK_GENERIC, deadline, fault);
	if (r)
		return r;
	ipvs->genl_family = GENL_ID_CTRL; /* until the reply; both families have version 1 */
	netlink_put_string(ipvs_begin_request(ipvs, CTRL_CMD_GETFAMILY), CTRL_ATTR_FAMILY_NAME,
			   IPVS_GENL_NAME);
	r = netlink_query(&ipvs->netlink, &sink, fault);
	if (r == -ENOENT)
		r = fault_set(fault, FAULT_INSTALLED, r,
			      "this kernel has no IPVS: cannot load the ip_vs module");
	else if (r)
		fault_prepend(fault, "cannot connect to IPVS: ");
	if (r)
		ipvs_close(ipvs);
	return r;
}

void ipvs_close(struct ipvs_socket *ipvs)
{
	netlink_close(&ipvs->netlink);
}

static int on_dumped_service(const struct nlmsghdr *message, void *data)
{
	struct ipvs_service service;
	int r = ipvs_parse_service(message, &service);

	if (!r && !ipvs_table_add(data, &service))
		r = -ENOMEM;
	return r;
}

static void on_table_dump_restart(void *data)
{
	ipvs_table_release(data);
}

static int on_dumped_server(const struct nlmsghdr *message, void *data)
{
	struct ipvs_service *service = data;
	struct ipvs_server server;
	int r = ipvs_parse_server(message, service->key.family, &server);

	if (!r && !ipvs_service_add_server(service, &server))
		r = -ENOMEM;
	return r;
}

static void on_server_dump_restart(void *data)
{
	ipvs_service_clear_servers(data);
}

static int dump_servers(struct ipvs_socket *ipvs, struct ipvs_service *service, struct fault *fault)
{
	const struct netlink_reply_handler sink = {.on_message = on_dumped_server,
						   .on_dump_restart = on_server_dump_restart,
						   .data = service};
	char text[IPVS_KEY_TEXT_MAX];
	int r;

	ipvs_put_service_key(ipvs_begin_request(ipvs, IPVS_CMD_GET_DEST), &service->key);
	r = netlink_dump(&ipvs->netlink, &sink, fault);
	if (r)
		fault_prepend(fault, "cannot list the real servers of %s: ",
			      ipvs_key_text(&service->key, text));
	return r;
}

int ipvs_dump(struct ipvs_socket *ipvs, struct fault *fault, struct ipvs_table *ret_table)
{
	const struct netlink_reply_handler sink = {.on_message = on_dumped_service,
						   .on_dump_restart = on_table_dump_restart,
						   .data = ret_table};
	int r;

	*ret_table = IPVS_TABLE_INIT;
	ipvs_begin_request(ipvs, IPVS_CMD_GET_SERVICE);
	r = netlink_dump(&ipvs->netlink, &sink, fault);
	if (r)
		fault_prepend(fault, "cannot list the IPVS services: ");
	/* The reply is empty for a service that has been removed in the meantime. */
	for (size_t i = 0; !r && i < ret_table->service_count; i++)
		r = dump_servers(ipvs, &ret_table->services[i], fault);
	return r;
}

/* Changing the table --------------------------------------------------------------------------- */

static int batch_add_change(struct netlink_batch *batch, int family,
			    const struct ipvs_change *change)
{
	struct genlmsghdr *header;
	struct nlmsghdr *message = netlink_batch_add_request(
		batch, (unsigned int)family, sizeof(*header), IPVS_ATTRIBUTES_SIZE_MAX);

	if (!message)
		return -ENOMEM;
	header = NLMSG_DATA(message);
	header->cmd = (uint8_t)change->command;
	header->version = IPVS_GENL_VERSION;
	if (change->server || change->command == IPVS_CMD_DEL_SERVICE)
		ipvs_put_service_key(message, &change->service->key);
	else
		ipvs_put_service(message, change->service);
	if (change->server)
		ipvs_put_server(message, change->server, change->command != IPVS_CMD_DEL_DEST);
	return 0;
}

static int send_change_batch(struct ipvs_socket *ipvs, struct ipvs_change *changes, size_t count,
			     struct fault *fault)
{
	AUTO_NETLINK_BATCH struct netlink_batch batch = NETLINK_BATCH_INIT(&ipvs->netlink);
	int errors[NETLINK_BATCH_MAX];
	int r = 0;

	for (size_t i = 0; !r && i < count; i++)
		r = batch_add_change(&batch, ipvs->genl_family, &changes[i]);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "%s", strerror(-r));
	r = netlink_batch_send(&batch, fault, errors);
	for (size_t i = 0; !r && i < count; i++)
		changes[i].error = errors[i];
	return r;
}

static int explain_change_error(const struct ipvs_change *change, struct fault *fault)
{
	const struct ipvs_service *service = change->service;
	const char *engine = service->persistence_engine;
	bool with_settings = !change->server && change->command != IPVS_CMD_DEL_SERVICE;
	char text[IPVS_KEY_TEXT_MAX], server[IPVS_KEY_TEXT_MAX];

	(void)ipvs_key_text(&service->key, text);
	if (with_settings && change->error == -ENOENT)
		return fault_set(fault, FAULT_INSTALLED, change->error,
				 "%s: the kernel lacks the IPVS scheduler '%s'%s%s", text,
				 service->scheduler, engine[0] ? " or the persistence engine " : "",
				 engine);
	(void)netlink_set_fault(fault, change->error);
	if (change->error == -EINVAL && change->server &&
	    change->server->address.family != service->key.family)
		(void)fault_set(
			fault, FAULT_GENERIC, change->error,
			"a real server of another address family requires tunnel forwarding, and cannot be combined with connection sync");
	if (change->server)
		fault_prepend(fault, "%s: server %s: ", text,
			      ipvs_server_text(change->server, server));
	else
		fault_prepend(fault, "%s: ", text);
	return change->error;
}

/*
 * Handles a change that failed because another program changed the table first: sends the command
 * that now has the intended effect, or accepts that the entry is already gone.
 */
static int resolve_change_race(struct ipvs_socket *ipvs, struct ipvs_change *change,
			       struct fault *fault)
{
	static const struct {
		int command, error, retry_command;
	} races[] = {
		{IPVS_CMD_NEW_SERVICE, -EEXIST, IPVS_CMD_SET_SERVICE},
		{IPVS_CMD_NEW_DEST, -EEXIST, IPVS_CMD_SET_DEST},
		{IPVS_CMD_SET_SERVICE, -ESRCH, IPVS_CMD_NEW_SERVICE},
		{IPVS_CMD_SET_DEST, -ENOENT, IPVS_CMD_NEW_DEST},
	};

	for (size_t i = 0; i < ARRAY_SIZE(races); i++)
		if (change->command == races[i].command && change->error == races[i].error) {
			change->command = races[i].retry_command;
			change->error = 0;
			return send_change_batch(ipvs, change, 1, fault);
		}
	if ((change->command == IPVS_CMD_DEL_SERVICE || change->command == IPVS_CMD_DEL_DEST) &&
	    (change->error == -ESRCH || change->error == -ENOENT))
		change->error = 0;
	return 0;
}

int ipvs_apply_changes(struct ipvs_socket *ipvs, struct ipvs_changes *changes, struct fault *fault)
{
	int first = 0;

	for (size_t done = 0; done < changes->count; done += NETLINK_BATCH_MAX) {
		struct ipvs_change *items = &changes->items[done];
		const size_t count = MIN(changes->count - done, NETLINK_BATCH_MAX);
		int r = send_change_batch(ipvs, items, count, fault);

		for (size_t i = 0; !r && i < count; i++) {
			if (items[i].error)
				r = resolve_change_race(ipvs, &items[i], fault);
			if (items[i].error && !first)
				first = explain_change_error(&items[i], fault);
		}
		if (r)
			return r;
	}
	return first;
}

/* Sync daemons and timeouts -------------------------------------------------------------------- */

static int on_dumped_sync_daemon(const struct nlmsghdr *message, void *data)
{
	struct ipvs_sync_daemon sync, *wanted = data;
	const int r = ipvs_parse_sync_daemon(message, &sync);

	if (!r && sync.role == wanted->role)
		*wanted = sync;
	return r;
}

static void on_sync_dump_restart(void *data)
{
	struct ipvs_sync_daemon *sync = data;

	*sync = (struct ipvs_sync_daemon){.role = sync->role};
}

int ipvs_sync_read_settings(struct ipvs_socket *ipvs, enum ipvs_sync_role role,
			    struct ipvs_sync_daemon *ret_sync, struct fault *fault)
{
	const struct netlink_reply_handler sink = {.on_message = on_dumped_sync_daemon,
						   .on_dump_restart = on_sync_dump_restart,
						   .data = ret_sync};
	int r;

	*ret_sync = (struct ipvs_sync_daemon){.role = role};
	ipvs_begin_request(ipvs, IPVS_CMD_GET_DAEMON);
	r = netlink_dump(&ipvs->netlink, &sink, fault);
	if (r)
		fault_prepend(fault, "cannot list the IPVS sync daemons: ");
	return r;
}

static struct ipvs_sync_daemon with_defaults(const struct ipvs_sync_daemon *sync)
{
	struct ipvs_sync_daemon full = *sync;

	if (!full.mcast_group.family)
		(void)inet_parse(IPVS_SYNC_DEFAULT_GROUP, &full.mcast_group);
	full.port = full.port ? full.port : IPVS_SYNC_DEFAULT_PORT;
	full.ttl = full.ttl ? full.ttl : 1;
	return full;
}

bool ipvs_sync_same_settings(const struct ipvs_sync_daemon *a, const struct ipvs_sync_daemon *b)
{
	const struct ipvs_sync_daemon one = with_defaults(a), two = with_defaults(b);

	return !strcmp(one.interface, two.interface) && one.sync_id == two.sync_id &&
	       one.max_packet_size == two.max_packet_size && one.port == two.port &&
	       one.ttl == two.ttl && inet_same_address(&one.mcast_group, &two.mcast_group);
}

bool ipvs_sync_matches_config(const struct ipvs_sync_daemon *running,
			      const struct ipvs_sync_daemon *wanted)
{
	struct ipvs_sync_daemon exact = *wanted;

	if (!exact.max_packet_size)
		exact.max_packet_size = running->max_packet_size;
	return running->role == wanted->role && ipvs_sync_same_settings(running, &exact);
}

const char *ipvs_sync_role_text(enum ipvs_sync_role role)
{
	return role == IPVS_SYNC_MASTER ? "master" : "backup";
}

int ipvs_sync_start(struct ipvs_socket *ipvs, const struct ipvs_sync_daemon *sync,
		    struct fault *fault)
{
	int r = ipvs_sync_stop(ipvs, sync->role, fault);

	if (r)
		return r;
	ipvs_put_sync_daemon(ipvs_begin_request(ipvs, IPVS_CMD_NEW_DAEMON), sync);
	r = netlink_request_with_ack(&ipvs->netlink, fault);
	if (r == -ENODEV)
		r = fault_set(fault, FAULT_GENERIC, r, "interface %s does not exist",
			      sync->interface);
	if (r == -EINVAL)
		r = fault_set(
			fault, FAULT_GENERIC, r,
			"the kernel rejected the request; connection sync does not support services with real servers of another address family");
	if (r)
		fault_prepend(fault,
			      "cannot start %s sync on %s: ", ipvs_sync_role_text(sync->role),
			      sync->interface);
	return r;
}

int ipvs_sync_stop(struct ipvs_socket *ipvs, enum ipvs_sync_role role, struct fault *fault)
{
	static const int absent[] = {ESRCH, 0};
	const struct ipvs_sync_daemon sync = {.role = role};
	int r;

	ipvs_put_sync_daemon(ipvs_begin_request(ipvs, IPVS_CMD_DEL_DAEMON), &sync);
	r = netlink_request_idempotent(&ipvs->netlink, absent, 0, fault);
	if (r < 0)
		fault_prepend(fault, "cannot stop the %s sync daemon: ", ipvs_sync_role_text(role));
	return r < 0 ? r : 0;
}

int ipvs_get_timeouts(struct ipvs_socket *ipvs, struct ipvs_timeouts *ret_timeouts,
		      struct fault *fault)
{
	const struct netlink_reply_handler sink = {.on_message = ipvs_parse_timeouts,
						   .data = ret_timeouts};
	int r;

	ipvs_begin_request(ipvs, IPVS_CMD_GET_CONFIG);
	r = netlink_query(&ipvs->netlink, &sink, fault);
	if (r)
		fault_prepend(fault, "cannot read the IPVS timeouts: ");
	return r;
}

int ipvs_set_timeouts(struct ipvs_socket *ipvs, const struct ipvs_timeouts *timeouts,
		      struct fault *fault)
{
	struct nlmsghdr *message = ipvs_begin_request(ipvs, IPVS_CMD_SET_CONFIG);
	int r;

	NETLINK_PUT(message, IPVS_CMD_ATTR_TIMEOUT_TCP, uint32_t, timeouts->tcp_s);
	NETLINK_PUT(message, IPVS_CMD_ATTR_TIMEOUT_TCP_FIN, uint32_t, timeouts->tcp_fin_s);
	NETLINK_PUT(message, IPVS_CMD_ATTR_TIMEOUT_UDP, uint32_t, timeouts->udp_s);
	r = netlink_request_with_ack(&ipvs->netlink, fault);
	if (r)
		fault_prepend(fault, "cannot set the IPVS timeouts: ");
	return r;
}
