// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/keepalived_block.h"

#include <errno.h>
#include <string.h>
#include <strings.h>

#include "balancer/keepalived_parts.h"
#include "balancer/memory.h"

#define BLOCK_WORD_MAX 40 /* longest word for which a correction is suggested */

static const struct ka_line *block_next(struct ka *ka)
{
	const struct ka_line *line;

	if (ka->next == ka->lines.count)
		return NULL;
	line = &ka->lines.items[ka->next++];
	ka->at->file = line->file;
	ka->at->line = line->line;
	return line;
}

static void block_skip(struct ka *ka)
{
	const struct ka_line *line;

	for (int depth = 1; depth && (line = block_next(ka));)
		depth += line->opens ? 1 : line->closes ? -1 : 0;
}

static const struct ka_key *block_find(const struct ka_type *type, const char *name)
{
	for (const struct ka_key *const *keys = type->keys; *keys; keys++)
		for (const struct ka_key *key = *keys; key->name; key++)
			if (!strcmp(key->name, name))
				return key;
	return NULL;
}

/* Returns the case-insensitive edit distance. */
static size_t block_distance(const char *a, const char *b)
{
	size_t row[BLOCK_WORD_MAX + 1];
	const size_t length = strlen(b);

	for (size_t i = 0; i <= length; i++)
		row[i] = i;
	for (; *a; a++) {
		size_t before = row[0]++;

		for (size_t i = 1; i <= length; i++) {
			const size_t changed = before + (strncasecmp(a, b + i - 1, 1) != 0);

			before = row[i];
			row[i] = row[i] < row[i - 1] ? row[i] + 1 : row[i - 1] + 1;
			if (changed < row[i])
				row[i] = changed;
		}
	}
	return row[length];
}

static const char *block_similar(const struct ka_type *type, const char *word)
{
	const size_t length = strlen(word);
	size_t best = length / 3 + 1;
	const char *found = NULL;

	if (length > BLOCK_WORD_MAX)
		return NULL;
	for (const struct ka_key *const *keys = type->keys; *keys; keys++)
		for (const struct ka_key *key = *keys; key->name; key++) {
			/*
			 * Treat a keyword that is part of the word as a close match, such as
			 * "retry" in "nb_get_retry".
			 */
			const size_t distance = strlen(key->name) > BLOCK_WORD_MAX ?
							best :
						strlen(key->name) > 4 && strstr(word, key->name) ?
							1 :
							block_distance(word, key->name);

			if (distance < best) {
				best = distance;
				found = key->name;
			}
		}
	return found;
}

/* Skips an unknown keyword as keepalived does, with a warning. */
static int block_unknown(struct ka *ka, const struct ka_line *line)
{
	const char *word = line->words[0];
	const char *similar = block_similar(ka->level->type, word);
	const struct ka_type *const *type = ka_types;

	while (*type && !block_find(*type, word))
		type++;
	if (similar)
		reading_remark(ka->at, "ignoring unknown keyword '%.60s': did you mean %s?", word,
			       similar);
	else if (*type && (*type)->name)
		reading_remark(ka->at, "ignoring misplaced keyword '%.60s': it belongs in %s", word,
			       (*type)->name);
	else
		reading_remark(ka->at, "ignoring unknown keyword '%.60s'", word);
	if (line->opens)
		block_skip(ka);
	return 0;
}

/* Returns whether the line opens a block of an outer level, which means that a } is missing. */
static bool block_is_left(const struct ka *ka, const struct ka_line *line)
{
	if (!line->opens || block_find(ka->level->type, line->words[0]))
		return false;
	for (const struct ka_level *level = ka->level->above; level; level = level->above)
		if (block_find(level->type, line->words[0]))
			return true;
	return false;
}

static int block_lines(struct ka *ka, const struct ka_type *type)
{
	struct ka_level *level = memory_take(ka->at->intent, sizeof(*level));
	const struct reading begin = *ka->at;
	const struct ka_line *line;
	int r = 0;

	if (!level)
		return -ENOMEM;
	*level = (struct ka_level){.type = type, .above = ka->level};
	ka->level = level;
	/* Mark the opening brace as consumed, even if no line of the block is read. */
	if (level->above)
		ka->lines.items[ka->next - 1].opens = false;
	while (!r && (line = block_next(ka))) {
		const size_t next = ka->next;
		const struct ka_key *key;

		if (line->closes && level->above)
			break;
		if (line->closes) {
			reading_remark(ka->at, "ignoring an unmatched }");
			continue;
		}
		if (block_is_left(ka, line)) {
			reading_remark(
				ka->at,
				"a } is missing before this line: assuming that %s from line %d ends here",
				type->name, begin.line);
			ka->next--;
			break;
		}
		key = block_find(type, line->words[0]);
		r = key ? key->read(ka, key, line) : block_unknown(ka, line);
		if (line->opens && ka->next == next) {
			if (!r)
				reading_remark(
					ka->at,
					"ignoring the block after %s, which does not take one",
					line->words[0]);
			block_skip(ka);
		}
		r = reading_go_on(ka->at, r);
	}
	if (!r && !line && level->above)
		reading_remark(
			&begin,
			"a } is missing: assuming that the block ends at the end of the file");
	ka->level = level->above;
	return r;
}

int ka_file(struct ka *ka, const struct ka_type *type)
{
	return block_lines(ka, type);
}

int ka_block(struct ka *ka, const struct ka_type *type, const struct ka_line *line)
{
	const struct ka_line *next = ka->next < ka->lines.count ? &ka->lines.items[ka->next] : NULL;

	if (line->opens)
		return block_lines(ka, type);
	if (next && !next->closes && block_find(type, next->words[0]) &&
	    !block_find(ka->level->type, next->words[0])) {
		reading_remark(ka->at, "a { is missing after %s", line->words[0]);
		return block_lines(ka, type);
	}
	reading_remark(ka->at, "%s is not followed by a block", line->words[0]);
	return 0;
}

const struct ka_line *ka_next_value(struct ka *ka)
{
	const struct ka_line *line = block_next(ka);

	return line && !line->closes ? line : NULL;
}

int ka_ignore(struct ka *ka, const struct ka_key *key, const struct ka_line *line)
{
	reading_remark(ka->at, "%s has no effect: %s", line->words[0], key->note);
	return ka_pass(ka, key, line);
}

int ka_pass(struct ka *ka, const struct ka_key *key, const struct ka_line *line)
{
	if (line->opens)
		block_skip(ka);
	return 0;
}

static void block_keywords(const struct ka_type *type, keyword_take take, void *data)
{
	for (const struct ka_key *const *keys = type->keys; *keys; keys++)
		for (const struct ka_key *key = *keys; key->name; key++) {
			const bool idle = key->read == ka_ignore || key->read == ka_pass;
			const struct keyword keyword = {
				.block = type->name,
				.name = key->name,
				.use = idle ? KEYWORD_REMARKED : KEYWORD_TAKEN,
				.standard = key->standard,
				.note = key->note,
			};

			take(&keyword, data);
		}
}

void keepalived_keywords(keyword_take take, void *data)
{
	for (const struct ka_type *const *type = ka_types; *type; type++)
		block_keywords(*type, take, data);
}
