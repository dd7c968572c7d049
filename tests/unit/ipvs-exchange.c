// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs-exchange.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/fault.h"
#include "ipvs/check/kind.h"
#include "ipvs/check/pattern.h"

static enum exchange_progress scripted_collect(struct exchange *exchange,
					       enum exchange_progress progress,
					       struct scripted *scripted)
{
	buf_add(&scripted->sent, exchange->out.data, exchange->out.length);
	buf_clear(&exchange->out);
	if (progress == EXCHANGE_IN_PROGRESS && exchange->wants_tls) {
		exchange->wants_tls = false;
		scripted->secured = true;
		return scripted_collect(exchange, exchange_receive(exchange, "", 0), scripted);
	}
	return progress;
}

static enum exchange_progress scripted_second(struct exchange *exchange, const char *bytes,
					      struct scripted *scripted)
{
	enum exchange_progress progress = EXCHANGE_IN_PROGRESS;

	scripted->second = exchange->data_conn_port;
	exchange->data_conn_port = 0;
	if (bytes && *bytes)
		progress = scripted_collect(
			exchange, exchange_receive_data_conn(exchange, bytes, strlen(bytes), 0),
			scripted);
	return progress == EXCHANGE_IN_PROGRESS && bytes ?
		       scripted_collect(exchange, exchange_receive_data_conn(exchange, NULL, 0, 0),
					scripted) :
		       progress;
}

void scripted_run(const struct lb_check *check, const struct check_url *url, const void *bytes,
		  size_t length, struct scripted_manner manner, struct scripted *ret_scripted)
{
	size_t piece = manner.piece;
	const char *receive = url ? url->body_regex : check->reply_pattern;
	AUTO_PATTERN struct pattern *pattern = NULL;
	AUTO_EXCHANGE struct exchange exchange = EXCHANGE_INIT;
	struct check_target target = {.check = check, .url = url, .port = 80};
	struct fault fault = FAULT_INIT;
	enum exchange_progress progress;

	*ret_scripted = SCRIPTED_INIT;
	assert_int_equal(inet_parse("192.0.2.7", &target.address), 0);
	if (receive && !check->payload_is_hex)
		assert_int_equal(pattern_compile(receive, &fault, &pattern), 0);
	target.pattern = pattern;
	progress = scripted_collect(
		&exchange, exchange_begin(&exchange, check_type_of(check), &target), ret_scripted);
	if (!piece)
		piece = length ? length : 1;
	for (size_t at = 0; progress == EXCHANGE_IN_PROGRESS && at < length; at += piece) {
		const size_t n = length - at < piece ? length - at : piece;

		progress = scripted_collect(
			&exchange, exchange_receive(&exchange, (const char *)bytes + at, n),
			ret_scripted);
		if (progress == EXCHANGE_IN_PROGRESS && exchange.data_conn_port)
			progress = scripted_second(&exchange, manner.second, ret_scripted);
	}
	if (exchange.data_conn_port)
		ret_scripted->second = exchange.data_conn_port;
	if (progress == EXCHANGE_IN_PROGRESS && manner.ends)
		exchange_on_eof(&exchange);
	ret_scripted->outcome = exchange.outcome;
}

void scripted_release(struct scripted *scripted)
{
	buf_release(&scripted->sent);
}
