// SPDX-License-Identifier: BSD-3-Clause

#include "faults.h"

#include <string.h>

#define MILESTONE_TIMEOUT_MS 25000
#define LOST_TAKEOVER_RECOVERY_MS 40000 /* about the time until the fenced node has started again */
#define SLOW_ANNOUNCEMENT_MS 8000
#define SLOW_FENCING_MS 45000
#define FAULTS_MAX 4

/* Many faults are about as long as one of the timeouts. */
static long long random_end(void)
{
	return world.now_ms + 1 + random_below(random_percent(70) ? 12000 : 45000);
}

static void hang_server(struct node *node)
{
	if (server_answers(node))
		node->server.hangs_until = random_end();
}

static void kill_watcher(struct node *node)
{
	watcher_stop(node);
}

static void cut_all_power(struct node *unused)
{
	FOR_EACH_NODE(node)
		node_power_off(node);
}

static void isolate(struct node *node)
{
	node->isolated_until = random_end();
}

static void isolate_until_fencing(struct node *node)
{
	node->isolated_until = world.now_ms + world.pace.failure_detection +
			       random_below((unsigned)world.pace.fencing / 2);
}

/* A commit keeps the write fence waiting, and Pacemaker's monitor comes meanwhile. */
static void isolate_until_detection(struct node *node)
{
	const long long detected_at = world.now_ms + world.pace.failure_detection;

	node->isolated_until = detected_at + random_below(1000);
	node->instance.next_monitor_at = detected_at + random_below(7000);
	client_commit();
}

/* Commits stall after the node's return, while the others may still be fencing it. */
static void isolate_and_block_port(struct node *node)
{
	isolate_until_detection(node);
	world.pace.fencing = SLOW_FENCING_MS;
	node->port_blocked_until = node->isolated_until + SLOW_FENCING_MS;
}

static void isolate_without_fencing(struct node *node)
{
	isolate(node);
	world.fencing_fails_until = random_end() + 10000;
}

static void isolate_and_confirm_fencing(struct node *node)
{
	node->isolated_until = random_end() + world.pace.failure_detection;
	world.confirms_fencing_wrongly = true;
}

static void end_isolation_and_delay_others(struct node *unused)
{
	FOR_EACH_NODE(node) {
		if (node->isolated_until)
			node->isolated_until = world.now_ms + 1;
		else
			node->receives_late_until = world.now_ms + random_below(8000);
	}
}

static void restart_switch(struct node *unused)
{
	const long long end = random_end();

	FOR_EACH_NODE(node)
		node->isolated_until = random_percent(50) ? end : end + random_below(10000);
}

static void restart_switch_evenly(struct node *unused)
{
	const long long end = world.now_ms + 1 + random_below(random_percent(70) ? 15000 : 120000);

	FOR_EACH_NODE(node)
		node->isolated_until = end;
	world.common_outage_ends_at = end;
}

static void block_port(struct node *node)
{
	node->port_blocked_until = random_end();
}

static void put_in_standby(struct node *node)
{
	node->instance.standby_until = random_end();
}

static void switch_over(struct node *node)
{
	node->instance.avoids_promotion_until = world.now_ms + 1 + random_below(5000);
}

static void restart_instance(struct node *node)
{
	node->instance.failed = node->instance.role >= INSTANCE_UNPROMOTED;
}

static void clean_up(struct node *node)
{
	if (!process_is_running(node, PROCESS_ACTION) && !node->instance.failed)
		node->instance.role = INSTANCE_UNKNOWN;
}

/* An administrator pushes an old configuration, or edits the replication state in it. */
static void edit_cib(struct node *editor)
{
	struct cib_option option = editor->option;

	option.version++;
	option.value.epoch += (int)random_below(3) - 1;
	option.value.ack_nodes.count = 0;
	FOR_EACH_NODE(node)
		if (random_percent(70) || !strcmp(node->name, option.value.primary))
			(void)node_names_add(&option.value.ack_nodes, node->name);
	option.value.sync_set = option.value.ack_nodes;
	FOR_EACH_NODE(node)
		if (node_is_member(editor, node))
			node->option = option;
}

static bool is_replica(const struct node *node)
{
	return world.setup.primary_count == 1 && node->instance.role == INSTANCE_UNPROMOTED &&
	       strcmp(world.latest_state.primary, node->name) != 0;
}

