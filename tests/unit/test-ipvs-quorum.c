// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "balancer/lb_config.h"
#include "ipvs/director/membership.h"

static const struct step {
	struct quorum_inputs view; /* connected, quorate, holds, expired */
	enum quorum_state want;
} steps[] = {
	/* Corosync is not running, for any length of time */
	{{false, false, false, false}, QUORUM_STATE_STANDALONE},
	{{false, false, false, true}, QUORUM_STATE_STANDALONE},
	/* connected, but this node's messages have not come back yet */
	{{true, true, false, false}, QUORUM_STATE_UNCONFIRMED},
	{{true, true, true, false}, QUORUM_STATE_HELD},
	/* forming a new ring is not a loss of quorum */
	{{true, true, false, false}, QUORUM_STATE_UNCONFIRMED},
	{{true, true, false, false}, QUORUM_STATE_UNCONFIRMED},
	{{true, true, true, false}, QUORUM_STATE_HELD},
	/* a frozen Corosync is a loss */
	{{true, true, false, false}, QUORUM_STATE_UNCONFIRMED},
	{{true, true, false, true}, QUORUM_STATE_LOST},
	{{true, true, false, false}, QUORUM_STATE_LOST},
	{{true, true, true, false}, QUORUM_STATE_HELD},
	/* quorate=0 is an immediate loss, and quorate=1 is not enough to recover */
	{{true, false, true, false}, QUORUM_STATE_LOST},
	{{true, true, false, false}, QUORUM_STATE_LOST},
	{{true, true, true, false}, QUORUM_STATE_HELD},
	/* Corosync exits and is restarted */
	{{false, false, false, false}, QUORUM_STATE_LOST},
	{{true, true, false, false}, QUORUM_STATE_LOST},
	{{true, true, true, false}, QUORUM_STATE_HELD},
};

static void test_quorum_state_follows_corosync_events(void **state)
{
	enum quorum_state stand = QUORUM_STATE_STANDALONE;

	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		stand = quorum_state_next(stand, &steps[i].view);
		assert_int_equal(stand, steps[i].want);
	}
}

/* Corosync is running but has never had quorum: the majority of the cluster is elsewhere. */
static void test_start_without_quorum_counts_as_quorum_loss(void **state)
{
	const struct quorum_inputs view = {.corosync_connected = true};

	assert_int_equal(quorum_state_next(QUORUM_STATE_STANDALONE, &view), QUORUM_STATE_LOST);
}

static struct inet inet(const char *text)
{
	struct inet parsed;

	assert_int_equal(inet_parse(text, &parsed), 0);
	return parsed;
}

/*
 * Servers are mapped to nodes by the nodes' addresses, or by the configuration's, which take precedence.
 */
static void test_maps_real_servers_to_nodes_by_address(void **state)
{
	struct inet one[] = {inet("10.0.0.1"), inet("10.9.0.1")}, two[] = {inet("10.0.0.2")};
	struct cluster_node nodes[] = {
		{.id = 1, .name = "web1", .addresses = {.items = one, .count = 2}},
		{.id = 7, .name = "web2", .addresses = {.items = two, .count = 1}},
	};
	const struct cluster_nodes addresses = {.nodes = nodes, .count = 2};
	struct server_node_mapping said[] = {{inet("10.5.0.1"), "web2"},
					     {inet("10.5.0.2"), "1"},
					     {inet("10.0.0.2"), ""},
					     {inet("10.5.0.3"), "nobody"}};
	const struct lb_config lb_config = {.server_node_map = said,
					    .server_node_map_count = ARRAY_SIZE(said)};
	static const struct {
		const char *address;
		uint32_t node; /* 0: none */
	} rows[] = {{"10.0.0.1", 1}, {"10.9.0.1", 1}, {"10.0.0.3", 0}, {"10.5.0.1", 7},
		    {"10.5.0.2", 1}, {"10.0.0.2", 0}, {"10.5.0.3", 0}};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct inet address = inet(rows[i].address);
		const struct cluster_node *found =
			node_find_by_address(&addresses, &lb_config, &address);

		assert_int_equal(found ? found->id : 0, rows[i].node);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_quorum_state_follows_corosync_events),
		cmocka_unit_test(test_start_without_quorum_counts_as_quorum_loss),
		cmocka_unit_test(test_maps_real_servers_to_nodes_by_address),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
