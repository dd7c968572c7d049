// SPDX-License-Identifier: BSD-3-Clause
/* Describes the local instance in the terms of decide.h, so that the watcher judges it as a monitor does. */

#include <errno.h>

#include "base/line.h"
#include "mysql/observation.h"
#include "mysql/watcher/private.h"

void facts_on_poll_done(struct watcher *w, struct server_job *job)
{
	struct local_server *s = &w->server;
	/* It only borrows what it points to. */
	struct observation o = {
		.ctx = {.config = w->config,
			.call = &job->ocf_call,
			.nodes = job->ctx.nodes,
			.status = s->status,
			.datadir_state = s->datadir_state,
			.doubt = job->ctx.doubt,
			.dual = job->ctx.dual,
			.repl = s->repl},
		.trigger = TRIGGER_MONITOR_BY_WATCHER,
		.server_pid = s->pid,
		.query_error = s->poll_error,
		.query_timeout_tolerated = s->poll_error == -ETIMEDOUT,
		.watcher_answered = true,
		.disk_full = w->audit.disk_full,
		.statedir_is_read_only = w->audit.statedir_is_read_only,
		.commit_acks_stalled = s->commit_acks_stalled,
		.data_consistency = s->poll_results.data_consistency,
		.may_vote = s->poll_results.may_vote,
	};

	(void)STR_CONCAT(o.ctx.local_node, w->local_node);
	s->facts = observation_facts(&o);
}
