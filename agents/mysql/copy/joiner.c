// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <netdb.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/file.h"
#include "base/num.h"
#include "mysql/copy/clone.h"
#include "mysql/copy/copy_process.h"
#include "mysql/copy/staging.h"
#include "mysql/copy/tls_psk.h"
#include "mysql/copy/worker.h"
#include "mysql/server/dialect.h"
#include "mysql/server/rows.h"
#include "mysql/server/sql.h"

#define JOINER_CONNECT_MS 5000
#define JOINER_DONOR_MS 60000 /* time for a donor to catch up with the primary */
#define JOINER_SPARE (64LL << 20)
/*
 * Require 1/20 more space than the estimated size, for crash recovery and in case the estimate is
 * low.
 */
#define JOINER_SPARE_PART 20
#define JOINER_INFO_LIMIT 65536

struct joiner {
	struct copy_process process;
	struct staging staging;
	const struct config_node *donor;
	struct binlog_state binlog_state; /* the donor's binlog state before the copy started */
	struct gtid_set had;		  /* the donor's position before the copy started */
	struct gtid_set written; /* the primary's position after local replication stopped */
	long long counts[2];	 /* bytes received, and the estimated total */
};

/* A full copy replaces one directory, so all of the server's files must be in it. */
static int joiner_check_places(struct joiner *c)
{
	struct context *ctx = &c->process.ctx;
	const size_t length = strlen(c->staging.datadir);
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r = sql_ask(ctx->sql, &ctx->deadline, ctx->fault, &rows,
			"SHOW GLOBAL VARIABLES WHERE Variable_name IN ('log_bin_basename', "
			"'relay_log_basename', 'innodb_data_home_dir', "
			"'innodb_log_group_home_dir', 'innodb_undo_directory')");

	for (size_t i = 0; !r && i < rows_count(&rows); i++) {
		const char *name = rows_get(&rows, i, "Variable_name");
		const char *value = rows_get(&rows, i, "Value");
		AUTO_FREE char *slash = NULL, *place = NULL;

		if (!value || *value != '/')
			continue;
		slash = strdup(value);
		if (slash && strstr(name, "basename") && strrchr(slash, '/'))
			*strrchr(slash, '/') = '\0';
		place = slash ? realpath(slash, NULL) : NULL;
		if (!place || strncmp(place, c->staging.datadir, length) != 0 ||
		    (place[length] && place[length] != '/'))
			r = fault_set(
				ctx->fault, FAULT_ARGS, -EXDEV,
				"%s is %.80s: a full copy requires all of the server's files to be inside datadir",
				name, value);
	}
	return r;
}

/*
 * Reads the position that the copy must reach. The primary holds every commit acknowledged so far,
 * and this node has stopped acknowledging.
 */
static int joiner_read_writer(struct joiner *c)
{
	struct context *ctx = &c->process.ctx;
	AUTO_VIEW struct view theirs = {.lag = 0};
	const struct config_node *writer;
	int r = context_read_ledger(ctx);

	writer = config_find_node(&ctx->nodes, ctx->ledger.writer);
	if (!r && (!writer || !strcmp(writer->name, ctx->self)))
		r = fault_set(ctx->fault, FAULT_GENERIC, -ENOENT,
			      "cannot make a full copy: no other node is the primary");
	if (!r)
		r = context_view_peer(ctx, writer, &ctx->deadline, &theirs);
	if (!r && theirs.read_only)
		r = fault_set(ctx->fault, FAULT_GENERIC, -EAGAIN,
			      "cannot make a full copy: primary %s is read-only", writer->name);
	return r ? r : gtid_unite(&c->written, &theirs.executed);
}

static int joiner_prepare(struct joiner *c)
{
	struct context *ctx = &c->process.ctx;
	int r = staging_init(&c->staging, c->process.config, ctx->fault);

	if (!r)
		r = copy_process_connect(&c->process);
	if (!r && (!ctx->view.read_only || ctx->view.receiving || ctx->view.connecting))
		r = fault_set(ctx->fault, FAULT_GENERIC, -ECANCELED,
			      "full copy canceled: the local server is replicating or writable");
	if (!r)
		r = joiner_check_places(c);
	c->written = GTID_SET_INIT(ctx->dialect ? ctx->dialect->gtid : GTID_MARIADB);
	return r ? r : joiner_read_writer(c);
}

