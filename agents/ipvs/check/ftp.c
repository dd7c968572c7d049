// SPDX-License-Identifier: BSD-3-Clause
/*
 * FTP check (RFC 959, RFC 2428): reads the greeting, logs in if configured, and fetches the
 * requested file, if any, in passive mode. The file is matched against the pattern; without one,
 * its first byte is enough.
 *
 * The data connection always goes to the checked server, using only the port from its reply. A
 * server therefore cannot redirect the prober, and NAT needs no special handling.
 */

#include <stdio.h>
#include <string.h>

#include "ipvs/check/dialogue.h"
#include "ipvs/check/kind.h"

#define FTP_KEPT_MAX (256U * 1024) /* bytes of the file that are kept for matching */

struct ftp_state {
	struct buf kept;
	size_t matched; /* length of `kept` at the last match attempt */
	bool whole;	/* the whole file has arrived */
	bool told;	/* the server has confirmed the transfer */
};

static void ftp_user(struct buf *out, const struct target *target)
{
	buf_addf(out, "USER %s\r\n", target->check->login);
}

static void ftp_password(struct buf *out, const struct target *target)
{
	buf_addf(out, "PASS %s\r\n", target->check->password ? target->check->password : "");
}

static void ftp_binary(struct buf *out, const struct target *target)
{
	buf_adds(out, "TYPE I\r\n");
}

static void ftp_listen(struct buf *out, const struct target *target)
{
	buf_adds(out, target->address.family == AF_INET6 ? "EPSV\r\n" : "PASV\r\n");
}

static void ftp_retrieve(struct buf *out, const struct target *target)
{
	buf_addf(out, "RETR %s\r\n", target->check->request);
}

static void ftp_quit(struct buf *out, const struct target *target)
{
	buf_adds(out, "QUIT\r\n");
}

/*
 * Extracts the data port from "227 Entering Passive Mode (192,0,2,1,156,64)" or "229 Extended
 * Passive Mode OK (|||40000|)".
 */
static enum exchange_progress ftp_open(struct exchange *exchange, const char *line, size_t length)
{
	unsigned int a[4], high = 256, low = 256, port = 0;
	char text[128];
	const char *at;

	(void)snprintf(text, sizeof(text), "%.*s", (int)length, line);
	at = strchr(text, '(');
	at = at ? at + 1 : text + 4 + strcspn(text + 4, "0123456789");
	if (sscanf(at, "%3u,%3u,%3u,%3u,%3u,%3u", &a[0], &a[1], &a[2], &a[3], &high, &low) == 6 &&
	    high < 256 && low < 256)
		port = high << 8 | low;
	else if (sscanf(at, "|||%5u|", &port) != 1)
		port = 0;
	if (!port || port > UINT16_MAX)
		return exchange_finish(exchange, OUTCOME_DAMAGED,
				       "no port in the passive mode reply: %s", text);
	exchange->second_port = (uint16_t)port;
	return EXCHANGE_OPEN;
}

/* Matches the data received so far. `more` is set if the transfer is still running. */
static enum exchange_progress ftp_match(struct exchange *exchange, bool more)
{
	const struct ftp_state *state = exchange->state;
	const enum exchange_progress progress =
		exchange_match(exchange, state->kept.data, state->kept.length, more);

	if (progress == EXCHANGE_DONE)
		ftp_quit(&exchange->out, exchange->target);
	return progress;
}

/* Handles the server's confirmation of the transfer, the only sign of success for an empty file. */
static enum exchange_progress ftp_confirmed(struct exchange *exchange, const char *line,
					    size_t length)
{
	struct ftp_state *state = exchange->state;

	state->told = true;
	return state->whole ? ftp_match(exchange, false) : EXCHANGE_OPEN;
}

static const struct dialogue_step ftp_greeting[] = {{"220", ftp_quit, NULL}};
static const struct dialogue_step ftp_login[] = {
	{"220", ftp_user, NULL}, {"331", ftp_password, NULL}, {"230", ftp_quit, NULL}};
static const struct dialogue_step ftp_file[] = {
	{"220", ftp_user, NULL},   {"331", ftp_password, NULL},	   {"230", ftp_binary, NULL},
	{"200", ftp_listen, NULL}, {"22", ftp_retrieve, ftp_open}, {"1", NULL, NULL},
	{"2", NULL, ftp_confirmed}};

static enum exchange_progress ftp_receive(struct exchange *exchange, bool end)
{
	static const struct dialogue plain = {ftp_greeting, ARRAY_SIZE(ftp_greeting),
					      .continued = true};
	static const struct dialogue full = {ftp_login, ARRAY_SIZE(ftp_login), .continued = true};
	static const struct dialogue file = {ftp_file, ARRAY_SIZE(ftp_file), .continued = true};
	const struct check *check = exchange->target->check;

	if (!check->login)
		return dialogue_receive(&plain, exchange, end);
	return dialogue_receive(check->request ? &file : &full, exchange, end);
}

static enum exchange_progress ftp_receive_second(struct exchange *exchange, const char *bytes,
						 size_t length, int error)
{
	struct ftp_state *state = exchange->state;
	struct buf *kept = &state->kept;
	const size_t room = FTP_KEPT_MAX - kept->length;

	if (error)
		return exchange_finish(exchange, OUTCOME_CUT, "the FTP file transfer failed: %s",
				       strerror(error));
	if (length && !exchange->target->pattern)
		return ftp_match(exchange, false);
	buf_add(kept, bytes, length < room ? length : room);
	if (buf_error(kept))
		return exchange_finish(exchange, OUTCOME_NONE, "out of memory");
	state->whole = !length;
	/*
	 * If no data arrived, the file is empty or the server refused it: wait for its reply on the
	 * control connection to tell which.
	 */
	if (state->whole)
		return kept->length || state->told ? ftp_match(exchange, false) : EXCHANGE_OPEN;
	/* Match again only when the data has doubled, to avoid quadratic work on slow input. */
	if (kept->length < 2 * state->matched || kept->length == state->matched)
		return EXCHANGE_OPEN;
	state->matched = kept->length;
	return ftp_match(exchange, kept->length < FTP_KEPT_MAX);
}

static enum exchange_progress ftp_begin(struct exchange *exchange)
{
	((struct ftp_state *)exchange->state)->kept = BUF_INIT;
	return EXCHANGE_OPEN;
}

static void ftp_release(void *state)
{
	buf_release(&((struct ftp_state *)state)->kept);
}

const struct kind kind_ftp = {
	.name = "ftp",
	.port = 21,
	.tls_port = 990,
	.transport = TRANSPORT_TCP,
	.state_size = sizeof(struct ftp_state),
	.begin = ftp_begin,
	.receive = ftp_receive,
	.receive_second = ftp_receive_second,
	.release = ftp_release,
};
