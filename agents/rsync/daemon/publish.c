// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/publish.h"

#include <errno.h>
#include <stdio.h>

#include "rsync/config.h"
#include "rsync/daemon/cluster.h"
#include "rsync/daemon/setup.h"

#define PUBLISH_STATE_MS 100 /* changes within this time are sent as one message */
/*
 * Delay of promotion score updates, because the nodes' ranking fluctuates during a burst of
 * changes.
 */
#define PUBLISH_SCORE_MS 1000
#define PUBLISH_TICK_MS 5000 /* interval for time-dependent attributes and the directory check */
#define PUBLISH_LAG_TICKS 6

static void publish_state_now(void *data)
{
	publish_state(data);
}

static void publish_score_now(void *data)
{
	publish_score(data);
}

/* A score calculated without the other nodes' states could promote the wrong node. */
static void publish_set_score(struct publish *p, int score)
{
	char text[16];

	if (!p->cluster->introduced)
		return;
	(void)snprintf(text, sizeof(text), "%d", score);
	attribute_set(&p->score, text);
}

/*
 * Each attribute change aborts Pacemaker's transition. A normal lag is therefore published as 0,
 * and the attributes for a lasting lag are updated only every few ticks.
 */
static void publish_set_backlog(struct publish *p, const struct status *status)
{
	const bool lasting = status->lag >= ROSTER_LAG_S || !status->quorate;
	char text[32];

	p->lagging_ticks = lasting ? p->lagging_ticks + 1 : 0;
	if (lasting && p->lagging_ticks % PUBLISH_LAG_TICKS != 1)
		return;
	(void)snprintf(text, sizeof(text), "%lld", lasting ? status->lag : 0);
	attribute_set(&p->lag, text);
	(void)snprintf(text, sizeof(text), "%llu",
		       lasting ? (unsigned long long)status->pending : 0);
	attribute_set(&p->pending, text);
}

static void publish_tick(void *data)
{
	struct publish *p = data;
	struct publish_view view;
	char text[32];

	(void)loop_timer_set(&p->tick, PUBLISH_TICK_MS);
	p->ops->tick(p->data);
	p->ops->describe(&view, p->data);
	publish_set_backlog(p, &view.status);
	(void)snprintf(text, sizeof(text), "%llu", (unsigned long long)view.status.generation);
	attribute_set(&p->generation, text);
	publish_set_score(p, view.status.score);
}

static void publish_attribute(struct publish *p, struct attribute *attribute, const char *prefix,
			      const char *suffix)
{
	char name[ATTRIBUTE_NAME_MAX];

	(void)snprintf(name, sizeof(name), "%s%s%s", prefix, p->instance->resource, suffix);
	attribute_init(attribute, p->instance->loop, name);
}

void publish_open(struct publish *p, struct instance *instance, struct cluster *cluster,
		  const struct publish_ops *ops, void *data)
{
	*p = (struct publish){.instance = instance, .cluster = cluster, .ops = ops, .data = data};
	loop_timer_init(&p->state_soon, instance->loop, publish_state_now, p);
	loop_timer_init(&p->score_soon, instance->loop, publish_score_now, p);
	loop_timer_init(&p->tick, instance->loop, publish_tick, p);
	publish_attribute(p, &p->score, "master-", "");
	publish_attribute(p, &p->lag, "", "-lag");
	publish_attribute(p, &p->pending, "", "-pending");
	publish_attribute(p, &p->generation, "", "-generation");
}

void publish_close(struct publish *p)
{
	loop_timer_clear(&p->state_soon);
	loop_timer_clear(&p->score_soon);
	loop_timer_clear(&p->tick);
	attribute_release(&p->score);
	attribute_release(&p->lag);
	attribute_release(&p->pending);
	attribute_release(&p->generation);
}

void publish_begin(struct publish *p)
{
	publish_tick(p);
}

void publish_state(struct publish *p)
{
	struct message_state state = {.role = MESSAGE_TARGET};
	struct publish_view view;
	const struct status *status = &view.status;

	p->ops->describe(&view, p->data);
	if (status->source)
		state.role = MESSAGE_SOURCE;
	if (status->serving) {
		state.address = p->instance->address;
		state.port = (uint16_t)p->instance->config->port;
	}
	state.flags = view.flags | (status->pending || status->lag ? MESSAGE_DIRTY : 0) |
		      (status->held ? MESSAGE_HELD : 0) | (status->sick ? MESSAGE_SICK : 0);
	state.flags |= MESSAGE_RESPONDS | (p->querying ? MESSAGE_QUERY : 0);
	state.pending = (uint32_t)status->pending;
	state.lag = (uint32_t)status->lag;
	(void)snprintf(state.error, sizeof(state.error), "%.120s",
		       *status->text ? status->text : survey_note(&p->instance->survey));
	loop_timer_clear(&p->state_soon);
	if (cluster_send_state(p->cluster, &view.lineage, &state) == -ENOBUFS)
		(void)loop_timer_set(&p->state_soon, PUBLISH_SCORE_MS);
	else
		p->querying = false;
	publish_score_soon(p);
}

void publish_query(struct publish *p)
{
	p->querying = true;
	publish_state(p);
}

void publish_state_soon(struct publish *p)
{
	if (!p->state_soon.set)
		(void)loop_timer_set(&p->state_soon, PUBLISH_STATE_MS);
}

void publish_score(struct publish *p)
{
	struct publish_view view;

	p->ops->describe(&view, p->data);
	publish_set_score(p, view.status.score);
}

void publish_score_soon(struct publish *p)
{
	if (!p->score_soon.set)
		(void)loop_timer_set(&p->score_soon, PUBLISH_SCORE_MS);
}

void publish_attributes_again(struct publish *p)
{
	attribute_again(&p->score);
	attribute_again(&p->lag);
	attribute_again(&p->pending);
	attribute_again(&p->generation);
}
