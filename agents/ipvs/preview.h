/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Prints the IPVS table that a configuration would produce, in ipvsadm syntax,
 * without changing the kernel.
 */
#pragma once

#include "lvs/ipvs.h"

struct buf;
struct lb_config;

/*
 * Appends the table as it would be with all servers up. Host names are printed unresolved. If
 * `checks` is set, comment lines show the health checks and fallback servers. Returns 0 or -ENOMEM.
 */
int preview_table(const struct lb_config *lb_config, bool checks, struct buf *text);

/*
 * Appends the changes that a reload would make, as lines starting with + or -. `have` is the
 * kernel's table, `owned` lists the resource's current services, and `status` is the running
 * daemon's status output. Returns 0 or -ENOMEM.
 */
int preview_reload_diff(struct lb_config *lb_config, const struct ipvs_table *have,
			const struct ipvs_table *owned, const char *status, struct buf *text);

/* Appends a line such as "-A -t 192.0.2.10:80 -s rr", without a newline. */
void ipvsadm_print_service(const struct ipvs_service *service, struct buf *text);

/*
 * Appends a line such as "-a -t 192.0.2.10:80 -r 10.0.0.21:80 -m -w 1". If `name` is not NULL, it
 * replaces the server's address.
 */
void ipvsadm_print_server(const struct ipvs_key *key, const struct ipvs_server *server,
			  const char *name, struct buf *text);
