// SPDX-License-Identifier: BSD-3-Clause
/*
 * The rsync agent's daemon with a deliberately wrong comparison of histories: every copy passes for an
 * ancestor of the source's. The Makefile links it with --wrap.
 */

#include <stdlib.h>

#include "rsync/daemon/daemon.h"
#include "rsync/state/lineage.h"

bool wrong_contains(const struct lineage *lineage,
		    const struct sync_position *position) __asm__("__wrap_lineage_contains");
enum lineage_relation wrong_compare(const struct lineage *a,
				    const struct lineage *b) __asm__("__wrap_lineage_compare");

bool wrong_contains(const struct lineage *lineage, const struct sync_position *position)
{
	return true;
}

enum lineage_relation wrong_compare(const struct lineage *a, const struct lineage *b)
{
	return LINEAGE_ANCESTOR;
}

/* The agent runs it as "quorate-rsync daemon RECORD". */
int main(int argc, char **argv)
{
	return argc == 3 ? daemon_run(argv[2]) : EXIT_FAILURE;
}
