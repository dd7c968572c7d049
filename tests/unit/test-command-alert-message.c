// SPDX-License-Identifier: BSD-3-Clause
/* The problems that `quorate alert` derives from a status, its configuration file, and the format of its mail. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/fault.h"
#include "cli/alert/message.h"
#include "cli/alert/sightings.h"
#include "cli/problems/find.h"
#include "command/json_members.h"
#include "planted.h"

static void observe(struct observation *observation, const struct evidence *evidence)
{
	AUTO_PROBLEM_LIST struct problem_list problems = PROBLEM_LIST_INIT;

	problems_find(evidence, &problems);
	observation_add_problems(observation, evidence, &problems);
}

/* Appends "KIND:SUBJECT@NODE " for each problem of the healthy cluster with that change. */
static void list_sightings(const struct planted *planted, struct buf *list)
{
	AUTO_BUF struct buf monitor = BUF_INIT, configuration = BUF_INIT, daemons = BUF_INIT;
	const bool is_of_daemon = planted && !strcmp(planted->subject, "status.json");
	CLEANUP(observation_release) struct observation observation = {.sightings = NULL};
	AUTO_CLUSTER_STATE struct cluster_state state = CLUSTER_STATE_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_JSON json_t *statuses = NULL;
	struct evidence input = {.state = &state, .cib = &cib, .local_node = "n1"};

	planted_read("status.xml", is_of_daemon ? NULL : planted, &monitor);
	planted_read("sound.xml", NULL, &configuration);
	planted_read("status.json", is_of_daemon ? planted : NULL, &daemons);
	assert_int_equal(state_parse(monitor.data, monitor.length, NULL, &state), 0);
	assert_int_equal(cib_parse(configuration.data, configuration.length, NULL, &cib), 0);
	assert_int_equal(json_parse(daemons.data, daemons.length, NULL, &statuses), 0);
	input.daemon_statuses = statuses;
	observe(&observation, &input);
	for (size_t i = 0; i < observation.count; i++)
		buf_addf(list, "%s%s:%s@%s", i ? " " : "",
			 alert_kind_name(observation.sightings[i].kind),
			 observation.sightings[i].subject, observation.sightings[i].node);
}

static void expect_sightings(const struct planted *planted)
{
	AUTO_BUF struct buf list = BUF_INIT;

	list_sightings(planted, &list);
	assert_string_equal(list.data, planted->text.data);
}

static void test_status_yields_problems(void **state)
{
	AUTO_BUF struct buf list = BUF_INIT;

	list_sightings(NULL, &list);
	assert_string_equal(list.data, "degraded:web 10.0.0.22:80@");
	assert_true(planted_each("alerts", expect_sightings) >= 8);
}

static void test_each_backup_problem_is_seen_separately(void **state)
{
	CLEANUP(observation_release) struct observation observation = {.sightings = NULL};
	const struct cluster_state cluster = {.dc = "n1", .has_quorum = true};
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_BUF struct buf configuration = BUF_INIT;

	planted_read("sound.xml", NULL, &configuration);
	assert_int_equal(cib_parse(configuration.data, configuration.length, NULL, &cib), 0);
	cib_set_option(&cib, "quorate-backup-expiry-error", "forbidden");
	cib_set_option(&cib, "quorate-backup-failed", "1700000000");
	cib_set_option(&cib, "quorate-backup-damage", "a pack is missing");
	observe(&observation, &(struct evidence){.state = &cluster, .cib = &cib});
	assert_int_equal(observation.count, 3);
	for (size_t i = 0; i < observation.count; i++)
		assert_int_equal(observation.sightings[i].kind, ALERT_BACKUP);
	assert_string_equal(observation.sightings[0].subject, "failed");
	assert_string_equal(observation.sightings[1].subject, "damaged");
	assert_string_equal(observation.sightings[2].subject, "expiry");
	assert_null(strstr(observation.sightings[0].text, "forbidden"));
}

static void test_config_is_validated(void **state)
{
	static const struct config_case {
		const char *text, *error;
	} cases[] = {
		{"# comment\n\n to = a@example.com, root \nfrom=c@example.com\ncommand=\n", NULL},
		{"command=curl -d @- 'https://chat.example/?a=b#c'", NULL},
		{"", "either"},
		{"to=root\ncommand=true", "either"},
		{"to=root\nto=admin", "line 2"},
		{"mailto=root", "line 1"},
		{"to", "line 1"},
		{"to=a@example.com b@example.com", "of to="},
		{"to=\"a@example.com\"", "of to="},
		{"to='a@example.com'", "of to="},
		{"to=a@example.com,", "of to="},
		{"to=a@example.com\rBcc:b@example.com", "of to="},
		{"to=root\nfrom=-oQ", "of from="},
		{"to=root\nfrom=a,b", "of from="},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		AUTO_FREE char *text = xstrdup(cases[i].text);
		struct fault fault = FAULT_INIT;
		struct alert_config config;
		const int r = alert_config_parse(text, &fault, &config);

		if (cases[i].error ? !r || !strstr(fault.reason, cases[i].error) : r)
			fail_msg("%s: %s", cases[i].text, r ? fault.reason : "accepted");
	}
}

static void expect_mail(const char *subject, const char *body, const char *header,
			const char *encoded_body)
{
	CLEANUP(message_release) struct message message = MESSAGE_INIT;
	AUTO_BUF struct buf mail = BUF_INIT, expected = BUF_INIT;

	buf_adds(&message.subject, subject);
	buf_adds(&message.body, body);
	message_format_mail(&message, &(struct alert_config){.to = "root"}, 0, &mail);
	buf_addf(&expected,
		 "To: root\nDate: Thu, 01 Jan 1970 00:00:00 +0000\nSubject: %s\n"
		 "Auto-Submitted: auto-generated\nMIME-Version: 1.0\n"
		 "Content-Type: text/plain; charset=UTF-8\nContent-Transfer-Encoding: 8bit\n\n%s",
		 header, encoded_body);
	assert_string_equal(mail.data, expected.data);
}

static void test_user_text_cannot_damage_mail(void **state)
{
	AUTO_BUF struct buf long_line = BUF_INIT, folded = BUF_INIT;

	expect_mail("down\r\nBcc: x", "a\n\n.\nb\033\377\n", "down  Bcc: x", "a\n\n.\nb ?\n");
	expect_mail("gr\303\274n", "", "=?UTF-8?B?Z3LDvG4=?=", "");
	expect_mail("=?x?=", "", "=?UTF-8?B?PT94Pz0=?=", "");
	buf_addf(&long_line, "%0899d\303\274", 0);
	buf_addf(&folded, "%0899d\n\303\274\n", 0);
	expect_mail("x", long_line.data, "x", folded.data);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_status_yields_problems),
		cmocka_unit_test(test_each_backup_problem_is_seen_separately),
		cmocka_unit_test(test_config_is_validated),
		cmocka_unit_test(test_user_text_cannot_damage_mail),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
