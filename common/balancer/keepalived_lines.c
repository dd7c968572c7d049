// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/keepalived_lines.h"

#include <ctype.h>
#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/file.h"
#include "balancer/keepalived_define.h"
#include "balancer/memory.h"

#define LINES_FILE_MAX (1U << 20)
/* bytes that each line counts towards KA_TEXT_MAX, in addition to its text */
#define LINES_COST 64
#define LINES_NESTED_MAX 32 /* maximum depth of nested expansion */

struct ka_input {
	struct reading *at;
	struct ka_lines *lines;
	struct ka_definitions definitions;
	int depth, nested;
	struct stat open[KA_DEPTH_MAX + 1]; /* the file that is being read at each depth */
	size_t taken;			    /* bytes counted towards KA_TEXT_MAX */
};

static int lines_directory(struct ka_input *in);
static int lines_text(struct ka_input *in, const char *text);
static int lines_use(struct ka_input *in, const char *line);

/* Makes an exceeded limit fatal, because every following line would only hit it again. */
static int lines_end(int r)
{
	return r == -EINVAL ? -E2BIG : r;
}

static char *lines_copy(const struct ka_input *in, const char *text, size_t length)
{
	char *copy = memory_take(in->at->intent, length + 1);

	if (copy)
		memcpy(copy, text, length);
	return copy;
}

static int lines_remember(struct ka_input *in, const char *path)
{
	struct ka_lines *lines = in->lines;

	if (lines->file_count == KA_FILES_MAX)
		return lines_end(reading_fault(
			in->at, "the configuration includes more than %d files", KA_FILES_MAX));
	if (memory_grow(in->at->intent, &lines->files, lines->file_count, sizeof(char *)))
		return -ENOMEM;
	lines->files[lines->file_count++] = path;
	return 0;
}

/*
 * Reports an included file that cannot be found. This is only a warning, because keepalived also
 * continues without it. Returns 0 or -ENOMEM.
 */
static int lines_missing(struct ka_input *in, const char *path, const char *reason)
{
	struct intent *intent = in->at->intent;
	struct ka_lines *lines = in->lines;
	const size_t remark = intent->remark_count;

	reading_remark(in->at, "cannot include '%.160s': %s", path, reason);
	if (intent->remark_count == remark ||
	    memory_grow(intent, &lines->missing, lines->missing_count, sizeof(char *)))
		return -ENOMEM;
	lines->missing[lines->missing_count++] = intent->remarks[remark];
	return 0;
}

static bool lines_is_open(const struct ka_input *in, const struct stat *st)
{
	for (int i = 0; i < in->depth; i++)
		if (in->open[i].st_dev == st->st_dev && in->open[i].st_ino == st->st_ino)
			return true;
	return false;
}

/* Returns whether the file can be included. Warns about files that keepalived skips silently. */
static bool lines_is_read(const struct ka_input *in, const char *path, const struct stat *st)
{
	if (!S_ISREG(st->st_mode))
		reading_remark(in->at, "%.200s is not included: it is not a regular file", path);
	else if (st->st_mode & (S_IXUSR | S_IXGRP | S_IXOTH))
		reading_remark(
			in->at,
			"%.200s is not included, because keepalived skips executable files: run chmod a-x to include it",
			path);
	else
		return true;
	return false;
}

static int lines_file(struct ka_input *in, const char *path)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct reading before = *in->at;
	struct stat *st = &in->open[in->depth];
	char reason[FILE_REASON_MAX];
	int r;

	if (stat(path, st))
		return lines_missing(in, path, strerror(errno));
	if (!lines_is_read(in, path, st))
		return 0;
	if (lines_is_open(in, st))
		return reading_fault(in->at, "the file includes itself: cannot include '%.160s'",
				     path);
	r = file_read_text(path, LINES_FILE_MAX, &text);
	if (r)
		return reading_fault(in->at, "%s: %s", path,
				     file_reason(r, LINES_FILE_MAX, reason));
	in->at->file = memory_text(in->at->intent, path, strlen(path));
	if (!in->at->file)
		return -ENOMEM;
	r = lines_remember(in, in->at->file);
	if (!r)
		r = lines_text(in, text.data);
	if (r)
		return r;
	*in->at = before;
	return lines_directory(in);
}

