// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/roles/source.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "base/fault.h"
#include "mysql/context.h"
#include "mysql/server/dialect.h"
#include "mysql/server/sql.h"
#include "ocf/call.h"

#define SOURCE_RETRIES "86400" /* MySQL 8.4 gives up after 10 by default */

const struct gtid_set *source_position_of_writer(const struct context *ctx, struct view *theirs)
{
	const uint32_t own = (uint32_t)config_dual_primary_number(ctx->config, ctx->self);

	for (size_t i = 0; i < theirs->executed.count; i++) {
		struct gtid_range *range = &theirs->executed.ranges[i];

		for (size_t k = 0; range->domain == own && k < theirs->applied.count; k++) {
			const struct gtid_range *applied = &theirs->applied.ranges[k];

			if (applied->domain == own && applied->to < range->to)
				*range = *applied;
		}
	}
	return &theirs->executed;
}

/* Computes the lower of two positions in each GTID domain that both have. Returns 0 or -ENOMEM. */
static int source_common_position(const struct gtid_set *a, const struct gtid_set *b,
				  struct gtid_set *ret_shared)
{
	AUTO_BUF struct buf text = BUF_INIT;

	for (size_t i = 0; i < a->count; i++) {
		for (size_t k = 0; k < b->count; k++) {
			const struct gtid_range *one = &a->ranges[i], *other = &b->ranges[k];
			const struct gtid_range *lower = one->to < other->to ? one : other;

			if (one->domain == other->domain)
				buf_addf(&text, "%s%" PRIu32 "-%" PRIu32 "-%" PRIu64,
					 text.length ? "," : "", lower->domain, lower->server,
					 lower->to);
		}
	}
	return buf_error(&text) ? -ENOMEM : gtid_parse(ret_shared, text.data);
}

/*
 * Sets gtid_slave_pos, where replication resumes, to include the transactions written here as a
 * primary. In dual-primary mode, the other node may lack part of this node's domain.
 */
static int source_set_position(struct context *ctx, const struct gtid_set *theirs)
{
	AUTO_GTID struct gtid_set shared = GTID_SET_INIT(ctx->dialect->gtid);
	AUTO_BUF struct buf text = BUF_INIT, quoted = BUF_INIT;
	int r = 0;

	/* MySQL finds the position itself, but a restored backup names relay logs that it lacks. */
	if (ctx->dialect->gtid != GTID_MARIADB)
		return context_execute(ctx, "RESET REPLICA" DIALECT_OWN);
	if (theirs && source_common_position(&ctx->view.executed, theirs, &shared))
		return fault_set(ctx->fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	gtid_print(theirs ? &shared : &ctx->view.executed, &text);
	sql_quote(&quoted, text.data);
	/*
	 * Strict mode would reject a position that is behind this server's binary log in its own
	 * domain.
	 */
	if (theirs)
		r = context_execute(ctx, "SET GLOBAL gtid_strict_mode=0");
	if (!r)
		r = context_execute(ctx, "SET GLOBAL gtid_slave_pos=%s", quoted.data);
	if (!r) /* enable strict mode even if the agent did not start the server */
		r = context_execute(ctx, "SET GLOBAL gtid_strict_mode=1");
	return r;
}

static void source_ssl(const struct mysql_config *c, const char *word, struct buf *text)
{
	const struct {
		const char *name, *value;
	} files[] = {{"CA", c->ssl_ca}, {"CERT", c->ssl_cert}, {"KEY", c->ssl_key}};

	buf_addf(text, ", %s_SSL=%d", word, c->replication_require_ssl);
	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		if (!files[i].value)
			continue;
		buf_addf(text, ", %s_SSL_%s=", word, files[i].name);
		sql_quote(text, files[i].value);
	}
	if (c->ssl_verify != PARAM_UNSET_CHOICE)
		buf_addf(text, ", %s_SSL_VERIFY_SERVER_CERT=%d", word,
			 c->ssl_verify == CONFIG_TRUE);
}

/*
 * Sets the replication source. The statement contains the password, so it is sent only over the
 * local socket.
 */
static int source_point_at(struct context *ctx, const struct config_node *node)
{
	const bool maria = ctx->dialect->gtid == GTID_MARIADB;
	const char *word = maria ? "MASTER" : "SOURCE";
	AUTO_BUF struct buf text = BUF_INIT;
	int r;

	buf_addf(&text, "CHANGE %s TO %s_HOST=", maria ? "MASTER" : "REPLICATION SOURCE", word);
	sql_quote(&text, node->address);
	buf_addf(&text, ", %s_PORT=%d, %s_USER=", word, node->port, word);
	sql_quote(&text, ctx->config->replication_user);
	buf_addf(&text, ", %s_PASSWORD=", word);
	sql_quote(&text, ctx->password);
	buf_addf(&text, ", %s_CONNECT_RETRY=1, %s_HEARTBEAT_PERIOD=1, %s_DELAY=0", word, word,
		 word);
	source_ssl(ctx->config, word, &text);
	buf_adds(&text, maria ? ", MASTER_USE_GTID=slave_pos" :
				", SOURCE_AUTO_POSITION=1, GET_SOURCE_PUBLIC_KEY=1, "
				"SOURCE_RETRY_COUNT=" SOURCE_RETRIES DIALECT_OWN);
	r = buf_error(&text);
	if (!r)
		r = context_execute(ctx, "%s", text.data);
	explicit_bzero(text.data, text.length);
	return r;
}

int source_stop_other_channels(struct context *ctx)
{
	const bool maria = ctx->dialect->gtid == GTID_MARIADB;
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r = sql_ask(ctx->sql, &ctx->deadline, ctx->fault, &rows, "%s",
			ctx->dialect->all_channels);

	for (size_t i = 0; !r && i < rows_count(&rows); i++) {
		const char *name = rows_get(&rows, i, maria ? "Connection_name" : "Channel_Name");
		const char *io = rows_get(&rows, i, ctx->dialect->io_running);
		AUTO_BUF struct buf quoted = BUF_INIT;

		if (!name || !*name ||
		    (io && !strcmp(io, "No") && !rows_true(&rows, i, ctx->dialect->sql_running)))
			continue;
		sql_quote(&quoted, name);
		log_line(
			&ctx->call->log, LOG_WARNING,
			"stopping replication channel %s, which would write to a replica; set it up on the primary",
			quoted.data);
		r = buf_error(&quoted);
		if (!r)
			r = context_execute(ctx, "STOP %s %s",
					    maria ? "SLAVE" : "REPLICA FOR CHANNEL", quoted.data);
	}
	return r;
}

int source_acknowledge(struct context *ctx, bool acknowledges)
{
	return context_execute(ctx, "SET GLOBAL %s_enabled=%d", ctx->dialect->semi_slave,
			       acknowledges);
}

int source_aim(struct context *ctx, const struct config_node *node, const struct gtid_set *theirs)
{
	int r = ctx->view.read_only ? source_stop_other_channels(ctx) : 0;

	if (!r)
		r = source_set_position(ctx, theirs);
	return r ? r : source_point_at(ctx, node);
}
