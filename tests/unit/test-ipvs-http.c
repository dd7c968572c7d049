// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "ipvs-exchange.h"
#include "ipvs/check/kind.h"

/* printf hello | md5sum */
#define HELLO "5d41402abc4b2a76b9719d911017c592"
#define EMPTY "d41d8cd98f00b204e9800998ecf8427e"

static const size_t pieces[] = {0, 1, 2, 7};

static void check_answer(const struct check_url *url, const char *method, const char *answer,
			 bool ends, enum outcome_code want)
{
	const struct lb_check check = {.kind = CHECK_HTTP, .http_method = method};

	for (size_t i = 0; i < ARRAY_SIZE(pieces); i++) {
		struct scripted scripted;

		scripted_run(&check, url, answer, strlen(answer),
			     (struct scripted_manner){.piece = pieces[i], .ends = ends}, &scripted);
		if (scripted.outcome.code != want)
			print_message("%s\nin pieces of %zu: %s\n", answer, pieces[i],
				      scripted.outcome.reason);
		assert_int_equal(scripted.outcome.code, want);
		scripted_release(&scripted);
	}
}

static void test_http_check_evaluates_status_code(void **state)
{
	static const struct {
		const char *answer, *status;
		enum outcome_code want;
	} cases[] = {
		{"HTTP/1.1 200 OK\r\n", NULL, OUTCOME_OK},
		{"HTTP/1.0 204 No Content\r\n\r\n", NULL, OUTCOME_OK},
		{"HTTP/1.1 200\r\n", NULL, OUTCOME_OK},
		{"HTTP/1.1 404 Not Found\r\n", NULL, OUTCOME_BAD_STATUS},
		{"HTTP/1.1 302 Found\r\n", NULL, OUTCOME_BAD_STATUS},
		{"HTTP/1.1 302 Found\r\n", "200-299,302", OUTCOME_OK},
		{"HTTP/1.1 303 See Other\r\n", "200-299,302", OUTCOME_BAD_STATUS},
		{"HTTP/1.1 503 No\r\n", "503", OUTCOME_OK},
		{"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n", NULL, OUTCOME_OK},
		{"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 500 No\r\n", NULL, OUTCOME_BAD_STATUS},
		{"HTTP/1.1 099 OK\r\n", NULL, OUTCOME_MALFORMED},
		{"HTTP/1.1 2000 OK\r\n", NULL, OUTCOME_MALFORMED},
		{"HTTP/x.1 200 OK\r\n", NULL, OUTCOME_MALFORMED},
		{"SSH-2.0-OpenSSH\r\n", NULL, OUTCOME_MALFORMED},
		{"HTTP/1.1 20", NULL, OUTCOME_CLOSED_EARLY},
		{"", NULL, OUTCOME_CLOSED_EARLY},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const struct check_url url = {.path = "/", .status_codes = cases[i].status};

		check_answer(&url, NULL, cases[i].answer, true, cases[i].want);
	}
}

static void test_http_check_compares_body_digest(void **state)
{
	static const struct {
		const char *answer, *digest;
		bool ends;
		enum outcome_code want;
	} cases[] = {
		{"HTTP/1.0 200 OK\r\n\r\nhello", HELLO, true, OUTCOME_OK},
		{"HTTP/1.0 200 OK\r\n\r\nhello", HELLO, false, OUTCOME_NONE},
		{"HTTP/1.0 200 OK\r\n\r\nhello!", HELLO, true, OUTCOME_WRONG_RESPONSE},
		{"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello", HELLO, false, OUTCOME_OK},
		{"HTTP/1.1 200 OK\r\ncontent-length:5 \r\n\r\nhello and more", HELLO, false,
		 OUTCOME_OK},
		{"HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nhello", HELLO, true,
		 OUTCOME_CLOSED_EARLY},
		{"HTTP/1.1 200 OK\r\nContent-Length: -5\r\n\r\nhello", HELLO, true,
		 OUTCOME_MALFORMED},
		{"HTTP/1.1 200 OK\r\nContent-Length: 99999999999999999999\r\n\r\n", HELLO, true,
		 OUTCOME_MALFORMED},
		{"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
		 "2\r\nhe\r\n3;x=y\r\nllo\r\n0\r\nTrailer: x\r\n\r\n",
		 HELLO, false, OUTCOME_OK},
		{"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhello\r\n", HELLO, true,
		 OUTCOME_MALFORMED},
		{"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nffffffffffffffffff\r\n",
		 HELLO, true, OUTCOME_MALFORMED},
		{"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nxyz\r\n", HELLO, true,
		 OUTCOME_MALFORMED},
		{"HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip\r\n\r\n", HELLO, true,
		 OUTCOME_MALFORMED},
		{"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n", EMPTY, false, OUTCOME_OK},
		{"HTTP/1.1 404 No\r\nContent-Length: 5\r\n\r\nhello", HELLO, false,
		 OUTCOME_BAD_STATUS},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const struct check_url url = {.path = "/", .body_md5 = cases[i].digest};

		check_answer(&url, NULL, cases[i].answer, cases[i].ends, cases[i].want);
	}
}