static int joiner_connect(const struct config_node *node, int port)
{
	const struct addrinfo wanted = {.ai_socktype = SOCK_STREAM};
	struct addrinfo *found = NULL;
	struct pollfd polled = {.events = POLLOUT};
	socklen_t size = sizeof(int);
	char service[16];
	int error = 0;

	(void)snprintf(service, sizeof(service), "%d", port);
	if (getaddrinfo(node->address, service, &wanted, &found))
		return -EHOSTUNREACH;
	polled.fd = socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (polled.fd >= 0 && connect(polled.fd, found->ai_addr, found->ai_addrlen) < 0 &&
	    errno != EINPROGRESS)
		error = errno;
	freeaddrinfo(found);
	if (!error && poll(&polled, 1, JOINER_CONNECT_MS) == 0)
		error = ETIMEDOUT;
	if (!error && getsockopt(polled.fd, SOL_SOCKET, SO_ERROR, &error, &size) < 0)
		error = errno;
	if (!error && fcntl(polled.fd, F_SETFL, 0) < 0)
		error = errno;
	if (error && polled.fd >= 0)
		(void)close(polled.fd);
	return error ? -error : polled.fd;
}

/* Waits for a candidate donor to reach the primary's position, and records its state. */
static int joiner_ask_donor(struct joiner *c, const struct config_node *node)
{
	struct context *ctx = &c->process.ctx;
	const struct deadline wait = deadline_in(JOINER_DONOR_MS);
	const bool writer = !strcmp(node->name, ctx->ledger.writer);
	AUTO_VIEW struct view view = {.lag = 0};
	int r = context_view_peer(ctx, node, &ctx->deadline, &view);

	if (!r && !writer && view.receiving && view.applying) {
		r = context_await_peer(ctx, node, &c->written, &wait);
		view_release(&view);
		if (!r)
			r = context_view_peer(ctx, node, &ctx->deadline, &view);
	}
	if (!r && !writer &&
	    (!view.receiving || !view.applying || view.conflict || view.errant || !view.settled ||
	     !node_names_has(&ctx->ledger.sync, node->name)))
		r = fault_set(ctx->fault, FAULT_GENERIC, -EAGAIN,
			      "%s is not a working in-sync replica", node->name);
	if (r)
		return r;
	binlog_state_release(&c->binlog_state);
	gtid_release(&c->had);
	c->binlog_state = view.binlog_state;
	c->had = view.executed;
	view.binlog_state = BINLOG_STATE_INIT;
	view.executed = GTID_SET_INIT(c->had.flavour);
	return 0;
}

/*
 * Selects a donor, preferring a replica to the primary. Returns a connected socket, 0 for CLONE
 * (the servers connect directly), or -ENOENT.
 */
static int joiner_find_donor(struct joiner *c)
{
	struct context *ctx = &c->process.ctx;

	for (int writer = 0; writer < 2; writer++) {
		for (size_t i = 0; i < ctx->nodes.count; i++) {
			const struct config_node *node = &ctx->nodes.nodes[i];
			int fd;

			if (!strcmp(node->name, ctx->self) ||
			    (strcmp(node->name, ctx->ledger.writer) ? 0 : 1) != writer)
				continue;
			ctx->deadline = deadline_in(JOINER_DONOR_MS);
			fd = joiner_ask_donor(c, node);
			if (!fd && c->process.config->resync == RESYNC_BACKUP)
				fd = joiner_connect(node, c->process.config->resync_port);
			if (fd >= 0) {
				c->donor = node;
				return fd;
			}
			if (!ctx->fault->kind)
				(void)fault_set(ctx->fault, FAULT_GENERIC, fd,
						"cannot connect to %s, port %d: %s", node->name,
						c->process.config->resync_port, strerror(-fd));
			log_line(&c->process.call.log, LOG_INFO,
				 "skipping a node as the source of the full copy: %s",
				 ctx->fault->reason);
			if (!writer)
				*ctx->fault = FAULT_INIT;
		}
	}
	return -ENOENT;
}

/* Switches to the server's user: unpacking the data does not require root. */
static int joiner_drop_privileges(struct joiner *c)
{
	const struct passwd *user = getpwnam(c->process.config->user);

	if (geteuid() != 0)
		return 0;
	if (!user || initgroups(user->pw_name, user->pw_gid) < 0 || setgid(user->pw_gid) < 0 ||
	    setuid(user->pw_uid) < 0 || prctl(PR_SET_PDEATHSIG, SIGKILL) < 0 ||
	    prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) < 0)
		return fault_set(&c->process.call.fault, FAULT_PERM, -EPERM,
				 "user: cannot switch to user %s", c->process.config->user);
	return 0;
}

