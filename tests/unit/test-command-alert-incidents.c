// SPDX-License-Identifier: BSD-3-Clause
/*
 * The messages of a simulated cluster whose nodes exchange their tables. Each story is played with every
 * alignment to the turns, and with the faults at every node.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "cli/alert/sightings.h"
#include "cli/alert/table_text.h"

#define NODE_COUNT 3
#define INTERVAL 15
#define EPOCH 1800000000LL
#define MINUTES (60 / INTERVAL)
#define HOURS (60 * MINUTES)
#define ALL 7U

static const char *const names[NODE_COUNT] = {"n1", "n2", "n3"};

static struct cluster {
	struct node {
		struct incidents table;
	} nodes[NODE_COUNT];
	struct incidents received;
	bool uses_text; /* which is too slow for every variant */
	long long now;
	/* Sets of nodes. */
	unsigned int off, mute, isolated;
	struct fact {
		struct sighting sighting;
		unsigned int observers;
	} facts[64];
	size_t fact_count;
	char messages[256]; /* P for a problem, R for its end */
	int attempts;
} * cluster;

/* The parameters of one play: two different nodes. */
static int one, other;

static unsigned int bit(int node)
{
	return 1U << node;
}

/* Replaces the observers of a problem; none ends it. Returns the problem. */
static struct sighting *show(unsigned int observers, enum alert_kind kind, const char *subject,
			     const char *node)
{
	struct fact *fact = cluster->facts;

	while (fact < cluster->facts + cluster->fact_count &&
	       (fact->sighting.kind != kind || strcmp(fact->sighting.subject, subject) ||
		strcmp(fact->sighting.node, node)))
		fact++;
	cluster->fact_count += fact == cluster->facts + cluster->fact_count;
	*fact = (struct fact){{.kind = kind}, observers};
	sighting_set_texts(&fact->sighting, subject, node, "text");
	return &fact->sighting;
}

static void happen(enum alert_kind kind, const char *subject, int node)
{
	show(ALL, kind, subject, names[node])->happened_at = cluster->now;
}

static struct incidents *receive_table(const struct node *node)
{
	AUTO_BUF struct buf text = BUF_INIT;

	table_format_shared(&node->table, &text);
	assert_true(table_parse(text.data, text.length, &cluster->received));
	return &cluster->received;
}

static void run_node(int self)
{
	struct node *node = &cluster->nodes[self];
	const bool is_isolated = cluster->isolated & bit(self);
	struct sighting sightings[64];
	struct observation observation = {is_isolated ? VIEW_UNRELIABLE : VIEW_COMPLETE, sightings,
					  0};
	AUTO_BUF struct buf local = BUF_INIT;
	size_t rank = 0, count = 1;
	enum message_kind kind;

	incidents_begin(&node->table, cluster->now, INTERVAL);
	for (int i = 0; i < NODE_COUNT && !is_isolated; i++) {
		const struct node *peer = &cluster->nodes[i];

		if (i == self || ((cluster->off | cluster->isolated) & bit(i)))
			continue;
		incidents_merge(&node->table,
				cluster->uses_text ? receive_table(peer) : &peer->table);
		count++;
		rank += i < self;
	}
	for (size_t i = 0; i < cluster->fact_count; i++)
		if (cluster->facts[i].observers & bit(self))
			sightings[observation.count++] = cluster->facts[i].sighting;
	incidents_observe(&node->table, &observation);
	kind = incidents_choose_message(&node->table, rank, count);
	if (kind != MESSAGE_NONE) {
		cluster->attempts++;
		if (!(cluster->mute & bit(self)))
			cluster->messages[strlen(cluster->messages)] =
				kind == MESSAGE_PROBLEM ? 'P' : 'R';
		assert_true(strlen(cluster->messages) < sizeof(cluster->messages) - 1);
		incidents_record_delivery(&node->table, kind, !(cluster->mute & bit(self)));
	}
	if (!cluster->uses_text)
		return;
	table_format_local(&node->table, &local);
	assert_true(table_parse(local.data, local.length, &node->table));
	node->table.interval = INTERVAL;
}

