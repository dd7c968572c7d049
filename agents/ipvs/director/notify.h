/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Runs notification programs. Each is killed after NOTIFY_MS.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct log;
struct loop;

#define NOTIFY_MS 60000
#define NOTIFY_WORDS 4 /* arguments appended to the configured ones */

struct notifier {
	struct loop *loop;
	const struct log *log;
	bool muted;		  /* run nothing: the previous daemon has already notified */
	size_t running;		  /* number of running programs */
	void (*idle)(void *data); /* called when the last program exits; may be NULL */
	void *data;
};

/*
 * Starts the program in the NULL-terminated argv, or does nothing if argv is NULL. `more` is NULL
 * or holds NOTIFY_WORDS additional arguments. Failures are logged. The notifier must outlive the
 * program.
 */
void notify_run(struct notifier *notifier, const char *const *argv, const char *const *more);
