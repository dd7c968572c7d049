// SPDX-License-Identifier: BSD-3-Clause
/*
 * The checks that only ldirectord has (NNTP, SIP, RADIUS, PostgreSQL), and its differences from
 * keepalived for HTTP, DNS and plain text.
 */

#include <md5.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "ipvs-exchange.h"
#include "ipvs/check/kind.h"
#include "ipvs/check/sql_auth.h"

struct talk {
	struct lb_check check;
	const char *answer;
	size_t length; /* 0: the length of the text */
	bool ends;
	enum outcome_code want;
};

static void run(const struct talk *talks, size_t count)
{
	static const size_t pieces[] = {0, 1, 5};

	for (size_t i = 0; i < count * ARRAY_SIZE(pieces); i++) {
		const struct talk *talk = &talks[i / ARRAY_SIZE(pieces)];
		const size_t length = talk->length ? talk->length : strlen(talk->answer);
		struct scripted scripted;

		scripted_run(&talk->check, NULL, talk->answer, length,
			     (struct scripted_manner){.piece = pieces[i % ARRAY_SIZE(pieces)],
						      .ends = talk->ends},
			     &scripted);
		if (scripted.outcome.code != talk->want)
			fail_msg("%zu, '%s': %s %s", i, talk->answer,
				 outcome_code_text(scripted.outcome.code), scripted.outcome.reason);
		scripted_release(&scripted);
	}
}

static void test_nntp_sip_and_text_checks_evaluate_replies(void **state)
{
	static const struct lb_check nntp = {.kind = CHECK_NNTP},
				     sip = {.kind = CHECK_SIP, .use_tcp = true},
				     text = {.kind = CHECK_TEXT,
					     .omit_line_ending = true,
					     .reply_pattern = "^ok$"};
	const struct talk talks[] = {
		{nntp, "200 hi\r\n", 0, false, OUTCOME_OK},
		{nntp, "201 read\r\n", 0, false, OUTCOME_OK},
		{nntp, "400 busy\r\n", 0, false, OUTCOME_BAD_STATUS},
		{nntp, "20", 0, true, OUTCOME_CLOSED_EARLY},
		{sip, "SIP/2.0 200 OK\r\n", 0, false, OUTCOME_OK},
		{sip, "SIP/2.0 100 Trying\r\nServer: x\r\n\r\nSIP/2.0 200 OK\r\n", 0, false,
		 OUTCOME_OK},
		{sip, "SIP/2.0 404 Not Found\r\n", 0, false, OUTCOME_BAD_STATUS},
		{sip, "HTTP/1.1 200 OK\r\n", 0, false, OUTCOME_MALFORMED},
		{sip, "SIP/2.0 2", 0, true, OUTCOME_CLOSED_EARLY},
		{text, "hello\nok\nbye\n", 0, false, OUTCOME_OK},
		{text, "hello\nok", 0, true, OUTCOME_OK},
		{text, "hello ok\n", 0, true, OUTCOME_WRONG_RESPONSE},
		{text, "hello ok\n", 0, false, OUTCOME_NONE},
	};

	run(talks, ARRAY_SIZE(talks));
}

/* A datagram is a response only if it has the request's Call-ID. */
static void test_sip_response_must_match_call_id(void **state)
{
	const struct lb_check check = {.kind = CHECK_SIP, .login = "joe@example.org"};
	struct check_target target = {.check = &check};
	AUTO_EXCHANGE struct exchange exchange = EXCHANGE_INIT;
	char answer[200], call[17];

	assert_int_equal(inet_parse("2001:db8::1", &target.address), 0);
	assert_int_equal(exchange_begin(&exchange, &check_type_sip, &target), EXCHANGE_IN_PROGRESS);
	assert_memory_equal(exchange.out.data, "OPTIONS sip:joe@example.org SIP/2.0\r\n", 37);
	assert_int_equal(sscanf(strstr(exchange.out.data, "Call-ID: "), "Call-ID: %16s", call), 1);
	assert_int_equal(exchange_receive(&exchange, "SIP/2.0 200 OK\r\n", 16),
			 EXCHANGE_IN_PROGRESS);
	(void)snprintf(answer, sizeof(answer), "SIP/2.0 100 Trying\r\nCall-ID: %s\r\n\r\n", call);
	assert_int_equal(exchange_receive(&exchange, answer, strlen(answer)), EXCHANGE_IN_PROGRESS);
	(void)snprintf(answer, sizeof(answer), "SIP/2.0 200 OK\r\nCall-ID: %s\r\n\r\n", call);
	assert_int_equal(exchange_receive(&exchange, answer, strlen(answer)), EXCHANGE_DONE);
	assert_int_equal(exchange.outcome.code, OUTCOME_OK);
}