static void pass(long long runs)
{
	while (runs--)
		for (int i = 0; i < NODE_COUNT; i++) {
			cluster->now += INTERVAL / NODE_COUNT;
			if (!(cluster->off & bit(i)))
				run_node(i);
		}
}

#define expect_after(runs, expected) (pass(runs), assert_string_equal(cluster->messages, expected))

static void lose_power(int node)
{
	cluster->off |= bit(node);
	happen(ALERT_NODE_LOST, "", node);
	show(ALL, ALERT_PLANNED, "", names[node]);
}

/* The node finds only the table that it has saved. */
static void boot(int node)
{
	struct node *booted = &cluster->nodes[node];
	struct incidents *saved = receive_table(booted);

	memset(&booted->table, 0, sizeof(booted->table));
	incidents_begin(&booted->table, cluster->now, INTERVAL);
	for (size_t i = 0; i < saved->count; i++)
		saved->problems[i].is_seen_here = false;
	incidents_merge(&booted->table, saved);
	cluster->off &= ~bit(node);
	show(0, ALERT_PLANNED, "", names[node]);
}

static void play_once(void (*story)(void), int alignment)
{
	cluster = calloc(1, sizeof(*cluster));
	cluster->now = EPOCH + (long long)alignment * INTERVAL;
	cluster->uses_text = !alignment && !one;
	for (int i = 0; i < NODE_COUNT; i++)
		incidents_begin(&cluster->nodes[i].table, cluster->now, INTERVAL);
	pass(2);
	story();
	free(cluster);
}

static void play_all_variants(void **state)
{
	for (one = 0; one < NODE_COUNT; one++)
		for (int alignment = 0; alignment < NODE_COUNT * RUNS_TURN; alignment++) {
			other = (one + 1 + alignment % 2) % NODE_COUNT;
			play_once((void (*)(void))(uintptr_t)*state, alignment);
		}
}

/* For a story of many hours. */
static void play_first_variant(void **state)
{
	one = 0;
	other = 1;
	play_once((void (*)(void))(uintptr_t)*state, 0);
}

static void power_loss_with_consequences(void)
{
	lose_power(one);
	show(ALL, ALERT_DOWN, "db", "");
	expect_after(2 * MINUTES, "P");
	show(0, ALERT_DOWN, "db", "");
	show(ALL, ALERT_NO_FAILOVER, "db", "");
	expect_after(15 * MINUTES, "P");
	boot(one);
	show(0, ALERT_NO_FAILOVER, "db", "");
	show(ALL, ALERT_DEGRADED, "www", "");
	happen(ALERT_FAILURE, "db", one);
	expect_after(10 * MINUTES, "P");
	show(0, ALERT_DEGRADED, "www", "");
	expect_after(10 * MINUTES, "PR");
}

static void node_that_reboots_within_a_run(void)
{
	lose_power(one);
	boot(one);
	expect_after(15 * MINUTES, "PR");
}

static void sender_is_lost(void)
{
	cluster->mute = ALL;
	happen(ALERT_FAILURE, "db", other);
	expect_after(2 * MINUTES, "");
	lose_power(one);
	cluster->mute = 0;
	expect_after(5 * MINUTES, "P");
	boot(one);
	expect_after(10 * MINUTES, "PR");
}

static void only_one_node_can_send(void)
{
	cluster->mute = ALL & ~bit(one);
	show(bit(other), ALERT_CERTIFICATE_EXPIRING, "", names[other]);
	expect_after(10 * MINUTES, "P");
	show(0, ALERT_CERTIFICATE_EXPIRING, "", names[other]);
	expect_after(10 * MINUTES, "PR");
}

static void minor_problems_hide_nothing(void)
{
	show(bit(one), ALERT_CERTIFICATE_EXPIRING, "", names[one]);
	expect_after(4 * MINUTES, "P");
	show(ALL, ALERT_DEGRADED, "db", names[one]);
	expect_after(4 * MINUTES, "PP");
	lose_power(one);
	show(0, ALERT_DEGRADED, "db", names[one]);
	expect_after(10 * MINUTES, "PPP");
	boot(one);
	show(ALL, ALERT_DEGRADED, "db", names[one]);
	expect_after(10 * MINUTES, "PPPR");
	show(0, ALERT_DEGRADED, "db", names[one]);
	expect_after(10 * MINUTES, "PPPRR");
}

