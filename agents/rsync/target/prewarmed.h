/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * An idle rsync that has already logged in to the source, and waits for its list of paths on stdin. It saves
 * the next batch a process start, a login and a fork on the source.
 *
 * It is replaced before the source closes the idle connection. If there is none, a pull starts its own
 * rsync. While it waits, it holds the directory open on both nodes.
 */
#pragma once

struct argv;
struct child;
struct loop;
struct privileges;
struct prewarmed;

/* Returns 0 or -ENOMEM. */
int prewarmed_open(struct loop *loop, struct prewarmed **ret_spare);
void prewarmed_close(struct prewarmed **prewarmed);

/*
 * Keeps an idle rsync with this command line and environment, of which it takes ownership. It runs
 * in the directory's .quorate.
 */
void prewarmed_prepare(struct prewarmed *prewarmed, struct argv *argv, struct argv *environment,
		       const char *directory, const struct privileges *most);

/*
 * Returns the idle rsync if it has this command line, environment and working directory, otherwise NULL. The caller then owns
 * it; see child_hand_over() and child_give().
 */
struct child *prewarmed_take(struct prewarmed *prewarmed, const struct argv *argv,
			     const struct argv *environment, int place);

/* Kills the idle rsync. No new one starts before the next prewarmed_prepare(). */
void prewarmed_drop(struct prewarmed *prewarmed);
