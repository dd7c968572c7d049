// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/keepalived_parser.h"

#include <ctype.h>
#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>
#include <unistd.h>

#include "balancer/pool.h"
#include "base/num.h"

/* Values --------------------------------------------------------------------------------------- */

#define DURATION_MAX_MS 86400000LL

void *ka_field(const struct ka_parser *ka)
{
	char *object;

	memcpy(&object, (const char *)ka + ka->keyword->object, sizeof(object));
	return object + ka->keyword->offset;
}

static void store_integer(const struct ka_parser *ka, long long number)
{
	void *field = ka_field(ka);

	if (ka->keyword->size == sizeof(bool))
		*(bool *)field = number;
	else if (ka->keyword->size == sizeof(uint16_t))
		*(uint16_t *)field = (uint16_t)number;
	else if (ka->keyword->size == sizeof(uint32_t))
		*(uint32_t *)field = (uint32_t)number;
	else
		*(long long *)field = number;
}

const char *ka_line_value(struct ka_parser *ka, const struct ka_line *line)
{
	if (line->count < 2) {
		(void)reader_error(ka->at, "%.40s needs a value", line->words[0]);
		return NULL;
	}
	if (line->count > 2)
		reader_warn(ka->at, "'%.60s' is ignored: %s takes one value", line->words[2],
			    line->words[0]);
	return line->words[1];
}

int ka_set_string(struct ka_parser *ka, const char *value)
{
	*(const char **)ka_field(ka) = value;
	return 0;
}

int ka_read_string(struct ka_parser *ka, const struct ka_line *line)
{
	if (line->count > 1)
		return ka_set_string(ka, ka_line_value(ka, line));
	reader_warn(ka->at, "%s is ignored: it has no value", ka->keyword->name);
	return 0;
}

static void warn_invalid(struct ka_parser *ka, const struct ka_keyword *key, const char *expected,
			 const char *text)
{
	if (key->default_text)
		reader_warn(ka->at,
			    "%s must be %s, not '%.40s': the value is ignored (default: %s)",
			    key->name, expected, text, key->default_text);
	else
		reader_warn(ka->at, "%s must be %s, not '%.40s': the value is ignored", key->name,
			    expected, text);
}

bool ka_parse_number(struct ka_parser *ka, const struct ka_keyword *key, const char *text,
		     long long min, long long max, long long *ret_number)
{
	const size_t digits = strspn(text, "0123456789");
	const long long number = digits < 18 ? strtoll(text, NULL, 10) : -1;
	char range[80];

	if (number >= min && number <= max && (digits || !min)) {
		/* keepalived uses the leading digits, or 0 if there are none. */
		if (text[digits] || !digits)
			reader_warn(ka->at, "%s: '%.40s' is not a number and is read as %lld",
				    key->name, text, number);
		*ret_number = number;
		return true;
	}
	(void)snprintf(range, sizeof(range), "a number from %lld to %lld", min, max);
	warn_invalid(ka, key, range, text);
	return false;
}

int ka_set_number(struct ka_parser *ka, const char *value)
{
	long long number;

	if (ka_parse_number(ka, ka->keyword, value, ka->keyword->min, ka->keyword->max, &number))
		store_integer(ka, number);
	return 0;
}

/* Parses seconds such as "5", "0.5" or "2.". Returns milliseconds, or -1. */
static long long parse_seconds(const char *text)
{
	char *end;
	long long seconds, fraction = 0;

	if (!isdigit((unsigned char)*text) && *text != '.')
		return -1;
	seconds = strtoll(text, &end, 10);
	if (*end == '.') {
		long long weight = 100;

		for (end++; isdigit((unsigned char)*end); end++, weight /= 10)
			fraction += (*end - '0') * weight;
	}
	return *end || seconds > DURATION_MAX_MS ? -1 : seconds * 1000 + fraction;
}

