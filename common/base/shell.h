/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Quoting for commands that are printed for a POSIX shell.
 *
 * Quoted text always stays on one line, so it cannot end a comment or a here-document. A control
 * character has no such representation and is replaced by '?'.
 */
#pragma once

#include <stdarg.h>

#include "base/buf.h"

/* Returns whether the text survives quoting unchanged, that is, contains no control character. */
bool shell_can_quote(const char *text);

/* Appends the text as one word, in quotes if it needs them. */
void shell_quote(struct buf *command, const char *text);

/*
 * Appends a command. The format is shell syntax, and every %s is literal text to the shell, whether it
 * appears outside quotes or inside single quotes. The other conversions are %d and %lld; any other
 * one, or a %s inside double quotes, sets the buffer's error to -EINVAL.
 */
void shell_format(struct buf *command, const char *format, ...) PRINTF_LIKE(2, 3);
void shell_vformat(struct buf *command, const char *format, va_list arguments);
