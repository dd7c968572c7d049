/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The agent's side of ipvs/reach.h: obtains the results, and turns them into this node's readiness.
 * `base` is the path of the resource's files without a suffix.
 */
#pragma once

#include "ocf/readiness_report.h"

struct call;

/*
 * For a primitive that serves. A promoted instance has no such readiness, because the promotion score
 * moves it without a failure (ipvs/director/ranking.h).
 */
void readiness_of_primitive(const struct call *call, const char *base, const char *socket_path,
			    bool has_failed_servers, struct readiness *readiness);

void readiness_of_standby(const struct call *call, const char *socket_path,
			  struct readiness *readiness);

/*
 * Notes whether this node can test the real servers while the primitive is stopped. A probe calls it,
 * because without a monitor for the Stopped role nothing else runs before the first start.
 */
void readiness_record_routes(struct call *call, const char *base);

/*
 * For a stopped instance. In a monitor or in recovery, fails if the daemon could not load the
 * configuration. Returns 0, or -errno with the call's fault set.
 */
int readiness_while_stopped(struct call *call, const char *base, enum readiness_occasion occasion,
			    struct readiness *readiness);

/* Returns whether a stopped instance should check again soon, because the real servers may be starting. */
bool readiness_awaits_starting_servers(const char *base);
