// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/rsync_output.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "base/line.h"

#define ITEMIZE_CODE_LENGTH 11 /* length of %i: "YXcstpoguax" */
#define LIST_ONLY_NAME_COLUMN 46

void rsync_output_init(struct rsync_output *output,
		       void (*on_item)(const struct rsync_output_item *, void *), void *data)
{
	*output = (struct rsync_output){
		.on_item = on_item, .callback_data = data, .partial_lines = {BUF_INIT, BUF_INIT}};
}

/* Decodes rsync's \#ooo escapes in place. */
static void rsync_output_unescape(char *name)
{
	char *to = name;

	for (const char *from = name; *from; from++) {
		if (from[0] == '\\' && from[1] == '#' && strspn(from + 2, "01234567") >= 3 &&
		    from[2] < '4') {
			*to++ = (char)((from[2] - '0') << 6 | (from[3] - '0') << 3 |
				       (from[4] - '0'));
			from += 4;
		} else {
			*to++ = *from;
		}
	}
	*to = '\0';
}

/* Parses the number in a --stats line: "Number of files: 1,234 (reg: 1,200, dir: 34)". */
static uint64_t rsync_output_parse_number(const char *text)
{
	uint64_t number = 0;

	for (; isdigit((unsigned char)*text) || *text == ','; text++)
		if (*text != ',' && number < UINT64_MAX / 16)
			number = number * 10 + (uint64_t)(*text - '0');
	return number;
}

static void emit_item(const struct rsync_output *output, const struct rsync_output_item *item)
{
	if (output->on_item && changes_is_valid_path(item->path))
		output->on_item(item, output->callback_data);
}

/* Parses an itemized change, such as "*deleting   name" or ">f.st...... name". */
static void rsync_output_parse_item(struct rsync_output *output, char *line)
{
	static const char hard[] = "// => "; /* the "//%L" part of RSYNC_OUTPUT_FORMAT_WITH_LINK */
	char *name = line + ITEMIZE_CODE_LENGTH + 1, *end;
	const size_t digits = strspn(name, "0123456789");
	struct rsync_output_item item = {.kind = *line == '*'	? CHANGE_DELETED :
						 line[1] == 'd' ? CHANGE_DIRECTORY :
								  CHANGE_FILE,
					 .needs_transfer = *line == '>',
					 .attributes_only = *line == '.' && line[2] != ' ',
					 .only_checksum_differs = !strncmp(line, ">fc..", 5)};

	if (output->with_sizes) {
		if (!digits || name[digits] != ' ' || !name[digits + 1])
			return;
		item.size = rsync_output_parse_number(name);
		name += digits + 1;
	}
	rsync_output_unescape(name);
	end = strstr(name, "//");
	if (end && !strncmp(end, hard, strlen(hard)))
		item.hard_link_to = end + strlen(hard);
	if (!end)
		end = strchr(name, '\0');
	end[end - name > 1 && end[-1] == '/' ? -1 : 0] = '\0';
	if (!strcmp(name, ".")) { /* the top directory is never deleted */
		const struct rsync_output_item top = {.kind = CHANGE_DIRECTORY, .path = ""};

		output->non_deletion_count++;
		if (output->on_item)
			output->on_item(&top, output->callback_data);
		return;
	}
	output->non_deletion_count += item.kind != CHANGE_DELETED;
	item.path = name;
	emit_item(output, &item);
}

/* Passes a path on that rsync has printed outside of an itemized line. Returns whether there is one. */
static bool parse_missing_or_oversized(struct rsync_output *output, char *line)
{
	static const char end[] = " is over max-size";
	const size_t length = strlen(line);

	if (output->list_only && length > LIST_ONLY_NAME_COLUMN && !strncmp(line, "*missing ", 9) &&
	    strspn(line + 8, " ") >= LIST_ONLY_NAME_COLUMN - 8) {
		rsync_output_unescape(line);
		emit_item(output,
			  &(struct rsync_output_item){.kind = CHANGE_DELETED,
						      .path = line + LIST_ONLY_NAME_COLUMN});
	} else if (length >= sizeof(end) && !strcmp(line + length + 1 - sizeof(end), end)) {
		line[length + 1 - sizeof(end)] = '\0';
		rsync_output_unescape(line);
		emit_item(output, &(struct rsync_output_item){.kind = CHANGE_FILE,
							      .path = line,
							      .over_max_size = true});
	} else {
		return false;
	}
	return true;
}

/*
 * Cuts the reason out of an OpenSSL error, "THREAD:error:CODE:LIBRARY:FUNCTION:REASON:FILE:LINE:DATA". The thread differs
 * in each attempt, which would rewrite the node attribute that shows the error. Returns any other line unchanged.
 */
static char *shorten_openssl_error(char *line)
{
	int start = 0, end = 0;

	(void)sscanf(line, "%*[0-9A-F]:error:%*[0-9A-F]:%*[^:]:%*[^:]:%n%*[^:]%n", &start, &end);
	if (!end)
		return line;
	line[end] = '\0';
	return line + start;
}

