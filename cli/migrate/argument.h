/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Command arguments that are the same for pcs and crm.
 */
#pragma once

struct buf;
struct plan_link;
struct plan_resource;

/* Appends " name=value" for each parameter. */
void argument_values(struct buf *text, const struct plan_resource *resource);

/*
 * Appends the expression of a PLAN_BY rule and a line feed. `uname` is the attribute name "#uname",
 * quoted as pcs or crm requires.
 */
void argument_rule(struct buf *text, const struct plan_link *link, const char *uname);
