// SPDX-License-Identifier: BSD-3-Clause

#include <argz.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <pthread.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#include "base/file.h"
#include "base/num.h"
#include "mysql/copy/copy_process.h"
#include "mysql/copy/rebuild.h"
#include "mysql/copy/staging.h"
#include "mysql/copy/stream_filter.h"
#include "mysql/copy/table_files.h"
#include "mysql/copy/tls.h"
#include "mysql/server/process.h"
#include "ocf/role.h"

#define DONOR_CATCH_UP_TIMEOUT_MS 60000 /* time for a donor to catch up with the primary */
#define INSTANCE_LOCK_TIMEOUT_MS 60000
#define BACKUP_INFO_BYTES_MAX 65536
#define CLONE_TIMEOUT_MS (7LL * 24 * 3600 * 1000)
#define CLONE_PROGRESS_QUERY_TIMEOUT_MS 5000

struct joiner {
	struct copy_process *process;
	struct context *ctx; /* of the process */
	struct staging staging;
	char staged_datadir[PATH_MAX + 64];
	const struct config_node *donor;
	int donor_fd; /* connected to the donor; -1 for CLONE, where the servers connect directly */
	struct server_status *donor_status;  /* before the copy started; one of the next two */
	struct server_status replica_status; /* of a replica that may be the donor */
	struct server_status primary_status; /* the primary after local replication stopped */
	struct buf required_files; /* the donor's table files, each terminated by a NUL byte */
	struct stream_filter stream_filter;
};

static void joiner_release(struct joiner *j)
{
	staging_close(&j->staging);
	cleanup_close(&j->donor_fd);
	status_release(&j->replica_status);
	status_release(&j->primary_status);
	buf_release(&j->required_files);
}

#define JOINER_INIT(owner)                                                                         \
	((struct joiner){.process = (owner),                                                       \
			 .ctx = &(owner)->ctx,                                                     \
			 .staging = STAGING_INIT,                                                  \
			 .required_files = BUF_INIT,                                               \
			 .donor_fd = -1})
#define AUTO_JOINER CLEANUP(joiner_release)

/*
 * Checks that a copy is possible, and reads the position that it must reach. The primary holds every
 * commit acknowledged so far, and this node has stopped acknowledging, unless this is only a check.
 */
static int joiner_check_preconditions(struct joiner *j, bool check_only)
{
	struct context *ctx = j->ctx;
	const struct config_node *primary;
	int r = staging_open(&j->staging, ctx->call, ctx->config);

	(void)snprintf(j->staged_datadir, sizeof(j->staged_datadir), "%s/data",
		       j->staging.copy_dir);
	if (!r)
		r = copy_connect_read_status(j->process);
	if (!r && !check_only &&
	    (!ctx->status.read_only || ctx->status.receiving || ctx->status.receiver_connecting))
		r = context_fail(ctx, -ECANCELED,
				 "full copy canceled: the local server is replicating or writable");
	if (!r)
		r = copy_check_prerequisites(ctx, ctx->dialect);
	if (!r)
		r = context_read_repl_state(ctx);
	primary = context_remote_primary(ctx);
	if (r)
		return r;
	if (!primary)
		return context_fail(ctx, -ENOENT,
				    "cannot make a full copy: no other node is the primary");
	r = context_query_peer_status(ctx, primary, DONOR_CATCH_UP_TIMEOUT_MS, &j->primary_status);
	if (r || !j->primary_status.read_only)
		return r;
	return context_fail(ctx, -EAGAIN, "cannot make a full copy: primary %s is read-only",
			    primary->name);
}

/* Waits for a replica to reach the primary's position, and records its state. */
static int joiner_await_and_check_replica(struct joiner *j, const struct config_node *node)
{
	struct context *ctx = j->ctx;
	struct server_status *status = &j->replica_status;
	int r = context_query_peer_status(ctx, node, DONOR_CATCH_UP_TIMEOUT_MS, status);

	if (r)
		return r;
	if (status->receiving && status->applying) {
		r = context_await_position(ctx, node, &j->primary_status.executed_gtids,
					   DONOR_CATCH_UP_TIMEOUT_MS);
		if (!r)
			r = context_query_peer_status(ctx, node, DONOR_CATCH_UP_TIMEOUT_MS, status);
	}
	if (!r && (!status->receiving || !status->applying || status->gtids_inconsistent ||
		   status->errant_count || !status->may_vote ||
		   !node_names_has(&ctx->repl.sync_set, node->name)))
		r = context_fail(ctx, -EAGAIN, "%s is not a working in-sync replica", node->name);
	return r;
}

