// SPDX-License-Identifier: BSD-3-Clause
/*
 * The request "prepare": has the source do the work of a demotion that grows with the directory, while the site
 * still runs (source_prepare_switchover()). It may arrive on any node.
 *
 * A target sets NODE_FLAG_PREPARE while its request is pending. The source sets the same flag once it has announced
 * the comparison, and until no request is left. The request is answered then; the caller waits for the successor.
 */

#include <errno.h>

#include "rsync/daemon/daemon.h"
#include "rsync/source/source.h"

#define PREPARATION_POLL_INTERVAL_MS 50

static bool preparation_is_requested(const struct daemon *d)
{
	const struct node_table *table = &d->cluster.node_table;

	for (const struct node_table_entry *e = table->entries; e < table->entries + table->count;
	     e++)
		if (e->state.role == MESSAGE_ROLE_TARGET && e->state.flags & NODE_FLAG_PREPARE)
			return true;
	return d->preparation.request;
}

static void preparation_advance_source(struct daemon *d)
{
	struct preparation *p = &d->preparation;
	const bool was_done = p->stage == PREPARATION_DONE;

	if (d->role != ROLE_SOURCE || !d->local_source || !preparation_is_requested(d)) {
		p->stage = PREPARATION_IDLE;
	} else if (p->stage == PREPARATION_IDLE) {
		source_prepare_switchover(d->local_source);
		p->stage = PREPARATION_RUNNING;
	} else if (!source_get_status(d->local_source).scanning_open_files) {
		p->stage = PREPARATION_DONE;
	}
	if (was_done != (p->stage == PREPARATION_DONE))
		publish_to_peers(d);
}

static void preparation_answer_if_due(struct daemon *d)
{
	const struct node_table_entry *source = node_table_find_source(&d->cluster.node_table);
	struct control_request **request = &d->preparation.request;

	if (!source || !source->state.address.family)
		answer_request(request, -EAGAIN, "no source is available");
	else if (!(source->state.flags & NODE_FLAG_HONORS_HANDOVER))
		answer_request(request, -EINVAL, "the source runs an earlier release");
	else if (source->state.flags & NODE_FLAG_PREPARE)
		answer_request(request, 0, NULL);
	else
		return;
	publish_to_peers(d);
}

/* Call it for each state message of another node. */
void preparation_advance(void *data)
{
	struct daemon *d = data;
	struct preparation *p = &d->preparation;

	preparation_advance_source(d);
	if (p->request)
		preparation_answer_if_due(d);
	if (p->request || p->stage != PREPARATION_IDLE)
		loop_timer_set(&p->timer, PREPARATION_POLL_INTERVAL_MS);
}

void preparation_on_request(struct daemon *d, struct control_request *request)
{
	if (d->preparation.request) {
		control_send_answer(request, -EBUSY, "another switchover is being prepared");
		return;
	}
	d->preparation.request = request;
	publish_to_peers(d);
	preparation_advance(d);
}
