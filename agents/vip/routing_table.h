/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The names of routing tables, from iproute2's configuration (ip-route(8)).
 *
 * The run record keeps the numbers that the start used, so an edit of those files cannot make a running
 * resource lose track of its routes and rules.
 */
#pragma once

#include <stdint.h>

struct call;

/*
 * Translates a name for the resource of `data`, a struct call, and notes the result in its record. Returns 0,
 * or -ENOENT with the call's fault set.
 */
int routing_table_find(void *data, const char *name, uint32_t *ret_table);

/* Removes the noted numbers from the call's record. */
void routing_table_forget(struct call *call);
