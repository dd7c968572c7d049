// SPDX-License-Identifier: BSD-3-Clause
/*
 * Checks of the line-based protocols in which the server speaks first. Each is a table of expected
 * replies and the commands that follow them.
 */

#include <stdio.h>
#include <string.h>

#include "ipvs/check/kind.h"

struct dialogue_step {
	const char *expected_prefix;	/* prefix of the expected reply; NULL ends the table */
	const char *command, *argument; /* what to send next; each may be NULL */
	/*
	 * Evaluates the reply before the command is sent; may be NULL. If it returns EXCHANGE_IN_PROGRESS,
	 * the check continues, even after the last step.
	 */
	enum exchange_progress (*on_reply)(struct exchange *exchange, const char *line,
					   size_t length);
};

enum reply_syntax {
	REPLY_SINGLE_LINE,
	REPLY_MULTILINE, /* "250-" continues, "250 " is the last line */
	REPLY_TAGGED,	 /* IMAP: lines that start with "* " are skipped unless expected */
};

#define DIALOGUE_LINE_MAX 4096 /* bytes */

static bool starts_with(const char *line, size_t length, const char *prefix)
{
	return length >= strlen(prefix) && !memcmp(line, prefix, strlen(prefix));
}

static bool dialogue_should_skip_line(enum reply_syntax syntax, const struct dialogue_step *step,
				      const char *line, size_t length)
{
	if (syntax == REPLY_MULTILINE && length > 3 && line[3] == '-' &&
	    starts_with(line, length, step->expected_prefix))
		return true;
	/* The inner lines of a multi-line FTP reply need not start with the code. */
	if (syntax == REPLY_MULTILINE && length && (*line < '0' || *line > '9'))
		return true;
	return syntax == REPLY_TAGGED && starts_with(line, length, "* ") &&
	       *step->expected_prefix != '*';
}

static enum exchange_progress dialogue_on_reply(const struct dialogue_step *step,
						struct exchange *exchange, const char *line,
						size_t length)
{
	if (!starts_with(line, length, step->expected_prefix))
		return exchange_finish(exchange, OUTCOME_BAD_STATUS, "%.*s", (int)length, line);
	exchange->stage++;
	if (step->on_reply && step->on_reply(exchange, line, length) == EXCHANGE_DONE)
		return EXCHANGE_DONE;
	if (step->command)
		buf_addf(&exchange->out, "%s%s%s\r\n", step->command, step->argument ? " " : "",
			 step->argument ? step->argument : "");
	if (!step->on_reply && !step[1].expected_prefix)
		return exchange_finish(exchange, OUTCOME_OK, "%.*s", (int)length, line);
	return EXCHANGE_IN_PROGRESS;
}

/*
 * Processes the complete lines received so far; exchange->stage is the current step. An unexpected
 * reply fails the check and becomes the outcome's reason. The reply to the last step's command
 * (such as QUIT) is not awaited.
 */
static enum exchange_progress dialogue_receive(const struct dialogue_step *steps,
					       enum reply_syntax syntax, struct exchange *exchange)
{
	size_t at = 0, length, total;

	while (steps[exchange->stage].expected_prefix &&
	       exchange_find_line(exchange, at, &length, &total)) {
		const char *line = exchange->in.data + at;

		if (!dialogue_should_skip_line(syntax, &steps[exchange->stage], line, length) &&
		    dialogue_on_reply(&steps[exchange->stage], exchange, line, length) ==
			    EXCHANGE_DONE)
			return EXCHANGE_DONE;
		at += total;
	}
	exchange_consume(exchange, at);
	if (exchange->in.length > DIALOGUE_LINE_MAX)
		return exchange_finish(exchange, OUTCOME_MALFORMED,
				       "a response line is longer than %d bytes",
				       DIALOGUE_LINE_MAX);
	return EXCHANGE_IN_PROGRESS;
}

/* SMTP (RFC 5321) ------------------------------------------------------------------------------ */

