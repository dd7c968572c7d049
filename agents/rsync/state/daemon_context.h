/* SPDX-License-Identifier: BSD-3-Clause */
/* The objects that the daemon owns and lends to its source and target roles. */
#pragma once

struct daemon_context {
	struct loop *loop;
	const struct rsync_config *config;
	const struct filter *filter;
	struct hook_runner *hooks;		       /* may be NULL */
	struct pass_history *pass_history;	       /* what earlier passes did */
	const struct receipt_context *receipt_context; /* may be NULL */
	const struct lineage *lineage;		       /* the history of the local copy */
	struct unreplicated_scan *unreplicated_scan;   /* may be NULL */
	const struct log *log;
	/* The openssl option that verifies the source's certificate, or NULL (rsync/daemon/certificate.h). */
	const char *tls_verify_option;
	/* prefix for files in the run directory, such as BASE.rsyncd.conf */
	const char *run_file_prefix;
};
