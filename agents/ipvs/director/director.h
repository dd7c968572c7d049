/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The director is the core of the daemon. It keeps the kernel's IPVS table consistent with the
 * configuration, the health check results and the cluster membership.
 *
 * At startup every health check runs once before the table is changed, so no connection goes to a
 * server that is already down. The director applies only differences, and leaves the table in place
 * when it exits. A server configured by name is added once the name resolves
 * (ipvs/director/resolver.h). Without cluster quorum (ipvs/director/membership.h) all virtual
 * services are withdrawn.
 *
 * Control socket requests and their replies:
 *	status [json]	all services and servers, as text or JSON
 *	table		the desired table (lvs/ipvs_text.h)
 *	monitor		"services N"; "below", "few" or "fallback" and the service, for each service
 *			below its quorum; "nameless NAME" for each unresolved server;
 *			"certificate REASON" if the client certificate is unusable;
 *			"dead N TOTAL"; "cut REASON" without cluster quorum
 *	through		"through SERVICE: CODE REASON" for each failed test request, then "asked N"
 *			(ipvs/director/service_probe.h)
 *	preferred	"yes" if this director should be the active one (ipvs/director/ranking.h),
 *			otherwise "no"
 *	repair		rereads and corrects the kernel's table; the number of changes
 *	reload		rereads the configuration; replies when it is in effect
 *	drain SERVER [SECONDS], maint SERVER, undrain SERVER	see ipvs/director/overrides.h
 */
#pragma once

#include <stdbool.h>

#include "base/attr.h"

struct director;
struct fault;
struct intent;
struct log;
struct loop;
struct server_request;

struct director_options {
	/* Reads the configuration, at startup and for every reload. Returns 0 or -errno. */
	int (*read)(void *data, struct intent *ret_intent, struct fault *fault);
	/*
	 * Called once, after the first round of health checks and before touching any state that a
	 * running daemon may own. Returns 0, 1 if it replaced a running daemon, or -errno.
	 */
	int (*take_over)(void *data, struct fault *fault);
	/*
	 * Called once: with NULL when the table is complete, or with the reason why startup failed.
	 */
	void (*ready)(void *data, const struct fault *fault);
	void *data;
	/*
	 * Called when the virtual services are withdrawn after a loss of cluster quorum, and when
	 * they are restored.
	 */
	void (*withdrawn)(void *data, bool withdrawn);
	/* Returns whether the resource is an unpromoted instance of a promotable clone. */
	bool (*is_standby)(void *data);
	const char *instance; /* the resource name */
	const char *
		overrides_path; /* file of drained and disabled servers (ipvs/director/overrides.h) */
	const char *table_path; /* file of this resource's services (ipvs/director/table.h) */
	const struct log *log;
};

/*
 * Starts a director, which borrows the options. ready() is called later from the event loop.
 * Returns 0, or -errno with the fault set.
 */
int director_new(struct loop *loop, const struct director_options *options,
		 struct director **ret_director, struct fault *fault);
void director_free(struct director **director);

/* Runs the notification programs configured for a stop (omega), then calls done(). */
void director_end(struct director *director, void (*done)(void *data), void *data);

/* Answers a control request, immediately or later (daemon/server.h). */
void director_ask(struct director *director, struct server_request *request, const char *line);

#define AUTO_DIRECTOR CLEANUP(director_free)