static int joiner_check_room(struct joiner *c, const char *text)
{
	const long long room = staging_room(&c->staging);
	long long needed;

	if (num_parse(text, 0, LLONG_MAX / 2, &c->counts[1]))
		return -EPROTO;
	needed = c->counts[1] + c->counts[1] / JOINER_SPARE_PART + JOINER_SPARE;
	if (room >= needed)
		return 0;
	return fault_set(
		&c->process.call.fault, FAULT_GENERIC, -ENOSPC,
		"a full copy needs %lld MB on the file system of %s, but only %lld MB are free",
		needed >> 20, c->staging.datadir, room >> 20);
}

/* Writes the bytes to mbstream. If mbstream has exited, its error message becomes the fault. */
static int joiner_unpack(struct worker *unpack, const char *bytes, size_t length,
			 struct fault *fault)
{
	for (size_t sent = 0; sent < length;) {
		ssize_t n = write(unpack->input, bytes + sent, length - sent);

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0) {
			const int error = errno;

			return worker_finish(unpack, fault) ?
				       -EIO :
				       fault_set(fault, FAULT_GENERIC, -error, "%s: %s",
						 unpack->name, strerror(error));
		}
		sent += (size_t)n;
	}
	return 0;
}

/* Handles one message. Returns 0, 1 when the stream is complete, or -errno. */
static int joiner_receive(struct joiner *c, struct tls_psk *tls, struct worker *unpack)
{
	struct fault *fault = &c->process.call.fault;
	char piece[TLS_PSK_MESSAGE_MAX + 1];
	enum tls_psk_kind kind;
	size_t length;
	int r = tls_psk_receive(tls, &kind, piece, &length, fault);

	if (r)
		return r;
	switch (kind) {
	case TLS_PSK_SIZE:
		return joiner_check_room(c, piece);
	case TLS_PSK_BYTES:
		c->counts[0] += (long long)length;
		copy_process_report(&c->process, false, c->donor->name, "receive", c->counts);
		return joiner_unpack(unpack, piece, length, fault);
	case TLS_PSK_END:
		copy_process_report(&c->process, true, c->donor->name, "receive", c->counts);
		return 1;
	case TLS_PSK_FAILED:
		return fault_set(fault, FAULT_GENERIC, -EREMOTEIO, "%s: %s", c->donor->name, piece);
	case TLS_PSK_WAIT:
		copy_process_report(&c->process, false, c->donor->name, "receive", c->counts);
		return 0;
	case TLS_PSK_ASK:
		break;
	}
	return fault_set(fault, FAULT_GENERIC, -EPROTO, "unexpected message from donor %s",
			 c->donor->name);
}

static int joiner_stream(struct joiner *c, int fd)
{
	const char *const argv[] = {COPY_PROCESS_UNPACK, "-x", "-C", c->staging.data, NULL};
	AUTO_TLS_PSK struct tls_psk *tls = NULL;
	AUTO_WORKER struct worker unpack = WORKER_INIT;
	struct fault *fault = &c->process.call.fault;
	char request[300];
	const struct tls_psk_plan plan = {.secret = c->process.ctx.password,
					  .timeout = COPY_PROCESS_SILENCE_MS};
	int r = tls_psk_open(fd, &plan, fault, &tls);

	(void)snprintf(request, sizeof(request), "backup %.*s %s",
		       (int)strcspn(c->process.call.instance, ":"), c->process.call.instance,
		       c->process.ctx.self);
	if (!r)
		r = worker_start(&unpack, argv, WORKER_READS, NULL, fault);
	if (!r)
		r = tls_psk_send(tls, TLS_PSK_ASK, request, strlen(request), fault);
	while (!r)
		r = joiner_receive(c, tls, &unpack);
	if (r < 0)
		return r;
	return worker_finish(&unpack, fault);
}

static int joiner_recover(struct joiner *c)
{
	AUTO_BUF struct buf target = BUF_INIT;
	AUTO_WORKER struct worker prepare = WORKER_INIT;
	int r;

	buf_addf(&target, "--target-dir=%s", c->staging.data);
	if (buf_error(&target))
		return -ENOMEM;
	copy_process_report(&c->process, true, c->donor->name, "prepare", c->counts);
	{
		const char *const argv[] = {COPY_PROCESS_BACKUP, "--no-defaults", "--prepare",
					    target.data, NULL};

		r = worker_start(&prepare, argv, WORKER_NONE, NULL, &c->process.call.fault);
	}
	return r ? r : worker_finish(&prepare, &c->process.call.fault);
}

