// SPDX-License-Identifier: BSD-3-Clause
/*
 * PostgreSQL check (protocol 3.0). With a login it authenticates and runs a query that must return
 * a row. Without one, the server is up if it requests authentication or rejects the user or
 * database.
 *
 * With TLS enabled the check requests it, but falls back to plain text like libpq unless the
 * certificate must be verified. A cleartext password is sent only over TLS.
 */

#include <string.h>
#include <sys/param.h>
#include <sys/random.h>

#include "ipvs/check/kind.h"
#include "ipvs/check/sql_auth.h"

#define PGSQL_HEADER_SIZE 5		  /* bytes: the type and the length field */
#define PGSQL_RESULT_BYTES_MAX (1U << 20) /* reading stops here if there was a row */
#define PGSQL_DEFAULT_USER "quorate"	  /* user name sent if no login is configured */
#define PGSQL_SQLSTATE_BAD_LOGIN "28"	  /* SQLSTATE class */
#define PGSQL_SQLSTATE_BAD_DATABASE "3D"

enum pgsql_stage {
	PGSQL_STAGE_TLS_REQUEST,
	PGSQL_STAGE_TLS,
	PGSQL_STAGE_LOGIN,
	PGSQL_STAGE_QUERY
};

enum pgsql_auth_method {
	PGSQL_AUTH_OK = 0,
	PGSQL_AUTH_CLEARTEXT = 3,
	PGSQL_AUTH_MD5 = 5,
	PGSQL_AUTH_SASL = 10,
	PGSQL_AUTH_SASL_CONTINUE = 11,
	PGSQL_AUTH_SASL_FINAL = 12
};

struct pgsql_state {
	char nonce[PGSQL_NONCE_SIZE + 1];
	bool tls_active;
	size_t bytes_to_skip; /* bytes of the current message still to discard */
	size_t bytes_received;
	size_t row_count;
};

struct pgsql_message {
	char type;
	const char *bytes;
	size_t length;
};

static uint32_t pgsql_read_u32(const char *bytes)
{
	const uint8_t *b = (const uint8_t *)bytes;

	return (uint32_t)b[0] << 24 | (uint32_t)b[1] << 16 | (uint32_t)b[2] << 8 | b[3];
}

static void pgsql_add_u32(struct buf *out, size_t number)
{
	buf_add(out, &(uint32_t){htonl((uint32_t)number)}, 4);
}

/* Sends a message. A type of 0 omits the type byte, as for the startup message. */
static void pgsql_send(struct exchange *exchange, char type, const struct buf *payload)
{
	if (type)
		buf_add(&exchange->out, &type, 1);
	pgsql_add_u32(&exchange->out, payload->length + 4);
	buf_add(&exchange->out, payload->data, payload->length);
}

static enum exchange_progress pgsql_begin_login(struct exchange *exchange)
{
	const struct lb_check *check = exchange->check_target->check;
	const char *login = check->login ? check->login : PGSQL_DEFAULT_USER;
	const char *database = check->database ? check->database : login;
	const char *const words[] = {"user",   login, "database", database, "application_name",
				     "quorate"};
	AUTO_BUF struct buf payload = BUF_INIT;

	pgsql_add_u32(&payload, 3U << 16);
	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		buf_add(&payload, words[i], strlen(words[i]) + 1);
	buf_add(&payload, "", 1);
	pgsql_send(exchange, '\0', &payload);
	exchange->stage = PGSQL_STAGE_LOGIN;
	return EXCHANGE_IN_PROGRESS;
}

static enum exchange_progress pgsql_check_begin(struct exchange *exchange)
{
	static const char request[] = {0, 0, 0, 8, 4, (char)0xd2, 0x16, 0x2f};

	if (!exchange->check_target->check->tls)
		return pgsql_begin_login(exchange);
	buf_add(&exchange->out, request, sizeof(request));
	exchange->stage = PGSQL_STAGE_TLS_REQUEST;
	return EXCHANGE_IN_PROGRESS;
}