static void rsync_output_parse_message(struct rsync_output *output, bool errors, char *line)
{
	static const char files[] = "Number of files: ", created[] = "Number of created files: ";
	size_t length;

	if (!strncmp(line, files, sizeof(files) - 1))
		output->file_count = rsync_output_parse_number(line + sizeof(files) - 1);
	if (!strncmp(line, created, sizeof(created) - 1))
		output->created_count = rsync_output_parse_number(line + sizeof(created) - 1);
	if (!errors && !strncmp(line, "total size is ", 14))
		output->summary_seen = true;
	if (strstr(line, "No space left on device") || strstr(line, "Disk quota exceeded"))
		output->disk_full = true;
	if (!errors || !*line || *output->error)
		return;
	/* Before an error, openssl prints the address (since OpenSSL 3.2) and the certificate. */
	if (!strncmp(line, "Connecting to ", 14) || !strncmp(line, "depth=", 6))
		return;
	/* ssh frames its warning about a changed host key or an unprotected private key. */
	if (!line[strspn(line, "@\r")])
		return;
	line = shorten_openssl_error(line);
	length = strlen(line);
	/* The cause follows the paths, which can be long. */
	if (length < sizeof(output->error))
		(void)snprintf(output->error, sizeof(output->error), "%.159s", line);
	else
		(void)snprintf(output->error, sizeof(output->error), "%.106s...%.50s", line,
			       line + length - 50);
	line_sanitize(output->error);
}

static void rsync_output_parse_line(struct rsync_output *output, bool errors)
{
	struct buf *line = &output->partial_lines[errors];

	if (line->length <= RSYNC_OUTPUT_LINE_MAX && !line->error &&
	    strlen(line->data) == line->length) {
		if (!errors && *line->data == '/' && line->length > ITEMIZE_CODE_LENGTH + 2)
			rsync_output_parse_item(output, line->data + 1);
		else if (errors || !parse_missing_or_oversized(output, line->data))
			rsync_output_parse_message(output, errors, line->data);
	}
	buf_clear(line);
}

void rsync_output_feed(struct rsync_output *output, bool errors, const char *bytes, size_t length)
{
	struct buf *line = &output->partial_lines[errors];

	while (length) {
		const char *end = memchr(bytes, '\n', length);
		size_t piece = end ? (size_t)(end - bytes) : length;

		/* An overlong line is not stored beyond the limit, since rsync_output_parse_line() drops it anyway. */
		if (line->length <= RSYNC_OUTPUT_LINE_MAX)
			buf_add(line, bytes, piece);
		if (end)
			rsync_output_parse_line(output, errors);
		bytes += piece + (end != NULL);
		length -= piece + (end != NULL);
	}
}

void rsync_output_end(struct rsync_output *output)
{
	for (int errors = 0; errors < 2; errors++)
		if (output->partial_lines[errors].length)
			rsync_output_parse_line(output, errors);
}

void rsync_output_release(struct rsync_output *output)
{
	buf_release(&output->partial_lines[0]);
	buf_release(&output->partial_lines[1]);
}

/* The exit status ------------------------------------------------------------------------------ */

#define RETRY_DELAY_MIN_MS 1000
/* longest retry delay, so that replication resumes within a minute */
#define RETRY_DELAY_MAX_MS 30000
#define RSYNC_EXIT_VANISHED 24

enum sync_outcome outcome_from_wait_status(int status, bool stopped, bool partial, bool full)
{
	static const enum sync_outcome outcomes[] = {
		[5] = OUTCOME_AUTH_FAILED,     [10] = OUTCOME_NETWORK_ERROR,
		[12] = OUTCOME_NETWORK_ERROR,  [23] = OUTCOME_PARTIAL,
		[25] = OUTCOME_DELETE_REFUSED, [30] = OUTCOME_NETWORK_ERROR,
		[35] = OUTCOME_NETWORK_ERROR};
	const int code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;

	/* A file that has vanished is not an error: the source announces its deletion separately. */
	if (!code || code == RSYNC_EXIT_VANISHED)
		return partial ? OUTCOME_PARTIAL : OUTCOME_DONE;
	if (stopped)
		return OUTCOME_CANCELLED;
	if (full)
		return OUTCOME_DISK_FULL;
	return (size_t)code < ARRAY_SIZE(outcomes) && outcomes[code] ? outcomes[code] :
								       OUTCOME_FAILED;
}

bool rsync_error_is_unreachable_host(const char *error)
{
	return !strncmp(error, "ssh: connect to host ", 21) || strstr(error, "timed out") ||
	       strstr(error, "Connection refused");
}

bool outcome_has_usable_results(enum sync_outcome outcome)
{
	return outcome == OUTCOME_DONE || outcome == OUTCOME_PARTIAL ||
	       outcome == OUTCOME_DISK_FULL;
}

const char *outcome_text(enum sync_outcome outcome)
{
	static const char *const texts[] = {
		[OUTCOME_DONE] = "done",
		[OUTCOME_PARTIAL] = "some files could not be replicated",
		[OUTCOME_NETWORK_ERROR] = "the source does not answer",
		[OUTCOME_AUTH_FAILED] = "the source rejected the login",
		[OUTCOME_DELETE_REFUSED] = "a deletion limit was reached",
		[OUTCOME_CANCELLED] = "stopped",
		[OUTCOME_DISK_FULL] = "the disk is full",
		[OUTCOME_FAILED] = "rsync failed",
	};

	return texts[outcome];
}

long long retry_delay_ms(unsigned failures)
{
	long long delay = RETRY_DELAY_MIN_MS;

	for (; failures > 1 && delay < RETRY_DELAY_MAX_MS; failures--)
		delay *= 2;
	return delay < RETRY_DELAY_MAX_MS ? delay : RETRY_DELAY_MAX_MS;
}