/* A former primary would repeat the GTID of a transaction that it lacks, which nothing can detect. */
static void write_on_replica(struct node *node)
{
	for (int i = 0; i < world.transaction_count; i++)
		if (world.transactions[i].server_id == server_id_of(node) &&
		    !(tables_of(node) & BIT(i)))
			return;
	if (is_replica(node) && server_answers(node) && node->server.receiver == RECEIVER_CONNECTED)
		(void)server_commit(node, false);
}

static void restore_backup(struct node *node)
{
	if (!is_replica(node) || process_is_running(node, PROCESS_ACTION))
		return;
	server_crash(node);
	server_truncate(node, (int)random_below((unsigned)node->datadir.binlog.count + 1));
	server_purge_relay_log(node);
	node->datadir.identity = ++world.next_id;
}

enum effect {
	KEEPS_REDUNDANCY, /* the other nodes can continue if any one is lost afterwards */
	LOSES_NODE,	  /* it loses power, or may be fenced */
	LOSES_REDUNDANCY,
	DAMAGES_DATA,
};

static const struct fault_type {
	const char *name;
	void (*inject)(struct node *node);
	enum effect effect;
	unsigned weight;
} kinds[] = {
	{"the server crashes", server_crash, KEEPS_REDUNDANCY, 24},
	{"the power fails", node_power_off, LOSES_NODE, 20},
	{"the network fails", isolate, LOSES_NODE, 12},
	{"the network fails briefly", isolate_until_fencing, LOSES_NODE, 2},
	{"the network fails until that is detected", isolate_until_detection, LOSES_NODE, 0},
	{"the network fails, and the port stays blocked", isolate_and_block_port, LOSES_NODE, 0},
	{"the network and fencing fail", isolate_without_fencing, LOSES_NODE, 4},
	{"the network fails, and fencing is confirmed wrongly", isolate_and_confirm_fencing,
	 LOSES_REDUNDANCY, 0},
	{"the switch restarts, and its ports return together", restart_switch_evenly,
	 KEEPS_REDUNDANCY, 0},
	{"the network returns", end_isolation_and_delay_others, LOSES_REDUNDANCY, 0},
	{"the switch restarts", restart_switch, LOSES_REDUNDANCY, 4},
	{"all nodes lose power", cut_all_power, LOSES_REDUNDANCY, 3},
	{"the server hangs", hang_server, LOSES_REDUNDANCY, 4},
	{"the server's port is blocked", block_port, LOSES_REDUNDANCY, 4},
	{"the watcher is killed", kill_watcher, LOSES_REDUNDANCY, 2},
	{"standby", put_in_standby, KEEPS_REDUNDANCY, 5},
	{"switchover", switch_over, KEEPS_REDUNDANCY, 8},
	{"restart", restart_instance, KEEPS_REDUNDANCY, 3},
	{"cleanup", clean_up, KEEPS_REDUNDANCY, 2},
	{"the CIB is edited", edit_cib, LOSES_REDUNDANCY, 2},
	{"a write on a replica", write_on_replica, DAMAGES_DATA, 2},
	{"a backup is restored", restore_backup, DAMAGES_DATA, 2},
};

static const struct fault_type *find_kind(void (*inject)(struct node *))
{
	const struct fault_type *kind = kinds;

	while (kind->inject != inject)
		kind++;
	return kind;
}

