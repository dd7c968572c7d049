// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <fts.h>
#include <netdb.h>
#include <poll.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "mysql/copy/copy_process.h"
#include "mysql/copy/tls.h"

#define DONOR_QUEUE 64

/*
 * Listens on this node's address in node_list, or on all addresses if it cannot bind to that one.
 * Returns the socket, or -1 with errno set.
 */
static int donor_bind(const struct config_node *self, int port)
{
	const struct addrinfo wanted = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_PASSIVE};
	const char *const hosts[] = {self ? self->address : NULL, NULL};
	char service[16];
	int fd = -1, yes = 1;

	(void)snprintf(service, sizeof(service), "%d", port);
	for (size_t i = self ? 0 : 1; fd < 0 && i < ARRAY_SIZE(hosts); i++) {
		struct addrinfo *found = NULL;

		if (getaddrinfo(hosts[i], service, &wanted, &found))
			continue;
		fd = socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
		if (fd >= 0 && (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes)) < 0 ||
				bind(fd, found->ai_addr, found->ai_addrlen) < 0 ||
				listen(fd, DONOR_QUEUE) < 0)) {
			const int error = errno;

			(void)close(TAKE_FD(fd));
			errno = error;
		}
		freeaddrinfo(found);
	}
	return fd;
}

/* Returns whether a file counts toward the backup size: databases and tablespaces, but no logs. */
static bool donor_copies(const FTSENT *entry)
{
	return entry->fts_info == FTS_F &&
	       (entry->fts_level > 1 || !strncmp(entry->fts_name, "ibdata", 6) ||
		!strncmp(entry->fts_name, "undo", 4));
}

/*
 * Returns whether the entry is a symbolic link to another user's file that is not world-readable.
 * mariadb-backup may run as root and follows links, so it would send a file that the server itself
 * cannot read.
 */
static bool donor_is_foreign(const FTSENT *entry, uid_t user)
{
	struct stat st;

	return entry->fts_info == FTS_SL && !stat(entry->fts_path, &st) && st.st_uid != user &&
	       !(st.st_mode & S_IROTH);
}

int donor_estimate(const struct mysql_config *config, struct fault *fault, long long *ret_size)
{
	char *const paths[] = {(char *)(uintptr_t)config->datadir, NULL};
	FTS *tree = fts_open(paths, FTS_COMFOLLOW | FTS_PHYSICAL | FTS_XDEV | FTS_NOCHDIR, NULL);
	uid_t user = 0;
	int r = 0;

	for (FTSENT *entry; !r && tree && (entry = fts_read(tree));) {
		if (entry->fts_level == 0)
			user = entry->fts_statp->st_uid;
		if (entry->fts_level == 1 && *entry->fts_name == '.')
			(void)fts_set(tree, entry, FTS_SKIP); /* staged and previous data */
		if (donor_copies(entry))
			*ret_size += (long long)entry->fts_statp->st_blocks * 512;
		if (user && donor_is_foreign(entry, user))
			r = fault_set(
				fault, FAULT_GENERIC, -EPERM,
				"cannot send a full copy: %s links to a file that the server's user does not own",
				entry->fts_path);
	}
	if (tree)
		(void)fts_close(tree);
	return r;
}

/* Forwards the backup stream, with keepalives while it is idle. There is no overall timeout. */
static int donor_send(struct copy_process *p, struct tls_psk *tls, struct worker *backup,
		      const char *peer, long long counts[2])
{
	struct pollfd polled = {.fd = backup->output, .events = POLLIN};
	struct fault *fault = &p->call.fault;
	char bytes[TLS_PSK_MESSAGE_MAX];
	ssize_t n = 1;
	int r = 0;

	while (!r && n > 0) {
		if (poll(&polled, 1, COPY_PROCESS_KEEPALIVE_MS) == 0) {
			r = tls_psk_send(tls, TLS_PSK_WAIT, NULL, 0, fault);
			continue;
		}
		n = read(backup->output, bytes, sizeof(bytes));
		if (n > 0)
			r = tls_psk_send(tls, TLS_PSK_BYTES, bytes, (size_t)n, fault);
		counts[0] += n > 0 ? n : 0;
		copy_process_report(p, false, peer, "give", counts);
	}
	return r;
}

/*
 * mariadb-backup needs a target directory even when it writes a stream, and its user must own it.
 */
static int donor_prepare(const char *spare, const struct passwd *user, struct buf *target)
{
	buf_adds(target, spare);
	if (!user)
		return buf_error(target);
	buf_addf(target, "/%s", user->pw_name);
	if (buf_error(target))
		return buf_error(target);
	return (mkdir(target->data, 0700) < 0 && errno != EEXIST) ||
			       lchown(target->data, user->pw_uid, user->pw_gid) < 0 ?
		       -errno :
		       0;
}

/*
 * Streams a backup, running mariadb-backup as `user` (NULL: root). The backup is consistent as of
 * the end of the stream.
 */
