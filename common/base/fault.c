// SPDX-License-Identifier: BSD-3-Clause

#include "base/fault.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/line.h"

int fault_set(struct fault *fault, enum fault_kind kind, int error, const char *format, ...)
{
	va_list args;

	if (!fault)
		return error;
	fault->kind = kind;
	va_start(args, format);
	(void)vsnprintf(fault->reason, sizeof(fault->reason), format, args);
	va_end(args);
	line_sanitize(fault->reason);
	return error;
}

int fault_set_errno(struct fault *fault, int error, const char *format, ...)
{
	char message[FAULT_REASON_MAX];
	va_list args;

	if (!error)
		return 0;
	va_start(args, format);
	(void)vsnprintf(message, sizeof(message), format, args);
	va_end(args);
	return fault_set(fault, FAULT_GENERIC, error, "%s: %s", message, strerror(-error));
}

int fault_set_concat(struct fault *fault, enum fault_kind kind, int error,
		     const char *const pieces[])
{
	if (!fault)
		return error;
	fault->kind = kind;
	(void)str_concat(fault->reason, sizeof(fault->reason), pieces);
	line_sanitize(fault->reason);
	return error;
}

void fault_prepend(struct fault *fault, const char *format, ...)
{
	char prefix[FAULT_REASON_MAX], old[FAULT_REASON_MAX];
	va_list args;

	if (!fault || fault->kind == FAULT_NONE)
		return;
	memcpy(old, fault->reason, sizeof(old));
	va_start(args, format);
	(void)vsnprintf(prefix, sizeof(prefix), format, args);
	va_end(args);
	(void)fault_set(fault, fault->kind, 0, "%s%s", prefix, old);
}
