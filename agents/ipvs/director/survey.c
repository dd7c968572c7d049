// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/survey.h"

#include "base/deadline.h"
#include "base/log.h"
#include "ipvs/director/generation.h"
#include "ipvs/director/resolver.h"
#include "ipvs/director/unserved.h"

struct survey {
	struct loop *loop;
	struct loop_timer limit_timer;
	struct resolver resolver;
	struct lb_config *unresolved_config; /* NULL once the names are no longer waited for */
	struct config_generation *generation;
};

static void on_time_limit(void *data)
{
	loop_stop(((struct survey *)data)->loop);
}

static void on_name_resolved(void *data)
{
	struct survey *s = data;

	if (s->unresolved_config && resolver_fill_addresses(&s->resolver, s->unresolved_config))
		loop_stop(s->loop);
}

/* Returns whether further results cannot change the outcome. */
static bool update_server_states(struct config_generation *g)
{
	const bool complete = generation_read_all_results(g);

	for (size_t i = 0; i < g->probe_plan.server_count; i++)
		g->server_states[i] =
			server_state_from_checks(&g->probe_plan.servers[i], g->check_results);
	return complete || !find_unserved_services(g, 0).unserved_count;
}

static void on_check_result(void *data)
{
	struct survey *s = data;

	if (s->generation && update_server_states(s->generation))
		loop_stop(s->loop);
}

static void run_until(struct survey *s, long long limit_ms)
{
	loop_timer_set(&s->limit_timer, limit_ms);
	loop_run(s->loop);
	loop_timer_clear(&s->limit_timer);
}

int survey_real_servers(struct lb_config *lb_config, bool run_checks, long long limit_ms,
			struct reach_report *ret_report, struct fault *fault)
{
	const struct deadline deadline = deadline_in(limit_ms);
	struct survey s = {.unresolved_config = lb_config};
	struct log log;
	struct director_hooks hooks = {NULL, &log, on_check_result, &s};
	bool needs_active_node;
	int r = loop_new(&s.loop, fault);

	if (r)
		return r;
	log_init(&log, "ipvs", NULL);
	hooks.loop = s.loop;
	s.resolver = (struct resolver){s.loop, &log, on_name_resolved, .callback_data = &s};
	loop_timer_init(&s.limit_timer, s.loop, on_time_limit, &s);
	if (!resolver_fill_addresses(&s.resolver, lb_config))
		run_until(&s, limit_ms / 2);
	s.unresolved_config = NULL;
	needs_active_node = any_server_needs_active_node(lb_config);
	*ret_report = (struct reach_report){.unserved_count = 0};
	if (run_checks)
		r = generation_new(&hooks, lb_config, NULL, &s.generation, fault);
	if (s.generation) {
		if (!update_server_states(s.generation))
			run_until(&s, deadline_left_ms(&deadline));
		(void)update_server_states(s.generation);
		*ret_report = find_unserved_services(s.generation, FAILURE_CONCLUSIVE);
		report_config_imbalance(&s.generation->lb_config, ret_report);
	}
	ret_report->needs_active_node = needs_active_node;
	generation_free(&s.generation);
	resolver_release(&s.resolver);
	loop_free(&s.loop);
	return r;
}
