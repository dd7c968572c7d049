/* SPDX-License-Identifier: BSD-3-Clause */
/* Remedies that depend on the cluster's setup. They need neither pcsd nor ssh; a comment names another host to run one on. */
#pragma once

#include "cli/problems/evidence.h"
#include "cli/problems/problem.h"

/* Adds what ends the problem that an agent has published, or else the command that shows more. */
void remedy_add_for_report(const struct evidence *evidence, struct problem *report);
