// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "ipvs-exchange.h"
#include "base/fault.h"
#include "ipvs/check/kind.h"
#include "ipvs/check/pattern.h"

struct checks_case {
	struct lb_check check;
	const char *answer;
	bool ends;
	enum outcome_code want;
	int weight;
	const char *sent; /* what the check has sent last, or NULL */
};

static void run(const struct checks_case *cases, size_t count)
{
	static const size_t pieces[] = {0, 1, 3};

	for (size_t i = 0; i < count; i++)
		for (size_t k = 0; k < ARRAY_SIZE(pieces); k++) {
			const struct checks_case *c = &cases[i];
			struct scripted scripted;

			scripted_run(&c->check, NULL, c->answer, strlen(c->answer),
				     (struct scripted_manner){.piece = pieces[k], .ends = c->ends},
				     &scripted);
			if (scripted.outcome.code != c->want)
				print_message("%s, pieces of %zu: %s\n", c->answer, pieces[k],
					      scripted.outcome.reason);
			assert_int_equal(scripted.outcome.code, c->want);
			if (c->want == OUTCOME_OK && c->check.kind == CHECK_AGENT)
				assert_int_equal(scripted.outcome.weight, c->weight);
			if (c->sent)
				assert_string_equal(scripted.sent.data, c->sent);
			scripted_release(&scripted);
		}
}

#define SMTP                                                                                       \
	{                                                                                          \
		.kind = CHECK_SMTP, .vhost_or_helo = "me.example"                                  \
	}

static void test_smtp_check_evaluates_greeting_and_helo(void **state)
{
	static const struct checks_case cases[] = {
		{SMTP, "220 hi\r\n250 ok\r\n", false, OUTCOME_OK, 0, "HELO me.example\r\nQUIT\r\n"},
		{SMTP, "220-hi\r\n220-you\r\n220 there\r\n250 ok\r\n", false, OUTCOME_OK, 0, NULL},
		{SMTP, "220 hi\n250 ok\n", false, OUTCOME_OK, 0, NULL},
		{SMTP, "554 go away\r\n", false, OUTCOME_BAD_STATUS, 0, NULL},
		{SMTP, "220 hi\r\n421 busy\r\n", false, OUTCOME_BAD_STATUS, 0, NULL},
		{SMTP, "220 hi\r\n", false, OUTCOME_NONE, 0, "HELO me.example\r\n"},
		{SMTP, "220 hi\r\n", true, OUTCOME_CLOSED_EARLY, 0, NULL},
		{SMTP, "220", true, OUTCOME_CLOSED_EARLY, 0, NULL},
	};

	run(cases, ARRAY_SIZE(cases));
}

#define FTP                                                                                        \
	{                                                                                          \
		.kind = CHECK_FTP                                                                  \
	}
#define FTP_LOGIN                                                                                  \
	{                                                                                          \
		.kind = CHECK_FTP, .login = "joe", .password = "x"                                 \
	}

static void test_ftp_check_evaluates_greeting_and_login(void **state)
{
	static const struct checks_case cases[] = {
		{FTP, "220 hi\r\n", false, OUTCOME_OK, 0, "QUIT\r\n"},
		{FTP, "421 too many\r\n", false, OUTCOME_BAD_STATUS, 0, NULL},
		{FTP_LOGIN, "220-a\r\nfree text\r\n220 b\r\n331 who\r\n230 in\r\n", false,
		 OUTCOME_OK, 0, "USER joe\r\nPASS x\r\nQUIT\r\n"},
		{FTP_LOGIN, "220 b\r\n331 who\r\n530 no\r\n", false, OUTCOME_BAD_STATUS, 0, NULL},
	};

	run(cases, ARRAY_SIZE(cases));
}

#define FTP_BEFORE "220 b\r\n331 who\r\n230 in\r\n200 binary\r\n"
#define FTP_SAID "USER joe\r\nPASS x\r\nTYPE I\r\nPASV\r\nRETR /a\r\n"

/*
 * The file is fetched over a second connection, to the checked server's port named in its response.
 */
