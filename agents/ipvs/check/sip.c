// SPDX-License-Identifier: BSD-3-Clause
/*
 * SIP check (RFC 3261): sends OPTIONS for the login ("joe@example.org") over UDP or TCP, and
 * expects 200. rport directs the response to the socket's own port (RFC 3581).
 */

#include <stdio.h>
#include <string.h>
#include <sys/random.h>

#include "base/line.h"
#include "ipvs/check/kind.h"

#define SIP_LINE_MAX 4096   /* bytes of the first line */
#define SIP_CALL_ID_SIZE 17 /* private_state is the Call-ID, which identifies the response */

enum sip_stage {
	SIP_STAGE_STATUS_LINE,
	SIP_STAGE_HEADERS
};

static enum exchange_progress sip_check_begin(struct exchange *exchange)
{
	const struct check_target *target = exchange->check_target;
	char *call_id = exchange->private_state;
	struct buf *out = &exchange->out;
	char address[INET_TEXT_MAX], anonymous[INET_TEXT_MAX + 16];
	const char *user = target->check->login ? target->check->login : anonymous;
	const char *host;
	unsigned long long id;

	(void)STR_CONCAT(anonymous, "quorate@", ipvs_host_text(&target->address, address));
	host = strchr(user, '@');
	if (getrandom(&id, sizeof(id), 0) != sizeof(id))
		return exchange_finish(exchange, OUTCOME_NONE, "cannot get random bytes");
	(void)snprintf(call_id, SIP_CALL_ID_SIZE, "%016llx", id);
	buf_addf(out, "OPTIONS sip:%s SIP/2.0\r\n", user);
	buf_addf(out, "Via: SIP/2.0/%s %s;rport;branch=z9hG4bK%s\r\n",
		 target->check->use_tcp ? "TCP" : "UDP", host ? host + 1 : user, call_id);
	buf_addf(out, "Max-Forwards: 70\r\nTo: <sip:%s>\r\nFrom: <sip:%s>;tag=%.8s\r\n", user, user,
		 call_id);
	buf_addf(out, "Call-ID: %s\r\nCSeq: 1 OPTIONS\r\nContact: <sip:%s>\r\n", call_id, user);
	buf_adds(out, "Accept: application/sdp\r\nContent-Length: 0\r\n\r\n");
	return EXCHANGE_IN_PROGRESS;
}

/* Evaluates a status line. Provisional responses (100 Trying) are skipped. */
static enum exchange_progress sip_on_status_line(struct exchange *exchange, const char *line,
						 size_t length)
{
	static const char version[] = "SIP/2.0 ";
	const size_t prefix = sizeof(version) - 1;
	const bool ok = length >= prefix + 3 && !memcmp(line + prefix, "200", 3);

	if (length < prefix || memcmp(line, version, prefix) != 0)
		return exchange_fail_malformed(exchange, "the response is not SIP");
	if (length > prefix && line[prefix] == '1')
		return EXCHANGE_IN_PROGRESS;
	return exchange_finish(exchange, ok ? OUTCOME_OK : OUTCOME_BAD_STATUS, "%.*s",
			       (int)(length - prefix), line + prefix);
}

/* Processes the complete lines, skipping the headers between a status line and a blank line. */
static enum exchange_progress sip_receive(struct exchange *exchange, bool end)
{
	const char *call_id = exchange->private_state;
	const bool stream = exchange->check_target->check->use_tcp;
	/* Any host can send a datagram, so ignore those without the request's Call-ID. */
	const bool is_response =
		stream || memmem(exchange->in.data, exchange->in.length, call_id, strlen(call_id));
	size_t at = 0, length, total;

	for (; is_response && exchange_find_line(exchange, at, &length, &total); at += total) {
		if (length && exchange->stage == SIP_STAGE_STATUS_LINE &&
		    sip_on_status_line(exchange, exchange->in.data + at, length) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
		exchange->stage = length ? SIP_STAGE_HEADERS : SIP_STAGE_STATUS_LINE;
	}
	if (!stream) {
		buf_clear(&exchange->in);
		exchange->stage = SIP_STAGE_STATUS_LINE;
		return EXCHANGE_IN_PROGRESS;
	}
	exchange_consume(exchange, at);
	if (exchange->in.length > SIP_LINE_MAX)
		return exchange_finish(exchange, OUTCOME_MALFORMED,
				       "a response line is longer than %d bytes", SIP_LINE_MAX);
	return EXCHANGE_IN_PROGRESS;
}

const struct check_type check_type_sip = {
	.name = "sip",
	.default_port = 5060,
	.transport = TRANSPORT_UDP,
	.private_state_size = SIP_CALL_ID_SIZE,
	.begin = sip_check_begin,
	.receive = sip_receive,
};
