/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What the parts of a source and of a target borrow of their daemon.
 */
#pragma once

struct filter;
struct history;
struct hooks;
struct log;
struct loop;
struct rsync_config;

struct setting {
	struct loop *loop;
	const struct rsync_config *config;
	const struct filter *filter;
	struct hooks *hooks;	 /* may be NULL */
	struct history *history; /* of a target's tree; NULL: none is kept */
	const struct log *log;	 /* for conflicts; may be NULL */
	const char *
		peer; /* what the source's certificate must be for; NULL: nothing (certificate.h) */
	const char *base; /* path without suffix in the run directory: BASE.rsyncd.conf */
};
