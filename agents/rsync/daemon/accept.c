// SPDX-License-Identifier: BSD-3-Clause
/* Carries out the administrator's "accept", as copy_decide_accept() decides it. */

#include <errno.h>

#include "base/buf.h"
#include "base/fault.h"
#include "rsync/config.h"
#include "rsync/daemon/daemon.h"

static enum accept_action accept_decide(const struct daemon *d)
{
	const struct copy_facts facts = score_gather_facts(d);

	return copy_decide_accept(&facts);
}

static int accept_refuse_for_better_copy(const struct daemon *d, struct fault *fault)
{
	return fault_set(
		fault, FAULT_GENERIC, -EPERM,
		"cannot accept this copy as the source: %s has a more complete one. If that node is not promoted, see quorate-rsync status there",
		score_better_copy_name(d));
}

/* A source that has lost its directory serves the new content as a new generation. */
static int accept_on_source(struct daemon *d, struct fault *fault)
{
	int r;

	if (score_gather_facts(d).better_copy_reachable)
		return accept_refuse_for_better_copy(d, fault);
	r = local_copy_restart_history(&d->local_copy, fault);
	role_change_resume_serving(d);
	return r;
}

static int accept_on_target(struct daemon *d, struct buf *text, struct fault *fault)
{
	const bool rejected = accept_decide(d) == ACCEPT_FORGET_POSITION;
	const int r = rejected ? follower_forget_position(d, fault) : 0;
	const enum accept_action action = accept_decide(d);
	const bool refused = action == ACCEPT_REFUSE_EMPTY || action == ACCEPT_REFUSE_BETTER_COPY;

	if (r)
		return r;
	if (action == ACCEPT_KEEP_FETCHING)
		buf_addf(
			text,
			"%s remains the source; this node can take over once it has fetched the content\n",
			score_better_copy_name(d));
	else if (refused && rejected)
		buf_adds(text, "this node will fetch the content from the next source\n");
	else if (action == ACCEPT_REFUSE_BETTER_COPY)
		return accept_refuse_for_better_copy(d, fault);
	else if (action == ACCEPT_REFUSE_EMPTY)
		return fault_set(fault, FAULT_GENERIC, -EPERM,
				 "cannot accept %s as the source: it is empty",
				 d->instance.config->directory);
	else if (action == ACCEPT_AS_LAST_RESORT)
		d->local_copy.acceptance = ACCEPTED_AS_LAST_RESORT;
	else if (action == ACCEPT_OVER_SOURCE)
		d->local_copy.acceptance = ACCEPTED_OVER_SOURCE;
	return 0;
}

void accept_local_copy(struct daemon *d, struct control_request *request)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault fault = FAULT_INIT;
	int r = 0;

	if (!d->local_source)
		(void)local_copy_update_promotable(&d->local_copy);
	if (d->role == ROLE_TARGET)
		r = accept_on_target(d, &text, &fault);
	else if (d->role != ROLE_SOURCE)
		r = fault_set(&fault, FAULT_GENERIC, -EBUSY, "cannot accept during a role change");
	else if (d->local_copy.rejected_as_source)
		r = accept_on_source(d, &fault);
	if (!r && !text.length)
		buf_adds(&text, "done\n");
	control_send_answer(request, r, r || buf_error(&text) ? fault.reason : text.data);
	publish_state_and_score(d);
	follower_update_source(d);
}
