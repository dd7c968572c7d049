// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/registry.h"

#include <string.h>

#include "base/attr.h"

#define CHECK_KIND_NAMES(ID, table, traits, ...) __VA_ARGS__,
#define CHECK_KIND_ROW(ID, table, traits, ...) {traits, {__VA_ARGS__}},

const char *const check_kind_names[] = {FOR_EACH_CHECK_KIND(CHECK_KIND_NAMES) NULL};

/*
 * This table does not refer to the check implementations (ipvs/check/kind.c): the agent parses
 * configurations too, and should not link code that only the prober needs.
 */
static const struct {
	unsigned int check_traits;
	const char *plain_and_tls_names[2]; /* without and with TLS */
} check_kind_table[] = {FOR_EACH_CHECK_KIND(CHECK_KIND_ROW)};

bool check_kind_find(const char *name, enum check_kind *ret_kind, bool *ret_tls)
{
	for (size_t i = 0; i < ARRAY_SIZE(check_kind_table); i++)
		for (int tls = 0; tls < 2; tls++) {
			const char *known = check_kind_table[i].plain_and_tls_names[tls];

			if (!known || strcmp(name, known) != 0)
				continue;
			*ret_kind = (enum check_kind)i;
			*ret_tls = tls;
			return true;
		}
	return false;
}

const char *check_kind_name(enum check_kind kind, bool tls)
{
	return check_kind_table[kind]
		.plain_and_tls_names[tls && check_kind_table[kind].plain_and_tls_names[1]];
}

bool check_kind_has_trait(enum check_kind kind, enum check_trait trait)
{
	return check_kind_table[kind].check_traits & trait;
}
