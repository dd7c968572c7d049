/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Compares this node with another one, for all members of a group together. It performs no I/O.
 *
 * A node ranks by its worst level of problems, and then by their number. A silent path counts against this node only
 * if the other one has passed a trial of the same witness while this one has failed it. A node that is unable to run
 * any member is never better.
 */
#pragma once

#include "readyd/report.h"

enum comparison {
	OTHER_NOT_BETTER,
	OTHER_MAY_BE_BETTER, /* a question would settle it */
	OTHER_IS_BETTER,
};

enum report_source {
	SOURCE_DAEMON,
	/* The other report holds only the value of RESOURCE-unready, or no problem if that is not set. */
	SOURCE_ATTRIBUTE,
	SOURCE_PROBING_MONITOR, /* the same, from a monitor of release 0.3.0, which probes its paths */
};

struct member_reports {
	const struct resource_report *own, *other;
};

enum comparison compare_nodes(const struct member_reports *members, size_t count,
			      enum report_source source);
