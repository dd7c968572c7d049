/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Allocation that cannot fail: the process exits when memory runs out, and its main() makes jansson do the same. A
 * struct buf still records its own error. Only a program whose exit stops no service may use this: quorate, and
 * quorate-readyd, which the agents start again.
 *
 * The switchover's constraint remover must survive a shortage. The code that it calls, which reads the CIB and the
 * cluster state, therefore returns -ENOMEM instead.
 */
#pragma once

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"

/* The status with which quorate reports that it could not read the cluster. */
#define EXIT_OUT_OF_MEMORY 3

/* A subcommand that reports errors in another way registers an exit handler. */
[[noreturn]] static inline void memory_exhausted(void)
{
	(void)fputs("quorate: out of memory\n", stderr);
	exit(EXIT_OUT_OF_MEMORY);
}

/* Returns the result of an allocation, as in exit_if_alloc_failed(strndup(...)), or exits if it is NULL. */
static inline void *exit_if_alloc_failed(void *allocated)
{
	if (!allocated)
		memory_exhausted();
	return allocated;
}

static inline char *buf_text_or_exit(const struct buf *buf)
{
	return exit_if_alloc_failed(buf_error(buf) ? NULL : buf->data);
}

static inline void *xcalloc(size_t count, size_t size)
{
	return exit_if_alloc_failed(calloc(count ? count : 1, size));
}

static inline char *xstrdup(const char *text)
{
	return exit_if_alloc_failed(strdup(text));
}

PRINTF_LIKE(1, 0) static inline char *xvasprintf(const char *format, va_list arguments)
{
	char *text;

	return exit_if_alloc_failed(vasprintf(&text, format, arguments) < 0 ? NULL : text);
}

/* Appends a value, which must not depend on count, to an array that only ARRAY_APPEND() allocates. */
#define ARRAY_PUSH(items, count, ...)                                                              \
	(exit_if_alloc_failed(ARRAY_APPEND(items, count)), (items)[(count)-1] = (__VA_ARGS__))
