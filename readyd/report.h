/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What a daemon tells the others about its node. The message is a JSON object with "version": 1, the node's name and all
 * its resources. A heartbeat omits the resources. Unknown members are ignored. These functions perform no I/O.
 */
#pragma once

#include "net/link.h"
#include "ocf/readiness_findings.h"
#include "readyd/path.h"

#define REPORT_NAME_MAX 256

/* In the addresses, a family of 0 means none. */
struct path_report {
	struct inet address; /* as in struct readiness_link */
	char mac[LINK_ADDRESS_TEXT_MAX];
	bool is_in_doubt;      /* the gateway or all witnesses are silent */
	bool is_faulty;	       /* and they have answered before, or answer another node */
	struct inet heard;     /* a witness that answers */
	struct inet doubted;   /* the witness that the question asks the other nodes to try */
	struct inet confirmed; /* the witness that has passed the trial for the answer */
	bool has_failed_trial; /* of `doubted`; not sent */
};

struct resource_report {
	char id[REPORT_NAME_MAX];
	struct readiness readiness; /* the agent's finding, without the paths */
	bool holds_address;
	bool has_just_released; /* the address */
	bool has_just_failed;	/* in any action */
	long long question;	/* unless 0, the other nodes are to check again */
	long long answer;	/* the last question for which this node has checked again */
	bool has_rechecked;	/* for its own question; not sent */
	struct path_report paths[READINESS_LINKS_MAX];
	size_t path_count;
};

struct node_report {
	char node[REPORT_NAME_MAX];
	bool is_heartbeat;
	long long change_count;		   /* of actions that have changed a resource there */
	struct resource_report *resources; /* owned; allocated by ARRAY_APPEND() */
	size_t resource_count;
};

/* Returns the message, which the caller frees. */
char *node_report_format(const struct node_report *report);

/* Returns 0, or -EBADMSG if the message is invalid or has another version. */
int node_report_parse(const char *text, size_t length, struct node_report *ret_report);
void node_report_release(struct node_report *report);

/* These return NULL if there is none. */
const struct resource_report *node_report_find(const struct node_report *report, const char *id);
const struct path_report *resource_report_find_path(const struct resource_report *report,
						    const struct inet *address);

/* Returns whether the agent has found a problem, or a path is in doubt. */
bool resource_report_is_suspect(const struct resource_report *report);

/* Returns whether the agent has found no problem, and no path is faulty. */
bool resource_report_is_ready(const struct resource_report *report);