static void test_http_head_check_expects_no_response_body(void **state)
{
	const struct check_url url = {.path = "/", .body_md5 = EMPTY};

	check_answer(&url, "HEAD", "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n", false,
		     OUTCOME_OK);
}

static void test_http_check_matches_pattern_only_in_body(void **state)
{
	static const struct {
		const char *answer, *receive;
		bool no_match, ends;
		enum outcome_code want;
	} cases[] = {
		{"HTTP/1.0 200 OK\r\n\r\nall is well", "is w.ll", false, false, OUTCOME_OK},
		{"HTTP/1.0 200 OK\r\n\r\nall is well", "is bad", false, false, OUTCOME_NONE},
		{"HTTP/1.0 200 OK\r\n\r\nall is well", "is bad", false, true,
		 OUTCOME_WRONG_RESPONSE},
		{"HTTP/1.0 200 OK\r\n\r\nall is well", "is bad", true, true, OUTCOME_OK},
		{"HTTP/1.0 200 OK\r\n\r\nall is bad", "is bad", true, true, OUTCOME_WRONG_RESPONSE},
		/* headers are not the body */
		{"HTTP/1.0 200 OK\r\nX: is bad\r\n\r\nwell", "is bad", false, true,
		 OUTCOME_WRONG_RESPONSE},
		/* would backtrack indefinitely without a limit */
		{"HTTP/1.0 200 OK\r\n\r\naaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!",
		 "^(a+)+$", false, true, OUTCOME_WRONG_RESPONSE},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const struct check_url url = {.path = "/",
					      .body_regex = cases[i].receive,
					      .negate_body_regex = cases[i].no_match};
		const struct lb_check check = {.kind = CHECK_HTTP};
		struct scripted scripted;

		scripted_run(&check, &url, cases[i].answer, strlen(cases[i].answer),
			     (struct scripted_manner){.ends = cases[i].ends}, &scripted);
		if (scripted.outcome.code != cases[i].want)
			print_message("%s: %s\n", cases[i].answer, scripted.outcome.reason);
		assert_int_equal(scripted.outcome.code, cases[i].want);
		scripted_release(&scripted);
	}
}

static void test_builds_http_request_line_and_headers(void **state)
{
	const struct check_url url = {.path = "/health?a=b", .host_header = "www.example.com"};
	const struct lb_check check = {
		.kind = CHECK_HTTP, .http_version = "1.1", .http_method = "HEAD"};
	const struct lb_check bare = {.kind = CHECK_HTTP, .request = "index.html"};
	struct scripted scripted;

	scripted_run(&check, &url, "", 0, (struct scripted_manner){.piece = 0}, &scripted);
	assert_non_null(strstr(scripted.sent.data,
			       "HEAD /health?a=b HTTP/1.1\r\nHost: www.example.com\r\n"));
	assert_non_null(strstr(scripted.sent.data, "Connection: close\r\n"));
	scripted_release(&scripted);
	scripted_run(&bare, NULL, "", 0, (struct scripted_manner){.piece = 0}, &scripted);
	assert_non_null(
		strstr(scripted.sent.data, "GET /index.html HTTP/1.0\r\nHost: 192.0.2.7\r\n"));
	scripted_release(&scripted);
}