static const struct fault_type *choose_kind(const struct faults *faults)
{
	static void (*const absent_replica[])(struct node *) = {isolate, restart_instance,
								end_isolation_and_delay_others};
	static void (*const rival_takeovers[2][3])(
		struct node *) = {{block_port, cut_all_power, restart_instance},
				  {server_crash, hang_server, kill_watcher}};
	static void (*const lost_takeover[3][3])(
		struct node *) = {{switch_over, server_crash, block_port},
				  {isolate, isolate, isolate_until_fencing},
				  {node_power_off, node_power_off, cut_all_power}};
	unsigned total = 0, lot;
	size_t i = 0;

	if (faults->series == SERIES_ABSENT_REPLICA)
		return find_kind(absent_replica[faults->count]);
	if (faults->series == SERIES_RIVAL_TAKEOVERS)
		return find_kind(rival_takeovers[faults->count > 0][random_below(3)]);
	if (faults->series == SERIES_LOST_TAKEOVER)
		return find_kind(lost_takeover[faults->count][random_below(3)]);
	if (faults->series == SERIES_SWITCH_RESTART)
		return find_kind(faults->count ? node_power_off : restart_switch_evenly);
	if (faults->series == SERIES_WRONG_CONFIRMATION && !faults->count)
		return find_kind(isolate_and_confirm_fencing);
	if (faults->series == SERIES_SHORT_SPLIT && world.setup.disables_write_fence &&
	    random_percent(30))
		return find_kind(isolate_and_block_port);
	if (faults->series == SERIES_SHORT_SPLIT)
		return find_kind(random_percent(50) ? isolate_until_fencing :
						      isolate_until_detection);
	if (faults->series == SERIES_FAILOVERS && !faults->count && faults->planned_count > 2)
		return find_kind(switch_over);
	if (faults->series == SERIES_FAILOVERS)
		return find_kind(faults->count + 1 < faults->planned_count ? server_crash :
									     node_power_off);
	for (size_t k = 0; k < ARRAY_SIZE(kinds); k++)
		total += kinds[k].weight;
	for (lot = random_below(total); lot >= kinds[i].weight; i++)
		lot -= kinds[i].weight;
	return &kinds[i];
}

static struct node *random_node(void)
{
	return &world.nodes[random_below((unsigned)world.setup.node_count)];
}

static void await_end_of_common_outage(void)
{
	const long long limit = world.common_outage_ends_at + MILESTONE_TIMEOUT_MS;

	while (!cluster_is_healthy() && sim_await_change(limit))
		continue;
	world.common_outage_ends_at = 0;
}

/* Returns the node whose step has ended the wait, or NULL. */
static struct node *await_moment(const struct faults *faults)
{
	struct node *node = NULL;

	if (faults->count && faults->series == SERIES_SWITCH_RESTART)
		await_end_of_common_outage();
	else if (faults->count && faults->series == SERIES_ABSENT_REPLICA)
		sim_sleep(random_below(8000));
	else if (faults->count == 2 && faults->series == SERIES_LOST_TAKEOVER)
		sim_sleep(random_below(LOST_TAKEOVER_RECOVERY_MS));
	else if (faults->count && (faults->series == SERIES_RIVAL_TAKEOVERS ||
				   faults->series == SERIES_LOST_TAKEOVER))
		node = sim_await_milestone(MILESTONE_STATE_DECIDED, 1, 4 * MILESTONE_TIMEOUT_MS);
	else if (faults->count && faults->series == SERIES_FAILOVERS)
		node = sim_await_milestone(random_percent(70) ? MILESTONE_STATE_ANNOUNCED :
								MILESTONE_SERVER_STARTED,
					   1 + random_below(3), MILESTONE_TIMEOUT_MS);
	else if (!faults->count || random_percent(15))
		sim_sleep(random_below(faults->count ? 20000 : 1500));
	else if (random_percent(20))
		node = sim_await_milestone(MILESTONE_ANY_CALL, 1 + random_below(500),
					   MILESTONE_TIMEOUT_MS);
	else
		node = sim_await_milestone(
			MILESTONE_SERVER_STARTED +
				random_below(MILESTONE_COUNT - MILESTONE_SERVER_STARTED),
			1 + random_below(2), MILESTONE_TIMEOUT_MS);
	if (node && random_percent(50))
		sim_sleep(random_below(random_percent(60) ? 150 : 3000));
	return node;
}

/* Commits that are in flight, and a replica that lacks them, are what a fault can lose. */
static void put_commits_at_risk(void)
{
	if (random_percent(35))
		random_node()->receives_late_until = world.now_ms + random_below(8000);
	if (random_percent(35))
		random_node()->applies_late_until = random_end();
	if (random_percent(10))
		random_node()->loses_acks_until = world.now_ms + random_below(2000);
	for (unsigned left = random_below(3); left; left--) {
		client_commit();
		sim_sleep(0);
	}
}

static bool is_only_node_in_sync(const struct node *node)
{
	return world.latest_state.sync_set.count == 1 &&
	       node_names_has(&world.latest_state.sync_set, node->name);
}

struct faults faults_plan(void)
{
	struct faults faults = {.planned_count = 1 + (int)random_below(FAULTS_MAX),
				.is_redundancy_lost = world.pace.crashes_leave_doubt};

