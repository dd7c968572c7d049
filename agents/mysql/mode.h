/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The properties in which the single-primary and dual-primary modes differ. Common code tests the
 * property on which it relies; context_mode() selects the values. Steps that exist only for two
 * primaries are in roles/dual_*.c.
 */
#pragma once

struct replication_mode {
	/*
	 * Only one server creates GTIDs in an epoch. Of two positions, one therefore contains the other;
	 * a replica's own transactions are errant; and a gap in its history is a skipped transaction.
	 * Two primaries each write their own domain, so each may be ahead, and their writes may conflict.
	 */
	bool has_linear_history;
	/*
	 * The agent enables scheduled events on the primary, and disables them elsewhere. With two
	 * primaries that would run each event twice, so it follows the shared address.
	 */
	bool events_fail_over;
	/* A primary is also a replica: it has a receiver and a relay log, and logs what it applies. */
	bool primary_has_source;
};
