/* SPDX-License-Identifier: BSD-3-Clause */
/* What one node has seen of its cluster. Everything but the CIB and the state may be NULL or zeroed. */
#pragma once

#include <jansson.h>

#include "cli/cluster/links.h"
#include "cli/cluster/state.h"
#include "cli/cluster/votes.h"
#include "cli/host/certificate.h"
#include "ocf/record.h"

struct explanation;

struct evidence {
	const struct cib *cib;
	const struct cluster_state *state;
	struct dependencies links;     /* of the CIB; not owned */
	bool is_saved;		       /* it comes from a file, not from the running cluster */
	const char *local_node;	       /* never NULL with a certificate or a daemon's status */
	const json_t *daemon_statuses; /* by_instance_id of struct daemon_statuses */
	json_t *fencing_failures;      /* the result of fencing_read_failures() */
	json_t *failover;	       /* the result of failover_assess() */
	const struct explanation *explanation;
	const struct record *corosync_settings;
	struct votes votes;
	struct certificate certificate; /* of the site, on this node */
	bool uses_acme;			/* to renew that certificate */
	const char *sql_client;		/* "mariadb" or "mysql" */
	bool use_crmsh;			/* suggest crm commands instead of pcs commands */
};

/* Returns a value of corosync.conf, or NULL. */
static inline const char *evidence_corosync_setting(const struct evidence *evidence,
						    const char *name)
{
	return evidence->corosync_settings ? record_get(evidence->corosync_settings, name) : NULL;
}
