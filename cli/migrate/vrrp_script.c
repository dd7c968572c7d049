// SPDX-License-Identifier: BSD-3-Clause

#include "cli/migrate/vrrp_script.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#include "base/shell.h"
#include "cli/migrate/account.h"
#include "cli/migrate/block.h"
#include "cli/migrate/plan.h"

/* How /bin/sh would treat a command, compared with keepalived 2, which only splits it into words. */
enum script_syntax {
	SCRIPT_PLAIN,	/* both produce the same words */
	SCRIPT_LITERAL, /* the shell would expand characters that keepalived passes as text */
	SCRIPT_SHELL,	/* written for a shell, which keepalived 1 used */
	SCRIPT_BROKEN,	/* keepalived rejects it */
};

/* Classifies the character at c, which is not a delimiting quote. */
static enum script_syntax script_character(const char *command, const char *c, char quote)
{
	if (*c == '\\' && !c[1])
		return SCRIPT_BROKEN;
	if (*c == '\\') /* keepalived's versions disagree on sequences such as \n */
		return isalnum((unsigned char)c[1]) ? SCRIPT_SHELL : SCRIPT_LITERAL;
	if (quote)
		return quote == '"' && strchr("$`", *c) ? SCRIPT_LITERAL : SCRIPT_PLAIN;
	if (*c == '&') /* inside a word, it separates the parameters of a URL */
		return c > command && c[-1] != ' ' && isalnum((unsigned char)c[1]) ?
			       SCRIPT_LITERAL :
			       SCRIPT_SHELL;
	if (strchr("$`|;<>()", *c))
		return SCRIPT_SHELL;
	return strchr("*?[{~#", *c) ? SCRIPT_LITERAL : SCRIPT_PLAIN;
}

/* Splits the command as keepalived 2 does, and appends its words quoted for a shell. */
static enum script_syntax script_split(const char *command, struct buf *quoted)
{
	enum script_syntax syntax = SCRIPT_PLAIN;
	const char *c = command;
	char quote = '\0';

	for (c += strspn(c, " "); *c; c += strspn(c, " ")) {
		AUTO_BUF struct buf word = BUF_INIT;

		for (; *c && (quote || *c != ' '); c++) {
			enum script_syntax found;

			if (*c == quote) {
				quote = '\0';
				continue;
			}
			if (!quote && strchr("'\"", *c)) {
				quote = *c;
				continue;
			}
			found = script_character(command, c, quote);
			syntax = found > syntax ? found : syntax;
			c += *c == '\\' && c[1];
			buf_add(&word, c, 1);
		}
		buf_adds(quoted, quoted->length ? " " : "");
		shell_quote(quoted, word.data);
		if (buf_error(&word))
			quoted->error = buf_error(&word);
	}
	return quote ? SCRIPT_BROKEN : syntax;
}

const char *vrrp_script_command(struct plan *plan, const json_t *line)
{
	const char *command = block_argument(line, 1), *keyword = block_word(line, 0);
	AUTO_BUF struct buf quoted = BUF_INIT;

	if (!shell_can_quote(command)) {
		account_report(
			plan, line,
			"%s is not carried over: the command contains a control character; move it into a script file",
			keyword);
		return "";
	}
	switch (script_split(command, &quoted)) {
	case SCRIPT_BROKEN:
		account_report(
			plan, line,
			"%s is not carried over: the command has an unterminated quote or ends in a backslash, so keepalived does not run it",
			keyword);
		return "";
	case SCRIPT_SHELL:
		account_report(
			plan, line,
			"%s contains shell syntax, which /bin/sh now interprets; keepalived 2 passes it to the program as arguments",
			keyword);
		break;
	case SCRIPT_LITERAL:
		account_report(
			plan, line,
			"%s contains special characters, which are now quoted; keepalived 2 passes them to the program as text, but keepalived 1 let a shell expand them",
			keyword);
		command = plan_text(plan, "%s", quoted.data);
		break;
	case SCRIPT_PLAIN:
		break;
	}
	if (buf_error(&quoted))
		plan->error = -ENOMEM;
	if (*command)
		account_carry(plan, line);
	return command;
}

const char *vrrp_script_user(struct plan *plan, const json_t *line, size_t index,
			     const json_t *lines)
{
	if (!*block_argument(line, index)) {
		line = NULL;
		index = 1;
		BLOCK_EACH(globals, lines)
			if (block_is(globals, "global_defs") &&
			    block_setting(globals, "script_user"))
				line = block_setting(globals, "script_user");
	}
	account_carry(plan, line);
	return plan_text(plan, "%s%s%s", block_argument(line, index),
			 *block_argument(line, index + 1) ? " " : "",
			 block_argument(line, index + 1));
}