static int joiner_connect(struct joiner *j, const struct config_node *node)
{
	struct context *ctx = j->ctx;
	const int port = ctx->config->resync_port;

	j->donor = node;
	j->donor_status = node == context_remote_primary(ctx) ? &j->primary_status :
								&j->replica_status;
	j->process->peer = node->name;
	if (ctx->config->resync != RESYNC_MARIABACKUP)
		return 0;
	j->donor_fd = copy_process_open_socket(node->address, port, false);
	if (j->donor_fd >= 0)
		return 0;
	return fault_set_errno(ctx->fault, j->donor_fd, "cannot connect to %s, port %d", node->name,
			       port);
}

static void log_skipped_donor(struct context *ctx)
{
	fault_prepend(ctx->fault, "skipping a node as the source of the full copy: ");
	context_log_and_clear_fault(ctx, LOG_INFO);
}

/* Selects and connects to a donor, preferring a replica to the primary. */
static int connect_to_best_donor(struct joiner *j)
{
	struct context *ctx = j->ctx;
	const struct config_node *primary = context_remote_primary(ctx);

	for (size_t i = 0; i < ctx->nodes.count; i++) {
		const struct config_node *node = &ctx->nodes.nodes[i];

		if (node == primary || !strcmp(node->name, ctx->local_node))
			continue;
		ctx->deadline = deadline_in(DONOR_CATCH_UP_TIMEOUT_MS);
		if (!joiner_await_and_check_replica(j, node) && !joiner_connect(j, node))
			return 0;
		log_skipped_donor(ctx);
	}
	return joiner_connect(j, primary);
}

/* Unpacking the data does not require root. */
static int joiner_drop_privileges(struct joiner *j)
{
	const struct passwd *user = getpwnam(j->ctx->config->user);

	if (geteuid() != 0)
		return 0;
	if (!user || initgroups(user->pw_name, user->pw_gid) < 0 || setgid(user->pw_gid) < 0 ||
	    setuid(user->pw_uid) < 0 || prctl(PR_SET_PDEATHSIG, SIGKILL) < 0 ||
	    prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) < 0)
		return fault_set(j->ctx->fault, FAULT_PERM, -EPERM,
				 "user: cannot switch to user %s", j->ctx->config->user);
	return 0;
}

static int unpack_stream_data(struct joiner *j, const char *bytes, size_t length,
			      struct subprocess *unpack)
{
	AUTO_BUF struct buf wanted = BUF_INIT;
	int r;

	stream_filter_add(&j->stream_filter, bytes, length, &wanted);
	if (buf_error(&wanted))
		return fault_no_memory(j->ctx->fault);
	r = file_write_fd(unpack->parent_pipe_fd, wanted.data, wanted.length);
	if (r && subprocess_finish(unpack, j->ctx->fault)) /* mbstream's own message says more */
		return -EIO;
	return fault_set_errno(j->ctx->fault, r, "%s", unpack->program);
}

/* Handles one message. Returns 0, 1 when the stream is complete, or -errno. */
static int receive_message(struct joiner *j, struct tls_psk_conn *tls, struct subprocess *unpack)
{
	struct fault *fault = j->ctx->fault;
	char message[TLS_PSK_MESSAGE_MAX + 1];
	enum copy_message_type kind;
	size_t length;
	int r = tls_psk_receive(tls, &kind, message, &length, fault);

	if (r)
		return r;
	switch (kind) {
	case COPY_MESSAGE_STREAM_SIZE:
		if (num_parse(message, 0, LLONG_MAX / 2, &j->process->bytes_total))
			return -EPROTO;
		return staging_check_space(&j->staging, j->process->bytes_total);
	case COPY_MESSAGE_STREAM_DATA:
		j->process->bytes_done += (long long)length;
		copy_process_report_progress(j->process, false, "receive");
		return unpack_stream_data(j, message, length, unpack);
	case COPY_MESSAGE_END:
		copy_process_report_progress(j->process, true, "receive");
		return 1;
	case COPY_MESSAGE_FAILED:
		if (rebuild_is_refusal(message))
			return context_fail(j->ctx, -EPERM, "%s", message);
		return context_fail(j->ctx, -EREMOTEIO, "%s: %s", j->donor->name, message);
	case COPY_MESSAGE_KEEPALIVE:
		copy_process_report_progress(j->process, false, "receive");
		if (*message)
			buf_add(&j->required_files, message, strlen(message) + 1);
		return fault_set_errno(fault, buf_error(&j->required_files),
				       "cannot store the donor's list of tables");
	default:
		return context_fail(j->ctx, -EPROTO, "unexpected message from donor %s",
				    j->donor->name);
	}
}

