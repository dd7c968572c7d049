// SPDX-License-Identifier: BSD-3-Clause

#include "base/shell.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#define SHELL_SAFE_CHARACTERS                                                                      \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789@%_+=:,./-"

bool shell_can_quote(const char *text)
{
	while (*text && !iscntrl((unsigned char)*text))
		text++;
	return !*text;
}

/* Appends text between single quotes that the caller supplies. */
static void escape_single_quotes(struct buf *command, const char *text)
{
	for (; *text; text++)
		if (*text == '\'')
			buf_adds(command, "'\\''");
		else
			buf_add(command, iscntrl((unsigned char)*text) ? "?" : text, 1);
}

void shell_quote(struct buf *command, const char *text)
{
	const char *quote = *text && !text[strspn(text, SHELL_SAFE_CHARACTERS)] ? "" : "'";

	buf_adds(command, quote);
	escape_single_quotes(command, text);
	buf_adds(command, quote);
}

void shell_vformat(struct buf *command, const char *format, va_list arguments)
{
	char quote = '\0';

	for (const char *c = format; *c; c++) {
		if (*c != '%') {
			if (*c == quote)
				quote = '\0';
			else if (!quote && strchr("'\"", *c))
				quote = *c;
			buf_add(command, c, 1);
			continue;
		}
		c++;
		if (*c == 's' && !quote) {
			shell_quote(command, va_arg(arguments, const char *));
		} else if (*c == 's' && quote == '\'') {
			escape_single_quotes(command, va_arg(arguments, const char *));
		} else if (*c == 'd') {
			buf_addf(command, "%d", va_arg(arguments, int));
		} else if (!strncmp(c, "lld", 3)) {
			buf_addf(command, "%lld", va_arg(arguments, long long));
			c += 2;
		} else {
			command->error = -EINVAL;
			return;
		}
	}
}

void shell_format(struct buf *command, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	shell_vformat(command, format, arguments);
	va_end(arguments);
}