static enum exchange_progress smtp_receive(struct exchange *exchange, bool end)
{
	const char *host = exchange->check_target->check->vhost_or_helo;
	const struct dialogue_step steps[] = {{"220", "HELO", .argument = host ? host : "quorate"},
					      {"250", .command = "QUIT"},
					      {0}};

	return dialogue_receive(steps, REPLY_MULTILINE, exchange);
}

const struct check_type check_type_smtp = {
	.name = "smtp", .default_port = 25, .transport = TRANSPORT_TCP, .receive = smtp_receive};

/* NNTP (RFC 3977) ------------------------------------------------------------------------------ */

static enum exchange_progress nntp_receive(struct exchange *exchange, bool end)
{
	static const struct dialogue_step steps[] = {{"2", .command = "QUIT"}, {0}};

	return dialogue_receive(steps, REPLY_SINGLE_LINE, exchange);
}

const struct check_type check_type_nntp = {
	.name = "nntp", .default_port = 119, .transport = TRANSPORT_TCP, .receive = nntp_receive};

/* POP3 (RFC 1939) ------------------------------------------------------------------------------ */

static enum exchange_progress pop_receive(struct exchange *exchange, bool end)
{
	const struct lb_check *check = exchange->check_target->check;
	const struct dialogue_step greeting[] = {{"+OK", .command = "QUIT"}, {0}};
	const struct dialogue_step login[] = {{"+OK", "USER", .argument = check->login},
					      {"+OK", "PASS",
					       .argument = lb_check_password_or_empty(check)},
					      {"+OK", .command = "QUIT"},
					      {0}};

	return dialogue_receive(check->login ? login : greeting, REPLY_SINGLE_LINE, exchange);
}

const struct check_type check_type_pop = {.name = "pop",
					  .default_port = 110,
					  .default_tls_port = 995,
					  .transport = TRANSPORT_TCP,
					  .receive = pop_receive};

/* IMAP4 (RFC 9051) ----------------------------------------------------------------------------- */

static void imap_add_argument(struct buf *out, const char *text)
{
	buf_adds(out, " \"");
	for (; text && *text; text++)
		buf_addf(out, "%s%c", *text == '"' || *text == '\\' ? "\\" : "", *text);
	buf_adds(out, "\"");
}

static enum exchange_progress imap_login(struct exchange *exchange, const char *line, size_t length)
{
	buf_adds(&exchange->out, "a LOGIN");
	imap_add_argument(&exchange->out, exchange->check_target->check->login);
	imap_add_argument(&exchange->out, exchange->check_target->check->password);
	buf_adds(&exchange->out, "\r\n");
	return EXCHANGE_IN_PROGRESS;
}

static enum exchange_progress imap_receive(struct exchange *exchange, bool end)
{
	static const struct dialogue_step greeting[] = {{"* OK", .command = "z LOGOUT"}, {0}};
	static const struct dialogue_step login[] = {
		{"* OK", .on_reply = imap_login}, {"a OK", .command = "z LOGOUT"}, {0}};

	return dialogue_receive(exchange->check_target->check->login ? login : greeting,
				REPLY_TAGGED, exchange);
}

const struct check_type check_type_imap = {.name = "imap",
					   .default_port = 143,
					   .default_tls_port = 993,
					   .transport = TRANSPORT_TCP,
					   .receive = imap_receive};

/* FTP (RFC 959, RFC 2428) ---------------------------------------------------------------------- */

/*
 * The check reads the greeting, logs in if configured, and fetches the
 * requested file, if any, in passive mode. The file is matched against the pattern; without one,
 * its first byte is enough.
 *
 * The data connection always goes to the checked server, using only the port from its reply. A
 * server therefore cannot redirect the prober, and NAT needs no special handling.
 */

struct ftp_state {
	bool file_received;	 /* the whole file has arrived */
	bool transfer_confirmed; /* the server has confirmed the transfer */
};

/*
 * Extracts the data port from "227 Entering Passive Mode (192,0,2,1,156,64)" or "229 Extended
 * Passive Mode OK (|||40000|)".
 */
