/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Path-based access to JSON values (RFC 8259), parsed by jansson.
 *
 * A path consists of names separated by dots, each with optional selectors. "[2]" selects the third
 * element of an array, and "[ip=203.0.113.7]" the first element whose member ip has that value, as
 * in "floating_ips[ip=203.0.113.7].server". The member may itself be a dotted path. A trailing *
 * makes it a prefix match: "users[name=web-*].id". The empty path is the value itself.
 */
#pragma once

#include <jansson.h>
#include <stddef.h>

#include "base/attr.h"

struct buf;
struct fault;

/* Parses JSON. Returns 0 and a new reference, or -EBADMSG with the position in the fault. */
int json_parse(const char *bytes, size_t length, struct fault *fault, json_t **ret_json);
void json_release(json_t **json);

/* Returns a borrowed reference to the value at path, or NULL. */
const json_t *json_at(const json_t *json, const char *path);

/* Returns the string at path, borrowed; or NULL if the value is missing or has another type. */
const char *json_string_at(const json_t *json, const char *path);

/* Returns whether the array, which may be NULL, contains this string. */
bool json_array_contains_text(const json_t *array, const char *text);

/*
 * Formats the scalar at path: a string as is, an integer in decimal, "true", "false", or "" for
 * null. Returns text, or NULL if the value is missing, is not a scalar, or does not fit.
 */
const char *json_scalar_text_at(const json_t *json, const char *path, char *text, size_t size);

/*
 * Returns a new JSON string sanitized by line_sanitize(), because invalid UTF-8 would make a whole
 * json_pack() fail. Returns NULL if text is NULL or memory is exhausted.
 */
json_t *json_sanitized_string(const char *text);

/* Appends the document and a newline, and releases the reference. NULL sets the buffer's error. */
void json_dump_and_free(json_t *json, size_t flags, struct buf *text);

#define AUTO_JSON CLEANUP(json_release)

/* Iterates over the elements of an array, which may be NULL. */
#define JSON_EACH(item, array)                                                                     \
	for (const json_t *(item) = json_array_get(array, 0); item; (item) = NULL)                 \
		for (size_t item##_index = 0; item; (item) = json_array_get(array, ++item##_index))
