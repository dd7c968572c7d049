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

void *keyword_value_field(const struct keepalived_parser *p)
{
	char *object;

	memcpy(&object, (const char *)p + p->keyword->struct_pointer_offset, sizeof(object));
	return object + p->keyword->field_offset;
}

static void store_keyword_integer(const struct keepalived_parser *p, long long number)
{
	void *field = keyword_value_field(p);

	if (p->keyword->field_size == sizeof(bool))
		*(bool *)field = number;
	else if (p->keyword->field_size == sizeof(uint16_t))
		*(uint16_t *)field = (uint16_t)number;
	else if (p->keyword->field_size == sizeof(uint32_t))
		*(uint32_t *)field = (uint32_t)number;
	else
		*(long long *)field = number;
}

const char *line_single_value(struct keepalived_parser *p, const struct keepalived_line *line)
{
	if (line->word_count < 2) {
		(void)reader_error(p->reader, "%.40s needs a value", line->words[0]);
		return NULL;
	}
	if (line->word_count > 2)
		reader_warn(p->reader, "'%.60s' is ignored: %s takes one value", line->words[2],
			    line->words[0]);
	return line->words[1];
}

int store_string(struct keepalived_parser *p, const char *value)
{
	*(const char **)keyword_value_field(p) = value;
	return 0;
}

int read_string_value(struct keepalived_parser *p, const struct keepalived_line *line)
{
	if (line->word_count > 1)
		return store_string(p, line_single_value(p, line));
	reader_warn(p->reader, "%s is ignored: it has no value", p->keyword->name);
	return 0;
}

static void warn_invalid_value(struct keepalived_parser *p, const struct keyword_def *key,
			       const char *expected, const char *text)
{
	if (key->default_text)
		reader_warn(p->reader,
			    "%s must be %s, not '%.40s': the value is ignored (default: %s)",
			    key->name, expected, text, key->default_text);
	else
		reader_warn(p->reader, "%s must be %s, not '%.40s': the value is ignored",
			    key->name, expected, text);
}

bool parse_lenient_number(struct keepalived_parser *p, const struct keyword_def *key,
			  const char *text, long long min, long long max, long long *ret_number)
{
	const size_t digits = strspn(text, "0123456789");
	const long long number = digits < 18 ? strtoll(text, NULL, 10) : -1;
	char range[80];

	if (number >= min && number <= max && (digits || !min)) {
		/* keepalived uses the leading digits, or 0 if there are none. */
		if (text[digits] || !digits)
			reader_warn(p->reader, "%s: '%.40s' is not a number and is read as %lld",
				    key->name, text, number);
		*ret_number = number;
		return true;
	}
	(void)snprintf(range, sizeof(range), "a number from %lld to %lld", min, max);
	warn_invalid_value(p, key, range, text);
	return false;
}

int store_number(struct keepalived_parser *p, const char *value)
{
	long long number;

	if (parse_lenient_number(p, p->keyword, value, p->keyword->min, p->keyword->max, &number))
		store_keyword_integer(p, number);
	return 0;
}

/* Parses seconds such as "5", "0.5" or "2.". Returns milliseconds, or -1. */
static long long parse_seconds_as_ms(const char *text)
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

int store_duration(struct keepalived_parser *p, const char *value)
{
	const struct keyword_def *key = p->keyword;
	long long time = parse_seconds_as_ms(value);

	if (time < 0 && !num_parse_duration(value, &time) && time >= key->min)
		reader_warn(p->reader,
			    "%s: '%.40s' is read as %lld ms; keepalived does not accept units",
			    key->name, value, time);
	/* keepalived counts microseconds, so a value below 1 ms is valid. */
	if (!time && key->min && strpbrk(value, "123456789"))
		time = key->min;
	if (time < key->min) {
		warn_invalid_value(p, key, key->min ? "a positive number of seconds" : "seconds",
				   value);
		return 0;
	}
	if (time > DURATION_MAX_MS)
		reader_warn(p->reader, "%s is reduced to the maximum of one day", key->name);
	store_keyword_integer(p, time > DURATION_MAX_MS ? DURATION_MAX_MS : time);
	return 0;
}

int read_boolean(struct keepalived_parser *p, const struct keepalived_line *line)
{
	static const char *const words[] = {"false", "true", "off", "on", "no", "yes"};
	const char *text = line->word_count > 1 ? line->words[1] : "true";

	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (!strcmp(text, words[i])) {
			store_keyword_integer(p, i % 2 == 1);
			return 0;
		}
	warn_invalid_value(p, p->keyword, "true or false", text);
	return 0;
}

int store_true(struct keepalived_parser *p, const struct keepalived_line *line)
{
	store_keyword_integer(p, true);
	return 0;
}

bool parse_lenient_address(const char *text, struct inet *ret_address)
{
	return ipvs_parse_address(text, strcspn(text, "-/"), ret_address);
}