/* Watches the directory of a wildcard pattern, to notice new files that match it. */
static int lines_remember_directory(struct ka_input *in, const char *path)
{
	const char *slash = strrchr(path, '/');
	const char *directory;
	struct stat st;

	if (!slash || !strpbrk(path, "*?[{"))
		return 0;
	directory = memory_text(in->at->intent, path, (size_t)(slash - path));
	if (!directory)
		return -ENOMEM;
	return stat(directory, &st) ? 0 : lines_remember(in, directory);
}

/* Returns whether the path is a wildcard pattern for the files of a readable directory. */
static bool lines_may_be_empty(const struct ka_input *in, const char *path)
{
	const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
	const char *directory = slash ? lines_copy(in, path, (size_t)(name - path)) : ".";

	return strpbrk(name, "*?[") && directory && !access(directory, R_OK | X_OK);
}

/*
 * Includes the matching files. If `strict` is set, a pattern that matches no file is an error, as
 * in keepalived.
 */
static int lines_include(struct ka_input *in, const char *pattern, bool strict)
{
	const char *slash = in->at->file ? strrchr(in->at->file, '/') : NULL;
	char path[512];
	glob_t found;
	int r;

	if (in->depth == KA_DEPTH_MAX)
		return lines_end(reading_fault(
			in->at, "includes are nested more than %d levels deep", KA_DEPTH_MAX));
	if (pattern[0] == '/' || !slash)
		r = snprintf(path, sizeof(path), "%s", pattern);
	else
		r = snprintf(path, sizeof(path), "%.*s/%s", (int)(slash - in->at->file),
			     in->at->file, pattern);
	if (r >= (int)sizeof(path))
		return reading_fault(in->at, "the name of an included file is too long");
	r = lines_remember_directory(in, path);
	if (r)
		return r;
	if (glob(path, GLOB_BRACE, NULL, &found)) {
		if (strict)
			return reading_fault(in->at, "cannot include '%.160s': no such file", path);
		if (pattern[0] == '"')
			return lines_missing(in, path,
					     "no such file (write the name without quotes)");
		if (!lines_may_be_empty(in, path))
			return lines_missing(in, path, "no such file");
		reading_remark(in->at, "cannot include '%.160s': no file matches", path);
		return 0;
	}
	in->depth++;
	for (size_t i = 0; !r && i < found.gl_pathc; i++)
		r = reading_go_on(in->at, lines_file(in, found.gl_pathv[i]));
	in->depth--;
	globfree(&found);
	return r;
}

/*
 * Returns the pattern of an include line, or NULL. Sets *ret_strict for includer, includem,
 * includew, includeb and includea.
 */
static const char *lines_includes(const char *line, bool *ret_strict)
{
	if (strncmp(line, "include", 7) != 0)
		return NULL;
	line += 7;
	*ret_strict = *line && strchr("rmwba", *line);
	line += *ret_strict;
	return *line == ' ' || *line == '\t' ? line + strspn(line, " \t") : NULL;
}

static int lines_add(struct ka_input *in, const struct ka_line *line)
{
	struct ka_lines *lines = in->lines;

	if (memory_grow(in->at->intent, &lines->items, lines->count, sizeof(*line)))
		return -ENOMEM;
	lines->items[lines->count] = *line;
	lines->items[lines->count].file = in->at->file;
	lines->items[lines->count++].line = in->at->line;
	return 0;
}

/* Splits text into words at whitespace and double quotes. Quoted words may contain whitespace. */
static int lines_words(struct ka_input *in, const char *text, size_t length)
{
	struct intent *intent = in->at->intent;
	struct ka_line line = {.text = memory_text(intent, text, length)};
	const char **words = NULL;
	const char *at = line.text;

	if (!line.text)
		return -ENOMEM;
	for (;;) {
		const char *begin;
		size_t size;

		at += strspn(at, " \t\f\v");
		if (memory_grow(intent, &words, line.count, sizeof(*words)))
			return -ENOMEM;
		words[line.count] = NULL;
		if (!*at)
			break;
		begin = at + (*at == '"');
		size = strcspn(begin, *at == '"' ? "\"" : " \t\f\v\"");
		if (*at == '"' && !begin[size]) {
			reading_remark(in->at,
				       "the rest of the line is ignored: a closing \" is missing");
			break;
		}
		at = begin + size + (*at == '"');
		words[line.count++] = memory_text(intent, begin, size);
		if (!words[line.count - 1])
			return -ENOMEM;
	}
	line.words = words;
	return line.count ? lines_add(in, &line) : 0;
}

