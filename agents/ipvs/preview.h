/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Prints the IPVS table that a configuration would produce, in ipvsadm syntax (ipvs/rule.h),
 * without changing the kernel.
 */
#pragma once

#include <stdbool.h>

struct buf;
struct intent;
struct ipvs_table;

/*
 * Appends the table as it would be with all servers up. Host names are printed unresolved. If
 * `checks` is set, comment lines show the health checks and fallback servers. Returns 0 or -ENOMEM.
 */
int preview_table(const struct intent *intent, bool checks, struct buf *text);

/*
 * Appends the changes that a reload would make, as lines starting with + or -. `have` is the
 * kernel's table, `owned` lists the resource's current services, and `status` is the running
 * daemon's status output (ipvs/running.h). Returns 0 or -ENOMEM.
 */
int preview_difference(struct intent *intent, const struct ipvs_table *have,
		       const struct ipvs_table *owned, const char *status, struct buf *text);
