/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Scope-based ownership.
 *
 * A variable declared with CLEANUP(free_function) is released when it goes out of scope. The
 * function receives the variable's address and must accept an empty object. TAKE_PTR() transfers
 * ownership of a pointer and sets the variable to NULL; TAKE_FD() does the same for a descriptor,
 * leaving -1.
 */
#pragma once

#include <dirent.h>
#include <stdlib.h>
#include <unistd.h>

#define CLEANUP(function) __attribute__((cleanup(function)))
#define PRINTF_LIKE(string, first) __attribute__((__format__(__printf__, string, first)))

#define ARRAY_SIZE(array) (sizeof(array) / sizeof((array)[0]))

static inline void cleanup_free(void *pointer)
{
	free(*(void **)pointer);
}

static inline void cleanup_close(const int *fd)
{
	if (*fd >= 0)
		(void)close(*fd);
}

static inline void cleanup_closedir(DIR **directory)
{
	if (*directory)
		(void)closedir(*directory);
}

#define AUTO_DIR CLEANUP(cleanup_closedir)
#define AUTO_FREE CLEANUP(cleanup_free)
#define AUTO_CLOSE CLEANUP(cleanup_close)

#define TAKE_PTR(pointer)                                                                          \
	({                                                                                         \
		typeof(pointer) *attr_from = &(pointer);                                           \
		typeof(pointer) attr_taken = *attr_from;                                           \
		*attr_from = NULL;                                                                 \
		attr_taken;                                                                        \
	})

#define TAKE_FD(fd)                                                                                \
	({                                                                                         \
		int attr_taken = (fd);                                                             \
		(fd) = -1;                                                                         \
		attr_taken;                                                                        \
	})
