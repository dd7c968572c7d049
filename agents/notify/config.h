/* SPDX-License-Identifier: BSD-3-Clause */
/* The parameters of ocf:quorate:notify. params.c describes each field. */
#pragma once

#include "ocf/param.h"

struct fault;

enum notify_state {
	NOTIFY_STOP,
	NOTIFY_BACKUP,
	NOTIFY_FAULT,
	NOTIFY_MASTER,
	NOTIFY_STATE_COUNT
};

struct notify_script {
	const char *command, *user;
};

struct notify_config {
	const char *name;
	int type; /* index into notify_types */
	struct notify_script any_state_script, state_scripts[NOTIFY_STATE_COUNT];
	const char *track, *priority, *nodes;
	long long wait; /* milliseconds */
};

#define NOTIFY_TYPE_GROUP 1

extern const char *const notify_types[];
extern const struct param notify_params[];

/* Validates the syntax of the parameters `track` and `priority`. Returns 0, or -EINVAL with the fault set. */
int notify_check_params(const void *config, struct fault *fault);