/* Signs a response as a server that knows the secret would. */
static void radius_answer(uint8_t code, const struct buf *question, const char *secret,
			  uint8_t answer[20])
{
	MD5_CTX md5;

	answer[0] = code;
	answer[1] = (uint8_t)question->data[1];
	answer[2] = 0;
	answer[3] = 20;
	MD5Init(&md5);
	MD5Update(&md5, answer, 4);
	MD5Update(&md5, (const uint8_t *)question->data + 4, 16);
	MD5Update(&md5, (const uint8_t *)secret, strlen(secret));
	MD5Final(answer + 4, &md5);
}

static void test_radius_check_validates_response(void **state)
{
	static const struct {
		const char *secret;
		uint8_t code;
		enum outcome_code want; /* NONE: not accepted as a response */
	} rows[] = {{"shared", 2, OUTCOME_OK},
		    {"shared", 3, OUTCOME_BAD_STATUS},
		    {"shared", 11, OUTCOME_BAD_STATUS},
		    {"other", 2, OUTCOME_NONE}};

	for (size_t i = 0; i < 2 * ARRAY_SIZE(rows); i++) {
		const bool status = i % 2; /* Status-Server: only the secret */
		const struct lb_check check = {.kind = CHECK_RADIUS,
					       .login = status ? NULL : "joe",
					       .password = status ? "shared" :
								    "a password of two blocks",
					       .radius_secret = status ? NULL : "shared"};
		struct check_target target = {.check = &check};
		AUTO_EXCHANGE struct exchange exchange = EXCHANGE_INIT;
		uint8_t answer[20];

		assert_int_equal(exchange_begin(&exchange, &check_type_radius, &target),
				 EXCHANGE_IN_PROGRESS);
		assert_int_equal(exchange.out.data[0], status ? 12 : 1);
		assert_int_equal(exchange.out.data[3], exchange.out.length);
		assert_int_equal(exchange.out.length, status ? 47 : 47 + 5 + 34);
		radius_answer(rows[i / 2].code, &exchange.out, rows[i / 2].secret, answer);
		assert_int_equal(exchange_receive(&exchange, answer, 19), EXCHANGE_IN_PROGRESS);
		(void)exchange_receive(&exchange, answer, sizeof(answer));
		assert_int_equal(exchange.outcome.code, rows[i / 2].want);
	}
}

/* A message: its type, its length (including the length field), and its content. */
#define M(type, length, content) type "\0\0\0" length content
#define LOGIN_OK M("R", "\10", "\0\0\0\0")
#define READY M("Z", "\5", "I")
#define ROW M("D", "\13", "\0\1\0\0\0\1x")
#define BYTES(text) text, sizeof(text) - 1

