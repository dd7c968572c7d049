// SPDX-License-Identifier: BSD-3-Clause
/*
 * A preloaded library that simulates the kernel's side of IPVS for unchanged programs of any release. It
 * answers the generic netlink family "IPVS" and provides /proc/sys/net/ipv4/vs. It forwards no packets, so
 * all counters are 0, and it accepts any scheduler's name.
 *
 * The state is in /run/vs and, like the kernel's, ends with a reboot:
 *
 *	table			the services and servers in the format of lvs/ipvs_text.c, replaced atomically
 *	settings		the timeouts and the sync daemons
 *	backup_only, ...	the sysctls
 *
 * Source: net/netfilter/ipvs/ip_vs_ctl.c, for the error numbers and the defaults.
 */

#undef _FORTIFY_SOURCE /* its inline wrappers would conflict with the definitions below */

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/genetlink.h>
#include <linux/ip_vs.h>
#include <net/if.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/file.h"
#include "lvs/ipvs_message.h"
#include "lvs/ipvs_text.h"
#include "net/netlink.h"

#define EXPORTED __attribute__((visibility("default")))
#define ORIGINAL(name) ((typeof(&(name)))dlsym(RTLD_NEXT, #name))

#define STATE_DIR "/run/vs/"
#define SYSCTL_DIR "/proc/sys/net/ipv4/vs/"
#define FAMILY_ID GENL_MAX_ID /* the last one that the kernel would assign to a real family */
#define REPLY_QUEUE_SIZE (16 << 20)

struct settings {
	struct ipvs_timeouts timeouts;
	struct ipvs_sync_daemon daemons[IPVS_SYNC_BACKUP + 1]; /* by role; role 0 if stopped */
};

struct kernel {
	struct ipvs_table table;
	struct settings settings;
	bool changed;
	int reply_fd;
};

union reply {
	struct nlmsghdr header;
	char bytes[NLMSG_SPACE(GENL_HDRLEN) + IPVS_ATTRIBUTES_SIZE_MAX];
};

/* State ---------------------------------------------------------------------------------------- */

static int publish(const char *path, const void *bytes, size_t length)
{
	const int r = file_replace(STATE_DIR "staged", bytes, length);

	if (r)
		return r;
	return chmod(STATE_DIR "staged", 0644) || rename(STATE_DIR "staged", path) ? -errno : 0;
}

static int state_save(const struct kernel *kernel)
{
	AUTO_BUF struct buf text = BUF_INIT;
	int r;

	ipvs_table_serialize(&kernel->table, &text);
	r = buf_error(&text);
	if (!r)
		r = publish(STATE_DIR "settings", &kernel->settings, sizeof(kernel->settings));
	return r ? r : publish(STATE_DIR "table", text.data, text.length);
}

/* Creates the state of a module that has just been loaded. The table comes last. */
static int state_create(struct kernel *kernel)
{
	static const char *const sysctls[][2] = {
		{STATE_DIR "backup_only", "0\n"},
		{STATE_DIR "conn_reuse_mode", "1\n"},
		{STATE_DIR "expire_nodest_conn", "0\n"},
		{STATE_DIR "expire_quiescent_template", "0\n"},
	};
	int r = 0;

	for (size_t i = 0; !r && i < ARRAY_SIZE(sysctls); i++)
		r = publish(sysctls[i][0], sysctls[i][1], strlen(sysctls[i][1]));
	kernel->settings.timeouts =
		(struct ipvs_timeouts){.tcp_s = 900, .tcp_fin_s = 120, .udp_s = 300};
	return r ? r : state_save(kernel);
}

static int state_load(struct kernel *kernel)
{
	AUTO_BUF struct buf settings = BUF_INIT;
	struct stat table;
	int r;

	if (stat(STATE_DIR "table", &table))
		return errno == ENOENT ? state_create(kernel) : -errno;
	r = file_read(STATE_DIR "settings", sizeof(kernel->settings), &settings);
	if (r || settings.length != sizeof(kernel->settings))
		return r ? r : -EIO;
	memcpy(&kernel->settings, settings.data, settings.length);
	return table.st_size ? ipvs_table_load(STATE_DIR "table", &kernel->table) : 0;
}

/* Returns a descriptor that holds the lock, or -errno. Only root can take it. */
static int state_lock(void)
{
	AUTO_CLOSE int fd = -1;
	const int r = file_ensure_directory(STATE_DIR);

	if (r)
		return r;
	fd = open(STATE_DIR "lock", O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0 || TEMP_FAILURE_RETRY(flock(fd, LOCK_EX)))
		return -errno;
	return TAKE_FD(fd);
}

/* Replies -------------------------------------------------------------------------------------- */