/* Reads the one-byte reply to the TLS request. Anything after it is unauthenticated and discarded. */
static enum exchange_progress pgsql_on_tls_reply(struct exchange *exchange)
{
	const char answer = exchange->in.length ? exchange->in.data[0] : '\0';

	buf_clear(&exchange->in);
	if (!answer)
		return EXCHANGE_IN_PROGRESS;
	if (answer == 'S') {
		exchange->wants_tls = true;
		exchange->stage = PGSQL_STAGE_TLS;
		return EXCHANGE_IN_PROGRESS;
	}
	if (answer != 'N')
		return exchange_fail_malformed(exchange,
					       "the response is not from a PostgreSQL server");
	if (exchange->check_target->check->verify_tls)
		return exchange_finish(exchange, OUTCOME_TLS_FAILED,
				       "the server does not offer TLS");
	return pgsql_begin_login(exchange);
}

/* Returns a field of an error message, or "". */
static const char *pgsql_error_field(const struct pgsql_message *message, char field)
{
	const char *at = message->bytes, *end = at + message->length;

	while (at < end && *at) {
		const char *zero = memchr(at, '\0', (size_t)(end - at));

		if (!zero)
			break;
		if (*at == field)
			return at + 1;
		at = zero + 1;
	}
	return "";
}

static enum exchange_progress pgsql_on_error(struct exchange *exchange,
					     const struct pgsql_message *message)
{
	const char *code = pgsql_error_field(message, 'C');

	if (!exchange->check_target->check->login &&
	    (!strncmp(code, PGSQL_SQLSTATE_BAD_LOGIN, 2) ||
	     !strncmp(code, PGSQL_SQLSTATE_BAD_DATABASE, 2)))
		return exchange_succeed(exchange);
	return exchange_finish(exchange, OUTCOME_BAD_STATUS, "%s", pgsql_error_field(message, 'M'));
}

static enum exchange_progress pgsql_begin_scram(struct exchange *exchange, const char *offer,
						size_t length)
{
	static const char name[] = "SCRAM-SHA-256", digits[] = "0123456789abcdef";
	struct pgsql_state *state = exchange->private_state;
	AUTO_BUF struct buf payload = BUF_INIT;
	uint8_t random[PGSQL_NONCE_SIZE];

	if (!memmem(offer, length, name, sizeof(name)))
		return exchange_finish(exchange, OUTCOME_BAD_STATUS,
				       "the account's authentication method is not supported");
	if (getrandom(random, sizeof(random), 0) != sizeof(random))
		return exchange_finish(exchange, OUTCOME_NONE, "cannot get random bytes");
	for (size_t i = 0; i < PGSQL_NONCE_SIZE; i++)
		state->nonce[i] = digits[random[i] & 15];
	buf_add(&payload, name, sizeof(name));
	pgsql_add_u32(&payload, strlen("n,,n=,r=") + PGSQL_NONCE_SIZE);
	buf_addf(&payload, "n,,n=,r=%s", state->nonce);
	pgsql_send(exchange, 'p', &payload);
	return EXCHANGE_IN_PROGRESS;
}