/* The backup's own option file names the donor's page size and encryption plugin. */
static int joiner_prepare_backup(struct joiner *j)
{
	char options[sizeof(j->staged_datadir) + 40], target[sizeof(j->staged_datadir) + 40];
	const char *const argv[] = {MARIADB_BACKUP_PATH, options, "--prepare", target, NULL};
	AUTO_SUBPROCESS struct subprocess prepare = SUBPROCESS_INIT;
	int r;

	(void)snprintf(options, sizeof(options), "--defaults-file=%s/backup-my.cnf",
		       j->staged_datadir);
	(void)snprintf(target, sizeof(target), "--target-dir=%s", j->staged_datadir);
	copy_process_report_progress(j->process, true, "prepare");
	r = subprocess_start(&prepare, argv, SUBPROCESS_NO_PIPE, NULL, j->ctx->fault);
	return r ? r : subprocess_finish(&prepare, j->ctx->fault);
}

/* Compares the prepared copy with the donor's list of tables, which the backup tool had no part in. */
static int joiner_verify_tables(struct joiner *j)
{
	const struct buf *files = &j->required_files;
	AUTO_CLOSE int root = -1, data = -1;
	const int r = staging_open_copy_dirs(&j->staging, &root, &data);

	if (r)
		return fault_set_errno(j->ctx->fault, r, "%s", j->staged_datadir);
	if (!files->length)
		context_log(
			j->ctx, LOG_WARNING,
			"cannot verify that the full copy contains every table: donor %s runs an earlier release of Quorate",
			j->donor->name);
	for (const char *file = NULL; (file = argz_next(files->data, files->length, file));)
		if (faccessat(data, file, F_OK, AT_SYMLINK_NOFOLLOW) < 0)
			return context_fail(
				j->ctx, -ENODATA,
				"the full copy is incomplete: it lacks %.100s of donor %s", file,
				j->donor->name);
	return table_files_check_copyable(j->ctx->config, j->staged_datadir, j->ctx->fault);
}

static int joiner_receive_stream(struct joiner *j)
{
	const char *const argv[] = {MBSTREAM_PATH, "-x", "-C", j->staged_datadir, NULL};
	AUTO_TLS_PSK_CONN struct tls_psk_conn *tls = NULL;
	AUTO_SUBPROCESS struct subprocess unpack = SUBPROCESS_INIT;
	struct fault *fault = j->ctx->fault;
	AUTO_BUF struct buf request = BUF_INIT;
	const struct tls_psk_options options = {.secret = j->ctx->repl_password,
						.timeout_ms = COPY_IDLE_TIMEOUT_MS};
	int r;

	buf_addf(&request, "backup %.*s %s", resource_name_length(j->process->ocf_call.instance),
		 j->process->ocf_call.instance, j->ctx->local_node);
	if (rebuild_is_automatic(j->ctx))
		buf_addf(&request, "%c" BACKUP_REQUEST_AUTOMATIC, 0);
	r = buf_error(&request) ? fault_no_memory(fault) :
				  tls_psk_open(TAKE_FD(j->donor_fd), &options, fault, &tls);
	if (!r)
		r = subprocess_start(&unpack, argv, SUBPROCESS_PIPE_STDIN, NULL, fault);
	if (!r)
		r = tls_psk_send(tls, COPY_MESSAGE_REQUEST, request.data, request.length, fault);
	while (!r)
		r = receive_message(j, tls, &unpack);
	tls_psk_close(&tls);
	return r > 0 ? subprocess_finish(&unpack, fault) : r;
}

/* If a replica declines before it has sent anything, the primary takes its place. */
static int joiner_fetch_backup(struct joiner *j)
{
	const struct config_node *primary = context_remote_primary(j->ctx);
	int r = joiner_drop_privileges(j);

	if (!r)
		r = joiner_receive_stream(j);
	if (r == -EREMOTEIO && !j->process->bytes_done && j->donor != primary) {
		log_skipped_donor(j->ctx);
		r = joiner_connect(j, primary);
		if (!r)
			r = joiner_receive_stream(j);
	}
	if (!r)
		r = joiner_prepare_backup(j);
	return r ? r : joiner_verify_tables(j);
}

