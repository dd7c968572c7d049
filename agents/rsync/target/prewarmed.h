/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * An idle rsync that has already logged in to the source, and waits for its list of paths on stdin. It saves
 * the next batch a process start, a login and a fork on the source.
 *
 * It is replaced before the source closes the idle connection. If there is none, a pull starts its own
 * rsync. While it waits, it holds the source's directory open, but not the target's.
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
 * Keeps an idle rsync with this command line and environment, confined to these directories. Takes ownership
 * of all three.
 */
void prewarmed_prepare(struct prewarmed *prewarmed, struct argv *argv, struct argv *environment,
		       struct argv *places, const struct privileges *most);

/*
 * Returns the idle rsync if it has this command line and environment, otherwise NULL. The caller then owns
 * it; see child_hand_over() and child_give().
 */
struct child *prewarmed_take(struct prewarmed *prewarmed, const struct argv *argv,
			     const struct argv *environment);

/* Kills the idle rsync. No new one starts before the next prewarmed_prepare(). */
void prewarmed_drop(struct prewarmed *prewarmed);
