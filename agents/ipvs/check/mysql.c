// SPDX-License-Identifier: BSD-3-Clause
/*
 * MySQL and MariaDB check. Reads the greeting. With a login it also authenticates, and optionally
 * checks read_only, the replication lag, and a query that must return a row
 * (ipvs/check/mysql_packet.h).
 */

#include <errno.h>
#include <string.h>

#include "ipvs/check/mysql_packet.h"
#include "ipvs/check/mysql_result.h"
#include "ipvs/check/kind.h"

#define MYSQL_LONG_PASSWORD 0x1U
#define MYSQL_WITH_DATABASE 0x8U
#define MYSQL_PROTOCOL_41 0x200U
#define MYSQL_SECURE 0x8000U
#define MYSQL_PLUGINS 0x80000U
#define MYSQL_LARGEST (1U << 24)
#define MYSQL_UTF8 33
#define MYSQL_QUERY 3

enum mysql_stage {
	MYSQL_GREETING,
	MYSQL_TLS,
	MYSQL_LOGIN,
	MYSQL_READ_ONLY,
	MYSQL_LAG,
	MYSQL_OWN
};

struct mysql_state {
	struct mysql_greeting greeting;
	struct mysql_result result;
	long long lag; /* seconds; -1 if not queried */
};

static void mysql_add32(struct buf *buf, uint32_t value)
{
	const uint8_t bytes[4] = {(uint8_t)value, (uint8_t)(value >> 8), (uint8_t)(value >> 16),
				  (uint8_t)(value >> 24)};

	buf_add(buf, bytes, sizeof(bytes));
}

/* Appends the fields that start both the TLS request and the login packet. */
static void mysql_add_head(const struct exchange *exchange, struct buf *payload)
{
	static const char zeros[23];
	const struct check *check = exchange->target->check;
	const uint8_t charset = MYSQL_UTF8;

	mysql_add32(payload, MYSQL_LONG_PASSWORD | MYSQL_PROTOCOL_41 | MYSQL_SECURE |
				     MYSQL_PLUGINS | (check->tls ? MYSQL_CAN_TLS : 0) |
				     (check->database ? MYSQL_WITH_DATABASE : 0));
	mysql_add32(payload, MYSQL_LARGEST);
	buf_add(payload, &charset, 1);
	buf_add(payload, zeros, sizeof(zeros));
}

static void mysql_login(struct exchange *exchange, uint8_t sequence)
{
	const struct check *check = exchange->target->check;
	const struct mysql_state *state = exchange->state;
	const char *plugin = state->greeting.plugin;
	AUTO_BUF struct buf payload = BUF_INIT;
	AUTO_BUF struct buf proof = BUF_INIT;
	uint8_t length;

	/* If the account uses another plugin, the server asks to switch. */
	if (!mysql_proof_add(&proof, plugin, check->password, state->greeting.scramble)) {
		plugin = MYSQL_NATIVE;
		(void)mysql_proof_add(&proof, plugin, check->password, state->greeting.scramble);
	}
	length = (uint8_t)proof.length;
	mysql_add_head(exchange, &payload);
	buf_add(&payload, check->login, strlen(check->login) + 1);
	buf_add(&payload, &length, 1);
	buf_add(&payload, proof.data, proof.length);
	if (check->database)
		buf_add(&payload, check->database, strlen(check->database) + 1);
	buf_add(&payload, plugin, strlen(plugin) + 1);
	mysql_packet_add(&exchange->out, sequence, &payload);
	exchange->stage = MYSQL_LOGIN;
}

static enum exchange_progress mysql_greeted(struct exchange *exchange,
					    const struct mysql_packet *packet)
{
	struct mysql_state *state = exchange->state;
	AUTO_BUF struct buf payload = BUF_INIT;

	if (mysql_greeting_read(packet, &state->greeting))
		return exchange_finish(exchange, OUTCOME_DAMAGED,
				       "the greeting is not from a MySQL server");
	if (!exchange->target->check->login)
		return exchange_succeed(exchange);
	if (!exchange->target->check->tls) {
		mysql_login(exchange, 1);
		return EXCHANGE_OPEN;
	}
	if (!(state->greeting.capabilities & MYSQL_CAN_TLS))
		return exchange_finish(exchange, OUTCOME_TLS, "the server does not offer TLS");
	mysql_add_head(exchange, &payload);
	mysql_packet_add(&exchange->out, 1, &payload);
	exchange->start_tls = true;
	exchange->stage = MYSQL_TLS;
	return EXCHANGE_OPEN;
}