/* Endless headers, endless interim responses, and an endless line. */
static void test_rejects_endless_http_headers(void **state)
{
	const struct lb_check check = {.kind = CHECK_HTTP};
	const struct check_url url = {.path = "/", .body_md5 = HELLO};
	AUTO_BUF struct buf answer = BUF_INIT;
	struct scripted scripted;

	buf_adds(&answer, "HTTP/1.1 200 OK\r\n");
	while (answer.length < 100000)
		buf_adds(&answer, "X-More: and more\r\n");
	scripted_run(&check, &url, answer.data, answer.length,
		     (struct scripted_manner){.piece = 1000}, &scripted);
	assert_int_equal(scripted.outcome.code, OUTCOME_MALFORMED);
	scripted_release(&scripted);

	buf_clear(&answer);
	while (answer.length < 2000)
		buf_adds(&answer, "HTTP/1.1 100 Continue\r\n\r\n");
	scripted_run(&check, &url, answer.data, answer.length, (struct scripted_manner){.piece = 0},
		     &scripted);
	assert_int_equal(scripted.outcome.code, OUTCOME_MALFORMED);
	scripted_release(&scripted);

	buf_clear(&answer);
	buf_adds(&answer, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1;");
	while (answer.length < 5000)
		buf_adds(&answer, "x");
	scripted_run(&check, &url, answer.data, answer.length, (struct scripted_manner){.piece = 0},
		     &scripted);
	assert_int_equal(scripted.outcome.code, OUTCOME_MALFORMED);
	scripted_release(&scripted);
}

static void test_rejects_oversized_http_body(void **state)
{
	const struct lb_check check = {.kind = CHECK_HTTP};
	const struct check_url url = {.path = "/", .body_md5 = HELLO};
	static const char head[] = "HTTP/1.1 200 OK\r\n\r\n";
	const size_t length = 17U << 20;
	AUTO_FREE char *answer = malloc(length);
	struct scripted scripted;

	assert_non_null(answer);
	memset(answer, 'x', length);
	memcpy(answer, head, sizeof(head) - 1);
	scripted_run(&check, &url, answer, length, (struct scripted_manner){.piece = 16384},
		     &scripted);
	assert_int_equal(scripted.outcome.code, OUTCOME_MALFORMED);
	scripted_release(&scripted);
}

static bool accepts_status(int status, const char *list)
{
	const struct lb_check check = {.kind = CHECK_HTTP};
	const struct check_url url = {.path = "/", .status_codes = list};
	AUTO_BUF struct buf response = BUF_INIT;
	struct scripted scripted;

	buf_addf(&response, "HTTP/1.0 %d Reason\r\n\r\n", status);
	scripted_run(&check, &url, response.data, response.length,
		     (struct scripted_manner){.ends = true}, &scripted);
	scripted_release(&scripted);
	assert_true(scripted.outcome.code == OUTCOME_OK ||
		    scripted.outcome.code == OUTCOME_BAD_STATUS);
	return scripted.outcome.code == OUTCOME_OK;
}

static void test_matches_http_status_lists_and_ranges(void **state)
{
	assert_true(accepts_status(200, "200"));
	assert_true(accepts_status(250, "100, 200-299"));
	assert_true(accepts_status(302, "200 302"));
	assert_false(accepts_status(300, "200-299"));
	assert_false(accepts_status(200, ""));
	assert_false(accepts_status(200, "x"));
	assert_false(accepts_status(200, "100-x"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_http_check_evaluates_status_code),
		cmocka_unit_test(test_http_check_compares_body_digest),
		cmocka_unit_test(test_http_check_matches_pattern_only_in_body),
		cmocka_unit_test(test_http_head_check_expects_no_response_body),
		cmocka_unit_test(test_builds_http_request_line_and_headers),
		cmocka_unit_test(test_rejects_endless_http_headers),
		cmocka_unit_test(test_rejects_oversized_http_body),
		cmocka_unit_test(test_matches_http_status_lists_and_ranges),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
