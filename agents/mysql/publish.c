// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/publish.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/num.h"
#include "mysql/context.h"
#include "mysql/decide.h"
#include "mysql/observe.h"
#include "mysql/roles/proof.h"
#include "mysql/server/process.h"
#include "ocf/call.h"
#include "ocf/published.h"

/* Keys of the resource's run record. */
#define PUBLISH_READER "reader"	      /* the last value of the reader attribute */
#define PUBLISH_GRACE "grace_since"   /* when the reader attribute's grace period started */
#define PUBLISH_SENT "sent_since"     /* when the attributes were last resent */
#define PUBLISH_REASON "grace_reason" /* the first warning of the grace period */
#define PUBLISH_SCORE "rank"	      /* passes this monitor's score to publish_score() */

#define PUBLISH_GRACE_MS 20000
#define PUBLISH_STEADY_MS 10000
#define PUBLISH_RESEND_MS 25000
#define PUBLISH_DELIVERY_MS 1000 /* for a node attribute to reach the controller */

static void publish_reader(struct call *call, const struct mysql_config *config, bool readable)
{
	const char *last = record_get(&call->record, PUBLISH_READER);
	const char *value = readable ? "1" : "0";

	if (!call->promotable || !config->reader_attribute)
		return;
	if (!last || strcmp(last, value))
		call_keep(call, PUBLISH_READER, value);
	(void)published_set(call, config->reader_attribute, value);
}

void publish_unreadable(struct call *call, const struct mysql_config *config)
{
	if (record_get(&call->record, PUBLISH_READER) ||
	    (config->reader_attribute && published_is_set(call, config->reader_attribute)))
		publish_reader(call, config, false);
}

void publish_start_grace(struct call *call)
{
	(void)timer_track(call, PUBLISH_GRACE, true);
}

static bool publish_is_readable(struct call *call, enum decide_readers readers)
{
	const long long grace = timer_track(call, PUBLISH_GRACE, readers == READERS_GRACE);
	const char *last = record_get(&call->record, PUBLISH_READER);

	if (readers != READERS_GRACE)
		return readers == READERS_YES;
	return last && !strcmp(last, "1") && grace < PUBLISH_GRACE_MS;
}

/*
 * During a failover, keeps reporting the replica's first warning instead of later ones. The warning
 * is a node attribute, and every change of it aborts Pacemaker's transition.
 */
static void publish_steady_reason(struct call *call)
{
	const char *first = record_get(&call->record, PUBLISH_REASON);
	const long long grace = timer_elapsed(call, PUBLISH_GRACE);
	const bool steady = call->fault.kind && grace >= 0 && grace < PUBLISH_STEADY_MS;

	if (steady && first)
		(void)fault_set(&call->fault, FAULT_GENERIC, 0, "%s", first);
	else if (steady || first)
		call_keep(call, PUBLISH_REASON, steady ? call->fault.reason : NULL);
}

/*
 * Returns whether a refresh (a monitor run by the watcher) may update the node attributes. It must
 * not race with a Pacemaker operation, and leaves a failed primary to Pacemaker's own monitor.
 */
static bool publish_may_refresh(const struct observation *o, enum role_state state)
{
	if (o->ctx.call->lock < 0 && !o->within_timeout &&
	    (!o->storage || (o->server && !o->error)))
		return false;
	return context_has_role(
		&o->ctx, state == ROLE_ACTIVE || state == ROLE_DEGRADED ? "active" : "standby");
}

/*
 * Periodically has the promotion score and the reader attribute sent again, in case they were
 * changed by hand. A regular monitor does not read them back, because that would need a fork.
 */
static void publish_resend(struct call *call, const struct mysql_config *config)
{
	char score[sizeof(call->instance) + 8];

	if (timer_track(call, PUBLISH_SENT, true) < PUBLISH_RESEND_MS)
		return;
	timer_restart(call, PUBLISH_SENT, true);
	(void)snprintf(score, sizeof(score), "master-%s", call->instance);
	published_invalidate(call, score);
	if (config->reader_attribute)
		published_invalidate(call, config->reader_attribute);
}

int publish_result(struct call *call, const void *config, const void *observation,
		   enum role_state state)
{
	const struct observation *o = observation;
	char score[16];

	if (o->trigger == TRIGGER_REFRESH && !publish_may_refresh(o, state))
		return -EBUSY;
	if (state == ROLE_ABSENT) {
		publish_unreadable(call, config);
		return 0;
	}
	if (o->trigger == TRIGGER_REFRESH)
		publish_resend(call, config);
	(void)timer_track(call, RECORD_SILENT, o->error == -ETIMEDOUT);
	if (o->server && !o->error && !o->watched)
		proof_advance(&o->ctx);
	publish_reader(call, config, publish_is_readable(call, decide_readers(o, state)));
	if (o->ctx.ledger.epoch)
		publish_steady_reason(call);
	(void)snprintf(score, sizeof(score), "%d", decide_score(o, state));
	(void)record_set(&call->record, PUBLISH_SCORE, score);
	return 0;
}

int publish_score(struct call *call, const void *config, enum role_state state)
{
	const char *observed = record_get(&call->record, PUBLISH_SCORE);
	const char *last = record_get(&call->record, "score");
	const char *stopping = getenv("OCF_RESKEY_CRM_meta_notify_stop_uname");
	const bool primary = state == ROLE_ACTIVE || state == ROLE_DEGRADED;
	long long score = primary ? SCORE_PRIMARY : SCORE_REPLICA;
	char self[NODE_NAME_MAX];

	config_own_name(self);
	if (observed)
		(void)num_parse(observed, INT_MIN, INT_MAX, &score);
	(void)record_set(&call->record, PUBLISH_SCORE, NULL);
	if (primary)
		return (int)score;
	if (record_get(&call->record, RECORD_UNELECTABLE) ||
	    record_get(&call->record, RECORD_CATCH_UP))
		return SCORE_UNELECTABLE;
	/*
	 * A new score would abort the transition while clients wait. Pacemaker has decided on the
	 * demotion despite the old score, so the next monitor can lower it, or a stop deletes it.
	 */
	if (!strcmp(call->action, "demote") && last &&
	    (process_find(config) || (stopping && config_names(stopping, self))))
		(void)num_parse(last, SCORE_PRIMARY, SCORE_PRIMARY, &score);
	return (int)score;
}

/* Sets the score outside a monitor. Returns the result of published_set(). */
static int publish_set_score(struct call *call, int value)
{
	char name[sizeof(call->instance) + 8], score[16];

	(void)snprintf(name, sizeof(name), "master-%s", call->instance);
	(void)snprintf(score, sizeof(score), "%d", value);
	call_keep(call, "score", score);
	return published_set(call, name, score);
}

void publish_decline_promotion(struct call *call)
{
	if (publish_set_score(call, SCORE_UNELECTABLE) == PUBLISHED_SENT)
		(void)poll(NULL, 0, PUBLISH_DELIVERY_MS);
}

void publish_promotion(struct call *call)
{
	(void)publish_set_score(call, SCORE_PRIMARY);
}
