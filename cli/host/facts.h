/* SPDX-License-Identifier: BSD-3-Clause */
/* Access to the facts that host.h lists. A fact's key is a prefix followed by a name. */
#pragma once

#include <errno.h>

#include "base/line.h"
#include "command/memory.h"
#include "ocf/record.h"

#define HOST_FACT_KEY_MAX 320

/* Does nothing for a name that is not ASCII, which cannot be a key. */
static inline void host_set_fact(struct record *facts, const char *prefix, const char *name,
				 const char *value)
{
	char key[HOST_FACT_KEY_MAX];

	(void)STR_CONCAT(key, prefix, name);
	if (record_set(facts, key, value) == -ENOMEM)
		memory_exhausted();
}

/* Returns NULL if the fact is absent. */
static inline const char *host_get_fact(const struct record *facts, const char *prefix,
					const char *name)
{
	char key[HOST_FACT_KEY_MAX];

	(void)STR_CONCAT(key, prefix, name);
	return record_get(facts, key);
}

static inline const char *host_name_in_facts(const struct record *facts)
{
	return record_get(facts, "name") ?: "this node";
}
