/* SPDX-License-Identifier: BSD-3-Clause */
/* A line-based dialogue in which the server speaks first: SMTP, FTP, IMAP, POP. Does no I/O. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "ipvs/check/exchange.h"

struct dialogue_step {
	const char *expect; /* prefix of the expected reply */
	void (*send)(struct buf *out, const struct target *target); /* next command, or NULL */
	/*
	 * Evaluates the reply before send() is called; may be NULL. If it returns EXCHANGE_OPEN,
	 * the check continues, even after the last step.
	 */
	enum exchange_progress (*then)(struct exchange *exchange, const char *line, size_t length);
};

struct dialogue {
	const struct dialogue_step *steps;
	size_t count;
	const char *untagged; /* prefix of lines to skip ("* " in IMAP), or NULL */
	bool continued;	      /* multi-line replies: "250-" continues, "250 " is the last line */
};

/*
 * Processes the complete lines received so far; exchange->stage is the current step. An unexpected
 * reply fails the check and becomes the outcome's reason. The reply to the last step's command
 * (such as QUIT) is not awaited.
 */
enum exchange_progress dialogue_receive(const struct dialogue *dialogue, struct exchange *exchange,
					bool end);
