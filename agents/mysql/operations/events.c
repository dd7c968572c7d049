// SPDX-License-Identifier: BSD-3-Clause
/*
 * Runs scheduled events on the primary only.
 *
 * A replica gives every event the status SLAVESIDE_DISABLED, whether or not it is enabled on the
 * primary. The primary therefore lists its disabled events in the replication state, as hashes of
 * their names, and its successor enables all others. Status changes are not written to the binary log.
 *
 * Until the successor has enabled them all, the run record says so. Its monitors then report the error
 * and try again, and the remaining events do not count as disabled by the administrator.
 *
 * In dual-primary mode, an event is enabled where it was created, and only a primary's scheduler is on.
 * With one shared address, each node lists the events that it has found enabled in a node attribute. The
 * authority enables those on the other's list, and the other disables its own. The list also names the events
 * that the administrator has disabled on that node.
 */

#include "mysql/operations/operations.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "mysql/server/process.h"

#define EVENT_NAME_HASH_TEXT_SIZE 12
#define EVENTS_ATTRIBUTE "events" /* "-", followed by ",HASH" if enabled, or "!HASH" if disabled */
#define EVENTS_QUERY_TIMEOUT_MS 1000

static const char *event_name_hash(const struct rows *events, size_t i,
				   char hash[EVENT_NAME_HASH_TEXT_SIZE])
{
	const char *name = rows_get_or_empty(events, i, "name");

	(void)snprintf(hash, EVENT_NAME_HASH_TEXT_SIZE, ",%08" PRIx32,
		       (uint32_t)hash_update(hash_text(rows_get_or_empty(events, i, "db")), name,
					     strlen(name)));
	return hash;
}

static bool event_has_status(const struct rows *events, size_t i, const char *status)
{
	return !strcmp(rows_get_or_empty(events, i, "status"), status);
}

static int query_all_events(struct context *ctx, struct rows *events)
{
	const int r = context_execute(ctx, "SET NAMES utf8mb4");

	return r ? r : context_query(ctx, events, "%s", ctx->dialect->scheduler_events_query);
}

/* Lists the events that move with the primary role. */
static int scheduled_events_query(struct context *ctx, struct rows *events)
{
	return context_mode(ctx)->events_fail_over ? query_all_events(ctx, events) : 0;
}

/* Returns whether the event was disabled by replication or a demotion, and not by ALTER EVENT ... DISABLE. */
static bool event_is_disabled_as_replica(const struct rows *events, size_t i)
{
	return !event_has_status(events, i, "ENABLED") && !event_has_status(events, i, "DISABLED");
}

/* Returns whether the event ran on the previous primary, and is still to be enabled here. */
static bool event_awaits_enabling(const struct context *ctx, const struct rows *events, size_t i)
{
	char hash[EVENT_NAME_HASH_TEXT_SIZE];

	return events_are_pending(ctx) && event_is_disabled_as_replica(events, i) &&
	       *ctx->repl.disabled_events &&
	       !strstr(ctx->repl.disabled_events, event_name_hash(events, i, hash));
}

void events_set_pending(struct context *ctx)
{
	run_record_update(ctx->call, events_pending, true);
}

bool events_are_pending(const struct context *ctx)
{
	return run_record_get(ctx->call, events_pending);
}

int events_record_disabled(struct context *ctx, struct repl_state *next)
{
	AUTO_ROWS struct rows events = ROWS_INIT;
	AUTO_BUF struct buf list = BUF_INIT;
	char hash[EVENT_NAME_HASH_TEXT_SIZE];
	const int r = scheduled_events_query(ctx, &events);

	if (r)
		return r;
	buf_adds(&list, "-");
	for (size_t i = 0; i < rows_count(&events); i++)
		if (!event_has_status(&events, i, "ENABLED") &&
		    !event_awaits_enabling(ctx, &events, i))
			buf_adds(&list, event_name_hash(&events, i, hash));
	*next->disabled_events = '\0';
	if (!buf_error(&list) && list.length < sizeof(next->disabled_events))
		memcpy(next->disabled_events, list.data, list.length + 1);
	return 0;
}