static void mysql_ask(struct exchange *exchange, enum mysql_stage stage, const char *query)
{
	struct mysql_state *state = exchange->state;
	AUTO_BUF struct buf payload = BUF_INIT;
	const uint8_t command = MYSQL_QUERY;

	mysql_result_begin(&state->result);
	buf_add(&payload, &command, 1);
	buf_adds(&payload, query);
	mysql_packet_add(&exchange->out, 0, &payload);
	exchange->stage = (int)stage;
}

/* Sends COM_QUIT, even after a failed check, so that the server logs no aborted connection. */
static void mysql_quit(struct exchange *exchange)
{
	buf_add(&exchange->out, "\1\0\0\0\1", 5);
}

static enum exchange_progress mysql_farewell(struct exchange *exchange)
{
	const struct check *check = exchange->target->check;
	const struct mysql_state *state = exchange->state;
	long long percent;

	if (state->lag < 0)
		return exchange_succeed(exchange);
	if (check->lag_weight && check->lag_limit > 0) {
		percent = 100 - 100 * (state->lag * 1000) / check->lag_limit;
		exchange->outcome.weight = percent < 1 ? 1 : (int)percent;
		exchange->outcome.percent = true;
	}
	return exchange_finish(exchange, OUTCOME_OK, "lag %lld s", state->lag);
}

/* Sends the next query after the completed stage `done`, or finishes the check. */
static enum exchange_progress mysql_next(struct exchange *exchange, enum mysql_stage done)
{
	const struct check *check = exchange->target->check;
	const struct mysql_state *state = exchange->state;
	const bool old = state->greeting.mariadb || state->greeting.version < 80022;

	if (done < MYSQL_READ_ONLY && check->read_only >= 0)
		mysql_ask(exchange, MYSQL_READ_ONLY, "SELECT @@global.read_only");
	else if (done < MYSQL_LAG && (check->lag_limit >= 0 || check->lag_weight))
		mysql_ask(exchange, MYSQL_LAG, old ? "SHOW SLAVE STATUS" : "SHOW REPLICA STATUS");
	else if (done < MYSQL_OWN && check->request && *check->request)
		mysql_ask(exchange, MYSQL_OWN, check->request);
	else
		return mysql_farewell(exchange);
	return EXCHANGE_OPEN;
}

static enum exchange_progress mysql_refused(struct exchange *exchange,
					    const struct mysql_packet *packet)
{
	const char *text = (const char *)packet->bytes;
	size_t skip = packet->length > 9 && text[3] == '#' ? 9 : 3;

	if (skip > packet->length)
		skip = packet->length;
	return exchange_finish(exchange, OUTCOME_STATUS, "%.*s", (int)(packet->length - skip),
			       text + skip);
}

/* Handles a request to switch the authentication plugin: "\xfe" PLUGIN "\0" SCRAMBLE. */
static enum exchange_progress mysql_switch(struct exchange *exchange,
					   const struct mysql_packet *packet)
{
	struct mysql_reader reader = {packet->bytes + 1, packet->length - 1};
	struct mysql_state *state = exchange->state;
	AUTO_BUF struct buf proof = BUF_INIT;
	const char *plugin;
	size_t length;

	if (!mysql_read_string(&reader, &plugin, &length) || reader.left < MYSQL_SCRAMBLE)
		return exchange_finish(exchange, OUTCOME_DAMAGED,
				       "malformed authentication response");
	memcpy(state->greeting.scramble, reader.bytes, MYSQL_SCRAMBLE);
	if (!mysql_proof_add(&proof, plugin, exchange->target->check->password,
			     state->greeting.scramble))
		return exchange_finish(exchange, OUTCOME_STATUS,
				       "unsupported authentication plugin %s", plugin);
	mysql_packet_add(&exchange->out, (uint8_t)(packet->sequence + 1), &proof);
	return EXCHANGE_OPEN;
}

/* caching_sha2_password: 3 means success, and 4 requests the cleartext password. */
static enum exchange_progress mysql_more(struct exchange *exchange,
					 const struct mysql_packet *packet)
{
	const struct check *check = exchange->target->check;
	AUTO_BUF struct buf payload = BUF_INIT;

	if (packet->length == 2 && packet->bytes[1] == 3)
		return EXCHANGE_OPEN;
	if (packet->length != 2 || packet->bytes[1] != 4)
		return exchange_finish(exchange, OUTCOME_DAMAGED,
				       "malformed authentication response");
	if (!check->tls)
		return exchange_finish(exchange, OUTCOME_STATUS,
				       "the account's authentication method requires TLS");
	buf_add(&payload, check->password ? check->password : "",
		check->password ? strlen(check->password) + 1 : 1);
	mysql_packet_add(&exchange->out, (uint8_t)(packet->sequence + 1), &payload);
	return EXCHANGE_OPEN;
}