/* Reads and verifies the backup's position, stored as tab-separated "FILE POSITION GTID". */
static int joiner_read_backup_gtids(struct joiner *j, struct buf *text)
{
	static const char *const names[] = {"mariadb_backup_binlog_info", "xtrabackup_binlog_info"};
	AUTO_GTID struct gtid_set set = GTID_SET_INIT(GTID_MARIADB);
	char path[sizeof(j->staged_datadir) + 64];
	char *gtid;
	int r = -ENOENT;

	for (size_t i = 0; r == -ENOENT && i < ARRAY_SIZE(names); i++) {
		(void)snprintf(path, sizeof(path), "%s/%s", j->staged_datadir, names[i]);
		r = file_read(path, BACKUP_INFO_BYTES_MAX, text);
	}
	gtid = r ? NULL : strchr(text->data, '\t');
	gtid = gtid ? strchr(gtid + 1, '\t') : NULL;
	if (!gtid)
		return context_fail(j->ctx, -EINVAL,
				    "cannot read the GTID position of the copy from %s", path);
	gtid++;
	gtid[strcspn(gtid, "\n")] = '\0';
	if (gtid_parse(&set, gtid) || gtid_merge(&set, &j->donor_status->executed_gtids) ||
	    !gtid_contains(&set, &j->primary_status.executed_gtids))
		return context_fail(
			j->ctx, -EINVAL,
			"the copy is outdated: its position %.80s lacks transactions of the primary",
			gtid);
	buf_clear(text);
	gtid_print(&set, text);
	return buf_error(text);
}

static int joiner_mark_copy_complete(struct joiner *j)
{
	struct context *ctx = j->ctx;
	const struct node_state state = {.repl = ctx->repl, .server_state = STATE_REPLICATING};
	AUTO_RECORD struct record copied = RECORD_INIT;
	AUTO_BUF struct buf position = BUF_INIT, binlog_state = BUF_INIT;
	AUTO_CLOSE int root = -1, data = -1;
	int r = 0;

	if (ctx->config->resync == RESYNC_MARIABACKUP) {
		r = joiner_read_backup_gtids(j, &position);
		if (r)
			return r;
		r = binlog_state_add_text(&j->donor_status->binlog_state, position.data);
	}
	binlog_state_print_common(&j->donor_status->binlog_state, &j->donor_status->binlog_state,
				  &binlog_state);
	if (!r)
		r = staging_open_copy_dirs(&j->staging, &root, &data);
	if (!r)
		r = node_state_save(&state, data);
	if (!r && (record_set(&copied, "from", j->donor->name) ||
		   record_set(&copied, "position", position.data) ||
		   record_set(&copied, "lineage", binlog_state.data)))
		r = -ENOMEM;
	return r ? fault_set_errno(ctx->fault, r, "%s", j->staged_datadir) :
		   staging_mark_complete(&j->staging, &copied);
}

struct clone_thread_args {
	struct context *ctx;
	const char *statement;
	int result;
};

static void *clone_thread(void *data)
{
	struct clone_thread_args *clone = data;

	clone->result = context_execute(clone->ctx, "%s", clone->statement);
	return NULL;
}

/* CLONE blocks its connection, so the progress is read over a second one. */
static int clone_with_progress(struct copy_process *process, const char *statement)
{
	struct clone_thread_args clone = {.ctx = &process->ctx, .statement = statement};
	struct context observer = {.config = process->ctx.config, .call = &process->ocf_call};
	struct timespec until;
	pthread_t thread;
	int r = pthread_create(&thread, NULL, clone_thread, &clone);

	if (r)
		return fault_set_errno(clone.ctx->fault, -r, "cannot create the clone thread");
	do {
		AUTO_ROWS struct rows rows = ROWS_INIT;

		observer.deadline = deadline_in(CLONE_PROGRESS_QUERY_TIMEOUT_MS);
		if (observer.sql || !context_connect(&observer, process_find(observer.config))) {
			(void)context_query(&observer, &rows,
					    "SELECT SUM(DATA) AS done, SUM(ESTIMATE) AS total "
					    "FROM performance_schema.clone_progress");
			process->bytes_done = rows_number(&rows, 0, "done", 0);
			process->bytes_total = rows_number(&rows, 0, "total", 0);
			copy_process_report_progress(process, false, "clone");
		}
		(void)clock_gettime(CLOCK_REALTIME, &until);
		until.tv_sec++;
	} while (pthread_timedjoin_np(thread, NULL, &until) == ETIMEDOUT);
	sql_close(&observer.sql);
	return clone.result;
}

