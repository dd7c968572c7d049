// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/errant.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/owned_dir.h"
#include "host/spawn.h"
#include "mysql/context.h"
#include "mysql/roles/errant_file.h"
#include "mysql/roles/proof.h"
#include "mysql/server/dialect.h"
#include "mysql/server/logfile.h"
#include "mysql/server/relay.h"
#include "mysql/server/rows.h"
#include "mysql/server/sql.h"
#include "ocf/call.h"

#define ERRANT_READER "/usr/bin/mariadb-binlog"
#define ERRANT_CLIENT "/usr/bin/mariadb"
#define ERRANT_ARGUMENTS 64
/* Newer clients require TLS, even on a UNIX socket, unless verification is disabled. */
#define ERRANT_WITHOUT_TLS "--loose-skip-ssl-verify-server-cert"
#define ERRANT_UNPRINTABLE "a table name contains control characters"

static int errant_run(struct context *ctx, const struct spawn_plan *plan)
{
	AUTO_BUF struct buf output = BUF_INIT;
	int status = 0, r;

	call_hide_secrets(ctx->call);
	r = spawn_run_plan(plan, &ctx->deadline, &output, &status);
	if (r)
		return fault_set(ctx->fault, r == -ETIMEDOUT ? FAULT_TIMEOUT : FAULT_GENERIC, r,
				 "%s: %s", plan->argv[0], strerror(-r));
	if (!WIFEXITED(status) || WEXITSTATUS(status))
		return fault_set(ctx->fault, FAULT_GENERIC, -EIO, "%s: %.160s", plan->argv[0],
				 output.length ? output.data : "failed without output");
	return 0;
}

/* The mariadb-binlog command line: options, then the files that contain the errant transactions. */
struct errant_command {
	const char *argv[ERRANT_ARGUMENTS + 1];
	char *files[ERRANT_ARGUMENTS];
	size_t count, owned;
};

static void errant_release(struct errant_command *command)
{
	while (command->owned)
		free(command->files[--command->owned]);
}

static int errant_add_files(struct context *ctx, const struct errant_home *home,
			    struct errant_command *command, const char *first)
{
	AUTO_BUF struct buf text = BUF_INIT;
	int r = logfile_read_index(&home->logs, &text, ctx->fault);
	char *rest = text.data, *line;
	bool found = false;

	while (!r && (line = strsep(&rest, "\n"))) {
		found |= !strcmp(line, first);
		if (!found || !*line)
			continue;
		if (command->count == ERRANT_ARGUMENTS)
			return fault_set(ctx->fault, FAULT_GENERIC, -E2BIG,
					 "errant transactions span too many binary log files");
		command->files[command->owned] = logfile_path(&home->logs, line);
		if (!command->files[command->owned])
			return errant_no_memory(ctx);
		command->argv[command->count++] = command->files[command->owned++];
	}
	return r;
}

/*
 * Writes the errant transactions (`tail`) to `output` as SQL. Runs mariadb-binlog as the server's
 * user, with `how` as an additional option.
 */
static int errant_read(struct context *ctx, const struct errant_home *home,
		       const struct relay *tail, const char *how, int output)
{
	CLEANUP(errant_release) struct errant_command command = {.count = 0};
	const struct spawn_plan plan = {.argv = command.argv,
					.input = -1,
					.output = output,
					.user = home->logs.user,
					.group = home->group};
	AUTO_BUF struct buf start = BUF_INIT;
	int r;

	buf_addf(&start, "--start-position=%" PRIu64, tail->position);
	if (buf_error(&start))
		return errant_no_memory(ctx);
	command.argv[command.count++] = ERRANT_READER;
	command.argv[command.count++] = "--no-defaults";
	command.argv[command.count++] = how;
	command.argv[command.count++] = start.data;
	r = errant_add_files(ctx, home, &command, tail->file);
	return r ? r : errant_run(ctx, &plan);
}

/* Saves one binary log file as quorate.errant-TIME.binlog. `why` is the reason that is logged. */
static int errant_copy(struct context *ctx, const struct errant_home *home, const char *from,
		       const char *why)
{
	AUTO_FREE char *path = NULL;
	AUTO_CLOSE int in = -1, out = -1;
	ssize_t n = 1;
	int r = owned_file_open(from, home->logs.user, &in);

	if (r)
		return errant_failed(ctx, from, r);
	r = errant_create(ctx, home, "binlog", &path, &out);
	if (r)
		return r;
	while (n > 0)
		n = copy_file_range(in, NULL, out, NULL, 1U << 20, 0);
	if (n < 0 || fsync(out) < 0)
		return errant_failed(ctx, path, -errno);
	log_line(&ctx->call->log, LOG_WARNING, "%s: saved the end of the binary log in %s", why,
		 path);
	return 0;
}