static enum exchange_progress pgsql_on_auth_request(struct exchange *exchange, uint32_t method,
						    const char *bytes, size_t length)
{
	const struct lb_check *check = exchange->check_target->check;
	const struct pgsql_state *state = exchange->private_state;
	const char *password = lb_check_password_or_empty(check);
	AUTO_BUF struct buf payload = BUF_INIT;

	if (!check->login)
		return exchange_succeed(exchange);
	if (method == PGSQL_AUTH_OK || method == PGSQL_AUTH_SASL_FINAL)
		return EXCHANGE_IN_PROGRESS;
	if (method == PGSQL_AUTH_SASL)
		return pgsql_begin_scram(exchange, bytes, length);
	if (method == PGSQL_AUTH_SASL_CONTINUE) {
		if (!state->nonce[0] ||
		    pgsql_scram_response(&payload, state->nonce, password, bytes, length))
			return exchange_fail_malformed(exchange,
						       "malformed authentication response");
	} else if (method == PGSQL_AUTH_MD5 && length == PGSQL_SALT_SIZE) {
		pgsql_add_md5_response(&payload, check->login, password, (const uint8_t *)bytes);
		buf_add(&payload, "", 1);
	} else if (method == PGSQL_AUTH_CLEARTEXT && state->tls_active) {
		buf_add(&payload, password, strlen(password) + 1);
	} else {
		return exchange_finish(
			exchange, OUTCOME_BAD_STATUS,
			method == PGSQL_AUTH_CLEARTEXT ?
				"the account's authentication method requires TLS" :
				"the account's authentication method is not supported");
	}
	pgsql_send(exchange, 'p', &payload);
	return EXCHANGE_IN_PROGRESS;
}

/*
 * Appends a row as a line of tab-separated columns. The message consists of a column count, then
 * each value with its length (-1: NULL).
 */
static void pgsql_add_row(struct buf *text, const struct pgsql_message *row)
{
	for (size_t at = 2; at + 4 <= row->length;) {
		const uint32_t length = pgsql_read_u32(row->bytes + at);

		at += 4;
		if (at > 6)
			buf_adds(text, "\t");
		if (length == UINT32_MAX)
			continue;
		if (length > row->length - at)
			break;
		buf_add(text, row->bytes + at, length);
		at += length;
	}
	buf_adds(text, "\n");
}

/* Handles ReadyForQuery, after the login or after the check's query. */
static enum exchange_progress pgsql_on_ready(struct exchange *exchange)
{
	const struct pgsql_state *state = exchange->private_state;
	const char *request = exchange->check_target->check->request;
	AUTO_BUF struct buf payload = BUF_INIT;

	if (exchange->stage == PGSQL_STAGE_QUERY && !state->row_count)
		return exchange_finish(exchange, OUTCOME_WRONG_RESPONSE,
				       "the query returned no row");
	if (exchange->stage == PGSQL_STAGE_QUERY)
		return exchange_match_content(exchange, false);
	exchange->stage = PGSQL_STAGE_QUERY;
	if (!request || !*request)
		return exchange_succeed(exchange);
	buf_add(&payload, request, strlen(request) + 1);
	pgsql_send(exchange, 'Q', &payload);
	return EXCHANGE_IN_PROGRESS;
}

static enum exchange_progress pgsql_on_message(struct exchange *exchange,
					       const struct pgsql_message *message)
{
	struct pgsql_state *state = exchange->private_state;

	switch (message->type) {
	case 'R':
		if (message->length < 4)
			return exchange_fail_malformed(exchange,
						       "malformed authentication response");
		return pgsql_on_auth_request(exchange, pgsql_read_u32(message->bytes),
					     message->bytes + 4, message->length - 4);
	case 'E':
		return pgsql_on_error(exchange, message);
	case 'Z':
		return pgsql_on_ready(exchange);
	case 'D':
		state->row_count++;
		if (exchange->check_target->pattern &&
		    exchange->content_to_match.length < EXCHANGE_INPUT_BYTES_MAX)
			pgsql_add_row(&exchange->content_to_match, message);
		return EXCHANGE_IN_PROGRESS;
	case 'G': /* COPY FROM: the server waits for data */
		return exchange_finish(exchange, OUTCOME_WRONG_RESPONSE,
				       "the query expects input (COPY FROM)");
	default:
		return EXCHANGE_IN_PROGRESS;
	}
}

