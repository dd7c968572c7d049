// SPDX-License-Identifier: BSD-3-Clause
/*
 * UDP check (keepalived's UDP_CHECK): sends one datagram. The server is down if that causes an ICMP
 * port unreachable. No reply counts as up, unless a reply is required. A reply can be matched
 * against a pattern.
 */

#include "ipvs/check/kind.h"

/* Decodes hex such as "48 65 6c", skipping spaces. The configuration parser has validated it. */
static void udp_decode_hex(struct buf *out, const char *hex)
{
	uint8_t byte = 0;

	for (size_t digits = 0; *hex; hex++) {
		const int digit = hex_digit_value(*hex);

		if (digit < 0)
			continue;
		byte = (uint8_t)(byte << 4 | digit);
		if (++digits % 2 == 0)
			buf_add(out, &byte, 1);
	}
}

/* Matches a prefix of the reply against a hex pattern in which '?' is any digit. */
static bool udp_matches_hex(const char *pattern, const char *bytes, size_t length)
{
	size_t nibbles = 0;

	for (; *pattern; pattern++) {
		const size_t at = nibbles / 2;
		int nibble;

		if (*pattern != '?' && hex_digit_value(*pattern) < 0)
			continue;
		if (at >= length)
			return false;
		nibble = nibbles % 2 ? bytes[at] & 15 : (bytes[at] >> 4) & 15;
		if (*pattern != '?' && hex_digit_value(*pattern) != nibble)
			return false;
		nibbles++;
	}
	return true;
}

static enum exchange_progress udp_check_begin(struct exchange *exchange)
{
	const struct lb_check *check = exchange->check_target->check;
	const char *request = check->request ? check->request : "";

	if (check->payload_is_hex)
		udp_decode_hex(&exchange->out, request);
	else
		buf_adds(&exchange->out, request);
	if (!exchange->out.length)
		buf_add(&exchange->out, "", 1); /* an empty datagram would not be sent */
	return EXCHANGE_IN_PROGRESS;
}

static enum exchange_progress udp_receive(struct exchange *exchange, bool end)
{
	const struct lb_check *check = exchange->check_target->check;

	if (!check->payload_is_hex)
		return exchange_match_pattern(exchange, exchange->in.data, exchange->in.length,
					      false);
	if (check->reply_pattern &&
	    !udp_matches_hex(check->reply_pattern, exchange->in.data, exchange->in.length))
		return exchange_finish(exchange, OUTCOME_WRONG_RESPONSE,
				       "the response does not match the expected pattern");
	return exchange_succeed(exchange);
}

static bool udp_reply_optional(const struct check_target *target)
{
	return !target->check->require_reply && !target->check->reply_pattern;
}

const struct check_type check_type_udp = {
	.name = "udp",
	.transport = TRANSPORT_UDP,
	.begin = udp_check_begin,
	.receive = udp_receive,
	.reply_optional = udp_reply_optional,
};
