// SPDX-License-Identifier: BSD-3-Clause
/*
 * Property: every line of a keepalived.conf is either carried over or reported.
 *
 * The test does not trust the converter's own marks. It generates the files of one or two nodes, changes
 * the value of one line at a time, and requires that the commands change or that a remark names the line
 * or a block around it.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "cli/cluster/metadata.h"
#include "cli/migrate/convert.h"
#include "cli/migrate/plan.h"

#define SEEDS 60

/* A line with a changed form is optional; the others give the file its structure. */
static const struct {
	const char *text, *changed;
} lines[] = {
	{"global_defs {", NULL},
	{"router_id a", "router_id b"},
	{"script_user a", "script_user b"},
	{"vrrp_future_option 1", "vrrp_future_option 2"},
	{"}", NULL},
	{"vrrp_script one {", NULL},
	{"script /bin/first", "script /bin/other"},
	{"script \"/bin/check a\"", "script \"/bin/check b\""},
	{"interval 2", "interval 3"},
	{"timeout 5", "timeout 6"},
	{"rise 2", "rise 3"},
	{"fall 2", "fall x"},
	{"weight 5", "weight 5 reverse"},
	{"user a", "user a b"},
	{"init_fail", ""},
	{"}", NULL},
	{"vrrp_track_process proxy {", NULL},
	{"process haproxy", "process nginx"},
	{"quorum 2", "quorum 3"},
	{"}", NULL},
	{"vrrp_sync_group site {", NULL},
	{"group {", NULL},
	{"web", "other"},
	{"}", NULL},
	{"notify_fault /bin/a", "notify_fault /bin/b"},
	{"smtp_alert", ""},
	{"}", NULL},
	{"vrrp_instance web {", NULL},
	{"interface eth0", "interface eth1"},
	{"priority 120", "priority 130"},
	{"preempt_delay 5", "preempt_delay 6"},
	{"use_vmac", ""},
	{"notify /bin/a", "notify /bin/a nobody"},
	{"notify_master /bin/a", "notify_master /bin/b"},
	{"notify_backup /bin/a", "notify_backup /bin/b"},
	{"notify_stop \"/bin/a 1\"", "notify_stop \"/bin/a 2\""},
	{"notify_deleted /bin/a", "notify_deleted /bin/b"},
	{"virtual_ipaddress {", NULL},
	{"192.0.2.1/24", NULL},
	{"192.0.2.2/24", "192.0.2.2/25"},
	{"192.0.2.3 dev eth2", "192.0.2.3 dev eth3"},
	{"192.0.2.4 scope link", "192.0.2.4 scope host"},
	{"}", NULL},
	{"virtual_ipaddress {", NULL},
	{"192.0.2.5", "192.0.2.6"},
	{"}", NULL},
	{"virtual_routes {", NULL},
	{"10.0.0.0/8 via 192.0.2.9", "10.0.0.0/8 via 192.0.2.8"},
	{"10.1.0.0/16 dev eth0 mtu 1400", "10.1.0.0/16 dev eth0 mtu 1300"},
	{"}", NULL},
	{"virtual_rules {", NULL},
	{"from 192.0.2.1 table 5", "from 192.0.2.1 table 6"},
	{"}", NULL},
	{"track_script {", NULL},
	{"one", "one weight -7"},
	{"two", "three"},
	{"}", NULL},
	{"track_interface {", NULL},
	{"eth4", "eth5"},
	{"}", NULL},
	{"track_process {", NULL},
	{"proxy", "proxy weight 9"},
	{"}", NULL},
	{"track_file {", NULL},
	{"flag", "flag weight 3"},
	{"}", NULL},
	{"}", NULL},
	{"future_block {", NULL},
	{"setting 1", "setting 2"},
	{"}", NULL},
};

static const char *const nodes[] = {"n1", "n2"};

struct sample {
	size_t files;
	bool present[2][ARRAY_SIZE(lines)];
};

