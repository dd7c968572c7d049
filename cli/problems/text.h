/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A sorted list of problems as text and as JSON.
 *
 * The text starts with the verdict. Each cause follows as "CODE: TEXT", with its consequences indented by two spaces,
 * and the commands of its remedy by four. No line is wrapped, so that it can be searched and copied.
 */
#pragma once

#include "cli/problems/problem.h"

/* Returns whether the text has a paragraph for the problem: it is a cause, and is more than a harmless note. */
bool problem_is_stated(const struct problem *problem);

/* Appends the whole text. Returns whether it states any problem. */
bool problems_print(const struct problem_list *list, struct buf *text);

/* Appends a cause's line. */
void problem_print_line(const struct problem *problem, struct buf *text);

/* Appends `start`, and the groups of a cause's consequences with `separator` between them. Returns false, and appends nothing, if it has none. */
bool problem_print_consequences(const struct problem_list *list, const struct problem *cause,
				const char *start, const char *separator, struct buf *text);

/* Appends the line that replaces the causes if there are none. It claims less if something was not examined. */
void problems_print_none(const struct problem_list *list, struct buf *text);

/* Returns a new object with "serving", "verdict" and "problems". quorate.8 describes them. */
json_t *problems_to_json(const struct problem_list *list);
