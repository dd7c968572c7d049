/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The text format of an IPVS table, used in files and on the control socket: one line per service,
 * followed by one line per server. Counters are omitted.
 */
#pragma once

#include "lvs/ipvs.h"

struct buf;

void ipvs_table_serialize(const struct ipvs_table *table, struct buf *text);

/* Returns the number of client address bits that persistence uses. */
int ipvs_persistence_prefix_length(const struct ipvs_service *service);

uint32_t ipvs_prefix_to_persistence_wildcard(int family, int bits);

/* Parses the output of ipvs_table_serialize(). The caller releases the table. Returns 0, -EINVAL or -ENOMEM. */
int ipvs_table_parse(const char *text, struct ipvs_table *ret_table);

/* Like ipvs_table_parse(), for a file. Also returns the errors of file_read(). */
int ipvs_table_load(const char *path, struct ipvs_table *table);
