/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * This directory handles the rsync processes that source and target start: their command line, privileges,
 * output and exit status.
 *
 * This file builds a command line. argv_error() reports whether any allocation has failed.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/attr.h"

struct argv {
	char **items; /* owned; NULL-terminated unless empty */
	size_t count, room;
	int error;
};

#define ARGV_INIT ((struct argv){.items = NULL})

void argv_add(struct argv *argv, const char *word);
void argv_addf(struct argv *argv, const char *format, ...) PRINTF_LIKE(2, 3);
bool argv_same(const struct argv *a, const struct argv *b);
int argv_error(const struct argv *argv); /* returns 0 or -ENOMEM */
void argv_release(struct argv *argv);

#define AUTO_ARGV CLEANUP(argv_release)
