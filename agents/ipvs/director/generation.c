// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/generation.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/param.h>

#include "balancer/pool.h"
#include "balancer/reader.h"
#include "base/fault.h"
#include "base/hash.h"
#include "base/log.h"

#define PROBER_RESTART_DELAY_MS 1000
#define PROBER_HANG_TIMEOUT_MS 5000

static void on_prober_results(int fd, short events, void *data)
{
	const struct config_generation *g = data;
	eventfd_t count;

	(void)eventfd_read(fd, &count);
	g->director.on_result_change(g->director.callback_data);
}

static void generation_unwatch_prober(struct config_generation *g)
{
	loop_unwatch(g->director.loop, g->prober.pidfd);
	loop_unwatch(g->director.loop, g->prober.change_eventfd);
}

/* The restart is delayed, so that a prober that crashes at startup cannot cause a busy loop. */
static void schedule_prober_restart(struct config_generation *g, const char *cause)
{
	(void)generation_read_all_results(g);
	generation_unwatch_prober(g);
	prober_stop(&g->prober);
	log_line(g->director.log, LOG_ERR, "%s; restarting it, the IPVS table is unchanged", cause);
	loop_timer_set(&g->prober_restart_timer, PROBER_RESTART_DELAY_MS);
}

static void on_prober_exit(int fd, short events, void *data)
{
	schedule_prober_restart(data, "the health check process exited");
}

static void generation_watch_prober(struct config_generation *g)
{
	(void)loop_watch(g->director.loop, g->prober.pidfd, POLLIN, on_prober_exit, g);
	(void)loop_watch(g->director.loop, g->prober.change_eventfd, POLLIN, on_prober_results, g);
}

static void generation_start_prober(void *data)
{
	struct config_generation *g = data;
	struct fault fault = FAULT_INIT;

	if (prober_start(&g->probe_plan, g->check_results, &g->prober, &fault)) {
		schedule_prober_restart(g, fault.reason);
		return;
	}
	memset(g->seen_result_change_counts, 0,
	       g->probe_plan.check_count * sizeof(*g->seen_result_change_counts));
	generation_watch_prober(g);
}

void generation_restart_hung_prober(struct config_generation *g)
{
	if (g->prober.results && prober_heartbeat_age_ms(&g->prober) > PROBER_HANG_TIMEOUT_MS)
		schedule_prober_restart(g, "the health check process hangs");
}

static uint64_t planned_server_hash(const struct planned_server *server)
{
	const struct ipvs_server *s = &server->config->ipvs;
	const uint64_t hashes[] = {ipvs_key_hash(&server->service->ipvs.key),
				   ipvs_server_hash(&s->address, s->port)};

	return hash_update(HASH_SEED, hashes, sizeof(hashes));
}

static bool is_same_planned_server(const struct planned_server *a, const struct planned_server *b)
{
	const struct ipvs_server *one = &a->config->ipvs, *two = &b->config->ipvs;

	return a->is_fallback == b->is_fallback && one->port == two->port &&
	       inet_same_address(&one->address, &two->address) &&
	       ipvs_key_same(&a->service->ipvs.key, &b->service->ipvs.key);
}

static void generation_inherit_server_states(struct config_generation *g,
					     const struct config_generation *before)
{
	const struct probe_plan *old = &before->probe_plan, *plan = &g->probe_plan;
	AUTO_HASH_INDEX struct hash_index lookup = HASH_INDEX_INIT;

	hash_index_allocate(&lookup, old->server_count);
	for (size_t k = 0; k < old->server_count; k++)
		hash_index_add(&lookup, planned_server_hash(&old->servers[k]), k);
	for (size_t i = 0; i < plan->server_count; i++) {
		const struct planned_server *server = &plan->servers[i];
		size_t k = hash_index_first(&lookup, planned_server_hash(server));

		while (k < old->server_count && !is_same_planned_server(server, &old->servers[k]))
			k = hash_index_next(&lookup, k);
		if (k < old->server_count)
			g->server_states[i] = before->server_states[k];
	}
}

