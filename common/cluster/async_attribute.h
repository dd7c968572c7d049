/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A transient node attribute that a daemon sets without blocking its event loop.
 *
 *	async_attribute_init(&me->lag, loop, "rsync-web-lag");
 *	async_attribute_set(&me->lag, "12");		as often as you like
 *	async_attribute_release(&me->lag);
 *
 * Each change runs Pacemaker's attrd_updater, which takes about 30 ms. Of the values set while it
 * runs, only the latest is sent. A failed update is retried after 1 s, backing off to one minute,
 * and does not affect the service. The promotion score is the attribute "master-RESOURCE".
 */
#pragma once

#include <sys/types.h>

#include "daemon/retry.h"

struct child;

#define ATTRIBUTE_NAME_MAX 300
#define ATTRIBUTE_VALUE_MAX 128

struct async_attribute {
	struct loop *loop;
	char name[ATTRIBUTE_NAME_MAX];
	char wanted_value[ATTRIBUTE_VALUE_MAX], sent_value[ATTRIBUTE_VALUE_MAX];
	bool attrd_holds_sent_value; /* false while that is unknown, as during an update */
	pid_t last_attrd_pid;	     /* the pacemaker-attrd that the last value was sent to */
	struct child *attrd_updater_child;
	struct retry retry;
};

void async_attribute_init(struct async_attribute *attribute, struct loop *loop, const char *name);

/*
 * Sets the value; NULL deletes the attribute. Call it periodically, also with an unchanged value: it
 * restores the attribute if pacemaker-attrd has restarted since the value was sent.
 */
void async_attribute_set(struct async_attribute *attribute, const char *value);

/* Sends the value again, because something else may have changed or deleted it. */
void async_attribute_resend(struct async_attribute *attribute);

/* Kills a running attrd_updater. The attribute keeps its value in Pacemaker. */
void async_attribute_release(struct async_attribute *attribute);