/* Clones the donor into `path`, which must not exist. The local server keeps running. */
static int clone_into_directory(struct copy_process *process, const struct config_node *donor,
				const char *path)
{
	struct context *ctx = &process->ctx;
	AUTO_BUF struct buf statement = BUF_INIT;
	char list[sizeof(donor->address) + 16];
	int r;

	/* The statement contains the password, so it is sent only to the local socket. */
	buf_adds(&statement, "CLONE INSTANCE FROM ");
	sql_quote(&statement, ctx->config->replication_user);
	buf_adds(&statement, "@");
	sql_quote(&statement, donor->address);
	buf_addf(&statement, ":%d IDENTIFIED BY ", donor->port);
	sql_quote(&statement, ctx->repl_password);
	buf_adds(&statement, " DATA DIRECTORY = ");
	sql_quote(&statement, path);
	if (ctx->config->replication_require_ssl)
		buf_adds(&statement, " REQUIRE SSL");
	r = buf_error(&statement);
	(void)snprintf(list, sizeof(list), "%s:%d", donor->address, donor->port);
	ctx->deadline = deadline_in(CLONE_TIMEOUT_MS);
	if (!r)
		r = context_execute_with_literal(ctx, "SET GLOBAL clone_valid_donor_list=", list);
	if (r && sql_error_number(ctx->sql) == SQL_UNKNOWN_VARIABLE)
		r = fault_set(
			ctx->fault, FAULT_ARGS, r,
			"cannot clone: the clone plugin is not loaded; set plugin_load_add=mysql_clone.so on every node");
	if (!r)
		r = clone_with_progress(process, statement.data);
	explicit_bzero(statement.data, statement.length);
	return r;
}

/* CLONE refuses a path inside the data directory, so on a mount point the copy takes a detour. */
static int joiner_clone_from_donor(struct joiner *j)
{
	AUTO_STAGING_DIRS struct staging outside = STAGING_OUTSIDE_DATADIR_INIT;
	AUTO_CLOSE int root = -1, data = -1;
	char path[sizeof(j->staged_datadir)];
	int r = staging_open(&outside, j->staging.call, j->staging.config);

	if (!r && j->staging.datadir_is_mount_point)
		r = staging_create_dirs(&outside);
	if (r)
		return r;
	(void)snprintf(path, sizeof(path), "%s/data", outside.copy_dir);
	if (!staging_open_copy_dirs(&outside, &root, &data))
		(void)unlinkat(root, "data", AT_REMOVEDIR); /* CLONE creates it */
	r = clone_into_directory(j->process, j->donor, path);
	if (!j->staging.datadir_is_mount_point)
		return r;
	if (!r)
		r = staging_move_from_outside_datadir(&j->staging, &outside);
	staging_discard_incomplete(&outside);
	return r;
}

int joiner_receive_copy(struct copy_process *process)
{
	AUTO_JOINER struct joiner j = JOINER_INIT(process);
	int r = joiner_check_preconditions(&j, false);

	if (!r && staging_has_complete_copy(process->ctx.config))
		return 0;
	if (!r)
		r = rebuild_require_proof(&process->ctx, &j.primary_status);
	if (!r)
		r = connect_to_best_donor(&j);
	if (!r)
		r = staging_create_dirs(&j.staging);
	if (!r)
		r = process->ctx.config->resync == RESYNC_MARIABACKUP ? joiner_fetch_backup(&j) :
									joiner_clone_from_donor(&j);
	if (!r)
		r = joiner_mark_copy_complete(&j);
	if (r)
		staging_discard_incomplete(&j.staging);
	return r;
}

/* Asks the agent for a copy, if there is a donor, and room for one that is as large as the local data. */
int joiner_request_reinit(struct copy_process *process)
{
	AUTO_JOINER struct joiner j = JOINER_INIT(process);
	AUTO_STAGING_DIRS struct staging outside = STAGING_OUTSIDE_DATADIR_INIT;
	struct call *call = &process->ocf_call;
	const struct context *ctx = &process->ctx;
	long long size = 0;
	int r = joiner_check_preconditions(&j, true);

	if (!r && ctx->status.applying) /* so its tables are the primary's */
		r = table_files_check_copyable(ctx->config, ctx->config->datadir, &call->fault);
	if (!r)
		r = connect_to_best_donor(&j);
	if (!r)
		r = donor_estimate_size(process->ctx.config, &call->fault, &size);
	call->deadline = deadline_in(INSTANCE_LOCK_TIMEOUT_MS);
	if (!r)
		r = staging_check_space(&j.staging, size);
	if (!r && process->ctx.config->resync == RESYNC_CLONE_PLUGIN &&
	    !staging_open(&outside, call, process->ctx.config))
		r = staging_check_space(&outside, size);
	if (!r)
		r = role_lock_and_load_record(call);
	if (!r)
		r = run_record_store(call, copy_confirmed, true);
	return r ? r : run_record_store(call, reinit_requested, true);
}
