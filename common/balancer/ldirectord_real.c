// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/ldirectord_real.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/num.h"
#include "balancer/host_name.h"
#include "balancer/hosts_file.h"
#include "balancer/ldirectord_check.h"
#include "balancer/ldirectord_value.h"
#include "balancer/memory.h"

#define LD_BLANKS " \t"
#define LD_PARTS " \t,"
#define LD_RANGE_MAX 4096 /* maximum number of servers in an address range */
#define LD_WEIGHT_MAX 65535

/* The real= line being parsed. */
struct ld_real {
	const struct ld_virtual *virtual;
	struct reading at; /* position of the line in the file */
	struct intent_service *service;
	struct intent_server server;
	struct check check;
	uint16_t port; /* as configured; 0 if omitted */
};

/* Options after the address ---------------------------------------------------------------- */

/*
 * Parses "REQUEST", "ANSWER". The answer starts at the last quote that follows a comma or a space.
 */
static int ld_texts(struct ld_real *real, const char *text, const char *end)
{
	struct intent *intent = real->at.intent;
	const char *second = end - 1, *first = text;

	while (second > text && !(*second == '"' && strchr(LD_PARTS, second[-1])))
		second--;
	for (first = second - 1; first > text && strchr(LD_PARTS, *first);)
		first--;
	if (second <= text || first <= text || *first != '"')
		return reading_fault(
			&real->at,
			"a real server's check must be written as \"REQUEST\", \"ANSWER\", each in quotes");
	if (first - text > 1 && text[1] == '/')
		reading_remark(
			&real->at,
			"this server's request and answer are used, although ldirectord ignores them if the request starts with /");
	return ld_check_set_texts(
		real->virtual, &real->at,
		first - text > 1 ? memory_text(intent, text + 1, (size_t)(first - text - 1)) : NULL,
		end - second > 1 ? memory_text(intent, second + 1, (size_t)(end - second - 1)) :
				   NULL,
		&real->check);
}

/* Parses "l:5" or "u:10", optionally in angle brackets as in ldirectord's manual. */
static bool ld_threshold(const char *word, struct ipvs_server *server)
{
	const bool brackets = *word == '<';
	char which, digits[12], end[3] = "";
	long long value;

	word += brackets;
	if (sscanf(word, "%c:%10[0-9]%2s", &which, digits, end) < 2 ||
	    strcmp(end, brackets ? ">" : "") != 0 || num_parse(digits, 0, UINT32_MAX, &value))
		return false;
	if (which == 'l')
		server->lower = (uint32_t)value;
	else if (which == 'u')
		server->upper = (uint32_t)value;
	return which == 'l' || which == 'u';
}

/* The kernel rejects a lower threshold above the upper one, even if that is 0 (unlimited). */
static int ld_check_thresholds(const struct ld_real *real, struct ipvs_server *server)
{
	if (server->lower <= server->upper)
		return 0;
	if (server->upper)
		return reading_fault(&real->at,
				     "the lower threshold l:%u is above the upper threshold u:%u",
				     server->lower, server->upper);
	reading_remark(&real->at, "l:%u has no effect without u:", server->lower);
	server->lower = 0;
	return 0;
}

static bool ld_is_number(const char *word)
{
	return word && isdigit((unsigned char)*word);
}

/* Parses the thresholds and the weight. ldirectord takes the first number as the weight. */
static int ld_words(struct ld_real *real, const char *const *words)
{
	struct ipvs_server *s = &real->server.server;
	bool weighed = false;

	for (; *words; words++) {
		long weight = 0;

		if (ld_threshold(*words, s))
			continue;
		if (!weighed && ld_is_number(words[0])) {
			if (reading_number(&real->at, "a weight", *words, 0, LD_WEIGHT_MAX,
					   &weight))
				return -EINVAL;
			s->weight = (int)weight;
			weighed = true;
		} else if (weighed || !ld_is_number(words[1])) {
			return reading_fault(
				&real->at,
				"unexpected '%.60s': %s may be followed by a weight, l:NUMBER and u:NUMBER",
				*words, "gate, masq or ipip");
		} else if (strcmp(*words, "-w") != 0) {
			reading_remark(&real->at, "'%.60s' before the weight is ignored", *words);
		}
	}
	return ld_check_thresholds(real, s);
}

/* Parses the text after the address: gate|masq|ipip [WEIGHT] ["REQUEST", "ANSWER"] [l:N] [u:N]. */
static int ld_rest(struct ld_real *real, const char *text)
{
	struct intent *intent = real->at.intent;
	char *plain = memory_take(intent, strlen(text) + 1);
	char *quote, *end;
	const char *const *words;

	if (!plain)
		return -ENOMEM;
	memcpy(plain, text, strlen(text));
	quote = strchr(plain, '"');
	end = quote ? strrchr(plain, '"') : NULL;
	if (quote && ld_texts(real, quote, end))
		return -EINVAL;
	if (quote)
		memset(quote, ' ', (size_t)(end - quote) + 1);
	for (char *comma = strchr(plain, ','); comma; comma = strchr(comma, ','))
		*comma = ' ';
	words = memory_words(intent, plain);
	if (!words)
		return reading_fault(&real->at,
				     "a real server needs gate, masq or ipip after its address");
	if (reading_forward(&real->at, words[0], &real->server.server))
		return -EINVAL;
	return ld_words(real, words + 1);
}

/* The servers ---------------------------------------------------------------------------------- */

/* Returns the entry to fill. As in ldirectord, the last definition of a duplicate server wins. */
static struct intent_server *ld_place(const struct ld_real *real)
{
	struct intent_server *there = reading_find_server(&real->at, real->service, &real->server);

