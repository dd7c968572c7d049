/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The nodes that a fence device is configured for: its pcmk_host_map and pcmk_host_list.
 *
 * Pacemaker passes neither to the agent, nor the device's name. The device is therefore found in
 * the CIB, as the stonith resource that uses this agent and whose other parameters equal the
 * agent's input.
 *
 * All functions append one line per node, containing the value that the agent would receive as its
 * `plug` parameter.
 */
#pragma once

#include <stdbool.h>

struct buf;
struct fence;
struct fence_input;

/* Parses pcmk_host_map and pcmk_host_list, either of which may be NULL. Does no I/O. */
void fence_map_parse(const char *map, const char *list, struct buf *plugs);

/*
 * Finds the stonith resources in cibadmin's output whose parameters equal the agent's input, and
 * parses their pcmk_host_map and pcmk_host_list. Does no I/O.
 */
void fence_map_scan(const char *xml, const struct fence_input *input, struct buf *plugs);

/*
 * Takes pcmk_host_map and pcmk_host_list from the agent's input. If they are not there and
 * `use_cib` is set, queries the CIB for them. A failed query is logged.
 */
void fence_map_load(struct fence *fence, const struct fence_input *input, bool use_cib,
		    struct buf *plugs);
