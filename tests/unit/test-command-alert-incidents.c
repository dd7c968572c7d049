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

#include "cli/alert/message.h"
#include "cli/alert/table_text.h"
#include "command/json_members.h"

#define NODE_COUNT 3
#define INTERVAL 15
#define EPOCH 1800000000LL
#define MINUTES (60 / INTERVAL)
#define HOURS (60 * MINUTES)
#define ALL 7U
#define FACTS_MAX 128

static const char *const names[NODE_COUNT] = {"n1", "n2", "n3"};

static struct cluster {
	struct node {
		struct incidents table;
		long long clock_offset;
	} nodes[NODE_COUNT];
	struct incidents received;
	bool uses_text; /* which is too slow for every variant */
	long long now;
	/* Sets of nodes. */
	unsigned int off, mute, isolated;
	struct fact {
		struct sighting sighting;
		unsigned int observers;
	} facts[FACTS_MAX];
	size_t fact_count;
	char messages[256];	       /* P for a problem, R for its end */
	char subject[256], body[4096]; /* of the last one */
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
	sighting_set_texts(&fact->sighting, subject, node, *subject ? subject : node);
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

static void receive_message(const struct incidents *table, enum message_kind kind)
{
	CLEANUP(message_release) struct message message = MESSAGE_INIT;

	message_describe(&message, table, kind, "shop");
	(void)snprintf(cluster->subject, sizeof(cluster->subject), "%s", message.subject.data);
	(void)snprintf(cluster->body, sizeof(cluster->body), "%s", message.body.data);
	cluster->messages[strlen(cluster->messages)] = kind == MESSAGE_PROBLEM ? 'P' : 'R';
}

static void run_node(int self)
{
	struct node *node = &cluster->nodes[self];
	const bool is_isolated = cluster->isolated & bit(self);
	struct sighting sightings[FACTS_MAX];
	struct observation observation = {is_isolated ? VIEW_UNRELIABLE : VIEW_COMPLETE, sightings,
					  0};
	AUTO_BUF struct buf local = BUF_INIT;
	size_t rank = 0, count = 1;
	enum message_kind kind;

	incidents_begin(&node->table, cluster->now + node->clock_offset, INTERVAL);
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
			receive_message(&node->table, kind);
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

	memset(&booted->table, 0, offsetof(struct incidents, problems));
	incidents_begin(&booted->table, cluster->now, INTERVAL);
	incidents_restore(&booted->table, saved);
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

static void unrelated_fault_during_planned_work(void)
{
	show(ALL, ALERT_PLANNED, "", names[one]);
	show(ALL, ALERT_NO_FAILOVER, "www", "");
	expect_after(10 * MINUTES, "");
	show(ALL, ALERT_DEGRADED, "db", names[other])->is_unexpected = true;
	expect_after(4 * MINUTES, "P");
}

static void failure_that_gets_worse_is_news(void)
{
	happen(ALERT_FAILURE, "web", one);
	expect_after(2 * MINUTES, "P");
	show(ALL, ALERT_DEGRADED, "web", names[one])->is_unexpected = true;
	expect_after(10 * MINUTES, "PP");
	show(0, ALERT_DEGRADED, "web", names[one]);
	expect_after(5 * MINUTES, "PPR");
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

static void each_of_a_hundred_problems_gets_its_message(void)
{
	cluster->uses_text = false;
	for (int i = 0; i < 100; i++) {
		char name[16], subject[64];

		(void)snprintf(name, sizeof(name), "ip%d", i);
		(void)snprintf(subject, sizeof(subject), "[shop] PROBLEM: %s", name);
		show(ALL, ALERT_DOWN, name, "");
		pass(3 * MINUTES);
		assert_string_equal(cluster->subject, subject);
		if (i % 2)
			show(0, ALERT_DOWN, name, "");
		pass(4 * MINUTES);
	}
	assert_int_equal(strlen(cluster->messages), 150);
}

static void subject_names_the_cause(void)
{
	struct sighting *cause = show(ALL, ALERT_DEGRADED, "qdevice", "");

	show(ALL, ALERT_DOWN, "db", "")->is_consequence = true;
	show(ALL, ALERT_DOWN, "ip", "")->is_consequence = true;
	expect_after(3 * MINUTES, "P");
	assert_string_equal(cluster->subject, "[shop] PROBLEM: qdevice");
	assert_non_null(strstr(cluster->body, "qdevice\n"));
	assert_null(strstr(cluster->body, "db\n"));
	/* The cause is worded differently, and then a consequence outlasts it. */
	sighting_set_texts(cause, "qdevice", "", "reconnecting");
	pass(2);
	show(0, ALERT_DEGRADED, "qdevice", "");
	show(0, ALERT_DOWN, "ip", "");
	show(ALL, ALERT_DOWN, "db", "");
	pass(2);
	cluster->fact_count = 0;
	expect_after(5 * MINUTES, "PR");
	assert_string_equal(cluster->subject, "[shop] RESOLVED: qdevice (and 1 more)");
}

static void new_cause_of_an_open_outage_is_news(void)
{
	show(ALL, ALERT_DOWN, "db", "");
	expect_after(3 * MINUTES, "P");
	happen(ALERT_FAILURE, "db", one);
	expect_after(3 * MINUTES, "PP");
	happen(ALERT_FAILURE, "db", other);
	cluster->facts[cluster->fact_count - 1].sighting.is_consequence = true;
	expect_after(3 * MINUTES, "PP");
}

static void long_messages_are_shortened(void)
{
	AUTO_BUF struct buf text = BUF_INIT;
	size_t lines = 0;

	for (int i = 0; i < 30; i++)
		buf_adds(&text, "gr\303\274ndlich ");
	for (char name[] = "a"; *name <= 'z'; ++*name)
		sighting_set_texts(show(ALL, ALERT_DOWN, name, ""), name, "", text.data);
	expect_after(3 * MINUTES, "P");
	assert_in_range(strlen(cluster->subject), 180, 200);
	assert_non_null(strstr(cluster->subject, " gr\303\274ndlich... (and 25 more)"));
	assert_non_null(strstr(cluster->body, "\n  and 22 more\n"));
	for (char name[] = "A"; *name <= 'Z'; ++*name)
		show(ALL, ALERT_DOWN, name, "")->is_consequence = true;
	expect_after(3 * MINUTES, "PP");
	assert_string_equal(cluster->subject, "[shop] PROBLEM: A");
	for (const char *at = cluster->body; *at; at++)
		lines += *at == '\n';
	assert_int_equal(lines, MESSAGE_SELECTED_ROWS_MAX + MESSAGE_OTHER_ROWS_MAX + 4);
}

static void review_has_its_own_message(void)
{
	cluster->mute = ALL;
	happen(ALERT_FAILURE, "www", one);
	show(ALL, ALERT_REVIEW, "conflict", "");
	pass(3 * MINUTES);
	cluster->mute = 0;
	expect_after(10 * MINUTES, "PPR");
	assert_string_equal(cluster->subject, "[shop] RESOLVED: www");
	show(ALL, ALERT_REVIEW, "another", "");
	expect_after(4 * MINUTES, "PPRP");
	assert_string_equal(cluster->subject, "[shop] REVIEW: another");
}

static void warning_that_outlasts_a_recovery_is_reported(void)
{
	happen(ALERT_FAILURE, "db", one);
	expect_after(2 * MINUTES, "P");
	show(ALL, ALERT_DEGRADED, "www", "");
	expect_after(55 * MINUTES, "P");
	expect_after(10 * MINUTES, "PPR");
	expect_after(2 * HOURS, "PPR");
}

static void clock_jumps_after_an_event(void)
{
	static const long long jumps[] = {3600, -3600, 400 * 86400LL, -400 * 86400LL};

	for (size_t i = 0; i < ARRAY_SIZE(jumps); i++) {
		memset(cluster->messages, 0, sizeof(cluster->messages));
		happen(ALERT_FAILURE, "db", one);
		cluster->now += jumps[i];
		pass(20 * MINUTES);
		assert_int_equal(cluster->messages[0], 'P');
		assert_int_equal(cluster->messages[strlen(cluster->messages) - 1], 'R');
		assert_in_range(strlen(cluster->messages), 2, 2 * NODE_COUNT);
	}
}

static void clock_that_is_ahead_does_not_flood(void)
{
	cluster->nodes[one].clock_offset = 4LL * 60;
	cluster->mute = ALL & ~bit(one);
	show(bit(one), ALERT_CERTIFICATE_EXPIRED, "", names[one]);
	show(ALL, ALERT_DOWN, "db", "");
	pass(10 * MINUTES);
	assert_null(strchr(cluster->messages, 'R'));
	memset(cluster->messages, 0, sizeof(cluster->messages));
	expect_after(3 * HOURS, "");
}

static void runs_that_miss_every_turn(void)
{
	cluster->uses_text = false;
	show(bit(one), ALERT_CERTIFICATE_EXPIRED, "", names[one]);
	cluster->mute = ALL & ~bit(one);
	for (int i = 0; i < 60; i++) {
		pass(1);
		cluster->now += (RUNS_TURN - 1LL) * INTERVAL;
	}
	assert_string_equal(cluster->messages, "P");
}

/*
 * The invariant of incidents.h, for a node with a random stored table, beside a node that has left a random attribute
 * and sends nothing. SEED and HISTORIES select the histories.
 */

#define SUBJECT_COUNT 4
/* For the grace periods, an hour in planned work or in another incident, a retry and a turn. */
#define RUNS_UNTIL_MESSAGE_MAX (2 * RUNS_GRACE + RUNS_PLANNED + RUNS_RETRY_MAX + 4 * RUNS_TURN)

static struct history {
	uint64_t random_state;
	long long now;
	struct incidents table, peer, scratch;
} * history;

static long long random_below(long long limit)
{
	history->random_state = history->random_state * 6364136223846793005U + 1442695040888963407U;
	return (long long)(history->random_state >> 16) % limit;
}

/* Seconds, minutes, days and years are equally likely. */
static long long random_offset(void)
{
	return random_below(1LL << random_below(28)) * (random_below(2) ? 1 : -1);
}

static json_t *random_number(long long around)
{
	static const long long extremes[] = {0, -1, (1LL << 30) - 2, (1LL << 40) - 2, INT64_MAX};

	if (!random_below(20))
		return json_string("text");
	return json_integer(random_below(8) ?
				    around + (around ? random_offset() : random_below(30)) :
				    extremes[random_below(ARRAY_SIZE(extremes))]);
}

static json_t *random_entry(long long index)
{
	static const char *const times[] = {"changed", "due", "incident", "happened", "seen"};
	json_t *json = json_pack(
		"{s:s, s:o, s:s, s:o, s:o, s:o, s:b, s:b, s:b}", "kind",
		alert_kind_name((enum alert_kind)random_below(ALERT_KIND_COUNT)), "subject",
		json_sprintf("r%lld", index < 60 ? index % SUBJECT_COUNT : index), "node", "",
		"text", json_sprintf("%0*d", (int)random_below(400), 0), "step", random_number(0),
		"sightings", random_number(0), "present", (int)random_below(2), "headline",
		(int)random_below(2), "consequence", (int)random_below(2));

	for (size_t i = 0; i < ARRAY_SIZE(times); i++)
		json_put(json, times[i], random_number(history->now));
	return json;
}

static void load_random_table(struct incidents *table)
{
	static const char *const times[] = {"time", "planned_until", "retry"};
	static const char *const counts[] = {"starting_runs", "blind_runs", "failed_deliveries",
					     "runs_without_turn"};
	json_t *json = json_pack("{s:i, s:[]}", "version", 1, "problems");
	const long long count = random_below(25) ? random_below(60) : ALERTS_MAX + 10;
	AUTO_BUF struct buf text = BUF_INIT;

	for (size_t i = 0; i < ARRAY_SIZE(times); i++)
		json_put(json, times[i], random_number(history->now));
	for (size_t i = 0; i < ARRAY_SIZE(counts); i++)
		json_put(json, counts[i], random_number(0));
	for (long long i = 0; i < count; i++)
		json_append(json_object_get(json, "problems"), random_entry(i));
	json_dump_and_free(json, 0, &text);
	(void)table_parse(text.data,
			  random_below(10) ? text.length :
					     (size_t)random_below((long long)text.length),
			  table);
}

/* Returns whether the run has reported the sighting, which may be NULL, as a new problem. */
static bool run_beside_silent_peer(struct sighting *sighting)
{
	struct incidents *table = &history->table;
	enum message_kind kind;
	bool is_reported = false, has_peer;

	incidents_begin(table, history->now += INTERVAL, INTERVAL);
	incidents_merge(table, &history->peer);
	incidents_observe(table, &(struct observation){VIEW_COMPLETE, sighting, sighting != NULL});
	has_peer = incidents_is_current(table, &history->peer);
	kind = incidents_choose_message(table, has_peer, has_peer + 1U);
	for (size_t i = 0; sighting && kind == MESSAGE_PROBLEM && i < table->count; i++)
		is_reported |= table->problems[i].is_selected &&
			       !strcmp(table->problems[i].last.text, sighting->text);
	if (kind != MESSAGE_NONE)
		incidents_record_delivery(table, kind, true);
	return is_reported;
}

static void expect_readable_texts(void)
{
	AUTO_BUF struct buf local = BUF_INIT, shared = BUF_INIT;

	table_format_local(&history->table, &local);
	table_format_shared(&history->table, &shared);
	assert_in_range(local.length, 1, TABLE_TEXT_MAX);
	assert_in_range(shared.length, 1, SHARED_TABLE_TEXT_MAX);
	assert_true(table_parse(shared.data, shared.length, &history->scratch));
}

/* Returns whether a table records it as reported, or the loss or outage that it is a part of, so that it is not new. */
static bool is_recorded(const struct incidents *table, const struct sighting *key)
{
	for (const struct alert *entry = table->problems; entry < table->problems + table->count;
	     entry++) {
		const bool has_same_subject = !strcmp(entry->last.subject, key->subject);

		if (alert_phase(entry) == PHASE_REPORTED && entry->last.kind == key->kind &&
		    has_same_subject)
			return true;
		if (alert_phase(entry) != PHASE_IDLE &&
		    (key->kind == ALERT_FAILURE || key->kind == ALERT_PLANNED) &&
		    (entry->last.kind == ALERT_NODE_LOST ||
		     (entry->last.kind == ALERT_DOWN && has_same_subject)))
			return true;
	}
	return false;
}

static bool new_problem_is_reported(void)
{
	struct sighting sighting = {.kind = (enum alert_kind)random_below(ALERT_KIND_COUNT)};

	load_random_table(&history->table);
	load_random_table(&history->peer);
	(void)snprintf(sighting.subject, sizeof(sighting.subject), "r%lld",
		       random_below(SUBJECT_COUNT));
	/* It has occurred before, while the clock was set back and forth. */
	for (long long jumps = random_below(4); jumps > 0; jumps--) {
		sighting.happened_at = sighting.kind == ALERT_FAILURE ? history->now : 0;
		for (long long runs = random_below(30); runs > 0; runs--)
			(void)run_beside_silent_peer(random_below(4) ? &sighting : NULL);
		history->now += random_offset();
	}
	/* An event that is this close to an earlier one belongs to it. */
	for (int runs = 0; runs < RUNS_CLOCK_TOLERANCE + 2; runs++)
		(void)run_beside_silent_peer(NULL);
	if (is_recorded(&history->table, &sighting) || is_recorded(&history->peer, &sighting))
		sighting_set_texts(&sighting, "other", "n2", "");
	(void)snprintf(sighting.text, sizeof(sighting.text), "new");
	sighting.happened_at = sighting.kind == ALERT_FAILURE ? history->now + 1 : 0;
	expect_readable_texts();
	for (int runs = 0; runs < RUNS_UNTIL_MESSAGE_MAX; runs++)
		if (run_beside_silent_peer(&sighting))
			return true;
	return false;
}

static void new_problem_is_reported_after_any_history(void **state)
{
	const unsigned long first = strtoul(getenv("SEED") ?: "1", NULL, 10);
	const unsigned long count = strtoul(getenv("HISTORIES") ?: "60", NULL, 10);

	history = calloc(1, sizeof(*history));
	for (unsigned long seed = first; seed < first + count; seed++) {
		history->random_state = seed * 0x9e3779b97f4a7c15U;
		history->now = EPOCH;
		if (!new_problem_is_reported())
			fail_msg("no message with SEED=%lu HISTORIES=1", seed);
	}
	free(history);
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
		STORY(new_cause_of_an_open_outage_is_news),
		STORY(problem_returns_within_an_open_incident),
		STORY(outage_resolves_no_warning),
		STORY(partition_with_mail_on_both_sides),
		STORY(partition_without_mail_in_the_minority),
		STORY(planned_work_is_silent),
		STORY(outage_during_planned_work),
		STORY(failure_that_gets_worse_is_news),
		STORY(unrelated_fault_during_planned_work),
		STORY(unmanaging_resolves_no_outage),
		STORY(slow_start_is_silent_until_the_grace_period_ends),
		STORY(forgotten_standby),
		LONG_STORY(mail_server_is_down_for_hours),
		STORY(node_returns_after_days),
		LONG_STORY(flapping_does_not_flood),
		STORY(many_problems_share_a_message),
		LONG_STORY(each_of_a_hundred_problems_gets_its_message),
		STORY(subject_names_the_cause),
		LONG_STORY(long_messages_are_shortened),
		STORY(review_has_its_own_message),
		LONG_STORY(warning_that_outlasts_a_recovery_is_reported),
		STORY(clock_jumps_after_an_event),
		LONG_STORY(clock_that_is_ahead_does_not_flood),
		STORY(runs_that_miss_every_turn),
		cmocka_unit_test(new_problem_is_reported_after_any_history),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
