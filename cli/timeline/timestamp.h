/* SPDX-License-Identifier: BSD-3-Clause */
/* Parses and formats the timestamps of log messages. */
#pragma once

#define TIMESTAMP_TEXT_MAX 32

/* The start of a log line, in the formats of pacemaker.log, syslog and journalctl. */
struct timestamp {
	long long local_time_ms; /* the date and time as written, since 1970-01-01 00:00 */
	int utc_offset_s;	 /* seconds east of UTC, if has_zone */
	bool has_zone;
};

/*
 * Parses the timestamp. A date without a year gets the latest year that does not put it after `log_mtime`,
 * the time (in seconds since the epoch) at which the log was last written. Returns the rest of the line, or
 * NULL if it does not start with a timestamp.
 */
const char *timestamp_parse(const char *line, long long log_mtime, struct timestamp *ret_stamp);

/* Returns milliseconds since the epoch. A timestamp without a zone is in the local time zone. */
long long timestamp_epoch_ms(const struct timestamp *stamp);

/* Formats the time as the log shows it, for example "Dec 20 10:22:04". Returns text. */
const char *timestamp_format(const struct timestamp *stamp, char text[TIMESTAMP_TEXT_MAX]);

/* Formats seconds since the epoch as "2027-01-08 03:12:40Z". Returns text. */
const char *timestamp_format_utc(long long seconds, char text[TIMESTAMP_TEXT_MAX]);
