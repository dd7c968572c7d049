// SPDX-License-Identifier: BSD-3-Clause
/*
 * RADIUS check (RFC 2865): sends an Access-Request with login and password, and the server is up if
 * it accepts them. If the check has no secret, its password is used as the shared secret for a
 * Status-Server request (RFC 5997).
 *
 * Both requests carry a Message-Authenticator (RFC 3579), which current servers require. A reply
 * that is not signed with the secret is ignored.
 */

#include <md5.h>
#include <string.h>
#include <sys/param.h>
#include <sys/random.h>

#include "ipvs/check/kind.h"

#define RADIUS_HEADER_SIZE 20	     /* bytes: code, id, length, authenticator */
#define RADIUS_AUTHENTICATOR_SIZE 16 /* bytes */
#define RADIUS_PASSWORD_MAX 128	     /* bytes at most */

enum radius_code {
	RADIUS_REQUEST = 1,
	RADIUS_ACCEPT = 2,
	RADIUS_STATUS_SERVER = 12
};

enum radius_attribute {
	RADIUS_USER = 1,
	RADIUS_USER_PASSWORD = 2,
	RADIUS_NAS_IDENTIFIER = 32,
	RADIUS_MESSAGE_AUTH = 80
};

static const char *radius_secret(const struct lb_check *check)
{
	return check->radius_secret ? check->radius_secret : lb_check_password_or_empty(check);
}

static void radius_md5(const void *a, size_t a_length, const void *b, size_t b_length,
		       uint8_t ret_digest[RADIUS_AUTHENTICATOR_SIZE])
{
	MD5_CTX md5;

	MD5Init(&md5);
	MD5Update(&md5, a, a_length);
	MD5Update(&md5, b, b_length);
	MD5Final(ret_digest, &md5);
}

/* HMAC-MD5 (RFC 2104). */
static void radius_hmac(const char *secret, const void *bytes, size_t length,
			uint8_t ret_digest[RADIUS_AUTHENTICATOR_SIZE])
{
	const size_t size = strlen(secret);
	uint8_t inner[MD5_BLOCK_LENGTH] = {0}, outer[MD5_BLOCK_LENGTH];

	if (size > MD5_BLOCK_LENGTH)
		radius_md5(secret, size, "", 0, inner);
	else
		memcpy(inner, secret, size);
	for (size_t i = 0; i < MD5_BLOCK_LENGTH; i++) {
		outer[i] = inner[i] ^ 0x5c;
		inner[i] ^= 0x36;
	}
	radius_md5(inner, sizeof(inner), bytes, length, ret_digest);
	radius_md5(outer, sizeof(outer), ret_digest, RADIUS_AUTHENTICATOR_SIZE, ret_digest);
}

static void radius_add_attribute(struct buf *out, enum radius_attribute type, const void *value,
				 size_t length)
{
	const uint8_t head[2] = {(uint8_t)type, (uint8_t)(length + 2)};

	buf_add(out, head, sizeof(head));
	buf_add(out, value, length);
}

/* Appends User-Password: each 16-byte block is masked with the MD5 of the secret and the previous block. */
static void radius_add_password(struct buf *out, const struct lb_check *check,
				const uint8_t authenticator[RADIUS_AUTHENTICATOR_SIZE])
{
	const char *password = lb_check_password_or_empty(check);
	const size_t length = strnlen(password, RADIUS_PASSWORD_MAX);
	const size_t padded = roundup(MAX(length, 1), RADIUS_AUTHENTICATOR_SIZE);
	const char *secret = radius_secret(check);
	const uint8_t *before = authenticator;
	uint8_t hidden[RADIUS_PASSWORD_MAX] = {0}, mask[RADIUS_AUTHENTICATOR_SIZE];

	memcpy(hidden, password, length);
	for (size_t at = 0; at < padded; at += RADIUS_AUTHENTICATOR_SIZE) {
		radius_md5(secret, strlen(secret), before, RADIUS_AUTHENTICATOR_SIZE, mask);
		for (size_t i = 0; i < RADIUS_AUTHENTICATOR_SIZE; i++)
			hidden[at + i] ^= mask[i];
		before = hidden + at;
	}
	radius_add_attribute(out, RADIUS_USER_PASSWORD, hidden, padded);
}