static void test_pgsql_check_evaluates_login_and_query(void **state)
{
	static const struct lb_check plain = {.kind = CHECK_PGSQL},
				     login = {.kind = CHECK_PGSQL, .login = "joe", .password = "x"},
				     asks = {.kind = CHECK_PGSQL,
					     .login = "joe",
					     .request = "SELECT 1"},
				     finds = {.kind = CHECK_PGSQL,
					      .login = "joe",
					      .request = "SELECT 1",
					      .reply_pattern = "^x\ny"};
	const struct talk talks[] = {
		{plain, BYTES(LOGIN_OK), false, OUTCOME_OK},
		{plain, BYTES(M("R", "\10", "\0\0\0\3")), false, OUTCOME_OK},
		{plain, BYTES(M("E", "\17", "C28000\0Mno\0")), false, OUTCOME_OK},
		{plain, BYTES(M("E", "\17", "C57P03\0Mno\0")), false, OUTCOME_BAD_STATUS},
		{login, BYTES(LOGIN_OK M("S", "\10", "a\0b\0") READY), false, OUTCOME_OK},
		{login, BYTES(M("R", "\10", "\0\0\0\3")), false, OUTCOME_BAD_STATUS},
		{login, BYTES(M("R", "\14", "\0\0\0\5salt") LOGIN_OK READY), false, OUTCOME_OK},
		{login, BYTES(M("R", "\10", "\0\0\0\13")), false, OUTCOME_MALFORMED},
		{login, BYTES(M("R", "\6", "\0\0")), false, OUTCOME_MALFORMED},
		{login, BYTES(LOGIN_OK), true, OUTCOME_CLOSED_EARLY},
		{login, BYTES("HTTP/1.1 400 Bad Request\r\n"), false, OUTCOME_MALFORMED},
		{asks, BYTES(LOGIN_OK READY ROW READY), false, OUTCOME_OK},
		{asks, BYTES(LOGIN_OK READY READY), false, OUTCOME_WRONG_RESPONSE},
		{asks, BYTES(LOGIN_OK READY M("E", "\17", "C42601\0Mno\0")), false,
		 OUTCOME_BAD_STATUS},
		{asks, BYTES(LOGIN_OK READY M("G", "\4", "")), false, OUTCOME_WRONG_RESPONSE},
		{asks, BYTES(LOGIN_OK READY "D\1\0\0\0\0\1"), false, OUTCOME_NONE},
		{finds, BYTES(LOGIN_OK READY ROW M("D", "\13", "\0\1\0\0\0\1y") READY), false,
		 OUTCOME_OK},
		{finds, BYTES(LOGIN_OK READY ROW M("D", "\13", "\0\1\0\0\0\2y") READY), false,
		 OUTCOME_WRONG_RESPONSE},
	};

	run(talks, ARRAY_SIZE(talks));
}

/* TLS is requested first. Bytes that follow the server's reply must not be treated as encrypted. */
static void test_pgsql_check_negotiates_tls_first(void **state)
{
	static const struct {
		bool verify;
		const char *answer;
		bool secured;
		enum outcome_code want;
	} rows[] = {{false, "S", true, OUTCOME_NONE},
		    {false, "SR\0\0\0\10\0\0\0\0", true, OUTCOME_NONE},
		    {false, "N", false, OUTCOME_NONE},
		    {true, "N", false, OUTCOME_TLS_FAILED},
		    {false, "E", false, OUTCOME_MALFORMED}};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct lb_check check = {.kind = CHECK_PGSQL,
					       .tls = true,
					       .verify_tls = rows[i].verify,
					       .login = "joe"};
		struct scripted scripted;

		scripted_run(&check, NULL, rows[i].answer, strlen(rows[i].answer),
			     (struct scripted_manner){.piece = 0}, &scripted);
		assert_int_equal(scripted.outcome.code, rows[i].want);
		assert_int_equal(scripted.secured, rows[i].secured);
		assert_memory_equal(scripted.sent.data, "\0\0\0\10\4\322\26\57", 8);
		if (rows[i].want == OUTCOME_NONE)
			assert_non_null(memmem(scripted.sent.data, scripted.sent.length,
					       "user\0joe\0database\0joe", 22));
		scripted_release(&scripted);
	}
}

#define NONCE "abcdefghijklmnopqrstuvwx"

/* Compared with values from another implementation (Python's hashlib). */
static void test_computes_pgsql_scram_and_md5_responses(void **state)
{
	static const char challenge[] = "r=" NONCE "SERVER,s=MDEyMzQ1Njc4OWFiY2RlZg==,i=4096";
	static const char *const bad[] = {
		"",
		"r=" NONCE "S,s=MDEy",
		"r=" NONCE "S,s=MDEy,i=0",
		"r=" NONCE "S,s=MDEy,i=4000000000",
		"r=" NONCE "S,s=,i=1",
		"r=" NONCE "S,s=*,i=1",
		"r=Abcdefghijklmnopqrstuvwx,s=MDEy,i=1",
		"s=MDEy,r=" NONCE ",i=1",
	};
	AUTO_BUF struct buf out = BUF_INIT;

	assert_int_equal(pgsql_scram_response(&out, NONCE, "pencil", challenge, strlen(challenge)),
			 0);
	assert_string_equal(out.data, "c=biws,r=" NONCE "SERVER,p="
				      "hBlLmAtxMS6y7WRKHM4uacEwSPsWkTsx8PWi99itoI8=");
	buf_clear(&out);
	pgsql_add_md5_response(&out, "joe", "pencil", (const uint8_t *)"abcd");
	assert_string_equal(out.data, "md5b1fe26f6bb492916725cc21f09ffed94");
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_true(pgsql_scram_response(&out, NONCE, "x", bad[i], strlen(bad[i])) < 0);
}

