/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides whether a configuration may replace the running one. It may not if it would serve less
 * because of an error. A start is not checked, because it has nothing to lose. No I/O.
 *
 * Both functions need the first results of the new generation's health checks. They return 0, or
 * -errno with the fault set.
 */
#pragma once

struct config_generation;
struct fault;
struct ipvs_table;

/*
 * Refuses a reload if the new configuration:
 *
 *	- has unbalanced braces, unless the running one has too;
 *	- lacks a virtual service or real server, and has unbalanced braces or a new mistake
 *	  (balancer/lb_config.h);
 *	- leaves a virtual service without a healthy real server, because one that is up now fails
 *	  its changed checks.
 */
int reload_guard_check(const struct config_generation *running, struct config_generation *next,
		       struct fault *fault);

/*
 * Refuses to replace a daemon whose desired table is `served`. Its configuration is unknown, so any
 * mistake counts as new. A renewal is not meant to change anything, so it is also refused if a single
 * server that receives traffic fails its checks, or has a name that does not resolve now.
 */
int renewal_guard_check(const struct ipvs_table *served, struct config_generation *next,
			struct fault *fault);
