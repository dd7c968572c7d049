// SPDX-License-Identifier: BSD-3-Clause
/*
 * Passes awkward texts through every kind of output: messages (which reach logs, terminals and the
 * CIB), requests, JSON, records and file names.
 */

#include <errno.h>
#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>
#include <jansson.h>

#include "balancer/lb_config.h"
#include "balancer/reader.h"
#include "balancer/registry.h"
#include "balancer/source.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/line.h"
#include "base/log.h"
#include "cloud/variables.h"
#include "fence/fence.h"
#include "ipvs-exchange.h"
#include "ipvs/check/exchange.h"
#include "ocf/agent.h"
#include "ocf/call.h"
#include "ocf/record.h"
#include "scratch.h"
#include "text/json.h"
#include "text/xml.h"

static const char *const awkward[] = {
	"plain",
	"it's \"so\"",
	"two\nlines",
	"a return\r\nSet-Cookie: x",
	"100 %s %n %",
	"]]> <&> &amp;",
	"-rf",
	" blanks ",
	"\033[2J\033]0;title\a",
	"\x7f\x01\t",
	"back\\slash\\n",
	"$(id) `id` ; id | id",
	"../../etc/passwd",
	"caf\xe9",
	"M\xc3\xbcller \xe2\x82\xac \xf0\x9f\x98\x80",
	"\302\23331m",		     /* a control sequence in one character */
	"\xef\xbf\xbf \xef\xbf\xbe", /* characters that XML forbids */
	"a=b,c;d",
};

/* Expects one line that is safe for a terminal and for XML. */
static void expect_sentence(const char *writer, const char *text)
{
	AUTO_BUF struct buf xml = BUF_INIT;
	AUTO_JSON json_t *json = NULL;

	if (!text) {
		fail_msg("%s: no text", writer);
		return;
	}
	buf_adds(&xml, "<a>");
	for (const char *c = text; *c; c++)
		if (strchr("<&>", *c))
			buf_addf(&xml, "&#%d;", *c);
		else
			buf_add(&xml, c, 1);
	buf_adds(&xml, "</a>");
	for (const char *c = text; *c; c++)
		if ((unsigned char)*c < ' ' || *c == 0x7f)
			fail_msg("%s: a control character in '%s'", writer, text);
	if (strstr(text, "\xc2\x9b") || xml_to_json(xml.data, xml.length, NULL, &json))
		fail_msg("%s: '%s' is no text", writer, text);
}

static void say_fault(const char *text, struct buf *said)
{
	struct fault fault = FAULT_INIT;

	(void)fault_set(&fault, FAULT_GENERIC, -EIO, "%s", text);
	buf_adds(said, fault.reason);
}

static void say_prefix(const char *text, struct buf *said)
{
	struct fault fault = FAULT_INIT;

	(void)fault_set(&fault, FAULT_GENERIC, -EIO, "that");
	fault_prepend(&fault, "%s: ", text);
	buf_adds(said, fault.reason);
}

static void say_outcome(const char *text, struct buf *said)
{
	struct probe_outcome outcome = OUTCOME_INIT;

	outcome_set(&outcome, OUTCOME_WRONG_RESPONSE, "%s", text);
	buf_adds(said, outcome.reason);
}

/* Reads a file that must end with a line feed, and removes that. */
static void take_line(const char *path, struct buf *said)
{
	assert_int_equal(file_read(path, 65536, said), 0);
	assert_int_equal(said->data[said->length - 1], '\n');
	said->data[--said->length] = '\0';
	if (path)
		(void)unlink(path);
}

static void say_log(const char *text, struct buf *said)
{
	const char *path = getenv("HA_LOGFILE");
	struct log log;

	log_init(&log, "vip", text);
	log_line(&log, LOG_ERR, "%s", text);
	take_line(path, said);
}

static void say_trace(const char *text, struct buf *said)
{
	const char *path = getenv("HA_LOGFILE");
	struct fence_config config = {.debug_file = path};
	const struct fence fence = {.config = &config};

	fence_trace(&fence, "%s", text);
	take_line(path, said);
}