int ka_set_duration(struct ka_parser *ka, const char *value)
{
	const struct ka_keyword *key = ka->keyword;
	long long time = parse_seconds(value);

	if (time < 0 && !num_parse_duration(value, &time) && time >= key->min)
		reader_warn(ka->at,
			    "%s: '%.40s' is read as %lld ms; keepalived does not accept units",
			    key->name, value, time);
	/* keepalived counts microseconds, so a value below 1 ms is valid. */
	if (!time && key->min && strpbrk(value, "123456789"))
		time = key->min;
	if (time < key->min) {
		warn_invalid(ka, key, key->min ? "a positive number of seconds" : "seconds", value);
		return 0;
	}
	if (time > DURATION_MAX_MS)
		reader_warn(ka->at, "%s is reduced to the maximum of one day", key->name);
	store_integer(ka, time > DURATION_MAX_MS ? DURATION_MAX_MS : time);
	return 0;
}

int ka_read_boolean(struct ka_parser *ka, const struct ka_line *line)
{
	static const char *const words[] = {"false", "true", "off", "on", "no", "yes"};
	const char *text = line->count > 1 ? line->words[1] : "true";

	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (!strcmp(text, words[i])) {
			store_integer(ka, i % 2 == 1);
			return 0;
		}
	warn_invalid(ka, ka->keyword, "true or false", text);
	return 0;
}

int ka_read_flag(struct ka_parser *ka, const struct ka_line *line)
{
	store_integer(ka, true);
	return 0;
}

bool ka_parse_address(const char *text, struct inet *ret_address)
{
	return ipvs_parse_address(text, strcspn(text, "-/"), ret_address);
}

bool ka_parse_port(struct ka_parser *ka, const char *text, uint16_t *ret_port)
{
	const struct servent *found;
	char *end;
	unsigned long port;

	*ret_port = 0;
	if (!text)
		return true;
	port = strtoul(text, &end, 10);
	if (isdigit((unsigned char)*text) && port <= UINT16_MAX) {
		if (*end)
			reader_warn(ka->at, "port '%.40s' is read as %lu", text, port);
		*ret_port = (uint16_t)port;
		return true;
	}
	found = isalpha((unsigned char)*text) ? getservbyname(text, NULL) : NULL;
	if (!found)
		return false;
	*ret_port = ntohs((uint16_t)found->s_port);
	reader_warn(ka->at, "port %.40s is read as %u; keepalived accepts only port numbers", text,
		    *ret_port);
	return true;
}

/* Searches keepalived's default path for a program. Returns its full path, or NULL. */
static const char *find_program(struct ka_parser *ka, const char *name)
{
	static const char *const directories[] = {"/usr/local/sbin", "/usr/local/bin", "/usr/sbin",
						  "/usr/bin",	     "/sbin",	       "/bin"};
	char path[256];

	for (size_t i = 0; !strchr(name, '/') && i < ARRAY_SIZE(directories); i++)
		if (snprintf(path, sizeof(path), "%s/%s", directories[i], name) <
			    (int)sizeof(path) &&
		    !access(path, X_OK))
			return pool_strdup(ka->at->lb_config, path);
	return NULL;
}

int ka_parse_program(struct ka_parser *ka, const struct ka_line *line,
		     const char *const **ret_command, const char **ret_user)
{
	const char *const *words = ka_split_quoted(ka->at->lb_config, line->text);
	const char **command;
	const char *path = NULL;

	*ret_user = NULL;
	if (!words)
		return -ENOMEM;
	if (!words[0] || !words[1])
		return reader_error(ka->at, "%s needs a program", line->words[0]);
	command = ka_split_quoted(ka->at->lb_config, words[1]);
	if (!command)
		return -ENOMEM;
	*ret_user = words[2];
	if (command[0] && command[0][0])
		path = command[0][0] == '/' ? command[0] : find_program(ka, command[0]);
	if (!path) {
		reader_warn(ka->at, "%s is ignored: cannot find program '%.80s'", line->words[0],
			    words[1]);
		return 0;
	}
	command[0] = path;
	*ret_command = command;
	return 0;
}

