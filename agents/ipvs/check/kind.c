// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/check/kind.h"

/* The server is up if it accepts a connection or an association. */
const struct check_type check_type_connect = {.name = "connect", .transport = TRANSPORT_TCP};
const struct check_type check_type_sctp = {.name = "sctp", .transport = TRANSPORT_SCTP};

/* ipvs/director/programs.h runs the program and reads its exit status. */
const struct check_type check_type_external = {.name = "external", .transport = TRANSPORT_PROGRAM};

const struct check_type check_type_always_up = {.name = "on", .transport = TRANSPORT_NONE};
const struct check_type check_type_always_down = {.name = "off", .transport = TRANSPORT_NONE};

#define CHECK_TYPE_TABLE_ENTRY(ID, table, ...) [CHECK_##ID] = &check_type_##table,

const struct check_type *check_type_of(const struct lb_check *check)
{
	static const struct check_type *const types[] = {
		FOR_EACH_CHECK_KIND(CHECK_TYPE_TABLE_ENTRY)};

	return types[check->kind];
}