static int donor_backup_as(struct copy_process *p, struct tls_psk *tls, const char *peer,
			   const char *spare, const struct passwd *user, long long counts[2])
{
	const struct mysql_config *c = p->config;
	AUTO_WORKER struct worker backup = WORKER_INIT;
	AUTO_BUF struct buf options = BUF_INIT, socket = BUF_INIT, data = BUF_INIT,
			    directory = BUF_INIT, target = BUF_INIT, login = BUF_INIT;
	int r = donor_prepare(spare, user, &directory);

	if (r)
		return fault_set(&p->call.fault, FAULT_GENERIC, r, "%s: %s", spare, strerror(-r));
	buf_addf(&options, "--defaults-file=%s",
		 c->sql_option_file ? c->sql_option_file : c->config);
	buf_addf(&socket, "--socket=%s", c->socket);
	buf_addf(&data, "--datadir=%s", c->datadir);
	buf_addf(&target, "--target-dir=%s", directory.data);
	buf_addf(&login, "--user=%s", user ? user->pw_name : c->sql_user);
	if (buf_error(&options) || buf_error(&socket) || buf_error(&data) || buf_error(&target) ||
	    buf_error(&login))
		return -ENOMEM;
	{
		const char *const argv[] = {
			COPY_PROCESS_BACKUP,
			options.data,
			"--backup",
			"--stream=xbstream",
			"--databases-exclude=lost+found", /* only root can read it */
			socket.data,
			data.data,
			target.data,
			c->sql_option_file ? NULL : login.data,
			NULL};

		r = worker_start(&backup, argv, WORKER_WRITES, user, &p->call.fault);
	}
	if (!r)
		r = donor_send(p, tls, &backup, peer, counts);
	return r ? r : worker_finish(&backup, &p->call.fault);
}

/*
 * Runs the backup as the server's user, so that a link planted in the data directory cannot expose
 * files that the server cannot read. MariaDB's installation creates a passwordless account for that
 * user. If this fails before any data was sent, the backup is retried as root.
 */
static int donor_backup(struct copy_process *p, struct tls_psk *tls, const char *peer,
			const char *spare)
{
	const struct mysql_config *c = p->config;
	const struct passwd *user = c->sql_option_file ? NULL : getpwnam(c->user);
	long long counts[2] = {0, 0};
	char size[24];
	int r = donor_estimate(c, &p->call.fault, &counts[1]);

	(void)snprintf(size, sizeof(size), "%lld", counts[1]);
	if (!r)
		r = tls_psk_send(tls, TLS_PSK_SIZE, size, strlen(size), &p->call.fault);
	if (r)
		return r;
	r = user && user->pw_uid ? donor_backup_as(p, tls, peer, spare, user, counts) : -EACCES;
	if (r && !counts[0]) {
		p->call.fault = FAULT_INIT;
		r = donor_backup_as(p, tls, peer, spare, NULL, counts);
	}
	return r ? r : tls_psk_send(tls, TLS_PSK_END, NULL, 0, &p->call.fault);
}

/* Reads the request, and checks that it comes from a listed node and names this resource. */
static int donor_read_request(struct copy_process *p, struct tls_psk *tls,
			      struct copy_request *request)
{
	char piece[TLS_PSK_MESSAGE_MAX + 1];
	enum tls_psk_kind kind;
	size_t length;
	int r = tls_psk_receive(tls, &kind, piece, &length, &p->call.fault);

	if (r)
		return r;
	if (kind != TLS_PSK_ASK || copy_process_parse_request(piece, request) ||
	    !config_find_node(&p->ctx.nodes, request->node))
		return fault_set(
			&p->call.fault, FAULT_GENERIC, -EPROTO,
			"invalid copy request, or the requesting node is not in the donor's node_list");
	if (strlen(request->resource) != strcspn(p->call.instance, ":") ||
	    strncmp(request->resource, p->call.instance, strlen(request->resource)) != 0)
		return fault_set(&p->call.fault, FAULT_GENERIC, -ENOENT,
				 "the donor does not serve resource %.80s on this resync_port",
				 request->resource);
	return copy_process_connect(p);
}

static int donor_serve(struct copy_process *p, struct tls_psk *tls, const char *spare)
{
	struct copy_request request = {.node = ""};
	int r = donor_read_request(p, tls, &request);

	if (!r)
		r = donor_backup(p, tls, request.node, spare);
	sql_close(&p->ctx.sql);
	if (r && r != -ECONNRESET) {
		struct fault ignored = FAULT_INIT;

		(void)tls_psk_send(tls, TLS_PSK_FAILED, p->call.fault.reason,
				   strlen(p->call.fault.reason), &ignored);
	}
	return r;
}

static void donor_serve_one(struct copy_process *p, struct tls_psk *tls, const char *spare)
{
	int r;

	p->call.fault = FAULT_INIT;
	r = donor_serve(p, tls, spare);
	if (r)
		log_line(&p->call.log, LOG_WARNING, "sending a full copy failed: %s",
			 p->call.fault.reason);
	(void)puts("idle");
}

static int donor_listen(struct copy_process *p, const char *spare)
{
	AUTO_TLS_LISTENER struct tls_listener listener = {
		.fd = donor_bind(config_find_node(&p->ctx.nodes, p->ctx.self),
				 p->config->resync_port),
		.plan = {.serves = true,
			 .secret = p->ctx.password,
			 .timeout = COPY_PROCESS_HANDSHAKE_MS},
		.log = &p->call.log,
	};
	int r = 0;

	if (listener.fd < 0)
		return fault_set(&p->call.fault, FAULT_ARGS, -errno,
				 "resync_port: cannot listen on port %d: %s",
				 p->config->resync_port, strerror(errno));
	while (!r) {
		AUTO_TLS_PSK struct tls_psk *tls = NULL;
		AUTO_CLOSE int fd = -1;

		r = tls_listener_accept(&listener, &p->call.fault, &fd, &tls);
		if (!r)
			donor_serve_one(p, tls, spare);
	}
	return r;
}

int donor_run(void)
{
	AUTO_FREE char *spare = NULL;
	struct copy_process process;
	int r = copy_process_open(&process);

	if (!r && asprintf(&spare, "%s.donate", process.call.record_path) < 0) {
		spare = NULL;
		r = -ENOMEM;
	}
	if (!r && mkdir(spare, 0711) < 0 && errno != EEXIST)
		r = fault_set(&process.call.fault, FAULT_GENERIC, -errno, "%s: %s", spare,
			      strerror(errno));
	if (!r)
		r = donor_listen(&process, spare);
	return copy_process_end(&process, r);
}
