/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Transfers each large file with a separate rsync, in parallel with the passes, so that small changes never
 * wait for it.
 *
 * A pass skips files above big_files_limit() and queues them here. Their sizes are queried on the
 * source, and the smallest goes first. Files above BIG_FILES_HUGE use a second transfer slot
 * ("lane"), so that they do not delay the others. A file that does not fit on the disk is reported
 * before its transfer starts, and retried when there is space. The copy is incomplete while any
 * file is outstanding ("owed").
 *
 * A pass that creates hard links skips nothing (transfer_limit()).
 * mode=snapshot does not use this, since a snapshot appears only when it is complete. All functions except
 * big_files_add() accept NULL, which has no files and no limit.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct big_files;
struct inet;
struct setting;

#define BIG_FILES_FROM (16ULL << 20) /* largest file, in bytes, that a pass transfers itself */
#define BIG_FILES_HUGE (1ULL << 30)
#define BIG_FILES_MAX 1000 /* maximum queue length; after an overflow, a full pass finds the rest */

struct big_files_facts {
	size_t owed; /* outstanding files */
	/*
	 * If files are outstanding: the sequence number of the last change message that is fully
	 * applied.
	 */
	uint64_t sequence;
	bool failing;	/* a file cannot be transferred; see `text` */
	char text[160]; /* the progress or the error, or "" */
};

struct big_files_ops {
	/*
	 * Called from the event loop when a file has arrived or failed. `again` is set if the queue
	 * had overflowed and is now empty, so that a full pass must find the remaining files.
	 */
	void (*changed)(bool again, void *data);
};

/* Returns 0 or -ENOMEM. `setting` must outlive the queue. */
int big_files_open(const struct setting *setting, const struct big_files_ops *ops, void *data,
		   struct big_files **ret_files);
void big_files_close(struct big_files **files); /* kills running transfers */

/*
 * Clears the queue and sets the source to transfer from, or none for NULL. `generation` and `known`
 * are as in struct pass_order.
 */
void big_files_follow(struct big_files *files, const struct inet *source, int port,
		      uint64_t generation, uint64_t known);

/*
 * Records the sequence number of the last fully applied change message. Files added from now on
 * hold back the reported sequence number at this value until they have arrived.
 */
void big_files_reach(struct big_files *files, uint64_t sequence);

/* Returns the largest size that a pass transfers itself. It is lower with bwlimit or a nearly full disk. */
uint64_t big_files_limit(const struct big_files *files);

/*
 * Why a file is queued. The `origin` argument of big_files_add() is copied, and is described in
 * struct large_file.
 */
enum big_files_cause {
	BIG_FILES_DIFFERS, /* it differs from the source in size or time */
	BIG_FILES_CHANGED, /* it was announced, and may differ only in content */
	BIG_FILES_DOUBTED, /* a routine checksum comparison; the file does not count as outstanding */
};
void big_files_add(struct big_files *files, const char *path, enum big_files_cause cause,
		   const char *origin);

/* Removes a path that no longer is a large file on the source. */
void big_files_forget(struct big_files *files, const char *path);

/*
 * Marks the start or the successful end of a full pass. At the end, queued transfers that the pass
 * did not add again are dropped, because the files no longer exist on the source.
 */
void big_files_compare(struct big_files *files, bool begins);

/* suspends or resumes the transfers, to leave the bandwidth to a pass */
void big_files_pause(struct big_files *files, bool pause);
size_t big_files_owed(const struct big_files *files); /* returns the number of outstanding files */

void big_files_each_owed(const struct big_files *files, void (*found)(const char *path, void *data),
			 void *data);

/* Describes the queue. Progress is measured from the size of the unfinished file on disk. */
void big_files_describe(const struct big_files *files, struct big_files_facts *ret_facts);
