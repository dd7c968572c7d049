// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <fts.h>
#include <poll.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/line.h"
#include "base/num.h"
#include "mysql/copy/backup_changes.h"
#include "mysql/copy/backup_options.h"
#include "mysql/copy/copy_process.h"
#include "mysql/copy/rebuild.h"
#include "mysql/copy/table_files.h"
#include "mysql/copy/tls.h"

#define BACKUP_OPTION_LENGTH_MAX (PATH_MAX + 40)
#define BACKUP_LOG_BYTES_MAX (256 << 20)
#define READ_OPTIONS_TIMEOUT_MS 10000

int donor_estimate_size(const struct mysql_config *config, struct fault *fault, long long *ret_size)
{
	char *const paths[] = {(char *)(uintptr_t)config->datadir, NULL};
	FTS *tree = fts_open(paths, FTS_COMFOLLOW | FTS_PHYSICAL | FTS_XDEV | FTS_NOCHDIR, NULL);
	uid_t user = 0;
	struct stat st;
	int r = 0;

	for (FTSENT *entry; !r && tree && (entry = fts_read(tree));) {
		if (entry->fts_level == 0)
			user = entry->fts_statp->st_uid;
		if (entry->fts_level == 1 && *entry->fts_name == '.')
			(void)fts_set(tree, entry, FTS_SKIP); /* staged and previous data */
		/* Databases and tablespaces count, but no logs. */
		if (entry->fts_info == FTS_F &&
		    (entry->fts_level > 1 || !strncmp(entry->fts_name, "ibdata", 6) ||
		     !strncmp(entry->fts_name, "undo", 4)))
			*ret_size += (long long)entry->fts_statp->st_blocks * 512;
		/* As root, mariadb-backup would follow a link to a file that the server cannot read. */
		if (user && entry->fts_info == FTS_SL && !stat(entry->fts_path, &st) &&
		    st.st_uid != user && !(st.st_mode & S_IROTH))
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
static int send_stream(struct copy_process *p, struct tls_psk_conn *tls, struct subprocess *backup)
{
	struct pollfd polled = {.fd = backup->parent_pipe_fd, .events = POLLIN};
	struct fault *fault = p->ctx.fault;
	char bytes[TLS_PSK_MESSAGE_MAX];
	ssize_t n = 1;
	int r = 0;

	while (!r && n > 0) {
		if (poll(&polled, 1, COPY_KEEPALIVE_INTERVAL_MS) == 0) {
			r = tls_psk_send(tls, COPY_MESSAGE_KEEPALIVE, NULL, 0, fault);
			continue;
		}
		n = read(backup->parent_pipe_fd, bytes, sizeof(bytes));
		if (n > 0)
			r = tls_psk_send(tls, COPY_MESSAGE_STREAM_DATA, bytes, (size_t)n, fault);
		p->bytes_done += n > 0 ? n : 0;
		copy_process_report_progress(p, false, "give");
	}
	return r;
}

/*
 * Creates the target directory, which mariadb-backup needs even when it writes a stream, and which
 * its user must own. Returns 0, or -errno with the fault set.
 */
static int make_target_dir(struct copy_process *p, const struct passwd *user, char path[PATH_MAX])
{
	(void)snprintf(path, PATH_MAX, "%s.donate%s%s", p->ocf_call.record_path, user ? "/" : "",
		       user ? user->pw_name : "");
	if ((mkdir(path, user ? 0700 : 0711) < 0 && errno != EEXIST) ||
	    (user && lchown(path, user->pw_uid, user->pw_gid) < 0))
		return fault_set_errno(p->ctx.fault, -errno, "%s", path);
	return 0;
}

/* Writes the backup's option file next to its target directory, where only root can replace it. */
static int write_option_file(struct copy_process *p, const struct passwd *user, const char *path)
{
	const struct deadline deadline = deadline_in(READ_OPTIONS_TIMEOUT_MS);
	AUTO_BUF struct buf text = BUF_INIT;
	int r = backup_options_compose(p->ctx.config, &deadline, p->ctx.fault, &text);

	if (r)
		return r;
	r = file_replace(path, text.data, text.length);
	if (!r && user && lchown(path, user->pw_uid, user->pw_gid) < 0)
		r = -errno;
	return fault_set_errno(p->ctx.fault, r, "%s", path);
}

static int check_changes_during_backup(struct copy_process *p, const struct subprocess *backup,
				       time_t start)
{
	AUTO_BUF struct buf log = BUF_INIT;
	struct backup_times times = {start, start};

	if (!lseek(backup->stderr_memfd, 0, SEEK_SET) &&
	    !file_read_fd(backup->stderr_memfd, BACKUP_LOG_BYTES_MAX, &log))
		times.flush_stage = backup_changes_find_flush_stage(log.data, start);
	return backup_changes_check(p->ctx.config->datadir, &times, p->ctx.fault);
}

/*
 * Streams a backup, running mariadb-backup as `user` (NULL: root). The backup is consistent as of
 * the end of the stream.
 */
static int donor_stream_backup_as_user(struct copy_process *p, struct tls_psk_conn *tls,
				       const struct passwd *user)
{
	const struct mysql_config *c = p->ctx.config;
	char target[PATH_MAX], options[BACKUP_OPTION_LENGTH_MAX], socket[BACKUP_OPTION_LENGTH_MAX];
	char data[BACKUP_OPTION_LENGTH_MAX], directory[BACKUP_OPTION_LENGTH_MAX],
		login[BACKUP_OPTION_LENGTH_MAX], option_file[PATH_MAX + 8];
	const char *const argv[] = {MARIADB_BACKUP_PATH,
				    options,
				    "--backup",
				    "--stream=xbstream",
				    "--databases-exclude=lost+found", /* only root can read it */
				    socket,
				    data,
				    directory,
				    c->sql_option_file ? NULL : login,
				    NULL};
	AUTO_SUBPROCESS struct subprocess backup = SUBPROCESS_INIT;
	const time_t start = backup_changes_await_start();
	int r = make_target_dir(p, user, target);

	STR_CONCAT(option_file, target, ".cnf");
	STR_CONCAT(options, "--defaults-file=", option_file);
	STR_CONCAT(socket, "--socket=", c->socket);
	STR_CONCAT(data, "--datadir=", c->datadir);
	STR_CONCAT(directory, "--target-dir=", target);
	STR_CONCAT(login, "--user=", user ? user->pw_name : c->sql_user);
	if (!r)
		r = write_option_file(p, user, option_file);
	if (!r)
		r = subprocess_start(&backup, argv, SUBPROCESS_PIPE_STDOUT, user, p->ctx.fault);
	if (!r)
		r = send_stream(p, tls, &backup);
	if (!r)
		r = subprocess_finish(&backup, p->ctx.fault);
	file_remove(option_file);
	return r ? r : check_changes_during_backup(p, &backup, start);
}

struct table_list_sender {
	struct tls_psk_conn *tls;
	struct fault *fault;
};

static int send_table_file_name(const char *file, void *data)
{
	const struct table_list_sender *sender = data;

	return tls_psk_send(sender->tls, COPY_MESSAGE_KEEPALIVE, file, strlen(file), sender->fault);
}

/* Tells the joiner which files the backup that started at that time must contain. */
static int donor_send_table_list(struct copy_process *p, struct tls_psk_conn *tls,
				 const struct timespec *backup_start)
{
	struct table_list_sender sender = {tls, p->ctx.fault};
	const char *datadir = p->ctx.config->datadir;
	const int r =
		table_files_for_each_stable(datadir, backup_start, send_table_file_name, &sender);

	if (p->ctx.fault->kind)
		return r;
	return fault_set_errno(p->ctx.fault, r, "cannot list the tables in %s", datadir);
}

/*
 * Runs the backup as the server's user, so that a link planted in the data directory cannot expose
 * files that the server cannot read. MariaDB's installation creates a passwordless account for that
 * user. If this fails before any data was sent, the backup is retried as root.
 */
static int donor_stream_backup(struct copy_process *p, struct tls_psk_conn *tls)
{
	const struct mysql_config *c = p->ctx.config;
	const struct passwd *user = c->sql_option_file ? NULL : getpwnam(c->user);
	struct timespec start;
	char size[24];
	int r = table_files_check_copyable(c, c->datadir, p->ctx.fault);

	(void)clock_gettime(CLOCK_REALTIME_COARSE, &start);
	p->bytes_done = p->bytes_total = 0;
	if (!r && p->ctx.status.read_only)
		r = table_files_check_copyable_from_replica(c->datadir, p->ctx.fault);
	if (!r)
		r = donor_estimate_size(c, p->ctx.fault, &p->bytes_total);
	(void)num_format((uint64_t)p->bytes_total, size);
	if (!r)
		r = tls_psk_send(tls, COPY_MESSAGE_STREAM_SIZE, size, strlen(size), p->ctx.fault);
	if (r)
		return r;
	r = user && user->pw_uid ? donor_stream_backup_as_user(p, tls, user) : -EACCES;
	if (r && !p->bytes_done) {
		p->ocf_call.fault = FAULT_INIT;
		r = donor_stream_backup_as_user(p, tls, NULL);
	}
	if (!r)
		r = donor_send_table_list(p, tls, &start);
	return r ? r : tls_psk_send(tls, COPY_MESSAGE_END, NULL, 0, p->ctx.fault);
}

/* Reads the request, and checks that it comes from a listed node and names this resource. */
static int donor_read_request(struct copy_process *p, struct tls_psk_conn *tls,
			      struct backup_request *request)
{
	char message[TLS_PSK_MESSAGE_MAX + 1];
	enum copy_message_type kind;
	size_t length;
	bool automatic;
	int r = tls_psk_receive(tls, &kind, message, &length, p->ctx.fault);

	if (r)
		return r;
	if (kind != COPY_MESSAGE_REQUEST || copy_parse_backup_request(message, request) ||
	    !config_find_node(&p->ctx.nodes, request->joiner_node))
		return context_fail(
			&p->ctx, -EPROTO,
			"invalid copy request, or the requesting node is not in the donor's node_list");
	if ((int)strlen(request->resource) != resource_name_length(p->ocf_call.instance) ||
	    strncmp(request->resource, p->ocf_call.instance, strlen(request->resource)) != 0)
		return context_fail(&p->ctx, -ENOENT,
				    "the donor does not serve resource %.80s on this resync_port",
				    request->resource);
	automatic = strlen(message) < length &&
		    !strcmp(strchr(message, '\0') + 1, BACKUP_REQUEST_AUTOMATIC);
	r = copy_connect_read_status(p);
	return r || !automatic ? r : rebuild_require_harmless_backup(&p->ctx);
}

static void donor_serve(struct copy_process *p, struct tls_psk_conn *tls)
{
	struct backup_request request = {.joiner_node = ""};
	struct fault *fault = p->ctx.fault;
	int r = donor_read_request(p, tls, &request);

	p->peer = request.joiner_node;
	if (!r)
		r = donor_stream_backup(p, tls);
	p->peer = NULL;
	sql_close(&p->ctx.sql);
	if (r && r != -ECONNRESET)
		(void)tls_psk_send(tls, COPY_MESSAGE_FAILED, fault->reason, strlen(fault->reason),
				   NULL);
	if (r && !rebuild_is_refusal(fault->reason))
		log_line(&p->ocf_call.log, LOG_WARNING, "sending a full copy failed: %s",
			 fault->reason);
	*fault = FAULT_INIT;
	(void)puts("idle");
}

/* Listens on this node's address in node_list, or on all addresses if it cannot bind to that one. */
int donor_listen_and_serve(struct copy_process *p)
{
	const struct config_node *self = config_find_node(&p->ctx.nodes, p->ctx.local_node);
	const int port = p->ctx.config->resync_port;
	AUTO_TLS_LISTENER struct tls_listener listener = {
		.fd = self ? copy_process_open_socket(self->address, port, true) : -1,
		.options = {.is_server = true,
			    .secret = p->ctx.repl_password,
			    .timeout_ms = COPY_HANDSHAKE_TIMEOUT_MS},
		.log = &p->ocf_call.log,
	};
	char target[PATH_MAX];
	int r = make_target_dir(p, NULL, target);

	if (listener.fd < 0)
		listener.fd = copy_process_open_socket(NULL, port, true);
	if (!r && listener.fd < 0)
		r = fault_set(p->ctx.fault, FAULT_ARGS, listener.fd,
			      "resync_port: cannot listen on port %d: %s", port,
			      strerror(-listener.fd));
	while (!r) {
		AUTO_TLS_PSK_CONN struct tls_psk_conn *tls = NULL;

		r = tls_listener_accept(&listener, p->ctx.fault, &tls);
		if (!r)
			donor_serve(p, tls);
	}
	return r;
}
