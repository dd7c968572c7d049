/* SPDX-License-Identifier: BSD-3-Clause */
/* The challenge-response logins of PostgreSQL, MySQL and MariaDB. Does no I/O. */
#pragma once

#include <stddef.h>
#include <stdint.h>

struct buf;

#define PGSQL_SALT_SIZE 4   /* size of the MD5 salt in bytes */
#define PGSQL_NONCE_SIZE 24 /* length of the SCRAM nonce in characters */
/* Maximum number of SCRAM iterations, which take about 30 ms. PostgreSQL's default is 4096. */
#define PGSQL_SCRAM_ROUNDS_MAX 40000

/* Appends the MD5 response: "md5" and 32 hexadecimal digits. */
void pgsql_add_md5_response(struct buf *buf, const char *login, const char *password,
			    const uint8_t salt[PGSQL_SALT_SIZE]);

/*
 * Appends the response to the server's challenge. Returns 0, or -EBADMSG if that is malformed or
 * demands more than PGSQL_SCRAM_ROUNDS_MAX iterations.
 */
int pgsql_scram_response(struct buf *buf, const char nonce[PGSQL_NONCE_SIZE + 1],
			 const char *password, const char *challenge, size_t length);

#define MYSQL_SCRAMBLE_SIZE 20 /* bytes */
#define MYSQL_PLUGIN_NATIVE "mysql_native_password"
#define MYSQL_PLUGIN_CACHING_SHA2 "caching_sha2_password"

/*
 * Appends the plugin's authentication response, which is empty for an empty password. Returns false
 * if the plugin is not supported.
 */
bool mysql_add_auth_response(struct buf *out, const char *plugin, const char *password,
			     const uint8_t scramble[MYSQL_SCRAMBLE_SIZE]);
