/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A generation is the runtime state of one configuration: its health check plan, the prober process
 * and external programs that run the checks, and the server states. A reload prepares the next
 * generation while the current one keeps working, and switches when the state of every server is
 * known.
 *
 * Check results survive the prober: its replacement continues from them.
 */
#pragma once

#include <stddef.h>

#include "balancer/lb_config.h"
#include "daemon/loop.h"
#include "ipvs/director/programs.h"
#include "ipvs/director/wanted_table.h"
#include "ipvs/director/weights.h"
#include "ipvs/prober/plan.h"
#include "ipvs/prober/prober.h"

struct log;

struct director_hooks {
	struct loop *loop;
	const struct log *log;
	void (*on_result_change)(void *data);
	void *callback_data;
};

struct config_generation {
	struct director_hooks director;
	struct lb_config lb_config; /* owned */
	struct probe_plan probe_plan;
	struct prober prober;
	/* the checks are unchanged, so the previous configuration's prober process is kept */
	bool inherits_prober;
	struct external_checks external_checks;
	/* The arrays are allocated from the configuration's pool. */
	struct check_result *check_results; /* indexed like plan.checks, as is the next */
	uint32_t *seen_result_change_counts;
	struct server_state *server_states; /* indexed by server id, as is `server_table_inputs` */
	struct server_table_input *server_table_inputs;
	bool *service_has_quorum; /* indexed by service, as is the next */
	struct server_selection *service_selections;
	struct loop_timer prober_restart_timer;
};

/*
 * Creates a generation, takes ownership of the configuration `lb_config`, and starts the health
 * checks. Check results and server states are copied from the previous generation `before`, which
 * may be NULL. Returns 0, or -errno with the fault set.
 */
int generation_new(const struct director_hooks *hooks, struct lb_config *lb_config,
		   struct config_generation *before, struct config_generation **ret_generation,
		   struct fault *fault);
void generation_free(struct config_generation **generation);

/* Frees *current, which was passed to generation_new() as `before`, and puts `next` in its place. */
void generation_replace(struct config_generation **current, struct config_generation *next);

/* Reads all check results. Returns whether every check has a result. */
bool generation_read_all_results(struct config_generation *generation);

/*
 * Reads the changed check results. Returns true if they affect exactly one server, whose id is then
 * in *ret_server.
 */
bool generation_poll_sole_changed_server(struct config_generation *generation, size_t *ret_server);

/*
 * Returns how long to wait for the first round of checks, in milliseconds. That is at most
 * INITIAL_CHECKS_WAIT_MAX_MS, so that a real server that hangs cannot make a start time out.
 */
long long generation_initial_checks_timeout_ms(const struct config_generation *generation);

/* Returns whether a server with that address and port is configured. Port 0 matches any. */
bool generation_has_server(const struct config_generation *generation, const struct inet *address,
			   uint16_t port);

/* Finds the address of a server configured by name. With `short_name`, the domain is optional. */
bool generation_find_server_by_name(const struct config_generation *generation, const char *name,
				    bool short_name, struct inet *ret_address);

/* Restarts the health check process if it hangs. Call this about once a second. */
void generation_restart_hung_prober(struct config_generation *generation);

#define INITIAL_CHECKS_WAIT_MAX_MS 30000
