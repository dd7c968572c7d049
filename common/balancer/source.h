/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads a configuration file of keepalived or ldirectord into a struct lb_config. The format is
 * detected from the text.
 */
#pragma once

struct fault;
struct lb_config;

#define LB_CONFIG_FILE_SIZE_MAX (1U << 20) /* bytes */

/*
 * Reads a file; "-" is standard input. The caller owns the configuration, which lists all problems even after an
 * error. Returns 0; -EINVAL with the fault set; -ENOMEM; or another -errno if a file cannot be read.
 */
int lb_config_read_file(const char *path, struct lb_config *ret_lb_config, struct fault *fault);

/*
 * Like lb_config_read_file(), for a text. The name is used in messages and to resolve relative includes.
 * keepalived's @ conditions are evaluated for the name `host`, or for this host if that is NULL.
 */
int lb_config_parse_text(const char *host, const char *name, const char *text,
			 struct lb_config *ret_lb_config, struct fault *fault);