static void test_ftp_check_fetches_file_over_data_connection(void **state)
{
	static const struct {
		const char *receive, *bytes, *second;
		enum outcome_code code;
		unsigned int port;
	} rows[] = {
		{NULL, "227 Passive (10,0,0,1,156,64).\r\n150 go\r\n", "x", OUTCOME_OK, 40000},
		{NULL, "227 Passive 10,0,0,1,156,64\r\n150 go\r\n", "x", OUTCOME_OK, 40000},
		{NULL, "229 Passive (|||40000|)\r\n150 go\r\n", "x", OUTCOME_OK, 40000},
		{NULL, "227 (10,0,0,1,156,64)\r\n150 go\r\n226 sent\r\n", "", OUTCOME_OK, 40000},
		{"el+o", "227 (10,0,0,1,156,64)\r\n150 go\r\n", "hello\n", OUTCOME_OK, 40000},
		{"bye", "227 (10,0,0,1,156,64)\r\n150 go\r\n", "hello\n", OUTCOME_WRONG_RESPONSE,
		 40000},
		{"a", "227 (10,0,0,1,156,64)\r\n125 go\r\n226 sent\r\n", "", OUTCOME_WRONG_RESPONSE,
		 40000},
		{"a", "227 (10,0,0,1,156,64)\r\n550 no such file\r\n", "", OUTCOME_BAD_STATUS,
		 40000},
		{"a", "227 (10,0,0,1,156,64)\r\n150 go\r\n226 sent\r\n", NULL, OUTCOME_NONE, 40000},
		{"a", "227 nowhere\r\n", NULL, OUTCOME_MALFORMED, 0},
		{"a", "227\r\n", NULL, OUTCOME_MALFORMED, 0},
		{"a", "22\r\n", NULL, OUTCOME_MALFORMED, 0},
		{"a", "227 (10,0,0,1,256,64)\r\n", NULL, OUTCOME_MALFORMED, 0},
		{"a", "229 (|||0|)\r\n", NULL, OUTCOME_MALFORMED, 0},
		{"a", "229 (|||65536|)\r\n", NULL, OUTCOME_MALFORMED, 0},
		{"a", "425 no way\r\n", NULL, OUTCOME_BAD_STATUS, 0},
	};

	for (size_t i = 0; i < 2 * ARRAY_SIZE(rows); i++) {
		const size_t row = i / 2;
		const struct lb_check check = {.kind = CHECK_FTP,
					       .login = "joe",
					       .password = "x",
					       .request = "/a",
					       .reply_pattern = rows[row].receive};
		AUTO_BUF struct buf bytes = BUF_INIT;
		struct scripted scripted;

		buf_addf(&bytes, FTP_BEFORE "%s", rows[row].bytes);
		scripted_run(&check, NULL, bytes.data, bytes.length,
			     (struct scripted_manner){.piece = i % 2, .second = rows[row].second},
			     &scripted);
		assert_int_equal(scripted.outcome.code, rows[row].code);
		assert_int_equal(scripted.second, rows[row].port);
		if (rows[row].port)
			assert_memory_equal(scripted.sent.data, FTP_SAID, strlen(FTP_SAID));
		scripted_release(&scripted);
	}
}

#define POP                                                                                        \
	{                                                                                          \
		.kind = CHECK_POP                                                                  \
	}
#define POP_LOGIN                                                                                  \
	{                                                                                          \
		.kind = CHECK_POP, .login = "joe", .password = "x"                                 \
	}
#define IMAP                                                                                       \
	{                                                                                          \
		.kind = CHECK_IMAP                                                                 \
	}
#define IMAP_LOGIN                                                                                 \
	{                                                                                          \
		.kind = CHECK_IMAP, .login = "jo\"e", .password = "x\\y"                           \
	}

