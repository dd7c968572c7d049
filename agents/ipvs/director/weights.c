// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/weights.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/deadline.h"
#include "ipvs/prober/plan.h"

/*
 * Sets the members that follow from the checks' results. The server is up if its name resolves,
 * its node is in the cluster, and all its checks succeed. The first failure supplies the reason.
 */
static void combine_check_results(const struct planned_server *server,
				  const struct check_result *results, struct server_state *state)
{
	const struct lb_server *s = server->config;
	const struct check_result *deciding = NULL;

	state->state_known = !(s->unresolved && state->name_pending);
	state->alive = state->reachable = !s->unresolved && !state->departed_node;
	state->answers_late = state->alive;
	state->port_is_closed = false;
	if (!state->alive) {
		state->check_outcome = s->unresolved ? OUTCOME_NAME_UNRESOLVED : OUTCOME_NODE_LEFT;
		(void)snprintf(state->check_reason, sizeof(state->check_reason), "%.60s %s",
			       s->unresolved ? s->host_name : state->departed_node,
			       s->unresolved ? "cannot be resolved" : "is not a cluster member");
		return;
	}
	for (size_t i = 0; i < server->check_count; i++) {
		const struct check_result *result = &results[server->check_indices[i]];

		state->state_known &= result->state_known;
		state->answers_late &= result->alive || result->answers_late;
		state->alive &= result->state_known && result->alive;
		state->reachable &= result->alive || result->reachable;
		if (!deciding ||
		    (deciding->alive && (!result->alive || deciding->last_outcome == OUTCOME_OK)))
			deciding = result;
	}
	if (server->has_port_test) {
		const struct check_result *result = &results[server->port_test_index];

		state->port_is_closed = result->state_known && !result->alive;
	}
	state->check_outcome = deciding ? deciding->last_outcome : OUTCOME_OK;
	memcpy(state->check_reason, deciding ? deciding->reason : "",
	       deciding ? sizeof(state->check_reason) : 1);
}

bool server_counts_as_up(const struct lb_service *service, const struct server_state *state)
{
	return service->fails_open ? state->reachable : state->alive;
}

long long server_up_or_down_for_ms(const struct lb_service *service,
				   const struct server_state *state, long long now)
{
	const long long since = service->fails_open ? state->reachable_changed_at :
						      state->alive_changed_at;

	return (now - since) / NS_PER_MS;
}

struct server_state server_state_from_checks(const struct planned_server *server,
					     const struct check_result *results)
{
	struct server_state state = {.effective_weight = -1};

	combine_check_results(server, results, &state);
	return state;
}

void server_state_update_reason(const struct planned_server *server,
				const struct check_result *results, struct server_state *state)
{
	struct server_state now = *state;

	combine_check_results(server, results, &now);
	if (now.state_known == state->state_known && now.alive == state->alive &&
	    now.reachable == state->reachable)
		*state = now;
}

/* Returns the weight after applying the weights and percentages that checks report. */
static int apply_reported_weights(const struct planned_server *server,
				  const struct check_result *results, int traffic_weight)
{
	const int configured = server->config->ipvs.weight;
	int weight = traffic_weight ?: configured, percent = 100;

	for (size_t i = 0; i < server->check_count; i++) {
		const struct check_result *result = &results[server->check_indices[i]];

		if (result->weight == OUTCOME_NO_WEIGHT)
			continue;
		if (result->weight_is_percent)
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

static int apply_slow_start(const struct planned_server *server, long long now, int weight,
			    struct server_state *state)
{
	const long long slow = server->service->slow_start_ms * NS_PER_MS;

	state->in_slow_start = state->alive && slow && state->recovered_at &&
			       now - state->recovered_at < slow;
	if (!state->in_slow_start || weight <= 1)
		return weight;
	return (int)((double)weight * (double)(now - state->recovered_at) / (double)slow) ?: 1;
}

unsigned int server_state_update(const struct planned_server *server,
				 const struct check_result *results,
				 const struct server_override *override, long long now,
				 struct server_state *state)
{
	const struct server_state before = *state;
	unsigned int changes = SERVER_UNCHANGED;
	int weight;

	combine_check_results(server, results, state);
	state->had_result |= state->state_known;
	state->was_up |= server_counts_as_up(server->service, state);
	if (state->alive && before.state_known && !before.alive)
		state->recovered_at = now;
	if (!before.alive_changed_at || !before.state_known || state->alive != before.alive)
		state->alive_changed_at = now;
	if (!before.state_known || state->reachable != before.reachable)
		state->reachable_changed_at = now;
	if (server->service->balance_mode != BALANCE_BY_TRAFFIC)
		state->bytraffic_weight = 0; /* may be inherited from the previous configuration */
	weight = apply_reported_weights(server, results, state->bytraffic_weight);
	weight = apply_slow_start(server, now, weight, state);
	state->override = override ? override->mode : OVERRIDE_NONE;
	state->drain_complete &= state->override == OVERRIDE_DRAIN;
	state->omit_from_table = state->drain_complete ||
				 (state->override == OVERRIDE_MAINT &&
				  !(override->from_maintenance_file && server->config->quiescent));
	if (state->override)
		weight = 0;
	state->effective_weight = weight == server->config->ipvs.weight ? -1 : weight;
	if (state->effective_weight != before.effective_weight ||
	    state->omit_from_table != before.omit_from_table)
		changes |= SERVER_WEIGHT_CHANGED;
	if (state->alive != before.alive || state->state_known != before.state_known)
		changes |= SERVER_STATE_CHANGED;
	return changes;
}
