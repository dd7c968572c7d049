/* SPDX-License-Identifier: BSD-3-Clause */
/* The steps of problems_find(), in the order in which it runs them. Only link_causes() relates two sources. */
#pragma once

#include "cli/problems/evidence.h"
#include "cli/problems/problem.h"

#define CANNOT_DETERMINE "Cannot determine whether the site is serving"

/* Quorum, the cluster's options, the certificate and the backups. */
void find_cluster_problems(const struct evidence *evidence, struct problem_list *list);

/* The state of each node, and its fencing. */
void find_node_problems(const struct evidence *evidence, struct problem_list *list);

/* The state of each resource according to Pacemaker, and whether it could fail over. */
void find_resource_problems(const struct evidence *evidence, struct problem_list *list);

/* Failed actions, and what the agents publish in node attributes. */
void find_agent_reports(const struct evidence *evidence, struct problem_list *list);

/* What the daemons on this node report. */
void find_daemon_reports(const struct evidence *evidence, struct problem_list *list);

/* Adopts the scheduler's explanation, and gives each problem its cause if another one accounts for it. */
void link_causes(const struct evidence *evidence, struct problem_list *list);

/* Decides whether the site is serving. */
void reach_verdict(const struct evidence *evidence, struct problem_list *list);