static void test_pop_and_imap_checks_evaluate_greeting_and_login(void **state)
{
	static const struct checks_case cases[] = {
		{POP, "+OK hi\r\n", false, OUTCOME_OK, 0, "QUIT\r\n"},
		{POP, "-ERR no\r\n", false, OUTCOME_BAD_STATUS, 0, NULL},
		{POP_LOGIN, "+OK\r\n+OK\r\n+OK\r\n", false, OUTCOME_OK, 0,
		 "USER joe\r\nPASS x\r\nQUIT\r\n"},
		{POP_LOGIN, "+OK\r\n+OK\r\n-ERR bad\r\n", false, OUTCOME_BAD_STATUS, 0, NULL},
		{IMAP, "* OK hi\r\n", false, OUTCOME_OK, 0, "z LOGOUT\r\n"},
		{IMAP, "* BYE no\r\n", false, OUTCOME_BAD_STATUS, 0, NULL},
		{IMAP_LOGIN, "* OK hi\r\n* CAPABILITY x\r\na OK in\r\n", false, OUTCOME_OK, 0,
		 "a LOGIN \"jo\\\"e\" \"x\\\\y\"\r\nz LOGOUT\r\n"},
		{IMAP_LOGIN, "* OK hi\r\na NO bad\r\n", false, OUTCOME_BAD_STATUS, 0, NULL},
	};

	run(cases, ARRAY_SIZE(cases));
}

#define TALK                                                                                       \
	{                                                                                          \
		.kind = CHECK_TEXT, .request = "ping", .reply_pattern = "po[n]g"                   \
	}

static void test_simpletcp_check_matches_expected_reply(void **state)
{
	static const struct checks_case cases[] = {
		{TALK, "well, pong", false, OUTCOME_OK, 0, "ping\r\n"},
		{TALK, "well", false, OUTCOME_NONE, 0, NULL},
		{TALK, "well", true, OUTCOME_WRONG_RESPONSE, 0, NULL},
		{TALK, "", true, OUTCOME_WRONG_RESPONSE, 0, NULL},
		{{.kind = CHECK_TEXT}, "x", false, OUTCOME_OK, 0, ""},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct scripted scripted;

		scripted_run(&cases[i].check, NULL, cases[i].answer, strlen(cases[i].answer),
			     (struct scripted_manner){.ends = cases[i].ends}, &scripted);
		assert_int_equal(scripted.outcome.code, cases[i].want);
		scripted_release(&scripted);
	}
}

static void test_simpletcp_check_matches_reply_received_separately_after_banner(void **state)
{
	static const char response[] = "a long banner\r\npong";
	const struct lb_check check = TALK;
	struct scripted scripted;

	scripted_run(&check, NULL, response, strlen(response),
		     (struct scripted_manner){.piece = strlen(response) - 4}, &scripted);
	assert_int_equal(scripted.outcome.code, OUTCOME_OK);
	scripted_release(&scripted);
}

#define AGENT                                                                                      \
	{                                                                                          \
		.kind = CHECK_AGENT                                                                \
	}

static void test_agent_check_parses_state_and_weight(void **state)
{
	static const struct checks_case cases[] = {
		{AGENT, "up\n", false, OUTCOME_OK, -1, NULL},
		{AGENT, "75%\r\n", false, OUTCOME_OK, 75, NULL},
		{AGENT, "up 75% maxconn:30 # fine\n", false, OUTCOME_OK, 75, NULL},
		{AGENT, "Ready,0%", true, OUTCOME_OK, 0, NULL},
		{AGENT, "400%\n", false, OUTCOME_OK, 100, NULL},
		{AGENT, "drain\n", false, OUTCOME_OK, 0, NULL},
		{AGENT, "maint\t50%\n", false, OUTCOME_OK, 0, NULL},
		{AGENT, "down # disk full\n", false, OUTCOME_BAD_STATUS, 0, NULL},
		{AGENT, "failed\n", false, OUTCOME_BAD_STATUS, 0, NULL},
		{AGENT, "stopped", true, OUTCOME_BAD_STATUS, 0, NULL},
		{AGENT, "-5%\n", false, OUTCOME_MALFORMED, 0, NULL},
		{AGENT, "%\n", false, OUTCOME_MALFORMED, 0, NULL},
		{AGENT, "hello\n", false, OUTCOME_MALFORMED, 0, NULL},
		{AGENT, "\n", false, OUTCOME_MALFORMED, 0, NULL},
		{AGENT, "", true, OUTCOME_MALFORMED, 0, NULL},
		{AGENT, "75", false, OUTCOME_NONE, 0, NULL},
	};

	run(cases, ARRAY_SIZE(cases));
}

