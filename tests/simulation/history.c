// SPDX-License-Identifier: BSD-3-Clause

#include "history.h"

#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "faults.h"
#include "ocf/agent.h"
#include "ocf/params.h"

#define START_TIME_MS 1000000
#define RECOVERY_LIMIT_MS 400000 /* shorter than the ban after a failed start */
#define RESERVED_TRANSACTIONS 16 /* for the clients that test the recovery */

static const struct setup setups[] = {
	{.node_count = 2, .primary_count = 1},
	{.node_count = 2, .primary_count = 2},
	{.node_count = 3, .primary_count = 1},
	{.node_count = 2, .primary_count = 2},
	{.node_count = 3, .primary_count = 1},
	{.node_count = 3, .primary_count = 1, .freezes_without_quorum = true},
	{.node_count = 3,
	 .primary_count = 1,
	 .fencing = FENCING_DISABLED,
	 .freezes_without_quorum = true},
	{.node_count = 3,
	 .primary_count = 1,
	 .freezes_without_quorum = true,
	 .disables_write_fence = true},
	{.node_count = 2,
	 .primary_count = 1,
	 .has_quorum_device = true,
	 .freezes_without_quorum = true,
	 .disables_write_fence = true},
	{.node_count = 2, .primary_count = 1, .has_quorum_device = true},
};

/* The parameters of the recipes. */
static const char *look_up_parameter(const char *name, const void *context)
{
	const struct setup *setup = context;
	const char *const values[][2] = {
		{"node_list", setup->node_count == 2 ? "n1=n1 n2=n2" : "n1=n1 n2=n2 n3=n3"},
		{"replication_user", "repl"},
		{"replication_passwd", "secret"},
		{"rejoin", "auto"},
		{"resync", "backup"},
		{"write_fence", setup->disables_write_fence ? "false" : "true"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(values); i++)
		if (!strcmp(name, values[i][0]))
			return values[i][1];
	return NULL;
}

static bool await(bool (*holds)(void))
{
	const long long limit = world.now_ms + RECOVERY_LIMIT_MS;

	while (!holds() && !*world.violation)
		if (!sim_await_change(limit))
			return false;
	return true;
}

static bool is_healthy_and_idle(void)
{
	return world.transaction_count == world.transaction_limit && cluster_is_healthy() &&
	       !process_any_is_running();
}

/* Starts a new cluster. Later histories of the same setup begin with a copy of it. */
static void start_cluster(size_t setup)
{
	static void *configs[ARRAY_SIZE(setups)];
	static struct world started[ARRAY_SIZE(setups)];

	if (configs[setup]) {
		world = started[setup];
		return;
	}
	if (params_read(&agent, look_up_parameter, &setups[setup], &configs[setup], NULL))
		abort();
	world = (struct world){
		.setup = setups[setup],
		.pace = {.watcher_tick = 1000, .failure_detection = 4000, .fencing = 3000},
		.config = *(struct mysql_config *)configs[setup],
		.now_ms = START_TIME_MS,
		.transaction_limit = 3,
		.address_node = NO_NODE};
	FOR_EACH_NODE(node) {
		node->index = (int)(node - world.nodes);
		node->datadir = (struct datadir){.identity = ++world.next_id, .source = NO_NODE};
		(void)snprintf(node->name, sizeof(node->name), "n%c", '1' + node->index);
	}
	sim_restart_timers();
	if (!await(is_healthy_and_idle))
		violation("a new cluster does not become healthy");
	FOR_EACH_NODE(node)
		node->files_are_unchanged = false;
	started[setup] = world;
}

static int choose(int common, int rare, int exceptional)
{
	return random_percent(60) ? common : random_percent(75) ? rare : exceptional;
}

static void choose_pace(void)
{
	world.pace.replication = choose(0, 50, 1500);
	world.pace.watcher_tick = choose(1000, 1000, 3000);
	world.pace.failure_detection = choose(6600, 2200, 9000);
	world.pace.fencing = choose(3000, 15000, 60000);
	world.pace.crash_recovery = choose(1000, 6000, 45000);
	world.pace.announcement = choose(0, 1500, 8000);
	/* Without fencing, only the notification keeps a voter from reconnecting to the old primary. */
	if (world.setup.fencing == FENCING_WORKS)
		world.pace.lost_notification_percent = (unsigned)choose(0, 0, 30);
	world.pace.crashes_leave_doubt = random_percent(10);
}

static int first_late_transaction;

static bool late_commit_is_acknowledged(void)
{
	return world.acknowledged >> first_late_transaction;
}

static bool serves_again(void)
{
	first_late_transaction = world.transaction_count;
	world.transaction_limit = world.transaction_count + RESERVED_TRANSACTIONS / 2;
	return await(late_commit_is_acknowledged);
}

static void check_recovery(const struct faults *faults, struct history_counts *counts)
{
	world.holds_nodes_off = faults->must_serve_without_lost_node;
	if (world.holds_nodes_off) {
		const bool serves = await(faults_have_ended) && serves_again();

		if (!serves && faults_lost_node_count() == 1)
			violation("the cluster does not serve without its lost node");
		counts->services_without_lost_node += serves && faults_lost_node_count() == 1;
		world.holds_nodes_off = false;
		world.version++;
	}
	trace(NULL, "all nodes may return");
	world.transaction_limit = world.transaction_count + 2;
	if (!await(faults_have_ended) || !serves_again())
		violation("the healed cluster does not serve");
	else if (!await(cluster_is_healthy))
		violation("the healed cluster does not get all nodes in sync");
}

const char *history_run(uint64_t seed, bool prints_trace, struct history_counts *counts)
{
	struct faults faults;
	long long first_epoch;

	world_traces = false;
	start_cluster(seed % ARRAY_SIZE(setups));
	sim_restart_timers();
	world_traces = prints_trace;
	world.random_state = hash_update(HASH_SEED, &seed, sizeof(seed));
	world.transaction_limit = TRANSACTIONS_MAX - RESERVED_TRANSACTIONS - 3;
	first_epoch = world.latest_state.epoch;
	choose_pace();
	faults = faults_plan();
	trace(NULL, "%d nodes%s, %d primaries, fencing %s, %s without quorum, write fence %s",
	      world.setup.node_count, world.setup.has_quorum_device ? " and a quorum device" : "",
	      world.setup.primary_count, world.setup.fencing == FENCING_WORKS ? "on" : "off",
	      world.setup.freezes_without_quorum ? "freezes" : "stops",
	      world.config.write_fence ? "on" : "off");

	while (faults.count < faults.planned_count && !*world.violation)
		faults_inject_next(&faults);
	check_recovery(&faults, counts);

	counts->faults += faults.count;
	counts->acknowledged_commits += __builtin_popcountll(world.acknowledged);
	counts->epochs += world.latest_state.epoch - first_epoch;
	world_traces = false;
	world.holds_nodes_off = true;
	FOR_EACH_NODE(node)
		node_power_off(node);
	while (process_any_is_running())
		sim_sleep(1);
	return *world.violation ? world.violation : NULL;
}