bool parse_lenient_port(struct keepalived_parser *p, const char *text, uint16_t *ret_port)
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
			reader_warn(p->reader, "port '%.40s' is read as %lu", text, port);
		*ret_port = (uint16_t)port;
		return true;
	}
	found = isalpha((unsigned char)*text) ? getservbyname(text, NULL) : NULL;
	if (!found)
		return false;
	*ret_port = ntohs((uint16_t)found->s_port);
	reader_warn(p->reader, "port %.40s is read as %u; keepalived accepts only port numbers",
		    text, *ret_port);
	return true;
}

/* Searches keepalived's default path for a program. Returns its full path, or NULL. */
static const char *find_program(struct keepalived_parser *p, const char *name)
{
	static const char *const directories[] = {"/usr/local/sbin", "/usr/local/bin", "/usr/sbin",
						  "/usr/bin",	     "/sbin",	       "/bin"};
	char path[256];

	for (size_t i = 0; !strchr(name, '/') && i < ARRAY_SIZE(directories); i++)
		if (snprintf(path, sizeof(path), "%s/%s", directories[i], name) <
			    (int)sizeof(path) &&
		    !access(path, X_OK))
			return pool_strdup(p->reader->lb_config, path);
	return NULL;
}

int parse_script_command(struct keepalived_parser *p, const struct keepalived_line *line,
			 const char *const **ret_command, const char **ret_user)
{
	const char *const *words = keepalived_split_quoted(p->reader->lb_config, line->text);
	const char **command;
	const char *path = NULL;

	*ret_user = NULL;
	if (!words)
		return -ENOMEM;
	if (!words[0] || !words[1])
		return reader_error(p->reader, "%s needs a program", line->words[0]);
	command = keepalived_split_quoted(p->reader->lb_config, words[1]);
	if (!command)
		return -ENOMEM;
	*ret_user = words[2];
	if (command[0] && command[0][0])
		path = command[0][0] == '/' ? command[0] : find_program(p, command[0]);
	if (!path) {
		reader_warn(p->reader, "%s is ignored: cannot find program '%.80s'", line->words[0],
			    words[1]);
		return 0;
	}
	command[0] = path;
	*ret_command = command;
	return 0;
}

int read_weight_factor(struct keepalived_parser *p, const struct keepalived_line *line)
{
	const char *value = line->word_count > 1 ? line->words[1] : line_single_value(p, line);
	const bool minus = value && value[0] == '-';
	const bool reverse = line->word_count > 2 && !strcmp(line->words[2], "reverse");
	long long weight;

	if (!value)
		return -EINVAL;
	if (!parse_lenient_number(p, p->keyword, value + minus, 0, INT32_MAX, &weight))
		return 0;
	value = pool_format(p->reader->lb_config, "%s%lld", minus != reverse ? "-" : "", weight);
	return value ? store_string(p, value) : -ENOMEM;
}

/* Blocks --------------------------------------------------------------------------------------- */

#define MISSPELLING_LENGTH_MAX 40 /* longest word for which a correction is suggested */

const struct keepalived_line *parser_next_line(struct keepalived_parser *p)
{
	const struct keepalived_line *line;

	if (p->next_line_index == p->lines.count)
		return NULL;
	line = &p->lines.items[p->next_line_index++];
	p->reader->file_path = line->file;
	p->reader->line = line->line_number;
	return line;
}

static void skip_block(struct keepalived_parser *p)
{
	const struct keepalived_line *line;
	const struct config_reader begin = *p->reader;
	int depth = 1;

	while (depth && (line = parser_next_line(p)))
		depth += line->opens_block - line->closes_block;
	if (depth)
		reader_warn(&begin,
			    "a } is missing: the rest of the file is ignored with this block");
}

static const struct keyword_def *find_keyword(const struct block_type *type, const char *name)
{
	for (const struct keyword_def *const *keys = type->keyword_tables; *keys; keys++)
		for (const struct keyword_def *key = *keys; key->name; key++)
			if (!strcmp(key->name, name))
				return key;
	return NULL;
}

