// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/check/exchange.h"

#include <stdarg.h>
#include <string.h>
#include <sys/param.h>

#include "ipvs/check/kind.h"
#include "ipvs/check/pattern.h"

#define EXCHANGE_CONTENT_MAX (256U * 1024)

enum exchange_progress exchange_finish(struct exchange *exchange, enum outcome_code code,
				       const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	outcome_vset(&exchange->outcome, code, format, arguments);
	va_end(arguments);
	return EXCHANGE_DONE;
}

enum exchange_progress exchange_succeed(struct exchange *exchange)
{
	exchange->outcome.code = OUTCOME_OK;
	exchange->outcome.reason[0] = '\0';
	return EXCHANGE_DONE;
}

enum exchange_progress exchange_fail_malformed(struct exchange *exchange, const char *reason)
{
	return exchange_finish(exchange, OUTCOME_MALFORMED, "%s", reason);
}

enum exchange_progress exchange_begin(struct exchange *exchange, const struct check_type *type,
				      const struct check_target *target)
{
	exchange->check_type = type;
	exchange->check_target = target;
	if (type->private_state_size && !exchange->private_state) {
		exchange->private_state = calloc(1, type->private_state_size);
		if (!exchange->private_state)
			return exchange_finish(exchange, OUTCOME_NONE, "out of memory");
	}
	if (!type->receive)
		return exchange_succeed(exchange);
	return type->begin ? type->begin(exchange) : EXCHANGE_IN_PROGRESS;
}

static enum exchange_progress fail_on_oom_or_overflow(struct exchange *exchange)
{
	if (buf_error(&exchange->in) || buf_error(&exchange->out))
		return exchange_finish(exchange, OUTCOME_NONE, "out of memory");
	if (exchange->in.length > EXCHANGE_INPUT_BYTES_MAX)
		return exchange_finish(exchange, OUTCOME_MALFORMED,
				       "the response is longer than %u bytes",
				       EXCHANGE_INPUT_BYTES_MAX);
	return EXCHANGE_IN_PROGRESS;
}

enum exchange_progress exchange_receive(struct exchange *exchange, const void *bytes, size_t length)
{
	buf_add(&exchange->in, bytes, length);
	if (!buf_error(&exchange->in) &&
	    exchange->check_type->receive(exchange, false) == EXCHANGE_DONE)
		return EXCHANGE_DONE;
	return fail_on_oom_or_overflow(exchange);
}

enum exchange_progress exchange_receive_data_conn(struct exchange *exchange, const void *bytes,
						  size_t length, int error)
{
	if (exchange->check_type->receive_data_conn(exchange, bytes, length, error) ==
	    EXCHANGE_DONE)
		return EXCHANGE_DONE;
	return fail_on_oom_or_overflow(exchange);
}

void exchange_on_eof(struct exchange *exchange)
{
	const struct check_type *type = exchange->check_type;

	if (type->transport != TRANSPORT_TCP || type->receive(exchange, true) != EXCHANGE_DONE)
		(void)exchange_finish(exchange, OUTCOME_CLOSED_EARLY,
				      "the connection closed before the response was complete");
}

void exchange_release(struct exchange *exchange)
{
	free(exchange->private_state);
	buf_release(&exchange->in);
	buf_release(&exchange->out);
	buf_release(&exchange->content_to_match);
	*exchange = EXCHANGE_INIT;
}

void exchange_consume(struct exchange *exchange, size_t length)
{
	struct buf *in = &exchange->in;

	if (!length)
		return;
	memmove(in->data, in->data + length, in->length - length);
	in->length -= length;
	in->data[in->length] = '\0';
}

bool exchange_find_line(const struct exchange *exchange, size_t at, size_t *ret_length,
			size_t *ret_total)
{
	const char *begin = exchange->in.data + at;
	const char *end = memchr(begin, '\n', exchange->in.length - at);

	if (!end)
		return false;
	*ret_total = (size_t)(end - begin) + 1;
	*ret_length = *ret_total - 1;
	if (*ret_length && end[-1] == '\r')
		(*ret_length)--;
	return true;
}

enum exchange_progress exchange_match_pattern(struct exchange *exchange, const char *bytes,
					      size_t length, bool more)
{
	const struct check_target *target = exchange->check_target;
	const bool unwanted = target->url && target->url->negate_body_regex;
	int r;

	if (!target->pattern)
		return exchange_succeed(exchange);
	r = pattern_match(target->pattern, bytes, length);
	if (r < 0)
		return exchange_finish(exchange, OUTCOME_WRONG_RESPONSE,
				       "the regular expression exceeded its match limit");
	if (!r && more)
		return EXCHANGE_IN_PROGRESS;
	if (r && unwanted)
		return exchange_finish(exchange, OUTCOME_WRONG_RESPONSE,
				       "the response matches the pattern that it must not match");
	if (!r && !unwanted)
		return exchange_finish(exchange, OUTCOME_WRONG_RESPONSE,
				       "the response does not match the expected pattern");
	return exchange_succeed(exchange);
}

enum exchange_progress exchange_match_content(struct exchange *exchange, bool more)
{
	const struct buf *content = &exchange->content_to_match;

	if (buf_error(content))
		return exchange_finish(exchange, OUTCOME_NONE, "out of memory");
	/* Match again only when the data has doubled, to avoid quadratic work on slow input. */
	if (more && (!content->length || content->length < 2 * exchange->last_match_attempt_length))
		return EXCHANGE_IN_PROGRESS;
	exchange->last_match_attempt_length = content->length;
	return exchange_match_pattern(exchange, content->data, content->length,
				      more && content->length < EXCHANGE_CONTENT_MAX);
}

void exchange_add_content_to_match(struct exchange *exchange, const char *bytes, size_t length)
{
	struct buf *content = &exchange->content_to_match;

	if (exchange->check_target->pattern)
		buf_add(content, bytes, MIN(length, EXCHANGE_CONTENT_MAX - content->length));
}

int hex_digit_value(char c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	c |= 0x20;
	return c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}