static void test_error_and_log_messages_sanitize_special_characters(void **state)
{
	static const struct {
		const char *name;
		void (*say)(const char *text, struct buf *said);
	} writers[] = {
		{"a fault", say_fault},
		{"what precedes one", say_prefix},
		{"a check's outcome", say_outcome},
		{"a log", say_log},
		{"a fence agent's trace", say_trace},
	};

	assert_int_equal(setenv("HA_LOGFILE", scratch_path(*state, "said"), 1), 0);
	for (size_t i = 0; i < ARRAY_SIZE(writers); i++)
		for (size_t k = 0; k < ARRAY_SIZE(awkward); k++) {
			AUTO_BUF struct buf said = BUF_INIT;

			writers[i].say(awkward[k], &said);
			expect_sentence(writers[i].name, said.data);
		}
}

/* A value is either rejected or read back unchanged. */
static void test_records_preserve_special_characters(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(awkward); i++) {
		AUTO_RECORD struct record record = RECORD_INIT, again = RECORD_INIT;
		AUTO_BUF struct buf text = BUF_INIT;

		assert_int_equal(record_set(&record, "a", awkward[i]), 0);
		assert_int_equal(record_set(&record, "b", "next"), 0);
		assert_int_equal(record_format_kv(&record, &text), 0);
		assert_int_equal(record_parse_kv(&again, text.data, text.length), 0);
		assert_int_equal(again.count, 2);
		assert_string_equal(record_get(&again, "a"), awkward[i]);
	}
}

static void test_cloud_templates_escape_special_characters(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(awkward); i++) {
		AUTO_BUF struct buf text = BUF_INIT, url = BUF_INIT;
		AUTO_JSON json_t *json = NULL;
		struct template_vars v = {.ip = ""};
		const char *missing = NULL;

		(void)snprintf(v.server, sizeof(v.server), "%s", awkward[i]);
		assert_int_equal(template_expand_escaped(&v, "{\"a\":\"{server}\"}",
							 TEMPLATE_ESCAPE_JSON, &text, &missing),
				 0);
		assert_int_equal(template_expand_escaped(&v, "{server}", TEMPLATE_ESCAPE_URL, &url,
							 &missing),
				 0);
		assert_int_equal(strspn(url.data, "%-._~ABCDEFGHIJKLMNOPQRSTUVWXYZ"
						  "abcdefghijklmnopqrstuvwxyz0123456789"),
				 url.length);
		if (!line_is_utf8(awkward[i]))
			continue;
		assert_int_equal(json_parse(text.data, text.length, NULL, &json), 0);
		assert_string_equal(json_string_value(json_object_get(json, "a")), awkward[i]);
	}
}

/* The status of a daemon. */
static void test_json_output_sanitizes_special_characters(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(awkward); i++) {
		AUTO_JSON json_t *json = json_pack("{s:o}", "a", json_sanitized_string(awkward[i]));
		AUTO_JSON json_t *again = NULL;
		AUTO_FREE char *text = json ? json_dumps(json, 0) : NULL;

		assert_int_equal(text ? json_parse(text, strlen(text), NULL, &again) : -ENOMEM, 0);
		expect_sentence("JSON", json_string_value(json_object_get(again, "a")));
	}
}

/* Each name maps to a separate file in the run directory. */
static void test_run_record_file_name_escapes_special_characters(void **state)
{
	static const struct param none[] = {{.name = NULL}};
	static const struct action actions[] = {{.name = "stop", .timeout = "20s"}, {.name = NULL}};
	static const struct agent agent = {.name = "vip", .params = none, .actions = actions};
	const char *directory = getenv("QUORATE_RUNDIR");

	if (!directory) {
		fail_msg("there is no run directory");
		return;
	}
	for (size_t i = 0; i < ARRAY_SIZE(awkward); i++) {
		struct call call;

		assert_int_equal(setenv("OCF_RESOURCE_INSTANCE", awkward[i], 1), 0);
		assert_int_equal(call_init(&call, &agent, "stop"), 0);
		assert_int_equal(strncmp(call.record_path, directory, strlen(directory)), 0);
		assert_ptr_equal(strrchr(call.record_path, '/'),
				 call.record_path + strlen(directory));
		for (const char *c = call.record_path; *c; c++)
			assert_true(*c > ' ' && *c < 0x7f);
		call_release(&call);
	}
}