int ka_read_weight_factor(struct ka_parser *ka, const struct ka_line *line)
{
	const char *value = line->count > 1 ? line->words[1] : ka_line_value(ka, line);
	const bool minus = value && value[0] == '-';
	const bool reverse = line->count > 2 && !strcmp(line->words[2], "reverse");
	long long weight;

	if (!value)
		return -EINVAL;
	if (!ka_parse_number(ka, ka->keyword, value + minus, 0, INT32_MAX, &weight))
		return 0;
	value = pool_format(ka->at->lb_config, "%s%lld", minus != reverse ? "-" : "", weight);
	return value ? ka_set_string(ka, value) : -ENOMEM;
}

/* Blocks --------------------------------------------------------------------------------------- */

#define SUGGESTION_LENGTH_MAX 40 /* longest word for which a correction is suggested */

const struct ka_line *ka_next_line(struct ka_parser *ka)
{
	const struct ka_line *line;

	if (ka->next == ka->lines.count)
		return NULL;
	line = &ka->lines.items[ka->next++];
	ka->at->file = line->file;
	ka->at->line = line->line;
	return line;
}

static void skip_block(struct ka_parser *ka)
{
	const struct ka_line *line;

	for (int depth = 1; depth && (line = ka_next_line(ka));)
		depth += line->opens_block ? 1 : line->closes_block ? -1 : 0;
}

static const struct ka_keyword *find_keyword(const struct ka_block_type *type, const char *name)
{
	for (const struct ka_keyword *const *keys = type->keys; *keys; keys++)
		for (const struct ka_keyword *key = *keys; key->name; key++)
			if (!strcmp(key->name, name))
				return key;
	return NULL;
}

/* Returns the case-insensitive edit distance. `b` has at most SUGGESTION_LENGTH_MAX characters. */
static size_t edit_distance(const char *a, const char *b)
{
	size_t row[SUGGESTION_LENGTH_MAX + 1];
	const size_t length = strlen(b);

	for (size_t i = 0; i <= length; i++)
		row[i] = i;
	for (; *a; a++) {
		size_t before = row[0]++;

		for (size_t i = 1; i <= length; i++) {
			const size_t changed = before + (strncasecmp(a, b + i - 1, 1) != 0);

			before = row[i];
			row[i] = MIN(changed, MIN(row[i], row[i - 1]) + 1);
		}
	}
	return row[length];
}

static const char *suggest_keyword(const struct ka_block_type *type, const char *word)
{
	const size_t length = strlen(word);
	size_t best = length / 3 + 1;
	const char *found = NULL;

	if (length > SUGGESTION_LENGTH_MAX)
		return NULL;
	for (const struct ka_keyword *const *keys = type->keys; *keys; keys++)
		for (const struct ka_keyword *key = *keys; key->name; key++) {
			/*
			 * Treat a keyword that is part of the word as a close match, such as
			 * "retry" in "nb_get_retry".
			 */
			const size_t distance = strlen(key->name) > 4 && strstr(word, key->name) ?
							1 :
							edit_distance(key->name, word);

			if (distance < best) {
				best = distance;
				found = key->name;
			}
		}
	return found;
}

/* Skips an unknown keyword as keepalived does, with a warning. */
static int skip_unknown_keyword(struct ka_parser *ka, const struct ka_line *line)
{
	const char *word = line->words[0];
	const char *similar = suggest_keyword(ka->level->type, word);
	const struct ka_block_type *const *type = ka_block_types;

	while (*type && !find_keyword(*type, word))
		type++;
	if (similar)
		reader_warn(ka->at, "ignoring unknown keyword '%.60s': did you mean %s?", word,
			    similar);
	else if (*type && (*type)->name)
		reader_warn(ka->at, "ignoring misplaced keyword '%.60s': it belongs in %s", word,
			    (*type)->name);
	else
		reader_warn(ka->at, "ignoring unknown keyword '%.60s'", word);
	return ka_skip(ka, line);
}

