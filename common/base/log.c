// SPDX-License-Identifier: BSD-3-Clause

#include "base/log.h"

#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/line.h"
#include "base/num.h"

#define LOG_LINE_MAX 1024
#define LOG_INSTANCE_NAME_MAX 64 /* in the tag */

void log_init(struct log *log, const char *program, const char *instance)
{
	char name[LOG_INSTANCE_NAME_MAX + 1], pid[24];

	(void)STR_CONCAT(name, instance ? instance : "");
	name[utf8_truncated_length(name, LOG_INSTANCE_NAME_MAX)] = '\0';
	(void)STR_CONCAT(log->tag, program, *name ? "(" : "", name, *name ? ")[" : "[",
			 num_format((unsigned long long)getpid(), pid), "]");
	line_sanitize(log->tag);
}

static const char *getenv_either(const char *name, const char *other)
{
	const char *value = getenv(name);

	if (!value || !*value)
		value = other ? getenv(other) : NULL;
	return value && *value ? value : NULL;
}

static const char *const log_level_names[LOG_DEBUG + 1] = {
	[LOG_ERR] = "ERROR", [LOG_WARNING] = "WARNING", [LOG_DEBUG] = "DEBUG"};

static int log_parse_facility(const char *name)
{
	if (!strncmp(name, "local", 5) && name[5] >= '0' && name[5] <= '7' && !name[6])
		return LOG_LOCAL0 + (name[5] - '0') * (LOG_LOCAL1 - LOG_LOCAL0);
	return strcmp(name, "user") ? LOG_DAEMON : LOG_USER;
}

static void log_append_to_file(const char *path, const char *tag, const char *text)
{
	AUTO_CLOSE int fd =
		open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0640);
	char when[32];
	const time_t now = clock_sec(CLOCK_REALTIME);
	struct tm local;

	if (fd < 0 || !localtime_r(&now, &local))
		return;
	(void)strftime(when, sizeof(when), "%b %d %H:%M:%S", &local);
	(void)dprintf(fd, "%s %s: %s\n", when, tag, text);
}

PRINTF_LIKE(4, 0)
static void log_write(const struct log *log, int level, bool quiet, const char *format,
		      va_list args)
{
	const char *facility = getenv_either("HA_LOGFACILITY", "HA_logfacility");
	const char *file = getenv_either("HA_LOGFILE", "HA_logfile");
	const char *debug = getenv_either("HA_debug", NULL);
	const char *debug_file = getenv_either("HA_DEBUGLOG", NULL);
	char text[LOG_LINE_MAX];
	const size_t used = STR_CONCAT(text, log_level_names[LOG_PRI(level)] ?: "INFO", ": ");

	(void)vsnprintf(text + used, sizeof(text) - used, format, args);
	line_sanitize(text);
	if (level == LOG_DEBUG && (!debug || !strcmp(debug, "0")))
		return;
	if (isatty(STDERR_FILENO)) {
		if (!quiet)
			(void)fprintf(stderr, "%s: %s\n", log->tag, text);
		return;
	}
	if (facility && !strcmp(facility, "none"))
		facility = NULL;
	if (facility) {
		openlog(log->tag, LOG_NDELAY, log_parse_facility(facility));
		syslog(level, "%s", text);
		closelog();
	}
	if (file)
		log_append_to_file(file, log->tag, text);
	if (debug_file && level == LOG_DEBUG && (!file || strcmp(file, debug_file)))
		log_append_to_file(debug_file, log->tag, text);
	if (!facility && !file && !quiet)
		(void)fprintf(stderr, "%s: %s\n", log->tag, text);
}

void log_line(const struct log *log, int level, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	log_write(log, level, false, format, args);
	va_end(args);
}

void log_line_no_stderr(const struct log *log, int level, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	log_write(log, level, true, format, args);
	va_end(args);
}