static void open_loss_hides_nothing(void)
{
	lose_power(one);
	expect_after(2 * MINUTES, "P");
	happen(ALERT_FAILURE, "db", other);
	expect_after(2 * MINUTES, "PP");
	expect_after(6 * MINUTES, "PPR");
	show(ALL, ALERT_NO_FAILOVER, "www", "");
	expect_after(4 * MINUTES, "PPRP");
	show(ALL, ALERT_BACKUP, "backup", "");
	expect_after(4 * MINUTES, "PPRPP");
}

static void problem_returns_within_an_open_incident(void)
{
	show(ALL, ALERT_DOWN, "db", "");
	show(ALL, ALERT_DEGRADED, "web", "");
	expect_after(3 * MINUTES, "P");
	show(0, ALERT_DOWN, "db", "");
	expect_after(10 * MINUTES, "P");
	show(ALL, ALERT_DOWN, "db", "");
	expect_after(3 * MINUTES, "PP");
}

static void outage_resolves_no_warning(void)
{
	show(ALL, ALERT_NO_FAILOVER, "db", "");
	expect_after(4 * MINUTES, "P");
	show(0, ALERT_NO_FAILOVER, "db", "");
	show(ALL, ALERT_DOWN, "db", "");
	expect_after(10 * MINUTES, "PP");
	show(0, ALERT_DOWN, "db", "");
	expect_after(10 * MINUTES, "PPR");
}

static void partition(const char *during, const char *after)
{
	cluster->isolated = bit(one);
	show(bit(one), ALERT_NO_QUORUM, "", names[one]);
	show(bit(one), ALERT_DOWN, "db", "");
	show(bit(one), ALERT_NODE_LOST, "", names[other]);
	show(ALL & ~bit(one), ALERT_NODE_LOST, "", names[one]);
	expect_after(10 * MINUTES, during);
	cluster->isolated = cluster->mute = 0;
	cluster->fact_count = 0;
	expect_after(10 * MINUTES, after);
}

static void partition_with_mail_on_both_sides(void)
{
	partition("PP", "PPR");
}

static void partition_without_mail_in_the_minority(void)
{
	cluster->mute = bit(one);
	partition("P", "PR");
}

static void planned_work_is_silent(void)
{
	show(ALL, ALERT_PLANNED, "", names[one]);
	show(ALL, ALERT_NO_FAILOVER, "db", "");
	expect_after(15 * MINUTES, "");
	show(0, ALERT_PLANNED, "", names[one]);
	show(ALL, ALERT_DOWN, "db", "");
	pass(1);
	show(0, ALERT_DOWN, "db", "");
	pass(4 * MINUTES);
	show(0, ALERT_NO_FAILOVER, "db", "");
	expect_after(5 * MINUTES, "");
}

static void outage_during_planned_work(void)
{
	show(ALL, ALERT_PLANNED, "", names[one]);
	show(ALL, ALERT_DOWN, "db", "");
	expect_after(3 * MINUTES, "P");
	show(0, ALERT_DOWN, "db", "");
	expect_after(5 * MINUTES, "PR");
}

static void unmanaging_resolves_no_outage(void)
{
	show(ALL, ALERT_DOWN, "db", "");
	expect_after(3 * MINUTES, "P");
	show(0, ALERT_DOWN, "db", "");
	show(ALL, ALERT_PLANNED, "db", "");
	expect_after(15 * MINUTES, "P");
	show(0, ALERT_PLANNED, "db", "");
	expect_after(5 * MINUTES, "PR");
}

static void slow_start_is_silent_until_the_grace_period_ends(void)
{
	for (int i = 0; i < NODE_COUNT; i++)
		boot(i);
	show(ALL, ALERT_DOWN, "db", "");
	expect_after(5 * MINUTES, "");
	expect_after(3 * MINUTES, "P");
}

