// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/weights.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "ipvs/prober/plan.h"

/*
 * Sets the state's known, alive, code and reason. The server is up if its name resolves, its node is
 * in the cluster, and all its checks succeed. The first failure supplies the reason.
 */
static void combine_results(const struct plan_server *server, const struct check_result *results,
			    struct server_state *state)
{
	const struct lb_server *s = server->config;
	const struct check_result *deciding = NULL;

	state->known = true;
	state->alive = !s->unresolved && !state->missing_node;
	if (!state->alive) {
		state->code = s->unresolved ? OUTCOME_UNRESOLVED : OUTCOME_NODE_LEFT;
		(void)snprintf(state->reason, sizeof(state->reason), "%.60s %s",
			       s->unresolved ? s->name : state->missing_node,
			       s->unresolved ? "cannot be resolved" : "is not a cluster member");
		return;
	}
	for (size_t i = 0; i < server->check_count; i++) {
		const struct check_result *result = &results[server->checks[i]];

		state->known &= result->known;
		state->alive &= result->known && result->alive;
		if (!deciding ||
		    (deciding->alive && (!result->alive || deciding->code == OUTCOME_OK)))
			deciding = result;
	}
	state->code = deciding ? deciding->code : OUTCOME_OK;
	memcpy(state->reason, deciding ? deciding->reason : "",
	       deciding ? sizeof(state->reason) : 1);
}

void server_state_update_reason(const struct plan_server *server,
				const struct check_result *results, struct server_state *state)
{
	struct server_state now = *state;

	combine_results(server, results, &now);
	if (now.known == state->known && now.alive == state->alive)
		*state = now;
}

/* Returns the weight after applying the weights and percentages that checks report. */
static int reported_weight(const struct plan_server *server, const struct check_result *results,
			   int traffic_weight)
{
	const int configured = server->config->server.weight;
	int weight = traffic_weight ?: configured, percent = 100;

	for (size_t i = 0; i < server->check_count; i++) {
		const struct check_result *result = &results[server->checks[i]];

		if (result->weight == OUTCOME_NO_WEIGHT)
			continue;
		if (result->percent)
			percent = MIN(percent, result->weight);
		else if (traffic_weight && configured > 0) /* scale it as balance=bytraffic does */
			weight = (int)((long long)result->weight * traffic_weight / configured);
		else
			weight = result->weight;
	}
	if (!weight || !percent)
		return 0;
	return (int)((long long)weight * percent / 100) ?: 1;
}

static int apply_slow_start(const struct plan_server *server, long long now, int weight,
			    struct server_state *state)
{
	const long long slow = server->service->slow_start * NS_PER_MS;

	state->slow_start = state->alive && slow && state->recovered &&
			    now - state->recovered < slow;
	if (!state->slow_start || weight <= 1)
		return weight;
	return (int)((double)weight * (double)(now - state->recovered) / (double)slow) ?: 1;
}

unsigned int server_state_update(const struct plan_server *server,
				 const struct check_result *results,
				 const struct override *override, long long now,
				 struct server_state *state)
{
	const struct server_state before = *state;
	unsigned int changes = SERVER_UNCHANGED;
	int weight;

	combine_results(server, results, state);
	if (state->alive && before.known && !before.alive)
		state->recovered = now;
	if (!before.since || !before.known || state->alive != before.alive)
		state->since = now;
	weight = reported_weight(server, results, state->traffic_weight);
	weight = apply_slow_start(server, now, weight, state);
	state->override = override ? override->mode : OVERRIDE_NONE;
	state->drained &= state->override == OVERRIDE_DRAIN;
	state->removed = state->drained ||
			 (state->override == OVERRIDE_MAINT &&
			  !(override->from_maintenance_file && server->config->quiescent));
	if (state->override)
		weight = 0;
	state->weight = weight == server->config->server.weight ? -1 : weight;
	if (state->weight != before.weight || state->removed != before.removed)
		changes |= SERVER_WEIGHT_CHANGED;
	if (state->alive != before.alive || state->known != before.known)
		changes |= SERVER_STATE_CHANGED;
	return changes;
}