/* Appends a definer, given as "USER@HOST", in quoted form. A MariaDB role has an empty host. */
static void events_append_definer(struct buf *text, const char *definer)
{
	const char *at = strrchr(definer, '@');
	AUTO_BUF struct buf user = BUF_INIT;

	buf_add(&user, definer, at ? (size_t)(at - definer) : strlen(definer));
	sql_quote(text, user.data);
	if (at && at[1]) {
		buf_adds(text, "@");
		sql_quote(text, at + 1);
	}
}

/*
 * ALTER EVENT replaces the event's definer and character set with the session's, so both are
 * restated. The server converts the statement to that character set for us. One broken event must
 * not hold back the others, so the server's refusal is only logged, and copied to `refusal`.
 */
static int events_set_status(struct context *ctx, const struct rows *events, size_t i,
			     const char *status, struct fault *refusal)
{
	AUTO_BUF struct buf alter = BUF_INIT, set = BUF_INIT;
	AUTO_ROWS struct rows converted = ROWS_INIT;
	int r;

	buf_adds(&alter, "ALTER DEFINER=");
	events_append_definer(&alter, rows_get_or_empty(events, i, "definer"));
	buf_adds(&alter, " EVENT ");
	sql_quote_identifier(&alter, rows_get_or_empty(events, i, "db"));
	buf_adds(&alter, ".");
	sql_quote_identifier(&alter, rows_get_or_empty(events, i, "name"));
	buf_addf(&alter, " %s", status);
	buf_adds(&set, "SET sql_log_bin=0, @statement=");
	sql_quote(&set, alter.data);
	buf_adds(&set, ", NAMES ");
	sql_quote(&set, rows_get_or_empty(events, i, "charset"));
	buf_adds(&set, ", collation_connection=");
	sql_quote(&set, rows_get_or_empty(events, i, "collation_name"));
	if (buf_error(&alter) || buf_error(&set))
		return fault_no_memory(ctx->fault);
	r = context_execute(ctx, "%s", set.data);
	if (!r)
		r = context_query(ctx, &converted, "SELECT @statement AS text");
	if (!r)
		r = context_execute(ctx, "%s", rows_get_or_empty(&converted, 0, "text"));
	if (r == -EREMOTEIO) {
		fault_prepend(ctx->fault, "cannot change the status of event %.60s: ",
			      rows_get_or_empty(events, i, "name"));
		*refusal = *ctx->fault;
		context_log_and_clear_fault(ctx, LOG_ERR);
		r = 0;
	}
	return r ? r : context_execute(ctx, "SET NAMES utf8mb4, sql_log_bin=1");
}

static bool events_follow_authority(const struct context *ctx)
{
	return ctx->dual.has_single_address && ctx->dual.authority;
}

struct event_lists {
	struct buf own, peer;
	bool peer_takes_part; /* it has published a list since it joined; an earlier release does not */
};

static void event_lists_release(struct event_lists *lists)
{
	buf_release(&lists->own);
	buf_release(&lists->peer);
}

/* The other node's attribute disappears with that node, so its last value is stored. */
static int event_lists_read(struct context *ctx, struct event_lists *lists)
{
	AUTO_RECORD struct record values = RECORD_INIT;
	int r = repl_store_read_node_values(MAKE_REPL_STORE(ctx), EVENTS_ATTRIBUTE, &values);
	const char *theirs = record_get(&values, dual_primary_peer(ctx)->name);

	lists->peer_takes_part = theirs && *theirs == '-';
	if (!r && lists->peer_takes_part)
		r = dual_record_update(ctx, DUAL_KEY_PEER_EVENTS, theirs);
	buf_adds(&lists->own, record_get(&values, ctx->local_node) ?: "");
	dual_record_load_peer_events(ctx->call->instance, &lists->peer);
	return r;
}

