// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/check/dialogue.h"

#include <string.h>

#define DIALOGUE_LINE_MAX 4096 /* bytes */

static bool dialogue_begins(const char *line, size_t length, const char *with)
{
	return length >= strlen(with) && !memcmp(line, with, strlen(with));
}

/* Returns whether to skip the line: it is untagged, or not the last of a multi-line reply. */
static bool dialogue_passes(const struct dialogue *dialogue, const struct dialogue_step *step,
			    const char *line, size_t length)
{
	if (dialogue->continued && length > 3 && line[3] == '-' &&
	    dialogue_begins(line, length, step->expect))
		return true;
	/* The inner lines of a multi-line FTP reply need not start with the code. */
	if (dialogue->continued && length && (*line < '0' || *line > '9'))
		return true;
	return dialogue->untagged && dialogue_begins(line, length, dialogue->untagged) &&
	       !dialogue_begins(step->expect, strlen(step->expect), dialogue->untagged);
}

static enum exchange_progress dialogue_step(const struct dialogue *dialogue,
					    struct exchange *exchange, const char *line,
					    size_t length)
{
	const struct dialogue_step *step = &dialogue->steps[exchange->stage];

	if (!dialogue_begins(line, length, step->expect))
		return exchange_finish(exchange, OUTCOME_STATUS, "%.*s", (int)length, line);
	exchange->stage++;
	if (step->then && step->then(exchange, line, length) == EXCHANGE_DONE)
		return EXCHANGE_DONE;
	if (step->send)
		step->send(&exchange->out, exchange->target);
	if (!step->then && (size_t)exchange->stage == dialogue->count)
		return exchange_finish(exchange, OUTCOME_OK, "%.*s", (int)length, line);
	return EXCHANGE_OPEN;
}

enum exchange_progress dialogue_receive(const struct dialogue *dialogue, struct exchange *exchange,
					bool end)
{
	size_t at = 0, length, whole;

	while ((size_t)exchange->stage < dialogue->count &&
	       exchange_line(exchange, at, &length, &whole)) {
		const char *line = exchange->in.data + at;

		if (!dialogue_passes(dialogue, &dialogue->steps[exchange->stage], line, length) &&
		    dialogue_step(dialogue, exchange, line, length) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
		at += whole;
	}
	exchange_consume(exchange, at);
	if (exchange->in.length > DIALOGUE_LINE_MAX)
		return exchange_finish(exchange, OUTCOME_DAMAGED,
				       "a response line is longer than %d bytes",
				       DIALOGUE_LINE_MAX);
	if (!end)
		return EXCHANGE_OPEN;
	return exchange_finish(exchange, OUTCOME_CUT,
			       "the connection closed before the response was complete");
}