static enum exchange_progress ftp_parse_port(struct exchange *exchange, const char *line,
					     size_t length)
{
	unsigned int a[4], high = 256, low = 256, port = 0;
	char text[128];
	const char *after_code, *at;

	(void)snprintf(text, sizeof(text), "%.*s", (int)length, line);
	after_code = text + strnlen(text, strlen("227 "));
	at = strchr(text, '(');
	at = at ? at + 1 : after_code + strcspn(after_code, "0123456789");
	if (sscanf(at, "%3u,%3u,%3u,%3u,%3u,%3u", &a[0], &a[1], &a[2], &a[3], &high, &low) == 6 &&
	    high < 256 && low < 256)
		port = high << 8 | low;
	else if (sscanf(at, "|||%5u|", &port) != 1)
		port = 0;
	if (!port || port > UINT16_MAX)
		return exchange_finish(exchange, OUTCOME_MALFORMED,
				       "no port in the passive mode reply: %s", text);
	exchange->data_conn_port = (uint16_t)port;
	return EXCHANGE_IN_PROGRESS;
}

/* Matches the data received so far. `more` is set if the transfer is still running. */
static enum exchange_progress ftp_match_content(struct exchange *exchange, bool more)
{
	const enum exchange_progress progress = exchange_match_content(exchange, more);

	if (progress == EXCHANGE_DONE)
		buf_adds(&exchange->out, "QUIT\r\n");
	return progress;
}

/* Handles the server's confirmation of the transfer, the only sign of success for an empty file. */
static enum exchange_progress ftp_on_transfer_complete(struct exchange *exchange, const char *line,
						       size_t length)
{
	struct ftp_state *state = exchange->private_state;

	state->transfer_confirmed = true;
	return state->file_received ? ftp_match_content(exchange, false) : EXCHANGE_IN_PROGRESS;
}

static enum exchange_progress ftp_receive(struct exchange *exchange, bool end)
{
	const struct lb_check *check = exchange->check_target->check;
	const bool ipv6 = exchange->check_target->address.family == AF_INET6;
	const struct dialogue_step greeting[] = {{"220", .command = "QUIT"}, {0}};
	const struct dialogue_step login[] = {
		{"220", "USER", .argument = check->login},
		{"331", "PASS", .argument = lb_check_password_or_empty(check)},
		{"230", .command = check->request ? "TYPE I" : "QUIT"},
		/* Without a file to fetch, the table ends here. */
		{check->request ? "200" : NULL, .command = ipv6 ? "EPSV" : "PASV"},
		{"22", "RETR", check->request, ftp_parse_port},
		{.expected_prefix = "1"},
		{"2", .on_reply = ftp_on_transfer_complete},
		{0}};

	return dialogue_receive(check->login ? login : greeting, REPLY_MULTILINE, exchange);
}

static enum exchange_progress ftp_receive_data_conn(struct exchange *exchange, const char *bytes,
						    size_t length, int error)
{
	struct ftp_state *state = exchange->private_state;

	if (error)
		return exchange_finish(exchange, OUTCOME_CLOSED_EARLY,
				       "the FTP file transfer failed: %s", strerror(error));
	state->file_received = !length;
	if (length) {
		exchange_add_content_to_match(exchange, bytes, length);
		return ftp_match_content(exchange, exchange->check_target->pattern != NULL);
	}
	/*
	 * If no data arrived, the file is empty or the server refused it: wait for its reply on the
	 * control connection to tell which.
	 */
	return exchange->content_to_match.length || state->transfer_confirmed ?
		       ftp_match_content(exchange, false) :
		       EXCHANGE_IN_PROGRESS;
}

const struct check_type check_type_ftp = {
	.name = "ftp",
	.default_port = 21,
	.transport = TRANSPORT_TCP,
	.private_state_size = sizeof(struct ftp_state),
	.receive = ftp_receive,
	.receive_data_conn = ftp_receive_data_conn,
};
