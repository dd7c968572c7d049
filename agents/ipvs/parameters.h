/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Builds an intent (balancer/intent.h) from resource parameters: one virtual address with its
 * ports, or one firewall mark, plus the real servers and their health check.
 *
 * realservers is a comma-separated list of "ADDRESS[:PORT] [masq|gate|ipip|gue|gre] [WEIGHT]
 * [NAME=VALUE...]". NAME is upper, lower or tunnel_port, or one of check, check_port and
 * check_request, which override the parameter for this server.
 */
#pragma once

struct ipvs_config;
struct reading;

/*
 * Adds the virtual services that the parameters describe to reading->intent. Returns 0, -ENOMEM, or
 * -EINVAL with the fault naming the parameter.
 */
int parameters_read(struct reading *reading, const struct ipvs_config *config);