/* Returns whether a configuration with that check is accepted. */
static bool is_taken(const struct lb_check *check)
{
	struct lb_config lb_config = LB_CONFIG_INIT;
	struct fault fault = FAULT_INIT;
	const struct config_reader reading = {
		.lb_config = &lb_config, .param_name = "check", .fault = &fault};
	struct lb_service *service = reader_add_service(&reading);
	struct lb_server *server = reader_add_server(&reading, service, false);
	int r;

	assert_int_equal(reader_parse_address(&reading, "192.0.2.1", &service->ipvs.key.address),
			 0);
	service->ipvs.key.port = 80;
	service->ipvs.key.family = AF_INET;
	service->ipvs.key.protocol = IPPROTO_TCP;
	assert_int_equal(reader_parse_scheduler(&reading, "wrr", &service->ipvs), 0);
	assert_int_equal(reader_parse_server(&reading, "192.0.2.2", IPPROTO_TCP, server), 0);
	assert_int_equal(reader_add_check(&reading, server, check), 0);
	r = reader_finish_config(&reading);
	if (r)
		expect_sentence("a refusal", fault.reason);
	lb_config_release(&lb_config);
	return !r;
}

static size_t lines(const struct scripted *scripted)
{
	size_t count = 0;

	for (const char *c = scripted->sent.data; *c; c++)
		count += *c == '\n' || *c == '\r';
	return count;
}

/* The text must not add lines to a request, and an HTTP request line keeps its three words. */
static void test_health_checks_prevent_line_injection(void **state)
{
	static const struct {
		enum check_kind kind;
		const char *answer;
	} kinds[] = {
		{CHECK_HTTP, ""},
		{CHECK_SMTP, "220 a\r\n250 b\r\n"},
		{CHECK_FTP, "220 a\r\n331 b\r\n230 c\r\n200 d\r\n227 (10,0,0,1,156,64)\r\n"},
		{CHECK_POP, "+OK a\r\n+OK b\r\n+OK c\r\n"},
		{CHECK_IMAP, "* OK a\r\na OK b\r\n"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(kinds) * ARRAY_SIZE(awkward); i++) {
		const char *text = awkward[i % ARRAY_SIZE(awkward)];
		const size_t kind = i / ARRAY_SIZE(awkward);
		struct lb_check check = default_health_check(kinds[kind].kind), plain;
		struct scripted scripted, usual;

		plain = check;
		plain.vhost_or_helo = plain.login = plain.password = plain.request = "plain";
		check.vhost_or_helo = check.login = check.password = check.request = text;
		if (!is_taken(&check))
			continue;
		scripted_run(&check, NULL, kinds[kind].answer, strlen(kinds[kind].answer),
			     (struct scripted_manner){.second = NULL}, &scripted);
		scripted_run(&plain, NULL, kinds[kind].answer, strlen(kinds[kind].answer),
			     (struct scripted_manner){.second = NULL}, &usual);
		assert_int_equal(lines(&scripted), lines(&usual));
		if (kinds[kind].kind == CHECK_HTTP)
			assert_ptr_equal(strstr(strchr(scripted.sent.data, ' ') + 1, " "),
					 strstr(scripted.sent.data, " HTTP/"));
		scripted_release(&scripted);
		scripted_release(&usual);
	}
}

/* ldirectord's callback receives the file name as one argument, whatever it contains. */
static void test_ldirectord_callback_gets_file_name_as_one_argument(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(awkward); i++) {
		struct fault fault = FAULT_INIT;
		struct lb_config lb_config;

		assert_int_equal(lb_config_parse_text(NULL, awkward[i],
						      "callback=\"/bin/tell it\"\n"
						      "virtual=192.0.2.1:80\n"
						      "  real=192.0.2.2:80 masq\n  checktype=on\n",
						      &lb_config, &fault),
				 0);
		assert_string_equal(lb_config.after_reload_command[1], "it");
		assert_string_equal(lb_config.after_reload_command[2], awkward[i]);
		assert_null(lb_config.after_reload_command[3]);
		lb_config_release(&lb_config);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			test_error_and_log_messages_sanitize_special_characters, scratch_setup,
			scratch_teardown),
		cmocka_unit_test(test_records_preserve_special_characters),
		cmocka_unit_test(test_cloud_templates_escape_special_characters),
		cmocka_unit_test(test_json_output_sanitizes_special_characters),
		cmocka_unit_test_setup_teardown(
			test_run_record_file_name_escapes_special_characters, scratch_setup,
			scratch_teardown),
		cmocka_unit_test(test_health_checks_prevent_line_injection),
		cmocka_unit_test(test_ldirectord_callback_gets_file_name_as_one_argument),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
