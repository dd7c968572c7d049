/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A transient attribute of this node, which a daemon sets in Pacemaker while its loop goes on.
 *
 *	attribute_init(&me->lag, loop, "rsync-web-lag");
 *	attribute_set(&me->lag, "12");			as often as you like
 *	attribute_release(&me->lag);
 *
 * Pacemaker's own attrd_updater sets it (30 ms of a child), and only when the value has changed; while
 * it runs, only the latest of the following values is kept. After a failure it runs again, 1 s later at
 * first and a minute at the most: the service goes on without its attribute. The promotion score is the
 * attribute "master-RESOURCE".
 */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

#include "daemon/retry.h"

struct child;

#define ATTRIBUTE_NAME_MAX 300
#define ATTRIBUTE_VALUE_MAX 128

struct attribute {
	struct loop *loop;
	char name[ATTRIBUTE_NAME_MAX];
	char wanted[ATTRIBUTE_VALUE_MAX], told[ATTRIBUTE_VALUE_MAX], telling[ATTRIBUTE_VALUE_MAX];
	bool known;   /* Pacemaker has the value `told` */
	pid_t server; /* the pacemaker-attrd that the last value was sent to */
	struct child *child;
	struct retry retry;
};

void attribute_init(struct attribute *attribute, struct loop *loop, const char *name);

/*
 * Sets the value; NULL deletes the attribute. Call it periodically, also with an unchanged value: it
 * restores the attribute if pacemaker-attrd has restarted since the value was sent.
 */
void attribute_set(struct attribute *attribute, const char *value);

/* Sends the value again, because something else may have changed or deleted it. */
void attribute_again(struct attribute *attribute);

/* Ends a child that runs. The attribute stays as it is in Pacemaker. */
void attribute_release(struct attribute *attribute);