#define MOVED "HTTP/1.1 302 Found\r\nLocation: "

static void test_http_redirect_passes_only_if_redirects_are_enabled(void **state)
{
	static const struct lb_check any = {.kind = CHECK_HTTP, .follow_redirects = true},
				     some = {.kind = CHECK_HTTP,
					     .follow_redirects = true,
					     .reply_pattern = "ok"},
				     strict = {.kind = CHECK_HTTP};
	const struct talk talks[] = {
		{any, MOVED "/login\r\n\r\n", 0, false, OUTCOME_OK},
		{strict, MOVED "/login\r\n\r\n", 0, false, OUTCOME_BAD_STATUS},
		{any, "HTTP/1.1 304 Not Modified\r\n\r\n", 0, false, OUTCOME_BAD_STATUS},
		{some, MOVED "https://192.0.2.7/\r\n\r\n", 0, false, OUTCOME_OK},
		{some, MOVED "http://192.0.2.70/\r\n\r\n", 0, false, OUTCOME_OK},
		{some, MOVED "//example.org/\r\n\r\n", 0, false, OUTCOME_OK},
		{some, MOVED "http://192.0.2.7:81/\r\n\r\n", 0, false, OUTCOME_OK},
		{some, "HTTP/1.1 302 Found\r\n\r\n", 0, false, OUTCOME_BAD_STATUS},
	};

	run(talks, ARRAY_SIZE(talks));
}

/* If the content is checked, a redirect to the same server is followed over a new connection. */
static void test_http_content_check_follows_redirect_to_same_server(void **state)
{
	static const char *const places[] = {"/a/login?x", "http://www.example.org/a/login?x",
					     "http://WWW.example.org:8080/a/login?x"};
	const struct lb_check check = {
		.kind = CHECK_HTTP, .follow_redirects = true, .vhost_or_helo = "www.example.org"};
	const struct check_url url = {.path = "/", .body_regex = "ok"};

	for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
		AUTO_EXCHANGE struct exchange exchange = EXCHANGE_INIT;
		struct check_target target = {.check = &check, .url = &url, .port = 8080};
		char answer[200];

		/* Not dereferenced before the body arrives; it only enables the content check. */
		target.pattern = (const struct pattern *)&check;
		assert_int_equal(exchange_begin(&exchange, &check_type_http, &target),
				 EXCHANGE_IN_PROGRESS);
		(void)snprintf(answer, sizeof(answer), MOVED "%s\r\n\r\n", places[i]);
		for (int moves = 0; moves < 7; moves++) {
			assert_int_equal(exchange_receive(&exchange, answer, strlen(answer)),
					 EXCHANGE_IN_PROGRESS);
			assert_true(exchange.wants_reconnect);
			exchange.wants_reconnect = false;
			buf_clear(&exchange.in);
			buf_clear(&exchange.out);
			assert_int_equal(exchange_begin(&exchange, &check_type_http, &target),
					 EXCHANGE_IN_PROGRESS);
			assert_memory_equal(exchange.out.data, "GET /a/login?x HTTP/", 20);
		}
		assert_int_equal(exchange_receive(&exchange, answer, strlen(answer)),
				 EXCHANGE_DONE);
		assert_int_equal(exchange.outcome.code, OUTCOME_BAD_STATUS);
	}
}

static void test_http_proxy_check_requests_absolute_url(void **state)
{
	const struct lb_check check = {.kind = CHECK_HTTP, .request = "http://example.org/a"};
	struct scripted scripted;

	scripted_run(&check, NULL, "", 0, (struct scripted_manner){.piece = 0}, &scripted);
	assert_memory_equal(scripted.sent.data, "GET http://example.org/a HTTP/1.0\r\n", 35);
	scripted_release(&scripted);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_nntp_sip_and_text_checks_evaluate_replies),
		cmocka_unit_test(test_sip_response_must_match_call_id),
		cmocka_unit_test(test_radius_check_validates_response),
		cmocka_unit_test(test_pgsql_check_evaluates_login_and_query),
		cmocka_unit_test(test_pgsql_check_negotiates_tls_first),
		cmocka_unit_test(test_computes_pgsql_scram_and_md5_responses),
		cmocka_unit_test(test_http_redirect_passes_only_if_redirects_are_enabled),
		cmocka_unit_test(test_http_content_check_follows_redirect_to_same_server),
		cmocka_unit_test(test_http_proxy_check_requests_absolute_url),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