/* Saves the binary log files from `first` onwards, or only the last file if `first` is NULL. */
static int errant_copy_files(struct context *ctx, const struct errant_home *home, const char *first,
			     const char *why)
{
	CLEANUP(errant_release) struct errant_command files = {.count = 0};
	AUTO_BUF struct buf text = BUF_INIT;
	int r = logfile_read_index(&home->logs, &text, ctx->fault);

	if (r)
		return r;
	if (!first) {
		while (text.length && text.data[text.length - 1] == '\n')
			text.data[--text.length] = '\0';
		first = text.length ? strrchr(text.data, '\n') : "";
		first = first ? first + (*first == '\n') : text.data;
	}
	r = errant_add_files(ctx, home, &files, first);
	for (size_t i = 0; !r && i < files.owned; i++)
		r = errant_copy(ctx, home, files.files[i], why);
	return r;
}

/*
 * Saves the errant transactions as SQL. If a table name could escape from a comment and inject a
 * statement, copies the binary log files instead.
 */
static int errant_save(struct context *ctx, const struct errant_home *home,
		       const struct relay *tail)
{
	AUTO_FREE char *path = NULL;
	AUTO_CLOSE int fd = -1;
	int r;

	if (tail->unprintable)
		return errant_copy_files(ctx, home, tail->file, ERRANT_UNPRINTABLE);
	r = errant_create(ctx, home, "sql", &path, &fd);
	if (!r) /* --verbose adds the changed rows as comments */
		r = errant_read(ctx, home, tail, "--verbose", fd);
	if (!r && fsync(fd) < 0)
		r = errant_failed(ctx, path, -errno);
	if (!r)
		log_line(&ctx->call->log, LOG_WARNING,
			 "%" PRIu64 " errant transaction(s) (%s to %s) saved in %s", tail->count,
			 tail->from, tail->to, path);
	return r;
}

int errant_keep(struct context *ctx, const struct binlog_state *theirs)
{
	AUTO_ERRANT_HOME struct errant_home home = ERRANT_HOME_INIT;
	AUTO_RELAY struct relay tail = {.undrained = false};
	AUTO_BUF struct buf index = BUF_INIT;
	int r = errant_open(ctx, &home);

	if (!r)
		r = errant_find_logs(ctx, &home, &index);
	if (r)
		return r == -ENOENT ? 0 : r;
	if (!theirs->count)
		return errant_copy_files(
			ctx, &home, NULL,
			"cannot identify errant transactions without the GTID history of another node");
	r = relay_read_tail(&tail, &home.logs, theirs, ctx->fault);
	return r || !tail.undrained ? r : errant_save(ctx, &home, &tail);
}

/*
 * Runs the flashback statements without logging them. Binary mode keeps the client from
 * interpreting a name as a client command.
 */
static int errant_undo(struct context *ctx, const struct errant_home *home,
		       const struct relay *tail)
{
	const struct mysql_config *c = ctx->config;
	AUTO_BUF struct buf login = BUF_INIT, socket = BUF_INIT;
	AUTO_FREE char *path = NULL;
	AUTO_CLOSE int fd = -1;
	int r = errant_create(ctx, home, "undo", &path, &fd);

	if (r)
		return r;
	(void)unlinkat(home->dir, strrchr(path, '/') + 1, 0);
	r = errant_read(ctx, home, tail, "--flashback", fd);
	buf_addf(&login, c->sql_option_file ? "--defaults-file=%s" : "--no-defaults",
		 c->sql_option_file);
	buf_addf(&socket, "--socket=%s", c->socket);
	if (!r && (buf_error(&login) || buf_error(&socket)))
		r = errant_no_memory(ctx);
	if (!r && lseek(fd, 0, SEEK_SET) < 0)
		r = errant_failed(ctx, path, -errno);
	/*
	 * Mark the data as tainted until the flashback is complete: it is not logged, so an
	 * interrupted one can be neither resumed nor repeated.
	 */
	if (!r)
		r = proof_taint(ctx, true);
	if (!r) {
		const char *const argv[] = {
			ERRANT_CLIENT,	    login.data,
			socket.data,	    "--init-command=SET sql_log_bin=0",
			"--binary-mode",    "--loose-sandbox", /* older clients only warn */
			ERRANT_WITHOUT_TLS, c->sql_option_file ? NULL : "--user",
			c->sql_user,	    NULL};
		const struct spawn_plan plan = {.argv = argv, .input = fd, .output = -1};

		if (errant_run(ctx, &plan)) {
			fault_prefix(ctx->fault, "cannot roll back errant transactions: ");
			r = -ESTALE;
		}
	}
	return r;
}