static void answer_bytes(const struct lb_check *check, const void *bytes, size_t length,
			 enum outcome_code want)
{
	struct scripted scripted;

	scripted_run(check, NULL, bytes, length, (struct scripted_manner){.piece = 0}, &scripted);
	assert_int_equal(scripted.outcome.code, want);
	scripted_release(&scripted);
}

static void test_udp_check_sends_payload_and_accepts_reply(void **state)
{
	const struct lb_check any = {
		.kind = CHECK_UDP, .payload_is_hex = true, .request = "48 656C"};
	const struct lb_check strict = {.kind = CHECK_UDP,
					.payload_is_hex = true,
					.request = "",
					.reply_pattern = "0? ff ?1"};
	const struct check_target silent = {.check = &any}, loud = {.check = &strict};
	struct scripted scripted;

	scripted_run(&any, NULL, "x", 1, (struct scripted_manner){.piece = 0}, &scripted);
	assert_string_equal(scripted.sent.data, "Hel");
	assert_int_equal(scripted.outcome.code, OUTCOME_OK);
	scripted_release(&scripted);
	answer_bytes(&strict, "\x05\xff\xa1 and more", 12, OUTCOME_OK);
	answer_bytes(&strict, "\x15\xff\xa1", 3, OUTCOME_WRONG_RESPONSE);
	answer_bytes(&strict, "\x05\xfe\xa1", 3, OUTCOME_WRONG_RESPONSE);
	answer_bytes(&strict, "\x05\xff", 2, OUTCOME_WRONG_RESPONSE);
	assert_true(check_type_udp.reply_optional(&silent));
	assert_false(check_type_udp.reply_optional(&loud));
}

#define ENTRY                                                                                      \
	"\x30\x0c\x02\x01\x02\x64\x07\x04\x05"                                                     \
	"hello"
#define BOUND "\x30\x0c\x02\x01\x01\x61\x07\x0a\x01\x00\x04\x00\x04\x00"
#define DONE "\x30\x0c\x02\x01\x02\x65\x07\x0a\x01\x00\x04\x00\x04\x00"

static void test_ldap_check_binds_anonymously(void **state)
{
	const struct lb_check bind = {.kind = CHECK_LDAP};
	const struct lb_check search = {
		.kind = CHECK_LDAP, .request = "dc=example", .reply_pattern = "hello"};
	struct scripted scripted;

	answer_bytes(&bind, BOUND, sizeof(BOUND) - 1, OUTCOME_OK);
	answer_bytes(&bind, "\x30\x0c\x02\x01\x01\x61\x07\x0a\x01\x31\x04\x00\x04\x00", 14,
		     OUTCOME_BAD_STATUS);
	answer_bytes(&bind, "\x30\x84\xff\xff\xff\xff", 6, OUTCOME_MALFORMED);
	answer_bytes(&bind, "\x30\x80", 2, OUTCOME_MALFORMED);
	answer_bytes(&bind, "HTTP/1.1 400 Bad Request\r\n\r\n", 28, OUTCOME_NONE);
	answer_bytes(&search, BOUND ENTRY DONE, sizeof(BOUND ENTRY DONE) - 1, OUTCOME_OK);
	answer_bytes(&search, BOUND DONE, sizeof(BOUND DONE) - 1, OUTCOME_WRONG_RESPONSE);
	answer_bytes(&search, BOUND, sizeof(BOUND) - 1, OUTCOME_NONE);
	scripted_run(&bind, NULL, "", 0, (struct scripted_manner){.ends = true}, &scripted);
	assert_int_equal(scripted.outcome.code, OUTCOME_CLOSED_EARLY);
	/* anonymous bind of version 3, id 1 */
	assert_int_equal(scripted.sent.length, 14);
	assert_memory_equal(scripted.sent.data,
			    "\x30\x0c\x02\x01\x01\x60\x07\x02\x01\x03\x04\x00\x80\x00", 14);
	scripted_release(&scripted);
}

