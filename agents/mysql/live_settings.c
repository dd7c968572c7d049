// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/live_settings.h"

#include <ctype.h>
#include <errno.h>
#include <regex.h>
#include <string.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/line.h"
#include "base/untrusted_dir.h"

#define PERSISTED_FILE_BYTES_MAX (1U << 20)
#define START_OPTIONS_PATTERN                                                                      \
	"((super_)?read_only|relay_log_(purge|recovery)|skip_(replica|slave)_start|"               \
	"rpl_semi_sync_(source|master)_enabled)"
#define PERSISTED_START_OPTIONS_QUERY                                                              \
	"SELECT variable_name AS name FROM performance_schema.persisted_variables "                \
	"WHERE variable_name RLIKE '^" START_OPTIONS_PATTERN "$'"

struct settings_check_scope live_settings_scope(const struct context *ctx,
						const struct dialect *dialect)
{
	const struct config_node *self = config_find_node(&ctx->nodes, ctx->local_node);

	return (struct settings_check_scope){
		.flavour = dialect->flavour,
		.checks_live_variables = true,
		.mysql_version_for_defaults = dialect->mysql_version_for_defaults,
		.uses_replication = context_uses_replication(ctx),
		.uses_tls = ctx->config->replication_require_ssl,
		.is_dual_primary = context_is_dual_primary(ctx),
		.uses_clone_plugin = ctx->config->resync == RESYNC_CLONE_PLUGIN,
		.node_addr_not_loopback = self && strncmp(self->address, "127.", 4) != 0,
	};
}

/* MariaDB has no variables for these options. Without the privilege to query them, they are unknown. */
static int add_binlog_filters(struct context *ctx, struct rows *variables)
{
	static const char *const names[] = {"binlog_do_db", "binlog_ignore_db"};
	AUTO_ROWS struct rows log = ROWS_INIT;
	const int r = context_try_query(ctx, &log, "SHOW MASTER STATUS");

	if (r && r != -EREMOTEIO)
		return r;
	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		const char *value = rows_get_or_empty(&log, 0, names[i]);

		if (rows_add_cell(variables, names[i], strlen(names[i])) ||
		    rows_add_cell(variables, value, strlen(value)))
			return fault_no_memory(ctx->fault);
	}
	return 0;
}

int live_settings_read(struct context *ctx, struct rows *variables)
{
	const int r = context_query(ctx, variables, "SHOW GLOBAL VARIABLES");

	return r || ctx->dialect->flavour != GTID_MARIADB ? r : add_binlog_filters(ctx, variables);
}

int live_settings_correct(struct context *ctx, const struct rows *variables)
{
	const struct settings_check_scope scope = live_settings_scope(ctx, ctx->dialect);
	int result = 0;

	for (const struct setting_correction *c = NULL;
	     (c = settings_next_correction(c, variables, &scope));) {
		const char *quote = isdigit((unsigned char)*c->safe_value) ? "" : "'";
		const int r = context_execute(ctx, "SET GLOBAL %s=%s%s%s", c->name, quote,
					      c->safe_value, quote);

		if (r) {
			fault_prepend(ctx->fault, "cannot set %s to %s: ", c->name, c->safe_value);
			result = r;
			continue;
		}
		context_log(ctx, LOG_WARNING, "changed %s from %.40s to %s: %s", c->name,
			    settings_get(variables, c->name), c->safe_value, c->reason);
	}
	return result;
}

static int read_persisted_file(const char *datadir, struct buf *text)
{
	AUTO_CLOSE int fd = -1;
	char path[PATH_MAX];
	struct stat home;
	int r;

	if (stat(datadir, &home) < 0)
		return -errno;
	(void)STR_CONCAT(path, datadir, "/mysqld-auto.cnf");
	r = file_open_as_user(path, home.st_uid, &fd);
	return r ? r : file_read_fd(fd, PERSISTED_FILE_BYTES_MAX, text);
}

/*
 * Avoids the query where possible. While it waits behind a stalled GRANT, it holds a mutex that blocks the
 * process list, and the watcher needs that list to end the stall.
 */
static bool start_option_may_be_persisted(const char *datadir)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const int r = read_persisted_file(datadir, &text);
	regex_t key;
	bool found;

	if (r == -ENOENT)
		return false;
	if (r || regcomp(&key, "\"" START_OPTIONS_PATTERN "\" *:", REG_EXTENDED | REG_NOSUB))
		return true;
	found = text.length && !regexec(&key, text.data, 0, NULL, 0);
	regfree(&key);
	return found;
}

int live_settings_reset_persisted(struct context *ctx)
{
	AUTO_ROWS struct rows persisted = ROWS_INIT;
	int r = 0;

	if (ctx->dialect->flavour != GTID_MYSQL ||
	    !start_option_may_be_persisted(ctx->config->datadir))
		return 0;
	/* An account that cannot read the list is no obstacle. */
	if (context_query(ctx, &persisted, PERSISTED_START_OPTIONS_QUERY))
		context_log_and_clear_fault(ctx, LOG_DEBUG);
	for (size_t i = 0; !r && i < rows_count(&persisted); i++) {
		const char *name = rows_get_or_empty(&persisted, i, "name");

		r = context_execute(ctx, "RESET PERSIST IF EXISTS %s", name);
		if (r)
			fault_prepend(ctx->fault, "cannot execute RESET PERSIST %s: ", name);
		else
			context_log(
				ctx, LOG_WARNING,
				"removed the persisted value of %s: the agent sets that variable",
				name);
	}
	return r ? r : (int)rows_count(&persisted);
}

int live_settings_undo_persisted(struct context *ctx)
{
	int r = live_settings_reset_persisted(ctx);

	if (!r)
		return 0;
	if (r < 0)
		context_log_and_clear_fault(ctx, LOG_WARNING);
	r = context_execute(ctx, "%s", ctx->dialect->disable_writes);
	if (!r)
		r = context_execute(ctx, "SET GLOBAL relay_log_purge=0");
	if (!r && ctx->status.semisync_source)
		r = context_execute(ctx, "SET GLOBAL %s_enabled=0",
				    ctx->dialect->semisync_source_prefix);
	return r ? r : context_read_server_status(ctx);
}

int live_settings_check_required(struct context *ctx, const struct rows *variables)
{
	const struct settings_check_scope scope = live_settings_scope(ctx, ctx->dialect);
	const struct setting_rule *rule = NULL;
	AUTO_BUF struct buf text = BUF_INIT;

	do
		rule = settings_next_violation(rule, variables, &scope);
	while (rule && !rule->is_fatal && !rule->degrades_node);
	if (!rule)
		return 0;
	settings_explain_violation(rule, variables, &scope, &text);
	return context_fail(ctx, -EINVAL, "%s", text.data);
}