/* Resets the server's GTID history to the last position that it shares with the primary. */
static int errant_forget(struct context *ctx, const struct view *writer,
			 const struct gtid_set *common)
{
	AUTO_BUF struct buf state = BUF_INIT, position = BUF_INIT, a = BUF_INIT, b = BUF_INIT;
	int r;

	binlog_state_print_common(&ctx->view.binlog_state, &writer->binlog_state, &state);
	gtid_print(common, &position);
	sql_quote(&a, state.data);
	sql_quote(&b, position.data);
	r = buf_error(&a) || buf_error(&b) ? errant_no_memory(ctx) : 0;
	if (!r)
		r = context_execute(ctx, "RESET MASTER");
	if (!r)
		r = context_execute(ctx, "SET GLOBAL gtid_binlog_state=%s", a.data);
	return r ? r : context_execute(ctx, "SET GLOBAL gtid_slave_pos=%s", b.data);
}

static int errant_refuse(struct context *ctx, const char *why)
{
	return fault_set(ctx->fault, FAULT_GENERIC, -ESTALE,
			 "cannot roll back errant transactions: %s", why);
}

/* Finds the last position that this server shares with the primary. */
static int errant_find_common(struct context *ctx, const struct view *primary,
			      struct gtid_set *common)
{
	const struct view *v = &ctx->view;

	if (v->errant && view_contains(primary, &v->applied))
		return gtid_unite(common, &v->applied) ? errant_no_memory(ctx) : 0;
	if (binlog_state_common(&v->binlog_state, &primary->binlog_state, common))
		return errant_refuse(ctx, "the history of the primary does not go back far enough");
	return 0;
}

/* Returns why flashback cannot undo the errant transactions, or NULL. */
static const char *errant_obstacle(const struct relay *tail, const char *image)
{
	if (tail->interleaved)
		return "replicated transactions were applied after the errant ones";
	if (tail->unprintable)
		return ERRANT_UNPRINTABLE;
	if (tail->statements)
		return "the transactions contain statements other than row changes";
	if (tail->maintenance < tail->count && (!image || strcasecmp(image, "FULL") != 0))
		return "binlog_row_image is not FULL";
	return NULL;
}

/*
 * Saves errant data changes and, if possible, undoes them. A monitor returns -ESTALE instead, which
 * leaves them to the following restart: its short timeout could interrupt a flashback.
 */
static int errant_remove(struct context *ctx, const struct errant_home *home,
			 const struct relay *tail, const char *image)
{
	const char *obstacle = errant_obstacle(tail, image);
	int r;

	if (!obstacle && tail->maintenance == tail->count)
		return 0;
	if (context_is_action(ctx, "monitor"))
		return fault_set(ctx->fault, FAULT_GENERIC, -ESTALE,
				 "errant transactions have changed data on this replica: %s to %s",
				 tail->from, tail->to);
	if (!obstacle && ctx->config->rejoin != REJOIN_AUTO)
		obstacle = "they change data, which requires rejoin=auto";
	r = errant_save(ctx, home, tail);
	if (r)
		return r;
	return obstacle ? errant_refuse(ctx, obstacle) : errant_undo(ctx, home, tail);
}

/* Finds the errant transactions of the running server. `home` borrows from `settings`. */
static int errant_find(struct context *ctx, const struct view *primary, struct rows *settings,
		       struct errant_home *home, struct relay *tail)
{
	int r = sql_ask(
		ctx->sql, &ctx->deadline, ctx->fault, settings,
		"SELECT @@global.log_bin_index AS path, @@global.binlog_row_image AS image");

	home->logs.index = rows_get(settings, 0, "path");
	if (r || !home->logs.index)
		return r ? r : errant_refuse(ctx, "the binary log is off");
	r = errant_open(ctx, home);
	return r ? r : relay_read_tail(tail, &home->logs, &primary->binlog_state, ctx->fault);
}

int errant_export(struct context *ctx, const struct view *primary)
{
	AUTO_ERRANT_HOME struct errant_home home = ERRANT_HOME_INIT;
	AUTO_RELAY struct relay tail = {.undrained = false};
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const int r = errant_find(ctx, primary, &rows, &home, &tail);

	return r || tail.maintenance == tail.count ? r : errant_save(ctx, &home, &tail);
}

int errant_rollback(struct context *ctx, const struct view *primary)
{
	AUTO_GTID struct gtid_set common = GTID_SET_INIT(GTID_MARIADB);
	AUTO_ERRANT_HOME struct errant_home home = ERRANT_HOME_INIT;
	AUTO_RELAY struct relay tail = {.undrained = false};
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r = errant_find_common(ctx, primary, &common);

	if (!r)
		r = errant_find(ctx, primary, &rows, &home, &tail);
	if (!r && (!tail.undrained || tail.count < (uint64_t)ctx->view.errant))
		r = errant_refuse(ctx, "the transactions were purged from the binary log");
	if (!r)
		r = errant_remove(ctx, &home, &tail, rows_get(&rows, 0, "image"));
	if (!r)
		r = errant_forget(ctx, primary, &common);
	if (!r)
		r = proof_taint(ctx, false);
	if (!r)
		log_line(&ctx->call->log, LOG_WARNING,
			 "rolled back errant transactions %s to %s on this node", tail.from,
			 tail.to);
	return r ? r : context_observe(ctx);
}
