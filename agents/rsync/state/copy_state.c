// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/copy_state.h"

enum copy_state copy_state_decide(const struct copy_facts *facts)
{
	if (facts->directory_rejected)
		return COPY_REJECTED;
	if (facts->has_position)
		return facts->missed_change ? COPY_OUTDATED : COPY_COMPLETE;
	if (facts->directory_empty)
		return COPY_EMPTY;
	return facts->source_has_existed ? COPY_FILLING : COPY_INITIAL;
}

bool copy_may_be_promoted(const struct copy_facts *facts)
{
	const enum copy_state state = copy_state_decide(facts);

	if (state == COPY_COMPLETE || state == COPY_INITIAL)
		return true;
	if (state == COPY_REJECTED || state == COPY_EMPTY)
		return false;
	return facts->acceptance == ACCEPTED_OVER_SOURCE ||
	       (facts->acceptance == ACCEPTED_AS_LAST_RESORT && !facts->better_copy_reachable);
}

enum accept_action copy_decide_accept(const struct copy_facts *facts)
{
	const enum copy_state state = copy_state_decide(facts);

	if (state == COPY_REJECTED)
		return ACCEPT_FORGET_POSITION;
	if (state == COPY_COMPLETE || state == COPY_INITIAL)
		return ACCEPT_NOTHING_TO_DO;
	if (facts->source_reachable && state == COPY_FILLING && facts->outnumbers_source)
		return ACCEPT_OVER_SOURCE;
	if (facts->source_reachable)
		return ACCEPT_KEEP_FETCHING;
	if (facts->better_copy_reachable)
		return ACCEPT_REFUSE_BETTER_COPY;
	return state == COPY_EMPTY ? ACCEPT_REFUSE_EMPTY : ACCEPT_AS_LAST_RESORT;
}

bool copy_state_has_position(enum copy_state state)
{
	return state == COPY_OUTDATED || state == COPY_COMPLETE;
}

const char *copy_state_name(enum copy_state state)
{
	static const char *const names[] = {
		[COPY_REJECTED] = "rejected", [COPY_EMPTY] = "empty",
		[COPY_INITIAL] = "initial",   [COPY_FILLING] = "filling",
		[COPY_OUTDATED] = "outdated", [COPY_COMPLETE] = "complete"};

	return names[state];
}