/* Returns whether the event is enabled here, or was disabled only because it belongs on the authority. */
static bool event_should_run(const struct context *ctx, const struct rows *events, size_t i,
			     const struct event_lists *lists)
{
	const struct buf *list = ctx->dual.authority == AUTHORITY_LOCAL ? &lists->peer :
									  &lists->own;
	char hash[EVENT_NAME_HASH_TEXT_SIZE];

	return event_has_status(events, i, "ENABLED") ||
	       (event_is_disabled_as_replica(events, i) &&
		strstr(list->data, event_name_hash(events, i, hash)));
}

/*
 * Returns whether the event ran on this authority until an ALTER EVENT without a status arrived from the other
 * node. It is only reported: that node's list may not show a DISABLE yet.
 */
static bool event_has_lost_its_status(const struct context *ctx, const struct rows *events,
				      size_t i, const struct event_lists *lists)
{
	char hash[EVENT_NAME_HASH_TEXT_SIZE];

	return ctx->dual.authority == AUTHORITY_LOCAL && event_is_disabled_as_replica(events, i) &&
	       strstr(lists->own.data, event_name_hash(events, i, hash)) &&
	       !strstr(lists->peer.data, hash + 1);
}

static int event_list_publish(struct context *ctx, const struct rows *events,
			      const struct event_lists *lists)
{
	AUTO_BUF struct buf list = BUF_INIT;
	char hash[EVENT_NAME_HASH_TEXT_SIZE];

	buf_adds(&list, "-");
	for (size_t i = 0; i < rows_count(events); i++)
		if (event_should_run(ctx, events, i, lists) ||
		    event_has_lost_its_status(ctx, events, i, lists))
			buf_adds(&list, event_name_hash(events, i, hash));
		else if (event_has_status(events, i, "DISABLED"))
			buf_addf(&list, "!%s", event_name_hash(events, i, hash) + 1);
	if (buf_error(&list) || buf_error(&lists->own) || buf_error(&lists->peer))
		return fault_no_memory(ctx->fault);
	if (!strcmp(list.data, lists->own.data))
		return 0;
	return repl_store_set_node_value(MAKE_REPL_STORE(ctx), EVENTS_ATTRIBUTE, ctx->local_node,
					 list.data);
}

/* The query can block on a CREATE EVENT, which may itself be waiting for the other node. */
static int query_all_events_briefly(struct context *ctx, struct rows *events)
{
	const struct deadline action_deadline = ctx->deadline;
	int r;

	ctx->deadline = deadline_capped(&action_deadline, EVENTS_QUERY_TIMEOUT_MS);
	r = query_all_events(ctx, events);
	ctx->deadline = action_deadline;
	return r;
}

int events_follow_address(struct context *ctx)
{
	CLEANUP(event_lists_release) struct event_lists lists = {BUF_INIT, BUF_INIT, false};
	AUTO_ROWS struct rows events = ROWS_INIT;
	struct fault refusal = FAULT_INIT;
	int r = events_follow_authority(ctx) ? query_all_events_briefly(ctx, &events) : 0;

	if (r || !rows_count(&events))
		return r;
	r = event_lists_read(ctx, &lists);
	if (!r)
		r = event_list_publish(ctx, &events, &lists);
	for (size_t i = 0; !r && i < rows_count(&events); i++) {
		const bool is_enabled = event_has_status(&events, i, "ENABLED");

		if (ctx->dual.authority == AUTHORITY_PEER && is_enabled && lists.peer_takes_part)
			r = events_set_status(ctx, &events, i, "DISABLE ON SLAVE", &refusal);
		else if (ctx->dual.authority == AUTHORITY_LOCAL && !is_enabled &&
			 event_should_run(ctx, &events, i, &lists))
			r = events_set_status(ctx, &events, i, "ENABLE", &refusal);
	}
	/* An error would keep the caller from starting the scheduler. */
	for (size_t i = 0; !r && !events_are_pending(ctx) && i < rows_count(&events); i++)
		if (event_has_lost_its_status(ctx, &events, i, &lists))
			r = context_fail(
				ctx, -ESRCH,
				"event %.60s runs on neither primary, because it was altered on %s; run ALTER EVENT with ENABLE or DISABLE on this node",
				rows_get_or_empty(&events, i, "name"),
				dual_primary_peer(ctx)->name);
	return r;
}

