/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The parameters of ocf:quorate:notify. params.c describes each field.
 */
#pragma once

#include "ocf/param.h"

struct fault;

enum notify_state {
	NOTIFY_STOP,
	NOTIFY_BACKUP,
	NOTIFY_FAULT,
	NOTIFY_MASTER,
	NOTIFY_STATES
};

struct notify_script {
	const char *command, *user;
};

struct notify_config {
	const char *name;
	int type; /* index into notify_types */
	struct notify_script any, on[NOTIFY_STATES];
	const char *track, *priority, *nodes;
	long long wait; /* milliseconds */
};

#define NOTIFY_GROUP 1

extern const char *const notify_types[];
extern const struct param notify_params[];

/*
 * Validates the syntax of the parameters `track` and `priority`. Returns 0, or -EINVAL with the
 * fault set.
 */
int notify_check(const void *config, struct fault *fault);
