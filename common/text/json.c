// SPDX-License-Identifier: BSD-3-Clause

#include "text/json.h"

#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/line.h"
#include "base/num.h"

#define JSON_PATH_SEGMENT_MAX 128 /* maximum size of a name or selector in a path */

int json_parse(const char *bytes, size_t length, struct fault *fault, json_t **ret_json)
{
	json_error_t error;
	json_t *json = json_loadb(bytes, length, JSON_REJECT_DUPLICATES | JSON_DECODE_ANY, &error);

	if (!json)
		return fault_set(fault, FAULT_GENERIC, -EBADMSG,
				 "the response is not valid JSON: %.80s at byte %d", error.text,
				 error.position);
	*ret_json = json;
	return 0;
}

void json_release(json_t **json)
{
	json_decref(*json);
	*json = NULL;
}

static const char *scalar_text(const json_t *json, char *text, size_t size)
{
	int length = -1;

	if (json_is_string(json) && strlen(json_string_value(json)) == json_string_length(json))
		length = snprintf(text, size, "%s", json_string_value(json));
	else if (json_is_integer(json))
		length = snprintf(text, size, "%lld", (long long)json_integer_value(json));
	else if (json_is_boolean(json))
		length = snprintf(text, size, "%s", json_is_true(json) ? "true" : "false");
	else if (json_is_null(json))
		length = snprintf(text, size, "%s", "");
	return length >= 0 && (size_t)length < size ? text : NULL;
}

/* A trailing * in the pattern matches any suffix. */
static bool json_pattern_matches(const char *text, const char *pattern)
{
	const size_t length = strlen(pattern);

	return length && pattern[length - 1] == '*' ? !strncmp(text, pattern, length - 1) :
						      !strcmp(text, pattern);
}

/* Applies one selector, without its brackets: an index, or member=text. */
static const json_t *json_apply_selector(const json_t *json, char *selector)
{
	char *equals = strchr(selector, '='), text[JSON_PATH_SEGMENT_MAX];
	long long index;

	if (!equals)
		return num_parse(selector, 0, INT32_MAX, &index) ?
			       NULL :
			       json_array_get(json, (size_t)index);
	*equals = '\0';
	JSON_EACH(element, json) {
		const char *value = scalar_text(json_at(element, selector), text, sizeof(text));

		if (value && json_pattern_matches(value, equals + 1))
			return element;
	}
	return NULL;
}

const json_t *json_at(const json_t *json, const char *path)
{
	char segment[JSON_PATH_SEGMENT_MAX];

	while (json && *path) {
		const bool is_selector = *path == '[';
		size_t length;

		path += is_selector || *path == '.';
		length = strcspn(path, is_selector ? "]" : ".[");
		if (length >= sizeof(segment) || (is_selector ? path[length] != ']' : !length))
			return NULL;
		memcpy(segment, path, length);
		segment[length] = '\0';
		json = is_selector ? json_apply_selector(json, segment) :
				     json_object_get(json, segment);
		path += length + is_selector;
	}
	return json;
}

const char *json_string_at(const json_t *json, const char *path)
{
	return json_string_value(json_at(json, path));
}

bool json_array_contains_text(const json_t *array, const char *text)
{
	JSON_EACH(item, array)
		if (json_is_string(item) && !strcmp(json_string_value(item), text))
			return true;
	return false;
}

const char *json_scalar_text_at(const json_t *json, const char *path, char *text, size_t size)
{
	return scalar_text(json_at(json, path), text, size);
}

json_t *json_sanitized_string(const char *text)
{
	AUTO_FREE char *clean = text ? strdup(text) : NULL;

	if (!clean)
		return NULL;
	line_sanitize(clean);
	return json_string(clean);
}

void json_dump_and_free(json_t *json, size_t flags, struct buf *text)
{
	AUTO_FREE char *dump = json ? json_dumps(json, flags) : NULL;

	json_decref(json);
	if (dump)
		buf_addf(text, "%s\n", dump);
	else
		text->error = -ENOMEM;
}
