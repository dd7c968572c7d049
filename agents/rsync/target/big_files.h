/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The big files of a target: each comes by an rsync of its own beside the passes, so that small
 * changes never wait for them.
 *
 * A pass leaves out files beyond big_files_limit(), and adds here what it has met of them. The
 * sizes are then asked for at the source, and the smallest file comes first; those beyond
 * BIG_FILES_HUGE have a lane of their own and don't keep the others waiting. A file that does not
 * fit on the disk is reported before a byte of it has travelled, and tried again when there is
 * room. As long as a file is owed the tree is no whole copy.
 *
 * With mode=snapshot, where a copy is shown when it is whole, a target has none of this: for NULL
 * all functions but big_files_add() do nothing, owe nothing and set no limit.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct big_files;
struct inet;
struct setting;

#define BIG_FILES_FROM (16ULL << 20) /* bytes: the most that travels with the others */
#define BIG_FILES_HUGE (1ULL << 30)
#define BIG_FILES_MAX 1000 /* files; for more of them the tree is compared again */

struct big_files_facts {
	size_t owed; /* files that are to come */
	uint64_t
		sequence; /* while files are owed: the last message of which all changes are here */
	bool failing;	  /* one of them can't come: the text has the cause */
	char text[160];	  /* the progress; "" without any */
};

struct big_files_ops {
	/* A file has come, or can't; called from the loop. again: there were too many to keep. */
	void (*changed)(bool again, void *data);
};

/* 0 or -ENOMEM. The setting is borrowed. */
int big_files_open(const struct setting *setting, const struct big_files_ops *ops, void *data,
		   struct big_files **ret_files);
void big_files_close(struct big_files **files); /* kills what runs */

/*
 * The source that the files come from; generation and known as in struct pass_order. NULL: none,
 * and nothing is owed.
 */
void big_files_follow(struct big_files *files, const struct inet *source, int port,
		      uint64_t generation, uint64_t known);

/*
 * Of files that are added from now on: the last message of which all changes were here before them.
 */
void big_files_reach(struct big_files *files, uint64_t sequence);

/*
 * Bytes up to which a file travels with the others: less on a slow line, and on a disk that is
 * nearly full.
 */
uint64_t big_files_limit(const struct big_files *files);

/* Queues a file. origin: as in struct large_file; copied. */
enum big_files_cause {
	BIG_FILES_DIFFERS, /* by size or time */
	BIG_FILES_CHANGED, /* perhaps by its content alone */
	BIG_FILES_DOUBTED, /* a routine comparison by content is due, and nothing is owed meanwhile */
};
void big_files_add(struct big_files *files, const char *path, enum big_files_cause cause,
		   const char *origin);

/* The source has nothing at the path any more, or something else. */
void big_files_forget(struct big_files *files, const char *path);

/*
 * A full pass begins, or has ended well: a file that it has not added in between is gone at the
 * source.
 */
void big_files_compare(struct big_files *files, bool begins);

void big_files_pause(struct big_files *files, bool pause); /* for a pass that needs the bandwidth */
size_t big_files_owed(const struct big_files *files);	   /* files that are to come */

void big_files_each_owed(const struct big_files *files, void (*found)(const char *path, void *data),
			 void *data);

/* Looks at the disk, too. */
void big_files_describe(const struct big_files *files, struct big_files_facts *ret_facts);
