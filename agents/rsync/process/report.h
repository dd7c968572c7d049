/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The output of rsync, read line by line as it comes. Foreign bytes.
 *
 * The lines of --out-format=REPORT_FORMAT name what was brought, changed or deleted, or would be;
 * names are unescaped (\#ooo). Others are errors, of which the first is kept, or the numbers of
 * --stats. The streams of a pull have a report together.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buf.h"
#include "rsync/state/changes.h"

#define REPORT_FORMAT "%i %n"
#define REPORT_FORMAT_SIZED "%i %l %n"	 /* for a report that is sized */
#define REPORT_FORMAT_LINKED "%i %n//%L" /* no path contains two slashes in a row */
#define REPORT_LINE_MAX                                                                            \
	(10U * 4096 + 64) /* every byte of two paths escaped; longer lines are dropped */

struct report {
	/*
	 * Called for each path but those that changes_accepts() refuses. CHANGE_GONE is a deletion.
	 */
	void (*seen)(enum change_kind kind, const char *path, void *data);
	/* A file that --max-size has left out (--info=skip1). May be NULL. */
	void (*skipped)(const char *path, void *data);
	/* The top directory was listed. May be NULL. */
	void (*top)(void *data);
	void *data;
	bool sized; /* the format is REPORT_FORMAT_SIZED; set it behind report_init() */
	bool moved; /* of the path that seen() gets: its content travels, not attributes alone */
	bool attributes_only;  /* of that path: an attribute differs, but not the content */
	bool content_only;     /* of that path: the checksum differs, but not the size or time */
	const char *linked_to; /* of that path: another name of the same file, or NULL */
	uint64_t size;	       /* of that path, when the report is sized: bytes */
	struct buf line[2];    /* the unfinished line of stdout, of stderr */
	size_t brought;	       /* itemized, but for deletions */
	size_t deleted;
	uint64_t files;	  /* "Number of files" of --stats, 0 without */
	uint64_t created; /* "Number of created files" */
	bool summarized;  /* the closing summary has been read */
	bool full_disk;
	char error[160]; /* the first line of an error; "" without */
};

void report_init(struct report *report, void (*seen)(enum change_kind, const char *, void *),
		 void *data);
void report_feed(struct report *report, bool errors, const char *bytes, size_t length);
void report_end(struct report *report); /* the last lines, when they had no line feed */
void report_release(struct report *report);
