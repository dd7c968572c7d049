// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/binlog_state.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/num.h"

void binlog_state_release(struct binlog_state *state)
{
	free(state->ends);
	*state = BINLOG_STATE_INIT;
}

static struct binlog_state_end *binlog_state_find(const struct binlog_state *state, uint32_t domain,
						  uint32_t server)
{
	for (size_t i = 0; i < state->count; i++)
		if (state->ends[i].domain == domain && state->ends[i].server == server)
			return &state->ends[i];
	return NULL;
}

int binlog_state_put(struct binlog_state *state, const struct binlog_state_end *end)
{
	struct binlog_state_end *known = binlog_state_find(state, end->domain, end->server), *ends;

	if (known) {
		if (end->sequence > known->sequence)
			known->sequence = end->sequence;
		return 0;
	}
	if (state->count == BINLOG_STATE_MAX)
		return -E2BIG;
	ends = reallocarray(state->ends, state->count + 1, sizeof(*ends));
	if (!ends)
		return -ENOMEM;
	state->ends = ends;
	ends[state->count++] = *end;
	return 0;
}

/* Parses one GTID, "DOMAIN-SERVER-SEQUENCE". */
static int binlog_state_read(char *text, struct binlog_state_end *end)
{
	long long domain, server, sequence;
	char *rest = text;
	const char *first = strsep(&rest, "-"), *second = strsep(&rest, "-");

	if (!second || !rest || num_parse(first, 0, UINT32_MAX, &domain) ||
	    num_parse(second, 0, UINT32_MAX, &server) ||
	    num_parse(rest, 0, GTID_NUMBER_MAX, &sequence))
		return -EINVAL;
	*end = (struct binlog_state_end){(uint32_t)domain, (uint32_t)server, (uint64_t)sequence};
	return 0;
}

int binlog_state_add(struct binlog_state *state, const char *text)
{
	AUTO_BINLOG_STATE struct binlog_state more = BINLOG_STATE_INIT;
	AUTO_FREE char *copy = strdup(text);
	char *rest = copy, *piece;
	struct binlog_state_end end;
	int r = copy ? 0 : -ENOMEM;

	if (!r && !*text)
		return 0;
	while (!r && (piece = strsep(&rest, ","))) {
		r = binlog_state_read(piece + strspn(piece, " \n"), &end);
		if (!r)
			r = binlog_state_put(&more, &end);
	}
	for (size_t i = 0; !r && i < more.count; i++)
		r = binlog_state_put(state, &more.ends[i]);
	return r;
}

uint64_t binlog_state_sequence(const struct binlog_state *state, uint32_t domain, uint32_t server)
{
	const struct binlog_state_end *end = binlog_state_find(state, domain, server);

	return end ? end->sequence : 0;
}

/*
 * Returns whether the history in `state` starts after the transaction `end`, and so cannot list it.
 */
static bool binlog_state_starts_after(const struct binlog_state *state,
				      const struct binlog_state_end *end)
{
	bool has_domain = false;

	for (size_t i = 0; i < state->count; i++) {
		if (state->ends[i].domain != end->domain)
			continue;
		if (state->ends[i].sequence <= end->sequence)
			return false;
		has_domain = true;
	}
	return has_domain;
}

bool binlog_state_has_errant(const struct binlog_state *mine, const struct binlog_state *theirs)
{
	for (size_t i = 0; i < mine->count; i++) {
		const struct binlog_state_end *end = &mine->ends[i];
		const uint64_t known = binlog_state_sequence(theirs, end->domain, end->server);

		if (known < end->sequence && !binlog_state_starts_after(theirs, end))
			return true;
	}
	return false;
}

bool binlog_state_is_behind(const struct binlog_state *mine, const struct binlog_state *theirs,
			    uint32_t server)
{
	for (size_t i = 0; i < theirs->count; i++) {
		const struct binlog_state_end *end = &theirs->ends[i];

		if (end->server == server &&
		    end->sequence > binlog_state_sequence(mine, end->domain, server))
			return true;
	}
	return false;
}

int binlog_state_common(const struct binlog_state *mine, const struct binlog_state *theirs,
			struct gtid_set *ret_common)
{
	AUTO_BINLOG_STATE struct binlog_state last = BINLOG_STATE_INIT; /* one entry per domain */
	AUTO_BUF struct buf text = BUF_INIT;

	for (size_t i = 0; i < mine->count; i++) {
		const struct binlog_state_end *end = &mine->ends[i];
		const uint64_t known = binlog_state_sequence(theirs, end->domain, end->server);
		struct binlog_state_end both = {end->domain, end->server,
						known < end->sequence ? known : end->sequence};
		struct binlog_state_end *best = NULL;

		if (!known)
			return -ENODATA;
		for (size_t k = 0; k < last.count; k++)
			if (last.ends[k].domain == both.domain)
				best = &last.ends[k];
		if (best && best->sequence < both.sequence)
			*best = both;
		else if (!best && binlog_state_put(&last, &both))
			return -ENOMEM;
	}
	for (size_t i = 0; i < last.count; i++)
		buf_addf(&text, "%s%" PRIu32 "-%" PRIu32 "-%" PRIu64, i ? "," : "",
			 last.ends[i].domain, last.ends[i].server, last.ends[i].sequence);
	return buf_error(&text) ? -ENOMEM : gtid_parse(ret_common, text.data);
}

static int binlog_state_order(const void *a, const void *b)
{
	const struct binlog_state_end *one = a, *other = b;

	if (one->domain != other->domain)
		return one->domain < other->domain ? -1 : 1;
	return one->sequence < other->sequence ? -1 : one->sequence > other->sequence;
}

void binlog_state_print_common(const struct binlog_state *mine, const struct binlog_state *theirs,
			       struct buf *text)
{
	AUTO_BINLOG_STATE struct binlog_state both = BINLOG_STATE_INIT;

	for (size_t i = 0; i < mine->count; i++) {
		struct binlog_state_end end = mine->ends[i];
		const uint64_t known = binlog_state_sequence(theirs, end.domain, end.server);

		if (known < end.sequence)
			end.sequence = known;
		if (known && binlog_state_put(&both, &end))
			text->error = -ENOMEM;
	}
	if (both.count)
		qsort(both.ends, both.count, sizeof(*both.ends), binlog_state_order);
	for (size_t i = 0; i < both.count; i++)
		buf_addf(text, "%s%" PRIu32 "-%" PRIu32 "-%" PRIu64, text->length ? "," : "",
			 both.ends[i].domain, both.ends[i].server, both.ends[i].sequence);
}
