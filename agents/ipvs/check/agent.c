// SPDX-License-Identifier: BSD-3-Clause
/*
 * Queries an agent program on the server, as HAProxy's agent-check does. The agent replies with one
 * line of words separated by spaces, commas or tabs: "up", "ready", "down", "failed", "stopped",
 * "drain", "maint", "75%", or "maxconn:30" (ignored). Text after a '#' is the reason.
 */

#include <string.h>
#include <strings.h>

#include "base/num.h"
#include "ipvs/check/kind.h"

#define AGENT_CHECK_LINE_MAX 1024 /* bytes */

static enum exchange_progress agent_check_begin(struct exchange *exchange)
{
	const char *request = exchange->check_target->check->request;

	if (request && *request)
		buf_addf(&exchange->out, "%s\n", request);
	return EXCHANGE_IN_PROGRESS;
}

/* Applies one word of the reply. Returns false if it is unknown. */
static bool agent_check_parse_word(struct exchange *exchange, char *word)
{
	const size_t length = strlen(word);
	struct probe_outcome *outcome = &exchange->outcome;
	long long percent;

	if (!strcasecmp(word, "down") || !strcasecmp(word, "failed") ||
	    !strcasecmp(word, "stopped")) {
		outcome->code = OUTCOME_BAD_STATUS;
	} else if (!strcasecmp(word, "drain") || !strcasecmp(word, "maint")) {
		outcome->weight = 0;
		outcome->weight_is_percent = true;
	} else if (length > 1 && word[length - 1] == '%') {
		word[length - 1] = '\0';
		if (num_parse(word, 0, 25600, &percent))
			return false;
		if (outcome->weight != 0)
			outcome->weight = percent > 100 ? 100 : (int)percent;
		outcome->weight_is_percent = true;
	} else {
		return !strcasecmp(word, "up") || !strcasecmp(word, "ready") ||
		       !strncasecmp(word, "maxconn:", 8);
	}
	return true;
}

static enum exchange_progress agent_check_parse_line(struct exchange *exchange, char *line)
{
	static const char separators[] = " ,\t\r";
	char *reason = strchr(line, '#');
	size_t words = 0;

	if (reason)
		*reason++ = '\0';
	exchange->outcome = (struct probe_outcome){.code = OUTCOME_OK, .weight = OUTCOME_NO_WEIGHT};
	for (char *next = NULL, *word = strtok_r(line, separators, &next); word;
	     word = strtok_r(NULL, separators, &next), words++)
		if (!agent_check_parse_word(exchange, word)) {
			exchange->outcome = OUTCOME_INIT;
			return exchange_finish(exchange, OUTCOME_MALFORMED,
					       "unknown word \"%s\" in the agent's response", word);
		}
	if (!words)
		return exchange_fail_malformed(exchange, "the agent's response is empty");
	return exchange_finish(exchange, exchange->outcome.code, "%s", reason ? reason : "");
}

static enum exchange_progress agent_check_receive(struct exchange *exchange, bool end)
{
	size_t length = exchange->in.length, total;

	if (!exchange_find_line(exchange, 0, &length, &total) && !end &&
	    length < AGENT_CHECK_LINE_MAX)
		return EXCHANGE_IN_PROGRESS;
	if (length >= AGENT_CHECK_LINE_MAX || memchr(exchange->in.data, '\0', length))
		return exchange_fail_malformed(
			exchange, "the agent's response is too long or contains a NUL");
	if (length < exchange->in.length)
		exchange->in.data[length] = '\0';
	return agent_check_parse_line(exchange, exchange->in.data);
}

const struct check_type check_type_agent = {
	.name = "agent",
	.transport = TRANSPORT_TCP,
	.begin = agent_check_begin,
	.receive = agent_check_receive,
};