static enum exchange_progress mysql_logged_in(struct exchange *exchange,
					      const struct mysql_packet *packet)
{
	switch (packet->bytes[0]) {
	case 0x00:
		return mysql_next(exchange, MYSQL_LOGIN);
	case 0x01:
		return mysql_more(exchange, packet);
	case 0xfe:
		return mysql_switch(exchange, packet);
	default:
		return exchange_finish(exchange, OUTCOME_DAMAGED,
				       "malformed authentication response");
	}
}

/* Evaluates the complete result of a query. */
static enum exchange_progress mysql_evaluate(struct exchange *exchange)
{
	const struct check *check = exchange->target->check;
	struct mysql_state *state = exchange->state;
	const struct mysql_result *result = &state->result;

	switch ((enum mysql_stage)exchange->stage) {
	case MYSQL_READ_ONLY:
		if (result->read_only != (check->read_only != 0))
			return exchange_finish(exchange, OUTCOME_CONTENT,
					       "the server is %sread-only",
					       result->read_only ? "" : "not ");
		break;
	case MYSQL_LAG:
		if (result->rows && result->lag < 0)
			return exchange_finish(exchange, OUTCOME_CONTENT,
					       "replication is not running");
		state->lag = result->lag < 0 ? 0 : result->lag;
		if (check->lag_limit >= 0 && state->lag * 1000 > check->lag_limit)
			return exchange_finish(exchange, OUTCOME_CONTENT, "lag %lld s", state->lag);
		break;
	default:
		if (!result->rows)
			return exchange_finish(exchange, OUTCOME_CONTENT,
					       "the query returned no row");
		if (exchange->target->pattern &&
		    (exchange_match(exchange, result->text.data, result->text.length, false),
		     exchange->outcome.code != OUTCOME_OK))
			return EXCHANGE_DONE;
		break;
	}
	return mysql_next(exchange, (enum mysql_stage)exchange->stage);
}

static enum exchange_progress mysql_packet(struct exchange *exchange,
					   const struct mysql_packet *packet)
{
	struct mysql_state *state = exchange->state;
	int r;

	if (!packet->length)
		return exchange_finish(exchange, OUTCOME_DAMAGED,
				       "the response is not from a MySQL server");
	if (packet->bytes[0] == 0xff)
		return mysql_refused(exchange, packet);
	if (exchange->stage == MYSQL_GREETING)
		return mysql_greeted(exchange, packet);
	if (exchange->stage == MYSQL_LOGIN)
		return mysql_logged_in(exchange, packet);
	r = mysql_result_add(&state->result, packet);
	if (r < 0)
		return exchange_finish(exchange, OUTCOME_DAMAGED, "malformed query result");
	return r == MYSQL_WHOLE ? mysql_evaluate(exchange) : EXCHANGE_OPEN;
}

static enum exchange_progress mysql_begin(struct exchange *exchange)
{
	struct mysql_state *state = exchange->state;

	state->lag = -1;
	state->result.text = BUF_INIT;
	return EXCHANGE_OPEN;
}

static enum exchange_progress mysql_receive(struct exchange *exchange, bool end)
{
	struct mysql_packet packet;

	if (exchange->stage == MYSQL_TLS) {
		/* Discard data received before the TLS handshake, because it is unauthenticated. */
		buf_clear(&exchange->in);
		if (!exchange->start_tls)
			mysql_login(exchange, 2);
		return EXCHANGE_OPEN;
	}
	for (size_t at = 0;; at += packet.whole) {
		int r = mysql_packet_read(exchange->in.data + at, exchange->in.length - at,
					  EXCHANGE_IN_MAX, &packet);

		if (r < 0)
			return exchange_finish(exchange, OUTCOME_DAMAGED,
					       "the response is not from a MySQL server");
		if (r == MYSQL_PARTIAL) {
			exchange_consume(exchange, at);
			return EXCHANGE_OPEN;
		}
		if (mysql_packet(exchange, &packet) == EXCHANGE_DONE) {
			if (exchange->stage > MYSQL_LOGIN || (exchange->stage == MYSQL_LOGIN &&
							      exchange->outcome.code == OUTCOME_OK))
				mysql_quit(exchange);
			return EXCHANGE_DONE;
		}
		if (exchange->stage == MYSQL_TLS)
			return EXCHANGE_OPEN;
	}
}

static void mysql_release(void *state)
{
	buf_release(&((struct mysql_state *)state)->result.text);
}

const struct kind kind_mysql = {
	.name = "mysql",
	.port = 3306,
	.tls_port = 3306,
	.transport = TRANSPORT_TCP,
	.starttls = true,
	.state_size = sizeof(struct mysql_state),
	.begin = mysql_begin,
	.receive = mysql_receive,
	.release = mysql_release,
};