/* Discards the rest of a skipped row, which may be of any size. Returns the new offset. */
static size_t pgsql_skip_message(struct exchange *exchange, size_t at)
{
	struct pgsql_state *state = exchange->private_state;
	const size_t skipped = MIN(state->bytes_to_skip, exchange->in.length - at);

	state->bytes_to_skip -= skipped;
	state->bytes_received += skipped;
	return at + skipped;
}

/* Parses the message at offset `at`. Returns 1, 0 if it is incomplete, or -1 if it is malformed. */
static int pgsql_parse_message(const struct exchange *exchange, size_t at,
			       struct pgsql_message *ret_message)
{
	const char *bytes = exchange->in.data + at;
	const size_t left = exchange->in.length - at;
	uint32_t length;

	if (left < PGSQL_HEADER_SIZE)
		return 0;
	length = pgsql_read_u32(bytes + 1);
	/* Only a data row may be longer than EXCHANGE_INPUT_BYTES_MAX. */
	if (!*bytes || !strchr("RESKNAZTDCIGHWdctnv12", *bytes) || length < 4 ||
	    length > (*bytes == 'D' ? INT32_MAX : EXCHANGE_INPUT_BYTES_MAX))
		return -1;
	*ret_message = (struct pgsql_message){*bytes, bytes + PGSQL_HEADER_SIZE, length - 4};
	return ret_message->length <= left - PGSQL_HEADER_SIZE;
}

static enum exchange_progress pgsql_parse_messages(struct exchange *exchange)
{
	struct pgsql_state *state = exchange->private_state;
	struct pgsql_message message = {0};
	size_t at = pgsql_skip_message(exchange, 0);
	int r;

	while (!state->bytes_to_skip && (r = pgsql_parse_message(exchange, at, &message))) {
		if (r < 0)
			return exchange_fail_malformed(
				exchange, "the response is not from a PostgreSQL server");
		if (pgsql_on_message(exchange, &message) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
		at += PGSQL_HEADER_SIZE + message.length;
		state->bytes_received += PGSQL_HEADER_SIZE + message.length;
	}
	if (!state->bytes_to_skip && exchange->in.length - at >= PGSQL_HEADER_SIZE &&
	    message.type == 'D' && !exchange->check_target->pattern) {
		state->row_count++;
		state->bytes_to_skip = PGSQL_HEADER_SIZE + message.length;
		at = pgsql_skip_message(exchange, at);
	}
	exchange_consume(exchange, at);
	if (state->row_count && !exchange->check_target->pattern &&
	    state->bytes_received > PGSQL_RESULT_BYTES_MAX)
		return exchange_succeed(exchange);
	return EXCHANGE_IN_PROGRESS;
}

static enum exchange_progress pgsql_receive(struct exchange *exchange, bool end)
{
	static const char terminate[] = {'X', 0, 0, 0, 4};
	struct pgsql_state *state = exchange->private_state;

	if (exchange->stage == PGSQL_STAGE_TLS_REQUEST)
		return end ? EXCHANGE_IN_PROGRESS : pgsql_on_tls_reply(exchange);
	if (exchange->stage == PGSQL_STAGE_TLS) {
		buf_clear(&exchange->in);
		if (exchange->wants_tls || end)
			return EXCHANGE_IN_PROGRESS;
		state->tls_active = true;
		return pgsql_begin_login(exchange);
	}
	if (pgsql_parse_messages(exchange) == EXCHANGE_IN_PROGRESS)
		return EXCHANGE_IN_PROGRESS;
	/* Send Terminate, so that the server does not log a lost connection. */
	if (exchange->stage == PGSQL_STAGE_QUERY)
		buf_add(&exchange->out, terminate, sizeof(terminate));
	return EXCHANGE_DONE;
}

const struct check_type check_type_pgsql = {
	.name = "pgsql",
	.default_port = 5432,
	.transport = TRANSPORT_TCP,
	.starttls = true,
	.graceful_close = true,
	.private_state_size = sizeof(struct pgsql_state),
	.begin = pgsql_check_begin,
	.receive = pgsql_receive,
};