static bool is_dump(const struct nlmsghdr *request)
{
	return (request->nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP;
}

static struct nlmsghdr *reply_begin(union reply *reply, const struct nlmsghdr *request)
{
	memset(reply, 0, sizeof(*reply));
	reply->header = (struct nlmsghdr){.nlmsg_len = NLMSG_SPACE(GENL_HDRLEN),
					  .nlmsg_type = request->nlmsg_type,
					  .nlmsg_flags = is_dump(request) ? NLM_F_MULTI : 0,
					  .nlmsg_seq = request->nlmsg_seq};
	return &reply->header;
}

static int reply_send(const struct kernel *kernel, const union reply *reply)
{
	return send(kernel->reply_fd, reply, reply->header.nlmsg_len, MSG_DONTWAIT) < 0 ? -errno :
											  0;
}

/* Ends a dump, reports an error, or acknowledges a request that asks for it. */
static int reply_status(const struct kernel *kernel, const struct nlmsghdr *request, int error)
{
	const struct nlmsgerr status = {.error = error, .msg = *request};
	union reply reply;
	struct nlmsghdr *message = reply_begin(&reply, request);

	if (!error && !is_dump(request) && !(request->nlmsg_flags & NLM_F_ACK))
		return 0;
	message->nlmsg_type = is_dump(request) ? NLMSG_DONE : NLMSG_ERROR;
	message->nlmsg_len = NLMSG_LENGTH(sizeof(status));
	memcpy(reply.bytes + NLMSG_HDRLEN, &status, sizeof(status));
	return reply_send(kernel, &reply);
}

/* Commands. Each returns the kernel's result: 0 or -errno. ------------------------------------- */

static int get_family(const struct kernel *kernel, const struct nlmsghdr *request)
{
	union reply reply;

	NETLINK_PUT(reply_begin(&reply, request), CTRL_ATTR_FAMILY_ID, uint16_t, FAMILY_ID);
	return reply_send(kernel, &reply);
}

static int get_services(const struct kernel *kernel, const struct nlmsghdr *request)
{
	union reply reply;
	int r = 0;

	for (size_t i = 0; !r && i < kernel->table.service_count; i++) {
		ipvs_put_service(reply_begin(&reply, request), &kernel->table.services[i]);
		r = reply_send(kernel, &reply);
	}
	return r;
}

static int get_servers(const struct kernel *kernel, const struct nlmsghdr *request)
{
	const struct ipvs_service *service;
	struct ipvs_service wanted;
	union reply reply;
	int r = 0;

	if (ipvs_parse_service(request, &wanted))
		return -EINVAL;
	service = ipvs_table_find(&kernel->table, &wanted.key);
	for (size_t i = 0; !r && service && i < service->server_count; i++) {
		ipvs_put_server(reply_begin(&reply, request), &service->servers[i], true);
		r = reply_send(kernel, &reply);
	}
	return r;
}

static int remove_service(struct ipvs_table *table, const struct ipvs_service *removed)
{
	AUTO_IPVS_TABLE struct ipvs_table old = *table;

	*table = IPVS_TABLE_INIT;
	for (size_t i = 0; i < old.service_count; i++) {
		const struct ipvs_service *service = &old.services[i];
		struct ipvs_service *copy;

		if (service == removed)
			continue;
		copy = ipvs_table_add(table, service);
		if (!copy)
			return -ENOMEM;
		for (size_t n = 0; n < service->server_count; n++)
			if (!ipvs_service_add_server(copy, &service->servers[n]))
				return -ENOMEM;
	}
	return 0;
}

static int change_service(struct ipvs_table *table, int command, const struct nlmsghdr *request)
{
	struct ipvs_service wanted, *service;

	if (ipvs_parse_service(request, &wanted))
		return -EINVAL;
	service = ipvs_table_find(table, &wanted.key);
	if (command == IPVS_CMD_NEW_SERVICE && service)
		return -EEXIST;
	if (command == IPVS_CMD_NEW_SERVICE)
		return ipvs_table_add(table, &wanted) ? 0 : -ENOMEM;
	if (!service)
		return -ESRCH;
	if (command == IPVS_CMD_DEL_SERVICE)
		return remove_service(table, service);
	wanted.servers = service->servers;
	wanted.server_count = service->server_count;
	wanted.server_hash_index = service->server_hash_index;
	*service = wanted;
	return 0;
}

static int change_server(const struct ipvs_table *table, int command,
			 const struct nlmsghdr *request)
{
	struct ipvs_service named, *service;
	struct ipvs_server wanted, *server;

	if (ipvs_parse_service(request, &named) ||
	    ipvs_parse_server(request, named.key.family, &wanted))
		return -EINVAL;
	service = ipvs_table_find(table, &named.key);
	if (!service)
		return -ESRCH;
	server = ipvs_service_find_server(service, &wanted.address, wanted.port);
	if (command == IPVS_CMD_NEW_DEST && server)
		return -EEXIST;
	if (command == IPVS_CMD_NEW_DEST)
		return ipvs_service_add_server(service, &wanted) ? 0 : -ENOMEM;
	if (!server)
		return -ENOENT;
	if (command == IPVS_CMD_DEL_DEST)
		ipvs_service_remove_server(service, server);
	else
		*server = wanted;
	return 0;
}

static int get_daemons(const struct kernel *kernel, const struct nlmsghdr *request)
{
	union reply reply;
	int r = 0;

	for (int role = IPVS_SYNC_MASTER; !r && role <= IPVS_SYNC_BACKUP; role++) {
		if (!kernel->settings.daemons[role].role)
			continue;
		ipvs_put_sync_daemon(reply_begin(&reply, request), &kernel->settings.daemons[role]);
		r = reply_send(kernel, &reply);
	}
	return r;
}

static int change_daemon(struct settings *settings, int command, const struct nlmsghdr *request)
{
	struct ipvs_sync_daemon wanted, *daemon;

	if (ipvs_parse_sync_daemon(request, &wanted))
		return -EINVAL;
	daemon = &settings->daemons[wanted.role];
	if (command == IPVS_CMD_DEL_DAEMON) {
		if (!daemon->role)
			return -ESRCH;
		memset(daemon, 0, sizeof(*daemon));
		return 0;
	}
	if (!if_nametoindex(wanted.interface))
		return -ENODEV;
	if (daemon->role)
		return -EEXIST;
	*daemon = wanted;
	return 0;
}

static int get_timeouts(const struct kernel *kernel, const struct nlmsghdr *request)
{
	const struct ipvs_timeouts *timeouts = &kernel->settings.timeouts;
	union reply reply;
	struct nlmsghdr *message = reply_begin(&reply, request);

	NETLINK_PUT(message, IPVS_CMD_ATTR_TIMEOUT_TCP, uint32_t, timeouts->tcp_s);
	NETLINK_PUT(message, IPVS_CMD_ATTR_TIMEOUT_TCP_FIN, uint32_t, timeouts->tcp_fin_s);
	NETLINK_PUT(message, IPVS_CMD_ATTR_TIMEOUT_UDP, uint32_t, timeouts->udp_s);
	return reply_send(kernel, &reply);
}

static int set_timeouts(struct ipvs_timeouts *timeouts, const struct nlmsghdr *request)
{
	struct ipvs_timeouts wanted;

	if (ipvs_parse_timeouts(request, &wanted))
		return -EINVAL;
	timeouts->tcp_s = wanted.tcp_s ?: timeouts->tcp_s;
	timeouts->tcp_fin_s = wanted.tcp_fin_s ?: timeouts->tcp_fin_s;
	timeouts->udp_s = wanted.udp_s ?: timeouts->udp_s;
	return 0;
}

static int run_command(struct kernel *kernel, const struct nlmsghdr *request)
{
	const int command = ((const struct genlmsghdr *)(request + 1))->cmd;

	if (request->nlmsg_type == GENL_ID_CTRL)
		return get_family(kernel, request);
	switch (command) {
	case IPVS_CMD_GET_SERVICE:
		return get_services(kernel, request);
	case IPVS_CMD_GET_DEST:
		return get_servers(kernel, request);
	case IPVS_CMD_GET_DAEMON:
		return get_daemons(kernel, request);
	case IPVS_CMD_GET_CONFIG:
		return get_timeouts(kernel, request);
	}
	kernel->changed = true;
	switch (command) {
	case IPVS_CMD_NEW_SERVICE:
	case IPVS_CMD_SET_SERVICE:
	case IPVS_CMD_DEL_SERVICE:
		return change_service(&kernel->table, command, request);
	case IPVS_CMD_NEW_DEST:
	case IPVS_CMD_SET_DEST:
	case IPVS_CMD_DEL_DEST:
		return change_server(&kernel->table, command, request);
	case IPVS_CMD_NEW_DAEMON:
	case IPVS_CMD_DEL_DAEMON:
		return change_daemon(&kernel->settings, command, request);
	case IPVS_CMD_SET_CONFIG:
		return set_timeouts(&kernel->settings.timeouts, request);
	}
	return -EOPNOTSUPP;
}

/* Runs the requests of one datagram, and sends their replies to reply_fd. Returns 0 or -errno. */
static int run_requests(const void *bytes, size_t length, int reply_fd)
{
	struct kernel kernel = {.table = IPVS_TABLE_INIT, .reply_fd = reply_fd};
	struct netlink_iter requests = {bytes, length};
	const struct nlmsghdr *request;
	AUTO_CLOSE int lock = state_lock();
	int r = lock < 0 ? lock : state_load(&kernel);

	while (!r && (request = netlink_next_message(&requests)))
		r = reply_status(&kernel, request, run_command(&kernel, request));
	if (!r && kernel.changed)
		r = state_save(&kernel);
	ipvs_table_release(&kernel.table);
	return r;
}

/* The C library's functions -------------------------------------------------------------------- */

static bool is_ipvs_request(int fd, const void *bytes, size_t length)
{
	struct netlink_iter requests = {bytes, length};
	const struct nlmsghdr *request = netlink_next_message(&requests);
	const struct nlattr *attrs[CTRL_ATTR_FAMILY_NAME + 1];
	char name[GENL_NAMSIZ];
	int protocol;
	socklen_t size = sizeof(protocol);

	if (!request ||
	    netlink_parse_attrs(request, GENL_HDRLEN, NULL, CTRL_ATTR_FAMILY_NAME, attrs))
		return false;
	if (request->nlmsg_type != GENL_ID_CTRL)
		return request->nlmsg_type == FAMILY_ID;
	nlattr_string(attrs[CTRL_ATTR_FAMILY_NAME], sizeof(name), name);
	return !strcmp(name, IPVS_GENL_NAME) &&
	       !getsockopt(fd, SOL_SOCKET, SO_PROTOCOL, &protocol, &size) &&
	       protocol == NETLINK_GENERIC;
}

/*
 * Replaces the caller's socket with one on which the replies are queued. They have no sender's address,
 * so they appear to come from port 0, the kernel. This needs no state in the process.
 */
static int answer(int fd, const void *bytes, size_t length)
{
	const int queue_size = REPLY_QUEUE_SIZE;
	int pair[2], r;

	if (socketpair(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0, pair))
		return -errno;
	(void)setsockopt(pair[0], SOL_SOCKET, SO_SNDBUFFORCE, &queue_size, sizeof(queue_size));
	r = run_requests(bytes, length, pair[0]);
	if (!r && dup3(pair[1], fd, O_CLOEXEC) < 0)
		r = -errno;
	(void)close(pair[0]);
	(void)close(pair[1]);
	return r;
}

/*
 * Every process of a node calls these, also from signal handlers, where dlsym(3) is not safe. The first
 * call can come from another library's constructor.
 */
static typeof(sendto) *next_sendto;
static typeof(open) *next_open, *next_open64;

__attribute__((constructor)) static void find_originals(void)
{
	next_sendto = ORIGINAL(sendto);
	next_open = ORIGINAL(open);
	next_open64 = ORIGINAL(open64);
}

EXPORTED ssize_t sendto(int fd, const void *bytes, size_t length, int flags,
			__CONST_SOCKADDR_ARG to, socklen_t to_size)
{
	const struct sockaddr *address = to.__sockaddr__;
	int r;

	if (!next_sendto)
		find_originals();
	if (!address || address->sa_family != AF_NETLINK || !is_ipvs_request(fd, bytes, length))
		return next_sendto(fd, bytes, length, flags, to, to_size);
	r = answer(fd, bytes, length);
	if (!r)
		return (ssize_t)length;
	errno = -r;
	return -1;
}

static int open_redirected(typeof(open) *next, const char *path, int flags, va_list arguments)
{
	const bool has_mode = flags & O_CREAT || (flags & O_TMPFILE) == O_TMPFILE;
	const mode_t mode = has_mode ? va_arg(arguments, mode_t) : 0;
	char file[sizeof(STATE_DIR) + NAME_MAX];

	if (!path || strncmp(path, SYSCTL_DIR, strlen(SYSCTL_DIR)) != 0)
		return next(path, flags, mode);
	(void)snprintf(file, sizeof(file), STATE_DIR "%s", path + strlen(SYSCTL_DIR));
	return next(file, flags & ~O_CREAT);
}

EXPORTED int open(const char *path, int flags, ...)
{
	va_list arguments;
	int fd;

	if (!next_open)
		find_originals();
	va_start(arguments, flags);
	fd = open_redirected(next_open, path, flags, arguments);
	va_end(arguments);
	return fd;
}

EXPORTED int open64(const char *path, int flags, ...)
{
	va_list arguments;
	int fd;

	if (!next_open64)
		find_originals();
	va_start(arguments, flags);
	fd = open_redirected(next_open64, path, flags, arguments);
	va_end(arguments);
	return fd;
}
