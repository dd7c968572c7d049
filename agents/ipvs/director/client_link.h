/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides whether clients could reach the virtual addresses on this node.
 *
 * A route to a virtual address proves nothing: when the client-side interface goes down, another
 * default route matches instead. The interface is therefore identified as ocf:quorate:vip does it:
 *
 *	- by a host address (one that is not a virtual address) in the virtual address's subnet;
 *	- by name, if the active director has no such host address either. Its report
 *	  (ipvs/director/ranking.h) then lists the interface that holds the virtual address.
 *
 * Firewall mark services have no known address, and are ignored.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct buf;
struct lb_config;

/*
 * Replaces `links` with the active director's entries for ranking_build_report(). Keeps the previous ones
 * while this node holds no virtual address, as during a move, and on an error.
 */
void client_link_update_report(const struct lb_config *lb_config, struct buf *links);

/*
 * Returns whether the client-side interface of every virtual address has a carrier. If one cannot be
 * identified, returns false on a standby and true on the active director, which may not have received
 * the address yet. `others` contains the other directors' reports.
 */
bool client_link_is_up(const struct lb_config *lb_config, bool active, const struct buf *others,
		       size_t count);
