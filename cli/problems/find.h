/* SPDX-License-Identifier: BSD-3-Clause */
/* The one place that decides what is wrong with a cluster. It runs no program. */
#pragma once

#include "cli/problems/evidence.h"
#include "cli/problems/problem.h"

/* Fills an empty list, and sorts it. */
void problems_find(const struct evidence *evidence, struct problem_list *list);

/* Fills an empty list for a cluster that cannot be read. `error` is -errno. */
void problems_find_unreadable(int error, const char *reason, struct problem_list *list);
