// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/pool.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "balancer/lb_config.h"

struct pool_chunk {
	struct pool_chunk *next;
	size_t other_users; /* configurations beyond the first that share the list from here on */
	max_align_t bytes[];
};

void *pool_alloc(struct lb_config *lb_config, size_t size)
{
	struct pool_chunk *chunk = calloc(1, sizeof(*chunk) + size);

	if (!chunk) {
		lb_config->out_of_memory = true;
		return NULL;
	}
	chunk->next = lb_config->memory_pool;
	lb_config->memory_pool = chunk;
	return chunk->bytes;
}

char *pool_strndup(struct lb_config *lb_config, const char *text, size_t length)
{
	char *copy = pool_alloc(lb_config, length + 1);

	if (copy)
		memcpy(copy, text, length);
	return copy;
}

char *pool_strdup(struct lb_config *lb_config, const char *text)
{
	return text ? pool_strndup(lb_config, text, strlen(text)) : NULL;
}

void *pool_memdup(struct lb_config *lb_config, const void *bytes, size_t size)
{
	return pool_strndup(lb_config, bytes, size);
}

char *pool_format(struct lb_config *lb_config, const char *format, ...)
{
	va_list arguments;
	char *text;
	size_t size;

	va_start(arguments, format);
	size = (size_t)vsnprintf(NULL, 0, format, arguments) + 1;
	va_end(arguments);
	text = pool_alloc(lb_config, size);
	va_start(arguments, format);
	if (text)
		(void)vsnprintf(text, size, format, arguments);
	va_end(arguments);
	return text;
}

int pool_grow_array(struct lb_config *lb_config, void *items, size_t count, size_t size)
{
	void *old, *grown;

	/* The capacity is 4, 8, 16 and so on, so the list is full when count is one of these. */
	if (count && (count < 4 || count & (count - 1)))
		return 0;
	memcpy(&old, items, sizeof(old));
	grown = pool_alloc(lb_config, (count ? 2 * count : 4) * size);
	if (!grown)
		return -ENOMEM;
	if (count)
		memcpy(grown, old, count * size);
	memcpy(items, &grown, sizeof(grown));
	return 0;
}

int pool_append_string(struct lb_config *lb_config, const char ***list, size_t *count,
		       const char *text)
{
	/* The terminator counts as an item, once the list exists. */
	if (!text || pool_grow_array(lb_config, list, *count ? *count + 1 : 0, sizeof(text)))
		return -ENOMEM;
	(*list)[(*count)++] = text;
	return 0;
}

/* Copies the next word into the buffer `to`. Returns 0, or -1 for an unclosed quote. */
static int copy_word(const char **text, char *to)
{
	const char *at = *text;
	char quote = '\0';

	for (; *at && (quote || !strchr(" \t", *at)); at++) {
		if (quote ? *at == quote : *at == '"' || *at == '\'')
			quote = quote ? '\0' : *at;
		else if (*at == '\\' && at[1] && quote != '\'')
			*to++ = *++at;
		else
			*to++ = *at;
	}
	*to = '\0';
	*text = at;
	return quote ? -1 : 0;
}

const char *const *pool_split_shell_words(struct lb_config *lb_config, const char *text)
{
	char *copy = pool_alloc(lb_config, strlen(text) + 1);
	const char **words = NULL;
	size_t count = 0;

	for (text += strspn(text, " \t"); copy && *text; text += strspn(text, " \t")) {
		if (copy_word(&text, copy) || pool_append_string(lb_config, &words, &count, copy))
			return NULL;
		copy += strlen(copy) + 1;
	}
	return words;
}

void lb_config_seal(struct lb_config *lb_config)
{
	lb_config->shared_pool = lb_config->memory_pool;
}

static void *copy_array(struct lb_config *lb_config, const void *items, size_t count, size_t size)
{
	return count ? pool_memdup(lb_config, items, count * size) : NULL;
}

int lb_config_copy(const struct lb_config *from, struct lb_config *ret_copy)
{
	struct lb_config copy = *from;

	copy.memory_pool = from->shared_pool;
	if (copy.memory_pool)
		copy.memory_pool->other_users++;
	copy.service_index = copy.server_index = (struct lb_config_index){.count = 0};
	copy.server_index_source = NULL;
	copy.services =
		copy_array(&copy, from->services, from->service_count, sizeof(*from->services));
	for (size_t i = 0; copy.services && i < copy.service_count; i++) {
		struct lb_service *s = &copy.services[i];

		s->servers = copy_array(&copy, s->servers, s->server_count, sizeof(*s->servers));
		s->fallbacks =
			copy_array(&copy, s->fallbacks, s->fallback_count, sizeof(*s->fallbacks));
	}
	if (copy.out_of_memory) {
		lb_config_release(&copy);
		return -ENOMEM;
	}
	*ret_copy = copy;
	return 0;
}

void lb_config_release(struct lb_config *lb_config)
{
	for (struct pool_chunk *chunk = lb_config->memory_pool, *next; chunk; chunk = next) {
		if (chunk->other_users) {
			chunk->other_users--;
			break;
		}
		next = chunk->next;
		free(chunk);
	}
	hash_index_release(&lb_config->service_index.hash_table);
	hash_index_release(&lb_config->server_index.hash_table);
	*lb_config = LB_CONFIG_INIT;
}
