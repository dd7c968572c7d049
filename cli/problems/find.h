/* SPDX-License-Identifier: BSD-3-Clause */
/* The one place that decides what is wrong with a cluster. It runs no program. */
#pragma once

#include "cli/problems/evidence.h"
#include "cli/problems/problem.h"

/* Fills an empty list, and sorts it. */
void problems_find(const struct evidence *evidence, struct problem_list *list);