/* Reads and verifies the backup's position, stored as tab-separated "FILE POSITION GTID". */
static int joiner_read_position(struct joiner *c, struct buf *text)
{
	static const char *const names[] = {"mariadb_backup_binlog_info", "xtrabackup_binlog_info"};
	AUTO_GTID struct gtid_set set = GTID_SET_INIT(GTID_MARIADB);
	char path[STAGING_PATH + 64];
	char *gtid = NULL;
	int r = -ENOENT;

	for (size_t i = 0; r == -ENOENT && i < ARRAY_SIZE(names); i++) {
		(void)snprintf(path, sizeof(path), "%s/%s", c->staging.data, names[i]);
		r = file_read(path, JOINER_INFO_LIMIT, text);
	}
	gtid = r ? NULL : strchr(text->data, '\t');
	gtid = gtid ? strchr(gtid + 1, '\t') : NULL;
	if (!gtid)
		return fault_set(&c->process.call.fault, FAULT_GENERIC, -EINVAL,
				 "cannot read the GTID position of the copy from %s", path);
	gtid++;
	gtid[strcspn(gtid, "\n")] = '\0';
	if (gtid_parse(&set, gtid) || gtid_unite(&set, &c->had) || !gtid_covers(&set, &c->written))
		return fault_set(
			&c->process.call.fault, FAULT_GENERIC, -EINVAL,
			"the copy is outdated: its position %.80s lacks transactions of the primary",
			gtid);
	buf_clear(text);
	gtid_print(&set, text);
	return buf_error(text);
}

static int joiner_finish(struct joiner *c)
{
	struct context *ctx = &c->process.ctx;
	const struct node_state state = {.ledger = ctx->ledger, .state = STATE_FOLLOWING};
	AUTO_RECORD struct record copied = RECORD_INIT;
	AUTO_BUF struct buf position = BUF_INIT, binlog_state = BUF_INIT;
	AUTO_CLOSE int root = -1, data = -1;
	int r = 0;

	if (c->process.config->resync == RESYNC_BACKUP) {
		r = joiner_read_position(c, &position);
		if (r)
			return r;
		r = binlog_state_add(&c->binlog_state, position.data);
	}
	binlog_state_print_common(&c->binlog_state, &c->binlog_state, &binlog_state);
	if (!r)
		r = staging_enter(&c->staging, &root, &data);
	if (!r)
		r = node_state_save(&state, data);
	if (!r)
		r = record_set(&copied, "from", c->donor->name);
	if (!r)
		r = record_set(&copied, "position", position.data);
	if (!r)
		r = record_set(&copied, "lineage", binlog_state.data);
	return r ? fault_set(ctx->fault, FAULT_GENERIC, r, "%s: %s", c->staging.data,
			     strerror(-r)) :
		   staging_finish(&c->staging, &copied, ctx->fault);
}

static int joiner_backup(struct joiner *c, int fd)
{
	int r = joiner_drop_privileges(c);

	if (!r)
		r = joiner_stream(c, fd);
	return r ? r : joiner_recover(c);
}

static int joiner_clone(struct joiner *c)
{
	AUTO_CLOSE int root = -1, data = -1;
	int r = staging_enter(&c->staging, &root, &data);

	if (!r && unlinkat(root, "data", AT_REMOVEDIR) < 0) /* CLONE creates it */
		r = -errno;
	if (r)
		return fault_set(c->process.ctx.fault, FAULT_GENERIC, r, "%s: %s", c->staging.data,
				 strerror(-r));
	return clone_into(&c->process, c->donor, c->staging.data);
}

static int joiner_copy(struct joiner *c)
{
	const bool backup = c->process.config->resync == RESYNC_BACKUP;
	AUTO_CLOSE int fd = -1;
	int r = joiner_prepare(c), found;

	if (r)
		return r;
	if (staging_is_complete(&c->staging))
		return 0;
	if (backup != (c->process.ctx.dialect->gtid == GTID_MARIADB))
		return fault_set(c->process.ctx.fault, FAULT_ARGS, -EINVAL,
				 "resync must be backup for MariaDB, clone for MySQL");
	found = joiner_find_donor(c);
	if (found < 0)
		return found;
	fd = backup ? found : -1;
	r = staging_begin(&c->staging, c->process.ctx.fault);
	if (!r)
		r = backup ? joiner_backup(c, fd) : joiner_clone(c);
	return r ? r : joiner_finish(c);
}

int joiner_run(void)
{
	struct joiner *c = calloc(1, sizeof(*c));
	int r = c ? copy_process_open(&c->process) : -ENOMEM;

	if (!c)
		return EXIT_FAILURE;
	if (!r)
		r = joiner_copy(c);
	if (r && *c->staging.root)
		staging_discard(&c->staging);
	binlog_state_release(&c->binlog_state);
	gtid_release(&c->written);
	gtid_release(&c->had);
	r = copy_process_end(&c->process, r);
	free(c);
	return r;
}