static void dns_on_response(struct buf *answer, const char *query, size_t length, const char *flags,
			    const void *record, size_t record_length)
{
	buf_clear(answer);
	buf_add(answer, query, 2);
	buf_add(answer, flags, 2);
	buf_add(answer, record_length ? "\0\1\0\1\0\0\0\0" : "\0\1\0\0\0\0\0\0", 8);
	buf_add(answer, query + 12, length - 12);
	buf_add(answer, record, record_length);
}

static void dns_receives(const struct lb_check *check, const char *flags, const void *record,
			 size_t length, enum outcome_code want)
{
	AUTO_BUF struct buf answer = BUF_INIT;
	AUTO_EXCHANGE struct exchange exchange = EXCHANGE_INIT;
	const struct check_target target = {.check = check};

	assert_int_equal(exchange_begin(&exchange, &check_type_dns, &target), EXCHANGE_IN_PROGRESS);
	dns_on_response(&answer, exchange.out.data, exchange.out.length, flags, record, length);
	(void)exchange_receive(&exchange, answer.data, answer.length);
	assert_int_equal(exchange.outcome.code, want);
}

static void test_dns_check_validates_response(void **state)
{
	static const char a[] = "\xc0\x0c\0\1\0\1\0\0\0\x3c\0\4\xc0\0\2\1";
	const struct lb_check check = {.kind = CHECK_DNS, .request = "www.example.com"};
	const struct lb_check allow_empty_answer = {.kind = CHECK_DNS,
						    .dns_noerror_suffices = true};

	dns_receives(&check, "\x81\x80", a, sizeof(a) - 1, OUTCOME_OK);
	dns_receives(&check, "\x81\x80", "", 0, OUTCOME_WRONG_RESPONSE);
	dns_receives(&check, "\x83\x80", "", 0, OUTCOME_OK); /* truncated */
	dns_receives(&check, "\x81\x83", "", 0, OUTCOME_BAD_STATUS);
	dns_receives(&check, "\x81\x80", a, sizeof(a) - 3, OUTCOME_MALFORMED);
	dns_receives(&check, "\x81\x80", "\x7f", 1, OUTCOME_MALFORMED);
	dns_receives(&allow_empty_answer, "\x81\x80", "", 0, OUTCOME_OK);
	dns_receives(&allow_empty_answer, "\x81\x85", "", 0, OUTCOME_BAD_STATUS); /* refused */
	dns_receives(&check, "\x01\x00", a, sizeof(a) - 1, OUTCOME_NONE);	  /* a query */
	answer_bytes(&check, "\0\0\x81\x80\0\1\0\1\0\0\0\0", 12, OUTCOME_NONE);	  /* another id */
}

