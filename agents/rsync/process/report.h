/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Parses rsync's output line by line as it arrives. The input is untrusted.
 *
 * Lines in REPORT_FORMAT name a path that was, or would be, transferred, changed or deleted; names are
 * unescaped (\#ooo). Other lines are the figures of --stats, or errors, of which the first is kept. One
 * report handles both stdout and stderr.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buf.h"
#include "rsync/state/changes.h"

#define REPORT_FORMAT "%i %n"
#define REPORT_FORMAT_SIZED "%i %l %n"	 /* used if report.sized is set */
#define REPORT_FORMAT_LINKED "%i %n//%L" /* no path contains two slashes in a row */
/* Room for a line with two fully escaped paths. Longer lines are dropped. */
#define REPORT_LINE_MAX (10U * 4096 + 64)

struct report {
	/*
	 * Called for each path that is valid according to changes_accepts(). CHANGE_GONE is a
	 * deletion, or a path that --list-only reports as missing.
	 */
	void (*seen)(enum change_kind kind, const char *path, void *data);
	/* Called for a file that --max-size has skipped (--info=skip1). May be NULL. */
	void (*skipped)(const char *path, void *data);
	/* Called when rsync lists the top directory. May be NULL. */
	void (*top)(void *data);
	void *data;
	bool sized; /* the format is REPORT_FORMAT_SIZED; set it after report_init() */
	bool moved; /* the content of the path passed to seen() is transferred */
	/* the path passed to seen() differs in attributes, but not in content */
	bool attributes_only;
	/* the path passed to seen() differs in checksum, but not in size or time */
	bool content_only;
	const char *linked_to; /* another hard link to the file passed to seen(), or NULL */
	uint64_t size;	       /* size in bytes of the path passed to seen(), if `sized` is set */
	struct buf line[2];    /* the incomplete lines of stdout and stderr */
	size_t brought;	       /* number of paths that rsync has listed, excluding deletions */
	size_t deleted;
	uint64_t files;	  /* "Number of files" from --stats, or 0 */
	uint64_t created; /* "Number of created files" from --stats */
	bool summarized;  /* the closing summary has been read */
	bool full_disk;
	char error[160]; /* the first line of the first error, or "" */
};

void report_init(struct report *report, void (*seen)(enum change_kind, const char *, void *),
		 void *data);
void report_feed(struct report *report, bool errors, const char *bytes, size_t length);
void report_end(struct report *report); /* processes final lines that lack a line feed */
void report_release(struct report *report);