static int lines_brace(struct ka_input *in, char brace)
{
	struct ka_lines *lines = in->lines;
	struct ka_line *last = lines->count ? &lines->items[lines->count - 1] : NULL;

	if (brace == '}')
		return lines_add(in, &(struct ka_line){.closes = true});
	if (last && !last->closes && !last->opens)
		last->opens = true;
	else
		reading_remark(in->at, "ignoring a { that does not follow a keyword");
	return 0;
}

/* Returns the length up to the next brace outside double quotes. */
static size_t lines_piece(const char *line)
{
	size_t length = 0;

	while (line[length] && !strchr("{}", line[length])) {
		if (line[length] == '"' && !strchr(line + length + 1, '"'))
			return strlen(line);
		if (line[length] == '"')
			length += 1 + strcspn(line + length + 1, "\"");
		length++;
	}
	return length;
}

static int lines_split(struct ka_input *in, const char *line)
{
	int r = 0;

	while (!r && *line) {
		const size_t length = lines_piece(line);

		if (length)
			r = lines_words(in, line, length);
		line += length;
		if (!r && *line)
			r = lines_brace(in, *line++);
	}
	return r;
}

/* Strips comments and whitespace in place. Returns whether the line ended with a backslash. */
static bool lines_strip(char *line)
{
	char *from = line + strspn(line, " \t"), *to = line, *comment = NULL;
	bool quoted = false, continues = false;

	for (; *from; from++) {
		if (*from == '\\' && !from[1]) {
			continues = true;
			break;
		}
		if (*from == '\\' && !quoted && strchr("#!", from[1])) {
			*to++ = *++from;
			continue;
		}
		if (*from == '\\')
			*to++ = *from++;
		else if (*from == '"' && !comment)
			quoted = !quoted;
		else if (strchr("#!", *from) && !quoted && !comment)
			comment = to;
		*to++ = *from;
	}
	to = comment ? comment : to;
	while (to > line && strchr(" \t", to[-1]))
		to--;
	*to = '\0';
	return continues;
}

static int lines_repeat(struct ka_input *in, const char *line)
{
	struct ka_repetition repetition;
	AUTO_BUF struct buf begin = BUF_INIT;
	const char *end = strchr(line, ')'), *names;
	int r;

	/*
	 * References in the parentheses are expanded once, and those in the text on every
	 * iteration.
	 */
	if (!end)
		return reading_fault(in->at, "%.4s lacks its closing parenthesis", line);
	names = lines_copy(in, line, (size_t)(end - line));
	if (!names)
		return -ENOMEM;
	r = ka_define_use(in->at, &in->definitions, names, &begin);
	buf_adds(&begin, end);
	if (r >= 0)
		r = buf_error(&begin) ? -ENOMEM :
					ka_repetition_read(in->at, begin.data, &repetition);
	for (size_t time = 0; !r && time < repetition.times; time++) {
		for (size_t i = 0; !r && i < repetition.name_count; i++)
			r = ka_define_set(in->at, &in->definitions, repetition.names[i],
					  repetition.values[time * repetition.name_count + i]);
		if (!r)
			r = lines_use(in, repetition.text);
	}
	return r;
}

/* Processes the result of an expansion, which may consist of several lines. */
static int lines_used(struct ka_input *in, const char *lines)
{
	int r = 0;

	while (!r && *lines) {
		const size_t length = strcspn(lines, "\n");
		char *line = lines_copy(in, lines, length);

		if (!line)
			return -ENOMEM;
		(void)lines_strip(line);
		r = lines_use(in, line);
		lines += length + (lines[length] == '\n');
	}
	return r;
}