static void generation_inherit_state(struct config_generation *g, struct config_generation *prev)
{
	for (size_t i = 0; i < g->probe_plan.check_count; i++) {
		const struct planned_check *old =
			plan_find_check(&prev->probe_plan, &g->probe_plan.checks[i]);

		if (old)
			g->check_results[i] = prev->check_results[old - prev->probe_plan.checks];
	}
	generation_inherit_server_states(g, prev);
	for (size_t i = 0; i < g->lb_config.service_count; i++) {
		const struct lb_service *old =
			lb_config_find_service(&prev->lb_config, prev->lb_config.service_count,
					       &g->lb_config.services[i].ipvs.key);

		if (!old)
			continue;
		g->service_has_quorum[i] = prev->service_has_quorum[old - prev->lb_config.services];
		g->service_selections[i] = prev->service_selections[old - prev->lb_config.services];
	}
}

static int generation_allocate_arrays(struct config_generation *g)
{
	struct lb_config *pool = &g->lb_config;

	g->check_results = pool_alloc(pool, g->probe_plan.check_count * sizeof(*g->check_results));
	g->seen_result_change_counts =
		pool_alloc(pool, g->probe_plan.check_count * sizeof(*g->seen_result_change_counts));
	g->server_states = pool_alloc(pool, g->probe_plan.server_count * sizeof(*g->server_states));
	g->server_table_inputs =
		pool_alloc(pool, g->probe_plan.server_count * sizeof(*g->server_table_inputs));
	g->service_has_quorum =
		pool_alloc(pool, g->lb_config.service_count * sizeof(*g->service_has_quorum));
	g->service_selections =
		pool_alloc(pool, g->lb_config.service_count * sizeof(*g->service_selections));
	if (!g->check_results || !g->seen_result_change_counts || !g->server_states ||
	    !g->server_table_inputs || !g->service_has_quorum || !g->service_selections)
		return -ENOMEM;
	for (size_t i = 0; i < g->probe_plan.check_count; i++)
		g->check_results[i].weight = OUTCOME_NO_WEIGHT;
	return 0;
}

/*
 * Returns whether the previous generation's prober can be kept because it runs exactly the same
 * checks. It cannot if a check uses TLS, because a reload must reread the certificates.
 */
static bool can_inherit_prober(const struct config_generation *g,
			       const struct config_generation *before)
{
	const struct probe_plan *old = &before->probe_plan, *plan = &g->probe_plan;

	for (size_t i = 0; old->check_count == plan->check_count && i < plan->check_count; i++) {
		const struct planned_check *a = &old->checks[i], *b = &plan->checks[i];

		if (!before->check_results[i].state_known || b->tls ||
		    strcmp(a->dedup_key, b->dedup_key) != 0 ||
		    old->servers[a->used_by_server_id].service->fails_open !=
			    plan->servers[b->used_by_server_id].service->fails_open ||
		    a->target.server_has_vip != b->target.server_has_vip ||
		    !ipvs_key_same(&a->target.service_key, &b->target.service_key))
			return false;
	}
	return old->check_count == plan->check_count;
}

/* Fails if a reload would lose a working client certificate, which could mark every server down. */
static int refuse_broken_client_cert(const struct probe_plan *plan, const struct probe_plan *old,
				     struct fault *fault)
{
	if (!plan->client_cert_fault.kind || old->client_cert_fault.kind)
		return 0;
	for (size_t i = 0; i < old->check_count; i++)
		if (old->checks[i].target.check->client_cert.file)
			return fault_set(fault, FAULT_ARGS, -EINVAL, "%s",
					 plan->client_cert_fault.reason);
	return 0;
}

void generation_replace(struct config_generation **current, struct config_generation *next)
{
	struct config_generation *before = *current;

	if (next->inherits_prober && before->prober.results) {
		generation_unwatch_prober(before);
		next->prober = before->prober;
		before->prober = PROBER_INIT;
		generation_watch_prober(next);
	} else if (next->inherits_prober) {
		loop_timer_set(&next->prober_restart_timer, 0);
	}
	(void)generation_read_all_results(next);
	generation_free(current);
	*current = next;
}

int generation_new(const struct director_hooks *hooks, struct lb_config *lb_config,
		   struct config_generation *before, struct config_generation **ret_generation,
		   struct fault *fault)
{
	CLEANUP(generation_free)
	struct config_generation *g = calloc(1, sizeof(*g));
	int r;

