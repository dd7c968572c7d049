/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * This directory handles the rsync processes that source and target start: their command line, privileges,
 * output and exit status.
 *
 * This file builds a command line. 
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/attr.h"

struct argv {
	char **items; /* owned; NULL-terminated unless empty */
	size_t count;
	int error; /* -ENOMEM if any allocation has failed */
};

#define ARGV_INIT ((struct argv){.items = NULL})

#define ARGV_ADD(argv, ...) argv_add_all(argv, (const char *const[]){__VA_ARGS__, NULL})

void argv_add_all(struct argv *argv, const char *const *words); /* up to a NULL */
void argv_addf(struct argv *argv, const char *format, ...) PRINTF_LIKE(2, 3);
bool argv_same(const struct argv *a, const struct argv *b);
void argv_release(struct argv *argv);

#define AUTO_ARGV CLEANUP(argv_release)
