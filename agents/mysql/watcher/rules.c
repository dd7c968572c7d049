// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/rules.h"

#include "mysql/server/view.h"

/* Clients compete for the new connections, so the limit rises in steps. */
#define HEADROOM_STEP 16
#define HEADROOM_MAX 128

enum write_fence_decision write_fence_decide(const struct write_fence_facts *f, long long *ret_wait)
{
	*ret_wait = -1;
	if (f->retiring >= f->timeout)
		return WRITE_FENCE_KILL;
	if (f->retiring >= 0) {
		*ret_wait = f->timeout - f->retiring;
		return WRITE_FENCE_STOP_WRITES;
	}
	return f->writes && f->enabled && (f->lost || f->expired || f->replaced) ?
		       WRITE_FENCE_STOP_WRITES :
		       WRITE_FENCE_IDLE;
}

long long headroom_plan(struct headroom *h, const struct view *view)
{
	if (h->raised != view->max_connections) { /* not raised, or changed by the administrator */
		h->configured = view->max_connections;
		h->raised = 0;
	}
	if (!h->wanted) {
		/* A limit below the open connections would also lock out the administrator. */
		const long long lowest = view->connections > h->configured ? view->connections :
									     h->configured;

		if (lowest >= h->raised)
			return 0;
		h->raised = lowest;
		return lowest;
	}
	if (!view->saturated || view->connections + HEADROOM_STEP > h->configured + HEADROOM_MAX)
		return 0;
	h->raised = view->connections + HEADROOM_STEP;
	return h->raised;
}
