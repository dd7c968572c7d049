/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The memory pool of a parsed configuration (balancer/lb_config.h).
 *
 * All memory is zeroed and stays valid until lb_config_release(). On failure the functions return
 * NULL, and set lb_config->out_of_memory.
 */
#pragma once

#include <stddef.h>

#include "base/attr.h"

struct lb_config;

void *pool_alloc(struct lb_config *lb_config, size_t size);
char *pool_strndup(struct lb_config *lb_config, const char *text, size_t length);
char *pool_strdup(struct lb_config *lb_config, const char *text); /* NULL gives NULL */
void *pool_memdup(struct lb_config *lb_config, const void *bytes, size_t size);
char *pool_format(struct lb_config *lb_config, const char *format, ...) PRINTF_LIKE(2, 3);

/*
 * Grows an array of `count` items to hold one more. `items` is the address of the array's pointer.
 * Returns 0 or -ENOMEM.
 */
int pool_grow_array(struct lb_config *lb_config, void *items, size_t count, size_t size);

/* Appends a copy of the item to such an array and increments `count`. Returns the copy, or NULL. */
#define POOL_PUSH(lb_config, items, count, item)                                                   \
	(pool_grow_array(lb_config, &(items), count, sizeof(*(items))) ?                           \
		 NULL :                                                                            \
		 ((items)[count] = (item), &(items)[(count)++]))

/* Appends `text`, which may be a failed allocation, to a NULL-terminated list. Returns 0 or -ENOMEM. */
int pool_append_string(struct lb_config *lb_config, const char ***list, size_t *count,
		       const char *text);

/*
 * Splits a command into words, with quotes and backslashes as in a shell. Returns a NULL-terminated
 * array, or NULL if the text is empty, a quote is unclosed, or memory is exhausted.
 */
const char *const *pool_split_shell_words(struct lb_config *lb_config, const char *text);