	if (!there)
		return reading_add_server(&real->at, real->service, false);
	reading_remark(&real->at, "duplicate real server: this line replaces the earlier one");
	return there;
}

static int ld_put(struct ld_real *real)
{
	struct intent_server *place = ld_place(real);

	if (!place)
		return -ENOMEM;
	*place = real->server;
	return real->check.kind == CHECK_ON ? 0 : reading_add_check(&real->at, place, &real->check);
}

/* Ranges --------------------------------------------------------------------------------------- */

static bool ld_known_address(const char *host, struct inet *ret_address)
{
	if (host_name_is_valid(host))
		return !hosts_file_find(host, AF_INET, ret_address);
	return !inet_parse(host, ret_address) && ret_address->family == AF_INET &&
	       ret_address->prefix == INET_NO_PREFIX;
}

static uint32_t ld_host_order(const struct inet *address)
{
	uint32_t bytes;

	memcpy(&bytes, address->bytes, sizeof(bytes));
	return ntohl(bytes);
}

/* Adds a server for each IPv4 address from `first` to `last`. */
static int ld_addresses(struct ld_real *real, const struct inet *first, const struct inet *last)
{
	const uint32_t from = ld_host_order(first), to = ld_host_order(last);
	int r = 0;

	if (from > to || to - from >= LD_RANGE_MAX)
		return reading_fault(
			&real->at,
			"an address range must be ascending and contain at most %d servers",
			LD_RANGE_MAX);
	for (uint32_t i = 0; !r && i <= to - from; i++) {
		const uint32_t bytes = htonl(from + i);

		real->server.server.address = inet_from_bytes(AF_INET, &bytes);
		r = ld_put(real);
	}
	return r;
}

/* Finds the digits that end the first label, as in "sql07.example.org". Returns their offset. */
static size_t ld_digits(const char *name, size_t *ret_length)
{
	const size_t label = strcspn(name, ".");
	size_t at = label;

	while (at && isdigit((unsigned char)name[at - 1]))
		at--;
	*ret_length = label - at;
	return at;
}

/* Expands a range such as "sql01->sql03" that is not in /etc/hosts into names to resolve later. */
static int ld_names(struct ld_real *real, const char *first, const char *last)
{
	size_t digits, last_digits;
	const size_t at = ld_digits(first, &digits), last_at = ld_digits(last, &last_digits);
	long from = 0, to = -1;
	char name[HOST_NAME_LENGTH_MAX];
	int r = 0;

	if (at == last_at && digits && digits < 7 && last_digits && last_digits < 7 &&
	    !strncmp(first, last, at) && !strcmp(first + at + digits, last + at + last_digits)) {
		from = strtol(first + at, NULL, 10);
		to = strtol(last + at, NULL, 10);
	}
	if (from > to || to - from >= LD_RANGE_MAX)
		return reading_fault(
			&real->at,
			"%.60s->%.60s is not a valid range: use addresses, or one line per server",
			first, last);
	reading_remark(&real->at, "the names from %.60s to %.60s will be resolved individually",
		       first, last);
	for (; !r && from <= to; from++) {
		(void)snprintf(name, sizeof(name), "%.*s%0*ld%s", (int)at, first, (int)digits, from,
			       first + at + digits);
		r = reading_host(&real->at, name, &real->server);
		if (!r)
			r = ld_put(real);
	}
	return r;
}

static int ld_range(struct ld_real *real, const char *first, const char *last)
{
	struct inet from, to;

	if (ld_known_address(first, &from) && ld_known_address(last, &to))
		return ld_addresses(real, &from, &to);
	return ld_names(real, first, last);
}

/* The address ---------------------------------------------------------------------------------- */

/* Removes the port from "HOST:PORT" and the brackets from "[HOST]", leaving the host in *host. */
static int ld_split(struct ld_real *real, char **host)
{
	char *end = **host == '[' ? strchr(*host, ']') : *host;
	char *colon = end ? strchr(end, ':') : NULL;
	struct inet address;

	if (!inet_parse(*host, &address))
		return 0;
	if (**host == '[' && end) {
		*end = '\0';
		(*host)++;
	}
	if (!colon)
		return 0;
	*colon++ = '\0';
	if (*colon == ':') { /* a typing error found in ldirectord's own examples */
		reading_remark(&real->at, "'::' is read as ':'");
		colon++;
	}
	return ld_value_port(&real->at, colon, real->virtual->service.key.protocol, &real->port);
}

static int ld_address(struct ld_real *real, char *text)
{
	char *last = strstr(text, "->");
	int r;

	if (last) {
		*last = '\0';
		last += 2;
	}
	r = ld_split(real, last ? &last : &text);
	if (r)
		return r;
	real->server.server.port = real->port ? real->port : real->service->service.key.port;
	ld_check_set_port(real->virtual, &real->at, real->port, &real->check);
	if (last)
		return ld_range(real, text, last);
	r = reading_host(&real->at, text, &real->server);
	return r ? r : ld_put(real);
}

int ld_real_add(const struct ld_virtual *virtual, const struct ld_text *line, bool quiescent,
		const struct check *check, struct intent_service *service)
{
	const size_t length = strcspn(line->text, LD_BLANKS);
	struct ld_real real = {.virtual = virtual,
			       .at = virtual->at,
			       .service = service,
			       .server = {.quiescent = quiescent, .server = {.weight = 1}},
			       .check = *check};
	char *address = memory_take(virtual->at.intent, length + 1);
	int r;

	if (!address)
		return -ENOMEM;
	memcpy(address, line->text, length);
	real.at.line = line->line;
	r = ld_rest(&real, line->text + length);
	return r ? r : ld_address(&real, address);
}