static enum exchange_progress radius_check_begin(struct exchange *exchange)
{
	static const uint8_t placeholder[RADIUS_AUTHENTICATOR_SIZE];
	const struct lb_check *check = exchange->check_target->check;
	const char *login = check->login ? check->login : "";
	uint8_t *header = exchange->private_state; /* kept to match and verify the reply */
	struct buf *out = &exchange->out;
	uint8_t digest[RADIUS_AUTHENTICATOR_SIZE];

	if (getrandom(header, RADIUS_HEADER_SIZE, 0) != RADIUS_HEADER_SIZE)
		return exchange_finish(exchange, OUTCOME_NONE, "cannot get random bytes");
	header[0] = check->radius_secret ? RADIUS_REQUEST : RADIUS_STATUS_SERVER;
	buf_add(out, header, RADIUS_HEADER_SIZE);
	radius_add_attribute(out, RADIUS_MESSAGE_AUTH, placeholder, sizeof(placeholder));
	radius_add_attribute(out, RADIUS_NAS_IDENTIFIER, "quorate", strlen("quorate"));
	if (check->radius_secret) {
		radius_add_attribute(out, RADIUS_USER, login, strnlen(login, 253));
		radius_add_password(out, check, header + 4);
	}
	if (buf_error(out))
		return EXCHANGE_IN_PROGRESS;
	out->data[2] = (char)(out->length >> 8);
	out->data[3] = (char)out->length;
	radius_hmac(radius_secret(check), out->data, out->length, digest);
	memcpy(out->data + RADIUS_HEADER_SIZE + 2, digest, sizeof(digest));
	return EXCHANGE_IN_PROGRESS;
}

static bool is_signed_reply(const struct exchange *exchange, const uint8_t *bytes, size_t length)
{
	const uint8_t *header = exchange->private_state;
	const char *secret = radius_secret(exchange->check_target->check);
	uint8_t digest[RADIUS_AUTHENTICATOR_SIZE];
	MD5_CTX md5;

	if (length < RADIUS_HEADER_SIZE || bytes[1] != header[1] ||
	    ((size_t)bytes[2] << 8 | bytes[3]) != length)
		return false;
	MD5Init(&md5);
	MD5Update(&md5, bytes, 4);
	MD5Update(&md5, header + 4, RADIUS_AUTHENTICATOR_SIZE);
	MD5Update(&md5, bytes + RADIUS_HEADER_SIZE, length - RADIUS_HEADER_SIZE);
	MD5Update(&md5, (const uint8_t *)secret, strlen(secret));
	MD5Final(digest, &md5);
	return !memcmp(digest, bytes + 4, sizeof(digest));
}

static enum exchange_progress radius_receive(struct exchange *exchange, bool end)
{
	const uint8_t *bytes = (const uint8_t *)exchange->in.data;

	if (!is_signed_reply(exchange, bytes, exchange->in.length)) {
		buf_clear(&exchange->in);
		return EXCHANGE_IN_PROGRESS;
	}
	if (bytes[0] == RADIUS_ACCEPT)
		return exchange_succeed(exchange);
	return exchange_finish(exchange, OUTCOME_BAD_STATUS,
			       "the server did not accept the login (RADIUS code %u)", bytes[0]);
}

const struct check_type check_type_radius = {
	.name = "radius",
	.default_port = 1812,
	.transport = TRANSPORT_UDP,
	.private_state_size = RADIUS_HEADER_SIZE,
	.begin = radius_check_begin,
	.receive = radius_receive,
};
