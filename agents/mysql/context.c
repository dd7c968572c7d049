// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/context.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/secret.h"
#include "base/untrusted_dir.h"

#define DEFAULT_RELAY_APPLY_TIMEOUT_MS 1000
#define CONTEXT_DEADLINE_MARGIN_MS 300

int context_read_repl_password(struct context *ctx)
{
	const char *file = ctx->config->replication_passwd_file;
	AUTO_SECRET struct secret secret = SECRET_INIT;
	const int r = file ? secret_read_password(file, ctx->fault, &secret) : 0;
	const char *text = file ? secret.text : ctx->config->replication_passwd;

	if (r || !text)
		return r;
	if (strlen(text) >= sizeof(ctx->repl_password))
		return fault_set(ctx->fault, FAULT_ARGS, -EINVAL,
				 "the replication password is too long");
	(void)snprintf(ctx->repl_password, sizeof(ctx->repl_password), "%s", text);
	return 0;
}

/* A missing or unreadable state file is treated as that of a new node. */
void context_load_state(struct context *ctx)
{
	AUTO_CLOSE int dir = -1;
	int r = untrusted_dir_open(ctx->config->datadir, &dir);

	if (!r)
		r = node_state_load(&ctx->datadir_state, dir);
	if (r && r != -ENOENT)
		context_log(ctx, LOG_WARNING, "cannot read state file %s/" NODE_STATE_FILE ": %s",
			    ctx->config->datadir, strerror(-r));
	if (r)
		ctx->datadir_state = (struct node_state){.server_state = STATE_DOWN};
	if (!context_uses_elections(ctx))
		return;
	doubt_load(ctx);
	watermark_load(&ctx->datadir_required_gtids, ctx->call->instance);
	if (context_is_dual_primary(ctx))
		dual_record_load(ctx->call->instance, &ctx->dual);
	if (repl_state_load(ctx->call->instance, &ctx->repl) ||
	    ctx->repl.epoch < ctx->datadir_state.repl.epoch)
		ctx->repl = ctx->datadir_state.repl;
}

bool context_is_action(const struct context *ctx, const char *action)
{
	return !strcmp(ctx->call->action, action);
}

bool context_has_role(const struct context *ctx, enum recorded_role role)
{
	return run_record_get(ctx->call, role) == role;
}

bool context_server_in_repair(const struct call *call)
{
	return run_record_get(call, repair) == RECORDED_REPAIR_PENDING &&
	       run_record_get(call, role) != RECORDED_ROLE_NONE;
}

void context_set_apply_timeout(struct context *ctx, long long ms)
{
	ctx->apply_timeout_ms = MIN(ms, deadline_left_ms(&ctx->deadline) / 4);
}

void context_pause(int ms)
{
	(void)poll(NULL, 0, ms);
}

void context_log_and_clear_fault(struct context *ctx, int priority)
{
	if (ctx->fault->kind != FAULT_NONE)
		context_log(ctx, priority, "%s", ctx->fault->reason);
	*ctx->fault = FAULT_INIT;
}

const struct config_node *context_remote_primary(const struct context *ctx)
{
	if (!strcmp(ctx->repl.primary, ctx->local_node))
		return NULL;
	return config_find_node(&ctx->nodes, ctx->repl.primary);
}

const struct config_node *dual_primary_peer(const struct context *ctx)
{
	return &ctx->nodes.nodes[strcmp(ctx->nodes.nodes[0].name, ctx->local_node) ? 0 : 1];
}

bool context_is_in_sync_set(const struct context *ctx)
{
	return node_names_has(&ctx->repl.sync_set, ctx->local_node);
}

bool context_is_primary(const struct context *ctx)
{
	const long long ahead = ctx->repl.epoch - ctx->datadir_state.repl.epoch;
	const bool named = !strcmp(ctx->repl.primary, ctx->local_node);

	if (ctx->datadir_state.server_state != STATE_PRIMARY)
		return false;
	if (!context_is_dual_primary(ctx))
		return named && !ahead;
	/* A takeover stores its epoch before quorate.state, and a monitor may run in between. */
	return context_is_in_sync_set(ctx) && (!ahead || (named && ahead == 1));
}

bool replicates_from(const struct server_status *status, const struct config_node *node)
{
	return node && status->has_source && status->source_port == node->port &&
	       !strcmp(status->source_host, node->address);
}

int context_open(struct context *ctx, struct call *call, const struct mysql_config *config)
{
	return context_open_with_policy(ctx, call, config, policy_of_action(call->action));
}

int context_open_with_policy(struct context *ctx, struct call *call,
			     const struct mysql_config *config, const struct policy *policy)
{
	int r;

	*ctx = (struct context){
		.config = config, .call = call, .policy = *policy, .fault = &call->fault};
	ctx->deadline = deadline_minus_ms(&call->deadline, CONTEXT_DEADLINE_MARGIN_MS);
	ctx->apply_timeout_ms = DEFAULT_RELAY_APPLY_TIMEOUT_MS;
	config_local_node_name(ctx->local_node);
	r = config->node_list ? config_parse_nodes(config, &ctx->nodes, ctx->fault) : 0;
	if (!r) {
		r = context_read_repl_password(ctx);
		if (r && !policy->requires_password) {
			context_log_and_clear_fault(ctx, LOG_WARNING);
			r = 0;
		}
	}
	call_unsetenv_secrets(call); /* no child process needs them */
	if (!r)
		context_load_state(ctx);
	return r;
}

void context_close(struct context *ctx)
{
	sql_close(&ctx->sql);
	status_release(&ctx->status);
	watermark_release(&ctx->datadir_required_gtids);
	explicit_bzero(ctx->repl_password, sizeof(ctx->repl_password));
}

bool context_uses_elections(const struct context *ctx)
{
	return ctx->call->promotable && ctx->nodes.count > 0;
}

bool context_uses_replication(const struct context *ctx)
{
	return context_uses_elections(ctx) && ctx->nodes.count > 1;
}

bool context_is_dual_primary(const struct context *ctx)
{
	return context_uses_elections(ctx) &&
	       config_dual_primary_id(ctx->call, &ctx->nodes, ctx->local_node);
}

const struct replication_mode *context_mode(const struct context *ctx)
{
	static const struct replication_mode single_primary = {.has_linear_history = true,
							       .events_fail_over = true};
	static const struct replication_mode dual_primary = {.primary_has_source = true};

	return context_is_dual_primary(ctx) ? &dual_primary : &single_primary;
}

void context_alert_data_loss(struct context *ctx, const char *message)
{
	context_log(ctx, LOG_ERR, "%s", message);
	if (data_loss_alert_save(ctx->call->instance, message))
		context_log(ctx, LOG_ERR, "cannot store that alert in /var/lib/quorate");
}
