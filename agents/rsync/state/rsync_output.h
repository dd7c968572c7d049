/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Parses rsync's output line by line as it arrives, and classifies its exit status (rsync(1), "EXIT
 * VALUES"). No I/O. The input is untrusted.
 *
 * Lines in RSYNC_OUTPUT_FORMAT name a path that was, or would be, transferred, changed or deleted; names are
 * unescaped (\#ooo). Other lines are the figures of --stats, or errors, of which the first is kept. One
 * report handles both stdout and stderr.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/buf.h"
#include "rsync/state/changes.h"

/* The slash distinguishes these lines from messages, which can start with any relative path. */
#define RSYNC_OUTPUT_FORMAT "/%i %n"
#define RSYNC_OUTPUT_FORMAT_WITH_SIZE "/%i %l %n"  /* used if rsync_output.with_sizes is set */
#define RSYNC_OUTPUT_FORMAT_WITH_LINK "/%i %n//%L" /* no path contains two slashes in a row */
/* Room for a line with two fully escaped paths. Longer lines are dropped. */
#define RSYNC_OUTPUT_LINE_MAX (10U * 4096 + 64)

struct rsync_output_item {
	enum change_kind kind; /* CHANGE_DELETED: a deletion, or missing according to --list-only */
	/* valid according to changes_is_valid_path(), or "" for the top directory */
	const char *path;
	const char *hard_link_to;   /* another hard link to the file, or NULL */
	bool needs_transfer;	    /* its content is transferred */
	bool attributes_only;	    /* it differs in attributes, but not in content */
	bool only_checksum_differs; /* it differs in checksum, but not in size or time */
	bool over_max_size;	    /* it exceeds --max-size (--info=skip1), and may differ */
	uint64_t size;		    /* in bytes, if rsync_output.with_sizes is set */
};

struct rsync_output {
	void (*on_item)(const struct rsync_output_item *item, void *data); /* may be NULL */
	void *callback_data;
	bool with_sizes; /* the format is RSYNC_OUTPUT_FORMAT_WITH_SIZE; set it after rsync_output_init() */
	bool list_only;		     /* the output is from --list-only */
	struct buf partial_lines[2]; /* of stdout and stderr */
	size_t non_deletion_count;   /* excluding deletions */
	uint64_t file_count;	     /* "Number of files" from --stats, or 0 */
	uint64_t created_count;	     /* "Number of created files" from --stats */
	bool summary_seen;	     /* the closing summary has been read */
	bool disk_full;
	char error[160]; /* the first line of the first error, or "" */
};

void rsync_output_init(struct rsync_output *output,
		       void (*on_item)(const struct rsync_output_item *, void *), void *data);
void rsync_output_feed(struct rsync_output *output, bool errors, const char *bytes, size_t length);
/* processes final lines that lack a line feed */
void rsync_output_end(struct rsync_output *output);
void rsync_output_release(struct rsync_output *output);

enum sync_outcome {
	OUTCOME_DONE,
	/* exit status 23, or a path could not be installed; those paths stay pending */
	OUTCOME_PARTIAL,
	OUTCOME_NETWORK_ERROR, /* exit status 10, 12, 30 or 35: the source is unreachable */
	OUTCOME_AUTH_FAILED, /* exit status 5: the login was refused; the secrets probably differ */
	/*
	 * exit status 25 (--max-delete, never set here), or a pass has refused to overwrite a
	 * directory that was never a copy
	 */
	OUTCOME_DELETE_REFUSED,
	OUTCOME_CANCELLED, /* this daemon terminated rsync */
	OUTCOME_DISK_FULL,
	/* anything else: rsync crashed, was killed by another process, or is misconfigured */
	OUTCOME_FAILED,
};

/*
 * Classifies rsync's wait(2) status. Set `stopped` if this daemon terminated rsync, `partial` if an
 * earlier rsync run of the same pull was partial, and `full` if rsync reported a full disk or an
 * exceeded quota.
 */
enum sync_outcome outcome_from_wait_status(int status, bool stopped, bool partial, bool full);

/* rsync exits as for a refused login if ssh or openssl cannot connect. Returns whether `error` says so. */
bool rsync_error_is_unreachable_host(const char *error);

/* Returns whether the outcome concerns only some paths, so that the others can be used. */
bool outcome_has_usable_results(enum sync_outcome outcome);

const char *outcome_text(enum sync_outcome outcome);

/* Returns the retry delay in milliseconds after this many consecutive failures: 1, 2, 4 ... 30 s. */
long long retry_delay_ms(unsigned failures);