static int lines_use_within(struct ka_input *in, const char *line)
{
	AUTO_BUF struct buf used = BUF_INIT;
	const char *pattern;
	bool strict = false;
	int r;

	while (line && line[0] == '@')
		ka_define_judge(in->at, &in->definitions, &line);
	if (!line || !*line)
		return 0;
	r = ka_define_line(in->at, &in->definitions, line, false);
	if (r)
		return r < 0 ? r : 0;
	if (!strncmp(line, "~SEQ", 4) || !strncmp(line, "~LST", 4))
		return lines_repeat(in, line);
	r = ka_define_use(in->at, &in->definitions, line, &used);
	if (r)
		return r < 0 ? r : lines_used(in, used.data);
	pattern = lines_includes(line, &strict);
	return pattern ? lines_include(in, pattern, strict) : lines_split(in, line);
}

static int lines_use(struct ka_input *in, const char *line)
{
	int r;

	in->taken += strlen(line) + LINES_COST;
	if (in->taken > KA_TEXT_MAX)
		return lines_end(reading_fault(in->at, "the configuration is longer than %u MiB",
					       KA_TEXT_MAX >> 20));
	if (in->nested == LINES_NESTED_MAX)
		return lines_end(reading_fault(in->at,
					       "definitions are nested more than %d levels deep",
					       LINES_NESTED_MAX));
	in->nested++;
	r = lines_use_within(in, line);
	in->nested--;
	return r;
}

/* Processes one raw line of the file. */
static int lines_line(struct ka_input *in, char *raw)
{
	const bool blank = !raw[strspn(raw, " \t")], continues = lines_strip(raw);
	const char *line = raw;
	int r;

	/* A blank line ends a definition, a comment does not. */
	if (!*line && !continues && !blank)
		return 0;
	r = ka_define_line(in->at, &in->definitions, line, continues);
	while (!r && line && line[0] == '@') {
		ka_define_judge(in->at, &in->definitions, &line);
		r = line ? ka_define_line(in->at, &in->definitions, line, continues) : 0;
	}
	if (r || !line || !*line)
		return r < 0 ? r : 0;
	if (continues)
		reading_remark(
			in->at,
			"the trailing \\ is ignored: only definitions can continue on the next line");
	return lines_use(in, line);
}

/* Sets $_PWD to the absolute path of the current file's directory. */
static int lines_directory(struct ka_input *in)
{
	const char *file = in->at->file, *slash = strrchr(file, '/');
	const char *directory = slash ? lines_copy(in, file, (size_t)(slash - file)) : ".";
	AUTO_FREE char *whole = directory ? realpath(*directory ? directory : "/", NULL) : NULL;

	if (!directory)
		return -ENOMEM;
	if (whole)
		directory = lines_copy(in, whole, strlen(whole));
	return directory ? ka_define_set(in->at, &in->definitions, "_PWD", directory) : -ENOMEM;
}

static int lines_text(struct ka_input *in, const char *text)
{
	const int nested = in->nested;
	int r = lines_directory(in);

	if (!strncmp(text, "\xef\xbb\xbf", 3))
		text += 3;
	in->nested = 0;
	for (in->at->line = 1; !r && *text; in->at->line++) {
		const size_t length = strcspn(text, "\r\n");
		char *line = lines_copy(in, text, length);

		if (!line)
			return -ENOMEM;
		r = reading_go_on(in->at, lines_line(in, line));
		text += length;
		text += text[0] == '\r' && text[1] == '\n' ? 2 : *text != '\0';
	}
	in->nested = nested;
	return r;
}

int ka_lines_read(struct reading *reading, const char *text, struct ka_lines *ret_lines)
{
	struct ka_input in = {.at = reading, .lines = ret_lines};
	int r;

	*ret_lines = (struct ka_lines){.count = 0};
	/* If the text does not come from a file, no include can refer back to it. */
	if (stat(reading->file, &in.open[0]))
		in.open[0] = (struct stat){.st_ino = 0};
	r = ka_define_init(reading, &in.definitions);
	if (!r)
		r = lines_remember(&in, reading->file);
	if (!r)
		r = lines_text(&in, text);
	if (r == -E2BIG)
		return -EINVAL;
	if (!r)
		r = memory_grow(reading->intent, &ret_lines->files, ret_lines->file_count,
				sizeof(char *));
	if (!r)
		ret_lines->files[ret_lines->file_count] = NULL;
	return r;
}
