// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/process/report.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "base/line.h"

#define ITEM_LENGTH 11 /* length of %i: "YXcstpoguax" */
#define LIST_COLUMN 46 /* position of the name in a line of --list-only */

void report_init(struct report *report, void (*seen)(enum change_kind, const char *, void *),
		 void *data)
{
	*report = (struct report){.seen = seen, .data = data, .line = {BUF_INIT, BUF_INIT}};
}

static bool report_octal(const char *text)
{
	for (int i = 0; i < 3; i++)
		if (text[i] < '0' || text[i] > '7')
			return false;
	return *text < '4';
}

/* Decodes rsync's \#ooo escapes in place. */
static void report_unescape(char *name)
{
	char *to = name;

	for (const char *from = name; *from; from++) {
		if (from[0] == '\\' && from[1] == '#' && report_octal(from + 2)) {
			*to++ = (char)((from[2] - '0') << 6 | (from[3] - '0') << 3 |
				       (from[4] - '0'));
			from += 4;
		} else {
			*to++ = *from;
		}
	}
	*to = '\0';
}

/* Returns whether the line is an itemized change, such as "*deleting   name" or ">f.st...... name". */
static bool report_is_item(const char *line)
{
	if (!strncmp(line, "*deleting  ", ITEM_LENGTH) && line[ITEM_LENGTH] == ' ')
		return line[ITEM_LENGTH + 1];
	if (!strchr("<>ch.", line[0]) || !line[0] || !line[1] || !strchr("fdLDS", line[1]))
		return false;
	for (size_t i = 2; i < ITEM_LENGTH; i++)
		if (!line[i] || (!isalpha((unsigned char)line[i]) && !strchr(".+? ", line[i])))
			return false;
	return line[ITEM_LENGTH] == ' ' && line[ITEM_LENGTH + 1];
}

/* Parses the number in a --stats line: "Number of files: 1,234 (reg: 1,200, dir: 34)". */
static uint64_t report_number(const char *text)
{
	uint64_t number = 0;

	for (; isdigit((unsigned char)*text) || *text == ','; text++)
		if (*text != ',' && number < UINT64_MAX / 16)
			number = number * 10 + (uint64_t)(*text - '0');
	return number;
}

/* Parses the size. Returns the text after it, or NULL if there is none. */
static char *report_take_size(struct report *report, char *text)
{
	const size_t digits = strspn(text, "0123456789");

	if (!digits || text[digits] != ' ' || !text[digits + 1])
		return NULL;
	report->size = report_number(text);
	return text + digits + 1;
}

/*
 * Removes the "//%L" part of REPORT_FORMAT_LINKED from the name. Returns the other name of a hard
 * link, or NULL.
 */
static const char *report_take_link(char *name)
{
	static const char hard[] = "// => ";
	char *end = strstr(name, "//");
	const bool linked = end && !strncmp(end, hard, strlen(hard));

	if (end)
		*end = '\0';
	return linked ? end + strlen(hard) : NULL;
}

static void report_item(struct report *report, char *line)
{
	char *name = line + ITEM_LENGTH + 1;
	enum change_kind kind = CHANGE_FILE;
	size_t length;

	if (report->sized)
		name = report_take_size(report, name);
	if (!name)
		return;
	report->moved = *line == '>';
	report->attributes_only = *line == '.' && line[2] != ' ';
	report->content_only = !strncmp(line, ">fc..", 5);
	report_unescape(name);
	report->linked_to = report_take_link(name);
	if (report->top && (!strcmp(name, "./") || !strcmp(name, ".")))
		report->top(report->data);
	length = strlen(name);
	if (length > 1 && name[length - 1] == '/')
		name[length - 1] = '\0';
	if (*line == '*')
		kind = CHANGE_GONE;
	else if (line[1] == 'd')
		kind = CHANGE_DIRECTORY;
	if (kind == CHANGE_GONE)
		report->deleted++;
	else
		report->brought++;
	if (report->seen && changes_accepts(name))
		report->seen(kind, name, report->data);
}

/* Passes a path on that rsync has printed outside of an itemized line. */
static void report_named(struct report *report, char *line)
{
	static const char end[] = " is over max-size";
	const size_t length = strlen(line);

	if (length > LIST_COLUMN && !strncmp(line, "*missing ", 9) &&
	    strspn(line + 8, " ") >= LIST_COLUMN - 8) {
		report->deleted++;
		report_unescape(line);
		if (report->seen && changes_accepts(line + LIST_COLUMN))
			report->seen(CHANGE_GONE, line + LIST_COLUMN, report->data);
	} else if (report->skipped && length >= sizeof(end) &&
		   !strcmp(line + length + 1 - sizeof(end), end)) {
		line[length + 1 - sizeof(end)] = '\0';
		report_unescape(line);
		if (changes_accepts(line))
			report->skipped(line, report->data);
	}
}

/*
 * Recognizes the lines that openssl prints before an error: the address (since OpenSSL 3.2) and the
 * certificate.
 */
static bool report_is_progress(const char *line)
{
	return !strncmp(line, "Connecting to ", 14) || !strncmp(line, "depth=", 6);
}

static void report_other(struct report *report, bool errors, char *line)
{
	static const char files[] = "Number of files: ", created[] = "Number of created files: ";
	const size_t length = strlen(line);

	if (!strncmp(line, files, sizeof(files) - 1))
		report->files = report_number(line + sizeof(files) - 1);
	if (!strncmp(line, created, sizeof(created) - 1))
		report->created = report_number(line + sizeof(created) - 1);
	if (!errors && !strncmp(line, "total size is ", 14))
		report->summarized = true;
	if (strstr(line, "No space left on device") || strstr(line, "Disk quota exceeded"))
		report->full_disk = true;
	if (!errors)
		report_named(report, line);
	if (!errors || !*line || *report->error || report_is_progress(line))
		return;
	/* The cause follows the paths, which can be long. */
	if (length < sizeof(report->error))
		(void)snprintf(report->error, sizeof(report->error), "%.159s", line);
	else
		(void)snprintf(report->error, sizeof(report->error), "%.106s...%.50s", line,
			       line + length - 50);
	line_clean(report->error);
}

static void report_line(struct report *report, bool errors)
{
	struct buf *line = &report->line[errors];

	if (line->length <= REPORT_LINE_MAX && !line->error && strlen(line->data) == line->length) {
		if (!errors && report_is_item(line->data))
			report_item(report, line->data);
		else
			report_other(report, errors, line->data);
	}
	buf_clear(line);
}

void report_feed(struct report *report, bool errors, const char *bytes, size_t length)
{
	struct buf *line = &report->line[errors];

	while (length) {
		const char *end = memchr(bytes, '\n', length);
		size_t piece = end ? (size_t)(end - bytes) : length;

		/* An overlong line is not stored beyond the limit, since report_line() drops it anyway. */
		if (line->length <= REPORT_LINE_MAX)
			buf_add(line, bytes, piece);
		if (end)
			report_line(report, errors);
		bytes += piece + (end != NULL);
		length -= piece + (end != NULL);
	}
}

void report_end(struct report *report)
{
	for (int errors = 0; errors < 2; errors++)
		if (report->line[errors].length)
			report_line(report, errors);
}

void report_release(struct report *report)
{
	buf_release(&report->line[0]);
	buf_release(&report->line[1]);
}