/* Absent lines stay empty, so that line numbers follow the table. */
static void convert(const struct sample *sample, size_t file, size_t changed, struct plan *plan,
		    struct buf *commands)
{
	plan_init(plan);
	for (size_t f = 0; f < sample->files; f++) {
		AUTO_BUF struct buf text = BUF_INIT;

		for (size_t i = 0; i < ARRAY_SIZE(lines); i++) {
			if (sample->present[f][i])
				buf_adds(&text, f == file && i == changed ? lines[i].changed :
									    lines[i].text);
			buf_adds(&text, "\n");
		}
		assert_int_equal(convert_input_file(plan,
						    &(struct input_file){nodes[f], text.data, "/f",
									 nodes[f]},
						    NULL),
				 0);
	}
	plan_finish_after_last_file(plan);
	assert_int_equal(print_plan_as_commands(plan, &AGENT_CATALOG_INIT, false, commands), 0);
}

static bool is_skipped(const struct plan *plan, size_t file, size_t index, const char *words)
{
	char place[32];

	(void)snprintf(place, sizeof(place), "%s:%zu: ", nodes[file], index + 1);
	for (size_t i = 0; i < plan->warning_count; i++)
		if (!strncmp(plan->warnings[i], place, strlen(place)) &&
		    strstr(plan->warnings[i], words))
			return true;
	return false;
}

static bool is_reported(const struct plan *plan, size_t file, size_t index)
{
	int closed = 0;

	if (is_skipped(plan, file, index, " not "))
		return true;
	while (index--) {
		closed += *lines[index].text == '}';
		if (!strchr(lines[index].text, '{'))
			continue;
		if (closed)
			closed--;
		else if (is_skipped(plan, file, index, "is not carried over"))
			return true;
	}
	return false;
}

/* Returns how many lines were carried over. */
static int check_sample(const struct sample *sample, unsigned seed)
{
	CLEANUP(plan_release) struct plan plan = {.interned_strings = NULL};
	AUTO_BUF struct buf commands = BUF_INIT;
	int carried = 0;

	convert(sample, 0, SIZE_MAX, &plan, &commands);
	for (size_t f = 0; f < sample->files; f++)
		for (size_t i = 0; i < ARRAY_SIZE(lines); i++) {
			CLEANUP(plan_release) struct plan other = {.interned_strings = NULL};
			AUTO_BUF struct buf changed = BUF_INIT;

			if (!lines[i].changed || !sample->present[f][i] || is_reported(&plan, f, i))
				continue;
			convert(sample, f, i, &other, &changed);
			if (strcmp(commands.data, changed.data))
				carried++;
			else if (!is_reported(&other, f, i))
				fail_msg("seed %u: %s: '%s' is lost silently", seed, nodes[f],
					 lines[i].text);
		}
	return carried;
}

static void test_migration_converts_or_reports_every_input_line(void **state)
{
	int carried = 0;

	for (unsigned seed = 1; seed <= SEEDS; seed++) {
		struct sample sample = {.files = 1 + seed % 2};
		unsigned random = seed;

		for (size_t f = 0; f < sample.files; f++)
			for (size_t i = 0; i < ARRAY_SIZE(lines); i++)
				sample.present[f][i] = !lines[i].changed || rand_r(&random) % 3;
		carried += check_sample(&sample, seed);
	}
	assert_true(carried >
		    10 * SEEDS); /* reporting everything would also satisfy the property */
}

static void test_migration_refuses_unknown_file_formats(void **state)
{
	static const char *const texts[] = {
		"global\n daemon\n node lb1\nbackend b\n server s 192.0.2.1\n",
		"[mysqld]\nport = 3306\n", "192.0.2.1 n1\n"};

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		CLEANUP(plan_release) struct plan plan = {.interned_strings = NULL};

		plan_init(&plan);
		assert_true(convert_input_file(&plan,
					       &(struct input_file){"f", texts[i], "/f", NULL},
					       NULL) < 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_migration_converts_or_reports_every_input_line),
		cmocka_unit_test(test_migration_refuses_unknown_file_formats),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
