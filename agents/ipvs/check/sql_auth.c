// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/check/sql_auth.h"

#include <errno.h>
#include <md5.h>
#include <sha1.h>
#include <sha2.h>
#include <string.h>

#include "base/buf.h"
#include "base/encoding.h"
#include "base/num.h"

static void sha256_of_pair(const void *a, size_t a_length, const void *b, size_t b_length,
			   uint8_t *ret_digest)
{
	SHA2_CTX context;

	SHA256Init(&context);
	SHA256Update(&context, a, a_length);
	SHA256Update(&context, b, b_length);
	SHA256Final(ret_digest, &context);
}

/* PostgreSQL: MD5 and SCRAM-SHA-256 (RFC 5802, RFC 7677) --------------------------------------- */

#define DIGEST_SIZE SHA256_DIGEST_LENGTH
#define SCRAM_SALT_MAX 128 /* bytes */
#define SCRAM_CHALLENGE_MAX 1024

/* HMAC state with the key already absorbed, because PBKDF2 reuses one key thousands of times. */
struct hmac_sha256 {
	SHA2_CTX inner, outer;
};

void pgsql_add_md5_response(struct buf *buf, const char *login, const char *password,
			    const uint8_t salt[PGSQL_SALT_SIZE])
{
	char digest[MD5_DIGEST_STRING_LENGTH];
	MD5_CTX inner, outer;

	MD5Init(&inner);
	MD5Update(&inner, (const uint8_t *)password, strlen(password));
	MD5Update(&inner, (const uint8_t *)login, strlen(login));
	MD5Init(&outer);
	MD5Update(&outer, (const uint8_t *)MD5End(&inner, digest), sizeof(digest) - 1);
	MD5Update(&outer, salt, PGSQL_SALT_SIZE);
	buf_addf(buf, "md5%s", MD5End(&outer, digest));
}

static void hmac_set_key(struct hmac_sha256 *hmac, const void *key, size_t length)
{
	uint8_t pad[SHA256_BLOCK_LENGTH] = {0};

	if (length > sizeof(pad))
		sha256_of_pair(key, length, "", 0, pad);
	else
		memcpy(pad, key, length);
	for (size_t i = 0; i < sizeof(pad); i++)
		pad[i] ^= 0x36;
	SHA256Init(&hmac->inner);
	SHA256Update(&hmac->inner, pad, sizeof(pad));
	for (size_t i = 0; i < sizeof(pad); i++)
		pad[i] ^= 0x36 ^ 0x5c;
	SHA256Init(&hmac->outer);
	SHA256Update(&hmac->outer, pad, sizeof(pad));
}

static void hmac_sha256(const struct hmac_sha256 *hmac, const void *bytes, size_t length,
			uint8_t ret_digest[DIGEST_SIZE])
{
	SHA2_CTX inner = hmac->inner, outer = hmac->outer;

	SHA256Update(&inner, bytes, length);
	SHA256Final(ret_digest, &inner);
	SHA256Update(&outer, ret_digest, DIGEST_SIZE);
	SHA256Final(ret_digest, &outer);
}

/* Computes the first output block of PBKDF2 (RFC 8018). */
static void pbkdf2(const char *password, const uint8_t *salt, size_t length, long rounds,
		   uint8_t ret_key[DIGEST_SIZE])
{
	uint8_t first[SCRAM_SALT_MAX + 4], last[DIGEST_SIZE];
	struct hmac_sha256 hmac;

	hmac_set_key(&hmac, password, strlen(password));
	memcpy(first, salt, length);
	memcpy(first + length, "\0\0\0\1", 4);
	hmac_sha256(&hmac, first, length + 4, last);
	memcpy(ret_key, last, sizeof(last));
	for (long round = 1; round < rounds; round++) {
		hmac_sha256(&hmac, last, sizeof(last), last);
		for (size_t i = 0; i < DIGEST_SIZE; i++)
			ret_key[i] ^= last[i];
	}
}

/*
 * Takes the next field of "r=NONCE,s=SALT,i=ROUNDS". Returns its value, or NULL if the field's name
 * is not `letter`.
 */
static char *scram_next_field(char **text, char letter)
{
	char *value = strsep(text, ",");

	return value && value[0] == letter && value[1] == '=' ? value + 2 : NULL;
}

