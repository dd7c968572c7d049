/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A fault: an error's category and the one-line message that the administrator will read.
 *
 * The function that detects the error writes the message and returns -errno, which its callers pass
 * on unchanged. At the end of the action, ocf/exit.h maps the kind to an OCF exit code and prints
 * the message. A struct fault owns no memory.
 *
 * The kinds follow OCF 1.1, "Return codes": https://github.com/ClusterLabs/OCF-spec (ra/1.1).
 */
#pragma once

#include <errno.h>

#include "base/attr.h"

enum fault_kind {
	FAULT_NONE,
	FAULT_GENERIC,	  /* a retry, here or on another node, may succeed */
	FAULT_ARGS,	  /* a parameter is invalid on this host (missing interface or file) */
	FAULT_CONFIGURED, /* a parameter is invalid on every host */
	FAULT_PERM,	  /* insufficient privileges */
	FAULT_INSTALLED,  /* a program, module or kernel feature is missing */
	FAULT_TIMEOUT,	  /* the deadline passed */
};

#define FAULT_REASON_MAX 256

struct fault {
	enum fault_kind kind;
	char reason[FAULT_REASON_MAX]; /* one line (base/line.h), truncated; "" for FAULT_NONE */
};

#define FAULT_INIT ((struct fault){.kind = FAULT_NONE})

/* Sets the kind and the message, unless fault is NULL. Returns error. */
int fault_set(struct fault *fault, enum fault_kind kind, int error, const char *format, ...)
	PRINTF_LIKE(4, 5);

/* Sets FAULT_GENERIC with the message, ": " and strerror(-error), unless error is 0. Returns error. */
int fault_set_errno(struct fault *fault, int error, const char *format, ...) PRINTF_LIKE(3, 4);

static inline int fault_no_memory(struct fault *fault)
{
	(void)fault_set(fault, FAULT_GENERIC, 0, "out of memory");
	return -ENOMEM;
}

/* Like fault_set(), but joins pieces with str_concat(), which avoids the cost of stdio. */
int fault_set_concat(struct fault *fault, enum fault_kind kind, int error,
		     const char *const pieces[]);

/* Prepends context to the message. Does nothing if the fault is not set. */
void fault_prepend(struct fault *fault, const char *format, ...) PRINTF_LIKE(2, 3);
