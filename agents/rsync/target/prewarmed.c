// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/prewarmed.h"

#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/attr.h"
#include "daemon/child.h"
#include "daemon/loop.h"
#include "rsync/process/argv.h"
#include "rsync/target/transport.h"

#define PREWARMED_RENEW_MS (TRANSPORT_SILENT_S * 750LL)

struct prewarmed {
	struct loop *loop;
	struct argv argv, environment;
	struct argv places; /* the directories that it may write to */
	const struct privileges *most;
	struct child *child; /* the idle rsync, or NULL */
	struct stat place;   /* stat(2) result of places[0] when the rsync started */
	bool leaving;	     /* the rsync was sent an empty list, and will be replaced */
	struct loop_timer renew;
};

static void prewarmed_begin(struct prewarmed *prewarmed);

static struct stat prewarmed_place(const struct prewarmed *prewarmed)
{
	struct stat st = {.st_ino = 0};

	if (prewarmed->places.count)
		(void)stat(prewarmed->places.items[0], &st);
	return st;
}

static void prewarmed_ended(int status, bool late, void *data)
{
	struct prewarmed *prewarmed = data;

	prewarmed->child = NULL;
	if (prewarmed->leaving)
		prewarmed_begin(prewarmed);
	else
		prewarmed_drop(prewarmed);
}

static void prewarmed_begin(struct prewarmed *prewarmed)
{
	static const struct child_ops ops = {.done = prewarmed_ended};
	const struct child_plan plan = {.argv = (const char *const *)prewarmed->argv.items,
					.environment =
						(const char *const *)prewarmed->environment.items,
					.places = (const char *const *)prewarmed->places.items,
					.later = true,
					.most = prewarmed->most,
					.ops = &ops,
					.data = prewarmed};

	prewarmed->leaving = false;
	prewarmed->place = prewarmed_place(prewarmed);
	if (!child_start(prewarmed->loop, &plan, &prewarmed->child, NULL))
		(void)loop_timer_set(&prewarmed->renew, PREWARMED_RENEW_MS);
}

/*
 * Ends the idle rsync by sending it an empty path list, since killing it would log an error on the
 * source.
 */
static void prewarmed_renew(void *data)
{
	struct prewarmed *prewarmed = data;

	prewarmed->leaving = true;
	if (child_give(prewarmed->child, "", 0))
		prewarmed_drop(prewarmed);
}

int prewarmed_open(struct loop *loop, struct prewarmed **ret_spare)
{
	struct prewarmed *prewarmed = calloc(1, sizeof(*prewarmed));

	if (!prewarmed)
		return -ENOMEM;
	*prewarmed = (struct prewarmed){
		.loop = loop, .argv = ARGV_INIT, .environment = ARGV_INIT, .places = ARGV_INIT};
	loop_timer_init(&prewarmed->renew, loop, prewarmed_renew, prewarmed);
	*ret_spare = prewarmed;
	return 0;
}

void prewarmed_close(struct prewarmed **prewarmed)
{
	struct prewarmed *given = TAKE(*prewarmed);

	if (!given)
		return;
	prewarmed_drop(given);
	free(given);
}

/*
 * Returns whether the directory is still the same inode. The idle rsync may write only to the
 * directory that existed at its start, even if another one has that path now.
 */
static bool prewarmed_has_place(const struct prewarmed *prewarmed)
{
	const struct stat now = prewarmed_place(prewarmed);

	return now.st_dev == prewarmed->place.st_dev && now.st_ino == prewarmed->place.st_ino;
}

static bool prewarmed_fits(const struct prewarmed *prewarmed, const struct argv *argv,
			   const struct argv *environment)
{
	return prewarmed->child && !prewarmed->leaving && argv_same(&prewarmed->argv, argv) &&
	       argv_same(&prewarmed->environment, environment) && prewarmed_has_place(prewarmed);
}

void prewarmed_prepare(struct prewarmed *prewarmed, struct argv *argv, struct argv *environment,
		       struct argv *places, const struct privileges *most)
{
	if (prewarmed_fits(prewarmed, argv, environment))
		return;
	prewarmed_drop(prewarmed);
	argv_move(&prewarmed->argv, argv);
	argv_move(&prewarmed->environment, environment);
	argv_move(&prewarmed->places, places);
	prewarmed->most = most;
	prewarmed_begin(prewarmed);
}

struct child *prewarmed_take(struct prewarmed *prewarmed, const struct argv *argv,
			     const struct argv *environment)
{
	struct child *child =
		prewarmed_fits(prewarmed, argv, environment) ? TAKE(prewarmed->child) : NULL;

	prewarmed_drop(prewarmed);
	return child;
}

void prewarmed_drop(struct prewarmed *prewarmed)
{
	loop_timer_clear(&prewarmed->renew);
	child_kill(&prewarmed->child);
	prewarmed->leaving = false;
	argv_release(&prewarmed->argv);
	argv_release(&prewarmed->environment);
	argv_release(&prewarmed->places);
}