static void scram_add_proof(struct buf *buf, const uint8_t salted[DIGEST_SIZE],
			    const struct buf *message)
{
	uint8_t key[DIGEST_SIZE], stored[DIGEST_SIZE], signature[DIGEST_SIZE];
	struct hmac_sha256 hmac;

	hmac_set_key(&hmac, salted, DIGEST_SIZE);
	hmac_sha256(&hmac, "Client Key", strlen("Client Key"), key);
	sha256_of_pair(key, sizeof(key), "", 0, stored);
	hmac_set_key(&hmac, stored, sizeof(stored));
	hmac_sha256(&hmac, message->data, message->length, signature);
	for (size_t i = 0; i < sizeof(key); i++)
		key[i] ^= signature[i];
	base64_encode(buf, key, sizeof(key), BASE64_STANDARD);
}

int pgsql_scram_response(struct buf *buf, const char nonce[PGSQL_NONCE_SIZE + 1],
			 const char *password, const char *challenge, size_t length)
{
	char server[SCRAM_CHALLENGE_MAX] = "", *text = server;
	uint8_t salt[SCRAM_SALT_MAX], salted[DIGEST_SIZE];
	AUTO_BUF struct buf message = BUF_INIT;
	const char *full_nonce, *salt_text, *rounds_text;
	size_t salt_length;
	long long rounds;

	if (length >= sizeof(server))
		return -EBADMSG;
	memcpy(server, challenge, length);
	buf_addf(&message, "n=,r=%s,%s,", nonce, server);
	full_nonce = scram_next_field(&text, 'r');
	salt_text = scram_next_field(&text, 's');
	rounds_text = scram_next_field(&text, 'i');
	if (!full_nonce || strncmp(full_nonce, nonce, PGSQL_NONCE_SIZE) != 0 || !salt_text ||
	    !rounds_text || num_parse(rounds_text, 1, PGSQL_SCRAM_ROUNDS_MAX, &rounds))
		return -EBADMSG;
	salt_length = base64_decode(salt_text, salt, sizeof(salt));
	if (!salt_length)
		return -EBADMSG;
	pbkdf2(password, salt, salt_length, (long)rounds, salted);
	buf_addf(&message, "c=biws,r=%s", full_nonce);
	buf_addf(buf, "c=biws,r=%s,p=", full_nonce);
	scram_add_proof(buf, salted, &message);
	return 0;
}

/* MySQL and MariaDB ---------------------------------------------------------------------------- */

static void sha1_of_pair(const void *a, size_t a_length, const void *b, size_t b_length,
			 uint8_t *ret_digest)
{
	SHA1_CTX context;

	SHA1Init(&context);
	SHA1Update(&context, a, a_length);
	SHA1Update(&context, b, b_length);
	SHA1Final(ret_digest, &context);
}

bool mysql_add_auth_response(struct buf *out, const char *plugin, const char *password,
			     const uint8_t scramble[MYSQL_SCRAMBLE_SIZE])
{
	const bool caching = !strcmp(plugin, MYSQL_PLUGIN_CACHING_SHA2);
	const size_t size = caching ? SHA256_DIGEST_LENGTH : SHA1_DIGEST_LENGTH;
	uint8_t hash1[DIGEST_SIZE], hash2[DIGEST_SIZE], proof[DIGEST_SIZE];

	if (!caching && strcmp(plugin, MYSQL_PLUGIN_NATIVE))
		return false;
	if (!password || !*password)
		return true;
	if (caching) {
		sha256_of_pair(password, strlen(password), "", 0, hash1);
		sha256_of_pair(hash1, size, "", 0, hash2);
		sha256_of_pair(hash2, size, scramble, MYSQL_SCRAMBLE_SIZE, proof);
	} else {
		sha1_of_pair(password, strlen(password), "", 0, hash1);
		sha1_of_pair(hash1, size, "", 0, hash2);
		sha1_of_pair(scramble, MYSQL_SCRAMBLE_SIZE, hash2, size, proof);
	}
	for (size_t i = 0; i < size; i++)
		proof[i] ^= hash1[i];
	buf_add(out, proof, size);
	return true;
}