/* Returns whether the line opens a block of an outer level, which means that a } is missing. */
static bool opens_outer_block(const struct ka_parser *ka, const struct ka_line *line)
{
	if (!line->opens_block || find_keyword(ka->level->type, line->words[0]))
		return false;
	for (const struct ka_open_block *level = ka->level->parent; level; level = level->parent)
		if (find_keyword(level->type, line->words[0]))
			return true;
	return false;
}

static int parse_line(struct ka_parser *ka, const struct ka_line *line)
{
	const struct ka_keyword *key = find_keyword(ka->level->type, line->words[0]);
	const char *value;

	if (!key)
		return skip_unknown_keyword(ka, line);
	ka->keyword = key;
	if (key->block)
		return ka_parse_block(ka, key->block, line);
	if (key->read)
		return key->read(ka, line);
	value = ka_line_value(ka, line);
	return value ? key->set(ka, value) : -EINVAL;
}

int ka_parse_body(struct ka_parser *ka, const struct ka_block_type *type)
{
	struct ka_open_block *level = pool_alloc(ka->at->lb_config, sizeof(*level));
	const struct reader begin = *ka->at;
	const struct ka_line *line;
	int r = 0;

	if (!level)
		return -ENOMEM;
	*level = (struct ka_open_block){.type = type, .parent = ka->level};
	ka->level = level;
	/* Mark the opening brace as consumed, even if no line of the block is read. */
	if (level->parent)
		ka->lines.items[ka->next - 1].opens_block = false;
	while (!r && (line = ka_next_line(ka))) {
		const size_t next = ka->next;

		if (line->closes_block && level->parent)
			break;
		if (line->closes_block) {
			reader_warn(ka->at, "ignoring an unmatched }");
			continue;
		}
		if (opens_outer_block(ka, line)) {
			reader_warn(
				ka->at,
				"a } is missing before this line: assuming that %s from line %d ends here",
				type->name, begin.line);
			ka->next--;
			break;
		}
		r = parse_line(ka, line);
		if (line->opens_block && ka->next == next) {
			if (!r)
				reader_warn(ka->at,
					    "ignoring the block after %s, which does not take one",
					    line->words[0]);
			skip_block(ka);
		}
		r = reader_recover(ka->at, r);
	}
	if (!r && !line && level->parent)
		reader_warn(&begin,
			    "a } is missing: assuming that the block ends at the end of the file");
	ka->level = level->parent;
	return r;
}

int ka_parse_block(struct ka_parser *ka, const struct ka_block_type *type,
		   const struct ka_line *line)
{
	const struct ka_line *next = ka->next < ka->lines.count ? &ka->lines.items[ka->next] : NULL;

	if (line->opens_block)
		return ka_parse_body(ka, type);
	if (next && !next->closes_block && find_keyword(type, next->words[0]) &&
	    !find_keyword(ka->level->type, next->words[0])) {
		reader_warn(ka->at, "a { is missing after %s", line->words[0]);
		return ka_parse_body(ka, type);
	}
	reader_warn(ka->at, "%s is not followed by a block", line->words[0]);
	return 0;
}

int ka_ignore(struct ka_parser *ka, const struct ka_line *line)
{
	reader_warn(ka->at, "%s has no effect: %s", line->words[0], ka->keyword->note);
	return ka_skip(ka, line);
}

int ka_skip(struct ka_parser *ka, const struct ka_line *line)
{
	if (line->opens_block)
		skip_block(ka);
	return 0;
}

void keepalived_keywords(keyword_visitor visit, void *data)
{
	for (const struct ka_block_type *const *type = ka_block_types; *type; type++)
		for (const struct ka_keyword *const *keys = (*type)->keys; *keys; keys++)
			for (const struct ka_keyword *key = *keys; key->name; key++) {
				const bool ignored = key->read == ka_ignore || key->read == ka_skip;
				const struct keyword keyword = {
					.block = (*type)->name,
					.name = key->name,
					.use = ignored ? KEYWORD_IGNORED : KEYWORD_SUPPORTED,
					.default_text = key->default_text,
					.note = key->note,
				};

				visit(&keyword, data);
			}
}
