// SPDX-License-Identifier: BSD-3-Clause

#include "cli/timeline/logs.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "base/text.h"
#include "cib/program.h"
#include "cli/timeline/failovers.h"

#define JOURNAL_TIMEOUT_MS 120000
#define LOG_TAIL_BYTES (8 << 20)
#define JOURNAL_TAIL_TIMEOUT_MS 5000

static const struct unsupported_format {
	const char *magic, *description, *convert_command;
} unsupported_formats[] = {
	{"\3757zXZ", "compressed with xz", "xzcat"},
	{"\x28\xb5\x2f\xfd", "compressed with zstd", "zstdcat"},
	{"BZh", "compressed with bzip2", "bzcat"},
	{"\xff\xfe", "encoded in UTF-16", "iconv -f UTF-16 -t UTF-8"},
	{"\xfe\xff", "encoded in UTF-16", "iconv -f UTF-16 -t UTF-8"},
	{"LPKSHHRH", "a journal file", "journalctl -o short-iso-precise --file"},
};

static int logs_check_format(const char *name, const char *start, struct fault *fault)
{
	for (size_t i = 0; i < ARRAY_SIZE(unsupported_formats); i++)
		if (starts_with(start, unsupported_formats[i].magic))
			return fault_set(
				fault, FAULT_ARGS, -EILSEQ,
				"cannot read %s: it is %s; use `%s FILE | quorate timeline -`",
				name, unsupported_formats[i].description,
				unsupported_formats[i].convert_command);
	return 0;
}

bool logs_read_line(gzFile file, char line[LOGS_LINE_MAX])
{
	size_t length = 0;
	int c = 0;

	while (length < LOGS_LINE_MAX - 1 && (c = gzgetc(file)) > 0 && c != '\n')
		line[length++] = (char)c;
	line[length] = '\0';
	return length || c >= 0;
}

static int logs_read_lines(gzFile file, const char *name, long long log_mtime,
			   struct events *events, struct fault *fault)
{
	static const char byte_order_mark[] = "\xef\xbb\xbf";
	char line[LOGS_LINE_MAX];
	int code = Z_OK;

	log_spans_start_file(&events->spans);
	for (bool first = true; logs_read_line(file, line); first = false) {
		if (first && logs_check_format(name, line, fault))
			return -EILSEQ;
		events_parse_line(events, skip_prefix(line, byte_order_mark) ?: line, log_mtime);
	}
	(void)gzerror(file, &code);
	if (code != Z_OK)
		return fault_set(fault, FAULT_GENERIC, -EIO, "cannot read %s: %s", name,
				 code == Z_ERRNO ? strerror(errno) :
						   "the compressed data is truncated or corrupt");
	return 0;
}

/* Reads the last `tail` bytes of a plain file, or any file entirely if `tail` is 0. */
static int logs_read_tail(const char *path, off_t tail, struct events *events, struct fault *fault)
{
	const bool input = !strcmp(path, "-");
	const char *name = input ? "standard input" : path;
	const int fd = input ? fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0) :
			       open(path, O_RDONLY | O_CLOEXEC);
	struct stat status;
	gzFile file = NULL;
	int r;

	if (fd >= 0 && !fstat(fd, &status) &&
	    (!tail || status.st_size <= tail || lseek(fd, -tail, SEEK_END) >= 0))
		file = gzdopen(fd, "r");
	if (!file) {
		r = fault_set(fault, FAULT_ARGS, -EIO, "cannot open %s: %s", name, strerror(errno));
		if (fd >= 0)
			(void)close(fd);
		return r;
	}
	r = logs_read_lines(file, name, S_ISREG(status.st_mode) ? status.st_mtime : time(NULL),
			    events, fault);
	(void)gzclose(file);
	return r;
}

int logs_read_file(const char *path, struct events *events, struct fault *fault)
{
	return logs_read_tail(path, 0, events, fault);
}

static int logs_query_journal(const char *lines, const struct deadline *deadline,
			      struct events *events, struct fault *fault)
{
	const char *const argv[] = {"journalctl",
				    "--quiet",
				    "--no-pager",
				    "--unit=pacemaker.service",
				    "--output=short-iso-precise",
				    lines,
				    NULL};
	const long long now = (long long)time(NULL);
	AUTO_BUF struct buf text = BUF_INIT;
	const int r = program_read_output(argv, deadline, fault, &text);

	if (r)
		return r;
	log_spans_start_file(&events->spans);
	for (char *rest = text.length ? text.data : NULL; rest;)
		events_parse_line(events, strsep(&rest, "\n"), now);
	return 0;
}

int logs_read_journal(struct events *events, struct fault *fault)
{
	const struct deadline deadline = deadline_in(JOURNAL_TIMEOUT_MS);

	return logs_query_journal("--lines=100000", &deadline, events, fault);
}

void logs_read_recent_fencing(const struct deadline *deadline, struct events *events)
{
	const struct deadline journal = deadline_capped(deadline, JOURNAL_TAIL_TIMEOUT_MS);

	(void)logs_read_tail(PACEMAKER_LOG_PATH, LOG_TAIL_BYTES, events, NULL);
	for (size_t i = 0; i < events->count; i++)
		if (events->items[i].kind == EVENT_FENCE_FAILED)
			return;
	(void)logs_query_journal("--lines=5000", &journal, events, NULL);
}

static long long file_mtime(const char *path)
{
	struct stat status;

	return stat(path, &status) ? 0 : (long long)status.st_mtime;
}

static int compare_newest_first(const void *a, const void *b)
{
	const char *one = *(char *const *)a, *other = *(char *const *)b;
	const long long age = file_mtime(other) - file_mtime(one);

	return age ? (age > 0) - (age < 0) : strcmp(one, other);
}

static bool has_enough_failovers(struct events *events, size_t wanted)
{
	AUTO_FAILOVERS struct failovers failovers = FAILOVERS_INIT;

	events_sort(events);
	failovers_find(events, &failovers);
	return failovers.count > wanted;
}

int logs_read_rotated(const char *path, size_t wanted, struct events *events, struct fault *fault)
{
	AUTO_BUF struct buf pattern = BUF_INIT;
	glob_t files = {.gl_pathc = 0};
	int r = 0;

	if (!access(path, F_OK) || errno != ENOENT)
		r = logs_read_file(path, events, fault);
	buf_addf(&pattern, "%s[-.][0-9]*", path);
	if (r || buf_error(&pattern) || glob(pattern.data, GLOB_NOSORT, NULL, &files))
		return r;
	qsort(files.gl_pathv, files.gl_pathc, sizeof(*files.gl_pathv), compare_newest_first);
	for (size_t i = 0; i < files.gl_pathc && !has_enough_failovers(events, wanted); i++) {
		struct fault warning = FAULT_INIT;

		if (logs_read_file(files.gl_pathv[i], events, &warning)) {
			(void)fprintf(stderr, "quorate timeline: warning: %s\n", warning.reason);
			break;
		}
	}
	globfree(&files);
	return 0;
}