/* After a truncated response, the query is repeated over TCP, with a length prefix. */
static void test_truncated_dns_response_is_retried_over_tcp(void **state)
{
	static const char txt[] = "\xc0\x0c\x00\x10\x00\x01\x00\x00\x00\x00\x00\x04\x03"
				  "end";
	AUTO_PATTERN struct pattern *pattern = NULL;
	const struct lb_check check = {.kind = CHECK_DNS, .request = "a.b", .reply_pattern = "end"};
	struct check_target target = {.check = &check};
	AUTO_EXCHANGE struct exchange exchange = EXCHANGE_INIT;
	AUTO_BUF struct buf answer = BUF_INIT;
	struct fault fault = FAULT_INIT;
	const char *query;

	assert_int_equal(pattern_compile("end", &fault, &pattern), 0);
	target.pattern = pattern;
	assert_int_equal(exchange_begin(&exchange, &check_type_dns, &target), EXCHANGE_IN_PROGRESS);
	dns_on_response(&answer, exchange.out.data, exchange.out.length, "\x83\x80", "", 0);
	assert_int_equal(exchange_receive(&exchange, answer.data, answer.length),
			 EXCHANGE_IN_PROGRESS);
	assert_true(exchange.wants_reconnect);
	buf_clear(&exchange.out);
	buf_clear(&answer);
	assert_int_equal(exchange_begin(&exchange, &check_type_dns, &target), EXCHANGE_IN_PROGRESS);
	query = exchange.out.data + 2;
	assert_int_equal(exchange.out.length - 2, (unsigned char)exchange.out.data[1]);
	dns_on_response(&answer, query, exchange.out.length - 2, "\x81\x80", txt, sizeof(txt) - 1);
	assert_int_equal(exchange_receive(&exchange, "\0", 1), EXCHANGE_IN_PROGRESS);
	assert_int_equal(exchange_receive(&exchange, (const char[]){(char)answer.length}, 1),
			 EXCHANGE_IN_PROGRESS);
	assert_int_equal(exchange_receive(&exchange, answer.data, answer.length - 1),
			 EXCHANGE_IN_PROGRESS);
	assert_int_equal(exchange_receive(&exchange, answer.data + answer.length - 1, 1),
			 EXCHANGE_DONE);
	assert_int_equal(exchange.outcome.code, OUTCOME_OK);
}

static void test_dns_check_rejects_invalid_names(void **state)
{
	static const char *const bad[] = {
		"a..b", ".a",
		"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.example"};

	for (size_t i = 0; i < ARRAY_SIZE(bad); i++) {
		const struct lb_check check = {.kind = CHECK_DNS, .request = bad[i]};

		answer_bytes(&check, "", 0, OUTCOME_UNREACHABLE);
	}
}

static void test_ping_check_accepts_only_matching_echo_reply(void **state)
{
	const struct lb_check check = {.kind = CHECK_PING};
	struct check_target target = {.check = &check};
	AUTO_EXCHANGE struct exchange exchange = EXCHANGE_INIT;
	char reply[16];

	assert_int_equal(inet_parse("192.0.2.1", &target.address), 0);
	assert_int_equal(exchange_begin(&exchange, &check_type_ping, &target),
			 EXCHANGE_IN_PROGRESS);
	assert_int_equal(exchange.out.length, 16);
	memcpy(reply, exchange.out.data, 16);
	assert_int_equal(exchange_receive(&exchange, reply, 16),
			 EXCHANGE_IN_PROGRESS); /* our own query */
	reply[0] = 0;
	assert_int_equal(exchange_receive(&exchange, reply, 15), EXCHANGE_IN_PROGRESS);
	assert_int_equal(exchange_receive(&exchange, "\x4f", 1), EXCHANGE_IN_PROGRESS);
	reply[15] ^= 1;
	assert_int_equal(exchange_receive(&exchange, reply, 16),
			 EXCHANGE_IN_PROGRESS); /* a response to another query */
	reply[15] ^= 1;
	assert_int_equal(exchange_receive(&exchange, reply, 16), EXCHANGE_DONE);
	assert_int_equal(exchange.outcome.code, OUTCOME_OK);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_smtp_check_evaluates_greeting_and_helo),
		cmocka_unit_test(test_ftp_check_evaluates_greeting_and_login),
		cmocka_unit_test(test_ftp_check_fetches_file_over_data_connection),
		cmocka_unit_test(test_pop_and_imap_checks_evaluate_greeting_and_login),
		cmocka_unit_test(test_simpletcp_check_matches_expected_reply),
		cmocka_unit_test(
			test_simpletcp_check_matches_reply_received_separately_after_banner),
		cmocka_unit_test(test_agent_check_parses_state_and_weight),
		cmocka_unit_test(test_udp_check_sends_payload_and_accepts_reply),
		cmocka_unit_test(test_ldap_check_binds_anonymously),
		cmocka_unit_test(test_dns_check_validates_response),
		cmocka_unit_test(test_dns_check_rejects_invalid_names),
		cmocka_unit_test(test_truncated_dns_response_is_retried_over_tcp),
		cmocka_unit_test(test_ping_check_accepts_only_matching_echo_reply),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
