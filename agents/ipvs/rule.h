/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Formats virtual services and real servers as the lines that `ipvsadm -Sn` prints and `ipvsadm -R`
 * reads.
 *
 * Unlike ipvsadm 1.31, this also prints connection thresholds.
 */
#pragma once

struct buf;
struct ipvs_key;
struct ipvs_server;
struct ipvs_service;

/* Appends a line such as "-A -t 192.0.2.10:80 -s rr", without a newline. */
void rule_service(const struct ipvs_service *service, struct buf *text);

/*
 * Appends a line such as "-a -t 192.0.2.10:80 -r 10.0.0.21:80 -m -w 1". If `name` is not NULL, it
 * replaces the server's address.
 */
void rule_server(const struct ipvs_key *key, const struct ipvs_server *server, const char *name,
		 struct buf *text);
