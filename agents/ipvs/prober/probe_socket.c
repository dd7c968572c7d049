// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/prober/probe_socket.h"

#include <errno.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>

#include "base/attr.h"

static socklen_t probe_socket_name(const struct inet *address, uint16_t port,
				   struct sockaddr_storage *name)
{
	struct sockaddr_in6 *six = (struct sockaddr_in6 *)name;
	struct sockaddr_in *four = (struct sockaddr_in *)name;

	memset(name, 0, sizeof(*name));
	name->ss_family = (sa_family_t)address->family;
	if (address->family == AF_INET) {
		four->sin_port = htons(port);
		memcpy(&four->sin_addr, address->bytes, sizeof(four->sin_addr));
		return sizeof(*four);
	}
	six->sin6_port = htons(port);
	memcpy(&six->sin6_addr, address->bytes, sizeof(six->sin6_addr));
	return sizeof(*six);
}

static int probe_socket_new(int family, enum transport transport)
{
	const int flags = SOCK_CLOEXEC | SOCK_NONBLOCK;
	const int icmp = family == AF_INET ? (int)IPPROTO_ICMP : (int)IPPROTO_ICMPV6;
	int fd;

	switch (transport) {
	case TRANSPORT_TCP:
		return socket(family, SOCK_STREAM | flags, 0);
	case TRANSPORT_SCTP:
		return socket(family, SOCK_STREAM | flags, IPPROTO_SCTP);
	case TRANSPORT_UDP:
		return socket(family, SOCK_DGRAM | flags, 0);
	case TRANSPORT_ICMP:
		/*
		 * Ping sockets need net.ipv4.ping_group_range. Fall back to a raw socket
		 * (CAP_NET_RAW).
		 */
		fd = socket(family, SOCK_DGRAM | flags, icmp);
		return fd < 0 ? socket(family, SOCK_RAW | flags, icmp) : fd;
	default:
		errno = EPROTONOSUPPORT;
		return -1;
	}
}

/*
 * Returns whether the prober must select the source address itself (source_address.h). It does not
 * if the check configures a source address, an interface or a firewall mark.
 */
static bool probe_socket_picks_source(const struct target *target)
{
	const struct check *check = target->check;

	return target->direct && target->address.family == AF_INET6 &&
	       check->bind.family != AF_INET6 && !check->bind_link && !check->fwmark;
}

static int probe_socket_bind(struct probe_sockets *sockets, int fd, const struct target *target)
{
	const struct check *check = target->check;
	struct sockaddr_storage name;
	struct inet any = {.family = target->address.family};
	const struct inet *source = NULL;
	socklen_t length;
	const int yes = 1;

	if (check->fwmark &&
	    setsockopt(fd, SOL_SOCKET, SO_MARK, &check->fwmark, sizeof(check->fwmark)) < 0)
		return -errno;
	if (check->bind_link && setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, check->bind_link,
					   (socklen_t)strlen(check->bind_link)) < 0)
		return -errno;
	if (check->bind.family == target->address.family)
		source = &check->bind;
	else if (probe_socket_picks_source(target))
		source = source_address_for(&sockets->sources, &target->address,
					    &target->service.address);
	if (!source && !check->bind_port)
		return 0;
	if (check->bind_port)
		(void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
	length = probe_socket_name(source ? source : &any, check->bind_port, &name);
	return bind(fd, (struct sockaddr *)&name, length) < 0 ? -errno : 0;
}

/*
 * Returns the pool for this target, or NULL. Only plain, unbound, unmarked TCP sockets are reused.
 */
static size_t *probe_socket_pool(struct probe_sockets *sockets, const struct target *target,
				 enum transport transport, int **ret_fds)
{
	const struct check *check = target->check;
	const size_t six = target->address.family == AF_INET6;

	if (transport != TRANSPORT_TCP || target->tls || check->tls || check->fwmark ||
	    check->bind_link || check->bind.family || check->bind_port ||
	    probe_socket_picks_source(target))
		return NULL;
	*ret_fds = sockets->fds[six];
	return &sockets->count[six];
}

int probe_socket_open(struct probe_sockets *sockets, const struct target *target,
		      enum transport transport, int *ret_fd)
{
	AUTO_CLOSE int fd = -1;
	struct sockaddr_storage name;
	const int no = 0;
	socklen_t length;
	size_t *count;
	int *fds;
	int r;

	count = probe_socket_pool(sockets, target, transport, &fds);
	fd = count && *count ? fds[--*count] : probe_socket_new(target->address.family, transport);
	if (fd < 0)
		return -errno;
	r = probe_socket_bind(sockets, fd, target);
	if (r)
		return r;
	if (transport == TRANSPORT_TCP)
		(void)setsockopt(fd, IPPROTO_TCP, TCP_QUICKACK, &no, sizeof(no));
	length = probe_socket_name(&target->address, transport == TRANSPORT_ICMP ? 0 : target->port,
				   &name);
	r = PROBE_SOCKET_CONNECTED;
	if (connect(fd, (struct sockaddr *)&name, length) < 0) {
		if (errno != EINPROGRESS)
			return -errno;
		r = PROBE_SOCKET_CONNECTING;
	}
	*ret_fd = TAKE_FD(fd);
	return r;
}

int probe_socket_connected(int fd)
{
	socklen_t size = sizeof(int);
	int error = 0;

	if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) < 0)
		return -errno;
	return -error;
}

bool probe_socket_close(struct probe_sockets *sockets, const struct target *target,
			enum transport transport, int fd, bool farewell)
{
	static const struct linger reset = {.l_onoff = 1, .l_linger = 0};
	static const struct sockaddr nobody = {.sa_family = AF_UNSPEC};
	int *fds;
	size_t *count = farewell ? NULL : probe_socket_pool(sockets, target, transport, &fds);

	if (count && *count < PROBE_SOCKETS_MAX && !connect(fd, &nobody, sizeof(nobody))) {
		fds[(*count)++] = fd;
		return true;
	}
	if (!farewell && (transport == TRANSPORT_TCP || transport == TRANSPORT_SCTP))
		(void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
	(void)close(fd);
	return false;
}

void probe_sockets_release(struct probe_sockets *sockets)
{
	addr_list_release(&sockets->sources.list);
	for (size_t six = 0; six < ARRAY_SIZE(sockets->fds); six++)
		while (sockets->count[six])
			(void)close(sockets->fds[six][--sockets->count[six]]);
}