static void forgotten_standby(void)
{
	show(ALL, ALERT_PLANNED, "", names[one]);
	show(ALL, ALERT_NO_FAILOVER, "db", "");
	expect_after(59 * MINUTES, "");
	expect_after(15 * MINUTES, "P");
	show(ALL, ALERT_DEGRADED, "www", "");
	expect_after(4 * MINUTES, "PP");
}

static void mail_server_is_down_for_hours(void)
{
	cluster->mute = ALL;
	happen(ALERT_FAILURE, "db", one);
	expect_after(5 * HOURS, "");
	assert_in_range(cluster->attempts, 3 * 5, 3 * (5 * 4 + 7));
	for (int i = 0; i < NODE_COUNT; i++)
		boot(i);
	cluster->mute = 0;
	expect_after(2 * MINUTES, "P");
	cluster->mute = ALL;
	expect_after(HOURS, "P");
	cluster->mute = 0;
	expect_after(20 * MINUTES, "PR");
}

static void node_returns_after_days(void)
{
	lose_power(one);
	expect_after(3 * MINUTES, "P");
	cluster->now += 3LL * 24 * 3600;
	boot(one);
	expect_after(10 * MINUTES, "PR");
	show(ALL, ALERT_DEGRADED, "db", "");
	expect_after(5 * MINUTES, "PRP");
	cluster->off = bit(one);
	show(0, ALERT_DEGRADED, "db", "");
	expect_after(5 * MINUTES, "PRPR");
	cluster->now += 3LL * 24 * 3600;
	pass(1);
	boot(one);
	expect_after(10 * MINUTES, "PRPR");
}

static void flapping_does_not_flood(void)
{
	static const int periods[] = {1, 2, 6, 20, 50};

	for (size_t i = 0; i < ARRAY_SIZE(periods); i++) {
		memset(cluster->messages, 0, sizeof(cluster->messages));
		for (int minute = 0; minute < 8 * 60; minute += periods[i]) {
			show(ALL, ALERT_DOWN, "db", "");
			pass(periods[i] * MINUTES / 2);
			show(0, ALERT_DOWN, "db", "");
			pass(periods[i] * MINUTES / 2);
		}
		pass(3 * HOURS);
		assert_in_range(strlen(cluster->messages), 2, 10);
		assert_int_equal(cluster->messages[strlen(cluster->messages) - 1], 'R');
		cluster->now += 2LL * 24 * 3600;
	}
}

static void many_problems_share_a_message(void)
{
	for (int i = 0; i < 60; i++) {
		char name[16];

		(void)snprintf(name, sizeof(name), "ip%d", i);
		show(ALL, ALERT_DOWN, name, "");
	}
	expect_after(3 * MINUTES, "P");
	cluster->fact_count = 0;
	expect_after(5 * MINUTES, "PR");
}

#define STORY(story)                                                                               \
	{                                                                                          \
#story, play_all_variants, NULL, NULL, (void *)(uintptr_t)(story)                  \
	}

#define LONG_STORY(story)                                                                          \
	{                                                                                          \
#story, play_first_variant, NULL, NULL, (void *)(uintptr_t)(story)                 \
	}

int main(void)
{
	const struct CMUnitTest tests[] = {
		STORY(power_loss_with_consequences),
		STORY(node_that_reboots_within_a_run),
		STORY(sender_is_lost),
		STORY(only_one_node_can_send),
		STORY(minor_problems_hide_nothing),
		STORY(open_loss_hides_nothing),
		STORY(problem_returns_within_an_open_incident),
		STORY(outage_resolves_no_warning),
		STORY(partition_with_mail_on_both_sides),
		STORY(partition_without_mail_in_the_minority),
		STORY(planned_work_is_silent),
		STORY(outage_during_planned_work),
		STORY(unmanaging_resolves_no_outage),
		STORY(slow_start_is_silent_until_the_grace_period_ends),
		STORY(forgotten_standby),
		LONG_STORY(mail_server_is_down_for_hours),
		STORY(node_returns_after_days),
		LONG_STORY(flapping_does_not_flood),
		STORY(many_problems_share_a_message),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
