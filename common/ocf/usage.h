/* SPDX-License-Identifier: BSD-3-Clause */
/* The --help output of a resource agent. */
#pragma once

#include <stdio.h>

struct agent;
struct buf;

/*
 * Appends the text as indented lines of at most `width` columns, without a final newline. A blank line
 * separates paragraphs. Other whitespace only separates words, so string literals can be broken anywhere.
 */
void usage_wrap(struct buf *lines, const char *text, size_t indent, size_t width);

void usage_print(const struct agent *agent, FILE *to);
