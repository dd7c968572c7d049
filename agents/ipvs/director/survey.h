/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * One round of health checks on a node where the resource is stopped. It changes nothing, and ends
 * as soon as every virtual service has enough real servers.
 */
#pragma once

struct fault;
struct lb_config;
struct reach_report;

/*
 * May take ownership of the configuration. A server without a result after `limit_ms` counts as failed.
 * Without `run_checks`, only `needs_active_node` is determined. Returns 0, or -errno with the fault set.
 */
int survey_real_servers(struct lb_config *lb_config, bool run_checks, long long limit_ms,
			struct reach_report *ret_report, struct fault *fault);
