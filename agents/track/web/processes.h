/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The processes of nginx and php-fpm, from proc(5). A server in a container is never listed: a master
 * must share this process's PID namespace, network namespace and root directory. nginx's master must also
 * run as root, or as a system service whose name starts with "nginx".
 */
#pragma once

#include "track/web/server.h"

#define NGINX_DEFAULT_CONFIG "/etc/nginx/nginx.conf"

/* Lists the masters of all instances, and every worker that takes new requests. Returns 0 or -errno. */
int web_processes_list(struct web_server *ret_all);

/* Adds a master and its workers from `all` to the server. Returns 0 or -ENOMEM. */
int web_processes_add_family(const struct web_server *all, const struct web_process *master,
			     struct web_server *server);

/* Returns whether this master of nginx was started with the configuration file. */
bool web_process_uses_config(const struct web_process *master, const char *path);

bool web_process_holds_socket(const struct web_process *process, unsigned int inode);

/* Kills the process, unless it has run since it was listed. Returns whether it was killed. */
bool web_process_kill_if_unchanged(const struct web_process *process);
