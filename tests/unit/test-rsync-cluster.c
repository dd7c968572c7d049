// SPDX-License-Identifier: BSD-3-Clause
/* When a daemon knows the states of all others, so that it may rank its own copy. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/deadline.h"
#include "cluster/peers.h"
#include "cluster/quorum.h"
#include "rsync/daemon/cluster.h"
#include "rsync/daemon/instance.h"

#define OWN 1

struct world {
	struct instance instance;
	struct cluster cluster;
	const struct peers_ops *ops; /* of the cluster */
	struct peer members[3];
	size_t count;
	enum peers_cpg_state connection;
	long long now;
	int introductions;
};

static struct world *the_world;

int peers_open(struct loop *loop, const char *group, const struct peers_ops *ops, void *data,
	       struct peers **ret_peers, struct fault *fault)
{
	the_world->ops = ops;
	return 0;
}

void peers_close(struct peers **peers)
{
}

int peers_send(struct peers *peers, const void *bytes, size_t length)
{
	return 0;
}

int peers_send_ignorable(struct peers *peers, const void *bytes, size_t length)
{
	return 0;
}

enum peers_cpg_state peers_cpg_state(const struct peers *peers)
{
	return the_world->connection;
}

const struct peer *peers_members(const struct peers *peers, size_t *ret_count)
{
	*ret_count = the_world->count;
	return the_world->members;
}

struct peer peers_self(const struct peers *peers)
{
	return the_world->members[0];
}

int quorum_open(struct loop *loop, struct peers *peers, const struct quorum_ops *ops, void *data,
		struct quorum **ret_quorum, struct fault *fault)
{
	return 0;
}

void quorum_close(struct quorum **quorum)
{
}

bool quorum_is_confirmed(const struct quorum *quorum)
{
	return true;
}

int clock_gettime(clockid_t clock_id, struct timespec *tp)
{
	*tp = (struct timespec){.tv_sec = the_world ? the_world->now : 0};
	return 0;
}

const char *instance_node_name(const struct instance *instance, uint32_t node)
{
	return "node";
}

static void on_state(const struct node_table_entry *entry, void *data)
{
}

static void on_members(bool source_left, void *data)
{
}

static void on_connection(enum peers_cpg_state state, void *data)
{
}

static void on_introduced(void *data)
{
	the_world->introductions++;
}

static int setup(void **state)
{
	static const struct cluster_ops ops = {.on_node_state = on_state,
					       .on_membership = on_members,
					       .on_corosync_connection = on_connection,
					       .on_all_states_received = on_introduced};
	struct world *w = calloc(1, sizeof(*w));

	assert_non_null(w);
	the_world = w;
	w->now = 1000;
	(void)snprintf(w->instance.resource, sizeof(w->instance.resource), "web");
	w->instance.nodes.local_id = OWN;
	assert_int_equal(cluster_open(&w->cluster, &w->instance, &ops, w, NULL), 0);
	*state = w;
	return 0;
}

static int teardown(void **state)
{
	free(TAKE_PTR(the_world));
	return 0;
}

/* The daemon of the node joins the group. */
static void joins(struct world *w, uint32_t node)
{
	const struct peers_change change = {.peer = {node, node * 100}, .reason = PEER_REASON_JOIN};

	w->members[w->count++] = change.peer;
	w->ops->on_members_changed(&change, 1, &w->cluster);
}

static void sends_state(struct world *w, uint32_t node, uint32_t pid)
{
	const struct reported_state state = {.role = MESSAGE_ROLE_TARGET};
	AUTO_BUF struct buf bytes = BUF_INIT;
	struct sync_message message;

	assert_int_equal(message_encode_state(0, 0, &state, &bytes), 0);
	assert_int_equal(message_decode(bytes.data, bytes.length, &message), 0);
	if (node == OWN)
		assert_int_equal(cluster_send_state(&w->cluster, &message.lineage, &state), 0);
	w->ops->on_message((struct peer){node, pid}, bytes.data, bytes.length, &w->cluster);
}

static void connection(struct world *w, enum peers_cpg_state state)
{
	w->connection = state;
	w->ops->on_state_changed(state, &w->cluster);
}

static void test_node_table_is_complete_once_every_member_has_reported(void **state)
{
	struct world *w = *state;

	cluster_check_all_states_received(&w->cluster);
	assert_false(w->cluster.all_states_received);
	joins(w, OWN);
	joins(w, 2);
	connection(w, PEERS_JOINED);
	sends_state(w, OWN, OWN * 100);
	assert_false(w->cluster.all_states_received);
	sends_state(w, 2, 199); /* an earlier daemon of that node */
	assert_false(w->cluster.all_states_received);
	sends_state(w, 2, 200);
	assert_true(w->cluster.all_states_received);
	joins(w, 3); /* a node that joins later does not withdraw the score */
	assert_true(w->cluster.all_states_received);
	sends_state(w, 3, 300);
	assert_int_equal(w->introductions, 1);
}

static void test_lost_corosync_connection_clears_member_list(void **state)
{
	struct world *w = *state;

	joins(w, OWN);
	connection(w, PEERS_JOINED);
	sends_state(w, OWN, OWN * 100);
	assert_true(w->cluster.all_states_received);
	connection(w, PEERS_JOINED_NO_PING_ECHO);
	assert_true(w->cluster.all_states_received);
	connection(w, PEERS_DISCONNECTED);
	assert_false(w->cluster.all_states_received);
	assert_int_equal(w->cluster.node_table.count, 0);
	w->now += 60;
	cluster_check_all_states_received(&w->cluster);
	assert_false(w->cluster.all_states_received);
}

/* A member with another release may send messages that this one cannot parse. */
static void test_node_table_counts_as_complete_after_5_seconds_despite_silent_member(void **state)
{
	struct world *w = *state;

	joins(w, OWN);
	joins(w, 2);
	connection(w, PEERS_JOINED);
	sends_state(w, OWN, OWN * 100);
	w->now += 4;
	cluster_check_all_states_received(&w->cluster);
	assert_false(w->cluster.all_states_received);
	w->now++;
	cluster_check_all_states_received(&w->cluster);
	assert_true(w->cluster.all_states_received);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			test_node_table_is_complete_once_every_member_has_reported, setup,
			teardown),
		cmocka_unit_test_setup_teardown(test_lost_corosync_connection_clears_member_list,
						setup, teardown),
		cmocka_unit_test_setup_teardown(
			test_node_table_counts_as_complete_after_5_seconds_despite_silent_member,
			setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
