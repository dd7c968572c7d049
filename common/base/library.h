/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Loads a shared library on first use, with dlopen(3).
 *
 * Linking libcurl costs 10 ms of CPU before main() starts. An agent that rarely needs it in a
 * monitor, and never for meta-data, loads it with this instead.
 */
#pragma once

#include <stddef.h>

struct fault;

struct library_symbol {
	const char *name;
	void **pointer_to_set;
};

/*
 * Loads the library permanently and resolves all symbols. Returns 0, or -ENOENT with a
 * FAULT_INSTALLED that names the missing library or symbol.
 */
int library_load(const char *soname, const struct library_symbol *symbols, size_t count,
		 struct fault *fault);
