// SPDX-License-Identifier: BSD-3-Clause
/*
 * Checks the quorum options against each other and the number of nodes, and the failure detection time.
 *
 * Source: votequorum(5).
 */

#include <stdio.h>
#include <string.h>

#include "cli/check/rules.h"
#include "cli/cluster/corosync_conf.h"

#define SLOW_DETECTION_THRESHOLD_MS 15000

static bool quorum_option_enabled(const struct check_input *input, const char *option)
{
	char name[64];

	(void)snprintf(name, sizeof(name), "quorum.%s", option);
	return corosync_get_number(&input->corosync_settings, name, 0) != 0;
}

/* Edits each node's own file, because pcs needs pcsd to distribute one, and crm needs ssh. */
static void suggest_quorum_option(struct findings *findings, const char *option, int value)
{
	const enum fix_kind kind = value && !strcmp(option, "two_node") ? FIX_WEAKEN_QUORUM :
									  FIX_OTHER;

	findings_add_fix_of_kind(
		findings, kind,
		"sed -i -e '/^[[:space:]]*%s:/d' -e '/^quorum/a %s: %d' " COROSYNC_CONF_PATH
		" && corosync-cfgtool -R   # on every node",
		option, option, value);
}

static void rule_two_node_mismatch(const struct check_input *input, struct findings *findings)
{
	const size_t nodes = corosync_node_count(&input->corosync_settings);

	if (!quorum_option_enabled(input, "two_node") || nodes == 2 || !nodes)
		return;
	findings_add(
		findings,
		"two_node is enabled in a cluster of %zu nodes: a single node can have quorum until the others have joined",
		nodes);
	suggest_quorum_option(findings, "two_node", 0);
}

static void rule_two_nodes_lack_tiebreaker(const struct check_input *input,
					   struct findings *findings)
{
	if (corosync_node_count(&input->corosync_settings) != 2 ||
	    quorum_option_enabled(input, "two_node") ||
	    quorum_option_enabled(input, "auto_tie_breaker") ||
	    record_get(&input->corosync_settings, "quorum.device.model"))
		return;
	findings_add(
		findings,
		"this two-node cluster has neither two_node nor a quorum device: if one node fails, the other stops all resources");
	suggest_quorum_option(findings, "two_node", 1);
}

static void rule_wait_for_all_off(const struct check_input *input, struct findings *findings)
{
	const bool two = quorum_option_enabled(input, "two_node");

	if (corosync_get_number(&input->corosync_settings, "quorum.wait_for_all", two) ||
	    (!two && !quorum_option_enabled(input, "last_man_standing")))
		return;
	findings_add(
		findings,
		"%s requires wait_for_all, which is disabled: nodes that boot while disconnected will fence each other",
		two ? "two_node" : "last_man_standing");
	suggest_quorum_option(findings, "wait_for_all", 1);
}

static void rule_qdevice_option_conflict(const struct check_input *input, struct findings *findings)
{
	static const char *const options[] = {"two_node", "last_man_standing", "auto_tie_breaker"};

	for (size_t i = 0; i < ARRAY_SIZE(options); i++) {
		if (!record_get(&input->corosync_settings, "quorum.device.model") ||
		    !quorum_option_enabled(input, options[i]))
			continue;
		findings_add(findings, "%s cannot be combined with a quorum device: %s", options[i],
			     !strcmp(options[i], "two_node") ?
				     "Corosync will not start" :
				     "Corosync ignores the device's vote");
		suggest_quorum_option(findings, options[i], 0);
	}
}

static void rule_expected_votes_low(const struct check_input *input, struct findings *findings)
{
	const struct record *corosync = &input->corosync_settings;
	const long long votes = corosync_total_votes(corosync);
	const long long expected = corosync_get_number(corosync, "quorum.expected_votes", votes);

	if (!votes || expected >= votes || record_get(corosync, "quorum.device.model"))
		return;
	findings_add(
		findings,
		"expected_votes is %lld, but the nodes have %lld votes: two partitions can both have quorum",
		expected, votes);
	suggest_quorum_option(findings, "expected_votes", (int)votes);
}

static void rule_quorum_ignored(const struct check_input *input, struct findings *findings)
{
	const xmlNode *policy = cib_option_nvpair(&input->cib, "no-quorum-policy");

	if (!xml_attr_equals(policy, "value", "ignore"))
		return;
	findings_add(
		findings,
		"no-quorum-policy is ignore: after a network split, each partition runs all resources%s",
		quorum_option_enabled(input, "two_node") ?
			"; with two_node, the surviving node keeps quorum anyway" :
			"");
	findings_suggest_nvpair_value(findings, policy, "stop");
}

static void rule_failover_slow(const struct check_input *input, struct findings *findings)
{
	const struct record *corosync = &input->corosync_settings;
	const struct corosync_timeouts timeouts = corosync_effective_timeouts(corosync);
	const struct corosync_timeouts recommended = corosync_recommended_timeouts(corosync);

	if (!corosync_node_count(corosync) ||
	    timeouts.failure_detection_ms <= SLOW_DETECTION_THRESHOLD_MS)
		return;
	findings_add(
		findings,
		"detecting a node failure takes %.1f s (Corosync's token and consensus timeouts), which delays every failover; a token timeout of %lld ms reduces it to %.1f s",
		(double)timeouts.failure_detection_ms / 1000, recommended.token_ms,
		(double)recommended.failure_detection_ms / 1000);
	findings_add_fix(findings,
			 findings->use_crmsh ? SET_TOKEN_CRM_COMMAND : SET_TOKEN_PCS_COMMAND);
}

const struct check_rule quorum_rules[] = {
	{"two-node-of-many", .check_cluster = rule_two_node_mismatch},
	{"two-nodes-without-quorum", .check_cluster = rule_two_nodes_lack_tiebreaker},
	{"wait-for-all-off", .check_cluster = rule_wait_for_all_off},
	{"quorum-device-excluded", .check_cluster = rule_qdevice_option_conflict},
	{"expected-votes-low", .check_cluster = rule_expected_votes_low},
	{"quorum-ignored", .check_cluster = rule_quorum_ignored},
	{"failover-slow", .check_cluster = rule_failover_slow},
	{.name = NULL},
};
