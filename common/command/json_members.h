/* SPDX-License-Identifier: BSD-3-Clause */
/* Extends text/json.h with access to the members of objects and arrays. An object may be NULL. */
#pragma once

#include "command/memory.h"
#include "text/json.h"

/* Returns a member's value, or NULL if it is not a string. */
static inline const char *json_get_string(const json_t *object, const char *key)
{
	return json_string_value(json_object_get(object, key));
}

/* These return a member's value; "", false or 0 if it is absent. */
static inline const char *json_string_or_empty(const json_t *object, const char *key)
{
	return json_get_string(object, key) ?: "";
}

static inline bool json_get_bool(const json_t *object, const char *key)
{
	return json_is_true(json_object_get(object, key));
}

static inline long long json_get_integer(const json_t *object, const char *key)
{
	return json_integer_value(json_object_get(object, key));
}

static inline double json_get_number(const json_t *object, const char *key)
{
	return json_number_value(json_object_get(object, key));
}

static inline bool json_member_equals(const json_t *object, const char *key, const char *value)
{
	return !strcmp(json_string_or_empty(object, key), value);
}

/* These take over a new value. They exit if it is NULL, so that no output is silently incomplete. */
static inline void json_put(json_t *object, const char *key, json_t *value)
{
	(void)json_object_set_new_nocheck(object, key, exit_if_alloc_failed(value));
}

static inline void json_append(json_t *array, json_t *value)
{
	(void)json_array_append_new(array, exit_if_alloc_failed(value));
}

/* Appends the strings of an array: the first after `before`, and the others after the separator. */
static inline void json_join(const json_t *array, const char *before, const char *separator,
			     struct buf *text)
{
	for (size_t i = 0; i < json_array_size(array); i++)
		buf_addf(text, "%s%s", i ? separator : before,
			 json_string_value(json_array_get(array, i)));
}

/* Adds a key to an object that serves as a set. Returns false if it was already there. Ignores NULL. */
static inline bool json_add_to_set(json_t *set, const char *key)
{
	if (!key || json_object_get(set, key))
		return false;
	json_put(set, key, json_true());
	return true;
}
