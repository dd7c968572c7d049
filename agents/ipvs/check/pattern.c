// SPDX-License-Identifier: BSD-3-Clause

#define PCRE2_CODE_UNIT_WIDTH 8

#include "ipvs/check/pattern.h"

#include <errno.h>
#include <pcre2.h>

#include "base/fault.h"
#include "base/library.h"

#define PCRE_SONAME "libpcre2-8.so.0"
#define PATTERN_MATCH_LIMIT 100000 /* takes about ten milliseconds */
#define PATTERN_HEAP_LIMIT_KIB 512

#define PCRE_FUNCTIONS(FUNCTION)                                                                   \
	FUNCTION(compile)                                                                          \
	FUNCTION(code_free)                                                                        \
	FUNCTION(get_error_message)                                                                \
	FUNCTION(match_data_create)                                                                \
	FUNCTION(match_data_free)                                                                  \
	FUNCTION(match_context_create)                                                             \
	FUNCTION(match_context_free)                                                               \
	FUNCTION(set_match_limit)                                                                  \
	FUNCTION(set_heap_limit)                                                                   \
	FUNCTION(match)
#define PCRE_POINTER_MEMBER(name) typeof(pcre2_##name##_8) *(name);
#define PCRE_SYMBOL(name) {"pcre2_" #name "_8", (void **)&pattern->libpcre.name},

struct pattern {
	struct {
		PCRE_FUNCTIONS(PCRE_POINTER_MEMBER)
	} libpcre;
	pcre2_code_8 *compiled;
	pcre2_match_data_8 *match_data;
	pcre2_match_context_8 *match_context;
};

static int pattern_load_library(struct pattern *pattern, struct fault *fault)
{
	const struct library_symbol symbols[] = {PCRE_FUNCTIONS(PCRE_SYMBOL)};

	return library_load(PCRE_SONAME, symbols, ARRAY_SIZE(symbols), fault);
}

int pattern_compile(const char *text, struct fault *fault, struct pattern **ret_pattern)
{
	AUTO_PATTERN struct pattern *pattern = calloc(1, sizeof(*pattern));
	PCRE2_UCHAR8 message[120];
	PCRE2_SIZE at;
	int error, r = pattern ? pattern_load_library(pattern, fault) : fault_no_memory(fault);

	if (r)
		return r;
	pattern->compiled = pattern->libpcre.compile((PCRE2_SPTR8)text, PCRE2_ZERO_TERMINATED, 0,
						     &error, &at, NULL);
	if (!pattern->compiled) {
		(void)pattern->libpcre.get_error_message(error, message, sizeof(message));
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "invalid regular expression \"%.60s\": %s at character %zu", text,
				 (const char *)message, (size_t)at + 1);
	}
	pattern->match_data = pattern->libpcre.match_data_create(1, NULL);
	pattern->match_context = pattern->libpcre.match_context_create(NULL);
	if (!pattern->match_data || !pattern->match_context)
		return fault_no_memory(fault);
	(void)pattern->libpcre.set_match_limit(pattern->match_context, PATTERN_MATCH_LIMIT);
	(void)pattern->libpcre.set_heap_limit(pattern->match_context, PATTERN_HEAP_LIMIT_KIB);
	*ret_pattern = TAKE_PTR(pattern);
	return 0;
}

void pattern_release(struct pattern **pattern)
{
	struct pattern *p = TAKE_PTR(*pattern);

	if (p && p->compiled) {
		p->libpcre.code_free(p->compiled);
		p->libpcre.match_data_free(p->match_data);
		p->libpcre.match_context_free(p->match_context);
	}
	free(p);
}

int pattern_match(const struct pattern *pattern, const char *bytes, size_t length)
{
	int r = pattern->libpcre.match(pattern->compiled, (PCRE2_SPTR8)bytes, length, 0, 0,
				       pattern->match_data, pattern->match_context);

	return r >= 0 ? 1 : r == PCRE2_ERROR_NOMATCH ? 0 : -E2BIG;
}
