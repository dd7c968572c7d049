// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the responses of real servers to each type of health check. Every exchange must end with
 * an outcome, stay within its buffer limit, and give its reason as one printable line. The first
 * byte selects the check, and the second the size of the received chunks.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "ipvs/check/exchange.h"
#include "ipvs/check/kind.h"
#include "ipvs/check/pattern.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const struct check_url fuzz_digest = {
	.path = "/", .body_md5 = "5d41402abc4b2a76b9719d911017c592", .status_codes = "200-299,302"};
static const struct check_url fuzz_match = {.path = "/", .body_regex = "h(el)+lo$"};

static const struct {
	struct lb_check check;
	const struct check_url *url;
} fuzz_checks[] = {
	{{.kind = CHECK_HTTP}, NULL},
	{{.kind = CHECK_HTTP}, &fuzz_digest},
	{{.kind = CHECK_HTTP, .http_version = "1.1"}, &fuzz_match},
	{{.kind = CHECK_SMTP}, NULL},
	{{.kind = CHECK_FTP, .login = "a", .password = "b"}, NULL},
	{{.kind = CHECK_POP, .login = "a", .password = "b"}, NULL},
	{{.kind = CHECK_IMAP, .login = "a", .password = "b"}, NULL},
	{{.kind = CHECK_LDAP, .request = "dc=x", .reply_pattern = "hello"}, NULL},
	{{.kind = CHECK_TEXT, .request = "x", .reply_pattern = "hello"}, NULL},
	{{.kind = CHECK_AGENT}, NULL},
	{{.kind = CHECK_DNS, .request = "a.b", .reply_pattern = "192"}, NULL},
	{{.kind = CHECK_UDP, .payload_is_hex = true, .reply_pattern = "4? 0?"}, NULL},
	{{.kind = CHECK_PING}, NULL},
	{{.kind = CHECK_MYSQL, .wanted_read_only = -1, .max_lag_ms = -1}, NULL},
	{{.kind = CHECK_MYSQL,
	  .login = "a",
	  .password = "b",
	  .database = "c",
	  .wanted_read_only = 0,
	  .max_lag_ms = 10000,
	  .weight_by_lag = true,
	  .request = "SELECT 1",
	  .reply_pattern = "1"},
	 NULL},
	{{.kind = CHECK_MYSQL, .login = "a", .tls = true, .wanted_read_only = -1, .max_lag_ms = 0},
	 NULL},
	{{.kind = CHECK_FTP,
	  .login = "a",
	  .password = "b",
	  .request = "/c",
	  .reply_pattern = "d+e"},
	 NULL},
	{{.kind = CHECK_FTP, .login = "a", .password = "b", .request = "/c"}, NULL},
	{{.kind = CHECK_NNTP}, NULL},
	{{.kind = CHECK_SIP, .use_tcp = true}, NULL},
	{{.kind = CHECK_SIP}, NULL},
	{{.kind = CHECK_RADIUS, .login = "a", .password = "b", .radius_secret = "c"}, NULL},
	{{.kind = CHECK_PGSQL, .login = "a", .password = "b", .request = "c", .reply_pattern = "d"},
	 NULL},
	{{.kind = CHECK_PGSQL, .login = "a", .password = "b", .request = "c", .tls = true}, NULL},
	{{.kind = CHECK_PGSQL}, NULL},
	{{.kind = CHECK_HTTP, .follow_redirects = true, .reply_pattern = "a"}, NULL},
	{{.kind = CHECK_TEXT, .omit_line_ending = true, .request = "x", .reply_pattern = "^b$"},
	 NULL},
	{{.kind = CHECK_DNS, .use_tcp = true, .request = "192.0.2.1", .reply_pattern = "a"}, NULL},
	{{.kind = CHECK_DNS}, NULL},
};

static void demand(bool holds)
{
	if (!holds)
		abort();
}

/* Acts as the prober. A TLS handshake completes immediately. */
static enum exchange_progress fuzz_carry(struct exchange *exchange, enum exchange_progress progress)
{
	buf_clear(&exchange->out);
	if (progress == EXCHANGE_DONE || !exchange->wants_tls)
		return progress;
	exchange->wants_tls = false;
	return fuzz_carry(exchange, exchange_receive(exchange, "", 0));
}

/* Copies the ID of the DNS query into the response, which is otherwise ignored. */
static void fuzz_echo_id(const struct exchange *exchange, uint8_t *bytes, size_t size)
{
	if (exchange->check_type == &check_type_dns && size >= 2)
		memcpy(bytes, exchange->private_state, 2);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_PATTERN struct pattern *pattern = NULL;
	AUTO_EXCHANGE struct exchange exchange = EXCHANGE_INIT;
	AUTO_FREE uint8_t *copy = NULL;
	struct check_target target = {.port = 80};
	struct fault fault = FAULT_INIT;
	const char *receive;
	enum exchange_progress progress;
	size_t choice, piece;
	bool aside = false;

	if (size < 2)
		return 0;
	choice = data[0] % ARRAY_SIZE(fuzz_checks);
	piece = data[1] ? data[1] : size;
	size -= 2;
	copy = malloc(size + 1);
	demand(copy != NULL);
	memcpy(copy, data + 2, size);
	target.check = &fuzz_checks[choice].check;
	target.url = fuzz_checks[choice].url;
	demand(!inet_parse("192.0.2.7", &target.address));
	receive = target.url ? target.url->body_regex : target.check->reply_pattern;
	if (receive && !target.check->payload_is_hex)
		demand(!pattern_compile(receive, &fault, &pattern));
	target.pattern = pattern;
	progress = fuzz_carry(&exchange,
			      exchange_begin(&exchange, check_type_of(target.check), &target));
	fuzz_echo_id(&exchange, copy, size);
	for (size_t at = 0; progress == EXCHANGE_IN_PROGRESS && at < size; at += piece) {
		const size_t length = size - at < piece ? size - at : piece;

		aside |= exchange.data_conn_port != 0;
		/* If there is a second connection, every other chunk arrives on it. */
		progress = aside && (at / piece) % 2 ?
				   exchange_receive_data_conn(&exchange, copy + at, length, 0) :
				   exchange_receive(&exchange, copy + at, length);
		progress = fuzz_carry(&exchange, progress);
		demand(exchange.in.length <= EXCHANGE_INPUT_BYTES_MAX || progress == EXCHANGE_DONE);
	}
	if (progress == EXCHANGE_IN_PROGRESS && aside)
		progress = fuzz_carry(&exchange, exchange_receive_data_conn(&exchange, NULL, 0, 0));
	if (progress == EXCHANGE_IN_PROGRESS)
		exchange_on_eof(&exchange);
	demand(exchange.outcome.code > OUTCOME_NONE && exchange.outcome.code < OUTCOME_COUNT);
	demand(strlen(exchange.outcome.reason) < OUTCOME_REASON_MAX);
	demand(!strpbrk(exchange.outcome.reason, "\r\n\x1b"));
	demand(exchange.outcome.weight >= OUTCOME_NO_WEIGHT &&
	       exchange.outcome.weight <= OUTCOME_WEIGHT_MAX);
	return 0;
}
