/* SPDX-License-Identifier: BSD-3-Clause */
/* Settings in the syntax of systemd's configuration files (systemd.syntax(7)). */
#pragma once

#define UNIT_FILE_VALUE_MAX 64

/*
 * Copies the value of the last assignment to key in [section], truncated if necessary, or "" if there is none. The text
 * may be a file followed by its drop-ins.
 */
void unit_file_value(const char *text, const char *section, const char *key,
		     char value[UNIT_FILE_VALUE_MAX]);

/* Returns whether the value is one of systemd's spellings of that boolean. */
bool unit_file_bool_equals(const char *value, bool wanted);
