/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Runs an agent's readiness check (ocf/readiness_findings.h) as a child, on request and at the interval that the
 * agent asks for. A child can block or crash without harming the daemon, and is always of the installed release.
 * Only a few start at the same time.
 */
#pragma once

#include "base/buf.h"
#include "daemon/loop.h"
#include "readyd/survey.h"

/* According to Pacemaker. */
enum known_role {
	ROLE_IS_UNKNOWN,
	ROLE_IS_STOPPED,
	ROLE_IS_SERVING,
};

/* The owner sets the first six members, and keeps the first three current. */
#define CHECK_SLOT_COUNT 8

/* One event can start the checks of all resources. Each takes a slot while it runs. */
struct check_slots {
	const struct agent_check *holders[CHECK_SLOT_COUNT];
};

struct agent_check {
	const struct survey_resource *resource;
	const char *argument; /* of READINESS_ACTION; may be NULL */
	enum known_role role;
	void (*on_findings)(void *data);
	void *data;
	struct check_slots *slots;

	struct readiness_findings findings;
	long long
		findings_ms; /* when the check that found them started (CLOCK_MONOTONIC); 0: none yet */

	struct loop_timer timer;
	struct child *child;
	struct buf output;
	long long started_ms;
	bool is_requested;
};

/* Starts the first check. */
void agent_check_start(struct agent_check *check, struct loop *loop);

/* Starts a check after that delay at the latest, or when the running one has ended. */
void agent_check_request(struct agent_check *check, long long delay_ms);

void agent_check_release(struct agent_check *check);
