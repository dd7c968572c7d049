// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/check/kind.h"

/* The server is up if it accepts a connection or an association. */
const struct check_type kind_connect = {.name = "connect", .transport = TRANSPORT_TCP};
const struct check_type kind_sctp = {.name = "sctp", .transport = TRANSPORT_SCTP};

/* ipvs/director/programs.h runs the program and reads its exit status. */
const struct check_type kind_external = {.name = "external", .transport = TRANSPORT_PROGRAM};

/* These have a fixed result. */
const struct check_type kind_on = {.name = "on", .transport = TRANSPORT_NONE};
const struct check_type kind_off = {.name = "off", .transport = TRANSPORT_NONE};

#define KIND_TABLE_ENTRY(ID, table, ...) [CHECK_##ID] = &kind_##table,

const struct check_type *kind_for_check(const struct check *check)
{
	static const struct check_type *const kinds[] = {FOR_EACH_CHECK_KIND(KIND_TABLE_ENTRY)};

	return kinds[check->kind];
}
