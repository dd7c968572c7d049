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
#include "rsync/state/own_directory.h"
#include "rsync/target/transport.h"

#define PREWARMED_RENEW_MS (TRANSPORT_SILENT_S * 750LL)

struct prewarmed {
	struct loop *loop;
	struct argv argv, environment;
	int place; /* its working directory */
	const struct privileges *most;
	struct child *child; /* the idle rsync, or NULL */
	bool leaving;	     /* the rsync was sent an empty list, and will be replaced */
	struct loop_timer renew;
};

static void prewarmed_begin(struct prewarmed *prewarmed);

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
					.places = (const int[]){prewarmed->place, prewarmed->place},
					.later = true,
					.most = prewarmed->most,
					.ops = &ops,
					.data = prewarmed};

	prewarmed->leaving = false;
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
		.loop = loop, .argv = ARGV_INIT, .environment = ARGV_INIT, .place = -1};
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

static bool prewarmed_fits(const struct prewarmed *prewarmed, const struct argv *argv,
			   const struct argv *environment, int place)
{
	struct stat own, wanted;

	return prewarmed->child && !prewarmed->leaving && argv_same(&prewarmed->argv, argv) &&
	       argv_same(&prewarmed->environment, environment) && !fstat(prewarmed->place, &own) &&
	       !fstat(place, &wanted) && own.st_dev == wanted.st_dev && own.st_ino == wanted.st_ino;
}

void prewarmed_prepare(struct prewarmed *prewarmed, struct argv *argv, struct argv *environment,
		       const char *directory, const struct privileges *most)
{
	AUTO_CLOSE int place = -1;

	if (own_directory_open(directory, "", &place, NULL) ||
	    prewarmed_fits(prewarmed, argv, environment, place))
		return;
	prewarmed_drop(prewarmed);
	argv_move(&prewarmed->argv, argv);
	argv_move(&prewarmed->environment, environment);
	prewarmed->place = TAKE_FD(place);
	prewarmed->most = most;
	prewarmed_begin(prewarmed);
}

struct child *prewarmed_take(struct prewarmed *prewarmed, const struct argv *argv,
			     const struct argv *environment, int place)
{
	struct child *child =
		prewarmed_fits(prewarmed, argv, environment, place) ? TAKE(prewarmed->child) : NULL;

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
	attr_close(&prewarmed->place);
	prewarmed->place = -1;
}
