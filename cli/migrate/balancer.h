/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Converts the virtual servers of a keepalived.conf or ldirectord.cf. ocf:quorate:ipvs reads the file
 * itself, and the addresses run where it is promoted.
 */
#pragma once

#include <jansson.h>
#include <stdbool.h>

struct lb_config;
struct plan;

/* Returns the resource that reads a file of that name, adding it if necessary. */
struct plan_resource *balancer_add(struct plan *plan, const char *path);

/*
 * Adds an ocf:quorate:ipvs resource for the virtual servers of a file, given as its configuration and
 * its top-level lines. `path` is the file's location on the cluster nodes; `config_from_copy` means that
 * the file on this host may differ.
 */
void balancer_read(struct plan *plan, const struct lb_config *lb_config, const json_t *lines,
		   const char *path, bool config_from_copy);

/*
 * Colocates the addresses with their balancer, and adds a vip resource for service addresses that
 * no resource holds. Call it after the last file.
 */
void balancer_colocate_addresses(struct plan *plan);

/* Returns whether ocf:quorate:ipvs reads this top-level block of keepalived.conf. */
bool is_balancer_block(const json_t *line);

/*
 * Scales the location scores of the addresses that follow a balancer, starting at constraint `first`. Pacemaker adds
 * them to the promotion scores, in which the active director leads by 5, whereas a priority difference of 1 moves an
 * address in keepalived.
 */
void balancer_scale_scores(struct plan *plan, size_t first);