	if (world.setup.fencing == FENCING_DISABLED && random_percent(25)) {
		faults.series = SERIES_ABSENT_REPLICA;
		faults.planned_count = 3;
	} else if (world.setup.disables_write_fence && random_percent(10)) {
		faults.series = SERIES_SWITCH_RESTART;
		faults.planned_count = 1 + (int)random_below(2);
	} else if (world.setup.disables_write_fence && random_percent(15)) {
		faults.series = SERIES_WRONG_CONFIRMATION;
	} else if (world.setup.node_count == 3 && random_percent(25)) {
		faults.series = SERIES_FAILOVERS;
		faults.planned_count = random_percent(35) ? 2 : 3;
	} else if (world.setup.primary_count == 2 && random_percent(20)) {
		faults.series = SERIES_RIVAL_TAKEOVERS;
		faults.planned_count = 2 + (int)random_below(2);
		if (random_percent(75))
			world.pace.announcement = SLOW_ANNOUNCEMENT_MS;
	} else if (random_percent(10)) {
		faults.series = SERIES_SHORT_SPLIT;
		faults.planned_count = 1;
	} else if (world.setup.fencing == FENCING_WORKS &&
		   random_percent(world.setup.has_quorum_device ? 40 : 5)) {
		faults.series = SERIES_LOST_TAKEOVER;
		faults.planned_count = 3;
	}
	return faults;
}

/*
 * A node whose fencing was confirmed wrongly knows nothing of what has happened since. The loss of another node
 * could give it a majority without any node that does. Without fencing, nothing is guaranteed for a split that
 * interrupts a recovery.
 */
static bool exceeds_guarantees(const struct faults *faults, const struct fault_type *kind)
{
	const bool loses_node = kind->effect == LOSES_NODE || kind->inject == restart_switch ||
				kind->inject == cut_all_power;
	const bool splits = loses_node && kind->inject != node_power_off &&
			    kind->inject != cut_all_power;

	if (kind->effect == DAMAGES_DATA)
		return faults->has_damaged_data;
	if (world.setup.fencing == FENCING_DISABLED)
		return splits && faults->count;
	return loses_node && faults->series == SERIES_WRONG_CONFIRMATION && faults->count;
}

void faults_inject_next(struct faults *faults)
{
	struct node *node = await_moment(faults);
	const struct fault_type *kind = choose_kind(faults);

	if (faults->series != SERIES_SWITCH_RESTART)
		put_commits_at_risk();
	if (faults->series == SERIES_ABSENT_REPLICA && !faults->count)
		node = random_node();
	else if (faults->series == SERIES_RIVAL_TAKEOVERS ||
		 (faults->series == SERIES_LOST_TAKEOVER && faults->count < 2))
		node = node ? node : random_node();
	else if ((faults->series != SERIES_ANY && faults->series != SERIES_WRONG_CONFIRMATION) ||
		 random_percent(50))
		node = node_named(world.latest_state.primary);
	else if (!node || random_percent(40))
		node = random_node();
	if (!node->powered || exceeds_guarantees(faults, kind)) {
		faults->planned_count--;
		return;
	}
	/* One of two primaries that has crashed needs the other's vote. */
	faults->must_serve_without_lost_node =
		kind->effect == LOSES_NODE && !faults->is_redundancy_lost &&
		!is_only_node_in_sync(node) && (!faults->count || world.setup.primary_count == 1) &&
		(kind->inject == node_power_off || !faults->count);
	faults->is_redundancy_lost |= kind->effect != KEEPS_REDUNDANCY;
	faults->has_damaged_data |= kind->effect == DAMAGES_DATA;
	faults->count++;
	trace(node, "FAULT: %s", kind->name);
	kind->inject(node);
	world.version++;
	if (random_percent(50))
		client_commit();
}

bool faults_have_ended(void)
{
	FOR_EACH_NODE(node) {
		if (!node->powered && !world.holds_nodes_off)
			return false;
		if (node->powered && (node->isolated_until || node->port_blocked_until ||
				      node->server.hangs_until || node->membership.changes_at))
			return false;
		FOR_EACH_NODE(target)
			if (node->powered && node->membership.fencing_ends_at[target->index])
				return false;
	}
	return true;
}

int faults_lost_node_count(void)
{
	int count = 0;

	FOR_EACH_NODE(node)
		count += !node->powered;
	return count;
}