/* events_enable() turns the scheduler on under the same condition. */
static int stop_scheduler(struct context *ctx)
{
	if (!process_has_event_scheduler_off(sql_server_pid(ctx->sql)))
		return 0;
	return context_execute(ctx, "SET GLOBAL event_scheduler=OFF");
}

/* A failure to store the flag means that an action holds the lock, and nothing would resume the events. */
int events_pause_for_handover(struct context *ctx)
{
	if (!events_follow_authority(ctx) || ctx->status.read_only ||
	    run_record_store(ctx->call, events_pending, true))
		return 0;
	return stop_scheduler(ctx);
}

int events_enable(struct context *ctx)
{
	AUTO_ROWS struct rows events = ROWS_INIT;
	struct fault refusal = FAULT_INIT;
	int r = scheduled_events_query(ctx, &events);

	for (size_t i = 0; !r && i < rows_count(&events); i++) {
		if (event_awaits_enabling(ctx, &events, i))
			r = events_set_status(ctx, &events, i, "ENABLE", &refusal);
		else if (event_is_disabled_as_replica(&events, i) && !*ctx->repl.disabled_events)
			context_log(
				ctx, LOG_WARNING,
				"event %s stays disabled: its status on the previous primary is unknown; use ALTER EVENT to enable it",
				rows_get_or_empty(&events, i, "name"));
	}
	if (!r && process_has_event_scheduler_off(sql_server_pid(ctx->sql)))
		r = context_execute(ctx, "SET GLOBAL event_scheduler=ON");
	if (!r && refusal.kind)
		r = context_fail(ctx, -EREMOTEIO, "%s", refusal.reason);
	if (r)
		fault_prepend(ctx->fault, "scheduled events are not running: ");
	else
		run_record_update(ctx->call, events_pending, false);
	return r;
}

static int disable_listed_events(struct context *ctx, const struct rows *events,
				 struct fault *refusal)
{
	int r = 0;

	for (size_t i = 0; !r && i < rows_count(events); i++)
		if (event_has_status(events, i, "ENABLED"))
			r = events_set_status(ctx, events, i, "DISABLE ON SLAVE", refusal);
	return r;
}

int events_disable(struct context *ctx)
{
	AUTO_ROWS struct rows events = ROWS_INIT;
	struct fault refusal;
	int r;

	if (!context_mode(ctx)->events_fail_over)
		return stop_scheduler(ctx);
	if (!ctx->dialect->privilege_bypasses_read_only) /* then no event can write */
		return 0;
	r = query_all_events(ctx, &events);
	return r ? r : disable_listed_events(ctx, &events, &refusal);
}

int events_adopt_full_copy(struct context *ctx)
{
	AUTO_ROWS struct rows events = ROWS_INIT;
	struct fault refusal = FAULT_INIT;
	bool may_be_own = false;
	int r = context_mode(ctx)->events_fail_over ? 0 : query_all_events(ctx, &events);

	if (r || !rows_count(&events))
		return r;
	for (size_t i = 0; i < rows_count(&events); i++)
		may_be_own |= !events_follow_authority(ctx) &&
			      event_is_disabled_as_replica(&events, i);
	if (ctx->dialect->flavour == GTID_MYSQL) /* read_only stays on */
		r = context_execute(ctx, "SET GLOBAL super_read_only=0");
	if (!r)
		r = disable_listed_events(ctx, &events, &refusal);
	if (!r)
		r = context_execute(ctx, "%s", ctx->dialect->disable_writes);
	/* The donor does not know whether this node had enabled them. */
	if (!r && (may_be_own || refusal.kind))
		context_alert_data_loss(
			ctx,
			"a full copy has replaced the status of this node's scheduled events: check that each is enabled on one primary");
	return r;
}
