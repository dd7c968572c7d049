/* SPDX-License-Identifier: BSD-3-Clause */
/* The variables that Pacemaker's executor would give a resource's agent on this node now. */
#pragma once

#include <stddef.h>

struct cib;
struct cib_primitive;
struct deadline;
struct fault;

struct agent_environment {
	char **variables; /* owned; NAME=VALUE */
	size_t count;
	unsigned long long hash;
};

/* Adds to a zeroed environment. Returns 0, or -errno with the fault set. */
int environment_build(const struct cib *cib, const struct cib_primitive *primitive,
		      const char *node, const struct deadline *deadline, struct fault *fault,
		      struct agent_environment *environment);
void environment_release(struct agent_environment *environment);
