// SPDX-License-Identifier: BSD-3-Clause

#include "cli/timeline/timestamp.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/text.h"

/*
 * Tolerance for guessing a timestamp's year. A log from another time zone can contain times that
 * seem later than the file's modification time.
 */
#define FUTURE_TIMESTAMP_TOLERANCE_S (2 * 24 * 3600)
#define TIMESTAMP_UNIX_DIGITS 10

/* Adds a fraction of a second of any length. Returns the text after it. */
static const char *timestamp_parse_fraction(const char *text, struct timestamp *stamp)
{
	if ((*text != '.' && *text != ',') || !isdigit((unsigned char)text[1]))
		return text;
	text++;
	for (int unit = 100; isdigit((unsigned char)*text); text++, unit /= 10)
		stamp->local_time_ms += (*text - '0') * unit;
	return text;
}

/* Reads "Z", "+01:00", "+0100" or " UTC", if present. Returns the text after it. */
static const char *timestamp_parse_zone(const char *text, struct timestamp *stamp)
{
	struct tm tm = {.tm_gmtoff = 0};
	const char *rest = starts_with(text, " UTC ") ? text + 4 : strptime(text, "%z", &tm);

	if (!rest || starts_with(text, " Z")) /* the latter is a host name */
		return text;
	stamp->has_zone = true;
	stamp->utc_offset_s = (int)tm.tm_gmtoff;
	return rest;
}

/* "Dec 20 10:22:04" */
static const char *timestamp_parse_syslog(const char *line, long long log_mtime, struct tm *tm)
{
	const time_t latest = (time_t)log_mtime + FUTURE_TIMESTAMP_TOLERANCE_S;
	struct tm then, copy;
	const char *rest;

	if (!gmtime_r(&latest, &then))
		return NULL;
	*tm = (struct tm){.tm_year = then.tm_year};
	rest = strptime(line, "%b %d %H:%M:%S", tm);
	copy = *tm;
	if (rest && timegm(&copy) > latest)
		tm->tm_year--;
	return rest;
}

/* "1798000000.123456", from journalctl -o short-unix */
static const char *timestamp_parse_unix(const char *line, struct timestamp *stamp)
{
	const time_t seconds = (time_t)strtoll(line, NULL, 10);
	struct tm tm;

	if (!localtime_r(&seconds, &tm))
		return NULL;
	stamp->has_zone = true;
	stamp->utc_offset_s = (int)tm.tm_gmtoff;
	stamp->local_time_ms = ((long long)seconds + stamp->utc_offset_s) * 1000;
	return timestamp_parse_fraction(line + TIMESTAMP_UNIX_DIGITS, stamp);
}

const char *timestamp_parse(const char *line, long long log_mtime, struct timestamp *ret_stamp)
{
	struct tm tm = {.tm_year = 0};
	const char *rest, *weekday = NULL;

	*ret_stamp = (struct timestamp){.local_time_ms = 0};
	if (strspn(line, "0123456789") == TIMESTAMP_UNIX_DIGITS)
		return timestamp_parse_unix(line, ret_stamp);
	rest = timestamp_parse_syslog(line, log_mtime, &tm);
	if (!rest)
		rest = strptime(line, "%Y-%m-%dT%H:%M:%S", &tm);
	if (!rest)
		rest = strptime(line, "%Y-%m-%d %H:%M:%S", &tm);
	if (!rest)
		rest = weekday = strptime(line, "%a %Y-%m-%d %H:%M:%S", &tm);
	if (!rest)
		return NULL;
	ret_stamp->local_time_ms = (long long)timegm(&tm) * 1000;
	rest = timestamp_parse_zone(timestamp_parse_fraction(rest, ret_stamp), ret_stamp);
	/* journalctl -o short-full abbreviates the zone. Abbreviations are ambiguous: assume the local one. */
	if (weekday && !ret_stamp->has_zone && *rest == ' ')
		rest += 1 + strcspn(rest + 1, " ");
	return rest;
}

long long timestamp_epoch_ms(const struct timestamp *stamp)
{
	const time_t seconds = (time_t)(stamp->local_time_ms / 1000);
	struct tm tm;

	if (stamp->has_zone || !gmtime_r(&seconds, &tm))
		return stamp->local_time_ms - stamp->utc_offset_s * 1000LL;
	tm.tm_isdst = -1;
	return (long long)mktime(&tm) * 1000 + stamp->local_time_ms % 1000;
}

static const char *format_seconds(time_t seconds, bool is_utc, char text[TIMESTAMP_TEXT_MAX])
{
	struct tm tm;

	if (!gmtime_r(&seconds, &tm) ||
	    !strftime(text, TIMESTAMP_TEXT_MAX, is_utc ? "%Y-%m-%d %H:%M:%SZ" : "%b %d %H:%M:%S",
		      &tm))
		text[0] = '\0';
	return text;
}

const char *timestamp_format(const struct timestamp *stamp, char text[TIMESTAMP_TEXT_MAX])
{
	return format_seconds((time_t)(stamp->local_time_ms / 1000), false, text);
}

const char *timestamp_format_utc(long long seconds, char text[TIMESTAMP_TEXT_MAX])
{
	return format_seconds((time_t)seconds, true, text);
}