	if (!g)
		return fault_no_memory(fault);
	*g = (struct config_generation){
		.director = *hooks, .lb_config = *lb_config, .prober = PROBER_INIT};
	*lb_config = LB_CONFIG_INIT;
	loop_timer_init(&g->prober_restart_timer, hooks->loop, generation_start_prober, g);
	r = probe_plan_build(&g->lb_config, fault, &g->probe_plan);
	if (!r && before)
		r = refuse_broken_client_cert(&g->probe_plan, &before->probe_plan, fault);
	if (r)
		return r;
	if (generation_allocate_arrays(g))
		return fault_no_memory(fault);
	if (before)
		generation_inherit_state(g, before);
	g->inherits_prober = before && can_inherit_prober(g, before);
	if (!g->inherits_prober) {
		r = prober_start(&g->probe_plan, g->check_results, &g->prober, fault);
		if (r)
			return r;
		generation_watch_prober(g);
	}
	g->external_checks = (struct external_checks){hooks->loop, hooks->on_result_change,
						      .callback_data = hooks->callback_data};
	if (external_checks_start(&g->external_checks, &g->probe_plan, g->check_results))
		return fault_no_memory(fault);
	*ret_generation = TAKE_PTR(g);
	return 0;
}

void generation_free(struct config_generation **generation)
{
	struct config_generation *g = *generation;

	if (!g)
		return;
	loop_timer_clear(&g->prober_restart_timer);
	generation_unwatch_prober(g);
	prober_stop(&g->prober);
	external_checks_stop(&g->external_checks);
	probe_plan_release(&g->probe_plan);
	lb_config_release(&g->lb_config);
	free(TAKE_PTR(*generation));
}

static uint32_t check_result_change_count(const struct config_generation *g, size_t check)
{
	return __atomic_load_n(&g->prober.results->items[check].change_count, __ATOMIC_SEQ_CST);
}

static void generation_read_check_result(struct config_generation *g, size_t check)
{
	const uint32_t changes = check_result_change_count(g, check);

	/* A result that is being written right now will be reported as changed again. */
	if (shared_result_read(&g->prober.results->items[check], &g->check_results[check]))
		g->seen_result_change_counts[check] = changes;
}

bool generation_read_all_results(struct config_generation *g)
{
	bool known = true;

	for (size_t i = 0; i < g->probe_plan.check_count; i++) {
		if (g->prober.results && !g->probe_plan.checks[i].runs_program)
			generation_read_check_result(g, i);
		known &= g->check_results[i].state_known;
	}
	return known;
}

bool generation_poll_sole_changed_server(struct config_generation *g, size_t *ret_server)
{
	const struct probe_plan *plan = &g->probe_plan;
	size_t servers = 0;

	for (size_t i = 0; g->prober.results && i < plan->check_count; i++) {
		if (check_result_change_count(g, i) == g->seen_result_change_counts[i])
			continue;
		generation_read_check_result(g, i);
		/* Beyond one, the exact number of servers does not matter. */
		for (size_t id = 0; servers < 2 && id < plan->server_count; id++)
			if (planned_server_uses_check(&plan->servers[id], i)) {
				*ret_server = id;
				servers++;
			}
	}
	return servers == 1;
}

long long generation_initial_checks_timeout_ms(const struct config_generation *g)
{
	long long longest = 0;

	for (size_t i = 0; i < g->probe_plan.check_count; i++) {
		const struct lb_check *check = g->probe_plan.checks[i].target.check;
		const long long time =
			check->timeout_ms + (check->needs_rise_at_start ? check->rise - 1 : 0) *
						    (check->timeout_ms + RECHECK_DELAY_MAX_MS);

		longest = MAX(longest, time);
	}
	longest += first_probe_delay_ms((unsigned int)g->probe_plan.check_count);
	return MIN(longest, INITIAL_CHECKS_WAIT_MAX_MS);
}

bool generation_has_server(const struct config_generation *g, const struct inet *address,
			   uint16_t port)
{
	for (size_t i = 0; i < g->probe_plan.server_count; i++) {
		const struct lb_server *server = g->probe_plan.servers[i].config;

		if (inet_same_address(&server->ipvs.address, address) &&
		    (!port || server->ipvs.port == port))
			return true;
	}
	return false;
}

bool generation_find_server_by_name(const struct config_generation *g, const char *name,
				    bool short_name, struct inet *ret_address)
{
	const size_t length = strlen(name);

	for (size_t i = 0; i < g->probe_plan.server_count; i++) {
		const struct lb_server *server = g->probe_plan.servers[i].config;

		if (!server->host_name || server->unresolved ||
		    strncmp(server->host_name, name, length) != 0 ||
		    (server->host_name[length] &&
		     !(short_name && server->host_name[length] == '.')))
			continue;
		*ret_address = server->ipvs.address;
		return true;
	}
	return false;
}