/* Returns the case-insensitive edit distance. `b` has at most MISSPELLING_LENGTH_MAX characters. */
static size_t edit_distance(const char *a, const char *b)
{
	size_t row[MISSPELLING_LENGTH_MAX + 1];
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

static const char *suggest_keyword(const struct block_type *type, const char *word)
{
	const size_t length = strlen(word);
	size_t best = length / 3 + 1;
	const char *found = NULL;

	if (length > MISSPELLING_LENGTH_MAX)
		return NULL;
	for (const struct keyword_def *const *keys = type->keyword_tables; *keys; keys++)
		for (const struct keyword_def *key = *keys; key->name; key++) {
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

static int skip_unknown_keyword(struct keepalived_parser *p, const struct keepalived_line *line)
{
	const char *word = line->words[0];
	const char *similar = suggest_keyword(p->open_block->type, word);
	const struct block_type *const *type = all_block_types;

	while (*type && !find_keyword(*type, word))
		type++;
	if (similar)
		reader_warn_omission(p->reader,
				     "ignoring unknown keyword '%.60s': did you mean %s?", word,
				     similar);
	else if (*type && (*type)->name)
		reader_warn_omission(p->reader,
				     "ignoring misplaced keyword '%.60s': it belongs in %s", word,
				     (*type)->name);
	else
		reader_warn_omission(p->reader, "ignoring unknown keyword '%.60s'", word);
	return skip_silently(p, line);
}

/* Returns whether the line opens a block of an outer level, which means that a } is missing. */
static bool opens_outer_block(const struct keepalived_parser *p, const struct keepalived_line *line)
{
	if (!line->opens_block || find_keyword(p->open_block->type, line->words[0]))
		return false;
	for (const struct open_block *level = p->open_block->parent; level; level = level->parent)
		if (find_keyword(level->type, line->words[0]))
			return true;
	return false;
}

static int parse_line(struct keepalived_parser *p, const struct keepalived_line *line)
{
	const struct keyword_def *key = find_keyword(p->open_block->type, line->words[0]);
	const char *value;

	if (!key)
		return skip_unknown_keyword(p, line);
	p->keyword = key;
	if (key->child_block)
		return parse_block(p, key->child_block, line);
	if (key->handle_line)
		return key->handle_line(p, line);
	value = line_single_value(p, line);
	return value ? key->set_value(p, value) : -EINVAL;
}

int parse_block_body(struct keepalived_parser *p, const struct block_type *type)
{
	const struct open_block level = {.type = type, .parent = p->open_block};
	const struct config_reader begin = *p->reader;
	const struct keepalived_line *line;
	int r = 0;

	/* cppcheck-suppress autoVariables ; reset before the function returns */
	p->open_block = &level;
	/* Mark the opening brace as consumed, even if no line of the block is read. */
	if (level.parent)
		p->lines.items[p->next_line_index - 1].opens_block = false;
	while (!r && (line = parser_next_line(p))) {
		const size_t next = p->next_line_index;

		if (line->closes_block && level.parent)
			break;
		if (line->closes_block) {
			reader_warn(p->reader, "ignoring an unmatched }");
			continue;
		}
		if (opens_outer_block(p, line)) {
			reader_warn(
				p->reader,
				"a } is missing before this line: assuming that %s from line %d ends here",
				type->name, begin.line);
			p->next_line_index--;
			break;
		}
		r = parse_line(p, line);
		if (line->opens_block && p->next_line_index == next) {
			if (!r)
				reader_warn_omission(
					p->reader,
					"ignoring the block after %s, which does not take one",
					line->words[0]);
			skip_block(p);
		}
		r = reader_continue_after_error(p->reader, r);
	}
	if (!r && !line && level.parent)
		reader_warn(&begin,
			    "a } is missing: assuming that the block ends at the end of the file");
	p->open_block = level.parent;
	return r;
}

int parse_block(struct keepalived_parser *p, const struct block_type *type,
		const struct keepalived_line *line)
{
	const struct keepalived_line *next =
		p->next_line_index < p->lines.count ? &p->lines.items[p->next_line_index] : NULL;

	if (line->opens_block)
		return parse_block_body(p, type);
	if (next && !next->closes_block && find_keyword(type, next->words[0]) &&
	    !find_keyword(p->open_block->type, next->words[0])) {
		reader_warn(p->reader, "a { is missing after %s", line->words[0]);
		return parse_block_body(p, type);
	}
	reader_warn_omission(p->reader, "%s is not followed by a block", line->words[0]);
	return 0;
}

int warn_and_skip(struct keepalived_parser *p, const struct keepalived_line *line)
{
	reader_warn(p->reader, "%s has no effect: %s", line->words[0], p->keyword->note);
	return skip_silently(p, line);
}

int skip_silently(struct keepalived_parser *p, const struct keepalived_line *line)
{
	if (line->opens_block)
		skip_block(p);
	return 0;
}

void keepalived_visit_keywords(keyword_visitor visit, void *data)
{
	for (const struct block_type *const *type = all_block_types; *type; type++)
		for (const struct keyword_def *const *keys = (*type)->keyword_tables; *keys; keys++)
			for (const struct keyword_def *key = *keys; key->name; key++) {
				const bool ignored = key->handle_line == warn_and_skip ||
						     key->handle_line == skip_silently;
				const struct keyword_doc keyword = {
					.parent_block = (*type)->name,
					.name = key->name,
					.support = ignored ? KEYWORD_IGNORED : KEYWORD_SUPPORTED,
					.default_text = key->default_text,
					.note = key->note,
				};

				visit(&keyword, data);
			}
}
