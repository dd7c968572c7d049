/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The result of an agent's readiness check, and the text in which the action READINESS_ACTION passes it to
 * quorate-readyd: a record (ocf/record.h) with version=1. These functions perform no I/O.
 */
#pragma once

#include <stddef.h>

#include "base/inet.h"
#include "ocf/readiness_report.h"

struct buf;

/*
 * AGENT __readiness [failed|retry]: the argument selects READINESS_IN_RECOVERY or READINESS_BEFORE_RETRY. CRM_meta_role
 * is Started for an instance that serves according to Pacemaker, Stopped for a stopped one, and otherwise unset.
 */
#define READINESS_ACTION "__readiness"
#define READINESS_LINKS_MAX 4
#define READINESS_NETNS_MAX 256
/* Values of interval_ms: for a node that is ready, and for one that waits for the end of a problem. */
#define READINESS_IDLE_INTERVAL_MS 10000
#define READINESS_RECHECK_INTERVAL_MS 2000

/* An interface through which clients reach the resource. */
struct readiness_link {
	int ifindex;
	struct inet address; /* one of the resource's; it identifies the link on every node */
	bool is_probed;	     /* the daemon checks that the link forwards */
};

/* A zeroed struct means that the node is ready and idle, and needs a new check only after a network change. */
struct readiness_findings {
	struct readiness readiness;
	bool is_serving;       /* started, or promoted */
	bool holds_address;    /* this host answers for one of the resource's addresses */
	bool has_lost_address; /* it should, but one is gone; the next monitor would fail */
	bool retry_is_futile; /* a start would fail on every node, for example because of a conflict */
	long long grace_ms;    /* for which the problem, or a silent link, is tolerated */
	long long interval_ms; /* between checks, if problems can arise without a network change */
	unsigned int
		carrier_loss_count; /* of the problems, in spite of which a start can succeed; not passed */
	char netns[READINESS_NETNS_MAX]; /* of the links; "": the host's */
	struct readiness_link links[READINESS_LINKS_MAX];
	size_t link_count;
};

/* Appends the text. Returns 0 or -ENOMEM. */
int readiness_findings_format(const struct readiness_findings *findings, struct buf *text);

/* Returns 0, -ENOMEM, or -EBADMSG if the text has another version or an invalid value. */
int readiness_findings_parse(const char *text, size_t length,
			     struct readiness_findings *ret_findings);
